//! Reports the settings that sshd ignores, after the last resource.
//!
//! Their resources fail then, which changes only the result of the run: nothing is held back or
//! undone. A run that has left out resources only warns, since one of them may free the setting. So
//! does a dry run, at the turn of the resource.

use alloc::collections::BTreeMap;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::id::EventId;
use super::{Event, Note, Run, Stage, Tally, announce, ending};
use crate::collect::CollectSmall;
use crate::error::{Error, Result};
use crate::resource::sshd::{self, Overridden, Settings};
use crate::resource::{Ready, Taken};
use crate::value::Text;

/// The resources of a run that write settings of sshd.
#[derive(Debug, Default)]
pub(super) struct Writers {
    unreported: BTreeMap<EventId, Settings>,
    /// Each with its event, and the manifest in which that was shown.
    succeeded: Vec<(Settings, Event, Option<Text>)>,
}

impl Writers {
    /// Notes that an event was reported.
    pub(super) fn report(&mut self, event: &Event, run: &Run) {
        let settings = self.unreported.remove(&event.id);
        if let Some(settings) = settings.filter(|_| !event.outcome.failed) {
            (self.succeeded).push((settings, event.clone(), run.within.clone()));
        }
    }
}

/// Notes a resource that has had its turn, and warns of a drop-in that sshd does not read.
///
/// # Errors
/// When the later roles have too many resources.
pub(super) fn note(
    resource: &Ready,
    taken: &Taken,
    event: &Event,
    run: &Run,
    stage: &mut Stage<'_>,
) -> Result<()> {
    let (known, host) = (&stage.session.known.clone(), &*stage.host);
    let Some(settings) = Settings::of(resource, known, host) else {
        return Ok(());
    };
    let unread = sshd::unread_drop_in(resource, known, host);
    let mut overridden = Vec::new();
    if run.mode.noop {
        overridden = settings.overridden(Some(taken.would.is_some()), known, host);
    } else {
        stage.session.sshd.unreported.insert(event.id, settings);
    }
    if overridden.is_empty() && unread.is_none() {
        return Ok(());
    }
    // A later role may remove the line that sshd prefers, or add the `Include`.
    announce::read_later(run, stage)?;
    warn(&slips(&overridden, resource, stage), event, stage);
    if let Some(text) = &unread.and_then(|path| sshd::unread_warning(&path, known, &*stage.host)) {
        let title = &event.title();
        stage.observer.note(&Note::Warning { title, text });
    }
    Ok(())
}

/// Examines the settings at the end of a run.
pub(super) fn end(is_complete: bool, tally: &mut Tally, run: &Run, stage: &mut Stage<'_>) {
    let is_whole = is_complete && !stage.session.selection.leaves_out();
    for (settings, event, within) in core::mem::take(&mut stage.session.sshd).succeeded {
        let overridden = settings.overridden(None, &stage.session.known, &*stage.host);
        if overridden.is_empty() || (!is_complete && announce::read_later(run, stage).is_err()) {
            continue;
        }
        let slips = slips(&overridden, &settings.resource, stage);
        if !is_whole {
            warn(&slips, &event, stage);
        } else if !slips.is_empty() {
            stage.session.count_ineffective();
            ending::fail(
                event,
                slips,
                &settings.resource,
                within.as_deref(),
                tally,
                stage,
            );
        }
    }
}

fn slips(overridden: &[Overridden], resource: &Ready, stage: &Stage<'_>) -> Vec<Error> {
    let all = overridden.iter();
    all.filter_map(|setting| setting.slip(&stage.session.known, &*stage.host))
        .filter(|slip| !resource.common.allowed.hides(slip))
        .collect_small()
}

fn warn(slips: &[Error], event: &Event, stage: &mut Stage<'_>) {
    for slip in slips {
        let (title, text) = (&event.title(), &slip.to_string());
        stage.observer.note(&Note::Warning { title, text });
    }
}
