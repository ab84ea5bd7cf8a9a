//! The files of a folder that belong to its site.

use std::fs::{self, Metadata};
use std::os::unix::fs::MetadataExt;

use ccm_core::host::Files;
use ccm_core::{Error, Result};

use super::ignore::{self, Ignored};
use crate::Linux;
use crate::os::errno::{io_fault, is_missing};

/// Gets the path of a file or folder, its path in the site, and its status.
type Take<'a> = dyn FnMut(&str, String, &Metadata) -> Result<()> + 'a;

/// Maximum size of a `.ccmignore` in bytes.
const PATTERNS: u64 = 64 << 10;

/// Calls a function for all that `.ccmignore` and `left_out` do not name. A folder comes before
/// the files in it.
pub(crate) fn members(
    machine: &Linux,
    folder: &str,
    left_out: &[&str],
    take: &mut Take<'_>,
) -> Result<()> {
    let ignored = match machine.read(&format!("{folder}/{}", ignore::FILE), PATTERNS) {
        Ok(text) => Ignored::parse(&String::from_utf8_lossy(&text))?,
        Err(error) if is_missing(&error) => Ignored::default(),
        Err(error) => return Err(error),
    };
    let found = left_out
        .iter()
        .flat_map(|path| [fs::metadata(path), fs::symlink_metadata(path)]);
    let left_out = found
        .flatten()
        .map(|meta| (meta.dev(), meta.ino()))
        .collect();
    Filter { ignored, left_out }.walk(folder, "", take)
}

struct Filter {
    ignored: Ignored,
    /// Devices and inodes.
    left_out: Vec<(u64, u64)>,
}

impl Filter {
    /// Takes the files in a folder and below. `path` is that of the folder in the site.
    fn walk(&self, folder: &str, path: &str, take: &mut Take<'_>) -> Result<()> {
        let fail = |error: std::io::Error| io_fault("read", folder, &error);
        for entry in fs::read_dir(folder).map_err(fail)? {
            let entry = entry.map_err(fail)?;
            let name = entry.file_name();
            let name = name
                .to_str()
                .ok_or_else(|| Error::invalid(format!("{name:?} in {folder} is not UTF-8")))?;
            let (from, path) = (format!("{folder}/{name}"), format!("{path}{name}"));
            let meta = entry
                .metadata()
                .map_err(|error| io_fault("stat", &*from, &error))?;
            if self.ignored.contains(&path, meta.is_dir())
                || self.left_out.contains(&(meta.dev(), meta.ino()))
            {
                continue;
            }
            if !meta.is_dir() && !meta.is_file() {
                return Err(Error::invalid(format!(
                    "{from} is not a regular file and cannot be in a bundle: list it in {} to leave it out",
                    ignore::FILE
                )));
            }
            take(&from, path.clone(), &meta)?;
            if meta.is_dir() {
                self.walk(&from, &format!("{path}/"), take)?;
            }
        }
        Ok(())
    }
}
