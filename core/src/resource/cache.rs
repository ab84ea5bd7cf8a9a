//! Caches machine state that is read once for all resources of a type.
//!
//! Running `dpkg-query` for each of fifty packages takes longer than everything else in a run
//! without changes. So the types read the state of all packages or services in one go. It is read
//! again only after a command that may have changed it.
//!
//! The engine reports when a manifest begins, and when a resource and the run end. This module
//! passes that on to the types that need it.

use alloc::collections::BTreeSet;
use alloc::rc::Rc;
use alloc::vec::Vec;
use core::any::Any;
use core::cell::{Cell, OnceCell, RefCell};
use core::fmt::Debug;

use super::conflicts::RunConflicts;
use super::interaction::Resolve;
use super::review::Review;
use super::system::accounts::Orphans;
use super::system::backup::Backups;
use super::system::boot::Boot;
use super::system::document::Document;
use super::system::drafts::Drafts;
use super::system::layout::Layout;
use super::system::managed::Managed;
use super::system::manifests::Manifests;
use super::system::optional::cached;
use super::system::owner::EarlyHomes;
use super::system::parsed::{ParsedFiles, Read};
use super::system::privacy::NewFiles;
use super::system::text_file;
use super::types::service::later;
use super::types::{cron, file, hostname, package, service, uci};
use super::{Deltas, Planned, Ready};
use crate::error::Result;
use crate::host::Host;
use crate::value::{NameMap, Text};

pub(crate) use later::FollowUp;

/// The run state, and the cache of what was read for many resources at once. All runs of a session
/// share it.
#[derive(Debug, Default)]
pub struct RunCache {
    /// The names of the resources of each type in the manifests that have been read.
    names: RefCell<NameMap<BTreeSet<Text>>>,
    /// Maps each cron job name to whether more than one resource uses that name.
    jobs: RefCell<NameMap<bool>>,
    /// The files in which an earlier `line` resource set an OpenSSH `Match` line.
    pub(super) with_match: RefCell<BTreeSet<Text>>,
    /// The state that lasts for one run of the session.
    pub(crate) run: RunState,
    /// The provider of the latest resource.
    pub(super) choice: super::provider::Choice,
    /// The installed packages.
    pub(super) packages: package::PackageCache,
    /// The state of the services.
    pub(super) services: service::ServiceCache,
    /// The cache of parsed files in which many resources manage entries.
    pub(super) files: ParsedFiles,
    /// Edits to the parsed files that have not been written to disk yet.
    pub(crate) drafts: Drafts,
    /// The progress of the system's boot.
    pub(super) boot: Boot,
    layout: OnceCell<&'static Layout>,
}

/// State shared between the resources of one run. It is reset for each run.
#[derive(Debug, Default)]
pub(crate) struct RunState {
    pub(crate) manifests: RefCell<Manifests>,
    /// The paths of all resources.
    pub(crate) managed: Managed,
    pub(super) backups: Backups,
    pub(super) early_homes: EarlyHomes,
    pub(super) new_files: NewFiles,
    pub(crate) copied: file::CopiedFiles,
    pub(super) rename: hostname::Rename,
    pub(super) orphans: Orphans,
    pub(super) units: service::WrittenUnits,
    /// Whether systemd has refreshed sshd.
    pub(super) has_refreshed_ssh: Cell<bool>,
    /// The OpenWrt UCI sections that any resource declares.
    pub(super) sections: uci::Declared,
    /// The users of the cron jobs.
    pub(super) job_users: cron::Users,
    pub(super) system_jobs: cron::SystemJobs,
    pub(super) beside_jobs: cron::Others,
    /// The desired state of the resources so far, for conflict detection.
    pub(crate) conflicts: RefCell<RunConflicts>,
    pub(crate) review: Review,
}

/// A snapshot of the state that depends on which resources have run.
pub(crate) struct Checkpoint {
    with_match: BTreeSet<Text>,
    sections: uci::Progress,
}

impl RunCache {
    /// Adds the resources of a manifest that is about to run.
    pub(crate) fn begin_manifest(&self, resources: &[Planned], resolve: &Resolve<'_>) {
        for resource in resources.iter().rev() {
            let interaction = &resource.kind.interaction;
            (interaction.on_name)(&resource.common.name, self);
            (interaction.on_begin)(resource, resolve, self);
        }
    }

    /// Records whether the run is a trial, and whether it refuses changes that cannot be undone.
    pub(crate) fn set_trial(&self, is_trial: bool, is_reversible_only: bool) {
        self.packages.is_trial.set(is_trial);
        self.packages.is_reversible_only.set(is_reversible_only);
    }

    /// Notes that a resource has run or was skipped.
    pub(crate) fn end_resource(&self, resource: &Planned, is_skipped: bool) {
        (resource.kind.interaction.on_end)(resource, is_skipped, self);
    }

    pub(crate) fn checkpoint(&self) -> Checkpoint {
        Checkpoint {
            with_match: self.with_match.borrow().clone(),
            sections: self.run.sections.progress(),
        }
    }

    /// Restores a checkpoint, so that the steps since then can be repeated.
    pub(crate) fn return_to(&self, checkpoint: Checkpoint) {
        self.with_match.replace(checkpoint.with_match);
        self.run.sections.return_to(checkpoint.sections);
    }

    /// Notes that a resource may have changed the machine. Returns the action that it defers to the
    /// end of the run.
    pub(crate) fn end_change(
        &self,
        resource: &Ready,
        deltas: &Deltas,
        host: &dyn Host,
    ) -> Option<FollowUp> {
        let mut later = later::of(self);
        match resource.kind.name {
            "service" => {}
            "exec" | "package" => later.note_command(),
            _ => {
                let writes = resource.writes(self, host);
                later.note_files(service::has_units(&writes, host));
                self.run.units.note(&writes, deltas);
            }
        }
        later.take()
    }

