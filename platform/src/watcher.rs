//! The watcher: a process that undoes a trial if it is not confirmed, or if its run dies or hangs.
//! A run that rolls back on failure also has a watcher, which only waits for the run to die.
//!
//! The watcher holds a lock on the journal directory. If the lock is free, as after a reboot, the
//! trial has lost its watcher and is treated as expired. So no wall-clock time is needed.
//!
//! The run reports its progress through a small file in the run directory, which it never has to
//! wait for. Times count from the boot, and keep running while the machine is suspended.

use std::cell::RefCell;
use std::fs::{File, OpenOptions};
use std::io::Write;
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::process::Stdio;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use ccm_core::host::{Command, Processes};
use ccm_core::{Error, Result};
use nix::libc::O_NOFOLLOW;
use nix::sys::signal::{Signal, kill, killpg};
use nix::unistd::{AccessFlags, Pid, access, geteuid};
use rustix::fs::{FlockOperation, flock};

use crate::journal::{self, Run, State};
use crate::os::clock::uptime;
use crate::os::errno::io_fault;
use crate::process::stat::Stat;
use crate::remote::{boot_copy, received};
use crate::state::place::is_lost_at_boot;
use crate::{Linux, lock, process, trusted};

const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long a watcher may take to start, or an earlier watcher to end.
const START_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a run may take to end after TERM.
const RUN_GRACE: Duration = Duration::from_secs(5);
/// How long the command of a killed run may take to end after TERM.
const COMMAND_GRACE: Duration = Duration::from_secs(2);
/// How long to wait for the package manager of a killed run. The package manager is never killed.
const PACKAGES_GRACE: Duration = Duration::from_secs(600);

/// The lock of the watcher.
pub struct Watcher(#[allow(dead_code, reason = "closing it releases the lock")] File);

/// Why a watcher has stopped waiting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// The run is kept or undone.
    Settled,
    /// The time to confirm the trial has run out.
    Expired,
    /// The run has died.
    Killed,
    /// The watcher was asked to stop.
    Stopped,
    /// Another process has decided to undo the run.
    Undoing,
}

impl Watcher {
    /// Whether a watcher runs.
    #[must_use]
    pub fn runs() -> bool {
        let lock = FlockOperation::NonBlockingLockShared;
        journals().is_ok_and(|it| flock(it, lock) == Err(rustix::io::Errno::WOULDBLOCK))
    }

    /// Waits until no watcher runs. Returns false if a watcher still runs after `limit`.
    pub fn wait_for_end(limit: Duration, machine: &Linux) -> bool {
        wait_until(machine, limit, &|| !Self::runs())
    }

    /// Starts this program with these arguments, so that it outlives the login, and waits until it
    /// has called [`Watcher::begin`]. If `as_unit` is set and systemd is running, the watcher is
    /// started as a transient unit.
    ///
    /// # Errors
    /// When no watcher starts.
    pub fn start(arguments: &[&str], as_unit: bool, machine: &mut Linux) -> Result<()> {
        if !Self::wait_for_end(START_TIMEOUT, machine) {
            return Err(Error::invalid(
                "the undo watcher of an earlier trial is still running",
            ));
        }
        if as_unit
            && start_unit(arguments, machine)
            && wait_until(machine, START_TIMEOUT, &Self::runs)
        {
            return Ok(());
        }
        let mut command = process::this_program();
        // Detach the streams, since ssh waits until no process holds them. Without /dev/null, use
        // pipes and close them at once. The lost output then makes the watcher exit with 1, which
        // systemd would treat as a failure.
        let has_null = std::path::Path::new("/dev/null").exists();
        let stream = if has_null { Stdio::null } else { Stdio::piped };
        command.stdin(stream()).stdout(stream()).stderr(stream());
        let started = command.args(arguments).current_dir("/").spawn();
        let mut child = started.map_err(|error| io_fault("start", "the watcher", &error))?;
        drop((child.stdin.take(), child.stdout.take(), child.stderr.take()));
        let child = RefCell::new(child);
        let has_ended = || matches!(child.borrow_mut().try_wait(), Ok(Some(_)));
        if wait_until(machine, START_TIMEOUT, &|| Self::runs() || has_ended()) && !has_ended() {
            return Ok(());
        }
        Err(Error::invalid(
            "the background process that would undo the trial has not started",
        ))
    }

