//! Whether the process of a service runs, read from its pid file and from `/proc`.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use super::init::{Answer, Question, Report, Sign};
use super::script::{Script, Status};
use super::unit::{POLL_INTERVAL, Unit, has_passed};
use super::{instances, mark};
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::boot::start_ticks;
use crate::resource::system::optional::{any, exists, filter, leads_somewhere, unless_refused};
use crate::resource::system::processes::{self, has_name, is_running};
use crate::resource::system::real_path;
use crate::text::path;

/// How long a daemon may need to end after a restart command has returned.
pub(super) const END_TIMEOUT: Duration = Duration::from_secs(15);
/// Binaries that start another program in their place, or leave its number in the pid file.
const LAUNCHERS: [&str; 16] = [
    "busybox", "chpst", "chroot", "chrt", "daemon", "ionice", "nice", "nohup", "runuser",
    "setpriv", "setsid", "stdbuf", "su", "sudo", "taskset", "unshare",
];

/// A pid file, and the process id in it.
struct PidFile {
    path: String,
    pid: u32,
}

/// The process id in a pid file.
pub(super) fn recorded(pid_file: &str, host: &dyn Host) -> Result<Option<u32>> {
    // An unreadable file is not an error: callers then search by process name, or ask the script.
    let text = unless_refused(host.read(pid_file, 32))?.unwrap_or_default();
    Ok(String::from_utf8_lossy(&text).trim().parse().ok())
}

/// Predicts the script's `status` result from the pid file and `/proc`. Returns `None` if they are
/// inconclusive: a stale pid file may refer to another process by now, and a process may be running
/// without a pid file.
pub(super) fn proven(status: &Status, host: &dyn Host) -> Result<Option<Report>> {
    let program = path::name(&status.program);
    let (word, answer) = match recorded(&status.pid_file, host)? {
        Some(pid) if has_name(&pid.to_string(), program, host)? && is_alive(pid, host)? => {
            ("running", Answer::Yes)
        }
        None if is_absent(program, host)? => ("not running", Answer::No),
        _ => return Ok(None),
    };
    Ok(Some(Report { word, answer }))
}

/// Whether no process is named `program`. Returns `false` if `/proc` does not show processes.
fn is_absent(program: &str, host: &dyn Host) -> Result<bool> {
    Ok(leads_somewhere("/proc/self", host)? && !is_running(program, host)?)
}

/// Whether a service is running, for scripts without a `status` command. Uses the pid file if there
/// is one, and otherwise the process name.
pub(super) fn runs_unaided(unit: &Unit, script: &Script, host: &dyn Host) -> Result<Report> {
    match in_pid_file(&unit.name, script, host)? {
        Some(file) if has_daemon(&file, unit, script, host)? => {
            Ok(Report::new("running", Answer::Yes))
        }
        Some(_) => Ok(Report::DEAD),
        None if needs_pid_file(script) => Ok(Report::new("not running", Answer::No)),
        None => {
            let mut processes = unit.clone();
            processes.name = names(unit, script).join(" ");
            let report = processes.ask(&BY_NAME, host)?;
            if report.answer == Answer::Yes && instances::are_all_of_others(unit, script, host)? {
                return Ok(Report::new("not running", Answer::No));
            }
            Ok(report)
        }
    }
}

/// Whether the script is that of an ssh server with a pid file. A session has the name of its
/// server, and outlives it.
pub(super) fn needs_pid_file(script: &Script) -> bool {
    is_ssh_server(script) && !script.pid_files.is_empty()
}

fn is_ssh_server(script: &Script) -> bool {
    (script.processes.iter()).any(|name| matches!(&**name, "dropbear" | "sshd"))
}

/// The names that the daemon may have. `syslog` also starts `klogd`, but stands for `syslogd`.
fn names<'a>(unit: &Unit, script: &'a Script) -> &'a [String] {
    let mut all = script.processes.iter();
    let main = all.find(|name| name.strip_suffix('d') == Some(&unit.name));
    main.map_or(&script.processes, core::slice::from_ref)
}

/// Whether the process in a pid file lives, and is the one for which the file was written.
fn has_daemon(file: &PidFile, unit: &Unit, script: &Script, host: &dyn Host) -> Result<bool> {
    if !is_alive(file.pid, host)? || is_foreign(file.pid, script, host)? {
        return Ok(false);
    }
    let Some((written, ticks)) = identity(file, host)? else {
        return Ok(true);
    };
    let record = mark::process(unit, host)?;
    Ok(record
        .strip_prefix(&written)
        .is_none_or(|first| first == ticks))
}

/// The number and date of a pid file, and the start of its process. The date is never compared with
/// the start, since the clock may have stepped between them.
fn identity(file: &PidFile, host: &dyn Host) -> Result<Option<(String, String)>> {
    let ticks = start_ticks(&processes::text(&file.pid, "stat", host)?);
    let date = host.stat_target(&file.path)?.map(|found| found.modified);
    Ok(date.zip(ticks).map(|(date, ticks)| {
        let written = format!("{} {}.{:09} ", file.pid, date.seconds, date.nanos);
        (written, ticks.to_string())
    }))
}

/// Records the process in a new pid file, unless [`is_foreign`] can tell it from a later one with
/// the same number.
pub(super) fn record(unit: &Unit, host: &mut dyn Host) -> Result<()> {
    // `enable` may have renamed the script.
    let script = Unit::find(&unit.name, unit.init, host)?.read_script(host)?;
    let has_binary = |program: &String| binary(program, host).is_some();
    let has_binaries = !script.programs.is_empty() && script.programs.iter().all(has_binary);
    if !has_binaries
        && unit.init.rules.reads_pid_file(unit, &script)
        && let Some(file) = in_pid_file(&unit.name, &script, host)?
        && let Some((written, ticks)) = identity(&file, host)?
        && !mark::process(unit, host)?.starts_with(&written)
    {
        mark::set_process(unit, &(written + &ticks), host)?;
    }
    Ok(())
}

