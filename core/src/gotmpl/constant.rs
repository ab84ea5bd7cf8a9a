//! The values of literals, by Go's rules for untyped constants.

use alloc::format;
use alloc::vec::Vec;

use super::ast::OperandKind;
use crate::error::GotmplFault;
use crate::text::cursor::Cursor;
use crate::text::literal::{self, Escapes, Numbers, Problem};
use crate::text::{brief, float, scan};

type Constant = Result<OperandKind, GotmplFault>;

pub(super) fn bad(text: &str) -> GotmplFault {
    GotmplFault::BadLiteral(format!("{} is not a number", brief(text)))
}

/// Parses a number. Its spelling decides its type:
///
/// | spelling | type |
/// |---|---|
/// | ends in `i` | complex |
/// | has a point or an exponent | float |
/// | hexadecimal, with a sign and the digit `e` | float, as in Go |
/// | any other | integer |
pub(super) fn number(text: &str) -> Constant {
    let has = |letter| text.bytes().any(|byte| byte.to_ascii_lowercase() == letter);
    let real = |part| float::parse(part).map_err(|_| bad(text));
    if let Some(parts) = text.strip_suffix('i') {
        let mut cursor = Cursor::new(parts);
        let first = real(scan::number(&mut cursor, &Numbers::GO))?;
        return Ok(match cursor.rest() {
            "" => OperandKind::Complex(0.0, first),
            second => OperandKind::Complex(first, real(second)?),
        });
    }
    if has(b'.') || has(if has(b'x') { b'p' } else { b'e' }) {
        return real(text).map(OperandKind::Float);
    }
    match literal::signed_integer(text, 0) {
        Ok(int) if text.starts_with(['+', '-']) && has(b'e') => Ok(OperandKind::Float(int as f64)),
        Ok(int) => Ok(OperandKind::Int(int)),
        Err(Problem::TooLarge) if literal::integer(text, 0).is_ok() => Ok(OperandKind::Huge),
        Err(Problem::TooLarge) => {
            let why = format!("{text} does not fit in 64 bits");
            Err(GotmplFault::BadLiteral(why))
        }
        Err(_) => Err(bad(text)),
    }
}

/// Parses a character literal, whose value is an integer.
pub(super) fn character(text: &str) -> Constant {
    let body = text.get(1..text.len().saturating_sub(1)).unwrap_or("");
    let fault = || GotmplFault::BadLiteral(format!("{text} is not one character"));
    let bytes = literal::unescape(body, &Escapes::GO_CHARACTER).map_err(|_| fault())?;
    let numbered = body.starts_with("\\x")
        || (body.starts_with('\\') && body[1..].starts_with(|next: char| next.is_digit(8)));
    if let ([byte], true) = (&*bytes, numbered) {
        return Ok(OperandKind::Int(i64::from(*byte)));
    }
    let text = core::str::from_utf8(&bytes).map_err(|_| fault())?;
    let mut characters = text.chars();
    match (characters.next(), characters.next()) {
        (Some(only), None) => Ok(OperandKind::Int(i64::from(u32::from(only)))),
        _ => Err(fault()),
    }
}

/// The bytes of a string in double quotes. They need not be UTF-8, since `\xff` is a byte.
pub(super) fn text(body: &str) -> Result<Vec<u8>, GotmplFault> {
    literal::unescape(body, &Escapes::GO).map_err(|_| {
        GotmplFault::BadLiteral(
            "unknown escape in quoted text; write \\\\ for a backslash, or use backquotes".into(),
        )
    })
}
