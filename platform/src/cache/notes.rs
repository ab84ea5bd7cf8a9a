//! Stores individual files (notes) in the cache, and copies a read-only cache to a writable place.

use std::ffi::OsString;
use std::fs::{self, File};
use std::path::Path;

use ccm_core::Result;
use nix::errno::Errno;
use nix::unistd::{AccessFlags, access};

use super::{Cache, lock, write};
use crate::files::{OldFile, flush_renames};
use crate::os::errno::io_fault;
use crate::writable::remount;
use crate::{source, state, trusted};

impl Cache {
    /// The text of a file in the cache; `None` if it does not exist.
    ///
    /// # Errors
    /// If another user could have written the file, or it cannot be read.
    pub fn note(&self, name: &str) -> Result<Option<String>> {
        trusted::text(&self.0.to_string_lossy(), name, source::LARGEST)
    }

    /// The path of a file in the cache.
    #[must_use]
    pub fn note_path(&self, name: &str) -> String {
        self.0.join(name).to_string_lossy().into_owned()
    }

    /// Returns the name of a note for the manifest `source`, with `ending` as its extension.
    #[must_use]
    pub fn note_name(&self, source: &str, ending: &str) -> String {
        let [now, _] = self.places(source);
        let name = now.file_name().unwrap_or_default();
        format!("{}.{ending}", name.to_string_lossy())
    }

    /// Writes `text` to the cache file `name`, or removes the file if `text` is `None`. The change
    /// is flushed to disk.
    ///
    /// # Errors
    /// If the text cannot be stored. The file stays as it is then.
    pub fn set_note(&self, name: &str, text: Option<&str>) -> Result<()> {
        let (path, new) = (self.0.join(name), self.0.join(".data.new"));
        if text.is_none() && !path.exists() {
            return Ok(());
        }
        self.before_write()?;
        let change = || {
            let directory = File::open(&self.0)?;
            let _lock = lock(&directory);
            let held = OldFile::hold(&directory, name);
            match text {
                Some(text) => {
                    write(&new, text)?;
                    File::open(&new)?.sync_all()?;
                    fs::rename(&new, &path)?;
                    if let Some(held) = &held {
                        held.flush_source(&directory)?;
                    }
                }
                None => fs::remove_file(&path)?,
            }
            flush_renames(&directory)
        };
        change().map_err(|error| io_fault("store", path.to_string_lossy(), &error))
    }

    /// Whether the cache, or its nearest existing ancestor, is on a read-only file system that ccm
    /// will not remount as writable.
    #[must_use]
    pub fn is_read_only(&self) -> bool {
        let nearest = self.0.ancestors().find(|path| path.exists());
        nearest.is_some_and(|path| access(path, AccessFlags::W_OK) == Err(Errno::EROFS))
            && !remount::is_needed_for(&self.0.to_string_lossy())
    }

    /// Copies this cache to `directory`. Does nothing if `directory` exists.
    ///
    /// # Errors
    /// If the copy cannot be created.
    pub fn copy_to(&self, directory: &str) -> Result<()> {
        if Path::new(directory).exists() {
            return Ok(());
        }
        // Copy under a temporary name, so that the copy appears atomically.
        let unfinished = format!("{directory}.new");
        // Remove the remains of an interrupted copy. Usually there are none, so ignore errors.
        let _ = crate::files::remove_directory(&unfinished, true, false);
        let copy = Self::open(&unfinished)?;
        let entries = fs::read_dir(&self.0).into_iter().flatten().flatten();
        let names: Vec<OsString> = entries.map(|entry| entry.file_name()).collect();
        state::place::copy_trees(&self.0, &names, &copy.0)
            .and_then(|()| fs::rename(&copy.0, directory))
            .map_err(|error| io_fault("create", directory, &error))
    }
}
