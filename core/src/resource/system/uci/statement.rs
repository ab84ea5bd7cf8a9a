//! Splits an OpenWrt (UCI) configuration file into statements.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::slice::Iter;

use crate::error::{Error, Result};

/// A statement, a comment or an empty line.
pub(super) struct Statement {
    /// The words without their quotes, joined by spaces.
    pub(super) words: Box<str>,
    /// Where the first three words end.
    ends: [u32; 3],
    /// The number of words.
    pub(super) count: u32,
}

/// Splits `text` into statements. Returns each with its bytes, including the line end or `;` after
/// it.
pub(super) fn split(mut text: &[u8]) -> Result<Vec<(Statement, &[u8])>> {
    let mut statements = Vec::new();
    while !text.is_empty() {
        let mut bytes = text.iter();
        let words = words(&mut bytes)?;
        let (own, rest) = text.split_at(text.len() - bytes.len());
        statements.push((Statement::of(&words), own));
        text = rest;
    }
    Ok(statements)
}

impl Statement {
    fn of(words: &[String]) -> Self {
        let (mut ends, mut start) = ([0; 3], 0);
        for (end, word) in ends.iter_mut().zip(words) {
            *end = start + word.len() as u32;
            start = *end + 1;
        }
        Self {
            words: words.join(" ").into(),
            ends,
            count: words.len() as u32,
        }
    }

    /// Returns one of the first three words, or an empty string if there is none.
    pub(super) fn word(&self, at: usize) -> &str {
        let start = at.checked_sub(1).map_or(0, |before| self.ends[before] + 1);
        self.words
            .get(start as usize..self.ends[at] as usize)
            .unwrap_or("")
    }

    /// The statement's keyword, with the abbreviations `c`, `o` and `l` expanded.
    pub(super) fn keyword(&self) -> &str {
        match self.word(0) {
            "c" => "config",
            "o" => "option",
            "l" => "list",
            word => word,
        }
    }

    pub(super) fn is_setting(&self) -> bool {
        matches!(self.keyword(), "option" | "list")
    }
}

/// Reads one statement as OpenWrt does. Quotes can span lines, and `#` starts a comment.
fn words(bytes: &mut Iter<'_, u8>) -> Result<Vec<String>> {
    let mut words = Vec::new();
    let mut word: Option<Vec<u8>> = None;
    let mut quote = None;
    let mut is_bare = false;
    let text = |word: Vec<u8>| String::from_utf8_lossy(&word).into_owned();
    while let Some(&byte) = bytes.next() {
        match (quote, byte) {
            (Some(end), _) if byte == end => quote = None,
            (None, b'\'' | b'"') => {
                quote = Some(byte);
                word.get_or_insert_default();
            }
            // A backslash before the line end continues the line.
            (None | Some(b'"'), b'\\') => {
                if let Some(escaped) = bytes.next().filter(|next| **next != b'\n') {
                    word.get_or_insert_default().push(*escaped);
                }
            }
            // OpenWrt also ignores the rest of the line if `;` directly follows an unquoted word.
            (None, b'#' | b';') if byte == b'#' || is_bare => {
                bytes.find(|next| **next == b'\n');
                break;
            }
            (None, b'\n' | b';') => break,
            (None, _) if byte.is_ascii_whitespace() => words.extend(word.take().map(text)),
            _ => word.get_or_insert_default().push(byte),
        }
        is_bare = word.is_some() && !matches!(byte, b'\'' | b'"');
    }
    if quote.is_some() {
        return Err(Error::invalid("a quote in the file is not closed"));
    }
    words.extend(word.map(text));
    Ok(words)
}
