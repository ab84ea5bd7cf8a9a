//! The scripts of SysV init, and those of BusyBox systems such as Buildroot.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Rules;
use crate::error::{Error, Result};
use crate::host::{Attributes, Content, FileKind, Host, Output};
use crate::resource::system::layout::Layout;
use crate::resource::system::optional::list_optional;
use crate::resource::types::service::action::Verb;
use crate::resource::types::service::init::Answer::{No, Yes};
use crate::resource::types::service::init::Sign::Code;
use crate::resource::types::service::init::{Boots, Init, Question, Report, SCRIPTS};
use crate::resource::types::service::script::Script;
use crate::resource::types::service::unit::{Unit, is_started_in, order, refused};
use crate::resource::types::service::{Service, check, links, log, mark, process};
use crate::resource::{Done, ProviderInfo};
use crate::text::path;

pub(super) const INIT: Init = Init {
    info: ProviderInfo {
        name: "sysv",
        needs: &["/etc/init.d/rcS"],
        home: &["/run/initctl"],
    },
    first_programs: &["init", "busybox"],
    act: "<script> <verb>",
    has_scripts: true,
    runs: Question {
        line: "<script> status",
        parse: None,
        answers: &[
            (Code(0), "running", Yes),
            (Code(1), "dead", No),
            (Code(2), "dead", No),
            (Code(3), "not running", No),
        ],
    },
    // No query for all services is needed, because most states are read from pid files.
    all: None,
    explain: Some(log::discarded),
    checks: &[],
    boots: Boots::Linked(&RUNLEVELS),
    // The first command creates missing links, the second turns stop links into start links.
    enable: &["update-rc.d <name> defaults", "update-rc.d <name> enable"],
    disable: &["update-rc.d <name> disable"],
    mask: None,
    rules: &SysV,
};

/// The runlevel directories whose links can start a service at boot.
const RUNLEVELS: [&str; 5] = [
    "/etc/rcS.d",
    "/etc/rc2.d",
    "/etc/rc3.d",
    "/etc/rc4.d",
    "/etc/rc5.d",
];
/// The directories with links that only stop services.
const OTHER_RUNLEVELS: [&str; 3] = ["/etc/rc0.d", "/etc/rc1.d", "/etc/rc6.d"];

/// Programs that never stay running, so that a script of their name is a job.
const TOOLS: [&str; 9] = [
    "arptables",
    "ebtables",
    "hwclock",
    "ip6tables",
    "ipset",
    "iptables",
    "seedrng",
    "sntp",
    "sysctl",
];

#[derive(Debug)]
struct SysV;

impl Rules for SysV {
    /// Runs the script's `status` command only if the pid file is inconclusive.
    fn runs(&self, unit: &Unit, _: Option<Report>, host: &dyn Host) -> Result<Report> {
        let script = unit.read_script(host)?;
        let is_without_server =
            process::needs_pid_file(&script) && process::of_script(unit, host)?.is_none();
        if !is_without_server && let Some(report) = status(unit, &script, host)? {
            return Ok(report);
        }
        let report = process::runs_unaided(unit, &script, host)?;
        if report.answer != No || report == Report::DEAD {
            Ok(report)
        } else if looks_like_job(unit, &script, host)? {
            mark::state(unit, &script, host)
        } else if !script.names_daemon() && unit.boots(host)?.answer == Yes {
            Ok(Report::UNPROVEN)
        } else {
            Ok(report)
        }
    }

    fn is_job(&self, unit: &Unit, host: &dyn Host) -> Result<bool> {
        let script = unit.read_script(host)?;
        Ok(looks_like_job(unit, &script, host)? && status(unit, &script, host)?.is_none())
    }

    fn reads_pid_file(&self, unit: &Unit, script: &Script) -> bool {
        !unit.has_status.unwrap_or(script.knows_status)
    }

    fn turn(&self, unit: &Unit, _: &dyn Host) -> Result<Option<String>> {
        Ok(renamed(unit, true).map(|it| path::name(&it).into()))
    }

    fn process(&self, unit: &Unit, host: &dyn Host) -> Result<Option<u32>> {
        process::of_script(unit, host)
    }

