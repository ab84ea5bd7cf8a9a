//! Remembers the files that could not be written, which postpone the refresh of their subscribers.
//!
//! A file that was skipped for its `require` counts too, unless it is right as it is.

use super::identity;
use crate::engine::event::{Outcome, Properties, Record};
use crate::engine::{Event, Plan, Stage};
use crate::render::Permission;
use crate::resource::{Deltas, Identity, Planned, RunCache, contents, unwritten};

/// Examines an event that was recorded.
pub(in crate::engine) fn note_unwritten(
    resource: &Planned,
    event: &Event,
    plan: &Plan,
    stage: &mut Stage<'_>,
) {
    let is_skipped = !event.unmet.is_empty();
    // A resource has reached its state before a health check fails.
    let has_failed = event.outcome.failed && event.reached.is_empty();
    if !(has_failed || is_skipped) || event.health_only || !unwritten::concerns(resource.kind) {
        return;
    }
    // The requirement may be what makes the commands of its templates safe.
    let _permit = plan.world.commands.permit(Permission::Refused);
    let ready = match &event.properties {
        Some(Properties::Resolved(ready)) => Some(ready.clone()),
        Some(Properties::Written(_)) | None => {
            (resource.preview(&plan.world.for_paths(), &*stage.host)).ok()
        }
    };
    if (ready.as_ref()).is_some_and(|ready| unwritten::is_excused(ready, &*stage.host)) {
        return;
    }
    if is_skipped
        && let Ok(whole) = resource.preview(&plan.world.for_content(), &*stage.host)
        && unwritten::is_in_place(&whole, &RunCache::default(), &mut *stage.host)
    {
        return;
    }
    let title = event.without(&stage.private()).title();
    let session = &mut *stage.session;
    session.unwritten.insert(event.id, title);

    // A subscription to a path also means its edits, and a wildcard the files of a directory.
    let record = Record {
        outcome: Outcome {
            failed: true,
            ..Outcome::default()
        },
        ..event.record()
    };
    if resource.kind.interaction.renders_files
        || contents::name(resource.kind, &resource.common).is_some()
    {
        session.remember_contents(&record, true, event.noop);
    }
    if let Some(ready) = ready {
        let keys = session.edit_keys(&ready, &Deltas::default(), &*stage.host);
        let names = session.edit_names(&ready, &keys);
        // The edits that succeed have the attempt 0, so they do not cancel this failure.
        let identity = Identity {
            attempt: identity(event).attempt.max(1),
            ..Identity::default()
        };
        session.remember_edits(&record, &names, event.noop, identity);
    }
}
