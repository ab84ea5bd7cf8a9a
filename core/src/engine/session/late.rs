//! Finds the changes that a wildcard in `subscribe` matches, but that come after its subscriber.
//!
//! A wildcard means only earlier resources, and so does a subscription to the edits of a path. A
//! second turn does such a refresh, or else the next run, unless it is a reboot. That is decided at
//! the end of the run, since a later subscriber may still handle the change. `pending` finds a late
//! change to a name that the subscriber has already seen. A dry run leaves nothing pending, so there
//! such names are watched here too.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::Session;
use crate::engine::id::EventId;
use crate::engine::{Event, Note, Observer, wildcard};
use crate::error::{Lint, Result};
use crate::host::Files;
use crate::resource::system::manifests::address;
use crate::resource::{Common, Planned, Ready, Reference, Type, contents, edits};
use crate::roster::aliases_of;
use crate::value::{NameMap, NameSet, Text};

/// The wildcards of a run so far, and the changes that they have missed. Names are qualified by
/// their manifest, with [`Session::journal_name`].
#[derive(Debug, Default)]
pub(super) struct LateChanges {
    subscribers: Vec<Planned>,
    /// For each subscriber, whether its refresh was saved ahead of a change.
    saved: Vec<bool>,
    /// The wildcards, by the text before their first `*`.
    wildcards: NameMap<Vec<Wildcard>>,
    /// The lengths of the keys of `wildcards`, each once.
    lengths: Vec<usize>,
    /// In the order of their events.
    changes: Vec<Change>,
    /// The indices of the changes that a subscription to a name handles.
    by_name: NameMap<Vec<Range<usize>>>,
    /// The event up to which a second turn has handled the changes, by the subscriber's [`address`].
    handled: BTreeMap<usize, EventId>,
    /// The number of `changes` before the second turns.
    of_first_turns: usize,
}

#[derive(Debug)]
struct Wildcard {
    /// An index into `subscribers`.
    subscriber: usize,
    pattern: Reference,
    /// The number of names at the start of the history that the subscriber has seen.
    count: usize,
    /// Whether those names are watched too, as in a dry run.
    watches_seen: bool,
    is_dry: bool,
}

#[derive(Debug)]
struct Change {
    event: EventId,
    resource: Planned,
    is_dry: bool,
    /// Indices into `subscribers`.
    missed_by: Vec<usize>,
    /// Those of `missed_by` that had seen the name before. No later subscriber excuses them.
    seen_by: Vec<usize>,
}

impl Session {
    /// Remembers the wildcards of a subscriber that has had its turn. A bare `*` means "whatever
    /// came before", and is left out.
    pub(in crate::engine) fn watch_wildcards(&mut self, resource: &Planned, is_dry: bool) {
        let (subscriber, mut has_any) = (self.late.subscribers.len(), false);
        let watches_seen = is_dry && is_caught_up(resource);
        for pattern in &*edits::subscriptions(&resource.common, resource.reboots()) {
            let is_edit = edits::is_name(pattern.as_str());
            if pattern.name() == "*" || !(watches_seen || is_edit || self.is_wildcard(pattern)) {
                continue;
            }
            let depth = self.depth_of(pattern.as_str());
            let prefix = self.journal_name(wildcard::literal_prefix(pattern.as_str()), depth);
            let wildcard = Wildcard {
                subscriber,
                pattern: pattern.clone(),
                count: self.history_at(depth).len(),
                watches_seen,
                is_dry,
            };
            add_once(&mut self.late.lengths, prefix.len());
            self.late.wildcards.or_default(&prefix).push(wildcard);
            has_any = true;
        }
        if has_any {
            self.late.subscribers.push(resource.clone());
            self.late.saved.push(false);
        }
    }

