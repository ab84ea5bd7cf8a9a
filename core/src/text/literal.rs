//! Quoted strings and numbers. Each language passes its own rules.

use alloc::vec::Vec;
use core::fmt;
use core::num::IntErrorKind;

use super::cursor::Cursor;

/// An error in a literal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LiteralFault {
    /// What is wrong.
    pub problem: Problem,
    /// The position of the error, in bytes from the start of the text.
    pub at: usize,
}

/// The errors that a literal can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Problem {
    /// The closing quote is missing on this line.
    Unterminated,
    /// A backslash that does not begin a known escape.
    BadEscape,
    /// Not a number.
    BadNumber,
    /// A number that is out of range.
    TooLarge,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Unterminated => "closing quote is missing",
            Self::BadEscape => "unknown escape after the backslash",
            Self::BadNumber => "not a number",
            Self::TooLarge => "number is out of range",
        })
    }
}

/// The escapes of a language. All languages have `\a \b \f \n \r \t \v \\` and three octal digits.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Escapes {
    /// Characters that stand for themselves after a backslash, such as quotes.
    pub literal: &'static str,
    /// `\x41` and `\101` mean the character with this code, not the byte.
    pub numbers_are_characters: bool,
    /// `\X41` means the same as `\x41`.
    pub upper_x: bool,
    /// `\u0041` and `\U00000041` are escapes.
    pub unicode: bool,
    /// `\u{41}` is an escape.
    pub braces: bool,
    /// Whether an escaped surrogate becomes U+FFFD instead of being an error.
    pub surrogates: bool,
}

impl Escapes {
    /// Go's interpreted string in double quotes, as text/template and jet read it.
    pub(crate) const GO: Self = Self {
        literal: "\"",
        numbers_are_characters: false,
        upper_x: false,
        unicode: true,
        braces: false,
        surrogates: false,
    };
    /// Go's character in single quotes.
    pub(crate) const GO_CHARACTER: Self = Self {
        literal: "'",
        ..Self::GO
    };
}

/// Moves past a quoted string and returns the text between its quotes, in which escapes are left as
/// they are. The cursor must be at the opening quote. The string has to end on its line.
///
/// # Errors
/// [`Problem::Unterminated`] at the end of the line or text.
pub(crate) fn quoted<'a>(cursor: &mut Cursor<'a>) -> Result<&'a str, LiteralFault> {
    let Some(quote) = cursor.bump() else {
        return Err(LiteralFault {
            problem: Problem::Unterminated,
            at: cursor.at(),
        });
    };
    let start = cursor.at();
    loop {
        let body = cursor.since(start);
        match cursor.peek() {
            Some(next) if next == quote => {
                cursor.bump();
                return Ok(body);
            }
            None | Some('\n') => {
                return Err(LiteralFault {
                    problem: Problem::Unterminated,
                    at: cursor.at(),
                });
            }
            Some('\\') => {
                cursor.bump();
                cursor.eat_if(|next| next != '\n');
            }
            Some(_) => {
                cursor.take_while(|next| next != quote && next != '\\' && next != '\n');
            }
        }
    }
}

/// Decodes the escapes in the body of a quoted string. The result is always UTF-8 with
/// [`Escapes::numbers_are_characters`]. Otherwise an escape such as `\xff` may produce other bytes,
/// and the caller has to check them.
///
/// # Errors
/// [`Problem::BadEscape`] at the backslash.
pub(crate) fn unescape(body: &str, rule: &Escapes) -> Result<Vec<u8>, LiteralFault> {
    let mut bytes = Vec::with_capacity(body.len());
    let mut cursor = Cursor::new(body);
    loop {
        bytes.extend_from_slice(cursor.take_while(|next| next != '\\').as_bytes());
        let at = cursor.at();
        if !cursor.eat('\\') {
            return Ok(bytes);
        }
        escape(&mut cursor, rule, &mut bytes).ok_or(LiteralFault {
            problem: Problem::BadEscape,
            at,
        })?;
    }
}

/// Reads the part of an escape after its backslash.
fn escape(cursor: &mut Cursor<'_>, rule: &Escapes, bytes: &mut Vec<u8>) -> Option<()> {
    let kind = cursor.bump()?;
    let plain = match kind {
        'a' => 0x07,
        'b' => 0x08,
        'f' => 0x0c,
        'n' => b'\n',
        'r' => b'\r',
        't' => b'\t',
        'v' => 0x0b,
        '\\' => b'\\',
        '0'..='7' => {
            let first = kind.to_digit(8)?;
            let code = (first * 8 + digit(cursor, 8)?) * 8 + digit(cursor, 8)?;
            return number(u8::try_from(code).ok()?, rule, bytes);
        }
        'x' => return number(u8::try_from(digits(cursor, 2)?).ok()?, rule, bytes),
        'X' if rule.upper_x => return number(u8::try_from(digits(cursor, 2)?).ok()?, rule, bytes),
        'u' if rule.braces && cursor.eat('{') => return braced(cursor, rule, bytes),
        'u' if rule.unicode => return character(digits(cursor, 4)?, rule, bytes),
        'U' if rule.unicode => return character(digits(cursor, 8)?, rule, bytes),
        other if rule.literal.contains(other) => {
            bytes.extend_from_slice(other.encode_utf8(&mut [0; 4]).as_bytes());
            return Some(());
        }
        _ => return None,
    };
    bytes.push(plain);
    Some(())
}

