//! Finds the known name that is closest to a misspelt one.

use alloc::vec::Vec;

/// The maximum length of a name to compare. Typos rarely matter in longer names, and the time grows
/// with the product of both lengths.
const LONGEST: usize = 64;

/// The known name that is closest to `name`, for a suggestion in an error message.
///
/// At most about a third of the letters, and always one, may be changed, added, left out or swapped
/// with a neighbour. Upper and lower case count as equal. The first of several equally close names
/// wins.
#[must_use]
pub fn nearest<'a>(name: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let mut known = known.into_iter();
    nearest_of(name, &mut || known.next())
}

/// The body of [`nearest`], which is compiled only once.
fn nearest_of<'a>(name: &str, next: &mut dyn FnMut() -> Option<&'a str>) -> Option<&'a str> {
    let wanted: Vec<char> = folded(name)?;
    let mut best: Option<(usize, &str)> = None;
    while let Some(candidate) = next() {
        if candidate == name {
            continue;
        }
        let Some(letters) = folded(candidate) else {
            continue;
        };
        let allowed = (wanted.len().max(letters.len()).saturating_add(1) / 3).max(1);
        let allowed = best.map_or(allowed, |(distance, _)| {
            allowed.min(distance.saturating_sub(1))
        });
        if wanted.len().abs_diff(letters.len()) > allowed {
            continue;
        }
        let distance = distance(&wanted, &letters);
        if distance <= allowed
            && distance < wanted.len()
            && best.is_none_or(|(least, _)| distance < least)
        {
            best = Some((distance, candidate));
        }
    }
    best.map(|(_, candidate)| candidate)
}

/// `, did you mean NAME?` for the end of an error message, or nothing.
#[must_use]
pub fn hint<'a>(name: &str, known: impl IntoIterator<Item = &'a str>) -> alloc::string::String {
    did_you_mean(nearest(name, known))
}

fn did_you_mean(nearest: Option<&str>) -> alloc::string::String {
    nearest.map_or_else(Default::default, |known| {
        alloc::format!(", did you mean {known}?")
    })
}

/// Whether two names differ only in case and by at most one edit or swap. Very short names, and
/// names that differ in a digit, such as `eth0` and `eth1`, are taken as different.
pub(crate) fn is_one_edit(name: &str, other: &str) -> bool {
    edit_between(name, other).is_some()
}

/// Whether two names differ only in case, by a swap or by a doubled letter. Any other edit often
/// gives another word, as in `lan` and `wan`, or `user` and `users`.
pub(crate) fn has_same_letters(name: &str, other: &str) -> bool {
    edit_between(name, other).is_some_and(|edit| edit < Edit::Lost)
}

/// As [`is_one_edit`], but a replaced letter makes another word, as in `wan_ip` and `wan_if`.
pub(crate) fn is_typo(name: &str, other: &str) -> bool {
    edit_between(name, other).is_some_and(|edit| edit < Edit::Replaced)
}

/// As [`is_typo`], for a key that may have another use: a [variant](is_variant) is another word too.
pub(crate) fn is_misspelt_key(name: &str, other: &str) -> bool {
    has_same_letters(name, other) || (is_typo(name, other) && !is_variant(name, other))
}

/// Whether two similar names differ in the first letter or the final `s` of a word, as `wan` and
/// `lan` do, or `http_port` and `https_port`.
pub(crate) fn is_variant(name: &str, other: &str) -> bool {
    let varies = |word: &str, of: &str| {
        let is_rest = |rest| rest == of || Some(rest) == of.get(1..);
        word.strip_suffix(['s', 'S']) == Some(of) || word.get(1..).is_some_and(is_rest)
    };
    let mut words = name.split(['_', '-']).zip(other.split(['_', '-']));
    let differing = words.find(|(one, two)| !one.eq_ignore_ascii_case(two));
    differing.is_some_and(|(one, two)| varies(one, two) || varies(two, one))
}

/// How two similar names differ. A later kind is more likely to give another word.
#[derive(PartialEq, PartialOrd)]
enum Edit {
    Case,
    Swap,
    Doubled,
    /// One of the names lacks a letter.
    Lost,
    /// One name has `-`, and the other `_`.
    Separator,
    Replaced,
}