    /// Saves the refreshes that a coming change may leave, in case the run does not reach its end.
    ///
    /// # Errors
    /// When the pending refreshes cannot be written.
    pub(super) fn save_late_change(
        &mut self,
        resource: &Ready,
        edits: &[Text],
        files: &mut dyn Files,
    ) -> Result<()> {
        if self.late.subscribers.is_empty() {
            return Ok(());
        }
        let (common, mut missed_by) = (&resource.common, Vec::new());
        let names = all_names(resource.kind, common, edits);
        for depth in 0..=self.depth() {
            for name in &names {
                let past = self.history_at(depth).named(name);
                let index = past.map_or(usize::MAX, |past| past.index);
                for wildcard in self.late.candidates(&self.journal_name(name, depth)) {
                    if !wildcard.is_dry && !wildcard.has_seen(name, index) && wildcard.matches(name)
                    {
                        add_once(&mut missed_by, wildcard.subscriber);
                    }
                }
            }
        }
        let mut has_any = false;
        for at in missed_by {
            let subscriber = &self.late.subscribers[at];
            if !self.late.saved[at] && is_caught_up(subscriber) && !depends_on(common, subscriber) {
                self.pending.add_late(subscriber, &resource.id());
                (self.late.saved[at], has_any) = (true, true);
            }
        }
        if has_any {
            self.pending.save_late(files)?;
        }
        Ok(())
    }

    /// Compares a resource with the earlier wildcards, after its event was recorded. `edits` are
    /// its further names.
    pub(in crate::engine) fn note_late_change(
        &mut self,
        resource: &Planned,
        event: &Event,
        edits: &[Text],
    ) {
        if !event.outcome.changed || self.late.subscribers.is_empty() {
            return;
        }
        let names = all_names(resource.kind, &resource.common, edits);
        let (mut missed_by, mut seen_by, mut keys) = (Vec::new(), Vec::new(), Vec::new());
        let is_removal = removes_path(resource.kind, &resource.common);
        for depth in 0..=self.depth() {
            for name in &names {
                let past = self.history_at(depth).named(name);
                if let Some(past) = past.filter(|past| past.change_since(None) == Some(event.id)) {
                    let key = self.journal_name(name, depth);
                    for wildcard in self.late.candidates(&key) {
                        if wildcard.is_dry != event.noop || !wildcard.matches(name) {
                            continue;
                        }
                        if !wildcard.has_seen(name, past.index) {
                            add_once(&mut missed_by, wildcard.subscriber);
                        } else if wildcard.watches_seen && !is_removal {
                            add_once(&mut missed_by, wildcard.subscriber);
                            add_once(&mut seen_by, wildcard.subscriber);
                        }
                    }
                    keys.push(key);
                }
            }
        }
        let late = &mut self.late;
        let is_independent = |at: &usize| !depends_on(&resource.common, &late.subscribers[*at]);
        missed_by.retain(is_independent);
        // An `apply` gets its id before its children, and stands for their changes too.
        let newest_first = late.changes.iter().rev();
        let children = newest_first.take_while(|change| change.event > event.id);
        let start = late.changes.len() - children.count();
        for child in &mut late.changes[start..] {
            child.missed_by.retain(is_independent);
        }
        if !missed_by.is_empty() {
            late.changes.push(Change {
                event: event.id,
                resource: resource.clone(),
                is_dry: event.noop,
                missed_by,
                seen_by,
            });
        }
        for key in keys.iter().filter(|_| start < late.changes.len()) {
            late.by_name.or_default(key).push(start..late.changes.len());
        }
    }

    /// Forgets the late changes of the resources that a further subscriber names.
    pub(super) fn handle_late_changes(&mut self, named: &[Reference], depth: usize) {
        if self.late.changes.is_empty() {
            return;
        }
        for name in named {
            let key = self.journal_name(name.as_str(), depth);
            let ranges = self.late.by_name.get_mut(&key).map(core::mem::take);
            for at in ranges.unwrap_or_default().into_iter().flatten() {
                let change = &mut self.late.changes[at];
                change.missed_by.retain(|at| change.seen_by.contains(at));
            }
        }
    }

