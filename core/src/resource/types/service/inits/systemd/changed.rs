//! Finds the files of a unit that have changed since its process was started.
//!
//! A process keeps the command and the environment of its start, also after a reload. So a refresh
//! by such a file is a restart, and a change that no subscription follows gets a warning.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::{Rules, Systemd, file, show};
use crate::error::{Error, Lint};
use crate::host::{Host, Timestamp};
use crate::resource::system::managed::with_parents;
use crate::resource::system::real_path;
use crate::resource::system::related::visit_paths;
use crate::resource::types::service::unit::Unit;
use crate::resource::{Common, Deltas, Extent, Reference, RunCache, Writes};
use crate::text::{path, wildcard};
use crate::value::NameMap;

/// systemd makes a link here when it starts a unit, and appends the unit's name.
const INVOCATION: &str = "/run/systemd/units/invocation:";

/// The unit files among the paths of the resources that have changed in this run.
#[derive(Debug, Default)]
pub(crate) struct WrittenUnits(RefCell<NameMap<Written>>);

/// What is known about the change of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Written {
    /// The path is a directory that has lost no file, so its date says nothing.
    Not,
    /// The file belongs to a tree, in which only other files may have changed.
    Possibly,
    Certainly,
    /// A dry run has left out the change.
    Predicted,
}

impl WrittenUnits {
    /// Notes the paths of a resource that has changed.
    pub(crate) fn note(&self, writes: &Writes, deltas: &Deltas) {
        for (path, written) in changes(writes, deltas) {
            self.add(path, written);
        }
    }

    /// Notes the paths of a resource whose change a dry run has left out.
    pub(crate) fn predict(&self, writes: &Writes, deltas: &Deltas) {
        let tops = || (writes.iter()).filter(|(_, extent)| *extent == Extent::Directory);
        // With `follow`, the last top is the target of the first.
        let (name, top) = (tops().next(), tops().last());
        let [name, top] = [name, top].map(|top| top.map_or("", |(top, _)| top));
        let differs = |path: &str| {
            let below = path
                .strip_prefix(top)
                .unwrap_or(path)
                .trim_start_matches('/');
            // A scaffold lists relative paths, and a copy absolute ones.
            let copied = path::join(&[name, below]);
            let mut all = deltas.0.iter();
            all.any(|delta| {
                delta.what == below || (delta.what == copied && delta.action != "change")
            })
        };
        for (path, written) in changes(writes, deltas) {
            let is_due =
                written == Written::Certainly || (written == Written::Possibly && differs(path));
            self.add(path, if is_due { Written::Predicted } else { written });
        }
    }

    fn add(&self, path: &str, written: Written) {
        let written = self.get(path).map_or(written, |known| known.max(written));
        self.0.borrow_mut().insert(path.into(), written);
    }

    fn get(&self, path: &str) -> Option<Written> {
        self.0.borrow().get(path).copied()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.borrow().is_empty()
    }

    /// Whether a dry run has left out a change that may concern any unit.
    pub(super) fn has_predicted(&self) -> bool {
        let all = self.0.borrow();
        all.values().any(|written| *written == Written::Predicted)
    }
}

/// The paths of units in `writes`, unless only an owner or a mode has changed.
fn changes<'a>(writes: &'a Writes, deltas: &Deltas) -> impl Iterator<Item = (&'a str, Written)> {
    let is_tree = writes.files().count() != writes.iter().count();
    let removes = deltas.0.iter().any(|delta| delta.action == "remove");
    let keeps_content = !deltas.0.is_empty()
        && deltas.0.iter().all(|delta| {
            delta.action == "change" && matches!(&*delta.what, "owner" | "group" | "mode")
        });
    // A unit may be a link to a file in any directory.
    let is_unit = |path: &str| file::is_unit_path(path) || file::full_name(path) == path;
    let units = writes
        .iter()
        .filter(move |(path, _)| !keeps_content && is_unit(path));
    units.map(move |(path, extent)| {
        let is_directory = matches!(extent, Extent::Directory | Extent::Subdirectory);
        let written = if is_directory && !removes {
            Written::Not
        } else if is_tree && extent != Extent::Directory {
            Written::Possibly
        } else {
            Written::Certainly
        };
        (path, written)
    })
}

/// Whether one of `causes` has changed a file of `unit` or of its environment, and the unit has a
/// process to replace. The date of a file shows a change by an earlier run.
pub(super) fn needs_restart(
    unit: &Unit,
    causes: &[Reference],
    is_dry: bool,
    cache: &RunCache,
    host: &dyn Host,
) -> bool {
    let (mut paths, started) = (paths(unit, cache, host), started(unit, host));
    paths.retain(|path| match cache.run.units.get(path) {
        Some(Written::Certainly | Written::Predicted) => true,
        Some(Written::Possibly) | None => started.is_some() && is_newer(path, started, host),
        Some(Written::Not) => false,
    });
    let mut is_named = false;
    for pattern in environment_files(unit, host) {
        let directory = path::parent(&pattern);
        let names = host.list(&directory).unwrap_or_default();
        let mut files = Vec::from_iter(names.iter().map(|name| path::join(&[&directory, name])));
        files.retain(|file| wildcard::matches(&pattern, file));
        // No date shows the change of a dry run, or that of a file which is gone.
        is_named |= causes.iter().map(Reference::name).any(|name| {
            wildcard::matches(&pattern, name)
                && (is_dry || started.is_none() || !files.iter().any(|file| file == name))
        });
        let targets = Vec::from_iter(files.iter().flat_map(|file| real_path::of(file, host)));
        let all = files.into_iter().chain(targets);
        paths.extend(all.filter(|file| started.is_some() && is_newer(file, started, host)));
    }
    (is_named || follows(causes, &paths, cache, host)) && has_process(unit, host)
}

