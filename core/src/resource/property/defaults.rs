//! Adds a hint to errors about values that are inherited from a list's `defaults` entry.

use alloc::format;

use crate::error::Error;
use crate::span::{Source, Span};
use crate::yaml::{Entry, Node};

/// Adds a hint if an error points at a property inherited from `defaults`, or reports that such a
/// property conflicts with another.
#[cold]
pub(crate) fn with_origin(
    error: Error,
    [own, defaults]: [Option<&Node>; 2],
    source: &Source,
) -> Error {
    let is_inherited = |entry: &&Entry| {
        let own = own.and_then(|own| own.get(&entry.key));
        own.is_none_or(Node::is_null)
    };
    let entries = defaults.and_then(Node::entries).unwrap_or_default();
    let inherited = || entries.iter().filter(is_inherited);
    let is_at = |entry: &&Entry| {
        let Span { start, end } = entry.value.span;
        let mut sites = error.sites().iter();
        sites.any(|site| {
            site.source.name() == source.name() && (start..end).contains(&site.span.start)
        })
    };
    let Some(entry) = inherited()
        .find(is_at)
        .or_else(|| inherited().find(|entry| error.clashes_with(&entry.key)))
    else {
        return error;
    };
    let mut hint = format!("{} comes from defaults", entry.key);
    if own.is_some_and(|own| own.span.start < entry.span.start) {
        hint += ", which also apply to the entries above them";
    }
    error.with_hint(&hint)
}
