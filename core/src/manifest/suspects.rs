//! Finds values of `shared_data` that are probably not what their author meant.
//!
//! A value is a suspect if it is built from a key that changes later, if a role replaces its
//! caller's own value or resets that of a later file, or if it belongs to a file that only a shared
//! file lists. Nothing is reported here: `render::watch` does that when a resource reads a suspect.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::reads::{Reads, first_argument};
use super::shared::{self, SharedFile, Step, picked};
use super::unused_keys::layers;
use super::{Inputs, SecretFile, slips};
use crate::error::{Error, Lint, Severity};
use crate::hiera::{self, Part};
use crate::render::{Env, Flaws, Layer, Mark, Shared, Slip, Suspect};
use crate::span::Source;
use crate::text::path;
use crate::value::{ITEM, Map, NameMap, NameSet, Text, Value, merge};
use crate::yaml::{self, Entry, Node};

/// Adds the suspects that a manifest's final `data` has to its `flaws`. `given` is the `data` of the
/// manifest's `apply`, and `is_open` says that a check lacks some data.
pub(super) fn add_flaws(
    data: &Map,
    shared: &Shared,
    given: Option<&Map>,
    is_open: bool,
    flaws: &mut Flaws,
) {
    let is_in_effect = |suspect: &&Rc<Suspect>| {
        let value = find(data, &suspect.path);
        let is_given = given.is_some_and(|given| find(given, &suspect.path).is_some());
        value != suspect.meant.as_ref()
            && match &suspect.used {
                // A mistake remains if the `apply` passes the same value to the role.
                Some(used) => value == Some(used) && (!is_given || suspect.error.lint().is_none()),
                None => !is_given,
            }
    };
    for suspect in shared.suspects.iter().filter(is_in_effect) {
        let (path, mut slip) = (&suspect.path, Slip::new(suspect.error.copy()));
        slip.is_open = is_open && slip.error.lint().is_none();
        let used = find(data, path);
        let Some(fields) = different_fields(used, suspect.meant.as_ref()) else {
            flaws.add(path.clone(), Mark::Suspect(used.cloned()), slip);
            continue;
        };
        for (key, value) in fields {
            let path = [path, &[ITEM.into(), String::from(&**key)][..]].concat();
            flaws.add(path, Mark::Suspect(value.cloned()), slip.copy());
        }
    }
}

/// The fields in which two lists of maps differ, with their values in `used`. `None` if they differ
/// in another way.
fn different_fields<'v>(
    used: Option<&'v Value>,
    meant: Option<&'v Value>,
) -> Option<Vec<(&'v Text, Option<&'v Value>)>> {
    let (used, meant, mut fields) = (used?.as_list()?, meant?.as_list()?, Vec::new());
    for (used, meant) in used.iter().zip(meant).filter(|(used, meant)| used != meant) {
        let (used, meant) = (used.as_map()?, meant.as_map()?);
        for (key, _) in used.iter().chain(meant.iter()) {
            let field = (key, used.get(key));
            if field.1 != meant.get(key) && !fields.contains(&field) {
                fields.push(field);
            }
        }
    }
    (used.len() == meant.len()).then_some(fields)
}

/// The search in the shared files of one manifest.
pub(super) struct Search<'a> {
    pub(super) manifest: &'a yaml::Document,
    /// The manifest's own data.
    pub(super) own: &'a Map,
    pub(super) inherited: &'a Shared,
    /// The values that the files have given.
    pub(super) shared: &'a Shared,
    pub(super) steps: &'a [Step<'a>],
    pub(super) inputs: &'a Inputs<'a>,
}

/// The files, resolved again as if each could see the sources that follow it.
struct Rebuilt<'a> {
    steps: Vec<Step<'a>>,
    /// The values that the manifest would get.
    data: Map,
}

