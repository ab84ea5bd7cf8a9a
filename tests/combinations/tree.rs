//! The files below a folder of the throw-away machine, as a value.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Found {
    File(u32, Vec<u8>),
    Folder(u32),
    Link(PathBuf),
}

/// By relative path, so that a folder comes before its entries.
pub(crate) type Tree = BTreeMap<PathBuf, Found>;

impl Found {
    pub(crate) fn mode(&self) -> u32 {
        match self {
            Self::File(mode, _) | Self::Folder(mode) => *mode,
            Self::Link(_) => 0o777,
        }
    }
}

pub(crate) fn read(top: &str) -> Tree {
    let (mut tree, mut folders) = (Tree::new(), vec![PathBuf::from(top)]);
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let meta = path.symlink_metadata().unwrap();
            let found = if meta.is_symlink() {
                Found::Link(fs::read_link(&path).unwrap())
            } else if meta.is_dir() {
                folders.push(path.clone());
                Found::Folder(meta.mode() & 0o7777)
            } else {
                Found::File(meta.mode() & 0o7777, fs::read(&path).unwrap())
            };
            tree.insert(path.strip_prefix(top).unwrap().into(), found);
        }
    }
    tree
}

/// Replaces the folder `top` by one with this tree. Missing folders get 0755.
pub(crate) fn write(top: &str, tree: &Tree) {
    if Path::new(top).exists() {
        fs::remove_dir_all(top).unwrap();
    }
    fs::create_dir_all(top).unwrap();
    for (below, found) in tree {
        let path = Path::new(top).join(below);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        match found {
            Found::Link(target) => symlink(target, &path).unwrap(),
            Found::File(_, bytes) => fs::write(&path, bytes).unwrap(),
            Found::Folder(_) => fs::create_dir(&path).unwrap(),
        }
        if !matches!(found, Found::Link(_)) {
            set_mode(&path, found.mode());
        }
    }
}

pub(crate) fn set_mode(path: &Path, mode: u32) {
    fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
}

/// The paths at which two trees differ.
pub(crate) fn differences(one: &Tree, other: &Tree) -> BTreeSet<PathBuf> {
    let paths = one.keys().chain(other.keys());
    let differing = paths.filter(|path| one.get(*path) != other.get(*path));
    differing.cloned().collect()
}
