//! Slips that are valid YAML: a `!` that starts a tag, and structure that is read as text.
//!
//! They are noted while the tree is built, and reported only by [`Document::slips`], since YAML for
//! other programs may have them. No message quotes the text, which may be a secret.

use alloc::format;
use alloc::vec::Vec;

use super::{Content, Document, Entry, Node, Style, Tag};
use crate::error::{Error, Lint, Result};
use crate::span::{Source, Span};
use crate::text::bytes;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Slip {
    Tag,
    Vault,
    Unsafe,
    JoinedItem,
    WrappedItem,
    Unpaired,
    Apostrophe,
    LostColon,
    LoneText,
    Conflict,
    Comma,
    LoneKey,
}

impl Slip {
    fn message(self) -> &'static str {
        match self {
            Self::Tag => "YAML reads this as a tag and drops it: quote a value that begins with !",
            Self::Vault => {
                "ccm cannot decrypt a !vault value: move it to a file of `secrets`, encrypted \
                 with age or sops"
            }
            Self::Unsafe => {
                "!unsafe does not keep ccm from evaluating expressions: write {{ `TEXT` }} for \
                 literal text, and remove the tag"
            }
            Self::JoinedItem | Self::WrappedItem => {
                "YAML joins the next line to this text: give each item its own \"- \" at the same \
                 indentation, or quote the text if it is one value"
            }
            Self::Unpaired | Self::Apostrophe => {
                "this text ends with a quote or bracket that was never opened: add the opening \
                 one, or quote the whole text"
            }
            Self::LostColon | Self::LoneText => {
                "YAML reads this as one text: write \"key: value\" or \"- item\" with the space, \
                 or quote the text"
            }
            Self::Comma => {
                "the comma at the end is part of this text: remove it, or quote the text"
            }
            Self::LoneKey => {
                "YAML reads this as a key without a value: quote a text that has a comma, or add \": null\""
            }
            Self::Conflict => {
                "this text has the marker of a merge conflict: resolve it, or write the text in \
                 double quotes"
            }
        }
    }
}

/// The slips of a document, in source order.
#[derive(Debug, Clone, Default)]
pub(super) struct Slips(Vec<(Slip, Span)>);

impl Slips {
    /// Notes a slip. Beyond the limit only new kinds count, so that no error is lost.
    fn add(&mut self, slip: Slip, span: Span) {
        if self.0.len() < MOST || self.0.iter().all(|(known, _)| *known != slip) {
            self.0.push((slip, span));
        }
    }

    /// Checks the tag at `span`, which is not a standard tag, of a scalar.
    #[cold]
    pub(super) fn tag(&mut self, source: &Source, span: Span, text: &str, style: Style) {
        let tag = span.of(source.text());
        let is_local = tag.rfind('!') == Some(0) && !tag.starts_with("!<");
        let is_bare = matches!(style, Style::Plain | Style::Literal | Style::Folded);
        if tag.starts_with("!vault") {
            self.add(Slip::Vault, span);
        } else if tag == "!unsafe" {
            if text.contains("{{") || text.contains("${") {
                self.add(Slip::Unsafe, span);
            }
        } else if is_bare && (is_local || text.is_empty()) {
            self.add(Slip::Tag, span);
        }
    }

    /// A fast test whether [`Slips::scalar`] can find anything.
    #[inline(always)]
    pub(super) fn is_suspect(text: &str, style: Style, span: Span) -> bool {
        match style {
            // Text is shorter than its source if lines were joined.
            Style::Plain => {
                text.len() != span.end.wrapping_sub(span.start) as usize
                    || matches!(text.as_bytes(), [.., b'"' | b'\'' | b']' | b'}' | b','])
            }
            Style::Literal => bytes::has(text, b'<'),
            _ => false,
        }
    }

    /// Checks an unquoted scalar. `is_item` says that it is in a list.
    #[cold]
    pub(super) fn scalar(&mut self, source: &Source, span: Span, style: Style, is_item: bool) {
        let written = span.of(source.text());
        let goes_on_with = |start: &str| {
            let mut later = written.lines().skip(1);
            later.any(|line| line.trim_start().starts_with(start))
        };
        let is_unpaired = |opening: char, closing: char| {
            let rest = written.strip_suffix(closing);
            rest.is_some_and(|rest| !rest.contains(opening) && !rest.ends_with('\\'))
        };
        let is_marker = |line: &str| line.trim_start().starts_with("<<<<<<< ");
        let slip = match style {
            Style::Literal if written.lines().any(is_marker) => Slip::Conflict,
            Style::Literal => return,
            _ if goes_on_with("- ") => Slip::JoinedItem,
            _ if is_unpaired('"', '"') || is_unpaired('[', ']') || is_unpaired('{', '}') => {
                Slip::Unpaired
            }
            _ if is_unpaired('\'', '\'') => Slip::Apostrophe,
            _ if written
                .strip_suffix(',')
                .is_some_and(|word| !word.is_empty() && !word.contains([' ', ','])) =>
            {
                Slip::Comma
            }
            _ if is_item && goes_on_with("") => Slip::WrappedItem,
            _ => return,
        };
        self.add(slip, span);
    }

