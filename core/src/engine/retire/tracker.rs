//! Keeps the entries of the things that the resources declare: adds them, notes which of them the
//! site has created, and takes the digests of their content.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::inventory::Inventory;
use super::prescan::Prescan;
use super::record::Record;
use crate::engine::{Note, Outcome, Stage};
use crate::error::Error;
use crate::resource::retire::{
    Access, Content, Declaration, Entry, Finder, Origin, Ownership, Rank, Table, collect,
};
use crate::resource::system::numbered;
use crate::resource::things::Detail;
use crate::resource::{Deltas, Ready};
use crate::text::path;

/// What the changes that are not yet reported do to their things.
#[derive(Debug, Default)]
pub(super) struct Tracker {
    /// By the identity of the thing.
    origins: BTreeMap<String, Origin>,
    /// The same for the current copy, by path.
    copied: BTreeMap<String, Origin>,
    /// Why a digest of the current resource could not be taken.
    unreadable: Option<Error>,
    /// Whether the run has changed a block.
    pub(super) has_changed_block: bool,
}

/// The entries of one resource.
pub(super) struct Entries {
    pub(super) slots: Vec<usize>,
    /// Whether each of its things has one.
    pub(super) are_complete: bool,
}

/// What a real step has done to one thing.
struct Step {
    outcome: Outcome,
    /// `None` unless the step has meant to change the thing.
    origin: Option<Origin>,
    rank: Rank,
    /// The site that records the thing.
    site: String,
}

impl Tracker {
    /// Notes the origin of a thing that its resource is about to change.
    pub(super) fn expect(&mut self, thing: Declaration<'_>, resource: &Ready, to: &mut Inventory) {
        self.has_changed_block |= thing.is_block();
        if thing.origin == Origin::Leftover {
            if let Some(site) = to.scope.site_of(&thing, resource) {
                let slot = to.record.find(&thing.identity());
                let old = slot.and_then(|slot| to.record.entry(slot));
                let mut entry = old.unwrap_or_else(|| new_entry(&thing));
                entry.add_site(site);
                entry.is_own = true;
                to.record.put(&entry);
                to.saves.waiting += 1;
            }
        } else if thing.origin != Origin::Existing {
            // In a batch, several changes come before the first event.
            self.origins.entry(thing.identity()).or_insert(thing.origin);
        }
    }

    /// Notes the origins of the paths that a copy is about to change.
    pub(super) fn expect_copy(&mut self, deltas: &Deltas) {
        for delta in (deltas.0.iter()).filter(|delta| path::is_absolute(&delta.what)) {
            let origin = || match delta.action {
                "create" => Origin::Created,
                _ => Origin::Overwritten,
            };
            self.copied.insert(delta.what.clone(), origin());
            // The source may have a disabled script under its other name.
            if let Some(script) = numbered::enabled_path(&delta.what) {
                self.copied.entry(script).or_insert(Origin::Overwritten);
            }
        }
    }

