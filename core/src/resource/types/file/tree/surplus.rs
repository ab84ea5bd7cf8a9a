//! `purge`: plans the removal of what a directory has, and its source lacks.

use alloc::format;
use alloc::string::String;

use super::compare::Walk;
use crate::error::Result;
use crate::host::{Attributes, FileKind, Host, Operation, PathChange};
use crate::resource::RunCache;
use crate::resource::system::managed::Others;
use crate::resource::system::{purge, submodule};
use crate::resource::types::file::File;
use crate::resource::types::file::keep::Keep;
use crate::text::case::lower;
use crate::text::path;
use crate::value::NameSet;

/// The paths that `purge` leaves alone.
pub(super) struct Spared<'a> {
    keep: Keep,
    lowered_keep: Keep,
    others: Others<'a>,
}

impl<'a> Spared<'a> {
    pub(super) fn new(
        wanted: &File,
        top: &str,
        cache: &'a RunCache,
        host: &dyn Host,
    ) -> Result<Self> {
        let source = wanted.source.as_ref().map(|source| &*source.0);
        Ok(Self {
            keep: Keep::new(&wanted.keep, top),
            lowered_keep: Keep::lowered(&wanted.keep, top),
            others: cache.run.managed.others_in(top, source, host)?,
        })
    }
}

impl Walk<'_> {
    /// Plans the removals in the directory `below`, whose source has these sorted `names`.
    pub(super) fn purge(
        &mut self,
        source: Option<&str>,
        below: &str,
        names: &[String],
        depth: usize,
    ) -> Result<()> {
        let (here, host) = (path::join(&[self.top, below]), self.host);
        let (mut lowered, before) = (NameSet::default(), self.steps.rest.len());
        for name in host.list(&here)? {
            let (entry, spared) = (format!("{below}{name}"), &self.spared);
            if names.binary_search(&name).is_ok()
                || spared.keep.has(&entry)
                || spared.others.has(&entry, host)
                || (self.wanted.is_flat_purge()
                    && !purge::is_file_or_link(&path::join(&[&here, &name]), host)?)
            {
                continue;
            }
            if lowered.is_empty() {
                for name in names {
                    lowered.insert(lower(name).into());
                }
            }
            if (lowered.contains(&lower(&name)) || spared.lowered_keep.has(&lower(&entry)))
                && spared.others.ignores_case(below, host)
            {
                continue;
            }
            if (spared.others).may_have_any(below, !spared.keep.is_empty(), host) {
                break;
            }
            self.surplus(&entry, depth)?;
        }
        match source.filter(|_| names.is_empty() && self.steps.rest.len() > before) {
            Some(source) => submodule::require_checked_out(source, &here, host),
            None => Ok(()),
        }
    }

    /// Plans the removal of an entry that is not in the source, sparing kept and managed paths
    /// inside it.
    fn surplus(&mut self, below: &str, depth: usize) -> Result<()> {
        let path = path::join(&[self.top, below]);
        let found = purge::stat_listed(&path, self.host)?.map(|found| found.kind);
        let is_directory = found == Some(FileKind::Directory);
        let is_needed = self.spared.others.needs(below, self.host);
        if is_directory && (is_needed || !self.spared.keep.is_empty()) {
            purge::require_unmounted(&path, self.host)?;
            let before = self.steps.rest.len();
            self.directory(None, &format!("{below}/"), true, depth - 1)?;
            if is_needed || !self.is_emptied(&path, before)? {
                return Ok(());
            }
            self.steps.rest.truncate(before);
        }
        let operation = if is_directory {
            Operation::RemoveTree
        } else {
            Operation::Remove
        };
        self.steps.rest.push(PathChange {
            path,
            found,
            operation,
            attributes: Attributes::default(),
        });
        Ok(())
    }

    /// Whether the steps from index `before` onwards remove everything in the directory `path`.
    fn is_emptied(&self, path: &str, before: usize) -> Result<bool> {
        let steps = self.steps.rest.get(before..).unwrap_or_default();
        let removed = steps.iter().filter(|step| path::parent(&step.path) == path);
        Ok(removed.count() == self.host.list(path)?.len())
    }
}
