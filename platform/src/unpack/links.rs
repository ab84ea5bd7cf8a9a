//! The symlinks of a site that is being unpacked or received.
//!
//! They are only noted at first, and created after all files and folders. So nothing is written
//! through a symlink. The folder of each must exist by then, so that none can be below another.

use std::io::ErrorKind;
use std::os::unix::fs::symlink;
use std::path::Path;

use ccm_core::text::site_links;
use ccm_core::value::NameMap;
use ccm_core::{Error, Result};

use crate::os::errno::io_fault;

/// Symlinks that are yet to be created.
#[derive(Debug, Default)]
pub(crate) struct Links {
    targets: NameMap<String>,
    /// About how much memory they take.
    bytes: usize,
}

/// The most memory for symlinks. That is enough for about 200,000 usual ones.
const MOST_BYTES: usize = 32 << 20;
/// The memory of a symlink apart from its name and target.
const OVERHEAD: usize = 96;
/// The longest target that the kernel accepts.
const LONGEST: usize = 4095;

impl Links {
    /// Notes a symlink. It replaces an earlier symlink of the same name.
    pub(crate) fn add(&mut self, name: &str, target: &str) -> Result<()> {
        if !(1..=LONGEST).contains(&target.len()) || target.contains('\0') {
            let text = format!("the symlink {name} has an empty, too long or invalid target");
            return Err(Error::invalid(text));
        }
        self.bytes += name.len() + target.len() + OVERHEAD;
        if self.bytes > MOST_BYTES {
            return Err(Error::limit("it has too many symlinks"));
        }
        self.targets.insert(name.into(), target.into());
        Ok(())
    }

    pub(super) fn target_of(&self, name: &str) -> Option<&str> {
        self.targets.get(name).map(String::as_str)
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.targets.iter().map(|(name, _)| &**name)
    }

    /// The member that `name` leads to.
    pub(super) fn follow(&self, name: &str) -> Result<String> {
        site_links::follow(name, &mut |name| self.target_of(name).map(String::from))
    }

    /// Creates the symlinks below `top`. None replaces anything.
    pub(crate) fn create(&self, top: &Path) -> Result<()> {
        for (name, target) in self.targets.iter() {
            symlink(target, top.join(&**name)).map_err(|error| match error.kind() {
                ErrorKind::AlreadyExists => Error::invalid(format!(
                    "{name} is a symlink, but another member has that name, or is below it"
                )),
                _ => io_fault("create the symlink", &**name, &error),
            })?;
        }
        Ok(())
    }
}
