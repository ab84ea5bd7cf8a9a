//! Checks names, the number of arguments, and static types before an expression runs.
//!
//! Only the first error is reported. As in the reference, some parts of an expression are not
//! checked, such as the bounds of a slice of an unknown value and the arguments of an unknown
//! function.
//!
//! This file checks names, conditions and literals. The other nodes are checked in `operators`,
//! `members` and `calls`. `signatures` has the tables of the binary operators and the loops.

use alloc::vec::Vec;

use crate::error::Result;
use crate::error::expr::{ExprFault, Words};
use crate::names::{ITEM, KEY, Scope, Signature};
use crate::span::{Source, Span};
use crate::text::functions::Function;
use crate::text::nearest::nearest;
use crate::text::pattern::Pattern;
use crate::value::{Shape, Value};

use super::ast::{Ast, Children, Id, Loop, Node};
use super::builtins;
use super::types::Type;

mod calls;
mod members;
mod operators;
mod signatures;

/// The result of the type checker: the types of all nodes, and the patterns that were compiled.
pub(super) struct Types {
    known: Vec<Option<Type>>,
    patterns: Vec<(Id, Pattern)>,
}

impl Types {
    /// The type of a node, or [`Type::ANY`] if the checker skipped it.
    pub(super) fn of(&self, id: Id) -> Type {
        self.known
            .get(id.index())
            .copied()
            .flatten()
            .unwrap_or(Type::ANY)
    }

    pub(super) fn set(&mut self, id: Id, ty: Type) {
        if let Some(place) = self.known.get_mut(id.index()) {
            *place = Some(ty);
        }
    }

    /// The pattern that was compiled from the string literal `id`, if any.
    pub(super) fn pattern(&self, id: Id) -> Option<&Pattern> {
        self.patterns
            .iter()
            .find(|(known, _)| *known == id)
            .map(|(_, pattern)| pattern)
    }
}

/// Type-checks `ast`, and returns the types of its nodes.
pub(super) fn check(ast: &Ast, source: &Source, scope: &Scope<'_>) -> Result<Types> {
    let types = Types {
        known: alloc::vec![None; ast.len()],
        patterns: Vec::new(),
    };
    let mut checker = Checker {
        ast,
        source,
        scope,
        types,
        lets: Vec::new(),
        innermost: None,
        spine: Vec::new(),
    };
    if let Some(root) = ast.root {
        checker.visit(root)?;
    }
    Ok(checker.types)
}

struct Checker<'a> {
    ast: &'a Ast,
    source: &'a Source,
    scope: &'a Scope<'a>,
    types: Types,
    /// The variables of `let` and their types, innermost last.
    lets: Vec<(Span, Type)>,
    /// The nearest loop whose predicate contains the current node, and the type of its items.
    innermost: Option<(Loop, Type)>,
    /// Nodes whose left side is being checked.
    spine: Vec<Id>,
}

type Checked = Result<Type>;

