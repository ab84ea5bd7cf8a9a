//! Opening files and directories that another user may have put there.
//!
//! A user who can write in a directory can create a symlink or a hard link there that leads to a
//! file of root.
//!
//! - [`open_directory`] opens a directory to change something in it, and refuses such symlinks on
//!   the way.
//! - [`open_regular`] reads a file for a resource. It follows such a symlink only to files of the
//!   user who owns the link.
//! - [`open_unfollowed`] does not follow a symlink at the end of the path at all.
//! - [`open_named`] reads a file that the user named on the command line.
//! - [`Found`] is a file that was found but not opened, so that it can be checked first.

use std::fs::File;
use std::os::fd::OwnedFd;

use ccm_core::Result;
use ccm_core::error::Cause;
use ccm_core::host::{FileKind, Special};
use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::sys::stat::{Mode, SFlag};
use nix::unistd::geteuid;

use crate::os::errno::{fault, refusal};
use crate::os::wide::{FileStat, fstat, open_without_symlinks, openat, stat};
use walk::walk;

mod found;
mod walk;

pub(crate) use found::{Found, Links, open_named};

/// Opens a directory in order to change its contents. Takes one system call if the path has no
/// symlinks.
pub(crate) fn open_directory(path: &str) -> Result<OwnedFd> {
    let fail = |errno| fault("open", path, errno);
    match open_without_symlinks(path, LISTABLE) {
        // A directory that may be entered but not listed is good enough.
        Err(Errno::EACCES) => open_without_symlinks(path, ENTERABLE).map_err(fail),
        Err(errno) if needs_a_walk(errno) => {
            let end = walk(path)?;
            if let Some(link) = &end.foreign_link {
                return Err(link.refusal(path));
            }
            if end.name.is_some() {
                return Err(fail(Errno::ENOTDIR));
            }
            let listable = openat(&end.directory, ".", LISTABLE, Mode::empty());
            Ok(listable.unwrap_or(end.directory))
        }
        opened => opened.map_err(fail),
    }
}

/// Opens a regular file for reading, and returns it with its metadata. Symlinks are followed. A
/// FIFO or device is refused without being opened.
pub(crate) fn open_regular(path: &str) -> Result<(File, FileStat)> {
    let fail = |errno| fault("open", path, errno);
    require_regular(path, &stat(path).map_err(fail)?)?;
    if let Some(opened) = open_directly(path)? {
        return Ok(opened);
    }
    let end = walk(path)?;
    let Some(name) = &end.name else {
        return Err(fail(Errno::EISDIR));
    };
    let (file, status) = open_regular_in(&end.directory, name, path)?;
    match end.foreign_link {
        Some(link) if !link.leads_to_own_file(&status) => Err(link.refusal(path)),
        _ => Ok((file, status)),
    }
}

/// As [`open_regular`], for a path at which the caller has already seen a regular file. That check
/// is repeated before the file is opened only if the path has a symlink.
pub(crate) fn open_examined(path: &str) -> Result<(File, FileStat)> {
    open_directly(path)?.map_or_else(|| open_regular(path), Ok)
}

/// Opens a regular file for reading, and returns it with its metadata. A symlink is refused, and so
/// is a hard link that another user may have put there.
pub(crate) fn open_unfollowed(path: &str) -> Result<(File, FileStat)> {
    match open_directly(path)? {
        Some(opened) => Ok(opened),
        None => {
            let (directory, name) = split(path);
            open_regular_in(&open_directory(directory)?, name, path)
        }
    }
}

/// Opens a regular file in two system calls. Returns `None` if the path has symlinks or the file
/// has several hard links, which need further checks.
fn open_directly(path: &str) -> Result<Option<(File, FileStat)>> {
    let file = match open_without_symlinks(path, READING) {
        Err(errno) if needs_a_walk(errno) => return Ok(None),
        file => file.map_err(|errno| fault("open", path, errno))?,
    };
    let status = fstat(&file).map_err(|errno| fault("stat", path, errno))?;
    require_regular(path, &status)?;
    Ok((status.st_nlink <= 1).then(|| (file.into(), status)))
}

