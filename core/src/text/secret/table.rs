//! A sorted table of texts of [`super::Secrets`], and the search for them at one position.
//!
//! A key of 3 KB has about ten encoded forms. So a long text is kept only as its start, length and
//! hash.

use alloc::sync::Arc;
use alloc::vec::Vec;

/// The length of the start that is kept of a long text.
const START: usize = 128;
/// The length above which a text is long.
const LONG: usize = 2 * START;

/// Texts of at least two bytes. They can be searched once they are sorted.
#[derive(Clone)]
pub(super) struct Table {
    short: Vec<Arc<str>>,
    long: Vec<Long>,
    pairs: Pairs,
}

/// The first two bytes of texts: for each first byte, a bit for each second byte, modulo 32.
#[derive(Clone)]
pub(super) struct Pairs([u32; 256]);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Long {
    start: Arc<[u8]>,
    length: usize,
    hash: u64,
}

impl Table {
    pub(super) fn new() -> Self {
        Self {
            short: Vec::new(),
            long: Vec::new(),
            pairs: Pairs::default(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.short.len() + self.long.len()
    }

    pub(super) fn pairs(&self) -> &Pairs {
        &self.pairs
    }

    pub(super) fn push(&mut self, text: &str) {
        let bytes = text.as_bytes();
        self.pairs.0[usize::from(bytes[0])] |= 1 << (bytes[1] % 32);
        if bytes.len() <= LONG {
            return self.short.push(text.into());
        }
        self.long.push(Long {
            start: bytes[..START].into(),
            length: bytes.len(),
            hash: hash(bytes),
        });
    }

    pub(super) fn append(&mut self, other: &Self) {
        self.short.extend_from_slice(&other.short);
        self.long.extend_from_slice(&other.long);
        self.pairs.append(&other.pairs);
    }

    pub(super) fn sort(&mut self) {
        self.short.sort();
        self.short.dedup();
        self.short.shrink_to_fit();
        self.long.sort();
        self.long.dedup();
    }

    /// Whether each text is also in one of `others`.
    pub(super) fn is_within(&self, others: &[Arc<Self>]) -> bool {
        let has_short = |text| (others.iter()).any(|other| other.short.binary_search(text).is_ok());
        let has_long = |text| (others.iter()).any(|other| other.long.binary_search(text).is_ok());
        self.short.iter().all(has_short) && self.long.iter().all(has_long)
    }

    /// The length of the longest text that is a prefix of `bytes`.
    pub(super) fn longest_at(&self, mut bytes: &[u8]) -> Option<usize> {
        let is_whole = |it: &&Long| {
            bytes
                .get(..it.length)
                .is_some_and(|text| hash(text) == it.hash)
        };
        if let Some(long) = self.long_at(bytes).iter().rfind(is_whole) {
            return Some(long.length);
        }
        loop {
            let after = self.short.partition_point(|it| it.as_bytes() <= bytes);
            let nearest = &self.short[after.checked_sub(1)?];
            let common = nearest.bytes().zip(bytes).take_while(|(a, b)| a == *b);
            let common = common.count();
            if common == nearest.len() {
                return Some(common);
            } else if common < super::SHORTEST {
                return None;
            }
            // Retry with the common prefix: any matching text sorts before `nearest`, and so must
            // also be a prefix of `nearest`.
            bytes = &bytes[..common];
        }
    }

    /// Whether more bytes could make `bytes` a text. Of a long text, only the start is compared.
    pub(super) fn may_grow(&self, bytes: &[u8]) -> bool {
        let longest = self.long_at(bytes).last();
        self.starts_short(bytes) || longest.is_some_and(|it| it.length > bytes.len())
    }

    /// Whether `bytes` is the beginning of a text. Beyond the first line of a long text, that is
    /// left to its other lines, which are texts too.
    pub(super) fn is_cut(&self, bytes: &[u8]) -> bool {
        self.starts_short(bytes) || (self.may_grow(bytes) && !bytes.contains(&b'\n'))
    }

    fn starts_short(&self, bytes: &[u8]) -> bool {
        let next = self.short.partition_point(|it| it.as_bytes() <= bytes);
        (self.short.get(next)).is_some_and(|it| it.as_bytes().starts_with(bytes))
    }

    /// The long texts whose start agrees with `bytes`. With a whole start, the shortest is first.
    fn long_at(&self, bytes: &[u8]) -> &[Long] {
        let start = &bytes[..bytes.len().min(START)];
        let rest = &self.long[self.long.partition_point(|it| *it.start < *start)..];
        &rest[..rest.partition_point(|it| it.start.starts_with(start))]
    }
}

impl Pairs {
    pub(super) fn append(&mut self, other: &Self) {
        for (own, other) in self.0.iter_mut().zip(&other.0) {
            *own |= other;
        }
    }

    /// The first offset at which a text may begin. That includes the last byte.
    pub(super) fn next_start(&self, bytes: &[u8]) -> Option<usize> {
        let mut seconds = 0_u32;
        let is_second = |byte: &u8| {
            let is_known = seconds >> (byte % 32) & 1 == 1;
            seconds = self.0[usize::from(*byte)];
            is_known
        };
        let second = bytes.iter().position(is_second);
        second.unwrap_or(bytes.len()).checked_sub(1)
    }
}

impl Default for Pairs {
    fn default() -> Self {
        Self([0; 256])
    }
}

/// FNV-1a. A collision only hides a text that begins like a secret.
fn hash(bytes: &[u8]) -> u64 {
    let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, step)
}
