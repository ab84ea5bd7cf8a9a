//! An index that says which lines of a file may contain a text.
//!
//! It is a bit-sliced signature file. Each sequence of four bytes, and each single byte, sets one bit
//! in the signature of a group of lines. The index takes about half the size of the file, and lines
//! can be added.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::text::pattern::Pattern;

/// A bit-sliced signature index over lines, addressed by line id.
#[derive(Clone, Default)]
pub(super) struct Index {
    /// Each page holds one `u64` per hash value, with one bit per group of lines.
    pages: Vec<Box<[u64]>>,
}

/// The text or pattern to search for.
#[derive(Clone, Copy)]
pub(super) enum Query<'a> {
    Text(&'a str),
    Pattern(&'a Pattern),
}

/// The lines that may match a query, as one bitmask of line groups per page.
pub(super) struct Candidates(Vec<u64>);

impl Index {
    /// Indexes a line's text. Any previous text of that line is not removed from the index.
    pub(super) fn add(&mut self, id: usize, text: &str) {
        let (page, bit) = place(id);
        while self.pages.len() <= page {
            self.pages.push(alloc::vec![0; HASHES + BYTES].into());
        }
        for hash in hashes(text) {
            self.pages[page][hash] |= bit;
        }
    }

    /// The lines that may match `query`.
    pub(super) fn search(&self, query: Query<'_>) -> Candidates {
        let mut groups = alloc::vec![u64::MAX; self.pages.len()];
        Candidates(match query {
            Query::Pattern(pattern) => {
                pattern.candidates(groups, &|groups, text| self.narrow(groups, text))
            }
            Query::Text(text) => {
                self.narrow(&mut groups, text);
                groups
            }
        })
    }

    /// Clears the bits in `groups` for the groups of lines that cannot contain `text`.
    fn narrow(&self, groups: &mut [u64], text: &str) {
        let wanted: Vec<usize> = hashes(text).collect();
        for (groups, page) in groups.iter_mut().zip(&self.pages) {
            let narrow = |groups, hash: &usize| Some(groups & page[*hash]).filter(|it| *it != 0);
            *groups = wanted.iter().try_fold(*groups, narrow).unwrap_or(0);
        }
    }
}

impl Candidates {
    /// An upper bound on the number of candidates.
    pub(super) fn count(&self) -> usize {
        let groups = self.0.iter().map(|groups| groups.count_ones() as usize);
        groups.sum::<usize>() * GROUP
    }

    pub(super) fn contains(&self, id: usize) -> bool {
        let (page, bit) = place(id);
        self.0.get(page).is_some_and(|groups| groups & bit != 0)
    }

    pub(super) fn ids(&self) -> Vec<usize> {
        let mut ids = Vec::new();
        for (page, mut groups) in self.0.iter().copied().enumerate() {
            while groups != 0 {
                let first = (page * GROUPS + groups.trailing_zeros() as usize) * GROUP;
                ids.extend(first..first + GROUP);
                groups &= groups - 1;
            }
        }
        ids
    }
}

/// The page number for line `id`, and the bitmask of its group.
fn place(id: usize) -> (usize, u64) {
    (id / GROUP / GROUPS, 1 << (id / GROUP % GROUPS))
}

/// Yields a multiplicative hash for each four-byte window of `text`, then a slot number for each
/// single byte.
fn hashes(text: &str) -> impl Iterator<Item = usize> {
    let mut sequence = 0_u32;
    let all = text.bytes().map(move |byte| {
        sequence = sequence << 8 | u32::from(byte);
        (sequence.wrapping_mul(0x9e37_79b1) >> (u32::BITS - HASHES.ilog2())) as usize
    });
    let bytes = text.bytes().map(|byte| HASHES + usize::from(byte) % BYTES);
    all.skip(3).chain(bytes)
}

const HASHES: usize = 1024;
const BYTES: usize = 128;
/// The number of lines in a group.
const GROUP: usize = 8;
/// The number of groups in a page.
const GROUPS: usize = u64::BITS as usize;
