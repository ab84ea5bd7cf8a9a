//! Rolls a run back: for `ccm undo`, for the watcher, after a failure and at boot.
//!
//! An undo uses its own host handle, which ignores signals: half an undo is worse than the old or
//! the new state.

use std::time::Duration;

use ccm_core::engine::retire;
use ccm_core::engine::undo::{self, Etc, Extent, Handles, Options, Reason, Undone};
use ccm_core::host::{Files, Processes};
use ccm_core::resource::hostname;
use ccm_core::resource::service::Hook;
use ccm_core::resource::service::boot;
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::journal::{Checked, Run, State, boot_script, etc, remove_leftovers};
use ccm_platform::order::Deferral;
use ccm_platform::remote::boot_copy;
use ccm_platform::watcher::{Verdict, Watcher};

use super::disks::{self, Disks};
use super::displaced::Displaced;
use super::record::{self, Record};
use super::recover::lock_while_open;
use super::{is_full, reject, remove_hook};
use crate::console::logger::{Console, Level, shown};
use crate::console::problem;
use crate::panic::{self, Outlook};
use crate::run::boot::{hand_over, log};
use crate::run::parts::require_for_undo;

/// The default timeout for commands during an undo.
const STEP_LIMIT: Duration = Duration::from_secs(120);
/// How long the watcher waits for the run lock. This is short, since other runs exit at once when
/// they find an open trial.
const LOCK_PATIENCE: Duration = Duration::from_secs(5);
/// How often the watcher tries to begin an undo on a full disk.
const SPACE_INTERVAL: Duration = Duration::from_secs(2);

/// The hint that ends the list of failures if the undo can be repeated.
const AGAIN: &str = "the old files are still in the journal: retry with `ccm undo --again`";

/// What has triggered a rollback.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RollbackCause {
    /// The run is undone as soon as it ends, before other programs can change its files.
    AtOnce,
    /// The run is undone by its watcher process, which has been running the whole time.
    Watched,
    Later,
    /// The machine has rebooted, and the boot hook has already restored the files.
    AfterBoot,
    /// The watcher was asked to stop, for example during a shutdown, when services cannot be
    /// started.
    Stopped,
}

/// Undoes a run that is marked for undo. Returns whether everything was restored.
pub(crate) fn roll_back(
    number: u64,
    cause: RollbackCause,
    checked: Checked,
    console: &Console,
) -> Result<bool> {
    let run = find(number)?;
    require_for_undo(run)?;
    // Declare `_disks` before `_claim`, so that it is dropped later: a disk cannot be remounted
    // read-only while a replaced file is still open.
    let _disks = (run.state == State::Undoing).then(|| Disks::for_state(console));
    let _claim = run.claim();
    let is_complete = roll_back_claimed(number, cause, checked, console);
    hand_over(console);
    is_complete
}

fn find(number: u64) -> Result<Run> {
    Run::find(number).ok_or_else(|| Error::invalid(format!("the journal of run {number} is gone")))
}

/// As [`roll_back`], for a process that already holds the lock of the run's journal.
pub(super) fn roll_back_claimed(
    number: u64,
    cause: RollbackCause,
    checked: Checked,
    console: &Console,
) -> Result<bool> {
    let mut run = find(number)?;
    panic::set_outlook(Outlook::Undoing(number));
    let record = Record::read_after(run, checked).and_then(|it| complete(it, cause, console));
    let open = record.as_ref().ok().filter(|_| run.state == State::Undoing);
    let mut disks = open.map(|it| Disks::for_undo(it, true, console));
    if run.state == State::Undoing {
        let marked = crate::run::applied::undo(number, &mut Linux::new());
        crate::run::guard::warn_if_unrecorded(marked, console);
    }
    let (failures, reboots) = match record {
        // Another process has already finished the undo.
        record if run.state != State::Undoing => (record?.failures(), false),
        Ok(record) if record.is_taken_back() => {
            let is_due = record.has_asked_for_reboot() && !has_rebooted(&record, cause);
            (record.failures(), is_due && cause != RollbackCause::Stopped)
        }
        Ok(record) => carry_out(&record, cause, disks.as_mut(), console)?,
        // Report an unreadable journal as a failure and still close the run, so that it does not
        // block all later runs.
        Err(error) => (vec![error.to_string()], false),
    };
    if run.state == State::Undoing {
        let _writable = disks::for_journals();
        etc::forget();
        run.turn(State::Undone)?;
        remove_hook(console);
    }
    drop(disks);
    panic::set_outlook(Outlook::NoJournal);
    for failure in &failures {
        console.diagnose(Level::Error, failure, &[]);
    }
    let record = Run::find(number).and_then(|run| Record::read(run).ok());
    let reason = record
        .and_then(|it| it.reason())
        .filter(|it| *it != Reason::Requested);
    let reason = reason.map(|it| format!(": {it}")).unwrap_or_default();
    let extent = if failures.is_empty() { "" } else { " in part" };
    let text = format!("Run {number} is undone{extent}{reason}.");
    console.user(Level::Warn, &text, &[]);
    // Also write to the system log, since the output of a watcher is discarded.
    if matches!(cause, RollbackCause::Watched | RollbackCause::AfterBoot) {
        log(&text);
    }
    if reboots {
        reboot(number, console);
    }
    Ok(failures.is_empty())
}

