//! `service`: whether a service runs, and whether it starts at boot.
//!
//! The two are independent: enabling a service does not start it, and disabling does not stop it.
//! If no init system runs, as in a chroot, services are only enabled and disabled.
//!
//! `init` describes the init systems, `unit` asks and changes one service, `all` asks about all of
//! them at once. `script`, `process` and `install` read files that answer what no command does, or
//! what a command would take long for.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::property::read::Block;
use crate::resource::property::{keywords, properties};
use crate::resource::{Common, Context, Details, Done, Occasion, Offer, Provider, Resource};
use crate::value::Text;

mod all;
mod init;
mod install;
mod process;
mod script;
mod unit;

pub use all::Known;
pub use init::{INITS, Init};

use all::Reported;
use init::{Answer, Boots, Report};
use unit::{POLL_INTERVAL, SETTLE_TIMEOUT, Unit, has_passed};

properties! {
    /// Starts or stops a service, now and at boot.
    ///
    /// ```yaml
    ///     - service:
    ///         - chrony:
    ///             ensure: running
    ///             enable: true
    ///             subscribe: ["file#/etc/chrony/chrony.conf"]
    /// ```
    pub struct Service {
        /// whether it runs now; with only `enable: false`, this is left alone
        ensure: Option<Ensure>,
        /// whether it starts at boot; left alone by default
        enable: Option<bool>,
        /// whether nothing can start it, not even another service; only for systemd
        mask: Option<bool>,
    }
}

keywords! {
    /// The wanted state of a service.
    pub enum Ensure {
        /// The service runs.
        Running = "running",
        /// The service does not run.
        Stopped = "stopped",
    }
}

impl Provider for Init {
    fn offer(&self) -> Offer {
        self.offer
    }
}

impl Resource for Service {
    const NAME: &'static str = "service";
    type Provider = Init;
    const PROVIDERS: &'static [Init] = &INITS;
    const TRIGGERED: bool = true;
    type State = State;
    type Action = Action;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        if read.mask == Some(true) {
            read.ensure = read.ensure.or(Some(Ensure::Stopped));
            if read.ensure == Some(Ensure::Running) || read.enable == Some(true) {
                let text = "a masked service can neither run nor start at boot";
                return Err(block.fault("mask", text));
            }
        }
        // `enable: false` alone must not start a service.
        if read.enable != Some(false) {
            read.ensure = read.ensure.or(Some(Ensure::Running));
        }
        let name = &*common.name;
        // The name becomes an argument of commands and a part of paths.
        let plain = |letter: u8| letter.is_ascii_alphanumeric() || br"._+:~-@\".contains(&letter);
        if !name.bytes().all(plain) || name.starts_with(['-', '.']) {
            let fault = format!(
                r"service name {name:?} can have letters, digits and ._+:~-@\, and cannot start with - or ."
            );
            return Err(common.name_fault(fault));
        }
        Ok(())
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let name = &cx.common.name;
        let reported = all::reported(name, cx.provider, cx.known, host);
        observe(self, name, cx.provider, reported, host)
    }

    fn decide(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Action> {
        decide(self, seen, cx.occasion)
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &mut dyn Host,
    ) -> Result<Done> {
        carry_out(&cx.common.name, *action, cx.provider, host)
    }

    fn verify(&self, cx: &Context<'_, Self>, _: &Done, host: &dyn Host) -> Result<State> {
        verify(self, &cx.common.name, cx.provider, host)
    }

    fn dry_run_message(action: &Action) -> Cow<'static, str> {
        action.would().into()
    }

    fn unseen(&self) -> Cow<'static, str> {
        let run = self.ensure.map(|ensure| match ensure {
            Ensure::Running => Verb::Start,
            Ensure::Stopped => Verb::Stop,
        });
        let enable = self.enable.map(Boot::from_enable);
        let mask = self.mask;
        Action { run, enable, mask }.would().into()
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }

    fn refreshes(action: &Action) -> bool {
        action.run == Some(Verb::Restart)
    }

    fn remark(seen: &State) -> Option<String> {
        seen.remark()
    }

    fn state_name(seen: &State) -> Text {
        seen.ensure().into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        Details::Metadata(alloc::vec![
            ("name", (&*cx.common.name).into()),
            ("provider", seen.init.offer.name.into()),
            ("enabled", seen.is_enabled().into()),
            ("running", (seen.runs.answer == Answer::Yes).into()),
        ])
    }
}

/// The state of a service.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct State {
    init: &'static Init,
    runs: Report,
    boots: Report,
    /// The service is enabled, but not in the way that its unit file now says.
    is_outdated: bool,
}

