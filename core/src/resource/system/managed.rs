//! The paths that the resources of a run manage, so that `purge` does not remove them, and
//! `recurse` does not change their owner.
//!
//! Paths are only listed in a run with such a resource. Each resource lists its paths when it runs,
//! and the rest are listed when the first sweep needs them.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::{Cell, OnceCell, Ref, RefCell};

use super::manifests::{Manifest, is_seed};
use super::{purge, real_path};
use crate::error::{Error, Result};
use crate::host::{FileKind, Host, IsIgnored};
use crate::resource::writes::{ANY_EXTENSION, without_extension};
use crate::resource::{Common, Extent, Owned, Ready, RunCache, Writes};
use crate::text::case::lower;
use crate::text::path;
use crate::value::{NameMap, PathSet, Text};

/// The paths managed by the manifests that have been read so far.
#[derive(Debug, Default)]
pub(crate) struct Managed {
    /// Whether the current sweep is blocked, because not all manifests are known.
    pub(crate) is_held: Cell<bool>,
    /// The title of the first resource of the run that has failed.
    failure: OnceCell<String>,
    /// Whether any manifest started so far has a resource with `purge` or a recursive ownership
    /// change: see [`sweeps`].
    has_sweep: Cell<bool>,
    /// The memory addresses of the resources whose paths were listed when they ran.
    listed: RefCell<BTreeSet<u64>>,
    /// Keeps those resources in memory, so that no other gets the same address.
    held: RefCell<Vec<Arc<Common>>>,
    /// The paths that `purge` must keep. A trailing `/` protects a directory but not its contents.
    paths: RefCell<PathSet>,
    /// Those of `paths` that have capitals, in lower case.
    lowered: RefCell<PathSet>,
    /// The paths whose owner or group a resource sets, with symlinks in their parent directories
    /// resolved. The key is [`Owned::directory`].
    owned: RefCell<NameMap<Vec<Owned>>>,
    /// For each directory with files that cannot be listed, the resources that write them. Each is
    /// also stored under its [`caseless_key`].
    unknown: RefCell<NameMap<NameMap<Option<Extent>>>>,
    /// What `purge` has removed.
    purged: RefCell<PathSet>,
    /// The current resource, as [`with_place`] names it.
    current: RefCell<String>,
    /// The warnings for the current resource.
    warnings: RefCell<BTreeSet<Text>>,
    /// The desired content of each managed block of lines, keyed by its file and its marker.
    blocks: RefCell<NameMap<Text>>,
    /// The directories of manifests that came in a tarball or bundle.
    unpacked: RefCell<BTreeSet<Text>>,
    /// The roots of those tarballs and bundles.
    archives: RefCell<BTreeSet<Text>>,
}

/// A view of the paths that other resources manage inside a directory being purged. Paths are
/// relative to that directory.
pub(crate) struct Others<'a> {
    managed: &'a Managed,
    /// The directory as it is written, and without symlinks.
    tops: [String; 2],
    /// What `.ccmignore` has kept out of the source.
    ignored: Option<Box<IsIgnored>>,
    /// Whether a directory ignores the case of names.
    caseless: RefCell<NameMap<Option<bool>>>,
}

impl Managed {
    /// Adds a manifest that is about to run, with its directory if that came out of an archive.
    pub(crate) fn begin(&self, manifest: &Manifest, unpacked: Option<&str>, archive: Option<&str>) {
        self.archives.borrow_mut().extend(archive.map(Text::from));
        self.unpacked.borrow_mut().extend(unpacked.map(Text::from));
        if manifest.present().any(|it| sweeps(&it.common)) {
            self.has_sweep.set(true);
        }
    }

    /// Notes that a resource has failed.
    pub(crate) fn add_failure(&self, title: String) {
        self.failure.get_or_init(|| title);
    }

    /// The title of the first resource that failed. After a failure, removing files is unsafe,
    /// since the failed resource may have been meant to copy them first.
    pub(crate) fn failure(&self) -> Option<&str> {
        self.failure.get().map(String::as_str)
    }

    /// Refuses to remove a directory that is not empty, once a resource has failed.
    pub(crate) fn require_no_failure(&self, directory: &str, host: &dyn Host) -> Result<()> {
        match self.failure() {
            Some(failed) if !host.list(directory)?.is_empty() => Err(Error::invalid(format!(
                "{directory} is not removed, since it is not empty and {failed} has failed"
            ))),
            _ => Ok(()),
        }
    }

    /// Protects a file that no resource writes, such as a child manifest, from `purge`.
    pub(crate) fn keep(&self, path: &str, host: &dyn Host) {
        self.add_path(path, Extent::File, &mut NameMap::default(), host);
    }

