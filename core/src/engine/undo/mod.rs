//! Rolls a run back, using only its journal.
//!
//! `record` writes the entries of the journal, and the host adds one for each file that it saves.
//! [`Changes`] reads both kinds. The undo has two passes:
//!
//! 1. Backwards: files, accounts, mounts and `undo` commands. What the run has started or set up is
//!    stopped while its files still exist.
//! 2. Forwards, in the order of the manifest: starts, restarts and refreshes.
//!
//! `steps` runs both passes. For a trial, `network` then restores the kernel's network state.
//!
//! A step that fails does not stop the others. Every step is idempotent, so an undo that was
//! interrupted is repeated from its start.

mod accounts;
mod boot;
mod decide;
mod etc;
mod files;
mod fstab;
mod network;
mod new_files;
mod reason;
pub(super) mod record;
mod redaction;
mod steps;
mod untried;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::borrow::Borrow;

use self::network::Snapshot;
use super::wildcard;
use crate::error::{Error, Result};
use crate::host::{Host, Rollback};
use crate::resource::access;
use crate::resource::programs::Tunnel;
use crate::resource::rollback::Passes;
use crate::resource::undo::Step;
use crate::value::{NameMap, NameSet, Text, Value, show};

pub use crate::resource::access::is_for_login;
pub use crate::resource::programs::key_paths;
pub use crate::resource::undo::{Stored, texts};
pub use boot::{needs_ccm_at_boot, require_not_hook};
pub use decide::{EndedRun, Ending, Extent, OpenRun, Phase, Recovery};
pub(crate) use etc::Preserve;
pub use etc::{Etc, LeftOut, account_entry};
pub use files::{back_up, size};
pub use reason::Reason;
pub use redaction::Redaction;
pub use steps::{Options, Undone, reboot};

/// How a journaled run handles failures and irreversible changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Policy {
    /// The run goes on after a failure, and warns of changes that cannot be undone.
    Record,
    /// Like `Record`, but the run stops at the first failure.
    StopAtFailure,
    /// Like `StopAtFailure`, but a change that cannot be undone is also a failure.
    Trial,
    /// A trial that only warns of changes that cannot be undone.
    RiskyTrial,
}

/// The change of one resource.
#[derive(Debug, Default)]
pub struct Change {
    /// The `type#name` of the changed resource.
    pub resource: String,
    /// Why the change cannot be undone.
    pub irreversible: Option<String>,
    /// The paths that the resource has changed, each with the index of its journal entry if the
    /// host saved a backup.
    pub paths: Vec<(Text, Option<usize>)>,
    /// Whether the change has had no effect, apart from its files.
    pub is_cancelled: bool,
    steps: Vec<Step>,
    /// Whether the change has run programs that may have changed the network.
    acts: bool,
    /// Whether the change is a refresh that subscribes only to files which the run has created.
    has_new_files: bool,
    /// Whether the resource has had a turn before this change.
    is_second_turn: bool,
    /// The activations to repeat for the restored network profiles.
    activations: Vec<String>,
    /// The effect of the resource's command on `/etc`.
    etc: Etc,
    /// The paths that the resource's command has changed, and whose old versions could not be
    /// saved.
    lost: Vec<String>,
    /// The changed files that remote logins depend on.
    written: Vec<String>,
    /// The changed files that were too large for the copy of `/etc`.
    large: Vec<String>,
    /// The changed files that a process had open for writing.
    in_use: Vec<String>,
    /// Whether the journal shows that the change has written the content of fstab.
    writes_fstab: bool,
}

impl Change {
    /// A short description of what the undo does besides restoring files.
    #[must_use]
    pub fn action(&self) -> Option<&'static str> {
        match &*self.steps {
            [Step::Revert(_), Step::Refresh(_), ..] => {
                Some("run its undo command, and run it again")
            }
            steps => steps.first().map(Step::action),
        }
    }
}

/// The changes of a run, in their order.
#[derive(Debug, Default)]
pub struct Changes {
    /// One entry for each resource that was changed.
    pub all: Vec<Change>,
    /// Restart steps for the services that were already running and subscribe to a changed
    /// resource.
    subscribers: Vec<Step>,
    /// The snapshot of the network state, taken before the first change of a trial.
    network: Option<Snapshot>,
    /// The ssh servers that were running before the trial, and the units that depend on them.
    /// `None` unless the trial ran a program.
    servers: Option<Vec<String>>,
    /// The key files of the login that has started the trial.
    keys: Vec<String>,
    /// The digests of the account fields that the run has edited outside its account resources.
    own_edits: NameSet,
    /// Whether the run has changed the file of a mesh's tunnel.
    has_tunnel: bool,
}