/// Reads the rest of a `\u{…}` escape: one to six hex digits and the closing brace.
fn braced(cursor: &mut Cursor<'_>, rule: &Escapes, bytes: &mut Vec<u8>) -> Option<()> {
    let code = cursor.take_while(|next| next.is_ascii_hexdigit());
    if code.len() > 6 || !cursor.eat('}') {
        return None;
    }
    character(u32::from_str_radix(code, 16).ok()?, rule, bytes)
}

fn number(code: u8, rule: &Escapes, bytes: &mut Vec<u8>) -> Option<()> {
    if rule.numbers_are_characters {
        return character(u32::from(code), rule, bytes);
    }
    bytes.push(code);
    Some(())
}

fn character(code: u32, rule: &Escapes, bytes: &mut Vec<u8>) -> Option<()> {
    let character = match char::from_u32(code) {
        Some(character) => character,
        None if rule.surrogates && code <= 0x10_ffff => char::REPLACEMENT_CHARACTER,
        None => return None,
    };
    bytes.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
    Some(())
}

fn digit(cursor: &mut Cursor<'_>, base: u32) -> Option<u32> {
    cursor.bump()?.to_digit(base)
}

fn digits(cursor: &mut Cursor<'_>, count: u8) -> Option<u32> {
    (0..count).try_fold(0_u32, |code, _| {
        Some(code.checked_mul(16)? + digit(cursor, 16)?)
    })
}

/// The syntax of numbers in a language.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Numbers {
    /// A number may begin with a sign.
    pub sign: bool,
    /// Digits may be separated by `_`.
    pub underscores: bool,
    /// The prefixes `0o` and `0b` are accepted in addition to `0x`.
    pub octal_and_binary: bool,
    /// A number ends before `..`, so that `1..3` is a range.
    pub ranges: bool,
    /// `e` begins an exponent after digits of any base, not only after decimal ones.
    pub exponent_after_any: bool,
    /// `p` begins an exponent after hexadecimal digits.
    pub hex_exponent: bool,
    /// A number may end in `i`.
    pub imaginary: bool,
}

/// An integer without a sign, in a base from 2 to 36. Base 0 stands for the syntax of a literal:
/// the prefix `0x`, `0o`, `0b` or `0` selects the base, and `_` may separate digits.
///
/// # Errors
/// [`Problem::TooLarge`] if the leading digits exceed 64 bits, or else [`Problem::BadNumber`].
pub(crate) fn integer(text: &str, base: u32) -> Result<u64, Problem> {
    const PREFIXES: [(&str, u32); 4] = [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8)];
    let after = |&(prefix, radix): &(&str, u32)| {
        let (start, digits) = text.split_at_checked(prefix.len())?;
        (start.eq_ignore_ascii_case(prefix) && !digits.is_empty()).then_some((digits, radix))
    };
    let (digits, radix) = match base {
        0 if text.contains('_') => {
            let value = integer(&text.replace('_', ""), 0)?;
            return underscores_separate(text)
                .then_some(value)
                .ok_or(Problem::BadNumber);
        }
        0 => PREFIXES.iter().find_map(after).unwrap_or((text, 10)),
        2..=36 => (text, base),
        _ => return Err(Problem::BadNumber),
    };
    match u64::from_str_radix(digits, radix) {
        _ if digits.starts_with('+') => Err(Problem::BadNumber),
        Ok(value) => Ok(value),
        Err(error) if *error.kind() == IntErrorKind::PosOverflow => Err(Problem::TooLarge),
        Err(_) => Err(Problem::BadNumber),
    }
}

/// An integer with an optional sign, as Go's `ParseInt` reads it with 64 bits.
///
/// # Errors
/// As [`integer`]. The range is -2^63 to 2^63-1.
pub(crate) fn signed_integer(text: &str, base: u32) -> Result<i64, Problem> {
    let (negative, digits) = match text.as_bytes().first() {
        Some(b'-') => (true, text.get(1..).unwrap_or("")),
        Some(b'+') => (false, text.get(1..).unwrap_or("")),
        _ => (false, text),
    };
    let magnitude = i128::from(integer(digits, base)?);
    i64::try_from(if negative { -magnitude } else { magnitude }).map_err(|_| Problem::TooLarge)
}

