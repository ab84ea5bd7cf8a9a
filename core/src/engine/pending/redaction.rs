//! Keeps secrets and the builder's path out of the records, since an image is handed to others.
//!
//! A name is stored with `REDACTED` in place of its secrets. Where that does not identify a
//! resource, a running machine adds [`EXACT`] and a 24-bit digest of the real name. An image gets
//! no such digest, which could confirm a guessed password: it repeats a refresh instead.
//!
//! Names in plain text, as ccm 0.5.0 and earlier stored them, still match.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::due::{Changes, Due, retain};
use super::route::Application;
use super::{Pending, names};
use crate::engine::Plan;
use crate::host::Host;
use crate::resource::{Planned, short_digest};
use crate::text::secret::{Secrets, hide_credentials};
use crate::text::{path, sha256};
use crate::value::{NameMap, Text};

/// The stored names of a subscriber that has a secret.
#[derive(Debug)]
pub(super) struct Redacted {
    /// The name without anything that depends on a secret. Commands that differ only in a secret
    /// share it, and then it stands for all of them.
    pub(super) shared: Text,
    /// `shared` with a digest of the secret.
    pub(super) exact: Text,
    /// Whether no other subscriber of the manifest has the same `shared`.
    pub(super) is_unique: bool,
    /// Whether the secret is in the name, rather than in another property.
    pub(super) is_in_name: bool,
}

impl Redacted {
    /// The stored names of each subscriber of one manifest; `None` where the usual name reveals no
    /// secret.
    pub(super) fn of(
        all: &[&Planned],
        suffixes: &[String],
        private: &Secrets,
    ) -> Vec<Option<Self>> {
        let (mut redacted, mut counts) = (Vec::new(), NameMap::<usize>::default());
        for (resource, suffix) in all.iter().zip(suffixes) {
            let new = Self::new(resource, suffix, private);
            if let Some(new) = &new {
                *counts.or_default(&new.shared) += 1;
            }
            redacted.push(new);
        }
        for names in redacted.iter_mut().flatten() {
            names.is_unique = counts.get(&names.shared) == Some(&1);
        }
        redacted
    }

    fn new(resource: &Planned, suffix: &str, private: &Secrets) -> Option<Self> {
        let id = resource.id();
        let name = without_secrets(&id, resource, private);
        if name.is_none() && (suffix.is_empty() || private.is_empty()) {
            return None;
        }
        let properties = resource.command_digest(private);
        if name.is_none() && properties == resource.command_digest(&Secrets::default()) {
            return None;
        }
        let public = properties + &resource.label_digest(private) + &written(resource, private);
        let digest = short_digest(&[public.into()]);
        let shared = format!("{}\t{digest}", name.as_deref().unwrap_or(&id));
        Some(Self {
            exact: exact(&shared, &(id + suffix)),
            shared: shared.into(),
            is_unique: false,
            is_in_name: name.is_some(),
        })
    }
}

impl Pending {
    /// The name of the record that belongs to this manifest, whose path is in `self.manifest`.
    ///
    /// An image gets a digest of the path. A reproducible image must not depend on the folder, so
    /// it gets a digest of the YAML file's name and text. Other sites may share it.
    pub(super) fn record_name(&self, plan: &Plan, private: &Secrets, host: &dyn Host) -> Text {
        let path = &*self.manifest;
        // A folder and a tarball of one site give the same name.
        let mut file = String::from(match path::name(path) {
            name if name.ends_with(".yaml") || name.ends_with(".yml") => name,
            _ => "manifest.yaml",
        });
        if let Some((source, _)) = &plan.world.slips.manifest {
            file.push_str(&private.hide(source.text()));
        }
        let digest = |start, text: &str| format!("{start}{:.16}", sha256(text.as_bytes()));
        let all = [path, &digest(IMAGE, path), &digest(SHARED, &file)];
        let new = match (self.is_image, host.build_time()) {
            (false, _) => all[0],
            (true, None) => all[1],
            (true, Some(_)) => all[2],
        };
        let stored = self.store.written();
        let old = all.into_iter().find(|name| stored.get(name).is_some());
        old.unwrap_or(new).into()
    }

    /// Whether the change `name` may belong to another site that shares this manifest's record.
    pub(super) fn is_of_other_site(&self, name: &Text) -> bool {
        self.manifest.starts_with(SHARED)
            && self.left.get(name).is_some()
            && !self.planned.contains(name)
            && !self.gone.contains(name)
    }

