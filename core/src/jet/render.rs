//! Renders the syntax tree of a template.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cell::OnceCell;

use super::Template;
use super::absent::Absent;
use super::ast::{Catch, Expr, ExprKind, Id, If, List, Node, Piece, Pipe, Set, Stage, Variable};
use super::blocks::Content;
use super::builtins::{Escape, FAULT, Function, no_template};
use super::output::Output;
use super::value::Val;
use super::variables::{Slot, Variables};
use crate::error::{Error, JetFault, Kind, Result};
use crate::names::{Notice, Scope};
use crate::span::Span;
use crate::value::{Map, Shape, Text, Value};

/// The state of one rendering.
pub(super) struct Runtime<'t> {
    pub(super) template: &'t Template,
    pub(super) scope: &'t Scope<'t>,
    out: Output<'t>,
    pub(super) variables: Variables<'t>,
    /// The current value of `.`. `None` means that `.` is `root`.
    pub(super) context: Option<Val>,
    /// A map of all variables of the scope. It is built lazily, because building it gathers all
    /// facts.
    root: OnceCell<Val>,
    /// The contents of the active calls of blocks. `yield content` renders the last one.
    pub(super) contents: Vec<Content<'t>>,
    pub(super) absent: Absent,
    /// The code whose value is being piped.
    pub(super) piped: Span,
}

/// Fuel for a list of nodes, besides the fuel for each node.
pub(super) const LIST: u64 = 2;

/// Whether a `return` was executed. It ends the loops around it, but the rest of its own list is
/// still rendered. In a list, the latest of these nodes decides: a `return`, which does not count
/// if its value is missing, and an `if`, `range` or `try` that has rendered a list of its own.
pub(super) type Returned = bool;

impl<'t> Runtime<'t> {
    pub(super) fn new(template: &'t Template, scope: &'t Scope<'t>) -> Self {
        Self {
            template,
            scope,
            out: Output::new(scope.fuel),
            variables: Variables::new(scope, &template.parsed.names),
            context: None,
            root: OnceCell::new(),
            contents: Vec::new(),
            absent: Absent::default(),
            piped: Span::point(0),
        }
    }

    /// The value of `.`.
    pub(super) fn dot(&self) -> &Val {
        self.context.as_ref().unwrap_or_else(|| {
            self.root.get_or_init(|| {
                let variables = self.scope.variables.iter();
                let all = variables.map(|(name, value)| ((*name).into(), value.clone()));
                Val::Plain(all.collect::<Map>().shaped(Shape::Record(&[])).into())
            })
        })
    }

    pub(super) fn run(mut self) -> Result<String> {
        let template = self.template;
        for &(notice, span) in &template.parsed.slips {
            self.notice(notice, span)?;
        }
        self.list(&template.parsed.root)?;
        self.out.finish()
    }

    pub(super) fn fault(&self, span: Span, fault: JetFault) -> Error {
        Error::new(Kind::Jet(fault)).at(self.template.source.at(span))
    }

    pub(super) fn list(&mut self, list: &'t List) -> Result<Returned> {
        self.scope.fuel.step(LIST)?;
        self.framed(list.declares, |runtime| {
            let mut returned = false;
            for node in &list.nodes {
                returned = runtime.node(node, returned)?;
            }
            Ok(returned)
        })
    }

    /// Runs `render`, in a new frame of variables if it `declares` any.
    fn framed(
        &mut self,
        declares: bool,
        render: impl FnOnce(&mut Self) -> Result<Returned>,
    ) -> Result<Returned> {
        let frames = self.variables.depth();
        if declares {
            self.variables.open();
        }
        let outcome = render(self);
        self.variables.close(frames);
        outcome
    }

    /// Renders a node. `before` is the result of the previous node of its list.
    fn node(&mut self, node: &'t Node, before: Returned) -> Result<Returned> {
        if !matches!(node, Node::Text(_)) {
            self.scope.fuel.step(1)?;
        }
        let rendered = match node {
            Node::If(choice) => return self.choose(choice, before),
            Node::Range(range) => {
                let over = self.eval_unread(&range.over)?;
                return self.range(range, over, before);
            }
            Node::Try(body, catch) => return self.attempt(body, catch.as_ref()),
            Node::Return(value) => return Ok(!matches!(self.eval(value)?, Val::Missing)),
            Node::Text(pieces) => self.text(pieces, 0),
            Node::Action(set, pipe) => {
                set.iter().try_for_each(|set| self.assign_all(set))?;
                let printed = pipe.as_ref().map_or(Ok(()), |pipe| self.print_pipe(pipe));
                self.scope.functions.end_action(&[], "");
                printed
            }
            Node::Block(name) => self.definition(name),
            Node::Yield(call, content) => self.call_block(call, content.as_ref()),
            Node::YieldContent(context) => self.top_content(context.as_ref()),
            Node::Include(name) => Err(self.include(name)),
            Node::Stray => Ok(()),
        };
        rendered.map(|()| before)
    }

