//! Decides whether a file is private on purpose, or only because of its checkout's umask.

use super::Slips;
use crate::host::{FileKind, Host};
use crate::text::{folder, path};

impl Slips {
    /// The mode of the manifest, if it is a file.
    pub(crate) fn mode_of_manifest(&self, host: &dyn Host) -> Option<u32> {
        let (source, directory) = self.manifest.as_ref()?;
        // In an archive, the name is like `site.tgz:manifest.yaml`.
        let name = path::name(source.name());
        [name, name.rsplit(':').next()?].iter().find_map(|name| {
            let found = host.stat_target(&path::join(&[directory, name])).ok()??;
            (found.kind == FileKind::Regular).then_some(found.mode)
        })
    }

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

    /// Whether a file with `mode` is near the manifest, and has all its readers.
    pub(super) fn is_as_open_as_manifest(&self, file: &str, mode: u32, host: &dyn Host) -> bool {
        self.is_near_manifest(file, host) == Some(true)
            && (self.mode_of_manifest(host)).is_some_and(|usual| usual & 0o044 & !mode == 0)
    }
}

/// The folders that may hold a site, but whose other files are the machine's own, such as its keys.
const OF_MACHINE: [&str; 2] = ["/etc", "/root"];
