//! Files and directories.
//!
//! Other users may be able to write in the directories that ccm manages, and may put links there at
//! any moment.
//!
//! - [`crate::open`] decides which links may be followed. Everything that reads content goes
//!   through it.
//! - [`confined`] keeps the symlinks of a site that has travelled inside that site.
//! - [`target`] holds the directory of a path open, so that a change cannot be redirected.
//! - [`replace`] makes files and directories under a [`temporary`] name and renames them when they
//!   are complete.
//! - [`fat`] keeps a replaced file open until its successor is on the disk.
//! - [`overwrite`] writes files that cannot be replaced.
//! - [`unfinished`] records what the next run must repair if this one is killed.
//! - [`staging`] fills a whole tree under a temporary name and merges it into a directory.
//! - [`order`] postpones flushes where the file system keeps the order of changes.
//! - [`group`] makes the many changes of a copied directory with few flushes, and [`spares`] writes
//!   many single files together. [`ahead`] has their limits.
//! - [`attributes`] sets owner, group and mode, and [`extended`] the extended attributes.
//! - [`labels`] gives new files their SELinux labels.
//! - [`owners`] sets owner and group of a whole directory, which [`tree`] walks.
//! - [`disks`] reads and writes parts of devices, and makes swap files.
//! - [`journal`] saves what is replaced, for an undo.
//! - [`remove`] decides what may be removed, and removes it.
//!
//! `stat` and comparisons use plain paths, since they disclose no content.

use std::fs::{File, Permissions};
use std::io::{ErrorKind, Read};
use std::os::fd::OwnedFd;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::rc::Rc;
use std::sync::OnceLock;

use ccm_core::host::{
    Archive, Attributes, Check, Content, Disks, ExpectedWrite, FileKind, FileLock, FileVersion,
    Files, IsIgnored, Journal, Modeless, OnChange, Owners, PathChange, Stat, Storage, Survey,
    Unpack, Written,
};
use ccm_core::resource::setuid;
use ccm_core::text::address::SENT_WHOLE;
use ccm_core::text::bytes::are_equal;
use ccm_core::text::hex;
use ccm_core::text::modes::USUAL_MODE_FILE;
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::sys::stat::{Mode, umask};

use crate::bundle::{PATTERNS_FILE, sent_patterns};
use crate::os::errno::{fault, io_fault};
use crate::os::wide::{self, FileStat, lstat, stat, statvfs};
use crate::sha256::Sha256;
use crate::unpack::{self, PrivateFolder};
use crate::{Linux, open, read_up_to, trusted};

mod ahead;
mod attributes;
mod confined;
mod disks;
mod extended;
mod fat;
mod flock;
mod group;
pub mod journal;
mod labels;
mod learned;
pub(crate) mod mounts;
pub mod order;
pub(crate) mod overlay;
mod overwrite;
mod owners;
mod remove;
mod replace;
mod spares;
mod staging;
mod target;
mod temporary;
mod tree;
mod unfinished;

use replace::NewContent;
use target::Target;

pub(crate) use confined::Confined;
pub(crate) use fat::OldFile;
pub(crate) use labels::Labels;
pub(crate) use learned::Learned;
pub(crate) use remove::{
    directory as remove_directory, empty as empty_directory, private as remove_private,
};
pub(crate) use staging::Staging;
pub(crate) use target::flush_renames;

/// Maximum size of a file whose content is kept in memory while it is changed.
const MAX_KEPT: u64 = 64 << 20;

impl Files for Linux {
    fn stat(&self, path: &str) -> Result<Option<Stat>> {
        self.reach(path)?;
        found(path, lstat(path))
    }

    fn stat_target(&self, path: &str) -> Result<Option<Stat>> {
        self.reach_target(path)?;
        found(path, stat(path))
    }

    fn read(&self, path: &str, limit: u64) -> Result<Vec<u8>> {
        self.reach_target(path)?;
        contents(open::open_regular(path)?, path, limit)
    }

    fn read_start(&self, path: &str, count: usize) -> Result<Vec<u8>> {
        self.reach_target(path)?;
        let (mut file, _) = open::open_regular(path)?;
        let mut bytes = Vec::with_capacity(count);
        read_up_to(count as u64, &mut file, &mut bytes)
            .map_err(|error| io_fault("read", path, &error))?;
        Ok(bytes)
    }