impl State {
    /// The state of a service that does not exist.
    fn missing(init: &'static Init) -> Self {
        Self {
            init,
            runs: Report::MISSING,
            boots: Report::MISSING,
            is_outdated: false,
        }
    }

    fn is_masked(&self) -> bool {
        self.boots.word.starts_with("masked")
    }

    /// `running` or `stopped`.
    #[must_use]
    pub fn ensure(&self) -> &'static str {
        if self.runs.answer == Answer::Yes {
            "running"
        } else {
            "stopped"
        }
    }

    fn is_enabled(&self) -> bool {
        matches!(
            self.boots.answer,
            Answer::Yes | Answer::Always | Answer::Unknown
        )
    }

    /// A warning if services cannot be started and stopped.
    fn remark(&self) -> Option<String> {
        let name = self.init.offer.name;
        (self.runs.answer == Answer::Unknown).then(|| {
            format!("{name} does not run here: services are only enabled and disabled, not started or stopped")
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
fn observe(
    wanted: &Service,
    name: &str,
    init: &'static Init,
    reported: Reported,
    host: &dyn Host,
) -> Result<State> {
    if wanted.mask.is_some() && init.mask.is_none() {
        let text = format!("{} cannot mask services", init.offer.name);
        return Err(Error::invalid(text).about("mask"));
    }
    // What does not exist does not run, and does not start at boot.
    let may_miss = wanted.ensure == Some(Ensure::Stopped) && wanted.enable != Some(true);
    let unit = match Unit::find(name, init, host) {
        Err(error) if may_miss && error.missing().is_some() => return Ok(State::missing(init)),
        unit => unit?,
    };
    let exists = |report: Report| match report.answer {
        Answer::Missing if may_miss => Ok(Report::MISSING),
        Answer::Missing => {
            let fault = Error::invalid(format!("service {name} not found"));
            Err(fault.with_missing(name))
        }
        _ => Ok(report),
    };
    let boots = match reported.boots {
        Some(report) => report,
        None => exists(unit.boots(host)?)?,
    };
    let runs = match reported.runs {
        Some(report) if report.answer != Answer::Soon => {
            exists(unit.unless_missing(report, host)?)?
        }
        _ => exists(unit.settled(host)?)?,
    };
    if boots.answer == Answer::Always && wanted.enable == Some(false) {
        return Err(Error::invalid(format!(
            "service {name} is {} and cannot be disabled: leave `enable` out",
            boots.word
        ))
        .about("enable"));
    }
    let must_run = wanted.ensure == Some(Ensure::Running);
    if runs.answer == Answer::Unwatched && must_run && wanted.enable != Some(true) {
        return Err(Error::invalid(format!(
            "service {name} is {} and cannot be started: `enable: true` links it",
            runs.word
        )));
    }
    let may_be_outdated =
        init.reenable.is_some() && boots.answer == Answer::Yes && wanted.enable == Some(true);
    Ok(State {
        init,
        runs,
        boots,
        is_outdated: may_be_outdated && install::has_changed(name, host),
    })
}

/// The changes that are necessary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Action {
    run: Option<Verb>,
    enable: Option<Boot>,
    mask: Option<bool>,
}

/// A change of whether the service starts at boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Boot {
    Enable,
    /// The service is enabled, but its unit file has changed since.
    Reenable,
    Disable,
}

impl Boot {
    fn from_enable(enable: bool) -> Self {
        if enable { Self::Enable } else { Self::Disable }
    }
}

/// A change of whether the service runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verb {
    Start,
    /// The service has crashed. Only OpenRC reports that.
    StartCrashed,
    Stop,
    Restart,
}

impl Verb {
    /// The words for it in a command line of an init system.
    fn words(self) -> &'static str {
        match self {
            Self::Start => "start",
            // OpenRC still counts a crashed service as started, and would do nothing.
            Self::StartCrashed => "zap start",
            Self::Stop => "stop",
            Self::Restart => "restart",
        }
    }
}

impl Action {
    /// What a dry run reports.
    fn would(self) -> String {
        let run = self.run.map(|verb| match verb {
            Verb::Start | Verb::StartCrashed => "started",
            Verb::Stop => "stopped",
            Verb::Restart => "restarted via subscribe",
        });
        let enable = self.enable.map(|enable| match enable {
            Boot::Enable => "enabled",
            Boot::Reenable => "re-enabled",
            Boot::Disable => "disabled",
        });
        let mask = self
            .mask
            .map(|mask| if mask { "masked" } else { "unmasked" });
        let parts: Vec<&str> = run.into_iter().chain(enable).chain(mask).collect();
        format!("Would have {}", parts.join(", would have "))
    }
}

