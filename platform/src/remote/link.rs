//! A connection of the sender: a process of `ssh`, and its three streams.

use std::ffi::CString;
use std::os::fd::{AsRawFd, RawFd};
use std::os::unix::ffi::OsStrExt;
use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::remote::Input;
use nix::spawn::{PosixSpawnAttr, PosixSpawnFileActions, PosixSpawnFlags, posix_spawnp};
use nix::sys::signal::{SigSet, Signal, kill};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::Pid;

use super::pipe::{Pipe, exchange};
use crate::Linux;
use crate::os::errno::io_fault;
use crate::unpack::PrivateFolder;

/// A running `ssh`. Dropping it ends the process.
pub struct Link {
    /// `None` after it has exited.
    process: Option<Pid>,
    pipe: Pipe,
    errors: Pipe,
    /// The end of its standard error.
    complaints: Vec<u8>,
    /// Whether the process has ended, and all of its output was read.
    has_ended: bool,
}

/// How many bytes of standard error are kept.
const COMPLAINTS: usize = 1024;
/// How long ssh may take to end after its input has.
const GRACE: Duration = Duration::from_secs(2);

impl Link {
    /// Starts a command.
    ///
    /// # Errors
    /// If it cannot be started.
    pub fn open(words: &[String]) -> Result<Self> {
        let failed = |error| io_fault("run", words.first().map_or("", |it| it), &error);
        let pipe = || std::io::pipe().map_err(failed);
        let ((stdin, to_stdin), (from_stdout, stdout), (from_stderr, stderr)) =
            (pipe()?, pipe()?, pipe()?);
        let streams = [stdin.as_raw_fd(), stdout.as_raw_fd(), stderr.as_raw_fd()];
        Ok(Self {
            process: Some(spawn(words, streams).map_err(failed)?),
            pipe: Pipe::new(Some(from_stdout.into()), Some(to_stdin.into())),
            errors: Pipe::new(Some(from_stderr.into()), None),
            complaints: Vec::new(),
            has_ended: false,
        })
    }

    fn has_exited(&mut self) -> bool {
        let runs =
            |id: &Pid| waitpid(*id, Some(WaitPidFlag::WNOHANG)) == Ok(WaitStatus::StillAlive);
        self.process = self.process.filter(runs);
        self.process.is_none()
    }

    /// What has arrived.
    pub fn input(&mut self) -> &mut Input {
        &mut self.pipe.input
    }

    /// What waits to be sent.
    pub fn output(&mut self) -> &mut Vec<u8> {
        &mut self.pipe.output
    }

    /// Whether so little waits to be sent that more may be added.
    #[must_use]
    pub fn has_room(&self) -> bool {
        self.pipe.has_room()
    }

    /// Sends and receives. It waits for a fraction of a second at most.
    pub fn exchange(&mut self) {
        // A process that ssh has left behind may keep the streams open.
        let has_exited = self.has_exited();
        let moved = self.pipe.moved;
        exchange(&mut [&mut self.pipe, &mut self.errors]);
        self.has_ended = has_exited && self.pipe.moved == moved;
        self.keep_complaints();
    }

    fn keep_complaints(&mut self) {
        self.complaints.extend_from_slice(self.errors.input.rest());
        let older = self.complaints.len().saturating_sub(COMPLAINTS);
        self.complaints.drain(..older);
    }

    /// Whether no more bytes will arrive.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        self.pipe.is_closed() || self.has_ended
    }

    /// The time since bytes were last sent or received.
    #[must_use]
    pub fn silence(&self) -> Duration {
        self.pipe.moved.elapsed()
    }

    /// The last line of standard error. It is untrusted, since the target writes there too.
    #[must_use]
    pub fn complaint(&self) -> Option<String> {
        let text = String::from_utf8_lossy(&self.complaints);
        let lines = || text.lines().map(str::trim).filter(|it| !it.is_empty());
        // After an error of a jump host, ssh only says that the connection is closed.
        let is_cause = |line: &&str| !line.contains("UNKNOWN port") && !line.starts_with("kex_");
        let line = lines().rfind(is_cause).or_else(|| lines().next_back());
        line.map(Into::into)
    }

    /// Sends what waits, ends the input, and gives ssh a moment to log out.
    pub fn close(&mut self) {
        let began = Instant::now();
        while began.elapsed() < GRACE && !self.has_exited() {
            if self.pipe.output.is_empty() {
                self.pipe.close_writer();
            }
            self.pipe.input.rest();
            if self.pipe.is_closed() {
                std::thread::sleep(Duration::from_millis(1));
                self.errors.transfer();
            } else {
                exchange(&mut [&mut self.pipe, &mut self.errors]);
            }
            self.keep_complaints();
        }
        self.errors.transfer();
        self.keep_complaints();
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        if let Some(process) = self.process {
            let _may_have_ended = kill(process, Signal::SIGKILL);
            let _only_to_collect_it = waitpid(process, None);
        }
    }
}

/// Starts ssh in the process group of this process, where it can ask on the terminal. It has INT
/// blocked, so Ctrl-C does not end the connection over which the run is to be stopped.
fn spawn(words: &[String], streams: [RawFd; 3]) -> std::io::Result<Pid> {
    let words = words.iter().map(|word| CString::new(&**word));
    let words = words.collect::<Result<Vec<_>, _>>()?;
    let entries = std::env::vars_os()
        .map(|(name, value)| CString::new([name.as_bytes(), b"=", value.as_bytes()].concat()));
    let entries = entries.collect::<Result<Vec<_>, _>>()?;
    let mut actions = PosixSpawnFileActions::init()?;
    for (number, stream) in (0..).zip(streams) {
        actions.add_dup2(stream, number)?;
    }
    let mut attributes = PosixSpawnAttr::init()?;
    attributes.set_sigmask(&SigSet::from(Signal::SIGINT))?;
    attributes.set_sigdefault(&SigSet::from(Signal::SIGPIPE))?;
    attributes.set_flags(
        PosixSpawnFlags::POSIX_SPAWN_SETSIGMASK | PosixSpawnFlags::POSIX_SPAWN_SETSIGDEF,
    )?;
    let program = words.first().ok_or(std::io::ErrorKind::NotFound)?;
    Ok(posix_spawnp(
        program,
        &actions,
        &attributes,
        &words,
        &entries,
    )?)
}

/// How many signals have asked this process to stop.
#[must_use]
pub fn signals(machine: &Linux) -> u32 {
    machine.signals.count()
}

/// A temporary file of known hosts for ssh.
pub struct HostKeys {
    /// Its path.
    pub path: String,
    _folder: PrivateFolder,
}

impl HostKeys {
    /// Writes the file.
    ///
    /// # Errors
    /// If no temporary file can be written.
    pub fn new(lines: &str) -> Result<Self> {
        let folder = PrivateFolder::new()?;
        let path = folder.path().join("known_hosts");
        let path = path.to_string_lossy().into_owned();
        std::fs::write(&path, lines).map_err(|error| io_fault("write", &*path, &error))?;
        Ok(Self {
            path,
            _folder: folder,
        })
    }
}
