//! Finds writes to an offline system that its next boot will not see.

use alloc::format;
use alloc::string::String;
use core::cell::LazyCell;

use super::fstab::FSTAB;
use super::real_path;
use crate::host::Host;
use crate::resource::{Extent, Known, Ready};
use crate::text::mount_table::Entry;
use crate::text::{lines, path};
use crate::value::{NameMap, NameSet};

/// The directories whose contents every system replaces at boot.
pub(crate) const VOLATILE: [&str; 4] = ["/dev/", "/proc/", "/run/", "/sys/"];

/// The warning for a resource that has written through a symlink into a volatile directory of an
/// offline system. A path that names such a directory itself is meant to be temporary.
pub(crate) fn lost_write(resource: &Ready, known: &Known, host: &dyn Host) -> Option<String> {
    let (behaviour, common) = (&resource.kind.behaviour, &resource.common);
    let is_removal = || &*common.ensure == "absent" && !behaviour.is_part;
    if !host.is_offline() || behaviour.lists_volatile_paths || is_removal() {
        return None;
    }
    let has_tmp = LazyCell::new(|| is_tmp_volatile(host));
    let top_of = |path: &str| {
        let path = format!("{path}/");
        let top = VOLATILE.into_iter().find(|top| path.starts_with(top));
        top.or_else(|| (path.starts_with("/tmp/") && *has_tmp).then_some("/tmp/"))
    };
    let writes = resource.writes(known, host);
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
            Extent::Directory => behaviour.has_home && path.starts_with("/var/run/"),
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
            || (behaviour.is_file && extent == Extent::File && path == &*common.name);
        let top = is_followed.then(|| top_of(&target)).flatten();
        let top = top.or_else(|| top_of_parent(path));
        // A resource also lists paths that it has not needed to write.
        top.filter(|_| matches!(host.stat(path), Ok(Some(_))))
    })?;
    Some(format!(
        "a symlink leads into {}, which is emptied at boot: what is written there is lost. Remove \
         the symlink first, or use another path",
        top.trim_end_matches('/')
    ))
}

/// Whether `/tmp` is in RAM after a boot: on OpenWrt, where `/var` leads there, or by the fstab.
fn is_tmp_volatile(host: &dyn Host) -> bool {
    // Ignore errors: the result only decides about a warning.
    let table = host.read(FSTAB, 1 << 20).unwrap_or_default();
    let mut mounts = lines::split(&table).filter_map(|line| Entry::parse(&lines::text(line)));
    real("/var", host) == "/tmp" || mounts.any(|it| it.point == "/tmp" && it.fstype == "tmpfs")
}

/// Resolves a path. The result is empty if the path leads nowhere, as in a loop of symlinks.
fn real(path: &str, host: &dyn Host) -> String {
    real_path::of(path, host).unwrap_or_default()
}
