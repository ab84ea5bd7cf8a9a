//! `collect` and `extend` as plain loops, which keep the binary within its size ceiling.
//!
//! The standard `collect` is made for speed. It compiles the code of each iterator twice, and adds a
//! sort to each sorted collection: about 150 bytes more for each call.
//!
//! Use the standard `collect` to convert a large `Vec`, since it can reuse the memory.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

/// Adds `collect_small` to iterators.
pub trait CollectSmall: Iterator + Sized {
    /// Gives the same result as [`Iterator::collect`], with less code.
    fn collect_small<C: Collection<Self::Item>>(self) -> C {
        let mut collection = C::empty(self.size_hint().0);
        for item in self {
            if !collection.add(item) {
                break;
            }
        }
        collection
    }
}

impl<I: Iterator> CollectSmall for I {}

/// Adds `extend_small` to vectors.
pub trait ExtendSmall<T> {
    /// Gives the same result as [`Extend::extend`], with less code, since it reserves no memory.
    fn extend_small(&mut self, items: impl IntoIterator<Item = T>);
}

impl<T> ExtendSmall<T> for Vec<T> {
    fn extend_small(&mut self, items: impl IntoIterator<Item = T>) {
        for item in items {
            self.push(item);
        }
    }
}

/// A collection that [`CollectSmall::collect_small`] can build.
pub trait Collection<T> {
    /// Creates an empty collection. `capacity` is a lower bound on the number of items to come.
    fn empty(capacity: usize) -> Self;
    /// Adds an item. Returns whether more items may follow.
    fn add(&mut self, item: T) -> bool;
}

macro_rules! collection {
    ([$($generics:tt)*] $collection:ty, $item:ty, $empty:expr, $add:expr) => {
        impl<$($generics)*> Collection<$item> for $collection {
            fn empty(capacity: usize) -> Self {
                $empty(capacity)
            }
            fn add(&mut self, item: $item) -> bool {
                $add(self, item);
                true
            }
        }
    };
}

collection!([T] Vec<T>, T, Self::with_capacity, Self::push);
collection!([] String, char, Self::with_capacity, Self::push);
collection!([] String, &str, Self::with_capacity, Self::push_str);
collection!([] String, String, Self::with_capacity, |all: &mut Self, it: Self| all.push_str(&it));
collection!([T: Ord] BTreeSet<T>, T, |_| Self::new(), Self::insert);
collection!([K: Ord, V] BTreeMap<K, V>, (K, V), |_| Self::new(), |all: &mut Self, (key, value)| {
    all.insert(key, value)
});

impl<T, E, C: Collection<T>> Collection<Result<T, E>> for Result<C, E> {
    // The first item may be an error, so no memory is reserved.
    fn empty(_: usize) -> Self {
        Ok(C::empty(0))
    }
    fn add(&mut self, item: Result<T, E>) -> bool {
        match item {
            Ok(item) => self.as_mut().is_ok_and(|all| all.add(item)),
            Err(error) => {
                *self = Err(error);
                false
            }
        }
    }
}

impl<T, C: Collection<T>> Collection<Option<T>> for Option<C> {
    fn empty(_: usize) -> Self {
        Some(C::empty(0))
    }
    fn add(&mut self, item: Option<T>) -> bool {
        let Some(item) = item else {
            *self = None;
            return false;
        };
        self.as_mut().is_some_and(|all| all.add(item))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_item_is_read_after_the_first_error() {
        let mut items = [Ok('a'), Err(1), Err(2)].into_iter();
        assert_eq!(items.by_ref().collect_small::<Result<String, _>>(), Err(1));
        assert_eq!(items.next(), Some(Err(2)));
        let items = [Some(1), None, Some(2)].into_iter();
        assert_eq!(items.collect_small::<Option<Vec<_>>>(), None);
    }

    #[test]
    fn the_last_value_of_a_key_wins() {
        let map: BTreeMap<_, _> = [(1, 'a'), (1, 'b')].into_iter().collect_small();
        assert_eq!(map, BTreeMap::from([(1, 'b')]));
    }
}
