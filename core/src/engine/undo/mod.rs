//! Takes a run back, by its journal alone.
//!
//! `record` writes the entries of the journal, and the host adds one for each file that it saves.
//! [`Changes`] reads both kinds. The undo has two passes:
//!
//! 1. Backwards: files, accounts, mounts and `undo` commands. What the run has started is stopped
//!    while its files still exist.
//! 2. Forwards, in the order of the manifest: starts, restarts and refreshes.
//!
//! A step that fails does not stop the others. Every step is safe to take twice, so an undo that
//! was interrupted is repeated from its start.

mod files;
pub(super) mod record;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::wildcard;
use crate::error::{Error, Result};
use crate::host::{Host, Rollback};
use crate::resource::Known;
use crate::resource::service::{self, later};
use crate::resource::undo::{Step, set_module};
use crate::value::{NameMap, Value};

pub use crate::resource::service::Hook;
pub use crate::resource::undo::{Stored, texts};
pub use files::{back_up, difference, size};

/// What a run with a journal does about failures and about changes that cannot be undone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Policy {
    /// The run goes on after a failure, and warns of changes that cannot be undone.
    Record,
    /// The same, but the run ends at the first failure.
    StopAtFailure,
    /// A change that cannot be undone is a failure too.
    Trial,
    /// A trial that only warns of such changes.
    RiskyTrial,
}

/// The change of one resource.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Change {
    /// `type#name`.
    pub resource: String,
    /// Why it cannot be undone.
    pub irreversible: Option<String>,
    /// The paths that it has changed, each with the number of its entry if the host has saved it.
    pub paths: Vec<(String, Option<usize>)>,
    /// Whether it has had no effect, apart from its files.
    pub is_cancelled: bool,
    steps: Vec<Step>,
}

impl Change {
    /// What an undo does besides restoring files, in a few words.
    #[must_use]
    pub fn action(&self) -> Option<&'static str> {
        self.steps.first().map(|step| match step {
            Step::Revert(_) => "run its undo command",
            Step::Refresh(_) => "run it again",
            Step::Service(_) | Step::Mount(_) | Step::Module(..) => "restore its state",
            Step::Accounts(_) => "take back its entries",
        })
    }
}

/// The changes of a run, in their order.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Changes {
    /// One for each resource that was changed.
    pub all: Vec<Change>,
    /// The services that ran before, and subscribe to one of those resources.
    subscribers: Vec<service::Before>,
}

/// Restores the file of an entry, given its number.
pub type Restore<'a> = dyn FnMut(usize) -> Result<()> + 'a;

