//! Parses one action, without regard to the actions around it.
//!
//! ```text
//! action     = simple | head | "else" | "content" | "end"
//! simple     = assignment (";" pipeline)? | pipeline | "return" expression
//!            | "yield" call | "yield" "content" expression? | "include" expression expression?
//! head       = "else"? "if" (assignment ";")? expression
//!            | "range" (target ("," target)? assign)? expression
//!            | "block" call | "yield" call "content" | "try" | "catch" NAME?
//!
//! assignment = target ("," target)* assign expression ("," expression)*       as many of each
//!            | target "," target assign operand "[" expression "]"
//! assign     = "=" | ":="
//! target     = NAME | "_" | operand? FIELD                   a field cannot be declared
//!
//! pipeline   = stage ("|" stage)*                            a NAME or FIELD follows each "|"
//! stage      = operand "(" arguments ")" | expression (":" arguments)?
//!
//! call       = NAME "(" parameter? ("," parameter?)* ")" expression?
//! parameter  = NAME (assign expression)? | expression        the latter only in "yield"
//! ```

use alloc::vec;
use alloc::vec::Vec;

use super::tokens::Parser;
use crate::error::{Error, JetFault, Result};
use crate::jet::ast::{
    Arguments, Call, Expr, ExprKind, Name, Node, Parameter, Pipe, Set, Stage, Variable,
};
use crate::jet::lexer::TokenKind::{
    Field, Identifier, Keyword, Operator, Quoted, Raw, RightDelimiter,
};
use crate::span::Span;
use crate::text::brief;

/// The role of an action in the syntax tree.
pub(super) enum Action {
    /// An action that only prints a name.
    Variable(Variable),
    Simple(Node),
    Head(Head),
    /// `else`, `content` or `end`.
    Boundary(&'static str),
}

/// The action that opens a section.
pub(super) enum Head {
    If(Option<Set>, Expr),
    Range(Option<Set>, Expr, Span),
    Block(Call),
    Yield(Call),
    Try,
    Catch(Option<Name>),
}

impl Parser<'_> {
    /// Parses an action with its right delimiter. `else if` is read as two actions.
    pub(super) fn action(&mut self, is_first: bool) -> Result<Action> {
        let start = self.at;
        let action = match (self.next().kind, self.peek().kind) {
            (Keyword("else"), Keyword("if")) => return Ok(Action::Boundary("else")),
            (Keyword(word @ ("else" | "content" | "end")), _) => Action::Boundary(word),
            (Keyword("if"), _) => Action::Head(self.if_head()?),
            (Keyword("range"), _) => Action::Head(self.range_head()?),
            (Keyword("try"), _) => Action::Head(Head::Try),
            (Keyword("catch"), RightDelimiter) => Action::Head(Head::Catch(None)),
            (Keyword("catch"), _) => {
                let span = self.expect(Identifier, "a name for the error")?;
                Action::Head(Head::Catch(Some(self.name(span))))
            }
            (Keyword("block"), _) => Action::Head(Head::Block(self.call(false)?)),
            (Keyword("yield"), Keyword("content")) => {
                self.next();
                Action::Simple(Node::YieldContent(self.expression_unless(RightDelimiter)?))
            }
            (Keyword("yield"), _) => match (self.call(true)?, self.eat(Keyword("content"))) {
                (call, true) => Action::Head(Head::Yield(call)),
                (call, false) => Action::Simple(Node::Yield(call, None)),
            },
            (Keyword("return"), _) => Action::Simple(Node::Return(self.parse_expression()?)),
            (Keyword("include"), _) => {
                let name = self.parse_expression()?;
                self.expression_unless(RightDelimiter)?;
                Action::Simple(Node::Include(name))
            }
            (Keyword("extends" | "import"), _) if is_first => return Err(self.no_template()),
            _ => {
                self.at = start;
                return self.without_keyword();
            }
        };
        self.expect(RightDelimiter, "the end of the action")?;
        Ok(action)
    }

    /// The error for `extends` and `import`, since templates cannot refer to each other.
    fn no_template(&self) -> Error {
        let token = self.peek();
        match token.kind {
            Quoted | Raw => self.fault(
                token.span,
                JetFault::NoTemplate(brief(self.text(token.span))),
            ),
            _ => self.unexpected(token, "the name of a template in quotes"),
        }
    }

    fn if_head(&mut self) -> Result<Head> {
        match self.clause()? {
            (set, Some(condition)) => Ok(Head::If(set, condition)),
            (_, None) => Err(self.unexpected(self.peek(), "; and a condition")),
        }
    }

    fn range_head(&mut self) -> Result<Head> {
        let span = self.peek().span;
        let first = self.parse_expression()?;
        if !self.is_after_target() {
            return Ok(Head::Range(None, first, span));
        }
        let mut set = self.sides(first, span)?;
        match (set.left.len(), set.right.len(), set.right.pop()) {
            (1 | 2, 1, Some(over)) => Ok(Head::Range(Some(set), over, span)),
            _ => Err(self.fault(span, UNEQUAL_SIDES)),
        }
    }

