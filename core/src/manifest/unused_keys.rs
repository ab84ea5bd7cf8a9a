//! Finds keys of overrides, of shared and of external data that no manifest declares or reads.
//!
//! All levels are examined, also those of other machines. External data often serves other
//! manifests too, so its keys count only if they look misspelt. A misspelt key that applies to this
//! machine fails the resources that read the key which was meant.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::paths::{folder_of, literal_start};
use super::reads::Reads;
use super::shared::SharedFile;
use super::suspects;
use super::{Document, Inputs, Resources, SecretFile, SharedFiles, Unknown};
use crate::error::{Error, Lint, Severity};
use crate::hiera::{Resolved, UsedLevel};
use crate::host::{FileKind, Files};
use crate::render::Suspect;
use crate::span::Source;
use crate::text::folder::Folder;
use crate::text::nearest::{is_misspelt_key, is_one_edit, is_typo};
use crate::text::path;
use crate::value::{Map, NameSet, Text, Value};
use crate::yaml::{self, Entry, Limits, Node};

/// Reports the keys in a manifest and in its `files` that have no effect. Returns the suspects for
/// the misspelt keys of the files, which concern the roles too. `shared` has the keys that reach them.
pub(super) fn in_manifest(
    document: &Document,
    files: &SharedFiles,
    shared: &Map,
    inputs: &Inputs<'_>,
    resolved: &mut Resolved,
) -> Vec<Rc<Suspect>> {
    let folder = Folder::new(inputs.directory, inputs.unpacked);
    let mut found = in_overrides(document, files, shared, &folder, inputs.host);
    if found.is_empty() && files.0.is_empty() {
        return Vec::new();
    }
    let (mut known, mut children) = (KnownKeys::default(), Vec::new());
    known.add_children(document, &folder, inputs.host, &mut children);
    known.add_roles(children, inputs.host);
    // `kept` has the rule for a key that a role reads.
    found.retain(|key| !known.reads.has_below(&key.path));
    if !files.0.is_empty() {
        let mut reads = Reads::of(document, &folder, inputs.host);
        reads.add_values(&document.yaml);
        known.add_reads(&reads);
        known.add_reads(&files.reads());
        let misspelt = known.in_shared(document, files, inputs);
        found.retain(|key| key.is_misspelt() || misspelt.iter().all(|other| !other.is_at(key)));
        found.extend(misspelt);
    }
    let mut suspects = Vec::new();
    for (at, key) in found.iter().enumerate() {
        if found[..at].iter().any(|earlier| earlier.is_at(key)) {
            continue;
        }
        let is_external = |path: &[String]| {
            (inputs.external()).is_some_and(|data| suspects::find(data, path).is_some())
        };
        let Some((path, mut error)) = key.report(resolved).filter(|(path, _)| !is_external(path))
        else {
            continue;
        };
        let is_own = |file: &&SharedFile| file.yaml.source().name() == key.file.source().name();
        if key.file.source().name() != document.yaml.source().name() {
            error.limit_severity(suspects::ceiling(files.0.iter().filter(is_own)));
            let (used, meant) = (None, Some(key.value.clone()));
            suspects.push(Rc::new(Suspect {
                path,
                used,
                meant,
                error,
            }));
        } else if (inputs.given).is_none_or(|given| suspects::find(given, &path).is_none()) {
            resolved.add_missed(path, key.value.clone(), error);
        }
    }
    suspects
}

