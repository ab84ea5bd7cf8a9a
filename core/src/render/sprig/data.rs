//! Sprig functions for lists, maps and numbers.

use alloc::vec::Vec;

use super::{Arguments, shown};
use crate::error::{Error, Result};
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, Text, Value};

/// Whether a value is the zero of its type.
pub(super) fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => true,
        Value::Bool(true) => false,
        Value::Int(int) => int.as_i64() == Some(0),
        Value::Float(float) => *float == 0.0,
        Value::Text(text) => text.is_empty(),
        Value::List(items) => items.is_empty(),
        Value::Map(map) => map.is_empty(),
    }
}

/// `default D V`: returns `V`, or `D` if `V` is empty or missing.
pub(super) fn default(given: &Arguments<'_>) -> Result<Value> {
    let index = usize::from(!is_empty(given.at(1)));
    Ok(given.at(index).clone())
}

pub(super) fn coalesce(given: &Arguments<'_>) -> Result<Value> {
    let mut all = given.all.iter();
    Ok(all
        .find(|value| !is_empty(value))
        .cloned()
        .unwrap_or_default())
}

pub(super) fn ternary(given: &Arguments<'_>) -> Result<Value> {
    match given.at(2) {
        Value::Bool(condition) => Ok(given.at(usize::from(!condition)).clone()),
        other => Err(given.wrong("true or false as the last argument", other)),
    }
}

/// Converts `value` to an integer. Returns 0 if it cannot be converted.
pub(super) fn number(value: &Value) -> i64 {
    match value {
        Value::Int(int) => int.wrapping_i64(),
        Value::Float(float) => *float as i64,
        Value::Bool(flag) => i64::from(*flag),
        Value::Text(text) => match text.trim().split_once('.') {
            Some((whole, zeros)) if zeros.bytes().all(|digit| digit == b'0') => whole,
            _ => text.trim(),
        }
        .parse()
        .unwrap_or(0),
        Value::Null | Value::List(_) | Value::Map(_) => 0,
    }
}

pub(super) fn int(given: &Arguments<'_>) -> Result<Value> {
    Ok(given.number(0).into())
}

pub(super) fn add(given: &Arguments<'_>) -> Result<Value> {
    let sum = given.all.iter().map(number).fold(0, i64::wrapping_add);
    Ok(sum.into())
}

pub(super) fn add_to(given: &Arguments<'_>, more: i64) -> Result<Value> {
    Ok(given.number(0).wrapping_add(more).into())
}

pub(super) fn fold(given: &Arguments<'_>, step: fn(i64, i64) -> i64) -> Result<Value> {
    let folded = given.all.iter().map(number).reduce(step);
    Ok(folded.unwrap_or(0).into())
}

pub(super) fn divide(given: &Arguments<'_>, divide: fn(i64, i64) -> Option<i64>) -> Result<Value> {
    divide(given.number(0), given.number(1))
        .map(Value::from)
        .ok_or_else(|| Error::invalid("division by zero"))
}

pub(super) fn until(given: &Arguments<'_>) -> Result<Value> {
    let count = given.number(0).max(0);
    given
        .fuel
        .list(usize::try_from(count).unwrap_or(usize::MAX))?;
    given.fuel.step(count.unsigned_abs())?;
    Ok(Value::list((0..count).map(Value::from).collect()))
}

pub(super) fn append(given: &Arguments<'_>) -> Result<Value> {
    let items = given.list(0)?.iter().chain([given.at(1)]);
    given.make_list(items.cloned().collect())
}

pub(super) fn prepend(given: &Arguments<'_>) -> Result<Value> {
    let items = [given.at(1)].into_iter().chain(given.list(0)?);
    given.make_list(items.cloned().collect())
}

pub(super) fn concat(given: &Arguments<'_>) -> Result<Value> {
    let mut items = Vec::new();
    for index in 0..given.all.len() {
        items.extend_from_slice(given.list(index)?);
    }
    given.make_list(items)
}

