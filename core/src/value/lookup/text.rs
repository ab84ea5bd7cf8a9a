//! JSON text in a lookup: literals, arguments of modifiers, and the result of `@fromstr`.
//!
//! As in gjson, nothing is an error: invalid parts are skipped, and only one level is parsed at a
//! time. There are two ways to read a list or map. Path lookup reads its members or items up to the
//! first truncated one ([`Json::members`], [`Json::items`]). Conversion to a value uses all its
//! tokens ([`Json::tokens`]).

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::nesting::Nesting;
use super::node::Kind;
use crate::value::{Text, json};

/// A JSON value: a range of a shared text that begins with the first character of the value.
#[derive(Clone)]
pub(super) struct Json {
    source: Text,
    range: Range<usize>,
}

impl Json {
    /// Finds the first value in a text. The range of a list or map extends to the end of the text.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let bytes = text.as_bytes();
        let start = find(bytes, 0, |byte| byte > b' ')?;
        let end = match Token::at(bytes, start)? {
            Token::Collection => None,
            token => token.end(bytes, start),
        };
        Some(Self {
            source: text.into(),
            range: start..end.unwrap_or(bytes.len()),
        })
    }

    /// Splits this text into its consecutive top-level JSON documents, as in JSON Lines.
    pub(super) fn lines(&self) -> Vec<Self> {
        self.spans(0, b']').0
    }

    pub(super) fn text(&self) -> &str {
        self.source.get(self.range.clone()).unwrap_or("")
    }

    /// Like [`Self::text`], but includes the leading white space if this is the first value in its
    /// source.
    pub(super) fn with_margin(&self) -> &str {
        let before = self.source.get(..self.range.start).unwrap_or("");
        let start = if before.trim_ascii().is_empty() {
            0
        } else {
            self.range.start
        };
        self.source.get(start..self.range.end).unwrap_or("")
    }

    pub(super) fn kind(&self) -> Kind {
        let text = self.text().as_bytes();
        match text.first() {
            Some(b'{') => Kind::Map,
            Some(b'[') => Kind::List,
            Some(b'"') => Kind::Text,
            Some(b't') => Kind::True,
            Some(b'f') => Kind::False,
            Some(b'n') if text.get(1).is_none_or(|&byte| byte == b'u') => Kind::Null,
            _ => Kind::Number,
        }
    }

    /// The content of a string, with escapes decoded.
    pub(super) fn string(&self) -> Cow<'_, str> {
        let text = self.text();
        let bytes = text.as_bytes();
        let end = match string_end(bytes, 0) {
            Some(end) => end.saturating_sub(1),
            None => bytes.len(),
        };
        let inner = text.get(1..end).unwrap_or("");
        if inner.contains('\\') {
            Cow::Owned(unescape(inner))
        } else {
            Cow::Borrowed(inner)
        }
    }

    /// The value of a number; 0 if it is invalid.
    pub(super) fn number(&self) -> f64 {
        self.text().parse().unwrap_or(0.0)
    }

    /// The items of a list up to the first one that is cut off, and whether the list is complete.
    pub(super) fn items(&self) -> (Vec<Self>, bool) {
        self.spans(1, b']')
    }

    /// The members of a map up to the first one that is cut off.
    pub(super) fn members(&self) -> Vec<(String, Self)> {
        self.members_until(|byte| byte == b'}')
    }

    /// The members of a map and of the documents that follow, as modifiers read them.
    pub(super) fn all_members(&self) -> Vec<(String, Self)> {
        self.members_until(|_| false)
    }

    fn members_until(&self, ends: impl Fn(u8) -> bool) -> Vec<(String, Self)> {
        let bytes = self.text().as_bytes();
        let mut members = Vec::new();
        let mut at = 1;
        while let Some(key_at) = find(bytes, at, |byte| byte == b'"' || ends(byte)) {
            if bytes.get(key_at) != Some(&b'"') {
                break;
            }
            let Some(key_end) = string_end(bytes, key_at) else {
                break;
            };
            let Some((value_at, token)) =
                (key_end..bytes.len()).find_map(|at| Some((at, Token::at(bytes, at)?)))
            else {
                break;
            };
            let Some(value_end) = token.end(bytes, value_at).or(token.cut_off_end(bytes)) else {
                break;
            };
            members.push((
                self.part(key_at..key_end).string().into_owned(),
                self.part(value_at..value_end),
            ));
            at = value_end;
        }
        members
    }

    /// The tokens in a list or map. In a map, keys and values alternate.
    pub(super) fn tokens(&self) -> Vec<Self> {
        let bytes = self.text().as_bytes();
        let mut tokens = Vec::new();
        let mut at = 1;
        while let Some(&byte) = bytes.get(at) {
            let token = match byte {
                b']' | b'}' => break,
                b'{' | b'[' => Token::Collection,
                b'"' => Token::String,
                b'n' | b't' | b'f' => Token::Word,
                b'0'..=b'9' | b'-' => Token::Number,
                _ => {
                    at = at.saturating_add(1);
                    continue;
                }
            };
            let end = token.end(bytes, at).unwrap_or(bytes.len());
            tokens.push(self.part(at..end));
            at = end;
        }
        tokens
    }

    /// Reads consecutive values up to the byte `close`. The flag is false if a string is cut off.
    fn spans(&self, from: usize, close: u8) -> (Vec<Self>, bool) {
        let bytes = self.text().as_bytes();
        let mut spans = Vec::new();
        let mut at = from;
        while bytes.get(at).is_some_and(|&byte| byte != close) {
            let Some(token) = Token::at(bytes, at) else {
                at += 1;
                continue;
            };
            let Some(end) = token.end(bytes, at) else {
                spans.extend(token.cut_off_end(bytes).map(|end| self.part(at..end)));
                return (spans, !ends_in_string(bytes, at));
            };
            spans.push(self.part(at..end));
            at = end;
        }
        (spans, true)
    }

    /// A part of this value. The range is relative to its start.
    fn part(&self, range: Range<usize>) -> Self {
        let start = self.range.start;
        Self {
            source: self.source.clone(),
            range: start.saturating_add(range.start)..start.saturating_add(range.end),
        }
    }
}

