//! Stores pending refreshes on disk, in one file per manifest.
//!
//! A manifest may remount the root file system writable, change a file, and make it read-only again
//! before the refresh. The state file then cannot be removed. In that case the new state is written
//! to a spare directory in RAM, and overrides the copy on disk until the disk is writable.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::due::{Changes, Due};
use crate::engine::reboot;
use crate::error::{Cause, Error, Kind, Result};
use crate::host::Files;
use crate::span::Source;
use crate::text::sha256;
use crate::value::json::{self, JsonStyle};
use crate::value::{NameMap, Text};

/// The pending-refresh files of all manifests.
#[derive(Debug, Default)]
pub(super) struct Store {
    /// The directory that holds the files. If `None`, nothing is stored.
    pub(super) directory: Option<String>,
    pub(super) spare: Option<String>,
    /// A record that was removed from its file stays here, [closed](Due::closed).
    written: NameMap<Changes>,
    /// The JSON of these records, so that each write converts only the records that differ.
    members: NameMap<Members>,
    /// The manifests whose latest file is in the spare directory.
    in_spare: BTreeSet<Text>,
    /// Whether the directory has a record of reboots.
    pub(super) has_reboots: bool,
}

/// The member `"name":{…}` of each record of a file, or an empty text if the record is closed.
type Members = NameMap<String>;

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

    /// The record of a resource in the file of a manifest.
    pub(super) fn record(&self, manifest: &str, name: &str) -> Option<&Due> {
        let due = self.written.get(manifest)?.get(name);
        due.filter(|due| due.is_open())
    }

    /// The number of records in the file of a manifest.
    pub(super) fn count(&self, manifest: &str) -> usize {
        let records = self
            .written
            .get(manifest)
            .into_iter()
            .flat_map(NameMap::iter);
        records.filter(|(_, due)| due.is_open()).count()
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
                if name.starts_with(reboot::PREFIX) {
                    self.has_reboots |= !is_spare;
                    continue;
                }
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
        let mut all = changes.clone();
        for name in self
            .written
            .get(manifest)
            .into_iter()
            .flat_map(NameMap::keys)
        {
            if all.get(name).is_none() {
                all.insert(name.clone(), Due::closed());
            }
        }
        self.amend(manifest, &all, files).map(drop)
    }

    /// Moves the files of the spare directory to the disk, if that has become writable.
    pub(super) fn catch_up(&mut self, files: &mut dyn Files) -> Result<()> {
        for manifest in self.in_spare.clone() {
            let text = to_text(&manifest, &self.take_members(&manifest)?);
            match self.write_to_disk(&manifest, text.as_deref(), files) {
                Err(error) if is_read_only(&error) => break,
                result => result?,
            }
        }
        Ok(())
    }

    /// Replaces some records in the file of a manifest, and removes those that are closed. Returns
    /// `Some` with the disk's error if the file was written to the spare directory instead.
    pub(super) fn amend(
        &mut self,
        manifest: &Text,
        changes: &Changes,
        files: &mut dyn Files,
    ) -> Result<Option<Error>> {
        let differs = |(name, due): &(&Text, &Due)| {
            self.record(manifest, name) != due.is_open().then_some(due)
        };
        let new: Vec<_> = changes.iter().filter(differs).collect();
        if new.is_empty() {
            return Ok(None);
        }
        // After an error, the members are made again from `written`.
        let mut members = self.take_members(manifest)?;
        for (name, due) in &new {
            members.insert((*name).clone(), member(name, due)?);
        }
        let text = to_text(manifest, &members);
        let result = self.write_to_disk(manifest, text.as_deref(), files);
        let refusal = match (result, &self.spare) {
            (Err(error), Some(spare)) if is_read_only(&error) => {
                let text = text.unwrap_or_else(|| file_text(manifest, ""));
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
        self.members.insert(manifest.clone(), members);
        let written = self.written.or_default(manifest);
        for (name, due) in new {
            written.insert(name.clone(), due.clone());
        }
        Ok(refusal)
    }

    fn take_members(&mut self, manifest: &str) -> Result<Members> {
        let mut members = core::mem::take(self.members.or_default(manifest));
        if members.is_empty() {
            for (name, due) in self
                .written
                .get(manifest)
                .into_iter()
                .flat_map(NameMap::iter)
            {
                members.insert(name.clone(), member(name, due)?);
            }
        }
        Ok(members)
    }

    /// Writes the file of a manifest. Without a text, removes it.
    fn write_to_disk(
        &mut self,
        manifest: &Text,
        text: Option<&str>,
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
        if let Some(text) = text {
            files.write_state(&own, text.as_bytes())?;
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

fn member(name: &str, due: &Due) -> Result<String> {
    let mut text = String::new();
    if due.is_open() {
        json::quote(&mut text, name, false);
        text.extend([":", &json::to_string(&due.to_value(), JsonStyle::COMPACT)?]);
    }
    Ok(text)
}

/// The text of a state file; `None` if all its records are closed.
fn to_text(manifest: &str, members: &Members) -> Option<String> {
    let open = members.iter().map(|(_, text)| &**text);
    let open: Vec<&str> = open.filter(|text| !text.is_empty()).collect();
    (!open.is_empty()).then(|| file_text(manifest, &open.join(",")))
}

fn file_text(manifest: &str, members: &str) -> String {
    let mut name = String::new();
    json::quote(&mut name, manifest, false);
    format!(r#"{{"changed":{{{members}}},"manifest":{name}}}"#)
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
