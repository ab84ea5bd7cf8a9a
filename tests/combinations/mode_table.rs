//! The modes of a copy, as the table in docs/reference/file.md and the list in
//! docs/reference/bundles.md state them.

use std::path::{Path, PathBuf};

use super::overlays::Road;
use super::tree::{Found, Tree};

const STICKY: u32 = 0o1000;

/// A source with the mode of an ordinary file beside it.
pub(crate) struct Checkout {
    pub(crate) usual: u32,
    pub(crate) tree: Tree,
}

impl Checkout {
    pub(crate) fn is_private(&self, mode: u32) -> bool {
        self.usual & 0o044 & !mode != 0
    }

    /// The checkout as a road delivers it.
    pub(crate) fn by(&self, road: Road) -> Self {
        let is_carried = |mode: u32| self.is_private(mode) || mode & 0o200 == 0;
        let arriving = |found: &Found| match (road, found.clone()) {
            (Road::Local, found) | (_, found @ Found::Link(_)) => found,
            (Road::Host, Found::Folder(mode)) => Found::Folder(mode & 0o1777),
            (Road::Host, file) => file,
            (_, Found::Folder(mode)) if mode & STICKY != 0 => Found::Folder(mode & 0o1777),
            (_, Found::Folder(mode)) if is_carried(mode) => Found::Folder(mode & 0o755),
            (_, Found::Folder(_)) => Found::Folder(0o755),
            (Road::Bundle, Found::File(mode, bytes)) if !is_carried(mode) => {
                Found::File(if mode & 0o100 == 0 { 0o644 } else { 0o755 }, bytes)
            }
            (_, Found::File(mode, bytes)) => Found::File(mode & 0o755, bytes),
        };
        let tree = self.tree.iter();
        Self {
            usual: match road {
                Road::Local | Road::Host => self.usual,
                Road::Tarball => self.usual & 0o755,
                Road::Bundle => 0o644,
            },
            tree: tree
                .map(|(path, found)| (path.clone(), arriving(found)))
                .collect(),
        }
    }

    /// The tree after a copy onto `old`, or the path that the copy refuses to close.
    pub(crate) fn copied_onto(&self, old: &Tree) -> Result<Tree, PathBuf> {
        let mut new = old.clone();
        for (path, source) in &self.tree {
            let copy = match (source, old.get(path)) {
                (Found::Folder(mode), None) => Found::Folder(self.of_new(*mode)),
                (Found::Folder(mode), Some(old)) => {
                    Found::Folder(self.over_folder(path, *mode, old.mode()))
                }
                (Found::File(mode, bytes), None) => Found::File(self.of_new(*mode), bytes.clone()),
                (Found::File(mode, bytes), Some(found)) => {
                    let is_open = is_readable(path, old) && is_reachable(path, &new);
                    if is_open && mode & 0o004 == 0 && !self.is_private(*mode) {
                        return Err(path.clone());
                    }
                    let mode = unopened(self.of_new(*mode), found.mode(), 0o044);
                    Found::File(mode & (found.mode() | !0o022), bytes.clone())
                }
                (Found::Link(_), _) => source.clone(),
            };
            new.insert(path.clone(), copy);
        }
        Ok(new)
    }

    fn of_new(&self, mode: u32) -> u32 {
        if mode & STICKY != 0 {
            return mode;
        }
        mode & !(self.usual & 0o022)
    }

    fn over_folder(&self, path: &Path, source: u32, old: u32) -> u32 {
        let mut entries = self
            .tree
            .iter()
            .filter(|(entry, _)| entry.parent() == Some(path));
        let is_public = |(_, entry): (_, &Found)| {
            !matches!(entry, Found::Link(_))
                && (!self.is_private(entry.mode()) || entry.mode() & 0o005 != 0)
        };
        if source & STICKY != 0 {
            unopened(source, old, 0o055)
        } else if self.is_private(source) && entries.any(is_public) {
            old & (source | 0o700)
        } else {
            old
        }
    }
}

/// `mode`, unless it would open a path that is closed to other users. `access` has the bits that do.
fn unopened(mode: u32, old: u32, access: u32) -> u32 {
    let denied = access & !old;
    if denied & 0o007 == 0 || denied & mode == 0 {
        return mode;
    }
    let may_execute = 0o100 | (old >> 2 & 0o011);
    mode & (0o7000 | old | may_execute)
}

/// Whether other users can read the file at a path.
pub(crate) fn is_readable(path: &Path, tree: &Tree) -> bool {
    matches!(tree.get(path), Some(Found::File(mode, _)) if mode & 0o004 != 0)
        && is_reachable(path, tree)
}

fn is_reachable(path: &Path, tree: &Tree) -> bool {
    let mut folders = path.ancestors().skip(1).filter_map(|above| tree.get(above));
    folders.all(|folder| folder.mode() & 0o001 != 0)
}
