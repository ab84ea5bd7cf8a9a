//! Pending refreshes: changes that some subscriber has not handled yet. They are kept on disk so
//! that no failure, signal or power cut loses a refresh.
//!
//! A service that subscribes to a file is restarted when the file changes. If the restart fails,
//! the next run finds the file up to date and has no reason to restart the service. A change is
//! therefore remembered until all its subscribers have been refreshed. The change is stored rather
//! than the service, since the fix may rename the service or edit its subscriptions, which makes it
//! a different subscriber.
//!
//! Each manifest passed to `ccm apply` has a file for its changes (`store`, `save`). Child
//! manifests (roles) can use the same resource names, so each change and each subscriber belongs to
//! an *application*: one invocation of a manifest. An application is identified by its *route*, the
//! chain of `apply` resources leading to it (`route`).
//!
//! A child manifest's subscriptions are unknown until it is read, so until then its `apply` is
//! treated as subscribing to everything. A wildcard's matches are unknown until its subscriber
//! runs, so until then every change is kept. A wildcard also matches the changes of resources that
//! have since been removed from the manifest, such as an entry of `each`.
//!
//! Several resources can have one name. If one of them changes after a subscriber has run,
//! the refresh is due again. The same holds for a change that `late` has found. `retired` has the
//! refreshes for things that have left the site.

mod due;
mod follow;
mod late;
mod numbered;
mod redaction;
mod retired;
mod route;
mod save;
mod store;
mod subscribers;
mod twins;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use self::due::{Changes, scoped};
use self::numbered::Numbered;
use self::redaction::{IMAGE, Redacted};
use self::retired::Retired;
use self::route::{Application, Index};
use self::store::Store;
use self::subscribers::{Followed, Subscriber};
use self::twins::Twin;
use super::{Event, Note, Observer, Plan, Run, wildcard};
use crate::error::Result;
use crate::host::{Files, Host};
use crate::resource::{Common, Identity, Planned, Ready, Reference, Type, contents, edits};
use crate::roster::aliases_of;
use crate::text::secret::{Secrets, hide_user_info};
use crate::value::{NameMap, NameSet, Text};

/// The changes that some subscriber has not handled yet. Resources are identified by `type#name` or
/// `type#alias`.
#[derive(Debug, Default)]
pub(super) struct Pending {
    store: Store,
    /// The name of the record of the manifest that was given to `ccm apply`.
    manifest: Text,
    /// Whether this is a run with `--root`.
    is_image: bool,
    /// The texts in all records that start with a route.
    stored_routes: NameSet,
    /// The stored name of each resource that has a secret in its name.
    stored_names: NameMap<Text>,
    /// The stored names whose changes were copied to the real names of resources.
    matched: BTreeSet<Text>,
    /// The changes that earlier runs of the manifest have left pending, and this run has not
    /// handled.
    left: Changes,
    index: Index,
    /// The subscribers that a record of `left` names as owed, and that were not refreshed since.
    owed: BTreeSet<Text>,
    /// The subscribers that ran before a change that they would have followed, by its name.
    late: NameMap<BTreeSet<Text>>,
    retired: Retired,
    /// The changes that other top-level manifests have left pending. They apply to subscribers
    /// anywhere in this run.
    others: NameMap<Changes>,
    /// The resource names in this run's manifests. Only collected if an earlier run left changes
    /// pending.
    planned: BTreeSet<Text>,
    /// Resources that were removed from the manifest, but whose pending changes still match a
    /// wildcard subscription.
    gone: BTreeSet<Text>,
    /// The resources changed in this run, with one [`scoped`] key for each enclosing manifest.
    changed: NameMap<Option<Change>>,
    /// The keys of `changed`, by resource name.
    keys_by_name: NameMap<Vec<Text>>,
    /// The entries of `changed` as they were before the latest change, kept so that the change can
    /// be reverted.
    latest: Before,
    /// The manifests that are running, the outermost first. The index is their depth.
    open: Vec<Open>,
    /// The subscribers in the manifests that have begun.
    subscribers: Vec<Subscriber>,
    /// Indices into `subscribers`, keyed by the memory address of the resource's common properties.
    by_address: BTreeMap<usize, usize>,
    /// The indices of the subscribers, by each name that they subscribe to.
    by_name: NameMap<Vec<usize>>,
    /// The resources that `--select` has left out, by the thing that they manage.
    twins: NameMap<Vec<Twin>>,
    /// The old-style names of subscribers; `None` unless a record of ccm 0.3.0 or earlier exists.
    numbered: Option<Numbered>,
    /// The routes of the child manifests not yet read.
    unread: BTreeSet<Text>,
    /// The child manifests, keyed by route. The flag says whether `control` skipped the manifest.
    children: NameMap<(Rc<Application>, bool)>,
    /// The number of subscribers with a wildcard subscription that have not run yet.
    wildcards: usize,
    /// Whether a failed subscriber refers to an unknown resource. Such a reference could have been
    /// meant for any resource.
    pub(super) has_lost_subscriber: bool,
    has_failed_child: bool,
    /// The names whose records on disk may be out of date since a refresh was last saved.
    unsaved: BTreeSet<Text>,
    /// How many refreshes were saved to disk.
    refreshes: usize,
    /// How many refreshes were done since one was saved.
    waiting_refreshes: usize,
    /// The number of times the state file was written ahead of a change.
    writes: usize,
}

