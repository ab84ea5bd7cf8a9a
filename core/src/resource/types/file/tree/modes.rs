//! The mode, owner and group of each path of a copy. The table in the reference of `file` has the
//! rules.
//!
//! Without `mode`, a path takes what its author has chosen in the source, but not what the umask of
//! the checkout has given it. A private path is never opened.
//!
//! A file keeps the setuid and setgid of its source only if the copy has the same owner and group,
//! and no other user can replace the source. If those bits have not travelled, such a copy fails.

use alloc::format;
use alloc::string::String;

use super::compare::{Entry, Target, is_directory};
use crate::error::{Error, Result};
use crate::host::{Attributes, FileKind, Host, PathChange, Stat};
use crate::resource::RunCache;
use crate::resource::system::diff::is_in_private_directory;
use crate::resource::system::owner::{Inherited, SETGID};
use crate::resource::system::setuid::{self, Dropped, Ids};
use crate::resource::system::{given_modes, privacy};
use crate::resource::types::file::{File, Source, number};
use crate::text::modes::{STICKY, UsualMode};
use crate::text::{folder, path};

/// Decides the attributes of the paths of one copy.
pub(super) struct Modes<'a> {
    wanted: &'a File,
    /// The owner and group that the resource names.
    owner: Attributes,
    usual: UsualMode,
    /// Whether the existing directories below the top are the machine's own.
    is_onto_system: bool,
    dropped: Dropped,
    /// The directory of the latest new path, and what it passes on.
    inherited: Option<(String, Inherited)>,
    cache: &'a RunCache,
    host: &'a dyn Host,
}

impl<'a> Modes<'a> {
    pub(super) fn new(
        wanted: &'a File,
        target: Target<'_>,
        cache: &'a RunCache,
        host: &'a dyn Host,
    ) -> Result<Self> {
        let (usual, dropped) = match &wanted.source {
            Some(Source(source)) => (
                privacy::usual_mode_at(source, cache, host),
                Dropped::in_folder(source, &cache.run.managed, host)?,
            ),
            None => (UsualMode::OF_MACHINE, Dropped::default()),
        };
        Ok(Self {
            wanted,
            owner: Attributes {
                uid: number(wanted.owner.as_deref(), |name| host.user(name))?,
                gid: number(wanted.group.as_deref(), |name| host.group(name))?,
                mode: None,
            },
            usual,
            is_onto_system: is_system(target.name) || is_system(target.top),
            dropped,
            inherited: None,
            cache,
            host,
        })
    }

    /// The attributes that a path must have after the copy.
    pub(super) fn of(&mut self, entry: &Entry<'_>) -> Result<Attributes> {
        let attributes = match entry.found {
            Some(found) if is_directory(found) => self.over_directory(entry, found)?,
            Some(found) if found.kind != FileKind::Symlink => self.over_file(entry, found)?,
            Some(_) | None => self.of_new(entry)?,
        };
        let loses_ids = |ids: Ids| ids == self.ids_of_copy(entry, &attributes);
        if self.wanted.mode.is_none() && self.dropped.ids_of(entry.below).is_some_and(loses_ids) {
            return Err(setuid::refusal(entry.from).about("source"));
        }
        Ok(attributes)
    }

    /// What the resource names for an existing file that `replace: false` spares.
    pub(super) fn of_spared(&self, entry: &Entry<'_>) -> Attributes {
        let is_file = |stat: &Stat| stat.kind == FileKind::Regular;
        if !is_file(entry.source) || !entry.found.is_some_and(is_file) {
            return Attributes::default();
        }
        let mode = (self.wanted.mode).map(|_| mode_of_copy(self.wanted, entry.source));
        Attributes { mode, ..self.owner }
    }

