//! The manifests of a run: for each `apply`, its resources, or why they are not known.
//!
//! The engine fills in this list when an `apply` runs, or earlier. Sweeps such as `purge` query it.
//! An `apply` is identified by its *place*: the path of resource indices that leads to it from the
//! top manifest, such as `3/0/`.

mod index;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell, Ref, RefCell};

use self::index::Index;
pub(crate) use self::index::Listed;
use super::given_modes::{GivenModes, has_mode};
use super::managed::with_parents;
use super::sweep::Sweep;
use crate::host::Host;
use crate::render::World;
use crate::resource::{Planned, Ready, Reference, RunCache};
use crate::text::address::has_scheme;
use crate::text::path;
use crate::value::{NameMap, Text};

/// The outermost manifest and all its descendants.
#[derive(Debug, Default)]
pub(crate) struct Manifests {
    /// The manifests that are running, the outermost first.
    pub(crate) running: Vec<Rc<Manifest>>,
    /// The manifests that have begun, in that order.
    pub(crate) begun: Vec<Rc<Manifest>>,
    /// The manifests whose paths `Managed` has yet to list.
    pub(super) unlisted: Vec<Rc<Manifest>>,
    /// The `apply` resources, keyed by their index path, such as `3/0/`.
    children: NameMap<Child>,
    /// The index paths of the child manifests that still have to be read.
    unread: BTreeSet<Text>,
    /// The index paths of the child manifests whose resources are unknown. See [`Gap`].
    gaps: BTreeSet<Text>,
    /// The index paths of the child manifests that are [`Content::Deferred`].
    deferred: BTreeSet<Text>,
    /// The number of resources in all manifests that are known.
    pub(crate) size: usize,
    /// The index of the current resource in the innermost manifest.
    pub(crate) turn: usize,
    index: RefCell<Index>,
}

/// One instance of a manifest in a run. A manifest that is applied twice has two.
#[derive(Debug)]
pub(crate) struct Manifest {
    /// The index path of the `apply` that runs this manifest; empty for the top manifest.
    pub(crate) place: Text,
    /// The identities of this manifest and its ancestors.
    pub(crate) chain: Vec<Text>,
    /// See [`World::for_paths`].
    pub(crate) world: World,
    /// The resources that `control` does not rule out, and the [seeds](is_seed) that it rules out
    /// only in the present state of the machine; with `--select`, not only the seeds. Sweeps spare
    /// all of them, but a guard that relies on one must ask [`Manifest::will_run`].
    pub(crate) resources: Vec<Planned>,
    /// The index in the plan of each of `resources`.
    pub(crate) indices: Vec<usize>,
    /// The [`address`] of each resource that may not get its turn, sorted.
    pub(crate) idle: Vec<usize>,
    /// The same for each resource that may make no change even in a whole run, since a `control`
    /// looks at the machine, or a role is only tried.
    pub(crate) unsure: Vec<usize>,
    /// What any resource of the plan subscribes to, whatever its `control` says.
    pub(crate) subscriptions: Vec<Reference>,
    /// Whether all resources of the manifest and its descendants are selected.
    pub(crate) is_whole: bool,
    /// Whether such a `control` skips the whole manifest, so that only its seeds are listed.
    pub(crate) is_skipped: bool,
    /// All `apply` resources, each with its index in the manifest.
    pub(crate) applies: Vec<(usize, Planned)>,
    /// The total number of resources in the manifest.
    pub(crate) size: usize,
    /// Whether this is an early reading that the turn of its `apply` has replaced.
    pub(crate) is_discarded: Cell<bool>,
    /// Whether the manifest has been read again, for any reason.
    pub(crate) is_outdated: Cell<bool>,
    /// Whether the manifest may change the machine.
    pub(crate) changes: bool,
    /// Whether the manifest has run, to its end or to a failure.
    pub(crate) is_over: Cell<bool>,
    /// For each resource that [`has_mode`] and has had its turn, whether it has succeeded. The key
    /// is its [`address`].
    pub(crate) results: RefCell<BTreeMap<usize, bool>>,
    /// The modes that the resources give, once a resource has asked for them.
    pub(crate) modes: OnceCell<GivenModes>,
}

/// An `apply`, with its manifest if that has been read.
#[derive(Clone, Debug)]
pub(crate) struct Child {
    pub(crate) parent: Rc<Manifest>,
    pub(crate) apply: Planned,
    content: Content,
    /// Whether the content is final, because the `apply` has run.
    is_final: bool,
    /// Whether the run has skipped the `apply` because of the state of the machine.
    pub(crate) is_skipped: bool,
}

