//! Parses a template into a syntax tree.
//!
//! Nothing is parsed by recursion: open actions (`if`, `range`, `define`, …) and open parentheses
//! are kept in lists. Both have a maximum depth.

use alloc::boxed::Box;
use alloc::format;
use alloc::vec::Vec;

use super::Options;
use super::ast::{Call, Choice, Definition, Loop, Node, Pipeline, Set, Variable};
use super::lexer::{self, Keyword, Lexeme, Lexer, Token};
use super::scope::Scopes;
use crate::error::{Error, GotmplFault as Fault, Kind, Result};
use crate::names::Signature;
use crate::span::{Source, Span};
use crate::value::{NameMap, NameSet};

mod pipeline;

/// Maximum size of a template in bytes.
const SIZE: usize = 4 << 20;
/// Maximum depth of nested actions.
const NESTING: usize = 100;
/// Maximum depth of parentheses.
const PARENTHESES: usize = 50;

/// Parses a template and all templates that it defines.
pub(super) fn parse(source: &Source, options: &Options<'_>) -> Result<Set> {
    if source.text().len() > SIZE {
        return Err(Error::limit(format!(
            "template is larger than {} MiB",
            SIZE >> 20
        )));
    }
    let mut parser = Parser::new(source, options);
    let outcome = parser.run(options.name);
    if let Some(span) = parser.lexer.exceeded() {
        let text = format!(
            "template has more than {} tokens in its actions",
            lexer::TOKENS
        );
        return Err(Error::limit(text).at(source.at(span)));
    }
    match outcome {
        Ok(()) => Ok(parser.finish()),
        Err(Refusal { kind, span }) => Err(Error::new(kind).at(source.at(span))),
    }
}

/// A parse error and its position. `Parsed` boxes it to keep the parser's results small.
struct Refusal {
    kind: Kind,
    span: Span,
}

type Parsed<T> = core::result::Result<T, Box<Refusal>>;

fn refuse<T>(fault: Fault, span: Span) -> Parsed<T> {
    Err(Box::new(Refusal {
        kind: Kind::Gotmpl(fault),
        span,
    }))
}

fn too_deep<T>(what: &str, limit: usize, span: Span) -> Parsed<T> {
    Err(Box::new(Refusal {
        kind: Kind::Limit(format!("{what} nested deeper than {limit}")),
        span,
    }))
}

struct Parser<'t> {
    text: &'t str,
    lexer: Lexer<'t>,
    /// The next token, if it was read ahead.
    ahead: Option<Lexeme>,
    /// The functions that the caller provides.
    provided: &'t [Signature],
    names: NameMap<Variable>,
    variables: Vec<Box<str>>,
    scopes: Scopes<()>,
    /// The index of each name in `definitions`.
    defined: NameSet,
    definitions: Vec<Definition>,
    /// The nodes of the body being parsed.
    nodes: Vec<Node>,
    open: Vec<Open>,
    /// The number of `range` bodies around the current position, within this definition.
    loops: usize,
}

/// An action whose `end` has not been parsed yet.
struct Open {
    what: What,
    span: Span,
    /// The part of the enclosing body before the action.
    before: Vec<Node>,
    mark: usize,
}

enum What {
    Choice {
        with: bool,
        condition: Pipeline,
        done: Vec<(Pipeline, Vec<Node>)>,
        otherwise: bool,
    },
    Range {
        over: Pipeline,
        body: Option<Vec<Node>>,
    },
    Define {
        name: Box<str>,
        base: usize,
    },
    Block {
        name: Box<str>,
        argument: Pipeline,
        base: usize,
        loops: usize,
        span: Span,
    },
}

impl What {
    fn keyword(&self) -> &'static str {
        match self {
            Self::Choice { with: false, .. } => "if",
            Self::Choice { with: true, .. } => "with",
            Self::Range { .. } => "range",
            Self::Define { .. } => "define",
            Self::Block { .. } => "block",
        }
    }
}

