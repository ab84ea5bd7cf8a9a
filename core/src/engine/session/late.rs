//! Finds the changes that a wildcard in `subscribe` matches, but that come after its subscriber.
//!
//! A wildcard means only earlier resources, so no run does that refresh. The warning comes at the
//! end of the run, since a later subscriber may still handle the change. `pending` deals with a
//! late change to a name that the subscriber has already seen.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::Session;
use crate::collect::{CollectSmall, ExtendSmall};
use crate::engine::id::EventId;
use crate::engine::{Event, Note, Observer, wildcard};
use crate::error::Lint;
use crate::resource::{Planned, Reference, contents};
use crate::roster::aliases_of;
use crate::value::{NameMap, NameSet};

/// The wildcards of a run so far, and the changes that they have missed. Names are qualified by
/// their manifest, with [`Session::journal_name`].
#[derive(Debug, Default)]
pub(super) struct LateChanges {
    subscribers: Vec<Planned>,
    /// The wildcards, by the text before their first `*`.
    wildcards: NameMap<Vec<Wildcard>>,
    /// The lengths of the keys of `wildcards`, each once.
    lengths: Vec<usize>,
    /// In the order of their events.
    changes: Vec<Change>,
    /// The indices of the changes that a subscription to a name handles.
    by_name: NameMap<Vec<Range<usize>>>,
}

#[derive(Debug)]
struct Wildcard {
    /// An index into `subscribers`.
    subscriber: usize,
    pattern: Reference,
    /// The number of names in the history when the subscriber ran.
    count: usize,
    is_dry: bool,
}

#[derive(Debug)]
struct Change {
    event: EventId,
    resource: Planned,
    /// Indices into `subscribers`.
    missed_by: Vec<usize>,
}

impl Session {
    /// Remembers the wildcards of a subscriber that has had its turn. A bare `*` means "whatever
    /// came before", and is left out.
    pub(in crate::engine) fn watch_wildcards(&mut self, resource: &Planned, is_dry: bool) {
        let (subscriber, mut has_any) = (self.late.subscribers.len(), false);
        for pattern in &resource.common.subscribe {
            if pattern.name() == "*" || !self.is_wildcard(pattern) {
                continue;
            }
            let depth = self.depth_of(pattern.as_str());
            let prefix = self.journal_name(wildcard::literal_prefix(pattern.as_str()), depth);
            let wildcard = Wildcard {
                subscriber,
                pattern: pattern.clone(),
                count: self.history_at(depth).len(),
                is_dry,
            };
            add_once(&mut self.late.lengths, prefix.len());
            self.late.wildcards.or_default(&prefix).push(wildcard);
            has_any = true;
        }
        if has_any {
            self.late.subscribers.push(resource.clone());
        }
    }

    /// Compares a resource with the earlier wildcards, after its event was recorded.
    pub(in crate::engine) fn note_late_change(&mut self, resource: &Planned, event: &Event) {
        if !event.outcome.changed || self.late.subscribers.is_empty() {
            return;
        }
        let mut names: Vec<String> = names(resource).collect_small();
        let contents = contents::name(resource.kind, &resource.common);
        names.extend_small(contents.as_deref().map(String::from));
        let (mut missed_by, mut keys) = (Vec::new(), Vec::new());
        for depth in 0..=self.depth() {
            for name in &names {
                let past = self.history_at(depth).named(name);
                if let Some(past) = past.filter(|past| past.change_since(None) == Some(event.id)) {
                    let key = self.journal_name(name, depth);
                    for wildcard in self.late.candidates(&key) {
                        if wildcard.is_dry == event.noop && wildcard.misses(name, past.index) {
                            add_once(&mut missed_by, wildcard.subscriber);
                        }
                    }
                    keys.push(key);
                }
            }
        }
        let late = &mut self.late;
        let is_unordered = |at: &usize| !depends_on(resource, &late.subscribers[*at]);
        missed_by.retain(is_unordered);
        // An `apply` gets its id before its children, and stands for their changes too.
        let newest_first = late.changes.iter().rev();
        let children = newest_first.take_while(|change| change.event > event.id);
        let start = late.changes.len() - children.count();
        for child in &mut late.changes[start..] {
            child.missed_by.retain(is_unordered);
        }
        if !missed_by.is_empty() {
            late.changes.push(Change {
                event: event.id,
                resource: resource.clone(),
                missed_by,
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
                self.late.changes[at].missed_by.clear();
            }
        }
    }

    /// Warns once for each subscriber that has missed a change.
    pub(in crate::engine) fn warn_of_late_changes(&self, observer: &mut dyn Observer) {
        let subscribers = self.late.subscribers.iter();
        let mut missed: Vec<Vec<&Planned>> = subscribers.map(|_| Vec::new()).collect_small();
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
            let mut list = first.map(title_of).collect_small::<Vec<_>>().join(", ");
            if resources.len() > LISTED {
                list += &format!(" and {} more", resources.len() - LISTED);
            }
            let title = &title_of(subscriber);
            let text = &format!(
                "{title} is not refreshed for {list}, since a wildcard follows only earlier \
                 resources: move the subscriber down, and refresh it once yourself. If the order \
                 is meant, `require` the subscriber"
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
    /// Whether the wildcard would have followed `name`, which has this `index` in the history, if
    /// that name had come earlier.
    fn misses(&self, name: &str, index: usize) -> bool {
        let pattern = self.pattern.as_str();
        index >= self.count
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
fn names(resource: &Planned) -> impl Iterator<Item = String> {
    let common = &resource.common;
    let all = aliases_of(common.alias.as_deref()).chain([&*common.name]);
    all.map(|name| [resource.kind.name, "#", name].concat())
}

/// Whether `resource` requires `other` or subscribes to it, and so must come after it.
fn depends_on(resource: &Planned, other: &Planned) -> bool {
    let common = &resource.common;
    let mut references = common.require.iter().chain(&common.subscribe);
    references.any(|to| names(other).any(|name| wildcard::matches(to.as_str(), &name)))
}

/// The maximum number of wildcards with the same start that a change is compared with.
const COMPARED: usize = 20;

/// The maximum number of resources that a warning names.
const LISTED: usize = 3;
