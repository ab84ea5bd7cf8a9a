//! Slips that are valid YAML: a `!` that starts a tag, and structure that is read as text.
//!
//! They are noted while the tree is built, and reported only by [`Document::slips`], since YAML for
//! other programs may have them. No message quotes the text, which may be a secret.

use alloc::format;
use alloc::vec::Vec;

use super::{Content, Document, Entry, Node, Style, Tag};
use crate::error::{Error, Lint, Result, Severity};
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
                "a value with !unsafe names a variable of ccm: remove the tag to evaluate it, or \
                 write {{ `TEXT` }} for literal text"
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
pub(super) struct Slips {
    found: Vec<(Slip, Span)>,
    /// The position of each tag among them, with that of its scalar.
    tagged: Vec<(Span, Span)>,
    /// See [`Document::leave_tags_to_readers`].
    leaves_tags: bool,
}

impl Slips {
    /// Notes a slip. Beyond the limit only new kinds count, so that no error is lost.
    fn add(&mut self, slip: Slip, span: Span) {
        if self.found.len() < MOST || self.found.iter().all(|(known, _)| *known != slip) {
            self.found.push((slip, span));
        }
    }

    fn add_tag(&mut self, slip: Slip, span: Span, scalar: Span) {
        self.add(slip, span);
        // A full list may miss a later tag, so none can be left to its readers.
        if self.found.len() < MOST {
            self.tagged.push((span, scalar));
        } else {
            self.tagged.clear();
        }
    }

