//! Safety checks for `purge` in `file` and `scaffold`. They run before anything is removed.

use alloc::format;

use super::managed::with_parents;
use super::real_path;
use crate::error::{Error, Result};
use crate::host::{Host, Stat};
use crate::text::case::lower;
use crate::text::path;

/// Fails if `source` is inside `directory`, where `purge` would remove it. `is_spared` says whether
/// `purge` leaves an entry alone, given its path relative to the directory.
pub(crate) fn require_outside(
    source: &str,
    directory: &str,
    is_spared: &dyn Fn(&str) -> bool,
    host: &dyn Host,
) -> Result<()> {
    // `purge` always enters a directory that the source has too.
    let stays = |entry: &str| {
        is_spared(entry) && matches!(host.stat(&path::join(&[source, entry])), Ok(None))
    };
    let is_removed = real_path::below(source, directory, host)?
        .is_some_and(|below| below.is_empty() || !with_parents(&below).any(stays));
    let is_alias =
        |above: &str| lower(above) == lower(directory) && host.is_same_inode(above, directory);
    if is_removed || with_parents(source).any(is_alias) {
        let text = format!("`purge` would remove the source {source}: move it out of {directory}");
        return Err(Error::invalid(text).about("source"));
    }
    Ok(())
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
