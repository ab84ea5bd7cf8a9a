//! Finds the expressions in a text: `{{ … }}` and `${ … }`.
//!
//! The scanner knows quotes, but not the rest of the language. An expression ends where its braces
//! outside of quotes are balanced. Failing that, a `{{` ends at the first `}}`. Without an end it is
//! plain text. `${{ x }}` is a `$` and an expression.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::unevaluated::value_mistake;
use crate::error::{Error, Result};
use crate::span::Source;
use crate::text::quote::{Quoting, quote};
use crate::text::{brief, bytes};
use crate::yaml::{Node, Style};

/// An expression in a text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Found {
    /// The range with the delimiters.
    pub outer: Range<usize>,
    /// The range of the expression without delimiters and surrounding white space.
    pub inner: Range<usize>,
}

/// Maximum number of bytes that are searched for missing closing braces. Without a limit, the
/// search would take quadratic time for a text of opening braces.
const SEARCHED: usize = 8 << 20;

/// Finds the expressions in a text, from left to right.
///
/// # Errors
/// [`crate::error::Kind::Limit`] for a large text with many opening braces that are never closed.
pub(crate) fn expressions(text: &str) -> Result<Vec<Found>> {
    let bytes = text.as_bytes();
    let mut found = Vec::new();
    let Some(last_brace) = text.rfind('}') else {
        return Ok(found);
    };
    let mut searched = 0_usize;
    // Skip to the first `{`: searching for one character is faster than searching for `{{` or `${`.
    let mut at = text.find('{').map_or(text.len(), |at| at.saturating_sub(1));
    while let Some(start) = opener(bytes, at) {
        if start > last_brace {
            break;
        }
        let inside = start.saturating_add(2);
        let double = bytes.get(start) == Some(&b'{');
        let (end, reached) = closer(bytes, inside, double);
        searched = searched.saturating_add(reached.saturating_sub(end.unwrap_or(inside)));
        if searched > SEARCHED {
            return Err(Error::limit("too many {{ or ${ that are never closed"));
        }
        match end {
            Some(end) => {
                let after = end.saturating_add(if double { 2 } else { 1 });
                found.push(Found {
                    outer: start..after,
                    inner: trimmed(text, inside..end),
                });
                at = after;
            }
            None => at = inside,
        }
    }
    Ok(found)
}

/// Whether a text has at least one expression.
///
/// # Errors
/// As [`expressions`].
pub(crate) fn has_expression(text: &str) -> Result<bool> {
    if is_plain(text) {
        return Ok(false);
    }
    // Skip to the first `{`: searching for one character is faster than searching for `{{` or `${`.
    let bytes = text.as_bytes();
    let first = text
        .find('{')
        .and_then(|at| opener(bytes, at.saturating_sub(1)));
    let Some(start) = first else {
        return Ok(false);
    };
    let (end, _) = closer(bytes, start + 2, bytes.get(start) == Some(&b'{'));
    Ok(end.is_some() || !expressions(text)?.is_empty())
}

/// A fast check that a text contains neither an expression nor a [`probable_mistake`], which is the
/// common case.
pub(crate) fn is_plain(text: &str) -> bool {
    text.as_bytes().first().is_none_or(u8::is_ascii) && !bytes::has(text, b'{')
}

/// A template whose result is the given text. Text that looks like an expression is quoted, so that
/// the result of one expression is not evaluated as another.
#[must_use]
pub(crate) fn literal(text: &str) -> Cow<'_, str> {
    if matches!(has_expression(text), Ok(false)) {
        return text.into();
    }
    let quoting = Quoting {
        quote: '"',
        ascii: false,
    };
    format!("{{{{ {} }}}}", quote(text.as_bytes(), quoting)).into()
}

