//! Refreshes the services that subscribed to a retired thing by its name.
//!
//! The subscription has left the site with the thing, so each entry lists its subscribers. A refresh
//! that is due has a line in the record too, and so survives a failure or a power cut. A wildcard
//! follows a retirement like any other change.
//!
//! An ssh server that has left the site too must still forget a revoked key. So it has a *subscriber*
//! entry, from which the end of the run makes a resource that only refreshes it.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::{Phase, Retiring};
use crate::engine::{Session, wildcard};
use crate::host::Host;
use crate::resource::retire::{Entry, start_of_lines};
use crate::resource::{Planned, Ready, TYPES, contents};
use crate::value::{NameMap, NameSet};

#[derive(Debug, Default)]
pub(super) struct Refreshes {
    /// Whether any service of the run may have subscriptions.
    pub(super) has_subscribers: bool,
    /// The entries of the subscribers that the site has dropped. Known after the last resource.
    pub(super) dropped: Vec<Entry>,
    /// The services to refresh, each with the retirements of this run that it follows.
    due: BTreeMap<String, Vec<String>>,
    /// Those of them that have had their turn before the retirement.
    late: NameSet,
    /// The services that the run has met.
    services: NameSet,
    /// The slots of the things so far, in the order of their resources.
    slots: Vec<usize>,
    /// For each alias, label and role, its ranges in `slots`. See [`Session::journal_names`].
    labels: NameMap<Vec<Range<usize>>>,
    /// For each running role, the length of `slots` at its start.
    roles: Vec<usize>,
    /// The subscribers of this run, by slot.
    subscribers: BTreeMap<usize, BTreeSet<String>>,
}

impl Refreshes {
    pub(super) fn new() -> Self {
        Self {
            has_subscribers: true,
            ..Self::default()
        }
    }

    pub(super) fn enter_role(&mut self) {
        self.roles.push(self.slots.len());
    }

    /// Notes that `services` must follow the retirement `cause`.
    pub(super) fn add(&mut self, services: &[String], cause: &str, phase: Phase) {
        for service in services {
            self.due
                .entry(service.clone())
                .or_default()
                .push(cause.into());
            if phase == Phase::Last {
                self.late.add(service);
            }
        }
    }
}

/// The retirements that a resource must follow. The list is empty if an earlier run has made them.
pub(in crate::engine) fn causes<'a>(
    resource: &Ready,
    session: &'a Session,
) -> Option<&'a [String]> {
    let due = &session.retiring.get()?.refreshes.due;
    let is_service = resource.kind.interaction.restarts && !resource.common.is_retirement;
    due.get(&*resource.common.name)
        .filter(|_| is_service)
        .map(Vec::as_slice)
}

/// Notes that a resource has done any refresh that was due.
pub(in crate::engine) fn end_refresh(resource: &Ready, session: &mut Session) {
    if causes(resource, session).is_some()
        && !session.is_in_dry_child()
        && let Some(state) = session.retiring.get_mut()
    {
        state.refreshes.due.remove(&*resource.common.name);
    }
}

/// Whether a retirement after the last resource may give this one a second turn.
pub(in crate::engine) fn may_be_late(resource: &Ready, session: &Session) -> bool {
    let state = session.retiring.get();
    resource.kind.interaction.restarts && state.is_some_and(|state| state.view.is_some())
}

pub(in crate::engine) fn has_late_refresh(session: &Session) -> bool {
    (session.retiring.get()).is_some_and(|state| !state.refreshes.late.is_empty())
}

/// Whether a resource needs a second turn for a retirement.
pub(in crate::engine) fn is_late(resource: &Ready, session: &Session) -> bool {
    let is_late = |late: &NameSet| late.contains(&resource.common.name);
    causes(resource, session).is_some()
        && (session.retiring.get()).is_some_and(|state| is_late(&state.refreshes.late))
}

impl Retiring {
    /// Takes the refreshes that earlier runs have left.
    pub(super) fn begin_refreshes(&mut self) {
        for entry in self.entries_of(KIND) {
            self.refreshes.due.insert(entry.name, Vec::new());
        }
    }

    /// Stores the refreshes that a coming retirement will need.
    pub(super) fn expect_refreshes(&mut self, services: &[String]) {
        for service in services {
            self.claim(KIND, service);
            self.saves.waiting += 1;
        }
    }

    /// Adds each service whose wildcards have left the site to the subscribers of the unnamed things
    /// that these match.
    pub(super) fn resolve_wildcards(&mut self) {
        let entries = self.open_slots().filter_map(|slot| self.record.entry(slot));
        let services = entries.filter(|entry| entry.is_subscriber() && entry.part.len() > 1);
        for service in Vec::from_iter(services) {
            let name = name_of(&service);
            for slot in Vec::from_iter(self.open_slots()) {
                let entry = self.record.entry(slot);
                if let Some(mut entry) = entry.filter(|entry| is_followed(entry, &service))
                    && let Err(at) = entry.subscribers.binary_search(&name)
                {
                    entry.subscribers.insert(at, name.clone());
                    self.record.put(&entry);
                }
            }
        }
    }

