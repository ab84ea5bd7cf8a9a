//! The calls by which the steps of a run report to `retire`. Each does nothing in another run.

use alloc::string::String;
use alloc::vec::Vec;

use super::scope::is_of_module;
use super::survey::{Moment, Seen, Survey};
use super::{Phase, Retiring, tracker, with_state};
use crate::engine::event::Properties;
use crate::engine::{Event, Outcome, Plan, Run, Session, Stage, control};
use crate::host::Host;
use crate::resource::retire::{
    Access, Declaration, Finder, Table, collect, opens_login, recorded_source,
};
use crate::resource::things::Detail;
use crate::resource::{Deltas, Planned, Ready};

/// Prepares for the step of a resource, or for the transaction that it begins.
pub(in crate::engine) fn before_step(resource: &Planned, stage: &mut Stage<'_>) {
    let (kind, interaction) = (resource.kind, &resource.kind.interaction);
    with_state(stage, |state, stage| {
        if kind.name == "apply" {
            state.subscribers.enter_role();
        } else if interaction.is_command || interaction.restarts || kind.installs {
            state.save_early(stage);
            let pending = &mut stage.session.pending;
            if let Some(key) = pending.key(resource) {
                state.subscribers.inherit(&key, Phase::First, pending);
            }
        }
    });
}

/// Notes which paths a copy is about to change.
pub(in crate::engine) fn note_differences(
    resource: &Ready,
    deltas: &Deltas,
    session: &mut Session,
) {
    if let Some(state) = session.retiring.get_mut()
        && recorded_source(resource).is_some()
    {
        state.tracker.expect_copy(deltas);
    }
}

/// Notes what the coming change of any other resource does to its things.
pub(in crate::engine) fn before_change(resource: &Ready, session: &mut Session, host: &dyn Host) {
    let Some(state) = session.retiring.get_mut() else {
        return;
    };
    if Table::named(resource.kind.name).is_observed_first {
        return;
    }
    let finder = Finder::new(&session.cache, host);
    let receive = &mut |thing: Declaration<'_>| {
        state.tracker.expect(thing, resource, &mut state.inventory);
    };
    let access = Access::Origins(&finder);
    collect(resource, Detail::All, access, &session.private, receive);
}

/// Whether a retirement after the last resource may give this one a second turn.
pub(in crate::engine) fn may_refresh_late(resource: &Ready, session: &Session) -> bool {
    let (interaction, state) = (&resource.kind.interaction, session.retiring.get());
    (interaction.restarts || session.pending.is_subscriber(resource))
        && state.is_some_and(|state| state.views.last.is_some())
}

/// Looks for the new services of a role that was unknown before the run.
pub(in crate::engine) fn enter_role(plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
    with_state(stage, |state, stage| {
        if !state.prescan.has_late_roles || !run.mode.changes() {
            return;
        }
        let private = stage.private();
        for resource in &plan.resources {
            let resolve = || control::resolve_if_managed(resource, &plan.env(&*stage.host));
            if Table::named(resource.kind.name).is_observed_first
                && let Some(ready) = plan.world.early.during(resolve)
                && !state.inventory.has_all_of(&ready, Detail::All, &private)
            {
                tracker::observe_first(&ready, &mut state.inventory, stage);
            }
        }
    });
}

/// Ends a role, which has not reached the resources in `rest`.
pub(in crate::engine) fn leave_role(
    rest: &[Planned],
    plan: &Plan,
    run: &Run,
    stage: &mut Stage<'_>,
) {
    with_state(stage, |state, stage| {
        // Nothing is retired after a signal or before a reboot.
        let goes_on =
            || stage.host.stop_requested().is_none() && !stage.session.reboots.has_stopped;
        let rest = Some(rest).filter(|rest| !rest.is_empty() && goes_on());
        for resource in rest.unwrap_or_default() {
            state.add_unevaluated(resource, true, plan, run, stage);
        }
        state.progress.has_role_run = true;
    });
}

