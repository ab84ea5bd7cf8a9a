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
use std::os::unix::fs::FileExt;

use ccm_core::span::Source;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Paged, Text, Value};

use crate::read_up_to;
use crate::sha256::Sha256;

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
    Ok(hasher.finalize())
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

/// The start of a journal, which this process has written or verified.
#[derive(Clone, Copy, Default)]
pub(super) struct Prefix {
    pub(super) end: u64,
    /// The digest of the record before `end`.
    pub(super) last: Fingerprint,
}

impl Prefix {
    /// Whether a journal still has this start. An undo replaces the journal.
    fn is_in(self, file: &File) -> bool {
        let mut found = Fingerprint::default();
        let at = self.end.checked_sub(found.len() as u64);
        at.is_some_and(|at| file.read_exact_at(&mut found, at).is_ok()) && found == self.last
    }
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
    /// The offset of the record before `end`.
    last_start: u64,
}

impl Records {
    /// Reads all entries. The contents in the `verified` start are not read.
    pub(super) fn read(file: &File, verified: Prefix) -> io::Result<Self> {
        let trusted = if verified.is_in(file) {
            verified.end
        } else {
            0
        };
        Self::scan(file, trusted, true)
    }

    /// Finds [`Records::end`]. Only the last record is verified, unless it is torn.
    pub(super) fn end_of(file: &File) -> io::Result<u64> {
        let last_start = Self::scan(file, u64::MAX, false)?.last_start;
        match Self::scan(file, last_start, false)?.end {
            end if end > last_start => Ok(end),
            _ => Ok(Self::scan(file, 0, false)?.end),
        }
    }

    /// The start of the journal that need not be verified again.
    pub(super) fn verified(&self) -> Prefix {
        let last = self.all.iter().next_back().filter(|_| !self.is_damaged);
        last.map_or_else(Prefix::default, |record| Prefix {
            end: self.end,
            last: record.place.fingerprint,
        })
    }

    /// Walks through the records. Those that end at or before `trusted` count as intact.
    fn scan(file: &File, trusted: u64, keeps_entries: bool) -> io::Result<Self> {
        let size = file.metadata()?.len();
        let mut from = io::BufReader::new(file);
        from.rewind()?;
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
            let next = at + FRAME + entry_length + length;
            let computed = if next <= trusted {
                from.seek_relative(length.cast_signed())?;
                None
            } else {
                Some(copy(&bytes, &mut from, length, &mut io::sink())?)
            };
            let mut fingerprint = Fingerprint::default();
            from.read_exact(&mut fingerprint)?;
            let mut is_intact = computed.is_none_or(|computed| computed == fingerprint);
            if is_intact && keeps_entries {
                let place = Place {
                    start: at + 16 + entry_length,
                    length,
                    fingerprint,
                };
                let text = String::from_utf8_lossy(&bytes).into_owned();
                let entry = json::read(&Source::internal(text));
                is_intact = entry.map(|entry| records.add(entry, place)).is_ok();
            }
            if is_intact {
                records.is_damaged |= at != records.end;
                (records.last_start, records.end) = (at, next);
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
        Records::read(&file(bytes), Prefix::default())
    }

    fn file(bytes: &[u8]) -> File {
        let folder = Folder::new();
        File::open(folder.file("journal", bytes)).unwrap()
    }

    /// A journal of one saved file, and the offset of a byte of its content.
    fn with_content(text: &str) -> (Vec<u8>, usize) {
        let mut bytes = MAGIC.to_vec();
        let record = Record::with_bytes(&"file".into(), text.repeat(20_000).into());
        record.write(&mut bytes).unwrap();
        (bytes, 10_000)
    }

    #[test]
    fn only_the_records_after_the_verified_start_are_verified() {
        let (mut bytes, inside) = with_content("a");
        let verified = read(&bytes).unwrap().verified();
        bytes.extend_from_within(MAGIC.len()..);
        let count = |bytes: &[u8]| Records::read(&file(bytes), verified).unwrap().all.len();
        bytes[inside] ^= 1;
        assert_eq!(count(&bytes), 2);
        bytes[verified.end as usize + inside] ^= 1;
        assert_eq!(count(&bytes), 1);
    }

    #[test]
    fn a_journal_that_was_replaced_is_verified_again() {
        let verified = read(&with_content("a").0).unwrap().verified();
        let (mut other, inside) = with_content("b");
        other[inside] ^= 1;
        assert_eq!(Records::read(&file(&other), verified).unwrap().all.len(), 0);
    }

    #[test]
    fn the_end_comes_before_several_torn_records() {
        let (mut bytes, inside) = with_content("a");
        bytes[inside] ^= 1;
        bytes.extend_from_within(MAGIC.len()..);
        assert_eq!(Records::end_of(&file(&bytes)).unwrap(), MAGIC.len() as u64);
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
                assert_eq!(Records::end_of(&file(torn)).unwrap(), records.end);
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
        assert_eq!(records.verified().end, 0);
    }

    #[test]
    fn another_version_of_the_format_is_refused() {
        assert!(read(b"ccm journal 2\n").is_err());
    }
}
