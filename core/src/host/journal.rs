//! The journal of a run that can be undone.
//!
//! The host saves each file before it changes it. The engine adds entries for everything else.

use core::time::Duration;

use super::Host;
use crate::error::Result;
use crate::value::Value;

/// The journal of the current run. Nothing is stored before the first call of [`Journal::add`].
pub trait Journal {
    /// Queues an entry that is only written if the run changes something.
    fn announce(&self, entry: Value);

    /// Stores an entry. From now until the end of the resource's step, the host saves the files
    /// that it changes. With `flush` the entry reaches the disk before any later change or command.
    ///
    /// # Errors
    /// When the entry cannot be stored. The change must not be made then.
    fn add(&self, entry: &Value, flush: bool) -> Result<()>;

    /// Stops the journal from saving `path` for the rest of the resource's step. Used when another
    /// entry describes the file's change, or the file is only checked.
    fn pass_over(&self, path: &str);

    /// Marks the current resource as finished.
    fn end_turn(&self);

    /// Until the end of the resource's step, saves what each program changes below `/etc`, and
    /// flushes the journal before the program starts. `false` if the host cannot do that.
    /// Of a command that stays after an undo, only what a login needs is saved.
    fn watch_commands(&self, _stays: bool) -> bool {
        false
    }

    /// The number of the run, once it has begun to change the machine.
    fn number(&self) -> Option<u64> {
        None
    }

    /// The time limit of a trial that has begun to change the machine.
    fn trial_time(&self) -> Option<Duration> {
        None
    }
}

/// A machine together with the files that a journal has saved from it.
pub trait Rollback {
    /// The machine.
    fn host(&mut self) -> &mut dyn Host;

    /// Restores the path saved in the journal entry at index `at`.
    ///
    /// # Errors
    /// When the path cannot be restored.
    fn restore(&mut self, at: usize) -> Result<()>;
}

/// Whether a path belongs to ccm's own state, which the journal excludes so that, for example, an
/// undo never lowers a bundle's recorded version. `directories` are the state directories, and
/// `exists` says whether the path exists.
pub fn is_own_state(path: &str, directories: &[&str], exists: &dyn Fn() -> bool) -> bool {
    const IN_RAM: [&str; 7] = [
        "/var/run/ccm-boot",
        "/var/run/ccm-firewall",
        "/var/run/ccm-jobs",
        "/var/run/ccm-peers",
        "/var/run/ccm-wireguard",
        "/run/ccm-pending",
        "/var/run/ccm-pending",
    ];
    // These paths are journaled anyway, since they record which files a resource has written.
    const RECORDS: [&str; 3] = ["/scaffolds", "/archives", "/sites"];
    let is_in = |directory: &str| match path.strip_prefix(directory) {
        Some(rest) if RECORDS.iter().any(|it| rest.starts_with(it)) => false,
        Some(rest) => rest.is_empty() || rest.starts_with('/'),
        // A missing parent of a state directory counts too, since it is created only for the state.
        None => {
            let rest = directory.strip_prefix(path);
            rest.is_some_and(|it| it.starts_with('/')) && !exists()
        }
    };
    directories.iter().chain(&IN_RAM).any(|it| is_in(it))
}
