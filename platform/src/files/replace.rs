//! Creates files and directories atomically: each is completed under a temporary name and then
//! renamed.

use std::fs::File;
use std::io::{Read, Seek, Write};
use std::os::fd::AsFd;

use ccm_core::Result;
use ccm_core::error::Cause;
use ccm_core::host::{Attributes, Check, Content, Download, FileKind, Written};
use nix::errno::Errno;
use nix::fcntl::{OFlag, renameat};
use nix::unistd::{UnlinkatFlags, unlinkat};
use rustix::fs::RenameFlags;

use super::attributes::{Inode, Rights};
use super::fat::OldFile;
use super::target::Target;
use super::temporary::{self, SecondName, Temporary};
use super::{MAX_KEPT, contents, extended, kind, order, overwrite, remove, spares, unfinished};
use crate::open::open_regular;
use crate::os::errno::{fault, io_fault, refusal};
use crate::os::newer::renameat_with;
use crate::os::wide::{FileStat, fstat};
use crate::source::copy;
use crate::{Linux, root};

const NOT_IN_THE_IMAGE: &str = "the builder has mounted its own file there, so the image would lack the \
                                change: use --root from outside";

/// Where the content of a new file comes from.
pub(super) enum NewContent<'a> {
    Given(Content<'a>),
    /// Content that a journal has saved.
    Saved(Box<dyn Read>),
}

/// Where new content waits to take its place.
enum Filled<'a> {
    Temporary(Temporary<'a>),
    /// The file must be overwritten.
    Memory(Vec<u8>),
}

/// Whether to apply a file's setuid and setgid bits and capabilities. They are withheld until the
/// content passes its check, so that other users cannot run an unchecked program with them.
/// Meanwhile only this user can write to the file, so the checked content cannot change.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Privileges {
    Withheld,
    Granted,
}

/// Puts a regular file at a target, in place of anything but a directory.
pub(super) fn file(
    machine: &mut Linux,
    target: &Target<'_>,
    content: NewContent<'_>,
    wanted: &Attributes,
    check: Option<&Check<'_>>,
) -> Result<Written> {
    let old = target.stat()?;
    if old.is_some_and(|old| kind(&old) == FileKind::Directory) {
        return Err(fault("write", target.path, Errno::EISDIR));
    }
    let is_regular = old.is_some_and(|old| kind(&old) == FileKind::Regular);
    let spare = match content {
        NewContent::Given(content) if check.is_none() => spares::take(machine, target, content),
        NewContent::Given(_) | NewContent::Saved(_) => None,
    };
    let mut temporary = match spare.map(|spare| Temporary::link(target, spare)) {
        Some(Ok(temporary)) => temporary,
        Some(Err(_)) | None => match fill(machine, target, content, old, check.is_some())? {
            Filled::Temporary(temporary) => temporary,
            Filled::Memory(new) => return overwrite::file(machine, target, new, wanted),
        },
    };
    if let Some(check) = check {
        temporary
            .reopen_for_reading()
            .map_err(|errno| fault("open the new content of", target.path, errno))?;
        set_attributes(
            machine,
            target,
            &temporary.file,
            is_regular,
            wanted,
            Privileges::Withheld,
        )?;
        check(machine, &temporary.path())?;
    }
    set_attributes(
        machine,
        target,
        &temporary.file,
        is_regular,
        wanted,
        Privileges::Granted,
    )?;
    if machine.sync {
        order::store_data(&temporary.file, target.path, File::sync_all)?;
    }
    let (directory, name) = (&target.directory, temporary.name.as_str());
    let protects_old = machine.sync && old.is_some();
    let _second_name = protects_old.then(|| SecondName::of(target));
    let held = protects_old.then(|| OldFile::hold(directory, target.name));
    match renameat(directory, name, directory, target.name) {
        Ok(()) => {
            if let Some(Some(held)) = &held {
                held.flush_source(directory)
                    .map_err(|errno| fault("fsync", target.path, errno))?;
            }
            temporary.keep();
        }
        // With `--not-booted`, such a file belongs to the build machine or to its container engine.
        Err(Errno::EBUSY) if root::is_assumed_not_booted() => {
            return Err(refusal("write", target.path, Cause::Busy, NOT_IN_THE_IMAGE));
        }
        Err(Errno::EBUSY | Errno::EXDEV) if is_regular => {
            let mut new = remove_name(machine, target, temporary)?;
            new.rewind()
                .map_err(|error| io_fault("read the new content of", target.path, &error))?;
            let new = overwrite::read_all(&mut new, target.path)?;
            return overwrite::file(machine, target, new, wanted);
        }
        Err(errno) => return Err(fault("rename into", target.path, errno)),
    }
    if machine.sync {
        target.commit()?;
    }
    Ok(Written::Atomically)
}

