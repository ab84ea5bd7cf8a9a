//! The three processes of a call with `--root`.
//!
//! The process that the user started creates the namespaces, and waits. It cannot do the work,
//! since a process cannot start threads after it has created a PID namespace. Its two children are
//! in that namespace:
//!
//! - Process 1 stays outside of DIR, so that `ischroot` and `systemctl` see a chroot. It ends when
//!   its pipe from the parent closes. The kernel then ends every daemon and drops every mount.
//! - Process 2 is the run.
//!
//! The parent forwards signals through process 1. A signal sent to the process group also reaches
//! the run directly, and the kernel may merge the two. Since a second signal means "stop at once",
//! the run counts direct and forwarded signals separately and uses the larger count.

use std::fs;
use std::io::{Read, Write};
use std::os::fd::AsFd;
use std::os::unix::fs::MetadataExt;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};

use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sched::{CloneFlags, unshare};
use nix::sys::signal::{SigSet, Signal, kill};
use nix::sys::signalfd::{SfdFlags, SignalFd};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::{Pid, getpid};

use super::points::Points;
use crate::os::errno::{fault, io_fault};
use crate::os::signals::STOPPING;
use crate::process::{remember_children, this_program};

/// The names under which the two children are started, and their ids.
const FIRST: (&str, i32) = ("ccm-root-init", 1);
const RUN: (&str, i32) = ("ccm-root", 2);

fn is((name, id): (&str, i32)) -> bool {
    std::env::args_os().next().is_some_and(|own| own == name) && getpid().as_raw() == id
}

pub(super) fn is_the_run() -> bool {
    is(RUN)
}

/// Starts the two children, and returns the exit code of the run.
pub(super) fn run(directory: &str) -> Result<u8> {
    let root = require_system(directory)?;
    let namespaces = CloneFlags::CLONE_NEWNS
        | CloneFlags::CLONE_NEWPID
        | CloneFlags::CLONE_NEWUTS
        | CloneFlags::CLONE_NEWIPC;
    unshare(namespaces).map_err(refused)?;
    remember_children();
    let started = |error| io_fault("start", "ccm for --root", &error);
    let mut first = this_program();
    first.arg0(FIRST.0).arg(root);
    first.stdin(Stdio::piped()).stdout(Stdio::piped());
    // Give process 1 its own process group, so that it cleans up even if the caller's group is
    // killed.
    let mut first = first.process_group(0).spawn().map_err(started)?;
    if let Some(mut pipe) = first.stdout.take() {
        // Wait until process 1 has created the mount points.
        pipe.read_exact(&mut [0]).map_err(started)?;
    }
    let arguments = std::env::args_os().skip(1);
    let run = this_program().arg0(RUN.0).args(arguments).spawn();
    let code = run.and_then(|run| follow(run, &mut first));
    // Waiting closes the pipe to process 1, which then exits.
    let _ = first.wait();
    code.map_err(started)
}

/// Checks that `directory` holds a system other than the running one, and returns its real path.
fn require_system(directory: &str) -> Result<PathBuf> {
    let wrong = |text: &str| Err(Error::invalid(format!("--root {directory}: {text}")));
    if directory.is_empty() {
        return Err(Error::invalid("--root must name a directory"));
    }
    let root = fs::canonicalize(directory)
        .map_err(|error| io_fault("open", directory, &error).doing("--root"))?;
    let identity = |path: &Path| path.metadata().ok().map(|it| (it.dev(), it.ino()));
    if identity(&root) == identity(Path::new("/")) {
        return wrong(
            "this is the running system; leave --root out to configure it. In the chroot \
             of an image, use --not-booted",
        );
    }
    match root.join("etc").symlink_metadata() {
        Ok(etc) if etc.is_dir() || etc.is_symlink() => Ok(root),
        _ => wrong("it has no `etc` directory; is the root file system mounted there?"),
    }
}

/// Builds the error for when the kernel denies this process namespaces or mounts.
pub(super) fn refused(errno: Errno) -> Error {
    Error::invalid(format!(
        "--root needs private namespaces and mounts, and the kernel refuses them ({}): run ccm \
         with sudo, or in a privileged container. `unshare -r --map-auto` is enough for a folder \
         of your own. Otherwise copy ccm into the directory, and run it with chroot and --not-booted",
        errno.desc()
    ))
}

/// Passes signals on until the run has ended. Returns its exit code, as a shell would.
fn follow(mut run: Child, first: &mut Child) -> std::io::Result<u8> {
    let signals: SigSet = STOPPING.into_iter().chain([Signal::SIGCHLD]).collect();
    signals.thread_block()?;
    let signals = SignalFd::with_flags(&signals, SfdFlags::SFD_CLOEXEC)?;
    loop {
        if let Some(status) = run.try_wait()? {
            let code = status.code().or(status.signal().map(|number| 128 + number));
            return Ok(code.unwrap_or(1) as u8);
        }
        let signal = match signals.read_signal() {
            Ok(Some(info)) => info.ssi_signo as u8,
            Ok(None) | Err(Errno::EINTR) => continue,
            Err(errno) => return Err(errno.into()),
        };
        if let Some(pipe) = first
            .stdin
            .as_mut()
            .filter(|_| signal != Signal::SIGCHLD as u8)
        {
            // Forward the signal through process 1. Ignore errors: that process may have exited
            // already.
            let _ = pipe.write_all(&[signal]);
        }
    }
}

/// Acts as the namespace's init process if this process was started for that, and returns whether
/// it was.
#[must_use]
pub fn serve_as_first_process() -> bool {
    if !is(FIRST) {
        return false;
    }
    let root = PathBuf::from(std::env::args_os().nth(1).unwrap_or_default());
    let points = Points::create(&root);
    // Tell the parent that the mount points exist. Ignore errors: the parent may have exited.
    let _ = nix::unistd::write(std::io::stdout(), b"\n");
    // Ignore errors, so that the cleanup below always runs.
    let _ = serve();
    // Kill all other processes in the namespace. This fails harmlessly if none is left.
    let _ = kill(Pid::from_raw(-1), Signal::SIGKILL);
    points.remove();
    true
}

/// Reaps orphans and forwards signals from the pipe to the run, until the pipe is closed.
fn serve() -> Result<()> {
    let failed = |errno| fault("wait for", "the run", errno);
    let children = SigSet::from(Signal::SIGCHLD);
    children.thread_block().map_err(failed)?;
    let children = SignalFd::with_flags(&children, SfdFlags::SFD_NONBLOCK).map_err(failed)?;
    let pipe = std::io::stdin();
    loop {
        let readable = |descriptor| PollFd::new(descriptor, PollFlags::POLLIN);
        let mut watched = [readable(pipe.as_fd()), readable(children.as_fd())];
        match poll(&mut watched, PollTimeout::NONE) {
            Err(Errno::EINTR) => continue,
            polled => polled.map_err(failed)?,
        };
        while let Ok(Some(_)) = children.read_signal() {}
        let ended = || waitpid(None, Some(WaitPidFlag::WNOHANG));
        while ended().is_ok_and(|status| status != WaitStatus::StillAlive) {}
        if watched[0].any().unwrap_or(true) {
            let mut number = [0];
            if nix::unistd::read(&pipe, &mut number).map_err(failed)? == 0 {
                return Ok(());
            }
            let signal = Signal::try_from(i32::from(number[0])).map_err(failed)?;
            // Ignore errors: the run may have exited already.
            let _ = kill(Pid::from_raw(RUN.1), signal);
        }
    }
}
