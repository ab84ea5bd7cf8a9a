//! Where each kind of system reads its settings at boot.
//!
//! Resource types consult this table instead of checking the distribution's name. To add a system,
//! read its boot scripts, add a row to [`LAYOUTS`], and a column to the table in
//! `docs/project/targets.md`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::Host;
use crate::resource::system::optional::{find, leads_somewhere, list_optional, read_optional};
use crate::text::os_release::OsRelease;
use crate::value::NameMap;

/// The locations of the configuration files on one kind of system.
#[derive(Debug)]
pub(crate) struct Layout {
    /// The os-release `ID` or `ID_LIKE` values that identify the system.
    ids: &'static [&'static str],
    /// A file that identifies the system if a vendor has rewritten os-release.
    sign: Option<&'static str>,
    /// Where host name, time zone and mounts are stored.
    pub(crate) settings: Settings,
    /// The file from which this system's Dropbear reads root's authorized keys, if it does not use
    /// the home directory.
    pub(crate) root_keys: Option<&'static str>,
    /// The directories that may have the cron tables of users, the usual one first.
    pub(crate) cron_tables: &'static [&'static str],
    /// The administrator's lists of kernel modules to load at boot. A new entry is added to the
    /// first that exists, or else to the last.
    pub(crate) modules: &'static [BootFiles],
    /// The kernel module lists that packages install.
    pub(crate) packaged_modules: &'static [BootFiles],
    /// The command that unloads a module.
    pub(crate) unload: &'static [&'static str],
    /// The files with kernel parameters, in the order in which they are read.
    pub(crate) parameters: &'static [BootFiles],
    /// A file for kernel parameters that is read after those of all packages.
    pub(crate) last_parameters: &'static str,
    /// ccm's list of the files that an upgrade of the firmware keeps.
    pub(crate) upgrade_list: Option<&'static str>,
    /// The name prefix of kernel module packages, if modules are packaged separately from the
    /// kernel.
    pub(crate) module_packages: Option<&'static str>,
    /// Whether access to the package repositories depends on packages that are often replaced.
    pub(crate) downloads_first: bool,
    /// Why ccm refuses to upgrade all packages, if it does.
    pub(crate) upgrade_refusal: Option<&'static str>,
    /// Whether SysV init runs its links in the order of their numbers, and reads no headers.
    pub(crate) has_plain_runlevels: bool,
    /// Each OpenRC runlevel other than `default`, with the services that belong in it.
    pub(crate) runlevels: &'static [(&'static str, &'static str)],
}

/// Where host name, time zone and mounts are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Settings {
    /// In `/etc/hostname`, `/etc/localtime` and `/etc/fstab`.
    Files,
    /// In `/etc/config`.
    Uci,
}

/// Files that one step of the boot reads.
#[derive(Clone, Copy, Debug)]
pub(crate) enum BootFiles {
    /// One file.
    File(&'static str),
    /// The files with the given suffix in these folders, sorted by name. If several folders contain
    /// the same name, the first folder wins.
    Folders(&'static [&'static str], &'static str),
}

use BootFiles::{File, Folders};

impl Layout {
    /// Detects the layout of `host` from os-release or a marker file. Unknown systems get a generic
    /// layout.
    pub(crate) fn of(host: &dyn Host) -> Result<&'static Self> {
        let by_id = |id: &str| LAYOUTS.iter().find(|layout| layout.ids.contains(&id));
        if let Some(layout) = os_release(host)?.ids().find_map(by_id) {
            return Ok(layout);
        }
        let has_sign = |it: &&Self| {
            it.sign
                .map_or(Ok(false), |sign| leads_somewhere(sign, host))
        };
        Ok(match find(&LAYOUTS, has_sign)? {
            Some(layout) => layout,
            None if has_sign(&&YOCTO)? && !leads_somewhere("/lib/systemd/systemd", host)? => &YOCTO,
            None => &OTHER,
        })
    }
}

impl BootFiles {
    /// The paths in the order in which they are read. `planned` is a file that counts as existing.
    pub(crate) fn paths(self, planned: Option<&str>, host: &dyn Host) -> Result<Vec<String>> {
        let (folders, ending) = match self {
            File(path) => return Ok([path.into()].into()),
            Folders(folders, ending) => (folders, ending),
        };
        let planned = planned.and_then(|path| path.rsplit_once('/'));
        let mut by_name = NameMap::default();
        for folder in folders.iter().rev() {
            let mut names = list_optional(folder, host)?.unwrap_or_default();
            names.extend(
                planned
                    .filter(|(at, _)| at == folder)
                    .map(|(_, name)| name.into()),
            );
            for name in names
                .iter()
                .filter(|it| it.ends_with(ending) && !it.starts_with('.'))
            {
                by_name.insert(name.as_str().into(), format!("{folder}/{name}"));
            }
        }
        Ok(by_name.iter().map(|(_, path)| path.clone()).collect())
    }
}

