//! Evaluates an expression by walking its tree.
//!
//! Each node consumes one step of fuel, and each list or map item one unit of the Go-compatible
//! memory budget. Errors are reported at the failing node, except that running out of fuel is
//! reported at the outermost loop.
//!
//! The functions here are small on purpose: a deep expression needs up to [`super::ast::HEIGHT`] of
//! their stack frames.
//!
//! Operators are evaluated in `operators`, and builtins with a predicate in [`super::loops`].

use alloc::vec::Vec;
use core::cell::OnceCell;

use crate::error::expr::ExprFault;
use crate::error::{Error, Result};
use crate::names::{Level, Notice, Scope, Signature};
use crate::span::Source;
use crate::text::pattern::Pattern;
use crate::value::{ReadCount, SecretReads, Text, Value, refused_lookup};

use super::access;
use super::ast::{Ast, Children, HEIGHT, Id, Node};
use super::builtins::{Builtin, Call, METHODS};
use super::loops::Frame;
use super::val::Val;
use super::{ops, show};

mod absent;
mod operators;
mod secrets;

/// A memory budget that mirrors the Go implementation's. It counts the items of all lists and maps
/// that an evaluation creates.
#[derive(Debug, Default)]
pub(super) struct Budget {
    spent: u64,
}

impl Budget {
    /// The budget of one evaluation.
    pub(super) const UNITS: u64 = 1_000_000;

    /// Charges `units` to the budget, and fails if that exhausts the budget.
    pub(super) fn charge(&mut self, units: usize) -> Result<()> {
        self.spent = self.spent.saturating_add(units as u64);
        if self.spent >= Self::UNITS {
            Err(ExprFault::Memory(Self::UNITS).into())
        } else {
            Ok(())
        }
    }
}

/// The number of expression nesting levels that use about as much stack as one nested template
/// call.
const LEVELS_A_CALL: usize = 8;

/// Up to this many arguments of a builtin are kept on the stack.
const FEW: usize = 3;

/// The state of one evaluation.
pub(super) struct Evaluator<'a> {
    pub(super) ast: &'a Ast,
    source: &'a Source,
    pub(super) scope: &'a Scope<'a>,
    pub(super) budget: Budget,
    /// The variables of `let`, innermost last.
    lets: Vec<(&'a str, Val)>,
    /// The active loops, innermost last.
    pub(super) frames: Vec<Frame>,
    /// Operators and members whose left side is being evaluated.
    spine: Vec<Id>,
    /// The most recently compiled pattern, cached because loops usually reuse it.
    pattern: Option<(Text, Pattern)>,
    /// Whether a `?.` has found nil. The rest of its chain is then skipped.
    ended: bool,
    /// Computed when the first member is absent.
    guards: OnceCell<Vec<absent::Guard>>,
    /// For each node of an optional path: the node of its variable. Computed at first use.
    optional_roots: OnceCell<Vec<Option<Id>>>,
    /// Where values get their marks, if the result is passed on.
    marks: Option<&'a SecretReads>,
    /// How many reads of secrets have only gone into marked members of collections.
    held_reads: usize,
    /// The argument of the latest `len`, and the reads before it was evaluated.
    measured: Option<(ReadCount, Value)>,
}

/// An intermediate value while evaluating `a.b.c`. It is borrowed where possible, to avoid copies.
enum Held<'a> {
    Borrowed(&'a Value),
    Owned(Val),
}

impl Held<'_> {
    fn into_val(self) -> Val {
        match self {
            Self::Borrowed(value) => Val::Plain(value.clone()),
            Self::Owned(val) => val,
        }
    }

    fn is_nil(&self) -> bool {
        match self {
            Self::Borrowed(value) => matches!(value, Value::Null),
            Self::Owned(val) => ops::is_nil(val),
        }
    }
}

impl<'a> Evaluator<'a> {
    pub(super) fn new(ast: &'a Ast, source: &'a Source, scope: &'a Scope<'a>) -> Self {
        Self {
            ast,
            source,
            scope,
            budget: Budget::default(),
            lets: Vec::new(),
            frames: Vec::new(),
            spine: Vec::new(),
            pattern: None,
            ended: false,
            guards: OnceCell::new(),
            optional_roots: OnceCell::new(),
            marks: scope.functions.secret_marks(),
            held_reads: 0,
            measured: None,
        }
    }

    /// Evaluates the whole expression.
    pub(super) fn run(&mut self) -> Result<Val> {
        let Some(root) = self.ast.root else {
            return Ok(Val::NIL);
        };
        let result = self.eval(root).map_err(|error| self.sited(root, error));
        match (self.marks.filter(|reads| !reads.is_idle()), result) {
            (Some(reads), Ok(result)) => self.mark_converted(&result, reads),
            (_, result) => result,
        }
    }

