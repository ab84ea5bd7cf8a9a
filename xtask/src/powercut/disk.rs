//! A file system in memory: read from a real one, changed by recorded edits, written back to a real
//! one.

use std::collections::{BTreeMap, HashMap};
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt, lchown, symlink};
use std::path::Path;

/// The number of an inode. The top directory is [`TOP`].
pub type Number = usize;

pub const TOP: Number = 0;

/// The inodes of one file system.
#[derive(Clone, Default)]
pub struct Disk(BTreeMap<Number, Inode>);

/// A file, directory or symlink. Names belong to the directory that holds them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Inode {
    pub content: Content,
    pub mode: u32,
    pub uid: u32,
    pub gid: u32,
    pub extended: BTreeMap<String, Vec<u8>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Content {
    File(Vec<u8>),
    Link(String),
    Directory(BTreeMap<String, Number>),
}

/// One elementary change. [`Edit::part`] names the part of the disk that it changes.
#[derive(Clone, Debug)]
pub enum Edit {
    Create(Number, Inode),
    /// A name now leads to this inode, or to nothing.
    Name(Number, String, Option<Number>),
    Write(Number, usize, Vec<u8>),
    Resize(Number, usize),
    Mode(Number, u32),
    Owner(Number, u32, u32),
    Extended(Number, String, Option<Vec<u8>>),
}

/// What a file system writes in one piece: the names in a directory, the attributes of an inode, or
/// its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    Names(Number),
    Attributes(Number),
    Data(Number),
}

/// Every path below the top with its inode; directories without their names, since these are paths
/// themselves.
pub type Listing = BTreeMap<String, Inode>;

/// Where a path leads: the directory and the name that it ends with, and the inode that is there.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    pub directory: Option<Number>,
    pub name: String,
    pub inode: Option<Number>,
}

/// How many symlinks a path may lead through, as in the kernel.
const LINKS: usize = 40;

impl Part {
    pub fn inode(self) -> Number {
        let (Self::Names(number) | Self::Attributes(number) | Self::Data(number)) = self;
        number
    }
}

impl Edit {
    pub fn part(&self) -> Part {
        match *self {
            Self::Name(directory, ..) => Part::Names(directory),
            Self::Write(inode, ..) | Self::Resize(inode, _) => Part::Data(inode),
            Self::Create(inode, _)
            | Self::Mode(inode, _)
            | Self::Owner(inode, ..)
            | Self::Extended(inode, ..) => Part::Attributes(inode),
        }
    }
}

impl Inode {
    pub fn new(content: Content, mode: u32) -> Self {
        let (uid, gid, extended) = (0, 0, BTreeMap::new());
        Self {
            content,
            mode,
            uid,
            gid,
            extended,
        }
    }

    pub fn directory(mode: u32) -> Self {
        Self::new(Content::Directory(BTreeMap::new()), mode)
    }

    pub fn names(&self) -> Option<&BTreeMap<String, Number>> {
        match &self.content {
            Content::Directory(names) => Some(names),
            _ => None,
        }
    }
}

impl Disk {
    /// Reads the file system that is mounted at a path, without those mounted below it.
    pub fn read(top: &Path) -> io::Result<Self> {
        let (mut disk, device) = (Self::default(), fs::metadata(top)?.dev());
        disk.read_inode(top, device, &mut HashMap::new())?;
        Ok(disk)
    }

    fn read_inode(
        &mut self,
        path: &Path,
        device: u64,
        known: &mut HashMap<u64, Number>,
    ) -> io::Result<Option<Number>> {
        let meta = fs::symlink_metadata(path)?;
        if meta.dev() != device {
            return Ok(None);
        }
        if let Some(number) = known.get(&meta.ino()) {
            return Ok(Some(*number));
        }
        let number = known.len();
        known.insert(meta.ino(), number);
        let content = if meta.is_dir() {
            let mut names = BTreeMap::new();
            for entry in fs::read_dir(path)? {
                let entry = entry?;
                if let Some(inode) = self.read_inode(&entry.path(), device, known)? {
                    names.insert(entry.file_name().to_string_lossy().into_owned(), inode);
                }
            }
            Content::Directory(names)
        } else if meta.is_symlink() {
            Content::Link(fs::read_link(path)?.to_string_lossy().into_owned())
        } else {
            Content::File(fs::read(path)?)
        };
        let mut inode = Inode::new(content, meta.mode() & 0o7777);
        (inode.uid, inode.gid) = (meta.uid(), meta.gid());
        for name in xattr::list(path)? {
            let value = xattr::get(path, &name)?.unwrap_or_default();
            inode
                .extended
                .insert(name.to_string_lossy().into_owned(), value);
        }
        self.0.insert(number, inode);
        Ok(Some(number))
    }

    /// Makes the file system that is mounted at a path hold this disk and nothing else.
    pub fn write(&self, top: &Path) -> io::Result<()> {
        empty(top, fs::metadata(top)?.dev())?;
        self.write_names(TOP, top, &mut HashMap::new())
    }

    fn write_names(
        &self,
        directory: Number,
        path: &Path,
        written: &mut HashMap<Number, std::path::PathBuf>,
    ) -> io::Result<()> {
        let names = self.0[&directory].names().into_iter().flatten();
        for (name, number) in names.filter(|(_, number)| self.0.contains_key(number)) {
            let (inode, path) = (&self.0[number], path.join(name));
            if let Some(first) = written.get(number) {
                fs::hard_link(first, &path)?;
                continue;
            }
            written.insert(*number, path.clone());
            match &inode.content {
                Content::File(bytes) => fs::write(&path, bytes)?,
                Content::Link(target) => symlink(target, &path)?,
                // A directory that holds a mount point has stayed.
                Content::Directory(_) if path.is_dir() => {
                    self.write_names(*number, &path, written)?
                }
                Content::Directory(_) => {
                    fs::create_dir(&path)?;
                    self.write_names(*number, &path, written)?;
                }
            }
            lchown(&path, Some(inode.uid), Some(inode.gid))?;
            if !matches!(inode.content, Content::Link(_)) {
                fs::set_permissions(&path, Permissions::from_mode(inode.mode))?;
            }
            for (name, value) in &inode.extended {
                xattr::set(&path, name, value)?;
            }
        }
        Ok(())
    }