    fn read_unfollowed(&self, path: &str, limit: u64) -> Result<Vec<u8>> {
        self.reach(path)?;
        contents(open::open_unfollowed(path)?, path, limit)
    }

    /// Compares a file with `content`, using one `open`, `read` and `close` for a file of ordinary
    /// size. This is most of the work of a converged run.
    fn holds(&self, path: &str, content: &[u8]) -> Result<bool> {
        self.reach(path)?;
        let file = open_to_compare(path)?;
        let mut scratch = self.scratch.borrow_mut();
        let mut left = content;
        loop {
            let count = match nix::unistd::read(&file, &mut scratch) {
                Err(Errno::EINTR) => continue,
                read => read.map_err(|errno| fault("read", path, errno))?,
            };
            let parts = left.split_at_checked(count);
            let same = parts.filter(|(start, _)| are_equal(start, &scratch[..count]));
            match same.map(|(_, rest)| rest) {
                None => return Ok(false),
                // A short read from a regular file means end of file.
                Some([]) if count < scratch.len() => return Ok(true),
                Some(_) if count == 0 => return Ok(false),
                Some(rest) => left = rest,
            }
        }
    }

    fn digest(&self, path: &str) -> Result<String> {
        self.reach_target(path)?;
        let (mut file, _) = open::open_regular(path)?;
        let mut scratch = self.scratch.borrow_mut();
        let mut hasher = Sha256::new();
        loop {
            match file.read(&mut scratch) {
                Ok(0) => break,
                Ok(count) => hasher.update(&scratch[..count]),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => return Err(io_fault("read", path, &error)),
            }
        }
        Ok(hex(&hasher.finalize()))
    }

    fn same(&self, path: &str, other: &str) -> Result<bool> {
        self.reach(path)?;
        self.reach_target(other)?;
        self.has_content_of(&open_to_compare(path)?, path, other)
    }

    fn version(&self, path: &str) -> Option<FileVersion> {
        self.reach_target(path).ok()?;
        // Kernel files get no version: they have the size 0, and change without a new timestamp.
        let file = std::fs::metadata(path)
            .ok()
            .filter(|file| file.size() > 0)?;
        let (seconds, nanos) = (file.ctime() as u64, file.ctime_nsec() as u64);
        // Include a counter, since timestamps are too coarse to tell two changes of this run apart.
        let changes = self.writes + self.runs;
        Some([file.dev(), file.ino(), file.size(), seconds, nanos, changes])
    }

    fn lock_file(&mut self, path: &str) -> Result<Option<Box<dyn FileLock>>> {
        self.reach(path)?;
        flock::take(self, path)
    }

    fn is_mount_point(&self, path: &str) -> Result<bool> {
        self.reach(path)?;
        remove::is_mount_point(path)
    }

    fn is_same_inode(&self, path: &str, other: &str) -> bool {
        let inode = |path: &str| {
            self.reach_target(path).ok()?;
            stat(path).ok().map(|found| (found.st_dev, found.st_ino))
        };
        inode(path).is_some_and(|found| Some(found) == inode(other))
    }

    fn list(&self, path: &str) -> Result<Vec<String>> {
        self.reach_target(path)?;
        let fail = |error: std::io::Error| io_fault("list", path, &error);
        let mut names = Vec::new();
        for entry in std::fs::read_dir(path).map_err(fail)? {
            names.push(
                entry
                    .map_err(fail)?
                    .file_name()
                    .to_string_lossy()
                    .into_owned(),
            );
        }
        if self.confined.has(path) {
            names.retain(|name| {
                ![setuid::LIST, SENT_WHOLE, PATTERNS_FILE, USUAL_MODE_FILE].contains(&&**name)
            });
        }
        names.sort_unstable();
        Ok(names)
    }

    fn list_ignored(&self, site: &str, directory: &str) -> Result<Vec<String>> {
        ccm_core::need!("bundle");
        crate::bundle::list_ignored(self, site, directory)
    }

    fn list_unsent(&self, directory: &str) -> Vec<String> {
        crate::remote::received::left_out_of(directory)
    }

    fn sent_patterns(&self, directory: &str) -> Result<Option<Box<IsIgnored>>> {
        let top = self.confined.top_of(directory);
        top.map_or(Ok(None), |top| sent_patterns(self, &top, directory))
    }

