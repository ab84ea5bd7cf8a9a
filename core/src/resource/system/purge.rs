//! Safety checks for `purge` in `file` and `scaffold`. They run before anything is removed.

use alloc::format;

use super::managed::with_parents;
use super::real_path;
use crate::error::{Error, Result};
use crate::host::{FileKind, Host, Stat};
use crate::text::case::lower;
use crate::text::folder::is_in;
use crate::text::path;

/// Fails if an absolute `source` is inside `directory`, where `purge` would remove it.
pub(crate) fn require_outside(source: &str, directory: &str, host: &dyn Host) -> Result<()> {
    if !path::is_absolute(source) {
        return Ok(());
    }
    let is_alias =
        |above: &str| lower(above) == lower(directory) && host.is_same_inode(above, directory);
    if real_path::is_within(source, directory, host)? || with_parents(source).any(is_alias) {
        return Err(removes_source(source, directory));
    }
    Ok(())
}

/// Fails if one of the `removed` names in `directory` is a relative `source`, or is above or below
/// it. Such a source may be inside the directory as long as `keep` spares it.
pub(crate) fn require_spared(
    source: &str,
    directory: &str,
    removed: &mut dyn Iterator<Item = &str>,
    host: &dyn Host,
) -> Result<()> {
    let mut removed = removed.peekable();
    if path::is_absolute(source) || removed.peek().is_none() {
        return Ok(());
    }
    let real = real_path::of_source(source, host)?;
    let top = real_path::of(directory, host)?;
    let mut paths = removed.map(|name| path::join(&[&top, name]));
    if paths.any(|path| is_in(&path, &real) || is_in(&real, &path)) {
        return Err(removes_source(source, directory));
    }
    Ok(())
}

fn removes_source(source: &str, directory: &str) -> Error {
    let text = format!("`purge` would remove the source {source}: move it out of {directory}");
    Error::invalid(text).about("source")
}

/// Whether `purge` without a source may look into `directory`, which must not be a symlink.
///
/// # Errors
/// For `/`, where an expression in the path was probably empty, and `/bin` is often a symlink.
pub(crate) fn is_purgeable(directory: &str, host: &dyn Host) -> Result<bool> {
    let found = host.stat(directory)?;
    if found.is_none_or(|found| found.kind != FileKind::Directory) {
        return Ok(false);
    }
    if real_path::of(directory, host)? == "/" {
        return Err(Error::invalid("`purge` cannot be used on /").about("purge"));
    }
    Ok(true)
}

/// Whether a path from a directory listing is a regular file or a symlink.
pub(crate) fn is_file_or_link(path: &str, host: &dyn Host) -> Result<bool> {
    let found = stat_listed(path, host)?;
    Ok(found.is_some_and(|found| matches!(found.kind, FileKind::Regular | FileKind::Symlink)))
}

/// Whether the names in a directory ignore case, as on FAT: a name is then also found under a
/// spelling that is not listed. `None` if no name has a letter.
pub(super) fn ignores_case(directory: &str, host: &dyn Host) -> Option<bool> {
    let names = host.list(directory).ok()?;
    let name = names
        .iter()
        .find(|name| name.bytes().any(|byte| byte.is_ascii_alphabetic()))?;
    let mut other = name.to_ascii_lowercase();
    if other == *name {
        other.make_ascii_uppercase();
    }
    let found = host.stat(&path::join(&[directory, &other]));
    Some(matches!(found, Ok(Some(_))) && !names.contains(&other))
}

/// Refuses to empty a directory that is a mount point.
pub(crate) fn require_unmounted(directory: &str, host: &dyn Host) -> Result<()> {
    if host.is_mount_point(directory)? {
        let text = format!("{directory} is a mount point, which `purge` does not empty");
        return Err(Error::invalid(text).about("purge"));
    }
    Ok(())
}

/// The metadata of `path`, which came from a directory listing. `None` if it has been removed
/// since.
///
/// # Errors
/// If the name is not UTF-8, so that the file cannot be found by the listed name.
pub(crate) fn stat_listed(path: &str, host: &dyn Host) -> Result<Option<Stat>> {
    match host.stat(path)? {
        None if path.contains(char::REPLACEMENT_CHARACTER) => Err(Error::invalid(format!(
            "the name of {path} is not UTF-8: rename or remove it"
        ))),
        found => Ok(found),
    }
}
