//! Records who subscribes to each thing, so that its retirement refreshes them.
//!
//! A subscription to a name leaves the site with its thing, and a retirement runs outside of every
//! role. So each entry lists its subscribers, and `engine::pending` gets them when the thing goes.
//! A wildcard of paths needs no list, since it follows a retirement like any other change.
//!
//! A daemon that has left the site too must still forget a retired file. So it has a *subscriber*
//! entry, from which the end of the run makes a resource that only refreshes it.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::Phase;
use super::inventory::Inventory;
use super::record::Record;
use crate::engine::pending::{self, Pending};
use crate::engine::{Session, Stage, wildcard};
use crate::resource::retire::{Entry, Service, start_of_lines, subscriber_key};
use crate::resource::{Common, Planned, Reference, TYPES, contents, edits};
use crate::value::{NameMap, NameSet, Text};

/// The subscriptions of a run, as far as they decide which names of things must be kept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Subscriptions {
    #[default]
    None,
    /// None of them starts with `*`, and so means whatever its role has.
    Specific,
    Any,
}

/// The subscribers of a run so far, by their keys. See [`Pending::key`].
#[derive(Debug, Default)]
pub(super) struct Subscribers {
    subscriptions: Subscriptions,
    /// The slots of the things that each subscriber follows. Every service counts as a subscriber.
    followed: BTreeMap<Text, Vec<usize>>,
    /// For each type, those whose bare `*` means all its resources in the run.
    of_types: NameMap<Vec<Text>>,
    /// The slots of the things so far, in the order of their resources.
    slots: Vec<usize>,
    /// For each alias, label and role, its ranges in `slots`. See [`Session::journal_names`].
    labels: NameMap<Vec<Range<usize>>>,
    /// For each running role, the length of `slots` at its start.
    roles: Vec<usize>,
    /// The subscriber entries that the site has dropped. Known after the last resource.
    pub(super) dropped: Vec<Entry>,
    /// The names of the services that this run has retired.
    stopped: NameSet,
    /// The keys of the commands in roles, as the record has had them before the run.
    known_commands: NameSet,
}

/// The kind of the entry for such a key.
const COMMAND: &str = "command";

impl Subscriptions {
    pub(super) fn of(subscriber: &Common) -> Self {
        let has_leading_star = |to: &Reference| to.name().starts_with('*');
        match &*subscriber.subscribe {
            [] => Self::None,
            all if all.iter().any(has_leading_star) => Self::Any,
            _ => Self::Specific,
        }
    }
}

impl Subscribers {
    /// Takes up the refreshes that the retirements of earlier runs have left.
    pub(super) fn begin(
        subscriptions: Subscriptions,
        inventory: &mut Inventory,
        stage: &mut Stage<'_>,
    ) -> Self {
        stage.session.pending.follow_site(inventory.scope.site());
        // ccm 0.11.0 has stored them in the record.
        let old = inventory.entries_of("refresh");
        let keys = old
            .iter()
            .map(|entry| subscriber_key(entry.name.clone()).into());
        let keys: Vec<Text> = keys.collect();
        stage.session.pending.add_retirement(&keys, None);
        if inventory.is_real && save(&keys, stage) {
            old.into_iter().for_each(|entry| inventory.release(entry));
        }
        let commands = inventory.entries_of(COMMAND).into_iter();
        Self {
            subscriptions,
            known_commands: commands.map(|entry| entry.name.into()).collect(),
            ..Self::default()
        }
    }

    pub(super) fn enter_role(&mut self) {
        self.roles.push(self.slots.len());
    }

    /// Notes the names by which a subscriber can mean the things in `slots`, and what `resource`
    /// follows if it is a subscriber itself.
    pub(super) fn note(
        &mut self,
        resource: &Planned,
        slots: &[usize],
        record: &Record,
        session: &Session,
    ) {
        let is_role = resource.kind.name == "apply";
        let start = is_role.then(|| self.roles.pop()).flatten();
        let start = start.unwrap_or(self.slots.len());
        if self.subscriptions != Subscriptions::None {
            self.slots.extend(slots);
        }
        if start < self.slots.len() {
            // Most resources have the name of their things, by which the record finds these.
            let is_labelled = |slot: &usize| Entry::resource_in(record.line(*slot)).is_some();
            let names =
                if is_role || resource.common.alias.is_some() || slots.iter().any(is_labelled) {
                    session.journal_names(resource.kind.name, &resource.common)
                } else {
                    let roles =
                        (1..=session.depth()).filter(|_| self.subscriptions == Subscriptions::Any);
                    Vec::from_iter(roles.map(|depth| session.journal_name(&resource.id(), depth)))
                };
            for name in names {
                self.labels.or_default(&name).push(start..self.slots.len());
            }
        }
        if let Some(key) = session.pending.key(resource) {
            self.follow(key, resource, record, session);
        }
    }

