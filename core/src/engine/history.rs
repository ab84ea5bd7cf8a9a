//! Tracks the results of earlier resources, for `require` and `subscribe`.
//!
//! Each running manifest has a history that covers its own resources and those of its children. A
//! reference matches every resource in the history with that name or alias. It triggers a
//! `subscribe` if any of them changed, and satisfies a `require` if none failed. As in the Go
//! implementation, repeating a resource replaces its earlier result in two cases: a whole file that
//! one invocation of a manifest reapplies without a change cancels its earlier change, and a
//! resource that succeeds cancels its own earlier failure. An event from a real run also discards
//! the changes recorded by dry runs.
//!
//! A subscriber that runs twice is refreshed again only if the resource it subscribes to has
//! changed since, or if that resource's latest event is a change.

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;

use super::event::Record;
use super::id::EventId;
use super::key::Key;
use super::session::SavedNames;
use crate::resource::{Identity, Reference};
use crate::roster::aliases_of;
use crate::text::secret::{hide_credentials, hide_user_info};
use crate::value::{NameMap, NameSet, Text};

/// The results of the resources so far.
#[derive(Clone, Debug, Default)]
pub(super) struct History {
    /// The results, keyed by resource name and by alias.
    names: BTreeMap<Key, Past>,
    /// The `type#name` and `type#alias` of the resources that have changed, failed or had an unmet
    /// requirement. Wildcard references only need to search these.
    pub(super) notable: NameSet,
    /// The `type#name` and `type#alias` of the resources that were not selected.
    pub(super) unselected: NameSet,
    /// For each subscription, the latest event of its subscriber.
    turns: NameMap<EventId>,
    /// The names that stand for names with a secret.
    saved: SavedNames,
    /// The last event of the earlier runs of the session.
    before_run: Option<EventId>,
}

/// The combined results of all resources that share a name or alias.
#[derive(Clone, Debug)]
pub(super) struct Past {
    pub(super) latest: EventId,
    /// The number of names that were added to the history before this one.
    pub(super) index: usize,
    /// Whether this is the name of a resource, not only an alias.
    pub(super) is_name: bool,
    /// Whether this is the alias of a resource with another name.
    pub(super) is_alias: bool,
    /// The recorded changes and failures. `None` in the common case that there are neither.
    marks: Option<Box<Marks>>,
}

#[derive(Clone, Debug, Default)]
struct Marks {
    real: Changes,
    /// The changes of dry runs since the latest real event.
    dry: Changes,
    /// The event of each failure, by its [`Identity::attempt`].
    failures: BTreeMap<u64, EventId>,
}

#[derive(Clone, Debug, Default)]
struct Changes {
    last: EventId,
    /// [`Identity::whole_file`] of each change, or 0 if it has none.
    files: BTreeSet<u64>,
}

/// One entry of the `subscribe` of a resource.
pub(super) struct Subscription<'a> {
    pub(super) kind: &'a str,
    pub(super) name: &'a str,
    /// See [`Identity::subscriber`].
    pub(super) identity: u64,
    /// Whether this is a dry run, whose refreshes do not count for a real run.
    pub(super) is_dry: bool,
    /// The reference as written, perhaps with `*`.
    pub(super) to: &'a str,
}

impl History {
    /// Starts a new run. Failures from earlier runs are cleared when a resource of the same name
    /// first has an event in this run.
    pub(super) fn begin_run(&mut self, last: EventId) {
        self.before_run = Some(last);
    }

    /// Adds an event, and returns whether it is the first one of its resource. `identity` is only
    /// called for a name that has changed or failed.
    pub(super) fn add(
        &mut self,
        record: &Record,
        is_dry: bool,
        identity: &dyn Fn() -> Identity,
    ) -> bool {
        let is_repeated = core::mem::replace(
            &mut self.add_to(&record.name, record, is_dry, identity).is_name,
            true,
        );
        for alias in aliases_of(record.alias.as_deref()) {
            self.add_to(&alias.into(), record, is_dry, identity)
                .is_alias |= *alias != *record.name;
        }
        !is_repeated
    }

    /// Whether a wildcard matches any name or alias.
    pub(super) fn has_match(&self, wildcard: &Reference) -> bool {
        self.names.keys().any(|key| key.matches(wildcard))
    }

