//! What a run with `--root` sees: the disk, with its own `/proc` and `/run`, and read-only views of
//! the running machine.
//!
//! Everything is mounted after `chroot`, so that a symlink on the disk cannot redirect a mount.
//! Mount sources on the running machine are given as relative paths, with its root as the working
//! directory.

use std::fs;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use ccm_core::text::mount_table::Entry;
use ccm_core::text::path;
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sched::{CloneFlags, unshare};
use nix::unistd::{chdir, chroot, fchdir};

use super::start::refused;
use super::{ENTERED, Position, outside, resolver};
use crate::os::errno::{fault, io_fault};

/// Files below /proc that change the running kernel.
const OF_THE_KERNEL: [&str; 4] = ["/proc/sys", "/proc/sysrq-trigger", "/proc/irq", "/proc/bus"];

const NONE: Option<&str> = None;

/// Moves this process into a private mount namespace.
pub(super) fn make_private() -> Result<()> {
    unshare(CloneFlags::CLONE_NEWNS).map_err(refused)?;
    match mount(NONE, "/", NONE, MsFlags::MS_REC | MsFlags::MS_PRIVATE, NONE) {
        Err(Errno::EINVAL) => Err(Error::invalid(
            "--root cannot be used in a chroot whose folder is not a mount point. Exit the \
             chroot, run `mount --rbind FOLDER FOLDER`, and enter it again",
        )),
        made => made.map_err(refused),
    }
}

/// Changes the root to `directory` and sets up the run's mounts. Returns the path of a scratch
/// tmpfs, if the disk has a mount point for one.
pub(super) fn enter(directory: &str, outer: &Position) -> Result<Option<&'static str>> {
    let root = real(directory)?;
    // Resolve symlinks before the chroot: in an initramfs, `/dev` may link into the new root.
    let mounted = |point, sign| real(point).ok().filter(|_| exists(sign));
    let (dev, sys) = (mounted("/dev", "/dev/null"), mounted("/sys", "/sys/kernel"));
    // Bind-mount the new root onto itself, because programs expect `/` to be a mount point.
    bind(&root, &root)?;
    chroot(&*root).map_err(|errno| fault("enter", directory, errno))?;
    fchdir(&outer.root).map_err(|errno| fault("enter", "/", errno))?;
    // A manual chroot usually bind-mounts the running machine's `resolv.conf` here. Unmount it.
    while umount2(resolver::FILE, MntFlags::MNT_DETACH).is_ok() {}
    if new("proc", "/proc", NONE)? {
        for path in OF_THE_KERNEL.into_iter().filter(|path| exists(path)) {
            bind_read_only(path, path)?;
        }
    }
    // If `resolv.conf` is still mounted, make it read-only: a user namespace cannot remove
    // inherited mounts. The call fails if the file is not a mount point.
    let _ = make_read_only(resolver::FILE);
    // Bind `/dev` and `/sys`, or mount new ones if they are missing, as in an initramfs. Devices
    // remain writable on a read-only mount.
    for (point, source, kind) in [("/dev", dev, "devtmpfs"), ("/sys", sys, "sysfs")] {
        if let Some(source) = source.filter(|_| exists(point)) {
            bind_read_only(&format!(".{source}"), point)?;
        } else if new(kind, point, NONE).unwrap_or(false) {
            make_read_only(point)?;
        }
    }
    // Errors are ignored: only some programs need these mounts.
    let _ = new(
        "devpts",
        "/dev/pts",
        Some("newinstance,ptmxmode=0666,mode=620"),
    );
    let _ = new("tmpfs", "/dev/shm", Some("mode=1777"));
    chdir("/").map_err(|errno| fault("enter", directory, errno))?;
    // If `/var` links to `/tmp`, as on OpenWrt, mount a tmpfs there and create `/var/lock` and
    // `/var/run`, which its programs need.
    let var_is_tmp = real("/var").is_ok_and(|var| var == "/tmp");
    let has_tmp = var_is_tmp && new_in_ram("/tmp", "mode=1777", &["lock", "run"])?;
    // Create `/run/lock`, the target of `/var/lock`, and `/run/sshd`, without which Debian's
    // `sshd -t` always fails.
    if new_in_ram("/run", "mode=755", &["lock", "sshd"])? {
        return Ok(Some("/run"));
    }
    Ok((has_tmp || new_in_ram("/tmp", "mode=1777", &[])?).then_some("/tmp"))
}

/// Mounts a tmpfs with some empty directories. False if the mount point is missing.
fn new_in_ram(point: &str, options: &str, directories: &[&str]) -> Result<bool> {
    if !new("tmpfs", point, Some(options))? {
        return Ok(false);
    }
    for name in directories {
        let path = format!("{point}/{name}");
        let created = fs::DirBuilder::new().mode(0o755).create(&path);
        created.map_err(|error| io_fault("create", &path, &error))?;
    }
    Ok(true)
}

