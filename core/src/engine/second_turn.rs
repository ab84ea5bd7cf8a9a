//! Refreshes the subscribers that have run before a change which they follow.
//!
//! Many machines get only one run, so such a refresh cannot wait for the next. After the last
//! resource, each of these subscribers gets a second turn, in the order written and in the scope of
//! its role. So does a subscriber further down that follows a second turn. One further up waits for
//! the next run, so that no resource gets a third turn.
//!
//! A refresh may stop or start a service, or overwrite a file, that a later resource has settled. If
//! it does, that resource runs again too, as it was evaluated in its first turn. After a subscriber
//! that has only followed a second turn, so does each later command whose guard the second
//! turns have opened.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::ControlFlow;

use super::event::Properties;
use super::session::{Closed, Refresh};
use super::{Event, Plan, Run, Stage, Tally, apply, commands, retire, step};
use crate::resource::system::manifests::address;
use crate::resource::{Planned, Ready, RunCache, unwritten};
use crate::value::NameMap;

/// A resource that may need a second turn.
#[derive(Debug)]
pub(super) enum Turn {
    /// A subscriber as it has run, with its index in the manifest.
    Subscriber(usize, Ready),
    /// A service that has reached its state, with its index in the manifest.
    Service(usize, Ready),
    /// A resource that has settled its files after a subscriber, with its index in the manifest.
    Files(usize, Ready),
    /// A command with a guard after a subscriber, with its index in the manifest.
    Command(usize, Ready),
    Role(Box<Role>),
}

/// A child manifest with such resources, after it has ended.
#[derive(Debug)]
pub(super) struct Role {
    pub(super) plan: Plan,
    pub(super) run: Run,
    pub(super) scope: Closed,
    /// The names of its `apply` in the journal.
    pub(super) names: Vec<String>,
    pub(super) turns: Vec<Turn>,
}

/// Remembers the resource at `index` after its first turn, if it may need a second.
pub(super) fn note(index: usize, event: &Event, stage: &mut Stage<'_>) {
    let Some(Properties::Resolved(resource)) = &event.properties else {
        return;
    };
    let follows =
        !resource.common.subscribe.is_empty() || retire::may_refresh_late(resource, stage.session);
    let (turns, outcome) = (&mut stage.session.turns, event.outcome);
    if follows {
        turns.push(Turn::Subscriber(index, resource.clone()));
        stage.session.has_subscriber = true;
    }
    if event.noop || outcome.failed || outcome.skipped {
        return;
    }
    if resource.kind.interaction.restarts {
        turns.push(Turn::Service(index, resource.clone()));
    } else if stage.session.has_subscriber
        && unwritten::concerns(resource.kind)
        // Such a file may be meant for this moment only, as a placeholder is.
        && !event.may_run_once
    {
        turns.push(Turn::Files(index, resource.clone()));
    } else if stage.session.has_subscriber && !follows && is_guarded(resource) {
        turns.push(Turn::Command(index, resource.clone()));
    }
}

fn is_guarded(resource: &Ready) -> bool {
    let mut guards = ["unless", "onlyif", "creates"].into_iter();
    resource.kind.interaction.is_command
        && !resource.reboots()
        && guards.any(|name| resource.common.gives(name))
}

/// Keeps only the commands whose guards are closed before the second turns, and that come after a
/// subscriber which `may_chain`: one that is not `due`, and follows something other than a path.
fn keep_idle_commands(
    turns: &mut Vec<Turn>,
    (due, plan): (&BTreeSet<usize>, &Plan),
    may_chain: &mut bool,
    stage: &mut Stage<'_>,
) {
    turns.retain_mut(|turn| {
        match turn {
            Turn::Subscriber(index, first) => {
                let is_due = |own: &Planned| due.contains(&address(own));
                let mut followed = first.common.subscribe.iter();
                *may_chain |= !plan.resources.get(*index).is_some_and(is_due)
                    && followed.any(|to| !to.name().starts_with('/'));
            }
            Turn::Command(_, command) => {
                return *may_chain
                    && unwritten::is_in_place(command, &RunCache::default(), stage.host);
            }
            Turn::Role(role) => {
                let Role { turns, plan, .. } = &mut **role;
                keep_idle_commands(turns, (due, plan), may_chain, stage);
            }
            Turn::Service(..) | Turn::Files(..) => {}
        }
        true
    });
}

