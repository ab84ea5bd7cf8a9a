//! A visit, which is all the work on one machine: the call, reconnecting after a break, and the
//! confirmation of a trial. `reboot` repeats these after each boot.

mod reboot;
mod upload;

use std::cell::OnceCell;
use std::sync::mpsc::SyncSender;
use std::time::{Duration, Instant};

use ccm_core::remote::{Lines, Message, Question, Request, VERSION};
use ccm_platform::site::Site;

use self::upload::Upload;
use super::connect::Connector;
use super::login::{Attempt, Fault, Login};
use super::machines::{Machine, Payload, Sender};
use super::notices::Notices;
use super::ssh::Destination;
use crate::console::logger::shown;
use crate::exit;

/// An event from the thread that handles one machine. Any of its text may come from the target.
pub(super) enum Event {
    /// Whole lines of standard output.
    Output(Vec<u8>),
    /// Whole lines of standard error.
    Errors(Vec<u8>),
    Status(String),
    /// ssh or sudo may prompt on the terminal. The channel is closed once the status line is gone.
    /// It has the type of the queue of events, since each type adds much code.
    Prompt(Option<SyncSender<(usize, Self)>>),
    /// The counts of a run, or the reason of its failure.
    Summary(String),
    /// A line for standard output.
    Result(String),
    /// A notice about a long wait.
    Waiting(String),
    Warning(String),
    Error(String),
    End(Outcome),
}

/// The final result for one machine.
#[derive(Clone, Copy)]
pub(super) struct Outcome {
    pub(super) state: State,
    pub(super) code: u8,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    NotRun,
    NotReached,
    /// The call has ended with its exit code.
    Ended,
    /// The call was a dry run that has found only uncertain changes.
    Uncertain,
    /// The run was a trial and has been confirmed.
    Kept,
    Undone,
    Unknown,
}

impl Outcome {
    pub(super) const NOT_RUN: Self = Self {
        state: State::NotRun,
        code: exit::FAILURE,
    };

    pub(super) fn has_failed(&self) -> bool {
        !matches!(self.code, 0 | 2)
    }
}

/// The purpose of a connection to the target.
#[derive(Clone, Copy)]
enum Errand {
    Call,
    /// Asks for the remaining output of the call, after a reconnect.
    Resume,
    Ask(Question),
    /// Waits for the boot that the call has announced.
    AwaitBoot,
}

impl Errand {
    /// Whether the connection has its own request, apart from the call.
    fn is_question(self) -> bool {
        matches!(self, Self::Ask(_) | Self::AwaitBoot)
    }
}

/// The state of a trial, as the target has reported it.
#[derive(Default)]
struct Trial {
    number: Option<u64>,
    is_open: bool,
    /// `Ok` if the trial is kept, or else why it was undone.
    verdict: Option<Result<(), String>>,
}

struct Visit<'a> {
    machine: &'a Machine<'a>,
    /// Where the machine is reached. A kept trial may have moved it.
    destination: &'a Destination,
    site: Option<&'a Site>,
    /// Holds the site from the first reboot on.
    copy: &'a OnceCell<Site>,
    /// The checksum of the site, as it was sent last.
    checksum: Option<u64>,
    sender: &'a Sender,
    notices: Notices<'a>,
    connector: Connector<'a>,
    id: u64,
    /// Whether the whole request was sent, so the target may have started running it.
    is_sent: bool,
    /// How many numbered messages of the call have arrived.
    seen: u64,
    /// Whether the ccm of the target has answered on the latest connection.
    is_connected: bool,
    output: Lines,
    errors: Lines,
    /// The error output of the latest query about the trial, held back until the trial ends.
    held: Vec<u8>,
    /// Whether the output has reported a missing file, which may mean that the file was not sent.
    lacks_files: bool,
    trial: Trial,
    reboot: Option<reboot::Announced>,
    /// The resources that have rebooted the machine.
    reboots: Vec<String>,
    /// The login of a call that waits for its confirmation. A logout could end its processes.
    parked: Option<Login<'a>>,
}

const SECOND: Duration = Duration::from_secs(1);
/// How long to keep trying to reconnect after a connection drops.
const AFTER_BREAK: Duration = Duration::from_secs(30);
/// How long to wait for a machine after its trial has expired, since it may reboot.
const AFTER_TRIAL: Duration = Duration::from_secs(90);
/// The maximum number of times to reconnect after a broken connection during one remote command.
const BREAKS: usize = 10;
/// The memory limit for unterminated lines, for all machines together.
const OPEN_LINES: usize = 8 << 20;
/// Longer lines are split. Escaping a line for display can take many times its size in memory.
const LONGEST_LINE: usize = 1 << 20;

