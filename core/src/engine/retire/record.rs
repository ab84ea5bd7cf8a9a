//! The file `sites` in the state directory, which lists the things of all sites.
//!
//! Its first line has the number of the format. Each further line is an [`Entry`], and they are
//! sorted. A run refers to a line by its *slot*, and parses it only if something has changed.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::Cell;
use core::ops::Range;

use crate::error::{Error, Result};
use crate::host::Files;
use crate::resource::retire::{Entry, identity_in};
use crate::resource::system::optional::read_optional;
use crate::resource::undo::Stored;
use crate::text::bytes::{are_equal, is_before};
use crate::value::{NameSet, Text, json};

/// The record, with the changes of the current run.
#[derive(Debug, Default)]
pub(super) struct Record {
    pub(super) path: String,
    text: String,
    /// The lines of `text`, sorted. They have the first slots.
    stored: Vec<Range<usize>>,
    /// The first version of each new line. They have the further slots.
    added: NameSet,
    slots: Vec<Slot>,
    /// The slot after the latest that was found. The files of a copy mostly come in that order.
    next: Cell<usize>,
    is_changed: bool,
    /// Whether the file is damaged, so that none of its lines may be kept.
    is_damaged: bool,
}

/// A line of the record, and what the run knows of its thing.
#[derive(Debug, Default)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub(super) struct Slot {
    /// The new line, which is empty if the entry was removed.
    line: Option<Text>,
    /// Whether the prescan has found a resource that declares the thing.
    pub(super) is_declared: bool,
    /// Whether a resource has named the thing at its turn.
    pub(super) is_named: bool,
    /// Whether this run has taken the thing's digest.
    pub(super) has_new_digest: bool,
    /// Whether this run has tried to retire the thing.
    pub(super) is_tried: bool,
}

/// Why the lines of the file cannot be used.
pub(super) enum Fault {
    Damaged,
    /// The file must be left alone.
    Unusable(Error),
}

impl Record {
    /// An empty record that replaces the file at `path`.
    pub(super) fn replacing(path: &str) -> Self {
        Self {
            path: path.into(),
            is_changed: true,
            is_damaged: true,
            ..Self::default()
        }
    }

    /// Reads the record. Without its file, it is empty.
    pub(super) fn read(path: &str, files: &dyn Files) -> Result<Self, Fault> {
        let mut record = Self {
            path: path.into(),
            ..Self::default()
        };
        let Some(bytes) = read_optional(path, LARGEST, files).map_err(Fault::Unusable)? else {
            return Ok(record);
        };
        let head = bytes
            .split(|byte| *byte == b'\n')
            .next()
            .unwrap_or_default();
        let header = json::parse(String::from_utf8_lossy(head).trim_start_matches('\u{feff}'));
        let header = header.map_err(|_| Fault::Damaged)?;
        match Stored::new(&header).number("format") {
            Some(FORMAT) => {}
            None | Some(0) => return Err(Fault::Damaged),
            Some(_) => {
                let text = format!("{path} was written by a later release of ccm");
                return Err(Fault::Unusable(Error::invalid(text)));
            }
        }
        let mut start = head.len() + 1;
        let text = String::from_utf8(bytes).map_err(|_| Fault::Damaged)?;
        for whole in text.get(start..).unwrap_or_default().split('\n') {
            let line = whole.trim_ascii_end();
            if line.starts_with("{\"type\":\"") && line.ends_with('}') {
                record.stored.push(start..start + line.len());
            } else if !line.is_empty() {
                return Err(Fault::Damaged);
            }
            start += whole.len() + 1;
        }
        // The administrator may have edited the file.
        let bytes = |line: &Range<usize>| &text.as_bytes()[line.start..line.end];
        if !(record.stored).is_sorted_by(|one, next| is_before(bytes(one), bytes(next))) {
            (record.stored).sort_unstable_by_key(bytes);
        }
        record.slots.resize_with(record.stored.len(), Slot::default);
        record.text = text;
        Ok(record)
    }

    /// The slot of the line that starts with an identity.
    pub(super) fn find(&self, identity: &str) -> Option<usize> {
        let guess = Some(self.next.get()).filter(|slot| self.has_start(*slot, identity));
        let slot = guess.or_else(|| self.starting_with(identity).next())?;
        self.next.set(slot + 1);
        Some(slot)
    }

