//! `--root DIR`: works on a system that is not running, in a chroot with private namespaces.
//!
//! The kernel resolves every path, so no other module needs to know about DIR, and no overlooked
//! code path can write to the running machine. This protects against mistakes, not against a
//! hostile disk: its programs run as root.
//!
//! `start` spawns the processes, `mounts` sets up the run's mounts, `points` creates missing mount
//! points, and `resolver` provides name servers for package managers. [`outside`] gives access to
//! the running machine's files.

use std::os::fd::OwnedFd;
use std::sync::OnceLock;

use ccm_core::Result;
use ccm_core::value::Value;
use nix::fcntl::OFlag;
use nix::sched::{CloneFlags, unshare};
use nix::unistd::{chroot, fchdir, sethostname};
use rustix::thread::{
    CapabilitySet, capabilities, remove_capability_from_bounding_set, set_capabilities,
};

use crate::os::errno::{fault, io_fault};
use crate::os::wide::open;
use crate::{Linux, environment, facts};

mod mounts;
mod points;
pub(crate) mod resolver;
mod start;
#[cfg(target_endian = "little")]
mod swap;

pub use mounts::{share_directory, share_session};
pub use start::serve_as_first_process;

/// What the run knows of the running machine.
struct Entered {
    /// The running machine's root and working directory.
    outer: Position,
    /// The running machine's facts about file systems, from before the mounts of the run.
    partitions: Value,
    /// A directory in RAM that disappears when the run ends.
    scratch: Option<&'static str>,
}

static ENTERED: OnceLock<Entered> = OnceLock::new();

/// What the run knows of a system that is not running.
struct Offline {
    /// The value of `SOURCE_DATE_EPOCH`.
    build_time: Option<i64>,
}

static OFFLINE: OnceLock<Offline> = OnceLock::new();

/// Re-executes this program with `directory` as its root. Returns the child's exit code in the
/// parent, and `None` in the child. Call this before other threads start.
///
/// # Errors
/// If the directory is not another system, `SOURCE_DATE_EPOCH` is not a time, or the kernel refuses
/// the namespaces. Nothing has been written then.
pub fn enter(directory: &str) -> Result<Option<u8>> {
    let build_time = environment::build_time()?;
    if !start::is_the_run() {
        return start::run(directory).map(Some);
    }
    let partitions = facts::partitions();
    let name_servers = std::fs::read(resolver::FILE).ok();
    mounts::make_private()?;
    let outer = Position::here().map_err(|errno| fault("open", "/", errno))?;
    let scratch = mounts::enter(directory, &outer)?;
    if let (Some(scratch), Some(name_servers)) = (scratch, name_servers) {
        resolver::prepare(scratch, &name_servers)?;
    }
    // Fall back to `localhost`: a name that the kernel rejects would not be set at boot either.
    sethostname(name_at_boot())
        .or_else(|_| sethostname("localhost"))
        .map_err(|errno| fault("set", "the host name", errno))?;
    drop_capabilities().map_err(|errno| io_fault("drop", "capabilities", &errno.into()))?;
    ENTERED.get_or_init(|| Entered {
        outer,
        partitions,
        scratch,
    });
    OFFLINE.get_or_init(|| Offline { build_time });
    Ok(None)
}

/// `--not-booted`: treats the system of this process as not running, without namespaces.
///
/// # Errors
/// If `SOURCE_DATE_EPOCH` is not a time.
pub fn assume_not_booted() -> Result<()> {
    let build_time = environment::build_time()?;
    OFFLINE.get_or_init(|| Offline { build_time });
    Ok(())
}

/// Whether this process works on a system that is not running, with `--root` or `--not-booted`.
pub(crate) fn is_offline() -> bool {
    OFFLINE.get().is_some()
}

/// Whether only `--not-booted` says so. The process then shares its namespaces with the builder.
pub(crate) fn is_assumed_not_booted() -> bool {
    is_offline() && !is_entered()
}

/// Whether there is evidence that this system is an image for another machine. Without any, a
/// rescue system may be repairing the disk of its own machine.
#[must_use]
pub fn is_image() -> bool {
    let is_new = |id: String| matches!(id.trim(), "" | "uninitialized");
    is_assumed_not_booted()
        || std::fs::read_to_string("/etc/machine-id").is_ok_and(is_new)
        || crate::facts::foreign_processor().is_some()
}

/// The host name that a system which is not running will have.
pub(crate) fn name_at_boot() -> String {
    let name = ccm_core::resource::hostname::at_boot(&Linux::new());
    name.as_deref().unwrap_or("localhost").to_owned()
}