    /// Adds the position of the node `id` to `error`, unless the error already has a position.
    #[cold]
    pub(super) fn sited(&self, id: Id, error: Error) -> Error {
        if error.sites().is_empty() {
            self.site(id, error)
        } else {
            error
        }
    }

    /// Adds the position of the node `id` to `error`.
    #[cold]
    pub(super) fn site(&self, id: Id, error: Error) -> Error {
        error.at(self.source.at(self.ast.span(id)))
    }

    #[cold]
    pub(super) fn fault<T>(&self, id: Id, fault: ExprFault) -> Result<T> {
        Err(self.site(id, fault.into()))
    }

    pub(super) fn charge(&mut self, id: Id, units: usize) -> Result<()> {
        self.budget
            .charge(units)
            .map_err(|error| self.site(id, error))
    }

    #[inline]
    pub(super) fn eval(&mut self, id: Id) -> Result<Val> {
        match self.marks {
            Some(reads) => self.eval_marking(id, reads),
            None => self.eval_node(id),
        }
    }

    fn eval_node(&mut self, id: Id) -> Result<Val> {
        self.scope.fuel.step(1)?;
        match self.ast.node(id) {
            Node::Nil => Ok(Val::NIL),
            Node::Bool(truth) => Ok((*truth).into()),
            Node::Int(value) => Ok(Val::int(*value)),
            Node::Float(value) => Ok((*value).into()),
            Node::Text(text) => Ok(Val::Plain(Value::Text(text.clone()))),
            Node::Bytes(bytes) => Ok(Val::Bytes(bytes.clone())),
            Node::Constant(list) => Ok(Val::Plain(Value::List(list.clone()))),
            Node::Name(_) | Node::Field { .. } => {
                self.path(id).and_then(|val| self.usable(id, val))
            }
            Node::Unary(operator, operand) => self.unary(id, *operator, *operand),
            Node::Binary(..) => self.operators(id),
            Node::Compare(pairs) => self.comparison(*pairs),
            Node::InSet { texts, left, items } => self.in_set(id, *texts, *left, *items),
            Node::InRange { left, from, to } => self.in_range(id, *left, *from, *to),
            Node::Matches(left, pattern) => self.matches_known(id, *left, pattern),
            Node::Chain(inside) => self.chain(*inside),
            Node::Index {
                base,
                key,
                optional,
            } => self
                .making(|this| this.index(id, *base, *key, *optional))
                .and_then(|val| self.usable(id, val)),
            Node::Slice { base, from, to } => {
                self.making(|this| this.slice(id, *base, [*from, *to]))
            }
            Node::Call(children) => self.making(|this| this.call(id, *children)),
            Node::Builtin(builtin, arguments) => self
                .making(|this| this.builtin(id, builtin, *arguments))
                .and_then(|val| self.bounded(id, val)),
            Node::Loop {
                kind, arguments, ..
            } => self
                .looped(id, *kind, *arguments)
                .and_then(|val| self.bounded(id, val)),
            Node::CountUpTo { arguments, enough } => self.count_up_to(id, *arguments, *enough),
            Node::Pointer(pointer) => self
                .pointer(id, *pointer)
                .and_then(|val| self.usable(id, val)),
            Node::Let { value, body } => self.declare(id, *value, *body),
            Node::Sequence(all) => self.sequence(*all),
            Node::If { condition, yes, no } => self.conditional(id, *condition, *yes, *no),
            Node::Elvis(condition, no) => self.elvis(id, *condition, *no),
            Node::List(items) => self.list(id, *items).and_then(|val| self.bounded(id, val)),
            Node::Map(pairs) => self.map(id, *pairs).and_then(|val| self.bounded(id, val)),
            Node::Total(items) => self.total(id, *items),
        }
    }

    /// Rejects a new value that is too deeply nested or too large. Structural sharing makes such
    /// values cheap to build, so fuel alone does not prevent them.
    fn bounded(&self, id: Id, val: Val) -> Result<Val> {
        match val.check_extent(self.scope.fuel) {
            Ok(()) => self.unrefused(id, val),
            Err(error) => Err(self.site(id, error)),
        }
    }

    /// Notes the read of a value that may be a secret, and checks it.
    pub(super) fn usable(&self, id: Id, val: Val) -> Result<Val> {
        if let (Val::Plain(value), Some(reads)) = (&val, self.scope.functions.secret_reads()) {
            reads.note(value);
        }
        self.unrefused(id, val)
    }