impl<'a> Search<'a> {
    /// The inherited and the new suspects, sorted by path. Adds warnings about files that cannot be
    /// searched. `secrets` gives the paths of the run's files of secrets.
    pub(super) fn all(
        &self,
        secrets: &dyn Fn() -> Vec<String>,
        warnings: &mut Vec<Error>,
    ) -> Vec<Rc<Suspect>> {
        let mut found = Vec::new();
        let reset = self.add_reset(&mut found);
        let replaced = self.add_lost(&mut found);
        self.add_built(&reset, &replaced, &mut found);
        for step in self.steps {
            self.add_unseen(step, &mut found);
            found.extend(step.stale.iter().map(|(path, error)| Suspect {
                used: find(&step.data, path).cloned(),
                path: path.clone(),
                meant: None,
                error: error.copy().with_severity(Severity::FailsRun),
            }));
        }
        self.add_unlisted(secrets, &mut found, warnings);
        for suspect in &mut found {
            suspect
                .error
                .limit_severity(ceiling(self.steps.iter().map(|step| step.file)));
        }
        let mut all = NameMap::default();
        let inherited = self.inherited.suspects.iter().cloned();
        for suspect in inherited.chain(found.into_iter().map(Rc::new)) {
            // Such keys have the same order as their paths.
            all.insert(suspect.path.join("\0").into(), suspect);
        }
        all.iter().map(|(_, suspect)| Rc::clone(suspect)).collect()
    }

    /// Adds the values that would differ if their file could see the final data, and the
    /// callers' values that are `reset` or `replaced`.
    fn add_built(&self, reset: &Map, replaced: &Map, suspects: &mut Vec<Suspect>) {
        if self.steps.iter().all(|step| step.reads.0.is_empty()) {
            return;
        }
        let (none, external) = (Map::new(), self.external());
        let lost = merge::only_maps(reset.clone(), replaced.clone());
        let own = merge::only_maps(self.own.clone(), lost.clone());
        let own = merge::only_maps(own, self.inputs.given.unwrap_or(&none).clone());
        let meant = self.rebuild(&own, &external, true);
        if (self.steps.iter().zip(&meant.steps)).all(|(step, again)| step.data == again.data) {
            return;
        }
        let secrets = external.secrets().unwrap_or(&none);
        let certain = self.rebuild(self.own, secrets, false);
        // For each key that is built, the key at the start of its chain.
        let mut causes = NameMap::<Vec<String>>::default();
        // The keys that are built from a list which only grows afterwards.
        let mut copies = NameSet::default();
        for (step, again) in self.steps.iter().zip(&meant.steps) {
            let changed = |node: &Node| {
                let reads = Reads::of_part(Part::Yaml(&step.file.yaml, node)).0;
                (reads.into_iter()).find(|path| is_changed(step, again, path))
            };
            let of_levels = step.file.yaml.root().get("hierarchy").and_then(changed);
            let mut done = NameSet::default();
            for entry in entries(&step.file.yaml) {
                // Many overrides can have one key.
                if done.contains(&entry.key) {
                    continue;
                }
                let Some(cause) = changed(&entry.value).or_else(|| of_levels.clone()) else {
                    continue;
                };
                done.insert(entry.key.clone());
                let first = cause.first().and_then(|key| causes.get(key));
                let is_of_copy = cause.first().is_some_and(|key| copies.contains(key));
                let cause = first.cloned().unwrap_or(cause);
                for path in differences(&step.data, &again.data, &entry.key) {
                    let used = find(&self.shared.data, &path);
                    if used == find(&meant.data, &path) || external_replaces(&external, &path) {
                        continue;
                    }
                    causes.insert(entry.key.clone(), cause.clone());
                    let is_certain = used != find(&certain.data, &path);
                    let has_cause = |data| find(data, &cause).is_some();
                    let slip = |reason: &str| {
                        let cause = Some(cause.join(".")).filter(|name| !name.is_empty());
                        let cause = cause.as_deref().unwrap_or("a key");
                        let text = format!("{} is built from {cause}, {reason}", path.join("."));
                        Error::invalid(text).at(entry.site(&step.file.yaml))
                    };
                    let (error, is_error) = match (is_certain, has_cause(secrets)) {
                        (true, true) => (slip(BY_SECRET), true),
                        (true, false) => (slip(BY_MANIFEST), true),
                        (false, _) if has_cause(&lost) => {
                            (slip(BY_ROLE).named(Lint::RoleResetsValue), has_cause(reset))
                        }
                        (false, _) => {
                            let grows = is_of_copy || self.grows(&cause, &path, step, &external);
                            if grows {
                                copies.add(&entry.key);
                            }
                            let is_meant =
                                grows || has_default(&entry.value, &step.file.yaml, &path);
                            (slip(BY_LATER_SOURCE).named(Lint::EarlierValue), !is_meant)
                        }
                    };
                    let meant = find(&meant.data, &path).cloned();
                    suspects.push(self.suspect(
                        path,
                        meant,
                        error.with_severity(severity(is_error)),
                    ));
                }
            }
        }
    }

