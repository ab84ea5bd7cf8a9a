//! The file systems that commit all names and attributes in one order, after the data that their
//! device has accepted.
//!
//! No manual promises that, so `cargo xtask powercut-blocks` must test each one.
//! The same way corrupts btrfs, and ext4 without a journal or with fast commits.

use std::fs;
use std::os::fd::BorrowedFd;
use std::os::unix::fs::FileExt;
use std::path::Path;

use ccm_core::text::mount_table::Info;
use nix::sys::stat::{major, minor};

use crate::os::kernel;
use crate::os::wide::{fstatfs, stat};
use crate::writable::mount_table;

/// Whether the file system of `place`, which is on `device`, is known to keep the order.
pub(super) fn keeps_order(place: BorrowedFd<'_>, device: u64) -> bool {
    let is_listed = match fstatfs(place).map(|system| system.magic) {
        Ok(EXT4) => journaled_name(device).is_some_and(|name| has_plain_commits(&name, device)),
        Ok(XFS) => has_one_device(device),
        _ => false,
    };
    // Before Linux 5.2, `sync_file_range` may skip a page that is busy.
    is_listed && kernel::is_at_least([5, 2])
}

/// The kernel's name of a device, if it has an ext4 that is mounted with an internal journal.
pub(super) fn journaled_name(device: u64) -> Option<String> {
    let link = fs::read_link(format!("/sys/dev/block/{}", number(device))).ok()?;
    let name = link.file_name()?.to_str()?;
    // An internal journal is the inode 8.
    let journal = format!("/proc/fs/jbd2/{name}-8");
    Path::new(&journal).exists().then(|| name.to_owned())
}

/// Whether each commit of an ext4 is whole, and first empties the device's cache.
fn has_plain_commits(name: &str, device: u64) -> bool {
    let options = fs::read_to_string(format!("/proc/fs/ext4/{name}/options"));
    // Only the superblock shows whether there are fast commits.
    compatible_features(name, device).is_some_and(|features| features & FAST_COMMIT == 0)
        && !options.is_ok_and(|options| options.contains("journal_async_commit"))
}

fn compatible_features(name: &str, device: u64) -> Option<u32> {
    let (path, mut bytes) = (format!("/dev/{name}"), [0; 4]);
    stat(&path).ok().filter(|node| node.st_rdev == device)?;
    let disk = fs::File::open(path).ok()?;
    disk.read_exact_at(&mut bytes, COMPATIBLE_FEATURES).ok()?;
    Some(u32::from_le_bytes(bytes))
}

/// Whether an XFS has its log and all its data on the same device.
fn has_one_device(device: u64) -> bool {
    let (table, number) = (mount_table(), number(device));
    let mut mounts = table.lines().filter_map(Info::parse);
    let own = mounts.find(|mount| mount.number == number);
    own.is_some_and(|own| {
        !own.super_options.contains("logdev=") && !own.super_options.contains("rtdev=")
    })
}

/// The number of a device as the kernel writes it, such as `8:1`.
pub(super) fn number(device: u64) -> String {
    format!("{}:{}", major(device as _), minor(device as _))
}

pub(super) const EXT4: u32 = 0xef53;
const XFS: u32 = 0x5846_5342;
/// The offset of `s_feature_compat` on a device with ext4.
const COMPATIBLE_FEATURES: u64 = 1024 + 0x5c;
const FAST_COMMIT: u32 = 0x400;
