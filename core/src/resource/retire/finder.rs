//! Finds recorded things on the machine, also those that are stored as digests.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use crate::error::Result;
use crate::host::Host;
use crate::resource::RunCache;
use crate::resource::system::real_path;
use crate::text::{path, sha256};
use crate::value::NameMap;

/// Read access to a machine that does not change meanwhile.
pub(crate) struct Finder<'a> {
    pub(crate) cache: &'a RunCache,
    pub(crate) host: &'a dyn Host,
    /// For each list that was searched, its texts by their digests.
    lists: RefCell<NameMap<NameMap<Vec<String>>>>,
    /// The directories that were resolved.
    directories: RefCell<NameMap<String>>,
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
}

impl<'a> Finder<'a> {
    pub(crate) fn new(cache: &'a RunCache, host: &'a dyn Host) -> Self {
        Self {
            cache,
            host,
            lists: RefCell::default(),
            directories: RefCell::default(),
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
        let (directory, mut known) = (path::parent(path), self.directories.borrow_mut());
        let real = known.or_default(&directory);
        if real.is_empty() {
            *real = real_path::of(&directory, self.host).unwrap_or(directory);
        }
        path::join(&[real, path::name(path)])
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
        Self {
            needs: [path.into()].into(),
            is_whole_file: true,
            ..Self::with([path.into(), finder.real(path)])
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