    /// Records the paths of `resource`, which is about to run. If it purges or changes ownership
    /// recursively, also records the paths of all other resources.
    pub(crate) fn begin_step(&self, resource: &Ready, cache: &RunCache, host: &dyn Host) {
        let common = &resource.common;
        if !self.has_sweep.get() || &*common.ensure == "absent" {
            return;
        }
        self.warnings.take();
        if self.listed.borrow_mut().insert(address(common)) {
            self.held.borrow_mut().push(common.clone());
        }
        if sweeps(common) {
            self.list_others(cache, host);
        }
        let (id, writes) = (
            with_place(&resource.id(), common),
            resource.writes(cache, host),
        );
        self.current.borrow_mut().clone_from(&id);
        // Clear this resource's "files unknown" mark before recording its paths again. Its files
        // may be known by now, as when an archive has unpacked its source.
        for key in [&*common.name, &caseless_key(&common.name)] {
            if let Some(writers) = self.unknown.borrow_mut().get_mut(key) {
                writers.insert(id.as_str().into(), None);
            }
        }
        self.add(&id, &writes, &mut NameMap::default(), host);
        let purged = self.purged.borrow();
        let is_purged = |path: &&str| with_parents(path).any(|path| purged.contains(path));
        let spared = writes.spared.iter().map(String::as_str);
        if let Some(path) = (writes.iter().map(|(path, _)| path).chain(spared)).find(is_purged) {
            self.warn(&format!(
                "`purge` has removed {path} before this resource was loaded: add the path to \
                 `keep`, or move the purge after this resource"
            ));
        }
    }

    fn warn(&self, text: &str) {
        self.warnings.borrow_mut().insert(text.into());
    }

    /// The warnings for the current resource.
    pub(crate) fn take_warnings(&self) -> BTreeSet<Text> {
        self.warnings.take()
    }

    fn list_others(&self, cache: &RunCache, host: &dyn Host) {
        let mut real = NameMap::default();
        let unlisted = core::mem::take(&mut cache.run.manifests.borrow_mut().unlisted);
        for manifest in unlisted {
            for resource in manifest.present() {
                let counts = !manifest.is_discarded.get() || is_seed(resource);
                if counts && !self.listed.borrow().contains(&address(&resource.common)) {
                    let writes = resource.writes(&manifest.world, cache, host);
                    let id = with_place(&resource.id(), &resource.common);
                    self.add(&id, &writes, &mut real, host);
                }
            }
        }
    }

    /// Records the paths that a resource writes. `real` caches the resolved paths of directories.
    fn add(&self, id: &str, writes: &Writes, real: &mut NameMap<String>, host: &dyn Host) {
        for mut owned in writes.owned.iter().cloned() {
            let end = if owned.path.ends_with('/') { "/" } else { "" };
            owned.path = self.resolve(&path::clean(&owned.path), Extent::File, real, host) + end;
            let mut all = self.owned.borrow_mut();
            all.or_default(owned.directory()).push(owned);
        }
        for path in &writes.spared {
            self.add_path(path, Extent::File, real, host);
        }
        for (path, extent) in writes.iter().filter(|(_, it)| *it != Extent::Foreign) {
            let spellings = self.add_path(path, extent, real, host);
            if matches!(extent, Extent::Unpacked | Extent::Unknown) {
                let mut unknown = self.unknown.borrow_mut();
                for path in &spellings {
                    for key in [path, &caseless_key(path)] {
                        unknown.or_default(key).insert(id.into(), Some(extent));
                    }
                }
            }
        }
    }

    /// Marks the path `written`, and the symlinks that lead to it, as managed. Returns the resolved
    /// path, followed by the cleaned original.
    fn add_path(
        &self,
        written: &str,
        extent: Extent,
        real: &mut NameMap<String>,
        host: &dyn Host,
    ) -> [String; 2] {
        let written = path::clean(written);
        let spellings = [self.resolve(&written, extent, real, host), written];
        for path in &spellings {
            match extent {
                Extent::Subdirectory => self.insert(&format!("{path}/")),
                _ => self.insert(path),
            }
        }
        spellings
    }

    /// Resolves the symlinks on the way to a path, and adds them as managed paths.
    fn resolve(
        &self,
        written: &str,
        extent: Extent,
        real: &mut NameMap<String>,
        host: &dyn Host,
    ) -> String {
        let (directory, name) = match extent {
            Extent::File => (path::parent(written), path::name(written)),
            _ => (written.into(), ""),
        };
        if real.get(&directory).is_none() {
            // On an error, keep the unresolved path. This is safe because `purge` cannot read the
            // directory either.
            let (found, links) = real_path::with_links(&directory, host)
                .unwrap_or_else(|_| (directory.clone(), Vec::new()));
            links.iter().for_each(|link| self.insert(link));
            real.insert(directory.as_str().into(), found);
        }
        path::join(&[real.get(&directory).unwrap_or(&directory), name])
    }