/// The result of reading a child manifest.
#[derive(Clone, Debug)]
pub(crate) enum Content {
    /// The `apply` is skipped, or nothing has asked for its manifest.
    None,
    /// The `apply` is skipped for now, and its manifest is on a server or cannot be read. No sweep
    /// has needed the manifest yet.
    Deferred,
    Read(Rc<Manifest>),
    Unknown(Gap),
}

/// Why the resources of a child manifest are not known, the mildest reason first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Gap {
    /// The manifest is on a server or in a pipe.
    Unfetched,
    /// As `Missing`, for the answer of a command. The manifest is known to have no packages.
    WithoutPackages,
    /// The manifest or a file that it needs does not exist. Another resource may still write it.
    Missing,
    /// The `apply` is skipped, and the text of its local manifest is invalid. Only seeds are unknown.
    Mistyped,
    Unreadable,
}

/// Whether a resource may write its file only once. No later run could bring back what has become
/// of such a file, so `purge` must spare it as long as the resource may run again.
pub(crate) fn is_seed(resource: &Planned) -> bool {
    let replace = resource.common.node("replace");
    replace.is_some_and(|node| node.text() != Some("true"))
}

/// The memory address that identifies a resource while its manifest is listed.
pub(crate) fn address(resource: &Planned) -> usize {
    Arc::as_ptr(&resource.common).addr()
}

/// The files, links and copies for the path `real` that are certain to come after the current
/// resource. Those that `--select` leaves out count too.
pub(crate) fn later_at(real: &str, cache: &RunCache, host: &dyn Host) -> Vec<Listed> {
    let manifests = cache.run.manifests.borrow();
    let Some(current) = manifests.running.last() else {
        return Vec::new();
    };
    let is_later = |manifest: &Manifest, at: usize| {
        !manifest.is_outdated.get()
            && manifest.is_sure(&manifest.resources[at])
            && manifest.position(manifest.indices[at]) > current.position(manifests.turn)
    };
    let index = manifests.index(host);
    let mut all = index.single_at(real, &is_later, host);
    all.append(&mut index.copies_above(real, &is_later));
    all
}

/// Whether a `file` of the run manages all of the path `real`, and so reports its changes.
pub(crate) fn has_whole_file(real: &str, cache: &RunCache, host: &dyn Host) -> bool {
    let is_whole = |manifest: &Manifest, at: usize| {
        let resource = &manifest.resources[at];
        resource.kind.interaction.is_file
            && !resource.common.gives("into")
            && !is_seed(resource)
            && !manifest.is_outdated.get()
            && manifest.will_run(resource)
    };
    let manifests = cache.run.manifests.borrow();
    !manifests
        .index(host)
        .single_at(real, &is_whole, host)
        .is_empty()
}

/// Whether a subscription of the run may match the reference `name`. A wildcard counts if `counts`
/// accepts it. A role that is not known yet may subscribe to anything.
pub(crate) fn may_follow(
    name: &str,
    counts: &dyn Fn(&str) -> bool,
    cache: &RunCache,
    host: &dyn Host,
) -> bool {
    let manifests = cache.run.manifests.borrow();
    let mut unknown = manifests.gaps.iter().chain(&manifests.deferred);
    let is_to_come = |place: &Text| manifests.children.get(place).is_some_and(|it| !it.is_final);
    unknown.any(is_to_come) || manifests.index(host).is_followed(name, counts)
}

/// The resources that get their turn and whose file `is_wanted`, evaluated with their content.
pub(crate) fn editors_of(
    is_wanted: &dyn Fn(&str) -> bool,
    cache: &RunCache,
    host: &dyn Host,
) -> Vec<Ready> {
    let mut editors = Vec::new();
    for manifest in cache.run.manifests.borrow().all() {
        for resource in &manifest.resources {
            let entry_file = resource.entry_file(cache, host);
            if is_wanted(entry_file.as_deref().unwrap_or(&resource.common.name))
                && manifest.will_run(resource)
            {
                editors.extend(resource.preview(&manifest.world.for_content(), host).ok());
            }
        }
    }
    editors
}

/// Whether a `service` of this name sets `enable`.
pub(super) fn sets_enable(service: &str, cache: &RunCache, host: &dyn Host) -> bool {
    cache
        .run
        .manifests
        .borrow()
        .index(host)
        .switched
        .contains(service)
}

impl Child {
    fn is_in(&self, directory: &str) -> bool {
        let name = &self.apply.common.name;
        let path = path::clean(&self.parent.world.folder().locate(name));
        !has_scheme(name) && with_parents(&path).any(|it| it == directory)
    }
}

