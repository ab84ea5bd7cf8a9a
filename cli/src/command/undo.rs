//! `ccm undo`: reverts the latest run.

use argh::{ArgsInfo, FromArgs};
use ccm_core::engine::undo::{Reason, Redaction, Stored};
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::journal::{Run, State};
use ccm_platform::watcher::Watcher;

use crate::console::logger::{Console, Format, Level};
use crate::console::problem;
use crate::exit;
use crate::run::lock;
use crate::run::options::Options;
use crate::run::parts::require_for_undo;
use crate::run::undo::back::{self, RollbackCause};
use crate::run::undo::record::Record;
use crate::run::undo::reject;

/// Undoes the latest run that has a journal. Each further call undoes an earlier run.
#[derive(FromArgs, ArgsInfo)]
#[argh(subcommand, name = "undo")]
#[allow(clippy::struct_excessive_bools, reason = "flags of a command line")]
pub(crate) struct Undo {
    /// change nothing, report what would be taken back
    #[argh(switch)]
    noop: bool,
    /// show how files change, also with --noop
    #[argh(switch)]
    diff: bool,
    /// with --diff: also show files that not all users may read
    #[argh(switch)]
    show_private: bool,
    /// also replace files that have changed since the run; they are kept in the backups
    #[argh(switch)]
    force: bool,
    /// repeat the latest undo that could not restore all files
    #[argh(switch)]
    again: bool,
    /// how long to wait for another run to end (default: 60s)
    #[argh(option, arg_name = "DURATION")]
    lock_timeout: Option<String>,
    /// work on the system that is mounted at DIR, not on the running one
    #[argh(option, arg_name = "DIR")]
    pub(super) root: Option<String>,
    /// for the init system: undo a trial that a reboot has ended
    #[argh(switch)]
    boot: bool,
    /// for ccm itself: wait for the confirmation of this run
    #[argh(option, arg_name = "RUN")]
    watch: Option<u64>,
}

/// The exit code of an incomplete undo.
const INCOMPLETE: u8 = 4;
/// The maximum number of changed files listed when an undo is refused.
const NAMED: usize = 20;

impl Undo {
    pub(crate) fn run(self, console: &Console) -> Result<u8> {
        console.choose(Some(Format::Report));
        let mut host = Linux::new();
        host.watch_signals()?;
        if self.boot && (self.noop || self.root.is_some()) {
            return Err(Error::invalid(
                "--boot cannot be used with --noop or --root",
            ));
        }
        match (self.watch, self.boot) {
            (Some(number), _) => back::watch(number, self.boot, &host, console)?,
            (None, true) => back::at_boot(console)?,
            (None, false) => return self.undo_latest(&host, console),
        }
        Ok(exit::SUCCESS)
    }

    fn undo_latest(self, host: &Linux, console: &Console) -> Result<u8> {
        let options = Options {
            noop: self.noop,
            lock_timeout: self.lock_timeout.clone(),
            ..Options::default()
        };
        let _lock = lock::take(&options, host, console)?;
        // If the latest run was undone automatically, only report that. The user may not know it,
        // and does not mean to undo the run before.
        if let Some(record) = Record::unreported().filter(|_| !self.again) {
            return report(&record, self.noop, console);
        }
        let run = find(self.again)?;
        let number = run.number;
        if run.state == State::Running && run.is_claimed() {
            return Err(Error::invalid(format!("run {number} has not ended")));
        }
        require_for_undo(run)?;
        let record = Record::read(run)?;
        if !self.force && run.state != State::Undoing {
            refuse_if_changed(&record)?;
        }
        show(&record, &self, host, console);
        if self.noop {
            return Ok(exit::SUCCESS);
        }
        if self.again {
            reject(run, &record.reason().unwrap_or(Reason::Requested))?;
        }
        // Close the journal, which would prevent the disk from being remounted read-only.
        let checked = record.close();
        Watcher::end_command_of(run, host);
        // Retry if the run's state changes concurrently: the watcher may start the undo, or the
        // trial may be confirmed.
        while let Some(run) = Run::find(number).filter(|run| run.state != State::Undone)
            && !reject(run, &Reason::Requested)?
        {}
        let is_complete = back::roll_back(number, RollbackCause::Later, checked, console)?;
        if let Some(record) = Record::unreported() {
            // If this fails, the next call reports the undo again.
            let _ = record.set_reported();
        }
        Ok(exit_code(is_complete))
    }
}