    /// The resources that refresh the dropped ssh servers, where that is due.
    pub(super) fn refresh_dropped(&mut self, host: &dyn Host) -> Vec<Planned> {
        let (mut resources, mut seen) = (Vec::new(), NameSet::default());
        for entry in &self.refreshes.dropped {
            let name = name_of(entry);
            if self.refreshes.due.contains_key(&name) && seen.insert(name.as_str().into()) {
                resources.extend(entry.retirement(&[("name", name.into())], host).ok());
            }
        }
        resources
    }

    /// Notes the names by which a service can mean the things in `slots`, and what `resource`
    /// subscribes to if it is a service itself.
    pub(super) fn note_subscriptions(
        &mut self,
        resource: &Planned,
        slots: &[usize],
        session: &Session,
    ) {
        let (Planned { kind, common, .. }, own) = (resource, &mut self.refreshes);
        let is_role = kind.name == "apply";
        let start = is_role.then(|| own.roles.pop()).flatten();
        let start = start.unwrap_or(own.slots.len());
        if kind.interaction.restarts {
            own.services.add(&common.name);
        }
        if !own.has_subscribers {
            return;
        }
        own.slots.extend(slots);
        // Most resources have the name of their things, by which the record finds these.
        let is_labelled = |slot: &usize| self.record.line(*slot).contains(",\"resource\":");
        let is_plain = !is_role && common.alias.is_none() && !slots.iter().any(is_labelled);
        if !is_plain && start < own.slots.len() {
            for name in session.journal_names(kind.name, common) {
                own.labels.or_default(&name).push(start..own.slots.len());
            }
        }
        if !kind.interaction.restarts || session.private.found_in(&common.name).next().is_some() {
            return;
        }
        for to in &common.subscribe {
            let label = session.journal_name(to.as_str(), session.depth_of(to.as_str()));
            let labels = wildcard::matching_keys(&own.labels, &label);
            let ranges = labels.filter_map(|label| own.labels.get(label)).flatten();
            let slots = ranges.filter_map(|range| own.slots.get(range.clone()));
            let mut slots: Vec<usize> = slots.flatten().copied().collect();
            // A subscription to a file also follows the lines and links of that path.
            for other in TYPES {
                let is_edit = to.kind() == contents::KIND && other.interaction.passes_for_file;
                if other.name == to.kind() || is_edit {
                    let start = start_of_lines(other.name, Some(to.name()));
                    slots.extend(self.record.starting_with(&start));
                }
            }
            for slot in slots {
                let subscribers = own.subscribers.entry(slot).or_default();
                subscribers.insert(String::from(&*common.name));
            }
        }
    }

    /// Stores the subscribers, and the refreshes that are still due. Only a run that `has_seen_all`
    /// resources knows that a service or a subscription is gone.
    pub(super) fn end_refreshes(&mut self, has_seen_all: bool) {
        let mut all = core::mem::take(&mut self.refreshes.subscribers);
        for slot in 0..self.record.len() {
            let mut services = all.remove(&slot).unwrap_or_default();
            // Only the list of subscribers ends a line with a bracket.
            if (services.is_empty() && !self.record.line(slot).ends_with("]}"))
                || !self.record.slot(slot).is_named
            {
                continue;
            }
            if let Some(mut entry) = self.record.entry(slot).filter(|it| self.reach.has(it)) {
                if !has_seen_all || entry.sites.len() > 1 {
                    services.extend(core::mem::take(&mut entry.subscribers));
                }
                entry.subscribers = services.into_iter().collect();
                self.record.put(&entry);
            }
        }
        for entry in self.entries_of(KIND) {
            let Refreshes { due, services, .. } = &self.refreshes;
            if !due.contains_key(&entry.name) || (has_seen_all && !services.contains(&entry.name)) {
                self.release(entry);
            }
        }
        // A dropped subscriber is needed until it has followed the last of its things.
        for service in core::mem::take(&mut self.refreshes.dropped) {
            let name = name_of(&service);
            let waits = |slot: &usize| {
                let entry = self.record.entry(*slot).filter(|entry| entry.is_own);
                entry.is_some_and(|entry| {
                    !entry.is_subscriber() && entry.subscribers.contains(&name)
                })
            };
            if !self.refreshes.due.contains_key(&name) && !self.ahead.unforeseen.iter().any(waits) {
                self.release(service);
            }
        }
    }
}

/// The name of a subscriber, as its resource has spelt it.
fn name_of(service: &Entry) -> String {
    service.id().split_once('#').unwrap_or_default().1.into()
}

/// Whether a wildcard of a subscriber matches a thing, its resource or its file.
fn is_followed(thing: &Entry, service: &Entry) -> bool {
    let mut ids = Vec::from([thing.id(), thing.own_id()]);
    ids.extend((thing.name.starts_with('/')).then(|| [contents::KIND, "#", &thing.name].concat()));
    let matches = |pattern: &String| ids.iter().any(|id| wildcard::matches(pattern, id));
    service.part.iter().skip(1).any(matches)
}

/// The type of a refresh's entry.
const KIND: &str = "refresh";