    fn is_partly_sent(&self, directory: &str, mode: u32) -> bool {
        confined::is_marked(directory.as_ref(), mode) && self.confined.has(directory)
    }

    fn read_link(&self, path: &str) -> Result<String> {
        self.reach(path)?;
        let target =
            std::fs::read_link(path).map_err(|error| io_fault("readlink", path, &error))?;
        Ok(target.to_string_lossy().into_owned())
    }

    fn write_checked(
        &mut self,
        path: &str,
        content: Content<'_>,
        attributes: &Attributes,
        check: Option<&Check<'_>>,
    ) -> Result<Written> {
        self.reach(path)?;
        if let Content::CopyOf(source) = content {
            self.reach_target(source)?;
        }
        self.note_write(path);
        let target = self.target(path)?;
        self.save(path)?;
        let is_regular = |old: FileStat| kind(&old) == FileKind::Regular;
        let needs_label = self.has_labels() && !target.stat()?.is_some_and(is_regular);
        let written = replace::file(self, &target, NewContent::Given(content), attributes, check)?;
        if needs_label {
            self.label(path);
        }
        Ok(written)
    }

    fn expect_writes(&self, writes: Vec<Option<ExpectedWrite>>) {
        spares::expect(writes);
    }

    fn unpack(&mut self, archive: Archive<'_>, how: &Unpack<'_>) -> Result<Option<String>> {
        ccm_core::need!("archive");
        self.reach(how.into)?;
        let file = match archive {
            Archive::File(path) => {
                self.reach_target(path)?;
                open::open_regular(path)?.0
            }
            Archive::Download { download, beside } => {
                self.reach(beside)?;
                replace::nameless(self, &self.target(beside)?, download)?
            }
        };
        unpack::into_directory(self, file, how)
    }

    fn is_never_unpacked(&self, archive: &str, how: &Unpack<'_>) -> Result<bool> {
        ccm_core::need!("archive");
        self.reach_target(archive)?;
        open::open_regular(archive).map_or(Ok(false), |(file, _)| {
            unpack::is_never_unpacked(self, file, how)
        })
    }

    fn list_members(&self, archive: &str, how: &Unpack<'_>) -> Result<Vec<String>> {
        ccm_core::need!("archive");
        self.reach_target(archive)?;
        unpack::list_members(self, open::open_regular(archive)?.0, how)
    }

    fn process(&mut self, name: &str, text: &[u8], change: &Check<'_>) -> Result<Vec<u8>> {
        let folder = PrivateFolder::new()?;
        let path = folder.path().join(name).to_string_lossy().into_owned();
        std::fs::write(&path, text)
            .and_then(|()| std::fs::set_permissions(&path, Permissions::from_mode(0o644)))
            .map_err(|error| io_fault("write", &*path, &error))?;
        // Suspend the journal: the file is temporary, so there is nothing to undo.
        let journal = self.journal.take();
        let changed = change(self, &path);
        self.journal = journal;
        changed?;
        self.read(&path, MAX_KEPT)
    }

    fn is_replaced_by(&mut self, path: &str, change: &Check<'_>) -> Result<bool> {
        // Keep the file open, or a new file could get the number of its inode.
        let (_held, old) = open::open_unfollowed(path)?;
        change(self, path)?;
        Ok(!lstat(path).is_ok_and(|new| (new.st_dev, new.st_ino) == (old.st_dev, old.st_ino)))
    }

    fn state_directory(&self) -> Option<String> {
        trusted::state()
    }

    fn volatile_directory(&self) -> Option<String> {
        crate::state::usual_directory()
    }

    fn set_attributes(&mut self, path: &str, attributes: &Attributes) -> Result<bool> {
        self.reach(path)?;
        let target = Target::or_root(path)?;
        self.save_attributes(path)?;
        self.learned.set_in_place(&target, attributes, self.sync)
    }

    fn survey(&self, path: &str, owners: &Owners<'_>) -> Result<Survey> {
        self.reach(path)?;
        owners::survey(path, owners)
    }

    fn set_owners(&mut self, path: &str, owners: &Owners<'_>) -> Result<()> {
        if !ccm_core::parts::SETS_OWNERS {
            return Err(ccm_core::parts::missing("file"));
        }
        self.reach(path)?;
        owners::set(self, path, owners)
    }

