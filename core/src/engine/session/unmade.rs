//! Keeps a `file` from creating the path that a command has failed to create.
//!
//! An empty key would satisfy `creates` for ever. So a `file` without content is skipped, as if it
//! required the command. A path that exists still gets its owner and mode.

use super::Session;
use crate::engine::announce::outlook;
use crate::engine::event::Properties;
use crate::engine::{Event, Plan, Stage};
use crate::host::Host;
use crate::render::Permission;
use crate::resource::system::real_path;
use crate::resource::{Planned, Ready, Reference, unwritten};

/// Remembers the `creates` of a command that has failed, or was skipped for its `require`.
/// `event` is `None` if the command is not selected, which counts too.
pub(in crate::engine) fn note_unmade(
    resource: &Planned,
    event: Option<&Event>,
    plan: &Plan,
    stage: &mut Stage<'_>,
) {
    if !resource.kind.interaction.is_command || event.is_some_and(|event| event.record().is_met()) {
        return;
    }
    let host = &*stage.host;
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
        stage.session.unmade.insert(path.into(), command);
    }
}

impl Session {
    /// The command that should have created the path which `resource` would create empty.
    pub(in crate::engine) fn missing_command(
        &self,
        resource: &Ready,
        host: &dyn Host,
    ) -> Option<Reference> {
        if self.unmade.is_empty() || !unwritten::has_no_content(resource) {
            return None;
        }
        let path = real_path::of_source(&resource.common.name, host).ok()?;
        let command = self.unmade.get(&path)?;
        matches!(host.stat_target(&path), Ok(None)).then(|| command.clone())
    }
}
