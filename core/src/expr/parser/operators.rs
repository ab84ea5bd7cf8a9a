//! Operators between operands: `? :`, `|`, and the binary operators.

use crate::error::expr::ExprFault;
use crate::span::Span;

use super::{Parsed, Parser};
use crate::expr::ast::{Binary, Id, Node, Unary};
use crate::expr::lexer::{Operator, Tok, Token, fault_at};

/// A binary operator as it is written.
struct Infix {
    operator: Binary,
    span: Span,
    /// The position of a `not` before the operator.
    negation: Option<Span>,
}

impl Parser<'_> {
    /// Messages about a choice point at the token after it.
    pub(super) fn choice(&mut self) -> Parsed {
        let mut value = self.pipeline()?;
        while self.eat(Operator::Question)? {
            let node = match self.up_to_colon()? {
                (_, false) => return Err(self.unexpected()),
                (None, true) => Node::Elvis(value, self.expression()?),
                (Some(yes), true) => Node::If {
                    condition: value,
                    yes,
                    no: self.expression()?,
                },
            };
            value = self.add(node, self.current.span)?;
        }
        Ok(value)
    }

    fn pipeline(&mut self) -> Parsed {
        let mut stage = self.term()?;
        loop {
            let value = self.infixes(stage, 0)?;
            if !self.eat(Operator::Pipe)? {
                return Ok(value);
            }
            let name = self.expect_name()?.span;
            stage = self.call(name, Some(value))?;
        }
    }

    /// Parses the right operand of an operator.
    pub(super) fn operand(&mut self, least: u16) -> Parsed {
        self.enter()?;
        let first = self.term()?;
        let node = self.infixes(first, least)?;
        self.leave();
        Ok(node)
    }

    /// Applies the operators after `left` whose precedence is at least `least`.
    fn infixes(&mut self, mut left: Id, least: u16) -> Parsed {
        while binds(&self.current, least) {
            let Infix {
                operator,
                span,
                negation,
            } = self.infix()?;
            left = match operator {
                Binary::Coalesce => self.defaults(left, span, least),
                _ if operator.is_comparison() => self.comparison(left, operator, span),
                _ => self.pair(left, operator, span),
            }?;
            if let Some(span) = negation {
                left = self.add(Node::Unary(Unary::NotWord, left), span)?;
            }
        }
        Ok(left)
    }

    fn infix(&mut self) -> Parsed<Infix> {
        let start = self.current.span;
        let negation = self.eat(Operator::Not)?.then_some(start);
        let operator = binary(&self.current)
            .filter(|operator| negation.is_none() || NEGATABLE.contains(operator))
            .ok_or_else(|| self.unexpected())?;
        let span = self.advance()?.span;
        Ok(Infix {
            operator,
            span,
            negation,
        })
    }

    fn pair(&mut self, left: Id, operator: Binary, span: Span) -> Parsed {
        let right = self.operand(operator.precedence() + u16::from(!operator.to_the_right()))?;
        self.add(Node::Binary(operator, left, right), span)
    }

    /// Parses the rest of `a ?? b`. Without parentheses, this can only be the left operand of
    /// another `??`.
    fn defaults(&mut self, left: Id, span: Span, least: u16) -> Parsed {
        let pair = self.pair(left, Binary::Coalesce, span)?;
        if !binds(&self.current, least) || binary(&self.current) == Some(Binary::Coalesce) {
            return Ok(pair);
        }
        let Infix { operator, span, .. } = self.infix()?;
        Err(fault_at(ExprFault::MixedCoalesce(operator.text()), span))
    }

    /// Parses `a < b`, or a chain such as `a < b < c`, which is true if all pairs are.
    fn comparison(&mut self, first: Id, operator: Binary, span: Span) -> Parsed {
        let next = self.operand(operator.precedence() + 1)?;
        let pair = self.add(Node::Binary(operator, first, next), span)?;
        if !binary(&self.current).is_some_and(Binary::is_comparison) {
            return Ok(pair);
        }
        let (mut pairs, mut last, mut span) = (alloc::vec![pair], next, span);
        while let Some(operator) = binary(&self.current).filter(|operator| operator.is_comparison())
        {
            span = self.advance()?.span;
            let next = self.operand(operator.precedence() + 1)?;
            pairs.push(self.add(Node::Binary(operator, last, next), span)?);
            self.count()?;
            last = next;
        }
        let children = self.ast.children(&pairs);
        self.add_uncounted(Node::Compare(children), span)
    }
}

fn binary(token: &Token) -> Option<Binary> {
    match token.tok {
        Tok::Operator(Operator::Binary(operator)) => Some(operator),
        _ => None,
    }
}

/// Whether `token` starts an [`Infix`] whose precedence is at least `least`.
fn binds(token: &Token, least: u16) -> bool {
    binary(token)
        .or(token.is(Operator::Not).then_some(Binary::In))
        .is_some_and(|operator| operator.precedence() >= least)
}

/// The operators that can follow `not`. All have the precedence of `in`.
const NEGATABLE: [Binary; 5] = [
    Binary::In,
    Binary::Matches,
    Binary::Contains,
    Binary::StartsWith,
    Binary::EndsWith,
];
