//! Block devices, and files that are too large to be read or written as a whole.

use std::fs::{File, OpenOptions};
use std::io::{Seek, SeekFrom};
use std::os::fd::AsFd;
use std::os::unix::fs::{FileExt, FileTypeExt, MetadataExt, OpenOptionsExt};

use ccm_core::Result;
use ccm_core::host::{Disk, Disks, Processes, Volume};
use nix::errno::Errno;
use nix::fcntl::renameat;
use nix::libc::{EBUSY, O_EXCL, O_NOFOLLOW, O_NONBLOCK};
use nix::unistd::{SysconfVar, sysconf};
use rustix::fs::{FallocateFlags, IFlags, fallocate, ioctl_getflags, ioctl_setflags};

use super::fat::OldFile;
use super::temporary::{Temporary, is_temporary};
use crate::os::errno::{fault, io_fault};
use crate::os::wide::{fstatfs, statfs};
use crate::{Linux, open};

impl Disks for Linux {
    fn examine(&self, path: &str) -> Result<Disk> {
        let mut file = self.open_disk(path)?;
        let fail = |error: std::io::Error| io_fault("examine", path, &error);
        let status = file.metadata().map_err(fail)?;
        let mut disk = Disk {
            size: file.seek(SeekFrom::End(0)).map_err(fail)?,
            ..Disk::default()
        };
        if status.is_file() {
            disk.has_holes = stored(&status) < disk.size;
            disk.has_hard_links = status.nlink() > 1;
            disk.is_copy_on_write = is_on_btrfs(&file)
                && ioctl_getflags(&file).is_ok_and(|flags| !flags.contains(IFlags::NOCOW));
        }
        Ok(disk)
    }

    fn read_at(&self, path: &str, offset: u64, buffer: &mut [u8]) -> Result<()> {
        let read = self.open_disk(path)?.read_exact_at(buffer, offset);
        read.map_err(|error| io_fault("read", path, &error))
    }

    fn is_claimed(&self, path: &str) -> Result<bool> {
        let flags = O_EXCL | O_NONBLOCK;
        match OpenOptions::new().read(true).custom_flags(flags).open(path) {
            Ok(_) => Ok(false),
            Err(error) if error.raw_os_error() == Some(EBUSY) => Ok(true),
            Err(error) => Err(io_fault("open", path, &error)),
        }
    }

    fn volume(&self, directory: &str) -> Result<Volume> {
        self.reach(directory)?;
        let found = statfs(directory).map_err(|errno| fault("examine", directory, errno))?;
        let mut volume = Volume {
            magic: found.magic,
            is_read_only: found.is_read_only,
            ..Volume::default()
        };
        for entry in std::fs::read_dir(directory).into_iter().flatten().flatten() {
            if entry.file_name().to_str().is_some_and(is_temporary) {
                volume.leftovers += entry.metadata().map_or(0, |status| stored(&status));
            }
        }
        Ok(volume)
    }

    fn page_size(&self) -> u64 {
        let size = sysconf(SysconfVar::PAGE_SIZE).ok().flatten();
        size.map_or(4096, |size| size as u64)
    }

    fn write_at(&mut self, path: &str, offset: u64, bytes: &[u8]) -> Result<()> {
        self.reach(path)?;
        super::order::barrier()?;
        let flags = O_EXCL | O_NOFOLLOW | O_NONBLOCK;
        let file = OpenOptions::new()
            .write(true)
            .custom_flags(flags)
            .open(path);
        file.and_then(|file| file.write_all_at(bytes, offset).and(file.sync_all()))
            .map_err(|error| io_fault("write", path, &error))
    }

    fn allocate(&mut self, path: &str, start: &[u8], size: u64, may_reserve: bool) -> Result<()> {
        self.reach(path)?;
        self.writes += 1;
        let fail = |error: std::io::Error| io_fault("write", path, &error);
        let target = self.target(path)?;
        let temporary =
            Temporary::file(&target).map_err(|errno| fault("create a file beside", path, errno))?;
        let file = &temporary.file;
        if is_on_btrfs(file) {
            // The no-copy-on-write flag can only be set on an empty file, and only after the
            // compression flag is cleared.
            let set = ioctl_setflags(file, IFlags::empty());
            let set = set.and_then(|()| ioctl_setflags(file, IFlags::NOCOW));
            set.map_err(|errno| fail(errno.into()))?;
        }
        if !may_reserve || fallocate(file, FallocateFlags::empty(), 0, size).is_err() {
            self.write_zeros(file, size).map_err(fail)?;
        }
        file.write_all_at(start, 0).map_err(fail)?;
        // Flush even without `sync`: the kernel reads a swap file from the disk.
        file.sync_all().map_err(fail)?;
        let directory = &target.directory;
        let held = OldFile::hold(directory, target.name);
        renameat(directory, temporary.name.as_str(), directory, target.name)
            .map_err(|errno| fault("rename into", path, errno))?;
        if let Some(held) = &held {
            held.flush_source(directory)
                .map_err(|errno| fault("fsync", path, errno))?;
        }
        temporary.keep();
        self.label(path);
        target.flush()
    }
}

impl Linux {
    fn open_disk(&self, path: &str) -> Result<File> {
        self.reach(path)?;
        if !std::fs::metadata(path).is_ok_and(|found| found.file_type().is_block_device()) {
            return Ok(open::open_regular(path)?.0);
        }
        File::open(path).map_err(|error| io_fault("open", path, &error))
    }

    /// Fills a file with zeros. This can take minutes on an SD card, so a request to stop ends it.
    fn write_zeros(&self, file: &File, size: u64) -> std::io::Result<()> {
        let zeros = vec![0; CHUNK];
        for offset in (0..size).step_by(CHUNK) {
            if self.stop_requested().is_some() {
                return Err(Errno::EINTR.into());
            }
            let length = (size - offset).min(CHUNK as u64);
            file.write_all_at(&zeros[..length as usize], offset)?;
        }
        Ok(())
    }
}

/// The disk space allocated to a file, in bytes.
fn stored(status: &std::fs::Metadata) -> u64 {
    status.blocks().saturating_mul(512)
}

fn is_on_btrfs(file: &File) -> bool {
    fstatfs(file.as_fd()).is_ok_and(|found| found.magic == 0x9123_683e)
}

const CHUNK: usize = 256 << 10;
