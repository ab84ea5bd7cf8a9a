//! The service of the agent in packages: its files, and the scripts that restart it after an
//! upgrade and stop it on removal. Nothing starts it unasked.

use super::archive::Entry;

/// What a package has for one init system.
pub struct Service {
    /// Paths, modes and texts.
    files: &'static [(&'static str, u32, &'static str)],
    /// The shell functions that the scripts call.
    functions: &'static str,
}

/// The scripts of a package manager, and the function that each of them calls.
type Hooks = [(&'static str, &'static str)];

pub const DPKG: &Hooks = &[
    ("postinst", "after_install"),
    ("prerm", "before_removal"),
    ("postrm", "after_removal"),
];
pub const OPKG: &Hooks = &[("postinst", "after_install"), ("prerm", "before_removal")];
/// After a sysupgrade, the agent runs although apk no longer knows the package.
pub const APK: &Hooks = &[
    (".post-install", "after_install"),
    (".post-upgrade", "after_install"),
    (".pre-deinstall", "before_removal"),
];

pub const SYSTEMD: Service = Service {
    files: &[(
        "usr/lib/systemd/system/ccm-agent.service",
        0o644,
        include_str!("../../../examples/agent/ccm-agent.service"),
    )],
    functions: include_str!("../../../cross/package/systemd.sh"),
};

pub const OPENRC: Service = Service {
    files: &[(
        "etc/init.d/ccm-agent",
        0o755,
        include_str!("../../../examples/agent/ccm-agent.openrc"),
    )],
    functions: include_str!("../../../cross/package/openrc.sh"),
};

pub const PROCD: Service = Service {
    files: &[
        (
            "etc/init.d/ccm-agent",
            0o755,
            include_str!("../../../examples/agent/ccm-agent.procd"),
        ),
        (
            "lib/upgrade/keep.d/ccm",
            0o644,
            include_str!("../../../cross/package/keep"),
        ),
    ],
    functions: include_str!("../../../cross/package/procd.sh"),
};

const COMMON: &str = include_str!("../../../cross/package/common.sh");

impl Service {
    pub fn files(&self) -> Vec<Entry> {
        let file = |&(path, mode, text)| Entry::new(path, mode, text);
        self.files.iter().map(file).collect()
    }

    pub fn scripts(&self, hooks: &Hooks) -> Vec<Entry> {
        let script = |&(name, function)| {
            let text = format!("{COMMON}\n{}\n{function} \"$@\"\nexit 0\n", self.functions);
            Entry::new(name, 0o755, text)
        };
        hooks.iter().map(script).collect()
    }
}
