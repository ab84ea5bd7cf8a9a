//! Buffers file edits in memory as *drafts*, so that a file edited by many resources is written
//! once.
//!
//! While the drafts are open, [`TextFile::change`] changes a draft instead of the file, and a
//! [`Preview`] of the machine shows the drafts in place of their files. The engine chooses the
//! resources, and closes the drafts after the last one.
//!
//! Kernel parameters are set and file systems are mounted one by one, before the write. The drafts
//! are written early before a mount of `/` or in `/etc`, and before a remount with `ro`. A file
//! with setuid or setgid is written for each `into`. If a file of `uci` cannot be written, all its
//! changes fail.

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};
use core::fmt;

use super::document::{Bytes, Document, Plain, Prepared, Revision};
use super::parsed::ParsedFiles;
use super::real_path;
use super::text_file::TextFile;
use crate::error::{Error, Result};
use crate::host::{Attributes, Check, FileKind, Host, Stat};
use crate::text::path;
use crate::value::NameMap;

mod preview;

pub(crate) use preview::Preview;

/// The files that were changed and are yet to be written.
#[derive(Default)]
pub(crate) struct Drafts {
    is_open: Cell<bool>,
    /// The drafts, in the order in which they will be written.
    files: RefCell<Vec<Draft>>,
    /// The index of the file that the current resource has changed last.
    latest: Cell<Option<usize>>,
    /// What the current resource has done.
    effects: Cell<Effects>,
    /// The number of edits to the drafts so far. It serves as the version of any file that has a
    /// draft.
    changes: Cell<u64>,
    /// A cache from each path that was looked up to its symlink-free form.
    real_paths: RefCell<NameMap<String>>,
    /// The actions to run after the files are written.
    after_write: RefCell<Vec<Box<AfterWrite>>>,
    report: RefCell<Report>,
    /// See [`Drafts::refusing`].
    refusal: RefCell<Option<Refusal>>,
}

type AfterWrite = dyn FnOnce(&mut dyn Host) -> Result<()>;

struct Draft {
    file: TextFile,
    /// The path without symlinks.
    real: String,
    /// The content that the changes have started from.
    base: Bytes,
    document: Rc<dyn Document>,
    /// The file's metadata before the changes, or the default metadata for a new file.
    status: Stat,
}

/// What the step of a resource has changed.
#[derive(Clone, Copy, Default)]
pub(crate) struct Effects {
    pub(crate) on_draft: bool,
    pub(crate) on_machine: bool,
    /// Whether the step has caused the earlier drafts to be written.
    pub(crate) on_earlier: bool,
}

/// The result of writing the drafts.
#[derive(Default)]
pub(crate) struct Report {
    pub(crate) warnings: Vec<String>,
    /// Whether the changes of some file were not written.
    pub(crate) has_failed: bool,
    /// Whether a file was changed although the write has failed.
    pub(crate) has_reached_disk: bool,
    /// The cause of the failure; `None` if another program has changed the file.
    pub(crate) error: Option<Error>,
    pub(crate) refusal: Option<Refusal>,
}

/// The write error of a file whose changes must be written together or not at all.
#[derive(Clone)]
pub(crate) struct Refusal(String, Rc<Error>);

impl Drafts {
    /// Starts buffering changes in memory.
    pub(crate) fn open(&self) {
        self.is_open.set(true);
        self.effects.take();
    }

    pub(crate) fn is_open(&self) -> bool {
        self.is_open.get()
    }

    /// Whether there is a change that may not be on the disk.
    pub(crate) fn has_changes(&self) -> bool {
        !self.files.borrow().is_empty() || self.has_failed()
    }

    /// Returns what the current resource has changed, and resets that for the next resource.
    pub(crate) fn take_effects(&self) -> Effects {
        self.latest.take();
        self.effects.take()
    }

    fn note(&self, effect: fn(&mut Effects)) {
        let mut effects = self.effects.get();
        effect(&mut effects);
        self.effects.set(effects);
    }

    /// Writes all drafts immediately, for an operation that needs them on disk.
    ///
    /// # Errors
    /// When a file was not written. The engine then applies the resource again.
    pub(crate) fn write_now(&self, host: &mut dyn Host) -> Result<()> {
        self.write(host);
        if self.has_failed() {
            return Err(Error::invalid(
                "changes that earlier resources made to the file could not be written",
            ));
        }
        self.note(|it| it.on_earlier = true);
        Ok(())
    }

    /// Drops the changes, which then count as failed.
    pub(crate) fn discard(&self) {
        self.files.take();
        self.after_write.take();
        self.report.borrow_mut().has_failed = true;
    }

