//! The drop-in that a mesh adds to the unit `wg-quick@mesh0`.

use alloc::format;
use alloc::string::String;

use crate::host::Host;
use crate::resource::Common;
use crate::resource::system::command;
use crate::resource::system::optional::exists;
use crate::roster::wireguard::DROP_IN_ALIAS;

pub(crate) use crate::roster::wireguard::DROP_IN as PATH;

/// The warning that the file is not written.
pub(crate) const SKIPPED: &str = "the drop-in for wg-quick@mesh0 is skipped, since its file system \
    is read-only. Without it, a reload erases the private key, and AppArmor can keep a hub from \
    forwarding: use `--remount`, or add the file to the image";

pub(crate) fn is_written_by(resource: &Common) -> bool {
    resource.alias.as_deref() == Some(DROP_IN_ALIAS)
}

/// Whether `path` is the file or its directory.
pub(crate) fn has_path(path: &str) -> bool {
    path == PATH || path.ends_with("/wg-quick@mesh0.service.d")
}

/// Makes systemd read the mesh's drop-in for `wg-quick@mesh0`. Returns a warning if that fails.
pub(crate) fn load(host: &mut dyn Host) -> Option<String> {
    if host.is_in_chroot() || !exists("/run/systemd/system", host).ok()? {
        return None;
    }
    let error = command::run(&["systemctl", "daemon-reload"], host).err()?;
    Some(format!("systemd has not read this file: {error}"))
}
