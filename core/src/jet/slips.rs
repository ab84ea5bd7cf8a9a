//! Finds valid code that means something else in jet than in Jinja or in bash.

use alloc::format;
use alloc::vec::Vec;

use super::Delimiters;
use super::ast::{Expr, ExprKind, Operator, Set};
use super::lexer::{Token, TokenKind};
use super::render::Runtime;
use super::value::Val;
use crate::error::{Lint, Result, Severity};
use crate::names::{ITEM, KEY, Notice};
use crate::span::Span;
use crate::text::scan::is_word;
use crate::value::Value;

/// The search for a variable of the template that is written as `{{ name }}` or `[ name ]]`.
#[derive(Default)]
pub(super) struct Braces {
    /// The declarations of the variables that are visible at the parser's position.
    pub(super) variables: Vec<Span>,
    /// The first place in braces of each variable.
    found: Vec<Span>,
    half_action: Option<Span>,
}

impl Braces {
    /// Searches the plain text at `span`.
    #[inline(never)]
    pub(super) fn search(&mut self, source: &str, span: Span, delimiters: &Delimiters) {
        if self.half_action.is_none() {
            self.half_action = self.find_half_action(source, span, delimiters);
        }
        let mut rest = span.of(source);
        while self.found.len() < MOST_VARIABLES
            && let Some((before, after)) = rest.split_once("{{")
        {
            rest = after.trim_start_matches(['-', ' ']);
            let name = first_word(rest);
            // `${{ name }}` belongs to GitHub's workflows.
            if !before.ends_with('$')
                && self.is_variable(source, name)
                && !self.found.iter().any(|known| known.of(source) == name)
            {
                let start = span.end as usize - rest.len();
                self.found.push(Span::new(start, start + name.len()));
            }
        }
    }

    fn is_variable(&self, source: &str, name: &str) -> bool {
        let mut visible = self.variables.iter().rev().take(MOST_VARIABLES);
        // `_("text")` translates.
        name != "_" && visible.any(|known| known.of(source) == name)
    }

    /// Finds a right delimiter that closes a single bracket with a variable after it.
    fn find_half_action(&self, source: &str, span: Span, delimiters: &Delimiters) -> Option<Span> {
        let (left, right) = delimiters.pair();
        let (opening, closing) = (left.chars().next()?, right.chars().last()?);
        let mut rest = span.of(source);
        loop {
            let (text, after) = rest.split_once(right)?;
            rest = after;
            let Some((before, code)) = split_at_open_bracket(text, opening, closing) else {
                continue;
            };
            // As in `a[b[i]]` and `<![CDATA[ name ]]>`.
            let follows_value = before.ends_with(is_word) || before.ends_with([']', ')']);
            let is_foreign = (follows_value && !code.starts_with(' ')) || before.ends_with("CDATA");
            let has_variable = code.split('(').any(|part| {
                let name = first_word(part.trim_start_matches(['-', ' ']));
                self.is_variable(source, name) || ["Data", "Facts", ITEM, KEY].contains(&name)
            });
            if has_variable && !is_foreign {
                let end = span.end as usize - rest.len();
                return Some(Span::new(
                    end - right.len() - text.len() + before.len(),
                    end,
                ));
            }
        }
    }

    /// The slips of a whole template, which do not depend on its values.
    pub(super) fn slips(&self, source: &str, tokens: &[Token]) -> Vec<(Notice<'static>, Span)> {
        let mut slips = Vec::new();
        let mut add =
            |text, lint, ceiling, span| slips.push((Notice::Slip(text, lint, ceiling), span));
        for &span in &self.found {
            let name = span.of(source);
            // The output may be a Jinja template with a variable of the same name.
            let is_declared = |word: &&str| source.contains(&*format!("{{% {word} {name} "));
            if ["for", "set"].iter().any(is_declared) {
                continue;
            }
            // The author knows how to print it, so the braces may be for a program such as Grafana.
            let ceiling = if is_printed(name, source, tokens) {
                Severity::Warning
            } else {
                Severity::FailsRun
            };
            add(IN_BRACES, Lint::UnevaluatedText, ceiling, span);
        }
        if let Some(span) = self.half_action {
            add(HALF_ACTION, Lint::HalfDelimiter, Severity::Warning, span);
        }
        let is_include = |token: &&Token| {
            token.kind == TokenKind::Identifier && token.span.of(source) == "includeIfExists"
        };
        if let Some(token) = tokens.iter().find(is_include) {
            add(
                NO_INCLUDE,
                Lint::UnevaluatedText,
                Severity::Warning,
                token.span,
            );
        }
        slips
    }
}

