//! The event loop of a long-running process: it waits for signals, files, its workers and requests
//! at the same time, and sleeps otherwise.
//!
//! The work is done by workers, which are child processes of this program. A worker's failure
//! cannot affect this process, and its memory is freed when it exits.
//!
//! [`notify`] tells an init system how this process is doing. [`restart`] lets a worker restart this
//! process.

use std::collections::VecDeque;
use std::os::fd::AsFd;
use std::time::{Duration, Instant};

use ccm_core::Result;
use nix::poll::{PollFd, PollFlags};
use nix::sys::signal::{SigSet, Signal};
use nix::sys::signalfd::{SfdFlags, SignalFd};

use crate::os::errno::fault;
use crate::os::signals::{BLOCKED, Signals};

pub mod notify;
pub mod restart;
mod server;
mod watch;
mod worker;

pub use server::{Asked, Listener, ask};
use watch::Watch;
use worker::Worker;
pub use worker::{Ended, Task, WorkerId};

/// An event loop over signals, watched files, workers and listeners.
pub struct Supervisor {
    signals: SignalFd,
    watch: Option<Watch>,
    listeners: Vec<Listener>,
    workers: Vec<Worker>,
    started: u64,
    ready: VecDeque<Occurrence>,
}

/// An event reported by the supervisor.
#[derive(Debug)]
pub enum Occurrence {
    /// The deadline has passed.
    Time,
    /// This process was asked to end, by INT or TERM.
    Stop,
    /// This process was asked to read its configuration again, by HUP.
    Reload,
    /// A watched file was written, replaced or removed.
    Changed(usize),
    /// A worker has written a line that is reported at once, or a [`restart::Notice`].
    Line(WorkerId, String),
    /// A worker has ended.
    Ended(WorkerId, Ended),
    /// Somebody has connected to a listener.
    Asked(Asked),
}

impl Supervisor {
    /// Takes over the signals of this process. Call it in the main thread, before others start.
    ///
    /// # Errors
    /// When the kernel refuses a descriptor.
    pub fn new() -> Result<Self> {
        let set = |signals: &[Signal]| signals.iter().copied().collect::<SigSet>();
        set(&BLOCKED)
            .thread_block()
            .map_err(|errno| fault("block", "signals", errno))?;
        let heeded = set(&[
            Signal::SIGINT,
            Signal::SIGTERM,
            Signal::SIGHUP,
            Signal::SIGCHLD,
        ]);
        let signals = SignalFd::with_flags(&heeded, SfdFlags::SFD_NONBLOCK | SfdFlags::SFD_CLOEXEC)
            .map_err(|errno| fault("watch", "signals", errno))?;
        Ok(Self {
            signals,
            watch: None,
            listeners: Vec::new(),
            workers: Vec::new(),
            started: 0,
            ready: VecDeque::new(),
        })
    }

    /// Replaces the set of watched files, which need not exist. Events identify a file by its index
    /// in `files`.
    ///
    /// # Errors
    /// When the kernel cannot watch files. No file is watched then.
    pub fn watch(&mut self, files: Vec<String>) -> Result<()> {
        self.watch = None;
        if files.iter().any(|file| !file.is_empty()) {
            self.watch = Some(Watch::new(files)?);
        }
        Ok(())
    }

    /// Replaces the listeners on which requests are accepted.
    pub fn listen(&mut self, listeners: Vec<Listener>) {
        self.listeners = listeners;
    }

    /// Starts a worker.
    ///
    /// # Errors
    /// When no process can be started.
    pub fn start(&mut self, task: &Task<'_>) -> Result<WorkerId> {
        self.started += 1;
        let id = WorkerId(self.started);
        self.workers.push(Worker::start(id, task)?);
        Ok(id)
    }

    /// Asks a worker to stop. A worker that is applying changes finishes its current step first.
    pub fn end(&self, id: WorkerId) {
        self.signal(id, Signal::SIGTERM);
    }

    /// Ends a worker at once.
    pub fn kill(&self, id: WorkerId) {
        self.signal(id, Signal::SIGKILL);
    }

    fn signal(&self, id: WorkerId, signal: Signal) {
        let worker = self.workers.iter().find(|worker| worker.id == id);
        worker.into_iter().for_each(|worker| worker.signal(signal));
    }

    /// Waits for the next occurrence, at most until `until`.
    ///
    /// # Errors
    /// When the kernel cannot wait.
    pub fn next(&mut self, until: Option<Instant>) -> Result<Occurrence> {
        loop {
            if let Some(occurrence) = self.ready.pop_front() {
                return Ok(occurrence);
            }
            let now = Instant::now();
            if until.is_some_and(|until| until <= now) {
                return Ok(Occurrence::Time);
            }
            let limits = self.workers.iter().filter_map(|worker| worker.limit);
            self.wait(limits.chain(until).min())?;
            self.collect();
        }
    }

    fn wait(&self, until: Option<Instant>) -> Result<()> {
        let readable = |descriptor| PollFd::new(descriptor, PollFlags::POLLIN);
        let outputs = self.workers.iter().filter_map(Worker::output);
        let descriptors: Vec<PollFd<'_>> = std::iter::once(self.signals.as_fd())
            .chain(self.watch.as_ref().map(AsFd::as_fd))
            .chain(self.listeners.iter().map(AsFd::as_fd))
            .chain(outputs)
            .map(readable)
            .collect();
        Signals::default()
            .wait(&descriptors, until, 0)
            .map(drop)
            .map_err(|errno| fault("wait for", "events", errno))
    }

    /// Queues an occurrence for each pending signal, file change, connection and worker event.
    fn collect(&mut self) {
        while let Ok(Some(signal)) = self.signals.read_signal() {
            let is = |wanted: Signal| signal.ssi_signo == wanted as u32;
            if is(Signal::SIGHUP) {
                self.ready.push_back(Occurrence::Reload);
            } else if !is(Signal::SIGCHLD) {
                self.ready.push_back(Occurrence::Stop);
            }
        }
        let changed = self.watch.as_mut().map(Watch::changed);
        let changed = changed.into_iter().flatten().map(Occurrence::Changed);
        self.ready.extend(changed);
        let asked = self.listeners.iter().filter_map(Listener::accept);
        self.ready.extend(asked.map(Occurrence::Asked));
        let now = Instant::now();
        let ready = &mut self.ready;
        self.workers.retain_mut(|worker| {
            let ended = worker.look(now);
            let lines = worker.lines();
            ready.extend(lines.map(|line| Occurrence::Line(worker.id, line)));
            let goes_on = ended.is_none();
            ready.extend(ended.map(|ended| Occurrence::Ended(worker.id, ended)));
            goes_on
        });
    }
}

/// Ends this process when its parent ends, however that happens. For workers that
/// change nothing.
pub fn end_with_parent() {
    // Ignore errors: without the signal, the worker still exits when it next writes a result.
    let _ = rustix::process::set_parent_process_death_signal(Some(rustix::process::Signal::KILL));
}

/// The time limit for a worker that sends a report. A fetch has only the limits of its download.
pub const TRANSFER: Duration = Duration::from_secs(600);

/// The host name of the running machine. Unlike the facts, it costs one system call.
#[must_use]
pub fn host_name() -> String {
    let name = nix::sys::utsname::uname().map(|it| it.nodename().to_string_lossy().into_owned());
    name.unwrap_or_default()
}
