//! Fills the journal of the current run. A record reaches the disk before its change does.
//!
//! The [`Writer`] follows the resources, and creates the journal for the first change. `save`
//! decides what a change of a file saves, and `file` writes the records.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use ccm_core::host::Journal;
use ccm_core::value::Value;
use ccm_core::{Error, Result};

use super::checked::Checked;
use super::etc::{Commands, Records};
use super::file::JournalFile;
use super::format::Record;
use super::limits::Limits;
use super::runs::Run;
use crate::Linux;
use crate::watcher::{Progress, RunningCommand};

/// A callback that gets the number of the run before its first change.
pub(super) type Prepare = dyn Fn(u64) -> Result<Option<Progress>>;

/// The journal of the current run. Its file is created for the first change.
pub struct Writer {
    header: Value,
    pub(super) limits: Limits,
    pub(super) commands: Commands,
    sync: bool,
    prepare: Box<Prepare>,
    /// `None` until the first change.
    file: RefCell<Option<Created>>,
    step: RefCell<Step>,
    /// Entries that are held back until the first change.
    announced: RefCell<Vec<Value>>,
}

/// The journal's state for the resource being applied.
#[derive(Default)]
struct Step {
    /// Whether files are saved.
    is_changing: bool,
    /// The paths that are not saved.
    passed_over: Vec<String>,
}

/// The file, or why it could not be created. All later changes then fail for the same reason.
type Created = std::result::Result<JournalFile, String>;

impl Linux {
    /// From now on, saves what this host changes. `header` becomes the first entry of the journal.
    /// `prepare` is called with the number of the run before its first change.
    pub fn keep_journal(&mut self, header: Value, limits: Limits, prepare: Box<Prepare>) {
        self.journal = Some(Rc::new(Writer {
            header,
            limits,
            commands: Commands::default(),
            sync: self.sync,
            prepare,
            file: RefCell::default(),
            step: RefCell::default(),
            announced: RefCell::default(),
        }));
    }

    /// Stops the journaling started by [`Linux::keep_journal`]. Other processes see the run as
    /// alive until the result is dropped.
    pub fn take_journal(&mut self) -> Option<Rc<Writer>> {
        self.journal.take()
    }

    /// The records of the current run, for [`Run::read`]. They were hashed as they were written.
    #[must_use]
    pub fn checked_journal(&self) -> Checked {
        let written = |writer: &Writer| writer.read(|file| Some(file.written()));
        Checked::of(
            self.journal
                .as_deref()
                .and_then(written)
                .unwrap_or_default(),
        )
    }

    /// Tells the watcher of a trial which command runs; `None` when it has ended.
    pub(crate) fn report_command(&self, command: Option<RunningCommand>) {
        if let Some(writer) = &self.journal {
            writer.report(&|progress| progress.command(command));
        }
    }

    /// Restarts a trial's timer, because a download has received data.
    pub(crate) fn report_download(&self) {
        if let Some(writer) = &self.journal {
            writer.report(&|progress| progress.note_download());
        }
    }
}

impl Writer {
    /// The run, if it has begun to change something.
    #[must_use]
    pub fn run(&self) -> Option<Run> {
        self.read(|file| Some(file.run))
    }

    /// Whether a resource of a trial has exceeded the trial's time limit.
    #[must_use]
    pub fn was_overdue(&self) -> bool {
        self.read(|file| Some(file.progress.as_ref()?.was_overdue)) == Some(true)
    }

    /// Whether the current resource's change to `path` is saved.
    pub(super) fn saves(&self, path: &str) -> bool {
        let step = self.step.borrow();
        step.is_changing && step.passed_over.iter().all(|other| other != path)
    }

    /// Adds and flushes records, except those of paths that the journal has already.
    pub(super) fn store(&self, records: Records) -> Result<()> {
        let records = RefCell::new(records);
        self.with_file(&|file| {
            for (path, record) in records.take() {
                match path {
                    Some(path) => file.save_of_command(path, record)?,
                    None => file.append(record)?,
                }
            }
            file.flush(self.sync)
        })
    }

    /// Calls `act` with the file, after creating it if needed and adding the announced entries.
    pub(super) fn with_file(&self, act: &dyn Fn(&mut JournalFile) -> Result<()>) -> Result<()> {
        let create = || {
            JournalFile::create(&self.header, self.limits, self.sync, &self.prepare)
                .map_err(|error| error.to_string())
        };
        let mut created = self.file.borrow_mut();
        let created = created.get_or_insert_with(create);
        let file = created.as_mut().map_err(|text| Error::invalid(&*text))?;
        for entry in self.announced.take() {
            file.append(Record::of(&entry))?;
        }
        act(file)
    }

    /// Asks the file, if there is one.
    fn read<T>(&self, ask: impl FnOnce(&JournalFile) -> Option<T>) -> Option<T> {
        ask(self.file.borrow().as_ref()?.as_ref().ok()?)
    }

    fn report(&self, tell: &dyn Fn(&mut Progress)) {
        if let Some(Ok(file)) = &mut *self.file.borrow_mut() {
            file.progress.iter_mut().for_each(tell);
        }
    }
}

impl Journal for Writer {
    fn announce(&self, entry: Value) {
        self.announced.borrow_mut().push(entry);
    }

    fn add(&self, entry: &Value, flush: bool) -> Result<()> {
        self.with_file(&|file| {
            file.append(Record::of(entry))?;
            file.flush(flush && self.sync)
        })?;
        self.step.borrow_mut().is_changing = true;
        Ok(())
    }

    fn pass_over(&self, path: &str) {
        self.step.borrow_mut().passed_over.push(path.to_owned());
    }

    fn number(&self) -> Option<u64> {
        self.run().map(|run| run.number)
    }

    fn trial_time(&self) -> Option<Duration> {
        self.read(|file| file.progress.as_ref()?.time())
    }

    fn watch_commands(&self, stays: bool) -> bool {
        self.commands.are_watched.set(true);
        self.commands.stays.set(stays);
        true
    }

    fn end_turn(&self) {
        self.commands.are_watched.set(false);
        let has_changed = self.step.take().is_changing;
        if self.run().is_some() {
            // Write the announced entries. They only matter for services that the run does not
            // reach, so an error is ignored.
            let _ = self.with_file(&|_| Ok(()));
        }
        self.report(&|progress| progress.end_step(has_changed));
    }
}
