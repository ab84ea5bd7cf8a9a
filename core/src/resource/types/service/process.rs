//! Whether the process of a service runs, read from its pid file and from `/proc`.

use alloc::string::{String, ToString};

use super::init::{Answer, Report};
use super::script::Status;
use crate::host::Host;
use crate::resource::system::processes::{has_name, is_running};
use crate::text::path;

/// The process id in a pid file.
pub(super) fn recorded(pid_file: &str, host: &dyn Host) -> Option<u32> {
    let text = host.read(pid_file, 32).ok()?;
    String::from_utf8_lossy(&text).trim().parse().ok()
}

/// What a script would answer to `status`. `None` if the files do not prove it: a pid file that was
/// left behind may have the number of another process by now, and without a pid file the process
/// may still run.
pub(super) fn proven(status: &Status, host: &dyn Host) -> Option<Report> {
    let program = path::name(&status.program);
    let (word, answer) = match recorded(&status.pid_file, host) {
        Some(pid) if has_name(&pid.to_string(), program, host) => ("running", Answer::Yes),
        None if is_absent(program, host) => ("not running", Answer::No),
        _ => return None,
    };
    Some(Report { word, answer })
}

/// Whether no process has the name of a program. `false` where `/proc` does not show processes.
fn is_absent(program: &str, host: &dyn Host) -> bool {
    let shows_processes = matches!(host.stat_target("/proc/self"), Ok(Some(_)));
    shows_processes && matches!(is_running(program, host), Ok(false))
}
