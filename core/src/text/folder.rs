//! Finds the files that a manifest names by a relative path.
//!
//! A manifest from a tarball, a bundle or a server is stored in a temporary directory. Files
//! outside that directory did not come with the manifest, and any user may have created them, so a
//! relative path must not escape it. This check is lexical: `site_links` does the same for symlinks.

use alloc::format;
use alloc::string::String;

use super::address::{END_OF_REPOSITORY, END_OF_TOP, NO_DIRECTORY, SENT};
use super::path;
use crate::error::{Error, Result};

/// The prefix added to a path that escapes its archive, so that it refers to no existing file.
const OUTSIDE: &str = "/ccm-outside-of-the-archive";

/// A manifest's directory, and the boundary that relative paths must not escape.
#[derive(Debug, Clone, Default)]
pub(crate) struct Folder {
    path: String,
    /// The directory that relative paths must stay in. It is empty for a local manifest.
    top: String,
    /// See [`END_OF_REPOSITORY`].
    pub(crate) is_in_repository: bool,
}

impl Folder {
    pub(crate) fn new(directory: &str, is_unpacked: bool) -> Self {
        if is_unpacked && let Some((top, _)) = directory.split_once(END_OF_TOP) {
            return Self {
                path: path::clean(directory),
                top: path::clean(top),
                is_in_repository: directory.contains(END_OF_REPOSITORY),
            };
        }
        let sent = directory
            .find(SENT)
            .and_then(|at| directory.get(..at + SENT.len()));
        let top = Some(NO_DIRECTORY)
            .filter(|top| is_in(directory, top))
            .or(sent);
        Self {
            path: directory.into(),
            top: top.unwrap_or_default().into(),
            is_in_repository: false,
        }
    }

    pub(crate) fn path(&self) -> &str {
        &self.path
    }

    /// Whether the manifest came in a tarball or bundle, from a server, or with `--host`.
    pub(crate) fn has_travelled(&self) -> bool {
        !self.top.is_empty()
    }

    /// The root of the tarball or bundle that the manifest came in.
    pub(crate) fn archive(&self) -> Option<&str> {
        Some(&*self.top).filter(|top| !["", NO_DIRECTORY].contains(top) && !top.contains(SENT))
    }

    /// The full path of a file.
    ///
    /// # Errors
    /// If a relative path escapes the files that came with the manifest.
    pub(crate) fn find(&self, name: &str) -> Result<String> {
        self.find_from(&self.path, name)
    }

    /// Like [`Folder::find`], but resolves `name` against `directory`. If that directory is already
    /// outside the archive, the path is not restricted.
    pub(crate) fn find_from(&self, directory: &str, name: &str) -> Result<String> {
        let full = path::resolve(directory, name);
        let is_bound = !self.top.is_empty() && !path::is_absolute(name);
        if is_bound && is_in(directory, &self.top) && !is_in(&full, &self.top) {
            return Err(Error::invalid(format!(
                "{name} is outside the files that came with the manifest: put it into the same \
                 tarball or bundle, or give an absolute path"
            )));
        }
        Ok(full)
    }

    /// Like [`Folder::find`], but also treats an absolute path as relative to the folder.
    pub(crate) fn find_below(&self, name: &str) -> Result<String> {
        if self.path.is_empty() {
            return self.find(name);
        }
        self.find(name.trim_start_matches('/'))
    }

    /// Like [`Folder::find`], but maps an escaping path to a nonexistent one instead of failing.
    pub(crate) fn locate(&self, name: &str) -> String {
        self.find(name)
            .unwrap_or_else(|_| [OUTSIDE, &path::join(&["/", name])].concat())
    }
}

/// Whether `path` is `directory` itself or lies below it.
pub(crate) fn is_in(path: &str, directory: &str) -> bool {
    path.strip_prefix(directory)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_relative_path_stays_in_its_archive() {
        let folder = Folder::new("/tmp/top/./web", true);
        assert_eq!(folder.find("../role").unwrap(), "/tmp/top/role");
        assert_eq!(folder.find("..").unwrap(), "/tmp/top");
        assert_eq!(folder.find("/etc/../x").unwrap(), "/x");
        assert_eq!(folder.find_from("/etc/a", "../x").unwrap(), "/etc/x");
        for name in ["../..", "a/../../../x", "../../top2/x"] {
            assert!(folder.find(name).is_err(), "{name}");
        }
        assert!(folder.find_below("/../../x").is_err());
        assert_eq!(folder.locate("../../x"), "/ccm-outside-of-the-archive/x");
    }

    #[test]
    fn a_manifest_that_came_alone_reaches_no_file() {
        assert!(
            Folder::new(NO_DIRECTORY, false)
                .find("../../tmp/x")
                .is_err()
        );
    }

    #[test]
    fn a_local_manifest_reaches_any_file() {
        let folder = Folder::new("/srv/./site", false);
        assert_eq!(folder.find("../../etc/x").unwrap(), "/etc/x");
    }
}