/// A manifest that is running.
#[derive(Debug, Default)]
pub(super) struct Open {
    application: Rc<Application>,
    /// The name and alias of the `apply` that runs this manifest. They are marked as changed
    /// whenever one of the manifest's resources changes.
    names: Vec<Text>,
    /// The child manifests, each with the index of its `apply` resource.
    children: Vec<(usize, Rc<Application>)>,
    /// The wildcard subscriptions resolved in this manifest: the subscriber's index, the pattern,
    /// and the number of names in the history at that time.
    patterns: Vec<(usize, Reference, usize)>,
    /// Whether the manifest may change the machine. If not, as in a dry run, it refreshes nothing.
    is_real: bool,
}

/// A change to a resource, as seen from one enclosing manifest.
#[derive(Debug, Default)]
pub(super) struct Change {
    /// Whether the resource is declared directly in the manifest, rather than in one of its
    /// children.
    is_origin: bool,
    /// Whether another resource has made the change, so that no history has it. See [`twins`].
    is_of_twin: bool,
    /// The resource that has made the change, if it is declared under this name.
    by: Option<Ready>,
    /// The subscriptions that were handled after the change.
    done: BTreeSet<Text>,
    /// The [`Subscriber::served_as`] of those subscriptions.
    effects: BTreeSet<Text>,
}

/// The previous values of some keys in `Pending::changed`. `None` means that the key was absent.
pub(super) type Before = Vec<(Text, Option<Change>)>;

/// An entry of `subscribe`, resolved when its resource runs.
pub(super) struct Resolved<'a> {
    pub(super) written: &'a Reference,
    /// The depth of the manifest in which the reference is resolved.
    pub(super) depth: usize,
    /// The number of names in the history of the manifest at `depth`.
    pub(super) count: usize,
    /// The resources that the reference matches.
    pub(super) named: &'a [Reference],
}

/// The name of a catch-all record that refreshes every subscriber.
const EVERYTHING: &str = "*";

impl Pending {
    /// Sets the directory in which pending changes are stored.
    pub(super) fn keep_in(&mut self, path: &str) {
        self.store.directory = Some(path.into());
    }

    /// Sets the fallback directory, used while the main directory is read-only.
    pub(super) fn keep_spare_in(&mut self, path: &str) {
        self.store.spare = Some(path.into());
    }

    /// The main directory and the fallback directory.
    pub(super) fn directories(&self) -> (Option<&str>, Option<&str>) {
        (self.store.directory.as_deref(), self.store.spare.as_deref())
    }

    /// Whether [`Pending::load`] has seen a record of reboots, of any manifest.
    pub(super) fn has_reboots(&self) -> bool {
        self.store.has_reboots
    }

