//! Finds the ids that removed accounts have left in use, so that a new account does not inherit
//! their homes or processes.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use crate::error::Result;
use crate::host::{FileKind, Host};
use crate::resource::cache::{Memo, RunCache};
use crate::resource::system::manifests::Manifests;
use crate::resource::system::optional::unless_refused;
use crate::resource::system::processes;
use crate::text::path;
use crate::value::{NameMap, Text};

/// What a run knows about the homes and processes that accounts leave behind.
#[derive(Debug, Default)]
pub(crate) struct Orphans {
    /// The owner of each entry of `/home`, which is examined once in a run.
    homes: RefCell<NameMap<Option<Ids>>>,
    /// The users that this run has removed.
    removed: RefCell<Vec<Ids>>,
    /// The pairs of uid and process id, sorted.
    processes: Memo<Vec<(u32, u32)>>,
    /// The users who return to a home, and the number of resources that were searched for them.
    returning: RefCell<Option<(usize, Vec<Returning>)>>,
}

/// A user that a manifest of the run wants.
pub(crate) struct DeclaredUser {
    pub(crate) name: Text,
    pub(crate) uid: Option<u32>,
    pub(crate) home: Option<Text>,
    /// The primary group.
    pub(crate) group: Text,
}

/// A user who is yet to be created, and whose home exists.
#[derive(Debug)]
struct Returning {
    /// The uid of the home, and the gid of the home or its dotfiles, or else [`UNKNOWN_GID`].
    ids: Ids,
    /// The primary group, if it may have had the gid of the home.
    group: Option<Text>,
    /// The gids that other groups avoid.
    reserved: Option<Ids>,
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
    fn new(avoided: &[Ids], own: Option<Ids>) -> Self {
        let mut ids = avoided.as_flattened().to_vec();
        ids.retain(|id| own.is_none_or(|own| !own.contains(id)));
        ids.sort_unstable();
        Self { ids, own }
    }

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

    /// Whether an entry of `/home` belongs to no user.
    pub(crate) fn has_homes(&self, host: &dyn Host) -> Result<bool> {
        let owners = self.owners(host)?;
        Ok(owners.iter().any(|[uid, _]| is_orphan(*uid, host)))
    }

    /// The leftovers for a new user, whose `home` is by default `/home/NAME`.
    pub(crate) fn for_user(
        &self,
        name: &str,
        home: Option<&str>,
        host: &dyn Host,
    ) -> Result<Leftovers> {
        let (owners, home) = (self.owners(host)?, home_path(name, home));
        let mut leftovers = Leftovers::new(&owners, owner(&home, host));
        // A home of another name may be shared, and its owner may have left a private one too.
        let is_only_entry = |[uid, _]: &Ids| {
            path::parent(&home) == HOMES
                && owners.iter().filter(|other| other[0] == *uid).count() == 1
        };
        let is_usual = home == home_path(name, None);
        leftovers.own = leftovers.own.filter(|own| is_usual || is_only_entry(own));
        Ok(leftovers)
    }

