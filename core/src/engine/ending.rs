//! The end of a run: carries out the deferred actions of resources, and saves the pending
//! refreshes. One such action checks that a started daemon still runs.

use alloc::format;
use alloc::vec::Vec;

use super::event::Properties;
use super::{Event, Note, Run, Stage, Tally, pending};
use crate::error::{Allowed, Error};
use crate::resource::known::FollowUp;
use crate::resource::{Planned, Ready};
use crate::value::Text;

/// A resource that has been reported, but whose deferred action can still fail.
#[derive(Debug)]
pub(super) struct Unfinished {
    follow_up: FollowUp,
    resource: Ready,
    event: Event,
    within: Option<Text>,
}

/// Updates the run's state after `resource` has finished, and queues any action that the resource
/// deferred to the end of the run.
pub(super) fn note(resource: &Planned, event: &Event, run: &Run, stage: &mut Stage<'_>) {
    stage
        .session
        .known
        .end_resource(resource, event.outcome.skipped);
    stage.session.sshd.report(event, run);
    if event.noop && event.outcome.changed {
        stage.session.known.skip_change();
    }
    if event.noop || !(event.outcome.changed || event.outcome.failed) {
        return;
    }
    // Retry saving the pending refreshes: the resource may have made the disk writable.
    let saved = stage.session.pending.catch_up(&mut *stage.host);
    pending::warn(saved, stage.observer);
    let known = &stage.session.known;
    let Some(Properties::Resolved(resource)) = &event.properties else {
        return;
    };
    if !event.outcome.failed {
        known.run.review.note_change(resource, known, &*stage.host);
    }
    if let Some(follow_up) = known.end_change(resource, &*stage.host)
        && (follow_up.ends_run() || !event.outcome.failed)
    {
        stage.session.unfinished.push(Unfinished {
            follow_up,
            resource: resource.clone(),
            event: event.clone(),
            within: run.within.clone(),
        });
    }
}

/// Warns of the changes that are not in use, or that the next boot undoes.
pub(super) fn review(is_complete: bool, allowed: Allowed, stage: &mut Stage<'_>) {
    let review = &stage.session.known.run.review;
    for text in review.warnings(is_complete, allowed, &*stage.host) {
        stage.observer.note(&Note::Fault(&Error::invalid(text)));
    }
}

/// Ends the run of the outermost manifest.
pub(super) fn end(is_complete: bool, tally: &mut Tally, stage: &mut Stage<'_>) {
    if let Err(error) = stage.session.known.end_run(&mut *stage.host) {
        stage.observer.note(&Note::Fault(&error));
    }
    let mut last = Vec::new();
    for unfinished in core::mem::take(&mut stage.session.unfinished) {
        if unfinished.follow_up.ends_run() {
            last.push(unfinished);
        } else {
            finish(unfinished, tally, stage);
        }
    }
    // Record the restart of ccm's own service before doing it, or the next run would repeat it.
    for unfinished in &last {
        if stage.host.stop_requested().is_none() {
            let saved = stage
                .session
                .pending
                .done(&unfinished.resource, &mut *stage.host);
            pending::warn(saved, stage.observer);
        }
    }
    let late = stage.session.pending.late_changes();
    for (title, name) in late.iter().filter(|_| is_complete) {
        let text = &format!(
            "{name} has changed after its subscriber {title} ran, so the refresh waits for the \
             next run: move the subscriber below the last resource of that name"
        );
        stage.observer.note(&Note::Warning { title, text });
    }
    let ended = stage.session.end(is_complete, &mut *stage.host);
    pending::warn(ended, stage.observer);
    for unfinished in last {
        finish(unfinished, tally, stage);
    }
}

/// Runs a resource's deferred action. If it fails, the resource is reported again as failed.
fn finish(unfinished: Unfinished, tally: &mut Tally, stage: &mut Stage<'_>) {
    let Unfinished {
        follow_up,
        resource,
        event,
        within,
    } = unfinished;
    let result = follow_up.carry_out(&stage.session.known, &mut *stage.host);
    let (Err(error), None) = (result, stage.host.stop_requested()) else {
        return;
    };
    if event.outcome.failed {
        return stage.observer.note(&Note::Fault(&error));
    }
    fail(
        event,
        [error].into(),
        &resource,
        within.as_deref(),
        tally,
        stage,
    );
}

/// Reports a resource that has succeeded at its turn again, as failed.
pub(super) fn fail(
    mut event: Event,
    errors: Vec<Error>,
    resource: &Ready,
    within: Option<&str>,
    tally: &mut Tally,
    stage: &mut Stage<'_>,
) {
    let has_changed = event.outcome.changed;
    for error in errors {
        event.fail(error, &resource.common);
    }
    event.hide_secrets(&stage.private());
    (event.reached, event.status) = ("".into(), None);
    tally.changed = tally.changed.saturating_sub(has_changed.into());
    tally.failed += 1;
    let saved = stage
        .session
        .record_late_failure(&event, has_changed, &mut *stage.host);
    stage.warn_if_unsaved(saved);
    stage.show(&event, within);
}
