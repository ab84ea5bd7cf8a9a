//! Unpacks archives. A manifest's tarball goes into a private folder that is removed after the run.
//! A resource's archive goes into its destination directory.
//!
//! `archive` recognises the format, `compression` decodes, `placed` applies a resource's options.
//! `tarball` and `zip` read the members, `member` checks names and sizes. What the members become
//! is decided by a `member::Tree`: `Unpacked` or `crate::files::Staging`. If anything is
//! wrong, nothing of the archive is used. `choice` decides which manifest of a tarball is applied.
//! `room` and `space` decide where its files go, `links` creates its symlinks, and `apple` drops the
//! metadata of macOS.

use std::collections::BTreeSet;
use std::fs::{self, File, Permissions};
use std::io::{Read, Write};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use ccm_core::error::{Cause, Kind};
use ccm_core::resource::setuid::{self, Ids};
use ccm_core::text::address::{SENT_WHOLE, looks_partly_sent};
use ccm_core::text::modes::{STICKY, USUAL_MODE_FILE, UsualMode, is_document};
use ccm_core::text::path;
use ccm_core::value::{NameMap, NameSet};
use ccm_core::{Error, Result};
use nix::fcntl::{AT_FDCWD, OFlag};
use nix::sys::stat::Mode;

use crate::os::errno::io_fault;
use crate::os::wide::openat;
use crate::{Linux, root};

mod apple;
mod archive;
mod choice;
mod compression;
mod extended;
mod folder;
mod links;
pub(crate) mod member;
mod placed;
mod probe;
mod room;
mod space;
mod sparse;
mod tarball;
mod zip;
#[cfg(feature = "zstd")]
mod zstd;

pub(crate) use archive::into_directory;
pub(crate) use compression::Compression;
pub(crate) use links::Links;
pub(crate) use member::Limits;
pub(crate) use probe::{is_never_unpacked, list_members};
pub(crate) use tarball::{BLOCK, begins as begins_tar};

pub use folder::remove_abandoned;
pub(crate) use folder::{PrivateFolder, discard, has_room};
use member::{Link, Tree, keep_time, member_name};
use space::Space;

/// The files of a tarball or bundle. Dropping this value removes them.
#[derive(Debug)]
pub struct Unpacked {
    space: Space,
    /// The names of the folders that were created.
    directories: BTreeSet<String>,
    /// The name of the shallowest `manifest.yaml`.
    nearest: Option<String>,
    /// The path of that member.
    manifest: Option<PathBuf>,
    /// The modes of the members that matter later: documents, metadata of macOS, sticky folders,
    /// and those that lack a permission of [`USUAL`]. Other members take no memory.
    ///
    /// Each name is a real file or folder below real folders, since a symlink replaces nothing.
    modes: NameMap<u32>,
    /// The folders that have a member of their own.
    listed_folders: NameSet,
    links: Links,
    /// The files that were setuid or setgid. `None` if a later member has replaced the file.
    setuid: NameMap<Option<Ids>>,
    /// The folders in which another user could have replaced a file. Its setuid does not count.
    exposed: NameSet,
}

impl Unpacked {
    /// An empty folder in the first directory for temporary files. It stays there.
    ///
    /// # Errors
    /// If no folder can be created.
    pub(crate) fn empty() -> Result<Self> {
        Space::fixed().map(Self::new)
    }

    /// An empty folder for about this many bytes. It moves if the members need more room.
    ///
    /// # Errors
    /// If no folder can be created.
    pub(crate) fn expecting(bytes: u64) -> Result<Self> {
        Space::expecting(bytes).map(Self::new)
    }

    fn new(space: Space) -> Self {
        Self {
            space,
            directories: BTreeSet::new(),
            nearest: None,
            manifest: None,
            modes: NameMap::default(),
            listed_folders: NameSet::default(),
            links: Links::default(),
            setuid: NameMap::default(),
            exposed: NameSet::default(),
        }
    }

    /// Adds the members of a tar stream. `name` is used in errors.
    pub(crate) fn add_tar(
        &mut self,
        machine: &Linux,
        name: &str,
        tar: &mut dyn Read,
        limits: &Limits,
    ) -> Result<()> {
        tarball::read(machine, name, tar, limits, self)
    }

