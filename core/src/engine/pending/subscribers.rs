//! The subscribers of a run, and the names under which they are stored.
//!
//! A stored name consists of the manifest's route (its chain of `apply` resources) and `type#name`.
//! Different commands that share a name within a manifest also get a short digest of their
//! properties. `redaction` names the subscribers that have a secret.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::Change;
use super::due::{Due, scoped};
use super::redaction::Redacted;
use super::route::Application;
use crate::resource::{Planned, edits};
use crate::text::secret::Secrets;
use crate::value::{NameMap, NameSet, Text};

/// A resource with `subscribe`.
#[derive(Debug)]
pub(super) struct Subscriber {
    pub(super) resource: Planned,
    pub(super) application: Rc<Application>,
    /// The subscriber's `type#name`.
    pub(super) name: Text,
    /// Usually empty. Distinguishes subscribers with the same name.
    pub(super) suffix: String,
    /// Replaces `name` and `suffix` in the records, if they would reveal a secret.
    pub(super) redacted: Option<Redacted>,
    /// The subscriber's name in records written by ccm 0.3.0 or earlier.
    pub(super) old_name: Text,
    /// The resolved subscriptions, keyed by resource name. They are filled in when the subscriber
    /// runs.
    pub(super) followed: NameMap<Followed>,
    /// Set when the subscriber was refreshed, or did not need it. The text is equal for subscribers
    /// whose refreshes have the same effect, such as one service in two roles.
    pub(super) served_as: Option<Text>,
    /// Whether the subscriber has run, without a failure or an unmet requirement.
    pub(super) is_met: bool,
    /// Whether the subscriber has made an edit, and its record on disk still lacks that the
    /// subscriber does not follow it.
    pub(super) has_own_edit: bool,
}

/// A resolved subscription to one resource name.
#[derive(Debug, Default)]
pub(super) struct Followed {
    /// The manifest in which the reference is resolved.
    pub(super) scope: Rc<Application>,
    /// Whether an earlier run left a change to this resource pending within `scope`.
    pub(super) is_left: bool,
}

impl Subscriber {
    /// The subscriber's entry in [`Due::done`], for a reference resolved in `scope`.
    pub(super) fn entry(&self, scope: &str) -> Text {
        match &self.redacted {
            Some(names) if names.is_unique => self.entry_of(scope, &names.shared),
            Some(names) => self.entry_of(scope, &names.exact),
            None => self.plain_entry(scope),
        }
    }

    /// The entry that stands for all commands that differ from this one only in a secret.
    pub(super) fn shared_entry(&self, scope: &str) -> Option<Text> {
        Some(self.entry_of(scope, &self.redacted.as_ref()?.shared))
    }

    /// The entry with the real name.
    pub(super) fn plain_entry(&self, scope: &str) -> Text {
        self.entry_with(scope, &self.suffix)
    }

    fn entry_with(&self, scope: &str, suffix: &str) -> Text {
        self.entry_of(scope, &[&self.name, suffix].concat())
    }

    fn entry_of(&self, scope: &str, name: &str) -> Text {
        scoped(scope, &[&self.application.route, name].concat())
    }

    /// Each form in which an earlier run may have stored [`Subscriber::entry`].
    fn entries(&self, scope: &str) -> [Option<Text>; 3] {
        let names = self.redacted.as_ref();
        let exact = names.map(|names| self.entry_of(scope, &names.exact));
        [
            Some(self.plain_entry(scope)),
            self.shared_entry(scope),
            exact,
        ]
    }

    /// Whether `entries` has this subscriber's entry, in any form.
    pub(super) fn is_among(&self, entries: &BTreeSet<Text>, scope: &str) -> bool {
        let own = self.entries(scope);
        own.iter().flatten().any(|entry| entries.contains(entry))
    }

    /// Removes this subscriber from a set like [`Due::owed`], and returns whether it was there.
    pub(super) fn remove_from(&self, owed: &mut BTreeSet<Text>) -> bool {
        let before = owed.len();
        for entry in self.entries("").iter().flatten() {
            owed.remove(entry);
        }
        owed.len() < before
    }

    fn has_secret_name(&self) -> bool {
        self.redacted.as_ref().is_some_and(|names| names.is_in_name)
    }

    /// The subscriber's entry in another manifest's record. Commands always get a digest, since
    /// that manifest may use the same name for a different command.
    pub(super) fn foreign_entry(&self, scope: &str) -> Text {
        if self.resource.kind.interaction.is_command
            && self.suffix.is_empty()
            && self.redacted.is_none()
        {
            self.entry_with(scope, &suffix(&self.resource, 0))
        } else {
            self.entry(scope)
        }
    }

    /// The subscriber's entries in [`Due::only`]. They include its manifest's route, so that the
    /// refresh stays pending while that manifest is skipped. The result may be empty: a name with
    /// a secret is left out, because that name changes with the secret.
    pub(super) fn waiting_names(&self, due: &Due) -> impl Iterator<Item = Text> {
        let (own, route) = if due.is_old() {
            (&self.old_name, None)
        } else {
            (&self.name, Some(&self.application.route))
        };
        let route = route.filter(|it| !it.is_empty());
        // A subscriber that only ran too early waits by its role. Its name would also mean the
        // commands of that name in other roles.
        let name = (route.is_none() || self.served_as.is_none()).then_some(own);
        let name = name.filter(|_| !self.has_secret_name());
        route.into_iter().chain(name).cloned()
    }

    /// Whether this subscriber has run, and it or an equal subscriber has handled the `change` to
    /// `name`. An edit after the subscriber is left to [`super::late`].
    pub(super) fn has_handled(&self, name: &str, change: &Change) -> bool {
        self.served_as
            .as_ref()
            .is_some_and(|effect| change.effects.contains(effect) || edits::is_name(name))
    }

    /// Whether this subscriber still needs a refresh according to `due`.
    pub(super) fn is_in(&self, due: &Due, scope: &str) -> bool {
        let is_old = due.is_old();
        let own = if is_old { &self.old_name } else { &self.name };
        due.allows(self.application.names(is_old).chain([own]))
            && !(is_old && due.done.contains(own))
            && !self.is_among(&due.done, scope)
            // Also try the entry with a suffix: other commands with this name may have been removed
            // since the record was written.
            && !(self.suffix.is_empty()
                && !due.done.is_empty()
                && due.done.contains(&self.entry_with(scope, &suffix(&self.resource, 0))))
    }
}

/// The [`Subscriber::suffix`] of each subscriber of one manifest.
pub(super) fn suffixes(all: &[&Planned]) -> Vec<String> {
    let mut counts = NameMap::<usize>::default();
    for resource in all.iter().filter(|it| it.kind.interaction.is_command) {
        *counts.or_default(&resource.id()) += 1;
    }
    let mut alike = NameMap::<NameSet>::default();
    let suffix_of = |resource: &&Planned| {
        if counts.get(&resource.id()).is_none_or(|count| *count == 1) {
            return String::new();
        }
        // Number the duplicates, since `each` entries that differ only in their key share a digest.
        let alike =
            alike.or_default(&(resource.id() + &resource.command_digest(&Secrets::default())));
        let identity = resource.subscriber_identity();
        alike.add(&identity);
        suffix(resource, alike.index_of(&identity).unwrap_or_default())
    };
    all.iter().map(suffix_of).collect()
}

fn suffix(resource: &Planned, number: usize) -> String {
    format!(
        "\t{} {number}",
        resource.command_digest(&Secrets::default())
    )
}
