//! Finds recorded things on the machine, also those that are stored as digests.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::Entry;
use crate::error::Result;
use crate::host::Host;
use crate::resource::access::{self, Programs};
use crate::resource::system::real_path;
use crate::resource::{RunCache, things};
use crate::text::{path, sha256};
use crate::value::NameMap;

/// Read access to a machine that does not change meanwhile.
pub(crate) struct Finder<'a> {
    pub(crate) cache: &'a RunCache,
    pub(crate) host: &'a dyn Host,
    /// For each list that was searched, its texts by their digests.
    lists: RefCell<NameMap<NameMap<Vec<String>>>>,
    /// The paths that were resolved.
    resolved: RefCell<NameMap<String>>,
}

/// A recorded thing that is on the machine.
#[derive(Default)]
pub(crate) struct Found {
    /// Its keys in `resource::things`. It is dropped if the site handles none of them.
    pub(crate) keys: Vec<String>,
    /// The keys of the things that must stay as long as this one does.
    pub(crate) needs: Vec<String>,
    /// The texts for which a digest in the entry stands.
    pub(crate) texts: Vec<String>,
    pub(crate) is_whole_file: bool,
    /// Whether the site has given such a file its content, and not only its mode or owner.
    pub(crate) has_own_text: bool,
    /// Whether a retirement only disables the thing, so that it is own again if it returns.
    pub(crate) outlasts_retirement: bool,
    /// The programs of the network and the firewalls that stay as they are if the thing stays.
    pub(crate) configures: Programs,
    /// Those that need the thing if they stay.
    pub(crate) serves: Programs,
}

impl<'a> Finder<'a> {
    pub(crate) fn new(cache: &'a RunCache, host: &'a dyn Host) -> Self {
        Self {
            cache,
            host,
            lists: RefCell::default(),
            resolved: RefCell::default(),
        }
    }

    /// The texts with a [`digest`] in the list that has this `name`. Each list is read once.
    ///
    /// # Errors
    /// When `read` fails.
    pub(crate) fn texts(
        &self,
        wanted: &str,
        name: &str,
        read: &dyn Fn() -> Result<Vec<String>>,
    ) -> Result<Vec<String>> {
        let mut lists = self.lists.borrow_mut();
        if !lists.contains_key(name) {
            let (texts, list) = (read()?, lists.or_default(name));
            for text in texts {
                list.or_default(&digest(text.as_bytes())).push(text);
            }
        }
        let found = lists.get(name).and_then(|list| list.get(wanted));
        Ok(found.cloned().unwrap_or_default())
    }

    /// A path without symlinks in its directory, as `/usr/lib/a` for `/lib/a`.
    pub(crate) fn real(&self, path: &str) -> String {
        path::join(&[&self.target(&path::parent(path)), path::name(path)])
    }

    /// A path without any symlinks.
    pub(crate) fn target(&self, path: &str) -> String {
        let mut known = self.resolved.borrow_mut();
        let real = known.or_default(path);
        if real.is_empty() {
            *real = real_path::of(path, self.host).unwrap_or_else(|_| path.into());
        }
        real.clone()
    }

    /// Ties the digest of a copied thing to the directory that it is in. A symlink above it may later
    /// lead to somebody else's thing with the same content.
    pub(crate) fn placed(&self, entry: &Entry, content: String) -> String {
        match entry.is_copied().then(|| self.real(&entry.name)) {
            Some(real) if real != entry.name => digest(things::key(&[&real, &content]).as_bytes()),
            _ => content,
        }
    }

    /// The spelling of a key that all paths to its thing share. A part of a file is behind any
    /// symlink.
    pub(super) fn real_key(&self, key: &str) -> String {
        match key.split_once('\0') {
            Some((file, part)) => things::key(&[&self.target(file), part]),
            None => self.real(key),
        }
    }
}

impl Found {
    /// A thing with these keys.
    pub(crate) fn with(keys: impl Into<Vec<String>>) -> Self {
        Self {
            keys: keys.into(),
            ..Self::default()
        }
    }

    /// A whole file or a symlink.
    pub(crate) fn at(path: &str, finder: &Finder<'_>) -> Self {
        let readers = access::of_file(path);
        let readers = access::networks(readers) | access::firewalls(readers);
        Self {
            needs: [path.into()].into(),
            is_whole_file: true,
            has_own_text: true,
            configures: readers,
            serves: readers,
            ..Self::with([path.into(), finder.real(path)])
        }
    }

    /// A line or a block, whose `key` starts with its file.
    pub(crate) fn part(key: &str, finder: &Finder<'_>) -> Self {
        let (file, real) = (key.split('\0').next().unwrap_or(key), finder.real_key(key));
        Self {
            needs: [file.into(), finder.target(file), real.clone()].into(),
            ..Self::with([key.into(), real])
        }
    }

    /// The same thing, as a part of the thing with this key.
    pub(crate) fn within(self, key: &str) -> Self {
        Self {
            needs: [key.into()].into(),
            ..self
        }
    }
}

/// The digest that the record stores for some bytes: the first half of their SHA-256.
pub(crate) fn digest(bytes: &[u8]) -> String {
    let mut digest = sha256(bytes);
    digest.truncate(DIGITS);
    digest
}

/// The length of a [`digest`].
pub(crate) const DIGITS: usize = 32;
