//! Keeps the clusters of a replaced file in use on FAT, until its entry on the disk has changed.
//!
//! A rename frees the clusters of a file that is not open. If the allocation table then reaches the
//! disk before the directory, a power cut leaves the old entry, and `fsck` empties the file.

use std::os::fd::{AsFd, BorrowedFd, OwnedFd};

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::sys::stat::Mode;
use nix::unistd::{fsync, syncfs};

use super::attributes::may_be_fat;
use crate::os::wide::openat;

/// A file that is about to be replaced. Drop this value after the rename has been flushed.
pub(crate) struct OldFile<'a> {
    directory: BorrowedFd<'a>,
    file: Option<OwnedFd>,
}

impl<'a> OldFile<'a> {
    /// Opens a file. `None` if the file is missing, or is not on FAT.
    pub(crate) fn hold(directory: &'a impl AsFd, name: &str) -> Option<Self> {
        if !may_be_fat(directory) {
            return None;
        }
        let flags = OFlag::O_PATH | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
        let file = openat(directory, name, flags, Mode::empty()).ok()?;
        Some(Self {
            directory: directory.as_fd(),
            file: Some(file),
        })
    }

    /// Flushes the directory that had the temporary name, before the new entry is flushed. If both
    /// entries were on the disk, `fsck` would empty the later one.
    ///
    /// Call this before closing the new file: with the mount option `flush`, that writes its entry.
    pub(crate) fn flush_source(&self, source: impl AsFd) -> nix::Result<()> {
        match fsync(source) {
            // Not every file system can flush a directory.
            Err(Errno::EINVAL | Errno::EOPNOTSUPP) => Ok(()),
            flushed => flushed,
        }
    }
}

impl Drop for OldFile<'_> {
    fn drop(&mut self) {
        drop(self.file.take());
        // Flush the freed clusters. Ignore errors: at worst, `fsck` finds them as lost clusters.
        let _ = syncfs(self.directory);
        let _ = fsync(self.directory);
    }
}
