//! Distinguishes resources with the same name.
//!
//! Several resources can manage parts of one file, and two manifests can have the same resource. A
//! `type#name` reference covers all of them, except those that merely duplicate another.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};

use sha2::{Digest, Sha256};
use siphasher::sip::SipHasher13;

use super::undo::Stored;
use super::{Fields, Planned, Purpose, Ready, Type};
use crate::text::secret::Secrets;
use crate::value::Value;
use crate::value::json::{self, JsonStyle};

/// Hashes of a resource's properties. Their input includes secrets, so they are never stored.
///
/// The default value represents a resource whose properties could not be evaluated.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Identity {
    /// Identifies retries: if two resources have the same hash, the success of one cancels an
    /// earlier failure of the other.
    pub(crate) attempt: u64,
    /// A hash that is equal for two resources that manage a whole file in the same way. `None` for
    /// a resource that does not manage a whole file.
    pub(crate) whole_file: Option<u64>,
    /// Equal for two subscribers of one name whose refreshes have the same effect.
    pub(crate) subscriber: u64,
}

impl Identity {
    pub(crate) fn of(resource: &Ready) -> Self {
        let (kind, common) = (&resource.kind.interaction, &resource.common);
        let fields = resource.own.shown(Purpose::Render);
        let is_whole_file = kind.is_file && get(&fields, "into").is_none();
        let mut values = Vec::from([(*common.name).into(), (*common.ensure).into()]);
        values.extend(flatten(fields));
        let all = quick_hash(&values);
        Self {
            attempt: all,
            whole_file: is_whole_file.then_some(all),
            subscriber: if kind.is_command { all } else { 0 },
        }
    }

    /// Makes [`Identity::whole_file`] differ from that in other invocations of a manifest.
    pub(crate) fn within(self, invocation: u64) -> Self {
        Self {
            whole_file: self.whole_file.map(|hash| hash ^ invocation),
            ..self
        }
    }

    /// Computes the identity from a saved event, which contains no secrets. A failed call is often
    /// retried with different values, so `attempt` hashes only what is managed, not the values.
    pub(crate) fn of_event(event: &Value) -> Self {
        let event = Stored::new(event);
        let properties = Stored::new(event.get("properties").unwrap_or(&Value::Null));
        let own = |key| properties.get(key).cloned().unwrap_or(Value::Null);
        let kind = event.text("type").and_then(Type::from_name);
        let into = properties.get("into");
        let mut part = Vec::from([own("name")]);
        if into.is_some() || kind.is_some_and(|it| it.interaction.is_part) {
            part.extend([own("alias"), own("into"), own("pattern")]);
            add_keys(&own("values"), &mut part);
        }
        let is_whole_file = kind.is_some_and(|it| it.interaction.is_file) && into.is_none();
        // Leave the owner and mode out of the hash: in `ccm ensure file` they depend on whether the
        // file exists.
        let has_content = properties
            .get("content")
            .or(properties.get("source"))
            .is_some();
        Self {
            attempt: hash(&part),
            whole_file: is_whole_file.then(|| hash(&[own("name"), has_content.into()])),
            subscriber: hash(&COMMAND.map(own)),
        }
    }

    /// The [`Identity::subscriber`] that a saved event of this resource has.
    pub(crate) fn of_saved_subscriber(resource: &Ready, private: &Secrets) -> u64 {
        let fields = resource.own.shown(Purpose::Event);
        let saved = |key| private.hide_in(get(&fields, key).unwrap_or(&Value::Null), &[]);
        hash(&COMMAND.map(saved))
    }
}

impl Planned {
    /// Whether the resource manages only a part of a file.
    pub(crate) fn is_part(&self) -> bool {
        self.kind.interaction.is_part || get(&self.own.shown(Purpose::Render), "into").is_some()
    }

    /// As [`Identity::subscriber`], before the templates are evaluated.
    pub(crate) fn subscriber_identity(&self) -> String {
        if !self.kind.interaction.is_command {
            return String::new();
        }
        let entry = self.common.entry.iter();
        let entry = entry.flat_map(|it| [it.key().clone(), it.item().clone()]);
        let values: Vec<_> = flatten(self.own.shown(Purpose::Render))
            .chain(entry)
            .collect();
        format!("{:x}", quick_hash(&values))
    }

    /// A digest of the command's properties and its `each` item. The item's key or index is left
    /// out, so reordering the list does not change the digest.
    pub(crate) fn command_digest(&self, hidden: &Secrets) -> String {
        let item = self.common.entry.iter().map(|it| it.item().clone());
        let values: Vec<_> = flatten(self.own.shown(Purpose::Render))
            .chain(item)
            .collect();
        digest_without(values, hidden)
    }

