//! Writes a resource of a module into a composed manifest.

use alloc::string::String;

use serde::ser::{Serialize, SerializeMap, SerializeSeq, Serializer};

use crate::text::address::has_scheme;
use crate::text::path;
use crate::value::Value;
use crate::yaml::Node;

/// Writes a node as it was read: keys keep their order, a mode its octal digits, and a text the
/// tag `!unsafe`.
#[derive(Clone, Copy)]
pub(super) struct AsWritten<'a> {
    node: &'a Node,
    key: &'a str,
    /// The type of the resource.
    kind: &'a str,
    level: Level,
    /// The prefix for the relative paths of local files.
    base: &'a str,
}

/// What a node is within its resource.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Level {
    Resource,
    /// The value of the type: its properties, or a list of names.
    Body,
    /// An item of that list.
    Item,
    Properties,
    Property,
    Deeper,
}

impl<'a> AsWritten<'a> {
    pub(super) fn resource(node: &'a Node, base: &'a str) -> Self {
        Self {
            node,
            key: "",
            kind: "",
            level: Level::Resource,
            base,
        }
    }

    /// The path for a `text` that names a local file, if it needs the prefix.
    fn rebased(&self, text: &str) -> Option<String> {
        let is_relative = !text.starts_with(['/', '~', '{', '$']) && !has_scheme(text);
        (!self.base.is_empty() && is_relative).then(|| path::join(&[self.base, text]))
    }

    fn names_file(&self) -> bool {
        match (self.level, self.kind, self.key) {
            (Level::Item | Level::Body, kind, _) => kind == "apply",
            (Level::Property, "apply", key) => key == "name",
            (Level::Property, "archive", key) => key == "url",
            (Level::Property, _, key) => key == "source",
            (Level::Resource | Level::Properties | Level::Deeper, ..) => false,
        }
    }
}

impl Serialize for AsWritten<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if let Some(entries) = self.node.entries() {
            let mut map = serializer.serialize_map(Some(entries.len()))?;
            for entry in entries {
                let (node, key) = (&entry.value, &*entry.key);
                let (level, kind) = match self.level {
                    Level::Resource => (Level::Body, key),
                    Level::Item => (Level::Properties, self.kind),
                    Level::Body | Level::Properties => (Level::Property, self.kind),
                    Level::Property | Level::Deeper => (Level::Deeper, self.kind),
                };
                let is_file = self.level == Level::Item && self.names_file() && key != "defaults";
                let name = is_file.then(|| self.rebased(key)).flatten();
                let value = Self {
                    node,
                    key,
                    kind,
                    level,
                    ..*self
                };
                map.serialize_entry(name.as_deref().unwrap_or(key), &value)?;
            }
            return map.end();
        }
        if let Some(items) = self.node.items() {
            let level = if self.level == Level::Body {
                Level::Item
            } else {
                Level::Deeper
            };
            let mut list = serializer.serialize_seq(Some(items.len()))?;
            for node in items {
                list.serialize_element(&Self {
                    node,
                    key: "",
                    level,
                    ..*self
                })?;
            }
            return list.end();
        }
        match (self.key, self.node.text(), self.node.to_value()) {
            ("mode", Some(text), Value::Int(_)) => serializer.serialize_str(text),
            (_, _, Value::Text(text)) => {
                let rebased = self.names_file().then(|| self.rebased(&text)).flatten();
                let text = rebased.as_deref().unwrap_or(&text);
                if self.node.is_result() {
                    return serializer.serialize_newtype_variant("Tag", 0, "unsafe", text);
                }
                serializer.serialize_str(text)
            }
            (_, _, value) => value.serialize(serializer),
        }
    }
}
