//! Runs that can be undone: their journal, trials, and the undo itself.
//!
//! The caller sets [`RollbackOptions`] in its options. [`Setup`] then keeps a journal, and undoes
//! the run before returning if a resource fails or a signal arrives. After a successful trial run,
//! [`Setup::trial`] holds the run's number, and a watcher process undoes the run when the time
//! limit expires, unless the caller calls [`confirm`] first. [`reject`] makes the watcher undo it
//! immediately, and [`outcome`] returns the state of any trial. While [`open_trial`] finds a trial,
//! runs that would make changes are refused.
//!
//! A run whose process dies is undone by its watcher, or else by [`catch_up`] in the next command.
//!
//! [`ccm_core::engine::undo`] makes the decisions. `keep` starts and ends the journal of a run,
//! `recover` ends runs that were left open, `back` rolls a run back, `record` reads what a journal
//! says about its run, `displaced` backs up the edits of others, `disks` remounts read-only file
//! systems, and `config` reads `undo.yaml`. `unread` stops a trial that a login cannot verify.
//! `trial` starts the watcher and installs the boot hook.
//!
//! [`Setup`]: super::Setup
//! [`Setup::trial`]: super::Setup::trial

pub(crate) mod back;
mod config;
mod disks;
mod displaced;
mod keep;
pub(crate) mod record;
mod recover;
mod trial;
mod unread;

use std::time::Duration;

use ccm_core::engine::undo::{Policy, Reason};
use ccm_core::error::{Cause, Kind};
use ccm_core::host::{Accounts, Attributes, Content, Files};
use ccm_core::resource::service::Hook;
use ccm_core::text::time::duration;
use ccm_core::{Error, Result};
use ccm_platform::journal::{Run, State, reserve};
use ccm_platform::remote::boot_copy;
use ccm_platform::watcher::Watcher;
use ccm_platform::{Linux, lock};

pub(super) use self::keep::OpenJournal;
use self::record::Record;
pub(crate) use self::recover::{abandoned, catch_up, recover};
use crate::console::logger::Console;
use crate::console::problem;

/// The rollback options of a run. `undo.yaml` can add a journal to every run.
#[derive(Clone, Copy, Default)]
#[allow(clippy::struct_excessive_bools, reason = "flags of a command line")]
pub(crate) struct RollbackOptions {
    /// Keep a journal.
    pub(crate) undoable: bool,
    /// Also stop and undo at the first failure.
    pub(crate) on_failure: bool,
    /// Also undo after this time, unless the run is confirmed.
    pub(crate) confirm_within: Option<Duration>,
    /// In a trial, only warn of changes that cannot be undone.
    pub(crate) allow_irreversible: bool,
    /// Reboot if undoing a trial fails to restore the network or a service.
    pub(crate) reboot_if_needed: bool,
}

impl RollbackOptions {
    fn policy(self) -> Option<Policy> {
        match self.confirm_within {
            Some(_) if self.allow_irreversible => Some(Policy::RiskyTrial),
            Some(_) => Some(Policy::Trial),
            None if self.on_failure => Some(Policy::StopAtFailure),
            None => self.undoable.then_some(Policy::Record),
        }
    }
}

/// Reads `undo.yaml`, and returns the largest size of the journals in bytes.
pub(crate) fn max_size(console: &Console) -> Result<u64> {
    config::Config::read(console).map(|config| config.limits.size)
}

/// The value of `--confirm-within`.
#[derive(Clone, Copy)]
pub(crate) struct Time(pub(crate) Duration);

impl argh::FromArgValue for Time {
    fn from_arg_value(text: &str) -> std::result::Result<Self, String> {
        let nanos = duration::parse_extended(text).map_err(|fault| fault.to_string())?;
        let time = Duration::from_nanos(u64::try_from(nanos).unwrap_or(0));
        if time < Duration::from_secs(1) {
            return Err("it must be at least 1s".into());
        }
        Ok(Self(time))
    }
}

/// The state of a trial.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// The trial runs, waits for its confirmation, or is being undone.
    Open,
    Kept,
    /// The trial was undone, for this reason.
    Undone(Reason),
}