    /// Makes this process the watcher, in a session of its own.
    ///
    /// # Errors
    /// When the directory of the journals cannot be locked.
    pub fn begin() -> Result<Self> {
        // Ignore errors: `setsid` fails in a systemd unit, which has its own session already.
        let _ = nix::unistd::setsid();
        leave_control_group();
        let directory = journals()?;
        flock(&directory, FlockOperation::LockExclusive)
            .map_err(|errno| io_fault("lock", "the journals", &errno.into()))?;
        Ok(Self(directory))
    }

    /// Waits until a trial needs action. The timer restarts after each resource, and while a
    /// download receives data. If it runs out, the run is terminated, unless a package manager is
    /// running.
    pub fn follow(&self, number: u64, time: Duration, machine: &Linux) -> Verdict {
        let (mut seen, mut since) = (None, uptime());
        loop {
            let Some(run) = Run::find(number) else {
                return Verdict::Settled;
            };
            let report = Report::read();
            let now = Some((run.state, report.steps));
            if now != seen || (report.is_package_manager && run.state == State::Running) {
                (seen, since) = (now, uptime());
            }
            let is_over = uptime().saturating_sub(since) >= time;
            let is_stopped = machine.stop_requested().is_some();
            match run.state {
                State::Kept | State::Undone => return Verdict::Settled,
                State::Undoing => return Verdict::Undoing,
                State::Trial if is_stopped => return Verdict::Stopped,
                State::Trial if is_over => return Verdict::Expired,
                State::Running if run.has_died() => {
                    Report::read().end_command(machine);
                    return Verdict::Killed;
                }
                State::Running if is_over || is_stopped => report.end_run(run, machine),
                State::Running | State::Trial => {}
            }
            pause(machine, POLL_INTERVAL);
        }
    }

    /// Waits for the end of a run that is not a trial. Signals do not end the wait: a signal that
    /// is meant for the run reaches it directly.
    pub fn await_end(&self, number: u64, machine: &Linux) -> Verdict {
        if let Some(run) = Run::find(number) {
            run.await_release();
        }
        if Run::find(number).is_some_and(Run::has_died) {
            Report::read().end_command(machine);
            return Verdict::Killed;
        }
        match Run::find(number) {
            Some(run) if run.state == State::Undoing => Verdict::Undoing,
            _ => Verdict::Settled,
        }
    }

    /// The time since boot of the open trial's last change. `None` for a trial started by ccm
    /// 0.2.0.
    #[must_use]
    pub fn last_change() -> Option<Duration> {
        let (seconds, millis) = Report::read().changed;
        let millis = u64::try_from(i64::from(seconds) * 1000 + i64::from(millis)).ok()?;
        (millis > 0).then(|| Duration::from_millis(millis))
    }

    /// Ends the command of a run that has just died, if this process gets there before the watcher.
    /// Does nothing without a watcher: the reported process ids may be stale then.
    pub fn end_command_of(run: Run, machine: &Linux) {
        if run.has_died() && Self::runs() {
            Report::read().end_command(machine);
        }
    }
}

/// Leaves the control group of the login. With `rc_cgroup_cleanup`, a restart of sshd kills all
/// processes that its logins have started.
fn leave_control_group() {
    if std::path::Path::new("/run/openrc").exists() {
        for root in [".", "unified", "openrc"] {
            let list = format!("/sys/fs/cgroup/{root}/cgroup.procs");
            let list = OpenOptions::new().write(true).open(list);
            // Move to the root control group. Ignore errors, since not every hierarchy exists.
            let _ = list.and_then(|mut it| it.write_all(b"0"));
        }
    }
}

