//! Reading the members of a tar stream.
//!
//! The crate `tar` reads the fields of each header. Its iterator is not used: it reads extended
//! headers of any size into memory, and fails on a volume label.

use std::io::Read;

use ccm_core::resource::setuid;
use ccm_core::{Error, Result};
use tar::{EntryType, Header};

use super::extended::Extended;
use super::member::{Budget, Limits, Link, Tree, copy, keep_time, skip, stoppable, unreadable};
use crate::Linux;
use crate::reader::Reader;

/// The tar block size. One block is also enough to detect every supported format.
pub(crate) const BLOCK: usize = 512;

/// Whether a file that starts with these bytes is a tar archive with members.
pub(crate) fn begins(head: &[u8]) -> bool {
    head.get(..BLOCK)
        .map(Header::from_byte_slice)
        .is_some_and(is_sound)
}

fn is_end(header: &Header) -> bool {
    header.as_bytes().iter().all(|byte| *byte == 0)
}

/// Whether the checksum of a header is right.
fn is_sound(header: &Header) -> bool {
    // The field of the checksum counts as spaces.
    let sum = |bytes: &[u8]| bytes.iter().map(|byte| u32::from(*byte)).sum::<u32>();
    let field = &header.as_old().cksum;
    header.cksum().ok() == Some(sum(header.as_bytes()) - sum(field) + sum(&[b' '; 8]))
}

/// Adds each member of a tar stream to a tree. `name` is used in errors.
///
/// # Errors
/// [`ccm_core::error::Kind::Limit`] if the archive exceeds `limits`, or an error that names the
/// invalid member.
pub(super) fn read(
    machine: &Linux,
    name: &str,
    tar: &mut dyn Read,
    limits: &Limits,
    tree: &mut dyn Tree,
) -> Result<()> {
    let mut members = Members {
        tree,
        extended: None,
        budget: Budget::new(limits),
    };
    members
        .all(&mut Reader::buffered(stoppable(tar, machine)), limits)
        .map_err(|error| error.doing(format!("unpacking {name}")))
}

/// The next header; `None` for a block of zeros.
fn next_header(stream: &mut dyn Read) -> Result<Option<Header>> {
    let mut header = Header::new_old();
    stream
        .read_exact(header.as_mut_bytes())
        .map_err(unreadable)?;
    if is_sound(&header) {
        Ok(Some(header))
    } else if is_end(&header) {
        Ok(None)
    } else {
        Err(damaged())
    }
}

fn damaged() -> Error {
    Error::invalid("a header in it is damaged")
}

/// The number of padding bytes after `size` bytes of content.
pub(super) fn padding(size: u64) -> u64 {
    size.wrapping_neg() % BLOCK as u64
}

/// The state between two entries of an archive.
struct Members<'a> {
    tree: &'a mut dyn Tree,
    /// Extended headers that describe the next member.
    extended: Option<Extended>,
    budget: Budget<'a>,
}

