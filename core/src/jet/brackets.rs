//! Hints for square brackets that were meant as text, and that begin an action.

use crate::error::{Error, Kind};

/// Adds a hint to an error of a template with the delimiters `[[ ]]`, if its action looks like an
/// INI section, a table of TOML, a test of bash or a class of characters.
#[cold]
pub(super) fn with_hint(error: Error) -> Error {
    // An error from another template has the positions of both.
    let (Kind::Jet(_), [site]) = (error.kind(), error.sites()) else {
        return error;
    };
    let (text, at) = (site.source.text(), site.span.start as usize);
    let start = text.get(..at).and_then(|before| before.rfind("[["));
    let action = start.and_then(|start| text.get(start + 2..)?.lines().next());
    match action.and_then(hint) {
        Some(hint) => error.with_hint(hint),
        None => error,
    }
}

/// `action` is the rest of the line after `[[`.
fn hint(action: &str) -> Option<&'static str> {
    if action.starts_with('[') {
        return Some("for a value in square brackets write [ [[- name -]] ]");
    }
    let first = action.split_whitespace().next()?;
    let is_test = matches!(first.as_bytes(), [b'-', b'a'..=b'z'] | [b'!'])
        || first.trim_start_matches('"').starts_with('$');
    let is_name = |name: &str| {
        name.chars()
            .all(|it| it.is_alphanumeric() || "._-:".contains(it))
    };
    let is_table = action.trim_end().strip_suffix("]]").is_some_and(is_name);
    (is_test || is_table || action.starts_with(':')).then_some(
        "if [[ is meant as text, write [[ \"[[\" ]], or choose other delimiters: \
         jet(\"NAME.jet\", \"<%\", \"%>\"), or left_delimiter of a scaffold",
    )
}
