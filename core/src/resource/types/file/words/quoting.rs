//! Unquotes and quotes one word of a POSIX shell.

use alloc::vec::Vec;

use super::line::{Piece, text};

/// A parsed shell word.
pub(super) struct ShellWord<'a> {
    pub(super) pieces: Vec<Piece<'a>>,
    /// The offset just past the word.
    pub(super) end: usize,
    /// Whether the word's pieces would mean the same between double quotes.
    pub(super) is_clear: bool,
}

/// Reads the word at offset `at`; `None` if a quote or an expansion is not closed.
pub(super) fn read(file: &[u8], mut at: usize) -> Option<ShellWord<'_>> {
    let (mut pieces, mut is_clear, mut is_quoted) = (Vec::new(), true, false);
    loop {
        let rest = &file[at..];
        at += match rest {
            [] if is_quoted => return None,
            [] => break,
            [b'\r', b'\n', ..] if !is_quoted => break,
            [byte, ..] if !is_quoted && b" \t\n;&|<>()".contains(byte) => break,
            [b'"', ..] => {
                is_quoted = !is_quoted;
                1
            }
            [b'\'', inner @ ..] if !is_quoted => {
                let length = inner.iter().position(|byte| *byte == b'\'')?;
                pieces.extend(inner[..length].iter().copied().map(Piece::Byte));
                length + 2
            }
            [b'\\', b'\n', ..] => {
                pieces.push(Piece::Continuation);
                2
            }
            [b'\\', byte, ..] if !is_quoted || SPECIAL.contains(byte) => {
                pieces.push(Piece::Byte(*byte));
                2
            }
            [byte, ..] => {
                let code = &rest[..length_of_expansion(rest)?];
                let has_quotes = code.iter().any(|byte| b"'\\".contains(byte));
                let needs_no_quotes = matches!(rest, [b'~', ..] | [b'$', b'\'' | b'"', ..])
                    || (has_quotes && !code.starts_with(b"$("));
                is_clear &= is_quoted || !needs_no_quotes;
                pieces.push(match code {
                    [] => Piece::Byte(*byte),
                    code => Piece::Expansion(code),
                });
                code.len().max(1)
            }
        };
    }
    Some(ShellWord {
        pieces,
        end: at,
        is_clear,
    })
}

/// The length of the expansion at the start of a text: 0 if there is none, and `None` if it is not
/// closed.
fn length_of_expansion(text: &[u8]) -> Option<usize> {
    let (mut closers, mut at) = match text {
        [b'`', ..] => (Vec::from(*b"`"), 1),
        [b'$', b'(', ..] => (Vec::from(*b")"), 2),
        [b'$', b'{', ..] => (Vec::from(*b"}"), 2),
        [b'$', byte, ..] if b"0123456789@*#?!$-".contains(byte) => return Some(2),
        [b'$', rest @ ..] if !name(rest).is_empty() => return Some(1 + name(rest).len()),
        _ => return Some(0),
    };
    while let Some(&closer) = closers.last() {
        let byte = *text.get(at)?;
        at += 1;
        match (closer, byte, text.get(at)) {
            _ if byte == closer => drop(closers.pop()),
            (b'\'', ..) => {}
            (_, b'\\', _) => at += 1,
            (b'`', ..) => {}
            (_, b'$', Some(open @ (b'(' | b'{'))) => {
                closers.push(if *open == b'(' { b')' } else { b'}' });
                at += 1;
            }
            (_, b'`' | b'"', _) | (b')', b'\'', _) => closers.push(byte),
            (b')', b'(', _) => closers.push(b')'),
            _ => {}
        }
    }
    Some(at)
}

/// The name of a variable at the start of a text; empty if there is none.
pub(super) fn name(text: &[u8]) -> &[u8] {
    &text[..text.iter().take_while(|byte| is_of_name(**byte)).count()]
}

pub(super) fn is_of_name(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}

/// Formats pieces as one shell word, in the quote style of `old` if possible and otherwise in
/// double quotes.
pub(super) fn write(pieces: &[Piece<'_>], old: &[u8]) -> Vec<u8> {
    let plain = text(pieces);
    let is_plain = |byte: &u8| is_of_name(*byte) || b"-./:@%+,=".contains(byte);
    match old.first() {
        Some(b'\'') if !plain.contains(&b'\'') && !plain.contains(&0) => {
            return [b"'", &plain[..], b"'"].concat();
        }
        Some(b'\'' | b'"') | None => {}
        Some(_) if plain.iter().all(is_plain) => return plain,
        Some(_) => {}
    }
    let mut word = Vec::from(*b"\"");
    let mut is_after_name = false;
    for piece in pieces {
        match *piece {
            Piece::Byte(byte) if SPECIAL.contains(&byte) => word.extend([b'\\', byte]),
            // Keep a letter apart from the variable before it: `"$A"b` is not `"$Ab"`.
            Piece::Byte(byte) if is_after_name && is_of_name(byte) => {
                word.extend([b'"', b'"', byte]);
            }
            Piece::Byte(byte) => word.push(byte),
            Piece::Quote => word.push(b'\''),
            Piece::Expansion(code) => word.extend_from_slice(code),
            Piece::Continuation => {
                word.extend_from_slice(b"\\\n");
                continue;
            }
        }
        is_after_name = matches!(piece, Piece::Expansion([.., last]) if is_of_name(*last));
    }
    word.push(b'"');
    word
}

/// The characters that must be escaped inside double quotes.
const SPECIAL: &[u8] = b"\\\"$`";
