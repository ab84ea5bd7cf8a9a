//! Finds code that would be copied as text: half a delimiter, and the syntax of another language.
//!
//! Other programs use braces and brackets too. So text counts as code only if it names ccm's
//! variables, or closes more brackets than it has opened.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::scan::expressions;
use super::{Env, Known, variable_of};
use crate::error::{Error, Lint, Severity};
use crate::names::KEY;
use crate::span::{Source, Span};
use crate::text::bytes;

/// The slip for the first piece of a template file that was probably not meant as text.
pub(crate) fn text_mistake(
    source: &Source,
    delimiters: (&str, &str),
    env: &Env<'_>,
) -> Option<Error> {
    let text = source.text();
    let range = first_mistake(text, delimiters).or_else(|| foreign_code(text, delimiters, env))?;
    let message = message(text.get(range.clone())?, source.is_private(), delimiters);
    let site = source.at(Span::new(range.start, range.end));
    Some(
        Error::invalid(message)
            .at(site)
            .named(Lint::UnevaluatedText),
    )
}

/// As [`text_mistake`], for a property or a value of data. Returns the text of the slip.
pub(crate) fn value_mistake(text: &str, is_private: bool) -> Option<String> {
    let found = text.get(first_mistake(text, BRACES)?)?;
    Some(message(found, is_private, BRACES))
}

fn first_mistake(text: &str, delimiters: (&str, &str)) -> Option<Range<usize>> {
    let marker = conflict_marker(text).map(|at| at..at + CONFLICT.trim_end().len());
    marker.or_else(|| stray_code(text, delimiters, code_length))
}

/// The position of the marker that begins a merge conflict. A document may show one in a code block
/// of Markdown, and a banner has no label after it.
pub(crate) fn conflict_marker(text: &str) -> Option<usize> {
    if !bytes::has(text, b'<') || !text.contains(CONFLICT) {
        return None;
    }
    let (mut at, mut is_in_block) = (0, false);
    for line in text.split_inclusive('\n') {
        is_in_block ^= line.starts_with("```");
        let label = line.strip_prefix(CONFLICT).filter(|_| !is_in_block);
        if label.is_some_and(|label| !label.contains(">>>") && !label.contains("<<<")) {
            return Some(at);
        }
        at += line.len();
    }
    None
}

/// The content of a file as text, also in an encoding such as Latin-1. `None` for a binary file.
pub(crate) fn text_of(bytes: &[u8]) -> Option<Cow<'_, str>> {
    (!bytes.contains(&0)).then(|| String::from_utf8_lossy(bytes))
}

/// Finds the first code of a template in a file that is only copied. Returns its start, such as
/// `{{ Data.`. Other programs have such brackets too, so any unusual form must name a value of `env`.
pub(crate) fn copied_code<'t>(
    text: &'t str,
    (left, right): (&str, &str),
    env: &Env<'_>,
) -> Option<&'t str> {
    text.match_indices(left)
        .take(MOST_BRACKETS)
        .find_map(|(at, _)| {
            let line = line_start(&text[at..]);
            let code = line.get(left.len()..)?.split(right).next()?;
            if let Some(start) = USUAL_STARTS.iter().find(|start| code.starts_with(**start)) {
                return line.get(..left.len() + start.len());
            }
            let is_end = |letter: char| !letter.is_alphanumeric() && !"._".contains(letter);
            let is_known = |word: &&str| {
                let path = word.trim_start_matches('.');
                let is_rooted = match path.split_once('.') {
                    Some(("Data" | "Facts" | "Item", rest)) => !rest.is_empty() && *word == path,
                    // Go's spelling.
                    Some(("data" | "facts", rest)) => !rest.is_empty() && *word != path,
                    _ => false,
                };
                is_rooted && has_value(path, env)
            };
            let word = code.split(is_end).find(is_known)?;
            line.get(..line.find(word)? + word.len())
        })
}

/// Finds code in the delimiters of another language, such as `[[ Data.port ]]` in a Go template.
fn foreign_code(text: &str, delimiters: (&str, &str), env: &Env<'_>) -> Option<Range<usize>> {
    let other = if delimiters == BRACES { JET } else { BRACES };
    if !text.contains(other.0) {
        return None;
    }
    let mut from = 0;
    for code in code_ranges(text, delimiters)?
        .into_iter()
        .chain(Some(text.len()..text.len()))
    {
        let plain = text.get(from..code.start)?;
        if let Some(found) = copied_code(plain, other, env) {
            let start = from + plain.find(found)?;
            return Some(start..start + found.len());
        }
        from = code.end;
    }
    None
}