    /// Whether the value at `path` that `reader` sees is extended afterwards, and never replaced. A
    /// later file may also extend it through the value that the reader has `built` from it.
    fn grows(&self, path: &[String], built: &[String], reader: &Step<'_>, external: &Map) -> bool {
        let later = self.steps.iter();
        let mut later = later.skip_while(|step| !core::ptr::eq(step.file, reader.file));
        !external_replaces(external, path)
            && later.all(|step| {
                find(&step.data, path).is_none() || step.extends(path) || step.reads.covers(built)
            })
            && (self.inputs.given).is_none_or(|given| !external_replaces(given, path))
    }

    /// Adds the values of a file that would differ if its levels, or the whole file of a target,
    /// could see the built values of the earlier files.
    fn add_unseen(&self, step: &Step<'_>, suspects: &mut Vec<Suspect>) {
        let Some(error) = &step.unseen else { return };
        let seen = merge::shallow(step.seen.clone(), step.finals.clone());
        let Some(meant) = self.resolve(&step.file.hiera, seen) else {
            return;
        };
        let (external, error) = (
            self.external(),
            error.copy().with_severity(Severity::FailsRun),
        );
        for (key, _) in meant.iter() {
            for path in differences(&step.data, &meant, key) {
                let is_replaced = find(&step.data, &path)
                    .is_some_and(|own| Some(own) != find(&self.shared.data, &path));
                if !is_replaced
                    && find(self.own, &path).is_none()
                    && !external_replaces(&external, &path)
                {
                    let meant = find(&meant, &path).cloned();
                    suspects.push(self.suspect(path, meant, error.copy()));
                }
            }
        }
    }

