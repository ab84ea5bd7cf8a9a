//! Carries out the actions of a `file` resource.

use alloc::format;
use alloc::vec::Vec;

use super::block::{self, After};
use super::look::source_size;
use super::shared::SharedFile;
use super::{Action, Change, Ensure, File, Source, caused_by, copied, owners, settings, tree};
use crate::error::{Cause, Error, LackKind, Result};
use crate::host::{
    Attributes, Check, Content, ExpectedContent, ExpectedWrite, FileKind, Host, Stat, Written,
};
use crate::resource::property::RawText;
use crate::resource::system::default_validate::Target;
use crate::resource::system::diff::{Difference, FileChange, Side, has_private_mode};
use crate::resource::system::document::Revision;
use crate::resource::system::owner::SETGID;
use crate::resource::system::owner::{self, Inherited};
use crate::resource::system::paths::missing_parents;
use crate::resource::system::paths::{make_parents, written_in_place};
use crate::resource::system::text_file::{self, TextFile};
use crate::resource::system::{backup, privacy};
use crate::resource::{Common, Done, RunCache};

/// Carries out an action. `name` is the path before `follow` has resolved it.
///
/// # Errors
/// The operation that failed.
pub(super) fn carry_out(
    wanted: &File,
    common: &Common,
    name: &str,
    action: &Action,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<Done> {
    let (path, managed) = (&*common.name, &cache.run.managed);
    let attributes = prepare(wanted, path, action, cache, host)?;
    let mut done = Done::default();
    if wanted.backup && matches!(action, Action::Write { .. } | Action::RemoveFile) {
        let copy = cache
            .run
            .backups
            .keep(path, host)
            .map_err(|error| error.doing("making a backup"))?;
        done.warnings
            .extend(copy.map(|copy| format!("the old content is kept in {copy}")));
    }
    // Change the contents before the directory itself, or its new owner could add hard links during
    // the walk.
    if let Action::SetAttributes(changes) | Action::Copy(changes) = action
        && wanted.owns_tree()
        && !changes.is_empty()
    {
        owners::set(wanted, path, &attributes, managed, host)?;
    }
    match action {
        Action::RemoveFile => host.remove(path)?,
        Action::RemoveTree => {
            managed.require_no_failure(path, host)?;
            host.remove_directory(path, true)?;
        }
        Action::RemoveDirectory => {
            host.remove_directory(path, false)
                .map_err(|error| match error {
                    error if caused_by(&error, Cause::NotEmpty) => {
                        error.doing("set `force: true` to remove what is in it")
                    }
                    error => error,
                })?
        }
        Action::SetAttributes(_) => {
            require_usable_root(path, &attributes)?;
            done.had_no_effect = !host.set_attributes(path, &attributes)?;
        }
        Action::ReplaceLink(_) => host.replace_link_by_directory(path, &attributes)?,
        Action::MakeDirectory(_) => {
            cache
                .run
                .early_homes
                .note(path, wanted.owner.is_some(), host);
            make_parents(path, &attributes, host)?;
            let inherited = Inherited::at(path, host)?;
            let copied = tree::mode_of_new_top(wanted, cache, host)?;
            let mode = (attributes.mode).or(Some(copied.unwrap_or(0o755) | inherited.setgid));
            host.make_directory(path, &inherited.owning(Attributes { mode, ..attributes }))?;
        }
        Action::Write { change, .. } => {
            cache
                .run
                .early_homes
                .note(path, wanted.owner.is_some(), host);
            if wanted.parents {
                let mode = None;
                make_parents(path, &Attributes { mode, ..attributes }, host)?;
            }
            let target = Target {
                name,
                path,
                is_private: wanted.is_private(),
            };
            let write = |check: Option<&Check<'_>>, host: &mut dyn Host| {
                write(wanted, common, &attributes, check, cache, host)
            };
            let written = target.write(wanted.validate.as_ref(), &write, cache, host);
            if written.is_err() && wanted.validate.is_some() && wanted.into.is_none() {
                cache.run.copied.reject(path, host);
            }
            if written? == Written::InPlace {
                done.warnings.push(written_in_place(path));
            }
            if let (Change::Create | Change::CreateEmpty, None, Some(mode)) =
                (change, wanted.mode, attributes.mode)
            {
                (cache.run.new_files).note(path, mode, wanted.group.is_some());
            }
        }
        Action::ReportCopy => {
            let objection = copied::objection(wanted, path, host);
            done.had_no_effect = objection.is_some();
            done.warnings.extend(objection);
        }
        Action::Copy(_) => {}
    }
    cache.run.copied.report(wanted, path, host);
    if wanted.manages_entries() {
        let changes = match action {
            Action::Copy(changes) => changes,
            Action::MakeDirectory(changes) if passes_nothing_on(wanted, path, host)? => changes,
            // New paths inherit from the directory, which has just changed.
            _ => {
                let (top, is_new) = (path, false);
                &tree::compare(wanted, tree::Target { name, top, is_new }, cache, host)?
            }
        };
        tree::write(wanted, changes, cache, host)?;
    }
    Ok(done)
}

