//! Puts the two files of a mesh's tunnel to use, as part of their steps. They are recognized by
//! the aliases that `ccm mesh` gives them. Also explains errors that come from the order of a
//! composed manifest.
//!
//! [`Tunnel`] makes the running interface follow `mesh0.conf`.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Event, Note, Stage};
use crate::error::{Error, Lack, LackKind, Result};
use crate::host::Host;
use crate::resource::programs::{Tunnel, drop_in};
use crate::resource::{Common, Deltas, Ready, Reference, StepResult};
use crate::roster::COMPOSED_HEAD;

/// Whether `resource` is the drop-in, and is skipped because it would change a read-only file
/// system. The user has not asked for that file, so only a run that changes the configuration warns.
pub(super) fn skips_drop_in(resource: &Common, event: &Event, stage: &mut Stage<'_>) -> bool {
    let host = &*stage.host;
    if !drop_in::is_written_by(resource) || !host.stays_read_only(drop_in::PATH) {
        return false;
    }
    let wanted = resource.node("content").and_then(|node| node.text());
    if host.read(drop_in::PATH, 1 << 16).ok().as_deref() == wanted.map(str::as_bytes) {
        let found = host.stat(drop_in::PATH).ok().flatten();
        return found.is_none_or(|found| (found.uid, found.gid, found.mode) != (0, 0, 0o644));
    }
    let has_changed = |file| matches!(stage.session.has_changed(&file), Ok(true));
    if Reference::parse(Tunnel::REFERENCE).is_some_and(has_changed) {
        stage.observer.note(&Note::Warning {
            title: &event.title(),
            text: drop_in::SKIPPED,
        });
    }
    true
}

/// Adds the remedy to the error of a module's resource whose account does not exist yet.
pub(super) fn explain_order(error: Error, resource: &Common) -> Error {
    let is_account = |lack: Lack| matches!(lack.kind, LackKind::User | LackKind::Group);
    let is_composed = resource.site.source.text().starts_with(COMPOSED_HEAD);
    if is_composed && error.lack().is_some_and(is_account) {
        return error.with_hint(
            "create the account in an earlier module, since the machine's own manifest runs last",
        );
    }
    error
}

/// Finishes the step of a resource, and returns the warnings.
///
/// # Errors
/// If the interface does not follow its file.
pub(super) fn finish(
    resource: &Ready,
    tunnel: Option<Tunnel>,
    is_dry: bool,
    result: &mut StepResult,
    deltas: &mut Deltas,
    host: &mut dyn Host,
) -> Result<Vec<String>> {
    let (common, has_changed) = (&*resource.common, result.would.is_some());
    let Some(mut tunnel) = tunnel else {
        let is_new = has_changed && !is_dry && drop_in::is_written_by(common);
        if !is_new {
            return Ok(Vec::new());
        }
        return Ok(Vec::from_iter(drop_in::load(host)));
    };
    let changes = match common.node("content").and_then(|node| node.text()) {
        None => false,
        Some(text) if is_dry => {
            if has_changed {
                tunnel.remember(host);
            }
            tunnel.check_preconditions(text, host)?
        }
        Some(_) => tunnel.follow(host)?,
    };
    if changes && !has_changed {
        result.would = Some("Would have updated the interface".into());
        deltas.name("interface");
    }
    Ok(tunnel.warnings)
}
