//! Decides whether a command runs, from `creates`, `onlyif`, `unless` and `refreshonly`.

use alloc::string::String;

use super::act::{command, with_shell_hint};
use super::{Action, Exec, Shell, State};
use crate::error::{Error, Lint, Result};
use crate::host::{Host, Output};
use crate::render::needs_bash;
use crate::resource::{Context, StepOptions};
use crate::text::path;
use crate::text::shell::{MISUNDERSTOOD, is_misunderstood};
use crate::value::Text;

/// Checks whether the `creates` path exists, then runs the guards if they are needed and allowed.
///
/// # Errors
/// When a guard cannot start, is ended by a signal, takes too long, or is misread by the shell.
pub(super) fn observe(wanted: &Exec, cx: &Context<'_, Exec>, host: &dyn Host) -> Result<State> {
    let (name, shell, options) = (&*cx.common.name, *cx.provider, cx.options);
    let creates = match &wanted.creates {
        Some(path) => host.stat_target(path)?.is_some(),
        None => false,
    };
    let mut state = State {
        creates,
        ..State::default()
    };
    let is_decided = options.refresh || creates || wanted.refreshonly;
    let may_run_guards = !options.noop || options.noop_guards || wanted.pure;
    if is_decided {
        return Ok(state);
    }
    if !may_run_guards {
        // The real run will ask at least the first guard.
        let first = wanted.onlyif.as_ref().or(wanted.unless.as_ref());
        first.map_or(Ok(()), |line| refuse_misread(line, cx, host))?;
        return Ok(state);
    }
    let mut ask = |guard: &Option<Text>, step: &'static str| -> Result<Option<bool>> {
        let Some(line) = guard else {
            return Ok(None);
        };
        let output = refuse_misread(line, cx, host)
            .and_then(|()| ask(wanted, name, line, shell, host))
            .map_err(|error| error.doing(step))?;
        let stderr = String::from_utf8_lossy(&output.stderr);
        if output.code != 0 && is_misunderstood(&stderr) {
            // `[ $(cat missing) = x ]` gets this complaint too, and rightly answers no.
            if stderr.contains("unexpected operator") && !line.contains("==") {
                state.has_doubtful_guard = true;
            } else if !cx.common.allowed.has(Lint::ShellSyntax) {
                let error = Error::invalid(MISUNDERSTOOD).named(Lint::ShellSyntax);
                return Err(error.doing(step));
            }
        }
        Ok(Some(output.code == 0))
    };
    state.onlyif = ask(&wanted.onlyif, "running onlyif")?;
    if state.onlyif != Some(false) {
        state.unless = ask(&wanted.unless, "running unless")?;
    }
    Ok(state)
}

/// Refuses a line that goes to a /bin/sh which may misread it without failing.
pub(super) fn refuse_misread(line: &str, cx: &Context<'_, Exec>, host: &dyn Host) -> Result<()> {
    let is_misread = matches!(cx.provider.words(line).as_deref(), Ok([program, flag, script, ..])
        if path::name(program) == "sh" && flag == "-c" && needs_bash(script, host));
    if !is_misread || cx.common.allowed.has(Lint::ShellSyntax) {
        return Ok(());
    }
    let text = "/bin/sh is dash, which misreads &> and [[, and may hide a failure: use bash -c";
    Err(Error::invalid(text).named(Lint::ShellSyntax))
}

fn ask(
    wanted: &Exec,
    name: &str,
    line: &str,
    shell: &dyn Shell,
    host: &dyn Host,
) -> Result<Output> {
    let output = host.ask(&command(wanted, name, line, shell, host)?);
    let output = output.map_err(|error| with_shell_hint(error, line, shell))?;
    match host.stop_requested() {
        Some(_) => Err(Error::invalid("interrupted")),
        None => Ok(output),
    }
}

/// Decides whether the command must run.
pub(super) fn decide(wanted: &Exec, seen: &State, options: StepOptions) -> Option<Action> {
    if seen.skips_reboot {
        return None;
    }
    if options.refresh {
        return Some(Action::Run { refresh: true });
    }
    if seen.creates || wanted.refreshonly || seen.onlyif == Some(false) || seen.unless == Some(true)
    {
        return None;
    }
    let has_open_guard = (wanted.onlyif.is_some() && seen.onlyif.is_none())
        || (wanted.unless.is_some() && seen.unless.is_none());
    Some(if has_open_guard {
        Action::AskGuard
    } else {
        Action::Run { refresh: false }
    })
}