    /// Checks the tag at `span`, which is not a standard tag, of the scalar at `scalar`. Returns
    /// whether the tag keeps expressions in the text from being evaluated.
    #[cold]
    pub(super) fn tag(
        &mut self,
        source: &Source,
        span: Span,
        scalar: Span,
        text: &str,
        style: Style,
    ) -> bool {
        let tag = span.of(source.text());
        let is_local = tag.rfind('!') == Some(0) && !tag.starts_with("!<");
        let is_bare = matches!(style, Style::Plain | Style::Literal | Style::Folded);
        if tag.starts_with("!vault") {
            self.add_tag(Slip::Vault, span, scalar);
        } else if tag == "!unsafe" {
            let has_code = ["{{", "${", "%{"].iter().any(|start| text.contains(start));
            if !has_code || !names_variable(text) {
                return has_code;
            }
            self.add(Slip::Unsafe, scalar);
        } else if is_bare && (is_local || text.is_empty()) {
            self.add_tag(Slip::Tag, span, scalar);
        }
        false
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
        // Several words after `key: ` may be a sentence or a formula that goes on with a dash.
        let is_phrase = || {
            let before = source.text().get(..span.start as usize).unwrap_or("");
            let first = written.lines().next().unwrap_or("");
            before.trim_end_matches(' ').ends_with(':') && first.trim_end().contains(' ')
        };
        let is_marker = |line: &str| line.trim_start().starts_with("<<<<<<< ");
        let slip = match style {
            // A document may show a marker in a code block of Markdown.
            Style::Literal if written.lines().any(is_marker) && !written.contains("```") => {
                Slip::Conflict
            }
            Style::Literal => return,
            _ if goes_on_with("- ") && is_phrase() => Slip::WrappedItem,
            _ if goes_on_with("- ") => Slip::JoinedItem,
            // A regular expression such as `^}`.
            _ if written.starts_with('^') && written.ends_with(['}', ']']) => return,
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

/// Whether code in a text reads data or facts. `.Data` belongs to other programs.
fn names_variable(text: &str) -> bool {
    let names = |code: &str| {
        let mut words = code.split(|letter: char| !letter.is_alphanumeric() && letter != '.');
        words.any(|word| match word.split('.').next() {
            Some("data" | "facts") => code.contains("lookup("),
            root => matches!(root, Some("Data" | "Facts")),
        })
    };
    let codes = text.split('{').skip(1);
    codes.filter_map(|rest| rest.split('}').next()).any(names)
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
    /// The slips of text that was probably meant as structure. Each has the position of its scalar
    /// or key, and the severity for a resource that uses it.
    ///
    /// # Errors
    /// If a value has a tag whose loss changes its meaning.
    pub fn slips(&self) -> Result<Vec<Error>> {
        self.slips_except(&[])
    }

    /// As [`Document::slips`], but allows `!vault`, since nothing may read that fact, and
    /// `!unsafe`, since facts are never evaluated.
    ///
    /// # Errors
    /// As [`Document::slips`].
    pub fn slips_in_facts(&self) -> Result<Vec<Error>> {
        self.slips_except(&[Slip::Vault, Slip::Unsafe])
    }

    fn slips_except(&self, allowed: &[Slip]) -> Result<Vec<Error>> {
        let mut warnings = Vec::new();
        for &(slip, span) in self
            .slips
            .found
            .iter()
            .filter(|(slip, _)| !allowed.contains(slip))
        {
            let error = Error::invalid(slip.message()).at(self.source.at(span));
            let severity = match slip {
                Slip::Tag | Slip::Vault => {
                    let scalar = self.tagged_value(span).ok_or(error)?;
                    let error = Error::invalid(slip.message()).at(self.source.at(scalar));
                    warnings.push(error.with_severity(Severity::FailsResource));
                    continue;
                }
                Slip::WrappedItem | Slip::Apostrophe | Slip::LoneText => Severity::Warning,
                // A random password can end with any character.
                Slip::Unpaired | Slip::Comma if self.source.is_private() => Severity::Warning,
                Slip::Unsafe
                | Slip::JoinedItem
                | Slip::Unpaired
                | Slip::LostColon
                | Slip::Conflict
                | Slip::Comma
                | Slip::LoneKey => Severity::FailsRun,
            };
            let lint = if slip == Slip::Unsafe {
                Lint::UnsafeTag
            } else if slip == Slip::Conflict {
                // The check of each text finds this marker too, and one name must allow both.
                Lint::UnevaluatedText
            } else {
                Lint::YamlText
            };
            warnings.push(error.named(lint).with_severity(severity));
        }
        Ok(warnings)
    }

    /// Makes each tag in a value of `data` or `overrides` a slip of that value, instead of an error
    /// of [`Document::slips`].
    pub(crate) fn leave_tags_to_readers(&mut self) {
        self.slips.leaves_tags = true;
    }

    /// The position of the value with the tag at `tag`, if that tag is left to its readers.
    fn tagged_value(&self, tag: Span) -> Option<Span> {
        let &(_, scalar) = self.slips.tagged.iter().find(|(span, _)| *span == tag)?;
        let overrides = self.root.get("overrides").and_then(Node::entries);
        let overrides = overrides.into_iter().flatten().map(|entry| &entry.value);
        let mut sections = overrides.chain(self.root.get("data"));
        let has_value = |section: &Node| section.entries().is_some() && section.reaches(scalar);
        (self.slips.leaves_tags && sections.any(has_value)).then_some(scalar)
    }

    /// The `slips` that lie in none of these top-level sections, as warnings.
    pub(crate) fn outside_of(&self, sections: &[&str], mut slips: Vec<Error>) -> Vec<Error> {
        let sections = sections.iter().filter_map(|key| self.root.get(key));
        slips.retain(|slip| !sections.clone().any(|section| section.has_slip(slip)));
        for slip in &mut slips {
            slip.limit_severity(Severity::Warning);
        }
        slips
    }

    /// The slips of the passwords that YAML has taken, in part or whole, for a comment or an anchor.
    pub(crate) fn cut_values(&self) -> Vec<Error> {
        let (text, mut slips) = (self.source.text(), Vec::new());
        if text.contains(" #") || text.contains(" &") {
            self.add_cut_values(&self.root, text.contains(" *"), &mut slips);
        }
        slips
    }

    /// Finds `#word` after an unquoted value, and `&word` in a text without aliases. The nesting
    /// limit of documents bounds the recursion.
    fn add_cut_values(&self, node: &Node, has_aliases: bool, slips: &mut Vec<Error>) {
        let follows = |end: u32, mark: char| {
            let after = self.source.text().get(end as usize..).unwrap_or("");
            let word = after.trim_start_matches([':', ' ']).strip_prefix(mark);
            word.is_some_and(|word| !word.starts_with(char::is_whitespace))
        };
        for item in node.items().unwrap_or_default() {
            self.add_cut_values(item, has_aliases, slips);
        }
        for Entry { span, value, .. } in node.entries().unwrap_or_default() {
            self.add_cut_values(value, has_aliases, slips);
            let is_anchor = follows(span.end, '&') && (value.is_null() || !has_aliases);
            let (end, text) = if value.is_null() {
                (
                    span.end,
                    "this key has no value: quote a password that starts with # or &, or write null",
                )
            } else {
                (
                    value.span.end,
                    "YAML drops a part of this value: quote a password that has # or &, or start a \
                 comment with \"# \"",
                )
            };
            let is_cut = value.style() == Some(Style::Plain) && (is_anchor || follows(end, '#'));
            if is_cut && slips.len() < MOST {
                let error = Error::invalid(text).at(self.source.at(*span));
                slips.push(error.named(Lint::YamlText));
            }
        }
    }

    /// This document, as if no value had the tag `!unsafe`.
    pub(crate) fn without_unsafe_tags(&self) -> Self {
        Self {
            root: self.root.as_templates(),
            ..self.clone()
        }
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
    /// A copy whose literal texts are evaluated like all others. The nesting limit of documents
    /// bounds the recursion.
    pub(crate) fn as_templates(&self) -> Self {
        let content = match &self.content {
            Content::Result(result) => return result.node.as_templates(),
            Content::List(items) => Content::List(items.iter().map(Self::as_templates).collect()),
            Content::Map(_) | Content::Scalar { .. } => {
                return self.with_entries(&|entry| entry.value.as_templates());
            }
        };
        Self { content, ..*self }
    }

    /// Whether a slip of [`Document::slips`] lies in this node.
    pub(crate) fn has_slip(&self, slip: &Error) -> bool {
        slip.sites()
            .first()
            .is_some_and(|site| self.reaches(site.span))
    }

    /// Whether this node or a key or value in it has the position `span`, also through an alias.
    /// The nesting limit of documents bounds the recursion.
    fn reaches(&self, span: Span) -> bool {
        let (items, entries) = (self.items(), self.entries());
        self.span == span
            || items.into_iter().flatten().any(|item| item.reaches(span))
            || (entries.into_iter().flatten()).any(|it| it.span == span || it.value.reaches(span))
    }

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
