//! Removes what a site has created and no longer names, if its top manifest has `retire`. A mesh does
//! the same for its blocks without that key.
//!
//! ```text
//! begin    reads the record, and finds the entries that no resource declares        prescan
//! first    retires the dropped things, if all resources are known                   phase, judge
//! note     updates the entries of each resource after its turn                      steps, tracker
//! last     retires logins and what had to wait, and warns of what stays             phase, judge
//! end      writes the record, if it has changed                                     save
//! ```
//!
//! A run in which every entry is declared skips both phases. Each member of `Retiring` has its own
//! file. Besides, `survey` evaluates resources outside of their turn, and `needs` keeps what a
//! staying thing needs. What differs between the types is in `resource::retire`.

mod folders;
mod inputs;
mod inventory;
mod judge;
mod keep;
mod mesh;
mod needs;
mod phase;
mod prescan;
mod record;
mod retirements;
mod save;
mod scope;
mod steps;
mod subscribers;
mod survey;
mod tracker;
mod view;

use alloc::boxed::Box;
use alloc::string::String;

use self::inputs::Inputs;
pub use self::inputs::{may_retire, recorded_facts, recorded_variables};
use self::inventory::Inventory;
pub use self::mesh::has_mesh_blocks;
pub(super) use self::phase::{Phase, note_late_failure, require_allowed, retire};
use self::prescan::Prescan;
use self::retirements::Retirements;
pub use self::save::{record_path, undo_record};
pub(super) use self::scope::Scope;
pub(super) use self::steps::{
    before_change, before_step, enter_role, leave_role, may_refresh_late, note, note_differences,
};
use self::subscribers::Subscribers;
use self::tracker::Tracker;
use self::view::Views;
use super::{Note, Plan, Run, Stage};
use crate::error::Result;
use crate::parts;

/// The state of a run that retires.
#[derive(Debug)]
pub(super) struct Retiring {
    inventory: Inventory,
    prescan: Prescan,
    views: Views,
    tracker: Tracker,
    retirements: Retirements,
    subscribers: Subscribers,
    inputs: Inputs,
    progress: Progress,
}

/// How much of the site the run has seen.
#[derive(Debug, Default)]
struct Progress {
    /// Whether `--select` leaves resources out.
    is_partial: bool,
    /// The first role whose resources the run has not learnt.
    unread_role: Option<String>,
    /// Whether a resource has failed, or was skipped for `require`.
    has_failure: bool,
    /// Whether the latest `apply` has begun its manifest.
    has_role_run: bool,
}

/// Reads the record before the first resource of a run, if the run retires anything.
pub(super) fn begin(plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
    if const { !parts::has("retire") } {
        return;
    }
    stage.session.retiring.take();
    let scope = Scope::of(plan, run, stage).filter(|_| !run.mode.health_only);
    let Some(mut inventory) = scope.and_then(|scope| Inventory::load(scope, run, stage)) else {
        return;
    };
    keep::add_real_paths(&mut inventory, &stage.session.cache, &*stage.host);
    let (prescan, new_services) = Prescan::run(&mut inventory, plan, run, stage);
    let progress = Progress {
        is_partial: stage.session.selection.is_partial(),
        ..Progress::default()
    };
    let views = if progress.is_partial {
        Views::default()
    } else {
        Views::begin(&inventory, &prescan, plan, run, stage)
    };
    for service in &new_services {
        tracker::observe_first(service, &mut inventory, stage);
    }
    let state = Retiring {
        subscribers: Subscribers::begin(prescan.subscriptions, &mut inventory, stage),
        inputs: Inputs::begin(&inventory, run, stage.session),
        tracker: Tracker::default(),
        retirements: Retirements::default(),
        inventory,
        prescan,
        views,
        progress,
    };
    stage.session.retiring.set(Box::new(state));
}

/// Saves the record after the last resource. `is_complete` says that the run has reached its end.
pub(super) fn end(is_complete: bool, run: &Run, stage: &mut Stage<'_>) {
    let Some(mut state) = stage.session.retiring.take() else {
        return;
    };
    let has_seen_all =
        is_complete && state.progress.is_unbroken() && stage.host.stop_requested().is_none();
    let (inventory, prescan) = (&mut state.inventory, &state.prescan);
    let pending = &mut stage.session.pending;
    (state.subscribers).end(has_seen_all, &prescan.orphans, inventory, pending);
    state.inputs.record_missing_variables(inventory);
    if has_seen_all {
        state.inputs.forget_unread_facts(run, inventory);
        mesh::report_others(&prescan.foreign, inventory, stage);
    }
    if let Err(error) = state.save(stage) {
        let text = match state.inventory.scope.key {
            Some(_) => "the record for `retire` is not saved",
            None if state.tracker.has_changed_block => {
                "the blocks of the mesh are not recorded, so they may stay when it drops them"
            }
            // Without the key, a machine may never have had a writable state directory.
            None => return,
        };
        stage.observer.note(&Note::Fault(&error.doing(text)));
    }
}

/// Lends out the state, if the run has one.
fn with_state<T>(
    stage: &mut Stage<'_>,
    work: impl FnOnce(&mut Retiring, &mut Stage<'_>) -> T,
) -> Option<T> {
    let mut state = stage.session.retiring.take()?;
    let result = work(&mut state, stage);
    stage.session.retiring.set(state);
    Some(result)
}

impl Retiring {
    /// Saves the record if that is due before a step that may take long, or end the run.
    fn save_early(&mut self, stage: &mut Stage<'_>) {
        if self.inventory.is_save_due(stage.session) {
            // An error is reported at the end, if the record cannot be saved then either.
            let _ = self.save(stage);
        }
    }

    fn save(&mut self, stage: &mut Stage<'_>) -> Result<()> {
        if !self.inventory.is_real {
            return Ok(());
        }
        self.inputs.record(&mut self.inventory, stage.session);
        self.inventory.save(stage)
    }
}

impl Progress {
    /// Whether each resource so far was selected and known, and has succeeded.
    fn is_unbroken(&self) -> bool {
        !self.is_partial && !self.has_failure && self.unread_role.is_none()
    }
}