/// Suggests ccm's syntax if a failed expression looks like a Jinja or Go template statement.
pub(super) fn instead_of_statement(expression: &str, text: &str) -> Option<&'static str> {
    let expression = &*without_texts(expression);
    let first = expression.split_whitespace().next()?;
    if matches!(first, "for" | "range") || text.contains("{% for ") {
        Some(
            "for a loop write {{ join(map(Data.list, 'item ' + #), '\\n') }} below `content: |`, or use a .jet template",
        )
    } else if (first == "if" && !expression.contains('{')) || text.contains("{% if ") {
        Some("for a condition write {{ Data.on ? 'yes' : 'no' }}, or use a .jet template")
    } else if expression.contains("| default(") || expression.contains("|default(") {
        Some("for a default write {{ Data.port ?? 80 }}")
    } else if expression.contains(" is defined") || expression.contains(" is not defined") {
        Some("to test for a value write {{ Data.port != nil }}")
    } else if expression.contains(" if ")
        && expression.contains(" else ")
        && !expression.contains('{')
    {
        Some("for a choice write {{ Data.on ? 'yes' : 'no' }}")
    } else if expression.contains(" ~ ") {
        Some("to join texts write +")
    } else if let Some((_, filter)) = expression.rsplit_once('|')
        && let Some(advice) = crate::hints::NAMES.advice("name", filter.split_whitespace().next()?)
    {
        Some(advice)
    } else if expression
        .split(" | ")
        .skip(1)
        .any(|filter| !filter.contains('('))
        || expression
            .rsplit_once('|')
            .is_some_and(|(_, last)| crate::expr::builtins::find(last.trim()).is_some())
    {
        Some("a function needs parentheses: write {{ Data.name | upper() }}")
    } else {
        None
    }
}

/// An expression without the content of its quoted texts, which may hold a shell's `|` or `if`.
pub(crate) fn without_texts(expression: &str) -> String {
    let (mut bare, mut quote) = (String::new(), None);
    let mut letters = expression.chars();
    while let Some(letter) = letters.next() {
        if quote.is_none() {
            bare.push(letter);
            quote = matches!(letter, '"' | '\'' | '`').then_some(letter);
        } else if quote == Some(letter) {
            quote = None;
        } else if letter == '\\' && quote != Some('`') {
            letters.next();
        }
    }
    bare
}

/// Returns a warning if the text of `node` has unbalanced expression braces or is enclosed in
/// typographic quotes.
#[must_use]
pub(crate) fn probable_mistake(node: &Node) -> Option<String> {
    let text = node.text()?;
    if let Some(mistake) = value_mistake(text, false) {
        return Some(mistake);
    }
    let is_typographic = |letter: char| "“”„‘’«»".contains(letter);
    let is_quoted = || text.starts_with(is_typographic) && text.ends_with(is_typographic);
    (node.style() == Some(Style::Plain) && is_quoted()).then(|| {
        let text = brief(text);
        format!(
            "{text} has typographic quotes, which are ordinary characters in YAML: write \" instead"
        )
    })
}

/// As [`probable_mistake`], but does not quote a private source.
pub(crate) fn mistake_in(node: &Node, source: &Source) -> Option<String> {
    let mistake = probable_mistake(node)?;
    Some(if source.is_private() {
        "the braces or typographic quotes in this value are taken as text; to keep them, write {{ `TEXT` }}".into()
    } else {
        mistake
    })
}

/// The position of the next `{{` or `${`. The `$` in `${{` is plain text.
fn opener(bytes: &[u8], from: usize) -> Option<usize> {
    let mut at = from;
    loop {
        let rest = bytes.get(at..)?;
        at = at.checked_add(rest.iter().position(|byte| matches!(byte, b'{' | b'$'))?)?;
        match bytes.get(at..)? {
            [b'{', b'{', ..] => return Some(at),
            [b'$', b'{', b'{', ..] => return at.checked_add(1),
            [b'$', b'{', ..] => return Some(at),
            _ => at = at.checked_add(1)?,
        }
    }
}

