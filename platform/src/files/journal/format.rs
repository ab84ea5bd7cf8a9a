//! The format of a journal: the line [`MAGIC`], and then records. It is only appended to.
//!
//! | bytes | a record |
//! |---|---|
//! | 8 | the length of the entry, little-endian |
//! | 8 | the length of the content |
//! | | the entry: a map, as JSON |
//! | | the content: of a file or symlink |
//! | 32 | the SHA-256 digest of entry and content |
//!
//! The digest of a saved path is also its fingerprint: a path that gives the same digest is
//! unchanged.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};

use ccm_core::span::Source;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Paged, Text, Value};
use sha2::{Digest, Sha256};

use crate::read_up_to;

/// The first line, with the version of the format.
pub(super) const MAGIC: &[u8] = b"ccm journal 1\n";

/// The digest of a record.
pub(super) type Fingerprint = [u8; 32];

/// The size of a record's two length fields and its digest, in bytes.
const FRAME: u64 = 16 + 32;
/// The largest entry that is read.
const LARGEST_ENTRY: u64 = 16 << 20;
const CHUNK: u64 = 32 << 10;
/// The number of earlier entries in which an equal one is searched.
const RECENT: usize = 16;

/// A record that is about to be written.
pub(super) struct Record {
    entry: String,
    content: Box<dyn Read>,
    /// The length of the content.
    pub(super) length: u64,
}

impl Record {
    pub(super) fn of(entry: &Value) -> Self {
        Self::with_bytes(entry, Vec::new())
    }

    pub(super) fn with_bytes(entry: &Value, content: Vec<u8>) -> Self {
        let length = content.len() as u64;
        Self::with_content(entry, Box::new(io::Cursor::new(content)), length)
    }

    pub(super) fn with_content(entry: &Value, content: Box<dyn Read>, length: u64) -> Self {
        Self {
            // Serializing can only fail for floats, and entries have none.
            entry: json::to_string(entry, JsonStyle::COMPACT).unwrap_or_default(),
            content,
            length,
        }
    }

    /// The number of bytes that the record takes.
    pub(super) fn size(&self) -> u64 {
        FRAME + self.entry.len() as u64 + self.length
    }

    pub(super) fn entry(&self) -> ccm_core::Result<Value> {
        json::read(&Source::internal(self.entry.clone()))
    }

    /// The length of the entry, and where the content starts if the record is written at `offset`.
    pub(super) fn layout(&self, offset: u64) -> (u64, u64) {
        let length = self.entry.len() as u64;
        (length, offset + 16 + length)
    }

    pub(super) fn write(mut self, to: &mut dyn Write) -> io::Result<Fingerprint> {
        let mut to = io::BufWriter::new(to);
        to.write_all(&(self.entry.len() as u64).to_le_bytes())?;
        to.write_all(&self.length.to_le_bytes())?;
        to.write_all(self.entry.as_bytes())?;
        let entry = self.entry.as_bytes();
        let digest = copy(entry, &mut self.content, self.length, &mut to)?;
        to.write_all(&digest)?;
        to.flush().map(|()| digest)
    }
}

/// Copies content of a known length, and returns the digest of its record.
fn copy(
    entry: &[u8],
    from: &mut dyn Read,
    length: u64,
    to: &mut dyn Write,
) -> io::Result<Fingerprint> {
    let mut hasher = Sha256::new();
    hasher.update(entry);
    let (mut chunk, mut left) = (Vec::new(), length);
    while left > 0 {
        chunk.resize(left.min(CHUNK) as usize, 0);
        from.read_exact(&mut chunk)?;
        hasher.update(&chunk);
        to.write_all(&chunk)?;
        left -= chunk.len() as u64;
    }
    Ok(hasher.finalize().into())
}

/// The location of a record's content in the journal.
#[derive(Clone, Copy)]
pub(super) struct Place {
    pub(super) start: u64,
    pub(super) length: u64,
    pub(super) fingerprint: Fingerprint,
}

impl Place {
    pub(super) fn open(self, journal: &File) -> io::Result<Box<dyn Read>> {
        let mut file = journal.try_clone()?;
        file.seek(SeekFrom::Start(self.start))?;
        Ok(Box::new(file.take(self.length)))
    }
}

/// A record that was read.
pub(super) struct Loaded {
    /// The entry without its key `path`. Those of a tree are then mostly equal, and are shared.
    pub(super) entry: Value,
    pub(super) path: Option<Text>,
    pub(super) place: Place,
}

/// The records of a journal.
#[derive(Default)]
pub(super) struct Records {
    pub(super) all: Paged<Loaded>,
    /// The offset after the last complete record. Any later bytes are a write torn by a power cut,
    /// whose change was never made.
    pub(super) end: u64,
    /// Whether a record before `end` is corrupt.
    pub(super) is_damaged: bool,
}

