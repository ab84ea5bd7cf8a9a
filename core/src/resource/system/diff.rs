//! How a file or a directory changes, as `--diff` shows it.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::managed::with_parents;
use super::real_path;
use super::secret_files::{SecretFile, has_password_hashes, without_password_hashes};
use crate::host::{FileKind, Host};
use crate::text::diff::{self, Excerpt};
use crate::text::secret::hide_credentials;
use crate::text::sha256;

/// The largest file that is compared line by line.
pub(crate) const LARGEST: u64 = 1 << 20;

/// The size from which the diff of a directory only names its further files.
const MOST_BYTES: usize = 1 << 20;

/// The placeholder for the content of a private file.
pub(crate) const PRIVATE: &str =
    "(the content is not shown: some users may not read this file; use --show-private)\n";
const UNPARSED: &str =
    "(the content is not shown: a quote is not closed, so secrets cannot be found)\n";

/// A file before or after a change.
#[derive(Debug, PartialEq)]
pub(crate) enum Side {
    /// The file does not exist.
    Missing,
    /// The file's content.
    Bytes(Vec<u8>),
    /// The file is too large to be shown.
    Large {
        /// The file's size in bytes.
        size: u64,
        /// The file's SHA-256 digest. Empty if the size alone shows the change.
        digest: String,
    },
    /// The file is on a server, at this address.
    Remote(String),
    /// The path is not a file, or cannot be read.
    Other,
}

/// A human-readable description of a change.
#[derive(Debug)]
pub(crate) struct Difference(Vec<Part>);

/// One section of a diff: a header that is always shown, and file content that may be hidden.
#[derive(Debug)]
struct Part {
    head: String,
    /// The file's path and the diff of its content.
    content: Option<(String, String)>,
    is_private: bool,
}

/// The content of a file before and after a change.
#[derive(Debug)]
pub(crate) struct FileChange {
    path: String,
    old: Side,
    new: Side,
    is_private: bool,
    format: Option<SecretFile>,
}

impl Side {
    /// Reads the content that `new` replaces. A large file is read only if the sizes are equal.
    pub(crate) fn before(new: &Self, path: &str, host: &dyn Host) -> Self {
        match Self::without_digest(path, host) {
            old if old.size() == new.size() => old.with_digest(path, host),
            old => old,
        }
    }

    /// Reads the source of a copy to `path`. A large file is read only if the sizes are equal.
    pub(crate) fn of_source(source: &str, path: &str, host: &dyn Host) -> Self {
        let old = host.stat_target(path).ok().flatten();
        match Self::without_digest(source, host) {
            new if new.size() == old.map(|old| old.size) => new.with_digest(source, host),
            new => new,
        }
    }

    /// Reads the content at a path, unless it is large.
    pub(crate) fn without_digest(path: &str, host: &dyn Host) -> Self {
        match host.stat_target(path) {
            Ok(None) => Self::Missing,
            Ok(Some(found)) if found.kind == FileKind::Regular => match found.size {
                0..=LARGEST => host.read(path, LARGEST).map_or(Self::Other, Self::Bytes),
                size => Self::Large {
                    size,
                    digest: String::new(),
                },
            },
            _ => Self::Other,
        }
    }

    fn with_digest(self, path: &str, host: &dyn Host) -> Self {
        let Self::Large { size, .. } = self else {
            return self;
        };
        host.digest(path)
            .map_or(Self::Other, |digest| Self::Large { size, digest })
    }

    fn size(&self) -> Option<u64> {
        match self {
            Self::Bytes(bytes) => Some(bytes.len() as u64),
            Self::Large { size, .. } => Some(*size),
            Self::Missing | Self::Remote(_) | Self::Other => None,
        }
    }

    /// Builds a side from the bytes of a text file, replacing invalid UTF-8. Large content is
    /// reduced to its size and digest.
    pub(crate) fn of_text(bytes: &[u8]) -> Self {
        match bytes.len() as u64 {
            0..=LARGEST => Self::Bytes(String::from_utf8_lossy(bytes).as_bytes().into()),
            size => Self::Large {
                size,
                digest: sha256(bytes),
            },
        }
    }

