//! State shared by all package resources in a run: the cached database and the declared packages.

use alloc::collections::BTreeSet;
use alloc::rc::Rc;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::action::Verb;
use super::answers::Found;
use super::database::Snapshot;
use super::lists::Fetch;
use super::steps::Step;
use super::{ALL, Manager, Package, archives};
use crate::error::Error;
use crate::host::{Host, Output};
use crate::resource::system::manifests::Manifests;
use crate::resource::system::relay;
use crate::resource::{Common, Context, Ready, Resource};
use crate::value::{NameMap, Text};

/// The package state cached during a run.
#[derive(Debug, Default)]
pub(crate) struct PackageCache {
    current: RefCell<Option<Rc<Snapshot>>>,
    /// The packages before the transactions of this run, the oldest state first.
    original: RefCell<Vec<Rc<Snapshot>>>,
    entries: RefCell<NameMap<Entry>>,
    /// The latest attempt of this run to fetch the lists of available packages.
    pub(super) fetch: RefCell<Option<Fetch>>,
    /// The packages that were downloaded before a removal, and are yet to be installed.
    pub(super) downloaded: RefCell<BTreeSet<Text>>,
    /// The packages that this run has installed from a repository, without their architectures.
    fetched: RefCell<BTreeSet<Text>>,
    /// The packages declared in any manifest of the run, as of the last [`PackageCache::survey`].
    anywhere: RefCell<Vec<Declared>>,
    /// The changes made by the last resource's full upgrade or `autoremove`.
    pub(super) made: RefCell<Vec<Step>>,
    /// The packages whose answers were set for their installation.
    pub(super) preseeded: RefCell<BTreeSet<Text>>,
    /// Whether this run has tried the daily fetch of the lists.
    pub(super) has_tried_daily: Cell<bool>,
    /// Whether the run is a trial.
    pub(crate) is_trial: Cell<bool>,
    /// Whether the run refuses changes that cannot be undone.
    pub(crate) is_reversible_only: Cell<bool>,
    /// Whether a resource has used apt, other than in a dry run.
    pub(super) uses_apt: Cell<bool>,
    /// Warnings for the next package that reports a change.
    pub(super) warnings: RefCell<Vec<String>>,
    /// The warnings and errors that the manager has printed while it succeeded, for the same package.
    pub(super) printed: RefCell<Vec<String>>,
}

#[derive(Debug, Default)]
struct Entry {
    declared: Option<Declared>,
    /// Whether a resource of this name has run.
    is_reported: bool,
    /// The change that a shared transaction started before this resource ran.
    early: Option<Verb>,
    /// The error from the early change, kept if retrying would not reproduce it.
    failure: Option<String>,
}

/// The last resource that declares a package. Earlier ones are ignored, since a manifest may
/// install a compiler, use it and then remove it.
#[derive(Clone, Debug)]
pub(crate) struct Declared {
    pub(super) common: Arc<Common>,
    pub(super) wanted: Package,
    is_finished: bool,
    will_run: bool,
}

impl Declared {
    fn of(resource: &Ready, will_run: bool) -> Option<Self> {
        Some(Self {
            common: resource.common.clone(),
            wanted: resource.own::<Package>()?.clone(),
            is_finished: false,
            will_run,
        })
    }

    /// Whether the resource's turn is still to come.
    pub(super) fn is_ahead(&self) -> bool {
        self.will_run && !self.is_finished
    }

    fn may_belong_to(&self, manager: &Manager) -> bool {
        let provider = self.common.provider.as_deref();
        provider.is_none_or(|name| name == manager.info.name)
    }
}

impl PackageCache {
    /// Registers a resource that will be managed. A manifest's resources are registered in reverse
    /// order.
    pub(crate) fn declare(&self, resource: &Ready, will_run: bool) {
        self.update(&resource.common.name, &mut |entry| {
            if entry.declared.as_ref().is_none_or(|it| it.is_finished) {
                entry.declared = Declared::of(resource, will_run);
            }
        });
    }

    /// Collects the last package resource of each name in every manifest, including manifests that
    /// have not started.
    pub(super) fn survey(&self, manifests: &Manifests, host: &dyn Host) {
        let mut found = Vec::new();
        for manifest in manifests.all() {
            let mut names = BTreeSet::new();
            names.insert(Text::from(ALL));
            for resource in manifest.resources.iter().rev() {
                if resource.kind.name == Package::NAME
                    && names.insert(resource.common.name.clone())
                    && let Ok(ready) = resource.preview(&manifest.world, host)
                {
                    // Register the name, since rpm is queried for all names at once.
                    self.update(&resource.common.name, &mut |_| {});
                    found.extend(Declared::of(&ready, manifest.will_run(resource)));
                }
            }
        }
        self.anywhere.replace(found);
    }

    /// Records that a resource has run.
    pub(crate) fn finish(&self, common: &Arc<Common>, is_skipped: bool) {
        self.update(&common.name, &mut |entry| {
            if !is_skipped {
                (entry.is_reported, entry.early, entry.failure) = (true, None, None);
            }
            if let Some(declared) = &mut entry.declared {
                declared.is_finished |= Arc::ptr_eq(&declared.common, common);
            }
        });
    }

    /// Removes what killed runs have left in apt's cache, even if no package has changed.
    pub(crate) fn end_run(&self, host: &mut dyn Host) {
        if const { crate::parts::has("package") } && self.uses_apt.take() {
            // Ignore errors, as on a read-only root: the next transaction reports them. Asking apt
            // for the folder would cost each stable run a process.
            let _ = archives::remove_leftovers(archives::USUAL_FOLDER, host);
        }
    }

