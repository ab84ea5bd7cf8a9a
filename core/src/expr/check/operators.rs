//! Type-checks operators.

use alloc::string::ToString;

use crate::error::Result;
use crate::error::expr::ExprFault;
use crate::text::pattern::Pattern;

use super::{Checked, Checker};
use crate::expr::ast::{Binary, Id, Node, Unary};
use crate::expr::types::Type;

impl Checker<'_> {
    pub(super) fn unary(&mut self, id: Id, operator: Unary, operand: Id) -> Checked {
        let ty = self.visit(operand)?;
        match operator {
            Unary::Not | Unary::NotWord if ty == Type::BOOL || ty.is_unknown() => Ok(Type::BOOL),
            Unary::Minus | Unary::Plus if ty.is_number() => Ok(ty),
            Unary::Minus | Unary::Plus if ty.is_unknown() => Ok(Type::UNKNOWN),
            _ => self.fault(
                id,
                ExprFault::TypeMismatch(operator.text(), ty.name(), "".into()),
            ),
        }
    }

    /// Checks a chain of binary operators. Uses a loop instead of recursion, since a chain can have
    /// thousands of operators.
    pub(super) fn operators(&mut self, top: Id) -> Checked {
        let first = self.spine.len();
        let mut at = top;
        while let Node::Binary(_, left, _) = *self.ast.node(at) {
            self.spine.push(at);
            at = left;
        }
        let mut left = self.visit(at)?;
        while self.spine.len() > first {
            let Some(id) = self.spine.pop() else { break };
            let Node::Binary(operator, _, right) = *self.ast.node(id) else {
                continue;
            };
            let found = self.visit(right)?;
            left = self.binary(id, operator, left, found, right)?;
            self.types.set(id, left);
        }
        Ok(left)
    }

    pub(super) fn binary(
        &mut self,
        id: Id,
        operator: Binary,
        l: Type,
        r: Type,
        right: Id,
    ) -> Checked {
        const NUMBER: u8 = 1;
        const TEXT: u8 = 2;
        const TIME: u8 = 4;
        const DURATION: u8 = 8;
        const INTEGER: u8 = 16;
        const TRUTH: u8 = 32;
        let is = |ty: Type, set: u8| {
            (set & NUMBER != 0 && ty.is_number())
                || (set & TEXT != 0 && ty == Type::TEXT)
                || (set & TIME != 0 && ty == Type::TIME)
                || (set & DURATION != 0 && ty == Type::DURATION)
                || (set & INTEGER != 0 && ty.is_integer())
                || (set & TRUTH != 0 && ty == Type::BOOL)
        };
        // Whether one operand has an unknown type, and the type of the other is unknown too or in
        // `set`.
        let maybe = |set: u8| {
            (l.is_unknown() && r.is_unknown())
                || (l.is_unknown() && is(r, set))
                || (r.is_unknown() && is(l, set))
        };
        let both = |set: u8| is(l, set) && is(r, set);
        let outcome = match operator {
            Binary::Equal | Binary::NotEqual if l.comparable_to(r) => Some(Type::BOOL),
            Binary::Or | Binary::OrOr | Binary::And | Binary::AndAnd
                if both(TRUTH) || maybe(TRUTH) =>
            {
                Some(Type::BOOL)
            }
            Binary::Less | Binary::More | Binary::LessEqual | Binary::MoreEqual
                if both(NUMBER)
                    || both(TEXT)
                    || both(TIME)
                    || both(DURATION)
                    || maybe(NUMBER | TEXT | TIME | DURATION) =>
            {
                Some(Type::BOOL)
            }
            Binary::Subtract | Binary::Multiply | Binary::Add if both(NUMBER) => {
                Some(l.promoted(r))
            }
            Binary::Subtract => match (l, r) {
                (Type::TIME, Type::TIME) | (Type::DURATION, Type::DURATION) => Some(Type::DURATION),
                (Type::TIME, Type::DURATION) => Some(Type::TIME),
                _ => maybe(NUMBER | TIME | DURATION).then_some(Type::UNKNOWN),
            },
            Binary::Multiply => match (l, r) {
                (Type::DURATION, Type::DURATION) => Some(Type::DURATION),
                (Type::DURATION, number) | (number, Type::DURATION) if number.is_number() => {
                    Some(Type::DURATION)
                }
                _ => maybe(NUMBER | DURATION).then_some(Type::UNKNOWN),
            },
            Binary::Add => match (l, r) {
                (Type::TEXT, Type::TEXT) => Some(Type::TEXT),
                (Type::TIME, Type::DURATION) | (Type::DURATION, Type::TIME) => Some(Type::TIME),
                (Type::DURATION, Type::DURATION) => Some(Type::DURATION),
                _ => maybe(NUMBER | TEXT | TIME | DURATION).then_some(Type::UNKNOWN),
            },
            Binary::Divide | Binary::Power | Binary::Caret if both(NUMBER) || maybe(NUMBER) => {
                Some(Type::FLOAT)
            }
            Binary::Modulo if both(INTEGER) || maybe(INTEGER) => Some(Type::INT),
            Binary::Range if both(INTEGER) || maybe(INTEGER) => Some(Type::INT.list_of()),
            Binary::In => return self.membership(id, l, r),
            Binary::Matches => {
                self.pattern(id, right)?;
                let subject = l == Type::TEXT || l == Type::BYTES;
                ((subject && r == Type::TEXT) || maybe(TEXT)).then_some(Type::BOOL)
            }
            Binary::Contains | Binary::StartsWith | Binary::EndsWith
                if both(TEXT) || maybe(TEXT) =>
            {
                Some(Type::BOOL)
            }
            Binary::Coalesce => Some(match (l, r) {
                (Type::NIL, other) | (other, Type::NIL) => other,
                _ if r.assignable_to(l) => l,
                _ => Type::UNKNOWN,
            }),
            _ => None,
        };
        match outcome {
            Some(ty) => Ok(ty),
            None => self.fault(
                id,
                ExprFault::TypeMismatch(operator.text(), l.name(), r.name()),
            ),
        }
    }

    pub(super) fn membership(&self, id: Id, l: Type, r: Type) -> Checked {
        let fits = if r.is_map() {
            l.is_unknown() || l.assignable_to(r.key())
        } else if r.is_list() {
            l.comparable_to(r.element())
        } else {
            r.is_unknown()
                || ((l == Type::TEXT || l.is_unknown()) && r == Type::TIME)
                || (l.is_unknown() && r == Type::TEXT)
        };
        if fits {
            Ok(Type::BOOL)
        } else {
            self.fault(id, ExprFault::TypeMismatch("in", l.name(), r.name()))
        }
    }

    /// Compiles a constant pattern, so that an error in it is found before the expression runs.
    pub(super) fn pattern(&mut self, id: Id, right: Id) -> Result<()> {
        let Node::Text(text) = self.ast.node(right) else {
            return Ok(());
        };
        match Pattern::new(text) {
            Ok(pattern) => {
                self.types.patterns.push((right, pattern));
                Ok(())
            }
            Err(fault) => self.fault(id, ExprFault::BadPattern(fault.to_string())),
        }
    }
}
