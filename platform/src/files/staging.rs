//! A tree of files that is filled under a temporary name and then merged into a directory.
//!
//! No other user can enter the temporary directory, and everything is made through open directories
//! without following a link. So neither another user nor a link in an archive can redirect a file.
//! The tree is merged only when it is complete and on the disk.

use std::cell::RefCell;
use std::fs::File;
use std::os::fd::{AsFd, OwnedFd};

use ccm_core::error::Cause;
use ccm_core::host::{Attributes, Check, FileKind, Files, Unpack};
use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::fcntl::{AtFlags, OFlag, renameat};
use nix::sys::stat::{Mode, mkdirat};
use nix::unistd::{Gid, Uid, UnlinkatFlags, fchownat, geteuid, linkat, symlinkat, unlinkat};
use rustix::fs::{RenameFlags, renameat_with};

use super::attributes::{Inode, Rights, may_be_fat};
use super::fat::OldFile;
use super::target::Target;
use super::temporary::Temporary;
use super::{kind, remove, replace, unfinished};
use crate::Linux;
use crate::os::errno::{fault, refusal};
use crate::os::wide::{FileStat, Listing, fstat, lstatat, openat, stat};
use crate::unpack::member::{Link, Tree, relative_name, require_unprivileged};

/// A tree of files being built in a temporary directory.
pub(crate) struct Staging<'a> {
    machine: &'a Linux,
    target: &'a Target<'a>,
    /// The top of the tree.
    top: OwnedFd,
    /// The part of the destination path that does not exist yet. It is prepended to each member's
    /// name.
    prefix: String,
    owner: Attributes,
    /// The directory of the last member. The next one is often in it too.
    recent: Option<(String, OwnedFd)>,
    directories: u32,
}

/// The name of the tree in its temporary directory. It proves that ccm created the directory:
/// another user may be able to rename a root-owned directory, but cannot create this name inside
/// it.
const TREE: &str = "unpacked.ccm";

const DIRECTORY: OFlag = OFlag::O_DIRECTORY
    .union(OFlag::O_NOFOLLOW)
    .union(OFlag::O_CLOEXEC);

/// Whether a directory is a staging directory, such as one left by a killed run.
pub(super) fn is_staging(directory: impl AsFd) -> bool {
    is_private(&directory) && openat(directory, TREE, DIRECTORY, Mode::empty()).is_ok()
}

/// Whether only this user can enter a directory.
fn is_private(directory: impl AsFd) -> bool {
    fstat(directory)
        .is_ok_and(|status| status.st_uid == geteuid().as_raw() && status.st_mode & 0o777 == 0o700)
}

/// Whether a directory has no entries besides `.` and `..`.
fn is_empty(directory: &File) -> bool {
    let listing = openat(directory, ".", DIRECTORY, Mode::empty()).and_then(Listing::from_fd);
    listing.is_ok_and(|mut entries| entries.nth(2).is_none())
}

/// Creates a directory atomically, with the contents that `fill` adds.
pub(super) fn directory(
    machine: &mut Linux,
    path: &str,
    wanted: &Attributes,
    fill: &Check<'_>,
) -> Result<()> {
    in_temporary(machine, path, |machine, target, temporary| {
        let fail = |errno| fault("mkdir", path, errno);
        let tree = format!("{}/{TREE}", temporary.path());
        mkdirat(&temporary.file, TREE, Mode::S_IRWXU).map_err(fail)?;
        fill(machine, &tree)?;
        machine.set_attributes(&tree, wanted)?;
        machine.save_merge(&tree, path)?;
        renameat(&temporary.file, TREE, &target.directory, target.name).map_err(fail)
    })
}