/// The keys in a manifest's overrides that it neither declares in `data` nor reads.
fn in_overrides(
    document: &Document,
    files: &SharedFiles,
    shared: &Map,
    folder: &Folder,
    host: &dyn Files,
) -> Vec<UnusedKey> {
    let (root, source) = (document.yaml.root(), document.yaml.source());
    let (mut known, mut found) = (KnownKeys::default(), Vec::new());
    let data = root.get("data").filter(|_| !levels(root).is_empty());
    let defaults = data.map(Node::to_value).unwrap_or_default();
    if levels(root)
        .iter()
        .all(|level| is_within(&level.value, &defaults))
    {
        return found;
    }
    known.add(document, folder, host);
    known.add_reads(&files.reads());
    let reads_all = known.reads.has(&[]);
    for level in levels(root) {
        known.find_unknown(&level.value, &mut Vec::new(), &mut |entry, above, near| {
            let is_shared = shared
                .get(above.first().map_or(&entry.key, |key| key))
                .is_some();
            if !is_shared && (near.is_some() || !reads_all) {
                found.push(UnusedKey {
                    file: document.yaml.clone(),
                    level: Some(level.key.clone()),
                    path: [above, &[String::from(&*entry.key)]].concat(),
                    value: entry.value.to_value(),
                    meant: (near.filter(|near| !reads_all && is_typo(&entry.key, near)))
                        .map(String::from),
                    slip: slip(
                        entry,
                        near.filter(|_| !source.is_private()),
                        source,
                        IN_MANIFEST,
                    ),
                });
            }
        });
    }
    found
}

/// Reports the keys in the sources of `external` that look like misspelt keys of a manifest or of
/// its roles.
pub fn report_misspelt_keys(
    external: &mut Resolved,
    sources: &[Source],
    manifest: &Source,
    directory: &str,
    files: &dyn Files,
) {
    let (mut known, mut children) = (KnownKeys::default(), Vec::new());
    known.add_source(manifest, directory, files, &mut children);
    known.add_roles(children, files);
    let parse = |source| yaml::read(source, &Limits::default()).ok();
    let documents: Vec<_> = sources.iter().filter_map(parse).collect();
    let is_meant = |_: &Entry, _: &[String], _: &str| false;
    let mut all = documents.iter();
    if all.all(|file| known.misspelt(file, IN_MANIFEST, &is_meant).is_empty()) {
        return;
    }
    // A shared file may read such a key. The files are only loaded now, since that takes long.
    let read = |file: &SecretFile| files.read(&file.path(directory, false)?, LARGEST);
    let shared = parse(manifest).and_then(|document| SharedFiles::load(&document, &read).ok());
    known.add_reads(&shared.unwrap_or_default().reads());
    known.unknown = 0;
    for (at, file) in documents.iter().enumerate() {
        let later = documents[at + 1..].iter();
        let later = later.filter_map(|later| later.root().get("data"));
        for key in known.misspelt(file, IN_MANIFEST, &is_meant) {
            if let Some((path, error)) = key.report(external)
                && later.clone().all(|data| node_at(data, &path).is_none())
            {
                external.add_missed(path, key.value, error);
            }
        }
    }
}

/// A key that nothing declares or reads.
struct UnusedKey {
    file: yaml::Document,
    /// The name of its override. `None` in `data`.
    level: Option<Text>,
    path: Vec<String>,
    value: Value,
    /// The name that this key is a misspelling of.
    meant: Option<String>,
    slip: Error,
}

impl UnusedKey {
    fn is_misspelt(&self) -> bool {
        self.meant.is_some()
    }

    fn is_at(&self, other: &Self) -> bool {
        (&self.level, &self.path) == (&other.level, &other.path)
            && self.file.source().name() == other.file.source().name()
    }

    /// Warns of this key. If it was meant to set a value on this machine, returns the path of that
    /// value, and the error for its readers.
    fn report(&self, resolved: &mut Resolved) -> Option<(Vec<String>, Error)> {
        let (Some(meant), [above @ .., _]) = (&self.meant, &self.path[..]) else {
            resolved.warnings.push(self.slip.copy());
            return None;
        };
        let path = [above, core::slice::from_ref(meant)].concat();
        let slip = |severity| self.slip.copy().with_severity(severity);
        resolved.warnings.push(slip(Severity::FailsCheck));
        (self.would_set(&path, &resolved.levels)).then(|| (path, slip(Severity::FailsRun)))
    }

