//! Follows secrets through an expression: see [`SecretReads`].
//!
//! If the result is passed on, as data or by `each`, each node marks its value if it has read a
//! secret. A collection that only holds the values of other nodes is left as it is, so the public
//! neighbours of a secret stay public. A collection that a secret has made or chosen is marked as a
//! whole.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::Evaluator;
use crate::error::Result;
use crate::expr::ast::{Binary, Id, Loop, Node};
use crate::expr::show;
use crate::expr::val::{Groups, Val};
use crate::value::{ReadCount, SecretReads, Value};

impl Evaluator<'_> {
    /// Evaluates a node, and marks its value.
    #[inline(never)]
    pub(super) fn eval_marking(&mut self, id: Id, reads: &SecretReads) -> Result<Val> {
        let (start, held) = (reads.count(), self.held_reads);
        let val = self.eval_node(id)?;
        self.mark(id, val, reads, start, held)
    }

    #[inline(never)]
    fn mark(
        &mut self,
        id: Id,
        mut val: Val,
        reads: &SecretReads,
        start: ReadCount,
        held: usize,
    ) -> Result<Val> {
        if is_unusual(&val) {
            reads.note_printed(&show::text(&val, self.scope.fuel)?);
        }
        let node = self.ast.node(id);
        // A key decides the order of all members.
        let has_secret_key = makes_keys(node) && note_keys(&val, reads);
        let count = reads.count().since(start);
        let is_collection = is_collection(&val);
        let is_held = holds_values(node) || count == self.held_reads.wrapping_sub(held);
        if has_secret_key || (count > 0 && !(is_collection && is_held)) {
            // The keys of a secret are public, also those of a secret in JSON.
            let has_public_keys = reads.has_only_given(start)
                && matches!(node, Node::Builtin(builtin, _) if builtin.name == "fromJSON");
            let fuel = self.scope.fuel;
            val = map_parts(&val, &|part, _| match part {
                Val::Plain(value) => {
                    fuel.text(usize::try_from(value.extent().weight).unwrap_or(usize::MAX))?;
                    Ok(reads.marked(value, start, !has_public_keys).into())
                }
                other if is_unusual(other) => {
                    reads.mark_printed(show::text(other, fuel)?, start);
                    Ok(other.clone())
                }
                other => Ok(other.clone()),
            })?;
        }
        let more = reads.count().since(start);
        self.held_reads = held.wrapping_add(if is_collection { more } else { 0 });
        Ok(val)
    }

    /// Gives their marks to the parts of a result that become text once it leaves the expression.
    pub(super) fn mark_converted(&self, result: &Val, reads: &SecretReads) -> Result<Val> {
        map_parts(result, &|part, is_key| {
            if !(is_unusual(part) || (is_key && part.as_text().is_none())) {
                return Ok(part.clone());
            }
            let (start, text) = (reads.count(), show::text(part, self.scope.fuel)?);
            reads.note_printed(&text);
            Ok(reads.marked(&Value::Text(text), start, false).into())
        })
    }

    /// The number of reads so far.
    pub(super) fn reads(&self) -> ReadCount {
        let reads = self.scope.functions.secret_reads();
        reads.map(SecretReads::count).unwrap_or_default()
    }

    /// Evaluates a node that may make a new text of a secret, and notes that text.
    #[inline]
    pub(super) fn making(&mut self, make: impl FnOnce(&mut Self) -> Result<Val>) -> Result<Val> {
        let start = self.reads();
        let val = make(self)?;
        self.note_step(start, &val);
        Ok(val)
    }

    /// Notes a value that was evaluated since `start`, if it is a new text.
    pub(super) fn note_step(&self, start: ReadCount, val: &Val) {
        if let (Val::Plain(value), Some(reads)) = (val, self.scope.functions.secret_reads()) {
            reads.note_step(start, value);
        }
    }

    /// Notes a call of a builtin or a method.
    pub(super) fn note_call(&self, name: &str, arguments: &[Val], result: &Val) {
        let Some(reads) = self.scope.functions.secret_reads() else {
            return;
        };
        if SecretReads::reads_members(name, result.as_plain()) {
            arguments.iter().for_each(|val| self.note_all(val, reads));
        }
        if let Val::Plain(result) = result {
            reads.note(result);
        }
    }

    /// Notes an operator whose operands were evaluated since `start`.
    #[inline(never)]
    pub(super) fn note_operator(&self, id: Id, start: ReadCount, left: &Val, right: &Val) {
        let (Some(reads), Node::Binary(operator, ..)) =
            (self.scope.functions.secret_reads(), self.ast.node(id))
        else {
            return;
        };
        let is_equality = matches!(
            operator,
            Binary::Equal | Binary::NotEqual | Binary::EqualTexts | Binary::NotEqualTexts
        );
        match (left.as_plain(), right.as_plain()) {
            (_, Some(Value::Int(zero))) if operator.is_comparison() && zero.as_i128() == 0 => {
                self.excuse_length(id, start, reads);
            }
            (Some(left), Some(right)) if is_equality => reads.note_comparison(start, left, right),
            _ if is_equality => [left, right].iter().for_each(|it| self.note_all(it, reads)),
            _ if *operator == Binary::In && right.items().is_some() => self.note_all(right, reads),
            _ => {}
        }
    }

    /// Does not count `len(PATH) > 0` as a read, since it only tests whether a secret is empty.
    fn excuse_length(&self, id: Id, start: ReadCount, reads: &SecretReads) {
        if let Node::Binary(_, left, _) = self.ast.node(id)
            && let Node::Builtin(builtin, _) = self.ast.node(*left)
            && let ("len", Some((before, text))) = (builtin.name, &self.measured)
            && *before == start
        {
            reads.excuse(start, text);
        }
    }

    fn note_all(&self, val: &Val, reads: &SecretReads) {
        _ = map_parts(val, &|part, _| {
            match part {
                Val::Plain(value) => reads.note_all(value),
                other if is_unusual(other) && self.marks.is_some() => {
                    reads.note_printed(&show::text(other, self.scope.fuel)?);
                }
                _ => {}
            }
            Ok(part.clone())
        });
    }
}

