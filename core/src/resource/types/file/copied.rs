//! Lets a `file` report the content that an earlier copy of a directory has written at its path.
//!
//! Such a `file` finds nothing left to do, but its subscribers still need their refresh.

use alloc::format;
use alloc::string::String;
use core::cell::RefCell;

use super::{Ensure, File, caused_by};
use crate::error::{Cause, Error, Result};
use crate::host::Host;
use crate::resource::system::real_path;
use crate::value::PathMap;

/// The real paths of the files that the copies of a run have written, and whether each is still to
/// be reported.
#[derive(Debug, Default)]
pub(crate) struct CopiedFiles(RefCell<PathMap<bool>>);

impl CopiedFiles {
    pub(super) fn add(&self, real: &str) {
        *self.0.borrow_mut().or_default(real) = true;
    }

    /// The real path of a `file` that has new content of a copy to report.
    pub(super) fn unreported(&self, wanted: &File, path: &str, host: &dyn Host) -> Option<String> {
        let is_whole = wanted.ensure == Ensure::Present && wanted.into.is_none() && wanted.replace;
        let all = Some(self.0.borrow()).filter(|all| is_whole && !all.is_empty())?;
        (real_path::of(path, host).ok()).filter(|real| all.get(real) == Some(&true))
    }

    /// Notes that a `file` reports a change of `path`.
    pub(super) fn report(&self, wanted: &File, path: &str, host: &dyn Host) {
        if let Some(real) = self.unreported(wanted, path, host) {
            *self.0.borrow_mut().or_default(&real) = false;
        }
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
                 before it is written, move its source out of the copied directory",
                validate.line()
            );
            Err(Error::invalid(text).about("validate"))
        }
        result => result,
    }
}
