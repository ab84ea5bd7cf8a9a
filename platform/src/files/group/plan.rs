//! Decides which changes form a group.
//!
//! Errors only end a group here. The change is then made singly, which reports them.

use std::os::fd::AsFd;

use ccm_core::host::{Operation, PathChange};

use super::{Branch, Group};
use crate::Linux;
use crate::files::ahead::{Inherited, MANY, Room};
use crate::files::overlay::{self, OVERLAY};
use crate::files::target::Target;
use crate::files::{order, remove};
use crate::open::split;
use crate::os::wide::{FileSystem, descriptor_limit, fstatfs, stat};
use crate::writable::remount;

/// Whether there are enough changes for groups, and enough descriptors.
pub(super) fn may_group(machine: &Linux, changes: &[PathChange]) -> bool {
    (changes.len() >= MANY || has_costly_links(machine, changes))
        && descriptor_limit().is_ok_and(|limit| limit >= DESCRIPTORS)
        && !would_flush_the_site(machine, changes)
}

/// Whether the changes come from a site that is unpacked on their own disk, where a group would write
/// all of it. Single changes need few flushes too, if that disk keeps their order.
fn would_flush_the_site(machine: &Linux, changes: &[PathChange]) -> bool {
    let is_on_its_disk = |source: String| {
        let first = open(machine, &changes[0].path)?;
        let device = order::deferring_device(first.directory.as_fd())?;
        Some(stat(&source).ok()?.st_dev == device)
    };
    let source = changes.iter().find_map(PathChange::source);
    changes.len() <= MOST_SINGLE
        && (source.filter(|source| machine.confined.is_private(source)))
            .and_then(is_on_its_disk)
            .unwrap_or(false)
}

/// Whether there are several new symlinks on an overlay with an unknown upper layer. Made singly,
/// each would flush the whole file system, which in a container is that of the host.
fn has_costly_links(machine: &Linux, changes: &[PathChange]) -> bool {
    let is_link = |change: &&PathChange| matches!(change.operation, Operation::Link(_));
    changes.iter().filter(is_link).count() > 1
        && open(machine, &changes[0].path)
            .is_some_and(|first| order::has_unknown_upper_layer(first.directory.as_fd()))
}

/// The group at the start of `changes`. `None` if the first change must be made singly.
pub(super) fn first_group<'a>(machine: &Linux, changes: &'a [PathChange]) -> Option<Group<'a>> {
    let first = open(machine, &changes.first()?.path)?;
    let system = fstatfs(first.directory.as_fd()).ok()?;
    let reports_errors = match (system.magic, crate::os::kernel::is_at_least([5, 8])) {
        // An overlay does not pass on the errors of its upper layer. An old one may not even
        // flush that layer.
        (OVERLAY, true) if has_suitable_upper_layer(split(first.path).0) => false,
        (magic, is_recent) if FILE_SYSTEMS.contains(&magic) => is_recent,
        _ => return None,
    };
    let inherited = Inherited::of(&first.directory, first.path)?;
    let mut left = fitting(changes, &system);
    let (mut branches, mut count, mut checked) = (Vec::new(), 0, split(first.path).0);
    while let Some((top, rest)) = left.split_first() {
        let (directory, _) = split(&top.path);
        let is_alike = |target: Target<'_>| {
            Inherited::of(&target.directory, target.path).as_ref() == Some(&inherited)
        };
        if (directory != checked && !open(machine, &top.path).is_some_and(is_alike))
            || is_on_other_mount(machine, top)
        {
            break;
        }
        let prefix = format!("{}/", top.path);
        let is_inside = |change: &&PathChange| {
            top.operation == Operation::MakeDirectory && change.path.starts_with(&prefix)
        };
        let (contents, rest) = rest.split_at(rest.iter().take_while(is_inside).count());
        branches.push(Branch { top, contents });
        count += 1 + contents.len();
        (left, checked) = (rest, directory);
    }
    (count >= SMALLEST || has_costly_links(machine, &changes[..count])).then(|| Group {
        changes: &changes[..count],
        branches,
        first,
        reports_errors,
    })
}

/// Whether an overlay stores its changes on one of the [`FILE_SYSTEMS`]. A container's upper layer is
/// out of reach, and is taken to be on such a file system.
fn has_suitable_upper_layer(directory: &str) -> bool {
    let real = std::fs::canonicalize(directory).unwrap_or_default();
    overlay::upper(&real).is_none_or(|upper| FILE_SYSTEMS.contains(&upper.magic))
}

/// Opens the directory of a path, and removes the leftovers of killed runs from it.
fn open<'a>(machine: &Linux, path: &'a str) -> Option<Target<'a>> {
    machine.reach(path).ok()?;
    remount::before_write(path).ok()?;
    machine.target(path).ok()
}

/// Whether a change may reach a file system that the group does not flush.
fn is_on_other_mount(machine: &Linux, change: &PathChange) -> bool {
    machine.reach(&change.path).is_err()
        || (change.operation == Operation::SetAttributes
            && remove::is_mount_point(&change.path).unwrap_or(true))
}

/// The first changes that can be staged together.
fn fitting<'a>(changes: &'a [PathChange], system: &FileSystem) -> &'a [PathChange] {
    let room = Room::on(system);
    let mut needed = 0_u64;
    let fits = |change: &&PathChange| {
        needed = needed.saturating_add(match change.operation {
            Operation::Copy { size, .. } => size.saturating_add(system.block_size),
            Operation::MakeDirectory | Operation::Link(_) => system.block_size,
            Operation::SetAttributes | Operation::Remove | Operation::RemoveTree => 0,
        });
        needed <= room.bytes
    };
    let most = LARGEST.min(room.inodes) as usize;
    &changes[..changes.iter().take(most).take_while(fits).count()]
}

/// A group of fewer changes would save no flushes.
const SMALLEST: usize = 5;
/// Above this number, single changes cost more than writing the unpacked site.
const MOST_SINGLE: usize = 1000;
/// The maximum number of changes in a group.
const LARGEST: u64 = 1024;
/// The lowest limit of open files with which a staging directory is used.
const DESCRIPTORS: u64 = 32;
/// The file systems on which `syncfs` can replace `fsync`: ext2 to ext4, XFS, btrfs, F2FS, UBIFS
/// and tmpfs. FAT needs its flushes in order, and FUSE may ignore the call. JFFS2 renames in two
/// steps, so after a power cut a staged folder can have both names.
const FILE_SYSTEMS: [u32; 6] = [
    0xef53,
    0x5846_5342,
    0x9123_683e,
    0xf2f5_2010,
    0x2405_1905,
    0x0102_1994,
];