    /// Also checks that a reload was understood: a script without `reload` may exit with 0,
    /// silently or after printing its usage. A restart is completed if it has found the old daemon.
    fn act(&self, unit: &Unit, verb: Verb, host: &mut dyn Host) -> Result<Done> {
        let is_refresh = matches!(verb, Verb::Restart | Verb::Reload);
        let old = is_refresh.then(|| process::living(unit, host));
        let old = old.transpose()?.flatten();
        let output = host.run(&unit.action(verb, host))?;
        let output = match old {
            Some(old) if is_overtaken(unit, old, verb, &output, host)? => {
                unit.act(Verb::Start, host)?
            }
            _ => unit.judge(verb, output, host)?,
        };
        if verb == Verb::Reload && !has_reloaded(&unit.script_text(host)?, &output) {
            return Err(Error::invalid(format!(
                "the script of {} has no reload action: use `on_change: restart`",
                unit.name
            )));
        }
        Ok(Done {
            warnings: check::warnings(&output, unit.allowed),
            ..Done::default()
        })
    }

    fn enable(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        match renamed(unit, enable) {
            Some(path) => unit.run(&format!("mv <script> {path}"), host),
            None if lacks_tool(host)? => set_numbered_links(unit, enable, host),
            None => unit.enable(enable, host),
        }
    }

    fn link_paths(&self, _: &Service, unit: &Unit, host: &dyn Host) -> Result<Vec<String>> {
        let mut paths: Vec<String> = [true, false]
            .into_iter()
            .filter_map(|enable| renamed(unit, enable))
            .collect();
        for folder in RUNLEVELS.iter().chain(&OTHER_RUNLEVELS) {
            let names = list_optional(folder, host)?.unwrap_or_default();
            let own = names
                .iter()
                .filter(|name| order(name, &unit.name).is_some());
            paths.extend(own.map(|name| format!("{folder}/{name}")));
        }
        if lacks_tool(host)? {
            paths.extend(
                numbered_links(unit, true, host)?
                    .into_iter()
                    .map(|(_, new)| new),
            );
        }
        Ok(paths)
    }

    /// Renames a numbered BusyBox script. Other scripts need `update-rc.d`, which orders them by
    /// their dependencies.
    fn set_links(&self, unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
        let (Some(path), Some(old)) = (renamed(unit, enable), host.stat(&unit.script)?) else {
            return self.enable(unit, enable, host);
        };
        if path == unit.script {
            return Ok(());
        }
        if old.kind == FileKind::Symlink {
            host.make_link(&path, &host.read_link(&unit.script)?)?;
        } else {
            let attributes = Attributes {
                uid: Some(old.uid),
                gid: Some(old.gid),
                mode: Some(old.mode),
            };
            host.write(&path, Content::CopyOf(&unit.script), &attributes)?;
        }
        host.remove(&unit.script)
    }
}

/// The answer of the script's `status`. `None` if the script lacks that action, as a usage shows.
fn status(unit: &Unit, script: &Script, host: &dyn Host) -> Result<Option<Report>> {
    if !unit.has_status.unwrap_or(script.knows_status) {
        return Ok(None);
    }
    if let Some(status) = &script.status
        && let Some(report) = process::proven(status, host)?
    {
        return Ok(Some(report));
    }
    let command = unit.question(INIT.runs.line, host);
    let doubt = |error| unit.doubt_status(error, host);
    let output = host.ask(&command).map_err(doubt)?;
    match (is_usage(&output), INIT.runs.answer(&unit.name, &output)) {
        (true, _) if unit.has_status.is_none() => Ok(None),
        (true, _) => Err(refused(&command, &output, "").with_hint("remove `has_status: true`")),
        (false, None) => Err(doubt(refused(&command, &output, ""))),
        (false, report) => Ok(report),
    }
}

/// Whether a script without `status` is a one-shot job. A program of the same name may daemonize
/// itself, so such a script counts only once a refresh has left no process.
fn looks_like_job(unit: &Unit, script: &Script, host: &dyn Host) -> Result<bool> {
    if script.names_daemon() {
        return Ok(false);
    }
    let has_program = !TOOLS.contains(&&*unit.name)
        && (host.find(&unit.name).is_some() || script.has_program(&unit.name));
    Ok((!script.has_daemon() && !has_program) || mark::exists(unit, host)?)
}