/// Opens a regular file in `directory` for reading, and returns it with its metadata. A symlink is
/// refused, and so is a hard link that another user may have put there.
pub(crate) fn open_regular_in(
    directory: &OwnedFd,
    name: &str,
    path: &str,
) -> Result<(File, FileStat)> {
    let file = match openat(directory, name, READING, Mode::empty()) {
        Err(Errno::ELOOP) => return Err(refusal("read", path, Cause::Symlink, "is a symlink")),
        file => file.map_err(|errno| fault("open", path, errno))?,
    };
    let status = fstat(&file).map_err(|errno| fault("stat", path, errno))?;
    require_regular(path, &status)?;
    refuse_foreign_hard_link(directory, &status, "read", path)?;
    Ok((file.into(), status))
}

/// Rejects a file with several hard links if another user may have created this link. It could
/// point to any file on the same disk, such as /etc/shadow.
pub(crate) fn refuse_foreign_hard_link(
    directory: &OwnedFd,
    file: &FileStat,
    operation: &'static str,
    path: &str,
) -> Result<()> {
    if kind(file.st_mode) != FileKind::Regular || file.st_nlink <= 1 {
        return Ok(());
    }
    let directory = fstat(directory).map_err(|errno| fault("stat", path, errno))?;
    if !may_be_planted(&directory, file) {
        return Ok(());
    }
    let text = format!(
        "has {} hard links, and other users can write in its directory: another user may have \
         linked a different file there",
        file.st_nlink
    );
    Err(refusal(operation, path, Cause::Denied, text))
}

/// Whether a hard link in a directory may have been made by a user who does not own its file.
pub(crate) fn may_be_planted(directory: &FileStat, file: &FileStat) -> bool {
    // A user can do no harm with links between their own files.
    let is_own = directory.st_uid == file.st_uid && directory.st_mode & 0o022 == 0;
    !is_own && is_shared(directory)
}

/// Files are opened without blocking, in case a FIFO replaced the file since its kind was checked.
const READING: OFlag = OFlag::O_RDONLY
    .union(OFlag::O_NOFOLLOW)
    .union(OFlag::O_NONBLOCK)
    .union(OFlag::O_NOCTTY)
    .union(OFlag::O_CLOEXEC);
const LISTABLE: OFlag = OFlag::O_DIRECTORY.union(OFlag::O_CLOEXEC);
const ENTERABLE: OFlag = LISTABLE.union(OFlag::O_PATH);

/// Whether the path must be resolved one component at a time: it has a symlink, or the kernel lacks
/// `openat2` (before 5.6).
fn needs_a_walk(errno: Errno) -> bool {
    matches!(
        errno,
        Errno::ELOOP | Errno::ENOSYS | Errno::EPERM | Errno::EINVAL | Errno::EAGAIN
    )
}

/// Whether a user is trusted: either root or the user of this process, who can already do anything
/// this process can.
pub(crate) fn is_trusted(uid: u32) -> bool {
    uid == 0 || uid == geteuid().as_raw()
}

/// Whether users who are not trusted can add names to a directory.
fn is_shared(directory: &FileStat) -> bool {
    !is_trusted(directory.st_uid) || directory.st_mode & 0o022 != 0
}

fn require_regular(path: &str, status: &FileStat) -> Result<()> {
    match kind(status.st_mode) {
        FileKind::Regular => Ok(()),
        FileKind::Directory => Err(fault("read", path, Errno::EISDIR)),
        FileKind::Symlink | FileKind::Special(_) => {
            let text = "not a regular file";
            Err(refusal("read", path, Cause::Unsupported, text))
        }
    }
}

/// The kind of a file with this `st_mode`.
pub(crate) fn kind(mode: u32) -> FileKind {
    match SFlag::from_bits_truncate(mode) & SFlag::S_IFMT {
        SFlag::S_IFREG => FileKind::Regular,
        SFlag::S_IFDIR => FileKind::Directory,
        SFlag::S_IFLNK => FileKind::Symlink,
        SFlag::S_IFIFO => FileKind::Special(Special::Pipe),
        SFlag::S_IFCHR => FileKind::Special(Special::CharacterDevice),
        SFlag::S_IFBLK => FileKind::Special(Special::BlockDevice),
        _ => FileKind::Special(Special::Socket),
    }
}

/// Splits a path into its directory and last component.
pub(crate) fn split(path: &str) -> (&str, &str) {
    let path = path.trim_end_matches('/');
    match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some(parts) => parts,
        None => (".", path),
    }
}
