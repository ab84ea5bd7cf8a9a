//! System calls whose sizes, inode numbers and times need 64 bits on every target.
//!
//! `nix` calls the default functions of the C library. In glibc for 32 bits, most of them fail on a
//! file of 2 GiB, a large inode number, or a date after 2038. The standard library opens, lists,
//! examines, seeks and truncates correctly. So do `fallocate` and the locks of `rustix`.
//!
//! `rustix` cannot replace `nix` everywhere. On MIPS, it misreads the result of `statfs`, or has
//! the wrong number for `openat2`, and its `stat` crashes for the reason in [`super::newer`]. It
//! also bypasses fakeroot, so ccm would not see the owners that it has set.
//!
//! `platform/clippy.toml` refuses these calls of both crates outside this file. The generic
//! functions only convert their arguments, to keep the binary small.

#![allow(
    clippy::disallowed_methods,
    reason = "this module replaces these calls"
)]
#![allow(
    clippy::unnecessary_cast,
    clippy::useless_conversion,
    reason = "the types of fields differ between targets"
)]

use std::ffi::CStr;
use std::fs::File;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::time::Duration;

use ccm_core::host::Timestamp;
use nix::Result;
use nix::errno::Errno;
use nix::fcntl::{self, AT_FDCWD, AtFlags, OFlag, OpenHow, ResolveFlag};
use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit};
use nix::sys::stat::Mode;
use nix::sys::statfs::Statfs;
use nix::sys::statvfs::FsFlags;
use rustix::fs::{Dir, DirEntry};

pub(crate) use calls::{now, set_modified, statvfs, touch};

/// The status of a file. The fields are those of `stat(2)`.
#[derive(Clone, Copy)]
pub(crate) struct FileStat {
    pub(crate) st_dev: u64,
    pub(crate) st_ino: u64,
    pub(crate) st_nlink: u64,
    pub(crate) st_rdev: u64,
    pub(crate) st_size: u64,
    pub(crate) st_mode: u32,
    pub(crate) st_uid: u32,
    pub(crate) st_gid: u32,
    pub(crate) modified: Timestamp,
}

impl FileStat {
    /// The time since the last modification. `None` if that is in the future.
    pub(crate) fn age(&self) -> Option<Duration> {
        let nanos = now().since(self.modified);
        nanos.try_into().ok().map(Duration::from_nanos)
    }
}

/// The status of a file system.
#[derive(Clone, Copy)]
pub(crate) struct FileSystem {
    /// The number that identifies its type.
    pub(crate) magic: u32,
    pub(crate) is_read_only: bool,
    pub(crate) is_noexec: bool,
    /// The preferred size of a transfer, in bytes. With FUSE it may not be the size of the blocks.
    pub(crate) block_size: u64,
    pub(crate) blocks: u64,
    pub(crate) blocks_free: u64,
    pub(crate) blocks_available: u64,
    pub(crate) files: u64,
    pub(crate) files_free: u64,
}

/// The size of a file system.
pub(crate) struct Capacity {
    /// The size of a block, in bytes.
    pub(crate) fragment_size: u64,
    pub(crate) blocks: u64,
    pub(crate) blocks_free: u64,
    /// The free blocks that are not reserved for root.
    pub(crate) blocks_available: u64,
}

/// A path, or a name in a directory.
pub(crate) trait Name {
    fn as_raw(&self) -> &[u8];
}

impl Name for str {
    fn as_raw(&self) -> &[u8] {
        self.as_bytes()
    }
}

impl Name for CStr {
    fn as_raw(&self) -> &[u8] {
        self.to_bytes()
    }
}

impl Name for Path {
    fn as_raw(&self) -> &[u8] {
        self.as_os_str().as_bytes()
    }
}

/// The status of a file. A symlink is followed.
pub(crate) fn stat(path: &str) -> Result<FileStat> {
    calls::status(AT_FDCWD, path.as_bytes(), AtFlags::empty())
}

/// The status of a file or symlink.
pub(crate) fn lstat(path: &str) -> Result<FileStat> {
    lstatat(AT_FDCWD, path)
}

/// The status of a file or symlink in a directory.
pub(crate) fn lstatat(directory: impl AsFd, name: &(impl Name + ?Sized)) -> Result<FileStat> {
    let flags = AtFlags::AT_SYMLINK_NOFOLLOW;
    calls::status(directory.as_fd(), name.as_raw(), flags)
}

/// The status of an open file.
pub(crate) fn fstat(file: impl AsFd) -> Result<FileStat> {
    calls::status(file.as_fd(), b"", AtFlags::AT_EMPTY_PATH)
}

/// Opens a file that exists.
pub(crate) fn open(path: &(impl Name + ?Sized), flags: OFlag) -> Result<OwnedFd> {
    open_raw(AT_FDCWD, path.as_raw(), flags, Mode::empty())
}

