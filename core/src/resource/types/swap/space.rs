//! Inspects, creates and removes the file or device that backs a swap area.
//!
//! This module never changes a file that lacks a swap header, or a device that holds other data.

use alloc::format;
use alloc::string::String;

use super::header::Header;
use crate::error::{Error, LackKind, Result};
use crate::host::{Attributes, Disk, FileKind, Host, Stat};
use crate::resource::system::disk::{self, HIBERNATION, SWAP, disks, disks_mut};
use crate::resource::system::managed::with_parents;
use crate::resource::system::optional::{find, target_optional};
use crate::resource::system::paths::{make_parents, missing_parents};
use crate::resource::system::real_path;
use crate::text::path;

/// The file or device that a swap name resolves to.
pub(super) enum Space {
    /// A file, which need not exist.
    File(String),
    Device(String),
    /// A device that is missing, or that belongs to a system that is not running.
    Unseen,
}

/// A swap file that exists.
pub(super) struct SwapFile {
    pub(super) header: Header,
    pub(super) disk: Disk,
    pub(super) stat: Stat,
}

impl Space {
    /// Resolves a swap name to the real path of its file or device.
    pub(super) fn of(name: &str, host: &dyn Host) -> Result<Self> {
        if disk::is_out_of_reach(name, host)? {
            return Ok(Self::Unseen);
        }
        let found = disk::locate(name, host)?;
        if let Some(path) = &found
            && target_optional(path, host)?.is_some_and(|it| it.kind == disk::DEVICE)
        {
            return real_path::trusted(path, host).map(Self::Device);
        }
        match found {
            None if disk::is_device_name(name) => Ok(Self::Unseen),
            Some(_) if disk::is_device_name(name) => {
                Err(Error::invalid(format!("{name} is not a block device")))
            }
            _ => {
                let directory = real_path::trusted(&path::parent(name), host)?;
                Ok(Self::File(path::join(&[&directory, path::name(name)])))
            }
        }
    }

    pub(super) fn path(&self) -> Option<&str> {
        match self {
            Self::File(path) | Self::Device(path) => Some(path),
            Self::Unseen => None,
        }
    }
}

impl SwapFile {
    /// The swap file at a path; `None` if nothing is there.
    ///
    /// # Errors
    /// If the path exists but is not a swap file that can safely be changed.
    pub(super) fn at(path: &str, host: &dyn Host) -> Result<Option<Self>> {
        let Some(stat) = host.stat(path)? else {
            return Ok(None);
        };
        let refuse = |why: &str| Err(Error::invalid(format!("{path} is left unchanged: {why}")));
        match stat.kind {
            FileKind::Regular => {}
            FileKind::Symlink => return refuse("it is a symlink; use the path of its target"),
            FileKind::Directory | FileKind::Special(_) => return refuse("it is not a file"),
        }
        let disks = disks(host)?;
        let disk = disks.examine(path)?;
        match (disk::identify(path, disks)?, Header::read(path, disks)?) {
            (Some(HIBERNATION), _) => refuse("it has a hibernation image; resume from it first"),
            (Some(SWAP), Some(_)) if disk.has_hard_links => refuse("it has several hard links"),
            (Some(SWAP), Some(header)) => Ok(Some(Self { header, disk, stat })),
            _ => refuse("it exists, and is not a swap file"),
        }
    }

    /// Whether the kernel accepts the file.
    pub(super) fn is_usable(&self) -> bool {
        !self.disk.has_holes && !self.disk.is_copy_on_write && self.header.size <= self.disk.size
    }

    /// Whether the file is protected from other users, who could otherwise read process memory from
    /// it.
    pub(super) fn is_private(&self, path: &str, host: &dyn Host) -> bool {
        (self.stat.mode, self.stat.uid) == (0o600, host.current().0)
            || host.modeless(path).is_some()
    }
}

/// Gives the swap file mode 0600 and makes the current user its owner.
pub(super) fn protect(path: &str, host: &mut dyn Host) -> Result<()> {
    let private = Attributes {
        uid: Some(host.current().0),
        ..Attributes::of_mode(0o600)
    };
    host.set_attributes(path, &private).map(drop)
}

