//! The file systems that commit all names and attributes in one order, after the data that their
//! device has accepted.
//!
//! No manual promises that, so `cargo xtask powercut` must replay the block writes of each entry.
//! The same way corrupts btrfs, and ext4 without a journal.

use std::fs;
use std::os::fd::BorrowedFd;
use std::path::Path;

use ccm_core::text::mount_table::Info;
use nix::sys::stat::{major, minor};

use crate::os::kernel;
use crate::os::wide::fstatfs;
use crate::writable::mount_table;

/// Whether the file system of `place`, which is on `device`, is known to keep the order.
pub(super) fn keeps_order(place: BorrowedFd<'_>, device: u64) -> bool {
    let number = || format!("{}:{}", major(device as _), minor(device as _));
    let is_listed = match fstatfs(place).map(|system| system.magic) {
        Ok(EXT4) => has_plain_journal(&number()) == Some(true),
        Ok(XFS) => has_one_device(&number()),
        _ => false,
    };
    // Before Linux 5.2, `sync_file_range` may skip a page that is busy.
    is_listed && kernel::is_at_least([5, 2])
}

/// Whether an ext4 has its journal on the same device, and empties the cache before each commit.
fn has_plain_journal(number: &str) -> Option<bool> {
    let device = fs::read_link(format!("/sys/dev/block/{number}")).ok()?;
    let name = device.file_name()?.to_str()?;
    // An internal journal is the inode 8.
    let is_internal = Path::new(&format!("/proc/fs/jbd2/{name}-8")).exists();
    let options = || fs::read_to_string(format!("/proc/fs/ext4/{name}/options"));
    Some(is_internal && !options().is_ok_and(|options| options.contains("journal_async_commit")))
}

/// Whether an XFS has its log and all its data on the same device.
fn has_one_device(number: &str) -> bool {
    let table = mount_table();
    let mut mounts = table.lines().filter_map(Info::parse);
    let own = mounts.find(|mount| mount.number == number);
    own.is_some_and(|own| {
        !own.super_options.contains("logdev=") && !own.super_options.contains("rtdev=")
    })
}

const EXT4: u32 = 0xef53;
const XFS: u32 = 0x5846_5342;
