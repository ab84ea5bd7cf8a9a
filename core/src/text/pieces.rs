//! A text as a list of pieces, such as lines, that can be changed without copying the rest.
//!
//! Each piece has a position, and an id that is stable across insertions and removals. An index
//! that stores ids therefore need not be rebuilt after an edit.

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::vec::Vec;
use core::cell::Cell;
use core::ops::Range;

use super::diff::{Excerpt, MARGIN};
use super::{bytes, lines};

/// The pieces of a text.
#[derive(Clone, Default)]
pub(crate) struct Pieces {
    /// The original text, which is smaller than 4 GiB.
    base: Rc<Vec<u8>>,
    /// How many bytes come before the first piece.
    skipped: usize,
    added: Vec<Box<[u8]>>,
    /// For each id, its start and end in `base`, or [`ADDED`] and an index into `added`.
    spans: Vec<(u32, u32)>,
    order: Order,
    size: usize,
    /// Whether each piece is known to be one line of text. Only an excerpt finds that out.
    are_lines: Cell<Option<bool>>,
}

/// A sequence of ids, which are counted from 0 in the order of their insertion.
///
/// A change in the middle renumbers the positions after it, at a few instructions each.
#[derive(Clone, Default)]
pub(crate) struct Order {
    ids: Vec<u32>,
    /// For each id, its position or [`REMOVED`].
    positions: Vec<u32>,
}

impl Pieces {
    /// Splits a text into one piece per line, including line endings, after the first `skipped`
    /// bytes.
    pub(crate) fn of_lines(base: &Rc<Vec<u8>>, skipped: usize) -> Self {
        let text = base.get(skipped..).unwrap_or_default();
        let count = bytes::count(text, b'\n') + 1;
        Self::new(
            base,
            skipped,
            count,
            &mut lines::split(text).map(<[u8]>::len),
        )
    }

    /// Splits `base` into pieces of the given `lengths`, after the first `skipped` bytes. `count`
    /// is only a capacity hint.
    pub(crate) fn new(
        base: &Rc<Vec<u8>>,
        skipped: usize,
        count: usize,
        lengths: &mut dyn Iterator<Item = usize>,
    ) -> Self {
        let (mut spans, mut start) = (with_room(count), skipped);
        for length in lengths {
            spans.push((start as u32, (start + length) as u32));
            start += length;
        }
        Self {
            base: base.clone(),
            skipped,
            added: Vec::new(),
            order: Order::of(spans.len()),
            spans,
            size: start,
            are_lines: Cell::new(None),
        }
    }

    /// The number of pieces.
    pub(crate) fn len(&self) -> usize {
        self.order.ids.len()
    }

    /// The number of bytes.
    pub(crate) fn size(&self) -> usize {
        self.size
    }

    /// The piece at a position; empty after the last one.
    pub(crate) fn get(&self, position: usize) -> &[u8] {
        let span = self.id(position).and_then(|id| self.spans.get(id));
        let piece = span.and_then(|&(start, end)| match start {
            ADDED => self.added.get(end as usize).map(|piece| &**piece),
            _ => self.base.get(start as usize..end as usize),
        });
        piece.unwrap_or_default()
    }

    /// The id of the piece at a position.
    pub(crate) fn id(&self, position: usize) -> Option<usize> {
        self.order.id(position)
    }

    /// The position of a piece; `None` if it was removed.
    pub(crate) fn position(&self, id: usize) -> Option<usize> {
        self.order.position(id)
    }

    /// The positions of the pieces with the given `ids`, in ascending order. Removed pieces are
    /// skipped.
    pub(crate) fn positions(&self, ids: &[usize]) -> Vec<usize> {
        self.order.positions(ids)
    }

    /// Adds a piece before the one at a position, or after the last one. Returns its id.
    pub(crate) fn insert(&mut self, position: usize, piece: &[u8]) -> usize {
        self.insert_all(position, &[piece])
    }

    /// Adds consecutive pieces, and returns the id of the first.
    pub(crate) fn insert_all(&mut self, position: usize, pieces: &[&[u8]]) -> usize {
        for &piece in pieces {
            self.note_new(piece);
            self.size += piece.len();
            self.spans.push((ADDED, self.added.len() as u32));
            self.added.push(piece.into());
        }
        self.order.insert(position, pieces.len())
    }

    /// Replaces the content of the piece at `position`, keeping its id.
    pub(crate) fn replace(&mut self, position: usize, piece: &[u8]) {
        self.note_new(piece);
        let old = self.get(position).len();
        let Some(span) = self.id(position).and_then(|id| self.spans.get_mut(id)) else {
            return;
        };
        self.size = self.size - old + piece.len();
        if span.0 != ADDED {
            *span = (ADDED, self.added.len() as u32);
            self.added.push(Box::default());
        }
        self.added[span.1 as usize] = piece.into();
    }

    /// Removes the pieces at the given positions, which must be distinct.
    pub(crate) fn remove(&mut self, positions: &[usize]) {
        for &position in positions {
            self.replace(position, b"");
        }
        self.order.remove(positions);
    }

    /// Appends the line ending `end` to the piece before `position`, if that piece lacks one.
    pub(crate) fn end_line_before(&mut self, position: usize, end: &[u8]) {
        if let Some(before) = position.checked_sub(1)
            && !self.get(before).ends_with(b"\n")
        {
            self.replace(before, &[self.get(before), end].concat());
        }
    }

    fn note_new(&self, piece: &[u8]) {
        if self.are_lines.get().is_some() && !piece.is_empty() && !is_line(piece, false) {
            self.are_lines.set(None);
        }
    }

