//! The open file of a journal. It saves each path once, stays within its quota, and reserves the
//! space that an undo needs.

use std::fs::{DirBuilder, File, OpenOptions};
use std::os::fd::AsFd;
use std::os::unix::fs::DirBuilderExt;

use ccm_core::host::Files;
use ccm_core::value::{Map, NameMap, PathMap, Value};
use ccm_core::{Error, Result};
use rustix::fs::{FallocateFlags, FlockOperation, fallocate, flock};
use rustix::io::Errno;

use super::boot_script::{self, Task};
use super::contents::REWRITTEN;
use super::format::{self, Fingerprint, Prefix, Record};
use super::limits::{Limits, Quota};
use super::memory::Memory;
use super::reserve;
use super::runs::{Run, State, directory};
use super::version::{self, Detail, not_text};
use super::writer::Prepare;
use crate::Linux;
use crate::files::target::Target;
use crate::files::{order, remove};
use crate::open::split;
use crate::os::errno::io_fault;
use crate::os::wide::touch;
use crate::watcher::Progress;

/// The file of the current run's journal.
pub(super) struct JournalFile {
    pub(super) run: Run,
    /// The connection to the watcher of a trial.
    pub(super) progress: Option<Progress>,
    file: File,
    length: u64,
    /// The digest of the latest record.
    last: Fingerprint,
    quota: Quota,
    older: OlderRuns,
    /// What was saved of each path, by [`key_of`].
    saved: PathMap<Saved>,
    /// Whether a saved path has been written by commands alone.
    of_commands: NameMap<bool>,
    /// The space that an undo needs to write the saved files again.
    reserve: u64,
    /// The offset up to which the file has its space.
    allocated: u64,
    memory: Memory,
    /// Whether records are only measured, not written: see [`JournalFile::save_if_all_fit`].
    is_measuring: bool,
    is_flushed: bool,
}

/// How much of a path's old version the journal has.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Saved {
    #[default]
    Attributes,
    All,
}

/// The journals of earlier runs, which share the quota with this one.
struct OlderRuns {
    newest_first: Vec<Run>,
    size: u64,
}

impl JournalFile {
    /// Starts the journal of the next run, with `header` as its first entry.
    pub(super) fn create(
        header: &Value,
        limits: Limits,
        sync: bool,
        prepare: &Prepare,
    ) -> Result<Self> {
        // The tasks of an earlier run with the same number must not count for this one.
        boot_script::remove();
        let older = OlderRuns::read()?;
        let run = Run {
            number: older.next_number(),
            state: State::Running,
        };
        let (path, start) = (run.path()?, format::to_bytes([header.clone()].into_iter()));
        let mut machine = Linux::new();
        machine.sync = sync;
        let open = || {
            let file = create_locked(&path, &start, &mut machine)?;
            let space = machine.free(&directory()?)?.saturating_add(older.size);
            Ok(Self {
                run,
                file,
                length: start.len() as u64,
                last: Fingerprint::default(),
                quota: Quota::new(limits, &directory()?, space),
                older,
                saved: PathMap::default(),
                of_commands: NameMap::default(),
                reserve: SPARE,
                allocated: 0,
                memory: Memory::default(),
                is_measuring: false,
                is_flushed: true,
                progress: prepare(run.number)?,
            })
        };
        open().map_err(|error: Error| {
            // Remove the journal. It records no changes yet, so a failure here is harmless.
            let _ = run.remove();
            error.doing("starting the journal")
        })
    }

    /// The records that were written so far.
    pub(super) fn written(&self) -> Prefix {
        Prefix {
            end: self.length,
            last: self.last,
        }
    }

    /// Checks that all paths fit before saving any. A refused save then neither fills the journal
    /// nor evicts the journals of older runs.
    pub(super) fn save_if_all_fit(&mut self, save: &dyn Fn(&mut Self) -> Result<()>) -> Result<()> {
        let (length, needed) = (self.length, self.memory.needed);
        self.is_measuring = true;
        let measured = save(self);
        self.is_measuring = false;
        self.length = length;
        self.memory.needed = needed;
        measured.and_then(|()| save(self))
    }

