//! Tells the values of TOML from text that needs quotes.
//!
//! This is not a parser: in an array or inline table, only the single words are checked.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::super::dialect::is_one_of;
use super::super::read::is_name;
use super::{Spelled, imitate, is_remark, quote_of};

/// Formats a value as typed or with the quotes of `example` if that is valid, and else as a string.
/// A value that `is_text` never turns a string into a number or boolean.
pub(super) fn spell<'v>(value: &'v str, is_text: bool, example: &[u8]) -> Spelled<'v> {
    let is_unchanged = value.as_bytes() == example;
    let is_variable = is_reference(value) && (is_unchanged || !value.contains(char::is_lowercase));
    let old = String::from_utf8_lossy(example);
    // A `$NAME` could also be a password, so only the file shows that its program replaces it.
    if (is_variable && old.starts_with('$')) || (lists_variable(value) && lists_variable(&old)) {
        return imitate(value, None, false);
    }
    let (accepts_bare, string) = (is_value(value), quoted(value));
    let is_settled = !accepts_bare && string.as_bytes() == example;
    let mut imitated = imitate(value, quote_of(example), false);
    if let Some(quote) = quote_of(example)
        && is_text
        && (is_number(value) || is_one_of(value, "true false"))
    {
        imitated.text = format!("{quote}{value}{quote}").into();
    }
    if !is_settled && is_value(&imitated.text) {
        return Spelled {
            accepts_bare,
            doubt: imitated.doubt.filter(|_| !imitated.text.starts_with('\'')),
            ..imitated
        };
    }
    let may_mean_other_type = match example {
        [b'"' | b'\'' | b'$', ..] => false,
        [] => is_variable || is_one_of(value, "True False TRUE FALSE"),
        _ => is_unchanged || old == "[" || is_value(&old),
    };
    Spelled {
        text: string.into(),
        accepts_bare,
        doubt: may_mean_other_type.then_some(AS_STRING),
    }
}

/// Whether a text has the form `$NAME`.
fn is_reference(text: &str) -> bool {
    text.strip_prefix('$')
        .is_some_and(|name| is_name(name.as_bytes()))
}

/// Whether a text is an array or inline table with an item `$NAME`.
fn lists_variable(text: &str) -> bool {
    let mut items = text.split(['[', ']', '}', ',', '=']).map(str::trim);
    text.starts_with(['[', '{']) && items.any(is_reference) && !is_value(text)
}

/// Whether the only item of a list can take the place of `example`. Otherwise an array was meant.
pub(in super::super) fn is_single_value(item: &str, example: &[u8]) -> bool {
    is_value(&imitate(item, quote_of(example), false).text)
        && (item.starts_with('[') || !example.starts_with(b"["))
}

/// Whether a text is the name of a key or table.
pub(in super::super) fn is_key(text: &str) -> bool {
    after_key(text) == Some("")
}

pub(super) fn quoted(value: &str) -> String {
    if value.contains(['"', '\\']) && !value.contains('\'') {
        return format!("'{value}'");
    }
    format!("\"{}\"", value.replace('\\', "\\\\").replace('"', "\\\""))
}

fn is_value(text: &str) -> bool {
    // `1234#pass` is more likely a password than a number with a comment.
    let is_closed = text.starts_with(['[', '{', '"', '\'']);
    after_value(text).is_some_and(|rest| {
        rest.is_empty() || is_remark(rest, "#") || (is_closed && rest.starts_with('#'))
    })
}

/// Updates the stack of open brackets for one line.
pub(in super::super) fn track_brackets(mut rest: &str, open: &mut Vec<char>) {
    while let Some(first) = rest.chars().next() {
        match first {
            '#' => return,
            '[' | '{' => open.push(first),
            ']' | '}' => _ = open.pop(),
            _ => {}
        }
        rest = match first {
            '"' | '\'' => after_string(rest).unwrap_or_default(),
            _ => &rest[first.len_utf8()..],
        };
    }
}

/// The text after the value at its start.
fn after_value(mut rest: &str) -> Option<&str> {
    let mut depth = 0_usize;
    loop {
        let after_equals = after_key(rest).and_then(|after| after.strip_prefix('='));
        rest = match (rest.bytes().next()?, after_equals) {
            (_, Some(value)) if depth > 0 => value,
            (b',', _) if depth > 0 => &rest[1..],
            (b'[' | b'{', _) => {
                depth += 1;
                &rest[1..]
            }
            (first, _) => {
                let after = if matches!(first, b']' | b'}') {
                    depth = depth.checked_sub(1)?;
                    &rest[1..]
                } else {
                    after_string(rest).or_else(|| after_word(rest))?
                };
                if depth == 0 {
                    return Some(after);
                }
                Some(after.trim_start()).filter(|next| next.starts_with([',', ']', '}']))?
            }
        }
        .trim_start();
    }
}