    fn make_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()> {
        self.reach(path)?;
        self.save(path)?;
        replace::directory(self, &self.target(path)?, attributes).map(|()| self.label(path))
    }

    fn make_filled_directory(
        &mut self,
        path: &str,
        attributes: &Attributes,
        fill: &Check<'_>,
    ) -> Result<()> {
        ccm_core::need!("user");
        self.reach(path)?;
        self.save(path)?;
        staging::directory(self, path, attributes, fill).map(|()| self.label(path))
    }

    fn replace_link_by_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()> {
        self.reach(path)?;
        self.save(path)?;
        replace::link_by_directory(self, &self.target(path)?, attributes).map(|()| self.label(path))
    }

    fn make_link(&mut self, path: &str, to: &str) -> Result<()> {
        self.reach(path)?;
        self.save(path)?;
        replace::by_link(self, &self.target(path)?, to).map(|()| self.label(path))
    }

    fn set_link_owner(&mut self, path: &str, owner: &Attributes) -> Result<()> {
        self.reach(path)?;
        self.save(path)?;
        owners::set_of_link(&Target::of(path)?, owner)
    }

    fn replace_directory_by_link(&mut self, path: &str, to: &str) -> Result<()> {
        ccm_core::need!("link");
        self.reach(path)?;
        remove::check(&Target::of(path)?)?;
        self.save_tree(path)?;
        staging::directory_by_link(self, path, to).map(|()| self.label(path))
    }

    fn remove(&mut self, path: &str) -> Result<()> {
        self.reach(path)?;
        self.save(path)?;
        remove::file(path, self.sync)
    }

    fn remove_directory(&mut self, path: &str, recursive: bool) -> Result<()> {
        self.reach(path)?;
        if recursive {
            self.save_tree(path)?;
        } else {
            self.save(path)?;
        }
        remove::directory(path, recursive, self.sync)
    }

    fn change_all(&mut self, changes: &[PathChange], report: &OnChange<'_>) -> Result<()> {
        ccm_core::need!("file");
        group::change_all(self, changes, report)
    }

    /// The percentage of a file system in use. As in `df`, blocks reserved for root count as
    /// neither free nor used.
    fn usage(&self, path: &str) -> Result<u8> {
        self.reach(path)?;
        let found = statvfs(path.as_ref()).map_err(|errno| fault("examine", path, errno))?;
        let used = u128::from(found.blocks - found.blocks_free);
        let all = used + u128::from(found.blocks_available);
        let percent = (used * 100).div_ceil(all.max(1));
        Ok(u8::try_from(percent).unwrap_or(100))
    }

    fn free(&self, path: &str) -> Result<u64> {
        free(path.as_ref()).map_err(|errno| fault("examine", path, errno))
    }

    fn masked_bits(&self, path: &str) -> Result<u32> {
        self.reach(path)?;
        attributes::masked_bits(&Target::or_root(path)?)
    }

    fn modeless(&self, path: &str) -> Option<Modeless> {
        self.learned.modeless(path)
    }

    fn storage(&self, directory: &str) -> Storage {
        crate::state::place::storage(directory)
    }

    fn umask(&self) -> u32 {
        // The umask can only be read by setting it. Do that once, to a value that opens nothing.
        static UMASK: OnceLock<u32> = OnceLock::new();
        *UMASK.get_or_init(|| {
            let mask = umask(Mode::S_IRWXG | Mode::S_IRWXO);
            umask(mask);
            mask.bits()
        })
    }

    fn disks(&self) -> Option<&dyn Disks> {
        ccm_core::parts::USES_DISKS.then_some(self)
    }

    fn disks_mut(&mut self) -> Option<&mut dyn Disks> {
        ccm_core::parts::USES_DISKS.then_some(self)
    }

    fn journal(&self) -> Option<Rc<dyn Journal>> {
        Some(self.journal.clone()?)
    }
}

