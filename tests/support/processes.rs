//! The state of other processes, for tests that wait for it to change.

use std::process::{Child, Command, Output};

use super::waiting::{in_time, wait_until};

/// A field of `/proc/ID/status`. `None` if the process does not exist.
fn status(id: u32, field: &str) -> Option<String> {
    let text = std::fs::read_to_string(format!("/proc/{id}/status")).ok()?;
    let value = text.lines().find_map(|line| line.strip_prefix(field))?;
    Some(value.trim().to_owned())
}

/// Whether a process has ended. A zombie has.
pub fn has_ended(id: u32) -> bool {
    status(id, "State:").is_none_or(|state| state.starts_with(['Z', 'X']))
}

/// Waits until a process is blocked in a wait of its own. Returns false if it ends instead.
pub fn falls_asleep(id: u32) -> bool {
    let is_asleep = || status(id, "State:").is_some_and(|state| state.starts_with('S'));
    wait_until("a process to wait", || is_asleep() || has_ended(id));
    !has_ended(id)
}

/// Sends a signal, such as `-TERM`.
pub fn signal(process: &Child, name: &str) {
    let id = process.id().to_string();
    let sent = Command::new("kill").args([name, &id]).status();
    assert!(sent.unwrap().success());
}

/// Sends INT, and waits until the process has acted on it. Otherwise two of them could merge.
pub fn interrupt(process: &Child) {
    const INT: u128 = 1 << (2 - 1);
    signal(process, "-INT");
    let id = process.id();
    let pending = || status(id, "ShdPnd:").map(|mask| u128::from_str_radix(&mask, 16).unwrap());
    wait_until("a process to take a signal", || {
        pending().is_none_or(|mask| mask & INT == 0) || has_ended(id)
    });
    falls_asleep(id);
}

/// Waits for the end of a process, and fails if it hangs.
#[track_caller]
pub fn finish(process: Child) -> Output {
    in_time(|| process.wait_with_output().unwrap())
}
