//! Waits for a running command: its streams, its end, its deadline.

use std::io::{PipeReader, PipeWriter, Read, Write};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::process::ExitStatus;
use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::host::{Command, Output, Stop};
use ccm_core::text::secret::{Filter, Secrets};
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::poll::{PollFd, PollFlags};
use nix::sys::signal::{SigSet, Signal};
use nix::sys::signalfd::{SfdFlags, SignalFd};

use super::family::Family;
use super::start::{Started, drain};
use super::tail::{Lines, Sink, Tail};
use crate::os::errno::fault;
use crate::os::signals::Signals;

/// How a command ended.
pub(super) enum End {
    /// The command exited, or was killed by another process.
    Exit(ExitStatus),
    /// This process killed the command after the given timeout.
    TimedOut(Duration),
    /// This process killed the command, because it ran for this time and a newer revision waits.
    MadeWay(Duration),
    /// This process was asked to stop, and killed the command.
    Stopped,
    /// Its processes do not react to KILL. They wait inside the kernel, for example for a network
    /// file system whose server does not answer.
    Stuck,
}

/// How long a command may hold up the agent's next revision.
pub(crate) struct Patience {
    pub(crate) time: Duration,
    pub(crate) revision_waits: Box<dyn Fn() -> bool>,
}

/// The longest time between two checks whether a revision waits.
const REVISION_POLL: Duration = Duration::from_secs(30);
/// The time between TERM and KILL.
const GRACE: Duration = Duration::from_secs(2);
/// How long to wait for the processes of a command after KILL.
const LAST_GRACE: Duration = Duration::from_millis(500);
/// How long to wait for more output after a command has ended, if a process that it left running
/// has its pipes open.
const LINGER: Duration = Duration::from_millis(50);
/// The time between two checks whether the processes of a command have ended.
const RECHECK: Duration = Duration::from_millis(20);

/// A command and everything that is watched while it runs.
pub(super) struct Watch<'a> {
    family: Family,
    /// Readable when the leader has ended. None before Linux 5.3.
    end: Option<OwnedFd>,
    /// Readable when any child has ended.
    children: Option<SignalFd>,
    stdin: Input<'a>,
    stdout: Stream<'a>,
    stderr: Stream<'a>,
    signals: &'a Signals,
    /// The number of stop signals to ignore before killing the command.
    tolerated: u32,
    limit: Option<Duration>,
    deadline: Option<Instant>,
    last_step: Duration,
    patience: Option<&'a Patience>,
    name: &'a str,
}

impl<'a> Watch<'a> {
    pub(super) fn new(
        started: Started,
        command: &'a Command,
        signals: &'a Signals,
        sink: Option<&'a Sink>,
    ) -> Self {
        let sink = sink.filter(|_| command.stream);
        let keep = if command.keep == 0 {
            Command::KEPT
        } else {
            command.keep
        };
        let end = started.family.descriptor();
        let flags = SfdFlags::SFD_NONBLOCK | SfdFlags::SFD_CLOEXEC;
        Self {
            family: started.family,
            end,
            children: SignalFd::with_flags(&SigSet::from(Signal::SIGCHLD), flags).ok(),
            stdin: Input::new(started.stdin, &command.input),
            stdout: Stream::new(started.stdout, keep, sink, &command.secrets),
            stderr: Stream::new(started.stderr, keep, sink, &command.secrets),
            signals,
            tolerated: command.uninterruptible.into(),
            limit: None,
            deadline: None,
            last_step: Duration::ZERO,
            patience: None,
            name: &command.program,
        }
    }

    /// Sets the time limit, and how long the command may continue after a request to stop.
    pub(super) fn within(mut self, limit: Option<Duration>, last_step: Duration) -> Self {
        self.limit = limit;
        self.deadline = limit.and_then(|limit| Instant::now().checked_add(limit));
        self.last_step = last_step;
        self
    }

    pub(super) fn with_patience(self, patience: Option<&'a Patience>) -> Self {
        Self { patience, ..self }
    }

    /// Waits for the end of the command, its deadline, or a signal; then for the rest of its
    /// output.
    pub(super) fn follow(mut self, buffer: &mut [u8]) -> Result<(End, Output)> {
        let end = self.wait(buffer)?;
        let linger = Instant::now() + LINGER;
        self.read_rest(linger, buffer)?;
        if matches!(end, End::Exit(_)) {
            for pipe in self.stdout.pipe.iter().chain(&self.stderr.pipe) {
                // A system without `cat` or /dev closes the pipe.
                let _ = drain(pipe);
            }
        }
        let (stdout, out_dropped) = self.stdout.finish(Some(linger));
        let (stderr, err_dropped) = self.stderr.finish(Some(linger));
        Ok((
            end,
            Output {
                code: 0,
                stdout,
                stderr,
                truncated: out_dropped || err_dropped,
            },
        ))
    }