    /// Writes the files. From now on, changes are written at once.
    pub(crate) fn close(&self, host: &mut dyn Host) -> Report {
        self.write(host);
        self.is_open.set(false);
        self.real_paths.take();
        self.report.take()
    }

    /// Runs `call`. While it runs, every change to the file named in `refusal` fails with the
    /// stored error.
    pub(crate) fn refusing<T>(&self, refusal: Option<Refusal>, call: impl FnOnce() -> T) -> T {
        self.refusal.replace(refusal);
        let result = call();
        self.refusal.take();
        result
    }

    pub(super) fn check_refusal(&self, path: &str) -> Result<()> {
        match &*self.refusal.borrow() {
            Some(Refusal(refused, error)) if refused == path => Err(error.copy()),
            _ => Ok(()),
        }
    }

    /// Runs `action` after the pending drafts are written, or immediately if there are none.
    pub(crate) fn after_writing(&self, action: Box<AfterWrite>, host: &mut dyn Host) -> Result<()> {
        if self.files.borrow().is_empty() {
            return action(host);
        }
        self.after_write.borrow_mut().push(action);
        Ok(())
    }

    /// The parsed content of the draft for `path`, following symlinks. `None` if the file has no
    /// draft.
    pub(crate) fn document(&self, path: &str, host: &dyn Host) -> Option<Rc<dyn Document>> {
        let at = self.find(path, true, host)?;
        Some(self.files.borrow().get(at)?.document.clone())
    }

    /// Changes the draft of a file, if `check` accepts the result.
    pub(super) fn change(
        &self,
        file: &TextFile,
        (revision, check): (&Revision<'_>, Option<&Check<'_>>),
        cache: &ParsedFiles,
        host: &mut dyn Host,
    ) -> Result<()> {
        // Take the draft out of the list during the change, so that the host shows the real file.
        let found = self.find(&file.path, false, host);
        let mut draft = match found {
            Some(at) => self.files.borrow_mut().remove(at),
            None => Draft::begin(file, revision, cache, host)?,
        };
        let result = draft.change(file, revision, check, host);
        let mut files = self.files.borrow_mut();
        // Files must be written in the order in which the current resource has changed them.
        let is_in_order = |at: &usize| self.latest.get().is_none_or(|latest| latest <= *at);
        let at = found.filter(is_in_order).unwrap_or(files.len());
        if result.is_ok() || found.is_some() {
            files.insert(at, draft);
            self.latest.set(Some(at));
            self.changes.set(self.changes.get() + 1);
        }
        result.inspect(|()| self.note(|it| it.on_draft = true))
    }

    /// The index of the draft for `path`. `follows` says whether a symlink in the last path
    /// component is followed.
    fn find(&self, path: &str, follows: bool, host: &dyn Host) -> Option<usize> {
        let position = |is_it: &dyn Fn(&Draft) -> bool| self.files.borrow().iter().position(is_it);
        if let Some(at) = position(&|draft| draft.file.path == path) {
            return Some(at);
        }
        let name = path::name(path);
        position(&|draft| follows || path::name(&draft.real) == name)?;
        if !path::is_absolute(path) {
            // Compare name and directory: a new file has no inode yet.
            let is_beside =
                |real: &str| host.is_same_inode(&path::parent(path), &path::parent(real));
            return position(&|draft| {
                (path::name(&draft.real) == name && is_beside(&draft.real))
                    || (follows && host.is_same_inode(path, &draft.real))
            });
        }
        let real = if follows {
            self.real(path, host)?
        } else {
            path::join(&[&self.real(&path::parent(path), host)?, name])
        };
        position(&|draft| draft.real == real)
    }

    fn real(&self, path: &str, host: &dyn Host) -> Option<String> {
        if let Some(real) = self.real_paths.borrow().get(path) {
            return Some(real.clone());
        }
        let real = real_path::of(path, host).ok()?;
        self.real_paths
            .borrow_mut()
            .insert(path.into(), real.clone());
        Some(real)
    }

    fn has_failed(&self) -> bool {
        self.report.borrow().has_failed
    }

    /// Writes all drafts in their order, up to the first failure.
    fn write(&self, host: &mut dyn Host) {
        let (files, after_write) = (self.files.take(), self.after_write.take());
        self.latest.take();
        let mut report = self.report.take();
        let write = || {
            for draft in files {
                if !draft.write(&mut report, host)? {
                    return Ok(false);
                }
            }
            after_write
                .into_iter()
                .try_for_each(|action| action(host))?;
            Ok(true)
        };
        let written: Result<bool> = write();
        if !matches!(written, Ok(true)) {
            (report.has_failed, report.error) = (true, written.err());
        }
        report.has_reached_disk &= report.has_failed;
        self.report.replace(report);
    }
}

