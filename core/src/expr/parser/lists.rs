//! Items with commas between them: the arguments of calls, and the literals of lists and maps.

use alloc::vec::Vec;

use crate::error::expr::ExprFault;
use crate::span::Span;

use super::{Parsed, Parser};
use crate::expr::ast::{Id, Loop, Node};
use crate::expr::builtins::{self, Builtin};
use crate::expr::lexer::{Operator, Tok};

/// The construct that the items belong to.
#[derive(Clone, Copy)]
pub(super) enum Owner {
    List,
    Map,
    /// A call whose first child is the function.
    Call,
    Builtin(&'static Builtin),
    Loop(Loop),
}

impl Owner {
    fn brackets(self) -> [u8; 2] {
        match self {
            Self::List => *b"[]",
            Self::Map => *b"{}",
            Self::Call | Self::Builtin(_) | Self::Loop(_) => *b"()",
        }
    }

    /// Whether a comma may end `count` items. A loop must have its optional arguments for that.
    fn allows_last_comma(self, count: usize) -> bool {
        !matches!(self, Self::Loop(kind) if count < kind.arity().1)
    }
}

/// The items that have been parsed so far.
struct Items {
    owner: Owner,
    ids: Vec<Id>,
    /// The offset at which the predicate of a loop starts.
    predicate: u32,
}

impl Parser<'_> {
    /// Parses a call of the function `name`. `piped` is the left side of a pipe, which becomes the
    /// first argument.
    pub(super) fn call(&mut self, name: Span, piped: Option<Id>) -> Parsed {
        let written = name.of(self.text);
        let known = Loop::named(written).map(Owner::Loop);
        let known = known.or_else(|| builtins::find(written).map(Owner::Builtin));
        let mut given = Vec::with_capacity(4);
        if known.is_none() {
            given.push(self.add(Node::Name(name), name)?);
        }
        given.extend(piped);
        self.items(known.unwrap_or(Owner::Call), given, name)
    }

    /// Parses items with their brackets, and makes the node of `owner`. `ids` are its children
    /// from before the bracket.
    pub(super) fn items(&mut self, owner: Owner, ids: Vec<Id>, span: Span) -> Parsed {
        let [open, close] = owner.brackets();
        let mut items = Items {
            owner,
            ids,
            predicate: 0,
        };
        self.expect_bracket(open)?;
        let in_outer_predicate = self.in_predicate;
        let mut is_done = self.current.opens(close);
        while !is_done {
            let id = self.item(&mut items)?;
            self.in_predicate = in_outer_predicate;
            items.ids.push(id);
            is_done = !self.eat(Operator::Comma)?
                || (self.current.opens(close) && owner.allows_last_comma(items.ids.len()));
        }
        let node = self.node_of(&items)?;
        self.expect_bracket(close)?;
        self.add(node, span)
    }

    fn item(&mut self, items: &mut Items) -> Parsed {
        match (items.owner, items.ids.len()) {
            (Owner::Loop(_), 1) => {
                items.predicate = self.current.span.start;
                self.in_predicate = true;
                self.count()?;
                match self.current.tok {
                    Tok::Bracket(b'{') => self.block(),
                    _ => self.expression(),
                }
            }
            (Owner::Loop(kind), count) if count == kind.arity().1 => Err(self.unexpected()),
            (Owner::Map, _) => {
                items.ids.push(self.key()?);
                self.expect(Operator::Colon)?;
                self.count()?;
                self.expression()
            }
            (Owner::List | Owner::Call | Owner::Builtin(_) | Owner::Loop(_), _) => {
                self.expression()
            }
        }
    }

    fn node_of(&mut self, items: &Items) -> Parsed<Node> {
        let children = self.ast.children(&items.ids);
        Ok(match items.owner {
            Owner::List => Node::List(children),
            Owner::Map => Node::Map(children),
            Owner::Call => Node::Call(children),
            Owner::Builtin(builtin) => Node::Builtin(builtin, children),
            Owner::Loop(kind) if children.len() < kind.arity().0 && self.current.opens(b')') => {
                return Err(self.here(ExprFault::MissingArgument(kind.name().into())));
            }
            Owner::Loop(_) if children.len() == 2 && self.current.is(Operator::Semicolon) => {
                return Err(self.here(ExprFault::PredicateBraces));
            }
            Owner::Loop(kind) => Node::Loop {
                kind,
                arguments: children,
                predicate: items.predicate,
            },
        })
    }

    fn key(&mut self) -> Parsed {
        let text = match &self.current.tok {
            Tok::Bracket(b'(') => return self.expression(),
            Tok::Text(text) => text.clone(),
            Tok::Name | Tok::Number => self.current.span.of(self.text).into(),
            _ => return Err(self.here(ExprFault::MapKey(self.spelled()))),
        };
        self.leaf(Node::Text(text))
    }
}
