//! Warns if a run has read a misleading input: a value of `.env` with a reference that is not
//! expanded, or the host name from before the run renamed the machine.
//!
//! Data files, hierarchies and all roles share these two maps, so the maps themselves note the
//! reads. Only a read by name counts. The flags are never reset: they add up over all evaluations,
//! and the warnings come after the last resource.

use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, OnceLock};

use ccm_core::collect::CollectSmall;
use ccm_core::engine::Session;
use ccm_core::value::{LazyMap, Map, NameMap, NameSet, Shape, Value};

use crate::console::logger::{Console, Level};

/// Returns the same variables, prepared for [`warn_of_references`].
pub(super) fn track_environ(environ: Map, with_references: &NameSet) -> Map {
    if with_references.is_empty() {
        return environ;
    }
    let keys = with_references
        .iter()
        .map(|name| (name.clone(), AtomicBool::default()));
    Tracked::map(environ.shaped(Shape::Texts), &[], Arc::new(keys.collect()))
}

/// Returns the same facts, prepared for [`warn_of_old_name`].
pub(super) fn track_facts(facts: Value) -> Value {
    let Value::Map(facts) = facts else {
        return facts;
    };
    let keys = ["hostname", "fqdn"].map(|name| (name.into(), AtomicBool::default()));
    Tracked::map(
        facts,
        &["host", "info"],
        Arc::new(keys.into_iter().collect()),
    )
    .into()
}

pub(super) fn warn_of_references(environ: &Map, console: &Console) {
    for name in environ.keys_read() {
        let text = format!(
            ".env: {name} refers to another variable, which ccm does not expand: write the whole \
             value, or put it in single quotes if the $ is meant"
        );
        console.diagnose(Level::Warn, &text, &[]);
    }
}

pub(super) fn warn_of_old_name(facts: &Value, session: &Session, console: &Console) {
    let Value::Map(facts) = facts else {
        return;
    };
    let fact = |key| {
        facts
            .get("host")?
            .as_map()?
            .get("info")?
            .as_map()?
            .get(key)?
            .as_text()
    };
    for key in facts.keys_read() {
        let (Some(old), Some(new)) = (fact(key), session.changed_name("hostname")) else {
            continue;
        };
        if old != new && !(key == "fqdn" && old.starts_with(&format!("{new}."))) {
            let text = format!(
                "this run renames the machine, but has read the old name from \
                 Facts.host.info.{key}: take the new name from Data, or run ccm again"
            );
            console.diagnose(Level::Warn, &text, &[]);
        }
    }
}

/// A map that notes the reads of some keys in or below it, and stays as lazy as the original.
struct Tracked {
    map: Map,
    /// The path from this map to the map with the keys.
    path: &'static [&'static str],
    /// Whether each key was read.
    keys: Arc<NameMap<AtomicBool>>,
    /// The next map on the path.
    inner: OnceLock<Value>,
    all: OnceLock<Map>,
}

impl Tracked {
    fn map(map: Map, path: &'static [&'static str], keys: Arc<NameMap<AtomicBool>>) -> Map {
        Map::lazy(Arc::new(Self {
            map,
            path,
            keys,
            inner: OnceLock::new(),
            all: OnceLock::new(),
        }))
    }
}

impl LazyMap for Tracked {
    fn get(&self, key: &str) -> Option<&Value> {
        let value = self.map.get(key)?;
        if let ([next, rest @ ..], Value::Map(inner)) = (self.path, value)
            && *next == key
        {
            let track = || Self::map(inner.clone(), rest, self.keys.clone()).into();
            return Some(self.inner.get_or_init(track));
        }
        if self.path.is_empty()
            && let Some(is_read) = self.keys.get(key)
        {
            is_read.store(true, Relaxed);
        }
        Some(value)
    }

    fn all(&self) -> &Map {
        self.all.get_or_init(|| {
            let mut all = self.map.clone();
            if let [next, ..] = self.path
                && let Some(inner) = self.get(next)
            {
                all.insert(*next, inner.clone());
            }
            all
        })
    }

    fn keys_read(&self) -> Vec<&str> {
        let read = self
            .keys
            .iter()
            .filter(|(_, is_read)| is_read.load(Relaxed));
        read.map(|(key, _)| &**key).collect_small()
    }

    fn outline(&self) -> &Map {
        self.map.outline()
    }

    fn shape(&self) -> Shape {
        self.map.shape()
    }

    fn unread_source(&self) -> Option<&str> {
        self.map.unread_source()
    }

    fn skipped_family(&self, key: &str) -> Option<&'static str> {
        self.map.skipped_family(key)
    }

    fn encrypted_files(&self) -> &[(String, Map)] {
        self.map.encrypted_files()
    }
}
