//! A part of a hiera document, in YAML or JSON.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::error::expr::ExprFault;
use crate::error::{Error, Kind, Result};
use crate::render::is_function;
use crate::span::{Location, Source, Span};
use crate::text::bytes;
use crate::value::{ITEM, Map, Text, Value, json, show};
use crate::yaml::{self, Node};

/// A YAML node or a JSON value. Only a YAML node has a position.
#[derive(Clone, Copy)]
pub(crate) enum Part<'a> {
    Yaml(&'a yaml::Document, &'a Node),
    Json(&'a Source, &'a Value),
}

/// Gives the result of a template. It gets the template's part, text and path.
type Evaluate<'a, 'e> = dyn FnMut(Part<'a>, &str, &Trail<'_>) -> Result<Value> + 'e;

impl<'a> Part<'a> {
    pub(crate) fn is_map(self) -> bool {
        match self {
            Self::Yaml(_, node) => node.entries().is_some(),
            Self::Json(_, value) => value.as_map().is_some(),
        }
    }

    pub(super) fn is_null(self) -> bool {
        match self {
            Self::Yaml(_, node) => node.is_null(),
            Self::Json(_, value) => matches!(value, Value::Null),
        }
    }

    pub(super) fn get(self, key: &str) -> Option<Self> {
        match self {
            Self::Yaml(document, node) => node.get(key).map(|node| Self::Yaml(document, node)),
            Self::Json(source, value) => value
                .as_map()?
                .get(key)
                .map(|value| Self::Json(source, value)),
        }
    }

    /// The text, if the part is text and not a number or another scalar.
    pub(super) fn text(self) -> Option<&'a str> {
        match self {
            Self::Yaml(_, node) => node
                .text()
                .filter(|_| matches!(node.to_value(), Value::Text(_))),
            Self::Json(_, value) => value.as_text(),
        }
    }

    /// The text, unless it is literal.
    pub(super) fn template(self) -> Option<&'a str> {
        self.text().filter(|_| !self.is_literal())
    }

    pub(super) fn is_in_manifest(self) -> bool {
        matches!(self, Self::Yaml(document, _) if document.root().get("ccm").is_some())
    }

    fn is_literal(self) -> bool {
        matches!(self, Self::Yaml(_, node) if node.is_result())
    }

    /// The value as it is written.
    pub(crate) fn value(self) -> Value {
        match self {
            Self::Yaml(_, node) => node.to_value(),
            Self::Json(_, value) => value.clone(),
        }
    }

    /// Gives an error the position of this part, if it has one.
    pub(crate) fn place(self, error: Error) -> Error {
        self.site().into_iter().fold(error, Error::at)
    }

    pub(super) fn items(self) -> Option<Vec<Self>> {
        Some(match self {
            Self::Yaml(document, node) => node
                .items()?
                .iter()
                .map(|node| Self::Yaml(document, node))
                .collect(),
            Self::Json(source, value) => value
                .as_list()?
                .iter()
                .map(|value| Self::Json(source, value))
                .collect(),
        })
    }

    pub(super) fn members(self) -> Option<Vec<(&'a Text, Self)>> {
        Some(match self {
            Self::Yaml(document, node) => node
                .entries()?
                .iter()
                .map(|entry| (&entry.key, Self::Yaml(document, &entry.value)))
                .collect(),
            Self::Json(source, value) => value
                .as_map()?
                .iter()
                .map(|(key, value)| (key, Self::Json(source, value)))
                .collect(),
        })
    }

    pub(crate) fn site(self) -> Option<Location> {
        match self {
            Self::Yaml(document, node) => Some(node.site(document)),
            Self::Json(..) => None,
        }
    }

    /// The position of a key of this map. For JSON, that of the first key with this name.
    pub(super) fn key_site(self, key: &str) -> Option<Location> {
        match self {
            Self::Yaml(document, node) => Some(node.entry(key)?.site(document)),
            Self::Json(source, _) => {
                let at = source.text().find(&format!("\"{key}\""));
                Some(source.at(Span::point(at.unwrap_or(0))))
            }
        }
    }

    /// A key for a message, unless the source is private.
    pub(crate) fn shown_key(self, key: &str) -> &str {
        if self.source().is_private() {
            "this key"
        } else {
            key
        }
    }

    pub(crate) fn source(self) -> &'a Source {
        match self {
            Self::Yaml(document, _) => document.source(),
            Self::Json(source, _) => source,
        }
    }

    /// The part as it is shown in messages.
    pub(super) fn shown(self) -> String {
        String::from(&*show::text(&self.value()))
    }

    /// Visits the texts in this part that may have expressions. The nesting limit of documents bounds
    /// the recursion.
    pub(crate) fn visit_templates(self, visit: &mut dyn FnMut(&str)) {
        match self {
            Self::Yaml(_, node) => templates_of_node(node, visit),
            Self::Json(_, Value::Text(text)) => visit(text),
            Self::Json(..) => {
                let members = self.members().unwrap_or_default().into_iter();
                let parts = members
                    .map(|(_, part)| part)
                    .chain(self.items().unwrap_or_default());
                parts.for_each(|part| part.visit_templates(visit));
            }
        }
    }

    /// Evaluates the templates in the value of `key` in `section`. Both names serve for errors.
    pub(crate) fn expand(
        self,
        section: &str,
        key: &str,
        evaluate: &mut Evaluate<'a, '_>,
    ) -> Result<Value> {
        self.expand_at(evaluate, &Trail::of(section).key(key))
    }

    fn expand_at(self, evaluate: &mut Evaluate<'a, '_>, trail: &Trail<'_>) -> Result<Value> {
        if let Some(members) = self.members() {
            let mut map = Vec::with_capacity(members.len());
            for (key, part) in members {
                map.push((key.clone(), part.expand_at(evaluate, &trail.key(key))?));
            }
            return Ok(Value::Map(Map::from_entries(map)));
        }
        if let Some(items) = self.items() {
            let mut list = Vec::with_capacity(items.len());
            for (at, part) in items.into_iter().enumerate() {
                list.push(part.expand_at(evaluate, &trail.item(at))?);
            }
            return Ok(Value::list(list));
        }
        let value = self.value();
        match &value {
            Value::Text(text)
                if (text.contains("{{") || text.contains("${")) && !self.is_literal() =>
            {
                evaluate(self, text, trail).map_err(|fault| self.blame(fault, trail))
            }
            // Convert whole floats such as `1.0` to integers if they fit in an `i64` (test vectors
            // hiera/numbers).
            Value::Float(number) => {
                let whole = json::integral(*number).filter(|whole| whole.as_i64().is_some());
                Ok(whole.map_or(value, Value::Int))
            }
            _ => Ok(value),
        }
    }

    fn blame(self, mut fault: Error, trail: &Trail<'_>) -> Error {
        if let Kind::Expr(ExprFault::UnknownName(name, _)) = fault.kind()
            && is_function(name)
        {
            let hint =
                format!("data cannot use {name}(): call it in the resource that needs the value");
            fault =
                Error::new(Kind::Expr(ExprFault::UnknownName(name.clone(), None))).with_hint(&hint);
        } else if let Kind::Expr(ExprFault::UnknownName(name, None)) = fault.kind() {
            let hint = format!("a value of data is written Data.{name}");
            fault = fault.with_hint(&hint);
        }
        // Replace the error for a private file: a password with braces looks like an expression,
        // and the error would quote it.
        if self.source().is_private() {
            fault = Error::invalid(
                "an expression failed (not shown because the file is private). Write literal \
                 text containing {{ or ${ as {{ `text` }}",
            );
        }
        self.place(fault.doing(format!("resolving {trail}")))
    }
}