/// Restores the file saved in the journal entry with the given index.
pub(crate) type Restore<'a> = dyn FnMut(usize) -> Result<()> + 'a;

/// Returns the content saved in the journal entry with the given index, up to a size.
pub(crate) type SavedContent<'a> = dyn Fn(usize, u64) -> Option<Vec<u8>> + 'a;

/// Combines a host and a file-restoring callback into a [`Rollback`].
pub struct Handles<'a, 'b>(pub &'a mut dyn Host, pub &'a mut Restore<'b>);

impl Rollback for Handles<'_, '_> {
    fn host(&mut self) -> &mut dyn Host {
        self.0
    }

    fn restore(&mut self, at: usize) -> Result<()> {
        self.1(at)
    }
}

impl Changes {
    /// Reads the entries of a journal.
    #[must_use]
    pub fn read(entries: impl IntoIterator<Item: Borrow<Value>>) -> Self {
        let mut changes = Self::default();
        let (mut names, mut subscribers) = (NameMap::<Vec<usize>>::default(), Vec::new());
        let mut narrowed = NameMap::default();
        // `current` is the change that further entries belong to. `waiting` are the changes whose
        // only effect is a batched write.
        let (mut current, mut waiting) = (0, Vec::new());
        for (at, value) in entries.into_iter().enumerate() {
            let entry = Stored::new(value.borrow());
            if let Some(network) = Snapshot::read(entry) {
                changes.network = Some(network);
                continue;
            }
            changes.keys.extend(entry.texts("keys"));
            for digest in entry.texts(accounts::OWN_EDITS) {
                changes.own_edits.add(&digest);
            }
            if entry.get("servers").is_some() {
                changes.servers.get_or_insert(entry.texts("servers"));
            }
            if entry.text("subscriber").is_some() {
                subscribers.push(entry.0.clone());
                continue;
            }
            if let Some(place) = entry.text("narrows") {
                narrowed.insert(place.into(), entry.0.clone());
                continue;
            }
            if let Some(count) = entry.number("common_write") {
                current = changes.all.len().saturating_sub(count as usize);
                waiting = changes.without_effect_from(current);
            }
            if entry.flag("unwritten") == Some(true) {
                for at in waiting.drain(..) {
                    changes.all[at].is_cancelled = true;
                }
            }
            if let Some(resource) = entry.text("resource") {
                current = changes.all.len();
                changes.all.push(Change {
                    resource: resource.into(),
                    irreversible: entry.text("irreversible").map(String::from),
                    acts: entry.flag("acts") == Some(true),
                    activations: entry.texts("activations"),
                    has_new_files: entry.flag("new_files") == Some(true),
                    is_second_turn: entry.flag("second_turn") == Some(true),
                    ..Change::default()
                });
                for name in entry.texts("names") {
                    names.or_default(&name).push(changes.all.len() - 1);
                }
            }
            if let Some(change) = changes.all.get_mut(current) {
                change.add(at, entry);
            }
        }
        changes.drop_repeated_reverts();
        let has_effect = |at: &usize| changes.all.get(*at).is_some_and(|it| !it.is_cancelled);
        let changed = names.iter().filter(|(_, all)| all.iter().any(has_effect));
        let changed: NameSet = changed.map(|(name, _)| name.clone()).collect();
        changes.has_tunnel = changed.contains(Tunnel::REFERENCE);
        let has_changed = |pattern: &String| wildcard::matching(&changed, pattern).next().is_some();
        for entry in subscribers.iter().map(Stored::new) {
            let latest = entry.text("place").and_then(|it| narrowed.get(it));
            if latest
                .map_or(entry, Stored::new)
                .texts("follows")
                .iter()
                .any(has_changed)
                && let Some(step) = entry.get("step").and_then(read_step)
            {
                changes.subscribers.push(step);
            }
        }
        changes
    }

    /// Leaves one `undo` to a command that has run in both of its turns, since a second one may find
    /// nothing to remove, and fail. That of the first turn stays, so that the later resources are
    /// undone before it.
    fn drop_repeated_reverts(&mut self) {
        // Two calls of a role can have the same command, so each first turn excuses one second turn.
        let mut first_turns = NameMap::<usize>::default();
        for change in &mut self.all {
            change.steps.retain(|step| {
                let Step::Revert(_) = step else { return true };
                let key = [&*change.resource, &show::text(&step.to_value())].concat();
                let count = first_turns.or_default(&key);
                let is_repeated = change.is_second_turn && *count > 0;
                *count = *count + usize::from(!change.is_second_turn) - usize::from(is_repeated);
                !is_repeated
            });
        }
    }

    /// The indices of the changes from `first` onwards that have no undo steps and no changed
    /// paths.
    fn without_effect_from(&self, first: usize) -> Vec<usize> {
        let is_empty =
            |at: &usize| self.all[*at].steps.is_empty() && self.all[*at].paths.is_empty();
        (first..self.all.len()).filter(is_empty).collect()
    }

    /// Restores the files and the links that enable services, and runs no step that needs a
    /// running system. Errors are left to [`Changes::undo`], which must follow.
    pub fn undo_files(&self, restore: &mut Restore<'_>, host: &mut dyn Host) {
        self.save_tunnel(host);
        for change in self.all.iter().rev() {
            let _ = change.restore_accounts(host);
            for step in change.steps.iter().rev() {
                let _ = step.roll_back_offline(host);
            }
            change.restore(restore, &mut Vec::new());
        }
        self.passes().finish_offline(host);
    }

    /// Runs all undo steps.
    pub fn undo(&self, options: Options, machine: &mut dyn Rollback) -> Undone {
        steps::take(self, options, machine)
    }

    /// Whether the run or its undo may have changed the kernel's network state.
    fn acts(&self) -> bool {
        let is_of_a_link = |(path, _): &(Text, _)| path.starts_with("/proc/sys/net/ipv");
        let acts = |change: &Change| change.acts || change.paths.iter().any(is_of_a_link);
        !self.subscribers.is_empty() || self.all.iter().any(acts)
    }

    /// If a trial has changed the network, makes the kernel find its neighbours anew, as it must
    /// after a boot. Call it before the trial can be confirmed.
    pub fn forget_neighbours(&self, host: &mut dyn Host) {
        if let Some(network) = self.network.as_ref().filter(|_| self.acts())
            && (access::has_network(self.programs())
                || network.gap().is_some()
                || !network.compare(host).is_empty())
        {
            network::neighbours::forget(host);
        }
    }

    /// The name of an optional feature that the undo needs but this build omits.
    #[must_use]
    pub fn missing_part(&self) -> Option<&'static str> {
        let steps = self.all.iter().flat_map(|change| &change.steps);
        steps
            .filter_map(Step::part)
            .find(|part| crate::parts::lacks(part))
    }

    /// Notes the file of a mesh's tunnel before it is restored, so that the interface can follow.
    fn save_tunnel(&self, host: &mut dyn Host) -> Option<Tunnel> {
        let mut tunnel = self.has_tunnel.then(|| Tunnel::open(host))??;
        tunnel.save(host);
        Some(tunnel)
    }

    fn passes(&self) -> Passes {
        let changes = self.all.iter().map(|change| &*change.steps);
        Passes::new(&self.subscribers, changes)
    }
}