/// Finds an expression that is never closed, in a text without a mistake. Returns its position and
/// its slip.
pub(crate) fn unclosed(text: &str, is_private: bool) -> Option<(Span, Error)> {
    let has = |part: &str| bytes::has(text, part.as_bytes()[0]) && text.contains(part);
    if !has("${ ") && !has(KEY) {
        return None;
    }
    let range = stray_code(text, BRACES, unclosed_length)?;
    let code = text.get(range.clone())?;
    let mut slip =
        Error::invalid(message(code, is_private, BRACES)).named(Lint::UnclosedExpression);
    // A bare word is no valid expression, but may be a command in a shell's `${ …; }`.
    if !code.contains(['(', '.', '[']) && !code.contains(KEY) {
        slip.limit_severity(Severity::Warning);
    }
    Some((Span::new(range.start, range.end), slip))
}

/// The warning for a value of data with the `lookup` of another program. A site that has come from
/// there would write it in place of the value.
pub(crate) fn foreign_lookup(text: &str) -> Option<Error> {
    stray_code(text, BRACES, |line, _, _| {
        let code = line.strip_prefix('{')?.trim_start();
        is_foreign_lookup(code).then_some(1)
    })?;
    let slip = Error::invalid(message("this lookup(…)", false, BRACES));
    Some(
        slip.named(Lint::UnevaluatedText)
            .with_severity(Severity::Warning),
    )
}

/// The position of the first comment of Jinja outside of expressions.
pub(super) fn jinja_comment(text: &str) -> Option<usize> {
    let found = stray_code(text, BRACES, |line, _, _| {
        let rest = line.strip_prefix("{#")?;
        (rest.is_empty() || rest.starts_with([' ', '-', '\r'])).then_some(2)
    });
    found.map(|range| range.start)
}

/// The text of the slip for a property that names an existing value without braces, or in the brackets of jet.
pub(crate) fn undelimited(text: &str, env: &Env<'_>) -> Option<String> {
    let statement = || text.get(foreign_code(text, BRACES, env)?);
    let found = bare_path(text, env).or_else(statement)?;
    Some(message(found, false, BRACES))
}

fn bare_path<'t>(text: &'t str, env: &Env<'_>) -> Option<&'t str> {
    let brackets = bytes::has(text, b'[').then(|| text.split_once("[["));
    let path = match brackets.flatten() {
        Some((_, rest)) => rest.split_once("]]")?.0.trim(),
        None => text,
    };
    let is_path = path.contains('.')
        && path
            .chars()
            .all(|letter| letter.is_alphanumeric() || "._".contains(letter));
    let at = text
        .find(path)
        .filter(|_| is_path && names_variable(path))?;
    let is_text = !code_ranges(text, BRACES)?
        .iter()
        .any(|code| code.contains(&at));
    (is_text && has_value(path, env)).then_some(path)
}

fn has_value(path: &str, env: &Env<'_>) -> bool {
    (env.entry().is_some() || !path.starts_with("Item"))
        && matches!(env.known_path(path), Known::Fine)
}

#[cold]
fn message(found: &str, is_private: bool, (left, right): (&str, &str)) -> String {
    let reason = if found.starts_with("<<<<<<<") {
        "it marks a merge conflict".into()
    } else if found.starts_with("{%") {
        "Jinja's statements are not supported, jet has [[ if … ]] and [[ range … ]]".into()
    } else {
        format!("an expression must be between {left} and {right}")
    };
    let shown = if is_private { "this" } else { found };
    format!("{shown} is treated as plain text: {reason}; to keep it, write {left} `TEXT` {right}")
}

/// The ranges of a text that are evaluated, or are comments of jet.
fn code_ranges(text: &str, delimiters: (&str, &str)) -> Option<Vec<Range<usize>>> {
    if delimiters == BRACES {
        return Some(
            expressions(text)
                .ok()?
                .into_iter()
                .map(|found| found.outer)
                .collect(),
        );
    }
    let (mut ranges, mut at) = (Vec::new(), 0);
    while at < text.len() {
        let (start, rest) = (at, text.get(at..).unwrap_or(""));
        at += 1;
        for (left, right) in [delimiters, ("{*", "*}")] {
            if let Some(inside) = rest.strip_prefix(left) {
                at = start + left.len() + inside.find(right)? + right.len();
                ranges.push(start..at);
            }
        }
    }
    Some(ranges)
}

