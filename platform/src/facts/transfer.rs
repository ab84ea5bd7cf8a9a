//! Passes facts from one process of ccm to another without loss.
//!
//! Plain JSON would lose the Go field names of records, and turn the float 2.0 into an integer. So
//! records and floats are encoded as tagged maps.

use ccm_core::Result;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Member, Shape, Value};

use super::{cpu, host, memory, network, partition, usage};

/// Writes facts as one line.
///
/// # Errors
/// If they are nested too deeply.
pub fn encode(facts: &Value) -> Result<String> {
    json::to_string(&tagged(facts), JsonStyle::COMPACT)
}

/// Reads what [`encode`] has written.
///
/// # Errors
/// If the text is not JSON.
pub fn decode(text: &str) -> Result<Value> {
    Ok(untagged(&json::parse(text)?))
}

fn tagged(value: &Value) -> Value {
    match value {
        Value::Float(float) => super::map(vec![(TAG, float.to_string().into())]).into(),
        Value::List(items) => Value::list(items.iter().map(tagged).collect()),
        Value::Map(map) => {
            let mut plain = with_each(map, tagged);
            if let Some(index) = RECORDS
                .iter()
                .position(|it| map.shape() == Shape::Record(it))
            {
                plain.insert(TAG, index as u64);
            }
            plain.into()
        }
        scalar => scalar.clone(),
    }
}

fn untagged(value: &Value) -> Value {
    let mut map = match value {
        Value::Map(map) => with_each(map, untagged),
        Value::List(items) => return Value::list(items.iter().map(untagged).collect()),
        scalar => return scalar.clone(),
    };
    match map.remove(TAG) {
        Some(Value::Text(float)) => float.parse().map_or(Value::Null, Value::Float),
        Some(Value::Int(index)) => {
            let members = index.as_u64().and_then(|index| RECORDS.get(index as usize));
            map.shaped(members.copied().map_or(Shape::Plain, Shape::Record))
                .into()
        }
        _ => map.into(),
    }
}

fn with_each(map: &Map, change: fn(&Value) -> Value) -> Map {
    map.iter()
        .map(|(key, value)| (key.clone(), change(value)))
        .collect()
}

/// The map key that tags an encoded value. It maps to a float's text or an index into [`RECORDS`].
const TAG: &str = "\0";

/// All types of records.
pub(super) const RECORDS: &[&[Member]] = &[
    cpu::INFO,
    host::INFO,
    memory::VIRTUAL_FIELDS,
    memory::SWAP,
    memory::DEVICE,
    network::INTERFACE,
    network::ADDRESS,
    partition::PARTITION,
    usage::USAGE,
];
