//! Follows a machine through its reboots: waits for each boot, and then repeats the call.
//!
//! The target announces a reboot before it runs the command. In a trial, it first waits for the
//! confirmation, which comes over another login.

use std::time::{Duration, Instant};

use ccm_platform::remote::SiteStream;

use super::{Errand, Event, Outcome, State, Trial, Visit};
use crate::console::logger::shown;
use crate::exit;
use crate::remote::login::{Fault, WRONG_PASSWORD};

/// A reboot that the target has announced.
pub(super) struct Announced {
    /// The id of the boot that is to end.
    pub(super) boot: String,
    /// The id of the resource.
    resource: String,
}

impl Visit<'_> {
    /// Makes the call, and repeats it after each reboot. One outcome covers all parts.
    pub(super) fn run(&mut self) -> Outcome {
        let mut outcome = self.call();
        while outcome.code == exit::REBOOT && self.reboot.is_some() {
            let was_kept = outcome.state == State::Kept;
            if was_kept && let Some(failure) = self.follow_command() {
                return failure;
            }
            outcome = match self.await_boot() {
                Ok(()) => self.call_again(),
                Err(text) => self.fail(State::Unknown, 4, text),
            };
            if was_kept && outcome.state == State::Ended && !outcome.has_failed() {
                outcome.state = State::Kept;
            }
        }
        self.log_out();
        outcome
    }

    fn log_out(&mut self) {
        if let Some(mut login) = self.parked.take() {
            login.link.finish();
        }
    }

    /// Handles the target's announcement.
    pub(super) fn expect_reboot(&mut self, text: &[u8]) {
        let text = String::from_utf8_lossy(text);
        let (boot, resource) = text.split_once(' ').unwrap_or_default();
        self.reboot = Some(Announced {
            boot: boot.into(),
            resource: resource.into(),
        });
        // The user may edit the site during the wait.
        self.site = self
            .site
            .map(|site| self.copy.get_or_init(|| site.copy_to_memory()));
    }

    /// Refuses to go on after a reboot with other content than before.
    pub(super) fn require_same_site(&mut self, sent: Option<&SiteStream<'_>>) -> Result<(), Fault> {
        let Some(new) = sent.map(SiteStream::checksum) else {
            return Ok(());
        };
        if self.checksum.replace(new) != Some(new) && !self.reboots.is_empty() {
            return Err(Fault::Refused(unfinished(
                "a file of the site has changed during this call",
            )));
        }
        Ok(())
    }

    /// Whether an announced reboot explains how a call has ended.
    pub(super) fn is_shutdown(&self, result: &Result<u8, Fault>) -> bool {
        self.reboot.is_some()
            && self.sender.signals() == 0
            && matches!(result, Ok(exit::REBOOT | 129..) | Err(_))
    }

    /// Fetches the result of the command, which runs once the trial is kept. Returns a failure.
    fn follow_command(&mut self) -> Option<Outcome> {
        self.trial = Trial::default();
        self.notices.begin(WAITING, 1);
        self.destination = self
            .sender
            .settings
            .confirm_at
            .as_ref()
            .unwrap_or(self.destination);
        let result = self.talk(self.anew(self.destination, false), Errand::Resume);
        self.log_out();
        let is_shutdown = self.is_shutdown(&result);
        result
            .ok()
            .filter(|_| !is_shutdown)
            .map(|code| self.ended(code))
    }

    /// Waits until the machine has a new boot id, and that boot has ended.
    fn await_boot(&mut self) -> Result<(), String> {
        if self.reboots.len() == MOST_REBOOTS {
            return Err(format!(
                "the machine has rebooted {MOST_REBOOTS} times in this call"
            ));
        }
        let (began, limit) = (Instant::now(), shown(PATIENCE));
        self.tell(Event::Result(format!(
            "Rebooting. Waiting up to {limit} for the machine."
        )));
        self.connector.forget_failures();
        self.notices.begin(WAITING, 1);
        loop {
            let reason = match self.talk(self.anew(self.destination, false), Errand::AwaitBoot) {
                _ if self.sender.signals() > 0 => return Err(unfinished(Fault::Stopped.text())),
                Ok(exit::SUCCESS) => break,
                Ok(_) => "it still has its old boot id".to_owned(),
                Err(fault) => fault.text().to_owned(),
            };
            if HOST_KEY_ERRORS.iter().any(|text| reason.contains(text)) {
                let text = format!("the machine has another host key after the reboot ({reason})");
                return Err(unfinished(&text));
            }
            if reason == WRONG_PASSWORD {
                return Err(unfinished(&reason));
            }
            let Some(left) = PATIENCE.checked_sub(began.elapsed()) else {
                let text =
                    format!("the machine is not back from its reboot after {limit} ({reason})");
                return Err(unfinished(&text));
            };
            self.connector.back_off_for_boot(left);
        }
        self.connector.forget_failures();
        let time = shown(Duration::from_secs(began.elapsed().as_secs()));
        self.tell(Event::Result(format!(
            "The machine is back after {time}. Applying again."
        )));
        Ok(())
    }

    fn call_again(&mut self) -> Outcome {
        self.reboots
            .extend(self.reboot.take().map(|reboot| reboot.resource));
        self.id = ccm_platform::random_number();
        (self.is_sent, self.seen, self.trial) = (false, 0, Trial::default());
        self.notices.begin("logging in", 1);
        let mut outcome = self.call();
        // The earlier parts have run, and have changed the machine.
        if outcome.code == exit::FAILURE {
            (outcome.state, outcome.code) = (State::Ended, 4);
        }
        let settings = &self.sender.settings;
        if matches!(outcome.code, 0 | 4) && (settings.is_detailed || settings.knows_changes) {
            outcome.code |= 2;
        }
        outcome
    }
}

fn unfinished(reason: &str) -> String {
    format!("{reason}: the rest of the manifest was not applied")
}

pub(super) const WAITING: &str = "waiting for the reboot";
/// How long a machine may take to show a new boot id.
const PATIENCE: Duration = Duration::from_secs(600);
/// Limits a target that announces one reboot after another.
const MOST_REBOOTS: usize = 20;
/// The last words of OpenSSH and of Dropbear about a changed host key.
const HOST_KEY_ERRORS: [&str; 2] = ["Host key verification failed", "remove the bad entry"];
