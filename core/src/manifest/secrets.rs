//! `ccm.secrets`: the files of private data that a manifest names. The caller of the engine reads
//! and decrypts them, and gives them to the run as external data.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Document;
use super::document::TOP;
use crate::error::{Error, Result};
use crate::hiera;
use crate::render::{expressions, has_expression};
use crate::span::{Location, Source};
use crate::text::address::{NO_DIRECTORY, has_scheme};
use crate::text::folder::Folder;
use crate::text::{lines, path, stand_in};
use crate::value::Value;
use crate::yaml::{self, Limits, Node};

/// An entry of `secrets`, or of `shared_data`.
#[derive(Debug)]
pub struct SecretFile {
    /// The path as it is written.
    pub written: String,
    /// The path shown in messages: `written`, resolved against the parent directory of the
    /// manifest's displayed path.
    pub name: String,
    /// The place of the entry in the manifest.
    pub site: Location,
}

impl SecretFile {
    /// Returns the `secrets` entries of a manifest. Invalid YAML yields an empty list, since the
    /// run reports that error later.
    ///
    /// # Errors
    /// If `secrets` is not a list of literal paths.
    pub fn all_of(manifest: &Source) -> Result<Vec<Self>> {
        // Avoid parsing the manifest a second time if it cannot have `secrets`.
        if !manifest.text().contains("secrets") {
            return Ok(Vec::new());
        }
        let document = yaml::read(manifest, &Limits::default());
        document.map_or(Ok(Vec::new()), |document| {
            Self::listed(&document, "secrets")
        })
    }

    /// The entries of the list `key` below `ccm`.
    pub(super) fn listed(document: &yaml::Document, key: &str) -> Result<Vec<Self>> {
        let (source, mut files) = (document.source(), Vec::new());
        let Some(list) = list(document, key) else {
            return Ok(files);
        };
        let wrong = |node: &Node| {
            Error::invalid(format!(
                "`{key}` must be a list of paths, without templates, addresses or ~"
            ))
            .at(source.at(node.span))
        };
        for node in list.items().ok_or_else(|| wrong(list))? {
            let written = node.text().filter(|it| !node.is_null() && is_literal(it));
            let written = written.ok_or_else(|| wrong(node))?;
            files.push(Self {
                written: written.into(),
                name: path::resolve(&path::parent(source.name()), written),
                site: source.at(node.span),
            });
        }
        Ok(files)
    }

    /// Resolves the file's path against `directory`, the manifest's directory.
    ///
    /// # Errors
    /// If the manifest came in an archive or from a server, and the file did not come with it.
    pub fn path(&self, directory: &str, is_unpacked: bool) -> Result<String> {
        let is_outside =
            directory == NO_DIRECTORY || (is_unpacked && path::is_absolute(&self.written));
        let found = Folder::new(directory, is_unpacked).find(&self.written);
        found.ok().filter(|_| !is_outside).ok_or_else(|| {
            Error::invalid(format!(
                "{} is outside the files that came with the manifest: put both into one tarball or \
                 bundle",
                self.written
            ))
        })
    }

    /// Checks that a decrypted file contains data. Otherwise the run would silently use the
    /// manifest's defaults.
    ///
    /// # Errors
    /// If the text is empty, is not a data document, or contains values that a run would
    /// misinterpret.
    pub fn require_data(clear: &Source) -> Result<()> {
        Self::require_decrypted(clear)?;
        let (document, mut has_braces) = (hiera::Document::read(clear)?, false);
        let top = document.root()?;
        top.visit_templates(&mut |text| has_braces |= has_stray_braces(text));
        let root = top.value();
        let section = |key| root.as_map()?.get(key);
        let has = |key| matches!(section(key), Some(Value::Map(_)));
        let fault = if has_braces {
            "has a value with {{ }} or ${ }, which would be evaluated: to keep it as text, write \
             '{{ `VALUE` }}'"
        } else if !(has("data") || (has("overrides") && has("hierarchy"))) {
            "has no data: write the values below the key `data`"
        } else if any_key(Some(&root), |key, _| {
            !TOP.contains(&key) && !key.starts_with("x-")
        }) {
            "has an unknown top-level key: indent all values below `data`"
        } else if any_key(section("data"), |key, value| {
            key.contains(':') && *value == Value::Null
        }) {
            "has a key without a value: write a space after the colon"
        } else {
            return Ok(());
        };
        Err(Error::invalid(format!("{} {fault}", clear.name())))
    }

