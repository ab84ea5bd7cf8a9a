//! How systemd reads the value of `Environment`: words of the form `NAME=value`.

use alloc::string::String;
use alloc::vec;

use super::super::read::is_name;
use super::Bare;
use crate::text::words;
use crate::value::Text;

pub(super) fn read(value: &str, secrets: &[Text]) -> Bare {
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
    // The blank of a secret such as `a b=c` starts no second variable.
    let first_value = value.split_once('=').map_or("", |(_, rest)| rest);
    let is_split = |secret: &Text| {
        let before = first_value.split_once(&**secret).map(|(before, _)| before);
        secret.contains(' ') && before.is_some_and(|before| !before.contains([' ', '"', '\'']))
    };
    let splits_secret = secrets.iter().any(is_split);
    if loses_quotes || splits_secret || !words::split(value).is_ok_and(|all| are_assignments(&all))
    {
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

/// Doubles each `%` of one of the `secrets`, and each lone `%` before a digit, as in the `%40` of a
/// URL. Neither can be meant as a specifier.
pub(super) fn with_literal_percents(value: &str, secrets: &[Text]) -> String {
    let mut is_secret = vec![false; value.len()];
    // The manifest may have doubled the signs itself. If they are at an end, the secret is still
    // found.
    let is_plain = |secret: &&Text| !value.contains(&secret.replace('%', "%%"));
    for (at, secret) in secrets
        .iter()
        .filter(is_plain)
        .flat_map(|secret| value.match_indices(&**secret))
    {
        is_secret[at..at + secret.len()].fill(true);
    }
    let (mut text, mut letters) = (String::new(), value.char_indices().peekable());
    while let Some((at, letter)) = letters.next() {
        text.push(letter);
        let is_pair = |&(next, other): &(usize, char)| other == '%' && !is_secret[next];
        if letter == '%'
            && (is_secret[at]
                || letters.next_if(is_pair).is_some()
                || letters
                    .peek()
                    .is_some_and(|(_, next)| next.is_ascii_digit()))
        {
            text.push('%');
        }
    }
    text
}

fn is_assignment(word: &str) -> bool {
    word.split_once('=')
        .is_some_and(|(name, _)| is_name(name.as_bytes()))
}
