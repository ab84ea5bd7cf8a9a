//! Evaluation before the first change of a run, as `engine::precheck` does it.
//!
//! Results are those of the run itself, as long as only the site's own files are read. Whatever
//! asks the machine fails, since an earlier resource may change the answer.

use core::cell::{Cell, RefCell};

use super::Env;
use crate::error::{Error, Result};
use crate::value::NameSet;

/// The state of the check before a run, which a top manifest shares with all its roles.
#[derive(Debug, Default)]
pub(crate) struct Early {
    is_active: Cell<bool>,
    /// The full paths that were named relative to a manifest.
    beside: RefCell<NameSet>,
    /// How often the machine was asked.
    questions: Cell<usize>,
    /// The bytes that templates have produced.
    bytes: Cell<usize>,
}

impl Early {
    /// Runs the check before a run.
    pub(crate) fn during<T>(&self, check: impl FnOnce() -> T) -> T {
        self.is_active.set(true);
        let result = check();
        self.is_active.set(false);
        self.beside.take();
        result
    }

    pub(super) fn is_active(&self) -> bool {
        self.is_active.get()
    }

    /// How often the check has refused to ask the machine.
    pub(crate) fn questions(&self) -> usize {
        self.questions.get()
    }

    /// Returns the bytes that templates have produced since the last call.
    pub(crate) fn take_bytes(&self) -> usize {
        self.bytes.take()
    }

    pub(super) fn add_beside(&self, full: &str) {
        if self.is_active() {
            self.beside.borrow_mut().add(full);
        }
    }

    /// Fails during the check. The error is a limit, so that jet's `try` cannot catch it.
    pub(super) fn require_machine(&self) -> Result<()> {
        if !self.is_active() {
            return Ok(());
        }
        self.questions.set(self.questions().wrapping_add(1));
        Err(Error::limit("the machine is not read before the run"))
    }

    /// As [`Early::require_machine`], unless `full` is a file of the site.
    pub(super) fn require_beside(&self, full: &str) -> Result<()> {
        if self.beside.borrow().contains(full) {
            return Ok(());
        }
        self.require_machine()
    }
}

impl Env<'_> {
    /// Whether a check looks at this source of a copy. The check before a run leaves a source that
    /// is not a file of the site to its turn.
    pub(crate) fn checks_source(&self, located: &str) -> bool {
        self.is_for_target() || self.world.early.beside.borrow().contains(located)
    }

    /// Counts text that a resource will hold.
    pub(crate) fn count_text(&self, bytes: usize) {
        let total = &self.world.early.bytes;
        total.set(total.get().saturating_add(bytes));
    }
}
