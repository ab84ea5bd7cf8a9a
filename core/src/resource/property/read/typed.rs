//! Values that are one whole expression, such as `groups: "{{ Data.groups }}"`.
//!
//! The result keeps its type. It is converted to a YAML node and read like any other, except that
//! its strings are not evaluated again.

use alloc::vec::Vec;

use super::{Block, find, resolving};
use crate::error::{Error, Result};
use crate::render::templates_in;
use crate::render::{Env, literals, whole_expression, with_line_break};
use crate::value::{Int, Map, Value};
use crate::yaml::{Node, Style};

impl Block<'_> {
    /// The items of a list, after evaluating those that are a single expression. An omitted list is
    /// empty.
    pub(crate) fn list(&self, key: &str) -> Result<Vec<Node>> {
        self.node(key)
            .map_or(Ok(Vec::new()), |node| self.spliced(key, node))
    }

    /// The property's own value followed by its value in `defaults`. Each is evaluated if it is a
    /// single expression.
    pub(crate) fn layers(&self, key: &str) -> Result<Vec<Node>> {
        if self.node(key).is_none() {
            return Ok(Vec::new());
        }
        let written = [find(self.own, key), find(self.beneath, key)];
        written
            .into_iter()
            .flatten()
            .map(|node| self.typed(key, node))
            .collect()
    }

    /// The items of a list. An item that evaluates to a list is spliced in.
    pub(super) fn spliced(&self, key: &str, node: &Node) -> Result<Vec<Node>> {
        let list = self.typed(key, node)?;
        let mut items = Vec::new();
        for item in list
            .items()
            .ok_or_else(|| self.wrong(key, &list, "a list"))?
        {
            let Some(text) = whole(item) else {
                items.push(item.clone());
                continue;
            };
            let values = self.reading.env.spliced(text);
            let values = values.map_err(|error| self.failed(key, item, error))?;
            items.extend(values.iter().map(|value| Node::result(value, item.span)));
        }
        Ok(items)
    }

    /// The items of a list as written. A whole expression is one item, which is spliced in when the
    /// resource runs.
    pub(super) fn deferred_items<'n>(&self, key: &str, node: &'n Node) -> Result<&'n [Node]> {
        match whole(node) {
            Some(_) => Ok(core::slice::from_ref(node)),
            None => node.items().ok_or_else(|| self.wrong(key, node, "a list")),
        }
    }

    /// Reads a boolean. An expression may also return it as a string, since `--fact` and `Environ`
    /// provide only strings.
    pub(super) fn boolean(&self, key: &str, node: &Node) -> Result<bool> {
        let node = self.typed(key, node)?;
        let flag = match node.to_value() {
            Value::Bool(flag) => Some(flag),
            Value::Text(text) if node.is_result() => text.parse().ok(),
            _ => None,
        };
        flag.ok_or_else(|| self.wrong(key, &node, "true or false"))
    }

    /// Reads an integer. Also accepts a string that is exactly an integer, or a template that
    /// evaluates to one.
    pub(super) fn int(&self, key: &str, node: &Node) -> Result<Int> {
        let node = self.typed(key, node)?;
        let int = match node.to_value() {
            Value::Int(int) => Some(int),
            Value::Text(_) | Value::Float(_) => Int::exactly(&self.resolve(key, &node)?),
            _ => None,
        };
        int.ok_or_else(|| self.wrong(key, &node, "a whole number"))
    }

    /// Reads a map whose strings are templates. Strings that came from an expression are escaped,
    /// so that they are not evaluated twice.
    pub(super) fn templates(&self, key: &str, node: &Node) -> Result<Map> {
        let result = self.evaluate(key, node)?;
        match (
            result.as_ref().map_or_else(|| templates_in(node), literals),
            result,
        ) {
            (Value::Map(map), _) => Ok(map),
            (_, Some(other)) => Err(self.wrong(key, &Node::result(&other, node.span), "a map")),
            (_, None) => Err(self.wrong(key, node, "a map")),
        }
    }

    /// Evaluates a node if it is a single expression, and otherwise returns it unchanged.
    pub(super) fn typed(&self, key: &str, node: &Node) -> Result<Node> {
        let result = self.evaluate(key, node)?;
        Ok(result.map_or_else(|| node.clone(), |value| Node::result(&value, node.span)))
    }

    pub(super) fn evaluate(&self, key: &str, node: &Node) -> Result<Option<Value>> {
        let env = self.reading.env.passing_on(matches!(key, "data" | "each"));
        let result = whole(node).map_or(Ok(None), |text| env.whole(text));
        result.map_err(|error| self.failed(key, node, error))
    }

    /// Adds the property and its position to the error of an expression.
    #[cold]
    pub(super) fn failed(&self, key: &str, node: &Node, error: Error) -> Error {
        error.at(self.reading.site(node.span)).doing(resolving(key))
    }
}

/// The text of a node that is one whole expression.
fn whole(node: &Node) -> Option<&str> {
    node.text()
        .filter(|text| !node.is_result() && whole_expression(text).is_some())
}

/// Whether a node has a text below `|`.
pub(super) fn has_block(node: &Node) -> bool {
    let mut is_found = false;
    node.each_scalar(&mut |scalar| is_found |= scalar.style() == Some(Style::Literal));
    is_found
}

/// Gives each text below `|` its final line break, which a whole expression has dropped from `value`.
/// The nesting limit of documents bounds the recursion.
pub(super) fn keep_line_breaks(node: &Node, value: &mut Value, env: &Env<'_>) {
    match value {
        Value::Text(text) if node.style() == Some(Style::Literal) => {
            let reads = &env.world().slips.secret_reads;
            let start = reads.count();
            reads.note_text(text.as_bytes());
            let text = with_line_break(text.clone(), node.text().unwrap_or(""));
            *value = reads.marked(&Value::Text(text), start, false);
        }
        Value::Map(map) => {
            for entry in node.entries().unwrap_or_default() {
                map.update(&entry.key, |value| {
                    keep_line_breaks(&entry.value, value, env)
                });
            }
        }
        Value::List(items) => {
            let mut items = items.to_vec();
            for (node, item) in node.items().unwrap_or_default().iter().zip(&mut items) {
                keep_line_breaks(node, item, env);
            }
            *value = Value::list(items);
        }
        _ => {}
    }
}
