//! The file systems of `--remount`, which are writable from the first change until [`end`].
//!
//! The setting holds for the whole process, since state is written from many places. The mounts are
//! examined before each change: a command, such as a hook of apt, may have made one read-only again.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use ccm_core::text::mount_table::Info;
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::unistd::{AccessFlags, access, geteuid};

use super::{Writable, is_read_only, line_above, listed, mounts, rewrite};
use crate::os::errno::io_fault;
use crate::state::place::{mark_remounted, nearest_existing};

/// The paths that were given, and the file systems that were made writable for them.
struct Remount {
    paths: Vec<String>,
    writable: Option<Writable>,
}

static REMOUNT: Mutex<Remount> = Mutex::new(Remount {
    paths: Vec::new(),
    writable: None,
});

fn state() -> MutexGuard<'static, Remount> {
    REMOUNT.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Allows this process to remount the file systems of `paths` as writable. Call this before the
/// state directory is used, because it affects that directory's location.
pub fn allow(paths: Vec<String>) {
    state().paths = paths;
}

/// The paths passed to [`allow`].
#[must_use]
pub fn allowed() -> Vec<String> {
    state().paths.clone()
}

/// Checks a path for [`allow`].
///
/// # Errors
/// If it is relative or does not exist, or if this user cannot remount its file system.
pub fn check(path: &str) -> Result<()> {
    if !path.starts_with('/') {
        return Err(Error::invalid(format!("{path} is not an absolute path")));
    }
    fs::metadata(path).map_err(|error| io_fault("use", path, &error))?;
    if !geteuid().is_root() && is_protected(Path::new(path)) {
        return Err(Error::invalid(format!("only root can remount {path}")));
    }
    Ok(())
}

/// Makes all allowed file systems writable.
///
/// # Errors
/// When the kernel refuses.
pub fn before_change() -> Result<()> {
    let Remount { paths, writable } = &mut *state();
    for path in paths {
        // Take the shared lock, so that another process does not make the file system read-only in
        // the middle of this change.
        let writable = writable.get_or_insert_with(Writable::join);
        writable.add_allowed(path)?;
    }
    Ok(())
}

impl Writable {
    /// Remounts the file system of `path`, an argument of `--remount`, if it is currently
    /// read-only.
    ///
    /// # Errors
    /// When the kernel refuses.
    pub fn add_allowed(&mut self, path: &str) -> Result<()> {
        let Some(real) = fs::canonicalize(path).ok().filter(|it| is_protected(it)) else {
            return Ok(());
        };
        let line = line_above(&mounts(), &real);
        self.make(line.ok_or_else(|| Error::invalid(format!("remounting {path} needs /proc")))?)
    }
}

/// Calls [`before_change`] if `path` is on an allowed file system that is currently read-only.
pub(crate) fn before_write(path: &str) -> Result<()> {
    if is_needed_for(path) {
        before_change()?;
    }
    Ok(())
}

/// Whether a path is on an allowed file system that is read-only at present.
pub(crate) fn is_needed_for(path: &str) -> bool {
    let paths = allowed();
    let real = (!paths.is_empty()).then(|| nearest_existing(path));
    let Some(real) = real.flatten().filter(|it| is_protected(it)) else {
        return false;
    };
    let table = mounts();
    let mount = line_above(&table, &real);
    let mut reals = paths.iter().filter_map(|it| fs::canonicalize(it).ok());
    reals.any(|it| line_above(&table, &it) == mount)
}

/// Whether a path is on a read-only file system that is not allowed.
pub(crate) fn stays_read_only(path: &str) -> bool {
    nearest_existing(path).is_some_and(|real| is_protected(&real)) && !is_needed_for(path)
}

/// Whether the mount at `point` is writable only until the end of this run or another one.
pub(crate) fn is_temporary(point: &str) -> bool {
    let own = state().writable.as_ref().map(|it| it.changed.clone());
    let mut lines = own.into_iter().flatten().chain(listed());
    lines.any(|line| is_at(&line, point))
}

/// Prevents [`end`] and [`repair`] from making the mount at `point` read-only.
pub(crate) fn keep(point: &str) {
    let mut state = state();
    let writable = state.writable.get_or_insert_with(Writable::join);
    writable.changed.retain(|line| !is_at(line, point));
    let mut others = listed();
    others.retain(|line| !is_at(line, point));
    writable.list.iter().for_each(|it| rewrite(it, &others));
}

fn is_at(line: &str, point: &str) -> bool {
    Info::parse(line).is_some_and(|it| it.entry.point == point)
}

/// Makes the file systems read-only again. A later change makes them writable once more.
///
/// # Errors
/// When one stays writable. The next run tries again.
pub fn end() -> Result<()> {
    let writable = state().writable.take();
    let Some(mut writable) = writable else {
        return Ok(());
    };
    let device = |path: &str| fs::metadata(path).map(|it| it.dev()).ok();
    let mut changed = writable.changed.iter().filter_map(|line| Info::parse(line));
    if changed.any(|it| device(&it.entry.point) == device("/etc")) {
        mark_remounted();
    }
    writable.end()
}

/// Makes the file systems read-only that a killed process has left writable.
///
/// # Errors
/// As [`end`].
pub fn repair() -> Result<()> {
    Writable::join().end()
}

/// Suggests `--remount` for a path on a read-only file system, if remounting can help.
pub(crate) fn hint(path: &str) -> Option<String> {
    let line = line_above(&mounts(), &nearest_existing(path)?)?;
    let entry = Info::parse(&line).filter(is_read_only)?.entry;
    let is_image = ["squashfs", "erofs", "iso9660", "cramfs", "romfs"].contains(&&*entry.fstype);
    (!is_image).then(|| format!("`--remount {}` makes it writable for a run", entry.point))
}

/// Whether a path is on a read-only mount or disk. `access` detects both, and needs no /proc.
fn is_protected(path: &Path) -> bool {
    access(path, AccessFlags::W_OK) == Err(Errno::EROFS)
}