    fn update(&self, name: &Text, change: &mut dyn FnMut(&mut Entry)) {
        let mut entries = self.entries.borrow_mut();
        if entries.get(name).is_none() {
            entries.insert(name.clone(), Entry::default());
        }
        entries.get_mut(name).into_iter().for_each(change);
    }

    /// The names of all packages of the manifests.
    pub(super) fn names(&self) -> Vec<Text> {
        self.entries
            .borrow()
            .iter()
            .map(|(name, _)| name.clone())
            .collect()
    }

    /// Whether a manifest wants a package with exactly this name.
    pub(super) fn wants(&self, name: &str) -> bool {
        let entries = self.entries.borrow();
        let declared = entries.get(name).and_then(|entry| entry.declared.as_ref());
        declared.is_some_and(|it| !it.wanted.ensure.removes())
    }

    /// What the manifests want of a package, with the manager of this run's transactions. `None` if
    /// no transaction can have changed the package.
    pub(super) fn after_transaction(&self, name: &str) -> Option<(Package, Scope<'_>)> {
        let manager = self.original.borrow().last()?.manager;
        let declared = self.entries.borrow().get(name)?.declared.clone()?;
        let scope = Scope {
            manager,
            cache: self,
        };
        declared
            .may_belong_to(manager)
            .then_some((declared.wanted, scope))
    }

    pub(super) fn set_early(&self, name: &Text, verb: Verb) {
        self.update(name, &mut |entry| entry.early = Some(verb));
    }

    pub(super) fn early(&self, name: &str) -> Option<Verb> {
        self.entries.borrow().get(name)?.early
    }

    pub(super) fn set_failure(&self, name: &Text, error: &Error) {
        self.update(name, &mut |entry| entry.failure = Some(error.to_string()));
    }

    pub(super) fn failure(&self, name: &str) -> Option<Error> {
        self.entries
            .borrow()
            .get(name)?
            .failure
            .clone()
            .map(Error::invalid)
    }

    /// Records whether the installed build of a package is one that this run has taken from a
    /// repository.
    pub(super) fn set_fetched(&self, name: &str, is_fetched: bool) {
        let mut fetched = self.fetched.borrow_mut();
        if is_fetched {
            fetched.insert(without_architecture(name).into());
        } else {
            fetched.remove(without_architecture(name));
        }
    }

    pub(super) fn is_fetched(&self, name: &str) -> bool {
        self.fetched.borrow().contains(without_architecture(name))
    }

    pub(super) fn warn(&self, text: String) {
        self.warnings.borrow_mut().push(text);
    }

    /// Keeps the warnings in the output of a successful command. Hide its answers first.
    pub(super) fn relay(&self, output: &Output) {
        relay::add_notable(output, &mut self.printed.borrow_mut());
    }
}

fn without_architecture(name: &str) -> &str {
    name.split([':', '@']).next().unwrap_or(name)
}

/// A package manager together with the run's shared package state.
#[derive(Clone, Copy)]
pub(super) struct Scope<'a> {
    pub(super) manager: &'static Manager,
    pub(super) cache: &'a PackageCache,
}

impl<'a> From<&Context<'a, Package>> for Scope<'a> {
    fn from(cx: &Context<'a, Package>) -> Self {
        Self {
            manager: cx.provider,
            cache: &cx.cache.packages,
        }
    }
}

impl Scope<'_> {
    /// The installed packages. They are read again only after a command that may have changed them.
    pub(super) fn database(self, host: &dyn Host) -> Rc<Snapshot> {
        let mut current = self.cache.current.borrow_mut();
        current.take_if(|it| it.manager != self.manager || it.runs != host.runs());
        current
            .get_or_insert_with(|| Rc::new(Snapshot::read(self.manager, host)))
            .clone()
    }

    /// The packages of the manifests that may belong to this manager.
    pub(super) fn declared(self) -> Vec<Declared> {
        let entries = self.cache.entries.borrow();
        let all = entries
            .iter()
            .filter_map(|(_, entry)| entry.declared.clone());
        all.filter(|it| it.may_belong_to(self.manager)).collect()
    }

    /// As [`Scope::declared`], with the packages of child manifests that were read ahead.
    pub(super) fn declared_anywhere(self) -> Vec<Declared> {
        let anywhere = self.cache.anywhere.borrow();
        let ours = anywhere.iter().filter(|it| it.may_belong_to(self.manager));
        let mut all = self.declared();
        all.extend(ours.cloned());
        all
    }

    /// Saves a snapshot before a transaction, unless a complete one was already saved.
    pub(super) fn keep_original(self, host: &dyn Host) {
        let mut original = self.cache.original.borrow_mut();
        if !original
            .iter()
            .any(|it| it.manager == self.manager && it.is_complete)
        {
            original.push(self.database(host));
        }
    }

    /// The versions of the package `name` before this run's transactions. `None` if there were no
    /// transactions, or its resource has already run.
    pub(super) fn original(self, name: &str) -> Option<Vec<Found>> {
        let original = self.cache.original.borrow();
        let mut ours = original.iter().filter(|it| it.manager == self.manager);
        let versions = ours.find_map(|it| it.get(super::names::without_tag(name)))?;
        (!self.cache.entries.borrow().get(name)?.is_reported).then_some(versions)
    }
}