fn after_key(text: &str) -> Option<&str> {
    Some(split_key(text)?.1)
}

/// The parts of the dotted key at the start of a text, without their quotes, and the rest.
pub(in super::super) fn split_key(mut rest: &str) -> Option<(Vec<&str>, &str)> {
    let is_bare = |letter: char| letter.is_ascii_alphanumeric() || "_-".contains(letter);
    let mut parts = Vec::new();
    loop {
        let bare = || Some(rest.strip_prefix(is_bare)?.trim_start_matches(is_bare));
        let after = after_string(rest).or_else(bare)?;
        parts.push(rest[..rest.len() - after.len()].trim_matches(['"', '\'']));
        match after.trim_start().strip_prefix('.') {
            Some(next) => rest = next.trim_start(),
            None => return Some((parts, after.trim_start())),
        }
    }
}

fn after_string(text: &str) -> Option<&str> {
    let mut quotes = ["\"\"\"", "'''", "\"", "'"].into_iter();
    let quote = quotes.find(|quote| text.starts_with(quote))?;
    let mut letters = text[quote.len()..].chars();
    loop {
        // The content between triple quotes may end with a quote.
        if let Some(rest) = letters.as_str().strip_prefix(quote)
            && (quote.len() == 1 || !rest.starts_with(&quote[..1]))
        {
            return Some(rest);
        }
        if letters.next()? == '\\' && quote.starts_with('"') {
            let digits = match letters.next()? {
                'b' | 't' | 'n' | 'f' | 'r' | 'e' | '"' | '\\' => 0,
                'x' => 2,
                'u' => 4,
                'U' => 8,
                _ => return None,
            };
            for _ in 0..digits {
                letters.next().filter(char::is_ascii_hexdigit)?;
            }
        }
    }
}

/// Skips a boolean, a number, a time, or a `${NAME}`, which some programs replace before parsing.
fn after_word(text: &str) -> Option<&str> {
    if text.starts_with("${") {
        return Some(text.split_once('}')?.1);
    }
    let word = text.split([',', ']', '}', '#']).next()?.trim_end();
    (is_one_of(word, "true false") || is_number(word) || is_time(word)).then(|| &text[word.len()..])
}

fn is_number(word: &str) -> bool {
    let has_digits = |text: &str, radix| {
        let mut groups = text.split('_');
        groups.all(|group| !group.is_empty() && group.chars().all(|digit| digit.is_digit(radix)))
    };
    for (prefix, radix) in [("0x", 16), ("0o", 8), ("0b", 2)] {
        if let Some(digits) = word.strip_prefix(prefix) {
            return has_digits(digits, radix);
        }
    }
    let word = word.strip_prefix(['+', '-']).unwrap_or(word);
    let (mantissa, exponent) = word.split_once(['e', 'E']).unwrap_or((word, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, "0"));
    let exponent = exponent.strip_prefix(['+', '-']).unwrap_or(exponent);
    let is_decimal = [whole, fraction, exponent]
        .iter()
        .all(|part| has_digits(part, 10));
    is_one_of(word, "inf nan") || (is_decimal && (whole == "0" || !whole.starts_with('0')))
}

/// Whether a word is a date, a time of day, or both with an optional offset.
fn is_time(word: &str) -> bool {
    let Some(rest) = after_fields(word, '-', &["9999", "12", "31"]) else {
        return after_clock(word) == Some("");
    };
    let is_offset = |zone: &str| {
        let offset = zone.strip_prefix(['+', '-']).unwrap_or_default();
        matches!(zone, "" | "Z" | "z") || after_fields(offset, ':', &["23", "59"]) == Some("")
    };
    let zone = rest.strip_prefix(['T', 't', ' ']).and_then(after_clock);
    rest.is_empty() || zone.is_some_and(is_offset)
}

fn after_clock(text: &str) -> Option<&str> {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let rest = after_fields(text, ':', &["23", "59", "60"])?;
    let fraction = rest
        .strip_prefix('.')
        .and_then(|digits| digits.strip_prefix(is_digit));
    Some(fraction.map_or(rest, |digits| digits.trim_start_matches(is_digit)))
}

/// Skips numbers that have the width of their `limits`, and do not exceed them.
fn after_fields<'t>(mut text: &'t str, separator: char, limits: &[&str]) -> Option<&'t str> {
    for (index, limit) in limits.iter().enumerate() {
        if index > 0 {
            text = text.strip_prefix(separator)?;
        }
        let (field, rest) = text.split_at_checked(limit.len())?;
        let is_valid = field <= *limit && field.bytes().all(|byte| byte.is_ascii_digit());
        text = is_valid.then_some(rest)?;
    }
    Some(text)
}

const AS_STRING: &str = "is written as a string, since it is not a TOML value: write other types \
     as TOML does, such as true, 0o644 or '[\"a\"]'";
