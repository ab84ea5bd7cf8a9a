//! The law of the key `retire` for copied trees: a machine follows its overlay, whatever its history.
//!
//! The files of three revisions come, go, change their kind, and move between a common overlay, a
//! board's overlay and resources of their own. The machine has some of their paths before.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::json;

use super::dice::Dice;
use super::follows::Story;
use super::real::{ccm, printed};
use super::tree::{self, Found, Tree};

const NAMES: [&str; 6] = ["S40a", "b.conf", "c d", "ü", ".e", "f*"];
const FOLDERS: [&str; 3] = ["", "etc", "etc/app.d"];
const STORIES: [Story; 4] = [Story::Applied, Story::Skipped, Story::Killed, Story::Undone];

/// The sources of one revision.
#[derive(Debug, Default)]
struct Revision {
    common: Tree,
    board: Tree,
    /// The files that have a resource of their own.
    single: Tree,
}

/// Tries the law on the history of one seed, in the throw-away machine.
pub(crate) fn follows_its_overlay(seed: u64) {
    let dice = &mut Dice(seed);
    let story = STORIES[(seed % 4) as usize];
    let (start, revisions) = history(story, dice);
    let [first, second, last] = &revisions;
    let about = format!("seed {seed}, {story:?}, from {start:?}: {revisions:?}");
    let _ = fs::remove_dir_all("/var/lib/ccm");
    tree::write("/out", &start);
    let apply = |revision: &Revision, flags: &[&str], kill: Option<usize>| {
        revision.write(kill);
        let output = ccm(&[&["apply", "manifest.yaml"], flags].concat(), "");
        let (printed, now) = (printed(&output), files());
        assert_eq!(output.status.success(), kill.is_none(), "{printed}{about}");
        let lost = start.keys().find(|path| !now.contains_key(*path));
        assert_eq!(lost, None, "{printed}{about}");
        printed
    };

    let mut warnings = apply(first, &[], None);
    let mut applied = vec![first];
    match story {
        Story::Applied => warnings += &apply(second, &[], None),
        Story::Killed => warnings += &apply(second, &[], Some(dice.roll(2))),
        Story::Undone => {
            let before = tree::read("/out");
            apply(second, &["--undoable"], None);
            if tree::read("/out") != before {
                assert!(ccm(&["undo"], "").status.success(), "{about}");
            }
            assert_eq!(tree::read("/out"), before, "{about}");
        }
        Story::Skipped | Story::Failed => {}
    }
    applied.extend(matches!(story, Story::Applied).then_some(second));
    warnings += &apply(last, &[], None);

    let (found, wanted) = (files(), last.files());
    for path in tree::differences(&found, &wanted) {
        // The record may lack what a killed run has written.
        let is_unsaved = story == Story::Killed && second.files().get(&path) == found.get(&path);
        let is_excused = !wanted.contains_key(&path) && (start.contains_key(&path) || is_unsaved);
        assert!(
            is_excused,
            "{path:?} is {:?}: {warnings}{about}",
            found.get(&path)
        );
        let was_named = applied
            .iter()
            .any(|revision| revision.files().contains_key(&path));
        let warning = format!("#/out/{} is no longer managed", path.display());
        assert!(
            !was_named || warnings.contains(&warning),
            "{path:?}: {warnings}{about}"
        );
    }
    let record = || fs::read_to_string("/var/lib/ccm/sites").unwrap();
    let before = record();
    apply(last, &["--detailed-exitcodes"], None);
    assert_eq!(files(), found, "{about}");
    assert_eq!(record(), before, "{about}");
}

/// The files and links of the machine. Emptied folders stay.
fn files() -> Tree {
    let mut tree = tree::read("/out");
    tree.retain(|_, found| !matches!(found, Found::Folder(_)));
    tree
}

/// The machine before the site, and three revisions.
fn history(story: Story, dice: &mut Dice) -> (Tree, [Revision; 3]) {
    let (mut start, mut revisions) = (Tree::new(), <[Revision; 3]>::default());
    for path in FOLDERS
        .iter()
        .flat_map(|folder| NAMES.map(|name| Path::new(folder).join(name)))
    {
        // A folder cannot become a file again, and only what is recorded makes way for a folder.
        let mut folder_from = 1 + dice.roll(8);
        if dice.roll(5) == 0 {
            start.insert(path.clone(), Found::File(0o644, b"vendor".into()));
            folder_from = usize::MAX;
        } else if story == Story::Killed && folder_from == 2 {
            folder_from = 1;
        }
        for (number, revision) in revisions.iter_mut().enumerate() {
            let inner = path.join("inner");
            revision.add(if number < folder_from { &path } else { &inner }, dice);
        }
    }
    for revision in &mut revisions {
        revision
            .common
            .insert("rest".into(), Found::File(0o644, Vec::new()));
    }
    (start, revisions)
}

impl Revision {
    /// Gives the revision a file or link at a path, or nothing.
    fn add(&mut self, path: &Path, dice: &mut Dice) {
        let (file, link) = (file(dice), link(dice));
        let copied = if dice.roll(3) == 0 {
            link
        } else {
            self::file(dice)
        };
        let (common, later) = match dice.roll(10) {
            0..3 => return,
            3..6 => (true, None),
            6 => (false, Some((&mut self.board, copied.clone()))),
            7 => (true, Some((&mut self.board, file))),
            8 => (false, Some((&mut self.single, file))),
            _ => (
                matches!(copied, Found::File(..)),
                Some((&mut self.single, file)),
            ),
        };
        if let Some((tree, found)) = later {
            tree.insert(path.into(), found);
        }
        self.common.extend(common.then(|| (path.into(), copied)));
    }

    /// What a new machine gets.
    fn files(&self) -> Tree {
        let all = self.common.iter().chain(&self.board).chain(&self.single);
        all.map(|(path, found)| (path.clone(), found.clone()))
            .collect()
    }

    /// Fills /site. With `kill`, ccm is killed before or after the first copy.
    fn write(&self, kill: Option<usize>) {
        tree::write("/site", &Tree::new());
        let mut resources = Vec::new();
        for (source, files) in [("common", &self.common), ("board", &self.board)] {
            if !files.is_empty() {
                tree::write(&format!("/site/{source}"), files);
                let copy = json!({"name": "/out", "ensure": "directory", "recurse": true, "source": source});
                resources.push(json!({"file": copy}));
            }
        }
        for (path, found) in &self.single {
            if let Found::File(_, bytes) = found {
                let (name, content) =
                    (Path::new("/out").join(path), str::from_utf8(bytes).unwrap());
                resources
                    .push(json!({"file": {"name": name, "content": content, "parents": true}}));
            }
        }
        let command = "sh -c 'kill -9 $PPID'";
        match kill {
            Some(0) => resources.insert(0, json!({"exec": {"name": command}})),
            // Unlike a command, a health check does not save the record first.
            Some(_) => resources[0]["file"]["health_checks"] = json!([{"command": command}]),
            None => {}
        }
        let manifest = json!({"ccm": {"retire": {"site": "lora"}, "resources": resources}});
        fs::write("/site/manifest.yaml", manifest.to_string()).unwrap();
    }
}

fn file(dice: &mut Dice) -> Found {
    Found::File(0o644, dice.pick(&["one", "two", "three"]).into())
}

fn link(dice: &mut Dice) -> Found {
    Found::Link(PathBuf::from(dice.pick(&["/run/one", "/run/two"])))
}
