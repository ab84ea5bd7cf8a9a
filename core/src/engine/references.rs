//! Finds each `require` and `subscribe` that no earlier resource satisfies, and subscribers that
//! cannot be told apart.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::editable::Editable;
use super::{Event, Note, Session, Stage, wildcard};
use crate::error::Error;
use crate::host::Files;
use crate::render::Env;
use crate::resource::{Planned, Reference, contents};
use crate::roster::aliases_of;
use crate::text::nearest::hint;
use crate::value::{NameMap, NameSet, Text};

/// The earlier resources that a `require` or `subscribe` can refer to.
#[derive(Default)]
pub(super) struct Earlier {
    /// The `type#name` and `type#alias` of each earlier resource.
    names: NameSet,
    /// Further names, which are sorted in only when a reference needs them.
    unsorted: Vec<String>,
    /// The [`contents::name`] of each earlier `file` that copies a directory.
    copies: NameSet,
    editable: Editable,
    /// The resource types with an empty `each`. A wildcard reference to such a type is allowed to
    /// match nothing.
    emptied: Vec<Text>,
    /// Whether `names` may lack some earlier resources, such as those of a child manifest.
    pub(super) is_incomplete: bool,
    /// Whether the name of an earlier resource could not be evaluated.
    pub(super) has_unknown_name: bool,
    /// Whether an earlier `apply` has resources that only the run will know.
    pub(super) is_after_apply: bool,
    /// Whether `control` skips an earlier `apply`, which a wildcard may have been meant for.
    pub(super) has_skipped_child: bool,
    reported: usize,
}

impl Earlier {
    pub(super) fn add(&mut self, resource: &Planned, env: &Env<'_>) {
        self.editable.add(resource, env);
        let common = &resource.common;
        for name in [&*common.name]
            .into_iter()
            .chain(aliases_of(common.alias.as_deref()))
        {
            self.add_name(resource.kind.name, name);
        }
        if resource.kind.interaction.is_file
            && let Some(name) = contents::name(resource.kind, common)
        {
            self.copies.insert(name);
        }
    }

    pub(super) fn add_name(&mut self, kind: &str, name: &str) {
        self.unsorted.push([kind, "#", name].concat());
    }

    /// Records that an `each` produced no resources of type `kind`.
    pub(super) fn add_none(&mut self, kind: &Text) {
        if !self.emptied.contains(kind) {
            self.emptied.push(kind.clone());
        }
    }

    /// Returns a warning for each reference of `resource` that matches neither an earlier resource
    /// nor an event in the session. `all` lists the resources of its manifest.
    pub(super) fn unsatisfied(
        &mut self,
        resource: &Planned,
        all: &[Planned],
        session: &Session,
        files: &dyn Files,
    ) -> Vec<Error> {
        let common = &resource.common;
        let mut warnings = Vec::new();
        for (word, references) in [
            ("require", &common.require),
            ("subscribe", &common.subscribe),
        ] {
            for reference in references {
                while let Some(name) = self.unsorted.pop() {
                    self.names.insert(name.into());
                }
                let copy = reference.as_str().strip_suffix('*');
                let is_edited = |paths: &Editable| paths.has(reference, common, resource.reboots());
                if word == "subscribe"
                    && (copy.is_some_and(|name| self.copies.contains(name))
                        || is_edited(&self.editable)
                        || is_edited(&session.editable))
                {
                    continue;
                }
                let is_complete = !self.is_incomplete && !self.has_unknown_name;
                let is_copied = |paths: &Editable| {
                    paths.is_copied(reference, common, resource.reboots(), files)
                };
                if is_complete
                    && self.reported < MOST
                    && !self.has(reference, session)
                    && !(word == "subscribe"
                        && [&self.editable, &session.editable]
                            .into_iter()
                            .any(is_copied))
                {
                    self.reported += 1;
                    warnings.push(unmet(word, reference, resource, all));
                }
            }
        }
        warnings
    }

    fn has(&self, reference: &Reference, session: &Session) -> bool {
        let text = reference.as_str();
        if !wildcard::is_in(text) {
            return self.is_after_apply || self.names.contains(text) || session.knows(reference);
        }
        if self.has_skipped_child
            || self.emptied.iter().any(|kind| **kind == *reference.kind())
            || wildcard::has_match(&self.names, text)
        {
            return true;
        }
        let is_open = self.is_after_apply || session.summary().total > 0;
        if is_open {
            session.unresolved.borrow_mut().wildcards.or_default(text);
        }
        is_open
    }

