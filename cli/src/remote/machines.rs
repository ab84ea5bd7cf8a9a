//! Runs a command on all of its machines, several at a time, and computes the exit code.
//!
//! The work on one machine is a visit, and has its own thread. Only the first thread writes to the
//! console and reads signals.

use std::sync::atomic::{AtomicBool, AtomicU32, AtomicUsize, Ordering::SeqCst};
use std::sync::mpsc::{RecvTimeoutError, sync_channel};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use argh::FromArgValue;
use ccm_core::engine::Summary;
use ccm_core::host::{Processes, Stop};
use ccm_core::remote::{Origin, Request};
use ccm_core::span::Source;
use ccm_core::{Error, Result};
use ccm_platform::remote::{self, Binaries, Site, Terminal};
use ccm_platform::{Linux, environment};

use super::queue::Queue;
use super::show::Display;
use super::ssh::{Destination, Ssh};
use super::visit::{self, Event, Outcome, State};
use super::{Call, Gathered};
use crate::console::activity;
use crate::console::logger::{Console, Format};
use crate::exit;
use crate::flag::whole_number;
use crate::run::undo::Time;

/// A target machine, and the files that are sent to it with the request.
pub(crate) struct Machine<'a> {
    /// The machine's name in the output.
    pub(crate) name: String,
    pub(crate) destination: Destination,
    pub(crate) site: Payload<'a>,
    pub(crate) origin: Option<Origin>,
    /// The clear text of the manifest's `secrets`.
    pub(crate) secrets: Vec<Source>,
}

