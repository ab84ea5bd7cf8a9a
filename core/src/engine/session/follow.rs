//! Evaluates `require` and `subscribe` against the events so far and the pending refreshes.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Session, scope};
use crate::engine::event::{Outcome, Record};
use crate::engine::history::{History, Subscription};
use crate::engine::id::EventId;
use crate::engine::pending::Resolved;
use crate::engine::{Event, Plan, wildcard};
use crate::error::{Error, Result};
use crate::host::{Files, Host};
use crate::resource::programs::Hooks;
use crate::resource::{Identity, Planned, Ready, Reference, contents, edits};
use crate::roster::aliases_of;
use crate::text::secret::{hide_credentials, hide_user_info};
use crate::value::{NameSet, Text};

/// Whether a resource must be refreshed because of its subscriptions.
pub(in crate::engine) enum Refresh {
    /// No refresh is needed.
    No,
    Yes {
        /// The resources that have changed in this run.
        causes: Vec<String>,
        /// Whether an earlier run has left a refresh pending, or no cause is known.
        has_others: bool,
    },
    /// A subscribed resource failed. It may still have changed, so pending refreshes are kept for a
    /// later run. If a refresh is due all the same, this names the unwritten file that postpones it.
    Later(Option<String>),
}

impl Session {
    /// Whether the referenced resource has already run in this session.
    #[must_use]
    pub(crate) fn knows(&self, reference: &Reference) -> bool {
        self.history_of(reference).get(reference).is_some() || self.held.has(reference.as_str())
    }

    /// Whether a wildcard matches any resource of the run so far. This is a linear search.
    pub(in crate::engine) fn has_match(&self, wildcard: &Reference) -> bool {
        self.history.has_match(wildcard)
    }

    /// Whether a wildcard is `file#DIRECTORY/*` for a directory that the run has copied.
    pub(in crate::engine) fn has_copy(&self, wildcard: &str) -> bool {
        let has = |end| {
            let name = wildcard.strip_suffix(end);
            name.and_then(|name| self.history.named(name)).is_some()
        };
        has("*") && has("/*")
    }

    /// Adds the result for the [contents] of a resource's directory to the histories. Unless they
    /// `differ`, they count as unchanged.
    pub(super) fn remember_contents(&mut self, record: &Record, differ: bool, is_dry: bool) {
        let mut record = Record {
            kind: contents::KIND.into(),
            name: format!("{}/", record.name).into(),
            alias: None,
            unmet: false,
            ..record.clone()
        };
        record.outcome.changed &= differ;
        record.outcome.failed &= differ;
        for depth in 0..=self.depth() {
            self.history_at_mut(depth)
                .add(&record, is_dry, &Identity::default);
        }
    }

    /// Whether a reference may mean a resource of a child manifest that a dry run could not read.
    pub(in crate::engine) fn is_awaited(&self, reference: &Reference, is_dry: bool) -> bool {
        is_dry && self.unresolved.borrow().has_waiting_child && !self.knows(reference)
    }

    pub(super) fn is_wildcard(&self, reference: &Reference) -> bool {
        // A resource can itself be named `*`, like the one that upgrades all packages. The
        // reference is still a wildcard then, and that resource is just one of its matches.
        wildcard::is_in(reference.as_str()) && (scope::is_all(reference) || !self.knows(reference))
    }

