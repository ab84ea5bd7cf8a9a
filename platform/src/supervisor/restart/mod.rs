//! Lets a worker's run continue when the run itself restarts the agent.
//!
//! The init system sends TERM to the agent, and the agent to its worker. If a command of the run
//! has asked for that, the worker ignores the signal and writes a [`Notice`] for the agent. So the
//! command is done once, and the other resources still run. Any other TERM interrupts the run.
//!
//! [`ccm_core::agent::restart`] decides whether a command stops the agent, using the information
//! that `evidence` gathers. Like signals, the state is process-wide, so it also applies during an
//! undo.
//!
//! The detection has limits. A restart by an operator during such a command is attributed to the
//! command. A TERM while systemd or runit is stopping the service, as in a shutdown, interrupts the
//! run unless the command contains `stop`. A command whose text does not reveal the restart runs
//! twice under systemd and runit. Under other init systems, or if it sends KILL, it may repeat in
//! every run.

use std::cell::RefCell;
use std::io::Write;
use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::agent::fleet::revision;
use ccm_core::agent::restart::{has_kill, has_verb};
use ccm_core::error::{Cause, Kind};
use ccm_core::host::{Clock, Command, Output, Processes};
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, getppid};

use self::evidence::{Service, Stamp};
use crate::Linux;
use crate::lock::{self, RunLock};
use crate::os::wide::stat;

mod evidence;

pub use evidence::replaced_program;

/// The progress of an agent restart.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Restart {
    /// There is no sign of a restart.
    #[default]
    No,
    /// A command may have asked for a restart, or the program was replaced.
    Possible,
    /// A `service` resource has requested a restart.
    Ordered,
    /// The agent is exiting, or has exited.
    Begun,
}

/// What a stopping agent does with a worker whose run goes on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Notice {
    /// The agent exits and leaves the worker running, because the worker's command may be waiting
    /// for that exit.
    Leave,
    /// The agent waits for the worker, because the init system would kill the worker when the agent
    /// exits.
    Stay,
}

/// How long after a command exits a signal is still attributed to it.
pub const DELAY: Duration = Duration::from_secs(10);
/// How long the run waits for an expected TERM before continuing, since systemd might also send it
/// to the next command. Signals within this interval are treated as one request.
const MOMENT: Duration = Duration::from_secs(1);
/// The timeout for a command that would deadlock: it waits for the agent, which waits for this run.
const DEADLOCK: Duration = Duration::from_secs(2);
/// If the same command is interrupted by two restarts within this time, that is treated as a
/// restart loop.
const LOOP: Duration = Duration::from_secs(120);

/// What a worker knows about the restart of its agent.
struct Watch {
    agent: Pid,
    memo: Option<String>,
    /// The program file at the start of the run.
    program: Stamp,
    /// The agent's service, looked up on first use.
    service: Option<Service>,
    running: Option<Running>,
    /// The latest command that asked to stop the agent, and the time it exited.
    suspect: Option<(Running, Instant)>,
    is_ordered: bool,
    /// The arrival time of the latest signal that the run itself caused.
    signalled: Option<Instant>,
    has_forgiven: bool,
    /// Whether the running command is recorded in the memo file.
    has_noted_kill: bool,
}

/// A command of the run.
struct Running {
    line: String,
    directory: String,
    /// The stamp of the ccm executable when the command started.
    program: Stamp,
    has_ended_agent: bool,
}

thread_local! {
    static WATCH: RefCell<Option<Watch>> = const { RefCell::new(None) };
}

/// Calls a function with the restart state. `None` if this process is not the worker of a run.
fn with<T>(act: impl FnOnce(&mut Watch) -> T) -> Option<T> {
    WATCH.with_borrow_mut(|watch| watch.as_mut().map(act))
}

/// Starts ignoring TERM signals caused by this process's own commands. The file `memo` records the
/// last command that a restart interrupted.
pub fn watch(memo: Option<String>) {
    WATCH.set(Some(Watch {
        memo,
        agent: getppid(),
        program: Stamp::of_program(),
        service: None,
        running: None,
        suspect: None,
        is_ordered: false,
        signalled: None,
        has_forgiven: false,
        has_noted_kill: false,
    }));
}

/// Ends [`watch`]. Returns whether a command failed after stopping the agent, and was treated as
/// successful.
#[must_use]
pub fn finish() -> bool {
    WATCH.take().is_some_and(|watch| watch.has_forgiven)
}

