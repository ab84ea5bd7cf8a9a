//! A copy of `/etc` in the run directory, which is in RAM and outlives a killed run.
//!
//! The file is an append-only sequence of length-prefixed paths and versions. The last version of a
//! path wins. A version is a journal entry as one line of JSON, followed by the content. A missing
//! path has an empty version.
//!
//! The copy also has the login's key files, and the directories above them without their other
//! entries. Such a path outside `/etc` is stored with a zero byte at its end. Release 0.4.0 would
//! otherwise take those other entries for new files, and remove them.

use std::ffi::OsString;
use std::fs::{self, File, Metadata};
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::os::fd::AsFd;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use ccm_core::engine::undo::is_for_login;
use ccm_core::value::NameMap;
use ccm_core::value::json::{self, JsonStyle};
use nix::libc::{O_NOFOLLOW, O_NONBLOCK};
use nix::unistd::geteuid;

use super::super::{save, version};
use crate::files::extended::Holder;
use crate::files::remove;
use crate::os::wide::{set_modified, statfs};
use crate::read_up_to;

/// The copy, and an index of it.
pub(super) struct EtcCopy {
    file: File,
    length: u64,
    /// The real path of `/etc`; `None` for a user, whose copy has only keys.
    etc: Option<PathBuf>,
    /// The indexed paths. A directory comes before its entries.
    items: Vec<Item>,
    numbers: NameMap<usize>,
}

/// A path that is or was below `/etc`.
struct Item {
    path: PathBuf,
    parent: Option<usize>,
    /// The metadata used to detect changes. `None` if the full versions must be compared instead.
    stamp: Option<Stamp>,
    is_link: bool,
    /// Whether a login needs the path, or something below it.
    is_for_login: bool,
    is_in_etc: bool,
    /// The offset and length of the path's latest version in the copy's file.
    place: (u64, usize),
}

/// Device, inode and ctime. Every change to a file updates its ctime. Zeros for a missing path.
type Stamp = (u64, u64, i64, i64);

/// A path that differs from the copy, with its old and new versions.
pub(super) struct Difference {
    pub(super) path: PathBuf,
    pub(super) old: Vec<u8>,
    /// The new version. That of a new file has no content.
    pub(super) new: Vec<u8>,
    pub(super) is_for_login: bool,
}

impl EtcCopy {
    /// Reads the index of a copy. The file of a new copy is empty.
    pub(super) fn open(file: File, keys: &[String]) -> io::Result<Self> {
        let (size, mut reader) = (file.metadata()?.len(), file.try_clone()?);
        let mut from = BufReader::new(&mut reader as &mut dyn Read);
        let mut copy = Self {
            file,
            length: 0,
            etc: geteuid()
                .is_root()
                .then(|| fs::canonicalize("/etc"))
                .transpose()?,
            items: Vec::new(),
            numbers: NameMap::default(),
        };
        if let Some(etc) = copy.etc.clone() {
            copy.number(etc, None);
        }
        while copy.length < size {
            let mut name = read_part(&mut from)?;
            name.retain(|byte| *byte != 0);
            let path = PathBuf::from(OsString::from_vec(name));
            let parent = path.parent().unwrap_or(&path).to_string_lossy();
            let parent = copy.numbers.get(&parent).copied();
            let at = copy.number(path, parent);
            copy.place(at, read_part(&mut from)?.len());
        }
        for key in keys {
            copy.add_key(Path::new(key));
        }
        Ok(copy)
    }

    /// Marks a key file and its directories as needed for a login. An empty copy first adds those
    /// that exist: a new file cannot lock anybody out.
    fn add_key(&mut self, path: &Path) -> Option<usize> {
        let parent = path.parent().and_then(|parent| self.add_key(parent));
        if self.length == 0 && fs::symlink_metadata(path).is_ok() {
            self.number(path.into(), parent);
        }
        let at = *self.numbers.get(&path.to_string_lossy())?;
        self.items[at].is_for_login = true;
        Some(at)
    }