impl Draft {
    fn begin(
        file: &TextFile,
        revision: &Revision<'_>,
        cache: &ParsedFiles,
        host: &mut dyn Host,
    ) -> Result<Self> {
        let (base, document) = cache.take(&file.path, revision, host, &|| file.read(host))?;
        let found = host.stat(&file.path)?;
        let attributes = file.prepare(host)?;
        let real = real_path::of(&file.path, host)?;
        Ok(Self {
            file: TextFile {
                exists: found.is_some(),
                attributes,
                sets_attributes: true,
                ..file.clone()
            },
            status: found.map_or_else(|| new_status(&real, host), Ok)?,
            real,
            base,
            document,
        })
    }

    fn change(
        &mut self,
        file: &TextFile,
        revision: &Revision<'_>,
        check: Option<&Check<'_>>,
        host: &mut dyn Host,
    ) -> Result<()> {
        let (old, new) = (self.file.attributes, file.attributes_of_existing());
        let attributes = Attributes {
            uid: new.uid.or(old.uid),
            gid: new.gid.or(old.gid),
            mode: new.mode.or(old.mode),
        };
        let before = check.map(|_| self.document.to_bytes());
        revision.change(&mut self.document)?;
        if let Some((check, before)) = check.zip(before) {
            let new = self.document.to_bytes();
            // Keep the journal from saving the file during this check. It is saved when it is
            // written, so that the backup includes other programs' changes up to then.
            host.journal().inspect(|it| it.pass_over(&self.file.path));
            host.check_content(&self.file.path, &new, &attributes, check)
                .inspect_err(|_| self.document = Rc::new(Plain(Rc::new(before))))?;
        }
        self.file.attributes = attributes;
        self.file.takes_lock |= file.takes_lock;
        self.file.is_shared |= file.is_shared;
        self.status.modified = host.now();
        Ok(())
    }

    /// The metadata that the file will have once the draft is written.
    fn status(&self) -> Stat {
        let (old, new) = (&self.status, self.file.attributes);
        Stat {
            mode: new.mode.unwrap_or(old.mode),
            uid: new.uid.unwrap_or(old.uid),
            gid: new.gid.unwrap_or(old.gid),
            size: self.document.size() as u64,
            ..*old
        }
    }

    /// Writes the file and verifies it. Returns `false` if another program changed it before or
    /// after the write, or if its attributes were not applied.
    fn write(self, report: &mut Report, host: &mut dyn Host) -> Result<bool> {
        let (file, prepared) = (self.file, Prepared::of(self.base, self.document));
        let (digest, is_overtaken) = (prepared.digest(), Cell::new(false));
        let edit = |old: Option<&[u8]>| {
            let new = prepared.take(old.unwrap_or_default());
            new.filter(|_| old.is_some() == file.exists).ok_or_else(|| {
                is_overtaken.set(true);
                Error::invalid("another program has changed the file")
            })
        };
        let result = file.replace(&edit, None, host);
        if is_overtaken.get() {
            return Ok(false);
        }
        // Check the content even after an error: a write can fail at the flush, when the file
        // already has the new content.
        let has_content = host.digest(&file.path).is_ok_and(|it| it == digest);
        report.has_reached_disk |= has_content || result.is_ok();
        let warnings = result.inspect_err(|error| {
            let refusal = || Refusal(file.path.clone(), Rc::new(error.copy()));
            report.refusal = file.is_shared.then(refusal);
        })?;
        report.warnings.extend(warnings);
        let Attributes { uid, gid, mode } = file.attributes;
        let has_attributes = |found: Stat| {
            let pairs = [(uid, found.uid), (gid, found.gid), (mode, found.mode)];
            let is_set =
                |(wanted, found): &(Option<u32>, u32)| wanted.is_none_or(|it| it == *found);
            pairs.iter().all(is_set)
        };
        Ok(has_content && host.stat(&file.path)?.is_some_and(has_attributes))
    }
}

/// The metadata that a new file gets if no attributes are specified.
fn new_status(path: &str, host: &dyn Host) -> Result<Stat> {
    const SETGID: u32 = 0o2000;
    let (uid, gid) = host.current();
    let directory = host.stat_target(&path::parent(path))?;
    let inherited = directory.filter(|it| it.mode & SETGID != 0);
    Ok(Stat {
        kind: FileKind::Regular,
        mode: 0o600,
        uid,
        gid: inherited.map_or(gid, |it| it.gid),
        size: 0,
        modified: host.now(),
    })
}

impl fmt::Debug for Drafts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Drafts")
    }
}