pub(super) fn part(given: &Arguments<'_>, part: fn(&[Value]) -> Option<&[Value]>) -> Result<Value> {
    given.make_list(part(given.list(0)?).unwrap_or_default().to_vec())
}

pub(super) fn reverse(given: &Arguments<'_>) -> Result<Value> {
    given.make_list(given.list(0)?.iter().rev().cloned().collect())
}

pub(super) fn compact(given: &Arguments<'_>) -> Result<Value> {
    let items = given.list(0)?.iter();
    given.make_list(items.filter(|item| !is_empty(item)).cloned().collect())
}

pub(super) fn has(given: &Arguments<'_>) -> Result<Value> {
    let is_missing = matches!(given.at(1), Value::Null);
    Ok((!is_missing && given.list(1)?.contains(given.at(0))).into())
}

pub(super) fn without(given: &Arguments<'_>) -> Result<Value> {
    let (_, unwanted) = given.all.split_first().unwrap_or((given.at(0), &[]));
    let items = given.list(0)?.iter();
    let compared = items.len().saturating_mul(unwanted.len());
    given.fuel.step(compared as u64)?;
    given.make_list(
        items
            .filter(|item| !unwanted.contains(item))
            .cloned()
            .collect(),
    )
}

pub(super) fn unique(given: &Arguments<'_>) -> Result<Value> {
    let mut kept: Vec<Value> = Vec::new();
    for item in given.list(0)? {
        given.fuel.step(kept.len() as u64)?;
        if !kept.contains(item) {
            kept.push(item.clone());
        }
    }
    given.make_list(kept)
}

pub(super) fn sort_texts(given: &Arguments<'_>) -> Result<Value> {
    let mut texts: Vec<_> = given.list(0)?.iter().map(shown).collect();
    texts.sort_unstable();
    given.make_list(texts.into_iter().map(Value::from).collect())
}

fn map<'a>(given: &Arguments<'a>, index: usize) -> Result<&'a Map> {
    let value = given.at(index);
    value.as_map().ok_or_else(|| given.wrong("a dict", value))
}

pub(super) fn dict(given: &Arguments<'_>) -> Result<Value> {
    given.fuel.map(given.all.len())?;
    let pairs = given.all.chunks(2);
    let entry = |pair: &[Value]| {
        let key = pair.first().map(shown).unwrap_or_default();
        (
            Text::from(key),
            pair.get(1).cloned().unwrap_or_else(|| "".into()),
        )
    };
    Ok(Value::Map(pairs.map(entry).collect()))
}

pub(super) fn get(given: &Arguments<'_>) -> Result<Value> {
    let found = map(given, 0)?.get(&given.text(1)).cloned();
    Ok(found.unwrap_or_else(|| "".into()))
}

pub(super) fn has_key(given: &Arguments<'_>) -> Result<Value> {
    Ok(map(given, 0)?.get(&given.text(1)).is_some().into())
}

/// The keys of all maps, in order.
pub(super) fn keys(given: &Arguments<'_>) -> Result<Value> {
    let mut keys = Vec::new();
    for index in 0..given.all.len() {
        keys.extend(
            map(given, index)?
                .iter()
                .map(|(key, _)| Value::Text(key.clone())),
        );
    }
    given.make_list(keys)
}

pub(super) fn values(given: &Arguments<'_>) -> Result<Value> {
    let values = map(given, 0)?.iter().map(|(_, value)| value.clone());
    given.make_list(values.collect())
}

/// Implements `pick` (`wanted` is true) and `omit`: keeps or drops the entries whose keys are
/// listed in the remaining arguments.
pub(super) fn select(given: &Arguments<'_>, wanted: bool) -> Result<Value> {
    let keys: Vec<_> = given.all.iter().skip(1).map(shown).collect();
    let entries = map(given, 0)?.iter();
    given
        .fuel
        .step(entries.len().saturating_mul(keys.len()) as u64)?;
    let selected = entries.filter(|(key, _)| keys.iter().any(|known| **known == ***key) == wanted);
    let selected = selected.map(|(key, value)| (key.clone(), value.clone()));
    Ok(Value::Map(selected.collect()))
}