/// If the run has died during a command, adds the files that the command changed to the journal.
/// Without them, the undo is incomplete.
fn complete(record: Record, cause: RollbackCause, console: &Console) -> Result<Record> {
    let is_due = record.run.state == State::Undoing && record.changes.etc() == Etc::Open;
    if !is_due || has_rebooted(&record, cause) {
        return Ok(record);
    }
    let max_age = match cause {
        RollbackCause::Later => record
            .trial()
            .unwrap_or_default()
            .saturating_add(STEP_LIMIT),
        _ => Duration::MAX,
    };
    let _disks = Disks::for_hook(console);
    if let Err(error) = etc::finish(record.run, &record.contents, max_age) {
        problem::warn(console, &error);
    }
    let mut record = Record::read(record.run)?;
    record.is_completed = true;
    Ok(record)
}

/// Reboots as a last resort, for `--reboot-if-needed`. The undo is already marked as finished, so
/// the next boot does not repeat it.
fn reboot(number: u64, console: &Console) {
    let text = format!("Rebooting the machine to finish the undo of run {number}.");
    console.user(Level::Warn, &text, &[]);
    console.out.flush();
    log(&text);
    if let Err(error) = undo::reboot(&mut Linux::new().with_command_limit(STEP_LIMIT)) {
        let text = format!("the reboot has failed: {error}");
        console.diagnose(Level::Error, &text, &[]);
        if let Some(run) = Run::find(number) {
            // Ignore a write error: only `ccm history` needs this note.
            let _ = run.note(&record::warning(text));
        }
    }
}

fn has_rebooted(record: &Record, cause: RollbackCause) -> bool {
    cause == RollbackCause::AfterBoot || record.has_rebooted()
}

