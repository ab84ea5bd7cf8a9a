//! Private caches in the run directory. Errors are ignored, since a lost cache only costs time.

use ccm_core::host::Files;

use crate::{Linux, lock, root, trusted};

/// The path of a cache. A user without a run directory, as under cron, has it among the state.
pub(crate) fn path(name: &str) -> Option<String> {
    Some(format!("{}/{name}", directory()?))
}

pub(crate) fn read(name: &str) -> Option<String> {
    trusted::text(&directory()?, name, LARGEST).ok()?
}

/// Stores a cache if it has changed. An empty cache is removed.
pub(crate) fn write(name: &str, text: &str, host: &mut Linux) {
    let _ = match path(name).filter(|_| read(name).unwrap_or_default() != text) {
        Some(path) if text.is_empty() => host.remove(&path),
        Some(path) => host.write_state(&path, text.as_bytes()),
        None => Ok(()),
    };
}

/// An image has no such directory, since its /run may be a part of it.
fn directory() -> Option<String> {
    lock::run_directory()
        .or_else(trusted::state)
        .filter(|_| !root::is_offline())
}

const LARGEST: u64 = 1 << 20;
