//! `tries` and `try_sleep`: repeats a command that has failed.

use alloc::format;
use core::time::Duration;

use super::Exec;
use crate::error::{Cause, Error, Kind, Lint, Result};
use crate::host::{Command, Host, Output};
use crate::render::Field;
use crate::resource::property::read::Block;
use crate::value::Text;
use crate::yaml::Node;

/// Refuses less than one try, and warns of `tries` that may be meant for a health check.
pub(super) fn check(exec: &Exec<Field<Text>>, block: &Block<'_>) -> Result<()> {
    let Some(tries) = exec.tries else {
        return Ok(());
    };
    if tries < 1 {
        let text = format!("`tries` must be at least 1, found {tries}");
        return Err(block.fault("tries", text));
    }
    let checks = block.node("health_checks").and_then(Node::items);
    let lacks_tries = |check: &Node| check.entries().is_some() && check.get("tries").is_none();
    if checks.unwrap_or_default().iter().any(lacks_tries) {
        let text = "this `tries` repeats the command, not its health check: indent it below the \
                    health check, or give that its own `tries`";
        block
            .reading()
            .warn(block.fault("tries", text).named(Lint::CommandTries));
    }
    Ok(())
}

/// Runs a command until its exit code is accepted. Returns the result of the last attempt.
pub(super) fn run(exec: &Exec, command: &Command, host: &mut dyn Host) -> Result<Output> {
    let mut result = host.run(command);
    for _ in 1..exec.tries.unwrap_or(1) {
        if !needs_retry(exec, &result) {
            break;
        }
        host.sleep(exec.try_sleep.as_ref().map_or(PAUSE, |pause| pause.time));
        if host.stop_requested().is_some() {
            break;
        }
        result = host.run(command);
    }
    result
}

fn needs_retry(exec: &Exec, result: &Result<Output>) -> bool {
    match result {
        Ok(output) => !exec.accepts(output.code),
        Err(error) => has_timed_out(error),
    }
}

pub(super) fn has_timed_out(error: &Error) -> bool {
    matches!(error.kind(), Kind::System(system) if system.cause == Cause::TimedOut)
}

/// The default of `try_sleep`.
const PAUSE: Duration = Duration::from_secs(1);
