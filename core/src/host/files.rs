//! The files and directories of a host.

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::Cell;

use super::{Disks, ExpectedWrite, Host, Journal, OnChange, Owners, PathChange, Survey, Timestamp};
use crate::error::{Error, Result};
use crate::text::path;

/// Tells whether `.ccmignore` lists a relative path or a folder above it. The second argument says
/// whether the path is a folder.
pub type IsIgnored = dyn Fn(&str, bool) -> bool;

/// Files and directories. Paths are absolute, or relative to the working directory of the program.
/// A symlink at the end of a path is not followed unless a method says so.
pub trait Files {
    /// Returns a path's metadata, like `lstat`, or `None` if the path does not exist.
    ///
    /// # Errors
    /// [`crate::error::Kind::System`] when the path cannot be examined: no permission, a loop of
    /// symlinks.
    fn stat(&self, path: &str) -> Result<Option<Stat>>;

    /// Like [`Files::stat`], but follows symlinks.
    ///
    /// # Errors
    /// As [`Files::stat`].
    fn stat_target(&self, path: &str) -> Result<Option<Stat>>;

    /// The content of a regular file. Symlinks are followed, but not from a user's directory to a
    /// file of another user. A FIFO or device is refused without being opened.
    ///
    /// # Errors
    /// [`crate::error::Kind::Limit`] when the file is larger than `limit` bytes.
    fn read(&self, path: &str, limit: u64) -> Result<Vec<u8>>;

    /// As [`Files::read`], but returns only the first `count` bytes of a file of any size.
    ///
    /// # Errors
    /// When the file cannot be read.
    fn read_start(&self, path: &str, count: usize) -> Result<Vec<u8>> {
        let mut bytes = self.read(path, u64::MAX)?;
        bytes.truncate(count);
        Ok(bytes)
    }

    /// Reads the regular file at `path`. A symlink is refused, and so is a hard link that another
    /// user may have put there.
    ///
    /// # Errors
    /// As [`Files::read`].
    fn read_unfollowed(&self, path: &str, limit: u64) -> Result<Vec<u8>>;

    /// Whether the regular file at `path` contains exactly `content`.
    ///
    /// # Errors
    /// When the file cannot be read.
    fn holds(&self, path: &str, content: &[u8]) -> Result<bool>;

    /// The SHA-256 digest of a regular file in lower-case hexadecimal. Symlinks are followed.
    ///
    /// # Errors
    /// When the file cannot be read.
    fn digest(&self, path: &str) -> Result<String>;

    /// Whether the regular file at `path` has the same content as `other`, which is a regular file
    /// or a symlink to one.
    ///
    /// # Errors
    /// When either file cannot be read.
    fn same(&self, path: &str, other: &str) -> Result<bool> {
        Ok(self.digest(path)? == self.digest(other)?)
    }

    /// Whether two paths lead to the same inode. False if one of them cannot be examined.
    fn is_same_inode(&self, path: &str, other: &str) -> bool;

    /// A fingerprint that changes whenever the file's content does. `None` if changes cannot be
    /// detected without reading the file. Symlinks are followed.
    fn version(&self, _path: &str) -> Option<FileVersion> {
        None
    }

    /// Takes an advisory lock (`flock`) on the given file. `None` if the file cannot be locked at
    /// all.
    ///
    /// # Errors
    /// When another program does not release the lock in time.
    fn lock_file(&mut self, _path: &str) -> Result<Option<Box<dyn FileLock>>> {
        Ok(None)
    }

    /// Whether `path` is a mount point.
    ///
    /// # Errors
    /// When the path cannot be examined.
    fn is_mount_point(&self, path: &str) -> Result<bool>;

    /// The names in a directory, sorted, without `.` and `..`.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn list(&self, path: &str) -> Result<Vec<String>>;

    /// The paths in `directory` that a `.ccmignore` lists, relative to that directory and without
    /// what is below them. `site` is the top of the files that a bundle would have.
    ///
    /// # Errors
    /// When a directory or a `.ccmignore` cannot be read.
    fn list_ignored(&self, _site: &str, _directory: &str) -> Result<Vec<String>> {
        Ok(Vec::new())
    }

    /// The paths that the sender of `--host` has left out of a sent `directory`, relative to it.
    fn list_unsent(&self, _directory: &str) -> Vec<String> {
        Vec::new()
    }

