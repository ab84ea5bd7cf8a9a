//! The law that a copied tree follows the table of modes on each road.
//!
//! A seed gives a checkout under some umask, with symlinks, hard links, odd names and odd modes, and
//! a machine that has some of its paths. Besides the table, no road may show a private file to other
//! users, close what its source does not close, or report other paths than it has changed.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::{MetadataExt, symlink};
use std::path::{Path, PathBuf};

use super::dice::Dice;
use super::mode_table::{Checkout, is_readable};
use super::real::{ccm, command, events, printed, to_this_machine};
use super::tree::{self, Found, Tree, set_mode};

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

const UMASKS: [u32; 4] = [0o002, 0o022, 0o027, 0o077];
/// The modes of the paths that the machine has before.
const OLD_FILE_MODES: [u32; 5] = [0o644, 0o755, 0o664, 0o640, 0o600];
const OLD_FOLDER_MODES: [u32; 4] = [0o755, 0o775, 0o750, 0o700];

#[derive(Clone, Copy, Debug)]
pub(crate) enum Road {
    Local,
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
            Self::Local => return vec![manifest],
            Self::Host => return [&[manifest][..], &to_this_machine()].concat(),
        };
        let output = command(program, &arguments).output().unwrap();
        assert!(output.status.success(), "{}", printed(&output));
        apply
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
    let checkout = generate(dice);
    let old = machine_for(&checkout.tree, dice);
    // The second is sent without its folder.
    let manifest = dice.pick(&["manifest.yaml", "alone.yaml"]);
    for road in [Road::Local, Road::Tarball, Road::Bundle, Road::Host] {
        let about = format!("seed {seed} by {road:?}, beside {:o}", checkout.usual);
        let apply = ["apply", "--detailed-exitcodes", "--format", "json"];
        let arguments = [&apply[..], &road.pack(manifest, dice)].concat();
        tree::write("/out", &old);
        let output = ccm(&arguments, "");
        let (new, about) = (
            tree::read("/out"),
            format!("{about}: {:.600}", printed(&output)),
        );
        let Ok(wanted) = checkout.by(road).copied_onto(&old) else {
            assert_eq!(output.status.code(), Some(4), "{about}");
            assert!(
                printed(&output).contains("would close /out/") && new == old,
                "{about}"
            );
            continue;
        };
        if let Some(path) = tree::differences(&new, &wanted).first() {
            let mode = |tree: &Tree| tree.get(path).map(|found| format!("{:o}", found.mode()));
            let [source, old, new, wanted] = [&checkout.tree, &old, &new, &wanted].map(mode);
            panic!("{path:?} from {source:?} over {old:?} is {new:?}, not {wanted:?}: {about}");
        }
        keeps_its_readers(&checkout, &old, &new, &about);
        assert_eq!(output.status.code(), Some(2), "{about}");
        let reported = reported_paths(&String::from_utf8_lossy(&output.stdout));
        assert_eq!(reported, tree::differences(&old, &new), "{about}");
        assert_eq!(ccm(&arguments, "").status.code(), Some(0), "{about}");
    }
}

/// A copy shows no private file to other users, and hides only a file that its author has hidden.
fn keeps_its_readers(checkout: &Checkout, old: &Tree, new: &Tree, about: &str) {
    for path in checkout.tree.keys() {
        let sources = || {
            path.ancestors()
                .filter_map(|above| checkout.tree.get(above))
        };
        let is_private = sources().any(|source| checkout.is_private(source.mode()));
        let is_hidden = sources().any(|source| {
            let access = if matches!(source, Found::Folder(_)) {
                0o001
            } else {
                0o004
            };
            checkout.is_private(source.mode()) && source.mode() & access == 0
        });
        assert!(
            !is_hidden || !is_readable(path, new),
            "{path:?} is readable: {about}"
        );
        let is_open = is_readable(path, &checkout.tree);
        let is_sticky = sources().any(|source| source.mode() & 0o1000 != 0);
        let is_closed = is_readable(path, old) && !is_readable(path, new);
        assert!(
            !is_closed || (!is_open && (is_private || is_sticky)),
            "{path:?} is closed: {about}"
        );
    }
}

fn reported_paths(output: &str) -> BTreeSet<PathBuf> {
    let events = events(output);
    let differences = events[0]["differences"].as_array().unwrap().iter();
    let paths = differences.filter_map(|change| change["what"].as_str()?.strip_prefix("/out/"));
    paths.map(PathBuf::from).collect()
}

/// A machine that has about half of the files and folders of a source.
fn machine_for(source: &Tree, dice: &mut Dice) -> Tree {
    let mut old = Tree::new();
    for (path, found) in source {
        let is_in_new = |above: &Path| source.contains_key(above) && !old.contains_key(above);
        let found = match found {
            _ if dice.roll(2) == 0 || path.parent().is_some_and(is_in_new) => continue,
            Found::File(_, bytes) => {
                let bytes = if dice.roll(2) == 0 {
                    bytes.clone()
                } else {
                    b"old".into()
                };
                Found::File(dice.pick(&OLD_FILE_MODES), bytes)
            }
            Found::Folder(_) => Found::Folder(dice.pick(&OLD_FOLDER_MODES)),
            Found::Link(_) => continue,
        };
        old.insert(path.clone(), found);
    }
    old
}

/// Fills /site. The source `current` is a symlink to the tree.
fn generate(dice: &mut Dice) -> Checkout {
    let umask = dice.pick(&UMASKS);
    fs::remove_dir_all("/site").unwrap();
    fs::create_dir_all("/site/tree").unwrap();
    symlink("tree", "/site/current").unwrap();
    for folder in ["/site", "/site/tree"] {
        set_mode(folder.as_ref(), 0o777 & !umask);
    }
    // A closed manifest says nothing of the umask if its folder is open.
    let manifest = if dice.roll(4) == 0 {
        0o600
    } else {
        0o666 & !umask
    };
    let usual = if umask & 0o004 == 0 {
        0o666 & !umask
    } else {
        manifest
    };
    for name in ["/site/manifest.yaml", "/site/alone.yaml"] {
        fs::write(name, MANIFEST).unwrap();
        set_mode(name.as_ref(), manifest);
    }
    // Every second path has the mode that git gives it.
    let mode = |dice: &mut Dice, of_git: u32, odd: &[u32]| match dice.roll(2) {
        0 => of_git & !umask,
        _ => dice.pick(odd),
    };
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
                set_mode(&path, mode(dice, 0o777, &FOLDER_MODES));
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
                set_mode(&path, mode(dice, 0o666, &FILE_MODES));
            }
        }
        others.extend(may_be_linked.then_some(path));
    }
    let tree = tree::read("/site/tree");
    Checkout { usual, tree }
}
