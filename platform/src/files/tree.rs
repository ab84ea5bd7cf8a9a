//! Visits everything below a directory, while its users may be changing it.
//!
//! Each step goes through an open directory, and follows neither a symlink nor a mount. Only one
//! directory is open at a time, so a tree may have any depth.

use std::ffi::{CStr, CString};
use std::os::fd::OwnedFd;

use ccm_core::error::Cause;
use ccm_core::host::{FileKind, Sample};
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::sys::stat::Mode;

use super::remove::{self, DIRECTORY};
use super::target::Target;
use crate::os::errno::{fault, refusal};
use crate::os::wide::{FileStat, Listing, fstat, lstatat, openat};

/// A directory that is held open.
pub(super) struct Tree<'a> {
    pub(super) top: OwnedFd,
    pub(super) path: &'a str,
}

/// A directory entry in a tree.
pub(super) struct Entry<'a> {
    top: &'a str,
    directory: &'a OwnedFd,
    name: &'a CStr,
    /// The metadata of the directory that contains the entry.
    pub(super) parent: &'a FileStat,
    /// The entry's path, relative to the root of the tree.
    pub(super) below: &'a [u8],
    pub(super) status: FileStat,
}

/// An ancestor directory of the current entry.
struct Level {
    name: CString,
    status: FileStat,
    /// The names that are still to be visited, the next one last.
    left: Vec<CString>,
    /// The length of the directory's relative path, including a trailing `/`.
    length: usize,
}

impl<'a> Tree<'a> {
    /// Opens a directory. A symlink is refused.
    pub(super) fn open(path: &'a str) -> Result<Self> {
        let top = Target::of(path)?.open(OFlag::O_DIRECTORY);
        let top = top.map_err(|errno| fault("open", path, errno))?;
        Ok(Self { top, path })
    }

    /// Visits the entries in name order, each directory after its contents. Skips entries that
    /// disappear during the walk. Returns the mount points found.
    pub(super) fn walk(&self, visit: &mut dyn FnMut(&Entry<'_>) -> Result<()>) -> Result<Sample> {
        let (mut below, mut mounts) = (Vec::new(), Sample::default());
        let fail = |below: &[u8], errno| fault("list", joined(self.path, below), errno);
        let (mut directory, top) = enter(&self.top, c".", 0).map_err(|it| fail(b"", it))?;
        let (_, mount) = remove::status(&directory, c".").map_err(|it| fail(b"", it))?;
        let mut levels = vec![top];
        while let Some(level) = levels.last_mut() {
            below.truncate(level.length);
            let name = if let Some(name) = level.left.pop() {
                below.extend_from_slice(name.to_bytes());
                match remove::status(&directory, &name) {
                    Err(Errno::ENOENT) => continue,
                    Err(errno) => return Err(fail(&below, errno)),
                    Ok((_, other)) if other != mount => {
                        mounts.add(self.path, &below);
                        continue;
                    }
                    Ok((FileKind::Directory, _)) => {
                        match enter(&directory, &name, below.len() + 1) {
                            Err(Errno::ENOENT | Errno::ENOTDIR | Errno::ELOOP) => {}
                            Err(errno) => return Err(fail(&below, errno)),
                            Ok((inner, level)) => {
                                directory = inner;
                                levels.push(level);
                                below.push(b'/');
                            }
                        }
                        continue;
                    }
                    Ok(_) => name,
                }
            } else {
                let (Some(done), Some(above)) = (levels.pop(), levels.last()) else {
                    break;
                };
                below.pop();
                directory = leave(&directory, above, &|| joined(self.path, &below))?;
                done.name
            };
            let found = lstatat(&directory, &*name);
            match (found, levels.last()) {
                (Err(Errno::ENOENT), _) | (_, None) => {}
                (Err(errno), _) => return Err(fail(&below, errno)),
                (Ok(status), Some(level)) => visit(&Entry {
                    top: self.path,
                    directory: &directory,
                    name: &name,
                    parent: &level.status,
                    below: &below,
                    status,
                })?,
            }
        }
        Ok(mounts)
    }
}

/// Opens a directory and reads its names.
fn enter(parent: &OwnedFd, name: &CStr, length: usize) -> nix::Result<(OwnedFd, Level)> {
    let directory = openat(parent, name, DIRECTORY, Mode::empty())?;
    let mut left = Vec::new();
    for entry in Listing::of(&directory)? {
        let entry = entry?;
        if !matches!(entry.file_name().to_bytes(), b"." | b"..") {
            left.push(entry.file_name().to_owned());
        }
    }
    left.sort_unstable_by(|one, other| other.cmp(one));
    let level = Level {
        name: name.to_owned(),
        status: fstat(&directory)?,
        left,
        length,
    };
    Ok((directory, level))
}

/// Opens the parent directory and checks that the walk came from there. If the directory was moved
/// meanwhile, `..` could lead out of the tree.
fn leave(directory: &OwnedFd, above: &Level, path: &dyn Fn() -> String) -> Result<OwnedFd> {
    let fail = |errno| fault("list", path(), errno);
    let parent = openat(directory, "..", DIRECTORY, Mode::empty()).map_err(fail)?;
    if !is_same(&fstat(&parent).map_err(fail)?, &above.status) {
        return Err(refusal(
            "list",
            path(),
            Cause::Busy,
            "it was moved during the scan",
        ));
    }
    Ok(parent)
}

impl Entry<'_> {
    /// Opens the entry; `None` if the name now refers to another file, or the number of its hard
    /// links has changed.
    pub(super) fn open(&self, flags: OFlag) -> Result<Option<OwnedFd>> {
        let always = OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_NOCTTY | OFlag::O_CLOEXEC;
        let file = match openat(self.directory, self.name, flags | always, Mode::empty()) {
            Err(Errno::ENOENT | Errno::ELOOP) => return Ok(None),
            file => file.map_err(|errno| self.fault("open", errno))?,
        };
        let now = fstat(&file).map_err(|errno| self.fault("stat", errno))?;
        let is_as_seen = is_same(&now, &self.status) && now.st_nlink == self.status.st_nlink;
        Ok(is_as_seen.then_some(file))
    }

    /// The whole path, for messages.
    pub(super) fn path(&self) -> String {
        joined(self.top, self.below)
    }

    #[cold]
    pub(super) fn fault(&self, operation: &'static str, errno: Errno) -> Error {
        fault(operation, self.path(), errno)
    }
}

fn is_same(one: &FileStat, other: &FileStat) -> bool {
    (one.st_dev, one.st_ino) == (other.st_dev, other.st_ino)
}

fn joined(top: &str, below: &[u8]) -> String {
    format!("{top}/{}", String::from_utf8_lossy(below))
}
