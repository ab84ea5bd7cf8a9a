//! Stores pending refreshes on disk, in one file per manifest.
//!
//! A manifest may remount the root file system writable, change a file, and make it read-only again
//! before the refresh. The state file then cannot be removed. In that case the new state is written
//! to a spare directory in RAM, and overrides the copy on disk until the disk is writable.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;

use super::due::{Changes, Due};
use crate::error::{Cause, Error, Kind, Result};
use crate::host::Files;
use crate::span::Source;
use crate::text::sha256;
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, NameMap, Text, Value};

/// The pending-refresh files of all manifests.
#[derive(Debug, Default)]
pub(super) struct Store {
    /// The directory that holds the files. If `None`, nothing is stored.
    pub(super) directory: Option<String>,
    pub(super) spare: Option<String>,
    written: NameMap<Changes>,
    /// The manifests whose latest file is in the spare directory.
    in_spare: BTreeSet<Text>,
}

impl Store {
    pub(super) fn unread_copy(&self) -> Self {
        Self {
            directory: self.directory.clone(),
            spare: self.spare.clone(),
            ..Self::default()
        }
    }

    /// The stored changes, keyed by manifest.
    pub(super) fn written(&self) -> &NameMap<Changes> {
        &self.written
    }

    /// Reads all files. If one is damaged, the others are still loaded.
    pub(super) fn load(&mut self, files: &dyn Files) -> Result<()> {
        let mut result = Ok(());
        for (directory, is_spare) in [(&self.directory, false), (&self.spare, true)] {
            let Some(directory) = directory else {
                continue;
            };
            if files.stat(directory)?.is_none() {
                continue;
            }
            // Skip dotfiles, which are temporary files that a killed run may have left behind.
            for name in files
                .list(directory)?
                .iter()
                .filter(|it| !it.starts_with('.'))
            {
                match read(&format!("{directory}/{name}"), files) {
                    Ok(Some((manifest, changes))) => {
                        self.in_spare.extend(is_spare.then(|| manifest.clone()));
                        self.written.insert(manifest, changes);
                    }
                    Ok(None) => {}
                    Err(error) => result = Err(error),
                }
            }
        }
        result
    }

    /// Writes the file of a manifest, or removes it if nothing is pending.
    pub(super) fn write(
        &mut self,
        manifest: &Text,
        changes: &Changes,
        files: &mut dyn Files,
    ) -> Result<()> {
        self.replace(manifest, changes, files).map(drop)
    }

    /// Like [`Store::write`], for use before a change. Falling back to the spare directory is
    /// reported as an error, since it does not survive a power cut.
    pub(super) fn write_ahead(
        &mut self,
        manifest: &Text,
        changes: &Changes,
        files: &mut dyn Files,
    ) -> Result<()> {
        self.replace(manifest, changes, files)?.map_or(Ok(()), Err)
    }

    /// Moves the files of the spare directory to the disk, if that has become writable.
    pub(super) fn catch_up(&mut self, files: &mut dyn Files) -> Result<()> {
        for manifest in self.in_spare.clone() {
            let changes = self.written.get(&manifest).cloned().unwrap_or_default();
            match self.write_to_disk(&manifest, &changes, files) {
                Err(error) if is_read_only(&error) => break,
                result => result?,
            }
        }
        Ok(())
    }

    /// Replaces a manifest's state file. Returns `Some` with the disk's error if the file was
    /// written to the spare directory instead.
    fn replace(
        &mut self,
        manifest: &Text,
        changes: &Changes,
        files: &mut dyn Files,
    ) -> Result<Option<Error>> {
        let open = changes.iter().filter(|(_, due)| due.is_open());
        let changes: Changes = open.map(|(of, due)| (of.clone(), due.clone())).collect();
        let written = self.written.get(manifest);
        if written.map_or(changes.is_empty(), |written| *written == changes) {
            return Ok(None);
        }
        let refusal = match (self.write_to_disk(manifest, &changes, files), &self.spare) {
            (Err(error), Some(spare)) if is_read_only(&error) => {
                let text = to_text(manifest, &changes)?;
                if files
                    .write_state(&path(spare, manifest), text.as_bytes())
                    .is_err()
                {
                    return Err(error);
                }
                self.in_spare.insert(manifest.clone());
                Some(error)
            }
            (result, _) => result.map(|()| None)?,
        };
        self.written.insert(manifest.clone(), changes);
        Ok(refusal)
    }

    fn write_to_disk(
        &mut self,
        manifest: &Text,
        changes: &Changes,
        files: &mut dyn Files,
    ) -> Result<()> {
        let Some(directory) = &self.directory else {
            return Ok(());
        };
        let own = path(directory, manifest);
        let spare = self
            .spare
            .as_ref()
            .filter(|_| self.in_spare.contains(manifest));
        if !changes.is_empty() {
            files.write_state(&own, to_text(manifest, changes)?.as_bytes())?;
        } else if spare.is_none() || files.stat(&own)?.is_some() {
            files.remove(&own)?;
        }
        if let Some(spare) = spare {
            files.remove(&path(spare, manifest))?;
            self.in_spare.remove(manifest);
        }
        Ok(())
    }
}

fn is_read_only(error: &Error) -> bool {
    matches!(error.kind(), Kind::System(system) if system.cause == Cause::ReadOnly)
}

fn path(directory: &str, manifest: &str) -> String {
    let name = sha256(manifest.as_bytes());
    format!("{directory}/{}", name.get(..16).unwrap_or(&name))
}

fn to_text(manifest: &Text, changes: &Changes) -> Result<String> {
    let changes = changes.iter().map(|(of, due)| (of.clone(), due.to_value()));
    let changes = Map::from_iter(changes).into();
    let file = Map::from_iter([
        ("manifest".into(), Value::Text(manifest.clone())),
        ("changed".into(), changes),
    ]);
    json::to_string(&Value::from(file), JsonStyle::COMPACT)
}

/// Reads a state file, and returns the name of its manifest and the pending changes. Returns `None`
/// if the JSON has an unexpected structure.
fn read(path: &str, files: &dyn Files) -> Result<Option<(Text, Changes)>> {
    let text = String::from_utf8(files.read(path, LARGEST)?).unwrap_or_default();
    let file = json::read(&Source::new(path, text))?;
    let found = || {
        let manifest = file.as_map()?.get("manifest")?.as_text()?;
        let changes = file.as_map()?.get("changed")?.as_map()?.iter();
        let changes = changes.filter_map(|(of, due)| Some((of.clone(), Due::read(due)?)));
        Some((manifest.into(), changes.collect()))
    };
    Ok(found())
}

/// The largest file that is read.
const LARGEST: u64 = 16 << 20;