/// Writes the new content into a temporary file. `old` is what is at the target.
fn fill<'a>(
    machine: &Linux,
    target: &'a Target<'_>,
    content: NewContent<'_>,
    old: Option<FileStat>,
    has_check: bool,
) -> Result<Filled<'a>> {
    let mut content = match content {
        NewContent::Given(content) => open_content(machine, target, content, old.is_some())?,
        NewContent::Saved(content) => content,
    };
    let is_regular = old.is_some_and(|old| kind(&old) == FileKind::Regular);
    match Temporary::file(target) {
        Ok(temporary) => copy(machine, &mut content, &temporary.file, target.path)
            .map(|()| Filled::Temporary(temporary)),
        // No temporary file can be created, so overwrite in place. This works for kernel files, and
        // for a file mounted in a read-only directory.
        Err(errno) if is_regular && (errno == Errno::EROFS || target.is_of_kernel()) => {
            if has_check {
                let text =
                    "no temporary file can be created in its directory to check the new content";
                return Err(refusal("write", target.path, Cause::ReadOnly, text));
            }
            overwrite::read_all(&mut content, target.path).map(Filled::Memory)
        }
        Err(errno) => Err(fault("create a file beside", target.path, errno)),
    }
}

/// Downloads into an unlinked file, so that nothing is left of it, however the run ends.
pub(super) fn nameless(
    machine: &Linux,
    target: &Target<'_>,
    download: Download<'_>,
) -> Result<File> {
    let mut content = copy::open(machine, download)?;
    let temporary = Temporary::file(target)
        .map_err(|errno| fault("create a file beside", target.path, errno))?;
    let mut file = remove_name(machine, target, temporary)?;
    copy(machine, &mut content, &file, target.path)?;
    file.rewind()
        .map_err(|error| io_fault("read", target.path, &error))?;
    Ok(file)
}

/// Unlinks a temporary file and returns its open handle.
fn remove_name(machine: &Linux, target: &Target<'_>, temporary: Temporary<'_>) -> Result<File> {
    let file = temporary.remove()?;
    if machine.sync {
        target.commit()?;
    }
    Ok(file)
}

/// Opens the new content for reading.
fn open_content<'a>(
    machine: &'a Linux,
    target: &Target<'_>,
    content: Content<'a>,
    exists: bool,
) -> Result<Box<dyn Read + 'a>> {
    match content {
        Content::Bytes(bytes) => Ok(Box::new(bytes)),
        Content::CopyOf(source) => Ok(Box::new(open_regular(source)?.0)),
        Content::Download(download) => Ok(Box::new(copy::open(machine, download)?)),
        Content::Edited(edit) => {
            let old = if exists {
                Some(contents(target.open_regular()?, target.path, MAX_KEPT)?)
            } else {
                None
            };
            Ok(Box::new(std::io::Cursor::new(edit(old.as_deref())?)))
        }
    }
}

/// Creates a directory atomically, with its owner and mode already set.
pub(super) fn directory(machine: &Linux, target: &Target<'_>, wanted: &Attributes) -> Result<()> {
    let fail = |errno| fault("mkdir", target.path, errno);
    if target.stat()?.is_some() {
        return Err(fail(Errno::EEXIST));
    }
    let temporary = complete_directory(machine, target, wanted)?;
    let renamed = rename(&temporary, target, RenameFlags::NOREPLACE);
    let renamed = match renamed {
        // `RENAME_NOREPLACE` is not supported here. Use a plain rename, which can at worst replace
        // an empty directory.
        Err(Errno::EINVAL | Errno::ENOSYS) => rename(&temporary, target, RenameFlags::empty()),
        renamed => renamed,
    };
    renamed.map_err(fail)?;
    temporary.keep();
    if machine.sync {
        target.commit()?;
    }
    Ok(())
}

