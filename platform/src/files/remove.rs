//! Removing files and trees of directories.
//!
//! A tree is walked twice, through open directories: once to check everything in it, once to remove
//! it. So a tree with a mount in it is refused while it is still complete. [`Scope::check`] decides
//! what may be removed.
//!
//! Files that a killed run of ccm has left behind are removed by [`leftovers`].

use std::ffi::{CStr, CString};
use std::os::fd::{AsFd, AsRawFd, OwnedFd};

use ccm_core::error::{Cause, Kind};
use ccm_core::host::FileKind;
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::fcntl::{AT_FDCWD, OFlag};
use nix::sys::stat::Mode;
use nix::unistd::{UnlinkatFlags, unlinkat};
use rustix::fs::{AtFlags, FlockOperation, StatxFlags, flock};

use super::target::Target;
use super::{staging, temporary};
use crate::open::{kind, split};
use crate::os::errno::{fault, is_missing, refusal};
use crate::os::newer::statx;
use crate::os::wide::{Listing, fstat, lstatat, openat};

/// The maximum depth of a tree. Each level keeps a descriptor open, and a process is usually
/// limited to 1,024.
const MAX_DEPTH: usize = 400;

/// Removes anything but a directory.
pub(super) fn file(path: &str, sync: bool) -> Result<()> {
    match existing(path)? {
        Some(target) => unlink(&target, UnlinkatFlags::NoRemoveDir, sync),
        None => Ok(()),
    }
}

/// Removes a directory. If `recursive` is set, also removes its contents.
pub(crate) fn directory(path: &str, recursive: bool, sync: bool) -> Result<()> {
    let Some(target) = existing(path)? else {
        return Ok(());
    };
    if recursive {
        match openat(&target.directory, target.name, DIRECTORY, Mode::empty()) {
            Err(Errno::ENOENT) => return Ok(()),
            Err(errno) => return Err(fault("remove", path, errno)),
            Ok(directory) => empty(&target.directory, &directory, path)?,
        }
    }
    unlink(&target, UnlinkatFlags::RemoveDir, sync)
}

/// Fails if the directory contains anything that must not be removed.
pub(super) fn check(target: &Target<'_>) -> Result<()> {
    let directory = target.open(OFlag::O_DIRECTORY);
    let directory = directory.map_err(|errno| fault("remove", target.path, errno))?;
    let scope = Scope::around(&target.directory, target.path)?;
    // Allow two levels less: the directory is moved two levels down before it is removed.
    scope.walk(&directory, target.path, MAX_DEPTH - 2, Pass::Check)
}

/// Whether a path is on another mount than its directory.
pub(super) fn is_mount_point(path: &str) -> Result<bool> {
    let target = Target::of(path)?;
    is_mounted_in(&target.directory, target.name, path)
}

/// As [`is_mount_point`], for a name in an open directory.
pub(super) fn is_mounted_in(directory: &OwnedFd, name: &str, path: &str) -> Result<bool> {
    let fail = |errno| fault("stat", path, errno);
    let name = CString::new(name).map_err(|_| fail(Errno::EINVAL))?;
    let (_, mount) = status(directory, &name).map_err(fail)?;
    Ok(mount != Scope::around(directory, path)?.mount)
}

/// Returns the mount point of the file system that contains `directory`, or its nearest existing
/// ancestor.
pub(super) fn mount_point_of(directory: &str) -> String {
    let mount = |path: &str| {
        status(AT_FDCWD, &CString::new(path).ok()?)
            .ok()
            .map(|it| it.1)
    };
    let (mut top, mut own) = (directory, mount(directory));
    while top != "/" {
        let (parent, _) = split(top);
        let outer = mount(parent);
        if (own.is_some() && outer != own) || parent.len() >= top.len() {
            break;
        }
        (top, own) = (parent, outer);
    }
    top.to_owned()
}

/// Opens the parent directory of `path`. Returns `None` if that directory is missing.
fn existing(path: &str) -> Result<Option<Target<'_>>> {
    match Target::of(path) {
        Err(error) if is_missing(&error) => Ok(None),
        target => target.map(Some),
    }
}

pub(super) fn has_cause(error: &Error, cause: Cause) -> bool {
    matches!(error.kind(), Kind::System(system) if system.cause == cause)
}

fn unlink(target: &Target<'_>, how: UnlinkatFlags, sync: bool) -> Result<()> {
    // Keep the inode in use until the flush. Without a journal, a power cut could otherwise leave
    // the name with another program's new file.
    let is_exposed = sync && super::order::may_lack_journal(target.directory.as_fd());
    let _held = is_exposed.then(|| target.open(OFlag::O_PATH));
    match unlinkat(&target.directory, target.name, how) {
        Ok(()) if sync => target.commit(),
        Ok(()) | Err(Errno::ENOENT) => Ok(()),
        Err(errno) => Err(fault("remove", target.path, errno)),
    }
}

