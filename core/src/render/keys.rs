//! Lists the keys that the overrides of a site have, as evidence about a missing name. The files
//! are searched only after a slip.

use alloc::string::String;

use super::Env;
use crate::span::Source;
use crate::value::NameSet;
use crate::yaml::{self, Limits, Node};

impl Env<'_> {
    /// The keys, at any depth, that any override of the manifest or of its shared files sets.
    pub(super) fn overridden_keys(&self) -> &NameSet {
        let slips = &self.world.slips;
        slips.overridden[usize::from(self.files.is_some())].get_or_init(|| {
            let mut keys = NameSet::default();
            if let Some((source, _)) = &slips.manifest {
                add_overridden(source, &mut keys);
            }
            for layer in self.world.shared.iter().flat_map(|shared| &shared.layers) {
                let read = |path| self.files?.read(path, LARGEST).ok();
                let bytes = layer.path.as_deref().and_then(read);
                if let Some(text) = bytes.and_then(|bytes| String::from_utf8(bytes).ok()) {
                    add_overridden(&Source::anonymous(text), &mut keys);
                }
            }
            keys
        })
    }
}

fn add_overridden(source: &Source, keys: &mut NameSet) {
    let Ok(document) = yaml::read(source, &Limits::default()) else {
        return;
    };
    let overrides = document.root().get("overrides").and_then(Node::entries);
    for level in overrides.unwrap_or_default() {
        add_keys(&level.value, keys);
    }
}

/// Adds the keys below `node`. The nesting limit of YAML bounds the recursion.
pub(super) fn add_keys(node: &Node, keys: &mut NameSet) {
    for item in node.items().unwrap_or_default() {
        add_keys(item, keys);
    }
    for entry in node.entries().unwrap_or_default() {
        keys.add(&entry.key);
        add_keys(&entry.value, keys);
    }
}

/// The maximum size of a shared file.
const LARGEST: u64 = 4 << 20;
