//! Lets a `file` report the content that an earlier copy of a directory has written at its path.
//!
//! Such a `file` finds nothing left to do, but its subscribers still need their refresh.

use core::cell::RefCell;

use crate::value::PathMap;

/// The files that the copies of a run have written, and whether each is still to be reported.
#[derive(Debug, Default)]
pub(crate) struct CopiedFiles(RefCell<PathMap<bool>>);

impl CopiedFiles {
    pub(super) fn add(&self, path: &str) {
        *self.0.borrow_mut().or_default(path) = true;
    }

    pub(super) fn is_unreported(&self, path: &str) -> bool {
        self.0.borrow().get(path) == Some(&true)
    }

    /// Notes that a `file` has reported a change of `path`.
    pub(super) fn report(&self, path: &str) {
        if self.is_unreported(path) {
            *self.0.borrow_mut().or_default(path) = false;
        }
    }
}
