//! Merges the external data of a run over the data of one manifest.
//!
//! Every role of a site gets the same external data. So its maps are shared, and a map is only
//! copied for a role that reads it as a whole.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::sync::Arc;

use once_cell::race::OnceBox;

use crate::collect::CollectSmall;
use crate::render::has_expression;
use crate::value::json::{self, JsonStyle};
use crate::value::{LazyMap, Map, NameMap, Shape, Text, Value, merge};
use crate::yaml::{Entry, Node};

/// Merges `external` over `own` like [`merge::deep_maps`]. `given` is the part of `own` that came
/// from the parent manifest. The parent has the same external data, so a list that it forwards is
/// not added twice. `rest` has the values of the keys that `own` lacks.
pub(super) fn merged(own: &Map, given: Option<&Map>, external: &Map, rest: &Map) -> Map {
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
pub(super) fn forwarded(given: &Map, written: Option<&Node>) -> Map {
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
        [external, given].map(|it| it.iter().map(key).collect_small());
    let is_in =
        |part: &BTreeSet<Text>, whole: &BTreeSet<Text>| part.iter().all(|it| whole.contains(it));
    let is_passed_on = is_in(&all, &given) || is_in(&given, &all);
    let is_new = |item: &&Value| !is_passed_on || !given.contains(&key(item));
    Value::list(external.iter().filter(is_new).cloned().collect_small())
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
