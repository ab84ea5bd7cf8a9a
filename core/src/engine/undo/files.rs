//! File helpers for callers of an undo: backups, diffs and size parsing.

use alloc::string::String;
use alloc::vec::Vec;

use super::Stored;
use crate::error::Result;
use crate::host::{FileKind, Host};
use crate::resource::diff::{Difference, FileChange, LARGEST, Side};
use crate::resource::property;
use crate::resource::system::backup::Backups;

/// Copies a file that an undo is about to replace into the backups, and returns the path of the
/// copy; `None` if the path is not a regular file.
///
/// # Errors
/// When the file is too large, or the copy cannot be written.
pub fn back_up(path: &str, host: &mut dyn Host) -> Result<Option<String>> {
    Backups::default().keep(path, host)
}

pub(super) fn compare(
    entry: Stored<'_>,
    content: &dyn Fn(u64) -> Option<Vec<u8>>,
    host: &dyn Host,
) -> Difference {
    let path = entry.text("path").unwrap_or_default();
    let is_private = entry.number("mode").is_some_and(|mode| mode & 0o004 == 0);
    let is_file = matches!(host.stat(path), Ok(Some(it)) if it.kind == FileKind::Regular);
    let change = |old: Side| {
        FileChange::new(path, Side::before(&old, path, host), old, is_private, host).into()
    };
    match (entry.text("kind"), content(LARGEST)) {
        (_, Some(old)) => change(Side::Bytes(old)),
        (Some("missing"), _) if is_file => change(Side::Missing),
        (Some("missing"), _) => Difference::of_path("remove", path),
        _ => Difference::of_path("restore", path),
    }
}

/// Parses a size such as `16M` into a number of bytes.
#[must_use]
pub fn size(text: &str) -> Option<u64> {
    property::bytes(text)
}