    /// Finds the entries of a resource. With the `outcome` of a real step, also brings them up to
    /// date.
    pub(super) fn track(
        &mut self,
        resource: &Ready,
        detail: Detail,
        outcome: Option<Outcome>,
        prescan: &Prescan,
        inventory: &mut Inventory,
        stage: &mut Stage<'_>,
    ) -> Entries {
        let is_untouched = outcome.is_none_or(|outcome| outcome == Outcome::default());
        let mut entries = Entries {
            slots: Vec::new(),
            are_complete: true,
        };
        if let Some(slots) = prescan.slots_if_current(resource).filter(|_| is_untouched) {
            entries.slots = slots.into();
            return entries;
        }
        let private = stage.private();
        let finder = Finder::new(&stage.session.cache, &*stage.host);
        let receive = &mut |thing: Declaration<'_>| {
            let identity = thing.identity();
            let mut slot = inventory.record.find(&identity);
            if thing.is_copied && slot.is_none() && prescan.is_generated(thing.name, resource) {
                return;
            }
            let line = slot.map(|slot| (slot, &*identity));
            if let Some(outcome) = outcome
                && let Some(step) = self.step(&thing, &identity, outcome, resource, slot, inventory)
                && (step.is_change() || !is_current(&thing, resource, step.rank, line, inventory))
            {
                slot = self.update(&thing, slot, step, inventory, &finder).or(slot);
            }
            entries.are_complete &= slot.is_some();
            entries.slots.extend(slot);
        };
        collect(
            resource,
            detail,
            Access::Listing(finder.host),
            &private,
            receive,
        );
        self.copied.clear();
        if let Some(error) = self.unreadable.take() {
            let title = &*private.hide(&resource.id()).into_owned();
            let error = private.hide(&error.to_string()).into_owned();
            let text = &format!(
                "the content of {title} is not recorded, so it stays if it is dropped: {error}"
            );
            stage.observer.note(&Note::Warning { title, text });
        }
        entries
    }

    /// What the step of a resource has done to one of its things. `None` if no site records that.
    fn step(
        &mut self,
        thing: &Declaration<'_>,
        identity: &str,
        mut outcome: Outcome,
        resource: &Ready,
        slot: Option<usize>,
        inventory: &mut Inventory,
    ) -> Option<Step> {
        let origin = if thing.is_copied {
            self.copied.remove(thing.name)
        } else {
            self.origins.remove(identity)
        };
        outcome.changed &= !thing.is_copied || origin.is_some();
        let is_named = slot.is_some_and(|slot| inventory.record.slot(slot).is_named);
        Some(Step {
            outcome,
            origin,
            rank: thing.rank(is_named),
            site: inventory.scope.site_of(thing, resource)?.into(),
        })
    }

    /// Writes the entry of a thing after a real step. Returns its slot, unless nothing is written.
    fn update(
        &mut self,
        thing: &Declaration<'_>,
        slot: Option<usize>,
        step: Step,
        inventory: &mut Inventory,
        finder: &Finder<'_>,
    ) -> Option<usize> {
        let record = &mut inventory.record;
        let old = slot.and_then(|slot| record.entry(slot));
        let (is_new, table) = (old.is_none(), Table::named(thing.kind));
        let mut entry = old.unwrap_or_else(|| new_entry(thing));
        if thing.ownership != Ownership::Unchanged {
            entry.describe(thing, &step.site, step.rank);
        } else if is_new {
            return None;
        }
        let is_there = || matches!((table.find)(&entry, finder), Ok(Some(_)));
        let is_created = step.creates(&entry, record) && (step.has_succeeded() || is_there());
        let was_edited = matches!(&step.origin, Some(Origin::Edits(before)) if *before != entry.digest)
            && slot.is_some_and(|slot| !record.slot(slot).has_new_digest);
        let is_written = is_new || is_created || (step.outcome.changed && !was_edited);
        let old_digest = entry.digest.clone();
        if is_written {
            entry.digest = self.digest(&entry, &step, finder);
            // What a failed step has found is not the content of the site.
            if !step.has_succeeded() && !is_created && entry.digest.is_some() {
                return None;
            }
        } else if was_edited {
            // The further changes of a batch must not hide the edit either.
            let origin = step.origin.map(|origin| (entry.identity(), origin));
            self.origins.extend(origin);
        } else {
            self.verify_digest(thing, &mut entry, &step, finder);
        }
        entry.is_own |= is_new && has_returned(&entry, record);
        entry.is_own |= step.outcome.changed && takes_over_path(&entry, record);
        entry.is_own = (inventory.scope.ownership(thing)).is_own(entry.is_own || is_created);
        let is_news = is_new || is_created || entry.digest != old_digest;
        inventory.saves.waiting += usize::from(entry.is_own && is_news);
        let slot = record.put(&entry);
        record.slot(slot).has_new_digest |= is_written || entry.digest != old_digest;
        Some(slot)
    }

    /// Corrects the digest of a thing that the step has not written, or not for certain.
    fn verify_digest(
        &mut self,
        thing: &Declaration<'_>,
        entry: &mut Entry,
        step: &Step,
        finder: &Finder<'_>,
    ) {
        let unknown = Some(String::new());
        let is_verified = entry.is_own && thing.content != Content::Unverified;
        if step.origin == Some(Origin::Overwritten) {
            // The copy has failed, perhaps after it has written this file.
            if self.digest(entry, step, finder) != entry.digest {
                entry.digest = unknown;
            }
        } else if step.outcome == Outcome::default()
            && thing.ownership != Ownership::Unchanged
            && (is_verified || entry.digest == unknown)
        {
            // A stable thing has the content of the site, however that has come there.
            let now = self.digest(entry, step, finder);
            if now != unknown {
                entry.digest = now;
            }
        }
    }

    /// The digest of a thing as it is now. It is empty if it cannot be taken.
    fn digest(&mut self, entry: &Entry, step: &Step, finder: &Finder<'_>) -> Option<String> {
        (Table::named(&entry.kind).digest)(entry, finder).unwrap_or_else(|error| {
            self.unreadable = step.has_succeeded().then_some(error);
            Some(String::new())
        })
    }
}

