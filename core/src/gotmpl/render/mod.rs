//! Renders a Go template.
//!
//! The bodies being rendered are kept on an explicit stack, so `break`, `continue` and template
//! calls need no recursion. Only parenthesized pipelines recurse.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::slice;

use super::ast::{Call, Choice, Field, Loop, Node, Pipeline, Set, Variable};
use super::printf;
use super::scope::Scopes;
use super::val::{Dict, List, Val};
use crate::error::{Error, GotmplFault as Fault, Kind, Result};
use crate::names::{Fuel, Functions, Notice};
use crate::span::{Source, Span};
use crate::value::{Int, ReadCount, Value};

mod evaluate;

/// The maximum depth of nested template calls. These calls do not use the native stack.
const CALLS: usize = 1_000;

/// The fuel for calling a template or a function.
const CALL_STEPS: u64 = 3;

/// Renders the template called `name` in `set`.
pub(super) fn render(
    source: &Source,
    set: &Set,
    name: &str,
    data: &Value,
    functions: &dyn Functions,
    fuel: &Fuel,
) -> Result<Vec<u8>> {
    let data = match data {
        Value::Null => Val::Absent,
        value => value.into(),
    };
    let mut renderer = Renderer {
        source,
        text: source.text(),
        set,
        functions,
        fuel,
        out: Vec::new(),
        scopes: Scopes::new(),
        dot: data.clone(),
        frames: Vec::new(),
        calls: 0,
        spare: Vec::new(),
    };
    renderer.grow(source.text().len().min(AHEAD))?;
    renderer.scopes.declare(DOLLAR, data);
    if let Some(definition) = set.find(name) {
        renderer.push(&definition.body, Then::Release(0));
        renderer.run()?;
    }
    Ok(renderer.out)
}

/// The initial capacity of the output is the size of the template, up to this limit.
const AHEAD: usize = 1 << 18;

/// `$`, the data that the template was called with.
const DOLLAR: Variable = 0;

struct Renderer<'a> {
    source: &'a Source,
    text: &'a str,
    set: &'a Set,
    functions: &'a dyn Functions,
    fuel: &'a Fuel,
    out: Vec<u8>,
    scopes: Scopes<Val<'a>>,
    dot: Val<'a>,
    frames: Vec<Frame<'a>>,
    calls: usize,
    /// An empty buffer for arguments, which saves an allocation in most function calls.
    spare: Vec<Val<'a>>,
}

/// A body that is being rendered, and the action to take when it ends.
struct Frame<'a> {
    rest: slice::Iter<'a, Node>,
    then: Then<'a>,
}

