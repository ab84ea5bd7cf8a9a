//! Resolves the subscriptions of a subscriber when it runs, with their wildcards.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::subscribers::Followed;
use super::{Pending, Resolved, address, has_wildcard, name};
use crate::engine::wildcard;
use crate::resource::Planned;
use crate::value::Text;

impl Pending {
    /// Records the resources that a subscription names, when its subscriber runs.
    pub(in crate::engine) fn follow(&mut self, resource: &Planned, to: &Resolved<'_>) {
        let Some(&at) = self.by_address.get(&address(&resource.common)) else {
            return;
        };
        let is_real = self.open.last().is_some_and(|it| it.is_real);
        let mut names: Vec<Text> = to.named.iter().map(name).collect();
        if let Some(scope) = self.open.get_mut(to.depth)
            && wildcard::is_in(to.written.as_str())
        {
            scope
                .patterns
                .extend(is_real.then(|| (at, to.written.clone(), to.count)));
            for left in self
                .index
                .matching(&scope.application, to.written.as_str(), false)
            {
                if !self.planned.contains(&left) {
                    self.gone.insert(left.clone());
                    names.push(left);
                }
            }
        }
        let is_unlisted = is_real && has_wildcard(&resource.common);
        for name in names {
            self.add_followed(at, &name, to.depth, is_unlisted);
        }
    }

    /// Records that the subscriber at index `at` subscribes to `name`. `is_unlisted` means that the
    /// subscriber is not in `by_name` yet.
    fn add_followed(&mut self, at: usize, name: &Text, depth: usize, is_unlisted: bool) {
        let (Some(open), followed) = (self.open.get(depth), &mut self.subscribers[at].followed)
        else {
            return;
        };
        let (scope, is_left) = (
            open.application.clone(),
            self.index.has(&open.application, name),
        );
        if followed
            .insert(name.clone(), Followed { scope, is_left })
            .is_none()
            && is_unlisted
        {
            self.by_name.or_default(name).push(at);
        }
    }

    /// Notes that [`Pending::follow`] was called for all subscriptions of a resource.
    pub(in crate::engine) fn end_following(&mut self, resource: &Planned) {
        if has_wildcard(&resource.common) && self.open.last().is_some_and(|it| it.is_real) {
            self.wildcards = self.wildcards.saturating_sub(1);
        }
    }

    /// The pending changes from earlier runs that match a wildcard reference, resolved in the
    /// manifest at `depth`.
    pub(in crate::engine) fn left_matching(&self, pattern: &str, depth: usize) -> BTreeSet<Text> {
        let others = self
            .others
            .iter()
            .flat_map(|(_, changes)| wildcard::matching_keys(changes, pattern));
        let mut found: BTreeSet<Text> = others.cloned().collect();
        if let Some(open) = self.open.get(depth) {
            found.extend(self.index.matching(&open.application, pattern, true));
        }
        found
    }

    /// Subscribes wildcard subscribers that have already run to `name`, if their pattern matches
    /// and `name` was already in the history when they ran.
    pub(super) fn follow_earlier_name(
        &mut self,
        name: &Text,
        depth: usize,
        number: &dyn Fn(&str, usize) -> Option<usize>,
    ) {
        let patterns = core::mem::take(&mut self.open[depth].patterns);
        if !patterns.is_empty()
            && let Some(number) = number(name, depth)
        {
            for (at, pattern, count) in &patterns {
                if number < *count && wildcard::matches(pattern.as_str(), name) {
                    self.add_followed(*at, name, depth, true);
                }
            }
        }
        self.open[depth].patterns = patterns;
    }
}
