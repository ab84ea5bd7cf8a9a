//! A journal that was read: its entries, and how its paths compare with the machine.

use std::cell::OnceCell;
use std::fs::File;
use std::io::Read;

use ccm_core::Result;
use ccm_core::engine::undo::{Changes, Stored, is_for_login};
use ccm_core::value::{NameMap, Value};

use super::boot_script;
use super::checked::Checked;
use super::etc::in_use::InUse;
use super::format::{Loaded, Place, Records};
use super::owners;
use super::seal::Seal;
use super::version::Detail;
use crate::os::errno::io_fault;
use crate::read_up_to;

/// The journal key for a path that was saved for a command, and that a resource then writes.
pub(super) const REWRITTEN: &str = "rewritten";

/// The contents of a journal. Saved files stay on the disk until they are needed.
pub struct Contents {
    file: File,
    records: Records,
    checked: Checked,
    /// The index of the first entry for each path. Few undos need it.
    first: OnceCell<NameMap<usize>>,
    pub(super) seal: Seal,
    /// Whether a saved path has been written by commands alone.
    of_commands: NameMap<bool>,
    in_use: InUse,
    /// Whether the boot script has run. The paths that it has restored no longer count as saved.
    pub(super) has_script_run: bool,
}

/// A path that a journal has saved.
#[derive(Clone, Copy)]
pub(super) struct Saved<'a> {
    pub(super) path: &'a str,
    pub(super) kind: &'a str,
    /// The entry without its path.
    pub(super) entry: Stored<'a>,
    pub(super) place: Place,
    pub(super) checked: &'a Checked,
}

impl Saved<'_> {
    /// Whether the path is as it was saved.
    pub(super) fn is_as_before(self) -> bool {
        let has_content = self.kind != "attributes";
        let detail = if has_content {
            Detail::All
        } else {
            Detail::Attributes
        };
        let place = self.place;
        self.checked
            .matches(self.path, detail, Some(place.length), &place.fingerprint)
    }
}

impl Contents {
    pub(super) fn read(file: File, path: &str, mut checked: Checked) -> Result<Self> {
        let records = Records::read(&file, checked.prefix);
        let records = records.map_err(|error| io_fault("read", path, &error))?;
        checked.prefix = records.verified();
        let mut contents = Self {
            file,
            records,
            checked,
            first: OnceCell::new(),
            seal: Seal::default(),
            of_commands: NameMap::default(),
            in_use: InUse::default(),
            has_script_run: false,
        };
        let mut is_in_command = false;
        for record in contents.records.all.iter() {
            let entry = Stored::new(&record.entry);
            is_in_command = entry
                .text("etc")
                .map_or(is_in_command, |mark| mark == "open");
            if let Some(path) = record
                .path
                .as_deref()
                .filter(|_| is_in_command)
                .or(entry.text(REWRITTEN))
            {
                contents.of_commands.insert(path.into(), is_in_command);
            }
            if record.path.is_none() && entry.flag("left").is_some() {
                let bytes = contents.bytes(record.place, path)?;
                contents.seal = Seal::read(entry, bytes);
            }
        }
        Ok(contents)
    }

    /// Closes the journal. [`super::Run::read`] takes the result.
    #[must_use]
    pub fn close(self) -> Checked {
        self.checked
    }

    /// All entries. The first is the header; those of saved paths have the key `path`.
    pub fn entries(&self) -> impl Iterator<Item = Value> {
        (0..self.count()).filter_map(|at| self.entry(at))
    }

    /// The entry with the index `at`.
    #[must_use]
    pub fn entry(&self, at: usize) -> Option<Value> {
        let record = self.records.all.get(at)?;
        let mut entry = record.entry.clone();
        if let (Value::Map(map), Some(path)) = (&mut entry, &record.path) {
            map.insert("path", Value::Text(path.clone()));
        }
        Some(entry)
    }