    /// Renders literal text and the variables in it. `more` is a number of extra fuel steps to
    /// charge.
    #[inline(never)]
    pub(super) fn text(&mut self, pieces: &'t [Piece], more: u64) -> Result<()> {
        self.scope.fuel.step(pieces.len() as u64 + more)?;
        let has_secrets = self.scope.functions.secret_reads().is_some();
        for Piece { before, variable } in pieces {
            self.out.push(before.as_bytes())?;
            let Some(variable) = variable else { continue };
            let slot = self.variables.get(&variable.name);
            if let Some(slot) = slot.filter(|_| has_secrets) {
                let (start, value) = (self.reads(), slot.value());
                self.note_all(&value);
                self.note_output(start, Some(&value));
            }
            match slot {
                Some(Slot::Item(items, at)) => match items.get(*at) {
                    Some(item @ (Value::Text(_) | Value::Bool(_))) => self.out.data(item)?,
                    Some(item) => self.print(&Val::Inside(item.clone()), variable.span)?,
                    None => {}
                },
                Some(Slot::Value(
                    value @ (Val::Inside(
                        Value::Null
                        | Value::List(_)
                        | Value::Map(_)
                        | Value::Int(_)
                        | Value::Float(_),
                    )
                    | Val::Plain(
                        Value::List(_) | Value::Map(_) | Value::Int(_) | Value::Float(_),
                    )
                    | Val::Texts(_)),
                )) => self.print(&value.clone(), variable.span)?,
                Some(Slot::Value(Val::Missing)) => self.print_missing_variable(&variable.name)?,
                Some(Slot::Value(value)) => self.out.value(value)?,
                None => self.print_other(variable)?,
            }
        }
        Ok(())
    }

    /// Prints a name that is not a variable: `.` or a function.
    #[inline(never)]
    fn print_other(&mut self, Variable { name, span }: &'t Variable) -> Result<()> {
        if name.id == Id::DOT {
            let (start, dot) = (self.reads(), self.dot().clone());
            let printed = self.print(&dot, *span);
            self.note_output(start, Some(&dot));
            return printed;
        }
        let value = self.identifier(name, *span)?;
        self.out.value(&value)
    }

    /// Renders an `if`.
    fn choose(&mut self, choice: &'t If, before: Returned) -> Result<Returned> {
        self.framed(choice.set.is_some(), |runtime| {
            if let Some(set) = &choice.set {
                runtime.assign_all(set)?;
            }
            let body = runtime.holds(&choice.condition)?.then_some(&choice.body);
            runtime.scope.functions.end_action(&[], "");
            let chosen = body.or(choice.otherwise.as_ref());
            chosen.map_or(Ok(before), |list| runtime.list(list))
        })
    }

    /// Renders a `try`. If `body` fails, its output and the variables it declared are discarded,
    /// and `catch` is rendered. An exceeded limit is not caught, since spent fuel is not refunded.
    #[inline(never)]
    fn attempt(&mut self, body: &'t List, catch: Option<&'t Catch>) -> Result<Returned> {
        let (written, frames) = (self.out.len(), self.variables.depth());
        let context = self.context.clone();
        let error = match self.list(body) {
            Err(error) if !matches!(error.kind(), Kind::Limit(_)) => error,
            outcome => return outcome,
        };
        self.out.truncate(written)?;
        self.scope.fuel.step(FAULT)?;
        self.variables.close(frames);
        self.context = context;
        let Some(catch) = catch else {
            return Ok(false);
        };
        if let Some(name) = &catch.variable {
            self.variables.open();
            self.variables
                .declare(name, Val::Plain(error.to_string().into()));
        }
        let returned = self.list(&catch.body)?;
        self.variables.close(frames);
        Ok(returned)
    }

