//! One trial, as the operator sees it from outside. The steps in the machine are those of
//! `tests/system/lockouts/step.sh`.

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
    /// Whether the row goes on with [`Trial::boots`].
    has_boots: bool,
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
    /// The number of logins that failed.
    pub lost: usize,
    /// From when on logins worked, by the clock of the virtual machine.
    pub back: Option<Duration>,
    /// The same by the clock of this machine, which includes the cost of the emulation.
    pub wall: Option<Duration>,
    /// What `ccm history` says of the run.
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
            has_boots: after(&shown, "== boots: ") == Some("yes"),
            time,
        })
    }

    pub fn play(mut self, report: &mut Report) -> Outcome {
        let (_session, applied) = self.apply()?;
        let outcome = match self.end {
            End::Undone => self.lose_and_regain(applied, self.time + GRACE, report),
            End::Rebooted => self.lose_and_regain(applied, self.time + REBOOT, report),
            End::Kept => self.confirm(),
        };
        if self.end != End::Undone {
            // A watcher that is still there, or a second reboot, would show in this time.
            let sleep = format!("sleep {}", (self.time + GRACE).as_secs());
            self.machine.run(&sleep, LIMIT + self.time)?;
        }
        let judged = self.judge(report);
        outcome.and(judged)?;
        if self.has_boots { self.boots() } else { Ok(()) }
    }

    /// A login must work in the next boot, and after a power cut in a second trial.
    fn boots(&mut self) -> Outcome {
        self.reset().context("in the boot after the undo")?;
        step(self.machine, "remember")?;
        let shown = step(self.machine, "trial 3600")?;
        ensure!(shown.contains("== exit 0 of ccm"), "the second trial fails");
        let is_cut_off = wait_until(LIMIT, || !self.lan.can_log_in(&self.login));
        ensure!(is_cut_off, "a login works during the second trial");
        self.reset().context("after the power cut")?;
        let shown = step(self.machine, "judge 2")?;
        let is_undone = shown.contains("== history: undone: ");
        ensure!(is_undone, "the history of the power cut is wrong");
        self.reset()
            .context("in the second boot after the power cut")
    }

    /// Starts the machine again without a shutdown. A login must work when all has settled.
    fn reset(&mut self) -> Outcome {
        let boots = |machine: &Running| machine.console().matches(BOOTED).count();
        let before = boots(self.machine);
        step(self.machine, "reset")?;
        let has_booted = wait_until(LIMIT, || boots(self.machine) > before);
        ensure!(has_booted, "the boot does not end");
        step(self.machine, "settle")?;
        let works = wait_until(LIMIT, || self.lan.can_log_in(&self.login));
        ensure!(works, "no login works");
        Ok(())
    }

    /// Runs `ccm apply` in a login. Returns the ssh client, which may hang, and when ccm has ended.
    fn apply(&mut self) -> Result<(Process, Duration)> {
        let before = self.machine.console().len();
        let script = format!("{STEP} trial {}", self.time.as_secs());
        let mut ssh = self.lan.ssh(&self.login, &script);
        let session = Process::start(ssh.stdout(Stdio::null()).stderr(Stdio::null()))?;
        self.machine.wait_for("== applied\n", LIMIT)?;
        let console = self.machine.console();
        let shown = console.get(before..).unwrap_or_default();
        let time = after(shown, "== exit 0 of ccm at ")
            .with_context(|| format!("`ccm apply` fails:\n{shown}"))?;
        Ok((session, Duration::from_millis(time.parse()?)))
    }

    /// Logs in again and again until the undo is over. Logins must fail until the time of the trial
    /// has passed, and work for good within the limit.
    fn lose_and_regain(
        &mut self,
        applied: Duration,
        limit: Duration,
        report: &mut Report,
    ) -> Outcome {
        let began = Instant::now();
        step(self.machine, "during")?;
        // Some managers go on working after their command has ended.
        let locked = self.time / 2..self.time.saturating_sub(SLACK);
        // It waits longer than the limit, to tell a slow undo from one that fails.
        while began.elapsed() < limit + LIMIT {
            let Some((time, is_over)) = self.probe() else {
                (report.lost, report.back, report.wall) = (report.lost + 1, None, None);
                if began.elapsed() > limit && self.clock() > Some(applied + limit + GRACE) {
                    break;
                }
                std::thread::sleep(PAUSE);
                continue;
            };
            let time = time.saturating_sub(applied);
            ensure!(!locked.contains(&time), "a login works during the trial");
            report.back.get_or_insert(time);
            report.wall.get_or_insert(began.elapsed());
            if is_over {
                break;
            }
            std::thread::sleep(PAUSE);
        }
        let back = report.back.context("the login does not come back")?;
        ensure!(back >= locked.end, "a login works during the trial");
        ensure!(back <= limit, "the login comes back too late");
        Ok(())
    }

    /// Logs in. Returns the machine's clock, and whether the trial and its undo are over.
    fn probe(&self) -> Option<(Duration, bool)> {
        let shown = self.lan.attempt(&self.login, &format!("{STEP} probe"))?;
        let (time, state) = shown.trim().split_once(' ')?;
        Some((Duration::from_millis(time.parse().ok()?), state == "over"))
    }

    /// Asks the console for the machine's clock. During a reboot there is no answer.
    fn clock(&mut self) -> Option<Duration> {
        let shown = self.machine.run("date '+== clock: %s'", ANSWER).ok()?;
        after(&shown, "== clock: ")?
            .parse()
            .ok()
            .map(Duration::from_secs)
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
        let works = self.end == End::Undone || self.lan.can_log_in(&self.login);
        ensure!(works, "no login works after the trial");
        Ok(())
    }
}

/// Has the machine show its network, its processes and its journal on the console.
pub fn explain(machine: &mut Running) {
    // The output is only for the log.
    let _ = step(machine, "explain");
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
/// The same with a reboot.
const REBOOT: Duration = Duration::from_secs(90);
/// How long the console may take for a short command.
const ANSWER: Duration = Duration::from_secs(5);
/// The timer of a trial starts a little before `ccm apply` ends.
const SLACK: Duration = Duration::from_secs(2);
/// The time between two logins.
const PAUSE: Duration = Duration::from_secs(1);
/// The time limit of a step.
const LIMIT: Duration = Duration::from_secs(600);