/// Replaces a directory with a symlink. The two are swapped atomically, and the old directory is
/// then removed along with the temporary directory.
pub(super) fn directory_by_link(machine: &mut Linux, path: &str, to: &str) -> Result<()> {
    in_temporary(machine, path, |machine, target, temporary| {
        let (fail, name) = (|errno| fault("symlink", path, errno), "link");
        let tree = new_tree(temporary).map_err(fail)?;
        symlinkat(to, &tree, name).map_err(fail)?;
        if machine.sync {
            target.commit_symlink_in(&tree)?;
            target.flush_open(&temporary.file)?;
        }
        let how = RenameFlags::EXCHANGE;
        match renameat_with(&tree, name, &target.directory, target.name, how) {
            Ok(()) if machine.sync => target.flush(),
            Ok(()) => Ok(()),
            // Fall back to removing and then linking. Not all file systems can swap names, and
            // overlayfs cannot move a directory of a lower layer.
            Err(_) => {
                remove::directory(path, true, machine.sync)?;
                replace::by_link(machine, target, to)
            }
        }
    })
}

/// Calls `work` with an empty tree beside `path`, and then removes the tree. `None` if the tree
/// cannot be created, or `work` gives up.
///
/// # Errors
/// If the tree cannot be removed.
pub(super) fn try_beside<T>(
    machine: &mut Linux,
    path: &str,
    work: impl FnOnce(&mut Linux, OwnedFd) -> Option<T>,
) -> Result<Option<T>> {
    let target = machine.target(path)?;
    let Ok(change) = unfinished::begin_if_writable(machine, path) else {
        return Ok(None);
    };
    let temporary = replace::complete_directory(machine, &target, &Attributes::default()).ok();
    // Another user may have swapped the directory for a different one before it was opened.
    let Some(temporary) = temporary.filter(|new| is_private(&new.file) && is_empty(&new.file))
    else {
        return change.finish(machine).map(|()| None);
    };
    let worked = new_tree(&temporary)
        .ok()
        .and_then(|tree| work(machine, tree));
    clean_up(machine, &target, temporary, change).map(|()| worked)
}

/// Creates the tree in its temporary directory, and opens it.
fn new_tree(temporary: &Temporary<'_>) -> nix::Result<OwnedFd> {
    mkdirat(&temporary.file, TREE, Mode::S_IRWXU)?;
    openat(&temporary.file, TREE, DIRECTORY, Mode::empty())
}

/// Calls `work` with a temporary directory beside `path`, and then removes that directory
/// recursively. If the removal fails or the run is killed, the next run removes it.
fn in_temporary(
    machine: &mut Linux,
    path: &str,
    work: impl FnOnce(&mut Linux, &Target<'_>, &Temporary<'_>) -> Result<()>,
) -> Result<()> {
    let target = machine.target(path)?;
    let change = unfinished::begin(machine, path, &[])?;
    let temporary = match replace::complete_directory(machine, &target, &Attributes::default()) {
        Ok(temporary) => temporary,
        Err(error) => {
            // The first error is reported, even if this cleanup fails too.
            let _ = change.finish(machine);
            return Err(error);
        }
    };
    let worked = work(machine, &target, &temporary);
    worked.and(clean_up(machine, &target, temporary, change))
}

/// Removes a temporary directory, and then its record.
fn clean_up(
    machine: &mut Linux,
    target: &Target<'_>,
    temporary: Temporary<'_>,
    change: unfinished::Begun,
) -> Result<()> {
    temporary.remove_all()?;
    // Without the flush, a power cut could bring the directory back after its record is gone.
    if machine.sync {
        target.commit()?;
    }
    change.finish(machine)
}

