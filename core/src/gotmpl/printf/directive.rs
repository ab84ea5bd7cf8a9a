//! Parses a format of `printf` into text and directives, without looking at any value.
//!
//! ```text
//! format    = (text | directive)*
//! directive = "%" flag* size ("." size)? index? verb
//! flag      = "+" | "-" | "#" | " " | "0"
//! size      = index? ("*" | digit*)
//! index     = "[" digit+ "]"
//! ```
//!
//! An index selects the value for the next `*` or verb. Each of them has at most one.

use super::printer::Flags;
use crate::text::quote;

pub(super) enum Piece<'f> {
    Text(&'f [u8]),
    Directive(Directive),
}

#[derive(Default)]
pub(super) struct Directive {
    /// The flags, with the width and precision that are written as digits.
    pub(super) flags: Flags,
    /// The operands of a width and a precision that are written as `*`.
    pub(super) width: Option<Operand>,
    pub(super) precision: Option<Operand>,
    pub(super) value: Operand,
    /// An index before the point. It is an error, but later directives count from it.
    pub(super) misplaced: Operand,
    /// Whether an index is malformed or misplaced.
    pub(super) has_bad_index: bool,
    /// `None` if the format ends too early.
    pub(super) verb: Option<char>,
}

/// A reference to one of the values.
#[derive(Default, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operand {
    #[default]
    Next,
    /// A position, counted from 1.
    Index(usize),
}

pub(super) struct Pieces<'f> {
    rest: &'f [u8],
    /// Set once no `]` is left, so that many `[` do not take quadratic time.
    is_unclosed: bool,
}

impl<'f> Iterator for Pieces<'f> {
    type Item = Piece<'f>;

    fn next(&mut self) -> Option<Piece<'f>> {
        if self.eat(b'%') {
            return Some(Piece::Directive(self.directive()));
        }
        let text = self.run_of(|byte| *byte != b'%');
        (!text.is_empty()).then_some(Piece::Text(text))
    }
}

impl<'f> Pieces<'f> {
    pub(super) fn of(format: &'f [u8]) -> Self {
        Self {
            rest: format,
            is_unclosed: false,
        }
    }

    fn directive(&mut self) -> Directive {
        let mut directive = Directive::default();
        if !self.rest.first().is_some_and(u8::is_ascii_alphabetic) {
            self.options(&mut directive);
        }
        if !self.rest.is_empty() {
            let (verb, length) = quote::decode(self.rest);
            self.rest = &self.rest[length..];
            directive.verb = verb.or(Some(char::REPLACEMENT_CHARACTER));
        }
        directive
    }

    /// Parses everything between the `%` and the verb.
    fn options(&mut self, directive: &mut Directive) {
        for flag in self.run_of(|byte| matches!(byte, b'+' | b'-' | b'#' | b' ' | b'0')) {
            let flags = &mut directive.flags;
            flags.plus |= *flag == b'+';
            flags.minus |= *flag == b'-';
            flags.sharp |= *flag == b'#';
            flags.space |= *flag == b' ';
            flags.zero |= *flag == b'0';
        }
        (directive.width, directive.flags.width) = self.size(directive);
        let has_precision = self.rest != b"." && self.eat(b'.');
        directive.has_bad_index |=
            directive.value != Operand::Next && (has_precision || directive.flags.width.is_some());
        if has_precision {
            directive.misplaced = core::mem::take(&mut directive.value);
            let (star, digits) = self.size(directive);
            (directive.precision, directive.flags.precision) = (star, digits.or(Some(0)));
        }
        if directive.value == Operand::Next {
            self.index(directive);
        }
    }

    /// Parses a size into the operand of its `*`, or its number.
    fn size(&mut self, directive: &mut Directive) -> (Option<Operand>, Option<usize>) {
        self.index(directive);
        if self.eat(b'*') {
            return (Some(core::mem::take(&mut directive.value)), None);
        }
        let digits = self.run_of(u8::is_ascii_digit);
        let size = number(digits);
        if size.is_none() && !digits.is_empty() {
            self.rest = &[];
        }
        (None, size)
    }

    /// Parses an optional index. The index belongs to the verb until a `*` takes it.
    fn index(&mut self, directive: &mut Directive) {
        if !self.eat(b'[') {
            return;
        }
        self.is_unclosed = self.is_unclosed || !self.rest.contains(&b']');
        let inside = (!self.is_unclosed).then(|| self.run_of(|byte| *byte != b']'));
        self.eat(b']');
        match inside.and_then(number) {
            Some(index) => directive.value = Operand::Index(index),
            None => directive.has_bad_index = true,
        }
    }

    fn eat(&mut self, byte: u8) -> bool {
        matches!(self.rest, [first, ..] if *first == byte) && self.rest.split_off_first().is_some()
    }

    fn run_of(&mut self, wanted: impl Fn(&u8) -> bool) -> &'f [u8] {
        let mut end = 0;
        while end < self.rest.len() && wanted(&self.rest[end]) {
            end += 1;
        }
        let (run, rest) = self.rest.split_at(end);
        self.rest = rest;
        run
    }
}

fn number(digits: &[u8]) -> Option<usize> {
    let mut number = None;
    for digit in digits {
        let longer = number.unwrap_or(0) * 10 + usize::from(digit % 16);
        if !digit.is_ascii_digit() || longer > LARGEST {
            return None;
        }
        number = Some(longer);
    }
    number
}

/// The largest number that Go accepts in a format. A larger size ends the format.
const LARGEST: usize = 10_000_009;