/// Runs the call on one machine.
pub(super) fn run(machine: &Machine<'_>, sender: &Sender, tell: &dyn Fn(Event)) -> Outcome {
    let settings = &sender.settings;
    let visits = if settings.has_table { settings.jobs } else { 1 };
    let longest = (OPEN_LINES / visits).clamp(128 << 10, LONGEST_LINE);
    let own;
    let site = match machine.site {
        Payload::Shared(site) => site,
        Payload::Own(make) => match make(&machine.name) {
            Ok(site) => {
                own = site;
                Some(&own)
            }
            Err(error) => {
                tell(Event::Error(error.to_string()));
                return Outcome::NOT_RUN;
            }
        },
    };
    let copy = OnceCell::new();
    let mut visit = Visit {
        machine,
        destination: &machine.destination,
        site,
        copy: &copy,
        checksum: None,
        sender,
        notices: Notices::new(sender, tell),
        connector: Connector::new(sender),
        id: ccm_platform::random_number(),
        is_sent: false,
        seen: 0,
        is_connected: false,
        output: Lines::new(longest),
        errors: Lines::new(longest),
        held: Vec::new(),
        lacks_files: false,
        trial: Trial::default(),
        reboot: None,
        reboots: Vec::new(),
        parked: None,
    };
    visit.run()
}

impl<'a> Visit<'a> {
    fn tell(&self, event: Event) {
        (self.notices.tell)(event);
    }

    fn fail(&self, state: State, code: u8, text: String) -> Outcome {
        self.tell(Event::Error(text));
        Outcome { state, code }
    }

    fn call(&mut self) -> Outcome {
        let mut first = self.anew(self.destination, false);
        // A shared connection does not survive a reboot.
        if !self.sender.settings.needs_new_login && self.reboots.is_empty() {
            first.limit = None;
        }
        let (mut result, is_back) = match self.talk(first, Errand::Call) {
            Err(Fault::Broken(reason)) if self.is_sent && self.reboot.is_none() => {
                self.resume(reason)
            }
            result => (result, false),
        };
        if self.is_shutdown(&result) {
            result = Ok(exit::REBOOT);
        }
        let (output, errors) = (self.output.finish(), self.errors.finish());
        self.tell(Event::Output(output));
        self.tell(Event::Errors(errors));
        match (result, self.trial.number) {
            (Ok(code), Some(number)) if self.trial.is_open => {
                self.finish_trial(number, code, is_back)
            }
            (Ok(code), _) => self.ended(code),
            (Err(Fault::Unknown), Some(number)) => self.finish_trial(number, 4, true),
            (Err(fault), _) if self.is_sent => self.unknown(fault.text()),
            (Err(Fault::Stopped), _) => Outcome::NOT_RUN,
            (Err(Fault::Broken(reason)), _) => {
                let advice = self.machine.destination.advice();
                let what = if self.reboots.is_empty() {
                    "nothing was run"
                } else {
                    "the rest was not applied"
                };
                let text = format!("not reached, and {what}: {reason}{advice}");
                self.fail(State::NotReached, exit::FAILURE, text)
            }
            (Err(fault), _) => self.fail(State::NotRun, exit::FAILURE, fault.text().into()),
        }
    }

    fn ended(&self, code: u8) -> Outcome {
        if code == ccm_core::remote::MAY_CHANGE {
            return Outcome {
                state: State::Uncertain,
                code: 2,
            };
        }
        let outcome = Outcome {
            state: State::Ended,
            code,
        };
        if self.lacks_files && outcome.has_failed() && self.site.is_some_and(|it| it.lacks_computed)
        {
            let text = "a file may not have been sent: --host sends the files for a computed path \
                        only if the path starts with a folder, as in files/{{ Data.name }}";
            self.tell(Event::Error(text.into()));
        }
        match self.trial.verdict {
            Some(Err(_)) if matches!(code, 4 | 6) => Outcome {
                state: State::Undone,
                code: 4,
            },
            None if code > 128 && self.trial.number.is_some() => self.fail(
                State::Ended,
                code,
                "the trial will be undone automatically: see `ccm history` on the target".into(),
            ),
            _ => outcome,
        }
    }

