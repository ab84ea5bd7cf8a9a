//! The private folder of a site that is being unpacked.
//!
//! The size of a compressed or piped site is only known at its end. So the files move to another
//! directory when the next member would not fit, and the archive is still read only once.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use ccm_core::Result;
use nix::fcntl::AT_FDCWD;

use super::folder::{PrivateFolder, prepare_chosen};
use super::room::{FITS, Room, find, no_room};
use crate::os::errno::io_fault;
use crate::os::wide::{lstatat, set_modified};

/// A private folder that moves when it outgrows its directory. Dropping it removes its files.
#[derive(Debug)]
pub(super) struct Space {
    /// The top of the files, deep inside `private`.
    pub(super) path: PathBuf,
    private: PrivateFolder,
    /// The room when the folder was created.
    room: Room,
    /// Up to this many used bytes, no better directory is looked for.
    limit: u64,
    used: u64,
    /// The holes of sparse files, which take space after a move.
    holes: u64,
}

impl Space {
    /// A folder in the first usable directory, which never moves.
    pub(super) fn fixed() -> Result<Self> {
        Self::new(PrivateFolder::new()?, Room::UNLIMITED, u64::MAX)
    }

    /// A folder for about this many bytes.
    pub(super) fn expecting(bytes: u64) -> Result<Self> {
        prepare_chosen()?;
        // The estimate refuses nothing, since an archive may be padded.
        for bytes in [bytes, 0] {
            for fit in FITS {
                if let Some((private, room)) = find(bytes, fit) {
                    return Self::new(private, room, room.bytes(fit));
                }
            }
        }
        // This reports why no directory can be used.
        Self::fixed()
    }

    fn new(private: PrivateFolder, room: Room, limit: u64) -> Result<Self> {
        Ok(Self {
            path: private.create_deep()?,
            private,
            room,
            limit,
            used: 0,
            holes: 0,
        })
    }

    /// The directory for temporary files that holds the folder.
    pub(super) fn directory(&self) -> &Path {
        self.private.path().parent().unwrap_or(&self.path)
    }

    /// Makes room for a member with `size` bytes of content. Returns whether `path` has changed.
    pub(super) fn reserve(&mut self, size: u64, holes: u64) -> Result<bool> {
        let size = size.div_ceil(PAGE).saturating_mul(PAGE).max(INODE);
        self.used = self.used.saturating_add(size);
        self.holes = self.holes.saturating_add(holes);
        if self.used <= self.limit {
            return Ok(false);
        }
        let whole = self.used.saturating_add(self.holes);
        for fit in FITS {
            self.limit = self.room.bytes(fit);
            if self.used <= self.limit {
                return Ok(false);
            }
            if let Some((private, room)) = find(whole, fit) {
                let next = Self::new(private, room, room.bytes(fit))?;
                copy_entries(&self.path, &next.path).map_err(|error| {
                    io_fault("move files to", next.directory().to_string_lossy(), &error)
                })?;
                *self = next;
                self.used = whole;
                return Ok(true);
            }
        }
        Err(no_room(self.used))
    }
}

/// Copies the content of a directory, with its modes and the modification times of its files.
fn copy_entries(source: &Path, target: &Path) -> io::Result<()> {
    for entry in fs::read_dir(source)? {
        let entry = entry?;
        let (from, to, meta) = (
            entry.path(),
            target.join(entry.file_name()),
            entry.metadata()?,
        );
        if meta.is_dir() {
            fs::create_dir(&to)?;
            fs::set_permissions(&to, meta.permissions())?;
            copy_entries(&from, &to)?;
        } else {
            fs::copy(&from, &to)?;
            let modified = lstatat(AT_FDCWD, &*from)?.modified;
            // Ignore errors: not every file system can set times.
            let _ = set_modified(&File::open(&to)?, modified);
        }
    }
    Ok(())
}

/// File systems round the size of a file up to this.
const PAGE: u64 = 4096;
/// A directory or an empty file takes about this much memory.
const INODE: u64 = 1024;