/// Removes temporary files, symlinks, empty directories and unpacked archives that killed runs have
/// left in a directory, as far as possible.
///
/// # Errors
/// The first leftover that could not be removed. It is not an error if another process uses a
/// leftover, or has meanwhile filled it, renamed it, or swapped it with a symlink.
pub(super) fn leftovers(directory: &OwnedFd) -> Result<()> {
    let harmless = [
        Cause::Busy,
        Cause::NotEmpty,
        Cause::NotFound,
        Cause::Symlink,
    ];
    let listing = Listing::of(directory).map_err(|errno| fault("list", ".", errno))?;
    let mut result = Ok(());
    for entry in listing.flatten() {
        let name = entry.file_name();
        if name.to_str().is_ok_and(temporary::is_temporary) {
            match leftover(directory, name) {
                Err(error) if harmless.iter().any(|cause| has_cause(&error, *cause)) => {}
                removed => result = result.and(removed),
            }
        }
    }
    result
}

/// Removes one leftover, unless a process still uses it.
fn leftover(directory: &OwnedFd, name: &CStr) -> Result<()> {
    let path = name.to_string_lossy();
    let fail = |errno| fault("remove", &*path, errno);
    let kind = Scope::around(directory, &path)?.check(directory, name, &path)?;
    let unlink = || unlinkat(directory, name, how_to_unlink(kind)).map_err(fail);
    if !matches!(kind, FileKind::Regular | FileKind::Directory) {
        return unlink();
    }
    let flags = OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_NOCTTY | OFlag::O_CLOEXEC;
    let file = openat(directory, name, flags, Mode::empty()).map_err(fail)?;
    // The lock is held until the name is gone, so a process that has just created the name notices.
    if !lock(directory, &path, &file).map_err(fail)? {
        return Err(fail(Errno::EBUSY));
    }
    if staging::is_staging(&file) {
        empty(directory, &file, &path)?;
    }
    unlink()
}

fn how_to_unlink(kind: FileKind) -> UnlinkatFlags {
    match kind {
        FileKind::Directory => UnlinkatFlags::RemoveDir,
        FileKind::Regular | FileKind::Symlink | FileKind::Special(_) => UnlinkatFlags::NoRemoveDir,
    }
}

/// Marks a temporary file or directory as in use for as long as the descriptor is open. `false` if
/// another process uses it, or has removed or renamed it since it was opened as `name`.
pub(super) fn lock(directory: &OwnedFd, name: &str, file: impl AsFd) -> nix::Result<bool> {
    if flock(file, FlockOperation::NonBlockingLockExclusive) == Err(rustix::io::Errno::WOULDBLOCK) {
        return Ok(false);
    }
    match lstatat(directory, name) {
        Err(Errno::ENOENT) => Ok(false),
        // A directory that was swapped into place leaves its temporary name to the old symlink.
        found => found.map(|status| kind(status.st_mode) != FileKind::Symlink),
    }
}

/// Removes everything in a directory, or nothing if a part of it must not be removed.
pub(crate) fn empty(parent: &OwnedFd, directory: &OwnedFd, path: &str) -> Result<()> {
    let scope = Scope::around(parent, path)?;
    scope.walk(directory, path, MAX_DEPTH, Pass::Check)?;
    scope.walk(directory, path, MAX_DEPTH, Pass::Remove)
}

/// Removes a private folder of ccm in one pass, up to the first thing that must not be removed.
pub(crate) fn private(path: &str) -> Result<()> {
    let target = Target::of(path)?;
    let directory = openat(&target.directory, target.name, DIRECTORY, Mode::empty());
    let directory = directory.map_err(|errno| fault("remove", path, errno))?;
    Scope::around(&target.directory, path)?.walk(&directory, path, MAX_DEPTH, Pass::Remove)?;
    unlink(&target, UnlinkatFlags::RemoveDir, false)
}

pub(super) const DIRECTORY: OFlag = OFlag::O_DIRECTORY
    .union(OFlag::O_NOFOLLOW)
    .union(OFlag::O_CLOEXEC);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Pass {
    Check,
    Remove,
}

/// The mount that a recursive removal must not leave.
struct Scope {
    mount: Mount,
}

impl Scope {
    /// Creates a scope limited to the mount that contains `directory`.
    fn around(directory: &OwnedFd, path: &str) -> Result<Self> {
        let (_, mount) = status(directory, c".").map_err(|errno| fault("stat", path, errno))?;
        Ok(Self { mount })
    }

