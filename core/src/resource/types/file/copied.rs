//! Coordinates the copy of a directory with a `file` resource for one of its paths.
//!
//! A `file` after the copy finds nothing left to do, but its subscribers still need their refresh.
//! A copy after the `file` must not write what that resource's `validate` has rejected.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::{Ensure, File};
use crate::host::{Host, Operation, PathChange};
use crate::resource::system::real_path;
use crate::text::path;
use crate::value::{NameSet, PathMap};

/// Files of one run, by their real paths.
#[derive(Debug, Default)]
pub(crate) struct CopiedFiles {
    written: RefCell<PathMap<Written>>,
    rejected: RefCell<NameSet>,
}

/// A file that copies have written.
#[derive(Debug, Default)]
struct Written {
    count: u8,
    is_unreported: bool,
}

impl CopiedFiles {
    pub(super) fn add(&self, real: &str) {
        let mut all = self.written.borrow_mut();
        let written = all.or_default(real);
        (written.count, written.is_unreported) = (written.count.saturating_add(1), true);
    }

    /// How often copies have written a file.
    pub(crate) fn writes(&self, real: &str) -> u8 {
        self.written.borrow().get(real).map_or(0, |file| file.count)
    }

    /// The real path of a `file` that has new content of a copy to report.
    pub(super) fn unreported(&self, wanted: &File, path: &str, host: &dyn Host) -> Option<String> {
        let is_whole = wanted.ensure == Ensure::Present && wanted.into.is_none() && wanted.replace;
        let all = Some(self.written.borrow()).filter(|all| is_whole && !all.is_empty())?;
        (real_path::of(path, host).ok())
            .filter(|real| all.get(real).is_some_and(|file| file.is_unreported))
    }

    /// Notes that a `file` reports a change of `path`.
    pub(super) fn report(&self, wanted: &File, path: &str, host: &dyn Host) {
        if let Some(real) = self.unreported(wanted, path, host) {
            self.written.borrow_mut().or_default(&real).is_unreported = false;
        }
    }

    /// Notes that a `file` with `validate` has failed to write `path`.
    pub(super) fn reject(&self, path: &str, host: &dyn Host) {
        if let Ok(real) = real_path::of(path, host) {
            self.rejected.borrow_mut().add(&real);
        }
    }

    /// Drops the steps of a copy that would write a rejected file. The copy itself does not fail,
    /// since its subscribers may create what `validate` lacks.
    pub(super) fn spare_rejected(&self, steps: &mut Vec<PathChange>, top: &str, host: &dyn Host) {
        let rejected = self.rejected.borrow();
        if !rejected.is_empty() {
            let real = real_file_of_step(top, host);
            steps.retain(|step| !real(step).is_some_and(|real| rejected.contains(&real)));
        }
    }
}

/// For the copy onto `top`, finds the real path of the file that a step writes.
pub(super) fn real_file_of_step<'a>(
    top: &'a str,
    host: &dyn Host,
) -> impl Fn(&PathChange) -> Option<String> + use<'a> {
    let real_top = real_path::of(top, host).unwrap_or_else(|_| top.into());
    move |step| {
        let below = step.path.strip_prefix(top)?;
        matches!(step.operation, Operation::Copy { .. }).then(|| path::join(&[&real_top, below]))
    }
}

/// The warning for copied content that fails `validate`. It is no error, since the command may
/// need what a later resource brings.
pub(super) fn objection(wanted: &File, path: &str, host: &dyn Host) -> Option<String> {
    let validate = wanted.validate.as_ref()?;
    validate
        .check(path, path, wanted.is_private(), host)
        .err()?;
    Some(format!(
        "an earlier copy has written {path}, and {} fails for it, so this resource refreshes \
         nothing: to check new content before it is written, move it above the copy",
        validate.line()
    ))
}
