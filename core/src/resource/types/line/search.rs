//! Finds lines in a file.
//!
//! When many resources search one file, it gets an n-gram index: for each sequence of four bytes,
//! the lines that may contain it. A search then reads only the lines of its rarest sequence.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell};

use crate::text::lines;
use crate::text::pattern::Pattern;
use crate::text::ssh_config::{Blocks, Reader};

/// The lines of a file, without its byte-order mark.
pub(super) struct Lines {
    text: Vec<u8>,
    /// Where each line starts, and where the last one ends.
    starts: Vec<usize>,
    searches: Cell<usize>,
    /// Numbers of lines by the hash of a sequence in them.
    index: OnceCell<Vec<Vec<u32>>>,
    /// The blocks of OpenSSH, for an unknown reader and for each known one.
    blocks: [OnceCell<Blocks>; 3],
}

impl Lines {
    pub(super) fn of(file: &[u8]) -> Self {
        let (_, text) = lines::split_mark(file);
        let mut end = 0;
        let ends = lines::split(text).map(|line| {
            end += line.len();
            end
        });
        Self {
            text: text.into(),
            starts: [0].into_iter().chain(ends).collect(),
            searches: Cell::new(0),
            index: OnceCell::new(),
            blocks: Default::default(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.starts.len() - 1
    }

    /// A line with its end; empty after the last one.
    pub(super) fn get(&self, at: usize) -> &[u8] {
        match self.starts.get(at..at + 2) {
            Some(&[start, end]) => &self.text[start..end],
            _ => &[],
        }
    }

    /// The conditional blocks, if this is a file of OpenSSH.
    pub(super) fn blocks(&self, reader: Option<Reader>) -> &Blocks {
        let cached = &self.blocks[reader.map_or(0, |it| 1 + it as usize)];
        cached.get_or_init(|| Blocks::of(&self.text, reader))
    }

    /// The numbers of the lines with exactly this text.
    pub(super) fn equal(&self, text: &str) -> Vec<usize> {
        let mut found = self.candidates(&[text.into()]);
        found.retain(|at| lines::content(self.get(*at)) == text.as_bytes());
        found
    }

    /// The numbers of the lines with this text, and at most white space after it.
    pub(super) fn equal_but_for_blanks(&self, text: &str) -> Vec<usize> {
        let mut found = self.candidates(&[text.into()]);
        let rest = |at: usize| self.get(at).strip_prefix(text.as_bytes());
        found.retain(|at| rest(*at).is_some_and(|rest| rest.trim_ascii().is_empty()));
        found
    }

    /// The numbers of the lines that match.
    pub(super) fn matching(&self, pattern: &Pattern) -> Vec<usize> {
        let mut found = self.candidates(&pattern.literals());
        found.retain(|at| pattern.is_match(&lines::text(self.get(*at))));
        found
    }

    /// The numbers of the lines that may contain all these texts.
    fn candidates(&self, texts: &[String]) -> Vec<usize> {
        let all = || (0..self.len()).collect();
        if self.searches.replace(self.searches.get() + 1) < WITHOUT_INDEX {
            return all();
        }
        let index = self.index.get_or_init(|| self.build_index());
        let sequences = texts
            .iter()
            .flat_map(|text| text.as_bytes().windows(SEQUENCE));
        let lists = sequences.map(|sequence| &index[bucket(sequence, index.len())]);
        let rarest = lists.min_by_key(|list| list.len());
        rarest.map_or_else(all, |list| list.iter().map(|at| *at as usize).collect())
    }

    fn build_index(&self) -> Vec<Vec<u32>> {
        let size = (2 * self.len()).clamp(1, 1 << 16);
        let mut index = alloc::vec![Vec::new(); size];
        for (at, line) in (0..).zip(lines::split(&self.text)) {
            for sequence in lines::text(line).as_bytes().windows(SEQUENCE) {
                let list = &mut index[bucket(sequence, size)];
                if list.last() != Some(&at) {
                    list.push(at);
                }
            }
        }
        index
    }
}

/// The FNV-1a hash of a sequence, as an index into a table.
fn bucket(sequence: &[u8], size: usize) -> usize {
    let add = |hash: u32, byte: &u8| (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193);
    sequence.iter().fold(0x811c_9dc5, add) as usize % size
}

const SEQUENCE: usize = 4;
/// The number of searches after which a file gets its index.
const WITHOUT_INDEX: usize = 16;

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn the_index_finds_the_same_lines() {
        let file: String = (0..200).map(|at| format!("key{at}=é\r\n")).collect();
        let file = Lines::of(file.as_bytes());
        for at in 0..200 {
            let pattern = Pattern::new(&format!("^(other)?key{at} *=")).unwrap();
            assert_eq!(file.matching(&pattern), [at]);
            assert_eq!(file.equal(&format!("key{at}=é")), [at]);
        }
    }
}
