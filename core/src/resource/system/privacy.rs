//! Keeps private things private, for a resource that writes a file and gives it no `mode`.
//!
//! - A new file is closed if its template reads a secret, or if its source is private.
//! - A secret is not written into an existing file that everybody can read. Closing that file could
//!   stop the daemon that reads it. So it is closed only if this run has created it, or is
//!   going to close it. A private `source`, and any private file of the machine, counts as a secret here.
//! - An existing private path is never opened.
//!
//! The rules for secrets hold neither on FAT nor below a directory that others cannot enter, unless
//! the run opens that directory.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::diff::{has_private_mode, is_in_private_directory};
use super::managed::with_parents;
use super::{given_modes, real_path};
use crate::error::{Error, Result};
use crate::host::{Attributes, FileKind, Host, Stat};
use crate::render::Env;
use crate::resource::{Deltas, RunCache};
use crate::text::modes::UsualMode;
use crate::text::{folder, path};
use crate::value::{NameMap, Text};

/// What the content of a file is made of, as far as that decides its mode.
#[derive(Clone, Debug, Default)]
pub(crate) struct Privacy {
    /// Whether a template has read a value of `secrets` or `kvGet`.
    pub(crate) is_secret: bool,
    /// The paths of the sources and templates.
    files: Option<Arc<Vec<Text>>>,
    /// Whether the content is a copy of the one file that `source` names.
    is_copy: bool,
}

/// The mode of a new file.
#[derive(Clone, Copy)]
pub(crate) struct NewMode {
    pub(crate) bits: u32,
    /// Why not everybody can read the file.
    reason: Option<&'static str>,
}

/// The files that resources of this run have created without `mode`, by their last names.
#[derive(Debug, Default)]
pub(crate) struct NewFiles(RefCell<NameMap<Vec<NewFile>>>);

#[derive(Debug)]
struct NewFile {
    path: Text,
    mode: u32,
    /// Whether the resource has named the group.
    has_group: bool,
}

impl Privacy {
    /// Runs an evaluation, and also returns what it has read.
    pub(crate) fn observe<T>(env: &Env<'_>, evaluate: impl FnOnce() -> T) -> (T, Self) {
        let slips = &env.world().slips;
        let (count, outer) = (slips.secret_reads.count(), slips.templates.take());
        let result = evaluate();
        let mut files = slips.templates.replace(outer);
        (slips.secret_reads.files(count).iter()).for_each(|file| files.add(file));
        let privacy = Self {
            is_secret: slips.secret_reads.has_secret(count),
            files: (!files.is_empty()).then(|| Arc::new(files.iter().cloned().collect())),
            is_copy: false,
        };
        (result, privacy)
    }

    /// The privacy of a copy of the file `path`.
    pub(crate) fn of_source(path: &Text) -> Self {
        Self {
            is_secret: false,
            files: Some(Arc::new([path.clone()].into())),
            is_copy: true,
        }
    }

    pub(crate) fn add_file(&mut self, path: &str) {
        Arc::make_mut(self.files.get_or_insert_default()).push(path.into());
    }

    /// Looks for a secret in a text that `resources_jet_file` has printed. The template of that list
    /// has read the secret, for one of its many resources.
    pub(crate) fn search_printed(&mut self, text: &str, env: &Env<'_>) {
        self.is_secret |= env.has_printed_secret(text);
    }

    /// The mode for a new file at `path`. `has_group` says that the resource names its group.
    pub(crate) fn new_mode(
        &self,
        path: &str,
        has_group: bool,
        cache: &RunCache,
        host: &dyn Host,
    ) -> NewMode {
        let mut mode = NewMode {
            bits: USUAL,
            reason: None,
        };
        if let Some(bits) = self.mode_of_private_source(cache, host) {
            (mode.bits, mode.reason) = (bits, Some("its source is private"));
        }
        if self.is_secret && !is_exempt(path, cache, host) {
            return NewMode::of_secret(mode.bits, has_group);
        }
        mode
    }