/// Notes for each service whether it runs. Drops the resources whose files have changed already,
/// since a later resource has the last word, and those that would ask a server.
fn observe(
    turns: &mut Vec<Turn>,
    running: &mut NameMap<bool>,
    cache: &RunCache,
    stage: &mut Stage<'_>,
) {
    turns.retain_mut(|turn| {
        match turn {
            Turn::Service(_, service) => {
                running.insert(service.common.name.clone(), is_running(service, stage));
            }
            Turn::Files(_, resource) => {
                return !unwritten::is_excused(resource, &*stage.host)
                    && unwritten::is_in_place(resource, cache, stage.host);
            }
            Turn::Role(role) => observe(&mut role.turns, running, cache, stage),
            Turn::Subscriber(..) | Turn::Command(..) => {}
        }
        true
    });
}

fn is_running(service: &Ready, stage: &Stage<'_>) -> bool {
    (service.kind.interaction.is_running)(service, &stage.session.cache, &*stage.host)
}

/// Gives the second turns, at the end of the outermost manifest.
pub(super) fn give(plan: &Plan, run: &Run, tally: &mut Tally, stage: &mut Stage<'_>) {
    let (mut turns, due) = (
        core::mem::take(&mut stage.session.turns),
        stage.session.begin_second_turns(),
    );
    if !due.is_empty() || stage.session.pending.has_late_retirement() {
        let mut were_running = NameMap::default();
        observe(&mut turns, &mut were_running, &RunCache::default(), stage);
        keep_idle_commands(&mut turns, (&due, plan), &mut false, stage);
        stage.session.recorder.is_second_turn = true;
        let mut pass = Pass {
            due,
            were_running,
            has_refreshed: false,
            has_chained: false,
            files: RunCache::default(),
            tally,
            stage,
        };
        // The refreshes that a signal or a failure leaves out stay pending.
        let _ = pass.manifest(turns, plan, run);
        stage.session.recorder.is_second_turn = false;
    }
}

struct Pass<'a, 's> {
    /// The [`address`] of each subscriber that has missed a change.
    due: BTreeSet<usize>,
    /// Whether each service was running before the second turns.
    were_running: NameMap<bool>,
    /// Whether a subscriber has had its second turn.
    has_refreshed: bool,
    /// Whether one has had it only for the second turn of another.
    has_chained: bool,
    /// The files that were read since the latest turn, so that many edits of one file read it once.
    files: RunCache,
    tally: &'a mut Tally,
    stage: &'a mut Stage<'s>,
}

impl Pass<'_, '_> {
    fn manifest(&mut self, turns: Vec<Turn>, plan: &Plan, run: &Run) -> ControlFlow<()> {
        let _permit = commands::grant(&plan.world);
        plan.world.commands.forget();
        turns.into_iter().try_for_each(|turn| match turn {
            Turn::Role(role) => self.role(*role),
            Turn::Subscriber(index, first) => match plan.resources.get(index) {
                Some(resource) if self.has_missed_a_change(resource, &first) => {
                    self.subscriber(index, resource, &first, plan, run)
                }
                Some(resource)
                    if self.has_refreshed
                        && self.stage.session.has_missed_second_turn(resource) =>
                {
                    self.has_chained = true;
                    self.subscriber(index, resource, &first, plan, run)
                }
                _ => ControlFlow::Continue(()),
            },
            Turn::Service(index, first) if self.has_lost_its_state(&first) => {
                self.repeat(index, &first, plan, run)
            }
            Turn::Files(index, first)
                if self.may_repeat()
                    && !unwritten::is_in_place(&first, &self.files, self.stage.host) =>
            {
                self.repeat(index, &first, plan, run)
            }
            Turn::Command(index, first)
                if self.has_chained
                    && self.may_repeat()
                    && !unwritten::is_in_place(&first, &self.files, self.stage.host) =>
            {
                self.repeat(index, &first, plan, run)
            }
            Turn::Service(..) | Turn::Files(..) | Turn::Command(..) => ControlFlow::Continue(()),
        })
    }

