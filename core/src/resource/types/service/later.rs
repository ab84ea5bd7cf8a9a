//! The checks and restarts of services that are deferred to the end of a run.
//!
//! Most init systems report a daemon as running before it has read its configuration, so each
//! started daemon is checked again. The waiting times overlap. The service that runs ccm is
//! restarted after these checks.

use alloc::format;
use alloc::vec::Vec;
use core::cell::RefMut;
use core::time::Duration;

use super::action::Verb;
use super::init::{Answer, Init, Report};
use super::inits::systemd;
use super::process;
use super::unit::{POLL_INTERVAL, Unit, has_passed};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::optional::{any, leads_somewhere};
use crate::value::Text;

/// How long a daemon must have run before its start counts as a success.
const PROBATION: Duration = Duration::from_secs(1);
/// How long to wait for a respawn. procd pauses for 5 seconds.
const RESPAWN_TIMEOUT: Duration = Duration::from_secs(15);
/// How long a daemon that has died once must run. On a slow router, a daemon needs more than
/// [`PROBATION`] to refuse its configuration.
const SECOND_PROBATION: Duration = Duration::from_secs(5);

/// State shared by the services of a run: what was started or stopped, and whether other resources
/// have changed files or run commands.
#[derive(Debug, Default)]
pub(crate) struct Later {
    /// The deferred step of the current resource.
    current: Option<FollowUp>,
    /// The services that were started or stopped, in order.
    acted_on: Vec<Unit>,
    /// The init system whose files were reloaded. Reset when another resource changes the machine.
    loaded: Option<&'static Init>,
    /// Whether a unit file has changed since the last reload.
    has_new_units: bool,
    /// The name of an arbitrary service for which a running systemd has answered.
    online: Option<Text>,
    /// The services with a script that a real run has seen.
    scripts: Vec<Unit>,
    /// How many resources have run commands that may stop or restart any service.
    commands: usize,
}

/// The deferred step for one service.
#[derive(Debug)]
pub(crate) struct FollowUp {
    unit: Unit,
    step: Step,
    /// The length of [`Later::acted_on`] when this follow-up was added.
    acts: usize,
    /// The value of [`Later::commands`] when this follow-up was added.
    commands: usize,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Step {
    /// Check that the daemon still runs.
    Check {
        since: Duration,
        started: Started,
        /// Whether the daemon may die once: see [`await_respawn`].
        may_respawn: bool,
    },
    /// Stop, restart or reload the service that runs ccm, which may end this process.
    Act(Verb),
    /// Do nothing: the init system starts the service after ccm exits.
    Queued,
}

/// A daemon right after its start or refresh.
#[derive(Clone, Copy, Debug)]
pub(super) struct Started {
    pub(super) process: Option<u32>,
    pub(super) respawns: Option<u32>,
    /// Whether no command has run since, which may have stopped or restarted it on purpose.
    pub(super) was_left_alone: bool,
}

/// The [`Later`] of a run.
pub(crate) fn of(cache: &RunCache) -> RefMut<'_, Later> {
    cache.services.later.borrow_mut()
}

impl Later {
    /// Records that a running systemd has answered for the service `name`.
    pub(super) fn note_online(&mut self, name: &Text) {
        self.online = Some(name.clone());
    }

    /// Notes a service for [`Later::record_daemons`].
    pub(super) fn note_script(&mut self, unit: Unit) {
        self.scripts.push(unit);
    }

    /// Records the processes in the pid files of the noted services.
    pub(crate) fn record_daemons(&mut self, host: &mut dyn Host) {
        for unit in core::mem::take(&mut self.scripts) {
            // Ignore errors: without a record, a living process counts as the daemon.
            let _ = process::record(&unit, host);
        }
    }

    /// Notes that a command may have changed any file, and stopped or restarted any service.
    pub(crate) fn note_command(&mut self) {
        self.loaded = None;
        self.commands += 1;
    }

    /// Notes that files have changed, and whether a unit file is among them.
    pub(crate) fn note_files(&mut self, has_units: bool) {
        self.loaded = None;
        self.has_new_units |= has_units;
    }

    /// Records that `unit` is about to be started or stopped, and makes the init system reload its
    /// files if needed.
    pub(super) fn prepare(&mut self, unit: &Unit, host: &mut dyn Host) -> Result<()> {
        self.acted_on.push(unit.clone());
        if self.loaded != Some(unit.init) {
            unit.init.rules.load_files(unit, host)?;
            (self.loaded, self.has_new_units) = (Some(unit.init), false);
        }
        Ok(())
    }

    pub(super) fn add(&mut self, unit: &Unit, step: Step) {
        self.current = Some(FollowUp {
            unit: unit.clone(),
            step,
            acts: self.acted_on.len(),
            commands: self.commands,
        });
    }

    /// Replaces the most recently recorded service with `unit`, which holds its script's output.
    pub(super) fn update_latest(&mut self, unit: &Unit) {
        self.acted_on.pop();
        self.acted_on.push(unit.clone());
    }

    /// The service that was started or stopped last.
    pub(super) fn latest(&self) -> Option<Unit> {
        self.acted_on.last().cloned()
    }

