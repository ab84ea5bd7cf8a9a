//! Remembers which directories this process has cleaned, and which file systems ignore owners and
//! modes.

use std::cell::RefCell;
use std::os::fd::OwnedFd;

use ccm_core::Result;
use ccm_core::host::{Attributes, Modeless};
use ccm_core::value::{NameMap, NameSet};

use super::attributes::{self, Inode, Rights};
use super::remove;
use super::target::Target;
use crate::os::wide::{fstat, stat};

#[derive(Default)]
pub(crate) struct Learned {
    /// The directories already cleared of temporary files from killed runs.
    clean: RefCell<NameSet>,
    /// File systems that store neither owners nor modes, and whether that has been reported.
    modeless: RefCell<NameMap<bool>>,
}

impl Learned {
    /// Removes the temporary files of killed runs from a directory, once per directory.
    pub(super) fn clean(&self, directory: &OwnedFd) {
        let Ok(status) = fstat(directory) else { return };
        let is_new = self
            .clean
            .borrow_mut()
            .insert(format!("{} {}", status.st_dev, status.st_ino).into());
        if is_new {
            // If this fails, a later run tries again.
            let _ = remove::leftovers(directory);
        }
    }

    /// Sets the attributes of an open file or directory. Returns `false` if the file system does
    /// not store them.
    pub(super) fn set(&self, target: &Target<'_>, goal: Rights, on: &Inode<'_>) -> Result<bool> {
        let is_stored = attributes::set_or_learn(target, goal, on)?;
        if !is_stored {
            self.remember(on.status()?.st_dev);
        }
        Ok(is_stored)
    }

    /// Sets the attributes of the existing file at `target`. Returns `false` if the file system
    /// does not store them.
    pub(super) fn set_in_place(
        &self,
        target: &Target<'_>,
        wanted: &Attributes,
        sync: bool,
    ) -> Result<bool> {
        let is_stored = attributes::set_in_place(target, wanted, sync)?;
        if let (false, Some(status)) = (is_stored, target.stat()?) {
            self.remember(status.st_dev);
        }
        Ok(is_stored)
    }

    fn remember(&self, device: u64) {
        self.modeless.borrow_mut().or_default(&device.to_string());
    }

    /// Returns `Some` if the file system of `path` is known to store neither owners nor modes, and
    /// marks that file system as reported.
    pub(super) fn modeless(&self, path: &str) -> Option<Modeless> {
        let device = stat(path).ok()?.st_dev;
        if attributes::modeless_file_system(path).is_some() {
            self.remember(device);
        }
        let mut known = self.modeless.borrow_mut();
        let was_reported = std::mem::replace(known.get_mut(&device.to_string())?, true);
        Some(Modeless { was_reported })
    }
}
