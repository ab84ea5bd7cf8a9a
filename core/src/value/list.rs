//! Lists of values.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Deref;

use super::Value;
use super::extent::Extent;

/// A list of values, which can be read as a slice. Cloning it is cheap.
#[derive(Clone, Debug)]
pub struct List(Arc<Items>);

#[derive(Clone, Debug)]
struct Items {
    items: Vec<Value>,
    extent: Extent,
}

impl List {
    /// Whether another value has the same items.
    pub(super) fn is_shared(&self) -> bool {
        Arc::strong_count(&self.0) > 1
    }

    /// Makes a list.
    #[must_use]
    pub(crate) fn new(items: Vec<Value>) -> Self {
        let extent = items
            .iter()
            .fold(Extent::EMPTY, |extent, item| extent.with("", item));
        Self(Arc::new(Items { items, extent }))
    }

    /// The size of the list with all that is in it.
    #[must_use]
    pub(crate) fn extent(&self) -> Extent {
        self.0.extent
    }

    /// Whether `self` and `other` are the same list in memory.
    #[must_use]
    pub(crate) fn is(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl PartialEq for List {
    fn eq(&self, other: &Self) -> bool {
        self.is(other) || **self == **other
    }
}

impl Extend<Value> for List {
    fn extend<I: IntoIterator<Item = Value>>(&mut self, more: I) {
        let list = Arc::make_mut(&mut self.0);
        for item in more {
            list.extent = list.extent.with("", &item);
            list.items.push(item);
        }
    }
}

impl Default for List {
    fn default() -> Self {
        Self::new(Vec::new())
    }
}

impl From<Vec<Value>> for List {
    fn from(items: Vec<Value>) -> Self {
        Self::new(items)
    }
}

impl FromIterator<Value> for List {
    fn from_iter<I: IntoIterator<Item = Value>>(items: I) -> Self {
        Self::new(items.into_iter().collect())
    }
}

impl Deref for List {
    type Target = [Value];

    fn deref(&self) -> &[Value] {
        &self.0.items
    }
}