    fn unknown(&self, reason: &str) -> Outcome {
        let mut text = format!("the result is not known: {reason}");
        if let Some(number) = self.trial.number {
            text += &format!("; run {number} will be undone automatically unless it was confirmed");
        }
        self.fail(State::Unknown, 4, text)
    }

    /// A connection attempt that does not reuse a shared ssh connection.
    fn anew(&self, to: &'a Destination, outlives_signal: bool) -> Attempt<'a> {
        let time = self.sender.settings.trial.unwrap_or(Duration::MAX);
        Attempt {
            to,
            limit: Some((time / 4).clamp(2 * SECOND, 10 * SECOND)),
            outlives_signal,
        }
    }

    /// Reconnects and fetches the remaining output of the call. Also returns whether the original
    /// destination has answered.
    fn resume(&mut self, mut reason: String) -> (Result<u8, Fault>, bool) {
        let (sender, own) = (self.sender, self.destination);
        let trial = sender.settings.trial;
        let patience = trial.map_or(AFTER_BREAK, |time| time.saturating_add(AFTER_TRIAL));
        let time = trial.unwrap_or(AFTER_BREAK / 3);
        'breaks: for _ in 0..BREAKS {
            let text =
                format!("the connection is broken, but the run continues on the target: {reason}");
            self.tell(Event::Warning(text));
            self.notices.begin("waiting for the machine", 1);
            let began = Instant::now();
            for attempt in 0.. {
                let moved = sender.settings.confirm_at.as_ref();
                let moved = moved.filter(|_| attempt % 2 == 0);
                match self.talk(self.anew(moved.unwrap_or(own), true), Errand::Resume) {
                    result if self.reboot.is_some() => return (result, moved.is_none()),
                    Err(Fault::Broken(again)) if self.is_connected => {
                        reason = again;
                        continue 'breaks;
                    }
                    // The address of `--confirm-at` may belong to another machine, so keep trying.
                    Err(Fault::Unknown) if moved.is_some() => {}
                    Err(Fault::Broken(_) | Fault::Refused(_))
                        if began.elapsed() < patience && self.connector.back_off(began, time) => {}
                    result => return (result, moved.is_none()),
                }
            }
        }
        (Err(Fault::Broken(reason)), false)
    }

    /// Confirms the trial if it is still open, and determines its outcome. `is_back` means that the
    /// original destination has responded since the change.
    fn finish_trial(&mut self, number: u64, code: u8, is_back: bool) -> Outcome {
        let (sender, own) = (self.sender, self.destination);
        let (time, began) = (sender.settings.trial.unwrap_or_default(), Instant::now());
        let (is_open, is_stopped) = (self.trial.is_open, || sender.signals() > 0);
        self.trial.verdict = None;
        if is_open {
            let text = format!(
                "Run {number} is undone in {}, unless a new login",
                shown(time)
            );
            self.tell(Event::Result(text + " confirms it."));
            self.notices.begin("trying to confirm", 1);
            // Pause first: a login proves nothing until the services have reloaded.
            self.connector.pause((time / 4).min(5 * SECOND));
        }
        let (mut first_reason, mut was_moved) = (None, false);
        loop {
            // If the trial may have been undone, also try the machine's original address.
            let may_be_back = is_back || self.connector.due().duration_since(began) > time;
            let moved = sender.settings.confirm_at.as_ref();
            let question = Question {
                trial: number,
                confirms: is_open && !(was_moved && may_be_back),
            };
            was_moved = question.confirms && moved.is_some();
            let to = moved.filter(|_| question.confirms).unwrap_or(own);
            self.held.clear();
            let result = self.talk(self.anew(to, false), Errand::Ask(question));
            if let Some(verdict) = self.trial.verdict.take() {
                return self.conclude(number, code, verdict, first_reason);
            }
            let said = String::from_utf8_lossy(&self.held);
            let said = said.trim().trim_start_matches("ccm: error: ");
            let reason = result.as_ref().err().map_or(said, Fault::text).to_owned();
            let is_lost = matches!(result, Err(Fault::Unknown)) && std::ptr::eq(to, own);
            let is_late = began.elapsed() > time.saturating_add(AFTER_TRIAL);
            if is_stopped() || is_lost || is_late {
                let is_silent = reason.is_empty();
                return self.unknown(if is_silent {
                    "the trial is neither confirmed nor undone yet"
                } else {
                    &reason
                });
            }
            if !self.connector.back_off(began, time) {
                return self.unknown(&format!(
                    "stopped retrying, as more logins could get this address banned: {reason}"
                ));
            }
            if question.confirms && !reason.is_empty() {
                first_reason.get_or_insert(reason);
            }
        }
    }