    /// The slots of the lines that start with a part of an identity.
    pub(super) fn starting_with<'a>(&'a self, start: &'a str) -> impl Iterator<Item = usize> {
        let (text, bytes) = (self.text.as_bytes(), start.as_bytes());
        let first =
            (self.stored).partition_point(|line| is_before(&text[line.start..line.end], bytes));
        let added = self.added.starting_with(start);
        let added = added.filter_map(|line| Some(self.stored.len() + self.added.index_of(line)?));
        (first..self.stored.len())
            .take_while(move |slot| self.has_start(*slot, start))
            .chain(added)
    }

    /// Whether the stored line of a slot has this start.
    fn has_start(&self, slot: usize, start: &str) -> bool {
        let line = self
            .stored
            .get(slot)
            .map(|line| self.stored_line(line).as_bytes());
        let own = line.and_then(|line| line.get(..start.len()));
        own.is_some_and(|own| are_equal(own, start.as_bytes()))
    }

    fn stored_line(&self, line: &Range<usize>) -> &str {
        self.text.get(line.clone()).unwrap_or_default()
    }

    /// The present line of a slot, which is empty if its entry was removed.
    pub(super) fn line(&self, slot: usize) -> &str {
        let stored = || Some(self.stored_line(self.stored.get(slot)?));
        let new = self.slots[slot].line.as_deref();
        new.or_else(stored).unwrap_or_default()
    }

    /// The entry of a slot. `None` if it was removed, or is damaged.
    pub(super) fn entry(&self, slot: usize) -> Option<Entry> {
        Entry::parse(self.line(slot))
    }

    pub(super) fn len(&self) -> usize {
        self.slots.len()
    }

    pub(super) fn slot(&mut self, slot: usize) -> &mut Slot {
        &mut self.slots[slot]
    }

    /// Whether no resource has named the thing at its turn, and no phase has tried to retire it.
    pub(super) fn is_open(&self, slot: usize) -> bool {
        !self.slots[slot].is_named && !self.slots[slot].is_tried
    }

    /// The entries of those `slots` that are [open](Record::is_open).
    pub(super) fn open<'a>(&'a self, slots: &'a [usize]) -> impl DoubleEndedIterator<Item = Entry> {
        let open = slots.iter().filter(|slot| self.is_open(**slot));
        open.filter_map(|slot| self.entry(*slot))
    }

    /// Stores an entry, or removes it if no site names it. Returns its slot.
    pub(super) fn put(&mut self, entry: &Entry) -> usize {
        let line = Text::from(entry.to_line());
        let slot = self.find(&entry.identity()).unwrap_or_else(|| {
            self.added.insert(line.clone());
            self.slots.push(Slot::default());
            self.slots.len() - 1
        });
        let line = if entry.sites.is_empty() {
            "".into()
        } else {
            line
        };
        if self.line(slot) != &*line {
            (self.slots[slot].line, self.is_changed) = (Some(line), true);
        }
        slot
    }

    /// The new content of the file, if it must be written.
    ///
    /// A command of the run may have applied another site, so the changes are made to the file as
    /// it is now.
    ///
    /// # Errors
    /// When the file cannot be read any longer.
    pub(super) fn changed_text(&self, files: &dyn Files) -> Result<Option<String>> {
        if !self.is_changed {
            return Ok(None);
        }
        let is_as_read = !self.text.is_empty()
            && matches!(files.holds(&self.path, self.text.as_bytes()), Ok(true));
        let reread = match (!is_as_read).then(|| Self::read(&self.path, files)) {
            None => None,
            Some(Ok(now)) if !self.is_damaged => Some(now),
            Some(Ok(_) | Err(Fault::Damaged)) => Some(Self::default()),
            Some(Err(Fault::Unusable(error))) => return Err(error),
        };
        let now = reread.as_ref().unwrap_or(self);
        let is_replaced = |line: &str| {
            let slot = identity_in(line).and_then(|identity| self.find(identity));
            slot.is_some_and(|slot| self.slots[slot].line.is_some())
        };
        let others = now.stored.iter().map(|line| now.stored_line(line));
        let mut lines: Vec<&str> = others.filter(|line| !is_replaced(line)).collect();
        lines.extend(self.slots.iter().filter_map(|slot| slot.line.as_deref()));
        lines.retain(|line| !line.is_empty());
        lines.sort_unstable();
        let mut text = format!("{{\"format\":{FORMAT}}}\n");
        text.reserve_exact(lines.iter().map(|line| line.len() + 1).sum());
        text.extend(lines.into_iter().flat_map(|line| [line, "\n"]));
        Ok((text != now.text).then_some(text))
    }

    /// Copies a damaged file, before it is replaced.
    ///
    /// # Errors
    /// When the copy cannot be written.
    pub(super) fn keep_if_damaged(&self, files: &mut dyn Files) -> Result<()> {
        if self.is_damaged
            && let Some(bytes) = read_optional(&self.path, LARGEST, files)?
            && !bytes.is_empty()
        {
            files.write_state(&[&self.path, DAMAGED].concat(), &bytes)?;
        }
        Ok(())
    }

    /// Notes that the file has all changes so far.
    pub(super) fn set_saved(&mut self) {
        (self.is_changed, self.is_damaged) = (false, false);
    }
}

/// The entries of the lines that `start` in one way, for a look before the run. The run itself warns
/// if the record cannot be used.
pub(super) fn peek(start: &str, files: &dyn Files) -> Vec<Entry> {
    let bytes = path(files).and_then(|path| files.read(&path, LARGEST).ok());
    let (bytes, start) = (bytes.unwrap_or_default(), start.as_bytes());
    let lines = bytes
        .split(|byte| *byte == b'\n')
        .skip(1)
        .skip_while(|line| *line < start);
    let lines = lines.take_while(|line| line.starts_with(start));
    lines
        .filter_map(|line| Entry::parse(&String::from_utf8_lossy(line)))
        .collect()
}

/// The path of the record, unless this user has no state directory.
pub(super) fn path(files: &dyn Files) -> Option<String> {
    Some(files.state_directory()? + "/sites")
}

/// The number of the format. A release that cannot read a record leaves it alone.
const FORMAT: u64 = 1;
/// The end of the name under which a damaged record is kept.
pub(super) const DAMAGED: &str = ".damaged";
const LARGEST: u64 = 256 << 20;
