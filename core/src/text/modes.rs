//! Decides whether the author has chosen the mode of a file, or the umask of the checkout has.
//!
//! Git stores only the execute permission. The other bits come from a umask, which has shaped the
//! manifest too. So the files of a site are compared with their manifest, on every road.

/// The mode of an ordinary file of a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UsualMode(pub u32);

impl UsualMode {
    /// The usual mode outside of any site.
    pub const OF_MACHINE: Self = Self(0o644);

    /// The usual mode beside a manifest. `folder` is the mode of its folder, if that is known.
    ///
    /// A umask that closes the manifest closes its folder too. So the folder counts instead if
    /// only the manifest is closed, unless that folder is shared, as /tmp is.
    #[must_use]
    pub fn of(manifest: u32, folder: Option<u32>) -> Self {
        let is_open = |folder: &u32| folder & (STICKY | 0o004) == 0o004;
        match folder.filter(is_open) {
            Some(folder) if is_closed(manifest) => Self(manifest | folder & 0o066),
            Some(_) | None => Self(manifest),
        }
    }

    /// Whether a source lacks a read permission that ordinary files have.
    #[must_use]
    pub fn is_private(self, mode: u32) -> bool {
        self.0 & 0o044 & !mode != 0
    }

    /// Whether a tarball or bundle carries this mode, since it is private or read-only.
    #[must_use]
    pub fn is_carried(self, mode: u32) -> bool {
        self.is_private(mode) || self.0 & 0o600 & !mode != 0
    }

    /// `mode` without the write permissions that the umask has left to the group and others. A
    /// sticky mode is never an accident.
    pub(crate) fn without_umask(self, mode: u32) -> u32 {
        if mode & STICKY != 0 {
            return mode;
        }
        mode & !(self.0 & 0o022)
    }
}

/// Whether only the owner has any permission.
#[must_use]
pub fn is_closed(mode: u32) -> bool {
    mode & 0o077 == 0
}

/// Whether a file may be a manifest, data or a template of resources.
#[must_use]
pub fn is_document(name: &str) -> bool {
    matches!(
        name.rsplit_once('.'),
        Some((_, "yaml" | "yml" | "json" | "jet"))
    )
}

/// The empty file whose mode is the [`UsualMode`] beside a closed manifest that has travelled. The
/// folders of such a site no longer have their own modes. No listing shows this file.
pub const USUAL_MODE_FILE: &str = ".ccm-usual";

/// The bit of a folder such as /tmp, in which users cannot remove each other's files.
pub const STICKY: u32 = 0o1000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_open_folder_stands_in_for_a_closed_manifest() {
        for (manifest, folder, usual) in [
            (0o600, Some(0o755), 0o644),
            (0o600, Some(0o775), 0o664),
            (0o600, Some(0o750), 0o600),
            (0o600, Some(0o1777), 0o600),
            (0o600, None, 0o600),
            (0o640, Some(0o755), 0o640),
        ] {
            assert_eq!(UsualMode::of(manifest, folder), UsualMode(usual));
        }
    }
}