    /// Returns the [`address`] of each subscriber that needs a second turn.
    pub(in crate::engine) fn begin_second_turns(&mut self) -> BTreeSet<usize> {
        let late = &mut self.late;
        // The second turn of one subscriber does not excuse the others.
        late.by_name = NameMap::default();
        late.of_first_turns = late.changes.len();
        let missed = late.changes.iter().flat_map(|change| &change.missed_by);
        let missed = missed.map(|at| &late.subscribers[*at]);
        let repeated = self.pending.late_subscribers();
        let repeated = repeated.filter(|(subscriber, by)| is_unordered(*by, subscriber));
        let all = missed.chain(repeated.map(|(subscriber, _)| subscriber));
        let due = all.filter(|subscriber| is_caught_up(subscriber));
        due.map(address).collect()
    }

    /// Whether the second turns so far have changed what a subscriber follows, other than by a bare
    /// `*`.
    pub(in crate::engine) fn has_missed_second_turn(&self, subscriber: &Planned) -> bool {
        let changes = self.late.changes.iter().skip(self.late.of_first_turns);
        let mut missed = changes.flat_map(|change| &change.missed_by);
        let is_own = |at: &usize| address(&self.late.subscribers[*at]) == address(subscriber);
        let is_named = |name: &str| {
            let mut all = subscriber.common.subscribe.iter();
            all.any(|to| to.name() != "*" && wildcard::matches(to.as_str(), name))
        };
        let mut repeated = self.pending.missed_by(subscriber);
        is_caught_up(subscriber)
            && (missed.any(is_own)
                || repeated.any(|(name, by)| is_named(name) && is_unordered(by, subscriber)))
    }

    /// Notes that a subscriber has handled all changes before the event `id`.
    pub(in crate::engine) fn catch_up(&mut self, subscriber: &Planned, id: EventId) {
        self.late.handled.insert(address(subscriber), id);
    }

    /// Lets the latest refresh of an equal subscriber count for this one, which has run as `ready`.
    pub(in crate::engine) fn share_refresh(
        &mut self,
        subscriber: &Planned,
        ready: &Ready,
        is_dry: bool,
    ) {
        if let Some(id) = self.last_refresh(ready, is_dry) {
            self.catch_up(subscriber, id);
        }
    }

    /// Leaves a pending refresh for each subscriber that has missed a change, unless the changes
    /// `are_undone`.
    pub(in crate::engine) fn end_late_changes(&mut self, are_undone: bool) {
        self.pending.clear_late();
        let late = &mut self.late;
        for Change {
            event, missed_by, ..
        } in &mut late.changes
        {
            let handled = |at: usize| late.handled.get(&address(&late.subscribers[at]));
            missed_by.retain(|at| handled(*at).is_none_or(|id| *id < *event));
        }
        let mut is_left: Vec<bool> = late.subscribers.iter().map(|_| false).collect();
        for change in late
            .changes
            .iter()
            .filter(|change| !change.is_dry && !are_undone)
        {
            for at in &change.missed_by {
                let subscriber = &late.subscribers[*at];
                if is_caught_up(subscriber) && !core::mem::replace(&mut is_left[*at], true) {
                    self.pending.add_late(subscriber, &change.resource.id());
                }
            }
        }
    }

    /// Warns once for each subscriber that has missed a change.
    pub(in crate::engine) fn warn_of_late_changes(&self, observer: &mut dyn Observer) {
        let subscribers = self.late.subscribers.iter();
        let mut missed: Vec<Vec<&Planned>> = subscribers.map(|_| Vec::new()).collect();
        for change in &self.late.changes {
            for at in &change.missed_by {
                missed[*at].push(&change.resource);
            }
        }
        let title_of = |resource: &Planned| {
            let shown = resource.without(&self.private);
            // Many roles give their files the same alias.
            if shown.kind.is_path {
                shown.id()
            } else {
                shown.title()
            }
        };
        // A role that is applied several times would repeat its warning.
        let mut given = NameSet::default();
        for (subscriber, resources) in self.late.subscribers.iter().zip(&missed) {
            if resources.is_empty() {
                continue;
            }
            let first = resources.iter().copied().take(LISTED);
            let mut list = first.map(title_of).collect::<Vec<_>>().join(", ");
            if resources.len() > LISTED {
                list += &format!(" and {} more", resources.len() - LISTED);
            }
            let title = &title_of(subscriber);
            let remedy = if subscriber.reboots() {
                ": move the subscriber down, and reboot once yourself"
            } else {
                ": the next run does the refresh. Move the subscriber down"
            };
            let text = &format!(
                "{title} is not refreshed for {list}, since a subscriber follows only earlier \
                 resources{remedy}. If the order is meant, `require` the subscriber"
            );
            if let Some(text) = &subscriber.common.allowed.warning(Lint::LateChange, text)
                && given.insert(text.as_str().into())
            {
                observer.note(&Note::Warning { title, text });
            }
        }
    }
}

