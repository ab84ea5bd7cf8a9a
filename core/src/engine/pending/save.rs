//! Saves the pending refreshes: before a change, after a refresh, and at the end of a run.
//!
//! Nothing can be saved after a kill or a power cut, so the file is written ahead of each change
//! that has subscribers. Each write also lists some upcoming resources, doubling the number each
//! time, so a run that changes a thousand files writes ten times. The resources of later child
//! manifests are not known in advance, so a run that changes very many of them falls back to the
//! record [`EVERYTHING`]. If a run dies after such a write, some services are restarted
//! unnecessarily. A run without changes writes nothing.
//!
//! In a large run, a write updates only the records that have changed since the last one. An
//! outdated record can repeat a refresh, but never loses one. The end of the run saves all records.

use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::due::{Changes, Due, retain, scoped, split};
use super::route::{ANYWHERE, is_exact};
use super::{EVERYTHING, Pending, names};
use crate::engine::Plan;
use crate::error::Result;
use crate::host::Files;
use crate::resource::Ready;
use crate::value::Text;

impl Pending {
    /// Records on disk that a resource is about to change, if it may have subscribers. `changing`
    /// lists the affected names, each with the route of its manifest.
    pub(super) fn write_ahead(
        &mut self,
        mut changing: Vec<(Text, Text)>,
        (resource, plan): (&Ready, &Plan),
        files: &mut dyn Files,
    ) -> Result<()> {
        self.unsaved
            .extend(changing.iter().map(|(name, _)| name.clone()));
        let stored = |name: &Text| self.store.record(&self.manifest, self.stored_name(name));
        let is_written = |(name, origin): &(Text, Text)| match stored(name) {
            Some(due) if due.only.is_none() => due.covers(origin),
            _ => !self.is_followed(name),
        };
        if self.writes > MOST_WRITES || changing.iter().all(is_written) {
            return Ok(());
        }
        let route = self
            .open
            .last()
            .map(|it| it.application.route.clone())
            .unwrap_or_default();
        let later = plan.resources.iter();
        let later = later.skip_while(|other| !Arc::ptr_eq(&other.common, &resource.common));
        let later = later.flat_map(|other| names(other.kind, &other.common));
        let later =
            later.filter(|it| self.is_followed(it) && self.change(&scoped(&route, it)).is_none());
        let later = later.take(self.store.count(&self.manifest));
        changing.extend(later.map(|name| (name, route.clone())));
        if self.writes == MOST_WRITES {
            changing.push((EVERYTHING.into(), ANYWHERE.into()));
        }
        let mut changes = Changes::default();
        for (name, origin) in changing {
            self.unsaved.insert(name.clone());
            let name = self.stored_name(&name).clone();
            let old = (changes.get(&name)).or_else(|| self.store.record(&self.manifest, &name));
            let mut due = Due::reopened(old, &|scope| origin.starts_with(scope));
            due.origins.insert(origin);
            changes.insert(name, due);
        }
        // The spare directory does not survive a power cut, so its use counts as an error.
        if let Some(refusal) = self.store.amend(&self.manifest, &changes, files)? {
            return Err(refusal);
        }
        self.writes += 1;
        Ok(())
    }

    /// Records on disk that a subscriber was refreshed. Only the first [`FEW`] refreshes of a run
    /// are saved immediately.
    pub(super) fn save_refresh(&mut self, files: &mut dyn Files) -> Result<()> {
        if self.refreshes == FEW || self.writes > MOST_WRITES {
            return Ok(());
        }
        if self.changed.len() <= SMALL {
            self.save(&|_| true, files)?;
        } else if self.may_wait() {
            self.waiting_refreshes += 1;
            return Ok(());
        } else {
            self.save_unsaved(files)?;
        }
        (self.refreshes, self.waiting_refreshes) = (self.refreshes + 1, 0);
        self.unsaved.clear();
        Ok(())
    }

