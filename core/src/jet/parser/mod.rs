//! Parses a template into a syntax tree. This module nests the actions, with a stack of open
//! sections. [`actions`], [`expressions`] and [`operands`] have the rest of the grammar.
//!
//! ```text
//! template = list
//! list     = (TEXT | ‹simple› | section)*                  ‹x› is an action
//! section  = ‹if …› list (‹else if …› list)* (‹else› list)? ‹end›
//!          | ‹range …› list (‹else› list)? ‹end›
//!          | ‹block …› list (‹content› list)? ‹end›
//!          | ‹yield … content› list ‹end›
//!          | ‹try› list (‹catch …› list)? ‹end›
//!          | ‹catch …› list ‹end›                          never rendered
//! ```
//!
//! Inside a section, any other `‹else›` or `‹content›` is ignored. Blank texts at the start of the
//! template are dropped.

mod actions;
mod expressions;
mod operands;
mod tokens;

use alloc::boxed::Box;
use alloc::vec;
use alloc::vec::Vec;
use core::mem;

use self::actions::{Action, Head};
use self::tokens::Parser;
use super::Delimiters;
use super::ast::{Block, Catch, Id, If, List, Node, Piece, Range, Variable};
use super::lexer::{Token, TokenKind};
use super::slips::is_used_as_entry;
use crate::error::{JetFault, Result};
use crate::names::Notice;
use crate::span::{Source, Span};
use crate::value::NameMap;

/// A parsed template.
pub(super) struct Parsed {
    pub(super) root: List,
    /// The blocks by name. The last definition of a name wins.
    pub(super) blocks: NameMap<Block>,
    /// The indices of all names in the template.
    pub(super) names: NameMap<Id>,
    /// The slips that do not depend on values.
    pub(super) slips: Vec<(Notice<'static>, Span)>,
}

pub(super) fn parse(source: &Source, tokens: &[Token], delimiters: &Delimiters) -> Result<Parsed> {
    let (mut parser, mut tree) = (Parser::new(source, tokens), Tree::default());
    loop {
        let token = parser.next();
        let text = token.span.of(source.text());
        match token.kind {
            TokenKind::Text if tree.is_empty() && text.trim().is_empty() => {}
            TokenKind::Text => {
                parser.braces.search(source.text(), token.span, delimiters);
                tree.append(text.into(), None);
            }
            TokenKind::LeftDelimiter => tree.add_action(&mut parser, token.span)?,
            TokenKind::End if tree.open.is_empty() => break,
            TokenKind::End => return Err(parser.fault(token.span, JetFault::UnexpectedEnd)),
            _ => return Err(parser.unexpected(token, "text or an action")),
        }
    }
    Ok(Parsed {
        root: tree.list,
        blocks: tree.blocks,
        slips: parser.braces.slips(source.text(), tokens),
        names: parser.names,
    })
}

/// A syntax tree under construction.
#[derive(Default)]
struct Tree {
    /// The list that receives the next node.
    list: List,
    open: Vec<Section>,
    blocks: NameMap<Block>,
}

/// A section whose `end` is still to come.
struct Section {
    head: Head,
    /// The list that the section will be added to.
    parent: List,
    /// The first list, once `else` or `content` has ended it.
    body: Option<List>,
    /// Whether its `end` also closes the section around it, as after `else if` and `catch`.
    shares_end: bool,
    /// The index of the first token of the body.
    start: usize,
    /// The number of variables that were declared before the section.
    variables: usize,
}

impl Tree {
    fn is_empty(&self) -> bool {
        self.open.is_empty() && self.list.nodes.is_empty()
    }

