//! Finds the manifest in which a reference is resolved, so that roles can use the same names.
//!
//! A path, or the name of a package, service or the like, means the same in the whole run. An alias,
//! a label and a wildcard that starts with `*` are first matched against the earlier resources in
//! the same invocation of their manifest, including child manifests. If none matches, the calling
//! manifest is tried, and so on upwards.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Session;
use crate::engine::event::Record;
use crate::engine::history::{History, Subscription};
use crate::engine::id::EventId;
use crate::engine::pending::Open;
use crate::engine::wildcard;
use crate::resource::{Common, Identity, Ready, Reference, Type};
use crate::roster::aliases_of;
use crate::text::secret::{hide_credentials, hide_user_info};
use crate::value::{NameMap, NameSet, Text};

/// A child manifest that is running.
#[derive(Debug, Default)]
pub(super) struct Scope {
    /// The number of child manifests that started before this one.
    number: usize,
    pub(super) history: History,
    /// The resources in `history`.
    pub(super) names: Names,
    /// The whole files that were up to date here because another manifest had just written them:
    /// their `type#name`, by name and by alias.
    repeated: NameMap<Text>,
}

/// A child manifest that has ended.
#[derive(Debug)]
pub(in crate::engine) struct Closed {
    scope: Option<Scope>,
    open: Option<Open>,
}

/// The `type#name` and `type#alias` of some resources, sorted for wildcard searches.
#[derive(Debug, Default)]
pub(in crate::engine) struct Names {
    names: NameSet,
    aliases: NameSet,
}

impl Names {
    pub(in crate::engine) fn add(&mut self, kind: &str, name: &str, alias: Option<&str>) {
        self.names.insert([kind, "#", name].concat().into());
        for alias in aliases_of(alias) {
            self.aliases.add(&[kind, "#", alias].concat());
        }
    }

    /// Whether a resource has exactly this name or alias.
    pub(super) fn has(&self, name: &str) -> bool {
        self.names.contains(name) || self.aliases.contains(name)
    }
}

impl Session {
    /// Adds an event to the history of each child manifest that is running.
    pub(super) fn add_to_scopes(
        &mut self,
        record: &Record,
        is_dry: bool,
        identity: &dyn Fn() -> Identity,
    ) {
        if self.scopes.is_empty() {
            return;
        }
        let qualified = |name: &Text| Text::from([&record.kind, "#", name].concat());
        let id = qualified(&record.name);
        let is_repeated = !record.outcome.skipped
            && self.history.notable.contains(&id)
            && identity().whole_file.is_some();
        for scope in &mut self.scopes {
            scope.history.add(record, is_dry, identity);
            scope
                .names
                .add(&record.kind, &record.name, record.alias.as_deref());
            if is_repeated {
                for name in [&record.name].into_iter().chain(&record.alias) {
                    scope.repeated.insert(qualified(name), id.clone());
                }
            }
        }
    }

    /// A number for the current invocation of a manifest; 0 for the outermost manifest.
    pub(super) fn invocation(&self) -> u64 {
        self.scopes
            .last()
            .map_or(0, |scope| scope.number as u64 + 1)
    }

    /// Starts the scope of a child manifest, which receives all events until
    /// [`Session::close`] is called.
    pub(in crate::engine) fn enter_scope(&mut self) {
        self.scopes.push(Scope {
            number: self.children,
            ..Scope::default()
        });
        self.children += 1;
    }

    /// Leaves the current child manifest.
    pub(in crate::engine) fn close(&mut self) -> Closed {
        Closed {
            scope: self.scopes.pop(),
            open: self.pending.leave_child(),
        }
    }

    /// Enters a child manifest again, until [`Session::close`] is called.
    pub(in crate::engine) fn reopen(&mut self, closed: Closed) {
        self.scopes.extend(closed.scope);
        self.pending.reopen_child(closed.open);
    }

    /// Whether the current manifest is a child, and has applied children itself.
    pub(in crate::engine) fn has_grandchildren(&self) -> bool {
        self.scopes
            .last()
            .is_some_and(|it| it.number + 1 < self.children)
    }

    /// The depth of the current manifest; 0 for the outermost.
    pub(in crate::engine) fn depth(&self) -> usize {
        self.scopes.len()
    }

    /// The depth of the manifest in which a reference is resolved.
    pub(in crate::engine) fn depth_of(&self, reference: &str) -> usize {
        self.depth_after(&self.held, reference)
    }

    /// As [`Session::depth_of`], once the resources `coming` of the current manifest have run too.
    pub(in crate::engine) fn depth_after(&self, coming: &Names, reference: &str) -> usize {
        if self.scopes.is_empty() {
            return 0;
        }
        let reference = &*hide_user_info(reference);
        let scopes = self.scopes.iter().enumerate().rev();
        let scopes = scopes.map(|(at, scope)| (at + 1, &scope.names));
        for (depth, known) in [(self.depth(), coming)].into_iter().chain(scopes) {
            if wildcard::has_match(&known.names, reference) {
                return if self.is_shared(reference) { 0 } else { depth };
            }
            if wildcard::has_match(&known.aliases, reference) {
                return depth;
            }
        }
        0
    }

