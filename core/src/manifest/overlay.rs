//! Merges the shared, the given and the external data over the data of one manifest.
//!
//! Every role of a site gets the same external data. So its maps are shared, and a map is only
//! copied for a role that reads it as a whole.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;

use once_cell::race::OnceBox;

use super::shared::picked;
use super::{Call, GivenLists, Inputs};
use crate::hiera::Resolved;
use crate::render::{Shared, has_expression};
use crate::value::json::{self, JsonStyle};
use crate::value::{LazyMap, Map, NameMap, Shape, Text, Value, merge};
use crate::yaml::{Entry, Node};

/// The `data` of a manifest's `apply`, and the external data of the run.
pub(super) struct Sources {
    given: Option<Map>,
    /// See [`forwarded`].
    forwarded: Option<Map>,
    lists: GivenLists,
    external: Option<Map>,
}

impl Sources {
    pub(super) fn new(inputs: &Inputs<'_>, call: Option<&Call<'_>>) -> Self {
        let written = call.and_then(|call| call.written);
        let beside_external = inputs.overlay.and(inputs.given);
        Self {
            given: inputs.given.cloned(),
            forwarded: beside_external.map(|given| forwarded(given, written)),
            lists: call.map_or(GivenLists::Join, |call| call.lists),
            external: inputs.overlay.map(|overlay| overlay.data.clone()),
        }
    }

    /// Sources that only replace some values.
    pub(super) fn replacing(values: Map) -> Self {
        Self {
            given: Some(values),
            forwarded: None,
            lists: GivenLists::Replace,
            external: None,
        }
    }

    /// Merges the shared values and these sources over the data of a manifest.
    pub(super) fn merge(&self, own: &mut Resolved, shared: Option<&Shared>) {
        let none = Map::new();
        if let Some(shared) = shared {
            // The other shared values need no merging, so that all roles use one copy.
            let keys = merge::shallow(own.data.clone(), self.given.clone().unwrap_or_default());
            own.data = merge::only_maps(own.data.clone(), picked(&shared.data, &keys));
        }
        if let Some(given) = &self.given {
            let shared = shared.map_or(&none, |shared| &shared.data);
            self.lists.merge(own, given, shared);
        }
        let external = self.external.as_ref();
        if let Some(rest) = shared.map(|shared| &shared.with_external).or(external) {
            let external = external.unwrap_or(&none);
            own.data = merged(&own.data, self.forwarded.as_ref(), external, rest);
        }
    }

    /// The value that [`Sources::merge`] gives one key.
    pub(super) fn merge_key(
        &self,
        key: &str,
        own: Option<&Value>,
        shared: Option<&Value>,
    ) -> Option<Value> {
        let alone = |value: Option<&Value>| {
            Map::from_entries(Vec::from_iter(
                value.map(|value| (key.into(), value.clone())),
            ))
        };
        let only = |map: &Option<Map>| Some(alone(Some(map.as_ref()?.get(key)?)));
        let sources = Self {
            given: only(&self.given),
            forwarded: only(&self.forwarded),
            lists: self.lists,
            external: only(&self.external),
        };
        let shared = shared.map(|value| Shared {
            data: alone(Some(value)),
            with_external: with_external(&alone(Some(value)), sources.external.as_ref()),
            ..Shared::default()
        });
        let mut result = Resolved {
            data: alone(own),
            ..Resolved::default()
        };
        sources.merge(&mut result, shared.as_ref());
        result.data.get(key).cloned()
    }
}

/// Merges the external data of the run over shared values.
pub(super) fn with_external(data: &Map, external: Option<&Map>) -> Map {
    external.map_or_else(
        || data.clone(),
        |external| merged(data, None, external, external),
    )
}

/// A map with the keys of `over`, and the other keys of `base`, which is not copied.
pub(super) fn layered(over: Map, base: &Map) -> Map {
    match (over.is_empty(), base.is_empty()) {
        (true, _) => base.clone(),
        (false, true) => over,
        (false, false) => merged(&over, None, &Map::new(), base),
    }
}

