//! The runlevels of OpenRC in which a service is enabled.
//!
//! An init script does not specify its runlevel, so ccm records a service's runlevels when
//! disabling it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::Host;
use crate::resource::system::layout::Layout;
use crate::resource::system::optional::exists;
use crate::resource::types::service::unit::text_of;

/// The runlevels in which to enable the service `name`: those recorded when it was disabled, or
/// else its usual one.
pub(super) fn wanted(name: &str, host: &dyn Host) -> Result<Vec<String>> {
    let stored = record(name, host).map(|path| text_of(&path, host));
    let stored = stored.transpose()?.unwrap_or_default();
    let levels: Vec<String> = stored.split_whitespace().map(Into::into).collect();
    if levels.is_empty() {
        return Ok([usual(name, host)?.into()].into());
    }
    Ok(levels)
}

/// Remembers the runlevels of a service that is about to be disabled.
pub(super) fn remember(name: &str, levels: &[String], host: &mut dyn Host) -> Result<()> {
    match record(name, host) {
        Some(path) if levels != [usual(name, host)?] => {
            host.write_state(&path, levels.join(" ").as_bytes())
        }
        Some(path) if exists(&path, host)? => host.remove(&path),
        _ => Ok(()),
    }
}

/// The runlevel in which the installer of this system puts the service `name`.
fn usual(name: &str, host: &dyn Host) -> Result<&'static str> {
    let mut levels = Layout::of(host)?.runlevels.iter();
    let found = levels.find(|(_, names)| names.split(' ').any(|it| it == name));
    Ok(found.map_or("default", |(level, _)| level))
}

fn record(name: &str, host: &dyn Host) -> Option<String> {
    Some(format!("{}/runlevels/{name}", host.state_directory()?))
}
