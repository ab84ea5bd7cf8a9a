//! Reports the resources that were applied, but have no effect, or none that lasts.
//!
//! They are judged after the last resource, since any resource or command may remove the cause.
//! They fail then, which changes only the result of the run: nothing is held back or undone. A run
//! that has left out resources only warns. So does a dry run, at the turn of the resource.
//!
//! Files that would lock somebody out are an exception: they are put back, so their resources always fail.
//!
//! [`crate::resource::review`] has the findings, and says how to add one.

use alloc::collections::BTreeMap;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::ending::Reported;
use super::id::EventId;
use super::{Event, Note, Run, Stage, Tally, announce, retire};
use crate::error::{Error, Result};
use crate::resource::programs::Hooks;
use crate::resource::review::{Moment, Watch};
use crate::resource::{Ready, StepResult};

/// The resources of a run that are judged at its end.
#[derive(Debug, Default)]
pub(super) struct Watched {
    unreported: BTreeMap<EventId, Watch>,
    /// The review names the cause of a finding by its index in this list.
    reported: Vec<(Reported, Option<Watch>)>,
}

/// Records a resource after it has run, so that it can be judged.
///
/// # Errors
/// When the later roles have too many resources.
pub(super) fn note_turn(
    resource: &Ready,
    result: &StepResult,
    event: &Event,
    run: &Run,
    stage: &mut Stage<'_>,
) -> Result<()> {
    let Some(watch) = Watch::of(resource, &stage.session.cache, &*stage.host) else {
        return Ok(());
    };
    if run.mode.noop {
        let is_pending = result.would.is_some();
        let findings = examine(&watch, resource, Moment::Dry { is_pending }, run, stage)?;
        warn(&findings, event, stage);
    } else {
        stage.session.watched.unreported.insert(event.id, watch);
    }
    Ok(())
}

/// Notes the event of a real run, after it was reported.
pub(super) fn note_event(resource: &Ready, event: &Event, run: &Run, stage: &mut Stage<'_>) {
    let (cache, watched) = (&stage.session.cache, &mut stage.session.watched);
    let watch = watched.unreported.remove(&event.id);
    let (review, index) = (&cache.run.review, watched.reported.len());
    let is_cause = event.outcome.changed
        && review.note_change(resource, &event.deltas, index, cache, &mut *stage.host);
    let watch = watch.filter(|_| !event.outcome.failed);
    if is_cause || watch.is_some() {
        (watched.reported).push((Reported::new(resource, event, run), watch));
    }
}

/// Judges the resources at the end of a run.
pub(super) fn end(is_complete: bool, tally: &mut Tally, run: &Run, stage: &mut Stage<'_>) {
    let is_whole = is_complete && !stage.session.selection.leaves_out();
    let moment = if is_whole { Moment::End } else { Moment::Early };
    let mut of_run = (stage.session.cache.run.review).findings(is_complete, &*stage.host);
    let all = core::mem::take(&mut stage.session.watched).reported;
    let put_back = Hooks::put_back(&stage.session.cache, &mut *stage.host);
    // A finding may ask the init system, which must have the last files.
    if let Err(error) = stage.session.cache.load_new_units(&mut *stage.host) {
        stage.observer.note(&Note::Fault(&error));
    }
    let mut are_told: Vec<bool> = put_back.iter().map(|_| false).collect();
    for (index, (mut reported, watch)) in all.into_iter().enumerate() {
        let mut rejections = put_back.iter().zip(&mut are_told);
        if let Some(((error, _), is_told)) =
            rejections.find(|((_, causes), _)| causes.contains(&index))
            && !reported.event.outcome.failed
        {
            (reported.event.reached, *is_told) = ("".into(), true);
            retire::note_late_failure(&reported.resource, stage.session);
            reported.fail([error.copy()].into(), tally, stage);
            continue;
        }
        let own =
            watch.and_then(|watch| examine(&watch, &reported.resource, moment, run, stage).ok());
        let caused = of_run.extract_if(.., |(cause, _)| *cause == index);
        let (mut errors, mut warnings) = (Vec::new(), Vec::new());
        for finding in own
            .into_iter()
            .flatten()
            .chain(caused.map(|(_, finding)| finding))
        {
            if is_whole && finding.is_fatal() && !reported.event.outcome.failed {
                errors.push(finding);
            } else {
                warnings.push(finding);
            }
        }
        warn(&warnings, &reported.event, stage);
        if !errors.is_empty() {
            stage.session.count_ineffective();
            reported.fail(errors, tally, stage);
        }
    }
    // The resources that have changed the files may all have failed already.
    for ((error, _), _) in put_back
        .iter()
        .zip(are_told)
        .filter(|(_, is_told)| !is_told)
    {
        stage.observer.note(&Note::Fault(error));
    }
}

fn examine(
    watch: &Watch,
    resource: &Ready,
    moment: Moment,
    run: &Run,
    stage: &mut Stage<'_>,
) -> Result<Vec<Error>> {
    let find =
        |stage: &Stage<'_>| watch.findings(resource, moment, &stage.session.cache, &*stage.host);
    let findings = find(stage);
    if findings.is_empty() || moment == Moment::End {
        return Ok(findings);
    }
    // A later role may remove the cause.
    announce::read_later(run, stage)?;
    Ok(find(stage))
}

fn warn(findings: &[Error], event: &Event, stage: &mut Stage<'_>) {
    for finding in findings {
        let (title, text) = (&event.title(), &finding.to_string());
        stage.observer.note(&Note::Warning { title, text });
    }
}
