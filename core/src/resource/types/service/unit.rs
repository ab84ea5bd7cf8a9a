//! A single service, and the commands that query and change it.

use alloc::format;
use alloc::string::{String, ToString};
use core::cell::RefCell;
use core::time::Duration;

use super::action::Verb;
use super::init::{Answer, Boots, Init, Question, Report, SCRIPTS};
use super::inits::runit;
use super::log;
use super::script::Script;
use crate::error::{Allowed, Error, LackKind, Result};
use crate::host::{Command, Host, Output, Timestamp};
use crate::resource::system::command;
use crate::resource::system::optional::{any, list_optional, unless_refused};
use crate::resource::system::related::Related;
use crate::text::path;

/// A service of an init system.
#[derive(Clone, Debug)]
pub(super) struct Unit {
    pub(super) name: String,
    pub(super) init: &'static Init,
    /// Whether the start may be skipped if a condition of the unit is not met.
    pub(super) may_be_skipped: bool,
    /// Whether the script has the action `status`, if the manifest says so.
    pub(super) has_status: Option<bool>,
    /// The path of the init script: `/etc/init.d/name`, or `/etc/init.d/S50name` on BusyBox
    /// systems.
    pub(super) script: String,
    /// The time just before ccm acts on the service. Errors show only the log since then.
    pub(super) since: Timestamp,
    /// The resources whose files the daemon may quote in its log.
    pub(super) related: Related,
    /// The plain warnings that the resource allows.
    pub(super) allowed: Allowed,
    /// The init script's output, kept for error messages: many scripts exit with 0 although their
    /// daemon has failed.
    pub(super) script_output: RefCell<String>,
}

/// The timeout for a read-only command.
pub(super) const ASK_TIMEOUT: Duration = Duration::from_secs(30);
/// The time limit for a change. systemd allows 90 s for a start and 90 s for a stop.
const ACT_TIMEOUT: Duration = Duration::from_secs(300);
/// How long to wait for a service to finish starting, stopping or reloading.
pub(super) const SETTLE_TIMEOUT: Duration = Duration::from_secs(8);
/// The pause between two queries of the state.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The maximum size of a script in bytes.
pub(super) const MAX_SCRIPT: u64 = 1 << 20;

impl Unit {
    /// Finds a service, without running a command.
    ///
    /// # Errors
    /// When the init system has scripts, but none for this service.
    pub(super) fn find(name: &str, init: &'static Init, host: &dyn Host) -> Result<Self> {
        let mut unit = Self {
            name: name.into(),
            init,
            may_be_skipped: false,
            has_status: None,
            script: format!("{SCRIPTS}/{name}"),
            since: host.now(),
            allowed: Allowed::default(),
            related: Related::default(),
            script_output: RefCell::default(),
        };
        if init.has_scripts {
            let is_its_script = |entry: &String| entry == name || order(entry, name).is_some();
            let scripts = host.list(SCRIPTS)?;
            // The boot starts an `S` script, also if there is a `K` beside it.
            let started = scripts.iter().find(|entry| order(entry, name) == Some('S'));
            let Some(entry) = started.or_else(|| scripts.iter().find(|entry| is_its_script(entry)))
            else {
                let text = format!("service {name} not found: {SCRIPTS}/{name} does not exist");
                return Err(Error::invalid(text).lacking(LackKind::Program, name));
            };
            unit.script = format!("{SCRIPTS}/{entry}");
        }
        init.rules.resolve(unit, host)
    }

    pub(super) fn with_status(self, has_status: Option<bool>) -> Self {
        Self { has_status, ..self }
    }

    /// Whether the service runs.
    pub(super) fn runs(&self, host: &dyn Host) -> Result<Report> {
        self.init.rules.runs(self, None, host)
    }

    /// As [`Unit::runs`], but first waits until the service has stopped changing its state, up to a
    /// limit.
    pub(super) fn settled(&self, reported: Option<Report>, host: &dyn Host) -> Result<Report> {
        let began = host.monotonic();
        let mut report = self.init.rules.runs(self, reported, host)?;
        while report.answer == Answer::Soon && !has_passed(SETTLE_TIMEOUT, began, host) {
            host.sleep(POLL_INTERVAL);
            report = self.runs(host)?;
        }
        Ok(report)
    }

    /// Whether the service starts at boot.
    pub(super) fn boots(&self, host: &dyn Host) -> Result<Report> {
        self.init.rules.boots(self, None, host)
    }

    /// Returns `known`, or else asks the init system whether the service runs.
    pub(super) fn ask_runs(&self, known: Option<Report>, host: &dyn Host) -> Result<Report> {
        known.map_or_else(|| self.ask(&self.init.runs, host), Ok)
    }

