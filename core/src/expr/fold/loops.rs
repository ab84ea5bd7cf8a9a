//! Rewrites of the builtins that take a predicate.
//!
//! | written | evaluated as | effect |
//! |---|---|---|
//! | `filter(filter(l, p), q)` | `filter(l, p && q)` | counts as one filter below |
//! | `map(filter(l, p), f)` | a filter that maps, if `f` has no `#index` | the same |
//! | `len` of a filter | `count` | the mapping cannot fail |
//! | `first`, `last`, `[0]`, `[-1]` of a filter | a search | later items cannot fail |
//! | `all(l, p) and all(l, q)`, see [`MERGES`] | `all(l, p and q)` | the same |
//! | `count(l, p) > 2` | a count that stops at 3 | the same |
//! | `sum(map(l, f))` | `sum(l, f)` | needs no memory |
//! | `sum([a, b])` | `a + b` | also adds texts and durations |
//! | `sum(1..9, # * 2)`, `reduce(1..9, #acc + #)` | a formula | the range may be of any length |

use core::num::Wrapping;

use super::same::same;
use super::{Folder, Literal};
use crate::expr::ast::{Binary, Children, Id, Loop, Node, Pointer};

/// The parts of a [`Node::Loop`].
#[derive(Clone, Copy)]
struct Parts {
    kind: Loop,
    list: Id,
    body: Option<Id>,
    /// The mapping of a filter, or the initial value of `reduce`.
    extra: Option<Id>,
}

/// The place of a pair in a chain of comparisons.
#[derive(Clone, Copy)]
pub(super) enum Link {
    First,
    /// The pair shares its left operand with this earlier pair.
    After(Id),
}

