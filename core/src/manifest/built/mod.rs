//! Resolves a manifest's data and its shared files, whose values may be built from each other.
//!
//! First each document is resolved in order, and a value that needs a later result is postponed.
//! Then `evaluate` builds these values, each once and after the top-level keys that it reads.
//!
//! | the reader | sees in `Data` |
//! |---|---|
//! | a value of the manifest | the *final* value of any other key |
//! | a value of a shared file | the *earlier* value of its own key and of the earlier files' keys; the final value of the other keys of its file, of the manifest and of the secrets |
//! | a level of a shared file, or a file with an absolute path | the earlier values as they are without any final value, so that no secret reaches them |
//! | a level of the manifest | nothing |
//!
//! An earlier value is that of the files before the reader, with the manifest's value over it. A key
//! for which those files have no value is only *declared*. A value of a shared file gets its final
//! value too, unless that would close a circle: see `graph`.

mod evaluate;
mod graph;
mod order;

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::overlay::Sources;
use super::reads::Reads;
use super::shared::{SharedFile, picked};
use super::suspects::differ_at;
use super::{Inputs, slips};
use crate::error::{Error, Lint, Result};
use crate::hiera::{self, Draft, Options, Privacy, Resolved, Trail, Written};
use crate::names::Fuel;
use crate::render::{Env, Flaws, Shared, Slips, World};
use crate::span::{Source, Span};
use crate::value::{Map, NameMap, NameSet, Text, Value, merge};

/// What the documents of one manifest are resolved with.
#[derive(Clone, Copy)]
pub(super) struct Context<'a> {
    pub(super) inputs: &'a Inputs<'a>,
    /// The sources that win over the documents.
    pub(super) sources: &'a Sources,
    pub(super) inherited: &'a Shared,
    /// Whether this is a check that lacks some data of the target.
    pub(super) is_open: bool,
}

/// A manifest or a shared file while it is resolved.
pub(super) struct Unit<'a> {
    pub(super) draft: Draft,
    /// For the manifest: the built values of all documents, in the order of their evaluation.
    pub(super) built: Vec<Built>,
    /// For the manifest: the flaws of its shared files, with its own over them.
    pub(super) flaws_of_files: Flaws,
    finals: NameMap<Value>,
    /// The keys whose values depend on a final value.
    pub(super) built_keys: NameSet,
    /// For the manifest: the warnings about its shared files.
    pub(super) warnings_of_files: Vec<Error>,
    slips: Rc<Slips>,
    postponed: NameMap<Vec<Written<'a>>>,
    /// `None` for the manifest.
    view: Option<View<'a>>,
}

/// A template that has read other data.
pub(super) struct Built {
    pub(super) path: Vec<String>,
    pub(super) template: Text,
    /// The top-level values that the template names, as it has seen them.
    pub(super) seen: Map,
}

/// What the values of a shared file can see.
struct View<'a> {
    file: &'a SharedFile,
    /// The top-level keys that the earlier files have for any machine.
    earlier_keys: Map,
    /// The top-level values of the earlier files, with `true` for each postponed value.
    earlier_values: Map,
    /// The earlier values without any final value.
    confined: Map,
    /// The data of the manifest, and that of the secrets. Only their keys matter.
    outer: [Map; 2],
}

impl Built {
    fn new(trail: &Trail<'_>, template: &str, reads: &Reads, data: &Map) -> Self {
        let keys = reads.0.iter().filter_map(|path| path.first());
        let entries = keys.filter_map(|key| Some((key.as_str().into(), data.get(key)?.clone())));
        Self {
            path: trail.path(),
            template: template.into(),
            seen: Map::from_entries(entries.collect()),
        }
    }
}

