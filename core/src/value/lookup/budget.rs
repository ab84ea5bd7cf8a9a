//! Limits the work of one lookup. A short path can multiply data (`[@this,@this]|[@this,@this]|…`),
//! so the number of nodes and the depth are both limited.

use alloc::rc::Rc;
use core::cell::Cell;

use crate::error::{Error, Result};
use crate::value::{SecretReads, Value};

/// Maximum number of nodes that one lookup may read, create and return: about a hundredth of a
/// second of work.
const NODES: usize = 200_000;
/// Maximum depth of nested paths, and of the data they are applied to.
const DEPTH: usize = 160;

/// The number of nodes and nesting levels that a lookup may still use.
pub(super) struct Budget {
    nodes: Cell<usize>,
    depth: Cell<usize>,
    /// Where to note the values that the lookup copies or compares.
    pub(super) reads: Option<Rc<SecretReads>>,
}

impl Budget {
    pub(super) fn new() -> Self {
        Self {
            nodes: Cell::new(NODES),
            depth: Cell::new(DEPTH),
            reads: None,
        }
    }

    /// Notes that a value is used with all its members.
    pub(super) fn note(&self, value: &Value) {
        self.reads.iter().for_each(|reads| reads.note_all(value));
    }

    /// Notes that a key is copied.
    pub(super) fn note_key(&self, key: &str) {
        (self.reads.iter()).for_each(|reads| reads.note_text(key.as_bytes()));
    }

    /// The number of nodes used so far.
    pub(super) fn spent(&self) -> usize {
        NODES - self.nodes.get()
    }

    /// Deducts text from the budget, at four bytes per node.
    pub(super) fn spend_bytes(&self, bytes: usize) -> Result<()> {
        self.spend(bytes / 4)
    }

    /// Deducts nodes from the budget, and fails if it is exhausted.
    pub(super) fn spend(&self, nodes: usize) -> Result<()> {
        match self.nodes.get().checked_sub(nodes) {
            Some(left) => {
                self.nodes.set(left);
                Ok(())
            }
            None => Err(Error::limit("lookup takes too many steps")),
        }
    }

    /// Enters a nesting level, which lasts until the returned guard is dropped.
    pub(super) fn enter(&self) -> Result<Level<'_>> {
        match self.depth.get().checked_sub(1) {
            Some(left) => {
                self.depth.set(left);
                Ok(Level(self))
            }
            None => Err(Error::limit("lookup path or data is nested too deeply")),
        }
    }
}

/// A guard that leaves a nesting level when dropped.
pub(super) struct Level<'b>(&'b Budget);

impl Drop for Level<'_> {
    fn drop(&mut self) {
        self.0.depth.set(self.0.depth.get().saturating_add(1));
    }
}
