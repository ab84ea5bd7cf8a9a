//! Finds the resources and subscriptions of a run by their paths. A copy of a directory asks this
//! for each path that differs.
//!
//! A manifest is added only when the first question comes, so most runs build no index.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::Manifest;
use crate::host::Host;
use crate::render::Permission;
use crate::resource::system::managed::with_parents;
use crate::resource::system::real_path;
use crate::resource::{Planned, Ready};
use crate::text::{path, wildcard};
use crate::value::{NameMap, NameSet, Text};

/// The index of the manifests so far, also of those that were read again since.
#[derive(Debug, Default)]
pub(super) struct Index {
    /// The manifests that are yet to be added.
    pub(super) waiting: Vec<Rc<Manifest>>,
    /// The resources for a single file, directory or link, by the last name of their paths.
    single: NameMap<Vec<Position>>,
    /// The copies of directories by their real paths, in which `/` is empty.
    copies: NameMap<Vec<(Position, Ready)>>,
    /// The services that set `enable`.
    pub(super) switched: NameSet,
    /// The subscriptions to single paths.
    names: NameSet,
    /// The subscriptions with a wildcard, by the directory before it.
    patterns: NameMap<Vec<Text>>,
}

/// A manifest, and an index into its `resources`.
type Position = (Rc<Manifest>, usize);

/// A resource that may write a path.
pub(crate) struct Listed {
    pub(crate) manifest: Rc<Manifest>,
    pub(crate) resource: Planned,
    /// The resource, with all but its content evaluated.
    pub(crate) preview: Ready,
    /// For a copy of a directory, the path below its top.
    pub(crate) below: String,
}

impl Index {
    /// Adds the waiting manifests.
    pub(super) fn update(&mut self, host: &dyn Host) {
        for manifest in core::mem::take(&mut self.waiting) {
            for to in manifest
                .subscriptions
                .iter()
                .filter(|to| to.name().starts_with('/'))
            {
                self.add_subscription(to.as_str());
            }
            for at in 0..manifest.resources.len() {
                self.add_resource((manifest.clone(), at), host);
            }
        }
    }

    fn add_subscription(&mut self, to: &str) {
        if !wildcard::is_in(to) {
            return self.names.add(to);
        }
        let start = wildcard::literal_prefix(to);
        let patterns =
            (self.patterns).or_default(start.rsplit_once('/').map_or(start, |(up, _)| up));
        if patterns.iter().all(|known| **known != *to) {
            patterns.push(to.into());
        }
    }

    fn add_resource(&mut self, position: Position, host: &dyn Host) {
        let Planned { kind, common, .. } = &position.0.resources[position.1];
        if kind.interaction.restarts && common.gives("enable") {
            self.switched.add(&common.name);
        }
        if !(kind.interaction.is_file || kind.name == "link") || &*common.ensure == "absent" {
            return;
        }
        (self.single.or_default(path::name(&common.name))).push(position.clone());
        if common.gives("recurse")
            && let Some(copy) = preview(&position, host)
            && (kind.interaction.copied_directory)(&copy).is_some()
            && let Ok(top) = real_path::of(&copy.common.name, host)
        {
            (self.copies.or_default(top.trim_end_matches('/'))).push((position, copy));
        }
    }

    /// The resources whose own path is `real`, and which `counts` accepts.
    pub(super) fn single_at(
        &self,
        real: &str,
        counts: &dyn Fn(&Manifest, usize) -> bool,
        host: &dyn Host,
    ) -> Vec<Listed> {
        let (parent, name) = (path::parent(real), path::name(real));
        let namesakes = self.single.get(name).into_iter().flatten();
        let counted = namesakes.filter(|(manifest, at)| counts(manifest, *at));
        let listed =
            counted.filter_map(|position| Some(listed(position, preview(position, host)?, "")));
        let is_there = |listed: &Listed| {
            let own = path::parent(&listed.preview.common.name);
            own == parent || real_path::of(&own, host).is_ok_and(|own| own == parent)
        };
        listed.filter(is_there).collect()
    }

    /// The copies of the directories above `real`, which `counts` accepts.
    pub(super) fn copies_above(
        &self,
        real: &str,
        counts: &dyn Fn(&Manifest, usize) -> bool,
    ) -> Vec<Listed> {
        let mut found = Vec::new();
        for top in with_parents(real).skip(1) {
            let copies = self.copies.get(top).into_iter().flatten();
            for (position, copy) in copies.filter(|((manifest, at), _)| counts(manifest, *at)) {
                found.push(listed(position, copy.clone(), &real[top.len() + 1..]));
            }
        }
        found
    }

    /// Whether a subscription matches the reference `name`. Wildcards count if `counts` accepts them.
    pub(super) fn is_followed(&self, name: &str, counts: &dyn Fn(&str) -> bool) -> bool {
        let mut patterns = with_parents(name)
            .filter_map(|above| self.patterns.get(above))
            .flatten();
        self.names.contains(name)
            || patterns.any(|pattern| wildcard::matches(pattern, name) && counts(pattern))
    }
}

fn preview((manifest, at): &Position, host: &dyn Host) -> Option<Ready> {
    // Only its own turn may start the commands of a resource.
    let _permit = manifest.world.commands.permit(Permission::Refused);
    manifest.resources[*at].preview(&manifest.world, host).ok()
}

fn listed((manifest, at): &Position, preview: Ready, below: &str) -> Listed {
    Listed {
        manifest: manifest.clone(),
        resource: manifest.resources[*at].clone(),
        preview,
        below: below.into(),
    }
}