impl Linux {
    /// Opens the parent directory of a path that is about to be created, and removes the temporary
    /// files of killed runs from it.
    fn target<'a>(&self, path: &'a str) -> Result<Target<'a>> {
        let target = Target::of(path)?;
        self.learned.clean(&target.directory);
        Ok(target)
    }

    /// Invalidates what is cached about a file.
    fn note_write(&mut self, path: &str) {
        self.writes += 1;
        self.accounts.doubt_after(path);
    }

    /// As [`open::open_examined`]. In an unpacked site nobody can plant a link, so an old kernel need
    /// not open each component of the path.
    fn open_source(&self, path: &str) -> Result<(File, FileStat)> {
        if self.confined.is_private(path)
            && let Ok(file) = open_to_compare(path)
            && let Ok(status) = wide::fstat(&file)
            && kind(&status) == FileKind::Regular
        {
            return Ok((file.into(), status));
        }
        open::open_examined(path)
    }

    /// Whether an open file has the same content as the regular file at `other`.
    fn has_content_of(&self, file: &OwnedFd, path: &str, other: &str) -> Result<bool> {
        let fail = |error| io_fault("read", other, &error);
        let (mut other_file, status) = self.open_source(other)?;
        let mut ours = self.scratch.borrow_mut();
        let (mut theirs, mut compared) = (Vec::new(), 0);
        loop {
            let count = match nix::unistd::read(file, &mut ours) {
                Err(Errno::EINTR) => continue,
                Ok(0) => return Ok(other_file.read(&mut ours).map_err(fail)? == 0),
                read => read.map_err(|errno| fault("read", path, errno))?,
            };
            if theirs.len() != count {
                theirs = vec![0; count];
            }
            match other_file.read_exact(&mut theirs) {
                Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(false),
                read => read.map_err(fail)?,
            }
            if !are_equal(&ours[..count], &theirs) {
                return Ok(false);
            }
            compared += count as u64;
            // A short read from a regular file means end of file.
            if count < ours.len() && compared == status.st_size {
                return Ok(true);
            }
        }
    }
}

/// The free space in bytes. It is unlimited if the file system reports no size, as ramfs does.
pub(crate) fn free(path: &std::path::Path) -> nix::Result<u64> {
    let found = statvfs(path)?;
    if found.blocks == 0 {
        return Ok(u64::MAX);
    }
    Ok(found.blocks_available.saturating_mul(found.fragment_size))
}

/// Opens a file to compare it. A symlink is refused, a FIFO does not block.
fn open_to_compare(path: &str) -> Result<OwnedFd> {
    let flags = OFlag::O_NOCTTY | OFlag::O_NONBLOCK | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
    wide::open(path, flags).map_err(|errno| fault("open", path, errno))
}

/// Reads an open file. Fails if it is larger than `limit` bytes.
fn contents((mut file, status): (File, FileStat), path: &str, limit: u64) -> Result<Vec<u8>> {
    if status.st_size > limit {
        return Err(too_large(path, limit));
    }
    let mut bytes = Vec::new();
    let size = usize::try_from(status.st_size).unwrap_or(usize::MAX);
    // Allocate fallibly: on a 32-bit system, a file can be larger than the address space.
    bytes
        .try_reserve_exact(size.saturating_add(1))
        .map_err(|_| too_large(path, isize::MAX as u64))?;
    read_up_to(limit.saturating_add(1), &mut file, &mut bytes)
        .map_err(|error| io_fault("read", path, &error))?;
    if bytes.len() as u64 > limit {
        return Err(too_large(path, limit));
    }
    Ok(bytes)
}

/// Converts the result of `stat`. A missing path gives `None`, not an error.
fn found(path: &str, answer: nix::Result<FileStat>) -> Result<Option<Stat>> {
    match answer {
        Ok(stat) => Ok(Some(shown(&stat))),
        Err(Errno::ENOENT | Errno::ENOTDIR) => Ok(None),
        Err(errno) => Err(fault("stat", path, errno)),
    }
}

fn shown(stat: &FileStat) -> Stat {
    Stat {
        kind: kind(stat),
        mode: mode(stat),
        uid: stat.st_uid,
        gid: stat.st_gid,
        size: stat.st_size,
        modified: stat.modified,
    }
}

fn kind(stat: &FileStat) -> FileKind {
    open::kind(stat.st_mode)
}

fn mode(stat: &FileStat) -> u32 {
    stat.st_mode & 0o7777
}

fn too_large(path: &str, limit: u64) -> Error {
    Error::limit(format!("{path} is larger than the limit of {limit} bytes"))
}

#[cfg(test)]
mod tests;
