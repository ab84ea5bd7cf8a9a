//! JSON Schemas. Editors use the manifest schema for completion and validation; other programs use
//! the request, reply and event schemas.
//!
//! `manifest.schema.json` and `event.schema.json` have the parts that do not depend on the resource
//! types. The definitions of the types are generated from their tables. All are draft 7, because
//! editors support that best.
//!
//! An editor also writes what the schema suggests. With `ccm`, yaml-language-server inserts every
//! key that has a `default`, so an inherited key must have none. With a property, it inserts a
//! value of the first `type`, and it offers `true` and `false` wherever a `type` allows them.

use ccm_core::engine::api;
use ccm_core::resource::tables::COMMON;
use ccm_core::resource::{Property, Schema, TYPES, Type};
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};

/// All schemas: file names and texts.
pub(super) fn schemas() -> Vec<(&'static str, String)> {
    let schemas = [
        ("manifest.json", manifest()),
        ("request.json", request()),
        ("reply.json", reply()),
        ("event.json", event()),
    ];
    schemas.map(|(name, schema)| (name, text(schema))).into()
}

/// The text of `ccm help schema`.
pub(super) fn of_manifests() -> String {
    text(manifest())
}

fn text(schema: Map) -> String {
    json::to_string(&Value::Map(schema), JsonStyle::PRETTY).unwrap_or_default() + "\n"
}

/// The keys of a manifest, such as `hierarchy.order`, and their meanings.
pub(super) fn keys() -> Vec<(String, String)> {
    fn add(path: &str, schema: &Map, to: &mut Vec<(String, String)>) {
        let members = schema.get("properties").and_then(Value::as_map);
        for (name, member) in members.into_iter().flat_map(Map::iter) {
            let Some(member) = member.as_map() else {
                continue;
            };
            let path = format!("{path}{name}");
            let about = member.get("description").and_then(Value::as_text);
            to.push((path.clone(), about.unwrap_or_default().into()));
            add(&format!("{path}."), member, to);
        }
    }
    let mut keys = Vec::new();
    add("", &object(include_str!("manifest.schema.json")), &mut keys);
    keys
}

fn manifest() -> Map {
    let mut schema = object(include_str!("manifest.schema.json"));
    let mut definitions = definitions();
    let types = TYPES.iter().map(|kind| (kind.name.into(), styles(kind)));
    let mut resource = object(RESOURCE);
    resource.insert("properties", types.collect::<Map>());
    definitions.insert("resource", resource);
    schema.insert("definitions", definitions);
    schema
}

/// Builds the schema definitions for the common properties and for each resource type.
fn definitions() -> Map {
    let mut definitions = Map::new();
    for property in COMMON {
        definitions.insert(common(property.name), of_property(property));
    }
    for kind in TYPES {
        definitions.insert(kind.name, of_type(kind));
    }
    definitions
}

/// Builds the request schema for `ccm ensure api piped`. The allowed properties depend on `type`.
fn request() -> Map {
    let mut schema = object(&format!(
        r#"{{
            "$schema": "http://json-schema.org/draft-07/schema#",
            "title": "Request to ccm",
            "description": "One resource for `ccm ensure api piped`.",
            "type": "object",
            "required": ["protocol", "type", "properties"],
            "properties": {{"protocol": {{"const": "{}"}}, "type": {}}}
        }}"#,
        api::REQUEST,
        type_names(),
    ));
    let of_type = |kind: &Type| {
        let when = format!(
            r#"{{"properties": {{"type": {{"const": "{}"}}}}}}"#,
            kind.name
        );
        let then = Map::from_entries(vec![("properties".into(), styles(kind))]);
        let then = Map::from_entries(vec![("properties".into(), then.into())]);
        let rule = [
            ("if".into(), object(&when).into()),
            ("then".into(), then.into()),
        ];
        Value::Map(rule.into_iter().collect())
    };
    schema.insert("allOf", TYPES.iter().map(of_type).collect::<Vec<_>>());
    schema.insert("definitions", definitions());
    schema
}

