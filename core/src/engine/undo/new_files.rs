//! Finds refreshes that subscribe only to files which the run creates.
//!
//! An undo removes these files and repeats the refresh. The repeated refresh may fail, or may not
//! unload what the first one loaded from them.

use alloc::string::String;

use crate::engine::wildcard;
use crate::host::Host;
use crate::resource::{Extent, Ready, Writes};
use crate::value::{NameMap, PathSet};

/// Tracks which resources manage only files that this run created.
#[derive(Debug, Default)]
pub(super) struct NewFiles {
    /// The age of each resource's files, by `type#name` and `type#alias`.
    resources: NameMap<Age>,
    /// The paths that did not exist before a resource that manages them was applied.
    missing: PathSet,
}

/// Whether the files of some resources existed before the run. Combining two ages gives the
/// greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Age {
    /// The resources manage only existing directories, and no files.
    #[default]
    Empty,
    New,
    /// A file was there before the run, or a resource changes something other than files.
    Old,
}

impl NewFiles {
    /// Records whether a resource's paths exist, before it is applied. `names` are its own names,
    /// and `within` those of the enclosing `apply` resources.
    pub(super) fn add(
        &mut self,
        resource: &Ready,
        writes: &Writes,
        (names, within): (&[String], &[String]),
        host: &dyn Host,
    ) {
        // Ignore the symlinks that enable a service: its subscribers do not depend on them.
        let has_paths = writes.iter().next().is_some() && !resource.kind.interaction.restarts;
        let (age, within) = if has_paths {
            (self.age(resource, writes, host), within)
        } else {
            (Age::Old, &[][..])
        };
        for name in names.iter().chain(within) {
            let known = self.resources.or_default(name);
            *known = age.max(*known);
        }
    }

    /// Adds a further name for the resource `own`, which may also remove old files.
    pub(super) fn add_name(&mut self, name: &str, own: &str, removes: bool) {
        let age = self.resources.get(own).copied().filter(|_| !removes);
        let known = self.resources.or_default(name);
        *known = age.unwrap_or(Age::Old).max(*known);
    }

    fn age(&mut self, resource: &Ready, writes: &Writes, host: &dyn Host) -> Age {
        let mut is_new = |path: &str| {
            if matches!(host.stat(path), Ok(None)) {
                self.missing.add(path);
            }
            self.missing.contains(path)
        };
        // The files in an archive are not known. The file that `creates` names represents them all.
        if writes.iter().any(|(_, extent)| extent == Extent::Unpacked)
            && let Some(path) = (resource.kind.interaction.unpacked_file)(resource)
        {
            return if is_new(path) { Age::New } else { Age::Old };
        }
        let age = |(path, extent)| match extent {
            _ if is_new(path) => Age::New,
            Extent::File | Extent::Foreign | Extent::Unknown => Age::Old,
            Extent::Directory | Extent::Subdirectory | Extent::Unpacked => Age::Empty,
        };
        writes.iter().map(age).max().unwrap_or_default()
    }

    /// Whether `references` match at least one file that the run has created, and no resource whose
    /// age is `Age::Old`.
    pub(super) fn are_all(&self, references: &[String]) -> bool {
        let age = |pattern: &String| {
            let names = wildcard::matching_keys(&self.resources, pattern);
            names
                .filter_map(|name| self.resources.get(name))
                .max()
                .copied()
        };
        references.iter().filter_map(age).max() == Some(Age::New)
    }
}
