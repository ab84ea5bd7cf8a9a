//! The stored reboots of one manifest.
//!
//! The file lies among the pending refreshes, whose directory each run lists anyway. Earlier
//! releases ignore JSON of another structure there.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::Files;
use crate::resource::undo::Stored;
use crate::span::Source;
use crate::text::secret::hide_credentials;
use crate::text::sha256;
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, NameMap, Value};

/// The start of the name of each record's file.
pub(in crate::engine) const PREFIX: &str = "reboots-";

#[derive(Debug, Default)]
pub(super) struct Record {
    /// The boot id at the manifest's latest run.
    pub(super) boot: String,
    /// The revision that an agent has applied last.
    pub(super) revision: String,
    /// The resources, by their position.
    pub(super) entries: NameMap<Entry>,
    /// The text of the file. It is empty if there is no file.
    stored: String,
}

/// The reboots of one resource.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) wait: Wait,
    /// The number of reboots in a row.
    pub(super) count: u64,
    /// The number of the run whose undo cancels the wait.
    pub(super) run: Option<u64>,
}

/// Whether a resource waits for the end of the record's boot.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(super) enum Wait {
    #[default]
    No,
    /// A refresh needs a reboot, which was not allowed.
    Owed,
    /// A run has ended in order to reboot.
    Ordered,
}

const WAITS: [(Wait, &str); 2] = [(Wait::Owed, "owed"), (Wait::Ordered, "ordered")];

/// The path of a manifest's record in a directory.
pub(super) fn path(directory: &str, manifest: &str) -> String {
    let digest = sha256(hide_credentials(manifest).as_bytes());
    format!("{directory}/{PREFIX}{digest:.16}")
}

impl Record {
    /// Reads a record. Without its file, the record is empty.
    pub(super) fn read(path: &str, files: &dyn Files) -> Result<Self> {
        let mut record = Self::default();
        if files.stat(path)?.is_none() {
            return Ok(record);
        }
        record.stored = String::from_utf8_lossy(&files.read(path, 1 << 20)?).into();
        let file = json::read(&Source::new(path, &*record.stored))?;
        let file = Stored::new(&file);
        record.boot = file.text("boot").unwrap_or_default().into();
        record.revision = file.text("revision").unwrap_or_default().into();
        for entry in file.list("reboots").iter().map(Stored::new) {
            let position = entry.text("position").unwrap_or_default();
            record.entries.insert(position.into(), Entry::read(entry));
        }
        Ok(record)
    }

    /// Writes the record if it has changed, or removes its file if it is empty.
    pub(super) fn write(&mut self, path: &str, files: &mut dyn Files) -> Result<()> {
        let text = self.to_text()?;
        match &*text {
            text if text == self.stored => {}
            "" => files.remove(path)?,
            text => files.write_state(path, text.as_bytes())?,
        }
        self.stored = text;
        Ok(())
    }

    fn to_text(&self) -> Result<String> {
        let entries = self.entries.iter();
        let entries = entries.filter(|(_, entry)| **entry != Entry::default());
        let entries: Vec<_> = entries
            .map(|(position, entry)| entry.to_value(position))
            .collect();
        if entries.is_empty() {
            return Ok(String::new());
        }
        let mut file = Map::new();
        file.insert("boot", &*self.boot);
        file.insert("revision", &*self.revision);
        file.insert("reboots", Value::list(entries));
        json::to_string(&Value::Map(file), JsonStyle::COMPACT)
    }
}

impl Entry {
    pub(super) fn end_wait(&mut self) {
        (self.wait, self.run) = (Wait::No, None);
    }

    fn read(stored: Stored<'_>) -> Self {
        let wait = WAITS
            .iter()
            .find(|(_, word)| Some(*word) == stored.text("wait"));
        Self {
            wait: wait.map_or(Wait::No, |(wait, _)| *wait),
            count: stored.number("count").unwrap_or(0),
            run: stored.number("run"),
        }
    }

    fn to_value(self, position: &str) -> Value {
        let mut map = Map::new();
        map.insert("position", position);
        map.insert("count", self.count);
        if let Some((_, word)) = WAITS.iter().find(|(wait, _)| *wait == self.wait) {
            map.insert("wait", *word);
        }
        if let Some(run) = self.run {
            map.insert("run", run);
        }
        map.into()
    }
}

/// Whether any manifest waits for the end of this boot. A damaged record is left to its own run.
pub(super) fn has_any_wait(directory: &str, files: &dyn Files) -> bool {
    let boot = super::boot_id(files);
    let names = files.list(directory).unwrap_or_default();
    names
        .iter()
        .filter(|name| name.starts_with(PREFIX))
        .filter_map(|name| Record::read(&format!("{directory}/{name}"), files).ok())
        .filter(|record| record.boot == boot)
        .any(|record| {
            record
                .entries
                .iter()
                .any(|(_, entry)| entry.wait != Wait::No)
        })
}

/// Ends the waits that the run with this number has caused, because that run is undone.
/// `directory` has the pending refreshes.
///
/// # Errors
/// When the record cannot be read or written.
pub fn cancel(directory: &str, manifest: &str, run: u64, files: &mut dyn Files) -> Result<()> {
    crate::need!("reboots", Ok(()));
    let path = path(directory, manifest);
    let mut record = Record::read(&path, files)?;
    for entry in record.entries.values_mut() {
        if entry.run == Some(run) {
            entry.count = entry
                .count
                .saturating_sub((entry.wait == Wait::Ordered).into());
            entry.end_wait();
        }
    }
    record.write(&path, files)
}
