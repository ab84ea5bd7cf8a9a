//! Sources of text, and positions in them.
//!
//! A [`Source`] is reference-counted, so a [`Location`] in an error can show its line.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::sync::atomic::AtomicU32;
use core::sync::atomic::Ordering::Relaxed;

/// A named text: a manifest, a template file, one expression.
#[derive(Clone)]
pub struct Source(Arc<Text>);

struct Text {
    name: String,
    shown: Shown,
    text: Body,
    marks: Vec<Mark>,
    modules: Option<(Source, String)>,
    is_handed_over: bool,
}

/// The source text, stored in the type that it was passed in to avoid a copy.
enum Body {
    Shared(Arc<str>),
    Owned(String),
}

impl Body {
    fn as_str(&self) -> &str {
        match self {
            Self::Shared(text) => text,
            Self::Owned(text) => text,
        }
    }
}

/// How much of a source an error message may show.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shown {
    Nothing,
    Positions,
    /// As `Positions`, for a text that was encrypted.
    Decrypted,
    /// Lines, without the private values that a template has put into them.
    PrintedLines,
    Lines,
}

/// A cached line and column for byte `PACE * (index + 1)`, zero until first needed. It avoids
/// recounting all lines to find a position in a long text. Threads may race to set a mark, but
/// always write the same value.
#[derive(Default)]
struct Mark {
    line: AtomicU32,
    column: AtomicU32,
}

/// The distance between two marks in bytes.
const PACE: usize = 4096;

impl Source {
    /// Creates a source. `name` is shown in messages: a path, `-`, or a URL without its
    /// credentials.
    pub fn new(name: impl Into<String>, text: impl Into<Arc<str>>) -> Self {
        Self::make(name.into(), Shown::Lines, Body::Shared(text.into()))
    }

    /// A text that may hold secrets. Errors show positions in it, but no lines and no values.
    pub fn private(name: impl Into<String>, text: impl Into<Arc<str>>) -> Self {
        Self::make(name.into(), Shown::Positions, Body::Shared(text.into()))
    }

    /// As [`Source::new`], without a copy of the text, which may be a large file.
    #[must_use]
    pub fn of_file(name: String, text: String) -> Self {
        Self::make(name, Shown::Lines, Body::Owned(text))
    }

    /// As [`Source::private`], without a copy of the text.
    #[must_use]
    pub fn of_private_file(name: String, text: String) -> Self {
        Self::make(name, Shown::Positions, Body::Owned(text))
    }

    /// As [`Source::of_private_file`], for a file that was encrypted. All its values are secrets.
    #[must_use]
    pub fn of_decrypted_file(name: String, text: String) -> Self {
        Self::make(name, Shown::Decrypted, Body::Owned(text))
    }

    /// Creates a source for the output of a template. Errors show its lines without private values.
    pub(crate) fn printed(name: String, text: impl Into<Arc<str>>) -> Self {
        Self::make(name, Shown::PrintedLines, Body::Shared(text.into()))
    }

    /// The same source with another text.
    pub(crate) fn with_text(&self, text: &str) -> Self {
        Self::make(self.name().into(), self.0.shown, Body::Shared(text.into()))
    }

    /// A text that the program creates for itself, such as the manifest of `ccm ensure`. Errors
    /// never show a position in it.
    pub fn internal(text: impl Into<Arc<str>>) -> Self {
        Self::make(String::new(), Shown::Nothing, Body::Shared(text.into()))
    }

    fn make(name: String, shown: Shown, text: Body) -> Self {
        let mut marks = Vec::new();
        marks.resize_with(text.as_str().len() / PACE, Mark::default);
        Self(Arc::new(Text {
            name,
            shown,
            text,
            marks,
            modules: None,
            is_handed_over: false,
        }))
    }

    /// The same manifest as that of a mesh's machine, with the manifest of any modules to run before
    /// its resources. The relative paths of the modules start at `directory`.
    #[must_use]
    pub fn after_modules(&self, modules: Option<Self>, directory: &str) -> Self {
        let mut copy = self.with_text(self.text());
        if let Some(text) = Arc::get_mut(&mut copy.0) {
            text.modules = modules.map(|modules| (modules, directory.into()));
            text.is_handed_over = true;
        }
        copy
    }

    /// See [`Source::after_modules`].
    pub(crate) fn modules(&self) -> Option<&(Self, String)> {
        self.0.modules.as_ref()
    }