/// As [`Part::visit_templates`], without copying the members. This runs for every manifest.
fn templates_of_node(node: &Node, visit: &mut dyn FnMut(&str)) {
    if let Some(text) = node.text() {
        if bytes::has(text, b'{') && !node.is_result() {
            visit(text);
        }
        return;
    }
    for item in node.items().unwrap_or_default() {
        templates_of_node(item, visit);
    }
    for entry in node.entries().unwrap_or_default() {
        templates_of_node(&entry.value, visit);
    }
}

/// The path from the top of the document to a part. It is only formatted for errors.
pub(crate) struct Trail<'a> {
    parent: Option<&'a Trail<'a>>,
    step: Step<'a>,
}

enum Step<'a> {
    Key(&'a str),
    Item(usize),
}

impl<'a> Trail<'a> {
    pub(super) fn of(section: &'a str) -> Self {
        Self {
            parent: None,
            step: Step::Key(section),
        }
    }

    pub(super) fn key(&'a self, key: &'a str) -> Self {
        Self {
            parent: Some(self),
            step: Step::Key(key),
        }
    }

    pub(super) fn item(&'a self, at: usize) -> Self {
        Self {
            parent: Some(self),
            step: Step::Item(at),
        }
    }

    /// The steps below the section, from the last to the first.
    fn steps(&self) -> impl Iterator<Item = &str> {
        let trails = core::iter::successors(Some(self), |trail| trail.parent);
        trails.filter_map(|trail| match trail.step {
            Step::Key(key) => trail.parent.and(Some(key)),
            Step::Item(_) => Some(ITEM),
        })
    }

    /// The path in the data.
    pub(crate) fn path(&self) -> Vec<String> {
        let mut path: Vec<String> = self.steps().map(String::from).collect();
        path.reverse();
        path
    }
}

/// Formats the path as in `data.web.ports[0]`.
impl fmt::Display for Trail<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(parent) = self.parent {
            parent.fmt(f)?;
        }
        match self.step {
            Step::Key(key) if self.parent.is_some() => write!(f, ".{key}"),
            Step::Key(key) => f.write_str(key),
            Step::Item(at) => write!(f, "[{at}]"),
        }
    }
}