    fn follow(&mut self, key: Text, subscriber: &Planned, record: &Record, session: &Session) {
        let followed = self.followed.entry(key.clone()).or_default();
        for to in &subscriber.common.subscribe {
            let depth = session.depth_of(to.as_str());
            if to.name() == "*" && depth == 0 {
                self.of_types.or_default(to.kind()).push(key.clone());
            }
            let label = session.journal_name(to.as_str(), depth);
            let labels = wildcard::matching_keys(&self.labels, &label);
            let ranges = labels.filter_map(|label| self.labels.get(label)).flatten();
            followed.extend(
                ranges
                    .filter_map(|range| self.slots.get(range.clone()))
                    .flatten(),
            );
            if !wildcard::is_in(to.name()) {
                followed.extend(things_named(to, subscriber, record));
            }
        }
    }

    /// Saves the refreshes that the coming retirements will need, in case the run does not end.
    pub(super) fn expect<'a>(
        &self,
        phase: Phase,
        things: impl Iterator<Item = &'a Entry>,
        stage: &mut Stage<'_>,
    ) {
        let keys: NameSet = things.flat_map(|thing| self.of(thing, phase)).collect();
        save(&Vec::from_iter(keys.iter().cloned()), stage);
    }

    /// Makes the subscribers of some things due, after `retirement` has removed these.
    pub(super) fn add_retirement(
        &mut self,
        retirement: &Planned,
        phase: Phase,
        things: &[Entry],
        pending: &mut Pending,
    ) {
        let keys = Vec::from_iter(things.iter().flat_map(|thing| self.of(thing, phase)));
        pending.add_retirement(&keys, Some((&retirement.id(), phase)));
        if retirement.kind.interaction.restarts {
            self.stopped.add(&retirement.common.name);
        }
    }

    /// The keys of those that must follow the retirement of a thing. In the first phase, a bare `*`
    /// finds the retirement by itself.
    fn of(&self, thing: &Entry, phase: Phase) -> impl Iterator<Item = Text> {
        let by_type = self
            .of_types
            .get(&thing.kind)
            .filter(|_| phase == Phase::Last);
        let recorded = thing.subscribers.iter().map(|key| key.as_str().into());
        recorded.chain(by_type.into_iter().flatten().cloned())
    }

    /// Gives a command with a new key the refreshes that are due under its old one. The key may change
    /// with the data of its role.
    pub(super) fn inherit(&self, key: &str, phase: Phase, pending: &mut Pending) {
        if is_in_role(key) && !self.known_commands.contains(key) {
            pending.inherit(key, &self.known_commands, phase);
        }
    }

    /// Settles who is due for the last phase. Returns the resources that refresh dropped services.
    pub(super) fn end_last_phase(&self, stage: &mut Stage<'_>) -> Vec<Planned> {
        let pending = &mut stage.session.pending;
        for key in self.followed.keys() {
            self.inherit(key, Phase::Last, pending);
        }
        pending.spare_reboots();
        let mut seen = NameSet::default();
        let is_due = |service: &&Entry| {
            let key = service.id();
            pending.is_owed(&key)
                && !self.stopped.contains(&service.name)
                && seen.insert(key.into())
        };
        let due = self.dropped.iter().filter(is_due);
        due.filter_map(|service| Service::refresh_of(service, &*stage.host).ok())
            .collect()
    }

    /// Stores the subscribers of each named thing. Only a run that `has_seen_all` resources knows
    /// that a subscriber or a subscription is gone.
    pub(super) fn end(
        &mut self,
        has_seen_all: bool,
        orphans: &[usize],
        inventory: &mut Inventory,
        pending: &mut Pending,
    ) {
        self.store(has_seen_all, inventory);
        self.store_commands(has_seen_all, inventory);
        if has_seen_all {
            pending.retain_owed(&|key| self.followed.contains_key(key));
        }
        // A dropped service is needed until it has followed the last of its things.
        for service in core::mem::take(&mut self.dropped) {
            let key = service.id();
            let mut things = orphans
                .iter()
                .filter_map(|slot| inventory.record.entry(*slot));
            let waits = |thing: Entry| {
                thing.is_own && !thing.is_subscriber() && thing.subscribers.contains(&key)
            };
            if !pending.is_owed(&key) && !things.any(waits) {
                inventory.release(service);
            }
        }
    }

    fn store_commands(&self, has_seen_all: bool, inventory: &mut Inventory) {
        let has_things =
            inventory.scope.key.is_some() || inventory.has_blocks_of(inventory.scope.site());
        let is_current = |key: &str| has_things && self.followed.contains_key(key);
        for entry in inventory.entries_of(COMMAND) {
            if has_seen_all && !is_current(&entry.name) {
                inventory.release(entry);
            }
        }
        for key in self.followed.keys().filter(|key| is_in_role(key)) {
            if has_things && !self.known_commands.contains(key) {
                inventory.add(COMMAND, key);
            }
        }
    }

    fn store(&self, has_seen_all: bool, inventory: &mut Inventory) {
        let Inventory { scope, record, .. } = inventory;
        let mut pairs: Vec<(usize, &str)> = Vec::new();
        for (key, slots) in &self.followed {
            pairs.extend(slots.iter().map(|slot| (*slot, &**key)));
        }
        pairs.sort_unstable();
        pairs.dedup();
        let mut groups = pairs.chunk_by(|one, next| one.0 == next.0).peekable();
        for slot in 0..record.len() {
            let own = groups.next_if(|group| group.iter().any(|pair| pair.0 == slot));
            let keys = Vec::from_iter(own.unwrap_or_default().iter().map(|pair| pair.1));
            if !record.slot(slot).is_named || Entry::has_subscribers(record.line(slot), &keys) {
                continue;
            }
            if let Some(mut entry) = record.entry(slot).filter(|entry| scope.has(entry)) {
                if has_seen_all && entry.sites.len() == 1 {
                    entry.subscribers.clear();
                }
                entry.subscribers.extend(keys.into_iter().map(String::from));
                entry.subscribers.sort_unstable();
                entry.subscribers.dedup();
                record.put(&entry);
            }
        }
    }
}

