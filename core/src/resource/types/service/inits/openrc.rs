//! OpenRC: Alpine and Gentoo.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Rules, runlevels};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::ProviderInfo;
use crate::resource::system::optional::{any, exists, filter, leads_somewhere, list_optional};
use crate::resource::types::service::all::{Layout, Overview};
use crate::resource::types::service::init::Answer::{
    Crashed, Failing, Missing, No, Partly, Soon, Unknown, Yes,
};
use crate::resource::types::service::init::Sign::{Code, Holds};
use crate::resource::types::service::init::{Boots, Init, Question, Report, SCRIPTS};
use crate::resource::types::service::later::Started;
use crate::resource::types::service::unit::{Unit, text_of};
use crate::resource::types::service::{Service, links, process};

pub(super) const INIT: Init = Init {
    info: ProviderInfo {
        name: "openrc",
        needs: &["rc-service", "rc-update"],
        home: &["/run/openrc"],
    },
    first_programs: &["openrc-init", "init", "busybox"],
    act: "rc-service <name> <verb>",
    has_scripts: false,
    runs: Question {
        line: "rc-service <name> status",
        parse: None,
        answers: &[
            (Code(0), "started", Yes),
            (Code(3), "stopped", No),
            (Code(4), "stopping", Soon),
            (Code(8), "starting", Soon),
            // Started, and waiting for an event, such as a network cable.
            (Code(16), "inactive", Yes),
            (Code(32), "crashed", Crashed),
            (Code(64), "unsupervised", Crashed),
            (Holds("openrc did not boot"), "offline", Unknown),
            (Holds("does not exist"), "not found", Missing),
            // Debian runs SysV scripts under OpenRC, and these have their own exit codes.
            (Code(1), "dead", No),
            (Code(2), "dead", No),
        ],
    },
    all: Some(Overview {
        line: "rc-status --nocolor --servicelist",
        layout: Layout::Table,
    }),
    explain: None,
    checks: &[],
    boots: Boots::Asked(Question {
        line: "rc-update show",
        parse: Some(runlevels),
        answers: &[(Code(0), "disabled", No)],
    }),
    enable: &["rc-update add <name>"],
    disable: &["rc-update -a del <name>"],
    mask: None,
    rules: &OpenRc,
};

/// The runlevels that every machine passes through.
const USUAL: [&str; 4] = ["sysinit", "boot", "default", "shutdown"];
const RUNLEVELS: &str = "/etc/runlevels";
const ENABLED: Report = Report::new("enabled", Yes);

#[derive(Debug)]
struct OpenRc;

impl Rules for OpenRc {
    fn runs(&self, unit: &Unit, reported: Option<Report>, host: &dyn Host) -> Result<Report> {
        let report = unit.ask_runs(reported, host)?;
        if !exists("/proc/1", host)? {
            return Ok(report);
        }
        let Some(child) = child(unit, host)? else {
            let has_crashed = report.word == "started" && has_died_unnoticed(unit, host)?;
            return Ok(if has_crashed {
                Report::new("crashed", Crashed)
            } else {
                report
            });
        };
        match (report.word, process::is_alive(child, host)?) {
            // The daemon is dead, but OpenRC says `started` as long as its supervisor runs.
            ("started", false) => Ok(Report::new("respawning", Failing)),
            // Fail, because a start would add a second daemon and a stop would leave the orphaned
            // one running.
            ("unsupervised", true) => Err(Error::invalid(format!(
                "service {} has lost its supervisor, so OpenRC cannot stop it: kill process \
                 {child}",
                unit.name
            ))),
            _ => Ok(report),
        }
    }

    fn boots(&self, unit: &Unit, reported: Option<Report>, host: &dyn Host) -> Result<Report> {
        let report = unit.ask_boots(reported, host)?;
        let is_enabled = report.answer == Partly && is_in_custom_runlevel(&unit.name, host)?;
        Ok(if is_enabled { ENABLED } else { report })
    }

    fn read_links(&self, unit: &Unit, host: &dyn Host) -> Result<Report> {
        if !leads_somewhere(&format!("{SCRIPTS}/{}", unit.name), host)? {
            return Ok(links::NOT_FOUND);
        }
        let levels = linked_levels(&unit.name, host)?;
        let report = in_levels(&levels.join(" "));
        self.boots(unit, Some(report), host)
    }

    fn link_paths(&self, _: &Service, unit: &Unit, host: &dyn Host) -> Result<Vec<String>> {
        let mut levels = linked_levels(&unit.name, host)?;
        levels.extend(runlevels::wanted(&unit.name, host)?);
        let link = |level: &String| format!("{RUNLEVELS}/{level}/{}", unit.name);
        Ok(levels.iter().map(link).collect())
    }

