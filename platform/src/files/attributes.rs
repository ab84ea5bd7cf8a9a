//! Sets owner, group, mode and access lists through open descriptors.

use std::fs::File;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, OwnedFd};

use ccm_core::error::Cause;
use ccm_core::host::{Attributes, FileKind};
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::fcntl::{AT_FDCWD, AtFlags, OFlag};
use nix::sys::stat::{FchmodatFlags, Mode, fchmod, fchmodat};
use nix::unistd::{Gid, Uid, fchownat};
use rustix::io::Errno as XattrErrno;

use super::extended::Holder;
use super::target::Target;
use super::temporary::Temporary;
use super::{kind, mode, order};
use crate::open::refuse_foreign_hard_link;
use crate::os::errno::{fault, refusal};
use crate::os::wide::{FileStat, FileSystem, fstat, fstatfs, statfs};

/// Owner, group and mode.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Rights {
    pub(super) uid: u32,
    pub(super) gid: u32,
    pub(super) mode: u32,
}

/// One step of a change of rights.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Step {
    Owner(u32, u32),
    Mode(u32),
    RemoveAccessLists,
}

impl Rights {
    pub(super) fn of(status: &FileStat) -> Self {
        Self {
            uid: status.st_uid,
            gid: status.st_gid,
            mode: mode(status),
        }
    }

    /// Returns these rights, overridden by the attributes set in `wanted`. As with `chown`, a
    /// program loses setuid and setgid when its owner or group changes, unless the wanted mode has
    /// them.
    pub(super) fn with(self, wanted: &Attributes) -> Self {
        let (uid, gid) = (
            wanted.uid.unwrap_or(self.uid),
            wanted.gid.unwrap_or(self.gid),
        );
        let setuid = if uid == self.uid { 0o4000 } else { 0 };
        let setgid = if gid == self.gid { 0o2000 } else { 0 };
        let kept = self.mode & (setuid | setgid | 0o1777);
        Self {
            uid,
            gid,
            mode: wanted.mode.unwrap_or(kept) & 0o7777,
        }
    }

    /// Returns the permissions that both `self` and `goal` grant, with the owner and group of
    /// `goal`.
    pub(super) fn in_common_with(self, goal: Self) -> Self {
        let mode = if (self.uid, self.gid) == (goal.uid, goal.gid) {
            self.mode & goal.mode & 0o777
        } else {
            0
        };
        Self { mode, ..goal }
    }

    /// Whether a file that gets these rights may keep an ACL set by `owner`, who must be root or
    /// the new owner. Anyone else could use the ACL to access the new content.
    pub(super) fn trust(self, owner: u32) -> bool {
        owner == 0 || owner == self.uid
    }

    /// Returns the rights that `wanted` starts from, if the file at `target` has these. Without
    /// a wanted mode, the group gains nothing when a new owner makes the file lose its ACL.
    pub(super) fn before(self, wanted: &Attributes, target: &Target<'_>) -> Result<Self> {
        if wanted.mode.is_some() || self.with(wanted).trust(self.uid) {
            return Ok(self);
        }
        let mode = self.mode & !masked_bits(target)?;
        Ok(Self { mode, ..self })
    }

    /// Lists the steps that change `self` into `goal`. Rights are removed before the owner changes
    /// and added after that, so that no user has more rights in between than before or after.
    fn steps_to(self, goal: Self) -> Vec<Step> {
        if (self.uid, self.gid) == (goal.uid, goal.gid) {
            let differs = self.mode != goal.mode;
            return differs
                .then_some(Step::Mode(goal.mode))
                .into_iter()
                .collect();
        }
        let mut steps = Vec::new();
        let common = self.mode & goal.mode & 0o777;
        if common != self.mode & 0o777 {
            steps.push(Step::Mode(common));
        }
        let owner = Step::Owner(goal.uid, goal.gid);
        if goal.trust(self.uid) {
            steps.push(owner);
        } else {
            // Remove the access lists twice: the old owner may set a new list before the owner
            // changes.
            steps.extend([Step::RemoveAccessLists, owner, Step::RemoveAccessLists]);
        }
        // Also set the mode if special bits were set, because `chown` clears setuid and setgid on a
        // file but not on a directory.
        if common != goal.mode || self.mode & 0o7000 != 0 {
            steps.push(Step::Mode(goal.mode));
        }
        steps
    }
}

