//! Writes a captured site into a new private folder, completely or not at all.
//!
//! Unlike the changes of a run, this leaves no record in ccm's state directory.

use std::fs::{self, DirBuilder, OpenOptions};
use std::io::Write;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt};

use ccm_core::host::Processes;
use ccm_core::resource::capture::SiteFile;
use ccm_core::text::path;
use ccm_core::{Error, Result};

use crate::Linux;
use crate::os::errno::io_fault;

/// Creates `folder` with the mode 0700, and writes the files in their order.
///
/// # Errors
/// If the folder exists, a write fails, or a signal asks to stop. No new folder is left.
pub fn write(machine: &Linux, folder: &str, files: &[SiteFile]) -> Result<()> {
    let created = DirBuilder::new().mode(0o700).create(folder);
    created.map_err(|error| io_fault("create", folder, &error))?;
    let filled = files
        .iter()
        .try_for_each(|file| match machine.stop_requested() {
            Some(_) => Err(Error::invalid("interrupted")),
            None => add(folder, file),
        });
    if filled.is_err() {
        fs::remove_dir_all(folder).map_err(|error| io_fault("remove", folder, &error))?;
    }
    filled
}

fn add(folder: &str, file: &SiteFile) -> Result<()> {
    let path = format!("{folder}/{}", file.path);
    let fail = |error: std::io::Error| io_fault("write", &*path, &error);
    let parent = format!("{folder}/{}", path::parent(&file.path));
    DirBuilder::new()
        .recursive(true)
        .mode(0o755)
        .create(parent)
        .map_err(fail)?;
    let mode = if file.is_secret { 0o600 } else { 0o644 };
    let opened = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(mode)
        .open(&path);
    let mut opened = opened.map_err(fail)?;
    if file.is_secret && opened.metadata().map_err(fail)?.mode() & 0o077 != 0 {
        return Err(Error::invalid(format!(
            "other users could read {path}, since its file system has no modes: choose another folder"
        )));
    }
    opened.write_all(&file.content).map_err(fail)
}
