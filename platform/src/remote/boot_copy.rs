//! Keeps a copy of the ccm binary sent by `--host`, so that the next boot can undo a trial. The
//! copy stays in the state directory while the trial is open. A [`boot_script`] can take its place.

use std::fs::{self, DirBuilder, File};
use std::io::Read;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::Path;

use ccm_core::{Error, Result};
use nix::unistd::{AccessFlags, access};

use crate::files::{OldFile, flush_renames, overlay};
use crate::journal::boot_script;
use crate::os::errno::io_fault;
use crate::os::wide::statfs;
use crate::state::place::nearest_existing;
use crate::trusted;
use crate::unpack::has_room;

const OWN: &str = "/proc/self/exe";
/// The disk space in bytes that must remain free for the journal and the run's changes.
const MARGIN: u64 = 128 << 10;
const JFFS2: u32 = 0x72b6;
const UBIFS: u32 = 0x2405_1905;

fn state() -> String {
    trusted::state().unwrap_or_default()
}

/// The path of the copy.
pub(crate) fn path() -> String {
    state() + "/ccm-for-boot"
}

/// A path in the directory for the files of the script, and for an unfinished copy.
pub(crate) fn in_folder(name: &str) -> String {
    format!("{}/ccm-for-boot.d/{name}", state())
}

/// Whether a hook's `program` is the copy, which this run must write.
#[must_use]
pub fn is_needed_for(program: &str) -> bool {
    super::received::request().is_some() && path() == program
}

/// Whether the copy would be on JFFS2 or UBIFS, which are slow, wear out, and compress.
#[must_use]
pub fn is_on_flash() -> bool {
    let real = nearest_existing(&state()).unwrap_or_default();
    let own = statfs(&*real).ok().map(|found| found.magic);
    let upper = overlay::upper(&real).map(|upper| upper.magic);
    matches!(upper.or(own), Some(JFFS2 | UBIFS))
}

/// Checks that the copy may fit.
///
/// # Errors
/// If the state directory has no room for the copy.
pub fn require_room() -> Result<()> {
    let own = fs::metadata(OWN).map_err(|error| io_fault("stat", OWN, &error))?;
    // Expect LZMA, as on OpenWrt. With a weaker compression, it is the write that fails.
    let percent = if is_on_flash() { 60 } else { 100 };
    let (state, size) = (state(), own.len() * percent / 100 + MARGIN);
    if nearest_existing(&state).is_some_and(|it| has_room(&it, size)) {
        return Ok(());
    }
    let size = size >> 10;
    Err(Error::invalid(format!(
        "{state} has no room for a copy of ccm ({size} KiB): make room, or limit the trial to \
         plain files and refreshes of services"
    )))
}

/// Writes the copy, if the hook's `program` is the path of the copy.
///
/// # Errors
/// If the copy cannot be written, or could not be run.
pub fn write_if_it_is(program: &str) -> Result<()> {
    if is_needed_for(program) {
        write()
    } else {
        Ok(())
    }
}

/// Writes the copy. A script stays in its place until the copy is complete.
pub(crate) fn write() -> Result<()> {
    require_room()?;
    replace(&mut File::open(OWN).map_err(|error| io_fault("open", OWN, &error))?)?;
    boot_script::remove();
    Ok(())
}

/// Replaces the hook's program atomically.
pub(crate) fn replace(content: &mut dyn Read) -> Result<()> {
    let (program, new) = (path(), in_folder("ccm"));
    // The directory may exist. Any other failure shows in the next step.
    let _ = DirBuilder::new().mode(0o700).create(in_folder(""));
    let mut copy = || {
        let mut options = File::options();
        let mut file = options
            .write(true)
            .create_new(true)
            .mode(0o700)
            .open(&new)?;
        std::io::copy(content, &mut file)?;
        file.sync_all()?;
        let directory = File::open(state())?;
        let held = OldFile::hold(&directory, crate::open::split(&program).1);
        fs::rename(&new, &program)?;
        if let Some(held) = &held {
            held.flush_source(File::open(in_folder(""))?)?;
        }
        flush_renames(&directory)
    };
    if let Err(error) = copy() {
        // If this fails, the file goes with its directory.
        let _ = fs::remove_file(&new);
        return Err(io_fault("write", program, &error));
    }
    access(&*program, AccessFlags::X_OK)
        .map_err(|_| Error::invalid(format!("{program} is on a file system mounted with noexec")))
}

/// Whether a trial has left a copy or a script.
#[must_use]
pub fn exists() -> bool {
    Path::new(&path()).exists() || Path::new(&in_folder("")).exists()
}

/// Removes the copy or the script.
pub fn remove() {
    if exists() {
        // If this fails, the next run tries again.
        let _ = fs::remove_file(path());
        boot_script::remove();
    }
}
