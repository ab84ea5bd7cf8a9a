//! Keeps the resources that `--select` leaves out in the history.
//!
//! Such a resource does not meet a `require`. It is not a failure either, which would postpone the
//! refreshes that are due.

use alloc::borrow::Cow;

use super::{Names, Session};
use crate::engine::{Event, wildcard};
use crate::resource::{Common, Identity, Planned, Reference, Type, contents, edits};
use crate::roster::aliases_of;
use crate::text::secret::hide_user_info;
use crate::value::Text;

impl Session {
    /// Lets references find a resource, without counting it in the summary of the run.
    pub(in crate::engine) fn record_uncounted(&mut self, event: &Event, common: &Common) {
        let record = event.record();
        self.remember(&record, event.noop, &Identity::default);
        if contents::name(event.kind, common).is_some() {
            self.remember_contents(&record, false, event.noop);
        }
    }

    /// Notes in all running manifests that a resource was left out.
    pub(in crate::engine) fn mark_unselected(&mut self, kind: &Type, common: &Common) {
        for name in aliases_of(common.alias.as_deref()).chain([&*common.name]) {
            let name = Text::from([kind.name, "#", &hide_user_info(name)].concat());
            for depth in 0..=self.depth() {
                let history = self.history_at_mut(depth);
                history.unselected.insert(name.clone());
            }
        }
    }

    /// Whether a resource of the current manifest, or below it, was left out.
    pub(in crate::engine) fn has_unselected(&self) -> bool {
        self.selection.is_partial() && !self.history_at(self.depth()).unselected.is_empty()
    }

    /// The first resource that the `require` entry `written` names, and that was left out.
    pub(in crate::engine) fn unselected(&self, written: &Reference) -> Option<Reference> {
        if !self.selection.is_partial() {
            return None;
        }
        let all = &self.history_of(written).unselected;
        let pattern = hide_user_info(written.as_str());
        let is_missing = |name: &&Text| !self.has_run_in_role(name);
        let name = if self.is_wildcard(written) {
            wildcard::matching(all, &pattern).find(is_missing)
        } else {
            all.get(&pattern).filter(is_missing)
        };
        Reference::parse(name?.clone())
    }

    /// Whether each `require` of a later resource is sure to name nothing that is left out.
    /// `coming` names the resources of its manifest that run before it.
    pub(in crate::engine) fn will_meet(&self, resource: &Common, coming: &Names) -> bool {
        resource.require.iter().all(|written| {
            coming.has(written.as_str())
                || (self.knows(written) && self.unselected(written).is_none())
        })
    }

    /// Adds the resources that a wildcard subscription matches, and that were left out. A selected
    /// resource may still change what they manage. A path needs no help, since all roles share it.
    pub(super) fn add_unselected_matches(
        &self,
        written: &Reference,
        named: &mut Cow<'_, [Reference]>,
    ) {
        if self.selection.is_partial()
            && self.is_wildcard(written)
            && !written.name().starts_with('/')
        {
            let names = wildcard::matching(&self.history_of(written).unselected, written.as_str());
            named
                .to_mut()
                .extend(names.filter_map(|name| Reference::parse(name.clone())));
        }
    }

    /// Whether the nearest role that has a resource of this name has run all of them. Several roles
    /// may install one package, and each requires its own.
    fn has_run_in_role(&self, name: &str) -> bool {
        let mut scopes = self.scopes.iter().rev();
        let nearest = scopes.find(|scope| self.held.has(name) || scope.names.has(name));
        nearest.is_some_and(|scope| !scope.history.unselected.contains(name))
    }

    /// Whether a resource that `subscriber` subscribes to has changed in this run, or would have.
    pub(in crate::engine) fn is_triggered(&self, subscriber: &Planned) -> bool {
        let all = edits::subscriptions(&subscriber.common, subscriber.reboots());
        all.iter().any(|written| {
            let history = self.history_of(written);
            let named = self.named(core::slice::from_ref(written));
            let named = named
                .iter()
                .filter(|name| !self.has_own_subscribers(name.as_str()));
            let mut pasts = named.filter_map(|name| history.get(name));
            pasts.any(|past| past.change_since(None).is_some())
        })
    }

    /// The number of resources so far that may have changed the machine.
    pub(in crate::engine) fn changes(&self) -> u64 {
        self.own.changed.saturating_add(self.own.failed)
    }
}