/// Runs all steps of the undo. Returns the failures, and whether the machine is to reboot.
fn carry_out(
    record: &Record,
    cause: RollbackCause,
    mut disks: Option<&mut Disks<'_>>,
    console: &Console,
) -> Result<(Vec<String>, bool)> {
    let extent = Extent::after(record.attempts());
    // Ignore a write error: a full disk must not stop an undo.
    let _ = record.run.note(&record::mark(record::ATTEMPT));
    if extent == Extent::Nothing {
        let failures = [given_up("the run's changes may remain"), AGAIN.to_owned()];
        // Ignore a write error: the run's state still shows that the undo has ended.
        let _ = record.run.note(&record::end(&[], &failures, &[], false));
        return Ok((failures.into(), false));
    }
    panic::panic_for_tests("undo");
    let has_rebooted = has_rebooted(record, cause);
    let deferral = Deferral::for_undo();
    let (mut files, mut host, displaced) = prepare(record, cause, console);
    let (mut has_failed, mut warnings) = (false, Vec::new());
    let sites = (cause == RollbackCause::Later)
        .then(|| record.changed_sites())
        .flatten();
    let mut restore = |at| {
        if let Some(disks) = &mut disks {
            disks.before_restore(at, record);
        }
        if let Some(path) = sites
            .as_deref()
            .filter(|it| record.contents.path(at) == Some(it))
        {
            let old = record.contents.content(at, u64::MAX).unwrap_or_default();
            let merged = retire::undo_record(path, &old, &mut files);
            has_failed |= merged.is_err();
            return merged;
        }
        let restored = displaced.check(record, at);
        let restored =
            restored.and_then(|()| record.contents.restore(at, has_rebooted, &mut files));
        has_failed |= restored.is_err();
        warnings.extend(restored?);
        Ok(())
    };
    // Only restore the network of an open run: once a run is kept, its snapshot is out of date.
    let is_open = cause != RollbackCause::Later || record.was_rejected_while_open();
    let is_on_trial = is_open && !has_rebooted && !host.is_offline();
    let mut undone = Undone::default();
    if boot_script::has_finished(record.run) {
        // Restart nothing: the services have started with the old files, perhaps weeks ago.
    } else if extent == Extent::All {
        let changes = &record.changes;
        let options = Options {
            is_on_trial,
            has_booted: (cause == RollbackCause::AfterBoot || record.has_hook_run())
                && Hook::is_early(&host),
            preserve: Some(etc::preserving),
        };
        let stored = hostname::at_boot(&host);
        undone = changes.undo(options, &mut Handles(&mut host, &mut restore));
        if is_on_trial {
            restore_name(record, stored.as_deref(), &mut host);
        }
        if changes.etc() >= Etc::Changed {
            etc::flush();
        }
    } else {
        record.changes.undo_files(&mut restore, &mut host);
        has_failed = true;
        let error = Error::invalid(given_up("only files were restored"));
        undone.errors.push(error);
    }
    if let Err(error) = deferral.end() {
        has_failed = true;
        undone.errors.push(error);
    }
    if cause == RollbackCause::Stopped && undone.needs_reboot {
        let text = "a step of the undo has failed: the next boot or run of ccm repeats it";
        return Err(Error::invalid(text));
    }
    let mut failures: Vec<String> = undone
        .errors
        .iter()
        .map(|it| console.private.message(it))
        .collect();
    if record.contents.is_damaged() {
        failures.push(
            "a part of the journal is damaged, so the changes recorded there cannot be undone"
                .into(),
        );
    }
    if has_failed {
        failures.push(AGAIN.into());
    }
    // Make the journals writable again: a command of the undo may have made the disk read-only.
    let _writable = disks::for_journals();
    crate::run::reboot::cancel(record, console);
    undone.warnings.append(&mut warnings);
    for warning in &mut undone.warnings {
        *warning = console.private.hide(warning);
        console.diagnose(Level::Warn, warning, &[]);
    }
    // A reboot only helps if the old files were restored.
    let has_old_files = !has_failed && !record.contents.is_damaged();
    let reboots = undone.needs_reboot && has_old_files && is_on_trial && record.may_reboot();
    // Rewrite the journal before its state changes, or a power cut could leave old secrets in it.
    let result = record::end(&displaced.notes, &failures, &undone.warnings, reboots);
    let run = record.run;
    let written = if has_failed {
        run.note(&result)
    } else {
        run.replace(record.outline(result))
    };
    if let Err(error) = written {
        problem::warn(console, &error);
    }
    Ok((failures, reboots))
}

fn given_up(result: &str) -> String {
    format!("the undo was interrupted too many times, so {result}")
}

/// Removes leftover temporary files, and backs up the files that others have changed since the run.
/// Returns a host for restoring files, a host for the other undo steps, and the result of the
/// backup.
fn prepare(record: &Record, cause: RollbackCause, console: &Console) -> (Linux, Linux, Displaced) {
    let mut files = Linux::new();
    if let Err(error) = files.recover() {
        problem::warn(console, &error);
    }
    if cause != RollbackCause::AtOnce {
        // Remove temporary files from the directories that are written without a journal entry.
        // These include `/etc`, which has the account files.
        let state = files.state_directory();
        let pending = state.as_ref().map(|it| format!("{it}/pending"));
        let own = state.as_deref().into_iter().chain(pending.as_deref());
        for directory in Hook::DIRECTORIES.iter().copied().chain(own) {
            remove_leftovers(directory);
        }
    }
    // A killed run has not recorded the state of its files, so assume that others have edited them
    // since. A trial is the exception, as its watcher undoes it at once.
    let may_be_old =
        cause == RollbackCause::Later && (record.trial().is_none() || record.is_completed);
    let changed = match cause {
        RollbackCause::AtOnce => record.contents.changed_since(false),
        _ => record.changed_since(may_be_old),
    };
    let displaced = Displaced::keep(record, &changed, &mut files);
    for note in &displaced.notes {
        console.diagnose(Level::Warn, note, &[]);
    }
    (
        files,
        Linux::new().with_command_limit(STEP_LIMIT),
        displaced,
    )
}

/// Gives the kernel its name from before a trial, if the undo has replaced the name `stored` for
/// the next boot. A command or the init system may have passed that name on to the kernel.
fn restore_name(record: &Record, stored: Option<&str>, host: &mut Linux) {
    let name = record.header(record::HOST_NAME);
    if !name.is_empty() && hostname::at_boot(host).as_deref() != stored {
        host.set_hostname(name);
    }
}

