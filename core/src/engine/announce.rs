//! Records the paths that a manifest manages, before its resources run.

use super::control::is_managed;
use super::{Note, Plan, Run, Stage};

/// Adds the resources of a manifest whose paths are to exist.
pub(super) fn paths(plan: &Plan, run: &Run, stage: &mut Stage<'_>) {
    let managed = &stage.session.known.managed;
    if run.within.is_none() {
        managed.clear();
    }
    if let Some(directory) = plan.world.unpacked() {
        managed.add_unpacked(directory);
    }
    let env = plan.env(&*stage.host);
    for resource in &plan.resources {
        // A `control` that cannot be evaluated yet may be true when its turn comes.
        let common = &resource.common;
        let is_wanted = &*common.ensure != "absent" && is_managed(common, &env).unwrap_or(true);
        if is_wanted && let Err(warning) = managed.add(resource) {
            stage.observer.note(&Note::Fault(&warning));
        }
    }
}
