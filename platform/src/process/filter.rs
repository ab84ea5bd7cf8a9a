//! Runs a program that turns one text into another and may ask for a passphrase, such as `age`.
//!
//! Its standard streams are in-memory files. It runs on its own pseudo-terminal, whose prompts are
//! relayed to the user, so a prompt that repeats for each file needs only one answer.

use std::ffi::CString;
use std::fs::File;
use std::io::{self, Read, Seek, Write};
use std::os::fd::{AsFd, AsRawFd};
use std::os::unix::fs::OpenOptionsExt;
use std::time::{Duration, Instant};

use nix::fcntl::OFlag;
use nix::pty::{PtyMaster, posix_openpt, ptsname_r, unlockpt};
use nix::spawn::{PosixSpawnFileActions, PosixSpawnFlags, posix_spawn};
use nix::sys::signal::{Signal, killpg};
use nix::sys::stat::Mode;
use nix::sys::termios::{LocalFlags, tcgetattr};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::Pid;

use super::start::attributes;
use crate::os::kernel::unnamed_file;
use crate::os::signals::Signals;
use crate::os::terminal::Terminal;
use crate::read_up_to;
use crate::source::LARGEST;

/// The questions that the user has answered, with the answers.
pub(crate) type Answers = Vec<(String, Vec<u8>)>;

/// A call of a program.
pub(crate) struct Filter<'a> {
    /// The path of the program, and its arguments.
    pub(crate) words: &'a [&'a str],
    /// An extra environment variable for the program, as `NAME=value`.
    pub(crate) variable: Option<String>,
    pub(crate) input: &'a [u8],
    pub(crate) signals: &'a Signals,
}

impl Filter<'_> {
    /// Runs the program and returns its standard output. If the program fails, the error contains
    /// its standard error.
    pub(crate) fn run(&self, answers: &mut Answers) -> io::Result<Vec<u8>> {
        let file = || unnamed_file(c"ccm-filter").map_err(io::Error::other);
        let mut streams = [file()?, file()?, file()?];
        streams[0].write_all(self.input)?;
        streams[0].rewind()?;
        let mut prompts = Prompts::open();
        let process = self.start(&streams, prompts.as_ref())?;
        let ended = self.wait(process, &streams, prompts.as_mut(), answers);
        if ended.is_err() && killpg(process, Signal::SIGKILL).is_ok() {
            waitpid(process, None)?;
        }
        if ended? == WaitStatus::Exited(process, 0) {
            return content(&streams[1], LARGEST);
        }
        let said = content(&streams[2], LONGEST_MESSAGE)?;
        Err(io::Error::other(String::from_utf8_lossy(&said)))
    }

    fn start(&self, streams: &[File; 3], prompts: Option<&Prompts>) -> io::Result<Pid> {
        let mut actions = PosixSpawnFileActions::init()?;
        if let Some(prompts) = prompts {
            // The first terminal that a new session opens becomes its /dev/tty.
            actions.add_open(0, &*prompts.path, OFlag::O_RDWR, Mode::empty())?;
        }
        for (number, stream) in (0..).zip(streams) {
            actions.add_dup2(stream.as_raw_fd(), number)?;
        }
        let (mut words, mut variables) = (Vec::new(), Vec::new());
        for word in self.words {
            words.push(CString::new(*word)?);
        }
        for (name, value) in std::env::vars_os() {
            let entry = [name.as_encoded_bytes(), b"=", value.as_encoded_bytes()];
            variables.push(CString::new(entry.concat())?);
        }
        if let Some(variable) = &self.variable {
            variables.push(CString::new(&**variable)?);
        }
        let session = PosixSpawnFlags::from_bits_retain(POSIX_SPAWN_SETSID);
        let (program, attributes) = (self.words[0], attributes(session)?);
        Ok(posix_spawn(
            program,
            &actions,
            &attributes,
            &words,
            &variables,
        )?)
    }

    fn wait(
        &self,
        process: Pid,
        streams: &[File; 3],
        mut prompts: Option<&mut Prompts>,
        answers: &mut Answers,
    ) -> io::Result<WaitStatus> {
        // Allow more time on a terminal, where the user may have to touch a hardware key or answer
        // an agent.
        let limit = Duration::from_secs(if prompts.is_some() { 60 } else { 30 });
        let mut began = Instant::now();
        loop {
            self.signals
                .wait(&[], Some(Instant::now() + POLL_INTERVAL), 0)?;
            let status = waitpid(process, Some(WaitPidFlag::WNOHANG))?;
            let fault = if streams[1].metadata()?.len() + streams[2].metadata()?.len() > LARGEST {
                "its output is too large".into()
            } else if status != WaitStatus::StillAlive {
                return Ok(status);
            } else if self.signals.stop().is_some() {
                "the run was interrupted".into()
            } else if began.elapsed() > limit {
                format!("timed out after {limit:?}")
            } else {
                if let Some(prompts) = &mut prompts {
                    began += prompts.pass_on(answers, self.signals)?;
                }
                continue;
            };
            return Err(io::Error::other(fault));
        }
    }
}

