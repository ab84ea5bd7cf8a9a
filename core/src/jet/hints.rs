//! Error hints for the habits of Jinja, and for a `[[` that was meant as literal text.

use super::Delimiters;
use crate::error::{Error, Kind};

/// Adds a hint to an error if the failing action looks like another language.
#[cold]
pub(super) fn with_hint(error: Error, delimiters: &Delimiters) -> Error {
    let (left, right) = delimiters.pair();
    // Skip errors with several positions: they come from a nested template.
    let (Kind::Jet(_) | Kind::Expr(_), [site]) = (error.kind(), error.sites()) else {
        return error;
    };
    let (text, at) = (site.source.text(), site.span.start as usize);
    let start = text.get(..at).and_then(|before| before.rfind(left));
    let action = start.and_then(|start| text.get(start + left.len()..)?.lines().next());
    let action = action.unwrap_or_default();
    let code = action.split(right).next().unwrap_or_default();
    let of_brackets = (left == "[[").then(|| brackets_hint(action)).flatten();
    match of_brackets.or_else(|| jinja_hint(code)) {
        Some(hint) => error.with_hint(hint),
        None => error,
    }
}

/// The spelling of jet for the first habit of Jinja that `code` has outside its texts.
fn jinja_hint(code: &str) -> Option<&'static str> {
    let mut bare = alloc::string::String::from("^");
    for part in code.trim_start_matches(['-', ' ']).split('"').step_by(2) {
        bare += part;
    }
    let bare = bare.replace("| ", "|");
    if bare.starts_with("^range ") && bare.contains(" in ") {
        return Some(HABITS[0].1);
    }
    let (_, hint) = HABITS
        .iter()
        .find(|(signs, _)| signs.split(';').any(|sign| bare.contains(sign)))?;
    Some(hint)
}

/// The signs of each habit, separated by `;`, and its hint. `^` is the start of the action.
const HABITS: [(&str, &str); 14] = [
    ("^for ", "for a loop write range _, x := Data.list"),
    ("^endif;^endfor;^elif ", "write end, and else if"),
    ("^set ", "for a variable write x := 1"),
    ("default(;|d(", "for a default write Data.port ?? 80"),
    (
        " is defined; is not defined; is undefined",
        "to test for a value write isset(Data.port)",
    ),
    (
        ".items();|dictsort",
        "for a map write range key, value := Data.map",
    ),
    ("^loop.; loop.", "range i, x := Data.list counts i from 0"),
    ("|length", "write len(Data.list)"),
    (" else ", "for a choice write Data.on ? \"yes\" : \"no\""),
    (
        "|len ;|int ",
        "a pipe works only on a printed value: call the function, as in len(x) > 0",
    ),
    ("~", "to join texts write +"),
    ("in [;?? [;= [", "for a list write slice(\"a\", \"b\")"),
    ("'", "text needs double quotes"),
    (
        "?.",
        "?? allows for any missing member: write Data.a.b ?? 80",
    ),
];

/// The hint if `action`, the rest of the line after `[[`, looks like an INI section, a TOML table, a
/// bash test or a character class.
fn brackets_hint(action: &str) -> Option<&'static str> {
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
