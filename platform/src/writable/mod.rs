//! Makes read-only file systems writable for a while.
//!
//! Several processes, such as `ccm undo` and a watcher, may need this at the same time. They share
//! a locked list of the mounts, kept in the run directory. The last process to finish makes them
//! all read-only again, including those of killed processes.
//!
//! An undo remounts whichever file systems it needs. A run remounts only those that [`mod@remount`]
//! allows.

pub mod remount;

use std::fs::{self, File, OpenOptions};
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::time::Duration;

use ccm_core::text::mount_table::Info;
use ccm_core::value::NameMap;
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::libc::O_NOFOLLOW;
use nix::mount::{MsFlags, mount};
use nix::unistd::{geteuid, sync};
use rustix::fs::{FlockOperation, flock};

use crate::os::errno::fault;
use crate::state::place::nearest_existing;
use crate::{Linux, facts, lock, root};

/// File systems that are writable until [`Writable::end`], or until this value is dropped.
#[derive(Default)]
pub struct Writable {
    /// The line of `mountinfo` for each mount point, if any mount is read-only.
    mounts: NameMap<String>,
    /// The list of remounted file systems that all ccm processes share, held with a shared lock.
    list: Option<File>,
    /// The original `mountinfo` lines of the mounts that this process has changed.
    changed: Vec<String>,
}

impl Writable {
    /// Starts without remounting anything. File systems that another process has made writable stay
    /// writable.
    #[must_use]
    pub fn begin() -> Self {
        // Never remount an image, since the user decides how the disk is mounted.
        if !geteuid().is_root() || root::is_offline() {
            return Self::default();
        }
        let mut writable = Self::join();
        writable.mounts = mounts();
        writable
    }

    /// Takes a shared lock on the list of remounted file systems, if it exists, so that other
    /// processes do not make them read-only again.
    fn join() -> Self {
        let mut writable = Self::default();
        writable.list = open_list(false);
        writable
    }

    /// Makes the file system of a path writable, if it is read-only and `is_needed` says so.
    ///
    /// # Errors
    /// When the kernel refuses.
    pub fn add(&mut self, path: &str, is_needed: &dyn Fn() -> bool, machine: &Linux) -> Result<()> {
        if self.mounts.is_empty() || machine.reach(path).is_err() {
            return Ok(());
        }
        let Some(line) = self.line_of(path) else {
            return Ok(());
        };
        let Some(info) = Info::parse(&line).filter(|it| is_read_only(it) && is_needed()) else {
            return Ok(());
        };
        self.leave(&info.entry.point);
        // If a command has made the mount writable since the table was read, leave it writable.
        let present = mounts().get(&info.entry.point).cloned();
        present.map_or(Ok(()), |line| self.make(line))
    }

    /// Makes the mount described by a `mountinfo` line writable, if it is read-only.
    fn make(&mut self, line: String) -> Result<()> {
        let Some(info) = Info::parse(&line).filter(is_read_only) else {
            return Ok(());
        };
        facts::complete();
        // Add the mount to the list before remounting, so that a kill cannot leave an unlisted
        // mount writable.
        self.list = self.list.take().or_else(|| open_list(true));
        if let Some(list) = &mut self.list {
            // If this fails, this process still remembers the mount.
            let _ = list.write_all(format!("{line}\n").as_bytes());
        }
        let kind = if is_disk_read_only(&info) {
            MsFlags::empty()
        } else {
            MsFlags::MS_BIND
        };
        remount(&info, kind).map_err(|errno| remount_fault(&info, errno))?;
        self.changed.push(line);
        Ok(())
    }

    /// Prevents [`Writable::add`] from changing the mount at `point`.
    pub fn leave(&mut self, point: &str) {
        if let Some(line) = self.mounts.get_mut(point) {
            line.clear();
        }
    }

    /// The `mountinfo` line of the mount that contains `path`. A final symlink is not followed.
    fn line_of(&self, path: &str) -> Option<String> {
        let (directory, name) = crate::open::split(path);
        line_above(&self.mounts, &nearest_existing(directory)?.join(name))
    }

    /// Makes the file systems read-only again, unless another process still needs them.
    ///
    /// # Errors
    /// When one of them stays writable. It stays in the list then.
    pub fn end(&mut self) -> Result<()> {
        let (list, mut lines) = (self.list.take(), std::mem::take(&mut self.changed));
        if let Some(list) = &list {
            // Release the shared lock, then try an exclusive one to see whether another process
            // still holds it.
            let _ = flock(list, FlockOperation::Unlock);
            if flock(list, FlockOperation::NonBlockingLockExclusive).is_err() {
                return Ok(());
            }
            lines.extend(listed());
        }
        let (mut result, mut left) = (Ok(()), Vec::new());
        lines.sort_unstable();
        lines.dedup();
        for line in lines {
            if let Err(error) = protect(&line) {
                result = result.and(Err(error));
                left.push(line);
            }
        }
        list.iter().for_each(|it| rewrite(it, &left));
        result
    }
}

impl Drop for Writable {
    fn drop(&mut self) {
        // Ignore errors here. A caller that needs them calls `end` itself.
        let _ = self.end();
    }
}

