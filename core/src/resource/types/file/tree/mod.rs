//! `recurse: true`: a directory with everything in it, copied from `source`. `purge` without a
//! source is the same walk, which copies nothing and skips subdirectories.
//!
//! - `compare` walks the source once, and gives the [`Changes`]. `surplus` adds what `purge` removes.
//! - `modes` decides the mode, owner and group of each path.
//! - `owners` finds the paths that belong to a later resource.
//! - `report` lists the changes for the event and for `--diff`.
//! - `write` makes the changes, and verifies them.
//! - `retire` records the files, so that they go when the source drops them.

mod compare;
mod modes;
mod owners;
mod report;
mod retire;
mod surplus;
mod write;

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

pub(super) use self::compare::{Target, compare, require_sound};
pub(super) use self::modes::{is_system, mode_of_copy, mode_of_new_top};
pub(super) use self::report::{difference, list_paths};
pub(super) use self::retire::declare;
pub(crate) use self::retire::{CopySource, SourceGap};
pub(super) use self::write::{are_made, write};
use super::{File, Source};
use crate::error::Result;
use crate::host::{FileKind, Files, PathChange, Stat};
use crate::text::path;

/// What differs inside a directory. It is valid only for the turn of its resource.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Changes {
    /// The number of paths to write.
    pub(super) written: usize,
    pub(super) removed: usize,
    /// `None` if nothing differs, or if only owners are set.
    steps: Option<Rc<Steps>>,
}

/// The steps that bring a directory to the state of its source.
#[derive(Debug, Default, PartialEq, Eq)]
struct Steps {
    /// The directory, after `follow` has resolved it.
    top: String,
    /// Existing directories come first: new files inherit from them, and rely on their modes.
    directories: Vec<PathChange>,
    rest: Vec<PathChange>,
}

impl Changes {
    fn of(steps: Steps) -> Self {
        let removed = steps.iter().filter(|step| step.is_removal()).count();
        let count = steps.directories.len() + steps.rest.len();
        Self {
            written: count - removed,
            removed,
            steps: (count > 0).then(|| Rc::new(steps)),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.written == 0 && self.removed == 0
    }

    /// What a dry run reports.
    pub(super) fn would(&self) -> String {
        let written = self.written;
        match self.removed {
            0 => format!("Would have updated {written} paths in the directory"),
            removed => {
                format!("Would have updated {written} and removed {removed} paths in the directory")
            }
        }
    }

    fn iter(&self) -> impl Iterator<Item = &PathChange> {
        self.steps.iter().flat_map(|steps| steps.iter())
    }
}

impl Steps {
    fn iter(&self) -> impl Iterator<Item = &PathChange> {
        self.directories.iter().chain(&self.rest)
    }
}

/// Walks the source of a recursive copy, calling `visit` with each entry's relative path.
pub(super) fn list(
    wanted: &File,
    host: &dyn Files,
    visit: &mut dyn FnMut(&str, &Stat),
) -> Result<()> {
    match wanted.source.as_ref().filter(|_| wanted.is_tree()) {
        Some(Source(source)) => list_source(source, host, visit),
        None => Ok(()),
    }
}

/// As [`list`], for the directory `source`.
pub(crate) fn list_source(
    source: &str,
    host: &dyn Files,
    visit: &mut dyn FnMut(&str, &Stat),
) -> Result<()> {
    let mut left = Vec::from([String::new()]);
    while let Some(directory) = left.pop() {
        for name in host.list(&path::join(&[source, &directory]))? {
            let below = format!("{directory}{name}");
            let Some(found) = host.stat(&path::join(&[source, &below]))? else {
                continue;
            };
            visit(&below, &found);
            // Stop at the depth limit, beyond which the copy fails anyway.
            if found.kind == FileKind::Directory && below.matches('/').count() < DEPTH {
                left.push(below + "/");
            }
        }
    }
    Ok(())
}

/// Maximum levels of directories.
const DEPTH: usize = 100;
