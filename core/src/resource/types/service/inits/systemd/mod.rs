//! systemd.
//!
//! `file` reads unit files, `install` compares them with the links that enable units, and `order`
//! finds out whether a start would wait for this run. `links` does the work of `systemctl` for a
//! system that is not running, and `preset` keeps its first boot from undoing that. `socket` starts a
//! socket whose service runs, and `ssh` refreshes an sshd that has a socket. Both ask `dependents`
//! what else they stop. `changed` finds the unit files that are newer than their process, and
//! `starters` the files that may start a static unit.
//!
//! `enable: true` adds missing links and removes none. It also turns an unmet `Condition…=` of the
//! unit from an error into a warning.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Rules;
use crate::error::{Error, Lint, Result};
use crate::host::Host;
use crate::resource::system::processes;
use crate::resource::types::service::action::Verb;
use crate::resource::types::service::all::{Layout, Overview, Reported};
use crate::resource::types::service::init::Answer::{
    Always, Ended, Missing, No, Skipped, Soon, Unknown, Yes,
};
use crate::resource::types::service::init::Sign::{Holds, Word};
use crate::resource::types::service::init::{Boots, Init, Question, Report, SCRIPTS};
use crate::resource::types::service::later::Started;
use crate::resource::types::service::log;
use crate::resource::types::service::unit::Unit;
use crate::resource::types::service::{Ensure, Service, all, mark, own, process};
use crate::resource::{Common, Context, Done, ProviderInfo, Reference, RunCache};

mod changed;
mod dependents;
mod file;
mod install;
mod links;
mod order;
pub(in crate::resource::types::service) mod preset;
mod socket;
pub(in crate::resource::types::service) mod ssh;
mod starters;

pub(crate) use changed::WrittenUnits;
use file::UnitFile;
pub(crate) use file::has_units;
pub(in crate::resource::types::service) use file::{is_template, is_unit_path};
pub(in crate::resource::types::service) use links::{mask, require_unmasked};

pub(in crate::resource::types::service) const INIT: Init = Init {
    info: ProviderInfo {
        name: "systemd",
        needs: &["systemctl"],
        home: &["/run/systemd/system"],
    },
    first_programs: &["systemd"],
    act: "systemctl <verb> --system <name>",
    has_scripts: false,
    runs: Question {
        line: "systemctl is-active --system <name>",
        parse: None,
        answers: &[
            (Holds("not been booted with systemd"), "offline", Unknown),
            (Holds("Running in chroot"), "offline", Unknown),
            (Word, "active", Yes),
            (Word, "inactive", No),
            (Word, "failed", No),
            (Word, "activating", Soon),
            (Word, "deactivating", Soon),
            (Word, "reloading", Soon),
            (Word, "refreshing", Soon),
            (Word, "maintenance", Soon),
            (Word, "unknown", Soon),
        ],
    },
    all: Some(Overview {
        line: "systemctl show --system \
               --property=LoadState,ActiveState,UnitFileState,NeedDaemonReload \
               --property=ExecMainCode,ExecMainStatus \
               --property=WantedBy,RequiredBy,UpheldBy,BoundBy,TriggeredBy <names>",
        layout: Layout::Paragraphs,
    }),
    explain: Some(log::journal),
    checks: &[],
    boots: Boots::Asked(Question {
        line: "systemctl is-enabled --system <name>",
        parse: None,
        answers: &[
            (Word, "enabled", Yes),
            // Enabled until the next boot, or by a generator at each boot.
            (Word, "enabled-runtime", Unknown),
            // Disabling an alias would only remove the name.
            (Word, "alias", Always),
            (Word, "generated", Always),
            (Word, "transient", Always),
            (Word, "static", Always),
            // The unit starts others, or has another name. Enabling and disabling do not change
            // this answer.
            (Word, "indirect", Unknown),
            (Word, "disabled", No),
            (Word, "linked", No),
            (Word, "linked-runtime", No),
            (Word, "masked", No),
            (Word, "masked-runtime", No),
            (Word, "not-found", Missing),
            // Before version 253, systemd reports a missing unit with this error.
            (Holds("No such file or directory"), "not-found", Missing),
        ],
    }),
    enable: &["systemctl enable --system <name>"],
    disable: &["systemctl disable --system <name>"],
    mask: Some("systemctl <verb> --system <name>"),
    rules: &Systemd,
};