    /// The leftovers for a new group. It avoids only the groups of other users, since any other gid
    /// may be its own from before. `is_declared` says whether a group of the run names a gid.
    pub(crate) fn for_group(
        &self,
        name: &str,
        is_declared: &dyn Fn(u32) -> bool,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<Leftovers> {
        let manifests = &*cache.run.manifests.borrow();
        let (owners, mut memo) = (self.owners(host)?, self.returning.borrow_mut());
        memo.take_if(|(size, _)| *size != manifests.size);
        if memo.is_none() && self.has_homes(host)? {
            let groups = groups_of_directories(cache, host);
            let declared = declared_users(manifests, host);
            let users = returning(&declared, &groups, &owners, is_declared, host);
            *memo = Some((manifests.size, users));
        }
        let returning = memo.as_ref().map_or(&[][..], |(_, users)| users);
        let has_left = |uid| {
            is_orphan(uid, host)
                && returning
                    .binary_search_by_key(&uid, |user| user.ids[0])
                    .is_err()
        };
        // A private group has the number of its user, unless it was created by itself.
        let is_private = |&[uid, gid]: &Ids| {
            let is_shared = |other: &Ids| shares_gid([uid, gid], *other);
            uid == gid || (has_left(uid) && !owners.iter().any(is_shared))
        };
        let mut avoided: Vec<Ids> = owners.iter().copied().filter(is_private).collect();
        // A gid is reserved only until the run has created its user.
        let awaited = returning.iter().filter(|user| is_orphan(user.ids[0], host));
        avoided.extend(awaited.filter_map(|user| user.reserved));
        let of_name = owner(&home_path(name, None), host);
        let members = returning
            .iter()
            .filter(|user| user.group.as_deref() == Some(name));
        let mut homes: Vec<Ids> = members.map(|user| user.ids).collect();
        homes.sort_unstable_by_key(|[_, gid]| *gid);
        let is_free = |same: &&[Ids]| Some(same[0]) == of_name || !is_declared(same[0][1]);
        let by_gid: Vec<&[Ids]> = homes
            .chunk_by(|one, next| one[1] == next[1])
            .filter(is_free)
            .collect();
        // If the gids differ, that of a single home would open this home to the other members.
        let own = by_gid
            .iter()
            .find(|same| same.len() > 1 || by_gid.len() == 1)
            .map(|same| same[0]);
        Ok(Leftovers::new(&avoided, own.or(of_name)))
    }

    /// The owners of the entries of `/home`, and the removed users who still have processes.
    fn owners(&self, host: &dyn Host) -> Result<Vec<Ids>> {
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
        Ok(owners)
    }
}

fn declared_users(manifests: &Manifests, host: &dyn Host) -> Vec<DeclaredUser> {
    let mut users = Vec::new();
    for manifest in manifests.all() {
        for resource in &manifest.resources {
            let interaction = &resource.kind.interaction;
            if interaction.has_home
                && let Ok(ready) = resource.preview(&manifest.world, host)
            {
                users.extend((interaction.declared_user)(&ready));
            }
        }
    }
    users
}

/// The groups that the run gives to directories, by path. With `recurse`, the path is also listed
/// with a slash at its end.
fn groups_of_directories(cache: &RunCache, host: &dyn Host) -> NameMap<Text> {
    let mut groups = NameMap::default();
    for manifest in cache.run.manifests.borrow().all() {
        for resource in &manifest.resources {
            if &*resource.common.ensure == "directory"
                && resource.common.gives("group")
                && let Some(top) = resource.writes(&manifest.world, cache, host).owned.first()
                && let Some(group) = &top.group
            {
                let name = &resource.common.name;
                groups.insert(name.clone(), group.clone());
                let recurse = resource.common.node("recurse");
                if recurse.is_some_and(|node| node.text() != Some("false")) {
                    groups.insert(format!("{name}/").into(), group.clone());
                }
            }
        }
    }
    groups
}

/// Those of the `declared` users who return to a home, sorted by uid.
fn returning(
    declared: &[DeclaredUser],
    groups: &NameMap<Text>,
    owners: &[Ids],
    is_declared: &dyn Fn(u32) -> bool,
    host: &dyn Host,
) -> Vec<Returning> {
    let homes = declared.iter().filter_map(|user| {
        let home = home_path(&user.name, user.home.as_deref());
        let ids = owner(&home, host)?;
        // A home of another name may be shared, and its owner may have left a private one too.
        let entries = || owners.iter().filter(|other| **other == ids).count();
        let is_own = path::name(&home) == &*user.name
            || entries() <= usize::from(path::parent(&home) == HOMES);
        let returns = user.uid.map_or(is_own, |uid| uid == ids[0])
            && is_orphan(ids[0], host)
            && matches!(host.user(&user.name), Ok(None));
        // If the run gives the home to another group, only its content can show the primary group.
        let gid = match groups.get(&home).filter(|group| **group != user.group) {
            None => ids[1],
            Some(_) if groups.get(&format!("{home}/")).is_some() => UNKNOWN_GID,
            Some(_) => gid_of_dotfiles(ids[0], &home, host).unwrap_or(UNKNOWN_GID),
        };
        returns.then_some(([ids[0], gid], user))
    });
    let homes: Vec<(Ids, &DeclaredUser)> = homes.collect();
    let mut users: Vec<Returning> = Vec::new();
    for &(ids @ [uid, gid], user) in &homes {
        let (name, group) = (&user.name, &user.group);
        // A gid that others have too is only that of a common primary group which is still missing.
        let is_common = || {
            let mut sharers = homes.iter().filter(|(other, _)| shares_gid(ids, *other));
            group != name
                && matches!(host.group(group), Ok(None))
                && sharers.all(|(_, other)| other.group == *group)
        };
        let is_primary = gid != UNKNOWN_GID
            && (!owners.iter().any(|other| shares_gid(ids, *other)) || is_common());
        // A private group usually has the number of its user, also if its home has another group.
        let had_uid = || match gid_of_dotfiles(uid, &home_path(name, user.home.as_deref()), host) {
            Some(inner) => inner == uid,
            None => host.group_name(gid).is_some() || is_declared(gid),
        };
        let reserved = match gid {
            UNKNOWN_GID => (group == name).then_some([uid; 2]),
            _ if !is_primary => None,
            _ if group == name && had_uid() => Some(ids),
            _ => Some([gid; 2]),
        };
        // A user can be declared twice, and the first resource creates the account.
        if let Err(at) = users.binary_search_by_key(&uid, |user| user.ids[0]) {
            users.insert(
                at,
                Returning {
                    ids,
                    group: is_primary.then(|| group.clone()),
                    reserved,
                },
            );
        }
    }
    users
}

/// The gid of the dotfiles in the home of the user `uid`, if the home itself has another gid.
pub(crate) fn other_gid_of_dotfiles(uid: u32, home: &str, host: &dyn Host) -> Option<u32> {
    let gid = gid_of_dotfiles(uid, home, host)?;
    (owner(home, host)?[1] != gid).then_some(gid)
}

/// The gid of the files that came with an account, if they agree. A file that root has added does
/// not count.
fn gid_of_dotfiles(uid: u32, home: &str, host: &dyn Host) -> Option<u32> {
    let mut gid = None;
    for name in [".profile", ".bashrc", ".ssh"] {
        if let Ok(Some(found)) = host.stat(&path::join(&[home, name]))
            && found.uid == uid
            && found.gid != 0
            && *gid.get_or_insert(found.gid) != found.gid
        {
            return None;
        }
    }
    gid
}

/// Whether no user has this uid.
fn is_orphan(uid: u32, host: &dyn Host) -> bool {
    host.user_name(uid).is_none()
}

/// Whether two different users have the same gid.
fn shares_gid(one: Ids, other: Ids) -> bool {
    one[0] != other[0] && one[1] == other[1]
}

fn home_path(name: &str, home: Option<&str>) -> String {
    home.map_or_else(|| format!("{HOMES}/{name}"), path::clean)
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
/// Marks an unknown primary group. A home in root's group does not show the primary group either.
const UNKNOWN_GID: u32 = 0;