impl View<'_> {
    /// Whether a value of the key `reader` gets the final value of `key`.
    fn sees_final(&self, reader: &str, key: &str) -> bool {
        let has = |data: &Map| data.get(key).is_some();
        let is_new = has(&self.file.keys) || self.outer.iter().any(has);
        key != reader && (has(&self.file.finals) || (is_new && !has(&self.earlier_keys)))
    }

    /// Whether the earlier files have `key` without a value, and `reader` is another key.
    fn is_declared(&self, reader: &str, key: &str) -> bool {
        let value = self.earlier_values.get(key);
        key != reader
            && self.earlier_keys.get(key).is_some()
            && value.is_none_or(|value| *value == Value::Null)
    }
}

impl<'a> Unit<'a> {
    /// Stands for the manifest where files are resolved alone.
    pub(super) fn empty() -> Self {
        Self::new(Draft::new(Source::anonymous("")), Rc::default())
    }

    pub(super) fn new(draft: Draft, slips: Rc<Slips>) -> Self {
        Self {
            draft,
            built: Vec::new(),
            flaws_of_files: Flaws::default(),
            finals: NameMap::default(),
            built_keys: NameSet::default(),
            warnings_of_files: Vec::new(),
            slips,
            postponed: NameMap::default(),
            view: None,
        }
    }

    /// Begins to resolve a manifest that lists `files`. The slips of its data go to `slips`.
    pub(super) fn of_manifest(
        document: &'a hiera::Document,
        files: &[SharedFile],
        inputs: &Inputs<'_>,
        slips: &Rc<Slips>,
    ) -> Result<Self> {
        let must_wait = |_: &str, reads: &Reads| !reads.0.is_empty();
        Self::begin(document, None, files, inputs, slips, &must_wait)
    }

    /// Resolves a document that sees `data`, apart from the values that `must_wait`.
    fn begin(
        document: &'a hiera::Document,
        data: Option<&Map>,
        later: &[SharedFile],
        inputs: &Inputs<'_>,
        slips: &Rc<Slips>,
        must_wait: &dyn Fn(&str, &Reads) -> bool,
    ) -> Result<Self> {
        let (mut postponed, fuel) = (NameMap::<Vec<_>>::default(), Fuel::new());
        let has_confined_reader = later.iter().any(|file| !file.confined_reads.0.is_empty());
        let mut privacy = Privacy::new(inputs.host, None);
        let mut built = Vec::new();
        let mut postpone = |written: Written<'a>| {
            let reads = Reads::of_part(written.part);
            let waits = must_wait(written.key, &reads);
            if let Some(data) = data.filter(|_| !waits && !reads.0.is_empty()) {
                let mut note = |_, text: &str, trail: &Trail<'_>| {
                    built.push(Built::new(trail, text, &reads, data));
                    Ok(Value::Null)
                };
                _ = written.part.expand("", written.key, &mut note);
            }
            waits.then(|| {
                postponed.entry(written.key.clone()).push(written);
                let now = || try_now(written, data, inputs, &fuel, &mut privacy);
                has_confined_reader.then(now).flatten().unwrap_or_default()
            })
        };
        let world = sandbox(data, inputs, slips);
        let env = Env::timed(&world, inputs.host);
        let host = Some(inputs.host);
        let draft = document.draft(&env, &Options::default(), host, Some(&mut postpone))?;
        privacy.publish(inputs.host);
        Ok(Self {
            postponed,
            built,
            ..Self::new(draft, slips.clone())
        })
    }

    pub(super) fn data(&self) -> &Map {
        &self.draft.resolved.data
    }

    /// The final values that the document has read, by their top-level keys.
    pub(super) fn finals(&self) -> Map {
        let entries = self
            .finals
            .iter()
            .map(|(key, value)| (key.clone(), value.clone()));
        Map::from_entries(entries.collect())
    }

    /// Turns the slips of a shared file into its warnings.
    fn report_slips(&mut self, inputs: &Inputs<'_>) -> Result<()> {
        let found = self.slips.take();
        if found.is_empty() {
            return Ok(());
        }
        let world = sandbox(None, inputs, &self.slips);
        let start = self.draft.source.at(Span::point(0));
        let warnings = &mut self.draft.resolved.warnings;
        slips::warn(found, &world, &start, inputs.host, warnings)
    }

    /// Warns if a level, or a file with an absolute path, has missed a part of the `earlier` values.
    pub(super) fn missed_value(&self, earlier: &Map) -> Option<Error> {
        let view = self.view.as_ref()?;
        let mut paths = view.file.confined_reads.0.iter();
        let path = paths.find(|path| differ_at(&view.confined, earlier, path))?;
        let name = path.first().map_or("Data", String::as_str);
        let text = format!(
            "{name} is built from other data, which a level or a file with an absolute path cannot \
             see: set it to a fixed value"
        );
        let source = &self.draft.source;
        let at = source.text().find(&[".", name].concat()).unwrap_or(0);
        let site = source.at(Span::point(at));
        Some(Error::invalid(text).at(site).named(Lint::UnseenValue))
    }
}

