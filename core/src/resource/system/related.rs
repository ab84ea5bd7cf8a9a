//! Finds the files behind a resource's `subscribe` and `require`, which its program may quote.
//!
//! References are matched in all roles, since one file too many only hides its private lines.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use crate::host::{FileKind, Host};
use crate::resource::{Common, Extent, Planned, Reference, RunCache};
use crate::roster::aliases_of;
use crate::text::{path, wildcard};
use crate::value::Text;

/// The references of a resource.
#[derive(Clone, Debug, Default)]
pub(crate) struct Related {
    subscribe: Vec<Reference>,
    require: Vec<Reference>,
}

impl Related {
    pub(crate) fn of(common: &Common) -> Self {
        Self {
            subscribe: common.subscribe.clone(),
            require: common.require.clone(),
        }
    }

    /// The paths that the related resources manage, and those in a subscribed directory. A
    /// directory that is only required may hold the daemon's log, which must not be hidden.
    pub(crate) fn paths(&self, cache: &RunCache, host: &dyn Host) -> BTreeSet<Text> {
        let mut paths = BTreeSet::new();
        for (references, is_subscribed) in [(&self.subscribe, true), (&self.require, false)] {
            visit_paths(references, cache, host, &mut |path, extent| {
                paths.insert(path.into());
                if is_subscribed && matches!(extent, Extent::Directory | Extent::Unpacked) {
                    add_contents(path, &mut paths, host);
                }
            });
        }
        paths
    }
}

/// Visits the paths of the resources that `references` match, and of the children of an `apply`.
pub(crate) fn visit_paths(
    references: &[Reference],
    cache: &RunCache,
    host: &dyn Host,
    visit: &mut dyn FnMut(&str, Extent),
) {
    // In a session, the resource may belong to an earlier call.
    for name in references.iter().map(Reference::name) {
        if path::is_absolute(name) {
            visit(name, Extent::File);
        }
    }
    let is_named = |resource: &Planned| {
        references.iter().any(|reference| {
            let mut names =
                aliases_of(resource.common.alias.as_deref()).chain([&*resource.common.name]);
            reference.kind() == resource.kind.name
                && names.any(|name| wildcard::matches(reference.name(), name))
        })
    };
    let mut children = BTreeSet::new();
    for manifest in &cache.run.manifests.borrow().begun {
        let is_whole = children.contains(&manifest.place);
        for (index, apply) in &manifest.applies {
            if is_whole || is_named(apply) {
                children.insert(manifest.place_of(*index));
            }
        }
        for resource in &manifest.resources {
            let is_direct = is_named(resource);
            if is_direct || is_whole {
                for (path, extent) in resource.writes(&manifest.world, cache, host).iter() {
                    visit(path, if is_direct { extent } else { Extent::File });
                }
            }
        }
    }
}

/// Adds the paths below a directory, the nearest first.
fn add_contents(top: &str, paths: &mut BTreeSet<Text>, host: &dyn Host) {
    let mut found = Vec::from([String::from(top)]);
    for at in 0..MOST_CONTENTS {
        let Some(next) = found.get(at).cloned() else {
            break;
        };
        if matches!(host.stat(&next), Ok(Some(file)) if file.kind == FileKind::Directory) {
            for name in host.list(&next).unwrap_or_default() {
                found.push(path::join(&[&next, &name]));
            }
        }
        paths.insert(next.into());
    }
}

/// The maximum number of paths that are taken from a directory, besides the managed paths.
const MOST_CONTENTS: usize = 1_000;
