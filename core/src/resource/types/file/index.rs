//! An index of the offsets of keys in a text, kept up to date across edits.
//!
//! Each file format labels the offsets with tags. After a [`Splice`], only the changed range is
//! tagged again.

use alloc::rc::Rc;
use alloc::vec::Vec;
use core::ops::Range;

use crate::value::NameMap;

/// The offsets of each tag.
pub(super) struct Index {
    /// The offsets of all tags. The lists hold indices into this vector, so that one loop can shift
    /// all offsets.
    offsets: Vec<usize>,
    /// For each tag, its indices into `offsets`, sorted by offset.
    lists: NameMap<Vec<usize>>,
    tagger: Rc<Tagger>,
}

/// Reports the tags in a part of the text. The second argument is the part's JSON nesting depth.
/// Returns `None` if the part cannot be indexed.
pub(super) type Tagger = dyn Fn(&[u8], usize, &mut Tag<'_>) -> Option<()>;

/// Receives an offset and its tag.
pub(super) type Tag<'a> = dyn FnMut(usize, &str) + 'a;

/// Sorted offsets.
#[derive(Clone, Copy)]
pub(super) struct Places<'a> {
    offsets: &'a [usize],
    list: &'a [usize],
}

/// The replacement of a part of a text.
#[derive(Default)]
pub(super) struct Splice {
    pub(super) range: Range<usize>,
    pub(super) text: Vec<u8>,
    /// The number of JSON objects around the range.
    pub(super) depth: usize,
}

impl Index {
    /// Indexes a range of a text.
    pub(super) fn of(text: &[u8], range: Range<usize>, tagger: Rc<Tagger>) -> Option<Self> {
        let mut index = Self {
            offsets: Vec::new(),
            lists: NameMap::default(),
            tagger: tagger.clone(),
        };
        let start = range.start;
        tagger(&text[range], 0, &mut |at, tag| index.add(start + at, tag))?;
        Some(index)
    }

    pub(super) fn places(&self, tag: &str) -> Places<'_> {
        Places {
            offsets: &self.offsets,
            list: self.lists.get(tag).map_or(&[], Vec::as_slice),
        }
    }

    pub(super) fn add(&mut self, offset: usize, tag: &str) {
        if self.offsets.last() != Some(&offset) {
            self.offsets.push(offset);
        }
        let (offsets, list) = (&self.offsets, self.lists.or_default(tag));
        if list.last().is_none_or(|last| offsets[*last] < offset) {
            list.push(offsets.len() - 1);
        } else if let Err(at) = search(offsets, list, offset) {
            list.insert(at, offsets.len() - 1);
        }
    }

    fn remove(&mut self, offset: usize, tag: &str) {
        let list = self.lists.or_default(tag);
        if let Ok(at) = search(&self.offsets, list, offset) {
            list.remove(at);
        }
    }

    /// Updates the index for a splice that is about to be made in `text`. After `None`, the index
    /// is invalid.
    pub(super) fn update(&mut self, text: &[u8], splice: &Splice) -> Option<()> {
        let (tagger, Range { start, end }) = (self.tagger.clone(), splice.range.clone());
        tagger(&text[start..end], splice.depth, &mut |at, tag| {
            self.remove(start + at, tag);
        })?;
        let new_end = start + splice.text.len();
        if new_end != end {
            for offset in &mut self.offsets {
                if *offset >= end {
                    *offset = *offset - end + new_end;
                }
            }
        }
        tagger(&splice.text, splice.depth, &mut |at, tag| {
            self.add(start + at, tag);
        })
    }
}

impl Places<'_> {
    pub(super) fn is_empty(self) -> bool {
        self.list.is_empty()
    }

    pub(super) fn first(self) -> Option<usize> {
        Some(self.offsets[*self.list.first()?])
    }

    pub(super) fn last(self) -> Option<usize> {
        Some(self.offsets[*self.list.last()?])
    }

    pub(super) fn iter(self) -> impl DoubleEndedIterator<Item = usize> {
        self.list.iter().map(|id| self.offsets[*id])
    }

    pub(super) fn within(self, range: &Range<usize>) -> Self {
        self.split(range.end).0.split(range.start).1
    }

    /// The last offset that is less than `offset`.
    pub(super) fn before(self, offset: usize) -> Option<usize> {
        self.split(offset).0.last()
    }

    /// The first offset that is greater than `offset`.
    pub(super) fn after(self, offset: usize) -> Option<usize> {
        self.split(offset + 1).1.first()
    }

    /// Splits the offsets into those less than `offset` and the rest.
    fn split(self, offset: usize) -> (Self, Self) {
        let (Ok(at) | Err(at)) = search(self.offsets, self.list, offset);
        let (before, rest) = self.list.split_at(at);
        let part = |list| Self { list, ..self };
        (part(before), part(rest))
    }
}

impl Splice {
    /// Appends this splice to `splices`, merging it with the last one if they are adjacent.
    pub(super) fn push(self, splices: &mut Vec<Self>) {
        match splices.last_mut() {
            Some(last) if last.range.end == self.range.start => {
                last.range.end = self.range.end;
                last.text.extend_from_slice(&self.text);
            }
            _ => splices.push(self),
        }
    }

    /// Appends a splice that replaces `range` of `text` with `new`, unless that would change
    /// nothing.
    pub(super) fn replace(splices: &mut Vec<Self>, text: &[u8], range: Range<usize>, new: &[u8]) {
        if text[range.clone()] != *new {
            let (text, depth) = (new.into(), 0);
            Self { range, text, depth }.push(splices);
        }
    }
}

/// Applies sorted splices to a text and returns the result.
pub(super) fn spliced(text: &[u8], splices: &[Splice]) -> Vec<u8> {
    spliced_within(text, 0..text.len(), splices)
}

/// As [`spliced`], for a part of the text that has all splices.
pub(super) fn spliced_within(text: &[u8], part: Range<usize>, splices: &[Splice]) -> Vec<u8> {
    let (mut new, mut at) = (Vec::new(), part.start);
    for splice in splices {
        new.extend_from_slice(&text[at..splice.range.start]);
        new.extend_from_slice(&splice.text);
        at = splice.range.end;
    }
    new.extend_from_slice(&text[at..part.end]);
    new
}

fn search(offsets: &[usize], list: &[usize], offset: usize) -> Result<usize, usize> {
    list.binary_search_by(|id| offsets[*id].cmp(&offset))
}
