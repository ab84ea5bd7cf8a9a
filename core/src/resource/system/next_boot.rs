//! Helpers that prepare an offline system for its next boot.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::real_path;
use crate::error::Result;
use crate::host::Host;
use crate::text::path;

/// The file name of an offline system's init program, such as `systemd` or `busybox`. `None` if
/// there is no init, or if the system is running, in which case `/run` is a better indicator.
pub(crate) fn first_program(host: &dyn Host) -> Result<Option<String>> {
    if !host.is_offline() {
        return Ok(None);
    }
    let program = real_path::of("/sbin/init", host)?;
    Ok(host.stat(&program)?.map(|_| path::name(&program).into()))
}

/// The warning for a resource with `persist: false` on a system that is not running.
pub(crate) fn unless_persistent(persist: bool, name: &str, host: &dyn Host) -> Vec<String> {
    let warning =
        || format!("{name} is left out: it has `persist: false`, and this system is not running");
    Vec::from_iter((!persist && host.is_in_chroot()).then(warning))
}
