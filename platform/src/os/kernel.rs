//! What depends on the age of the kernel.

use std::ffi::CStr;
use std::fs::File;

use ccm_core::Result;
use nix::errno::Errno;
use nix::sys::memfd::{MFdFlags, memfd_create};
use nix::sys::utsname::uname;

use super::errno::{fault, io_fault};
use crate::unpack::PrivateFolder;

/// Whether this is Linux `version` or later, such as `[4, 8]`.
pub(crate) fn is_at_least(version: [u32; 2]) -> bool {
    uname().is_ok_and(|names| {
        let release = names.release().to_string_lossy();
        let numbers = release.split('.').map(|part| part.parse().unwrap_or(0_u32));
        numbers.ge(version)
    })
}

/// An empty file without a path. It is in memory, or before Linux 3.17 among the temporary files.
pub(crate) fn unnamed_file(label: &CStr) -> Result<File> {
    match memfd_create(label, MFdFlags::MFD_CLOEXEC) {
        Ok(file) => Ok(file.into()),
        Err(Errno::ENOSYS) => {
            // Dropping the folder unlinks the file, before anything is written.
            let folder = PrivateFolder::new()?;
            let path = folder.path().join("unnamed");
            File::create_new(&path)
                .map_err(|error| io_fault("create", path.to_string_lossy(), &error))
        }
        Err(errno) => Err(fault("create", "a file in memory", errno)),
    }
}