const LOAD: &str = "systemctl daemon-reload";
const INACTIVE: Report = Report::new("inactive", No);
const ENDED: Report = Report::new("ended", Ended);

#[derive(Debug)]
struct Systemd;

impl Rules for Systemd {
    fn resolve(&self, mut unit: Unit, host: &dyn Host) -> Result<Unit> {
        if let Some(name) = file::aliased(&unit.name, host)? {
            unit.name = name;
        }
        Ok(unit)
    }

    fn runs(&self, unit: &Unit, reported: Option<Report>, host: &dyn Host) -> Result<Report> {
        if is_template(&unit.name) {
            return Ok(Report::new("a template", No));
        }
        Ok(match unit.ask_runs(reported, host)? {
            report @ (INACTIVE | ENDED) => why_inactive(unit, report, host)?,
            // The unit that runs ccm counts as running: a one-shot unit is `activating` until it
            // ends.
            report if report.word == "activating" && contains_run(unit, host)? => {
                Report::new(report.word, Yes)
            }
            report => report,
        })
    }

    fn boots(&self, unit: &Unit, reported: Option<Report>, host: &dyn Host) -> Result<Report> {
        let report = unit.ask_boots(reported, host)?;
        let answer = install::answer(&unit.name, report.word, host)?;
        Ok(Report::new(report.word, answer.unwrap_or(report.answer)))
    }

    fn read_links(&self, unit: &Unit, host: &dyn Host) -> Result<Report> {
        self.boots(unit, boots_named(links::word(&unit.name, host)?), host)
    }

    fn link_paths(&self, wanted: &Service, unit: &Unit, host: &dyn Host) -> Result<Vec<String>> {
        links::paths(wanted, &unit.name, host)
    }

    fn set_links(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        if enable {
            links::enable(unit, host)
        } else {
            links::disable(unit, host)
        }
    }

    fn is_job(&self, unit: &Unit, host: &dyn Host) -> Result<bool> {
        Ok(UnitFile::read(&unit.name, host)?.is_job())
    }

    /// True for a unit in the state `exited` on which no active unit depends. A stop would also end
    /// the dependent units, and a start would not bring them back.
    fn only_sets_up(&self, unit: &Unit, host: &dyn Host) -> Result<bool> {
        let shown = show(unit, "SubState,RequiredBy,BoundBy,ConsistsOf", host);
        if value(&shown, "SubState") != "exited" {
            return Ok(false);
        }
        let others = ["RequiredBy", "BoundBy", "ConsistsOf"].map(|key| value(&shown, key));
        let others = others.iter().flat_map(|it| it.split_whitespace());
        let mut command = unit.question("systemctl is-active --system --", host);
        let words = command.arguments.len();
        command.arguments.extend(others.map(String::from));
        Ok(command.arguments.len() == words || host.ask(&command)?.code != 0)
    }

    fn idle_triggers(&self, unit: &Unit, host: &dyn Host) -> Vec<String> {
        let is_idle = |name: &&str| {
            let found = Unit::find(name, unit.init, host).and_then(|it| it.ask_runs(None, host));
            found.is_ok_and(|report| report.answer == No)
        };
        let shown = show(unit, "TriggeredBy", host);
        let names = value(&shown, "TriggeredBy").split_whitespace();
        names.filter(is_idle).map(String::from).collect()
    }

    fn process(&self, unit: &Unit, host: &dyn Host) -> Result<Option<u32>> {
        Ok(value(&show(unit, "MainPID", host), "MainPID").parse().ok())
    }

    fn has_respawned(&self, unit: &Unit, _: Started, host: &dyn Host) -> Result<bool> {
        let shown = show(unit, "NRestarts,SubState,Result", host);
        Ok(!matches!(value(&shown, "NRestarts"), "" | "0")
            || !matches!(value(&shown, "Result"), "" | "success")
            || value(&shown, "SubState").starts_with("auto-restart"))
    }

    fn needs_restart(&self, cx: &Context<'_, Service>, host: &dyn Host) -> bool {
        let causes: Vec<Reference> = cx.refreshers().filter_map(Reference::parse).collect();
        Unit::find(&cx.common.name, &INIT, host).is_ok_and(|unit| {
            changed::needs_restart(&unit, &causes, cx.options.noop, cx.cache, host)
        })
    }

