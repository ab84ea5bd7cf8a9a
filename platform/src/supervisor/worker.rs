//! A worker: another process of this program, with a task on its standard input and the result on
//! its standard output.

use std::io::{ErrorKind, Read, Write};
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::process::CommandExt;
use std::process::{Child, ChildStdout, Stdio};
use std::time::{Duration, Instant};

use ccm_core::{Error, Result};
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;

use super::restart::Notice;
use crate::os::errno::{fault, io_fault};
use crate::process::this_program;

/// A worker's ID, unique within this process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WorkerId(pub(super) u64);

/// What a worker is started with.
pub struct Task<'a> {
    /// The arguments of the program.
    pub arguments: &'a [&'a str],
    /// Its standard input.
    pub input: &'a str,
    /// The directory for its temporary files, if not the usual one.
    pub temporary: Option<&'a str>,
    /// The worker is killed after this time.
    pub limit: Option<Duration>,
    /// Each line of its output is reported at once.
    pub by_line: bool,
}

/// How a worker has ended.
#[derive(Debug)]
pub struct Ended {
    /// Its output, without lines that were reported before.
    pub output: String,
    /// Whether the worker ended by itself and without an error.
    pub success: bool,
    /// The exit code or signal, in words.
    pub status: String,
}

pub(super) struct Worker {
    pub(super) id: WorkerId,
    pub(super) limit: Option<Instant>,
    child: Child,
    stdout: Option<ChildStdout>,
    output: Vec<u8>,
    by_line: bool,
}

/// The maximum size of a task in bytes. A worker's output may be four times as large.
const LARGEST: usize = 1 << 20;

impl Worker {
    pub(super) fn start(id: WorkerId, task: &Task<'_>) -> Result<Self> {
        if task.input.len() > LARGEST {
            return Err(Error::limit("the task of a worker is larger than 1 MiB"));
        }
        let mut command = this_program();
        command
            .args(task.arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            // Use a separate process group, so that Ctrl-C reaches only the agent, which ends its
            // workers.
            .process_group(0);
        if let Some(temporary) = task.temporary {
            command.env("TMPDIR", temporary);
        }
        let mut child = command
            .spawn()
            .map_err(|error| io_fault("start", "a worker", &error))?;
        let stdout = child.stdout.take();
        if let Some(stdout) = &stdout {
            fcntl(stdout, FcntlArg::F_SETFL(OFlag::O_NONBLOCK))
                .map_err(|errno| fault("read", "a worker", errno))?;
        }
        if let Some(mut stdin) = child.stdin.take() {
            // Enlarge the pipe to hold the whole task, so that this process does not wait for the
            // worker.
            if task.input.len() > 64 << 10 {
                // If this fails, the default size works too.
                let _ = fcntl(&stdin, FcntlArg::F_SETPIPE_SZ(LARGEST as i32));
            }
            // If the write fails, the worker has ended, which is reported separately.
            let _ = stdin.write_all(task.input.as_bytes());
        }
        Ok(Self {
            id,
            limit: task.limit.map(|limit| Instant::now() + limit),
            child,
            stdout,
            output: Vec::new(),
            by_line: task.by_line,
        })
    }

    /// The descriptor that is ready when there is output.
    pub(super) fn output(&self) -> Option<BorrowedFd<'_>> {
        self.stdout.as_ref().map(AsFd::as_fd)
    }

    /// Sends a signal to the worker's process group.
    pub(super) fn signal(&self, signal: Signal) {
        let group = Pid::from_raw(self.child.id() as i32);
        // Ignore errors: the worker may have exited already.
        let _ = killpg(group, signal);
    }

    /// Reads the available output, and checks whether the worker has exited.
    pub(super) fn look(&mut self, now: Instant) -> Option<Ended> {
        // Get the status first, so that all output from before the exit is read below.
        let status = self.child.try_wait();
        self.read();
        match status {
            Ok(None) => {
                if self.limit.is_some_and(|limit| limit <= now) {
                    self.limit = None;
                    self.signal(Signal::SIGKILL);
                }
                None
            }
            Ok(Some(status)) => Some(Ended {
                output: String::from_utf8_lossy(&self.output).into_owned(),
                success: status.success(),
                status: status.to_string(),
            }),
            Err(error) => Some(Ended {
                output: String::new(),
                success: false,
                status: error.to_string(),
            }),
        }
    }

    fn read(&mut self) {
        let Some(stdout) = &mut self.stdout else {
            return;
        };
        let mut buffer = [0; 4096];
        loop {
            match stdout.read(&mut buffer) {
                Ok(0) => break self.stdout = None,
                Ok(count) if self.output.len() + count <= 4 * LARGEST => {
                    self.output.extend_from_slice(&buffer[..count]);
                }
                // The output is too large. Close the pipe, so that the worker ends at its next
                // write.
                Ok(_) => break self.stdout = None,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => break,
            }
        }
    }

    /// The complete lines so far that are to be reported at once.
    pub(super) fn lines(&mut self) -> impl Iterator<Item = String> + use<> {
        let lines = self.output.split_inclusive(|byte| *byte == b'\n');
        let is_due = |line: &&[u8]| {
            line.ends_with(b"\n") && (self.by_line || line.starts_with(&[Notice::MARK]))
        };
        let end: usize = lines.take_while(is_due).map(<[u8]>::len).sum();
        let lines: Vec<u8> = self.output.drain(..end).collect();
        let lines = String::from_utf8_lossy(&lines).into_owned();
        let lines: Vec<String> = lines.lines().map(str::to_owned).collect();
        lines.into_iter()
    }
}
