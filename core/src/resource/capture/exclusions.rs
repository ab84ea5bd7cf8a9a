//! The paths that a capture leaves out, because another machine must not get them.

use crate::text::wildcard;

/// A kind of such paths.
pub(super) struct Exclusion {
    /// Patterns separated by spaces, in which `*` matches any text.
    patterns: &'static str,
    /// A phrase that follows the path.
    pub(super) reason: &'static str,
    pub(super) if_named: IfNamed,
}

/// What happens if the user names such a path itself.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IfNamed {
    Refuse,
    Warn,
    Capture,
}

impl Exclusion {
    pub(super) fn of(path: &str) -> Option<&'static Self> {
        let matches = |pattern| wildcard::matches(pattern, path);
        ALL.iter()
            .find(|kind| kind.patterns.split(' ').any(matches))
    }
}

/// How a database of SQLite starts.
pub(super) const SQLITE: &[u8] = b"SQLite format 3\0";

static ALL: [Exclusion; 7] = [
    Exclusion {
        patterns: "/etc/passwd /etc/passwd- /etc/passwd.* /etc/passwd~ /etc/shadow /etc/shadow- \
                   /etc/shadow.* /etc/shadow~ /etc/group /etc/group- /etc/group.* \
                   /etc/group~ /etc/gshadow* /etc/subuid* /etc/subgid* /etc/.pwd.lock \
                   /etc/security/opasswd* /var/backups/passwd.* /var/backups/group.* \
                   /var/backups/*shadow.*",
        reason: "belongs to the accounts: use user#NAME",
        if_named: IfNamed::Refuse,
    },
    Exclusion {
        patterns: "/etc/machine-id /var/lib/dbus/machine-id */ssh/ssh_host_* */dropbear_*_host_key* \
                   /etc/uhttpd.key /etc/uhttpd.crt /etc/urandom.seed /var/lib/*/random-seed \
                   /etc/board.json */choria/ccm/identity",
        reason: "identifies this machine",
        if_named: IfNamed::Refuse,
    },
    Exclusion {
        patterns: "/var/lib/ccm /var/lib/ccm/* /var/lib/ccm-0* /etc/ccm-state* /etc/ccm-undo* \
                   */.local/state/ccm */.local/state/ccm/*",
        reason: "is the state of ccm",
        if_named: IfNamed::Refuse,
    },
    Exclusion {
        patterns: "/proc /proc/* /sys /sys/*",
        reason: "belongs to the running kernel",
        if_named: IfNamed::Refuse,
    },
    Exclusion {
        patterns: "/etc/fstab /etc/crypttab /etc/config/fstab /boot/*cmdline.txt /boot/*Env.txt",
        reason: "names the disks of this machine",
        if_named: IfNamed::Warn,
    },
    Exclusion {
        patterns: "*/.git",
        reason: "belongs to git",
        if_named: IfNamed::Capture,
    },
    Exclusion {
        patterns: "*~ *-opkg *.apk-new *.dpkg-old *.dpkg-new *.dpkg-dist *.dpkg-bak *.ucf-old \
                   *.ucf-new *.ucf-dist *.rpmnew *.rpmsave *.rpmorig *.pacnew *.pacsave",
        reason: "is a leftover of an editor or a package",
        if_named: IfNamed::Capture,
    },
];