    /// Whether this key would give the file its value at `path`, if it were spelt like that.
    fn would_set(&self, path: &[String], used: &[UsedLevel]) -> bool {
        let is_own = |level: &UsedLevel| {
            Some(&*level.name) == self.level.as_deref()
                && level.keys.iter().any(|key| **key == self.path[0])
        };
        let own = used.iter().position(is_own);
        let has_path = |level: &UsedLevel| {
            let values = (self.file.root().get("overrides")).and_then(|all| all.get(&level.name));
            // Maps are merged, so only one with all the keys replaces this value.
            let has_keys = |node: &Node| {
                let mut keys = self.value.as_map().into_iter().flat_map(Map::iter);
                keys.all(|(key, _)| node.get(key).is_some())
            };
            (values.and_then(|values| node_at(values, path))).is_some_and(has_keys)
        };
        (self.level.is_none() || own.is_some())
            && !used[own.map_or(0, |at| at + 1)..].iter().any(has_path)
    }
}

fn slip(entry: &Entry, near: Option<&str>, source: &Source, home: &str) -> Error {
    let hint = near.map_or_else(String::new, |near| format!(" (did you mean {near}?)"));
    let text = format!(
        "nothing declares or reads {}{hint}: to keep it, declare it in {home}",
        entry.shown_key(source)
    );
    (Error::invalid(text).at(source.at(entry.span))).named(Lint::UnusedKey)
}

/// Receives an unknown key, the path of its map, and a similar known key that the map lacks.
type Found<'a> = dyn FnMut(&Entry, &[String], Option<&str>) + 'a;

/// Says whether an unknown key is meant, given the path of its map and a similar known key.
type IsMeant<'a> = dyn Fn(&Entry, &[String], &str) -> bool + 'a;

/// The keys of data that some manifests use.
#[derive(Default)]
struct KnownKeys {
    /// The paths that are declared or read.
    all: Reads,
    reads: Reads,
    /// Whether a child manifest could not be found without running.
    is_incomplete: bool,
    /// The number of unknown keys so far.
    unknown: usize,
}

impl KnownKeys {
    fn add(&mut self, document: &Document, folder: &Folder, files: &dyn Files) {
        if let Some(data) = document.yaml.root().get("data") {
            declare(data, &mut Vec::new(), &mut self.all);
        }
        let mut reads = Reads::of(document, folder, files);
        reads.add_values(&document.yaml);
        self.add_reads(&reads);
    }

    fn add_reads(&mut self, reads: &Reads) {
        for path in &reads.0 {
            self.all.0.insert(path.clone());
            self.reads.0.insert(path.clone());
        }
    }

    /// The misspelt keys in the files of `shared_data`, and in the manifest that overrides them.
    /// A key that two of them have is not misspelt, nor is a key whose neighbour a later file sets.
    fn in_shared(
        &mut self,
        manifest: &Document,
        files: &SharedFiles,
        inputs: &Inputs<'_>,
    ) -> Vec<UnusedKey> {
        let mut found = Vec::new();
        for file in files.documents() {
            self.add_reads(&Reads::of_data(file.root(), inputs.host));
        }
        let all = || files.documents().chain([&manifest.yaml]).enumerate();
        for (at, document) in all() {
            let is_meant = |entry: &Entry, above: &[String], near: &str| {
                let has = |file: &yaml::Document, key| {
                    layers(file.root()).any(|layer| find(layer, above, key).is_some())
                };
                has_other_use(entry, document, inputs)
                    || all().any(|(other, file)| other != at && has(file, &entry.key))
                    || files.documents().skip(at + 1).any(|later| has(later, near))
            };
            let home = if at < files.0.len() {
                IN_ROLE
            } else {
                "a file of shared_data"
            };
            found.extend(self.misspelt(document, home, &is_meant));
        }
        found
    }

