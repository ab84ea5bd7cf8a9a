//! Looks up values by path. Uses the syntax of gjson 1.19, but works on values instead of JSON
//! text.
//!
//! | path | result |
//! |---|---|
//! | `data.list.0`, `data.a\.b` | a member, an item; `\` escapes a character |
//! | `data.k*.x?` | the first member with a matching key |
//! | `data.list.#`, `data.users.#.name` | the number of items; a member of each item |
//! | `data.users.#(age>40)`, `data.users.#(name%"a*")#` | the first item, or all items, that a query selects |
//! | `data.{name,"n":list.#}`, `[a,b]` | a new map or list |
//! | `data.list.@reverse`, `data\|@keys` | a modifier: `@this @keys @values @reverse @flatten @join @group @dig @tostr @fromstr @valid @pretty @ugly` |
//! | `!"text"`, `!{"a":1}` | a literal |
//! | `a\|b` | the path `b` in the result of `a`; after `#`, this is the whole list, while `.` takes each item |
//! | `..#` | the document as a list of lines; our data is a single line |
//!
//! Floats without a fraction become integers in the result, if they fit. The roots are members of a
//! map, in their given order; `env` is another name for the root `environ`.
//!
//! The number of nodes and the depth of a lookup are limited.

use alloc::rc::Rc;

use super::{Map, SecretReads, Shape, Value, json};
use crate::error::Result;
use budget::Budget;
use node::Node;

mod budget;
mod modifiers;
mod nesting;
mod node;
mod path;
mod pretty;
mod query;
mod rule;
mod text;
mod walk;

/// Finds the value at a path that starts with the name of a root, if it exists.
///
/// ```
/// use ccm_core::value::{Value, json, lookup};
///
/// let data = json::parse(r#"{"users": [{"name": "ann", "age": 31}, {"name": "bob", "age": 52}]}"#)?;
/// let found = |path| lookup::find(&[("data", &data)], path);
/// assert_eq!(found("data.users.1.name")?, Some("bob".into()));
/// assert_eq!(found("data.users.#(age<40).name")?, Some("ann".into()));
/// assert_eq!(found("data.nobody")?, None);
/// # Ok::<(), ccm_core::Error>(())
/// ```
///
/// # Errors
/// [`crate::error::Kind::Limit`] if the lookup takes too much work.
pub fn find(roots: &[(&str, &Value)], path: &str) -> Result<Option<Value>> {
    find_counted(roots, path, None).map(|(found, _)| found)
}

/// Like [`find`], but also returns the number of nodes that the lookup used. It notes in `reads`
/// what it copies or compares, but not its result.
///
/// # Errors
/// As [`find`].
pub(crate) fn find_counted(
    roots: &[(&str, &Value)],
    path: &str,
    reads: Option<Rc<SecretReads>>,
) -> Result<(Option<Value>, usize)> {
    let mut budget = Budget::new();
    budget.reads = reads;
    if is_plain(path) {
        budget.spend(path.len() / 16)?;
        let found = follow(roots, path)
            .map(|value| node::plain_counted(value, &budget))
            .transpose()?;
        return Ok((found, budget.spent()));
    }
    let found = budget.get(Some(&Node::Roots(roots)), path)?;
    let found = found.map(|node| node.into_value(&budget)).transpose()?;
    Ok((found, budget.spent()))
}

/// Finds the value at a path inside of a value, if it exists.
///
/// # Errors
/// As [`find`].
pub fn within(value: &Value, path: &str) -> Result<Option<Value>> {
    let budget = Budget::new();
    budget
        .get(Some(&Node::Value(value)), path)?
        .map(|node| node.into_value(&budget))
        .transpose()
}

/// Finds the value at a path in JSON text. As in gjson, invalid text is read as far as possible.
/// The prefix `..` treats consecutive documents (JSON Lines) as a list.
///
/// # Errors
/// As [`find`].
pub fn in_json(document: &str, path: &str) -> Result<Option<Found>> {
    let budget = Budget::new();
    let document = text::Json::parse(document).map(Node::Json);
    let Some(node) = budget.get(document.as_ref(), path)? else {
        return Ok(None);
    };
    let json = node.raw(&budget)?;
    Ok(Some(Found {
        json,
        value: node.into_value(&budget)?,
    }))
}

/// The result of [`in_json`].
#[derive(Debug, Clone)]
pub struct Found {
    /// The value's JSON text, either copied from the document or assembled from parts of it.
    pub json: alloc::string::String,
    /// The value.
    pub value: Value,
}

/// Whether a path only consists of keys and indices with dots between them.
fn is_plain(path: &str) -> bool {
    !path.starts_with("..")
        && !path.bytes().any(|byte| {
            matches!(
                byte,
                b'@' | b'!' | b'{' | b'[' | b'#' | b'*' | b'?' | b'\\' | b'|'
            )
        })
}

fn follow<'v>(roots: &[(&str, &'v Value)], path: &str) -> Option<&'v Value> {
    let mut parts = path.split('.');
    let mut at = root(roots, parts.next()?)?;
    for part in parts {
        at = match at {
            Value::Map(map) => map.shown(part)?,
            Value::List(items) => items.get(path::index(part)?)?,
            _ => return None,
        };
    }
    Some(at)
}

/// The root with this name. `env` is a second name for `environ`.
fn root<'v>(roots: &[(&str, &'v Value)], name: &str) -> Option<&'v Value> {
    let named = |name: &str| {
        roots
            .iter()
            .find(|(root, _)| *root == name)
            .map(|(_, value)| *value)
    };
    named(name).or_else(|| {
        if name == "env" {
            named("environ")
        } else {
            None
        }
    })
}

/// Normalizes a lookup result: integral floats become integers, and typed maps become plain maps.
/// Unchanged parts are shared.
fn plain(value: &Value) -> Value {
    match value {
        Value::Float(number) => json::number(*number),
        Value::List(items) if may_change(value) => Value::list(items.iter().map(plain).collect()),
        Value::Map(map) if may_change(value) => Value::Map(Map::from_entries(
            map.document()
                .map(|(key, member)| (key.clone(), plain(member)))
                .collect(),
        )),
        Value::Map(map) if map.shape() == Shape::Texts => {
            Value::Map(map.clone().shaped(Shape::Plain))
        }
        other => other.clone(),
    }
}

/// Whether `value` may contain something that [`plain`] changes. This reads a cached flag instead
/// of traversing the value.
fn may_change(value: &Value) -> bool {
    value.extent().altered
}

#[cfg(test)]
mod tests;
