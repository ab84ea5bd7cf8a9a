//! `keep`: glob patterns for paths that `purge` must not remove.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::resource::system::managed::with_parents;
use crate::text::case::lower;
use crate::text::{glob, path};
use crate::value::Text;

/// The patterns in the syntax of [`glob`].
pub(super) struct Keep(Vec<String>);

impl Keep {
    /// Compiles the patterns relative to `top`, the directory being purged.
    pub(super) fn new(patterns: &[Text], top: &str) -> Self {
        let mut all = Vec::new();
        for pattern in patterns {
            let pattern = flattened(&relative(pattern, top));
            // Also match brackets and backslashes literally, in case a file name contains them.
            all.push(pattern.replace('\\', "\\\\").replace('[', "\\["));
            all.push(translated(&pattern));
        }
        Self(all)
    }

    /// The patterns for paths in lower case.
    pub(super) fn lowered(patterns: &[Text], top: &str) -> Self {
        let patterns: Vec<Text> = patterns.iter().map(|text| lower(text).into()).collect();
        Self::new(&patterns, &lower(top))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether any pattern matches the entry at the relative path `below`, or a directory above it,
    /// by name or by path.
    pub(super) fn has(&self, below: &str) -> bool {
        let fits = |text: &str| self.0.iter().any(|pattern| glob::matches(pattern, text));
        with_parents(below).any(|path| fits(&flattened(path)) || fits(path::name(path)))
    }
}

impl super::File {
    /// Whether the purge of `top` leaves the file `path` alone, even if no resource names it.
    pub(crate) fn keeps(&self, top: &str, path: &str) -> bool {
        let below = relative(path, top);
        (self.is_flat_purge() && below.contains('/')) || Keep::new(&self.keep, top).has(&below)
    }
}

/// Whether a pattern uses unsupported shell syntax, such as brace expansion, and so would match
/// nothing.
pub(super) fn is_unsupported(pattern: &str) -> bool {
    let braces = pattern
        .split_once('{')
        .and_then(|(_, rest)| rest.rsplit_once('}'));
    braces.is_some_and(|(inner, _)| inner.contains(',') || inner.contains(".."))
        || translated(pattern).contains("[[:")
}

/// Normalises a `keep` pattern: `data/`, `./data`, `/data` and the full path all become `data`.
fn relative(pattern: &str, top: &str) -> String {
    let pattern = path::clean(pattern);
    let below = pattern.strip_prefix(&format!("{top}/")).unwrap_or(&pattern);
    below.trim_start_matches('/').into()
}

/// Replaces slashes with NUL, so that `*` in a [`glob`] pattern also matches across directories.
fn flattened(text: &str) -> String {
    text.replace('/', "\0")
}

fn translated(pattern: &str) -> String {
    let replace = |pattern: String, (shell, own): &(&str, &str)| pattern.replace(shell, own);
    SPELLINGS.iter().fold(pattern.into(), replace)
}

/// Shell pattern syntax and its [`glob`] equivalent.
const SPELLINGS: [(&str, &str); 9] = [
    ("[!", "[^"),
    ("-]", "\\-]"),
    ("**\0", "*"),
    ("[:digit:]", "0-9"),
    ("[:xdigit:]", "0-9a-fA-F"),
    ("[:lower:]", "a-z"),
    ("[:upper:]", "A-Z"),
    ("[:alpha:]", "a-zA-Z"),
    ("[:alnum:]", "0-9a-zA-Z"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_of_the_shell_keep_what_they_match() {
        for (pattern, kept, removed) in [
            ("a", "x/a/b", "ab"),
            ("a*b*c", "a1/b2c", "acb"),
            ("ab*ba", "abba", "aba"),
            ("log.?", "log.1", "log.10"),
            ("[!a]", "b", "a"),
            ("a[_-]b", "a-b", "a.b"),
            ("v[[:digit:]]", "v1", "vx"),
            ("[id].js", "[id].js", "x.js"),
            ("**/*.db", "a.db", "a.d"),
        ] {
            let keep = Keep::new(&[pattern.into()], "/top");
            assert!(keep.has(kept) && !keep.has(removed), "{pattern}");
        }
        assert!(is_unsupported("*.{a,b}") && !is_unsupported("{1234}"));
    }
}
