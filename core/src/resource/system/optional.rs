//! Reads files and directories that need not exist.
//!
//! Only a nonexistent path results in `None`. All other errors are propagated, because treating a
//! failing disk or too many open files as "missing" would report a wrong state as correct.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::OnceCell;

use crate::error::{Cause, Error, Kind, Result};
use crate::host::{FileKind, Files, Stat};

/// Reads the file at `path`, following symlinks. `None` if it does not exist.
pub(crate) fn read_optional(path: &str, limit: u64, host: &dyn Files) -> Result<Option<Vec<u8>>> {
    optional(host.read(path, limit))
}

/// Lists the names in the directory at `path`. `None` if it does not exist.
pub(crate) fn list_optional(path: &str, host: &dyn Files) -> Result<Option<Vec<String>>> {
    optional(host.list(path))
}

/// The target of the symlink at `path`. `None` if the path does not exist or is not a symlink.
pub(crate) fn link_optional(path: &str, host: &dyn Files) -> Result<Option<String>> {
    match optional(host.stat(path))?.flatten() {
        Some(found) if found.kind == FileKind::Symlink => optional(host.read_link(path)),
        _ => Ok(None),
    }
}

/// The metadata of a path, following symlinks. A symlink loop is treated as missing.
pub(crate) fn target_optional(path: &str, host: &dyn Files) -> Result<Option<Stat>> {
    match host.stat_target(path) {
        Err(error) if caused_by(&error, Cause::Symlink) => Ok(None),
        found => optional(found).map(Option::flatten),
    }
}

/// Whether anything is at a path, even a broken link.
pub(crate) fn exists(path: &str, host: &dyn Files) -> Result<bool> {
    Ok(optional(host.stat(path))?.flatten().is_some())
}

/// Whether a path exists, following symlinks. False for a broken link.
pub(crate) fn leads_somewhere(path: &str, host: &dyn Files) -> Result<bool> {
    Ok(target_optional(path, host)?.is_some())
}

/// As [`leads_somewhere`], but false in a directory that this user may not read.
pub(crate) fn is_visible(path: &str, host: &dyn Files) -> Result<bool> {
    Ok(unless_refused(leads_somewhere(path, host))? == Some(true))
}

/// The result of an operation on a path; `None` if the path does not exist.
pub(crate) fn optional<T>(result: Result<T>) -> Result<Option<T>> {
    match result {
        Err(error)
            if caused_by(&error, Cause::NotFound) || caused_by(&error, Cause::NotDirectory) =>
        {
            Ok(None)
        }
        result => result.map(Some),
    }
}

/// As [`optional`], but also `None` for what is not meant to be read: a file that this user may not
/// read, is too large, or is not a regular file. Callers should document why ignoring such a file
/// is harmless.
pub(crate) fn unless_refused<T>(result: Result<T>) -> Result<Option<T>> {
    let is_refused = |error: &Error| match error.kind() {
        Kind::System(system) => REFUSALS.contains(&system.cause),
        _ => true,
    };
    match result {
        Err(error) if is_refused(&error) => Ok(None),
        result => optional(result),
    }
}

/// Returns the value in `cell`, calling `read` to fill it if it is empty. An error is not cached.
pub(crate) fn cached<T>(cell: &OnceCell<T>, read: impl FnOnce() -> Result<T>) -> Result<&T> {
    match cell.get() {
        Some(value) => Ok(value),
        None => read().map(|value| cell.get_or_init(|| value)),
    }
}

/// Like `Iterator::any`, with a fallible predicate.
pub(crate) fn any<T>(
    items: impl IntoIterator<Item = T>,
    test: impl Fn(&T) -> Result<bool>,
) -> Result<bool> {
    Ok(find(items, test)?.is_some())
}

/// Like `Iterator::find`, with a fallible predicate.
pub(crate) fn find<T>(
    items: impl IntoIterator<Item = T>,
    test: impl Fn(&T) -> Result<bool>,
) -> Result<Option<T>> {
    for item in items {
        if test(&item)? {
            return Ok(Some(item));
        }
    }
    Ok(None)
}

/// Collects the items that satisfy a fallible predicate.
pub(crate) fn filter<T>(
    items: impl IntoIterator<Item = T>,
    test: impl Fn(&T) -> Result<bool>,
) -> Result<Vec<T>> {
    let keep = |item| {
        test(&item)
            .map(|is_kept| is_kept.then_some(item))
            .transpose()
    };
    items.into_iter().filter_map(keep).collect()
}

pub(crate) fn caused_by(error: &Error, cause: Cause) -> bool {
    matches!(error.kind(), Kind::System(system) if system.cause == cause)
}

const REFUSALS: [Cause; 4] = [
    Cause::Denied,
    Cause::IsDirectory,
    Cause::Symlink,
    Cause::Unsupported,
];
