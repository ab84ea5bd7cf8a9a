//! The calls by which the steps of a run report to `retire`. Each does nothing in another run.

use alloc::string::String;
use alloc::vec::Vec;

use super::survey::{Moment, Seen, Survey};
use super::{Retiring, with_state};
use crate::engine::event::Properties;
use crate::engine::{Event, Plan, Run, Session, Stage, control};
use crate::host::Host;
use crate::resource::retire::{Finder, Listed, Lister, Table, opens_login};
use crate::resource::things::Detail;
use crate::resource::{Planned, Ready};

/// Prepares for the step of a resource, or for the transaction that it begins.
pub(in crate::engine) fn before_step(resource: &Planned, stage: &mut Stage<'_>) {
    let (kind, interaction) = (resource.kind, &resource.kind.interaction);
    with_state(stage, |state, stage| {
        if kind.name == "apply" {
            state.refreshes.enter_role();
        } else if interaction.is_command || interaction.restarts || kind.installs {
            state.save_early(stage);
        }
    });
}

/// Notes what the coming change of a resource does to its things.
pub(in crate::engine) fn before_change(resource: &Ready, session: &mut Session, host: &dyn Host) {
    let Some(state) = session.retiring.get_mut() else {
        return;
    };
    if Table::named(resource.kind.name).is_observed_first {
        return;
    }
    let finder = Finder::new(&session.cache, host);
    let receive = &mut |thing: Listed<'_>| state.expect(thing, resource);
    Lister::list(
        resource,
        Detail::All,
        Some(&finder),
        &session.private,
        receive,
    );
}

/// Looks for the new services of a role that was unknown before the run.
pub(in crate::engine) fn enter_role(plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
    with_state(stage, |state, stage| {
        if !state.ahead.has_late_roles || !run.mode.changes() {
            return;
        }
        let private = stage.private();
        for resource in &plan.resources {
            let resolve = || control::resolve_if_managed(resource, &plan.env(&*stage.host));
            if Table::named(resource.kind.name).is_observed_first
                && let Some(ready) = plan.world.early.during(resolve)
                && !state.is_recorded(&ready, Detail::All, &private)
            {
                state.observe_first(&ready, stage);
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
        state.has_role_run = true;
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
        state.has_failure |= has_failed;
        let is_role = resource.kind.name == "apply";
        let mut slots = Vec::new();
        match &event.properties {
            _ if is_role && core::mem::take(&mut state.has_role_run) => {}
            _ if is_role && !event.outcome.skipped => {
                let id = resource.without(&stage.private()).id();
                state.gap.get_or_insert(id);
            }
            Some(Properties::Resolved(ready)) => {
                let outcome = run.mode.changes().then_some(event.outcome);
                slots = state.add(ready, Detail::All, outcome, has_failed, stage);
                if let Some(view) = state.view.as_mut().filter(|_| !state.is_real) {
                    view.gains_login |= event.outcome.changed
                        && !stage.session.is_in_dry_child()
                        && opens_login(ready, &stage.session.cache, &*stage.host);
                }
            }
            Some(Properties::Written(_)) | None => {
                state.add_unevaluated(resource, has_failed, plan, run, stage);
            }
        }
        if resource.common.is_retirement {
            state.end_retirement(resource, event);
        } else {
            state.note_subscriptions(resource, &slots, stage.session);
        }
    });
}

impl Retiring {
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
        if self.view.is_none() {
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
        let gap = (survey.gap).filter(|_| has_failed || self.reach.key.is_some());
        self.gap = self.gap.take().or(gap);
        for (ready, detail) in &found {
            self.add(ready, *detail, None, has_failed, stage);
        }
        if let Some(view) = &mut self.view {
            paths.iter().for_each(|path| view.add_unknown(path));
            if has_failed && !paths.is_empty() {
                // An unknown path may be that of a login.
                view.failed_login.get_or_insert_with(|| resource.id());
            }
        }
    }
}
