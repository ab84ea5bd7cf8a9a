//! The paths that the resources of a run manage, so that one resource does not undo another.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use crate::error::{Error, Result};
use crate::resource::{Planned, Purpose};
use crate::value::{NameMap, Text};

/// What the manifests that have been read so far manage.
#[derive(Debug, Default)]
pub(crate) struct Managed {
    /// The resources whose paths are to exist, in the order of their manifests.
    resources: RefCell<Vec<Planned>>,
    /// Their paths. They are only collected for a run with `purge`.
    paths: RefCell<BTreeSet<Text>>,
    /// The number of resources whose paths are collected.
    collected: Cell<usize>,
    /// What `purge` has removed.
    purged: RefCell<BTreeSet<Text>>,
    /// The content of each block, by its file and its mark.
    blocks: RefCell<NameMap<Text>>,
    /// The directories of manifests that came in a tarball or bundle.
    unpacked: RefCell<BTreeSet<Text>>,
}

impl Managed {
    /// Forgets the previous run of the session.
    pub(crate) fn clear(&self) {
        self.resources.take();
        self.paths.take();
        self.collected.take();
        self.purged.take();
        self.blocks.take();
        self.unpacked.take();
    }

    /// Adds a resource that will run.
    ///
    /// # Errors
    /// A warning if it comes too late, because `purge` has removed its path.
    pub(crate) fn add(&self, resource: &Planned) -> Result<()> {
        self.resources.borrow_mut().push(resource.clone());
        let purged = self.purged.borrow();
        if purged.is_empty() {
            return Ok(());
        }
        for path in paths_of(resource) {
            if with_parents(&path).any(|path| purged.contains(path)) {
                let text = format!(
                    "purge has removed {path} before this manifest was read: add it to keep, or \
                     apply this manifest first"
                );
                return Err(Error::invalid(text).at(resource.common.site.clone()));
            }
        }
        Ok(())
    }

    pub(crate) fn add_purged(&self, path: &str) {
        self.purged.borrow_mut().insert(path.into());
    }

    pub(crate) fn add_unpacked(&self, directory: &str) {
        self.unpacked.borrow_mut().insert(directory.into());
    }

    pub(crate) fn is_unpacked(&self, directory: &str) -> bool {
        self.unpacked.borrow().contains(directory)
    }

    /// Whether a resource manages this path.
    pub(crate) fn has(&self, path: &str) -> bool {
        self.collect();
        self.paths.borrow().contains(path)
    }

    /// Whether a resource manages something in this directory.
    pub(crate) fn has_below(&self, directory: &str) -> bool {
        self.has(&format!("{directory}/"))
    }

    /// Whether a resource named `second` comes after one named `first`.
    pub(crate) fn comes_after(&self, second: &str, first: &str) -> bool {
        let resources = self.resources.borrow();
        let names = resources.iter().map(|resource| &*resource.common.name);
        names
            .skip_while(|name| *name != first)
            .any(|name| name == second)
    }

    /// Reserves a block for this content. False if another resource has given it other content.
    pub(crate) fn claim_block(&self, key: &str, content: &Text) -> bool {
        let mut blocks = self.blocks.borrow_mut();
        match blocks.get(key) {
            Some(claimed) => claimed == content,
            None => blocks.insert(key.into(), content.clone()).is_none(),
        }
    }

    /// Adds the paths of new resources, and the directories above them with a `/` at the end.
    fn collect(&self) {
        let (resources, mut paths) = (self.resources.borrow(), self.paths.borrow_mut());
        let new = resources
            .iter()
            .skip(self.collected.replace(resources.len()));
        for path in new.flat_map(paths_of) {
            for parent in with_parents(&path).skip(1) {
                paths.insert(format!("{parent}/").into());
            }
            paths.insert(path.into());
        }
    }
}

/// A path and the directories above it, the nearest first.
pub(crate) fn with_parents(path: &str) -> impl Iterator<Item = &str> {
    core::iter::successors(Some(path), |path| Some(path.rsplit_once('/')?.0))
}

/// The paths that a resource writes, as far as its properties show them.
fn paths_of(resource: &Planned) -> Vec<String> {
    let name = &*resource.common.name;
    let mut paths = match resource.kind.name {
        "cron" => Vec::from([format!("/etc/cron.d/{name}")]),
        "module" => Vec::from([
            format!("/etc/modules-load.d/{name}.conf"),
            format!("/etc/modules.d/{name}"),
        ]),
        _ if resource.kind.is_path => Vec::from([name.into()]),
        _ => Vec::new(),
    };
    for (key, value) in resource.own.shown(Purpose::Render) {
        if PATH_PROPERTIES.contains(&(resource.kind.name, key))
            && let Some(path) = value.as_text()
        {
            // An archive in its own directory is the sign that the rest is there: it goes with it.
            paths.retain(|name| !with_parents(name).any(|above| above == path));
            paths.push(path.into());
        }
    }
    paths
}

/// Types, and their properties that name a path which they write. `creates` is not one: if it
/// stayed while the files beside it were purged, these would never be made again.
const PATH_PROPERTIES: [(&str, &str); 4] = [
    ("archive", "extract_parent"),
    ("line", "path"),
    ("sysctl", "file"),
    ("user", "home"),
];
