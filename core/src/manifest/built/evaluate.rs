//! Evaluates the postponed values of a manifest and its shared files.
//!
//! `graph` gives their order. Within a circle, a read of a final value finds nothing. Reads of earlier
//! values only lead to the manifest or to earlier files, so they still work if the nodes of a circle
//! are evaluated in that order.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::graph::{Access, Graph, MANIFEST, Node};
use super::{Built, Context, Unit, sandbox};
use crate::error::{Error, Lint, Result, Severity};
use crate::expr::{Certainty, Read};
use crate::hiera::{Part, Privacy, Trail, Written, add_evaluated, read, reads_in, use_of_data};
use crate::manifest::overlay;
use crate::manifest::reads::Reads;
use crate::names::Usage;
use crate::render::{Env, Flaws, Slip};
use crate::span::Source;
use crate::text::nearest::{hint, is_misspelt_key};
use crate::value::{Map, NameMap, NameSet, Text, Value, merge};

/// Replaces all placeholders. The first of the `units` is the manifest.
pub(super) fn all(units: &mut [&mut Unit<'_>], context: Context<'_>) -> Result<()> {
    let mut builder = Builder {
        earlier: units.iter().map(|unit| Earlier::of(unit)).collect(),
        units,
        context,
        graph: Graph::default(),
        finals: NameMap::default(),
        unknown: NameSet::default(),
        privacy: Privacy::new(context.inputs.host, context.inputs.external()),
    };
    builder.add_nodes();
    for component in builder.graph.order(builder.units) {
        for node in &component {
            builder.evaluate_node(*node, &component)?;
        }
    }
    builder.note_reads_of_replaced();
    builder.privacy.publish(context.inputs.host);
    Ok(())
}

struct Builder<'b, 'u, 'a> {
    units: &'b mut [&'u mut Unit<'a>],
    context: Context<'b>,
    graph: Graph<'a>,
    /// A cache of the final values.
    finals: NameMap<Option<Value>>,
    /// The earlier values of each unit.
    earlier: Vec<Earlier>,
    /// The keys whose values lack a required key, or in a check, data that only the target has.
    unknown: NameSet,
    privacy: Privacy,
}

/// The earlier values of a file. A placeholder is replaced when it is first read.
struct Earlier {
    data: Map,
    updated: NameSet,
    is_complete: bool,
}