fn exit_code(is_complete: bool) -> u8 {
    if is_complete {
        exit::SUCCESS
    } else {
        INCOMPLETE
    }
}

/// Reports that the run in `record` was already undone, with any failures, and returns the exit
/// code.
fn report(record: &Record, noop: bool, console: &Console) -> Result<u8> {
    let (number, reason) = (record.run.number, record.reason_text());
    let failures = record.failures();
    for failure in &failures {
        console.diagnose(Level::Error, failure, &[]);
    }
    let extent = if failures.is_empty() { "" } else { " in part" };
    let text = format!("Run {number} was undone{extent} already: {reason}.\n");
    problem::print(console, &text);
    if noop {
        return Ok(exit::SUCCESS);
    }
    record.set_reported()?;
    Ok(exit_code(failures.is_empty()))
}

/// Finds the latest run that is not undone, or with `again` the latest run whose undo can be
/// repeated.
fn find(again: bool) -> Result<Run> {
    let runs = Run::all()?;
    let is_next = |run: &&Run| match run.state {
        State::Undone => again && Record::read(**run).is_ok_and(|it| it.can_repeat()),
        _ => !again,
    };
    if again && runs.last().is_some_and(|run| run.state.is_open()) {
        return Err(Error::invalid(
            "the latest run is still open: wait for it, or confirm or undo it first",
        ));
    }
    runs.iter().rev().find(is_next).copied().ok_or_else(|| {
        Error::invalid(match (again, runs.is_empty()) {
            (true, _) => "nothing to repeat: no earlier undo has left files to restore",
            (false, true) => "no run has a journal: only runs with --undoable keep one",
            (false, false) => "all runs that have a journal are undone",
        })
    })
}

fn refuse_if_changed(record: &Record) -> Result<()> {
    let changed = record.changed_since(false);
    if changed.is_empty() {
        return Ok(());
    }
    let number = record.run.number;
    let mut text =
        format!("nothing was undone, because these files have changed since run {number}:\n");
    for path in changed.iter().take(NAMED) {
        text += &format!("  {path}\n");
    }
    if changed.len() > NAMED {
        text += &format!("  and {} more\n", changed.len() - NAMED);
    }
    Err(Error::invalid(
        text + "Use --force to back up these files and undo the run anyway.",
    ))
}

/// Prints the undo steps for `record`, from the last resource to the first.
fn show(record: &Record, flags: &Undo, host: &Linux, console: &Console) {
    let verb = if flags.noop { "Would undo" } else { "Undoing" };
    let (number, manifest) = (record.run.number, record.header("manifest"));
    problem::print(console, &format!("{verb} run {number} of {manifest}:\n"));
    let mut redaction = Redaction::read(record.contents.entries());
    if flags.show_private {
        redaction.show_private(&record.changed_since(true));
    }
    for change in record.changes.all.iter().rev() {
        let action = match (&change.irreversible, change.action()) {
            (Some(reason), _) => format!("stays: {reason}"),
            (None, Some(action)) => action.into(),
            (None, None) if change.paths.is_empty() => continue,
            (None, None) => "take back its files".into(),
        };
        problem::print(console, &format!("  {}  {action}\n", change.resource));
        let saved = change.paths.iter().filter(|_| flags.diff);
        for at in saved.filter_map(|(_, at)| *at) {
            if let Some(entry) = record.contents.entry(at)
                && !record.contents.is_as_before(at)
            {
                let content = |limit| record.contents.content(at, limit);
                console.diff(&redaction.difference(Stored::new(&entry), &content, host));
            }
        }
    }
    console.out.flush();
}
