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

use super::built::{self, Context, Unit};
use super::overlay::{Sources, with_external};
use super::reads::Reads;
use super::unused_keys::visit_leaves;
use super::{Inputs, SecretFile, relisted, suspects};
use crate::error::{Error, Lint, Result, Severity};
use crate::hiera::{self, Options, Origins, Part, Resolved};
use crate::render::{Env, Layer, Shared, Slips, Target};
use crate::span::Source;
use crate::text::path;
use crate::value::{Map, Text, Value, merge};
use crate::yaml::{self, Entry, Limits, Node};

/// The files that a manifest names in `shared_data`, in order.
#[derive(Debug, Default)]
pub struct SharedFiles(pub(super) Vec<SharedFile>);

/// A file of `shared_data`.
#[derive(Clone, Debug)]
pub(super) struct SharedFile {
    pub(super) yaml: yaml::Document,
    pub(super) hiera: hiera::Document,
    pub(super) path: String,
    /// Whether the manifest names the file by an absolute path.
    pub(super) is_of_target: bool,
    /// The top-level keys that the file has for any machine, without their values.
    pub(super) keys: Map,
    /// What the file reads without seeing any final value: see `built`.
    pub(super) confined_reads: Reads,
    /// The index of the file among the inherited layers, if a caller has loaded it.
    pub(super) layer: Option<usize>,
    /// The final values that the file has read for that caller.
    pub(super) finals: Map,
}

/// A file that was resolved.
#[derive(Clone)]
pub(super) struct Step<'a> {
    pub(super) file: &'a SharedFile,
    pub(super) reads: Rc<Reads>,
    /// The top-level keys of the earlier files.
    pub(super) earlier_keys: Map,
    /// The earlier values that the file has seen.
    pub(super) seen: Map,
    /// The final values that the file has read.
    pub(super) finals: Map,
    /// The values that the file has given.
    pub(super) data: Map,
    /// The slip, if the file has missed a built value of the earlier files.
    pub(super) unseen: Option<Rc<Error>>,
    /// The paths of the values that miss a change of their own file, each with its slip.
    pub(super) stale: Vec<(Vec<String>, Rc<Error>)>,
}

impl Step<'_> {
    /// Whether the file has read the final value at `path`, or of the key above it.
    pub(super) fn has_final(&self, path: &[String]) -> bool {
        path.first()
            .is_some_and(|key| self.finals.get(key).is_some())
    }

    /// Whether the file reads the earlier value at `path`, so that its own value may extend it.
    pub(super) fn extends(&self, path: &[String]) -> bool {
        self.reads.covers(path) && !self.has_final(path)
    }
}