/// Restores the read-only state recorded in a `mountinfo` line. Other flags keep their current
/// values.
fn protect(line: &str) -> Result<()> {
    // Find the mount by its ID (the first field), and check that it has not been replaced by
    // another mount.
    let (table, number) = (mount_table(), line.split(' ').next());
    let present = table.lines().find(|it| it.split(' ').next() == number);
    let (Some(before), Some(now)) = (Info::parse(line), present.and_then(Info::parse)) else {
        return Ok(());
    };
    if (before.number, &before.entry.point) != (now.number, &now.entry.point) {
        return Ok(());
    }
    restore(&before, &now).map_err(|errno| remount_fault(&now, errno))
}

#[cold]
fn remount_fault(info: &Info<'_>, errno: Errno) -> Error {
    let error = fault("remount", &*info.entry.point, errno);
    match errno {
        Errno::EBUSY => error.with_hint("a program has a file open for writing there"),
        Errno::EACCES => error.with_hint("its device may be write-protected"),
        _ => error,
    }
}

fn restore(before: &Info<'_>, now: &Info<'_>) -> nix::Result<()> {
    let only_mount = MsFlags::MS_BIND | MsFlags::MS_RDONLY;
    if !is_disk_read_only(before) {
        return remount(now, only_mount);
    }
    // Retry, because a read-only remount fails while a replaced or deleted file is still open.
    let is_refused = |attempt: u32| {
        std::thread::sleep(RETRY * attempt);
        remount(now, MsFlags::MS_RDONLY).is_err()
    };
    if (0..ATTEMPTS).all(is_refused) {
        sync();
        return remount(now, only_mount);
    }
    if before.entry.options.starts_with("rw") {
        remount(now, MsFlags::MS_BIND)?;
    }
    Ok(())
}

/// Remounts with `flags` plus the current options, since a remount clears all omitted flags except
/// those for access times.
fn remount(info: &Info<'_>, mut flags: MsFlags) -> nix::Result<()> {
    let options = info.entry.options.split(',');
    for option in options.chain(info.super_options.split(',')) {
        flags |= match option {
            "nosuid" => MsFlags::MS_NOSUID,
            "nodev" => MsFlags::MS_NODEV,
            "noexec" => MsFlags::MS_NOEXEC,
            "nosymfollow" => MsFlags::from_bits_retain(MS_NOSYMFOLLOW),
            "sync" => MsFlags::MS_SYNCHRONOUS,
            "dirsync" => MsFlags::MS_DIRSYNC,
            "lazytime" => MsFlags::MS_LAZYTIME,
            _ => continue,
        };
    }
    let (none, point) = (None::<&str>, &*info.entry.point);
    mount(none, point, none, flags | MsFlags::MS_REMOUNT, none)
}

fn is_disk_read_only(info: &Info<'_>) -> bool {
    info.super_options.starts_with("ro")
}

/// Whether a mount is read-only. Kernel file systems such as `/proc` are excluded: they are
/// read-only on purpose, as in a container.
fn is_read_only(info: &Info<'_>) -> bool {
    let is_kernel = ["proc", "sysfs", "cgroup", "cgroup2"].contains(&&*info.entry.fstype);
    !is_kernel && (info.entry.options.starts_with("ro") || is_disk_read_only(info))
}

pub(crate) fn mount_table() -> String {
    let table = fs::read("/proc/self/mountinfo").unwrap_or_default();
    String::from_utf8_lossy(&table).into_owned()
}

fn mounts() -> NameMap<String> {
    let (mut mounts, mut has_any) = (NameMap::default(), false);
    for line in mount_table().lines() {
        if let Some(info) = Info::parse(line) {
            has_any |= is_read_only(&info);
            mounts.insert(info.entry.point.into(), line.to_owned());
        }
    }
    if has_any { mounts } else { NameMap::default() }
}

/// The `mountinfo` line of the mount that contains `real`, a path without symlinks.
fn line_above(mounts: &NameMap<String>, real: &Path) -> Option<String> {
    let mut above = real.ancestors().filter_map(|it| it.to_str());
    above.find_map(|it| mounts.get(it)).cloned()
}

/// The lines of the shared list.
fn listed() -> Vec<String> {
    let text = list_path().and_then(|it| fs::read_to_string(it).ok());
    text.unwrap_or_default().lines().map(String::from).collect()
}

/// Replaces the lines of the shared list. Errors are ignored: at worst, a mount is made read-only a
/// second time.
fn rewrite(mut list: &File, lines: &[String]) {
    let text: String = lines.iter().flat_map(|line| [line, "\n"]).collect();
    let _ = list
        .set_len(0)
        .and_then(|()| list.write_all(text.as_bytes()));
}

fn list_path() -> Option<String> {
    Some(lock::run_directory()? + "/ccm-writable")
}

fn open_list(create: bool) -> Option<File> {
    let mut options = OpenOptions::new();
    options.append(true).create(create).mode(0o600);
    let list = options.custom_flags(O_NOFOLLOW).open(list_path()?).ok()?;
    flock(&list, FlockOperation::LockShared).ok()?;
    Some(list)
}

const ATTEMPTS: u32 = 4;
const RETRY: Duration = Duration::from_millis(100);
const MS_NOSYMFOLLOW: nix::libc::c_ulong = 256;