    /// The patterns of `.ccmignore` that came with a `directory` of a bundle, if there are any.
    ///
    /// # Errors
    /// When they cannot be read.
    fn sent_patterns(&self, _directory: &str) -> Result<Option<Box<IsIgnored>>> {
        Ok(None)
    }

    /// Whether a directory belongs to a site that has travelled, and lacks files that it has on the
    /// sender. `mode` is the directory's mode.
    fn is_partly_sent(&self, _directory: &str, _mode: u32) -> bool {
        false
    }

    /// The target of a symlink, as written in it.
    ///
    /// # Errors
    /// When the path is not a symlink.
    fn read_link(&self, path: &str) -> Result<String>;

    /// Writes a file. See [`Files::write_checked`].
    ///
    /// # Errors
    /// As [`Files::write_checked`].
    fn write(
        &mut self,
        path: &str,
        content: Content<'_>,
        attributes: &Attributes,
    ) -> Result<Written> {
        self.write_checked(path, content, attributes, None)
    }

    /// Writes a file atomically: a complete temporary file in the same directory takes the place of
    /// the old file. Where that is impossible (a bind mount), the old file is overwritten.
    ///
    /// `check` is called with the path of the temporary file before the old file is touched.
    ///
    /// # Errors
    /// When a file operation or `check` fails. The old file is then unchanged, and the temporary
    /// file is removed.
    fn write_checked(
        &mut self,
        path: &str,
        content: Content<'_>,
        attributes: &Attributes,
        check: Option<&Check<'_>>,
    ) -> Result<Written>;

    /// Calls `check` as [`Files::write_checked`] does, and leaves the old file as it is.
    ///
    /// # Errors
    /// When a file operation or `check` fails.
    fn check_content(
        &mut self,
        path: &str,
        content: &[u8],
        attributes: &Attributes,
        check: &Check<'_>,
    ) -> Result<()> {
        let is_accepted = Cell::new(false);
        let check_and_stop = |host: &mut dyn Host, new: &str| {
            check(host, new)?;
            is_accepted.set(true);
            Err(Error::invalid("the content was only checked"))
        };
        let content = Content::Bytes(content);
        match self.write_checked(path, content, attributes, Some(&check_and_stop)) {
            Err(error) if !is_accepted.get() => Err(error),
            _ => Ok(()),
        }
    }

    /// Announces the writes that will probably follow, in their order, so that the host can prepare
    /// many at once. A `None` marks any other work, such as a command or a download. Nothing changes, and a wrong guess
    /// costs only time.
    #[doc(hidden)]
    fn expect_writes(&self, _writes: Vec<Option<ExpectedWrite>>) {}

    /// Unpacks an archive into a directory, either completely or not at all. Returns the path of
    /// its main file if the host knows it: [`Unpack::last`] if that is a file, else the largest
    /// program or the largest file.
    ///
    /// # Errors
    /// When the archive cannot be downloaded or is damaged, a member is not allowed, or an
    /// operation fails.
    fn unpack(&mut self, archive: Archive<'_>, how: &Unpack<'_>) -> Result<Option<String>>;

    /// Whether [`Files::unpack`] would only add files, since none of the archive's files
    /// exists. Reading ends at the first one that exists. False if nothing can be read.
    ///
    /// # Errors
    /// When only missing files were found, but the archive cannot be unpacked.
    fn is_never_unpacked(&self, _archive: &str, _how: &Unpack<'_>) -> Result<bool> {
        Ok(false)
    }

    /// The names that [`Files::unpack`] gives the members of an archive, below its directory.
    ///
    /// # Errors
    /// When the archive cannot be read.
    fn list_members(&self, _archive: &str, _how: &Unpack<'_>) -> Result<Vec<String>> {
        Ok(Vec::new())
    }