/// Builds the reply schema for `ccm ensure api piped`.
fn reply() -> Map {
    let mut schema = object(&format!(
        r##"{{
            "$schema": "http://json-schema.org/draft-07/schema#",
            "title": "Reply of ccm",
            "description": "The answer of `ccm ensure api piped`.",
            "type": "object",
            "additionalProperties": false,
            "required": ["protocol"],
            "oneOf": [{{"required": ["state"]}}, {{"required": ["error"]}}],
            "properties": {{
                "protocol": {{"const": "{}"}},
                "state": {{"$ref": "#/definitions/event"}},
                "error": {{"type": "string", "description": "why nothing was run"}}
            }}
        }}"##,
        api::REPLY,
    ));
    let mut event = event();
    event.remove("$schema");
    let mut definitions = match event.remove("definitions") {
        Some(Value::Map(definitions)) => definitions,
        _ => Map::new(),
    };
    definitions.insert("event", event);
    schema.insert("definitions", definitions);
    schema
}

fn event() -> Map {
    let mut schema = object(include_str!("event.schema.json"));
    schema.update("definitions", |definitions| {
        if let Value::Map(definitions) = definitions {
            definitions.insert("type", object(&type_names()));
        }
    });
    schema
}

fn type_names() -> String {
    let names: Vec<String> = TYPES
        .iter()
        .map(|kind| format!("{:?}", kind.name))
        .collect();
    format!(r#"{{"enum": [{}]}}"#, names.join(", "))
}

/// The schema for an item of `ccm.resources`: a map with one resource type as its only key, or
/// null.
const RESOURCE: &str = r#"{
    "type": ["object", "null"],
    "minProperties": 1,
    "maxProperties": 1,
    "additionalProperties": false
}"#;

/// Returns a common property's key under `definitions`.
fn common(name: &str) -> String {
    format!("common-{name}")
}

