//! Detects whether the system is still booting, and how far the boot has progressed.
//!
//! systemd can be queried. For other init systems, ccm looks for their boot processes. procd and
//! BusyBox run one script after the other, in the order of their names: the running script shows
//! how far the boot has progressed.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::Cell;
use core::time::Duration;

use super::optional::{leads_somewhere, optional, unless_refused};
use super::{command, processes};
use crate::error::Result;
use crate::host::{Command, Files, Host};
use crate::text::path;

/// What a run knows about the boot.
#[derive(Debug, Default)]
pub(crate) struct Boot {
    has_ended: Cell<bool>,
    was_seen: Cell<bool>,
}

/// How far the boot has come, relative to one of its scripts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Turn {
    /// The script has already run during this boot, or the boot has finished.
    Passed,
    /// The boot has yet to finish the script.
    Ahead {
        /// Whether the network and the other basic services have been started.
        is_late: bool,
    },
}

/// The process that runs the current boot step.
struct Step {
    process: u32,
    /// The name of the script, such as `S19dnsmasq`, if scripts run one after the other.
    script: Option<String>,
    age: Duration,
}

impl Boot {
    /// Determines whether the boot has finished running `script`, a name such as `S19dnsmasq`.
    ///
    /// A run that was not started by a boot script, such as the agent's, races with the boot. With
    /// `may_wait`, this waits until the boot has passed `script`, but gives up if a script runs too
    /// long.
    pub(crate) fn turn(&self, script: &str, may_wait: bool, host: &dyn Host) -> Result<Turn> {
        while !self.has_ended.get() && !host.is_in_chroot() {
            let Some((step, current)) = position(host)? else {
                self.end();
                break;
            };
            self.was_seen.set(true);
            let (is_own, is_late) = (is_ancestor(step.process, host)?, step.is_late());
            // A script that is waiting for this run does not count as stuck, unless it was stuck
            // before the run.
            let is_stuck = if is_own {
                is_late && step.age.saturating_sub(host.monotonic()) >= LATE_LIMIT
            } else {
                step.is_stuck()
            };
            if *current > *script || is_stuck {
                break;
            }
            if is_own || !may_wait || step.age >= PATIENCE || host.stop_requested().is_some() {
                return Ok(Turn::Ahead { is_late });
            }
            host.sleep(POLL_INTERVAL);
        }
        Ok(Turn::Passed)
    }

    /// Whether this run has seen the boot in progress. If so, the boot may have changed state that
    /// was read earlier.
    pub(crate) fn was_seen(&self) -> bool {
        self.was_seen.get()
    }

    /// Treats the boot as finished from now on.
    pub(crate) fn end(&self) {
        self.has_ended.set(true);
    }
}

/// Waits until the boot has ended, a time limit is over, or `is_moot` says that there is no reason
/// to wait any more.
pub fn await_end(is_moot: &dyn Fn() -> bool, host: &dyn Host) {
    let began = host.monotonic();
    // When the boot was last seen in progress, and when it was last seen before `rc.local`.
    let (mut seen, mut seen_early) = (began, began);
    while !is_moot() && host.stop_requested().is_none() {
        // If the check fails, assume that the boot goes on. The time limit ends the wait.
        let step = find_step(host);
        let is_early = matches!(&step, Ok(Some(step)) if step.script.is_some() && !step.is_late());
        let goes_on = !matches!(step, Ok(None)) || is_systemd_starting(host);
        let now = host.monotonic();
        if goes_on {
            seen = now;
        }
        if is_early {
            seen_early = now;
        }
        let since = |time| now.saturating_sub(time);
        if since(seen) >= QUIET || since(seen_early) >= LATE_LIMIT || since(began) >= LIMIT {
            return;
        }
        host.sleep(POLL_INTERVAL);
    }
}

/// Whether the boot is known not to have set up the network and the firewall yet.
pub(crate) fn is_before_network(host: &dyn Host) -> bool {
    match find_step(host) {
        Ok(Some(step)) if step.script.is_some() => !step.is_late() && !step.is_stuck(),
        Ok(Some(_)) => {
            let level = host.read("/run/openrc/softlevel", 256).unwrap_or_default();
            matches!(level.trim_ascii(), b"sysinit" | b"boot")
        }
        _ => ask_systemd("show --property=Job network.target", host)
            .strip_prefix("Job=")
            .is_some_and(|job| !matches!(job.trim(), "" | "0")),
    }
}