impl LateChanges {
    /// The wildcards whose text before the `*` is the start of `key`.
    fn candidates<'a>(&'a self, key: &'a str) -> impl Iterator<Item = &'a Wildcard> {
        let lengths = self.lengths.iter();
        let groups = lengths.filter_map(|length| self.wildcards.get(key.get(..*length)?));
        groups.flat_map(|group| group.iter().rev().take(COMPARED))
    }
}

impl Wildcard {
    /// Whether `name`, which has this `index` in the history, came before the subscriber too.
    fn has_seen(&self, name: &str, index: usize) -> bool {
        index < self.count && !edits::is_name(name)
    }

    /// Whether the wildcard follows `name` if that name comes earlier.
    fn matches(&self, name: &str) -> bool {
        let pattern = self.pattern.as_str();
        edits::is_name(name) == edits::is_name(pattern)
            && (pattern.ends_with("/*") || !contents::is_name(name))
            && wildcard::matches(pattern, name)
    }
}

fn add_once(numbers: &mut Vec<usize>, number: usize) {
    if !numbers.contains(&number) {
        numbers.push(number);
    }
}

/// The `type#name` and each `type#alias` of a resource.
fn names<'a>(kind: &'a Type, common: &'a Common) -> impl Iterator<Item = String> + 'a {
    let all = aliases_of(common.alias.as_deref()).chain([&*common.name]);
    all.map(|name| [kind.name, "#", name].concat())
}

/// As [`names`], with the further names of a change.
fn all_names(kind: &Type, common: &Common, edits: &[Text]) -> Vec<String> {
    let mut all: Vec<String> = names(kind, common).collect();
    let contents = contents::name(kind, common);
    // A command after the subscriber may only leave a stamp in its directory.
    let edits = edits.iter().filter(|_| !kind.interaction.is_command);
    all.extend(
        contents
            .iter()
            .chain(edits)
            .map(|name| String::from(&**name)),
    );
    all
}

/// Whether a second turn or the next run does a refresh that this subscriber has missed.
fn is_caught_up(subscriber: &Planned) -> bool {
    !subscriber.reboots() && !subscriber.common.allowed.has(Lint::LateChange)
}

/// Whether nothing shows that the resource `by` was meant to change a name after its subscriber.
fn is_unordered(by: Option<&Ready>, subscriber: &Planned) -> bool {
    by.is_none_or(|by| !removes_path(by.kind, &by.common) && !depends_on(&by.common, subscriber))
}

/// Whether a resource removes a whole path. A subscriber that has already seen that path may need
/// it, as an installer needs its temporary file, and so gets no second turn.
fn removes_path(kind: &Type, common: &Common) -> bool {
    let is_part = kind.interaction.is_part || common.node("into").is_some();
    kind.is_path && !is_part && &*common.ensure == "absent"
}

/// Whether a resource requires `other` or subscribes to it, and so must come after it.
fn depends_on(common: &Common, other: &Planned) -> bool {
    let mut references = common.require.iter().chain(&common.subscribe);
    references.any(|to| {
        names(other.kind, &other.common).any(|name| wildcard::matches(to.as_str(), &name))
    })
}

/// The maximum number of wildcards with the same start that a change is compared with.
const COMPARED: usize = 20;

/// The maximum number of resources that a warning names.
const LISTED: usize = 3;
