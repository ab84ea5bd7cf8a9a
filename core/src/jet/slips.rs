//! Finds valid code that means something else in jet than in Jinja.

use alloc::format;
use alloc::vec::Vec;

use super::ast::{Expr, ExprKind, Set};
use super::lexer::{Keyword, Token, TokenKind, is_word};
use super::render::Runtime;
use super::value::Val;
use crate::collect::CollectSmall;
use crate::error::Result;
use crate::names::Notice;
use crate::span::Span;
use crate::value::Value;

/// The search for a variable of the template that is written as `{{ name }}`.
#[derive(Default)]
pub(super) struct Braces {
    /// The declarations of the variables that are visible at the parser's position.
    pub(super) variables: Vec<Span>,
    found: Option<Span>,
}

impl Braces {
    /// Searches the plain text at `span`.
    #[inline(never)]
    pub(super) fn search(&mut self, source: &str, span: Span) {
        let mut rest = span.of(source);
        while self.found.is_none()
            && let Some((before, after)) = rest.split_once("{{")
        {
            rest = after.trim_start_matches(['-', ' ']);
            let name = &rest[..rest.len() - rest.trim_start_matches(is_word).len()];
            let mut visible = self.variables.iter().rev().take(MOST_VARIABLES);
            // `${{ name }}` belongs to GitHub's workflows, and `_("text")` translates.
            if name != "_"
                && !before.ends_with('$')
                && visible.any(|known| known.of(source) == name)
            {
                let start = span.end as usize - rest.len();
                self.found = Some(Span::new(start, start + name.len()));
            }
        }
    }

    /// The warning for what was found. It is a mistake if no action reads the variable.
    pub(super) fn notice(&self, source: &str, tokens: &[Token]) -> Option<(Notice<'static>, Span)> {
        let span = self.found?;
        let name = span.of(source);
        // The output may be a Jinja template with a variable of the same name.
        if ["for", "set"]
            .iter()
            .any(|word| source.contains(&*format!("{{% {word} {name} ")))
        {
            return None;
        }
        let text = "a variable of jet between {{ and }} is treated as plain text: write [[ name ]]; \
            to keep the braces, write [[ `{{ name }}` ]]";
        let is_read = tokens
            .iter()
            .filter(|token| token.span.of(source) == name)
            .count()
            > 1;
        Some((
            if is_read {
                Notice::Doubt(text)
            } else {
                Notice::Mistake(text)
            },
            span,
        ))
    }
}

/// Whether the body of a loop only prints its variable or compares it with text, and does not read
/// the entry from `.`.
#[inline(never)]
pub(super) fn is_used_as_entry(source: &str, variable: Span, body: &[Token]) -> bool {
    use TokenKind::{Field, Identifier, LeftDelimiter, Operator, Quoted, RightDelimiter};
    let name = variable.of(source);
    let tokens: Vec<&Token> = body
        .iter()
        .filter(|token| token.kind != TokenKind::Space)
        .collect_small();
    let mut is_used = false;
    for window in tokens.windows(4) {
        let [before, token, next, after] = window else {
            break;
        };
        let written = token.span.of(source);
        match (&before.kind, &token.kind) {
            (Identifier | Field | Operator(")" | "]"), Field) => {}
            // A block can read `.` too.
            (_, Field | TokenKind::Keyword(Keyword::Yield)) => return false,
            (_, Identifier) if written == "." => return false,
            (before, Identifier) if written == name => match (before, &next.kind, &after.kind) {
                (LeftDelimiter | Operator("("), RightDelimiter | Operator("|" | ")"), _)
                | (_, Operator("==" | "!="), Quoted)
                | (_, Field, _) => is_used = true,
                _ => return false,
            },
            _ => {}
        }
    }
    is_used && !name.ends_with("index") && !name.ends_with("idx")
}

impl Runtime<'_> {
    /// Warns if a loop takes the index of a list for its entry.
    #[inline(never)]
    pub(super) fn notice_index(&self, set: Option<&Set>, over: &Val, span: Span) -> Result<()> {
        let is_list = matches!(
            over,
            Val::Plain(Value::List(_))
                | Val::Inside(Value::List(_))
                | Val::Texts(_)
                | Val::Ints(1.., _)
        );
        if !is_list || !set.is_some_and(|set| set.is_used_as_entry) {
            return Ok(());
        }
        let text = "the only variable of a range is the index 0, 1, …: for the entries write \
            range _, x := list; for the index write range i, _ := list";
        self.notice(Notice::Doubt(text), span)
    }

    /// Warns if `expr`, which is in a place for text, is a character such as `'y'`.
    #[inline(never)]
    pub(super) fn notice_character(&self, expr: &Expr) -> Result<()> {
        if !matches!(expr.kind, ExprKind::Number(_))
            || !expr.span.of(self.template.source.text()).starts_with('\'')
        {
            return Ok(());
        }
        let text = "in jet, single quotes give the number of a character: write double quotes, or the number";
        self.notice(Notice::Mistake(text), expr.span)
    }
}

/// The maximum number of variables that are compared with a name in braces.
const MOST_VARIABLES: usize = 32;
