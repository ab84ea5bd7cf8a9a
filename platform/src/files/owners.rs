//! Changes owner and group of everything in a directory.
//!
//! A file with several hard links is changed only if all its links are in the tree, and none is in
//! a directory where another user could have created it. Such a link could point to any file on the
//! same disk.

use std::os::fd::{AsFd, OwnedFd};

use ccm_core::Result;
use ccm_core::host::{Attributes, FileKind, Owners, Sample, Survey};
use ccm_core::value::NameMap;
use nix::errno::Errno;
use nix::fcntl::{AtFlags, OFlag};
use nix::unistd::{Gid, Uid, fchownat, syncfs};

use super::extended::Holder;
use super::kind;
use super::replace::CAPABILITIES;
use super::target::Target;
use super::tree::{Entry, Tree};
use crate::Linux;
use crate::open::may_be_planted;
use crate::os::errno::fault;
use crate::os::wide::{FileStat, fstat};

/// A user and a group.
pub(super) type Ids = (u32, u32);

/// The entries of a tree that need another owner or group.
pub(super) struct Differing<'a> {
    tree: Tree<'a>,
    goal: &'a dyn Fn(&Entry<'_>) -> Ids,
    /// For each inode with several links, how many of them may be changed.
    links: NameMap<usize>,
    is_empty: bool,
    mounts: Sample,
}

impl<'a> Differing<'a> {
    /// Scans a tree for entries whose IDs differ from those that `goal` returns.
    pub(super) fn find(path: &'a str, goal: &'a dyn Fn(&Entry<'_>) -> Ids) -> Result<Self> {
        let tree = Tree::open(path)?;
        let (mut links, mut is_empty) = (NameMap::default(), true);
        let mounts = tree.walk(&mut |entry| {
            if goal(entry) != ids(&entry.status) {
                is_empty = false;
                if is_linked(&entry.status) && !may_be_planted(entry.parent, &entry.status) {
                    *links.or_default(&inode(&entry.status)) += 1;
                }
            }
            Ok(())
        })?;
        Ok(Self {
            tree,
            goal,
            links,
            is_empty,
            mounts,
        })
    }

    /// Calls `visit` for each differing entry that is safe to change. Returns a sample of the
    /// entries skipped because of their hard links.
    pub(super) fn each(&self, visit: &mut dyn FnMut(&Entry<'_>) -> Result<()>) -> Result<Sample> {
        let mut linked = Sample::default();
        if self.is_empty {
            return Ok(linked);
        }
        self.tree.walk(&mut |entry| {
            let status = &entry.status;
            if (self.goal)(entry) == ids(status) {
                return Ok(());
            }
            let has_all = |count: &usize| Ok(*count) == usize::try_from(status.st_nlink);
            if is_linked(status) && !self.links.get(&inode(status)).is_some_and(has_all) {
                linked.add(self.tree.path, entry.below);
                return Ok(());
            }
            visit(entry)
        })?;
        Ok(linked)
    }

    /// Changes the entries' ownership, calls `after` for each, and returns the skipped entries. The
    /// kernel clears setuid, setgid and capabilities of files.
    pub(super) fn change(
        &self,
        after: &dyn Fn(&Entry<'_>) -> Result<()>,
        sync: bool,
    ) -> Result<Sample> {
        // Flush the hard links first. If a power cut left only their directory with the new owner,
        // they would no longer be trusted.
        if !self.links.is_empty() {
            self.change_where(is_linked, after, sync)?;
        }
        self.change_where(|_| true, after, sync)
    }

    fn change_where(
        &self,
        is_due: fn(&FileStat) -> bool,
        after: &dyn Fn(&Entry<'_>) -> Result<()>,
        sync: bool,
    ) -> Result<Sample> {
        super::order::before_change_in(self.tree.top.as_fd())?;
        let linked = self.each(&mut |entry| {
            if !is_due(&entry.status) {
                return Ok(());
            }
            let Some(file) = entry.open(OFlag::O_PATH)? else {
                return Ok(());
            };
            let (uid, gid) = (self.goal)(entry);
            let (uid, gid) = (Uid::from_raw(uid), Gid::from_raw(gid));
            fchownat(&file, "", Some(uid), Some(gid), AtFlags::AT_EMPTY_PATH)
                .map_err(|errno| entry.fault("chown", errno))?;
            after(entry)
        })?;
        if sync && !self.is_empty {
            syncfs(&self.tree.top).map_err(|errno| fault("fsync", self.tree.path, errno))?;
        }
        Ok(linked)
    }
}

pub(super) fn survey(path: &str, owners: &Owners<'_>) -> Result<Survey> {
    let goal = |entry: &Entry<'_>| owners.of(entry.below, ids(&entry.status));
    let (differing, mut survey) = (Differing::find(path, &goal)?, Survey::default());
    survey.linked = differing.each(&mut |entry| {
        survey.differing.add(path, entry.below);
        if privileges(entry).is_some() {
            survey.privileged.add(path, entry.below);
        }
        Ok(())
    })?;
    survey.mounts = differing.mounts;
    Ok(survey)
}

pub(super) fn set(machine: &Linux, path: &str, owners: &Owners<'_>) -> Result<()> {
    let goal = |entry: &Entry<'_>| owners.of(entry.below, ids(&entry.status));
    let differing = Differing::find(path, &goal)?;
    machine.save_owners(path, owners, &differing)?;
    differing.change(&|_| Ok(()), machine.sync).map(drop)
}

/// Sets the owner of a symlink. The open descriptor keeps the owner of the directory from putting
/// another file in its place.
pub(super) fn set_of_link(target: &Target<'_>, owner: &Attributes) -> Result<()> {
    let fail = |errno| fault("chown", target.path, errno);
    let link = target.open(OFlag::O_PATH).map_err(fail)?;
    let status = fstat(&link).map_err(fail)?;
    if kind(&status) != FileKind::Symlink || is_linked(&status) {
        return Err(fail(Errno::EBUSY));
    }
    let (uid, gid) = (owner.uid.map(Uid::from_raw), owner.gid.map(Gid::from_raw));
    fchownat(&link, "", uid, gid, AtFlags::AT_EMPTY_PATH).map_err(fail)
}

/// If the entry is a program with setuid, setgid or capabilities, opens it and returns the file and
/// its capabilities. Returns `None` otherwise, or if this user cannot read it.
pub(super) fn privileges(entry: &Entry<'_>) -> Option<(OwnedFd, Vec<u8>)> {
    let mode = entry.status.st_mode;
    if kind(&entry.status) != FileKind::Regular || mode & 0o6111 == 0 {
        return None;
    }
    let file = entry.open(OFlag::O_RDONLY).ok()??;
    let all = Holder::Open(file.as_fd()).read("").ok()?;
    let found = all.into_iter().find(|(name, _)| name == CAPABILITIES);
    let capabilities = found.map(|(_, value)| value).unwrap_or_default();
    (mode & 0o6000 != 0 || !capabilities.is_empty()).then_some((file, capabilities))
}

pub(super) fn ids(status: &FileStat) -> Ids {
    (status.st_uid, status.st_gid)
}

fn is_linked(status: &FileStat) -> bool {
    status.st_nlink > 1 && kind(status) != FileKind::Directory
}

fn inode(status: &FileStat) -> String {
    format!("{} {}", status.st_dev, status.st_ino)
}
