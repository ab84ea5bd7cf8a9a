//! Creates the new files of a group in a staging directory, and moves them into place.
//!
//! Each branch is staged under its number. No other user can enter the staging directory, so
//! the paths in it need no guard against symlinks, and a file may have its mode from the start.

use std::fs::File;
use std::io::Read;
use std::os::fd::{AsFd, OwnedFd};

use ccm_core::Result;
use ccm_core::host::{FileKind, OnChange, Operation, PathChange};
use nix::errno::Errno;
use nix::fcntl::{AtFlags, OFlag, renameat};
use nix::sys::stat::{Mode, mkdirat};
use nix::unistd::{linkat, symlinkat};

use super::{Branch, Group};
use crate::Linux;
use crate::files::attributes::Inode;
use crate::files::remove::DIRECTORY;
use crate::files::replace::{self, Privileges};
use crate::files::target::Target;
use crate::files::{kind, order, staging};
use crate::open::{open_directory, open_examined, split};
use crate::os::errno::fault;
use crate::os::wide::{drop_cache, openat};

/// Stages a group and moves it into place. Returns the branches that are left to do, or `None` if
/// the group could not be staged.
///
/// # Errors
/// If the moves cannot be flushed, or the staging directory cannot be removed.
pub(super) fn install<'a>(
    machine: &mut Linux,
    group: &'a Group<'a>,
    report: &OnChange<'_>,
) -> Result<Option<Vec<&'a Branch<'a>>>> {
    // Stage beside the path that is moved last. After a kill, the next run must still write that
    // path, and so finds the leftovers even without a state directory.
    let Some(last) = group.branches.iter().rfind(|branch| branch.creates()) else {
        return Ok(Some(group.branches.iter().collect()));
    };
    let installed = staging::try_beside(machine, &last.top.path, |machine, tree| {
        let mut stage = Stage {
            machine,
            group,
            tree,
            has_second_names: false,
        };
        stage.each(Stage::create).ok()?;
        group.flush().ok()?;
        if !group.reports_errors {
            stage.each(Stage::read_back).ok()?;
        }
        let left = stage.move_all(report);
        // The second names go with the staging directory, so the moves must be on the disk by then.
        let flushed = stage.has_second_names.then(|| group.flush());
        Some(flushed.transpose().map(|_| left))
    });
    installed?.transpose()
}

/// A group and its staging directory.
struct Stage<'a, 'm> {
    machine: &'m mut Linux,
    group: &'a Group<'a>,
    tree: OwnedFd,
    /// Whether the tree keeps any replaced file in use.
    has_second_names: bool,
}

