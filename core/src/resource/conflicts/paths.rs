//! The paths that resources need, with their parents.

use alloc::vec::Vec;

use crate::resource::system::managed::with_parents;
use crate::value::PathMap;

/// Maps each path that must exist, and its ancestors, to the latest resource that needs it.
#[derive(Debug, Default)]
pub(super) struct NeededPaths(PathMap<Needed>);

#[derive(Debug, Default)]
struct Needed {
    resource: usize,
    /// The index of the parent directory, which saves a search by name.
    parent: Option<usize>,
}

impl NeededPaths {
    /// The index of the latest resource that needs `path` or something in it.
    pub(super) fn user_of(&self, path: &str) -> Option<usize> {
        Some(self.0.get(path)?.resource)
    }

    /// Records that `resource` needs `path`. Returns whether the path is new.
    pub(super) fn add(&mut self, path: &str, resource: usize) -> bool {
        let (mut new, mut known) = (Vec::new(), None);
        for path in with_parents(path) {
            known = self.0.index_of(path);
            if known.is_some() {
                break;
            }
            new.push(path);
        }
        for path in new.iter().rev() {
            let parent = known.replace(self.0.len());
            *self.0.or_default(path) = Needed { resource, parent };
        }
        while let Some(needed) = known.map(|index| self.0.at_mut(index)) {
            (needed.resource, known) = (resource, needed.parent);
        }
        !new.is_empty()
    }
}
