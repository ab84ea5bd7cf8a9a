//! Notices when code reads a suspect value of `shared_data`. `manifest::suspects` finds those values.
//!
//! The maps that lead to a suspect are replaced by lazy maps, which record each access. So only what
//! is really evaluated counts, in every language. `Slips` turns the records into slips.
//!
//! A map cannot reach the `Env` that reads it, so the records are flags. `Env::observe` collects them
//! before and after an evaluation, which thus gets only its own reads.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;
use core::sync::atomic::AtomicBool;
use core::sync::atomic::Ordering::Relaxed;

use super::Slip;
use crate::collect::CollectSmall;
use crate::error::{Error, Lint};
use crate::value::{LazyMap, Map, NameMap, Shape, Value};

/// A value of `shared_data` that its author has probably not meant.
#[derive(Debug)]
pub(crate) struct Suspect {
    pub(crate) path: Vec<String>,
    /// The value that the shared data has, with the external data merged over it.
    pub(crate) used: Option<Value>,
    pub(crate) meant: Option<Value>,
    /// The slip, if a resource reads the value.
    pub(crate) error: Error,
}

/// The suspects in the data of one manifest.
#[derive(Debug)]
pub(crate) struct Watch {
    suspects: Vec<Rc<Suspect>>,
    accesses: Arc<Accesses>,
    /// In `ccm check`: whether the target may have other values.
    is_open: bool,
}

/// The accesses since the slips were last taken. A map must be `Sync`, hence the atomics.
#[derive(Debug)]
struct Accesses {
    has_any: AtomicBool,
    /// For each suspect: whether a map around it was used as a whole, and whether it was read itself.
    each: Vec<[AtomicBool; 2]>,
}

/// A map with suspects in or below it.
#[derive(Debug)]
struct Watched {
    map: Map,
    /// The indices of all these suspects.
    below: Range<usize>,
    members: NameMap<Member>,
    accesses: Arc<Accesses>,
}

#[derive(Debug)]
enum Member {
    /// Reading the member reads the suspects with these indices.
    Suspect(Range<usize>),
    /// The member's value, with watched maps in it.
    Around(Value),
}

impl Watch {
    /// `suspects` must be sorted by path.
    pub(crate) fn new(suspects: Vec<Rc<Suspect>>, is_open: bool) -> Self {
        let accesses = Accesses {
            has_any: AtomicBool::new(false),
            each: suspects.iter().map(|_| Default::default()).collect_small(),
        };
        Self {
            suspects,
            accesses: Arc::new(accesses),
            is_open,
        }
    }

    /// Returns the data with the same values, which reports its accesses to this watch.
    pub(crate) fn data(&self, data: &Map) -> Map {
        let data = self.around(data, 0..self.suspects.len(), 0);
        // Building a list has measured its maps.
        self.take(&|_| {});
        data
    }

    /// Watches the map at this depth of the paths of some suspects. The nesting limit of data bounds
    /// the recursion.
    fn around(&self, map: &Map, below: Range<usize>, depth: usize) -> Map {
        let (mut members, mut start) = (NameMap::default(), below.start);
        let all = &self.suspects[below.clone()];
        for group in all.chunk_by(|left, right| left.path.get(depth) == right.path.get(depth)) {
            let (first, range) = (&group[0], start..start + group.len());
            start = range.end;
            let Some(key) = first.path.get(depth) else {
                continue;
            };
            let member = match map.get(key) {
                value if first.path.len() == depth + 1 => {
                    self.member(value, first.meant.as_ref(), range)
                }
                Some(Value::Map(inner)) => {
                    Member::Around(self.around(inner, range, depth + 1).into())
                }
                _ => Member::Suspect(range),
            };
            members.insert(key.as_str().into(), member);
        }
        self.watched(map, below, members)
    }

    /// Watches a suspect. In a list of maps, only the fields that differ from `meant` count.
    fn member(&self, used: Option<&Value>, meant: Option<&Value>, range: Range<usize>) -> Member {
        let (Some(Value::List(used)), Some(Value::List(meant))) = (used, meant) else {
            return Member::Suspect(range);
        };
        let item = |(used, meant): (&Value, &Value)| {
            if used == meant {
                return Some(used.clone());
            }
            let (used, meant, mut members) = (used.as_map()?, meant.as_map()?, NameMap::default());
            for (key, _) in used.iter().chain(meant.iter()) {
                if used.get(key) != meant.get(key) {
                    members.insert(key.clone(), Member::Suspect(range.clone()));
                }
            }
            Some(self.watched(used, range.clone(), members).into())
        };
        let items: Vec<Value> = used
            .iter()
            .zip(meant.iter())
            .map_while(item)
            .collect_small();
        if items.len() == used.len().max(meant.len()) {
            Member::Around(Value::list(items))
        } else {
            Member::Suspect(range)
        }
    }

    fn watched(&self, map: &Map, below: Range<usize>, members: NameMap<Member>) -> Map {
        Map::lazy(Arc::new(Watched {
            map: map.clone(),
            below,
            members,
            accesses: self.accesses.clone(),
        }))
    }

    /// Passes a slip to `add` for each suspect that was accessed since the last call.
    pub(super) fn take(&self, add: &dyn Fn(Slip)) {
        // Some processors cannot swap a byte atomically, and only one thread evaluates.
        let take = |flag: &AtomicBool| {
            let was_set = flag.load(Relaxed);
            flag.store(false, Relaxed);
            was_set
        };
        if !take(&self.accesses.has_any) {
            return;
        }
        for (suspect, flags) in self.suspects.iter().zip(&self.accesses.each) {
            let error = match flags.each_ref().map(take) {
                [_, true] => suspect.error.copy(),
                // The value may or may not reach the result.
                [true, false] => {
                    let lint = suspect.error.lint().unwrap_or(Lint::DoubtfulMap);
                    suspect.error.copy().named(lint)
                }
                [false, false] => continue,
            };
            let mut slip = Slip::new(error);
            slip.is_open = self.is_open && slip.error.lint().is_none();
            add(slip);
        }
    }
}

impl Watched {
    fn record(&self, suspects: &Range<usize>, is_read: bool) {
        self.accesses.has_any.store(true, Relaxed);
        for flags in &self.accesses.each[suspects.clone()] {
            flags[usize::from(is_read)].store(true, Relaxed);
        }
    }
}

impl LazyMap for Watched {
    fn get(&self, key: &str) -> Option<&Value> {
        match self.members.get(key) {
            Some(Member::Around(value)) => return Some(value),
            Some(Member::Suspect(suspects)) => self.record(suspects, true),
            None => {}
        }
        self.map.get(key)
    }

    fn all(&self) -> &Map {
        self.record(&self.below, false);
        &self.map
    }

    fn outline(&self) -> &Map {
        self.map.outline()
    }

    fn shape(&self) -> Shape {
        self.map.shape()
    }
}
