//! Facts that are gathered at their first use, a family at a time.
//!
//! Facts must describe the machine as it was before the run, so any code that waits or can change
//! the machine calls [`complete`] first.
//!
//! A Go template, and any use of `Facts` as a whole, need all families. The agent, `--root` and
//! `--info` gather all families at the start.

use std::cell::Cell;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Instant;

use ccm_core::render::has_ciphertext;
use ccm_core::value::{ChangedNumber, LazyMap, Map, Value, merge};

use super::{Family, Options, Roots, gather};
use crate::root;

/// A builder for a run's facts, which merges facts from files and flags over the system's.
#[derive(Debug)]
pub struct Lazy {
    /// The facts supplied by the user, merged with the system families that they override.
    known: Map,
    /// The facts of the user alone.
    supplied: Map,
    /// The source of the other families.
    system: Option<Arc<System>>,
    /// The first file of facts that is broken or was refused.
    pub(super) unread: Option<String>,
    /// See [`LazyMap::encrypted_files`].
    encrypted: Vec<(String, Map)>,
    /// See [`LazyMap::changed_numbers`].
    numbers: Vec<ChangedNumber>,
    /// The families that are not gathered.
    skipped: Vec<Family>,
}

impl Lazy {
    /// Creates a lazy equivalent of [`gather`]. Nothing is read yet.
    #[must_use]
    pub fn of_system() -> Self {
        Self::without(&[])
    }

    /// As [`Lazy::of_system`], but the `skipped` families are missing. They do not get the empty
    /// values of [`Options::without`], which a manifest would take for true.
    #[must_use]
    pub fn without(skipped: &[Family]) -> Self {
        // Gather all facts now: with `--root`, the process switches between two root directories.
        if root::is_offline() {
            return Self::gathered_without(skipped);
        }
        complete();
        let system = Arc::new(System {
            roots: Roots::from_environment(),
            families: Default::default(),
            skipped: skipped.to_vec(),
        });
        INCOMPLETE.set(Arc::downgrade(&system));
        Self {
            known: Map::new(),
            system: Some(system),
            supplied: Map::new(),
            unread: None,
            encrypted: Vec::new(),
            numbers: Vec::new(),
            skipped: skipped.to_vec(),
        }
    }

    /// As [`Lazy::without`], but gathers the other families now.
    #[must_use]
    pub fn gathered_without(skipped: &[Family]) -> Self {
        let mut known = gather(&Options {
            without: skipped,
            ..Options::default()
        });
        for family in skipped {
            known.remove(family.key());
        }
        Self {
            skipped: skipped.to_vec(),
            ..known.into()
        }
    }

    /// Deep-merges `over` into these facts. Values in `over` win.
    pub fn merge(&mut self, over: Map) {
        over.iter().for_each(|(key, _)| self.include(key));
        drop_gathered_lists(&mut self.known, &over, Some(&self.supplied), "");
        self.supplied = merge::deep_maps(std::mem::take(&mut self.supplied), over.clone());
        self.known = merge::deep_maps(std::mem::take(&mut self.known), over);
    }

    /// As [`Lazy::merge`], for the facts of the file `name` with its changed `numbers`.
    pub fn merge_file(&mut self, name: &str, over: Map, numbers: Vec<ChangedNumber>) {
        self.numbers.retain(|number| !number.is_replaced_by(&over));
        self.numbers.extend(numbers);
        if has_ciphertext(&over) {
            self.encrypted.push((name.into(), over.clone()));
        }
        self.merge(over);
    }

    /// All that has been merged over the facts of the system.
    #[must_use]
    pub fn supplied(&self) -> &Map {
        &self.supplied
    }

    /// Gathers the family `key` if needed, and returns the map so that the caller can modify that
    /// key.
    pub fn for_change_of(&mut self, key: &str) -> &mut Map {
        self.include(key);
        &mut self.known
    }

    fn include(&mut self, key: &str) {
        let family = self.system.as_ref().and_then(|system| system.get(key));
        if let Some(family) = family.filter(|_| self.known.get(key).is_none()) {
            self.known.insert(key, family.clone());
        }
    }

    /// The facts as a map.
    #[must_use]
    pub fn into_map(mut self) -> Map {
        let is_complete = self.system.is_none() && self.unread.is_none() && self.skipped.is_empty();
        if is_complete && self.encrypted.is_empty() && self.numbers.is_empty() {
            return self.known;
        }
        for &family in &self.skipped {
            if let Some(supplied) = self.known.get(family.key()) {
                let marked = Partial::mark(supplied, family);
                self.known.insert(family.key(), marked);
            }
        }
        Map::lazy(Arc::new(Layers {
            facts: self,
            all: OnceLock::new(),
            outline: OnceLock::new(),
        }))
    }
}

