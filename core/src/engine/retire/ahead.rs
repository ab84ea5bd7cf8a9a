//! Compares the record with what the resources are going to name, before the first of them runs.

use alloc::string::String;
use alloc::sync::{Arc, Weak};
use alloc::vec::Vec;
use core::ops::Range;

use super::judge::is_link;
use super::survey::{Moment, Seen, Survey};
use super::{Retiring, View, replace_damaged};
use crate::engine::{Plan, Run, Stage, precheck};
use crate::resource::retire::{Listed, Lister, Table};
use crate::resource::things::Detail;
use crate::resource::{Common, Ready, Type};
use crate::text::secret::Secrets;

/// The result of comparing the record with the resources before the run.
#[derive(Debug, Default)]
pub(super) struct Ahead {
    /// The slots of the site's things that no resource is known to name.
    pub(super) unforeseen: Vec<usize>,
    /// The same for the things of other sites.
    pub(super) foreign: Vec<usize>,
    /// The slot and the path of each unforeseen link that no other site has.
    pub(super) links: Vec<(usize, String)>,
    /// Whether a role cannot be read before its turn.
    pub(super) has_late_roles: bool,
    /// The resources whose entries are up to date, sorted by address, each with its part of `slots`.
    /// The weak reference keeps the address from being used again.
    current: Vec<(Weak<Common>, Range<usize>)>,
    slots: Vec<usize>,
}

impl Ahead {
    /// The slots of a resource's things, if its entries were up to date before the run.
    pub(super) fn current_slots(&self, resource: &Ready) -> Option<&[usize]> {
        let address = Arc::as_ptr(&resource.common);
        let at = (self.current).binary_search_by_key(&address, |(common, _)| common.as_ptr());
        self.slots.get(self.current.get(at.ok()?)?.1.clone())
    }
}

impl Retiring {
    /// Finds the entries that no resource is known to name, and the services that are new.
    pub(super) fn look_ahead(&mut self, plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
        precheck::keep_results(plan, run, stage);
        let (private, mut new, mut has_subscribers) = (stage.private(), Vec::new(), false);
        let receive = &mut |seen: Seen<'_>| {
            let Seen::Resource {
                ready,
                detail,
                will_run,
            } = seen
            else {
                return;
            };
            let kind = ready.kind;
            has_subscribers |= kind.interaction.restarts && !ready.common.subscribe.is_empty();
            let is_recorded = self.foresee(ready, detail, &private);
            if !is_recorded && will_run && Table::named(kind.name).is_observed_first {
                new.push(ready.clone());
            }
        };
        let mut survey = Survey::new(Moment::Glance, stage, receive);
        survey.manifest(plan, run, true);
        self.ahead.has_late_roles = survey.gap.is_some();
        self.refreshes.has_subscribers = has_subscribers || self.ahead.has_late_roles;

        if self.find_unforeseen().is_none() {
            self.record = replace_damaged(&self.record.path, stage);
            self.ahead = Ahead {
                has_late_roles: true,
                ..Ahead::default()
            };
        }
        // The run reads a role again if the check has not kept it.
        let current = &mut self.ahead.current;
        current.retain(|(common, _)| common.strong_count() > 0);
        current.sort_unstable_by_key(|(common, _)| common.as_ptr());
        if self.is_whole && !self.ahead.unforeseen.is_empty() {
            self.view.insert(View::default()).site.is_after_run = true;
            // Without the key, an old block stays until its successor is written.
            if !self.ahead.has_late_roles && self.reach.key.is_some() {
                self.early = self.survey_early(plan, run, stage);
            }
        }
        for resource in &new {
            self.observe_first(resource, stage);
        }
    }

    /// Notes that a resource is going to name its things. Returns whether the record has them all.
    fn foresee(&mut self, resource: &Ready, detail: Detail, private: &Secrets) -> bool {
        let (start, mut is_recorded) = (self.ahead.slots.len(), true);
        let mut is_current =
            detail == Detail::All || !Table::named(resource.kind.name).names_by_templates;
        let receive = &mut |thing: Listed<'_>| {
            let identity = thing.identity();
            let slot = self.record.find(&identity);
            is_current = is_current && self.is_current(&thing, resource, slot, &identity);
            match slot {
                Some(slot) => self.record.slot(slot).is_foreseen = true,
                None => is_recorded = false,
            }
            self.ahead.slots.extend(slot);
        };
        Lister::list(resource, detail, None, private, receive);
        if is_current && is_recorded {
            let slots = start..self.ahead.slots.len();
            (self.ahead.current).push((Arc::downgrade(&resource.common), slots));
        }
        is_recorded
    }

    /// Lists the things that no resource is known to name, and gives those of the site the marks of
    /// `keep` and `adopt`. `None` if the record turns out to be damaged.
    fn find_unforeseen(&mut self) -> Option<()> {
        for slot in 0..self.record.len() {
            if self.record.slot(slot).is_foreseen {
                continue;
            }
            let mut entry = self.record.entry(slot)?;
            // Skip the entries for facts and refreshes, which are never retired.
            if Type::from_name(&entry.kind).is_none() {
                continue;
            }
            if !self.reach.has(&entry) {
                self.ahead.foreign.push(slot);
                continue;
            }
            self.ahead.unforeseen.push(slot);
            if let Some(mark) = self.reach.mark_of_entry(&entry) {
                entry.is_own = mark;
                self.record.put(&entry);
            }
            if is_link(&entry) && entry.sites.len() == 1 {
                self.ahead.links.push((slot, entry.name));
            }
        }
        Some(())
    }

    /// All that the resources name and cover, if that is known before the run.
    fn survey_early(&mut self, plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> Option<View> {
        let (private, mut view) = (stage.private(), View::default());
        let receive = &mut |seen: Seen<'_>| match seen {
            Seen::Resource { ready, detail, .. } => {
                let is_recorded = self.ahead.current_slots(ready).is_some()
                    || self.is_recorded(ready, detail, &private);
                view.add(ready, detail, is_recorded, stage);
            }
            Seen::Path(path) => view.add_unknown(path),
        };
        let mut survey = Survey::new(Moment::Early, stage, receive);
        survey.manifest(plan, run, true);
        survey.gap.is_none().then_some(view)
    }

    /// Whether the record has all things of a resource.
    pub(super) fn is_recorded(&self, resource: &Ready, detail: Detail, private: &Secrets) -> bool {
        let mut has_all = true;
        let receive = &mut |it: Listed<'_>| has_all &= self.record.find(&it.identity()).is_some();
        Lister::list(resource, detail, None, private, receive);
        has_all
    }
}
