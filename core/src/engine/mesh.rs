//! Puts the two WireGuard files of a mesh to use, as part of their steps. They are recognized by
//! the aliases that `ccm mesh` gives them.

use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::Host;
use crate::resource::system::tunnel::{self, Tunnel};
use crate::resource::{Deltas, Ready, Taken};
use crate::roster::wireguard::{ALIAS, DROP_IN_ALIAS, PATH};

/// The interface that follows `resource`, if that is the mesh's configuration.
pub(super) fn tunnel(resource: &Ready, host: &dyn Host) -> Option<Tunnel> {
    let common = &*resource.common;
    if common.alias.as_deref() != Some(ALIAS) || &*common.name != PATH {
        return None;
    }
    Tunnel::open(host)
}

/// Finishes the step of a resource, and returns the warnings.
///
/// # Errors
/// If the interface does not follow its file.
pub(super) fn finish(
    resource: &Ready,
    tunnel: Option<Tunnel>,
    is_dry: bool,
    taken: &mut Taken,
    deltas: &mut Deltas,
    host: &mut dyn Host,
) -> Result<Vec<String>> {
    let (common, has_changed) = (&*resource.common, taken.would.is_some());
    let Some(mut tunnel) = tunnel else {
        let is_new = has_changed && !is_dry && common.alias.as_deref() == Some(DROP_IN_ALIAS);
        return Ok(Vec::from_iter(
            is_new.then(|| tunnel::load_drop_in(host)).flatten(),
        ));
    };
    let changes = match common.node("content").and_then(|node| node.text()) {
        None => false,
        Some(text) if is_dry => {
            if has_changed {
                tunnel.remember(host);
            }
            tunnel.foresee(text, host)?
        }
        Some(_) => tunnel.follow(host)?,
    };
    if changes && !has_changed {
        taken.would = Some("Would have updated the interface".into());
        deltas.name("interface");
    }
    Ok(tunnel.warnings)
}
