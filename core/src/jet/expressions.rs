//! Parses expressions, from the lowest precedence to the highest.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use super::ast::{Arguments, Expr, ExprKind, Operator};
use super::lexer::{Keyword, TokenKind};
use super::parser::Parser;
use crate::error::{Error, JetFault, Result};
use crate::span::Span;
use crate::text::{brief, float, literal};
use crate::value::Text;

/// The maximum height of an expression's syntax tree.
const HEIGHT: u16 = 150;

impl Parser<'_> {
    pub(super) fn parse_expression(&mut self) -> Result<Expr> {
        self.enter()?;
        let condition = self.logical()?;
        let expression = if self.eat("?") {
            let then = self.parse_expression()?;
            self.expect(":", ": and the other value")?;
            let otherwise = self.parse_expression()?;
            let span = condition.span.to(otherwise.span);
            Expr::new(
                ExprKind::Ternary(Box::new([condition, then, otherwise])),
                span,
            )
        } else {
            condition
        };
        self.leave();
        Ok(expression)
    }

    /// Parses `&&` and `||`, which have the same precedence.
    fn logical(&mut self) -> Result<Expr> {
        let mut left = self.equality()?;
        loop {
            let operator = match self.peek().kind {
                TokenKind::Operator("&&") | TokenKind::Keyword(Keyword::And) => Operator::And,
                TokenKind::Operator("||") | TokenKind::Keyword(Keyword::Or) => Operator::Or,
                _ => return Ok(left),
            };
            self.next();
            left = binary(operator, left, self.equality()?);
            self.bounded(&left)?;
        }
    }

    fn equality(&mut self) -> Result<Expr> {
        self.binary_level(
            &[("==", Operator::Equal), ("!=", Operator::NotEqual)],
            Self::comparison,
        )
    }

    fn comparison(&mut self) -> Result<Expr> {
        const LEVEL: &[(&str, Operator)] = &[
            (">", Operator::Greater),
            (">=", Operator::GreaterEqual),
            ("<", Operator::Less),
            ("<=", Operator::LessEqual),
        ];
        let left = self.binary_level(LEVEL, Self::sum)?;
        self.membership(left)
    }

    /// Parses `in` or `not in` after `item`, if there is one. Elsewhere, `in` is an ordinary name.
    #[inline(never)]
    fn membership(&mut self, item: Expr) -> Result<Expr> {
        let start = self.at;
        let mut word = self.next();
        let is_negated = word.kind == TokenKind::Keyword(Keyword::Not);
        if is_negated {
            word = self.next();
        }
        if word.kind != TokenKind::Identifier || word.span.of(self.source.text()) != "in" {
            self.at = start;
            return Ok(item);
        }
        self.enter()?;
        let all = self.sum()?;
        self.leave();
        let span = item.span.to(all.span);
        let test = Expr::new(ExprKind::In(Box::new(item), Box::new(all)), span);
        Ok(if is_negated {
            Expr::new(ExprKind::Not(Box::new(test)), span)
        } else {
            test
        })
    }

    /// Parses `??` after `value`, if there is one. It binds more tightly than other operators.
    #[inline(never)]
    fn with_default(&mut self, value: Expr) -> Result<Expr> {
        if !self.eat("??") {
            return Ok(value);
        }
        self.enter()?;
        let default = self.unary()?;
        self.leave();
        if matches!(
            self.peek().kind,
            TokenKind::Operator("+" | "-" | "*" | "/" | "%")
        ) {
            let token = self.next();
            return self.unexpected(&token, "parentheses, as in (a ?? b) + c or a ?? (b + c)");
        }
        let span = value.span.to(default.span);
        Ok(Expr::new(
            ExprKind::Default(Box::new(value), Box::new(default)),
            span,
        ))
    }

    fn sum(&mut self) -> Result<Expr> {
        self.binary_level(
            &[("+", Operator::Add), ("-", Operator::Subtract)],
            Self::product,
        )
    }

    fn product(&mut self) -> Result<Expr> {
        const LEVEL: &[(&str, Operator)] = &[
            ("*", Operator::Multiply),
            ("/", Operator::Divide),
            ("%", Operator::Remainder),
        ];
        self.binary_level(LEVEL, Self::unary)
    }

    fn binary_level(
        &mut self,
        level: &[(&str, Operator)],
        operand: fn(&mut Self) -> Result<Expr>,
    ) -> Result<Expr> {
        let mut left = operand(self)?;
        loop {
            let TokenKind::Operator(found) = self.peek().kind else {
                return Ok(left);
            };
            let Some((_, operator)) = level.iter().find(|(text, _)| *text == found) else {
                return Ok(left);
            };
            self.next();
            left = binary(*operator, left, operand(self)?);
            self.bounded(&left)?;
        }
    }

    fn unary(&mut self) -> Result<Expr> {
        let token = self.peek().clone();
        match token.kind {
            TokenKind::Operator("!") | TokenKind::Keyword(Keyword::Not) => {
                self.next();
                self.enter()?;
                let of = self.equality()?;
                self.leave();
                let span = token.span.to(of.span);
                Ok(Expr::new(ExprKind::Not(Box::new(of)), span))
            }
            TokenKind::Operator(sign @ ("-" | "+")) => {
                self.next();
                let of = self.operand()?;
                let span = token.span.to(of.span);
                Ok(Expr::new(
                    ExprKind::Sign {
                        negative: sign == "-",
                        of: Box::new(of),
                    },
                    span,
                ))
            }
            _ => {
                let value = self.operand()?;
                self.with_default(value)
            }
        }
    }

    /// Parses a value with the fields, calls and indices after it.
    fn operand(&mut self) -> Result<Expr> {
        let mut node = self.term()?;
        loop {
            self.bounded(&node)?;
            if self.peek_any().kind == TokenKind::Field {
                node = self.fields(node)?;
            }
            if !matches!(
                node.kind,
                ExprKind::Identifier(_)
                    | ExprKind::Call(..)
                    | ExprKind::Field(_)
                    | ExprKind::Chain(..)
                    | ExprKind::Index(..)
                    | ExprKind::Default(..)
            ) {
                return Ok(node);
            }
            if self.eat("(") {
                let arguments = self.arguments()?;
                let close = self.expect(")", "a closing parenthesis")?;
                let span = node.span.to(close.span);
                node = Expr::new(ExprKind::Call(Box::new(node), arguments), span);
            } else if self.eat("[") {
                node = self.index(node)?;
            } else {
                return Ok(node);
            }
        }
    }

    fn fields(&mut self, node: Expr) -> Result<Expr> {
        let mut names = Vec::new();
        let mut span = node.span;
        while self.peek().kind == TokenKind::Field {
            let token = self.next();
            span = span.to(token.span);
            names.push(self.field_name(token.span));
        }
        let kind = match node.kind {
            ExprKind::Field(mut first) => {
                first.append(&mut names);
                ExprKind::Field(first)
            }
            ExprKind::Bool(_) | ExprKind::Text(_) | ExprKind::Number(_) | ExprKind::Nil => {
                let found = JetFault::UnexpectedToken(
                    "a field".into(),
                    "an operator: a literal has no fields",
                );
                return Err(self.fault(span, found));
            }
            _ => ExprKind::Chain(Box::new(node), names),
        };
        Ok(Expr::new(kind, span))
    }

    fn field_name(&self, span: Span) -> Text {
        span.of(self.source.text()).trim_start_matches('.').into()
    }

    /// Parses an index or a slice after its `[`.
    fn index(&mut self, base: Expr) -> Result<Expr> {
        let mut first = None;
        if !self.is(":") {
            first = Some(self.parse_expression()?);
        }
        let slices = self.eat(":");
        let mut last = None;
        if slices && !self.is("]") {
            last = Some(Box::new(self.parse_expression()?));
        }
        let close = self.expect("]", "a closing bracket")?;
        let span = base.span.to(close.span);
        let base = Box::new(base);
        let kind = match (slices, first) {
            (false, Some(index)) => ExprKind::Index(base, Box::new(index)),
            (_, first) => ExprKind::Slice(base, first.map(Box::new), last),
        };
        Ok(Expr::new(kind, span))
    }

    pub(super) fn arguments(&mut self) -> Result<Arguments> {
        let mut arguments = Arguments::default();
        loop {
            if self.is(")") {
                return Ok(arguments);
            }
            let argument = self.parse_expression()?;
            if matches!(argument.kind, ExprKind::Underscore) {
                if arguments.has_slot {
                    let fault = JetFault::UnexpectedToken(
                        "a second _".into(),
                        "at most one _ for the piped value",
                    );
                    return Err(self.fault(argument.span, fault));
                }
                arguments.has_slot = true;
            }
            arguments.list.push(argument);
            if !self.eat(",") {
                return Ok(arguments);
            }
        }
    }

    fn term(&mut self) -> Result<Expr> {
        let token = self.next();
        let span = token.span;
        let written = span.of(self.source.text());
        let kind = match token.kind {
            TokenKind::Identifier => ExprKind::Identifier(self.name(span)),
            TokenKind::Underscore => ExprKind::Underscore,
            TokenKind::Keyword(Keyword::Nil) => ExprKind::Nil,
            TokenKind::Field => ExprKind::Field(vec![self.field_name(span)]),
            TokenKind::Bool(value) => ExprKind::Bool(value),
            TokenKind::Character => ExprKind::Number(self.character(span, written)?),
            TokenKind::Number => ExprKind::Number(
                number(written)
                    .ok_or_else(|| self.fault(span, JetFault::BadNumber(brief(written))))?,
            ),
            TokenKind::Quoted => ExprKind::Text(self.quoted(span, written)?.into()),
            TokenKind::Raw => ExprKind::Text(written.trim_matches('`').replace('\r', "").into()),
            TokenKind::Operator("(") => {
                let inner = self.parse_expression()?;
                let close = self.peek_any().clone();
                if close.kind != TokenKind::Operator(")") {
                    return self.unexpected(&close, "a closing parenthesis");
                }
                self.next();
                return Ok(inner);
            }
            _ => return self.unexpected(&token, "a value"),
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

    /// Limits the height of an expression tree. A long chain of operators builds a deep tree even
    /// though its source text is not nested.
    fn bounded(&self, expr: &Expr) -> Result<()> {
        if expr.height <= HEIGHT {
            return Ok(());
        }
        Err(Error::limit(format!(
            "expression has more than {HEIGHT} operators in a row"
        ))
        .at(self.source.at(expr.span)))
    }
}

fn binary(operator: Operator, left: Expr, right: Expr) -> Expr {
    let span = left.span.to(right.span);
    Expr::new(
        ExprKind::Binary(operator, Box::new(left), Box::new(right)),
        span,
    )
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
