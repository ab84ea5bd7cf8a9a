//! BusyBox's numbered init scripts. `S50name` starts at boot, and is disabled by becoming `K50name`.
//!
//! While a `service` of the run sets `enable`, the two names are one file. The site decides its
//! content, and the service its first letter.

use alloc::string::String;

use super::manifests;
use crate::host::{Files, Host};
use crate::resource::RunCache;

/// The name of the service, if `path` is a script that the boot starts.
pub(crate) fn service_of(path: &str) -> Option<&str> {
    let rest = path.strip_prefix(ENABLED)?;
    let (number, name) = rest.split_at_checked(2)?;
    (number.bytes().all(|digit| digit.is_ascii_digit()) && !name.contains('/')).then_some(name)
}

/// The path that a disabled script has once it is enabled.
pub(crate) fn enabled_path(path: &str) -> Option<String> {
    let enabled = [ENABLED, path.strip_prefix(DISABLED)?].concat();
    service_of(&enabled).is_some().then_some(enabled)
}

/// Where the script `path` is, if it exists only under its disabled name.
pub(crate) fn renamed(path: &str, host: &dyn Files) -> Option<String> {
    service_of(path)?;
    let disabled = [DISABLED, path.strip_prefix(ENABLED)?].concat();
    let is_renamed = host.stat(path).ok()?.is_none() && host.stat(&disabled).ok()?.is_some();
    is_renamed.then_some(disabled)
}

/// As [`renamed`], if a service of the run decides about the name.
pub(crate) fn disabled(path: &str, cache: &RunCache, host: &dyn Host) -> Option<String> {
    let service = service_of(path)?;
    renamed(path, host).filter(|_| manifests::sets_enable(service, cache, host))
}

const ENABLED: &str = "/etc/init.d/S";
const DISABLED: &str = "/etc/init.d/K";
