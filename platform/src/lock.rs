//! The run lock: only one `ccm` at a time changes a machine.
//!
//! This is a kernel lock on `ccm.lock` in the run directory, so it is released when its process
//! ends, however that happens. The file contains the id of the process. If a resource starts
//! another `ccm`, that one finds that an ancestor holds the lock, and runs without taking it.
//! Commands do not inherit the descriptor, since a daemon would otherwise keep the lock for as long
//! as it runs.

use std::fs::{File, OpenOptions};
use std::io::{Seek, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::error::Cause;
use ccm_core::host::{Clock, Processes};
use nix::libc::O_NOFOLLOW;
use nix::unistd::{AccessFlags, access, geteuid, getpid, getppid};
use rustix::fs::{FlockOperation, flock};

use crate::os::errno::refusal;
use crate::{Linux, environment, root};

/// The result of [`acquire`].
pub enum RunLock {
    /// The lock is held until this value is dropped.
    Held(Held),
    /// The `ccm` that started this one holds the lock.
    Inherited,
    /// The lock cannot be taken for this reason, and the run continues without it.
    Unavailable(String),
}

/// The lock itself. Dropping it releases it.
pub struct Held(File);

/// The time between two attempts to take the lock.
const RETRY: Duration = Duration::from_millis(25);
/// Maximum number of processes between a `ccm` and another `ccm` that started it.
const ANCESTORS: usize = 64;

/// The directory for files that do not survive a restart: `/run`, or `$XDG_RUNTIME_DIR` for a user.
/// Older versions of OpenWrt have only `/var/run`.
#[must_use]
pub fn run_directory() -> Option<String> {
    if geteuid().is_root() {
        let is_usable = |directory: &&str| access(*directory, AccessFlags::W_OK).is_ok();
        let usable = ["/run", "/var/run"].into_iter().find(is_usable);
        return Some(usable.unwrap_or("/run").to_owned());
    }
    environment::XDG_RUNTIME_DIR.path()
}

/// Takes the run lock in a directory. Waits up to `wait` for another run to end.
///
/// # Errors
/// [`Cause::TimedOut`] if the lock is still held then; [`Cause::Stopped`] if this process is asked
/// to stop while it waits.
pub fn acquire(machine: &Linux, directory: Option<&str>, wait: Duration) -> Result<RunLock> {
    // In an image, lock the root directory itself: such runs share the disk, but not their run
    // directories.
    if root::is_offline() {
        return wait_for(machine, File::open("/"), "/".to_owned(), wait);
    }
    let Some(directory) = directory else {
        return Ok(RunLock::Unavailable("no run directory is known".to_owned()));
    };
    let path = format!("{}/ccm.lock", directory.trim_end_matches('/'));
    acquire_file(machine, path, wait)
}

/// Takes a lock as [`acquire`] does, on any file.
///
/// # Errors
/// As [`acquire`].
pub fn acquire_file(machine: &Linux, path: String, wait: Duration) -> Result<RunLock> {
    wait_for(machine, open(&path), path, wait)
}

fn wait_for(
    machine: &Linux,
    file: std::io::Result<File>,
    path: String,
    wait: Duration,
) -> Result<RunLock> {
    let mut file = match file {
        Ok(file) => file,
        Err(error) => return Ok(RunLock::Unavailable(format!("open {path}: {error}"))),
    };
    let begun = Instant::now();
    loop {
        match flock(&file, FlockOperation::NonBlockingLockExclusive) {
            Ok(()) => {
                // Write this process's ID to the file. It is only a hint, so errors are ignored.
                let _ = file
                    .set_len(0)
                    .and_then(|()| file.rewind())
                    .and_then(|()| writeln!(file, "{}", getpid()));
                return Ok(RunLock::Held(Held(file)));
            }
            Err(rustix::io::Errno::WOULDBLOCK | rustix::io::Errno::INTR) => {}
            Err(errno) => return Ok(RunLock::Unavailable(format!("lock {path}: {errno}"))),
        }
        let holder = holder(&mut file);
        if holder.is_some_and(is_ancestor) {
            return Ok(RunLock::Inherited);
        }
        if machine.stop_requested().is_some() {
            return Err(refusal(
                "lock",
                path,
                Cause::Stopped,
                "cancelled: the run was interrupted",
            ));
        }
        let left = wait.saturating_sub(begun.elapsed());
        if left.is_zero() {
            let holder = holder.map_or("another ccm".to_owned(), |id| {
                format!("another ccm, process {id}")
            });
            return Err(refusal(
                "lock",
                path,
                Cause::TimedOut,
                format!("held by {holder}, for longer than {wait:?}"),
            ));
        }
        machine.sleep(left.min(RETRY));
    }
}

fn open(path: &str) -> std::io::Result<File> {
    // Other users must not open the file: they could take the lock and keep it.
    OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .mode(0o600)
        .custom_flags(O_NOFOLLOW)
        .open(path)
}

fn holder(file: &mut File) -> Option<i32> {
    let mut text = Vec::new();
    file.rewind().ok()?;
    crate::read_up_to(32, file, &mut text).ok()?;
    str::from_utf8(&text).ok()?.trim().parse().ok()
}

/// Whether the process `id` is an ancestor of this one. Without /proc, only the parent is known.
fn is_ancestor(id: i32) -> bool {
    let mut generation = getppid().as_raw();
    for _ in 0..ANCESTORS {
        if generation == id {
            return true;
        }
        let stat = std::fs::read_to_string(format!("/proc/{generation}/stat")).unwrap_or_default();
        let parent = stat
            .rsplit(") ")
            .next()
            .and_then(|fields| fields.split(' ').nth(1));
        match parent.and_then(|parent| parent.parse().ok()) {
            Some(parent) if parent > 0 => generation = parent,
            _ => return false,
        }
    }
    false
}

impl Drop for Held {
    fn drop(&mut self) {
        // Clear the process ID from the file. It is only a hint, so errors are ignored.
        let _ = self.0.set_len(0);
        // If this fails, closing the file releases the lock.
        let _ = flock(&self.0, FlockOperation::Unlock);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::Folder;
    use crate::support::waiting::PATIENCE;
    use ccm_core::error::Kind;

    fn take(folder: &Folder, millis: u64) -> Result<RunLock> {
        acquire(
            &Linux::new(),
            Some(&folder.path("")),
            Duration::from_millis(millis),
        )
    }

    #[test]
    fn a_lock_is_held_until_it_is_dropped() {
        let folder = Folder::new();
        let first = take(&folder, 0).unwrap();
        assert!(matches!(first, RunLock::Held(_)));
        let error = take(&folder, 30).err().unwrap();
        assert!(matches!(error.kind(), Kind::System(system) if system.cause == Cause::TimedOut));
        assert!(
            error
                .to_string()
                .contains(&format!("process {}", std::process::id())),
            "{error}"
        );
        drop(first);
        assert!(matches!(take(&folder, 0).unwrap(), RunLock::Held(_)));
    }

    #[test]
    fn the_holder_is_named_after_a_wait_too() {
        let folder = Folder::new();
        let first = take(&folder, 0).unwrap();
        let waiting = std::thread::scope(|scope| {
            let waiting = scope.spawn(|| take(&folder, PATIENCE.as_secs() * 1000).unwrap());
            std::thread::sleep(Duration::from_millis(60));
            drop(first);
            waiting.join().unwrap()
        });
        let text = std::fs::read_to_string(folder.path("ccm.lock")).unwrap();
        assert_eq!(text, format!("{}\n", std::process::id()));
        drop(waiting);
    }

    #[test]
    fn the_file_of_a_dead_process_does_not_lock() {
        let folder = Folder::new();
        folder.file("ccm.lock", "1\n");
        assert!(matches!(take(&folder, 0).unwrap(), RunLock::Held(_)));
    }

    #[test]
    fn a_run_under_an_ancestor_with_the_lock_needs_none() {
        let folder = Folder::new();
        let _held = take(&folder, 0).unwrap();
        folder.file("ccm.lock", format!("{}\n", getppid()));
        assert!(matches!(take(&folder, 0).unwrap(), RunLock::Inherited));
    }

    #[test]
    fn without_a_directory_there_is_no_lock() {
        let machine = Linux::new();
        assert!(matches!(
            acquire(&machine, None, Duration::ZERO).unwrap(),
            RunLock::Unavailable(_)
        ));
        let missing = acquire(&machine, Some("/nonexistent"), Duration::ZERO).unwrap();
        assert!(matches!(missing, RunLock::Unavailable(reason) if reason.contains("/nonexistent")));
    }
}
