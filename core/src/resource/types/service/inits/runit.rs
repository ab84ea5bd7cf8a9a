//! runit: Void Linux, and containers.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::Rules;
use crate::error::Result;
use crate::host::{Attributes, Content, Host};
use crate::resource::system::optional::{any, leads_somewhere};
use crate::resource::system::processes;
use crate::resource::types::service::action::Verb;
use crate::resource::types::service::all::{Layout, Overview};
use crate::resource::types::service::init::Answer::{
    Failing, Missing, No, Soon, Unknown, Unwatched, Yes,
};
use crate::resource::types::service::init::Sign::{Holds, Word};
use crate::resource::types::service::init::{Boots, Init, Question, Report};
use crate::resource::types::service::later::Started;
use crate::resource::types::service::unit::{POLL_INTERVAL, Unit, has_passed, text_of};
use crate::resource::types::service::{Service, links, own, process};
use crate::resource::{Done, ProviderInfo};

pub(in crate::resource::types::service) const INIT: Init = Init {
    info: ProviderInfo {
        name: "runit",
        needs: &["sv"],
        home: &["/run/runit"],
    },
    first_programs: &["runit-init", "runit"],
    act: "sv <verb> <name>",
    has_scripts: false,
    runs: Question {
        line: "sv status <name>",
        parse: Some(wish),
        answers: &[
            (Word, "run", Yes),
            (Word, "down", No),
            (Word, "finish", Soon),
            (
                Holds("change to service directory"),
                "not linked",
                Unwatched,
            ),
            // runit notices a new link within five seconds.
            (Holds("open supervise/ok"), NOT_WATCHED, Soon),
            (Holds("runsv not running"), NOT_WATCHED, Soon),
        ],
    },
    all: Some(Overview {
        line: "sv status <names>",
        layout: Layout::Lines,
    }),
    explain: None,
    checks: &[],
    boots: Boots::Watched,
    enable: &[],
    disable: &[],
    mask: None,
    rules: &Runit,
};

/// The directory with all services of runit.
const SERVICES: &str = "/etc/sv";
/// The directories that runit may watch. The first one that exists is used.
const WATCHED: [&str; 4] = [
    "/var/service",
    "/etc/service",
    "/service",
    "/etc/runit/runsvdir/default",
];
const NOT_WATCHED: &str = "not watched yet";
/// How long to wait for a daemon to stop. This matches systemd's default.
const STOP_TIMEOUT: Duration = Duration::from_secs(90);

/// How long to wait for the new process. runit pauses for a second after one that was short-lived.
const RESPAWN_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Debug)]
struct Runit;

impl Rules for Runit {
    fn runs(&self, unit: &Unit, reported: Option<Report>, host: &dyn Host) -> Result<Report> {
        let report = unit.ask_runs(reported, host)?;
        let is_unlinked = report.answer == Unwatched;
        let service = format!("{SERVICES}/{}", unit.name);
        Ok(if is_unlinked && host.stat_target(&service)?.is_none() {
            Report::new(report.word, Missing)
        } else if (is_unlinked || report.word == NOT_WATCHED) && is_offline(host) {
            Report::new("offline", Unknown)
        } else {
            report
        })
    }

    fn read_links(&self, unit: &Unit, host: &dyn Host) -> Result<Report> {
        let places = [format!("{SERVICES}/{}", unit.name), link(unit, host)?];
        if !any(places, |it| leads_somewhere(it, host))? {
            return Ok(links::NOT_FOUND);
        }
        self.boots(unit, None, host)
    }

    fn link_paths(&self, _: &Service, unit: &Unit, host: &dyn Host) -> Result<Vec<String>> {
        let link = link(unit, host)?;
        let down = format!("{SERVICES}/{}/down", unit.name);
        Ok([format!("{link}/down"), link, down].into())
    }

    fn set_links(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        let link = link(unit, host)?;
        if enable && host.stat(&link)?.is_none() {
            links::make(&link, &format!("{SERVICES}/{}", unit.name), host)?;
        }
        // With the link in place, this only creates or removes the file `down`.
        self.enable(unit, enable, host)
    }

    fn process(&self, unit: &Unit, host: &dyn Host) -> Result<Option<u32>> {
        Ok(process::after(
            "(pid ",
            without_logger(&unit.printed(INIT.runs.line, host)),
        ))
    }

    fn has_respawned(&self, unit: &Unit, started: Started, host: &dyn Host) -> Result<bool> {
        Ok(started.was_left_alone && self.process(unit, host)? != started.process)
    }

