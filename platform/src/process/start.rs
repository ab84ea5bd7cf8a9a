//! Starts commands.
//!
//! The standard library would pass on this process's signal mask, which blocks INT, TERM and HUP.
//! Those signals could then stop neither the command nor any service it starts. So commands are
//! started with `posix_spawn`, which sets the child's mask before it runs. It cannot set a working
//! directory or user, so this process briefly changes its own. See [`super::identity`].

use std::ffi::CString;
use std::io::{PipeReader, PipeWriter};
use std::os::fd::AsRawFd;

use ccm_core::error::Cause;
use ccm_core::host::Command;
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::spawn::{PosixSpawnAttr, PosixSpawnFileActions, PosixSpawnFlags, posix_spawn};
use nix::sys::signal::{SigSet, Signal};
use nix::sys::stat::Mode;
use nix::unistd::{Pid, chdir, fchdir};

use super::family::Family;
use super::identity::Identity;
use crate::os::errno::{fault, io_fault, refusal};
use crate::os::signals::BLOCKED;
use crate::os::wide::{open, statfs};
use crate::{facts, read_up_to, root};

/// A running command, with the ends of its pipes that belong to this process.
pub(super) struct Started {
    pub(super) family: Family,
    pub(super) stdin: PipeWriter,
    pub(super) stdout: PipeReader,
    pub(super) stderr: PipeReader,
}

/// Starts a command, as another user if `identity` is given.
pub(super) fn start(
    program: &str,
    command: &Command,
    identity: Option<&Identity>,
) -> Result<Started> {
    let pipe = || std::io::pipe().map_err(|error| io_fault("pipe for", &*command.program, &error));
    let ((stdin, to_stdin), (from_stdout, stdout), (from_stderr, stderr)) =
        (pipe()?, pipe()?, pipe()?);
    let words = std::iter::once(&command.program).chain(&command.arguments);
    let words = words
        .map(|word| text(command, word.as_bytes()))
        .collect::<Result<Vec<_>>>()?;
    let entries = environment(command).into_iter();
    let entries = entries.map(|(name, value)| text(command, format!("{name}={value}").as_bytes()));
    let entries = entries.collect::<Result<Vec<_>>>()?;
    let directory = command.directory.as_deref().unwrap_or("/");
    let spawn = || {
        let mut actions = PosixSpawnFileActions::init()?;
        for (number, end) in [stdin.as_raw_fd(), stdout.as_raw_fd(), stderr.as_raw_fd()]
            .into_iter()
            .enumerate()
        {
            actions.add_dup2(end, number as i32)?;
        }
        let attributes = attributes(PosixSpawnFlags::POSIX_SPAWN_SETPGROUP)?;
        posix_spawn(program, &actions, &attributes, &words, &entries)
    };
    let spawned = Family::start(|| {
        in_directory(directory, || match identity {
            Some(identity) => identity.act(spawn),
            None => spawn(),
        })
    });
    // This process must not keep the child's ends of the pipes, or it would never see end of file.
    // They are closed when this function returns.
    match spawned {
        Ok(family) => Ok(Started {
            family,
            stdin: to_stdin,
            stdout: from_stdout,
            stderr: from_stderr,
        }),
        Err(errno) => Err(unstartable(program, directory, errno)),
    }
}

/// Lets `cat` discard the further output of the processes that a command has left running. A closed
/// pipe would end them at their next write, as it does with the services that OpenRC starts in the
/// background. `cat` ends with the last of them.
pub(super) fn drain(pipe: &PipeReader) -> nix::Result<()> {
    let program = super::find("cat", None).ok_or(Errno::ENOENT)?;
    fcntl(pipe, FcntlArg::F_SETFL(OFlag::empty()))?;
    let mut actions = PosixSpawnFileActions::init()?;
    actions.add_dup2(pipe.as_raw_fd(), 0)?;
    actions.add_open(1, "/dev/null", OFlag::O_WRONLY, Mode::empty())?;
    actions.add_dup2(1, 2)?;
    let attributes = attributes(PosixSpawnFlags::POSIX_SPAWN_SETPGROUP)?;
    let spawn = || posix_spawn(&*program, &actions, &attributes, &[c"cat"], &[c""; 0]);
    Family::start(|| in_directory("/", spawn)).map(drop)
}

/// Builds the spawn attributes: a new process group or session, this process's original signal
/// mask, and the default action for SIGPIPE, which the standard library ignores.
pub(super) fn attributes(group: PosixSpawnFlags) -> nix::Result<PosixSpawnAttr> {
    let mut mask = SigSet::thread_get_mask()?;
    for blocked in BLOCKED {
        mask.remove(blocked);
    }
    let mut attributes = PosixSpawnAttr::init()?;
    attributes.set_pgroup(Pid::from_raw(0))?;
    attributes.set_sigmask(&mask)?;
    attributes.set_sigdefault(&SigSet::from(Signal::SIGPIPE))?;
    attributes.set_flags(
        group | PosixSpawnFlags::POSIX_SPAWN_SETSIGMASK | PosixSpawnFlags::POSIX_SPAWN_SETSIGDEF,
    )?;
    Ok(attributes)
}