    /// Adds advice to an error of unpacking, if the site was too large.
    pub(crate) fn advise(&self, error: Error) -> Error {
        let is_full = matches!(error.kind(), Kind::System(system) if system.cause == Cause::Full);
        let advice = match error.kind() {
            _ if is_full && root::is_entered() => "--root uses only RAM, so pack less",
            _ if is_full => "set TMPDIR to a directory with room",
            Kind::Limit(_) => "pack less",
            _ => return error,
        };
        error.with_hint(&format!(
            "it was being unpacked in {}: {advice}, or unpack it, and apply the folder",
            self.space.directory().display()
        ))
    }

    fn note_mode(&mut self, name: &str, mode: u32) {
        let matters =
            USUAL & !mode != 0 || mode & STICKY != 0 || is_document(name) || apple::has_name(name);
        // A later member of the same name replaces an earlier one.
        if matters || self.modes.get(name).is_some() {
            self.modes.insert(name.into(), mode);
        }
    }

    /// Creates a directory, and its parents where they are missing.
    pub(crate) fn directory(&mut self, name: &str) -> Result<()> {
        if name.is_empty() || self.directories.contains(name) {
            return Ok(());
        }
        self.directories_above(name)?;
        let path = self.folder().join(name);
        // Ignore the umask, since `recurse` copies the mode.
        fs::create_dir(&path)
            .and_then(|()| fs::set_permissions(&path, Permissions::from_mode(0o755)))
            .or_else(|error| if path.is_dir() { Ok(()) } else { Err(error) })
            .map_err(|error| io_fault("mkdir", name, &error))?;
        self.directories.insert(name.into());
        Ok(())
    }

    fn directories_above(&mut self, name: &str) -> Result<()> {
        name.rsplit_once('/')
            .map_or(Ok(()), |(parent, _)| self.directory(parent))
    }

    /// Creates a file and lets `fill` write its content. The name must have been checked.
    pub(crate) fn file(
        &mut self,
        name: &str,
        mode: u32,
        fill: &mut dyn FnMut(&mut File) -> Result<()>,
    ) -> Result<()> {
        self.directories_above(name)?;
        let path = self.folder().join(name);
        let fail = |error: std::io::Error| io_fault("write", name, &error);
        // Unlike the standard library's, this call takes no second one with musl.
        let flags = OFlag::O_WRONLY | OFlag::O_CREAT | OFlag::O_TRUNC | OFlag::O_CLOEXEC;
        let created = openat(
            AT_FDCWD,
            path.as_path(),
            flags,
            Mode::S_IRUSR | Mode::S_IWUSR,
        );
        let mut file = File::from(created.map_err(|errno| fail(errno.into()))?);
        fill(&mut file)?;
        self.note_mode(name, mode & !STICKY);
        if let Some(ids) = self.setuid.get_mut(name) {
            *ids = None;
        }
        self.note_manifest(name);
        file.set_permissions(Permissions::from_mode(mode & 0o755 | 0o600))
            .map_err(fail)
    }

    /// Prefers the shallowest manifest. `tar` stores files in any order, so a role's nested manifest
    /// can come before the site's.
    fn note_manifest(&mut self, name: &str) {
        let is_deeper = |earlier: &String| earlier.split('/').count() > name.split('/').count();
        if path::name(name) == "manifest.yaml" && self.nearest.as_ref().is_none_or(is_deeper) {
            self.nearest = Some(name.into());
            self.manifest = Some(self.folder().join(name));
        }
    }

    /// Notes a symlink, which [`Unpacked::finish`] creates. The name must have been checked.
    pub(crate) fn symlink(&mut self, name: &str, target: &str) -> Result<()> {
        self.directories_above(name)?;
        self.note_manifest(name);
        self.links.add(name, target)
    }

