//! Finds the predicted change that lists a path, program, service or entry.
//!
//! A change is known by its number. Paths are stored and looked up with their symlinks resolved,
//! both those of the machine and the predicted ones.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::Cell;

use crate::error::{Lack, LackKind};
use crate::host::Host;
use crate::resource::Extent;
use crate::resource::effects::{Effects, Freedom};
use crate::resource::system::fstab::{self, FSTAB};
use crate::resource::system::managed::with_parents;
use crate::resource::system::real_path;
use crate::text::path;
use crate::value::{NameMap, PathMap};

/// The listed effects of all predicted changes.
#[derive(Debug, Default)]
pub(super) struct Index {
    /// The written paths and their parents.
    paths: PathMap<(Rank, usize)>,
    /// The files that may get any entry.
    edited: PathMap<usize>,
    /// The directories below which any path may appear.
    trees: NameMap<usize>,
    /// Further trees, each with the directory that it leaves out.
    partial_trees: NameMap<(usize, String)>,
    /// The symlinks, with their targets.
    links: NameMap<(usize, String)>,
    names: PathMap<usize>,
}

/// How well a change explains a path, the worst first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// The change writes below the path, but may itself need another change to create it.
    #[default]
    Needed,
    /// The change creates the path as a parent directory.
    Parent,
    Written,
}

/// The changes that a search has found.
#[derive(Default)]
pub(super) struct Found {
    pub(super) changes: Vec<usize>,
    /// The changes that may create anything in a directory above the path.
    pub(super) trees: Vec<usize>,
}

impl Index {
    /// Adds the effects of `change`. The parents of its paths get the rank `parents`.
    pub(super) fn add(&mut self, change: usize, effects: &Effects, parents: Rank, host: &dyn Host) {
        for (written, extent) in effects.writes.iter() {
            if effects.freedom == Freedom::Files {
                self.add_names(change, path::name(written));
                // A service of runit has the name of its directory.
                if let Some(service) = written.strip_suffix("/run") {
                    self.add_names(change, path::name(service));
                }
            }
            if let Some(target) = effects.links.get(written) {
                let (directory, _) = self.resolve(&path::parent(written), host);
                let link = path::join(&[&directory, path::name(written)]);
                self.links.insert(link.into(), (change, target.clone()));
                self.add_path(change, &directory, parents, parents);
            } else if extent != Extent::Foreign {
                let (real, _) = self.resolve(written, host);
                self.add_path(change, &real, Rank::Written, parents);
                if effects.freedom != Freedom::None {
                    *self.edited.or_default(&real) = change;
                }
                if matches!(extent, Extent::Unpacked | Extent::Unknown) {
                    *self.trees.or_default(&real) = change;
                }
            }
        }
        for tree in &effects.trees {
            let (real, _) = self.resolve(tree, host);
            *self.trees.or_default(&real) = change;
        }
        if let Some(paths) = effects.partial_tree {
            let [tree, left_out] = paths.map(|path| self.resolve(path, host).0);
            self.partial_trees.insert(tree.into(), (change, left_out));
        }
        for name in &effects.names {
            *self.names.or_default(name) = change;
        }
    }

    fn add_path(&mut self, change: usize, real: &str, own: Rank, parents: Rank) {
        for path in with_parents(real) {
            let best = self.paths.or_default(path);
            *best = (*best).max((if path == real { own } else { parents }, change));
        }
    }

    /// Adds the names that a file has as a program, as a unit, and as a script such as `S50web`.
    fn add_names(&mut self, change: usize, file: &str) {
        let unit = file.rsplit_once('.').map(|(unit, _)| unit);
        let script = file.strip_prefix(['S', 'K']).and_then(|rest| {
            let (order, name) = rest.split_at_checked(2)?;
            order.parse::<u8>().is_ok().then_some(name)
        });
        for name in [Some(file), unit, script].into_iter().flatten() {
            *self.names.or_default(name) = change;
        }
    }

    /// Whether a change writes in `directory`, or makes its path lead elsewhere.
    pub(super) fn touches(&self, directory: &str, host: &dyn Host) -> bool {
        let (real, link) = self.resolve(directory, host);
        link.is_some() || self.paths.get(&real).is_some()
    }

    /// Searches for anything that [`crate::Error::missing`] can name.
    pub(super) fn find(&self, lack: &Lack, host: &dyn Host, found: &mut Found) {
        found.changes.extend(self.names.get(&lack.text));
        let name = lack.name();
        match lack.kind {
            LackKind::Program if !name.contains('/') => self.find_program(name, host, found),
            LackKind::Path | LackKind::Program => self.find_path(name, host, found),
            LackKind::Entry => self.find_entry(name, host, found),
            LackKind::User => self.find_account(name, "/etc/passwd", host, found),
            LackKind::Group => self.find_account(name, "/etc/group", host, found),
            LackKind::Removal | LackKind::Other => {}
        }
    }

    pub(super) fn find_path(&self, path: &str, host: &dyn Host, found: &mut Found) {
        let (real, link) = self.resolve(path, host);
        let writer = self.paths.get(&real).map(|(_, change)| *change);
        let exists = || writer.is_some() || matches!(host.stat(&real), Ok(Some(_)));
        found.changes.extend(link.filter(|_| exists()));
        found.changes.extend(writer);
        self.find_trees(&real, found);
    }

    fn find_entry(&self, file: &str, host: &dyn Host, found: &mut Found) {
        let (real, link) = self.resolve(file, host);
        found
            .changes
            .extend(self.edited.get(&real).copied().or(link));
        self.find_trees(&real, found);
    }

    fn find_trees(&self, real: &str, found: &mut Found) {
        for directory in with_parents(real) {
            found.trees.extend(self.trees.get(directory));
            if let Some((change, left_out)) = self.partial_trees.get(directory)
                && with_parents(real).all(|parent| parent != left_out)
            {
                found.trees.push(*change);
            }
        }
    }

    fn find_account(&self, account: &str, table: &str, host: &dyn Host, found: &mut Found) {
        // A number may be that of any new account.
        if account.parse::<u32>().is_ok() {
            self.find_path(table, host, found);
        } else {
            self.find_entry(table, host, found);
        }
    }

    /// Searches for a program or a service.
    fn find_program(&self, name: &str, host: &dyn Host, found: &mut Found) {
        let template = name.split_inclusive('@').next();
        for other in [template, name.strip_suffix(".service")]
            .into_iter()
            .flatten()
        {
            found.changes.extend(self.names.get(other));
        }
        if fstab::makes_unit(name) {
            self.find_path(FSTAB, host, found);
        }
        for directory in PROGRAMS {
            self.find_path(&path::join(&[directory, name]), host, found);
        }
    }

    /// Where `path` will lead, and the change that makes the last predicted symlink on the way.
    fn resolve(&self, path: &str, host: &dyn Host) -> (String, Option<usize>) {
        let (path, last) = (real_path::absolute(path, host), Cell::new(None));
        let predicted = |link: &str| {
            let (change, target) = self.links.get(link)?;
            last.set(Some(*change));
            Some(target.clone())
        };
        match real_path::assuming(&path, &predicted, host) {
            Ok(real) => (real, last.get()),
            Err(_) => (path, None),
        }
    }
}

/// The directories of programs and services that a mount, a symlink or a copy may fill with files
/// whose names are not listed.
const PROGRAMS: [&str; 6] = [
    "/etc/init.d",
    "/etc/systemd/system",
    "/usr/bin",
    "/usr/local/bin",
    "/usr/local/sbin",
    "/usr/sbin",
];
