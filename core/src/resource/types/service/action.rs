//! Decides what to change about a service, and changes it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::all::Reported;
use super::init::{Answer, Boots, Report};
use super::inits::systemd;
use super::later::{self, Started, Step};
use super::state::{State, observe};
use super::unit::Unit;
use super::{Ensure, OnChange, Service, boot, links, mark};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::programs::fw4;
use crate::resource::system::related::Related;
use crate::resource::{Context, Done, StepOptions};

/// The changes that a service needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Action {
    pub(super) run: Option<Verb>,
    pub(super) enable: Option<Boot>,
    pub(super) mask: Option<bool>,
    /// Whether the refresh is that of a script which may be a job.
    pub(super) may_be_job: bool,
}

/// A change of whether the service starts at boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Boot {
    Enable,
    /// The service is enabled, but its unit file has changed since.
    Reenable,
    Disable,
    /// The links are right, but systemd's presets would change them at the first boot.
    Preset,
}

impl Boot {
    pub(super) fn from_enable(enable: bool) -> Self {
        if enable { Self::Enable } else { Self::Disable }
    }
}

/// An operation on the service's running state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verb {
    Start,
    /// The service has crashed. Only OpenRC reports that.
    StartCrashed,
    Stop,
    Restart,
    Reload,
}

impl Verb {
    /// The verb as written in a command line of an init system.
    pub(super) fn words(self) -> &'static str {
        match self {
            Self::Start => "start",
            // Reset the state with `zap` first: OpenRC treats a crashed service as started and
            // would ignore `start`.
            Self::StartCrashed => "zap start",
            Self::Stop => "stop",
            Self::Restart => "restart",
            Self::Reload => "reload",
        }
    }
}

impl Action {
    /// The message of a dry run.
    pub(super) fn would(self) -> String {
        let run = self.run.map(|verb| match verb {
            Verb::Start | Verb::StartCrashed => "started",
            Verb::Stop => "stopped",
            Verb::Restart => "restarted via subscribe",
            Verb::Reload => "reloaded via subscribe",
        });
        let enable = self.enable.map(|enable| match enable {
            Boot::Enable => "enabled",
            Boot::Reenable => "re-enabled",
            Boot::Disable => "disabled",
            Boot::Preset => "added a preset for the first boot",
        });
        let mask = self
            .mask
            .map(|mask| if mask { "masked" } else { "unmasked" });
        let parts: Vec<&str> = run.into_iter().chain(enable).chain(mask).collect();
        format!("Would have {}", parts.join(", would have "))
    }
}

/// Decides what to change.
pub(super) fn decide(wanted: &Service, seen: &State, options: StepOptions) -> Option<Action> {
    let may_be_job = options.refresh && seen.runs == Report::UNPROVEN && wanted.ensure.is_none();
    let runs = if may_be_job {
        Answer::Yes
    } else {
        seen.runs.answer
    };
    let run = match verb(wanted, runs, options.refresh) {
        run if wanted.only_reloads => run.filter(|verb| *verb == Verb::Reload),
        Some(Verb::Reload) if seen.needs_restart => Some(Verb::Restart),
        run => run,
    };
    let enable = wanted.enable.and_then(|enable| match seen.boots.answer {
        Answer::Unknown | Answer::Always => None,
        Answer::Outdated if enable => Some(Boot::Reenable),
        Answer::Partly => Some(Boot::from_enable(enable)),
        _ => (enable != seen.is_enabled()).then_some(Boot::from_enable(enable)),
    });
    let enable = enable.or(seen.lacks_preset.then_some(Boot::Preset));
    // A runtime mask ends at the next boot, so it satisfies neither `mask: true` nor `mask: false`.
    let is_temporary = seen.boots.word == "masked-runtime";
    let mask = wanted
        .mask
        .filter(|mask| *mask != seen.is_masked() || is_temporary);
    let action = Action {
        run,
        enable,
        mask,
        may_be_job,
    };
    (run.is_some() || enable.is_some() || mask.is_some()).then_some(action)
}

/// Chooses the operation for a service. A refresh restarts a service that is running or still
/// starting with its old configuration, and reruns a one-shot job. A service that must be started
/// or stopped anyway is not restarted.
fn verb(wanted: &Service, runs: Answer, refresh: bool) -> Option<Verb> {
    use Answer::{Crashed, Ended, Failing, No, Skipped, Soon, Unknown, Unwatched, Yes};
    use Ensure::{Running, Stopped};
    match (wanted.ensure, runs) {
        (_, Unknown | Skipped) | (Some(Stopped), No | Crashed | Unwatched | Ended) => None,
        (Some(Stopped), _) => Some(Verb::Stop),
        (_, Yes) if refresh && wanted.on_change == OnChange::Reload => Some(Verb::Reload),
        (_, Yes | Soon) | (Some(Running), Ended | Failing) if refresh => Some(Verb::Restart),
        (None, _) | (Some(Running), Yes | Ended) => None,
        (Some(Running), Crashed) => Some(Verb::StartCrashed),
        (Some(Running), _) => Some(Verb::Start),
    }
}