impl Folder<'_> {
    /// Replaces a node that reads the result of loops with a single loop.
    pub(super) fn fuse(&mut self, id: Id) {
        if let Some(parts) = self.fused(id) {
            let node = self.node_of(parts);
            self.ast.replace(id, node);
        }
    }

    /// Replaces a sum, or a count that is compared, with a node that does less work.
    pub(super) fn shorten(&mut self, id: Id) {
        if let Node::Binary(operator, count, bound) = *self.ast.node(id) {
            self.stop_early(id, operator, count, bound);
        } else if let Some(parts) = self.parts(id) {
            if let Some(total) = self.series(parts) {
                self.put(id, total);
            } else if let Some(node) = self.direct_sum(parts) {
                self.ast.replace(id, node);
            }
        }
    }

    /// Records the pairs of a chain for [`Self::stop_early`], which sees one pair at a time.
    pub(super) fn link(&mut self, pairs: Children) {
        self.links.resize(self.ast.len(), None);
        let mut link = Link::First;
        for &pair in self.ast.list(pairs) {
            if let Some(place) = self.links.get_mut(pair.index()) {
                *place = Some(link);
            }
            link = Link::After(pair);
        }
    }

    fn parts(&self, id: Id) -> Option<Parts> {
        let Node::Loop {
            kind, arguments, ..
        } = *self.ast.node(id)
        else {
            return None;
        };
        let [list, body, extra] = [0, 1, 2].map(|index| self.ast.child(arguments, index));
        list.map(|list| Parts {
            kind,
            list,
            body,
            extra,
        })
    }

    fn node_of(&mut self, parts: Parts) -> Node {
        let ids = [Some(parts.list), parts.body, parts.extra];
        let ids: heapless::Vec<Id, 3> = ids.into_iter().flatten().collect();
        Node::Loop {
            kind: parts.kind,
            arguments: self.ast.children(&ids),
            predicate: 0,
        }
    }

    /// The loop `id` as one of the kind `to`, if it is of the kind `from`.
    fn converted(&self, id: Id, from: Loop, to: Loop) -> Option<Parts> {
        let parts = self.parts(id).filter(|parts| parts.kind == from)?;
        Some(Parts { kind: to, ..parts })
    }

    fn fused(&mut self, id: Id) -> Option<Parts> {
        let (filter, kind) = match *self.ast.node(id) {
            Node::Builtin(builtin, arguments) => match (builtin.name, self.ast.list(arguments)) {
                ("len", &[list]) => (list, Loop::Count),
                ("first", &[list]) => (list, Loop::Find),
                ("last", &[list]) => (list, Loop::FindLast),
                _ => return None,
            },
            Node::Index {
                base,
                key,
                optional,
            } => match (optional, self.int(key)?) {
                (false, 0) => (base, Loop::MustFind),
                (false, -1) => (base, Loop::MustFindLast),
                _ => return None,
            },
            Node::Binary(operator, left, right) => {
                return self.merged(id, operator, self.parts(left)?, self.parts(right)?);
            }
            _ => return self.absorbed(self.parts(id)?),
        };
        self.converted(filter, Loop::Filter, kind)
    }

    /// The filter that `outer` runs over, extended by the work of `outer`.
    fn absorbed(&mut self, outer: Parts) -> Option<Parts> {
        let (mut inner, body) = (self.parts(outer.list)?, outer.body?);
        let is_index = |node: &Node| matches!(node, Node::Pointer(Pointer::Index));
        match (inner.kind, inner.extra, outer.kind) {
            (Loop::Filter, None, Loop::Filter) => self.joined(inner, Binary::AndAnd, body, body),
            (Loop::Filter, None, Loop::Map) if !self.ast.any_below(body, is_index) => {
                inner.extra = Some(body);
                Some(inner)
            }
            _ => None,
        }
    }

    /// One loop for the two sides of the operator `id`, if their lists are written alike.
    fn merged(&mut self, id: Id, operator: Binary, left: Parts, right: Parts) -> Option<Parts> {
        let (.., inside) = MERGES.iter().find(|(kind, between, _)| {
            [left.kind, right.kind] == [*kind; 2] && between.contains(&operator)
        })?;
        if !same(self.ast, self.source.text(), left.list, right.list) {
            return None;
        }
        self.joined(left, *inside, right.body?, id)
    }

    /// Appends `operator` and `more` to a loop's predicate. Errors have the position of `at`.
    fn joined(&mut self, mut parts: Parts, operator: Binary, more: Id, at: Id) -> Option<Parts> {
        let node = Node::Binary(operator, parts.body?, more);
        let body = self.ast.add(node, self.ast.span(at))?;
        self.fuse(body);
        parts.body = Some(body);
        Some(parts)
    }

    /// Lets `count` stop at the first number of matches that decides the comparison `id`.
    fn stop_early(&mut self, id: Id, operator: Binary, count: Id, bound: Id) -> Option<()> {
        let any = self.converted(count, Loop::Count, Loop::Any)?;
        let (body, bound) = (any.body?, u32::try_from(self.int(bound)?).ok()?);
        let enough = match operator {
            Binary::Less | Binary::MoreEqual => bound,
            Binary::LessEqual | Binary::More => bound.checked_add(1)?,
            _ => return None,
        };
        let is_minimum = matches!(operator, Binary::More | Binary::MoreEqual);
        let link = self.links.get(id.index()).copied().flatten();
        let enough = match (enough, is_minimum, link) {
            (0, ..) | (1, false, _) => return None,
            (1, true, None) => {
                let node = self.node_of(any);
                self.ast.replace(id, node);
                return Some(());
            }
            // Exceeding a maximum makes the whole chain false, but reaching a minimum leaves the
            // earlier pair to be decided.
            (_, true, Some(Link::After(pair))) => enough.max(self.enough_for_right(pair)?),
            _ => enough,
        };
        let arguments = self.ast.children(&[any.list, body]);
        self.ast
            .replace(count, Node::CountUpTo { arguments, enough });
        Some(())
    }

    /// The number of matches that decides `pair`, if it has a literal before the count.
    fn enough_for_right(&self, pair: Id) -> Option<u32> {
        let Node::Binary(operator, bound, _) = *self.ast.node(pair) else {
            return None;
        };
        let bound = match self.literal(bound)? {
            Literal::Int(value) => value as f64,
            Literal::Float(value) => value,
        };
        // The cast saturates, and no list is that long.
        Some(match operator {
            Binary::More | Binary::LessEqual => libm::ceil(bound) as u32,
            _ => (bound + 1.0) as u32,
        })
    }

    /// A `sum` without the list that its argument would make.
    fn direct_sum(&mut self, sum: Parts) -> Option<Node> {
        match (sum.kind, sum.body, self.ast.node(sum.list)) {
            (Loop::Sum, None, Node::List(items)) if items.len() > 1 => Some(Node::Total(*items)),
            (Loop::Sum, None, _) => {
                Some(self.node_of(self.converted(sum.list, Loop::Map, Loop::Sum)?))
            }
            _ => None,
        }
    }

    /// The value of a loop that adds up an arithmetic series. All steps wrap around.
    fn series(&self, parts: Parts) -> Option<Node> {
        let Node::Binary(Binary::Range, first, last) = *self.ast.node(parts.list) else {
            return None;
        };
        let (factor, offset) = self.linear_term(parts)?;
        let initial = parts.extra.map_or(Some(0), |initial| self.int(initial))?;
        let [first, last, factor, offset, initial] =
            [self.int(first)?, self.int(last)?, factor, offset, initial].map(Wrapping);
        let length = last - first + Wrapping(1);
        let total = initial + factor * (length * (first + last) / Wrapping(2)) + offset * length;
        (first <= last).then_some(Node::Int(total.0))
    }

    /// The factor and the offset, if a loop adds `factor * # + offset` for each item.
    fn linear_term(&self, parts: Parts) -> Option<(i64, i64)> {
        use Node::{Int, Pointer as Hash};
        use Pointer::{Accumulator, Item};

        let (operator, left, right) = match parts.body.map(|body| self.ast.node(body)) {
            None | Some(Hash(Item)) if parts.kind == Loop::Sum => return Some((1, 0)),
            Some(&Node::Binary(operator, left, right)) => (operator, left, right),
            _ => return None,
        };
        let operands = [left, right].map(|id| self.ast.node(id));
        Some(match (parts.kind, operator, operands) {
            (Loop::Sum, Binary::Add, [Hash(Item), Int(n)] | [Int(n), Hash(Item)]) => (1, *n),
            (Loop::Sum, Binary::Multiply, [Hash(Item), Int(n)] | [Int(n), Hash(Item)]) => (*n, 0),
            (Loop::Sum, Binary::Subtract, [Hash(Item), Int(n)]) => (1, n.wrapping_neg()),
            (Loop::Sum, Binary::Subtract, [Int(n), Hash(Item)]) => (-1, *n),
            (Loop::Reduce, Binary::Add, [Hash(Item), Hash(Accumulator)])
            | (Loop::Reduce, Binary::Add, [Hash(Accumulator), Hash(Item)]) => (1, 0),
            _ => return None,
        })
    }
}

/// Two loops of this kind, with one of these operators between them, become one loop. The last
/// column joins their predicates.
const MERGES: [(Loop, [Binary; 2], Binary); 3] = [
    (Loop::All, [Binary::And, Binary::AndAnd], Binary::And),
    (Loop::None, [Binary::And, Binary::AndAnd], Binary::Or),
    (Loop::Any, [Binary::Or, Binary::OrOr], Binary::Or),
];
