//! Describes the desired state of a `file`, so that conflicting resources can be detected.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::block::{self, After};
use super::formats::Format;
use super::settings::Edit;
use super::{Ensure, File, tree};
use crate::error::Result;
use crate::host::{FileKind, Files};
use crate::resource::conflicts::{self, BLOCK, Copied};
use crate::resource::{Common, DesiredState};
use crate::text::modes::STICKY;
use crate::text::{path, sha256};

pub(super) fn list(file: &File, common: &Common, files: Option<&dyn Files>, to: &mut DesiredState) {
    let (path, is_wanted) = (&*common.name, file.ensure != Ensure::Absent);
    if file.ensure == Ensure::Present && file.into.is_none() && !file.follow && to.postpones(path) {
        return;
    }
    if is_wanted || file.into.is_none() {
        to.exists(path, is_wanted);
    }
    if is_wanted {
        to.attributes(path, owners(file), file.wanted_mode());
    }
    if file.owns_tree() {
        to.owns_tree(path, owners(file));
    }
    if file.ensure == Ensure::Present && !file.follow {
        to.replaces(path, false);
    }
    if let Some(part) = file.into {
        to.content(path, conflicts::Edit::Entries(part.word()));
        return list_part(file, common, to);
    }
    if file.ensure == Ensure::Present && file.manages_content() && file.replace {
        let edit = if file.follow {
            conflicts::Edit::Followed
        } else {
            conflicts::Edit::Whole
        };
        to.content(path, edit);
    }
    if let Some(files) = files {
        // Ignore an unreadable source here; it is reported when the resource runs.
        let _ = list_tree(file, path, files, to);
    }
}

fn owners(file: &File) -> [Option<&str>; 2] {
    [file.owner.as_deref(), file.group.as_deref()]
}

fn list_part(file: &File, common: &Common, to: &mut DesiredState) {
    let path = &*common.name;
    if file.is_block() && (file.replace || file.ensure == Ensure::Absent) {
        let name = [BLOCK, &block::marks(file, common)].concat();
        match file
            .content
            .as_ref()
            .filter(|_| file.ensure == Ensure::Present)
        {
            Some(content) if content.0.len() > 4096 => {
                to.value_in(path, name, sha256(content.0.as_bytes()))
            }
            Some(content) => to.value_in(path, name, format!("={}", content.0)),
            None => to.value_in(path, name, ""),
        }
    }
    // Ignore invalid values here; they are reported when the resource runs.
    for (key, value) in keys(file, path).unwrap_or_default() {
        to.value_in(path, format!("{}\n{key}", key.replace('\0', ".")), value);
    }
}

fn list_tree(file: &File, top: &str, files: &dyn Files, to: &mut DesiredState) -> Result<()> {
    tree::list(file, files, &mut |below, found| {
        let path = path::join(&[top, below]);
        if !file.replace && found.kind != FileKind::Directory {
            if found.kind == FileKind::Regular {
                let mode = file.mode.map(|_| tree::mode_of_copy(file, found));
                to.attributes(&path, owners(file), mode);
            }
            return to.exists(&path, true);
        }
        if found.kind == FileKind::Symlink {
            let target = source_of(file, below).and_then(|link| files.read_link(&link).ok());
            return to.link(&path, &target.unwrap_or_default());
        }
        let mode = tree::mode_of_copy(file, found);
        if found.kind == FileKind::Regular {
            let (owner, group) = (file.owner.clone(), file.group.clone());
            let copied = Copied {
                directory: path::parent(&path),
                owner,
                group,
                mode,
                spares_private: file.mode.is_none(),
            };
            return to.copy(copied, path::name(&path));
        }
        to.exists(&path, true);
        let is_onto_system = tree::is_system(top);
        if !is_onto_system {
            to.attributes(&path, owners(file), None);
        }
        let is_enforced = match file.mode {
            Some(_) => !is_onto_system,
            None => mode & STICKY != 0 || hides_an_entry(file, below, mode, files),
        };
        if is_enforced {
            to.mode(&path, mode, file.mode.is_none());
        }
    })
}

/// Whether the source directory `below` has this `mode`, and an entry that more users could read.
fn hides_an_entry(file: &File, below: &str, mode: u32, files: &dyn Files) -> bool {
    let Some(directory) = source_of(file, below).filter(|_| mode & 0o044 != 0o044) else {
        return false;
    };
    let names = files.list(&directory).unwrap_or_default().into_iter();
    let mut entries =
        names.filter_map(|name| files.stat(&path::join(&[&directory, &name])).ok()?);
    entries.any(|entry| entry.kind != FileKind::Symlink && entry.mode & 0o044 & !mode != 0)
}

/// The source path for the entry at the relative path `below`, or `source` itself if `below` is
/// empty.
fn source_of(file: &File, below: &str) -> Option<String> {
    let source = &file.source.as_ref()?.0;
    Some(match below {
        "" => String::from(&**source),
        below => path::join(&[source, below]),
    })
}

pub(super) fn edited(
    file: &File,
    common: &Common,
    path: &str,
    old: &[u8],
    files: Option<&dyn Files>,
) -> Option<Vec<u8>> {
    if file.into.is_some() {
        return Some(
            match block::changed(file, common, Some(old).filter(|it| !it.is_empty())).ok()? {
                After::Same => old.into(),
                After::Bytes(new) => new,
                After::Gone => Vec::new(),
            },
        );
    }
    if let Some(content) = &file.content {
        return Some(content.0.as_bytes().into());
    }
    let source = source_of(file, path.strip_prefix(&*common.name)?)?;
    let files = files.filter(|_| {
        file.source
            .as_ref()
            .is_some_and(|it| it.address().is_none())
    });
    // If the content is too large or unavailable, represent it by its checksum, or else by its
    // source location.
    let name = || {
        let checksum = file.checksum.as_ref().map(|it| it.as_str().into());
        checksum
            .or_else(|| files?.digest(&source).ok())
            .unwrap_or_else(|| source.clone())
    };
    let read = files.and_then(|files| files.read(&source, block::LIMIT).ok());
    Some(read.unwrap_or_else(|| name().into()))
}

/// The keys of a resource and their values. A key that is removed has an empty value.
fn keys(file: &File, path: &str) -> Result<Vec<(String, String)>> {
    let Some(values) = &file.values else {
        return Ok(Vec::new());
    };
    let edit = Edit::of(file, &values.0, path)?;
    Ok((Format::of(file.into)?.claims)(edit))
}
