//! Files that ccm keeps between runs, such as the versions of bundles that were applied.
//!
//! Names are relative to the state directory: `/var/lib/ccm`, or `$XDG_STATE_HOME/ccm` for a user
//! who is not root. It is created when something is stored in it for the first time. Where `/var` is
//! RAM, it is `/etc/ccm-state`: see `place`.

pub(crate) mod place;
pub(crate) mod until_boot;

pub use place::{keep_over_upgrades, leave_ram, usual_directory};

use ccm_core::host::{Files, Storage};
use ccm_core::text::path;
use ccm_core::{Error, Result};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::{Linux, root, trusted};

/// The text of a file; `None` if it does not exist, or for a user without a state directory.
///
/// # Errors
/// If another user could have written the file, or it cannot be read.
pub fn read(name: &str, limit: u64) -> Result<Option<String>> {
    let Some(path) = path_of(name) else {
        return Ok(None);
    };
    trusted::text(&path::parent(&path), path::name(&path), limit)
}

/// Whether a file exists, even if it cannot be read or trusted.
#[must_use]
pub fn has(name: &str) -> bool {
    path_of(name).is_some_and(|path| std::fs::symlink_metadata(path).is_ok())
}

/// Like [`read`], but returns the file's raw bytes.
pub(crate) fn bytes(name: &str, limit: u64) -> Result<Option<Vec<u8>>> {
    match path_of(name) {
        Some(path) => trusted::bytes(&path::parent(&path), path::name(&path), limit),
        None => Ok(None),
    }
}

/// Stores a file. Nothing is written if it has that content already.
///
/// # Errors
/// If the file cannot be stored. The old file is kept then.
pub fn write(name: &str, content: &[u8], host: &mut Linux) -> Result<()> {
    let path = path_of(name).ok_or_else(|| {
        Error::invalid("no state directory: neither HOME nor XDG_STATE_HOME is set")
    })?;
    if bytes(name, content.len() as u64).is_ok_and(|known| known.as_deref() == Some(content)) {
        return Ok(());
    }
    host.write_state(&path, content)
}

/// Maximum size of a record in bytes. It also limits how deep the JSON reader can recurse.
const RECORD: usize = 64;

/// Reads a small record of numbers, which is stored as JSON; `None` if it does not exist.
///
/// # Errors
/// As [`read`], and if the record is damaged.
pub fn read_record<T: DeserializeOwned>(name: &str) -> Result<Option<T>> {
    let parse = |json: Vec<u8>| match serde_json_core::from_slice(&json) {
        Ok((record, _length)) => Ok(record),
        Err(_) => Err(Error::invalid(format!("the state file {name} is damaged"))),
    };
    bytes(name, RECORD as u64)?.map(parse).transpose()
}

/// Stores a small record as a line of JSON.
///
/// # Errors
/// As [`write()`], and if the record is too large.
pub fn write_record(name: &str, record: &impl Serialize, host: &mut Linux) -> Result<()> {
    let mut json = [0; RECORD - 1];
    let length = serde_json_core::to_slice(record, &mut json)
        .map_err(|_| Error::limit(format!("the state file {name} is too large")))?;
    write(name, &[&json[..length], b"\n"].concat(), host)
}

/// Removes a file.
///
/// # Errors
/// If the file exists and cannot be removed.
pub fn remove(name: &str, host: &mut Linux) -> Result<()> {
    path_of(name).map_or(Ok(()), |path| host.remove(&path))
}

/// Whether a boot is known to empty the state directory.
#[must_use]
pub fn is_lost_at_boot() -> bool {
    trusted::state().is_some_and(|directory| place::is_lost_at_boot(&directory) == Some(true))
}

/// Whether a boot is known to remove the file `name`, whose folder may be a link to a disk.
#[must_use]
pub fn loses_at_boot(name: &str) -> bool {
    path_of(name).is_some_and(|path| place::storage(&path::parent(&path)) != Storage::Disk)
        && !root::is_offline()
}

/// Flushes all file systems, also after `--no-sync`.
pub fn sync_disks() {
    nix::unistd::sync();
}

fn path_of(name: &str) -> Option<String> {
    trusted::state().map(|directory| path::join(&[&directory, name]))
}