    /// Whether stopping the unit would kill this run. With `KillMode=process`, as for sshd and
    /// cron, only the main process is killed.
    fn is_own(&self, unit: &Unit, host: &dyn Host) -> Result<bool> {
        Ok((contains_run(unit, host)?
            && (value(&show(unit, "KillMode", host), "KillMode") != "process"
                || own::is_own(unit, "", host)?))
            || ssh::ends_run(unit, host)?)
    }

    fn waits_for_run(&self, unit: &Unit, host: &dyn Host) -> Result<bool> {
        order::waits_for_run(unit, host)
    }

    /// Always runs `daemon-reload`, since `NeedDaemonReload` misses a first drop-in, a unit that
    /// hides another unit, and the job of a timer. A failure counts only if the unit is known to be
    /// stale: a user may be allowed to restart a unit, but not to reload systemd.
    fn load_files(&self, unit: &Unit, host: &mut dyn Host) -> Result<()> {
        unit.run(LOAD, host).or_else(|error| {
            let shown = show(unit, "NeedDaemonReload,LoadState", host);
            let is_stale = value(&shown, "NeedDaemonReload") == "yes"
                || value(&shown, "LoadState") == "not-found";
            if is_stale { Err(error) } else { Ok(()) }
        })
    }

    fn act(&self, unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<Done> {
        forget_failures(unit, verb, host);
        if matches!(verb, Verb::Restart | Verb::Reload) && ssh::has_socket(unit, host) {
            return ssh::refresh(unit, verb, host);
        }
        let dependents = socket::dependents(unit, verb, host);
        let output = match unit.act(verb, host) {
            Err(error) => return socket::retry(unit, verb, error, dependents, host),
            Ok(output) => output,
        };
        let said = String::from_utf8_lossy(&output.stderr);
        let said = said.split_whitespace().collect::<Vec<_>>().join(" ");
        let mut done = Done::default();
        // systemctl names the sockets, timers and paths that can start a stopped service again.
        if said.contains("can still be activated") || said.contains("triggering units") {
            done.warnings
                .push(said.trim_start_matches("Warning: ").to_string());
        }
        Ok(done)
    }

    fn act_detached(&self, unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<()> {
        forget_failures(unit, verb, host);
        let verb = match verb {
            Verb::Reload if ssh::has_socket(unit, host) => Verb::Restart,
            verb => verb,
        };
        unit.run(&format!("{} --no-block", unit.line(verb)), host)
    }

    fn enable(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        if enable {
            unit.enable(true, host)
        } else {
            install::disable(unit, host)
        }
    }
}

/// Reads the paragraph of `systemctl show` about one unit. A unit that was not found, or whose
/// files have changed, needs a separate query.
pub(in crate::resource::types::service) fn reported(shown: &str) -> Reported {
    if value(shown, "LoadState") != "loaded" || value(shown, "NeedDaemonReload") != "no" {
        return Reported::default();
    }
    let boots = boots_named(value(shown, "UnitFileState"));
    let runs = match INIT.runs.named(value(shown, "ActiveState")) {
        Some(INACTIVE) if has_succeeded(shown) => Some(ENDED),
        runs => runs,
    };
    let is_pulled_in = install::is_pulled_in(shown);
    Reported {
        runs,
        boots,
        is_pulled_in,
    }
}

/// Why a service has no effect, after the last resource.
pub(in crate::resource::types::service) fn findings(
    wanted: &Service,
    common: &Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Vec<Error> {
    let Ok(unit) = Unit::find(&common.name, &INIT, host) else {
        return Vec::new();
    };
    let mut findings = Vec::from_iter(changed::finding(&unit, common, cache, host));
    if wanted.enable == Some(true)
        && wanted.ensure == Some(Ensure::Running)
        && !common.allowed.has(Lint::StaticUnit)
        && !cache.run.units.has_predicted()
        && install::is_local_and_static(&unit.name, host).unwrap_or(false)
        && !starters::may_exist(&unit.name, cache, host).unwrap_or(true)
        && !all::reported(&common.name, &INIT, cache, host).is_pulled_in
    {
        findings.extend(install::finding(&unit, host));
    }
    if ssh::is_service(&common.name)
        && cache.run.has_refreshed_ssh.get()
        && !common.subscribe.is_empty()
    {
        findings.extend(ssh::finding(host));
    }
    findings
}

/// Fails if a service without a unit has an init script whose daemon runs. Since version 260,
/// systemd ignores such scripts, and so cannot stop that daemon.
pub(in crate::resource::types::service) fn refuse_script(
    name: &str,
    host: &dyn Host,
) -> Result<()> {
    if file::find(&file::full_name(name), host)?.is_some() {
        return Ok(());
    }
    let unit = Unit::find(name.trim_end_matches(".service"), &INIT, host)?;
    let script = unit.read_script(host)?;
    if !script.has_daemon() {
        return Ok(());
    }
    let Some(pid) = process::recorded_daemon(&unit, &script, host)? else {
        return Ok(());
    };
    // A unit that has replaced the script may write the same pid file.
    if let Some(owner) = order::service_in(&processes::text(&pid, "cgroup", host)?)
        && order::own_unit(host)?.as_ref() != Some(&owner)
        && !UnitFile::read(&owner, host)?.hosts_others()
    {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "the daemon of {SCRIPTS}/{0} runs outside of systemd, which cannot stop it: run \
         `{SCRIPTS}/{0} stop` with `exec`",
        unit.name
    )))
}

/// Interprets a state printed by `systemctl is-enabled`.
fn boots_named(word: &str) -> Option<Report> {
    match &INIT.boots {
        Boots::Asked(question) => question.named(word),
        Boots::Linked(_) | Boots::Watched => None,
    }
}

/// Determines whether an inactive unit is stopped, is a completed one-shot job, or has an unmet
/// condition.
fn why_inactive(unit: &Unit, report: Report, host: &dyn Host) -> Result<Report> {
    let file = UnitFile::read(&unit.name, host)?;
    // Check the marker file too: systemd forgets an inactive unit that no other unit refers to.
    let has_run = || -> Result<bool> {
        Ok(report == ENDED
            || mark::has_run(unit, host)?
            || has_succeeded(&show(unit, "ExecMainCode,ExecMainStatus", host)))
    };
    Ok(if file.is_job() && has_run()? {
        ENDED
    } else if unit.may_be_skipped && has_unmet_condition(unit, &file, host) {
        Report::new("condition not met", Skipped)
    } else {
        INACTIVE
    })
}

/// Whether the main process has exited (`CLD_EXITED` is 1) with status 0.
fn has_succeeded(shown: &str) -> bool {
    value(shown, "ExecMainCode") == "1" && value(shown, "ExecMainStatus") == "0"
}

/// Evaluates the unit's conditions now. `ConditionResult` is not used because it reflects the last
/// start, and the manifest may have satisfied the conditions since.
fn has_unmet_condition(unit: &Unit, file: &UnitFile, host: &dyn Host) -> bool {
    let conditions = file.conditions();
    if conditions.is_empty() {
        return false;
    }
    let mut command = unit.question("systemd-analyze condition", host);
    // Use `--unit` only when specifiers require it, since it needs systemd 250 or later.
    if conditions.iter().any(|condition| condition.contains('%')) {
        command.arguments.push(format!("--unit={}", file.name));
    } else {
        command.arguments.extend(conditions);
    }
    let output = host.ask(&command).unwrap_or_default();
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).contains("Conditions failed")
}

