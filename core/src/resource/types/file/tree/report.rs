//! Lists the changes of a copy, for its event and for `--diff`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Changes, Steps, mode_of_new_top};
use crate::error::Result;
use crate::host::{FileKind, Host, Operation, PathChange};
use crate::resource::system::diff::{Difference, FileChange, Side};
use crate::resource::system::managed::with_parents;
use crate::resource::types::file::File;
use crate::resource::{Deltas, RunCache};
use crate::text::path;
use crate::value::NameSet;

/// Adds each path that changes, spelt as below the resource's `name`.
pub(in super::super) fn list_paths(changes: &Changes, name: &str, deltas: &mut Deltas) {
    let Some(Steps { top, .. }) = changes.steps.as_deref() else {
        return;
    };
    deltas.0.reserve_exact(changes.written + changes.removed);
    for step in changes.iter() {
        let below = step.path.strip_prefix(top).unwrap_or_default();
        deltas.act(action(step), &path::join(&[name, below]));
    }
}

fn action(step: &PathChange) -> &'static str {
    match step.operation {
        Operation::Remove | Operation::RemoveTree => "remove",
        Operation::SetAttributes => "change",
        Operation::Copy { .. } | Operation::Link(_) if step.found.is_some() => "write",
        Operation::Copy { .. } | Operation::Link(_) | Operation::MakeDirectory => "create",
    }
}

/// Shows the differences between the source and the directory `top`.
pub(in super::super) fn difference(
    wanted: &File,
    top: &str,
    changes: &Changes,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Difference> {
    // The directories get their modes only after the diff is made.
    let is_closed = |mode: Option<u32>| mode.is_some_and(|mode| mode & 0o001 == 0);
    let is_top_closed =
        host.stat(top)?.is_none() && is_closed(mode_of_new_top(wanted, cache, host)?);
    let (mut removed, mut written, mut closed) = (Vec::new(), Vec::new(), NameSet::default());
    for step in changes.iter() {
        if step.is_removal() {
            removed.push(step.path.clone());
        } else {
            written.push(step);
        }
        let is_directory =
            step.operation == Operation::MakeDirectory || step.found == Some(FileKind::Directory);
        if is_directory && is_closed(step.attributes.mode) {
            closed.add(&step.path);
        }
    }
    let show = |step: &&PathChange| {
        let path = &step.path;
        let Some(source) = step.source() else {
            let is_directory = step.operation == Operation::MakeDirectory;
            return Difference::of_path(if is_directory { "create" } else { "change" }, path);
        };
        let is_private = step.attributes.mode.is_some_and(|mode| mode & 0o004 == 0)
            || is_top_closed
            || with_parents(path).any(|above| closed.contains(above));
        let new = Side::of_source(&source, path, host);
        let old = Side::before(&new, path, host);
        FileChange::new(path, old, new, is_private, host).into()
    };
    let name = |step: &&PathChange| step.path.clone();
    let mut parts = Vec::from([Difference::in_directory(&removed, &written, &name, show)]);
    let modes = written.iter().filter_map(|step| mode_change(step, host));
    parts.extend(modes.map(|change| Difference::of_path("change mode of", &change)));
    Ok(Difference::joined(parts))
}

/// The path with its old and new mode, if a step changes the mode of an existing file or directory.
fn mode_change(step: &PathChange, host: &dyn Host) -> Option<String> {
    if matches!(step.operation, Operation::Link(_)) || step.found? == FileKind::Symlink {
        return None;
    }
    let path = &step.path;
    let (old, new) = (host.stat(path).ok()??.mode, step.attributes.mode?);
    (old != new && host.modeless(path).is_none())
        .then(|| format!("{path} from {old:04o} to {new:04o}"))
}
