//! Returns what an evaluation has found, together with its result.
//!
//! The languages return only a value or an error. Functions note everything else in cells of the
//! [`World`](super::World), its slips and its target. [`Env::observe`] gives an evaluation empty
//! cells and returns their content, so no finding can reach another evaluation. To add a kind of
//! finding, exchange its cell there.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::{Env, Slip};
use crate::error::Result;
use crate::value::NameSet;

/// The result of an evaluation, and its findings. To ignore the findings, drop them.
pub(crate) struct Evaluated<T> {
    pub(crate) result: Result<T>,
    /// Whether an expression has read a file or asked the machine.
    pub(crate) has_looked: bool,
    /// Whether it has read facts, the environment, a file, or data that is built from them.
    pub(crate) is_of_machine: bool,
    /// The paths that were read or tested.
    pub(crate) paths: Paths,
    /// In a check: whether `result` is an error about something that only the target knows.
    pub(crate) needs_target: bool,
    /// The slips, which `manifest::slips` has yet to judge.
    pub(crate) slips: Vec<Slip>,
}

/// A set of paths. Most evaluations read none, so an empty set is cheap to move and to drop.
#[derive(Debug, Default)]
pub(crate) struct Paths(Option<Box<NameSet>>);

impl Paths {
    pub(super) fn add(&mut self, path: &str) {
        self.0.get_or_insert_default().insert(path.into());
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.iter().flat_map(|set| set.iter()).map(|path| &**path)
    }
}

impl<T> Evaluated<T> {
    /// A value without findings.
    pub(crate) fn plain(value: T) -> Self {
        Self {
            result: Ok(value),
            has_looked: false,
            is_of_machine: false,
            paths: Paths::default(),
            needs_target: false,
            slips: Vec::new(),
        }
    }
}

impl Evaluated<bool> {
    /// Whether the condition could be evaluated, and does not hold.
    pub(crate) fn is_false(&self) -> bool {
        matches!(self.result, Ok(false))
    }
}

impl Env<'_> {
    /// Runs an evaluation in this world. An enclosing evaluation keeps its own findings, and gets
    /// none of these.
    pub(crate) fn observe<T>(&self, evaluate: impl FnOnce() -> Result<T>) -> Evaluated<T> {
        let world = self.world;
        let had_looked = world.has_looked.replace(false);
        let outer_paths = world.paths.take();
        let (outer, reads) = (world.slips.begin(), world.slips.reads.of_machine());
        let (result, needs_target) = match &world.target {
            Some(target) => target.observe(evaluate),
            None => (evaluate(), false),
        };
        Evaluated {
            result,
            has_looked: world.has_looked.replace(had_looked),
            is_of_machine: world.slips.reads.of_machine() != reads,
            paths: world.paths.replace(outer_paths),
            needs_target,
            slips: world.slips.end(outer),
        }
    }
}