/// The bits of the group that the ACL of a file withholds from it. With an ACL, the mode shows the
/// mask in their place.
pub(super) fn masked_bits(target: &Target<'_>) -> Result<u32> {
    // Opening works without /proc, but would start a device.
    let is_plain = |status| matches!(kind(&status), FileKind::Regular | FileKind::Directory);
    let is_plain = target.stat()?.is_some_and(is_plain);
    let file = is_plain.then(|| target.open(OFlag::O_RDONLY));
    let all = match &file {
        Some(Ok(file)) => Holder::Open(file.as_fd()).read(target.path)?,
        Some(Err(_)) | None => Holder::at(target).read(target.path)?,
    };
    let mut all = all.iter();
    let list = all.find(|(name, _)| name == ACCESS_LISTS[0].as_bytes());
    // After the version, each entry has a tag, permissions and an ID, all little-endian.
    let entries = list.and_then(|(_, list)| list.get(4..)).unwrap_or_default();
    let mut entries = entries.as_chunks::<8>().0.iter();
    let group = entries.find(|entry| entry[0] == ACL_GROUP_OBJ);
    Ok(group.map_or(0, |entry| u32::from(!entry[2] & 7) << 3))
}

/// Sets attributes in place. A symlink is refused. Returns `false` if the file system ignores them.
pub(super) fn set_in_place(target: &Target<'_>, wanted: &Attributes, sync: bool) -> Result<bool> {
    // O_PATH opens anything without an effect on it: a device is not started, a FIFO does not
    // block.
    let found = target
        .open(OFlag::O_PATH)
        .map_err(|errno| fault("open", target.path, errno))?;
    let before = fstat(&found).map_err(|errno| fault("stat", target.path, errno))?;
    if kind(&before) == FileKind::Symlink {
        let text = "is a symlink: manage its target instead";
        return Err(refusal("chmod", target.path, Cause::Symlink, text));
    }
    refuse_foreign_hard_link(&target.directory, &before, "chmod", target.path)?;
    // A mount point is not on the file system of its directory.
    order::before_change_in(found.as_fd())?;
    let inode = Inode::reference(target, &found);
    let old = Rights::of(&before);
    let is_directory = kind(&before) == FileKind::Directory;
    let before = old.before(wanted, target)?;
    // If no mode is wanted, request a directory's current mode, so that it keeps its setgid bit.
    let kept = is_directory.then_some(before.mode);
    let wanted = Attributes {
        mode: wanted.mode.or(kept),
        ..*wanted
    };
    let set = set_or_learn(target, before.with(&wanted), &inode);
    if set.is_err() {
        // Restore the old rights. If that fails too, only the first error is reported.
        let _ = inode.set(before);
    } else if sync {
        inode.flush(old)?;
    }
    set
}

/// Sets owner, group and mode. Returns `false` if the file system does not store them.
pub(super) fn set_or_learn(target: &Target<'_>, goal: Rights, on: &Inode<'_>) -> Result<bool> {
    let set = on.set(goal);
    if (set.is_ok() && on.rights()? == goal) || stores_modes(target) {
        return set.map(|()| true);
    }
    Ok(false)
}

/// Whether the file system of a target stores modes, found out by trying: FAT and some network and
/// FUSE file systems ignore them, with or without an error.
fn stores_modes(target: &Target<'_>) -> bool {
    let Ok(probe) = Temporary::file(target) else {
        return true;
    };
    [0o600, 0o400].into_iter().all(|wanted| {
        let set = fchmod(&probe.file, Mode::from_bits_truncate(wanted));
        let now = set.and_then(|()| fstat(&probe.file));
        now.is_ok_and(|now| mode(&now) == wanted)
    })
}

/// An open inode whose attributes can be changed.
pub(super) struct Inode<'a> {
    target: &'a Target<'a>,
    descriptor: BorrowedFd<'a>,
    /// The descriptor is only a reference (O_PATH), which not all system calls accept.
    is_reference: bool,
}