impl Step {
    fn is_change(&self) -> bool {
        self.outcome.changed || self.origin.is_some()
    }

    /// A health check can fail after the change.
    fn has_succeeded(&self) -> bool {
        self.outcome.changed || !self.outcome.failed
    }

    /// Whether the step makes a thing the site's own.
    fn creates(&self, entry: &Entry, record: &Record) -> bool {
        match &self.origin {
            Some(Origin::Created) => true,
            Some(Origin::Replaces(part)) => {
                let mut old = Entry::new(&entry.kind, &entry.name, &[]);
                old.part.clone_from(part);
                let slot = record.find(&old.identity());
                slot.and_then(|slot| record.entry(slot))
                    .is_some_and(|old| old.is_own)
            }
            Some(Origin::Existing | Origin::Overwritten | Origin::Edits(_) | Origin::Leftover)
            | None => false,
        }
    }
}

/// Records the things of a resource as own that are missing before the run.
pub(super) fn observe_first(resource: &Ready, inventory: &mut Inventory, stage: &mut Stage<'_>) {
    let Some(key) = inventory.scope.key.as_ref().filter(|_| inventory.is_real) else {
        return;
    };
    let private = stage.private();
    let finder = Finder::new(&stage.session.cache, &*stage.host);
    let receive = &mut |thing: Declaration<'_>| {
        if thing.origin == Origin::Created {
            let mut entry = new_entry(&thing);
            entry.describe(&thing, &key.site, Rank::First);
            entry.is_own = inventory.scope.ownership(&thing).is_own(true);
            inventory.record.put(&entry);
            inventory.saves.waiting += 1;
        }
    };
    collect(
        resource,
        Detail::All,
        Access::Origins(&finder),
        &private,
        receive,
    );
}

/// Whether the record needs no change for a thing, unless the thing itself changes. `line` has the
/// slot and the identity of its entry.
pub(super) fn is_current(
    thing: &Declaration<'_>,
    resource: &Ready,
    rank: Rank,
    line: Option<(usize, &str)>,
    inventory: &Inventory,
) -> bool {
    let Inventory { scope, record, .. } = inventory;
    let site = scope.site_of(thing, resource);
    let Some(site) = site.filter(|_| thing.ownership != Ownership::Unchanged) else {
        return true;
    };
    let rest = line.and_then(|(slot, identity)| record.line(slot).get(identity.len()..));
    rest.is_some_and(|rest| thing.is_described_by(rest, site, scope.ownership(thing), rank))
}

fn new_entry(thing: &Declaration<'_>) -> Entry {
    Entry::new(thing.kind, thing.name, thing.part)
}

/// Whether a file has just replaced an own link, or a link an own file, and one of them is copied.
/// The old thing is not retired first while an earlier overlay still has it.
fn takes_over_path(entry: &Entry, record: &mut Record) -> bool {
    let slot = entry
        .of_other_kind()
        .and_then(|other| record.find(&other.identity()));
    let old = slot.and_then(|slot| record.entry(slot));
    let Some(old) = old.filter(|old| old.is_own && (old.is_copied() || entry.is_copied())) else {
        return false;
    };
    record.put(&Entry {
        is_own: false,
        digest: Some(String::new()),
        ..old
    });
    true
}

/// Whether the thing of a new entry was own until it was retired. The record then forgets that.
fn has_returned(entry: &Entry, record: &mut Record) -> bool {
    let slot = (entry.digest.as_ref()).and_then(|_| record.find(&entry.to_retired().identity()));
    let Some(mut retired) = slot.and_then(|slot| record.entry(slot)) else {
        return false;
    };
    retired.sites.clear();
    record.put(&retired);
    retired.digest == entry.digest
}
