//! Finds the directories that a copy has filled, and at whose path the site now has a file or a link.
//!
//! No other directory is ever retired. Such a one goes only if nothing else is in it.

use alloc::string::String;
use alloc::vec::Vec;

use crate::host::{FileKind, Host};
use crate::resource::retire::{Dropped, Site};
use crate::resource::system::managed::with_parents;
use crate::value::NameSet;

/// A directory that must make way.
#[derive(Default)]
pub(super) struct Folder {
    /// The paths of all files and links in it.
    pub(super) files: NameSet,
    /// The directory and those in it, each after its content.
    pub(super) directories: Vec<String>,
}

/// The folders that are in the way, and whose files are all among those of `unnamed` that `may_go`.
pub(super) fn in_the_way(
    unnamed: &[Dropped],
    may_go: &dyn Fn(&Dropped) -> bool,
    site: &Site,
    host: &dyn Host,
) -> Vec<Folder> {
    let (mut tops, mut going) = (NameSet::default(), NameSet::default());
    for thing in unnamed.iter().filter(|thing| thing.entry.is_copied()) {
        let mut above = with_parents(&thing.entry.name).filter(|path| *path != thing.entry.name);
        if let Some(top) = above.find(|path| site.displaces_directory(path))
            && may_go(thing)
        {
            tops.add(top);
            going.add(&thing.entry.name);
        }
    }
    let read = |top: &str| {
        let mut folder = Folder::default();
        folder.add(top, &going, host).map(|()| folder)
    };
    tops.iter().filter_map(|top| read(top)).collect()
}

impl Folder {
    /// Adds a path with its content. `None` if a file in it is not `going`.
    fn add(&mut self, path: &str, going: &NameSet, host: &dyn Host) -> Option<()> {
        if host.stat(path).ok()??.kind != FileKind::Directory {
            return going.contains(path).then(|| self.files.add(path));
        }
        for name in host.list(path).ok()? {
            self.add(&[path, "/", &name].concat(), going, host)?;
        }
        self.directories.push(path.into());
        Some(())
    }
}