    /// The text; `None` if this is not text, or too large.
    fn text(&self) -> Option<&str> {
        match self {
            Self::Missing => Some(""),
            Self::Bytes(bytes) if bytes.contains(&0) => None,
            Self::Bytes(bytes) => core::str::from_utf8(bytes).ok(),
            Self::Large { .. } | Self::Remote(_) | Self::Other => None,
        }
    }

    fn summary(&self) -> String {
        match self {
            Self::Missing => "missing".to_string(),
            Self::Bytes(bytes) => {
                format!("{} bytes, sha256 {}", bytes.len(), sha256(bytes))
            }
            Self::Large { size, digest } if digest.is_empty() => format!("{size} bytes"),
            Self::Large { size, digest } => format!("{size} bytes, sha256 {digest}"),
            Self::Remote(address) => format!("the file at {}", hide_credentials(address)),
            Self::Other => "not a readable file".to_string(),
        }
    }
}

impl Difference {
    /// Describes the changes in a directory: first the removed paths, then the written paths, each
    /// formatted by `show`. Once that is long, only the `path` of each is listed.
    pub(crate) fn in_directory<P>(
        removed: &[String],
        written: &[P],
        path: &dyn Fn(&P) -> String,
        mut show: impl FnMut(&P) -> Self,
    ) -> Self {
        let mut all = Vec::from([Self::of_paths("remove", &mut removed.iter().cloned())]);
        let (mut written, mut bytes) = (written.iter(), 0);
        while bytes < MOST_BYTES
            && let Some(file) = written.next()
        {
            let shown = show(file);
            bytes += shown.0.iter().map(Part::len).sum::<usize>();
            all.push(shown);
        }
        all.push(Self::of_paths("write", &mut written.map(path)));
        Self::joined(all)
    }

    /// The diff for writing `new` to a file, or for removing the file if `new` is `None`. Empty if
    /// nothing changes.
    pub(crate) fn of_content(
        path: &str,
        new: Option<Vec<u8>>,
        is_private: bool,
        host: &dyn Host,
    ) -> Self {
        let new = new.map_or(Side::Missing, Side::Bytes);
        match Side::before(&new, path, host) {
            old if old == new => Self(Vec::new()),
            old => FileChange::new(path, old, new, is_private, host).into(),
        }
    }

    /// The diff of an existing file, from the lines around its change. `None` if the whole file is
    /// needed. For a file of uci, `known` has the old statements that the new lines repeat.
    pub(crate) fn of_excerpt(
        path: &str,
        excerpt: &Excerpt,
        known: Option<&str>,
        is_private: bool,
        host: &dyn Host,
    ) -> Option<Self> {
        let [old, new] = [&excerpt.old, &excerpt.new].map(|bytes| Side::of_text(bytes));
        let change = FileChange::new(path, old, new, is_private, host);
        let (old, new) = (change.old.text()?, change.new.text()?);
        if old == new || (change.format == Some(SecretFile::Uci) && known.is_none()) {
            return None;
        }
        let known = [known.unwrap_or_default(), old].concat();
        let (old, new) = (change.redact(old, &known)?, change.redact(new, &known)?);
        let lines = compare(&old, &new, excerpt.lines_above, excerpt.is_last)?;
        Some(change.with_lines(lines))
    }

    /// A one-line description of an action that does not change file content.
    #[must_use]
    pub(crate) fn of_path(verb: &str, path: &str) -> Self {
        Self::of_paths(verb, &mut core::iter::once(path.into()))
    }

    /// As [`Difference::of_path`] for each path, in one part, since there may be thousands.
    fn of_paths(verb: &str, paths: &mut dyn Iterator<Item = String>) -> Self {
        let head: String = paths
            .map(|path| format!("{verb} {}\n", in_one_line(&path)))
            .collect();
        let part = (!head.is_empty()).then_some(Part {
            head,
            content: None,
            is_private: false,
        });
        Self(part.into_iter().collect())
    }

    /// Several changes, one after the other.
    pub(crate) fn joined(all: Vec<Self>) -> Self {
        let mut parts = Vec::with_capacity(all.iter().map(|it| it.0.len()).sum());
        parts.extend(all.into_iter().flat_map(|it| it.0));
        Self(parts)
    }

