//! Runs the health checks of a resource after it was applied.
//!
//! A check is repeated until it is OK or has no attempts left. If it cannot start or takes too
//! long, its status is UNKNOWN and it is not repeated.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use super::event::{Checked, Health};
use super::{Note, Observer, goss};
use crate::error::{Error, Result};
use crate::host::{Command, Host};
use crate::render::Env;
use crate::resource::HealthCheck;
use crate::resource::property::common::Probe;
use crate::resource::system::command;
use crate::text::secret::{Secrets, hide_user_info};
use crate::text::words;

/// The results of all checks of one resource.
#[derive(Debug, Default)]
pub(super) struct Verdict {
    /// One result for each check that ran, in order.
    pub(super) checked: Vec<Checked>,
    /// One error for each check that is not OK.
    pub(super) errors: Vec<Error>,
}

/// The resource that is checked.
pub(super) struct Subject<'a> {
    pub(super) kind: &'static str,
    pub(super) name: &'a str,
    /// The secrets to hide in all output.
    pub(super) secrets: Secrets,
}

/// Runs all checks of a resource in order, until the run is interrupted.
pub(super) fn check(
    checks: &[HealthCheck],
    subject: &Subject<'_>,
    env: &Env<'_>,
    host: &dyn Host,
    observer: &mut dyn Observer,
) -> Verdict {
    let mut verdict = Verdict::default();
    for (index, check) in checks.iter().enumerate() {
        if host.stop_requested().is_some() {
            break;
        }
        let shown = check.without(&subject.secrets, index);
        let (checked, error) = attempts(&check.probe, &shown, subject, env, host, observer);
        verdict.errors.extend(error);
        verdict.checked.push(checked);
    }
    verdict
}

/// Repeats the probe of one check until it is OK, or has no attempts left. `wanted` is the probe to
/// run, and `check` is a redacted copy that is safe to show.
fn attempts(
    wanted: &Probe,
    check: &HealthCheck,
    subject: &Subject<'_>,
    env: &Env<'_>,
    host: &dyn Host,
    observer: &mut dyn Observer,
) -> (Checked, Option<Error>) {
    let (mut attempt, began) = (0, host.monotonic());
    loop {
        attempt += 1;
        let (status, output) = match probe(wanted, check.timeout, &subject.secrets, env, host) {
            Ok((status, output)) => (status, subject.secrets.hide(&output).into_owned()),
            Err(error) => {
                let error = error.doing(format!("health check {}", check.name));
                let checked = Checked {
                    name: check.name.clone(),
                    duration: host.monotonic().saturating_sub(began),
                    status: Health::Unknown,
                    tries: attempt,
                    output: error.to_string(),
                };
                return (checked, Some(error));
            }
        };
        let checked = Checked {
            name: check.name.clone(),
            duration: host.monotonic().saturating_sub(began),
            status,
            tries: attempt,
            output,
        };
        if status == Health::Ok {
            return (checked, None);
        }
        observer.note(&Note::CheckFailed {
            kind: subject.kind,
            name: &hide_user_info(subject.name),
            check,
            checked: &checked,
        });
        if attempt >= check.tries || host.stop_requested().is_some() {
            let text = format!("health check status {:?}", status.name());
            return (checked, Some(Error::invalid(text).at(check.site.clone())));
        }
        host.sleep(check.try_sleep);
    }
}

/// Validates a health check without running it.
pub(super) fn read(check: &HealthCheck, env: &Env<'_>) -> Result<()> {
    match &check.probe {
        Probe::Nagios { command } => words::split(command).map(drop),
        Probe::Goss { rules } => goss::read(&goss::resolve(rules, env)?),
    }
}

/// Runs a check once.
fn probe(
    wanted: &Probe,
    timeout: Option<Duration>,
    secrets: &Secrets,
    env: &Env<'_>,
    host: &dyn Host,
) -> Result<(Health, String)> {
    // Each attempt needs new answers.
    env.world().commands.forget();
    let command = match wanted {
        Probe::Nagios { command } => command,
        Probe::Goss { rules } => {
            return goss::check(&goss::resolve(rules, env)?, env.world().folder(), host);
        }
    };
    let mut words = words::split(command)?.into_iter();
    let program = words
        .next()
        .filter(|program| !program.is_empty())
        .ok_or_else(|| Error::invalid("the command is empty"))?;
    let output = host.ask(&Command {
        program,
        arguments: words.collect(),
        environment: command::environment(host),
        directory: env.world().unpacked().map(Into::into),
        timeout,
        secrets: secrets.clone(),
        ..Command::default()
    })?;
    Ok((
        Health::from_code(output.code),
        String::from_utf8_lossy(&output.stdout).trim().to_string(),
    ))
}
