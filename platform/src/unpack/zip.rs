//! Reading the members of a zip file, as its central directory lists them.

use std::fs::File;
use std::io::{self, Read};

use ccm_core::{Error, Result};
use flate2::Crc;
use rawzip::extra_fields::ExtraFieldId;
use rawzip::time::UtcDateTime;
use rawzip::{
    CompressionMethod, CreatorSystem, RECOMMENDED_BUFFER_SIZE, ZipArchive, ZipFileHeaderRecord,
    ZipVerification,
};

use super::compression::Compression;
use super::member::{
    Budget, Limits, Link, Tree, copy, keep_time, reason, skip, stoppable, unreadable,
};
use crate::reader::Reader;
use crate::{Linux, read_up_to};

/// Adds each member of a zip file to a tree. `name` is used in errors.
///
/// # Errors
/// [`ccm_core::error::Kind::Limit`] if the archive exceeds `limits`, or an error that names the
/// invalid member.
pub(super) fn read(
    machine: &Linux,
    name: &str,
    file: File,
    limits: &Limits,
    tree: &mut dyn Tree,
) -> Result<()> {
    let broken = |error: rawzip::Error| Error::invalid(format!("cannot unpack {name}: {error}"));
    let mut buffer = vec![0; RECOMMENDED_BUFFER_SIZE];
    let archive = ZipArchive::from_file(file, &mut buffer).map_err(|error| {
        Error::invalid(format!(
            "{name} is not a tar or zip file, or it is truncated: {error}"
        ))
    })?;
    let mut budget = Budget::new(limits);
    let mut left = archive.entries_hint();
    let mut entries = archive.entries(&mut buffer);
    while let Some(entry) = entries.next_entry().map_err(broken)? {
        left = left.wrapping_sub(1);
        budget.take_member()?;
        budget.take_bytes(entry.uncompressed_size_hint())?;
        let body = archive.get_entry(entry.wayfinder()).map_err(broken)?;
        let compressed = body.reader();
        let expected = compressed.claim_verifier();
        let mut compressed = Reader::new(compressed);
        let mut compressed = stoppable(&mut compressed, machine);
        let content = match entry.compression_method() {
            _ if entry.flags().is_encrypted() => refused("it is encrypted"),
            CompressionMethod::STORE => Reader::new(&mut compressed),
            CompressionMethod::DEFLATE => Compression::Deflate.decoder(&mut compressed),
            CompressionMethod::BZIP2 => Compression::Bzip2.decoder(&mut compressed),
            _ => refused("its compression method is not supported"),
        };
        let mut content = Reader::new(Verified::new(content, expected));
        Member::of(&entry)
            .add_to(tree, &mut content, &budget)
            .map_err(|error| error.doing(format!("unpacking {name}")))?;
        budget.check_directories(tree.directories())?;
    }
    match left {
        0 => Ok(()),
        _ => Err(Error::invalid(format!(
            "cannot unpack {name}: its central directory is damaged"
        ))),
    }
}

struct Member {
    name: Vec<u8>,
    /// The kind of the file and its permission bits.
    mode: u32,
    is_directory: bool,
    size: u64,
    modified: Option<u64>,
}

impl Member {
    fn of(entry: &ZipFileHeaderRecord<'_>) -> Self {
        let system = entry.version_made_by().creator_system();
        let is_unix = matches!(system, CreatorSystem::UNIX | CreatorSystem::MACOS);
        let name = unicode_name(entry).unwrap_or(entry.file_path().as_bytes());
        let name = if is_unix {
            name.to_owned()
        } else {
            windows_name(name)
        };
        // Apply a umask of 022 to members from Windows, which have no mode, and to world-writable
        // members, since many programs store 0777 as a placeholder.
        let umask = if is_unix && entry.mode().value() & 0o002 == 0 {
            0
        } else {
            0o022
        };
        Self {
            mode: entry.mode().value() & !umask,
            is_directory: name.ends_with(b"/"),
            name,
            size: entry.uncompressed_size_hint(),
            modified: modified(entry),
        }
    }

