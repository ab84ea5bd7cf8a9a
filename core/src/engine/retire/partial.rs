//! Follows an own file of logins that the site used to write as a whole, and now manages in parts.
//!
//! After the last resource, such a file loses the lines that no resource needs. That is only allowed
//! if nobody else has edited it, so its digest follows the changes that the site makes meanwhile.

use alloc::string::String;
use alloc::vec::Vec;

use super::judge::keeps_grants;
use super::{Retiring, View};
use crate::engine::Stage;
use crate::resource::retire::{Dropped, Entry, Finder, Table, start_of_lines};
use crate::resource::{Ready, TYPES, contents};

impl Retiring {
    /// Notes the own, unedited files that a resource is about to change without naming them.
    pub(super) fn before_edit(&mut self, resource: &Ready, finder: &Finder<'_>) {
        if self.view.is_none() || resource.common.is_retirement {
            return;
        }
        for path in resource.writes(finder.cache, finder.host).files() {
            let identity = Entry::new(contents::KIND, path, &["content"]).identity();
            if let Some(slot) = self.record.find(&identity)
                && !self.record.slot(slot).is_foreseen
                && !self.edited.contains(&slot)
                && (self.record.entry(slot)).is_some_and(|entry| self.is_intact(&entry, finder))
            {
                self.edited.push(slot);
            }
        }
    }

    /// Takes the new digests of those files.
    pub(super) fn after_edit(&mut self, stage: &Stage<'_>) {
        while let Some(slot) = self.edited.pop() {
            let finder = Finder::new(&stage.session.cache, &*stage.host);
            if let Some(entry) = self.record.entry(slot)
                && let Ok(digest) = (Table::named(&entry.kind).digest)(&entry, &finder)
            {
                self.record.put(&Entry { digest, ..entry });
                self.saves.waiting += 1;
            }
        }
    }

    /// What remains of such a file. `None` for any other thing, and for a file that must stay whole.
    pub(super) fn rest_of(
        &self,
        thing: &Dropped,
        view: &View,
        finder: &Finder<'_>,
    ) -> Option<String> {
        let is_due = keeps_grants(thing, view, finder) && self.is_intact(&thing.entry, finder);
        is_due.then(|| view.site.lines_in_use(&thing.entry.name, finder))?
    }

    /// Marks the lines of such a file, which their resources have found there.
    pub(super) fn own_parts(&mut self, path: &str) {
        for kind in TYPES.iter().filter(|kind| kind.interaction.is_part) {
            let start = start_of_lines(kind.name, Some(path));
            for slot in Vec::from_iter(self.record.starting_with(&start)) {
                if let Some(mut entry) = self.record.entry(slot).filter(|it| self.reach.has(it)) {
                    entry.is_own = self.reach.mark_of_entry(&entry).unwrap_or(true);
                    self.record.put(&entry);
                }
            }
        }
    }

    /// Whether a thing belongs to this site alone, and has only the content that the site has written.
    fn is_intact(&self, entry: &Entry, finder: &Finder<'_>) -> bool {
        let now = || (Table::named(&entry.kind).digest)(entry, finder);
        entry.is_own
            && entry.sites.iter().all(|site| self.reach.has_site(site))
            && entry.digest.as_deref() != Some("")
            && now().is_ok_and(|now| now == entry.digest)
    }
}