/// Whether a key is that of a command in a role.
fn is_in_role(key: &str) -> bool {
    key.contains('\n')
}

/// Adds each service whose wildcards have left the site to the subscribers of the orphans that these
/// match.
pub(super) fn resolve_wildcards(orphans: &[usize], record: &mut Record) {
    let has_wildcards = |entry: &Entry| entry.is_subscriber() && entry.part.len() > 1;
    for service in Vec::from_iter(record.open(orphans).filter(has_wildcards)) {
        let key = service.id();
        let things = record
            .open(orphans)
            .filter(|thing| is_followed(thing, &service));
        for mut thing in Vec::from_iter(things) {
            if let Err(at) = thing.subscribers.binary_search(&key) {
                thing.subscribers.insert(at, key.clone());
                record.put(&thing);
            }
        }
    }
}

/// Saves that these subscribers will be due, or warns. Returns whether that has succeeded.
fn save(keys: &[Text], stage: &mut Stage<'_>) -> bool {
    if keys.is_empty() {
        return true;
    }
    let saved = (stage.host.make_writable())
        .and_then(|()| stage.session.pending.save_owed(keys, &mut *stage.host));
    let is_saved = saved.is_ok();
    pending::warn(saved, stage.observer);
    is_saved
}

/// The slots of the things that a subscription means by their own name.
fn things_named(to: &Reference, subscriber: &Planned, record: &Record) -> Vec<usize> {
    let named = |kind: &str| {
        let start = start_of_lines(kind, Some(to.name()));
        Vec::from_iter(record.starting_with(&start))
    };
    let mut slots = named(to.kind());
    if to.kind() != contents::KIND
        || !edits::are_followed(to, &subscriber.common, subscriber.reboots())
    {
        return slots;
    }
    // A copy edits its links, and the directories below its top that have no resource of their own.
    let is_copied = |slot: &usize| {
        let copy = Entry::resource_in(record.line(*slot));
        copy.is_some_and(|copy| copy != to.as_str() && to.as_str().starts_with(copy))
    };
    let may_be_directory = slots.is_empty();
    for kind in TYPES.iter().filter(|kind| kind.is_path) {
        if kind.interaction.passes_for_file {
            // A command may be meant for a whole new file, and not for the loss of a line.
            let is_service = subscriber.kind.interaction.restarts;
            slots.extend(
                named(kind.name)
                    .into_iter()
                    .filter(|slot| is_service || is_copied(slot)),
            );
        }
        if may_be_directory {
            let mut inside = start_of_lines(kind.name, Some(&[to.name(), "/"].concat()));
            inside.pop();
            slots.extend(record.starting_with(&inside).filter(is_copied));
        }
    }
    slots
}

/// Whether a wildcard of a subscriber matches a thing, its resource or its file.
fn is_followed(thing: &Entry, service: &Entry) -> bool {
    let mut ids = Vec::from([thing.id(), thing.own_id()]);
    ids.extend((thing.name.starts_with('/')).then(|| [contents::KIND, "#", &thing.name].concat()));
    let matches = |pattern: &String| ids.iter().any(|id| wildcard::matches(pattern, id));
    service.part.iter().skip(1).any(matches)
}