    /// Writes `text` to a private temporary file called `name` with mode 0644, calls `change` with
    /// its path, and returns the file's new content.
    ///
    /// # Errors
    /// When `change` or a file operation fails.
    fn process(&mut self, name: &str, text: &[u8], change: &Check<'_>) -> Result<Vec<u8>>;

    /// Calls `change` with the path of a regular file, and returns whether it has put another file
    /// in its place.
    ///
    /// # Errors
    /// When `change` fails, or the file cannot be read.
    fn is_replaced_by(&mut self, path: &str, change: &Check<'_>) -> Result<bool>;

    /// The directory for files that ccm keeps between runs; `None` for a user without one. It may
    /// not exist yet.
    fn state_directory(&self) -> Option<String>;

    /// The directory for state that need not survive a reboot. On systems with `/var` in RAM it
    /// differs from the state directory, to reduce flash wear.
    fn volatile_directory(&self) -> Option<String> {
        self.state_directory()
    }

    /// Writes a private file below the state directory, and makes the directories that it needs.
    ///
    /// # Errors
    /// When the file or its directories cannot be created.
    fn write_state(&mut self, path: &str, content: &[u8]) -> Result<()> {
        let volatile = self.volatile_directory().filter(|it| path.starts_with(it));
        if let Some(state) = volatile.or_else(|| self.state_directory()) {
            // Create parents such as `/var/lib` world-readable, since other programs share them.
            self.make_directories(&path::parent(&state), &Attributes::of_mode(0o755))?;
        }
        self.make_directories(&path::parent(path), &Attributes::of_mode(0o700))?;
        self.write(path, Content::Bytes(content), &Attributes::of_mode(0o600))
            .map(drop)
    }

    /// Sets a path's owner, group and mode. Returns `false` if its file system does not store them.
    ///
    /// # Errors
    /// When the attributes cannot be set. A symlink is refused, and so is a hard link that another
    /// user may have put there.
    fn set_attributes(&mut self, path: &str, attributes: &Attributes) -> Result<bool>;

    /// Finds the entries below the given directory whose owner or group differs from the wanted
    /// one. Neither symlinks nor mounts are followed.
    ///
    /// # Errors
    /// When the tree cannot be read, or this host does not support recursive ownership checks.
    fn survey(&self, _path: &str, _owners: &Owners<'_>) -> Result<Survey> {
        Err(Error::invalid(
            "this host does not support managing ownership recursively",
        ))
    }

    /// Fixes the owner and group of the entries that [`Files::survey`] reports. The directory
    /// itself is not changed.
    ///
    /// # Errors
    /// When an entry cannot be changed. Entries processed before the failure keep their new owners.
    fn set_owners(&mut self, _path: &str, _owners: &Owners<'_>) -> Result<()> {
        Err(Error::invalid(
            "this host does not support managing ownership recursively",
        ))
    }

    /// Creates one directory, which already has its owner and mode when it becomes visible.
    ///
    /// # Errors
    /// When the directory cannot be created.
    fn make_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()>;

    /// Atomically creates a directory together with its contents. `fill` is called with the
    /// directory's temporary path to populate it.
    ///
    /// # Errors
    /// When a file operation or `fill` fails. The path is then unchanged.
    fn make_filled_directory(
        &mut self,
        path: &str,
        attributes: &Attributes,
        fill: &Check<'_>,
    ) -> Result<()>;

    /// Makes a directory and all missing directories above it. An existing directory is left as it
    /// is.
    ///
    /// # Errors
    /// When one of the directories cannot be created.
    fn make_directories(&mut self, path: &str, attributes: &Attributes) -> Result<()> {
        let mut missing = Vec::new();
        let mut rest = path::clean(path);
        while self.stat_target(&rest)?.is_none() {
            let parent = path::parent(&rest);
            missing.push(core::mem::replace(&mut rest, parent));
        }
        for directory in missing.iter().rev() {
            match self.make_directory(directory, attributes) {
                // Ignore the error if another program created the directory in the meantime.
                Err(error) if self.stat_target(directory)?.is_none() => return Err(error),
                _ => {}
            }
        }
        Ok(())
    }

    /// Replaces the symlink at `path` with an empty directory. The symlink's target is not touched.
    ///
    /// # Errors
    /// When a file operation fails. The symlink is then left in place.
    fn replace_link_by_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()>;

    /// Creates a symlink, atomically replacing anything at `path` except a directory.
    ///
    /// # Errors
    /// When the symlink cannot be created. The path is then unchanged.
    fn make_link(&mut self, path: &str, target: &str) -> Result<()>;

    /// Sets the owner and group of a symlink itself. A host whose symlinks have none does nothing.
    ///
    /// # Errors
    /// When the path is not a symlink, or its owner cannot be set.
    fn set_link_owner(&mut self, _path: &str, _owner: &Attributes) -> Result<()> {
        Ok(())
    }

    /// Puts a symlink in the place of a directory, which is removed with everything in it.
    ///
    /// # Errors
    /// As [`Files::remove_directory`] and [`Files::make_link`].
    fn replace_directory_by_link(&mut self, path: &str, target: &str) -> Result<()> {
        self.remove_directory(path, true)?;
        self.make_link(path, target)
    }

    /// Removes a file, symlink, FIFO, socket or device node.
    ///
    /// # Errors
    /// When the file cannot be removed. A missing file is not an error.
    fn remove(&mut self, path: &str) -> Result<()>;

    /// Removes an empty directory, or with `recursive` a directory and everything below it.
    /// Symlinks are not followed.
    ///
    /// # Errors
    /// When the directory cannot be removed. If there is a mount below the path, nothing has been
    /// removed. A missing directory is not an error.
    fn remove_directory(&mut self, path: &str, recursive: bool) -> Result<()>;

    /// Makes many changes, which the host may reorder and flush together. After a power cut each
    /// path is old or new, and all changes reach the disk before any later one.
    ///
    /// A new directory comes before its contents. No change may depend on another in any other way.
    ///
    /// # Errors
    /// The first change that fails. `report` has then been called for all that were made.
    fn change_all(&mut self, changes: &[PathChange], report: &OnChange<'_>) -> Result<()> {
        changes
            .iter()
            .try_for_each(|change| change.apply(self, report))
    }

    /// The usage of the file system containing `path`, as a percentage of the space available to
    /// unprivileged users.
    ///
    /// # Errors
    /// When the file system does not report its usage.
    fn usage(&self, path: &str) -> Result<u8>;

    /// The free bytes available to unprivileged users on the file system containing `path`;
    /// `u64::MAX` if it has no size.
    ///
    /// # Errors
    /// When the file system does not report its free space.
    fn free(&self, path: &str) -> Result<u64>;

    /// The permissions that the ACL of a path withholds from its group, whatever its mode shows.
    ///
    /// # Errors
    /// When the ACL cannot be read.
    fn masked_bits(&self, _path: &str) -> Result<u32> {
        Ok(0)
    }

    /// Returns `Some` if the file system containing `path` is known to store neither owners nor
    /// modes, like FAT.
    fn modeless(&self, path: &str) -> Option<Modeless>;

    /// Where the changes in a directory are stored, or in its nearest parent that exists.
    fn storage(&self, _directory: &str) -> Storage {
        Storage::Disk
    }

    /// The umask of this process.
    fn umask(&self) -> u32 {
        0o022
    }

    /// Access to block devices, or `None` if this host does not support it.
    fn disks(&self) -> Option<&dyn Disks> {
        None
    }

    /// The mutable version of [`Files::disks`].
    fn disks_mut(&mut self) -> Option<&mut dyn Disks> {
        None
    }

    /// The journal of the current run, if the run can be undone.
    fn journal(&self) -> Option<Rc<dyn Journal>> {
        None
    }
}

/// A fingerprint that changes with a file's content. See [`Files::version`].
pub type FileVersion = [u64; 6];

/// An advisory file lock, released on drop.
pub trait FileLock {
    /// Releases the lock, then waits for the programs that were blocked on it.
    fn yield_to_waiters(&self);
}

/// Where the content of a new file comes from.
#[derive(Clone, Copy)]
pub enum Content<'a> {
    /// Bytes held in memory.
    Bytes(&'a [u8]),
    /// A copy of another file. Symlinks are followed as in [`Files::read`].
    CopyOf(&'a str),
    /// A download, streamed to the file as it arrives.
    Download(Download<'a>),
    /// The result of applying this function to the file's current content, or to `None` if the file
    /// is missing. The file is read as in [`Files::read_unfollowed`].
    Edited(&'a Edit<'a>),
}

/// A file to fetch. Broken connections are resumed, and nothing is kept in memory.
#[derive(Debug, Clone, Copy)]
pub struct Download<'a> {
    /// A path, or an address that begins with `http:`, `https:`, `file:` or `obj:`.
    pub address: &'a str,
    /// Additional HTTP request headers, as names and values.
    pub headers: &'a [(String, String)],
    /// The SHA-256 digest that the file must have, in lower-case hexadecimal.
    pub digest: Option<&'a str>,
    /// The maximum size in bytes.
    pub limit: u64,
}

/// An archive to unpack.
#[derive(Debug, Clone, Copy)]
pub enum Archive<'a> {
    /// The file at a path.
    File(&'a str),
    /// An archive that is downloaded temporarily, and discarded after unpacking.
    Download {
        /// The source of the archive.
        download: Download<'a>,
        /// A path whose parent directory holds the download until it is unpacked.
        beside: &'a str,
    },
}

/// Settings for unpacking an archive. The format (zip, or tar with optional compression) is
/// detected from the content.
///
/// Members must stay inside the target directory. Links that point outside it (except to an
/// installed program), device nodes, and setuid or setgid programs are rejected. Existing files are
/// replaced if the archive contains them, and kept otherwise.
#[derive(Debug, Clone, Copy, Default)]
pub struct Unpack<'a> {
    /// The target directory. It is created if it is missing.
    pub into: &'a str,
    /// The path to create last, because its existence signals that unpacking is complete.
    pub last: Option<&'a str>,
    /// The owner of everything that is unpacked.
    pub uid: Option<u32>,
    /// The group of everything that is unpacked.
    pub gid: Option<u32>,
    /// How many leading directories are removed from each name.
    pub strip: u32,
    /// Whether symlinks may point outside the target directory. Nothing is unpacked through them.
    pub outside_links: bool,
    /// The output file name for a single compressed file that is not a tarball. If `None`, such a
    /// file is rejected.
    pub single_name: Option<&'a str>,
}

/// A callback that computes a file's new content from its current content, which is `None` if the
/// file is missing.
pub(crate) type Edit<'a> = dyn Fn(Option<&[u8]>) -> Result<Vec<u8>> + 'a;

/// A callback that checks, unpacks or fills a new file or directory, while it still has its
/// temporary path.
pub type Check<'a> = dyn Fn(&mut dyn Host, &str) -> Result<()> + 'a;

/// How [`Files::write`] has written a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Written {
    /// By a rename: readers saw the old file or the new one.
    Atomically,
    /// By overwriting the file, since a rename was not possible: a reader may have seen partial
    /// content.
    InPlace,
}

/// Where a file system stores its changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Storage {
    /// Anywhere but in RAM, as far as is known.
    Disk,
    /// The whole file system is in RAM.
    Ram,
    /// The upper layer of an overlay is in RAM.
    OverlayOnRam,
}