    fn conclude(
        &mut self,
        number: u64,
        code: u8,
        verdict: Result<(), String>,
        obstacle: Option<String>,
    ) -> Outcome {
        let held = std::mem::take(&mut self.held);
        self.tell(Event::Errors(held));
        let Err(reason) = verdict else {
            self.tell(Event::Result(format!("Run {number} is kept.")));
            let state = State::Kept;
            return Outcome { state, code };
        };
        let obstacle = obstacle.map(|text| format!("; a new login has failed: {text}"));
        let obstacle = obstacle.unwrap_or_default();
        let text = format!("run {number} was undone: {reason}{obstacle}");
        self.fail(State::Undone, 4, text)
    }

    /// Logs in and sends the request for `errand`. Logs in a second time if the target's copy of
    /// ccm is gone. Returns the exit code.
    fn talk(&mut self, attempt: Attempt<'a>, errand: Errand) -> Result<u8, Fault> {
        match self.talk_once(attempt, errand, true) {
            Err(Fault::Gone) => {
                self.is_sent &= !matches!(errand, Errand::Call);
                self.talk_once(attempt, errand, false)
            }
            result => result,
        }
    }

    fn talk_once(
        &mut self,
        attempt: Attempt<'a>,
        errand: Errand,
        uses_copy: bool,
    ) -> Result<u8, Fault> {
        self.is_connected = false;
        let name = &*self.machine.name;
        let mut login = self
            .connector
            .open((name, attempt), uses_copy, &mut self.notices)?;
        self.begin(errand, login.link.output());
        let is_call = matches!(errand, Errand::Call);
        let site = self.site.filter(|_| is_call);
        let mut upload = Upload::new(site, &mut login.link);
        let mut is_sending = !matches!(errand, Errand::Resume);
        if is_call {
            self.notices.begin("sending the site", 1);
            self.notices.progress = upload.progress(0);
        } else if matches!(errand, Errand::AwaitBoot) && self.notices.progress.is_some() {
            // The login has sent ccm.
            self.notices.begin(reboot::WAITING, 1);
        }
        let (mut has_greeted, mut signals) = (false, 0);
        loop {
            while login.has_started()?
                && let Some(message) = (login.link.input().message()).map_err(Fault::refused)?
            {
                match message {
                    Message::Arrived(count) if is_sending => {
                        self.notices.progress = upload.progress(count)
                    }
                    Message::Receipt => upload.take_receipt(),
                    _ => {}
                }
                if let Some(code) = self.take(message, errand, &mut has_greeted)? {
                    Message::Done.write(login.link.output());
                    login.link.finish();
                    return Ok(code);
                }
                if self.reboot.is_some() && self.trial.is_open && !errand.is_question() {
                    self.parked = Some(login);
                    return Ok(exit::REBOOT);
                }
            }
            if is_sending && self.sender.signals() == 0 && upload.advance(&mut login.link)? {
                is_sending = false;
                self.require_same_site(upload.stream.as_ref())?;
                Message::Run.write(login.link.output());
                login.outlive_signal();
                if is_call {
                    self.is_sent = true;
                    self.notices.begin(RUNNING.0, RUNNING.1);
                }
            }
            while !is_sending && signals < self.sender.signals().into() {
                signals += 1;
                let stop = if self.sender.is_interrupt() {
                    Message::Interrupt(signals)
                } else {
                    Message::Terminate(signals)
                };
                stop.write(login.link.output());
            }
            let silence = has_greeted.then(|| self.longest_silence(is_sending));
            login.wait(silence, &mut self.notices)?;
        }
    }

    /// Returns the idle timeout for a connection. It is shorter during a trial, to leave time to
    /// reconnect and confirm.
    fn longest_silence(&self, is_sending: bool) -> Duration {
        match self.sender.settings.trial {
            _ if is_sending => 60 * SECOND,
            Some(time) => (time / 6).clamp(2 * SECOND, 15 * SECOND),
            None => 15 * SECOND,
        }
    }

