//! Distinguishes the daemon of an init script from other instances of its program.
//!
//! While a script's pid file is missing, its daemon is searched by name. That search must leave out
//! the processes that the pid files of other scripts name, as for two `httpd` of BusyBox.

use alloc::vec::Vec;

use super::process::{after, by_name, recorded};
use super::script::Script;
use super::unit::{Unit, text_of};
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::processes;
use crate::text::path;

/// Whether processes have the name of a script's daemon, and other scripts have started them all.
pub(super) fn are_all_of_others(unit: &Unit, script: &Script, host: &dyn Host) -> Result<bool> {
    if script.pid_files.is_empty() {
        return Ok(false);
    }
    let found = by_name(unit, script, host)?;
    Ok(!found.is_empty() && without_others(found, unit, script, host)?.is_empty())
}

/// Those processes `found` by name that are neither the daemon of another script nor its children.
pub(super) fn without_others(
    found: Vec<u32>,
    unit: &Unit,
    script: &Script,
    host: &dyn Host,
) -> Result<Vec<u32>> {
    if found.is_empty() || script.pid_files.is_empty() {
        return Ok(found);
    }
    let (claimed, own_name) = (
        daemons_of_others(unit, host)?,
        processes::text(&"self", "comm", host)?,
    );
    let mut rest = Vec::new();
    for &pid in &found {
        let mut above = pid;
        // Only the workers of one daemon are followed up, since an ssh server is above much else.
        for _ in 0..found.len() {
            if claimed.contains(&above) || !found.contains(&above) {
                break;
            }
            let status = processes::text(&above, "status", host)?;
            above = after("\nPPid:\t", &status).unwrap_or_default();
        }
        // The agent is the parent of the daemons that it has started.
        if !claimed.contains(&above) || processes::text(&above, "comm", host)? == own_name {
            rest.push(pid);
        }
    }
    Ok(rest)
}

/// The process ids in the pid files that the other scripts beside that of `unit` name.
fn daemons_of_others(unit: &Unit, host: &dyn Host) -> Result<Vec<u32>> {
    let (folder, mut pids) = (path::parent(&unit.script), Vec::new());
    for name in host.list(&folder)? {
        let path = path::join(&[&folder, &name]);
        let read = |text: &str| Script::read(text, &name, &|sourced| text_of(sourced, host));
        // A script that cannot be read claims no process.
        if path != unit.script
            && matches!(host.stat_target(&path), Ok(Some(found)) if found.mode & 0o111 != 0)
            && let Ok(script) = text_of(&path, host).and_then(|text| read(&text))
        {
            for pid_file in &script.pid_files {
                pids.extend(recorded(pid_file, host)?);
            }
        }
    }
    Ok(pids)
}
