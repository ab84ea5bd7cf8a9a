//! Runs the commands of a package manager, and reports their failures.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use super::cache::Scope;
use super::debconf::Given;
use super::manager::MANAGERS;
use crate::error::{Error, Result};
use crate::host::{Command, Host, Output};
use crate::resource::system::command;
use crate::text::secret::hide_user_info;

/// A package manager's timeout and retry options for an unresponsive mirror.
#[derive(Debug)]
pub(super) struct Patience {
    /// The command-line options, with the placeholders `<attempts>` and `<seconds>`.
    pub(super) options: &'static str,
    /// How many attempts the manager makes by default.
    pub(super) usual_attempts: u64,
    /// 1 if `<attempts>` counts only retries, 0 if it includes the first attempt.
    pub(super) uncounted: u64,
}

/// Access to the machine for reading or for changes.
enum Machine<'a> {
    Look(&'a dyn Host),
    Act(&'a mut dyn Host),
}

/// Environment variables that disable interactive prompts.
const UNATTENDED: [&str; 3] = [
    "DEBIAN_FRONTEND=noninteractive",
    "APT_LISTBUGS_FRONTEND=none",
    "APT_LISTCHANGES_FRONTEND=none",
];

/// How long to wait while another program has locked the package database.
const LOCK_TIMEOUT: Duration = Duration::from_secs(60);
/// The pause between two attempts to run a command while the package database is locked.
const LOCK_INTERVAL: Duration = Duration::from_secs(1);

/// The maximum output to keep, in bytes. It is large because the list of removed packages comes at
/// the start.
const MAX_OUTPUT: usize = 16 << 20;

/// Splits a command template into words and fills in `<version>`. A word with `<name>` is repeated
/// for each of `names`.
pub(super) fn words(line: &str, names: &[&str], version: &str) -> Vec<String> {
    let mut words = Vec::new();
    for word in line.split_whitespace() {
        let word = word.replace("<version>", version);
        if word.contains("<name>") {
            words.extend(names.iter().map(|name| word.replace("<name>", name)));
        } else {
            words.push(word);
        }
    }
    words
}

/// Runs a command that changes nothing.
pub(super) fn ask(line: &str, names: &[&str], host: &dyn Host) -> Result<Output> {
    call(&command(&words(line, names, ""), host), Machine::Look(host))
}

/// Runs a command that makes changes. It has no time limit and is not interrupted, because half an
/// installation can only be repaired by hand.
pub(super) fn run(words: &[String], host: &mut dyn Host) -> Result<Output> {
    run_command(command(words, host), host)
}

/// As [`run`]. If apt asks for `dpkg --configure -a`, as after a power cut, runs that and tries
/// again.
pub(super) fn run_after_repair(
    line: &[String],
    answers: &Given,
    scope: Scope<'_>,
    host: &mut dyn Host,
) -> Result<Output> {
    let output = run(line, host)?;
    if output.code == 0 || !says(&output, &["dpkg --configure -a"]) {
        return Ok(output);
    }
    let mut repair = run(&words("dpkg --force-confold --configure -a", &[], ""), host)?;
    if repair.code == 0 {
        answers.hide(&mut repair, scope, host);
        scope.cache.relay(&repair);
    }
    run(line, host)
}

/// Like [`run`], but takes a prepared command, which can have stdin or extra environment variables.
pub(super) fn run_command(mut command: Command, host: &mut dyn Host) -> Result<Output> {
    command.uninterruptible = true;
    if let Some(time) = host.journal().and_then(|it| it.trial_time()) {
        let mut options = patience(&command.program, time.as_secs());
        options.append(&mut command.arguments);
        command.arguments = options;
    }
    call(&command, Machine::Act(host))
}

/// The options that make `program` give up on an unresponsive mirror within `seconds`. A trial
/// needs them because its rollback timer is paused while the program runs, even if the trial has
/// broken the network.
fn patience(program: &str, seconds: u64) -> Vec<String> {
    // Use at least 1, because dnf treats 0 as unlimited.
    let (timeout, attempts) = (seconds.clamp(1, 30), (seconds / 30).max(1));
    let manager = MANAGERS.iter().find(|it| it.program() == program);
    let patience = manager.and_then(|it| it.patience.as_ref());
    let Some(patience) = patience.filter(|it| attempts < it.usual_attempts) else {
        return Vec::new();
    };
    let line = patience
        .options
        .replace("<seconds>", &timeout.to_string())
        .replace("<attempts>", &(attempts - patience.uncounted).to_string());
    words(&line, &[], "")
}

pub(super) fn command(words: &[String], host: &dyn Host) -> Command {
    let mut environment = command::environment(host);
    environment.extend(UNATTENDED.map(Into::into));
    environment.extend(host.proxy_variables());
    Command {
        program: words.first().cloned().unwrap_or_default(),
        arguments: words.get(1..).unwrap_or_default().to_vec(),
        environment,
        // Run in ccm's working directory if a package file is given by a relative path.
        directory: words
            .iter()
            .any(|it| it.starts_with("./"))
            .then(|| ".".into()),
        keep: MAX_OUTPUT,
        ..Command::default()
    }
}

/// Runs a command, retrying while another process holds the package manager's lock.
fn call(command: &Command, mut machine: Machine<'_>) -> Result<Output> {
    let mut began = None;
    loop {
        let result = match &mut machine {
            Machine::Look(host) => host.ask(command),
            Machine::Act(host) => host.run(command),
        };
        let is_blocked = match &result {
            Ok(output) => output.code != 0 && is_locked(&output.stderr),
            // apt-mark can die of SIGPIPE when dpkg ends early because of its lock.
            Err(error) => is_locked(alloc::format!("{error}").as_bytes()),
        };
        let host = machine.host();
        let waited = host
            .monotonic()
            .saturating_sub(*began.get_or_insert_with(|| host.monotonic()));
        if !is_blocked || waited >= LOCK_TIMEOUT || host.stop_requested().is_some() {
            return result;
        }
        host.sleep(LOCK_INTERVAL);
    }
}

impl Machine<'_> {
    fn host(&self) -> &dyn Host {
        match self {
            Self::Look(host) => *host,
            Self::Act(host) => &**host,
        }
    }
}

