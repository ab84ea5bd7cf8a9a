//! What can follow an operand: members, indexes and slices.

use crate::error::expr::ExprFault;
use crate::span::Span;

use super::lists::Owner;
use super::{Parsed, Parser};
use crate::expr::ast::{Id, Node};
use crate::expr::lexer::{Operator, Tok, Token, is_word};

impl Parser<'_> {
    pub(super) fn postfix(&mut self, mut node: Id) -> Parsed {
        loop {
            let span = self.current.span;
            if self.current.opens(b'[') {
                self.advance()?;
                node = self.bracketed(node, span, false)?;
            } else if self.current.is(Operator::Dot) {
                self.advance()?;
                node = self.member(node, false)?;
            } else if self.current.is(Operator::QuestionDot) {
                self.advance()?;
                let span = self.current.span;
                if self.current.opens(b'[') {
                    self.advance()?;
                    node = self.bracketed(node, span, true)?;
                } else {
                    node = self.member(node, true)?;
                }
            } else {
                return Ok(node);
            }
        }
    }

    /// Parses a member after its dot. `?.` starts a [`Node::Chain`], and further members extend it.
    fn member(&mut self, base: Id, optional: bool) -> Parsed {
        let inside = match *self.ast.node(base) {
            Node::Chain(inside) => self.field_or_method(inside, optional)?,
            _ if optional => self.field_or_method(base, true)?,
            _ => return self.field_or_method(base, false),
        };
        self.add(Node::Chain(inside), self.ast.span(inside))
    }

    fn field_or_method(&mut self, base: Id, optional: bool) -> Parsed {
        let Token { tok, span: name } = self.advance()?;
        // The name counts as a node. Messages point at the token after it.
        match tok {
            Tok::Name => self.count(),
            Tok::Operator(_) if name.of(self.text).starts_with(is_word) => self.count(),
            Tok::End => Err(self.unexpected()),
            _ => Err(self.here(ExprFault::ExpectedName)),
        }?;
        let field = self.add(
            Node::Field {
                base,
                name,
                optional,
            },
            name,
        )?;
        if !self.current.opens(b'(') {
            return Ok(field);
        }
        self.items(Owner::Call, alloc::vec![field], name)
    }

    /// Parses an index or a slice after its `[`. Only an index can be optional.
    fn bracketed(&mut self, base: Id, span: Span, optional: bool) -> Parsed {
        let (node, is_chain) = match self.up_to_colon()? {
            (Some(key), false) => (
                Node::Index {
                    base,
                    key,
                    optional,
                },
                optional,
            ),
            (from, _) => {
                let to = self.bound(self.current.opens(b']'))?;
                (Node::Slice { base, from, to }, false)
            }
        };
        let mut id = self.add(node, span)?;
        if is_chain {
            id = self.add(Node::Chain(id), span)?;
        }
        self.expect_bracket(b']').map(|_| id)
    }

    /// Parses `expression? ":"?`, the start of an index, a slice or the branches of a choice.
    pub(super) fn up_to_colon(&mut self) -> Parsed<(Option<Id>, bool)> {
        let before = self.bound(self.current.is(Operator::Colon))?;
        Ok((before, self.eat(Operator::Colon)?))
    }

    fn bound(&mut self, is_omitted: bool) -> Parsed<Option<Id>> {
        (!is_omitted).then(|| self.expression()).transpose()
    }
}