/// Whether a node gives the values of other nodes, without looking at them.
fn holds_values(node: &Node) -> bool {
    matches!(
        node,
        Node::List(_)
            | Node::Map(_)
            | Node::Let { .. }
            | Node::Sequence(_)
            | Node::Loop {
                kind: Loop::Map,
                ..
            }
    )
}

fn makes_keys(node: &Node) -> bool {
    matches!(node, Node::Map(_))
        || matches!(node, Node::Builtin(builtin, _) if builtin.name == "fromPairs")
}

/// Notes the keys of a map. Returns whether one of them has a mark.
fn note_keys(map: &Val, reads: &SecretReads) -> bool {
    let start = reads.count();
    match map {
        Val::Plain(Value::Map(map)) => {
            (map.iter()).for_each(|(key, _)| reads.note_text(key.as_bytes()))
        }
        Val::Map(map) => (map.iter()).for_each(|(key, _)| reads.note_text(key.as_bytes())),
        Val::Groups(groups) => {
            let keys = groups.entries.iter().filter_map(|(key, _)| key.as_plain());
            keys.for_each(|key| reads.note(key));
        }
        _ => {}
    }
    reads.count().since(start) > 0
}

fn is_collection(val: &Val) -> bool {
    matches!(
        val,
        Val::Plain(Value::List(_) | Value::Map(_)) | Val::List(_) | Val::Map(_) | Val::Groups(_)
    )
}

/// Whether a value is a scalar that only expressions have, and that can be made of a secret.
fn is_unusual(val: &Val) -> bool {
    matches!(val, Val::Time(_) | Val::Duration(_) | Val::Zone(_))
}

/// Replaces each part of a value that is plain data or a scalar. `change` also learns whether the
/// part is a key. The nesting limit of values bounds the recursion.
fn map_parts(val: &Val, change: &dyn Fn(&Val, bool) -> Result<Val>) -> Result<Val> {
    Ok(match val {
        Val::List(items) => {
            let items = items.iter().map(|item| map_parts(item, change));
            Val::List(Arc::new(items.collect::<Result<_>>()?))
        }
        Val::Map(members) => {
            let mut entries = Vec::with_capacity(members.len());
            for (key, member) in members.iter() {
                let key = match change(&Val::text(key.clone()), true)? {
                    Val::Plain(Value::Text(changed)) => changed,
                    _ => key.clone(),
                };
                entries.push((key, map_parts(member, change)?));
            }
            Val::Map(Arc::new(entries))
        }
        Val::Groups(groups) => {
            let entries = groups.entries.iter();
            let entries =
                entries.map(|(key, member)| Ok((change(key, true)?, map_parts(member, change)?)));
            Val::Groups(Arc::new(Groups {
                entries: entries.collect::<Result<_>>()?,
                of_lists: groups.of_lists,
            }))
        }
        part => change(part, false)?,
    })
}
