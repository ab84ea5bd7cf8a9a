//! A position in a text, for lexers.

use crate::span::Span;

/// Walks over a text character by character. A copy of the cursor remembers its position.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Cursor<'a> {
    text: &'a str,
    /// The current byte offset, always on a character boundary of `text`.
    at: usize,
}

impl<'a> Cursor<'a> {
    /// A cursor at the start of a text.
    #[must_use]
    pub(crate) fn new(text: &'a str) -> Self {
        Self { text, at: 0 }
    }

    /// The whole text.
    #[must_use]
    pub(crate) fn text(&self) -> &'a str {
        self.text
    }

    /// The position, in bytes from the start.
    #[must_use]
    #[inline]
    pub(crate) fn at(&self) -> usize {
        self.at
    }

    /// The remaining text.
    #[must_use]
    #[inline]
    pub(crate) fn rest(&self) -> &'a str {
        self.text.get(self.at..).unwrap_or("")
    }

    /// Whether the cursor is at the end.
    #[must_use]
    pub(crate) fn is_done(&self) -> bool {
        self.at >= self.text.len()
    }

    /// The next character. The cursor does not move.
    #[must_use]
    #[inline]
    pub(crate) fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    /// The character after the next one.
    #[must_use]
    pub(crate) fn peek_second(&self) -> Option<char> {
        self.rest().chars().nth(1)
    }

    /// The next byte, which is enough to tell ASCII tokens apart. The cursor does not move.
    #[must_use]
    #[inline]
    pub(crate) fn peek_byte(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    /// Whether the remaining text starts with `wanted`.
    #[must_use]
    pub(crate) fn looking_at(&self, wanted: &str) -> bool {
        self.rest().starts_with(wanted)
    }

    /// Moves past one character and returns it.
    #[inline]
    pub(crate) fn bump(&mut self) -> Option<char> {
        let next = self.peek()?;
        self.at += next.len_utf8();
        Some(next)
    }

    /// Moves past this character if it is next.
    #[inline]
    pub(crate) fn eat(&mut self, wanted: char) -> bool {
        let found = self.peek() == Some(wanted);
        if found {
            self.at += wanted.len_utf8();
        }
        found
    }

    /// Moves past the next character if it meets a condition.
    pub(crate) fn eat_if(&mut self, wanted: impl FnOnce(char) -> bool) -> Option<char> {
        let next = self.peek().filter(|&next| wanted(next))?;
        self.at += next.len_utf8();
        Some(next)
    }

    /// Moves past this text if it is next.
    pub(crate) fn eat_str(&mut self, wanted: &str) -> bool {
        let found = self.looking_at(wanted);
        if found {
            self.at += wanted.len();
        }
        found
    }

    /// Moves past all characters that meet a condition, and returns them.
    pub(crate) fn take_while(&mut self, wanted: impl Fn(char) -> bool) -> &'a str {
        let rest = self.rest();
        let end = rest.find(|next| !wanted(next)).unwrap_or(rest.len());
        self.at += end;
        rest.get(..end).unwrap_or("")
    }

    /// Moves to the next occurrence of `wanted` and returns the text before it. If there is none,
    /// returns `None` and does not move.
    pub(crate) fn take_until(&mut self, wanted: &str) -> Option<&'a str> {
        let rest = self.rest();
        let end = rest.find(wanted)?;
        self.at += end;
        rest.get(..end)
    }

    /// The text between an earlier position and this one.
    #[must_use]
    pub(crate) fn since(&self, start: usize) -> &'a str {
        self.text.get(start..self.at).unwrap_or("")
    }

    /// The span between an earlier position and this one.
    #[must_use]
    pub(crate) fn span(&self, start: usize) -> Span {
        Span::new(start, self.at)
    }

    /// Moves to a byte offset, clamped to the end of the text and rounded down to a character
    /// boundary.
    pub(crate) fn seek(&mut self, at: usize) {
        let mut at = at.min(self.text.len());
        while !self.text.is_char_boundary(at) {
            at -= 1;
        }
        self.at = at;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_moves_by_characters_and_counts_bytes() {
        let mut cursor = Cursor::new("é=1..2");
        assert_eq!((cursor.bump(), cursor.at()), (Some('é'), 2));
        assert!(cursor.eat('=') && !cursor.eat('='));
        assert_eq!(cursor.take_while(|c| c.is_ascii_digit()), "1");
        assert!(cursor.eat_str(".."));
        assert_eq!(cursor.since(3), "1..");
        assert_eq!(
            (cursor.bump(), cursor.bump(), cursor.is_done()),
            (Some('2'), None, true)
        );
    }

    #[test]
    fn seeking_never_lands_inside_a_character() {
        let mut cursor = Cursor::new("é");
        cursor.seek(1);
        assert_eq!(cursor.at(), 0);
        cursor.seek(9);
        assert!(cursor.is_done());
    }

    #[test]
    fn without_an_occurrence_the_cursor_stays() {
        let mut cursor = Cursor::new("a */ b");
        assert_eq!(cursor.take_until("*/"), Some("a "));
        assert_eq!((cursor.take_until("#"), cursor.at()), (None, 2));
    }
}