/// Resets the unit's start rate limit and restart counter.
fn forget_failures(unit: &Unit, verb: Verb, host: &mut dyn Host) {
    if verb != Verb::Stop {
        // Ignore errors: the command fails if the unit is not loaded.
        let _ = unit.run("systemctl reset-failed --system <name>", host);
    }
}

/// Whether this process runs in `unit`.
fn contains_run(unit: &Unit, host: &dyn Host) -> Result<bool> {
    Ok(order::own_unit(host)? == Some(file::full_name(&unit.name)))
}

fn show(unit: &Unit, properties: &str, host: &dyn Host) -> String {
    unit.printed(
        &format!("systemctl show --system --property={properties} <name>"),
        host,
    )
}

/// Parses the unit names in the property `key`, removing the quoting that systemctl adds to a name
/// with a backslash.
fn unit_names(shown: &str, key: &str) -> Vec<String> {
    let names = value(shown, key).split_whitespace();
    names
        .map(|name| name.trim_matches('"').replace(r"\\", r"\"))
        .collect()
}

/// The value of the property `key` in the output of `systemctl show`; empty if it is missing.
fn value<'a>(shown: &'a str, key: &str) -> &'a str {
    let mut lines = shown.lines();
    let found = lines.find_map(|line| line.strip_prefix(key)?.strip_prefix('='));
    found.unwrap_or_default()
}
