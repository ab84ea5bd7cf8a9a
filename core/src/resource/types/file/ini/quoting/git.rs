//! Values for git, which ends a value at `;` or `#`, and rejects its whole configuration for an
//! unknown escape or an open quote.
//!
//! A value with double quotes of its own is in git's syntax already, and gets no further ones.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;

use super::{Spelled, imitate};

/// What git finds in a value.
#[derive(Default)]
struct Found {
    /// The number of double quotes without an escape.
    quotes: usize,
    has_escaped_quote: bool,
    has_bad_escape: bool,
}

/// Formats a value. `quote` is the quote character of the old value.
pub(super) fn spell(value: &str, quote: Option<char>) -> Spelled<'_> {
    let found = Found::of(value);
    if !found.quotes.is_multiple_of(2) {
        return Spelled {
            text: value.into(),
            accepts_bare: true,
            doubt: Some(OPEN_QUOTE),
        };
    }
    let escaped: Cow<'_, str> = if !found.has_bad_escape {
        value.into()
    } else if found.quotes > 0 || found.has_escaped_quote {
        with_bad_escapes_doubled(value).into()
    } else {
        // One bad escape shows that all backslashes are literal, as in `C:\new\dir`.
        value.replace('\\', r"\\").into()
    };
    let text = if found.quotes == 0 && is_cut(value) {
        format!("\"{escaped}\"")
    } else if escaped == value {
        return imitate(value, quote.filter(|quote| *quote == '"'), false);
    } else {
        escaped.into_owned()
    };
    Spelled {
        text: text.into(),
        accepts_bare: false,
        doubt: None,
    }
}

/// Whether git would cut a value at a mark that is not meant as a comment, as in `#ff0000`.
fn is_cut(value: &str) -> bool {
    let is_inside =
        |(before, after): (&str, &str)| !before.ends_with([' ', '\t']) && !after.starts_with(' ');
    value.contains(';') || value.split_once('#').is_some_and(is_inside)
}

fn with_bad_escapes_doubled(value: &str) -> String {
    let (mut text, mut letters) = (String::new(), value.chars().peekable());
    while let Some(letter) = letters.next() {
        text.push(letter);
        if letter == '\\' {
            text.push(
                letters
                    .next_if(|next| ESCAPED.contains(next))
                    .unwrap_or('\\'),
            );
        }
    }
    text
}

impl Found {
    fn of(value: &str) -> Self {
        let (mut found, mut letters) = (Self::default(), value.chars());
        while let Some(letter) = letters.next() {
            if letter == '"' {
                found.quotes += 1;
            } else if letter == '\\' {
                let next = letters.next();
                found.has_escaped_quote |= next == Some('"');
                found.has_bad_escape |= next.is_some_and(|next| !ESCAPED.contains(&next));
            }
        }
        found
    }
}

/// The characters that git accepts after a backslash.
const ESCAPED: [char; 5] = ['"', '\\', 'n', 't', 'b'];
const OPEN_QUOTE: &str = "has a \" that is not closed, so git rejects the file: write \\\"";
