//! Finds keys of overrides and of external data that no manifest declares or reads.
//!
//! All levels are examined, also those of other machines. External data often serves other
//! manifests too, so its keys count only if they look misspelt.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::paths::{folder_of, literal_start};
use super::reads::Reads;
use super::{Document, Inputs, Resources, Unknown};
use crate::error::Error;
use crate::host::{FileKind, Files};
use crate::span::Source;
use crate::text::folder::Folder;
use crate::text::nearest::is_one_edit;
use crate::text::path;
use crate::value::{NameMap, Value};
use crate::yaml::{self, Entry, Limits, Node};

/// Warns of the keys in a manifest's overrides that it neither declares in `data` nor reads.
pub(super) fn in_overrides(document: &Document, inputs: &Inputs<'_>) -> Vec<Error> {
    let (root, source) = (document.yaml.root(), document.yaml.source());
    let (mut known, mut warnings) = (KnownKeys::default(), Vec::new());
    let data = root.get("data").filter(|_| !levels(root).is_empty());
    let defaults = data.map(Node::to_value).unwrap_or_default();
    if levels(root)
        .iter()
        .all(|level| is_within(&level.value, &defaults))
    {
        return warnings;
    }
    known.add(
        document,
        &Folder::new(inputs.directory, inputs.unpacked),
        inputs.host,
    );
    let reads_all = known.reads.has(&[]);
    for level in levels(root) {
        known.find_unknown(&level.value, &mut Vec::new(), &mut |entry, _, near| {
            if near.is_some() || !reads_all {
                let near = near.filter(|_| !source.is_private());
                warnings.push(warning(entry, near, source, reads_all));
            }
        });
    }
    warnings
}

/// Warns of the keys in files of data that look like misspelt keys of a manifest or of its roles.
#[doc(hidden)]
#[must_use]
pub fn misspelt_keys(
    data: &[Source],
    manifest: &Source,
    directory: &str,
    files: &dyn Files,
) -> Vec<Error> {
    let (mut known, mut warnings) = (KnownKeys::default(), Vec::new());
    known.add_with_roles(manifest, directory, files);
    let is_incomplete = known.is_incomplete;
    for source in data {
        let Ok(document) = yaml::read(source, &Limits::default()) else {
            continue;
        };
        let (root, mut own) = (document.root(), Reads::default());
        let overrides = || levels(root).iter().map(|level| &level.value);
        for layer in overrides().chain(root.get("data")) {
            declare(layer, &mut Vec::new(), &mut own);
        }
        let defaults = root.get("data");
        for layer in overrides().chain(defaults) {
            known.find_unknown(layer, &mut Vec::new(), &mut |entry, above, near| {
                let Some(name) = near else { return };
                let has_near = own.keys_in(above).contains(name);
                let map = above.iter().fold(defaults, |map, key| map?.get(key));
                if !has_near || map.and_then(|map| map.get(&entry.key)).is_none() {
                    warnings.push(warning(entry, near, source, has_near || is_incomplete));
                }
            });
        }
    }
    warnings
}

fn warning(entry: &Entry, near: Option<&str>, source: &Source, is_doubt: bool) -> Error {
    let hint = near.map_or_else(String::new, |near| format!(" (did you mean {near}?)"));
    let text = format!(
        "nothing declares or reads {}{hint}: to keep it, declare it in the manifest's data",
        entry.shown_key(source)
    );
    let warning = Error::invalid(text).at(source.at(entry.span));
    if is_doubt {
        warning.into_doubt()
    } else {
        warning
    }
}

/// Receives an unknown key, the path of its map, and a similar known key that the map lacks.
type Found<'a> = dyn FnMut(&Entry, &[String], Option<&str>) + 'a;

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
        for path in &Reads::of(document, folder, files).0 {
            self.all.0.insert(path.clone());
            self.reads.0.insert(path.clone());
        }
    }

    /// Adds a manifest and the local manifests that it can apply, whatever their conditions are.
    fn add_with_roles(&mut self, top: &Source, directory: &str, files: &dyn Files) {
        let (mut waiting, mut seen) = (Vec::new(), NameMap::default());
        self.add_source(top, directory, files, &mut waiting);
        while let Some(path) = waiting.pop() {
            if seen.len() == MOST || seen.insert(path::clean(&path).into(), ()).is_some() {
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
        let document = Document::read(source, Unknown::Warn);
        let document = document.inspect(|document| self.add(document, &folder, files));
        let Ok(Resources::Inline(items)) = document.as_ref().map(|document| &document.resources)
        else {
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
        for entry in examined(map, path.len()) {
            path.push(String::from(&*entry.key));
            let next = self.all.0.range(path.clone()..).next();
            let is_known = next.is_some_and(|next| next.starts_with(path));
            if is_known && !self.reads.has(path) {
                self.find_unknown(&entry.value, path, found);
            }
            path.pop();
            if !is_known && self.unknown < MOST {
                self.unknown += 1;
                let is_near = |key: &&str| is_one_edit(key, &entry.key) && map.get(key).is_none();
                found(
                    entry,
                    path,
                    self.all.keys_in(path).iter().copied().find(is_near),
                );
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

/// The entries of a map at this depth that are within the limits.
fn examined(map: &Node, depth: usize) -> impl Iterator<Item = &Entry> {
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

fn levels(root: &Node) -> &[Entry] {
    root.get("overrides")
        .and_then(Node::entries)
        .unwrap_or_default()
}

/// The maximum number of manifests that are read, and of unknown keys that are compared.
const MOST: usize = 500;

/// The size of the largest child manifest that is read.
const LARGEST: u64 = 1 << 20;

/// Deeper and longer keys are not examined, since each path has a copy of the keys above it.
const DEEPEST: usize = 5;
const LONGEST_KEY: usize = 64;
