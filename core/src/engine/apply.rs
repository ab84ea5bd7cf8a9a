//! The main loop of a run, which applies each resource in a plan and stops early on a signal or a
//! fatal failure.

use alloc::string::ToString;
use core::time::Duration;

use super::batch::Batch;
use super::session::{note_unmade, note_unwritten, warn_of_missed_edits};
use super::together::{self, Group};
use super::{Event, Note, Outcome, Plan, Run, Stage, Tally};
use super::{
    announce, commands, control, ending, ineffective, pending, reboot, references, second_turn,
    select, step, undo,
};
use crate::resource::Planned;

/// Runs a plan.
///
/// It checks for a stop request before each resource, unless it did so less than a millisecond ago.
pub fn apply(plan: &Plan, run: &Run, stage: &mut Stage<'_>) -> Tally {
    let mut tally = Tally::default();
    let mut stop = StopCheck::DUE;
    let _permit = commands::grant(&plan.world);
    begin(plan, run, stage);
    let (mut group, mut batch) = (Group::default(), Batch::new(plan, run));
    // The resources before `end` are known to be selected.
    let (count, mut left_out) = (plan.resources.len(), 0);
    let mut end = if stage.session.selection.filters(run) {
        0
    } else {
        count
    };
    let mut has_stopped = false;
    let caller_has_later = run.within.is_some() && stage.session.has_later;
    for (at, resource) in plan.resources.iter().enumerate() {
        stage.session.has_later = caller_has_later || at + 1 < count;
        // Do not stop inside a batch: its changes were already made, so all must be reported.
        if batch.is_finished() && stop.is_requested(stage) {
            break;
        }
        if at >= end {
            end = at + select::advance(at, plan, run, stage);
            if end == at {
                warn_of_missed_edits(resource, None, run.mode.noop, plan, stage);
                stage
                    .session
                    .editable
                    .add(resource, &plan.env(&*stage.host));
                (left_out, stop) = (left_out + 1, StopCheck::DUE);
                continue;
            }
        }
        stage.show_begin(resource);
        // Look ahead, since a package transaction or a batched write applies the next several
        // resources at once.
        let rest = plan.resources.get(at..end).unwrap_or_default();
        if group.is_finished() {
            group = together::prepare(rest, plan, run, stage);
        }
        stage.session.begin_step(resource, at);
        if batch.is_finished() {
            batch.fill(rest, stage);
        }

        let batched = batch.next(stage);
        let mut event = batched.unwrap_or_else(|| step::run(resource, plan, run, stage));
        group.finish(resource, &mut event);

        stop.count(&event);
        tally.count(&event);
        // In a whole run, only a failure leaves a requirement unmet. What stops after a failure
        // must stop here too.
        let is_refused = select::has_refused(&event, stage);
        tally.failed += u64::from(is_refused);
        stage.session.end_step(resource, at, &event);
        references::warn_of_wildcards(resource, &event, stage);
        warn_of_missed_edits(resource, Some(&event), event.noop, plan, stage);
        report_step(resource, &event, run, stage);
        if !event.outcome.skipped || !event.unmet.is_empty() {
            stage.session.watch_wildcards(resource, event.noop);
        }
        second_turn::note(at, &event, stage);
        note_unwritten(resource, &event, plan, stage);
        note_unmade(resource, &event, plan, stage);
        stage
            .session
            .editable
            .add(resource, &plan.env(&*stage.host));
        if reboot::stops_after(at, &event, plan, run, stage) {
            break;
        }
        if (event.outcome.failed || is_refused) && ends_after_failure(plan, run, stage) {
            has_stopped = true;
            break;
        }
    }
    let selected = (count - left_out) as u64;
    let is_complete = tally.resources == selected && !stage.session.reboots.has_stopped;
    while let Some((resource, event)) = batch.next_left(stage) {
        tally.count(&event);
        report_step(resource, &event, run, stage);
    }
    if run.within.is_some() {
        // Resources that did not run because an earlier one failed count as skipped.
        tally.resources = selected;
    } else {
        if is_complete && !has_stopped {
            second_turn::give(plan, run, &mut tally, stage);
        }
        select::warn_of_refreshes(run, stage);
        let will_be_undone = !is_complete && stage.session.stops_at_failure();
        stage.session.end_late_changes(will_be_undone);
        if !will_be_undone && !stage.session.is_rehearsal {
            stage.session.warn_of_late_changes(stage.observer);
            ineffective::end(is_complete, &mut tally, run, stage);
            ending::review(&mut tally, stage);
        }
        if run.mode.changes() {
            if is_complete {
                reboot::end(run, stage);
            }
            ending::end(is_complete, &mut tally, stage);
        }
    }
    announce::end(stage);
    tally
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
