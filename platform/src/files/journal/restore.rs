//! Restores a saved path: its kind, content, owner, mode and extended attributes.
//!
//! Entries are restored from the last to the first. Restoring an entry again later is safe, because
//! it is only restored into the directory and file system that it was saved from.

use std::fs::{File, Permissions};
use std::os::fd::AsFd;
use std::os::unix::fs::{PermissionsExt, fchown};

use ccm_core::engine::undo::LeftOut;
use ccm_core::error::Cause;
use ccm_core::host::{Attributes, FileKind, Files};
use ccm_core::value::Value;
use ccm_core::{Error, Result};
use nix::fcntl::{AtFlags, OFlag};
use nix::sys::stat::{Mode, SFlag, mknodat};
use nix::unistd::{Gid, Uid, fchownat};

use super::contents::{Contents, Saved};
use super::owners;
use super::version::{self, to_bytes};
use crate::files::extended::Holder;
use crate::files::replace::{self, NewContent};
use crate::files::target::Target;
use crate::files::{kind, remove};
use crate::open::split;
use crate::os::errno::{fault, io_fault};
use crate::{Linux, process, root};

impl Contents {
    /// Restores the path saved in entry `at`. After a reboot, a kernel parameter is restored only
    /// if it again has the value that the run set. May return a warning.
    ///
    /// # Errors
    /// The operation that failed.
    pub fn restore(
        &self,
        at: usize,
        has_rebooted: bool,
        machine: &mut Linux,
    ) -> Result<Option<String>> {
        let Some(saved) = self.saved(at) else {
            return Ok(None);
        };
        if matches!(saved.kind, "kernel" | "trigger") {
            let is_from_run = !has_rebooted || self.seal.matches(at, saved) == Some(true);
            if saved.kind == "kernel" && is_from_run && !saved.is_as_before() {
                self.set_in_kernel(saved, machine)?;
            }
            return Ok(None);
        }
        if saved.path == "/" {
            return restore_root(saved).map(|()| None);
        }
        let obstacle = if !self.restore_directories(saved.path, machine)? {
            "its directory is gone".to_owned()
        } else {
            match saved.entry.text("mount").unwrap_or("/") {
                old if old == remove::mount_point_of(split(saved.path).0) => {
                    return self.put(saved, machine);
                }
                old => format!("it was on the file system that was mounted at {old}"),
            }
        };
        if matches!(saved.kind, "missing" | "attributes" | owners::KIND)
            || self.is_below_new(saved.path)
        {
            return Ok(None);
        }
        Err(Error::invalid(format!(
            "{} cannot be restored: {obstacle}",
            saved.path
        )))
    }

    /// Whether an ancestor of `path` was missing or not a directory before the run.
    fn is_below_new(&self, path: &str) -> bool {
        directories(path).any(|it| {
            self.first(it)
                .is_some_and(|saved| saved.kind != "directory")
        })
    }

    /// Restores the missing parent directories of a path. `false` if one of them cannot be
    /// restored.
    fn restore_directories(&self, path: &str, machine: &mut Linux) -> Result<bool> {
        for directory in directories(path) {
            if machine
                .stat(directory)?
                .is_some_and(|it| it.kind == FileKind::Directory)
            {
                continue;
            }
            match self.first(directory) {
                Some(saved) if saved.kind == "directory" => drop(self.put(saved, machine)?),
                _ => return Ok(false),
            }
        }
        Ok(true)
    }

    fn set_in_kernel(&self, saved: Saved<'_>, machine: &mut Linux) -> Result<()> {
        // Skip a parameter that disappeared when its module or interface was removed.
        if root::is_offline() || machine.stat(saved.path)?.is_none() {
            return Ok(());
        }
        let value = self.bytes(saved.place, saved.path)?;
        if saved.path == process::HOST_NAME {
            let name = String::from_utf8_lossy(&value);
            return nix::unistd::sethostname(name.trim_end())
                .map_err(|errno| fault("set", "the host name", errno));
        }
        let content = ccm_core::host::Content::Bytes(&value);
        machine
            .write(saved.path, content, &Attributes::default())
            .map(drop)
    }