impl<'a> Stage<'a, '_> {
    /// Calls `visit` with each change that is staged, and its path in the tree.
    fn each(&self, visit: fn(&Self, &PathChange, &str) -> Result<()>) -> Result<()> {
        let branches = self.group.branches.iter().enumerate();
        for (number, branch) in branches.filter(|(_, branch)| branch.creates()) {
            for change in branch.changes() {
                let below = &change.path[branch.top.path.len()..];
                visit(self, change, &format!("{number}{below}"))?;
            }
        }
        Ok(())
    }

    fn create(&self, change: &PathChange, name: &str) -> Result<()> {
        let fail = |errno| fault("create", &*change.path, errno);
        let mode =
            |default| Mode::from_bits_truncate(change.attributes.mode.unwrap_or(default) & 0o777);
        match &change.operation {
            // After a failure, a directory that its owner cannot list could not be removed.
            Operation::MakeDirectory if mode(0o700).contains(Mode::S_IRUSR | Mode::S_IXUSR) => {
                mkdirat(&self.tree, name, mode(0o700)).map_err(fail)?;
                let directory = openat(&self.tree, name, DIRECTORY, Mode::empty()).map_err(fail)?;
                self.set_attributes(change, &directory.into())
            }
            Operation::Copy { .. } => {
                let source = &change.source().unwrap_or_default();
                self.machine.reach(source)?;
                let (source, status) = open_examined(source)?;
                let flags = OFlag::O_WRONLY | OFlag::O_CREAT | OFlag::O_EXCL | OFlag::O_CLOEXEC;
                let file = File::from(openat(&self.tree, name, flags, mode(0o600)).map_err(fail)?);
                let mut content = source.take(status.st_size);
                replace::copy_through(
                    &mut self.machine.scratch.borrow_mut(),
                    &mut content,
                    &file,
                    &change.path,
                )?;
                self.set_attributes(change, &file)
            }
            Operation::Link(target) => symlinkat(target.as_str(), &self.tree, name).map_err(fail),
            Operation::MakeDirectory
            | Operation::SetAttributes
            | Operation::Remove
            | Operation::RemoveTree => Err(fail(Errno::EINVAL)),
        }
    }

    /// Sets the owner and mode. A file also takes over the attributes of the file that it replaces.
    fn set_attributes(&self, change: &PathChange, new: &File) -> Result<()> {
        let (machine, wanted) = (&*self.machine, &change.attributes);
        if replaces_file(change) {
            let target = Target::of(&change.path)?;
            let replaces = target
                .stat()?
                .is_some_and(|old| kind(&old) == FileKind::Regular);
            return replace::set_attributes(
                machine,
                &target,
                new,
                replaces,
                wanted,
                Privileges::Granted,
            );
        }
        let inode = Inode::open(&self.group.first, new);
        let now = inode.rights()?;
        inode.change(now, now.with(wanted))
    }

    /// Compares a flushed file on the disk with its source, which finds a failed write without
    /// another flush.
    fn read_back(&self, change: &PathChange, name: &str) -> Result<()> {
        let Some(source) = change.source() else {
            return Ok(());
        };
        let fail = |errno| fault("write", &*change.path, errno);
        let file = openat(&self.tree, name, OFlag::O_CLOEXEC, Mode::empty()).map_err(fail)?;
        drop_cache(&file).map_err(fail)?;
        let is_same = self.machine.has_content_of(&file, &change.path, &source)?;
        is_same.then_some(()).ok_or_else(|| fail(Errno::EIO))
    }

    /// Moves the staged branches into place, and returns all other branches.
    fn move_all(&mut self, report: &OnChange<'_>) -> Vec<&'a Branch<'a>> {
        let parent = |branch: &Branch<'a>| split(&branch.top.path).0;
        let (mut left, mut numbers) = (Vec::new(), 0_usize..);
        for siblings in self
            .group
            .branches
            .chunk_by(|one, next| parent(one) == parent(next))
        {
            let place = parent(&siblings[0]);
            let (directory, mut unlabelled) = (open_directory(place), Vec::new());
            for (branch, number) in siblings.iter().zip(&mut numbers) {
                let (staged, (_, name)) = (number.to_string(), split(&branch.top.path));
                let is_moved = |to| {
                    if branch.top.found.is_some() {
                        self.add_second_name(to, name, number);
                    }
                    renameat(&self.tree, staged.as_str(), to, name).is_ok()
                };
                if !(branch.creates() && directory.as_ref().is_ok_and(is_moved)) {
                    left.push(branch);
                    continue;
                }
                if self.machine.has_labels() && !replaces_file(branch.top) {
                    unlabelled.push(branch.top.path.clone());
                }
                for change in branch.changes() {
                    self.machine.note_write(&change.path);
                    report(change, None);
                }
            }
            self.machine.label_all(place, &unlabelled);
        }
        left
    }

    /// Links a file that is about to be replaced into the tree, where it serves as a
    /// [`SecondName`](crate::files::temporary::SecondName) does.
    fn add_second_name(&mut self, directory: &OwnedFd, name: &str, number: usize) {
        if order::needs_second_name(directory.as_fd(), name) {
            let second = format!("old-{number}");
            let linked = linkat(directory, name, &self.tree, &*second, AtFlags::empty());
            self.has_second_names |= linked.is_ok();
        }
    }
}

/// Whether one regular file replaces another.
fn replaces_file(change: &PathChange) -> bool {
    matches!(change.operation, Operation::Copy { .. }) && change.found == Some(FileKind::Regular)
}
