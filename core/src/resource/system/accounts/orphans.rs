//! Finds the ids that removed accounts have left in use, so that a new account does not inherit
//! their homes or processes.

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
    /// The pairs of uid and process id, sorted.
    processes: Memo<Vec<(u32, u32)>>,
}

/// A uid and a gid.
pub(crate) type Ids = [u32; 2];

/// The ids that a new account avoids, and those that it returns to.
pub(crate) struct Leftovers {
    /// Sorted.
    ids: Vec<u32>,
    /// The owner of the account's own home, if the account should return to it.
    pub(crate) own: Option<Ids>,
}

impl Leftovers {
    /// Whether a new account avoids this id.
    pub(crate) fn contains(&self, id: u32) -> bool {
        self.ids.binary_search(&id).is_ok()
    }
}

impl Orphans {
    pub(crate) fn add_removed(&self, user: Ids) {
        self.removed.borrow_mut().push(user);
    }

    /// The lowest id of a process that runs with this uid.
    pub(crate) fn process_of(&self, uid: u32, host: &dyn Host) -> Option<u32> {
        let all = self.processes.get("", host, || processes_by_uid(host));
        let &(found, pid) = all.get(all.partition_point(|(other, _)| *other < uid))?;
        (found == uid).then_some(pid)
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
            uid == gid || (host.user_name(uid).is_none() && !owners.iter().any(is_shared))
        };
        let avoided = owners
            .iter()
            .filter(|ids| file == File::Passwd || is_private(ids));
        let mut ids: Vec<u32> = avoided.flatten().copied().collect_small();
        ids.sort_unstable();
        let own = owner(&home, host);
        if let Some([uid, gid]) = own {
            ids.retain(|id| *id != uid && *id != gid);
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

/// Pairs each real, effective or saved uid of a live process with its id, sorted. Empty
/// without `/proc`, and for a system that is not running.
fn processes_by_uid(host: &dyn Host) -> Vec<(u32, u32)> {
    let mut found = Vec::new();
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
            found.push((uid, pid));
        }
    }
    found.sort_unstable();
    found
}

const HOMES: &str = "/home";