/// The classes of values, by the way in which they end.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Token {
    Collection,
    String,
    /// `true`, `false` or `null`, and any lower-case letters after the start of one.
    Word,
    /// A number, infinity or NaN, and anything up to the next delimiter.
    Number,
}

impl Token {
    /// The class of the value that starts at an offset, if one does.
    fn at(bytes: &[u8], start: usize) -> Option<Self> {
        match bytes.get(start..)? {
            [b'[' | b'{', ..] => Some(Self::Collection),
            [b'"', ..] => Some(Self::String),
            [b't' | b'f', ..] | [b'n', b'u', ..] => Some(Self::Word),
            [b'0'..=b'9' | b'+' | b'-' | b'I' | b'i' | b'N' | b'n', ..] => Some(Self::Number),
            _ => None,
        }
    }

    /// The offset after the value at `start`; `None` if the value is not closed.
    fn end(self, bytes: &[u8], start: usize) -> Option<usize> {
        let delimiter = match self {
            Self::Collection | Self::String => return closed_end(bytes, start),
            Self::Word => find(bytes, start, |byte| !byte.is_ascii_lowercase()),
            Self::Number => find(bytes, start, |byte| {
                matches!(byte, 0..=b' ' | b',' | b']' | b'}')
            }),
        };
        delimiter.or(Some(bytes.len()))
    }

    /// The end of a value that is not closed. A path can find such a collection, but not a string.
    fn cut_off_end(self, bytes: &[u8]) -> Option<usize> {
        (self == Self::Collection).then_some(bytes.len())
    }
}

/// The offset after the quote or bracket that closes the one at `start`.
fn closed_end(bytes: &[u8], start: usize) -> Option<usize> {
    match bytes.get(start)? {
        b'"' => string_end(bytes, start),
        _ => Nesting::Json.end(bytes, start),
    }
}

/// Whether a string after the offset `from` is not closed.
fn ends_in_string(bytes: &[u8], mut from: usize) -> bool {
    while let Some(quote) = find(bytes, from, |byte| byte == b'"') {
        match string_end(bytes, quote) {
            Some(end) => from = end,
            None => return true,
        }
    }
    false
}

fn find(bytes: &[u8], from: usize, wanted: impl Fn(u8) -> bool) -> Option<usize> {
    bytes
        .get(from..)?
        .iter()
        .position(|&byte| wanted(byte))
        .and_then(|found| from.checked_add(found))
}

/// The offset after the closing quote of the string at `start`; `None` if the string is
/// unterminated.
pub(super) fn string_end(bytes: &[u8], start: usize) -> Option<usize> {
    let mut at = start + 1;
    loop {
        match bytes.get(at)? {
            b'"' => return Some(at + 1),
            b'\\' => at += 2,
            _ => at += 1,
        }
    }
}

/// Replaces the escapes in the content of a string. The result ends at an invalid escape. Half of a
/// surrogate pair becomes U+FFFD.
pub(super) fn unescape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(found) = rest.find(|c: char| c == '\\' || c < ' ') {
        out.push_str(rest.get(..found).unwrap_or(""));
        let Some((plain, length)) = json::escape(rest.get(found..).unwrap_or("")) else {
            return out;
        };
        out.push(plain);
        rest = rest.get(found.saturating_add(length)..).unwrap_or("");
    }
    out.push_str(rest);
    out
}
