//! Names the content of a disk by its magic numbers. To add a kind, add a row to [`SIGNATURES`].
//!
//! A kind that is missing here does no harm: `blank` refuses a disk with any data.

use alloc::vec;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::Disks;

pub(crate) const SWAP: &str = "swap";
pub(crate) const HIBERNATION: &str = "a hibernation image";
pub(super) const UNFINISHED: &str = "an unfinished file system";
pub(super) const TABLE: &str = "a partition table";
/// The possible memory page sizes. The swap signature is at the end of the first page.
pub(crate) const PAGE_SIZES: [usize; 5] = [4 << 10, 8 << 10, 16 << 10, 32 << 10, 64 << 10];

/// Identifies a disk's content, as a phrase that can follow "it has" in a message. For a file
/// system, this is its type name.
pub(crate) fn identify(path: &str, disks: &dyn Disks) -> Result<Option<&'static str>> {
    let size = disks.examine(path)?.size;
    let (head, tail) = (Part::head(path, disks)?, Part::tail(path, size, disks)?);
    // Check for RAID first, since a mirror member looks like the file system it contains. Metadata
    // versions 1.0 and 0.90 are at the end of the disk.
    let at_end = [
        size.saturating_sub(8 << 10) & !0xfff,
        (size & !0xffff).saturating_sub(64 << 10),
    ];
    let places = [
        (&head, 0),
        (&head, 4096),
        (&tail, at_end[0]),
        (&tail, at_end[1]),
    ];
    let is_raid = |(part, at): (&Part, u64)| RAID.iter().any(|magic| part.has(at, magic));
    if places.into_iter().any(is_raid) {
        return Ok(Some("a member of a RAID"));
    }
    let found = SIGNATURES
        .iter()
        .find(|(_, at, magic)| head.has(*at, magic));
    let ends_page = |magic: &[u8]| PAGE_SIZES.iter().any(|it| head.has(*it as u64 - 10, magic));
    let is_table_at = |distance| tail.has(size.saturating_sub(distance), b"EFI PART");
    Ok(match found.map(|(name, ..)| *name) {
        // Prefer the partition table: these file systems leave the first sector unused, so their
        // signature survives later partitioning.
        Some("ext4" | "btrfs" | "f2fs") if has_partitions(&head) => Some(TABLE),
        Some("ext4") => Some(ext_version(&head)),
        // Byte 126 is the "in progress" flag, which mkfs.xfs clears as its last step.
        Some("xfs") if !head.has(126, b"\0") => Some(UNFINISHED),
        Some(name) => Some(name),
        None if SUSPENDED.into_iter().any(ends_page) => Some(HIBERNATION),
        None if ends_page(b"SWAPSPACE2") => Some(SWAP),
        None if is_table_at(512) || is_table_at(4096) => Some("the backup of a partition table"),
        None => None,
    })
}

/// Whether [`identify`] can recognize the file system type `fstype`.
pub(crate) fn is_known(fstype: &str) -> bool {
    ["ext2", "ext3"].contains(&fstype) || SIGNATURES.iter().any(|(name, ..)| *name == fstype)
}

/// Whether a disk has a header of a known kind whose magic number was set to zero, as wipefs does.
pub(super) fn is_wiped(path: &str, disks: &dyn Disks) -> Result<bool> {
    let head = Part::head(path, disks)?;
    let mut rows = WIPED.iter();
    Ok(rows.any(|(magic, at, rest)| head.has(*magic, b"\0\0") && head.has(*at, rest)))
}

/// Whether the first sector has a partition, and not only the code of a boot loader.
fn has_partitions(head: &Part) -> bool {
    // A valid MBR entry has a boot flag of 0 or 0x80, a nonzero type and a nonzero start sector.
    let is_entry = |it: &[u8; 16]| it[0] & 0x7f == 0 && it[4] != 0 && it[8..12] != [0; 4];
    let entries = head.bytes.get(0x1be..0x1fe).unwrap_or_default();
    head.has(0x1fe, b"\x55\xaa") && entries.as_chunks().0.iter().any(is_entry)
}

/// Tells ext2, ext3 and ext4 apart. The three versions share a magic number, and differ in their
/// features.
fn ext_version(head: &Part) -> &'static str {
    let features = |at| {
        let bytes = head.bytes.get(at..).and_then(<[u8]>::first_chunk);
        bytes.map_or(0, |bytes| u32::from_le_bytes(*bytes))
    };
    let (compatible, incompatible, read_only) = (features(0x45c), features(0x460), features(0x464));
    if incompatible & 0x8 != 0 {
        "the journal of a file system"
    } else if incompatible & !0x16 != 0 || read_only & !0x7 != 0 {
        "ext4"
    } else if compatible & 0x4 != 0 {
        "ext3"
    } else {
        "ext2"
    }
}