impl Staging<'_> {
    /// Lets `fill` add files to a new tree, and merges it into the directory `how.into`.
    ///
    /// # Errors
    /// If `fill` fails, or a file conflicts with a directory; nothing has changed in these cases.
    /// Also if the temporary directory cannot be removed.
    pub(crate) fn fill(
        machine: &mut Linux,
        how: &Unpack<'_>,
        fill: impl FnOnce(&Linux, &mut dyn Tree) -> Result<()>,
    ) -> Result<()> {
        let base = existing_part(how.into);
        let path = format!("{}/{TREE}", base.trim_end_matches('/'));
        in_temporary(machine, &path, |machine, target, temporary| {
            let fail = |errno| fault("mkdir", target.path, errno);
            let mut staging = Staging {
                machine,
                target,
                top: new_tree(temporary).map_err(fail)?,
                prefix: below(how.into, base).to_owned(),
                owner: Attributes {
                    uid: how.uid,
                    gid: how.gid,
                    mode: None,
                },
                recent: None,
                directories: 0,
            };
            staging.open("")?;
            fill(machine, &mut staging)?;
            let last = how.last.map_or("", |last| below(last, base));
            staging.merge(&format!("{}/{TREE}", temporary.path()), last)
        })
    }

    /// Opens a directory of the tree, and creates it and those above it where they are missing.
    fn open(&mut self, name: &str) -> Result<&OwnedFd> {
        let path = match (&*self.prefix, name) {
            ("", name) => name.to_owned(),
            (prefix, "") => prefix.to_owned(),
            (prefix, name) => format!("{prefix}/{name}"),
        };
        let found = match self.recent.take() {
            Some((recent, directory)) if recent == path => directory,
            _ => self.walk(&path)?,
        };
        let (_, directory) = self.recent.insert((path, found));
        Ok(directory)
    }

    fn walk(&mut self, path: &str) -> Result<OwnedFd> {
        let fail = |errno| fault("mkdir", path, errno);
        let mut directory = self.top.try_clone().map_err(|error| {
            let text = error.to_string();
            refusal("open", path, Cause::Other, text)
        })?;
        for name in path.split('/').filter(|name| !name.is_empty()) {
            let is_new = match mkdirat(&directory, name, Mode::S_IRWXU) {
                Ok(()) => true,
                Err(Errno::EEXIST) => false,
                Err(errno) => return Err(fail(errno)),
            };
            directory = openat(&directory, name, DIRECTORY, Mode::empty()).map_err(fail)?;
            if is_new {
                self.directories += 1;
                self.set_rights(&directory, 0o755)?;
            }
        }
        Ok(directory)
    }

    fn set_rights(&self, file: impl AsFd, mode: u32) -> Result<()> {
        let file = file.as_fd().try_clone_to_owned().map(File::from);
        let file =
            file.map_err(|error| crate::os::errno::io_fault("open", self.target.path, &error))?;
        let inode = Inode::open(self.target, &file);
        let goal = Rights::of(&inode.status()?).with(&Attributes {
            mode: Some(mode),
            ..self.owner
        });
        // Succeed even if the file system does not store owners and modes.
        self.machine
            .learned
            .set(self.target, goal, &inode)
            .map(drop)
    }

    /// Moves the staged files to their destination. The path `last` and its parents are moved last.
    fn merge(&self, tree: &str, last: &str) -> Result<()> {
        let fail = |errno| fault("syncfs", self.target.path, errno);
        let place = self
            .target
            .path
            .rsplit_once('/')
            .map_or("", |(place, _)| place);
        merge(&self.top, &self.target.directory, place, last, Pass::Check)?;
        self.machine.save_merge(tree, place)?;
        if self.machine.sync {
            // One `syncfs` is much faster than an `fsync` for each file.
            nix::unistd::syncfs(&self.top).map_err(fail)?;
            if may_be_fat(&self.top) {
                // There, `syncfs` leaves the files in the cache of the device.
                self.target.flush_open(&self.top)?;
            }
        }
        let moved = RefCell::new(Vec::new());
        let pass = Pass::Move {
            moved: self.machine.has_labels().then_some(&moved),
            sync: self.machine.sync,
        };
        let merged = merge(&self.top, &self.target.directory, place, last, pass);
        self.machine
            .label_all(crate::open::split(self.target.path).0, &moved.take());
        merged?;
        if self.machine.sync {
            nix::unistd::syncfs(&self.top).map_err(fail)?;
        }
        Ok(())
    }
}

