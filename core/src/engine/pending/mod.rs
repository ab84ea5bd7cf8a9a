//! Changes that not every subscriber has followed, kept on disk so that no failure, signal or power
//! cut loses a refresh.
//!
//! A service that subscribes to a file is restarted when the file has changed. If that fails, the
//! next run finds the file in the wanted state and has no reason to restart the service. So a
//! change is remembered until everything that subscribes to the resource was refreshed. The change
//! is kept and not the service, since the mistake may be in the name of the service or in its
//! subscriptions: the next run then has another subscriber.
//!
//! Each manifest that is given to `ccm apply` has a file for its changes. A killed process writes
//! nothing, nor does a machine without power, so it is written before a change that others follow.
//! It then also names some of the next resources, each time as many as it had: a run that changes a
//! thousand files writes ten times. If such a run dies, some services are restarted without need.
//! A run without changes does not write.
//!
//! The subscriptions in a child manifest are only known when that has been read. Until then, its
//! `apply` counts as a subscriber of everything. What a `*` matches is only known at the turn of
//! the subscriber. Until then, every change is kept. A `*` also follows the changes of resources that
//! have left the manifest since, such as an entry of `each`.
//!
//! Several resources can have one name. If one of them changes after a subscriber has run,
//! the refresh is due in the next run.

mod store;
mod subscribers;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec::Vec;

use self::store::{Changes, Due, Store};
use self::subscribers::Ids;
use super::{Note, Observer, Plan, Run, wildcard};
use crate::error::Result;
use crate::host::Files;
use crate::resource::{Common, Planned, Ready, Reference, Type};
use crate::text::secret::hide_user_info;
use crate::value::{NameMap, Text};

/// The changes that not every subscriber has followed. Resources have the names that references
/// use.
#[derive(Debug, Default)]
pub(super) struct Pending {
    store: Store,
    /// The manifest that was given to `ccm apply`.
    manifest: Text,
    /// What earlier runs have left, by manifest, without what this run has made up for.
    left: NameMap<Changes>,
    /// The resources that the manifests of this run have, if an earlier run has left something.
    planned: NameMap<()>,
    /// The resources that have left the manifest, and whose changes a `*` follows.
    gone: NameMap<()>,
    /// What this run has changed, with the subscribers that had their turn after that.
    changed: BTreeMap<Text, BTreeSet<Text>>,
    /// What `changed` had for the names of the latest change, before that change.
    latest: Before,
    /// The names of each `apply` around the current resource. They change with it.
    within: Vec<Vec<Text>>,
    ids: Ids,
    /// The subscribers that have had their turn.
    served: NameMap<()>,
    /// The subscriptions with `*` that have had their turn: the subscriber, the pattern, and how
    /// many names had an event then.
    patterns: Vec<(Text, Reference, usize)>,
    /// The subscribers of each resource in the manifests that have been read.
    subscribers: NameMap<Vec<Text>>,
    /// The `apply` resources whose manifests have not been read.
    unread: Vec<Text>,
    /// How many subscribers with `*` are still to have their turn.
    wildcards: usize,
    /// How many refreshes were written down.
    refreshes: u32,
}

/// For some names, the subscribers that had their turn after a change; `None` without a change.
pub(super) type Before = Vec<(Text, Option<BTreeSet<Text>>)>;

/// How many refreshes of a run are written down one by one. Of more, some may be repeated after a
/// power cut.
const FEW: u32 = 100;

/// Whether a resource of this run succeeded; `None` if it had no turn.
pub(super) type Met<'a> = dyn Fn(&str) -> Option<bool> + 'a;

impl Pending {
    /// Keeps the changes in a directory.
    pub(super) fn keep_in(&mut self, path: &str) {
        self.store.directory = Some(path.into());
    }

    /// Keeps them in a second directory while the first is read-only.
    pub(super) fn keep_spare_in(&mut self, path: &str) {
        self.store.spare = Some(path.into());
    }

    /// The same directories for another session.
    pub(super) fn unread_copy(&self) -> Self {
        Self {
            store: self.store.unread_copy(),
            ..Self::default()
        }
    }

    /// See [`Store::catch_up`].
    pub(super) fn catch_up(&mut self, files: &mut dyn Files) -> Result<()> {
        self.store.catch_up(files)
    }