    /// The unknown keys of a file that are one edit away from a known key.
    fn misspelt(
        &mut self,
        file: &yaml::Document,
        home: &str,
        is_meant: &IsMeant<'_>,
    ) -> Vec<UnusedKey> {
        let (root, mut own, is_incomplete) = (file.root(), Reads::default(), self.is_incomplete);
        let mut found = Vec::new();
        for layer in layers(root) {
            declare(layer, &mut Vec::new(), &mut own);
        }
        for (level, layer) in named_layers(root) {
            self.find_unknown(layer, &mut Vec::new(), &mut |entry, above, near| {
                let Some(name) = near else { return };
                let has_near = own.has_below(&[above, &[name.into()]].concat());
                let default = root
                    .get("data")
                    .and_then(|data| find(data, above, &entry.key));
                if (!has_near || default.is_none()) && !is_meant(entry, above, name) {
                    // A role that was not found may read the key.
                    let is_misspelt = !is_incomplete && is_misspelt_key(&entry.key, name);
                    found.push(UnusedKey {
                        file: file.clone(),
                        level: level.cloned(),
                        path: [above, &[String::from(&*entry.key)]].concat(),
                        value: entry.value.to_value(),
                        meant: is_misspelt.then(|| name.into()),
                        slip: slip(entry, near, file.source(), home),
                    });
                }
            });
        }
        found
    }

    /// Adds some local manifests and all that they can apply, whatever their conditions are.
    fn add_roles(&mut self, mut waiting: Vec<String>, files: &dyn Files) {
        let mut seen = NameSet::default();
        while let Some(path) = waiting.pop() {
            if seen.len() == MOST || !seen.insert(path::clean(&path).into()) {
                continue;
            }
            let kind = files
                .stat_target(&path)
                .ok()
                .flatten()
                .map(|stat| stat.kind);
            if kind == Some(FileKind::Directory) {
                waiting.push(path::join(&[&path, "manifest.yaml"]));
            } else if kind == Some(FileKind::Regular)
                && let Ok(bytes) = files.read(&path, LARGEST)
                && let Ok(text) = core::str::from_utf8(&bytes)
            {
                self.add_source(
                    &Source::anonymous(text),
                    folder_of(&path),
                    files,
                    &mut waiting,
                );
            } else {
                self.is_incomplete = true;
            }
        }
        self.is_incomplete |= seen.len() == MOST;
    }

    /// Adds one manifest, and appends the paths of its children to `waiting`.
    fn add_source(
        &mut self,
        source: &Source,
        directory: &str,
        files: &dyn Files,
        waiting: &mut Vec<String>,
    ) {
        let folder = Folder::new(directory, false);
        match Document::read(source, Unknown::Warn) {
            Ok(document) => {
                self.add(&document, &folder, files);
                self.add_children(&document, &folder, files, waiting);
            }
            Err(_) => self.is_incomplete = true,
        }
    }

    /// Appends the paths of a manifest's children to `waiting`.
    fn add_children(
        &mut self,
        document: &Document,
        folder: &Folder,
        files: &dyn Files,
        waiting: &mut Vec<String>,
    ) {
        if let Some((modules, directory)) = document.yaml.source().modules() {
            self.add_source(modules, directory, files, waiting);
        }
        let Resources::Inline(items) = &document.resources else {
            self.is_incomplete = true;
            return;
        };
        for item in items.list.iter().filter(|item| &*item.kind == "apply") {
            let name = item
                .name
                .as_deref()
                .or_else(|| item.body.get("name")?.text())
                .unwrap_or("");
            match literal_start(name).map(folder_of) {
                None => waiting.push(folder.locate(name)),
                Some(start) if start.is_empty() || start.starts_with('/') => {
                    self.is_incomplete = true
                }
                // A name such as `roles/{{ Item }}` can be anything in its folder.
                Some(start) => {
                    let parent = folder.locate(start);
                    let names = files.list(&parent).unwrap_or_default();
                    self.is_incomplete |= names.is_empty();
                    for name in names {
                        waiting.push(path::join(&[&parent, &name]));
                    }
                }
            }
        }
    }

