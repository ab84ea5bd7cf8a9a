//! The variables of a template while it is rendered.
//!
//! All variables are in one vector, divided into frames. Which variable a name refers to depends on
//! the calls that are active, since a block sees the variables of its caller. So names cannot be
//! resolved while parsing. Instead, each name has an index, and `visible` contains the variable
//! that it currently refers to.

use alloc::vec;
use alloc::vec::Vec;

use super::ast::{Id, Name};
use super::value::Val;
use crate::names::Scope;
use crate::value::{Int, List, NameMap, Value};

/// The value of a variable.
pub(super) enum Slot {
    Value(Val),
    /// An item of a list that a loop iterates over. It is only copied if it is used in an
    /// expression, not if it is printed.
    Item(List, usize),
}

impl Slot {
    /// The value, as an operand of an expression.
    pub(super) fn value(&self) -> Val {
        match self {
            Self::Value(value) => value.clone(),
            Self::Item(items, at) => items.get(*at).cloned().unwrap_or_default().into(),
        }
    }
}

pub(super) struct Variables<'t> {
    /// The variables of the scope, then those of all frames, innermost last.
    bindings: Vec<Binding>,
    /// The index of the first variable of each frame.
    frames: Vec<usize>,
    /// For each name the index of the visible variable. Note that `data` can refer to the variable
    /// `Data` of the scope.
    visible: Vec<usize>,
    scope: &'t Scope<'t>,
    names: &'t NameMap<Id>,
}

/// A variable with its name, and the index of the variable with the same name that it hides.
struct Binding {
    id: Id,
    outer: usize,
    slot: Slot,
}

/// The sentinel index for a name that is not bound to a variable.
const NONE: usize = usize::MAX;

/// Frames that were removed temporarily.
pub(super) struct Hidden {
    bindings: Vec<Binding>,
    frames: Vec<usize>,
}

impl<'t> Variables<'t> {
    /// Binds the variables of `scope`. `names` maps each name used in the template to its id.
    pub(super) fn new(scope: &'t Scope<'t>, names: &'t NameMap<Id>) -> Self {
        let root = |value: &Value| {
            if matches!(value, Value::Null) {
                Val::NoMap
            } else {
                value.clone().into()
            }
        };
        let id = |name: &str| names.get(name).copied().unwrap_or(Id::UNWRITTEN);
        let bindings = scope.variables.iter().map(|(name, value)| Binding {
            id: id(name),
            outer: NONE,
            slot: Slot::Value(root(value)),
        });
        let mut visible = vec![NONE; names.len()];
        for (name, id) in names.iter() {
            let roots = || scope.variables.iter();
            let at = roots().rposition(|(known, _)| *known == &**name);
            if let (Some(at), Some(visible)) = (
                at.or_else(|| roots().position(|(known, _)| is_root(known, name))),
                visible.get_mut(id.0 as usize),
            ) {
                *visible = at;
            }
        }
        Self {
            bindings: bindings.collect(),
            frames: vec![0],
            visible,
            scope,
            names,
        }
    }

    /// The number of frames.
    pub(super) fn depth(&self) -> usize {
        self.frames.len()
    }

    /// The fuel cost of hiding all frames above `depth`, proportional to the number of their
    /// variables.
    pub(super) fn width(&self, depth: usize) -> u64 {
        let start = self
            .frames
            .get(depth)
            .copied()
            .unwrap_or(self.bindings.len());
        (self.bindings.len().saturating_sub(start) / 16) as u64
    }

    pub(super) fn open(&mut self) {
        self.frames.push(self.bindings.len());
    }

    /// Removes all frames above `depth`, with their variables.
    pub(super) fn close(&mut self, depth: usize) {
        let Some(start) = self.frames.get(depth).copied() else {
            return;
        };
        while self.bindings.len() > start
            && let Some(removed) = self.bindings.pop()
        {
            self.show(removed.id, removed.outer);
        }
        self.frames.truncate(depth);
    }

    /// Removes all frames above `depth`, and returns them so that `restore` can put them back.
    pub(super) fn hide(&mut self, depth: usize) -> Hidden {
        let start = self
            .frames
            .get(depth)
            .copied()
            .unwrap_or(self.bindings.len());
        let hidden = Hidden {
            bindings: self.bindings.split_off(start),
            frames: self.frames.split_off(depth.min(self.frames.len())),
        };
        for removed in hidden.bindings.iter().rev() {
            self.show(removed.id, removed.outer);
        }
        hidden
    }

    /// Replaces the frames above `depth` with the frames that `hide` removed.
    pub(super) fn restore(&mut self, depth: usize, hidden: Hidden) {
        self.close(depth);
        for variable in hidden.bindings {
            self.push(variable.id, variable.slot);
        }
        self.frames.extend(hidden.frames);
    }