    fn put(&self, saved: Saved<'_>, machine: &mut Linux) -> Result<Option<String>> {
        let path = saved.path;
        if saved.kind == owners::KIND {
            return owners::restore(saved, &self.bytes(saved.place, path)?, machine.sync);
        }
        // Opening the target also removes temporary files that a killed run left in its directory.
        let target = machine.target(path)?;
        if saved.is_as_before() {
            return target.flush().map(|()| None);
        }
        if self.is_in_use(path) {
            return Ok(Some(LeftOut::InUse.message(path)));
        }
        let status = target.stat()?;
        let now = status.map(|status| kind(&status));
        // Do not recreate an unchanged FIFO or socket: a program may be using it.
        let is_same_node = status.is_some_and(|status| version::is_node(saved.entry, &status));
        match (saved.kind, now) {
            ("attributes", Some(FileKind::Regular)) | ("directory", Some(FileKind::Directory)) => {}
            ("attributes", _) => return Ok(None),
            (kind, Some(FileKind::Directory)) => match remove_empty(&target, machine) {
                Err(error) if kind == "missing" && remove::has_cause(&error, Cause::NotEmpty) => {
                    return Ok(Some(format!(
                        "{path} was not removed, because other files are in it"
                    )));
                }
                removed => removed?,
            },
            ("file" | "symlink", _) => {}
            _ if is_same_node => {}
            _ => machine.remove(path)?,
        }
        let number = |key| u32::try_from(saved.entry.number(key)?).ok();
        let rights = Attributes {
            uid: number("uid"),
            gid: number("gid"),
            mode: number("mode"),
        };
        match saved.kind {
            "missing" => return Ok(None),
            "file" => {
                let content = NewContent::Saved(self.open(saved.place, path)?);
                replace::file(machine, &target, content, &rights, None)?;
            }
            "directory" if now != Some(FileKind::Directory) => {
                machine.make_directory(path, &rights)?
            }
            "symlink" => {
                let to = self.bytes(saved.place, path)?;
                machine.make_link(path, &String::from_utf8_lossy(&to))?;
                let (uid, gid) = (rights.uid.map(Uid::from_raw), rights.gid.map(Gid::from_raw));
                let unfollowed = AtFlags::AT_SYMLINK_NOFOLLOW;
                fchownat(&target.directory, target.name, uid, gid, unfollowed)
                    .map_err(|errno| fault("chown", path, errno))?;
            }
            "special" if !is_same_node => {
                let kind = SFlag::from_bits_truncate(number("type").unwrap_or(0));
                let device = saved.entry.number("device").unwrap_or(0);
                mknodat(
                    &target.directory,
                    target.name,
                    kind,
                    Mode::empty(),
                    device as _,
                )
                .map_err(|errno| fault("create", path, errno))?;
                machine.set_attributes(path, &rights)?;
            }
            _ => drop(machine.set_attributes(path, &rights)?),
        }
        restore_extended(saved, &target).map(|()| None)
    }
}

/// Restores the owner and mode of `/`, which is not an entry of any directory.
fn restore_root(saved: Saved<'_>) -> Result<()> {
    let number = |key| u32::try_from(saved.entry.number(key)?).ok();
    let restore = || {
        let root = File::open("/")?;
        fchown(&root, number("uid"), number("gid"))?;
        root.set_permissions(Permissions::from_mode(number("mode").unwrap_or(0o755)))?;
        root.sync_all()
    };
    restore().map_err(|error| io_fault("restore", "/", &error))
}

/// The parent directories of a path, the outermost first, without the root.
fn directories(path: &str) -> impl Iterator<Item = &str> {
    let ends = path.match_indices('/').skip(1);
    ends.map(|(end, _)| &path[..end])
}

fn remove_empty(target: &Target<'_>, machine: &mut Linux) -> Result<()> {
    if let Ok(directory) = target.open(OFlag::O_DIRECTORY) {
        remove::leftovers(&directory)?;
    }
    machine.remove_directory(target.path, false)
}

/// Restores the extended attributes. Call it after setting the owner, which clears capabilities.
fn restore_extended(saved: Saved<'_>, target: &Target<'_>) -> Result<()> {
    let Some(old) = saved.entry.get("extended").and_then(Value::as_map) else {
        return Ok(());
    };
    let pair =
        |(name, value): (&_, &Value)| (to_bytes(name), to_bytes(value.as_text().unwrap_or("")));
    let old: Vec<_> = old
        .iter()
        .map(|(name, value)| pair((&**name, value)))
        .collect();
    if matches!(saved.kind, "symlink" | "special") {
        Holder::at(target).replace(&old, target.path)?;
        // Symlinks and special files cannot be opened for a flush, so sync the file system. A
        // symlink with root's default attributes does not need that.
        let rights = ["uid", "gid", "mode"].map(|key| saved.entry.number(key));
        if rights != [Some(0), Some(0), Some(0o777)] || !old.is_empty() {
            // If this fails, the flush of the directory is enough on most file systems.
            let _ = nix::unistd::syncfs(&target.directory);
        }
        return target.flush();
    }
    // Skip a file that cannot be opened: its owner may lack read permission.
    if let Ok(file) = target.open(OFlag::O_RDONLY)
        && Holder::Open(file.as_fd()).replace(&old, target.path)?
    {
        target.flush_open(&file)?;
    }
    Ok(())
}
