//! `into: block`: the content is a marked region of a file that others write too.
//!
//! The other `into` modes share this code for reading and writing the file, and are dispatched from
//! here.
//!
//! Regions are never nested. If the file had no final newline, the end marker gets a trailing
//! space, which tells `absent` to remove the newline that was added.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::index::Splice;
use super::shared::SharedFile;
use super::{Ensure, File, Part, Position, settings};
use crate::error::{Error, Result};
use crate::host::{FileKind, Host, Stat};
use crate::parts::RETIRES;
use crate::resource::system::managed::Managed;
use crate::resource::system::real_path;
use crate::resource::system::validate::Validate;
use crate::resource::{Common, RunCache};
use crate::text::lines;
use crate::text::region::{self, Anchor, Region, Rest};
use crate::text::ssh_config::{self, Blocks, Reader};

/// Maximum size of a file with a region.
pub(super) const LIMIT: u64 = 16 << 20;

/// The outcome of editing the file.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum After {
    /// The file stays as it is.
    Same,
    /// The file gets this content.
    Bytes(Vec<u8>),
    /// The file is removed: it contains only the region, which is to be removed.
    Gone,
}

/// Fails if an earlier resource in the run set different content for the same region.
pub(super) fn claim(wanted: &File, common: &Common, managed: &Managed) -> Result<()> {
    let (true, Ensure::Present, Some(content)) =
        (wanted.is_block(), wanted.ensure, &wanted.content)
    else {
        return Ok(());
    };
    let path = &common.name;
    if managed.claim_block(&marks(wanted, common), &content.0) {
        return Ok(());
    }
    let text = format!(
        "an earlier resource has a block with the same marker lines in {path}: give this one an \
         alias"
    );
    Err(Error::invalid(text).about("into"))
}

/// A key that identifies the resource's region: the path, the comment prefix and the region id.
pub(super) fn marks(wanted: &File, common: &Common) -> String {
    let Region { id, comment, .. } = region_of(wanted, common);
    format!("{}\n{comment}\n{id}", common.name)
}

