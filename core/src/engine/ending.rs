//! The end of a run: carries out the deferred actions of resources, and saves the pending
//! refreshes. One such action checks that a started daemon still runs.

use alloc::format;
use alloc::vec::Vec;

use super::event::Properties;
use super::{Event, Note, Run, Stage, Tally, ineffective, pending};
use crate::error::Error;
use crate::resource::cache::FollowUp;
use crate::resource::programs::Hooks;
use crate::resource::{Planned, Ready};
use crate::value::Text;

/// A resource that has been reported, and can still fail at the end of the run.
#[derive(Debug)]
pub(super) struct Reported {
    pub(super) resource: Ready,
    pub(super) event: Event,
    /// The manifest in which the event was shown.
    within: Option<Text>,
}

/// A resource with a deferred action.
#[derive(Debug)]
pub(super) struct Unfinished {
    follow_up: FollowUp,
    reported: Reported,
}

impl Reported {
    pub(super) fn new(resource: &Ready, event: &Event, run: &Run) -> Self {
        Self {
            resource: resource.clone(),
            event: event.clone(),
            within: run.within.clone(),
        }
    }

    /// Reports a resource that has succeeded at its turn again, as failed.
    pub(super) fn fail(mut self, errors: Vec<Error>, tally: &mut Tally, stage: &mut Stage<'_>) {
        let event = &mut self.event;
        let has_changed = event.outcome.changed;
        for error in errors {
            event.fail(error, &self.resource.common);
        }
        event.hide_secrets(&stage.private());
        event.status = None;
        tally.changed = tally.changed.saturating_sub(has_changed.into());
        tally.failed += 1;
        let saved = stage
            .session
            .record_late_failure(event, has_changed, &mut *stage.host);
        stage.warn_if_unsaved(saved);
        stage.show(event, self.within.as_deref());
    }

    /// Reports that a deferred action has failed, so that the wanted state was not reached.
    fn fail_action(mut self, error: Error, tally: &mut Tally, stage: &mut Stage<'_>) {
        if stage.host.stop_requested().is_some() {
            return;
        }
        if self.event.outcome.failed {
            return stage.observer.note(&Note::Fault(&error));
        }
        self.event.reached = "".into();
        self.fail([error].into(), tally, stage);
    }
}

/// Updates the run's state after `resource` has finished, and queues any action that the resource
/// deferred to the end of the run.
pub(super) fn note(resource: &Planned, event: &Event, run: &Run, stage: &mut Stage<'_>) {
    let (cache, outcome) = (&stage.session.cache, event.outcome);
    cache.end_resource(resource, outcome.skipped);
    (cache.run.manifests.borrow()).end_resource(resource, !outcome.skipped && !outcome.failed);
    if run.mode.changes()
        && let Some(Properties::Resolved(resource)) = &event.properties
    {
        ineffective::note_event(resource, event, run, stage);
        if Hooks::can_reload(resource) {
            stage.session.reloader = Some(Reported::new(resource, event, run));
        }
    }
    if event.noop && event.outcome.changed {
        let resource = match &event.properties {
            Some(Properties::Resolved(resource)) => Some(resource),
            Some(Properties::Written(_)) | None => None,
        };
        stage
            .session
            .cache
            .skip_change(resource, &event.deltas, &*stage.host);
    }
    if event.noop || !(event.outcome.changed || event.outcome.failed) {
        return;
    }
    // Retry saving the pending refreshes: the resource may have made the disk writable.
    let saved = stage.session.pending.catch_up(&mut *stage.host);
    pending::warn(saved, stage.observer);
    let cache = &stage.session.cache;
    let Some(Properties::Resolved(resource)) = &event.properties else {
        return;
    };
    if let Some(follow_up) = cache.end_change(resource, &event.deltas, &*stage.host)
        && (follow_up.ends_run() || !event.outcome.failed)
    {
        stage.session.unfinished.push(Unfinished {
            follow_up,
            reported: Reported::new(resource, event, run),
        });
    }
}

/// Gives the last warnings of the review, and completes the reloads on OpenWrt.
pub(super) fn review(tally: &mut Tally, stage: &mut Stage<'_>) {
    let (cache, reloader) = (&stage.session.cache, stage.session.reloader.take());
    for text in cache.run.review.warnings(&*stage.host) {
        stage.observer.note(&Note::Fault(&Error::invalid(text)));
    }
    let renewed = (cache.run.review).complete_reloads(reloader.is_some(), cache, &mut *stage.host);
    match (renewed, reloader) {
        (Ok(()), _) => {}
        (Err(error), Some(reloader)) => reloader.fail_action(error, tally, stage),
        (Err(error), None) => stage.observer.note(&Note::Fault(&error)),
    }
}

/// Ends the run of the outermost manifest.
pub(super) fn end(is_complete: bool, tally: &mut Tally, stage: &mut Stage<'_>) {
    if let Err(error) = stage.session.cache.end_run(&mut *stage.host) {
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
                .done(&unfinished.reported.resource, &mut *stage.host);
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
    let cache = &stage.session.cache;
    if let Err(error) = unfinished.follow_up.carry_out(cache, &mut *stage.host) {
        unfinished.reported.fail_action(error, tally, stage);
    }
}