/// Whether a new directory gives its paths no owner or group, as was assumed while it was missing.
fn passes_nothing_on(wanted: &File, path: &str, host: &dyn Host) -> Result<bool> {
    let is_plain = |new: Stat| (new.uid, new.gid) == host.current() && new.mode & SETGID == 0;
    Ok(wanted.owner.is_none()
        && wanted.group.is_none()
        && wanted.mode.is_none()
        && host.stat(path)?.is_some_and(is_plain))
}

/// Refuses to close `/` or to give it away. That is never meant: an expression in the path was
/// empty, or the attributes are for the files of a copy.
fn require_usable_root(path: &str, wanted: &Attributes) -> Result<()> {
    let is_of_root = wanted.uid.unwrap_or(0) == 0 && wanted.gid.unwrap_or(0) == 0;
    if path != "/" || (is_of_root && matches!(wanted.mode, None | Some(0o555 | 0o755))) {
        return Ok(());
    }
    Err(Error::invalid(
        "/ can only get the owner and group root, and the mode 0755 or 0555",
    ))
}

/// Builds the diff that an action would cause in the file or the directory's contents.
pub(super) fn difference(
    wanted: &File,
    common: &Common,
    action: &Action,
    cache: &RunCache,
    host: &dyn Host,
) -> Option<Difference> {
    let path = &*common.name;
    if wanted.manages_entries() {
        return tree::difference(wanted, path, action.inside()?, cache, host).ok();
    }
    let is_private = || {
        wanted.mode.is_some_and(|mode| mode.bits() & 0o004 == 0)
            || wanted.privacy.is_private(cache, host)
    };
    let new = match action {
        Action::RemoveFile => Side::Missing,
        Action::Write { .. } if wanted.into.is_some() => {
            let found = host.stat(path).ok()?;
            let near_change = || {
                found
                    .as_ref()
                    .filter(|found| found.kind == FileKind::Regular)?;
                let file = SharedFile::at(path, cache, host).ok()?;
                let excerpt = file.excerpt(&block::splices(wanted, common, &file).ok()??)?;
                Difference::of_excerpt(path, &excerpt, None, is_private(), host)
            };
            if let Some(difference) = near_change() {
                return Some(difference);
            }
            match block::after(wanted, common, found.as_ref(), cache, host).ok()? {
                After::Same => return None,
                After::Bytes(bytes) => Side::Bytes(bytes),
                After::Gone => Side::Missing,
            }
        }
        Action::Write { .. } => match (&wanted.content, &wanted.source) {
            (Some(RawText(content)), _) => Side::Bytes(content.as_bytes().to_vec()),
            (None, Some(source)) => match source.address() {
                Some(address) => Side::Remote(address.into()),
                None => Side::of_source(&source.0, path, host),
            },
            (None, None) => Side::Bytes(Vec::new()),
        },
        _ => return None,
    };
    let old = Side::before(&new, path, host);
    // Always diff a settings file as text, since its comments may not be UTF-8.
    let [old, new] = [old, new].map(|side| match side {
        Side::Bytes(bytes) if wanted.values.is_some() => Side::of_text(&bytes),
        side => side,
    });
    Some(FileChange::new(path, old, new, is_private(), host).into())
}