/// Whether this process has [entered](enter) a system that is not running.
#[must_use]
pub fn is_entered() -> bool {
    ENTERED.get().is_some()
}

/// Explains a failed write to a path that is below one of the kernel's mounts in the image.
pub(crate) fn hint(path: &str) -> Option<String> {
    let is_above = |point: &&str| is_entered() && std::path::Path::new(path).starts_with(point);
    let point = ["/dev", "/proc", "/sys"].into_iter().find(is_above)?;
    Some(format!(
        "--root mounts its own {point} over that of the image: to fill the image's folder, copy to \
         its path without --root"
    ))
}

/// The time of a reproducible build; `None` on a running system.
pub(crate) fn build_time() -> Option<i64> {
    OFFLINE.get()?.build_time
}

/// The facts about the file systems of the running machine; `None` without [`enter`].
pub(crate) fn partitions() -> Option<Value> {
    Some(ENTERED.get()?.partitions.clone())
}

/// The directory for temporary files, which must not stay on the disk if the run is killed.
pub(crate) fn scratch() -> Option<&'static str> {
    ENTERED.get()?.scratch
}

/// Calls a function with the root and the working directory of the running machine. Other threads
/// are unaffected. Threads that the function starts remain outside the chroot.
///
/// # Errors
/// The error of the function, or if the kernel refuses the move.
pub fn outside<T>(act: impl FnOnce() -> Result<T>) -> Result<T> {
    let back = leave()?;
    let result = act();
    come_back(back);
    result
}

/// Moves this thread out of the chroot, and returns its previous root and working directory.
fn leave() -> Result<Option<Position>> {
    let Some(entered) = ENTERED.get() else {
        return Ok(None);
    };
    let failed = |errno| fault("return to", "the running machine", errno);
    let here = Position::here().map_err(failed)?;
    let left = entered.outer.go();
    if left.is_err() {
        come_back(Some(here));
        return left.map(|()| None).map_err(failed);
    }
    Ok(Some(here))
}

fn come_back(back: Option<Position>) {
    // Abort, since error handling could write to the running machine.
    if back.is_some_and(|back| back.go().is_err()) {
        std::process::abort();
    }
}

/// A root directory and a working directory.
struct Position {
    root: OwnedFd,
    directory: OwnedFd,
}

impl Position {
    fn here() -> nix::Result<Self> {
        let flags = OFlag::O_PATH | OFlag::O_DIRECTORY | OFlag::O_CLOEXEC;
        Ok(Self {
            root: open("/", flags)?,
            directory: open(".", flags)?,
        })
    }

    /// Switches the current thread, and no other, to this root and working directory.
    fn go(&self) -> nix::Result<()> {
        unshare(CloneFlags::CLONE_FS)?;
        fchdir(&self.root)?;
        chroot(".")?;
        fchdir(&self.directory)
    }
}

/// Drops capabilities. Network, kernel, swap, clock and console are those of the running machine,
/// so commands must not change them.
fn drop_capabilities() -> rustix::io::Result<()> {
    let dropped = [
        CapabilitySet::AUDIT_CONTROL,
        CapabilitySet::NET_ADMIN,
        CapabilitySet::SYSLOG,
        CapabilitySet::SYS_BOOT,
        CapabilitySet::SYS_MODULE,
        CapabilitySet::SYS_PACCT,
        CapabilitySet::SYS_TIME,
        CapabilitySet::SYS_TTY_CONFIG,
    ];
    let mut sets = capabilities(None)?;
    // Block swap changes with a seccomp filter. Its crate supports only little-endian processors;
    // without a filter, `SYS_ADMIN` is dropped instead.
    #[cfg(target_endian = "little")]
    let has_filter = swap::forbid();
    #[cfg(target_endian = "big")]
    let has_filter = false;
    let for_swap = (!has_filter).then_some(CapabilitySet::SYS_ADMIN);
    for capability in dropped.into_iter().chain(for_swap) {
        // Remove the capability from both the bounding and the inheritable set, because programs
        // started by root get their capabilities from these sets.
        remove_capability_from_bounding_set(capability)?;
        sets.inheritable.remove(capability);
        // Keep `SYS_ADMIN` in this process, which has yet to mount the manifest's folder and
        // `resolv.conf`.
        if capability != CapabilitySet::SYS_ADMIN {
            sets.effective.remove(capability);
            sets.permitted.remove(capability);
        }
    }
    set_capabilities(None, sets)
}
