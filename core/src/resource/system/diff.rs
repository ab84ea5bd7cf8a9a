//! How a file or a directory changes, as `--diff` shows it.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::host::{FileKind, Host};
use crate::text::secret::{REDACTED, hide_credentials};
use crate::text::{diff, sha256};

/// The largest file that is compared line by line.
pub(crate) const LARGEST: u64 = 1 << 20;

/// How many paths of each kind are listed.
const LISTED: usize = 20;

/// A file before or after a change.
#[derive(Debug, PartialEq)]
pub enum Side {
    /// It does not exist.
    Missing,
    /// Its content.
    Bytes(Vec<u8>),
    /// It is too large to be shown.
    Large {
        /// Its size in bytes.
        size: u64,
        /// Its SHA-256 digest.
        digest: String,
    },
    /// It is on a server, at this address.
    Remote(String),
    /// It is not a file, or cannot be read.
    Other,
}

/// What a change does, as text for people.
#[derive(Debug)]
pub struct Difference(String);

/// The content of a file before and after a change.
#[derive(Debug)]
pub struct FileChange {
    path: String,
    old: Side,
    new: Side,
    is_private: bool,
}

impl Side {
    /// Reads the content at a path.
    #[must_use]
    pub fn of(path: &str, host: &dyn Host) -> Self {
        match host.stat_target(path) {
            Ok(None) => Self::Missing,
            Ok(Some(found)) if found.kind == FileKind::Regular => {
                let read = || match found.size {
                    0..=LARGEST => host.read(path, LARGEST).map(Self::Bytes),
                    size => host.digest(path).map(|digest| Self::Large { size, digest }),
                };
                read().unwrap_or(Self::Other)
            }
            _ => Self::Other,
        }
    }

    /// The content of a text file in any encoding.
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
            Self::Large { size, digest } => format!("{size} bytes, sha256 {digest}"),
            Self::Remote(address) => format!("the file at {}", hide_credentials(address)),
            Self::Other => "not a readable file".to_string(),
        }
    }
}

impl Difference {
    /// What is done in a directory: the paths that are removed, then those that are written, of
    /// which `show` describes one. Each list has a limit.
    pub fn in_directory<P>(
        removed: &[String],
        written: &[P],
        show: impl FnMut(&P) -> Self,
    ) -> Self {
        let remove = |path: &String| Self::of_path("remove", path);
        Self(list("remove", removed, remove) + &list("write", written, show))
    }

    /// A file that gets this content, or is removed. Nothing is shown if it has the content.
    pub(crate) fn of_content(
        path: &str,
        new: Option<Vec<u8>>,
        is_private: bool,
        host: &dyn Host,
    ) -> Self {
        match (Side::of(path, host), new.map_or(Side::Missing, Side::Bytes)) {
            (old, new) if old == new => Self(String::new()),
            (old, new) => FileChange::new(path, old, new, is_private, host).into(),
        }
    }

    /// What is done to a path that is not a file, or whose content stays.
    #[must_use]
    pub fn of_path(verb: &str, path: &str) -> Self {
        Self(format!("{verb} {path}\n"))
    }

    /// Several changes, one after the other.
    pub(crate) fn joined(all: Vec<Self>) -> Self {
        Self(all.into_iter().map(Self::into_text).collect())
    }

    /// The text.
    pub(crate) fn into_text(self) -> String {
        self.0
    }
}

impl From<FileChange> for Difference {
    fn from(change: FileChange) -> Self {
        Self(change.show())
    }
}

fn list<P>(verb: &str, all: &[P], show: impl FnMut(&P) -> Difference) -> String {
    let shown = all.iter().take(LISTED).map(show);
    let mut text: String = shown.map(Difference::into_text).collect();
    if all.len() > LISTED {
        text.push_str(&format!("{verb} {} more\n", all.len() - LISTED));
    }
    text
}

impl FileChange {
    /// Describes a change. It is private if some users may not read the old or the new file.
    #[must_use]
    pub fn new(path: &str, old: Side, new: Side, is_private: bool, host: &dyn Host) -> Self {
        let is_hidden = host
            .stat_target(path)
            .is_ok_and(|found| found.is_some_and(|found| found.mode & 0o004 == 0));
        Self {
            path: path.into(),
            old,
            new,
            is_private: is_private || is_hidden,
        }
    }

    /// A unified diff, in which a file that does not exist is `/dev/null`. What everybody may read
    /// is not a secret, except for the user info of addresses and the passwords of mounts.
    fn show(&self) -> String {
        let Self { path, old, new, .. } = self;
        let head = match (old, new) {
            (Side::Missing, _) => format!("--- /dev/null\n+++ {path} (new)\n"),
            (_, Side::Missing) => format!("--- {path}\n+++ /dev/null\n"),
            _ => format!("--- {path}\n+++ {path} (new)\n"),
        };
        if self.is_private {
            return format!(
                "{head}(the content is not shown: some users may not read this file)\n"
            );
        }
        match (old.text(), new.text()) {
            (Some(old), Some(new)) if old == new => head,
            (Some(old), Some(new)) => {
                let (old, new) = (without_secrets(path, old), without_secrets(path, new));
                let changes = match diff::unified(&old, &new) {
                    changes if changes.is_empty() => Cow::Borrowed("(only secrets differ)\n"),
                    changes => changes.into(),
                };
                head + &changes
            }
            _ => format!("{head}-{}\n+{}\n", old.summary(), new.summary()),
        }
    }
}

fn without_secrets<'a>(path: &str, text: &'a str) -> Cow<'a, str> {
    const SEPARATORS: [char; 4] = [',', ' ', '\t', '\n'];
    let text = hide_credentials(text);
    if !path.ends_with("/fstab") {
        return text;
    }
    let mut shown = String::new();
    for option in text.split_inclusive(SEPARATORS) {
        match option.split_once('=') {
            Some((name @ ("pass" | "password" | "password2" | "secret"), value)) => {
                let end = value.trim_start_matches(|letter| !SEPARATORS.contains(&letter));
                shown.extend([name, "=", REDACTED, end]);
            }
            _ => shown.push_str(option),
        }
    }
    shown.into()
}