impl Context<'_> {
    /// Finishes the manifest, and returns its resolved `files`.
    pub(super) fn build<'a>(
        self,
        manifest: &mut Unit<'a>,
        files: &'a [SharedFile],
    ) -> Result<Vec<Unit<'a>>> {
        let mut units = self.begin_files(manifest, files)?;
        for unit in &mut units {
            manifest.built.append(&mut unit.built);
        }
        let mut all: Vec<_> = [manifest].into_iter().chain(&mut units).collect();
        if all.iter().any(|unit| !unit.postponed.is_empty()) {
            evaluate::all(&mut all, self)?;
            for unit in &mut units {
                unit.report_slips(self.inputs)?;
            }
        }
        Ok(units)
    }

    /// Merges the data and the rules of the other sources over those of a manifest.
    pub(super) fn merge_sources(self, own: &mut Resolved, shared: Option<&Shared>) {
        self.sources.merge(own, shared);
        if let Some(overlay) = self.inputs.overlay {
            own.add_rules(overlay);
        }
    }

    /// The inherited values as they are without any final value. This resolves the callers' files
    /// again, so it is only done if one of the `files` needs a built key in that form.
    fn confined_of_callers(self, files: &[SharedFile]) -> Result<Map> {
        let (inputs, built, mut data) = (self.inputs, &self.inherited.built_keys, Map::new());
        let mut reads = files.iter().flat_map(|file| &file.confined_reads.0);
        if !reads.any(|path| {
            path.first()
                .map_or(!built.is_empty(), |key| built.contains(key))
        }) {
            return Ok(data);
        }
        let layers = &self.inherited.layers;
        for (at, layer) in layers.iter().enumerate() {
            let manifest = layers[at..].iter().find(|layer| layer.path.is_none());
            let own = picked(&manifest.unwrap_or(layer).fixed, &data);
            let with_own = merge::only_maps(data.clone(), own);
            data = match &layer.file {
                Some(file) => {
                    let seen = self.with_confined(&layer.seen, &with_own);
                    let (file, slips) = (hiera::Document::of_parsed(file)?, Rc::default());
                    let unit =
                        Unit::begin(&file, Some(&seen), files, inputs, &slips, &|_, _| true)?;
                    merge::only_maps(data, unit.data().clone())
                }
                None if layer.path.is_some() => merge::only_maps(data, layer.data.clone()),
                None => with_own,
            };
        }
        Ok(data)
    }

    /// Replaces the values in `data` that the callers have built by those of `confined`.
    fn with_confined(self, data: &Map, confined: &Map) -> Map {
        let mut result = data.clone();
        for key in self
            .inherited
            .built_keys
            .iter()
            .filter(|key| data.get(key).is_some())
        {
            result.insert(key.clone(), confined.get(key).cloned().unwrap_or_default());
        }
        result
    }

    fn begin_files<'a>(
        self,
        manifest: &Unit<'a>,
        files: &'a [SharedFile],
    ) -> Result<Vec<Unit<'a>>> {
        let (inputs, inherited, mut units) = (self.inputs, self.inherited, Vec::new());
        if files.is_empty() {
            return Ok(units);
        }
        let secrets = inputs.external().and_then(Map::secrets);
        let mut data = self.with_confined(&inherited.data, &self.confined_of_callers(files)?);
        let (mut keys, mut values) = (inherited.keys.clone(), inherited.data.clone());
        // The keys whose earlier values are not known yet.
        let mut waiting = inherited.built_keys.clone();
        manifest.postponed.keys().for_each(|key| waiting.add(key));
        for (at, file) in files.iter().enumerate() {
            let view = View {
                file,
                confined: merge::only_maps(data.clone(), picked(manifest.data(), &keys)),
                earlier_keys: keys.clone(),
                earlier_values: values.clone(),
                outer: [
                    manifest.data().clone(),
                    secrets.cloned().unwrap_or_default(),
                ],
            };
            let is_pending = |reader: &str, path: &[String]| match path.first() {
                // The manifest may replace the reader.
                _ if manifest.data().get(reader).is_some() => true,
                Some(key) if keys.get(key).is_none() || waiting.contains(key) => true,
                Some(key) => view.sees_final(reader, key) || view.is_declared(reader, key),
                None => !waiting.is_empty() || keys.is_empty(),
            };
            let must_wait = |reader: &str, reads: &Reads| {
                !file.is_of_target && reads.0.iter().any(|path| is_pending(reader, path))
            };
            let mut slips = slips::of_data(
                file.yaml.source(),
                inputs.facts,
                inputs.environ,
                Some(&manifest.slips),
            );
            slips.secret_reads = manifest.slips.secret_reads.clone();
            let slips = Rc::new(slips);
            let mut marks = Flaws::default();
            marks.of_machine.merge(&manifest.slips.reads.given);
            for earlier in units.iter().chain([manifest]) {
                let flaws = &earlier.draft.resolved.flaws;
                marks.of_machine.merge(&flaws.of_machine);
                // A level may print a number of the earlier values.
                if !file.confined_reads.0.is_empty() {
                    marks.extend(&flaws.list);
                }
            }
            let seen = slips.reads.watch_map(view.confined.clone(), marks, None);
            let (seen, later) = (Some(&seen), &files[at + 1..]);
            let mut unit = Unit::begin(&file.hiera, seen, later, inputs, &slips, &must_wait)?;
            unit.report_slips(inputs)?;
            if file.is_of_target {
                unit.draft.resolved.flaws.assign_to_machine(&file.keys);
            }
            unit.view = Some(view);
            if !later.is_empty() {
                let mut own = unit.data().clone();
                for key in unit.postponed.keys() {
                    waiting.add(key);
                    own.insert(key.clone(), true);
                }
                values = merge::shallow(values, own);
                keys = merge::shallow(keys, file.keys.clone());
                data = merge::only_maps(data, unit.data().clone());
                Value::Map(data.clone()).check_extent()?;
            }
            units.push(unit);
        }
        Ok(units)
    }
}