impl<'t> Parser<'t> {
    fn new(source: &'t Source, options: &Options<'t>) -> Self {
        let provided = options.functions;
        let keyword = |name| provided.iter().all(|function| function.name != name);
        let lexer = Lexer::new(
            source.text(),
            options.delimiters,
            (keyword("break"), keyword("continue")),
        );
        let mut parser = Self {
            text: source.text(),
            lexer,
            ahead: None,
            provided,
            names: NameMap::default(),
            variables: Vec::new(),
            scopes: Scopes::new(),
            defined: NameSet::default(),
            definitions: Vec::new(),
            nodes: Vec::new(),
            open: Vec::new(),
            loops: 0,
        };
        parser.declare("$");
        parser
    }

    fn run(&mut self, name: &str) -> Result<(), Refusal> {
        self.body(name).map_err(|refusal| *refusal)
    }

    fn finish(mut self) -> Set {
        self.definitions.sort_by(|a, b| a.name.cmp(&b.name));
        Set {
            definitions: self.definitions,
            variables: self.variables,
            functions: self
                .provided
                .iter()
                .map(|function| function.name.into())
                .collect(),
        }
    }

    fn body(&mut self, name: &str) -> Parsed<()> {
        loop {
            let lexeme = self.next();
            match lexeme.token {
                Token::Text => self.nodes.push(Node::Text(lexeme.span)),
                Token::LeftDelimiter => self.action()?,
                Token::End => match self.open.last() {
                    Some(open) => {
                        return refuse(
                            Fault::UnexpectedEnd {
                                open: open.what.keyword(),
                            },
                            open.span,
                        );
                    }
                    None => break,
                },
                _ => return self.unexpected(lexeme, "the text after else"),
            }
        }
        let body = core::mem::take(&mut self.nodes);
        self.define(name.into(), body, Span::point(0))
    }

    /// Parses an action after its left delimiter.
    fn action(&mut self) -> Parsed<()> {
        let first = self.next();
        let Token::Keyword(keyword) = first.token else {
            return self.value_action(first);
        };
        match keyword {
            Keyword::Define if self.open.is_empty() => self.open_define(first.span),
            Keyword::Define => self.unexpected(first, "command"),
            Keyword::Block => self.open_block(first.span),
            Keyword::If | Keyword::With => self.open_choice(keyword == Keyword::With, first.span),
            Keyword::Range => self.open_range(first.span),
            Keyword::Template => self.call(first.span),
            Keyword::Else => self.else_action(first.span),
            Keyword::End => {
                self.expect(Token::RightDelimiter, "end")?;
                self.close(first.span)
            }
            Keyword::Break | Keyword::Continue => self.leave_loop(keyword, first.span),
        }
    }

    fn value_action(&mut self, first: Lexeme) -> Parsed<()> {
        self.ahead = Some(first);
        let pipeline = self.pipeline("command")?;
        self.nodes.push(pipeline.into_node());
        Ok(())
    }

    fn leave_loop(&mut self, keyword: Keyword, span: Span) -> Parsed<()> {
        let breaks = keyword == Keyword::Break;
        self.expect(
            Token::RightDelimiter,
            if breaks { "{{break}}" } else { "{{continue}}" },
        )?;
        if self.loops == 0 {
            let text = if breaks {
                "{{break}} outside {{range}}"
            } else {
                "{{continue}} outside {{range}}"
            };
            return refuse(Fault::UnexpectedControl(text), span);
        }
        self.nodes
            .push(if breaks { Node::Break } else { Node::Continue });
        Ok(())
    }

    fn call(&mut self, span: Span) -> Parsed<()> {
        let name = self.template_name("template clause")?;
        let next = self.next();
        let argument = if next.token == Token::RightDelimiter {
            None
        } else {
            self.ahead = Some(next);
            Some(self.pipeline("template clause")?)
        };
        self.nodes.push(Node::Call(Box::new(Call {
            span,
            name,
            argument,
        })));
        Ok(())
    }

