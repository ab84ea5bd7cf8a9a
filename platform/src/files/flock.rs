//! Advisory locking for files being edited, compatible with `uci` and `flock`.

use std::fs::File;
use std::rc::Rc;
use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::error::Cause;
use ccm_core::host::FileLock;
use rustix::fs::{FlockOperation, flock};
use rustix::io::Errno;

use super::attributes::may_be_fat;
use super::flush_renames;
use crate::os::errno::refusal;
use crate::os::signals::{Signals, Woken};
use crate::os::wide::stat;
use crate::{Linux, open};

struct Lock {
    file: File,
    signals: Rc<Signals>,
    /// Declared after `file`, so that it is dropped later.
    _fat: Option<FatDirectory>,
}

/// A directory on FAT, which is flushed when dropped. The clusters of a replaced file are freed
/// only once it is closed, and a power cut would leave them allocated.
struct FatDirectory(File);

impl Drop for FatDirectory {
    fn drop(&mut self) {
        // Ignore errors: the new file is already on the disk.
        let _ = flush_renames(&self.0);
    }
}

/// Locks the file at a path. Retries if the previous lock holder replaced the file, so that the
/// lock is always on the current inode.
pub(super) fn take(machine: &Linux, path: &str) -> Result<Option<Box<dyn FileLock>>> {
    let deadline = Instant::now() + PATIENCE;
    while Instant::now() < deadline {
        let Ok((file, opened)) = open::open_unfollowed(path) else {
            return Ok(None);
        };
        let signals = machine.signals.clone();
        let directory =
            (machine.sync && may_be_fat(&file)).then(|| open::open_directory(open::split(path).0));
        let fat = directory
            .and_then(Result::ok)
            .map(|directory| FatDirectory(directory.into()));
        let lock = Lock {
            file,
            signals,
            _fat: fat,
        };
        match lock.acquire(deadline) {
            Ok(()) if stat(path).is_ok_and(|now| now.st_ino != opened.st_ino) => {}
            Ok(()) => return Ok(Some(Box::new(lock))),
            Err(Errno::WOULDBLOCK) => break,
            Err(_) => return Ok(None),
        }
    }
    Err(refusal(
        "lock",
        path,
        Cause::Busy,
        "another program holds the lock",
    ))
}

impl Lock {
    fn acquire(&self, deadline: Instant) -> rustix::io::Result<()> {
        loop {
            match flock(&self.file, FlockOperation::NonBlockingLockExclusive) {
                Err(Errno::WOULDBLOCK) if Instant::now() < deadline && self.pause() => {}
                result => return result,
            }
        }
    }

    /// Waits a moment. `false` if this process was asked to stop.
    fn pause(&self) -> bool {
        let woken = self.signals.wait(&[], Some(Instant::now() + PAUSE), 0);
        matches!(woken, Ok(Woken::TimedOut))
    }
}

impl FileLock for Lock {
    fn yield_to_waiters(&self) {
        if flock(&self.file, FlockOperation::Unlock).is_ok() && self.pause() {
            // Even if the wait fails, the caller reads the file again.
            let _ = self.acquire(Instant::now() + PATIENCE);
        }
    }
}

/// How long to wait for another program to release its lock.
const PATIENCE: Duration = Duration::from_secs(15);
const PAUSE: Duration = Duration::from_millis(5);
