//! Type-checks operators.

use alloc::string::ToString;

use crate::error::Result;
use crate::error::expr::ExprFault;
use crate::text::pattern::Pattern;

use super::{Checked, Checker, signatures};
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
            if operator == Binary::Matches {
                self.pattern(id, right)?;
            }
            let Some(result) = signatures::result(operator, left, found) else {
                let fault = ExprFault::TypeMismatch(operator.text(), left.name(), found.name());
                return self.fault(id, fault);
            };
            left = result;
            self.types.set(id, left);
        }
        Ok(left)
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
