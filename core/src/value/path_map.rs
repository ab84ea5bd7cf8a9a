//! A set and a map for very many paths, such as those of a copied tree.
//!
//! Each directory is stored once, and a path takes about 12 bytes besides its last component. In a
//! [`NameMap`](super::NameMap), it takes about 80 besides the whole path. Paths are compared as
//! text, and cannot be removed or listed in order.

use alloc::string::String;
use alloc::vec::Vec;

use super::{NameSet, Paged};

/// A set of paths. Each path has an index, counted in the order of insertion.
#[derive(Debug, Default)]
pub struct PathSet {
    directories: NameSet,
    /// The paths in the order of insertion, [`CHUNK`] on each page: see [`Paged`] for the reason.
    pages: Vec<Page>,
    len: usize,
    /// The indices of the paths, sorted by [`PathSet::key`]. They are divided into chunks, so that
    /// an insertion moves only a few of them.
    sorted: Vec<Vec<u32>>,
}

#[derive(Debug, Default)]
struct Page {
    /// The last components of the paths, without separators.
    names: String,
    /// For each path, the index of its directory and the end of its name in `names`.
    entries: Vec<(u32, u32)>,
}

impl PathSet {
    /// Whether the set has this path.
    #[must_use]
    pub fn contains(&self, path: &str) -> bool {
        self.index_of(path).is_some()
    }

    /// Adds a path if it is new, and returns its index.
    pub fn add(&mut self, path: &str) -> usize {
        let (directory, name) = split(path);
        let directory = self.directories.index_of(directory).unwrap_or_else(|| {
            self.directories.add(directory);
            self.directories.len() - 1
        });
        let (chunk, at) = match self.search(directory, name) {
            Ok(index) => return index,
            Err(place) => place,
        };
        let index = self.len;
        self.len += 1;
        self.pages.resize_with(index / CHUNK + 1, Page::default);
        let Page { names, entries } = &mut self.pages[index / CHUNK];
        names.push_str(name);
        entries.push((directory as u32, names.len() as u32));
        if entries.len() == CHUNK {
            names.shrink_to_fit();
        }
        if self.sorted.is_empty() {
            self.sorted.push(Vec::new());
        }
        let indices = &mut self.sorted[chunk];
        indices.insert(at, index as u32);
        if indices.len() == CHUNK {
            let upper = indices.split_off(CHUNK / 2);
            indices.shrink_to_fit();
            self.sorted.insert(chunk + 1, upper);
        }
        index
    }

    fn index_of(&self, path: &str) -> Option<usize> {
        let (directory, name) = split(path);
        let directory = self.directories.index_of(directory)?;
        self.search(directory, name).ok()
    }

    /// Returns the index of a path, or else the chunk and the position at which it belongs.
    fn search(&self, directory: usize, name: &str) -> Result<usize, (usize, usize)> {
        let order = |index: &u32| self.key(*index as usize).cmp(&(directory, name));
        let chunk = self.sorted.partition_point(|all| order(&all[0]).is_le());
        let chunk = chunk.saturating_sub(1);
        let indices = self.sorted.get(chunk).map_or(&[][..], Vec::as_slice);
        match indices.binary_search_by(order) {
            Ok(at) => Ok(indices[at] as usize),
            Err(at) => Err((chunk, at)),
        }
    }

    /// The index of a path's directory, and its last component.
    fn key(&self, index: usize) -> (usize, &str) {
        let (Page { names, entries }, at) = (&self.pages[index / CHUNK], index % CHUNK);
        let (directory, end) = entries[at];
        let start = at.checked_sub(1).map_or(0, |previous| entries[previous].1);
        let name = names.get(start as usize..end as usize);
        (directory as usize, name.unwrap_or_default())
    }
}

/// A map from paths to values.
#[derive(Debug, Default)]
pub struct PathMap<V> {
    paths: PathSet,
    values: Paged<V>,
}

impl<V: Default> PathMap<V> {
    /// The value of a path.
    #[must_use]
    pub fn get(&self, path: &str) -> Option<&V> {
        self.values.get(self.index_of(path)?)
    }

    /// The value of a path, which is inserted with the default value if it is new.
    pub fn or_default(&mut self, path: &str) -> &mut V {
        let index = self.paths.add(path);
        if index == self.len() {
            self.values.push(V::default());
        }
        self.at_mut(index)
    }

    /// The index of a path: how many paths were inserted before it.
    pub(crate) fn index_of(&self, path: &str) -> Option<usize> {
        self.paths.index_of(path)
    }

    /// The last component of the path with this index.
    pub(crate) fn name(&self, index: usize) -> &str {
        self.paths.key(index).1
    }

    /// The value of the path with this index.
    pub(crate) fn at_mut(&mut self, index: usize) -> &mut V {
        self.values.at_mut(index)
    }

    pub(crate) fn len(&self) -> usize {
        self.values.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.values.is_empty()
    }
}

/// Splits a path after its last slash.
fn split(path: &str) -> (&str, &str) {
    path.split_at(path.rfind('/').map_or(0, |slash| slash + 1))
}

/// The most paths on a page, and in a sorted chunk.
const CHUNK: usize = 256;

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn paths_are_compared_as_text() {
        let paths = ["", "/", "a", "/a", "a/", "/a/", "//a", "/a/b", "/ab", "/ä"];
        let mut set = PathSet::default();
        for (index, path) in paths.into_iter().enumerate() {
            assert!(!set.contains(path));
            assert_eq!((set.add(path), set.add(path)), (index, index));
        }
    }

    #[test]
    fn paths_in_any_order_keep_their_values() {
        let path = |number: usize| format!("/{}/{}", number % 3, number * 7919 % 10_007);
        let mut map = PathMap::default();
        for number in 0..10 * CHUNK {
            *map.or_default(&path(number)) = number;
        }
        for number in 0..10 * CHUNK {
            assert_eq!(map.get(&path(number)), Some(&number));
            assert_eq!(map.name(number), split(&path(number)).1);
            assert_eq!(map.get(&path(number + 10 * CHUNK)), None);
        }
    }
}
