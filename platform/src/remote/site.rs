//! The files that are sent to a target. They are read while they are sent, so that their size does
//! not matter.

use std::fs::{File, Metadata};
use std::io::{Cursor, Read, Write};
use std::os::unix::fs::MetadataExt;

use ccm_core::remote::{Message, PIECE};
use ccm_core::{Error, Result};

use crate::bundle::members;
use crate::open::open_regular;
use crate::os::errno::io_fault;
use crate::unpack::{Limits, PrivateFolder};
use crate::{Linux, read_up_to, source};

/// A folder or a single file.
#[derive(Default)]
pub struct Site {
    entries: Vec<Entry>,
    /// The room that it needs on the target, in bytes.
    pub size: u64,
    /// Holds what has come through a pipe, if that is large.
    _spool: Option<PrivateFolder>,
}

struct Entry {
    name: String,
    mode: u32,
    content: Content,
}

enum Content {
    Folder,
    File(String),
    Bytes(Vec<u8>),
}

/// Up to this many bytes of a pipe stay in memory, so that a decrypted manifest reaches no disk.
const IN_MEMORY: u64 = 1 << 20;
/// A file system in RAM rounds the size of a file up to this.
const PAGE: u64 = 4096;

impl Site {
    /// The files of a folder that a bundle would have, without those at some paths.
    ///
    /// # Errors
    /// If the folder holds something that a bundle cannot hold, or cannot be read.
    pub fn of_folder(machine: &Linux, folder: &str, left_out: &[&str]) -> Result<Self> {
        let (mut site, limits) = (Self::default(), Limits::default());
        members(machine, folder, left_out, &mut |from, name, meta| {
            if !meta.is_dir() {
                open_regular(from)?;
            }
            site.add(from, name, meta);
            if site.entries.len() > limits.members as usize {
                let text = format!("{folder} holds more than {} files", limits.members);
                return Err(Error::limit(text + ": list some in .ccmignore"));
            }
            Ok(())
        })?;
        if !site.entries.iter().any(|it| it.name == "manifest.yaml") {
            let text = format!("manifest.yaml of {folder} is left out, and nothing can be applied");
            return Err(Error::invalid(text));
        }
        Ok(site)
    }

    /// One file, which may be a pipe or `-`, under a name.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn of_file(machine: &Linux, path: &str, name: &str) -> Result<Self> {
        let meta = std::fs::metadata(path).ok();
        if let Some(meta) = meta.filter(|it| it.is_file() && path != "-") {
            File::open(path).map_err(|error| io_fault("open", path, &error))?;
            let mut site = Self::default();
            site.add(path, name.to_owned(), &meta);
            return Ok(site);
        }
        let failed = |error| io_fault("read", path, &error);
        let (mut input, mut start) = (source::open(machine, path)?, Vec::new());
        if read_up_to(IN_MEMORY, &mut input, &mut start).map_err(failed)? < IN_MEMORY as usize {
            return Ok(Self::of_bytes(name, start));
        }
        let spool = PrivateFolder::new()?;
        let copy = spool.path().join("site").to_string_lossy().into_owned();
        let copied = File::create_new(&copy).and_then(|mut file| {
            file.write_all(&start)?;
            std::io::copy(&mut input.take(Limits::default().bytes), &mut file)
        });
        if copied.map_err(failed)? == Limits::default().bytes {
            return Err(Error::limit(format!("{path} is larger than 256 MiB")));
        }
        Ok(Self {
            _spool: Some(spool),
            ..Self::of_file(machine, &copy, name)?
        })
    }

    /// One file with these bytes.
    #[must_use]
    pub fn of_bytes(name: &str, bytes: Vec<u8>) -> Self {
        Self {
            size: (bytes.len() as u64).next_multiple_of(PAGE),
            entries: vec![Entry {
                name: name.to_owned(),
                mode: 0o600,
                content: Content::Bytes(bytes),
            }],
            _spool: None,
        }
    }

    fn add(&mut self, from: &str, name: String, meta: &Metadata) {
        let mut content = Content::Folder;
        if !meta.is_dir() {
            content = Content::File(from.to_owned());
            self.size += meta.len().next_multiple_of(PAGE);
        }
        let mode = meta.mode() & 0o777;
        self.entries.push(Entry {
            name,
            mode,
            content,
        });
    }

    /// The messages of the site, for one connection.
    #[must_use]
    pub fn stream(&self) -> SiteStream<'_> {
        SiteStream {
            entries: self.entries.iter(),
            open: None,
            sent: 0,
        }
    }
}

/// The part of a site that was not sent yet.
pub struct SiteStream<'a> {
    entries: std::slice::Iter<'a, Entry>,
    /// The name and the rest of the latest file.
    open: Option<(&'a str, Box<dyn Read + 'a>)>,
    /// How many bytes of files were sent.
    pub sent: u64,
}

impl SiteStream<'_> {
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
            Content::File(path) => Box::new(crate::open::open_named(path)?),
            Content::Bytes(bytes) => Box::new(Cursor::new(bytes)),
        };
        Message::File(mode, name).write(out);
        self.open = Some((&entry.name, reader));
        Ok(true)
    }
}
