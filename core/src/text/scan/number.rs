//! Finds the end of a number, with a finite automaton for this grammar:
//!
//! ```text
//! number = sign? ("0" base)? digit* ("." digit*)? (marker sign? decimal*)? "i"?
//! ```
//!
//! [`Numbers`] says which of the parts a language has. Since any part may be empty, a token such as
//! `0x` or `1e+` is only refused when it is converted.

use crate::text::cursor::Cursor;
use crate::text::literal::Numbers;

/// The part of a number that the last byte belongs to, in the order of the grammar.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Part {
    Start,
    Sign,
    LeadingZero,
    Whole,
    Fraction,
    Marker,
    Exponent,
    Imaginary,
}

/// Whether `text` starts with a digit, or with a point and a digit.
pub(crate) fn starts_number(text: &str) -> bool {
    matches!(text.as_bytes(), [b'0'..=b'9', ..] | [b'.', b'0'..=b'9', ..])
}

/// Takes the longest text that fits the grammar of numbers.
pub(crate) fn number<'a>(cursor: &mut Cursor<'a>, rule: &Numbers) -> &'a str {
    let start = cursor.at();
    let (mut part, mut radix) = (Part::Start, 10);
    let mut rest = cursor.rest().as_bytes();
    while let Some(next) = transition(part, radix, rest, rule) {
        (part, radix) = next;
        rest = rest.get(1..).unwrap_or_default();
    }
    cursor.seek(cursor.text().len() - rest.len());
    cursor.since(start)
}

/// The part and the radix after the first byte of `rest`, or `None` if the number has ended.
fn transition(part: Part, radix: u32, rest: &[u8], rule: &Numbers) -> Option<(Part, u32)> {
    let next = char::from(rest.first()?.to_ascii_lowercase());
    let is_digit = next.is_digit(radix) || (next == '_' && rule.underscores);
    let is_range = rule.ranges && rest.starts_with(b"..");
    let in_mantissa = part <= Part::Fraction;
    Some(match (part, next) {
        (Part::Imaginary, _) => return None,
        (Part::Start | Part::Sign, '0') => (Part::LeadingZero, 10),
        _ if is_digit && part <= Part::Whole => (Part::Whole, radix),
        (Part::Fraction, _) if is_digit => (Part::Fraction, radix),
        _ if is_digit => (Part::Exponent, 10),
        (Part::Start, '+' | '-') if rule.sign => (Part::Sign, 10),
        (Part::Marker, '+' | '-') => (Part::Exponent, 10),
        (Part::LeadingZero, 'x') => (Part::Whole, 16),
        (Part::LeadingZero, 'o') if rule.octal_and_binary => (Part::Whole, 8),
        (Part::LeadingZero, 'b') if rule.octal_and_binary => (Part::Whole, 2),
        (_, '.') if part <= Part::Whole && !is_range => (Part::Fraction, radix),
        (_, 'e') if in_mantissa && (radix == 10 || rule.exponent_after_any) => (Part::Marker, 10),
        (_, 'p') if radix == 16 && rule.hex_exponent => (Part::Marker, 10),
        _ if rule.imaginary && rest.starts_with(b"i") => (Part::Imaginary, 10),
        _ => return None,
    })
}

impl Numbers {
    pub(crate) const GO: Self = Self {
        sign: true,
        underscores: true,
        octal_and_binary: true,
        ranges: false,
        exponent_after_any: false,
        hex_exponent: true,
        imaginary: true,
    };
    pub(crate) const JET: Self = Self {
        underscores: false,
        octal_and_binary: false,
        hex_exponent: false,
        ..Self::GO
    };
    pub(crate) const EXPR: Self = Self {
        sign: false,
        ranges: true,
        exponent_after_any: true,
        hex_exponent: false,
        imaginary: false,
        ..Self::GO
    };
}