/// The directory for the files that a run shares with its watcher: the run directory, or else that
/// of the journals. The choice is cached, since the run may create `/run`.
pub(crate) fn directory() -> Result<String> {
    static HAS_RUN: OnceLock<bool> = OnceLock::new();
    let is_usable = |path: &str| access(path, AccessFlags::W_OK).is_ok();
    let usable = lock::run_directory().filter(|path| *HAS_RUN.get_or_init(|| is_usable(path)));
    usable.map_or_else(journal::directory, Ok)
}

fn journals() -> Result<File> {
    let path = journal::directory()?;
    File::open(&path).map_err(|error| io_fault("open", path, &error))
}

/// Starts the watcher as a systemd unit. A new session is not enough: the process would be killed
/// at logout under logind's `KillUserProcesses`, or together with the ssh server's unit.
fn start_unit(arguments: &[&str], machine: &mut Linux) -> bool {
    let has_systemd = std::path::Path::new("/run/systemd/system").exists();
    let Some(program) = program().filter(|_| has_systemd && geteuid().is_root()) else {
        return false;
    };
    let own = [
        "--quiet",
        "--collect",
        "--description=Undo a change of ccm unless it is confirmed",
        "--property=KillMode=process",
        &program,
    ];
    let command = Command {
        program: "systemd-run".to_owned(),
        arguments: own
            .iter()
            .chain(arguments)
            .map(|it| (*it).to_owned())
            .collect(),
        timeout: Some(START_TIMEOUT),
        ..Command::default()
    };
    !machine.is_in_chroot() && machine.run(&command).is_ok_and(|output| output.code == 0)
}

/// The path of this program, also after a new version has replaced it.
pub(crate) fn program() -> Option<String> {
    let path = std::env::current_exe().ok()?;
    let path = path.to_str()?;
    Some(path.strip_suffix(" (deleted)").unwrap_or(path).to_owned())
}

/// Rejects a trial under sudo's `intercept`, where its undo could not run commands.
///
/// # Errors
/// When sudo must allow each program that this process starts.
pub fn require_no_intercept() -> Result<()> {
    if process::is_intercepted() {
        return Err(Error::invalid(
            "a trial cannot run under `intercept` or `log_subcmds` of sudo, because the undo \
             could not start programs after sudo exits: log in as root, or disable these options \
             in sudoers",
        ));
    }
    Ok(())
}

/// The paths of this program and of its state directory, for a hook of the next boot.
///
/// # Errors
/// When one of the paths would not survive a reboot, or this user cannot add a boot hook.
pub fn paths_for_boot() -> Result<(String, String)> {
    let (Some(state), true) = (trusted::state(), geteuid().is_root()) else {
        let advice = received::request().map_or("", |_| ": use --sudo");
        return Err(Error::invalid(format!(
            "only root can add a boot service{advice}"
        )));
    };
    let mut program = program()
        .ok_or_else(|| Error::invalid("without /proc, ccm cannot find its own executable"))?;
    // A ccm that was sent to the disk is not flushed, and the upload of another version removes it.
    let is_temporary = program.contains("/ccm-0/") || is_lost_at_boot(&program) == Some(true);
    if received::request().is_some() && is_temporary {
        program = boot_copy::path();
    }
    for path in [&program, &state, "/etc"] {
        if is_lost_at_boot(path) == Some(true) {
            return Err(Error::invalid(format!(
                "{path} is in RAM or in /tmp, so a reboot would lose it"
            )));
        }
    }
    Ok((program, state))
}

/// Whether a process is a zombie. The first process of a container may never reap its children.
fn is_zombie(process: i32) -> bool {
    Stat::of(process).is_some_and(|stat| stat.state == 'Z')
}

/// A command that a trial waits for.
#[derive(Clone, Copy, Default)]
pub(crate) struct RunningCommand {
    /// The process group; 0 for work of ccm itself.
    pub(crate) group: i32,
    pub(crate) is_package_manager: bool,
}

/// Sleeps for `time`, ignoring stop requests.
fn pause(machine: &Linux, time: Duration) {
    let _ = machine
        .signals
        .wait(&[], Some(Instant::now() + time), u32::MAX);
}

