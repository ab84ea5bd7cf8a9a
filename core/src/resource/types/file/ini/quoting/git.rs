//! Values for git, which ends a value at `;` or `#`, and rejects its whole configuration for an
//! unknown escape or an open quote.
//!
//! A value with double quotes of its own is in git's syntax already, and gets no further ones. But
//! the value is escaped as plain text if git would cut it or reject it, or if its quotes are not
//! meant for git.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;

use super::{Spelled, imitate, quote_of};

/// What git finds in a value.
#[derive(Default)]
struct Found {
    /// The number of double quotes without an escape.
    quotes: usize,
    has_escaped_quote: bool,
    has_escaped_backslash: bool,
    has_bad_escape: bool,
    /// Whether quotes keep a `;` or `#` from ending the value.
    has_quoted_mark: bool,
    /// The offset of the first `;` or `#` outside of quotes, at which git ends the value.
    end: Option<usize>,
}

/// Formats a value. `quote` is the quote character of the old value.
pub(super) fn spell(value: &str, quote: Option<char>) -> Spelled<'_> {
    let found = Found::of(value);
    let is_cut = found.end.is_some_and(|end| is_cut(value, end));
    let is_open = found.end.is_none() && !found.quotes.is_multiple_of(2);
    if is_open || (found.quotes > 0 && (is_cut || !is_quoted_for_git(value, &found))) {
        let escaped = value.replace('\\', r"\\").replace('"', "\\\"");
        return Spelled {
            text: format!("\"{escaped}\"").into(),
            accepts_bare: false,
            doubt: None,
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
    let text = if is_cut {
        format!("\"{escaped}\"")
    } else if escaped == value {
        return imitate(
            value,
            quote.filter(|quote| *quote == '"' && found.quotes == 0),
            false,
        );
    } else {
        escaped.into_owned()
    };
    Spelled {
        text: text.into(),
        accepts_bare: false,
        doubt: None,
    }
}

/// Whether the quotes of a value may be meant for git: they enclose the value or its shell command,
/// protect a mark or a blank at an end, or come with git's escapes or a comment. In doubt they are.
fn is_quoted_for_git(value: &str, found: &Found) -> bool {
    let command = value.strip_prefix('!').map(str::trim_start);
    let has_outer_blank = value.starts_with("\" ") || value.ends_with(" \"");
    quote_of(command.unwrap_or(value).as_bytes()) == Some('"')
        || found.has_quoted_mark
        || (has_outer_blank && command.is_none())
        || found.has_escaped_quote
        || found.has_escaped_backslash
        || found.end.is_some()
}

/// Whether the mark at `end` is not meant as a comment, as in `#ff0000`, unlike `"a" ; why`.
fn is_cut(value: &str, end: usize) -> bool {
    let (before, rest) = value.split_at(end);
    let is_spaced = before.ends_with([' ', '\t']);
    if is_spaced && quote_of(before.trim_end().as_bytes()) == Some('"') {
        return false;
    }
    rest.contains(';') || (!is_spaced && !rest.starts_with("# "))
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
        let (mut found, mut letters) = (Self::default(), value.char_indices().peekable());
        while let Some((at, letter)) = letters.next() {
            if letter == '"' {
                found.quotes += 1;
            } else if letter == '\\' {
                match letters.next_if(|(_, next)| ESCAPED.contains(next)) {
                    Some((_, '"')) => found.has_escaped_quote = true,
                    Some((_, next)) => found.has_escaped_backslash |= next == '\\',
                    None => found.has_bad_escape = true,
                }
            } else if matches!(letter, ';' | '#') && found.quotes.is_multiple_of(2) {
                found.end.get_or_insert(at);
            } else {
                found.has_quoted_mark |= matches!(letter, ';' | '#');
            }
        }
        found
    }
}

/// The characters that git accepts after a backslash.
const ESCAPED: [char; 5] = ['"', '\\', 'n', 't', 'b'];