/// The position of the closing braces for an expression that starts at `from`, and the position
/// that the search has reached.
fn closer(bytes: &[u8], from: usize, double: bool) -> (Option<usize>, usize) {
    let (mut at, mut open, mut first_pair) = (from, 0_usize, None);
    while let Some(&byte) = bytes.get(at) {
        match byte {
            b'"' | b'\'' | b'`' => at = closing_quote(bytes, at + 1, byte),
            b'{' => open += 1,
            b'}' => {
                let is_pair = double && bytes.get(at + 1) == Some(&b'}');
                if open == 0 && (is_pair || !double) {
                    return (Some(at), at);
                }
                if open == 0 && first_pair.is_some() {
                    return (first_pair, at);
                }
                first_pair = first_pair.or(is_pair.then_some(at));
                open = open.saturating_sub(1);
            }
            _ => {}
        }
        at += 1;
    }
    (first_pair, bytes.len())
}

/// The position of the `quote` that ends a text, or one beyond the bytes. Backticks have no escapes.
fn closing_quote(bytes: &[u8], mut at: usize, quote: u8) -> usize {
    while let Some(&byte) = bytes.get(at)
        && byte != quote
    {
        at += if byte == b'\\' && quote != b'`' { 2 } else { 1 };
    }
    at
}

/// The range without surrounding white space.
fn trimmed(text: &str, range: Range<usize>) -> Range<usize> {
    let inner = text.get(range.clone()).unwrap_or("");
    let body = inner.trim();
    if body.is_empty() {
        return range.start..range.start;
    }
    let lead = inner.len().saturating_sub(inner.trim_start().len());
    let start = range.start.saturating_add(lead);
    start..start.saturating_add(body.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn inner(text: &str) -> Vec<&str> {
        expressions(text)
            .unwrap()
            .into_iter()
            .map(|found| &text[found.inner])
            .collect()
    }

    #[test]
    fn both_spellings_are_found_and_trimmed() {
        assert_eq!(inner("a {{ x }} b ${y}c{{}}"), ["x", "y", ""]);
        assert_eq!(inner("${{ x }}"), ["x"]);
    }

    #[test]
    fn closing_braces_in_quotes_are_ignored() {
        assert_eq!(inner(r#"{{ "}}" }}"#), [r#""}}""#]);
        assert_eq!(inner(r#"${ '}' + "\"}" }"#), [r#"'}' + "\"}""#]);
        assert_eq!(inner("{{ `\\` }}"), ["`\\`"]);
    }

    #[test]
    fn braces_are_counted() {
        assert_eq!(inner("${ {a: {b: 1}} }"), ["{a: {b: 1}}"]);
        assert_eq!(inner("{{ {a: {b: 1}} }}"), ["{a: {b: 1}}"]);
        assert_eq!(inner("{{{a: {b: 1}}}}}}"), ["{a: {b: 1}}"]);
        assert_eq!(inner("{a: {b: {{ 1 }}}}"), ["1"]);
    }

    #[test]
    fn unbalanced_braces_end_at_the_first_pair() {
        assert_eq!(inner("{{ {a }} {{ b }}"), ["{a", "b"]);
        assert_eq!(inner("{{ {{ a }} b"), ["{{ a"]);
        assert_eq!(inner("{{ a } b }}"), ["a } b"]);
        assert!(expressions(&"{{ {{{ }} ".repeat(100_000)).is_err());
    }

    #[test]
    fn opening_braces_without_closing_ones_are_text() {
        assert!(inner("{{ x ${ y").is_empty());
        assert_eq!(inner("{{ 'x ${ y }"), ["y"]);
    }

    #[test]
    fn many_unclosed_braces_are_refused_and_not_slow() {
        let text = alloc::format!("{}}}", "{{ ' ".repeat(100_000));
        assert!(expressions(&text).is_err());
        assert!(inner(&"{{".repeat(1_000_000)).is_empty());
    }
}
