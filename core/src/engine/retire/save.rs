//! Decides when the record is written, and puts it into the journal, so that an undo brings it back
//! with its things.

use alloc::string::String;

use super::inventory::Inventory;
use super::record::{self, Record};
use crate::engine::{Session, Stage};
use crate::error::Result;
use crate::host::Files;
use crate::need;
use crate::resource::retire::Entry;
use crate::resource::{Type, contents};
use crate::value::Map;

#[derive(Debug, Default)]
pub(super) struct Saves {
    count: usize,
    /// The number of own things and digests that a power cut would lose.
    pub(super) waiting: usize,
    is_in_journal: bool,
}

impl Inventory {
    /// Whether the record should be saved before a step that may take long, or end the run.
    pub(super) fn is_save_due(&self, session: &Session) -> bool {
        let Saves { count, waiting, .. } = self.saves;
        // Each save writes all lines, so a long run must not save after each resource.
        let is_due = waiting > 0 && (count < FREE_SAVES || waiting * 8 >= self.record.len());
        // A journal that has no change yet could not take the new record back.
        is_due && (session.recorder.policy.is_none() || session.recorder.changes > 0)
    }

    /// Writes the record, if it has changed.
    pub(super) fn save(&mut self, stage: &mut Stage<'_>) -> Result<()> {
        (self.saves.count, self.saves.waiting) = (self.saves.count + 1, 0);
        let host = &mut *stage.host;
        if let Some(text) = self.record.changed_text(host)? {
            host.make_writable()?;
            self.record.keep_if_damaged(host)?;
            let is_first = stage.session.recorder.changes > 0 && !self.saves.is_in_journal;
            let journal = host.journal().filter(|_| is_first);
            if let Some(journal) = &journal {
                let mut entry = Map::new();
                entry.insert(
                    "resource",
                    [contents::KIND, "#", &self.record.path].concat(),
                );
                journal.add(&entry.into(), false)?;
            }
            let written = host.write_state(&self.record.path, text.as_bytes());
            if let Some(journal) = journal {
                journal.end_turn();
                self.saves.is_in_journal = written.is_ok();
            }
            written?;
        }
        self.record.set_saved();
        Ok(())
    }
}

/// The path of the record, unless there can be none.
#[must_use]
pub fn record_path(files: &dyn Files) -> Option<String> {
    need!("retire", None);
    record::path(files)
}

/// Takes a run out of a record that later runs have changed. `old` is the record before that run.
///
/// The record does not say which run made a change. So a thing is own only if both versions say so,
/// and the next run takes any digest again in which they differ. A block that only one version has
/// stays own, since blocks always are.
///
/// # Errors
/// When the record cannot be written.
pub fn undo_record(path: &str, old: &[u8], files: &mut dyn Files) -> Result<()> {
    need!("retire", Ok(()));
    let Ok(mut record) = Record::read(path, files) else {
        return Ok(());
    };
    let old = String::from_utf8_lossy(old);
    let things = old.lines().filter_map(Entry::parse);
    for before in things.filter(|entry| Type::from_name(&entry.kind).is_some()) {
        let slot = record.find(&before.identity());
        let entry = match slot.and_then(|slot| record.entry(slot)) {
            Some(now) => Entry {
                is_own: now.is_own && before.is_own,
                is_secret: now.is_secret || before.is_secret,
                digest: if now.digest == before.digest {
                    before.digest
                } else {
                    Some(String::new())
                },
                ..now
            },
            None => Entry {
                is_own: before.is_own && before.is_block(),
                ..before
            },
        };
        let slot = record.put(&entry);
        record.slot(slot).is_named = true;
    }
    for slot in 0..record.len() {
        if let Some(new) = record.entry(slot).filter(|_| record.is_open(slot)) {
            record.put(&Entry {
                is_own: new.is_own && new.is_block(),
                ..new
            });
        }
    }
    let text = record.changed_text(files)?;
    text.map_or(Ok(()), |text| files.write_state(path, text.as_bytes()))
}

/// The number of saves in a run before each must be worth its cost.
const FREE_SAVES: usize = 32;
