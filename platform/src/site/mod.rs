//! The files that are sent to a target or packed into a bundle. They are read while they are sent,
//! so that their size does not matter.

use std::collections::BTreeSet;
use std::fs::{File, Metadata};
use std::io::{Read, Write};
use std::os::unix::fs::MetadataExt;

use ccm_core::error::LackKind;
use ccm_core::host::Files;
use ccm_core::remote::Origin;
use ccm_core::resource::setuid::{self, Ids};
use ccm_core::resource::submodule;
use ccm_core::text::address::{SENT_WHOLE, looks_partly_sent};
use ccm_core::text::modes::{STICKY, USUAL_MODE_FILE, UsualMode, is_closed, is_document};
use ccm_core::text::path::{self, relative};
use ccm_core::text::site_links;
use ccm_core::value::NameMap;
use ccm_core::{Error, Result};

use crate::bundle::{LeftOut, PATTERNS_FILE, SecretKey, members, named_members, patterns};
use crate::open::open_regular;
use crate::os::errno::io_fault;
use crate::source::encrypted::is_identity;
use crate::unpack::{Limits, PrivateFolder};
use crate::{Linux, read_up_to, source};

mod stream;

pub use stream::SiteStream;

/// The files to send: a folder or single file, plus the files that its manifests refer to. Names
/// are relative to the manifest's folder, and may begin with `..`.
#[derive(Default)]
pub struct Site {
    pub(crate) entries: Vec<Entry>,
    /// The number of entries that are files or symlinks.
    count: usize,
    /// The space that the files need on the target, in bytes.
    pub size: u64,
    /// Whether a manifest has a computed path for which nothing is sent.
    pub lacks_computed: bool,
    /// The folder of the manifest, as messages show it.
    pub shown: String,
    /// The names of the entries. `true` means that everything below the entry was added too.
    added: NameMap<bool>,
    /// The target of each entry that is a symlink.
    links: NameMap<String>,
    /// How many levels the site reaches above the manifest's folder.
    pub(crate) levels_above: usize,
    /// The temporary folder for piped input that is too large to keep in memory.
    _spool: Option<PrivateFolder>,
}

#[derive(Clone)]
pub(crate) struct Entry {
    pub(crate) name: String,
    pub(crate) mode: u32,
    size: u64,
    /// The owner and group of a file that is setuid or setgid. `mode` lacks those bits.
    setuid: Option<Ids>,
    pub(crate) content: Content,
}

impl Entry {
    fn new(name: String, mode: u32, content: Content) -> Self {
        Self {
            name,
            mode,
            size: 0,
            setuid: None,
            content,
        }
    }

    fn is_folder(&self) -> bool {
        matches!(self.content, Content::Folder | Content::Part)
    }
}

