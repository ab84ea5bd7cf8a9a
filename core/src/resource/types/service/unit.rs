//! One service of an init system: the commands about it, and the files that answer what no command
//! does.

use alloc::format;
use alloc::string::{String, ToString};
use core::time::Duration;

use super::init::{Answer, Boots, Init, Question, Report, SCRIPTS, Sign};
use super::script::Script;
use super::{Boot, Verb, process};
use crate::error::{Error, Result};
use crate::host::{Attributes, Command, Content, Host, Output};
use crate::resource::system::command;

/// A service of an init system.
pub(super) struct Unit<'a> {
    name: &'a str,
    init: &'static Init,
    /// The path of its script: `/etc/init.d/name`, or `/etc/init.d/S50name` on BusyBox systems.
    script: Option<String>,
}

/// The time limit for a question.
pub(super) const ASK_TIMEOUT: Duration = Duration::from_secs(30);
/// The time limit for a change. systemd allows 90 s for a start and 90 s for a stop.
const ACT_TIMEOUT: Duration = Duration::from_secs(300);
/// How long a service may be starting, stopping or reloading before that counts as its state.
pub(super) const SETTLE_TIMEOUT: Duration = Duration::from_secs(8);
/// The pause between two questions.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The maximum size of a script in bytes.
pub(super) const MAX_SCRIPT: u64 = 1 << 20;
/// The directory with all services of runit.
const SERVICES: &str = "/etc/sv";
/// The directories that runit may watch. The first one that exists is used.
const WATCHED: [&str; 3] = ["/var/service", "/etc/service", "/service"];

impl<'a> Unit<'a> {
    /// Finds a service, without running a command.
    ///
    /// # Errors
    /// When the init system has scripts, but none for this service.
    pub(super) fn find(name: &'a str, init: &'static Init, host: &dyn Host) -> Result<Self> {
        let mut unit = Self {
            name,
            init,
            script: None,
        };
        if init.has_scripts {
            let is_its_script = |entry: &String| entry == name || order(entry, name).is_some();
            let scripts = host.list(SCRIPTS)?;
            let Some(entry) = scripts.iter().find(|entry| is_its_script(entry)) else {
                let text = format!("service {name} not found: {SCRIPTS}/{name} does not exist");
                return Err(Error::invalid(text).with_missing(name));
            };
            unit.script = Some(format!("{SCRIPTS}/{entry}"));
        }
        Ok(unit)
    }

    /// Whether the service runs.
    pub(super) fn runs(&self, host: &dyn Host) -> Result<Report> {
        let report = match (&self.init.runs_unaided, &self.script) {
            (Some(unaided), Some(script)) => self.runs_by_script(unaided, script, host)?,
            _ => self.ask(&self.init.runs, host)?,
        };
        self.unless_missing(report, host)
    }

    /// The same report, or that the service does not exist.
    pub(super) fn unless_missing(&self, report: Report, host: &dyn Host) -> Result<Report> {
        if report.answer == Answer::Unwatched {
            let service = format!("{SERVICES}/{}", self.name);
            if host.stat_target(&service)?.is_none() {
                return Ok(Report {
                    answer: Answer::Missing,
                    ..report
                });
            }
        }
        Ok(report)
    }

    /// Whether a service with a script runs. The script itself is only asked if its pid file does
    /// not prove the answer.
    fn runs_by_script(&self, unaided: &Question, path: &str, host: &dyn Host) -> Result<Report> {
        let text = host.read(path, MAX_SCRIPT)?;
        let text = String::from_utf8_lossy(&text);
        let sourced = |path: &str| {
            let text = host.read(path, MAX_SCRIPT).unwrap_or_default();
            String::from_utf8_lossy(&text).into_owned()
        };
        let script = Script::read(&text, self.name, &sourced);
        if !knows_status(&text) {
            return self.runs_unaided(unaided, &script, host);
        }
        match script
            .status
            .and_then(|status| process::proven(&status, host))
        {
            Some(report) => Ok(report),
            None => self.ask(&self.init.runs, host),
        }
    }

    /// Whether a service runs, if its script has no `status`. The pid file in the script decides,
    /// then the usual pid file, then the name of the process.
    fn runs_unaided(&self, unaided: &Question, script: &Script, host: &dyn Host) -> Result<Report> {
        let usual = ["/run", "/var/run"].map(|folder| format!("{folder}/{}.pid", self.name));
        for file in script.pid_files.iter().chain(&usual) {
            if let Some(pid) = process::recorded(file, host) {
                let (word, answer) = match host.stat_target(&format!("/proc/{pid}"))? {
                    Some(_) => ("running", Answer::Yes),
                    None => ("dead", Answer::No),
                };
                return Ok(Report { word, answer });
            }
        }
        let names = script.processes.join(" ");
        let processes = Unit {
            name: &names,
            init: self.init,
            script: None,
        };
        processes.ask(unaided, host)
    }

