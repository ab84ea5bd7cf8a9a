//! Finds a jet template whose comment is written, or whose text is taken for a comment.

use crate::error::{Error, Lint, Severity};
use crate::span::{Source, Span};
use crate::text::cursor::Cursor;
use crate::text::scan::markup::{Boundary, Dialect, Markup};
use crate::text::scan::quoted;

/// The slip for the first such place in a template that has been parsed. A comment of Jinja comes
/// last and only warns, since it may be meant for another program.
pub(super) fn slip(template: &Source, (left, right): (&str, &str)) -> Option<Error> {
    let all = template.text();
    // A file for a program that reads Jinja has more of it than comments.
    let has_stray_jinja =
        all.contains("{# ") && all.contains("#}") && !all.contains("{%") && !all.contains("{{");
    if !has_stray_jinja && !all.contains("{*") {
        return None;
    }
    let at = |start: usize, text: &str| {
        let site = template.at(Span::new(start, start + 2));
        Some(Error::invalid(text).at(site).named(Lint::JetComment))
    };
    let (mut markup, mut cursor) = (
        Markup::new(all, left, right, Dialect::Jet),
        Cursor::new(all),
    );
    let mut of_jinja = None;
    while !cursor.is_done() {
        let start = cursor.at();
        let (span, boundary) = markup.text(&mut cursor);
        let text = span.of(all);
        if let Some(mark) = kept_comment(all, span) {
            return at(mark, KEPT);
        }
        if has_stray_jinja && of_jinja.is_none() {
            of_jinja = text.find("{# ").map(|mark| start + mark);
        }
        let end = start + text.len();
        match boundary {
            Boundary::Action(_) => skip_action(&markup, &mut cursor),
            Boundary::Comment if is_of_shell(cursor.since(end)) && !begins_line(all, end) => {
                return at(end, OF_SHELL);
            }
            Boundary::Comment if end == 0 && cursor.looking_at("\n#!/") => {
                return at(0, ABOVE_SHEBANG);
            }
            Boundary::Comment
            | Boundary::UnclosedComment(_)
            | Boundary::CommentInAction(_)
            | Boundary::End => {}
        }
    }
    Some(at(of_jinja?, OF_JINJA)?.with_severity(Severity::Warning))
}

/// The position of the first `{*` in plain text that begins a line, and is closed.
fn kept_comment(all: &str, text: Span) -> Option<usize> {
    let (closed, _) = text.of(all).rsplit_once("*}")?;
    let mut marks = closed
        .match_indices("{*")
        .map(|(at, _)| text.start as usize + at);
    marks.find(|at| begins_line(all, *at))
}

fn begins_line(text: &str, at: usize) -> bool {
    let before = text
        .get(..at)
        .unwrap_or_default()
        .trim_end_matches([' ', '\t']);
    before.is_empty() || before.ends_with('\n')
}

/// Whether a text starts like the shell's `${*}`, `${*:2}`, `{*,.*}` or `{*.log,*.gz}`.
fn is_of_shell(text: &str) -> bool {
    text.strip_prefix("{*")
        .is_some_and(|rest| rest.starts_with(['}', ':', ',', '.']))
}

fn skip_action(markup: &Markup<'_>, cursor: &mut Cursor<'_>) {
    while !cursor.is_done() && markup.close(cursor).is_none() {
        match cursor.peek() {
            Some('"' | '\'' | '`') => _ = quoted(cursor),
            _ => _ = cursor.bump(),
        }
    }
}

const KEPT: &str = "this comment is written into the result: below the last action, a comment \
                    needs a space after {* and before *}";
const OF_JINJA: &str = "jet copies {# #} as plain text: write {* *}";
const OF_SHELL: &str = "jet drops all from here to the next *} as a comment: for the shell, \
                        write [[ \"{*\" ]]";
const ABOVE_SHEBANG: &str = "this comment leaves an empty line above #!: move it down";
