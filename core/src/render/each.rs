//! The variables `Item` and `Key` of a resource with `each`.

use alloc::vec::Vec;

use super::{Env, Flaws, Mark, OfMachine, World};
use crate::names::{ITEM, KEY};
use crate::value::{self, ChangedNumber, Value};
use crate::yaml::Node;

/// The variables for one iteration of `each`: `Facts`, `Data` and `Environ`, plus `Item` and `Key`.
#[derive(Debug)]
pub(crate) struct Entry {
    variables: [(&'static str, Value); 5],
    /// The `each` as typed.
    pub(crate) written: Option<Node>,
    /// Whether evaluating `each` has read the machine.
    pub(crate) is_of_machine: bool,
    /// The same for the environment alone.
    pub(crate) is_of_environ: bool,
    /// The changed numbers that `Item` is, or has as its items.
    pub(super) numbers: Vec<ChangedNumber>,
}

impl Entry {
    /// Creates the variables for one iteration. `key` is the map key or list index of `item`.
    pub(crate) fn new(world: &World, key: Value, item: Value) -> Self {
        let [facts, data, environ] = world.variables.clone();
        Self {
            variables: [facts, data, environ, (ITEM, item), (KEY, key)],
            written: None,
            is_of_machine: false,
            is_of_environ: false,
            numbers: Vec::new(),
        }
    }

    /// Copies the entry, taking the facts, data and environment from `world`.
    pub(crate) fn in_world(&self, world: &World) -> Self {
        Self {
            is_of_machine: self.is_of_machine,
            is_of_environ: self.is_of_environ,
            numbers: self.numbers.clone(),
            ..Self::new(world, self.key().clone(), self.item().clone())
        }
    }

    /// Watches the changed numbers of the `entries`. `marks` are those of the whole `each`.
    pub(crate) fn watch_numbers(entries: &mut [Self], marks: &Flaws, world: &World) {
        let mut of_items = Flaws::default();
        for flaw in &marks.list {
            let path = flaw.path.get(1..).unwrap_or_default();
            // An item that results in a list is spliced in.
            let spliced = path.split_first().filter(|(step, _)| *step == value::ITEM);
            for path in spliced.map(|(_, rest)| rest).into_iter().chain([path]) {
                of_items.extend([&flaw.at(path.into())]);
            }
        }
        let (watch, step) = world.slips.reads.watch_numbers(of_items);
        for entry in entries {
            let member = watch.member(Some(entry.item()), &step, OfMachine::default());
            for at in member.marks {
                if let Mark::Number(number) = watch.mark(at) {
                    entry.numbers.push(number.clone());
                }
            }
            if let Some(watched) = member.watched {
                entry.variables[3].1 = watched;
            }
        }
    }

    pub(crate) fn item(&self) -> &Value {
        &self.variables[3].1
    }

    pub(crate) fn key(&self) -> &Value {
        &self.variables[4].1
    }
}

impl<'a> Env<'a> {
    /// Returns this environment with `Item` and `Key` taken from `entry`.
    pub(crate) fn with_entry(self, entry: Option<&'a Entry>) -> Self {
        Self { entry, ..self }
    }

    /// The entry of `each` that is being evaluated.
    pub(crate) fn entry(&self) -> Option<&'a Entry> {
        self.entry
    }

    /// The variables of expressions and templates.
    pub(super) fn variables(&self) -> &'a [(&'static str, Value)] {
        let own = || {
            self.entry
                .map_or(&self.world.variables[..], |entry| &entry.variables)
        };
        self.variables.unwrap_or_else(own)
    }
}