    /// The order in which items get room in the copy: what a login needs, and then by size.
    fn rank(&self, at: usize, status: Option<&Metadata>) -> u64 {
        let is_optional = u64::from(!self.items[at].is_for_login);
        is_optional << 62 | size(status).min(1 << 40) << 20 | at as u64 & 0xf_ffff
    }

    /// The highest rank up to which all `suspects` fit into `room` bytes, by binary search.
    fn last_rank(&self, suspects: &[(usize, Option<Metadata>)], room: u64) -> u64 {
        let fits = |rank: u64| {
            let mut needed = suspects.len() as u64 * OVERHEAD;
            for (at, status) in suspects {
                if self.rank(*at, status.as_ref()) <= rank {
                    needed = needed.saturating_add(size(status.as_ref()));
                }
            }
            needed <= room
        };
        if fits(u64::MAX) {
            return u64::MAX;
        }
        (0..63).rev().fold(0, |rank, bit| {
            rank | u64::from(fits(rank | 1 << bit)) << bit
        })
    }

    /// Makes the copy equal to `/etc`, except for the largest files if it would grow by more than
    /// `room` bytes. After an error the copy is unusable.
    pub(super) fn update(&mut self, room: u64) -> io::Result<()> {
        let now = crate::now().seconds;
        let suspects = self.scan()?;
        let last_rank = self.last_rank(&suspects, room);
        let mut to = BufWriter::with_capacity(64 << 10, self.file.try_clone()?);
        for (at, status) in suspects {
            let (old, size) = (self.stored(at)?, size(status.as_ref()));
            let fits = size == 0 || self.rank(at, status.as_ref()) <= last_rank;
            // A file that the copy has already needs no room.
            let mut new = self.version(at, status.as_ref(), fits || size < old.len() as u64);
            if new != old && !fits {
                new = self.version(at, status.as_ref(), false);
            }
            if new != old {
                for part in [&self.items[at].stored_name(), &new] {
                    to.write_all(&(part.len() as u64).to_le_bytes())?;
                    to.write_all(part)?;
                }
                self.place(at, new.len());
            }
            self.items[at].is_link = status.as_ref().is_some_and(Metadata::is_symlink);
            // Do not trust a recent ctime: a second change in the same tick of the file system's
            // clock would not alter it.
            self.items[at].stamp = Some(stamp(status.as_ref())).filter(|it| it.2.abs_diff(now) > 2);
        }
        to.flush()?;
        Ok(set_modified(&self.file, crate::now())?)
    }

    /// Lists the paths that have changed since [`EtcCopy::update`]. A directory comes before its
    /// entries.
    pub(super) fn differences(&mut self) -> io::Result<Vec<Difference>> {
        let (mut all, mut mounts) = (Vec::new(), Vec::new());
        for (at, status) in self.scan()? {
            let (path, old) = (self.items[at].path.clone(), self.stored(at)?);
            let is_new_file = old.is_empty() && status.as_ref().is_some_and(Metadata::is_file);
            let reads =
                left_out_size(&old).is_none() && size(status.as_ref()) <= old.len() as u64 + GROWTH;
            let new = self.version(at, status.as_ref(), reads && !is_new_file);
            if mount(&old) != mount(&new) {
                // The mount here has changed, so skip everything below it. Those files only appear
                // to be new, and an undo must not remove them.
                mounts.push(path);
            } else if old != new && !mounts.iter().any(|it| path.starts_with(it)) {
                all.push(Difference {
                    path,
                    old,
                    new,
                    is_for_login: self.items[at].is_for_login,
                });
            }
        }
        Ok(all)
    }

    /// Returns the items that may have changed, with their metadata. Only directories that may
    /// have changed are searched for new entries.
    fn scan(&mut self) -> io::Result<Vec<(usize, Option<Metadata>)>> {
        let (mut suspects, mut is_directory) = (Vec::<(usize, _)>::new(), Vec::new());
        while let Some(item) = self.items.get(is_directory.len()) {
            let at = is_directory.len();
            // Skip symlinks, which are most of `/etc`, if their directory is unchanged: only their
            // owner could differ.
            let is_same = |at| suspects.binary_search_by_key(&at, |it| it.0).is_err();
            if item.is_link && item.parent.is_some_and(is_same) {
                is_directory.push(false);
                continue;
            }
            // A symlink in the place of a directory is not followed.
            let is_reached = item.parent.is_none_or(|parent| is_directory[parent]);
            let status = is_reached.then(|| fs::symlink_metadata(&item.path).ok());
            let status = status.flatten();
            is_directory.push(status.as_ref().is_some_and(Metadata::is_dir));
            if item.stamp == Some(stamp(status.as_ref())) {
                continue;
            }
            if is_directory[at] && item.is_in_etc && !is_shared(&item.path) {
                self.list(at)?;
            }
            suspects.push((at, status));
        }
        Ok(suspects)
    }

