//! The journal of [`Memory`]. It saves and restores paths in the same order as a real journal, and
//! likewise does not see what a command changes.
//!
//! Each method of `files` that changes a path calls [`Memory::save`] first.

use alloc::borrow::ToOwned;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::files::{Entry, STATE, What};
use super::{Memory, refused};
use crate::error::{Cause, Error, Result};
use crate::host::{Clock, Host, Journal, Rollback, is_own_state};
use crate::value::{Map, Value};

/// The journal of the current run.
#[derive(Default)]
pub(super) struct Writer {
    saved: RefCell<Saved>,
    /// Entries that are held back until the run makes its first change.
    announced: RefCell<Vec<Value>>,
    /// Whether files are saved in the current step.
    is_changing: Cell<bool>,
    passed_over: RefCell<Vec<String>>,
}

/// The contents of a journal.
#[derive(Default)]
pub(super) struct Saved {
    entries: Vec<Value>,
    /// The saved state of paths, keyed by the index of the journal entry.
    versions: BTreeMap<usize, Version>,
    /// For each path, the indices of its first and last journal entry.
    numbers: BTreeMap<String, (usize, usize)>,
}

/// The saved state of a path.
#[derive(Clone)]
struct Version {
    path: String,
    entry: Option<Entry>,
    detail: Detail,
}

/// How much of a regular file a change can affect.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    Attributes,
    All,
}

impl Journal for Writer {
    fn announce(&self, entry: Value) {
        self.announced.borrow_mut().push(entry);
    }

    fn add(&self, entry: &Value, _flush: bool) -> Result<()> {
        let entries = &mut self.saved.borrow_mut().entries;
        entries.extend(self.announced.take());
        entries.push(entry.clone());
        self.is_changing.set(true);
        Ok(())
    }

    fn pass_over(&self, path: &str) {
        self.passed_over.borrow_mut().push(path.to_owned());
    }

    fn end_turn(&self) {
        self.is_changing.set(false);
        self.passed_over.take();
        let entries = &mut self.saved.borrow_mut().entries;
        if !entries.is_empty() {
            entries.extend(self.announced.take());
        }
    }
}

impl Saved {
    /// Adds a version, unless an earlier version of its path has as much detail.
    fn add(&mut self, version: Version) {
        let at = self.entries.len();
        let (_, last) = self.numbers.entry(version.path.clone()).or_insert((at, at));
        let earlier = self.versions.get(last).map(|it| it.detail);
        if earlier.is_some_and(|it| it == Detail::All || it == version.detail) {
            return;
        }
        *last = at;
        let mut entry = Map::new();
        entry.insert("path", &*version.path);
        self.entries.push(entry.into());
        self.versions.insert(at, version);
    }

    fn first(&self, path: &str) -> Option<&Version> {
        self.versions.get(&self.numbers.get(path)?.0)
    }
}

impl Version {
    fn is_directory(&self) -> bool {
        self.entry.as_ref().is_some_and(Entry::is_directory)
    }
}

impl Memory {
    /// Starts recording changes in a journal. Also creates the state directory, which a journal
    /// needs on a real machine too.
    pub fn keep_journal(&mut self) {
        self.place_directory(STATE);
        self.writer = Some(Rc::default());
    }

    /// Stops the recording started by [`Memory::keep_journal`] and returns the entries. Their
    /// indices are valid for [`Rollback::restore`] until this method is called again.
    pub fn end_journal(&mut self) -> Vec<Value> {
        let saved = self.writer.take().map(|writer| writer.saved.take());
        self.saved = saved.unwrap_or_default();
        self.saved.entries.clone()
    }

    /// Saves a resolved path before it is changed, if the run keeps a journal.
    pub(super) fn save(&self, path: &str, detail: Detail) {
        let Some(writer) = self.writer.as_ref().filter(|it| it.is_changing.get()) else {
            return;
        };
        let entry = self.entries.get(path);
        let is_passed_over = |other: &String| {
            other == path || self.resolve(other, false).is_ok_and(|real| real == path)
        };
        if is_own_state(path, &[STATE], &|| entry.is_some())
            || writer.passed_over.borrow().iter().any(is_passed_over)
        {
            return;
        }
        let is_file = entry.is_some_and(|it| matches!(it.what, What::File(_)));
        writer.saved.borrow_mut().add(Version {
            path: path.to_owned(),
            entry: entry.cloned(),
            detail: if is_file { detail } else { Detail::All },
        });
    }

    /// Saves a path and the missing directories above it, the outermost first.
    pub(super) fn save_with_directories(&self, path: &str) {
        for directory in directories(path).filter(|it| !self.entries.contains_key(*it)) {
            self.save(directory, Detail::All);
        }
        self.save(path, Detail::All);
    }

    /// Restores the missing parent directories of a path. `false` if one of them cannot be
    /// restored.
    fn restore_directories(&mut self, path: &str) -> Result<bool> {
        for directory in directories(path) {
            if self.entries.get(directory).is_some_and(Entry::is_directory) {
                continue;
            }
            match self.saved.first(directory).filter(|it| it.is_directory()) {
                Some(version) => self.put_back(version.clone())?,
                None => return Ok(false),
            }
        }
        Ok(true)
    }

    fn put_back(&mut self, version: Version) -> Result<()> {
        let keeps_directory = version.is_directory();
        let Version {
            path,
            mut entry,
            detail,
        } = version;
        let now = self.entries.get(&path);
        if let (Detail::Attributes, Some(old)) = (detail, &mut entry) {
            match now.map(|it| &it.what) {
                Some(content @ What::File(_)) => old.what = content.clone(),
                _ => return Ok(()),
            }
        }
        if now.map(Entry::without_time) == entry.as_ref().map(Entry::without_time) {
            return Ok(());
        }
        self.target("restore", &path)?;
        if !keeps_directory && self.children(&path).next().is_some() {
            // Keep a directory that the run created if it now contains other files.
            return entry.map_or(Ok(()), |_| Err(refused("rmdir", &path, Cause::NotEmpty)));
        }
        self.writes += 1;
        self.journal.push(format!("restore {path}"));
        let modified = self.now();
        match entry {
            Some(entry) => self.entries.insert(path, Entry { modified, ..entry }),
            None => self.entries.remove(&path),
        };
        Ok(())
    }
}

impl Rollback for Memory {
    fn host(&mut self) -> &mut dyn Host {
        self
    }

    fn restore(&mut self, at: usize) -> Result<()> {
        let Some(version) = self.saved.versions.get(&at).cloned() else {
            return Ok(());
        };
        if self.restore_directories(&version.path)? {
            return self.put_back(version);
        }
        let is_new = |directory| {
            self.saved
                .first(directory)
                .is_some_and(|it| !it.is_directory())
        };
        if version.entry.is_none()
            || version.detail == Detail::Attributes
            || directories(&version.path).any(is_new)
        {
            return Ok(());
        }
        let text = format!("{} cannot be restored: its directory is gone", version.path);
        Err(Error::invalid(text))
    }
}

/// The parent directories of a path, the outermost first, without the root.
fn directories(path: &str) -> impl Iterator<Item = &str> {
    let ends = path.match_indices('/').skip(1);
    ends.map(|(end, _)| &path[..end])
}