    /// A digest of the alias and the entry of `each`; empty if the resource has neither.
    pub(crate) fn label_digest(&self, hidden: &Secrets) -> String {
        // Identify a list entry by its item, since its index changes when other entries are added
        // or removed.
        let entry = self.common.entry.iter().map(|it| match it.key() {
            Value::Text(_) => it.key().clone(),
            _ => it.item().clone(),
        });
        let values: Vec<_> = entry
            .chain(self.common.alias.clone().map(Value::Text))
            .collect();
        if values.is_empty() {
            String::new()
        } else {
            digest_without(values, hidden)
        }
    }

    /// A digest of the `data` of an `apply`.
    pub(crate) fn data_digest(&self, hidden: &Secrets) -> String {
        let data = get(&self.own.shown(Purpose::Render), "data").cloned();
        digest_without(Vec::from_iter(data), hidden)
    }
}

pub(super) fn get<'a>(fields: &'a Fields, key: &str) -> Option<&'a Value> {
    let found = fields.iter().find(|(name, _)| *name == key);
    found.map(|(_, value)| value)
}

fn flatten(fields: Fields) -> impl Iterator<Item = Value> {
    fields
        .into_iter()
        .flat_map(|(key, value)| [key.into(), value])
}

/// Appends the keys of the map `values`, and of all maps nested in it, to `keys`.
fn add_keys(values: &Value, keys: &mut Vec<Value>) {
    for (key, value) in values.as_map().iter().flat_map(|map| map.iter()) {
        keys.push(Value::Text(key.clone()));
        add_keys(value, keys);
    }
}

/// A [`short_digest`] that does not depend on the `hidden` secrets.
fn digest_without(mut values: Vec<Value>, hidden: &Secrets) -> String {
    for value in values.iter_mut().filter(|_| !hidden.is_empty()) {
        *value = hidden.hide_member(value, &[]);
    }
    short_digest(&values)
}

/// A digest for a private state file. It has only 24 bits, so that many secrets have the same
/// digest, and none can be recovered.
pub(crate) fn short_digest(values: &[Value]) -> String {
    format!("{:x}", hash(values) >> 40)
}

/// A hash that is never 0, and that may differ between releases and processors. Do not store it.
fn quick_hash(values: &[Value]) -> u64 {
    let mut hasher = SipHasher13::new();
    for value in values {
        match value {
            Value::Text(text) => (0_u8, text).hash(&mut hasher),
            Value::Bool(flag) => (1_u8, flag).hash(&mut hasher),
            // JSON makes values equal that are written alike, such as 3 and 3.0.
            Value::Null | Value::Int(_) | Value::Float(_) | Value::List(_) | Value::Map(_) => {
                let text = json::to_string(value, JsonStyle::COMPACT).unwrap_or_default();
                (2_u8, text).hash(&mut hasher);
            }
        }
    }
    hasher.finish().max(1)
}

/// A hash that is never 0. State files contain parts of it, so it must not change.
fn hash(values: &[Value]) -> u64 {
    let text = json::to_string(values, JsonStyle::COMPACT).unwrap_or_default();
    let digest = Sha256::digest(text);
    u64::from_le_bytes(digest.first_chunk().copied().unwrap_or_default()).max(1)
}

/// The properties that say what a command does, and are not secret.
const COMMAND: [&str; 2] = ["command", "cwd"];

#[cfg(test)]
mod tests {
    use super::*;

    fn values(text: &str) -> Vec<Value> {
        json::parse(text).unwrap().as_list().unwrap().into()
    }

    #[test]
    fn the_quick_hash_tells_types_and_boundaries_apart() {
        let lists = [
            r#"["ab", "c"]"#,
            r#"["a", "bc"]"#,
            r#"["1"]"#,
            "[1]",
            "[true]",
            "[[1]]",
            r#"[{"a": 1}]"#,
            r#"[{"a": 2}]"#,
        ];
        let hashes = lists.map(|list| quick_hash(&values(list)));
        for (at, hash) in hashes.iter().enumerate() {
            assert!(!hashes[..at].contains(hash), "{}", lists[at]);
        }
    }

    #[test]
    fn the_stored_digest_is_that_of_earlier_releases() {
        assert_eq!(short_digest(&values(r#"["command", "true"]"#)), "4dadc6");
    }
}