fn wait_until(machine: &Linux, limit: Duration, is_done: &dyn Fn() -> bool) -> bool {
    let began = Instant::now();
    while !is_done() {
        if began.elapsed() >= limit {
            return false;
        }
        pause(machine, POLL_INTERVAL / 10);
    }
    true
}

/// The file with the progress of a run.
pub(crate) fn report_path() -> Result<String> {
    Ok(directory()? + "/ccm-trial")
}

/// The progress of a run, as its watcher reads it.
#[derive(Clone, Copy, Default)]
struct Report {
    /// The PID of the run.
    process: i32,
    /// How often the timer was restarted: after each resource, and while a download receives data.
    steps: i32,
    /// The process group of the command that runs; 0 if there is none.
    group: i32,
    is_package_manager: bool,
    /// When the latest change has ended, in seconds and milliseconds since the boot.
    changed: (i32, i32),
}

impl Report {
    fn read() -> Self {
        let text = report_path()
            .ok()
            .and_then(|it| std::fs::read_to_string(it).ok());
        let text = text.unwrap_or_default();
        let mut numbers = text.split_whitespace().map(|it| it.parse().unwrap_or(0));
        let mut next = || numbers.next().unwrap_or(0);
        Self {
            process: next(),
            steps: next(),
            group: next(),
            is_package_manager: next() == 1,
            changed: (next(), next()),
        }
    }

    /// Asks a run to end its command and undo itself. A run that does not react is killed.
    fn end_run(self, run: Run, machine: &Linux) {
        let signal = |signal| self.process > 1 && kill(Pid::from_raw(self.process), signal).is_ok();
        let has_ended = || Run::find(run.number) != Some(run) || !run.is_claimed();
        signal(Signal::SIGTERM);
        if !wait_until(machine, RUN_GRACE, &has_ended) && !Self::read().is_package_manager {
            signal(Signal::SIGKILL);
        } else {
            // Only wait, since a second TERM would end a package manager.
            wait_until(machine, PACKAGES_GRACE, &has_ended);
        }
    }

    /// Stops the command that a killed run left running, so that it cannot keep changing the
    /// machine. A package manager is waited for instead.
    fn end_command(self, machine: &Linux) {
        if self.group <= 1 {
            return;
        }
        let first = Pid::from_raw(self.group);
        // Signal all process groups of the command: `timeout` and `sudo` give their commands other
        // groups.
        let groups = crate::process::groups_from(first);
        let signal = |signal: Option<Signal>| {
            groups
                .iter()
                .fold(false, |any, it| any | killpg(*it, signal).is_ok())
        };
        if self.is_package_manager {
            wait_until(machine, PACKAGES_GRACE, &|| {
                killpg(first, None).is_err() || is_zombie(self.group)
            });
        } else if signal(Some(Signal::SIGTERM))
            && !wait_until(machine, COMMAND_GRACE, &|| !signal(None))
        {
            signal(Some(Signal::SIGKILL));
        }
    }
}

/// Reports the progress of a run to its watcher.
pub struct Progress {
    file: File,
    report: Report,
    /// The time limit of the trial, and when its timer was last restarted.
    time: (Duration, Duration),
    pub(crate) was_overdue: bool,
    /// The path of this program, until [`RESCUE`] was called.
    rescue: Option<String>,
    /// Whether [`AFTER_CHANGE`] belongs to this run.
    has_after_change: bool,
}

/// A callback that receives the content of this executable.
type Rescue = dyn FnOnce(&[u8]);

thread_local! {
    /// The callback to run before this executable is replaced. As a field, it would keep
    /// [`Progress`] from being `Send` and `Sync`.
    static RESCUE: RefCell<Option<Box<Rescue>>> = const { RefCell::new(None) };
    /// See [`Progress::after_each_change`].
    static AFTER_CHANGE: RefCell<Option<Box<dyn Fn()>>> = const { RefCell::new(None) };
}

