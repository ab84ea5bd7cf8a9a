//! Finds writes to an offline system that its next boot will not see.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::LazyCell;

use super::fstab::FSTAB;
use super::real_path;
use crate::error::{Error, Lint, Result};
use crate::host::Host;
use crate::resource::review::finding;
use crate::resource::{Extent, Ready, RunCache};
use crate::text::mount_table::{Entry, Info};
use crate::text::{lines, path};
use crate::value::{NameMap, NameSet};

/// The directories whose contents every system replaces at boot.
pub(crate) const VOLATILE: [&str; 4] = ["/dev/", "/proc/", "/run/", "/sys/"];

/// The finding for a resource that has written through a symlink into a volatile directory of an
/// offline system. A path that names such a directory itself is meant to be temporary.
pub(crate) fn lost_write(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Option<Error> {
    let (interaction, common) = (&resource.kind.interaction, &resource.common);
    let is_removal = || &*common.ensure == "absent" && !interaction.is_part;
    if !host.is_offline() || interaction.lists_volatile_paths || is_removal() {
        return None;
    }
    let has_tmp = LazyCell::new(|| is_tmp_volatile(host));
    let top_of = |path: &str| {
        let path = format!("{path}/");
        let top = VOLATILE.into_iter().find(|top| path.starts_with(top));
        top.or_else(|| (path.starts_with("/tmp/") && *has_tmp).then_some("/tmp/"))
    };
    let writes = resource.writes(cache, host);
    let (mut listed, mut unpacks) = (NameSet::default(), false);
    for (path, extent) in writes.iter() {
        unpacks |= extent == Extent::Unpacked;
        if top_of(path).is_some() {
            listed.insert(path.into());
        }
    }
    let mut parents = NameMap::<Option<String>>::default();
    let mut top_of_parent = |path: &str| {
        let parent = path::parent(path);
        top_of(
            parents
                .or_default(&parent)
                .get_or_insert_with(|| real(&parent, host)),
        )
    };
    let top = writes.iter().find_map(|(path, extent)| {
        // An unpacked archive need not stay, and a daemon's home is often in `/var/run`.
        let may_vanish = match extent {
            Extent::File => unpacks,
            Extent::Directory => interaction.has_home && path.starts_with("/var/run/"),
            _ => extent == Extent::Foreign,
        };
        if may_vanish || top_of(path).is_some() {
            return None;
        }
        let target = LazyCell::new(|| real(path, host));
        // A resource lists the target of a symlink that it follows. `file` also accepts a symlink
        // whose target has the wanted content.
        let is_followed = extent == Extent::Unpacked
            || (!listed.is_empty() && listed.contains(&target))
            || (interaction.is_file && extent == Extent::File && path == &*common.name);
        let top = is_followed.then(|| top_of(&target)).flatten();
        let top = top.or_else(|| top_of_parent(path));
        // A resource also lists paths that it has not needed to write.
        top.filter(|_| matches!(host.stat(path), Ok(Some(_))))
    })?;
    let text = format!(
        "a symlink leads into {}, which is emptied at boot: what is written there is lost. Remove \
         the symlink first, or use another path",
        top.trim_end_matches('/')
    );
    // An empty directory loses nothing, and `/var/run` is known to be temporary.
    let is_empty = &*common.ensure == "directory" && !common.gives("source");
    let is_harmful = !is_empty && !common.name.starts_with("/var/run/");
    Some(finding(Lint::LostWrite, text, is_harmful))
}

/// Refuses a resource that writes below a partition of an offline system that is not mounted, since
/// the boot would hide what it writes.
///
/// The folder of an image builder has such an fstab too, and is split into partitions later. So the
/// root must be a whole disk, and the mount point must be empty.
pub(crate) fn require_mounted(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Result<()> {
    if !host.is_offline() || resource.common.allowed.has(Lint::UnmountedPartition) {
        return Ok(());
    }
    let find = |table: &[u8]| {
        let entries = lines::split(table).filter_map(|line| Entry::parse(&lines::text(line)));
        Ok(Partitions(
            entries.filter(Entry::is_system_partition).collect(),
        ))
    };
    // Refuse nothing if fstab cannot be read.
    let Ok(partitions) = cache.parsed(FSTAB, host, &find) else {
        return Ok(());
    };
    let writes = LazyCell::new(|| resource.writes(cache, host));
    for Entry { device, point, .. } in &partitions.0 {
        let is_below = |path: &str| {
            path.strip_prefix(point)
                .is_some_and(|rest| rest.starts_with('/'))
        };
        if host.list(point).is_ok_and(|names| names.is_empty())
            && matches!(host.is_mount_point(point), Ok(false))
            && writes.iter().any(|(path, _)| is_below(path))
            && is_whole_disk(host)
        {
            let text = format!(
                "{point} is not mounted, so the boot would hide what is written there: mount \
                 {device} on that folder first"
            );
            return Err(Error::invalid(text).named(Lint::UnmountedPartition));
        }
    }
    Ok(())
}

/// The entries of fstab for parts of the system.
struct Partitions(Vec<Entry>);

/// Whether the root directory is the top of a file system on a device.
fn is_whole_disk(host: &dyn Host) -> bool {
    let table = host
        .read("/proc/self/mountinfo", 1 << 20)
        .unwrap_or_default();
    let table = String::from_utf8_lossy(&table);
    let mut mounts = table.lines().filter_map(Info::parse);
    let root = mounts.rfind(|mount| mount.entry.point == "/");
    root.is_some_and(|mount| mount.root == "/" && mount.entry.device.starts_with("/dev/"))
}

/// Whether `/tmp` is in RAM after a boot: on OpenWrt, where `/var` leads there, or by the fstab.
fn is_tmp_volatile(host: &dyn Host) -> bool {
    // Treat an unreadable fstab as empty.
    let table = host.read(FSTAB, 1 << 20).unwrap_or_default();
    let mut mounts = lines::split(&table).filter_map(|line| Entry::parse(&lines::text(line)));
    real("/var", host) == "/tmp" || mounts.any(|it| it.point == "/tmp" && it.fstype == "tmpfs")
}

/// Resolves a path. The result is empty if the path leads nowhere, as in a loop of symlinks.
fn real(path: &str, host: &dyn Host) -> String {
    real_path::of(path, host).unwrap_or_default()
}