/// Mounts the running machine's `directory` read-only in the chroot, and returns its path there.
/// Without `--root`, returns `directory` unchanged.
///
/// # Errors
/// If the directory does not exist, or the disk has no place to mount it.
pub fn share_directory(directory: &str) -> Result<String> {
    // Share the whole tree, since a manifest may name `../common`.
    share(directory, "ccm-outer", |real, place| {
        if !exists(place) {
            bind_from_outer(".", place)?;
            make_read_only(place)?;
        }
        Ok(path::join(&[place, real]))
    })
}

/// Like [`share_directory`], but mounts a session directory, and keeps it writable.
///
/// # Errors
/// As [`share_directory`].
pub fn share_session(directory: &str) -> Result<String> {
    share(directory, "ccm-session", |real, place| {
        bind_from_outer(&format!(".{real}"), place).map(|()| place.to_owned())
    })
}

fn share(
    directory: &str,
    name: &str,
    mount: impl FnOnce(&str, &str) -> Result<String>,
) -> Result<String> {
    let Some(entered) = ENTERED.get() else {
        return Ok(directory.to_owned());
    };
    let scratch = entered.scratch.ok_or_else(|| {
        Error::invalid(
            "--root cannot mount the manifest: the target is read-only and has neither /run nor \
             /tmp",
        )
    })?;
    let real = outside(|| real(if directory.is_empty() { "." } else { directory }))?;
    mount(&real, &format!("{scratch}/{name}"))
}

/// Creates the directory `place` and bind-mounts `source` on it. `source` is relative to the
/// running machine's root.
fn bind_from_outer(source: &str, place: &str) -> Result<()> {
    fs::create_dir(place).map_err(|error| io_fault("create", place, &error))?;
    let outer = ENTERED.get().map(|entered| &entered.outer.root);
    let moved = outer.map_or(Err(Errno::EINVAL), fchdir);
    let bound = moved.map_err(refused).and_then(|()| bind(source, place));
    chdir("/").map_err(refused).and(bound)
}

fn real(directory: &str) -> Result<String> {
    let real = fs::canonicalize(directory).map_err(|error| io_fault("open", directory, &error))?;
    let real = real.into_os_string().into_string();
    real.map_err(|_| Error::invalid(format!("the path of {directory} is not UTF-8")))
}

fn exists(path: &str) -> bool {
    Path::new(path).exists()
}

/// Mounts a new file system. False if the mount point is missing.
fn new(kind: &str, point: &str, options: Option<&str>) -> Result<bool> {
    match mount(Some(kind), point, Some(kind), MsFlags::MS_NOSUID, options) {
        Ok(()) => Ok(true),
        Err(Errno::ENOENT) => Ok(false),
        Err(Errno::ELOOP | Errno::ENOTDIR) => Err(Error::invalid(format!(
            "--root: {point} in the target system is a file or a symlink loop: replace it with an \
             empty directory"
        ))),
        // The namespaces exist already, so the usual advice would not help.
        Err(Errno::EPERM) if kind == "proc" => Err(Error::invalid(
            "--root cannot mount /proc: the kernel refuses that while parts of the present /proc \
             are covered, as in most containers. Use a privileged container, or copy ccm into the \
             directory, and run it with chroot and --not-booted",
        )),
        Err(errno) => Err(refused(errno).doing(format!("mounting {point}"))),
    }
}

/// Creates a recursive bind mount.
fn bind(source: &str, point: &str) -> Result<()> {
    let flags = MsFlags::MS_BIND | MsFlags::MS_REC;
    mount(Some(source), point, NONE, flags, NONE).map_err(|errno| fault("mount", point, errno))
}

pub(super) fn bind_read_only(source: &str, point: &str) -> Result<()> {
    bind(source, point)?;
    make_read_only(point)
}

/// Makes a mount read-only, and those below it. A mount that is covered by another mount, or that
/// even root may not enter, stays as it is.
fn make_read_only(point: &str) -> Result<()> {
    let point = real(point)?;
    let table = fs::read("/proc/self/mounts").unwrap_or_default();
    let mut top = String::new();
    for entry in String::from_utf8_lossy(&table)
        .lines()
        .filter_map(Entry::parse)
    {
        match entry.point.strip_prefix(&point) {
            Some("") => top = entry.options,
            Some(below) if below.starts_with('/') => drop(remount(&entry.point, &entry.options)),
            _ => {}
        }
    }
    remount(&point, &top)
}

/// Remounts a path read-only. Keeps `nosuid`, `nodev` and `noexec`, which a user namespace may not
/// clear.
fn remount(point: &str, options: &str) -> Result<()> {
    let mut flags = MsFlags::MS_BIND | MsFlags::MS_REMOUNT | MsFlags::MS_RDONLY;
    for option in options.split(',') {
        flags |= match option {
            "nosuid" => MsFlags::MS_NOSUID,
            "nodev" => MsFlags::MS_NODEV,
            "noexec" => MsFlags::MS_NOEXEC,
            _ => MsFlags::empty(),
        };
    }
    mount(NONE, point, NONE, flags, NONE).map_err(|errno| fault("protect", point, errno))
}