/// Merges `external` over `own` like [`merge::deep_maps`]. `given` is the part of `own` that came
/// from the parent manifest. The parent has the same external data, so a list that it forwards is
/// not added twice. `rest` has the values of the keys that `own` lacks.
fn merged(own: &Map, given: Option<&Map>, external: &Map, rest: &Map) -> Map {
    let entry = |(key, own): (&Text, &Value)| {
        let given = given.and_then(|given| given.get(key));
        let both = external.get(key).map(|over| merged_value(own, given, over));
        (key.clone(), both.unwrap_or_else(|| own.clone()))
    };
    let layers = Layers {
        own: own.iter().map(entry).collect(),
        external: rest.clone(),
        all: OnceBox::new(),
    };
    Map::lazy(Arc::new(layers))
}

/// The part of `given` that may come from the external data. A list that is `written` item by item
/// does not, unless an expression in it names the list's own key.
fn forwarded(given: &Map, written: Option<&Node>) -> Map {
    let mut rest = given.clone();
    let entries = written
        .filter(|node| !node.is_result())
        .and_then(Node::entries);
    for Entry {
        key, value: node, ..
    } in entries.unwrap_or_default()
    {
        let reads_key = |item: &Node| {
            item.is_result()
                || item.text().is_some_and(|text| {
                    text.contains(&**key) && matches!(has_expression(text), Ok(true))
                })
        };
        if let Some(Value::Map(inner)) = given.get(key) {
            rest.insert(key.clone(), forwarded(inner, Some(node)));
        } else if node
            .items()
            .is_some_and(|items| !items.iter().any(reads_key))
        {
            rest.insert(key.clone(), Value::Null);
        }
    }
    rest
}

fn merged_value(own: &Value, given: Option<&Value>, external: &Value) -> Value {
    match (own, given, external) {
        (Value::Map(own), _, Value::Map(external)) if own.shape() == Shape::Plain => {
            merged(own, given.and_then(Value::as_map), external, external).into()
        }
        (Value::List(_), Some(Value::List(given)), Value::List(external)) => {
            merge::deep(own.clone(), not_passed_on(external, given))
        }
        _ => merge::deep(own.clone(), external.clone()),
    }
}

/// Returns the items of an external list that still have to be added. The calling manifest is
/// assumed to have forwarded the list if `given` is a superset or a subset of it. Lists that merely
/// overlap, such as `[-o, a]` and `[-o, b]`, are concatenated in full.
fn not_passed_on(external: &[Value], given: &[Value]) -> Value {
    let key =
        |item: &Value| Text::from(json::to_string(item, JsonStyle::COMPACT).unwrap_or_default());
    let [all, given]: [BTreeSet<Text>; 2] =
        [external, given].map(|it| it.iter().map(key).collect());
    let is_in =
        |part: &BTreeSet<Text>, whole: &BTreeSet<Text>| part.iter().all(|it| whole.contains(it));
    let is_passed_on = is_in(&all, &given) || is_in(&given, &all);
    let is_new = |item: &&Value| !is_passed_on || !given.contains(&key(item));
    Value::list(external.iter().filter(is_new).cloned().collect())
}

/// A lazily merged map: a key is looked up in `own` first, and then in `external`.
#[derive(Debug)]
struct Layers {
    /// The manifest's own keys, with the external data already merged over their values.
    own: NameMap<Value>,
    external: Map,
    all: OnceBox<Map>,
}

impl LazyMap for Layers {
    fn get(&self, key: &str) -> Option<&Value> {
        self.own.get(key).or_else(|| self.external.get(key))
    }

    fn all(&self) -> &Map {
        self.all.get_or_init(|| {
            let entries = self.external.iter().chain(self.own.iter());
            Box::new(entries.map(|(key, it)| (key.clone(), it.clone())).collect())
        })
    }
}
