//! Reports members that are missing or null, and whether the expression allows for that.

use alloc::vec;
use alloc::vec::Vec;

use super::Evaluator;
use crate::error::expr::ExprFault;
use crate::error::{Error, Kind, Result};
use crate::expr::ast::{Ast, Binary, Id, Loop, Node};
use crate::expr::ops;
use crate::expr::val::Val;
use crate::names::{Notice, Usage};
use crate::span::Span;
use crate::value::Value;

/// How the expression around a node treats an absent value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Guard {
    None,
    /// A condition, a comparison or a key: the value decides, but is not part of the result.
    Choice,
    /// `== nil`, `!= ''`, `?.`, `type()` or `let`.
    Test,
    /// `??`
    Default,
}

impl Evaluator<'_> {
    /// Returns `value`, which the node `id` has read as the member `name` of `base`, after reporting
    /// an absent member. Before `??`, an unset variable of the environment is nil, not empty text.
    #[inline(never)]
    pub(super) fn fetched(&self, id: Id, base: &Val, name: &str, value: Val) -> Result<Val> {
        let Val::Plain(Value::Map(map)) = base else {
            return Ok(value);
        };
        let is_empty = matches!(value, Val::Plain(Value::Null)) || value.as_text() == Some("");
        if !is_empty || !matches!(map.field(name), None | Some(Value::Null)) {
            return Ok(value);
        }
        let guard = self
            .guards
            .get_or_init(|| guards(self.ast, self.optional_roots()))[id.index()];
        let usage = match (self.ast.node(id), guard) {
            (Node::Index { key, .. }, _)
                if guard >= Guard::Test || !matches!(self.ast.node(*key), Node::Text(_)) =>
            {
                Usage::Deliberate
            }
            (_, Guard::None) => Usage::Passed,
            (_, Guard::Choice) => Usage::Read,
            (_, Guard::Test | Guard::Default) => Usage::Optional,
        };
        self.notice(id, Notice::Absent(map, name, usage))?;
        Ok(if guard == Guard::Default {
            Val::NIL
        } else {
            value
        })
    }

    /// Handles the `error` of the node `id`, which has read a member or an item of `base`. In an
    /// optional path, a member of nil and an item beyond the end of a list are nil.
    #[cold]
    pub(super) fn unfetched(&self, id: Id, base: &Val, error: Error) -> Result<Val> {
        let is_missing = ops::is_nil(base)
            || (matches!(base, Val::Plain(Value::List(_)))
                && matches!(error.kind(), Kind::Expr(ExprFault::IndexRange(..))));
        let Some(root) = self.optional_roots()[id.index()].filter(|_| is_missing) else {
            return Err(self.site(id, error));
        };
        let start = self.ast.span(root);
        if let Some(Value::Map(map)) = self.scope.variable(self.text(start)) {
            // The span of an index is its opening bracket.
            let mut end = self.ast.span(id).end as usize;
            if let Node::Index { .. } = self.ast.node(id) {
                let rest = self.source.text().get(end..).unwrap_or("");
                end += rest.find(']').map_or(0, |at| at + 1);
            }
            let path = Span::new(start.start as usize, end);
            // The variable knows whether a source that could not be read may have this path.
            self.notice(id, Notice::Absent(map, self.text(path), Usage::Deliberate))?;
        }
        Ok(Val::NIL)
    }

    /// Finds the paths that start at [`crate::names::Functions::optional_variable`].
    fn optional_roots(&self) -> &[Option<Id>] {
        self.optional_roots.get_or_init(|| {
            let variable = self.scope.functions.optional_variable();
            let mut roots = vec![None; self.ast.len()];
            for id in self.ast.ids() {
                roots[id.index()] = match *self.ast.node(id) {
                    Node::Name(span) if variable == Some(self.text(span)) => Some(id),
                    Node::Field { base, .. } | Node::Index { base, .. } | Node::Chain(base) => {
                        roots[base.index()]
                    }
                    _ => None,
                };
            }
            roots
        })
    }

    /// Reports that `in` or `get` asks for a key that a map lacks.
    #[inline(never)]
    pub(super) fn asked(&self, id: Id, base: &Val, key: &Val) -> Result<()> {
        match (base, key.as_text()) {
            (Val::Plain(Value::Map(map)), Some(name)) if map.field(name).is_none() => {
                self.notice(id, Notice::Absent(map, name, Usage::Deliberate))
            }
            _ => Ok(()),
        }
    }

    /// Reports that the comparison `id` has got nil from `operand`, unless `?.` has asked for that.
    pub(super) fn missing_operand(
        &self,
        id: Id,
        operand: Id,
        changes: &dyn Fn(&Value) -> bool,
    ) -> Result<()> {
        match self.ast.node(operand) {
            Node::Chain(_) => Ok(()),
            _ => self.notice(id, Notice::MissingOperand(changes)),
        }
    }

    #[inline(never)]
    pub(super) fn notice(&self, id: Id, notice: Notice<'_>) -> Result<()> {
        self.scope
            .functions
            .notice(notice, self.source.at(self.ast.span(id)))
    }
}