    /// The whole text.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        self.spliced(0..self.len(), 0..0, &[], self.size)
    }

    /// As [`Pieces::to_bytes`], without a copy unless the text was changed.
    pub(crate) fn text(&self) -> Cow<'_, [u8]> {
        if self.added.is_empty() {
            return self.base.as_slice().into();
        }
        self.to_bytes().into()
    }

    /// The whole text, with `new` in place of the pieces at these positions.
    pub(crate) fn with(&self, replaced: Range<usize>, new: &[u8]) -> Vec<u8> {
        self.spliced(0..self.len(), replaced, new, self.size + new.len())
    }

    /// The pieces at these positions.
    pub(crate) fn part(&self, positions: Range<usize>) -> Vec<u8> {
        let mut text = Vec::new();
        positions.for_each(|at| text.extend_from_slice(self.get(at)));
        text
    }

    /// As [`Pieces::with`], but only near the change. `None` unless each piece is a line, and the
    /// text has at most `largest` bytes.
    pub(crate) fn excerpt(
        &self,
        replaced: Range<usize>,
        new: &[u8],
        largest: u64,
    ) -> Option<Excerpt> {
        if (self.size + new.len()) as u64 > largest {
            return None;
        }
        let check = || (0..self.len()).all(|at| is_line(self.get(at), at + 1 == self.len()));
        self.are_lines
            .set(Some(self.are_lines.get().unwrap_or_else(check)));
        let (start, end) = (
            replaced.start.saturating_sub(MARGIN),
            self.len().min(replaced.end + MARGIN),
        );
        self.are_lines.get()?.then(|| Excerpt {
            old: self.spliced(start..end, end..end, &[], 0),
            new: self.spliced(start..end, replaced, new, 0),
            lines_above: start,
            is_last: end == self.len(),
        })
    }

    fn spliced(
        &self,
        all: Range<usize>,
        replaced: Range<usize>,
        new: &[u8],
        room: usize,
    ) -> Vec<u8> {
        let mut text = Vec::with_capacity(room);
        if all.start == 0 {
            text.extend_from_slice(self.base.get(..self.skipped).unwrap_or_default());
        }
        (all.start..replaced.start).for_each(|at| text.extend_from_slice(self.get(at)));
        text.extend_from_slice(new);
        (replaced.end..all.end).for_each(|at| text.extend_from_slice(self.get(at)));
        text
    }
}

/// Whether a piece is one line without NUL. Only the last one may lack its line end.
fn is_line(piece: &[u8], is_last: bool) -> bool {
    let text = piece.strip_suffix(b"\n").or(is_last.then_some(piece));
    text.is_some_and(|text| !text.iter().any(|byte| matches!(byte, 0 | b'\n')))
}

impl Order {
    /// Creates the sequence of ids `0..count`.
    fn of(count: usize) -> Self {
        let numbers = || {
            let mut all = with_room(count);
            all.extend(0..count as u32);
            all
        };
        Self {
            ids: numbers(),
            positions: numbers(),
        }
    }

    /// The id at a position.
    pub(crate) fn id(&self, position: usize) -> Option<usize> {
        self.ids.get(position).map(|id| *id as usize)
    }

    /// The position of an id; `None` if it was removed.
    pub(crate) fn position(&self, id: usize) -> Option<usize> {
        let position = self.positions.get(id).filter(|it| **it != REMOVED);
        position.map(|position| *position as usize)
    }

    /// The positions of the ids that were not removed, in ascending order and each once.
    pub(crate) fn positions(&self, ids: &[usize]) -> Vec<usize> {
        let mut positions: Vec<usize> = ids.iter().filter_map(|id| self.position(*id)).collect();
        positions.sort_unstable();
        positions.dedup();
        positions
    }

    /// Puts `count` new ids at a position, or after the last one, and returns the first.
    pub(crate) fn insert(&mut self, position: usize, count: usize) -> usize {
        let (first, position) = (self.positions.len(), position.min(self.ids.len()));
        self.positions.resize(first + count, REMOVED);
        self.ids
            .splice(position..position, first as u32..(first + count) as u32);
        self.renumber(position);
        first
    }

    /// Removes the ids at the given positions.
    pub(crate) fn remove(&mut self, positions: &[usize]) {
        let mut first = self.ids.len();
        for &position in positions {
            if let Some(id) = self.ids.get_mut(position).filter(|id| **id != REMOVED) {
                self.positions[core::mem::replace(id, REMOVED) as usize] = REMOVED;
                first = first.min(position);
            }
        }
        let mut end = first;
        for at in first..self.ids.len() {
            self.ids[end] = self.ids[at];
            end += usize::from(self.ids[at] != REMOVED);
        }
        self.ids.truncate(end);
        self.renumber(first);
    }

    fn renumber(&mut self, first: usize) {
        for position in first..self.ids.len() {
            self.positions[self.ids[position] as usize] = position as u32;
        }
    }
}

/// A vector with room for `count` items and some additions, since growing would copy it.
fn with_room<T>(count: usize) -> Vec<T> {
    Vec::with_capacity(count + count / 16)
}

const ADDED: u32 = u32::MAX;
const REMOVED: u32 = u32::MAX;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_stay_while_positions_change() {
        let mut text = Pieces::of_lines(&Rc::new(b"..a\nb\nc".into()), 2);
        let new = text.insert(1, b"x\n");
        text.remove(&[2, 0]);
        text.end_line_before(2, b"\r\n");
        text.replace(0, b"yy\n");
        assert_eq!(text.to_bytes(), b"..yy\nc\r\n");
        assert_eq!(text.size(), 8);
        assert_eq!(
            [0, 1, 2, new].map(|id| text.position(id)),
            [None, None, Some(1), Some(0)]
        );
    }
}