    /// Creates an empty instance that uses the same directories, for another session.
    pub(super) fn unread_copy(&self) -> Self {
        Self {
            store: self.store.unread_copy(),
            ..Self::default()
        }
    }

    /// See [`Store::catch_up`].
    pub(super) fn catch_up(&mut self, files: &mut dyn Files) -> Result<()> {
        self.store.catch_up(files)
    }

    /// Loads the changes that earlier runs have left pending.
    ///
    /// # Errors
    /// When a file cannot be read or is damaged. The other files are still loaded.
    pub(super) fn load(
        &mut self,
        plan: &Plan,
        run: &Run,
        private: &Secrets,
        host: &dyn Host,
    ) -> Result<()> {
        let result = self.store.load(host);
        self.is_image = host.is_offline();
        let has_image = self.store.written().keys().any(|it| it.starts_with(IMAGE));
        let path = run.chain.first().map_or("", |name| &**name);
        self.manifest = Text::from(&*hide_user_info(path));
        if self.is_image || has_image {
            self.manifest = self.record_name(plan, private, host);
        }
        for (manifest, changes) in self.store.written().iter() {
            if *manifest == self.manifest {
                self.left = changes.clone();
            } else {
                self.others.insert(manifest.clone(), changes.clone());
            }
            if changes.iter().any(|(_, due)| due.is_old()) {
                self.numbered = Some(Numbered::default());
            }
            for route in changes.iter().flat_map(|(_, due)| due.routes()) {
                self.stored_routes.add(route);
            }
        }
        self.index = Index::of(&self.left);
        for (_, due) in self.left.iter() {
            self.owed.extend(due.owed.iter().cloned());
        }
        self.gone.insert(EVERYTHING.into());
        result
    }

    /// Enters the child manifest of the `apply` resource at `index`, until [`Pending::leave_child`]
    /// is called.
    pub(super) fn enter_child(&mut self, kind: &Type, apply: &Common, index: usize) {
        if let Some(application) = self.child(index) {
            self.unread.remove(&application.route);
            self.open.push(Open {
                application,
                names: names(kind, apply),
                ..Open::default()
            });
        }
    }

    pub(super) fn leave_child(&mut self) -> Option<Open> {
        self.open.pop()
    }

    pub(super) fn reopen_child(&mut self, open: Option<Open>) {
        self.open.extend(open);
    }

    fn child(&self, index: usize) -> Option<Rc<Application>> {
        let children = &self.open.last()?.children;
        let at = children.binary_search_by_key(&index, |it| it.0).ok()?;
        Some(children[at].1.clone())
    }

    /// Reads the subscriptions of a manifest that is about to run.
    pub(super) fn enter(&mut self, plan: &Plan, run: &Run, private: &Secrets) {
        if self.store.directory.is_none() {
            return;
        }
        let mut open = self.open.pop().unwrap_or_default();
        open.children = self.routed_children(&open.application, plan, private);
        open.is_real = run.mode.changes();
        self.redact_names(plan, private);
        if !self.left.is_empty() {
            let own = plan
                .resources
                .iter()
                .flat_map(|it| names(it.kind, &it.common))
                .collect();
            self.index.enter(
                &open.application.route,
                &open.children,
                &own,
                &mut self.left,
            );
            self.planned.extend(own);
        }
        for (_, child) in open.children.iter().filter(|_| open.is_real) {
            self.unread.insert(child.route.clone());
            self.children
                .insert(child.route.clone(), (child.clone(), false));
        }
        let all: Vec<_> = plan
            .resources
            .iter()
            .filter(|resource| resource.awaits_refresh())
            .collect();
        let suffixes = subscribers::suffixes(&all);
        let redacted = Redacted::of(&all, &suffixes, private);
        for ((resource, suffix), redacted) in all.iter().zip(suffixes).zip(redacted) {
            self.add_subscriber(resource, suffix, redacted, &open);
        }
        self.open.push(open);
    }

