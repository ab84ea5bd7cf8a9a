//! Finds the licence files in a folder of source code.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};

/// A licence or a notice.
#[derive(Clone, Debug)]
pub struct Text {
    /// Its path within the component.
    pub file: String,
    pub content: String,
}

impl Text {
    pub fn read(folder: &Path, file: &str) -> Result<Self> {
        let path = folder.join(file);
        let bytes = fs::read(&path).with_context(|| path.display().to_string())?;
        Ok(Self {
            file: file.to_owned(),
            content: String::from_utf8_lossy(&bytes).replace("\r\n", "\n"),
        })
    }

    /// Whether it can be the licence of a whole crate. A nested file covers only a part, and a
    /// short one only names a licence.
    pub fn is_main_licence(&self) -> bool {
        let file = self.file.to_uppercase();
        let is_nested = file.trim_start_matches("LICENSES/").contains('/');
        !is_nested && mentions(&file, &LICENCES) && self.content.trim().len() >= SHORTEST_LICENCE
    }
}

/// The licences and notices in a folder and below it, sorted.
pub fn find(folder: &Path) -> Result<Vec<Text>> {
    let mut files = Vec::new();
    list(folder, "", &mut files)?;
    files.retain(|file| is_legal(file));
    files.sort();
    files.iter().map(|file| Text::read(folder, file)).collect()
}

fn list(folder: &Path, prefix: &str, files: &mut Vec<String>) -> Result<()> {
    let entries = folder.read_dir();
    for entry in entries.with_context(|| folder.display().to_string())? {
        let entry = entry?;
        let file = format!("{prefix}{}", entry.file_name().to_string_lossy());
        if entry.file_type()?.is_dir() {
            list(&entry.path(), &format!("{file}/"), files)?;
        } else {
            files.push(file);
        }
    }
    Ok(())
}

/// Whether a path is that of a licence or a notice.
fn is_legal(file: &str) -> bool {
    let file = file.to_uppercase();
    let mut names = file.rsplit('/');
    let name = names.next().unwrap_or_default();
    let is_named = mentions(name, &LICENCES) || mentions(name, &NOTICES);
    let is_code = CODE.iter().any(|ending| name.ends_with(ending));
    !is_code && (is_named || names.next() == Some("LICENSES"))
}

fn mentions(name: &str, words: &[&str]) -> bool {
    words.iter().any(|word| name.contains(word))
}

const LICENCES: [&str; 3] = ["LICENSE", "LICENCE", "COPYING"];
const NOTICES: [&str; 4] = ["NOTICE", "COPYRIGHT", "AUTHORS", "PATENTS"];
const CODE: [&str; 8] = [".RS", ".C", ".H", ".PY", ".SH", ".TOML", ".YML", ".YAML"];
/// In bytes. The shortest of the usual licences, 0BSD, has about 600.
const SHORTEST_LICENCE: usize = 400;
