//! How PHP reads a value in php.ini or a PHP-FPM pool file.

use super::super::dialect::is_one_of;
use super::super::read::{closing, is_name};
use super::{Bare, is_remark};

pub(super) fn read(key: &str, value: &str) -> Bare {
    if is_keyword(value) {
        // For `cookie_samesite`, `None` is a string and needs quotes, or PHP reads it as empty.
        let is_text = key.contains("cookie_samesite") && value.eq_ignore_ascii_case("none");
        return if is_text { Bare::Misread } else { Bare::Typed };
    }
    if is_expression(value) || has_own_quotes(value) {
        return Bare::Typed;
    }
    match value.find(';').map(|at| value[..at].trim_end()) {
        Some(start) if is_remark(&value[start.len()..], "; ") => Bare::Unclear,
        _ if value.contains(['=', ';', '&', '|', '^', '~', '!', '(', ')', '"', '\'']) => {
            Bare::Misread
        }
        // A `$` consumes the next character, even the end of the line.
        _ if value.trim_end_matches("$$").ends_with('$') => Bare::Misread,
        _ if value.split_whitespace().any(is_keyword) => Bare::Misread,
        _ if !value.contains("${") => Bare::Plain,
        _ if value.split("${").skip(1).all(|it| it.contains('}')) => Bare::Expanded,
        _ => Bare::Misread,
    }
}

fn is_keyword(word: &str) -> bool {
    let keywords = "on off yes no true false none null";
    is_one_of(&word.to_ascii_lowercase(), keywords)
}

/// Whether a word looks like `E_ALL`.
fn is_constant(word: &str) -> bool {
    is_name(word.as_bytes()) && word.contains('_') && !word.contains(char::is_lowercase)
}

/// Whether a value is computed from constants, as `E_ALL & ~(E_NOTICE | 8192)` is.
fn is_expression(value: &str) -> bool {
    let (mut depth, mut has_constant) = (0, false);
    for term in value.split(['&', '|', '^']) {
        let rest = term.trim_start_matches(['~', '!', '(', ' ']);
        let word = rest.trim_end_matches([')', ' ']);
        depth += term[..term.len() - rest.len()].matches('(').count();
        let Some(left) = depth.checked_sub(rest[word.len()..].matches(')').count()) else {
            return false;
        };
        if !is_constant(word) && word.parse::<i32>().is_err() {
            return false;
        }
        (depth, has_constant) = (left, has_constant || is_constant(word));
    }
    depth == 0 && (has_constant || value.contains(['&', '|', '^', '~']))
}

/// Whether a value starts with a quoted text, or with a constant or a variable followed by a quoted
/// text.
fn has_own_quotes(value: &str) -> bool {
    let Some(at) = value.find(['"', '\'']) else {
        return false;
    };
    let (start, rest) = (value[..at].trim_end(), &value.as_bytes()[at..]);
    (start.is_empty() || is_constant(start) || (start.starts_with("${") && start.ends_with('}')))
        && closing(&rest[1..], rest[0]).is_some()
}
