//! The names under which subscribers are written down.
//!
//! That is `type#name`. But commands with the same name can do different things, and each must be
//! refreshed. So the second is `exec#name (2)`.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;

use crate::resource::{Common, Planned};
use crate::value::{NameMap, Text};

/// The names of the subscribers of a run.
#[derive(Debug, Default)]
pub(super) struct Ids {
    /// For each `type#name`, its first resource, and the different ones if it has several.
    by_name: NameMap<(Planned, NameMap<()>)>,
    /// The numbers above 1, by the address of the properties. The `Arc` keeps that address in use.
    numbers: BTreeMap<usize, (usize, Arc<Common>)>,
}

impl Ids {
    /// Adds the subscribers among the resources of a manifest.
    pub(super) fn add(&mut self, resources: &[Planned]) {
        for resource in resources
            .iter()
            .filter(|it| !it.common.subscribe.is_empty())
        {
            let id = resource.id();
            let Some((first, different)) = self.by_name.get_mut(&id) else {
                self.by_name
                    .insert(id.into(), (resource.clone(), NameMap::default()));
                continue;
            };
            if different.is_empty() {
                different.insert(first.subscriber_identity().into(), ());
            }
            let identity = resource.subscriber_identity();
            different.or_default(&identity);
            if let Some(index @ 1..) = different.index_of(&identity) {
                let common = resource.common.clone();
                self.numbers.insert(address(&common), (index + 1, common));
            }
        }
    }

    /// The name of a subscriber, given its `type#name`.
    pub(super) fn get(&self, id: String, common: &Arc<Common>) -> Text {
        match self.numbers.get(&address(common)) {
            Some((number, _)) => format!("{id} ({number})").into(),
            None => id.into(),
        }
    }
}

fn address(common: &Arc<Common>) -> usize {
    Arc::as_ptr(common).addr()
}
