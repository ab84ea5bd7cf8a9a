//! With `manage_etc_hosts`, cloud-init writes `/etc/hosts` at each boot, with its own host name.
//! Raspberry Pi Imager sets that option, and no drop-in can override it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::host::Host;
use crate::resource::system::optional::exists;
use crate::resource::system::text_file;
use crate::resource::{Known, Ready};

/// The content of [`PATHS`] before the first change.
#[derive(Debug)]
pub(super) struct Files([Vec<u8>; 2]);

impl Files {
    /// `None` unless cloud-init manages `/etc/hosts`. All its templates name the option in a comment.
    pub(super) fn watch(host: &dyn Host) -> Option<Self> {
        let files = is_enabled(host).then(|| read(host))?;
        let is_managed = String::from_utf8_lossy(&files[0]).contains("manage_etc_hosts");
        is_managed.then_some(Self(files))
    }

    pub(super) fn warning(&self, host: &dyn Host) -> Option<String> {
        let now = read(host);
        let changed = (0..PATHS.len()).find(|at| self.0[*at] != now[*at])?;
        is_enabled(host).then(|| {
            format!(
                "cloud-init may undo the change of {} at the next boot, since it has \
                 manage_etc_hosts: to switch it off, create the empty file {DISABLED}",
                PATHS[changed]
            )
        })
    }
}

/// Whether a resource edits cloud-init's template, as the comment in `/etc/hosts` advises.
pub(super) fn changes_template(resource: &Ready, known: &Known, host: &dyn Host) -> bool {
    let writes = resource.writes(known, host);
    let mut files = writes.files();
    files.any(|path| path.starts_with("/etc/cloud/templates/hosts."))
}

fn is_enabled(host: &dyn Host) -> bool {
    let has = |path| matches!(exists(path, host), Ok(true));
    has("/etc/cloud/cloud.cfg") && !has(DISABLED) && !has("/run/cloud-init/disabled")
}

fn read(host: &dyn Host) -> [Vec<u8>; 2] {
    PATHS.map(|path| text_file::read(path, host).unwrap_or_default())
}

const PATHS: [&str; 2] = ["/etc/hosts", "/etc/hostname"];
const DISABLED: &str = "/etc/cloud/cloud-init.disabled";
