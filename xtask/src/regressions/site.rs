//! A generated site: files, and the steps that apply them. It prints as a script for `machine.sh`.
//! A site uses only what the last release understands.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Lines, each with the path of its file or with [`STEPS`]. Any line may be removed.
#[derive(Clone, Default)]
pub struct Site(pub Vec<(String, String)>);

impl Site {
    pub fn add(&mut self, path: &str, line: impl Into<String>) {
        self.0.push((path.into(), line.into()));
    }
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
