//! The command of a step while it runs, and how it ended.

use std::fs::{self, File};
use std::io::{Read, Seek, SeekFrom, Write};
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use super::format::Step;
use super::process;

/// How long a step or a wait may take. This only ends a scenario that hangs.
pub const LIMIT: Duration = Duration::from_secs(300);
/// The variable that keeps "still running" out of the output on a slow machine.
pub const NO_NOTICES: (&str, &str) = ("CCM_NOTICE_AFTER", "1h");

pub struct Running {
    child: Child,
    started: Instant,
    stdout: File,
    stderr: File,
}

pub struct Ended {
    /// The exit code, or the signal as a negative number.
    pub code: i64,
    pub stdout: Vec<u8>,
    pub stderr: Vec<u8>,
    pub wall: Duration,
    /// It did not end in time.
    pub hung: bool,
    /// Processes that it left running.
    pub left: Vec<u32>,
}

impl Running {
    /// Starts a command that leads a session of its own. Its output goes to files, so that nothing
    /// can block it.
    pub fn start(
        mut command: Command,
        input: Option<Vec<u8>>,
        scratch: &Path,
    ) -> std::io::Result<Self> {
        let (stdout, stderr) = (nameless(scratch)?, nameless(scratch)?);
        command.stdin(if input.is_some() {
            Stdio::piped()
        } else {
            Stdio::null()
        });
        command
            .stdout(stdout.try_clone()?)
            .stderr(stderr.try_clone()?);
        let started = Instant::now();
        let mut child = command.spawn()?;
        if let (Some(mut pipe), Some(input)) = (child.stdin.take(), input) {
            std::thread::spawn(move || drop(pipe.write_all(&input)));
        }
        Ok(Self {
            child,
            started,
            stdout,
            stderr,
        })
    }

    /// Waits for the end, and kills what is left. Sends the signal of the step once `is_due` holds,
    /// or its time has come. Times are multiplied by `slow`.
    pub fn wait(
        mut self,
        step: &Step,
        slow: f64,
        is_due: &dyn Fn() -> bool,
    ) -> std::io::Result<Ended> {
        let (pid, started) = (self.child.id(), self.started);
        let has_passed = |time: Duration| started.elapsed() >= time.mul_f64(slow);
        let after = step.kill_after_ms.map(Duration::from_millis);
        let is_due = || is_due() || after.is_some_and(has_passed);
        let mut status = self.until(&|| is_due() || has_passed(LIMIT))?;
        if status.is_none() && is_due() {
            let name = step.signal.as_deref().unwrap_or("TERM");
            process::signal(pid, name, step.signal_group);
            status = self.until(&|| has_passed(LIMIT))?;
        }
        let wall = self.started.elapsed();
        let left = process::members(pid)
            .into_iter()
            .filter(|member| *member != pid && !process::is_killed(*member));
        let left: Vec<u32> = left.collect();
        std::thread::sleep(Duration::from_millis(step.settle_ms));
        process::signal(pid, "KILL", true);
        process::members(pid).into_iter().for_each(process::end);
        let hung = status.is_none();
        let status = match status {
            Some(status) => status,
            None => self.child.wait()?,
        };
        let signal = || -i64::from(status.signal().unwrap_or(0));
        Ok(Ended {
            code: status.code().map_or_else(signal, i64::from),
            stdout: content(&mut self.stdout)?,
            stderr: content(&mut self.stderr)?,
            wall,
            hung,
            left,
        })
    }

    /// Waits for the end, or until a condition holds. `None` if it still runs then.
    fn until(&mut self, condition: &dyn Fn() -> bool) -> std::io::Result<Option<ExitStatus>> {
        let mut pause = Duration::from_micros(300);
        loop {
            let status = self.child.try_wait()?;
            if status.is_some() || condition() {
                return Ok(status);
            }
            std::thread::sleep(pause);
            pause = (pause * 2).min(Duration::from_millis(10));
        }
    }
}

/// A file that no other process can find.
fn nameless(scratch: &Path) -> std::io::Result<File> {
    let folder = process::folder(scratch, "out")?;
    let mut options = File::options();
    let file = options
        .read(true)
        .write(true)
        .create_new(true)
        .open(folder.join("file"));
    fs::remove_dir_all(folder)?;
    file
}

/// The first 16 MiB of a file.
fn content(file: &mut File) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.seek(SeekFrom::Start(0))?;
    file.take(1 << 24).read_to_end(&mut bytes)?;
    Ok(bytes)
}