    /// Writes the opening protocol messages, which precede the site's files.
    fn begin(&self, errand: Errand, out: &mut Vec<u8>) {
        Message::Hello(VERSION).write(out);
        let mut request = Request::default();
        match errand {
            Errand::Resume => {
                Message::Resume(self.id).write(out);
                return Message::Seen(self.seen).write(out);
            }
            Errand::Ask(_) | Errand::AwaitBoot => {
                Message::Begin(ccm_platform::random_number()).write(out);
                Message::Patience(5).write(out);
                if let Errand::Ask(question) = errand {
                    request.question = Some(question);
                } else {
                    request.old_boot = self.reboot.as_ref().map(|reboot| reboot.boot.clone());
                }
            }
            Errand::Call => {
                Message::Begin(self.id).write(out);
                let time = self.sender.settings.trial.unwrap_or_default();
                Message::Patience(time.saturating_add(2 * AFTER_TRIAL).as_secs()).write(out);
                request = self.sender.request.clone();
                request.reboots.clone_from(&self.reboots);
                request.origin.clone_from(&self.machine.origin);
                // Insert at the front, so that a file stays private if it is also given with `--hiera`.
                for secret in &self.machine.secrets {
                    request.files.insert(0, super::job::given(secret));
                }
                if let Some(site) = self.site {
                    Message::Site(site.size).write(out);
                }
            }
        }
        request.id = self.id;
        Message::Request(request.encode().as_bytes()).write(out);
    }

    /// Handles a message from the target. Returns the exit code if it is the final message.
    fn take(
        &mut self,
        message: Message<'_>,
        errand: Errand,
        has_greeted: &mut bool,
    ) -> Result<Option<u8>, Fault> {
        let is_question = errand.is_question();
        let was_greeted = std::mem::replace(has_greeted, true);
        let mut count = 1;
        match message {
            Message::Hello(VERSION) if !was_greeted => return Ok(None),
            _ if !was_greeted => {
                return Err(Fault::refused("ccm on the target is a different version"));
            }
            Message::Unknown => return Err(Fault::Unknown),
            Message::End(code) => return Ok(Some(u8::try_from(code).unwrap_or(4))),
            Message::Alive | Message::Arrived(_) | Message::Receipt => count = 0,
            Message::Errors(bytes) if is_question => bytes.clone_into(&mut self.held),
            Message::Output(_) | Message::Status(_) | Message::Summary(_) if is_question => {}
            Message::Summary(text) => {
                self.tell(Event::Summary(String::from_utf8_lossy(text).into_owned()))
            }
            Message::Output(bytes) => {
                let lines = self.output.add(bytes);
                self.show(lines, Event::Output);
            }
            Message::Errors(bytes) => {
                let lines = self.errors.add(bytes);
                self.show(lines, Event::Errors);
            }
            Message::Status(bytes) if self.sender.request.terminal.has_status => {
                self.notices.begin(RUNNING.0, RUNNING.1);
                self.tell(Event::Status(String::from_utf8_lossy(bytes).into_owned()));
            }
            Message::Skipped(lost) => {
                count = lost;
                self.tell(Event::Warning(
                    "some of the target's output was lost".into(),
                ));
            }
            Message::Trial(number) => self.trial.number = Some(number),
            Message::Open(number) if self.sender.settings.trial.is_some() => {
                (self.trial.number, self.trial.is_open) = (Some(number), true);
            }
            Message::Reboot(text) if !is_question => self.expect_reboot(text),
            Message::Kept => self.trial.verdict = Some(Ok(())),
            Message::Undone(reason) => {
                self.trial.verdict = Some(Err(String::from_utf8_lossy(reason).into_owned()));
            }
            _ => {
                return Err(Fault::refused("the target has sent an unexpected message"));
            }
        }
        if !std::mem::replace(&mut self.is_connected, true) && matches!(errand, Errand::Resume) {
            self.notices.begin(RUNNING.0, RUNNING.1);
        }
        if !is_question {
            self.seen = self.seen.saturating_add(count);
        }
        Ok(None)
    }

    fn show(&mut self, lines: Vec<u8>, event: fn(Vec<u8>) -> Event) {
        if !lines.is_empty() {
            let text = String::from_utf8_lossy(&lines);
            let folder = self.site.map_or("", |site| &site.shown);
            self.lacks_files |= text
                .lines()
                .any(|line| super::site::reports_unsent(line, folder));
            self.notices.begin(RUNNING.0, RUNNING.1);
            self.tell(event(lines));
        }
    }
}

/// The text and the delay factor of the notice for a silent run. The delay is longer, so that the
/// target's own notice comes first.
const RUNNING: (&str, u32) = ("waiting for the run", 3);