    fn has_missed_a_change(&self, subscriber: &Planned, first: &Ready) -> bool {
        let retired = self.stage.session.pending.owed_to(first);
        self.due.contains(&address(subscriber)) || retired.is_some_and(|owed| owed.is_late)
    }

    fn may_repeat(&self) -> bool {
        self.has_refreshed && self.stage.host.stop_requested().is_none()
    }

    /// Runs the resource at `index` again, as it was evaluated in its `first` turn.
    fn repeat(&mut self, index: usize, first: &Ready, plan: &Plan, run: &Run) -> ControlFlow<()> {
        let Some(resource) = plan.resources.get(index) else {
            return ControlFlow::Continue(());
        };
        self.stage.session.follow_subscriptions(resource, index);
        // `control` is not asked again: the first turn may have made it false.
        let begun = step::begin(resource, Some(first), plan, run, self.stage);
        let event = step::finish(begun, resource, plan, run, self.stage);
        self.report(resource, index, &event, plan, run)
    }

    fn role(&mut self, role: Role) -> ControlFlow<()> {
        let session = &mut *self.stage.session;
        let around = session.recorder.within.len();
        session.recorder.within.extend(role.names);
        session.reopen(role.scope);
        let flow = self.manifest(role.turns, &role.plan, &role.run);
        self.stage.session.close();
        self.stage.session.recorder.within.truncate(around);
        flow
    }

    fn subscriber(
        &mut self,
        index: usize,
        resource: &Planned,
        first: &Ready,
        plan: &Plan,
        run: &Run,
    ) -> ControlFlow<()> {
        let stage = &mut *self.stage;
        stage.session.follow_subscriptions(resource, index);
        if stage.host.stop_requested().is_some() {
            return ControlFlow::Break(());
        }
        if !matches!(
            stage.session.refresh(first, run.mode.noop),
            Ok(Refresh::Yes { .. })
        ) {
            // An equal subscriber of another role may have done the refresh.
            stage.session.share_refresh(resource, first, run.mode.noop);
            return ControlFlow::Continue(());
        }
        stage.show_begin(resource);
        let event = step::run(resource, plan, run, stage);
        self.has_refreshed = true;
        if !event.outcome.failed && !event.outcome.skipped {
            stage.session.catch_up(resource, event.id);
        }
        self.report(resource, index, &event, plan, run)
    }

    /// Whether a service had the state that this resource wants, and has lost it by a second turn.
    fn has_lost_its_state(&self, service: &Ready) -> bool {
        let Some(should_run) = (service.kind.interaction.should_run)(service) else {
            return false;
        };
        self.may_repeat()
            && self.were_running.get(&service.common.name) == Some(&should_run)
            && is_running(service, self.stage) != should_run
    }

    fn report(
        &mut self,
        resource: &Planned,
        index: usize,
        event: &Event,
        plan: &Plan,
        run: &Run,
    ) -> ControlFlow<()> {
        let stage = &mut *self.stage;
        self.files = RunCache::default();
        self.tally.count(event);
        stage.session.end_step(resource, index, event);
        apply::report_step(resource, event, run, stage);
        if event.outcome.failed && apply::ends_after_failure(plan, run, stage) {
            return ControlFlow::Break(());
        }
        ControlFlow::Continue(())
    }
}
