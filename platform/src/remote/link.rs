//! The sender's connection to a target: an `ssh` process and its standard streams.

use std::borrow::Cow;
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
use crate::process::{find, tree_of};
use crate::unpack::PrivateFolder;

/// How ssh is started.
#[derive(Default)]
pub struct SshCommand {
    /// The program and its arguments.
    pub words: Vec<String>,
    /// Options for the ssh of each jump host, as text for a shell.
    pub jump_options: String,
    /// Whether no other session can use the connection.
    pub is_private: bool,
    /// Whether ssh runs as a background job, which the kernel stops if it uses the terminal.
    pub is_background: bool,
}

/// A running `ssh`. Dropping it ends the process.
#[allow(
    clippy::struct_excessive_bools,
    reason = "independent facts of a process"
)]
pub struct Link {
    /// `None` after ssh has exited.
    process: Option<Pid>,
    pipe: Pipe,
    errors: Pipe,
    /// The last bytes that ssh wrote to standard error.
    complaints: Vec<u8>,
    /// Whether the process has ended, and all of its output was read.
    has_ended: bool,
    is_private: bool,
    is_background: bool,
    asks: bool,
}

/// How many bytes of standard error are kept.
const COMPLAINTS: usize = 1024;
/// How long ssh may take to exit after its input is closed.
const GRACE: Duration = Duration::from_secs(2);

impl Link {
    /// Starts a command.
    ///
    /// # Errors
    /// If the command cannot be started.
    pub fn open(command: &SshCommand) -> Result<Self> {
        let words = &command.words;
        let failed = |error| io_fault("run", words.first().map_or("", |it| it), &error);
        let pipe = || std::io::pipe().map_err(failed);
        let ((stdin, to_stdin), (from_stdout, stdout), (from_stderr, stderr)) =
            (pipe()?, pipe()?, pipe()?);
        let streams = [stdin.as_raw_fd(), stdout.as_raw_fd(), stderr.as_raw_fd()];
        Ok(Self {
            process: Some(spawn(command, streams).map_err(failed)?),
            pipe: Pipe::new(Some(from_stdout.into()), Some(to_stdin.into())),
            errors: Pipe::new(Some(from_stderr.into()), None),
            complaints: Vec::new(),
            has_ended: false,
            is_private: command.is_private,
            is_background: command.is_background,
            asks: false,
        })
    }

    /// Runs a short command without terminal access, and returns its standard output followed by
    /// its standard error. Returns `None` if it cannot start.
    #[must_use]
    pub fn output_of(words: Vec<String>) -> Option<String> {
        let command = SshCommand {
            words,
            is_private: true,
            is_background: true,
            ..SshCommand::default()
        };
        let (mut link, mut output) = (Self::open(&command).ok()?, Vec::new());
        link.pipe.close_writer();
        while !link.is_closed()
            && !link.asks
            && link.silence() < 5 * GRACE
            && output.len() < 1 << 20
        {
            link.exchange();
            output.extend_from_slice(link.pipe.input.rest());
        }
        if link.is_closed() {
            link.close();
        }
        Some(String::from_utf8_lossy(&output).into_owned() + &link.errors())
    }

    /// Whether the kernel has stopped this background job, because it has tried to use the
    /// terminal.
    #[must_use]
    pub fn asks(&self) -> bool {
        self.asks
    }

    fn has_exited(&mut self) -> bool {
        let flags = Some(WaitPidFlag::WNOHANG | WaitPidFlag::WUNTRACED);
        match self.process.map(|id| waitpid(id, flags)) {
            Some(Ok(WaitStatus::Stopped(_, Signal::SIGTTIN | Signal::SIGTTOU))) => {
                self.asks = self.is_background
            }
            Some(Ok(WaitStatus::StillAlive | WaitStatus::Stopped(..))) => {}
            _ => self.process = None,
        }
        self.process.is_none()
    }

    /// The received bytes.
    pub fn input(&mut self) -> &mut Input {
        &mut self.pipe.input
    }

    /// The bytes that wait to be sent.
    pub fn output(&mut self) -> &mut Vec<u8> {
        &mut self.pipe.output
    }