    /// Returns the error for an `include`, which always fails because templates cannot refer to
    /// each other.
    #[cold]
    fn include(&mut self, name: &'t Expr) -> Error {
        match self.eval(name) {
            Ok(text @ Val::Plain(Value::Text(_))) => {
                no_template(&text).at(self.template.source.at(name.span))
            }
            Ok(other) => {
                let what = format!("include needs the name of a template, not {}", other.kind());
                self.fault(name.span, JetFault::Other(what))
            }
            Err(error) => error,
        }
    }

    /// Assigns from left to right, so a value sees the targets before it. A target without a value
    /// of its own learns whether the other one exists.
    #[inline(never)]
    fn assign_all(&mut self, set: &'t Set) -> Result<()> {
        let mut exists = false;
        for (at, target) in set.left.iter().enumerate() {
            let source = set.right.get(at);
            let value = source.map_or(Ok(Val::bool(exists)), |source| self.eval_unread(source))?;
            exists = !matches!(value, Val::Missing);
            // A template that asks whether a key exists needs no warning about it.
            if let (ExprKind::Identifier(name), Some(source)) = (&target.kind, source)
                && set.left.len() == set.right.len()
            {
                self.absent.assign(name, source, &value);
            }
            // The result of a calculation is a new number, even if it equals an operand.
            let is_calculated =
                source.is_some_and(|source| matches!(source.kind, ExprKind::Binary(..)));
            if is_calculated {
                self.scope.functions.end_action(&[], "");
            }
            self.end_action(Some(target), source.filter(|_| !is_calculated));
            self.assign(set.declares, target, value)?;
        }
        Ok(())
    }

    /// Ends an action in which the value of `source` goes to `target`, or else to `.`.
    pub(super) fn end_action(&self, target: Option<&Expr>, source: Option<&Expr>) {
        let code = |expr: &Expr| expr.span.of(self.template.source.text());
        (self.scope.functions).end_action(&[target.map_or(".", code)], source.map_or("", code));
    }

    pub(super) fn assign(&mut self, declares: bool, target: &'t Expr, value: Val) -> Result<()> {
        match &target.kind {
            ExprKind::Underscore => Ok(()),
            ExprKind::Identifier(name) if declares => {
                self.variables.declare(name, value);
                Ok(())
            }
            ExprKind::Identifier(name) => match self.variables.get_mut(name) {
                Some(slot) => {
                    *slot = value.named();
                    Ok(())
                }
                None => {
                    let what = format!("{0} is not declared; declare it with {0} := …", name.text);
                    Err(self.fault(target.span, JetFault::Other(what)))
                }
            },
            ExprKind::Chain(base, fields) => self.assign_field(target, base, fields, value),
            // The variables of the scope cannot be changed through the initial context.
            ExprKind::Field(names) if matches!(self.dot(), Val::Plain(Value::Map(map)) if matches!(map.shape(), Shape::Record(_))) =>
            {
                let name = names.last().map_or("", |name| name).into();
                let hint = "; assign to a variable, or to a member as in Data.x = …".into();
                Err(self.fault(target.span, JetFault::UnknownIdentifier { name, hint }))
            }
            _ => Ok(()),
        }
    }

    /// Assigns to `base.a.b` if `base` is a variable that holds a map. An unknown name is an error;
    /// any other `base` is ignored.
    fn assign_field(
        &mut self,
        target: &'t Expr,
        base: &'t Expr,
        fields: &'t [Text],
        value: Val,
    ) -> Result<()> {
        let (ExprKind::Identifier(name), Some((last, path))) = (&base.kind, fields.split_last())
        else {
            return Ok(());
        };
        let (span, source) = (target.span, self.template.source.clone());
        let Some(Val::Plain(Value::Map(map))) = self.variables.get_mut(name) else {
            return self.identifier(name, base.span).map(|_| ());
        };
        assign_member(map, path, last, value.data())
            .and_then(|()| Value::Map(map.clone()).check_extent())
            .map_err(|fault| fault.at(source.at(span)))
    }

