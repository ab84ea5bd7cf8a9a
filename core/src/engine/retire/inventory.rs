//! The record, as the sites of one run see it. `save` writes it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::record::{self, DAMAGED, Fault, Record};
use super::save::Saves;
use super::scope::Scope;
use crate::engine::{Note, Run, Stage};
use crate::error::Error;
use crate::resource::retire::{Access, Declaration, Entry, MESH, collect, start_of_lines};
use crate::resource::things::Detail;
use crate::resource::{Ready, contents};
use crate::text::secret::Secrets;

/// The things of all sites, and the sites for which the run acts.
#[derive(Debug)]
pub(super) struct Inventory {
    pub(super) scope: Scope,
    pub(super) record: Record,
    /// Whether the run may change the machine, and so the record.
    pub(super) is_real: bool,
    pub(super) saves: Saves,
}

impl Inventory {
    /// Reads the record, or warns that it cannot be used.
    pub(super) fn load(scope: Scope, run: &Run, stage: &mut Stage<'_>) -> Option<Self> {
        let record = match record::path(&*stage.host) {
            Some(path) => match Record::read(&path, &*stage.host) {
                Ok(record) => Ok(record),
                Err(Fault::Damaged) => Ok(replace_damaged(&path, stage)),
                Err(Fault::Unusable(error)) => Err(error),
            },
            None if scope.key.is_none() => return None,
            None => Err(Error::invalid("this user has no state directory")),
        };
        match record {
            Ok(record) => Some(Self {
                scope,
                record,
                is_real: run.mode.changes(),
                saves: Saves::default(),
            }),
            Err(error) => {
                let error = error.doing(match scope.key {
                    Some(_) => "nothing is recorded or retired",
                    None => "the blocks that the mesh has dropped stay",
                });
                stage.observer.note(&Note::Fault(&error));
                None
            }
        }
    }

    /// The site's entries of a kind that is not a type, such as `fact`.
    pub(super) fn entries_of(&self, kind: &str) -> Vec<Entry> {
        let start = start_of_lines(kind, None);
        let slots = self.record.starting_with(&start);
        let entries = slots.filter_map(|slot| self.record.entry(slot));
        entries.filter(|entry| self.scope.has(entry)).collect()
    }

    /// Gives the site an entry of such a kind.
    pub(super) fn add(&mut self, kind: &str, name: &str) {
        let new = Entry::new(kind, name, &[]);
        let slot = self.record.find(&new.identity());
        let mut entry = slot.and_then(|slot| self.record.entry(slot)).unwrap_or(new);
        // A roster that has moved has left its blocks to its new site.
        let is_in_use = |site: &String| !site.starts_with(MESH) || self.has_blocks_of(site);
        entry.sites.retain(is_in_use);
        entry.add_site(self.scope.site());
        self.record.put(&entry);
    }

    /// Takes the run's sites from an entry, which goes with its last site.
    pub(super) fn release(&mut self, mut entry: Entry) {
        entry.sites.retain(|site| !self.scope.has_site(site));
        self.record.put(&entry);
    }

    /// Whether the record has a block of the mesh with this site.
    pub(super) fn has_blocks_of(&self, site: &str) -> bool {
        let start = start_of_lines(contents::KIND, None);
        let mut slots = self.record.starting_with(&start);
        slots.any(|slot| self.record.line(slot).contains(site))
    }

    /// Whether the record has all things of a resource, apart from the files of a copy.
    pub(super) fn has_all_of(&self, resource: &Ready, detail: Detail, private: &Secrets) -> bool {
        let mut has_all = true;
        let receive = &mut |thing: Declaration<'_>| {
            has_all &= self.record.find(&thing.identity()).is_some();
        };
        collect(resource, detail, Access::Nothing, private, receive);
        has_all
    }
}

/// Warns that the record is damaged, and returns an empty one.
pub(super) fn replace_damaged(path: &str, stage: &mut Stage<'_>) -> Record {
    let text = format!(
        "{path} is damaged, so nothing is retired, and a new record begins. The old one goes to \
         {path}{DAMAGED}"
    );
    stage.observer.note(&Note::Fault(&Error::invalid(text)));
    Record::replacing(path)
}
