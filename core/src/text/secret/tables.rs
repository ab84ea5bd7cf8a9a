//! All texts of [`super::Secrets`], in a few sorted tables.
//!
//! A run can learn a secret with each resource, and clones keep the earlier texts. One table would
//! be copied each time. So this is a log-structured merge: new texts are a table of their own, and
//! only tables of similar size are merged.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::table::{Pairs, Table};

/// Sorted tables, each more than twice as large as the next. Clones share them.
#[derive(Clone, Default)]
pub(super) struct Tables {
    tables: Vec<Arc<Table>>,
    /// The pairs of all tables.
    pairs: Pairs,
}

impl Tables {
    pub(super) fn len(&self) -> usize {
        self.tables.iter().map(|table| table.len()).sum()
    }

    /// Adds a sorted table.
    pub(super) fn push(&mut self, mut new: Arc<Table>) {
        self.pairs.append(new.pairs());
        while let Some(last) = self.tables.pop_if(|last| last.len() <= 2 * new.len()) {
            let merged = Arc::make_mut(&mut new);
            merged.append(&last);
            merged.sort();
        }
        self.tables.push(new);
    }

    /// The tables of `other` that have a text which these lack.
    pub(super) fn lacking<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a Arc<Table>> {
        other.tables.iter().filter(|table| {
            let is_shared = self.tables.iter().any(|own| Arc::ptr_eq(own, table));
            !is_shared && !table.is_within(&self.tables)
        })
    }

    /// The first offset at which a text may begin. That includes the last byte.
    pub(super) fn next_start(&self, bytes: &[u8]) -> Option<usize> {
        self.pairs.next_start(bytes)
    }

    /// See [`Table::longest_at`].
    pub(super) fn longest_at(&self, bytes: &[u8]) -> Option<usize> {
        let tables = self.tables.iter();
        tables.filter_map(|table| table.longest_at(bytes)).max()
    }

    /// See [`Table::may_grow`].
    pub(super) fn may_grow(&self, bytes: &[u8]) -> bool {
        self.tables.iter().any(|table| table.may_grow(bytes))
    }

    /// See [`Table::is_cut`].
    pub(super) fn is_cut(&self, bytes: &[u8]) -> bool {
        self.tables.iter().any(|table| table.is_cut(bytes))
    }
}

/// Compares the texts, however they are divided into tables.
impl PartialEq for Tables {
    fn eq(&self, other: &Self) -> bool {
        self.lacking(other).next().is_none() && other.lacking(self).next().is_none()
    }
}

impl Eq for Tables {}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    fn numbered(numbers: impl Iterator<Item = usize>) -> Tables {
        let mut tables = Tables::default();
        for number in numbers {
            let mut table = Table::new();
            table.push(&format!("token-{number}"));
            tables.push(table.into());
        }
        tables
    }

    #[test]
    fn a_new_text_leaves_the_large_table_shared() {
        let earlier = numbered(0..1_000);
        let mut later = earlier.clone();
        later.push(numbered(1_000..1_001).tables[0].clone());
        assert!(Arc::ptr_eq(&earlier.tables[0], &later.tables[0]));
        assert!(later.tables.len() <= 10);
    }

    #[test]
    fn the_longest_text_is_found_in_any_table() {
        for tables in [numbered(0..1_000), numbered((0..1_000).rev())] {
            assert_eq!(tables.longest_at(b"token-9999"), Some("token-999".len()));
            assert!(tables.may_grow(b"token-99") && !tables.may_grow(b"token-999"));
        }
    }

    #[test]
    fn the_order_of_adding_makes_no_difference() {
        assert!(numbered(0..100) == numbered((0..100).rev()));
        assert!(numbered(0..100) != numbered(0..101));
    }
}