    fn set_links(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        let name = &unit.name;
        if enable {
            return runlevels::wanted(name, host)?.iter().try_for_each(|level| {
                links::make(
                    &format!("{RUNLEVELS}/{level}/{name}"),
                    &format!("{SCRIPTS}/{name}"),
                    host,
                )
            });
        }
        remember_levels(name, host)?;
        linked_levels(name, host)?
            .iter()
            .try_for_each(|level| host.remove(&format!("{RUNLEVELS}/{level}/{name}")))
    }

    fn enable(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        if !enable {
            remember_levels(&unit.name, host)?;
            return unit.enable(false, host);
        }
        let levels = runlevels::wanted(&unit.name, host)?.join(" ");
        unit.run(&format!("{} {levels}", INIT.enable.concat()), host)
    }

    fn process(&self, unit: &Unit, host: &dyn Host) -> Result<Option<u32>> {
        child(unit, host)?.map_or_else(|| process::of_script(unit, host), |pid| Ok(Some(pid)))
    }

    fn respawns(&self, unit: &Unit, host: &dyn Host) -> Result<Option<u32>> {
        supervised(unit, "start_count", host)
    }

    /// A reload keeps the count of earlier crashes, and a restart by a later command resets it.
    fn has_respawned(&self, unit: &Unit, started: Started, host: &dyn Host) -> Result<bool> {
        let now = self.respawns(unit, host)?;
        Ok(now.is_some_and(|count| count > 0) && now != started.respawns)
    }
}

/// Whether the daemon of `unit` has died although OpenRC reports it as started. On Debian, scripts
/// use the `start-stop-daemon` of dpkg, which does not register the process with OpenRC.
fn has_died_unnoticed(unit: &Unit, host: &dyn Host) -> Result<bool> {
    Ok(
        !exists(&format!("/run/openrc/daemons/{}", unit.name), host)?
            && unit.read_script(host)?.has("command_background")
            && any(process::of_script(unit, host)?, |pid| {
                Ok(!process::is_alive(*pid, host)?)
            })?,
    )
}

/// The PID of the process that `supervise-daemon` last started for `unit`.
fn child(unit: &Unit, host: &dyn Host) -> Result<Option<u32>> {
    supervised(unit, "child_pid", host)
}

/// Reads the number that `supervise-daemon` stores for `unit` under `key`.
fn supervised(unit: &Unit, key: &str, host: &dyn Host) -> Result<Option<u32>> {
    process::recorded(&format!("/run/openrc/options/{}/{key}", unit.name), host)
}

/// Finds whether the service `name` is enabled, from `rc-update show` lines such as
/// `web | default nonetwork`.
fn runlevels(name: &str, text: &str) -> Option<Report> {
    let mut rows = text.lines().filter_map(|line| line.split_once('|'));
    let (_, levels) = rows.find(|(service, _)| service.trim() == name)?;
    Some(in_levels(levels))
}

/// The state of a service that is in these runlevels.
fn in_levels(levels: &str) -> Report {
    let is_usual = levels
        .split_whitespace()
        .any(|level| USUAL.contains(&level));
    if is_usual {
        ENABLED
    } else if levels.is_empty() {
        Report::new("disabled", No)
    } else {
        Report::new("in another runlevel", Partly)
    }
}

/// Saves the runlevels of an enabled service, so that enabling it later restores them.
fn remember_levels(name: &str, host: &mut dyn Host) -> Result<()> {
    let levels = linked_levels(name, host)?;
    if in_levels(&levels.join(" ")) == ENABLED {
        // Ignore an error: without the record, a later `enable` uses the usual runlevel.
        let _ = runlevels::remember(name, &levels, host);
    }
    Ok(())
}

/// The runlevels that have a link to the service `name`.
fn linked_levels(name: &str, host: &dyn Host) -> Result<Vec<String>> {
    let levels = list_optional(RUNLEVELS, host)?.unwrap_or_default();
    filter(levels, |level| {
        exists(&format!("{RUNLEVELS}/{level}/{name}"), host)
    })
}

/// Whether the service `name` is in the runlevel that this machine has booted, or in one stacked on
/// it.
fn is_in_custom_runlevel(name: &str, host: &dyn Host) -> Result<bool> {
    let folder = match text_of("/run/openrc/softlevel", host)?.trim() {
        "" | "nonetwork" | "single" | "sysinit" | "boot" => format!("{RUNLEVELS}/default"),
        current => format!("{RUNLEVELS}/{current}"),
    };
    any(list_optional(&folder, host)?.unwrap_or_default(), |entry| {
        Ok(entry == name || exists(&format!("{folder}/{entry}/{name}"), host)?)
    })
}
