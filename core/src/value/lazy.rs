//! Maps whose values are computed on first use.
//!
//! A lazy map behaves like any other. Reading a key computes only that key's value. Any other
//! operation, such as iterating, measuring or modifying the map, computes all values.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::{self, Debug};

use super::{Entries, Extent, Map, Misleading, Shape, Text, Value};
use crate::error::Severity;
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
    /// The most that printing the number may fail.
    pub(crate) ceiling: Severity,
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

    /// All entries.
    fn all(&self) -> &Map;

    /// The map that this one stands for. It answers the questions below that this one leaves open.
    fn original(&self) -> Option<&Map> {
        None
    }

    /// All keys, with null in place of the values that would have to be computed.
    fn outline(&self) -> &Map {
        self.original().map_or_else(|| self.all(), Map::outline)
    }

    /// The size of [`LazyMap::all`].
    fn extent(&self) -> Extent {
        self.all().extent()
    }

    /// The name that `--node` has given the machine of these facts.
    fn node(&self) -> Option<&str> {
        self.original()?.node()
    }

    /// The numbers among these facts whose files have other digits.
    fn changed_numbers(&self) -> &[ChangedNumber] {
        self.original().map_or(&[], Map::changed_numbers)
    }

    /// The shape of the map, which is that of [`LazyMap::all`].
    fn shape(&self) -> Shape {
        self.original().map_or(Shape::Plain, Map::shape)
    }

    /// Whether any value in or below the map is marked as the machine's.
    fn has_values_of_machine(&self) -> bool {
        self.original().and_then(Map::has_values_of_machine) == Some(true)
    }

    /// The values in or below the map whose reads are slips.
    fn misleading(&self) -> &[Arc<Misleading>] {
        self.original().map_or(&[], Map::misleading)
    }

    /// The name of a source of entries that could not be read.
    fn unread_source(&self) -> Option<&str> {
        self.original()?.unread_source()
    }

    /// The family of facts that may have the missing `key`, if that family was not gathered.
    fn skipped_family(&self, key: &str) -> Option<&'static str> {
        self.original()?.skipped_family(key)
    }

    /// Of a run's external data, the part that its `secrets` give.
    fn secrets(&self) -> Option<&Map> {
        None
    }

    /// Of a run's external data, the part that encrypted files of `--hiera` give.
    fn decrypted(&self) -> Option<&Map> {
        None
    }

    /// Of a run's external data, the part that private files give.
    fn private(&self) -> Option<&Map> {
        None
    }

    /// The files that have supplied encrypted values, each with all its entries, in the order in
    /// which they were merged.
    fn encrypted_files(&self) -> &[(String, Map)] {
        self.original().map_or(&[], Map::encrypted_files)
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

    /// The same entries in a map that stores them, so that a loop asks the source only once.
    pub(crate) fn stored(&self) -> &Self {
        match &*self.0 {
            Content::Stored(_) => self,
            Content::Lazy(source) => source.all().stored(),
        }
    }

    /// See [`LazyMap::outline`]. Any other map is its own outline.
    #[must_use]
    pub fn outline(&self) -> &Self {
        match &*self.0 {
            Content::Stored(_) => self,
            Content::Lazy(source) => source.outline(),
        }
    }

    /// See [`LazyMap::has_values_of_machine`]. `None` for a map that stores its entries.
    pub(crate) fn has_values_of_machine(&self) -> Option<bool> {
        match &*self.0 {
            Content::Stored(_) => None,
            Content::Lazy(source) => Some(source.has_values_of_machine()),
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
    pub fn misleading(&self) -> &[Arc<Misleading>] {
        match &*self.0 {
            Content::Stored(_) => &[],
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

    /// See [`LazyMap::decrypted`].
    pub(crate) fn decrypted(&self) -> Option<&Self> {
        match &*self.0 {
            Content::Stored(_) => None,
            Content::Lazy(source) => source.decrypted(),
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
