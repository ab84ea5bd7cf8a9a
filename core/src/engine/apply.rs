//! The main loop of a run, which applies each resource in a plan and stops early on a signal or a
//! fatal failure.
//!
//! [`apply`] has the phases of a manifest, and `Steps::take` those of one resource.

use alloc::string::ToString;
use core::ops::ControlFlow;
use core::time::Duration;

use super::batch::Batch;
use super::retire::Phase;
use super::session::{note_unmade, note_unwritten, warn_of_missed_edits};
use super::together::{self, Group};
use super::{Event, Note, Outcome, Plan, Run, Stage, Tally};
use super::{
    announce, commands, control, ending, ineffective, pending, reboot, references, retire,
    second_turn, select, step, undo,
};
use crate::resource::Planned;

/// Runs a plan: the steps of its resources, and for the outermost manifest the end of the run.
///
/// It checks for a stop request before each resource, unless it did so less than a millisecond ago.
pub fn apply(plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> Tally {
    let _permit = commands::grant(&plan.world);
    begin(plan, run, stage);

    let (mut steps, mut retired) = (Steps::new(plan, run, stage), Tally::default());
    let is_top = run.within.is_none();
    let stop = if is_top && retire::retire(Phase::First, plan, run, &mut retired, stage).is_break()
    {
        Some(Stop::Failure)
    } else {
        steps.take_all(stage).break_value()
    };
    let selected = steps.selected();
    let is_complete = steps.tally.resources == selected && !stage.session.reboots.has_stopped;
    let reached = steps.tally.resources as usize + steps.left_out;
    let mut tally = steps.finish(stage);

    if !is_top {
        let rest = plan.resources.get(reached..).unwrap_or_default();
        retire::leave_role(rest, plan, run, stage);
        // Resources that did not run because an earlier one failed count as skipped.
        tally.resources = selected;
    } else {
        tally.add(retired);
        if is_complete
            && stop != Some(Stop::Failure)
            && retire::retire(Phase::Last, plan, run, &mut tally, stage).is_continue()
        {
            second_turn::give(plan, run, &mut tally, stage);
        }
        review(is_complete, &mut tally, run, stage);
        retire::end(is_complete, run, stage);
        run_deferred(is_complete, &mut tally, run, stage);
    }
    announce::end(stage);
    tally
}

/// Takes the steps of resources that ccm has made itself, in the scope of the `top` manifest.
pub(super) fn take_beside(
    top: &Plan,
    plan: &Plan,
    run: &Run,
    tally: &mut Tally,
    stage: &mut Stage<'_>,
) -> ControlFlow<()> {
    let mut steps = Steps::new(plan, run, stage);
    steps.first_index = top.resources.len();
    let flow = steps.take_all(stage);
    tally.add(steps.finish(stage));
    flow.map_break(drop)
}

/// Registers a manifest's resources with the components that track state across resources.
fn begin(plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
    if run.within.is_none() {
        stage.session.begin_run();
        plan.world.commands.forget();
        // The caller has shown these warnings, and a role can meet the same ones.
        for warning in &plan.warnings {
            stage.session.warned.add(&warning.to_string());
        }
    }
    announce::begin(plan, run, stage);
    let env = plan.env(&*stage.host);
    let resolve = |resource: &Planned| control::resolve_if_managed(resource, &env);
    let cache = &stage.session.cache;
    cache.begin_manifest(&plan.resources, &resolve);
    undo::record::announce_subscribers(plan, run, stage);
    let private = stage.private();
    if run.within.is_none() && !run.mode.health_only {
        let loaded = stage
            .session
            .pending
            .load(plan, run, &private, &*stage.host);
        pending::warn(loaded, stage.observer);
        reboot::begin(run, stage);
    }
    stage.session.pending.enter(plan, run, &private);
    match run.within {
        Some(_) => retire::enter_role(plan, run, stage),
        None => retire::begin(plan, run, stage),
    }
}

/// The loop over the resources of one manifest.
struct Steps<'a> {
    plan: &'a Plan,
    run: &'a Run,
    tally: Tally,
    stop_check: StopCheck,
    /// The consecutive packages that one transaction has changed.
    group: Group,
    /// The consecutive entries of one file that were written together.
    batch: Batch<'a>,
    /// The resources from the current one up to this index are known to be selected.
    selected_until: usize,
    /// The number of resources that were not selected.
    left_out: usize,
    /// The index by which the session knows the first resource.
    first_index: usize,
}