/// Why a read finds nothing.
enum Gap<'p> {
    AllData,
    OwnKey,
    Circle(&'p str),
    Missing(&'p str),
}

impl Earlier {
    fn of(unit: &Unit<'_>) -> Self {
        let view = unit.view.as_ref();
        Self {
            data: view.map(|view| view.confined.clone()).unwrap_or_default(),
            updated: NameSet::default(),
            is_complete: false,
        }
    }
}

impl<'a> Builder<'_, '_, 'a> {
    /// Adds the nodes. A default that is replaced is not evaluated, so it need not find its keys.
    fn add_nodes(&mut self) {
        for (at, unit) in self.units.iter().enumerate() {
            for (key, values) in unit.postponed.iter() {
                let is_replaced = if at == MANIFEST {
                    let outer = (!self.is_shared(key)).then(|| self.merged(key, None));
                    outer
                        .flatten()
                        .is_some_and(|value| merge::replaces_all(&value))
                } else {
                    !self.units[MANIFEST].postponed.contains_key(key) && self.is_replaced(key)
                };
                if !is_replaced {
                    let mut values = values.clone();
                    values.retain(|written| !unit.draft.is_replaced(*written));
                    self.graph.add(at, unit, key, values);
                }
            }
        }
    }

    /// Whether the manifest replaces all of a shared value. Its own value must have been evaluated.
    fn is_replaced(&self, key: &str) -> bool {
        let own = self.units[MANIFEST].data().get(key);
        own.is_some_and(|value| value.as_map().is_none())
    }

    /// Notes the final values that the replaced shared values would have read. A role that lists
    /// their file again evaluates them, and must not take these keys for earlier ones.
    ///
    /// A fixed text, number or boolean is left out. It may be what opens a circle within the file.
    fn note_reads_of_replaced(&mut self) {
        for at in 1..self.units.len() {
            let (unit, mut keys) = (&self.units[at], NameSet::default());
            let Some(view) = &unit.view else { continue };
            let manifest = &self.units[MANIFEST];
            let is_noted = |key: &str| {
                let is_fixed = !manifest.postponed.contains_key(key)
                    && manifest.data().get(key).is_some_and(merge::replaces_all);
                self.is_replaced(key) && !is_fixed
            };
            for (reader, values) in unit.postponed.iter().filter(|(key, _)| is_noted(key)) {
                for value in values
                    .iter()
                    .filter(|value| !unit.draft.is_replaced(**value))
                {
                    for path in Reads::of_part(value.part).0 {
                        if let Some(key) = path.first().filter(|key| view.sees_final(reader, key)) {
                            keys.add(key);
                        }
                    }
                }
            }
            for key in keys.iter() {
                self.read_final(at, key);
            }
        }
    }

    /// Whether the manifest's value of a key becomes a shared value.
    fn is_shared(&self, key: &str) -> bool {
        let last = self.units.last().and_then(|unit| unit.view.as_ref());
        last.is_some_and(|view| {
            view.earlier_keys
                .get(key)
                .or(view.file.keys.get(key))
                .is_some()
        })
    }

    /// Whether a shared file has a key for any machine.
    fn is_declared_by_files(&self, key: &str) -> bool {
        self.is_shared(key) || self.context.inherited.keys.get(key).is_some()
    }

    /// The shared value of a key after the files before the unit `end`, with `own` over it.
    fn shared(&self, key: &str, end: usize, own: Option<&Value>) -> Option<Value> {
        let inherited = self.context.inherited.data.get(key);
        let files = self.units[1..end].iter().map(|unit| unit.data().get(key));
        let all = [inherited].into_iter().chain(files).chain([own]);
        all.flatten().cloned().reduce(merge::replacing_lists)
    }

    /// The final value of a key, if the manifest has `own` for it.
    fn merged(&self, key: &str, own: Option<&Value>) -> Option<Value> {
        let shared = self.shared(key, self.units.len(), own.filter(|_| self.is_shared(key)));
        self.context.sources.merge_key(key, own, shared.as_ref())
    }

    /// The final value of a key for a unit. The nodes of that key must have been evaluated.
    fn read_final(&mut self, unit: usize, key: &str) -> Option<Value> {
        if !self.finals.contains_key(key) {
            let value = self.merged(key, self.units[MANIFEST].data().get(key));
            self.finals.insert(key.into(), value);
        }
        let is_shared = self.is_shared(key);
        let unit = &mut self.units[unit];
        // A file that a role lists again keeps what it has read from the caller's manifest.
        let of_caller = unit
            .view
            .as_ref()
            .and_then(|view| view.file.finals.get(key));
        let current = self
            .finals
            .get(key)?
            .as_ref()
            .filter(|_| is_shared || of_caller.is_none());
        let value = current.or(of_caller)?.clone();
        unit.finals.insert(key.into(), value.clone());
        Some(value)
    }

    /// Replaces the placeholder of a key among the earlier values of a unit, or all placeholders.
    fn update_earlier(&mut self, unit: usize, key: Option<&str>) {
        let earlier = &mut self.earlier[unit];
        match key {
            Some(key) if earlier.data.get(key).is_some() && earlier.updated.insert(key.into()) => {
                let value = self.shared(key, unit, self.units[MANIFEST].data().get(key));
                self.earlier[unit]
                    .data
                    .insert(key, value.unwrap_or_default());
            }
            None if !core::mem::replace(&mut earlier.is_complete, true) => {
                for (key, _) in earlier.data.clone().iter() {
                    self.update_earlier(unit, Some(key));
                }
            }
            _ => {}
        }
    }

    /// Whether the earlier value of a key, or of any key, depends on a final value.
    fn is_built(&self, unit: usize, key: Option<&str>) -> bool {
        let own = self.units[..unit].iter().map(|unit| &unit.built_keys);
        let mut all = own.chain([&self.context.inherited.built_keys]);
        all.any(|keys| key.map_or(!keys.is_empty(), |key| keys.contains(key)))
    }

    fn evaluate_node(&mut self, node: usize, component: &[usize]) -> Result<()> {
        let is_needed = |node: &&Node<'_>| node.unit == MANIFEST || !self.is_replaced(&node.key);
        let Some(node) = self.graph.node(node).filter(is_needed).cloned() else {
            return Ok(());
        };
        for written in &node.values {
            let section = String::from(self.units[node.unit].draft.section_of(*written));
            let mut evaluate = |part, text: &str, trail: &Trail<'_>| {
                self.evaluate(&node, component, part, text, trail)
            };
            match written.part.expand(&section, &node.key, &mut evaluate) {
                Ok(value) => self.units[node.unit].draft.set(*written, value),
                // The rule will end the run, with an error that names the caller.
                Err(error) if self.lacks_parameter(&node, *written) => {
                    self.units[node.unit].draft.resolved.warnings.push(error);
                    self.unknown.insert(node.key.clone());
                }
                Err(error) => return Err(error),
            }
        }
        let draft = &mut self.units[node.unit].draft;
        if self.unknown.contains(&node.key) {
            // The check takes a null value for one that the target will have.
            draft.resolved.data.insert(node.key, Value::Null);
            return Ok(());
        }
        let site = node.values.last().and_then(|written| written.part.site());
        let merged = draft.merge_again(&node.key);
        merged.map_err(|error| site.into_iter().fold(error, Error::at))
    }

    /// Whether a value of the manifest needs a key that `@require` demands, and that has no value.
    #[cold]
    fn lacks_parameter(&self, node: &Node<'_>, written: Written<'_>) -> bool {
        let resolved = &self.units[MANIFEST].draft.resolved;
        let is_lacking = |key: &String| {
            let is_required = resolved
                .rules
                .iter()
                .any(|rule| rule.required && *rule.key == **key);
            self.unknown.contains(key)
                || (is_required
                    && self
                        .finals
                        .get(key)
                        .is_some_and(|value| is_unset(value.clone())))
        };
        node.unit == MANIFEST
            && resolved.warnings.len() < MOST_HINTS
            && Reads::of_part(written.part)
                .0
                .iter()
                .filter_map(|path| path.first())
                .any(is_lacking)
    }

    /// The `Data` for a template of `node`, and the first of its `reads` that is a mistake.
    fn data_for<'p>(
        &mut self,
        node: &Node<'_>,
        component: &[usize],
        reads: &'p Reads,
        text: &str,
    ) -> (Map, Option<Gap<'p>>) {
        let (mut found, mut gap, mut is_built) = (Map::new(), None, false);
        let is_in_component = |other: &usize| component.binary_search(other).is_ok();
        let mut has_final = false;
        let names_all = reads.has(&[]) && is_likely_to_read_all(text);
        for path in &reads.0 {
            let key = path.first().map(String::as_str);
            match key.map(|key| (key, node.access(key))) {
                Some((key, Access::Cut)) => gap = Some(Gap::Circle(key)),
                Some((key, access @ (Access::Final | Access::Declared))) => {
                    if self.graph.nodes_of(key).iter().any(is_in_component) {
                        gap = Some(Gap::Circle(key));
                    } else if let Some(value) = self.read_final(node.unit, key) {
                        is_built |= value != Value::Null;
                        has_final |= value != Value::Null && access == Access::Final;
                        found.insert(key, value);
                    } else if node.unit == MANIFEST && !self.is_declared_by_files(key) {
                        gap = gap.or(Some(Gap::Missing(key)));
                    }
                }
                Some(_) if node.unit == MANIFEST => gap = Some(Gap::OwnKey),
                None if node.unit == MANIFEST => gap = names_all.then_some(Gap::AllData),
                Some((_, Access::Earlier)) | None => {
                    self.update_earlier(node.unit, key);
                    is_built |= self.is_built(node.unit, key);
                }
            }
        }
        // A shared file finds only earlier values by a computed name.
        let has_no_earlier = self.earlier[node.unit].data.is_empty() && !self.context.is_open;
        if names_all && (has_no_earlier || has_final) {
            gap = Some(Gap::AllData);
        }
        if is_built {
            self.units[node.unit].built_keys.insert(node.key.clone());
        }
        (overlay::layered(found, &self.earlier[node.unit].data), gap)
    }

    /// Evaluates `text`, which is a template in the value of `node`.
    fn evaluate(
        &mut self,
        node: &Node<'_>,
        component: &[usize],
        part: Part<'_>,
        text: &str,
        trail: &Trail<'_>,
    ) -> Result<Value> {
        let (reads, inputs) = (Reads::of_part(part), self.context.inputs);
        let (data, gap) = self.data_for(node, component, &reads, text);
        let is_open = self.context.is_open
            && matches!(gap, None | Some(Gap::Missing(_)))
            && reads.0.iter().any(|path| is_unset(read(&data, path)));
        let gap = gap.filter(|_| !is_open);
        let mistake = gap
            .as_ref()
            .and_then(|gap| self.describe(gap, node, part, text));
        let hides_shared = gap.is_some() && self.hides_shared(node, &reads, part.source());
        let near = gap.as_ref().and_then(|gap| self.near(gap, node, text));
        let marks = self.marks_of(&reads);
        let has_data = node.unit != MANIFEST || !data.is_empty() || !marks.of_machine.is_empty();
        let own = &self.units[MANIFEST].slips.reads;
        let may_be_of_target = own.has_file_of_target && matches!(gap, Some(Gap::Missing(_)));
        let watched = own.watch_map(data.clone(), marks, own.external.clone());
        (self.units[MANIFEST].built).push(Built::new(trail, text, &reads, &data));
        let unit = &mut self.units[node.unit];
        let world = sandbox(has_data.then_some(&watched), inputs, &unit.slips);
        let (env, earlier_slips) = (Env::timed(&world, inputs.host), unit.slips.len());
        unit.slips.lacks_default.set(false);
        let (reader, evaluate) = (part.source().name(), || {
            env.data_value(text, &unit.draft.fuel)
        });
        let (mut result, is_secret) = self.privacy.observe(reader, text, &world, evaluate);
        if result.as_ref().is_err_and(Error::is_in_code) {
            return result;
        }
        let is_of_machine = env.is_of_machine(text);
        if is_open && (result.is_err() || unit.slips.lacks_default.get()) {
            unit.slips.truncate(earlier_slips);
            self.unknown.insert(node.key.clone());
            return Ok(Value::Null);
        }
        let resolved = &mut unit.draft.resolved;
        match mistake {
            Some(mistake) if result.is_err() => return Err(Error::invalid(mistake)),
            Some(mistake) if node.unit != MANIFEST && !world.take_nils().is_empty() => {
                return Err(Error::invalid(mistake));
            }
            Some(mistake) => {
                // `'host' in Data` sees that key if the template also reads it.
                let is_tested = |key: &String| {
                    let before = text.split(" in Data").next().unwrap_or(text);
                    before.trim_end_matches(['\'', '"']).ends_with(key.as_str())
                };
                let is_computed = matches!(gap, Some(Gap::AllData))
                    && !reads
                        .0
                        .iter()
                        .filter_map(|path| path.first())
                        .any(is_tested);
                let error = part.place(Error::invalid(mistake));
                let mut slip = slip_of_gap(error.copy(), is_computed, &env, earlier_slips);
                if hides_shared {
                    slip = Slip::new(error.with_severity(Severity::FailsRun));
                }
                if may_be_of_target && near.is_none() {
                    slip.ceiling = Severity::FailsResource;
                }
                if let Some(near) = near.filter(|_| !is_of_machine) {
                    if slip.error.lint() == Some(Lint::UnknownKey) {
                        slip.error = slip.error.named(Lint::MissingName);
                        slip.usage = Some(Usage::Optional);
                    }
                    slip.near = Some(near);
                }
                unit.slips.add(slip);
            }
            None => {}
        }
        if let Ok(value) = &result {
            add_evaluated(&mut resolved.flaws, &env, earlier_slips, part, trail, value);
        }
        if is_secret {
            unit.draft.private_templates.add(text);
            result = self.privacy.guard(text, result);
        }
        result.map_err(|error| with_null_key(error, &node.key, &reads, &data))
    }

    /// The values of the machine among the `reads`.
    fn marks_of(&self, reads: &Reads) -> Flaws {
        let (own, mut marks) = (&self.units[MANIFEST].slips.reads, Flaws::default());
        let of_units = self
            .units
            .iter()
            .map(|unit| &unit.draft.resolved.flaws.of_machine);
        for known in of_units
            .chain([&own.given])
            .filter(|known| !known.is_empty())
        {
            for path in &reads.0 {
                match path.first() {
                    Some(key) => marks.of_machine.merge_key(known, key),
                    None => marks.of_machine.merge(known),
                }
            }
        }
        marks
    }

    /// Whether a value of the manifest reads its own key, and so misses a shared value that it
    /// replaces.
    fn hides_shared(&self, node: &Node<'_>, reads: &Reads, manifest: &Source) -> bool {
        if node.unit != MANIFEST || !self.is_shared(&node.key) {
            return false;
        }
        let mut shared = Map::new();
        // A manifest that lists itself last has not yet built this value as a shared file.
        let last = self.units.last().and_then(|unit| unit.view.as_ref());
        let is_listed = last.is_some_and(|view| view.file.yaml.source().text() == manifest.text());
        let value = self.shared(&node.key, self.units.len() - usize::from(is_listed), None);
        shared.insert(node.key.clone(), value.unwrap_or_default());
        let is_empty = |value: &Value| matches!(value, Value::List(items) if items.is_empty());
        let mut own = reads.0.iter().filter(|path| !path.is_empty());
        own.any(|path| !is_unset(read(&shared, path).filter(|value| !is_empty(value))))
    }

    /// The manifest's own key of which a missing one is a misspelling: see [`Slip::near`]. A name
    /// in brackets is meant as it is.
    #[cold]
    fn near(&self, gap: &Gap<'_>, node: &Node<'_>, text: &str) -> Option<Text> {
        let (Gap::Missing(missing), unit) = (gap, &self.units[node.unit]) else {
            return None;
        };
        let may_compare = unit.draft.resolved.flaws.list.len() < MOST_HINTS
            && text.contains(&[".", missing].concat());
        let mut keys = unit.data().iter().take_while(|_| may_compare);
        let (key, _) = keys.find(|(key, _)| **key != node.key && is_misspelt_key(missing, key))?;
        Some(format!("data.{key}").into())
    }

    /// The message for a read that finds nothing. `None` if `text` may not read data at all.
    #[cold]
    fn describe(
        &self,
        gap: &Gap<'_>,
        node: &Node<'_>,
        part: Part<'_>,
        text: &str,
    ) -> Option<String> {
        let (own, unit) = (part.shown_key(&node.key), &self.units[node.unit]);
        let is_private = part.source().is_private();
        let (key, reason) = match *gap {
            Gap::AllData => {
                use_of_data(text)?;
                return Some(format!(
                    "{own} finds nothing in Data as a whole: name each key, as in Data.port, or \
                     choose from a map, as in Data.ports[NAME]"
                ));
            }
            Gap::OwnKey => (&*node.key, OWN_KEY.into()),
            Gap::Circle(key) => (key, format!("that key is built from {own} in turn")),
            Gap::Missing(key) => {
                let keys = unit.data().iter().chain(self.context.inherited.data.iter());
                let may_compare = !is_private && unit.draft.resolved.flaws.list.len() < MOST_HINTS;
                let keys = keys
                    .map(|(key, _)| &**key)
                    .take_while(|_| may_compare)
                    .filter(|key| **key != *node.key);
                let advice = unit.slips.advice_for_role(key).filter(|_| !is_private);
                (
                    key,
                    advice.unwrap_or_else(|| [MISSING, &hint(key, keys)].concat()),
                )
            }
        };
        let key = if is_private { "…" } else { key };
        Some(format!("{own} finds nothing in Data.{key}: {reason}"))
    }
}