    /// Resolves each file again, with the values that `own`, `external` and optionally the later
    /// files have for the keys that the file does not set itself.
    fn rebuild(&self, own: &Map, external: &Map, with_later_files: bool) -> Rebuilt<'a> {
        let (mut later, mut all_later) = (own.clone(), Vec::new());
        for step in self.steps.iter().rev() {
            all_later.push(later.clone());
            if with_later_files {
                later = merge::only_maps(step.data.clone(), later);
            }
        }
        let (mut data, mut steps) = (self.inherited.data.clone(), Vec::new());
        for (step, later) in self.steps.iter().zip(all_later.iter().rev()) {
            let mut again = step.clone();
            if !step.reads.0.is_empty() {
                let seen = merge::only_maps(data.clone(), picked(self.own, &step.earlier_keys));
                let seen = merge::only_maps(seen, without(later, &step.data, |_| true));
                // A list is joined with the file's own list afterwards.
                let is_list = |value: &Value| value.as_list().is_some();
                again.seen = merge::deep_maps(seen, without(external, &step.data, is_list));
            }
            let differs = |path: &Vec<String>| is_changed(step, &again, path);
            if step.reads.0.iter().any(differs) {
                let seen = merge::shallow(again.seen.clone(), step.finals.clone());
                let data = self.resolve(&step.file.hiera, seen);
                again.data = data.unwrap_or(again.data);
            }
            data = merge::only_maps(data, again.data.clone());
            steps.push(again);
        }
        let data = merge::only_maps(data, picked(self.own, &self.shared.keys));
        Rebuilt { steps, data }
    }

    /// The data of a file that sees `earlier`. `None` if the file cannot be resolved.
    fn resolve(&self, file: &hiera::Document, earlier: Map) -> Option<Map> {
        let Inputs {
            facts,
            environ,
            host,
            ..
        } = *self.inputs;
        let world = slips::world_of_data(file.source(), facts, environ).with_earlier_data(earlier);
        let resolved = slips::resolve_in(file, &Env::timed(&world, host), host);
        Some(resolved.ok()?.data)
    }

    /// Adds the callers' values that are lost because this manifest loads an earlier file of theirs
    /// again, and returns them.
    fn add_reset(&self, suspects: &mut Vec<Suspect>) -> Map {
        let mut lost = Map::new();
        let (theirs, external) = (&self.inherited.data, self.external());
        let steps = self.steps.iter().enumerate();
        for (at, step) in steps.filter(|(_, step)| step.file.layer.is_some()) {
            let mut done = NameSet::default();
            for entry in entries(&step.file.yaml).filter(|entry| done.insert(entry.key.clone())) {
                for path in differences(theirs, &step.data, &entry.key) {
                    if let Some(meant) = find(theirs, &path)
                        && self.resets(at, &path)
                        && !external_replaces(&external, &path)
                    {
                        let error = Error::invalid(format!(
                            "{} loses the caller's value, since {} lists this file again: remove \
                             the file there, or set the key in the `data` of the `apply`",
                            path.join("."),
                            self.manifest.source().name()
                        ));
                        let error = error.at(entry.site(&step.file.yaml));
                        insert(&mut lost, &path, meant.clone());
                        let meant = Some(meant.clone());
                        let error = error.named(Lint::RoleResetsValue);
                        suspects.push(self.suspect(
                            path,
                            meant,
                            error.with_severity(Severity::FailsRun),
                        ));
                    }
                }
            }
        }
        lost
    }

    /// Whether the file of the step `at` discards a value that the callers have put over that file,
    /// and the manifest neither loads that value again nor chooses another.
    fn resets(&self, at: usize, path: &[String]) -> bool {
        let has = |data: &Map| find(data, path).is_some();
        let replaces = |step: &Step<'_>| has(&step.data) && !step.extends(path);
        let (step, later) = (&self.steps[at], &self.steps[at + 1..]);
        let is_discarded = |(index, layer): (usize, &Layer)| {
            Some(index) > step.file.layer
                && has(&layer.data)
                && later.iter().all(|step| step.file.layer != Some(index))
        };
        replaces(step)
            && !has(self.own)
            && !later.iter().any(replaces)
            && self.inherited.layers.iter().enumerate().any(is_discarded)
    }

    /// Adds the own values of the callers that this manifest or its files replace, and returns them.
    fn add_lost(&self, suspects: &mut Vec<Suspect>) -> Map {
        let mut lost = Map::new();
        let (theirs, external) = (&self.inherited.own, self.external());
        let files = self.steps.iter().rev();
        let files = files.map(|step| (&step.file.yaml, &step.data, Some(step)));
        for (file, data, step) in [(self.manifest, self.own, None)].into_iter().chain(files) {
            let mut done = NameSet::default();
            for entry in entries(file).filter(|entry| done.insert(entry.key.clone())) {
                for path in differences(theirs, data, &entry.key) {
                    let (meant, value) = (find(theirs, &path), find(data, &path));
                    if meant.is_some()
                        && meant == find(&self.inherited.data, &path)
                        && value.is_some()
                        && value == find(&self.shared.data, &path)
                        && !step.is_some_and(|step| step.extends(&path))
                        && !external_replaces(&external, &path)
                    {
                        let error = Error::invalid(format!(
                            "{} replaces the caller's own value, since this role lists \
                             `shared_data`: remove the key here, or set it in the `data` of the \
                             `apply`",
                            path.join(".")
                        ));
                        let error = error.at(entry.site(file));
                        insert(&mut lost, &path, meant.cloned().unwrap_or_default());
                        // The role's own data and files win, as the manual says.
                        let is_reset = step.is_some_and(|step| step.file.layer.is_some());
                        let error = error
                            .named(Lint::RoleResetsValue)
                            .with_severity(severity(is_reset));
                        suspects.push(self.suspect(path, meant.cloned(), error));
                    }
                }
            }
        }
        lost
    }

    /// Adds the values of the files that a shared file lists below `ccm`, and that nothing loads.
    fn add_unlisted(
        &self,
        secrets: &dyn Fn() -> Vec<String>,
        suspects: &mut Vec<Suspect>,
        warnings: &mut Vec<Error>,
    ) {
        let (host, external) = (self.inputs.host, self.external());
        for (at, step) in self.steps.iter().enumerate() {
            let has = |key| {
                step.file
                    .yaml
                    .root()
                    .get("ccm")
                    .and_then(|ccm| ccm.get(key))
            };
            // A manifest can serve as a file of data, and then lists files for its own run.
            if has("resources").or(has("resources_jet_file")).is_some() {
                continue;
            }
            for key in ["secrets", shared::KEY] {
                for file in SecretFile::listed(&step.file.yaml, key).unwrap_or_default() {
                    let paths = [&path::parent(&step.file.path), self.inputs.directory]
                        .map(|directory| path::resolve(directory, &file.written));
                    let is_same = |other: &String| {
                        paths.iter().any(|path| {
                            path::clean(path) == path::clean(other)
                                || host.is_same_inode(path, other)
                        })
                    };
                    let loaded = self.shared.layers.iter().flat_map(|layer| &layer.path);
                    if loaded.chain(&secrets()).any(is_same) {
                        continue;
                    }
                    let error = Error::invalid(format!(
                        "{} is not loaded, since a shared file cannot have `{key}`: list it in \
                         the manifest",
                        file.written
                    ));
                    let error = error.at(file.site).with_severity(Severity::FailsRun);
                    let Some(data) = paths.iter().find_map(|path| self.read(path)) else {
                        warnings.push(error.named(Lint::UnloadedFile));
                        continue;
                    };
                    // Shared data would have come before this file, and secrets after all files.
                    let later = self.steps.iter().skip(at).map(|step| &step.data);
                    let later = later.chain([self.own]).filter(|_| key == shared::KEY);
                    let later: Vec<&Map> = later.chain([&external]).collect();
                    for (name, _) in data.iter() {
                        for path in differences(&data, &self.shared.data, name) {
                            let meant = find(&data, &path).cloned();
                            if meant.is_some() && later.iter().all(|map| find(map, &path).is_none())
                            {
                                let error = error.copy();
                                suspects.push(self.suspect(path, meant, error));
                            }
                        }
                    }
                }
            }
        }
    }

    /// The data of a file, if the file can be read without a key.
    fn read(&self, path: &str) -> Option<Map> {
        let bytes = self.inputs.host.read(path, shared::LARGEST).ok()?;
        let file = Source::anonymous(str::from_utf8(&bytes).ok()?);
        let data = self.resolve(
            &hiera::Document::read(&file).ok()?,
            self.shared.data.clone(),
        );
        data.filter(|data| !data.is_empty())
    }

    /// The data of `secrets` and `--hiera`.
    fn external(&self) -> Map {
        self.inputs.external().cloned().unwrap_or_default()
    }

    fn suspect(&self, path: Vec<String>, meant: Option<Value>, error: Error) -> Suspect {
        Suspect {
            used: find(&self.shared.with_external, &path).cloned(),
            path,
            meant,
            error,
        }
    }
}

