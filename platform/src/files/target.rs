//! The target of a change: a name in a directory that is held open.
//!
//! Each step uses the open directory, so renaming a parent directory cannot redirect the change. If
//! the target itself is a symlink, it is never followed.

use std::fs::File;
use std::os::fd::{AsFd, OwnedFd};

use ccm_core::host::FileKind;
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::sys::stat::Mode;

use super::attributes::may_be_fat;
use super::{kind, order};
use crate::open::{open_directory, open_regular_in, split};
use crate::os::errno::fault;
use crate::os::wide::{FileStat, fstatfs, lstatat, openat};

pub(super) struct Target<'a> {
    pub(super) directory: OwnedFd,
    pub(super) name: &'a str,
    /// The whole path, for errors.
    pub(super) path: &'a str,
}

impl<'a> Target<'a> {
    /// Opens the directory of a path, after flushing the changes on any other file system.
    pub(super) fn of(path: &'a str) -> Result<Self> {
        let (parent, name) = split(path);
        if matches!(name, "" | "." | "..") {
            let text = format!("{path} is not the path of a file in a directory");
            return Err(Error::invalid(text));
        }
        let directory = open_directory(parent)?;
        order::before_change_in(directory.as_fd())?;
        Ok(Self {
            directory,
            name,
            path,
        })
    }

    /// As [`Target::of`], but also accepts `/`, whose owner and mode can be read and set.
    pub(super) fn or_root(path: &'a str) -> Result<Self> {
        if path != "/" {
            return Self::of(path);
        }
        Ok(Self {
            directory: open_directory(path)?,
            name: ".",
            path,
        })
    }

    /// The status of the file or symlink; `None` if nothing exists.
    pub(super) fn stat(&self) -> Result<Option<FileStat>> {
        match lstatat(&self.directory, self.name) {
            Ok(status) => Ok(Some(status)),
            Err(Errno::ENOENT) => Ok(None),
            Err(errno) => Err(fault("stat", self.path, errno)),
        }
    }

    /// Opens the file. A symlink is not followed.
    pub(super) fn open(&self, flags: OFlag) -> nix::Result<OwnedFd> {
        let always = OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_NOCTTY | OFlag::O_CLOEXEC;
        openat(&self.directory, self.name, flags | always, Mode::empty())
    }

    /// Opens a regular file for reading, as [`open_regular_in`] does.
    pub(super) fn open_regular(&self) -> Result<(File, FileStat)> {
        open_regular_in(&self.directory, self.name, self.path)
    }

    /// The path of another name in the same directory.
    pub(super) fn sibling(&self, name: &str) -> String {
        match split(self.path) {
            ("/", _) => format!("/{name}"),
            (parent, _) => format!("{parent}/{name}"),
        }
    }

    /// Whether the directory belongs to the kernel (/proc, /sys), so that no file can be created
    /// in it.
    pub(super) fn is_of_kernel(&self) -> bool {
        const PROC_AND_SYS: [u32; 2] = [0x9fa0, 0x6265_6572];
        fstatfs(self.directory.as_fd()).is_ok_and(|answer| PROC_AND_SYS.contains(&answer.magic))
    }

    /// As [`Target::flush`], right after a change of the directory's names. The flush may be
    /// postponed: see [`order`].
    pub(super) fn commit(&self) -> Result<()> {
        if order::postpone(self.directory.as_fd(), self.path)? {
            return Ok(());
        }
        self.flush()
    }

    /// As [`Target::commit_open`], for a directory in which a symlink was just created.
    pub(super) fn commit_symlink_in(&self, directory: impl AsFd) -> Result<()> {
        // A symlink cannot be flushed itself, and only a journal stores it with its directory.
        if order::may_lack_journal(directory.as_fd()) {
            nix::unistd::syncfs(&directory).map_err(|errno| fault("syncfs", self.path, errno))?;
        }
        self.commit_open(directory)
    }

    /// As [`Target::commit`], for an open file or directory.
    pub(super) fn commit_open(&self, changed: impl AsFd) -> Result<()> {
        if order::postpone(changed.as_fd(), self.path)? {
            return Ok(());
        }
        self.flush_open(changed)
    }

    /// Flushes the directory of the target, so that a change of its names survives a power cut.
    pub(super) fn flush(&self) -> Result<()> {
        if may_be_fat(&self.directory) {
            // Flush the file first, so that its entry never leads to clusters that are free.
            let has_data =
                |status| matches!(kind(&status), FileKind::Regular | FileKind::Directory);
            if self.stat()?.is_some_and(has_data)
                && let Ok(file) = self.open(OFlag::O_RDONLY)
            {
                self.flush_open(&file)?;
            }
            // Not every system supports this call.
            let _ = nix::unistd::syncfs(&self.directory);
        }
        self.flush_open(&self.directory)
    }

    /// Flushes an open file or directory. Succeeds if the file system does not support flushing it.
    pub(super) fn flush_open(&self, file: impl AsFd) -> Result<()> {
        match nix::unistd::fsync(file) {
            Ok(()) | Err(Errno::EINVAL | Errno::EBADF | Errno::EROFS | Errno::EOPNOTSUPP) => Ok(()),
            Err(errno) => Err(fault("fsync", self.path, errno)),
        }
    }
}

/// Flushes a directory in which any entry may have been renamed.
pub(crate) fn flush_renames(directory: &File) -> std::io::Result<()> {
    if may_be_fat(directory) {
        // Not every system supports this call.
        let _ = nix::unistd::syncfs(directory);
    }
    directory.sync_all()
}
