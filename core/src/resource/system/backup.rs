//! Copies of old content, as for `backup: true`.
//!
//! Copies are kept in the state directory, because a daemon may load every file beside the
//! original. They are named by their SHA-256 digest, so the same content is stored once.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use crate::error::{Error, Result};
use crate::host::{FileKind, Host};
use crate::text::{path, sha256};
use crate::value::Text;

/// The copies that one run has made. They stay until a later run, even beyond the limits.
#[derive(Debug, Default)]
pub(crate) struct Backups(RefCell<BTreeSet<Text>>);

impl Backups {
    /// Copies a file, and returns the path of the copy; `None` if the path is not a regular file.
    pub(crate) fn keep(&self, file: &str, host: &mut dyn Host) -> Result<Option<String>> {
        if host
            .stat(file)?
            .is_none_or(|it| it.kind != FileKind::Regular)
        {
            return Ok(None);
        }
        let state = host.volatile_directory();
        let state =
            state.ok_or_else(|| Error::invalid("neither HOME nor XDG_STATE_HOME is set"))?;
        let content = host.read_unfollowed(file, MAX_BYTES)?;
        let copy = path::join(&[&state, "backups", &sha256(&content)]);
        host.write_state(&copy, &content)?;
        let own = &mut *self.0.borrow_mut();
        own.insert(copy.as_str().into());
        // Beyond that number, no older copy is left.
        if own.len() <= MAX_COPIES {
            remove_oldest(&path::parent(&copy), own, host)?;
        }
        Ok(Some(copy))
    }
}

/// Refuses to remove a directory with a file below it, since no copy of that file would be kept.
pub(crate) fn require_no_file(directory: &str, host: &dyn Host) -> Result<()> {
    let mut left = Vec::from([String::from(directory)]);
    while let Some(next) = left.pop() {
        match host.stat(&next)?.map(|found| found.kind) {
            Some(FileKind::Directory) => {
                let names = host.list(&next)?;
                left.extend(names.iter().map(|name| path::join(&[&next, name])));
            }
            // A name that is not UTF-8 is listed, but not found.
            Some(FileKind::Regular) | None => {
                return Err(Error::invalid(format!(
                    "{directory} is not removed, since `backup` cannot save the files in it: move \
                     them away, or write `backup: false`"
                ))
                .about("backup"));
            }
            Some(FileKind::Symlink | FileKind::Special(_)) => {}
        }
    }
    Ok(())
}

/// Removes the oldest backups of earlier runs until the rest are within the size and count limits.
fn remove_oldest(directory: &str, own: &BTreeSet<Text>, host: &mut dyn Host) -> Result<()> {
    let mut copies = Vec::new();
    for name in host.list(directory)? {
        let copy = path::join(&[directory, &name]);
        if let Some(found) = host.stat(&copy)? {
            // The run's own copies sort last even if the clock was set back.
            copies.push((own.contains(&*copy), found.modified, found.size, copy));
        }
    }
    copies.sort_unstable();
    let mut bytes = 0_u64;
    for (newer, (is_own, _, size, copy)) in copies.iter().rev().enumerate() {
        bytes = bytes.saturating_add(*size);
        if !is_own && (bytes > MAX_BYTES || newer >= MAX_COPIES) {
            host.remove(copy)?;
        }
    }
    Ok(())
}

const MAX_BYTES: u64 = 16 << 20;
const MAX_COPIES: usize = 1_000;
