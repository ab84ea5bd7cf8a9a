//! `secrets.yaml`, and the keys by which the manifest and the templates refer to its values.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{SiteFile, escape};
use crate::error::{Error, Result};
use crate::text::sha256;
use crate::value::{NameMap, Value};
use crate::yaml;

#[derive(Default)]
pub(super) struct SecretData {
    values: NameMap<String>,
}

impl SecretData {
    /// Stores a setting of a path or user, and returns the expression that reads it. `number` ends
    /// the key of a repeated setting.
    ///
    /// The key depends on nothing else, so that two captures can be merged. Its digest keeps paths
    /// apart that differ only in case or punctuation.
    pub(super) fn add(&mut self, owner: &str, setting: &str, number: &str, value: &str) -> String {
        let stem = identifier(&format!("{owner:.100}_{setting:.40}"));
        let digest = sha256([owner, setting].join("\0").as_bytes());
        let mut key = format!("{stem}_{digest:.4}{number}");
        if self.values.contains_key(&key) {
            key = format!("{stem}_{digest}{number}");
        }
        let expression = format!("{{{{ Data.{key} }}}}");
        self.values.insert(key.into(), value.into());
        expression
    }

    /// The manifest's `data`, and its line `secrets`.
    pub(super) fn declarations(&self) -> (String, String) {
        if self.values.is_empty() {
            return Default::default();
        }
        let mut data = String::from("data:\n");
        for key in self.values.keys() {
            data += &format!("  # @require\n  {key}:\n");
        }
        (data, format!("  secrets: [{FILE}]\n"))
    }

    /// The file of secrets, after the files that keep it out of git and bundles. These are always
    /// written, since the user may add secrets later.
    pub(super) fn into_files(self) -> Result<Vec<SiteFile>> {
        // The slash spares a captured file of the same name.
        let ignoring = |list| SiteFile::public(list, format!("/{FILE}\n"));
        let mut files = Vec::from([".gitignore", ".ccmignore"].map(ignoring));
        if self.values.is_empty() {
            return Ok(files);
        }
        if self.values.values().map(String::len).sum::<usize>() > 1 << 20
            || self.values.len() > 10_000
        {
            return Err(Error::limit(
                "the site would have more than 1 MiB or 10,000 values of secrets, which take too \
                 much memory to apply: name fewer private files",
            ));
        }
        let mut document = String::from("data:\n");
        for (key, value) in self.values.iter() {
            document += &entry(key, &escape::value(value))?;
        }
        files.push(SiteFile {
            path: FILE.into(),
            content: document.into(),
            is_secret: true,
        });
        Ok(files)
    }
}

/// An entry of `data`. Several lines stay a block, and other text is quoted unless it is a word.
fn entry(key: &str, value: &str) -> Result<String> {
    let scalar = if value.contains('\n') {
        yaml::write(&Value::from(value))?.replace("\n ", "\n   ")
    } else {
        yaml::inline(value) + "\n"
    };
    Ok(format!("  {key}: {scalar}"))
}

/// Makes a name that can follow `Data.`, and that YAML reads as text.
fn identifier(text: &str) -> String {
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    let mut words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    if !matches!(words[..], [first, _, ..] if first.starts_with(char::is_alphabetic)) {
        words.insert(0, "file");
    }
    words.join("_").to_ascii_lowercase()
}

const FILE: &str = "secrets.yaml";
