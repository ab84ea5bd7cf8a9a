//! Reads the state of a service, before and after a change.

use alloc::format;
use alloc::string::String;
use core::time::Duration;

use super::action::{Action, Boot, Verb, decide};
use super::all::Reported;
use super::init::{Answer, Init, Report};
use super::unit::{POLL_INTERVAL, SETTLE_TIMEOUT, Unit, has_passed};
use super::{Ensure, Service, later, links};
use crate::error::{Error, LackKind, Result};
use crate::host::Host;
use crate::resource::{Context, StepOptions};

/// The state of a service.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct State {
    pub(super) init: &'static Init,
    pub(super) runs: Report,
    pub(super) boots: Report,
    /// Whether a systemd preset must be written, so that an image's first boot does not override
    /// `enable`.
    pub(super) lacks_preset: bool,
    /// Whether a refresh is due that a reload would leave incomplete.
    pub(super) needs_restart: bool,
}

impl State {
    /// The state of a service that does not exist.
    fn missing(init: &'static Init) -> Self {
        Self {
            init,
            runs: Report::MISSING,
            boots: Report::MISSING,
            lacks_preset: false,
            needs_restart: false,
        }
    }

    pub(super) fn is_missing(&self) -> bool {
        self.boots == Report::MISSING
    }

    pub(super) fn is_masked(&self) -> bool {
        self.boots.word.starts_with("masked")
    }

    /// `running` or `stopped`.
    #[must_use]
    pub(crate) fn ensure(&self) -> &'static str {
        if self.runs.answer == Answer::Yes {
            "running"
        } else {
            "stopped"
        }
    }

    pub(super) fn is_enabled(&self) -> bool {
        matches!(
            self.boots.answer,
            Answer::Yes | Answer::Outdated | Answer::Always | Answer::Unknown
        )
    }

    /// A warning if the service cannot be started.
    pub(super) fn state_warning(&self) -> Option<String> {
        let name = self.init.info.name;
        if self.runs.answer == Answer::Skipped {
            return Some(
                "the service is not started, because a condition of its unit is not met".into(),
            );
        }
        (self.runs.answer == Answer::Unknown && self.runs != Report::OFFLINE).then(|| {
            format!(
                "{name} is not running: services are only enabled and disabled, not started or \
                 stopped"
            )
        })
    }
}

/// How long the init system may take to report a service as running after its start. For a stop,
/// the limit is [`SETTLE_TIMEOUT`].
const START_TIMEOUT: Duration = Duration::from_secs(1);

/// Reads the state. Waits while the service is starting, stopping or reloading.
///
/// # Errors
/// When the service does not exist, the answer of the init system is unknown, or the wanted state
/// is impossible.
pub(super) fn observe(
    wanted: &Service,
    name: &str,
    init: &'static Init,
    reported: Reported,
    host: &dyn Host,
) -> Result<State> {
    if wanted.mask.is_some() && init.mask.is_none() {
        let text = format!("{} cannot mask services", init.info.name);
        return Err(Error::invalid(text).about("mask"));
    }
    // A missing service counts as stopped and disabled.
    let must_run = wanted.ensure == Some(Ensure::Running);
    let is_unwanted = wanted.ensure == Some(Ensure::Stopped) || wanted.enable == Some(false);
    let may_miss = is_unwanted && !must_run && wanted.enable != Some(true);
    let mut unit = match Unit::find(name, init, host) {
        Err(error) if may_miss && error.missing().is_some() => return Ok(State::missing(init)),
        unit => unit?.with_status(wanted.has_status),
    };
    let exists = |report: Report| match report.answer {
        Answer::Missing if may_miss => Ok(Report::MISSING),
        Answer::Missing => {
            let fault = Error::invalid(format!("service {name} not found"));
            Err(fault.lacking(LackKind::Program, name))
        }
        _ => Ok(report),
    };
    let boots = exists(if host.is_offline() {
        links::boots(&unit, host)?
    } else {
        init.rules.boots(&unit, reported.boots, host)?
    })?;
    // Always try to start a service that is not enabled yet: a unit that it pulls in may satisfy
    // its condition.
    unit.may_be_skipped = must_run && wanted.enable == Some(true) && boots.answer != Answer::No;
    let runs = if host.is_offline() {
        Report::OFFLINE
    } else {
        exists(unit.settled(reported.runs, host)?)?
    };
    if boots.answer == Answer::Always && wanted.enable == Some(false) && wanted.mask != Some(true) {
        return Err(Error::invalid(format!(
            "service {name} is {} and cannot be disabled: disable the timer or socket that starts \
             it, or write `mask: true`",
            boots.word
        ))
        .about("enable"));
    }
    if runs.answer == Answer::Unwatched && must_run && wanted.enable != Some(true) {
        return Err(Error::invalid(format!(
            "service {name} is {} and cannot be started: set `enable: true` to link it",
            runs.word
        )));
    }
    Ok(State {
        init,
        runs,
        boots,
        lacks_preset: false,
        needs_restart: false,
    })
}