/// A machine whose files are restored through another handle.
struct Handles<'a, 'b>(&'a mut dyn Host, &'a mut Restore<'b>);

impl Rollback for Handles<'_, '_> {
    fn host(&mut self) -> &mut dyn Host {
        self.0
    }

    fn restore(&mut self, at: usize) -> Result<()> {
        self.1(at)
    }
}

impl Changes {
    /// Reads the entries of a journal.
    #[must_use]
    pub fn read(entries: &[Value]) -> Self {
        let mut changes = Self::default();
        let (mut names, mut subscribers) = (NameMap::default(), Vec::new());
        for (at, entry) in entries.iter().map(Stored::new).enumerate() {
            if entry.text("subscriber").is_some() {
                subscribers.push(entry);
                continue;
            }
            if let Some(resource) = entry.text("resource") {
                changes.all.push(Change {
                    resource: resource.into(),
                    irreversible: entry.text("irreversible").map(String::from),
                    ..Change::default()
                });
                for name in entry.texts("names") {
                    names.insert(name.into(), changes.all.len() - 1);
                }
            }
            if let Some(change) = changes.all.last_mut() {
                change.add(at, entry);
            }
        }
        let has_changed = |pattern: &String| {
            let found = wildcard::matching(&names, pattern);
            let mut found = found.filter_map(|name| changes.all.get(*names.get(name)?));
            found.any(|change| !change.is_cancelled)
        };
        for entry in subscribers {
            if entry.texts("follows").iter().any(has_changed)
                && let Some(Step::Service(before)) = entry.get("step").and_then(read_step)
            {
                changes.subscribers.push(before);
            }
        }
        changes
    }

    /// Restores the files and the links that enable services, and runs no step that needs a
    /// running system. Errors are left to [`Changes::undo`], which must follow.
    pub fn undo_files(&self, restore: &mut Restore<'_>, host: &mut dyn Host) {
        for change in self.all.iter().rev() {
            let _repeated_later = change.restore_accounts(host);
            for step in change.steps.iter().rev() {
                let _repeated_later = match step {
                    Step::Service(before) => before.set_links(false, host),
                    Step::Revert(_)
                    | Step::Refresh(_)
                    | Step::Mount(_)
                    | Step::Module(..)
                    | Step::Accounts(_) => Ok(()),
                };
            }
            change.restore(restore, &mut Vec::new());
        }
        for (_, (before, _)) in self.services().iter() {
            let _repeated_later = before.set_links(true, host);
        }
    }

    /// Takes all steps. Returns those that have failed, and the changes that cannot be undone.
    pub fn undo(&self, restore: &mut Restore<'_>, host: &mut dyn Host) -> Vec<Error> {
        self.undo_on(&mut Handles(host, restore))
    }

    /// As [`Changes::undo`], for a machine that restores its own files.
    pub fn undo_on(&self, machine: &mut dyn Rollback) -> Vec<Error> {
        let mut errors = Vec::new();
        let mut services = Services::default();
        for change in self.all.iter().rev() {
            let host = machine.host();
            let restored = change.restore_accounts(host);
            errors.extend(restored.err().map(|error| change.blame(error)));
            for step in change.steps.iter().rev() {
                let taken = match step {
                    Step::Revert(command) => command.run(host),
                    Step::Service(before) => services.change(before, false, host),
                    Step::Mount(before) => before.restore(host),
                    Step::Module(name, false) => set_module(name, false, host),
                    Step::Refresh(_) | Step::Module(_, true) | Step::Accounts(_) => Ok(()),
                };
                errors.extend(taken.err().map(|error| change.blame(error)));
            }
            change.restore(&mut |at| machine.restore(at), &mut errors);
        }
        let host = machine.host();
        // What was read before the files came back does not hold any more.
        services.known = Known::default();
        let paths = self.all.iter().flat_map(|change| &change.paths);
        let loaded = service::load_units(paths.map(|(path, _)| &**path), &services.known, host);
        errors.extend(loaded.err());
        self.go_forwards(&mut services, &mut errors, host);
        services.finish(&mut errors, host);
        let mut named = NameMap::default();
        for change in &self.all {
            if let Some(reason) = &change.irreversible
                && named.insert(change.resource.as_str().into(), ()).is_none()
            {
                let text = format!("{} stays: {reason}", change.resource);
                errors.push(Error::invalid(text));
            }
        }
        errors
    }

    fn go_forwards(&self, services: &mut Services, errors: &mut Vec<Error>, host: &mut dyn Host) {
        let (old, mut modules) = (self.services(), NameMap::default());
        for (at, change) in self.all.iter().enumerate() {
            for step in &change.steps {
                let taken = match step {
                    Step::Refresh(command) => {
                        later::of(&services.known).note_change("exec", "");
                        command.run(host)
                    }
                    // The first change of a module knows its state before the run.
                    Step::Module(name, was_loaded) => {
                        match modules.insert(name.as_str().into(), ()) {
                            None if *was_loaded => set_module(name, true, host),
                            _ => Ok(()),
                        }
                    }
                    Step::Service(service) => match old.get(&service.name) {
                        Some((before, last)) if *last == Some(at) => {
                            services.change(before, true, host)
                        }
                        _ => Ok(()),
                    },
                    Step::Revert(_) | Step::Mount(_) | Step::Accounts(_) => Ok(()),
                };
                errors.extend(taken.err().map(|error| change.blame(error)));
            }
        }
        for subscriber in &self.subscribers {
            if let Some((before, None)) = old.get(&subscriber.name) {
                let taken = services.change(before, true, host);
                errors.extend(taken.err().map(|error| blame_service(&before.name, error)));
            }
        }
    }

    /// The state of each service before the run, and the number of its last change.
    fn services(&self) -> NameMap<(service::Before, Option<usize>)> {
        let mut services: NameMap<(service::Before, _)> = NameMap::default();
        let mut add = |before: &service::Before, at| match services.get_mut(&before.name) {
            Some((first, last)) => {
                first.complete(before);
                *last = at;
            }
            None => drop(services.insert(before.name.as_str().into(), (before.clone(), at))),
        };
        self.subscribers.iter().for_each(|before| add(before, None));
        for (at, change) in self.all.iter().enumerate() {
            for step in &change.steps {
                if let Step::Service(before) = step {
                    add(before, Some(at));
                }
            }
        }
        services
    }
}

fn read_step(step: &Value) -> Option<Step> {
    Step::read(Stored::new(step))
}

impl Change {
    fn add(&mut self, at: usize, entry: Stored<'_>) {
        match entry.get("step").map(read_step) {
            Some(Some(step)) => {
                if let Step::Accounts(lines) = &step {
                    self.paths.push((lines.path().into(), None));
                }
                self.steps.push(step);
            }
            Some(None) => self.irreversible = Some("a later release of ccm has made it".into()),
            None => {}
        }
        if let Some(path) = entry.text("path") {
            self.paths.push((path.into(), Some(at)));
        }
        if entry.flag("unchanged") == Some(true) {
            self.steps.retain(|step| matches!(step, Step::Accounts(_)));
            (self.irreversible, self.is_cancelled) = (None, true);
        }
    }

    /// The first error stops it, since the account files belong together.
    fn restore_accounts(&self, host: &mut dyn Host) -> Result<()> {
        for step in self.steps.iter().rev() {
            if let Step::Accounts(lines) = step {
                lines.restore(host)?;
            }
        }
        Ok(())
    }

    fn restore(&self, restore: &mut Restore<'_>, errors: &mut Vec<Error>) {
        for at in self.paths.iter().rev().filter_map(|(_, at)| *at) {
            errors.extend(restore(at).err().map(|error| self.blame(error)));
        }
    }

    fn blame(&self, error: Error) -> Error {
        error.doing(format!("undoing {}", self.resource))
    }
}

fn blame_service(name: &str, error: Error) -> Error {
    error.doing(format!("undoing service#{name}"))
}

/// The services of an undo, and what they leave for its end.
#[derive(Default)]
struct Services {
    known: Known,
    follow_ups: Vec<(String, later::FollowUp)>,
}

impl Services {
    fn change(&mut self, before: &service::Before, is_on: bool, host: &mut dyn Host) -> Result<()> {
        let changed = if is_on {
            before.start(&self.known, host)
        } else {
            before.stop(&self.known, host)
        };
        let follow_up = later::of(&self.known).take();
        let follow_up = follow_up.filter(|it| changed.is_ok() || it.ends_run());
        self.follow_ups
            .extend(follow_up.map(|it| (before.name.clone(), it)));
        changed
    }

    /// Checks that the daemons still run. The service that runs ccm comes last.
    fn finish(self, errors: &mut Vec<Error>, host: &mut dyn Host) {
        for is_last in [false, true] {
            for (name, follow_up) in &self.follow_ups {
                if follow_up.ends_run() == is_last {
                    let done = follow_up.carry_out(&later::of(&self.known), host);
                    errors.extend(done.err().map(|error| blame_service(name, error)));
                }
            }
        }
    }
}