/// The guard of each node. The guard of an optional path covers all its steps.
fn guards(ast: &Ast, optional_roots: &[Option<Id>]) -> Vec<Guard> {
    let mut guards = vec![Guard::None; ast.len()];
    let is_nothing = |id: Id| match ast.node(id) {
        Node::Text(text) => text.is_empty(),
        other => matches!(other, Node::Nil),
    };
    // In this order, parents come before their children.
    for id in ast.ids().rev() {
        let own = guards[id.index()];
        let mut set = |child: Id, guard| guards[child.index()] = guard;
        // A test or a default covers only its operand, but a choice covers all that is inside it.
        let inherited = own.min(Guard::Choice);
        match *ast.node(id) {
            Node::Binary(Binary::Coalesce, left, right) => {
                set(left, Guard::Default);
                set(right, own);
            }
            Node::Binary(
                Binary::Equal | Binary::NotEqual | Binary::EqualTexts | Binary::NotEqualTexts,
                left,
                right,
            ) if is_nothing(left) || is_nothing(right) => {
                set(left, Guard::Test);
                set(right, Guard::Test);
            }
            Node::Binary(Binary::Add, left, right) => {
                set(left, inherited);
                set(right, inherited);
            }
            Node::Binary(_, left, right) => {
                set(left, Guard::Choice);
                set(right, Guard::Choice);
            }
            Node::Elvis(left, right) => {
                set(left, Guard::Choice);
                set(right, inherited);
            }
            Node::Unary(_, left)
            | Node::Matches(left, _)
            | Node::InSet { left, .. }
            | Node::InRange { left, .. } => set(left, Guard::Choice),
            Node::If { condition, yes, no } => {
                set(condition, Guard::Choice);
                set(yes, own);
                set(no, own);
            }
            Node::Chain(inside) => set(inside, own.max(Guard::Test)),
            Node::Field {
                base,
                optional: true,
                ..
            }
            | Node::Index {
                base,
                optional: true,
                ..
            }
            | Node::Let { value: base, .. } => set(base, Guard::Test),
            Node::Field { base, .. } | Node::Index { base, .. }
                if optional_roots[id.index()].is_some() =>
            {
                set(base, own);
            }
            Node::Builtin(builtin, arguments) if builtin.name == "type" => {
                for argument in ast.list(arguments) {
                    set(*argument, Guard::Test);
                }
            }
            Node::Index { key, .. } => set(key, Guard::Choice),
            Node::Builtin(_, children) | Node::Call(children) | Node::List(children) => {
                ast.list(children).iter().for_each(|id| set(*id, inherited));
            }
            Node::Compare(children) => {
                ast.list(children)
                    .iter()
                    .for_each(|id| set(*id, Guard::Choice));
            }
            // Only the predicate of `map` gives the result.
            Node::Loop {
                kind, arguments, ..
            } => {
                let guard = if matches!(kind, Loop::Map) {
                    inherited
                } else {
                    Guard::Choice
                };
                ast.list(arguments).iter().for_each(|id| set(*id, guard));
            }
            _ => {}
        }
    }
    guards
}