impl Tree for Staging<'_> {
    fn member_name(&self, name: &[u8]) -> Result<String> {
        relative_name(name)
    }

    fn directories(&self) -> u32 {
        self.directories
    }

    /// Adds a directory. Its owner always gets full access, so that a failed run can remove it.
    fn add_directory(&mut self, name: &str, mode: u32) -> Result<()> {
        let directory = self.open(name)?;
        // The attributes of the target directory itself stay as they are.
        if name.is_empty() {
            return Ok(());
        }
        let directory = directory.try_clone();
        let directory =
            directory.map_err(|error| crate::os::errno::io_fault("open", name, &error))?;
        self.set_rights(&directory, mode & 0o3777 | 0o700)
    }

    fn add_file(
        &mut self,
        name: &str,
        mode: u32,
        fill: &mut dyn FnMut(&mut File) -> Result<()>,
    ) -> Result<()> {
        require_unprivileged(name, mode)?;
        let (directory, last) = self.place(name)?;
        let flags =
            OFlag::O_WRONLY | OFlag::O_CREAT | OFlag::O_EXCL | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
        let file = openat(directory, last, flags, Mode::S_IRUSR | Mode::S_IWUSR)
            .map_err(|errno| fault("write", name, errno))?;
        let mut file = File::from(file);
        fill(&mut file)?;
        self.set_rights(&file, mode & 0o777)
    }

    fn add_link(&mut self, name: &str, link: Link<'_>) -> Result<()> {
        match link {
            Link::Symbolic(target) => {
                let owner = self.owner;
                let (directory, last) = self.place(name)?;
                symlinkat(target, directory, last).map_err(|errno| fault("link", name, errno))?;
                let (uid, gid) = (owner.uid.map(Uid::from_raw), owner.gid.map(Gid::from_raw));
                fchownat(directory, last, uid, gid, AtFlags::AT_SYMLINK_NOFOLLOW)
                    .map_err(|errno| fault("chown", name, errno))
            }
            Link::Hard(target) => {
                let target = self.member_name(target.as_bytes())?;
                let (parent, target_name) = split(&target);
                let fail = |errno| fault("link", format!("{name} to {target}"), errno);
                let parent = self
                    .open(parent)?
                    .try_clone()
                    .map_err(|error| crate::os::errno::io_fault("open", &*target, &error))?;
                let found = lstatat(&parent, target_name);
                if kind(&found.map_err(fail)?) != FileKind::Regular {
                    return Err(fail(Errno::EPERM));
                }
                // Skip a link to itself, which is how GNU tar stores a file that is listed twice.
                if target == name {
                    return Ok(());
                }
                let (directory, last) = self.place(name)?;
                linkat(&parent, target_name, directory, last, AtFlags::empty()).map_err(fail)
            }
        }
    }
}

impl Staging<'_> {
    /// Returns the parent directory and file name for a new member. Removes an earlier member with
    /// the same name, since the later one wins.
    fn place<'n>(&mut self, name: &'n str) -> Result<(&OwnedFd, &'n str)> {
        let (parent, last) = split(name);
        if last.is_empty() {
            return Err(Error::invalid("it holds a file without a name"));
        }
        let directory = self.open(parent)?;
        match unlinkat(directory, last, UnlinkatFlags::NoRemoveDir) {
            Ok(()) | Err(Errno::ENOENT) => Ok((directory, last)),
            Err(errno) => Err(fault("replace", name, errno)),
        }
    }
}

/// Splits a member's path into its directory and file name.
fn split(name: &str) -> (&str, &str) {
    name.rsplit_once('/').unwrap_or(("", name))
}

/// The longest prefix of `path` that exists.
fn existing_part(path: &str) -> &str {
    let mut part = path;
    while matches!(stat(part), Err(Errno::ENOENT | Errno::ENOTDIR)) {
        match crate::open::split(part) {
            (parent, _) if parent.len() < part.len() => part = parent,
            _ => break,
        }
    }
    part
}

