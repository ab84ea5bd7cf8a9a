//! Finds the `//` of Jinja and Python, which divides there and starts a comment here.

use super::lexer::{Tok, token};
use super::parser;
use crate::names::ITEM;
use crate::span::Span;
use crate::text::cursor::Cursor;

pub(super) const MESSAGE: &str = "// starts a comment: to divide, write int(A / B); for such a \
                                  comment, write /* */";

/// The first `//` that follows an operand on its line, and whose comment could be a divisor.
pub(super) fn find(code: &str) -> Option<Span> {
    let mut cursor = code.contains("//").then(|| Cursor::new(code))?;
    loop {
        let found = token(&mut cursor).ok().filter(|it| it.tok != Tok::End)?;
        let rest = code[cursor.at()..].trim_start_matches([' ', '\t']);
        if matches!(
            found.tok,
            Tok::Name | Tok::Number | Tok::Bracket(b')' | b']')
        ) && let Some(comment) = rest.strip_prefix("//")
            && is_divisor(comment.lines().next().unwrap_or(""))
        {
            let start = code.len() - rest.len();
            return Some(Span::new(start, start + 2));
        }
    }
}

/// Whether a comment is an expression with a number or with data. Jinja's filters may follow it.
fn is_divisor(comment: &str) -> bool {
    let code = comment.split('|').next().unwrap_or(comment);
    let mut cursor = Cursor::new(code);
    let mut tokens =
        core::iter::from_fn(|| token(&mut cursor).ok().filter(|it| it.tok != Tok::End));
    parser::parse(code).is_ok()
        && tokens.any(|found| match found.tok {
            Tok::Name => match found.span.of(code) {
                "Data" | "Environ" | "Facts" => code.contains(['.', '[']),
                name => name == ITEM,
            },
            other => other == Tok::Number,
        })
}