    fn add_subscriber(
        &mut self,
        resource: &Planned,
        suffix: String,
        redacted: Option<Redacted>,
        open: &Open,
    ) {
        let at = self.subscribers.len();
        self.by_address.insert(address(&resource.common), at);
        self.subscribers.push(Subscriber {
            resource: resource.clone(),
            application: open.application.clone(),
            name: resource.id().into(),
            suffix,
            redacted,
            old_name: self
                .numbered
                .as_mut()
                .map(|it| it.next(resource))
                .unwrap_or_default(),
            followed: NameMap::default(),
            served_as: None,
            is_met: false,
            has_own_edit: false,
        });
        if self.left.get(EVERYTHING).is_some() {
            self.subscribers[at].followed.or_default(EVERYTHING).is_left = true;
            self.by_name
                .or_default(EVERYTHING)
                .extend(open.is_real.then_some(at));
        }
        if !open.is_real {
            return;
        }
        if has_wildcard(&resource.common) {
            self.wildcards += 1;
            return;
        }
        for to in &*edits::subscriptions(&resource.common, resource.reboots()) {
            self.by_name.or_default(&name(to)).push(at);
        }
    }

    /// Whether an earlier run, or a change to a twin, has left a refresh of `resource` pending.
    /// The `failed` names do not count, since their own pending change may be a failed attempt.
    pub(super) fn is_due(&self, resource: &Arc<Common>, failed: &NameSet) -> bool {
        let Some(&at) = self.by_address.get(&address(resource)) else {
            return false;
        };
        let subscriber = &self.subscribers[at];
        if failed.is_empty() && subscriber.is_among(&self.owed, "") {
            return true;
        }
        subscriber.followed.iter().any(|(name, followed)| {
            if failed.contains(name) {
                return false;
            }
            if !self.twins.is_empty()
                && let Some(change) = self.change(&scoped(&followed.scope.route, name))
                && change.is_of_twin
            {
                return true;
            }
            let others = self.others.iter().map(|(_, changes)| changes);
            let all = others.chain(followed.is_left.then_some(&self.left));
            all.filter_map(|changes| changes.get(name))
                .any(|due| subscriber.is_in(due, &followed.scope.route))
        })
    }

    /// Whether a subscriber that this run has left out needs a refresh.
    pub(super) fn waits(&self, resource: &Arc<Common>) -> bool {
        let at = self.by_address.get(&address(resource));
        let mut followed = at
            .into_iter()
            .flat_map(|at| self.subscribers[*at].followed.iter());
        followed.any(|(name, to)| self.change(&scoped(&to.scope.route, name)).is_some())
            || self.is_due(resource, &NameSet::default())
    }

    /// Records the result of the resource at `index` in the current manifest.
    pub(super) fn end_step(&mut self, resource: &Planned, index: usize, event: &Event) {
        let is_met = !event.outcome.failed && event.unmet.is_empty();
        if let Some(&at) = self.by_address.get(&address(&resource.common)) {
            self.subscribers[at].is_met = is_met;
        } else if let Some(child) = self.child(index) {
            self.has_failed_child |= !is_met;
            if let Some((_, is_skipped)) = self.children.get_mut(&child.route) {
                *is_skipped = is_met;
            }
        }
    }

    /// Finds subscribers that ran before a resource they subscribe to changed. Maps each subscriber
    /// to that resource.
    pub(super) fn late_changes(&self) -> NameMap<Text> {
        let mut late = NameMap::default();
        for (subscriber, name, _) in self.missed() {
            late.insert(subscriber.name.clone(), name.clone());
        }
        late
    }

    /// The subscribers of [`Pending::late_changes`], each with the resource of a change.
    pub(super) fn late_subscribers(&self) -> impl Iterator<Item = (&Planned, Option<&Ready>)> {
        (self.missed()).map(|(subscriber, _, change)| (&subscriber.resource, change.by.as_ref()))
    }

    /// Each name that has changed since a subscriber has run, with the resource of that change.
    pub(super) fn missed_by(
        &self,
        subscriber: &Planned,
    ) -> impl Iterator<Item = (&Text, Option<&Ready>)> {
        let at = self.by_address.get(&address(&subscriber.common));
        let missed = at
            .into_iter()
            .flat_map(|at| self.missed_of(&self.subscribers[*at]));
        missed.map(|(_, name, change)| (name, change.by.as_ref()))
    }