/// Makes the changes.
///
/// # Errors
/// When a command fails. The error has its exit code and the end of its output.
pub(super) fn carry_out(
    wanted: &Service,
    cx: &Context<'_, Service>,
    mut action: Action,
    host: &mut dyn Host,
) -> Result<Done> {
    let (name, init) = (&cx.common.name, cx.provider);
    if action.mask == Some(false) {
        change_mask(&Unit::find(name, init, host)?, false, host)?;
        // Observe again: while the service was masked, systemd did not say whether it is enabled.
        let seen = observe(wanted, name, init, Reported::default(), host)?;
        match decide(wanted, &seen, cx.options) {
            Some(rest) => action = rest,
            None => return Ok(Done::default()),
        }
    }
    let mut unit = Unit::find(name, init, host)?.with_status(wanted.has_status);
    (unit.related, unit.allowed) = (Related::of(cx.common), cx.common.allowed);
    // runit can only start a service that is enabled.
    if matches!(init.boots, Boots::Watched) {
        change_boot(&unit, action.enable.take(), host)?;
    }
    let done = match action.run {
        Some(verb) => change_run(&unit, verb, action.may_be_job, cx, host),
        None => Ok(Done::default()),
    };
    // Enable the service even if its start has failed: it may start at the next boot.
    let enabled = change_boot(&unit, action.enable, host);
    let done = done?;
    enabled?;
    if action.mask == Some(true) {
        change_mask(&unit, true, host)?;
    }
    Ok(done)
}

/// Adds a hint if systemctl says that the service `name` itself is masked, and not a dependency.
pub(super) fn suggest_unmasking(error: Error, name: &str) -> Error {
    let message = format!("{error}");
    let before = message.split_once(" is masked").map(|(before, _)| before);
    match before.and_then(|before| before.rsplit([' ', '/']).next()) {
        Some(unit) if unit == name || unit.strip_suffix(".service") == Some(name) => {
            error.with_hint("to unmask it, write `mask: false`")
        }
        _ => error,
    }
}

fn change_mask(unit: &Unit, mask: bool, host: &mut dyn Host) -> Result<()> {
    if host.is_offline() {
        return systemd::mask(&unit.name, mask, host);
    }
    unit.mask(mask, host)
}

fn change_boot(unit: &Unit, boot: Option<Boot>, host: &mut dyn Host) -> Result<()> {
    let Some(boot) = boot.filter(|boot| *boot != Boot::Preset) else {
        return Ok(());
    };
    if host.is_offline() {
        return links::enable(unit, boot != Boot::Disable, host);
    }
    if unit.init.rules.is_job(unit, host)? {
        mark::keep(unit, host)?;
    }
    unit.init.rules.enable(unit, boot != Boot::Disable, host)
}

/// Starts, stops, restarts or reloads a service, unless that must wait for the end of the run.
fn change_run(
    unit: &Unit,
    verb: Verb,
    may_be_job: bool,
    cx: &Context<'_, Service>,
    host: &mut dyn Host,
) -> Result<Done> {
    let rules = unit.init.rules;
    let mut later = later::of(cx.cache);
    if cx.cache.services.is_ahead.get() {
        boot::leave(unit, verb, host)?;
        later.add(unit, Step::Queued);
        return Ok(postponed(verb, "is due to start later in this boot"));
    }
    if matches!(verb, Verb::Restart | Verb::Reload) {
        (cx.cache.run.review.sshd).before_refresh(&unit.name, host)?;
    }
    later.prepare(unit, host)?;
    let is_start = matches!(verb, Verb::Start | Verb::StartCrashed);
    if !is_start && rules.is_own(unit, host)? {
        later.add(unit, Step::Act(verb));
        return Ok(postponed(verb, "runs ccm"));
    }
    if verb != Verb::Stop && rules.waits_for_run(unit, host)? {
        rules.act_detached(unit, verb, host)?;
        later.add(unit, Step::Queued);
        return Ok(postponed(verb, "is ordered after the unit that runs ccm"));
    }
    let mut done = rules.act(unit, verb, host)?;
    later.update_latest(unit);
    let checked = cx.cache.services.checked.take();
    done.warnings.retain(|warning| !checked.contains(warning));
    if unit.name == fw4::SERVICE && unit.init.info.name == "procd" {
        fw4::note_load(verb != Verb::Reload, host);
    }
    if may_be_job && unit.runs(host)? == Report::UNPROVEN {
        mark::set_unproven(unit, host)?;
    } else if rules.is_job(unit, host)? && !mark::is_disproved(unit, host)? {
        mark::set(unit, verb, host)?;
    } else if verb != Verb::Stop {
        let since = host.monotonic();
        let started = Started {
            process: rules.process(unit, host)?,
            respawns: rules.respawns(unit, host)?,
            was_left_alone: true,
        };
        let may_respawn = verb == Verb::Reload && rules.may_respawn_after_reload();
        later.add(
            unit,
            Step::Check {
                since,
                started,
                may_respawn,
            },
        );
    }
    Ok(done)
}

fn postponed(verb: Verb, reason: &str) -> Done {
    let warning = format!(
        "the service {reason}, so its {} is deferred until after this run; ccm will not check \
         whether it succeeds",
        verb.words()
    );
    Done {
        warnings: Vec::from([warning]),
        ..Done::default()
    }
}