    fn template_name(&mut self, context: &'static str) -> Parsed<Box<str>> {
        let lexeme = self.next();
        if !matches!(lexeme.token, Token::Quoted | Token::Raw) {
            return self.unexpected(lexeme, context);
        }
        let bytes = self.text_literal(lexeme)?;
        match core::str::from_utf8(&bytes) {
            Ok(name) => Ok(name.into()),
            Err(_) => refuse(
                Fault::BadLiteral("the name of a template must be UTF-8".into()),
                lexeme.span,
            ),
        }
    }

    // Actions with a body

    fn push(&mut self, what: What, span: Span, mark: usize) -> Parsed<()> {
        if self.open.len() >= NESTING {
            return too_deep("actions are", NESTING, span);
        }
        let before = core::mem::take(&mut self.nodes);
        self.open.push(Open {
            what,
            span,
            before,
            mark,
        });
        Ok(())
    }

    fn open_define(&mut self, span: Span) -> Parsed<()> {
        let name = self.template_name("define clause")?;
        self.expect(Token::RightDelimiter, "define clause")?;
        let base = self.scopes.enter();
        self.declare("$");
        let mark = self.scopes.mark();
        self.push(What::Define { name, base }, span, mark)
    }

    fn open_block(&mut self, span: Span) -> Parsed<()> {
        let name = self.template_name("block clause")?;
        let argument = self.pipeline("block clause")?;
        let base = self.scopes.enter();
        self.declare("$");
        let mark = self.scopes.mark();
        let loops = core::mem::take(&mut self.loops);
        self.push(
            What::Block {
                name,
                argument,
                base,
                loops,
                span,
            },
            span,
            mark,
        )
    }

    fn open_choice(&mut self, with: bool, span: Span) -> Parsed<()> {
        let mark = self.scopes.mark();
        let condition = self.pipeline(if with { "with" } else { "if" })?;
        self.push(
            What::Choice {
                with,
                condition,
                done: Vec::new(),
                otherwise: false,
            },
            span,
            mark,
        )
    }

    fn open_range(&mut self, span: Span) -> Parsed<()> {
        let mark = self.scopes.mark();
        let over = self.pipeline("range")?;
        self.loops += 1;
        self.push(What::Range { over, body: None }, span, mark)
    }

    /// Parses `else`, `else if` (in an `if`) or `else with` (in a `with`).
    fn else_action(&mut self, span: Span) -> Parsed<()> {
        let pending = self.peek().token;
        let chained = match pending {
            Token::Keyword(Keyword::If) => Some(false),
            Token::Keyword(Keyword::With) => Some(true),
            _ => {
                self.expect(Token::RightDelimiter, "else")?;
                None
            }
        };
        let Some(open) = self.open.last_mut() else {
            return refuse(
                Fault::UnexpectedControl("{{else}} without {{if}}, {{with}} or {{range}}"),
                span,
            );
        };
        let again = Fault::UnexpectedToken {
            found: "{{else}}".into(),
            context: "an action that already has an else",
        };
        match &mut open.what {
            What::Choice {
                otherwise: true, ..
            }
            | What::Range { body: Some(_), .. } => refuse(again, span),
            What::Choice {
                with, otherwise, ..
            } => {
                if chained != Some(*with) {
                    *otherwise = true;
                    return self.end_branch(None);
                }
                let context = if *with { "with" } else { "if" };
                self.next();
                let condition = self.pipeline(context)?;
                self.end_branch(Some(condition))
            }
            What::Range { body, .. } => {
                *body = Some(core::mem::take(&mut self.nodes));
                self.loops -= 1;
                Ok(())
            }
            What::Define { .. } | What::Block { .. } => refuse(
                Fault::UnexpectedControl("{{else}} without {{if}}, {{with}} or {{range}}"),
                span,
            ),
        }
    }

    /// Ends the current branch of an `if` or `with`. `next` is the condition of the next branch, or
    /// `None` for a plain `else`.
    fn end_branch(&mut self, next: Option<Pipeline>) -> Parsed<()> {
        let body = core::mem::take(&mut self.nodes);
        if let Some(Open {
            what: What::Choice {
                condition, done, ..
            },
            ..
        }) = self.open.last_mut()
        {
            let next = next.unwrap_or_else(Pipeline::empty);
            done.push((core::mem::replace(condition, next), body));
        }
        Ok(())
    }

