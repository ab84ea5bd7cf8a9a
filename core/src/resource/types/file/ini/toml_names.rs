//! Refuses an edit that would define a name of a TOML file twice.
//!
//! The editor compares names as they are written. To TOML, `a.b`, `"a".'b'` and `b` below `[a]` are
//! the same name.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::quoting::toml::split_key;
use crate::error::Result;
use crate::resource::types::file::values::fault;
use crate::value::NameMap;

/// What has defined a name.
#[derive(Clone, Copy)]
enum Defined {
    Value,
    /// The `a` of `a.b = 1`.
    DottedKey,
    Header,
    /// `[[a]]`, with the number of its latest line. Each such header has its own keys.
    Array(usize),
    /// The `a` of `[a.b]`, which can still get its own header.
    Parent,
}

/// # Errors
/// If `new` defines a name twice, and `old` does not.
pub(super) fn require_unique(old: &[u8], new: &[u8]) -> Result<()> {
    match repeated(new).filter(|_| repeated(old).is_none()) {
        Some(name) => Err(fault(&name, TWICE)),
        None => Ok(()),
    }
}

/// The first name that is defined again.
fn repeated(file: &[u8]) -> Option<String> {
    let (mut names, mut table) = (NameMap::default(), String::new());
    let mut is_in_string = false;
    for (number, line) in String::from_utf8_lossy(file).lines().enumerate() {
        let statement = statement(line.trim(), number).filter(|_| !is_in_string);
        is_in_string ^= ["'''", "\"\"\""]
            .iter()
            .any(|quotes| line.matches(quotes).count() == 1);
        let Some((kind, parts)) = statement else {
            continue;
        };
        let is_key = matches!(kind, Defined::Value);
        let start = if is_key { &table } else { "" };
        match define(&mut names, start.into(), &parts, kind) {
            None => return Some(parts.join(".")),
            Some(path) if !is_key => table = path,
            Some(_) => {}
        }
    }
    None
}

/// What a line defines, and the parts of its name.
fn statement(line: &str, number: usize) -> Option<(Defined, Vec<&str>)> {
    let name = line.trim_start_matches('[');
    let (parts, rest) = split_key(name.trim_start())?;
    let end = rest.split('#').next()?.trim_end();
    let kind = match (line.len() - name.len(), end) {
        (0, _) if rest.starts_with('=') => Defined::Value,
        (1, "]") => Defined::Header,
        (2, "]]") => Defined::Array(number),
        _ => return None,
    };
    Some((kind, parts))
}

/// Adds a name below `path`, and returns its whole path. `None` if TOML forbids that.
fn define(
    names: &mut NameMap<Defined>,
    mut path: String,
    parts: &[&str],
    kind: Defined,
) -> Option<String> {
    use Defined::{Array, DottedKey, Header, Parent, Value};
    let above = if matches!(kind, Value) {
        DottedKey
    } else {
        Parent
    };
    for (index, part) in parts.iter().enumerate() {
        path.extend(["\n", part]);
        let new = if index + 1 == parts.len() {
            kind
        } else {
            above
        };
        let defined = match (names.get(&path).copied(), new) {
            (None, _)
            | (Some(Parent), Header | DottedKey)
            | (Some(DottedKey), DottedKey)
            | (Some(Array(_)), Array(_)) => new,
            (Some(old @ (DottedKey | Header | Array(_) | Parent)), Parent) => old,
            _ => return None,
        };
        names.insert(path.as_str().into(), defined);
        if let Array(line) = defined {
            path += &format!("\r{line}");
        }
    }
    Some(path)
}

const TWICE: &str = "would be defined twice, which TOML forbids: write the name as the file does, \
     or use `line` for an inline table or an array of tables";
