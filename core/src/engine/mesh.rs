//! Puts the two WireGuard files of a mesh to use, as part of their steps. They are recognized by
//! the aliases that `ccm mesh` gives them. Also explains errors that come from the order of a
//! composed manifest.
//!
//! `resource::system::tunnel` makes the running interface follow `mesh0.conf`.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Event, Note, Stage};
use crate::error::{Error, Lack, LackKind, Result};
use crate::host::Host;
use crate::resource::system::tunnel::{self, Tunnel};
use crate::resource::{Common, Deltas, Ready, Reference, StepResult};
use crate::roster::COMPOSED_HEAD;
use crate::roster::wireguard::{ALIAS, DROP_IN, DROP_IN_ALIAS, PATH, REFERENCE};

/// The interface that follows `resource`, if that is the mesh's configuration.
pub(super) fn tunnel(resource: &Ready, host: &dyn Host) -> Option<Tunnel> {
    let common = &*resource.common;
    if common.alias.as_deref() != Some(ALIAS) || &*common.name != PATH {
        return None;
    }
    Tunnel::open(host)
}

/// Whether `resource` is the drop-in, and is skipped because it would change a read-only file
/// system. The user has not asked for that file, so only a run that changes the configuration warns.
pub(super) fn skips_drop_in(resource: &Common, event: &Event, stage: &mut Stage<'_>) -> bool {
    let host = &*stage.host;
    if resource.alias.as_deref() != Some(DROP_IN_ALIAS) || !host.stays_read_only(DROP_IN) {
        return false;
    }
    let wanted = resource.node("content").and_then(|node| node.text());
    if host.read(DROP_IN, 1 << 16).ok().as_deref() == wanted.map(str::as_bytes) {
        let found = host.stat(DROP_IN).ok().flatten();
        return found.is_none_or(|found| (found.uid, found.gid, found.mode) != (0, 0, 0o644));
    }
    let has_changed = |file| matches!(stage.session.has_changed(&file), Ok(true));
    if Reference::parse(REFERENCE).is_some_and(has_changed) {
        stage.observer.note(&Note::Warning {
            title: &event.title(),
            text: "the drop-in for wg-quick@mesh0 is skipped, since its file system is read-only. \
                   Without it, a reload erases the private key, and AppArmor can keep a hub from \
                   forwarding: use `--remount`, or add the file to the image",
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
        let is_new = has_changed && !is_dry && common.alias.as_deref() == Some(DROP_IN_ALIAS);
        if !is_new {
            return Ok(Vec::new());
        }
        return Ok(Vec::from_iter(tunnel::load_drop_in(host)));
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
