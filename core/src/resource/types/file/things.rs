//! Lists the things of a `file`, for `ccm check --since`.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;

use super::formats::Format;
use super::keep::Keep;
use super::settings::Edit;
use super::source::Source;
use super::values::Setting;
use super::{Ensure, File, Part, block, tree};
use crate::error::Result;
use crate::host::{FileKind, Files};
use crate::resource::Common;
use crate::resource::things::{Mark, Noun, Things, key, path_key};

/// `files` is `None` if the source must not be read.
pub(super) fn list(file: &File, common: &Common, files: Option<&dyn Files>, to: &mut Things) {
    let (path, is_wanted) = (&*path_key(&common.name), file.ensure != Ensure::Absent);
    if is_wanted && file.parents {
        to.names_parents(path);
    }
    if let Some(Source(source)) = &file.source
        && source.starts_with('/')
    {
        to.mark(&path_key(source), &[Mark::Needed]);
    }
    match (file.into, file.ensure) {
        (Some(Part::Block), _) => {
            let region = block::region_of(file, common);
            let own = key(&[path, "block", region.comment, region.id]);
            to.entry(Noun::The("block"), &own, path, is_wanted);
        }
        (Some(part), _) => {
            if list_settings(file, part, path, to).is_err() {
                to.has_unknown(&key(&[path, part.word()]));
            }
        }
        (None, Ensure::Absent) => to.removes(path),
        (None, Ensure::Present) => {
            to.has(Noun::The("file"), path);
            to.mark(path, &[Mark::File]);
            if file.manages_content() && file.replace {
                to.mark(path, &[Mark::Covers]);
            }
        }
        (None, Ensure::Directory) => {
            to.has(Noun::The("directory"), path);
            to.mark(path, &[Mark::Closed]);
            if file.purge {
                list_purge(file, path, to);
            }
            if file.is_tree() {
                list_tree(file, path, files, to);
            }
        }
    }
}

fn list_purge(file: &File, top: &str, to: &mut Things) {
    if file.keep.is_empty() {
        to.purges(top, None);
    } else {
        let keep = Keep::new(&file.keep, top);
        to.purges(top, Some(Box::new(move |below| keep.has(below))));
    }
    if file.is_flat_purge() {
        to.mark(top, &[Mark::Flat]);
    }
}

fn list_tree(file: &File, top: &str, files: Option<&dyn Files>, to: &mut Things) {
    let listed = files.map(|files| {
        tree::list(file, files, &mut |below, found| {
            let path = format!("{top}/{below}");
            to.has(Noun::Path, &path);
            let marks: &[Mark] = match (found.kind, file.replace) {
                (FileKind::Symlink, true) => &[Mark::Link, Mark::Replaces],
                (FileKind::Symlink, false) => &[Mark::Link],
                (FileKind::Regular, true) => &[Mark::File, Mark::Covers],
                (FileKind::Regular, false) => &[Mark::File],
                (FileKind::Directory | FileKind::Special(_), _) => &[Mark::Directory],
            };
            to.mark(&path, marks);
        })
    });
    if !matches!(listed, Some(Ok(()))) {
        to.has_unknown(top);
    }
}

fn list_settings(file: &File, part: Part, path: &str, to: &mut Things) -> Result<()> {
    if file.ensure != Ensure::Absent {
        to.names(path);
    }
    let Some(values) = &file.values else {
        return Ok(());
    };
    let (edit, format) = (Edit::of(file, &values.0, path)?, Format::of(file.into)?);
    for member @ (first, setting) in edit.members {
        let members = core::slice::from_ref(member);
        for (name, value) in (format.claims)(Edit { members, ..edit }) {
            let name = match (part, setting) {
                (Part::Ini, Setting::Map(_)) => in_section(&name, first.len()),
                (Part::Ini, _) => name.replacen('=', "\0", 1),
                _ => name,
            };
            let own = key(&[path, part.word(), &name]);
            match &*value {
                "" => to.removes(&own),
                // The keys of a JSON object follow.
                "{}" if part == Part::Json => to.names(&own),
                _ => {
                    to.has(Noun::A("setting"), &own);
                    to.mark(&own, &[Mark::Covers]);
                }
            }
        }
    }
    Ok(())
}

/// Turns `section.key=item` into parts of a key. Dots are common in the names of both sections and
/// keys, so `length` says where the section ends.
fn in_section(name: &str, length: usize) -> String {
    match (name.get(..length), name.get(length + 1..)) {
        (Some(section), Some(rest)) if length > 0 => key(&[section, &rest.replacen('=', "\0", 1)]),
        _ => name.replacen('=', "\0", 1),
    }
}
