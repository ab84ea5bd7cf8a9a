//! Parses the operands of expressions.
//!
//! ```text
//! operand   = (atom | "(" expression ")") suffix*
//! atom      = literal | NAME | FIELD | "_"
//! literal   = NUMBER | CHARACTER | QUOTED | RAW | "true" | "false" | "nil"
//! suffix    = FIELD+                                 not after white space or a literal
//!           | "(" arguments ")"                      only after a name, field, call, index or `??`
//!           | "[" expression "]"                     likewise
//!           | "[" expression? ":" expression? "]"    likewise
//! arguments = (expression ",")* expression?          at most one is "_"
//! ```
//!
//! Parentheses leave no node, so they do not change which suffixes are allowed.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec;

use super::tokens::Parser;
use crate::error::{JetFault, Result};
use crate::jet::ast::{Arguments, Expr, ExprKind};
use crate::jet::lexer::TokenKind::{self, Operator};
use crate::span::Span;
use crate::text::{brief, float, literal};
use crate::value::Text;

impl Parser<'_> {
    pub(super) fn operand(&mut self) -> Result<Expr> {
        use ExprKind::{Call, Chain, Default, Field, Identifier, Index};
        let mut value = if self.eat(Operator("(")) {
            let inner = self.parse_expression()?;
            self.expect(Operator(")"), "a closing parenthesis")?;
            self.bounded(&inner)?;
            inner
        } else {
            self.atom()?
        };
        let mut in_path = false;
        loop {
            let next = self.peek();
            value = match (next.kind, &value.kind) {
                (TokenKind::Field, _) if in_path || self.previous().span.end == next.span.start => {
                    self.with_field(value, in_path)?
                }
                (
                    Operator("(" | "["),
                    Identifier(_) | Field(_) | Chain(..) | Call(..) | Index(..) | Default(..),
                ) => self.with_brackets(Box::new(value))?,
                _ => return Ok(value),
            };
            in_path = next.kind == TokenKind::Field;
        }
    }

    /// Applies the next token, a field, to `base`. `in_path` says whether the last suffix was one.
    #[inline(never)]
    fn with_field(&mut self, mut base: Expr, in_path: bool) -> Result<Expr> {
        let field = self.next().span;
        let (name, span) = (field_name(self.text(field)), base.span.to(field));
        match (&mut base.kind, in_path) {
            (ExprKind::Field(names), _) | (ExprKind::Chain(_, names), true) => {
                names.push(name);
                Ok(Expr { span, ..base })
            }
            (ExprKind::Nil | ExprKind::Bool(_) | ExprKind::Number(_) | ExprKind::Text(_), _) => {
                let wanted = "an operator: a literal has no fields";
                Err(self.fault(span, JetFault::UnexpectedToken("a field".into(), wanted)))
            }
            _ => Ok(Expr::new(ExprKind::Chain(Box::new(base), vec![name]), span)),
        }
    }

    /// Applies a call, an index or a slice to `base`.
    fn with_brackets(&mut self, base: Box<Expr>) -> Result<Expr> {
        let start = base.span;
        let (kind, closer, wanted) = if self.next().kind == Operator("(") {
            let call = ExprKind::Call(base, self.arguments()?);
            (call, ")", "a closing parenthesis")
        } else {
            let first = self.expression_unless(Operator(":"))?.map(Box::new);
            let kind = match (first, self.eat(Operator(":"))) {
                (Some(index), false) => ExprKind::Index(base, index),
                (from, _) => {
                    let to = self.expression_unless(Operator("]"))?;
                    ExprKind::Slice(base, from, to.map(Box::new))
                }
            };
            (kind, "]", "a closing bracket")
        };
        let value = Expr::new(kind, start.to(self.expect(Operator(closer), wanted)?));
        self.bounded(&value)?;
        Ok(value)
    }

    pub(super) fn arguments(&mut self) -> Result<Arguments> {
        let mut arguments = Arguments::default();
        while (arguments.list.is_empty() || self.eat(Operator(",")))
            && let Some(argument) = self.expression_unless(Operator(")"))?
        {
            let is_slot = matches!(argument.kind, ExprKind::Underscore);
            if is_slot && arguments.has_slot {
                let wanted = "at most one _ for the piped value";
                let fault = JetFault::UnexpectedToken("a second _".into(), wanted);
                return Err(self.fault(argument.span, fault));
            }
            arguments.has_slot |= is_slot;
            arguments.list.push(argument);
        }
        Ok(arguments)
    }

    #[inline(never)]
    fn atom(&mut self) -> Result<Expr> {
        let token = self.next();
        let (span, written) = (token.span, self.text(token.span));
        let kind = match token.kind {
            TokenKind::Number => match number(written) {
                Some(number) => ExprKind::Number(number),
                None => return Err(self.fault(span, JetFault::BadNumber(brief(written)))),
            },
            TokenKind::Character => ExprKind::Number(self.character(span, written)?),
            TokenKind::Quoted => ExprKind::Text(self.quoted(span, written)?.into()),
            TokenKind::Raw => ExprKind::Text(written.replace(['`', '\r'], "").into()),
            TokenKind::Bool(value) => ExprKind::Bool(value),
            TokenKind::Keyword("nil") => ExprKind::Nil,
            TokenKind::Identifier => ExprKind::Identifier(self.name(span)),
            TokenKind::Field => ExprKind::Field(vec![field_name(written)]),
            TokenKind::Underscore => ExprKind::Underscore,
            _ => return Err(self.unexpected(token, "a value")),
        };
        Ok(Expr::new(kind, span))
    }

    fn quoted(&self, span: Span, written: &str) -> Result<String> {
        let body = written
            .get(1..written.len().saturating_sub(1))
            .unwrap_or("");
        let bad = |what| self.fault(span, JetFault::BadString(what));
        let bytes = literal::unescape(body, &literal::Escapes::GO)
            .map_err(|_| bad("unknown escape after a backslash"))?;
        String::from_utf8(bytes).map_err(|_| bad("text is not UTF-8"))
    }

    fn character(&self, span: Span, written: &str) -> Result<f64> {
        let body = written
            .get(1..written.len().saturating_sub(1))
            .unwrap_or("");
        let bad = || {
            self.fault(
                span,
                JetFault::BadString("single quotes must contain exactly one character"),
            )
        };
        let bytes = literal::unescape(body, &literal::Escapes::GO_CHARACTER).map_err(|_| bad())?;
        if let ([byte], true) = (&*bytes, body.starts_with('\\')) {
            return Ok(f64::from(*byte));
        }
        let text = String::from_utf8(bytes).map_err(|_| bad())?;
        let mut letters = text.chars();
        match (letters.next(), letters.next()) {
            (Some(letter), None) => Ok(f64::from(u32::from(letter))),
            _ => Err(bad()),
        }
    }
}

