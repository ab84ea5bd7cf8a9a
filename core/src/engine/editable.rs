//! Collects the paths that resources may [edit](crate::resource::edits), whether or not they
//! change. A subscription to such a path needs no resource of that name.

use alloc::string::String;
use alloc::vec::Vec;

use super::wildcard;
use crate::host::Files;
use crate::render::{Env, Permission};
use crate::resource::system::managed::with_parents;
use crate::resource::{Common, Planned, Reference, contents, edits};
use crate::value::{NameMap, NameSet};

/// The [`edits::possible_keys`] of the resources so far.
#[derive(Debug, Default)]
pub(super) struct Editable {
    keys: NameSet,
    /// The `file#DIRECTORY/` below which any file may be edited.
    trees: NameSet,
    /// The sources of the copied directories, by their tops, in which `/` is empty. A source is
    /// searched only for a subscription that needs it.
    copies: NameMap<Vec<Option<String>>>,
}

impl Editable {
    pub(super) fn add(&mut self, resource: &Planned, env: &Env<'_>) {
        if !edits::may_have_keys(resource) {
            return;
        }
        // The resource may be skipped, so its templates must start no command.
        let _permit = env.world().commands.permit(Permission::Refused);
        if let Some(source) = edits::copied_source(resource, env) {
            let top = resource.common.name.trim_end_matches('/');
            return self.copies.or_default(top).push(source);
        }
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

    /// Whether the subscription `to` of a `subscriber` matches a path in the source of a copy.
    pub(super) fn is_copied(
        &self,
        to: &Reference,
        subscriber: &Common,
        reboots: bool,
        files: &dyn Files,
    ) -> bool {
        if self.copies.is_empty()
            || to.kind() != contents::KIND
            || !edits::are_followed(to, subscriber, reboots)
        {
            return false;
        }
        let start = wildcard::literal_prefix(to.name());
        let above = with_parents(start)
            .skip(1)
            .filter_map(|top| self.copies.get_full(top));
        let below = self
            .copies
            .starting_with(start)
            .filter(|_| wildcard::is_in(to.name()));
        let mut copies = above.chain(below.filter_map(|top| self.copies.get_full(top)));
        copies.any(|(top, sources)| {
            let has = |source: &String| edits::is_in_source(to, top, source, files);
            sources.iter().any(|source| source.as_ref().is_none_or(has))
        })
    }

    /// Lets [`Editable::has`] find a path that [`Editable::is_copied`].
    pub(super) fn add_copied(&mut self, to: &Reference) {
        self.keys.add(to.as_str());
    }

    /// Whether a file of a tree can start with `prefix`.
    fn has_tree_near(&self, prefix: &str) -> bool {
        let mut above = prefix.match_indices('/').map(|(end, _)| &prefix[..=end]);
        self.trees.starting_with(prefix).next().is_some()
            || above.any(|directory| self.trees.contains(directory))
    }
}
