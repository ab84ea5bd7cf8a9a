//! Facts and variables whose values are probably not what their reader expects.
//!
//! The program that gathers a map lists them with [`Map::with_misleading`]. `render::watch` notices
//! their reads.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::sync::atomic::AtomicBool;
use core::sync::atomic::Ordering::Relaxed;

use super::{LazyMap, Map, Value};
use crate::error::Error;

/// A misleading value.
pub struct Misleading {
    /// The keys that lead to the value.
    pub path: Vec<String>,
    /// Whether code also reads the value by using its map as a whole. Usually only a read by name
    /// counts.
    pub counts_in_whole: bool,
    slip: Box<Explain>,
    was_read: AtomicBool,
}

/// Returns the slip for a read, if there is one.
type Explain = dyn Fn() -> Option<Error> + Send + Sync;

impl Misleading {
    /// The value of `key` in the map at `parent`.
    #[must_use]
    pub fn new(parent: &[&str], key: &str, slip: Box<Explain>) -> Self {
        let keys = parent.iter().chain([&key]);
        Self {
            path: keys.map(|key| (*key).into()).collect(),
            counts_in_whole: false,
            slip,
            was_read: AtomicBool::default(),
        }
    }

    /// Whether any evaluation has read the value so far.
    #[must_use]
    pub fn was_read(&self) -> bool {
        self.was_read.load(Relaxed)
    }

    /// Notes a read, and returns its slip.
    pub(crate) fn read(&self) -> Option<Error> {
        self.was_read.store(true, Relaxed);
        (self.slip)()
    }
}

impl fmt::Debug for Misleading {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Misleading")
    }
}

impl Map {
    /// The same entries, with more answers for [`LazyMap::misleading`], and this [`LazyMap::node`].
    #[must_use]
    pub fn with_misleading(self, values: Vec<Misleading>, node: Option<String>) -> Self {
        let mut all = self.misleading().to_vec();
        all.extend(values.into_iter().map(Arc::new));
        Self::lazy(Arc::new(Listed {
            map: self,
            values: all,
            node,
        }))
    }
}

struct Listed {
    map: Map,
    values: Vec<Arc<Misleading>>,
    node: Option<String>,
}

impl LazyMap for Listed {
    fn get(&self, key: &str) -> Option<&Value> {
        self.map.get(key)
    }

    fn all(&self) -> &Map {
        &self.map
    }

    fn original(&self) -> Option<&Map> {
        Some(&self.map)
    }

    fn misleading(&self) -> &[Arc<Misleading>] {
        &self.values
    }

    fn node(&self) -> Option<&str> {
        self.node.as_deref()
    }
}
