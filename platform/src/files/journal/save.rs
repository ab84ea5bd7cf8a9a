//! What each change of a file saves first, and which paths are left out of the journal.

use ccm_core::Result;
use ccm_core::host::{Operation, Owners, PathChange, is_own_state};

use super::file::JournalFile;
use super::owners;
use super::version::{self, Detail};
use crate::files::owners::Differing;
use crate::files::{order, temporary};
use crate::open::split;
use crate::writable::remount;
use crate::{Linux, state, trusted};

/// Saves something at a resolved path.
type Save<'a> = dyn Fn(&mut JournalFile, &str) -> Result<()> + 'a;

impl Linux {
    /// Prepares a change to `path`: remounts its file system as writable if needed, and calls
    /// `save` with the resolved path if the change must be journaled.
    fn saving(&self, path: &str, save: &Save<'_>) -> Result<()> {
        self.saving_as(path, path, save)
    }

    /// As [`Linux::saving`], but an error names the path `shown`.
    fn saving_as(&self, path: &str, shown: &str, save: &Save<'_>) -> Result<()> {
        self.appending(path, shown, &|file, path| {
            save(file, path)?;
            file.flush(self.sync)?;
            order::before_change_at(path)
        })
    }

    /// As [`Linux::saving_as`], but does not flush the journal.
    fn appending(&self, path: &str, shown: &str, save: &Save<'_>) -> Result<()> {
        remount::before_write(path)?;
        let Some(writer) = &self.journal else {
            return Ok(());
        };
        if !writer.saves(path) || (is_own(path) && !is_for_revisions(path)) {
            return Ok(());
        }
        writer
            .with_file(&|file| save(file, &version::real(path)?))
            .map_err(|error| error.doing(format!("saving {shown} for an undo")))
    }

    pub(crate) fn save(&self, path: &str) -> Result<()> {
        self.saving(path, &|file, path| file.save(path, Detail::All))
    }

    pub(in crate::files) fn save_attributes(&self, path: &str) -> Result<()> {
        self.saving(path, &|file, path| file.save(path, Detail::Attributes))
    }

    /// Saves the owners of the entries of a directory that are about to get a new owner.
    pub(in crate::files) fn save_owners(
        &self,
        path: &str,
        wanted: &Owners<'_>,
        entries: &Differing<'_>,
    ) -> Result<()> {
        self.saving(path, &|file, path| {
            // Save the directory first, so that it is restored last: its owner decides which hard
            // links are trusted.
            file.save(path, Detail::Attributes)?;
            file.append(owners::describe(path, wanted, entries)?)
        })
    }

    /// Saves a directory with everything in it.
    pub(in crate::files) fn save_tree(&self, path: &str) -> Result<()> {
        self.saving(path, &|file, path| {
            file.save_if_all_fit(&|file| file.save_tree(path))
        })
    }

    /// Saves the paths that merging the directory `staged` into `path` will create or replace.
    pub(in crate::files) fn save_merge(&self, staged: &str, path: &str) -> Result<()> {
        // Append a dummy name, so that the directory is resolved if it is a symlink.
        let inside = format!("{}/any", path.trim_end_matches('/'));
        self.saving_as(&inside, path, &|file, inside| {
            file.save_if_all_fit(&|file| file.save_merge(staged, split(inside).0))
        })
    }

    /// Saves what a change replaces. Call [`Linux::flush_journal`] before making the change.
    pub(in crate::files) fn save_unflushed(&self, change: &PathChange) -> Result<()> {
        let save = |file: &mut JournalFile, path: &str| match change.operation {
            Operation::SetAttributes => file.save(path, Detail::Attributes),
            Operation::RemoveTree => file.save_if_all_fit(&|file| file.save_tree(path)),
            Operation::MakeDirectory
            | Operation::Copy { .. }
            | Operation::Link(_)
            | Operation::Remove => file.save(path, Detail::All),
        };
        self.appending(&change.path, &change.path, &save)
    }

    /// Flushes the journal, if this run has begun one.
    pub(in crate::files) fn flush_journal(&self) -> Result<()> {
        let writer = self
            .journal
            .as_ref()
            .filter(|writer| writer.run().is_some());
        writer.map_or(Ok(()), |writer| {
            writer.with_file(&|file| file.flush(self.sync))
        })
    }
}

/// Whether a path is temporary, or holds state of ccm that an undo must not revert.
pub(super) fn is_own(path: &str) -> bool {
    let own = [trusted::state(), state::usual_directory()];
    let own: Vec<&str> = own.iter().flatten().map(String::as_str).collect();
    is_own_state(path, &own, &|| exists(path)) || path.split('/').any(temporary::is_temporary)
}

/// Whether a path holds state that decides which revision an agent gets: its cache, the versions of
/// bundles, or the time for certificates. ccm never writes these as a part of a resource's change,
/// so such a change is the manifest's, and an undo takes it back.
fn is_for_revisions(path: &str) -> bool {
    let name = trusted::state().and_then(|state| path.strip_prefix(&state));
    let top = name.and_then(|name| name.split('/').nth(1));
    matches!(top, Some("source" | "bundles" | "time"))
        && !path.split('/').any(temporary::is_temporary)
}

fn exists(path: &str) -> bool {
    std::fs::symlink_metadata(path).is_ok()
}
