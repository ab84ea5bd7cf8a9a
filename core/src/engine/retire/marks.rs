//! Keeps the entries of the things that a resource names: adds them, marks those that the resource has
//! created, and takes the digests of what it has written.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Retiring;
use super::reach::is_composed;
use crate::engine::{Note, Outcome, Stage};
use crate::resource::Ready;
use crate::resource::retire::{Claim, Entry, Finder, Listed, Lister, Origin, Table, is_for_login};
use crate::resource::things::Detail;

impl Retiring {
    /// Marks the things of a resource that are missing before the run.
    pub(super) fn observe_first(&mut self, resource: &Ready, stage: &mut Stage<'_>) {
        let key = self.reach.key.as_ref().filter(|_| self.is_real);
        let Some(site) = key.map(|key| key.site.clone()) else {
            return;
        };
        let private = stage.private();
        let finder = Finder::new(&stage.session.cache, &*stage.host);
        let receive = &mut |thing: Listed<'_>| {
            if thing.origin == Origin::Created && thing.reveals_secret {
                // The resource warns at its turn.
                self.origins.insert(thing.identity(), Origin::Created);
            } else if thing.origin == Origin::Created {
                let mut entry = Entry::new(thing.kind, thing.name, thing.part);
                entry.describe(&thing, &site);
                entry.is_own = self.reach.mark(&thing).unwrap_or(true);
                self.record.put(&entry);
                self.saves.waiting += 1;
            }
        };
        Lister::list(resource, Detail::All, Some(&finder), &private, receive);
    }

    /// Notes the origin of a thing that its resource is about to change.
    pub(super) fn expect(&mut self, thing: Listed<'_>, resource: &Ready) {
        self.has_changed_block |= thing.is_block();
        if thing.origin == Origin::Left {
            let site = self.reach.site_of(&thing, resource);
            if let Some(site) = site.filter(|_| !thing.reveals_secret) {
                let slot = self.record.find(&thing.identity());
                let old = slot.and_then(|slot| self.record.entry(slot));
                let mut entry =
                    old.unwrap_or_else(|| Entry::new(thing.kind, thing.name, thing.part));
                entry.add_site(site);
                entry.is_own = true;
                self.record.put(&entry);
                self.saves.waiting += 1;
            }
        } else if thing.origin != Origin::Found {
            // In a batch, several changes come before the first event.
            self.origins.entry(thing.identity()).or_insert(thing.origin);
        }
    }

    /// Notes that a resource names its things, and returns their slots. With the `outcome` of a real
    /// step, also brings their entries up to date.
    pub(super) fn add(
        &mut self,
        resource: &Ready,
        detail: Detail,
        outcome: Option<Outcome>,
        has_failed: bool,
        stage: &mut Stage<'_>,
    ) -> Vec<usize> {
        let is_untouched = outcome.is_none_or(|outcome| outcome == Outcome::default());
        let (slots, is_recorded) = match self.ahead.current_slots(resource) {
            Some(slots) if is_untouched => (slots.into(), true),
            _ => self.list(resource, detail, outcome, stage),
        };
        if resource.common.is_retirement {
            return Vec::new();
        }
        for slot in &slots {
            self.record.slot(*slot).is_named = true;
        }
        if self.reach.key.is_none() && outcome.is_some() && !is_composed(resource) {
            // The machine's own manifest has taken these blocks from the mesh.
            for slot in &slots {
                if let Some(entry) = self.record.entry(*slot) {
                    self.release(entry);
                }
            }
        }
        if let Some(view) = &mut self.view {
            view.add(resource, detail, is_recorded, stage);
            if self.is_real && outcome.is_none_or(|outcome| outcome.skipped) {
                view.idle.add_marks(resource, detail, &*stage.host);
            }
            if has_failed && is_for_login(resource, &stage.session.cache, &*stage.host) {
                view.failed_login.get_or_insert_with(|| resource.id());
            }
            if has_failed && resource.kind.is_path && self.reach.key.is_none() {
                let finder = Finder::new(&stage.session.cache, &*stage.host);
                for path in resource.writes(finder.cache, finder.host).files() {
                    view.failed_files.add(&finder.target(path));
                }
            }
        }
        slots
    }

    /// Finds or writes the entries of a resource. Also returns whether all its things have one.
    fn list(
        &mut self,
        resource: &Ready,
        detail: Detail,
        outcome: Option<Outcome>,
        stage: &mut Stage<'_>,
    ) -> (Vec<usize>, bool) {
        let private = stage.private();
        let finder = Finder::new(&stage.session.cache, &*stage.host);
        let (mut slots, mut is_recorded, mut has_secret_name) = (Vec::new(), true, false);
        let receive = &mut |thing: Listed<'_>| {
            let identity = thing.identity();
            let mut slot = self.record.find(&identity);
            if let Some(outcome) = outcome {
                let origin = self.origins.remove(&identity);
                let is_touched = outcome.changed || origin.is_some();
                if thing.reveals_secret {
                    has_secret_name |= origin == Some(Origin::Created)
                        || (thing.claim == Claim::Always && outcome.changed);
                } else if (is_touched || !self.is_current(&thing, resource, slot, &identity))
                    && let Some(site) = self.reach.site_of(&thing, resource).map(String::from)
                {
                    let written = self.update(&thing, slot, origin, outcome, &site, &finder);
                    slot = written.or(slot);
                }
            }
            is_recorded &= slot.is_some();
            slots.extend(slot);
        };
        Lister::list(resource, detail, None, &private, receive);
        if let Some(error) = self.unreadable.take() {
            let title = &*private.hide(&resource.id()).into_owned();
            let error = private.hide(&error.to_string()).into_owned();
            let text = &format!(
                "the content of {title} is not recorded, so it stays if it is dropped: {error}"
            );
            stage.observer.note(&Note::Warning { title, text });
        }
        if has_secret_name && self.reach.key.is_some() {
            let title = &*private.hide(&resource.id()).into_owned();
            let text = &if slots.is_empty() {
                format!("{title} has a secret in its name, so it is never retired")
            } else {
                format!(
                    "a group or another part of {title} has a secret in its name, so that part \
                     stays if it alone is dropped"
                )
            };
            stage.observer.note(&Note::Warning { title, text });
        }
        (slots, is_recorded)
    }

    /// Whether the record needs no change for a thing, unless the thing itself changes.
    pub(super) fn is_current(
        &self,
        thing: &Listed<'_>,
        resource: &Ready,
        slot: Option<usize>,
        identity: &str,
    ) -> bool {
        let site = self.reach.site_of(thing, resource);
        let Some(site) = site.filter(|_| thing.claim != Claim::Unchanged) else {
            return true;
        };
        let rest = slot.and_then(|slot| self.record.line(slot).get(identity.len()..));
        rest.is_some_and(|rest| thing.is_described_by(rest, site, self.reach.mark(thing)))
    }

    /// Writes the entry of a thing after a real step. Returns its slot, unless nothing is written.
    fn update(
        &mut self,
        thing: &Listed<'_>,
        slot: Option<usize>,
        origin: Option<Origin>,
        outcome: Outcome,
        site: &str,
        finder: &Finder<'_>,
    ) -> Option<usize> {
        let old = slot.and_then(|slot| self.record.entry(slot));
        let (is_new, table) = (old.is_none(), Table::named(thing.kind));
        let mut entry = old.unwrap_or_else(|| Entry::new(thing.kind, thing.name, thing.part));
        if thing.claim != Claim::Unchanged {
            entry.describe(thing, site);
        } else if is_new {
            return None;
        }
        // A health check can fail after the change.
        let has_succeeded = outcome.changed || !outcome.failed;
        let is_there = || matches!((table.find)(&entry, finder), Ok(Some(_)));
        let is_created = self.creates(origin.as_ref(), &entry) && (has_succeeded || is_there());
        let was_edited = matches!(&origin, Some(Origin::Edits(before)) if *before != entry.digest)
            && slot.is_some_and(|slot| !self.record.slot(slot).has_new_digest);
        // A stable thing has the content of the site, so a missing digest can be made up for.
        let is_due = entry.digest.as_deref() == Some("")
            && outcome == Outcome::default()
            && thing.claim != Claim::Unchanged;
        let is_written = is_new || is_created || is_due || (outcome.changed && !was_edited);
        if is_written {
            entry.digest = (table.digest)(&entry, finder).unwrap_or_else(|error| {
                self.unreadable = has_succeeded.then_some(error);
                Some(String::new())
            });
            // What a failed step has found is not the content of the site.
            if !has_succeeded && !is_created && entry.digest.is_some() {
                return None;
            }
        } else if was_edited {
            // The further changes of a batch must not hide the edit either.
            self.origins.extend(origin.map(|it| (entry.identity(), it)));
        }
        entry.is_own |= is_new && self.has_returned(&entry);
        entry.is_own = self.reach.mark(thing).unwrap_or(entry.is_own || is_created);
        let is_news = is_new || is_created || (is_written && entry.digest.is_some());
        self.saves.waiting += usize::from(entry.is_own && is_news);
        let slot = self.record.put(&entry);
        self.record.slot(slot).has_new_digest |= is_written;
        Some(slot)
    }

    /// Whether the thing of a new entry was own until it was retired. The record then forgets that.
    fn has_returned(&mut self, entry: &Entry) -> bool {
        let slot =
            (entry.digest.as_ref()).and_then(|_| self.record.find(&entry.to_retired().identity()));
        let Some(mut retired) = slot.and_then(|slot| self.record.entry(slot)) else {
            return false;
        };
        retired.sites.clear();
        self.record.put(&retired);
        retired.digest == entry.digest
    }

    /// Whether a change with this origin makes a thing the site's own.
    fn creates(&self, origin: Option<&Origin>, entry: &Entry) -> bool {
        match origin {
            Some(Origin::Created) => true,
            Some(Origin::Replaces(part)) => {
                let mut old = Entry::new(&entry.kind, &entry.name, &[]);
                old.part.clone_from(part);
                let slot = self.record.find(&old.identity());
                slot.and_then(|slot| self.record.entry(slot))
                    .is_some_and(|old| old.is_own)
            }
            Some(Origin::Found | Origin::Edits(_) | Origin::Left) | None => false,
        }
    }
}
