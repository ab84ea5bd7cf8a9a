//! Collects the paths that resources may [edit](crate::resource::edits), whether or not they
//! change. A subscription to such a path needs no resource of that name.

use super::wildcard;
use crate::render::{Env, Permission};
use crate::resource::{Common, Planned, Reference, edits};
use crate::value::NameSet;

/// The [`edits::possible_keys`] of the resources so far.
#[derive(Debug, Default)]
pub(super) struct Editable {
    keys: NameSet,
    /// The `file#DIRECTORY/` below which any file may be edited.
    trees: NameSet,
}

impl Editable {
    pub(super) fn add(&mut self, resource: &Planned, env: &Env<'_>) {
        if !edits::may_have_keys(resource) {
            return;
        }
        // The resource may be skipped, so its templates must start no command.
        let _permit = env.world().commands.permit(Permission::Refused);
        for key in edits::possible_keys(resource, env) {
            match key.strip_suffix('*').filter(|tree| tree.ends_with('/')) {
                Some(tree) => self.trees.add(tree),
                None => self.keys.add(&key),
            }
        }
    }

    /// Whether the subscription `to` of a `subscriber` may follow one of the edits.
    pub(super) fn has(&self, to: &Reference, subscriber: &Common, reboots: bool) -> bool {
        let text = to.as_str();
        edits::are_followed(to, subscriber, reboots)
            && (wildcard::has_match(&self.keys, text)
                || (wildcard::is_in(text) && self.has_tree_near(wildcard::literal_prefix(text))))
    }

    /// Whether a file of a tree can start with `prefix`.
    fn has_tree_near(&self, prefix: &str) -> bool {
        let mut above = prefix.match_indices('/').map(|(end, _)| &prefix[..=end]);
        self.trees.starting_with(prefix).next().is_some()
            || above.any(|directory| self.trees.contains(directory))
    }
}
