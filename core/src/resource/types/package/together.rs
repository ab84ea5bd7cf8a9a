//! Changes the packages of consecutive resources in as few transactions as their order allows.
//!
//! Each run of a package manager reads its database, resolves and runs triggers, which takes longer
//! than the installation of a small package. Each resource still runs, finds its package and
//! reports the change. If a transaction fails, the rest is changed one by one, so that the error
//! belongs to the right resource.

use alloc::vec::Vec;

use super::answers::Found;
use super::cache::Scope;
use super::change::Change;
use super::manager::MANAGERS;
use super::{Package, State, transaction};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::{Common, Ready, Resource, RunCache, Undo};
use crate::value::NameMap;

/// The changes for the next transaction.
struct Batch<'a> {
    scope: Scope<'a>,
    before: &'a mut dyn FnMut(&Common, &mut dyn Host),
    resources: Vec<&'a Common>,
    changes: Vec<Change>,
    /// Whether there was a transaction before this batch.
    has_begun: bool,
    /// Whether a resource is known to fail. Later removals are then not batched, since
    /// `fail_on_error` may stop the run before them.
    has_failed: bool,
}

impl Undo {
    /// The undo plan for a change made by [`Interaction::run_transaction`]: such a change is
    /// irreversible.
    pub(crate) fn of_batch() -> Self {
        super::irreversible()
    }
}

/// Applies the changes of these resources in shared transactions, if more than one needs a change.
pub(super) fn change(
    all: &[Ready],
    cache: &RunCache,
    before: &mut dyn FnMut(&Common, &mut dyn Host),
    host: &mut dyn Host,
) {
    let manager = |it: &Ready| {
        cache
            .choice
            .of(MANAGERS, it.common.provider.as_deref(), Package::NAME, host)
            .ok()
    };
    let Some(first) = all.first().and_then(manager) else {
        return;
    };
    let scope = Scope {
        manager: first,
        cache: &cache.packages,
    };
    if !scope.database(host).is_cheap() {
        return;
    }
    let same = all
        .iter()
        .take_while(|it| manager(it) == Some(first))
        .count();
    let mut batch = Batch {
        scope,
        before,
        resources: Vec::new(),
        changes: Vec::new(),
        has_begun: false,
        has_failed: false,
    };
    let mut states = NameMap::default();
    for resource in all.iter().take(same) {
        let Common { name, ensure, .. } = &*resource.common;
        match (
            states.insert(name.clone(), ensure),
            resource.own::<Package>(),
        ) {
            (None, Some(wanted)) => {
                batch.has_failed |= batch.add(wanted, &resource.common, host).is_err()
            }
            // Stop here, so that the earlier resource of this name still sees the state that it
            // wants.
            (Some(earlier), _) if earlier != ensure => break,
            _ => {}
        }
    }
    if batch.has_begun || batch.changes.len() > 1 {
        batch.run(host);
    }
}

impl<'a> Batch<'a> {
    /// Adds the change that `wanted` needs. If that change requires a different command, the
    /// current batch is run first.
    fn add(&mut self, wanted: &Package, common: &'a Common, host: &mut dyn Host) -> Result<()> {
        let seen = State::read_afresh(wanted, &common.name, self.scope, host)?;
        let Some(change) = Change::of(wanted, &common.name, &seen)? else {
            return Ok(());
        };
        if self
            .changes
            .first()
            .is_some_and(|first| !first.fits(&change))
        {
            self.run(host);
            return self.add(wanted, common, host);
        }
        if change.verb.installs() || !self.has_failed {
            self.changes.push(change);
            self.resources.push(common);
        }
        Ok(())
    }

    fn run(&mut self, host: &mut dyn Host) {
        self.has_begun = true;
        for (common, change) in self.resources.drain(..).zip(&self.changes) {
            (self.before)(common, host);
            self.scope.cache.set_early(&change.name, change.verb);
        }
        if let Err(error) = transaction::run(&self.changes, self.scope, host) {
            self.has_failed = true;
            self.keep_failure(&error, host);
        }
        self.changes.clear();
    }

    /// Saves the error for resources that would not reproduce it when they run individually.
    fn keep_failure(&self, error: &Error, host: &dyn Host) {
        let Scope { manager, cache } = self.scope;
        let mut is_work_left = false;
        for Change { name, wanted, .. } in &self.changes {
            let Ok(seen) = State::read(wanted, name, self.scope, host) else {
                return;
            };
            is_work_left |= !matches!(Change::of(wanted, name, &seen), Ok(None));
            // A retry would use `apk fix`, which runs different scripts and could hide this error.
            if manager.repair.is_some() && seen.found.as_ref().is_some_and(Found::is_partial) {
                cache.set_failure(name, error);
            }
        }
        if !is_work_left && let Some(first) = self.changes.first() {
            cache.set_failure(&first.name, error);
        }
    }
}
