//! `ccm.shared_data`: files of data whose values reach a manifest and all its roles.
//!
//! The manifest that names the files resolves them once, and its own data wins over them. A role
//! gets the result from its caller's world, and there the result wins over the role's own data.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::reads::Reads;
use super::unused_keys::layers;
use super::{Inputs, SecretFile, overlay, slips};
use crate::collect::CollectSmall;
use crate::error::{Error, Result};
use crate::hiera::Resolved;
use crate::host::Files;
use crate::render::{Env, Shared};
use crate::span::Source;
use crate::value::{Map, Text, Value, merge};
use crate::yaml::{self, Limits, Node};

/// The files that a manifest names in `shared_data`, in order.
#[derive(Debug, Default)]
pub struct SharedFiles(pub(super) Vec<yaml::Document>);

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
        let mut documents = Vec::new();
        for file in SecretFile::listed(manifest, KEY)? {
            let document = read(&file).and_then(|bytes| parse(&file.name, bytes));
            documents.push(document.map_err(|error| match error.place() {
                Some(_) => error,
                None => error.doing(KEY).at(file.site),
            })?);
        }
        Ok(Self(documents))
    }

    /// Loads the files from the manifest's directory.
    pub(super) fn beside(manifest: &yaml::Document, inputs: &Inputs<'_>) -> Result<Self> {
        Self::load(manifest, &|file| {
            inputs
                .host
                .read(&file.path(inputs.directory, inputs.unpacked)?, LARGEST)
        })
    }

    /// The texts of the files.
    pub fn sources(&self) -> impl Iterator<Item = &Source> {
        self.0.iter().map(yaml::Document::source)
    }

    /// Puts the data of the files below `own`, the data of a top manifest.
    ///
    /// # Errors
    /// If a file cannot be resolved, or `visit` fails.
    pub fn merge_below(
        &self,
        own: &mut Resolved,
        inputs: &Inputs<'_>,
        visit: &mut Visit<'_>,
    ) -> Result<()> {
        if let Some(shared) = self.resolve(None, own, inputs, visit)? {
            own.data = merge::shallow(own.data.clone(), shared.data.clone());
        }
        Ok(())
    }

    /// Returns the values that a manifest shares with its roles. Adds the rules, levels and warnings
    /// of the files to `own`, the manifest's data.
    pub(super) fn resolve(
        &self,
        inherited: Option<Rc<Shared>>,
        own: &mut Resolved,
        inputs: &Inputs<'_>,
        visit: &mut Visit<'_>,
    ) -> Result<Option<Rc<Shared>>> {
        if self.0.is_empty() {
            return Ok(inherited);
        }
        let Shared {
            mut data, mut keys, ..
        } = inherited.as_deref().cloned().unwrap_or_default();
        for file in &self.0 {
            let earlier = merge::only_maps(data.clone(), picked(&own.data, &keys));
            let world = slips::world_of_data(file.source(), inputs.facts, inputs.environ)
                .with_earlier_data(earlier);
            let env = Env::timed(&world, inputs.host);
            let resolved = slips::resolve_in(file.source(), &env, inputs.host)?;
            visit(file.source(), &env)?;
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
                .extend(stale_read(file, world.data(), &after.into(), inputs.host));
        }
        let data = merge::only_maps(data, picked(&own.data, &keys));
        let with_external = match inputs.overlay {
            Some(external) => overlay::merged(&data, None, &external.data, &external.data),
            None => data.clone(),
        };
        Ok(Some(Rc::new(Shared {
            data,
            keys,
            with_external,
        })))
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
    before: &Value,
    after: &Value,
    files: &dyn Files,
) -> Option<Error> {
    fn at<'a>(data: &'a Value, path: &[String]) -> Option<&'a Value> {
        path.iter()
            .try_fold(data, |map, key| map.as_map()?.get(key))
    }
    for entry in file.root().get("data")?.entries()? {
        for path in &Reads::of_data(&entry.value, files).0 {
            if path.first().is_some_and(|key| **key != *entry.key)
                && at(before, path) != at(after, path)
            {
                let text = format!(
                    "{} does not see the {} of its own file: move it to a later file",
                    entry.key,
                    path.join(".")
                );
                return Some(Error::invalid(text).at(entry.site(file)).into_doubt());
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
fn picked(map: &Map, keys: &Map) -> Map {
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
