//! Compares what a rule expects with what was found.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;
use core::slice::from_ref;

use super::semver;
use super::system::Seen;
use crate::error::{Error, Result};
use crate::text::pattern::Pattern;
use crate::value::{Value, lookup};

/// Whether `found` satisfies the matcher `expected`.
///
/// # Errors
/// If the rule is not valid.
pub(super) fn holds(expected: &Value, found: &Seen) -> Result<bool> {
    match found {
        Seen::Failure(_) => Ok(false),
        // For the text of a file or command, a list holds patterns that its lines must match.
        Seen::Text(text) => match expected {
            Value::List(patterns) => has_patterns(patterns, text),
            other => matches(other, &Value::from(text.as_str())),
        },
        Seen::Value(value) => matches(expected, value),
    }
}

fn matches(expected: &Value, found: &Value) -> Result<bool> {
    match expected {
        Value::Text(text) => Ok(text_of(found).is_some_and(|found| found == **text)),
        Value::Int(_) | Value::Float(_) => {
            Ok(number(found) == number(expected) && number(found).is_some())
        }
        Value::Bool(flag) => Ok(matches!(found, Value::Bool(found) if found == flag)),
        Value::List(wanted) => contains_all(wanted, found, false),
        Value::Map(map) => match map.entries() {
            [(name, argument)] => named(name, argument, found),
            _ => Err(invalid(
                "a map must have one matcher; combine several with `and` or `or`",
            )),
        },
        Value::Null => Err(invalid("the rule's expected value is missing")),
    }
}

/// Applies the matcher `name`, with its `argument`, to `found`.
fn named(name: &str, argument: &Value, found: &Value) -> Result<bool> {
    let text = || {
        let text = argument.as_text();
        text.ok_or_else(|| invalid(&format!("`{name}` needs a string")))
    };
    let list = || {
        let list = argument.as_list();
        list.ok_or_else(|| invalid(&format!("{name} needs a list")))
    };
    let compare = |holds: fn(f64, f64) -> bool| {
        let wanted = number(argument).ok_or_else(|| invalid(&format!("{name} needs a number")))?;
        Ok(number(found).is_some_and(|found| holds(found, wanted)))
    };
    let found_text = || text_of(found).unwrap_or_default();
    match name {
        "equal" => Ok(found == argument || is_same_number(found, argument)),
        "have-prefix" => Ok(found_text().starts_with(text()?)),
        "have-suffix" => Ok(found_text().ends_with(text()?)),
        "contain-substring" => Ok(found_text().contains(text()?)),
        "match-regexp" => Ok(pattern(text()?)?.is_match(&found_text())),
        "have-patterns" => has_patterns(list()?, &found_text()),
        "have-len" => {
            let length = match found {
                Value::List(items) => items.len(),
                Value::Map(map) => map.len(),
                other => text_of(other).unwrap_or_default().len(),
            };
            Ok(number(argument) == Some(length as f64))
        }
        "have-key" => any(
            found.as_map().into_iter().flat_map(|map| map.iter()),
            |(key, _)| matches(argument, &Value::Text(key.clone())),
        ),
        "contain-element" => any(items(found).iter(), |item| matches(argument, item)),
        "contain-elements" => contains_all(list()?, found, false),
        "consist-of" => contains_all(list()?, found, true),
        "not" => matches(argument, found).map(|holds| !holds),
        "and" => any(list()?.iter(), |part| {
            matches(part, found).map(|holds| !holds)
        })
        .map(|fails| !fails),
        "or" => any(list()?.iter(), |part| matches(part, found)),
        "gt" => compare(|found, wanted| found > wanted),
        "ge" => compare(|found, wanted| found >= wanted),
        "lt" => compare(|found, wanted| found < wanted),
        "le" => compare(|found, wanted| found <= wanted),
        "semver-constraint" => {
            let (range, versions) = (text()?, found.as_list().unwrap_or(from_ref(found)));
            let fails = any(versions.iter(), |version| {
                let version = text_of(version).unwrap_or_default();
                Ok(!semver::satisfies(&version, range)?)
            });
            Ok(!versions.is_empty() && !fails?)
        }
        "gjson" => {
            let paths = argument
                .as_map()
                .ok_or_else(|| invalid("gjson needs a map of paths"))?;
            let document = crate::value::json::parse(&found_text());
            let Ok(document) = document else {
                return Ok(false);
            };
            let fails = any(paths.iter(), |(path, wanted)| {
                Ok(match lookup::within(&document, path)? {
                    Some(value) => !matches(wanted, &value)?,
                    None => true,
                })
            });
            fails.map(|fails| !fails)
        }
        _ => Err(invalid(&format!("matcher {name} is not supported"))),
    }
}

fn invalid(text: &str) -> Error {
    Error::invalid(text)
}

