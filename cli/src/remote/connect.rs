//! Opens the ssh connections to one machine, as fast as [`Pace`] and the shared login queue allow.
//!
//! With several machines, ssh is started as a background job, so the kernel suspends it if it tries
//! to prompt on the terminal. Such logins are retried in the foreground, one at a time. Unlike
//! `BatchMode`, this also works for jump hosts and wrappers.

use std::time::{Duration, Instant};

use ccm_core::remote::Prompt;
use ccm_platform::remote::Link;

use super::login::{Attempt, Fault, Login};
use super::machines::{Sender, lock};
use super::notices::Notices;
use super::pace::{Failure, Pace};
use super::queue::Passage;

/// The connections to one machine.
pub(super) struct Connector<'a> {
    sender: &'a Sender,
    began: Instant,
    pace: Pace,
    /// The earliest time for the next connection.
    next: Duration,
}

impl<'a> Connector<'a> {
    pub(super) fn new(sender: &'a Sender) -> Self {
        Self {
            sender,
            began: Instant::now(),
            pace: Pace::default(),
            next: Duration::ZERO,
        }
    }

    /// When the next connection may start.
    pub(super) fn due(&self) -> Instant {
        Instant::now().max(self.began + self.next.max(self.pace.earliest()))
    }

    /// Delays the next connection by `time`, so that a change on the target can take effect.
    pub(super) fn pause(&mut self, time: Duration) {
        self.next = self.began.elapsed() + time;
        lock(&self.sender.queue).doubt();
    }

    /// Delays the next try during or after a trial. Returns `false` if no further try is allowed.
    pub(super) fn back_off(&mut self, began: Instant, time: Duration) -> bool {
        let end = began.duration_since(self.began).saturating_add(time);
        self.next = self
            .pace
            .retry(time, end)
            .max(self.began.elapsed() + Duration::from_millis(500));
        !self.pace.is_exhausted()
    }

    /// Delays the next login to a machine that reboots, by at most `left`.
    pub(super) fn back_off_for_boot(&mut self, left: Duration) {
        self.next = self.began.elapsed() + self.pace.pause_for_boot().min(left);
    }

    /// See [`Pace::forget_failures`].
    pub(super) fn forget_failures(&mut self) {
        self.pace.forget_failures();
    }

    /// Logs in, and returns once the target is ready for protocol messages.
    pub(super) fn open(
        &mut self,
        (name, attempt): (&str, Attempt<'a>),
        uses_copy: bool,
        notices: &mut Notices<'_>,
    ) -> Result<Login<'a>, Fault> {
        let (mut repeats, mut drops) = (0, 0);
        let (mut login, prompt) = loop {
            match self.connect(attempt, notices) {
                Err(Fault::Asks) => self.pace.asks = true,
                Err(fault)
                    if self.sender.is_parallel && self.pace.last == Some(Failure::Dropped) =>
                {
                    drops += 1;
                    if self.pace.is_exhausted() || !lock(&self.sender.queue).narrow(drops) {
                        return Err(fault);
                    }
                }
                result => break result?,
            }
            repeats += 1;
        };
        self.pace.forgive(repeats);
        let started = login.start(name, prompt, uses_copy, notices);
        // Count a refusal twice: pam_faillock locks an account after three wrong passwords for
        // sudo.
        if matches!(started, Err(Fault::Refused(_))) {
            self.pace.fail(Failure::Denied(2));
        }
        started.map(|()| login)
    }

    /// Makes one connection attempt, and waits for the start script's first reply.
    fn connect(
        &mut self,
        attempt: Attempt<'a>,
        notices: &mut Notices<'_>,
    ) -> Result<(Login<'a>, Prompt), Fault> {
        let (sender, ssh) = (self.sender, &self.sender.settings.ssh);
        let limit = attempt.limit.map(|it| it.as_secs());
        let mut command = ssh.command(attempt.to, limit).map_err(Fault::refused)?;
        command.is_background = sender.is_parallel && ssh.has_terminal && !self.pace.asks;
        let (due, jump) = (self.due(), attempt.to.jump().filter(|_| sender.is_parallel));
        let (start, _terminal) = loop {
            if attempt.is_stopped(sender) {
                return Err(Fault::Stopped);
            }
            if Instant::now() >= due
                && let Ok(terminal) = self.pace.asks.then(|| sender.asking.try_lock()).transpose()
                && let Some(start) = lock(&sender.queue)
                    .enter(jump, limit.is_none())
                    .map_err(Fault::Broken)?
            {
                break (start, terminal);
            }
            notices.tick(None);
            std::thread::sleep(Duration::from_millis(20));
        };
        notices.begin_login();
        self.pace.start(self.began.elapsed());
        let link = Link::open(&command).map_err(Fault::refused)?;
        let mut login = Login::new(link, attempt, sender);
        let greeted = login.greet(notices);
        let passage = if greeted.is_ok() {
            Passage::Passed
        } else {
            self.note_failure(&login.link)
        };
        lock(&sender.queue).leave(start, jump, passage);
        greeted.map(|prompt| (login, prompt))
    }

    fn note_failure(&mut self, link: &Link) -> Passage {
        let settings = &self.sender.settings;
        let (errors, cause) = (link.errors(), link.complaint().unwrap_or_default());
        let failure = Failure::of(&errors, &cause, settings.ssh.may_ask);
        self.pace.fail(failure);
        // ssh prints this error if the connection to its jump host closed first.
        let is_at_jump = errors.contains("closed by UNKNOWN port");
        let is_denial = cause.contains("Permission denied") || errors.contains("Too many");
        match failure {
            _ if link.asks() => Passage::Unknown,
            Failure::Dropped => Passage::Unknown,
            Failure::Denied(_) if is_at_jump && is_denial => {
                Passage::Denied(cause, settings.trial.unwrap_or_default())
            }
            _ if is_at_jump && cause.contains("Connection refused") => Passage::Rejected,
            _ => Passage::Passed,
        }
    }
}
