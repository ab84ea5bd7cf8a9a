//! The shared editor for text files that other programs also modify, such as `/etc/fstab`.
//!
//! A type supplies a function from the old bytes to the new ones, or a [`Revision`] of the parsed
//! file. Symlinks, locks, attributes, diffs and warnings are handled here, so that they are the same
//! in every type. The file is read again under the lock, so that a change by somebody else is kept.

use alloc::boxed::Box;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::any::Any;
use core::ops::Range;

use super::diff::{self, Difference, FileChange, Side};
use super::document::{Document, Prepared, Revision};
use super::paths::{make_parents, written_in_place};
use super::real_path;
use crate::error::{Error, Result};
use crate::host::{self, Attributes, Check, Content, FileKind, Host, Written};
use crate::resource::{Done, RunCache};
use crate::text::pieces::Pieces;

/// A text file, which need not exist.
#[derive(Clone, Debug)]
pub(crate) struct TextFile {
    /// The file's path, resolved if its last component is a symlink.
    pub(crate) path: String,
    /// Whether the file existed when it was looked up.
    pub(crate) exists: bool,
    /// The attributes of a new file.
    pub(crate) attributes: Attributes,
    /// Whether an existing file gets the attributes too. Otherwise it keeps its own.
    pub(crate) sets_attributes: bool,
    /// Whether other programs wait for the file's lock and then replace the file, as `uci commit`
    /// does. As with that command, a batch applies either all its changes to such a file or none.
    pub(crate) is_shared: bool,
    /// Whether the code that edits the file requires LF line endings.
    pub(crate) needs_lf: bool,
    /// Whether the file's advisory lock is held while writing.
    pub(crate) takes_lock: bool,
}

/// Makes the new content of a file from the old one. A missing file is empty.
pub(crate) type Edit<'a> = dyn Fn(&[u8]) -> Result<Vec<u8>> + 'a;

/// The edits that one resource needs, in one or more files.
#[derive(Default)]
pub(crate) struct Edits<'a>(Vec<(TextFile, Revision<'a>)>);

impl TextFile {
    /// Looks a file up. A symlink is followed if only root or this user could have made it.
    pub(crate) fn at(path: &str, host: &dyn Host) -> Result<Self> {
        let (path, found) = match host.stat(path)? {
            Some(link) if link.kind == FileKind::Symlink => {
                (real_path::trusted(path, host)?, host.stat_target(path)?)
            }
            found => (path.into(), found),
        };
        Ok(Self {
            path,
            exists: found.is_some(),
            attributes: Attributes::of_mode(0o644),
            sets_attributes: false,
            is_shared: false,
            needs_lf: true,
            takes_lock: true,
        })
    }

    /// Describes the file at `path`, which must not be a symlink. `attributes` also apply to an
    /// existing file, any line endings are accepted, and no lock is taken.
    pub(crate) fn of_any_bytes(path: &str, exists: bool, attributes: Attributes) -> Self {
        Self {
            path: path.into(),
            exists,
            attributes,
            sets_attributes: true,
            is_shared: false,
            needs_lf: false,
            takes_lock: false,
        }
    }

    /// The content; empty if the file does not exist.
    pub(crate) fn read(&self, host: &dyn Host) -> Result<Vec<u8>> {
        if host.stat(&self.path)?.is_none() {
            return Ok(Vec::new());
        }
        let content = host.read_unfollowed(&self.path, LARGEST)?;
        // Reject CR-only line endings. The file would be read as one line, so changing one entry
        // would drop all the others.
        let inner = content.trim_ascii_end();
        if self.needs_lf && !inner.contains(&b'\n') && inner.contains(&b'\r') {
            let text = format!(
                "the lines of {} end with CR alone: convert them to LF",
                self.path
            );
            return Err(Error::invalid(text));
        }
        Ok(content)
    }

