//! Decides whether a disk is blank.
//!
//! No list of signatures is complete, and an encrypted disk may have none. So ccm reads both ends
//! of the disk, where every format has its header, and treats anything there as data. The one
//! exception is a disk that wipefs has cleared, if the blkid of util-linux finds nothing else on
//! it.

use alloc::format;
use alloc::string::String;
use alloc::vec;

use super::{SWAP, ask, disks, disks_mut, identify, require_unused, signatures};
use crate::error::{Error, Result};
use crate::host::{Disks, Host};
use crate::resource::system::command;

/// Returns true if the disk is blank and unused, and false if it already has the format `wanted`.
/// `real` is the disk's path with symlinks resolved.
///
/// # Errors
/// If the disk has other content, is in use, or cannot be examined.
pub(crate) fn needs_format(real: &str, wanted: &str, host: &dyn Host) -> Result<bool> {
    let disks = disks(host)?;
    let own = identify(real, disks)?;
    match own {
        Some(found) if found != wanted => return Err(not_blank(real, found, wanted)),
        // Trust a matching signature, except for swap: enabling swap overwrites the disk, and an
        // old swap signature can survive reformatting.
        Some(found) if found != SWAP => return Ok(false),
        _ => {}
    }
    let answer = blkid(real, host)?;
    match &answer {
        Answer::Found(found) if found != wanted => return Err(not_blank(real, found, wanted)),
        Answer::Found(_) => return Ok(false),
        Answer::Nothing | Answer::Unknown if own.is_some() => return Ok(false),
        Answer::Nothing | Answer::Unknown => {}
    }
    let is_cleared = answer == Answer::Nothing && signatures::is_wiped(real, disks)?;
    if !is_cleared && !is_erased(real, disks)? {
        return Err(Error::invalid(format!(
            "{real} is not blank: it has data of an unknown kind, so it is not formatted as \
             {wanted}. To discard that data, overwrite the first and the last {} MiB with zeros",
            EDGE >> 20
        )));
    }
    require_unused(real, host).map(|()| true)
}

/// Wipes a previously blank disk after formatting it failed.
pub(crate) fn clear(real: &str, wanted: &str, host: &mut dyn Host) -> Result<()> {
    let found = identify(real, disks(host)?)?;
    if found.is_some_and(|it| it != wanted && it != signatures::UNFINISHED)
        || is_erased(real, disks(host)?)?
    {
        return Ok(());
    }
    require_unused(real, host)?;
    let (disks, zeros) = (disks_mut(host)?, vec![0; CHUNK as usize]);
    let mut chunks = chunks(disks.examine(real)?.size);
    chunks.try_for_each(|(offset, length)| disks.write_at(real, offset, &zeros[..length]))
}

#[cold]
fn not_blank(real: &str, found: &str, wanted: &str) -> Error {
    // Ask for zeroing too, since ccm cannot recognize these formats as wiped after wipefs alone.
    let more = match found {
        "ntfs" | "exfat" | "vfat" => ", and overwrite its first and last 5 MiB with zeros",
        _ => "",
    };
    Error::invalid(format!(
        "{real} is not blank: it has {found}, so it is not formatted as {wanted}. To discard its \
         data, clear it with `wipefs -a {real}`{more}"
    ))
}

/// Whether both ends of a disk contain only zeros, or only 0xFF bytes as on erased flash.
fn is_erased(real: &str, disks: &dyn Disks) -> Result<bool> {
    let size = disks.examine(real)?.size;
    if size == 0 {
        return Err(Error::invalid(format!("{real} has a size of 0 bytes")));
    }
    let mut buffer = vec![0; CHUNK as usize];
    for (offset, length) in chunks(size) {
        let part = &mut buffer[..length];
        disks.read_at(real, offset, part)?;
        let is_filled = |sector: &[u8; 512]| *sector == [0; 512] || *sector == [0xff; 512];
        let (sectors, rest) = part.as_chunks();
        if rest.iter().any(|it| *it != 0) || !sectors.iter().all(is_filled) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// The offsets and lengths of the pieces at both ends of a disk.
fn chunks(size: u64) -> impl Iterator<Item = (u64, usize)> {
    let last = (size.saturating_sub(EDGE) & !0xfff).max(EDGE);
    let pieces = |start: u64, end: u64| {
        let offsets = (start..end).step_by(CHUNK as usize);
        offsets.map(move |offset| (offset, (end - offset).min(CHUNK) as usize))
    };
    pieces(0, size.min(EDGE)).chain(pieces(last, size))
}

/// What blkid says about a disk.
#[derive(PartialEq)]
enum Answer {
    Found(String),
    Nothing,
    /// blkid is missing, or is BusyBox's version, which does not know most formats.
    Unknown,
}

fn blkid(real: &str, host: &dyn Host) -> Result<Answer> {
    let Some(output) = ask(&["blkid", "-p", "-o", "export", real], host) else {
        return Ok(Answer::Unknown);
    };
    let text = String::from_utf8_lossy(&output.stdout);
    let value = |key: &str| text.lines().find_map(|line| line.strip_prefix(key));
    let table = value("PTTYPE=").map(|_| signatures::TABLE);
    Ok(match (output.code, value("TYPE=").or(table)) {
        (0, Some(found)) => Answer::Found(found.into()),
        // For a blank partition, blkid still succeeds and reports its partition table entry.
        (0, None) if value("PART_ENTRY_NUMBER=").is_some() => Answer::Nothing,
        (0, None) => Answer::Unknown,
        (2, None) if output.stderr.is_empty() => Answer::Nothing,
        (code, _) => {
            let text = format!("cannot tell what {real} contains: blkid exited {code}");
            return Err(Error::invalid(text).with_output(command::said(&output)));
        }
    })
}

/// The number of bytes read at each end of a disk. A LUKS backup header can be as far in as 4 MiB.
const EDGE: u64 = 5 << 20;
const CHUNK: u64 = 256 << 10;
