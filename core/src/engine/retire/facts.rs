//! Holds all retirements while the site reads a fact that has vanished.
//!
//! If the file or script behind a fact fails, the data that the fact selects is missing too, and
//! its things look dropped. So the record has the top-level names of the machine's own facts. The
//! caller lists those that have vanished as [`Misleading`](crate::value::Misleading), which notices
//! their reads.

use alloc::string::String;
use alloc::vec::Vec;

use super::Retiring;
use super::record::{self, Record};
use crate::engine::Run;
use crate::host::Files;
use crate::need;
use crate::resource::retire::{Entry, start_of_lines};
use crate::span::Source;

/// Whether a top manifest may have the key `retire`. Only then does a run need
/// [`Run::own_facts`] and [`recorded_facts`].
#[must_use]
pub fn may_retire(manifest: &Source) -> bool {
    need!("retire", false);
    manifest.text().contains("retire")
}

/// The own facts that the machine had in the last run of any site.
#[must_use]
pub fn recorded_facts(files: &dyn Files) -> Vec<String> {
    // The run warns of a record that cannot be read.
    let record = record::path(files).and_then(|path| Record::read(&path, files).ok());
    let (record, start) = (record.unwrap_or_default(), start_of_lines(KIND, None));
    let entries = record
        .starting_with(&start)
        .filter_map(|slot| record.entry(slot));
    entries.map(|entry| entry.name).collect()
}

impl Retiring {
    pub(super) fn record_facts(&mut self, run: &Run) {
        for name in run.own_facts.get().into_iter().flatten() {
            if self.key.is_some() {
                self.claim(KIND, name);
            }
        }
    }

    /// A fact that the last run had, and that this run has tried to read in vain.
    pub(super) fn missing_fact(&self, run: &Run) -> Option<String> {
        let mut vanished = self.vanished(run).into_iter().map(|entry| entry.name);
        vanished.find(|name| was_read(name, run))
    }

    /// Forgets the facts that have vanished, unless the site still reads them.
    pub(super) fn forget_unread_facts(&mut self, run: &Run) {
        for entry in self.vanished(run) {
            if !was_read(&entry.name, run) {
                self.release(entry);
            }
        }
    }

    fn vanished(&self, run: &Run) -> Vec<Entry> {
        let own = run.own_facts.get().map_or(&[][..], Vec::as_slice);
        let mut entries = self.entries_of(KIND);
        entries.retain(|entry| {
            own.binary_search_by(|name| (**name).cmp(&entry.name))
                .is_err()
        });
        entries
    }
}

fn was_read(name: &str, run: &Run) -> bool {
    let mut watched = run
        .facts
        .as_map()
        .into_iter()
        .flat_map(|it| it.misleading());
    watched.any(|fact| fact.path == [name] && fact.was_read())
}

/// The type of a fact's entry.
const KIND: &str = "fact";