    /// Each subscriber that has run, with each name that has changed since.
    fn missed(&self) -> impl Iterator<Item = (&Subscriber, &Text, &Change)> {
        (self.subscribers.iter()).flat_map(|subscriber| self.missed_of(subscriber))
    }

    fn missed_of<'a>(
        &'a self,
        subscriber: &'a Subscriber,
    ) -> impl Iterator<Item = (&'a Subscriber, &'a Text, &'a Change)> {
        let followed = subscriber
            .followed
            .iter()
            .filter(|_| subscriber.served_as.is_some());
        followed.filter_map(move |(name, Followed { scope, .. })| {
            let change = self.change(&scoped(&scope.route, name))?;
            (!subscriber.has_handled(name, change)).then_some((subscriber, name, change))
        })
    }

    /// Remembers that a resource is about to change. Saves that to disk if the resource has
    /// subscribers. `edits` are its further names. `number(name, depth)` returns the position of `name` in the history of the
    /// manifest at `depth`.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub(super) fn before_change(
        &mut self,
        resource: &Ready,
        changes_contents: bool,
        edits: &[Text],
        plan: &Plan,
        number: &dyn Fn(&str, usize) -> Option<usize>,
        files: &mut dyn Files,
    ) -> Result<()> {
        if self.subscribers.is_empty() && self.unread.is_empty() {
            return Ok(());
        }
        let mut own = names(resource.kind, &resource.common);
        own.retain(|name| changes_contents || !contents::is_name(name));
        own.extend_from_slice(edits);
        self.latest.clear();
        let mut changing = self.change_twins(resource, changes_contents);
        for origin in (0..self.open.len()).rev() {
            for name in own {
                for depth in 0..=origin {
                    let scope = self.open[depth].application.route.clone();
                    let is_own = origin + 1 == self.open.len();
                    self.add_change(&name, &scope, depth == origin).by =
                        is_own.then(|| resource.clone());
                    self.follow_earlier_name(&name, depth, number);
                }
                changing.push((name, self.open[origin].application.route.clone()));
            }
            own = self.open[origin].names.clone();
        }
        self.exclude_editor(resource, edits);
        self.write_ahead(changing, (resource, plan), files)
    }

    /// Keeps a command from following its own edits in a later run.
    fn exclude_editor(&mut self, resource: &Ready, edits: &[Text]) {
        let Some(&at) = self.by_address.get(&address(&resource.common)) else {
            return;
        };
        let subscriber = &mut self.subscribers[at];
        for name in edits {
            // A path is resolved in the outermost manifest, whose route is empty.
            if let Some(Some(change)) = self.changed.get_mut(&scoped("", name)) {
                subscriber.has_own_edit |= change.done.insert(subscriber.entry(""));
            }
        }
    }

    /// Records a change to `name` in the manifest with the route `scope`. Subscribers that were
    /// refreshed for an earlier change to `name` need another refresh.
    fn add_change(&mut self, name: &str, scope: &str, is_origin: bool) -> &mut Change {
        let key = scoped(scope, name);
        let is_origin = is_origin || self.change(&key).is_some_and(|it| it.is_origin);
        if self.changed.get(&key).is_none() {
            self.keys_by_name.or_default(name).push(key.clone());
        }
        let change = self.changed.or_default(&key);
        self.latest.push((key, change.take()));
        change.insert(Change {
            is_origin,
            ..Change::default()
        })
    }

    fn is_followed(&self, name: &Text) -> bool {
        self.wildcards > 0 || !self.unread.is_empty() || self.by_name.get(name).is_some()
    }

    /// The change with this key, unless it was taken back.
    fn change(&self, key: &str) -> Option<&Change> {
        self.changed.get(key)?.as_ref()
    }

    /// Forgets the latest change, because it failed without modifying the resource.
    pub(super) fn undo_change(&mut self) {
        while let Some((name, before)) = self.latest.pop() {
            self.changed.insert(name, before);
        }
    }

    /// Takes the state that [`Pending::undo_earlier_change`] needs to forget the latest change.
    pub(super) fn take_latest(&mut self) -> Before {
        core::mem::take(&mut self.latest)
    }

    /// Makes [`Pending::take_latest`] ignore the earlier changes.
    pub(super) fn clear_latest(&mut self) {
        self.take_latest();
    }

    /// Forgets a change that was never applied, unless another change is pending under the same
    /// name.
    pub(super) fn undo_earlier_change(&mut self, mut before: Before) {
        before.retain(|(_, change)| change.as_ref().is_none_or(|it| !it.done.is_empty()));
        self.latest = before;
        self.undo_change();
    }

    /// Records that the subscriber `resource` was refreshed, or needed no refresh.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub(super) fn done(&mut self, resource: &Ready, files: &mut dyn Files) -> Result<()> {
        if self.settle(resource) {
            self.write_owed(&[], files)?;
        }
        let Some(&at) = self.by_address.get(&address(&resource.common)) else {
            return Ok(());
        };
        let subscriber = &mut self.subscribers[at];
        let mut is_first = core::mem::take(&mut subscriber.has_own_edit);
        let effect = Text::from(format!(
            "{} {}",
            subscriber.name,
            Identity::of(resource).subscriber
        ));
        subscriber.served_as = Some(effect.clone());
        let was_owed = subscriber.remove_from(&mut self.owed);
        for (name, Followed { scope, is_left }) in subscriber.followed.iter() {
            let scope = &*scope.route;
            let entry = subscriber.entry(scope);
            self.unsaved.insert(name.clone());
            if let Some(Some(change)) = self.changed.get_mut(&scoped(scope, name)) {
                is_first |= change.done.insert(entry.clone());
                change.effects.insert(effect.clone());
            }
            if let Some(due) = self.left.get_mut(name).filter(|_| *is_left) {
                if subscriber.is_in(due, scope) {
                    is_first = true;
                    // This is taken for the subscriber that has failed, under a new name.
                    if !was_owed && due.owed.len() == 1 && !self.gone.contains(name) {
                        due.owed.clear();
                    }
                }
                due.done.insert(entry.clone());
            }
            let others = self
                .others
                .values_mut()
                .iter_mut()
                .filter_map(|it| it.get_mut(name));
            for due in others.filter(|due| subscriber.is_in(due, scope)) {
                let entry = subscriber.foreign_entry(scope);
                is_first = true;
                due.only.iter_mut().for_each(|only| _ = only.remove(&entry));
                subscriber.remove_from(&mut due.owed);
                due.done.insert(entry.clone());
            }
        }
        if is_first || was_owed {
            self.save_refresh(files)?;
        }
        Ok(())
    }
}