/// Why the loop has stopped. After the last resource, it may have left nothing out.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stop {
    Requested,
    Reboot,
    Failure,
}

impl<'a> Steps<'a> {
    fn new(plan: &'a Plan, run: &'a Run, stage: &Stage<'_>) -> Self {
        let filters = stage.session.selection.filters(run);
        Self {
            plan,
            run,
            tally: Tally::default(),
            stop_check: StopCheck::DUE,
            group: Group::default(),
            batch: Batch::new(plan, run),
            selected_until: if filters { 0 } else { plan.resources.len() },
            left_out: 0,
            first_index: 0,
        }
    }

    fn take_all(&mut self, stage: &mut Stage<'_>) -> ControlFlow<Stop> {
        let resources = &self.plan.resources;
        let caller_has_later = self.run.within.is_some() && stage.session.has_later;
        for (at, resource) in resources.iter().enumerate() {
            stage.session.has_later = caller_has_later || at + 1 < resources.len();
            self.take(at, resource, stage)?;
        }
        ControlFlow::Continue(())
    }

    /// Takes the step of the resource at index `at`.
    fn take(&mut self, at: usize, resource: &Planned, stage: &mut Stage<'_>) -> ControlFlow<Stop> {
        // Do not stop inside a batch: its changes were already made, so all must be reported.
        if self.batch.is_finished() && self.stop_check.is_requested(stage) {
            return ControlFlow::Break(Stop::Requested);
        }
        if !self.is_selected(at, stage) {
            self.leave_out(resource, stage);
            return ControlFlow::Continue(());
        }
        let event = self.converge(at, resource, stage);
        // In a whole run, only a failure leaves a requirement unmet. What stops after a failure
        // must stop here too.
        let is_refused = select::has_refused(&event, stage);
        self.count(&event, is_refused);
        self.report(self.first_index + at, resource, &event, stage);
        self.remember(self.first_index + at, resource, &event, stage);

        if reboot::stops_after(at, &event, self.plan, self.run, stage) {
            return ControlFlow::Break(Stop::Reboot);
        }
        if (event.outcome.failed || is_refused) && ends_after_failure(self.plan, self.run, stage) {
            return ControlFlow::Break(Stop::Failure);
        }
        ControlFlow::Continue(())
    }

    fn is_selected(&mut self, at: usize, stage: &mut Stage<'_>) -> bool {
        if at < self.selected_until {
            return true;
        }
        self.selected_until = at + select::advance(at, self.plan, self.run, stage);
        at < self.selected_until
    }

    fn leave_out(&mut self, resource: &Planned, stage: &mut Stage<'_>) {
        warn_of_missed_edits(resource, None, self.run.mode.noop, self.plan, stage);
        note_unmade(resource, None, self.plan, stage);
        let env = self.plan.env(&*stage.host);
        stage.session.editable.add(resource, &env);
        self.left_out += 1;
        self.stop_check = StopCheck::DUE;
    }

    /// Brings a resource to its state. A package transaction or a batched write does that for the
    /// next several resources at once, whose steps then only collect their events.
    fn converge(&mut self, at: usize, resource: &Planned, stage: &mut Stage<'_>) -> Event {
        let (plan, run) = (self.plan, self.run);
        let rest = plan.resources.get(at..self.selected_until);
        let rest = rest.unwrap_or_default();
        stage.show_begin(resource);
        retire::before_step(resource, stage);
        if self.group.is_finished() {
            self.group = together::prepare(rest, plan, run, stage);
        }
        stage.session.begin_step(resource, self.first_index + at);
        if self.batch.is_finished() {
            self.batch.fill(rest, stage);
        }
        let batched = self.batch.next(stage);
        let mut event = batched.unwrap_or_else(|| step::run(resource, plan, run, stage));
        self.group.finish(resource, &mut event);
        event
    }

    fn count(&mut self, event: &Event, is_refused: bool) {
        self.stop_check.count(event);
        self.tally.count(event);
        self.tally.failed += u64::from(is_refused);
    }

    /// Records and shows an event, after the warnings about the resource's subscriptions.
    fn report(&self, at: usize, resource: &Planned, event: &Event, stage: &mut Stage<'_>) {
        stage.session.end_step(resource, at, event);
        references::warn_of_wildcards(resource, event, stage);
        warn_of_missed_edits(resource, Some(event), event.noop, self.plan, stage);
        report_step(resource, event, self.run, stage);
    }

