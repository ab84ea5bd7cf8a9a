//! The Linux host: files, processes, accounts, clock, facts and sources behind the traits of
//! `ccm-core`.
//!
//! There is no policy here: a branch in this crate is about an errno, never about a manifest.
//!
//! - [`Linux`] is the machine this program runs on; it implements [`ccm_core::host::Host`].
//!   `files` changes files and directories, `process` runs commands in groups of their own,
//!   `accounts` reads passwd and group, `clock` has the time, `signals` notices that the run should
//!   end.
//!
//! - [`facts`] describes this machine.
//! - [`source`] loads manifests and data, [`unpack`] tarballs, [`bundle`] signed ones; [`lock`]
//!   keeps two runs apart.
//! - [`supervisor`] waits for signals, files, workers and requests, for a process that runs for
//!   months; [`cache`] keeps what it has from other machines.
//! - [`trusted`] reads files that no user named: keys, the policy, `.env`. [`state`] keeps files
//!   between runs.
//! - [`order`] postpones the flushes of a run.
//! - [`root`] makes a mounted disk the root of a run.
//! - [`journal`] saves what a run replaces; [`watcher`] waits for the confirmation of a trial.
//! - `detached` starts a process that outlives this one. `login` finds the ssh login of this
//!   process. `writable` remounts read-only file systems.
//! - `remote` has both sides of `--host`.
//! - `open` opens files that another user may have put there. `limited` reads input that has a
//!   limit.
//!
//! Nothing here requires /proc, /tmp, HOME, PATH or /etc/passwd. If one is missing, results may be
//! less complete, but unrelated operations still work.
#![cfg_attr(test, allow(clippy::unwrap_used, clippy::expect_used, clippy::panic))]

use std::cell::{RefCell, RefMut};
use std::io::Read;
use std::rc::Rc;
use std::time::{Duration, Instant};

use ccm_core::text::secret::Secrets;

mod accounts;
pub mod bundle;
pub mod cache;
pub mod detached;
pub mod environment;
pub mod facts;
mod files;
mod limited;
pub mod lock;
pub mod login;
mod net;
pub mod new_folder;
mod open;
mod os;
mod process;
mod reader;
pub mod remote;
pub mod root;
mod sha256;
pub mod site;
pub mod source;
pub mod state;
pub mod supervisor;
pub mod trusted;
pub mod unpack;
pub mod watcher;
pub mod writable;

#[cfg(test)]
#[path = "../../tests/support/dice.rs"]
mod dice;

#[cfg(test)]
#[path = "../../tests/support/mod.rs"]
#[allow(dead_code, unreachable_pub)]
mod support;

pub use files::{journal, order};
#[cfg(feature = "nats")]
pub use net::nats::{fleet, registry};
#[cfg(feature = "tls")]
pub use net::tls;
pub use os::clock::{now, random_number, time_since_boot};
pub use os::entropy;
pub use os::signals::Progress;
pub use os::stream;
pub use os::syslog::syslog;
pub use std::process::id as process_id;

/// Reads until end of input or `limit` bytes. Not generic, to keep the binary small.
fn read_up_to(limit: u64, reader: &mut dyn Read, bytes: &mut Vec<u8>) -> std::io::Result<usize> {
    reader.take(limit).read_to_end(bytes)
}

/// A buffer that is allocated at its first use, since many handles to the machine never need it.
#[derive(Default)]
struct Scratch(RefCell<Box<[u8]>>);

impl Scratch {
    fn borrow_mut(&self) -> RefMut<'_, Box<[u8]>> {
        let mut buffer = self.0.borrow_mut();
        if buffer.is_empty() {
            *buffer = vec![0; Linux::CHUNK].into_boxed_slice();
        }
        buffer
    }
}

/// The machine this program runs on.
pub struct Linux {
    /// Whether files and directories are flushed to the disk before a change counts as done.
    sync: bool,
    learned: files::Learned,
    labels: files::Labels,
    accounts: accounts::Accounts,
    signals: Rc<os::signals::Signals>,
    mounts: files::mounts::Mounts,
    confined: Rc<files::Confined>,
    dice: RefCell<os::clock::Dice>,
    started: Instant,
    /// How many commands were started that may have changed the machine.
    runs: u64,
    /// How many files were written.
    writes: u64,
    /// The time limit of guards and health checks that have none of their own.
    question_limit: Option<Duration>,
    /// See [`Linux::unattended`].
    is_unattended: bool,
    /// The time limit of other commands that have none of their own.
    command_limit: Option<Duration>,
    /// How long a command may continue after this process was asked to stop.
    last_step: Duration,
    /// When a command without a time limit must make way for other work.
    patience: Option<process::Patience>,
    /// Where lines of streamed commands go.
    lines: Option<LineSink>,
    /// Bytes read from files and pipes pass through here, so that a converged run allocates nothing
    /// for them.
    scratch: Scratch,
    /// Saves files before they are changed.
    journal: Option<Rc<journal::Writer>>,
    /// The server responses remembered during this run.
    servers: Rc<source::copy::Servers>,
    /// Private values, such as those that `kvGet` has read.
    private: Rc<RefCell<Secrets>>,
    /// The NATS server of this run.
    #[cfg(feature = "nats")]
    nats: std::sync::Arc<net::nats::Nats>,
}

/// A callback that receives the output lines of a streamed command.
type LineSink = Box<process::Sink>;

impl Linux {
    /// The size of each read, which is enough for most configuration files.
    const CHUNK: usize = 64 * 1024;

