//! Compares a directory with its source, and plans the steps that make them equal.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::modes::Modes;
use super::owners::Owners;
use super::surplus::Spared;
use super::{Changes, DEPTH, Steps};
use crate::error::{Error, LackKind, Result};
use crate::host::{Attributes, FileKind, Host, Operation, PathChange, Stat};
use crate::resource::system::{ignored, numbered, purge, real_path};
use crate::resource::types::file::{File, Source};
use crate::resource::{Common, RunCache};
use crate::text::{folder, path};
use crate::value::Text;

/// The directory that a resource copies to.
#[derive(Clone, Copy)]
pub(in super::super) struct Target<'a> {
    /// The name of the resource.
    pub(in super::super) name: &'a str,
    /// The same, after `follow` has resolved it.
    pub(in super::super) top: &'a str,
    /// Whether the directory is yet to be created.
    pub(in super::super) is_new: bool,
}

/// One path of the source, and what the machine has in its place.
pub(super) struct Entry<'a> {
    /// The path relative to the top.
    pub(super) below: &'a str,
    /// The path in the source, and its status.
    pub(super) from: &'a str,
    pub(super) source: &'a Stat,
    /// The path on the machine, and its status.
    pub(super) path: &'a str,
    pub(super) found: Option<&'a Stat>,
}

/// Finds the differences between the source and the directory.
pub(in super::super) fn compare(
    wanted: &File,
    target: Target<'_>,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Changes> {
    let (top, source) = (target.top, wanted.source.as_ref().map(|source| &*source.0));
    match source {
        Some(source) => require_copyable(wanted, source, top, host)?,
        None if purge::is_purgeable(top, host)? => {}
        None => return Ok(Changes::default()),
    }
    let mut walk = Walk {
        spared: Spared::new(wanted, top, cache, host)?,
        modes: Modes::new(wanted, target, cache, host)?,
        owners: Owners::new(wanted, top, cache, host),
        steps: Steps {
            top: top.into(),
            ..Steps::default()
        },
        wanted,
        top,
        cache,
        host,
    };
    walk.directory(source, "", !target.is_new, DEPTH)?;
    let mut steps = walk.steps;
    if let Some(source) = source {
        let removed = steps.rest.iter().filter(|step| step.is_removal());
        let mut removed = removed.filter_map(|step| step.path.strip_prefix(top));
        purge::require_spared(source, top, &mut removed, host)?;
    }
    cache.run.copied.spare_rejected(&mut steps.rest, top, host);
    Ok(Changes::of(steps))
}

/// Refuses changes that would copy an ignored path or a placeholder file. Returns the warnings about
/// the changes.
pub(in super::super) fn require_sound(
    wanted: &File,
    common: &Common,
    changes: &Changes,
    may_write: bool,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Vec<String>> {
    if let (Some(Source(source)), true) = (&wanted.source, may_write) {
        let mut copied = changes
            .iter()
            .filter(|step| matches!(step.operation, Operation::Copy { .. } | Operation::Link(_)))
            .filter_map(|step| {
                Some(
                    step.path
                        .strip_prefix(&*common.name)?
                        .trim_start_matches('/'),
                )
            });
        ignored::refuse(common, source, &mut copied, cache, host)?;
        for source in changes.iter().filter_map(PathChange::source) {
            wanted.refuse_stand_in(&source, common.allowed, host)?;
        }
    }
    let over_links = changes.iter().filter(|step| {
        matches!(step.operation, Operation::Copy { .. }) && step.found == Some(FileKind::Symlink)
    });
    let warning = |PathChange { path, .. }: &PathChange| {
        format!(
            "a file replaces the symlink {path}: if it must be a symlink, make its source a \
             symlink too"
        )
    };
    Ok(over_links.map(warning).collect())
}

fn require_copyable(wanted: &File, source: &str, top: &str, host: &dyn Host) -> Result<()> {
    match host.stat_target(source)? {
        Some(found) if found.kind == FileKind::Directory => {}
        Some(_) => {
            return Err(Error::invalid(format!(
                "source {source} is not a directory"
            )));
        }
        None => {
            let text = format!("source {source} does not exist");
            return Err(Error::invalid(text).lacking(LackKind::Path, source));
        }
    }
    if wanted.purge {
        purge::require_outside(source, top, host)?;
    }
    if real_path::is_within(&path::parent(top), source, host)? {
        let text = format!("{source} cannot be copied into itself");
        return Err(Error::invalid(text).about("source"));
    }
    Ok(())
}

pub(super) struct Walk<'a> {
    pub(super) wanted: &'a File,
    pub(super) top: &'a str,
    pub(super) spared: Spared<'a>,
    pub(super) steps: Steps,
    modes: Modes<'a>,
    owners: Owners<'a>,
    pub(super) cache: &'a RunCache,
    pub(super) host: &'a dyn Host,
}