    /// Visits the unknown keys of the map at `path`. The keys of a map that is read as a whole are
    /// free.
    fn find_unknown(&mut self, map: &Node, path: &mut Vec<String>, found: &mut Found<'_>) {
        let mut keys: Option<Vec<String>> = None;
        for entry in examined(map, path.len()) {
            path.push(String::from(&*entry.key));
            let is_known = self.all.has_below(path);
            if is_known && !self.reads.has(path) {
                self.find_unknown(&entry.value, path, found);
            }
            path.pop();
            if !is_known && self.unknown < MOST {
                self.unknown += 1;
                let keys = keys.get_or_insert_with(|| {
                    self.all
                        .keys_in(path)
                        .into_iter()
                        .map(String::from)
                        .collect()
                });
                let is_near = |key: &&str| is_one_edit(key, &entry.key) && map.get(key).is_none();
                found(entry, path, keys.iter().map(String::as_str).find(is_near));
            }
        }
    }
}

/// Adds the paths of all keys in the map at `path` to `paths`.
fn declare(map: &Node, path: &mut Vec<String>, paths: &mut Reads) {
    for entry in examined(map, path.len()) {
        path.push(String::from(&*entry.key));
        paths.0.insert(path.clone());
        declare(&entry.value, path, paths);
        path.pop();
    }
}

/// Visits the entries at or below `entry` whose values are not maps. `path` leads to its map.
pub(super) fn visit_leaves(
    entry: &Entry,
    path: &mut Vec<String>,
    visit: &mut dyn FnMut(&[String], &Entry),
) {
    path.push(String::from(&*entry.key));
    if entry.value.entries().is_none() {
        visit(path, entry);
    }
    for inner in examined(&entry.value, path.len()) {
        visit_leaves(inner, path, visit);
    }
    path.pop();
}

/// The entries of a map at this depth that are within the limits.
pub(super) fn examined(map: &Node, depth: usize) -> impl Iterator<Item = &Entry> {
    let entries = map.entries().unwrap_or_default().iter();
    entries.filter(move |entry| depth < DEEPEST && entry.key.len() <= LONGEST_KEY)
}

/// Whether `defaults` has all keys of `map`, at any depth.
fn is_within(map: &Node, defaults: &Value) -> bool {
    map.entries().unwrap_or_default().iter().all(|entry| {
        let inner = defaults
            .as_map()
            .and_then(|defaults| defaults.get(&entry.key));
        inner.is_some_and(|inner| is_within(&entry.value, inner))
    })
}

/// Whether a key holds an anchor, or only stands for a value of the external data.
pub(super) fn has_other_use(entry: &Entry, document: &yaml::Document, inputs: &Inputs<'_>) -> bool {
    entry.value.is_null()
        || entry.value.text() == Some("")
        || document.holds_anchor(&entry.value)
        || inputs
            .overlay
            .is_some_and(|external| external.data.get(&entry.key).is_some())
}

/// The value of `key` in the map at the path `above`.
fn find<'a>(layer: &'a Node, above: &[String], key: &str) -> Option<&'a Node> {
    node_at(layer, above)?.get(key)
}

fn node_at<'a>(layer: &'a Node, path: &[String]) -> Option<&'a Node> {
    path.iter().try_fold(layer, |map, key| map.get(key))
}

/// The maps of a document's overrides, and its `data`.
pub(super) fn layers(root: &Node) -> impl Iterator<Item = &Node> {
    named_layers(root).map(|(_, layer)| layer)
}

/// The [`layers`], with the name of each override.
pub(super) fn named_layers(root: &Node) -> impl Iterator<Item = (Option<&Text>, &Node)> {
    let overrides = levels(root).iter();
    let overrides = overrides.map(|level| (Some(&level.key), &level.value));
    overrides.chain(root.get("data").map(|data| (None, data)))
}

fn levels(root: &Node) -> &[Entry] {
    root.get("overrides")
        .and_then(Node::entries)
        .unwrap_or_default()
}

/// The places where a key can be declared.
const IN_MANIFEST: &str = "the manifest's data";
const IN_ROLE: &str = "the data of a role, or in a second file";

/// The maximum number of manifests that are read, and of unknown keys that are compared.
const MOST: usize = 500;

/// The size of the largest child manifest that is read.
const LARGEST: u64 = 1 << 20;

/// Deeper and longer keys are not examined, since each path has a copy of the keys above it.
const DEEPEST: usize = 5;
const LONGEST_KEY: usize = 64;