    /// Whether a reference that matches the name of a resource means the same in all manifests.
    fn is_shared(&self, reference: &str) -> bool {
        // In the history of the whole run, the name would also mean the alias of another role.
        let is_alias = || {
            self.history
                .named(reference)
                .is_some_and(|past| past.is_alias)
        };
        let starts_with_star = reference
            .split('#')
            .nth(1)
            .is_some_and(|name| name.starts_with('*'));
        !is_label(reference) && !starts_with_star && !is_alias()
    }

    /// Warns if a subscriber is not refreshed only because a reference ends at its role, where the
    /// author may have meant more.
    pub(in crate::engine) fn missed_change(
        &self,
        subscriber: &Ready,
        is_dry: bool,
    ) -> Option<String> {
        // An equal subscriber of another role may have been refreshed since the change.
        let refreshed = || self.last_refresh(subscriber, is_dry);
        subscriber.common.subscribe.iter().find_map(|to| {
            let scope = self.scopes[..self.depth_of(to.as_str())].last()?;
            let is_own = match to.name() {
                "*" => !is_all(to),
                _ => is_label(to.as_str()) || !wildcard::has_match(&scope.names.names, to.as_str()),
            };
            let outside = wildcard::matching(&self.history.notable, to.as_str());
            let outside = outside.take(if is_own { 0 } else { COMPARED });
            let repeated = wildcard::matching_keys(&scope.repeated, to.as_str()).take(COMPARED);
            let repeated = repeated.filter_map(|name| scope.repeated.get(name));
            let name = outside.chain(repeated).find(|name| {
                let past = self.history.named(name).filter(|past| past.is_name);
                !scope.history.notable.contains(name)
                    && past.and_then(|past| past.change_since(None)) > refreshed()
            })?;
            Some(format!(
                "{} has changed outside of this role, but {} means only the changes of this role: \
                 subscribe to the names that you mean",
                hide_credentials(name),
                hide_credentials(to.as_str()),
            ))
        })
    }

    /// The latest refresh of a subscriber, or of an equal subscriber in another role.
    pub(super) fn last_refresh(&self, subscriber: &Ready, is_dry: bool) -> Option<EventId> {
        self.history.last_step(&Subscription {
            kind: subscriber.kind.name,
            name: &subscriber.common.name,
            identity: Identity::of(subscriber).subscriber,
            is_dry,
            to: ANY_REFRESH,
        })
    }

    /// The history in which a reference is resolved.
    pub(super) fn history_of(&self, reference: &Reference) -> &History {
        self.history_at(self.depth_of(reference.as_str()))
    }

    pub(super) fn history_at(&self, depth: usize) -> &History {
        at_depth(&self.history, &self.scopes, depth)
    }

    pub(super) fn history_at_mut(&mut self, depth: usize) -> &mut History {
        let scope = self.scopes[..depth].last_mut();
        scope.map_or(&mut self.history, |it| &mut it.history)
    }

    /// The journal names of a resource in the current manifest: its name and alias, qualified for
    /// each enclosing manifest.
    pub(in crate::engine) fn journal_names(&self, kind: &str, common: &Common) -> Vec<String> {
        let mut all = Vec::new();
        for name in [&*common.name]
            .into_iter()
            .chain(aliases_of(common.alias.as_deref()))
        {
            let name = [kind, "#", name].concat();
            all.extend((0..=self.depth()).map(|depth| self.journal_name(&name, depth)));
        }
        all
    }

    /// Formats a name or reference for the journal, qualified by the manifest at `depth`.
    pub(in crate::engine) fn journal_name(&self, name: &str, depth: usize) -> String {
        match self.scopes[..depth].last() {
            Some(scope) => format!("{} {}", scope.number, hide_credentials(name)),
            None => hide_credentials(name).into_owned(),
        }
    }
}

/// The history of the running manifest at nesting level `depth`.
pub(super) fn at_depth<'a>(top: &'a History, scopes: &'a [Scope], depth: usize) -> &'a History {
    scopes[..depth].last().map_or(top, |it| &it.history)
}

/// Whether the name in `type#name` is the author's own choice, and not that of a thing on the machine.
fn is_label(reference: &str) -> bool {
    let (kind, name) = reference.split_once('#').unwrap_or_default();
    Type::from_name(kind).is_none_or(|kind| {
        let is_labelled_part = kind.interaction.is_part && !name.starts_with('/');
        kind.interaction.is_command || kind.name == "apply" || is_labelled_part
    })
}

/// Whether a reference is the `*` of a type in which that name means everything, as in `package#*`.
pub(super) fn is_all(reference: &Reference) -> bool {
    let has_all = |kind: &Type| kind.interaction.ensure_of_all.is_some();
    reference.name() == "*" && Type::from_name(reference.kind()).is_some_and(has_all)
}

/// The subscription under which the run's history has the latest refresh of a subscriber.
pub(super) const ANY_REFRESH: &str = "";

/// The maximum number of changed resources that `missed_change` examines for each subscription.
const COMPARED: usize = 100;
