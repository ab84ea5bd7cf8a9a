//! Wildcard references, in which `*` matches any text, including `/`.

pub(super) use crate::text::wildcard::{is_in, literal_prefix, matches};
use crate::value::{NameMap, NameSet, Text};

/// The names that match `pattern`. Only names that start with the pattern's literal prefix are
/// compared.
pub(super) fn matching<'a>(names: &'a NameSet, pattern: &'a str) -> impl Iterator<Item = &'a Text> {
    let candidates = names.starting_with(literal_prefix(pattern));
    candidates.filter(move |name| matches(pattern, name))
}

/// As [`matching`], for the keys of a map.
pub(super) fn matching_keys<'a, V>(
    names: &'a NameMap<V>,
    pattern: &'a str,
) -> impl Iterator<Item = &'a Text> {
    let candidates = names.starting_with(literal_prefix(pattern));
    candidates.filter(move |name| matches(pattern, name))
}

/// Whether a reference, with or without `*`, matches one of the names.
pub(super) fn has_match(names: &NameSet, reference: &str) -> bool {
    if is_in(reference) {
        matching(names, reference).next().is_some()
    } else {
        names.contains(reference)
    }
}