    /// Whether the output buffer has room for more.
    #[must_use]
    pub fn has_room(&self) -> bool {
        self.pipe.has_room()
    }

    /// Sends and receives pending data, waiting a fraction of a second at most.
    pub fn exchange(&mut self) {
        // Check for exit as well as end of file, since a process that ssh left behind may keep the
        // streams open.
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

    /// The last text that ssh wrote to standard error.
    #[must_use]
    pub fn errors(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.complaints)
    }

    /// The last line of standard error. It is untrusted, since the target writes there too.
    #[must_use]
    pub fn complaint(&self) -> Option<String> {
        let text = self.errors();
        let lines = || text.lines().map(str::trim).filter(|it| !it.is_empty());
        // Skip the generic "connection closed" lines that ssh prints after a jump host's error.
        let is_cause = |line: &&str| !line.contains("UNKNOWN port") && !line.starts_with("kex_");
        let line = lines().rfind(is_cause).or_else(|| lines().next_back());
        line.map(Into::into)
    }

    /// Logs out after the result has arrived. An ssh that still serves other sessions is left
    /// running, and exits after the last of them.
    pub fn finish(&mut self) {
        self.close();
        self.process = self.process.filter(|_| self.is_private);
    }

    /// Sends the buffered output, closes the input, and gives ssh a moment to log out.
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
            // Also end the child processes, or the ssh of a jump host would stay at its prompt.
            let tree = (self.is_private || self.asks).then(|| tree_of(process));
            for id in tree.into_iter().flatten().chain([process]) {
                let _ = kill(id, Signal::SIGKILL);
            }
            // Reaps the process. Its status is not needed.
            let _ = waitpid(process, None);
        }
    }
}

/// Starts ssh with INT blocked, so Ctrl-C does not end the connection over which the run is to be
/// stopped.
fn spawn(command: &SshCommand, streams: [RawFd; 3]) -> std::io::Result<Pid> {
    let words = command.words.iter().map(|word| CString::new(&**word));
    let words = words.collect::<Result<Vec<_>, _>>()?;
    let own = super::proxy::variables(&command.jump_options);
    let entries = std::env::vars_os()
        .filter(|(name, _)| own.iter().all(|it| name != it.0))
        .chain(own.iter().map(|(name, value)| (name.into(), value.into())))
        .map(|(name, value)| CString::new([name.as_bytes(), b"=", value.as_bytes()].concat()));
    let entries = entries.collect::<Result<Vec<_>, _>>()?;
    let mut actions = PosixSpawnFileActions::init()?;
    for (number, stream) in (0..).zip(streams) {
        actions.add_dup2(stream, number)?;
    }
    let mut attributes = PosixSpawnAttr::init()?;
    attributes.set_sigmask(&SigSet::from(Signal::SIGINT))?;
    attributes.set_sigdefault(&(Signal::SIGPIPE | Signal::SIGTTIN | Signal::SIGTTOU))?;
    let mut flags =
        PosixSpawnFlags::POSIX_SPAWN_SETSIGMASK | PosixSpawnFlags::POSIX_SPAWN_SETSIGDEF;
    flags.set(
        PosixSpawnFlags::POSIX_SPAWN_SETPGROUP,
        command.is_background,
    );
    attributes.set_flags(flags)?;
    let program = words.first().ok_or(std::io::ErrorKind::NotFound)?;
    Ok(posix_spawnp(
        program,
        &actions,
        &attributes,
        &words,
        &entries,
    )?)
}

/// Whether a program is the client of Dropbear, which OpenWrt has under the name `ssh`.
#[must_use]
pub fn is_dropbear(program: &str) -> bool {
    let real = find(program, None).and_then(|it| std::fs::canonicalize(it).ok());
    real.is_some_and(|it| {
        ["dbclient", "dropbear", "dropbearmulti"]
            .iter()
            .any(|name| it.ends_with(name))
    })
}

/// How many signals have asked this process to stop.
#[must_use]
pub fn signals(machine: &Linux) -> u32 {
    machine.signals.count()
}

/// A temporary file of known hosts for ssh.
pub struct HostKeys {
    /// The file's path.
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