/// Parses `/etc/os-release`. The result is empty if the file is missing.
pub(crate) fn os_release(host: &dyn Host) -> Result<OsRelease> {
    let bytes = read_optional("/etc/os-release", 1 << 16, host)?.unwrap_or_default();
    Ok(OsRelease::parse(&String::from_utf8_lossy(&bytes)))
}

const MODULES_LOAD: BootFiles = Folders(&["/etc/modules-load.d"], ".conf");
const MODULES_D: BootFiles = Folders(&["/etc/modules.d"], "");
const MODULES: BootFiles = File("/etc/modules");
const SYSCTL_D: BootFiles = Folders(&["/etc/sysctl.d"], ".conf");
const SYSCTL_CONF: BootFiles = File("/etc/sysctl.conf");

static LAYOUTS: [Layout; 5] = [
    Layout {
        ids: &["debian"],
        modules: &[MODULES_LOAD, MODULES],
        ..OTHER
    },
    Layout {
        ids: &["fedora", "rhel"],
        modules: &[MODULES_LOAD],
        ..OTHER
    },
    Layout {
        ids: &["alpine"],
        sign: Some("/etc/alpine-release"),
        cron_tables: &["/etc/crontabs"],
        modules: &[MODULES_LOAD, MODULES],
        parameters: &[
            Folders(&["/lib/sysctl.d", "/usr/lib/sysctl.d"], ".conf"),
            SYSCTL_D,
            SYSCTL_CONF,
        ],
        runlevels: &[
            (
                "sysinit",
                "devfs dmesg hwdrivers mdev modloop udev udev-settle udev-trigger",
            ),
            (
                "boot",
                "bootmisc hostname hwclock klogd loadkmap modules networking seedrng swap swclock \
                      sysctl syslog urandom",
            ),
            ("shutdown", "killprocs mount-ro savecache"),
        ],
        ..OTHER
    },
    Layout {
        ids: &["openwrt", "lede"],
        sign: Some("/etc/openwrt_release"),
        settings: Settings::Uci,
        root_keys: Some("/etc/dropbear/authorized_keys"),
        cron_tables: &["/etc/crontabs"],
        modules: &[MODULES_D],
        packaged_modules: &[],
        unload: &["rmmod"],
        parameters: &[SYSCTL_D, SYSCTL_CONF],
        upgrade_list: Some("/lib/upgrade/keep.d/ccm-files"),
        module_packages: Some("kmod-"),
        downloads_first: true,
        upgrade_refusal: Some(
            "OpenWrt advises against upgrading all packages, which can fill the flash or break the \
             boot. Name the packages, or use sysupgrade",
        ),
        ..OTHER
    },
    Layout {
        ids: &["buildroot"],
        cron_tables: &[
            "/etc/cron/crontabs",
            "/etc/crontabs",
            "/var/spool/cron/crontabs",
        ],
        modules: &[MODULES_LOAD],
        parameters: &[
            SYSCTL_D,
            Folders(
                &[
                    "/usr/local/lib/sysctl.d",
                    "/usr/lib/sysctl.d",
                    "/lib/sysctl.d",
                ],
                ".conf",
            ),
            SYSCTL_CONF,
        ],
        last_parameters: "/etc/sysctl.conf",
        ..OTHER
    },
];

/// Yocto without systemd. Each product has its own `ID`.
static YOCTO: Layout = Layout {
    sign: Some("/etc/init.d/populate-volatile.sh"),
    has_plain_runlevels: true,
    parameters: &[SYSCTL_CONF],
    last_parameters: "/etc/sysctl.conf",
    ..OTHER
};

/// The fallback for unknown systems: systemd's conventions, plus every other known location that
/// exists.
const OTHER: Layout = Layout {
    ids: &[],
    sign: None,
    settings: Settings::Files,
    root_keys: None,
    cron_tables: &[
        "/etc/crontabs",
        "/etc/cron/crontabs",
        "/var/spool/cron/crontabs",
        "/var/spool/cron",
    ],
    modules: &[MODULES_LOAD, MODULES_D, MODULES],
    // Include the folder in /etc, because a file there overrides a package's file of the same name.
    packaged_modules: &[Folders(
        &[
            "/etc/modules-load.d",
            "/usr/lib/modules-load.d",
            "/lib/modules-load.d",
        ],
        ".conf",
    )],
    unload: &["modprobe", "-r"],
    parameters: &[
        Folders(
            &[
                "/etc/sysctl.d",
                "/usr/local/lib/sysctl.d",
                "/usr/lib/sysctl.d",
                "/lib/sysctl.d",
            ],
            ".conf",
        ),
        SYSCTL_CONF,
    ],
    last_parameters: "/etc/sysctl.d/zz-ccm.conf",
    upgrade_list: None,
    module_packages: None,
    downloads_first: false,
    upgrade_refusal: None,
    has_plain_runlevels: false,
    runlevels: &[],
};
