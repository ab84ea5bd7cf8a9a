//! Files that are found first, checked, and then opened.
//!
//! [`Found`] is a handle that has no effect on the file (`O_PATH`). So a FIFO cannot block the
//! program, a device is not started by accident, and a file cannot be exchanged after it was
//! checked.

use std::borrow::Cow;
use std::fs::File;
use std::os::fd::{AsRawFd, BorrowedFd, OwnedFd};

use ccm_core::Result;
use ccm_core::error::Cause;
use nix::errno::Errno;
use nix::fcntl::{AT_FDCWD, OFlag, readlinkat};
use nix::sys::stat::{Mode, SFlag};

use super::{is_shared, is_trusted};
use crate::os::errno::{fault, refusal};
use crate::os::wide::{FileStat, fstat, lstatat, openat};

/// Opens a file that the user named: a regular file, or a FIFO or character device, whose data may
/// come late.
///
/// Reading a FIFO or device fails with `EAGAIN` until data arrives.
pub(crate) fn open_named(path: &str) -> Result<File> {
    let found = Found::at(AT_FDCWD, path, path, Links::Follow)?;
    if !matches!(found.file_type(), SFlag::S_IFIFO | SFlag::S_IFCHR) {
        found.check_regular()?;
    }
    found.open()
}

/// How to treat a symlink in the last component of a path.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Links {
    /// Find its target.
    Follow,
    /// Find the symlink itself.
    Keep,
}

/// A file that was found but not opened.
pub(crate) struct Found<'a> {
    handle: OwnedFd,
    pub(crate) stat: FileStat,
    directory: BorrowedFd<'a>,
    name: Cow<'a, str>,
    /// The whole path, for errors.
    path: &'a str,
    links: Links,
}

impl<'a> Found<'a> {
    /// Finds a name in a directory.
    pub(crate) fn at(
        directory: BorrowedFd<'a>,
        name: impl Into<Cow<'a, str>>,
        path: &'a str,
        links: Links,
    ) -> Result<Self> {
        let name = name.into();
        let flags = OFlag::O_PATH | OFlag::O_CLOEXEC | links.flag();
        let handle = openat(directory, &*name, flags, Mode::empty())
            .map_err(|errno| fault("open", path, errno))?;
        let stat = fstat(&handle).map_err(|errno| fault("stat", path, errno))?;
        Ok(Self {
            handle,
            stat,
            directory,
            name,
            path,
            links,
        })
    }

    pub(crate) fn file_type(&self) -> SFlag {
        SFlag::from_bits_truncate(self.stat.st_mode) & SFlag::S_IFMT
    }

    /// Refuses everything but a regular file.
    pub(crate) fn check_regular(&self) -> Result<()> {
        let refuse = |cause, text: &str| Err(refusal("read", self.path, cause, text));
        match self.file_type() {
            SFlag::S_IFREG => Ok(()),
            SFlag::S_IFDIR => Err(fault("read", self.path, Errno::EISDIR)),
            SFlag::S_IFLNK => refuse(Cause::Symlink, "is a symlink"),
            _ => refuse(Cause::Unsupported, "not a regular file"),
        }
    }

    /// Rejects a file that another user could have written or placed here.
    pub(crate) fn check_trusted(&self) -> Result<()> {
        self.distrust().map_or(Ok(()), |reason| {
            Err(refusal("read", self.path, Cause::Denied, reason).untrusted())
        })
    }

    /// Returns the reason if another user could have written or placed this file or symlink.
    pub(crate) fn distrust(&self) -> Option<String> {
        let (uid, mode) = (self.stat.st_uid, self.stat.st_mode);
        // Skip the mode check for symlinks, which always have mode 0777.
        let is_link = self.file_type() == SFlag::S_IFLNK;
        if !is_trusted(uid) {
            Some(format!(
                "it belongs to user {uid}, not to root or the user who runs ccm"
            ))
        } else if mode & 0o002 != 0 && !is_link {
            Some("everybody can write to it".to_owned())
        } else if self.stat.st_nlink > 1 && !is_link && self.is_in_shared_directory() {
            Some("it is a hard link that another user may have made".to_owned())
        } else {
            None
        }
    }

    /// Whether other users can add names to the directory that the file was found in.
    fn is_in_shared_directory(&self) -> bool {
        !self.name.contains('/')
            && lstatat(self.directory, ".").is_ok_and(|directory| is_shared(&directory))
    }

    /// Finds the target of a symlink. Returns `None` if this is not a symlink.
    pub(crate) fn target(&self) -> Option<Result<Self>> {
        if self.file_type() != SFlag::S_IFLNK {
            return None;
        }
        let target = readlinkat(&self.handle, "")
            .map_err(|errno| fault("readlink", self.path, errno))
            .map(|target| target.to_string_lossy().into_owned());
        Some(target.and_then(|name| Self::at(self.directory, name, self.path, self.links)))
    }

    /// Opens the file for reading, without waiting for anything.
    pub(crate) fn open(&self) -> Result<File> {
        let fail = |errno| fault("open", self.path, errno);
        let by_handle = format!("/proc/self/fd/{}", self.handle.as_raw_fd());
        match openat(AT_FDCWD, by_handle.as_str(), READ, Mode::empty()) {
            Ok(file) => Ok(file.into()),
            // Without /proc the name is opened a second time, and must still lead to the same file.
            Err(Errno::ENOENT | Errno::ENOTDIR) => {
                let flags = READ | self.links.flag();
                let file =
                    openat(self.directory, &*self.name, flags, Mode::empty()).map_err(fail)?;
                let now = fstat(&file).map_err(fail)?;
                if (now.st_dev, now.st_ino) != (self.stat.st_dev, self.stat.st_ino) {
                    return Err(refusal(
                        "open",
                        self.path,
                        Cause::Busy,
                        "it was replaced while being opened",
                    ));
                }
                Ok(file.into())
            }
            Err(errno) => Err(fail(errno)),
        }
    }
}

const READ: OFlag = OFlag::O_RDONLY
    .union(OFlag::O_NONBLOCK)
    .union(OFlag::O_NOCTTY)
    .union(OFlag::O_CLOEXEC);

impl Links {
    fn flag(self) -> OFlag {
        match self {
            Self::Follow => OFlag::empty(),
            Self::Keep => OFlag::O_NOFOLLOW,
        }
    }
}