    /// The attributes of a path that is missing, or is a symlink.
    fn of_new(&mut self, entry: &Entry<'_>) -> Result<Attributes> {
        let (kind, is_over_link) = (entry.source.kind, entry.found.is_some());
        let inherited = match kind {
            FileKind::Symlink if is_over_link => Inherited::default(),
            _ => self.inherited(entry.path)?,
        };
        let owner = inherited.owning(self.owner);
        let mut mode = self.of_source(entry, &owner);
        if self.wanted.mode.is_none() && kind == FileKind::Directory {
            mode |= inherited.setgid;
        } else if self.wanted.mode.is_none() && kind == FileKind::Regular && is_over_link {
            // Another owner must not get the setuid of the source.
            let plain = mode & 0o1777;
            let kept = privacy::in_place_of_link(entry.path, plain, self.owner, self.host);
            if (kept.mode, kept.uid) != (Some(plain), self.owner.uid) {
                return Ok(inherited.owning(kept));
            }
        }
        let mode = Some(mode);
        Ok(Attributes { mode, ..owner })
    }

    fn over_file(&self, entry: &Entry<'_>, found: &Stat) -> Result<Attributes> {
        let mut mode = self.of_source(entry, &self.owner);
        if self.wanted.mode.is_none() {
            // A `file` may ask for the write permission that the umask has given the source.
            if mode != found.mode
                && entry.source.mode == found.mode
                && given_modes::is_as_given(entry.path, found.mode, self.cache, self.host)
            {
                mode = found.mode;
            }
            mode = privacy::over_file(mode, self.after_new_owner(entry, found)?.mode);
        }
        let mode = Some(mode);
        Ok(Attributes { mode, ..self.owner })
    }

    fn over_directory(&self, entry: &Entry<'_>, found: &Stat) -> Result<Attributes> {
        let (source, mut attributes) = (entry.source, self.owner);
        if self.is_onto_system {
            attributes = Attributes::default();
        }
        attributes.mode = if self.wanted.mode.is_some() {
            (!self.is_onto_system).then(|| mode_of_copy(self.wanted, source))
        } else if source.mode & STICKY != 0 {
            let found = self.after_new_owner(entry, found)?;
            let mode = privacy::unopened(source.mode | found.mode & SETGID, &found);
            let kept = if is_system(entry.path) {
                found.mode
            } else {
                0o022
            };
            Some(mode & (kept | !0o022))
        } else if found.mode & STICKY == 0 && self.is_relied_on(entry)? {
            Some(self.after_new_owner(entry, found)?.mode & (source.mode | 0o7700))
        } else {
            None
        };
        Ok(attributes)
    }