impl Manifest {
    /// The index path, such as `3/0/`, of the `apply` at `index` in this manifest.
    pub(crate) fn place_of(&self, index: usize) -> Text {
        format!("{}{index}/", self.place).into()
    }

    /// Whether one of the manifest's resources gets its turn, unless something fails. Ruled out are
    /// those that `control` skips for now, those of a later manifest that may change nothing, and
    /// those that are not selected or may require such a resource.
    pub(crate) fn will_run(&self, resource: &Planned) -> bool {
        self.idle.binary_search(&address(resource)).is_err()
    }

    /// Whether `resource` is certain to get its turn in a whole run without failures.
    pub(crate) fn is_sure(&self, resource: &Planned) -> bool {
        self.unsure.binary_search(&address(resource)).is_err()
    }

    /// The indices that lead from the top manifest to the resource at `index` of this one.
    fn position(&self, index: usize) -> Vec<usize> {
        let applies = self.place.split('/').filter_map(|index| index.parse().ok());
        applies.chain([index]).collect()
    }

    /// The resources whose `ensure` is not `absent`.
    pub(crate) fn present(&self) -> impl Iterator<Item = &Planned> {
        let all = self.resources.iter();
        all.filter(|it| &*it.common.ensure != "absent")
    }
}

impl Manifests {
    /// Adds a manifest that is about to run.
    pub(crate) fn begin(&mut self, manifest: Rc<Manifest>) {
        self.set(&manifest.place, Content::Read(manifest.clone()), true);
        self.running.push(manifest.clone());
        self.begun.push(manifest);
    }