/// Merges all maps. For each key, the first map with a value wins.
pub(super) fn merge(given: &Arguments<'_>) -> Result<Value> {
    merged(given, is_empty)
}

/// Merges all maps. For each key, the last map wins, also with an empty value.
pub(super) fn merge_over(given: &Arguments<'_>) -> Result<Value> {
    merged(given, |_| true)
}

fn merged(given: &Arguments<'_>, gives_way: fn(&Value) -> bool) -> Result<Value> {
    let mut merged = map(given, 0)?.clone();
    for index in 1..given.all.len() {
        merged = combined(&merged, map(given, index)?, gives_way, LEVELS);
    }
    Ok(Value::Map(merged))
}

/// The maximum depth to which maps are merged. Deeper maps are taken whole from the side that has
/// precedence.
const LEVELS: usize = 100;

/// Merges two maps recursively. A value of `first` is replaced if it `gives_way`.
fn combined(first: &Map, second: &Map, gives_way: fn(&Value) -> bool, levels: usize) -> Map {
    let mut all = first.clone();
    for (key, value) in second.iter() {
        match (first.get(key), value) {
            (Some(Value::Map(one)), Value::Map(other)) if levels > 0 => {
                all.insert(key.clone(), combined(one, other, gives_way, levels - 1));
            }
            (Some(known), _) if !gives_way(known) => {}
            _ => all.insert(key.clone(), value.clone()),
        }
    }
    all
}

/// `pluck KEY DICT…`: the values of a key in all dicts that have it.
pub(super) fn pluck(given: &Arguments<'_>) -> Result<Value> {
    let key = given.text(0);
    let mut found = Vec::new();
    for index in 1..given.all.len() {
        found.extend(map(given, index)?.get(&key).cloned());
    }
    given.make_list(found)
}

/// `dig KEY… DEFAULT DICT`: looks up a value in nested dicts.
pub(super) fn dig(given: &Arguments<'_>) -> Result<Value> {
    let last = given.all.len().saturating_sub(1);
    let mut found = given.at(last);
    for key in given.all.iter().take(last.saturating_sub(1)) {
        let inner = found.as_map().ok_or_else(|| given.wrong("a dict", found))?;
        match inner.get(&shown(key)) {
            Some(value) => found = value,
            None => return Ok(given.at(last.saturating_sub(1)).clone()),
        }
    }
    Ok(found.clone())
}

/// `chunk SIZE LIST`: splits `LIST` into lists of at most `SIZE` items.
pub(super) fn chunk(given: &Arguments<'_>) -> Result<Value> {
    let size = given.count(0).max(1);
    let chunks = given.list(1)?.chunks(size);
    let chunks = chunks.map(|chunk| given.make_list(chunk.to_vec()));
    given.make_list(chunks.collect::<Result<_>>()?)
}

pub(super) fn to_texts(given: &Arguments<'_>) -> Result<Value> {
    let texts = given.list(0)?.iter();
    given.make_list(texts.map(|item| shown(item).into()).collect())
}

/// The name of the value's `reflect.Kind` in Go.
pub(super) fn kind(value: &Value) -> &'static str {
    match value {
        Value::Null => "invalid",
        Value::Bool(_) => "bool",
        Value::Int(_) => "int",
        Value::Float(_) => "float64",
        Value::Text(_) => "string",
        Value::List(_) => "slice",
        Value::Map(_) => "map",
    }
}

/// The type of a value in Go.
pub(super) fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Null => "<nil>",
        Value::List(_) => "[]interface {}",
        Value::Map(_) => "map[string]interface {}",
        simple => kind(simple),
    }
}

pub(super) fn to_json(given: &Arguments<'_>, style: JsonStyle) -> Result<Value> {
    let text = json::to_string(given.at(0), style)?;
    given.make_text(text.len(), || text)
}

pub(super) fn from_json(given: &Arguments<'_>) -> Result<Value> {
    let value = json::parse(&given.text(0))?;
    let size = value.extent().weight;
    given
        .fuel
        .allocate(usize::try_from(size).unwrap_or(usize::MAX))?;
    Ok(value)
}
