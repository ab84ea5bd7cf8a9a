//! Lists the keys that the files of a site have, as evidence about a missing name. The files are
//! searched only after a slip.

use alloc::string::String;
use core::cell::OnceCell;

use super::Env;
use crate::span::Source;
use crate::value::NameSet;
use crate::yaml::{self, Limits, Node};

/// Where the keys of one manifest are written, besides its own file and `shared_data`.
#[derive(Debug, Default)]
pub(crate) struct WrittenKeys {
    /// The `data` of the manifest's `apply`, as typed.
    pub(crate) given: Option<Node>,
    /// While the data is resolved, and afterwards.
    found: [OnceCell<Keys>; 2],
}

/// Keys at any depth.
#[derive(Debug, Default)]
pub(super) struct Keys {
    /// The keys in the manifest's own file and in its `apply`.
    pub(super) own: NameSet,
    /// The keys that any override sets.
    pub(super) overridden: NameSet,
}

impl Env<'_> {
    pub(super) fn written_keys(&self) -> &Keys {
        let slips = &self.world.slips;
        slips.keys.found[usize::from(self.files.is_some())].get_or_init(|| {
            let mut found = Keys::default();
            if let Some((source, _)) = &slips.manifest {
                found.own = found.read(source);
            }
            for layer in self.world.shared.iter().flat_map(|shared| &shared.layers) {
                let read = |path| self.files?.read(path, LARGEST).ok();
                let bytes = layer.path.as_deref().and_then(read);
                if let Some(text) = bytes.and_then(|bytes| String::from_utf8(bytes).ok()) {
                    found.read(&Source::anonymous(text));
                }
            }
            if let Some(given) = &slips.keys.given {
                add_keys(given, &mut found.own);
            }
            found
        })
    }
}

impl Keys {
    /// Adds the overrides of a document of data, and returns all its keys.
    fn read(&mut self, source: &Source) -> NameSet {
        let mut keys = NameSet::default();
        let Ok(document) = yaml::read(source, &Limits::default()) else {
            return keys;
        };
        if let Some(data) = document.root().get("data") {
            add_keys(data, &mut keys);
        }
        let overrides = document.root().get("overrides").and_then(Node::entries);
        for level in overrides.unwrap_or_default() {
            add_keys(&level.value, &mut self.overridden);
        }
        self.overridden.iter().for_each(|key| keys.add(key));
        keys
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