    /// Passes a value through the stages of a pipeline, and prints the result.
    #[inline(never)]
    fn print_pipe(&mut self, pipe: &'t Pipe) -> Result<()> {
        let Some(first) = pipe.first() else {
            return Ok(());
        };
        let (mut value, mut code, start) = (None, first.span, self.reads());
        if let Some(input) = &pipe.input {
            if matches!(input.kind, ExprKind::Binary(..) | ExprKind::Not(_)) {
                self.notice_shell_test(input)?;
            }
            value = Some(self.eval(input)?);
        }
        for (at, stage) in pipe.stages.iter().enumerate() {
            let span = stage.function.span;
            (self.piped, code) = (code, code.to(span));
            value = Some(match self.function_of(stage, value.is_some())? {
                Some(Function::Writer(escape)) => {
                    self.note_output(start, value.as_ref());
                    return self.write(escape, value, stage, pipe.stages.get(at + 1));
                }
                Some(function) => {
                    self.note_argument(start, value.as_ref());
                    self.call(function, &stage.arguments, value, span)?
                }
                None => Val::Missing,
            });
        }
        self.note_output(start, value.as_ref());
        match value.as_ref().unwrap_or(&Val::Missing) {
            // What a later stage returns says nothing about the first one.
            Val::Missing if code == first.span => self.print_missing(first),
            value => self.print(value, first.span),
        }
    }

    /// The function that a stage calls. It may be missing only if the stage has no input.
    fn function_of(&mut self, stage: &'t Stage, has_input: bool) -> Result<Option<Function>> {
        let span = stage.function.span;
        match self.callee(&stage.function)? {
            Val::Function(function) => Ok(Some(function)),
            Val::Missing if has_input => {
                Err(self.fault(span, JetFault::InvalidValue("the function of a pipeline")))
            }
            Val::Missing => Ok(None),
            other => Err(self.not_function(&other, span)),
        }
    }

    fn print(&mut self, value: &Val, span: Span) -> Result<()> {
        self.note_all(value);
        self.out.value(value)?;
        self.notice_printed(value, span)
    }

    /// Evaluates an expression as a condition.
    pub(super) fn holds(&mut self, condition: &'t Expr) -> Result<bool> {
        let value = self.eval_unread(condition)?;
        if let Val::Plain(Value::Text(text)) | Val::Inside(Value::Text(text)) = &value {
            let checked = self.scope.functions.check_condition(text.as_bytes());
            checked.map_err(|error| error.at(self.template.source.at(condition.span)))?;
            self.notice(Notice::Condition(text.as_bytes()), condition.span)?;
        }
        Ok(value.is_true())
    }

    /// Ends a pipeline with a writer such as `raw`, which prints each value that it is given.
    fn write(
        &mut self,
        escape: Escape,
        piped: Option<Val>,
        stage: &'t Stage,
        next: Option<&Stage>,
    ) -> Result<()> {
        piped.map_or(Ok(()), |value| {
            self.escape(escape, &value, stage.function.span)
        })?;
        for argument in &stage.arguments.list {
            let start = self.reads();
            let value = self.eval(argument)?;
            self.note_output(start, Some(&value));
            self.escape(escape, &value, argument.span)?;
        }
        next.map_or(Ok(()), |next| {
            Err(self.fault(next.function.span, JetFault::WriterNotLast))
        })
    }

    fn escape(&mut self, escape: Escape, value: &Val, span: Span) -> Result<()> {
        if matches!(value, Val::Missing) {
            return Err(self.fault(span, JetFault::InvalidValue("the value to print")));
        }
        let weight = value.data().map_or(0, |data| data.extent().weight);
        // Charge for twice the size: an escaped byte can grow to six bytes, but few bytes need
        // escaping.
        self.scope.fuel.text(
            usize::try_from(weight)
                .unwrap_or(usize::MAX)
                .saturating_mul(2),
        )?;
        let mut text = String::new();
        value.print(&mut text);
        self.note_all(value);
        self.notice_printed(value, span)?;
        self.out.push(&escape(text.as_bytes()))
    }
}

/// Sets the key `last` in the nested map that `path` leads to, or removes the key if `value` is
/// `None`.
fn assign_member(map: &mut Map, path: &[Text], last: &Text, value: Option<Value>) -> Result<()> {
    let Some((field, rest)) = path.split_first() else {
        match value {
            Some(data) => map.insert(last.clone(), data),
            None => drop(map.remove(last)),
        }
        return Ok(());
    };
    let inside = map.update(field, |member| match member {
        Value::Map(inner) => assign_member(inner, rest, last, value),
        _ => Ok(()),
    });
    match (inside, rest.first()) {
        (Some(outcome), _) => outcome,
        (None, None) => Ok(()),
        (None, Some(field)) => Err(Error::new(Kind::Jet(JetFault::NoSuchField {
            field: (**field).into(),
            of: "a missing member",
        }))),
    }
}
