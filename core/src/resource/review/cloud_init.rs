//! cloud-init can undo changes of the host name and of `/etc/hosts` at each boot, if its user data has
//! `hostname` or `manage_etc_hosts`. Raspberry Pi Imager sets both, and no drop-in can override them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::host::Host;
use crate::parts;
use crate::resource::system::optional::exists;
use crate::resource::system::text_file;
use crate::resource::{Known, Ready};

/// The files that cloud-init may write.
#[derive(Debug)]
pub(super) struct Files {
    /// The content of [`PATHS`] before the first change.
    before: [Vec<u8>; 2],
    manages_hosts: bool,
}

impl Files {
    /// `None` unless cloud-init runs at the boot.
    pub(super) fn watch(host: &dyn Host) -> Option<Self> {
        let before = (CAN_CHANGE && is_enabled(host)).then(|| read(host))?;
        // All templates of cloud-init name the option in a comment.
        let manages_hosts = String::from_utf8_lossy(&before[0]).contains("manage_etc_hosts");
        Some(Self {
            before,
            manages_hosts,
        })
    }

    pub(super) fn warning(&self, host: &dyn Host) -> Option<String> {
        if !CAN_CHANGE {
            return None;
        }
        let now = read(host);
        let (first, reason) = if self.manages_hosts {
            (0, "/etc/hosts names manage_etc_hosts")
        } else {
            (1, "its user data sets the host name")
        };
        let changed = (first..PATHS.len()).find(|at| self.before[*at] != now[*at])?;
        let is_undone = changed == 0
            || (!preserves_hostname(host)
                && (self.manages_hosts || sets_other_name(&now[1], host)));
        (is_enabled(host) && is_undone).then(|| {
            format!(
                "cloud-init may undo the change of {} at the next boot, since {reason}: to switch it \
                 off, create the empty file {DISABLED}",
                PATHS[changed]
            )
        })
    }
}

/// Whether the user data of the last boot gives another name than `wanted`. cloud-init sets it again
/// when `/etc/hosts` leads to another full name.
fn sets_other_name(wanted: &[u8], host: &dyn Host) -> bool {
    let wanted = String::from_utf8_lossy(wanted);
    setting(USER_DATA, "hostname:", host).is_some_and(|name| name != wanted.trim())
}

/// The user data overrides the machine's own files.
fn preserves_hostname(host: &dyn Host) -> bool {
    let preserves = |path: &str| {
        let value = setting(path, "preserve_hostname:", host)?;
        Some(matches!(&*value, "true" | "True" | "yes"))
    };
    let in_drop_in = |name: &String| {
        name.ends_with(".cfg") && preserves(&format!("{DROP_INS}/{name}")) == Some(true)
    };
    preserves(USER_DATA).unwrap_or_else(|| {
        let drop_ins = host.list(DROP_INS).unwrap_or_default();
        preserves(SETTINGS) == Some(true) || drop_ins.iter().any(in_drop_in)
    })
}

/// The word after `key`, in the last line of the file that starts with it.
fn setting(path: &str, key: &str, host: &dyn Host) -> Option<String> {
    let bytes = text_file::read(path, host).ok()?;
    let text = String::from_utf8_lossy(&bytes);
    let value = text.lines().rev().find_map(|line| line.strip_prefix(key))?;
    value.split_whitespace().next().map(String::from)
}

/// Whether a resource edits cloud-init's template, as the comment in `/etc/hosts` advises.
pub(super) fn changes_template(resource: &Ready, known: &Known, host: &dyn Host) -> bool {
    let is_template = |path: &str| path.starts_with("/etc/cloud/templates/hosts.");
    CAN_CHANGE && resource.writes(known, host).files().any(is_template)
}

fn is_enabled(host: &dyn Host) -> bool {
    let has = |path| matches!(exists(path, host), Ok(true));
    has(SETTINGS) && !has(DISABLED) && !has("/run/cloud-init/disabled")
}

fn read(host: &dyn Host) -> [Vec<u8>; 2] {
    PATHS.map(|path| text_file::read(path, host).unwrap_or_default())
}

/// Whether a type of this build can change the files. If not, the linker drops the check.
const CAN_CHANGE: bool = parts::WRITES_FILES
    || parts::has("hostname")
    || parts::has("exec")
    || parts::has("archive")
    || parts::has("package");
const PATHS: [&str; 2] = ["/etc/hosts", "/etc/hostname"];
const SETTINGS: &str = "/etc/cloud/cloud.cfg";
const DROP_INS: &str = "/etc/cloud/cloud.cfg.d";
const USER_DATA: &str = "/var/lib/cloud/instance/cloud-config.txt";
const DISABLED: &str = "/etc/cloud/cloud-init.disabled";