    fn add_to(
        &self,
        tree: &mut dyn Tree,
        content: &mut dyn Read,
        budget: &Budget<'_>,
    ) -> Result<()> {
        const KIND: u32 = 0o170_000;
        let mode = match self.mode & !KIND {
            0 => 0o644,
            mode => mode,
        };
        let name = tree.member_name(&self.name)?;
        budget.check_depth(&name)?;
        match self.mode & KIND {
            0o040_000 => tree.add_directory(&name, mode),
            _ if self.is_directory => tree.add_directory(&name, 0o755),
            0o100_000 | 0 => {
                tree.add_file(&name, mode, &mut |file| {
                    copy(content, self.size, file, &name)?;
                    keep_time(file, self.modified);
                    Ok(())
                })?;
                if tree.is_dry() {
                    skip(content, self.size).map_err(unreadable)?;
                }
                Ok(())
            }
            0o120_000 => tree.add_link(&name, Link::Symbolic(&self.target(content)?)),
            _ => Err(Error::invalid(format!(
                "member {name} is a device, FIFO or socket, which is not allowed"
            ))),
        }
    }

    /// The target of a symbolic link, which is its content.
    fn target(&self, content: &mut dyn Read) -> Result<String> {
        let mut target = Vec::new();
        read_up_to(4097, content, &mut target).map_err(|error| {
            Error::invalid(format!("a link cannot be read: {}", reason(&error)))
        })?;
        String::from_utf8(target)
            .ok()
            .filter(|target| target.len() <= 4096)
            .ok_or_else(|| Error::invalid("the target of a link is too long or not UTF-8"))
    }
}

/// The name in UTF-8 that some programs store beside one in a local encoding.
fn unicode_name<'a>(entry: &'a ZipFileHeaderRecord<'_>) -> Option<&'a [u8]> {
    let mut fields = entry.extra_fields();
    let (_, field) = fields.find(|(id, _)| *id == ExtraFieldId::INFO_ZIP_UNICODE_PATH)?;
    // Use the field only if its checksum matches the member's name. A mismatch means that a program
    // unaware of the field renamed the member.
    let mut crc = Crc::new();
    crc.update(entry.file_path().as_bytes());
    let sum = crc.sum().to_le_bytes();
    let name = field.strip_prefix(&[1])?.strip_prefix(&sum)?;
    (!name.is_empty()).then_some(name)
}

/// Converts a member name from Windows: backslashes become slashes, and a name that is not UTF-8 is
/// decoded as code page 437.
fn windows_name(name: &[u8]) -> Vec<u8> {
    let letter = |byte: &u8| match byte.checked_sub(0x80) {
        Some(index) => CP437.chars().nth(index.into()),
        None => Some(char::from(*byte)),
    };
    let name = match str::from_utf8(name) {
        Ok(name) => name.to_owned(),
        Err(_) => name.iter().filter_map(letter).collect(),
    };
    name.replace('\\', "/").into_bytes()
}

/// The modification time in seconds since 1970. A time without a zone is taken as UTC.
fn modified(entry: &ZipFileHeaderRecord<'_>) -> Option<u64> {
    let time = entry.last_modified();
    let (year, month, day) = (time.year(), time.month(), time.day());
    let (hour, minute, second) = (time.hour(), time.minute(), time.second());
    let utc = UtcDateTime::from_components(year, month, day, hour, minute, second, 0)?;
    utc.to_unix().try_into().ok()
}

/// The content of a member, whose size and checksum are checked at its end.
struct Verified<'a> {
    content: Reader<'a>,
    expected: ZipVerification,
    crc: Crc,
    size: u64,
}

impl<'a> Verified<'a> {
    fn new(content: Reader<'a>, expected: ZipVerification) -> Self {
        Self {
            content,
            expected,
            crc: Crc::new(),
            size: 0,
        }
    }
}

impl Read for Verified<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if buffer.is_empty() {
            return Ok(0);
        }
        let count = self.content.read(buffer)?;
        self.crc.update(&buffer[..count]);
        self.size += count as u64;
        if count == 0 || self.size >= self.expected.uncompressed_size {
            let found = ZipVerification {
                crc: self.crc.sum(),
                uncompressed_size: self.size,
            };
            let checked = self.expected.valid(found);
            checked.map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
        }
        Ok(count)
    }
}

/// A reader for an unsupported member. Every read fails with the given reason.
fn refused(reason: &'static str) -> Reader<'static> {
    Reader::from_fn(move |_| Err(io::Error::other(reason)))
}

/// The upper half of code page 437.
const CP437: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐\
                     └┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}";
