//! Copies of old content, as for `backup: true`.
//!
//! Copies are kept in the state directory, because a daemon may load every file beside the
//! original. They are named by their SHA-256 digest, so the same content is stored once.

use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{FileKind, Host};
use crate::text::{path, sha256};

/// Copies a file, and returns the path of the copy; `None` if the path is not a regular file.
pub(crate) fn keep(file: &str, host: &mut dyn Host) -> Result<Option<String>> {
    if host
        .stat(file)?
        .is_none_or(|it| it.kind != FileKind::Regular)
    {
        return Ok(None);
    }
    let state = host.volatile_directory();
    let state = state.ok_or_else(|| Error::invalid("neither HOME nor XDG_STATE_HOME is set"))?;
    let content = host.read_unfollowed(file, MAX_BYTES)?;
    let copy = path::join(&[&state, "backups", &sha256(&content)]);
    host.write_state(&copy, &content)?;
    remove_oldest(&copy, host)?;
    Ok(Some(copy))
}

/// Removes the oldest backups until the rest are within the size and count limits.
fn remove_oldest(newest: &str, host: &mut dyn Host) -> Result<()> {
    let directory = path::parent(newest);
    let mut copies = Vec::new();
    for name in host.list(&directory)? {
        let copy = path::join(&[&directory, &name]);
        if let Some(found) = host.stat(&copy)? {
            // The new copy sorts last even if the clock was set back.
            copies.push((copy == newest, found.modified, found.size, copy));
        }
    }
    copies.sort_unstable();
    let mut bytes = 0_u64;
    for (newer, (.., size, copy)) in copies.iter().rev().enumerate() {
        bytes = bytes.saturating_add(*size);
        if bytes > MAX_BYTES || newer >= MAX_COPIES {
            host.remove(copy)?;
        }
    }
    Ok(())
}

const MAX_BYTES: u64 = 16 << 20;
const MAX_COPIES: usize = 1_000;