impl<'a> Inode<'a> {
    /// Wraps an open file or directory that is, or will be, at `target`.
    pub(super) fn open(target: &'a Target<'_>, file: &'a File) -> Self {
        Self {
            target,
            descriptor: file.as_fd(),
            is_reference: false,
        }
    }

    fn reference(target: &'a Target<'_>, descriptor: &'a OwnedFd) -> Self {
        Self {
            target,
            descriptor: descriptor.as_fd(),
            is_reference: true,
        }
    }

    pub(super) fn status(&self) -> Result<FileStat> {
        fstat(self.descriptor).map_err(|errno| fault("stat", self.target.path, errno))
    }

    pub(super) fn rights(&self) -> Result<Rights> {
        self.status().map(|status| Rights::of(&status))
    }

    /// Changes the owner, group and mode to `goal`, where they differ.
    pub(super) fn set(&self, goal: Rights) -> Result<()> {
        self.change(self.rights()?, goal)
    }

    /// As [`Inode::set`], if the current rights are known.
    pub(super) fn change(&self, now: Rights, goal: Rights) -> Result<()> {
        for step in now.steps_to(goal) {
            match step {
                Step::Owner(uid, gid) => self.change_owner(uid, gid)?,
                Step::Mode(mode) => self.change_mode(mode)?,
                Step::RemoveAccessLists => self.remove_access_lists()?,
            }
        }
        Ok(())
    }

    fn change_owner(&self, uid: u32, gid: u32) -> Result<()> {
        let (uid, gid) = (Uid::from_raw(uid), Gid::from_raw(gid));
        let flags = AtFlags::AT_EMPTY_PATH;
        fchownat(self.descriptor, "", Some(uid), Some(gid), flags)
            .map_err(|errno| self.refused("chown", errno))
    }

    fn change_mode(&self, mode: u32) -> Result<()> {
        let mode = Mode::from_bits_truncate(mode);
        let changed = if self.is_reference {
            let follow = FchmodatFlags::FollowSymlink;
            match fchmodat(
                AT_FDCWD,
                descriptor_path(self.descriptor).as_str(),
                mode,
                follow,
            ) {
                Err(Errno::ENOENT | Errno::ENOTDIR) => {
                    self.open_again().and_then(|file| fchmod(&file, mode))
                }
                changed => changed,
            }
        } else {
            fchmod(self.descriptor, mode)
        };
        changed.map_err(|errno| self.refused("chmod", errno))
    }

    /// Removes the access lists (ACL) that give rights to more users than the mode shows.
    pub(super) fn remove_access_lists(&self) -> Result<()> {
        for name in ACCESS_LISTS {
            let removed = if self.is_reference {
                match rustix::fs::removexattr(descriptor_path(self.descriptor), name) {
                    Err(XattrErrno::NOENT | XattrErrno::NOTDIR) => self
                        .open_again()
                        .map_err(|errno| XattrErrno::from_raw_os_error(errno as i32))
                        .and_then(|file| rustix::fs::fremovexattr(&file, name)),
                    removed => removed,
                }
            } else {
                rustix::fs::fremovexattr(self.descriptor, name)
            };
            match removed {
                Ok(()) | Err(XattrErrno::NODATA | XattrErrno::OPNOTSUPP | XattrErrno::NOSYS) => {}
                Err(errno) => {
                    let errno = Errno::from_raw(errno.raw_os_error());
                    return Err(self.refused("remove the access list of", errno));
                }
            }
        }
        Ok(())
    }

    /// Flushes a file or directory that had the rights `old`, so that its attributes survive a power
    /// cut. Other kinds cannot be flushed.
    fn flush(&self, old: Rights) -> Result<()> {
        let now = self.status()?;
        if !matches!(kind(&now), FileKind::Regular | FileKind::Directory) {
            return Ok(());
        }
        match self.open_again() {
            Ok(file) if Rights::of(&now) != old => self.target.commit_open(file),
            Ok(file) => self.target.flush_open(file),
            // Skip the flush if this user may change the file but not read it.
            Err(_) => Ok(()),
        }
    }