    /// Formats the diff. `placeholder` gets each file's path and whether it is private, and may
    /// return a text that replaces its content.
    pub(crate) fn into_text(
        self,
        placeholder: &dyn Fn(&str, bool) -> Option<&'static str>,
    ) -> String {
        let mut text = String::new();
        for part in &self.0 {
            text += &part.head;
            if let Some((path, lines)) = &part.content {
                text += placeholder(path, part.is_private).unwrap_or(lines);
            }
        }
        text
    }
}

impl From<FileChange> for Difference {
    fn from(change: FileChange) -> Self {
        let lines = change.lines();
        change.with_lines(lines)
    }
}

impl Part {
    fn len(&self) -> usize {
        self.head.len() + self.content.as_ref().map_or(0, |(_, lines)| lines.len())
    }
}

/// Whether the file at `path` is not world-readable, by its own mode or that of a directory.
pub(crate) fn is_private_file(path: &str, host: &dyn Host) -> bool {
    has_private_mode(path, host) || is_in_private_directory(path, host)
}

/// Whether the file at `path` is not world-readable, by its own mode.
pub(crate) fn has_private_mode(path: &str, host: &dyn Host) -> bool {
    matches!(host.stat_target(path), Ok(Some(found)) if found.mode & 0o004 == 0)
}

/// Whether some users cannot enter a directory above `path`, which need not exist.
pub(crate) fn is_in_private_directory(path: &str, host: &dyn Host) -> bool {
    let real = real_path::of(path, host).unwrap_or_else(|_| path.into());
    let mut above = with_parents(&real)
        .skip(1)
        .filter(|directory| !directory.is_empty());
    above
        .any(|directory| matches!(host.stat(directory), Ok(Some(found)) if found.mode & 0o001 == 0))
}

impl FileChange {
    /// Describes a change to the file at `path`. Its content is hidden if `is_private` is set or
    /// the existing file is not world-readable.
    #[must_use]
    pub(crate) fn new(path: &str, old: Side, new: Side, is_private: bool, host: &dyn Host) -> Self {
        Self {
            path: path.into(),
            old,
            new,
            is_private: is_private || is_private_file(path, host),
            format: SecretFile::at(path, host),
        }
    }

    /// The start of a unified diff, in which a file that does not exist is `/dev/null`.
    fn head(&self) -> String {
        let path = in_one_line(&self.path);
        match (&self.old, &self.new) {
            (Side::Missing, _) => format!("--- /dev/null\n+++ {path} (new)\n"),
            (_, Side::Missing) => format!("--- {path}\n+++ /dev/null\n"),
            _ => format!("--- {path}\n+++ {path} (new)\n"),
        }
    }

    /// The body of the diff, without URL credentials, password hashes and the secrets of a
    /// [`SecretFile`].
    fn lines(&self) -> String {
        let Self { old, new, .. } = self;
        match (old.text(), new.text()) {
            (Some(old), Some(new)) if old == new => String::new(),
            (Some(old), Some(new)) => {
                let (Some(old), Some(new)) = (self.redact(old, old), self.redact(new, old)) else {
                    return UNPARSED.into();
                };
                compare(&old, &new, 0, true).unwrap_or_default()
            }
            _ => format!("-{}\n+{}\n", old.summary(), new.summary()),
        }
    }

    /// See [`SecretFile::redact`].
    fn redact<'t>(&self, text: &'t str, old: &str) -> Option<Cow<'t, str>> {
        match self.format {
            Some(format) => format.redact(text, old).map(Cow::Owned),
            None if self.is_private && has_password_hashes(&self.path) => {
                Some(without_password_hashes(text).into())
            }
            None => Some(text.into()),
        }
    }

    fn with_lines(self, lines: String) -> Difference {
        let part = Part {
            head: self.head(),
            content: Some((self.path, lines)),
            is_private: self.is_private,
        };
        Difference([part].into())
    }
}

/// As [`diff::unified_part`], for texts that differed before they were redacted.
fn compare(old: &str, new: &str, lines_above: usize, is_last: bool) -> Option<String> {
    let (old, new) = (hide_credentials(old), hide_credentials(new));
    Some(
        match diff::unified_part(&old, &new, lines_above, is_last)? {
            changes if changes.is_empty() => "(only secrets differ)\n".into(),
            changes => changes,
        },
    )
}

/// Keeps a name with a line break from looking like further lines of the diff.
fn in_one_line(path: &str) -> String {
    path.replace(['\n', '\r'], "?")
}