    /// Asks the init system, or reads the links, to tell whether the service starts at boot. If
    /// `known` is given, it is used instead of asking.
    pub(super) fn ask_boots(&self, known: Option<Report>, host: &dyn Host) -> Result<Report> {
        match &self.init.boots {
            Boots::Asked(question) => known.map_or_else(|| self.ask(question, host), Ok),
            Boots::Linked(folders) => {
                let script = self.numbered_script().unwrap_or_default();
                let is_started = order(&script, &self.name) == Some('S');
                Ok(Report::linked(
                    is_started || is_started_in(folders, &self.name, host)?,
                ))
            }
            Boots::Watched => runit::is_enabled(self, host).map(Report::linked),
        }
    }

    /// Fails if the init script is not executable, for example after `chmod -x`.
    pub(super) fn require_executable(&self, host: &dyn Host) -> Result<()> {
        if host
            .stat_target(&self.script)?
            .is_some_and(|it| it.mode & 0o111 == 0)
        {
            let text = format!("{} is not executable: give it the mode 0755", self.script);
            return Err(Error::invalid(text).lacking(LackKind::Path, &self.script));
        }
        Ok(())
    }

    /// The file name of the script, if it is of the form `S50name`.
    pub(super) fn numbered_script(&self) -> Option<String> {
        let entry = path::name(&self.script);
        (entry != self.name).then(|| entry.to_string())
    }

    pub(super) fn script_text(&self, host: &dyn Host) -> Result<String> {
        text_of(&self.script, host)
    }

    pub(super) fn read_script(&self, host: &dyn Host) -> Result<Script> {
        Script::read(&self.script_text(host)?, &self.name, &|path| {
            text_of(path, host)
        })
    }

    /// Adds the remedy to an error that may follow from a wrong guess that the script has `status`.
    pub(super) fn doubt_status(&self, error: Error, host: &dyn Host) -> Error {
        let is_guessed = self.init.info.name == "sysv"
            && self.has_status.is_none()
            && self
                .read_script(host)
                .is_ok_and(|script| script.is_status_guessed);
        if !is_guessed {
            return error;
        }
        error.with_hint("if the script has no action `status`, write `has_status: false`")
    }

    /// Runs the commands that enable or disable the service at boot.
    pub(super) fn enable(&self, enable: bool, host: &mut dyn Host) -> Result<()> {
        let (lines, wanted) = if enable {
            (self.init.enable, Answer::Yes)
        } else {
            (self.init.disable, Answer::No)
        };
        let ended = lines.iter().try_for_each(|line| self.run(line, host));
        // Ignore a failure if the wanted state was reached: `rc-update -a del` also fails if the
        // service is missing in one of the runlevels.
        ended.or_else(|error| {
            if self.boots(host).is_ok_and(|report| report.answer == wanted) {
                Ok(())
            } else {
                Err(error)
            }
        })
    }

    /// Masks or unmasks the service.
    pub(super) fn mask(&self, mask: bool, host: &mut dyn Host) -> Result<()> {
        let verb = if mask { "mask" } else { "unmask" };
        let line = self.init.mask.unwrap_or_default();
        self.run(&line.replace("<verb>", verb), host)?;
        if !mask && self.boots(host)?.word == "masked-runtime" {
            self.run(&line.replace("<verb>", "unmask --runtime"), host)?;
        }
        Ok(())
    }

    /// The command line that performs `verb`, such as start or stop.
    pub(super) fn line(&self, verb: Verb) -> String {
        self.init.act.replace("<verb>", self.init.rules.words(verb))
    }

    /// The command that performs `verb`. As at boot, a script chooses the locale of its daemon.
    pub(super) fn action(&self, verb: Verb, host: &dyn Host) -> Command {
        let mut action = self.command(&self.line(verb), host);
        if self.init.has_scripts && !matches!(verb, Verb::Stop | Verb::Reload) {
            command::free_locale(&mut action.environment);
        }
        action
    }

    /// Runs the command that starts, stops, restarts or reloads the service.
    pub(super) fn act(&self, verb: Verb, host: &mut dyn Host) -> Result<Output> {
        let output = host.run(&self.action(verb, host))?;
        self.judge(verb, output, host)
    }

    /// Checks the result of a start, stop, restart or reload command.
    ///
    /// # Errors
    /// When the command failed and the service is not in the wanted state. The state is checked
    /// because OpenRC reports a failed start while a service waits for an event. A failed restart
    /// is always an error, since the running process may be the old one.
    pub(super) fn judge(&self, verb: Verb, output: Output, host: &dyn Host) -> Result<Output> {
        let wanted = match verb {
            Verb::Start | Verb::StartCrashed => Some(Answer::Yes),
            Verb::Stop => Some(Answer::No),
            Verb::Restart | Verb::Reload => None,
        };
        let is_reached = |wanted| {
            let report = self.settled(None, host);
            report.is_ok_and(|report| report.answer == wanted)
        };
        if output.code == 0 || wanted.is_some_and(is_reached) {
            self.script_output.replace(log::printed(&output));
            return Ok(output);
        }
        Err(self.failure(verb, &output, host))
    }