impl Step {
    fn is_late(&self) -> bool {
        self.script.as_deref().is_some_and(|it| it >= RC_LOCAL)
    }

    /// Whether this boot step has run for too long. The limit keeps a script that never returns
    /// from blocking all later runs.
    fn is_stuck(&self) -> bool {
        self.age >= if self.is_late() { LATE_LIMIT } else { LIMIT }
    }
}

/// Finds the running boot script. Retries shortly after boot, because there is a brief gap between
/// scripts.
fn position(host: &dyn Host) -> Result<Option<(Step, String)>> {
    let is_young = Status::of(1, host)?.is_some_and(|init| init.age < YOUNG);
    for attempt in 0..if is_young { ATTEMPTS } else { 1 } {
        if attempt > 0 {
            host.sleep(GAP);
        }
        let step = find_step(host)?;
        if let Some((script, step)) = step.and_then(|it| Some((it.script.clone()?, it))) {
            return Ok(Some((step, script)));
        }
    }
    Ok(None)
}

/// Searches all processes for the current boot step, preferring a boot script to the program that
/// launched it.
fn find_step(host: &dyn Host) -> Result<Option<Step>> {
    let mut found = None;
    for entry in optional(processes::list(host))?.unwrap_or_default() {
        let Ok(process) = entry.parse() else { continue };
        let words = command_line(process, host)?;
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let (script, needs_rcs) = match words[..] {
            [.., file, "boot"] if file.starts_with("/etc/rc.d/S") => (Some(file), false),
            [file, "start"] if file.starts_with("/etc/init.d/S") => (Some(file), true),
            [file, ..] if DRIVERS.contains(&file) || path::name(file) == "openrc" => (None, false),
            _ => continue,
        };
        // Skip forked subshells: a background loop left by a script keeps that script's command
        // line.
        let Some(status) = Status::of(process, host)?.filter(|it| !it.is_fork) else {
            continue;
        };
        // Skip the processes of containers, whose boot is not this system's.
        if depth(&entry, host)? > depth("self", host)? {
            continue;
        }
        if needs_rcs
            && command_line(status.parent, host)?
                .first()
                .is_none_or(|it| it != RCS)
        {
            continue;
        }
        found = Some(Step {
            process,
            script: script.map(|it| path::name(it).into()),
            age: status.age,
        });
        if script.is_some() {
            break;
        }
    }
    Ok(found)
}

/// The command line of a process, without the leading shell if it is a script.
fn command_line(process: u32, host: &dyn Host) -> Result<Vec<String>> {
    let line = processes::text(&process, "cmdline", host)?;
    let is_shell = |word: &&str| processes::SHELLS.contains(&path::name(word)) || *word == "-e";
    let words = line.split_terminator('\0').skip_while(is_shell);
    Ok(words.map(String::from).collect())
}

/// The number of PID namespaces that a process is in.
fn depth(process: &str, host: &dyn Host) -> Result<usize> {
    let status = processes::text(&process, "status", host)?;
    let ids = status.lines().find_map(|line| line.strip_prefix("NSpid:"));
    Ok(ids.map_or(1, |ids| ids.split_whitespace().count()))
}

fn is_ancestor(process: u32, host: &dyn Host) -> Result<bool> {
    let own = unless_refused(host.read_link("/proc/self"))?;
    let mut next = own.and_then(|it| it.parse().ok());
    for _ in 0..MAX_ANCESTORS {
        match next {
            Some(id) if id != process => next = Status::of(id, host)?.map(|it| it.parent),
            _ => break,
        }
    }
    Ok(next == Some(process))
}

fn is_systemd_starting(host: &dyn Host) -> bool {
    let state = ask_systemd("is-system-running", host);
    matches!(state.trim(), "initializing" | "starting")
}