/// A file system that stores neither owners nor modes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Modeless {
    /// Whether an earlier call to `Files::modeless` has reported the same file system, in which
    /// case the user has already been warned.
    pub was_reported: bool,
}

/// The status of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stat {
    /// File, directory or something else.
    pub kind: FileKind,
    /// Permission bits, setuid, setgid and sticky included: at most 07777.
    pub mode: u32,
    /// User id of the owner.
    pub uid: u32,
    /// Group id.
    pub gid: u32,
    /// Size in bytes.
    pub size: u64,
    /// Modification time.
    pub modified: Timestamp,
}

/// The kind of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FileKind {
    /// A regular file.
    Regular,
    /// A directory.
    Directory,
    /// A symbolic link.
    Symlink,
    /// Anything else.
    Special(Special),
}

/// A special file: neither a regular file, nor a directory, nor a symlink.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Special {
    /// A named pipe (FIFO).
    Pipe,
    /// A socket.
    Socket,
    /// A character device.
    CharacterDevice,
    /// A block device.
    BlockDevice,
}

/// Attributes to set. `None` keeps the current value; a new file belongs to the user of this
/// process and has mode 0600.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Attributes {
    /// User id of the owner.
    pub uid: Option<u32>,
    /// Group id.
    pub gid: Option<u32>,
    /// Permission bits, at most 07777.
    pub mode: Option<u32>,
}

impl Attributes {
    /// Attributes that set only the mode.
    #[must_use]
    pub fn of_mode(mode: u32) -> Self {
        Self {
            mode: Some(mode),
            ..Self::default()
        }
    }
}