    /// Whether [`Source::after_modules`] has made this source.
    pub(crate) fn is_handed_over(&self) -> bool {
        self.0.is_handed_over
    }

    /// A text without a name, such as an expression. Messages only show the position.
    pub fn anonymous(text: impl Into<Arc<str>>) -> Self {
        Self::new(String::new(), text)
    }

    /// The name; empty for an anonymous source.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.0.name
    }

    /// Whether errors may show positions in this text.
    #[must_use]
    pub(crate) fn is_public(&self) -> bool {
        self.0.shown != Shown::Nothing
    }

    /// Whether the text may hold secrets. See [`Source::private`].
    #[must_use]
    pub fn is_private(&self) -> bool {
        matches!(self.0.shown, Shown::Positions | Shown::Decrypted)
    }

    /// Whether the text was encrypted. See [`Source::of_decrypted_file`].
    #[must_use]
    pub fn is_decrypted(&self) -> bool {
        self.0.shown == Shown::Decrypted
    }

    /// Whether the text is the output of a template, so that its lines may have private values.
    #[must_use]
    pub fn is_printed(&self) -> bool {
        self.0.shown == Shown::PrintedLines
    }

    /// The whole text.
    #[must_use]
    pub fn text(&self) -> &str {
        self.0.text.as_str()
    }

    /// A position in this source.
    #[must_use]
    pub fn at(&self, span: Span) -> Location {
        Location {
            source: self.clone(),
            span,
        }
    }

    /// Line and column of a byte offset, both from 1. Columns count characters.
    #[must_use]
    pub(crate) fn position(&self, offset: u32) -> Position {
        let end = self.boundary(offset as usize);
        let marks = self.0.marks.get(..end / PACE).unwrap_or_default();
        let known = marks
            .iter()
            .rposition(|mark| mark.column.load(Relaxed) != 0);
        let (mut from, mut position) = match known.and_then(|at| Some((at, marks.get(at)?))) {
            None => (0, Position { line: 1, column: 1 }),
            Some((at, mark)) => {
                let position = Position {
                    line: mark.line.load(Relaxed),
                    column: mark.column.load(Relaxed),
                };
                (self.boundary(PACE * (at + 1)), position)
            }
        };
        for (at, mark) in marks.iter().enumerate().skip(known.map_or(0, |at| at + 1)) {
            let to = self.boundary(PACE * (at + 1));
            position = position.after(self.text().get(from..to).unwrap_or(""));
            mark.line.store(position.line, Relaxed);
            mark.column.store(position.column, Relaxed);
            from = to;
        }
        position.after(self.text().get(from..end).unwrap_or(""))
    }

    /// Moves an offset back to the start of its character, or to the end of the text.
    fn boundary(&self, offset: usize) -> usize {
        let text = self.text();
        let mut at = offset.min(text.len());
        while !text.is_char_boundary(at) {
            at -= 1;
        }
        at
    }

    /// The line at a byte offset, without its line break.
    #[must_use]
    pub(crate) fn line(&self, offset: u32) -> &str {
        let (text, at) = (self.text(), self.boundary(offset as usize));
        let start = text[..at].rfind('\n').map_or(0, |found| found + 1);
        let end = text[at..].find('\n').map_or(text.len(), |found| at + found);
        text[start..end].trim_end_matches('\r')
    }
}

impl fmt::Debug for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Source({:?})", self.name())
    }
}

impl PartialEq for Source {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for Source {}

/// A range of bytes in one source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Span {
    /// First byte.
    pub start: u32,
    /// One past the last byte.
    pub end: u32,
}

impl Span {
    /// Creates a span from byte offsets, clamped to `u32::MAX`. No source is that large.
    #[must_use]
    pub fn new(start: usize, end: usize) -> Self {
        let clamp = |at: usize| u32::try_from(at).unwrap_or(u32::MAX);
        Self {
            start: clamp(start),
            end: clamp(end),
        }
    }

    /// An empty span.
    #[must_use]
    pub fn point(at: usize) -> Self {
        Self::new(at, at)
    }

    /// The smallest span that contains both `self` and `other`.
    #[must_use]
    pub(crate) fn to(self, other: Self) -> Self {
        Self {
            start: self.start.min(other.start),
            end: self.end.max(other.end),
        }
    }

    /// The part of `text` that the span covers; empty if the span is out of bounds.
    #[must_use]
    pub fn of(self, text: &str) -> &str {
        text.get(self.start as usize..self.end as usize)
            .unwrap_or("")
    }
}

