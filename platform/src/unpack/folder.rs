//! A private folder for unpacked files, removed at the end of the run.
//!
//! A killed run cannot remove its folder, so a later run does. Each folder is locked for as long as
//! its process lives. The kernel releases the lock however the process ends, so a folder without a
//! lock is abandoned.

use std::fs::{self, DirBuilder};
use std::os::fd::OwnedFd;
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};

use ccm_core::error::Cause;
use ccm_core::span::DEEP;
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::unistd::geteuid;
use rustix::fs::{FlockOperation, flock};

use crate::files::{empty_directory, remove_private};
use crate::open::is_trusted;
use crate::os::errno::{io_fault, refusal};
use crate::os::wide::open;
use crate::writable::remount;
use crate::{environment, root};

/// A folder that only this user can enter. Dropping it removes it with everything in it.
#[derive(Debug)]
pub(crate) struct PrivateFolder {
    path: PathBuf,
    /// `None` on a file system without locks.
    lock: Option<OwnedFd>,
}

/// The names of private folders start with this; 16 hexadecimal digits follow.
const PREFIX: &str = "ccm-unpacked-";

impl PrivateFolder {
    /// Creates a folder in the first suitable place.
    pub(crate) fn new() -> Result<Self> {
        prepare_chosen()?;
        let mut first_error = None;
        for place in places() {
            match safe_directory(&place).and_then(|parent| Self::create_in(&parent)) {
                Ok(folder) => return Ok(folder),
                Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        Err(first_error
            .unwrap_or_else(|| Error::invalid("no usable directory for temporary files")))
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Creates a deeply nested folder for a manifest's files. Commands run there and ccm cannot
    /// check which paths they open, so the depth keeps `sh ../x` or `sh ../../x` from reaching the
    /// world-writable /tmp.
    pub(crate) fn create_deep(&self) -> Result<PathBuf> {
        let path = self.path.join(DEEP.trim_matches('/'));
        let made = DirBuilder::new().mode(0o700).recursive(true).create(&path);
        made.map_err(|error| io_fault("create a folder in", self.path.to_string_lossy(), &error))?;
        Ok(path)
    }

    pub(super) fn create_in(parent: &Path) -> Result<Self> {
        for _ in 0..ATTEMPTS {
            let mut random = [0; 8];
            crate::os::clock::random(&mut random);
            let path = parent.join(format!("{PREFIX}{:016x}", u64::from_le_bytes(random)));
            DirBuilder::new()
                .mode(0o700)
                .create(&path)
                .map_err(|error| {
                    io_fault("create a folder in", parent.to_string_lossy(), &error)
                })?;
            let lock = match lock(&path) {
                Ok(lock) => Some(lock),
                // Retry: another run saw the folder before it was locked, and is removing it as
                // abandoned.
                Err(Errno::EWOULDBLOCK | Errno::ENOENT) => continue,
                Err(_) => None,
            };
            if path.exists() {
                return Ok(Self { path, lock });
            }
        }
        Err(refusal(
            "create a folder in",
            parent.to_string_lossy(),
            Cause::Busy,
            "other runs keep removing the new folder",
        ))
    }
}

/// The number of attempts to create and lock a folder before another run removes it.
const ATTEMPTS: u32 = 16;

impl Drop for PrivateFolder {
    fn drop(&mut self) {
        // The run may have hidden the path below a mount, where no later run would find the files.
        if let Some(folder) = self.lock.as_ref().filter(|_| !self.path.exists()) {
            let _ = empty_directory(folder, folder, "");
        }
        remove(&self.path);
    }
}

/// Removes the private folders that this user's killed runs left in the temporary directories.
pub fn remove_abandoned() {
    directories().for_each(|directory| remove_abandoned_in(&directory));
}

/// Whether the file system of `path` has `bytes` free. Also true if it does not report its size.
pub(crate) fn has_room(path: &Path, bytes: u64) -> bool {
    crate::files::free(path).is_ok_and(|free| free >= bytes)
}

pub(super) fn remove_abandoned_in(parent: &Path) {
    for entry in fs::read_dir(parent).into_iter().flatten().flatten() {
        let name = entry.file_name();
        let digits = name.to_str().and_then(|name| name.strip_prefix(PREFIX));
        let is_ours = digits.is_some_and(|digits| digits.len() == 16)
            && entry
                .metadata()
                .is_ok_and(|meta| meta.is_dir() && meta.uid() == geteuid().as_raw());
        // The lock is held until the folder is gone.
        if is_ours && let Ok(_lock) = lock(&entry.path()) {
            remove(&entry.path());
        }
    }
}

/// Removes a folder. It is renamed first, so that [`remove_abandoned`] can finish the job if this
/// process is killed.
pub(crate) fn discard(path: &Path) -> std::io::Result<()> {
    let mut random = [0; 8];
    crate::os::clock::random(&mut random);
    let name = format!("{PREFIX}{:016x}", u64::from_le_bytes(random));
    let discarded = path.with_file_name(name);
    fs::rename(path, &discarded)?;
    remove(&discarded);
    Ok(())
}

/// Removes a folder; what cannot be removed stays for a later run.
fn remove(path: &Path) {
    let _ = remove_private(&path.to_string_lossy());
}

/// Locks a folder for this process, without waiting.
fn lock(path: &Path) -> Result<OwnedFd, Errno> {
    let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
    let folder = open(path, flags)?;
    flock(&folder, FlockOperation::NonBlockingLockExclusive)
        .map_err(|errno| Errno::from_raw(errno.raw_os_error()))?;
    Ok(folder)
}

/// Makes `TMPDIR` writable. The agent unpacks into its cache, which may have to be remounted first.
pub(super) fn prepare_chosen() -> Result<()> {
    let chosen = environment::TMPDIR.path();
    chosen.map_or(Ok(()), |chosen| remount::before_write(&chosen))
}

/// The real paths of those [`places`] that exist and are safe.
pub(super) fn directories() -> impl Iterator<Item = PathBuf> {
    places().filter_map(|place| safe_directory(&place).ok())
}

/// Directories for temporary files. A rescue system may lack some of them.
fn places() -> impl Iterator<Item = String> {
    let chosen = root::scratch().map(str::to_owned);
    let chosen = chosen.or_else(|| environment::TMPDIR.path());
    let usual = ["/tmp", "/run", "/dev/shm", "/var/tmp", "/"];
    chosen.into_iter().chain(usual.map(str::to_owned))
}

/// The real path of a directory, if no other user can rename what this process creates there.
///
/// # Errors
/// If another user owns the directory or one above it, or can write to one that has no sticky bit.
fn safe_directory(path: &str) -> Result<PathBuf> {
    let fail = |error| io_fault("use", path, &error);
    let real = fs::canonicalize(path).map_err(fail)?;
    // Also trust the owner of `/`, who can replace everything anyway. In a container, that may not
    // be user 0.
    let root = fs::metadata("/").map_err(fail)?.uid();
    for directory in real.ancestors() {
        let stat = fs::symlink_metadata(directory).map_err(fail)?;
        let is_shared = stat.mode() & 0o022 != 0 && stat.mode() & 0o1000 == 0;
        if is_shared || !(is_trusted(stat.uid()) || stat.uid() == root) {
            let text = format!("another user can replace {}", directory.display());
            return Err(refusal("use", path, Cause::Denied, text));
        }
    }
    Ok(real)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::Folder;

    /// A folder as a killed run leaves it: its process is gone, and with it the lock.
    fn abandoned(parent: &Folder) -> PathBuf {
        let path = PathBuf::from(parent.path(&format!("{PREFIX}0123456789abcdef")));
        fs::create_dir_all(path.join("site")).unwrap();
        path
    }

    fn real(folder: &Folder) -> PathBuf {
        fs::canonicalize(folder.path("")).unwrap()
    }

    #[test]
    fn the_folder_of_a_killed_run_is_removed_and_that_of_a_living_run_stays() {
        let parent = Folder::new();
        let living = PrivateFolder::create_in(&real(&parent)).unwrap();
        let dead = abandoned(&parent);
        remove_abandoned_in(&real(&parent));
        assert!(!dead.exists() && living.path().exists());
        drop(living);
        assert_eq!(parent.names(), [""; 0]);
    }

    #[test]
    fn folders_with_similar_names_are_left_alone() {
        let parent = Folder::new();
        for name in ["ccm-unpacked-1", "manifest-0123456789abcdef"] {
            fs::create_dir(parent.path(name)).unwrap();
        }
        remove_abandoned_in(&real(&parent));
        assert_eq!(parent.names().len(), 2);
    }

    #[test]
    fn a_directory_where_others_can_rename_files_is_not_used() {
        use std::os::unix::fs::PermissionsExt;
        let parent = Folder::new();
        let inner = parent.path("inner");
        fs::create_dir(&inner).unwrap();
        let allow = |mode| {
            fs::set_permissions(parent.path(""), fs::Permissions::from_mode(mode)).unwrap();
            safe_directory(&inner).is_ok()
        };
        assert!(allow(0o755) && allow(0o1777));
        assert!(!allow(0o777) && !allow(0o775));
    }
}
