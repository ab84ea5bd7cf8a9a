//! Overwriting a file that cannot be replaced: one that is a mount point, or a file of the kernel.
//!
//! A run that fails writes the old version back. If it is killed or the power fails, the next run
//! does that, with the record of the [`unfinished`] change. Until the file is complete, it is
//! readable only by users who may read both versions.

use std::fs::File;
use std::io::{Read, Seek, Write};

use ccm_core::Result;
use ccm_core::error::Cause;
use ccm_core::host::{Attributes, FileKind, Written};
use nix::fcntl::OFlag;

use super::attributes::{Inode, Rights};
use super::target::Target;
use super::unfinished::{self, Version};
use super::{MAX_KEPT, contents, kind, order, too_large};
use crate::os::errno::{fault, io_fault, is_missing, refusal};
use crate::{Linux, limited};

/// Overwrites the file at a target.
pub(super) fn file(
    machine: &mut Linux,
    target: &Target<'_>,
    content: Vec<u8>,
    wanted: &Attributes,
) -> Result<Written> {
    let (file, old) = open(target)?;
    let new = Version {
        rights: old.rights.before(wanted, target)?.with(wanted),
        content,
    };
    if target.is_of_kernel() {
        // No recovery record is needed: the kernel accepts a value as a whole or not at all.
        return put(machine, target, &file, &new).map(|()| Written::InPlace);
    }
    let versions = [old, new];
    let change = unfinished::begin(machine, target.path, &versions)?;
    let [old, new] = &versions;
    let written = put(machine, target, &file, new);
    if let Err(error) = &written {
        // Write the old version back. If that fails too, the recovery record stays, and the next
        // run tries again.
        put(machine, target, &file, old).map_err(|lost| {
            lost.doing(format!(
                "restoring the old content after a failed write: {error}"
            ))
        })?;
    }
    let finished = change.finish(machine);
    written.and(finished)?;
    Ok(Written::InPlace)
}

/// Restores the old version if an interrupted run wrote only part of the new one.
pub(super) fn repair(
    machine: &Linux,
    target: &Target<'_>,
    old: &Version,
    new: &Version,
) -> Result<()> {
    let (file, now) = match open(target) {
        Err(error) if is_missing(&error) => return Ok(()),
        opened => opened?,
    };
    let is_complete = [old, new].contains(&&now);
    let is_ours = is_part_of(&now.content, old) || is_part_of(&now.content, new);
    if is_ours && !is_complete {
        put(machine, target, &file, old)
    } else {
        Ok(())
    }
}

/// Whether `now` could be a partial write of `version`. Zeros match any byte, since data lost in a
/// power cut reads as zeros. Other content was written by another program and must be kept.
fn is_part_of(now: &[u8], version: &Version) -> bool {
    let mut pairs = now.iter().zip(&version.content);
    now.len() <= version.content.len() && pairs.all(|(now, byte)| *now == 0 || now == byte)
}

/// Opens a file for writing, and reads it.
fn open(target: &Target<'_>) -> Result<(File, Version)> {
    let file = target
        .open(OFlag::O_WRONLY)
        .map_err(|errno| fault("open", target.path, errno))?;
    let file = File::from(file);
    let status = Inode::open(target, &file).status()?;
    if kind(&status) != FileKind::Regular {
        let text = "is no longer a regular file";
        return Err(refusal("write", target.path, Cause::Busy, text));
    }
    // Do not read kernel parameters, since some are write-only.
    let content = if target.is_of_kernel() {
        Vec::new()
    } else {
        contents(target.open_regular()?, target.path, MAX_KEPT)?
    };
    let rights = Rights::of(&status);
    Ok((file, Version { rights, content }))
}

/// Reads all of the new content into memory.
pub(super) fn read_all(content: &mut dyn Read, path: &str) -> Result<Vec<u8>> {
    limited::read_all(content, Vec::new(), None, MAX_KEPT)
        .map_err(|error| io_fault("read the new content of", path, &error))?
        .ok_or_else(|| too_large(path, MAX_KEPT))
}

/// Gives an open file the content and the rights of a version. Each step is on the disk before the
/// next one, so that a power cut never exposes content to the wrong users.
fn put(machine: &Linux, target: &Target<'_>, mut file: &File, version: &Version) -> Result<()> {
    let fail = |error: std::io::Error| io_fault("write", target.path, &error);
    // No journal orders data that is written in place.
    order::barrier()?;
    let inode = Inode::open(target, file);
    let set = |goal: Rights| -> Result<()> {
        if inode.rights()? != goal {
            machine.learned.set(target, goal, &inode)?;
            flush(machine, target, file)?;
        }
        Ok(())
    };
    set(inode.rights()?.in_common_with(version.rights))?;
    // Truncate first, so that a reader may see a partial version but never a mixture of both.
    file.set_len(0).map_err(fail)?;
    flush(machine, target, file)?;
    file.rewind()
        .and_then(|()| file.write_all(&version.content))
        .map_err(fail)?;
    flush(machine, target, file)?;
    set(version.rights)
}

fn flush(machine: &Linux, target: &Target<'_>, file: &File) -> Result<()> {
    if machine.sync {
        target.flush_open(file)
    } else {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_an_interrupted_run_may_have_written_is_taken_back() {
        let version = Version {
            rights: Rights {
                uid: 0,
                gid: 0,
                mode: 0o644,
            },
            content: b"new content".into(),
        };
        for (content, expected) in [
            (&b""[..], true),
            (b"new con", true),
            (b"new\0\0\0\0tent", true),
            (b"my content", false),
            (b"new content, and mine", false),
        ] {
            assert_eq!(is_part_of(content, &version), expected, "{content:?}");
        }
    }
}
