//! `ccm.shared_data`: files of data whose values reach a manifest and all its roles.
//!
//! The manifest that names the files resolves them once, and its own data wins over them. A role
//! gets the result from its caller's world, and there the result wins over the role's own data.
//! `suspects` finds the values that this order makes doubtful, and `relisted` handles a role that
//! lists its callers' files again.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::reads::Reads;
use super::unused_keys::layers;
use super::{Inputs, SecretFile, merge_sources, overlay, relisted, slips, suspects};
use crate::collect::CollectSmall;
use crate::error::{Error, Result};
use crate::hiera::Resolved;
use crate::host::Files;
use crate::render::{Env, Layer, Shared, Slips, Target};
use crate::span::Source;
use crate::text::path;
use crate::value::{Map, Text, Value, merge};
use crate::yaml::{self, Limits, Node};

/// The files that a manifest names in `shared_data`, in order.
#[derive(Debug, Default)]
pub struct SharedFiles(pub(super) Vec<yaml::Document>);

/// A file that was resolved.
#[derive(Clone)]
pub(super) struct Step<'a> {
    pub(super) file: &'a yaml::Document,
    pub(super) path: String,
    /// The index of the file among the inherited layers, if a caller has loaded it.
    pub(super) layer: Option<usize>,
    pub(super) reads: Rc<Reads>,
    /// The top-level keys of the earlier files.
    pub(super) earlier_keys: Map,
    /// The `Data` that the file has seen.
    pub(super) seen: Map,
    /// The values that the file has given.
    pub(super) data: Map,
}

/// Receives a file with the environment that its expressions see.
type Visit<'a> = dyn FnMut(&Source, &Env<'_>) -> Result<()> + 'a;

impl SharedFiles {
    /// Loads the files of a manifest. `read` returns the bytes of one entry.
    ///
    /// # Errors
    /// If a file cannot be read, is encrypted, or has no data.
    pub fn load(
        manifest: &yaml::Document,
        read: &dyn Fn(&SecretFile) -> Result<Vec<u8>>,
    ) -> Result<Self> {
        Self::load_listed(SecretFile::listed(manifest, KEY)?, read)
    }

    fn load_listed(
        files: Vec<SecretFile>,
        read: &dyn Fn(&SecretFile) -> Result<Vec<u8>>,
    ) -> Result<Self> {
        let mut documents = Vec::new();
        for file in files {
            let document = read(&file).and_then(|bytes| parse(&file.name, bytes));
            documents.push(document.map_err(|error| match error.place() {
                Some(_) => error,
                None => error.doing(KEY).at(file.site),
            })?);
        }
        Ok(Self(documents))
    }

    /// Loads the files from the manifest's directory, and also returns their paths. A check for
    /// another machine skips files with an absolute path, and records them in `target`.
    pub(super) fn beside(
        manifest: &yaml::Document,
        inputs: &Inputs<'_>,
        target: Option<&Target>,
    ) -> Result<(Self, Vec<String>)> {
        let path_of = |file: &SecretFile| file.path(inputs.directory, inputs.unpacked);
        let mut files = SecretFile::listed(manifest, KEY)?;
        if let Some(target) = target.filter(|target| !target.is_local) {
            files.retain(|file| {
                let is_of_target = path::is_absolute(&file.written) && path_of(file).is_ok();
                if is_of_target {
                    let error = Error::invalid(format!("{} is read on the target", file.written));
                    target.add_unread(error.at(file.site.clone()));
                }
                !is_of_target
            });
        }
        let paths = files.iter().flat_map(path_of).collect_small();
        let read = |file: &SecretFile| inputs.host.read(&path_of(file)?, LARGEST);
        Ok((Self::load_listed(files, &read)?, paths))
    }

    /// The texts of the files.
    pub fn sources(&self) -> impl Iterator<Item = &Source> {
        self.0.iter().map(yaml::Document::source)
    }

