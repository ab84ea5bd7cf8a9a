//! Holds retirements while the site reads a fact or a variable of `Environ` that has vanished.
//!
//! If the file or script behind a fact fails, the data that the fact selects is missing too, and
//! its things look dropped. So the record has the top-level names of the machine's own facts. The
//! caller lists those that have vanished as [`Misleading`](crate::value::Misleading), which notices
//! their reads.
//!
//! A missing fact holds all retirements. A missing variable is usual, since sudo, cron and the agent
//! have different environments. So it holds only the things that no run has named without it. The
//! record has the variables that the site has read, and the caller lists the present ones too.

use alloc::string::String;
use alloc::vec::Vec;

use super::inventory::Inventory;
use super::record;
use crate::engine::{Run, Session};
use crate::host::Files;
use crate::need;
use crate::resource::retire::{Entry, start_of_lines};
use crate::roster::is_of_mesh;
use crate::span::Source;
use crate::value::{Map, NameSet};

/// The facts and variables of a run.
#[derive(Debug)]
pub(super) struct Inputs {
    /// The facts that the last run had, and this one lacks.
    vanished: Vec<Entry>,
    /// The run's `Environ`, which knows the variables that were read.
    environ: Map,
}

/// Whether a top manifest may have the key `retire`, or is that of a mesh. Only then does a run need
/// [`recorded_facts`] and [`recorded_variables`].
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

/// The variables that any site has read while they had a value.
#[must_use]
pub fn recorded_variables(files: &dyn Files) -> Vec<String> {
    let entries = record::peek(&start_of_lines(VARIABLE, None), files);
    entries.into_iter().map(|entry| entry.name).collect()
}

impl Session {
    /// Sets the top-level names of the facts that ccm has not gathered itself, and that have a value.
    #[doc(hidden)]
    pub fn set_own_facts(&mut self, names: NameSet) {
        self.own_facts.set(names);
    }
}

impl Inputs {
    /// Finds the recorded facts that have vanished.
    pub(super) fn begin(inventory: &Inventory, run: &Run, session: &Session) -> Self {
        let mut vanished = Vec::new();
        if let Some(own) = session.own_facts.get() {
            vanished = inventory.entries_of(KIND);
            vanished.retain(|entry| !own.contains(&entry.name));
        }
        Self {
            vanished,
            environ: run.environ.clone(),
        }
    }

    /// Records the facts and variables of this run. A mesh without blocks needs no record.
    pub(super) fn record(&self, inventory: &mut Inventory, session: &Session) {
        if let Some(own) = session.own_facts.get()
            && (inventory.scope.key.is_some() || inventory.has_blocks_of(inventory.scope.site()))
        {
            own.iter().for_each(|name| inventory.add(KIND, name));
            for name in self.variables_read(true) {
                inventory.add(VARIABLE, &name);
            }
        }
    }

    /// The watched variables that the run has read so far, and that are set or not.
    fn variables_read(&self, is_set: bool) -> Vec<String> {
        let read = self.environ.misleading().iter().filter(|it| it.was_read());
        let names = read.map(|variable| variable.path.concat());
        names
            .filter(|name| self.environ.get(name).is_some() == is_set)
            .collect()
    }

    /// The variables that the site has had before, and that this run has tried to read in vain.
    pub(super) fn missing_variables(&self, inventory: &Inventory) -> Vec<String> {
        let mut names = self.variables_read(false);
        let had = inventory.entries_of(VARIABLE);
        names.retain(|name| had.iter().any(|entry| entry.name == *name));
        names
    }

    /// Notes that the things of this run do not depend on the missing variables.
    pub(super) fn record_missing_variables(&self, inventory: &mut Inventory) {
        for name in self.missing_variables(inventory) {
            for slot in 0..inventory.record.len() {
                let known = inventory.record.slot(slot);
                if (known.is_named || known.is_declared)
                    && let Some(mut entry) = inventory.record.entry(slot)
                    && !entry.without.contains(&name)
                {
                    entry.without.push(name.clone());
                    inventory.record.put(&entry);
                }
            }
        }
    }

    /// A fact that the last run had, and that this run has tried to read in vain.
    pub(super) fn missing_fact(&self, run: &Run) -> Option<String> {
        let mut names = self.vanished.iter().map(|entry| &entry.name);
        names.find(|name| was_read(name, run)).cloned()
    }

    /// Forgets the facts that have vanished, unless the site still reads them.
    pub(super) fn forget_unread_facts(&mut self, run: &Run, inventory: &mut Inventory) {
        for entry in core::mem::take(&mut self.vanished) {
            if !was_read(&entry.name, run) {
                inventory.release(entry);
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
/// The type of a variable's entry.
const VARIABLE: &str = "variable";
