//! Collects what a daemon has logged since ccm acted on it, to include in the error if the service
//! fails.
//!
//! This module drops whole lines and never truncates one, because a truncated secret could not be
//! recognized and redacted. `secrets` shortens long lines afterwards.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::inits::INITS;
use super::unit::Unit;
use super::{later, secrets};
use crate::error::Error;
use crate::host::{Command, Host, Output, Timestamp};
use crate::resource::system::command;
use crate::resource::system::related::Related;
use crate::resource::{Common, RunCache, provider};
use crate::text::printed::condensed;

/// Adds the log of a service to the error of its health check. The log begins where ccm has acted
/// on the service, or else at `since`.
pub(super) fn add_to(
    error: Error,
    since: Timestamp,
    common: &Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Error {
    let init = provider::choose(INITS, common.provider.as_deref(), host);
    let Ok(unit) = init.and_then(|init| Unit::find(&common.name, init, host)) else {
        return error;
    };
    let started = later::of(cache).latest().filter(|it| it.name == unit.name);
    let log = started.unwrap_or(Unit { since, ..unit }).explain(host);
    let Some(log) = log.strip_prefix("; ") else {
        return error;
    };
    let related = Related::of(common);
    secrets::redact(error.with_hint(log), &common.name, &related, cache, host)
}

/// The daemon's lines in the journal. Falls back to systemd's lines about the daemon, and then to
/// the output of `systemctl status`.
pub(super) fn journal(unit: &Unit, host: &dyn Host) -> String {
    // Avoid `--lines`: with `--since`, journalctl would print the first lines, not the last.
    let line = format!(
        "journalctl --quiet --all --output=short-unix --since=@{}.{:06} --unit=<name>",
        unit.since.seconds,
        unit.since.nanos / 1000
    );
    let log = read(unit, &line, host);
    let is_own = |line: &&str| !line.contains(" systemd[1]: ");
    let has_own = log.lines().any(|line| is_own(&line));
    let lines = log.lines().rev().filter(|line| is_own(line) == has_own);
    // Strip each line's prefix. Continuation lines of a message have only an indent.
    let text = last_lines(&mut lines.filter_map(|line| {
        line.strip_prefix(' ')
            .or_else(|| Some(line.split_once(": ")?.1))
    }));
    if !text.is_empty() {
        return text;
    }
    last_lines(&mut read(unit, STATUS, host).lines().rev())
}

/// The service's lines in OpenWrt's log: those from a program whose name contains the service name
/// or appears in the init script.
pub(super) fn logread(unit: &Unit, host: &dyn Host) -> String {
    let script = unit.script_text(host).unwrap_or_default();
    let log = read(unit, "logread -t", host);
    let since = (unit.since.seconds, i64::from(unit.since.nanos / 1_000_000));
    // A line is `DATE [SECONDS.MILLISECONDS] LEVEL PROGRAM[PID]: MESSAGE`.
    last_lines(&mut log.lines().rev().filter_map(|line| {
        let (head, message) = line.split_once(": ")?;
        let mut numbers = head.split(['[', '.', ']']).map(str::parse::<i64>);
        let time = (numbers.nth(1)?.ok()?, numbers.next()?.ok()?);
        let program = head.rsplit(' ').next()?.split('[').next()?;
        let is_own = program.contains(&unit.name) || script.contains(&format!("/{program}"));
        (is_own && time >= since).then_some(message)
    }))
}

/// Advice for a script of SysV init that sends the output of its daemon to /dev/null.
pub(super) fn discarded(unit: &Unit, host: &dyn Host) -> String {
    match unit.read_script(host) {
        Ok(script) if script.has("--background") && !script.has("--no-close") => {
            "; the script hides what the daemon prints: see the daemon's log file, or start the \
             daemon by hand"
                .into()
        }
        _ => String::new(),
    }
}

/// The last lines of a command's output. Standard error has priority within the line limit.
pub(super) fn printed(output: &Output) -> String {
    let mut room = LINES;
    command::said_with(output, &mut |stream| {
        let text = condensed(&whole_lines(stream));
        let lines: Vec<&str> = text.lines().collect();
        let last = &lines[lines.len().saturating_sub(room)..];
        room -= last.len();
        last.join("\n")
    })
}

/// The standard output of a command; empty if its program is not installed.
fn read(unit: &Unit, line: &str, host: &dyn Host) -> String {
    let command = unit.question(line, host);
    if command::locate(&command.program, host).is_none() {
        return String::new();
    }
    whole_lines(&host.ask(&command).unwrap_or_default().stdout)
}

/// Decodes a command's output. The host keeps only the end of long output, so in that case the
/// first line may be incomplete and is dropped.
fn whole_lines(stream: &[u8]) -> String {
    let text = String::from_utf8_lossy(stream);
    if stream.len() < Command::KEPT {
        return text.into_owned();
    }
    text.split_once('\n').unwrap_or_default().1.into()
}

/// Formats the end of a log from `lines`, which come newest first. Duplicates are dropped, because
/// a restarted daemon repeats its messages.
fn last_lines(lines: &mut dyn Iterator<Item = &str>) -> String {
    let mut shown = Vec::new();
    for line in lines.map(str::trim) {
        if shown.len() < LINES && !line.is_empty() && !shown.contains(&line) {
            shown.insert(0, line);
        }
    }
    if shown.is_empty() {
        return String::new();
    }
    format!("; log: {}", shown.join("\n"))
}

const LINES: usize = 20;
/// The fallback command for a machine without a journal. It omits log lines, which could predate
/// the service's start.
const STATUS: &str = "systemctl status --system --no-pager --full --lines=0 --output=cat <name>";