    /// Whether a diff must not show the content.
    pub(crate) fn is_private(&self, cache: &RunCache, host: &dyn Host) -> bool {
        self.is_secret || self.mode_of_private_source(cache, host).is_some()
    }

    /// Whether the content is made of a secret, or of a file that not everybody can read.
    pub(crate) fn has_private_origin(&self, host: &dyn Host) -> bool {
        let mut files = self.files.iter().flat_map(|all| all.iter());
        self.is_secret || files.any(|file| has_private_mode(file, host))
    }

    /// The mode of the sources that are more private than their manifest. Another difference comes
    /// from the umask of a checkout.
    fn mode_of_private_source(&self, cache: &RunCache, host: &dyn Host) -> Option<u32> {
        let files = self.files.as_ref()?;
        let mode_if_private = |file: &Text| {
            let source = host.stat_target(file).ok()??;
            is_private_source(file, source.mode, cache, host).then_some(source)
        };
        let private = files.iter().filter_map(mode_if_private);
        private.fold(None, |bits, source| {
            Some(bits.unwrap_or(0o777) & source.mode)
        })
    }

    /// Whether the secret is, or would be, in an existing file that everybody can read, and no
    /// resource asks for that.
    pub(crate) fn is_exposed(&self, path: &str, cache: &RunCache, host: &dyn Host) -> bool {
        self.readable_mode(path, cache, host).is_some_and(|mode| {
            !is_exempt(path, cache, host)
                && !given_modes::is_as_given(path, mode, cache, host)
                && !given_modes::decides(path, cache, host)
        })
    }

    /// Whether a later role decides what becomes of the secret. It may give the file a mode, or open
    /// its directory.
    pub(crate) fn needs_later(&self, path: &str, cache: &RunCache, host: &dyn Host) -> bool {
        self.readable_mode(path, cache, host).is_some()
            || (self.is_secret
                && !matches!(host.stat(path), Ok(Some(found)) if found.kind == FileKind::Regular)
                && is_in_private_directory(path, host))
    }

    /// The mode of the file, if the content is secret and that mode lets everybody read.
    fn readable_mode(&self, path: &str, cache: &RunCache, host: &dyn Host) -> Option<u32> {
        let is_secret = self.is_secret || self.private_file(cache, host).is_some();
        let found = is_secret.then(|| host.stat_target(path).ok()?)??;
        (found.kind == FileKind::Regular && found.mode & 0o004 != 0).then_some(found.mode)
    }

    /// The private file whose content counts as a secret. What a template reads of the site may be
    /// closed by accident. The modes of the kernel and of FAT say nothing about the content.
    fn private_file(&self, cache: &RunCache, host: &dyn Host) -> Option<&Text> {
        self.files.iter().flat_map(|all| all.iter()).find(|file| {
            let is_of_machine =
                is_far_from_site(file, cache, host) && !is_named_from_site(file, cache);
            let counts = |source: Stat| {
                source.mode & 0o004 == 0
                    && (is_of_machine || is_private_source(file, source.mode, cache, host))
            };
            (is_of_machine || self.is_copy)
                && !["/sys", "/proc"].iter().any(|top| folder::is_in(file, top))
                && host.stat_target(file).ok().flatten().is_some_and(counts)
                && host.modeless(&path::parent(file)).is_none()
        })
    }