    /// The error for a failed start, stop, restart or reload command.
    pub(super) fn failure(&self, verb: Verb, output: &Output, host: &dyn Host) -> Error {
        refused(&self.action(verb, host), output, &self.explain(host))
    }

    /// The output and the log of a service that could not be started or stopped.
    pub(super) fn explain(&self, host: &dyn Host) -> String {
        let printed = self.script_output.take();
        let Some(read_log) = self.init.explain else {
            return printed;
        };
        // Wait briefly, because the service's output reaches the log with a delay.
        host.sleep(POLL_INTERVAL);
        printed + &read_log(self, host)
    }

    /// Runs a command, which must succeed.
    pub(super) fn run(&self, line: &str, host: &mut dyn Host) -> Result<()> {
        succeed(&self.command(line, host), host)
    }

    /// Runs a command, which may have any exit code.
    pub(super) fn try_run(&self, line: &str, host: &mut dyn Host) -> Result<Output> {
        host.run(&self.command(line, host))
    }

    pub(super) fn ask(&self, question: &Question, host: &dyn Host) -> Result<Report> {
        let command = self.question(question.line, host);
        let output = host.ask(&command)?;
        question
            .answer(&self.name, &output)
            .ok_or_else(|| refused(&command, &output, ""))
    }

    /// The standard output of a read-only command; empty if it cannot run.
    pub(super) fn printed(&self, line: &str, host: &dyn Host) -> String {
        let output = host.ask(&self.question(line, host)).unwrap_or_default();
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// Builds a read-only command, which has a shorter time limit.
    pub(super) fn question(&self, line: &str, host: &dyn Host) -> Command {
        Command {
            timeout: Some(ASK_TIMEOUT),
            ..self.command(line, host)
        }
    }

    /// Builds a command from `line`, replacing `<script>` and `<name>`. The command gets the long
    /// timeout meant for changes.
    pub(super) fn command(&self, line: &str, host: &dyn Host) -> Command {
        let line = line
            .replace("<script>", &self.script)
            .replace("<name>", &self.name);
        let mut words = line.split(' ').map(ToString::to_string);
        Command {
            program: words.next().unwrap_or_default(),
            arguments: words.collect(),
            environment: command::environment(host),
            timeout: Some(ACT_TIMEOUT),
            ..Command::default()
        }
    }
}

/// `has_status` as a further entry of a YAML map; empty if it is not set.
pub(super) fn status_property(has_status: Option<bool>) -> String {
    has_status.map_or_else(String::new, |flag| format!(", has_status: {flag}"))
}

/// Whether to stop waiting, because `time` has elapsed or the run was asked to stop.
pub(super) fn has_passed(time: Duration, began: Duration, host: &dyn Host) -> bool {
    host.monotonic().saturating_sub(began) >= time || host.stop_requested().is_some()
}

/// Runs a command, which must succeed.
pub(super) fn succeed(command: &Command, host: &mut dyn Host) -> Result<()> {
    let output = host.run(command)?;
    if output.code == 0 {
        Ok(())
    } else {
        Err(refused(command, &output, ""))
    }
}

/// The text of a file; empty if it is missing, too large, or not readable by this user. That is not
/// an error, since such files only add details to the answers of the init system.
pub(super) fn text_of(path: &str, host: &dyn Host) -> Result<String> {
    let bytes = unless_refused(host.read(path, MAX_SCRIPT))?.unwrap_or_default();
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Whether one of the runlevel directories in `folders` has a link that starts the service `name`.
/// A missing directory counts as empty.
pub(super) fn is_started_in(folders: &[&str], name: &str, host: &dyn Host) -> Result<bool> {
    any(folders, |folder| {
        let links = list_optional(folder, host)?.unwrap_or_default();
        Ok(links.iter().any(|link| order(link, name) == Some('S')))
    })
}

/// Returns `S` (start) if `entry` is a link name such as `S50name`, or `K` (stop) for `K50name`.
/// Returns `None` if `entry` is not such a link for the service `name`.
pub(super) fn order(entry: &str, name: &str) -> Option<char> {
    let letter = entry
        .chars()
        .next()
        .filter(|letter| "SK".contains(*letter))?;
    let digits = entry.get(1..3)?.bytes().all(|digit| digit.is_ascii_digit());
    (digits && entry.get(3..) == Some(name)).then_some(letter)
}

/// The error for a command that failed or gave an unknown answer.
#[cold]
pub(super) fn refused(command: &Command, output: &Output, explanation: &str) -> Error {
    let line = format!("{} {}", command.program, command.arguments.join(" "));
    let mut said = log::printed(output);
    if said.is_empty() {
        said = "; it printed nothing".to_string();
    }
    Error::invalid(format!("{line} exited {}", output.code)).with_output(said + explanation)
}