/// The output of `systemctl`; empty if systemd does not run.
fn ask_systemd(arguments: &str, host: &dyn Host) -> String {
    if !matches!(leads_somewhere("/run/systemd/system", host), Ok(true)) {
        return String::new();
    }
    let command = Command {
        program: "systemctl".into(),
        arguments: arguments.split(' ').map(String::from).collect(),
        environment: command::environment(host),
        timeout: Some(PATIENCE),
        ..Command::default()
    };
    String::from_utf8_lossy(&host.ask(&command).unwrap_or_default().stdout).into_owned()
}

/// The fields of `/proc/PID/stat` that are needed here.
struct Status {
    parent: u32,
    /// Whether the process has forked without calling `exec`.
    is_fork: bool,
    age: Duration,
}

impl Status {
    fn of(process: u32, host: &dyn Host) -> Result<Option<Self>> {
        let uptime = uptime(host)?;
        // In LXC, the uptime is the container's but start times count from the host's boot. So use
        // this process's start time plus its age as a lower bound for the current time.
        let own = started(&processes::text(&"self", "stat", host)?).unwrap_or(0);
        let earliest = own.saturating_add(host.monotonic().as_secs());
        let now = uptime.unwrap_or(0).max(earliest);
        Ok(Self::parse(&processes::text(&process, "stat", host)?, now))
    }

    fn parse(stat: &str, now: u64) -> Option<Self> {
        const PF_FORKNOEXEC: u64 = 0x40;
        Some(Self {
            parent: field(stat, 1)?.try_into().ok()?,
            is_fork: field(stat, 6)? & PF_FORKNOEXEC != 0,
            age: Duration::from_secs(now.saturating_sub(started(stat)?)),
        })
    }
}

/// The kernel's id of this boot. It is empty without /proc.
#[must_use]
pub fn boot_id(files: &dyn Files) -> String {
    let id = files.read("/proc/sys/kernel/random/boot_id", 64);
    String::from_utf8_lossy(&id.unwrap_or_default())
        .trim()
        .into()
}

/// The seconds since the boot.
pub(crate) fn uptime(host: &dyn Host) -> Result<Option<u64>> {
    let text = unless_refused(host.read("/proc/uptime", 256))?.unwrap_or_default();
    let text = String::from_utf8_lossy(&text);
    Ok(text
        .split('.')
        .next()
        .and_then(|seconds| seconds.parse().ok()))
}

/// Extracts a process's start time, in seconds since boot, from the contents of `/proc/PID/stat`.
fn started(stat: &str) -> Option<u64> {
    const TICKS_PER_SECOND: u64 = 100;
    Some(start_ticks(stat)? / TICKS_PER_SECOND)
}

/// As [`started`], in clock ticks.
pub(crate) fn start_ticks(stat: &str) -> Option<u64> {
    field(stat, 19)
}

/// Parses a numeric field of `/proc/PID/stat`, counting from after the command name, which may
/// contain spaces and parentheses.
fn field(stat: &str, at: usize) -> Option<u64> {
    let (_, fields) = stat.rsplit_once(") ")?;
    fields.split(' ').nth(at)?.parse().ok()
}

/// The script of OpenWrt that runs `/etc/rc.local`.
pub(crate) const RC_LOCAL: &str = "S95done";
const RCS: &str = "/etc/init.d/rcS";
/// The scripts that run the boot of BusyBox, SysV init and runit.
const DRIVERS: [&str; 4] = [RCS, "/etc/init.d/rc", "/lib/init/rc", "/etc/runit/1"];
/// The longest wait for the end of a boot.
const LIMIT: Duration = Duration::from_secs(300);
/// The maximum wait once the boot has reached [`RC_LOCAL`], and for init systems that order service
/// starts themselves.
const LATE_LIMIT: Duration = Duration::from_secs(60);
/// How long a run waits for one script.
const PATIENCE: Duration = Duration::from_secs(20);
/// The boot is considered finished once no boot process has been seen for this long. This covers
/// the gap between runlevels.
const QUIET: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// While init is younger than this, the search for a boot script is tried [`ATTEMPTS`] times,
/// [`GAP`] apart.
const YOUNG: Duration = Duration::from_secs(600);
const ATTEMPTS: usize = 4;
const GAP: Duration = Duration::from_millis(40);
const MAX_ANCESTORS: usize = 64;
