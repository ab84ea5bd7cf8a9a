//! The old owners of a whole tree, as one record of a journal. Its path is `DIRECTORY/*`.
//!
//! The content has one item for each entry of the tree:
//!
//! | bytes | an item |
//! |---|---|
//! | 4 each | user, group, mode, and the lengths of the next two; little-endian |
//! | | the path below the directory |
//! | | for a program with privileges: a digest of its content, and its capabilities |

use std::fs::File;
use std::os::fd::{AsFd, OwnedFd};

use ccm_core::Result;
use ccm_core::host::{FileKind, Owners};
use ccm_core::value::{Map, NameMap};
use nix::fcntl::OFlag;
use nix::sys::stat::{Mode, fchmod};

use super::contents::Saved;
use super::format::{Fingerprint, Record};
use crate::files::extended::Holder;
use crate::files::owners::{Differing, Ids, ids, privileges};
use crate::files::replace::CAPABILITIES;
use crate::files::tree::Entry;
use crate::files::{kind, mode, remove};
use crate::open::split;

/// The `kind` of the journal entry that stores a tree's owners.
pub(super) const KIND: &str = "owners";

/// The saved attributes of an entry of the tree.
struct Item<'a> {
    ids: Ids,
    mode: u32,
    below: &'a [u8],
    program: &'a [u8],
}

/// Builds the record with the old owners of the entries in `all`. `top` is the path of their tree,
/// with symlinks resolved.
pub(super) fn describe(top: &str, owners: &Owners<'_>, all: &Differing<'_>) -> Result<Record> {
    let mut content = Vec::new();
    all.each(&mut |entry| {
        let program = privileges(entry)
            .and_then(|(file, capabilities)| Some([&digest(&file)?[..], &capabilities].concat()));
        let (program, (uid, gid)) = (program.unwrap_or_default(), ids(&entry.status));
        let lengths = (entry.below.len() as u32, program.len() as u32);
        for number in [uid, gid, mode(&entry.status), lengths.0, lengths.1] {
            content.extend_from_slice(&number.to_le_bytes());
        }
        content.extend_from_slice(entry.below);
        content.extend_from_slice(&program);
        Ok(())
    })?;
    let mut entry = Map::new();
    entry.insert("path", format!("{top}/*"));
    entry.insert("mount", remove::mount_point_of(top));
    entry.insert("kind", KIND);
    for (key, id) in [("new_uid", owners.uid), ("new_gid", owners.gid)] {
        if let Some(id) = id {
            entry.insert(key, u64::from(id));
        }
    }
    Ok(Record::with_bytes(&entry.into(), content))
}

/// Restores the old owner and group of each entry that still has the ones set by the run. May
/// return a warning.
pub(super) fn restore(saved: Saved<'_>, content: &[u8], sync: bool) -> Result<Option<String>> {
    let (mut offsets, mut at) = (NameMap::default(), 0);
    while let Some((item, length)) = Item::read(&content[at..]) {
        offsets.insert(key(item.below).into(), at);
        at += length;
    }
    let item = |entry: &Entry<'_>| {
        let at = *offsets.get(&key(entry.below))?;
        Some(Item::read(&content[at..])?.0)
    };
    let goal = |entry: &Entry<'_>| {
        let now = ids(&entry.status);
        let old = item(entry).map_or(now, |item| item.ids);
        let back = |key, now: u32, old| match saved.entry.number(key) {
            Some(new) if new == u64::from(now) => old,
            _ => now,
        };
        (back("new_uid", now.0, old.0), back("new_gid", now.1, old.1))
    };
    let after = |entry: &Entry<'_>| match item(entry) {
        Some(item) if item.ids == goal(entry) => item.restore_privileges(entry),
        _ => Ok(()),
    };
    let linked = Differing::find(split(saved.path).0, &goal)?.change(&after, sync)?;
    Ok(linked.first.first().map(|path| {
        let count = linked.count;
        format!("files with a hard link elsewhere keep their new owner: {count} in total, such as {path}")
    }))
}

impl<'a> Item<'a> {
    /// The item at the start of the bytes, and its length.
    fn read(bytes: &'a [u8]) -> Option<(Self, usize)> {
        let (head, rest) = bytes.split_at_checked(20)?;
        let number = |at: usize| Some(u32::from_le_bytes(*head.get(at * 4..)?.first_chunk()?));
        let (below, rest) = rest.split_at_checked(number(3)? as usize)?;
        let program = rest.get(..number(4)? as usize)?;
        let item = Self {
            ids: (number(0)?, number(1)?),
            mode: number(2)?,
            below,
            program,
        };
        Some((item, head.len() + below.len() + program.len()))
    }

    /// Gives a program its privileges back, unless its content has changed: its temporary owner
    /// could have replaced it with any program.
    fn restore_privileges(&self, entry: &Entry<'_>) -> Result<()> {
        let Some((old, capabilities)) = self.program.split_first_chunk() else {
            return Ok(());
        };
        let is_file = kind(&entry.status) == FileKind::Regular;
        let file = is_file.then(|| entry.open(OFlag::O_RDONLY)).transpose()?;
        let Some(file) = file.flatten() else {
            return Ok(());
        };
        // Set the mode first, so that nobody else can write to the file after its digest is
        // checked.
        let set_mode = |mode| {
            fchmod(&file, Mode::from_bits_truncate(mode)).map_err(|it| entry.fault("chmod", it))
        };
        set_mode(self.mode & 0o1777)?;
        if digest(&file).as_ref() != Some(old) {
            return Ok(());
        }
        set_mode(self.mode)?;
        if capabilities.is_empty() {
            return Ok(());
        }
        Holder::Open(file.as_fd()).set(CAPABILITIES, Some(capabilities), &entry.path())
    }
}

/// The digest of all the content of a file.
fn digest(file: &OwnedFd) -> Option<Fingerprint> {
    let file = File::from(file.try_clone().ok()?);
    let length = file.metadata().ok()?.len();
    let record = Record::with_content(&Map::new().into(), Box::new(file), length);
    record.write(&mut std::io::sink()).ok()
}

/// A path as text. Each character stands for one byte.
fn key(below: &[u8]) -> String {
    below.iter().copied().map(char::from).collect()
}