/// Puts an empty directory in the place of a symlink, without a moment in which neither exists.
pub(super) fn link_by_directory(
    machine: &mut Linux,
    target: &Target<'_>,
    wanted: &Attributes,
) -> Result<()> {
    let old = target.stat()?;
    if !old.is_some_and(|old| kind(&old) == FileKind::Symlink) {
        return Err(fault("mkdir", target.path, Errno::EEXIST));
    }
    let change = unfinished::begin(machine, target.path, &[])?;
    let replaced = exchange(machine, target, wanted);
    replaced.and(change.finish(machine))
}

/// Creates a temporary directory, swaps it with the symlink, and removes the symlink.
fn exchange(machine: &Linux, target: &Target<'_>, wanted: &Attributes) -> Result<()> {
    let fail = |errno| fault("mkdir", target.path, errno);
    let temporary = complete_directory(machine, target, wanted)?;
    match rename(&temporary, target, RenameFlags::EXCHANGE) {
        // After the swap, the symlink has the temporary name. Remove it, unless another process
        // has already removed it as a leftover.
        Ok(()) => {
            let how = UnlinkatFlags::NoRemoveDir;
            if let Err(errno) = unlinkat(&target.directory, temporary.name.as_str(), how)
                && errno != Errno::ENOENT
            {
                // Swap the symlink back. If that fails too, only the first error is reported.
                let _ = rename(&temporary, target, RenameFlags::EXCHANGE);
                return Err(fail(errno));
            }
        }
        // `RENAME_EXCHANGE` is not supported here, so unlink and then rename.
        Err(Errno::EINVAL | Errno::ENOSYS) => {
            let how = UnlinkatFlags::NoRemoveDir;
            unlinkat(&target.directory, target.name, how).map_err(fail)?;
            rename(&temporary, target, RenameFlags::empty()).map_err(fail)?;
        }
        Err(errno) => return Err(fail(errno)),
    }
    temporary.keep();
    if machine.sync {
        target.commit()
    } else {
        Ok(())
    }
}

/// Puts a symlink at a target, in place of anything but a directory.
pub(super) fn by_link(machine: &Linux, target: &Target<'_>, to: &str) -> Result<()> {
    // A symlink cannot be locked, so another process may remove it as a leftover before the rename.
    for _ in 1..temporary::ATTEMPTS {
        match try_link(machine, target, to) {
            Err(error) if remove::has_cause(&error, Cause::NotFound) => {}
            linked => return linked,
        }
    }
    try_link(machine, target, to)
}

/// Creates a symlink under a temporary name, and renames it to the target.
fn try_link(machine: &Linux, target: &Target<'_>, to: &str) -> Result<()> {
    let fail = |errno| fault("symlink", target.path, errno);
    if target
        .stat()?
        .is_some_and(|old| kind(&old) == FileKind::Directory)
    {
        return Err(fail(Errno::EISDIR));
    }
    let directory = &target.directory;
    let name = temporary::symlink(target, to).map_err(fail)?;
    // Without the flush, a power cut could lose both the old file and the new symlink.
    let flushed = if machine.sync {
        target.commit_symlink_in(directory)
    } else {
        Ok(())
    };
    let _old = machine.sync.then(|| SecondName::of(target));
    let renamed = flushed
        .and_then(|()| renameat(directory, name.as_str(), directory, target.name).map_err(fail));
    if let Err(error) = renamed {
        // The first error is reported, even if this cleanup fails too.
        let _ = unlinkat(directory, name.as_str(), UnlinkatFlags::NoRemoveDir);
        return Err(error);
    }
    if machine.sync {
        target.commit()?;
    }
    Ok(())
}

/// Makes a temporary directory with its final attributes, and flushes it.
pub(super) fn complete_directory<'a>(
    machine: &Linux,
    target: &'a Target<'_>,
    wanted: &Attributes,
) -> Result<Temporary<'a>> {
    let temporary =
        Temporary::directory(target).map_err(|errno| fault("mkdir", target.path, errno))?;
    set_attributes(
        machine,
        target,
        &temporary.file,
        false,
        wanted,
        Privileges::Granted,
    )?;
    if machine.sync {
        target.commit_open(&temporary.file)?;
    }
    Ok(temporary)
}