    /// Saves what is at `path`, unless the journal has that already.
    pub(super) fn save(&mut self, path: &str, detail: Detail) -> Result<()> {
        if let Some(progress) = &mut self.progress {
            if progress.time().is_some() && detail == Detail::All {
                ccm_core::engine::undo::require_not_hook(path)?;
            }
            progress.before_change(path);
        }
        if detail == Detail::All && !self.is_measuring {
            self.note_rewrite(path)?;
        }
        let key = key_of(path);
        let suffices = |saved: &Saved| *saved == Saved::All || detail == Detail::Attributes;
        if self.saved.get(&key).is_some_and(suffices) {
            return Ok(());
        }
        let (record, kind) = version::describe(path, detail)?;
        self.memory.add(&record)?;
        self.append(record)?;
        if !self.is_measuring {
            *self.saved.or_default(&key) = match kind {
                "attributes" => Saved::Attributes,
                _ => Saved::All,
            };
        }
        Ok(())
    }

    /// Adds the `record` of a path that a command has changed, unless the journal has that path.
    pub(super) fn save_of_command(&mut self, path: String, record: Record) -> Result<()> {
        let key = key_of(&path);
        if self.saved.get(&key) != Some(&Saved::All) {
            self.append(record)?;
            *self.saved.or_default(&key) = Saved::All;
            self.of_commands.insert(path.into(), true);
        }
        Ok(())
    }

    /// Records that ccm itself writes a path that so far only commands have written.
    fn note_rewrite(&mut self, path: &str) -> Result<()> {
        if !self.of_commands.get_mut(path).is_some_and(std::mem::take) {
            return Ok(());
        }
        let mut entry = Map::new();
        entry.insert(REWRITTEN, path);
        self.append(Record::of(&entry.into()))
    }

    /// Saves a tree. Each directory is saved after its contents, so that an undo restores it first.
    pub(super) fn save_tree(&mut self, path: &str) -> Result<()> {
        // Skip the content of a mount point, which is never removed.
        if is_directory(path) && !remove::is_mount_point(path)? {
            for name in names(path)? {
                self.save_tree(&format!("{path}/{name}"))?;
            }
        }
        self.save(path, Detail::All)
    }

