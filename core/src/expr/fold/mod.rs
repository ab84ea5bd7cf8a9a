//! Rewrites a checked tree.
//!
//! Each rewrite can change a result, and manifests may depend on that. For example,
//! `Data.i and true` becomes `Data.i`, which need not be a boolean. This file rewrites operators
//! and constants, and `loops` the builtins that take a predicate.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::Result;
use crate::error::expr::ExprFault;
use crate::span::Source;
use crate::text::pattern::Pattern;
use crate::text::pow::pow;
use crate::value::Value;

use super::ast::{Ast, Binary, Children, Id, Node, Unary};
use super::check::Types;
use super::types::Type;

mod loops;
mod same;

/// Applies all rewrites to a tree, children before their parents.
pub(super) fn fold(ast: &mut Ast, types: &mut Types, source: &Source) -> Result<()> {
    let (ids, has_loops) = (ast.ids(), ast.has_loops());
    let mut folder = Folder {
        ast,
        types,
        source,
        links: Vec::new(),
    };
    // The passes are separate because `["a" + "b"]` is not a set, and `sum(1..3)` not a constant.
    ids.for_each(|id| folder.set(id));
    for id in folder.ast.ids() {
        folder.constant(id)?;
        if has_loops {
            folder.fuse(id);
        }
    }
    for id in folder.ast.ids() {
        if has_loops {
            folder.shorten(id);
        }
        folder.specialize(id)?;
    }
    Ok(())
}

struct Folder<'a> {
    ast: &'a mut Ast,
    types: &'a mut Types,
    source: &'a Source,
    /// For each node, its place in a chain of comparisons. Empty until a chain is found.
    links: Vec<Option<loops::Link>>,
}

/// The value of a number literal.
enum Literal {
    Int(i64),
    Float(f64),
}