/// The slip for a read that has found nothing. It replaces all but the `earlier` slips of `env`.
#[cold]
fn slip_of_gap(error: Error, is_computed: bool, env: &Env<'_>, earlier: usize) -> Slip {
    let world = env.world();
    let (has_nil, others) = (
        !world.take_nils().is_empty(),
        world.slips.split_off(earlier),
    );
    let is_lookup = |slip: &Slip| slip.error.lint() == Some(Lint::EmptyLookup);
    Slip::new(if has_nil {
        error.with_severity(Severity::FailsRun)
    } else if is_computed {
        error.named(Lint::ComputedName)
    } else if others.iter().any(is_lookup) {
        error.named(Lint::EmptyLookup)
    } else if world.slips.lacks_default.get() {
        error
            .named(Lint::MissingName)
            .with_severity(Severity::FailsRun)
    } else {
        error
            .named(Lint::UnknownKey)
            .with_severity(Severity::Warning)
    })
}

/// Whether a template reads `Data` as a whole in a way that deserves a warning.
fn is_likely_to_read_all(text: &str) -> bool {
    let is_all = |read: &Read| read.path.is_empty() && read.certainty != Certainty::Unlikely;
    reads_in(text, "Data").iter().any(is_all)
}

/// Whether a check must leave a value to the target.
fn is_unset(value: Option<Value>) -> bool {
    value.is_none_or(|value| value == Value::Null || value.as_text() == Some(""))
}

/// Adds to an error which of the `reads` has found nothing, since the rules have not yet named that key.
#[cold]
fn with_null_key(error: Error, own: &str, reads: &Reads, data: &Map) -> Error {
    let hint = |path: &Vec<String>| match path.first() {
        Some(key) if key == own && data.get(key).is_none() => Some(OWN_KEY.into()),
        Some(key) if data.get(key).is_none() => Some(format!(
            "Data.{key} is not visible here: declare that key in this file, as null if a later file \
             sets it"
        )),
        _ => (read(data, path) == Some(Value::Null))
            .then(|| format!("Data.{} has no value", path.join("."))),
    };
    match reads.0.iter().find_map(hint) {
        Some(hint) => error.with_hint(&hint),
        None => error,
    }
}

/// After this many warnings, messages get no more care, since each search takes long.
const MOST_HINTS: usize = 20;

const OWN_KEY: &str = "a value cannot read its own top-level key; give the other value a key of \
    its own, or extend a shared value in a later file of shared_data";
const MISSING: &str = "declare that key in `data`; null will do if the read has a default";
