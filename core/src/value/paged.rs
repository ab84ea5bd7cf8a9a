//! A list that grows without moving its items.
//!
//! A large `Vec` leaves a hole in the heap each time it grows, which can double the memory in use.

use alloc::vec::Vec;

/// A list that is stored in small pages.
#[derive(Debug)]
pub struct Paged<T>(Vec<Vec<T>>);

impl<T> Default for Paged<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T> Paged<T> {
    /// Appends an item.
    pub fn push(&mut self, item: T) {
        match self.0.last_mut() {
            Some(page) if page.len() < PAGE => page.push(item),
            _ => self.0.push(Vec::from([item])),
        }
    }

    /// The item with this index.
    #[must_use]
    pub fn get(&self, index: usize) -> Option<&T> {
        self.0.get(index / PAGE)?.get(index % PAGE)
    }

    /// The item with this index, which must exist.
    pub(super) fn at_mut(&mut self, index: usize) -> &mut T {
        &mut self.0[index / PAGE][index % PAGE]
    }

    /// The number of items.
    #[must_use]
    pub fn len(&self) -> usize {
        let last = self.0.last();
        last.map_or(0, |page| (self.0.len() - 1) * PAGE + page.len())
    }

    /// Whether the list has no items.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The items, in their order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        self.0.iter().flatten()
    }
}

/// The number of items on a page.
const PAGE: usize = 256;
