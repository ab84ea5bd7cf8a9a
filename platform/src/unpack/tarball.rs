//! Reading the members of a tar stream.

use std::cell::Cell;
use std::fs::File;
use std::io::Read;

use ccm_core::{Error, Result};
use nix::sys::stat::futimens;
use nix::sys::time::TimeSpec;
use tar::{Archive, Entry, EntryType, Header};

use super::extended::Extended;
use super::member::{Budget, Limits, Link, Stoppable, Tree, copy, reason};
use crate::Linux;

/// Adds each member of a tar stream to a tree. `name` is used in errors.
///
/// # Errors
/// [`ccm_core::error::Kind::Limit`] if the archive is larger than `limits`; otherwise what is wrong
/// with which member.
pub(super) fn read(
    machine: &Linux,
    name: &str,
    tar: &mut dyn Read,
    limits: &Limits,
    tree: &mut dyn Tree,
) -> Result<()> {
    let has_failed = Cell::new(false);
    let mut stream = Stream {
        inner: Stoppable::new(tar, machine),
        zeros: 0,
        has_failed: &has_failed,
    };
    let mut members = Members {
        tree,
        extended: None,
        budget: Budget::new(limits),
    };
    let mut archive = Archive::new(&mut stream);
    let broken = |error: &std::io::Error| {
        let reason = if has_failed.get() {
            reason(error)
        } else {
            // The error of the crate shows the bytes.
            "a header in it is damaged".to_owned()
        };
        Error::invalid(format!("cannot unpack {name}: {reason}"))
    };
    // Raw entries: otherwise the crate reads extended headers of any size into memory.
    let entries = archive.entries().map_err(|error| broken(&error))?.raw(true);
    for entry in entries {
        let entry = entry.map_err(|error| broken(&error))?;
        members
            .entry(entry)
            .map_err(|error| error.doing(format!("unpacking {name}")))?;
    }
    // Two blocks of zeros end an archive. They may be followed by padding.
    let is_complete = members.extended.is_none();
    let padding = std::io::copy(&mut (&mut stream).take(limits.bytes), &mut std::io::sink());
    padding.map_err(|error| broken(&error))?;
    if stream.zeros < 1024 || !is_complete {
        return Err(Error::invalid(format!(
            "cannot unpack {name}: its end is missing, it is truncated"
        )));
    }
    Ok(())
}

/// The state between two entries of an archive.
struct Members<'a> {
    tree: &'a mut dyn Tree,
    /// Extended headers that describe the next member.
    extended: Option<Extended>,
    budget: Budget<'a>,
}

impl Members<'_> {
    fn entry(&mut self, mut entry: Entry<'_, impl Read>) -> Result<()> {
        self.budget.take_bytes(entry.size())?;
        let kind = entry.header().entry_type();
        if Extended::is_header(kind) {
            return self.extended.get_or_insert_default().read(&mut entry);
        }
        self.budget.take_member()?;
        // It holds comments about the whole archive, such as the commit in one of `git archive`.
        if kind == EntryType::XGlobalHeader {
            return Ok(());
        }
        let extended = self.extended.take().unwrap_or_default();
        self.member(entry, &extended)?;
        self.budget.check_directories(self.tree.directories())
    }

    fn member(&mut self, mut entry: Entry<'_, impl Read>, extended: &Extended) -> Result<()> {
        let name = match &extended.name {
            Some(name) => self.tree.member_name(name)?,
            None => self.tree.member_name(&entry.path_bytes())?,
        };
        self.budget.check_depth(&name)?;
        if let Some(size) = extended.size.filter(|size| *size != entry.size()) {
            return Err(Error::invalid(format!(
                "member {name} has two sizes, {} and {size}",
                entry.size()
            )));
        }
        let mode = entry.header().mode();
        match entry.header().entry_type() {
            EntryType::Directory => self.tree.add_directory(&name, mode.unwrap_or(0o755)),
            EntryType::Regular | EntryType::Continuous if !extended.is_sparse => {
                let size = entry.size();
                self.tree
                    .add_file(&name, mode.unwrap_or(0o644), &mut |file| {
                        copy(&mut entry, size, file, &name)?;
                        keep_time(entry.header(), file);
                        Ok(())
                    })
            }
            EntryType::Symlink => self
                .tree
                .add_link(&name, Link::Symbolic(&target(&entry, extended)?)),
            EntryType::Link => self
                .tree
                .add_link(&name, Link::Hard(&target(&entry, extended)?)),
            other => Err(Error::invalid(format!(
                "member {name} is {}: it is refused",
                kind_name(other)
            ))),
        }
    }
}

/// Gives a file the modification time of its member. `make` and Python compare these times.
fn keep_time(header: &Header, file: &File) {
    if let Some(seconds) = header.mtime().ok().and_then(|time| time.try_into().ok()) {
        let _not_on_all_file_systems =
            futimens(file, &TimeSpec::UTIME_OMIT, &TimeSpec::new(seconds, 0));
    }
}

/// Where a link leads.
fn target(entry: &Entry<'_, impl Read>, extended: &Extended) -> Result<String> {
    let target = match &extended.link {
        Some(target) => target.clone(),
        None => entry.link_name_bytes().unwrap_or_default().into_owned(),
    };
    String::from_utf8(target).map_err(|_| Error::invalid("the target of a link is not UTF-8"))
}

fn kind_name(kind: EntryType) -> &'static str {
    match kind {
        EntryType::Char | EntryType::Block => "a device",
        EntryType::Fifo => "a FIFO",
        EntryType::GNUSparse | EntryType::Regular | EntryType::Continuous => "a sparse file",
        _ => "of an unknown type",
    }
}

/// Counts the zeros that a stream ends with.
struct Stream<'a> {
    inner: Stoppable<'a>,
    zeros: u64,
    /// Whether the stream could not be read.
    has_failed: &'a Cell<bool>,
}

impl Read for Stream<'_> {
    fn read(&mut self, out: &mut [u8]) -> std::io::Result<usize> {
        let read = self.inner.read(out);
        self.has_failed.set(read.is_err());
        let count = read?;
        let zeros = out[..count]
            .iter()
            .rev()
            .take_while(|byte| **byte == 0)
            .count();
        self.zeros = if zeros == count {
            self.zeros + zeros as u64
        } else {
            zeros as u64
        };
        Ok(count)
    }
}
