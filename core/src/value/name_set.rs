//! A set of names.

use super::{NameMap, Text};

/// A set of names. It wraps a [`NameMap`], so that the binary needs no further kind of tree.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NameSet(NameMap<()>);

impl NameSet {
    /// Whether the set has this name.
    #[inline]
    #[must_use]
    pub fn contains(&self, name: &str) -> bool {
        self.0.get(name).is_some()
    }

    /// The name as the set stores it.
    #[inline]
    pub(crate) fn get(&self, name: &str) -> Option<&Text> {
        self.0.get_full(name).map(|(name, ())| name)
    }

    /// The index of a name: how many names were inserted before it.
    #[inline]
    pub(crate) fn index_of(&self, name: &str) -> Option<usize> {
        self.0.index_of(name)
    }

    /// Adds a name, and returns whether it is new.
    #[inline]
    pub fn insert(&mut self, name: Text) -> bool {
        self.0.insert(name, ()).is_none()
    }

    /// Adds a name, which is copied only if it is new.
    #[inline]
    pub fn add(&mut self, name: &str) {
        self.0.or_default(name);
    }

    /// The number of names.
    #[inline]
    #[must_use]
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether the set has no names.
    #[inline]
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The names, sorted.
    #[inline]
    pub fn iter(&self) -> impl Iterator<Item = &Text> {
        self.0.keys()
    }

    /// The names that have the prefix `start`, sorted.
    #[inline]
    pub(crate) fn starting_with<'a>(&'a self, start: &'a str) -> impl Iterator<Item = &'a Text> {
        self.0.starting_with(start)
    }
}

impl FromIterator<Text> for NameSet {
    #[inline]
    fn from_iter<I: IntoIterator<Item = Text>>(names: I) -> Self {
        let mut set = Self::default();
        for name in names {
            set.insert(name);
        }
        set
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    #[test]
    fn only_the_first_insertion_of_a_name_is_new() {
        let mut set = NameSet::default();
        assert!(set.insert("b".into()));
        set.add("a");
        assert!(!set.insert("a".into()) && !set.insert("b".into()));
        assert!(set.contains("a") && !set.contains("c"));
        let names: Vec<&str> = set.iter().map(|name| &**name).collect();
        assert_eq!(names, ["a", "b"]);
    }
}
