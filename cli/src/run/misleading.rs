//! Warns if a run has read a misleading input: a value of `.env` with a reference that is not
//! expanded, the host name from before the run renamed the machine, or in an image a fact that
//! describes the build machine.
//!
//! Data files, hierarchies and all roles share these two maps, so the maps themselves note the
//! reads. Only a read by name counts. The flags are never reset: they add up over all evaluations,
//! and the warnings come after the last resource.

use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, OnceLock};

use ccm_core::collect::CollectSmall;
use ccm_core::engine::Session;
use ccm_core::error::Lint;
use ccm_core::host::Processes;
use ccm_core::value::{ChangedNumber, LazyMap, Map, NameMap, NameSet, Shape, Value};
use ccm_platform::Linux;

/// Shows a plain warning, unless the top manifest allows it.
type Warn<'a> = dyn Fn(Lint, &str) + 'a;

/// Returns the same variables, prepared for [`warn_of_references`].
pub(super) fn track_environ(environ: Map, with_references: &NameSet) -> Map {
    if with_references.is_empty() {
        return environ;
    }
    let names = with_references.iter().map(|name| &**name);
    Tracked::over(environ.shaped(Shape::Texts), &[], names.collect_small())
}

/// Returns the same facts, prepared for [`warn_of_old_name`] and [`warn_of_builder`]. The user has
/// `supplied` some of them.
pub(super) fn track_facts(facts: Map, supplied: &Map, host: &Linux) -> Value {
    let mut tracked = Tracked::over(facts.clone(), INFO, NAMES.into());
    if host.is_offline() {
        for path in OF_THE_BUILDER {
            let all = below(&facts, path).into_iter().flat_map(Map::iter);
            let keys = all.map(|(key, _)| &**key).filter(|key| {
                (path != INFO || *key == "kernelVersion")
                    && below(supplied, path).is_none_or(|own| own.get(key).is_none())
            });
            tracked = Tracked::over(tracked, path, keys.collect_small());
        }
    } else if facts.get(OFFLINE).is_none() {
        tracked = Tracked::over(tracked, &[], vec![OFFLINE]);
    }
    tracked.into()
}

fn below<'a>(map: &'a Map, path: &[&str]) -> Option<&'a Map> {
    path.iter().try_fold(map, |map, key| map.get(key)?.as_map())
}

/// Warns if the manifest of an image has taken the build machine for its target.
pub(super) fn warn_of_builder(facts: &Value, host: &Linux, warn: &Warn<'_>) {
    let mut read = facts.as_map().map(Map::keys_read).unwrap_or_default();
    read.retain(|path| !NAMES.iter().any(|name| path.ends_with(name)));
    match read[..] {
        [] => {}
        [OFFLINE] if !host.is_in_chroot() => {}
        [OFFLINE] => warn(
            Lint::ChrootOffline,
            "the fact offline is not set in a chroot, so commands for a running system reach the \
             machine around it: for an image, use `ccm apply --not-booted`",
        ),
        _ => {
            let text = format!(
                "these facts describe the running machine, and not the system that is being \
                 prepared: {}. If that system is for another machine, set them with --fact or --facts",
                read.join(", ")
            );
            warn(Lint::BuilderFacts, &text);
        }
    }
}

pub(super) fn warn_of_references(environ: &Map, warn: &Warn<'_>) {
    for name in environ.keys_read() {
        let text = format!(
            ".env: {name} refers to another variable, which ccm does not expand: write the whole \
             value, or put it in single quotes if the $ is meant"
        );
        warn(Lint::EnvReference, &text);
    }
}

pub(super) fn warn_of_old_name(facts: &Value, session: &Session, warn: &Warn<'_>) {
    let Value::Map(facts) = facts else {
        return;
    };
    let fact = |key| below(facts, INFO)?.get(key)?.as_text();
    let read = facts.keys_read().into_iter();
    let keys = read.filter_map(|path| path.strip_prefix("host.info."));
    for key in keys.filter(|key| NAMES.contains(key)) {
        let (Some(old), Some(new)) = (fact(key), session.changed_name("hostname")) else {
            continue;
        };
        if old != new && !(key == "fqdn" && old.starts_with(&format!("{new}."))) {
            let text = format!(
                "this run renames the machine, but has read the old name from \
                 Facts.host.info.{key}: take the new name from Data, or run ccm again"
            );
            warn(Lint::OldHostname, &text);
        }
    }
}

/// A map that notes the reads of some keys in or below it, and stays as lazy as the original.
struct Tracked {
    map: Map,
    /// The path from this map to the map with the keys.
    path: &'static [&'static str],
    keys: Arc<NameMap<Key>>,
    /// The next map on the path.
    inner: OnceLock<Value>,
    all: OnceLock<Map>,
}

struct Key {
    /// The key with the maps above it, joined by dots.
    path: String,
    is_read: AtomicBool,
}

impl Tracked {
    /// Tracks `keys` at `path`, besides what `map` tracks already.
    fn over(map: Map, path: &'static [&'static str], keys: Vec<&str>) -> Map {
        let keys = keys.into_iter().map(|key| {
            let path = [path, &[key]].concat().join(".");
            let is_read = AtomicBool::default();
            (key.into(), Key { path, is_read })
        });
        Self::map(map, path, Arc::new(keys.collect()))
    }

    fn map(map: Map, path: &'static [&'static str], keys: Arc<NameMap<Key>>) -> Map {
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
        if self.path.is_empty()
            && let Some(tracked) = self.keys.get(key)
        {
            tracked.is_read.store(true, Relaxed);
        }
        let value = self.map.get(key)?;
        if let ([next, rest @ ..], Value::Map(inner)) = (self.path, value)
            && *next == key
        {
            let track = || Self::map(inner.clone(), rest, self.keys.clone()).into();
            return Some(self.inner.get_or_init(track));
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
        let keys = self.keys.iter().map(|(_, key)| key);
        let read = keys.filter(|key| key.is_read.load(Relaxed));
        read.map(|key| &*key.path)
            .chain(self.map.keys_read())
            .collect_small()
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

    fn changed_numbers(&self) -> &[ChangedNumber] {
        self.map.changed_numbers()
    }

    fn encrypted_files(&self) -> &[(String, Map)] {
        self.map.encrypted_files()
    }
}

const INFO: &[&str] = &["host", "info"];
const NAMES: [&str; 2] = ["hostname", "fqdn"];
const OFFLINE: &str = "offline";

/// The maps of facts that an image cannot provide. Of [`INFO`], that is only the kernel's version.
const OF_THE_BUILDER: [&[&str]; 5] = [&["cpu"], INFO, &["memory"], &["network"], &["partition"]];
