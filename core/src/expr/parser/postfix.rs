//! What can follow an operand: members, indexes and slices.

use crate::error::expr::ExprFault;
use crate::span::Span;

use super::lists::Owner;
use super::{Parsed, Parser};
use crate::expr::ast::{Id, Node};
use crate::expr::lexer::{Operator, Tok, is_word};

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
        let name = self.member_name()?;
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

    /// Takes a name or a keyword.
    fn member_name(&mut self) -> Parsed<Span> {
        self.count()?;
        let token = self.advance()?;
        match token.tok {
            Tok::Name => Ok(token.span),
            Tok::Operator(_) if token.span.of(self.text).starts_with(is_word) => Ok(token.span),
            Tok::End => Err(self.unexpected()),
            _ => Err(self.here(ExprFault::ExpectedName)),
        }
    }

    /// Parses an index or a slice after its `[`. Only an index can be optional.
    fn bracketed(&mut self, base: Id, span: Span, optional: bool) -> Parsed {
        let from = self.bound(self.current.is(Operator::Colon))?;
        let (node, is_chain) = match (from, self.eat(Operator::Colon)?) {
            (Some(key), false) => (
                Node::Index {
                    base,
                    key,
                    optional,
                },
                optional,
            ),
            _ => {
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

    fn bound(&mut self, is_omitted: bool) -> Parsed<Option<Id>> {
        (!is_omitted).then(|| self.expression()).transpose()
    }
}
