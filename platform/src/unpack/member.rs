//! Handling of archive members that all formats share: name checks, destinations and limits.

use std::fs::File;
use std::io::{ErrorKind, Read, Write};

use ccm_core::host::{Processes, Timestamp};
use ccm_core::resource::setuid::Ids;
use ccm_core::{Error, Result};

use crate::Linux;
use crate::os::errno::io_fault;
use crate::os::wide::set_modified;
use crate::reader::Reader;

/// How much an archive may hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Limits {
    /// The maximum total size of all members in bytes.
    pub bytes: u64,
    /// The maximum number of members, and of directories created for them.
    pub members: u32,
    /// The maximum depth of a member's path.
    pub depth: u32,
}

/// The default limits, used for a site that is downloaded or piped.
impl Default for Limits {
    fn default() -> Self {
        Self {
            bytes: 256 << 20,
            members: 20_000,
            depth: 64,
        }
    }
}

impl Limits {
    /// The limits for an archive in a file of `size` bytes. Software rarely compresses more than
    /// 10:1, while a decompression bomb reaches 1000:1.
    pub(crate) fn of_archive(size: u64) -> Self {
        Self {
            bytes: size.saturating_mul(100).max(256 << 20),
            members: 1_000_000,
            depth: 64,
        }
    }
}

/// A destination into which archive members are unpacked.
pub(crate) trait Tree {
    /// The path of a member in the tree, if its name is allowed.
    fn member_name(&self, name: &[u8]) -> Result<String>;
    /// How many directories have been created.
    fn directories(&self) -> u32;
    /// Makes room for the next member, which stores `size` bytes and may have holes.
    fn reserve(&mut self, _size: u64, _holes: u64) -> Result<()> {
        Ok(())
    }
    /// Adds a directory, and those above it where they are missing.
    fn add_directory(&mut self, name: &str, mode: u32) -> Result<()>;
    /// Adds a file. `fill` writes its content.
    fn add_file(
        &mut self,
        name: &str,
        mode: u32,
        fill: &mut dyn FnMut(&mut File) -> Result<()>,
    ) -> Result<()>;
    /// Notes the owner and group of the latest file, if it is setuid or setgid.
    fn note_setuid(&mut self, _name: &str, _ids: Ids) {}
    /// Notes the mode and owner of a directory.
    fn note_owner(&mut self, _name: &str, _mode: u32, _owner: u32) {}
    /// The bytes that a hard link to the member `target` adds.
    fn size_of_hard_link(&self, _target: &str) -> u64 {
        0
    }
    /// Adds a link.
    fn add_link(&mut self, name: &str, link: Link<'_>) -> Result<()>;
    /// Whether the tree never calls `fill`, so that the reader must verify the content itself.
    fn is_dry(&self) -> bool {
        false
    }
}

/// A link, with its target as written in the archive.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Link<'a> {
    Symbolic(&'a str),
    /// Another name of an earlier member.
    Hard(&'a str),
}

/// The remaining limits while an archive is read.
pub(super) struct Budget<'a> {
    left: Limits,
    limits: &'a Limits,
}

impl<'a> Budget<'a> {
    pub(super) fn new(limits: &'a Limits) -> Self {
        Self {
            left: *limits,
            limits,
        }
    }

    /// Deducts a member's size from the budget, before its content is read.
    pub(super) fn take_bytes(&mut self, size: u64) -> Result<()> {
        self.left.bytes = self.left.bytes.checked_sub(size).ok_or_else(|| {
            Error::limit(format!(
                "it holds more than {} MiB",
                self.limits.bytes >> 20
            ))
        })?;
        Ok(())
    }

    pub(super) fn take_member(&mut self) -> Result<()> {
        self.left.members = self.left.members.checked_sub(1).ok_or_else(|| {
            Error::limit(format!("it has more than {} members", self.limits.members))
        })?;
        Ok(())
    }

    pub(super) fn check_directories(&self, count: u32) -> Result<()> {
        if count > self.limits.members {
            Err(Error::limit(format!(
                "it has more than {} directories",
                self.limits.members
            )))
        } else {
            Ok(())
        }
    }