/// Opens or creates a file in a directory.
pub(crate) fn openat(
    directory: impl AsFd,
    name: &(impl Name + ?Sized),
    flags: OFlag,
    mode: Mode,
) -> Result<OwnedFd> {
    open_raw(directory.as_fd(), name.as_raw(), flags, mode)
}

#[inline(never)]
fn open_raw(directory: BorrowedFd<'_>, name: &[u8], flags: OFlag, mode: Mode) -> Result<OwnedFd> {
    fcntl::openat(directory, name, for_any_size(flags), mode)
}

/// Opens a file that exists, and fails if its path has a symlink. Needs Linux 5.6.
pub(crate) fn open_without_symlinks(path: &str, flags: OFlag) -> Result<OwnedFd> {
    let how = OpenHow::new()
        .flags(for_any_size(flags))
        .resolve(ResolveFlag::RESOLVE_NO_SYMLINKS);
    fcntl::openat2(AT_FDCWD, path, how)
}

/// Adds `O_LARGEFILE`, without which a kernel of 32 bits refuses a file of 2 GiB. Even musl does
/// not add it to `openat2`. That call refuses the flag beside `O_PATH`.
fn for_any_size(flags: OFlag) -> OFlag {
    if cfg!(target_pointer_width = "64") || flags.contains(OFlag::O_PATH) {
        return flags;
    }
    flags | OFlag::O_LARGEFILE
}

/// Drops the flushed pages of a whole file from the page cache.
pub(crate) fn drop_cache(file: &OwnedFd) -> Result<()> {
    fcntl::posix_fadvise(file, 0, 0, fcntl::PosixFadviseAdvice::POSIX_FADV_DONTNEED)
}

/// The number of files that this process may have open. It always fits 32 bits.
pub(crate) fn descriptor_limit() -> Result<u64> {
    getrlimit(Resource::RLIMIT_NOFILE).map(|(soft, _)| soft.into())
}

/// Whether this process may have a limit on its address space or its data.
pub(crate) fn has_memory_limit() -> bool {
    let is_set = |resource| !matches!(getrlimit(resource), Ok((RLIM_INFINITY, _)));
    is_set(Resource::RLIMIT_AS) || is_set(Resource::RLIMIT_DATA)
}

/// The entries of a directory, including `.` and `..`. An error ends them.
pub(crate) struct Listing(Dir);

impl Listing {
    /// Lists a directory through a new descriptor, which has its own position.
    pub(crate) fn of(directory: &OwnedFd) -> Result<Self> {
        let flags = OFlag::O_DIRECTORY | OFlag::O_CLOEXEC;
        Self::from_fd(openat(directory, ".", flags, Mode::empty())?)
    }

    /// Lists a directory that is open for reading.
    pub(crate) fn from_fd(directory: OwnedFd) -> Result<Self> {
        Dir::new(directory).map(Self).map_err(errno)
    }
}

impl Iterator for Listing {
    type Item = Result<DirEntry>;

    fn next(&mut self) -> Option<Self::Item> {
        Some(self.0.read()?.map_err(errno))
    }
}

/// The status of the file system that a path is on.
pub(crate) fn statfs(path: &(impl Name + ?Sized)) -> Result<FileSystem> {
    statfs_raw(path.as_raw())
}

#[inline(never)]
fn statfs_raw(path: &[u8]) -> Result<FileSystem> {
    nix::sys::statfs::statfs(path).map(|found| file_system(&found))
}

/// The status of the file system that an open file is on.
pub(crate) fn fstatfs(file: BorrowedFd<'_>) -> Result<FileSystem> {
    nix::sys::statfs::fstatfs(file).map(|found| file_system(&found))
}

fn file_system(found: &Statfs) -> FileSystem {
    FileSystem {
        magic: found.filesystem_type().0 as u32,
        is_read_only: found.flags().contains(FsFlags::ST_RDONLY),
        is_noexec: found.flags().contains(FsFlags::ST_NOEXEC),
        block_size: found.block_size() as u64,
        blocks: found.blocks(),
        blocks_free: found.blocks_free(),
        blocks_available: found.blocks_available(),
        files: found.files(),
        files_free: found.files_free(),
    }
}

fn errno(error: rustix::io::Errno) -> Errno {
    Errno::from_raw(error.raw_os_error())
}

/// Converts the status of `nix` or of `rustix`, whose fields have the same names.
macro_rules! file_stat {
    ($found:ident) => {
        FileStat {
            st_dev: $found.st_dev as u64,
            st_ino: $found.st_ino as u64,
            st_nlink: $found.st_nlink as u64,
            st_rdev: $found.st_rdev as u64,
            st_size: $found.st_size as u64,
            st_mode: $found.st_mode,
            st_uid: $found.st_uid,
            st_gid: $found.st_gid,
            modified: Timestamp {
                seconds: $found.st_mtime as i64,
                nanos: $found.st_mtime_nsec as u32,
            },
        }
    };
}

