//! Fills the journal of the current run. A record is on the disk before its change is made.

use std::cell::RefCell;
use std::fs::{DirBuilder, File, OpenOptions};
use std::os::unix::fs::DirBuilderExt;
use std::rc::Rc;
use std::time::Duration;

use ccm_core::host::{Files, Journal, Operation, Owners, PathChange, is_own_state};
use ccm_core::value::{Map, NameMap, PathMap, Value};
use ccm_core::{Error, Result};
use rustix::fs::{FallocateFlags, FlockOperation, fallocate, flock};
use rustix::io::Errno;

use super::boot_script::{self, Task};
use super::contents::REWRITTEN;
use super::etc::{Commands, Records};
use super::format::{self, Record};
use super::limits::{Limits, Quota};
use super::memory::Memory;
use super::runs::{Run, State, directory};
use super::version::{self, Detail, not_text};
use super::{owners, reserve};
use crate::files::owners::Differing;
use crate::files::target::Target;
use crate::files::{remove, temporary};
use crate::open::split;
use crate::os::errno::io_fault;
use crate::watcher::Progress;
use crate::watcher::RunningCommand;
use crate::writable::remount;
use crate::{Linux, state, trusted};

/// A callback that gets the number of the run before its first change.
type Prepare = dyn Fn(u64) -> Result<Option<Progress>>;

/// The journal of the current run. Its file is created for the first change.
pub struct Writer {
    header: Value,
    pub(super) limits: Limits,
    pub(super) commands: Commands,
    sync: bool,
    prepare: Box<Prepare>,
    /// The file, or why it could not be created.
    open: RefCell<Option<std::result::Result<Open, String>>>,
    step: RefCell<Step>,
    /// Entries that are held back until the first change.
    announced: RefCell<Vec<Value>>,
}

/// The journal's state for the resource being applied.
#[derive(Default)]
struct Step {
    /// Whether files are saved.
    is_changing: bool,
    passed_over: Vec<String>,
}

