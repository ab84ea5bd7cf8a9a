//! Makes many changes with few flushes, since each flush wears a flash disk.
//!
//! [`plan`] decides which changes form a group. A group takes these steps:
//!
//! 1. The journal saves all its paths, and is flushed.
//! 2. [`stage`] creates the new files in a staging directory, flushes them, and moves them into
//!    place. Without a journal, it keeps the replaced files until the moves are flushed.
//! 3. Modes are set and paths are removed.
//! 4. The file system is flushed again.
//!
//! Whatever cannot be saved, staged or moved is changed singly. That needs the least room, can
//! overwrite a mount point, and gives the error if there is one.

mod plan;
mod stage;

use ccm_core::Result;
use ccm_core::host::{OnChange, Operation, PathChange};

use super::target::Target;
use super::{remove, unfinished};
use crate::Linux;
use crate::os::errno::fault;

/// Consecutive changes on one file system.
struct Group<'a> {
    changes: &'a [PathChange],
    /// The same changes, divided into branches.
    branches: Vec<Branch<'a>>,
    /// The first path. Its directory is opened before any write, because `syncfs` may not report
    /// earlier errors.
    first: Target<'a>,
    /// Whether `syncfs` fails after a failed write.
    reports_errors: bool,
}

/// A change in an existing directory. A new directory comes with its contents.
struct Branch<'a> {
    top: &'a PathChange,
    contents: &'a [PathChange],
}

/// Makes the changes, in groups if they are many.
pub(super) fn change_all(
    machine: &mut Linux,
    mut changes: &[PathChange],
    report: &OnChange<'_>,
) -> Result<()> {
    // The rest of a killed copy may be too small for a group, and so write no record of its own.
    if !changes.is_empty() {
        unfinished::remove_partial();
    }
    if !machine.sync || !plan::may_group(machine, changes) {
        return singly(machine, changes, report);
    }
    while let Some((first, rest)) = changes.split_first() {
        if let Some(group) = plan::first_group(machine, changes) {
            group.apply(machine, report)?;
            changes = &changes[group.changes.len()..];
        } else {
            first.apply(machine, report)?;
            changes = rest;
        }
    }
    Ok(())
}

fn singly(machine: &mut Linux, changes: &[PathChange], report: &OnChange<'_>) -> Result<()> {
    changes
        .iter()
        .try_for_each(|change| change.apply(machine, report))
}

impl Group<'_> {
    fn apply(&self, machine: &mut Linux, report: &OnChange<'_>) -> Result<()> {
        let is_saved = |change| machine.save_unflushed(change).is_ok();
        if !self.changes.iter().all(is_saved) {
            return singly(machine, self.changes, report);
        }
        machine.flush_journal()?;
        let Some(left) = stage::install(machine, self, report)? else {
            return singly(machine, self.changes, report);
        };
        let finished = left
            .iter()
            .try_for_each(|branch| branch.finish(machine, report));
        finished.and(self.flush())
    }

    /// Flushes the whole file system.
    fn flush(&self) -> Result<()> {
        let directory = &self.first.directory;
        match nix::unistd::syncfs(directory) {
            // Without a journal, `syncfs` may leave its last blocks in the cache of the device.
            Ok(()) => self.first.flush_open(directory),
            Err(errno) => Err(fault("syncfs", self.first.path, errno)),
        }
    }
}

impl Branch<'_> {
    fn changes(&self) -> impl Iterator<Item = &PathChange> {
        std::iter::once(self.top).chain(self.contents)
    }

    /// Whether the branch creates a file, directory or symlink.
    fn creates(&self) -> bool {
        !self.top.is_removal() && self.top.operation != Operation::SetAttributes
    }

    /// Makes a change in place without a flush, or creates what could not be moved into place.
    fn finish(&self, machine: &mut Linux, report: &OnChange<'_>) -> Result<()> {
        let (path, attributes) = (&*self.top.path, &self.top.attributes);
        let result = match self.top.operation {
            Operation::SetAttributes => Target::of(path)
                .and_then(|target| machine.learned.set_in_place(&target, attributes, false))
                .map(drop),
            Operation::Remove => remove::file(path, false),
            Operation::RemoveTree => remove::directory(path, true, false),
            Operation::MakeDirectory | Operation::Copy { .. } | Operation::Link(_) => {
                self.top.apply(machine, report)?;
                return singly(machine, self.contents, report);
            }
        };
        report(self.top, result.as_ref().err());
        result
    }
}