/// Calls `act` with the working directory temporarily set to `directory`. [`Family::start`] makes
/// sure that only one command starts at a time.
fn in_directory<T>(directory: &str, act: impl FnOnce() -> nix::Result<T>) -> nix::Result<T> {
    let here = open(".", OFlag::O_PATH | OFlag::O_DIRECTORY | OFlag::O_CLOEXEC)?;
    chdir(directory)?;
    let done = act();
    fchdir(&here)?;
    done
}

fn text(command: &Command, bytes: &[u8]) -> Result<CString> {
    CString::new(bytes).map_err(|_| fault("run", &*command.program, Errno::EINVAL))
}

/// Works out why a command could not start. `posix_spawn` returns the same error for a missing
/// program, directory or interpreter.
#[cold]
fn unstartable(program: &str, directory: &str, errno: Errno) -> Error {
    match std::fs::metadata(directory) {
        Ok(meta) if meta.is_dir() => {}
        Ok(_) => return refusal("enter", directory, Cause::NotDirectory, "not a directory"),
        Err(error) => return io_fault("enter", directory, &error),
    }
    let path = std::path::Path::new(directory).join(program);
    let refuse = |cause, text: String| refusal("run", program, cause, text);
    match (std::fs::metadata(&path), errno) {
        (Err(_), Errno::ENOENT) if !program.starts_with('/') => refuse(
            Cause::NotFound,
            format!("no such file in {directory}, the working directory"),
        ),
        (Ok(meta), _) if meta.is_dir() => refuse(Cause::IsDirectory, "is a directory".to_owned()),
        (Ok(_), Errno::ENOEXEC) if root::is_entered() && is_program(&path) => refuse(
            Cause::Other,
            format!(
                "cannot run on {}, since this system is for {}: install qemu-user-static on the \
                 running machine",
                std::env::consts::ARCH,
                facts::processor().unwrap_or("another processor")
            ),
        ),
        (Ok(_), Errno::ENOENT) => refuse(Cause::NotFound, emulator() + &interpreter(&path)),
        (Ok(_), Errno::ENOEXEC) if head(&path).starts_with(b"\x7fELF") => refuse(
            Cause::Other,
            format!(
                "is a program for another processor than {}, or is damaged",
                std::env::consts::ARCH
            ),
        ),
        (Ok(_), Errno::ENOEXEC) => refuse(
            Cause::Other,
            "is neither a program for this machine nor a script that begins with #!".to_owned(),
        ),
        (Ok(_), Errno::EACCES) if is_noexec(&path) => fault("run", program, errno).with_hint(
            "its file system is mounted with noexec: start a script with `sh`, or set TMPDIR to \
             unpack a tarball or bundle elsewhere",
        ),
        (_, errno) => fault("run", program, errno),
    }
}

fn is_noexec(path: &std::path::Path) -> bool {
    statfs(path).is_ok_and(|found| found.is_noexec)
}

/// Returns a hint for a foreign-architecture program that is "not found" under `--root`. Without
/// the `binfmt_misc` flag `F`, the kernel looks for the emulator inside the chroot.
fn emulator() -> String {
    let foreign = root::is_entered().then(facts::foreign_processor).flatten();
    foreign.map_or_else(String::new, |processor| {
        format!(
            "the emulator for {processor} is registered without the binfmt_misc flag F (install \
             qemu-user-static on the running machine), or "
        )
    })
}

/// The first bytes of a file; none if it cannot be read.
fn head(path: &std::path::Path) -> Vec<u8> {
    let mut head = Vec::new();
    let _ = std::fs::File::open(path).map(|mut file| read_up_to(256, &mut file, &mut head));
    head
}

/// Whether a file is a compiled program, or a script that names its interpreter.
fn is_program(path: &std::path::Path) -> bool {
    let head = head(path);
    head.starts_with(b"\x7fELF") || head.starts_with(b"#!")
}

/// Explains why a program that exists "cannot be found": the interpreter of a script or the loader
/// of a program is missing.
fn interpreter(path: &std::path::Path) -> String {
    let head = head(path);
    let line = head.split(|byte| *byte == b'\n').next().unwrap_or_default();
    match line.strip_prefix(b"#!") {
        Some(line) => {
            let line = String::from_utf8_lossy(line);
            let name = line.split_whitespace().next().unwrap_or_default();
            let hint = if line.ends_with('\r') {
                ": the file has Windows line endings"
            } else {
                ""
            };
            format!("its interpreter {name} is missing{hint}")
        }
        None => "its loader is missing: it was built for another system".to_owned(),
    }
}

/// The environment, sorted by name. Later entries replace earlier ones.
fn environment(command: &Command) -> Vec<(&str, &str)> {
    let mut entries: Vec<_> = command
        .environment
        .iter()
        .rev()
        .filter_map(|entry| entry.split_once('='))
        .collect();
    entries.sort_by_key(|(name, _)| *name);
    entries.dedup_by_key(|(name, _)| *name);
    entries
}