    /// Checks the format of a file of data, before it is decrypted.
    ///
    /// # Errors
    /// If the file has a known format that ccm cannot read.
    pub fn require_format(name: &str, content: &[u8]) -> Result<()> {
        let of_sops = |line: &[u8]| {
            let mut marks = OTHER_SOPS_FORMATS.iter();
            let (_, format) = marks.find(|(start, _)| line.starts_with(start.as_bytes()))?;
            Some(format!(
                "is in the {format} format of sops: encrypt a .yaml or .json file with the \
                 values below `data`"
            ))
        };
        let fault = stand_in::describe(content).map(String::from);
        let fault = fault.or_else(|| lines::split(content).find_map(of_sops));
        fault.map_or(Ok(()), |fault| {
            Err(Error::invalid(format!("{name} {fault}")))
        })
    }

    /// Whether a file starts as the output of age does.
    #[must_use]
    pub fn is_age(content: &[u8]) -> bool {
        content.starts_with(b"age-encryption.org/") || content.starts_with(b"-----BEGIN AGE")
    }

    /// Checks that no value is ciphertext of sops. Comments may be, since sops leaves some of them
    /// encrypted.
    ///
    /// # Errors
    /// If a value is still encrypted.
    pub fn require_decrypted(data: &Source) -> Result<()> {
        let is_encrypted = |text: &str| text.starts_with(stand_in::SOPS_VALUE);
        if data.text().contains(stand_in::SOPS_VALUE) && any_text(&root_of(data)?, is_encrypted) {
            return Err(Error::invalid(format!(
                "{} is damaged or not decrypted: it has values that sops has encrypted",
                data.name()
            )));
        }
        Ok(())
    }
}

fn root_of(data: &Source) -> Result<Value> {
    Ok(hiera::Document::read(data)?.root()?.value())
}

impl Document {
    /// Fails if the manifest has `secrets`. Call this where the files have not been loaded, as for
    /// a child manifest.
    pub(super) fn refuse_secrets(&self) -> Result<()> {
        let text =
            "only the top manifest of a run can have `secrets`; its roles get the values too";
        let first = SecretFile::listed(&self.yaml, "secrets")?
            .into_iter()
            .next();
        first.map_or(Ok(()), |file| Err(Error::invalid(text).at(file.site)))
    }
}

fn any_key(map: Option<&Value>, test: fn(&str, &Value) -> bool) -> bool {
    let map = map.and_then(Value::as_map);
    map.is_some_and(|map| map.iter().any(|(key, value)| test(key, value)))
}

fn list<'a>(document: &'a yaml::Document, key: &str) -> Option<&'a Node> {
    let list = document.root().get("ccm")?.get(key);
    list.filter(|list| !list.is_null())
}

/// Whether a value contains braces that look accidental, as in a random password: an expression
/// without quotes, `Facts` or `Environ`.
fn has_stray_braces(text: &str) -> bool {
    let is_meant = |code: &str| {
        ["'", "\"", "`", "Facts", "Environ"]
            .iter()
            .any(|it| code.contains(it))
    };
    let mut found = expressions(text).unwrap_or_default().into_iter();
    found.any(|it| !text.get(it.inner).is_some_and(is_meant))
}

/// Whether a text in `value` passes `test`. The nesting limit of documents bounds the recursion.
fn any_text(value: &Value, test: fn(&str) -> bool) -> bool {
    match value {
        Value::Map(map) => map.iter().any(|(_, inner)| any_text(inner, test)),
        Value::List(items) => items.iter().any(|item| any_text(item, test)),
        Value::Text(text) => test(text),
        _ => false,
    }
}

fn is_literal(path: &str) -> bool {
    let is_special = matches!(path, "" | "-") || path.starts_with('~') || has_scheme(path);
    !is_special && matches!(has_expression(path), Ok(false))
}

/// The start of a line that sops writes only in that format.
const OTHER_SOPS_FORMATS: [(&str, &str); 3] = [
    ("sops_mac=ENC[", "dotenv"),
    ("[sops]", "INI"),
    ("\t\"data\": \"ENC[", "binary"),
];
