//! The files that are sent to a target or packed into a bundle. They are read while they are sent,
//! so that their size does not matter.

use std::fs::{File, Metadata};
use std::hash::{DefaultHasher, Hasher};
use std::io::{Read, Write};
use std::os::unix::fs::MetadataExt;

use ccm_core::host::Files;
use ccm_core::remote::{Message, Origin, PIECE};
use ccm_core::resource::submodule;
use ccm_core::text::address::PARTLY_SENT;
use ccm_core::text::path::{self, relative};
use ccm_core::value::NameMap;
use ccm_core::{Error, Result};

use crate::bundle::{LeftOut, SecretKey, members, named_members};
use crate::open::open_regular;
use crate::os::errno::io_fault;
use crate::source::encrypted::is_identity;
use crate::unpack::{Limits, PrivateFolder};
use crate::{Linux, read_up_to, source};

/// The files to send: a folder or single file, plus the files that its manifests refer to. Names
/// are relative to the manifest's folder, and may begin with `..`.
#[derive(Default)]
pub struct Site {
    pub(crate) entries: Vec<Entry>,
    /// The number of entries that are files.
    count: usize,
    /// The space that the files need on the target, in bytes.
    pub size: u64,
    /// Whether a manifest has a computed path for which nothing is sent.
    pub lacks_computed: bool,
    /// The folder of the manifest, as messages show it.
    pub shown: String,
    /// The names of the entries. `true` means that everything below the entry was added too.
    added: NameMap<bool>,
    /// The temporary folder for piped input that is too large to keep in memory.
    _spool: Option<PrivateFolder>,
}

#[derive(Clone)]
pub(crate) struct Entry {
    pub(crate) name: String,
    pub(crate) mode: u32,
    size: u64,
    pub(crate) content: Content,
}

#[derive(Clone)]
pub(crate) enum Content {
    Folder,
    File(String),
    Bytes(Vec<u8>),
}

/// Piped input up to this size stays in memory, so that a decrypted manifest is not written to
/// disk.
const IN_MEMORY: u64 = 1 << 20;
/// The memory for [`Site::copy_to_memory`].
const COPIED: u64 = 16 << 20;
/// A file system in RAM rounds the size of a file up to this.
const PAGE: u64 = 4096;
/// The sizes of a file of secret keys: from the 74 letters of one key of age, to an RSA key of ssh.
const KEY_SIZES: std::ops::Range<u64> = 74..4096;

impl Site {
    /// Creates a site from the files in `folder` that a bundle would include, except those in
    /// `left_out`.
    ///
    /// # Errors
    /// If the folder holds something that a bundle cannot hold, or cannot be read.
    pub fn of_folder(machine: &Linux, folder: &str, left_out: &LeftOut) -> Result<Self> {
        let mut site = Self::default();
        members(machine, folder, left_out, &mut |from, name, meta| {
            site.add_member(folder, from, name, meta)
        })?;
        if !site.entries.iter().any(|it| it.name == "manifest.yaml") {
            let text =
                format!("manifest.yaml of {folder} is excluded, so there is nothing to apply");
            return Err(Error::invalid(text));
        }
        Ok(site)
    }

    /// Creates a site with one file called `name`, read from `path`, which may be a pipe or `-`.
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

    /// Creates a site with one file called `name`, which contains `bytes`.
    #[must_use]
    pub fn of_bytes(name: &str, bytes: Vec<u8>) -> Self {
        let mut site = Self::default();
        site.add_bytes(name.to_owned(), bytes);
        site
    }

    /// Adds a file that is not on the disk.
    pub fn add_bytes(&mut self, name: String, bytes: Vec<u8>) {
        self.push(Entry {
            name,
            mode: 0o600,
            size: bytes.len() as u64,
            content: Content::Bytes(bytes),
        });
    }

    /// The text of the first file, if that is a manifest and not an archive.
    #[must_use]
    pub fn text(&self) -> Option<String> {
        let first = self.entries.first()?;
        match &first.content {
            Content::Folder => None,
            Content::File(path) => source::manifest_text(&mut File::open(path).ok()?, &first.name),
            Content::Bytes(bytes) => source::manifest_text(&mut &bytes[..], &first.name),
        }
    }

