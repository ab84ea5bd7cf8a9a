//! Keeps a `file` from creating the path that a command has failed to create.
//!
//! An empty key would satisfy `creates` for ever. So a `file` without content is skipped, as if it
//! required the command. A path that exists still gets its owner and mode.
//!
//! In an image, a command that has not run is only postponed until the board boots. So there a
//! private `file` without content is skipped too, and nothing fails.

use super::Session;
use crate::engine::announce::outlook;
use crate::engine::event::Properties;
use crate::engine::{Event, Plan, Stage};
use crate::host::Host;
use crate::render::Permission;
use crate::resource::system::manifests::editors_of;
use crate::resource::system::real_path;
use crate::resource::{Planned, Ready, Reference, unwritten};

/// Why a path was not created by its command.
#[derive(Clone, Debug)]
pub(in crate::engine) enum Unmade {
    /// This command has failed, or was left out.
    By(Reference),
    Postponed,
}

/// Remembers the `creates` of a command that has failed, or was skipped for its `require`.
/// `event` is `None` if the command is not selected, which counts too.
pub(in crate::engine) fn note_unmade(
    resource: &Planned,
    event: Option<&Event>,
    plan: &Plan,
    stage: &mut Stage<'_>,
) {
    if !resource.kind.interaction.is_command {
        return;
    }
    let (host, met) = (&*stage.host, event.filter(|event| event.record().is_met()));
    if met.is_some_and(|event| event.outcome.changed || !host.is_offline()) {
        return;
    }
    // The requirement may be what makes the commands of its templates safe.
    let _permit = plan.world.commands.permit(Permission::Refused);
    if event.is_none() && outlook(resource, &plan.env(host)).is_skipped() {
        return;
    }
    let ready = match event.and_then(|event| event.properties.as_ref()) {
        Some(Properties::Resolved(ready)) => Some(ready.clone()),
        Some(Properties::Written(_)) | None => resource.preview(&plan.world.for_paths(), host).ok(),
    };
    if let Some(path) = ready.as_ref().and_then(unwritten::result_of_command)
        && let Ok(path) = real_path::of_source(path, host)
        && let Some(command) = Reference::parse(match event {
            Some(event) => event.without(&stage.private()).title(),
            None => resource.without(&stage.private()).title(),
        })
    {
        let unmade = met.map_or(Unmade::By(command), |_| Unmade::Postponed);
        let known = stage.session.unmade.get(&path);
        if met.is_none() || known.is_none() {
            stage.session.unmade.insert(path.into(), unmade);
        }
    }
}

impl Session {
    /// Why `resource` must not create its path empty, if it must not.
    pub(in crate::engine) fn missing_command(
        &self,
        resource: &Ready,
        host: &dyn Host,
    ) -> Option<Unmade> {
        if self.unmade.is_empty() || !unwritten::has_no_content(resource) {
            return None;
        }
        let path = real_path::of_source(&resource.common.name, host).ok()?;
        let unmade = self.unmade.get(&path)?;
        // An edit would create the file without its mode.
        let is_edited = || {
            let all = editors_of(&|file| *file == *resource.common.name, &self.cache, host);
            all.iter().any(|other| !unwritten::has_no_content(other))
        };
        let counts = matches!(unmade, Unmade::By(_))
            || (unwritten::is_private_file(resource) && !is_edited());
        (counts && matches!(host.stat_target(&path), Ok(None))).then(|| unmade.clone())
    }
}
