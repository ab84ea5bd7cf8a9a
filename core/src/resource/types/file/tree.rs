//! `recurse: true`: a directory with everything in it, copied from `source`. `purge` without a
//! source is the same walk, which copies nothing and skips subdirectories.
//!
//! Owners and modes come from the properties. A file keeps the execute permission that it has in
//! the source. Without a mode, everything has the mode of the source, except for the existing
//! directories of `Walk::mode_over_directory`. A private path is never opened, and a directory has
//! the setgid that it inherits.
//!
//! A file keeps the setuid and setgid of its source only if the copy has the same owner and group,
//! and no other user can replace the source. If those bits have not travelled, such a copy fails.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::keep::Keep;
use super::{File, Source, copied};
use crate::error::{Error, LackKind, Result};
use crate::host::{Attributes, FileKind, Files, Host, Operation, PathChange, Stat};
use crate::resource::conflicts::STICKY;
use crate::resource::system::default_validate::Target;
use crate::resource::system::diff::{Difference, FileChange, Side};
use crate::resource::system::managed::{Managed, Others, with_parents};
use crate::resource::system::owner::{Inherited, SETGID};
use crate::resource::system::setuid::{self, Dropped, Ids};
use crate::resource::system::{
    given_modes, ignored, privacy, purge, real_path, submodule, text_file,
};
use crate::resource::{Common, RunCache};
use crate::text::case::lower;
use crate::text::path;
use crate::value::{NameSet, Text};

/// Maximum levels of directories.
const DEPTH: usize = 100;

/// The directories that a copy never closes, nor opens for writing.
const SYSTEM: [&str; 7] = ["/bin", "/etc", "/home", "/lib", "/sbin", "/usr", "/var"];

/// The number of paths to write and to remove in a directory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Changes {
    pub(super) written: usize,
    pub(super) removed: usize,
}

impl Changes {
    pub(super) fn is_empty(self) -> bool {
        self == Self::default()
    }

    /// What a dry run reports.
    pub(super) fn would(self) -> String {
        let Self { written, removed } = self;
        match removed {
            0 => format!("Would have updated {written} paths in the directory"),
            _ => {
                format!("Would have updated {written} and removed {removed} paths in the directory")
            }
        }
    }
}

