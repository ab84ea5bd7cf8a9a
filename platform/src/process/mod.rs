//! Running other programs.
//!
//! Each command gets a process group of its own, pipes for all three streams (so that /dev is not
//! needed), and only the environment in [`Command`]. One `poll` waits for its output, its end, its
//! deadline and the signals of this process, without threads. To end a command, all of its
//! processes get TERM, and KILL after two seconds.

use std::process::ExitStatus;
use std::time::Duration;

use ccm_core::error::{Cause, Kind, System};
use ccm_core::host::{Command, Output, Processes, Stop};
use ccm_core::text::printed::condensed;
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::sys::signal::Signal;
use nix::unistd::{AccessFlags, access};

use crate::os::errno::refusal;
use crate::root::resolver::Cover;
use crate::supervisor::restart;
use crate::watcher::RunningCommand;
use crate::writable::remount;
use crate::{Linux, environment, facts, order, root};
#[cfg(feature = "ssh")]
pub(crate) use family::tree_of;
pub(crate) use family::{descendants, groups_from, remember_children};
use identity::Identity;
pub(crate) use tail::Sink;
pub(crate) use watch::Patience;
use watch::{End, Watch};

mod family;
pub(crate) mod filter;
mod identity;
mod start;
pub(crate) mod stat;
mod tail;
mod watch;

/// The file that shows the host name of the kernel.
pub(crate) const HOST_NAME: &str = "/proc/sys/kernel/hostname";

impl Processes for Linux {
    fn find(&self, program: &str) -> Option<String> {
        find(program, None)
    }

    fn ask(&self, command: &Command) -> Result<Output> {
        self.execute(command, command.timeout.or(self.question_limit))
    }

    fn run(&mut self, command: &Command) -> Result<Output> {
        self.saving_etc(&|host| {
            host.runs += 1;
            host.make_writable()?;
            restart::run(host, command, command.timeout.or(host.command_limit))
        })
    }

    fn set_hostname(&mut self, name: &str) -> bool {
        self.save(HOST_NAME).is_ok() && nix::unistd::sethostname(name).is_ok()
    }

    fn working_directory(&self) -> Result<String> {
        environment::working_directory()
    }

    fn is_offline(&self) -> bool {
        root::is_offline()
    }

    fn build_time(&self) -> Option<i64> {
        root::build_time()
    }

    fn is_in_chroot(&self) -> bool {
        let identity = |path| crate::os::wide::stat(path).map(|stat| (stat.st_dev, stat.st_ino));
        self.is_offline()
            || matches!(["/", "/proc/1/root"].map(identity), [Ok(own), Ok(init)] if own != init)
    }

    fn proxy_variables(&self) -> Vec<String> {
        environment::proxies()
    }

    fn runs(&self) -> u64 {
        self.runs
    }

    fn make_writable(&mut self) -> Result<()> {
        facts::complete();
        remount::before_change()
    }

    fn is_writable_for_now(&self, point: &str) -> bool {
        remount::is_temporary(point)
    }

    fn stays_read_only(&self, path: &str) -> bool {
        remount::stays_read_only(path)
    }

    fn keep_writable(&mut self, point: &str) {
        remount::keep(point);
    }

    fn expect_restart(&mut self) {
        restart::note_order();
    }

    fn stop_requested(&self) -> Option<Stop> {
        self.signals.stop()
    }
}

impl Linux {
    pub(crate) fn execute(&self, command: &Command, limit: Option<Duration>) -> Result<Output> {
        // Gather the remaining facts before any command: a guard or a health check can change the
        // machine too.
        facts::complete();
        let shown = command.program.as_str();
        if self.signals.stop().is_some() {
            return Err(refusal(
                "run",
                shown,
                Cause::Stopped,
                "not started, because this run was interrupted",
            ));
        }
        if let Some(directory) = &command.directory {
            self.reach(directory)?;
        }
        if shown.contains('/') {
            self.reach(shown)?;
        }
        let Some(program) = find(shown, command.search.as_deref()) else {
            return Err(missing(command));
        };
        if let Some(scratch) = root::scratch() {
            root::resolver::fill_link(scratch);
        }
        // With `--root`, give package managers working name servers. They are the only commands
        // that are uninterruptible.
        let _name_servers = command.uninterruptible.then(Cover::put);
        let identity = command
            .user
            .map(|uid| Identity::of(uid, self))
            .transpose()?;
        order::before_command()?;
        let started = start::start(&program, command, identity.as_ref())?;
        self.report_command(Some(RunningCommand {
            group: started.family.group(),
            is_package_manager: command.uninterruptible,
        }));
        // Invalidate the cached accounts: any command may have added a user.
        self.accounts.doubt();
        let may_end = limit.is_none() && !command.uninterruptible;
        let watch = Watch::new(started, command, &self.signals, self.lines.as_deref())
            .within(limit, self.last_step)
            .with_patience(self.patience.as_ref().filter(|_| may_end));
        let ended = watch.follow(&mut self.scratch.borrow_mut());
        self.report_command(None);
        let (end, output) = ended?;
        match end {
            End::Exit(status) => finished(shown, status, output),
            End::TimedOut(limit) => {
                let text = format!(
                    "timed out after {limit:?} and was terminated{}",
                    last_output(&output)
                );
                Err(refusal("run", shown, Cause::TimedOut, text))
            }
            End::MadeWay(time) => {
                let text = format!(
                    "terminated after more than {time:?}, because a newer revision waits: give the \
                     command a `timeout` if it needs longer{}",
                    last_output(&output)
                );
                // Not a timeout, after which `tries` would start the command again.
                Err(refusal("run", shown, Cause::Other, text))
            }
            End::Stopped => Err(refusal(
                "run",
                shown,
                Cause::Stopped,
                "terminated, because this run was interrupted",
            )),
            End::Stuck => Err(refusal(
                "run",
                shown,
                Cause::TimedOut,
                "cannot be killed: it is blocked on a device or a server that does not answer",
            )),
        }
    }
}

