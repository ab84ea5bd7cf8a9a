//! Refuses Ansible's `lookup('env', 'NAME')`, which ccm would read as a path with a default, and
//! answer with the whole environment.
//!
//! Data may have that call in a value that nothing reads. Such a value becomes a marker text, which
//! passes through merges, roles and `--render` like any other. Code that reads a marker fails.

use alloc::format;

use super::Value;
use crate::error::{Error, Result};

/// The error for a lookup of the variable `name`. Other text than a name is not shown.
#[cold]
pub(crate) fn error(name: &str) -> Error {
    let is_of_name = |letter: u8| letter.is_ascii_alphanumeric() || letter == b'_';
    let is_name = (1..=LONGEST).contains(&name.len()) && name.bytes().all(is_of_name);
    let name = if is_name { name } else { "NAME" };
    Error::invalid([MESSAGE, name].concat()).refusing_variable(name)
}

/// The marker that data gets instead of a value, if `error` comes from this module.
pub(crate) fn marker_for(error: &Error) -> Option<Value> {
    Some(format!("{MARKER}{})", error.refused_variable()?).into())
}

/// Fails if a text is a marker. This takes constant time, so a language can ask at each step.
#[inline]
pub(crate) fn check_read(text: &[u8]) -> Result<()> {
    text.strip_prefix(MARKER.as_bytes())
        .map_or(Ok(()), |rest| Err(read_error(rest)))
}

/// Fails if a text contains a marker.
pub(crate) fn check_text(text: &str) -> Result<()> {
    text.split_once(MARKER)
        .map_or(Ok(()), |(_, rest)| Err(read_error(rest.as_bytes())))
}

/// Checks all texts in a value. The nesting limit of values bounds the recursion.
///
/// # Errors
/// If a text contains a marker.
pub fn check(value: &Value) -> Result<()> {
    match value {
        Value::Text(text) => check_text(text),
        Value::List(items) => items.iter().try_for_each(check),
        Value::Map(map) => map.iter().try_for_each(|(_, member)| check(member)),
        Value::Null | Value::Bool(_) | Value::Int(_) | Value::Float(_) => Ok(()),
    }
}

#[cold]
fn read_error(rest: &[u8]) -> Error {
    let name = rest.split(|letter| *letter == b')').next();
    error(str::from_utf8(name.unwrap_or_default()).unwrap_or_default())
        .doing("in a value of the data")
}

/// The name of the variable follows each of these.
const MESSAGE: &str = "lookup('env', NAME) would give all environment variables: write Environ.";
/// JSON and YAML escape none of these characters.
const MARKER: &str = "(refused lookup of the environment variable ";

/// The maximum length of a name that is shown.
const LONGEST: usize = 100;
