//! The variables `Item` and `Key` of a resource with `each`.

use super::{Env, World};
use crate::names::{ITEM, KEY};
use crate::value::Value;
use crate::yaml::Node;

/// The variables for one iteration of `each`: `Facts`, `Data` and `Environ`, plus `Item` and `Key`.
#[derive(Debug)]
pub(crate) struct Entry {
    variables: [(&'static str, Value); 5],
    /// The `each` as typed.
    pub(crate) written: Option<Node>,
}

impl Entry {
    /// Creates the variables for one iteration. `key` is the map key or list index of `item`.
    pub(crate) fn new(world: &World, key: Value, item: Value) -> Self {
        let [facts, data, environ] = world.variables.clone();
        Self {
            variables: [facts, data, environ, (ITEM, item), (KEY, key)],
            written: None,
        }
    }

    /// Copies the entry, taking the facts, data and environment from `world`.
    pub(crate) fn in_world(&self, world: &World) -> Self {
        Self::new(world, self.key().clone(), self.item().clone())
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