    /// Saves the paths in `directory` that the entries of `staged` will create or replace.
    pub(super) fn save_merge(&mut self, staged: &str, directory: &str) -> Result<()> {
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
    pub(super) fn append(&mut self, record: Record) -> Result<()> {
        let length = self.length.saturating_add(record.size());
        let remainder = self.quota.remainder(length)?;
        if self.is_measuring {
            self.length = length;
            return Ok(());
        }
        let task = match &mut self.progress {
            Some(progress) => Task::plan(&record, self.length, progress)?,
            None => None,
        };
        self.older.shrink_to(remainder)?;
        let reserve = (self.reserve).saturating_add(record.length.next_multiple_of(BLOCK));
        self.write(record, reserve, task)
            .inspect_err(|_| self.cut_partial_record())?;
        self.length = length;
        self.reserve = reserve;
        self.is_flushed = false;
        Ok(())
    }

    /// Writes a record with `reserve` bytes of space after it, and then its `task` for a boot.
    fn write(&mut self, record: Record, reserve: u64, task: Option<Task>) -> Result<()> {
        order::before_change_in(self.file.as_fd())?;
        let length = self.length.saturating_add(record.size());
        let has_content = record.length > 0;
        let written = match self.allocate(length.saturating_add(reserve)) {
            // Fail rather than let file content use the space reserved for restoring earlier files.
            // Entries without content are small enough to write anyway.
            Err(errno @ (Errno::NOSPC | Errno::DQUOT)) if has_content => Err(errno.into()),
            reserved if has_content && (task.is_some() || reserved == Err(Errno::OPNOTSUPP)) => {
                reserve::grow(self.length, length).and_then(|()| record.write(&mut self.file))
            }
            _ => record.write(&mut self.file),
        };
        let digest = match written {
            Ok(digest) => digest,
            Err(error) => return Err(io_fault("write", self.run.path()?, &error)),
        };
        self.last = digest;
        let Some(task) = task else { return Ok(()) };
        // The task points into the journal, so the record must be on the disk first.
        self.is_flushed = false;
        self.flush(true)?;
        task.store(&digest)
    }

    /// Removes what a failed write has left. Errors are ignored, so that the first one is reported.
    fn cut_partial_record(&mut self) {
        let _ = self.file.set_len(self.length);
        // Truncating freed the reserved space, so reserve it again.
        self.allocated = 0;
        let _ = self.allocate(self.length.saturating_add(self.reserve));
    }

    /// Reserves space beyond the end of the file, so that an undo also works if the disk fills up.
    /// [`Run::turn`] frees it. Some file systems cannot do this, and get a [`reserve`].
    fn allocate(&mut self, end: u64) -> rustix::io::Result<()> {
        // Ask only for the new part, since the kernel walks all extents of the range.
        let start = self.allocated.max(self.length);
        if end > start {
            let up_to = |end: u64| {
                fallocate(&self.file, FallocateFlags::KEEP_SIZE, start, end - start).map(|()| end)
            };
            // Large steps keep the extents within the inode. On ext4 without a journal, a power cut
            // can part the inode from a block of extents, and `e2fsck` then empties the file.
            let ample = end.saturating_add(self.quota.step());
            self.allocated = up_to(ample).or_else(|_| up_to(end))?;
        }
        Ok(())
    }

    pub(super) fn flush(&mut self, sync: bool) -> Result<()> {
        if sync && !self.is_flushed {
            let path = self.run.path()?;
            // A commit may have come since the last record, so change the inode once more.
            if order::store_data(&self.file, &path, File::sync_data)?
                && !(touch(&self.file).is_ok() && order::postpone(self.file.as_fd(), &path)?)
            {
                let flushed = self.file.sync_data();
                flushed.map_err(|error| io_fault("fsync", path, &error))?;
            }
            self.is_flushed = true;
        }
        Ok(())
    }
}

impl OlderRuns {
    fn read() -> Result<Self> {
        let mut newest_first = Run::all()?;
        newest_first.reverse();
        let size = newest_first.iter().map(|run| run.size()).sum();
        Ok(Self { newest_first, size })
    }

    fn next_number(&self) -> u64 {
        let newest = self.newest_first.first();
        newest.map_or(1, |run| run.number.saturating_add(1))
    }

    /// Removes the oldest journals until the rest has at most `limit` bytes.
    fn shrink_to(&mut self, limit: u64) -> Result<()> {
        while self.size > limit
            && let Some(oldest) = self.newest_first.pop()
        {
            self.size = self.size.saturating_sub(oldest.size());
            oldest.remove()?;
        }
        Ok(())
    }
}

/// Writes the `start` of a journal, and opens it for appending. The lock shows that its run is alive.
fn create_locked(path: &str, start: &[u8], machine: &mut Linux) -> Result<File> {
    // Create the directory without a temporary name, which nothing would remove after a power cut.
    let made = DirBuilder::new().mode(0o700).create(directory()?);
    if made.is_ok() && machine.sync {
        Target::of(&directory()?)?.commit()?;
    }
    machine.write_state(path, start)?;
    let file = OpenOptions::new().append(true).open(path);
    let file = file.map_err(|error| io_fault("open", path, &error))?;
    // Ignore a failure to lock: the run lock still prevents concurrent runs.
    let _ = flock(&file, FlockOperation::LockExclusive);
    Ok(file)
}

/// A path with its mount point. After a mount, the same path is another file, which is saved anew.
fn key_of(path: &str) -> String {
    [&remove::mount_point_of(split(path).0), "\0", path].concat()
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

/// The typical block size of a file system.
const BLOCK: u64 = 4 << 10;
/// The disk space reserved for directories, account files and the journal's last entries, in bytes.
const SPARE: u64 = 8 * BLOCK;
