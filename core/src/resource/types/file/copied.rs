//! What a copy of a directory and a `file` for one of its paths tell each other.
//!
//! A `file` after the copy finds nothing left to do, but its subscribers still need their refresh.
//! A copy after the `file` must not write what that resource's `validate` has rejected.

use alloc::format;
use alloc::string::String;
use core::cell::RefCell;

use super::{Ensure, File, caused_by};
use crate::error::{Cause, Error, Result};
use crate::host::Host;
use crate::resource::system::real_path;
use crate::value::{PathMap, PathSet};

/// Files of one run, by their real paths.
#[derive(Debug, Default)]
pub(crate) struct CopiedFiles {
    /// What copies have written, and whether each file is still to be reported.
    written: RefCell<PathMap<bool>>,
    rejected: RefCell<PathSet>,
}

impl CopiedFiles {
    pub(super) fn add(&self, real: &str) {
        *self.written.borrow_mut().or_default(real) = true;
    }

    /// The real path of a `file` that has new content of a copy to report.
    pub(super) fn unreported(&self, wanted: &File, path: &str, host: &dyn Host) -> Option<String> {
        let is_whole = wanted.ensure == Ensure::Present && wanted.into.is_none() && wanted.replace;
        let all = Some(self.written.borrow()).filter(|all| is_whole && !all.is_empty())?;
        (real_path::of(path, host).ok()).filter(|real| all.get(real) == Some(&true))
    }

    /// Notes that a `file` reports a change of `path`.
    pub(super) fn report(&self, wanted: &File, path: &str, host: &dyn Host) {
        if let Some(real) = self.unreported(wanted, path, host) {
            *self.written.borrow_mut().or_default(&real) = false;
        }
    }

    /// Notes that a `file` could not write `path`, if its `validate` is the cause.
    pub(super) fn note_failure(&self, path: &str, error: &Error, host: &dyn Host) {
        if error.property() == Some("validate")
            && let Ok(real) = real_path::of(path, host)
        {
            self.rejected.borrow_mut().add(&real);
        }
    }

    pub(super) fn is_rejected(&self, real: &str) -> bool {
        self.rejected.borrow().contains(real)
    }
}

/// Fails if `validate` rejects what a copy has written, so that no subscriber loads it. A later
/// resource may be the one that installs the program.
pub(super) fn require_valid(wanted: &File, path: &str, host: &dyn Host) -> Result<()> {
    let Some(validate) = (wanted.validate.as_ref()).filter(|it| it.require_program(host).is_ok())
    else {
        return Ok(());
    };
    match validate.check(path, path, wanted.is_private(), host) {
        Err(error) if !caused_by(&error, Cause::Stopped) => {
            let text = format!(
                "an earlier copy has written {path}, and {} rejects it: to check new content \
                 before it is written, move this resource above the copy",
                validate.line()
            );
            Err(Error::invalid(text).about("validate"))
        }
        result => result,
    }
}
