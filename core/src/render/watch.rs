//! Notices when code reads a value with a flaw: see `flaws`.
//!
//! The maps that lead to a flaw are replaced by lazy maps, which record each access. So only what
//! is really evaluated counts, in every language. `Slips` turns the records into slips.
//!
//! A map cannot reach the `Env` that reads it, so the records are flags. `Env::observe` collects them
//! before and after an evaluation, which thus gets only its own reads.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::sync::atomic::AtomicBool;
use core::sync::atomic::Ordering::Relaxed;

use super::{Flaws, Mark, Slip, Slips};
use crate::error::{Error, Lint};
use crate::value::{Extent, ITEM, LazyMap, Map, NameMap, Shape, Value};

/// A value of `shared_data` that its author has probably not meant. `manifest::suspects` finds it,
/// and makes it a flaw of each manifest that has the value.
#[derive(Debug)]
pub(crate) struct Suspect {
    pub(crate) path: Vec<String>,
    /// The value that the shared data has, with the external data merged over it.
    pub(crate) used: Option<Value>,
    pub(crate) meant: Option<Value>,
    /// The slip, if a resource reads the value.
    pub(crate) error: Error,
}

/// The flaws in the data of one manifest.
#[derive(Debug)]
pub(crate) struct Watch {
    flaws: Flaws,
    accesses: Arc<Accesses>,
}

/// The accesses since the slips were last taken. A map must be `Sync`, hence the atomics.
#[derive(Debug)]
struct Accesses {
    has_any: AtomicBool,
    /// For each flaw: whether its map was used as a whole, and whether it was read itself.
    each: Vec<[AtomicBool; 2]>,
}

/// A map with flaws in or below it.
#[derive(Debug)]
struct Watched {
    /// The entries, with watched maps in them.
    map: Map,
    /// The indices of the flaws that reading a key reads.
    members: NameMap<Vec<usize>>,
    accesses: Arc<Accesses>,
}

impl Slips {
    /// The flaws of the manifest's data, if it has any.
    pub(crate) fn flaws(&self) -> Option<&Flaws> {
        self.watch.get().map(|watch| &watch.flaws)
    }

    /// Returns `data` with the same values, whose `flaws` become slips when they are read.
    pub(crate) fn watched(&self, data: Map, flaws: Flaws) -> Map {
        if flaws.list.is_empty() {
            return data;
        }
        self.add_numbers(&data, &flaws);
        let is_watched =
            |at: &usize| !matches!(flaws.list[*at].mark, Mark::Number(_) | Mark::Blank);
        let watched: Vec<usize> = (0..flaws.list.len()).filter(is_watched).collect();
        let accesses = Arc::new(Accesses {
            has_any: AtomicBool::new(false),
            each: (flaws.list.iter().map(|_| Default::default())).collect(),
        });
        let watch = self.watch.get_or_init(|| Watch { flaws, accesses });
        watch.in_map(&data, &watched, 0).unwrap_or(data)
    }
}

impl Watch {
    /// Watches the map at this depth of the paths of some flaws. `None` if it has none of them. The
    /// length of the paths bounds the recursion.
    fn in_map(&self, map: &Map, flaws: &[usize], depth: usize) -> Option<Map> {
        let mut groups = NameMap::<Vec<usize>>::default();
        for &at in flaws {
            if let Some(key) = self.flaws.list[at].path.get(depth) {
                groups.entry(key.as_str().into()).push(at);
            }
        }
        let (mut watched, mut members) = (None, NameMap::default());
        for (key, group) in groups.iter() {
            let mut read = Vec::new();
            if let Some(value) = self.in_value(map.get(key), group, depth + 1, &mut read) {
                let entries = watched.get_or_insert_with(|| map.clone());
                entries.insert(key.clone(), value);
            }
            if !read.is_empty() {
                members.insert(key.clone(), read);
            }
        }
        (watched.is_some() || !members.is_empty()).then(|| {
            Map::lazy(Arc::new(Watched {
                map: watched.unwrap_or_else(|| map.clone()),
                members,
                accesses: self.accesses.clone(),
            }))
        })
    }

    /// As [`Watch::in_map`]. Adds to `read` the flaws that no map in the value can watch.
    fn in_value(
        &self,
        value: Option<&Value>,
        flaws: &[usize],
        depth: usize,
        read: &mut Vec<usize>,
    ) -> Option<Value> {
        let mut below = Vec::new();
        for &at in flaws {
            let flaw = &self.flaws.list[at];
            match (flaw.path.get(depth), value) {
                (Some(step), Some(Value::List(_))) if step == ITEM => below.push(at),
                (Some(step), Some(Value::Map(_))) if step != ITEM => below.push(at),
                (step, _) => {
                    let is_new =
                        flaw.mark.matches(value.filter(|_| step.is_none())) && !read.contains(&at);
                    read.extend(is_new.then_some(at));
                }
            }
        }
        match value.filter(|_| !below.is_empty())? {
            Value::Map(map) => self.in_map(map, &below, depth).map(Value::Map),
            list => {
                let (mut items, mut has_any) = (Vec::new(), false);
                items.extend(list.as_list()?.iter().map(|item| {
                    let watched = self.in_value(Some(item), &below, depth + 1, read);
                    has_any |= watched.is_some();
                    watched.unwrap_or_else(|| item.clone())
                }));
                has_any.then(|| Value::list(items))
            }
        }
    }

    /// Passes a slip to `add` for each flaw that was accessed since the last call.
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
        for (flaw, flags) in self.flaws.list.iter().zip(&self.accesses.each) {
            let [is_used, is_read] = flags.each_ref().map(take);
            if is_used || is_read {
                let mut slip = flaw.slip.copy();
                // The value may or may not reach the result.
                if !is_read && matches!(flaw.mark, Mark::Suspect(_)) && slip.error.lint().is_none()
                {
                    (slip.error, slip.is_open) = (slip.error.named(Lint::DoubtfulMap), false);
                }
                add(slip);
            }
        }
    }
}

impl Watched {
    fn record(&self, flaws: &[usize], is_read: bool) {
        self.accesses.has_any.store(true, Relaxed);
        for &at in flaws {
            self.accesses.each[at][usize::from(is_read)].store(true, Relaxed);
        }
    }
}

impl LazyMap for Watched {
    fn get(&self, key: &str) -> Option<&Value> {
        if let Some(flaws) = self.members.get(key) {
            self.record(flaws, true);
        }
        self.map.get(key)
    }

    fn all(&self) -> &Map {
        for (_, flaws) in self.members.iter() {
            self.record(flaws, false);
        }
        &self.map
    }

    fn outline(&self) -> &Map {
        self.map.outline()
    }

    fn extent(&self) -> Extent {
        self.map.extent()
    }

    fn shape(&self) -> Shape {
        self.map.shape()
    }
}