impl Records {
    pub(super) fn read(file: &File) -> io::Result<Self> {
        Self::scan(file, true)
    }

    /// Finds [`Records::end`] without loading all entries.
    pub(super) fn end_of(file: &File) -> io::Result<u64> {
        Ok(Self::scan(file, false)?.end)
    }

    fn scan(mut file: &File, keeps_entries: bool) -> io::Result<Self> {
        let size = file.metadata()?.len();
        // Each further type of reader would add a kilobyte of code.
        let mut from = io::BufReader::new(&mut file as &mut dyn Read);
        let mut bytes = Vec::new();
        read_up_to(MAGIC.len() as u64, &mut from, &mut bytes)?;
        if bytes != MAGIC {
            return Err(io::Error::other(
                "it is damaged, or from a later release of ccm",
            ));
        }
        let (mut records, mut at) = (Self::default(), MAGIC.len() as u64);
        records.end = at;
        while size - at >= FRAME {
            let (entry_length, length) = (number(&mut from)?, number(&mut from)?);
            let room = size - at - FRAME;
            if entry_length > LARGEST_ENTRY || entry_length.saturating_add(length) > room {
                break;
            }
            bytes.clear();
            read_up_to(entry_length, &mut from, &mut bytes)?;
            let fingerprint = copy(&bytes, &mut from, length, &mut io::sink())?;
            let mut stored = [0; 32];
            from.read_exact(&mut stored)?;
            let next = at + FRAME + entry_length + length;
            let text = String::from_utf8_lossy(&bytes).into_owned();
            if stored == fingerprint
                && let Ok(entry) = json::read(&Source::internal(text))
            {
                records.is_damaged |= at != records.end;
                if keeps_entries {
                    let place = Place {
                        start: at + 16 + entry_length,
                        length,
                        fingerprint,
                    };
                    records.add(entry, place);
                }
                records.end = next;
            }
            at = next;
        }
        Ok(records)
    }

    fn add(&mut self, mut entry: Value, place: Place) {
        let mut path = None;
        if let Value::Map(map) = &mut entry
            && let Some(Value::Text(text)) = map.get("path").cloned()
        {
            map.remove("path");
            path = Some(text);
        }
        let is_equal = |earlier: &&Loaded| earlier.entry == entry;
        let equal = self.all.iter().rev().take(RECENT).find(is_equal);
        let entry = equal.map_or(entry, |earlier| earlier.entry.clone());
        self.all.push(Loaded { entry, path, place });
    }
}

fn number(from: &mut dyn Read) -> io::Result<u64> {
    let mut bytes = [0; 8];
    from.read_exact(&mut bytes)?;
    Ok(u64::from_le_bytes(bytes))
}

/// Serializes a complete journal from entries that have no file content.
pub(super) fn to_bytes(entries: impl Iterator<Item = Value> + Clone) -> Vec<u8> {
    // Measure first, since a large buffer that grows takes twice the memory.
    let size: u64 = entries.clone().map(|entry| Record::of(&entry).size()).sum();
    let mut bytes = MAGIC.to_vec();
    bytes.reserve_exact(size as usize);
    for entry in entries {
        // Writing to a Vec cannot fail.
        let _ = Record::of(&entry).write(&mut bytes);
    }
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::Folder;

    fn journal(entries: &[Value]) -> Vec<u8> {
        to_bytes(entries.iter().cloned())
    }

    fn entries_of(records: &Records) -> Vec<Value> {
        Vec::from_iter(records.all.iter().map(|record| record.entry.clone()))
    }

    fn read(bytes: &[u8]) -> io::Result<Records> {
        let folder = Folder::new();
        folder.file("journal", bytes);
        Records::read(&File::open(folder.path("journal")).unwrap())
    }

    #[test]
    fn a_torn_last_record_is_ignored() {
        let entries = [Value::from("one"), Value::from("two")];
        let (first, whole) = (journal(&entries[..1]), journal(&entries));
        for length in first.len()..whole.len() {
            let zeros = [&whole[..length], &vec![0; whole.len() - length]].concat();
            for torn in [&whole[..length], &zeros] {
                let records = read(torn).unwrap();
                assert_eq!(entries_of(&records), entries[..1]);
                assert_eq!(
                    (records.end, records.is_damaged),
                    (first.len() as u64, false)
                );
            }
        }
    }

    #[test]
    fn a_damaged_record_does_not_hide_later_ones() {
        let mut bytes = journal(&[Value::from("one"), Value::from("two")]);
        bytes[MAGIC.len() + 17] ^= 1;
        let records = read(&bytes).unwrap();
        assert_eq!(entries_of(&records), [Value::from("two")]);
        assert!(records.is_damaged);
    }

    #[test]
    fn another_version_of_the_format_is_refused() {
        assert!(read(b"ccm journal 2\n").is_err());
    }
}
