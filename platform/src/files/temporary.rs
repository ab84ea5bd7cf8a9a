//! Temporary files and directories: made under a hidden name beside the target, and renamed when
//! they are complete.
//!
//! Any ccm process that writes to the directory removes the temporary names that are not locked:
//! see [`remove::leftovers`]. If a new name is removed before it is locked, another name is tried.

use std::fs::File;
use std::os::fd::{AsFd, OwnedFd};

use ccm_core::Result;
use nix::errno::Errno;
use nix::fcntl::{AT_FDCWD, AtFlags, OFlag};
use nix::sys::stat::{Mode, mkdirat};
use nix::unistd::{UnlinkatFlags, linkat, symlinkat, unlinkat};
use rustix::fs::{FlockOperation, flock};

use super::attributes::descriptor_path;
use super::target::Target;
use super::{order, remove};
use crate::os::errno::{fault, io_fault};
use crate::os::wide::{FileStat, fstat, openat, touch};

/// A temporary file or directory, removed again unless it is kept.
pub(super) struct Temporary<'a> {
    target: &'a Target<'a>,
    pub(super) name: String,
    pub(super) file: File,
    remove: Option<UnlinkatFlags>,
}

impl<'a> Temporary<'a> {
    /// Makes an empty file that only this user can read.
    pub(super) fn file(target: &'a Target<'_>) -> nix::Result<Self> {
        let flags =
            OFlag::O_RDWR | OFlag::O_CREAT | OFlag::O_EXCL | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
        let mode = Mode::S_IRUSR | Mode::S_IWUSR;
        with_unused_name(target.name, |name| {
            let descriptor = openat(&target.directory, name, flags, mode)?;
            Self::lock(target, name, descriptor, UnlinkatFlags::NoRemoveDir)
        })
    }

    /// Gives a name to a file that has none, as if it were written now.
    pub(super) fn link(target: &'a Target<'_>, nameless: OwnedFd) -> nix::Result<Self> {
        let (from, follow) = (
            descriptor_path(nameless.as_fd()),
            AtFlags::AT_SYMLINK_FOLLOW,
        );
        let mut temporary = with_unused_name(target.name, |name| {
            let descriptor = nameless.try_clone().map_err(|_| Errno::EMFILE)?;
            linkat(AT_FDCWD, from.as_str(), &target.directory, name, follow)?;
            Self::lock(target, name, descriptor, UnlinkatFlags::NoRemoveDir)
        })?;
        // Programs that watch the directory must see the file closed under its final name.
        temporary.reopen(OFlag::O_RDWR)?;
        touch(&temporary.file).map(|()| temporary)
    }

    /// Makes an empty directory that only this user can enter.
    pub(super) fn directory(target: &'a Target<'_>) -> nix::Result<Self> {
        let how = UnlinkatFlags::RemoveDir;
        with_unused_name(target.name, |name| {
            mkdirat(&target.directory, name, Mode::S_IRWXU)?;
            match openat(&target.directory, name, remove::DIRECTORY, Mode::empty()) {
                Ok(descriptor) => Self::lock(target, name, descriptor, how),
                Err(Errno::ENOENT) => Err(TAKEN),
                Err(errno) => {
                    // The first error is reported, even if this cleanup fails too.
                    let _ = unlinkat(&target.directory, name, how);
                    Err(errno)
                }
            }
        })
    }

    /// Marks a new file or directory as in use. Fails with [`TAKEN`] if another process is removing
    /// the name, or has removed it.
    fn lock(
        target: &'a Target<'_>,
        name: &str,
        descriptor: OwnedFd,
        how: UnlinkatFlags,
    ) -> nix::Result<Self> {
        let temporary = Self {
            target,
            name: name.to_owned(),
            file: descriptor.into(),
            remove: Some(how),
        };
        let is_locked = remove::lock(&target.directory, name, &temporary.file)?;
        is_locked.then_some(temporary).ok_or(TAKEN)
    }

    /// Reopens the file read-only, because the kernel refuses to execute a file that is open for
    /// writing.
    pub(super) fn reopen_for_reading(&mut self) -> nix::Result<()> {
        self.reopen(OFlag::O_RDONLY)
    }

    fn reopen(&mut self, access: OFlag) -> nix::Result<()> {
        let flags = access | OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_CLOEXEC;
        let again = openat(
            &self.target.directory,
            self.name.as_str(),
            flags,
            Mode::empty(),
        )?;
        // Check that it is the same file: the owner of the directory may have put another file
        // there.
        let identity = |status: FileStat| (status.st_dev, status.st_ino);
        if identity(fstat(&again)?) != identity(fstat(&self.file)?) {
            return Err(Errno::ESTALE);
        }
        // Both descriptors share the lock for a moment, so that the file stays marked as in use.
        for file in [self.file.as_fd(), again.as_fd()] {
            // Ignore errors: not every file system supports locks.
            let _ = flock(file, FlockOperation::NonBlockingLockShared);
        }
        self.file = again.into();
        Ok(())
    }

