//! Unpacks the archive of a resource, detecting its format from its content.

use std::fs::File;
use std::io::{BufReader, Read, Seek};

use ccm_core::host::Unpack;
use ccm_core::{Error, Result};

use super::member::{Budget, Limits, Tree, reason, stoppable};
use super::placed::Placed;
use super::{BLOCK, Compression, tarball, zip};
use crate::files::Staging;
use crate::reader::Reader;
use crate::{Linux, read_up_to};

/// Unpacks an archive into a directory of the machine, all of it or nothing. Returns the path of
/// its main file.
///
/// # Errors
/// If the archive is damaged or too large, or a member is not allowed.
pub(crate) fn into_directory(
    machine: &mut Linux,
    archive: File,
    how: &Unpack<'_>,
) -> Result<Option<String>> {
    let mut main = None;
    Staging::fill(machine, how, |machine, tree| {
        let mut tree = Placed::new(tree, how);
        read(machine, archive, how.single_name, &mut tree)?;
        main = tree.finish()?;
        Ok(())
    })?;
    Ok(main)
}

pub(super) fn read(
    machine: &Linux,
    mut archive: File,
    single_name: Option<&str>,
    tree: &mut dyn Tree,
) -> Result<()> {
    let limits = Limits::of_archive(archive.metadata().map_err(fail)?.len());
    let head = first_block(&mut archive)?;
    archive.rewind().map_err(fail)?;
    // Check for tar first: it starts with a file name, which could match another format's magic
    // bytes.
    if tarball::begins(&head) || head == [0; BLOCK] {
        let mut tar = BufReader::new(&mut archive as &mut dyn Read);
        return tarball::read(machine, NAME, &mut tar, &limits, tree);
    }
    let Some(compression) = Compression::of(&head) else {
        // Otherwise try zip, which is recognized by its end because a script may precede the
        // members.
        return zip::read(machine, NAME, archive, &limits, tree);
    };
    let mut decoder = compression.decoder(&mut archive);
    let head = first_block(&mut decoder)?;
    let mut content = Reader::new(head.as_slice().chain(decoder));
    match single_name {
        Some(name) if !tarball::begins(&head) => {
            let mut content = stoppable(&mut content, machine);
            tree.add_file(name, mode_of(&head), &mut |file| {
                copy_all(&mut content, file, &limits)
            })?;
            if tree.is_dry() {
                copy_all(&mut content, &mut std::io::sink(), &limits)?;
            }
            Ok(())
        }
        _ => tarball::read(machine, NAME, &mut content, &limits, tree),
    }
}

fn first_block(from: &mut dyn Read) -> Result<Vec<u8>> {
    let mut head = Vec::new();
    read_up_to(BLOCK as u64, from, &mut head).map_err(fail)?;
    Ok(head)
}

/// Guesses the mode of a single compressed file from its content, since the format stores no mode.
fn mode_of(head: &[u8]) -> u32 {
    let is_program = head.starts_with(b"\x7fELF") || head.starts_with(b"#!");
    if is_program { 0o755 } else { 0o644 }
}

/// Copies content whose size is not known in advance.
fn copy_all(from: &mut dyn Read, to: &mut dyn std::io::Write, limits: &Limits) -> Result<()> {
    let size = std::io::copy(&mut from.take(limits.bytes.saturating_add(1)), to);
    Budget::new(limits).take_bytes(size.map_err(fail)?)
}

fn fail(error: std::io::Error) -> Error {
    Error::invalid(format!("cannot unpack {NAME}: {}", reason(&error)))
}

const NAME: &str = "the archive";
