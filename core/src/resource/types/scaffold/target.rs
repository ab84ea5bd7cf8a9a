//! The target directory of a scaffold: comparing its files, and removing them.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::record::Record;
use super::{Ensure, Scaffold, not_a_directory, post};
use crate::error::{Error, Result};
use crate::host::{FileKind, Files, Host};
use crate::resource::RunCache;
use crate::resource::system::managed::Others;
use crate::resource::system::{given_modes, purge, submodule};
use crate::text::path;
use crate::value::Text;

/// The result of comparing the target directory with the rendered files. Names are relative to the
/// directory.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Found {
    /// Rendered files that are missing or have other content.
    pub(super) wrong: Vec<String>,
    /// Files that have the rendered content.
    pub(super) stable: Vec<String>,
    /// Files of this scaffold that exist.
    pub(super) existing: Vec<String>,
    /// With `purge`: files that are not rendered.
    pub(super) foreign: Vec<String>,
    /// The paths of directories to make, outermost first.
    pub(super) missing_directories: Vec<String>,
    /// The target directory is empty and is to be removed.
    pub(super) has_empty_target: bool,
}

/// Compares the target directory with the rendered files.
///
/// # Errors
/// If a file cannot be read, or a directory of the scaffold is a symlink or a file.
pub(super) fn find(
    scaffold: &Scaffold,
    target: &str,
    record: &Record,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Found> {
    let mut found = Found::default();
    if scaffold.ensure == Ensure::Absent {
        let names: BTreeSet<Text> = record
            .names()
            .map(Text::from)
            .chain(scaffold.source.files().keys().cloned())
            .collect();
        for name in &names {
            if is_reachable(target, name, host)?
                && host.stat(&path::join(&[target, name]))?.is_some()
            {
                found.existing.push(String::from(&**name));
            }
        }
        let is_ours = record.names().next().is_some();
        found.has_empty_target = is_ours
            && matches!(host.stat(target)?, Some(stat) if stat.kind == FileKind::Directory)
            && host.list(target)?.is_empty();
        return Ok(found);
    }
    let directories = scaffold.directories();
    missing_directories(target, &directories, &mut found, host)?;
    for (name, rendered) in scaffold.source.files().iter() {
        let path = path::join(&[target, name]);
        let is_same = match host.stat(&path)?.map(|found| (found.kind, found.mode)) {
            Some((FileKind::Regular, mode)) => {
                found.existing.push(String::from(&**name));
                if post::applies(&scaffold.post, name) && host.state_directory().is_some() {
                    // An old record without a mode leaves open whether `post` closes the file.
                    let has_mode = match record.mode(name) {
                        Some(left) => left == u64::from(mode),
                        None => !scaffold.privacy(name).is_exposed(&path, cache, host),
                    };
                    record.is_processed(scaffold, name, &host.digest(&path)?)
                        && (has_mode
                            || host.modeless(&path).is_some()
                            || given_modes::is_as_given(&path, mode, cache, host))
                } else {
                    host.holds(&path, rendered)?
                }
            }
            Some((FileKind::Directory, _)) => {
                let text = format!("{path} is a directory, but the scaffold has a file there");
                return Err(Error::invalid(text));
            }
            Some((FileKind::Symlink | FileKind::Special(_), _)) | None => false,
        };
        let list = if is_same {
            &mut found.stable
        } else {
            &mut found.wrong
        };
        list.push(String::from(&**name));
    }
    if scaffold.purge {
        let source = scaffold.source.directory();
        purge::require_outside(source, target, host)?;
        let others = cache.run.managed.others_in(target, Some(source), host)?;
        foreign(target, "", scaffold, &mut found.foreign, &others, host)?;
        let mut removed = found.foreign.iter().map(|name| &**name);
        purge::require_spared(source, target, &mut removed, host)?;
    }
    Ok(found)
}

/// Finds the directories that do not exist: those above the target, the target itself and those in
/// it.
fn missing_directories(
    target: &str,
    directories: &BTreeSet<Text>,
    found: &mut Found,
    host: &dyn Host,
) -> Result<()> {
    let mut above = Vec::new();
    let mut rest = target.to_string();
    while rest != "/" {
        match host.stat_target(&rest)?.map(|found| found.kind) {
            Some(FileKind::Directory) => break,
            Some(_) => return Err(not_a_directory(&rest)),
            None => above.push(rest.clone()),
        }
        rest = path::parent(&rest);
    }
    found.missing_directories.extend(above.into_iter().rev());
    for name in directories {
        let path = path::join(&[target, name]);
        match host.stat(&path)?.map(|found| found.kind) {
            Some(FileKind::Directory) => {}
            Some(_) => return Err(not_a_directory(&path)),
            None => found.missing_directories.push(path),
        }
    }
    Ok(())
}

/// Whether every parent of `name` inside the target is a directory and not a symlink.
fn is_reachable(target: &str, name: &str, host: &dyn Files) -> Result<bool> {
    for (slash, _) in name.match_indices('/') {
        let parent = path::join(&[target, name.get(..slash).unwrap_or("")]);
        match host.stat(&parent)? {
            Some(found) if found.kind == FileKind::Directory => {}
            _ => return Ok(false),
        }
    }
    Ok(true)
}

/// The maximum number of files that `purge` may remove from the target.
const MOST: usize = 100_000;

/// Lists the files that are not rendered, and directories that are empty and not in the source.
/// What other resources manage is left out.
fn foreign(
    target: &str,
    name: &str,
    scaffold: &Scaffold,
    found: &mut Vec<String>,
    others: &Others<'_>,
    host: &dyn Host,
) -> Result<()> {
    let directory = path::join(&[target, name]);
    if host.stat(&directory)?.is_none() {
        return Ok(());
    }
    if found.len() > MOST || name.matches('/').count() > 100 {
        let text =
            format!("{target} holds too many unmanaged files to purge: is it the right directory?");
        return Err(Error::limit(text));
    }
    let entries = host.list(&directory)?;
    let is_needed = name.is_empty() || scaffold.source.directories().contains(name);
    if entries.is_empty() && !is_needed && !others.needs(name, host) {
        found.push(name.into());
    }
    let before = found.len();
    for entry in entries {
        let inner = match name {
            "" => entry,
            name => format!("{name}/{entry}"),
        };
        let path = path::join(&[target, &inner]);
        let is_own = scaffold.source.directories().contains(&*inner);
        let is_rendered = scaffold.source.files().get(&inner).is_some();
        if !is_own
            && (is_rendered || others.has(&inner, host) || others.may_have_any(name, false, host))
        {
            continue;
        }
        if purge::stat_listed(&path, host)?.is_some_and(|it| it.kind == FileKind::Directory) {
            if !is_own {
                purge::require_unmounted(&path, host)?;
            }
            foreign(target, &inner, scaffold, found, others, host)?;
        } else {
            found.push(inner);
        }
    }
    if is_needed && found.len() > before {
        let source = path::join(&[scaffold.source.directory(), name]);
        submodule::require_checked_out(&source, &directory, host)?;
    }
    Ok(())
}

/// Says whether a directory stays although it is empty.
type IsKept<'a> = dyn Fn(&str, &dyn Host) -> bool + 'a;

/// Removes files, then any parent directories left empty, except those for which `kept` is true. If
/// `kept` is `None`, an empty target directory is removed too.
///
/// # Errors
/// The operation that failed.
pub(super) fn remove(
    target: &str,
    names: &[String],
    kept: Option<&IsKept<'_>>,
    host: &mut dyn Host,
) -> Result<()> {
    for name in names {
        let path = path::join(&[target, name]);
        match host.stat(&path)? {
            Some(found) if found.kind == FileKind::Directory => {
                host.remove_directory(&path, false)?;
            }
            _ => host.remove(&path)?,
        }
    }
    for name in names {
        let mut rest = name.as_str();
        while let Some((parent, _)) = rest.rsplit_once('/') {
            if !kept.is_some_and(|kept| kept(parent, host)) {
                remove_if_empty(&path::join(&[target, parent]), host)?;
            }
            rest = parent;
        }
    }
    match kept {
        Some(_) => Ok(()),
        None => remove_if_empty(target, host),
    }
}

fn remove_if_empty(directory: &str, host: &mut dyn Host) -> Result<()> {
    let is_directory =
        matches!(host.stat(directory)?, Some(found) if found.kind == FileKind::Directory);
    if is_directory && host.list(directory)?.is_empty() {
        host.remove_directory(directory, false)?;
    }
    Ok(())
}
