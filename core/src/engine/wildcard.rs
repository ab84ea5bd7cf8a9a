//! Wildcard references, in which `*` matches any text, including `/`.

pub(super) use crate::text::wildcard::matches;
use crate::value::{NameMap, Text};

/// Whether `reference` contains a wildcard.
pub(super) fn is_in(reference: &str) -> bool {
    reference.contains('*')
}

/// The keys of `names` that match `pattern`. Only keys that start with the pattern's literal prefix
/// are compared.
pub(super) fn matching<'a, V>(
    names: &'a NameMap<V>,
    pattern: &'a str,
) -> impl Iterator<Item = &'a Text> {
    let start = pattern.split('*').next().unwrap_or(pattern);
    let candidates = names.starting_with(start);
    candidates.filter(move |name| matches(pattern, name))
}

/// Whether a reference, with or without `*`, matches one of the names.
pub(super) fn has_match(names: &NameMap<()>, reference: &str) -> bool {
    if is_in(reference) {
        matching(names, reference).next().is_some()
    } else {
        names.get(reference).is_some()
    }
}