    /// The children of a manifest. Their routes depend on no secret in an image, and are plain on a
    /// running machine. A child keeps the other form for as long as a record has it.
    pub(super) fn routed_children(
        &self,
        caller: &Rc<Application>,
        plan: &Plan,
        private: &Secrets,
    ) -> Vec<(usize, Rc<Application>)> {
        let none = &Secrets::default();
        let (usual, other) = if self.is_image {
            (private, none)
        } else {
            (none, private)
        };
        let mut children = caller.children(plan, usual);
        if private.is_empty() || self.stored_routes.is_empty() {
            return children;
        }
        let is_stored = |child: &Application| {
            let mut found = self.stored_routes.starting_with(&child.route);
            found.next().is_some()
        };
        for (child, other) in children.iter_mut().zip(caller.children(plan, other)) {
            if !is_stored(&child.1) && is_stored(&other.1) {
                *child = other;
            }
        }
        children
    }

    /// Chooses the stored names of a manifest's resources that have a secret in their name, and
    /// finds the changes that earlier runs have left under those names.
    pub(super) fn redact_names(&mut self, plan: &Plan, private: &Secrets) {
        let may_have_secret = |it: &&Planned| !private.is_empty() || it.common.name.contains('?');
        for resource in plan.resources.iter().filter(may_have_secret) {
            for name in names(resource.kind, &resource.common) {
                if self.stored_names.get(&name).is_none()
                    && let Some(shared) = without_secrets(&name, resource, private)
                {
                    self.redact_name(name, shared);
                }
            }
        }
    }

    fn redact_name(&mut self, name: Text, shared: Text) {
        let exact = exact(&shared, &name);
        let mut chosen = if self.is_image { &shared } else { &exact };
        for stored in [&exact, &shared] {
            for changes in self.others.values_mut().iter_mut().chain([&mut self.left]) {
                if let Some(due) = changes.get(stored).cloned() {
                    add(changes, &name, due);
                    self.matched.insert(stored.clone());
                    chosen = stored;
                }
            }
        }
        if let Some(due) = self
            .left
            .get(&name)
            .filter(|_| self.matched.contains(chosen))
        {
            let callers = self.open.iter().map(|open| &*open.application.route);
            self.index
                .add_late(&name, due, &callers.collect::<Vec<_>>());
        }
        self.stored_names.insert(name, chosen.clone());
    }

    /// The name under which a change to the resource `name` is stored.
    pub(super) fn stored_name<'a>(&'a self, name: &'a Text) -> &'a Text {
        self.stored_names.get(name).unwrap_or(name)
    }

    /// Converts changes to the form in which they are stored.
    pub(super) fn redacted(&self, changes: &Changes) -> Changes {
        let mut stored = Changes::default();
        for (name, due) in changes.iter() {
            if due.is_open() && !self.matched.contains(name) {
                let mut due = due.clone();
                if self.is_image {
                    retain(&mut due.done, &|entry| !entry.contains(EXACT));
                    retain(&mut due.owed, &|entry| !entry.contains(EXACT));
                }
                add(&mut stored, self.stored_name(name), due);
            }
        }
        stored
    }
}

fn add(changes: &mut Changes, name: &Text, due: Due) {
    match changes.get_mut(name) {
        Some(other) => other.merge(due),
        None => _ = changes.insert(name.clone(), due),
    }
}

/// Redacts the secrets in a `type#name` of `resource`; `None` if it has none. As in the output, a
/// path, an account or a name that is typed in the manifest is not a secret.
fn without_secrets(id: &str, resource: &Planned, private: &Secrets) -> Option<Text> {
    let (kind, (_, name)) = (resource.kind, id.split_once('#')?);
    let is_typed = || {
        let site = resource.common.place("name");
        !site.source.is_printed() && site.line().contains(name)
    };
    let has_arguments = kind.interaction.is_command || (!kind.is_path && name.contains(' '));
    let shown = match private.hide(name) {
        shown if shown == name || (has_arguments && !is_typed()) => shown,
        _ => hide_credentials(name),
    };
    (shown != name).then(|| [kind.name, "#", &shown].concat().into())
}

/// The name of a resource as it is written, with its expressions.
fn written(resource: &Planned, private: &Secrets) -> String {
    let site = resource.common.place("name");
    private.hide(site.span.of(site.source.text())).into_owned()
}

fn exact(shared: &str, name: &str) -> Text {
    format!("{shared}{EXACT}{}", short_digest(&[name.into()])).into()
}

/// The start of the name of a record that a run with `--root` has created.
pub(super) const IMAGE: &str = "image ";

/// As [`IMAGE`], for the record of a reproducible image.
const SHARED: &str = "image with ";

/// Comes before a digest that depends on a secret.
const EXACT: char = '\x01';