impl SharedFile {
    fn read(listed: &SecretFile, bytes: Vec<u8>) -> Result<Self> {
        let mut yaml = parse(&listed.name, bytes)?;
        let is_of_target = path::is_absolute(&listed.written);
        if is_of_target {
            yaml.leave_tags_to_readers();
        }
        let keys = suspects::entries(&yaml).map(|entry| (entry.key.clone(), Value::Null));
        let confined = is_of_target
            .then(|| yaml.root())
            .or(yaml.root().get("hierarchy"));
        let confined_reads = confined.map(|node| Reads::of_part(Part::Yaml(&yaml, node)));
        Ok(Self {
            hiera: hiera::Document::of_parsed(&yaml)?,
            path: String::new(),
            is_of_target,
            keys: Map::from_entries(keys.collect()),
            confined_reads: confined_reads.unwrap_or_default(),
            layer: None,
            finals: Map::new(),
            yaml,
        })
    }
}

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
            let document = read(&file).and_then(|bytes| SharedFile::read(&file, bytes));
            documents.push(document.map_err(|error| match error.place() {
                Some(_) => error,
                None => error.doing(KEY).at(file.site),
            })?);
        }
        Ok(Self(documents))
    }

    /// Loads the files from the manifest's directory. A check for another machine skips files with
    /// an absolute path, and records them in `target`.
    pub(super) fn beside(
        manifest: &yaml::Document,
        inherited: &Shared,
        inputs: &Inputs<'_>,
        target: Option<&Target>,
    ) -> Result<Self> {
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
        let paths: Vec<String> = files.iter().flat_map(path_of).collect();
        let read = |file: &SecretFile| inputs.host.read(&path_of(file)?, LARGEST);
        let mut loaded = Self::load_listed(files, &read)?;
        for (file, path) in loaded.0.iter_mut().zip(paths) {
            let is_same = |other: &str| other == path || inputs.host.is_same_inode(other, &path);
            let mut layers = inherited.layers.iter();
            file.layer = layers.rposition(|layer| layer.path.as_deref().is_some_and(is_same));
            if let Some(at) = file.layer {
                file.finals = inherited.layers[at].finals.clone();
            }
            file.path = path;
        }
        Ok(loaded)
    }

    /// Lets the expressions in values with the tag `!unsafe` be evaluated.
    pub(super) fn ignore_unsafe_tags(&mut self) -> Result<()> {
        for file in &mut self.0 {
            file.yaml = file.yaml.without_unsafe_tags();
            file.hiera = hiera::Document::of_parsed(&file.yaml)?;
        }
        Ok(())
    }

    /// The texts of the files.
    pub fn sources(&self) -> impl Iterator<Item = &Source> {
        self.documents().map(yaml::Document::source)
    }

    pub(super) fn documents(&self) -> impl Iterator<Item = &yaml::Document> {
        self.0.iter().map(|file| &file.yaml)
    }

    /// The keys that the values of the files name.
    pub(super) fn reads(&self) -> Reads {
        let mut reads = Reads::default();
        self.documents().for_each(|file| reads.add_values(file));
        reads
    }

    /// Resolves the document that lists these files as a run does, with `inputs.overlay` over it.
    /// `origins` gets those of the files and of the document. If the data `lacks_secrets`, a value
    /// that cannot be built is null.
    ///
    /// # Errors
    /// If the document or a file cannot be resolved.
    pub fn resolve_top(
        &self,
        document: &hiera::Document,
        inputs: &Inputs<'_>,
        origins: Option<&mut Origins>,
        lacks_secrets: bool,
    ) -> Result<Resolved> {
        let context = Context {
            inputs,
            sources: &Sources::new(inputs, None),
            inherited: &Shared::default(),
            is_open: lacks_secrets,
        };
        let slips = Rc::default();
        let mut own = if document.is_manifest() {
            Unit::of_manifest(document, &self.0, inputs, &slips)?
        } else {
            let world = built::sandbox(None, inputs, &slips);
            let env = Env::timed(&world, inputs.host);
            let draft = document.draft(&env, &Options::default(), Some(inputs.host), None)?;
            Unit::new(draft, slips)
        };
        if document.source().is_private() {
            inputs.host.add_private(&own.data().clone().into());
        }
        let units = context.build(&mut own, &self.0)?;
        if let Some(origins) = origins {
            let secrets = inputs.host.private_values();
            for unit in units.iter().chain([&own]) {
                origins.replace(Origins::of_draft(&unit.draft, &secrets));
            }
        }
        let (shared, _) = self.merge(units, &mut own, context)?;
        let mut resolved = own.draft.resolved;
        resolved.warnings.extend(own.warnings_of_files);
        resolved.flaws.extend(&own.flaws_of_files.list);
        if let Some(overlay) = inputs.overlay {
            resolved.flaws.extend(&overlay.flaws.list);
        }
        resolved.warn_of_flaws();
        context.merge_sources(&mut resolved, Some(&shared));
        Ok(resolved)
    }

    /// Finishes `own`, the manifest's data, and adds the rules, levels and warnings of the files to
    /// it. Returns the values that the manifest shares with its roles.
    pub(super) fn share<'a>(
        &'a self,
        manifest: &yaml::Document,
        inherited: Option<Rc<Shared>>,
        own: &mut Unit<'a>,
        context: Context<'_>,
        slips: &Slips,
    ) -> Result<Option<Rc<Shared>>> {
        if self.0.is_empty() {
            return context.build(own, &[]).map(|_| inherited);
        }
        let (before, inputs) = (inherited.unwrap_or_default(), context.inputs);
        let are_loaded = self.0.iter().all(|file| file.layer.is_some());
        if are_loaded && picked(own.data(), &before.keys).is_empty() {
            let finals = self.0.iter().map(|file| file.finals.clone());
            let as_before = Context {
                sources: &Sources::replacing(finals.fold(Map::new(), merge::shallow)),
                ..context
            };
            let units = as_before.build(&mut Unit::empty(), &self.0)?;
            let (_, steps) = self.merge(units, own, context)?;
            let shared = relisted::build_again(&before, &steps, context)?;
            let context = Context {
                inherited: &shared,
                ..context
            };
            context.build(own, &[])?;
            return Ok(Some(shared));
        }
        let fixed = own.data().clone();
        let units = context.build(own, &self.0)?;
        let (mut shared, steps) = self.merge(units, own, context)?;
        for step in &steps {
            shared.layers.push(Layer {
                path: Some(step.file.path.clone()),
                file: (!step.reads.0.is_empty()).then(|| step.file.yaml.clone()),
                data: step.data.clone(),
                seen: step.seen.clone(),
                fixed: Map::new(),
                finals: step.finals.clone(),
                result: shared.data.clone(),
            });
        }
        let (own, warnings) = (&own.draft.resolved, &mut own.warnings_of_files);
        shared.layers.push(Layer {
            data: picked(&own.data, &shared.keys),
            fixed,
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
        shared.suspects = search.all(&|| paths_of_secrets(slips), warnings);
        Ok(Some(Rc::new(shared)))
    }

    /// Merges the resolved files in order, over the inherited values. The manifest's flaws join
    /// those of the files.
    fn merge(
        &self,
        units: Vec<Unit<'_>>,
        manifest: &mut Unit<'_>,
        context: Context<'_>,
    ) -> Result<(Shared, Vec<Step<'_>>)> {
        let inherited = context.inherited;
        let (mut data, mut keys) = (inherited.data.clone(), inherited.keys.clone());
        let (own, mut built_keys) = (&mut manifest.draft.resolved, inherited.built_keys.clone());
        let mut merged = merge::only_maps(data.clone(), picked(&own.data, &keys));
        let (mut steps, warnings) = (Vec::new(), &mut manifest.warnings_of_files);
        for (file, unit) in self.0.iter().zip(units) {
            let reads = Reads::of_part(Part::Yaml(&file.yaml, file.yaml.root()));
            let unseen = unit.missed_value(&merged);
            warnings.extend(unseen.as_ref().map(Error::copy));
            let mut step = Step {
                unseen: unseen.map(Rc::new),
                stale: Vec::new(),
                file,
                earlier_keys: keys.clone(),
                seen: if reads.0.is_empty() {
                    Map::new()
                } else {
                    merged
                },
                finals: unit.finals(),
                reads: Rc::new(reads),
                data: unit.data().clone(),
            };
            unit.built_keys.iter().for_each(|key| built_keys.add(key));
            keys = merge::shallow(keys, file.keys.clone());
            let resolved = unit.draft.resolved;
            own.add_rules(&resolved);
            (manifest.flaws_of_files).merge(&data, &resolved.data, &resolved.flaws);
            own.levels.extend(resolved.levels);
            warnings.extend(resolved.warnings);
            data = merge::only_maps(data, resolved.data);
            Value::Map(data.clone()).check_extent()?;
            merged = merge::only_maps(data.clone(), picked(&own.data, &keys));
            step.stale = stale_reads(&step, &merged);
            warnings.extend(step.stale.iter().map(|(_, slip)| slip.copy()));
            steps.push(step);
        }
        // The manifest's own values win over those of its files.
        let of_manifest = core::mem::take(&mut own.flaws);
        (manifest.flaws_of_files).merge(&data, &own.data, &of_manifest);
        for key in manifest
            .built_keys
            .iter()
            .filter(|key| keys.get(key).is_some())
        {
            built_keys.add(key);
        }
        let shared = Shared {
            with_external: with_external(&merged, context.inputs.external()),
            own: merge::only_maps(inherited.own.clone(), picked(&own.data, &keys)),
            data: merged,
            keys,
            built_keys,
            layers: inherited.layers.clone(),
            suspects: Vec::new(),
        };
        Ok((shared, steps))
    }
}

/// The paths of the `secrets` of the top manifest. The nesting limit of `apply` bounds the recursion.
fn paths_of_secrets(slips: &Slips) -> Vec<String> {
    match (&slips.caller, &slips.manifest) {
        (Some(caller), _) => paths_of_secrets(caller),
        (None, Some((source, directory))) => {
            let files = SecretFile::all_of(source).unwrap_or_default();
            let path_of = |file: &SecretFile| path::resolve(directory, &file.written);
            files.iter().map(path_of).collect()
        }
        (None, None) => Vec::new(),
    }
}

/// The values in a file's `data` that read the earlier value of another key, although the file
/// changes that key.
fn stale_reads(step: &Step<'_>, after: &Map) -> Vec<(Vec<String>, Rc<Error>)> {
    let (file, mut found) = (&step.file.yaml, Vec::new());
    let is_earlier = |key: &str| step.file.is_of_target || step.earlier_keys.get(key).is_some();
    let mut visit = |own: &[String], entry: &Entry| {
        let is_stale = |path: &Vec<String>| {
            path.first()
                .is_some_and(|key| *key != own[0] && is_earlier(key))
                && !step.has_final(path)
                && suspects::find(&step.seen, path) != suspects::find(after, path)
        };
        let mut reads = Reads::of_part(Part::Yaml(file, &entry.value)).0.into_iter();
        if let Some(path) = reads.find(is_stale).filter(|_| found.len() < MOST_WARNINGS) {
            let text = format!(
                "{} does not see the {} of its own file: move it to a later file",
                own.join("."),
                path.join(".")
            );
            let slip = Error::invalid(text)
                .at(entry.site(file))
                .named(Lint::EarlierValue);
            found.push((own.to_vec(), Rc::new(slip.with_severity(Severity::Warning))));
        }
    };
    let data = file.root().get("data").filter(|_| !step.reads.0.is_empty());
    for entry in data.and_then(Node::entries).unwrap_or_default() {
        visit_leaves(entry, &mut Vec::new(), &mut visit);
    }
    found
}

/// The `shared_data` of a manifest as it is written.
pub(crate) fn written(manifest: &Source) -> Option<Value> {
    let document = yaml::read(manifest, &Limits::default()).ok()?;
    Some(document.root().get("ccm")?.get(KEY)?.to_value())
}

/// The entries of `map` whose keys are in `keys`.
pub(super) fn picked(map: &Map, keys: &Map) -> Map {
    let entry = |(key, _): (&Text, _)| Some((key.clone(), map.get(key)?.clone()));
    Map::from_entries(keys.iter().filter_map(entry).collect())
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

/// The maximum number of stale reads that are reported for one file.
const MOST_WARNINGS: usize = 100;

/// The size of the largest file in bytes.
pub(super) const LARGEST: u64 = 32 << 20;