    /// A handle to the machine that does not watch signals: INT and TERM end this process as usual.
    #[must_use]
    pub fn new() -> Self {
        Self {
            sync: true,
            learned: files::Learned::default(),
            labels: files::Labels::default(),
            accounts: accounts::Accounts::default(),
            signals: Rc::default(),
            mounts: files::mounts::Mounts::default(),
            confined: Rc::default(),
            dice: RefCell::default(),
            started: Instant::now(),
            runs: 0,
            writes: 0,
            question_limit: None,
            is_unattended: false,
            command_limit: None,
            last_step: Duration::ZERO,
            patience: None,
            lines: None,
            scratch: Scratch::default(),
            journal: None,
            servers: Rc::default(),
            private: Rc::default(),
            #[cfg(feature = "nats")]
            nats: std::sync::Arc::default(),
        }
    }

    /// A second handle to the machine, for use while the first is borrowed. The signals that the
    /// first handle watches also interrupt waits on the second.
    #[must_use]
    pub fn companion(&self) -> Self {
        Self {
            sync: self.sync,
            signals: self.signals.clone(),
            confined: self.confined.clone(),
            servers: self.servers.clone(),
            private: self.private.clone(),
            #[cfg(feature = "nats")]
            nats: self.nats.clone(),
            ..Self::new()
        }
    }

    /// Configures the handle for agent runs. Guards and health checks without a time limit get
    /// `question_limit`, and a command gets `last_step` to finish after a request to stop.
    #[must_use]
    pub fn unattended(mut self, question_limit: Duration, last_step: Duration) -> Self {
        self.question_limit = Some(question_limit);
        self.last_step = last_step;
        self.is_unattended = true;
        self
    }

    /// Ends a command without a time limit once it has run for `time`, and `revision_waits` returns
    /// true. A command that must not be interrupted, such as a package manager, is never ended.
    pub fn make_way_after(&mut self, time: Duration, revision_waits: Box<dyn Fn() -> bool>) {
        self.patience = Some(process::Patience {
            time,
            revision_waits,
        });
    }

    /// Sets the default time limit of commands.
    #[must_use]
    pub fn with_command_limit(mut self, limit: Duration) -> Self {
        (self.question_limit, self.command_limit) = (Some(limit), Some(limit));
        self
    }

    /// Selects the NATS context from which values and objects are read. `None` means the one in
    /// `NATS_CONTEXT`, or `CCM`.
    #[must_use]
    #[cfg_attr(not(feature = "nats"), expect(unused_variables, unused_mut))]
    pub fn with_nats_context(mut self, context: Option<String>) -> Self {
        #[cfg(feature = "nats")]
        {
            self.nats = self.nats.changed(|settings| settings.context = context);
        }
        self
    }

    /// Selects the stream that holds the service registry. `None` means `REGISTRATION`.
    #[must_use]
    #[cfg_attr(not(feature = "nats"), expect(unused_variables, unused_mut))]
    pub fn with_registry(mut self, stream: Option<String>) -> Self {
        #[cfg(feature = "nats")]
        {
            self.nats = self.nats.changed(|settings| settings.registry = stream);
        }
        self
    }

    /// Shares the set of secrets with the caller, so that it can redact its own output. Every value
    /// read from a key-value bucket is added to the set.
    #[must_use]
    pub fn with_private(mut self, private: Rc<RefCell<Secrets>>) -> Self {
        self.private = private;
        self
    }

    /// Disables flushing after writes (`--no-sync`). Useful for images, whose whole file system is
    /// flushed at the end.
    #[must_use]
    pub fn without_sync(mut self) -> Self {
        self.sync = false;
        self
    }

    /// Passes the lines of streamed commands to `sink` while they run, one or more at a time,
    /// without the last line end. The sink may wait for a reader until the deadline of the command.
    #[must_use]
    pub fn streaming_to(mut self, sink: impl Fn(&str, Option<Instant>) + 'static) -> Self {
        self.lines = Some(Box::new(sink));
        self
    }

    /// Starts handling INT, TERM and HUP. Instead of killing this process, they stop the running
    /// command and are reported by [`ccm_core::host::Processes::stop_requested`]. Call this in the
    /// main thread, before other threads start.
    ///
    /// # Errors
    /// When the kernel refuses a descriptor for signals.
    pub fn watch_signals(&mut self) -> ccm_core::Result<()> {
        self.signals = Rc::new(os::signals::Signals::watch()?);
        #[cfg(feature = "nats")]
        {
            let stop = self.signals.pending().map(ccm_nats::CancelCheck::new);
            self.nats = self.nats.changed(|settings| settings.stop = stop);
        }
        Ok(())
    }

    /// From now on HUP does not ask this process to stop. Call it after [`Linux::watch_signals`].
    pub fn ignore_hangups(&self) {
        self.signals.ignore_hangups();
    }

    /// Calls a function at an interval while this process waits: for a command, a download, a lock.
    /// It is not called while waiting for the reader of a [`stream`], so it may safely write
    /// output. Call this after [`Linux::watch_signals`].
    pub fn while_waiting(&self, interval: Duration, tick: impl Fn(Option<Progress>) + 'static) {
        self.signals.while_waiting(interval, tick);
    }

    /// The signal watcher, so that other code can make its waits interruptible.
    #[must_use]
    pub fn signals(&self) -> &Rc<os::signals::Signals> {
        &self.signals
    }
}

impl Default for Linux {
    fn default() -> Self {
        Self::new()
    }
}