    /// Reads until the output is closed or `deadline` has passed. Reads at least once, since a busy
    /// machine may not run ccm before the deadline.
    fn read_rest(&mut self, deadline: Instant, buffer: &mut [u8]) -> Result<()> {
        let mut is_last = false;
        while self.is_open() && !is_last {
            is_last = Instant::now() >= deadline;
            self.listen(Some(deadline), u32::MAX, buffer)?;
        }
        Ok(())
    }

    fn wait(&mut self, buffer: &mut [u8]) -> Result<End> {
        let after = |time| Instant::now().checked_add(time);
        let mut next_poll = self.patience.and_then(|patience| after(patience.time));
        loop {
            if let Some(status) = self.status()? {
                return Ok(End::Exit(status));
            }
            if self.signals.count() > self.tolerated {
                if let Some(status) = self.finish_step(buffer)? {
                    return Ok(End::Exit(status));
                }
                let signal = match self.signals.stop() {
                    Some(Stop::Interrupt) => Signal::SIGINT,
                    _ => Signal::SIGTERM,
                };
                return self.end_all(signal, End::Stopped, buffer);
            }
            if self
                .deadline
                .is_some_and(|deadline| Instant::now() >= deadline)
            {
                let end = End::TimedOut(self.limit.unwrap_or_default());
                return self.end_all(Signal::SIGTERM, end, buffer);
            }
            if let Some(patience) = self.patience
                && next_poll.is_some_and(|time| Instant::now() >= time)
            {
                if (patience.revision_waits)() {
                    return self.end_all(Signal::SIGTERM, End::MadeWay(patience.time), buffer);
                }
                next_poll = after(patience.time.clamp(RECHECK, REVISION_POLL));
            }
            self.listen(self.deadline.or(next_poll), self.tolerated, buffer)?;
        }
    }

    /// Sends the signal `first` to all processes of the command, and KILL after [`GRACE`] or if
    /// this process gets another signal. Returns `end`, or `End::Stuck` if any of them survives.
    fn end_all(&mut self, first: Signal, end: End, buffer: &mut [u8]) -> Result<End> {
        let tolerated = self.signals.count();
        self.family.signal(first);
        // Send CONT too, since a stopped process handles no signal except KILL until it resumes.
        self.family.signal(Signal::SIGCONT);
        if self.is_gone_by(GRACE, tolerated, None, buffer)?
            || self.is_gone_by(LAST_GRACE, u32::MAX, Some(Signal::SIGKILL), buffer)?
        {
            return Ok(end);
        }
        Ok(End::Stuck)
    }

    /// Waits up to `last_step` for the command to exit on its own.
    fn finish_step(&mut self, buffer: &mut [u8]) -> Result<Option<ExitStatus>> {
        let deadline = Instant::now() + self.last_step;
        while Instant::now() < deadline {
            self.listen(Some(deadline), u32::MAX, buffer)?;
            if let Some(status) = self.status()? {
                return Ok(Some(status));
            }
        }
        Ok(None)
    }

    /// Waits up to `time` for all of the command's processes to exit, repeatedly sending `signal`
    /// to those that remain. Returns whether they all exited.
    fn is_gone_by(
        &mut self,
        time: Duration,
        tolerated: u32,
        signal: Option<Signal>,
        buffer: &mut [u8],
    ) -> Result<bool> {
        let deadline = Instant::now() + time;
        loop {
            let has_leader_ended = self.status()?.is_some();
            if !self.family.signal(signal) && has_leader_ended {
                return Ok(true);
            }
            if Instant::now() >= deadline || self.signals.count() > tolerated {
                return Ok(false);
            }
            let recheck = (Instant::now() + RECHECK).min(deadline);
            self.listen(Some(recheck), tolerated, buffer)?;
        }
    }

    fn status(&mut self) -> Result<Option<ExitStatus>> {
        let status = self
            .family
            .status()
            .map_err(|errno| fault("wait for", self.name, errno))?;
        if status.is_some() {
            // Stop polling this descriptor, which stays readable from now on.
            self.end = None;
        }
        Ok(status)
    }

    fn is_open(&self) -> bool {
        self.stdout.pipe.is_some() || self.stderr.pipe.is_some()
    }

    /// Waits until something happens, then reads and writes as much as is possible without
    /// blocking.
    fn listen(
        &mut self,
        deadline: Option<Instant>,
        tolerated: u32,
        buffer: &mut [u8],
    ) -> Result<()> {
        let children = self.children.as_ref().map(AsFd::as_fd);
        let readable = [
            self.stdout.descriptor(),
            self.stderr.descriptor(),
            self.end.as_ref().map(AsFd::as_fd),
            children,
        ];
        let mut watched: Vec<PollFd<'_>> = readable
            .into_iter()
            .flatten()
            .map(|descriptor| PollFd::new(descriptor, PollFlags::POLLIN))
            .collect();
        let writable = self.stdin.descriptor();
        watched.extend(writable.map(|descriptor| PollFd::new(descriptor, PollFlags::POLLOUT)));
        self.signals
            .wait(&watched, deadline, tolerated)
            .map_err(|errno| fault("watch", self.name, errno))?;
        if let Some(children) = &self.children {
            // Drain the SIGCHLD notifications, which only serve as a wake-up. `status` finds out
            // which children have ended.
            while let Ok(Some(_)) = children.read_signal() {}
        }
        self.stdin.write();
        self.stdout.read(buffer, self.deadline);
        self.stderr.read(buffer, self.deadline);
        Ok(())
    }
}