/// The result that a postponed value has with `data` alone, if that is enough for it.
fn try_now(
    written: Written<'_>,
    data: Option<&Map>,
    inputs: &Inputs<'_>,
    fuel: &Fuel,
    privacy: &mut Privacy,
) -> Option<Value> {
    let world = sandbox(data, inputs, &Rc::default());
    let env = Env::timed(&world, inputs.host);
    let mut evaluate = |_, text: &str, _: &Trail<'_>| {
        let evaluate = || env.data_value(text, fuel);
        let (mut value, is_secret) = privacy.observe("", text, &world, evaluate);
        if is_secret {
            value = privacy.guard(text, value);
        }
        let has_nil = !world.take_nils().is_empty();
        Ok(value.ok().filter(|_| !has_nil).unwrap_or_default())
    };
    written.part.expand("", written.key, &mut evaluate).ok()
}

/// The world of expressions that see the facts, the environment and `data`.
pub(super) fn sandbox(data: Option<&Map>, inputs: &Inputs<'_>, slips: &Rc<Slips>) -> World {
    let world = World::sandbox(inputs.facts.clone())
        .with_environ(inputs.environ.clone())
        .with_slips(slips.clone());
    match data {
        Some(data) => world.with_earlier_data(data.clone()),
        None => world,
    }
}