/// Whether the file's region or keys must be added, changed or removed. `found` is the status of
/// the path.
///
/// # Errors
/// The path is a symlink, whose target could be a file of somebody else; the file cannot be read,
/// or its marks are damaged.
pub(super) fn differs(
    wanted: &File,
    common: &Common,
    found: &Stat,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<bool> {
    refuse_link(wanted, &common.name, found, host)?;
    let file = SharedFile::at(&common.name, cache, host)?;
    if let Some(values) = &wanted.values {
        return settings::differs(wanted, &values.0, &common.name, &file);
    }
    let (bytes, region) = (file.bytes(), region_of(wanted, common));
    Ok(match wanted.ensure {
        Ensure::Absent => region::content(bytes, &region)?.is_some(),
        _ if !wanted.replace && region::content(bytes, &region)?.is_some() => false,
        Ensure::Present | Ensure::Directory => {
            !region::holds(bytes, &region, content_of(wanted).as_bytes())?
        }
    })
}

/// The edit of [`changed`] as splices; `None` if the whole file must be edited.
pub(super) fn splices(
    wanted: &File,
    common: &Common,
    file: &SharedFile,
) -> Result<Option<Vec<Splice>>> {
    match &wanted.values {
        Some(values) => settings::splices(wanted, &values.0, &common.name, file),
        None => Ok(None),
    }
}

/// Applies the same edit as [`changed`] to the in-memory file. A file that should be removed is
/// emptied.
pub(super) fn change(
    wanted: &File,
    common: &Common,
    file: &mut SharedFile,
    exists: bool,
) -> Result<()> {
    match splices(wanted, common, file)? {
        Some(splices) => file.splice(&splices, &settings::index_name(wanted, &common.name)),
        None => match changed(wanted, common, exists.then(|| file.bytes()))? {
            After::Same => {}
            After::Bytes(bytes) => file.replace(bytes),
            After::Gone => file.replace(Vec::new()),
        },
    }
    Ok(())
}

/// Whether the file must be deleted, because it contains nothing but the region to remove.
pub(super) fn is_gone(
    wanted: &File,
    common: &Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<bool> {
    if !wanted.is_block() || wanted.ensure != Ensure::Absent {
        return Ok(false);
    }
    let file = SharedFile::at(&common.name, cache, host)?;
    Ok(changed(wanted, common, Some(file.bytes()))? == After::Gone)
}

/// Like [`differs`], but returns the edited content.
pub(super) fn after(
    wanted: &File,
    common: &Common,
    found: Option<&Stat>,
    cache: &RunCache,
    host: &dyn Host,
) -> Result<After> {
    let Some(found) = found else {
        return changed(wanted, common, None);
    };
    refuse_link(wanted, &common.name, found, host)?;
    let file = SharedFile::at(&common.name, cache, host)?;
    changed(wanted, common, Some(file.bytes()))
}

fn refuse_link(wanted: &File, path: &str, found: &Stat, host: &dyn Host) -> Result<()> {
    if found.kind != FileKind::Symlink {
        return Ok(());
    }
    let target = real_path::of(path, host)?;
    let part = wanted.into.unwrap_or(Part::Block).word();
    Err(Error::invalid(format!(
        "{path} is a symlink to {target}, and `into: {part}` does not follow symlinks: set \
         `follow: true`, or manage {target} itself"
    )))
}

/// Puts the wanted region or keys into the content of a file, or removes them.
pub(super) fn changed(wanted: &File, common: &Common, before: Option<&[u8]>) -> Result<After> {
    let region = region_of(wanted, common);
    let after = match (wanted.ensure, before, &wanted.values) {
        (Ensure::Absent, None, _) => return Ok(After::Same),
        (_, _, Some(values)) => settings::put(wanted, &values.0, &common.name, before)?,
        (Ensure::Absent, Some(before), None) => {
            return Ok(match region::remove(before, &region)? {
                Rest::Unchanged => After::Same,
                rest if RETIRES && common.is_retirement => After::Bytes(retired(wanted, rest)),
                Rest::Bytes(rest) => After::Bytes(rest),
                Rest::Nothing => After::Gone,
            });
        }
        (Ensure::Present | Ensure::Directory, _, None) => {
            let old = before.unwrap_or_default();
            if !wanted.replace && region::content(old, &region)?.is_some() {
                return Ok(After::Same);
            }
            let anchor = anchor_of(wanted).filter(|it| it.offset(old).is_some());
            let anchor = anchor.or_else(|| above_match(wanted, &common.name, old));
            region::put_at(before, &region, anchor, content_of(wanted).as_bytes())?
        }
    };
    Ok(if before == Some(&after) {
        After::Same
    } else {
        After::Bytes(after)
    })
}

/// The file after a retirement, whose `content` has the lines of the block that stay. So does the
/// file, which the site may not have created.
fn retired(wanted: &File, rest: Rest) -> Vec<u8> {
    let mut file = match rest {
        Rest::Bytes(rest) => rest,
        Rest::Unchanged | Rest::Nothing => Vec::new(),
    };
    content_of(wanted)
        .lines()
        .for_each(|line| lines::push(&mut file, line));
    file
}

fn content_of(wanted: &File) -> &str {
    wanted.content.as_ref().map_or("", |content| &*content.0)
}

fn anchor_of(wanted: &File) -> Option<Anchor<'_>> {
    let after = wanted.after.as_ref().map(|it| Anchor::After(&it.0));
    after.or(wanted.before.as_ref().map(|it| Anchor::Before(&it.0)))
}

/// Finds where to insert global OpenSSH settings. At the end of the file they would apply only to
/// the last `Match` block.
fn above_match(wanted: &File, path: &str, file: &[u8]) -> Option<Anchor<'static>> {
    if wanted.position == Position::Start || !is_general(wanted) {
        return None;
    }
    let line = Blocks::of(file, reader(wanted, path)).place?;
    let above = lines::split(file).take(line);
    Some(Anchor::At(above.map(<[u8]>::len).sum()))
}

/// Warns if a region with global OpenSSH settings is inside a `Match` or `Host` block, since ccm
/// never moves an existing region.
pub(super) fn warning(
    wanted: &File,
    common: &Common,
    cache: &RunCache,
    host: &dyn Host,
) -> Option<String> {
    let path = &*common.name;
    let is_placed = wanted.after.is_some() || wanted.before.is_some();
    if !wanted.is_block() || wanted.ensure == Ensure::Absent || is_placed {
        return None;
    }
    let reader = reader(wanted, path).filter(|_| is_general(wanted))?;
    // Ignore read errors: a missing file has no blocks, and other errors fail the resource
    // elsewhere.
    let file = SharedFile::at(path, cache, host).ok()?;
    let region = region_of(wanted, common);
    let line = region::first_line(file.bytes(), &region)?;
    let condition = Blocks::of(file.bytes(), Some(reader)).condition(line)?;
    Some(format!(
        "the block applies only to the Match or Host at {path}:{}: move the block above that line \
         or, if this is intended, set `after` to that line",
        condition + 1
    ))
}

/// Whether the content, read as OpenSSH configuration, starts with a global setting.
fn is_general(wanted: &File) -> bool {
    let is_setting = |line: &&str| !line.trim().is_empty() && !line.trim().starts_with('#');
    let first = content_of(wanted).lines().find(is_setting);
    first.is_some_and(|line| ssh_config::is_general(line.as_bytes()))
}

fn reader(wanted: &File, path: &str) -> Option<Reader> {
    Reader::of(path, wanted.validate.as_ref().map_or(&[], Validate::words))
}

/// The region of a resource. Two regions in one file have different ids if their resources have an
/// alias.
pub(super) fn region_of<'a>(wanted: &'a File, common: &'a Common) -> Region<'a> {
    let position = if wanted.position == Position::Start {
        region::Position::Start
    } else {
        region::Position::End
    };
    Region {
        id: common.alias.as_deref().unwrap_or(&common.name),
        comment: &wanted.comment,
        position,
    }
}