    fn close(&mut self, span: Span) -> Parsed<()> {
        let Some(open) = self.open.pop() else {
            return refuse(
                Fault::UnexpectedControl("{{end}} without a matching opening action"),
                span,
            );
        };
        let body = core::mem::replace(&mut self.nodes, open.before);
        match open.what {
            What::Choice {
                with,
                condition,
                mut done,
                otherwise,
            } => {
                self.scopes.release(open.mark);
                let otherwise = if otherwise {
                    body
                } else {
                    done.push((condition, body));
                    Vec::new()
                };
                let choice = Box::new(Choice {
                    branches: done,
                    otherwise,
                });
                self.nodes.push(if with {
                    Node::With(choice)
                } else {
                    Node::If(choice)
                });
            }
            What::Range { over, body: first } => {
                self.scopes.release(open.mark);
                let (body, otherwise) = match first {
                    Some(first) => (first, body),
                    None => {
                        self.loops -= 1;
                        (body, Vec::new())
                    }
                };
                self.nodes.push(Node::Range(Box::new(Loop {
                    over,
                    body,
                    otherwise,
                })));
            }
            What::Define { name, base } => {
                self.scopes.leave(base);
                self.define(name, body, open.span)?;
            }
            What::Block {
                name,
                argument,
                base,
                loops,
                span,
                ..
            } => {
                self.scopes.leave(base);
                self.loops = loops;
                self.define(name.clone(), body, open.span)?;
                self.nodes.push(Node::Call(Box::new(Call {
                    span,
                    name,
                    argument: Some(argument),
                })));
            }
        }
        Ok(())
    }

    /// Adds a definition. A name can only be defined twice if one of the two is blank; the
    /// non-blank definition wins.
    fn define(&mut self, name: Box<str>, body: Vec<Node>, span: Span) -> Parsed<()> {
        let blank = |body: &[Node]| {
            body.iter().all(
                |node| matches!(node, Node::Text(span) if span.of(self.text).trim().is_empty()),
            )
        };
        let known = self
            .defined
            .index_of(&name)
            .and_then(|place| self.definitions.get_mut(place));
        match known {
            Some(known) if blank(&known.body) => known.body = body,
            Some(_) if blank(&body) => {}
            Some(_) => return refuse(Fault::Redefinition(name.into()), span),
            None => {
                self.defined.insert((&*name).into());
                self.definitions.push(Definition { name, body });
            }
        }
        Ok(())
    }

    // Tokens

    fn next(&mut self) -> Lexeme {
        self.ahead.take().unwrap_or_else(|| self.lexer.next())
    }

    fn peek(&mut self) -> Lexeme {
        let lexeme = self.next();
        self.ahead = Some(lexeme);
        lexeme
    }

    fn expect(&mut self, token: Token, context: &'static str) -> Parsed<()> {
        let lexeme = self.next();
        if lexeme.token == token {
            Ok(())
        } else {
            self.unexpected(lexeme, context)
        }
    }

    #[cold]
    fn unexpected<T>(&mut self, lexeme: Lexeme, context: &'static str) -> Parsed<T> {
        refuse(self.fault_of(lexeme, context), lexeme.span)
    }

    /// Describes a lexeme that is not expected.
    fn fault_of(&mut self, lexeme: Lexeme, context: &'static str) -> Fault {
        if lexeme.token == Token::Error
            && let Some(fault) = self.lexer.take_fault()
        {
            return fault;
        }
        let text = lexeme.span.of(self.text);
        let found = match lexeme.token {
            Token::End => "the end of the text".into(),
            Token::RightDelimiter => "the end of the action".into(),
            Token::Keyword(_) => format!("<{text}>"),
            _ => format!(
                "{:?}",
                text.chars().take(20).collect::<alloc::string::String>()
            ),
        };
        Fault::UnexpectedToken { found, context }
    }
}
