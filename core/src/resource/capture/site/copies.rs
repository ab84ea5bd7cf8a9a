//! The folder `files`. A copy has the path of its original, unless git or ccm would misread a name.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::SiteFile;
use crate::resource::capture::snapshot::Snapshot;
use crate::value::{NameMap, NameSet};

pub(super) struct Copies {
    files: Vec<SiteFile>,
    /// The paths of the machine, and the same with the names that were given out.
    taken: NameSet,
    /// The name in the site, for each path that has another one there.
    renamed: NameMap<String>,
}

impl Copies {
    pub(super) fn new(snapshot: &Snapshot) -> Self {
        Self {
            files: Vec::new(),
            taken: snapshot.paths().cloned().collect(),
            renamed: NameMap::default(),
        }
    }

    /// Stores the copy of `path` with a further `ending`, and returns its path in the site.
    pub(super) fn add(&mut self, path: &str, ending: &str, content: &[u8]) -> String {
        let (mut copy, mut end) = (String::from("files"), 0);
        for name in path.split('/').skip(1) {
            let folder = &path[..end];
            end += 1 + name.len();
            copy.push('/');
            copy += &self.name(folder, name, if end == path.len() { ending } else { "" });
        }
        self.files.push(SiteFile::public(&copy, content));
        copy
    }

    fn name(&mut self, folder: &str, name: &str, ending: &str) -> String {
        let stem = harmless(name);
        if stem == name && ending.is_empty() {
            return stem;
        }
        let path = format!("{folder}/{name}");
        if let Some(known) = self.renamed.get(&path) {
            return known.clone();
        }
        let stem: String = (stem.char_indices())
            .map_while(|(at, letter)| (at < MAX_STEM).then_some(letter))
            .collect();
        let (mut new, mut number) = (format!("{stem}{ending}"), 1);
        while !self.taken.insert(format!("{folder}/{new}").into()) {
            number += 1;
            new = format!("{stem}.{number}{ending}");
        }
        self.renamed.insert(path.into(), new.clone());
        new
    }

    pub(super) fn into_files(mut self) -> Vec<SiteFile> {
        if !self.files.is_empty() {
            let text = "# Git must not convert line endings.\n* -text\n";
            self.files.push(SiteFile::public(".gitattributes", text));
        }
        self.files
    }
}

/// A name that git and bundles carry, and neither obey nor skip.
fn harmless(name: &str) -> String {
    let lower = name.to_ascii_lowercase();
    let is_special = SPECIAL.iter().any(|start| lower.starts_with(start))
        || matches!(name, ".jj" | "_darcs" | "CVS");
    let name = name.replace(|letter: char| letter.is_control() || letter == '\\', "_");
    if is_special { format!("_{name}") } else { name }
}

/// How the names start that mean something to version control or ccm.
const SPECIAL: [&str; 6] = [".git", "git~", ".ccm", ".hg", ".svn", ".bzr"];

/// Leaves room for a number and an ending within the 255 bytes of a name.
const MAX_STEM: usize = 230;