/// The most that a slip in the values of some files may fail. A file with an absolute path belongs
/// to the machine.
pub(super) fn ceiling<'f>(mut files: impl Iterator<Item = &'f SharedFile>) -> Severity {
    if files.any(|file| file.is_of_target) {
        Severity::FailsResource
    } else {
        Severity::FailsRun
    }
}

fn severity(is_error: bool) -> Severity {
    if is_error {
        Severity::FailsRun
    } else {
        Severity::Warning
    }
}

/// Whether the value at `path` reads its keys with a default, and so expects that they are missing.
/// `top` is the value of the first key of the path.
fn has_default(top: &Node, file: &yaml::Document, path: &[String]) -> bool {
    let inner = path.iter().skip(1).try_fold(top, |map, key| map.get(key));
    let mut has_default = false;
    Part::Yaml(file, inner.unwrap_or(top)).visit_templates(&mut |text| {
        let has_second_argument = |call: &str| {
            first_argument(call).is_some_and(|(_, rest)| rest.trim_start().starts_with(','))
        };
        has_default |= text.contains("??") || text.split("lookup").skip(1).any(has_second_argument);
    });
    has_default
}

/// Whether a file sees another value at `path` when it is resolved `again`. A final value stays.
fn is_changed(step: &Step<'_>, again: &Step<'_>, path: &[String]) -> bool {
    !step.has_final(path) && differ_at(&step.seen, &again.seen, path)
}

