//! procd: OpenWrt.
//!
//! procd tracks only scripts that set `USE_PROCD`. Their `start` succeeds even if nothing was
//! started, so the state is taken from the instances that procd lists.
//!
//! A service is running if any of its instances is. An instance without `respawn` that exits with 0
//! is a one-shot job.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::Rules;
use crate::error::Result;
use crate::host::Host;
use crate::resource::programs::fw4;
use crate::resource::system::optional::{filter, link_optional, list_optional};
use crate::resource::types::service::action::Verb;
use crate::resource::types::service::all::{Layout, Overview};
use crate::resource::types::service::init::Answer::{
    Ended, Failing, No, Outdated, Partly, Unknown, Yes,
};
use crate::resource::types::service::init::Sign::{Code, Holds};
use crate::resource::types::service::init::{Boots, Init, Question, Report};
use crate::resource::types::service::links::make;
use crate::resource::types::service::log;
use crate::resource::types::service::script::Script;
use crate::resource::types::service::unit::{Unit, order};
use crate::resource::types::service::{Service, check, mark, process};
use crate::resource::{Context, Done, ProviderInfo};
use crate::text::path;
use crate::value::{Map, Value, json};

pub(super) const INIT: Init = Init {
    info: ProviderInfo {
        name: "procd",
        needs: &["/sbin/procd", "ubus"],
        home: &[],
    },
    first_programs: &["init", "procd"],
    act: "<script> <verb>",
    has_scripts: true,
    runs: Question {
        line: r#"ubus call service list {"name":"<name>"}"#,
        parse: Some(|name, text| Some(state(json::parse(text).ok()?.as_map()?.get(name)))),
        answers: &[
            (Holds("Failed to connect"), "offline", Unknown),
            (Holds(r#""running": true"#), "running", Yes),
            (Code(0), "inactive", No),
        ],
    },
    all: Some(Overview {
        line: "ubus call service list",
        layout: Layout::Object,
    }),
    explain: Some(log::logread),
    checks: &[("firewall", "fw4 check")],
    boots: Boots::Linked(&[LINKS]),
    enable: &["<script> enable"],
    disable: &["<script> disable"],
    mask: None,
    rules: &Procd,
};

const LINKS: &str = "/etc/rc.d";
const PID: &str = "\"pid\": ";
const INACTIVE: Report = Report::new("inactive", No);
/// The service is started but has no instance, which is normal if it only applies settings.
const ACTIVE: Report = Report::new("active", Yes);
/// The service is started, but the instance that its script defines is missing.
pub(in crate::resource::types::service) const NO_INSTANCE: Report =
    Report::new("no instance", Partly);
const ENDED: Report = Report::new("ended", Ended);

#[derive(Debug)]
struct Procd;

impl Rules for Procd {
    fn runs(&self, unit: &Unit, reported: Option<Report>, host: &dyn Host) -> Result<Report> {
        let report = unit.ask_runs(reported, host)?;
        let script = unit.read_script(host)?;
        match report {
            INACTIVE if is_job(&script) => mark::state(unit, &script, host),
            INACTIVE if !uses_procd(&script) => process::runs_unaided(unit, &script, host),
            // Not running, but not stopped either: a trigger can still start the service.
            ACTIVE if has_command(&script) => Ok(NO_INSTANCE),
            // Check the script for `respawn`, because procd stops reporting it after giving up on
            // restarts.
            ENDED if script.has("respawn") => Ok(Report::DEAD),
            _ => Ok(report),
        }
    }

    fn boots(&self, unit: &Unit, _: Option<Report>, host: &dyn Host) -> Result<Report> {
        let script = unit.read_script(host)?;
        let only_stops = script.value("START").is_none() && script.value("STOP").is_some();
        let links = links(unit, if only_stops { 'K' } else { 'S' }, host)?;
        Ok(match start_link(unit, &script) {
            Some(wanted) if links.iter().any(|link| *link != wanted) => {
                Report::new("linked", Outdated)
            }
            _ => Report::linked(!links.is_empty()),
        })
    }

    fn link_paths(&self, _: &Service, unit: &Unit, host: &dyn Host) -> Result<Vec<String>> {
        let script = unit.read_script(host)?;
        let mut names = Vec::new();
        for (letter, key) in [('S', "START"), ('K', "STOP")] {
            names.extend(
                script
                    .value(key)
                    .map(|order| format!("{letter}{order}{}", unit.name)),
            );
            names.extend(links(unit, letter, host)?);
        }
        Ok(names.iter().map(|name| format!("{LINKS}/{name}")).collect())
    }

    fn set_links(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        let mut wanted = Vec::new();
        if enable {
            let script = unit.read_script(host)?;
            for (letter, key) in [('S', "START"), ('K', "STOP")] {
                match script.value(key).unwrap_or_default() {
                    "" => {}
                    // The order is not a literal number, so let the script compute it.
                    order if order.parse::<u32>().is_err() => return self.enable(unit, true, host),
                    order => wanted.push(format!("{letter}{order}{}", unit.name)),
                }
            }
            if wanted.is_empty() {
                return self.enable(unit, true, host);
            }
        }
        let target = format!("../init.d/{}", path::name(&unit.script));
        for link in &wanted {
            make(&format!("{LINKS}/{link}"), &target, host)?;
        }
        let old = [links(unit, 'S', host)?, links(unit, 'K', host)?].concat();
        let mut left = old.iter().filter(|link| !wanted.contains(link));
        left.try_for_each(|link| host.remove(&format!("{LINKS}/{link}")))
    }

    fn turn(&self, unit: &Unit, host: &dyn Host) -> Result<Option<String>> {
        let link = links(unit, 'S', host)?.into_iter().next();
        let script = unit.read_script(host)?;
        let link = link.or_else(|| start_link(unit, &script));
        // Without a `START` number, sort the service last.
        Ok(link.or_else(|| Some(format!("S~{}", unit.name))))
    }

    fn is_job(&self, unit: &Unit, host: &dyn Host) -> Result<bool> {
        Ok(is_job(&unit.read_script(host)?))
    }

    fn reads_pid_file(&self, _: &Unit, script: &Script) -> bool {
        !uses_procd(script)
    }

    fn process(&self, unit: &Unit, host: &dyn Host) -> Result<Option<u32>> {
        let listed = process::after(PID, &unit.printed(INIT.runs.line, host));
        listed.map_or_else(|| process::of_script(unit, host), |pid| Ok(Some(pid)))
    }

    /// procd answers before the old process has ended. It kills that process after `term_timeout`.
    fn act(&self, unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<Done> {
        let is_refresh = matches!(verb, Verb::Restart | Verb::Reload);
        let before = is_refresh.then(|| unit.printed(INIT.runs.line, host));
        let before = before.unwrap_or_default();
        let output = unit.act(verb, host)?;
        if let Some(old) = process::after(PID, &before)
            && (verb == Verb::Restart || replaces_process(unit, &before, host)?)
        {
            let seconds = process::after("\"term_timeout\": ", &before).unwrap_or(5);
            process::await_end(unit, old, Duration::from_secs(u64::from(seconds) + 2), host)?;
        }
        Ok(Done {
            warnings: check::warnings(&output, unit.allowed),
            ..Done::default()
        })
    }

    fn needs_restart(&self, cx: &Context<'_, Service>, host: &dyn Host) -> bool {
        match &*cx.common.name {
            // Its jail keeps a file that was replaced, and a reload never reads dnsmasq.conf.
            "dnsmasq" => cx.refreshers().any(|name| {
                let is_config = |(_, path): (&str, &str)| path.starts_with("/etc/config/");
                !name.starts_with("uci#") && !name.split_once('#').is_some_and(is_config)
            }),
            fw4::SERVICE => fw4::keeps_removed(host),
            _ => false,
        }
    }

    /// dnsmasq's script restarts the daemon and then sends HUP, which ends it while it starts.
    fn may_respawn_after_reload(&self) -> bool {
        true
    }

    /// Runs the script's `enable` or `disable`, and removes stale links: `enable` leaves the link
    /// of an earlier `START`, and `disable` finds only links with two digits.
    fn enable(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        unit.enable(enable, host)?;
        let mut left = links(unit, 'S', host)?;
        if enable {
            let wanted = start_link(unit, &unit.read_script(host)?);
            let Some(at) = left.iter().position(|link| Some(link) == wanted.as_ref()) else {
                return Ok(());
            };
            left.remove(at);
        } else {
            left.extend(links(unit, 'K', host)?);
        }
        left.iter()
            .try_for_each(|link| host.remove(&format!("{LINKS}/{link}")))
    }
}

/// Whether a reload has made procd replace the process. procd does not say so, but it does that if
/// its entry differs from the one `before`, or if a file has changed that the script lets it watch.
fn replaces_process(unit: &Unit, before: &str, host: &dyn Host) -> Result<bool> {
    let script = unit.read_script(host)?;
    let sends_signal = script.has("reload_signal") || script.has("reload_service");
    Ok((script.has("procd_set_param file") && !sends_signal)
        || (!script.has("reload_signal") && unit.printed(INIT.runs.line, host) != before))
}

/// Derives a service's state from its entry in the `ubus` output.
pub(in crate::resource::types::service) fn state(service: Option<&Value>) -> Report {
    let Some(service) = service else {
        return INACTIVE;
    };
    let instances = service
        .as_map()
        .and_then(|map| map.get("instances")?.as_map());
    let instances = instances.into_iter().flat_map(Map::iter);
    let instances: Vec<&Map> = instances
        .filter_map(|(_, instance)| instance.as_map())
        .collect();
    let any = |test: fn(&Map) -> bool| instances.iter().copied().any(test);
    if instances.is_empty() {
        ACTIVE
    } else if any(|instance| instance.get("running") == Some(&Value::Bool(true))) {
        Report::new("running", Yes)
    } else if any(|instance| instance.get("respawn").is_some()) {
        Report::new("respawning", Failing)
    } else if any(|instance| instance.get("exit_code") != Some(&Value::from(0_i64))) {
        Report::FAILED
    } else {
        ENDED
    }
}

pub(super) fn uses_procd(script: &Script) -> bool {
    script.has("USE_PROCD") || script.has("start_service")
}

fn is_job(script: &Script) -> bool {
    !uses_procd(script) && !script.names_daemon()
}

/// Whether a script gives procd a program to run.
fn has_command(script: &Script) -> bool {
    let calls = [
        "procd_set_param command",
        "procd_append_param command",
        "procd_add_instance",
    ];
    calls.iter().any(|call| script.has(call))
}

/// The name of the link that `enable` makes.
fn start_link(unit: &Unit, script: &Script) -> Option<String> {
    let start = script
        .value("START")
        .filter(|start| start.parse::<u32>().is_ok())?;
    Some(format!("S{start}{}", unit.name))
}

/// The names of the links that start or stop `unit`, for the `letter` `S` or `K` respectively.
fn links(unit: &Unit, letter: char, host: &dyn Host) -> Result<Vec<String>> {
    // `S506in4` may belong to `6in4` or to `in4`. Unless the number has two digits, check the
    // target of the link.
    let leads_there = |link: &str| -> Result<bool> {
        let target = link_optional(&format!("{LINKS}/{link}"), host)?;
        Ok(target.is_some_and(|target| path::name(&target) == unit.name))
    };
    filter(list_optional(LINKS, host)?.unwrap_or_default(), |link| {
        let may_be = link.starts_with(letter) && link.ends_with(&unit.name);
        Ok(may_be && (order(link, &unit.name).is_some() || leads_there(link)?))
    })
}
