//! Splits a line into words like the kernel's `next_arg`: whitespace ends a word except inside
//! double quotes, and quotes cannot be escaped.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

/// A line of a file, or the value of an assignment.
pub(super) struct Line<'a> {
    /// The line's byte range in the file.
    pub(super) range: Range<usize>,
    pub(super) words: Vec<Word<'a>>,
    /// The blanks after the last word.
    tail: Vec<Piece<'a>>,
    pub(super) is_changed: bool,
}

/// A word with its quotes. It has no pieces once it is removed.
pub(super) struct Word<'a> {
    /// The whitespace before the word.
    pub(super) gap: Vec<Piece<'a>>,
    pub(super) pieces: Vec<Piece<'a>>,
}

/// The smallest part of a line.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Piece<'a> {
    Byte(u8),
    /// A variable or a command, which a shell replaces by text.
    Expansion(&'a [u8]),
    /// A backslash and a line end, which a shell removes.
    Continuation,
    /// A single quote that reaches the kernel as a double one.
    Quote,
}

/// A word as the kernel reads it, without its quotes.
#[derive(PartialEq, Eq)]
pub(super) struct Parameter<'t> {
    pub(super) name: &'t [u8],
    pub(super) value: Option<&'t [u8]>,
}

impl<'a> Line<'a> {
    /// Splits pieces into words; `None` if a quote is not closed.
    pub(super) fn new(range: Range<usize>, pieces: Vec<Piece<'a>>) -> Option<Self> {
        let (mut words, mut gap) = (Vec::<Word<'a>>::new(), Vec::new());
        let mut is_quoted = false;
        for piece in pieces {
            let is_blank = match piece {
                Piece::Byte(byte) => !is_quoted && matches!(byte, b' ' | b'\t'..=b'\r'),
                Piece::Expansion(_) | Piece::Quote => false,
                Piece::Continuation => words.is_empty() || !gap.is_empty(),
            };
            is_quoted ^= matches!(piece, Piece::Byte(b'"') | Piece::Quote);
            match words.last_mut() {
                _ if is_blank => gap.push(piece),
                Some(word) if gap.is_empty() => word.pieces.push(piece),
                _ => words.push(Word {
                    gap: core::mem::take(&mut gap),
                    pieces: [piece].into(),
                }),
            }
        }
        (!is_quoted).then_some(Self {
            range,
            words,
            tail: gap,
            is_changed: false,
        })
    }

    /// Replaces the word at index `word` with `text`, which may be empty or contain several words.
    pub(super) fn set(&mut self, word: usize, text: &[u8]) {
        self.words[word].pieces = literal(text);
        self.is_changed = true;
    }

    /// Inserts `text` before the word at index `before`, or at the end of the line for `None`.
    pub(super) fn insert(&mut self, before: Option<usize>, text: &[u8]) {
        let mut pieces = literal(text);
        match before {
            Some(word) => {
                pieces.push(Piece::Byte(b' '));
                pieces.append(&mut self.words[word].pieces);
                self.words[word].pieces = pieces;
            }
            None => {
                let gap = literal(if self.words.is_empty() { b"" } else { b" " });
                self.words.push(Word { gap, pieces });
            }
        }
        self.is_changed = true;
    }

    /// The pieces of the edited line. Removing a word also removes one adjacent run of whitespace.
    pub(super) fn pieces(&self) -> Vec<Piece<'a>> {
        let mut indent = self.words.first().map(|word| &word.gap);
        let mut pieces = Vec::new();
        for word in self.words.iter().filter(|word| !word.pieces.is_empty()) {
            pieces.extend_from_slice(indent.take().unwrap_or(&word.gap));
            pieces.extend_from_slice(&word.pieces);
        }
        pieces.extend_from_slice(&self.tail);
        pieces
    }
}

impl<'t> Parameter<'t> {
    /// Reads a word. The quotes may be around all of it, or around its value.
    pub(super) fn of(word: &'t [u8]) -> Self {
        let unquoted = |text: &'t [u8]| match text {
            [b'"', inner @ .., b'"'] | [b'"', inner @ ..] => inner,
            text => text,
        };
        let word = unquoted(word);
        match word.iter().position(|byte| *byte == b'=') {
            Some(at) => Self {
                name: &word[..at],
                value: Some(unquoted(&word[at + 1..])),
            },
            None => Self {
                name: word,
                value: None,
            },
        }
    }
}

/// Marks the single quotes that GRUB uses to keep spaces inside a word, as in `acpi_osi='Windows
/// 2009'`.
pub(super) fn mark_quotes(pieces: &mut [Piece<'_>]) {
    let (mut start, mut has_blank, mut is_quoted) = (None, false, false);
    let mut may_open = true;
    for at in 0..pieces.len() {
        let piece = pieces[at];
        match (piece, start) {
            (Piece::Byte(b'"'), _) => (start, is_quoted) = (None, !is_quoted),
            (Piece::Byte(b'\''), Some(first)) => {
                if has_blank {
                    (pieces[first], pieces[at]) = (Piece::Quote, Piece::Quote);
                }
                start = None;
            }
            (Piece::Byte(b'\''), None) if may_open && !is_quoted => {
                (start, has_blank) = (Some(at), false);
            }
            _ => has_blank |= piece == Piece::Byte(b' '),
        }
        may_open = matches!(piece, Piece::Byte(b' ' | b'='));
    }
}

/// Normalises a parameter name for comparison: the kernel treats `-` and `_` alike.
pub(super) fn key(name: &[u8]) -> String {
    String::from_utf8_lossy(name).replace('-', "_")
}

pub(super) fn literal(text: &[u8]) -> Vec<Piece<'static>> {
    text.iter().copied().map(Piece::Byte).collect()
}

/// Joins pieces into text. Each expansion becomes a NUL, which cannot occur in files or values.
pub(super) fn text(pieces: &[Piece<'_>]) -> Vec<u8> {
    let byte = |piece: &Piece<'_>| match piece {
        Piece::Byte(byte) => Some(*byte),
        Piece::Quote => Some(b'"'),
        Piece::Expansion(_) => Some(0),
        Piece::Continuation => None,
    };
    pieces.iter().filter_map(byte).collect()
}
