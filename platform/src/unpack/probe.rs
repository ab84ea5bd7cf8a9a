//! Lists the members of an archive, or looks for them in its destination, without writing anything.

use std::fs::File;

use ccm_core::host::{FileKind, Files, Unpack};
use ccm_core::text::path;
use ccm_core::{Error, Result};

use super::archive;
use super::member::{Link, Tree, relative_name, require_unprivileged};
use super::placed::Placed;
use crate::Linux;

/// See [`Files::is_never_unpacked`].
pub(crate) fn is_never_unpacked(machine: &Linux, archive: File, how: &Unpack<'_>) -> Result<bool> {
    let mut probe = Probe {
        machine,
        into: how.into,
        found: Found::Nothing,
    };
    let mut tree = Placed::new(&mut probe, how);
    let read = archive::read(machine, archive, how.single_name, &mut tree);
    match probe.found {
        Found::Nothing | Found::ExistingFile => Ok(false),
        // Unpacking fails if `strip` leaves no file.
        Found::MissingDirectory => read.map(|()| how.strip == 0),
        Found::MissingFile => read.map(|()| true),
    }
}

/// See [`Files::list_members`].
pub(crate) fn list_members(
    machine: &Linux,
    archive: File,
    how: &Unpack<'_>,
) -> Result<Vec<String>> {
    let mut names = Names(Vec::new());
    let mut tree = Placed::new(&mut names, how);
    archive::read(machine, archive, how.single_name, &mut tree)?;
    Ok(names.0)
}

/// A tree that only collects the names of its members.
struct Names(Vec<String>);

impl Tree for Names {
    fn member_name(&self, name: &[u8]) -> Result<String> {
        relative_name(name)
    }

    fn directories(&self) -> u32 {
        0
    }

    fn is_dry(&self) -> bool {
        true
    }

    fn add_directory(&mut self, name: &str, _: u32) -> Result<()> {
        self.0.push(name.into());
        Ok(())
    }

    fn add_file(
        &mut self,
        name: &str,
        mode: u32,
        _: &mut dyn FnMut(&mut File) -> Result<()>,
    ) -> Result<()> {
        self.add_directory(name, mode)
    }

    fn add_link(&mut self, name: &str, _: Link<'_>) -> Result<()> {
        self.add_directory(name, 0)
    }
}

/// A tree that compares each member with the destination. It stops the reader with an error at the
/// first file that exists, and at a file that could not be unpacked.
struct Probe<'a> {
    machine: &'a Linux,
    into: &'a str,
    found: Found,
}

/// What the members have shown so far. A later variant replaces an earlier one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Found {
    Nothing,
    MissingDirectory,
    MissingFile,
    ExistingFile,
}

impl Probe<'_> {
    fn look_for_file(&mut self, name: &str) -> Result<()> {
        let found = self.machine.stat(&path::join(&[self.into, name]));
        if matches!(found, Ok(Some(_))) {
            self.found = Found::ExistingFile;
            return Err(Error::invalid("a member exists"));
        }
        self.found = Found::MissingFile;
        for (slash, _) in name.match_indices('/') {
            let above = path::join(&[self.into, name.get(..slash).unwrap_or_default()]);
            let Some(found) = self.machine.stat(&above)? else {
                break;
            };
            if found.kind != FileKind::Directory || self.machine.is_mount_point(&above)? {
                let text = format!("{above} is a file, a symlink or a mount point");
                return Err(Error::invalid(text));
            }
        }
        found.map(drop)
    }
}

impl Tree for Probe<'_> {
    fn member_name(&self, name: &[u8]) -> Result<String> {
        relative_name(name)
    }

    fn directories(&self) -> u32 {
        0
    }

    fn is_dry(&self) -> bool {
        true
    }

    /// An existing directory shows nothing, since many archives share one such as `bin`.
    fn add_directory(&mut self, name: &str, _: u32) -> Result<()> {
        if let Ok(None) = self.machine.stat(&path::join(&[self.into, name])) {
            self.found = self.found.max(Found::MissingDirectory);
        }
        Ok(())
    }

    fn add_file(
        &mut self,
        name: &str,
        mode: u32,
        _: &mut dyn FnMut(&mut File) -> Result<()>,
    ) -> Result<()> {
        self.look_for_file(name)?;
        require_unprivileged(name, mode)
    }

    fn add_link(&mut self, name: &str, _: Link<'_>) -> Result<()> {
        self.look_for_file(name)
    }
}