    /// Adds the new entries of a directory to the index.
    fn list(&mut self, at: usize) -> io::Result<()> {
        use io::ErrorKind::{NotFound, PermissionDenied};
        let entries = match fs::read_dir(&self.items[at].path) {
            Err(error) if matches!(error.kind(), NotFound | PermissionDenied) => return Ok(()),
            entries => entries?,
        };
        for entry in entries {
            let path = entry?.path();
            let text = path.to_string_lossy();
            if self.numbers.get(&text).is_none() && !is_left_alone(&text) {
                self.number(path, Some(at));
            }
        }
        Ok(())
    }

    /// Returns the index of a path's item. An unknown path is added, and recorded as missing.
    fn number(&mut self, path: PathBuf, parent: Option<usize>) -> usize {
        let (text, at) = (path.to_string_lossy(), self.items.len());
        if let Some(known) = self.numbers.get(&text) {
            return *known;
        }
        self.numbers.insert((*text).into(), at);
        let name = self
            .etc
            .as_ref()
            .and_then(|etc| path.strip_prefix(etc).ok());
        let is_in_etc = name.is_some();
        let is_needed = name.is_some_and(|name| is_for_login(&format!("/etc/{}", name.display())));
        self.items.push(Item {
            path,
            parent,
            stamp: None,
            is_link: false,
            is_for_login: false,
            is_in_etc,
            place: (0, 0),
        });
        let mut needed = is_needed.then_some(at);
        while let Some(item) = needed.and_then(|at| self.items.get_mut(at)) {
            (item.is_for_login, needed) = (true, item.parent);
        }
        at
    }

    /// Records that the next version in the file belongs to the item `at`.
    fn place(&mut self, at: usize, length: usize) {
        let item = &mut self.items[at];
        let start = self.length + 16 + item.stored_name().len() as u64;
        (item.place, self.length) = ((start, length), start + length as u64);
    }

    fn stored(&self, at: usize) -> io::Result<Vec<u8>> {
        let (start, length) = self.items[at].place;
        let mut version = vec![0; length];
        self.file.read_exact_at(&mut version, start)?;
        Ok(version)
    }

    /// The present version of an item. Without `reads`, or if the item cannot be read, the version
    /// only serves to notice a change.
    fn version(&self, at: usize, status: Option<&Metadata>, reads: bool) -> Vec<u8> {
        let Some(status) = status else {
            return Vec::new();
        };
        let stamp = || format!("{} {}", status.ctime(), status.ctime_nsec());
        if !reads {
            return format!("{} size {}", stamp(), status.len()).into();
        }
        describe(&self.items[at].path, status).unwrap_or_else(|| stamp().into())
    }
}

impl Item {
    fn stored_name(&self) -> Vec<u8> {
        let mut name = self.path.as_os_str().as_bytes().to_vec();
        name.extend((!self.is_in_etc).then_some(0));
        name
    }
}

/// The size of a regular file; 0 for anything else.
fn size(status: Option<&Metadata>) -> u64 {
    status
        .filter(|status| status.is_file())
        .map_or(0, Metadata::len)
}

/// The size of a file, in digits, if its version was made without reading it.
pub(super) fn left_out_size(version: &[u8]) -> Option<&str> {
    let stamp = split(version).is_none().then_some(version)?;
    Some(str::from_utf8(stamp).ok()?.split_once(" size ")?.1)
}