    /// Adds the action whose left delimiter is at `span`.
    fn add_action(&mut self, parser: &mut Parser<'_>, span: Span) -> Result<()> {
        parser.depth = self.open.len();
        parser.enter()?;
        let variables = parser.braces.variables.len();
        let is_else_if = parser.previous().kind == TokenKind::Keyword("else");
        match parser.action(self.is_empty())? {
            Action::Variable(variable) => self.append(Box::default(), Some(variable)),
            Action::Simple(node) => {
                self.list.declares |= matches!(&node, Node::Action(Some(set), _) if set.declares);
                self.list.nodes.push(node);
            }
            Action::Head(head) => {
                let is_handler =
                    matches!((self.undivided(), &head), (Some(Head::Try), Head::Catch(_)));
                self.open.push(Section {
                    head,
                    parent: mem::take(&mut self.list),
                    body: None,
                    shares_end: is_else_if || is_handler,
                    start: parser.at,
                    variables,
                });
            }
            Action::Boundary(word) if self.open.is_empty() => {
                return Err(parser.fault(span, JetFault::UnexpectedControl(word)));
            }
            Action::Boundary(word) => match (self.undivided(), word, parser.peek().kind) {
                (_, "end", _) => self.close(parser),
                (Some(Head::If(..)), "else", TokenKind::Keyword("if")) => {
                    self.divide(parser);
                    self.add_action(parser, span)?;
                }
                (Some(Head::If(..) | Head::Range(..)), "else", _)
                | (Some(Head::Block(_)), "content", _) => self.divide(parser),
                _ => self.list.nodes.push(Node::Stray),
            },
        }
        Ok(())
    }

    /// The head of the innermost section, if its first list has not ended.
    fn undivided(&self) -> Option<&Head> {
        let section = self.open.last()?;
        section.body.is_none().then_some(&section.head)
    }

    /// Starts the second list of the innermost section.
    fn divide(&mut self, parser: &Parser<'_>) {
        if let Some(section) = self.open.last_mut() {
            section.inspect_body(parser);
            section.body = Some(mem::take(&mut self.list));
        }
    }

    /// Turns the sections that an `end` closes into nodes.
    fn close(&mut self, parser: &mut Parser<'_>) {
        let mut catch = None;
        while let Some(mut section) = self.open.pop() {
            section.inspect_body(parser);
            parser.braces.variables.truncate(section.variables);
            let last = mem::replace(&mut self.list, section.parent);
            let (body, otherwise) = match section.body {
                Some(body) => (body, Some(last)),
                None => (last, None),
            };
            self.list.nodes.push(match section.head {
                Head::If(set, condition) => Node::If(If {
                    set,
                    condition,
                    body,
                    otherwise,
                }),
                Head::Range(set, over, span) => Node::Range(Range {
                    set,
                    over,
                    body,
                    otherwise,
                    span,
                }),
                Head::Block(head) => {
                    let (name, content) = (head.name.clone(), otherwise);
                    self.blocks.insert(
                        name.clone(),
                        Block {
                            head,
                            body,
                            content,
                        },
                    );
                    Node::Block(name)
                }
                Head::Yield(call) => Node::Yield(call, Some(body)),
                Head::Try => Node::Try(body, catch.take()),
                Head::Catch(variable) if section.shares_end => {
                    catch = Some(Catch { variable, body });
                    continue;
                }
                Head::Catch(_) => Node::Stray,
            });
            if !section.shares_end {
                break;
            }
        }
    }

    /// Appends a part of a text node. Adjacent parts are joined.
    fn append(&mut self, before: Box<str>, variable: Option<Variable>) {
        let piece = Piece { before, variable };
        let Some(Node::Text(pieces)) = self.list.nodes.last_mut() else {
            return self.list.nodes.push(Node::Text(vec![piece]));
        };
        match pieces.last_mut() {
            Some(last) if last.variable.is_none() && piece.before.is_empty() => {
                last.variable = piece.variable;
            }
            _ => pieces.push(piece),
        }
    }
}

impl Section {
    /// Notes how a loop uses its only variable, if the parser has just reached the end of its body.
    fn inspect_body(&mut self, parser: &Parser<'_>) {
        if let (Head::Range(Some(set), ..), None) = (&mut self.head, &self.body)
            && let [variable] = &*set.left
        {
            let body = parser.since(self.start);
            set.is_used_as_entry = is_used_as_entry(parser.source.text(), variable.span, body);
        }
    }
}