impl Folder<'_> {
    /// Replaces a node with its value. A computed integer is typed even where the checker left
    /// the type open, because [`Self::between`] and [`STRICT`] depend on that.
    fn put(&mut self, id: Id, value: Node) {
        if matches!(value, Node::Int(_)) {
            self.types.set(id, Type::INT);
        }
        self.ast.replace(id, value);
    }

    // Constants

    /// Makes a [`Node::InSet`], which refuses a left side of another type than its items.
    fn set(&mut self, id: Id) {
        if let Node::Binary(Binary::In, left, right) = *self.ast.node(id)
            && let Node::List(items) = *self.ast.node(right)
            && let Some(first) = self.ast.child(items, 0)
        {
            let texts = matches!(self.ast.node(first), Node::Text(_));
            let fits = |&item: &Id| match self.ast.node(item) {
                Node::Text(_) => texts,
                Node::Int(_) => !texts && self.types.of(left) == Type::INT,
                _ => false,
            };
            if self.ast.list(items).iter().all(fits) {
                self.ast.replace(id, Node::InSet { texts, left, items });
            }
        }
    }

    /// Makes a [`Node::InRange`], whose range may be of any length.
    fn between(&mut self, id: Id, left: Id, right: Id) {
        if let Node::Binary(Binary::Range, from, to) = *self.ast.node(right)
            && let (Type::INT, Some(_), Some(_)) =
                (self.types.of(left), self.int(from), self.int(to))
        {
            self.ast.replace(id, Node::InRange { left, from, to });
        }
    }

    fn int(&self, id: Id) -> Option<i64> {
        match self.ast.node(id) {
            Node::Int(value) => Some(*value),
            _ => None,
        }
    }

    fn literal(&self, id: Id) -> Option<Literal> {
        match self.ast.node(id) {
            Node::Int(value) => Some(Literal::Int(*value)),
            Node::Float(value) => Some(Literal::Float(*value)),
            _ => None,
        }
    }

    fn truth(&self, id: Id) -> Option<bool> {
        match self.ast.node(id) {
            Node::Bool(truth) => Some(*truth),
            _ => None,
        }
    }

    fn constant(&mut self, id: Id) -> Result<()> {
        match *self.ast.node(id) {
            Node::Unary(..) | Node::Binary(Binary::Equal, ..) => {
                if let Some(value) = self.computed(id) {
                    self.put(id, value);
                }
            }
            Node::Binary(Binary::Modulo, left, right) => return self.modulo(id, left, right),
            Node::Binary(operator, left, right) => self.binary(id, operator, left, right),
            Node::List(items) => self.list(id, items),
            Node::Compare(pairs) if self.ast.has_loops() => self.link(pairs),
            _ => {}
        }
        Ok(())
    }

    /// The value of a unary operator or `==` on literals. Floats are only compared at run time.
    fn computed(&self, id: Id) -> Option<Node> {
        use Node::{Bool, Float, Int, Text};

        let node = |id| self.ast.node(id);
        Some(match *node(id) {
            Node::Binary(Binary::Equal, left, right) => Bool(match [left, right].map(node) {
                [Bool(left), Bool(right)] => left == right,
                [Int(left), Int(right)] => left == right,
                [Text(left), Text(right)] => left == right,
                _ => return None,
            }),
            Node::Unary(operator, operand) => match (node(operand), operator) {
                (Bool(truth), Unary::Not | Unary::NotWord) => Bool(!truth),
                (number @ (Int(_) | Float(_)), Unary::Plus) => number.clone(),
                (Int(value), Unary::Minus) => Int(value.wrapping_neg()),
                (Float(value), Unary::Minus) => Float(-value),
                _ => return None,
            },
            _ => return None,
        })
    }

    fn binary(&mut self, id: Id, operator: Binary, left: Id, right: Id) {
        match operator {
            Binary::And | Binary::AndAnd => self.junction(id, true, left, right),
            Binary::Or | Binary::OrOr => self.junction(id, false, left, right),
            Binary::In => self.between(id, left, right),
            Binary::Add if matches!(self.ast.node(left), Node::Text(_)) => {
                self.join(id, left, right)
            }
            _ => {
                if let (Some(left), Some(right)) = (self.literal(left), self.literal(right))
                    && let Some(folded) = arithmetic(operator, &left, &right)
                {
                    self.put(id, folded);
                }
            }
        }
    }

    /// Reduces `and` or `or` to one operand if either is a literal. The `neutral` literal is
    /// dropped, and the other literal is the result.
    fn junction(&mut self, id: Id, neutral: bool, left: Id, right: Id) {
        let kept = |side, other| {
            Some(if self.truth(side)? == neutral {
                other
            } else {
                side
            })
        };
        if let Some(operand) = kept(left, right).or_else(|| kept(right, left)) {
            self.ast.replace(id, self.ast.node(operand).clone());
        }
    }

    fn join(&mut self, id: Id, left: Id, right: Id) {
        if let (Node::Text(a), Node::Text(b)) = (self.ast.node(left), self.ast.node(right)) {
            let joined: String = [&**a, &**b].concat();
            self.put(id, Node::Text(joined.into()));
        }
    }

    fn modulo(&mut self, id: Id, left: Id, right: Id) -> Result<()> {
        match (self.ast.node(left), self.ast.node(right)) {
            (Node::Int(_), Node::Int(0)) => {
                Err(crate::Error::from(ExprFault::DivideByZero)
                    .at(self.source.at(self.ast.span(id))))
            }
            (Node::Int(a), Node::Int(b)) => {
                self.put(id, Node::Int(a.wrapping_rem(*b)));
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Replaces the list `id` with a constant if it is not empty and contains only number, string
    /// and boolean literals.
    fn list(&mut self, id: Id, items: Children) {
        let mut values = Vec::with_capacity(items.len());
        for &item in self.ast.list(items) {
            values.push(match self.ast.node(item) {
                Node::Int(value) => Value::from(*value),
                Node::Float(value) => Value::from(*value),
                Node::Text(text) => Value::Text(text.clone()),
                Node::Bool(truth) => Value::from(*truth),
                _ => return,
            });
        }
        if !values.is_empty() {
            self.put(id, Node::Constant(values.into()));
        }
    }

    // Specialization by operand types

    /// Replaces an operator with its form in [`STRICT`], or with a compiled pattern.
    fn specialize(&mut self, id: Id) -> Result<()> {
        match *self.ast.node(id) {
            Node::Binary(Binary::Matches, left, right) => self.compile_pattern(id, left, right)?,
            Node::Binary(written @ (Binary::Equal | Binary::NotEqual), left, right) => {
                let both = |ty| self.types.of(left) == ty && self.types.of(right) == ty;
                if let Some(row) = STRICT.iter().find(|row| row.0 == written && both(row.1)) {
                    self.ast.replace(id, Node::Binary(row.2, left, right));
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Precompiles a constant `matches` pattern. Reuses the type checker's result, unless the
    /// pattern was folded from concatenated literals.
    fn compile_pattern(&mut self, id: Id, left: Id, right: Id) -> Result<()> {
        let Node::Text(text) = self.ast.node(right) else {
            return Ok(());
        };
        let pattern = match self.types.pattern(right) {
            Some(pattern) => pattern.clone(),
            None => Pattern::new(text).map_err(|fault| {
                let fault = ExprFault::BadPattern(fault.to_string());
                crate::Error::from(fault).at(self.source.at(self.ast.span(id)))
            })?,
        };
        self.ast.replace(id, Node::Matches(left, pattern));
        Ok(())
    }
}

/// The result of an operator on two literals.
fn arithmetic(operator: Binary, left: &Literal, right: &Literal) -> Option<Node> {
    if let (Literal::Int(a), Literal::Int(b)) = (left, right) {
        match operator {
            Binary::Add => return Some(Node::Int(a.wrapping_add(*b))),
            Binary::Subtract => return Some(Node::Int(a.wrapping_sub(*b))),
            Binary::Multiply => return Some(Node::Int(a.wrapping_mul(*b))),
            _ => {}
        }
    }
    let float = |literal: &Literal| match literal {
        Literal::Int(value) => *value as f64,
        Literal::Float(value) => *value,
    };
    let (a, b) = (float(left), float(right));
    Some(Node::Float(match operator {
        Binary::Add => a + b,
        Binary::Subtract => a - b,
        Binary::Multiply => a * b,
        Binary::Divide => a / b,
        Binary::Power | Binary::Caret => pow(a, b),
        _ => return None,
    }))
}

/// An operator, the type of both operands, and the form that refuses values of any other type.
const STRICT: [(Binary, Type, Binary); 4] = [
    (Binary::Equal, Type::INT, Binary::EqualInts),
    (Binary::Equal, Type::TEXT, Binary::EqualTexts),
    (Binary::NotEqual, Type::INT, Binary::NotEqualInts),
    (Binary::NotEqual, Type::TEXT, Binary::NotEqualTexts),
];