    fn add_to(
        &mut self,
        name: &Text,
        record: &Record,
        is_dry: bool,
        identity: &dyn Fn() -> Identity,
    ) -> &mut Past {
        self.saved.add(&record.kind, name);
        let name = self.saved.of(&record.kind, name).unwrap_or(name);
        let new = Past {
            latest: record.id,
            index: self.names.len(),
            is_name: false,
            is_alias: false,
            marks: None,
        };
        let key = Key::new(record.kind.clone(), name.clone());
        let past = self.names.entry(key).or_insert(new);
        let earlier = core::mem::replace(&mut past.latest, record.id);
        if record.outcome.changed || !record.is_met() {
            past.marks.get_or_insert_default();
            self.notable.add(&[&record.kind, "#", name].concat());
        }
        if let Some(marks) = &mut past.marks {
            if self.before_run.is_some_and(|last| earlier <= last) {
                marks.failures.clear();
            }
            marks.add(record, is_dry, identity());
        }
        past
    }

    /// Marks a resource as failed after its event was already recorded as a change.
    pub(super) fn add_late_failure(&mut self, record: &Record, identity: Identity) {
        for name in aliases_of(record.alias.as_deref()).chain([&*record.name]) {
            let saved = self.saved.of(&record.kind, name).cloned();
            let key = Key::new(record.kind.clone(), saved.unwrap_or_else(|| name.into()));
            if let Some(past) = self.names.get_mut(&key) {
                let marks = past.marks.get_or_insert_default();
                marks.failures.insert(identity.attempt, record.id);
            }
        }
    }

    /// Records that the subscriber of `subscription` has handled all changes before `event`.
    pub(super) fn add_step(&mut self, subscription: &Subscription<'_>, event: EventId) {
        self.turns.insert(subscription.key(&self.saved), event);
    }

    pub(super) fn last_step(&self, subscription: &Subscription<'_>) -> Option<EventId> {
        self.turns.get(&subscription.key(&self.saved)).copied()
    }

    /// How many names and aliases have an event.
    pub(super) fn len(&self) -> usize {
        self.names.len()
    }

    pub(super) fn get(&self, reference: &Reference) -> Option<&Past> {
        if let Some(saved) = self.saved.of(reference.kind(), reference.name()) {
            return self.names.get(&(&reference.with_name(saved)).into());
        }
        let find = |shown: Cow<'_, str>| match shown {
            Cow::Borrowed(_) => self.names.get(&reference.into()),
            Cow::Owned(shown) => self.names.get(&(&Reference::parse(shown)?).into()),
        };
        // Look up the redacted forms: event names omit the user info of URLs, and saved events also
        // omit tokens.
        find(hide_user_info(reference.as_str()))
            .or_else(|| find(hide_credentials(reference.as_str())))
    }

    /// As [`History::get`], for `type#name`.
    pub(super) fn named(&self, name: &str) -> Option<&Past> {
        self.get(&Reference::parse(name)?)
    }
}

impl Past {
    pub(super) fn is_met(&self) -> bool {
        self.marks.as_ref().is_none_or(|it| it.failures.is_empty())
    }

    /// The events of the failures that no later success has cancelled.
    pub(super) fn failures(&self) -> impl Iterator<Item = &EventId> {
        self.marks.iter().flat_map(|marks| marks.failures.values())
    }

    /// The latest change that should refresh a subscriber. `turn` is the event from the last time
    /// the subscriber ran.
    pub(super) fn change_since(&self, turn: Option<EventId>) -> Option<EventId> {
        let marks = self.marks.as_ref()?;
        let change = marks.real.latest().max(marks.dry.latest())?;
        (change == self.latest || Some(change) > turn).then_some(change)
    }
}

impl Marks {
    fn add(&mut self, record: &Record, is_dry: bool, identity: Identity) {
        let has_run = !record.outcome.skipped;
        if !is_dry {
            self.dry.files.clear();
        }
        if record.outcome.changed {
            let changes = if is_dry {
                &mut self.dry
            } else {
                &mut self.real
            };
            changes.files.insert(identity.whole_file.unwrap_or(0));
            changes.last = record.id;
        } else if has_run && let Some(file) = identity.whole_file {
            self.real.files.remove(&file);
            self.dry.files.remove(&file);
        }
        if !record.is_met() {
            self.failures.insert(identity.attempt, record.id);
        } else if has_run {
            self.failures.remove(&identity.attempt);
        }
    }
}

impl Changes {
    fn latest(&self) -> Option<EventId> {
        (!self.files.is_empty()).then_some(self.last)
    }
}

impl Subscription<'_> {
    fn key(&self, saved: &SavedNames) -> Text {
        let id = |(kind, name): (&str, &str)| {
            let name = saved.of(kind, name).map_or(name, |saved| &**saved);
            [kind, "#", &hide_credentials(name)].concat()
        };
        let name = id((self.kind, self.name));
        let to = id(self.to.split_once('#').unwrap_or(("", self.to)));
        format!("{name}\0{} {} {to}", self.identity, self.is_dry).into()
    }
}