/// Whether an action that prints something reads the variable `name`.
fn is_printed(name: &str, source: &str, tokens: &[Token]) -> bool {
    let is_silent = |token: &Token| {
        matches!(
            token.kind,
            TokenKind::Keyword("if" | "range" | "block" | "catch")
                | TokenKind::Operator(":=" | "=")
        )
    };
    let is_name =
        |token: &Token| token.kind == TokenKind::Identifier && token.span.of(source) == name;
    tokens
        .split(|token| token.kind == TokenKind::LeftDelimiter)
        .any(|action| action.iter().any(is_name) && !action.iter().any(is_silent))
}

/// Whether an expression has only literals. The height of expressions bounds the recursion.
fn is_constant(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Bool(_) | ExprKind::Number(_) | ExprKind::Text(_) => true,
        ExprKind::Not(of) | ExprKind::Sign { of, .. } => is_constant(of),
        ExprKind::Binary(_, left, right) => is_constant(left) && is_constant(right),
        _ => false,
    }
}

fn first_word(text: &str) -> &str {
    &text[..text.len() - text.trim_start_matches(is_word).len()]
}

/// Splits a text at the innermost bracket that its last line leaves open.
fn split_at_open_bracket(text: &str, opening: char, closing: char) -> Option<(&str, &str)> {
    let mut depth = 0_usize;
    for (at, letter) in text.char_indices().rev() {
        if letter == '\n' {
            break;
        } else if letter == opening && depth == 0 {
            return Some((&text[..at], &text[at + letter.len_utf8()..]));
        }
        depth = depth + usize::from(letter == closing) - usize::from(letter == opening);
    }
    None
}

/// Whether the body of a loop only prints its variable or compares it with text, and does not read
/// the entry from `.`.
#[inline(never)]
pub(super) fn is_used_as_entry(source: &str, variable: Span, body: &[Token]) -> bool {
    use TokenKind::{Field, Identifier, LeftDelimiter, Operator, Quoted, RightDelimiter};
    let name = variable.of(source);
    let mut is_used = false;
    for window in body.windows(4) {
        let [before, token, next, after] = window else {
            break;
        };
        let written = token.span.of(source);
        match (&before.kind, &token.kind) {
            (Identifier | Field | Operator(")" | "]"), Field) => {}
            // A block can read `.` too.
            (_, Field | TokenKind::Keyword("yield")) => return false,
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
    /// Reports a test of bash, such as `[[ "$1" == "start" ]]`, if the operation `printed` is one.
    #[inline(never)]
    pub(super) fn notice_shell_test(&self, printed: &Expr) -> Result<()> {
        use Operator::{Add, Divide, Multiply, Remainder, Subtract};
        let is_sum = matches!(
            printed.kind,
            ExprKind::Binary(Add | Subtract | Multiply | Divide | Remainder, ..)
        );
        if is_sum || !is_constant(printed) || self.template.delimiters.pair().0 != "[[" {
            return Ok(());
        }
        let notice = Notice::Slip(SHELL_TEST, Lint::EvaluatedText, Severity::FailsRun);
        self.notice(notice, printed.span)
    }

    /// Reports a loop that takes the index of a list for its entry.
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
        self.notice(
            Notice::Slip(text, Lint::JetNumber, Severity::FailsRun),
            span,
        )
    }

    /// Reports `expr`, which is in a place for text, if it is a character such as `'y'`.
    #[inline(never)]
    pub(super) fn notice_character(&self, expr: &Expr) -> Result<()> {
        if !matches!(expr.kind, ExprKind::Number(_))
            || !expr.span.of(self.template.source.text()).starts_with('\'')
        {
            return Ok(());
        }
        let text = "in jet, single quotes give the number of a character: write double quotes, or the number";
        self.notice(
            Notice::Slip(text, Lint::JetNumber, Severity::FailsRun),
            expr.span,
        )
    }
}

const IN_BRACES: &str = "a variable of jet between {{ and }} is treated as plain text: write \
    [[ name ]]; to keep the braces, write [[ `{{ name }}` ]]";
const HALF_ACTION: &str = "a variable after half a delimiter is treated as plain text: complete the \
    delimiter, as in [[ name ]]; to keep the text, write [[ `TEXT` ]]";
const NO_INCLUDE: &str = "includeIfExists never finds a template: test with fileExists(), and call \
    template() or render()";
const SHELL_TEST: &str = "jet evaluates this test of literals, and prints true or false; if [[ is \
    meant as text, write [[ \"[[\" ]], or choose other delimiters: jet(\"NAME.jet\", \"<%\", \"%>\"), \
    or left_delimiter of a scaffold";

/// The maximum number of variables that are compared with a name in braces.
const MOST_VARIABLES: usize = 32;
