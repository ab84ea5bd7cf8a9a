//! Maps whose values are computed on first use.
//!
//! A lazy map behaves like any other. Reading a key computes only that key's value. Any other
//! operation, such as iterating, measuring or modifying the map, computes all values.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::{self, Debug};

use super::{Entries, Extent, Map, Shape, Text, Value};
use crate::span::Location;

/// The step of a path that stands for any item of a list.
pub(crate) const ITEM: &str = "\0";

/// A number that is printed differently from how it is written.
#[derive(Clone, Debug)]
pub struct ChangedNumber {
    /// The keys that lead to the number, with [`ITEM`] for an item of a list.
    pub(crate) path: Vec<String>,
    pub(crate) typed: Text,
    pub(crate) value: Value,
    pub(crate) site: Location,
    pub(crate) is_fact: bool,
}

impl ChangedNumber {
    /// This does not show the number, which may be a secret.
    pub(crate) const MESSAGE: &str = "this number is not printed as it is written (010 becomes 8, \
        1.50 becomes 1.5): put it in quotes to keep its digits";

    /// Whether the facts `over` set this number anew.
    #[must_use]
    pub fn is_replaced_by(&self, over: &Map) -> bool {
        let Some((last, above)) = self.path.split_last() else {
            return false;
        };
        let map = above
            .iter()
            .try_fold(over, |map, key| map.get(key)?.as_map());
        map.is_some_and(|map| map.get(last).is_some())
    }
}

/// The source of a [`Map::lazy`]. It computes each value at most once.
pub trait LazyMap: Send + Sync {
    /// The value of a key, which must match its value in [`LazyMap::all`].
    fn get(&self, key: &str) -> Option<&Value>;

    /// All entries, in a map that stores them.
    fn all(&self) -> &Map;

    /// All keys, with null in place of the values that would have to be computed.
    fn outline(&self) -> &Map {
        self.all()
    }

    /// The size of [`LazyMap::all`].
    fn extent(&self) -> Extent {
        self.all().extent()
    }

    /// The name that `--node` has given the machine of these facts.
    fn node(&self) -> Option<&str> {
        None
    }

    /// The numbers among these facts whose files have other digits.
    fn changed_numbers(&self) -> &[ChangedNumber] {
        &[]
    }

    /// The shape of the map, which is that of [`LazyMap::all`].
    fn shape(&self) -> Shape {
        Shape::Plain
    }

    /// Of the keys whose reads the source tracks, those that were read so far.
    fn keys_read(&self) -> Vec<&str> {
        Vec::new()
    }

    /// The values in or below the map whose reads are slips.
    fn misleading(&self) -> Option<Arc<super::Misleading>> {
        None
    }

    /// The name of a source of entries that could not be read.
    fn unread_source(&self) -> Option<&str> {
        None
    }

    /// The family of facts that may have the missing `key`, if that family was not gathered.
    fn skipped_family(&self, _key: &str) -> Option<&'static str> {
        None
    }

    /// Of a run's external data, the part that its `secrets` give.
    fn secrets(&self) -> Option<&Map> {
        None
    }

    /// Of a run's external data, the part that private files give.
    fn private(&self) -> Option<&Map> {
        None
    }

    /// The files that have supplied encrypted values, each with all its entries, in the order in
    /// which they were merged.
    fn encrypted_files(&self) -> &[(String, Map)] {
        &[]
    }
}

// As a supertrait, `Debug` would link the formatting of every source and of all values.
impl Debug for dyn LazyMap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LazyMap")
    }
}

impl Map {
    /// A map that asks its source when a value is needed.
    #[must_use]
    pub fn lazy(source: Arc<dyn LazyMap>) -> Self {
        Self(Arc::new(Content::Lazy(source)))
    }

    /// See [`LazyMap::outline`]. Any other map is its own outline.
    #[must_use]
    pub fn outline(&self) -> &Self {
        match &*self.0 {
            Content::Stored(_) => self,
            Content::Lazy(source) => source.outline(),
        }
    }

    /// See [`LazyMap::keys_read`].
    #[must_use]
    pub fn keys_read(&self) -> Vec<&str> {
        match &*self.0 {
            Content::Stored(_) => Vec::new(),
            Content::Lazy(source) => source.keys_read(),
        }
    }

    /// See [`LazyMap::node`].
    #[must_use]
    pub fn node(&self) -> Option<&str> {
        match &*self.0 {
            Content::Stored(_) => None,
            Content::Lazy(source) => source.node(),
        }
    }

    /// See [`LazyMap::changed_numbers`].
    #[must_use]
    pub fn changed_numbers(&self) -> &[ChangedNumber] {
        match &*self.0 {
            Content::Stored(_) => &[],
            Content::Lazy(source) => source.changed_numbers(),
        }
    }

    /// See [`LazyMap::misleading`].
    #[must_use]
    pub(crate) fn misleading(&self) -> Option<Arc<super::Misleading>> {
        match &*self.0 {
            Content::Stored(_) => None,
            Content::Lazy(source) => source.misleading(),
        }
    }

    /// See [`LazyMap::secrets`].
    pub(crate) fn secrets(&self) -> Option<&Self> {
        match &*self.0 {
            Content::Stored(_) => None,
            Content::Lazy(source) => source.secrets(),
        }
    }

    /// See [`LazyMap::private`].
    pub(crate) fn private(&self) -> Option<&Self> {
        match &*self.0 {
            Content::Stored(_) => None,
            Content::Lazy(source) => source.private(),
        }
    }

    /// See [`LazyMap::skipped_family`].
    #[must_use]
    pub fn skipped_family(&self, key: &str) -> Option<&'static str> {
        match &*self.0 {
            Content::Stored(_) => None,
            Content::Lazy(source) => source.skipped_family(key),
        }
    }

    /// See [`LazyMap::unread_source`].
    #[must_use]
    pub fn unread_source(&self) -> Option<&str> {
        match &*self.0 {
            Content::Stored(_) => None,
            Content::Lazy(source) => source.unread_source(),
        }
    }

    /// See [`LazyMap::encrypted_files`].
    #[must_use]
    pub fn encrypted_files(&self) -> &[(String, Self)] {
        match &*self.0 {
            Content::Stored(_) => &[],
            Content::Lazy(source) => source.encrypted_files(),
        }
    }
}

/// A map's storage: its entries, or a source that computes them.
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
        Self::Stored(Entries::new(Vec::new()))
    }
}