    /// The mode that closes a file which [`Privacy::is_exposed`], if this run has created it, and
    /// nothing has changed its mode since. Also closes a file ahead of a later resource that would do
    /// so, since that one may fail.
    pub(crate) fn closing_mode(
        &self,
        path: &str,
        has_group: bool,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Option<NewMode> {
        let (mode, real) = (
            self.readable_mode(path, cache, host)?,
            real_path::of(path, host).ok()?,
        );
        if given_modes::closes(path, cache, host) && !is_exempt(path, cache, host) {
            return Some(NewMode::of_secret(mode, true));
        }
        let all = cache.run.new_files.0.borrow();
        let namesakes = all.get(path::name(&real))?;
        let find =
            |is_same: &dyn Fn(&str) -> bool| namesakes.iter().rfind(|new| is_same(&new.path));
        let new = find(&|other| other == path).or_else(|| {
            find(&|other| real_path::of(other, host).is_ok_and(|other| other == real))
        })?;
        (new.mode == mode && self.is_exposed(path, cache, host))
            .then(|| NewMode::of_secret(mode, has_group || new.has_group))
    }

    /// Refuses to write the secret into an exposed file that has no [`Privacy::closing_mode`].
    pub(crate) fn require_closable(
        &self,
        path: &str,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<()> {
        match self.closing_mode(path, false, cache, host) {
            Some(_) => Ok(()),
            None => self.require_closed(path, cache, host),
        }
    }

    /// Refuses to write the secret into a file that [`Privacy::is_exposed`].
    pub(crate) fn require_closed(
        &self,
        path: &str,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<()> {
        if !self.is_exposed(path, cache, host) {
            return Ok(());
        }
        Err(Error::invalid(match self.named_file(cache, host) {
            Some(file) => format!(
                "everybody can read {path}, so the content of the private file {file} is not \
                 written: {REMEDY_FOR_FILE}"
            ),
            None => format!("everybody can read {path}, so the secret is not written: {REMEDY}"),
        }))
    }

    /// The warning for a file that needs no change, and [`Privacy::is_exposed`].
    pub(crate) fn warning(&self, path: &str, cache: &RunCache, host: &dyn Host) -> Option<String> {
        if !self.is_exposed(path, cache, host) {
            return None;
        }
        Some(match self.named_file(cache, host) {
            Some(file) => format!(
                "everybody can read the content of the private file {file} in {path}: \
                 {REMEDY_FOR_FILE}"
            ),
            None => format!("everybody can read the secret in {path}: {REMEDY}"),
        })
    }

    /// The file that a message names, if it is the only reason for privacy.
    fn named_file(&self, cache: &RunCache, host: &dyn Host) -> Option<&Text> {
        self.private_file(cache, host).filter(|_| !self.is_secret)
    }
}

impl NewFiles {
    /// Notes that a resource without `mode` has created `path`.
    pub(crate) fn note(&self, path: &str, mode: u32, has_group: bool) {
        let new = NewFile {
            path: path.into(),
            mode,
            has_group,
        };
        self.0.borrow_mut().or_default(path::name(path)).push(new);
    }
}

impl NewMode {
    fn of_secret(bits: u32, has_group: bool) -> Self {
        Self {
            bits: bits & if has_group { 0o750 } else { 0o700 },
            reason: Some("it holds a secret"),
        }
    }

    /// Reports why the file is private. `name` identifies it if the resource has several files.
    pub(crate) fn explain(self, name: &str, deltas: &mut Deltas) {
        if let Some(reason) = self.reason {
            let of = if name.is_empty() { "" } else { " of " };
            let text = format!("mode {:04o}{of}{name}, since {reason}", self.bits);
            deltas.act("set", &text);
        }
    }
}

/// `mode` without the access that it would add, if the path `found` is private.
pub(crate) fn unopened(mode: u32, found: &Stat) -> u32 {
    unopened_bits(mode, found.mode, found.kind == FileKind::Directory)
}

/// The mode that a copy gives a file with the mode `found`. It opens no private file, and gives
/// the group and others no write permission that they lack.
pub(crate) fn over_file(mode: u32, found: u32) -> u32 {
    unopened_bits(mode, found, false) & (found | !0o022)
}

/// As [`unopened`], for a path with the mode `found`.
fn unopened_bits(mode: u32, found: u32, is_directory: bool) -> u32 {
    let denied = if is_directory { 0o055 } else { 0o044 } & !found;
    if denied & 0o007 == 0 || denied & mode == 0 {
        return mode;
    }
    // A file gets no r or w, and x only for its owner and for those who can already read it.
    let added = if is_directory {
        0o700
    } else {
        0o100 | (found >> 2 & 0o011)
    };
    mode & (0o7000 | found | added)
}

/// Gives `wanted` the mode for a new path. If that replaces a symlink to a private path, it is as
/// private, and the same users can read it.
pub(crate) fn in_place_of_link(
    path: &str,
    mode: u32,
    mut wanted: Attributes,
    host: &dyn Host,
) -> Attributes {
    wanted.mode = Some(mode);
    if let Ok(Some(target)) = host.stat_target(path)
        && target.mode & 0o004 == 0
    {
        wanted.mode = Some(unopened(mode, &target) | (mode & 0o700));
        // Otherwise a user could get the content by planting a symlink to a file of their own.
        if host.current().0 == 0 && real_path::trusted(path, host).is_ok() {
            wanted.uid = wanted.uid.or(Some(target.uid));
            wanted.gid = wanted.gid.or(Some(target.gid));
        }
    }
    wanted
}

/// The usual mode beside the running manifest. Without a file, it is the mode that a new one would
/// get.
pub(crate) fn usual_mode(cache: &RunCache, host: &dyn Host) -> UsualMode {
    let manifests = cache.run.manifests.borrow();
    let world = manifests.running.last().map(|manifest| &manifest.world);
    let found = world.and_then(|world| world.usual_mode(host));
    found.unwrap_or_else(|| UsualMode(USUAL & !host.umask()))
}

/// The usual mode for a source, which may lie outside the site.
pub(crate) fn usual_mode_at(source: &str, cache: &RunCache, host: &dyn Host) -> UsualMode {
    match usual_mode(cache, host) {
        usual if usual.0 == USUAL || !is_far_from_site(source, cache, host) => usual,
        _ => UsualMode::OF_MACHINE,
    }
}

/// Whether a source with this `mode` is private on purpose.
fn is_private_source(source: &str, mode: u32, cache: &RunCache, host: &dyn Host) -> bool {
    // Most sources are readable for all, whatever their manifest has.
    UsualMode::OF_MACHINE.is_private(mode) && usual_mode_at(source, cache, host).is_private(mode)
}

/// Whether a file cannot have come with the checkout of a running manifest.
fn is_far_from_site(file: &str, cache: &RunCache, host: &dyn Host) -> bool {
    let manifests = cache.run.manifests.borrow();
    let all = manifests.running.iter();
    let answers = all.filter_map(|manifest| manifest.world.slips.is_near_manifest(file, host));
    answers.max() == Some(false)
}

/// Whether a running manifest has named the file, or a directory above it, by a path with `..`.
fn is_named_from_site(file: &str, cache: &RunCache) -> bool {
    cache.run.manifests.borrow().running.iter().any(|manifest| {
        let above = manifest.world.slips.above.borrow();
        with_parents(file).any(|path| above.contains(path))
    })
}

fn is_exempt(path: &str, cache: &RunCache, host: &dyn Host) -> bool {
    let real = real_path::of(path, host).unwrap_or_else(|_| path.into());
    let stays_private = |directory: &str| {
        matches!(host.stat(directory), Ok(Some(found)) if found.mode & 0o001 == 0)
            && !given_modes::may_open(directory, cache, host)
    };
    let mut above = with_parents(&real).skip(1).filter(|up| !up.is_empty());
    above.any(stays_private) || host.modeless(&path::parent(path)).is_some()
}

/// The mode of a new file that is not private.
pub(crate) const USUAL: u32 = 0o644;

const REMEDY: &str = "give that path a `mode` with `file`, such as \"0600\", or \"0640\" and the \
    `group` of its reader. \"0644\" keeps it readable";
const REMEDY_FOR_FILE: &str = "if it is no secret, open that file with `chmod a+r`, or give the path \
    `mode: \"0644\"` with `file`. Otherwise give it \"0600\", or \"0640\" and the `group` of its reader";
