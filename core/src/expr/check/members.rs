//! Type-checks member access, indexing and slicing.

use crate::error::Result;
use crate::error::expr::ExprFault;
use crate::span::Span;
use crate::text::nearest::nearest;

use super::{Checked, Checker};
use crate::expr::ast::{Id, Node};
use crate::expr::builtins::METHODS;
use crate::expr::types::Type;

impl Checker<'_> {
    pub(super) fn is_env(&self, id: Id) -> bool {
        matches!(self.ast.node(id), Node::Name(name) if self.text(*name) == "$env")
    }

    /// The type of a variable accessed as `$env.Name`. Functions are not a part of `$env`.
    pub(super) fn env_member(&self, id: Id, name: &str, optional: bool) -> Checked {
        match self.variable(name) {
            Some(ty) => Ok(ty),
            None if optional => Ok(Type::UNKNOWN),
            None => self.unknown(id, name),
        }
    }

    /// Checks a chain of members such as `a.b.c.d` without recursion.
    pub(super) fn field(&mut self, id: Id, base: Id, span: Span, optional: bool) -> Checked {
        let first = self.spine.len();
        let mut at = base;
        while let Node::Field { base, .. } = *self.ast.node(at) {
            self.spine.push(at);
            at = base;
        }
        while self.spine.len() > first {
            let Some(id) = self.spine.pop() else { break };
            let Node::Field {
                base,
                name,
                optional,
            } = *self.ast.node(id)
            else {
                continue;
            };
            let ty = self.step_into(id, base, name, optional)?;
            self.types.set(id, ty);
        }
        self.step_into(id, base, span, optional)
    }

    pub(super) fn step_into(&mut self, id: Id, base: Id, span: Span, optional: bool) -> Checked {
        if self.is_env(base) {
            return self.env_member(id, self.text(span), optional);
        }
        let ty = self.visit(base)?;
        self.member(id, ty, self.text(span))
    }

    /// The type of `base.name` or `base["name"]`.
    pub(super) fn member(&self, id: Id, base: Type, name: &str) -> Checked {
        if base.is_unknown() {
            return Ok(Type::UNKNOWN);
        }
        if base.is_map() {
            return Ok(base.element());
        }
        if let Some(index) = METHODS
            .iter()
            .position(|method| method.receiver == base && method.name == name)
        {
            return Ok(Type::method(u8::try_from(index).unwrap_or(u8::MAX)));
        }
        if base.is_list() {
            return self.fault(id, ExprFault::IndexType("text".into(), base.name()));
        }
        let methods = METHODS
            .iter()
            .filter(|method| method.receiver == base)
            .map(|method| method.name);
        let near = nearest(name, methods).map(Into::into);
        self.fault(id, ExprFault::NoField(base.name(), name.into(), near))
    }

    /// The type of `base[key]`. Outside of lists, a literal text is the name of a member.
    pub(super) fn index(&mut self, id: Id, base: Id, key: Id, optional: bool) -> Checked {
        let types = if self.is_env(base) {
            None
        } else {
            Some((self.visit(base)?, self.visit(key)?))
        };
        match (types, self.ast.node(key)) {
            (Some((list, found)), _) if list.is_list() => self.indexed(key, list, found),
            (Some((map, found)), _) if map.is_map() => self.keyed(key, map, found),
            (Some((ty, _)), Node::Text(name)) => self.member(id, ty, name),
            (None, Node::Text(name)) => self.env_member(id, name, optional),
            (None | Some((Type::UNKNOWN | Type::ANY, _)), _) => Ok(Type::UNKNOWN),
            (Some((ty, found)), _) => {
                self.fault(id, ExprFault::NoField(ty.name(), found.name().into(), None))
            }
        }
    }

    pub(super) fn keyed(&self, key: Id, map: Type, found: Type) -> Checked {
        if found.is_unknown() || found.assignable_to(map.key()) {
            Ok(map.element())
        } else {
            self.fault(key, ExprFault::IndexType(found.name(), map.name()))
        }
    }

    pub(super) fn indexed(&self, key: Id, list: Type, found: Type) -> Checked {
        if found.is_unknown() || found.is_integer() {
            Ok(list.element())
        } else {
            self.fault(key, ExprFault::IndexType(found.name(), list.name()))
        }
    }

    pub(super) fn slice(&mut self, id: Id, base: Id, bounds: [Option<Id>; 2]) -> Checked {
        match self.visit(base)? {
            ty if ty == Type::TEXT || ty.is_list() => {
                let mut written = bounds.into_iter().flatten();
                written.try_for_each(|bound| self.position(bound))?;
                Ok(ty)
            }
            Type::UNKNOWN | Type::ANY => Ok(Type::UNKNOWN),
            other => self.fault(id, ExprFault::SliceType(other.name())),
        }
    }

    fn position(&mut self, id: Id) -> Result<()> {
        self.require(id, Type::INT, ExprFault::SliceType)
    }

    /// Checks the builtin `get`, whose result has the type of a member of its first argument.
    pub(super) fn get(&mut self, id: Id, arguments: &[Id]) -> Checked {
        let &[base, key] = arguments else {
            return self.fault(id, ExprFault::ArgumentCount("get".into(), arguments.len()));
        };
        match (self.visit(base)?, self.visit(key)?) {
            (ty, _) if ty.is_unknown() || self.is_env(base) => self.index(id, base, key, true),
            (map, found) if map.is_map() => self.keyed(key, map, found),
            (list, _) if list.is_list() => self.position(key).map(|()| list.element()),
            (other, found) => self.fault(base, ExprFault::IndexType(found.name(), other.name())),
        }
    }
}
