//! What this process has already hashed of a journal and its paths.
//!
//! An undo reads its journal twice, and asks three times whether a file has changed. With a large
//! file, these hashes would take most of its time.

use std::cell::RefCell;
use std::os::unix::fs::MetadataExt;

use ccm_core::value::NameMap;

use super::format::{Fingerprint, Prefix};
use super::version::{self, Detail};

/// The checks that need not be repeated when a journal is read again. The default has none.
#[derive(Default)]
pub struct Checked {
    pub(super) prefix: Prefix,
    /// The fingerprints of large files, by their paths.
    fingerprints: RefCell<NameMap<(Stamp, Fingerprint)>>,
}

/// The device, inode and change time of a file. A new content, owner or mode changes the last.
type Stamp = (u64, u64, i64, i64);

impl Checked {
    pub(super) fn of(prefix: Prefix) -> Self {
        Self {
            prefix,
            ..Self::default()
        }
    }

    /// Whether a real path has this fingerprint. Content of another `length` is not read.
    pub(super) fn matches(
        &self,
        path: &str,
        detail: Detail,
        length: Option<u64>,
        expected: &[u8],
    ) -> bool {
        // Take the stamp first, so that a change during the read makes the fingerprint obsolete.
        let is_large = detail == Detail::All && length.is_some_and(|length| length >= LARGE);
        let stamp = is_large.then(|| stamp_of(path)).flatten();
        let Ok((record, _)) = version::describe(path, detail) else {
            return expected == Fingerprint::default();
        };
        if length.is_some_and(|length| length != record.length) {
            return false;
        }
        let mut known = self.fingerprints.borrow_mut();
        let found = match known.get(path) {
            Some((earlier, fingerprint)) if Some(*earlier) == stamp => *fingerprint,
            _ => version::digest(record),
        };
        if let Some(stamp) = stamp {
            known.insert(path.into(), (stamp, found));
        }
        found == expected
    }
}

fn stamp_of(path: &str) -> Option<Stamp> {
    let file = std::fs::symlink_metadata(path).ok()?;
    Some((file.dev(), file.ino(), file.ctime(), file.ctime_nsec()))
}

/// A smaller file is hashed each time.
const LARGE: u64 = 16 << 10;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::Folder;
    use crate::support::waiting::wait_until;

    #[test]
    fn a_large_file_is_hashed_again_after_an_edit_of_the_same_size() {
        let (folder, checked) = (Folder::new(), Checked::default());
        let path = version::real(&folder.file("large", "a".repeat(20_000))).unwrap();
        let (length, fingerprint) = version::fingerprint(&path, Detail::All);
        let matches = || checked.matches(&path, Detail::All, Some(length), &fingerprint);
        assert!(matches() && matches());
        let before = stamp_of(&path);
        wait_until("a new change time", || {
            std::fs::write(&path, "b".repeat(20_000)).unwrap();
            stamp_of(&path) != before
        });
        assert!(!matches());
    }
}