    /// Whether the current service is only started or stopped after the run.
    pub(super) fn is_postponed(&self) -> bool {
        let step = self.current.as_ref().map(|current| current.step);
        matches!(step, Some(Step::Act(_) | Step::Queued))
    }

    /// Whether the current service, which has died, runs again after the one respawn that it may have.
    pub(super) fn recovers(&mut self, host: &dyn Host) -> Result<bool> {
        let Some(FollowUp {
            unit,
            step: Step::Check { may_respawn, .. },
            ..
        }) = &mut self.current
        else {
            return Ok(false);
        };
        Ok(core::mem::take(may_respawn) && await_respawn(unit, host)?)
    }

    /// Whether the current resource has a deferred stop, restart or reload.
    pub(crate) fn owes_command(&self) -> bool {
        self.current.as_ref().is_some_and(FollowUp::ends_run)
    }

    /// Takes the follow-up of the current resource.
    pub(crate) fn take(&mut self) -> Option<FollowUp> {
        self.current.take()
    }

    /// Makes a running systemd reload its unit files, if any have changed since the last reload.
    pub(crate) fn load_new_units(&mut self, host: &mut dyn Host) -> Result<()> {
        if !core::mem::take(&mut self.has_new_units) || host.is_offline() {
            return Ok(());
        }
        let init = &systemd::INIT;
        let is_running = self.online.is_some()
            || (any(init.info.home, |home| leads_somewhere(home, host))? && !host.is_in_chroot());
        if !is_running {
            return Ok(());
        }
        let name = self.online.as_deref().unwrap_or("default.target");
        init.rules.load_files(&Unit::find(name, init, host)?, host)
    }
}

impl FollowUp {
    /// Whether this step may end the ccm process, so that it must come last.
    pub(crate) fn ends_run(&self) -> bool {
        matches!(self.step, Step::Act(_))
    }

    /// Runs the deferred step, unless a later resource has started or stopped the same service.
    ///
    /// # Errors
    /// When the daemon has died, or a command fails.
    pub(crate) fn carry_out(&self, cache: &RunCache, host: &mut dyn Host) -> Result<()> {
        let later = of(cache);
        // `enable` may have renamed the script. A service that was removed since needs nothing.
        let Ok(unit) = &Unit::find(&self.unit.name, self.unit.init, host) else {
            return Ok(());
        };
        let is_same = |other: &Unit| {
            other.name.trim_end_matches(".service") == unit.name.trim_end_matches(".service")
        };
        if later.acted_on.iter().skip(self.acts).any(is_same) {
            return Ok(());
        }
        match self.step {
            Step::Queued => Ok(()),
            Step::Act(verb) => {
                if verb == Verb::Restart {
                    host.expect_restart();
                }
                unit.init.rules.act_detached(unit, verb, host)
            }
            Step::Check {
                since,
                mut started,
                may_respawn,
            } => {
                host.sleep(
                    since
                        .saturating_add(PROBATION)
                        .saturating_sub(host.monotonic()),
                );
                let unit = &Unit {
                    script: unit.script.clone(),
                    ..self.unit.clone()
                };
                started.was_left_alone = later.commands == self.commands;
                check(unit, started, may_respawn, host).map_err(|it| {
                    super::secrets::redact(it, &unit.name, &unit.related, cache, host)
                })
            }
        }
    }
}

/// Checks that a daemon has survived its start. Unless it was left alone, only a crash is an error.
fn check(unit: &Unit, started: Started, may_respawn: bool, host: &dyn Host) -> Result<()> {
    let (rules, was_left_alone) = (unit.init.rules, started.was_left_alone);
    let is_new = |process: Option<u32>| process.is_some() && process != started.process;
    // The reload has replaced the process after all, and the new one gets its own probation.
    if may_respawn && started.process.is_some() && rules.process(unit, host).is_ok_and(is_new) {
        host.sleep(PROBATION);
    }
    let report = match unit.runs(host) {
        Err(_) if !was_left_alone => return Ok(()),
        report => report?,
    };
    if may_respawn && report.answer == Answer::Failing && await_respawn(unit, host)? {
        return Ok(());
    }
    let word = match report.answer {
        Answer::Yes | Answer::Soon if rules.has_respawned(unit, started, host)? => "respawning",
        Answer::Crashed | Answer::Failing => report.word,
        Answer::No | Answer::Partly if was_left_alone => report.word,
        _ if matches!(report, Report::DEAD | Report::FAILED) => report.word,
        _ => return Ok(()),
    };
    let text = format!(
        "failed to reach desired state: service has stopped again ({word}), expected running"
    );
    Err(Error::invalid(text).with_output(unit.explain(host)))
}

/// Waits until the init system has started a dead daemon again. Returns whether it then stays up.
fn await_respawn(unit: &Unit, host: &dyn Host) -> Result<bool> {
    let ends_within = |answer: Answer, limit: Duration| -> Result<bool> {
        let began = host.monotonic();
        while unit.runs(host)?.answer == answer {
            if has_passed(limit, began, host) {
                return Ok(false);
            }
            host.sleep(POLL_INTERVAL);
        }
        Ok(true)
    };
    Ok(ends_within(Answer::Failing, RESPAWN_TIMEOUT)?
        && !ends_within(Answer::Yes, SECOND_PROBATION)?)
}
