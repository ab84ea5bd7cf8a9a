//! Block devices, and files that are too large to be read or written as a whole.

use crate::error::Result;

/// Access to parts of a block device or a regular file. Symlinks are followed for reading.
///
/// Writes made through this trait are not recorded in the undo journal.
pub trait Disks {
    /// Returns the size and storage properties of a block device or regular file.
    ///
    /// # Errors
    /// When the path cannot be opened, or is neither a block device nor a regular file.
    fn examine(&self, path: &str) -> Result<Disk>;

    /// Fills `buffer` with the bytes of `path` that start at `offset`.
    ///
    /// # Errors
    /// When the buffer cannot be filled completely.
    fn read_at(&self, path: &str, offset: u64, buffer: &mut [u8]) -> Result<()>;

    /// Whether the kernel or a program uses the block device `path` exclusively, as a mount does.
    ///
    /// # Errors
    /// When opening the device fails for any reason other than being in use.
    fn is_claimed(&self, path: &str) -> Result<bool>;

    /// Describes the file system that contains `directory`.
    ///
    /// # Errors
    /// When the file system cannot be examined.
    fn volume(&self, directory: &str) -> Result<Volume>;

    /// The size of a page of memory in bytes.
    fn page_size(&self) -> u64;

    /// Writes `bytes` into `path` at `offset`, and flushes them to the disk.
    ///
    /// # Errors
    /// When writing fails, or the device is in use (see [`Disks::is_claimed`]).
    fn write_at(&mut self, path: &str, offset: u64, bytes: &[u8]) -> Result<()>;

    /// Atomically creates a private, non-sparse file with copy-on-write disabled. It contains
    /// `start`, followed by zeros up to `size`. With `may_reserve`, the space may be preallocated
    /// instead of written.
    ///
    /// # Errors
    /// When a file operation fails. The path is then unchanged.
    fn allocate(&mut self, path: &str, start: &[u8], size: u64, may_reserve: bool) -> Result<()>;
}

/// A block device or a regular file.
#[derive(Clone, Copy, Debug, Default)]
pub struct Disk {
    /// The size in bytes.
    pub size: u64,
    /// Whether the file is sparse.
    pub has_holes: bool,
    /// Whether the file uses btrfs copy-on-write.
    pub is_copy_on_write: bool,
    /// Whether the file has more than one hard link.
    pub has_hard_links: bool,
}

/// A mounted file system, seen from one of its directories.
#[derive(Clone, Copy, Debug, Default)]
pub struct Volume {
    /// The file system's magic number, as in statfs(2).
    pub magic: u32,
    /// Whether the file system is mounted read-only.
    pub is_read_only: bool,
    /// The total size in bytes of leftover temporary files in the directory. The next write there
    /// removes them.
    pub leftovers: u64,
}
