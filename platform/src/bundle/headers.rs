//! The tar headers of a bundle's members. The index determines each of their bytes.

use tar::{EntryType, Header};

use super::BLOCK;
use super::index::Entry;

/// The only valid header for a file with this path, size and mode; `None` if the path does not fit
/// into one.
pub(super) fn header(path: &str, size: u64, mode: u32) -> Option<[u8; BLOCK]> {
    typed_header(EntryType::Regular, path, size, mode, b"")
}

/// The blocks before the content of a member, whose path `Index::check` has accepted.
pub(super) fn headers(entry: &Entry) -> Vec<u8> {
    let block = |header: Option<[u8; BLOCK]>| header.unwrap_or([0; BLOCK]);
    let Some(target) = entry.link.as_deref().map(str::as_bytes) else {
        return block(header(&entry.path, entry.size, entry.mode())).into();
    };
    let mut blocks = Vec::new();
    // As in GNU tar, a member of its own holds a long target, with a final NUL.
    if target.len() > SHORT_TARGET {
        let (kind, size) = (EntryType::GNULongLink, target.len() + 1);
        blocks.extend(block(typed_header(
            kind,
            "@LongLink",
            size as u64,
            0o644,
            b"",
        )));
        blocks.extend(target);
        blocks.resize(BLOCK + size.next_multiple_of(BLOCK), 0);
    }
    let short = &target[..target.len().min(SHORT_TARGET)];
    blocks.extend(block(typed_header(
        EntryType::Symlink,
        &entry.path,
        0,
        0o777,
        short,
    )));
    blocks
}

/// The longest target that fits into a header.
const SHORT_TARGET: usize = 100;

fn typed_header(
    kind: EntryType,
    path: &str,
    size: u64,
    mode: u32,
    target: &[u8],
) -> Option<[u8; BLOCK]> {
    let mut header = Header::new_ustar();
    header.set_path(path).ok()?;
    // A file keeps the type 0 of the first format, where `Regular` would write the digit.
    if kind != EntryType::Regular {
        header.set_entry_type(kind);
        header.set_link_name_literal(target).ok()?;
    }
    header.set_size(size);
    header.set_mode(mode);
    header.set_uid(0);
    header.set_gid(0);
    header.set_mtime(0);
    header.set_cksum();
    Some(*header.as_bytes())
}