/// The terminal of the program, and the terminal of the user.
struct Prompts {
    master: PtyMaster,
    /// The slave side, held open because the program opens its terminal only while prompting.
    slave: File,
    path: String,
    user: Terminal,
    /// What the program has written since its last line or question.
    line: String,
}

impl Prompts {
    /// Opens a pseudo-terminal for the program. `None` if that fails or the user has no terminal.
    fn open() -> Option<Self> {
        let user = Terminal::open()?;
        let flags = OFlag::O_RDWR | OFlag::O_NOCTTY | OFlag::O_CLOEXEC | OFlag::O_NONBLOCK;
        let master = posix_openpt(flags).ok()?;
        unlockpt(&master).ok()?;
        let path = ptsname_r(&master).ok()?;
        let slave = File::options()
            .read(true)
            .custom_flags(flags.bits())
            .open(&path);
        Some(Self {
            master,
            slave: slave.ok()?,
            path,
            user,
            line: String::new(),
        })
    }

    /// Relays the program's terminal output to the user. An unterminated line with echo off is
    /// treated as a prompt. Returns how long the user took to answer.
    fn pass_on(&mut self, answers: &mut Answers, signals: &Signals) -> io::Result<Duration> {
        let mut bytes = [0; 1024];
        if let Ok(count) = self.master.read(&mut bytes) {
            self.line += &String::from_utf8_lossy(&bytes[..count]);
            self.line = self.line.replace(ERASE_QUESTION, "");
            if let Some((done, open)) = self.line.rsplit_once('\n') {
                self.user.show(done.trim());
                self.line = open.into();
            }
            return Ok(Duration::ZERO);
        }
        let modes = tcgetattr(self.slave.as_fd())?.local_flags;
        if self.line.is_empty() || modes.contains(LocalFlags::ECHO) {
            return Ok(Duration::ZERO);
        }
        let (question, asked) = (std::mem::take(&mut self.line), Instant::now());
        if let Some((_, answer)) = answers.iter().find(|(known, _)| *known == question) {
            return self.master.write_all(answer).map(|()| Duration::ZERO);
        }
        let answer = self
            .user
            .ask_secret(&question, &|| signals.stop().is_some());
        let mut answer = answer.ok_or_else(|| io::Error::other("no passphrase was given"))?;
        answer.push(b'\n');
        self.master.write_all(&answer)?;
        answers.push((question, answer));
        Ok(asked.elapsed())
    }
}

fn content(mut file: &File, limit: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.rewind()?;
    read_up_to(limit, &mut file, &mut bytes).map(|_| bytes)
}

/// The spawn flag that starts a new session, as defined by glibc and musl. `nix` lacks it.
const POSIX_SPAWN_SETSID: i32 = 0x80;
/// What age and sops write after an answer: one line up, and clear that line.
const ERASE_QUESTION: &str = "\x1b[F\x1b[K";
const POLL_INTERVAL: Duration = Duration::from_millis(5);
const LONGEST_MESSAGE: u64 = 1024;
