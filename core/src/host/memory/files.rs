//! The files of [`Memory`].

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::journal::Detail;
use super::{Memory, parent, refused};
use crate::error::{Cause, Error, Kind, Result, System};
use crate::host::{
    Archive, Attributes, Check, Clock, Content, Disks, Download, FileKind, FileVersion, Files,
    Journal, Modeless, Owners, Special, Stat, Survey, Timestamp, Unpack, Written,
};
use crate::text::sha256;

/// The state directory.
pub(super) const STATE: &str = "/var/lib/ccm";

/// A file, directory, symlink or something else.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) what: What,
    pub(super) uid: u32,
    pub(super) gid: u32,
    pub(super) mode: u32,
    pub(super) modified: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum What {
    File(Vec<u8>),
    Directory,
    Link(String),
    Special,
}

impl Memory {
    /// Resolves the symlinks in `path`. A symlink in the last component is followed only if
    /// `follow_last` is set.
    pub(super) fn resolve(&self, path: &str, follow_last: bool) -> Result<String> {
        let mut left: Vec<String> = path
            .split('/')
            .rev()
            .filter(|name| !name.is_empty())
            .map(str::to_owned)
            .collect();
        let mut done = String::new();
        let mut links = 0;
        while let Some(name) = left.pop() {
            if name == ".." {
                done.truncate(done.rfind('/').unwrap_or(0));
                continue;
            }
            let here = format!("{done}/{name}");
            match self.entries.get(&here).map(|entry| &entry.what) {
                Some(What::Link(target)) if follow_last || !left.is_empty() => {
                    links += 1;
                    if links > 40 {
                        return Err(refused("open", path, Cause::Symlink));
                    }
                    if target.starts_with('/') {
                        done.clear();
                    }
                    left.extend(
                        target
                            .split('/')
                            .rev()
                            .filter(|name| !name.is_empty() && *name != ".")
                            .map(str::to_owned),
                    );
                }
                Some(What::File(_) | What::Special) if !left.is_empty() => {
                    return Err(refused("open", path, Cause::NotDirectory));
                }
                _ => done = here,
            }
        }
        Ok(if done.is_empty() {
            "/".to_owned()
        } else {
            done
        })
    }