    /// Checks an entry whose value does not directly follow `key: `.
    pub(super) fn entry(&mut self, source: &Source, key: Span, value: &Node) {
        let Content::Scalar {
            text,
            style: Style::Plain,
            tag: Tag::None,
        } = &value.content
        else {
            return;
        };
        let after = source
            .text()
            .get(key.end as usize..)
            .unwrap_or("")
            .trim_start();
        let Some(after) = after.strip_prefix(':') else {
            // A key in braces needs no colon, as in `{tls:true}` and `{tls true}`.
            let written = key.of(source.text());
            if written.contains([':', ' ']) && !written.starts_with(['"', '\'']) {
                self.add(Slip::LostColon, key);
            } else if follows_value(source.text().get(..key.start as usize).unwrap_or("")) {
                self.add(Slip::LoneKey, key);
            }
            return;
        };
        if !after.trim_start_matches(' ').starts_with(['\n', '\r', '#']) {
            return;
        }
        // The text is on a line of its own, where a nested key or item would be.
        let rest =
            text.trim_start_matches(|letter: char| letter.is_alphanumeric() || letter == '_');
        let is_named = text.starts_with(char::is_alphabetic);
        let is_suspect = match rest.as_bytes() {
            [b':', b'/', b'/', ..] => false,
            [b':', ..] | [b' ', b'"' | b'[' | b'{', ..] => is_named,
            [b' ', word @ ..] => is_named && !word.contains(&b' '),
            [b'-', next, ..] => rest.len() == text.len() && *next != b'-',
            _ => false,
        };
        if is_suspect {
            self.add(Slip::LoneText, value.span);
        }
    }
}

/// Whether a text ends with `key: value,`. In a set such as `{a, b}`, no key has a value.
fn follows_value(before: &str) -> bool {
    let entry = before
        .trim_end()
        .strip_suffix(',')
        .and_then(|rest| rest.rsplit(['{', ',']).next());
    entry.is_some_and(|entry| entry.contains(": "))
}

impl Document {
    /// Warns of text that was probably meant as structure.
    ///
    /// # Errors
    /// If a value has a tag whose loss changes its meaning.
    #[doc(hidden)]
    pub fn slips(&self) -> Result<Vec<Error>> {
        self.slips_except(&[])
    }

    /// As [`Document::slips`], but allows `!vault`, since nothing may read that fact, and
    /// `!unsafe`, since facts are never evaluated.
    ///
    /// # Errors
    /// As [`Document::slips`].
    #[doc(hidden)]
    pub fn slips_in_facts(&self) -> Result<Vec<Error>> {
        self.slips_except(&[Slip::Vault, Slip::Unsafe])
    }

    fn slips_except(&self, allowed: &[Slip]) -> Result<Vec<Error>> {
        let mut warnings = Vec::new();
        for &(slip, span) in self
            .slips
            .0
            .iter()
            .filter(|(slip, _)| !allowed.contains(slip))
        {
            let error = Error::invalid(slip.message()).at(self.source.at(span));
            warnings.push(match slip {
                Slip::Tag | Slip::Vault => return Err(error),
                Slip::WrappedItem
                | Slip::Apostrophe
                | Slip::LoneText
                | Slip::Comma
                | Slip::LoneKey => error.into_warning(),
                // The value may be unused, or literal in a file with `template: false`.
                Slip::Unsafe => error.named(Lint::UnsafeTag),
                // A random password can end with any character.
                Slip::Unpaired if self.source.is_private() => error.into_warning(),
                Slip::JoinedItem | Slip::Unpaired | Slip::LostColon | Slip::Conflict => error,
            });
        }
        Ok(warnings)
    }

    /// Whether a node has an anchor itself.
    pub(crate) fn has_anchor(&self, node: &Node) -> bool {
        self.anchors.contains(&node.span.start)
    }

    /// Whether a node has an anchor, or contains a node that has one.
    pub(crate) fn holds_anchor(&self, node: &Node) -> bool {
        let first = self
            .anchors
            .partition_point(|start| *start < node.span.start);
        self.anchors
            .get(first)
            .is_some_and(|start| *start <= node.span.end)
    }

    /// Warns of the keys without a value that are at least `depth` levels below a top-level key.
    /// The only key of a list item is a name, and needs no value.
    #[doc(hidden)]
    #[must_use]
    pub fn blank_keys(&self, section: &str, depth: usize) -> Vec<Error> {
        let mut warnings = Vec::new();
        if let Some(node) = self.root.get(section) {
            self.add_blank_keys(node, depth, &mut warnings);
        }
        warnings
    }

    fn add_blank_keys(&self, node: &Node, depth: usize, warnings: &mut Vec<Error>) {
        for item in node.items().unwrap_or_default() {
            let is_name = matches!(item.entries(), Some([_]));
            self.add_blank_keys(item, 1 + usize::from(is_name), warnings);
        }
        for entry in node.entries().unwrap_or_default() {
            if depth <= 1 && entry.value.is_blank() && warnings.len() < MOST {
                warnings.push(entry.without_value(&self.source));
            }
            self.add_blank_keys(&entry.value, depth.saturating_sub(1), warnings);
        }
    }
}

impl Node {
    /// Whether nothing is written for this value, not even `null`.
    #[inline(always)]
    pub(crate) fn is_blank(&self) -> bool {
        self.span.start == self.span.end && self.is_null()
    }

    /// Whether the node has the tag `!!binary`.
    pub(crate) fn is_binary(&self) -> bool {
        matches!(
            self.content,
            Content::Scalar {
                tag: Tag::Binary,
                ..
            }
        )
    }
}

impl Entry {
    /// The warning for a setting that counts as omitted, because its value is blank or empty.
    #[cold]
    pub(crate) fn without_value(&self, source: &Source) -> Error {
        let key = self.shown_key(source);
        let text =
            format!("{key} has no value, so it counts as omitted: write null if you mean that");
        Error::invalid(text).at(source.at(self.span))
    }

    /// The key for a message, unless the source is private.
    pub(crate) fn shown_key(&self, source: &Source) -> &str {
        if source.is_private() {
            "this key"
        } else {
            &self.key
        }
    }
}

/// The maximum number of warnings of one kind about a document.
const MOST: usize = 100;