    /// As [`Unit::runs`], but first waits until the service has stopped changing its state, up to a
    /// limit.
    pub(super) fn settled(&self, host: &dyn Host) -> Result<Report> {
        let began = host.monotonic();
        loop {
            let report = self.runs(host)?;
            if report.answer != Answer::Soon || has_passed(SETTLE_TIMEOUT, began, host) {
                return Ok(report);
            }
            host.sleep(POLL_INTERVAL);
        }
    }

    /// Whether the service starts at boot.
    pub(super) fn boots(&self, host: &dyn Host) -> Result<Report> {
        let is_enabled = match &self.init.boots {
            Boots::Asked(question) => return self.ask(question, host),
            Boots::Linked(folders) => {
                // A runlevel without a directory starts nothing.
                let links = folders
                    .iter()
                    .flat_map(|folder| host.list(folder).unwrap_or_default());
                links
                    .chain(self.numbered_script())
                    .any(|entry| order(&entry, self.name) == Some('S'))
            }
            Boots::Watched => {
                let link = self.link(host)?;
                host.stat(&link)?.is_some() && host.stat(&format!("{link}/down"))?.is_none()
            }
        };
        let (word, answer) = if is_enabled {
            ("linked", Answer::Yes)
        } else {
            ("not linked", Answer::No)
        };
        Ok(Report { word, answer })
    }

    /// The file name of the script, if it is of the form `S50name`.
    fn numbered_script(&self) -> Option<String> {
        let entry = self.script.as_deref()?.rsplit('/').next()?;
        (entry != self.name).then(|| entry.to_string())
    }

    /// The path of the link that makes runit watch the service.
    fn link(&self, host: &dyn Host) -> Result<String> {
        for folder in WATCHED {
            if host.stat_target(folder)?.is_some() {
                return Ok(format!("{folder}/{}", self.name));
            }
        }
        Ok(format!("{}/{}", WATCHED[0], self.name))
    }

    /// Reloads the service files if the init system has an old copy of them.
    pub(super) fn reload_files(&self, host: &mut dyn Host) -> Result<()> {
        let Some(stale) = &self.init.stale else {
            return Ok(());
        };
        let output = host.ask(&self.command(stale.line, ASK_TIMEOUT, host))?;
        let is_stale = |sign: &Sign| sign.fits("", self.name, &output);
        if stale.signs.iter().any(is_stale) {
            self.run(stale.reload, host)?;
        }
        Ok(())
    }

    /// Makes the service start at boot, or prevents that.
    pub(super) fn enable(&self, boot: Boot, host: &mut dyn Host) -> Result<()> {
        if let (Boot::Reenable, Some(line)) = (boot, self.init.reenable) {
            return self.run(line, host);
        }
        let enable = boot != Boot::Disable;
        if let Boots::Watched = self.init.boots {
            return self.watch(enable, host);
        }
        if let (Some(script), Some(entry)) = (&self.script, self.numbered_script()) {
            // BusyBox starts all scripts whose names begin with an S.
            let letter = if enable { 'S' } else { 'K' };
            let line = format!("mv {script} {SCRIPTS}/{letter}{}", &entry[1..]);
            return self.run(&line, host);
        }
        let (lines, wanted) = if enable {
            (self.init.enable, Answer::Yes)
        } else {
            (self.init.disable, Answer::No)
        };
        let ended = lines.iter().try_for_each(|line| self.run(line, host));
        // `rc-update -a del` also fails if the service is missing in one of the runlevels. So the
        // result decides.
        ended.or_else(|error| {
            if self.boots(host)?.answer == wanted {
                Ok(())
            } else {
                Err(error)
            }
        })
    }

    /// Keeps everything from starting the service, or allows that again.
    pub(super) fn mask(&self, mask: bool, host: &mut dyn Host) -> Result<()> {
        let verb = if mask { "mask" } else { "unmask" };
        let line = self.init.mask.unwrap_or_default();
        self.run(&line.replace("<verb>", verb), host)
    }