/// Adds the things of a resource after its turn.
pub(in crate::engine) fn note(
    resource: &Planned,
    event: &Event,
    plan: &Plan,
    run: &Run,
    stage: &mut Stage<'_>,
) {
    with_state(stage, |state, stage| {
        let has_failed = event.outcome.failed || !event.unmet.is_empty();
        state.progress.has_failure |= has_failed;
        let is_role = resource.kind.name == "apply";
        let mut slots = Vec::new();
        match &event.properties {
            _ if is_role && core::mem::take(&mut state.progress.has_role_run) => {}
            _ if is_role && !event.outcome.skipped => {
                let id = resource.without(&stage.private()).id();
                state.progress.unread_role.get_or_insert(id);
            }
            Some(Properties::Resolved(ready)) => {
                let outcome = run.mode.changes().then_some(event.outcome);
                slots = state.add(ready, Detail::All, outcome, has_failed, stage);
                if let (Some(view), false) = (&mut state.views.last, state.inventory.is_real) {
                    view.gains_login |= event.outcome.changed
                        && !stage.session.is_in_dry_child()
                        && opens_login(ready, &stage.session.cache, &*stage.host);
                }
            }
            Some(Properties::Written(_)) | None => {
                state.add_unevaluated(resource, has_failed, plan, run, stage);
            }
        }
        if !resource.common.is_retirement {
            let record = &state.inventory.record;
            state
                .subscribers
                .note(resource, &slots, record, stage.session);
        } else if !event.outcome.failed && !event.outcome.skipped {
            state.end_retirement(resource, event.outcome, stage.session);
        }
    });
}

impl Retiring {
    /// Notes that a resource names its things, and returns their slots. With the `outcome` of a real
    /// step, also brings their entries up to date.
    fn add(
        &mut self,
        resource: &Ready,
        detail: Detail,
        outcome: Option<Outcome>,
        has_failed: bool,
        stage: &mut Stage<'_>,
    ) -> Vec<usize> {
        let (prescan, inventory) = (&self.prescan, &mut self.inventory);
        let entries = (self.tracker).track(resource, detail, outcome, prescan, inventory, stage);
        if resource.common.is_retirement {
            return Vec::new();
        }
        // The machine's own manifest may have taken blocks from the mesh.
        let leaves_mesh =
            inventory.scope.key.is_none() && outcome.is_some() && !is_of_module(resource);
        for slot in &entries.slots {
            inventory.record.slot(*slot).is_named = true;
            if leaves_mesh && let Some(entry) = inventory.record.entry(*slot) {
                inventory.release(entry);
            }
        }
        if let Some(view) = &mut self.views.last {
            view.add(resource, detail, entries.are_complete, stage);
            if inventory.is_real && outcome.is_none_or(|outcome| outcome.skipped) {
                view.idle.add_marks(resource, detail, &*stage.host);
            }
            if has_failed {
                view.add_failure(resource, inventory, stage);
            }
        }
        entries.slots
    }

    /// Adds a resource that was not evaluated at its turn. The site names its things all the same,
    /// unless `control` rules that out for good.
    fn add_unevaluated(
        &mut self,
        resource: &Planned,
        has_failed: bool,
        plan: &Plan,
        run: &Run,
        stage: &mut Stage<'_>,
    ) {
        if self.views.last.is_none() {
            return;
        }
        let (mut found, mut paths) = (Vec::new(), Vec::<String>::new());
        let receive = &mut |seen: Seen<'_>| match seen {
            Seen::Resource { ready, detail, .. } => found.push((ready.clone(), detail)),
            Seen::Path(path) => paths.push(path.into()),
        };
        let mut survey = Survey::new(Moment::Turn, stage, receive);
        survey.resource(resource, None, plan, run, false);
        // A role that the machine's own manifest skips has no blocks of the mesh.
        let gap = (survey.gap).filter(|_| has_failed || self.inventory.scope.key.is_some());
        self.progress.unread_role = self.progress.unread_role.take().or(gap);
        for (ready, detail) in &found {
            self.add(ready, *detail, None, has_failed, stage);
        }
        if let Some(view) = &mut self.views.last {
            paths.iter().for_each(|path| view.add_unknown(path));
            if has_failed && !paths.is_empty() {
                // An unknown path may be that of a login.
                view.failed_login.get_or_insert_with(|| resource.id());
            }
        }
    }

    /// Ends a retirement that has succeeded.
    fn end_retirement(&mut self, resource: &Planned, outcome: Outcome, session: &mut Session) {
        if let Some((phase, things)) = self.retirements.things_of(resource)
            && outcome.changed
        {
            (self.subscribers).add_retirement(resource, phase, things, &mut session.pending);
        }
        self.retirements.end(resource, &mut self.inventory);
    }
}