/// The path of a script such as `S50name` once it is enabled or disabled. BusyBox starts every
/// script whose name begins with `S`.
fn renamed(unit: &Unit, enable: bool) -> Option<String> {
    let letter = if enable { 'S' } else { 'K' };
    Some(format!(
        "{SCRIPTS}/{letter}{}",
        &unit.numbered_script()?[1..]
    ))
}

/// Whether the script's `start` has come before the end of the daemon `old`, so that none is left.
fn is_overtaken(
    unit: &Unit,
    old: u32,
    verb: Verb,
    output: &Output,
    host: &dyn Host,
) -> Result<bool> {
    // A reload usually keeps its process. Buildroot's often restart it, and then say so.
    let printed = String::from_utf8_lossy(&output.stdout);
    let has_stopped =
        verb == Verb::Restart || printed.contains("Stopping") || printed.contains("Restarting");
    if !has_stopped || !process::is_alive(old, host)? {
        return Ok(false);
    }
    process::await_end(unit, old, process::END_TIMEOUT, host)?;
    Ok(!process::is_alive(old, host)? && unit.runs(host)?.answer == No)
}

/// Whether this is an image of Yocto without `update-rc.d`, as its read-only ones are.
fn lacks_tool(host: &dyn Host) -> Result<bool> {
    Ok(host.find("update-rc.d").is_none() && Layout::of(host)?.has_plain_runlevels)
}

fn set_numbered_links(unit: &Unit, enable: bool, host: &mut dyn Host) -> Result<()> {
    for (old, new) in numbered_links(unit, enable, host)? {
        links::make(&new, &format!("../init.d/{}", unit.name), host)?;
        old.iter().try_for_each(|old| host.remove(old))?;
    }
    Ok(())
}

/// The links that enable or disable a script, each with the link that it replaces. Existing links
/// keep their numbers. New ones are those of Yocto's `update-rc.d NAME defaults`.
fn numbered_links(
    unit: &Unit,
    enable: bool,
    host: &dyn Host,
) -> Result<Vec<(Option<String>, String)>> {
    let (from, to) = if enable { ('K', 'S') } else { ('S', 'K') };
    let mut links = Vec::new();
    for folder in RUNLEVELS {
        for name in list_optional(folder, host)?.unwrap_or_default() {
            if order(&name, &unit.name) == Some(from) {
                links.push((
                    Some(format!("{folder}/{name}")),
                    format!("{folder}/{to}{}", &name[1..]),
                ));
            }
        }
    }
    if enable && links.is_empty() {
        let link = |folder, letter| (None, format!("{folder}/{letter}20{}", unit.name));
        links.extend(RUNLEVELS[1..].iter().map(|folder| link(*folder, 'S')));
        for folder in OTHER_RUNLEVELS {
            let names = list_optional(folder, host)?.unwrap_or_default();
            let has_link = names.iter().any(|name| order(name, &unit.name).is_some());
            links.extend((!has_link).then(|| link(folder, 'K')));
        }
    }
    Ok(links)
}

/// Whether any runlevel has a link that starts `script`.
pub(super) fn is_linked(script: &str, host: &dyn Host) -> Result<bool> {
    is_started_in(&RUNLEVELS, script, host)
}

/// Whether the script really supports `reload`, judging by its text and by the output of a `reload`
/// that exited with 0.
fn has_reloaded(script: &str, output: &Output) -> bool {
    let has_no_branch =
        script.contains("start)") && !script.contains("reload") && !script.contains("*)");
    !has_no_branch && !is_usage(output)
}

/// Whether a script has printed its usage. The codes for "running" and "not running" need more
/// evidence, since a status may report the usage of memory.
fn is_usage(output: &Output) -> bool {
    [&output.stdout, &output.stderr].into_iter().any(|stream| {
        let text = String::from_utf8_lossy(stream).to_ascii_lowercase();
        let begins = |line: &str| line.trim_start_matches([' ', '*']).starts_with("usage");
        match output.code {
            0 => begins(&text) && text.contains("start"),
            3 => text.lines().any(begins) && text.contains("start"),
            _ => text.lines().any(begins),
        }
    })
}
