//! The names of subscribers in the records of ccm 0.3.0 and earlier.
//!
//! These records do not say which child manifest a subscriber belongs to. Different commands with
//! the same name are numbered across the whole run instead: the second is `exec#name (2)`.

use alloc::format;

use crate::resource::Planned;
use crate::value::{NameMap, NameSet, Text};

/// For each `type#name`, the identities of the subscribers so far.
#[derive(Debug, Default)]
pub(super) struct Numbered(NameMap<NameSet>);

impl Numbered {
    /// Registers the subscriber `resource`, and returns its old-style name, such as `exec#name
    /// (2)`.
    pub(super) fn next(&mut self, resource: &Planned) -> Text {
        let (id, identity) = (resource.id(), resource.subscriber_identity());
        let different = self.0.or_default(&id);
        different.add(&identity);
        match different.index_of(&identity) {
            Some(index @ 1..) => format!("{id} ({})", index + 1).into(),
            _ => id.into(),
        }
    }
}