/// The paths in the `EnvironmentFile` settings of `unit`. Their last part may have a wildcard.
fn environment_files(unit: &Unit, host: &dyn Host) -> Vec<String> {
    let shown = show(unit, "EnvironmentFiles", host);
    let lines = shown.lines();
    let values = lines.filter_map(|line| line.strip_prefix("EnvironmentFiles="));
    values
        .filter_map(|value| Some(value.rsplit_once(" (ignore_errors=")?.0.into()))
        .collect()
}

/// The finding that this run has changed a file of `unit`, and that its process has the old one.
pub(super) fn finding(
    unit: &Unit,
    common: &Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Option<Error> {
    if cache.run.units.is_empty() {
        return None;
    }
    let (mut paths, started) = (paths(unit, cache, host), started(unit, host));
    paths.retain(|path| match cache.run.units.get(path) {
        Some(Written::Predicted) => true,
        Some(Written::Certainly | Written::Possibly) => is_newer(path, started, host),
        Some(Written::Not) | None => false,
    });
    let path = paths.last()?;
    // The restart by a subscription may still be to come.
    if follows(&common.subscribe, &paths, cache, host)
        || is_left_to_command(&paths, cache, host)
        || !has_process(unit, host)
    {
        return None;
    }
    let text = format!(
        "the process of service#{} keeps its old unit, since it does not subscribe to {path}: \
         restart the service, and add that file to `subscribe`",
        common.name
    );
    Some(Error::invalid(text).named(Lint::OldUnit))
}

/// Whether a dry run has left out an `exec` that subscribes to one of `paths`, and so may restart
/// the service.
fn is_left_to_command(paths: &[String], cache: &RunCache, host: &dyn Host) -> bool {
    let mut references = Vec::new();
    for manifest in cache
        .run
        .manifests
        .borrow()
        .all()
        .filter(|manifest| !manifest.changes)
    {
        let commands = manifest
            .resources
            .iter()
            .filter(|resource| resource.kind.name == "exec");
        references.extend(commands.flat_map(|command| command.common.subscribe.iter().cloned()));
    }
    follows(&references, paths, cache, host)
}

/// The paths that define `unit`, or did before this run: unit files, the targets of links, and
/// each directory of drop-ins before its files.
fn paths(unit: &Unit, cache: &RunCache, host: &dyn Host) -> Vec<String> {
    let (written, name) = (cache.run.units.0.borrow(), file::full_name(&unit.name));
    let (mut paths, mut directories) = (Vec::new(), file::shared_directories(&name));
    for candidate in file::candidates(&name) {
        directories.push(format!("{candidate}.d"));
        paths.extend(real_path::of(&candidate, host));
        paths.push(candidate);
    }
    for directory in directories {
        let prefix = format!("{directory}/");
        let names = host.list(&directory).unwrap_or_default();
        let present = names.iter().map(|name| path::join(&[&directory, name]));
        let listed = written.starting_with(&prefix).map(|path| (&**path).into());
        let mut drop_ins: Vec<String> = present.chain(listed).collect();
        drop_ins.retain(|path| path.ends_with(".conf"));
        paths.push(directory);
        paths.append(&mut drop_ins);
    }
    paths.retain(|path| written.contains_key(path) || matches!(host.stat(path), Ok(Some(_))));
    paths
}

/// Whether `references` mean one of `paths`, a directory above it, or a file in it.
fn follows(references: &[Reference], paths: &[String], cache: &RunCache, host: &dyn Host) -> bool {
    let is_in = |inner: &str, outer: &str| {
        with_parents(inner).any(|parent| parent == outer.trim_end_matches('/'))
    };
    let mut is_followed = false;
    if !paths.is_empty() {
        visit_paths(references, cache, host, &mut |named, _| {
            is_followed |= paths.iter().any(|path| {
                wildcard::matches(named, path) || is_in(path, named) || is_in(named, path)
            });
        });
    }
    is_followed
}

fn started(unit: &Unit, host: &dyn Host) -> Option<Timestamp> {
    let link = [INVOCATION, &file::full_name(&unit.name)].concat();
    Some(host.stat(&link).ok()??.modified)
}

/// Whether a path was changed between `started` and now. The directory above a removed path has the
/// date of the removal.
fn is_newer(path: &str, started: Option<Timestamp>, host: &dyn Host) -> bool {
    let modified = with_parents(path).find_map(|path| Some(host.stat(path).ok()??.modified));
    modified > started && modified <= Some(host.now())
}

fn has_process(unit: &Unit, host: &dyn Host) -> bool {
    matches!(Systemd.process(unit, host), Ok(Some(1..)))
}
