//! A map with string keys that records their insertion order.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::Bound;

use super::Text;

/// A map from names to values. Each name has an index, counted in the order of insertion.
///
/// Values are stored outside the `BTreeMap`, so that all value types share one instantiation of it.
/// Each further instantiation would add a kilobyte of code.
#[derive(Debug, Clone)]
pub struct NameMap<V> {
    indices: BTreeMap<Text, usize>,
    values: Vec<V>,
}

impl<V> Default for NameMap<V> {
    fn default() -> Self {
        Self {
            indices: BTreeMap::new(),
            values: Vec::new(),
        }
    }
}

impl<V> NameMap<V> {
    /// The names, sorted.
    pub(crate) fn keys(&self) -> impl Iterator<Item = &Text> {
        self.indices.keys()
    }

    /// Whether the map has this name.
    pub(crate) fn contains_key(&self, name: &str) -> bool {
        self.index_of(name).is_some()
    }

    /// The value of a name.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&V> {
        self.values.get(self.index_of(name)?)
    }

    /// The value of a name, mutable.
    pub fn get_mut(&mut self, name: &str) -> Option<&mut V> {
        self.values.get_mut(*self.indices.get(name)?)
    }

    /// The index of a name: how many names were inserted before it.
    #[must_use]
    pub(crate) fn index_of(&self, name: &str) -> Option<usize> {
        self.indices.get(name).copied()
    }

    /// The name as the map stores it, and its value.
    #[must_use]
    pub(crate) fn get_full(&self, name: &str) -> Option<(&Text, &V)> {
        let (name, index) = self.indices.get_key_value(name)?;
        Some((name, self.values.get(*index)?))
    }

    /// Sets the value of a name, and returns the value that it had before.
    pub fn insert(&mut self, name: Text, value: V) -> Option<V> {
        let index = index_or_next(&mut self.indices, name);
        if let Some(known) = self.values.get_mut(index) {
            return Some(core::mem::replace(known, value));
        }
        self.values.push(value);
        None
    }

    /// The value of a name, which is inserted with the default value if it is new.
    pub fn or_default(&mut self, name: &str) -> &mut V
    where
        V: Default,
    {
        let index = index_or_copy(&mut self.indices, name);
        at_or_default(&mut self.values, index)
    }

    /// As [`NameMap::or_default`], but quicker for a name that is probably new.
    pub(crate) fn entry(&mut self, name: Text) -> &mut V
    where
        V: Default,
    {
        let index = index_or_next(&mut self.indices, name);
        at_or_default(&mut self.values, index)
    }

    /// The number of names.
    #[must_use]
    pub fn len(&self) -> usize {
        self.values.len()
    }

    /// Whether the map has no names.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.values.is_empty()
    }

    /// The values, in the order of insertion.
    pub(crate) fn values(&self) -> impl Iterator<Item = &V> {
        self.values.iter()
    }

    /// The values, in the order of insertion.
    pub(crate) fn values_mut(&mut self) -> &mut [V] {
        &mut self.values
    }

    /// The names that have the prefix `start`, sorted.
    pub(crate) fn starting_with<'a>(&'a self, start: &'a str) -> impl Iterator<Item = &'a Text> {
        let from = (Bound::Included(start), Bound::Unbounded);
        let names = self.indices.range::<str, _>(from).map(|(name, _)| name);
        names.take_while(move |name| name.starts_with(start))
    }

    /// Names and values, sorted by name.
    pub fn iter(&self) -> impl Iterator<Item = (&Text, &V)> {
        self.indices
            .iter()
            .filter_map(|(name, index)| Some((name, self.values.get(*index)?)))
    }
}

/// The index of a name. A new name gets the next index.
fn index_or_next(indices: &mut BTreeMap<Text, usize>, name: Text) -> usize {
    let next = indices.len();
    *indices.entry(name).or_insert(next)
}

/// As [`index_or_next`], but copies the name only if it is new.
fn index_or_copy(indices: &mut BTreeMap<Text, usize>, name: &str) -> usize {
    let known = indices.get(name).copied();
    known.unwrap_or_else(|| index_or_next(indices, name.into()))
}

/// The value at an index. The index of a new name is just past the end, and gets the default value.
#[inline]
fn at_or_default<V: Default>(values: &mut Vec<V>, index: usize) -> &mut V {
    if index == values.len() {
        values.push(V::default());
    }
    &mut values[index]
}

impl<V> FromIterator<(Text, V)> for NameMap<V> {
    fn from_iter<I: IntoIterator<Item = (Text, V)>>(entries: I) -> Self {
        let mut map = Self::default();
        for (name, value) in entries {
            map.insert(name, value);
        }
        map
    }
}

/// Equality ignores the insertion order.
impl<V: PartialEq> PartialEq for NameMap<V> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<V: Eq> Eq for NameMap<V> {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_inserted_again_keeps_its_index() {
        let mut named = NameMap::default();
        assert_eq!(named.insert("b".into(), 1), None);
        assert_eq!(named.insert("a".into(), 2), None);
        assert_eq!(named.insert("b".into(), 3), Some(1));
        assert_eq!(
            (named.get("b"), named.index_of("a"), named.len()),
            (Some(&3), Some(1), 2)
        );
        assert_eq!(
            named
                .iter()
                .map(|(name, value)| (&**name, *value))
                .collect::<Vec<_>>(),
            [("a", 2), ("b", 3)]
        );
    }
}
