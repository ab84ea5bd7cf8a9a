//! Finds ext2 and ext4 without a journal, also as the upper layer of an overlay.
//!
//! There a directory and the inodes that it names reach the disk in any order.

use std::cell::RefCell;
use std::io::ErrorKind;
use std::os::fd::BorrowedFd;
use std::path::{Path, PathBuf};

use super::file_systems::{EXT4, journaled_name};
use crate::files::attributes::descriptor_path;
use crate::files::overlay::{self, OVERLAY};
use crate::files::remove::mount_point_of;
use crate::os::wide::{fstat, fstatfs, lstatat, stat};

/// What is known about the file system that stores the changes of a directory.
#[derive(Clone)]
enum Store {
    /// Anything but ext2 and ext4 without a journal.
    Other,
    NoJournal,
    /// The directory `upper` has no journal, and is the upper layer of the overlay at `point`.
    UpperWithoutJournal {
        point: PathBuf,
        upper: PathBuf,
    },
    /// An upper layer that is out of reach, as in a container. It counts as lacking a journal.
    UnknownUpper,
}

thread_local! {
    /// The overlays that were examined since the last command, by their device.
    static OVERLAYS: RefCell<Vec<(u64, Store)>> = const { RefCell::new(Vec::new()) };
}

/// Whether the changes of a directory may be stored on an ext2 or ext4 without a journal.
pub(in crate::files) fn may_lack_journal(directory: BorrowedFd<'_>) -> bool {
    !matches!(store(directory), Store::Other)
}

/// Whether a directory is on an overlay whose upper layer is out of reach, and may lack a journal.
pub(in crate::files) fn has_unknown_upper_layer(directory: BorrowedFd<'_>) -> bool {
    matches!(store(directory), Store::UnknownUpper)
}

/// Whether a file must get a [`SecondName`](crate::files::temporary::SecondName) before it is
/// replaced.
pub(in crate::files) fn needs_second_name(directory: BorrowedFd<'_>, name: &str) -> bool {
    // A hard link copies a file of a lower layer up, although no rename can free that file.
    let is_small = || lstatat(directory, name).is_ok_and(|old| old.st_size <= LARGEST_COPY_UP);
    match store(directory) {
        Store::Other => false,
        Store::NoJournal => true,
        Store::UpperWithoutJournal { point, upper } => {
            let is_missing = |below: &Path| {
                let found = upper.join(below).join(name).symlink_metadata();
                found.is_err_and(|error| error.kind() == ErrorKind::NotFound)
            };
            let real = real_path(directory).unwrap_or_default();
            is_small() || !real.strip_prefix(point).is_ok_and(is_missing)
        }
        Store::UnknownUpper => is_small(),
    }
}

/// Forgets the overlays, since another file system may get the device number of one.
pub(super) fn forget() {
    OVERLAYS.take();
}

fn store(directory: BorrowedFd<'_>) -> Store {
    if super::deferring_device(directory).is_some() {
        return Store::Other;
    }
    let Ok(system) = fstatfs(directory) else {
        return Store::Other;
    };
    let device = || fstat(directory).ok().map(|status| status.st_dev);
    match system.magic {
        EXT4 if device().is_some_and(|device| journaled_name(device).is_none()) => Store::NoJournal,
        // An overlay reports the inodes of its upper layer. JFFS2, UBIFS and btrfs count none, so
        // a full flash is never asked for the room of a copy-up.
        OVERLAY if system.files > 0 => {
            device().map_or(Store::UnknownUpper, |device| cached(directory, device))
        }
        _ => Store::Other,
    }
}

/// Examines an overlay only once, since that reads the mount table.
fn cached(directory: BorrowedFd<'_>, device: u64) -> Store {
    OVERLAYS.with_borrow_mut(|overlays| {
        if let Some((_, store)) = overlays.iter().find(|(known, _)| *known == device) {
            return store.clone();
        }
        let store = upper_layer(directory).unwrap_or(Store::UnknownUpper);
        overlays.push((device, store.clone()));
        store
    })
}

fn upper_layer(directory: BorrowedFd<'_>) -> Option<Store> {
    let point = PathBuf::from(mount_point_of(real_path(directory)?.to_str()?));
    let layer = overlay::upper(&point)?;
    if layer.magic != EXT4 || journaled_name(stat(&layer.work).ok()?.st_dev).is_some() {
        return Some(Store::Other);
    }
    let upper = layer.path;
    Some(Store::UpperWithoutJournal { point, upper })
}

fn real_path(directory: BorrowedFd<'_>) -> Option<PathBuf> {
    std::fs::read_link(descriptor_path(directory)).ok()
}

/// The size in bytes of the largest file that a second name may copy up.
const LARGEST_COPY_UP: u64 = 64 << 10;
