//! Decides whether a file is private on purpose, or only because of its checkout's umask.

use super::{Slips, World};
use crate::host::{FileKind, Host};
use crate::text::modes::{USUAL_MODE_FILE, UsualMode, is_closed};
use crate::text::{folder, path};

impl World {
    /// The usual mode beside the manifest, if that is a file.
    pub(crate) fn usual_mode(&self, host: &dyn Host) -> Option<UsualMode> {
        let (source, directory) = self.slips.manifest.as_ref()?;
        let stat = |name: &str| host.stat_target(&path::join(&[directory, name])).ok()?;
        // In an archive, the name is like `site.tgz:manifest.yaml`.
        let name = path::name(source.name());
        let mut found = [name, name.rsplit(':').next()?]
            .into_iter()
            .filter_map(stat);
        let mode = found.find(|found| found.kind == FileKind::Regular)?.mode;
        Some(if !is_closed(mode) {
            UsualMode(mode)
        } else if self.folder().has_travelled() {
            UsualMode(stat(USUAL_MODE_FILE).map_or(mode, |found| found.mode))
        } else {
            UsualMode::of(mode, stat(".").map(|folder| folder.mode))
        })
    }

    /// Whether a file with `mode` is near the manifest, and is not private.
    pub(super) fn is_as_open_as_manifest(&self, file: &str, mode: u32, host: &dyn Host) -> bool {
        self.slips.is_near_manifest(file, host) == Some(true)
            && (self.usual_mode(host)).is_some_and(|usual| !usual.is_private(mode))
    }
}

impl Slips {
    /// Whether a file may have come with the checkout of the manifest. `None` without a manifest.
    pub(crate) fn is_near_manifest(&self, file: &str, host: &dyn Host) -> Option<bool> {
        let (_, directory) = self.manifest.as_ref()?;
        if !path::is_absolute(file) || folder::is_in(file, directory) {
            return Some(true);
        }
        let directory = path::resolve(&host.working_directory().unwrap_or_default(), directory);
        let above = path::parent(&directory);
        let is_named = || (self.above.borrow().iter()).any(|named| folder::is_in(file, named));
        let is_checkout = above != "/" && (!OF_MACHINE.contains(&&*above) || is_named());
        Some(folder::is_in(
            file,
            if is_checkout { &above } else { &directory },
        ))
    }
}

/// The folders that may hold a site, but whose other files are the machine's own, such as its keys.
const OF_MACHINE: [&str; 2] = ["/etc", "/root"];
