//! Chooses the directory for a site's files by their size.
//!
//! `/tmp` comes first, since it is often in RAM and spares the flash. A site that does not fit
//! there, or would take most of the memory, goes to the next directory that has room.

use std::path::{Path, PathBuf};

use ccm_core::error::Cause;
use ccm_core::{Error, Result};
use nix::unistd::{AccessFlags, access, geteuid};

use super::folder::{PrivateFolder, directories, remove_abandoned_in};
use crate::os::errno::refusal;
use crate::os::wide::{statfs, statvfs};
use crate::state::place::is_in_ram;
use crate::{environment, facts, root};

/// How well files fit into a directory. Any directory with a better fit is preferred.
#[derive(Clone, Copy, Debug)]
pub(super) enum Fit {
    /// The machine keeps a quarter of its available memory, or room to install the files.
    Easy,
    /// The files may take all of the disk, or all of the available memory.
    Tight,
    /// The kernel may have to swap, and to drop all its caches.
    Barely,
}

pub(super) const FITS: [Fit; 3] = [Fit::Easy, Fit::Tight, Fit::Barely];

/// The number of bytes that a directory can take, for each [`Fit`].
#[derive(Clone, Copy, Debug)]
pub(super) struct Room([u64; 3]);

impl Room {
    pub(super) const UNLIMITED: Self = Self([u64::MAX; 3]);

    pub(super) fn bytes(self, fit: Fit) -> u64 {
        self.0[fit as usize]
    }

    /// Measures a directory. `is_first` means that small sites go there too.
    fn of(directory: &Path, is_first: bool) -> Option<Self> {
        let disk = statvfs(directory).ok()?;
        let mut free = crate::files::free(directory).ok()?;
        if is_first && geteuid().is_root() {
            // Root can use the reserved blocks, and may be repairing a full disk.
            free = free.max(disk.blocks_free.saturating_mul(disk.fragment_size));
        }
        // The site's scripts could not run there. `/run` is often mounted in this way.
        let is_unfit = !is_first && statfs(directory).ok()?.is_noexec;
        if !is_in_ram(directory)? {
            // The run may copy the files to the same disk.
            let easy = if is_first { free } else { free / 2 };
            return Some(Self([if is_unfit { 0 } else { easy }, free, free]));
        }
        let memory = facts::spare_memory();
        let is_chosen = root::is_entered() || environment::TMPDIR.path().is_some();
        let easy = if is_first && is_chosen {
            memory.at_most
        } else if is_unfit {
            0
        } else {
            SMALL.max(memory.available / 4 * 3)
        };
        let limits = [easy, memory.available, memory.at_most];
        Some(Self(limits.map(|limit| limit.min(free))))
    }
}

impl PrivateFolder {
    /// Creates a folder in the directory for temporary files that suits this many bytes best.
    pub(crate) fn with_room(bytes: u64) -> Result<Self> {
        let found = FITS.iter().find_map(|fit| find(bytes, *fit));
        found
            .map(|(folder, _)| folder)
            .ok_or_else(|| no_room(bytes))
    }
}

/// Creates a folder in the first directory into which `bytes` fit in this way.
pub(super) fn find(bytes: u64, fit: Fit) -> Option<(PrivateFolder, Room)> {
    candidates().enumerate().find_map(|(index, directory)| {
        remove_abandoned_in(&directory);
        let room = Room::of(&directory, index == 0).filter(|room| room.bytes(fit) >= bytes)?;
        Some((PrivateFolder::create_in(&directory).ok()?, room))
    })
}

pub(super) fn no_room(bytes: u64) -> Error {
    let names = candidates().map(|directory| directory.to_string_lossy().into_owned());
    let names: Vec<String> = names.collect();
    let text = format!(
        "none has room for the manifest's files (at least {} KiB)",
        bytes.div_ceil(1024)
    );
    refusal("write to", names.join(", "), Cause::Full, text)
}

fn candidates() -> impl Iterator<Item = PathBuf> {
    let is_writable = |directory: &PathBuf| access(directory, AccessFlags::W_OK).is_ok();
    // With `--root`, the later directories are on the disk, where a killed run must leave nothing.
    let count = if root::is_entered() { 1 } else { usize::MAX };
    directories().filter(is_writable).take(count)
}

/// This many bytes always stay in RAM. Small routers report almost no available memory.
const SMALL: u64 = 1 << 20;
