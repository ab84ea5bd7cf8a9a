//! Operands: literals, names, parentheses, and unary operators.

use alloc::vec::Vec;

use crate::error::expr::ExprFault;
use crate::span::Span;
use crate::text::scan;

use super::lists::Owner;
use super::{Parsed, Parser};
use crate::expr::ast::{Binary, Node, Pointer, Unary};
use crate::expr::lexer::{Operator, Tok};

impl Parser<'_> {
    pub(super) fn term(&mut self) -> Parsed {
        let span = self.current.span;
        let written = span.of(self.text);
        let scalar = match written.as_bytes() {
            b"true" => Some(Node::Bool(true)),
            b"false" => Some(Node::Bool(false)),
            b"nil" => Some(Node::Nil),
            _ if matches!(self.current.tok, Tok::Number) => number(written),
            _ => return self.base(span).and_then(|base| self.postfix(base)),
        };
        self.advance()?;
        let node = scalar.ok_or_else(|| self.here(ExprFault::BadLiteral(written.into())))?;
        self.add(node, span)
    }

    fn base(&mut self, span: Span) -> Parsed {
        match &self.current.tok {
            Tok::Name => self.named(),
            Tok::Text(text) => self.leaf(Node::Text(text.clone())),
            Tok::Bytes(bytes) => self.leaf(Node::Bytes(bytes.clone())),
            Tok::Bracket(b'[') => self.items(Owner::List, Vec::new(), span),
            Tok::Bracket(b'{') => self.items(Owner::Map, Vec::new(), span),
            Tok::Bracket(b'(') => self.enclosed(*b"()"),
            Tok::Operator(Operator::Scope) => self.scoped(),
            Tok::Operator(Operator::Not) => self.unary(Unary::NotWord),
            Tok::Operator(Operator::Bang) => self.unary(Unary::Not),
            Tok::Operator(Operator::Binary(Binary::Subtract)) => self.unary(Unary::Minus),
            Tok::Operator(Operator::Binary(Binary::Add)) => self.unary(Unary::Plus),
            Tok::Operator(Operator::Pointer | Operator::Dot) if self.in_predicate => {
                self.pointer(span)
            }
            _ => Err(self.unexpected()),
        }
    }

    /// Takes the current token as `node`.
    pub(super) fn leaf(&mut self, node: Node) -> Parsed {
        let span = self.advance()?.span;
        self.add(node, span)
    }

    fn named(&mut self) -> Parsed {
        let name = self.advance()?.span;
        if self.current.opens(b'(') {
            self.call(name, None)
        } else {
            self.add(Node::Name(name), name)
        }
    }

    /// Parses `::f()`, which is the same as `f()`.
    fn scoped(&mut self) -> Parsed {
        self.advance()?;
        let name = self.expect_name()?.span;
        self.call(name, None)
    }

    fn unary(&mut self, operator: Unary) -> Parsed {
        let span = self.advance()?.span;
        let operand = self.operand(operator.precedence())?;
        self.add(Node::Unary(operator, operand), span)
    }

    /// Parses `#` with its name. Before a dot, the `#` may be left out.
    fn pointer(&mut self, span: Span) -> Parsed {
        let mut pointer = Pointer::Item;
        if self.eat(Operator::Pointer)? && self.current.tok == Tok::Name {
            let name = self.advance()?.span.of(self.text);
            pointer = scan::keyword(name, POINTERS).unwrap_or(Pointer::Unknown);
        }
        self.add(Node::Pointer(pointer), span)
    }
}

/// Converts a number. Underscores may be anywhere, and a leading zero does not mean octal.
fn number(written: &str) -> Option<Node> {
    let (radix, digits) = match written.as_bytes() {
        bytes if bytes.contains(&b'_') => return number(&written.replace('_', "")),
        bytes if bytes.iter().all(u8::is_ascii_digit) => (10, written),
        [b'0', b'b' | b'B', ..] => (2, written.get(2..)?),
        [b'0', b'o' | b'O', ..] => (8, written.get(2..)?),
        [b'0', b'x' | b'X', ..] => (16, written.get(2..)?),
        _ => {
            let float: f64 = written.parse().ok()?;
            return float.is_finite().then_some(Node::Float(float));
        }
    };
    i64::from_str_radix(digits, radix).ok().map(Node::Int)
}

const POINTERS: &[(&str, Pointer)] = &[("index", Pointer::Index), ("acc", Pointer::Accumulator)];
