//! Finds processes by name in `/proc`.

use alloc::format;
use alloc::string::String;

use crate::error::Result;
use crate::host::Host;

/// The kernel keeps this many bytes of the name of a process.
const MAX_NAME: usize = 15;

/// Whether any process has this name.
///
/// # Errors
/// When `/proc` cannot be read, or shows no processes.
pub(crate) fn is_running(name: &str, host: &dyn Host) -> Result<bool> {
    let entries = host.list("/proc")?;
    let is_number = |entry: &&String| entry.bytes().all(|byte| byte.is_ascii_digit());
    let mut processes = entries.iter().filter(is_number);
    Ok(processes.any(|process| has_name(process, name, host)))
}

/// Whether a process exists and has this name.
pub(crate) fn has_name(process: &str, name: &str, host: &dyn Host) -> bool {
    let comm = host.read(&format!("/proc/{process}/comm"), 64);
    let wanted = name.as_bytes();
    let wanted = wanted.get(..MAX_NAME).unwrap_or(wanted);
    comm.is_ok_and(|comm| comm.strip_suffix(b"\n").unwrap_or(&comm) == wanted)
}
