//! Recovers from a run that a crash, a kill or a power cut has left open.

use std::time::{Duration, Instant};

use ccm_core::engine::undo::{OpenRun, Phase, Recovery};
use ccm_core::error::{Cause, Kind};
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::journal::{Checked, Run, State, boot_script};
use ccm_platform::lock::{self, RunLock};
use ccm_platform::watcher::Watcher;
use ccm_platform::writable::remount;

use super::back::{self, RollbackCause};
use super::record::{self, Record};
use super::{reject, remove_hook};
use crate::console::logger::{Console, Level};
use crate::run::parts::require_for_undo;

/// How often a process that waits for the run lock checks whether another process has done the
/// recovery.
const LOCK_INTERVAL: Duration = Duration::from_millis(100);

/// Recovers from the latest run if its process has died. Commands call this before they read a
/// manifest, facts or the history. If no run has died, this takes no lock, and writes nothing.
///
/// # Errors
/// When the run lock is not free within `patience`, or the journal cannot be changed.
pub(crate) fn catch_up(patience: Duration, host: &Linux, console: &Console) -> Result<()> {
    let Some(run) = abandoned() else {
        return Ok(());
    };
    let waiting = format!("waiting for the end of run {}", run.number);
    match console.during(waiting, || lock_while_open(run.number, patience, host))? {
        // This process may have been started by a command of the undo, so it must not start another
        // undo.
        Some(RunLock::Inherited) => Ok(()),
        Some(RunLock::Unavailable(_)) if run.is_claimed() => Ok(()),
        Some(_lock) if abandoned().is_some() => recover(console),
        Some(_) | None => Ok(()),
    }
}

/// Keeps or undoes the latest run if it is open. Call it under the run lock.
///
/// # Errors
/// When a trial waits for its confirmation.
pub(crate) fn recover(console: &Console) -> Result<()> {
    // Ignore an error: a user who cannot read the state directory has no journals in it.
    let Some(run) = Run::recover().unwrap_or_default().pop() else {
        return Ok(());
    };
    if run.state.is_open() {
        close(run, console)?;
    }
    remove_hook(console);
    Ok(())
}

fn close(mut run: Run, console: &Console) -> Result<()> {
    let (number, facts) = (run.number, facts(run));
    match facts.recovery() {
        Recovery::Keep => {
            remount::before_change()?;
            // Ignore a write error: only `ccm history` needs this note.
            let _ = run.note(&record::mark(record::ABORTED));
            if run.turn(State::Kept)? {
                let text = format!("run {number} was cut short, and its changes stay");
                console.diagnose(Level::Warn, &text, &[]);
            }
            return Ok(());
        }
        Recovery::Undo(reason) => {
            require_for_undo(run)?;
            Watcher::end_command_of(run, &Linux::new());
            reject(run, &reason)?;
        }
        Recovery::FinishUndo => {}
        _ => {
            return Err(Error::invalid(format!(
                "run {number} waits for its confirmation: `ccm confirm` keeps it, `ccm undo` \
                 reverts it"
            )));
        }
    }
    // Check the state again, since the watcher may have acted first or the trial may have been
    // confirmed.
    if Run::find(number).is_some_and(|run| run.state == State::Undoing) {
        let cause = if facts.has_watcher {
            RollbackCause::Watched
        } else {
            RollbackCause::Later
        };
        back::roll_back(number, cause, Checked::default(), console)?;
    }
    Ok(())
}

/// Returns the latest run if the process that was applying or undoing it has died.
pub(crate) fn abandoned() -> Option<Run> {
    let latest = Run::all().ok()?.pop();
    let is_restored = |run: Run| run.state == State::Trial && boot_script::has_run(run);
    latest.filter(|run| (run.state.is_open() && facts(*run).is_abandoned()) || is_restored(*run))
}

fn facts(run: Run) -> OpenRun {
    let mut facts = OpenRun {
        is_claimed: run.is_claimed(),
        has_watcher: Watcher::runs(),
        ..OpenRun::default()
    };
    // Do not read the journal of a live run: it can be large, and does not affect the decision.
    let is_alive = run.state == State::Trial || (run.state == State::Running && facts.is_claimed);
    let record = (!is_alive).then(|| Record::read(run).ok()).flatten();
    facts.policy = record.as_ref().and_then(Record::policy);
    facts.phase = match run.state {
        State::Running => Phase::Running,
        State::Trial => Phase::Trial,
        _ => Phase::Undoing(record.and_then(|it| it.reason())),
    };
    facts
}

fn is_held(error: &Error) -> bool {
    matches!(error.kind(), Kind::System(system) if system.cause == Cause::TimedOut)
}

/// Waits for the run lock while run `number` is open. Returns `None` once that run is closed: the
/// lock's holder has then recovered the run, and may keep the lock for a long time.
pub(super) fn lock_while_open(
    number: u64,
    patience: Duration,
    host: &Linux,
) -> Result<Option<RunLock>> {
    let (began, directory) = (Instant::now(), lock::run_directory());
    while Run::find(number).is_some_and(|run| run.state.is_open()) {
        match lock::acquire(host, directory.as_deref(), LOCK_INTERVAL.min(patience)) {
            Err(error) if !is_held(&error) => return Err(error),
            Err(_) if began.elapsed() < patience => {}
            Err(_) => {
                let text =
                    format!("another ccm is still recovering run {number}, which was cut short");
                return Err(Error::invalid(text));
            }
            Ok(lock) => return Ok(Some(lock)),
        }
    }
    Ok(None)
}
