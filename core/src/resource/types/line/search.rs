//! Searches and edits the lines of a file.
//!
//! When many resources search one file, it gets an index.

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell, RefCell};

use super::backrefs::Expanded;
use super::index::{Index, Query};
use crate::error::Result;
use crate::resource::system::document::{Bytes, Document};
use crate::text::pattern::Pattern;
use crate::text::pieces::Pieces;
use crate::text::ssh_config::{Blocks, Reader};
use crate::text::{bytes, lines};

/// The lines of a file, without its byte-order mark.
#[derive(Clone)]
pub(super) struct Lines {
    pub(super) lines: Pieces,
    /// The last pattern with all its matches, since one resource asks several times.
    matched: RefCell<Option<(Pattern, Vec<usize>)>>,
    /// The last result of `backrefs`, for the same reason.
    pub(super) expanded: RefCell<Option<Rc<Expanded>>>,
    searches: Cell<usize>,
    index: OnceCell<Index>,
    /// The cached OpenSSH blocks, parsed for an unknown program, the server and the client.
    blocks: [OnceCell<Blocks>; 3],
}

/// Numbers of lines in ascending order.
type Numbers<'a> = Box<dyn DoubleEndedIterator<Item = usize> + 'a>;

impl Document for Lines {
    fn parse(file: &Bytes) -> Result<Self> {
        Ok(Self::of(file, lines::split_mark(file).0.len()))
    }

    fn size(&self) -> usize {
        self.lines.size()
    }

    fn to_bytes(&self) -> Vec<u8> {
        self.lines.to_bytes()
    }
}