    /// Reads what earlier runs have left.
    ///
    /// # Errors
    /// When a file cannot be read or is damaged. The others are known nevertheless.
    pub(super) fn load(&mut self, run: &Run, files: &dyn Files) -> Result<()> {
        let manifest = run.chain.first().map_or("", |name| &**name);
        self.manifest = Text::from(&*hide_user_info(manifest));
        let result = self.store.load(files);
        self.left = self.store.written().clone();
        result
    }

    /// Whether a resource that follows these others must be refreshed because of an earlier run.
    pub(super) fn is_due<'a>(
        &self,
        resource: &Ready,
        followed: impl Iterator<Item = &'a Reference>,
    ) -> bool {
        if self.left.is_empty() {
            return false;
        }
        let id = self.ids.get(resource.id(), &resource.common);
        let is_due = |of: Text| {
            let mut found = self.left.iter().filter_map(|(_, changes)| changes.get(&of));
            found.any(|due| due.has(&id))
        };
        let gone = self.gone_for(&resource.common);
        followed.map(name).chain(gone).any(is_due)
    }

    /// The changes of earlier runs that a `*` of a subscriber matches, and whose resources the
    /// manifest no longer has.
    fn gone_for(&self, subscriber: &Common) -> Vec<Text> {
        let Some(changes) = self.left.get(&self.manifest) else {
            return Vec::new();
        };
        let mut gone = Vec::new();
        for pattern in subscriber.subscribe.iter().map(Reference::as_str) {
            if wildcard::is_in(pattern) {
                let found = wildcard::matching(changes, pattern);
                gone.extend(found.filter(|it| self.planned.get(it).is_none()).cloned());
            }
        }
        gone
    }

    /// The changes of earlier runs that match a reference with `*`.
    pub(super) fn left_matching<'a>(&'a self, pattern: &'a str) -> impl Iterator<Item = &'a Text> {
        let left = self.left.iter();
        left.flat_map(move |(_, changes)| wildcard::matching(changes, pattern))
    }

    pub(super) fn has_wildcard(common: &Common) -> bool {
        let mut references = common.subscribe.iter();
        references.any(|to| wildcard::is_in(to.as_str()))
    }

    /// Adds the subscriptions of a resource with `*`, whose turn comes after this many names.
    pub(super) fn follow(&mut self, resource: &Planned, followed: &[Reference], names: usize) {
        if self.store.directory.is_none() {
            return;
        }
        self.wildcards = self.wildcards.saturating_sub(1);
        let id = self.ids.get(resource.id(), &resource.common);
        let patterns = resource.common.subscribe.iter();
        let patterns = patterns.filter(|to| wildcard::is_in(to.as_str()));
        self.patterns
            .extend(patterns.map(|to| (id.clone(), to.clone(), names)));
        for to in followed {
            self.subscribers.or_default(&name(to)).push(id.clone());
        }
        for gone in self.gone_for(&resource.common) {
            self.subscribers.or_default(&gone).push(id.clone());
            self.gone.insert(gone, ());
        }
    }

    /// Adds the earlier subscribers whose `*` matched an unchanged resource with the name of this
    /// one. `index` gives the number of a name that has an event.
    pub(super) fn follow_earlier_name(
        &mut self,
        resource: &Ready,
        index: &dyn Fn(&str) -> Option<usize>,
    ) {
        if self.patterns.is_empty() {
            return;
        }
        for name in self.changing(resource) {
            let Some(index) = index(&name) else {
                continue;
            };
            for (id, pattern, names) in &self.patterns {
                if index < *names && wildcard::matches(pattern.as_str(), &name) {
                    self.subscribers.or_default(&name).push(id.clone());
                }
            }
        }
    }

    /// The subscribers that have had their turn before a change, each with the changed resource.
    pub(super) fn late_changes(&self) -> impl Iterator<Item = (&Text, &Text)> {
        let mut late = BTreeMap::new();
        for (of, done) in &self.changed {
            let subscribers = self.subscribers.get(of).into_iter().flatten();
            let missed =
                subscribers.filter(|id| self.served.get(id).is_some() && !done.contains(*id));
            late.extend(missed.map(|id| (id, of)));
        }
        late.into_iter()
    }

    /// Reads the subscriptions of a manifest that is about to run.
    pub(super) fn enter(&mut self, plan: &Plan, run: &Run) {
        if self.store.directory.is_none() {
            return;
        }
        for resource in plan.resources.iter().filter(|_| !self.left.is_empty()) {
            for name in names(resource.kind, &resource.common) {
                self.planned.insert(name, ());
            }
        }
        self.ids.add(&plan.resources);
        let mut subscribers: NameMap<Vec<Text>> = NameMap::default();
        let (mut unread, mut wildcards) = (Vec::new(), Vec::new());
        // A dry run refreshes nothing, and neither do health checks.
        let resources = plan.resources.iter().filter(|_| run.mode.changes());
        for resource in resources {
            if resource.kind.name == "apply" {
                unread.push(resource.id().into());
            }
            if resource.common.subscribe.is_empty() {
                continue;
            }
            let id = self.ids.get(resource.id(), &resource.common);
            if Self::has_wildcard(&resource.common) {
                self.wildcards += 1;
                wildcards.push(id);
                continue;
            }
            for to in &resource.common.subscribe {
                let known = subscribers.or_default(&name(to));
                known.push(id.clone());
            }
        }
        if let Some(within) = &run.within {
            wildcards.extend_from_slice(&unread);
            self.read_child(&["apply#", within].concat(), &subscribers, &wildcards);
        }
        self.unread.extend(unread);
        for (of, found) in subscribers.iter() {
            self.subscribers.or_default(of).extend_from_slice(found);
        }
    }

    /// The subscribers in a child manifest take the place of its `apply`. What the `open` ones
    /// follow is not known yet.
    fn read_child(&mut self, apply: &str, subscribers: &NameMap<Vec<Text>>, open: &[Text]) {
        if let Some(at) = self.unread.iter().position(|unread| &**unread == apply) {
            self.unread.swap_remove(at);
        }
        let replace = |(of, due): (&Text, &Due)| {
            let mut due = due.clone();
            if let Due::Only(waiting) = &mut due
                && waiting.remove(apply)
            {
                let found = subscribers.get(of).into_iter().flatten();
                waiting.extend(found.chain(open).cloned());
            }
            (of.clone(), due)
        };
        for changes in self.left.values_mut() {
            *changes = changes.iter().map(replace).collect();
        }
    }

    /// Remembers that a resource is about to change. Writes it down if others follow the resource.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub(super) fn before_change(
        &mut self,
        resource: &Ready,
        plan: &Plan,
        files: &mut dyn Files,
    ) -> Result<()> {
        if self.subscribers.is_empty() && self.unread.is_empty() && self.wildcards == 0 {
            return Ok(());
        }
        let mut names = self.changing(resource);
        // A subscriber that was refreshed for an earlier change of this name is due again.
        let reset = |name: &Text| {
            (
                name.clone(),
                self.changed.insert(name.clone(), BTreeSet::new()),
            )
        };
        self.latest = names.iter().map(reset).collect();
        let written = self.store.written().get(&self.manifest);
        let is_written = |name: &Text| match written.and_then(|changes| changes.get(name)) {
            Some(Due::AllBut(done)) => done.is_empty(),
            _ => !self.is_followed(name),
        };
        if names.iter().all(is_written) {
            return Ok(());
        }
        let mut changes = written.cloned().unwrap_or_default();
        let later = plan.resources.iter();
        let later = later.skip_while(|other| !Arc::ptr_eq(&other.common, &resource.common));
        let later = later.flat_map(|other| self::names(other.kind, &other.common));
        let later = later.filter(|name| self.is_followed(name) && !names.contains(name));
        names.extend(later.take(changes.len()).collect::<Vec<_>>());
        for name in names {
            let done = self.changed.get(&name).cloned().unwrap_or_default();
            changes.insert(name, Due::AllBut(done));
        }
        self.store.write_ahead(&self.manifest, &changes, files)
    }

    /// The names that the change of a resource concerns.
    fn changing(&self, resource: &Ready) -> Vec<Text> {
        let mut names = names(resource.kind, &resource.common);
        names.extend(self.within.iter().flatten().cloned());
        names
    }

    /// The resources from here to [`Pending::leave_child`] belong to this `apply`.
    pub(super) fn enter_child(&mut self, apply: &Ready) {
        self.within.push(names(apply.kind, &apply.common));
    }

    pub(super) fn leave_child(&mut self) {
        self.within.pop();
    }

    fn is_followed(&self, name: &Text) -> bool {
        self.wildcards > 0 || !self.unread.is_empty() || self.subscribers.get(name).is_some()
    }

    /// Forgets the latest change, as it failed and the resource is as it was.
    pub(super) fn undo_change(&mut self) {
        while let Some((name, before)) = self.latest.pop() {
            match before {
                Some(done) => self.changed.insert(name, done),
                None => self.changed.remove(&name),
            };
        }
    }

    /// What [`Pending::undo_earlier_change`] needs to forget the latest change.
    pub(super) fn take_latest(&mut self) -> Before {
        core::mem::take(&mut self.latest)
    }

    /// Forgets a change that has not reached the machine, unless another change has its name.
    pub(super) fn undo_earlier_change(&mut self, mut before: Before) {
        before.retain(|(_, done)| done.as_ref().is_none_or(|done| !done.is_empty()));
        self.latest = before;
        self.undo_change();
    }

    /// Remembers that a subscriber was refreshed, or did not need it.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub(super) fn done(
        &mut self,
        resource: &Ready,
        followed: &[Reference],
        met: &Met<'_>,
        files: &mut dyn Files,
    ) -> Result<()> {
        if resource.common.subscribe.is_empty() {
            return Ok(());
        }
        let id = self.ids.get(resource.id(), &resource.common);
        self.served.insert(id.clone(), ());
        if self.changed.is_empty() && self.left.is_empty() {
            return Ok(());
        }
        let mut is_first = false;
        let gone = self.gone_for(&resource.common);
        for of in followed.iter().map(name).chain(gone) {
            if let Some(done) = self.changed.get_mut(&of) {
                is_first |= done.insert(id.clone());
            }
            let found = self.left.values_mut().iter_mut();
            for due in found.filter_map(|changes| changes.get_mut(&of)) {
                is_first |= due.has(&id);
                due.remove(&id);
            }
        }
        if !is_first || self.refreshes == FEW {
            return Ok(());
        }
        self.refreshes += 1;
        self.save(false, met, files)
    }

    /// Writes down what is still due. After a run that got to the last resource, what the manifest
    /// no longer contains is forgotten, unless a `*` follows it.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub(super) fn save(
        &mut self,
        is_complete: bool,
        met: &Met<'_>,
        files: &mut dyn Files,
    ) -> Result<()> {
        if self.changed.is_empty() && self.store.written().is_empty() {
            return Ok(());
        }
        for (manifest, changes) in self.left.clone().iter() {
            if *manifest != self.manifest {
                self.store.write(manifest, changes, files)?;
            }
        }
        let mut changes = self.left.get(&self.manifest).cloned().unwrap_or_default();
        for (name, done) in &self.changed {
            changes.insert(name.clone(), Due::AllBut(done.clone()));
        }
        // Nobody knows yet what a subscriber follows whose subscription names no resource.
        let has_failed = |subscriber: &Text| met(subscriber) == Some(false);
        let is_lost = self
            .subscribers
            .iter()
            .any(|(of, found)| met(of).is_none() && found.iter().any(has_failed));
        let changes = changes
            .iter()
            .filter(|(of, _)| !is_complete || met(of).is_some() || self.gone.get(of).is_some());
        let rest = changes
            .filter_map(|(of, due)| Some((of.clone(), self.rest(of, due.clone(), is_lost, met)?)));
        let rest = rest.collect();
        self.store.write(&self.manifest, &rest, files)
    }

    /// Who is still to follow a change of this manifest; `None` if everybody has.
    fn rest(&self, of: &Text, due: Due, is_lost: bool, met: &Met<'_>) -> Option<Due> {
        if self.wildcards > 0 {
            return Some(due);
        }
        let known = self.subscribers.get(of).into_iter().flatten();
        let known = known.chain(&self.unread).cloned();
        let (waiting, done): (BTreeSet<Text>, BTreeSet<Text>) = known.partition(|id| due.has(id));
        if is_lost || waiting.iter().any(|id| met(id) != Some(true)) {
            let mut all_but = done;
            if let Due::AllBut(done) = due {
                all_but.extend(done);
            }
            return Some(Due::AllBut(all_but));
        }
        (!waiting.is_empty()).then_some(Due::Only(waiting))
    }
}

/// Warns that refreshes may be lost. The run continues, since a machine whose disk is full or
/// read-only must be repaired too.
pub(super) fn warn(saved: Result<()>, observer: &mut dyn Observer) {
    if let Err(error) = saved {
        let error = error.doing("refreshes that are due may be lost");
        observer.note(&Note::Fault(&error));
    }
}

/// The resource of a reference. The password of an address is not written down.
fn name(to: &Reference) -> Text {
    Text::from(&*hide_user_info(to.as_str()))
}

/// The names that references can have for a resource.
fn names(kind: &Type, common: &Common) -> Vec<Text> {
    let names = [Some(&common.name), common.alias.as_ref()];
    let names = names.into_iter().flatten();
    names
        .map(|name| [kind.name, "#", &hide_user_info(name)].concat().into())
        .collect()
}
