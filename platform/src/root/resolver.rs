//! Makes the running machine's name servers available to package managers under `--root`.
//!
//! A file that a mount covers cannot be replaced, so the disk's `resolv.conf` is covered only while a
//! package manager runs.

use std::fs;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use ccm_core::Result;
use nix::mount::{MntFlags, umount2};

use super::mounts::bind_read_only;
use super::points::FILE_MODE;
use crate::os::errno::io_fault;

pub(super) const FILE: &str = "/etc/resolv.conf";

/// The file name of the `resolv.conf` copy in the scratch directory.
const COPY: &str = "ccm-resolv.conf";

/// Maximum number of symlinks that lead to the file.
const LINKS: usize = 8;

/// Copies the running machine's `resolv.conf` into `scratch`.
pub(super) fn prepare(scratch: &str, content: &[u8]) -> Result<()> {
    let copy = format!("{scratch}/{COPY}");
    fs::write(&copy, content).map_err(|error| io_fault("write", &copy, &error))?;
    fill_link(scratch);
    Ok(())
}

/// If the disk's `resolv.conf` is a symlink into `scratch` without name servers, gives its target
/// those of the running machine. The run itself may have made the link, and a resolver's package may
/// have emptied the target. After an error, commands report the names that they cannot resolve.
pub(crate) fn fill_link(scratch: &str) -> Option<()> {
    let target = Some(target()).filter(|target| target.starts_with(scratch))?;
    let own = fs::read_to_string(&target).unwrap_or_default();
    if own.lines().any(|line| line.starts_with("nameserver")) {
        return None;
    }
    let content = fs::read(Path::new(scratch).join(COPY)).ok()?;
    fs::create_dir_all(target.parent()?).ok()?;
    fs::write(target, content).ok()
}

/// Resolves the symlinks of `/etc/resolv.conf`. The resulting path may not exist.
fn target() -> PathBuf {
    let mut path = PathBuf::from(FILE);
    for _ in 0..LINKS {
        let Ok(target) = fs::read_link(&path) else {
            break;
        };
        path.set_file_name(target);
        // Also resolve symlinks in the parent directories, such as `/var/run`.
        let real = path.ancestors().find_map(|above| {
            let rest = path.strip_prefix(above).ok().filter(|_| above != path)?;
            Some(fs::canonicalize(above).ok()?.join(rest))
        });
        path = real.unwrap_or(path);
    }
    path
}

/// The copy of `resolv.conf`, while it is mounted over the disk's file.
pub(crate) struct Cover {
    path: String,
    is_created: bool,
}

impl Cover {
    /// Mounts the copy over the disk's `resolv.conf`. Returns `None` without `--root`, or if the
    /// mount is unnecessary or fails. The package manager then reports the names that it cannot
    /// resolve.
    pub(crate) fn put() -> Option<Self> {
        let scratch = super::scratch()?;
        let copy = format!("{scratch}/{COPY}");
        fs::metadata(&copy).ok()?;
        let target = Some(target()).filter(|target| !target.starts_with(scratch))?;
        let path = target.into_os_string().into_string().ok()?;
        let mut new = fs::File::options();
        new.write(true).create_new(true).mode(FILE_MODE);
        let cover = Self {
            is_created: new.open(&path).is_ok(),
            path,
        };
        bind_read_only(&copy, &cover.path).ok().map(|()| cover)
    }
}

impl Drop for Cover {
    fn drop(&mut self) {
        // Ignore errors: the file may not have been mounted.
        let _ = umount2(&*self.path, MntFlags::MNT_DETACH);
        if self.is_created {
            // Ignore errors: the file may be gone already.
            let _ = fs::remove_file(&self.path);
        }
    }
}