    /// Returns the content parsed with `parse`, from the cache if possible. Use this for files with
    /// many entries, where [`TextFile::differs`] is too slow.
    pub(crate) fn parsed<T: Any>(
        &self,
        cache: &RunCache,
        host: &dyn Host,
        parse: &dyn Fn(&[u8]) -> Result<T>,
    ) -> Result<Rc<T>> {
        let read = || self.read(host);
        cache.files.get(&self.path, host, &read, &|it| parse(it))
    }

    /// Like [`TextFile::parsed`], but for an editable format. The result includes edits that have
    /// not been written yet.
    pub(crate) fn document<T: Document>(&self, cache: &RunCache, host: &dyn Host) -> Result<Rc<T>> {
        cache.document_from(&self.path, &|| self.read(host), host)
    }

    /// Whether an edit would change the content.
    pub(crate) fn differs(&self, edit: &Edit<'_>, host: &dyn Host) -> Result<bool> {
        let old = self.read(host)?;
        Ok(edit(&old)? != old)
    }

    /// The diff that `edit` would produce. `None` if it changes nothing or fails. The content is
    /// hidden unless the file is world-readable.
    pub(crate) fn difference(&self, edit: &Edit<'_>, host: &dyn Host) -> Option<Difference> {
        let old = self.read(host).ok()?;
        let new = edit(&old).ok().filter(|new| *new != old)?;
        Some(self.difference_of(Side::of_text(&old), Side::of_text(&new), host))
    }

    /// As [`TextFile::difference`], for an edit that puts `new` in place of some of the file's
    /// `pieces`. [`Difference::of_excerpt`] explains `known`.
    pub(crate) fn difference_in(
        &self,
        pieces: &Pieces,
        replaced: Range<usize>,
        new: &[u8],
        known: Option<&str>,
        host: &dyn Host,
    ) -> Difference {
        let excerpt = pieces.excerpt(replaced.clone(), new, diff::LARGEST);
        let excerpt = excerpt.filter(|_| self.exists);
        let near =
            excerpt.and_then(|it| Difference::of_excerpt(&self.path, &it, known, false, host));
        near.unwrap_or_else(|| {
            let old = Side::of_text(&pieces.text());
            self.difference_of(old, Side::of_text(&pieces.with(replaced, new)), host)
        })
    }

    fn difference_of(&self, old: Side, new: Side, host: &dyn Host) -> Difference {
        let old = if self.exists { old } else { Side::Missing };
        let is_private = !self.exists && self.attributes.mode.is_none_or(|mode| mode & 0o004 == 0);
        FileChange::new(&self.path, old, new, is_private, host).into()
    }

    /// Applies `edit` and writes the file immediately, without a draft. Returns any warnings.
    pub(crate) fn write(&self, edit: &Edit<'_>, host: &mut dyn Host) -> Result<Vec<String>> {
        self.replace(&|old| edit(old.unwrap_or_default()), None, host)
    }

    /// Changes the file or its draft, if `check` accepts the result. Returns warnings.
    pub(crate) fn change(
        &self,
        revision: &Revision<'_>,
        check: Option<&Check<'_>>,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Result<Vec<String>> {
        cache.drafts.check_refusal(&self.path)?;
        if cache.drafts.is_open() {
            (cache.drafts).change(self, (revision, check), &cache.files, host)?;
            return Ok(Vec::new());
        }
        let read = || self.read(host);
        let (base, mut document) = cache.files.take(&self.path, revision, host, &read)?;
        revision.change(&mut document)?;
        let prepared = Prepared::of(base, document);
        let edit = |old: Option<&[u8]>| {
            let old = old.unwrap_or_default();
            prepared.take(old).map_or_else(|| revision.apply(old), Ok)
        };
        let mut warnings = self.replace(&edit, check, host)?;
        // Repeat the edit if it was overwritten: a program that was waiting for the old file's lock
        // works from the old content.
        for _ in 0..RETRIES {
            if !self.is_shared || !self.differs(&|old| revision.apply(old), host)? {
                break;
            }
            warnings = self.replace(&edit, check, host)?;
        }
        Ok(warnings)
    }