    pub fn get(&self, number: Number) -> Option<&Inode> {
        self.0.get(&number)
    }

    /// The numbers of all inodes.
    pub fn numbers(&self) -> impl Iterator<Item = Number> + '_ {
        self.0.keys().copied()
    }

    /// A number that no inode has had.
    pub fn unused(&self) -> Number {
        self.0.last_key_value().map_or(TOP, |(last, _)| last + 1)
    }

    /// Follows a path from a directory. A symlink at its end is followed only on request.
    pub fn walk(&self, start: Option<Number>, path: &str, follow: bool) -> Found {
        self.walk_links(start, path, follow, LINKS)
    }

    fn walk_links(&self, start: Option<Number>, path: &str, follow: bool, links: usize) -> Found {
        let mut found = Found {
            inode: if path.starts_with('/') {
                Some(TOP)
            } else {
                start
            },
            ..Found::default()
        };
        let mut names = path.split('/').filter(|name| !matches!(*name, "" | "."));
        while let Some(name) = names.next() {
            let directory = found.inode.and_then(|number| self.get(number));
            let (Some(above), Some(entries)) = (found.inode, directory.and_then(Inode::names))
            else {
                return Found::default();
            };
            found = Found {
                directory: Some(above),
                name: name.to_owned(),
                inode: match name {
                    ".." => self
                        .holder(above)
                        .map_or(Some(TOP), |(directory, _)| Some(directory)),
                    _ => entries.get(name).copied(),
                },
            };
            let rest: Vec<&str> = names.clone().collect();
            let inode = found.inode.and_then(|number| self.get(number));
            if let Some(Content::Link(target)) = inode.map(|inode| &inode.content)
                && links > 0
                && (follow || !rest.is_empty())
            {
                let path = format!("{target}/{}", rest.join("/"));
                return self.walk_links(Some(above), &path, follow, links - 1);
            }
        }
        found
    }

    /// A directory that holds an inode, and its name there.
    fn holder(&self, number: Number) -> Option<(Number, &str)> {
        self.0.iter().find_map(|(directory, inode)| {
            let mut names = inode.names()?.iter();
            let (name, _) = names.find(|(_, held)| **held == number)?;
            Some((*directory, name.as_str()))
        })
    }

    /// A name of an inode, for people.
    pub fn name(&self, number: Number) -> &str {
        self.holder(number)
            .map_or("an unnamed file", |(_, name)| name)
    }

    /// Makes a change, unless the inode that it is about was never written.
    pub fn edit(&mut self, edit: &Edit) {
        if let Edit::Create(number, inode) = edit {
            self.0.insert(*number, inode.clone());
            return;
        }
        let Some(inode) = self.0.get_mut(&edit.part().inode()) else {
            return;
        };
        match (edit, &mut inode.content) {
            (Edit::Name(_, name, Some(number)), Content::Directory(names)) => {
                names.insert(name.clone(), *number);
            }
            (Edit::Name(_, name, None), Content::Directory(names)) => {
                names.remove(name);
            }
            (Edit::Write(_, at, bytes), Content::File(data)) => {
                let end = at + bytes.len();
                data.resize(data.len().max(end), 0);
                data[*at..end].copy_from_slice(bytes);
            }
            (Edit::Resize(_, size), Content::File(data)) => data.resize(*size, 0),
            (Edit::Mode(_, mode), _) => inode.mode = *mode,
            (Edit::Owner(_, uid, gid), _) => (inode.uid, inode.gid) = (*uid, *gid),
            (Edit::Extended(_, name, Some(value)), _) => {
                inode.extended.insert(name.clone(), value.clone());
            }
            (Edit::Extended(_, name, None), _) => {
                inode.extended.remove(name);
            }
            _ => {}
        }
    }

    /// Every path. A name that leads to an inode that was never written is left out, as `fsck`
    /// removes it.
    pub fn listing(&self) -> Listing {
        let mut listing = Listing::new();
        self.list(TOP, "", &mut listing);
        listing
    }

    fn list(&self, directory: Number, path: &str, listing: &mut Listing) {
        for (name, number) in self.0[&directory].names().into_iter().flatten() {
            let (Some(inode), path) = (self.0.get(number), format!("{path}/{name}")) else {
                continue;
            };
            if inode.names().is_some() {
                self.list(*number, &path, listing);
            }
            let mut inode = inode.clone();
            if let Content::Directory(names) = &mut inode.content {
                names.clear();
            }
            listing.insert(path, inode);
        }
    }
}

/// Removes all of one file system below a path. Mount points, and the directories on the way to
/// them, stay.
pub fn empty(path: &Path, device: u64) -> io::Result<()> {
    for entry in fs::read_dir(path)? {
        let path = entry?.path();
        let meta = fs::symlink_metadata(&path)?;
        if meta.dev() != device {
            continue;
        }
        if meta.is_dir() {
            empty(&path, device)?;
            // A directory that contains a mount point stays.
            let _ = fs::remove_dir(&path);
        } else {
            fs::remove_file(&path)?;
        }
    }
    Ok(())
}
