//! Reads files that ccm uses implicitly: keys, the policy, facts and `.env`.
//!
//! A user who can write one of them could take over the machine, so only files of root and of the
//! user who runs ccm are read.

use std::fs::File;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::fs::MetadataExt;

use ccm_core::{Error, Result};
use nix::errno::Errno;
use nix::fcntl::AT_FDCWD;
use nix::sys::stat::SFlag;
use nix::unistd::geteuid;

use crate::environment::{self, base};
use crate::limited;
use crate::open::{Found, Links, open_directory};
use crate::os::errno::{fault, io_fault, is_missing};
use crate::state::place;

/// The configuration directories that hold keys and the policy: the system's and, unless running as
/// root, the user's.
#[must_use]
pub fn directories() -> Vec<String> {
    let own =
        || base(environment::XDG_CONFIG_HOME, ".config").map(|base| format!("{base}/choria/ccm"));
    let own = if geteuid().is_root() { None } else { own() };
    std::iter::once("/etc/choria/ccm".to_owned())
        .chain(own)
        .collect()
}

/// The directory for files that are kept between runs; `None` for a user without a home directory.
#[must_use]
pub fn state() -> Option<String> {
    if place::is_in_etc() {
        Some(place::IN_ETC.to_owned())
    } else {
        place::usual_directory()
    }
}

/// Reads the text file `name` in `directory`. Returns `None` if it is missing or a directory.
///
/// # Errors
/// If another user could have written the file, or it cannot be read.
pub fn text(directory: &str, name: &str, limit: u64) -> Result<Option<String>> {
    let bytes = bytes(directory, name, limit)?;
    utf8(bytes, &format!("{directory}/{name}"))
}

/// A warning if the file `path`, which ends in `.yaml`, was saved as `.yml`.
#[must_use]
pub fn misnamed(path: &str) -> Option<String> {
    let other = format!("{}.yml", path.strip_suffix(".yaml")?);
    let inode = |path: &str| std::fs::metadata(path).ok().map(|file| file.ino());
    (Some(inode(&other)?) != inode(path))
        .then(|| format!("{other} is ignored: ccm reads only {path}"))
}

/// As [`text`], in an open directory. `path` is the whole path, for errors.
pub(crate) fn text_in(
    directory: &OwnedFd,
    name: &str,
    path: &str,
    limit: u64,
) -> Result<Option<String>> {
    utf8(bytes_in(directory, name, path, limit)?, path)
}

/// As [`text`], for a file that is not text.
pub(crate) fn bytes(directory: &str, name: &str, limit: u64) -> Result<Option<Vec<u8>>> {
    match open_directory(directory) {
        Ok(open) => bytes_in(&open, name, &format!("{directory}/{name}"), limit),
        Err(error) if is_missing(&error) => Ok(None),
        Err(error) => Err(error),
    }
}

fn utf8(bytes: Option<Vec<u8>>, path: &str) -> Result<Option<String>> {
    bytes
        .map(String::from_utf8)
        .transpose()
        .map_err(|_| Error::invalid(format!("{path} is not UTF-8 text")))
}

fn bytes_in(directory: &OwnedFd, name: &str, path: &str, limit: u64) -> Result<Option<Vec<u8>>> {
    let found = match Found::at(directory.as_fd(), name, path, Links::Keep) {
        Ok(found) => found,
        Err(error) if is_missing(&error) => return Ok(None),
        Err(error) => return Err(error),
    };
    if found.file_type() == SFlag::S_IFDIR {
        return Ok(None);
    }
    found.check_regular()?;
    found.check_trusted()?;
    read(found.open()?, path, limit).map(Some)
}

/// Whether a file or directory in the working directory exists and is safe to use implicitly.
///
/// In a shared directory anybody can create such a file. If another user could have written it, it
/// is ignored with a warning.
///
/// # Errors
/// If the file exists but cannot be examined.
pub fn is_usable_here(name: &str, warnings: &mut Vec<Error>) -> Result<bool> {
    find_here(name, warnings).map(|found| found.is_some())
}

/// The bytes of a file of the working directory, if it [`is_usable_here`] and is not a directory.
pub(crate) fn read_here(
    name: &str,
    limit: u64,
    warnings: &mut Vec<Error>,
) -> Result<Option<Vec<u8>>> {
    match find_here(name, warnings)? {
        Some(found) if found.file_type() != SFlag::S_IFDIR => {
            found.check_regular()?;
            read(found.open()?, name, limit).map(Some)
        }
        _ => Ok(None),
    }
}

/// Finds a trusted file in the working directory. Every symlink that leads to it must be trusted
/// too.
fn find_here<'a>(name: &'a str, warnings: &mut Vec<Error>) -> Result<Option<Found<'a>>> {
    let mut next = Found::at(AT_FDCWD, name, name, Links::Keep);
    for _ in 0..SYMLINKS {
        let found = match next {
            Ok(found) => found,
            Err(error) if is_missing(&error) => return Ok(None),
            Err(error) => return Err(error),
        };
        if let Some(reason) = found.distrust() {
            warnings.push(Error::invalid(format!("{name} is ignored: {reason}")));
            return Ok(None);
        }
        match found.target() {
            Some(target) => next = target,
            None => return Ok(Some(found)),
        }
    }
    Err(fault("open", name, Errno::ELOOP))
}

/// Maximum number of symlinks that lead to a file of the working directory.
const SYMLINKS: usize = 8;

/// Reads an open file. Fails if it is larger than `limit` bytes.
fn read(mut file: File, path: &str, limit: u64) -> Result<Vec<u8>> {
    let expected = limited::bytes_left(&file);
    limited::read_all(&mut file, Vec::new(), expected, limit)
        .map_err(|error| io_fault("read", path, &error))?
        .ok_or_else(|| Error::limit(format!("{path} is larger than {limit} bytes")))
}
