//! Decides whether a boot needs ccm to undo a trial, or only the old files.

use super::{Stored, read_step};
use crate::engine::Session;
use crate::error::{Error, Result};
use crate::resource::programs::drop_in;
use crate::resource::system::managed::is_of_hook;
use crate::resource::undo::{Step, Undo};

/// Whether a boot must do more than restore a path, to undo what a journal entry records.
#[must_use]
pub fn needs_ccm_at_boot(entry: Stored<'_>) -> bool {
    // The drop-in of a mesh cannot keep its interface from starting.
    let is_read_early = |path: &str| {
        READ_BEFORE_HOOK.iter().any(|it| path.starts_with(it)) && !drop_in::has_path(path)
    };
    match entry.get("step").and_then(read_step) {
        Some(step) => outlasts_boot(&step),
        None => entry.flag("acts") == Some(true) || entry.text("path").is_some_and(is_read_early),
    }
}

/// Refuses to let a trial replace or remove its own boot hook.
///
/// # Errors
/// If `path` belongs to that hook.
pub fn require_not_hook(path: &str) -> Result<()> {
    if is_of_hook(path) {
        return Err(Error::invalid(
            [path, " undoes this trial after a reboot, and must stay"].concat(),
        ));
    }
    Ok(())
}

/// Whether a boot needs this file before it can start the hook.
pub(super) fn starts_hook(path: &str) -> bool {
    let path = path.strip_prefix("/usr").unwrap_or(path);
    let is_named = |name: &str| path == name || (name.ends_with('/') && path.starts_with(name));
    STARTS_HOOK.split(' ').any(is_named)
}

/// As [`needs_ccm_at_boot`], as far as a dry run can tell.
pub(super) fn needs_ccm(undo: &Undo) -> bool {
    undo.edits_accounts || undo.step.as_ref().map_or(undo.acts(), outlasts_boot)
}

fn outlasts_boot(step: &Step) -> bool {
    !matches!(step, Step::Service(before) if !before.changes_links())
}

impl Session {
    /// Whether a trial or its dry run has reached a change that only ccm can undo at boot.
    #[must_use]
    pub fn needs_ccm_at_boot(&self) -> bool {
        self.recorder.needs_ccm_at_boot
    }
}

/// The files from which an init system has planned the boot by the time the hook runs.
const READ_BEFORE_HOOK: [&str; 4] = [
    "/etc/fstab",
    "/etc/rc.d/",
    "/etc/runlevels/",
    "/etc/systemd/system/",
];

/// The files and directories of the boot loader, the shell and the init systems, also below `/usr`.
const STARTS_HOOK: &str = "/boot/ /bin/sh /bin/bash /bin/dash /bin/busybox /sbin/init /sbin/procd \
    /etc/inittab /etc/init.d/rcS /etc/ld.so.preload /etc/preinit /etc/rc.common /etc/rc.conf \
    /etc/runit/1 /etc/runit/2 /lib/functions.sh /lib/functions/ /lib/preinit/ /lib/rc/ \
    /lib/systemd/systemd";

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::path;
    use crate::value::{Map, Value};

    #[test]
    fn the_boot_script_can_remove_the_drop_in_of_a_mesh() {
        let needs_ccm = |path: &str| {
            let mut entry = Map::new();
            entry.insert("path", path);
            needs_ccm_at_boot(Stored::new(&Value::from(entry)))
        };
        assert!(!needs_ccm(drop_in::PATH) && !needs_ccm(&path::parent(drop_in::PATH)));
        assert!(needs_ccm(&drop_in::PATH.replace("ccm-key", "other")));
    }
}
