//! Notices the reads of misleading inputs: a value of `.env` with a reference that is not expanded,
//! in an image a fact that describes the build machine, and the host name from before the run
//! renamed the machine.
//!
//! Data files, hierarchies and all roles share these two maps, so the maps themselves note the
//! reads. Only a read by name counts. The first two are slips of the evaluation that reads them.
//! The reads of the host name add up, and its warning comes after the last resource.

use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, OnceLock};

use ccm_core::engine::Session;
use ccm_core::error::{Error, Lint, Severity};
use ccm_core::host::Processes;
use ccm_core::value::{ChangedNumber, LazyMap, Map, Misleading, NameMap, NameSet, Shape, Value};
use ccm_platform::{Linux, root};

/// Shows a plain warning, unless the top manifest allows it.
type Warn<'a> = dyn Fn(Lint, &str) + 'a;

/// Returns the same variables. Reading one that has a reference is a slip.
pub(super) fn track_environ(environ: Map, with_references: &NameSet) -> Map {
    if with_references.is_empty() {
        return environ;
    }
    let names: Vec<&str> = with_references.iter().map(|name| &**name).collect();
    let paths = names.iter().map(|name| (*name).into()).collect();
    let misleading = Misleading::new(paths, Box::new(|name| Some(reference(name))));
    Tracked::over(
        environ.shaped(Shape::Texts),
        &[],
        names,
        Some(misleading.into()),
    )
}

/// Returns the same facts, prepared for [`warn_of_old_name`]. Reading one that describes the builder
/// of an image is a slip, unless the user has `supplied` it.
pub(super) fn track_facts(facts: Map, supplied: &Map, node: Option<&str>, host: &Linux) -> Value {
    let names = Tracked::new(facts.clone(), INFO, keys(INFO, NAMES.into()), None);
    let node = node.map(Into::into);
    let mut tracked = Map::lazy(Arc::new(Tracked { node, ..names }));
    if host.is_offline() {
        let keys_at = |path: &[&str]| -> Vec<&str> {
            let all = below(&facts, path).into_iter().flat_map(Map::iter);
            let keys = all.map(|(key, _)| &**key).filter(|key| {
                (path != INFO || *key == "kernelVersion")
                    && below(supplied, path).is_none_or(|own| own.get(key).is_none())
            });
            keys.collect()
        };
        let paths = (OF_THE_BUILDER.iter())
            .flat_map(|path| keys_at(path).into_iter().map(|key| joined(path, key)));
        let severity = severity();
        let slip = move |path: &str| Some(of_builder(path).with_severity(severity));
        let misleading = Arc::new(Misleading::new(paths.collect(), Box::new(slip)));
        for path in OF_THE_BUILDER {
            tracked = Tracked::over(tracked, path, keys_at(path), Some(misleading.clone()));
        }
    } else if facts.get(OFFLINE).is_none() {
        // Most runs never read the fact, so the machine is asked only then.
        let severity = OnceLock::new();
        let slip = move |_: &str| {
            let in_chroot = || Linux::new().is_in_chroot().then(self::severity);
            (*severity.get_or_init(in_chroot)).map(|severity| unset().with_severity(severity))
        };
        let misleading = Misleading::new(vec![OFFLINE.into()], Box::new(slip));
        tracked = Tracked::over(tracked, &[], vec![OFFLINE], Some(misleading.into()));
    }
    tracked.into()
}

fn below<'a>(map: &'a Map, path: &[&str]) -> Option<&'a Map> {
    path.iter().try_fold(map, |map, key| map.get(key)?.as_map())
}

fn joined(path: &[&str], key: &str) -> String {
    [path, &[key]].concat().join(".")
}

/// In a repair, the facts of the running machine are the right ones.
fn severity() -> Severity {
    if root::is_image() {
        Severity::FailsResource
    } else {
        Severity::Warning
    }
}

fn of_builder(path: &str) -> Error {
    let text = format!(
        "the fact {path} describes the running machine, and not the system that is being prepared: \
         if that system is for another machine, set it with --fact or --facts"
    );
    Error::invalid(text).named(Lint::BuilderFacts)
}

fn unset() -> Error {
    let text = "the fact offline is not set in a chroot, so commands for a running system reach the \
                machine around it: for an image, use `ccm apply --not-booted`";
    Error::invalid(text).named(Lint::ChrootOffline)
}

fn reference(name: &str) -> Error {
    let text = format!(
        ".env: {name} refers to another variable, which ccm does not expand: write the whole \
         value, or put it in single quotes if the $ is meant"
    );
    Error::invalid(text).named(Lint::EnvReference)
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
    misleading: Option<Arc<Misleading>>,
    /// See [`LazyMap::node`].
    node: Option<String>,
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
    fn over(
        map: Map,
        path: &'static [&'static str],
        keys: Vec<&str>,
        misleading: Option<Arc<Misleading>>,
    ) -> Map {
        Map::lazy(Arc::new(Self::new(
            map,
            path,
            self::keys(path, keys),
            misleading,
        )))
    }

    fn new(
        map: Map,
        path: &'static [&'static str],
        keys: Arc<NameMap<Key>>,
        misleading: Option<Arc<Misleading>>,
    ) -> Self {
        Self {
            map,
            path,
            keys,
            misleading,
            node: None,
            inner: OnceLock::new(),
            all: OnceLock::new(),
        }
    }
}

fn keys(path: &[&str], keys: Vec<&str>) -> Arc<NameMap<Key>> {
    let keys = keys.into_iter().map(|key| {
        let path = joined(path, key);
        let is_read = AtomicBool::default();
        (key.into(), Key { path, is_read })
    });
    Arc::new(keys.collect())
}

impl LazyMap for Tracked {
    fn get(&self, key: &str) -> Option<&Value> {
        if self.path.is_empty()
            && let Some(tracked) = self.keys.get(key)
        {
            tracked.is_read.store(true, Relaxed);
            if let Some(misleading) = &self.misleading {
                misleading.note(&tracked.path);
            }
        }
        let value = self.map.get(key)?;
        if let ([next, rest @ ..], Value::Map(inner)) = (self.path, value)
            && *next == key
        {
            let track = || {
                let (keys, misleading) = (self.keys.clone(), self.misleading.clone());
                Map::lazy(Arc::new(Self::new(inner.clone(), rest, keys, misleading))).into()
            };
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
            .collect()
    }

    fn misleading(&self) -> Option<Arc<Misleading>> {
        self.misleading.clone()
    }

    fn node(&self) -> Option<&str> {
        self.node.as_deref().or_else(|| self.map.node())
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
