//! Random tarballs and signed bundles whose links point at a watched folder.
//!
//! Each is loaded, read through all of its names, and cached. The kernel must report no access to
//! that folder. `CCM_SEEDS=FROM..TO` replaces the fixed seeds; `cargo xtask fuzz archives` sets it.

use std::io::Read;

use ccm_core::host::Files;
use rustix::fs::inotify::{self, CreateFlags, WatchFlags};
use sha2::{Digest, Sha256};
use tar::{EntryType, Header};

use super::index::{Entry, Index, MANIFEST};
use super::{BLOCK, INDEX, SIGNATURE, SecretKey, Trust, headers, modes};
use crate::cache::Cache;
use crate::dice::Dice;
use crate::support::{Folder, chosen_seeds};
use crate::{Linux, source};

const NAMES: [&str; 11] = [
    "a",
    "b",
    "a/a",
    "a/b",
    "b/a",
    "b/manifest.yaml",
    "._a",
    MANIFEST,
    ".ccm-source",
    ".ccm-setuid",
    modes::FILE,
];
const MODES: [u32; 5] = [0o644, 0o600, 0o700, 0o1777, 0o4755];

/// A target inside the site, or one that reaches the watched folder.
fn target(outside: &str, dice: &mut Dice) -> String {
    let start = match dice.roll(4) {
        0 => {
            return dice
                .pick(&["a", "b", ".", "..", "../b", "a/..", "b/a"])
                .into();
        }
        1 => "../".repeat(30) + outside,
        _ => outside.into(),
    };
    start + dice.pick(&["", "/a", "/b", "/manifest.yaml", "/new"])
}

fn pad(bytes: &mut Vec<u8>) {
    bytes.resize(bytes.len().next_multiple_of(BLOCK), 0);
}

fn tarball(outside: &str, dice: &mut Dice) -> Vec<u8> {
    let mut tar = tar::Builder::new(Vec::new());
    for count in 0..=dice.roll(7) {
        let name = if count == 0 {
            MANIFEST
        } else {
            dice.pick(&NAMES)
        };
        let mut header = Header::new_gnu();
        let kinds = [EntryType::Regular, EntryType::Regular, EntryType::Directory];
        let links = [EntryType::Symlink, EntryType::Symlink, EntryType::Link];
        let kind = dice.pick(&[kinds, links].concat());
        header.set_entry_type(kind);
        header.set_mode(dice.pick(&MODES));
        header.set_size(0);
        if links.contains(&kind) {
            tar.append_link(&mut header, name, target(outside, dice))
        } else {
            tar.append_data(&mut header, name, std::io::empty())
        }
        .unwrap();
    }
    tar.into_inner().unwrap()
}

/// A bundle that a trusted key has signed, but that `ccm bundle create` would not write.
fn bundle(outside: &str, key: &SecretKey, dice: &mut Dice) -> Vec<u8> {
    let mut names = Vec::from_iter((0..dice.roll(6)).map(|_| dice.pick(&NAMES)));
    names.extend([MANIFEST, modes::FILE]);
    names.sort_by_key(|name| (*name != MANIFEST, *name));
    names.dedup();
    let file = |path: &str, text: String| {
        let entry = Entry {
            digest: Sha256::digest(&text).into(),
            size: text.len() as u64,
            path: path.into(),
            ..Entry::default()
        };
        (entry, text)
    };
    let members = Vec::from_iter(names.into_iter().map(|name| match dice.roll(2) {
        0 => (Entry::of_link(name, &target(outside, dice)), String::new()),
        _ => {
            let (mode, end) = (dice.pick(&MODES), dice.pick(&["", "/"]));
            file(name, format!("{mode:04o} {}{end}\n", dice.pick(&NAMES)))
        }
    }));
    let index = Index {
        name: "site".into(),
        version: 1,
        machine: None,
        is_second_format: true,
        files: members.iter().map(|(entry, _)| entry.clone()).collect(),
    };
    let signature = key.sign(index.text().as_bytes(), "");
    let mut bytes = Vec::new();
    let first = [file(INDEX, index.text()), file(SIGNATURE, signature)];
    for (entry, text) in first.into_iter().chain(members) {
        bytes.extend(headers(&entry).into_iter().chain(text.bytes()));
        pad(&mut bytes);
    }
    [bytes, vec![0; 2 * BLOCK]].concat()
}

#[test]
fn nothing_outside_of_a_site_is_read_written_or_given_a_mode() {
    let (folder, key) = (Folder::new(), SecretKey::new([1; 32], [1; 8]));
    let outside = folder.path("outside");
    std::fs::create_dir_all(folder.path("outside/b")).unwrap();
    for name in ["a", "b/a", MANIFEST] {
        folder.file(&format!("outside/{name}"), "ccm: {}\n");
    }
    let trust = Trust {
        required: false,
        key: Some(folder.file("key.pub", key.public().text())),
    };
    let watch = inotify::init(CreateFlags::NONBLOCK | CreateFlags::CLOEXEC).unwrap();
    for watched in ["outside", "outside/b"] {
        inotify::add_watch(&watch, folder.path(watched), WatchFlags::ALL_EVENTS).unwrap();
    }
    let (mut watch, mut with_links) = (std::fs::File::from(watch), [0, 0]);
    let cache = Cache::open(&folder.path("cache")).unwrap();
    let seeds = chosen_seeds().unwrap_or(0..400);
    for seed in seeds.clone() {
        let dice = &mut Dice(seed);
        let archives = [tarball(&outside, dice), bundle(&outside, &key, dice)];
        for (kind, bytes) in archives.iter().enumerate() {
            let machine = Linux::new();
            if let Ok(loaded) = source::load(&machine, &folder.file("site", bytes), &trust) {
                let top = loaded.unpacked.as_ref().unwrap().folder().to_owned();
                with_links[kind] +=
                    usize::from(NAMES.iter().any(|name| top.join(name).is_symlink()));
                for name in NAMES {
                    let path = format!("{}/{name}", top.display());
                    let _ = (
                        machine.read(&path, 100),
                        machine.list(&path),
                        machine.digest(&path),
                    );
                    let _ = source::load(&machine, &path, &trust);
                }
                // An archive may have a folder in the place of the cache's note.
                let _ = cache.keep("https://host/site", loaded, None);
            }
            assert!(
                watch.read(&mut [0; 4096]).is_err(),
                "seed {seed}, kind {kind}"
            );
        }
    }
    let least = seeds.count() / 20;
    assert!(
        with_links.iter().all(|count| *count >= least),
        "{with_links:?}"
    );
    std::fs::read(folder.path("outside/a")).unwrap();
    assert!(watch.read(&mut [0; 4096]).is_ok(), "the watch sees nothing");
}
