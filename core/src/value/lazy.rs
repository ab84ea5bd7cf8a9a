//! Maps whose values are made at their first use.
//!
//! Such a map behaves as any other. Reading a key makes only the value of that key. Everything
//! else, such as a loop, the size or a change, makes all of them.

use alloc::sync::Arc;
use core::fmt::Debug;
use core::panic::RefUnwindSafe;

use super::{Entries, Map, Value};

/// The source of a [`Map::lazy`]. It makes each value at most once.
#[doc(hidden)]
pub trait LazyMap: Debug + Send + Sync + RefUnwindSafe {
    /// The value of a key, as [`LazyMap::all`] has it.
    fn get(&self, key: &str) -> Option<&Value>;

    /// All entries, in a plain map.
    fn all(&self) -> &Map;
}

impl Map {
    /// A plain map that asks its source when a value is needed.
    #[must_use]
    #[doc(hidden)]
    pub fn lazy(source: Arc<dyn LazyMap>) -> Self {
        Self(Arc::new(Content::Lazy(source)))
    }
}

/// What a map holds.
#[derive(Clone, Debug)]
pub(super) enum Content {
    Stored(Entries),
    Lazy(Arc<dyn LazyMap>),
}

impl Content {
    pub(super) fn entries(&self) -> &Entries {
        match self {
            Self::Stored(entries) => entries,
            Self::Lazy(source) => source.all().0.entries(),
        }
    }

    pub(super) fn entries_mut(&mut self) -> &mut Entries {
        match self {
            Self::Stored(entries) => entries,
            Self::Lazy(_) => {
                *self = Self::Stored(self.entries().clone());
                self.entries_mut()
            }
        }
    }
}

impl Default for Content {
    fn default() -> Self {
        Self::Stored(Entries::new(alloc::vec::Vec::new()))
    }
}
