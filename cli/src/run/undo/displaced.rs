//! Files that others have changed since a run, and that its undo is about to replace.
//!
//! These files are backed up. A file that does not fit into the backups is not replaced.

use ccm_core::engine::undo;
use ccm_core::host::{FileKind, Files};
use ccm_core::value::NameMap;
use ccm_core::{Error, Result};
use ccm_platform::Linux;
use ccm_platform::journal::boot_script;

use super::record::Record;

/// The total size of the large files that one undo may back up. The backup store evicts its oldest
/// copies above 16 MiB or 1,000 files, and an undo must not evict its own. The remaining space is
/// for small files.
const MAX_BYTES: u64 = 12 << 20;
const MAX_FILES: usize = 250;
/// A trial restores a file up to this size even without a backup: it may be the configuration that
/// has cut the machine off.
const SMALL: u64 = 16 << 10;

/// The result of backing up the files that changed after the run.
#[derive(Default)]
pub(super) struct Displaced {
    /// A message for each file that the undo will overwrite.
    pub(super) notes: Vec<String>,
    /// The paths that the undo must not overwrite, each with the reason.
    staying: NameMap<String>,
}

impl Displaced {
    /// Backs up the regular files in `paths`, and records which of them the undo must not overwrite
    /// because their backup failed.
    pub(super) fn keep(record: &Record, paths: &[&str], files: &mut Linux) -> Self {
        let (mut displaced, mut bytes) = (Self::default(), 0_u64);
        if let Some(folder) = boot_script::backups(record.run) {
            let note = format!("files that had changed since the run were backed up in {folder}");
            displaced.notes.push(note);
        }
        for &path in paths {
            let found = files.stat(path).ok().flatten();
            let Some(size) = found
                .filter(|it| it.kind == FileKind::Regular)
                .map(|it| it.size)
            else {
                continue;
            };
            let large = if size > SMALL { size } else { 0 };
            let copy =
                if bytes.saturating_add(large) > MAX_BYTES || displaced.notes.len() >= MAX_FILES {
                    Err(Error::limit(
                        "the backup limit for one undo would be exceeded",
                    ))
                } else {
                    undo::back_up(path, files)
                };
            let start = format!("{path} may have changed since the run");
            let is_account_file = undo::account_entry(path, b"", b"").is_some();
            match copy {
                Ok(copy) => {
                    bytes += large;
                    let copy = copy.unwrap_or_default();
                    displaced
                        .notes
                        .push(format!("{start}: it was backed up as {copy}"));
                }
                // In a trial, restore a small file even though its backup failed: regaining access
                // to the machine matters more. The account files must agree, so none can stay.
                Err(error) if (size <= SMALL && record.trial().is_some()) || is_account_file => {
                    displaced
                        .notes
                        .push(format!("{start}, and could not be backed up: {error}"));
                }
                Err(error) => drop(displaced.staying.insert(
                    path.into(),
                    format!("{start}, and was not restored because its backup failed: {error}"),
                )),
            }
        }
        displaced
    }

    /// Fails if restoring journal entry `at` would overwrite a changed file that could not be
    /// backed up.
    pub(super) fn check(&self, record: &Record, at: usize) -> Result<()> {
        let path = record.contents.path(at);
        let reason = path.and_then(|path| self.staying.get(path));
        reason.map_or(Ok(()), |text| Err(Error::invalid(text)))
    }
}