    fn is_own(&self, unit: &Unit, host: &dyn Host) -> Result<bool> {
        let script = format!("{}/run", link(unit, host)?);
        own::is_own(unit, &text_of(&script, host)?, host)
    }

    /// Runs `sv`, and waits longer if the old process is still ending: `sv` gives up after seven
    /// seconds. A longer timeout for `sv` would also delay the error for a daemon that does not
    /// start. In the second of the daemon's start, `sv restart` returns with the old process.
    fn act(&self, unit: &Unit, mut verb: Verb, host: &mut dyn Host) -> Result<Done> {
        let old = (verb == Verb::Restart).then(|| self.process(unit, host));
        let (old, began) = (old.transpose()?.flatten(), host.monotonic());
        let mut output = unit.try_run(&unit.line(verb), host)?;
        if output.code != 0 && is_ending(&String::from_utf8_lossy(&output.stdout)) {
            while is_ending(&unit.printed(INIT.runs.line, host)) {
                if has_passed(STOP_TIMEOUT, began, host) {
                    return Err(unit.failure(verb, &output, host));
                }
                host.sleep(POLL_INTERVAL);
            }
            if verb == Verb::Restart {
                verb = Verb::Start;
            }
            output = unit.try_run(&unit.line(verb), host)?;
        }
        unit.judge(verb, output, host)?;
        if let Some(old) = old {
            process::await_end(unit, old, process::END_TIMEOUT, host)?;
            let began = host.monotonic();
            while self.process(unit, host)?.is_none() && !has_passed(RESPAWN_TIMEOUT, began, host) {
                host.sleep(POLL_INTERVAL);
            }
        }
        Ok(Done::default())
    }

    fn words(&self, verb: Verb) -> &'static str {
        if verb == Verb::Reload {
            "hup"
        } else {
            verb.words()
        }
    }

    /// Disables `unit` by creating its file `down`, or enables it by removing that file. Enabling
    /// also creates the link that makes runit watch the service, if it is missing.
    fn enable(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        let link = link(unit, host)?;
        let add_down = |folder: &str, host: &mut dyn Host| {
            let file = format!("{folder}/down");
            let written = host.write(&file, Content::Bytes(b""), &Attributes::default());
            written.map(drop)
        };
        if !enable {
            return add_down(&link, host);
        }
        if host.stat(&link)?.is_none() {
            // Create `down` first, so that runit does not start the service when it sees the link.
            // Removing the file afterwards has no effect until the next boot.
            let service = format!("{SERVICES}/{}", unit.name);
            add_down(&service, host)?;
            unit.run(&format!("ln -s {service} {link}"), host)?;
            unit.settled(None, host)?;
        }
        host.remove(&format!("{link}/down"))
    }
}

/// Whether `unit` is linked into the directory that runit watches, and has no file `down`.
pub(in crate::resource::types::service) fn is_enabled(
    unit: &Unit,
    host: &dyn Host,
) -> Result<bool> {
    let link = link(unit, host)?;
    Ok(host.stat(&link)?.is_some() && host.stat(&format!("{link}/down"))?.is_none())
}

/// The path of the link that makes runit watch the service.
pub(in crate::resource::types::service) fn link(unit: &Unit, host: &dyn Host) -> Result<String> {
    for folder in WATCHED {
        if host.stat_target(folder)?.is_some() {
            return Ok(format!("{folder}/{}", unit.name));
        }
    }
    Ok(format!("{}/{}", WATCHED[0], unit.name))
}

/// Whether this is a chroot, or `runsvdir` is not running. Without `/proc`, `runsvdir` is assumed
/// to run.
fn is_offline(host: &dyn Host) -> bool {
    host.is_in_chroot() || matches!(processes::is_running("runsvdir", host), Ok(false))
}

/// Parses `want up` and `want down`: the service has not reached the requested state.
fn wish(_name: &str, status: &str) -> Option<Report> {
    let status = without_logger(status);
    if status.contains(", want up") {
        return Some(Report::new("down, want up", Failing));
    }
    status
        .contains(", want down")
        .then_some(Report::new("run, want down", Soon))
}

/// Whether the `sv` output in `status` shows that the service's old process, or its script
/// `finish`, still runs.
fn is_ending(status: &str) -> bool {
    let status = without_logger(status).trim_start_matches("timeout: ");
    status.contains(", got TERM") || status.starts_with("finish:")
}

/// Removes the part about the logger from a line of `sv status`.
fn without_logger(status: &str) -> &str {
    status.split(';').next().unwrap_or_default()
}
