//! Block devices, and files that are too large to be read or written as a whole.

use crate::error::Result;

/// Access to parts of a block device or a regular file. Symlinks are followed for reading.
///
/// A journal saves nothing of what is written here.
pub trait Disks {
    /// The size and the storage of a device or file.
    ///
    /// # Errors
    /// When it cannot be opened, or is neither.
    fn examine(&self, path: &str) -> Result<Disk>;

    /// Fills a buffer with the bytes at an offset.
    ///
    /// # Errors
    /// When not all of them can be read.
    fn read_at(&self, path: &str, offset: u64, buffer: &mut [u8]) -> Result<()>;

    /// Whether the kernel or a program uses a block device exclusively, as a mount does.
    ///
    /// # Errors
    /// When it cannot be opened for another reason.
    fn is_claimed(&self, path: &str) -> Result<bool>;

    /// The file system of a directory.
    ///
    /// # Errors
    /// When it cannot be examined.
    fn volume(&self, directory: &str) -> Result<Volume>;

    /// The size of a page of memory in bytes.
    fn page_size(&self) -> u64;

    /// Overwrites the bytes at an offset, and flushes them.
    ///
    /// # Errors
    /// The operation that failed. A device that [`Disks::is_claimed`] is refused.
    fn write_at(&mut self, path: &str, offset: u64, bytes: &[u8]) -> Result<()>;

    /// Puts a private file without holes and without copy-on-write at a path, atomically. It has
    /// `start`, and then zeros up to `size`. With `may_reserve` these need not be written.
    ///
    /// # Errors
    /// The operation that failed. The path is then as it was.
    fn allocate(&mut self, path: &str, start: &[u8], size: u64, may_reserve: bool) -> Result<()>;
}

/// A block device or a regular file.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct Disk {
    /// The size in bytes.
    pub size: u64,
    /// Whether a file takes less space than its size.
    pub has_holes: bool,
    /// Whether btrfs moves the blocks of a file when they are written.
    pub is_copy_on_write: bool,
    /// Whether a file has several names.
    pub has_hard_links: bool,
}

/// A mounted file system, seen from one of its directories.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct Volume {
    /// The number of its type, as in statfs(2).
    pub magic: u32,
    /// Whether it is mounted read-only.
    pub is_read_only: bool,
    /// The bytes of temporary files in the directory. The next write there removes them.
    pub leftovers: u64,
}