    /// The paths to which resources give an owner or group, by directory with a final slash.
    pub(crate) fn owned(&self) -> Ref<'_, NameMap<Vec<Owned>>> {
        self.owned.borrow()
    }

    fn insert(&self, path: &str) {
        let add = |paths: &mut PathSet, path: &str| {
            paths.add(path);
            for parent in with_parents(path).skip(1) {
                paths.add(&format!("{parent}/"));
            }
        };
        add(&mut self.paths.borrow_mut(), path);
        let lowered = lower(path);
        if lowered != path {
            add(&mut self.lowered.borrow_mut(), &lowered);
        }
    }

    /// Returns a view of the paths that other resources manage inside `top`, and of those that
    /// `.ccmignore` has kept out of its `source`.
    pub(crate) fn others_in(
        &self,
        top: &str,
        source: Option<&str>,
        host: &dyn Host,
    ) -> Result<Others<'_>> {
        Ok(Others {
            managed: self,
            tops: [top.into(), real_path::of(top, host)?],
            ignored: source.map_or(Ok(None), |source| host.sent_patterns(source))?,
            caseless: RefCell::default(),
        })
    }

    pub(crate) fn add_purged(&self, path: &str) {
        self.purged.borrow_mut().add(path);
    }

    pub(crate) fn is_unpacked(&self, directory: &str) -> bool {
        self.unpacked.borrow().contains(directory) || self.archives.borrow().contains(directory)
    }

    /// Whether a path came in the tarball or bundle of a manifest.
    pub(crate) fn is_in_archive(&self, path: &str) -> bool {
        with_parents(path).any(|folder| self.archives.borrow().contains(folder))
    }

    /// Reserves the managed block `key` for `content`. Returns false if it is already reserved for
    /// different content.
    pub(crate) fn claim_block(&self, key: &str, content: &Text) -> bool {
        let mut blocks = self.blocks.borrow_mut();
        match blocks.get(key) {
            Some(claimed) => claimed == content,
            None => blocks.insert(key.into(), content.clone()).is_none(),
        }
    }
}

