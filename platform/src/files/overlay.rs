//! Finds the directories in which an overlay file system stores its changes.

use std::path::{Path, PathBuf};

use ccm_core::text::mount_table::Entry;

use super::remove::mount_point_of;
use crate::os::wide::statfs;

/// The writable side of an overlay.
pub(crate) struct Upper {
    /// Where the upper layer stores the path, once the path has been changed.
    pub(crate) path: PathBuf,
    /// The `workdir`, which is on the file system of the upper layer.
    pub(crate) work: String,
    /// The magic number of that file system.
    pub(crate) magic: u32,
}

/// The upper layer of a path without symlinks. `None` if the path is not on an overlay, or if the
/// layer is out of reach, as in a container.
pub(crate) fn upper(real: &Path) -> Option<Upper> {
    let overlay = statfs(real).ok().filter(|it| it.magic == OVERLAY)?;
    let point = mount_point_of(real.to_str()?);
    let table = std::fs::read_to_string("/proc/self/mounts").ok()?;
    let mut mounts = table.lines().rev().filter_map(Entry::parse);
    let options = mounts.find(|mount| mount.point == point)?.options;
    let option = |name: &str| options.split(',').find_map(|it| it.strip_prefix(name));
    let work = option("workdir=").filter(|path| path.starts_with('/'))?;
    // The options date from the mount, and may lead elsewhere by now. An overlay reports the size
    // of its upper layer, so compare that.
    let found = statfs(work).ok()?;
    (found.magic != OVERLAY && found.blocks == overlay.blocks).then_some(Upper {
        path: Path::new(option("upperdir=")?).join(real.strip_prefix(&point).ok()?),
        work: work.to_owned(),
        magic: found.magic,
    })
}

pub(super) const OVERLAY: u32 = 0x794c_7630;
