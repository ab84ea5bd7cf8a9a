//! Parses the inside of an action: pipelines, commands and operands.
//!
//! ```text
//! pipeline = targets? command ("|" command)* "|"?    no LITERAL or "." after a "|"
//! targets  = VARIABLE (":=" | "=")
//!          | VARIABLE "," VARIABLE (":=" | "=")     only in a range
//!          | VARIABLE ","                           only in a range, before a VARIABLE
//! command  = operand (SPACE operand)*
//! operand  = LITERAL | "." | (FIELD | VARIABLE | FUNCTION | "(" pipeline ")") FIELD*
//! ```
//!
//! There is no space before the fields of an operand. One loop adds each token to a [`Draft`], and
//! a stack holds the drafts around open parentheses.

use alloc::boxed::Box;
use alloc::vec;
use alloc::vec::Vec;
use core::mem;

use super::{Fault, PARENTHESES, Parsed, Parser, refuse, too_deep};
use crate::gotmpl::ast::{
    Command, Field, Function, Node, Operand, OperandKind, Pipeline, Variable,
};
use crate::gotmpl::builtins::Builtin;
use crate::gotmpl::constant;
use crate::gotmpl::lexer::{Lexeme, Token};
use crate::names::Signature;
use crate::span::Span;
use crate::text::nearest;

/// A pipeline whose end has not been read yet.
struct Draft {
    pipeline: Pipeline,
    /// The construct that the pipeline belongs to, as messages name it.
    context: &'static str,
    state: State,
    /// The number and place of the first stage that cannot take the value piped into it.
    dead_end: Option<(usize, Span)>,
}

/// What the next operand of a draft becomes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    TargetOrHead,
    Head,
    Argument,
}

impl<'t> Parser<'t> {
    /// Parses the rest of an action.
    pub(super) fn pipeline(&mut self, context: &'static str) -> Parsed<Pipeline> {
        let mut draft = Draft::new(context, self.peek().span);
        let mut around: Vec<(Draft, Span)> = Vec::new();
        loop {
            let lexeme = self.next();
            let (span, spaced) = (lexeme.span, lexeme.spaced);
            match (draft.state, lexeme.token) {
                (_, Token::RightDelimiter) if around.is_empty() => return draft.finish(span),
                (_, Token::RightDelimiter) => {
                    let end = Span::point(self.lexer.start);
                    return misplaced("the end of the action before )", "an action", end);
                }
                (_, Token::RightParen) => {
                    let Some((outer, open)) = around.pop() else {
                        return misplaced(") without (", "an action", span);
                    };
                    let inner = mem::replace(&mut draft, outer).finish(span)?;
                    draft.add_operand(OperandKind::Parens(Box::new(inner)), open.to(span));
                }
                (State::Argument, Token::Pipe) => draft.state = State::Head,
                (State::Argument, Token::Field) if !spaced => draft.add_field(self.field(span))?,
                (State::Argument, _) if !spaced => return self.unexpected(lexeme, "operand"),
                (_, Token::LeftParen) if around.len() >= PARENTHESES => {
                    return too_deep("parentheses are", PARENTHESES, span);
                }
                (_, Token::LeftParen) => {
                    let inner = Draft::new("parenthesized pipeline", self.peek().span);
                    around.push((mem::replace(&mut draft, inner), span));
                }
                (State::TargetOrHead, Token::Variable) if ends_target(self.peek().token) => {
                    self.add_target(&mut draft, span)?;
                }
                (State::Argument, _) => draft.add_operand(self.meaning(lexeme, "operand")?, span),
                _ => draft.add_operand(self.meaning(lexeme, draft.context)?, span),
            }
        }
    }

    /// Adds the variable at `name` to the targets, and takes the symbol after it.
    fn add_target(&mut self, draft: &mut Draft, name: Span) -> Parsed<()> {
        let targets = &mut draft.pipeline.targets;
        targets.push(self.declare(name.of(self.text)));
        let symbol = self.next();
        if symbol.token != Token::Comma {
            draft.pipeline.assigns = symbol.token == Token::Assign;
            draft.state = State::Head;
            return Ok(());
        }
        let context = match (draft.context, targets.len(), self.peek().token) {
            // An action that ends here is reported for its missing value.
            ("range", 1, Token::Variable | Token::RightDelimiter) => return Ok(()),
            ("range", ..) => "the variables of range",
            _ => "a declaration, which takes only one variable",
        };
        misplaced(",", context, symbol.span)
    }

    /// The operand that a single token stands for.
    fn meaning(&mut self, lexeme: Lexeme, context: &'static str) -> Parsed<OperandKind> {
        let (span, text) = (lexeme.span, lexeme.span.of(self.text));
        Ok(match lexeme.token {
            Token::Field => OperandKind::Field(vec![self.field(span)]),
            Token::Variable => OperandKind::Variable(self.used(text, span)?, Vec::new()),
            Token::Identifier => OperandKind::Function(self.function(text, span)?),
            Token::Quoted | Token::Raw => OperandKind::Text(self.text_literal(lexeme)?.into()),
            Token::Number => constant::number(text).or_else(|fault| refuse(fault, span))?,
            Token::Character => constant::character(text).or_else(|fault| refuse(fault, span))?,
            Token::Bool(truth) => OperandKind::Bool(truth),
            Token::Nil => OperandKind::Nil,
            Token::Dot => OperandKind::Dot,
            _ => return self.unexpected(lexeme, context),
        })
    }

    fn field(&self, span: Span) -> Field {
        let name = span.of(self.text).get(1..).unwrap_or("").into();
        Field { span, name }
    }