impl Walk<'_> {
    /// Compares a directory with its source. Without a source, everything that is not kept is
    /// removed. `below` is relative to the top and ends with `/`.
    pub(super) fn directory(
        &mut self,
        source: Option<&str>,
        below: &str,
        exists: bool,
        depth: usize,
    ) -> Result<()> {
        if depth == 0 {
            let text = format!("{} has more than {DEPTH} levels of directories", self.top);
            return Err(Error::limit(text));
        }
        let mut names = source.map_or(Ok(Vec::new()), |source| self.host.list(source))?;
        let (directory, mut renamed) = (Text::from(source.unwrap_or_default()), Vec::new());
        for name in &names {
            let below = format!("{below}{name}");
            let mut path = path::join(&[self.top, &below]);
            if let Some(script) = numbered::disabled(&path, self.cache, self.host) {
                // The source may have both names.
                if names.iter().all(|name| name != path::name(&script)) {
                    renamed.push(path::name(&script).into());
                    path = script;
                }
            }
            self.entry(&directory, &below, &path, exists, depth)?;
        }
        if !self.wanted.purge || !exists {
            return Ok(());
        }
        names.append(&mut renamed);
        names.sort();
        self.purge(source, below, &names, depth)
    }

    fn entry(
        &mut self,
        directory: &Text,
        below: &str,
        path: &str,
        may_exist: bool,
        depth: usize,
    ) -> Result<()> {
        let from = &*path::join(&[directory, path::name(below)]);
        let Some(source) = &purge::stat_listed(from, self.host)? else {
            return Ok(());
        };
        // Such a folder was left out, and only answers `fileExists`.
        if self.host.is_partly_sent(from, source.mode) {
            return Ok(());
        }
        let found = may_exist.then(|| self.host.stat(path)).transpose()?;
        let found = found.as_ref().and_then(Option::as_ref);
        let entry = Entry {
            below,
            from,
            source,
            path,
            found,
        };
        if let Some(step) = self.step(directory, &entry)? {
            match step.found {
                Some(FileKind::Directory) => self.steps.directories.push(step),
                _ => self.steps.rest.push(step),
            }
        }
        if is_directory(source) {
            self.directory(Some(from), &format!("{below}/"), found.is_some(), depth - 1)?;
        }
        Ok(())
    }

    /// The step for one path, unless it is right or belongs to a later resource.
    fn step(&mut self, directory: &Text, entry: &Entry<'_>) -> Result<Option<PathChange>> {
        let &Entry { source, found, .. } = entry;
        if found.is_some_and(|found| is_directory(found) != is_directory(source)) {
            return Err(self.other_kind(entry));
        }
        let (operation, attributes) = match found {
            Some(found) if !self.wanted.replace && !is_directory(found) => {
                let attributes = self.modes.of_spared(entry);
                (self.differs(entry, &attributes), attributes)
            }
            _ => {
                let attributes = self.modes.of(entry)?;
                (self.operation(directory, entry, &attributes)?, attributes)
            }
        };
        let Some(operation) = operation.filter(|_| !self.owners.is_for_later(entry)) else {
            return Ok(None);
        };
        (self.modes).require_open(entry, &attributes, &self.steps.directories)?;
        Ok(Some(PathChange {
            path: entry.path.into(),
            found: found.map(|found| found.kind),
            operation,
            attributes,
        }))
    }

    fn operation(
        &self,
        directory: &Text,
        entry: &Entry<'_>,
        attributes: &Attributes,
    ) -> Result<Option<Operation>> {
        let &Entry { from, path, .. } = entry;
        Ok(match (entry.source.kind, entry.found) {
            (FileKind::Special(_), _) => {
                let text = format!("{from} is a FIFO, socket or device, which is not copied");
                return Err(Error::invalid(text));
            }
            (FileKind::Symlink, found) => {
                let target = self.host.read_link(from)?;
                let is_link = found.is_some_and(|found| found.kind == FileKind::Symlink);
                let is_same = is_link && self.host.read_link(path)? == target;
                (!is_same).then_some(Operation::Link(target))
            }
            (FileKind::Directory, None) => Some(Operation::MakeDirectory),
            (FileKind::Directory, Some(_)) => self.differs(entry, attributes),
            (FileKind::Regular, _) if self.is_copy(entry)? => self.differs(entry, attributes),
            (FileKind::Regular, _) => Some(Operation::Copy {
                directory: directory.clone(),
                name: (path::name(from) != path::name(path)).then(|| path::name(from).into()),
                size: entry.source.size,
            }),
        })
    }

    fn is_copy(&self, entry: &Entry<'_>) -> Result<bool> {
        let may_be =
            |found: &Stat| found.kind == FileKind::Regular && found.size == entry.source.size;
        Ok(entry.found.is_some_and(may_be) && self.host.same(entry.path, entry.from)?)
    }

    fn differs(&self, entry: &Entry<'_>, wanted: &Attributes) -> Option<Operation> {
        let has_all = super::write::has_attributes(entry.path, entry.found?, wanted, self.host);
        (!has_all).then_some(Operation::SetAttributes)
    }

    /// The error for a path that is a directory on only one side.
    ///
    /// A copy enters no symlink. Through a merged /bin, the link `bin/vi -> ../usr/bin/vi` would
    /// replace the program.
    #[cold]
    fn other_kind(&self, entry: &Entry<'_>) -> Error {
        let (&Entry { from, path, .. }, host) = (entry, self.host);
        let leads_to_folder = matches!(host.stat_target(path), Ok(Some(end)) if is_directory(&end));
        let real = |path: &str| real_path::of(path, host).unwrap_or_else(|_| path.into());
        let (end, top) = (real(path), real(self.top));
        let in_the_way = |text: String| {
            let error = Error::invalid(text).lacking(LackKind::Removal, &format!("file#{path}"));
            error.or_missing(LackKind::Removal, &format!("link#{path}"))
        };
        let remedy = match &self.wanted.source {
            Some(Source(source)) if is_directory(entry.source) && leads_to_folder => {
                let remedy = if folder::is_in(&end, top.trim_end_matches('/')) {
                    let new = path::join(&[source, &path::relative(&top, &end)]);
                    format!("move them to {new}")
                } else {
                    format!("copy them to {end} with a further resource")
                };
                return in_the_way(format!(
                    "{path} is a symlink to {end}, and a copy enters no symlink for the files of \
                     {from}: {remedy}"
                ));
            }
            Some(_) | None => "replace it with an earlier resource",
        };
        in_the_way(format!(
            "{path} and {from}: one is a directory, the other is not: {remedy}"
        ))
    }
}

pub(super) fn is_directory(stat: &Stat) -> bool {
    stat.kind == FileKind::Directory
}