/// Decides what to change. A refresh restarts a service that runs, or is starting with its old
/// configuration. A service that must be started or stopped anyway needs no restart.
fn decide(wanted: &Service, seen: &State, occasion: Occasion) -> Option<Action> {
    let run = match (wanted.ensure, seen.runs.answer) {
        (_, Answer::Unknown) => None,
        (None | Some(Ensure::Running), Answer::Yes | Answer::Soon) if occasion.refresh => {
            Some(Verb::Restart)
        }
        (None, _) | (Some(Ensure::Running), Answer::Yes) => None,
        (Some(Ensure::Stopped), Answer::No | Answer::Crashed | Answer::Unwatched) => None,
        (Some(Ensure::Running), Answer::Crashed) => Some(Verb::StartCrashed),
        (Some(Ensure::Running), _) => Some(Verb::Start),
        (Some(Ensure::Stopped), _) => Some(Verb::Stop),
    };
    let differs =
        |enable: &bool| seen.boots.answer != Answer::Unknown && *enable != seen.is_enabled();
    let outdated = seen.is_outdated.then_some(Boot::Reenable);
    let enable = wanted.enable.filter(differs).map(Boot::from_enable);
    let enable = enable.or(outdated);
    // A mask that ends with the next boot is neither what `true` nor what `false` asks for.
    let is_temporary = seen.boots.word == "masked-runtime";
    let mask = wanted
        .mask
        .filter(|mask| *mask != seen.is_masked() || is_temporary);
    let action = Action { run, enable, mask };
    (run.is_some() || enable.is_some() || mask.is_some()).then_some(action)
}

/// Makes the changes.
///
/// # Errors
/// When a command fails. The error has its exit code and the end of its output.
fn carry_out(name: &str, action: Action, init: &'static Init, host: &mut dyn Host) -> Result<Done> {
    let unit = Unit::find(name, init, host)?;
    if action.mask == Some(false) {
        unit.mask(false, host)?;
    }
    // runit can only start a service that is enabled.
    let is_enabled_first = matches!(init.boots, Boots::Watched);
    if let (true, Some(enable)) = (is_enabled_first, action.enable) {
        unit.enable(enable, host)?;
    }
    if let Some(verb) = action.run {
        unit.reload_files(host)?;
        unit.act(verb, host)?;
    }
    if let (false, Some(enable)) = (is_enabled_first, action.enable) {
        unit.enable(enable, host)?;
    }
    if action.mask == Some(true) {
        unit.mask(true, host)?;
    }
    Ok(Done::default())
}

/// Reads the state until the service is in the wanted one, up to a time limit.
///
/// # Errors
/// When the service is not in the wanted state in time. The error has the answer of the init
/// system.
fn verify(wanted: &Service, name: &str, init: &'static Init, host: &dyn Host) -> Result<State> {
    let began = host.monotonic();
    let must_run = wanted.ensure == Some(Ensure::Running);
    let timeout = if must_run {
        START_TIMEOUT
    } else {
        SETTLE_TIMEOUT
    };
    loop {
        let mut state = observe(wanted, name, init, Reported::default(), host)?;
        // systemctl has just created the right links.
        state.is_outdated = false;
        let Some(remaining) = decide(wanted, &state, Occasion::default()) else {
            return Ok(state);
        };
        if has_passed(timeout, began, host) {
            return Err(not_reached(remaining, &state, name, host));
        }
        host.sleep(POLL_INTERVAL);
    }
}

/// The error for a service that is still not in the wanted state.
#[cold]
fn not_reached(remaining: Action, state: &State, name: &str, host: &dyn Host) -> Error {
    let (found, report, expected) = match remaining.run {
        Some(Verb::Stop) => (state.ensure(), state.runs, "stopped"),
        Some(_) => (state.ensure(), state.runs, "running"),
        None if remaining.mask == Some(true) => ("not masked", state.boots, "masked"),
        None if remaining.mask == Some(false) => ("masked", state.boots, "not masked"),
        None if state.is_enabled() => ("enabled", state.boots, "disabled"),
        None => ("disabled", state.boots, "enabled"),
    };
    let explanation = match remaining.run {
        Some(_) => Unit::find(name, state.init, host).map(|unit| unit.explain(host)),
        None => Ok(String::new()),
    };
    Error::invalid(format!(
        "failed to reach desired state: service is {found} ({}), expected {expected}",
        report.word
    ))
    .with_output(explanation.unwrap_or_default())
}
