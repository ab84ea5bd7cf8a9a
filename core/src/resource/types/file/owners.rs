//! `recurse: true` without `source`: sets the owner and group of a directory tree.
//!
//! The host walks the tree. This module decides what is left out, and reports the result.
//!
//! Symlinks are changed themselves, not followed. Directories keep their setgid bit, and ACLs are
//! preserved. The journal stores only the path and 20 bytes per entry, not the content. An undo
//! restores the entries that still have the owner that the run set. It restores setuid, setgid and
//! capabilities only if the content is unchanged.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{File, State};
use crate::error::{Error, Result};
use crate::host::{Attributes, FileKind, Host, Owners, Sample, Survey};
use crate::resource::diff::Difference;
use crate::resource::system::managed::{Managed, with_parents};
use crate::resource::system::real_path;
use crate::value::NameSet;

/// The paths in the tree to skip because another resource sets their owner or group.
#[derive(Default)]
struct Exceptions {
    /// The paths whose owner is left alone; `groups` is the same for the group. A path that ends in
    /// `/` stands for everything below it.
    owners: NameSet,
    groups: NameSet,
}

/// Compares the owner and group of everything in the directory with the wanted values.
///
/// # Errors
/// The path is a symlink, or the tree cannot be read.
pub(super) fn survey(
    wanted: &File,
    top: &str,
    seen: &State,
    managed: &Managed,
    host: &dyn Host,
) -> Result<Survey> {
    match seen.found.as_ref().map(|found| found.kind) {
        Some(FileKind::Directory) if seen.modeless.is_none() && !managed.is_held.get() => {}
        Some(FileKind::Symlink) if super::difference(wanted, seen).is_none() || !wanted.force => {
            return Err(Error::invalid(format!(
                "{top} is a symlink, which `recurse` does not follow: set `follow: true`, or \
                 manage its target"
            )));
        }
        _ => return Ok(Survey::default()),
    }
    // For a user who does not exist yet, use an id that no file has.
    let id = |name: &Option<_>, id: Option<u32>| name.as_ref().map(|_| id.unwrap_or(u32::MAX));
    let exceptions = Exceptions::of(wanted, top, managed, host)?;
    let keeps = |below: &str| exceptions.keep(below);
    let owners = Owners {
        uid: id(&wanted.owner, seen.ids.0),
        gid: id(&wanted.group, seen.ids.1),
        keeps: Some(&keeps),
        only_from: None,
    };
    host.survey(top, &owners)
}

/// Sets the owner and group of everything in the directory, except where other resources set them.
pub(super) fn set(
    wanted: &File,
    top: &str,
    attributes: &Attributes,
    managed: &Managed,
    host: &mut dyn Host,
) -> Result<()> {
    if managed.is_held.get() {
        return Ok(());
    }
    let exceptions = Exceptions::of(wanted, top, managed, host)?;
    let keeps = |below: &str| exceptions.keep(below);
    let owners = Owners {
        uid: attributes.uid,
        gid: attributes.gid,
        keeps: Some(&keeps),
        only_from: None,
    };
    host.set_owners(top, &owners)
}

impl Exceptions {
    fn of(wanted: &File, top: &str, managed: &Managed, host: &dyn Host) -> Result<Self> {
        let start = real_path::of(top, host)? + "/";
        if start == "//" {
            return Err(Error::invalid("`recurse` cannot change the owner of /").about("recurse"));
        }
        let mut exceptions = Self::default();
        let all = managed.owned();
        let inside = all.starting_with(&start).filter_map(|path| all.get(path));
        for owned in inside.flatten() {
            for path in owned.paths() {
                let Some(below) = path.strip_prefix(&start) else {
                    continue;
                };
                if owned.owner.is_some() && owned.owner != wanted.owner {
                    exceptions.owners.add(below);
                }
                if owned.group.is_some() && owned.group != wanted.group {
                    exceptions.groups.add(below);
                }
            }
        }
        // Skip the state directories: ccm does not trust state that belongs to another user.
        for state in [host.state_directory(), host.volatile_directory()]
            .iter()
            .flatten()
        {
            if let Some(below) = real_path::of(state, host)?.strip_prefix(&start) {
                for path in [below, &format!("{below}/")] {
                    exceptions.owners.add(path);
                    exceptions.groups.add(path);
                }
            }
        }
        Ok(exceptions)
    }

    /// Returns whether to preserve an entry's owner, and whether to preserve its group.
    fn keep(&self, below: &str) -> (bool, bool) {
        let has = |paths: &NameSet| {
            let mut above = with_parents(below).map(|it| below.get(..=it.len()).unwrap_or(it));
            !paths.is_empty() && above.any(|path| paths.contains(path))
        };
        (has(&self.owners), has(&self.groups))
    }
}

/// Warns about skipped hard links and mount points, and about cleared setuid, setgid and
/// capabilities.
pub(super) fn warnings(survey: &Survey) -> Vec<String> {
    let mut warnings = Vec::new();
    let mut add = |start: &str, paths: &Sample| {
        warnings.extend(paths.first.first().map(|path| match paths.count - 1 {
            0 => format!("{start}: {path:?}"),
            more => format!("{start}: {path:?} and {more} more"),
        }));
    };
    let linked = "`recurse` skips files that may have a hard link outside of the directory";
    add(linked, &survey.linked);
    let privileged = "a new owner or group clears setuid, setgid and capabilities";
    add(privileged, &survey.privileged);
    if survey.differing.count > 0 {
        add("`recurse` skips mount points", &survey.mounts);
    }
    warnings
}

/// The first paths that change, for `--diff`.
pub(super) fn difference(survey: &Survey) -> Difference {
    let Sample { count, first } = &survey.differing;
    let more = (*count > first.len()).then(|| format!("{} more", count - first.len()));
    let paths = first.iter().chain(&more);
    let line = |path: &String| Difference::of_path("change", &path.replace(char::is_control, "?"));
    Difference::joined(paths.map(line).collect())
}
