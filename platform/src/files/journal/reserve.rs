//! Reserves the space for an undo on file systems without `fallocate`, such as JFFS2 and UBIFS.
//!
//! When these are full, even a rename fails, and only removing works. So an open run has a file
//! that its undo removes first. The bytes are random, since both file systems compress.

use std::fs::{self, File};
use std::io::{self, Write};
use std::os::fd::AsFd;
use std::os::unix::fs::OpenOptionsExt;

use ccm_core::Result;
use nix::unistd::geteuid;
use rustix::fs::{FallocateFlags, fallocate};
use rustix::io::Errno;

use super::runs::{Run, State, directory};
use crate::files::overlay;
use crate::os::clock::random;
use crate::os::errno::io_fault;
use crate::os::kernel;
use crate::os::wide::fstatfs;

/// Writes the reserve of a run that has just begun, unless its journal can reserve space itself. The
/// boot script cannot free the space of a journal, so a trial that `has_script` always gets a reserve.
///
/// # Errors
/// When the reserve does not fit.
pub fn create(number: u64, has_script: bool) -> Result<()> {
    let state = State::Running;
    let mut options = File::options();
    let journal = options.append(true).open(Run { number, state }.path()?);
    let probe = journal.map(|file| fallocate(file, FallocateFlags::KEEP_SIZE, 0, 1));
    if !has_script && !matches!(probe, Ok(Err(Errno::OPNOTSUPP))) {
        return Ok(());
    }
    let path = path();
    let file = options.create(true).mode(0o600).open(&path);
    file.and_then(|file| fill(&file, 0)).map_err(|error| {
        release();
        io_fault("write", path, &error).doing("reserving space for an undo")
    })
}

/// Enlarges the reserve, if there is one, so that the files in a journal of `new` bytes can be
/// restored. `old` is the length of the journal so far.
pub(super) fn grow(old: u64, new: u64) -> io::Result<()> {
    if old / CHUNK == new / CHUNK {
        return Ok(());
    }
    let file = File::options().append(true).open(path());
    file.map_or(Ok(()), |file| fill(&file, new))
}

/// Frees the reserved space.
pub fn release() {
    // Ignore errors: most runs have no reserve.
    // An earlier release may have left one in the `workdir` of an old kernel.
    for path in in_workdir().into_iter().chain([in_state()]) {
        let _ = fs::remove_file(path);
    }
}

fn fill(mut file: &File, journal: u64) -> io::Result<()> {
    // JFFS2 collects garbage only once there is an erase block of it, plus 1 % of the flash.
    let size = fstatfs(file.as_fd()).map(|it| it.blocks.saturating_mul(it.block_size))?;
    let share = if size <= LARGEST_JFFS2 { size / 100 } else { 0 };
    let wanted = LEAST.max(LEAST / 4 * 3 + share) + journal;
    let mut bytes = vec![0; CHUNK as usize];
    for _ in file.metadata()?.len() / CHUNK..wanted / CHUNK {
        random(&mut bytes);
        file.write_all(&bytes)?;
    }
    file.sync_data()
}

/// An overlay that is full at boot is mounted read-only, so nothing in it could be removed. But the
/// kernel first empties `work` in its `workdir`, and thereby releases a reserve that is there.
/// Before 4.8, Linux mounts the overlay read-only if it finds a file there.
fn path() -> String {
    let in_workdir = kernel::is_at_least([4, 8]).then(in_workdir);
    in_workdir.flatten().unwrap_or_else(in_state)
}

fn in_workdir() -> Option<String> {
    let real = fs::canonicalize(directory().ok()?).ok()?;
    let upper = overlay::upper(&real).filter(|_| geteuid().is_root())?;
    Some(upper.work + "/work/ccm-reserve")
}

fn in_state() -> String {
    directory().unwrap_or_default() + "/reserve"
}

/// Two erase blocks of NOR flash, in bytes. One is not enough.
const LEAST: u64 = 128 << 10;
/// The reserve grows in steps of this many bytes.
const CHUNK: u64 = 16 << 10;
/// A larger file system is assumed not to be JFFS2.
const LARGEST_JFFS2: u64 = 64 << 20;