/// Whether each `_` is between two digits, or between the prefix of a base and a digit.
pub(super) fn underscores_separate(text: &str) -> bool {
    let bytes = text.strip_prefix(['+', '-']).unwrap_or(text).as_bytes();
    let is_hex = matches!(bytes, [b'0', b'x' | b'X', ..]);
    let is_digit = |byte: &u8| char::from(*byte).is_digit(if is_hex { 16 } else { 10 });
    (0..bytes.len()).all(|at| match bytes.split_at(at) {
        ([b'0', base], [b'_', after, ..]) if b"xXoObB".contains(base) => is_digit(after),
        ([.., before], [b'_', after, ..]) => is_digit(before) && is_digit(after),
        (_, rest) => rest.first() != Some(&b'_'),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const CHARACTERS: Escapes = Escapes {
        literal: "\"'`?",
        numbers_are_characters: true,
        upper_x: false,
        unicode: true,
        braces: true,
        surrogates: true,
    };
    const NUMBERS: Numbers = Numbers {
        sign: false,
        underscores: true,
        octal_and_binary: true,
        ranges: true,
        exponent_after_any: false,
        hex_exponent: true,
        imaginary: false,
    };

    #[test]
    fn a_quoted_string_ends_at_its_own_quote() {
        let mut cursor = Cursor::new(r#""a\"'b" c"#);
        assert_eq!(quoted(&mut cursor), Ok(r#"a\"'b"#));
        assert_eq!(cursor.rest(), " c");
        for open in ["\"a", "'a\n'", "\"a\\", "\"a\\\n\"", "\""] {
            assert_eq!(
                quoted(&mut Cursor::new(open)).map_err(|fault| fault.problem),
                Err(Problem::Unterminated),
                "{open}"
            );
        }
    }

    #[test]
    fn a_number_after_a_backslash_is_a_character_or_a_byte() {
        assert_eq!(unescape(r"\xff\377", &CHARACTERS).unwrap(), "ÿÿ".as_bytes());
        assert_eq!(unescape(r"\xff\377", &Escapes::GO).unwrap(), [255, 255]);
        assert_eq!(
            unescape(r"\u{1F600}A\u00e9\?\n", &CHARACTERS).unwrap(),
            "😀Aé?\n".as_bytes()
        );
    }

    #[test]
    fn an_unknown_escape_is_refused_at_its_backslash() {
        for body in [
            r"ab\q",
            r"ab\u{}",
            r"ab\u{1234567}",
            r"ab\x4",
            r"ab\08",
            r"ab\400",
            r"ab\U00110000",
            r"ab\",
            r"ab\X41",
        ] {
            let fault = unescape(body, &CHARACTERS).unwrap_err();
            assert_eq!(
                fault,
                LiteralFault {
                    problem: Problem::BadEscape,
                    at: 2
                },
                "{body}"
            );
        }
        assert!(
            unescape(r"\ud800", &CHARACTERS).is_ok() && unescape(r"\ud800", &Escapes::GO).is_err()
        );
    }

    #[test]
    fn a_number_ends_where_the_rules_of_the_language_say() {
        for (text, wanted) in [
            ("1..3", "1"),
            ("1.5e-3x", "1.5e-3"),
            ("0x1e+2", "0x1e"),
            ("0x1p-2", "0x1p-2"),
            ("1_000", "1_000"),
            ("0b102", "0b10"),
            ("1.e3", "1.e3"),
        ] {
            assert_eq!(
                crate::text::scan::number(&mut Cursor::new(text), &NUMBERS),
                wanted,
                "{text}"
            );
        }
    }

    #[test]
    fn integers_go_by_their_prefix_and_know_their_range() {
        assert_eq!(integer("0x_1F", 0), Ok(31));
        assert_eq!(integer("0b1_0", 0), Ok(2));
        assert_eq!(integer("017", 0), Ok(15));
        assert_eq!(integer("0", 0), Ok(0));
        assert_eq!(integer("18446744073709551615", 10), Ok(u64::MAX));
        assert_eq!(integer("18446744073709551616", 10), Err(Problem::TooLarge));
        assert_eq!(signed_integer("-9223372036854775808", 10), Ok(i64::MIN));
        for bad in ["", "_1", "1_", "1__2", "0x", "08", "1e3", "+1"] {
            assert_eq!(integer(bad, 0), Err(Problem::BadNumber), "{bad}");
        }
        assert_eq!(integer("1_0", 10), Err(Problem::BadNumber));
    }
}
