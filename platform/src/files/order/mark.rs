//! Shows the next run that a killed one has left changes unflushed.
//!
//! That run finds those files as wanted, and would not flush them before its commands and its
//! result. The mark is a file in `/run` that holds the number of the device.

use std::fs;

use ccm_core::text::mount_table::Info;

use super::file_systems::number;
use crate::lock::run_directory;
use crate::open::open_directory;
use crate::os::wide::fstat;
use crate::writable::mount_table;

/// Notes that a change on `device` is not flushed. Without a place for the mark, the kernel's own
/// commit follows within seconds.
pub(super) fn set(device: u64) {
    let _ = path().map(|path| fs::write(path, number(device)));
}

/// Notes that all changes are flushed. A mark that stays only causes one flush more.
pub(super) fn clear() {
    let _ = path().map(fs::remove_file);
}

/// Flushes the file system that a mark names. A `sync` of all could hang on a server that a trial
/// has cut off.
pub(in crate::files) fn flush_after_kill() {
    let Some(Ok(device)) = path().map(fs::read_to_string) else {
        return;
    };
    let table = mount_table();
    let mounts = table.lines().filter_map(Info::parse);
    for mount in mounts.filter(|mount| mount.number == device) {
        // Another mount may hide this one.
        if let Ok(top) = open_directory(&mount.entry.point)
            && fstat(&top).is_ok_and(|status| number(status.st_dev) == device)
        {
            // Ignore an error: a disk that fails here also fails the next change.
            let _ = nix::unistd::syncfs(top);
            break;
        }
    }
    clear();
}

fn path() -> Option<String> {
    Some(run_directory()? + "/ccm-unflushed")
}