/// Where the C library has 64 bits for everything. For the times of musl, `cross/config.toml` sees
/// to that.
#[cfg(any(target_pointer_width = "64", target_env = "musl"))]
mod calls {
    use nix::sys::stat::{fstatat, futimens};
    use nix::sys::time::TimeSpec;
    use nix::time::{ClockId, clock_gettime};

    use super::{AtFlags, BorrowedFd, Capacity, Errno, File, FileStat, Path, Result, Timestamp};

    #[inline(never)]
    pub(super) fn status(at: BorrowedFd<'_>, name: &[u8], flags: AtFlags) -> Result<FileStat> {
        fstatat(at, name, flags).map(|found| file_stat!(found))
    }

    /// The size of the file system that a path is on.
    pub(crate) fn statvfs(path: &Path) -> Result<Capacity> {
        let found = nix::sys::statvfs::statvfs(path)?;
        Ok(Capacity {
            fragment_size: found.fragment_size().into(),
            blocks: found.blocks().into(),
            blocks_free: found.blocks_free().into(),
            blocks_available: found.blocks_available().into(),
        })
    }

    /// Sets the modification time of a file, and leaves its access time.
    pub(crate) fn set_modified(file: &File, time: Timestamp) -> Result<()> {
        let seconds = time.seconds.try_into().map_err(|_| Errno::EOVERFLOW)?;
        let modified = TimeSpec::new(seconds, time.nanos as _);
        futimens(file, &TimeSpec::UTIME_OMIT, &modified)
    }

    /// Gives a file the times that a write would give it now.
    pub(crate) fn touch(file: &File) -> Result<()> {
        futimens(file, &TimeSpec::UTIME_NOW, &TimeSpec::UTIME_NOW)
    }

    /// The wall-clock time.
    pub(crate) fn now() -> Timestamp {
        let time = clock_gettime(ClockId::CLOCK_REALTIME).unwrap_or(TimeSpec::new(0, 0));
        Timestamp {
            seconds: time.tv_sec().into(),
            nanos: time.tv_nsec() as u32,
        }
    }
}

/// Where the C library has only 32 bits. On a kernel without `statx` (before 4.11) or without
/// 64-bit times (before 5.1), `rustix` falls back to the older calls.
#[cfg(not(any(target_pointer_width = "64", target_env = "musl")))]
mod calls {
    use rustix::fs::{self, Timespec, Timestamps, UTIME_OMIT};
    use rustix::time::{ClockId, clock_gettime};

    use super::{AtFlags, BorrowedFd, Capacity, File, FileStat, Path, Result, Timestamp, errno};

    #[inline(never)]
    pub(super) fn status(at: BorrowedFd<'_>, name: &[u8], flags: AtFlags) -> Result<FileStat> {
        // Unlike `stat`, `statx` triggers an automount by default.
        let flags = fs::AtFlags::from_bits_retain(flags.bits() as _) | fs::AtFlags::NO_AUTOMOUNT;
        let found = fs::statat(at, name, flags).map_err(errno)?;
        Ok(file_stat!(found))
    }

    /// The size of the file system that a path is on.
    pub(crate) fn statvfs(path: &Path) -> Result<Capacity> {
        let found = fs::statvfs(path).map_err(errno)?;
        Ok(Capacity {
            fragment_size: found.f_frsize,
            blocks: found.f_blocks,
            blocks_free: found.f_bfree,
            blocks_available: found.f_bavail,
        })
    }

    /// Sets the modification time of a file, and leaves its access time.
    pub(crate) fn set_modified(file: &File, time: Timestamp) -> Result<()> {
        let times = Timestamps {
            last_access: Timespec {
                tv_sec: 0,
                tv_nsec: UTIME_OMIT,
            },
            last_modification: Timespec {
                tv_sec: time.seconds,
                tv_nsec: time.nanos as _,
            },
        };
        fs::futimens(file, &times).map_err(errno)
    }

    /// Gives a file the times that a write would give it now.
    pub(crate) fn touch(file: &File) -> Result<()> {
        let now = Timespec {
            tv_sec: 0,
            tv_nsec: fs::UTIME_NOW,
        };
        let times = Timestamps {
            last_access: now,
            last_modification: now,
        };
        fs::futimens(file, &times).map_err(errno)
    }

    /// The wall-clock time.
    pub(crate) fn now() -> Timestamp {
        let time = clock_gettime(ClockId::Realtime);
        Timestamp {
            seconds: time.tv_sec,
            nanos: time.tv_nsec as u32,
        }
    }
}
