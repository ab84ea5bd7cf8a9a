//! Captures the current state of a path as a journal record.
//!
//! The parent directories of journal paths contain no symlinks. If a symlink appears there later,
//! the path is treated as missing, so that an undo never removes files in the symlink's target.

use std::os::fd::AsFd;
use std::os::unix::ffi::OsStringExt;

use ccm_core::engine::undo::Stored;
use ccm_core::host::FileKind;
use ccm_core::text::path;
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use nix::fcntl::{OFlag, readlinkat};

use super::format::{Fingerprint, Record};
use crate::files::extended::Holder;
use crate::files::target::Target;
use crate::files::{kind, mode, remove};
use crate::open::split;
use crate::os::errno::{fault, io_fault, is_missing};
use crate::os::wide::FileStat;
use crate::read_up_to;

/// How much of a regular file a record describes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    /// Owner, mode and extended attributes.
    Attributes,
    /// The attributes, with size and modification time in place of the content.
    SizeAndTime,
    /// The content too.
    All,
}

/// The maximum size of the value of a kernel parameter.
const LARGEST_VALUE: u64 = 64 << 10;

/// Resolves symlinks in the existing parent directories of a path.
pub(super) fn real(path: &str) -> Result<String> {
    let (directory, name) = split(path);
    let directory = match std::fs::canonicalize(directory) {
        Ok(real) => real
            .into_os_string()
            .into_string()
            .map_err(|_| not_text(path))?,
        Err(_) if directory.len() < path.len() => real(directory)?,
        Err(error) => return Err(io_fault("find", directory, &error)),
    };
    Ok(path::join(&[&directory, name]))
}

#[cold]
pub(super) fn not_text(path: &str) -> Error {
    Error::invalid(format!("{path} has a name that is not UTF-8"))
}

/// Builds the record for a resolved path. Also returns the kind of its entry.
pub(super) fn describe(path: &str, detail: Detail) -> Result<(Record, &'static str)> {
    let mut entry = Map::new();
    entry.insert("path", path);
    entry.insert("mount", remove::mount_point_of(split(path).0));
    let target = match Target::or_root(path) {
        Err(error) if is_missing(&error) => None,
        _ if real(path)? != path => None,
        target => Some(target?),
    };
    let status = target.as_ref().map(Target::stat).transpose()?.flatten();
    let finish = |mut entry: Map, kind: &'static str, content| {
        entry.insert("kind", kind);
        Ok((Record::with_bytes(&entry.into(), content), kind))
    };
    let (Some(target), Some(status)) = (target, status) else {
        return finish(entry, "missing", Vec::new());
    };
    if target.is_of_kernel() {
        let mut value = Vec::new();
        let read = |(mut file, _)| read_up_to(LARGEST_VALUE, &mut file, &mut value).ok();
        // Write-only parameters have no value to restore, so they are recorded as triggers.
        let is_read = target.open_regular().ok().and_then(read).is_some();
        return finish(entry, if is_read { "kernel" } else { "trigger" }, value);
    }
    entry.insert("uid", u64::from(status.st_uid));
    entry.insert("gid", u64::from(status.st_gid));
    entry.insert("mode", u64::from(mode(&status)));
    match kind(&status) {
        FileKind::Regular if detail == Detail::All => {
            let (file, status) = target.open_regular()?;
            entry.insert("extended", extended(&Holder::Open(file.as_fd()), path)?);
            entry.insert("kind", "file");
            let length = status.st_size;
            Ok((
                Record::with_content(&entry.into(), Box::new(file), length),
                "file",
            ))
        }
        found @ (FileKind::Regular | FileKind::Directory) => {
            // Skip the extended attributes of an unreadable file, whose mode the user may still
            // change.
            if let Ok(file) = target.open(OFlag::O_RDONLY) {
                entry.insert("extended", extended(&Holder::Open(file.as_fd()), path)?);
            }
            let is_file = found == FileKind::Regular;
            if is_file && detail == Detail::SizeAndTime {
                entry.insert("size", status.st_size);
                entry.insert("modified", status.modified.rfc3339());
            }
            finish(
                entry,
                if is_file { "attributes" } else { "directory" },
                Vec::new(),
            )
        }
        FileKind::Symlink => {
            let to = readlinkat(&target.directory, target.name);
            let to = to
                .map_err(|errno| fault("readlink", path, errno))?
                .into_vec();
            str::from_utf8(&to).map_err(|_| not_text(path))?;
            entry.insert("extended", extended(&Holder::at(&target), path)?);
            finish(entry, "symlink", to)
        }
        FileKind::Special(_) => {
            for (key, number) in node(&status) {
                entry.insert(key, number);
            }
            entry.insert("extended", extended(&Holder::at(&target), path)?);
            finish(entry, "special", Vec::new())
        }
    }
}

/// The file type and device number of a special file.
fn node(status: &FileStat) -> [(&'static str, u64); 2] {
    let kind = u64::from(status.st_mode & !0o7777);
    [("type", kind), ("device", status.st_rdev)]
}

/// Whether an entry describes this special file.
pub(super) fn is_node(entry: Stored<'_>, status: &FileStat) -> bool {
    let mut numbers = node(status).into_iter();
    numbers.all(|(key, number)| entry.number(key) == Some(number))
}

/// The length of the content at a real path, and its fingerprint; zeros if it cannot be read.
pub(super) fn fingerprint(path: &str, detail: Detail) -> (u64, Fingerprint) {
    let found = describe(path, detail).map(|(record, _)| (record.length, digest(record)));
    found.unwrap_or_default()
}

pub(super) fn digest(record: Record) -> Fingerprint {
    record.write(&mut std::io::sink()).unwrap_or_default()
}

/// The extended attributes. Each character of a name or value stands for one byte.
pub(super) fn extended(holder: &Holder<'_>, path: &str) -> Result<Value> {
    let text = |bytes: &[u8]| bytes.iter().copied().map(char::from).collect::<String>();
    let mut map = Map::new();
    for (name, value) in holder.read(path)? {
        map.insert(text(&name), text(&value));
    }
    Ok(map.into())
}

/// Decodes a name or value that [`extended`] has encoded.
pub(super) fn to_bytes(text: &str) -> Vec<u8> {
    text.chars().filter_map(|it| it.try_into().ok()).collect()
}
