//! Runs the command of `reboots: true`, as the last thing that a run does.
//! [`ccm_core::engine::reboot`] decides whether it is due.

use std::time::{Duration, Instant};

use ccm_core::engine::Summary;
use ccm_core::engine::reboot::{self, Reboot, boot_id};
use ccm_core::host::{Clock, Processes, Stop};
use ccm_core::remote::Message;
use ccm_core::resource::service::boot;
use ccm_core::{Error, Result, need};
use ccm_platform::lock::RunLock;
use ccm_platform::remote::received;
use ccm_platform::watcher::Watcher;
use ccm_platform::writable::remount;
use ccm_platform::{Linux, state, trusted};

use super::undo::record::Record;
use super::undo::{self, Outcome};
use super::{FAILED, Setup, lock};
use crate::console::logger::{Console, Level};
use crate::console::problem;
use crate::exit;

/// The reboot of a run that has ended well.
pub(super) struct Due {
    reboot: Reboot,
    /// The run lock. An open trial gives it up, for its confirmation or undo.
    lock: Option<RunLock>,
}

/// The engine's options. An agent passes the `revision` that it applies.
pub(super) fn options(revision: Option<String>) -> reboot::Options {
    reboot::Options {
        of_call: received::request().map(|request| request.reboots.clone()),
        revision,
        is_state_lost: Some(state::is_lost_at_boot),
    }
}

impl Setup<'_> {
    /// Keeps the reboot of a run, unless that has failed or is undone.
    pub(super) fn keep_reboot(
        &mut self,
        reboot: Option<Reboot>,
        summary: &Summary,
        lock: Option<RunLock>,
    ) {
        let lock = lock.filter(|_| self.trial.is_none());
        let reboot = reboot.filter(|_| summary.is_applied() && self.undone.is_none());
        self.reboot = reboot.map(|reboot| Due { reboot, lock });
    }

    /// The reason for a status, if the run has stopped for a reboot.
    pub(crate) fn awaited_reboot(&self) -> Option<String> {
        need!("reboots", None);
        let title = &self.reboot.as_ref()?.reboot.title;
        Some(format!("{title} waits for a reboot"))
    }

    /// Whether the command may run: there is one, and the run is kept.
    pub(crate) fn may_reboot(&self) -> bool {
        need!("reboots", false);
        self.reboot
            .as_ref()
            .is_some_and(|due| due.reboot.has_command())
            && self.host.stop_requested().is_none()
            && self
                .trial
                .is_none_or(|number| undo::outcome(number) == Some(Outcome::Kept))
    }

    /// Runs the command if [`Setup::may_reboot`].
    pub(crate) fn start_reboot(&mut self) -> Result<()> {
        let may_reboot = self.may_reboot();
        let Some(mut due) = self.reboot.take().filter(|_| may_reboot) else {
            return Ok(());
        };
        if due.lock.is_none() {
            due.lock = lock::take(&self.options, &self.host, self.console)?;
        }
        // The command must not make the disks writable again. One that stays so needs the boot.
        super::remount::end(self.console);
        remount::allow(Vec::new());
        self.console.out.flush();
        state::sync_disks();
        let started = due.reboot.start(&mut self.host);
        started.map_err(|error| error.doing(format!("{} could not reboot", due.reboot.title)))
    }

    /// Tells the user or the sender of `--host` about a due reboot, and starts it.
    pub(crate) fn announce_and_reboot(&mut self) -> Result<()> {
        need!("reboots");
        let Some(Due { reboot, .. }) = &self.reboot else {
            return Ok(());
        };
        let title = &reboot.title;
        if received::request().is_some() {
            if !reboot.has_command() && !reboot.was_started {
                let text =
                    format!("{title} waits for a reboot, but is skipped now: reboot the machine");
                return Err(Error::invalid(text));
            }
            let text = format!("{} {}", boot_id(&self.host), reboot.id);
            self.console.out.send(Message::Reboot(text.as_bytes()));
            self.await_verdict();
            self.host.sleep(DELIVERY);
            return self.start_reboot();
        }
        let is_trial = self.options.undo.confirm_within.is_some();
        let advice = match (self.trial, reboot.has_command()) {
            (Some(_), _) => "Confirm the trial, reboot the machine, and apply again.",
            (None, true) if !is_trial => "Rebooting: apply again after the boot.",
            _ if reboot.was_started => "Its command has run already: apply again after the boot.",
            _ => "Reboot the machine, and apply again.",
        };
        let text = format!("The run has stopped at {title}, which needs a reboot. {advice}");
        self.console.user(Level::Warn, &text, &[]);
        if is_trial {
            Ok(())
        } else {
            self.start_reboot()
        }
    }

    /// Shows the result of a reboot, and returns the exit code of its run, which had `code`.
    pub(crate) fn exit_after_reboot(&self, result: &Result<()>, code: u8) -> u8 {
        let Err(error) = result else {
            return exit::REBOOT;
        };
        problem::show(self.console, error);
        match self.host.stop_requested() {
            stop @ Some(Stop::Interrupt) => Summary::default().exit_code(false, stop),
            Some(Stop::Terminate) | None => code | FAILED,
        }
    }

    /// Waits while the run's trial is open.
    fn await_verdict(&self) {
        while self.trial.and_then(undo::outcome) == Some(Outcome::Open)
            && Watcher::runs()
            && self.host.stop_requested().is_none()
        {
            self.host.sleep(POLL_INTERVAL);
        }
    }
}

/// Answers the sender of `--host`, which waits for the boot after the one with the id `old`.
/// Succeeds when that boot has ended. A late answer saves the sender many logins.
pub(crate) fn answer(old: &str) -> u8 {
    need!("reboots", exit::FAILURE);
    let (host, began) = (Linux::new(), Instant::now());
    while [old, ""].contains(&&*boot_id(&host)) {
        if began.elapsed() > LONGEST_ANSWER {
            return exit::REBOOT;
        }
        host.sleep(POLL_INTERVAL);
    }
    boot::await_end(&|| false, &host);
    exit::SUCCESS
}

/// Cancels the wait for a reboot that an undone run has caused.
pub(super) fn cancel(record: &Record, console: &Console) {
    let Some(state) = trusted::state() else {
        return;
    };
    let (manifest, number) = (record.header("manifest"), record.run.number);
    if let Err(error) = reboot::cancel(&(state + "/pending"), manifest, number, &mut Linux::new()) {
        problem::warn(console, &error.doing("cancelling the wait for a reboot"));
    }
}

/// The time for the last messages to reach the sender, since `reboot -f` closes no connection.
const DELIVERY: Duration = Duration::from_secs(1);
const LONGEST_ANSWER: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(200);