    /// Creates or removes the file `down`, and the link that makes runit watch the service.
    fn watch(&self, enable: bool, host: &mut dyn Host) -> Result<()> {
        let link = self.link(host)?;
        let add_down = |folder: &str, host: &mut dyn Host| {
            let file = format!("{folder}/down");
            let written = host.write(&file, Content::Bytes(b""), &Attributes::default());
            written.map(drop)
        };
        if !enable {
            return add_down(&link, host);
        }
        if host.stat(&link)?.is_none() {
            // runit starts a service when it finds the link, unless there is a file `down`. After
            // that, the file does not matter until the next boot.
            let service = format!("{SERVICES}/{}", self.name);
            add_down(&service, host)?;
            self.run(&format!("ln -s {service} {link}"), host)?;
            self.settled(host)?;
        }
        host.remove(&format!("{link}/down"))
    }

    /// Starts, stops or restarts the service.
    ///
    /// # Errors
    /// When the command fails and the service is not in the wanted state. OpenRC reports a failed
    /// start when the service waits for an event. After a failed restart, the state says nothing:
    /// the old process may still run.
    pub(super) fn act(&self, verb: Verb, host: &mut dyn Host) -> Result<()> {
        let line = self.init.act.replace("<verb>", verb.words());
        let command = self.command(&line, ACT_TIMEOUT, host);
        let output = host.run(&command)?;
        let wanted = match verb {
            Verb::Start | Verb::StartCrashed => Some(Answer::Yes),
            Verb::Stop => Some(Answer::No),
            Verb::Restart => None,
        };
        let is_reached = |wanted| {
            let report = self.settled(host);
            report.is_ok_and(|report| report.answer == wanted)
        };
        if output.code == 0 || wanted.is_some_and(is_reached) {
            return Ok(());
        }
        Err(refused(&command, &output, &self.explain(host)))
    }

    /// Details from the init system about a service that could not be started or stopped.
    pub(super) fn explain(&self, host: &dyn Host) -> String {
        let Some(line) = self.init.explain else {
            return String::new();
        };
        // The output of the service reaches the log with a delay.
        host.sleep(POLL_INTERVAL);
        host.ask(&self.command(line, ASK_TIMEOUT, host))
            .map(|output| command::said(&output))
            .unwrap_or_default()
    }

    /// Runs a command, which must succeed.
    fn run(&self, line: &str, host: &mut dyn Host) -> Result<()> {
        let command = self.command(line, ACT_TIMEOUT, host);
        let output = host.run(&command)?;
        if output.code == 0 {
            Ok(())
        } else {
            Err(refused(&command, &output, ""))
        }
    }

    fn ask(&self, question: &Question, host: &dyn Host) -> Result<Report> {
        let command = self.command(question.line, ASK_TIMEOUT, host);
        let output = host.ask(&command)?;
        question
            .answer(self.name, &output)
            .ok_or_else(|| refused(&command, &output, ""))
    }

    fn command(&self, line: &str, timeout: Duration, host: &dyn Host) -> Command {
        let script = self.script.as_deref().unwrap_or_default();
        let line = line
            .replace("<script>", script)
            .replace("<name>", self.name);
        let mut words = line.split(' ').map(ToString::to_string);
        Command {
            program: words.next().unwrap_or_default(),
            arguments: words.collect(),
            environment: command::environment(host),
            timeout: Some(timeout),
            ..Command::default()
        }
    }
}

/// Whether a wait must end: the time is over, or this run was asked to stop.
pub(super) fn has_passed(time: Duration, began: Duration, host: &dyn Host) -> bool {
    host.monotonic().saturating_sub(began) >= time || host.stop_requested().is_some()
}

/// Whether a script accepts `status`. Other scripts print their usage then, or even start
/// something. On Debian, a script may leave all commands to `init-d-script`.
fn knows_status(script: &str) -> bool {
    script.contains("status") || script.contains("init-d-script")
}

/// The letter that says whether a link starts or stops a service: `S` in `S50name`, `K` in
/// `K50name`.
fn order(entry: &str, name: &str) -> Option<char> {
    let letter = entry
        .chars()
        .next()
        .filter(|letter| "SK".contains(*letter))?;
    let digits = entry.get(1..3)?.bytes().all(|digit| digit.is_ascii_digit());
    (digits && entry.get(3..) == Some(name)).then_some(letter)
}

/// The error for a command that failed or gave an unknown answer.
#[cold]
fn refused(command: &Command, output: &Output, explanation: &str) -> Error {
    let line = format!("{} {}", command.program, command.arguments.join(" "));
    let mut said = command::said(output);
    if said.is_empty() {
        said = "; it printed nothing".to_string();
    }
    Error::invalid(format!("{line} exited {}", output.code)).with_output(said + explanation)
}
