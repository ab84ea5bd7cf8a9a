//! Reports long waits for one machine, in the status line or as warnings.

use std::time::{Duration, Instant};

use ccm_platform::Progress;
use ccm_platform::remote::{Link, Terminal};

use super::machines::Sender;
use super::visit::Event;
use crate::console::activity::Amount;
use crate::console::logger::shown;

/// Keeps the user informed during a long wait.
pub(super) struct Notices<'a> {
    sender: &'a Sender,
    pub(super) tell: &'a dyn Fn(Event),
    what: String,
    pub(super) progress: Option<Progress>,
    /// Whether neither ssh nor sudo can prompt on the terminal any more.
    pub(super) is_logged_in: bool,
    began: Instant,
    /// The elapsed times at which the next notice and the next status line are due.
    due: (Duration, Duration),
}

const SECOND: Duration = Duration::from_secs(1);

impl<'a> Notices<'a> {
    pub(super) fn new(sender: &'a Sender, tell: &'a dyn Fn(Event)) -> Self {
        Self {
            sender,
            tell,
            what: "logging in".into(),
            progress: None,
            is_logged_in: false,
            began: Instant::now(),
            due: (sender.settings.quiet, SECOND),
        }
    }

    /// Starts timing the wait described by `what`. The first notice is due after `factor` times the
    /// usual delay.
    pub(super) fn begin(&mut self, what: &str, factor: u32) {
        what.clone_into(&mut self.what);
        (self.began, self.progress) = (Instant::now(), None);
        self.due = (
            self.sender.settings.quiet.saturating_mul(factor),
            factor * SECOND,
        );
    }

    /// Shows a step in the status line at once, since no tick comes during it.
    pub(super) fn show(&self, step: &str) {
        if self.sender.request.terminal.has_status {
            (self.tell)(Event::Status(step.into()));
        }
    }

    /// Removes the status line, since a login may prompt on the terminal.
    pub(super) fn begin_login(&mut self) {
        self.is_logged_in = false;
        (self.tell)(Event::Prompt(None));
    }

    pub(super) fn tick(&mut self, link: Option<&Link>) {
        let time = self.began.elapsed();
        let has_status = self.sender.request.terminal.has_status && self.is_logged_in;
        if time < if has_status { self.due.1 } else { self.due.0 } {
            return;
        }
        let terminal = self.sender.settings.terminal.as_ref();
        if link.is_some() && terminal.is_some_and(Terminal::is_hidden) {
            return;
        }
        let amount = self.progress.map(|it| format!("{}, ", Amount(it)));
        let seconds = shown(Duration::from_secs(time.as_secs()));
        let text = format!("{}: {}{seconds}", self.what, amount.unwrap_or_default());
        if has_status {
            self.due.1 = time + SECOND;
        } else {
            self.due.0 = time + time.clamp(SECOND, 300 * SECOND);
        }
        (self.tell)(match link.and_then(Link::complaint) {
            _ if has_status => Event::Status(text),
            Some(said) => Event::Waiting(format!("still {text}; ssh says: {said}")),
            None => Event::Waiting(format!("still {text}")),
        });
    }
}