    /// Merges all layers of a top manifest as a run does: the files, then `own`, which is the data
    /// of `manifest`, then `inputs.overlay`.
    ///
    /// # Errors
    /// If a file cannot be resolved, or `visit` fails.
    pub fn merge_layers(
        &self,
        manifest: &Source,
        own: &mut Resolved,
        inputs: &Inputs<'_>,
        visit: &mut Visit<'_>,
    ) -> Result<()> {
        let (shared, _) = self.resolve(&Shared::default(), own, inputs, visit)?;
        merge_sources(own, Some(&shared), manifest, inputs, None);
        Ok(())
    }

    /// Returns the values that a manifest shares with its roles. Adds the rules, levels and warnings
    /// of the files to `own`, the manifest's data. `paths` are those of the files.
    pub(super) fn share(
        &self,
        (manifest, paths): (&yaml::Document, Vec<String>),
        inherited: Option<Rc<Shared>>,
        own: &mut Resolved,
        inputs: &Inputs<'_>,
        slips: &Slips,
    ) -> Result<Option<Rc<Shared>>> {
        if self.0.is_empty() {
            return Ok(inherited);
        }
        let before = inherited.unwrap_or_default();
        let (mut shared, mut steps) = self.resolve(&before, own, inputs, &mut |_, _| Ok(()))?;
        for (step, path) in steps.iter_mut().zip(paths) {
            let is_same = |other: &str| other == path || inputs.host.is_same_inode(other, &path);
            let mut layers = before.layers.iter();
            step.layer = layers.rposition(|layer| layer.path.as_deref().is_some_and(is_same));
            step.path = path;
        }
        let are_loaded = steps.iter().all(|step| step.layer.is_some());
        if are_loaded && picked(&own.data, &before.keys).is_empty() {
            return relisted::build_again(&before, &steps, inputs).map(Some);
        }
        for step in &steps {
            shared.layers.push(Layer {
                path: Some(step.path.clone()),
                file: (!step.reads.0.is_empty()).then(|| step.file.clone()),
                data: step.data.clone(),
                seen: step.seen.clone(),
                result: shared.data.clone(),
            });
        }
        shared.layers.push(Layer {
            data: picked(&own.data, &shared.keys),
            ..Layer::default()
        });
        let search = suspects::Search {
            manifest,
            own: &own.data,
            inherited: &before,
            shared: &shared,
            steps: &steps,
            inputs,
        };
        shared.suspects = search.all(&|| paths_of_secrets(slips), &mut own.warnings);
        Ok(Some(Rc::new(shared)))
    }

    /// Resolves the files in order, over the inherited values.
    fn resolve(
        &self,
        inherited: &Shared,
        own: &mut Resolved,
        inputs: &Inputs<'_>,
        visit: &mut Visit<'_>,
    ) -> Result<(Shared, Vec<Step<'_>>)> {
        let (mut data, mut keys) = (inherited.data.clone(), inherited.keys.clone());
        let mut steps = Vec::new();
        for file in &self.0 {
            let earlier = merge::only_maps(data.clone(), picked(&own.data, &keys));
            let world = slips::world_of_data(file.source(), inputs.facts, inputs.environ)
                .with_earlier_data(earlier.clone());
            let env = Env::timed(&world, inputs.host);
            let resolved = slips::resolve_in(file.source(), &env, inputs.host)?;
            visit(file.source(), &env)?;
            let reads = Reads::of_data(file.root(), inputs.host);
            steps.push(Step {
                file,
                path: String::new(),
                layer: None,
                earlier_keys: keys.clone(),
                seen: if reads.0.is_empty() {
                    Map::new()
                } else {
                    earlier.clone()
                },
                reads: Rc::new(reads),
                data: resolved.data.clone(),
            });
            let entries = layers(file.root()).filter_map(Node::entries).flatten();
            let named = entries.map(|entry| (entry.key.clone(), Value::Null));
            keys = merge::shallow(keys, Map::from_entries(named.collect_small()));
            own.add_rules(&resolved);
            own.levels.extend(resolved.levels);
            own.warnings.extend(resolved.warnings);
            data = merge::only_maps(data, resolved.data);
            Value::Map(data.clone()).check_extent()?;
            let after = merge::only_maps(data.clone(), picked(&own.data, &keys));
            own.warnings
                .extend(stale_read(file, &earlier, &after, inputs.host));
        }
        let own = picked(&own.data, &keys);
        let data = merge::only_maps(data, own.clone());
        let with_external = with_external(&data, inputs);
        let shared = Shared {
            data,
            keys,
            with_external,
            own: merge::only_maps(inherited.own.clone(), own),
            layers: inherited.layers.clone(),
            suspects: Vec::new(),
        };
        Ok((shared, steps))
    }
}

