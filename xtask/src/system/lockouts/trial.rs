//! One trial, as the operator sees it from outside. The steps in the machine are those of
//! `tests/lockouts/step.sh`.

use std::path::PathBuf;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};

use super::image::BOOTED;
use crate::Outcome;
use crate::support::machine::wait_until;
use crate::support::shell;
use crate::system::lan::{Lan, Login, Process, Running};

/// A machine that is ready for its trial.
pub struct Trial<'a> {
    lan: &'a Lan,
    machine: &'a mut Running,
    login: Login,
    end: End,
    time: Duration,
}

/// How a trial must end.
#[derive(Clone, Copy, PartialEq)]
enum End {
    Undone,
    Rebooted,
    Kept,
}

/// A line of the table. The times count from the end of `ccm apply`.
#[derive(Default)]
pub struct Report {
    /// When the first login that failed began.
    pub lost: Option<Duration>,
    /// When the next login that worked ended.
    pub back: Option<Duration>,
    /// The last line of `ccm history`.
    pub history: String,
}

impl<'a> Trial<'a> {
    /// Sets the machine up as its row says, and waits until a login works.
    pub fn prepare(
        lan: &'a Lan,
        machine: &'a mut Running,
        key: PathBuf,
        time: Duration,
    ) -> Result<Self> {
        let shown = step(machine, "prepare")?;
        let (address, end) = after(&shown, "== row: ")
            .and_then(|line| line.split_once(' '))
            .context("the row has ended early")?;
        let end = match end {
            "undone" => End::Undone,
            "rebooted" => End::Rebooted,
            "kept" => End::Kept,
            other => bail!("`ends` is {other}, not undone, rebooted or kept"),
        };
        let address = address.to_owned();
        let login = Login { address, key };
        let works = wait_until(LIMIT, || lan.can_log_in(&login));
        ensure!(works, "no login works before the trial");
        step(machine, "remember")?;
        Ok(Self {
            lan,
            machine,
            login,
            end,
            time,
        })
    }

    pub fn play(mut self, report: &mut Report) -> Outcome {
        let _session = self.apply()?;
        let outcome = match self.end {
            End::Undone => self.lose_and_regain(self.time + GRACE, report),
            End::Rebooted => self.lose_and_regain(self.time + LIMIT, report),
            End::Kept => self.confirm(),
        };
        if self.end != End::Undone {
            // A watcher that is still there, or a second reboot, would show in this time.
            std::thread::sleep(self.time + GRACE);
        }
        let judged = self.judge(report);
        outcome.and(judged)
    }

    /// Runs `ccm apply` in a login, which stays open.
    fn apply(&mut self) -> Result<Process> {
        let script = format!("{STEP} trial {}", self.time.as_secs());
        let mut ssh = self.lan.ssh(&self.login, &script);
        let session = Process::start(ssh.stdout(Stdio::null()).stderr(Stdio::null()))?;
        let before = self.machine.console().len();
        self.machine.wait_for("== applied\n", LIMIT)?;
        let console = self.machine.console();
        let shown = console.get(before..).unwrap_or_default();
        ensure!(
            shown.contains("== code: 0\n"),
            "`ccm apply` fails:\n{shown}"
        );
        Ok(session)
    }

    /// Logins must fail until the trial is over, and work again within the limit.
    fn lose_and_regain(&mut self, limit: Duration, report: &mut Report) -> Outcome {
        let began = Instant::now();
        step(self.machine, "during")?;
        while report.lost.is_none() {
            let attempt = began.elapsed();
            ensure!(attempt < self.time, "the change locks nobody out");
            report.lost = (!self.can_log_in()).then_some(attempt);
        }
        // It waits longer than the limit, to tell a slow undo from one that fails.
        let is_back = wait_until(limit + GRACE, || self.can_log_in());
        ensure!(is_back, "the login does not come back");
        let back = *report.back.insert(began.elapsed());
        ensure!(back + SLACK >= self.time, "the lock-out ends by itself");
        ensure!(back <= limit, "the login comes back too late");
        Ok(())
    }

    fn confirm(&mut self) -> Outcome {
        step(self.machine, "during")?;
        shell::output(&mut self.lan.ssh(&self.login, "ccm confirm")).map(drop)
    }

    /// Checks the machine after the trial.
    fn judge(&mut self, report: &mut Report) -> Outcome {
        let judged = step(self.machine, "judge");
        let console = self.machine.console();
        report.history = after(&console, "== history: ").unwrap_or("-").to_owned();
        judged?;
        let is_right = match self.end {
            End::Undone => report.history.starts_with("undone: "),
            End::Rebooted => report.history.starts_with("undone"),
            End::Kept => report.history == "kept",
        };
        ensure!(is_right, "the history is wrong");
        let boots = console.matches(BOOTED).count();
        let expected = usize::from(self.end == End::Rebooted);
        ensure!(boots == expected, "{boots} reboots, expected {expected}");
        ensure!(self.can_log_in(), "no login works after the trial");
        Ok(())
    }

    fn can_log_in(&self) -> bool {
        self.lan.can_log_in(&self.login)
    }
}

/// Has the machine show its network, its processes and its journal on the console.
pub fn explain(machine: &mut Running) {
    let _only_for_the_log = step(machine, "explain");
}

fn step(machine: &mut Running, name: &str) -> Result<String> {
    machine.run(&format!("{STEP} {name}"), LIMIT)
}

/// The rest of the first line that has a label.
fn after<'a>(text: &'a str, label: &str) -> Option<&'a str> {
    text.split_once(label)?.1.lines().next()
}

const STEP: &str = "sh /lockouts/step.sh";
/// The login must be back this long after the time of the trial.
const GRACE: Duration = Duration::from_secs(20);
/// The timer of a trial starts a little before `ccm apply` ends.
const SLACK: Duration = Duration::from_secs(2);
/// The time limit of a step, and of a reboot.
const LIMIT: Duration = Duration::from_secs(180);