    /// Whether a source directory is private, and has an entry that is not. A directory whose entries
    /// are all private may come from a pull under a second umask.
    fn is_relied_on(&self, directory: &Entry<'_>) -> Result<bool> {
        if !self.usual.is_private(directory.source.mode) {
            return Ok(false);
        }
        for name in self.host.list(directory.from)? {
            let found = self.host.stat(&path::join(&[directory.from, &name]))?;
            // A directory with 0711 is private, and still lets other users reach its files.
            let is_public = |found: Stat| {
                found.kind != FileKind::Symlink
                    && (!self.usual.is_private(found.mode) || found.mode & 0o005 != 0)
            };
            if found.is_some_and(is_public) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// A user's ACL goes with that owner, and its mask must not pass to the group.
    fn after_new_owner(&self, entry: &Entry<'_>, found: &Stat) -> Result<Stat> {
        let mut found = found.clone();
        if found.uid != 0 && self.owner.uid.is_some_and(|uid| uid != found.uid) {
            found.mode &= !self.host.masked_bits(entry.path)?;
        }
        Ok(found)
    }

    /// The mode that a path takes from the resource or from its source.
    fn of_source(&self, entry: &Entry<'_>, owner: &Attributes) -> u32 {
        let (source, mode) = (entry.source, mode_of_copy(self.wanted, entry.source));
        if self.wanted.mode.is_some() {
            return mode;
        }
        let keeps_ids = source.mode & setuid::BITS != 0
            && self.ids_of_copy(entry, owner) == (source.uid, source.gid)
            && setuid::is_protected(entry.from, self.host);
        (self.usual).without_umask(if keeps_ids { source.mode } else { mode })
    }

    fn ids_of_copy(&self, entry: &Entry<'_>, owner: &Attributes) -> Ids {
        let found = entry.found.map(|found| (found.uid, found.gid));
        let (uid, gid) = found.unwrap_or_else(|| self.host.current());
        (owner.uid.unwrap_or(uid), owner.gid.unwrap_or(gid))
    }

    fn inherited(&mut self, path: &str) -> Result<Inherited> {
        let directory = path::parent(path);
        match &self.inherited {
            Some((known, inherited)) if *known == directory => Ok(*inherited),
            _ => {
                let inherited = Inherited::at(path, self.host)?;
                Ok(self.inherited.insert((directory, inherited)).1)
            }
        }
    }

    /// Refuses to close a directory that every user needs, or a world-readable file whose source may
    /// be closed by accident. `directories` are the changes of existing directories so far. Another
    /// resource may close such a path on purpose.
    pub(super) fn require_open(
        &self,
        entry: &Entry<'_>,
        wanted: &Attributes,
        directories: &[PathChange],
    ) -> Result<()> {
        let (&Entry { from, path, .. }, cache, host) = (entry, self.cache, self.host);
        let (Some(found), Some(mode), None) = (entry.found, wanted.mode, self.wanted.mode) else {
            return Ok(());
        };
        let hides = |above: &PathChange| {
            folder::is_in(path, &above.path) && above.attributes.mode.is_some_and(is_unenterable)
        };
        let remedy = match found.kind {
            FileKind::Directory
                if is_system(path)
                    && !is_unenterable(found.mode)
                    && is_unenterable(mode)
                    && !given_modes::closes_directory(path, cache, host) =>
            {
                "open that folder with `chmod o+rx`"
            }
            FileKind::Regular
                if found.mode & !mode & 0o004 != 0
                    && !self.usual.is_private(entry.source.mode)
                    && !is_in_private_directory(path, host)
                    && !directories.iter().any(hides)
                    && !given_modes::decides(path, cache, host) =>
            {
                "check the site out with the umask 022, or open all of it with `chmod -R o+rX`, its \
                 manifest too, and then close only its keys"
            }
            _ => return Ok(()),
        };
        if host.modeless(path).is_some() {
            return Ok(());
        }
        Err(Error::invalid(format!(
            "the copy would close {path} to other users, since {from} is closed: {remedy}"
        )))
    }
}

fn is_unenterable(mode: u32) -> bool {
    mode & 0o001 == 0
}

/// Whether a directory is `/`, or one that every user and daemon needs.
pub(in super::super) fn is_system(directory: &str) -> bool {
    [
        "/", "/bin", "/etc", "/home", "/lib", "/sbin", "/usr", "/var",
    ]
    .contains(&directory)
}

/// The mode that a new top takes from its source. A private directory stays private.
pub(in super::super) fn mode_of_new_top(
    wanted: &File,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Option<u32>> {
    let is_copied = wanted.is_tree() && wanted.mode.is_none();
    match wanted.source.as_ref().filter(|_| is_copied) {
        // Do not copy the mode of an unpacked tarball's directory, which ccm always makes private.
        Some(Source(source)) if !cache.run.managed.is_unpacked(source) => {
            let usual = privacy::usual_mode_at(source, cache, host);
            let found = host.stat_target(source)?;
            Ok(found.map(|found| usual.without_umask(found.mode)))
        }
        Some(_) | None => Ok(None),
    }
}

/// The mode that `mode` gives an entry, or else that of its source without setuid and setgid.
pub(in super::super) fn mode_of_copy(wanted: &File, source: &Stat) -> u32 {
    match (wanted.mode, source.kind) {
        (None, FileKind::Directory) => source.mode,
        (None, _) => source.mode & 0o1777,
        (Some(mode), FileKind::Directory) => mode.of_directory(),
        (Some(mode), _) if source.mode & 0o111 != 0 => mode.bits() | (mode.bits() & 0o444) >> 2,
        (Some(mode), _) => mode.bits(),
    }
}