fn rename(temporary: &Temporary<'_>, target: &Target<'_>, flags: RenameFlags) -> nix::Result<()> {
    let (directory, name) = (&target.directory, temporary.name.as_str());
    if flags.is_empty() {
        return renameat(directory, name, directory, target.name);
    }
    renameat_with(directory, name, directory, target.name, flags)
        .map_err(|errno| Errno::from_raw(errno.raw_os_error()))
}

/// Sets owner, mode and extended attributes of a new file or directory that still has its temporary
/// name. If `replaces` is set, it inherits the attributes of the existing file at the target.
pub(super) fn set_attributes(
    machine: &Linux,
    target: &Target<'_>,
    new: &File,
    replaces: bool,
    wanted: &Attributes,
    privileges: Privileges,
) -> Result<()> {
    let fail = |errno| fault("stat", target.path, errno);
    let inode = Inode::open(target, new);
    // If this user may not read the old file, only its owner and mode can be taken over.
    let old = if replaces {
        target.open(OFlag::O_RDONLY).ok()
    } else {
        None
    };
    let old_status = match &old {
        Some(old) => Some(fstat(old).map_err(fail)?),
        None if replaces => target.stat()?,
        None => None,
    };
    let now = match &old_status {
        Some(status) => Rights::of(status).before(wanted, target)?,
        None => inode.rights()?,
    };
    let mut goal = now.with(wanted);
    // Drop the ACL inherited from the directory if an untrusted user could have set it. A file that
    // replaces another gets only the ACL of that file, so that no further user can read it.
    let directory = fstat(&target.directory).map_err(fail)?;
    if !goal.trust(directory.st_uid)
        || (replaces && has_attribute(Some(new), ACCESS_LIST, target.path)?)
    {
        inode.remove_access_lists()?;
    }
    let is_withheld = privileges == Privileges::Withheld
        && (goal.mode & 0o6000 != 0 || has_attribute(old.as_ref(), CAPABILITIES, target.path)?);
    if is_withheld {
        goal.uid = inode.status()?.st_uid;
        goal.mode &= !0o6022;
    }
    if !machine.learned.set(target, goal, &inode)? {
        return Ok(());
    }
    if let (Some(old), Some(old_status)) = (&old, &old_status) {
        // Copy capabilities after setting the owner, because `chown` clears them.
        let is_wanted = |name: &[u8]| match name {
            CAPABILITIES => privileges == Privileges::Granted,
            _ => !name.starts_with(b"system.") || (!is_withheld && goal.trust(old_status.st_uid)),
        };
        extended::copy(old, new, &is_wanted, target.path)?;
        // Set the mode again, since copying an access list also changes the mode.
        inode.set(goal)?;
    }
    Ok(())
}

fn has_attribute(file: Option<impl AsFd>, wanted: &[u8], path: &str) -> Result<bool> {
    let Some(file) = file else {
        return Ok(false);
    };
    let all = extended::Holder::Open(file.as_fd()).read(path)?;
    Ok(all.iter().any(|(name, _)| name == wanted))
}

fn copy(machine: &Linux, from: &mut dyn Read, to: &File, path: &str) -> Result<()> {
    // Take the buffer instead of borrowing it, since a download may use the machine meanwhile.
    let mut buffer = std::mem::take(&mut *machine.scratch.borrow_mut());
    let copied = copy_through(&mut buffer, from, to, path);
    machine.scratch.0.replace(buffer);
    copied
}

/// Writes the new content of `path` to a file, one buffer at a time.
pub(super) fn copy_through(
    buffer: &mut [u8],
    from: &mut dyn Read,
    mut to: &File,
    path: &str,
) -> Result<()> {
    loop {
        match from.read(buffer) {
            Ok(0) => return Ok(()),
            Ok(count) => to
                .write_all(&buffer[..count])
                .map_err(|error| io_fault("write", path, &error))?,
            Err(error) if error.kind() == std::io::ErrorKind::Interrupted => {}
            Err(error) => return Err(io_fault("read the new content of", path, &error)),
        }
    }
}

const ACCESS_LIST: &[u8] = b"system.posix_acl_access";
pub(super) const CAPABILITIES: &[u8] = b"security.capability";