impl Checker<'_> {
    #[cold]
    fn fault<T>(&self, at: Id, fault: ExprFault) -> Result<T> {
        Err(crate::Error::from(fault).at(self.source.at(self.ast.span(at))))
    }

    /// The type of a node. Each node is checked once, even if two parents share it.
    fn visit(&mut self, id: Id) -> Checked {
        if let Some(Some(known)) = self.types.known.get(id.index()) {
            return Ok(*known);
        }
        let ty = self.look(id)?;
        self.types.set(id, ty);
        Ok(ty)
    }

    /// Checks several nodes, and returns the type of the last one.
    fn visit_all(&mut self, ids: &[Id]) -> Checked {
        ids.iter().try_fold(Type::UNKNOWN, |_, &id| self.visit(id))
    }

    /// Checks a node whose type must fit `wanted`. `refusal` gets the name of any other type.
    fn require(&mut self, id: Id, wanted: Type, refusal: fn(Words) -> ExprFault) -> Result<()> {
        match self.visit(id)? {
            found if wanted.accepts(found) => Ok(()),
            found => self.fault(id, refusal(found.name())),
        }
    }

    fn look(&mut self, id: Id) -> Checked {
        match self.ast.node(id) {
            Node::Nil => Ok(Type::NIL),
            Node::Bool(_) => Ok(Type::BOOL),
            Node::Int(_) => Ok(Type::INT),
            Node::Float(_) => Ok(Type::FLOAT),
            Node::Text(_) => Ok(Type::TEXT),
            Node::Bytes(_) => Ok(Type::BYTES),
            Node::Name(name) => self.name(id, *name),
            Node::Unary(operator, operand) => self.unary(id, *operator, *operand),
            Node::Binary(..) => self.operators(id),
            Node::Compare(pairs) => self.visit_all(self.ast.list(*pairs)),
            Node::Chain(inside) => self.visit(*inside),
            Node::Field {
                base,
                name,
                optional,
            } => self.field(id, *base, *name, *optional),
            Node::Index {
                base,
                key,
                optional,
            } => self.index(id, *base, *key, *optional),
            Node::Slice { base, from, to } => self.slice(id, *base, [*from, *to]),
            Node::Call(children) => self.call(id, *children),
            Node::Builtin(builtin, arguments) => self.builtin(id, builtin, *arguments),
            Node::Loop {
                kind,
                arguments,
                predicate,
            } => self.looped(*kind, *arguments, *predicate),
            Node::Pointer(pointer) => self.pointer(id, *pointer),
            Node::Let { value, body } => self.declare(id, *value, *body),
            Node::Sequence(all) => self.visit_all(self.ast.list(*all)),
            Node::If { condition, yes, no } => self.conditional(*condition, *yes, *no),
            Node::Elvis(condition, no) => self.conditional(*condition, *condition, *no),
            Node::List(items) => self.list(*items),
            Node::Map(pairs) => self.visit_all(self.ast.list(*pairs)).map(|_| Type::MAP),
            _ => Ok(Type::UNKNOWN),
        }
    }

    // Names

    fn text(&self, span: Span) -> &str {
        span.of(self.source.text())
    }

    /// The type of a name. A variable or a `let` may hide a function.
    fn name(&self, id: Id, span: Span) -> Checked {
        let name = self.text(span);
        let mut lets = self.lets.iter();
        self.variable(name)
            .or_else(|| lets.find_map(|&(span, ty)| (self.text(span) == name).then_some(ty)))
            .or_else(|| self.is_function(name).then_some(Type::FUNCTION))
            .or_else(|| (name == "$env").then_some(Type::UNKNOWN))
            .map_or_else(|| self.unknown(id, name), Ok)
    }

    fn variable(&self, name: &str) -> Option<Type> {
        self.scope.variable(name).map(|value| match value {
            // Leave the `each` variables untyped, since one compiled expression is reused for all
            // entries.
            _ if [ITEM, KEY].contains(&name) => Type::UNKNOWN,
            Value::Map(map) if map.shape() == Shape::Texts => Type::TEXT_MAP,
            Value::Map(_) | Value::Null => Type::MAP,
            Value::Bool(_) => Type::BOOL,
            Value::Int(_) => Type::INT,
            Value::Float(_) => Type::FLOAT,
            Value::Text(_) => Type::TEXT,
            Value::List(_) => Type::LIST,
        })
    }

    /// The signature of the caller-provided function that `callee` names, unless a `let` hides it.
    fn provided(&self, callee: Id) -> Option<Signature> {
        let Node::Name(span) = self.ast.node(callee) else {
            return None;
        };
        let name = self.text(*span);
        self.scope
            .functions
            .signatures()
            .iter()
            .find(|signature| signature.name == name && !self.is_let(name))
            .copied()
    }

    fn is_let(&self, name: &str) -> bool {
        self.lets.iter().any(|(span, _)| self.text(*span) == name)
    }

    fn is_function(&self, name: &str) -> bool {
        let mut provided = self.scope.functions.signatures().iter();
        (provided.any(|signature| signature.name == name) && !Function::is_unreserved(name))
            || builtins::find(name).is_some()
            || Loop::named(name).is_some()
    }

    #[cold]
    fn unknown<T>(&self, id: Id, name: &str) -> Result<T> {
        let variables = self.scope.variables.iter();
        let mut members = variables
            .filter_map(|(root, value)| value.as_map()?.field(name).map(|_| root))
            .map(|root| alloc::format!("{root}.{name}"));
        if let Some(member) = members.next() {
            return self.fault(id, ExprFault::UnknownName(name.into(), Some(member)));
        }
        if let Some(hint) = crate::hints::of_name(name) {
            let fault = self.fault(id, ExprFault::UnknownName(name.into(), None));
            return fault.map_err(|error| error.with_hint(&hint));
        }
        // The variable `port` is not a misspelling of the function `sort`.
        let end = self.ast.span(id).end as usize;
        let is_called = self.text(Span::new(end, end + 1)) == "(";
        let near = nearest(name, self.visible_names());
        let near = near
            .filter(|near| *near != name && (is_called || !self.is_function(near)))
            .map(Into::into);
        self.fault(id, ExprFault::UnknownName(name.into(), near))
    }

    fn visible_names(&self) -> impl Iterator<Item = &str> {
        let lets = self.lets.iter().map(|(span, _)| self.text(*span));
        let functions = self.scope.functions.signatures().iter();
        let builtins = builtins::names().chain(Loop::NAMES.iter().copied());
        lets.chain(self.scope.variables.iter().map(|(name, _)| *name))
            .chain(functions.map(|signature| signature.name))
            .chain(builtins.map(|name| -> &str { name }))
    }

    // Statements and literals

    /// Checks a `let`, which can only hide a function with an unreserved name.
    fn declare(&mut self, id: Id, value: Id, body: Id) -> Checked {
        let span = self.ast.span(id);
        let name = self.text(span);
        let may_hide = Function::is_unreserved(name) && !self.is_let(name);
        if !may_hide && self.visible_names().any(|visible| visible == name) {
            return self.fault(id, ExprFault::Redeclared(name.into()));
        }
        let variable = (span, self.visit(value)?);
        self.lets.push(variable);
        let result = self.visit(body);
        self.lets.pop();
        result
    }

    fn conditional(&mut self, condition: Id, yes: Id, no: Id) -> Checked {
        self.require(condition, Type::BOOL, ExprFault::ConditionType)?;
        Ok(self.visit(yes)?.either(self.visit(no)?))
    }

    /// The items of a list have the type of the last one if all are of one kind, and else any type.
    fn list(&mut self, items: Children) -> Checked {
        let items = self.ast.list(items);
        let last = self.visit_all(items)?;
        let is_uniform = items
            .iter()
            .all(|&item| self.types.of(item).same_kind(last));
        Ok(if is_uniform { last } else { Type::ANY }.list_of())
    }
}
