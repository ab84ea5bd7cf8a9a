//! Holds all retirements while the site reads a fact that has vanished.
//!
//! If the file or script behind a fact fails, the data that the fact selects is missing too, and
//! its things look dropped. So the record has the top-level names of the machine's own facts. The
//! caller lists those that have vanished as [`Misleading`](crate::value::Misleading), which notices
//! their reads.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Retiring, record};
use crate::engine::{Run, Session};
use crate::host::Files;
use crate::need;
use crate::resource::retire::start_of_lines;
use crate::roster::is_of_mesh;
use crate::span::Source;
use crate::value::NameSet;

/// Whether a top manifest may have the key `retire`, or is that of a mesh. Only then does a run need
/// [`Session::set_own_facts`] and [`recorded_facts`].
#[must_use]
pub fn may_retire(manifest: &Source) -> bool {
    need!("retire", false);
    is_of_mesh(manifest) || manifest.text().contains("retire")
}

/// The own facts that the machine had in the last run of any site.
#[must_use]
pub fn recorded_facts(files: &dyn Files) -> Vec<String> {
    let entries = record::peek(&start_of_lines(KIND, None), files);
    entries.into_iter().map(|entry| entry.name).collect()
}

impl Session {
    /// Sets the top-level names of the facts that ccm has not gathered itself, and that have a value.
    #[doc(hidden)]
    pub fn set_own_facts(&mut self, names: NameSet) {
        self.own_facts.set(names);
    }
}

impl Retiring {
    /// Notes which of the recorded facts have vanished.
    pub(super) fn find_vanished_facts(&mut self, session: &Session) {
        if let Some(own) = session.own_facts.get() {
            self.vanished = self.entries_of(KIND);
            self.vanished.retain(|entry| !own.contains(&entry.name));
        }
    }

    /// Records the facts of this run. A mesh without blocks needs no record.
    pub(super) fn record_facts(&mut self, session: &Session) {
        if let Some(own) = session.own_facts.get()
            && (self.reach.key.is_some() || self.has_blocks_of(self.reach.site()))
        {
            own.iter().for_each(|name| self.claim(KIND, name));
        }
    }

    /// A fact that the last run had, and that this run has tried to read in vain.
    pub(super) fn missing_fact(&self, run: &Run) -> Option<String> {
        let mut names = self.vanished.iter().map(|entry| &entry.name);
        names.find(|name| was_read(name, run)).cloned()
    }

    /// Forgets the facts that have vanished, unless the site still reads them.
    pub(super) fn forget_unread_facts(&mut self, run: &Run) {
        for entry in core::mem::take(&mut self.vanished) {
            if !was_read(&entry.name, run) {
                self.release(entry);
            }
        }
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
