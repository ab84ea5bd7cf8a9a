//! Temporarily remounts read-only file systems as writable, for an undo or a confirmation.

use ccm_core::engine::undo::Change;
use ccm_platform::journal::Run;
use ccm_platform::writable::Writable;
use ccm_platform::{Linux, root, trusted};

use super::record::Record;
use crate::console::logger::Console;
use crate::console::problem;

/// File systems that are writable until this value is dropped.
pub(crate) struct Disks<'a> {
    writable: Writable,
    /// One handle for all paths, since each new one reads the table of mounts.
    host: Linux,
    console: &'a Console,
}

/// Makes the journals writable. A failure is only reported when a journal is written.
pub(crate) fn for_journals() -> Writable {
    let mut writable = Writable::begin();
    if let Some(state) = trusted::state() {
        let _ = writable.add(&(state + "/journal"), &|| true, &Linux::new());
    }
    // With `--root`, remount only the file systems that the last run has named with `--remount`.
    let last = root::is_entered().then(|| Record::read(Run::all().ok()?.pop()?).ok());
    for path in last.flatten().iter().flat_map(Record::remounted) {
        let _ = writable.add_allowed(&path);
    }
    writable
}

impl<'a> Disks<'a> {
    /// Like [`for_journals`], but warns on drop if the file system cannot be remounted read-only.
    pub(super) fn for_state(console: &'a Console) -> Self {
        let writable = for_journals();
        Self {
            writable,
            host: Linux::new(),
            console,
        }
    }

    /// Makes the journals and the hook of a trial writable.
    pub(super) fn for_hook(console: &'a Console) -> Self {
        let mut disks = Self::for_state(console);
        disks.add([(ETC, None)].into_iter(), None);
        disks
    }

    /// Makes every file system writable that the undo will change. If `skips_mounts` is set, skips
    /// those that the run changed with `mount`, whose own undo step remounts them. In that mode,
    /// files restored after a command's `undo` are handled later by [`Disks::before_restore`].
    pub(super) fn for_undo(record: &Record, skips_mounts: bool, console: &'a Console) -> Self {
        let mut disks = Self::for_state(console);
        disks.add_remounted(record);
        let changes = &record.changes.all;
        for change in changes.iter().filter(|_| skips_mounts) {
            if let (Some(point), Some(_)) =
                (change.resource.strip_prefix("mount#"), change.action())
            {
                disks.writable.leave(point);
            }
        }
        let is_service = |change: &Change| change.resource.starts_with("service#");
        let has_links = record.trial().is_some() || changes.iter().any(is_service);
        let is_command = |it: &Change| it.resource.starts_with("exec#") && it.action().is_some();
        let first = changes.iter().rposition(is_command);
        let first = first.filter(|_| skips_mounts).unwrap_or(0);
        let paths = changes.iter().enumerate().flat_map(|(number, change)| {
            let is_due = move |(_, at): &&(_, Option<_>)| number >= first || at.is_none();
            change.paths.iter().filter(is_due)
        });
        let paths = paths.map(|(path, at)| (&**path, *at));
        disks.add(paths.chain(has_links.then_some((ETC, None))), Some(record));
        disks
    }

    /// Makes the file system for journal entry `at` writable, unless an undo step already did.
    pub(super) fn before_restore(&mut self, at: usize, record: &Record) {
        self.add_remounted(record);
        let path = record.contents.path(at);
        self.add(path.map(|path| (path, Some(at))).into_iter(), Some(record));
    }

    /// Adds the paths of `--remount`, which were writable for every step of the run.
    fn add_remounted(&mut self, record: &Record) {
        for path in record.remounted() {
            if let Err(error) = self.writable.add_allowed(&path) {
                problem::warn(self.console, &error.doing(MAKING_WRITABLE));
            }
        }
    }

    /// Makes the file systems of `paths` writable. A path is skipped if its journal entry shows
    /// that it needs no restoring.
    fn add<'p>(
        &mut self,
        paths: impl Iterator<Item = (&'p str, Option<usize>)>,
        record: Option<&Record>,
    ) {
        for (path, at) in paths {
            let is_needed = || {
                !at.zip(record)
                    .is_some_and(|(at, it)| it.contents.is_as_before(at))
            };
            if let Err(error) = self.writable.add(path, &is_needed, &self.host) {
                problem::warn(self.console, &error.doing(MAKING_WRITABLE));
            }
        }
    }
}

impl Drop for Disks<'_> {
    fn drop(&mut self) {
        if let Err(error) = self.writable.end() {
            problem::warn(
                self.console,
                &error.doing("remounting read-only failed, so a file system stays writable"),
            );
        }
    }
}

const MAKING_WRITABLE: &str = "making a file system writable";
/// A path on the file system that holds the boot hook and the links of services.
const ETC: &str = "/etc/init.d";
