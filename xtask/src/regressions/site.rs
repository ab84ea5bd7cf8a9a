//! A generated site: files, and the steps that apply them. It prints as a script for `machine.sh`.
//! A site uses only what the last release understands.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::dice::Dice;

/// Lines, each with the path of its file or with [`STEPS`]. Any line may be removed.
#[derive(Clone, Default)]
pub struct Site(pub Vec<(String, String)>);

impl Site {
    pub fn add(&mut self, path: &str, line: impl Into<String>) {
        self.0.push((path.into(), line.into()));
    }

    /// Adds a resource to a manifest, and before the first one the keys above it.
    pub fn add_resource(&mut self, path: &str, kind: &str, properties: impl fmt::Display) {
        let head = (path.to_owned(), "ccm:\n  resources:".to_owned());
        if !self.0.contains(&head) {
            self.0.push(head);
        }
        self.add(path, format!("  - {kind}: {properties}"));
    }

    /// Adds a run, sometimes after a dry run or a run that is undone.
    pub fn add_runs(&mut self, command: &str, dice: &mut Dice) {
        match dice.roll(6) {
            0 | 1 => self.add(STEPS, format!("run {command} --noop")),
            2 => self.add(STEPS, format!("run {command} --undoable; run undo")),
            _ => {}
        }
        self.add(STEPS, format!("run {command}"));
    }
}

/// About half of the items, in their order.
pub fn some_of<T: Copy>(items: &[T], dice: &mut Dice) -> Vec<T> {
    items
        .iter()
        .copied()
        .filter(|_| dice.roll(2) == 0)
        .collect()
}

impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut files = BTreeMap::<&str, String>::new();
        for (path, line) in &self.0 {
            files.entry(path).or_default().extend([line, "\n"]);
        }
        let steps = files.remove(STEPS).unwrap_or_default();
        let folders = files
            .keys()
            .filter_map(|path| Some(path.rsplit_once('/')?.0));
        let folders = Vec::from_iter(BTreeSet::from_iter(folders));
        if !folders.is_empty() {
            writeln!(f, "mkdir -p {}", folders.join(" "))?;
        }
        for (path, text) in files {
            writeln!(f, "cat >{path} <<'END'\n{text}END")?;
        }
        f.write_str(&steps)
    }
}

/// Marks a line of bash. These lines run after all files are written.
pub const STEPS: &str = "";
