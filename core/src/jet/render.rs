//! Renders the syntax tree of a template.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::{String, ToString};
use core::cell::OnceCell;

use super::Template;
use super::absent::Absent;
use super::ast::{
    Block, Catch, Command, Expr, ExprKind, Id, List, Node, Parameter, Piece, Pipe, Set, Variable,
    Yield,
};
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
    /// What `yield content` renders.
    content: Option<Rc<Content<'t>>>,
    pub(super) absent: Absent,
    /// The code whose value is being piped.
    pub(super) piped: Span,
}

/// Content that was passed to a block. `frames` and `outer` record which variables it sees, and
/// what a `yield content` inside it renders.
struct Content<'t> {
    list: &'t List,
    frames: usize,
    outer: Option<Rc<Content<'t>>>,
}

/// Fuel for a list of nodes, besides the fuel for each node.
pub(super) const LIST: u64 = 2;

/// Whether a `return` was executed. It ends the loops around it, but the rest of its own list is
/// still rendered.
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
            content: None,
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
        if let Some((notice, span)) = template.parsed.in_braces {
            self.notice(notice, span)?;
        }
        self.notice_half_action()?;
        self.list(&template.parsed.root)?;
        self.out.finish()
    }

    pub(super) fn fault(&self, span: Span, fault: JetFault) -> Error {
        Error::new(Kind::Jet(fault)).at(self.template.source.at(span))
    }

    pub(super) fn list(&mut self, list: &'t List) -> Result<Returned> {
        let frames = self.variables.depth();
        let mut returned = false;
        self.scope.fuel.step(LIST)?;
        for node in list {
            match node {
                Node::Text(pieces) => self.text(pieces, 0)?,
                Node::Action { set, pipe } => self.action(set.as_ref(), pipe.as_ref(), frames)?,
                other => returned = self.statement(other, returned)?,
            }
        }
        self.variables.close(frames);
        Ok(returned)
    }

    /// Renders literal text and the variables in it. `more` is a number of extra fuel steps to
    /// charge.
    #[inline(never)]
    pub(super) fn text(&mut self, pieces: &'t [Piece], more: u64) -> Result<()> {
        self.scope.fuel.step(pieces.len() as u64 + more)?;
        for Piece { before, variable } in pieces {
            self.out.push(before.as_bytes())?;
            let Some(variable) = variable else { continue };
            match self.variables.get(&variable.name) {
                Some(Slot::Item(items, at)) => match items.get(*at) {
                    Some(item @ (Value::Null | Value::List(_) | Value::Map(_))) => {
                        self.print(&Val::Inside(item.clone()), variable.span)?;
                    }
                    Some(item) => self.out.data(item)?,
                    None => {}
                },
                Some(Slot::Value(
                    value @ (Val::Inside(Value::Null | Value::List(_) | Value::Map(_))
                    | Val::Plain(Value::List(_) | Value::Map(_))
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
            return self.print(&self.dot().clone(), *span);
        }
        let value = self.identifier(name, *span)?;
        self.out.value(&value)
    }

    /// Renders an action. `frames` is the number of variable frames at the start of the enclosing
    /// node list. The first declaration in that list opens a frame, which later declarations share.
    #[inline(never)]
    fn action(
        &mut self,
        set: Option<&'t Set>,
        pipe: Option<&'t Pipe>,
        frames: usize,
    ) -> Result<()> {
        self.scope.fuel.step(1)?;
        if let Some(set) = set {
            if set.declares && self.variables.depth() == frames {
                self.variables.open();
            }
            self.set(set)?;
        }
        pipe.map_or(Ok(()), |pipe| self.pipe(pipe))
    }

    /// Renders any node except text and actions.
    ///
    /// The result says whether a `return` was executed so far in this list, and `before` whether
    /// one was executed before this node. As in the original implementation, a node with a list of
    /// its own returns the state of that list, and an earlier `return` is forgotten.
    #[inline(never)]
    fn statement(&mut self, node: &'t Node, before: Returned) -> Result<Returned> {
        self.scope.fuel.step(1)?;
        match node {
            Node::If {
                set,
                condition,
                then,
                otherwise,
            } => {
                let frames = self.variables.depth();
                if let Some(set) = set {
                    if set.declares {
                        self.variables.open();
                    }
                    self.set(set)?;
                }
                let returned = if self.holds(condition)? {
                    self.list(then)?
                } else if let Some(otherwise) = otherwise {
                    self.list(otherwise)?
                } else {
                    before
                };
                self.variables.close(frames);
                Ok(returned)
            }
            Node::Range {
                set,
                over,
                body,
                otherwise,
                span,
            } => {
                let over = match set {
                    Some(set) => set.right.first(),
                    None => over.as_ref(),
                };
                let over = over.map_or(Ok(Val::Missing), |over| self.eval(over))?;
                self.range(set.as_ref(), over, body, otherwise.as_ref(), before, *span)
            }
            Node::Try { body, catch } => self.attempt(body, catch.as_ref()),
            Node::Yield(yielded) => {
                let Some(block) = self.template.parsed.blocks.get(&yielded.name) else {
                    return Err(self.fault(
                        yielded.span,
                        JetFault::UnresolvedBlock((*yielded.name).into()),
                    ));
                };
                let Yield {
                    parameters,
                    context,
                    content,
                    ..
                } = yielded;
                self.block(block, parameters, context.as_ref(), content.as_ref())?;
                Ok(before)
            }
            Node::Block { name } => {
                if let Some(block) = self.template.parsed.blocks.get(name) {
                    self.block(
                        block,
                        &block.parameters,
                        block.context.as_ref(),
                        block.content.as_ref(),
                    )?;
                }
                Ok(before)
            }
            Node::YieldContent { context } => {
                self.yield_content(context.as_ref())?;
                Ok(before)
            }
            Node::Include { name } => Err(self.include(name)),
            Node::Return(value) => {
                let value = self.eval(value)?;
                Ok(!matches!(value, Val::Missing))
            }
            Node::Stray | Node::Text(_) | Node::Action { .. } => Ok(before),
        }
    }

    /// Renders a `try`. If `body` fails, its output and the variables it declared are discarded,
    /// and `catch` is rendered. An exceeded limit is not caught, since spent fuel is not refunded.
    fn attempt(&mut self, body: &'t List, catch: Option<&'t Catch>) -> Result<Returned> {
        let (written, frames) = (self.out.len(), self.variables.depth());
        let (context, content) = (self.context.clone(), self.content.clone());
        let error = match self.list(body) {
            Err(error) if !matches!(error.kind(), Kind::Limit(_)) => error,
            outcome => return outcome,
        };
        self.out.truncate(written)?;
        self.scope.fuel.step(FAULT)?;
        self.variables.close(frames);
        (self.context, self.content) = (context, content);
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

    /// Renders a block.
    fn block(
        &mut self,
        block: &'t Block,
        given: &'t [Parameter],
        context: Option<&'t Expr>,
        content: Option<&'t List>,
    ) -> Result<()> {
        let site = |error: Error| error.at(self.template.source.at(block.span));
        let _level = self.scope.fuel.enter().map_err(site)?;
        let (frames, outer, before) = (
            self.variables.depth(),
            self.content.clone(),
            self.context.clone(),
        );
        if !block.parameters.is_empty() || !given.is_empty() {
            self.variables.open();
            for parameter in given {
                let Some(from) = &parameter.value else {
                    let name = parameter.name.as_ref().map_or("?", |name| &*name.text);
                    return Err(self.fault(block.span, JetFault::MissingParameter(name.into())));
                };
                let value = self.eval(from)?;
                if let Some(name) = &parameter.name {
                    self.absent.assign(name, from, &value);
                    self.variables.declare(name, value);
                }
            }
            for parameter in &block.parameters {
                let Some(name) = &parameter.name else {
                    continue;
                };
                if !self.variables.declares(name) {
                    let value = match &parameter.value {
                        Some(value) => self.eval(value)?,
                        None => Val::bool(false),
                    };
                    self.variables.declare(name, value);
                }
            }
        }
        if let Some(list) = content {
            self.content = Some(Rc::new(Content {
                list,
                frames: self.variables.depth(),
                outer: outer.clone(),
            }));
        }
        if let Some(context) = context {
            self.context = Some(self.eval(context)?);
        }
        self.list(&block.body)?;
        self.context = before;
        self.content = outer;
        self.variables.close(frames);
        Ok(())
    }

    /// Renders the content that was passed to the current block. Only the variables of the place
    /// where it was written are visible to it.
    fn yield_content(&mut self, context: Option<&'t Expr>) -> Result<()> {
        let Some(content) = self.content.clone() else {
            return Ok(());
        };
        let _level = self.scope.fuel.enter()?;
        let before = self.context.clone();
        self.scope
            .fuel
            .step(self.variables.width(content.frames).saturating_mul(8))?;
        let hidden = self.variables.hide(content.frames);
        let outer = core::mem::replace(&mut self.content, content.outer.clone());
        let outcome = self.content(content.list, context);
        // Restore the state even after an error, since a `try` in the block may catch the error.
        self.context = before;
        self.content = outer;
        self.variables.restore(content.frames, hidden);
        outcome
    }

    fn content(&mut self, list: &'t List, context: Option<&'t Expr>) -> Result<()> {
        if let Some(context) = context {
            self.context = Some(self.eval(context)?);
        }
        self.list(list).map(|_| ())
    }

    fn set(&mut self, set: &'t Set) -> Result<()> {
        if let (true, [value, exists], [index]) = (set.is_lookup, &*set.left, &*set.right) {
            let found = self.eval(index)?;
            let is_there = !matches!(found, Val::Missing);
            self.assign(set.declares, value, found)?;
            return self.assign(set.declares, exists, Val::bool(is_there));
        }
        for (target, from) in set.left.iter().zip(&set.right) {
            let value = self.eval(from)?;
            if let ExprKind::Identifier(name) = &target.kind {
                self.absent.assign(name, from, &value);
            }
            self.assign(set.declares, target, value)?;
        }
        Ok(())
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

    fn pipe(&mut self, pipe: &'t Pipe) -> Result<()> {
        let Some((first, rest)) = pipe.commands.split_first() else {
            return Ok(());
        };
        let mut value = self.command(first, None)?;
        self.piped = first.base.span;
        for command in rest {
            let Some(piped) = value else {
                return Err(self.fault(command.base.span, JetFault::WriterNotLast));
            };
            value = self.command(command, Some(piped))?;
            self.piped = self.piped.to(command.base.span);
        }
        if matches!(value, Some(Val::Missing)) && rest.is_empty() {
            self.print_missing(&first.base)?;
        }
        value.map_or(Ok(()), |value| self.print(&value, first.base.span))
    }

    fn print(&mut self, value: &Val, span: Span) -> Result<()> {
        self.out.value(value)?;
        self.notice_printed(value, span)
    }

    /// Evaluates an expression as a condition.
    pub(super) fn holds(&mut self, condition: &'t Expr) -> Result<bool> {
        let value = self.eval(condition)?;
        if let Val::Plain(Value::Text(text)) | Val::Inside(Value::Text(text)) = &value {
            let checked = self.scope.functions.check_condition(text.as_bytes());
            checked.map_err(|error| error.at(self.template.source.at(condition.span)))?;
            self.notice(Notice::Condition(text.as_bytes()), condition.span)?;
        }
        Ok(value.is_true())
    }

    /// Evaluates a stage of a pipeline. Returns `None` if it has written its output itself.
    fn command(&mut self, command: &'t Command, piped: Option<Val>) -> Result<Option<Val>> {
        let is_call = command.arguments.is_some() || piped.is_some();
        let base = if is_call {
            self.callee(&command.base)
        } else {
            self.eval(&command.base)
        }?;
        let span = command.base.span;
        let not_function = |this: &Self, kind| {
            this.fault(
                span,
                JetFault::NotFunction(format!("{kind} is not a function")),
            )
        };
        let function = match (base, &command.arguments, &piped) {
            (Val::Missing, _, Some(_)) => {
                return Err(self.fault(span, JetFault::InvalidValue("the function of a pipeline")));
            }
            (base @ Val::Missing, _, None) | (base, None, None) => return Ok(Some(base)),
            (Val::Function(function), ..) => function,
            (other, ..) => return Err(not_function(self, other.kind())),
        };
        if let Function::Writer(escape) = function {
            return self.print_escaped(escape, command, piped).map(|()| None);
        }
        self.call(function, command.arguments.as_ref(), piped, span)
            .map(Some)
    }

    /// Prints the piped value and the arguments of a writer such as `raw`.
    fn print_escaped(
        &mut self,
        escape: Escape,
        command: &'t Command,
        piped: Option<Val>,
    ) -> Result<()> {
        if let Some(piped) = piped {
            self.escape(escape, &piped, command.base.span)?;
        }
        for argument in command
            .arguments
            .as_ref()
            .map_or(&[][..], |arguments| &arguments.list)
        {
            let value = self.eval(argument)?;
            self.escape(escape, &value, argument.span)?;
        }
        Ok(())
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
