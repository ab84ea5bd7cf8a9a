//! The persistent record of a scaffold: its file names and, for files processed by `post`, the
//! content digests before and after processing, and the resulting mode.
//!
//! Without the digests, the next run would have to start the commands again to compare the files.

use alloc::string::String;
use alloc::vec::Vec;

use sha2::{Digest, Sha256};

use super::write::Prepared;
use super::{Scaffold, post};
use crate::error::Result;
use crate::host::{Files, Host};
use crate::resource::system::optional::{exists, unless_refused};
use crate::span::Source;
use crate::text::{hex, path, sha256};
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, NameMap, Value};

/// The files of a scaffold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Record {
    files: NameMap<Option<Digests>>,
}

/// The digests of a file before and after the commands of `post`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Digests {
    /// The digest of the rendered text and the commands.
    rendered: String,
    processed: String,
    /// The resulting mode. ccm 0.10.0 and earlier stored it only if a command had set it.
    mode: Option<u64>,
    /// Whether that mode lets everybody read a secret, although no command was seen to open the file.
    is_left_open: bool,
}

/// The largest record that is read.
const LARGEST: u64 = 16 << 20;

impl Record {
    /// The path of the record for the directory `target`; `None` if this user keeps no state.
    fn place(target: &str, files: &dyn Files) -> Option<String> {
        let digest = sha256(target.as_bytes());
        let name = digest.get(..32)?;
        Some(path::join(&[
            &files.state_directory()?,
            "scaffolds",
            &[name, ".json"].concat(),
        ]))
    }

    pub(super) fn exists(target: &str, files: &dyn Files) -> Result<bool> {
        // A state directory that this user cannot read has no record of this user's runs.
        let found = Self::place(target, files).map_or(Ok(false), |place| exists(&place, files));
        Ok(unless_refused(found)? == Some(true))
    }

    /// Reads the record for the directory `target`; empty if none was written.
    ///
    /// # Errors
    /// If the record cannot be read or is damaged.
    pub(super) fn read(target: &str, host: &dyn Host) -> Result<Self> {
        let is_there = Self::exists(target, host)?;
        let Some(place) = Self::place(target, host).filter(|_| is_there) else {
            return Ok(Self::default());
        };
        let text = String::from_utf8_lossy(&host.read_unfollowed(&place, LARGEST)?).into_owned();
        let value = json::read(&Source::new(place.as_str(), text))?;
        let files = value.as_map().into_iter().flat_map(Map::iter);
        let digests = |value: &Value| match value.as_list()? {
            [
                Value::Text(rendered),
                Value::Text(processed),
                mode,
                rest @ ..,
            ] => Some(Digests {
                rendered: (&**rendered).into(),
                processed: (&**processed).into(),
                mode: match mode {
                    Value::Int(mode) => mode.as_u64(),
                    _ => None,
                },
                is_left_open: !rest.is_empty(),
            }),
            _ => None,
        };
        Ok(Self {
            files: files
                .map(|(name, value)| ((&**name).into(), digests(value)))
                .collect(),
        })
    }

    /// Builds the record for the rendered files, keeping the old digests of files processed by
    /// `post`.
    pub(super) fn of(scaffold: &Scaffold, old: Self) -> Self {
        // Without `purge`, keep the entries of deleted templates: their files remain, and `ensure:
        // absent` must find them.
        let mut files = if scaffold.purge {
            NameMap::default()
        } else {
            old.files.clone()
        };
        for name in scaffold.source.files().keys() {
            let digests = old
                .files
                .get(name)
                .filter(|_| post::applies(&scaffold.post, name));
            files.insert(name.clone(), digests.cloned().flatten());
        }
        Self { files }
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.files.iter().map(|(name, _)| &**name)
    }

    /// Whether the file `name`, with the given digest, matches the recorded output of the current
    /// template and `post` commands.
    pub(super) fn is_processed(&self, scaffold: &Scaffold, name: &str, digest: &str) -> bool {
        self.digests(name).is_some_and(|known| {
            known.rendered == input(scaffold, name) && known.processed == digest
        })
    }

    /// The mode that `post` has left on the file `name`, if that is known.
    pub(super) fn mode(&self, name: &str) -> Option<u64> {
        self.digests(name)?.mode
    }

    /// Whether `post` has left the mode of a file with a secret readable, without asking for that.
    pub(super) fn is_left_open(&self, name: &str) -> bool {
        self.digests(name).is_some_and(|known| known.is_left_open)
    }

    fn digests(&self, name: &str) -> Option<&Digests> {
        self.files.get(name)?.as_ref()
    }

    pub(super) fn set_processed(&mut self, scaffold: &Scaffold, file: &Prepared<'_>) {
        let digests = Digests {
            rendered: input(scaffold, file.name),
            processed: sha256(&file.processed.text),
            mode: Some(file.processed.mode.into()),
            is_left_open: file.is_left_open,
        };
        self.files.insert(file.name.into(), Some(digests));
    }

    /// Stores the record, if it differs from the stored one.
    ///
    /// # Errors
    /// If the record cannot be written.
    pub(super) fn write(&self, target: &str, host: &mut dyn Host) -> Result<()> {
        let Some(place) = Self::place(target, host) else {
            return Ok(());
        };
        if Self::read(target, host).is_ok_and(|stored| stored == *self) {
            return Ok(());
        }
        let value = |digests: &Option<Digests>| match digests {
            Some(Digests {
                rendered,
                processed,
                mode,
                is_left_open,
            }) => {
                let mut items = Vec::from([
                    rendered.as_str().into(),
                    processed.as_str().into(),
                    mode.map_or(Value::Null, Value::from),
                ]);
                items.extend(is_left_open.then(|| "left open".into()));
                Value::list(items)
            }
            None => Value::Null,
        };
        let files = self.files.iter();
        let files: Map = files
            .map(|(name, digests)| (name.clone(), value(digests)))
            .collect();
        let text = json::to_string(&Value::Map(files), JsonStyle::COMPACT)?;
        host.write_state(&place, text.as_bytes())
    }

    /// # Errors
    /// If the record cannot be removed.
    pub(super) fn remove(target: &str, host: &mut dyn Host) -> Result<()> {
        match Self::place(target, host) {
            Some(place) => host.remove(&place),
            None => Ok(()),
        }
    }
}

/// The digest of a file's rendered content and its `post` commands.
fn input(scaffold: &Scaffold, name: &str) -> String {
    let mut sum = Sha256::new();
    for post in post::matching(&scaffold.post, name) {
        sum.update(post.command.as_bytes());
        sum.update([0]);
    }
    if let Some(rendered) = scaffold.source.files().get(name) {
        sum.update(rendered);
    }
    hex(&sum.finalize())
}