/// The file of a journal.
struct Open {
    run: Run,
    file: File,
    length: u64,
    quota: Quota,
    /// The other runs, the newest first, and their size together.
    others: (Vec<Run>, u64),
    /// The saved paths, each prefixed by its mount point, and whether their content was saved too.
    saved: PathMap<bool>,
    /// Whether a saved path has been written by commands alone.
    of_commands: NameMap<bool>,
    /// The space that an undo needs to write the saved files again.
    reserve: u64,
    memory: Memory,
    /// Whether records are only measured, not written: see [`Open::save_if_all_fit`].
    is_measuring: bool,
    is_flushed: bool,
    progress: Option<Progress>,
}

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
            open: RefCell::default(),
            step: RefCell::default(),
            announced: RefCell::default(),
        }));
    }

    /// Stops the journaling started by [`Linux::keep_journal`]. Other processes see the run as
    /// alive until the result is dropped.
    pub fn take_journal(&mut self) -> Option<Rc<Writer>> {
        self.journal.take()
    }

    /// Prepares a change to `path`: remounts its file system as writable if needed, and calls
    /// `save` with the resolved path if the change must be journaled.
    fn saving(&self, path: &str, save: &dyn Fn(&mut Open, &str) -> Result<()>) -> Result<()> {
        self.saving_as(path, path, save)
    }

    /// As [`Linux::saving`], but an error names the path `shown`.
    fn saving_as(
        &self,
        path: &str,
        shown: &str,
        save: &dyn Fn(&mut Open, &str) -> Result<()>,
    ) -> Result<()> {
        self.appending(path, shown, &|open, path| {
            save(open, path)?;
            open.flush(self.sync)
        })
    }

    /// As [`Linux::saving_as`], but does not flush the journal.
    fn appending(
        &self,
        path: &str,
        shown: &str,
        save: &dyn Fn(&mut Open, &str) -> Result<()>,
    ) -> Result<()> {
        remount::before_write(path)?;
        let Some(writer) = &self.journal else {
            return Ok(());
        };
        let step = writer.step.borrow();
        if !step.is_changing
            || step.passed_over.iter().any(|it| it == path)
            || (is_own(path) && !is_for_revisions(path))
        {
            return Ok(());
        }
        writer
            .with_open(&|open| save(open, &version::real(path)?))
            .map_err(|error| error.doing(format!("saving {shown} for an undo")))
    }

    pub(crate) fn save(&self, path: &str) -> Result<()> {
        self.saving(path, &|open, path| open.save(path, Detail::All))
    }

    pub(in crate::files) fn save_attributes(&self, path: &str) -> Result<()> {
        self.saving(path, &|open, path| open.save(path, Detail::Attributes))
    }

    /// Saves the owners of the entries of a directory that are about to get a new owner.
    pub(in crate::files) fn save_owners(
        &self,
        path: &str,
        wanted: &Owners<'_>,
        entries: &Differing<'_>,
    ) -> Result<()> {
        self.saving(path, &|open, path| {
            // Save the directory first, so that it is restored last: its owner decides which hard
            // links are trusted.
            open.save(path, Detail::Attributes)?;
            open.append(owners::describe(path, wanted, entries)?)
        })
    }

    /// Saves a directory with everything in it.
    pub(in crate::files) fn save_tree(&self, path: &str) -> Result<()> {
        self.saving(path, &|open, path| {
            open.save_if_all_fit(&|open| open.save_tree(path))
        })
    }

    /// Saves the paths that merging the directory `staged` into `path` will create or replace.
    pub(in crate::files) fn save_merge(&self, staged: &str, path: &str) -> Result<()> {
        // Append a dummy name, so that the directory is resolved if it is a symlink.
        let inside = format!("{}/any", path.trim_end_matches('/'));
        self.saving_as(&inside, path, &|open, inside| {
            open.save_if_all_fit(&|open| open.save_merge(staged, split(inside).0))
        })
    }

    /// Saves what a change replaces. Call [`Linux::flush_journal`] before making the change.
    pub(in crate::files) fn save_unflushed(&self, change: &PathChange) -> Result<()> {
        let save = |open: &mut Open, path: &str| match change.operation {
            Operation::SetAttributes => open.save(path, Detail::Attributes),
            Operation::RemoveTree => open.save_if_all_fit(&|open| open.save_tree(path)),
            Operation::MakeDirectory
            | Operation::Copy { .. }
            | Operation::Link(_)
            | Operation::Remove => open.save(path, Detail::All),
        };
        self.appending(&change.path, &change.path, &save)
    }

    /// Flushes the journal, if this run has begun one.
    pub(in crate::files) fn flush_journal(&self) -> Result<()> {
        let writer = self
            .journal
            .as_ref()
            .filter(|writer| writer.run().is_some());
        writer.map_or(Ok(()), |writer| {
            writer.with_open(&|open| open.flush(self.sync))
        })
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

/// Whether a path is temporary, or holds state of ccm that an undo must not revert.
pub(super) fn is_own(path: &str) -> bool {
    let own = [trusted::state(), state::usual_directory()];
    let own: Vec<&str> = own.iter().flatten().map(String::as_str).collect();
    is_own_state(path, &own, &|| exists(path)) || path.split('/').any(temporary::is_temporary)
}

/// Whether a path holds state that decides which revision an agent gets: its cache, the versions of
/// bundles, or the time for certificates. ccm never writes these as a part of a resource's change,
/// so such a change is the manifest's, and an undo takes it back.
fn is_for_revisions(path: &str) -> bool {
    let name = trusted::state().and_then(|state| path.strip_prefix(&state));
    let top = name.and_then(|name| name.split('/').nth(1));
    matches!(top, Some("source" | "bundles" | "time"))
        && !path.split('/').any(temporary::is_temporary)
}

fn exists(path: &str) -> bool {
    std::fs::symlink_metadata(path).is_ok()
}

fn is_directory(path: &str) -> bool {
    std::fs::symlink_metadata(path).is_ok_and(|found| found.is_dir())
}

fn names(directory: &str) -> Result<Vec<String>> {
    let fail = |error: std::io::Error| io_fault("list", directory, &error);
    let mut names = Vec::new();
    for entry in std::fs::read_dir(directory).map_err(fail)? {
        let name = entry.map_err(fail)?.file_name().into_string();
        names.push(name.map_err(|_| not_text(&format!("a file in {directory}")))?);
    }
    Ok(names)
}

impl Writer {
    /// The run, if it has begun to change something.
    #[must_use]
    pub fn run(&self) -> Option<Run> {
        Some(self.open.borrow().as_ref()?.as_ref().ok()?.run)
    }

    /// Whether a resource of a trial has exceeded the trial's time limit.
    #[must_use]
    pub fn was_overdue(&self) -> bool {
        let open = self.open.borrow();
        let progress = open.iter().flatten().flat_map(|open| &open.progress);
        progress.into_iter().any(|it| it.was_overdue)
    }

    /// Adds and flushes records, except those of paths that the journal has already.
    pub(super) fn store(&self, records: Records) -> Result<()> {
        let records = RefCell::new(records);
        self.with_open(&|open| {
            for (path, record) in records.take() {
                let Some(path) = path else {
                    open.append(record)?;
                    continue;
                };
                let key = [&remove::mount_point_of(split(&path).0), "\0", &path].concat();
                if open.saved.get(&key) != Some(&true) {
                    open.append(record)?;
                    *open.saved.or_default(&key) = true;
                    open.of_commands.insert(path.into(), true);
                }
            }
            open.flush(self.sync)
        })
    }

    fn with_open(&self, act: &dyn Fn(&mut Open) -> Result<()>) -> Result<()> {
        let mut open = self.open.borrow_mut();
        let open = open.get_or_insert_with(|| self.create().map_err(|error| error.to_string()));
        let open = open.as_mut().map_err(|text| Error::invalid(&*text))?;
        for entry in self.announced.take() {
            open.append(Record::of(&entry))?;
        }
        act(open)
    }

    fn report(&self, tell: &dyn Fn(&mut Progress)) {
        if let Some(Ok(open)) = &mut *self.open.borrow_mut() {
            open.progress.iter_mut().for_each(tell);
        }
    }

    fn create(&self) -> Result<Open> {
        // The tasks of an earlier run with the same number must not count for this one.
        boot_script::remove();
        let mut others = Run::all()?;
        let run = Run {
            number: others
                .last()
                .map_or(1, |last| last.number.saturating_add(1)),
            state: State::Running,
        };
        others.reverse();
        let used = others.iter().map(|other| other.size()).sum();
        let (path, start) = (
            run.path()?,
            format::to_bytes([self.header.clone()].into_iter()),
        );
        let mut machine = Linux::new();
        machine.sync = self.sync;
        let open = || {
            // Create the directory without a temporary name, which nothing would remove after a
            // power cut.
            let made = DirBuilder::new().mode(0o700).create(directory()?);
            if made.is_ok() && self.sync {
                Target::of(&directory()?)?.flush()?;
            }
            machine.write_state(&path, &start)?;
            let file = OpenOptions::new().append(true).open(&path);
            let file = file.map_err(|error| io_fault("open", &*path, &error))?;
            // Ignore a failure to lock: the run lock still prevents concurrent runs.
            let _ = flock(&file, FlockOperation::LockExclusive);
            let free = machine.free(&directory()?)?;
            Ok(Open {
                run,
                file,
                length: start.len() as u64,
                quota: Quota::new(self.limits, &directory()?, free.saturating_add(used)),
                others: (others, used),
                saved: PathMap::default(),
                of_commands: NameMap::default(),
                reserve: SPARE,
                memory: Memory::default(),
                is_measuring: false,
                is_flushed: true,
                progress: (self.prepare)(run.number)?,
            })
        };
        open().map_err(|error: Error| {
            // Remove the journal. It records no changes yet, so a failure here is harmless.
            let _ = run.remove();
            error.doing("starting the journal")
        })
    }
}

impl Journal for Writer {
    fn announce(&self, entry: Value) {
        self.announced.borrow_mut().push(entry);
    }

    fn add(&self, entry: &Value, flush: bool) -> Result<()> {
        self.with_open(&|open| {
            open.append(Record::of(entry))?;
            open.flush(flush && self.sync)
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
        let open = self.open.borrow();
        open.as_ref()?.as_ref().ok()?.progress.as_ref()?.time()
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
            let _ = self.with_open(&|_| Ok(()));
        }
        self.report(&|progress| progress.end_step(has_changed));
    }
}

impl Open {
    /// Checks that all paths fit before saving any. A refused save then neither fills the journal
    /// nor evicts the journals of older runs.
    fn save_if_all_fit(&mut self, save: &dyn Fn(&mut Self) -> Result<()>) -> Result<()> {
        let before = (self.length, self.memory.needed, false);
        self.is_measuring = true;
        let measured = save(self);
        (self.length, self.memory.needed, self.is_measuring) = before;
        measured.and_then(|()| save(self))
    }

    fn save(&mut self, path: &str, detail: Detail) -> Result<()> {
        if let Some(progress) = &mut self.progress {
            if progress.time().is_some() && detail == Detail::All {
                ccm_core::engine::undo::require_not_hook(path)?;
            }
            progress.before_change(path);
        }
        let key = [&remove::mount_point_of(split(path).0), "\0", path].concat();
        if detail == Detail::All
            && !self.is_measuring
            && self.of_commands.get_mut(path).is_some_and(std::mem::take)
        {
            let mut entry = Map::new();
            entry.insert(REWRITTEN, path);
            self.append(Record::of(&entry.into()))?;
        }
        match self.saved.get(&key) {
            Some(has_content) if *has_content || detail == Detail::Attributes => Ok(()),
            _ => {
                let (record, kind) = version::describe(path, detail)?;
                self.memory.add(&record)?;
                self.append(record)?;
                if !self.is_measuring {
                    *self.saved.or_default(&key) = kind != "attributes";
                }
                Ok(())
            }
        }
    }

    /// Saves a tree. Each directory is saved after its contents, so that an undo restores it first.
    fn save_tree(&mut self, path: &str) -> Result<()> {
        // Skip the content of a mount point, which is never removed.
        if is_directory(path) && !remove::is_mount_point(path)? {
            for name in names(path)? {
                self.save_tree(&format!("{path}/{name}"))?;
            }
        }
        self.save(path, Detail::All)
    }

    fn save_merge(&mut self, staged: &str, directory: &str) -> Result<()> {
        for name in names(staged)? {
            let staged = format!("{staged}/{name}");
            let path = format!("{}/{name}", directory.trim_end_matches('/'));
            if !is_directory(&path) {
                self.save(&path, Detail::All)?;
            }
            if is_directory(&staged) {
                self.save_merge(&staged, &path)?;
            }
        }
        Ok(())
    }

    /// Adds a record. The oldest journals are removed if it needs their space.
    fn append(&mut self, record: Record) -> Result<()> {
        let (length, content) = (self.length.saturating_add(record.size()), record.length);
        let remainder = self.quota.remainder(length)?;
        if self.is_measuring {
            self.length = length;
            return Ok(());
        }
        let task = match &mut self.progress {
            Some(progress) => Task::plan(&record, self.length, progress)?,
            None => None,
        };
        let (others, used) = &mut self.others;
        while *used > remainder
            && let Some(oldest) = others.pop()
        {
            *used = used.saturating_sub(oldest.size());
            oldest.remove()?;
        }
        let reserve = self.reserve.saturating_add(content.next_multiple_of(BLOCK));
        let written = match self.allocate(length.saturating_add(reserve)) {
            // Fail rather than let file content use the space reserved for restoring earlier files.
            // Entries without content are small enough to write anyway.
            Err(errno @ (Errno::NOSPC | Errno::DQUOT)) if content > 0 => Err(errno.into()),
            reserved if content > 0 && (task.is_some() || reserved == Err(Errno::OPNOTSUPP)) => {
                reserve::grow(self.length, length).and_then(|()| record.write(&mut self.file))
            }
            _ => record.write(&mut self.file),
        };
        let stored = match (written, task) {
            (Err(error), _) => Err(io_fault("write", self.run.path()?, &error)),
            (Ok(digest), Some(task)) => {
                self.is_flushed = false;
                self.flush(true).and_then(|()| task.store(&digest))
            }
            (Ok(_), None) => Ok(()),
        };
        if stored.is_err() {
            // Cut off the partial record. If that fails too, only the first error is reported.
            let _ = self.file.set_len(self.length);
            // Truncating freed the reserved space, so reserve it again.
            let _ = self.allocate(self.length.saturating_add(self.reserve));
            return stored;
        }
        (self.length, self.reserve, self.is_flushed) = (length, reserve, false);
        Ok(())
    }

    /// Reserves space beyond the end of the file, so that an undo also works if the disk fills up.
    /// [`Run::turn`] frees it. Some file systems cannot do this, and get a [`reserve`].
    fn allocate(&self, end: u64) -> rustix::io::Result<()> {
        let more = end.saturating_sub(self.length);
        fallocate(&self.file, FallocateFlags::KEEP_SIZE, self.length, more)
    }

    fn flush(&mut self, sync: bool) -> Result<()> {
        if sync && !self.is_flushed {
            let path = self.run.path()?;
            let flushed = self.file.sync_data();
            flushed.map_err(|error| io_fault("fsync", path, &error))?;
            self.is_flushed = true;
        }
        Ok(())
    }
}

/// The typical block size of a file system.
const BLOCK: u64 = 4 << 10;
/// The disk space reserved for directories, account files and the journal's last entries, in bytes.
const SPARE: u64 = 8 * BLOCK;