fn any<T>(all: impl Iterator<Item = T>, mut test: impl FnMut(T) -> Result<bool>) -> Result<bool> {
    for item in all {
        if test(item)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns a list's items or a string's lines. Any other value is treated as a one-element list.
fn items(value: &Value) -> Cow<'_, [Value]> {
    match value {
        Value::List(items) => Cow::Borrowed(items),
        Value::Text(text) => text.split('\n').map(Value::from).collect(),
        other => Cow::Borrowed(from_ref(other)),
    }
}

/// Converts a value to text. List items are joined with newlines.
fn text_of(value: &Value) -> Option<String> {
    match value {
        Value::Text(_) | Value::Int(_) | Value::Float(_) | Value::Bool(_) => {
            Some(value.to_string())
        }
        Value::List(items) => {
            let lines = items.iter().map(text_of);
            Some(lines.collect::<Option<Vec<_>>>()?.join("\n"))
        }
        Value::Null | Value::Map(_) => None,
    }
}

/// Whether two values are numbers, not texts, and equal.
fn is_same_number(one: &Value, other: &Value) -> bool {
    let is_text = |value: &Value| matches!(value, Value::Text(_));
    !is_text(one) && !is_text(other) && number(one).is_some() && number(one) == number(other)
}

fn number(value: &Value) -> Option<f64> {
    match value {
        Value::Int(int) => Some(int.as_f64()),
        Value::Float(float) => Some(*float),
        Value::Text(text) => text.trim().parse().ok(),
        Value::Null | Value::Bool(_) | Value::List(_) | Value::Map(_) => None,
    }
}

/// Whether every matcher can be paired with a distinct item. If `exactly` is set, no item may be
/// left over.
fn contains_all(wanted: &[Value], found: &Value, exactly: bool) -> Result<bool> {
    const MOST: usize = 10_000;
    let found = items(found);
    if wanted.len() > found.len() || (exactly && wanted.len() != found.len()) {
        return Ok(false);
    }
    if found.len() > MOST {
        return Err(Error::limit(format!("a list has more than {MOST} items")));
    }
    // For each matcher, collect the indices of the items that it accepts.
    let mut accepted = Vec::new();
    for matcher in wanted {
        let mut indices = Vec::new();
        for (index, item) in found.iter().enumerate() {
            if matches(matcher, item)? {
                indices.push(index);
            }
        }
        accepted.push(indices);
    }
    // Pair matchers with items by finding a maximum bipartite matching with augmenting paths.
    let mut owners = vec![None; found.len()];
    let all = 0..wanted.len();
    Ok(all.into_iter().all(|matcher| {
        let mut tried = vec![false; found.len()];
        assign(matcher, &accepted, &mut owners, &mut tried)
    }))
}

/// Assigns a distinct item to `matcher`, reassigning other matchers along an augmenting path if
/// necessary.
fn assign(
    matcher: usize,
    accepted: &[Vec<usize>],
    owners: &mut [Option<usize>],
    tried: &mut [bool],
) -> bool {
    // Search depth-first for a free item. The path is kept on the heap, because the stack is too
    // small for recursion.
    let mut path = vec![(matcher, 0_usize)];
    while let Some((matcher, next)) = path.last_mut() {
        let Some(&item) = accepted.get(*matcher).and_then(|items| items.get(*next)) else {
            path.pop();
            continue;
        };
        *next += 1;
        let Some(tried) = tried.get_mut(item).filter(|tried| !**tried) else {
            continue;
        };
        *tried = true;
        match owners.get(item).copied().flatten() {
            Some(owner) => path.push((owner, 0)),
            None => {
                for (matcher, next) in path {
                    let item = accepted.get(matcher).and_then(|items| items.get(next - 1));
                    if let Some(owner) = item.and_then(|item| owners.get_mut(*item)) {
                        *owner = Some(matcher);
                    }
                }
                return true;
            }
        }
    }
    false
}

fn pattern(text: &str) -> Result<Pattern> {
    Pattern::new(text).map_err(|fault| Error::invalid(format!("{text}: {fault}")))
}

/// Whether every pattern matches some line of `text`. A pattern is a substring or a `/regular
/// expression/`. With a leading `!`, it must match no line. A leading backslash escapes a following
/// `!`, `/` or backslash.
fn has_patterns(patterns: &[Value], text: &str) -> Result<bool> {
    let all = any(patterns.iter(), |wanted| {
        let wanted = wanted
            .as_text()
            .ok_or_else(|| invalid("a pattern must be a string"))?;
        let (is_unwanted, wanted) = match wanted.strip_prefix('!') {
            Some(rest) => (true, rest),
            None => (false, wanted),
        };
        let regular = wanted
            .strip_prefix('/')
            .and_then(|rest| rest.strip_suffix('/'));
        let is_found = match regular {
            Some(regular) => {
                let pattern = pattern(regular)?;
                text.lines().any(|line| pattern.is_match(line))
            }
            None => {
                let literal = match wanted.strip_prefix('\\') {
                    Some(rest) if rest.starts_with(['!', '/', '\\']) => rest,
                    _ => wanted,
                };
                literal.is_empty() || text.lines().any(|line| line.contains(literal))
            }
        };
        Ok(is_found == is_unwanted)
    });
    all.map(|fails| !fails)
}