#[derive(Clone)]
pub(crate) enum Content {
    Folder,
    /// A folder that is sent without all of its files.
    Part,
    /// A symlink, with its target.
    Link(String),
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
            site.add(path, name.to_owned(), &meta)?;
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
            size: bytes.len() as u64,
            ..Entry::new(name, 0o600, Content::Bytes(bytes))
        });
    }

    /// The text of the first file, if that is a manifest and not an archive.
    #[must_use]
    pub fn text(&self) -> Option<String> {
        let first = self.entries.first()?;
        match &first.content {
            Content::Folder | Content::Part | Content::Link(_) => None,
            Content::File(path) => source::manifest_text(&mut File::open(path).ok()?, &first.name),
            Content::Bytes(bytes) => source::manifest_text(&mut &bytes[..], &first.name),
        }
    }

    /// The names of the files and symlinks.
    pub fn files(&self) -> impl Iterator<Item = &str> {
        let files = self.entries.iter().filter(|entry| !entry.is_folder());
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
                Content::File(_) | Content::Bytes(_) | Content::Link(_) => None,
                Content::Folder | Content::Part => None,
            })
    }

    /// Whether the site has a file, folder or symlink of this name.
    #[must_use]
    pub fn has(&self, name: &str) -> bool {
        self.added.get(name).is_some()
    }

    /// The name of the first file or folder after the manifest of a site that began with one file.
    #[must_use]
    pub fn first_named(&self) -> Option<&str> {
        Some(&self.entries.get(1)?.name)
    }

    /// The name that `name` leads to through the symlinks of the site. `folder` is the absolute
    /// folder of the manifest.
    ///
    /// # Errors
    /// If one of these symlinks leads out of the site.
    pub fn follow(&self, folder: &str, name: &str) -> Result<String> {
        if self.links.is_empty() {
            return Ok(name.into());
        }
        let top = self.top(folder);
        let in_site = |below: &str| relative(folder, &path::join(&[&top, below]));
        let below = relative(&top, &path::join(&[folder, name]));
        let end = site_links::follow(&below, &mut |below| {
            self.links.get(&in_site(below)).cloned()
        });
        Ok(in_site(&end?))
    }

    /// The usual mode beside the manifest `name`, if that is a local file. `folder` is the absolute
    /// folder of the top manifest.
    ///
    /// # Errors
    /// As [`Site::follow`].
    pub(crate) fn usual_beside(&self, folder: &str, name: &str) -> Result<Option<UsualMode>> {
        let end = self.follow(folder, name)?;
        let is_it = |entry: &&Entry| entry.name == end && matches!(entry.content, Content::File(_));
        let found = self.entries.iter().find(is_it);
        Ok(found.map(|file| UsualMode::of(file.mode, mode_of_parent(folder, name))))
    }

    /// Adds a [`USUAL_MODE_FILE`] beside each closed document whose folder is open. `folder` is the
    /// absolute folder of the manifest.
    pub fn add_usual_modes(&mut self, folder: &str) {
        let mut files = Vec::new();
        for Entry { name, content, .. } in self.entries.iter().filter(|it| is_document(&it.name)) {
            if matches!(content, Content::File(_) | Content::Link(_))
                && let Ok(meta) = std::fs::metadata(path::join(&[folder, name]))
                && is_closed(meta.mode())
                && let UsualMode(usual) = UsualMode::of(meta.mode(), mode_of_parent(folder, name))
                && !is_closed(usual)
            {
                let name = path::join(&[&path::parent(name), USUAL_MODE_FILE]);
                files.push(Entry::new(name, usual & 0o777, Content::Bytes(Vec::new())));
            }
        }
        files.into_iter().for_each(|file| self.push(file));
    }

    /// The highest folder of the site, relative to that of the manifest.
    fn up(&self) -> String {
        "../".repeat(self.levels_above)
    }

    /// The path of the highest folder of the site, if the manifest is in `folder`.
    pub(crate) fn top(&self, folder: &str) -> String {
        path::join(&[folder, &self.up()])
    }

    /// The files whose setuid or setgid a local run could keep, each with its owner and group.
    pub fn setuid_files(&self) -> impl Iterator<Item = (&str, Ids)> {
        let entries = self.entries.iter();
        entries.filter_map(|entry| Some((&*entry.name, entry.setuid?)))
    }

    /// Completes the site after its last folder. `folder` is the absolute folder of the manifest.
    pub fn finish(&mut self, machine: &Linux, folder: &str) {
        // A symlink that travels after all needs no folder in its place.
        let links = &self.links;
        let is_at_link = |name: &str| {
            let mut ends = name.match_indices('/');
            ends.any(|(end, _)| links.get(&name[..end]).is_some())
        };
        self.entries.retain(|entry| !is_at_link(&entry.name));
        let mut marks = Vec::new();
        for entry in &mut self.entries {
            match &entry.content {
                Content::Folder if looks_partly_sent(entry.mode) => {
                    marks.push(path::join(&[&entry.name, SENT_WHOLE]));
                }
                Content::File(_) => {
                    // A local run judges the path as the user has named it.
                    let path = || path::join(&[&self.shown, &entry.name]);
                    entry.setuid = entry
                        .setuid
                        .filter(|_| setuid::is_protected(&path(), machine));
                }
                Content::Folder | Content::Part | Content::Link(_) | Content::Bytes(_) => {}
            }
        }
        for mark in marks {
            self.add_bytes(mark, Vec::new());
        }
        self.add_setuid_list(folder);
    }

    fn add_setuid_list(&mut self, folder: &str) {
        let top = self.top(folder);
        let entry = |(name, ids)| setuid::entry(ids, &relative(&top, &path::join(&[folder, name])));
        let mut list: Vec<String> = self.setuid_files().map(entry).collect();
        // The order of a folder's entries must not change a bundle.
        list.sort_unstable();
        if !list.is_empty() {
            self.add_bytes(self.up() + setuid::LIST, list.concat().into());
        }
    }

    /// Adds a file or folder that a manifest refers to, with the symlinks that lead to it. `folder`
    /// is the top-level manifest's folder. Both paths must be absolute and normalized.
    ///
    /// # Errors
    /// As [`Site::of_folder`], and if the path is missing or left out, or a symlink leads above the
    /// folder that has both the manifest and the path. Nothing is added then: a `purge` must not
    /// see half of a folder.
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
        let mut found = Self::default();
        let end = found.add_links(machine, (folder, &top), &below.join("/"), left_out);
        if named.ends_with('/') {
            // If the symlinks cannot travel, a folder takes the place of the first.
            match end {
                Ok(end) => {
                    let name = relative(folder, &path::join(&[&top, &end])) + "/";
                    found.push(Entry::new(name, 0, Content::Part));
                    self.append(found);
                }
                Err(_) => self.push(Entry::new(whole + "/", 0, Content::Part)),
            }
            return Ok(());
        }
        let end = end?;
        let name = relative(folder, &path::join(&[&top, &end]));
        if self.added.get(&name) != Some(&true) {
            let link = found.files().last().map(String::from);
            let added = found.add_below(machine, (folder, &top), &end, left_out);
            added.map_err(|error| match link {
                Some(link) => error.doing(format!("following the symlink {link}")),
                None => error,
            })?;
        }
        self.append(found);
        self.added.insert(name.into(), true);
        self.check_count("the site")
    }

    fn append(&mut self, other: Self) {
        other.entries.into_iter().for_each(|entry| self.push(entry));
    }

    /// Adds the symlinks on the path `below` of the folder `top`, and returns where that path ends.
    fn add_links(
        &mut self,
        machine: &Linux,
        (folder, top): (&str, &str),
        below: &str,
        left_out: &LeftOut,
    ) -> Result<String> {
        let mut links = Vec::new();
        let end = site_links::follow(below, &mut |name| {
            let target = std::fs::read_link(path::join(&[top, name])).ok()?;
            links.push(name.to_owned());
            Some(target.to_string_lossy().into_owned())
        });
        for (count, link) in links.iter().enumerate() {
            let added = self.add_below(machine, (folder, top), link, left_out);
            // Without its first symlink, the path is missing on the target, where a command may
            // create it.
            added.map_err(|error| match count {
                0 => error.lacking(LackKind::Path, link),
                _ => error,
            })?;
        }
        end
    }

    /// Adds the path `below` of the folder `top`, and all that is in it. No symlink is followed.
    fn add_below(
        &mut self,
        machine: &Linux,
        (folder, top): (&str, &str),
        below: &str,
        left_out: &LeftOut,
    ) -> Result<()> {
        let names: Vec<&str> = below.split_terminator('/').collect();
        let named = path::join(&[top, below]);
        if let ([], Ok(meta)) = (&*names, std::fs::metadata(top)) {
            // The manifest's folder, or one above it, is sticky only by accident, as /tmp is.
            let kept = if meta.mode() & STICKY == 0 {
                0o777
            } else {
                0o755
            };
            let mode = meta.mode() & kept;
            self.push(Entry::new(relative(folder, top), mode, Content::Folder));
        }
        named_members(
            machine,
            (top.trim_end_matches('/'), &names),
            left_out,
            &mut |from, _, meta| self.add_member(&named, from, relative(folder, from), meta),
        )
    }

    /// Adds the patterns of `.ccmignore`, if the site has a whole folder that a `purge` could use.
    /// `folder` is the absolute folder of the manifest.
    ///
    /// # Errors
    /// If a `.ccmignore` cannot be read.
    pub fn add_patterns(&mut self, machine: &Linux, folder: &str, origin: &Origin) -> Result<()> {
        let (top, mut below) = (self.top(folder), BTreeSet::new());
        for sent in self.whole_folders(origin) {
            let name = relative(&top, &path::join(&[folder, sent])) + "/";
            below.extend(
                name.match_indices('/')
                    .map(|(end, _)| name[..=end].to_owned()),
            );
        }
        if below.is_empty() {
            return Ok(());
        }
        below.remove("./");
        let text = patterns(machine, &top, &below)?.text();
        if !text.is_empty() {
            self.add_bytes(self.up() + PATTERNS_FILE, text.into());
        }
        Ok(())
    }

    /// The names of the folders that are sent whole.
    fn whole_folders(&self, origin: &Origin) -> impl Iterator<Item = &str> + use<'_> {
        let is_whole = |entry: &&Entry| matches!(entry.content, Content::Folder);
        let names = self
            .entries
            .iter()
            .filter(is_whole)
            .map(|entry| &*entry.name);
        names.chain((!origin.is_alone).then_some("."))
    }

    /// Adds a list of the submodules that are not checked out, unless the site has the
    /// `.gitmodules` that names them. The target needs one to refuse a `purge`. `folder` is the
    /// absolute folder of the manifest.
    pub fn add_missing_submodules(&mut self, machine: &Linux, folder: &str) {
        let top = self.top(folder);
        let real = std::fs::canonicalize(folder).unwrap_or_default();
        let mut text = String::new();
        for entry in &self.entries {
            let directory = path::join(&[folder, &entry.name]);
            if entry.is_folder()
                && let Some(listing) = submodule::listing_of_missing(&directory, machine)
                && !self.has(&relative(&real.to_string_lossy(), &listing))
            {
                let name = relative(&top, &directory).replace('\\', r"\\");
                text.extend(["path = \"", &name.replace('"', "\\\""), "\"\n"]);
            }
        }
        if !text.is_empty() {
            self.add_bytes(self.up() + submodule::SENT_LIST, text.into());
        }
    }

    /// The sorted paths that were left out of the folders that are sent whole, as the target knows
    /// them. `folder` is the absolute folder of the manifest.
    ///
    /// # Errors
    /// If a folder cannot be read.
    pub fn left_out(&self, machine: &Linux, folder: &str, origin: &Origin) -> Result<Vec<String>> {
        let mut paths = Vec::new();
        for sent in self.whole_folders(origin) {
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
        if meta.is_file() {
            open_regular(from)?;
        }
        self.add(from, name, meta)?;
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
            self.count += usize::from(!entry.is_folder());
            let levels = entry.name.split('/').filter(|name| *name == "..").count();
            self.levels_above = self.levels_above.max(levels);
            if let Content::Link(target) = &entry.content {
                self.links
                    .insert(entry.name.as_str().into(), target.clone());
            }
            self.entries.push(entry);
        }
    }

    fn add(&mut self, from: &str, name: String, meta: &Metadata) -> Result<()> {
        let entry = if meta.is_dir() {
            Entry::new(name, meta.mode() & 0o1777, Content::Folder)
        } else if meta.is_symlink() {
            Entry::new(name, 0o777, Content::Link(target_of(from)?))
        } else {
            Entry {
                size: meta.len(),
                setuid: setuid::is_meant(meta.mode()).then(|| (meta.uid(), meta.gid())),
                ..Entry::new(name, meta.mode() & 0o777, Content::File(from.to_owned()))
            }
        };
        self.push(entry);
        Ok(())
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
}

/// The mode of the local folder of the entry `name`.
fn mode_of_parent(folder: &str, name: &str) -> Option<u32> {
    let meta = std::fs::metadata(path::parent(&path::join(&[folder, name]))).ok()?;
    Some(meta.mode())
}

fn target_of(link: &str) -> Result<String> {
    let target = std::fs::read_link(link).map_err(|error| io_fault("readlink", link, &error))?;
    let target = target.into_os_string().into_string();
    target.map_err(|_| Error::invalid(format!("the target of the symlink {link} is not UTF-8")))
}