/// Counts the differences between the source and the directory, and lists the warnings about them.
pub(super) fn compare(
    wanted: &File,
    common: &Common,
    may_write: bool,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<(Changes, Vec<String>)> {
    let top = &*common.name;
    let (removed, written) = changes(wanted, top, cache, host)?;
    let mut copied = written
        .iter()
        .filter(|step| matches!(step.operation, Operation::Copy { .. } | Operation::Link(_)))
        .filter_map(|step| Some(step.path.strip_prefix(top)?.trim_start_matches('/')));
    let source = wanted.source.as_ref().map_or("", |Source(path)| &**path);
    if may_write {
        ignored::refuse(common, source, &mut copied, cache, host)?;
    }
    let mut warnings = Vec::new();
    for step in &written {
        require_open_system(step, source, cache, host)?;
        let path = &step.path;
        if let Operation::Copy { directory, .. } = &step.operation {
            if may_write {
                wanted.refuse_stand_in(&step.source_in(directory), common.allowed, host)?;
            }
            if step.found == Some(FileKind::Symlink) {
                warnings.push(format!(
                    "a file replaces the symlink {path}: if it must be a symlink, make its source \
                     a symlink too"
                ));
            }
        }
    }
    let changes = Changes {
        written: written.len(),
        removed: removed.len(),
    };
    Ok((changes, warnings))
}

/// The status and the new mode of an existing file or directory whose mode a step changes.
fn mode_change(step: &PathChange, host: &dyn Host) -> Option<(Stat, u32)> {
    let sets_mode = matches!(
        step.operation,
        Operation::Copy { .. } | Operation::SetAttributes
    );
    if !sets_mode || step.found.is_none() {
        return None;
    }
    let path = &step.path;
    let (found, mode) = (host.stat(path).ok()??, step.attributes.mode?);
    let is_changed =
        found.kind != FileKind::Symlink && found.mode != mode && host.modeless(path).is_none();
    is_changed.then_some((found, mode))
}

/// Shows the differences between the source and the directory.
pub(super) fn difference(
    wanted: &File,
    top: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Difference> {
    let managed = &cache.run.managed;
    let (removed, written) = changes(wanted, top, cache, host)?;
    // The directories get their modes only after the diff is made.
    let is_closed = |mode: Option<u32>| mode.is_some_and(|mode| mode & 0o001 == 0);
    let is_top_closed = host.stat(top)?.is_none() && is_closed(copied_mode(wanted, managed, host)?);
    let will_be_closed = |directory: &str| {
        written
            .iter()
            .any(|step| step.path == directory && is_closed(step.attributes.mode))
    };
    let show = |step: &PathChange| match &step.operation {
        Operation::Copy { directory, .. } => {
            let path = &step.path;
            let is_private = step.attributes.mode.is_some_and(|mode| mode & 0o004 == 0)
                || is_top_closed
                || with_parents(path).skip(1).any(will_be_closed);
            let new = Side::of_source(&step.source_in(directory), path, host);
            let old = Side::before(&new, path, host);
            FileChange::new(path, old, new, is_private, host).into()
        }
        Operation::MakeDirectory => Difference::of_path("create", &step.path),
        _ => Difference::of_path("change", &step.path),
    };
    let mut parts = Vec::from([Difference::in_directory(&removed, &written, show)]);
    // The list above is truncated, but every change of a mode is shown.
    for step in &written {
        if let Some((found, mode)) = mode_change(step, host) {
            let change = format!("{} from {:04o} to {mode:04o}", step.path, found.mode);
            parts.push(Difference::of_path("change mode of", &change));
        }
    }
    Ok(Difference::joined(parts))
}

/// The paths to remove, and the steps that create or change something.
fn changes(
    wanted: &File,
    top: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<(Vec<String>, Steps)> {
    let ids = (
        super::number(wanted.owner.as_deref(), |name| host.user(name))?,
        super::number(wanted.group.as_deref(), |name| host.group(name))?,
    );
    let owner = Attributes {
        uid: ids.0,
        gid: ids.1,
        mode: None,
    };
    let (mut removed, mut written) = (Vec::new(), steps(wanted, top, &owner, cache, host)?);
    for step in written.extract_if(.., |step| step.is_removal()) {
        removed.push(step.path);
    }
    Ok((removed, written))
}

/// Synchronises the directory with its source.
pub(super) fn copy(
    wanted: &File,
    top: &str,
    owner: &Attributes,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<()> {
    let managed = &cache.run.managed;
    let real = copied::real_file_of_step(top, host);
    let report = |step: &PathChange, error: Option<&Error>| {
        if step.is_removal() {
            managed.add_purged(&step.path);
        } else if let (Some(real), None) = (real(step), error) {
            cache.run.copied.add(&real);
        }
    };
    // Existing directories come first: new files inherit from them, and rely on their modes.
    let is_first =
        |step: &mut PathChange| step.found == Some(FileKind::Directory) && !step.is_removal();
    let mut rest = steps(wanted, top, owner, cache, host)?;
    for step in &rest {
        if let Operation::Copy { directory, .. } = &step.operation {
            let target = Target {
                name: &step.path,
                path: &step.path,
                is_private: true,
            };
            let content = |host: &dyn Host| text_file::read(&step.source_in(directory), host);
            target.check(&content, cache, host)?;
        }
    }
    let directories: Steps = rest.extract_if(.., is_first).collect();
    host.change_all(&directories, &report)?;
    host.change_all(&rest, &report)?;
    // A new symlink in a home belongs to its user.
    for step in rest.iter().filter(|_| wanted.owner.is_none()) {
        if let (Operation::Link(_), Some(_)) = (&step.operation, step.attributes.uid) {
            host.set_link_owner(&step.path, &step.attributes)?;
        }
    }
    Ok(())
}

/// Walks the source of a recursive copy, calling `visit` with each entry's relative path.
pub(super) fn list(
    wanted: &File,
    host: &dyn Files,
    visit: &mut dyn FnMut(&str, &Stat),
) -> Result<()> {
    let Some(Source(source)) = wanted.source.as_ref().filter(|_| wanted.is_tree()) else {
        return Ok(());
    };
    let mut left = Vec::from([String::new()]);
    while let Some(directory) = left.pop() {
        for name in host.list(&path::join(&[source, &directory]))? {
            let below = format!("{directory}{name}");
            let Some(found) = host.stat(&path::join(&[source, &below]))? else {
                continue;
            };
            visit(&below, &found);
            // Stop at the depth limit, beyond which the copy fails anyway.
            if found.kind == FileKind::Directory && below.matches('/').count() < DEPTH {
                left.push(below + "/");
            }
        }
    }
    Ok(())
}

/// The mode that a new directory takes from its source. A private directory stays private.
pub(super) fn copied_mode(
    wanted: &File,
    managed: &Managed,
    host: &dyn Host,
) -> Result<Option<u32>> {
    let is_copied = wanted.is_tree() && wanted.mode.is_none();
    match wanted.source.as_ref().filter(|_| is_copied) {
        // Do not copy the mode of an unpacked tarball's directory, which ccm always makes private.
        Some(Source(source)) if !managed.is_unpacked(source) => {
            Ok(host.stat_target(source)?.map(|it| it.mode))
        }
        _ => Ok(None),
    }
}

type Steps = Vec<PathChange>;

fn steps(
    wanted: &File,
    top: &str,
    owner: &Attributes,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Steps> {
    let managed = &cache.run.managed;
    let source = wanted.source.as_ref().map(|Source(path)| &**path);
    match source {
        Some(source) => require_copyable(wanted, source, top, host)?,
        None if purge::is_purgeable(top, host)? => {}
        None => return Ok(Vec::new()),
    }
    let mut walk = Walk {
        keep: Keep::new(&wanted.keep, top),
        lowered_keep: Keep::lowered(&wanted.keep, top),
        others: managed.others_in(top, source, host)?,
        is_from_archive: source.is_some_and(|source| managed.is_in_archive(source)),
        dropped: match source {
            Some(source) => Dropped::in_folder(source, managed, host)?,
            None => Dropped::default(),
        },
        wanted,
        owner,
        host,
        steps: Vec::new(),
        inherited: None,
    };
    walk.directory(source, top, "", DEPTH)?;
    if let Some(source) = source {
        let removed = walk.steps.iter().filter(|step| step.is_removal());
        let mut removed = removed.filter_map(|step| step.path.strip_prefix(top));
        purge::require_spared(source, top, &mut removed, host)?;
    }
    cache.run.copied.spare_rejected(&mut walk.steps, top, host);
    Ok(walk.steps)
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

struct Walk<'a> {
    keep: Keep,
    lowered_keep: Keep,
    others: Others<'a>,
    is_from_archive: bool,
    dropped: Dropped,
    wanted: &'a File,
    owner: &'a Attributes,
    host: &'a dyn Host,
    steps: Steps,
    /// The directory of the latest new path, and what it passes on.
    inherited: Option<(String, Inherited)>,
}

impl Walk<'_> {
    /// Compares a directory with its source. Without a source, everything that is not kept is
    /// removed. `below` is relative to `top` and ends with `/`.
    fn directory(
        &mut self,
        source: Option<&str>,
        top: &str,
        below: &str,
        depth: usize,
    ) -> Result<()> {
        if depth == 0 {
            let text = format!("{top} has more than {DEPTH} levels of directories");
            return Err(Error::limit(text));
        }
        let here = path::join(&[top, below]);
        let names = source.map_or(Ok(Vec::new()), |source| self.host.list(source))?;
        let is_there = self.host.stat(&here)?.is_some();
        let directory = Text::from(source.unwrap_or_default());
        for name in &names {
            let below = format!("{below}{name}");
            self.entry(&directory, top, &below, is_there, depth)?;
        }
        if !self.wanted.purge || !is_there {
            return Ok(());
        }
        let (mut lowered, before) = (NameSet::default(), self.steps.len());
        for name in self.host.list(&here)? {
            let entry = format!("{below}{name}");
            if names.binary_search(&name).is_ok()
                || self.keep.has(&entry)
                || self.others.has(&entry, self.host)
                || (self.wanted.is_flat_purge()
                    && !purge::is_file_or_link(&path::join(&[&here, &name]), self.host)?)
            {
                continue;
            }
            if lowered.is_empty() {
                for name in &names {
                    lowered.insert(lower(name).into());
                }
            }
            if (lowered.contains(&lower(&name)) || self.lowered_keep.has(&lower(&entry)))
                && self.others.ignores_case(below, self.host)
            {
                continue;
            }
            if self
                .others
                .may_have_any(below, !self.keep.is_empty(), self.host)
            {
                break;
            }
            self.surplus(top, &entry, depth)?;
        }
        match source.filter(|_| names.is_empty() && self.steps.len() > before) {
            Some(source) => submodule::require_checked_out(source, &here, self.host),
            None => Ok(()),
        }
    }

    fn entry(
        &mut self,
        directory: &Text,
        top: &str,
        below: &str,
        may_exist: bool,
        depth: usize,
    ) -> Result<()> {
        let path = path::join(&[top, below]);
        let from = &*path::join(&[directory, path::name(below)]);
        let Some(source) = purge::stat_listed(from, self.host)? else {
            return Ok(());
        };
        // Such a folder was left out, and only answers `fileExists`.
        if self.host.is_partly_sent(from, source.mode) {
            return Ok(());
        }
        let found = if may_exist {
            self.host.stat(&path)?
        } else {
            None
        };
        let is_directory = |stat: &Stat| stat.kind == FileKind::Directory;
        if found
            .as_ref()
            .is_some_and(|found| is_directory(found) != is_directory(&source))
        {
            let text = format!(
                "{path} and {from}: one is a directory, the other is not: if {path} is a symlink, \
                 copy to its target, or else replace it with an earlier resource"
            );
            return Err(Error::invalid(text));
        }
        let attributes = self.attributes(from, &source, &path, found.as_ref())?;
        if let Some(found) = found
            .as_ref()
            .filter(|it| !self.wanted.replace && !is_directory(it))
        {
            if (source.kind, found.kind) == (FileKind::Regular, FileKind::Regular) {
                self.spare(path, found, attributes);
            }
            return Ok(());
        }
        if let Some(ids) = self.dropped.ids_of(below)
            && self.wanted.mode.is_none()
            && ids == self.ids_of_copy(found.as_ref(), &attributes)
        {
            return Err(setuid::refusal(from).about("source"));
        }
        let operation = match (source.kind, &found) {
            (FileKind::Special(_), _) => {
                let text = format!("{from} is a FIFO, socket or device, which is not copied");
                return Err(Error::invalid(text));
            }
            (FileKind::Symlink, found) => {
                let target = self.host.read_link(from)?;
                let is_link = found
                    .as_ref()
                    .is_some_and(|found| found.kind == FileKind::Symlink);
                let is_same = is_link && self.host.read_link(&path)? == target;
                (!is_same).then_some(Operation::Link(target))
            }
            (FileKind::Directory, None) => Some(Operation::MakeDirectory),
            (FileKind::Regular, Some(found)) if self.is_copy(&path, found, from, &source)? => {
                self.differs(&path, found, &attributes)
            }
            (FileKind::Regular, _) => Some(Operation::Copy {
                directory: directory.clone(),
                size: source.size,
            }),
            (FileKind::Directory, Some(found)) => self.differs(&path, found, &attributes),
        };
        if let Some(operation) = operation {
            self.steps.push(PathChange {
                path,
                found: found.map(|found| found.kind),
                operation,
                attributes,
            });
        }
        if is_directory(&source) {
            self.directory(Some(from), top, &format!("{below}/"), depth - 1)?;
        }
        Ok(())
    }

    /// Gives an existing file only the owner and the mode that the resource names.
    fn spare(&mut self, path: String, found: &Stat, of_copy: Attributes) {
        let attributes = Attributes {
            mode: of_copy.mode.filter(|_| self.wanted.mode.is_some()),
            ..*self.owner
        };
        if let Some(operation) = self.differs(&path, found, &attributes) {
            self.steps.push(PathChange {
                path,
                found: Some(found.kind),
                operation,
                attributes,
            });
        }
    }

    fn is_copy(&self, path: &str, found: &Stat, from: &str, source: &Stat) -> Result<bool> {
        let may_be = found.kind == FileKind::Regular && found.size == source.size;
        Ok(may_be && self.host.same(path, from)?)
    }

    fn differs(&self, path: &str, found: &Stat, wanted: &Attributes) -> Option<Operation> {
        let differs = |wanted: Option<u32>, found| wanted.is_some_and(|wanted| wanted != found);
        let is_wrong = differs(wanted.uid, found.uid)
            || differs(wanted.gid, found.gid)
            || differs(wanted.mode, found.mode);
        (is_wrong && self.host.modeless(path).is_none()).then_some(Operation::SetAttributes)
    }

    fn attributes(
        &mut self,
        from: &str,
        source: &Stat,
        path: &str,
        found: Option<&Stat>,
    ) -> Result<Attributes> {
        let existing = found.filter(|found| found.kind != FileKind::Symlink);
        let is_over_link =
            source.kind == FileKind::Symlink && existing.is_none() && found.is_some();
        let inherited = match existing {
            None if !is_over_link => self.inherited(path)?,
            _ => Inherited::default(),
        };
        let owner = inherited.owning(*self.owner);
        let has_ids = self.wanted.mode.is_none() && source.mode & setuid::BITS != 0;
        let mut mode = match found.and_then(|found| self.mode_over_directory(source, found)) {
            Some(mode) => mode,
            None if has_ids && self.keeps_ids(from, source, found, &owner) => source.mode,
            None => mode_of_copy(self.wanted, source),
        };
        if self.wanted.mode.is_none() {
            if source.kind == FileKind::Directory {
                mode |= existing.map_or(inherited.setgid, |found| found.mode & SETGID);
            }
            if let Some(found) = existing {
                let mut found = found.clone();
                // A user's ACL goes with that owner, and its mask must not pass to the group.
                if found.uid != 0 && owner.uid.is_some_and(|uid| uid != found.uid) {
                    found.mode &= !self.host.masked_bits(path)?;
                }
                mode = privacy::unopened(mode, &found);
                // A checkout under the umask 002 must not let others write there.
                if SYSTEM.contains(&path) {
                    mode &= found.mode | !0o022;
                }
            } else if found.is_some() && source.kind == FileKind::Regular {
                // Another owner must not get the setuid of the source.
                let kept = privacy::in_place_of_link(path, mode & 0o1777, *self.owner, self.host);
                if (kept.mode, kept.uid) != (Some(mode & 0o1777), self.owner.uid) {
                    return Ok(inherited.owning(kept));
                }
            }
        }
        Ok(Attributes {
            mode: Some(mode),
            ..owner
        })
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

    /// The mode for an existing directory that does not simply take the mode of its source.
    fn mode_over_directory(&self, source: &Stat, found: &Stat) -> Option<u32> {
        if self.wanted.mode.is_some() || found.kind != FileKind::Directory {
            return None;
        }
        // Such a mode is never an accident.
        if source.mode & STICKY != 0 {
            return None;
        }
        // Git and FAT do not store a mode such as that of /tmp.
        if found.mode & STICKY != 0 {
            return Some(found.mode);
        }
        // The mode of a directory in an archive may be an accident. So keep the existing permissions
        // within 0755, and add only those that the umask allows.
        self.is_from_archive
            .then(|| found.mode & 0o755 | source.mode & !self.host.umask())
    }

    /// Whether a copy with setuid or setgid would run as the same user and group as its source.
    fn keeps_ids(
        &self,
        from: &str,
        source: &Stat,
        found: Option<&Stat>,
        owner: &Attributes,
    ) -> bool {
        self.ids_of_copy(found, owner) == (source.uid, source.gid)
            && setuid::is_protected(from, self.host)
    }

    fn ids_of_copy(&self, found: Option<&Stat>, owner: &Attributes) -> Ids {
        let (uid, gid) = found.map_or(self.host.current(), |found| (found.uid, found.gid));
        (owner.uid.unwrap_or(uid), owner.gid.unwrap_or(gid))
    }

    /// Plans the removal of an entry that is not in the source, sparing kept and managed paths
    /// inside it.
    fn surplus(&mut self, top: &str, below: &str, depth: usize) -> Result<()> {
        let path = path::join(&[top, below]);
        let found = purge::stat_listed(&path, self.host)?.map(|found| found.kind);
        let is_directory = found == Some(FileKind::Directory);
        let is_needed = self.others.needs(below, self.host);
        if is_directory && (is_needed || !self.keep.is_empty()) {
            purge::require_unmounted(&path, self.host)?;
            let before = self.steps.len();
            self.directory(None, top, &format!("{below}/"), depth - 1)?;
            if is_needed || !self.is_emptied(&path, before)? {
                return Ok(());
            }
            self.steps.truncate(before);
        }
        let operation = if is_directory {
            Operation::RemoveTree
        } else {
            Operation::Remove
        };
        self.steps.push(PathChange {
            path,
            found,
            operation,
            attributes: Attributes::default(),
        });
        Ok(())
    }

    /// Whether the steps from index `before` onwards remove everything in the directory `path`.
    fn is_emptied(&self, path: &str, before: usize) -> Result<bool> {
        let steps = self.steps.get(before..).unwrap_or_default();
        let removed = steps.iter().filter(|step| path::parent(&step.path) == path);
        Ok(removed.count() == self.host.list(path)?.len())
    }
}

/// Refuses to close a directory that every user and daemon needs, as a source that was checked out
/// under the umask 027 would. Another resource may close it on purpose.
fn require_open_system(
    step: &PathChange,
    source: &str,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<()> {
    let path = &*step.path;
    let closes = |(found, mode): (Stat, u32)| found.mode & !mode & 0o001 != 0;
    if !SYSTEM.contains(&path)
        || !mode_change(step, host).is_some_and(closes)
        || given_modes::closes_directory(path, cache, host)
    {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "the copy of {source} would close {path} to other users: check the source out with the \
         umask 022, or open it with `chmod -R o+rX`"
    )))
}

/// The mode for a copied entry. The caller handles files that keep their source's setuid or setgid
/// bit.
pub(super) fn mode_of_copy(wanted: &File, source: &Stat) -> u32 {
    match (wanted.mode, source.kind) {
        (None, FileKind::Directory) => source.mode,
        (None, _) => source.mode & 0o1777,
        (Some(mode), FileKind::Directory) => mode.of_directory(),
        (Some(mode), _) if source.mode & 0o111 != 0 => mode.bits() | (mode.bits() & 0o444) >> 2,
        (Some(mode), _) => mode.bits(),
    }
}
