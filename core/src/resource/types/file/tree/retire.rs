//! Records the files and links of a copy, and finds those of which its source says nothing.
//!
//! They get the entries of a `file` and a `link`, and are retired by those types. Directories are
//! not recorded.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;

use super::{list, list_source};
use crate::host::{FileKind, Host, IsIgnored};
use crate::resource::retire::{CONTENT, Collector, Declaration, LINK, Ownership};
use crate::resource::system::managed::with_parents;
use crate::resource::system::submodule;
use crate::resource::things::Detail;
use crate::resource::types::file::{File, Source};
use crate::resource::{Ready, Resource};
use crate::text::path;
use crate::value::NameSet;

/// The source of a recorded copy, with the parts in which a missing file does not count as dropped.
pub(crate) struct CopySource {
    /// The `type#name` of the resource.
    pub(crate) id: String,
    /// The directory that it copies to, with a final slash.
    top: String,
    /// Whether the source has no file at all, as after a failed build.
    is_empty: bool,
    /// The relative paths whose content has not come with the site.
    unsent: NameSet,
    /// The patterns of `.ccmignore` that have kept paths out of a bundle.
    ignored: Option<Box<IsIgnored>>,
}

/// Why a file may only seem to have left its source.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SourceGap {
    Empty,
    /// Its directory was partly sent, is a missing submodule, or is listed in `.ccmignore`.
    Unsent,
}

impl File {
    /// The source of a copy whose files are recorded. `purge` removes dropped files itself, and a
    /// seed or a source outside the site may be the only place that has them.
    pub(crate) fn recorded_source(&self) -> Option<&str> {
        let is_recorded = self.is_tree() && self.is_of_site && self.replace && !self.purge;
        let Source(source) = self.source.as_ref().filter(|_| is_recorded)?;
        Some(source)
    }
}

/// Declares the files and links that the source has.
pub(in super::super) fn declare(copy: &File, to: &mut Collector<'_>) {
    let Some(host) = to.host().filter(|_| to.detail == Detail::All) else {
        return;
    };
    let top = to.common().name.trim_end_matches('/');
    // Ignore errors: the copy reports them, and nothing below its top counts as dropped then.
    let _ = list(copy, host, &mut |below, found| {
        let (kind, part): (_, &[&str]) = match found.kind {
            FileKind::Regular => (File::NAME, &[CONTENT]),
            FileKind::Symlink => (LINK, &[]),
            FileKind::Directory | FileKind::Special(_) => return,
        };
        let path = [top, "/", below].concat();
        to.add(Declaration {
            is_copied: true,
            ..Declaration::new(kind, &path, part, Ownership::IfCreated)
        });
    });
}

impl CopySource {
    /// Examines the source of a resource, if that is a recorded copy.
    pub(crate) fn of(copy: &Ready, host: &dyn Host) -> Option<Self> {
        let source = copy.own::<File>()?.recorded_source()?;
        let mut unsent: NameSet = host
            .list_unsent(source)
            .into_iter()
            .map(Into::into)
            .collect();
        let (mut is_empty, mut empty_directories) = (true, BTreeSet::<String>::new());
        // A source that cannot be read counts as empty.
        let _ = list_source(source, host, &mut |below, found| {
            empty_directories.remove(&path::parent(below));
            if found.kind != FileKind::Directory {
                is_empty = false;
            } else if host.is_partly_sent(&path::join(&[source, below]), found.mode) {
                unsent.add(below);
            } else {
                empty_directories.insert(below.into());
            }
        });
        let is_submodule = |below: &String| {
            submodule::listing_of_missing(&path::join(&[source, below]), host).is_some()
        };
        for below in empty_directories.into_iter().filter(is_submodule) {
            unsent.add(&below);
        }
        Some(Self {
            id: copy.id(),
            top: [copy.common.name.trim_end_matches('/'), "/"].concat(),
            is_empty,
            unsent,
            ignored: host.sent_patterns(source).ok().flatten(),
        })
    }

    /// Why the source cannot tell whether the site still has the file at `path`.
    pub(crate) fn gap_at(&self, path: &str) -> Option<SourceGap> {
        let below = path.strip_prefix(&self.top)?;
        if self.is_empty {
            return Some(SourceGap::Empty);
        }
        let is_ignored = |ignored: &IsIgnored| ignored(below, false);
        let is_unsent = with_parents(below).any(|above| self.unsent.contains(above))
            || self.ignored.as_deref().is_some_and(is_ignored);
        is_unsent.then_some(SourceGap::Unsent)
    }
}
