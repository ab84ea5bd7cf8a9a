//! The member `.ccm-modes`: private modes, and folders that are empty, sticky or only partly packed.
//!
//! ccm 0.4.0 accepts only files with the modes 0644 and 0755 in an index, and takes this member for
//! an ordinary file. Each line has a mode and a path, which ends with a slash for a folder:
//!
//! ```text
//! 0600 tls/site.key
//! 0755 spool/
//! ```

use ccm_core::text::address::PARTLY_SENT;
use ccm_core::text::modes::{STICKY, UsualMode};
use ccm_core::value::{NameMap, NameSet};
use ccm_core::{Error, Result};

use super::index::is_path;
use crate::unpack::Unpacked;

pub(super) const FILE: &str = ".ccm-modes";

/// Collects the lines of the member.
pub(super) struct Modes {
    usual: UsualMode,
    /// The mode of each folder, and of each file that keeps its mode.
    modes: NameMap<u32>,
    /// The folders that are not empty.
    filled: NameSet,
}

impl Modes {
    pub(super) fn new(usual: UsualMode) -> Self {
        Self {
            usual,
            modes: NameMap::default(),
            filled: NameSet::default(),
        }
    }

    pub(super) fn add_file(&mut self, path: &str, mode: u32) {
        self.add_parents(path);
        if self.usual.is_carried(mode) {
            self.modes.insert(path.into(), mode & 0o755);
        }
    }

    pub(super) fn add_folder(&mut self, path: &str, mode: u32) {
        if path == "." {
            return;
        }
        self.add_parents(path);
        let mode = if mode & STICKY != 0 {
            mode
        } else if self.usual.is_carried(mode) {
            mode & 0o755
        } else {
            0o755
        };
        self.modes.insert(format!("{path}/").into(), mode);
    }

    /// Adds a folder of which the bundle has only a part.
    pub(super) fn add_part(&mut self, path: &str) {
        if path != "." {
            self.add_parents(path);
            self.add_partial(&format!("{path}/"));
        }
    }

    pub(super) fn add_parents(&mut self, path: &str) {
        for (end, _) in path.match_indices('/') {
            self.filled.add(&path[..=end]);
            self.add_partial(&path[..=end]);
        }
    }

    fn add_partial(&mut self, folder: &str) {
        if self.modes.get(folder).is_none() {
            self.modes.insert(folder.into(), PARTLY_SENT);
        }
    }

    /// The text of the member. It is empty if the index says everything.
    pub(super) fn text(&self) -> Result<String> {
        let mut lines = Vec::new();
        for (name, mode) in self.modes.iter() {
            if *mode != 0o755 || !self.filled.contains(name) {
                let line = format!("{mode:04o} {name}");
                parse(&line)?;
                lines.push(line + "\n");
            }
        }
        lines.sort_unstable();
        Ok(lines.into_iter().collect())
    }
}

/// Gives the files of a verified bundle the modes in `text`, before its symlinks are created.
pub(super) fn restore(text: &str, tree: &mut Unpacked) -> Result<()> {
    let mut modes = NameMap::default();
    for line in text.lines() {
        let (mode, name) = parse(line)?;
        if line.ends_with('/') {
            tree.directory(name)?;
        }
        tree.set_mode(name, mode)?;
        modes.insert(name.into(), mode);
    }
    // The sender has listed only what is more private than the rest of the site.
    let of_folder = |name: &str| {
        let listed = modes.get(name).filter(|mode| **mode != PARTLY_SENT);
        Some(listed.map_or(0o755, |mode| *mode))
    };
    for (name, usual) in tree.usual_modes(&modes, &of_folder) {
        tree.file(&name, usual.0, &mut |_| Ok(()))?;
    }
    Ok(())
}

fn parse(line: &str) -> Result<(u32, &str)> {
    let (mode, name) = line.split_once(' ').unwrap_or_default();
    let name = name.trim_end_matches('/');
    match u32::from_str_radix(mode, 8) {
        Ok(mode) if is_path(name) => Ok((mode, name)),
        _ => Err(Error::invalid(format!(
            "{line:?} is not a valid mode and path for a bundle"
        ))),
    }
}