/// Returns the state of the trial with run number `number`, or `None` if its journal is gone.
pub(crate) fn outcome(number: u64) -> Option<Outcome> {
    let run = Run::find(number)?;
    Some(match run.state {
        State::Kept => Outcome::Kept,
        State::Undone => {
            let reason = Record::read(run).ok().and_then(|it| it.reason());
            Outcome::Undone(reason.unwrap_or(Reason::Other(String::new())))
        }
        _ => Outcome::Open,
    })
}

/// The trial that waits for its confirmation.
pub(crate) fn open_trial() -> Option<Run> {
    let last = Run::all().ok()?.pop();
    last.filter(|run| run.state == State::Trial && Watcher::runs())
}

/// Confirms an open trial, keeping its changes. Returns `false` if it is too late.
pub(crate) fn confirm(number: u64, console: &Console) -> Result<bool> {
    let Some(mut run) = open_trial().filter(|run| run.number == number) else {
        return Ok(outcome(number) == Some(Outcome::Kept));
    };
    let _disks = disks::Disks::for_hook(console);
    if !run.turn(State::Kept)? {
        return Ok(outcome(number) == Some(Outcome::Kept));
    }
    // Take the run lock, so that no other trial adds its hook meanwhile. A run that holds the lock
    // has already removed this trial's hook.
    let (host, directory) = (Linux::new(), lock::run_directory());
    if let Ok(_lock) = lock::acquire(&host, directory.as_deref(), Duration::from_secs(2))
        && open_trial().is_none()
    {
        remove_hook(console);
    }
    Ok(true)
}

/// Marks `run` for undo. The undo is performed by the run's watcher, or else by the next run.
/// Returns `false` if another process changed the run's state first.
pub(crate) fn reject(mut run: Run, reason: &Reason) -> Result<bool> {
    if run.state == State::Undoing {
        return Ok(true);
    }
    let _writable = disks::for_journals();
    reserve::release();
    // Ignore a write error: a full disk must not stop an undo.
    let _ = run.note(&record::reason(reason, run.state));
    run.turn(State::Undoing)
}

fn is_full(error: &Error) -> bool {
    matches!(error.kind(), Kind::System(system) if system.cause == Cause::Full)
}

/// Whether root has a trial, whose journal this user cannot see.
pub(crate) fn root_has_trial() -> bool {
    let host = Linux::new();
    host.current().0 != 0 && Hook::exists(&host)
}

fn remove_hook(console: &Console) {
    let has_files = Hook::exists(&Linux::new()) || boot_copy::exists();
    let _disks = has_files.then(|| disks::Disks::for_hook(console));
    match Hook::remove(&mut Linux::new()) {
        Ok(()) => boot_copy::remove(),
        Err(error) => problem::warn(console, &error.doing("removing the service ccm-undo")),
    }
}

/// The result of the latest trial, if that trial left no journal. The result is stored in the run
/// directory, since a run without changes must not write to disk.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Memo {
    /// The trial was refused, has failed, or still runs.
    Begun,
    /// The trial had nothing to change.
    Unchanged,
}

impl Memo {
    fn path() -> Option<String> {
        Some(lock::run_directory()? + "/ccm-trial-result")
    }

    fn word(self) -> &'static [u8] {
        match self {
            Self::Begun => b"begun\n",
            Self::Unchanged => b"unchanged\n",
        }
    }

    pub(crate) fn read() -> Option<Self> {
        let word = Linux::new().read(&Self::path()?, 64).ok()?;
        [Self::Begun, Self::Unchanged]
            .into_iter()
            .find(|it| it.word() == word)
    }

    fn set(memo: Option<Self>) {
        let (Some(path), mut host) = (Self::path(), Linux::new().without_sync()) else {
            return;
        };
        // Ignore an error: the only effect is that `ccm confirm` finds no trial.
        let _ = match memo {
            Some(memo) => host
                .write(&path, Content::Bytes(memo.word()), &Attributes::default())
                .map(drop),
            None => host.remove(&path),
        };
    }
}