/// Whether another program has taken the number in a stale pid file. That is only known if the
/// script starts binaries: the process of a wrapper has another name.
fn is_foreign(pid: u32, script: &Script, host: &dyn Host) -> Result<bool> {
    let pid = pid.to_string();
    if script.programs.is_empty() || any(&script.processes, |name| has_name(&pid, name, host))? {
        return Ok(false);
    }
    let Ok(running) = host.read_link(&format!("/proc/{pid}/exe")) else {
        return Ok(false);
    };
    // An upgrade may have replaced the binary, or the target of its link.
    if running.ends_with(" (deleted)") {
        return Ok(false);
    }
    // The script may start its daemon in any way. Nearly all scripts name `sleep`.
    let is_named = |name: &str| name != "sleep" && (script.has(name) || script.has_program(name));
    if is_named(path::name(&running)) || is_named(processes::text(&pid, "comm", host)?.trim()) {
        return Ok(false);
    }
    let is_other_binary =
        |program: &String| binary(program, host).is_some_and(|real| real != running);
    Ok(script.programs.iter().all(is_other_binary))
}

/// The real path of a program, if it is a binary that runs under its own name.
fn binary(program: &str, host: &dyn Host) -> Option<String> {
    let real = real_path::of(&host.find(program)?, host).ok()?;
    let is_binary = host.read_start(&real, 4).ok()? == b"\x7fELF";
    (is_binary && !LAUNCHERS.contains(&path::name(program))).then_some(real)
}

/// The living process of a script's daemon, from its pid file.
pub(super) fn recorded_daemon(
    unit: &Unit,
    script: &Script,
    host: &dyn Host,
) -> Result<Option<u32>> {
    let Some(file) = in_pid_file(&unit.name, script, host)? else {
        return Ok(None);
    };
    Ok(has_daemon(&file, unit, script, host)?.then_some(file.pid))
}

/// The living process of a script's daemon, from its pid file or else by its name.
pub(super) fn living(unit: &Unit, host: &dyn Host) -> Result<Option<u32>> {
    let script = unit.read_script(host)?;
    if in_pid_file(&unit.name, &script, host)?.is_some() {
        return recorded_daemon(unit, &script, host);
    }
    if is_ssh_server(&script) || !script.has_daemon() {
        return Ok(None);
    }
    let found = instances::without_others(by_name(unit, &script, host)?, unit, &script, host)?;
    Ok(found.into_iter().min())
}

/// The processes that have a name of a script's daemon.
pub(super) fn by_name(unit: &Unit, script: &Script, host: &dyn Host) -> Result<Vec<u32>> {
    // The script of an agent names the program that performs this run.
    let is_own = |name: &String| has_name("self", name, host);
    let is_daemon = |pid: &String| {
        any(names(unit, script), |name| {
            Ok(has_name(pid, name, host)? && !is_own(name)?)
        })
    };
    let found = filter(processes::list(host).unwrap_or_default(), is_daemon)?;
    Ok(found.iter().filter_map(|pid| pid.parse().ok()).collect())
}

/// Waits while the process `old` lives and the service has no other one, at most for `limit`. A
/// restart command may return before the old daemon has ended, and a script may also keep it.
pub(super) fn await_end(unit: &Unit, old: u32, limit: Duration, host: &dyn Host) -> Result<()> {
    let began = host.monotonic();
    while is_alive(old, host)?
        && unit
            .init
            .rules
            .process(unit, host)?
            .is_none_or(|now| now == old)
        && !has_passed(limit, began, host)
    {
        host.sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// The process id in the pid file of a script-based service.
pub(super) fn of_script(unit: &Unit, host: &dyn Host) -> Result<Option<u32>> {
    let file = in_pid_file(&unit.name, &unit.read_script(host)?, host)?;
    Ok(file.map(|file| file.pid))
}

/// The first pid file with a number that the script names, falling back to `NAME.pid` in `/run` or
/// `/var/run`.
fn in_pid_file(name: &str, script: &Script, host: &dyn Host) -> Result<Option<PidFile>> {
    let usual = ["/run", "/var/run"].map(|folder| format!("{folder}/{name}.pid"));
    for path in script.pid_files.iter().chain(&usual) {
        if let Some(pid) = recorded(path, host)? {
            let path = path.clone();
            return Ok(Some(PidFile { path, pid }));
        }
    }
    Ok(None)
}

/// Whether a process exists and is not a zombie. A daemon that ccm has started is ccm's child, so
/// after exiting it remains a zombie until ccm runs its next command.
pub(super) fn is_alive(pid: u32, host: &dyn Host) -> Result<bool> {
    let is_zombie = processes::text(&pid, "status", host)?.contains("\nState:\tZ");
    Ok(!is_zombie && exists(&format!("/proc/{pid}"), host)?)
}

/// Parses the process id that follows `label` in `text`.
pub(super) fn after(label: &str, text: &str) -> Option<u32> {
    let (_, rest) = text.split_once(label)?;
    rest.split(|letter: char| !letter.is_ascii_digit())
        .next()?
        .parse()
        .ok()
}

/// Finds a process with `pidof`. Here `<name>` stands for all names that the process may have.
const BY_NAME: Question = Question {
    line: "pidof <name>",
    parse: None,
    answers: &[
        (Sign::Code(0), "running", Answer::Yes),
        (Sign::Code(1), "not running", Answer::No),
    ],
};