    /// Makes the directories that a new file needs. Returns the attributes to set.
    pub(super) fn prepare(&self, host: &mut dyn Host) -> Result<Attributes> {
        if host.stat(&self.path)?.is_some() {
            return Ok(self.attributes_of_existing());
        }
        make_parents(&self.path, &Attributes::of_mode(0o755), host)?;
        Ok(self.attributes)
    }

    pub(super) fn attributes_of_existing(&self) -> Attributes {
        if self.sets_attributes {
            self.attributes
        } else {
            Attributes::default()
        }
    }

    /// Writes the file under its lock, and returns warnings.
    pub(super) fn replace(
        &self,
        edit: &host::Edit<'_>,
        check: Option<&Check<'_>>,
        host: &mut dyn Host,
    ) -> Result<Vec<String>> {
        let (path, attributes) = (&*self.path, self.prepare(host)?);
        let mut warnings = Vec::new();
        // Any reader of the file can hold its lock, so a timeout is only a warning.
        let lock = self.takes_lock.then(|| host.lock_file(path));
        let lock = lock.unwrap_or(Ok(None)).unwrap_or_else(|error| {
            warnings.push(format!("{error}; it was changed without the lock"));
            None
        });
        let edit = |old: Option<&[u8]>| readable(path, edit(old)?);
        if host.write_checked(path, Content::Edited(&edit), &attributes, check)? == Written::InPlace
        {
            warnings.push(written_in_place(path));
        }
        if let Some(lock) = lock.filter(|_| self.is_shared) {
            lock.yield_to_waiters();
        }
        Ok(warnings)
    }
}

impl<'a> Edits<'a> {
    /// Adds an edit, unless one is already queued for the file. Several paths can resolve to the
    /// same file.
    pub(crate) fn add(&mut self, file: TextFile, edit: Box<Edit<'a>>) {
        self.revise(file, Revision::of_bytes(edit));
    }

    /// As [`Edits::add`], for a parsed file.
    pub(crate) fn revise(&mut self, file: TextFile, revision: Revision<'a>) {
        if self.0.iter().all(|(known, _)| known.path != file.path) {
            self.0.push((file, revision));
        }
    }

    /// Queues `edit` if it would change `file`. The check reads and edits the whole file, so use
    /// this only for small files.
    pub(crate) fn add_if_needed(
        &mut self,
        file: TextFile,
        edit: Box<Edit<'a>>,
        host: &dyn Host,
    ) -> Result<()> {
        if file.differs(&*edit, host)? {
            self.add(file, edit);
        }
        Ok(())
    }

    /// The paths of the files that are edited.
    pub(crate) fn paths(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|(file, _)| &*file.path)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn difference(&self, host: &dyn Host) -> Difference {
        let each = self
            .0
            .iter()
            .filter_map(|(file, revision)| file.difference(&|old| revision.apply(old), host));
        Difference::joined(each.collect())
    }

    pub(crate) fn write(&self, cache: &RunCache, host: &mut dyn Host) -> Result<Done> {
        let mut done = Done::default();
        for (file, revision) in &self.0 {
            done.warnings
                .extend(file.change(revision, None, cache, host)?);
        }
        Ok(done)
    }
}

/// Reads the file at `path`, following symlinks, for callers that do not edit it. Returns no bytes
/// if it is missing or not a regular file, as with a link to `/dev/null`.
pub(crate) fn read(path: &str, host: &dyn Host) -> Result<Vec<u8>> {
    match host.stat_target(path)? {
        Some(found) if found.kind == FileKind::Regular => host.read(path, LARGEST),
        _ => Ok(Vec::new()),
    }
}

/// Returns the new content of a file, or fails if it is too large for a later run to read.
pub(crate) fn readable(path: &str, content: Vec<u8>) -> Result<Vec<u8>> {
    if content.len() as u64 > LARGEST {
        let text = format!("{path} would be larger than the limit of {LARGEST} bytes");
        return Err(Error::limit(text));
    }
    Ok(content)
}

/// The largest file that is read.
const LARGEST: u64 = 16 << 20;
/// The maximum number of retries when another program overwrites an edit.
const RETRIES: usize = 20;