enum Then<'a> {
    /// Drop the variables declared since the given scope mark.
    Release(usize),
    /// End a `with`: drop the variables declared since `mark`, and restore the dot.
    Restore { mark: usize, dot: Val<'a> },
    /// Render the body again with the next item.
    Again(Box<Iteration<'a>>),
    /// Return to the calling template.
    Return { base: usize, dot: Val<'a> },
}

struct Iteration<'a> {
    body: &'a [Node],
    targets: &'a [Variable],
    items: Items<'a>,
    next: usize,
    /// The scope marks from before and after the range's variables were declared.
    outer: usize,
    inner: usize,
    dot: Val<'a>,
}

enum Items<'a> {
    Count(i64),
    List(List<'a>),
    Map(Dict<'a>),
}

impl<'a> Renderer<'a> {
    #[cold]
    fn fail<T>(&self, fault: Fault, span: Span) -> Result<T> {
        Err(Error::new(Kind::Gotmpl(fault)).at(self.source.at(span)))
    }

    #[cold]
    fn place(&self, error: Error, span: Span) -> Error {
        error.at(self.source.at(span))
    }

    fn notice(&self, notice: Notice<'_>, span: Span) -> Result<()> {
        self.functions.notice(notice, self.source.at(span))
    }

    fn push(&mut self, body: &'a [Node], then: Then<'a>) {
        self.frames.push(Frame {
            rest: body.iter(),
            then,
        });
    }

    fn run(&mut self) -> Result<()> {
        while let Some(frame) = self.frames.last_mut() {
            let mut rest = core::mem::take(&mut frame.rest);
            let before = rest.len();
            let next = self.plain_nodes(&mut rest)?;
            self.fuel.step((before - rest.len()) as u64 + 1)?;
            match next {
                Some(node) => {
                    if let Some(frame) = self.frames.last_mut() {
                        frame.rest = rest;
                    }
                    self.control(node)?;
                }
                None => self.end_of_body(),
            }
        }
        Ok(())
    }

    /// Renders nodes up to the next control-flow node, and returns that node.
    fn plain_nodes(&mut self, rest: &mut slice::Iter<'a, Node>) -> Result<Option<&'a Node>> {
        for node in rest {
            match node {
                Node::Text(span) => {
                    let bytes = self
                        .text
                        .as_bytes()
                        .get(span.start as usize..span.end as usize);
                    self.write(bytes.unwrap_or(&[]))?;
                }
                Node::Member(field) => self.member(field)?,
                Node::Action(pipeline) => {
                    let (start, value) = (self.reads(), self.pipeline(pipeline)?);
                    if pipeline.targets.is_empty() {
                        self.print_noting(&value, pipeline.span, start)?;
                    }
                    self.end_action(pipeline, false);
                }
                other => return Ok(Some(other)),
            }
        }
        Ok(None)
    }

    /// Renders a single field, with a fast path that writes string values directly.
    fn member(&mut self, field: &'a Field) -> Result<()> {
        if let Val::Map(Dict::Lent(map)) = self.dot
            && let Some(value @ Value::Text(text)) = map.field(&field.name)
        {
            if let Some(reads) = self.functions.secret_reads() {
                let start = reads.count();
                reads.note_text(text.as_bytes());
                reads.note_output(start, value);
            }
            return self.write(text.as_bytes());
        }
        let start = self.reads();
        let value = self.noted(self.field(&self.dot, field, false)?);
        self.print_noting(&value, field.span, start)?;
        self.functions.end_action(&[], "");
        Ok(())
    }

    /// Ends an action whose value goes to its last variable, if it has one, and maybe to the dot.
    fn end_action(&self, pipeline: &Pipeline, sets_dot: bool) {
        let name = |target: &Variable| self.set.variables.get(*target as usize);
        let variable = pipeline.targets.last().and_then(name);
        let names = [".", variable.map_or("", |name| name)];
        let end = 1 + usize::from(variable.is_some());
        self.functions.end_action(
            &names[usize::from(!sets_dot)..end],
            pipeline.span.of(self.text),
        );
    }

    fn control(&mut self, node: &'a Node) -> Result<()> {
        match node {
            Node::If(choice) => self.choose(choice, false),
            Node::With(choice) => self.choose(choice, true),
            Node::Range(range) => self.range(range),
            Node::Call(call) => {
                let body = self.body_of(call)?;
                let data = call.argument.as_ref().map(|data| self.pipeline(data));
                let code = (call.argument.as_ref()).map_or("", |data| data.span.of(self.text));
                self.functions.end_action(&["."], code);
                self.enter(body, data.unwrap_or(Ok(Val::Absent))?, call.span)
            }
            Node::Break => {
                self.leave_to_loop();
                if let Some(Frame {
                    then: Then::Again(iteration),
                    ..
                }) = self.frames.pop()
                {
                    self.end_loop(*iteration);
                }
                Ok(())
            }
            Node::Continue => {
                self.leave_to_loop();
                Ok(())
            }
            Node::Text(_) | Node::Member(_) | Node::Action(_) => Ok(()),
        }
    }

    #[inline]
    fn write(&mut self, bytes: &[u8]) -> Result<()> {
        if bytes.len() > self.out.capacity() - self.out.len() {
            self.grow(bytes.len())?;
        }
        self.out.extend_from_slice(bytes);
        Ok(())
    }

    #[cold]
    fn grow(&mut self, bytes: usize) -> Result<()> {
        self.fuel.reserve(&mut self.out, bytes)
    }

    /// Prints a value that was evaluated since `start`, and notes the output if it is made of a secret.
    fn print_noting(&mut self, value: &Val<'a>, span: Span, start: ReadCount) -> Result<()> {
        let before = self.out.len();
        self.print(value, span)?;
        if let Some(reads) = self.functions.secret_reads()
            && reads.has_hidden(start)
        {
            let printed = String::from_utf8_lossy(self.out.get(before..).unwrap_or_default());
            reads.note_output(start, &Value::text(printed));
        }
        Ok(())
    }

    fn print(&mut self, value: &Val<'a>, span: Span) -> Result<()> {
        match value {
            Val::Text(text) if text.as_slice().is_empty() => self.notice(Notice::Empty, span),
            Val::Text(text) => self.write(text.as_slice()),
            Val::Absent | Val::Nil => {
                self.notice(Notice::Placeholder("<no value>"), span)?;
                self.write(b"<no value>")
            }
            Val::Int(int) => {
                self.notice(Notice::Number(&Value::Int((*int).into())), span)?;
                self.write(Int::from(*int).digits().as_bytes())
            }
            other => {
                let text = printf::sprint(slice::from_ref(other), self.fuel)
                    .map_err(|error| self.place(error, span))?;
                if let Some(reads) = self.functions.secret_reads()
                    && let Some(value) = other.to_value()
                {
                    reads.note_all(&value);
                }
                if let Val::List(list) = other {
                    self.notice(Notice::List(list.items()), span)?;
                } else if matches!(other, Val::Map(_)) {
                    self.notice(Notice::Map, span)?;
                } else if let Val::Float(float) = other {
                    self.notice(Notice::Number(&(*float).into()), span)?;
                }
                self.write(&text)
            }
        }
    }

    fn end_of_body(&mut self) {
        let Some(frame) = self.frames.last_mut() else {
            return;
        };
        if let Then::Again(iteration) = &mut frame.then {
            self.scopes.release(iteration.inner);
            if let Some((index, item)) = iteration.step() {
                frame.rest = iteration.body.iter();
                // The pipeline of the range has declared the variables, or has found them.
                if let [first, _] = *iteration.targets {
                    self.scopes.set(first, index);
                }
                if let [.., last] = *iteration.targets {
                    self.scopes.set(last, item.clone());
                }
                self.dot = item;
                return;
            }
        }
        match self.frames.pop().map(|frame| frame.then) {
            Some(Then::Again(iteration)) => self.end_loop(*iteration),
            Some(then) => self.finish(then),
            None => {}
        }
    }

    fn finish(&mut self, then: Then<'a>) {
        match then {
            Then::Release(mark) => self.scopes.release(mark),
            Then::Restore { mark, dot } => {
                self.scopes.release(mark);
                self.dot = dot;
            }
            Then::Again(iteration) => self.end_loop(*iteration),
            Then::Return { base, dot } => {
                self.scopes.leave(base);
                self.dot = dot;
                self.calls -= 1;
            }
        }
    }

    fn end_loop(&mut self, iteration: Iteration<'a>) {
        self.scopes.release(iteration.outer);
        self.dot = iteration.dot;
    }

    /// Unwinds to the innermost loop, and skips the rest of its current iteration.
    fn leave_to_loop(&mut self) {
        while let Some(frame) = self.frames.last_mut() {
            if matches!(frame.then, Then::Again(_)) {
                frame.rest = [].iter();
                return;
            }
            if let Some(frame) = self.frames.pop() {
                self.finish(frame.then);
            }
        }
    }

    fn choose(&mut self, choice: &'a Choice, with: bool) -> Result<()> {
        let mark = self.scopes.mark();
        for (condition, body) in &choice.branches {
            let start = self.reads();
            let value = self.pipeline(condition)?;
            self.excuse(start, &value);
            if let (Val::Text(text), false) = (&value, with) {
                let checked = self.functions.check_condition(text.as_slice());
                checked.map_err(|error| self.place(error, condition.span))?;
                self.notice(Notice::Condition(text.as_slice()), condition.span)?;
            }
            self.end_action(condition, with && value.is_true());
            if value.is_true() {
                let then = if with {
                    Then::Restore {
                        mark,
                        dot: core::mem::replace(&mut self.dot, value),
                    }
                } else {
                    Then::Release(mark)
                };
                self.push(body, then);
                return Ok(());
            }
        }
        self.push(&choice.otherwise, Then::Release(mark));
        Ok(())
    }

    fn range(&mut self, range: &'a Loop) -> Result<()> {
        let outer = self.scopes.mark();
        let value = self.pipeline(&range.over)?;
        let span = range.over.span;
        let items = match value {
            Val::Int(_) | Val::Uint(_) | Val::Byte(_) if range.over.targets.len() > 1 => {
                return self.fail(
                    Fault::CannotIterate("range over an integer takes only one variable".into()),
                    span,
                );
            }
            Val::Int(count) => Items::Count(count),
            Val::Uint(count) => Items::Count(i64::try_from(count).unwrap_or(i64::MAX)),
            Val::Byte(count) => Items::Count(i64::from(count)),
            Val::List(list) => Items::List(list),
            Val::Map(map) if !map.is_record() => Items::Map(match map {
                Dict::Lent(map) => Dict::Lent(map.stored()),
                Dict::Own(map) => Dict::Own(map.stored().clone()),
            }),
            Val::Absent | Val::Nil => Items::Count(0),
            other => {
                return self.fail(
                    Fault::CannotIterate(format!("cannot range over {}", other.kind())),
                    span,
                );
            }
        };
        self.end_action(&range.over, true);
        if items.is_empty() {
            self.push(&range.otherwise, Then::Release(outer));
            return Ok(());
        }
        let iteration = Iteration {
            body: &range.body,
            targets: &range.over.targets,
            items,
            next: 0,
            outer,
            inner: self.scopes.mark(),
            dot: self.dot.clone(),
        };
        self.push(&[], Then::Again(Box::new(iteration)));
        Ok(())
    }

    fn body_of(&self, call: &Call) -> Result<&'a [Node]> {
        if let Some(definition) = self.set.find(&call.name) {
            return Ok(&definition.body);
        }
        let definitions = self.set.definitions.iter();
        let fault = Fault::NoTemplate {
            name: (*call.name).into(),
            known: definitions.map(|known| (*known.name).into()).collect(),
        };
        self.fail(fault, call.span)
    }

    /// Starts the body of a template, which sees only `data`. [`Then::Return`] undoes this.
    fn enter(&mut self, body: &'a [Node], data: Val<'a>, span: Span) -> Result<()> {
        let then = Then::Return {
            base: self.scopes.enter(),
            dot: core::mem::replace(&mut self.dot, data.clone()),
        };
        self.scopes.declare(DOLLAR, data);
        self.push(body, then);
        self.calls += 1;
        if self.calls > CALLS {
            let text = format!("template calls are nested deeper than {CALLS} levels");
            return Err(self.place(Error::limit(text), span));
        }
        self.fuel.step(CALL_STEPS)
    }
}

impl Items<'_> {
    fn is_empty(&self) -> bool {
        match self {
            Self::Count(count) => *count <= 0,
            Self::List(list) => list.items().is_empty(),
            Self::Map(map) => map.map().is_empty(),
        }
    }
}

impl<'a> Iteration<'a> {
    /// The next index or key, and its item.
    fn step(&mut self) -> Option<(Val<'a>, Val<'a>)> {
        let at = self.next;
        let number = i64::try_from(at).ok()?;
        self.next += 1;
        match &self.items {
            Items::Count(count) => (number < *count).then_some((Val::Absent, Val::Int(number))),
            Items::List(list) => Some((Val::Int(number), list.get(at)?)),
            Items::Map(map) => map.entry(at),
        }
    }
}