    /// Copies the earlier member `written`, of which `name` is a hard link.
    fn copy_member(&mut self, name: &str, written: &str) -> Result<()> {
        let earlier = member_name(written.as_bytes()).unwrap_or_default();
        if let Some(target) = self.links.target_of(&earlier).map(String::from) {
            return self.symlink(name, &target);
        }
        let Some((mut source, meta)) = self.open_member(&earlier) else {
            return Err(Error::invalid(format!(
                "member {name} is a hard link to {written}, which is not an earlier file"
            )));
        };
        // `tar` stores such a link if it is given a file twice.
        if earlier == name {
            return Ok(());
        }
        let mode = self.modes.get(&earlier).copied().unwrap_or(meta.mode());
        self.file(name, mode, &mut |file| {
            std::io::copy(&mut source, file).map_err(|error| io_fault("write", name, &error))?;
            keep_time(file, meta.mtime().try_into().ok());
            Ok(())
        })?;
        if let Some(&Some(ids)) = self.setuid.get(&earlier) {
            self.note_setuid(name, ids);
        }
        Ok(())
    }

    /// Opens a member that is a regular file.
    fn open_member(&self, name: &str) -> Option<(File, fs::Metadata)> {
        let file = File::open(self.folder().join(name)).ok()?;
        let meta = file.metadata().ok().filter(fs::Metadata::is_file)?;
        Some((file, meta))
    }

    /// Completes the site after its last member. No file or folder may be added afterwards.
    pub(crate) fn finish(&mut self, machine: &Linux) -> Result<()> {
        let marked = self
            .modes
            .iter()
            .filter(|(_, mode)| looks_partly_sent(**mode));
        for mark in Vec::from_iter(marked.map(|(name, _)| path::join(&[name, SENT_WHOLE]))) {
            self.file(&mark, USUAL, &mut |_| Ok(()))?;
        }
        for (name, usual) in self.usual_modes(&self.modes, &|folder| self.mode_of_folder(folder)) {
            self.file(&name, usual.0, &mut |_| Ok(()))?;
        }
        let is_exposed = |name: &str| {
            let mut above = Path::new(name).ancestors().filter_map(Path::to_str);
            above.any(|folder| self.exposed.contains(folder))
        };
        let entries = self.setuid.iter().filter(|(name, _)| !is_exposed(name));
        let list: String = entries
            .filter_map(|(name, ids)| Some(setuid::entry((*ids)?, name)))
            .collect();
        if !list.is_empty() {
            self.file(setuid::LIST, USUAL, &mut |file| {
                file.write_all(list.as_bytes())
                    .map_err(|error| io_fault("write", setuid::LIST, &error))
            })?;
        }
        self.links.create(self.folder())?;
        machine.confine(&self.path_of(""), &self.link_names());
        Ok(())
    }

    /// The names of the members that are symlinks.
    pub(crate) fn link_names(&self) -> Vec<String> {
        self.links.names().map(String::from).collect()
    }

    /// The mode of a folder in the archive, if it is a member.
    fn mode_of_folder(&self, name: &str) -> Option<u32> {
        let mode = self.modes.get(name).map_or(0o755, |mode| mode & 0o1755);
        self.listed_folders.contains(name).then_some(mode)
    }

    /// Each [`USUAL_MODE_FILE`] that the site needs, with its mode. `modes` has those of the closed
    /// files, and `of_folder` gives that of a folder.
    pub(crate) fn usual_modes(
        &self,
        modes: &NameMap<u32>,
        of_folder: &dyn Fn(&str) -> Option<u32>,
    ) -> Vec<(String, UsualMode)> {
        let names = modes
            .iter()
            .map(|(name, _)| &**name)
            .chain(self.links.names());
        let beside = |name: &str| {
            let (mode, folder) = (*modes.get(&self.links.follow(name).ok()?)?, folder_of(name));
            let usual = UsualMode::of(mode, of_folder(folder));
            (usual.0 != mode).then(|| (path::join(&[folder, USUAL_MODE_FILE]), usual))
        };
        names
            .filter(|name| is_document(name))
            .filter_map(beside)
            .collect()
    }

