//! Compares two parts of a syntax tree.

use alloc::vec::Vec;
use core::mem::discriminant;

use crate::expr::ast::{Ast, Children, Id, Node};

/// Whether two subtrees are equal. Their names are read from `source`.
pub(super) fn same(ast: &Ast, source: &str, left: Id, right: Id) -> bool {
    let mut open = alloc::vec![(left, right)];
    while let Some((left, right)) = open.pop() {
        let below = [left, right].map(|id| children(ast, id));
        if !same_node(ast, source, left, right) || below[0].len() != below[1].len() {
            return false;
        }
        let [left, right] = below;
        open.extend(left.into_iter().zip(right));
    }
    true
}

/// The children of a node, with the literals that an earlier rewrite has moved into it.
fn children(ast: &Ast, id: Id) -> Vec<Id> {
    let mut all = ast.below(id);
    if let Node::InSet { items, .. } = ast.node(id) {
        all.extend(ast.list(*items));
    } else if let Node::InRange { from, to, .. } = ast.node(id) {
        all.extend([from, to]);
    }
    all
}

/// Whether two nodes are equal, without their children.
fn same_node(ast: &Ast, source: &str, left: Id, right: Id) -> bool {
    let operators = |pairs: Children| {
        ast.list(pairs).iter().map(|&pair| match ast.node(pair) {
            Node::Binary(operator, ..) => Some(*operator),
            _ => None,
        })
    };
    match (ast.node(left), ast.node(right)) {
        (Node::Bool(x), Node::Bool(y)) => x == y,
        (Node::Int(x), Node::Int(y)) => x == y,
        (Node::Float(x), Node::Float(y)) => x.to_bits() == y.to_bits(),
        (Node::Text(x), Node::Text(y)) => x == y,
        (Node::Bytes(x), Node::Bytes(y)) => x == y,
        (Node::Constant(x), Node::Constant(y)) => {
            // 1 equals 1.0, but has another type.
            x == y && x.iter().map(discriminant).eq(y.iter().map(discriminant))
        }
        (Node::Name(x), Node::Name(y)) => x.of(source) == y.of(source),
        (Node::Unary(x, _), Node::Unary(y, _)) => x == y,
        (Node::Binary(x, ..), Node::Binary(y, ..)) => x == y,
        (Node::Compare(x), Node::Compare(y)) => operators(*x).eq(operators(*y)),
        (Node::Matches(_, x), Node::Matches(_, y)) => x.source() == y.source(),
        (
            Node::Field { name, optional, .. },
            Node::Field {
                name: other,
                optional: is_other_optional,
                ..
            },
        ) => name.of(source) == other.of(source) && optional == is_other_optional,
        (Node::Index { optional: x, .. }, Node::Index { optional: y, .. }) => x == y,
        (Node::Slice { from: x, .. }, Node::Slice { from: y, .. }) => x.is_some() == y.is_some(),
        (Node::Builtin(x, _), Node::Builtin(y, _)) => core::ptr::eq(*x, *y),
        (Node::Loop { kind: x, .. }, Node::Loop { kind: y, .. }) => x == y,
        (Node::CountUpTo { enough: x, .. }, Node::CountUpTo { enough: y, .. }) => x == y,
        (Node::Pointer(x), Node::Pointer(y)) => x == y,
        (Node::Let { .. }, Node::Let { .. }) => {
            ast.span(left).of(source) == ast.span(right).of(source)
        }
        (x, y) => discriminant(x) == discriminant(y),
    }
}
