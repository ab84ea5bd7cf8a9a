//! The accounts of a directory service, such as LDAP or sssd. A static program cannot load the
//! modules of NSS, so `getent` answers.
//!
//! Only what the account files lack is asked for. A number alone is never resolved to a name, so a
//! file of a removed user starts no program.

use std::cell::{Cell, RefCell};
use std::time::Duration;

use ccm_core::host::{AccountKind, Command, Processes};
use ccm_core::text::passwd::{self, Entry, ID};
use ccm_core::value::NameMap;

use crate::{Linux, process, root};

/// The answers of `getent`.
#[derive(Default)]
pub(super) struct Directory {
    /// The output for each database and key; empty for an unknown key.
    answers: RefCell<NameMap<Vec<u8>>>,
    /// The numbers of commands and writes when `answers` was begun. Each may join a directory.
    changes: Cell<(u64, u64)>,
    /// The number of commands when `getent` last failed. Only a command can mend that.
    failed_at: Cell<Option<u64>>,
    /// The line of each user that was found, by ID.
    users: RefCell<NameMap<Vec<u8>>>,
}

/// The ID of the account with this name or ID.
pub(super) fn id(machine: &Linux, kind: AccountKind, key: &str) -> Option<u32> {
    let database = match kind {
        AccountKind::User => "passwd",
        AccountKind::Group => "group",
    };
    let line = answer(machine, database, key);
    let id = passwd::entries(&line).next()?.number(ID)?;
    if kind == AccountKind::User {
        let mut users = machine.accounts.directory.users.borrow_mut();
        users.insert(id.to_string().into(), line);
    }
    Some(id)
}

/// Reads the entry of a user that [`id`] has found.
pub(crate) fn known_user<T>(
    machine: &Linux,
    uid: u32,
    read: impl FnOnce(Entry<'_>) -> Option<T>,
) -> Option<T> {
    let users = machine.accounts.directory.users.borrow();
    let line = users.get(&uid.to_string())?.clone();
    drop(users);
    read(passwd::by_id(&line, uid)?)
}

/// The IDs of the groups that list a user.
pub(crate) fn groups_of(machine: &Linux, user: &str) -> Vec<u32> {
    let line = answer(machine, "initgroups", user);
    let ids = line.strip_prefix(user.as_bytes()).unwrap_or_default();
    let ids = String::from_utf8_lossy(ids);
    ids.split_whitespace().flat_map(str::parse).collect()
}

fn answer(machine: &Linux, database: &str, key: &str) -> Vec<u8> {
    let directory = &machine.accounts.directory;
    let changes = (machine.runs, machine.writes);
    if directory.changes.replace(changes) != changes {
        directory.answers.take();
    }
    let question = [database, " ", key].concat();
    if let Some(known) = directory.answers.borrow().get(&question) {
        return known.clone();
    }
    let has_failed = directory.failed_at.get() == Some(machine.runs);
    if has_failed || key.is_empty() || key.starts_with('-') || !has_service() {
        return Vec::new();
    }
    let output = machine.ask(&Command {
        program: "getent".into(),
        arguments: vec![database.into(), key.into()],
        search: Some(process::DEFAULT_PATH.into()),
        timeout: Some(TIME_LIMIT),
        // A group can have many members, and only the end of a longer output is kept.
        keep: 16 << 20,
        ..Command::default()
    });
    if output.is_err() {
        directory.failed_at.set(Some(machine.runs));
    }
    let output = output.ok().filter(|output| output.code == 0);
    let line = output.map(|output| output.stdout).unwrap_or_default();
    let mut answers = directory.answers.borrow_mut();
    answers.insert(question.into(), line.clone());
    line
}

/// Whether this is a running system whose accounts have another source than the files.
fn has_service() -> bool {
    let switch = std::fs::read("/etc/nsswitch.conf").unwrap_or_default();
    let names_service = |line: &str| {
        let line = line.split('#').next().unwrap_or_default();
        line.split_once(':').is_some_and(|(database, sources)| {
            matches!(database.trim(), "passwd" | "group") && sources.trim() != "files"
        })
    };
    !root::is_offline() && String::from_utf8_lossy(&switch).lines().any(names_service)
}

const TIME_LIMIT: Duration = Duration::from_secs(10);