    /// All entries as they are held in memory: without the key `path`.
    pub fn without_paths(&self) -> impl DoubleEndedIterator<Item = Stored<'_>> {
        self.records
            .all
            .iter()
            .map(|record| Stored::new(&record.entry))
    }

    /// The number of entries.
    pub(super) fn count(&self) -> usize {
        self.records.all.len()
    }

    /// The path of the entry `at`, if it has one.
    #[must_use]
    pub fn path(&self, at: usize) -> Option<&str> {
        self.records.all.get(at)?.path.as_deref()
    }

    /// The changes that the entries describe.
    #[must_use]
    pub fn changes(&self) -> Changes {
        Changes::read(self.entries())
    }

    /// Whether some entries could not be read.
    #[must_use]
    pub fn is_damaged(&self) -> bool {
        self.records.is_damaged
    }

    /// Whether an undo leaves a command's file alone, because a process has opened it since.
    pub(super) fn is_in_use(&self, path: &str) -> bool {
        self.of_commands.get(path) == Some(&true)
            && path.starts_with("/etc/")
            && !is_for_login(path)
            && self.in_use.has(path)
    }

    pub(super) fn end(&self) -> u64 {
        self.records.end
    }

    pub(super) fn saved(&self, at: usize) -> Option<Saved<'_>> {
        let Loaded { entry, path, place } = self.records.all.get(at)?;
        let (entry, place) = (Stored::new(entry), *place);
        if self.has_script_run && !boot_script::is_due(place.start) {
            return None;
        }
        Some(Saved {
            path: path.as_deref()?,
            kind: entry.text("kind")?,
            entry,
            place,
            checked: &self.checked,
        })
    }

    /// The first entry that has saved `path`.
    pub(super) fn first(&self, path: &str) -> Option<Saved<'_>> {
        let first = self.first.get_or_init(|| {
            let path = |at| Some((self.records.all.get(at)?.path.clone()?, at));
            (0..self.count()).rev().filter_map(path).collect()
        });
        self.saved(*first.get(path)?)
    }

    /// Whether the path of an entry is as it was before the run.
    #[must_use]
    pub fn is_as_before(&self, at: usize) -> bool {
        self.saved(at).is_none_or(Saved::is_as_before)
    }

    /// Lists the paths that match neither their state before the run nor their state after it.
    /// Kernel parameters are not compared. If the run was killed, the state after it is unknown,
    /// and `if_unknown` decides whether such paths are listed.
    #[must_use]
    pub fn changed_since(&self, if_unknown: bool) -> Vec<&str> {
        let changed = (0..self.count()).filter(|at| self.has_changed(*at, if_unknown));
        changed.filter_map(|at| self.path(at)).collect()
    }

    /// Whether [`Contents::changed_since`] lists this path.
    #[must_use]
    pub fn has_path_changed(&self, path: &str, if_unknown: bool) -> bool {
        (0..self.count()).any(|at| self.path(at) == Some(path) && self.has_changed(at, if_unknown))
    }

    fn has_changed(&self, at: usize, if_unknown: bool) -> bool {
        self.saved(at).is_some_and(|saved| {
            !matches!(saved.kind, "kernel" | "trigger" | owners::KIND)
                && !super::etc::is_account_backup(saved.path)
                && !self.seal.matches(at, saved).unwrap_or(!if_unknown)
                && !saved.is_as_before()
        })
    }

    /// The content saved in entry `at`, if it is a regular file of at most `limit` bytes.
    #[must_use]
    pub fn content(&self, at: usize, limit: u64) -> Option<Vec<u8>> {
        let saved = self.saved(at).filter(|it| it.kind == "file")?;
        let is_small = saved.place.length <= limit;
        is_small.then(|| self.bytes(saved.place, saved.path).ok())?
    }

    pub(super) fn open(&self, place: Place, path: &str) -> Result<Box<dyn Read>> {
        let opened = place.open(&self.file);
        opened.map_err(|error| io_fault("read the old content of", path, &error))
    }

    pub(super) fn bytes(&self, place: Place, path: &str) -> Result<Vec<u8>> {
        let mut bytes = Vec::new();
        // If the memory cannot be reserved, reading fails too, and gives the error.
        let _ = bytes.try_reserve_exact(place.length.try_into().unwrap_or(usize::MAX));
        read_up_to(place.length, &mut self.open(place, path)?, &mut bytes)
            .map_err(|error| io_fault("read the old content of", path, &error))?;
        Ok(bytes)
    }
}