impl Members<'_> {
    fn all(&mut self, stream: &mut dyn Read, limits: &Limits) -> Result<()> {
        while let Some(header) = next_header(stream)? {
            self.entry(&header, stream)?;
        }
        // An archive must end with a second block of zeros, and with no extended header pending.
        if next_header(stream)?.is_some() || self.extended.is_some() {
            return Err(Error::invalid("its end is missing: it is truncated"));
        }
        // Read the trailing padding, so that the decompressor reaches and verifies its checksum.
        let rest = std::io::copy(&mut stream.take(limits.bytes), &mut std::io::sink());
        rest.map(drop).map_err(unreadable)
    }

    /// Reads everything up to the next header.
    fn entry(&mut self, header: &Header, stream: &mut dyn Read) -> Result<()> {
        let kind = header.entry_type();
        // Skip a volume label (`tar --label`), which has no content.
        if kind.as_byte() == b'V' {
            return self.budget.take_member();
        }
        if kind == EntryType::GNUSparse {
            let extended = self.extended.get_or_insert_default();
            extended
                .sparse
                .get_or_insert_default()
                .read_gnu(header, stream)?;
        }
        // Some writers give these a size, but no data follows.
        let size = match kind {
            EntryType::Directory | EntryType::Link => 0,
            _ => header.entry_size().map_err(|_| damaged())?,
        };
        self.budget.take_bytes(size)?;
        let mut content = stream.take(size);
        if Extended::is_header(kind) {
            self.extended
                .get_or_insert_default()
                .read(kind, size, &mut content)?;
        } else {
            self.budget.take_member()?;
            // Skip global headers, which hold comments on the whole archive, such as the commit ID
            // from `git archive`.
            if kind != EntryType::XGlobalHeader {
                self.member(header, size, &mut content)?;
            }
        }
        let unread = content.limit().saturating_add(padding(size));
        skip(stream, unread).map_err(unreadable)?;
        self.budget.check_directories(self.tree.directories())
    }

    fn member(&mut self, header: &Header, size: u64, content: &mut dyn Read) -> Result<()> {
        let mut extended = self.extended.take().unwrap_or_default();
        let short = header.path_bytes();
        let written = extended.real_name().unwrap_or(&short);
        let name = self.tree.member_name(written)?;
        let kind = match header.entry_type() {
            // That is how the oldest format marks a directory.
            EntryType::Regular if written.ends_with(b"/") => EntryType::Directory,
            kind => kind,
        };
        self.budget.check_depth(&name)?;
        let has_data = !matches!(kind, EntryType::Directory | EntryType::Link);
        if let Some(other) = extended.size.filter(|other| has_data && *other != size) {
            let text = format!("member {name} has conflicting sizes, {size} and {other}");
            return Err(Error::invalid(text));
        }
        // Count the holes too, since they take space on some file systems.
        let sparse = extended.sparse.as_ref();
        let holes = sparse.map_or(0, |sparse| sparse.size.saturating_sub(size));
        self.budget.take_bytes(holes)?;
        self.tree.reserve(size, holes)?;
        let mode = header.mode();
        match kind {
            EntryType::Directory => {
                let mode = mode.unwrap_or(0o755);
                self.tree.note_owner(&name, mode, ids(header).0);
                self.tree.add_directory(&name, mode)
            }
            EntryType::Regular | EntryType::Continuous | EntryType::GNUSparse => {
                let mode = mode.unwrap_or(0o644);
                self.tree.add_file(&name, mode, &mut |file| {
                    match &mut extended.sparse {
                        Some(sparse) => sparse.copy(content, file, &name)?,
                        None => copy(content, size, file, &name)?,
                    }
                    keep_time(file, header.mtime().ok());
                    Ok(())
                })?;
                if setuid::is_meant(mode) {
                    self.tree.note_setuid(&name, ids(header));
                } else if mode & setuid::BITS != 0 {
                    // Only `chmod -R` gives setgid to a file that is not a program. So the folder
                    // has that mode too, even if the tarball lists no folders.
                    let folder = name.rsplit_once('/').map_or("", |(folder, _)| folder);
                    self.tree.note_owner(folder, mode, ids(header).0);
                }
                Ok(())
            }
            EntryType::Symlink => self
                .tree
                .add_link(&name, Link::Symbolic(&target(header, extended)?)),
            EntryType::Link => {
                let target = target(header, extended)?;
                let size = self.tree.size_of_hard_link(&target);
                if size > 0 {
                    self.budget.take_bytes(size)?;
                    self.tree.reserve(size, 0)?;
                }
                self.tree.add_link(&name, Link::Hard(&target))
            }
            other => Err(Error::invalid(format!(
                "member {name} is {}, which is not allowed",
                kind_name(other)
            ))),
        }
    }
}

/// The owner and group of a member. A number that cannot be read counts as root's.
fn ids(header: &Header) -> setuid::Ids {
    let id = |read: std::io::Result<u64>| read.ok().and_then(|id| id.try_into().ok());
    (id(header.uid()).unwrap_or(0), id(header.gid()).unwrap_or(0))
}

/// Where a link leads.
fn target(header: &Header, extended: Extended) -> Result<String> {
    let short = || header.link_name_bytes().unwrap_or_default().into_owned();
    String::from_utf8(extended.link.unwrap_or_else(short))
        .map_err(|_| Error::invalid("the target of a link is not UTF-8"))
}

fn kind_name(kind: EntryType) -> &'static str {
    match kind {
        EntryType::Char | EntryType::Block => "a device",
        EntryType::Fifo => "a FIFO",
        _ => "of an unknown type",
    }
}