/// A span together with its source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Location {
    /// The source.
    pub source: Source,
    /// The byte range within the source.
    pub span: Span,
}

impl Location {
    /// Line and column of the first byte.
    #[must_use]
    pub fn position(&self) -> Position {
        self.source.position(self.span.start)
    }

    /// The line that contains the span's first byte.
    #[must_use]
    pub fn line(&self) -> &str {
        self.source.line(self.span.start)
    }

    /// Narrows the position of a scalar to a part of an expression in it. This works if the
    /// expression occurs exactly once and without escapes; otherwise the result is the position of
    /// the scalar.
    #[must_use]
    pub fn narrowed(&self, inner: &Self) -> Self {
        let whole = self.span.of(self.source.text());
        let expression = inner.source.text();
        let mut found = whole.match_indices(expression).map(|(at, _)| at);
        match (found.next(), found.next()) {
            (Some(at), None) if !expression.is_empty() => {
                let from = (self.span.start as usize).saturating_add(at);
                let (start, end) = (inner.span.start as usize, inner.span.end as usize);
                let end = end.clamp(start, expression.len().max(start));
                self.source.at(Span::new(
                    from.saturating_add(start),
                    from.saturating_add(end),
                ))
            }
            _ => self.clone(),
        }
    }
}

/// `name:line:column`, or `line:column` for an anonymous source.
impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Position { line, column } = self.position();
        match self.source.name() {
            "" => write!(f, "{line}:{column}"),
            name => write!(f, "{}:{line}:{column}", with_member_names(name)),
        }
    }
}

/// The directories between a private folder and the top of the archive that is unpacked in it.
pub const DEEP: &str = "/_/_/_/_/_/_/_/_/";

/// Replaces each path of an unpacked file in a message by its name in the archive. The folder is
/// gone when the message is read.
pub(crate) fn with_member_names(mut text: &str) -> String {
    let mut shown = String::new();
    while let Some((before, after)) = text.split_once(DEEP) {
        // The target of `--host` replaces the paths of sent files by those of the sender.
        if after.starts_with(".ccm-sent") {
            shown.extend([before, DEEP]);
        } else {
            shown += before.trim_end_matches(|letter| !" \n\"'`(=".contains(letter));
        }
        text = after;
    }
    shown + text
}

/// A line and a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// The line number, from 1.
    pub line: u32,
    /// The column in characters, from 1.
    pub column: u32,
}

impl Position {
    /// The position reached by starting at `self` and advancing over `text`.
    fn after(self, text: &str) -> Self {
        let lines = text.matches('\n').count() as u32;
        match text.rsplit_once('\n') {
            Some((_, last)) => Self {
                line: self.line + lines,
                column: last.chars().count() as u32 + 1,
            },
            None => Self {
                line: self.line,
                column: self.column + text.chars().count() as u32,
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_count_characters_and_lines_lose_their_ends() {
        let source = Source::new("m.yaml", "a: ü{{ x }}\r\nb");
        let at = source.text().find("{{").unwrap() as u32;
        assert_eq!(source.position(at), Position { line: 1, column: 5 });
        assert_eq!(source.line(at), "a: ü{{ x }}");
        assert_eq!(
            alloc::format!("{}", source.at(Span::point(14))),
            "m.yaml:2:1"
        );
    }

    #[test]
    fn positions_in_a_long_text_are_the_same_in_any_order() {
        let text = "ä line of 31 bytes or so, ü.\n".repeat(700) + &"ö".repeat(9000);
        let of = |offset: usize| {
            let before = text.get(..offset).unwrap();
            let line = before.matches('\n').count() as u32 + 1;
            Position {
                line,
                column: before.rsplit('\n').next().unwrap().chars().count() as u32 + 1,
            }
        };
        let offsets = [38_000, 4096, 8190, 5, 20_000, 38_000, 12_287];
        let source = Source::anonymous(text.as_str());
        for offset in offsets
            .into_iter()
            .filter(|&offset| text.is_char_boundary(offset))
        {
            assert_eq!(source.position(offset as u32), of(offset), "{offset}");
        }
    }

    #[test]
    fn an_offset_past_the_end_is_the_end() {
        assert_eq!(
            Source::anonymous("ab").position(99),
            Position { line: 1, column: 3 }
        );
    }
}
