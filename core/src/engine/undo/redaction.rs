//! Hides in the diff of an undo what the diff of the run has hidden.
//!
//! An undo does not load the run's private data. So the run ends by storing the secrets that occur
//! in its readable files, and the names of the private files. The new secrets of a private file are
//! not stored, so even `--show-private` cannot show such a file.

use alloc::string::String;
use alloc::vec::Vec;
use core::borrow::Borrow;

use super::{Changes, SavedContent, Stored, files, texts};
use crate::host::Host;
use crate::resource::diff::{LARGEST, PRIVATE, Side, is_private_file};
use crate::text::secret::{REDACTED, Secrets};
use crate::value::{Map, NameSet, Value};

const SECRET: &str = "(the content is not shown: it may have secrets)\n";

/// What the diff of an undo must not show.
#[derive(Debug, Default)]
pub struct Redaction {
    secrets: Secrets,
    /// The files and directories that were private before or after the run.
    private: NameSet,
    /// Whether the run had secrets, and ended before it could store them.
    hides_all: bool,
    /// The private files that may have secrets which the journal lacks.
    with_secrets: NameSet,
    /// The files that have changed since the run, perhaps to the secrets of a later run.
    changed: NameSet,
    shows_private: bool,
}

impl Changes {
    /// The journal entry from which [`Redaction`] learns the secrets; `None` if there are none.
    #[must_use]
    pub fn secrets_entry(
        &self,
        secrets: &Secrets,
        saved: &SavedContent<'_>,
        host: &dyn Host,
    ) -> Option<Value> {
        if secrets.is_empty() {
            return None;
        }
        let (mut found, mut seen, mut private) = (Vec::new(), NameSet::default(), Vec::new());
        let mut with_secrets = Vec::new();
        for (path, at) in self.all.iter().flat_map(|change| &change.paths) {
            let Some(at) = *at else { continue };
            let mut bytes = Vec::from(path.as_bytes());
            let new = match Side::without_digest(path, host) {
                Side::Bytes(new) => new,
                _ => Vec::new(),
            };
            if is_private_file(path, host) {
                private.push(String::from(&**path));
                let text = String::from_utf8_lossy(&new);
                if secrets.hide(&text) != text {
                    with_secrets.push(String::from(&**path));
                }
            } else {
                bytes.extend(new);
            }
            bytes.extend(saved(at, LARGEST).unwrap_or_default());
            for secret in secrets.found_in(&String::from_utf8_lossy(&bytes)) {
                if seen.insert(secret.into()) {
                    found.push(secret.into());
                }
            }
        }
        let mut entry = Map::new();
        entry.insert("secrets", texts(&found));
        entry.insert("private_files", texts(&private));
        entry.insert("secret_files", texts(&with_secrets));
        Some(entry.into())
    }
}

impl Redaction {
    /// Reads the entries of a journal.
    #[must_use]
    pub fn read(entries: impl IntoIterator<Item: Borrow<Value>>) -> Self {
        let mut redaction = Self::default();
        for value in entries {
            let entry = Stored::new(value.borrow());
            redaction.hides_all |= entry.get("has_secrets").is_some();
            redaction.hides_all &= entry.get("secrets").is_none();
            let secrets = entry.list("secrets").iter().filter_map(Value::as_text);
            redaction.secrets.add_all(&Vec::from_iter(secrets));
            for path in entry.texts("private_files") {
                redaction.private.add(&path);
            }
            // Journals of 0.6.0 and earlier do not say which private files have secrets.
            let key = entry
                .get("secret_files")
                .map_or("private_files", |_| "secret_files");
            for path in entry.texts(key) {
                redaction.with_secrets.add(&path);
            }
            if entry.text("kind") == Some("directory")
                && entry.number("mode").is_some_and(|mode| mode & 0o001 == 0)
                && let Some(path) = entry.text("path")
            {
                redaction.private.add(&[path, "/"].concat());
            }
        }
        redaction
    }

    /// Lets diffs show the private files that have no secret of the run, and have not `changed` since.
    pub fn show_private(&mut self, changed: &[&str]) {
        for path in changed {
            self.changed.add(path);
        }
        self.shows_private = true;
    }

    /// As [`files::difference`], without secrets.
    #[must_use]
    pub fn difference(
        &self,
        entry: Stored<'_>,
        content: &dyn Fn(u64) -> Option<Vec<u8>>,
        host: &dyn Host,
    ) -> String {
        let placeholder = |path: &str, is_private: bool| {
            if self.hides_all || self.with_secrets.contains(path) {
                return Some(SECRET);
            }
            let above = path.match_indices('/').map(|(end, _)| &path[..=end]);
            let mut paths = above.chain([path]);
            let is_private = is_private || paths.any(|path| self.private.contains(path));
            if is_private && self.changed.contains(path) {
                return Some(SECRET);
            }
            (is_private && !self.shows_private).then_some(PRIVATE)
        };
        let diff = files::compare(entry, content, host).into_text(&placeholder);
        let hidden = self.secrets.hide(&diff);
        if hidden == diff {
            return diff;
        }
        // The lines that come back in place of a secret hold the old secret.
        let (mut shown, mut is_replaced) = (String::new(), false);
        for (at, line) in hidden.split_inclusive('\n').enumerate() {
            is_replaced &= line.starts_with(['+', '-', '\\']);
            is_replaced |= at > 0 && line.starts_with('-') && line.contains(REDACTED);
            let is_old_secret = is_replaced && line.starts_with('+');
            shown += if is_old_secret { "+REDACTED\n" } else { line };
        }
        shown
    }
}
