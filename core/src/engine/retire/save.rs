//! Decides when the record is written, and puts it into the journal, so that an undo brings it back
//! with its things.

use super::Retiring;
use crate::engine::Stage;
use crate::error::Result;
use crate::value::Map;

#[derive(Debug, Default)]
pub(super) struct Saves {
    count: usize,
    /// The number of marks, digests and refreshes that a power cut would lose.
    pub(super) waiting: usize,
    is_in_journal: bool,
}

impl Retiring {
    /// Saves the record if that is due before a step that may take long, or end the run.
    pub(super) fn save_early(&mut self, stage: &mut Stage<'_>) {
        let Saves { count, waiting, .. } = self.saves;
        // Each save writes all lines, so a long run must not save after each resource.
        let is_due = waiting > 0 && (count < FREE_SAVES || waiting * 8 >= self.record.len());
        // A journal that has no change yet could not take the new record back.
        let recorder = &stage.session.recorder;
        if is_due && (recorder.policy.is_none() || recorder.changes > 0) {
            // An error is reported at the end, if the record cannot be saved then either.
            let _ = self.save(stage);
        }
    }

    pub(super) fn save(&mut self, stage: &mut Stage<'_>) -> Result<()> {
        if !self.is_real {
            return Ok(());
        }
        (self.saves.count, self.saves.waiting) = (self.saves.count + 1, 0);
        let host = &mut *stage.host;
        if let Some(text) = self.record.changed_text(host)? {
            host.make_writable()?;
            let is_first = stage.session.recorder.changes > 0 && !self.saves.is_in_journal;
            let journal = host.journal().filter(|_| is_first);
            if let Some(journal) = &journal {
                let mut entry = Map::new();
                entry.insert("resource", ["file#", &self.record.path].concat());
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

/// The number of saves in a run before each must be worth its cost.
const FREE_SAVES: usize = 32;