    fn look(&self, path: &str, follow: bool) -> Result<Option<Stat>> {
        match self.resolve(path, follow) {
            Ok(path) => {
                let mut found = self.entries.get(&path).map(Entry::stat);
                if let Some(found) = found.as_mut().filter(|_| self.devices.contains_key(&path)) {
                    found.kind = FileKind::Special(Special::BlockDevice);
                }
                Ok(found)
            }
            Err(error)
                if matches!(
                    error.kind(),
                    Kind::System(System {
                        cause: Cause::NotDirectory,
                        ..
                    })
                ) =>
            {
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    pub(super) fn bytes(&self, path: &str, follow: bool) -> Result<&[u8]> {
        match self
            .entries
            .get(&self.resolve(path, follow)?)
            .map(|entry| &entry.what)
        {
            Some(What::File(bytes)) => Ok(bytes),
            Some(What::Directory) => Err(refused("read", path, Cause::IsDirectory)),
            Some(What::Link(_)) => Err(refused("open", path, Cause::Symlink)),
            Some(What::Special) => Err(refused("read", path, Cause::Unsupported)),
            None => Err(refused("open", path, Cause::NotFound)),
        }
    }

    /// Resolves a path that is about to be modified. Fails if the change is not allowed or the
    /// parent directory is missing.
    pub(super) fn target(&self, operation: &'static str, path: &str) -> Result<String> {
        let real = self.resolve(path, false)?;
        if self.read_only {
            return Err(refused(operation, path, Cause::ReadOnly));
        }
        if let Some(&cause) = self
            .refusals
            .get(&real)
            .filter(|&&cause| cause != Cause::Busy)
        {
            return Err(refused(operation, path, cause));
        }
        match self.entries.get(parent(&real)).map(|entry| &entry.what) {
            Some(What::Directory) => Ok(real),
            Some(_) => Err(refused(operation, path, Cause::NotDirectory)),
            None => Err(refused(operation, path, Cause::NotFound)),
        }
    }

    /// Fetches a download from a simulated server or a local file, and checks its size and digest.
    fn fetched(&self, download: &Download<'_>) -> Result<Vec<u8>> {
        let bytes = match crate::text::address::local_path(download.address)? {
            Some(path) => self.bytes(&path, true)?,
            None => self.download(download.address)?,
        };
        if bytes.len() as u64 > download.limit {
            return Err(Error::limit("the download is too large"));
        }
        match download.digest {
            Some(wanted) if sha256(bytes) != wanted => Err(Error::invalid("checksum mismatch")),
            _ => Ok(bytes.to_vec()),
        }
    }

    fn is_modeless(&self, path: &str) -> bool {
        let folder = self.modeless.as_deref();
        folder.is_some_and(|folder| {
            path.strip_prefix(folder)
                .is_some_and(|rest| rest.starts_with('/'))
        })
    }

    /// Applies attributes to the entry for `path`. Returns `false` if the file system there does
    /// not store them.
    fn apply(&self, path: &str, entry: &mut Entry, attributes: &Attributes) -> bool {
        if self.is_modeless(path) {
            (entry.uid, entry.gid, entry.mode) = (0, 0, 0o777);
            return false;
        }
        entry.uid = attributes.uid.unwrap_or(entry.uid);
        entry.gid = attributes.gid.unwrap_or(entry.gid);
        entry.mode = attributes.mode.unwrap_or(entry.mode);
        true
    }

    /// The entries below `top` whose ownership must change, with their relative paths and new
    /// owners.
    fn with_owners(&self, top: &str, owners: &Owners<'_>) -> Vec<(String, Entry)> {
        let changed = |below: &str| {
            let mut entry = self.entries.get(&format!("{top}/{below}"))?.clone();
            let old = (entry.uid, entry.gid);
            (entry.uid, entry.gid) = owners.of(below.as_bytes(), old);
            ((entry.uid, entry.gid) != old).then(|| (below.to_owned(), entry))
        };
        self.children(top).filter_map(changed).collect()
    }

    pub(super) fn children(&self, path: &str) -> impl Iterator<Item = &str> {
        let prefix = if path == "/" {
            path.to_owned()
        } else {
            format!("{path}/")
        };
        let length = prefix.len();
        self.entries
            .range(prefix.clone()..)
            .take_while(move |(path, _)| path.starts_with(&prefix))
            .map(move |(path, _)| &path[length..])
            .filter(|name| !name.is_empty())
    }
}

impl Entry {
    pub(super) fn is_directory(&self) -> bool {
        self.what == What::Directory
    }

    pub(super) fn without_time(&self) -> (&What, u32, u32, u32) {
        (&self.what, self.uid, self.gid, self.mode)
    }

    fn stat(&self) -> Stat {
        let (kind, size) = match &self.what {
            What::File(bytes) => (FileKind::Regular, bytes.len()),
            What::Directory => (FileKind::Directory, 0),
            What::Link(target) => (FileKind::Symlink, target.len()),
            What::Special => (FileKind::Special(Special::Pipe), 0),
        };
        Stat {
            kind,
            mode: self.mode,
            uid: self.uid,
            gid: self.gid,
            size: size as u64,
            modified: self.modified,
        }
    }
}

impl Files for Memory {
    fn stat(&self, path: &str) -> Result<Option<Stat>> {
        self.look(path, false)
    }

    fn stat_target(&self, path: &str) -> Result<Option<Stat>> {
        self.look(path, true)
    }

    fn read(&self, path: &str, limit: u64) -> Result<Vec<u8>> {
        let bytes = self.bytes(path, true)?;
        if bytes.len() as u64 > limit {
            return Err(Error::limit(format!("{path} is larger than {limit} bytes")));
        }
        Ok(bytes.to_vec())
    }

    fn read_unfollowed(&self, path: &str, limit: u64) -> Result<Vec<u8>> {
        self.bytes(path, false)?;
        self.read(path, limit)
    }

    fn holds(&self, path: &str, content: &[u8]) -> Result<bool> {
        self.bytes(path, false).map(|bytes| bytes == content)
    }

    fn digest(&self, path: &str) -> Result<String> {
        Ok(sha256(self.bytes(path, true)?))
    }

    fn list(&self, path: &str) -> Result<Vec<String>> {
        let real = self.resolve(path, true)?;
        match self.entries.get(&real).map(|entry| &entry.what) {
            Some(What::Directory) => Ok(self
                .children(&real)
                .filter(|name| !name.contains('/'))
                .map(str::to_owned)
                .collect()),
            Some(_) => Err(refused("list", path, Cause::NotDirectory)),
            None => Err(refused("list", path, Cause::NotFound)),
        }
    }

    fn read_link(&self, path: &str) -> Result<String> {
        match self
            .entries
            .get(&self.resolve(path, false)?)
            .map(|entry| &entry.what)
        {
            Some(What::Link(target)) => Ok(target.clone()),
            Some(_) => Err(refused("readlink", path, Cause::Other)),
            None => Err(refused("readlink", path, Cause::NotFound)),
        }
    }

    fn write_checked(
        &mut self,
        path: &str,
        content: Content<'_>,
        attributes: &Attributes,
        check: Option<&Check<'_>>,
    ) -> Result<Written> {
        let real = self.target("write", path)?;
        self.save(&real, Detail::All);
        let old = self.entries.get(&real);
        if old.is_some_and(|old| old.what == What::Directory) {
            return Err(refused("write", path, Cause::IsDirectory));
        }
        let bytes = match content {
            Content::Bytes(bytes) => bytes.to_vec(),
            Content::CopyOf(source) => self.bytes(source, true)?.to_vec(),
            Content::Download(download) => self.fetched(&download)?,
            Content::Edited(edit) if old.is_none() => edit(None)?,
            Content::Edited(edit) => edit(Some(self.bytes(path, false)?))?,
        };
        let now = self.now();
        let mut entry = match old {
            Some(entry) if matches!(entry.what, What::File(_)) => entry.clone(),
            _ => Entry {
                what: What::Special,
                uid: 0,
                gid: 0,
                mode: 0o600,
                modified: now,
            },
        };
        entry.what = What::File(bytes);
        entry.modified = now;
        self.writes += 1;
        self.apply(&real, &mut entry, attributes);
        if let Some(check) = check {
            let temporary = format!("{real}.new");
            self.writer.iter().for_each(|it| it.pass_over(&temporary));
            self.entries.insert(temporary.clone(), entry.clone());
            let checked = check(self, &temporary);
            self.entries.remove(&temporary);
            checked?;
        }
        let written = if self.refusals.contains_key(&real) {
            Written::InPlace
        } else {
            Written::Atomically
        };
        self.journal.push(format!("write {real}"));
        self.entries.insert(real, entry);
        Ok(written)
    }

    /// Unpacks a mock archive, which is text with one `NAME: CONTENT` line per file.
    fn unpack(&mut self, archive: Archive<'_>, how: &Unpack<'_>) -> Result<Option<String>> {
        if how.strip > 0 {
            return Err(Error::invalid("this host does not support `strip`"));
        }
        let bytes = match archive {
            Archive::File(path) => self.bytes(path, true)?.to_vec(),
            Archive::Download { download, beside } => {
                self.target("write", beside)?;
                self.fetched(&download)?
            }
        };
        let text = String::from_utf8_lossy(&bytes);
        let members: Option<Vec<_>> = text.lines().map(|line| line.split_once(": ")).collect();
        let members = members.ok_or_else(|| Error::invalid("it is not an archive"))?;
        for (name, content) in members {
            let path = self.resolve(&format!("{}/{name}", how.into), false)?;
            self.save_with_directories(&path);
            self.place_file(&path, content);
            self.journal.push(format!("unpack {path}"));
        }
        Ok(None)
    }

    fn process(&mut self, name: &str, text: &[u8], change: &Check<'_>) -> Result<Vec<u8>> {
        let path = format!("/tmp/private/{name}");
        self.place_file(&path, text);
        // Suspend the journal, so that it does not save this temporary file.
        let writer = self.writer.take();
        let changed = change(self, &path);
        self.writer = writer;
        let text = self.bytes(&path, true).map(<[u8]>::to_vec);
        self.entries.remove(&path);
        if self.children(parent(&path)).next().is_none() {
            self.entries.remove(parent(&path));
        }
        changed.and(text)
    }

    fn is_replaced_by(&mut self, path: &str, change: &Check<'_>) -> Result<bool> {
        // A file in memory has no inode.
        change(self, path).map(|()| false)
    }

    fn state_directory(&self) -> Option<String> {
        Some(STATE.to_owned())
    }

    fn set_attributes(&mut self, path: &str, attributes: &Attributes) -> Result<bool> {
        let real = self.target("chmod", path)?;
        let Some(mut entry) = self.entries.get(&real).cloned() else {
            return Err(refused("chmod", path, Cause::NotFound));
        };
        if matches!(entry.what, What::Link(_)) {
            return Err(refused("chmod", path, Cause::Symlink));
        }
        self.save(&real, Detail::Attributes);
        let is_stored = self.apply(&real, &mut entry, attributes);
        if is_stored {
            self.journal.push(format!("attributes {real}"));
            self.entries.insert(real, entry);
        }
        Ok(is_stored)
    }

    fn survey(&self, path: &str, owners: &Owners<'_>) -> Result<Survey> {
        let mut survey = Survey::default();
        for (below, _) in self.with_owners(&self.resolve(path, false)?, owners) {
            survey.differing.add(path, below.as_bytes());
        }
        Ok(survey)
    }

    fn set_owners(&mut self, path: &str, owners: &Owners<'_>) -> Result<()> {
        let top = self.resolve(path, false)?;
        for (below, entry) in self.with_owners(&top, owners) {
            let real = self.target("chown", &format!("{top}/{below}"))?;
            self.save(&real, Detail::Attributes);
            self.journal.push(format!("attributes {real}"));
            self.entries.insert(real, entry);
        }
        Ok(())
    }

    fn make_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()> {
        let real = self.target("mkdir", path)?;
        if self.entries.contains_key(&real) {
            return Err(refused("mkdir", path, Cause::Exists));
        }
        let mut entry = Entry {
            what: What::Directory,
            uid: 0,
            gid: 0,
            mode: 0o700,
            modified: self.now(),
        };
        self.apply(&real, &mut entry, attributes);
        self.save(&real, Detail::All);
        self.journal.push(format!("directory {real}"));
        self.entries.insert(real, entry);
        Ok(())
    }

    fn make_filled_directory(
        &mut self,
        path: &str,
        attributes: &Attributes,
        fill: &Check<'_>,
    ) -> Result<()> {
        self.make_directory(path, attributes)?;
        let filled = fill(self, path);
        if filled.is_err() {
            self.remove_directory(path, true)?;
        }
        filled
    }

    fn replace_link_by_directory(&mut self, path: &str, attributes: &Attributes) -> Result<()> {
        self.remove(path)?;
        self.make_directory(path, attributes)
    }

    fn make_link(&mut self, path: &str, target: &str) -> Result<()> {
        let real = self.target("symlink", path)?;
        let old = self.entries.get(&real).map(|entry| &entry.what);
        if old == Some(&What::Directory) {
            return Err(refused("symlink", path, Cause::IsDirectory));
        }
        self.save(&real, Detail::All);
        self.journal.push(format!("link {real}"));
        self.put(&real, What::Link(target.to_owned()), 0o777);
        Ok(())
    }

    fn remove(&mut self, path: &str) -> Result<()> {
        if self.look(path, false)?.is_none() {
            return Ok(());
        }
        let real = self.target("remove", path)?;
        if matches!(
            self.entries.get(&real),
            Some(Entry {
                what: What::Directory,
                ..
            })
        ) {
            return Err(refused("remove", path, Cause::IsDirectory));
        }
        self.save(&real, Detail::All);
        self.journal.push(format!("remove {real}"));
        self.entries.remove(&real);
        Ok(())
    }

    fn remove_directory(&mut self, path: &str, recursive: bool) -> Result<()> {
        match self.look(path, false)? {
            None => return Ok(()),
            Some(stat) if stat.kind != FileKind::Directory => {
                return Err(refused("rmdir", path, Cause::NotDirectory));
            }
            Some(_) => {}
        }
        let real = self.target("rmdir", path)?;
        let below: Vec<String> = self
            .children(&real)
            .map(|name| format!("{real}/{name}"))
            .collect();
        if !below.is_empty() && !recursive {
            return Err(refused("rmdir", path, Cause::NotEmpty));
        }
        // Save each directory after its content, so that an undo, which runs backwards, restores
        // the directory first.
        for path in below.iter().rev().chain([&real]) {
            self.save(path, Detail::All);
            self.entries.remove(path);
        }
        self.journal.push(format!("remove {real}"));
        Ok(())
    }

    /// Reports every file system as half full.
    fn usage(&self, _: &str) -> Result<u8> {
        Ok(50)
    }

    fn free(&self, _: &str) -> Result<u64> {
        Ok(self.free)
    }

    fn version(&self, path: &str) -> Option<FileVersion> {
        let size = self.stat_target(path).ok()??.size;
        Some([size, self.writes, 0, 0, 0, 0])
    }

    fn is_mount_point(&self, path: &str) -> Result<bool> {
        Ok(path == "/")
    }

    fn is_same_inode(&self, path: &str, other: &str) -> bool {
        path == other
    }

    fn modeless(&self, path: &str) -> Option<Modeless> {
        self.is_modeless(path).then(|| Modeless {
            was_reported: self.modeless_reported.replace(true),
        })
    }

    fn disks(&self) -> Option<&dyn Disks> {
        Some(self)
    }

    fn disks_mut(&mut self) -> Option<&mut dyn Disks> {
        Some(self)
    }

    fn journal(&self) -> Option<Rc<dyn Journal>> {
        Some(self.writer.clone()?)
    }
}