fn edit_between(name: &str, other: &str) -> Option<Edit> {
    if name.len().abs_diff(other.len()) > 1 {
        return None;
    }
    let (mut a, mut b, mut before) = (name.as_bytes(), other.as_bytes(), 0);
    while let ([x, rest @ ..], [y, others @ ..]) = (a, b)
        && x.eq_ignore_ascii_case(y)
    {
        (a, b, before) = (rest, others, *x);
    }
    while let ([rest @ .., x], [others @ .., y]) = (a, b)
        && x.eq_ignore_ascii_case(y)
    {
        (a, b) = (rest, others);
    }
    match (a, b) {
        ([], []) => (name != other).then_some(Edit::Case),
        _ if a.iter().chain(b).all(u8::is_ascii_digit) => None,
        ([w, x], [y, z]) => {
            (w.eq_ignore_ascii_case(z) && x.eq_ignore_ascii_case(y)).then_some(Edit::Swap)
        }
        _ if a.len().max(b.len()) > 1 || name.len().max(other.len()) <= 2 => None,
        ([x], []) | ([], [x]) if x.eq_ignore_ascii_case(&before) => Some(Edit::Doubled),
        ([b'-'], [b'_']) | ([b'_'], [b'-']) => Some(Edit::Separator),
        ([_], [_]) => Some(Edit::Replaced),
        _ => Some(Edit::Lost),
    }
}

fn folded(name: &str) -> Option<Vec<char>> {
    let letters: Vec<char> = name
        .chars()
        .take(LONGEST + 1)
        .map(|letter| letter.to_ascii_lowercase())
        .collect();
    (letters.len() <= LONGEST).then_some(letters)
}

/// The number of letters changed, added, left out or swapped with a neighbour (optimal string
/// alignment distance).
fn distance(a: &[char], b: &[char]) -> usize {
    let mut older: Vec<usize> = Vec::new();
    let mut old: Vec<usize> = (0..=b.len()).collect();
    for (i, from) in a.iter().enumerate() {
        let mut row = Vec::with_capacity(b.len() + 1);
        row.push(i + 1);
        for (j, to) in b.iter().enumerate() {
            let changed = old[j] + usize::from(from != to);
            let mut least = changed.min(old[j + 1] + 1).min(row[j] + 1);
            if i > 0 && j > 0 && a[i - 1] == *to && *from == b[j - 1] {
                least = least.min(older[j - 1] + 1);
            }
            row.push(least);
        }
        older = core::mem::replace(&mut old, row);
    }
    old.last().copied().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMES: [&str; 5] = ["content", "ensure", "mode", "owner", "Facts"];

    #[test]
    fn a_swapped_a_missing_and_a_wrong_letter_are_close() {
        assert_eq!(nearest("Facst", NAMES), Some("Facts"));
        assert_eq!(nearest("ownr", NAMES), Some("owner"));
        assert_eq!(nearest("mods", NAMES), Some("mode"));
        assert_eq!(nearest("contents", NAMES), Some("content"));
    }

    #[test]
    fn a_replaced_letter_makes_another_word() {
        for (name, other) in [
            ("ssl_key", "ssh_key"),
            ("db_rw", "db_ro"),
            ("user", "users"),
        ] {
            assert!(!is_misspelt_key(name, other), "{name}");
        }
        for name in ["shs_key", "ssh_ky", "sssh_key", "SSH_key", "ssh-key"] {
            assert!(is_misspelt_key(name, "ssh_key"), "{name}");
        }
    }

    #[test]
    fn a_difference_in_case_is_the_closest() {
        assert_eq!(nearest("facts", ["fact", "Facts"]), Some("Facts"));
    }

    #[test]
    fn an_added_letter_keeps_the_letters_only_if_it_doubles_its_neighbour() {
        for name in ["Server", "sevrer", "sserver", "serrver", "serverr"] {
            assert!(has_same_letters(name, "server"), "{name}");
            assert!(has_same_letters("server", name), "{name}");
        }
        for name in ["servers", "sever", "serves", "rserver"] {
            assert!(is_one_edit(name, "server"), "{name}");
            assert!(!has_same_letters(name, "server"), "{name}");
        }
    }

    #[test]
    fn a_different_word_is_not_close() {
        assert_eq!(nearest("group", NAMES), None);
        assert_eq!(nearest("", NAMES), None);
        assert_eq!(nearest("x", ["y"]), None);
        assert_eq!(nearest(&"x".repeat(70), NAMES), None);
    }
}