    /// The facts `hostname` and `fqdn` as they are now, if this run has renamed the machine.
    pub(crate) fn new_names(&self, host: &dyn Host) -> Option<[Text; 2]> {
        self.run.rename.names(host)
    }

    /// Notes that a dry run has left out a change. `resource` is `None` if it cannot be evaluated
    /// yet.
    pub(crate) fn skip_change(&self, resource: Option<&Ready>, deltas: &Deltas, host: &dyn Host) {
        self.services.may_be_outdated.set(true);
        if let Some(resource) = resource.filter(|resource| resource.kind.name != "service") {
            self.run.units.predict(&resource.writes(self, host), deltas);
        }
    }

    /// Whether the current resource has deferred its change to the end of the run.
    pub(crate) fn owes_command(&self) -> bool {
        later::of(self).owes_command()
    }

    /// Returns and clears the flag that the latest resource is a service which the boot process
    /// will start later.
    pub(crate) fn take_left_to_boot(&self) -> bool {
        self.services.is_ahead.take()
    }

    /// Makes systemd load the unit files that have changed.
    pub(crate) fn load_new_units(&self, host: &mut dyn Host) -> Result<()> {
        later::of(self).load_new_units(host)
    }

    /// Makes the init system load new units, notes the processes of daemons, and cleans apt's
    /// cache. Called after the last resource and before any [`FollowUp`].
    pub(crate) fn end_run(&self, host: &mut dyn Host) -> Result<()> {
        self.packages.end_run(host);
        later::of(self).record_daemons(host);
        self.load_new_units(host)
    }

    /// Registers a resource name, for types that query the state of all their resources at once.
    pub(super) fn add_name(&self, kind: &str, name: &Text) {
        self.names
            .borrow_mut()
            .or_default(kind)
            .insert(name.clone());
    }

    pub(super) fn add_job(&self, name: &Text) {
        let mut jobs = self.jobs.borrow_mut();
        let is_repeated = jobs.get(name).is_some();
        jobs.insert(name.clone(), is_repeated);
    }

    /// Whether a resource manages a cron job of this name.
    pub(super) fn has_job(&self, name: &str) -> bool {
        self.jobs.borrow().get(name).is_some()
    }

    /// Whether several resources manage a cron job of this name.
    pub(super) fn is_repeated_job(&self, name: &str) -> bool {
        self.jobs.borrow().get(name) == Some(&true)
    }

    /// The locations of the configuration files on this kind of system.
    pub(super) fn layout(&self, host: &dyn Host) -> Result<&'static Layout> {
        cached(&self.layout, || Layout::of(host)).copied()
    }

    /// Returns the file at `path` parsed with `parse`, from the cache if possible. The result is
    /// read-only. A missing file is parsed as empty.
    pub(super) fn parsed<T: Any>(
        &self,
        path: &str,
        host: &dyn Host,
        parse: &dyn Fn(&[u8]) -> Result<T>,
    ) -> Result<Rc<T>> {
        let read = || text_file::read(path, host);
        self.files.get(path, host, &read, &|it| parse(it))
    }

    /// Like [`RunCache::parsed`], but for an editable format. The result includes edits that have
    /// not been written yet.
    pub(super) fn document<T: Document>(&self, path: &str, host: &dyn Host) -> Result<Rc<T>> {
        self.document_from(path, &|| text_file::read(path, host), host)
    }

    /// Returns the file's unwritten draft if there is one, and otherwise parses the content that
    /// `read` returns.
    pub(super) fn document_from<T: Document>(
        &self,
        path: &str,
        read: Read<'_>,
        host: &dyn Host,
    ) -> Result<Rc<T>> {
        let draft = self.drafts.document(path, host);
        match draft.and_then(|it| (it as Rc<dyn Any>).downcast().ok()) {
            Some(document) => Ok(document),
            None => self.files.get(path, host, read, &T::parse),
        }
    }

    /// Whether [`RunCache::add_name`] was called for the resource type `kind`.
    pub(super) fn has_resources(&self, kind: &str) -> bool {
        self.names.borrow().get(kind).is_some()
    }

    /// The sorted resource names that were registered for the type `kind`.
    pub(super) fn names(&self, kind: &str) -> Vec<Text> {
        let names = self.names.borrow();
        names.get(kind).into_iter().flatten().cloned().collect()
    }
}

/// A value that is read once, and again after a command that may have changed it.
#[derive(Debug)]
pub(super) struct Memo<T>(RefCell<Option<Reading<T>>>);

#[derive(Debug)]
struct Reading<T> {
    /// The provider that was asked, since two providers have different answers.
    of: &'static str,
    /// [`crate::host::Processes::runs`] when the value was read.
    runs: u64,
    value: Rc<T>,
}

impl<T> Default for Memo<T> {
    fn default() -> Self {
        Self(RefCell::new(None))
    }
}

impl<T> Memo<T> {
    pub(super) fn get(&self, of: &'static str, host: &dyn Host, read: impl FnOnce() -> T) -> Rc<T> {
        let runs = host.runs();
        let mut kept = self.0.borrow_mut();
        match &*kept {
            Some(reading) if reading.of == of && reading.runs == runs => reading.value.clone(),
            _ => {
                let value = Rc::new(read());
                let reading = Reading {
                    of,
                    runs,
                    value: value.clone(),
                };
                *kept = Some(reading);
                value
            }
        }
    }
}