impl Others<'_> {
    /// Whether any resource manages the relative path `below`, including everything under it.
    pub(crate) fn has(&self, below: &str, host: &dyn Host) -> bool {
        self.contains(below, "", host)
            || self.contains(without_extension(below), ANY_EXTENSION, host)
            || self.spellings(below).any(|path| is_of_hook(&path))
            || self.is_ignored(below, host)
    }

    fn is_ignored(&self, below: &str, host: &dyn Host) -> bool {
        (self.ignored.as_ref())
            .is_some_and(|is_listed| is_listed(below, self.is_folder(below, host)))
    }

    /// Whether an ignored path is somewhere in the directory at the relative path `below`.
    fn holds_ignored(&self, below: &str, host: &dyn Host) -> bool {
        let mut left = Vec::from_iter(self.ignored.as_ref().map(|_| String::from(below)));
        while let Some(folder) = left.pop() {
            // `purge` fails for a directory that cannot be listed.
            for name in (host.list(&path::join(&[&self.tops[1], &folder]))).unwrap_or_default() {
                let inner = path::join(&[&folder, &name]);
                if self.is_ignored(&inner, host) {
                    return true;
                }
                left.extend(self.is_folder(&inner, host).then_some(inner));
            }
        }
        false
    }

    fn is_folder(&self, below: &str, host: &dyn Host) -> bool {
        let found = host.stat(&path::join(&[&self.tops[1], below]));
        matches!(found, Ok(Some(found)) if found.kind == FileKind::Directory)
    }

    /// Whether any resource needs the directory at the relative path `below` to exist.
    pub(crate) fn needs(&self, below: &str, host: &dyn Host) -> bool {
        let has_hook = |path: String| {
            path == HOOK_WANTS && matches!(host.stat(&(path + "/ccm-undo.service")), Ok(Some(_)))
        };
        self.contains(below, "/", host)
            || self.spellings(below).any(has_hook)
            || self.holds_ignored(below, host)
    }

    fn contains(&self, below: &str, end: &str, host: &dyn Host) -> bool {
        let (paths, lowered) = (self.managed.paths.borrow(), self.managed.lowered.borrow());
        self.spellings(below).any(|path| {
            let path = path + end;
            let has_similar = |path: &str| paths.contains(path) || lowered.contains(path);
            paths.contains(&path)
                || (has_similar(&lower(&path)) && self.ignores_case(&path::parent(below), host))
        })
    }

    /// Whether the directory at the relative path `below` ignores the case of names, as on FAT. If
    /// its own names do not show that, the directory above decides.
    pub(crate) fn ignores_case(&self, below: &str, host: &dyn Host) -> bool {
        let mut cache = self.caseless.borrow_mut();
        let answer = with_parents(&path::join(&[&self.tops[1], below])).find_map(|directory| {
            if cache.get(directory).is_none() {
                cache.insert(directory.into(), purge::ignores_case(directory, host));
            }
            *cache.get(directory)?
        });
        answer == Some(true)
    }

    /// Whether the directory must not be purged because other resources may need unknown files in
    /// it. If so, adds a warning. `has_keep` means that the user listed the files of archives in
    /// `keep`.
    pub(crate) fn may_have_any(&self, below: &str, has_keep: bool, host: &dyn Host) -> bool {
        // Add no warning here: blocking the sweep already produced one.
        if self.managed.is_held.get() {
            return true;
        }
        let unknown = self.managed.unknown.borrow();
        let reason = |directory: &String| {
            with_parents(directory).find_map(|above| {
                let similar = unknown
                    .get(&caseless_key(above))
                    .filter(|_| self.ignores_case(below, host));
                similar
                    .or(unknown.get(above))?
                    .iter()
                    .find_map(|(id, extent)| match (*extent)? {
                        // Ignore the purging resource itself, which reads its own source again or
                        // fails.
                        Extent::Unknown if **id == **self.managed.current.borrow() => None,
                        Extent::Unknown => Some(format!("the files of {id} cannot be listed")),
                        _ if has_keep || above != directory => None,
                        _ => Some(format!("{id} unpacks files there")),
                    })
            })
        };
        let failure = self.managed.failure().map(|it| format!("{it} has failed"));
        let Some(reason) = failure.or_else(|| self.spellings(below).find_map(|it| reason(&it)))
        else {
            self.warn_of_archive(below, has_keep);
            return false;
        };
        let directory = path::join(&[&self.tops[0], below]);
        let warning = format!("purge removes nothing from {directory}, since {reason}");
        self.managed.warn(&warning);
        true
    }

    /// Warns that files are about to be removed below a directory that an archive unpacks into.
    fn warn_of_archive(&self, below: &str, has_keep: bool) {
        let unknown = self.managed.unknown.borrow();
        let archive_in = |directory: &str| {
            let mut writers = unknown.get(directory)?.iter();
            writers.find_map(|(id, extent)| (*extent == Some(Extent::Unpacked)).then_some(id))
        };
        // In the archive's own directory, `keep` is taken for the list of its files.
        if has_keep && self.tops.iter().any(|top| archive_in(top).is_some()) {
            return;
        }
        let archive = self
            .spellings(below)
            .find_map(|path| with_parents(&path).chain(["/"]).find_map(archive_in));
        if let Some(id) = archive {
            self.managed.warn(&format!(
                "purge removes files from {} that {id} may have unpacked: a `file` spares those \
                 that its `keep` names",
                self.tops[0]
            ));
        }
    }

    fn spellings(&self, below: &str) -> impl Iterator<Item = String> {
        self.tops.iter().map(move |top| path::join(&[top, below]))
    }
}

/// Whether a path belongs to the hook with which the next boot undoes an open trial.
pub(crate) fn is_of_hook(path: &str) -> bool {
    let names = ["ccm-undo", "ccm-undo.service", "ccm-undo-fstab.service"];
    path.starts_with("/etc/") && names.iter().any(|name| path.ends_with(name))
}

/// The directory of the hook's link under systemd.
pub(crate) const HOOK_WANTS: &str = "/etc/systemd/system/sysinit.target.wants";

/// A key that all spellings of a path share, and that is not a path itself.
fn caseless_key(path: &str) -> String {
    lower(path) + "\0"
}

/// A path and the directories above it, the nearest first.
pub(crate) fn with_parents(path: &str) -> impl Iterator<Item = &str> {
    core::iter::successors(Some(path), |path| Some(path.rsplit_once('/')?.0))
}

/// A name for a resource that is unique even if another resource has the same name, and stays the
/// same when its manifest is read again.
fn with_place(id: &str, common: &Common) -> String {
    format!("{id} at {}", common.site)
}

/// Whether a resource purges a directory or changes its ownership recursively, which can affect
/// other resources' files.
fn sweeps(common: &Common) -> bool {
    common.gives("purge") || (common.gives("recurse") && !common.gives("source"))
}

/// The memory address of `common`. It distinguishes resources with the same name and position, such
/// as the instances of one `each`.
fn address(common: &Arc<Common>) -> u64 {
    Arc::as_ptr(common).addr() as u64
}