    /// The names of the files.
    pub fn files(&self) -> impl Iterator<Item = &str> {
        let files = self
            .entries
            .iter()
            .filter(|it| !matches!(it.content, Content::Folder));
        files.map(|file| &*file.name)
    }

    /// The local paths of the files that are ccm's own secret keys, each with what the key does.
    pub fn secret_keys(&self) -> impl Iterator<Item = (&str, &'static str)> {
        self.entries
            .iter()
            .filter_map(|entry| match &entry.content {
                Content::File(path) if KEY_SIZES.contains(&entry.size) => {
                    let text = std::fs::read_to_string(path).ok()?;
                    if SecretKey::parse(&text).is_ok() {
                        return Some((&**path, "signs bundles"));
                    }
                    is_identity(path, &text).then_some((&**path, "decrypts secrets"))
                }
                Content::File(_) | Content::Folder | Content::Bytes(_) => None,
            })
    }

    /// Whether the site has a file or folder of this name.
    #[must_use]
    pub fn has(&self, name: &str) -> bool {
        self.added.get(name).is_some()
    }

    /// The name of the first file or folder after the manifest of a site that began with one file.
    #[must_use]
    pub fn first_named(&self) -> Option<&str> {
        Some(&self.entries.get(1)?.name)
    }

    /// How many levels the site reaches above the manifest's folder.
    #[must_use]
    pub(crate) fn levels_above(&self) -> usize {
        let levels = |entry: &Entry| entry.name.split('/').filter(|name| *name == "..").count();
        self.entries.iter().map(levels).max().unwrap_or(0)
    }

    /// Adds a file or folder that a manifest refers to. `folder` is the top-level manifest's
    /// folder. Both paths must be absolute and normalized.
    ///
    /// # Errors
    /// As [`Site::of_folder`], and if the path is missing or left out. Nothing is added then: a
    /// `purge` must not see half of a folder.
    pub fn add_named(
        &mut self,
        machine: &Linux,
        (folder, origin): (&str, &Origin),
        named: &str,
        left_out: &LeftOut,
    ) -> Result<()> {
        let whole = relative(folder, named);
        let (up, below): (Vec<&str>, Vec<&str>) =
            whole.split('/').partition(|it| matches!(*it, "." | ".."));
        let top = path::join(&[folder, &up.join("/")]);
        if top != folder && origin.folder().is_empty() {
            return Err(Error::invalid(
                "a manifest from standard input can only refer to files below the working \
                 directory",
            ));
        }
        if named.ends_with('/') {
            self.push(Entry {
                name: whole + "/",
                mode: PARTLY_SENT,
                size: 0,
                content: Content::Folder,
            });
            return Ok(());
        }
        if self.added.get(&whole) == Some(&true) {
            return Ok(());
        }
        let mut found = Self::default();
        if let ([], Ok(meta)) = (&*below, std::fs::metadata(named)) {
            found.add(named, whole.clone(), &meta);
        }
        named_members(
            machine,
            (top.trim_end_matches('/'), &below),
            left_out,
            &mut |from, _, meta| found.add_member(named, from, relative(folder, from), meta),
        )?;
        found.entries.into_iter().for_each(|entry| self.push(entry));
        self.added.insert(whole.into(), true);
        self.check_count("the site")
    }

    /// Adds a list of the submodules that are not checked out, unless the site has the
    /// `.gitmodules` that names them. The target needs one to refuse a `purge`. `folder` is the
    /// absolute folder of the manifest.
    pub fn add_missing_submodules(&mut self, machine: &Linux, folder: &str) {
        let up = "../".repeat(self.levels_above());
        let top = path::join(&[folder, &up]);
        let real = std::fs::canonicalize(folder).unwrap_or_default();
        let mut text = String::new();
        for entry in &self.entries {
            let directory = path::join(&[folder, &entry.name]);
            if matches!(entry.content, Content::Folder)
                && let Some(listing) = submodule::listing_of_missing(&directory, machine)
                && !self.has(&relative(&real.to_string_lossy(), &listing))
            {
                let name = relative(&top, &directory).replace('\\', r"\\");
                text.extend(["path = \"", &name.replace('"', "\\\""), "\"\n"]);
            }
        }
        if !text.is_empty() {
            self.add_bytes(up + submodule::SENT_LIST, text.into());
        }
    }

