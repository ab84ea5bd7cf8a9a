//! Finds the files of a unit that have changed since its process was started.
//!
//! A process keeps the command and the environment of its start, also after a reload. So a refresh
//! by such a file is a restart, and a change that no subscription follows gets a warning.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::{Rules, Systemd, file};
use crate::error::{Error, Lint};
use crate::host::{Host, Timestamp};
use crate::resource::system::managed::with_parents;
use crate::resource::system::real_path;
use crate::resource::system::related::visit_paths;
use crate::resource::types::service::unit::Unit;
use crate::resource::{Common, Reference, RunCache, Writes};
use crate::text::{path, wildcard};
use crate::value::NameMap;

/// systemd makes a link here when it starts a unit, and appends the unit's name.
const INVOCATION: &str = "/run/systemd/units/invocation:";

/// The unit files among the paths of the resources that have changed in this run.
#[derive(Debug, Default)]
pub(crate) struct WrittenUnits(RefCell<NameMap<Written>>);

/// What is known about the change of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Written {
    /// The file belongs to a tree, in which only other files may have changed.
    Possibly,
    Certainly,
    /// A dry run has left out the change.
    Predicted,
}

impl WrittenUnits {
    /// Notes the paths of a resource that has changed, or would have in a dry run.
    pub(crate) fn note(&self, writes: &Writes, is_dry: bool) {
        let is_tree = writes.files().count() != writes.iter().count();
        // A unit may be a link to a file in any directory.
        let is_unit = |path: &str| file::is_unit_path(path) || file::full_name(path) == path;
        let mut all = self.0.borrow_mut();
        for (path, _) in writes.iter().filter(|(path, _)| is_unit(path)) {
            let written = match (is_tree, is_dry) {
                (true, _) => all.get(path).copied().unwrap_or(Written::Possibly),
                (false, false) => Written::Certainly,
                (false, true) => Written::Predicted,
            };
            all.insert(path.into(), written);
        }
    }

    fn get(&self, path: &str) -> Option<Written> {
        self.0.borrow().get(path).copied()
    }

    /// Whether a dry run has left out a change that may concern any unit.
    pub(super) fn has_predicted(&self) -> bool {
        let all = self.0.borrow();
        all.values().any(|written| *written == Written::Predicted)
    }
}

/// Whether one of `causes` has changed a file of `unit`, and the unit has a process to replace.
/// The date of a file shows a change by an earlier run. A date in the future causes a restart.
pub(super) fn needs_restart(
    unit: &Unit,
    causes: &[Reference],
    cache: &RunCache,
    host: &dyn Host,
) -> bool {
    let (mut paths, started) = (paths(unit, cache, host), started(unit, host));
    paths.retain(|path| match cache.run.units.get(path) {
        Some(Written::Certainly | Written::Predicted) => true,
        Some(Written::Possibly) | None => started.is_some() && modified(path, host) > started,
    });
    follows(causes, &paths, cache, host) && has_process(unit, host)
}

/// The finding that this run has changed a file of `unit`, and that its process has the old one.
pub(super) fn finding(
    unit: &Unit,
    common: &Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Option<Error> {
    if cache.run.units.0.borrow().is_empty() {
        return None;
    }
    let (mut paths, started) = (paths(unit, cache, host), started(unit, host));
    paths.retain(|path| match cache.run.units.get(path) {
        Some(Written::Predicted) => true,
        Some(Written::Certainly | Written::Possibly) => modified(path, host) > started,
        None => false,
    });
    let path = paths.last()?;
    // The restart by a subscription may still be to come.
    if follows(&common.subscribe, &paths, cache, host) || !has_process(unit, host) {
        return None;
    }
    let text = format!(
        "the process of service#{} keeps its old unit, since it does not subscribe to {path}: \
         restart the service, and add that file to `subscribe`",
        common.name
    );
    Some(Error::invalid(text).named(Lint::OldUnit))
}

/// The paths that define `unit`, or did before this run: unit files, the targets of links, and
/// each directory of drop-ins before its files.
fn paths(unit: &Unit, cache: &RunCache, host: &dyn Host) -> Vec<String> {
    let written = cache.run.units.0.borrow();
    let mut paths = Vec::new();
    for candidate in file::candidates(&file::full_name(&unit.name)) {
        let (directory, prefix) = (format!("{candidate}.d"), format!("{candidate}.d/"));
        let names = host.list(&directory).unwrap_or_default();
        let present = names.iter().map(|name| path::join(&[&directory, name]));
        let listed = written.starting_with(&prefix).map(|path| (&**path).into());
        let mut drop_ins: Vec<String> = present.chain(listed).collect();
        drop_ins.retain(|path| path.ends_with(".conf"));
        paths.push(directory);
        paths.extend(real_path::of(&candidate, host));
        paths.push(candidate);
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

/// When a path was changed. The directory above a removed path has the date of the removal.
fn modified(path: &str, host: &dyn Host) -> Option<Timestamp> {
    with_parents(path).find_map(|path| Some(host.stat(path).ok()??.modified))
}

fn has_process(unit: &Unit, host: &dyn Host) -> bool {
    matches!(Systemd.process(unit, host), Ok(Some(1..)))
}