fn field_name(written: &str) -> Text {
    written.trim_start_matches('.').into()
}

/// Parses a number literal. The result is always a float. An integer literal can be hexadecimal,
/// octal (with a leading zero) or decimal, and must fit in 64 bits.
fn number(written: &str) -> Option<f64> {
    let digits = written.trim_start_matches(['+', '-']);
    let negative = written.starts_with('-');
    let hex = digits
        .strip_prefix("0x")
        .or_else(|| digits.strip_prefix("0X"));
    if hex.is_none()
        && digits
            .bytes()
            .any(|byte| matches!(byte, b'.' | b'e' | b'E'))
    {
        let magnitude = float::parse(digits).ok()?;
        return Some(if negative { -magnitude } else { magnitude });
    }
    let radix = if digits.len() > 1 && digits.starts_with('0') {
        8
    } else {
        10
    };
    let whole = u64::from_str_radix(
        hex.unwrap_or(digits),
        if hex.is_some() { 16 } else { radix },
    )
    .ok()?;
    let most = if digits.len() == written.len() {
        u64::MAX
    } else {
        i64::MAX as u64 + u64::from(negative)
    };
    // Subtract from zero instead of negating, so that `-0` is positive zero.
    (whole <= most).then_some(if negative {
        0.0 - whole as f64
    } else {
        whole as f64
    })
}
