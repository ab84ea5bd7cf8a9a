//! Builds the command of an `exec`, runs it, and checks its result.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::read::Unchanged;
use super::reboot::is_from_flags;
use super::{Action, Exec, Shell, State, tries};
use crate::error::{Error, LackKind, Result};
use crate::host::{Command, Host, Output};
use crate::resource::system::command::{TAIL, environment_of, free_locale, runtime_variable, said};
use crate::resource::system::relay;
use crate::resource::{Common, Done, RunCache, property};
use crate::text::{operators, path};

/// Runs the command.
///
/// # Errors
/// When the command cannot start, is ended by a signal, takes too long, or its exit code is not in
/// `returns`. The error has the end of its output.
pub(super) fn carry_out(
    wanted: &Exec,
    common: &Common,
    action: Action,
    shell: &dyn Shell,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<Done> {
    if action == Action::AskGuard {
        return Ok(Done::default());
    }
    let name = &*common.name;
    let line = wanted.command.or(name);
    let mut command = command(wanted, name, line, shell, host)?;
    command.stream = wanted.logoutput;
    // On a running machine, a command may run every hour, and print secrets that ccm does not know.
    let relays = host.is_offline() && !wanted.logoutput;
    if relays || matches!(wanted.unchanged_if, Some(Unchanged::Output(_))) {
        command.keep = SEARCHED;
    }
    let advised = |error| with_shell_hint(error, line, shell);
    let output = tries::run(wanted, &command, host).map_err(advised)?;
    let had_no_effect = wanted
        .unchanged_if
        .as_ref()
        .is_some_and(|unchanged| unchanged.fits(&output));
    if !wanted.accepts(output.code) {
        return Err(advised(bad_exit(&output, wanted.allowed())));
    }
    let mut warnings = Vec::from_iter(shell_hint(line, shell));
    if relays {
        let mut lines = Vec::new();
        relay::add_notable(&output, &mut lines);
        warnings.extend(relay::redacted("the command", &lines, common, cache, host));
    }
    Ok(Done {
        warnings,
        exit_code: Some(output.code),
        had_no_effect,
        ..Done::default()
    })
}

/// The advice for a command that has the operators of a shell, but runs without one.
fn shell_hint(line: &str, shell: &dyn Shell) -> Option<String> {
    operators::warning(line).filter(|_| shell.name() != "shell")
}

pub(super) fn with_shell_hint(error: Error, line: &str, shell: &dyn Shell) -> Error {
    match shell_hint(line, shell) {
        Some(hint) => error.with_hint(&hint),
        None if line.starts_with("cd ") && shell.name() != "shell" => {
            error.with_hint("cd needs `provider: shell`; or set `cwd`")
        }
        None => error,
    }
}

/// Names the flag for a command of `ccm ensure` that has reached its time limit, which has a default.
pub(super) fn with_timeout_hint(error: Error, wanted: &Exec, common: &Common) -> Error {
    if tries::has_timed_out(&error) && wanted.timeout.is_some() && is_from_flags(common) {
        return error.with_hint("--timeout sets that limit");
    }
    error
}

/// Checks in a dry run that the working directory and the program exist.
///
/// # Errors
/// When one of them does not exist.
pub(super) fn check_preconditions(
    wanted: &Exec,
    name: &str,
    action: Action,
    shell: &dyn Shell,
    host: &dyn Host,
) -> Result<()> {
    if action == Action::AskGuard {
        return Ok(());
    }
    let command = command(wanted, name, wanted.command.or(name), shell, host)?;
    if let Some(directory) = &command.directory
        && host.stat_target(directory)?.is_none()
    {
        let fault = format!("the working directory {directory} does not exist");
        return Err(Error::invalid(fault)
            .lacking(LackKind::Path, directory)
            .about("cwd"));
    }
    let program = &*command.program;
    let within = |folder: &str| path::join(&[folder, program]);
    let paths: Vec<String> = match &command.search {
        Some(search) if !program.contains('/') => search.split(':').map(within).collect(),
        _ if program.contains('/') && !path::is_absolute(program) => {
            [within(command.directory.as_deref().unwrap_or("/"))].into()
        }
        _ if host.find(program).is_some() => return Ok(()),
        _ => Vec::new(),
    };
    if paths
        .iter()
        .any(|path| matches!(host.stat_target(path), Ok(Some(_))))
    {
        return Ok(());
    }
    let fault = Error::invalid(format!("program {program} not found"));
    let fault = with_shell_hint(fault, wanted.command.or(name), shell);
    let fault = paths
        .iter()
        .fold(fault, |fault, path| fault.or_missing(LackKind::Path, path));
    Err(fault.lacking(LackKind::Program, program).about("command"))
}

/// Checks that the `creates` path exists after the command has run.
///
/// # Errors
/// When the command did not create it.
pub(super) fn verify(wanted: &Exec, done: &Done, host: &dyn Host) -> Result<State> {
    let creates = match wanted.creates.as_deref() {
        Some(path) if host.stat_target(path)?.is_none() => {
            return Err(Error::invalid(format!(
                "failed to reach desired state: the command did not create {path}"
            )));
        }
        creates => creates.is_some(),
    };
    Ok(State {
        exit_code: done.exit_code,
        creates,
        ..State::default()
    })
}

/// How many bytes of each stream are kept for an error. Repeated lines are shown once, so more than
/// the last few lines may fit into the message.
pub(super) const KEPT: usize = 16 * TAIL;
/// Bytes of each stream that are searched for `unchanged_if`, and for warnings.
const SEARCHED: usize = 1 << 20;

pub(super) fn command(
    wanted: &Exec,
    name: &str,
    line: &str,
    shell: &dyn Shell,
    host: &dyn Host,
) -> Result<Command> {
    let mut words = shell.words(line)?.into_iter();
    let program = words
        .next()
        .filter(|program| !program.is_empty())
        .ok_or_else(|| Error::invalid("the command is empty"))?;
    if program.starts_with("~/") {
        let text = format!("program {program}: a command with ~ needs `provider: shell`");
        return Err(Error::invalid(text).about("command"));
    }
    let user = match &wanted.user {
        None => None,
        Some(name) => Some(host.user(name)?.ok_or_else(|| {
            Error::invalid(format!("unknown user {name}")).lacking(LackKind::User, name)
        })?),
    };
    let uid = user.unwrap_or(host.current().0);
    let mut environment = environment_of(uid, host);
    environment.extend(runtime_variable(uid, host));
    if let Some(path) = wanted.path.as_deref() {
        environment.push(format!("PATH={path}"));
    }
    let is_locale = |variable: &str| variable.starts_with("LANG=") || variable.starts_with("LC_");
    if wanted.environment.iter().any(|entry| is_locale(&entry.0)) {
        free_locale(&mut environment);
    }
    environment.extend(wanted.environment.iter().map(|entry| entry.0.to_string()));
    let (main_line, in_folder) = (wanted.command.or(name), wanted.in_folder);
    Ok(Command {
        program,
        arguments: words.collect(),
        environment,
        search: wanted.path.as_deref().map(Into::into),
        directory: wanted.cwd.path(line, main_line, shell, in_folder, host)?,
        user: user.filter(|user| *user != host.current().0),
        timeout: wanted
            .timeout
            .as_ref()
            .map(|timeout| timeout.time)
            .filter(|time| !time.is_zero()),
        keep: KEPT,
        secrets: property::Properties::secrets(wanted),
        ..Command::default()
    })
}

#[cold]
pub(super) fn bad_exit(output: &Output, allowed: &[i32]) -> Error {
    let code = output.code;
    Error::invalid(format!(
        "exit code {code} not in allowed returns {allowed:?}"
    ))
    .with_output(said(output))
}