/// Merges the external data of the run over shared values.
pub(super) fn with_external(data: &Map, inputs: &Inputs<'_>) -> Map {
    match inputs.overlay {
        Some(external) => overlay::merged(data, None, &external.data, &external.data),
        None => data.clone(),
    }
}

/// The paths of the `secrets` of the top manifest. The nesting limit of `apply` bounds the recursion.
fn paths_of_secrets(slips: &Slips) -> Vec<String> {
    match (&slips.caller, &slips.manifest) {
        (Some(caller), _) => paths_of_secrets(caller),
        (None, Some((source, directory))) => {
            let files = SecretFile::all_of(source).unwrap_or_default();
            let path_of = |file: &SecretFile| path::resolve(directory, &file.written);
            files.iter().map(path_of).collect_small()
        }
        (None, None) => Vec::new(),
    }
}

/// Merges the shared values over a manifest's own data, for the keys that `own` or `given` has. The
/// other values need no merging, so that all roles use one copy.
pub(super) fn merge_over(own: Map, given: Option<&Map>, shared: &Shared) -> Map {
    let keys = merge::shallow(own.clone(), given.cloned().unwrap_or_default());
    merge::only_maps(own, picked(&shared.data, &keys))
}

/// Warns of the first value in a file's `data` that reads another key which the file changes.
fn stale_read(
    file: &yaml::Document,
    before: &Map,
    after: &Map,
    files: &dyn Files,
) -> Option<Error> {
    for entry in file.root().get("data")?.entries()? {
        for path in &Reads::of_data(&entry.value, files).0 {
            if path.first().is_some_and(|key| **key != *entry.key)
                && suspects::find(before, path) != suspects::find(after, path)
            {
                let text = format!(
                    "{} does not see the {} of its own file: move it to a later file",
                    entry.key,
                    path.join(".")
                );
                return Some(Error::invalid(text).at(entry.site(file)).into_warning());
            }
        }
    }
    None
}

/// The `shared_data` of a manifest as it is written.
pub(crate) fn written(manifest: &Source) -> Option<Value> {
    let document = yaml::read(manifest, &Limits::default()).ok()?;
    Some(document.root().get("ccm")?.get(KEY)?.to_value())
}

/// The entries of `map` whose keys are in `keys`.
pub(super) fn picked(map: &Map, keys: &Map) -> Map {
    let entry = |(key, _): (&Text, _)| Some((key.clone(), map.get(key)?.clone()));
    Map::from_entries(keys.iter().filter_map(entry).collect_small())
}

fn parse(name: &str, bytes: Vec<u8>) -> Result<yaml::Document> {
    let refused = |fault: &str| Error::invalid(format!("{name} {fault}"));
    let encrypted = || refused("is encrypted: list it in `secrets`");
    SecretFile::require_format(name, &bytes)?;
    if SecretFile::is_age(&bytes) {
        return Err(encrypted());
    }
    let text = String::from_utf8(bytes).map_err(|_| refused("is not UTF-8 text"))?;
    let source = Source::of_file(name.into(), text);
    let document = yaml::read(&source, &Limits::default())?;
    let root = document.root();
    let data = root.get("data").or(root.get("overrides"));
    if !data.is_some_and(|data| data.is_null() || data.entries().is_some()) {
        return Err(refused(
            "has no data: write the values below the key `data`",
        ));
    }
    SecretFile::require_decrypted(&source).map_err(|_| encrypted())?;
    Ok(document)
}

pub(super) const KEY: &str = "shared_data";

/// The size of the largest file in bytes.
pub(super) const LARGEST: u64 = 32 << 20;
