//! Finds keys of overrides, of shared and of external data that no manifest declares or reads.
//!
//! All levels are examined, also those of other machines. External data often serves other
//! manifests too, so its keys count only if they look misspelt.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::paths::{folder_of, literal_start};
use super::reads::Reads;
use super::{Document, Inputs, Resources, SecretFile, SharedFiles, Unknown};
use crate::error::{Error, Lint};
use crate::host::{FileKind, Files};
use crate::span::Source;
use crate::text::folder::Folder;
use crate::text::nearest::is_one_edit;
use crate::text::path;
use crate::value::{Map, NameSet, Value};
use crate::yaml::{self, Entry, Limits, Node};

/// Warns of the keys in a manifest and in its `files` that have no effect. `shared` has the keys that
/// reach the manifest's roles.
pub(super) fn in_manifest(
    document: &Document,
    files: &SharedFiles,
    shared: &Map,
    inputs: &Inputs<'_>,
) -> Vec<Error> {
    let mut warnings = Vec::new();
    if !files.0.is_empty()
        || (document.is_strict() && layers(document.yaml.root()).next().is_some())
    {
        let (mut known, mut children) = (KnownKeys::default(), Vec::new());
        let folder = Folder::new(inputs.directory, inputs.unpacked);
        known.add_children(document, &folder, inputs.host, &mut children);
        if !files.0.is_empty() || !children.is_empty() || document.yaml.source().modules().is_some()
        {
            known.add_roles(children, inputs.host);
            let reads = Reads::of(document, &folder, inputs.host);
            let mut of_values = files.reads();
            of_values.add_values(&document.yaml);
            warnings = known.kept_from_roles(&document.yaml, &reads, &of_values, shared, inputs);
            known.add_reads(&of_values);
            known.add_reads(&reads);
            known.in_shared(document, files, inputs, &mut warnings);
        }
    }
    // An override would otherwise get a second, less exact warning.
    if warnings.is_empty() {
        return in_overrides(document, files, shared, inputs);
    }
    warnings
}