/// Checks that the owner, group, parent directory, source and `validate` program exist. Returns the
/// attributes to set.
///
/// # Errors
/// One of them is missing. Nothing has been changed at that point, and a dry run reports the same
/// error.
pub(super) fn prepare(
    wanted: &File,
    path: &str,
    action: &Action,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Attributes> {
    let attributes = attributes(wanted, host)?;
    if wanted.backup && *action == Action::RemoveTree {
        backup::require_no_file(path, host)?;
    }
    if let Action::Write { .. } = action {
        wanted.privacy.require_closable(path, cache, host)?;
    }
    let attributes = with_defaults(attributes, wanted, path, action, cache, host)?;
    if !matches!(action, Action::MakeDirectory(_) | Action::Write { .. }) {
        return Ok(attributes);
    }
    if let Action::Write {
        change: Change::Create,
        ..
    } = action
    {
        settings::require_whole(wanted, path)?;
    }
    let missing = missing_parents(path, host)?;
    let are_made = wanted.parents || wanted.ensure == Ensure::Directory;
    if let (Some(parent), false) = (missing.first(), are_made) {
        let text = format!("directory {parent} does not exist: `parents: true` creates it");
        return Err(Error::invalid(text).lacking(LackKind::Path, parent));
    }
    if let Some(source) = wanted.local_file() {
        source_size(&source.0, host)?;
    }
    // The copy verifies the checksum itself, but only after the backup and the parents are made.
    if wanted.backup || !missing.is_empty() {
        wanted.require_checksum(host)?;
    }
    if let Some(validate) = &wanted.validate {
        validate.require_program(host)?;
    }
    Ok(attributes)
}

/// Examines the source for a dry run. A real run finds the same errors while it copies.
///
/// # Errors
/// The server does not have the source, or a local source has another checksum.
pub(super) fn check_source(
    wanted: &File,
    path: &str,
    action: &Action,
    host: &dyn Host,
) -> Result<()> {
    if !matches!(action, Action::Write { .. }) {
        return Ok(());
    }
    match wanted.source.as_ref().and_then(Source::address) {
        Some(address) => host
            .is_current(path, address, &wanted.request_headers())
            .map(drop),
        None => wanted.require_checksum(host),
    }
}

/// The write that the resource will make if its file differs, if that is known and public.
pub(super) fn expected(wanted: &File, common: &Common, host: &dyn Host) -> Option<ExpectedWrite> {
    let is_whole = wanted.ensure == Ensure::Present && wanted.into.is_none() && wanted.replace;
    let has_extras =
        wanted.follow || wanted.backup || wanted.validate.is_some() || wanted.checksum.is_some();
    // An unmet `require`, such as a failed mount, must keep the content off the disk.
    if !is_whole || has_extras || !common.require.is_empty() {
        return None;
    }
    let is_private = |path: &str| has_private_mode(path, host);
    let (content, has_private_content) = match &wanted.content {
        Some(RawText(text)) => {
            let has_secret = host.private_values().found_in(text).next().is_some();
            (ExpectedContent::Text(text.clone()), has_secret)
        }
        None => {
            let Source(source) = wanted.local_file()?;
            (ExpectedContent::CopyOf(source.clone()), is_private(source))
        }
    };
    let stays_private = match wanted.mode {
        Some(_) => wanted.is_private(),
        None => wanted.privacy.has_private_origin(host) || is_private(&common.name),
    };
    let path = common.name.clone();
    (!has_private_content && !stays_private).then_some(ExpectedWrite { path, content })
}

fn write(
    wanted: &File,
    common: &Common,
    attributes: &Attributes,
    check: Option<&Check<'_>>,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<Written> {
    let path = &*common.name;
    if wanted.into.is_some() {
        return write_block(wanted, common, attributes, check, cache, host);
    }
    let headers = wanted.request_headers();
    let content = match (&wanted.content, &wanted.source) {
        (Some(RawText(content)), _) => Content::Bytes(content.as_bytes()),
        (None, Some(source)) => source.content(wanted, &headers, path, host),
        (None, None) => Content::Bytes(&[]),
    };
    let written = host.write_checked(path, content, attributes, check);
    // Report a wrong checksum as a dry run does, and not as a failure to write.
    written.or_else(|error| wanted.require_checksum(host).and(Err(error)))
}

/// Changes a part of the file. The rest is read when the file is written, so that a change made
/// by somebody else since the comparison is kept.
fn write_block(
    wanted: &File,
    common: &Common,
    attributes: &Attributes,
    check: Option<&Check<'_>>,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<Written> {
    let path = &*common.name;
    let found = host.stat(path)?;
    let exists = found.is_some();
    if !exists {
        // Try the edit first, so that values that are invalid for a new file fail before anything
        // is created.
        block::changed(wanted, common, None)?;
    } else if block::is_gone(wanted, common, cache, host)? {
        return host.remove(path).map(|()| Written::Atomically);
    }
    let attributes = Attributes {
        mode: attributes.mode.or((!exists).then_some(privacy::USUAL)),
        ..*attributes
    };
    // Do not batch writes to a setuid or setgid file: only a real write shows whether the kernel
    // allows those bits.
    let modes = [found.map(|it| it.mode), attributes.mode];
    let is_privileged = modes.iter().flatten().any(|mode| mode & 0o6000 != 0);
    if cache.drafts.is_open() && !is_privileged {
        let change = |file: &mut SharedFile| block::change(wanted, common, file, exists);
        let file = TextFile::of_any_bytes(path, exists, attributes);
        // A batched write reports its warnings later.
        file.change(&Revision::of(change), check, cache, host)?;
        return Ok(Written::Atomically);
    }
    cache.files.forget::<SharedFile>(path);
    let edit = |before: Option<&[u8]>| match block::changed(wanted, common, before)? {
        After::Same => Ok(before.unwrap_or_default().to_vec()),
        After::Bytes(bytes) => text_file::readable(path, bytes),
        After::Gone => Ok(Vec::new()),
    };
    host.write_checked(path, Content::Edited(&edit), &attributes, check)
}

/// Adds what a new file gets if the manifest does not say it, or a directory in the place of a
/// symlink. A file that is new in this run is closed for a secret.
fn with_defaults(
    mut given: Attributes,
    wanted: &File,
    path: &str,
    action: &Action,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<Attributes> {
    let has_group = wanted.group.is_some();
    let inherited = match action {
        Action::ReplaceLink(_)
        | Action::Write {
            change: Change::Create | Change::CreateEmpty | Change::ReplaceLink,
            ..
        } => Inherited::at(path, host)?,
        Action::Write { .. } => {
            let closing = wanted.privacy.closing_mode(path, has_group, cache, host);
            given.mode = given.mode.or(closing.map(|mode| mode.bits));
            return Ok(given);
        }
        _ => return Ok(given),
    };
    if given.mode.is_none() {
        let mode = if matches!(action, Action::ReplaceLink(_)) {
            0o755 | inherited.setgid
        } else {
            wanted.privacy.new_mode(path, has_group, cache, host).bits
        };
        given = privacy::in_place_of_link(path, mode, given, host);
    }
    Ok(inherited.owning(given))
}

fn attributes(wanted: &File, host: &dyn Host) -> Result<Attributes> {
    if wanted.ensure == Ensure::Absent {
        return Ok(Attributes::default());
    }
    Ok(Attributes {
        mode: wanted.wanted_mode(),
        ..owner::attributes(wanted.owner.as_deref(), wanted.group.as_deref(), host)?
    })
}
