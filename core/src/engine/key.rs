//! Resources as keys of ordered maps.
//!
//! The names in a manifest often begin alike (`/etc/nginx/conf.d/…`), so comparing them character
//! by character would dominate the cost of a lookup. These keys compare a hash first.

use alloc::borrow::Cow;

use crate::resource::{Reference, contents};
use crate::value::Text;

/// A type and a name, ordered by their hash. The order is good for finding a resource, not for
/// showing a list.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Key {
    hash: u64,
    kind: Cow<'static, str>,
    name: Text,
}

impl Key {
    /// The key of a resource, by its name or its alias.
    pub(super) fn new(kind: impl Into<Cow<'static, str>>, name: Text) -> Self {
        let kind = kind.into();
        let hash = hash(hash(FIRST, &kind), &name);
        Self { hash, kind, name }
    }

    pub(super) fn matches(&self, wildcard: &Reference) -> bool {
        let matches = super::wildcard::matches;
        let is_of_contents = self.kind == contents::KIND && self.name.ends_with('/');
        !is_of_contents
            && matches(wildcard.kind(), &self.kind)
            && matches(wildcard.name(), &self.name)
    }
}

impl From<&Reference> for Key {
    fn from(reference: &Reference) -> Self {
        Self::new(Cow::Owned(reference.kind().into()), reference.name().into())
    }
}

const FIRST: u64 = 0xcbf2_9ce4_8422_2325;

/// FNV-1a over eight bytes at a time: good enough where a collision costs only a comparison.
fn hash(from: u64, text: &str) -> u64 {
    let step = |hash: u64, part: u64| (hash ^ part).wrapping_mul(0x0100_0000_01b3);
    let (words, rest) = text.as_bytes().as_chunks();
    let hash = words
        .iter()
        .fold(from, |hash, word| step(hash, u64::from_le_bytes(*word)));
    rest.iter()
        .fold(hash, |hash, byte| step(hash, (*byte).into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reference_finds_the_key_of_its_resource() {
        let reference = Reference::parse("file#/a").unwrap();
        assert_eq!(Key::from(&reference), Key::new("file", "/a".into()));
        assert_ne!(Key::from(&reference), Key::new("file", "/b".into()));
    }
}
