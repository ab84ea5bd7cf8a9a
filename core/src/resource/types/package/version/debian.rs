//! The sort key of a Debian version, as deb-version(7) defines the order.

use alloc::vec::Vec;

use super::{Number, parts, take};

/// The epoch, the upstream version and the revision.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Key<'a>(Number<'a>, [Vec<Item<'a>>; 2]);

/// An item of a key, the lowest kind first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Item<'a> {
    Tilde,
    /// The end of a run of other characters, with the number that follows it.
    Number(Number<'a>),
    Letter(u8),
    Other(u8),
}

impl<'a> Key<'a> {
    pub(super) fn of(version: &'a str) -> Self {
        let (epoch, upstream, revision) = parts(version);
        let epoch = Number::of(epoch.unwrap_or("").as_bytes());
        Self(epoch, [upstream, revision.unwrap_or("")].map(items))
    }
}

fn items(part: &str) -> Vec<Item<'_>> {
    let (mut rest, mut items) = (part.as_bytes(), Vec::new());
    // An empty part has a number too, so it equals `0`.
    while !rest.is_empty() || items.is_empty() {
        let text = take(&mut rest, |byte| !byte.is_ascii_digit());
        items.extend(text.iter().map(|&byte| match byte {
            b'~' => Item::Tilde,
            b'a'..=b'z' | b'A'..=b'Z' => Item::Letter(byte),
            _ => Item::Other(byte),
        }));
        items.push(Item::Number(Number::take(&mut rest)));
    }
    // This item puts `1` between `1~` and `1a`.
    items.push(Item::Number(Number::default()));
    items
}
