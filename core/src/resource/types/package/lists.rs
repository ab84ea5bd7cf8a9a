//! The lists of what the sources of a manager offer. OpenWrt loses them at every boot, and a fresh
//! image of Debian has none.

use alloc::format;
use alloc::string::String;
use core::time::Duration;

use super::manager::Manager;
use super::together::Known;
use super::{Machine, call};
use crate::host::Host;
use crate::resource::system::command;
use crate::text::path;

/// Where a manager keeps its lists.
#[derive(Debug)]
pub(super) struct Lists {
    pub(super) folder: &'static str,
    /// A part of the names of the lists.
    pub(super) name: &'static str,
    /// Other paths that change with each refresh. A list that is still current keeps the time that
    /// its server gave it.
    pub(super) stamps: &'static [&'static str],
}

/// Whether the lists of a manager are missing, or older than a limit. A manager without lists of
/// its own fetches them when it needs them.
pub(super) fn are_due(
    manager: &Manager,
    limit: Option<Duration>,
    known: &Known,
    host: &dyn Host,
) -> bool {
    let Some(lists) = manager.lists.as_ref().filter(|_| !known.fetched.get()) else {
        return false;
    };
    let above = path::parent(lists.folder);
    if !exists(&above, host) {
        return false;
    }
    let names = host.list(lists.folder).unwrap_or_default();
    if !names.iter().any(|name| name.contains(lists.name)) {
        return true;
    }
    let modified = |path: &&str| Some(host.stat_target(path).ok()??.modified.seconds);
    let paths = lists.stamps.iter().chain([&lists.folder]);
    let newest = paths.filter_map(modified).max().unwrap_or_default();
    let age = u64::try_from(host.now().seconds.saturating_sub(newest)).unwrap_or_default();
    limit.is_some_and(|limit| {
        age >= limit.as_secs() || failure_mark(host).is_some_and(|mark| exists(&mark, host))
    })
}

/// Fetches the lists if they are due, once in a run. Returns whether they were due.
///
/// A failure is only a warning: the package may be in a cache or on a medium.
pub(super) fn refresh(
    manager: &Manager,
    limit: Option<Duration>,
    known: &Known,
    host: &mut dyn Host,
) -> bool {
    if !are_due(manager, limit, known, host) {
        return false;
    }
    known.fetched.set(true);
    let failure = update(manager, host).err();
    // Without the mark, the next attempt only comes later.
    let _stored = match failure_mark(host) {
        Some(mark) if failure.is_none() => host.remove(&mark),
        Some(mark) if limit.is_some() && !exists(&mark, host) => host.write_state(&mark, b""),
        _ => Ok(()),
    };
    known
        .warning
        .replace(failure.map(|reason| format!("the package lists may be old: {reason}")));
    true
}

fn update(manager: &Manager, host: &mut dyn Host) -> Result<(), String> {
    let program = manager.offer.needs.first().copied().unwrap_or_default();
    let line = format!("{program} update");
    let output = call(&line, "", "", Machine::Act(host)).map_err(|error| format!("{error}"))?;
    // apt exits with 0 if a server cannot be reached.
    if output.code != 0 || String::from_utf8_lossy(&output.stderr).contains("Failed to fetch") {
        return Err(format!("{line} failed{}", command::said(&output)));
    }
    Ok(())
}

/// A file that exists after a refresh has failed. A failed one also changes the times of the lists.
fn failure_mark(host: &dyn Host) -> Option<String> {
    Some(host.volatile_directory()? + "/stale-package-lists")
}

fn exists(path: &str, host: &dyn Host) -> bool {
    matches!(host.stat_target(path), Ok(Some(_)))
}