    /// Opens the same inode by its name, for systems without /proc.
    fn open_again(&self) -> nix::Result<OwnedFd> {
        let again = self.target.open(OFlag::O_RDONLY)?;
        let (now, expected) = (fstat(&again)?, fstat(self.descriptor)?);
        if (now.st_dev, now.st_ino) != (expected.st_dev, expected.st_ino) {
            return Err(Errno::EBUSY);
        }
        Ok(again)
    }

    /// An error that names the file system when that may be the reason.
    #[cold]
    fn refused(&self, operation: &'static str, errno: Errno) -> Error {
        let path = self.target.path;
        let may_be_the_reason = matches!(errno, Errno::EPERM | Errno::EOPNOTSUPP | Errno::EINVAL);
        match file_system(fstatfs(self.descriptor)) {
            Some(name) if may_be_the_reason => {
                let object = format!("{path} on a file system of type {name}");
                fault(operation, object, errno)
            }
            _ => fault(operation, path, errno),
        }
    }
}

/// The `/proc/self/fd` path of an open inode. It works only if /proc is mounted.
pub(super) fn descriptor_path(descriptor: BorrowedFd<'_>) -> String {
    format!("/proc/self/fd/{}", descriptor.as_raw_fd())
}

/// Extended attributes with access lists: of the file itself, and for new files in a directory.
const ACCESS_LISTS: [&str; 2] = ["system.posix_acl_access", "system.posix_acl_default"];
/// The tag of the entry for the file's own group in an access list.
const ACL_GROUP_OBJ: u8 = 4;

/// File systems that store no owners or modes, or only with some servers and options.
const FILE_SYSTEMS: [(u32, &str); 7] = [
    (0x4d44, "vfat"),
    (0x2011_bab0, "exfat"),
    (0x6573_5546, "fuse"),
    (0xff53_4d42, "cifs"),
    (0xfe53_4d42, "smb3"),
    (0x6969, "nfs"),
    (0x0102_1997, "9p"),
];

/// The type of a file system, if it is one of [`FILE_SYSTEMS`].
fn file_system(answer: nix::Result<FileSystem>) -> Option<&'static str> {
    let magic = answer.ok()?.magic;
    FILE_SYSTEMS
        .iter()
        .find(|(known, _)| *known == magic)
        .map(|(_, name)| *name)
}

/// The type of the file system that a path is on, if it certainly stores neither owners nor modes.
pub(super) fn modeless_file_system(path: &str) -> Option<&'static str> {
    file_system(statfs(path)).filter(|name| matches!(*name, "vfat" | "exfat"))
}

/// Whether a directory may be on FAT. There, flushing the directory is not enough: the size and
/// the first cluster in an entry are written with the file, and the block of a new directory is
/// written with its parent.
pub(super) fn may_be_fat(directory: impl AsFd) -> bool {
    matches!(
        file_system(fstatfs(directory.as_fd())),
        Some("vfat" | "exfat" | "fuse")
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_user_gets_more_rights_while_they_change_than_before_or_after() {
        // The rights of a user, by the class that applies.
        let granted = |rights: Rights, user: u32| match user {
            _ if user == rights.uid => rights.mode >> 6 & 7,
            _ if user == rights.gid => rights.mode >> 3 & 7,
            _ => rights.mode & 7,
        };
        let modes = [0o600, 0o660, 0o604, 0o400, 0o755, 0o4755, 0o000];
        let owners = [(0, 0), (1, 1), (2, 1), (1, 2)];
        let all = || {
            let modes = modes.into_iter();
            modes.flat_map(|mode| owners.map(|(uid, gid)| Rights { uid, gid, mode }))
        };
        for (before, after) in all().flat_map(|before| all().map(move |after| (before, after))) {
            let mut now = before;
            for step in before.steps_to(after) {
                match step {
                    Step::Owner(uid, gid) => (now.uid, now.gid) = (uid, gid),
                    Step::Mode(mode) => now.mode = mode,
                    Step::RemoveAccessLists => {}
                }
                for user in 0..4 {
                    let most = granted(before, user) | granted(after, user);
                    let more = granted(now, user) & !most;
                    assert_eq!(more, 0, "{before:?} to {after:?}: user {user} in {now:?}");
                }
            }
            assert_eq!(now, after);
        }
    }
}
