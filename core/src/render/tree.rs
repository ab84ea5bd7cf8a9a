//! Evaluates each text in maps and lists.

use alloc::borrow::Cow;
use alloc::format;
use alloc::vec::Vec;

use super::{Env, Pass, Printed, literal};
use crate::error::{Error, RenderFault, Result};
use crate::names::Fuel;
use crate::value::{Map, Text, Value};
use crate::yaml::{Entry, Node};

/// Maximum nesting depth of data. YAML and JSON have lower limits.
const DEPTH: usize = 256;

/// Applies [`literal`] to each text in a value, so that evaluating the result gives the same value.
#[must_use]
pub(crate) fn literals(value: &Value) -> Value {
    match value {
        Value::Text(text) => match literal(text) {
            Cow::Borrowed(_) => value.clone(),
            Cow::Owned(text) => text.into(),
        },
        Value::List(items) => Value::list(items.iter().map(literals).collect()),
        Value::Map(map) => Value::Map(
            map.iter()
                .map(|(key, value)| (key.clone(), literals(value)))
                .collect(),
        ),
        plain => plain.clone(),
    }
}

/// The value of a node, in which literal texts are written so that evaluating keeps them. The
/// nesting limit of documents bounds the recursion.
pub(crate) fn templates_in(node: &Node) -> Value {
    match (node.items(), node.entries()) {
        _ if node.is_result() => literals(&node.to_value()),
        (Some(items), _) => Value::list(items.iter().map(templates_in).collect()),
        (_, Some(entries)) => {
            let entry = |entry: &Entry| (entry.key.clone(), templates_in(&entry.value));
            Value::Map(entries.iter().map(entry).collect())
        }
        (None, None) => node.to_value(),
    }
}

impl Env<'_> {
    /// Evaluates each text in a map as [`Env::typed`] does. Keys are not evaluated. A value that
    /// results in null is removed with its key.
    ///
    /// # Errors
    /// As [`Env::typed`], and if an item of a list results in null. The error names its path.
    pub fn expand_members(&self, map: &Map) -> Result<Map> {
        self.walk_map(map, 0)
    }

    /// As [`Env::expand_members`] for a list.
    ///
    /// # Errors
    /// As [`Env::expand_members`].
    pub(crate) fn expand_items(&self, items: &[Value]) -> Result<Vec<Value>> {
        self.walk_list(items, 0)
    }

    fn walk(&self, value: &Value, depth: usize) -> Result<Value> {
        match value {
            Value::Text(text) => {
                let result =
                    self.typed_with(text, &Pass::of_other(&Fuel::new(), Printed::Refused))?;
                Ok(self.with_mark(value, result))
            }
            Value::List(items) => self.walk_list(items, depth).map(Value::list),
            Value::Map(map) => self.walk_map(map, depth).map(Value::Map),
            plain => Ok(plain.clone()),
        }
    }

    /// Gives the `result` of a text its mark back, if that text is a secret that [`literals`] has
    /// turned into a template.
    fn with_mark(&self, written: &Value, result: Value) -> Value {
        let reads = &self.world.slips.secret_reads;
        match (written, &result) {
            _ if *written == result => written.clone(),
            (Value::Text(written), Value::Text(text))
                if !reads.is_idle() && literal(text) == **written =>
            {
                let start = reads.count();
                reads.note_equal(text);
                reads.marked(&result, start, false)
            }
            _ => result,
        }
    }

    fn walk_list(&self, items: &[Value], depth: usize) -> Result<Vec<Value>> {
        let depth = deeper(depth)?;
        let mut walked = Vec::with_capacity(items.len());
        for (at, item) in items.iter().enumerate() {
            let value = self
                .walk(item, depth)
                .map_err(|fault| within(fault, format!("[{at}]")))?;
            if became_null(item, &value) {
                return Err(within(nil_item(item), format!("[{at}]")));
            }
            walked.push(value);
        }
        Ok(walked)
    }

    fn walk_map(&self, map: &Map, depth: usize) -> Result<Map> {
        let depth = deeper(depth)?;
        let mut walked: Vec<(Text, Value)> = Vec::with_capacity(map.len());
        for (key, member) in map.iter() {
            let value = self
                .walk(member, depth)
                .map_err(|fault| within(fault, key.as_ref().into()))?;
            if !became_null(member, &value) {
                walked.push((key.clone(), value));
            }
        }
        Ok(Map::from_entries(walked).shaped(map.shape()))
    }
}

fn became_null(before: &Value, after: &Value) -> bool {
    matches!((before, after), (Value::Text(_), Value::Null))
}

fn nil_item(item: &Value) -> Error {
    let text = item.as_text().unwrap_or("");
    let inner = super::expressions(text)
        .ok()
        .and_then(|found| text.get(found.first()?.inner.clone()));
    RenderFault::NilInText {
        expression: inner.unwrap_or(text).into(),
        nearest: None,
    }
    .into()
}

fn within(fault: Error, place: alloc::string::String) -> Error {
    fault.doing(place)
}

fn deeper(depth: usize) -> Result<usize> {
    match depth.saturating_add(1) {
        deeper if deeper > DEPTH => Err(Error::limit(format!(
            "data is nested deeper than {DEPTH} levels"
        ))),
        deeper => Ok(deeper),
    }
}