    /// Restores the mode of each sticky folder that is not above `manifest`, and of each member that
    /// is private or read-only. Other differences may come from the umask of whoever packed the
    /// archive.
    pub(crate) fn restore_modes(&self, manifest: &str) -> Result<()> {
        let of_manifest = self
            .modes
            .get(&self.links.follow(manifest)?)
            .unwrap_or(&USUAL);
        let usual = UsualMode::of(*of_manifest, self.mode_of_folder(folder_of(manifest)));
        for (name, mode) in self.modes.iter().filter(|(name, _)| !name.is_empty()) {
            let is_sticky = mode & STICKY != 0 && !Path::new(manifest).starts_with(&**name);
            if is_sticky || usual.is_carried(*mode) {
                self.set_mode(name, if is_sticky { *mode } else { mode & !STICKY })?;
            }
        }
        Ok(())
    }

    /// Gives a member its own mode. Only a sticky folder may be writable for other users.
    pub(crate) fn set_mode(&self, name: &str, mode: u32) -> Result<()> {
        let path = self.folder().join(name);
        // The owner must still be able to read and remove everything.
        let needed = if path.is_dir() { 0o700 } else { 0o400 };
        let kept = if mode & STICKY == 0 { 0o755 } else { 0o1777 };
        fs::set_permissions(&path, Permissions::from_mode(mode & kept | needed))
            .map_err(|error| io_fault("chmod", name, &error))
    }

    /// The path of the shallowest `manifest.yaml`. If several are equally deep, the first one wins.
    #[must_use]
    pub(crate) fn manifest(&self) -> Option<&Path> {
        self.manifest.as_deref()
    }

    /// Moves the files to a new path on the same file system. They are then no longer removed on
    /// drop.
    pub(crate) fn move_to(&self, path: &Path) -> std::io::Result<()> {
        fs::rename(self.folder(), path)
    }

    /// The path of the folder.
    #[must_use]
    pub fn folder(&self) -> &Path {
        &self.space.path
    }
}

/// No symlink exists before [`Unpacked::finish`], so no member can be written outside the folder.
impl Tree for Unpacked {
    fn member_name(&self, name: &[u8]) -> Result<String> {
        member_name(name)
    }

    fn directories(&self) -> u32 {
        u32::try_from(self.directories.len()).unwrap_or(u32::MAX)
    }

    fn reserve(&mut self, size: u64, holes: u64) -> Result<()> {
        if self.space.reserve(size, holes)? {
            self.manifest = self.nearest.as_ref().map(|name| self.folder().join(name));
        }
        Ok(())
    }

    fn add_directory(&mut self, name: &str, mode: u32) -> Result<()> {
        self.note_mode(name, mode);
        self.listed_folders.add(name);
        self.directory(name)
    }

    fn add_file(
        &mut self,
        name: &str,
        mode: u32,
        fill: &mut dyn FnMut(&mut File) -> Result<()>,
    ) -> Result<()> {
        if name.is_empty() {
            return Err(Error::invalid("it holds a regular file without a name"));
        }
        self.file(name, mode, fill)
    }

    fn note_setuid(&mut self, name: &str, ids: Ids) {
        self.setuid.insert(name.into(), Some(ids));
    }

    fn note_owner(&mut self, name: &str, mode: u32, owner: u32) {
        if !setuid::is_closed(mode, owner, nix::unistd::geteuid().as_raw()) {
            self.exposed.add(name);
        }
    }

    fn size_of_hard_link(&self, target: &str) -> u64 {
        let member = member_name(target.as_bytes()).unwrap_or_default();
        self.open_member(&member).map_or(0, |(_, meta)| meta.len())
    }

    fn add_link(&mut self, name: &str, link: Link<'_>) -> Result<()> {
        match link {
            _ if name.is_empty() => Err(Error::invalid("it holds a link without a name")),
            Link::Symbolic(target) => self.symlink(name, target),
            Link::Hard(earlier) => self.copy_member(name, earlier),
        }
    }
}

/// The folder of a member, which is empty at the top.
fn folder_of(name: &str) -> &str {
    name.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// The permissions that most files have.
const USUAL: u32 = 0o644;

#[cfg(test)]
pub(crate) mod tests;