/// Implements `ccm undo --boot`: restores the files of a trial that was interrupted by a reboot,
/// and starts a new watcher for the remaining steps.
pub(crate) fn at_boot(console: &Console) -> Result<()> {
    // Do nothing if a watcher is running, since there was no reboot. This happens with runit, which
    // starts the hook as soon as it is installed.
    if Watcher::runs() {
        return Ok(());
    }
    let open = Run::all()?.pop().filter(|run| run.state.is_open());
    let record = open.map(Record::read).transpose()?;
    let Some(record) = record.filter(|it| it.trial().is_some()) else {
        remove_hook(console);
        return Ok(());
    };
    require_for_undo(record.run)?;
    let (claim, number) = (record.run.claim(), record.run.number);
    let disks = Disks::for_undo(&record, false, console);
    if Run::find(number) != Some(record.run) || !reject(record.run, &Reason::Lost)? {
        return Ok(());
    }
    let (mut files, mut host, displaced) = prepare(&record, RollbackCause::AfterBoot, console);
    if let Some(run) = Run::find(number) {
        // Ignore a write error: the watcher knows about the reboot even without this note.
        let _ = run.note(&record::booted(&displaced.notes));
    }
    let mut restore = |at| {
        displaced.check(&record, at)?;
        record.contents.restore(at, true, &mut files).map(drop)
    };
    let stored = hostname::at_boot(&host);
    record.changes.undo_files(&mut restore, &mut host);
    restore_name(&record, stored.as_deref(), &mut host);
    drop((disks, claim));
    let paths = record.changes.all.iter().flat_map(|change| &change.paths);
    Hook::load(paths.map(|(path, _)| &**path), &mut host);
    let arguments = ["undo", "--boot", "--watch", &number.to_string()];
    if let Err(error) = Watcher::start(&arguments, false, &mut host) {
        return Err(error.doing("the files were restored; the next run of ccm finishes the undo"));
    }
    let text = format!("The files of run {number} were restored: {}.", Reason::Lost);
    console.user(Level::Warn, &text, &[]);
    Ok(())
}

/// The main function of the watcher process.
pub(crate) fn watch(number: u64, is_at_boot: bool, host: &Linux, console: &Console) -> Result<()> {
    let record = Run::find(number).map(Record::read).transpose()?;
    let Some(time) = record.and_then(|it| it.policy().map(|_| it.trial())) else {
        return Err(Error::invalid(format!("run {number} is not a trial")));
    };
    let watcher = Watcher::begin()?;
    let is_undoing = || Run::find(number).is_some_and(|run| run.state == State::Undoing);
    if is_at_boot {
        boot::await_end(&|| !is_undoing(), host);
    }
    while !is_undoing() {
        let verdict = match time {
            Some(time) => watcher.follow(number, time, host),
            None => watcher.await_end(number, host),
        };
        let reason = match (verdict, time) {
            (Verdict::Expired, Some(time)) => {
                Reason::Other(format!("it was not confirmed within {}", shown(time)))
            }
            (Verdict::Killed, Some(_)) => Reason::Killed,
            (Verdict::Killed, None) => Reason::Aborted,
            (Verdict::Stopped, _) => Reason::WatcherStopped,
            (Verdict::Undoing, _) => break,
            _ => {
                // Remove the copy of ccm that was kept for the next boot, in case the trial was
                // ended by an older ccm that does not do so.
                boot_copy::remove();
                return Ok(());
            }
        };
        if let Some(run) = Run::find(number).filter(|run| run.state.is_open()) {
            require_for_undo(run)?;
            // Wait for space: another program may have taken the reserve as soon as it was free.
            while let Err(error) = reject(run, &reason) {
                if !is_full(&error) || is_stopped(host) {
                    return Err(error);
                }
                std::thread::sleep(SPACE_INTERVAL);
            }
        }
    }
    let _lock = lock_while_open(number, LOCK_PATIENCE, &Linux::new());
    let cause = if is_stopped(host) {
        RollbackCause::Stopped
    } else if is_at_boot {
        RollbackCause::AfterBoot
    } else {
        RollbackCause::Watched
    };
    roll_back(number, cause, Checked::default(), console).map(|_| boot_copy::remove())
}

fn is_stopped(host: &Linux) -> bool {
    ccm_core::host::Processes::stop_requested(host).is_some()
}