/// Warns that refreshes may be lost if `saved` is an error. The run continues, since a machine
/// whose disk is full or read-only must be repaired too.
pub(super) fn warn(saved: Result<()>, observer: &mut dyn Observer) {
    if let Err(error) = saved {
        let error = error.doing("pending refreshes may be lost");
        observer.note(&Note::Fault(&error));
    }
}

/// The stored name for a reference, without the password of a URL.
fn name(to: &Reference) -> Text {
    Text::from(&*hide_user_info(to.as_str()))
}

/// The names by which a resource can be referenced: `type#name` and, if it has an alias,
/// `type#alias`. See also [`contents::name`].
fn names(kind: &Type, common: &Common) -> Vec<Text> {
    [&*common.name]
        .into_iter()
        .chain(aliases_of(common.alias.as_deref()))
        .map(|name| [kind.name, "#", &hide_user_info(name)].concat().into())
        .chain(contents::name(kind, common))
        .collect()
}

fn has_wildcard(common: &Common) -> bool {
    common
        .subscribe
        .iter()
        .any(|to| wildcard::is_in(to.as_str()))
}

/// The memory address that identifies a resource. The address cannot be reused while a
/// [`Subscriber`] holds the `Arc`.
fn address(common: &Arc<Common>) -> usize {
    Arc::as_ptr(common).addr()
}
