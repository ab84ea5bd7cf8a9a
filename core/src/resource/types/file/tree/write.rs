//! Makes the changes of a copy, and verifies them. Neither looks at a path that was found right.

use super::{Changes, Steps};
use crate::error::{Error, Result};
use crate::host::{Attributes, FileKind, Host, Operation, PathChange, Stat};
use crate::resource::RunCache;
use crate::resource::system::default_validate::Target;
use crate::resource::system::text_file;
use crate::resource::types::file::{File, copied};

/// Takes all steps. Nothing is written if a default check, such as that of sshd, rejects a file.
pub(in super::super) fn write(
    wanted: &File,
    changes: &Changes,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<()> {
    let Some(Steps {
        top,
        directories,
        rest,
    }) = changes.steps.as_deref()
    else {
        return Ok(());
    };
    for step in rest {
        if let Some(source) = step.source() {
            let target = Target {
                name: &step.path,
                path: &step.path,
                is_private: true,
            };
            target.check(&|host| text_file::read(&source, host), cache, host)?;
        }
    }
    let real = copied::real_file_of_step(top, host);
    let report = |step: &PathChange, error: Option<&Error>| {
        if step.is_removal() {
            cache.run.managed.add_purged(&step.path);
        } else if let (Some(real), None) = (real(step), error) {
            cache.run.copied.add(&real);
        }
    };
    host.change_all(directories, &report)?;
    host.change_all(rest, &report)?;
    // A new symlink in a home belongs to its user.
    for step in rest.iter().filter(|_| wanted.owner.is_none()) {
        if let (Operation::Link(_), Some(_)) = (&step.operation, step.attributes.uid) {
            host.set_link_owner(&step.path, &step.attributes)?;
        }
    }
    Ok(())
}

/// Whether each step has had its effect.
pub(in super::super) fn are_made(changes: &Changes, host: &dyn Host) -> Result<bool> {
    for step in changes.iter() {
        if !is_made(step, host)? {
            return Ok(false);
        }
    }
    Ok(true)
}

fn is_made(step: &PathChange, host: &dyn Host) -> Result<bool> {
    let path = &*step.path;
    let Some(found) = host.stat(path)? else {
        return Ok(step.is_removal());
    };
    let has_content = match (&step.operation, step.source()) {
        (Operation::Remove | Operation::RemoveTree, _) => false,
        (Operation::Link(target), _) => {
            return Ok(found.kind == FileKind::Symlink && host.read_link(path)? == *target);
        }
        (Operation::MakeDirectory, _) => found.kind == FileKind::Directory,
        (_, Some(source)) => found.kind == FileKind::Regular && host.same(path, &source)?,
        (Operation::SetAttributes | Operation::Copy { .. }, None) => true,
    };
    Ok(has_content && has_attributes(path, &found, &step.attributes, host))
}

/// Whether a path has the wanted attributes, as far as its file system can store them.
pub(super) fn has_attributes(
    path: &str,
    found: &Stat,
    wanted: &Attributes,
    host: &dyn Host,
) -> bool {
    let has = |wanted: Option<u32>, found: u32| wanted.is_none_or(|wanted| wanted == found);
    (has(wanted.uid, found.uid) && has(wanted.gid, found.gid) && has(wanted.mode, found.mode))
        || host.modeless(path).is_some()
}