    fn push(&mut self, id: Id, slot: Slot) {
        let outer = self.show(id, self.bindings.len());
        self.bindings.push(Binding { id, outer, slot });
    }

    /// Binds the name `id` to the variable at index `at`. Returns the index that the name was bound
    /// to before, or `NONE`.
    fn show(&mut self, id: Id, at: usize) -> usize {
        self.visible
            .get_mut(id.0 as usize)
            .map_or(NONE, |visible| core::mem::replace(visible, at))
    }

    /// Declares a variable in the innermost frame, or replaces its value. Returns its index.
    pub(super) fn declare(&mut self, name: &Name, value: Val) -> usize {
        let at = self.own(name).unwrap_or(self.bindings.len());
        let value = Slot::Value(value.named());
        match self.bindings.get_mut(at) {
            Some(variable) => variable.slot = value,
            None => self.push(name.id, value),
        }
        at
    }

    /// Replaces the value of the variable at index `at`.
    pub(super) fn replace(&mut self, at: usize, value: Val) {
        if let Some(variable) = self.bindings.get_mut(at) {
            variable.slot = Slot::Value(value.named());
        }
    }

    /// Sets the variable at index `at` to `count`, in place if it already holds an integer.
    pub(super) fn set_count(&mut self, at: usize, count: usize) {
        let count = Int::from(count as u64);
        match self.bindings.get_mut(at).map(|variable| &mut variable.slot) {
            Some(Slot::Value(Val::Plain(Value::Int(same)))) => *same = count,
            Some(slot) => *slot = Slot::Value(Val::Plain(Value::Int(count))),
            None => {}
        }
    }

    /// Points the variable at index `at` to `list[item]`. This is fast if the variable already
    /// points into `list`.
    pub(super) fn set_item(&mut self, at: usize, list: &List, item: usize) {
        match self.bindings.get_mut(at).map(|variable| &mut variable.slot) {
            Some(Slot::Item(same, index)) if same.is(list) => *index = item,
            Some(slot) => *slot = Slot::Item(list.clone(), item),
            None => {}
        }
    }

    /// Whether the innermost frame has a variable with this name.
    pub(super) fn declares(&self, name: &Name) -> bool {
        self.own(name).is_some()
    }

    fn own(&self, name: &Name) -> Option<usize> {
        let start = self.frames.last().copied().unwrap_or(0);
        self.at(name).filter(|at| *at >= start)
    }

    /// The visible variable with this name.
    #[inline(always)]
    pub(super) fn get(&self, name: &Name) -> Option<&Slot> {
        let at = self.visible.get(name.id.0 as usize)?;
        // `NONE` is always out of bounds, so it needs no separate check.
        self.bindings.get(*at).map(|variable| &variable.slot)
    }

    /// As [`Self::get`], but mutable.
    pub(super) fn get_mut(&mut self, name: &Name) -> Option<&mut Val> {
        let at = self.at(name)?;
        let slot = &mut self.bindings.get_mut(at)?.slot;
        if let Slot::Item(..) = slot {
            *slot = Slot::Value(slot.value());
        }
        match slot {
            Slot::Value(value) => Some(value),
            Slot::Item(..) => None,
        }
    }

    fn at(&self, name: &Name) -> Option<usize> {
        self.visible
            .get(name.id.0 as usize)
            .copied()
            .filter(|at| *at != NONE)
    }

    /// All visible names, for suggestions.
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        let roots = self.scope.variables.iter().map(|(name, _)| *name);
        roots.chain(
            self.names
                .iter()
                .filter(|(_, id)| self.is_visible(**id))
                .map(|(name, _)| &**name),
        )
    }

    fn is_visible(&self, id: Id) -> bool {
        self.visible
            .get(id.0 as usize)
            .is_some_and(|at| *at != NONE)
    }
}

/// Whether `name` refers to the scope variable `root`. The case of the first letter is ignored.
fn is_root(root: &str, name: &str) -> bool {
    root.len() == name.len() && root.get(1..) == name.get(1..) && root.eq_ignore_ascii_case(name)
}

#[cfg(test)]
mod tests {
    use crate::jet::{Delimiters, Template};
    use crate::names::{Fuel, NoFunctions, Scope};
    use crate::span::Source;

    #[test]
    fn a_block_keeps_its_variables_when_the_content_it_tried_fails() {
        let text = "[[ block b() ]][[ x := 7 ]][[ try ]][[ yield content ]][[ catch ]]failed [[ end ]][[ x ]];[[ end ]]\
                    [[ yield b() content ]][[ nosuch ]][[ end ]]";
        let template = Template::parse(&Source::anonymous(text), &Delimiters::default()).unwrap();
        let scope = Scope {
            variables: &[],
            functions: &NoFunctions,
            fuel: &Fuel::new(),
        };
        assert_eq!(template.render(&scope).unwrap(), "7;failed 7;");
    }
}