    /// Checks that an entry may be removed, and returns its kind. Mount points are rejected,
    /// because their contents belong to another disk or another part of this one.
    fn check(&self, directory: &OwnedFd, name: &CStr, path: &str) -> Result<FileKind> {
        let (kind, mount) = status(directory, name).map_err(|errno| fault("stat", path, errno))?;
        if mount == self.mount {
            return Ok(kind);
        }
        let text = "is a mount point: unmount it first";
        Err(refusal("remove", path, Cause::Busy, text))
    }

    fn walk(&self, directory: &OwnedFd, path: &str, depth: usize, pass: Pass) -> Result<()> {
        let fail = |errno| fault("remove", path, errno);
        self.check(directory, c".", path)?;
        if depth == 0 {
            let text = format!("has more than {MAX_DEPTH} levels of directories");
            return Err(refusal("remove", path, Cause::Other, text));
        }
        let listing = Listing::of(directory).map_err(fail)?;
        for entry in listing {
            let entry = entry.map_err(fail)?;
            let name = entry.file_name();
            if matches!(name.to_bytes(), b"." | b"..") {
                continue;
            }
            // The kernel itself refuses to unlink a file that is a mount point.
            if pass == Pass::Remove
                && entry.file_type() == rustix::fs::FileType::RegularFile
                && unlinkat(directory, name, UnlinkatFlags::NoRemoveDir).is_ok()
            {
                continue;
            }
            let path = format!("{path}/{}", name.to_string_lossy());
            match self.entry(directory, name, &path, depth, pass) {
                // Skip an entry that another process has removed meanwhile.
                Err(error) if has_cause(&error, Cause::NotFound) => {}
                removed => removed?,
            }
        }
        Ok(())
    }

    /// Checks or removes one entry, recursively if it is a directory.
    fn entry(
        &self,
        directory: &OwnedFd,
        name: &CStr,
        path: &str,
        depth: usize,
        pass: Pass,
    ) -> Result<()> {
        let fail = |errno| fault("remove", path, errno);
        let kind = self.check(directory, name, path)?;
        if kind == FileKind::Directory {
            let below = openat(directory, name, DIRECTORY, Mode::empty()).map_err(fail)?;
            self.walk(&below, path, depth - 1, pass)?;
        }
        match pass {
            Pass::Check => Ok(()),
            Pass::Remove => unlinkat(directory, name, how_to_unlink(kind)).map_err(fail),
        }
    }
}

/// A mount. The device alone does not identify it: a bind mount shows a part of a disk in a second
/// place.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Mount {
    Number(u64),
    /// The device number, if the kernel does not report mount ids.
    Device(u64),
}

/// `AT_STATX_DONT_SYNC`, which `rustix` does not name on MIPS.
const DONT_SYNC: AtFlags = AtFlags::from_bits_retain(0x4000);

/// The kind of an entry, and the mount it is on. A symlink is not followed.
pub(super) fn status(directory: impl AsFd + Copy, name: &CStr) -> nix::Result<(FileKind, Mount)> {
    // These flags avoid triggering an automount or contacting an unreachable server.
    let flags = AtFlags::SYMLINK_NOFOLLOW | AtFlags::NO_AUTOMOUNT | DONT_SYNC;
    let wanted = StatxFlags::TYPE | StatxFlags::MNT_ID;
    match statx(directory, name, flags, wanted) {
        // Ignore a mount ID of 0: qemu's user emulation claims to report the ID, but leaves it 0
        // for all mounts.
        Ok(status)
            if status.stx_mask & StatxFlags::MNT_ID.bits() != 0 && status.stx_mnt_id != 0 =>
        {
            let mount = Mount::Number(status.stx_mnt_id);
            Ok((kind(status.stx_mode.into()), mount))
        }
        Err(rustix::io::Errno::NOENT) => Err(Errno::ENOENT),
        _ => status_before_linux_5_8(directory, name),
    }
}

fn status_before_linux_5_8(directory: impl AsFd, name: &CStr) -> nix::Result<(FileKind, Mount)> {
    let flags = OFlag::O_PATH | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
    let entry = openat(directory, name, flags, Mode::empty())?;
    let status = fstat(&entry)?;
    let info = format!("/proc/self/fdinfo/{}", entry.as_raw_fd());
    let info = std::fs::read_to_string(info).unwrap_or_default();
    let number = info
        .lines()
        .find_map(|line| line.strip_prefix("mnt_id:")?.trim().parse().ok());
    let mount = number.map_or(Mount::Device(status.st_dev), Mount::Number);
    Ok((kind(status.st_mode), mount))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mount_has_the_same_number_on_an_old_kernel() {
        let top = crate::open::open_directory("/").unwrap();
        for name in [c".", c"proc", c"dev"] {
            let (new, old) = (status(&top, name), status_before_linux_5_8(&top, name));
            assert_eq!(new, old, "{name:?}");
        }
    }
}