/// Warns of the keys in a manifest's overrides that it neither declares in `data` nor reads.
fn in_overrides(
    document: &Document,
    files: &SharedFiles,
    shared: &Map,
    inputs: &Inputs<'_>,
) -> Vec<Error> {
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
    known.add_reads(&files.reads());
    let reads_all = known.reads.has(&[]);
    for level in levels(root) {
        known.find_unknown(&level.value, &mut Vec::new(), &mut |entry, above, near| {
            let is_shared = shared
                .get(above.first().map_or(&entry.key, |key| key))
                .is_some();
            if !is_shared && (near.is_some() || !reads_all) {
                let near = near.filter(|_| !source.is_private());
                warnings.push(warning(entry, near, source, reads_all, IN_MANIFEST));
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
    let (mut known, mut children) = (KnownKeys::default(), Vec::new());
    known.add_source(manifest, directory, files, &mut children);
    known.add_roles(children, files);
    let search = |known: &mut KnownKeys| {
        let mut warnings = Vec::new();
        for source in data {
            if let Ok(document) = yaml::read(source, &Limits::default()) {
                known.misspelt(&document, IN_MANIFEST, &|_, _, _| false, &mut warnings);
            }
        }
        warnings
    };
    if search(&mut known).is_empty() {
        return Vec::new();
    }
    // A shared file may read such a key. The files are only loaded now, since that takes long.
    let read = |file: &SecretFile| files.read(&file.path(directory, false)?, LARGEST);
    let document = yaml::read(manifest, &Limits::default());
    let shared = document.and_then(|document| SharedFiles::load(&document, &read));
    known.add_reads(&shared.unwrap_or_default().reads());
    known.unknown = 0;
    search(&mut known)
}

fn warning(
    entry: &Entry,
    near: Option<&str>,
    source: &Source,
    may_be_read: bool,
    home: &str,
) -> Error {
    let hint = near.map_or_else(String::new, |near| format!(" (did you mean {near}?)"));
    let text = format!(
        "nothing declares or reads {}{hint}: to keep it, declare it in {home}",
        entry.shown_key(source)
    );
    let slip = Error::invalid(text).at(source.at(entry.span));
    if may_be_read {
        slip.into_warning()
    } else {
        slip
    }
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

    /// Warns of the keys of a manifest that only its roles read, and that do not reach them. `own`
    /// is what the manifest's resources read. A key that is among the reads `of_values` may be meant
    /// for those alone.
    fn kept_from_roles(
        &self,
        manifest: &yaml::Document,
        own: &Reads,
        of_values: &Reads,
        shared: &Map,
        inputs: &Inputs<'_>,
    ) -> Vec<Error> {
        let mut warnings = Vec::new();
        for layer in layers(manifest.root()) {
            for entry in examined(layer, 0) {
                let path = [String::from(&*entry.key)];
                let may_reach =
                    shared.get(&entry.key).is_some() || own.has(&[]) || own.has_below(&path);
                let is_used = self.reads.has_below(&path)
                    || (self.reads.has(&[]) && self.all.has_below(&path));
                if is_used
                    && !may_reach
                    && !has_other_use(entry, manifest, inputs)
                    && !manifest.has_anchor(layer)
                {
                    let text = format!(
                        "{} does not reach the role that reads it: move it to the `data` of that \
                         `apply`, or list a machine's manifest last in its own `shared_data`",
                        entry.shown_key(manifest.source())
                    );
                    let slip = Error::invalid(text).at(entry.site(manifest));
                    let may_be_meant = of_values.has_below(&path);
                    warnings.push(if may_be_meant {
                        slip.named(Lint::KeptFromRole)
                    } else {
                        slip
                    });
                }
            }
        }
        warnings
    }

    /// Warns of misspelt keys in the files of `shared_data`, and in the manifest that overrides them.
    /// A key that two of them have is not misspelt, nor is a key whose neighbour a later file sets.
    fn in_shared(
        &mut self,
        manifest: &Document,
        files: &SharedFiles,
        inputs: &Inputs<'_>,
        warnings: &mut Vec<Error>,
    ) {
        for file in files.documents() {
            self.add_reads(&Reads::of_data(file.root(), inputs.host));
        }
        let all = || files.documents().chain([&manifest.yaml]).enumerate();
        for (at, document) in all().filter(|_| !files.0.is_empty()) {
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
            self.misspelt(document, home, &is_meant, warnings);
        }
    }

    /// Warns of the unknown keys of a file that are similar to a known key.
    fn misspelt(
        &mut self,
        file: &yaml::Document,
        home: &str,
        is_meant: &IsMeant<'_>,
        warnings: &mut Vec<Error>,
    ) {
        let (root, mut own, is_incomplete) = (file.root(), Reads::default(), self.is_incomplete);
        for layer in layers(root) {
            declare(layer, &mut Vec::new(), &mut own);
        }
        for layer in layers(root) {
            self.find_unknown(layer, &mut Vec::new(), &mut |entry, above, near| {
                let Some(name) = near else { return };
                let has_near = own.keys_in(above).contains(&name);
                let default = root
                    .get("data")
                    .and_then(|data| find(data, above, &entry.key));
                if (!has_near || default.is_none()) && !is_meant(entry, above, name) {
                    warnings.push(warning(
                        entry,
                        near,
                        file.source(),
                        has_near || is_incomplete,
                        home,
                    ));
                }
            });
        }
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
        for entry in examined(map, path.len()) {
            path.push(String::from(&*entry.key));
            let is_known = self.all.has_below(path);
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

/// Whether a key holds an anchor, or only stands for a value of the external data.
fn has_other_use(entry: &Entry, document: &yaml::Document, inputs: &Inputs<'_>) -> bool {
    entry.value.is_null()
        || entry.value.text() == Some("")
        || document.holds_anchor(&entry.value)
        || inputs
            .overlay
            .is_some_and(|external| external.data.get(&entry.key).is_some())
}

/// The value of `key` in the map at the path `above`.
fn find<'a>(layer: &'a Node, above: &[String], key: &str) -> Option<&'a Node> {
    above
        .iter()
        .try_fold(layer, |map, key| map.get(key))?
        .get(key)
}

/// The maps of a document's overrides, and its `data`.
pub(super) fn layers(root: &Node) -> impl Iterator<Item = &Node> {
    levels(root)
        .iter()
        .map(|level| &level.value)
        .chain(root.get("data"))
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
