//! Finds the ids that removed accounts have left in use, so that a new account does not inherit
//! their homes or processes.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::File;
use crate::collect::CollectSmall;
use crate::error::Result;
use crate::host::{FileKind, Host};
use crate::resource::known::Memo;
use crate::resource::system::optional::unless_refused;
use crate::resource::system::processes;
use crate::text::path;
use crate::value::NameMap;

/// What a run knows about the homes and processes that accounts leave behind.
#[derive(Debug, Default)]
pub(crate) struct Orphans {
    /// The owner of each entry of `/home`, which is examined once in a run.
    homes: RefCell<NameMap<Option<Ids>>>,
    /// The users that this run has removed.
    removed: RefCell<Vec<Ids>>,
    /// The lowest process id of each uid that has processes.
    processes: Memo<BTreeMap<u32, u32>>,
}

/// A uid and a gid.
pub(crate) type Ids = [u32; 2];

/// The ids that a new account avoids, and those that it returns to.
pub(crate) struct Leftovers {
    pub(crate) ids: BTreeSet<u32>,
    /// The owner of the account's own home, if the account should return to it.
    pub(crate) own: Option<Ids>,
}

impl Orphans {
    pub(crate) fn add_removed(&self, user: Ids) {
        self.removed.borrow_mut().push(user);
    }

    /// The id of a process that runs with this uid.
    pub(crate) fn process_of(&self, uid: u32, host: &dyn Host) -> Option<u32> {
        let all = self.processes.get("", host, || processes_by_uid(host));
        all.get(&uid).copied()
    }

    /// The leftovers for the new account `name`, whose `home` is by default `/home/NAME`. A group
    /// avoids only the private groups of users, since any other gid may be its own from before.
    pub(crate) fn leftovers(
        &self,
        file: File,
        name: &str,
        home: Option<&str>,
        host: &dyn Host,
    ) -> Result<Leftovers> {
        let usual = format!("{HOMES}/{name}");
        let home = path::clean(home.unwrap_or(&usual));
        let (mut owners, mut homes) = (Vec::new(), self.homes.borrow_mut());
        for name in unless_refused(host.list(HOMES))?.unwrap_or_default() {
            if homes.get(&name).is_none() {
                *homes.or_default(&name) = owner(&format!("{HOMES}/{name}"), host);
            }
            owners.extend(homes.get(&name).copied().flatten());
        }
        let removed = self.removed.borrow();
        owners.extend(
            removed
                .iter()
                .filter(|[uid, _]| self.process_of(*uid, host).is_some()),
        );
        // A private group has the number of its user, unless it was created by itself.
        let is_private = |&[uid, gid]: &Ids| {
            let is_shared = |other: &Ids| other[0] != uid && other[1] == gid;
            uid == gid || host.user_name(uid).is_none() && !owners.iter().any(is_shared)
        };
        let avoided = owners
            .iter()
            .filter(|ids| file == File::Passwd || is_private(ids));
        let mut ids: BTreeSet<u32> = avoided.flatten().copied().collect_small();
        let own = owner(&home, host);
        for id in own.iter().flatten() {
            ids.remove(id);
        }
        // A home of another name may be shared, and its owner may have left a private one too.
        let is_only_entry = |[uid, _]: &Ids| {
            path::parent(&home) == HOMES
                && owners.iter().filter(|other| other[0] == *uid).count() == 1
        };
        let own = own.filter(|own| home == usual || is_only_entry(own));
        Ok(Leftovers { ids, own })
    }
}

/// The owner of a home, or of its target if it is a symlink. Errors are ignored, so that one
/// unreachable home does not keep everybody from getting an account.
fn owner(home: &str, host: &dyn Host) -> Option<Ids> {
    // Look at the entry itself first, which does not trigger an automount.
    let mut found = host.stat(home).ok()??;
    if found.kind == FileKind::Symlink {
        found = host.stat_target(home).ok()??;
    }
    Some([found.uid, found.gid])
}

/// Maps each real, effective or saved uid of a live process to the lowest such process. Empty
/// without `/proc`, and for a system that is not running.
fn processes_by_uid(host: &dyn Host) -> BTreeMap<u32, u32> {
    let mut found = BTreeMap::new();
    if host.is_offline() {
        return found;
    }
    for process in processes::list(host).unwrap_or_default() {
        let status = processes::text(&process, "status", host).unwrap_or_default();
        let field = |key| status.lines().find_map(|line| line.strip_prefix(key));
        let is_zombie = field("State:").is_some_and(|state| state.trim_start().starts_with('Z'));
        let (Some(uids), Ok(pid), false) = (field("Uid:"), process.parse(), is_zombie) else {
            continue;
        };
        for uid in uids.split_ascii_whitespace().flat_map(str::parse) {
            let lowest = found.entry(uid).or_insert(pid);
            *lowest = pid.min(*lowest);
        }
    }
    found
}

const HOMES: &str = "/home";
