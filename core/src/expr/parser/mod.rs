//! Builds the syntax tree of an expression.
//!
//! ```text
//! sequence    = expression (";" expression)*           the whole text may also end with ";"
//! expression  = declaration | conditional | choice
//! declaration = "let" NAME "=" expression ";" sequence
//! conditional = "if" expression block alternative
//! alternative = "else" (conditional | block)
//! block       = "{" sequence "}"
//!
//! choice      = pipeline ("?" expression? ":" expression)*
//! pipeline    = term infixes ("|" call infixes)*
//! infixes     = ((BINARY | "not" NEGATABLE) term)*     grouped by `Binary::precedence`
//!
//! term        = NUMBER | "true" | "false" | "nil" | base postfix*
//! base        = NAME | TEXT | BYTES | "::"? call | list | map | "(" sequence ")"
//!             | UNARY term infixes                     only those above `Unary::precedence`
//!             | "#" NAME? | "." member                 only in a predicate; `.a` is `#.a`
//! postfix     = ("." | "?.") member | "?."? "[" (expression | expression? ":" expression?) "]"
//! member      = (NAME | KEYWORD) arguments?
//!
//! call        = NAME arguments | LOOP "(" expression ("," predicate ("," expression)?)? ","? ")"
//! predicate   = block | expression
//! arguments   = "(" items(expression) ")"
//! list        = "[" items(expression) "]"
//! map         = "{" items(key ":" expression) "}"
//! key         = NAME | NUMBER | TEXT | expression      the expression must start with "("
//! items(x)    = (x ("," x)* ","?)?
//! ```
//!
//! This file has the first group of rules, `operators` the second, `operands` and `postfix` the
//! third, and `lists` the last.

use alloc::string::String;
use alloc::vec::Vec;

use crate::error::expr::ExprFault;
use crate::span::Span;
use crate::text::cursor::Cursor;

use super::ast::{Ast, HEIGHT, Id, Node};
use super::lexer::{self, Fault, Operator, Tok, Token, fault_at};

mod lists;
mod operands;
mod operators;
mod postfix;

/// Maximum number of nodes in an expression, as in the reference.
pub(super) const NODES: usize = 10_000;
/// The maximum nesting depth of brackets, unary operators, `let` and `?:`. Parsing to this depth
/// needs well under 256 KiB of stack.
const DEPTH: usize = 64;

type Parsed<T = Id> = Result<T, Fault>;

/// Parses an expression.
pub(super) fn parse(text: &str) -> Result<Ast, Fault> {
    let mut cursor = Cursor::new(text);
    let current = lexer::token(&mut cursor)?;
    let mut parser = Parser {
        text,
        cursor,
        current,
        ast: Ast::for_text(text.len()),
        nodes: 0,
        depth: 0,
        in_predicate: false,
    };
    let root = parser.sequence()?;
    if parser.current.tok != Tok::End {
        return Err(parser.unexpected());
    }
    parser.ast.root = Some(root);
    Ok(parser.ast)
}

struct Parser<'a> {
    text: &'a str,
    /// The position after `current`.
    cursor: Cursor<'a>,
    current: Token,
    ast: Ast,
    /// The number of nodes that the reference's tree would have, which is a bit larger than ours.
    nodes: usize,
    depth: usize,
    /// Whether this is inside a predicate, where `#` and `.name` are allowed.
    in_predicate: bool,
}

