//! Turns a site into the messages of `--host`.

use std::hash::{DefaultHasher, Hasher};
use std::io::Read;

use ccm_core::Result;
use ccm_core::remote::{Message, PIECE};
use ccm_core::text::address::PARTLY_SENT;

use super::{Content, Entry, Site};
use crate::os::errno::io_fault;

/// The part of a site that was not sent yet.
pub struct SiteStream<'a> {
    entries: std::slice::Iter<'a, Entry>,
    /// The name and the reader of the file that is being sent.
    open: Option<(&'a str, Box<dyn Read + 'a>)>,
    /// How many bytes of files were sent.
    pub sent: u64,
    hasher: DefaultHasher,
}

impl Site {
    /// Returns the stream of messages that sends the site over one connection.
    #[must_use]
    pub fn stream(&self) -> SiteStream<'_> {
        SiteStream {
            entries: self.entries.iter(),
            open: None,
            sent: 0,
            hasher: DefaultHasher::new(),
        }
    }
}

impl SiteStream<'_> {
    /// A checksum of the content that was sent.
    #[must_use]
    pub fn checksum(&self) -> u64 {
        self.hasher.finish()
    }

    /// Appends at most one message. Returns `false` at the end.
    ///
    /// # Errors
    /// If a file cannot be read.
    pub fn next(&mut self, out: &mut Vec<u8>) -> Result<bool> {
        if let Some((name, reader)) = &mut self.open {
            let mut bytes = [0; PIECE];
            match (reader.read(&mut bytes)).map_err(|error| io_fault("read", *name, &error))? {
                0 => self.open = None,
                count => {
                    Message::Content(&bytes[..count]).write(out);
                    self.hasher.write(&bytes[..count]);
                    self.sent += count as u64;
                }
            }
            return Ok(true);
        }
        let Some(entry) = self.entries.next() else {
            return Ok(false);
        };
        let (mode, name) = (entry.mode.into(), entry.name.as_bytes());
        let reader: Box<dyn Read> = match &entry.content {
            Content::Folder => {
                Message::Folder(mode, name).write(out);
                return Ok(true);
            }
            Content::Part => {
                Message::Folder(PARTLY_SENT.into(), name).write(out);
                return Ok(true);
            }
            Content::Link(target) => {
                Message::Link(&[name, b"\0", target.as_bytes()].concat()).write(out);
                self.hasher.write(target.as_bytes());
                return Ok(true);
            }
            Content::File(path) => Box::new(crate::open::open_named(path)?),
            Content::Bytes(bytes) => Box::new(&bytes[..]),
        };
        Message::File(mode, name).write(out);
        self.open = Some((&entry.name, reader));
        Ok(true)
    }
}