    fn index(&self, host: &dyn Host) -> Ref<'_, Index> {
        self.index.borrow_mut().update(host);
        self.index.borrow()
    }

    /// Ends the innermost manifest that is running.
    pub(crate) fn end(&mut self) {
        if let Some(manifest) = self.running.pop() {
            manifest.is_over.set(true);
        }
    }

    /// Notes the result of a resource of the innermost manifest. A skipped one has not succeeded.
    pub(crate) fn end_resource(&self, resource: &Planned, has_succeeded: bool) {
        if let Some(manifest) = self.running.last().filter(|_| has_mode(resource)) {
            let mut results = manifest.results.borrow_mut();
            results.insert(address(resource), has_succeeded);
        }
    }

    /// Whether a resource of `manifest` that [`has_mode`] has succeeded, or still gets its turn.
    pub(super) fn takes_effect(&self, manifest: &Manifest, resource: &Planned) -> bool {
        let is_dry_now = self.running.last().is_some_and(|now| !now.changes);
        let result = manifest.results.borrow().get(&address(resource)).copied();
        (manifest.changes || is_dry_now)
            && result.unwrap_or_else(|| manifest.will_run(resource) && !manifest.is_over.get())
    }

    /// Sets the content of the manifest at the index path `place`, discarding what was known about
    /// that manifest and its descendants.
    pub(crate) fn set(&mut self, place: &Text, content: Content, is_final: bool) {
        self.forget(place, is_final);
        match &content {
            Content::None => {}
            Content::Deferred => _ = self.deferred.insert(place.clone()),
            Content::Read(manifest) => self.add(manifest),
            Content::Unknown(_) => _ = self.gaps.insert(place.clone()),
        }
        if let Some(child) = self.children.get_mut(place) {
            (child.content, child.is_final) = (content, is_final);
        }
    }

    /// Notes that the run has skipped the `apply` at `place` because of the state of the machine.
    /// A later sweep reads its seeds.
    pub(crate) fn skip(&mut self, place: &Text) {
        if let Some(child) = self.children.get_mut(place) {
            child.is_skipped = true;
            self.unread.insert(place.clone());
        }
    }

    fn add(&mut self, manifest: &Rc<Manifest>) {
        self.size += manifest.size;
        self.unlisted.push(manifest.clone());
        self.index.get_mut().waiting.push(manifest.clone());
        for (index, apply) in &manifest.applies {
            let child = Child {
                parent: manifest.clone(),
                apply: apply.clone(),
                content: Content::None,
                is_final: false,
                is_skipped: false,
            };
            let place = manifest.place_of(*index);
            self.children.insert(place.clone(), child);
            self.unread.insert(place);
        }
    }

    /// Discards what is known about a child manifest and its descendants. The nesting limit of
    /// `apply` bounds the recursion. `is_turn` says that the run has reached the `apply`.
    fn forget(&mut self, place: &str, is_turn: bool) {
        self.unread.remove(place);
        self.gaps.remove(place);
        self.deferred.remove(place);
        let Some(child) = self.children.get_mut(place) else {
            return;
        };
        let has_run = core::mem::replace(&mut child.is_final, true);
        if let Content::Read(old) = core::mem::replace(&mut child.content, Content::None) {
            self.size -= old.size;
            old.is_discarded.set(is_turn && !has_run);
            old.is_outdated.set(true);
            for (index, _) in &old.applies {
                self.forget(&old.place_of(*index), is_turn);
            }
        }
    }

    /// Marks the children with a [`Gap`], or `all` children, to be read again, unless they have
    /// run.
    pub(crate) fn reread(&mut self, all: bool) {
        let places: &mut dyn Iterator<Item = &Text> = if all {
            &mut self.children.starting_with("")
        } else {
            &mut self.gaps.iter()
        };
        let is_open = |place: &&Text| self.children.get(place).is_some_and(|it| !it.is_final);
        self.unread.extend(places.filter(is_open).cloned());
    }

    pub(crate) fn has_deferred(&self) -> bool {
        !self.deferred.is_empty()
    }

    /// Marks the deferred children to be read.
    pub(crate) fn read_deferred(&mut self) {
        self.unread.extend(self.deferred.iter().cloned());
    }

    /// Takes the next child manifest that must be read, with its index path, and discards its
    /// previous content.
    pub(crate) fn next_unread(&mut self) -> Option<(Text, Child)> {
        let place = self.unread.pop_first()?;
        self.forget(&place, false);
        let child = self.children.get(&place)?.clone();
        Some((place, child))
    }

    /// The most severe reason why a child manifest is unknown, with the name and position of its
    /// `apply`. The severity is lowered for a later manifest, which the run may create or repair.
    pub(crate) fn worst_gap(&self, sweep: Sweep, directory: &str) -> Option<(Gap, String)> {
        let children = self.gaps.iter().filter_map(|it| self.children.get(it));
        let gaps = children.filter_map(|child| match child.content {
            Content::Unknown(Gap::WithoutPackages) if sweep == Sweep::Packages => None,
            Content::Unknown(Gap::Mistyped)
                if matches!(sweep, Sweep::Sections | Sweep::Packages) =>
            {
                None
            }
            Content::Unknown(gap) if !child.is_final => {
                Some((sweep.later_gap(gap, child.is_in(directory)), &child.apply))
            }
            Content::Unknown(gap) => Some((gap, &child.apply)),
            Content::None | Content::Deferred | Content::Read(_) => None,
        });
        let (gap, apply) = gaps.rev().max_by_key(|(gap, _)| *gap)?;
        Some((gap, format!("{} at {}", apply.id(), apply.common.site)))
    }

    /// Whether the resources of any child manifest that may run are unknown.
    pub(crate) fn has_gaps(&self) -> bool {
        let mut children = self
            .gaps
            .iter()
            .filter_map(|place| self.children.get(place));
        children.any(|child| !matches!(child.content, Content::Unknown(Gap::Mistyped)))
    }

    /// The resources that get their turn and write the file `path`, each with its world.
    pub(crate) fn writers<'a>(
        &'a self,
        path: &'a str,
        cache: &'a RunCache,
        host: &'a dyn Host,
    ) -> impl Iterator<Item = (&'a Planned, &'a World)> {
        let all = self.all().flat_map(|manifest| {
            let runs = |resource: &&Planned| resource.kind.is_path && manifest.will_run(resource);
            let resources = manifest.resources.iter().filter(runs);
            resources.map(|resource| (resource, &manifest.world))
        });
        all.filter(move |(resource, world)| {
            let writes = resource.writes(world, cache, host);
            writes.files().any(|file| file == path)
        })
    }

    /// All manifests that are known.
    pub(crate) fn all(&self) -> impl Iterator<Item = &Rc<Manifest>> {
        let children = self.children.iter();
        let read = children.filter_map(|(_, child)| match &child.content {
            Content::Read(manifest) => Some(manifest),
            Content::None | Content::Deferred | Content::Unknown(_) => None,
        });
        self.begun.first().into_iter().chain(read)
    }

    /// The child manifests that were read ahead, and are yet to run.
    pub(crate) fn ahead(&self) -> impl Iterator<Item = &Rc<Manifest>> {
        let children = self.children.iter();
        children.filter_map(|(_, child)| match &child.content {
            Content::Read(manifest) if !child.is_final => Some(manifest),
            Content::Read(_) | Content::None | Content::Deferred | Content::Unknown(_) => None,
        })
    }

    /// Whether a resource named `second` comes after one named `first`.
    pub(crate) fn comes_after(&self, second: &str, first: &str) -> bool {
        let resources = self.begun.iter().flat_map(|manifest| manifest.present());
        let names = resources.map(|resource| &*resource.common.name);
        names
            .skip_while(|name| *name != first)
            .any(|name| name == second)
    }
}
