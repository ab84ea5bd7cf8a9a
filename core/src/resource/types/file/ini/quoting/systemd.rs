//! How systemd reads the value of `Environment`: words of the form `NAME=value`.

use alloc::string::String;

use super::super::read::is_name;
use super::Bare;
use crate::text::words;

pub(super) fn read(value: &str) -> Bare {
    if !is_assignment(value) {
        return Bare::Typed;
    }
    let are_assignments = |all: &[String]| all.iter().all(|word| is_assignment(word));
    // Detect quotes that belong to the value, as in `A={"b":1}` and `A=--b="c"`, because systemd
    // would strip them.
    let is_of_text = |(at, _): (usize, &str)| {
        let word = value[..at].rsplit(' ').next().unwrap_or_default();
        !word.is_empty() && !matches!(word.split_once('='), Some((_, "")))
    };
    let loses_quotes = value
        .match_indices(['"', '\''])
        .next()
        .is_some_and(is_of_text);
    if loses_quotes || !words::split(value).is_ok_and(|all| are_assignments(&all)) {
        return Bare::Misread;
    }
    if !value.contains('\\') || value.contains(['"', '\'']) {
        return Bare::Typed;
    }
    let is_escape = |rest: &str| rest.starts_with(|it| "abfnrtvsxuU01234567".contains(it));
    let mut escapes = value.split("\\\\").flat_map(|it| it.split('\\').skip(1));
    if escapes.all(is_escape) {
        Bare::Unclear
    } else {
        Bare::Misread
    }
}

/// Whether `value` assigns several variables: true for `A=1 B=2`, false for `"A=-Db=1 -Dc=2"`.
pub(in super::super) fn has_several_variables(value: &[u8]) -> bool {
    let all = words::split(&String::from_utf8_lossy(value)).unwrap_or_default();
    all.iter().skip(1).any(|word| is_assignment(word))
}

/// Whether a value contains `%` followed by a digit, such as `%40` in a URL, which is not a valid
/// specifier.
pub(super) fn has_bad_specifier(value: &str) -> bool {
    let mut specifiers = value.split("%%").flat_map(|it| it.split('%').skip(1));
    specifiers.any(|rest| rest.starts_with(|it: char| it.is_ascii_digit()))
}

fn is_assignment(word: &str) -> bool {
    word.split_once('=')
        .is_some_and(|(name, _)| is_name(name.as_bytes()))
}