/// Whether a command failed at once because of a lock.
fn is_locked(stderr: &[u8]) -> bool {
    String::from_utf8_lossy(stderr).lines().any(|line| {
        let of_apk_or_opkg = line.contains(" lock") && line.contains("tempora");
        // apt waits for the dpkg lock itself, so retry only for the locks on its lists and
        // downloads.
        let of_apt = line.contains("Could not get lock") && !line.contains("/dpkg/");
        of_apk_or_opkg || of_apt || line.contains(" locked by ")
    })
}

/// Whether stdout or stderr in `output` contains any of `texts`.
pub(super) fn says(output: &Output, texts: &[&str]) -> bool {
    [&output.stdout, &output.stderr].into_iter().any(|stream| {
        let stream = String::from_utf8_lossy(stream);
        texts.iter().any(|text| stream.contains(text))
    })
}

#[cold]
pub(super) fn failed(verb: &str, name: &str, line: &str, output: &Output) -> Error {
    let program = line.split(' ').next().unwrap_or(line);
    let code = output.code;
    Error::invalid(format!(
        "failed to {verb} package {name}, {program} exited {code}"
    ))
    .with_output(hide_user_info(&reason(output)))
}

/// Substrings of apt errors that are self-explanatory.
const COMPLETE: [&str; 4] = [
    "fetch",
    "Unable to locate package",
    "has no installation candidate",
    "was not found",
];

/// Returns apt's deduplicated error lines if they are self-explanatory. Otherwise returns all
/// output, since the cause of a script failure or package conflict is printed before the error
/// lines.
fn reason(output: &Output) -> String {
    let stderr = String::from_utf8_lossy(&output.stderr);
    let mut errors: Vec<&str> = Vec::new();
    for line in stderr.lines().filter(|line| line.starts_with("E: ")) {
        if !COMPLETE.iter().any(|part| line.contains(part)) {
            return command::said(output);
        }
        if !errors.contains(&line) {
            errors.push(line);
        }
    }
    if errors.is_empty() {
        return command::said(output);
    }
    command::said(&Output {
        stderr: errors.join("\n").into(),
        ..Output::default()
    })
}
