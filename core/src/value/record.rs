//! Built-in facts, which the reference keeps in Go structs.
//!
//! Expressions see the names of their fields. [`crate::value::lookup`] and JSON see their JSON
//! keys, in the order in which the fields are declared.
//!
//! Expressions also accept the JSON key: both `.PlatformFamily` and `.platformFamily` work.

use super::{Map, Shape, Text, Value};

/// A member of a [`Shape::Record`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Member {
    /// The name of the Go field.
    pub field: &'static str,
    /// The key in JSON and in the map. A member that JSON does not show has its field name here.
    pub key: &'static str,
    /// When the member is included in JSON.
    pub shown: Shown,
}

/// When a member is included in JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shown {
    /// Always.
    Always,
    /// Unless it is null, false, 0 or empty, as with Go's `omitempty`.
    Filled,
    /// Never, as with Go's `json:"-"`. Only an expression can access it.
    Never,
}

impl Member {
    /// A member that is always shown.
    #[must_use]
    pub const fn new(field: &'static str, key: &'static str) -> Self {
        Self {
            field,
            key,
            shown: Shown::Always,
        }
    }

    fn shows(&self, value: &Value) -> bool {
        match self.shown {
            Shown::Always => true,
            Shown::Filled => !is_empty(value),
            Shown::Never => false,
        }
    }
}

/// Whether `omitempty` omits a value.
fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => true,
        Value::Bool(true) => false,
        Value::Int(int) => int.as_i128() == 0,
        Value::Float(number) => *number == 0.0,
        Value::Text(text) => text.is_empty(),
        Value::List(items) => items.is_empty(),
        Value::Map(map) => map.is_empty(),
    }
}

impl Map {
    /// The value of a key, unless the member is omitted from JSON.
    #[must_use]
    pub(crate) fn shown(&self, key: &str) -> Option<&Value> {
        let value = self.get(key)?;
        match self.shape() {
            Shape::Record(members) => match members.iter().find(|member| member.key == key) {
                Some(member) if !member.shows(value) => None,
                _ => Some(value),
            },
            _ => Some(value),
        }
    }

    /// Keys and values as JSON shows them. The members of a record come in the order of their
    /// declaration, then all other keys, sorted.
    pub(crate) fn document(&self) -> impl Iterator<Item = (&Text, &Value)> {
        let members = match self.shape() {
            Shape::Record(members) => members,
            _ => &[],
        };
        let declared = members.iter().filter_map(|member| {
            let (key, value) = self.entry(member.key)?;
            member.shows(value).then_some((key, value))
        });
        let added = self
            .iter()
            .filter(|(key, _)| !members.iter().any(|member| *member.key == ***key));
        declared.chain(added)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::json::{self, JsonStyle};
    use alloc::vec;

    const MEMBERS: &[Member] = &[
        Member::new("Used", "used"),
        Member {
            field: "Load",
            key: "load",
            shown: Shown::Filled,
        },
        Member {
            field: "Secret",
            key: "Secret",
            shown: Shown::Never,
        },
        Member::new("Free", "free"),
    ];

    fn record(load: f64) -> Map {
        let members = vec![
            ("free".into(), Value::from(1_i64)),
            ("used".into(), Value::from(7_i64)),
            ("load".into(), Value::from(load)),
            ("Secret".into(), Value::from("s")),
            ("extra".into(), Value::Null),
        ];
        Map::from_entries(members).shaped(Shape::Record(MEMBERS))
    }

    #[test]
    fn a_record_answers_to_both_spellings() {
        let map = record(0.0);
        assert!(
            map.field("Used").is_some() && map.field("used").is_some() && map.get("Used").is_none()
        );
        assert!(map.field("Secret").is_some() && map.field("Load").is_some());
        assert!(
            map.shown("Secret").is_none()
                && map.shown("load").is_none()
                && map.shown("used").is_some()
        );
    }

    #[test]
    fn a_record_goes_out_as_it_is_declared() {
        let text = |map: Map| json::to_string(&map, JsonStyle::COMPACT).unwrap();
        assert_eq!(text(record(0.0)), r#"{"used":7,"free":1,"extra":null}"#);
        assert_eq!(
            text(record(0.5)),
            r#"{"used":7,"load":0.5,"free":1,"extra":null}"#
        );
    }
}