    /// The sorted paths that were left out of the folders that are sent whole, as the target knows
    /// them. `folder` is the absolute folder of the manifest.
    ///
    /// # Errors
    /// If a folder cannot be read.
    pub fn left_out(&self, machine: &Linux, folder: &str, origin: &Origin) -> Result<Vec<String>> {
        let is_whole =
            |entry: &&Entry| matches!(entry.content, Content::Folder) && entry.mode != PARTLY_SENT;
        let folders = self.entries.iter().filter(is_whole);
        let (names, mut paths) = (folders.map(|entry| &*entry.name), Vec::new());
        for sent in names.chain((!origin.is_alone).then_some(".")) {
            let directory = path::join(&[folder, sent]);
            for name in machine.list(&directory)? {
                let name = relative(folder, &path::join(&[&directory, &name]));
                if !self.has(&name) {
                    paths.push(path::join(&["/", &origin.folder(), &name]));
                }
            }
        }
        paths.sort_unstable();
        Ok(paths)
    }

    fn add_member(
        &mut self,
        folder: &str,
        from: &str,
        name: String,
        meta: &Metadata,
    ) -> Result<()> {
        if !meta.is_dir() {
            open_regular(from)?;
        }
        self.add(from, name, meta);
        self.check_count(folder)
    }

    fn check_count(&self, folder: &str) -> Result<()> {
        let most = Limits::default().members;
        if self.count > most as usize {
            let text = format!("{folder} holds more than {most} files: exclude some in .ccmignore");
            return Err(Error::limit(text));
        }
        Ok(())
    }

    /// Adds an entry, unless the site has its name already.
    fn push(&mut self, entry: Entry) {
        if self.added.get(&entry.name).is_none() {
            self.added.insert(entry.name.as_str().into(), false);
            self.size += entry.size.next_multiple_of(PAGE);
            self.count += usize::from(!matches!(entry.content, Content::Folder));
            self.entries.push(entry);
        }
    }

    fn add(&mut self, from: &str, name: String, meta: &Metadata) {
        let (content, size) = if meta.is_dir() {
            (Content::Folder, 0)
        } else {
            (Content::File(from.to_owned()), meta.len())
        };
        self.push(Entry {
            name,
            mode: meta.mode() & 0o777,
            size,
            content,
        });
    }

    /// A copy for sending, whose small files no longer change with the disk.
    #[must_use]
    pub fn copy_to_memory(&self) -> Self {
        let (mut entries, mut room) = (self.entries.clone(), COPIED);
        for entry in &mut entries {
            let mut bytes = Vec::new();
            // A file that cannot be read is reported when it is sent.
            if let Content::File(path) = &entry.content
                && entry.size <= room.min(IN_MEMORY)
                && let Ok(file) = crate::open::open_named(path)
                && file.take(entry.size + 1).read_to_end(&mut bytes).is_ok()
            {
                entry.content = Content::Bytes(bytes);
                room -= entry.size;
            }
        }
        Self {
            entries,
            size: self.size,
            lacks_computed: self.lacks_computed,
            shown: self.shown.clone(),
            ..Self::default()
        }
    }

    /// The bytes of all files, without rounding to pages.
    #[must_use]
    pub fn content_size(&self) -> u64 {
        self.entries.iter().map(|entry| entry.size).sum()
    }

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

/// The part of a site that was not sent yet.
pub struct SiteStream<'a> {
    entries: std::slice::Iter<'a, Entry>,
    /// The name and the reader of the file that is being sent.
    open: Option<(&'a str, Box<dyn Read + 'a>)>,
    /// How many bytes of files were sent.
    pub sent: u64,
    hasher: DefaultHasher,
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
            Content::File(path) => Box::new(crate::open::open_named(path)?),
            Content::Bytes(bytes) => Box::new(&bytes[..]),
        };
        Message::File(mode, name).write(out);
        self.open = Some((&entry.name, reader));
        Ok(true)
    }
}