    fn without_keyword(&mut self) -> Result<Action> {
        let (set, value) = self.clause()?;
        let pipe = value.map(|first| self.stages(first)).transpose()?;
        let wanted = match pipe {
            Some(_) => "| or the end of the action",
            None => "; or the end of the action",
        };
        self.expect(RightDelimiter, wanted)?;
        if let (None, Some(pipe)) = (&set, &pipe)
            && let (Some(input), []) = (&pipe.input, &*pipe.stages)
            && let ExprKind::Identifier(name) = &input.kind
        {
            let (name, span) = (name.clone(), input.span);
            return Ok(Action::Variable(Variable { name, span }));
        }
        Ok(Action::Simple(Node::Action(set, pipe)))
    }

    /// Parses an assignment, an expression, or both with a `;` between them.
    fn clause(&mut self) -> Result<(Option<Set>, Option<Expr>)> {
        let span = self.peek().span;
        let first = self.parse_expression()?;
        if !self.is_after_target() {
            return Ok((None, Some(first)));
        }
        let set = self.sides(first, span)?;
        match (&*set.left, &*set.right) {
            (left, right) if left.len() == right.len() => {}
            ([_, _], [lookup]) if matches!(lookup.kind, ExprKind::Index(..)) => {}
            _ => return Err(self.fault(span, UNEQUAL_SIDES)),
        }
        let value = self.eat(Operator(";")).then(|| self.parse_expression());
        Ok((Some(set), value.transpose()?))
    }

    fn is_after_target(&self) -> bool {
        matches!(self.peek().kind, Operator("," | "=" | ":="))
    }

    /// Parses the sides of the assignment at `span`, whatever their lengths.
    fn sides(&mut self, first: Expr, span: Span) -> Result<Set> {
        let is_name =
            |target: &Expr| matches!(target.kind, ExprKind::Identifier(_) | ExprKind::Underscore);
        let is_target = |target: &Expr| {
            is_name(target) || matches!(target.kind, ExprKind::Field(_) | ExprKind::Chain(..))
        };
        let left = self.comma_list(first, is_target)?;
        let operator = self.next();
        let bad = |what| Err(self.fault(span, JetFault::BadAssignment(what)));
        let declares = match operator.kind {
            _ if !left.iter().all(is_target) => {
                return bad("only a name or a field can be assigned to");
            }
            Operator("=") => false,
            Operator(":=") if left.iter().all(is_name) => true,
            Operator(":=") => return bad("only a name can be declared with :="),
            _ => return Err(self.unexpected(operator, "a comma or an assignment")),
        };
        if declares {
            let declared = left.iter().map(|target| target.span);
            self.braces.variables.extend(declared);
        }
        let first = self.parse_expression()?;
        Ok(Set {
            declares,
            is_used_as_entry: false,
            left,
            right: self.comma_list(first, |_| true)?,
        })
    }

    /// Parses a list of expressions. It stops early at one that is not valid.
    fn comma_list(&mut self, first: Expr, is_valid: impl Fn(&Expr) -> bool) -> Result<Vec<Expr>> {
        let mut list = vec![first];
        while list.last().is_some_and(&is_valid) && self.eat(Operator(",")) {
            list.push(self.parse_expression()?);
        }
        Ok(list)
    }

    /// Parses the pipeline that starts with the expression `next`.
    fn stages(&mut self, mut next: Expr) -> Result<Pipe> {
        let mut pipe = Pipe::default();
        loop {
            let is_first = pipe.first().is_none();
            let mut add = |function, arguments| {
                pipe.stages.push(Stage {
                    function,
                    arguments,
                })
            };
            match next.kind {
                ExprKind::Call(function, arguments) => add(*function, arguments),
                _ if self.eat(Operator(":")) => add(next, self.arguments()?),
                _ if is_first => pipe.input = Some(next),
                _ => add(next, Arguments::default()),
            }
            next = match (self.eat(Operator("|")), self.peek().kind) {
                (false, _) => return Ok(pipe),
                (true, Identifier | Field) => self.parse_expression()?,
                (true, _) => return Err(self.unexpected(self.peek(), "the name of a function")),
            };
        }
    }

    fn call(&mut self, is_yield: bool) -> Result<Call> {
        let span = self.expect(Identifier, "the name of a block")?;
        self.expect(Operator("("), "( and parameters")?;
        let mut parameters = Vec::from_iter(self.parameter(is_yield)?);
        while self.eat(Operator(",")) {
            parameters.extend(self.parameter(is_yield)?);
        }
        self.expect(Operator(")"), "a closing parenthesis")?;
        let context = match self.peek().kind {
            Keyword("content") if is_yield => None,
            _ => self.expression_unless(RightDelimiter)?,
        };
        Ok(Call {
            name: self.text(span).into(),
            parameters,
            context,
            span,
        })
    }

    fn parameter(&mut self, is_yield: bool) -> Result<Option<Parameter>> {
        let (first, second) = (self.peek(), self.token(self.at + 1));
        Ok(match (first.kind, second.kind) {
            (Operator("," | ")"), _) => None,
            (Identifier, Operator("," | ")")) => {
                self.at += 1;
                Some(Parameter::Bare(self.name(first.span)))
            }
            (Identifier, Operator("=" | ":=")) => {
                self.at += 2;
                Some(Parameter::Named(
                    self.name(first.span),
                    self.parse_expression()?,
                ))
            }
            _ if is_yield => Some(Parameter::Unnamed(self.parse_expression()?)),
            (Identifier, _) => return Err(self.unexpected(second, "a comma, = or )")),
            _ => None,
        })
    }
}

const UNEQUAL_SIDES: JetFault =
    JetFault::BadAssignment("the two sides of the assignment have different numbers of items");
