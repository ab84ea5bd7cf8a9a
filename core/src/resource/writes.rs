//! The paths that a resource writes: see
//! [`Interaction::writes`](super::interaction::Interaction::writes).
//!
//! These paths have four uses: `purge` does not remove them, a trial checks whether they are new,
//! a changed unit file among them makes the init system reload, and a dry run expects them.

use alloc::string::String;
use alloc::vec::Vec;

use super::Common;
use super::system::managed::with_parents;
use super::system::real_path;
use crate::error::Result;
use crate::host::{FileKind, Host};
use crate::text::path;
use crate::value::Text;

/// The paths that a resource may create, change or remove. They need not exist.
///
/// Parent directories, ccm's own state and files written by commands are not included.
#[derive(Debug, Default)]
pub struct Writes {
    paths: Vec<(String, Extent)>,
    pub(crate) owned: Vec<Owned>,
    /// The paths that `purge` must spare, although the resource does not write them. A final
    /// [`ANY_EXTENSION`] stands for each extension.
    pub(crate) spared: Vec<String>,
}

/// A path whose owner or group a resource sets, so that `recurse` on a parent directory leaves it
/// alone.
#[derive(Clone, Debug)]
pub(crate) struct Owned {
    /// The path. A trailing `/` means everything below that directory.
    pub(crate) path: String,
    /// Further names in the directory of `path` that get the same accounts, each before a slash.
    pub(crate) siblings: String,
    pub(crate) owner: Option<Text>,
    pub(crate) group: Option<Text>,
}

impl Owned {
    /// The directory of `path`, with a final slash.
    pub(crate) fn directory(&self) -> &str {
        self.path.trim_end_matches(|letter| letter != '/')
    }

    /// The path and its siblings.
    pub(crate) fn paths(&self) -> impl Iterator<Item = String> {
        let siblings = self.siblings.split_terminator('/');
        let siblings = siblings.map(|name| [self.directory(), name].concat());
        core::iter::once(self.path.clone()).chain(siblings)
    }
}

/// What a resource writes at a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Extent {
    /// A file or a symlink.
    File,
    /// A file that others own, from which the resource only removes an entry. `purge` may remove
    /// the file.
    Foreign,
    /// A directory that the manifest names. `purge` of a directory above it does not look inside.
    Directory,
    /// A directory inside a managed tree, such as a copied one. Its files are listed separately.
    Subdirectory,
    /// A directory that an archive is unpacked into. Its files are not listed.
    Unpacked,
    /// A directory with files that cannot be listed, as when the resource has an error.
    Unknown,
}

impl Writes {
    /// Whether `path` is a listed path, an ancestor of one, or inside a directory whose files are
    /// not listed.
    #[must_use]
    pub fn covers(&self, path: &str) -> bool {
        self.iter().any(|(own, extent)| {
            let is_open = matches!(extent, Extent::Unpacked | Extent::Unknown);
            with_parents(own).any(|it| it == path)
                || (is_open && with_parents(path).any(|it| it == own))
        })
    }

    /// Iterates over all paths, including directories, each with its extent.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, Extent)> {
        self.paths.iter().map(|(path, extent)| (&**path, *extent))
    }

    /// The paths of files and symlinks.
    pub(crate) fn files(&self) -> impl Iterator<Item = &str> {
        let files = self
            .iter()
            .filter(|(_, extent)| matches!(extent, Extent::File | Extent::Foreign));
        files.map(|(path, _)| path)
    }

    pub(crate) fn add(&mut self, path: impl Into<String>, extent: Extent) {
        self.paths.push((path.into(), extent));
    }

    /// Spares a path from `purge`, also with another extension, a further one or none. Other
    /// versions are not spared.
    pub(crate) fn spare_with_stem(&mut self, path: &str) {
        let stem = (!ends_in_version(path)).then(|| without_extension(path));
        for path in [path].into_iter().chain(stem) {
            (self.spared).extend([path.into(), [path, ANY_EXTENSION].concat()]);
        }
    }

    /// Notes the owner and group that a path gets: see [`Owned`].
    pub(crate) fn own(&mut self, path: &str, owner: Option<&Text>, group: Option<&Text>) {
        if let Some(last) = self.owned.last_mut()
            && (last.owner.as_ref(), last.group.as_ref()) == (owner, group)
            && path::is_clean(&last.path)
            && path.strip_prefix(last.directory()) == Some(path::name(path))
            && path::is_clean(path)
        {
            last.siblings.extend([path::name(path), "/"]);
        } else if owner.is_some() || group.is_some() {
            self.owned.push(Owned {
                path: path.into(),
                siblings: String::new(),
                owner: owner.cloned(),
                group: group.cloned(),
            });
        }
    }

    /// Records that an invalid resource would set an unknown owner or group on its path and
    /// everything below it.
    pub(super) fn own_unknown(&mut self, common: &Common) {
        // Use the empty name for the unknown account, so that it never equals a real owner.
        let [owner, group] = ["owner", "group"].map(|it| common.gives(it).then(Text::default));
        for end in ["", "/"] {
            self.own(
                &[&common.name, end].concat(),
                owner.as_ref(),
                group.as_ref(),
            );
        }
    }

    /// Adds a file or a symlink.
    pub(crate) fn file(&mut self, path: impl Into<String>) {
        self.add(path, Extent::File);
    }

    /// Adds a file that is written through symlinks, along with those symlinks.
    pub(crate) fn followed(&mut self, path: &str, host: &dyn Host) -> Result<()> {
        self.file(path);
        if host
            .stat(path)?
            .is_some_and(|it| it.kind == FileKind::Symlink)
        {
            let (real, links) = real_path::with_links(path, host)?;
            for link in links.into_iter().filter(|link| link != path) {
                match host.stat_target(&link)?.map(|it| it.kind) {
                    Some(FileKind::Directory) => self.add(link, Extent::Directory),
                    _ => self.file(link),
                }
            }
            self.file(real);
        }
        Ok(())
    }
}

/// Whether a path ends in a version, as `app-1.3` does.
fn ends_in_version(path: &str) -> bool {
    let is_digit = |letter: char| letter.is_ascii_digit();
    (path.rsplit_once('.'))
        .is_some_and(|(stem, end)| stem.ends_with(is_digit) && end.chars().all(is_digit))
}

/// A path without the last extension of its name. A leading dot starts no extension.
pub(crate) fn without_extension(path: &str) -> &str {
    match path.rsplit_once('.') {
        Some((stem, end)) if !end.contains('/') && !stem.is_empty() && !stem.ends_with('/') => stem,
        _ => path,
    }
}

/// See [`Writes::spared`].
pub(crate) const ANY_EXTENSION: &str = ".*";