/// Finds the first apparent code outside of the delimiters. `length_of` recognises it, as
/// [`code_length`] does.
fn stray_code(
    text: &str,
    delimiters: (&str, &str),
    length_of: fn(&str, usize, (&str, &str)) -> Option<usize>,
) -> Option<Range<usize>> {
    let (opening, closing) = (delimiters.0.bytes().next()?, delimiters.1.bytes().last()?);
    let (mut from, mut depth, mut budget) = (0, 0_usize, 0..MOST_BRACKETS);
    let mut ranges = code_ranges(text, delimiters)?.into_iter();
    while from < text.len() {
        let code = ranges.next().unwrap_or(text.len()..text.len());
        let plain = text.get(from..code.start)?;
        let has_marks = bytes::has(plain, b'{') || bytes::has(plain, b'}') || opening != b'{';
        for (at, byte) in if has_marks { plain } else { "" }.bytes().enumerate() {
            if (byte == opening || byte == b'{' || byte == b'$')
                && budget.next().is_some()
                && let Some(rest) = plain.get(at..)
                && let Some(length) = length_of(line_start(rest), depth, delimiters)
            {
                return Some(from + at..from + at + length);
            }
            depth =
                (depth + usize::from(byte == opening)).saturating_sub(usize::from(byte == closing));
        }
        // An expression such as {{ "{" }} writes brackets, which later text may close.
        let inner =
            text.get(code.start + delimiters.0.len()..code.end.saturating_sub(delimiters.1.len()));
        let written = inner.unwrap_or("").trim_matches([' ', '"', '\'', '`']);
        if written.bytes().all(|byte| byte == opening) {
            depth += written.len();
        }
        from = code.end;
    }
    None
}

/// The first line of a text, cut to a length that keeps the search linear.
fn line_start(text: &str) -> &str {
    let is_end = |(at, letter): &(usize, char)| *letter == '\n' || *at >= LONGEST;
    let end = text.char_indices().find(is_end);
    end.and_then(|(end, _)| text.get(..end)).unwrap_or(text)
}

/// The length of the code with which `line` starts, if any. `depth` brackets are open before it.
fn code_length(line: &str, depth: usize, (left, right): (&str, &str)) -> Option<usize> {
    let until = |end: &str| {
        line.find(end)
            .map_or(line.trim_end().len(), |at| at + end.len())
    };
    if line.starts_with("{%") {
        let is_statement = line.contains("%}") && names_variable(line.get(..until("%}"))?);
        return is_statement.then(|| until("%}"));
    }
    let is_opened = line.starts_with("{{") || line.starts_with("${");
    if is_opened && names_variable(line.get(..until("}"))?) {
        return Some(until("}}"));
    }
    if (left, right) == BRACES {
        let inner = line.trim_start_matches(['$', '{', ' ']);
        let is_expression = STARTS.iter().any(|start| inner.starts_with(start))
            && (is_opened || !is_foreign_lookup(inner));
        // `$Data.name` is a variable of PowerShell.
        let has_mark = is_opened || line.starts_with('{') || line.starts_with("$ ");
        let is_pattern = inner.starts_with("(?") || inner.starts_with('\\');
        let is_go_comment = inner.trim_start_matches(['-', ' ']).starts_with("/*");
        if (is_expression && has_mark)
            || (line.starts_with("{{") && line.contains('}') && !is_go_comment && !is_pattern)
        {
            return Some(until("}}"));
        }
    }
    let half = left.get(..1)?;
    let (inner, _) = line.strip_prefix(half)?.split_once(right)?;
    let code = inner.trim_start_matches(['-', ' ']);
    let is_code =
        code.starts_with(|letter: char| letter.is_alphabetic() || ".$!(".contains(letter));
    // In `${disks[n]} ]]` of bash, the bracket is closed before the delimiter.
    let has_bracket = inner.contains(half) || inner.contains(right.chars().last()?);
    let is_unbalanced = depth == 0 && !inner.ends_with('\\') && !has_bracket;
    (is_code && (is_unbalanced || names_variable(inner))).then(|| until(right))
}

/// Whether `code` calls the `lookup` of another program, such as Puppet: it has no path or variable
/// of ccm, and is not closed by `}}`.
fn is_foreign_lookup(code: &str) -> bool {
    let Some(rest) = code.strip_prefix("lookup(") else {
        return false;
    };
    let (call, after) = rest.split_once('}').unwrap_or((rest, ""));
    let path = call.trim_start_matches([' ', '"', '\'', '`']);
    let root = path.split(['.', '"', '\'', '`']).next().unwrap_or("");
    variable_of(root).is_none()
        && root != "item"
        && !names_variable(call)
        && !after.starts_with('}')
}

/// The length of the unclosed expression with which `line` starts, if any. A shell has no space
/// after `${`.
fn unclosed_length(line: &str, _: usize, _: (&str, &str)) -> Option<usize> {
    let code = line.strip_prefix("${").or(line.strip_prefix("{{"))?;
    let is_spaced = line.starts_with("${ ") && code.trim_start().starts_with(char::is_alphabetic);
    let mut words = code.split(|letter: char| !letter.is_alphanumeric() && !"._".contains(letter));
    (is_spaced || words.any(|word| word == KEY)).then(|| line.trim_end().len())
}

