//! The law that a copied tree is the same on each road.
//!
//! A seed gives a tree with symlinks, hard links, odd names and odd modes. A local run copies it
//! first. Each other road must give that copy, apart from the modes that `Road::arriving` changes as
//! docs/reference/bundles.md describes.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};

use super::dice::Dice;
use super::real::{ccm, command, printed, to_this_machine};

const MANIFEST: &str = "ccm: {resources: [file: {name: /out, ensure: directory, recurse: true, \
                        source: current}]}\n";
const NAMES: [&str; 12] = [
    "etc",
    "a b",
    "-rf",
    "ü日本",
    "*",
    "'\"$x",
    "back\\slash",
    ".hidden",
    "...",
    "a.yaml",
    " edge ",
    "link x",
];
const TARGETS: [&str; 11] = [
    "/etc/passwd",
    "/",
    "..",
    "../../../../../..",
    ".",
    "etc",
    "a b/",
    "./x//y/../z",
    "ü日本",
    "/run/missing",
    " ",
];
const FILE_MODES: [u32; 8] = [0o644, 0o755, 0o600, 0o640, 0o444, 0o664, 0o750, 0o777];
const FOLDER_MODES: [u32; 9] = [
    0o755, 0o700, 0o750, 0o775, 0o1777, 0o1770, 0o1700, 0o1733, 0o2755,
];

#[derive(Clone, Debug, PartialEq)]
enum Found {
    File(u32, Vec<u8>),
    Folder(u32),
    Link(PathBuf),
}

type Tree = BTreeMap<PathBuf, Found>;

#[derive(Clone, Copy, Debug)]
enum Road {
    Tarball,
    Bundle,
    Host,
}

impl Road {
    /// Packs a manifest of /site, and returns the arguments that apply it.
    fn pack(self, manifest: &'static str, dice: &mut Dice) -> Vec<&'static str> {
        let (program, arguments, apply) = match self {
            Self::Tarball => {
                let format = dice.pick(&["--format=gnu", "--format=pax"]);
                let apply = vec!["/tmp/site.tar", "--manifest", manifest];
                ("tar", vec![format, "-cf", "/tmp/site.tar", "."], apply)
            }
            Self::Bundle => {
                let create = ["bundle", "create", manifest, "-o", "/tmp/site.ccm"];
                let arguments = [&create[..], &["--key", "/tmp/key"]].concat();
                ("ccm", arguments, vec!["/tmp/site.ccm", "--key", "/tmp/pub"])
            }
            Self::Host => return [&[manifest][..], &to_this_machine()].concat(),
        };
        let output = command(program, &arguments).output().unwrap();
        assert!(output.status.success(), "{}", printed(&output));
        apply
    }

    /// What arrives of an entry of the local copy.
    fn arriving(self, found: &Found) -> Found {
        let is_private = |mode: u32| 0o644 & !mode != 0;
        match (self, found.clone()) {
            (_, link @ Found::Link(_)) | (Self::Host, link @ Found::File(..)) => link,
            (Self::Host, Found::Folder(mode)) => Found::Folder(mode & 0o1777),
            (_, Found::Folder(mode)) if mode & 0o1000 != 0 => Found::Folder(mode & 0o1777),
            (_, Found::Folder(mode)) if is_private(mode) => Found::Folder(mode & 0o755),
            (_, Found::Folder(_)) => Found::Folder(0o755),
            (_, Found::File(mode, bytes)) => Found::File(mode & 0o755, bytes),
        }
    }
}

/// Tries the law on the tree of one seed, in the throw-away machine.
pub(crate) fn arrives_on_each_road(seed: u64) {
    let dice = &mut Dice(seed);
    if !Path::new("/tmp/key").exists() {
        fs::create_dir_all("/site").unwrap();
        let made = ccm(
            &["bundle", "keygen", "-s", "/tmp/key", "-p", "/tmp/pub"],
            "",
        );
        assert!(made.status.success(), "{}", printed(&made));
    }
    generate(dice);
    // The second is sent without its folder.
    let manifest = dice.pick(&["manifest.yaml", "alone.yaml"]);
    let local = copy(&[manifest], seed);
    for road in [Road::Tarball, Road::Bundle, Road::Host] {
        let wanted = local.iter();
        let wanted = wanted.map(|(path, found)| (path.clone(), road.arriving(found)));
        let found = copy(&road.pack(manifest, dice), seed);
        assert_eq!(found, wanted.collect(), "seed {seed} by {road:?}");
    }
}

/// Fills /site. The source `current` is a symlink to the tree.
fn generate(dice: &mut Dice) {
    fs::remove_dir_all("/site").unwrap();
    fs::create_dir_all("/site/tree").unwrap();
    symlink("tree", "/site/current").unwrap();
    for name in ["/site/manifest.yaml", "/site/alone.yaml"] {
        fs::write(name, MANIFEST).unwrap();
        set_mode(name.as_ref(), 0o644);
    }
    let (mut folders, mut others) = (vec![PathBuf::from("/site/tree")], Vec::new());
    for _ in 0..30 {
        let path = folders[dice.roll(folders.len())].join(dice.pick(&NAMES));
        if path.symlink_metadata().is_ok() {
            continue;
        }
        // A local run refuses a hard link in a folder that other users can write.
        let may_be_linked = path.parent().unwrap().metadata().unwrap().mode() & 0o022 == 0;
        match dice.roll(8) {
            0 | 1 => {
                fs::create_dir(&path).unwrap();
                set_mode(&path, dice.pick(&FOLDER_MODES));
                folders.push(path);
                continue;
            }
            2 | 3 => symlink(dice.pick(&TARGETS), &path).unwrap(),
            // Around the limits of a tar header and of a block.
            4 => symlink("x".repeat(dice.pick(&[99, 100, 101, 511, 512])), &path).unwrap(),
            5 if may_be_linked && !others.is_empty() => {
                fs::hard_link(&others[dice.roll(others.len())], &path).unwrap()
            }
            _ => {
                fs::write(&path, "text".repeat(dice.roll(300))).unwrap();
                set_mode(&path, dice.pick(&FILE_MODES));
            }
        }
        others.extend(may_be_linked.then_some(path));
    }
}

fn set_mode(path: &Path, mode: u32) {
    fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
}

/// Applies a site twice to an empty /out, and returns the copy.
fn copy(arguments: &[&str], seed: u64) -> Tree {
    if Path::new("/out").exists() {
        fs::remove_dir_all("/out").unwrap();
    }
    for code in [2, 0] {
        let output = ccm(
            &[&["apply", "--detailed-exitcodes"], arguments].concat(),
            "",
        );
        let printed = printed(&output);
        assert_eq!(
            output.status.code(),
            Some(code),
            "seed {seed}, {arguments:?}: {printed}"
        );
    }
    let mut tree = Tree::new();
    list("/out".as_ref(), &mut tree);
    tree
}

fn list(folder: &Path, tree: &mut Tree) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let meta = path.symlink_metadata().unwrap();
        let found = if meta.is_symlink() {
            Found::Link(fs::read_link(&path).unwrap())
        } else if meta.is_dir() {
            list(&path, tree);
            Found::Folder(meta.mode() & 0o7777)
        } else {
            Found::File(meta.mode() & 0o7777, fs::read(&path).unwrap())
        };
        tree.insert(path, found);
    }
}
