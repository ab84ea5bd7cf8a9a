//! The observed state of a `file` resource.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Ensure, tree};
use crate::host::{FileKind, Modeless, Stat, Survey};

/// The observed state of the managed path.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    /// The status of the path itself; `None` if nothing exists there.
    pub(super) found: Option<Stat>,
    /// The status of what a symlink at the path leads to, if that exists.
    pub(super) target: Option<Stat>,
    /// How the content compares with the wanted one.
    pub(super) content: Bytes,
    /// Whether an earlier copy of a directory has written the content, and no `file` has said so.
    pub(super) is_copied: bool,
    /// The ids of the wanted owner and group; `None` if the machine does not know them.
    pub(super) ids: (Option<u32>, Option<u32>),
    /// Set when owner, group or mode differ and the file system cannot store them.
    pub(super) modeless: Option<Modeless>,
    /// The pending changes inside a directory with `recurse` or `purge`.
    pub(super) tree: tree::Changes,
    /// The warnings about these changes.
    pub(super) tree_warnings: Vec<String>,
    /// The entries of a directory whose owner or group differs.
    pub(super) owners: Survey,
}

/// How the content compares with the wanted one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Bytes {
    /// The content is not managed, or does not exist.
    Unmanaged,
    Same,
    Other,
}

impl State {
    /// The status of the path after following symlinks.
    #[must_use]
    pub(crate) fn met(&self) -> Option<&Stat> {
        match &self.found {
            Some(Stat {
                kind: FileKind::Symlink,
                ..
            }) => self.target.as_ref(),
            found => found.as_ref(),
        }
    }

    pub(super) fn is_link(&self) -> bool {
        matches!(
            self.found,
            Some(Stat {
                kind: FileKind::Symlink,
                ..
            })
        )
    }

    /// The value of `ensure` that corresponds to the state.
    #[must_use]
    pub(crate) fn ensure(&self) -> Ensure {
        match self.met() {
            None if self.is_link() => Ensure::Present,
            None => Ensure::Absent,
            Some(Stat {
                kind: FileKind::Directory,
                ..
            }) => Ensure::Directory,
            Some(_) => Ensure::Present,
        }
    }
}
