//! Parses expressions, from the lowest precedence to the highest.
//!
//! ```text
//! expression = logical ("?" expression ":" expression)?
//! logical    = equality (("&&" | "and" | "||" | "or") equality)*
//! equality   = comparison (("==" | "!=") comparison)*
//! comparison = sum (("<" | "<=" | ">" | ">=") sum)* ("not"? "in" sum)?
//! sum        = product (("+" | "-") product)*
//! product    = unary (("*" | "/" | "%") unary)*
//! unary      = ("!" | "not") equality | ("+" | "-") operand | operand ("??" unary)?
//! ```

use alloc::boxed::Box;
use alloc::format;

use super::tokens::Parser;
use crate::error::{Error, Result};
use crate::jet::ast::{Expr, ExprKind, Operator};
use crate::jet::lexer::TokenKind;

/// The maximum height of an expression's syntax tree.
const HEIGHT: u16 = 150;

impl Parser<'_> {
    pub(super) fn parse_expression(&mut self) -> Result<Expr> {
        self.enter()?;
        let condition = self.logical()?;
        let expression = if self.eat(TokenKind::Operator("?")) {
            let then = self.parse_expression()?;
            self.expect(TokenKind::Operator(":"), ": and the other value")?;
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

    /// Parses an expression, unless the next token is `end`.
    pub(super) fn expression_unless(&mut self, end: TokenKind) -> Result<Option<Expr>> {
        let is_present = self.peek().kind != end;
        is_present.then(|| self.parse_expression()).transpose()
    }

    /// Parses `&&` and `||`, which have the same precedence.
    fn logical(&mut self) -> Result<Expr> {
        let mut left = self.equality()?;
        loop {
            let operator = match self.peek().kind {
                TokenKind::Operator("&&") | TokenKind::Keyword("and") => Operator::And,
                TokenKind::Operator("||") | TokenKind::Keyword("or") => Operator::Or,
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
        let is_negated = word.kind == TokenKind::Keyword("not");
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
        if !self.eat(TokenKind::Operator("??")) {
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
            return Err(self.unexpected(token, "parentheses, as in (a ?? b) + c or a ?? (b + c)"));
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
        let token = self.peek();
        match token.kind {
            TokenKind::Operator("!") | TokenKind::Keyword("not") => {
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

    /// Limits the height of an expression tree. A long chain of operators builds a deep tree even
    /// though its source text is not nested.
    pub(super) fn bounded(&self, expr: &Expr) -> Result<()> {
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