    pub(super) fn check_depth(&self, name: &str) -> Result<()> {
        if name.split('/').count() as u64 > u64::from(self.limits.depth) {
            Err(Error::limit(format!(
                "member {name} is deeper than {} directories",
                self.limits.depth
            )))
        } else {
            Ok(())
        }
    }
}

/// Copies the content of a member, which must have the size that the archive says.
pub(super) fn copy(from: &mut dyn Read, size: u64, to: &mut File, name: &str) -> Result<()> {
    let mut buffer = vec![0; size.clamp(1, 32 << 10) as usize];
    let mut copied = 0;
    loop {
        match from.read(&mut buffer) {
            Ok(0) if copied == size => return Ok(()),
            Ok(0) => {
                let text = format!("member {name} is cut short: {copied} of {size} bytes");
                return Err(Error::invalid(text));
            }
            Ok(count) => {
                copied += count as u64;
                if copied > size {
                    let text = format!(
                        "member {name} is larger than the {size} bytes that its header declares"
                    );
                    return Err(Error::invalid(text));
                }
                to.write_all(&buffer[..count])
                    .map_err(|error| io_fault("write", name, &error))?;
            }
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => {
                return Err(Error::invalid(format!(
                    "member {name} cannot be read: {}",
                    reason(&error)
                )));
            }
        }
    }
}

/// Reads exactly this many bytes, and drops them.
pub(super) fn skip(from: &mut dyn Read, count: u64) -> std::io::Result<()> {
    // Most counts are the padding of a tar block, for which `io::copy` would clear a large buffer.
    let (mut block, padding) = ([0; 512], count % 512);
    from.read_exact(&mut block[..padding as usize])?;
    let rest = count - padding;
    if rest > 0 && std::io::copy(&mut from.take(rest), &mut std::io::sink())? < rest {
        return Err(ErrorKind::UnexpectedEof.into());
    }
    Ok(())
}

/// Gives a file the modification time of its member. `make` and Python compare these times.
pub(super) fn keep_time(file: &File, seconds: Option<u64>) {
    if let Some(seconds) = seconds.and_then(|time| time.try_into().ok()) {
        // Ignore errors: not every file system can set times.
        let _ = set_modified(file, Timestamp { seconds, nanos: 0 });
    }
}

/// The path of a member in its tree: without a leading `/` and without `.`; one with `..` is
/// refused.
pub(crate) fn member_name(bytes: &[u8]) -> Result<String> {
    let name = str::from_utf8(bytes).map_err(|_| {
        Error::invalid(format!(
            "member {} has a name that is not UTF-8",
            bytes.escape_ascii()
        ))
    })?;
    if name.split('/').any(|part| part == "..") {
        return Err(Error::invalid(format!(
            "member {name} would be unpacked outside of the folder"
        )));
    }
    if name.contains(|character: char| character.is_control()) {
        return Err(Error::invalid(format!(
            "member {name:?} has control characters in its name"
        )));
    }
    let parts: Vec<&str> = name
        .split('/')
        .filter(|part| !matches!(*part, "" | "."))
        .collect();
    if parts.iter().any(|part| part.len() > 255) || name.len() > 4000 {
        return Err(Error::invalid(
            "a member has a name that is too long for a file system",
        ));
    }
    Ok(parts.join("/"))
}

/// As [`member_name`], but refuses an absolute path.
pub(crate) fn relative_name(name: &[u8]) -> Result<String> {
    if name.starts_with(b"/") {
        return Err(Error::invalid(format!(
            "member {} has an absolute path",
            name.escape_ascii()
        )));
    }
    member_name(name)
}

/// Refuses a file that is setuid or setgid.
pub(crate) fn require_unprivileged(name: &str, mode: u32) -> Result<()> {
    if mode & 0o6000 != 0 {
        return Err(Error::invalid(format!(
            "member {name} is setuid or setgid (mode {mode:04o}), which is not allowed"
        )));
    }
    Ok(())
}

/// Returns the message of the innermost error, since nested readers wrap each other's errors.
pub(super) fn reason(error: &std::io::Error) -> String {
    if error.kind() == ErrorKind::UnexpectedEof {
        return "it is truncated".to_owned();
    }
    let mut innermost: &dyn std::error::Error = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}

/// The error for an archive whose next bytes cannot be read.
pub(super) fn unreadable(error: std::io::Error) -> Error {
    Error::invalid(reason(&error))
}

/// A reader that ends with an error when this process is asked to stop. A small archive can unpack
/// to hundreds of megabytes.
pub(super) fn stoppable<'a>(inner: &'a mut dyn Read, machine: &'a Linux) -> Reader<'a> {
    Reader::from_fn(move |out| {
        if machine.stop_requested().is_some() {
            return Err(std::io::Error::other("the run was interrupted"));
        }
        inner.read(out)
    })
}