/// The site (a manifest and its files) that is sent to a machine.
pub(crate) enum Payload<'a> {
    /// One site for all machines, if the command needs a site.
    Shared(Option<&'a Site>),
    /// A function that builds each machine's site from its name. The site is dropped when that
    /// machine is done.
    Own(&'a (dyn Fn(&str) -> Result<Site> + Sync)),
}

/// The flags that are handled locally rather than on the target.
#[allow(clippy::struct_excessive_bools, reason = "flags of a command line")]
pub(crate) struct Settings {
    pub(super) ssh: Ssh,
    pub(super) terminal: Option<Terminal>,
    pub(super) sudo: bool,
    /// Whether even the first connection must be a new login, rather than reuse a shared ssh
    /// connection.
    pub(super) needs_new_login: bool,
    pub(super) binaries: Binaries,
    pub(super) confirm_at: Option<Destination>,
    /// The time limit of a trial (`--confirm-within`).
    pub(super) trial: Option<Duration>,
    /// How long to wait before telling the user about a delay.
    pub(super) quiet: Duration,
    pub(super) jobs: usize,
    /// The batch size, and how many machines may fail before the remaining batches are skipped.
    pub(crate) batches: Option<(usize, usize)>,
    /// Whether each line names its machine, and a table ends the output.
    pub(super) has_table: bool,
    /// Whether the targets run with `--detailed-exitcodes`, so that the result table can show which
    /// of them changed.
    pub(super) knows_changes: bool,
    /// Takes the standard output of the targets, if that is not to be shown.
    pub(super) gathered: Option<Gathered>,
    pub(super) is_json: bool,
    pub(super) is_dry: bool,
    pub(super) is_detailed: bool,
}

impl Settings {
    /// Removes the flags that the sender handles from a call, and parses them.
    pub(crate) fn take(call: &mut Call, has_table: bool, console: &Console) -> Result<Self> {
        let time = call.value("--confirm-within").map(Time::from_arg_value);
        let trial = time.transpose().map_err(Error::invalid)?.map(|it| it.0);
        let confirm_at = call.take("--confirm-at").pop();
        if confirm_at.is_some() && (trial.is_none() || has_table) {
            let text = "--confirm-at needs --confirm-within, and only one --host";
            return Err(Error::invalid(text));
        }
        let jobs = match call.take("--jobs").pop().map(|it| whole_number(&it)) {
            None => 10,
            Some(Ok(jobs @ 1..)) => jobs,
            Some(_) => return Err(Error::invalid("--jobs must be a whole number, at least 1")),
        };
        let folder = call.take("--binaries").pop();
        let folder = folder.or_else(|| environment::CCM_BINARIES.value());
        let terminal = Terminal::open();
        Ok(Self {
            ssh: Ssh::new(call.take("--ssh").pop(), terminal.is_some())?,
            terminal,
            sudo: !call.take("--sudo").is_empty(),
            needs_new_login: call.command == ["confirm"] && !call.has("--force"),
            binaries: Binaries::new(folder),
            confirm_at: (confirm_at.map(|it| Destination::new("--confirm-at", it))).transpose()?,
            trial,
            quiet: activity::quiet(console),
            jobs,
            batches: None,
            has_table,
            knows_changes: false,
            gathered: None,
            is_json: call.value("--format").map(Format::from_arg_value) == Some(Ok(Format::Json)),
            is_dry: call.has("--noop"),
            is_detailed: call.has("--detailed-exitcodes"),
        })
    }
}

/// How long the runs may take to end after a second signal.
const LAST_WAIT: Duration = Duration::from_secs(5);

/// The state that the threads of all machines share.
pub(super) struct Sender {
    pub(super) settings: Settings,
    pub(super) request: Request,
    /// How many signals have asked this process to stop.
    signals: AtomicU32,
    is_interrupt: AtomicBool,
    gives_up: AtomicBool,
    /// The password for sudo. The user is asked only once.
    password: OnceLock<Option<Vec<u8>>>,
    /// Whether several machines are processed concurrently.
    pub(super) is_parallel: bool,
    /// Held by the thread that is allowed to prompt on the terminal.
    pub(super) asking: Mutex<()>,
    pub(super) queue: Mutex<Queue>,
}

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Sender {
    pub(super) fn signals(&self) -> u32 {
        self.signals.load(SeqCst)
    }

    /// Whether the first signal was INT.
    pub(super) fn is_interrupt(&self) -> bool {
        self.is_interrupt.load(SeqCst)
    }

    /// Whether to stop waiting for the remote runs. This becomes true shortly after a second
    /// signal, or at once after a third.
    pub(super) fn gives_up(&self) -> bool {
        self.gives_up.load(SeqCst)
    }

    /// The password for sudo; `None` if the user cannot be asked.
    pub(super) fn password(&self, machine: &str, tell: &dyn Fn(Event)) -> Option<Vec<u8>> {
        let others = if self.settings.has_table {
            " and the other machines"
        } else {
            ""
        };
        let prompt = format!("Password for sudo on {machine}{others}: ");
        let ask = || {
            let _asking = lock(&self.asking);
            let terminal = self.settings.terminal.as_ref()?;
            // Wait until the status line of the other machines is gone.
            let (shown, wait) = sync_channel(0);
            tell(Event::Prompt(Some(shown)));
            let _ = wait.recv();
            terminal.ask_secret(&prompt, &|| self.signals() > 0)
        };
        self.password.get_or_init(ask).clone()
    }

    /// Makes received signals visible to the per-machine threads. `second` records when the second
    /// signal arrived.
    fn note_signals(&self, host: &Linux, second: &mut Option<Instant>) {
        let count = remote::signals(host);
        let is_interrupt = host.stop_requested() == Some(Stop::Interrupt);
        self.is_interrupt.store(is_interrupt, SeqCst);
        self.signals.store(count, SeqCst);
        let is_late = count > 1 && second.get_or_insert_with(Instant::now).elapsed() > LAST_WAIT;
        self.gives_up.store(is_late || count > 2, SeqCst);
    }
}

/// Runs the command on all machines, and returns the overall exit code.
pub(crate) fn run(
    machines: &[Machine<'_>],
    request: &Request,
    settings: Settings,
    console: &Console,
) -> Result<u8> {
    let mut host = Linux::new();
    host.watch_signals()?;
    console.out.heed(&host);
    if settings.trial.is_some() {
        host.ignore_hangups();
    }
    let mut display = Display::new(machines, &settings, console);
    let mut sender = Sender {
        is_parallel: settings.jobs.min(machines.len()) > 1,
        settings,
        request: request.clone(),
        signals: AtomicU32::new(0),
        is_interrupt: AtomicBool::new(false),
        gives_up: AtomicBool::new(false),
        password: OnceLock::new(),
        asking: Mutex::default(),
        queue: Mutex::default(),
    };
    sender.request.terminal = display.terminal();
    let (size, max_failed) = sender.settings.batches.unwrap_or((usize::MAX, 0));
    let (mut outcomes, mut failed) = (Vec::new(), 0);
    for batch in machines.chunks(size) {
        if failed > max_failed || host.stop_requested().is_some() {
            break;
        }
        let ended = visit_all(batch, &sender, &host, &mut display, outcomes.len())?;
        failed += ended.iter().filter(|it| it.has_failed()).count();
        outcomes.extend(ended);
    }
    outcomes.resize(machines.len(), Outcome::NOT_RUN);
    display.table(&outcomes);
    Ok(match (host.stop_requested(), &*outcomes) {
        (stop @ Some(_), _) => Summary::default().exit_code(false, stop),
        (None, [only]) if !sender.settings.has_table => only.code,
        (None, all) => exit_code(all, sender.settings.is_detailed),
    })
}

/// Visits a batch of machines. `first` is the number of machines before it.
fn visit_all(
    machines: &[Machine<'_>],
    sender: &Sender,
    host: &Linux,
    display: &mut Display<'_>,
    first: usize,
) -> Result<Vec<Outcome>> {
    // Use a bounded channel, so that a target's output cannot exhaust memory.
    let (events, queue) = sync_channel(4);
    let next = AtomicUsize::new(0);
    let mut outcomes = vec![Outcome::NOT_RUN; machines.len()];
    std::thread::scope(|scope| {
        for job in 0..sender.settings.jobs.min(machines.len()) {
            let (events, next) = (events.clone(), &next);
            // A boxed closure shares the code of `spawn` with all other threads.
            let work: Box<dyn FnOnce() + Send> = Box::new(move || {
                while sender.signals() == 0
                    && let at = next.fetch_add(1, SeqCst)
                    && let Some(machine) = machines.get(at)
                {
                    let tell = |event| drop(events.send((at, event)));
                    tell(Event::End(visit::run(machine, sender, &tell)));
                }
            });
            let started = std::thread::Builder::new().spawn_scoped(scope, work);
            if let (0, Err(error)) = (job, started) {
                return Err(Error::invalid(format!("cannot start a thread: {error}")));
            }
        }
        drop(events);
        // Compute the digest now, while the threads are logging in.
        if let Some(own) = sender.settings.binaries.own() {
            // An error is reported later, by each machine that needs the digest.
            let _ = own.digest();
        }
        let mut second_signal = None;
        loop {
            sender.note_signals(host, &mut second_signal);
            match queue.recv_timeout(Duration::from_millis(50)) {
                // Show no notice while the user is answering a prompt.
                Ok((_, Event::Waiting(_) | Event::Status(_)))
                    if sender.asking.try_lock().is_err() => {}
                Ok((at, event)) => {
                    if let Event::End(outcome) = event {
                        outcomes[at] = outcome;
                    }
                    display.event(first + at, event);
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return Ok(()),
            }
        }
    })?;
    Ok(outcomes)
}

/// The exit code for several machines.
fn exit_code(outcomes: &[Outcome], is_detailed: bool) -> u8 {
    let has_run = |it: &Outcome| it.code != exit::FAILURE;
    if !outcomes.iter().any(has_run) {
        return exit::FAILURE;
    }
    let has_changed = |it: &Outcome| it.state != State::Undone && matches!(it.code, 2 | 6);
    let changed = is_detailed && outcomes.iter().any(has_changed);
    4 * u8::from(outcomes.iter().any(Outcome::has_failed)) + 2 * u8::from(changed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_machine_that_fails_makes_the_call_fail() {
        let code = |codes: &[u8], is_detailed| {
            let state = State::Ended;
            let outcomes: Vec<_> = codes.iter().map(|&code| Outcome { code, state }).collect();
            exit_code(&outcomes, is_detailed)
        };
        assert_eq!([code(&[0, 2], false), code(&[0, 2], true)], [0, 2]);
        assert_eq!([code(&[1, 2], false), code(&[1, 2], true)], [4, 6]);
        assert_eq!([code(&[1, 1], true), code(&[0, 137], true)], [1, 4]);
    }
}