impl Lines {
    /// The lines after the first `skipped` bytes.
    pub(super) fn of(file: &Bytes, skipped: usize) -> Self {
        Self {
            lines: Pieces::of_lines(file, skipped),
            matched: RefCell::default(),
            expanded: RefCell::default(),
            searches: Cell::new(0),
            index: OnceCell::new(),
            blocks: Default::default(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.lines.len()
    }

    /// Returns a line including its line ending; empty if `at` is out of range.
    pub(super) fn get(&self, at: usize) -> &[u8] {
        self.lines.get(at)
    }

    /// The conditional blocks, if this is a file of OpenSSH.
    pub(super) fn blocks(&self, reader: Option<Reader>) -> &Blocks {
        let cached = &self.blocks[reader.map_or(0, |it| 1 + it as usize)];
        cached.get_or_init(|| Blocks::of(&self.lines.text(), reader))
    }

    /// The numbers of the lines with exactly this text.
    pub(super) fn equal(&self, text: &str) -> Vec<usize> {
        let is_equal = |at: &usize| lines::content(self.get(*at)) == text.as_bytes();
        self.candidates(Query::Text(text))
            .filter(is_equal)
            .collect()
    }

    /// The numbers of the lines that consist of `text` and optional trailing whitespace.
    pub(super) fn equal_but_for_blanks(&self, text: &str) -> Vec<usize> {
        let rest = |at: usize| self.get(at).strip_prefix(text.as_bytes());
        let is_equal = |at: &usize| rest(*at).is_some_and(|rest| rest.trim_ascii().is_empty());
        self.candidates(Query::Text(text))
            .filter(is_equal)
            .collect()
    }

    /// The numbers of the lines that match.
    pub(super) fn matching(&self, pattern: &Pattern) -> Vec<usize> {
        if let Some((last, found)) = &*self.matched.borrow()
            && last.source() == pattern.source()
        {
            return found.clone();
        }
        let found: Vec<usize> = self.matches(pattern).collect();
        self.matched.replace(Some((pattern.clone(), found.clone())));
        found
    }

    /// Like [`Lines::matching`], but lazy, so that a search can stop at the first or last match.
    pub(super) fn matches<'a>(&'a self, pattern: &'a Pattern) -> Numbers<'a> {
        let is_match = |at: &usize| pattern.is_match(&lines::text(self.get(*at)));
        Box::new(self.candidates(Query::Pattern(pattern)).filter(is_match))
    }

    /// The numbers of the lines that may match `query`.
    fn candidates(&self, query: Query<'_>) -> Numbers<'_> {
        if self.searches.replace(self.searches.get() + 1) < WITHOUT_INDEX {
            return match query {
                Query::Text(_) => Box::new(0..self.len()),
                Query::Pattern(pattern) => self.with_literals(pattern),
            };
        }
        let found = self.index.get_or_init(|| self.build_index()).search(query);
        if found.count() <= MAX_SORTED {
            return Box::new(self.lines.positions(&found.ids()).into_iter());
        }
        let is_found = move |at: &usize| self.lines.id(*at).is_some_and(|id| found.contains(id));
        Box::new((0..self.len()).filter(is_found))
    }

    /// The numbers of the lines that have the literals of one alternative of `pattern`.
    fn with_literals(&self, pattern: &Pattern) -> Numbers<'_> {
        let has = |set: &[u64], at: usize| set[at / 64] >> (at % 64) & 1 == 1;
        let narrow = |set: &mut [u64], literal: &str| {
            // That character also stands for bytes that are not UTF-8.
            let literal = literal
                .split(char::REPLACEMENT_CHARACTER)
                .next()
                .unwrap_or("");
            for at in 0..self.len() {
                if has(set, at) && !bytes::contains(self.get(at), literal.as_bytes()) {
                    set[at / 64] &= !(1 << (at % 64));
                }
            }
        };
        let set = pattern.candidates(alloc::vec![u64::MAX; self.len().div_ceil(64)], &narrow);
        Box::new((0..self.len()).filter(move |at| has(&set, *at)))
    }

    fn build_index(&self) -> Index {
        let mut index = Index::default();
        for at in 0..self.len() {
            add(&mut index, &self.lines, at);
        }
        index
    }

    /// Inserts a line before the line with this number, with the line ending of the first line.
    pub(super) fn insert(&mut self, at: usize, text: &str) {
        let has_cr = self.get(0).ends_with(b"\r\n");
        let end: &[u8] = if has_cr { b"\r\n" } else { b"\n" };
        self.lines.end_line_before(at, end);
        self.lines.insert(at, &[text.as_bytes(), end].concat());
        self.note_new(at, b"");
    }

    /// Replaces the text of a line, and keeps its line ending.
    pub(super) fn replace(&mut self, at: usize, text: &str) {
        let old = self.get(at).to_vec();
        let new = [text.as_bytes(), &old[lines::content(&old).len()..]].concat();
        if new.is_empty() {
            return self.remove(&[at]);
        }
        self.lines.replace(at, &new);
        self.note_new(at, &old);
    }

    /// Removes the lines with these numbers, which are in ascending order.
    pub(super) fn remove(&mut self, numbers: &[usize]) {
        for &at in numbers.iter().rev() {
            follow(&mut self.blocks, at, self.lines.get(at), b"");
        }
        self.matched.take();
        self.expanded.take();
        self.lines.remove(numbers);
    }

    fn note_new(&mut self, at: usize, old: &[u8]) {
        self.matched.take();
        self.expanded.take();
        follow(&mut self.blocks, at, old, self.lines.get(at));
        if let Some(index) = self.index.get_mut() {
            add(index, &self.lines, at);
        }
    }
}

fn add(index: &mut Index, lines: &Pieces, at: usize) {
    if let Some(id) = lines.id(at) {
        index.add(id, &lines::text(lines.get(at)));
    }
}

/// Updates the cached OpenSSH blocks after a line changes, or discards them if that is not
/// possible.
fn follow(all: &mut [OnceCell<Blocks>], at: usize, old: &[u8], new: &[u8]) {
    for blocks in all {
        if blocks.get_mut().is_some_and(|it| !it.follow(at, old, new)) {
            blocks.take();
        }
    }
}

/// The number of searches after which a file gets its index.
const WITHOUT_INDEX: usize = 16;
/// The maximum number of candidates to look up and sort. Above this, the lines are scanned in
/// order.
const MAX_SORTED: usize = 64;

#[cfg(test)]
mod tests {
    use alloc::format;
    use alloc::string::String;

    use super::*;

    #[test]
    fn the_index_finds_the_same_lines() {
        let file: String = (0..2000).map(|at| format!("key{at}=é\r\n")).collect();
        let mut file = Lines::parse(&file.into_bytes().into()).unwrap();
        for at in (0..2000).step_by(10) {
            let pattern = Pattern::new(&format!("^(other)?key{at} *=")).unwrap();
            assert_eq!(file.matching(&pattern), [at]);
            let either = Pattern::new(&format!("^key{at}=|^(#|key(1999|none))=")).unwrap();
            assert_eq!(file.matching(&either), [at, 1999]);
            assert_eq!(file.equal(&format!("key{at}=é")), [at]);
        }
        file.insert(0, "new=é");
        file.replace(7, "newer");
        file.remove(&[1, 2]);
        assert_eq!(file.matching(&Pattern::new("^new").unwrap()), [0, 5]);
        assert_eq!(file.equal("newer"), [5]);
        assert_eq!(file.matching(&Pattern::new("=é$").unwrap()).len(), 1998);
    }
}