fn read_step(step: &Value) -> Option<Step> {
    Step::read(Stored::new(step))
}

impl Change {
    fn add(&mut self, at: usize, entry: Stored<'_>) {
        match entry.get("step").map(read_step) {
            Some(Some(step)) => {
                if let Step::Accounts(lines) = &step {
                    self.paths.push((lines.path().into(), None));
                }
                self.steps.push(step);
            }
            Some(None) => {
                self.irreversible =
                    Some("this change was recorded by a later release of ccm".into())
            }
            None => {}
        }
        self.add_mark(entry);
        self.steps.extend(entry.get("repeat").and_then(read_step));
        if let Some(Value::Text(path)) = entry.get("path") {
            self.paths.push((path.clone(), Some(at)));
        }
        if entry.flag("unchanged") == Some(true) {
            self.steps.retain(|step| matches!(step, Step::Accounts(_)));
            (self.irreversible, self.is_cancelled, self.acts) = (None, true, false);
        }
    }

    /// Restores the account files. Stops at the first error, since these files must stay
    /// consistent.
    fn restore_accounts(&self, host: &mut dyn Host) -> Result<()> {
        for step in self.steps.iter().rev() {
            if let Step::Accounts(lines) = step {
                lines.restore(host)?;
            }
        }
        Ok(())
    }

    fn restore(&self, restore: &mut Restore<'_>, errors: &mut Vec<Error>) {
        for at in self.paths.iter().rev().filter_map(|(_, at)| *at) {
            errors.extend(restore(at).err().map(|error| self.blame(error)));
        }
    }

    fn blame(&self, error: Error) -> Error {
        error.doing(format!("undoing {}", self.resource))
    }
}