/// Polls until the service is in the wanted state, up to a time limit.
///
/// # Errors
/// When the service does not reach the wanted state in time. The error includes the state that the
/// init system reports.
pub(super) fn verify(
    wanted: &Service,
    cx: &Context<'_, Service>,
    host: &dyn Host,
) -> Result<State> {
    let (name, init, began) = (&*cx.common.name, cx.provider, host.monotonic());
    let must_run = wanted.ensure == Some(Ensure::Running);
    let timeout = if must_run {
        START_TIMEOUT
    } else {
        SETTLE_TIMEOUT
    };
    loop {
        let mut state = observe(wanted, name, init, Reported::default(), host)?;
        // Treat the boot symlinks as up to date, since the init system has just created them.
        if state.boots.answer == Answer::Outdated {
            state.boots.answer = Answer::Yes;
        }
        let Some(remaining) = decide(wanted, &state, StepOptions::default()) else {
            return Ok(state);
        };
        if host.is_offline() || has_passed(timeout, began, host) {
            if state.runs.answer == Answer::Failing && later::of(cx.cache).recovers(host)? {
                continue;
            }
            let error = not_reached(remaining, &state, cx, host);
            return Err(match (remaining.run, Unit::find(name, init, host)) {
                (Some(_), Ok(unit)) => unit
                    .with_status(wanted.has_status)
                    .doubt_status(error, host),
                _ => error,
            });
        }
        host.sleep(POLL_INTERVAL);
    }
}

/// The error for a service that is still not in the wanted state.
#[cold]
fn not_reached(
    remaining: Action,
    state: &State,
    cx: &Context<'_, Service>,
    host: &dyn Host,
) -> Error {
    let (found, report, expected) = match remaining.run {
        Some(Verb::Stop) => (state.ensure(), state.runs, "stopped"),
        Some(_) => (state.ensure(), state.runs, "running"),
        None if remaining.mask == Some(true) => ("not masked", state.boots, "masked"),
        None if remaining.mask == Some(false) => ("masked", state.boots, "not masked"),
        None if remaining.enable == Some(Boot::Disable) => ("enabled", state.boots, "disabled"),
        None => ("disabled", state.boots, "enabled"),
    };
    let explanation = match remaining.run {
        Some(_) => Unit::find(&cx.common.name, state.init, host).map(|unit| {
            let started = later::of(cx.cache)
                .latest()
                .filter(|it| it.name == unit.name);
            started.unwrap_or(unit).explain(host)
        }),
        None => Ok(String::new()),
    };
    let advice = if report == Report::UNPROVEN {
        ": if its script leaves no process, write `ensure: unmanaged`"
    } else {
        ""
    };
    Error::invalid(format!(
        "failed to reach desired state: service is {found} ({}), expected {expected}{advice}",
        report.word
    ))
    .with_output(explanation.unwrap_or_default())
}
