//! The request and reply types of the API through which other programs apply a single resource.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};

use serde::ser::{Serialize, SerializeMap, Serializer};

use super::Event;
use crate::error::{Error, Result};
use crate::resource::Type;
use crate::span::Source;
use crate::value::json;
use crate::value::{Map, Value};
use crate::yaml::{self, Limits, Node};

/// The protocol of a request.
pub const REQUEST: &str = "io.choria.ccm.v1.resource.ensure.request";
/// The protocol of a reply.
pub const REPLY: &str = "io.choria.ccm.v1.resource.ensure.response";

/// A request for one resource.
#[derive(Debug)]
pub struct Request {
    /// The type of the resource.
    pub kind: &'static Type,
    /// The resource's properties, in the same form as in a manifest.
    pub properties: Value,
}

impl Request {
    /// Reads a request in JSON or YAML.
    ///
    /// # Errors
    /// If the request is not complete, or has more than one resource.
    pub fn read(text: String) -> Result<Self> {
        let source = Source::of_file("request".into(), text);
        let text = source.text();
        // Distinguish JSON from flow-style YAML, in which the first key is unquoted.
        let first = text
            .trim_start()
            .strip_prefix(['{', '['])
            .map(str::trim_start);
        let request = if first.is_some_and(|rest| !rest.starts_with(char::is_alphabetic)) {
            json::read(&source)?
        } else {
            value(yaml::read(&source, &Limits::default())?.root())
        };
        let member = |key: &str| request.as_map().and_then(|map| map.get(key));
        match member("protocol") {
            Some(Value::Text(protocol)) if **protocol == *REQUEST => {}
            other => {
                let found = other.map(ToString::to_string).unwrap_or_default();
                let text = format!("invalid protocol {found:?}: it must be {REQUEST}");
                return Err(Error::invalid(text));
            }
        }
        let kind = member("type")
            .and_then(Value::as_text)
            .filter(|kind| !kind.is_empty());
        let kind = kind.ok_or_else(|| Error::invalid("missing type in request"))?;
        let properties =
            member("properties").filter(|properties| !matches!(properties, Value::Null));
        let properties =
            properties.ok_or_else(|| Error::invalid("missing properties in request"))?;
        let kind = Type::from_name(kind).ok_or_else(|| {
            Error::invalid(format!("invalid resource: unknown resource type {kind}"))
        })?;
        let is_named = |item: &&Value| {
            item.as_map()
                .is_none_or(|map| map.get("defaults").is_none())
        };
        let items = properties.as_list().unwrap_or_default();
        let named = items.iter().filter_map(Value::as_map).flat_map(Map::iter);
        let mut bodies = named.map(|(_, body)| body).chain([properties]);
        if bodies.any(|body| body.as_map().is_some_and(|map| map.get("each").is_some())) {
            return Err(Error::invalid(
                "`each` is only for manifests: a request has one resource",
            ));
        }
        if items.iter().filter(is_named).count() > 1 {
            return Err(Error::invalid("multiple resources found"));
        }
        Ok(Self {
            kind,
            properties: properties.clone(),
        })
    }
}

/// Converts a YAML request to a value. Integer properties keep their original text, so that the
/// mode `0644` does not become 420.
fn value(root: &Node) -> Value {
    let as_written = |node: &Node| match (node.to_value(), node.text()) {
        (Value::Int(_), Some(text)) => text.into(),
        (value, _) => value,
    };
    let entries = |node: &Node, value: &dyn Fn(&Node) -> Value| {
        let entries = node.entries()?.iter();
        let entries = entries.map(|entry| (entry.key.clone(), value(&entry.value)));
        Some(Value::Map(entries.collect::<Map>()))
    };
    let properties = |node: &Node| entries(node, &as_written).unwrap_or_else(|| node.to_value());
    entries(root, &properties).unwrap_or_else(|| root.to_value())
}

/// The answer to a request.
#[derive(Debug)]
pub enum Reply {
    /// What happened to the resource.
    State(Box<Event>),
    /// Why nothing could be run.
    Error(String),
}

impl Serialize for Reply {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(2))?;
        map.serialize_entry("protocol", REPLY)?;
        match self {
            Self::State(event) => map.serialize_entry("state", event)?,
            Self::Error(text) => map.serialize_entry("error", text)?,
        }
        map.end()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::json::JsonStyle;

    #[test]
    fn a_mode_in_yaml_keeps_its_octal_digits() {
        let request = format!(
            "protocol: {REQUEST}\ntype: file\nproperties: {{mode: 0644, x: {{y: 0644}}}}\n"
        );
        let properties = Request::read(request).unwrap().properties;
        let text = json::to_string(&properties, JsonStyle::COMPACT).unwrap();
        assert_eq!(text, r#"{"mode":"0644","x":{"y":420}}"#);
    }

    #[test]
    fn a_request_must_be_complete() {
        let refusal = |more: &str| {
            let request = format!("protocol: {REQUEST}\n{more}");
            Request::read(request).err().unwrap().to_string()
        };
        assert!(
            Request::read("".into()).is_err() && Request::read("protocol: x.y".into()).is_err()
        );
        assert!(refusal("").contains("missing type"));
        assert!(refusal("type: exec").contains("missing properties"));
        assert!(refusal("type: exec\nproperties: {name: a, each: []}").contains("each"));
        assert!(refusal("type: zz\nproperties: {}").contains("zz"));
        assert!(refusal("type: exec\nproperties: [a: {}, b: {}]").contains("multiple"));
    }
}