/// Describes a path with the same keys as [`version::describe`], but with far fewer system calls.
fn describe(path: &Path, status: &Metadata) -> Option<Vec<u8>> {
    let name = path.to_str()?;
    let line = |kind: &str, holder: Holder<'_>, more: &str| {
        let extended = version::extended(&holder, name).ok()?;
        let extended = json::to_string(&extended, JsonStyle::COMPACT).ok()?;
        let (uid, gid, mode) = (status.uid(), status.gid(), status.mode() & 0o7777);
        let rights = format!(r#""uid":{uid},"gid":{gid},"mode":{mode}"#);
        Some(format!(
            "{{\"kind\":\"{kind}\",{rights},\"extended\":{extended}{more}}}\n"
        ))
    };
    let named = Holder::Named(name.into());
    let version = if status.is_file() {
        let mut options = File::options();
        let options = options.read(true).custom_flags(O_NOFOLLOW | O_NONBLOCK);
        let mut file = options.open(path).ok()?;
        // Check that this is still the same file: the owner of its directory may have swapped in a
        // link to a private file.
        let opened = file.metadata().ok()?;
        if (opened.dev(), opened.ino()) != (status.dev(), status.ino()) {
            return None;
        }
        let mut version = line("file", Holder::Open(file.as_fd()), "")?.into_bytes();
        version.reserve_exact(opened.len() as usize);
        read_up_to(opened.len(), &mut file, &mut version).ok()?;
        return Some(version);
    } else if status.is_symlink() {
        line("symlink", named, "")? + fs::read_link(path).ok()?.to_str()?
    } else if !status.is_dir() {
        let (kind, device) = (status.mode() & !0o7777, status.rdev());
        let node = format!(r#","type":{kind},"device":{device}"#);
        line("special", named, &node)?
    } else if remove::mount_point_of(name) == name {
        line("directory", named, "")? + &format!("{} {}", status.dev(), status.ino())
    } else {
        line("directory", named, "")?
    };
    Some(version.into())
}

/// The entry and the content of a version; `None` for a path that is missing or cannot be read.
pub(super) fn split(version: &[u8]) -> Option<(&[u8], &[u8])> {
    Some(version.split_at(version.iter().position(|byte| *byte == b'\n')? + 1))
}

/// Returns the content stored in `version`, or `None` if it is not of the given `kind`.
pub(super) fn content<'a>(version: &'a [u8], kind: &str) -> Option<&'a [u8]> {
    let rest = version.strip_prefix(br#"{"kind":""#)?;
    Some(split(rest.strip_prefix(kind.as_bytes())?)?.1)
}

/// Identifies the file system mounted on a directory. Empty if the path is not a mount point.
fn mount(version: &[u8]) -> &[u8] {
    content(version, "directory").unwrap_or_default()
}

fn stamp(status: Option<&Metadata>) -> Stamp {
    let stamp = status.map(|it| (it.dev(), it.ino(), it.ctime(), it.ctime_nsec()));
    stamp.unwrap_or_default()
}

/// Whether a path belongs to ccm's state or hook, or to the history of etckeeper.
fn is_left_alone(path: &str) -> bool {
    // The last test needs system calls, so a cheap test guards it.
    path.contains("ccm-undo") || path == "/etc/.git" || (path.contains("ccm") && save::is_own(path))
}

/// Whether other machines write to a directory too, as to `/etc/pve` of Proxmox.
fn is_shared(directory: &Path) -> bool {
    const FUSE: u32 = 0x6573_5546;
    const NFS: u32 = 0x6969;
    let kind = |path: &Path| statfs(path).map(|it| it.magic);
    let own = kind(directory);
    matches!(own, Ok(FUSE | NFS)) && own != kind(Path::new("/etc"))
}

fn read_part(from: &mut dyn Read) -> io::Result<Vec<u8>> {
    let (mut length, mut part) = ([0; 8], Vec::new());
    from.read_exact(&mut length)?;
    read_up_to(u64::from_le_bytes(length), from, &mut part)?;
    Ok(part)
}

/// The approximate number of bytes that the copy needs for a path besides its content.
const OVERHEAD: u64 = 128;
/// A file that has grown by more bytes than this is not read for a comparison.
const GROWTH: u64 = 1 << 20;