/// Removes the gathered lists that those of `over` replace: in an image all of them, since they
/// describe the builder, and otherwise only the board's names. Lists that the user has `supplied` are
/// joined. `path` leads to these maps. The nesting limit of documents bounds the recursion.
fn drop_gathered_lists(known: &mut Map, over: &Map, supplied: Option<&Map>, path: &str) {
    for (key, value) in over.iter() {
        let (own, path) = (
            supplied.and_then(|map| map.get(key)),
            [path, ".", key].concat(),
        );
        match (known.get(key), value) {
            (Some(Value::Map(inner)), Value::Map(over)) => {
                let mut inner = inner.clone();
                drop_gathered_lists(&mut inner, over, own.and_then(Value::as_map), &path);
                known.insert(key.clone(), inner);
            }
            (Some(_), _)
                if own.is_none()
                    && value.as_list().is_some()
                    && (root::is_offline() || path == ".host.board.compatible") =>
            {
                known.remove(key);
            }
            _ => {}
        }
    }
}

/// Uses only the given facts, and gathers nothing.
impl From<Map> for Lazy {
    fn from(known: Map) -> Self {
        Self {
            supplied: Map::new(),
            unread: known.unread_source().map(Into::into),
            numbers: known.changed_numbers().to_vec(),
            encrypted: known.encrypted_files().to_vec(),
            known,
            system: None,
            skipped: Vec::new(),
        }
    }
}

/// Gathers all remaining fact families for this thread's run.
pub(crate) fn complete() {
    if let Some(system) = INCOMPLETE.take().upgrade() {
        system.all();
    }
}

thread_local! {
    static INCOMPLETE: Cell<Weak<System>> = const { Cell::new(Weak::new()) };
}

/// This machine's fact families, each gathered on first use.
#[derive(Debug)]
struct System {
    roots: Roots,
    families: [OnceLock<Value>; Family::ALL.len()],
    skipped: Vec<Family>,
}

impl System {
    fn family(&self, family: Family) -> &Value {
        self.families[family as usize].get_or_init(|| {
            let until = Instant::now() + Options::default().deadline;
            family.gather(&self.roots, true, until)
        })
    }

    fn get(&self, key: &str) -> Option<&Value> {
        let family = Family::from_key(key).filter(|family| !self.skipped.contains(family))?;
        Some(self.family(family))
    }

    fn all(&self) -> Map {
        self.map_of(&|family| self.family(family).clone())
    }

    /// A map with a value for each family that is not skipped.
    fn map_of(&self, value: &dyn Fn(Family) -> Value) -> Map {
        let mut map = Map::new();
        for family in Family::ALL {
            if !self.skipped.contains(&family) {
                map.insert(family.key(), value(family));
            }
        }
        map
    }
}

/// A map of facts that the user has supplied inside of a skipped family.
#[derive(Debug)]
struct Partial(Map, Family);

impl Partial {
    /// Marks a map and the maps in it. The nesting limit of documents bounds the recursion.
    fn mark(value: &Value, family: Family) -> Value {
        let Value::Map(map) = value else {
            return value.clone();
        };
        let mut marked = Map::new();
        for (key, member) in map.iter() {
            marked.insert(key.clone(), Self::mark(member, family));
        }
        Map::lazy(Arc::new(Self(marked, family))).into()
    }
}

impl LazyMap for Partial {
    fn get(&self, key: &str) -> Option<&Value> {
        self.0.get(key)
    }

    fn all(&self) -> &Map {
        &self.0
    }

    fn skipped_family(&self, _key: &str) -> Option<&'static str> {
        Some(self.1.key())
    }
}

/// The known facts layered over those of the system.
#[derive(Debug)]
struct Layers {
    facts: Lazy,
    all: OnceLock<Map>,
    outline: OnceLock<Map>,
}

impl Layers {
    fn over(&self, families: fn(&System) -> Map) -> Map {
        let families = self.facts.system.as_deref().map(families);
        merge::shallow(families.unwrap_or_default(), self.facts.known.clone())
    }
}

impl LazyMap for Layers {
    fn get(&self, key: &str) -> Option<&Value> {
        self.facts
            .known
            .get(key)
            .or_else(|| self.facts.system.as_ref()?.get(key))
    }

    fn all(&self) -> &Map {
        self.all.get_or_init(|| self.over(System::all))
    }

    fn outline(&self) -> &Map {
        let names = |system: &System| system.map_of(&|_| Value::Null);
        self.outline.get_or_init(|| self.over(names))
    }

    fn unread_source(&self) -> Option<&str> {
        self.facts.unread.as_deref()
    }

    fn skipped_family(&self, key: &str) -> Option<&'static str> {
        let family = Family::from_key(key).filter(|family| self.facts.skipped.contains(family));
        family.map(Family::key)
    }

    fn changed_numbers(&self) -> &[ChangedNumber] {
        &self.facts.numbers
    }

    fn encrypted_files(&self) -> &[(String, Map)] {
        &self.facts.encrypted
    }
}
