//! Helpers that prepare an offline system for its next boot.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::real_path;
use crate::error::Result;
use crate::host::Host;
use crate::resource::{Extent, Known, Ready};
use crate::text::path;

/// The directories whose contents are replaced at boot. With `--root`, they are temporary mounts.
pub(crate) const VOLATILE: [&str; 4] = ["/dev/", "/proc/", "/run/", "/sys/"];

/// The types that write only paths of the manifest's choice. Other types may write a volatile copy
/// on purpose, as `timezone` does on OpenWrt.
const WRITERS: [&str; 5] = ["archive", "file", "line", "link", "scaffold"];

/// The file name of an offline system's init program, such as `systemd` or `busybox`. `None` if
/// there is no init, or if the system is running, in which case `/run` is a better indicator.
pub(crate) fn first_program(host: &dyn Host) -> Result<Option<String>> {
    if !host.is_offline() {
        return Ok(None);
    }
    let program = real_path::of("/sbin/init", host)?;
    Ok(host.stat(&program)?.map(|_| path::name(&program).into()))
}

/// The warning for a resource with `persist: false` on a system that is not running.
pub(crate) fn unless_persistent(persist: bool, name: &str, host: &dyn Host) -> Vec<String> {
    let warning =
        || format!("{name} is left out: it has `persist: false`, and this system is not running");
    Vec::from_iter((!persist && host.is_in_chroot()).then(warning))
}

/// The warning for a resource that writes through a symlink into a volatile directory of an offline
/// system. A path that names such a directory itself is meant to be temporary.
pub(crate) fn lost_write(resource: &Ready, known: &Known, host: &dyn Host) -> Option<String> {
    let is_writer =
        || WRITERS.contains(&resource.kind.name) && &*resource.common.ensure != "absent";
    if !host.is_offline() || !is_writer() {
        return None;
    }
    // Ignore errors: the resource reports a path that cannot be resolved.
    let real = |path: &str| real_path::of(path, host).unwrap_or_default();
    let tmp = (real("/var") == "/tmp").then_some("/tmp/");
    let volatile_top = |path: &str| {
        let path = format!("{path}/");
        let mut tops = VOLATILE.into_iter().chain(tmp);
        tops.find(|top| path.starts_with(top))
    };
    let writes = resource.writes(known, host);
    let mut named = writes
        .iter()
        .filter(|(path, _)| volatile_top(path).is_none());
    let top = named.find_map(|(path, extent)| {
        volatile_top(&real(&path::parent(path))).or_else(|| {
            let target = real(path);
            // A resource lists the target of a file's symlink only if it follows that symlink.
            volatile_top(&target)
                .filter(|_| extent != Extent::File || writes.files().any(|it| it == target))
        })
    })?;
    Some(format!(
        "a symlink leads into {}, which is emptied at boot: what is written there is lost. Replace \
         the symlink, or use another path",
        top.trim_end_matches('/')
    ))
}
