//! One account file in memory. Lines and fields that are not changed keep their bytes.

use alloc::boxed::Box;
use alloc::vec::Vec;

use once_cell::race::OnceBox;

use crate::text::lines;
use crate::text::passwd::{Entry, NAME};
use crate::value::NameMap;

/// The lines of an account file.
#[derive(Debug, Default)]
pub(super) struct Table {
    lines: Vec<Vec<u8>>,
    /// One lazy index for each of the first fields, mapping values to line numbers. A modified
    /// table has no indices, because it is searched only a few times.
    indices: Vec<OnceBox<NameMap<Vec<usize>>>>,
}

impl Table {
    pub(super) fn parse(file: &[u8]) -> Self {
        let lines = lines::split(file);
        Self {
            lines: lines.map(|line| line.trim_ascii_end().to_vec()).collect(),
            indices: (0..INDEXED_FIELDS).map(|_| OnceBox::new()).collect(),
        }
    }

    pub(super) fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = self.lines.join(&b'\n');
        bytes.extend(self.lines.last().map(|_| b'\n'));
        bytes
    }

    pub(super) fn lines(&self) -> &[Vec<u8>] {
        &self.lines
    }

    pub(super) fn lines_mut(&mut self) -> &mut Vec<Vec<u8>> {
        self.indices.clear();
        &mut self.lines
    }

    /// The entries with the numbers of their lines.
    pub(super) fn entries(&self) -> impl Iterator<Item = (usize, Entry<'_>)> {
        (0..self.lines.len()).filter_map(|at| Some((at, self.entry(at)?)))
    }

    pub(super) fn entry(&self, at: usize) -> Option<Entry<'_>> {
        Entry::parse(self.lines.get(at)?)
    }

    /// The numbers of the lines whose `field` equals or lists `item`.
    pub(super) fn find(&self, field: usize, item: &str) -> Vec<usize> {
        if let Some(index) = self.indices.get(field) {
            let index = index.get_or_init(|| Box::new(self.index(field)));
            return index.get(item).cloned().unwrap_or_default();
        }
        self.entries()
            .filter(|(_, entry)| entry.list(field).any(|other| other == item))
            .map(|(at, _)| at)
            .collect()
    }

    fn index(&self, field: usize) -> NameMap<Vec<usize>> {
        let mut index = NameMap::<Vec<usize>>::default();
        for (at, entry) in self.entries() {
            for item in entry.list(field) {
                index.or_default(item).push(at);
            }
        }
        index
    }

    /// Appends a line, but before any NIS `+` entry.
    pub(super) fn add(&mut self, line: Vec<u8>) {
        self.indices.clear();
        let end = self.lines.iter().position(|line| line.starts_with(b"+"));
        self.lines.insert(end.unwrap_or(self.lines.len()), line);
    }

    /// Replaces field number `field` of line `at` with the result of calling `change` on its old
    /// bytes.
    pub(super) fn edit(&mut self, at: usize, field: usize, change: &dyn Fn(&[u8]) -> Vec<u8>) {
        self.indices.clear();
        let Some(entry) = self.entry(at) else { return };
        let mut fields: Vec<&[u8]> = entry.fields().collect();
        fields.resize(fields.len().max(field + 1), b"");
        let new = change(fields[field]);
        fields[field] = &new;
        self.lines[at] = fields.join(&b':');
    }

    /// Removes all entries of this name.
    pub(super) fn remove(&mut self, name: &str) {
        self.indices.clear();
        self.lines
            .retain(|line| Entry::parse(line).is_none_or(|entry| entry.text(NAME) != name));
    }
}

// A table is only copied to be changed, so the copy needs no indices.
impl Clone for Table {
    fn clone(&self) -> Self {
        Self {
            lines: self.lines.clone(),
            indices: Vec::new(),
        }
    }
}

impl PartialEq for Table {
    fn eq(&self, other: &Self) -> bool {
        core::ptr::eq(self, other) || self.lines == other.lines
    }
}

/// The number of indexed fields. The first four hold the names, ids and group members.
const INDEXED_FIELDS: usize = 4;