/// Fails if the file system cannot hold swap. Images are often built on an overlay, so an overlay
/// is rejected only if the swap is to be activated now.
pub(super) fn require_file_system(path: &str, is_for_now: bool, host: &dyn Host) -> Result<()> {
    let directory = directory(path, host)?;
    let volume = disks(host)?.volume(&directory)?;
    let above = with_parents(&directory).filter(|it| it.len() > 1);
    let point = find(above, |it| host.is_mount_point(it))?;
    let kind = match UNFIT.iter().find(|(magic, _)| *magic == volume.magic) {
        Some((_, name)) if is_for_now || *name != "overlay" => format!("of the type {name}"),
        // Also reject a temporarily writable file system: active swap would prevent remounting it
        // read-only.
        _ if volume.is_read_only || host.is_writable_for_now(point.unwrap_or("/")) => {
            "that is read-only".into()
        }
        _ => return Ok(()),
    };
    let text = format!("{path} is on a file system {kind}, which cannot hold swap");
    Err(of_file_system(text, path, &directory))
}

/// Builds an error about the file system of `directory`, the nearest existing ancestor of `path`. A
/// missing parent is recorded in the error, since an earlier resource may mount another file system
/// there.
fn of_file_system(text: String, path: &str, directory: &str) -> Error {
    let (error, parent) = (Error::invalid(text), path::parent(path));
    if parent == directory {
        return error;
    }
    error.lacking(LackKind::Path, &parent)
}

/// Whether there is enough space for the new file without removing the old one first.
///
/// # Errors
/// If the new file does not even fit in place of the old file.
pub(super) fn fits_beside(path: &str, size: u64, host: &dyn Host) -> Result<bool> {
    let directory = directory(path, host)?;
    let leftovers = disks(host)?.volume(&directory)?.leftovers;
    let free = host.free(&directory)?.saturating_add(leftovers);
    let free = free.saturating_sub(SPARE);
    let old = SwapFile::at(path, host)?.filter(|old| !old.disk.has_holes);
    let most = free.saturating_add(old.map_or(0, |old| old.disk.size));
    if size <= most {
        return Ok(size <= free);
    }
    let text = format!(
        "not enough space for {path}: it needs {} MiB, and {} MiB are free",
        size.div_ceil(1 << 20),
        most >> 20
    );
    Err(of_file_system(text, path, &directory).about("size"))
}

/// Creates a swap file, replacing any older one, which must be inactive.
pub(super) fn make(path: &str, header: Header, host: &mut dyn Host) -> Result<()> {
    if !fits_beside(path, header.size, host)? {
        remove(path, host)?;
    }
    make_parents(path, &Attributes::of_mode(0o755), host)?;
    let disks = disks_mut(host)?;
    // Preallocate only on ext4 and btrfs. Other file systems, such as xfs before Linux 4.18, may
    // treat preallocated blocks as holes.
    let may_reserve = [EXT4, BTRFS].contains(&disks.volume(&path::parent(path))?.magic);
    disks.allocate(path, &header.to_bytes(), header.size, may_reserve)
}

/// Removes a swap file without saving it in the journal, since an undo can recreate it.
pub(super) fn remove(path: &str, host: &mut dyn Host) -> Result<()> {
    if SwapFile::at(path, host)?.is_none() {
        return Ok(());
    }
    host.journal().inspect(|journal| journal.pass_over(path));
    host.remove(path)
}

/// Writes a swap header to the device at `path`, which must be blank or already hold swap.
pub(super) fn format(path: &str, header: Header, host: &mut dyn Host) -> Result<()> {
    // Time has passed since the decision, so the device is examined again.
    disk::needs_format(path, SWAP, host)?;
    disks_mut(host)?.write_at(path, 0, &header.to_bytes())
}

/// The nearest existing ancestor directory of a path.
fn directory(path: &str, host: &dyn Host) -> Result<String> {
    Ok(path::parent(
        missing_parents(path, host)?.pop().unwrap_or(path),
    ))
}

/// The bytes that stay free, so that `/etc/fstab` can still be written.
const SPARE: u64 = 1 << 20;

// File system magic numbers from statfs(2).
const EXT4: u32 = 0xef53;
const BTRFS: u32 = 0x9123_683e;
const UNFIT: [(u32, &str); 8] = [
    (0x0102_1994, "tmpfs"),
    (0x8584_58f6, "ramfs"),
    (0x794c_7630, "overlay"),
    (0x72b6, "jffs2"),
    (0x2405_1905, "ubifs"),
    (0x7371_7368, "squashfs"),
    (0x2fc1_2fc1, "zfs"),
    (0x0102_1997, "9p"),
];
