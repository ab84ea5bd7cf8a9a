//! Manages the content, owner and mode of a user's `authorized_keys` files.
//!
//! A truncated key causes a warning, and never replaces a working key. ccm also warns if sshd's
//! `AuthorizedKeysFile` points to other files.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::User;
use super::key::{self, Key};
use super::login::Login;
use crate::error::Result;
use crate::host::{Attributes, Content, Host};
use crate::resource::system::text_file::TextFile;
use crate::resource::{Difference, RunCache};
use crate::text::{lines, path};
use crate::value::{NameMap, NameSet};

/// A planned change to an `authorized_keys` file.
#[derive(Debug, PartialEq)]
pub(super) struct KeyFile {
    pub(super) path: String,
    pub(super) content: Vec<u8>,
    attributes: Attributes,
    /// The path and attributes of the parent directory, if it must be created or corrected.
    directory: Option<(String, Attributes)>,
}

impl KeyFile {
    /// The change that `edit` makes to a file, which keeps its owner and mode.
    pub(super) fn edited(
        path: &str,
        edit: &dyn Fn(&[u8]) -> Vec<u8>,
        host: &dyn Host,
    ) -> Result<Option<Self>> {
        let file = TextFile::at(path, host)?;
        let old = file.read(host)?;
        let content = edit(&old);
        Ok((content != old).then(|| Self {
            path: file.path,
            content,
            attributes: Attributes::default(),
            directory: None,
        }))
    }

    /// How many keys are added and removed. The file is private, so its lines are not shown.
    pub(super) fn difference(&self, host: &dyn Host) -> Difference {
        let keys = |file: &[u8]| -> NameSet {
            let key = |line| Some(Key::parse(&lines::text(line))?.encoded.into());
            lines::split(file).filter_map(key).collect()
        };
        let old = TextFile::at(&self.path, host).and_then(|file| file.read(host));
        let (old, new) = (keys(&old.unwrap_or_default()), keys(&self.content));
        let kept = old.iter().filter(|key| new.contains(key)).count();
        let (added, removed) = (new.len() - kept, old.len() - kept);
        Difference::of_path(
            "write",
            &format!("{} (keys: {added} added, {removed} removed)", self.path),
        )
    }

    pub(super) fn write(&self, host: &mut dyn Host) -> Result<()> {
        if let Some((directory, attributes)) = &self.directory {
            match host.stat(directory)? {
                Some(_) => drop(host.set_attributes(directory, attributes)?),
                None => host.make_directory(directory, attributes)?,
            }
        }
        host.write(&self.path, Content::Bytes(&self.content), &self.attributes)
            .map(drop)
    }
}

impl User {
    /// The `authorized_keys` files that must change.
    pub(super) fn key_files(
        &self,
        login: &Login<'_>,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<Vec<KeyFile>> {
        let mut files = Vec::new();
        if self.authorized_keys.is_empty() && !self.only_keys {
            return Ok(files);
        }
        for path in login.key_paths(cache, host)? {
            files.extend(self.key_file(&path, Missing::Added, login, host)?);
            if self.only_keys {
                // Also remove other keys from `authorized_keys2`, which OpenSSH reads too.
                files.extend(self.key_file(&format!("{path}2"), Missing::Ignored, login, host)?);
            }
        }
        Ok(files)
    }

    fn key_file(
        &self,
        path: &str,
        missing: Missing,
        login: &Login<'_>,
        host: &dyn Host,
    ) -> Result<Option<KeyFile>> {
        let directory = path::parent(path);
        let file = TextFile::at(path, host)?;
        let (old, is_link) = (file.read(host)?, file.path != path);
        let path = file.path;
        let found = host.stat(&path)?;
        let content = self.with_keys(&old, missing);
        let is_used = missing == Missing::Added && !self.authorized_keys.is_empty();
        let needs_repair = |path: &str| -> Result<bool> {
            Ok(is_used
                && host
                    .stat(path)?
                    .is_none_or(|it| login.must_take(path, &it, host)))
        };
        let directory = needs_repair(&directory)?.then_some(directory);
        let is_ignored = needs_repair(&path)?;
        if content == old && !is_ignored && directory.is_none() {
            return Ok(None);
        }
        let private = |mode| Attributes {
            mode: Some(mode),
            ..login.owner
        };
        // A file behind a symlink may serve other users too, so its owner stays.
        let attributes = match found {
            Some(found) if login.is_of_housemate(&found) => Attributes::default(),
            _ if !is_link => private(0o600),
            Some(_) if !is_ignored => Attributes::default(),
            _ => Attributes::of_mode(0o644),
        };
        Ok(Some(KeyFile {
            path,
            content,
            attributes,
            directory: directory.map(|directory| (directory, private(0o700))),
        }))
    }

    /// Returns the file content with the wanted keys. Lines that are kept are copied byte for byte.
    pub(super) fn with_keys(&self, old: &[u8], missing: Missing) -> Vec<u8> {
        let (mut is_written, mut wanted_keys) = (NameMap::default(), NameSet::default());
        for line in self.key_lines() {
            is_written.insert(line.into(), false);
            if let Some(key) = Key::parse(line) {
                wanted_keys.insert(key.encoded.into());
            }
        }
        let mut new = Vec::new();
        for bytes in lines::split(old) {
            let line = String::from_utf8_lossy(bytes);
            let key = Key::parse(&line);
            // Drop other lines with a wanted key: SSH accepts any matching line, so an old one
            // would bypass new restrictions.
            let is_replaced = key
                .as_ref()
                .is_some_and(|key| wanted_keys.contains(key.encoded));
            if let Some(is_written) = is_written.get_mut(line.trim_ascii()) {
                *is_written = true;
            } else if is_replaced || self.only_keys {
                continue;
            }
            new.extend(bytes);
        }
        for line in self.key_lines().filter(|_| missing == Missing::Added) {
            if is_written.insert(line.into(), true) == Some(false) {
                lines::push(&mut new, line);
            }
        }
        new
    }

    pub(super) fn key_lines(&self) -> impl Iterator<Item = &str> {
        self.authorized_keys.iter().flat_map(key::lines)
    }

    /// Whether `authorized_keys` has more than comments.
    pub(super) fn has_keys(&self) -> bool {
        self.key_lines()
            .any(|line| !line.trim_start().starts_with('#'))
    }

    /// Returns a message if one of the wanted keys is truncated or not of its stated type.
    pub(super) fn damaged_key(&self) -> Option<String> {
        let is_damaged = |item| {
            key::lines(item)
                .filter_map(Key::parse)
                .any(|key| !key.is_intact())
        };
        let number = self.authorized_keys.iter().position(is_damaged)? + 1;
        Some(format!(
            "item {number} of authorized_keys is cut off or not of its stated type, so SSH ignores it"
        ))
    }
}

/// Whether wanted keys that are missing from a file are added to it.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Missing {
    Added,
    Ignored,
}