impl Parser<'_> {
    // Tokens

    /// Moves to the next token and returns the current one.
    fn advance(&mut self) -> Parsed<Token> {
        let next = lexer::token(&mut self.cursor)?;
        Ok(core::mem::replace(&mut self.current, next))
    }

    fn eat(&mut self, operator: Operator) -> Parsed<bool> {
        let found = self.current.is(operator);
        if found {
            self.advance()?;
        }
        Ok(found)
    }

    fn expect(&mut self, operator: Operator) -> Parsed<Token> {
        if self.current.is(operator) {
            self.advance()
        } else {
            Err(self.unexpected())
        }
    }

    fn expect_bracket(&mut self, bracket: u8) -> Parsed<Token> {
        if self.current.opens(bracket) {
            self.advance()
        } else {
            Err(self.unexpected())
        }
    }

    fn expect_name(&mut self) -> Parsed<Token> {
        if self.current.tok == Tok::Name {
            self.advance()
        } else {
            Err(self.unexpected())
        }
    }

    #[cold]
    fn unexpected(&self) -> Fault {
        let fault = match &self.current.tok {
            Tok::End => ExprFault::UnexpectedEnd,
            _ => ExprFault::UnexpectedToken(self.spelled()),
        };
        fault_at(fault, self.current.span)
    }

    /// The text of the current token, cut to 40 characters.
    fn spelled(&self) -> String {
        match &self.current.tok {
            Tok::End => "the end".into(),
            _ => self.current.span.of(self.text).chars().take(40).collect(),
        }
    }

    #[cold]
    fn here(&self, fault: ExprFault) -> Fault {
        fault_at(fault, self.current.span)
    }

    // Nodes

    fn count(&mut self) -> Parsed<()> {
        self.nodes += 1;
        if self.nodes > NODES {
            Err(self.here(ExprFault::Nodes(NODES)))
        } else {
            Ok(())
        }
    }

    fn add(&mut self, node: Node, span: Span) -> Parsed {
        self.count()?;
        self.add_uncounted(node, span)
    }

    fn add_uncounted(&mut self, node: Node, span: Span) -> Parsed {
        match self.ast.add(node, span) {
            Some(id) => Ok(id),
            None => Err(self.here(ExprFault::Depth(HEIGHT))),
        }
    }

    /// Enters a nested construct. After an error [`Self::leave`] need not be called.
    fn enter(&mut self) -> Parsed<()> {
        self.depth += 1;
        if self.depth > DEPTH {
            Err(self.here(ExprFault::Depth(DEPTH)))
        } else {
            Ok(())
        }
    }

    fn leave(&mut self) {
        self.depth -= 1;
    }

    // Grammar rules

    fn sequence(&mut self) -> Parsed {
        let (mut earlier, mut last) = (Vec::new(), self.expression()?);
        while self.eat(Operator::Semicolon)? && self.current.tok != Tok::End {
            earlier.push(core::mem::replace(&mut last, self.expression()?));
        }
        let Some(&first) = earlier.first() else {
            return Ok(last);
        };
        earlier.push(last);
        let all = self.ast.children(&earlier);
        self.add(Node::Sequence(all), self.ast.span(first))
    }

    /// Parses an expression of the lowest precedence, including `let`, `if` and `?:`.
    fn expression(&mut self) -> Parsed {
        self.enter()?;
        let node = match self.current.tok {
            Tok::Operator(Operator::Let) => self.declaration()?,
            Tok::Operator(Operator::If) => self.conditional()?,
            _ => self.choice()?,
        };
        self.leave();
        Ok(node)
    }

    fn declaration(&mut self) -> Parsed {
        self.advance()?;
        let name = self.expect_name()?.span;
        self.expect(Operator::Equal)?;
        let value = self.expression()?;
        self.expect(Operator::Semicolon)?;
        let body = self.sequence()?;
        self.add(Node::Let { value, body }, name)
    }

    fn conditional(&mut self) -> Parsed {
        let keyword = self.advance()?.span;
        let node = Node::If {
            condition: self.expression()?,
            yes: self.block()?,
            no: self.alternative()?,
        };
        self.add_uncounted(node, keyword)
    }

    fn alternative(&mut self) -> Parsed {
        self.expect(Operator::Else)?;
        match self.current.tok {
            Tok::Operator(Operator::If) => self.expression(),
            _ => self.block(),
        }
    }

    fn block(&mut self) -> Parsed {
        self.enclosed(*b"{}")
    }

    fn enclosed(&mut self, [open, close]: [u8; 2]) -> Parsed {
        self.expect_bracket(open)?;
        let body = self.sequence()?;
        self.expect_bracket(close)?;
        Ok(body)
    }
}