    /// Whether a refresh may be saved with a later one. A record lists all subscribers of its name,
    /// so where many roles use one alias, saving each refresh would take quadratic time. After a
    /// kill, up to an eighth of that many subscribers are refreshed again.
    fn may_wait(&self) -> bool {
        let subscribers = |name: &Text| self.by_name.get(name).map_or(0, Vec::len);
        let most = self.unsaved.iter().map(subscribers).max().unwrap_or(0);
        most > MANY_SUBSCRIBERS && self.waiting_refreshes < most / 8
    }

    /// Like [`Pending::save`], for the records that have changed since they were saved.
    fn save_unsaved(&mut self, files: &mut dyn Files) -> Result<()> {
        self.save_others(files)?;
        // Resources with a secret in their names can share one record.
        self.unsaved.extend(self.stored_names.keys().cloned());
        let mut records = self.records(&self.unsaved, &|_| true);
        for name in self.unsaved.iter().map(|name| self.stored_name(name)) {
            if records.get(name).is_none() {
                records.insert(name.clone(), Due::closed());
            }
        }
        self.store.amend(&self.manifest, &records, files).map(drop)
    }

    /// Saves the refreshes that are still pending. `may_exist` says whether a resource name may
    /// still be in the manifests. Changes to other names are dropped, unless a wildcard
    /// subscription matches them, or a subscriber is known to need the refresh.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub(in crate::engine) fn save(
        &mut self,
        may_exist: &dyn Fn(&str) -> bool,
        files: &mut dyn Files,
    ) -> Result<()> {
        self.write_owed(&[], files)?;
        if self.changed.iter().all(|(_, change)| change.is_none())
            && self.store.written().is_empty()
            && self.late.is_empty()
        {
            return Ok(());
        }
        self.save_others(files)?;
        let names = self.left.keys().chain(self.keys_by_name.keys());
        let names = names.chain(self.late.keys());
        let records = self.records(&names.cloned().collect(), may_exist);
        self.store.write(&self.manifest, &records, files)
    }

    fn save_others(&mut self, files: &mut dyn Files) -> Result<()> {
        for (manifest, changes) in self.others.iter() {
            if !self.is_file_of_site(manifest) {
                self.store.write(manifest, &self.redacted(changes), files)?;
            }
        }
        Ok(())
    }

    /// The records to store for those `names` that a subscriber may still wait for.
    fn records(&self, names: &BTreeSet<Text>, may_exist: &dyn Fn(&str) -> bool) -> Changes {
        let mut rest = Changes::default();
        for name in names {
            let late = self.late.get(name);
            let Some(mut due) = self.merged(name).or_else(|| late.map(|_| Due::anywhere())) else {
                continue;
            };
            // Keep the change after a child manifest failed, since the resource may be in the part
            // that did not run.
            let is_kept = may_exist(name)
                || self.has_failed_child
                || due.origins.iter().any(|it| is_exact(it))
                || self.gone.contains(name);
            retain(&mut due.owed, &|entry| self.owed.contains(entry));
            match (self.is_of_other_site(name), is_kept) {
                (true, _) => {}
                (false, true) => due = self.rest(name, due),
                (false, false) => due.only = Some(BTreeSet::new()),
            }
            due.owed.extend(late.into_iter().flatten().cloned());
            if due.is_open() {
                rest.insert(name.clone(), due);
            }
        }
        self.redacted(&rest)
    }

    /// Merges the change to `name` that earlier runs have left with the changes of this run.
    fn merged(&self, name: &str) -> Option<Due> {
        let keys = self.keys_by_name.get(name).into_iter().flatten();
        let mut merged = None;
        for (key, change) in keys.filter_map(|key| Some((key, self.change(key)?))) {
            let is_affected = |scope: &str| self.change(&scoped(scope, name)).is_some();
            let due =
                merged.get_or_insert_with(|| Due::reopened(self.left.get(name), &is_affected));
            due.origins
                .extend(change.is_origin.then(|| split(key).0.into()));
            due.done.extend(change.done.iter().cloned());
        }
        merged.or_else(|| self.left.get(name).cloned())
    }

    /// Updates `due`, the record of a change to `name`, with the subscribers that still need a
    /// refresh.
    fn rest(&self, name: &Text, mut due: Due) -> Due {
        let (mut waiting, mut done) = (BTreeSet::new(), BTreeSet::new());
        // The manifests in which the waiting subscribers resolve `name`.
        let mut scopes = BTreeSet::<Text>::new();
        // The subscribers with a secret that need no refresh, and the shared entries of the others.
        let (mut redacted, mut unfinished) = (Vec::new(), BTreeSet::new());
        // Whether subscribers other than those in `waiting` may still need a refresh.
        let mut is_open = self.has_lost_subscriber || self.unread.len() > FEW;
        for at in self.by_name.get(name).into_iter().flatten() {
            let subscriber = &self.subscribers[*at];
            let followed = subscriber.followed.get(name);
            let scope = followed.map_or("", |it| &it.scope.route);
            let change = self.change(&scoped(scope, name));
            // Query the index again: a role that ran after the subscriber may have revealed that
            // the resource moved into this scope.
            let is_concerned =
                followed.is_none_or(|it| self.index.has(&it.scope, name)) || change.is_some();
            let is_handled = change.is_some_and(|change| subscriber.has_handled(name, change));
            if is_concerned && !is_handled && subscriber.is_in(&due, scope) {
                // A subscriber that the run has not reached may mean another resource of this name.
                let in_own_manifest = scoped(&subscriber.application.route, name);
                if followed.is_some() || self.change(&in_own_manifest).is_some() {
                    subscriber.remove_from(&mut due.owed);
                    due.owed.insert(subscriber.entry(""));
                }
                is_open |= !subscriber.is_met || subscriber.waiting_names(&due).next().is_none();
                waiting.extend(subscriber.waiting_names(&due));
                scopes.insert(scope.into());
                unfinished.extend(subscriber.shared_entry(""));
            } else if let Some(shared) = subscriber.shared_entry(scope) {
                redacted.push((subscriber, scope, shared));
            } else {
                done.insert(subscriber.entry(scope));
            }
        }
        // If all commands that differ only in a secret are done, their shared entry says so.
        for (subscriber, scope, shared) in redacted {
            let own = subscriber.entry(scope);
            due.done.remove(&subscriber.plain_entry(scope));
            due.done.remove(&own);
            let are_all_done = self.wildcards == 0 && !subscriber.is_among(&unfinished, "");
            done.insert(if are_all_done { shared } else { own });
        }
        for (child, is_skipped) in self
            .unread
            .iter()
            .filter_map(|route| self.children.get(route))
        {
            if is_open {
                break;
            }
            if due.allows(child.names(due.is_old())) {
                is_open = !is_skipped;
                waiting.insert(child.route.clone());
            }
        }
        if self.wildcards == 0 {
            if !is_open && !due.is_old() {
                // Drop the entries of child manifests that were removed, so that they do not stay
                // forever.
                retain(&mut due.done, &|entry| is_within(split(entry).1, &waiting));
            }
            // Drop the origins whose change was handled, so that editing such a role's data does
            // not trigger a refresh.
            let is_needed = |it: &Text| !is_exact(it) || is_within(it, &scopes);
            if self.unread.is_empty()
                && !self.has_lost_subscriber
                && !scopes.contains("")
                && due.origins.iter().any(is_needed)
            {
                retain(&mut due.origins, &is_needed);
            }
            due.only = (!is_open).then_some(waiting);
        }
        due.done.extend(done);
        due
    }
}

/// Whether `text` starts with one of the non-empty `routes`.
fn is_within(text: &str, routes: &BTreeSet<Text>) -> bool {
    text.match_indices('\n')
        .any(|(end, _)| routes.contains(&text[..=end]))
}

/// The maximum number of refreshes, and of skipped child manifests, that a run saves one by one.
/// With more, a refresh may be repeated without need.
const FEW: usize = 100;

/// Up to this many changes, each refresh saves all records.
const SMALL: usize = 32;

/// Up to this many subscribers of one name, each refresh is saved at once.
const MANY_SUBSCRIBERS: usize = 16;

/// After this many writes ahead of changes, the file records that everything may have changed. A
/// single manifest never reaches the limit: after the first [`FEW`] refreshes, each write doubles
/// the number of names covered.
const MOST_WRITES: usize = FEW + 20;
