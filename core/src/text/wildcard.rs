//! Patterns in which `*` matches any text, including `/`.

use super::bytes;

/// Whether `text` contains a wildcard.
pub(crate) fn is_in(text: &str) -> bool {
    bytes::has(text, b'*')
}

/// The text before the first `*`.
pub(crate) fn literal_prefix(pattern: &str) -> &str {
    pattern.split('*').next().unwrap_or(pattern)
}

/// Whether a name matches a pattern. Each part between two stars is taken where it first occurs,
/// which needs no backtracking.
pub(crate) fn matches(pattern: &str, name: &str) -> bool {
    let mut parts = pattern.split('*');
    let (start, end) = (parts.next().unwrap_or(""), parts.next_back());
    let Some(end) = end else {
        return pattern == name;
    };
    let middle = name.strip_prefix(start).and_then(|it| it.strip_suffix(end));
    let rest = parts.fold(middle, |rest, part| Some(rest?.split_once(part)?.1));
    rest.is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_star_stands_for_any_text_and_nothing_else_is_special() {
        for (pattern, name) in [
            ("file#/a/*", "file#/a/b/c"),
            ("file#*", "file#"),
            ("a*b*c", "a-b-b-c"),
            ("a**é", "aé"),
            ("uci#f.@rule[name=*]", "uci#f.@rule[name=x]"),
        ] {
            assert!(matches(pattern, name), "{pattern} {name}");
        }
        for (pattern, name) in [
            ("ab*ba", "aba"),
            ("a*b*c", "acb"),
            ("a?*", "ab"),
            ("a", "ab"),
        ] {
            assert!(!matches(pattern, name), "{pattern} {name}");
        }
    }
}