    pub(super) fn text_literal(&self, lexeme: Lexeme) -> Parsed<Vec<u8>> {
        let text = lexeme.span.of(self.text);
        let body = text.get(1..text.len().saturating_sub(1)).unwrap_or("");
        if lexeme.token == Token::Raw {
            return Ok(body.bytes().filter(|&byte| byte != b'\r').collect());
        }
        constant::text(body).or_else(|fault| refuse(fault, lexeme.span))
    }

    fn function(&self, name: &str, span: Span) -> Parsed<Function> {
        if let Some(at) = self
            .provided
            .iter()
            .rposition(|function| function.name == name)
        {
            let Signature { least, most, .. } = self.provided[at];
            return Ok(Function::Provided {
                at: u32::try_from(at).unwrap_or(u32::MAX),
                least,
                most,
            });
        }
        if let Some(builtin) = Builtin::ALL
            .into_iter()
            .find(|builtin| builtin.name() == name)
        {
            return Ok(Function::Builtin(builtin));
        }
        let known = self.provided.iter().map(|function| function.name);
        let nearest = nearest(name, known.chain(Builtin::ALL.map(Builtin::name))).map(Into::into);
        refuse(
            Fault::UnknownFunction {
                name: name.into(),
                nearest,
            },
            span,
        )
    }

    fn used(&mut self, name: &'t str, span: Span) -> Parsed<Variable> {
        match self.names.get(name) {
            Some(&variable) if self.scopes.get(variable).is_some() => Ok(variable),
            _ => refuse(Fault::UndefinedVariable(name.into()), span),
        }
    }

    /// Declares the variable `name`. Assignments also count as declarations here, since only
    /// rendering can tell whether their variable exists.
    pub(super) fn declare(&mut self, name: &'t str) -> Variable {
        let variable = self.intern(name);
        self.scopes.declare(variable, ());
        variable
    }

    fn intern(&mut self, name: &str) -> Variable {
        if let Some(&known) = self.names.get(name) {
            return known;
        }
        let next = Variable::try_from(self.variables.len()).unwrap_or(Variable::MAX);
        self.names.insert(name.into(), next);
        self.variables.push(name.into());
        next
    }
}

impl Draft {
    fn new(context: &'static str, first: Span) -> Self {
        let mut pipeline = Pipeline::empty();
        pipeline.span = first;
        Self {
            pipeline,
            context,
            state: State::TargetOrHead,
            dead_end: None,
        }
    }

    fn add_operand(&mut self, kind: OperandKind, span: Span) {
        let stage = self.pipeline.commands.len() + 1;
        if self.state == State::Head && stage > 1 && !may_follow_pipe(&kind) {
            self.dead_end.get_or_insert((stage, span));
        }
        let operand = Operand { span, kind };
        match self.pipeline.commands.last_mut() {
            Some(command) if self.state == State::Argument => command.arguments.push(operand),
            _ => self.pipeline.commands.push(Command {
                head: operand,
                arguments: Vec::new(),
            }),
        }
        self.state = State::Argument;
    }

    /// Extends the last operand by a field.
    fn add_field(&mut self, field: Field) -> Parsed<()> {
        let Some(Command { head, arguments }) = self.pipeline.commands.last_mut() else {
            return Ok(());
        };
        let last = arguments.last_mut().unwrap_or(head);
        let span = last.span;
        last.span.end = field.span.end;
        match &mut last.kind {
            OperandKind::Field(fields)
            | OperandKind::Variable(_, fields)
            | OperandKind::Chain(_, fields) => fields.push(field),
            OperandKind::Function(_) | OperandKind::Parens(_) => {
                let kind = mem::replace(&mut last.kind, OperandKind::Nil);
                last.kind = OperandKind::Chain(Box::new(Operand { span, kind }), vec![field]);
            }
            _ => return misplaced(".", "a literal", field.span),
        }
        Ok(())
    }

    /// Ends the pipeline before the token at `closer`.
    fn finish(mut self, closer: Span) -> Parsed<Pipeline> {
        self.pipeline.span.end = self.pipeline.span.end.max(closer.start);
        match (self.pipeline.commands.len(), self.dead_end) {
            (0, _) => refuse(Fault::MissingValue(self.context), self.pipeline.span),
            (_, Some((stage, span))) => refuse(Fault::NotACommand { stage }, span),
            (_, None) => Ok(self.pipeline),
        }
    }
}

impl Pipeline {
    /// Converts the pipeline to a node, using the faster [`Node::Member`] if it only prints a
    /// single field.
    pub(super) fn into_node(mut self) -> Node {
        match (&*self.targets, self.commands.pop()) {
            (
                [],
                Some(Command {
                    head:
                        Operand {
                            kind: OperandKind::Field(mut fields),
                            ..
                        },
                    arguments,
                }),
            ) if self.commands.is_empty() && arguments.is_empty() && fields.len() == 1 => {
                fields.pop().map_or(Node::Text(self.span), Node::Member)
            }
            (_, last) => {
                self.commands.extend(last);
                Node::Action(self)
            }
        }
    }

    pub(super) fn empty() -> Self {
        Self {
            span: Span::default(),
            targets: Vec::new(),
            assigns: false,
            commands: Vec::new(),
        }
    }
}

fn may_follow_pipe(kind: &OperandKind) -> bool {
    kind.ends_in_name() || matches!(kind, OperandKind::Variable(..) | OperandKind::Parens(_))
}

fn ends_target(token: Token) -> bool {
    matches!(token, Token::Declare | Token::Assign | Token::Comma)
}

#[cold]
fn misplaced<T>(found: &str, context: &'static str, span: Span) -> Parsed<T> {
    let found = found.into();
    refuse(Fault::UnexpectedToken { found, context }, span)
}