    /// Expands each wildcard in `references` to the matching earlier resources that can have an
    /// effect: those that have changed or failed, or have a change pending from an earlier run.
    pub(in crate::engine) fn named<'a>(&self, references: &'a [Reference]) -> Cow<'a, [Reference]> {
        if !references.iter().any(|it| self.is_wildcard(it)) {
            return references.into();
        }
        let mut named = Vec::new();
        for reference in references {
            if !self.is_wildcard(reference) {
                named.push(reference.clone());
                continue;
            }
            let pattern = reference.as_str();
            let depth = self.depth_of(pattern);
            let (history, due) = (
                self.history_at(depth),
                self.pending.left_matching(pattern, depth),
            );
            let due = due.iter().filter(|name| !history.notable.contains(name));
            let names = wildcard::matching(&history.notable, pattern).chain(due);
            let names = names.filter(|name| pattern.ends_with("/*") || !contents::is_name(name));
            // An edit is in the history only in the run that makes it.
            let is_edit = edits::is_name(pattern);
            let names = names.filter(|name| edits::is_name(name) == is_edit);
            let found = names.filter_map(|name| Reference::parse(name.clone()));
            named.extend(found.filter(|found| is_edit || history.get(found).is_some()));
        }
        named.into()
    }

    /// Resolves the subscriptions of a resource before it runs, and records them in `pending`.
    pub(in crate::engine) fn begin_step(&mut self, resource: &Planned, index: usize) {
        self.follow_subscriptions(resource, index);
        self.pending.end_following(resource);
    }

    /// The part of [`Session::begin_step`] that a second turn repeats.
    pub(in crate::engine) fn follow_subscriptions(&mut self, resource: &Planned, index: usize) {
        self.index = index;
        for written in &*edits::subscriptions(&resource.common, resource.reboots()) {
            let depth = self.depth_of(written.as_str());
            let count = self.history_at(depth).len();
            let mut named = self.named(core::slice::from_ref(written));
            self.add_unselected_matches(written, &mut named);
            let named = &named;
            self.handle_late_changes(named, depth);
            self.pending.follow(
                resource,
                &Resolved {
                    written,
                    depth,
                    count,
                    named,
                },
            );
        }
    }

    /// Records the outcome of a resource in `pending`.
    pub(in crate::engine) fn end_step(&mut self, resource: &Planned, index: usize, event: &Event) {
        if event.outcome.failed || !event.unmet.is_empty() {
            let named = self.named(&resource.common.subscribe);
            self.pending.has_lost_subscriber |= named.iter().any(|it| !self.knows(it));
        }
        self.pending.end_step(resource, index, event);
    }

    /// Whether a `require` is met: no resource of that name has failed.
    ///
    /// # Errors
    /// When the resource has no event.
    pub(crate) fn is_met(&self, reference: &Reference) -> Result<bool> {
        self.is_match_met(reference, reference)
    }

    /// As [`Session::is_met`], for one of the resources that `written` matches.
    pub(in crate::engine) fn is_match_met(
        &self,
        reference: &Reference,
        written: &Reference,
    ) -> Result<bool> {
        if contents::is_name(reference.as_str()) && wildcard::is_in(written.as_str()) {
            return Ok(true);
        }
        self.history_of(written)
            .get(reference)
            .map(|past| past.is_met())
            .or_else(|| self.held.has(reference.as_str()).then_some(true))
            .ok_or_else(|| no_events(reference))
    }

    /// Lets `require` find a resource that has succeeded, before its event is recorded. Returns
    /// `false` if the name has an earlier failure, which only recording the event can clear.
    pub(in crate::engine) fn hold(&mut self, resource: &Planned) -> bool {
        let common = &resource.common;
        self.held
            .add(resource.kind.name, &common.name, common.alias.as_deref());
        [&*common.name]
            .into_iter()
            .chain(aliases_of(common.alias.as_deref()))
            .all(|name| {
                let name = [resource.kind.name, "#", name].concat();
                let past = self.history_at(self.depth_of(&name)).named(&name);
                past.is_none_or(|past| past.is_met())
            })
    }

    /// Ends [`Session::hold`] for all resources.
    pub(in crate::engine) fn release_held(&mut self) {
        self.held = scope::Names::default();
    }

    /// Whether a `subscribe` is triggered: a resource of that name has changed.
    ///
    /// # Errors
    /// When the resource has no event, and no unreadable event could belong to it.
    pub(crate) fn has_changed(&self, reference: &Reference) -> Result<bool> {
        self.has_changed_since(reference, self.history_of(reference), None)
    }

    fn has_changed_since(
        &self,
        reference: &Reference,
        history: &History,
        turn: Option<EventId>,
    ) -> Result<bool> {
        match (history.get(reference), self.unreadable) {
            (Some(past), Some(unreadable)) if unreadable > past.latest => Ok(true),
            (Some(past), _) => Ok(past.change_since(turn).is_some()),
            (None, Some(_)) => Ok(true),
            (None, None) => Err(no_events(reference)),
        }
    }

    /// Lists the resources that a subscriber subscribes to, each with the subscriber's event from
    /// the last time it handled that subscription.
    fn followed(
        &self,
        subscriber: &Ready,
        is_dry: bool,
    ) -> Vec<(Reference, &History, Option<EventId>)> {
        if subscriber.common.subscribe.is_empty() {
            return Vec::new();
        }
        let saved = self.keeps_events() || self.is_rehearsal;
        let saved = saved.then(|| Identity::of_saved_subscriber(subscriber, &self.private));
        let identities = [Some(Identity::of(subscriber).subscriber), saved];
        let mut followed = Vec::new();
        for to in &*edits::subscriptions(&subscriber.common, subscriber.reboots()) {
            let written = Reference::parse(edits::as_written(to.as_str()));
            let written = written.as_ref().unwrap_or(to);
            let turn = |(identity, is_dry)| {
                self.history_of(written).last_step(&Subscription {
                    kind: subscriber.kind.name,
                    name: &subscriber.common.name,
                    identity,
                    is_dry,
                    to: written.as_str(),
                })
            };
            // Find the subscriber's latest event for this subscription. A dry run also considers
            // the events of real runs.
            let mut latest = None;
            for identity in identities.into_iter().flatten() {
                latest = latest.max(turn((identity, false)).max(turn((identity, is_dry))));
            }
            let named = self.named(core::slice::from_ref(to));
            // The matches of a wildcard count only where the wildcard is resolved.
            let history = self.history_of(to);
            let counts = |name: &&Reference| {
                let past = history.get(name);
                if edits::is_name(name.as_str()) {
                    // An edit has no further event once it is done, and it may be the subscriber's own.
                    past.is_some_and(|past| Some(past.latest) > latest || !past.is_met())
                        && !self.has_own_subscribers(name.as_str())
                } else {
                    let (common, reboots) = (&subscriber.common, subscriber.reboots());
                    past.is_some() || !self.editable.has(name, common, reboots)
                }
            };
            let named = named.iter().filter(counts);
            followed.extend(named.map(|name| (name.clone(), history, latest)));
        }
        followed
    }

    /// Decides whether `subscriber` must be refreshed, and lists the changes that cause the
    /// refresh.
    ///
    /// # Errors
    /// When it subscribes to a resource without an event.
    pub(in crate::engine) fn refresh(&self, subscriber: &Ready, is_dry: bool) -> Result<Refresh> {
        let written = &subscriber.common.subscribe;
        // Assume that an unreadable event is a change that matches any wildcard.
        let mut changed =
            self.unreadable.is_some() && written.iter().any(|it| self.is_wildcard(it));
        let followed = self.followed(subscriber, is_dry);
        let (mut failed, mut unwritten) = (NameSet::default(), None);
        let (mut events, mut named, mut causes) =
            (NameSet::default(), NameSet::default(), Vec::new());
        for (reference, history, turn) in &followed {
            changed |= self.is_awaited(reference, is_dry)
                || self.has_changed_since(reference, history, *turn)?;
            let past = history.get(reference);
            if let Some(past) = past.filter(|past| !past.is_met()) {
                failed.add(&hide_user_info(reference.as_str()));
                unwritten =
                    unwritten.or_else(|| past.failures().find_map(|id| self.unwritten.get(id)));
            }
            // Count each event once: a `*` can match the name and the alias of one resource. But each
            // path of a tree counts, since a unit among them needs a restart.
            if let Some(change) = past.and_then(|past| past.change_since(*turn)) {
                let (event, name) = (format!("{change}"), reference.as_str());
                let is_new = if edits::is_name(name) && !named.contains(&event) {
                    events.add(&event);
                    events.insert([&event, reference.name()].concat().into())
                } else {
                    named.add(&event);
                    events.insert(event.into())
                };
                if is_new {
                    causes.push(hide_credentials(edits::as_written(name)).into_owned());
                }
            }
        }
        let mut is_pending = self.pending.is_due(&subscriber.common, &failed);
        if let Some(owed) = self.pending.owed_to(subscriber) {
            (changed, is_pending) = (true, is_pending || owed.is_left);
            // A wildcard may have found the same retirements.
            let known: NameSet = causes.iter().map(|cause| (**cause).into()).collect();
            let others = owed.causes.iter().filter(|cause| !known.contains(cause));
            causes.extend(others.map(|cause| String::from(&**cause)));
        }
        let has_others = is_pending || causes.is_empty();
        Ok(match (changed || is_pending, unwritten) {
            (true, None) => Refresh::Yes { causes, has_others },
            (true, Some(title)) => Refresh::Later(Some(title.clone())),
            (false, _) if failed.is_empty() => Refresh::No,
            (false, _) => Refresh::Later(None),
        })
    }

    /// Remembers that a resource is about to change, until its subscribers are refreshed.
    ///
    /// # Errors
    /// When the refreshes that are due cannot be written.
    pub(in crate::engine) fn before_change(
        &mut self,
        resource: &Ready,
        changes_contents: bool,
        edits: &[Text],
        plan: &Plan,
        host: &mut dyn Host,
    ) -> Result<()> {
        Hooks::before_change(resource, &self.cache, host);
        let number = |name: &str, depth| {
            Some(
                scope::at_depth(&self.history, &self.scopes, depth)
                    .named(name)?
                    .index,
            )
        };
        let pending = &mut self.pending;
        pending.before_change(resource, changes_contents, edits, plan, &number, host)?;
        self.save_late_change(resource, edits, host)
    }

    /// Saves the pending refreshes at the end of a run.
    ///
    /// # Errors
    /// When the pending refreshes cannot be written.
    pub(in crate::engine) fn end(
        &mut self,
        is_complete: bool,
        files: &mut dyn Files,
    ) -> Result<()> {
        let may_exist =
            |name: &str| !is_complete || edits::is_name(name) || self.history.named(name).is_some();
        self.pending.save(&may_exist, files)
    }

    /// Records that a resource has handled its subscriptions, unless it was skipped or the refresh
    /// has failed.
    pub(super) fn add_steps<'a>(
        &mut self,
        record: &Record,
        identity: Identity,
        is_dry: bool,
        followed: impl Iterator<Item = &'a str>,
    ) {
        let Outcome {
            skipped,
            failed,
            refreshed,
            ..
        } = record.outcome;
        let followed = followed.chain(refreshed.then_some(scope::ANY_REFRESH));
        for to in followed.filter(|_| !skipped && (refreshed || !failed)) {
            let subscription = Subscription {
                kind: &record.kind,
                name: &record.name,
                identity: identity.subscriber,
                is_dry,
                to,
            };
            self.history_at_mut(self.depth_of(to))
                .add_step(&subscription, record.id);
        }
    }
}

#[cold]
fn no_events(reference: &Reference) -> Error {
    Error::invalid(format!("no events found for {reference}"))
}
