//! The shared data of a role that lists only files which its callers have loaded.
//!
//! Loading such files over the callers' values would reset what a group or the machine has set. So
//! each file keeps its place among the layers, and is resolved again there if it reads a key that
//! has changed since.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::Inputs;
use super::built::{Context, Unit};
use super::overlay::{Sources, with_external};
use super::reads::Reads;
use super::shared::{SharedFile, Step};
use super::suspects::{differ_at, differences, entries, find, insert};
use crate::error::{Error, Lint, Result};
use crate::hiera::Part;
use crate::render::{Layer, Shared, Suspect};
use crate::value::{Map, NameSet, Value, merge};
use crate::yaml::{Document, Node};

/// Returns the inherited values, with those of `steps` built from the current keys.
///
/// A file that cannot be resolved with those keys keeps its values, which later files may have
/// replaced. A resource that reads such an outdated value gets the error as a warning.
///
/// # Errors
/// If the values become too large.
pub(super) fn build_again(
    inherited: &Rc<Shared>,
    steps: &[Step<'_>],
    context: Context<'_>,
) -> Result<Rc<Shared>> {
    let (mut shared, inputs) = (Rc::clone(inherited), context.inputs);
    for step in steps.iter().filter(|step| !step.reads.0.is_empty()) {
        let Some(at) = step.file.layer else { continue };
        let seen = current_view(step, at, steps, inherited, &shared);
        let finals = current_finals(&shared.layers[at], &shared, inputs);
        if seen == shared.layers[at].seen && finals == shared.layers[at].finals {
            continue;
        }
        let is_listed = |layer: usize| steps.iter().any(|step| step.file.layer == Some(layer));
        // The file sees what later layers have set, unless they extend its own values.
        let resolve_below = |end: usize| {
            let visible = (0..end).filter(|&other| other < at || !is_listed(other));
            let layers = visible.map(|other| shared.layers[other].clone()).collect();
            resolve(
                step.file,
                &shared.layers[at],
                layers,
                &seen,
                finals.clone(),
                context,
            )
        };
        let resolved = resolve_below(shared.layers.len()).or_else(|_| resolve_below(at));
        let shared = Rc::make_mut(&mut shared);
        let layer = &mut shared.layers[at];
        let may_have_changed = |path: &[String]| {
            differ_at(&layer.seen, &seen, path) || differ_at(&layer.finals, &Map::new(), path)
        };
        let outdated = keys_reading(&step.file.yaml, &may_have_changed);
        let mut data = match resolved {
            Ok(resolved) => {
                layer.finals = resolved.finals;
                resolved.data
            }
            Err(error) => {
                suspect_outdated(shared, at, &outdated, &is_listed, &error);
                continue;
            }
        };
        for (key, value) in layer.data.iter().filter(|(key, _)| !outdated.contains(key)) {
            data.insert(key.clone(), value.clone());
        }
        (layer.seen, layer.data, layer.result) = (seen, data, shared.data.clone());
        // A value that no layer supplies any more is still inherited.
        shared.data = merge::only_maps(shared.data.clone(), merged(&shared.layers));
        Value::Map(shared.data.clone()).check_extent()?;
    }
    if !Rc::ptr_eq(&shared, inherited) {
        let shared = Rc::make_mut(&mut shared);
        shared.with_external = with_external(&shared.data, inputs.external());
        keep_suspects(shared, inherited, steps, inputs);
    }
    Ok(shared)
}

/// The final values that a layer has read, with the changes that roles have made since then.
fn current_finals(layer: &Layer, shared: &Shared, inputs: &Inputs<'_>) -> Map {
    let mut finals = layer.finals.clone();
    if finals.is_empty() {
        return finals;
    }
    let current = with_external(&shared.data, inputs.external());
    for (key, _) in layer.finals.iter() {
        if shared.data.get(key) != layer.result.get(key) {
            finals.insert(key.clone(), current.get(key).cloned().unwrap_or_default());
        }
    }
    finals
}

/// Resolves the file of one layer alone, and returns its `data` and `finals`. A final value that the
/// file has given itself is built again too.
fn resolve(
    file: &SharedFile,
    layer: &Layer,
    visible: Vec<Layer>,
    seen: &Map,
    finals: Map,
    context: Context<'_>,
) -> Result<Layer> {
    let mut from_elsewhere = Map::new();
    for (key, _) in finals.iter() {
        for path in differences(&layer.data, &finals, key) {
            let value = find(&finals, &path).cloned().unwrap_or_default();
            insert(&mut from_elsewhere, &path, value);
        }
    }
    let context = Context {
        sources: &Sources::replacing(from_elsewhere),
        inherited: &Shared {
            data: seen.clone(),
            keys: seen.clone(),
            built_keys: context.inherited.built_keys.clone(),
            layers: visible,
            ..Shared::default()
        },
        ..context
    };
    let files = [SharedFile {
        finals,
        ..file.clone()
    }];
    let unit = context.build(&mut Unit::empty(), &files)?.pop();
    if let Some(missed) = unit.as_ref().and_then(|unit| unit.missed_value(seen)) {
        return Err(missed);
    }
    Ok(unit.map_or_else(Layer::default, |unit| Layer {
        data: unit.data().clone(),
        finals: unit.finals(),
        ..Layer::default()
    }))
}

/// Adds suspects for the `outdated` keys of the layer `first`, and for what the role's later files
/// build from them.
fn suspect_outdated(
    shared: &mut Shared,
    first: usize,
    outdated: &NameSet,
    is_listed: &dyn Fn(usize) -> bool,
    error: &Error,
) {
    let mut found: Vec<Rc<Suspect>> = Vec::new();
    for (at, layer) in shared.layers.iter().enumerate().skip(first) {
        let is_outdated = |read: &[String]| {
            found.iter().any(|suspect| {
                suspect
                    .path
                    .iter()
                    .zip(read)
                    .all(|(one, other)| one == other)
            })
        };
        let keys = match &layer.file {
            _ if at == first => outdated.clone(),
            Some(file) if is_listed(at) => keys_reading(file, &is_outdated),
            _ => NameSet::default(),
        };
        // A value that this layer replaces is up to date from here on.
        found.retain(|suspect| find(&layer.data, &suspect.path).is_none());
        let known = found.len();
        for (key, value) in layer.data.iter().filter(|(key, _)| keys.contains(key)) {
            let error = error.copy().doing(format!("{key} keeps its earlier value"));
            add_outdated(&[String::from(&**key)], value, &error, &mut found);
        }
        shared.suspects.extend_from_slice(&found[known..]);
    }
}

/// Adds a suspect for each value in `value`, since a later file may replace only a part of a map.
fn add_outdated(path: &[String], value: &Value, error: &Error, to: &mut Vec<Rc<Suspect>>) {
    let Value::Map(map) = value else {
        return to.push(Rc::new(Suspect {
            path: path.to_vec(),
            used: Some(value.clone()),
            meant: None,
            error: error.copy().named(Lint::RoleResetsValue),
        }));
    };
    for (key, value) in map.iter() {
        let mut path = path.to_vec();
        path.push(String::from(&**key));
        add_outdated(&path, value, error, to);
    }
}

/// The `Data` that the file of `step` has seen as the layer `at`, with the changes since then.
fn current_view(
    step: &Step<'_>,
    at: usize,
    steps: &[Step<'_>],
    inherited: &Shared,
    shared: &Shared,
) -> Map {
    let layer = &shared.layers[at];
    let [old_below, new_below] = [inherited, shared].map(|shared| merged(&shared.layers[..at]));
    let mut changes = Map::new();
    for (key, _) in shared.data.iter() {
        if !step.reads.covers(&[String::from(&**key)]) {
            continue;
        }
        for path in differences(&layer.seen, &shared.data, key) {
            let is_listed = || steps.iter().any(|step| find(&step.data, &path).is_some());
            let value = if find(&layer.data, &path).is_some() {
                // A file that extends a value must not see its own result.
                find(&new_below, &path).filter(|new| Some(*new) != find(&old_below, &path))
            } else {
                // For a key of the role's own list, the caller's order of the files still holds.
                let is_new = |value: &Value| Some(value) != find(&layer.result, &path);
                find(&shared.data, &path).filter(|value| is_new(value) || !is_listed())
            };
            if let Some(value) = value
                && !is_circular(&path, step, &shared.layers[at + 1..])
            {
                insert(&mut changes, &path, value.clone());
            }
        }
    }
    merge::only_maps(layer.seen.clone(), changes)
}

/// Whether the `later` layers build the value at `path` from what the file of `step` builds from it.
fn is_circular(path: &[String], step: &Step<'_>, later: &[Layer]) -> bool {
    let sets = |layer: &Layer| find(&layer.data, path).is_some();
    let (Some(last), [key, below @ ..]) = (later.iter().rposition(sets), path) else {
        return false;
    };
    let Some(source) = &later[last].file else {
        return false;
    };
    let is_in =
        |keys: &NameSet, read: &[String]| read.first().is_some_and(|first| keys.contains(first));
    let mut built = keys_reading(&step.file.yaml, &|read| read.first() == Some(key));
    for file in later[..last].iter().flat_map(|layer| &layer.file) {
        for next in keys_reading(file, &|read| is_in(&built, read)).iter() {
            built.insert(next.clone());
        }
    }
    let mut nodes = entries(source)
        .filter(|entry| *entry.key == **key)
        .filter_map(|entry| {
            below
                .iter()
                .try_fold(&entry.value, |node, key| node.get(key))
        });
    // Within one map, the top-level keys do not tell which values depend on each other.
    !built.contains(key) && nodes.any(|node| reads(source, node, &|read| is_in(&built, read)))
}

/// The top-level keys of a file that read a `wanted` path, also through the file's hierarchy.
fn keys_reading(file: &Document, wanted: &dyn Fn(&[String]) -> bool) -> NameSet {
    let are_all = file
        .root()
        .get("hierarchy")
        .is_some_and(|levels| reads(file, levels, wanted));
    let found = entries(file).filter(|entry| are_all || reads(file, &entry.value, wanted));
    found.map(|entry| entry.key.clone()).collect()
}

fn reads(file: &Document, node: &Node, wanted: &dyn Fn(&[String]) -> bool) -> bool {
    let Reads(paths) = Reads::of_part(Part::Yaml(file, node));
    paths.iter().any(|path| wanted(path))
}

fn merged(layers: &[Layer]) -> Map {
    let all = layers.iter().map(|layer| layer.data.clone());
    all.fold(Map::new(), merge::only_maps)
}

/// Lets suspects follow their new values, if they are about data that no shared file can see.
fn keep_suspects(shared: &mut Shared, inherited: &Shared, steps: &[Step<'_>], inputs: &Inputs<'_>) {
    let is_external = |path: &Vec<String>| {
        (inputs.overlay).is_some_and(|external| find(&external.data, path).is_some())
    };
    let reads_external = steps.iter().flat_map(|step| &step.reads.0).any(is_external);
    for suspect in &mut shared.suspects {
        if (reads_external || suspect.error.lint().is_none())
            && suspect.used.as_ref() == find(&inherited.with_external, &suspect.path)
        {
            *suspect = Rc::new(Suspect {
                path: suspect.path.clone(),
                used: find(&shared.with_external, &suspect.path).cloned(),
                meant: suspect.meant.clone(),
                error: suspect.error.copy(),
            });
        }
    }
}