/// The progress of the restart, as of the last check for signals.
#[must_use]
pub fn state() -> Restart {
    let state = with(|watch| {
        if watch.signalled.is_some() || getppid() != watch.agent {
            Restart::Begun
        } else if watch.is_ordered {
            Restart::Ordered
        } else if watch.suspect.is_some() || watch.program != Stamp::of_program() {
            Restart::Possible
        } else {
            Restart::No
        }
    });
    state.unwrap_or_default()
}

/// Takes a lock that the previous agent's worker may still hold. A request to stop is passed on to
/// that worker, since no other process knows of it.
///
/// # Errors
/// As [`lock::acquire_file`].
pub fn take_over(machine: &Linux, path: &str, wait: Duration) -> Result<RunLock> {
    lock::acquire_file(machine, path.to_owned(), wait).inspect_err(|_| {
        let holder = evidence::small_text(path).trim().parse().unwrap_or(0);
        if holder > 1 && machine.stop_requested().is_some() {
            // Ignore errors: the lock holder may have exited already.
            let _ = kill(Pid::from_raw(holder), Signal::SIGTERM);
        }
    })
}

/// Notes that the next command restarts the service of the agent.
pub(crate) fn note_order() {
    with(|watch| watch.is_ordered = true);
}

/// Whether the TERM just received from process `sender` was caused by the run itself.
pub(crate) fn is_expected(sender: u32) -> bool {
    with(|watch| watch.take_signal(sender)).unwrap_or(false)
}

/// Runs a command. A command that stops the agent is treated as successful whatever its exit
/// status, unless it is a package manager.
pub(crate) fn run(machine: &Linux, command: &Command, limit: Option<Duration>) -> Result<Output> {
    let Some(would_block) = with(|watch| watch.begin(command)) else {
        return machine.execute(command, limit);
    };
    if !command.uninterruptible && with(Watch::has_killed_before) == Some(true) {
        return Ok(Output::default());
    }
    let result = machine.execute(command, if would_block { Some(DEADLOCK) } else { limit });
    let is_waiting = || machine.stop_requested().is_none() && state() != Restart::Begun;
    if is_waiting() && with(Watch::awaits_signal) == Some(true) {
        let end = Instant::now() + MOMENT;
        while is_waiting() && Instant::now() < end {
            machine.sleep(MOMENT / 50);
        }
    }
    let has_ended_agent = with(Watch::end) == Some(true) || would_block;
    let cause = result.as_ref().err().map(|error| match error.kind() {
        Kind::System(system) => system.cause,
        _ => Cause::Other,
    });
    if !has_ended_agent || command.uninterruptible || cause == Some(Cause::Stopped) {
        return result;
    }
    let output = result.unwrap_or_default();
    with(|watch| watch.has_forgiven |= output.code != 0);
    Ok(Output { code: 0, ..output })
}

impl Watch {
    /// Records the start of a command. Returns whether it would deadlock by waiting for this run.
    fn begin(&mut self, command: &Command) -> bool {
        let words = [&command.program].into_iter().chain(&command.arguments);
        let words: Vec<&str> = words.chain(&command.environment).map(|it| &**it).collect();
        let running = Running {
            line: words.join(" "),
            directory: command.directory.clone().unwrap_or_default(),
            program: Stamp::of_program(),
            has_ended_agent: false,
        };
        let would_block = self.signalled.is_some()
            && !command.uninterruptible
            && self.service().notice == Notice::Stay
            && self.is_cause(&running, "");
        self.running = Some(running);
        would_block
    }

    /// Whether the command about to start killed the previous worker, as `pkill -9 ccm` does. A
    /// killed worker cannot record success, so such a command is noted in the memo file while it
    /// runs.
    fn has_killed_before(&mut self) -> bool {
        let (Some(running), Some(path)) = (&self.running, self.memo.clone()) else {
            return false;
        };
        let text = evidence::with_files(running.line.clone(), &running.directory);
        let note = format!("kill {}", revision(running.line.as_bytes()));
        if !has_kill(&text) || !self.service().identity.is_ended_by(&text) {
            return false;
        }
        let has_killed = swap_memo(&path, &note);
        self.has_noted_kill = !has_killed;
        self.has_forgiven |= has_killed;
        self.running.take_if(|_| has_killed).is_some()
    }

    /// Whether the command that just exited asked to stop the agent, so that a TERM is expected. If
    /// so, stores the command in `suspect`.
    fn awaits_signal(&mut self) -> bool {
        let Some(running) = self.running.take() else {
            return false;
        };
        let is_suspect = !self.is_ordered && self.is_cause(&running, "");
        if is_suspect {
            self.suspect = Some((running, Instant::now()));
        }
        is_suspect
    }