/// The bytes at the start or the end of a disk.
struct Part {
    offset: u64,
    bytes: Vec<u8>,
}

impl Part {
    fn head(path: &str, disks: &dyn Disks) -> Result<Self> {
        Self::read(path, 0, disks.examine(path)?.size.min(READ), disks)
    }

    fn tail(path: &str, size: u64, disks: &dyn Disks) -> Result<Self> {
        Self::read(path, size.saturating_sub(READ), size.min(READ), disks)
    }

    fn read(path: &str, offset: u64, length: u64, disks: &dyn Disks) -> Result<Self> {
        let mut bytes = vec![0; length as usize];
        disks.read_at(path, offset, &mut bytes)?;
        Ok(Self { offset, bytes })
    }

    /// Whether this part contains `magic` at offset `at`, counted from the start of the disk.
    fn has(&self, at: u64, magic: &[u8]) -> bool {
        let rest = at.checked_sub(self.offset);
        let rest = rest.and_then(|at| self.bytes.get(at as usize..));
        rest.is_some_and(|rest| rest.starts_with(magic))
    }
}

/// The number of bytes that are read at each end of a disk to look for signatures.
const READ: u64 = 128 << 10;

/// The magic number of a RAID member, in both byte orders.
const RAID: [&[u8]; 2] = [b"\xfc\x4e\x2b\xa9", b"\xa9\x2b\x4e\xfc"];
const SUSPENDED: [&[u8]; 4] = [b"S1SUSPEND", b"S2SUSPEND", b"ULSUSPEND", b"LINHIB0001"];

/// The known signatures as (name, offset, magic bytes). The first match wins, so short magic
/// numbers and those that survive reformatting come last.
const SIGNATURES: [(&str, u64, &[u8]); 21] = [
    ("a LUKS header", 0, b"LUKS\xba\xbe"),
    ("an LVM volume", 0x218, b"LVM2 001"),
    ("an LVM volume", 0x18, b"LVM2 001"),
    ("a member of bcache", 0x1018, b"\xc6\x85\x73\xf6\x4e\x1a"),
    ("a member of ZFS", 0x4000, b"\x01\x01\0\0\0\0\0\0\0\0\0\x01"),
    ("BitLocker", 3, b"-FVE-FS-"),
    ("xfs", 0, b"XFSB"),
    ("squashfs", 0, b"hsqs"),
    ("ntfs", 3, b"NTFS    "),
    ("exfat", 3, b"EXFAT   "),
    ("vfat", 0x52, b"FAT32   "),
    ("vfat", 0x36, b"FAT16   "),
    ("vfat", 0x36, b"FAT12   "),
    ("f2fs", 0x400, b"\x10\x20\xf5\xf2"),
    (TABLE, 0x200, b"EFI PART"),
    (TABLE, 0x1000, b"EFI PART"),
    ("ext4", 0x438, b"\x53\xef"),
    ("btrfs", 0x1_0040, b"_BHRfS_M"),
    ("iso9660", 0x8001, b"CD001"),
    ("a LUKS header", 0x4000, b"SKUL\xba\xbe"),
    (TABLE, 0x1fe, b"\x55\xaa"),
];

/// Patterns of wiped headers: the offset of the erased magic number, then the offset and bytes of a
/// constant that wipefs leaves intact.
const WIPED: [(u64, u64, &[u8]); 13] = [
    // ext: the number of the first non-reserved inode.
    (0x438, 0x454, b"\x0b\0\0\0"),
    // xfs: the second sector.
    (0, 0x200, b"XAGF"),
    (0, 0x1000, b"XAGF"),
    // btrfs: the address of the superblock.
    (0x1_0040, 0x1_0030, b"\0\0\x01\0\0\0\0\0"),
    // f2fs: the sizes of a block and a segment.
    (0x400, 0x410, b"\x0c\0\0\0\x09\0\0\0"),
    (0x1fe, 3, b"mkfs.fat"),
    // swap, LUKS 1 and 2, and GPT: the version.
    (0xff6, 0x3f8, b"\0\0\0\0\0\0\0\0\x01\0\0\0"),
    (0, 6, b"\0\x01aes"),
    (0, 6, b"\0\x02\0\0\0\0\0\0\x40\0"),
    (0x200, 0x208, b"\0\0\x01\0\x5c\0\0\0"),
    (0x218, 0x200, b"LABELONE"),
    // MBR: the usual starts of the first partition.
    (0x1fe, 0x1c6, b"\0\x08\0\0"),
    (0x1fe, 0x1c6, b"\0\x20\0\0"),
];