    /// Rejects a value of the data that stands for a refused lookup.
    fn unrefused(&self, id: Id, val: Val) -> Result<Val> {
        if let Some(text) = val.as_text() {
            refused_lookup::check_read(text.as_bytes()).map_err(|error| self.site(id, error))?;
        }
        Ok(val)
    }

    // Names and members

    fn text(&self, span: crate::span::Span) -> &'a str {
        span.of(self.source.text())
    }

    /// Returns the text of a name, charging fuel for the lookup according to its length.
    #[inline(never)]
    fn name(&self, span: crate::span::Span) -> Result<&'a str> {
        let name = self.text(span);
        self.scope.fuel.compare(name)?;
        Ok(name)
    }

    fn named(&self, id: Id, name: &'a str) -> Result<Held<'a>> {
        if let Some((_, value)) = self.lets.iter().rev().find(|(known, _)| *known == name) {
            return Ok(Held::Owned(value.clone()));
        }
        if let Some(value) = self.scope.variable(name) {
            return Ok(Held::Borrowed(value));
        }
        if name == "$env" {
            return Ok(Held::Owned(Val::Env));
        }
        // This is reached for a function used without a call, or for an unknown name that the type
        // checker skipped.
        self.fault(id, ExprFault::Fetch(name.into(), "the environment".into()))
    }

    /// Evaluates a path such as `a.b.c`, without copying the intermediate values.
    fn path(&mut self, top: Id) -> Result<Val> {
        let first = self.spine.len();
        let mut at = top;
        while let Node::Field { base, .. } = self.ast.node(at) {
            self.spine.push(at);
            at = *base;
        }
        // Only a computed base has new texts, as in `fromJSON(Data.account).password`.
        let (start, mut held) = match self.ast.node(at) {
            Node::Name(span) => (None, self.named(at, self.name(*span)?)?),
            _ => (Some(self.reads()), Held::Owned(self.eval(at)?)),
        };
        self.scope.fuel.step((self.spine.len() - first) as u64)?;
        while self.spine.len() > first {
            let Some(id) = self.spine.pop() else { break };
            if self.ended {
                continue;
            }
            let Node::Field { name, optional, .. } = self.ast.node(id) else {
                continue;
            };
            if *optional && held.is_nil() {
                self.ended = true;
                continue;
            }
            held = self.step_into(id, held, self.name(*name)?)?;
        }
        if self.ended {
            return Ok(Val::NIL);
        }
        let val = held.into_val();
        if let Some(start) = start {
            self.note_step(start, &val);
        }
        Ok(val)
    }

    fn step_into(&self, id: Id, held: Held<'a>, name: &str) -> Result<Held<'a>> {
        if let Held::Borrowed(Value::Map(map)) = &held
            && let Some(value) = map.field(name)
            && !matches!(value, Value::Null)
        {
            return Ok(Held::Borrowed(value));
        }
        self.member(id, &held.into_val(), name).map(Held::Owned)
    }

    fn member(&self, id: Id, base: &Val, name: &str) -> Result<Val> {
        match base {
            Val::Plain(Value::Map(map)) => match access::member(map, name) {
                Some(value) => self.fetched(id, base, name, value.into()),
                None => self.fault(id, ExprFault::Fetch(name.into(), base.kind())),
            },
            Val::Env => match self.scope.variable(name) {
                Some(value) => Ok(Val::Plain(value.clone())),
                None => self.fault(id, ExprFault::Fetch(name.into(), base.kind())),
            },
            _ => access::fetch(base, &Val::text(name))
                .or_else(|error| self.unfetched(id, base, error)),
        }
    }

    fn chain(&mut self, inside: Id) -> Result<Val> {
        let value = self.eval(inside)?;
        if core::mem::take(&mut self.ended) || ops::is_nil(&value) {
            Ok(Val::NIL)
        } else {
            Ok(value)
        }
    }

    fn index(&mut self, id: Id, base: Id, key: Id, optional: bool) -> Result<Val> {
        let base = self.eval(base)?;
        if self.ended {
            return Ok(Val::NIL);
        }
        if optional && ops::is_nil(&base) {
            self.ended = true;
            return Ok(Val::NIL);
        }
        let key = self.eval(key)?;
        if let Some(name) = key.as_text() {
            self.scope.fuel.compare(name)?;
        }
        match (&base, key.as_text()) {
            (Val::Env | Val::Plain(Value::Map(_)), Some(name)) => self.keyed(id, &base, name),
            _ => access::fetch(&base, &key).or_else(|error| self.unfetched(id, &base, error)),
        }
    }

    #[inline(never)]
    fn keyed(&self, id: Id, base: &Val, name: &str) -> Result<Val> {
        let value = self.member(id, base, name)?;
        if let Some(text) = value.as_text() {
            self.notice(id, Notice::Indexed(text))?;
        }
        Ok(value)
    }

    /// Evaluates a slice. If both bounds fail, the error is that of the end.
    fn slice(&mut self, id: Id, base: Id, written: [Option<Id>; 2]) -> Result<Val> {
        let base = self.eval(base)?;
        let mut bounds = [0, i64::MAX].map(Val::int);
        for (bound, node) in bounds.iter_mut().zip(written).rev() {
            if let Some(node) = node {
                *bound = self.eval(node)?;
            }
        }
        let [from, to] = &bounds;
        access::slice(&base, from, to, self.scope.fuel).map_err(|error| self.site(id, error))
    }

    // Calls

    /// Evaluates several nodes in order.
    fn values(&mut self, ids: &[Id]) -> Result<Vec<Val>> {
        let mut values = Vec::with_capacity(ids.len());
        for &id in ids {
            values.push(self.eval(id)?);
        }
        Ok(values)
    }

    #[inline(never)]
    fn builtin(&mut self, id: Id, builtin: &'static Builtin, children: Children) -> Result<Val> {
        let arguments = self.ast.list(children);
        let mut few = [const { Val::NIL }; FEW];
        let Some(given) = few.get_mut(..arguments.len()) else {
            let many = self.values(arguments)?;
            return self.invoke(id, builtin.name, builtin.call, &many);
        };
        let start = (builtin.name == "len").then(|| self.reads());
        for (place, &argument) in given.iter_mut().zip(arguments) {
            *place = self.eval(argument)?;
        }
        if let (Some(start), [Val::Plain(measured)]) = (start, &*given) {
            self.measured = Some((start, measured.clone()));
        }
        self.invoke(id, builtin.name, builtin.call, given)
    }

    fn invoke(
        &mut self,
        id: Id,
        name: &'static str,
        function: fn(&mut Call<'_>) -> Result<Val>,
        arguments: &[Val],
    ) -> Result<Val> {
        if let ("get", [base, key]) = (name, arguments) {
            self.asked(id, base, key)?;
        }
        let scope = self.scope;
        let mut call = Call {
            name,
            arguments,
            scope,
            budget: &mut self.budget,
        };
        let result = function(&mut call).map_err(|error| self.site(id, error))?;
        self.note_call(name, arguments, &result);
        Ok(result)
    }

    /// Evaluates a call. As in the Go implementation, the arguments are evaluated before the
    /// callee.
    fn call(&mut self, id: Id, children: Children) -> Result<Val> {
        let Some((&callee, arguments)) = self.ast.list(children).split_first() else {
            return Ok(Val::NIL);
        };
        let arguments = self.values(arguments)?;
        if let Node::Name(span) = self.ast.node(callee) {
            let name = self.text(*span);
            let is_let = self.lets.iter().any(|(known, _)| *known == name);
            let known = self
                .scope
                .functions
                .signatures()
                .iter()
                .find(|signature| signature.name == name);
            if let (Some(signature), false) = (known, is_let) {
                return self.function(id, signature, arguments);
            }
        }
        if let Some((name, base)) = self.provided_method(callee) {
            return self.call_provided(id, name, base, arguments);
        }
        let function = self.eval(callee)?;
        if self.ended {
            return Ok(Val::NIL);
        }
        match &function {
            Val::Method(bound) => self.method(id, bound.method, &bound.receiver, arguments),
            _ => self.fault(id, ExprFault::NotCallable(function.kind())),
        }
    }

    /// If `callee` names a caller-provided method, returns the method's name and its receiver node.
    fn provided_method(&self, callee: Id) -> Option<(&'static str, Id)> {
        let Node::Field { base, name, .. } = self.ast.node(callee) else {
            return None;
        };
        let name = self.text(*name);
        let methods = self.scope.functions.methods();
        let known = methods.iter().find(|known| **known == name)?;
        Some((known, *base))
    }

    /// Calls a caller-provided method. Kept out of [`Self::call`] so that the stack frames of
    /// nested calls stay small.
    #[inline(never)]
    fn call_provided(
        &mut self,
        id: Id,
        name: &'static str,
        base: Id,
        arguments: Vec<Val>,
    ) -> Result<Val> {
        let value = self.eval(base)?;
        if self.ended {
            return Ok(Val::NIL);
        }
        let all = core::iter::once(value).chain(arguments).collect();
        self.function(id, &Signature::any(name, 1, 1), all)
    }

    fn function(&mut self, id: Id, signature: &Signature, arguments: Vec<Val>) -> Result<Val> {
        let given = u8::try_from(arguments.len()).unwrap_or(u8::MAX);
        if given < signature.least || given > signature.most {
            return self.fault(
                id,
                ExprFault::ArgumentCount(signature.name.into(), arguments.len()),
            );
        }
        // Reject a first argument that is not plain data, such as a time. It would be converted to
        // text, and mistaken for the name or path that the function expects.
        if let Some(first) = arguments
            .first()
            .filter(|first| !matches!(first, Val::Plain(_)))
        {
            return self.fault(
                id,
                ExprFault::ArgumentType(signature.name.into(), first.kind()),
            );
        }
        // The function may evaluate another template. Charge the current expression depth to the
        // nesting limit, so that the combined recursion fits on a small stack.
        let mut levels = heapless::Vec::<Level<'_>, { HEIGHT / LEVELS_A_CALL }>::new();
        for _ in 0..self.ast.levels_above(id) / LEVELS_A_CALL {
            let level = self
                .scope
                .fuel
                .enter()
                .map_err(|error| self.site(id, error))?;
            let _ = levels.push(level);
        }
        let plain = arguments
            .iter()
            .map(|argument| show::plain(argument, self.scope.fuel))
            .collect::<Result<Vec<_>>>();
        let plain = plain.map_err(|error| self.site(id, error))?;
        let outcome = self
            .scope
            .functions
            .call(signature.name, &plain, self.scope.fuel);
        outcome
            .map(Val::Plain)
            .map_err(|error| self.site(id, error))
    }

    fn method(&mut self, id: Id, index: u8, receiver: &Val, arguments: Vec<Val>) -> Result<Val> {
        let Some(method) = METHODS.get(usize::from(index)) else {
            return Ok(Val::NIL);
        };
        if arguments.len() != method.parameters.len() {
            return self.fault(
                id,
                ExprFault::ArgumentCount(method.name.into(), arguments.len()),
            );
        }
        let all: Vec<Val> = core::iter::once(receiver.clone())
            .chain(arguments)
            .collect();
        self.invoke(id, method.name, method.call, &all)
    }

    // Statements and literals

    fn declare(&mut self, id: Id, value: Id, body: Id) -> Result<Val> {
        let start = self.reads();
        let value = self.eval(value)?;
        if let (Val::Plain(value), Some(reads)) = (&value, self.scope.functions.secret_reads()) {
            reads.excuse(start, value);
        }
        self.lets.push((self.text(self.ast.span(id)), value));
        let outcome = self.eval(body);
        self.lets.pop();
        outcome
    }

    fn sequence(&mut self, all: Children) -> Result<Val> {
        let mut last = Val::NIL;
        for &each in self.ast.list(all) {
            last = self.eval(each)?;
        }
        Ok(last)
    }

    fn truth(&mut self, id: Id, condition: Id) -> Result<bool> {
        let value = self.eval(condition)?;
        value.expect_bool().map_err(|error| self.site(id, error))
    }

    fn conditional(&mut self, id: Id, condition: Id, yes: Id, no: Id) -> Result<Val> {
        if self.truth(id, condition)? {
            self.eval(yes)
        } else {
            self.eval(no)
        }
    }

    fn elvis(&mut self, id: Id, condition: Id, no: Id) -> Result<Val> {
        if self.truth(id, condition)? {
            Ok(true.into())
        } else {
            self.eval(no)
        }
    }

    fn list(&mut self, id: Id, items: Children) -> Result<Val> {
        let values = self.values(self.ast.list(items))?;
        self.charge(id, values.len())?;
        self.scope.fuel.list(values.len())?;
        Ok(Val::list(values))
    }

    /// Evaluates a map literal. As in the reference, the first of two equal keys wins.
    fn map(&mut self, id: Id, pairs: Children) -> Result<Val> {
        let values = self.values(self.ast.list(pairs))?;
        self.charge(id, values.len() / 2)?;
        self.scope.fuel.map(values.len() / 2)?;
        let mut entries: Vec<(Text, Val)> = Vec::with_capacity(values.len() / 2);
        let mut values = values.into_iter();
        while let (Some(key), Some(value)) = (values.next(), values.next()) {
            match key {
                Val::Plain(Value::Text(key)) => entries.push((key, value)),
                key => return self.fault(id, ExprFault::WrongType("text", key.kind())),
            }
        }
        entries.reverse();
        Ok(Val::map(entries))
    }
}