/// Returns `path` relative to `directory`, or an empty string if it is not below it.
fn below<'a>(path: &'a str, directory: &str) -> &'a str {
    let rest = path.strip_prefix(directory.trim_end_matches('/'));
    rest.and_then(|rest| rest.strip_prefix('/')).unwrap_or("")
}

#[derive(Clone, Copy)]
enum Pass<'a> {
    /// Only looks for conflicts with existing files.
    Check,
    /// Moves the files.
    Move {
        /// The list that gets their paths.
        moved: Option<&'a RefCell<Vec<String>>>,
        /// Whether the changes must survive a power cut.
        sync: bool,
    },
}

/// Moves the entries of `from` into `to`, merging directories that exist in both. The relative path
/// `last` is moved last. `Pass::Check` only looks for conflicts.
fn merge(from: &OwnedFd, to: &OwnedFd, path: &str, last: &str, pass: Pass<'_>) -> Result<()> {
    let fail = |errno| fault("list", path, errno);
    let (last, last_rest) = last.split_once('/').unwrap_or((last, ""));
    let listing = Listing::of(from).map_err(fail)?;
    let mut has_last = false;
    for entry in listing {
        let entry = entry.map_err(fail)?;
        // Names of members are UTF-8.
        let name = entry.file_name().to_str().unwrap_or_default();
        if name == last {
            has_last = true;
        } else if !matches!(name, "." | "..") {
            merge_entry(from, to, (path, name), "", pass)?;
        }
    }
    if has_last {
        merge_entry(from, to, (path, last), last_rest, pass)?;
    }
    Ok(())
}

fn merge_entry(
    from: &OwnedFd,
    to: &OwnedFd,
    (path, name): (&str, &str),
    last: &str,
    pass: Pass<'_>,
) -> Result<()> {
    let path = format!("{path}/{name}");
    let fail = |errno| fault("replace", &*path, errno);
    let new = lstatat(from, name).map_err(fail)?;
    let old = match lstatat(to, name) {
        Err(Errno::ENOENT) => None,
        old => Some(old.map_err(fail)?),
    };
    let is_directory = |status: &FileStat| kind(status) == FileKind::Directory;
    match old {
        Some(_) if matches!(pass, Pass::Check) && remove::is_mounted_in(to, name, &path)? => {
            let text = "is on another file system";
            Err(refusal("unpack into", path, Cause::CrossDevice, text))
        }
        // A btrfs subvolume is not a mount, but files cannot be renamed into it either.
        Some(old) if is_directory(&old) && is_directory(&new) && old.st_dev != new.st_dev => {
            Err(fail(Errno::EXDEV))
        }
        Some(old) if is_directory(&new) && is_directory(&old) => {
            let open = |directory| openat(directory, name, DIRECTORY, Mode::empty()).map_err(fail);
            merge(&open(from)?, &open(to)?, &path, last, pass)
        }
        Some(_) if is_directory(&new) => {
            let text = "the archive has a directory there, but a file or symlink exists";
            Err(refusal("replace", path, Cause::NotDirectory, text))
        }
        Some(old) if is_directory(&old) => {
            let text = "the archive has a file there, but a directory exists";
            Err(refusal("replace", path, Cause::IsDirectory, text))
        }
        _ => {
            let Pass::Move { moved, sync } = pass else {
                return Ok(());
            };
            let held = old.filter(|_| sync).and_then(|_| OldFile::hold(to, name));
            renameat(from, name, to, name).map_err(fail)?;
            if let Some(held) = held {
                held.flush_source(from).map_err(fail)?;
                Target::of(&path)?.flush()?;
            }
            if let Some(moved) = moved {
                moved.borrow_mut().push(path);
            }
            Ok(())
        }
    }
}
