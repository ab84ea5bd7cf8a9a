//! The limits for files that are written ahead of their turn, and flushed together: the groups of
//! a copied directory, and spare files.

use std::os::fd::{AsFd, OwnedFd};

use nix::sys::sysinfo::sysinfo;
use rustix::fs::ioctl_getflags;

use super::extended::{Attribute, Holder};
use super::remove::{self, Mount};
use crate::os::wide::{FileSystem, fstat};

/// What such files may take. They leave most of the free space to the journal and to other
/// programs, and most of the memory too, since a file system may be in RAM.
pub(super) struct Room {
    pub(super) bytes: u64,
    pub(super) inodes: u64,
}

impl Room {
    pub(super) fn on(system: &FileSystem) -> Self {
        let free = system.blocks_available.saturating_mul(system.block_size);
        let memory = sysinfo().map_or(0, |info| info.ram_total());
        // Some file systems have no fixed number of inodes, and report none.
        let inodes = if system.files == 0 {
            u64::MAX
        } else {
            system.files_free / 4
        };
        Self {
            bytes: MOST_BYTES.min(free / 4).min(memory / 32),
            inodes,
        }
    }
}

/// What a new file can inherit from its directory. A file that is created in one directory and
/// moved to another needs both to agree in this.
#[derive(PartialEq, Eq)]
pub(super) struct Inherited {
    mount: Mount,
    /// Differs between the subvolumes of btrfs.
    device: u64,
    gid: u32,
    is_setgid: bool,
    flags: u32,
    /// Includes the default ACL and the SELinux label.
    extended: Vec<Attribute>,
}

impl Inherited {
    /// Examines the directory of `path`. `None` if a user's directory has a default ACL, which a
    /// new file keeps or loses depending on its owner.
    pub(super) fn of(directory: &OwnedFd, path: &str) -> Option<Self> {
        let status = fstat(directory).ok()?;
        let extended = Holder::Open(directory.as_fd()).read(path).ok()?;
        let is_default_acl = |(name, _): &Attribute| name == b"system.posix_acl_default";
        if status.st_uid != 0 && extended.iter().any(is_default_acl) {
            return None;
        }
        Some(Self {
            mount: remove::status(directory, c".").ok()?.1,
            device: status.st_dev,
            gid: status.st_gid,
            is_setgid: status.st_mode & 0o2000 != 0,
            flags: ioctl_getflags(directory).map_or(0, |flags| flags.bits() & !LAYOUT_FLAGS),
            extended,
        })
    }
}

/// Fewer changes are flushed singly, because `syncfs` also waits for other programs.
pub(super) const MANY: usize = 16;
/// The maximum size of the files that are written ahead.
const MOST_BYTES: u64 = 32 << 20;
/// The flags of `lsattr` that only say how a directory is stored: indexed, in extents, inline.
const LAYOUT_FLAGS: u32 = 0x1000 | 0x8_0000 | 0x1000_0000;
