//! Which things a run records, and so can retire. `check --since` asks this without a machine.

use alloc::string::String;

use super::keep::with_clean_paths;
use super::may_retire;
use crate::manifest::{Document, Retire, Unknown};
use crate::parts::ForRetire;
use crate::resource::Ready;
use crate::resource::retire::{Claim, Entry, Listed, MESH, endings};
use crate::resource::things::{Ending, Noun};
use crate::roster::{COMPOSED_HEAD, is_of_mesh};
use crate::span::Source;

/// The sites for which a run acts.
#[derive(Debug)]
pub(in crate::engine) struct Reach {
    pub(super) key: Option<Retire>,
    /// The site of the blocks, in a run of a mesh.
    pub(super) mesh: Option<String>,
}

impl Reach {
    /// What a run of the manifest `new` retires, of the things that a run of `old` has recorded.
    pub(in crate::engine) fn between(old: &Source, new: &Source) -> ForRetire<Self> {
        let key = |source| Document::read(source, Unknown::Warn).ok()?.retire.take();
        let mut reach = ForRetire::default();
        if may_retire(new) {
            reach.set(Self {
                key: key(new)
                    .filter(|new| key(old).is_some_and(|old| old.site == new.site))
                    .map(with_clean_paths),
                mesh: (is_of_mesh(old) && is_of_mesh(new)).then(|| MESH.into()),
            });
        }
        reach
    }

    /// What becomes of each thing of a resource, once that is dropped.
    pub(in crate::engine) fn endings(&self, resource: &Ready) -> impl Fn(Noun) -> Ending + use<> {
        let mark = |id: &str| self.key.as_ref()?.mark(&[id]);
        endings(resource, &mark, &|thing| {
            self.site_of(thing, resource).is_some()
        })
    }

    /// The site under which a thing is recorded, if any.
    pub(super) fn site_of(&self, thing: &Listed<'_>, resource: &Ready) -> Option<&str> {
        if self.mesh.is_some() && thing.is_block() && is_composed(resource) {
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

    pub(super) fn has(&self, entry: &Entry) -> bool {
        entry.sites.iter().any(|site| self.has_site(site))
    }

    /// Adds `keep` to the ways out that `text` ends with, unless the run has no key to put it in.
    pub(super) fn or_keep(&self, text: &str) -> String {
        let other = self.key.as_ref().map(|_| ", or list it in `retire.keep`");
        [text, other.unwrap_or_default()].concat()
    }

    /// The mark that `keep` or `adopt` gives an entry.
    pub(super) fn mark_of_entry(&self, entry: &Entry) -> Option<bool> {
        self.key.as_ref()?.mark(&[&entry.own_id(), &entry.id()])
    }

    /// The mark of a named thing, if it does not depend on who has created the thing.
    pub(super) fn mark(&self, thing: &Listed<'_>) -> Option<bool> {
        let key = self.key.as_ref();
        let key = key.filter(|key| !key.keep.is_empty() || !key.adopt.is_empty());
        let by_pattern = key.and_then(|key| {
            let own = [thing.kind, "#", thing.name].concat();
            key.mark(&[&own, thing.resource.as_ref().unwrap_or(&own)])
        });
        match thing.claim {
            Claim::Never => Some(false),
            Claim::Always => Some(by_pattern.unwrap_or(true)),
            Claim::IfCreated | Claim::Unchanged => by_pattern,
        }
    }
}

/// Whether a resource is from a module of a mesh.
pub(super) fn is_composed(resource: &Ready) -> bool {
    (resource.common.site.source.text()).starts_with(COMPOSED_HEAD)
}
