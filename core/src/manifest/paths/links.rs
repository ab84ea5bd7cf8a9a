//! Checks the symlinks in a folder that is sent whole. Any other path is checked when it is added.

use alloc::format;

use super::{Mention, Walk, is_in};
use crate::error::Result;
use crate::host::FileKind;

impl Walk<'_, '_> {
    /// Refuses a path in the folder that is sent whole, if a symlink leads it out of that folder or
    /// to a file that is left out. A missing file is judged like any other.
    pub(super) fn check_links(
        &mut self,
        written: &str,
        full: &str,
        at: &Mention<'_>,
    ) -> Result<()> {
        if !self.is_in_top_folder(full) || !self.has_link(full) {
            return Ok(());
        }
        match (self.add)(full) {
            Err(error) if error.missing().is_none() => {
                self.refuse(error.doing(format!("cannot send {written}")), true, at)
            }
            Ok(()) | Err(_) => Ok(()),
        }
    }

    /// Whether there is a symlink on the way from the top manifest's folder to `path`.
    fn has_link(&self, path: &str) -> bool {
        core::iter::successors(Some(path), |path| Some(path.rsplit_once('/')?.0))
            .take_while(|path| !is_in(self.top, path))
            .filter_map(|path| self.files.stat(path).ok()?)
            .any(|found| found.kind == FileKind::Symlink)
    }
}