/// Builds the schema for a resource type's properties.
fn of_type(kind: &Type) -> Value {
    let providers = (kind.providers)();
    let mut properties = Map::new();
    for property in COMMON {
        let reference = format!(r##"{{"$ref": "#/definitions/{}"}}"##, common(property.name));
        let mut schema = object(&reference);
        // A type that the build leaves out has no providers, and an empty `enum` is invalid.
        if property.name == "provider" && !providers.is_empty() {
            let names: Vec<&str> = providers.iter().map(|provider| provider.name).collect();
            // Other names stay valid: a resource that is skipped may have any provider.
            schema = words_or(&names, r#"{"not": {"type": ["array", "object"]}}"#);
            schema.insert("description", property.about.trim());
        }
        properties.insert(property.name, schema);
    }
    for property in kind.own() {
        properties.insert(property.name, of_property(property));
    }
    let mut schema = object(r#"{"type": ["object", "null"], "additionalProperties": false}"#);
    schema.insert("description", kind.summary());
    schema.insert("properties", properties);
    Value::Map(schema)
}

/// The members of a schema that demand `ensure` where a file may be a directory.
const ENSURE_OF_FILE: &str = r#"
    "if": {
        "anyOf": [{"required": ["content"]}, {"required": ["source"]}, {"required": ["values"]}],
        "not": {"required": ["recurse"], "properties": {"recurse": {"const": true}}}
    },
    "else": {"required": ["ensure"]},"#;

/// The members of a schema that also allow a name alone.
const ITEM_OF_PACKAGE: &str = r#"
    "type": ["object", "string"],
    "pattern": "^[^:]+$",
    "not": {"enum": ["defaults", "absent", "purged", "present", "latest"]}"#;

/// Builds a schema that accepts both ways to declare resources: the properties of one resource, or
/// a list of names with their properties.
///
/// The choice is an `if`, not an `anyOf`, so that a mistake is reported at the property and not at
/// the whole resource.
fn styles(kind: &Type) -> Value {
    let required: Vec<String> = kind
        .own()
        .filter(|property| property.needed)
        .map(|property| format!("{:?}", property.name))
        .collect();
    let required = required.join(", ");
    let name = if required.is_empty() {
        r#""name""#
    } else {
        r#""name", "#
    };
    let rule = if kind.name == "file" {
        ENSURE_OF_FILE
    } else {
        ""
    };
    let item = if kind.name == "package" {
        ITEM_OF_PACKAGE
    } else {
        r#""type": "object""#
    };
    let summary = kind.summary();
    let kind = format!(r##"{{"$ref": "#/definitions/{}"}}"##, kind.name);
    let mut schema = object(&format!(
        r#"{{
            "type": ["array", "object"],
            "if": {{"type": "array"}},
            "then": {{
                "minItems": 1,
                "items": {{{item}, "minProperties": 1, "maxProperties": 1, "additionalProperties": {kind}}},
                "if": {{"contains": {{"required": ["defaults"]}}}},
                "else": {{"items": {{"additionalProperties": {{{rule}"required": [{required}]}}}}}}
            }},
            "else": {{{rule}"required": [{name}{required}], "allOf": [{kind}]}}
        }}"#
    ));
    schema.insert("description", summary);
    Value::Map(schema)
}

fn of_property(property: &Property) -> Value {
    let mut schema = match property.name {
        "each" => object(r#"{"type": ["array", "object", "string", "null"]}"#),
        _ => of(property.schema),
    };
    schema.insert("description", property.about.trim());
    if let Some(default) = (property.default)() {
        // With only a default, an editor would complete `parents` to `parents: false`.
        if let Value::Bool(default) = default {
            schema.insert("examples", vec![Value::Bool(!default)]);
        }
        schema.insert("default", default);
    }
    Value::Map(schema)
}

/// The schema of a value. Null counts as omitted everywhere, and numbers and booleans are accepted
/// as text.
fn of(schema: Schema) -> Map {
    match schema {
        Schema::Text | Schema::Form(_) => object(&format!(r#"{{"anyOf": [{SCALAR}]}}"#)),
        Schema::Words(words, Some(_)) => {
            words_or(words, r#"{"type": ["string", "number", "null"]}"#)
        }
        // Apart from the keywords, accept only a template.
        Schema::Words(words, None) => words_or(
            words,
            r#"{"type": ["string", "null"], "pattern": "\\{\\{|\\$\\{"}"#,
        ),
        Schema::Flag => or_expression("boolean", "true or false"),
        // With `integer` first, an editor would complete `uid` to `uid: 0`.
        Schema::Integer => {
            let mut integer = or_expression("integer", "an integer");
            integer.insert(
                "type",
                ["string", "integer", "null"].map(Value::from).to_vec(),
            );
            integer.insert("pattern", r"^-?[0-9]+$|\{\{|\$\{");
            integer
        }
        Schema::List(item) => {
            let mut list = or_expression("array", "a list, such as [a, b]");
            list.insert("items", of(*item));
            list
        }
        Schema::Map => or_expression("object", "a map"),
        Schema::Block(rows) => {
            let mut block = or_expression("object", "a map");
            block.insert("additionalProperties", false);
            let rows = rows.iter();
            let rows = rows.map(|row| (row.name.into(), of_property(row)));
            block.insert("properties", Value::Map(rows.collect()));
            block
        }
    }
}

/// Builds a schema that accepts either the JSON type `kind` or a string that is a single
/// expression. The pattern applies only to strings, and an editor names `expected` in its place.
fn or_expression(kind: &str, expected: &str) -> Map {
    let mut schema = object(&format!(r#"{{"type": ["{kind}", "string", "null"]}}"#));
    schema.insert("pattern", r"^\s*(\{\{|\$\{)[\s\S]*\}\s*$");
    let message = format!("Expected {expected}, or one expression.");
    schema.insert("patternErrorMessage", message);
    schema
}

/// Builds a schema that accepts the `words`, and the schema `others`. With a third alternative, or
/// with a `title` at the top, an editor's hover would start with a list of titles.
fn words_or(words: &[&str], others: &str) -> Map {
    let words: Vec<String> = words.iter().map(|word| format!("{word:?}")).collect();
    let words = words.join(", ");
    object(&format!(
        r#"{{"anyOf": [{{"enum": [{words}]}}, {others}]}}"#
    ))
}

/// The alternatives for any scalar. They name no `boolean`, which editors would offer.
const SCALAR: &str = r#"{"type": "string"}, {"not": {"type": ["array", "object"]}}"#;

/// Parses a part of the schema. A test checks that all parts are valid.
fn object(text: &str) -> Map {
    match json::parse(text) {
        Ok(Value::Map(map)) => map,
        _ => Map::new(),
    }
}
