//! The state in which a run has left its paths, by which an undo notices later edits.
//!
//! The record `left` has a fingerprint for each earlier entry of the journal. If its key `lengths`
//! is set, the length of each content follows, in 8 little-endian bytes. Lengths are compared
//! first, so that nobody can delay an undo by making a file huge.

use std::os::unix::fs::MetadataExt;

use ccm_core::engine::undo::Stored;
use ccm_core::value::{Map, PathSet};

use super::contents::{Contents, Saved};
use super::format::{Fingerprint, Record};
use super::version::{self, Detail};

/// The paths of a journal at the end of its run. Empty if the run was killed.
#[derive(Default)]
pub(super) struct Seal {
    fingerprints: Vec<u8>,
    /// Empty in the journals of ccm 0.6.0 and earlier.
    lengths: Vec<u8>,
}

impl Seal {
    /// Looks at all saved paths.
    pub(super) fn of(contents: &Contents) -> Self {
        let all = || (0..contents.count()).map(|at| contents.saved(at));
        let (mut seal, mut written) = (Self::default(), PathSet::default());
        for saved in all().flatten().filter(|saved| saved.kind != "attributes") {
            written.add(saved.path);
        }
        // Leave room for the lengths, which `into_record` appends.
        seal.fingerprints
            .reserve_exact(contents.count() * (FINGERPRINT + LENGTH));
        for saved in all() {
            let state = saved.map(|saved| measure(saved.path, written.contains(saved.path)));
            let (length, fingerprint) = state.unwrap_or_default();
            seal.fingerprints.extend(fingerprint);
            seal.lengths.extend(length.to_le_bytes());
        }
        seal
    }

    pub(super) fn read(entry: Stored<'_>, mut fingerprints: Vec<u8>) -> Self {
        let count = fingerprints.len() / (FINGERPRINT + LENGTH);
        let lengths = match entry.flag("lengths") {
            Some(true) => fingerprints.split_off(count * FINGERPRINT),
            _ => Vec::new(),
        };
        Self {
            fingerprints,
            lengths,
        }
    }

    pub(super) fn into_record(mut self) -> Record {
        let mut entry = Map::new();
        entry.insert("left", true);
        entry.insert("lengths", true);
        self.fingerprints.append(&mut self.lengths);
        Record::with_bytes(&entry.into(), self.fingerprints)
    }

    /// Whether the path of the entry `at` is as the run has left it; `None` if that is unknown.
    ///
    /// The content counts even if the run has only changed the mode, because the old mode could
    /// expose what was added under a stricter mode.
    pub(super) fn matches(&self, at: usize, saved: Saved<'_>) -> Option<bool> {
        let Saved { path, checked, .. } = saved;
        let left = self.fingerprints.chunks(FINGERPRINT).nth(at)?;
        Some(match self.length(at) {
            Some(UNREAD) => checked.matches(path, Detail::SizeAndTime, None, left),
            length => checked.matches(path, Detail::All, length, left),
        })
    }

    /// The length of the content of the entry `at`, or [`UNREAD`].
    pub(super) fn length(&self, at: usize) -> Option<u64> {
        let bytes = self.lengths.chunks(LENGTH).nth(at)?;
        bytes.try_into().ok().map(u64::from_le_bytes)
    }
}

/// The length and the fingerprint to store for a path.
fn measure(path: &str, is_written: bool) -> (u64, Fingerprint) {
    let is_too_large = std::fs::symlink_metadata(path).is_ok_and(|found| {
        let stored = found.blocks().saturating_mul(512);
        let holes = found.len().saturating_sub(stored);
        found.len() > LARGE && (!is_written || holes > LARGEST_HOLES)
    });
    if is_too_large {
        return (UNREAD, version::fingerprint(path, Detail::SizeAndTime).1);
    }
    version::fingerprint(path, Detail::All)
}

/// The stored length of a file that is compared by its size and time.
pub(super) const UNREAD: u64 = u64::MAX;
/// A larger file is not read if only its attributes have changed.
const LARGE: u64 = 64 << 20;
/// A file with more bytes in holes is never read. Its owner may have extended it during the run.
const LARGEST_HOLES: u64 = 4 << 30;
const FINGERPRINT: usize = size_of::<Fingerprint>();
const LENGTH: usize = size_of::<u64>();
