//! Renders `range`, the loop of jet.

use alloc::boxed::Box;
use alloc::format;

use super::ast::{Expr, ExprKind, List, Node, Range, Set};
use super::render::{LIST, Returned, Runtime};
use super::value::Val;
use crate::error::{JetFault, Result};
use crate::value::{self as data, Shape, Value};

impl<'t> Runtime<'t> {
    /// Renders the body for each member of `over`, or the `else` if there is none. `before` says
    /// whether a `return` ran before the loop.
    #[inline(never)]
    pub(super) fn range(
        &mut self,
        node: &'t Range,
        over: Val,
        before: Returned,
    ) -> Result<Returned> {
        let (set, body, span) = (node.set.as_ref(), &node.body, node.span);
        self.notice_index(set, &over, span)?;
        let (frames, context) = (self.variables.depth(), self.context.clone());
        let [index, value] = self.loop_targets(set);
        let mut range = Loop {
            index,
            value,
            body,
            has_begun: false,
            returned: before,
        };
        let target = set.and_then(|set| set.left.get(1));
        match over {
            // Fast path for lists, the common case: the loop variable points into the list, so
            // items are not copied.
            Val::Plain(Value::List(items)) | Val::Inside(Value::List(items)) => {
                self.end_action(target, Some(&node.over));
                for at in 0..items.len() {
                    if range.item(self, &items, at)? {
                        break;
                    }
                }
            }
            over => {
                let members = members(over).map_err(|what| {
                    self.fault(span, JetFault::Range(format!("cannot range over {what}")))
                })?;
                self.end_action(target, Some(&node.over));
                for (index, value) in members {
                    if range.member(self, index, value)? {
                        break;
                    }
                }
            }
        }
        let mut returned = range.returned;
        if let (false, Some(otherwise)) = (range.has_begun, &node.otherwise) {
            self.variables.close(frames);
            returned = self.list(otherwise)?;
        }
        self.context = context;
        self.variables.close(frames);
        Ok(returned)
    }

    /// Where a loop stores the index and the value. This declares the variables of `:=`.
    fn loop_targets(&mut self, set: Option<&'t Set>) -> [Target<'t>; 2] {
        let Some(set) = set else {
            return [Target::None, Target::Context];
        };
        if set.declares {
            self.variables.open();
        }
        let mut target = |at: usize, default| match set.left.get(at) {
            None => default,
            Some(Expr {
                kind: ExprKind::Identifier(name),
                ..
            }) if set.declares => Target::Variable(self.variables.declare(name, Val::Missing)),
            Some(assigned) => Target::Assigned(assigned),
        };
        [target(0, Target::None), target(1, Target::Context)]
    }

    fn store(&mut self, target: &Target<'t>, value: Val) -> Result<()> {
        match target {
            Target::Variable(at) => self.variables.replace(*at, value),
            Target::Assigned(assigned) => self.assign(false, assigned, value)?,
            Target::Context => self.context = Some(value),
            Target::None => {}
        }
        Ok(())
    }
}

/// A running `range`.
struct Loop<'t> {
    index: Target<'t>,
    value: Target<'t>,
    body: &'t List,
    /// Whether there is at least one member.
    has_begun: bool,
    returned: Returned,
}

/// Where a loop stores the index or the value.
enum Target<'t> {
    /// A variable that the loop has declared.
    Variable(usize),
    /// Any other expression that can be assigned to.
    Assigned(&'t Expr),
    /// The context `.`, which receives the value if the loop has fewer than two variables.
    Context,
    None,
}

impl<'t> Loop<'t> {
    /// Renders the loop body for `items[at]`. Returns true if the loop must stop.
    fn item(&mut self, runtime: &mut Runtime<'t>, items: &data::List, at: usize) -> Result<bool> {
        if self.ends_early() {
            return Ok(true);
        }
        match &self.index {
            Target::Variable(variable) => runtime.variables.set_count(*variable, at),
            target => runtime.store(target, count(at))?,
        }
        match &self.value {
            Target::Variable(variable) => runtime.variables.set_item(*variable, items, at),
            target => {
                let item = items.get(at).cloned().unwrap_or_default();
                runtime.store(target, Val::Inside(item))?;
            }
        }
        self.render(runtime)
    }

    /// Renders the loop body for one member of a collection other than a plain list. Returns true
    /// if the loop must stop.
    fn member(&mut self, runtime: &mut Runtime<'t>, index: Val, value: Val) -> Result<bool> {
        if self.ends_early() {
            return Ok(true);
        }
        runtime.store(&self.index, index)?;
        runtime.store(&self.value, value)?;
        self.render(runtime)
    }

    /// Marks the loop as started. Returns true if a `return` ran before the loop, which stops it at
    /// the first member.
    fn ends_early(&mut self) -> bool {
        self.has_begun = true;
        self.returned
    }

    fn render(&mut self, runtime: &mut Runtime<'t>) -> Result<bool> {
        if let [Node::Text(pieces)] = self.body.nodes.as_slice() {
            // Fast path: most loop bodies only print text and variables, so they cannot declare
            // variables or execute a `return`.
            runtime.text(pieces, LIST)?;
        } else {
            self.returned = runtime.list(self.body)?;
        }
        Ok(self.returned)
    }
}

/// The members of a value other than a plain list, each with its index or key. If the value is not
/// iterable, the error describes its type.
fn members(over: Val) -> Result<Box<dyn Iterator<Item = (Val, Val)>>, &'static str> {
    Ok(match over {
        // Refuse to iterate over the initial context, which jet does not treat as a map.
        Val::Plain(Value::Map(map)) if matches!(map.shape(), Shape::Record([])) => {
            return Err("the whole of `.`");
        }
        Val::Plain(Value::Map(map)) | Val::Inside(Value::Map(map)) => {
            let wrap = if matches!(map.shape(), Shape::Texts) {
                Val::Plain
            } else {
                Val::Inside
            };
            let map = map.stored().clone();
            Box::new((0..map.len()).filter_map(move |at| {
                let (key, value) = map.entries().get(at)?;
                Some((Val::Plain(Value::Text(key.clone())), wrap(value.clone())))
            }))
        }
        Val::Texts(items) => Box::new(
            (0..items.len())
                .filter_map(move |at| Some((count(at), Val::Plain(items.get(at)?.clone())))),
        ),
        Val::Bytes(text) => Box::new((0..text.len()).filter_map(move |at| {
            let byte = i64::from(*text.as_bytes().get(at)?);
            Some((count(at), Val::Plain(byte.into())))
        })),
        Val::Ints(from, to) => Box::new(
            (from..to)
                .enumerate()
                .map(|(at, number)| (count(at), Val::Plain(number.into()))),
        ),
        Val::NoMap => Box::new(core::iter::empty()),
        Val::Missing => return Err("a missing member or nil"),
        other => return Err(other.kind()),
    })
}

/// Converts the index `at` to an integer value.
fn count(at: usize) -> Val {
    Val::Plain(Value::from(at as i64))
}
