//! Compares the record with what the resources declare, before the first of them runs.
//!
//! An entry that no resource declares is an *orphan*. Only an orphan can be dropped, and `judge`
//! decides whether it is.

use alloc::string::String;
use alloc::sync::{Arc, Weak};
use alloc::vec::Vec;
use core::ops::Range;

use super::inventory::{Inventory, replace_damaged};
use super::judge::is_link;
use super::subscribers::Subscriptions;
use super::survey::{Moment, Seen, Survey};
use super::tracker::is_current;
use crate::engine::{Plan, Run, Stage, precheck};
use crate::host::Host;
use crate::resource::retire::{Access, Declaration, Table, collect, recorded_source};
use crate::resource::things::Detail;
use crate::resource::{Common, Ready, Type};
use crate::text::secret::Secrets;
use crate::value::NameSet;

/// The result of comparing the record with the resources before the run.
#[derive(Debug, Default)]
pub(super) struct Prescan {
    /// The slots of the site's orphans.
    pub(super) orphans: Vec<usize>,
    /// The slots of the undeclared things of other sites.
    pub(super) foreign: Vec<usize>,
    /// The slot and the path of each orphan that is a link, and that no other site has.
    pub(super) links: Vec<(usize, String)>,
    /// Whether a role cannot be read before its turn.
    pub(super) has_late_roles: bool,
    pub(super) subscriptions: Subscriptions,
    /// The resources whose entries are up to date, sorted by address, each with its part of `slots`.
    /// The weak reference keeps the address from being used again.
    current: Vec<(Weak<Common>, Range<usize>)>,
    slots: Vec<usize>,
    /// The sources of copies that have any file.
    sources: NameSet,
    /// The paths of those files that have no entry yet.
    new_paths: NameSet,
}

impl Prescan {
    /// Compares the record with the resources. Also returns the services that have no entry yet.
    pub(super) fn run(
        inventory: &mut Inventory,
        plan: &Plan,
        run: &Run,
        stage: &mut Stage<'_>,
    ) -> (Self, Vec<Ready>) {
        let (mut prescan, mut new) = (Self::default(), Vec::new());
        if inventory.scope.key.is_none() && inventory.record.len() == 0 {
            // A mesh has nothing to compare in its first run.
            prescan.subscriptions = Subscriptions::Any;
            return (prescan, new);
        }
        precheck::keep_results(plan, run, stage);
        let private = stage.private();
        let receive = &mut |seen: Seen<'_>| {
            let Seen::Resource {
                ready,
                detail,
                will_run,
            } = seen
            else {
                return;
            };
            prescan.subscriptions = prescan.subscriptions.max(Subscriptions::of(&ready.common));
            let is_recorded = prescan.add(ready, detail, inventory, &private, &*stage.host);
            if !is_recorded && will_run && Table::named(ready.kind.name).is_observed_first {
                new.push(ready.clone());
            }
        };
        let mut survey = Survey::new(Moment::Glance, stage, receive);
        survey.manifest(plan, run, true);
        prescan.has_late_roles = survey.gap.is_some();
        if prescan.find_orphans(inventory).is_none() {
            inventory.record = replace_damaged(&inventory.record.path, stage);
            prescan = Self {
                has_late_roles: true,
                ..Self::default()
            };
        }
        if prescan.has_late_roles {
            prescan.subscriptions = Subscriptions::Any;
        }
        // The run reads a role again if the check has not kept it.
        let current = &mut prescan.current;
        current.retain(|(common, _)| common.strong_count() > 0);
        current.sort_unstable_by_key(|(common, _)| common.as_ptr());
        (prescan, new)
    }

    /// The slots of a resource's things, if its entries were up to date before the run.
    pub(super) fn slots_if_current(&self, resource: &Ready) -> Option<&[usize]> {
        let address = Arc::as_ptr(&resource.common);
        let at = (self.current).binary_search_by_key(&address, |(common, _)| common.as_ptr());
        self.slots.get(self.current.get(at.ok()?)?.1.clone())
    }

    /// Whether the source of a copy has gained the unrecorded file `path` during the run. Such a
    /// file gets no entry, or each run would retire it before it is made again.
    pub(super) fn is_generated(&self, path: &str, copy: &Ready) -> bool {
        recorded_source(copy).is_some_and(|source| self.sources.contains(source))
            && !self.new_paths.contains(path)
    }

    /// Notes that a resource declares its things. Returns whether the record has them all.
    fn add(
        &mut self,
        resource: &Ready,
        detail: Detail,
        inventory: &mut Inventory,
        private: &Secrets,
        host: &dyn Host,
    ) -> bool {
        let (start, mut has_any, mut is_recorded) = (self.slots.len(), false, true);
        let needs_evaluation =
            (Table::named(resource.kind.name).needs_evaluation)(&resource.common);
        let mut are_current = detail == Detail::All || !needs_evaluation;
        let receive = &mut |thing: Declaration<'_>| {
            has_any = true;
            let identity = thing.identity();
            let slot = inventory.record.find(&identity);
            let is_declared = slot.is_some_and(|slot| {
                core::mem::replace(&mut inventory.record.slot(slot).is_declared, true)
            });
            let (rank, line) = (thing.rank(is_declared), slot.map(|slot| (slot, &*identity)));
            are_current = are_current && is_current(&thing, resource, rank, line, inventory);
            is_recorded &= slot.is_some();
            self.slots.extend(slot);
            if thing.is_copied && slot.is_none() {
                self.new_paths.add(thing.name);
            }
        };
        collect(resource, detail, Access::Listing(host), private, receive);
        let source = recorded_source(resource);
        if let Some(source) = source.filter(|_| has_any) {
            self.sources.add(source);
        }
        // The run may yet fill an empty source.
        if are_current && is_recorded && (has_any || source.is_none()) {
            let slots = start..self.slots.len();
            self.current.push((Arc::downgrade(&resource.common), slots));
        }
        is_recorded
    }

    /// Lists the things that no resource declares, and applies `keep` and `adopt` to those of the
    /// site. `None` if the record turns out to be damaged.
    fn find_orphans(&mut self, inventory: &mut Inventory) -> Option<()> {
        let Inventory { scope, record, .. } = inventory;
        for slot in 0..record.len() {
            if record.slot(slot).is_declared {
                continue;
            }
            let mut entry = record.entry(slot)?;
            // Skip the entries for facts and the like, which are never retired.
            if Type::from_name(&entry.kind).is_none() {
                continue;
            }
            if !scope.has(&entry) {
                self.foreign.push(slot);
                continue;
            }
            self.orphans.push(slot);
            if scope.is_own(&entry) != entry.is_own {
                entry.is_own = !entry.is_own;
                record.put(&entry);
            }
            if is_link(&entry) && entry.sites.len() == 1 {
                self.links.push((slot, entry.name));
            }
        }
        Some(())
    }
}
