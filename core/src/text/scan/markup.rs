//! Splits a template into text, comments and actions, and applies the trim marks.
//!
//! ```text
//! template = text ((comment | open tokens close) text)*
//! open     = LEFT ("-" pad)?         the mark trims the end of the text before it
//! close    = (pad "-")? RIGHT        the mark trims the start of the text after it
//!
//!            Go                          jet
//! pad      = space | tab | CR | LF       space
//! comment  = open "/*" … "*/" close      "{*" … "*}"
//! ```
//!
//! The original jet takes a `{*` for text after the last occurrence of the first character of `LEFT`,
//! and scripts with `${*}` rely on that. So there, a comment needs white space inside both marks.
//!
//! The language reads the tokens, since a delimiter inside a token does not count. It calls
//! [`Markup::text`], and in an action it tries [`Markup::close`] before each token.

use super::is_space;
use crate::span::Span;
use crate::text::cursor::Cursor;

/// The delimiters of one template. All calls must pass a cursor over that template, which may only
/// move forward.
pub(crate) struct Markup<'a> {
    dialect: Dialect,
    left: &'a str,
    right: &'a str,
    /// From this position on, a comment of jet needs white space inside its marks.
    tail: usize,
    /// The result of the last search for `*}`, so that each `{*` does not repeat the search.
    next_end: usize,
    /// The result of the last search for `left`, so that comments do not repeat the search.
    next_left: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Dialect {
    Go,
    Jet,
}

/// What ends a piece of text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Boundary {
    /// The left delimiter of an action. The cursor is past it and its trim mark.
    Action(Span),
    /// A comment. The cursor is at the text after it.
    Comment,
    /// The start of a comment that has no end.
    UnclosedComment(Span),
    /// The start of a Go comment that does not fill its action.
    CommentInAction(Span),
    End,
}

impl<'a> Markup<'a> {
    /// Neither delimiter may be empty.
    pub(crate) fn new(template: &str, left: &'a str, right: &'a str, dialect: Dialect) -> Self {
        let initial = left.chars().next().filter(|_| dialect == Dialect::Jet);
        let last_initial = initial.and_then(|initial| template.rfind(initial));
        Self {
            dialect,
            left,
            right,
            tail: last_initial.map_or(0, |at| at + 1),
            next_end: 0,
            next_left: find(template, left).unwrap_or(template.len()),
        }
    }

    /// Takes a piece of text and its boundary. The text is trimmed, and may be empty.
    pub(crate) fn text(&mut self, cursor: &mut Cursor<'_>) -> (Span, Boundary) {
        let (start, rest) = (cursor.at(), cursor.rest());
        if self.next_left < start {
            self.next_left = start + find(rest, self.left).unwrap_or(rest.len());
        }
        // The `*` of a comment may be the first character of the left delimiter.
        let before_left = rest.get(..self.next_left - start).unwrap_or_default();
        let is_jet = self.dialect == Dialect::Jet;
        let comment = before_left
            .match_indices('{')
            .map(|(at, _)| start + at)
            .take_while(|_| is_jet)
            .find(|at| self.starts_comment(cursor.text(), *at));
        cursor.seek(comment.unwrap_or(self.next_left));
        let mut text = cursor.since(start);
        let boundary = if comment.is_some() {
            self.comment(cursor, "*}")
        } else if cursor.eat_str(self.left) {
            let delimiter = cursor.span(self.next_left);
            if matches!(cursor.rest().as_bytes(), [b'-', pad, ..] if self.is_pad(*pad)) {
                text = text.trim_end_matches(is_space);
                cursor.seek(cursor.at() + MARK);
            }
            match self.dialect {
                Dialect::Go if cursor.looking_at("/*") => self.comment(cursor, "*/"),
                Dialect::Go | Dialect::Jet => Boundary::Action(delimiter),
            }
        } else {
            Boundary::End
        };
        (Span::new(start, start + text.len()), boundary)
    }

    /// Takes the end of an action if it is next, with the white space that it trims. Returns the
    /// position of the delimiter.
    pub(crate) fn close(&self, cursor: &mut Cursor<'_>) -> Option<Span> {
        let trims = self.is_trimming_close(cursor.rest().as_bytes());
        if !trims && !self.is_right(cursor.rest().as_bytes()) {
            return None;
        }
        let start = cursor.at() + if trims { MARK } else { 0 };
        cursor.seek(start + self.right.len());
        let delimiter = cursor.span(start);
        cursor.take_while(|next| trims && is_space(next));
        Some(delimiter)
    }

    /// Takes white space in an action, up to a trim mark. Returns whether there was any.
    pub(crate) fn spaces(&self, cursor: &mut Cursor<'_>) -> bool {
        let start = cursor.at();
        while !self.is_trimming_close(cursor.rest().as_bytes()) && cursor.eat_if(is_space).is_some()
        {
        }
        cursor.at() > start
    }

    /// Whether `rest` starts with the right delimiter.
    pub(crate) fn is_right(&self, rest: &[u8]) -> bool {
        // Comparing the first byte saves a call of `memcmp` for most tokens.
        let right = self.right.as_bytes();
        rest.first() == right.first() && rest.starts_with(right)
    }

    /// Whether a comment of jet starts at this position.
    fn starts_comment(&mut self, template: &str, at: usize) -> bool {
        let Some(body) = template.get(at..).and_then(|rest| rest.strip_prefix("{*")) else {
            return false;
        };
        if at < self.tail {
            return true;
        }
        if self.next_end < at + MARK {
            self.next_end = at + MARK + body.find("*}").unwrap_or(body.len());
        }
        let inside = template.get(at + MARK..self.next_end).unwrap_or_default();
        self.next_end < template.len() && inside.starts_with(is_space) && inside.ends_with(is_space)
    }

    fn is_trimming_close(&self, rest: &[u8]) -> bool {
        matches!(rest, [pad, b'-', after @ ..] if self.is_pad(*pad) && self.is_right(after))
    }

    fn is_pad(&self, byte: u8) -> bool {
        byte == b' ' || (self.dialect == Dialect::Go && is_space(char::from(byte)))
    }

    fn comment(&self, cursor: &mut Cursor<'_>, end: &str) -> Boundary {
        let opener = Span::new(cursor.at(), cursor.at() + MARK);
        cursor.seek(cursor.at() + MARK);
        if cursor.take_until(end).is_none() {
            return Boundary::UnclosedComment(opener);
        }
        cursor.eat_str(end);
        match self.dialect {
            Dialect::Go if self.close(cursor).is_none() => Boundary::CommentInAction(opener),
            Dialect::Go | Dialect::Jet => Boundary::Comment,
        }
    }
}

/// As `str::find`, but faster in the usual case that only a delimiter has its first character.
fn find(text: &str, delimiter: &str) -> Option<usize> {
    let at = text.find(delimiter.chars().next()?)?;
    match text.get(at..)? {
        rest if rest.starts_with(delimiter) => Some(at),
        rest => Some(at + rest.find(delimiter)?),
    }
}

/// The length of a trim mark with its pad, and of the start of a comment.
const MARK: usize = 2;
