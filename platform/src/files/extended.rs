//! Extended attributes: SELinux labels, capabilities, ACLs and user attributes. Attributes that the
//! kernel computes from the content (IMA, EVM) are ignored.

use std::os::fd::{AsFd, AsRawFd, BorrowedFd};

use ccm_core::{Error, Result};
use rustix::fs::{self, XattrFlags};
use rustix::io::Errno;

use super::target::Target;
use crate::os::errno::fault;

/// The name and the value of an attribute.
pub(super) type Attribute = (Vec<u8>, Vec<u8>);

/// The file whose extended attributes are accessed.
pub(super) enum Holder<'a> {
    Open(BorrowedFd<'a>),
    /// A path below `/proc`, for files that must not be opened: symlinks, FIFOs and devices.
    Named(String),
}

impl Holder<'_> {
    pub(super) fn at(target: &Target<'_>) -> Self {
        let directory = target.directory.as_raw_fd();
        Self::Named(format!("/proc/self/fd/{directory}/{}", target.name))
    }

    /// Reads all attributes. The list is empty if the file system or kernel does not support them.
    pub(super) fn read(&self, path: &str) -> Result<Vec<Attribute>> {
        let list = |names: &mut Vec<u8>| match self {
            Self::Open(file) => fs::flistxattr(file, &mut names[..]),
            Self::Named(path) => fs::llistxattr(path, &mut names[..]),
        };
        let mut names = vec![0; 4096];
        let length = match list(&mut names) {
            Ok(0) | Err(Errno::OPNOTSUPP | Errno::NOSYS | Errno::NOENT) => return Ok(Vec::new()),
            Err(Errno::RANGE) => {
                names.resize(LARGEST, 0);
                list(&mut names)
            }
            listed => listed,
        };
        names.truncate(length.map_err(|errno| failure("listxattr", path, errno))?);
        let (mut all, mut value) = (Vec::new(), vec![0; LARGEST]);
        let names = names.split(|&byte| byte == 0);
        for name in names.filter(|name| !name.is_empty() && !COMPUTED.contains(name)) {
            let size = match self {
                Self::Open(file) => fs::fgetxattr(file, name, &mut value[..]),
                Self::Named(path) => fs::lgetxattr(path, name, &mut value[..]),
            };
            all.extend(
                size.ok()
                    .map(|size| (name.to_vec(), value[..size].to_vec())),
            );
        }
        Ok(all)
    }

    /// Sets the `wanted` attributes and removes all others. Returns whether anything changed.
    pub(super) fn replace(&self, wanted: &[Attribute], path: &str) -> Result<bool> {
        let now = self.read(path)?;
        let mut has_changed = false;
        for (name, _) in &now {
            if wanted.iter().all(|(other, _)| other != name) {
                self.set(name, None, path)?;
                has_changed = true;
            }
        }
        for (name, value) in wanted.iter().filter(|it| !now.contains(it)) {
            self.set(name, Some(value), path)?;
            has_changed = true;
        }
        Ok(has_changed)
    }

    /// Sets or removes an attribute.
    pub(super) fn set(&self, name: &[u8], value: Option<&[u8]>, path: &str) -> Result<()> {
        let flags = XattrFlags::empty();
        let set = match (self, value) {
            (Self::Open(file), Some(value)) => fs::fsetxattr(file, name, value, flags),
            (Self::Open(file), None) => fs::fremovexattr(file, name),
            (Self::Named(path), Some(value)) => fs::lsetxattr(path, name, value, flags),
            (Self::Named(path), None) => fs::lremovexattr(path, name),
        };
        match set {
            Ok(()) | Err(Errno::OPNOTSUPP) => Ok(()),
            // Only root may set attributes outside `user.*`, so ignore the error and keep the
            // kernel's default.
            Err(Errno::PERM | Errno::ACCESS) if !name.starts_with(b"user.") => Ok(()),
            Err(errno) => Err(failure("setxattr", path, errno)),
        }
    }
}

/// Copies the attributes selected by `is_wanted` from a file to its replacement.
pub(super) fn copy(
    from: impl AsFd,
    to: impl AsFd,
    is_wanted: &dyn Fn(&[u8]) -> bool,
    path: &str,
) -> Result<()> {
    for (name, value) in Holder::Open(from.as_fd()).read(path)? {
        if is_wanted(&name) {
            Holder::Open(to.as_fd()).set(&name, Some(&value), path)?;
        }
    }
    Ok(())
}

fn failure(operation: &'static str, path: &str, errno: Errno) -> Error {
    fault(
        operation,
        path,
        nix::errno::Errno::from_raw(errno.raw_os_error()),
    )
}

/// The kernel's limit for a value, and for all names together.
const LARGEST: usize = 64 * 1024;
const COMPUTED: [&[u8]; 2] = [b"security.ima", b"security.evm"];