    /// Tells the session of the types with an empty `each`, for the wildcards of other manifests.
    pub(super) fn share_emptied(&self, session: &Session) {
        for kind in &self.emptied {
            session.unresolved.borrow_mut().emptied.add(kind);
        }
    }
}

/// What a run knows about references to resources of other manifests.
#[derive(Debug, Default)]
pub(super) struct Unresolved {
    /// The wildcards that match nothing in their own manifest, and whether each was searched for.
    wildcards: NameMap<bool>,
    searches: usize,
    /// See [`Earlier::emptied`].
    emptied: NameSet,
    /// Whether a child manifest was skipped or has failed, so that its resources are not known.
    is_incomplete: bool,
    /// Whether a dry run could not read a child manifest, because a file does not exist yet.
    pub(super) has_waiting_child: bool,
}

/// Warns of the wildcards of a resource that have matched nothing in the whole run so far.
pub(super) fn warn_of_wildcards(resource: &Planned, event: &Event, stage: &mut Stage<'_>) {
    let (common, session) = (&resource.common, &*stage.session);
    let mut open = session.unresolved.borrow_mut();
    if event.outcome.skipped || event.outcome.failed {
        open.is_incomplete |= resource.kind.name == "apply";
        return;
    }
    if open.wildcards.is_empty()
        || open.is_incomplete
        || open.has_waiting_child
        || session.keeps_events()
    {
        return;
    }
    for (word, references) in [
        ("require", &common.require),
        ("subscribe", &common.subscribe),
    ] {
        for reference in references {
            if open.wildcards.get(reference.as_str()) == Some(&false)
                && open.searches < MOST
                && !(word == "subscribe"
                    && (session.has_copy(reference.as_str())
                        || session.editable.has(reference, common, resource.reboots())))
            {
                *open.wildcards.or_default(reference.as_str()) = true;
                open.searches += 1;
                let (reboots, host) = (resource.reboots(), &*stage.host);
                if !(open.emptied.contains(reference.kind())
                    || session.has_match(reference)
                    || (word == "subscribe"
                        && session.editable.is_copied(reference, common, reboots, host)))
                {
                    stage
                        .observer
                        .note(&Note::Fault(&unmet(word, reference, resource, &[])));
                }
            }
        }
    }
}

/// Warns of different commands in one manifest that subscribe under the same name.
pub(super) fn same_commands(resources: &[Planned]) -> Vec<Error> {
    let (mut latest, mut warnings) = (NameMap::default(), Vec::new());
    for resource in resources {
        let common = &resource.common;
        // Entries of the same `each` have one position, and get a separate warning.
        if resource.kind.interaction.is_command
            && !common.subscribe.is_empty()
            && let Some(other) = latest.insert(resource.title().into(), resource)
            && other.common.name == common.name
            && other.common.site.span != common.site.span
            && warnings.len() < MOST
            && other.subscriber_identity() != resource.subscriber_identity()
        {
            let line = other.common.site.position().line;
            let text = format!(
                "the command in line {line} has the same name, so reports cannot tell their refreshes apart: give each command its own name"
            );
            warnings.push(
                Error::invalid(text)
                    .at(common.site.clone())
                    .doing(["in ", &resource.id()].concat()),
            );
        }
    }
    warnings
}

/// The maximum number of references to report, since each report searches the whole manifest.
const MOST: usize = 100;

/// The maximum number of resource names to search for a "did you mean" hint.
const COMPARED: usize = 1_000;

#[cold]
fn unmet(word: &str, reference: &Reference, of: &Planned, all: &[Planned]) -> Error {
    let why = if wildcard::is_in(reference.as_str()) {
        "which matches no earlier resource".into()
    } else if let Some(later) = all.iter().find(|other| other.is(reference)) {
        let line = later.common.site.position().line;
        format!("which is not defined until line {line}")
    } else {
        let others = all.iter().filter(|other| !core::ptr::eq(*other, of));
        let ids: Vec<String> = others.take(COMPARED).map(Planned::id).collect();
        let near = hint(reference.as_str(), ids.iter().map(String::as_str));
        format!("which is not in this manifest{near}")
    };
    let text = format!("{} has {word} {reference}, {why}", of.id());
    Error::invalid(text).at(of.common.site.clone())
}
