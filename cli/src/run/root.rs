//! `--root DIR`: enters the mounted system, and warns about unmounted partitions and SELinux
//! labels.

use ccm_core::Result;
use ccm_core::host::{Attributes, Content, Files};
use ccm_core::text::mount_table::Entry;
use ccm_core::text::os_release::OsRelease;
use ccm_platform::{Linux, root};

use crate::console::logger::{Console, Level};
use crate::console::problem;

/// The file that makes SELinux label all files at the next boot.
const RELABEL: &str = "/.autorelabel";

/// Makes `directory` the root directory for this command. See [`root::enter`].
pub(crate) fn enter(directory: &str, console: &Console) -> Result<Option<u8>> {
    let code = root::enter(directory)?;
    if code.is_none() {
        warn_of_unmounted(&Linux::new(), console);
    }
    Ok(code)
}

/// Warns about system partitions that are in fstab but not mounted. Files written below their mount
/// points would be hidden after booting.
fn warn_of_unmounted(host: &Linux, console: &Console) {
    for entry in text("/etc/fstab", host).lines().filter_map(Entry::parse) {
        let point = &entry.point;
        if entry.is_system_partition() && !host.is_mount_point(point).unwrap_or(false) {
            let text = format!(
                "{point} is in the fstab of this system and is not mounted: files written there \
                 will be hidden once {} is mounted at boot",
                entry.device
            );
            console.diagnose(Level::Warn, &text, &[]);
        }
    }
}

/// Requests an SELinux relabel at the next boot, since new files have no labels and can prevent
/// booting. Call it after a run that made changes.
pub(super) fn request_labels(host: &mut Linux, console: &Console) {
    let config = OsRelease::parse(&text("/etc/selinux/config", host));
    if !matches!(config.get("SELINUX"), "enforcing" | "permissive")
        || matches!(host.stat(RELABEL), Ok(Some(_)))
    {
        return;
    }
    match host.write(RELABEL, Content::Bytes(b""), &Attributes::of_mode(0o644)) {
        Ok(_) => {
            let text = format!("{RELABEL} was created: SELinux labels all files at the next boot");
            console.diagnose(Level::Warn, &text, &[]);
        }
        Err(error) => problem::warn(console, &error.doing("new files have no SELinux labels")),
    }
}

/// The text of a small file; empty if it cannot be read.
fn text(path: &str, host: &Linux) -> String {
    let bytes = host.read(path, 1 << 20).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}