    /// Notes what later resources and the second turns need to know of this resource.
    fn remember(&self, at: usize, resource: &Planned, event: &Event, stage: &mut Stage<'_>) {
        if !event.outcome.skipped || !event.unmet.is_empty() {
            stage.session.watch_wildcards(resource, event.noop);
        }
        second_turn::note(at, event, stage);
        retire::note(resource, event, self.plan, self.run, stage);
        note_unwritten(resource, event, self.plan, stage);
        note_unmade(resource, Some(event), self.plan, stage);
        let env = self.plan.env(&*stage.host);
        stage.session.editable.add(resource, &env);
    }

    /// The number of resources that the selection has not left out.
    fn selected(&self) -> u64 {
        (self.plan.resources.len() - self.left_out) as u64
    }

    /// Reports the changes that a batch has made ahead of a stop, and returns the tally.
    fn finish(mut self, stage: &mut Stage<'_>) -> Tally {
        while let Some((resource, event)) = self.batch.next_left(stage) {
            self.tally.count(&event);
            report_step(resource, &event, self.run, stage);
            retire::note(resource, &event, self.plan, self.run, stage);
        }
        self.tally
    }
}

/// Looks at the run as a whole, for missed refreshes and for changes that have no effect.
fn review(is_complete: bool, tally: &mut Tally, run: &Run, stage: &mut Stage<'_>) {
    select::warn_of_refreshes(run, stage);
    let will_be_undone = !is_complete && stage.session.stops_at_failure();
    stage.session.end_late_changes(will_be_undone);
    if !will_be_undone && !stage.session.is_rehearsal {
        stage.session.warn_of_late_changes(stage.observer);
        ineffective::end(is_complete, tally, run, stage);
        ending::review(tally, stage);
    }
}

/// Does what the resources have left for the end of a real run.
fn run_deferred(is_complete: bool, tally: &mut Tally, run: &Run, stage: &mut Stage<'_>) {
    if !run.mode.changes() {
        return;
    }
    if is_complete {
        reboot::end(run, stage);
    }
    ending::end(is_complete, tally, stage);
}

/// Records and reports the event of a resource.
pub(super) fn report_step(resource: &Planned, event: &Event, run: &Run, stage: &mut Stage<'_>) {
    if let Some(journal) = stage.host.journal() {
        journal.end_turn();
    }
    let saved = stage.session.record(event, &mut *stage.host);
    stage.warn_if_unsaved(saved);
    let cache = &stage.session.cache;
    stage.session.predicted.add(event, cache, &*stage.host);
    let edits = stage.session.note_edits(event);
    stage.session.note_late_change(resource, event, &edits);
    if event.outcome.changed && !event.noop {
        stage.session.read_ahead.note_change();
    }
    if event.outcome.failed || select::has_refused(event, stage) {
        let title = event.without(&stage.private()).title();
        stage.session.cache.run.managed.add_failure(title);
    }
    stage.show(event, run.within.as_deref());
    ending::note(resource, event, run, stage);
}

/// Whether a failed resource ends the run. Tells the observer if `fail_on_error` is the reason.
pub(super) fn ends_after_failure(plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> bool {
    let session = &stage.session;
    if (run.mode.changes() && session.stops_at_failure()) || session.limit.is_exceeded() {
        return true;
    }
    let terminates = plan.fail_on_error && !run.mode.health_only;
    if terminates {
        let within = run.within.as_deref();
        stage.observer.note(&Note::Terminating { within });
    }
    terminates
}

/// Limits how often a run checks for a stop request. The check is a system call, which is a large
/// part of the work for an unchanged resource.
struct StopCheck {
    /// The time that resources have taken since the last check.
    elapsed: Duration,
}

impl StopCheck {
    const INTERVAL: Duration = Duration::from_millis(1);
    const DUE: Self = Self {
        elapsed: Self::INTERVAL,
    };

    /// Whether a stop was requested. Returns false without asking the host if the last check was
    /// too recent.
    fn is_requested(&mut self, stage: &Stage<'_>) -> bool {
        if self.elapsed < Self::INTERVAL {
            return false;
        }
        self.elapsed = Duration::ZERO;
        stage.host.stop_requested().is_some()
    }

    /// Adds the time of an unchanged resource. After any other resource, a check is due at once.
    fn count(&mut self, event: &Event) {
        if event.outcome == Outcome::default() {
            self.elapsed = self.elapsed.saturating_add(event.duration);
        } else {
            *self = Self::DUE;
        }
    }
}