/// A command that starts this program, also after its file was replaced by a new version.
pub(crate) fn this_program() -> std::process::Command {
    const SELF: &str = "/proc/self/exe";
    // Use the real path under sudo's `intercept`, which kills a process started as `/proc/self/exe`
    // or with a different `argv[0]`. If the file was replaced, that path ends in "(deleted)", so a
    // different version is never started.
    if is_intercepted() {
        return std::process::Command::new(std::env::current_exe().unwrap_or_default());
    }
    let own = std::env::args_os().next().unwrap_or_else(|| "ccm".into());
    let mut command = match std::fs::metadata(SELF) {
        Ok(_) => std::process::Command::new(SELF),
        Err(_) => std::process::Command::new(&own),
    };
    std::os::unix::process::CommandExt::arg0(&mut command, own);
    command
}

/// Whether sudo traces this process, to check or log each program that it starts.
pub(crate) fn is_intercepted() -> bool {
    let read = |path: &str| std::fs::read_to_string(path).unwrap_or_default();
    let status = read("/proc/self/status");
    let tracer = status
        .lines()
        .find_map(|it| it.strip_prefix("TracerPid:\t"));
    tracer.is_some_and(|id| id != "0" && read(&format!("/proc/{id}/comm")).starts_with("sudo"))
}

fn finished(shown: &str, status: ExitStatus, output: Output) -> Result<Output> {
    use std::os::unix::process::ExitStatusExt;
    match (status.code(), status.signal()) {
        (Some(code), _) => Ok(Output { code, ..output }),
        (None, signal) => {
            let number = signal.unwrap_or_default();
            let name = Signal::try_from(number).map_or("unknown", Signal::as_str);
            let text = format!("killed by signal {number} ({name}){}", last_output(&output));
            Err(refusal("run", shown, Cause::Other, text))
        }
    }
}

/// Formats the last output of a killed command for its error message.
fn last_output(output: &Output) -> String {
    const LONGEST: usize = 4096;
    let shown = if output.stderr.is_empty() {
        &output.stdout
    } else {
        &output.stderr
    };
    let text = condensed(&String::from_utf8_lossy(
        &shown[shown.len().saturating_sub(LONGEST)..],
    ));
    if text.is_empty() {
        text
    } else {
        format!("; it said: {text}")
    }
}

#[cold]
fn missing(command: &Command) -> Error {
    let text = match (&command.search, command.program.contains('/')) {
        (_, true) => "no such program".to_owned(),
        (Some(search), _) => format!("no such program in {search}"),
        (None, _) => "no such program on PATH".to_owned(),
    };
    // The file may exist without being executable.
    match access(command.program.as_str(), AccessFlags::X_OK) {
        Err(Errno::EACCES) if command.program.contains('/') => {
            refusal("run", &*command.program, Cause::Denied, "permission denied")
        }
        _ => Kind::System(System {
            operation: "run",
            object: command.program.clone(),
            cause: Cause::NotFound,
            text,
        })
        .into(),
    }
}

/// The path of a program. A name without `/` is searched in the directories of the search path.
/// Relative directories are skipped, since the result must not depend on the working directory.
pub(crate) fn find(program: &str, search: Option<&str>) -> Option<String> {
    if program.is_empty() || program.contains('\0') {
        return None;
    }
    if program.contains('/') {
        // Do not check a relative path: it is resolved in the command's working directory.
        return (!program.starts_with('/') || is_executable(program)).then(|| program.to_owned());
    }
    // Ignore `PATH` with `--root`: it describes the running machine.
    let own = (search.is_none() && !root::is_entered()).then(own_search_path);
    let folders = search
        .or(own.as_deref())
        .unwrap_or(DEFAULT_PATH)
        .split(':')
        .filter(|folder| folder.starts_with('/'));
    folders
        .map(|folder| format!("{}/{program}", folder.trim_end_matches('/')))
        .find(|path| is_executable(path))
}

/// The caller's `PATH`, followed by the default directories, some of which the `PATH` of cron or of
/// an ordinary user lacks. A `PATH` with none of them is meant to hide the machine's programs, such
/// as its package manager, so it is not extended.
pub(crate) fn own_search_path() -> String {
    let is_default = |folder: &str| DEFAULT_PATH.split(':').any(|default| default == folder);
    match environment::PATH.value() {
        Some(own)
            if own
                .split(':')
                .any(|folder| is_default(folder.trim_end_matches('/'))) =>
        {
            format!("{own}:{DEFAULT_PATH}")
        }
        own => own.unwrap_or_else(|| DEFAULT_PATH.into()),
    }
}

/// The search path if no other is given.
pub(crate) const DEFAULT_PATH: &str =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

fn is_executable(path: &str) -> bool {
    access(path, AccessFlags::X_OK).is_ok()
        && std::fs::metadata(path).is_ok_and(|meta| meta.is_file())
}

#[cfg(test)]
mod tests;