/// Whether the external data replaces the value at `path`. Its lists are only joined.
fn external_replaces(external: &Map, path: &[String]) -> bool {
    find(external, path).is_some_and(|value| !matches!(value, Value::List(_)))
}

/// The entries of the overrides and of the `data` of a file.
pub(super) fn entries(file: &yaml::Document) -> impl Iterator<Item = &Entry> {
    layers(file.root()).filter_map(Node::entries).flatten()
}

/// The value at a path that is not empty.
pub(super) fn find<'a>(data: &'a Map, path: &[String]) -> Option<&'a Value> {
    let (first, rest) = path.split_first()?;
    (rest.iter()).try_fold(data.get(first)?, |map, key| map.as_map()?.get(key))
}

/// Sets the value at a path, with the maps above it.
pub(super) fn insert(data: &mut Map, path: &[String], value: Value) {
    let wrap =
        |value, key: &String| Map::from_entries([(key.as_str().into(), value)].into()).into();
    if let Value::Map(only) = path.iter().rev().fold(value, wrap) {
        *data = merge::only_maps(core::mem::take(data), only);
    }
}

/// Whether code that reads `path` gets different values from two maps. The path may lead into a list.
pub(super) fn differ_at(left: &Map, right: &Map, path: &[String]) -> bool {
    let Some((key, rest)) = path.split_first() else {
        return left != right;
    };
    match (left.get(key), right.get(key)) {
        (Some(Value::Map(left)), Some(Value::Map(right))) => differ_at(left, right, rest),
        (left, right) => left != right,
    }
}

/// The paths at or below `key` at which two maps differ. None of them leads to a map, unless the
/// other side has a value of another type.
pub(super) fn differences(left: &Map, right: &Map, key: &str) -> Vec<Vec<String>> {
    // The nesting limit of data bounds the recursion.
    fn add(values: [Option<&Value>; 2], path: &mut Vec<String>, found: &mut Vec<Vec<String>>) {
        let none = Map::new();
        match values.map(|value| value.map_or(Some(&none), Value::as_map)) {
            _ if values[0] == values[1] => {}
            [Some(left), Some(right)] => {
                for (key, _) in merge::shallow(left.clone(), right.clone()).iter() {
                    path.push(String::from(&**key));
                    add([left.get(key), right.get(key)], path, found);
                    path.pop();
                }
            }
            _ => found.push(path.clone()),
        }
    }
    let mut found = Vec::new();
    let values = [left.get(key), right.get(key)];
    add(values, &mut [key.into()].into(), &mut found);
    found
}

/// `map` without the values that pass `test`, at the paths that `other` sets. The nesting limit of
/// data bounds the recursion.
fn without(map: &Map, other: &Map, test: fn(&Value) -> bool) -> Map {
    let entry = |(key, value): (&Text, &Value)| match (value, other.get(key)) {
        (Value::Map(inner), Some(Value::Map(other))) => {
            Some((key.clone(), without(inner, other, test).into()))
        }
        (_, Some(_)) if test(value) => None,
        _ => Some((key.clone(), value.clone())),
    };
    Map::from_entries(map.iter().filter_map(entry).collect())
}

/// Why a built value is a suspect, and what to do. Each follows the name of the key that changes.
const BY_SECRET: &str = "which a secret sets, but this file sees only the value of the earlier \
    files: remove that default, or build the value in the manifest";
const BY_MANIFEST: &str = "which the manifest sets, but no earlier shared file has: give that key \
    a default in an earlier file";
const BY_ROLE: &str = "whose value from the caller is replaced, since this role lists \
    `shared_data`: remove that key from the role and its files";
const BY_LATER_SOURCE: &str = "which gets another value later: build the value in a later file \
    or in the resource, or from a key that does not change";
