//! Shows the next run that a killed one has left changes unflushed.
//!
//! That run finds those files as wanted, and would not flush them before its commands and its
//! result. The mark is an empty file in RAM, since a boot settles the question.

use std::fs::{self, File};

use crate::lock::run_directory;

/// Notes that a change is not flushed. Without a place for the mark, the kernel's own commit follows
/// within seconds.
pub(super) fn set() {
    let _ = path().map(File::create_new);
}

/// Notes that all changes are flushed. A mark that stays only causes one flush more.
pub(super) fn clear() {
    let _ = path().map(fs::remove_file);
}

/// Flushes all file systems if a run has left its mark.
pub(in crate::files) fn flush_after_kill() {
    if path().is_some_and(|path| fs::exists(path).unwrap_or(false)) {
        nix::unistd::sync();
        clear();
    }
}

fn path() -> Option<String> {
    Some(run_directory()? + "/ccm-unflushed")
}