impl Progress {
    /// Begins the reports of a trial. Call it before the watcher starts.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn begin(time: Duration) -> Result<Self> {
        let path = report_path()?;
        let mut options = OpenOptions::new();
        options.write(true).create(true).truncate(true);
        let file = options.mode(0o600).custom_flags(O_NOFOLLOW).open(&path);
        let mut progress = Self {
            file: file.map_err(|error| io_fault("write", path, &error))?,
            report: Report {
                process: nix::unistd::getpid().as_raw(),
                ..Report::default()
            },
            time: (time, uptime()),
            was_overdue: false,
            rescue: None,
            has_after_change: false,
        };
        progress.command(None);
        Ok(progress)
    }

    /// Calls a function before the run changes the file of this program, or as soon as a command has
    /// replaced it.
    pub fn before_program_changes(&mut self, rescue: Box<Rescue>) {
        self.rescue = program();
        RESCUE.set(Some(rescue));
    }

    /// Calls a function after each resource that may have changed the machine.
    pub fn after_each_change(&mut self, call: Box<dyn Fn()>) {
        self.has_after_change = true;
        AFTER_CHANGE.set(Some(call));
    }

    /// Runs `work` with the trial's timer stopped, as it is for a package manager.
    ///
    /// # Errors
    /// The error of `work`.
    pub fn without_timer(&mut self, work: &mut dyn FnMut() -> Result<()>) -> Result<()> {
        self.command(Some(RunningCommand {
            group: 0,
            is_package_manager: true,
        }));
        let result = work();
        self.time.1 = uptime();
        self.command(None);
        result
    }

    pub(crate) fn before_change(&mut self, real_path: &str) {
        self.rescue_if(&|own| own == real_path);
    }

    fn rescue_if(&mut self, is_lost: &dyn Fn(&str) -> bool) {
        if self.rescue.take_if(|own| is_lost(own)).is_some()
            && let Some(rescue) = RESCUE.take()
            && let Ok(program) = std::fs::read("/proc/self/exe")
        {
            rescue(&program);
        }
    }

    /// The time limit of the trial; `None` for a run that has no limit.
    pub(crate) fn time(&self) -> Option<Duration> {
        Some(self.time.0).filter(|time| *time != Duration::MAX)
    }

    pub(crate) fn end_step(&mut self, has_changed: bool) {
        if has_changed {
            let now = uptime();
            let seconds = i32::try_from(now.as_secs()).unwrap_or(0);
            self.report.changed = (seconds, now.subsec_millis().cast_signed());
            self.rescue_if(&|own| std::env::current_exe().is_ok_and(|it| it.as_os_str() != own));
            if self.has_after_change {
                AFTER_CHANGE.with_borrow(|call| call.as_ref().map(|call| call()));
            }
        }
        let (time, since) = &mut self.time;
        let began = std::mem::replace(since, uptime());
        self.was_overdue = since.saturating_sub(began) >= *time;
        self.report.steps = self.report.steps.wrapping_add(1);
        self.command(None);
    }

    /// Restarts the trial's timer because a download has received data, at most ten times a second.
    pub(crate) fn note_download(&mut self) {
        let now = uptime();
        if now.saturating_sub(self.time.1) >= POLL_INTERVAL {
            self.time.1 = now;
            self.report.steps = self.report.steps.wrapping_add(1);
            self.command(None);
        }
    }

    /// Reports which command runs.
    pub(crate) fn command(&mut self, command: Option<RunningCommand>) {
        let RunningCommand {
            group,
            is_package_manager,
        } = command.unwrap_or_default();
        let Report { process, steps, .. } = self.report;
        let (seconds, millis) = self.report.changed;
        let flag = u8::from(is_package_manager);
        // All lines have the same length, so one write replaces the old one.
        let line = format!("{process:11} {steps:11} {group:11} {flag} {seconds:11} {millis:3}\n");
        // If this fails, the watcher sees no progress, and its time limit keeps running.
        let _ = self.file.write_all_at(line.as_bytes(), 0);
    }
}