    /// The temporary path.
    pub(super) fn path(&self) -> String {
        self.target.sibling(&self.name)
    }

    /// Unlinks the file and returns its open handle.
    pub(super) fn remove(mut self) -> Result<File> {
        let file = self.file.try_clone();
        let file = file.map_err(|error| io_fault("open", self.path(), &error))?;
        let removed = unlinkat(
            &self.target.directory,
            self.name.as_str(),
            UnlinkatFlags::NoRemoveDir,
        );
        removed.map_err(|errno| fault("remove", self.path(), errno))?;
        self.remove = None;
        Ok(file)
    }

    /// Removes a directory with everything in it.
    pub(super) fn remove_all(self) -> Result<()> {
        let path = self.path();
        let directory = self.file.as_fd().try_clone_to_owned();
        let directory = directory.map_err(|error| io_fault("open", &*path, &error))?;
        remove::empty(&self.target.directory, &directory, &path)?;
        let how = UnlinkatFlags::RemoveDir;
        unlinkat(&self.target.directory, self.name.as_str(), how)
            .map_err(|errno| fault("remove", path, errno))?;
        self.keep();
        Ok(())
    }

    /// Cancels the removal, after the file or directory was renamed.
    pub(super) fn keep(mut self) {
        self.remove = None;
    }
}

impl Drop for Temporary<'_> {
    fn drop(&mut self) {
        if let Some(how) = self.remove {
            let directory = self.target.directory.as_fd();
            // Ignore a failed removal: the operation that dropped this value reports its own error.
            let _ = unlinkat(directory, self.name.as_str(), how);
        }
    }
}

/// A second name for a file that is about to be replaced. It is removed when this value is dropped.
///
/// Without a journal, the freed inode could reach the disk before the directory that still names it.
/// A power cut would then leave neither the old file nor the new one.
pub(super) struct SecondName<'a> {
    target: &'a Target<'a>,
    name: String,
}

impl<'a> SecondName<'a> {
    /// `None` if the file system needs no such name, or if the link fails, as for a missing file.
    pub(super) fn of(target: &'a Target<'_>) -> Option<Self> {
        if !order::needs_second_name(target.directory.as_fd(), target.name) {
            return None;
        }
        let directory = &target.directory;
        let name = with_unused_name(target.name, |name| {
            linkat(directory, target.name, directory, name, AtFlags::empty())
                .map(|()| name.to_owned())
        });
        name.ok().map(|name| Self { target, name })
    }
}

impl Drop for SecondName<'_> {
    fn drop(&mut self) {
        let (directory, how) = (&self.target.directory, UnlinkatFlags::NoRemoveDir);
        // Ignore errors: the next write in this directory removes a name that stays.
        if unlinkat(directory, self.name.as_str(), how).is_ok() {
            let _ = self.target.flush();
        }
    }
}

/// Makes a symlink under a temporary name, and returns the name.
pub(super) fn symlink(target: &Target<'_>, to: &str) -> nix::Result<String> {
    with_unused_name(target.name, |name| {
        symlinkat(to, &target.directory, name).map(|()| name.to_owned())
    })
}

/// Length of what is added to a name: two dots, eight digits and `.ccm`.
const ADDED: usize = 14;
const SUFFIX: &str = ".ccm";
/// The error for a name that another process got to first. The next attempt uses a new name.
const TAKEN: Errno = Errno::EEXIST;
/// The number of temporary names that are tried for one target.
pub(super) const ATTEMPTS: u32 = 32;

/// Calls `make` with hidden random names derived from `name`, until one is unused.
fn with_unused_name<T>(name: &str, make: impl Fn(&str) -> nix::Result<T>) -> nix::Result<T> {
    // Shorten the name, so that the result fits the limit of 255 bytes.
    let mut kept = name;
    while kept.len() > 255 - ADDED {
        kept = &kept[..kept.char_indices().next_back().map_or(0, |(last, _)| last)];
    }
    for _ in 0..ATTEMPTS {
        let mut random = [0; 4];
        crate::os::clock::random(&mut random);
        let candidate = format!(".{kept}.{:08x}{SUFFIX}", u32::from_le_bytes(random));
        match make(&candidate) {
            Err(TAKEN) => {}
            made => return made,
        }
    }
    Err(TAKEN)
}

/// Whether a name has the form that [`with_unused_name`] generates.
pub(super) fn is_temporary(name: &str) -> bool {
    let digits = name
        .strip_prefix('.')
        .and_then(|name| name.strip_suffix(SUFFIX))
        .and_then(|name| name.rsplit_once('.'))
        .map_or("", |(_, digits)| digits);
    digits.len() == 8 && digits.bytes().all(|digit| digit.is_ascii_hexdigit())
}
