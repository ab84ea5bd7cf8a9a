//! The sites for which a run acts, and what their `keep` and `adopt` say of a thing.
//!
//! `check --since` asks the same without a machine.

use alloc::string::String;

use super::keep::{at_home, with_clean_paths};
use super::{may_retire, mesh};
use crate::engine::{Plan, Run, Stage};
use crate::manifest::{Document, Retire, Unknown};
use crate::parts::ForRetire;
use crate::resource::retire::{Declaration, Entry, MESH, Ownership, set_endings};
use crate::resource::things::Things;
use crate::resource::{Ready, contents};
use crate::roster::{COMPOSED_HEAD, is_of_mesh};
use crate::span::Source;

/// The sites whose things a run records and retires: that of its manifest, and that of its mesh.
#[derive(Debug)]
pub(in crate::engine) struct Scope {
    /// The manifest's `retire`.
    pub(super) key: Option<Retire>,
    /// The site of the blocks, in a run of a mesh.
    pub(super) mesh: Option<String>,
}

impl Scope {
    /// The scope of a run, unless it retires nothing.
    pub(super) fn of(plan: &Plan, run: &Run, stage: &Stage<'_>) -> Option<Self> {
        let source = plan.world.slips.manifest.as_ref();
        let is_mesh = source.is_some_and(|(source, _)| is_of_mesh(source));
        let key = plan.retire.get();
        (key.is_some() || is_mesh).then(|| Self {
            key: key.map(|key| with_clean_paths(at_home(key, &plan.env(&*stage.host)))),
            mesh: is_mesh.then(|| mesh::site(run, stage.session)),
        })
    }

    /// What a run of the manifest `new` retires, of the things that a run of `old` has recorded.
    pub(in crate::engine) fn between(old: &Source, new: &Source) -> ForRetire<Self> {
        let key = |source| Document::read(source, Unknown::Warn).ok()?.retire.take();
        let mut scope = ForRetire::default();
        if may_retire(new) {
            scope.set(Self {
                key: key(new)
                    .filter(|new| key(old).is_some_and(|old| old.site == new.site))
                    .map(with_clean_paths),
                mesh: (is_of_mesh(old) && is_of_mesh(new)).then(|| MESH.into()),
            });
        }
        scope
    }

    /// Says what becomes of the latest `things` once their resource is dropped.
    pub(in crate::engine) fn set_endings(&self, resource: &Ready, things: &mut Things) {
        let by_patterns = |ids: &[&str]| {
            (self.key.as_ref()).map_or(Ownership::IfCreated, |key| key.ownership(ids))
        };
        let is_recorded = |thing: &Declaration<'_>| self.site_of(thing, resource).is_some();
        set_endings(resource, &by_patterns, &is_recorded, things);
    }

    /// The site under which a thing is recorded, if any.
    pub(super) fn site_of(&self, thing: &Declaration<'_>, resource: &Ready) -> Option<&str> {
        if self.mesh.is_some() && thing.is_block() && is_of_module(resource) {
            return self.mesh.as_deref();
        }
        self.key.as_ref().map(|key| &*key.site)
    }

    /// The site under which the run stores what belongs to no thing.
    pub(super) fn site(&self) -> &str {
        let site = self.key.as_ref().map(|key| &*key.site);
        site.or(self.mesh.as_deref()).unwrap_or_default()
    }

    pub(super) fn has_site(&self, site: &str) -> bool {
        site == self.site() || self.mesh.as_deref() == Some(site)
    }

    /// Whether one of the run's sites has the thing of an entry.
    pub(super) fn has(&self, entry: &Entry) -> bool {
        entry.sites.iter().any(|site| self.has_site(site))
    }

    /// Adds `keep` to the remedies that `text` ends with, unless the run has no key to put it in.
    pub(super) fn or_keep(&self, text: &str) -> String {
        let other = self.key.as_ref().map(|_| ", or list it in `retire.keep`");
        [text, other.unwrap_or_default()].concat()
    }

    /// Whether `keep` lists the thing of an entry.
    pub(super) fn keeps(&self, entry: &Entry) -> bool {
        self.ownership_of_entry(entry) == Ownership::Never
    }

    /// Whether the thing of an entry is own, after `keep` and `adopt`.
    pub(super) fn is_own(&self, entry: &Entry) -> bool {
        self.ownership_of_entry(entry).is_own(entry.is_own)
    }

    /// When a declared thing is own, after `keep` and `adopt`.
    pub(super) fn ownership(&self, thing: &Declaration<'_>) -> Ownership {
        let by_patterns = self.by_patterns(thing.kind, thing.name, thing.resource, thing.is_copied);
        match (thing.ownership, by_patterns) {
            (Ownership::Never, _) | (_, Ownership::IfCreated) => thing.ownership,
            (_, by_patterns) => by_patterns,
        }
    }

    fn ownership_of_entry(&self, entry: &Entry) -> Ownership {
        let resource = entry.resource.as_deref();
        self.by_patterns(&entry.kind, &entry.name, resource, entry.is_copied())
    }

    /// What the patterns say of a thing, by its own name or by that of its `resource`.
    fn by_patterns(
        &self,
        kind: &str,
        name: &str,
        resource: Option<&str>,
        is_copied: bool,
    ) -> Ownership {
        let has_patterns = |key: &&Retire| !key.keep.is_empty() || !key.adopt.is_empty();
        let Some(key) = self.key.as_ref().filter(has_patterns) else {
            return Ownership::IfCreated;
        };
        let own = [kind, "#", name].concat();
        // `file#PATH` also means a link that a `file` has copied.
        let as_file = is_copied.then(|| [contents::KIND, "#", name].concat());
        let others = [resource, as_file.as_deref()].map(|id| id.unwrap_or(&own));
        key.ownership(&[&own, others[0], others[1]])
    }
}

/// Whether a resource is from a module of a mesh.
pub(super) fn is_of_module(resource: &Ready) -> bool {
    (resource.common.site.source.text()).starts_with(COMPOSED_HEAD)
}