/// Whether code has a word such as `Data.port` or `Item`. `.Data` belongs to other programs too.
fn names_variable(code: &str) -> bool {
    let is_end = |letter: char| !letter.is_alphanumeric() && !"._'\"".contains(letter);
    let mut words = code.split(is_end);
    words.any(|word| matches!(word.split('.').next(), Some("Data" | "Facts" | "Item")))
}

const BRACES: (&str, &str) = ("{{", "}}");
const JET: (&str, &str) = ("[[", "]]");
const CONFLICT: &str = "<<<<<<< ";

/// The beginnings of code that no other program has.
const USUAL_STARTS: [&str; 7] = [
    " Data.",
    " Facts.",
    " if Data.",
    " lookup('data.",
    " lookup(\"data.",
    " lookup('facts.",
    " lookup(\"facts.",
];

/// The usual beginnings of an expression.
const STARTS: [&str; 7] = [
    "Data.",
    "Facts.",
    "Environ.",
    "Item.",
    "lookup(",
    "template('",
    "jet(",
];

/// The maximum number of bytes that are examined after a bracket.
const LONGEST: usize = 160;

/// The maximum number of brackets that are examined in one text.
const MOST_BRACKETS: usize = 10_000;

#[cfg(test)]
mod tests {
    use super::*;

    fn found<'t>(text: &'t str, delimiters: (&str, &str)) -> Option<&'t str> {
        text.get(first_mistake(text, delimiters)?)
    }

    #[test]
    fn code_outside_of_the_delimiters_is_found() {
        for (code, delimiters) in [
            ("{{ Data.port }", BRACES),
            ("{{ Data.port", BRACES),
            ("{ Data.port }}", BRACES),
            ("${Data.port", BRACES),
            ("$ Data.port }", BRACES),
            ("{ template('a') }}", BRACES),
            ("{ upper(Item) }}", BRACES),
            ("{ lookup('facts.rack') }", BRACES),
            ("{ lookup(Data.path) }", BRACES),
            ("{ lookup('rack') }}", BRACES),
            ("${ lookup('rack')", BRACES),
            ("{ .data.port }}", BRACES),
            ("{% for a in Data.all %}", BRACES),
            ("[ Item.name ]]", JET),
            ("[- lower(site.name) ]]", JET),
            ("{{ Data.port }}", JET),
            ("{% if Facts.on %}", JET),
            ("< port %>", ("<%", "%>")),
        ] {
            let text = format!("ä {} 1 {} {code}\nb", delimiters.0, delimiters.1);
            assert_eq!(found(&text, delimiters), Some(code));
        }
        assert_eq!(found("a\n<<<<<<< HEAD\n", JET), Some("<<<<<<<"));
    }

    #[test]
    fn the_syntax_of_other_programs_is_text() {
        for (text, delimiters) in [
            (
                r#"{"a": {"port": {{ Data.port }}, "b": {"c": "Data.x"}}}"#,
                BRACES,
            ),
            ("a {\n b { c }}", BRACES),
            ("a {{ b", BRACES),
            (r#"{"a": {"b": "%{lookup('database.host')}"}}"#, BRACES),
            ("{{/* don't */}}", BRACES),
            ("{{ `{ Data.port }}` }}", BRACES),
            ("{% if is_state('a') %}{{ states('b') }}{% endif %}", JET),
            (
                r#"[[ "[[" ]] -f a ]] && grep '[^]]' <![CDATA[ a ]]> a[b[c]]"#,
                JET,
            ),
            (r#"[[ "[[" ]] -b ${disks[n]} ]] || exit"#, JET),
            ("{* was {{ Data.port }} *}", JET),
            ("[[ `{{ Data.port }}` ]]", JET),
        ] {
            assert_eq!(found(text, delimiters), None);
        }
    }

    #[test]
    fn an_expression_that_is_never_closed_is_found() {
        for code in ["${ Key =", "${Key =", "{{ Key =", "${ upper(Environ.A) ="] {
            let text = format!("ä {code} ${{ Item }}\n");
            assert_eq!(unclosed(&text, false).unwrap().0.of(&text), code);
        }
        for text in [
            "{{ '${ Key' }}",
            "${Key}",
            "Key ${name:-don't}",
            "a {{ b ${ 1",
        ] {
            assert!(unclosed(text, false).is_none(), "{text}");
        }
    }

    #[test]
    fn a_private_file_is_not_quoted() {
        let mistake = value_mistake("{{ hunter2 }", true);
        assert!(!mistake.unwrap().contains("hunter2"));
    }
}
