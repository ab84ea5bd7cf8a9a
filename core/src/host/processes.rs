//! The commands that a host runs, and the state of this process.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use crate::error::Result;
use crate::text::secret::Secrets;

/// Running commands.
pub trait Processes {
    /// The path of a program. A name without `/` is searched in the `PATH` of this process.
    fn find(&self, program: &str) -> Option<String>;

    /// Runs a read-only command, such as a guard or a query.
    ///
    /// # Errors
    /// When it cannot start, is killed by a signal, passes its deadline
    /// ([`crate::error::Cause::TimedOut`]) or is ended because this process was asked to stop
    /// ([`crate::error::Cause::Stopped`]). In the last two the whole process group is ended: TERM,
    /// and KILL after 2 s.
    fn ask(&self, command: &Command) -> Result<Output>;

    /// Runs a command that may change the machine.
    ///
    /// # Errors
    /// As [`Processes::ask`].
    fn run(&mut self, command: &Command) -> Result<Output>;

    /// The number of commands that [`Processes::run`] has started. While it is unchanged, callers
    /// can assume that installed programs and services are unchanged too.
    fn runs(&self) -> u64;

    /// The directory that relative paths are resolved against: an absolute path if the host knows
    /// one, otherwise `.`.
    ///
    /// # Errors
    /// When it has been removed, or its name is not UTF-8.
    fn working_directory(&self) -> Result<String> {
        Ok(".".into())
    }

    /// The proxy settings of this process as `NAME=value`, for commands that download.
    fn proxy_variables(&self) -> Vec<String> {
        Vec::new()
    }

    /// Whether this process is known to have a different root directory from init. The running
    /// kernel then belongs to another system.
    fn is_in_chroot(&self) -> bool;

    /// Whether the files are those of a system that is not running, as with `--root`. Its programs
    /// may be for another processor. [`Processes::is_in_chroot`] is then true too.
    fn is_offline(&self) -> bool {
        false
    }

    /// The time of a reproducible build in seconds since 1970: `SOURCE_DATE_EPOCH`, if
    /// [`Processes::is_offline`] is true.
    fn build_time(&self) -> Option<i64> {
        None
    }

    /// Sets the running kernel's host name with `sethostname`. Returns `false` if the call is
    /// refused.
    fn set_hostname(&mut self, _name: &str) -> bool {
        false
    }

    /// Remounts as writable the read-only file systems that the user listed for this run. This is
    /// called before each change, so a host also uses it to record any state that it needs from
    /// before the first change.
    ///
    /// # Errors
    /// When the kernel refuses.
    fn make_writable(&mut self) -> Result<()> {
        Ok(())
    }

    /// Whether the mount at `point` is only temporarily writable, and becomes read-only again after
    /// the run.
    fn is_writable_for_now(&self, _point: &str) -> bool {
        false
    }

    /// Whether `path` is on a read-only file system that this run may not remount.
    fn stays_read_only(&self, _path: &str) -> bool {
        false
    }

    /// Keeps the mount at `point` writable after the run.
    fn keep_writable(&mut self, _point: &str) {}

    /// Announces that the next command restarts the service that runs this process. The signal that
    /// follows then does not interrupt the run of an agent.
    fn expect_restart(&mut self) {}

    /// Registers secrets that the next commands may print, so that they are redacted in the log.
    /// The returned output is not redacted, because the caller parses it.
    fn hide_in_log(&self, _secrets: &Secrets) {}

    /// The signal that asked this process to stop, if one has arrived.
    fn stop_requested(&self) -> Option<Stop>;
}

/// Why a run ends early.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stop {
    /// INT: exit 130.
    Interrupt,
    /// TERM: exit 143.
    Terminate,
}

/// A command to run, without a shell.
#[derive(Debug, Clone, Default)]
pub struct Command {
    /// The program. A name without `/` is looked up in `search`, or as in [`Processes::find`].
    pub program: String,
    /// The arguments.
    pub arguments: Vec<String>,
    /// The complete environment as `NAME=value`. Later entries replace earlier ones.
    pub environment: Vec<String>,
    /// Directories to search for the program instead of the `PATH` of this process, separated by
    /// colons.
    pub search: Option<String>,
    /// The working directory, `/` by default.
    pub directory: Option<String>,
    /// The user to run the command as, with all of that user's groups. Defaults to the current
    /// user.
    pub user: Option<u32>,
    /// Standard input.
    pub input: Vec<u8>,
    /// Maximum run time.
    pub timeout: Option<Duration>,
    /// Whether the first request to stop waits for the command to end, and only a second one kills
    /// it.
    pub uninterruptible: bool,
    /// Whether each line of output is passed on while the command runs (`logoutput`).
    pub stream: bool,
    /// How many bytes of the end of each stream are returned. Zero means [`Command::KEPT`].
    pub keep: usize,
    /// Secrets to redact from the output before it is truncated, streamed or quoted in an error.
    /// Empty for commands whose output ccm parses.
    pub secrets: Secrets,
}

impl Command {
    /// The default of `keep`.
    pub const KEPT: usize = 256 * 1024;
}

/// The result of a command.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Output {
    /// Exit code, 0 to 255.
    pub code: i32,
    /// The end of standard output.
    pub stdout: Vec<u8>,
    /// The end of standard error.
    pub stderr: Vec<u8>,
    /// Whether output was dropped.
    pub truncated: bool,
}