/// The standard input of a command.
struct Input<'a> {
    pipe: Option<PipeWriter>,
    left: &'a [u8],
}

impl<'a> Input<'a> {
    fn new(pipe: PipeWriter, bytes: &'a [u8]) -> Self {
        let mut input = Self {
            pipe: Some(pipe).filter(|pipe| !bytes.is_empty() && unblock(pipe)),
            left: bytes,
        };
        input.write();
        input
    }

    fn descriptor(&self) -> Option<BorrowedFd<'_>> {
        self.pipe.as_ref().map(AsFd::as_fd)
    }

    fn write(&mut self) {
        while let Some(pipe) = &mut self.pipe {
            match pipe.write(self.left) {
                Ok(count) => self.left = &self.left[count..],
                Err(error) if error.kind() == std::io::ErrorKind::WouldBlock => return,
                Err(error) if error.kind() == std::io::ErrorKind::Interrupted => continue,
                // The command has closed its input.
                Err(_) => self.left = &[],
            }
            if self.left.is_empty() {
                self.pipe = None;
            }
        }
    }
}

/// An output stream of a command.
struct Stream<'a> {
    pipe: Option<PipeReader>,
    /// Redacts secrets before the output is truncated, so that no partial secret remains.
    filter: Filter<'a>,
    tail: Tail,
    lines: Option<Lines<'a>>,
}

impl<'a> Stream<'a> {
    /// How many chunks are read before the deadline is checked again.
    const CHUNKS: usize = 16;

    fn new(pipe: PipeReader, keep: usize, sink: Option<&'a Sink>, secrets: &'a Secrets) -> Self {
        let pipe = Some(pipe).filter(unblock);
        Self {
            pipe,
            filter: Filter::new(secrets),
            tail: Tail::new(keep),
            lines: sink.map(Lines::new),
        }
    }

    fn descriptor(&self) -> Option<BorrowedFd<'_>> {
        self.pipe.as_ref().map(AsFd::as_fd)
    }

    fn read(&mut self, buffer: &mut [u8], deadline: Option<Instant>) {
        // Read one chunk at a time if lines are streamed, since their sink may be slow.
        let chunks = if self.lines.is_some() {
            1
        } else {
            Self::CHUNKS
        };
        for _ in 0..chunks {
            let Some(pipe) = &mut self.pipe else { return };
            match pipe.read(buffer) {
                Ok(0) => self.pipe = None,
                Ok(count) => {
                    let shown = self.filter.push(&buffer[..count]);
                    self.tail.push(shown);
                    if let Some(lines) = &mut self.lines {
                        lines.push(shown, deadline);
                    }
                }
                Err(error) if error.kind() == std::io::ErrorKind::WouldBlock => return,
                Err(error) if error.kind() == std::io::ErrorKind::Interrupted => {}
                Err(_) => self.pipe = None,
            }
        }
    }

    fn finish(mut self, deadline: Option<Instant>) -> (Vec<u8>, bool) {
        let rest = self.filter.finish();
        self.tail.push(rest);
        if let Some(lines) = &mut self.lines {
            lines.push(rest, deadline);
            lines.finish(deadline);
        }
        self.tail.finish()
    }
}

/// Makes the end of a pipe that belongs to this process non-blocking. The other end is not changed.
fn unblock(pipe: &impl AsFd) -> bool {
    fcntl(pipe, FcntlArg::F_SETFL(OFlag::O_NONBLOCK)).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::process::{start::start, tests::shell};
    use crate::support::waiting::{FOREVER, in_time, wait_until};

    #[test]
    fn the_time_of_grace_ends_with_the_last_process() {
        let is_gone = in_time(|| {
            let (command, signals) = (shell("sleep 0.05"), Signals::default());
            let started = start("/bin/sh", &command, None).unwrap();
            let mut watch = Watch::new(started, &command, &signals, None);
            watch.is_gone_by(FOREVER, 0, None, &mut [0]).unwrap()
        });
        assert!(is_gone);
    }

    #[test]
    fn output_is_read_although_the_time_for_it_has_passed() {
        let (command, signals) = (shell("echo late"), Signals::default());
        let started = start("/bin/sh", &command, None).unwrap();
        let mut watch = Watch::new(started, &command, &signals, None);
        wait_until("the end", || watch.status().unwrap().is_some());
        watch.read_rest(Instant::now(), &mut [0; 16]).unwrap();
        assert_eq!(watch.stdout.finish(None).0, b"late\n");
    }
}
