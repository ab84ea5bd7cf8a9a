//! Refreshes the subscribers that have run before a change which they follow.
//!
//! Many machines get only one run, so such a refresh cannot wait for the next. After the last
//! resource, each of these subscribers gets a second turn, in the order written and in the scope of
//! its role. There is no third: what a second turn changes is left to `pending`.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::ControlFlow;

use super::event::Properties;
use super::session::{Closed, Refresh};
use super::{Event, Plan, Run, Stage, Tally, apply, commands, step};
use crate::resource::system::manifests::address;
use crate::resource::{Planned, Ready};

/// A resource that may need a second turn.
#[derive(Debug)]
pub(super) enum Turn {
    /// A subscriber as it has run, with its index in the manifest.
    Subscriber(usize, Ready),
    Role(Box<Role>),
}

/// A child manifest with subscribers, after it has ended.
#[derive(Debug)]
pub(super) struct Role {
    pub(super) plan: Plan,
    pub(super) run: Run,
    pub(super) scope: Closed,
    /// The names of its `apply` in the journal.
    pub(super) names: Vec<String>,
    pub(super) turns: Vec<Turn>,
}

/// Remembers the resource at `index` after its first turn, if it is a subscriber.
pub(super) fn note(index: usize, event: &Event, stage: &mut Stage<'_>) {
    if let Some(Properties::Resolved(resource)) = &event.properties
        && !resource.common.subscribe.is_empty()
    {
        (stage.session.turns).push(Turn::Subscriber(index, resource.clone()));
    }
}

/// Gives the second turns, at the end of the outermost manifest.
pub(super) fn give(plan: &Plan, run: &Run, tally: &mut Tally, stage: &mut Stage<'_>) {
    let (turns, due) = (
        core::mem::take(&mut stage.session.turns),
        stage.session.begin_second_turns(),
    );
    if !due.is_empty() {
        // The refreshes that a signal or a failure leaves out stay pending.
        let _ = Pass { due, tally, stage }.manifest(turns, plan, run);
    }
}

struct Pass<'a, 's> {
    /// The [`address`] of each subscriber that has missed a change.
    due: BTreeSet<usize>,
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
                Some(resource) if self.due.contains(&address(resource)) => {
                    self.stage.session.follow_subscriptions(resource, index);
                    self.subscriber(resource, &first, plan, run)
                }
                _ => ControlFlow::Continue(()),
            },
        })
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
        resource: &Planned,
        first: &Ready,
        plan: &Plan,
        run: &Run,
    ) -> ControlFlow<()> {
        let stage = &mut *self.stage;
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
        let index = stage.session.index;
        stage.show_begin(resource);
        let event = step::run(resource, plan, run, stage);
        self.tally.count(&event);
        stage.session.end_step(resource, index, &event);
        if !event.outcome.failed && !event.outcome.skipped {
            stage.session.catch_up(resource, event.id);
        }
        apply::report_step(resource, &event, run, stage);
        if event.outcome.failed && apply::ends_after_failure(plan, run, stage) {
            return ControlFlow::Break(());
        }
        ControlFlow::Continue(())
    }
}