    /// Records the end of a command. Returns whether it stopped the agent.
    fn end(&mut self) -> bool {
        let suspect = self.suspect.as_mut().map(|(running, _)| running);
        let running = self.running.as_mut().or(suspect);
        let has_ended_agent = running.is_some_and(|it| std::mem::take(&mut it.has_ended_agent));
        self.running = None;
        let has_noted_kill = std::mem::take(&mut self.has_noted_kill);
        if let Some(path) = self.memo.as_ref().filter(|_| has_noted_kill) {
            // Ignore errors: a memo file that cannot be removed expires anyway.
            let _ = std::fs::remove_file(path);
        }
        has_ended_agent
    }

    fn take_signal(&mut self, sender: u32) -> bool {
        let is_from_agent = i32::try_from(sender) == Ok(self.agent.as_raw());
        let is_echo = |time: Instant| is_from_agent || time.elapsed() < MOMENT;
        if !self.signalled.is_some_and(is_echo) {
            // Forget the cached service, since its state in the init system has changed.
            self.service = None;
            if !self.find_cause() {
                return false;
            }
            self.service().release_waiting_commands();
            self.signalled = Some(Instant::now());
        }
        let mut output = std::io::stdout();
        let line = self.service().notice.line();
        // Send the notice to the agent. Ignore errors: the agent may have exited already.
        let _ = writeln!(output, "{line}").and_then(|()| output.flush());
        true
    }

    /// Whether the run itself caused the signal. Marks the command responsible.
    fn find_cause(&mut self) -> bool {
        let is_ordered = self.is_ordered && self.signalled.is_none();
        if let Some(mut running) = self.running.take() {
            let is_cause = is_ordered
                || self.is_cause(&running, &evidence::processes())
                || self.is_ended_again(&running);
            running.has_ended_agent |= is_cause;
            self.running = Some(running);
            if is_cause {
                return true;
            }
        }
        let is_recent = |(_, ended): &(Running, Instant)| ended.elapsed() < DELAY;
        let suspect = self.suspect.take().filter(is_recent);
        let Some((mut suspect, ended)) = suspect.filter(|_| self.signalled.is_none()) else {
            return is_ordered;
        };
        let is_cause = self.is_cause(&suspect, "");
        suspect.has_ended_agent = is_cause && self.running.is_none() && ended.elapsed() < MOMENT;
        self.suspect = Some((suspect, ended));
        is_cause || is_ordered
    }

    /// Whether a command or one of its processes asks to stop the agent. Also true if it replaced
    /// the executable, since ccm's package scripts may restart the agent.
    fn is_cause(&mut self, command: &Running, processes: &str) -> bool {
        let text = format!("{}\n{processes}", command.line);
        let text = evidence::with_files(text, &command.directory);
        (has_verb(&text) && self.service().identity.is_ended_by(&text))
            || (command.program != Stamp::of_program() && !self.service().identity.is_stopping)
    }

    /// Whether the previous restart interrupted this same command. systemd can kill a command's
    /// processes before they are inspected, so without this check a command whose text does not
    /// reveal the restart would repeat forever.
    fn is_ended_again(&mut self, command: &Running) -> bool {
        let is_restarting = self.service().is_restarting;
        let Some(path) = self.memo.as_ref().filter(|_| is_restarting) else {
            return false;
        };
        swap_memo(path, &revision(command.line.as_bytes()))
    }

    fn service(&mut self) -> &Service {
        self.service.get_or_insert_with(|| Service::of(self.agent))
    }
}

/// Whether this note was written to the memo a short time ago. If so, clears the memo. Otherwise
/// writes the note.
fn swap_memo(path: &str, note: &str) -> bool {
    let is_recent = stat(path).is_ok_and(|file| file.age().is_some_and(|age| age < LOOP));
    let is_same = is_recent && evidence::small_text(path) == note;
    // If the memo cannot be written, the next call only repeats this answer.
    let _ = std::fs::write(path, if is_same { "" } else { note });
    is_same
}

impl Notice {
    /// The first byte of a notice. The result of a worker begins with another byte.
    pub(super) const MARK: u8 = b'!';

    /// Parses a line of worker output as a notice.
    #[must_use]
    pub fn parse(line: &str) -> Option<Self> {
        let all = [Self::Leave, Self::Stay];
        all.into_iter().find(|notice| notice.line() == line)
    }

    fn line(self) -> &'static str {
        match self {
            Self::Leave => "!leave",
            Self::Stay => "!stay",
        }
    }
}
