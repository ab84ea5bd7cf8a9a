//! How each package manager is made to work in a directory.

/// A package manager. `ROOT` is replaced by the directory that it installs into.
pub struct Manager {
    pub name: &'static str,
    /// Its programs, and the options that make each of them use that directory.
    pub programs: &'static [(&'static str, &'static str)],
    pub folders: &'static [&'static str],
    pub files: &'static [(&'static str, &'static str)],
    /// The file name of a package is `ccm-VERSION`, revision, ending; `arch` is the manager's name
    /// of x86_64.
    pub ending: &'static str,
    pub arch: &'static str,
    pub revision: &'static str,
    pub install: &'static str,
    pub list: &'static str,
    pub remove: &'static str,
    /// The command that indexes the packages, if it cannot read the format of Debian's index.
    /// `FILES` at its end is replaced by the packages.
    pub index: Option<&'static str>,
    pub update: &'static str,
    /// It can install another version than the newest.
    pub chooses: bool,
}

const APT: &str = "-o Dir=ROOT -o Dir::State::status=ROOT/var/lib/dpkg/status -o APT::Sandbox::User=root \
                   -o Dpkg::Options::=--root=ROOT -o Dpkg::Options::=--force-not-root -o Dpkg::Options::=--log=/dev/null \
                   -o Dpkg::Options::=--force-script-chrootless";

pub const MANAGERS: &[Manager] = &[
    Manager {
        name: "apt",
        programs: &[
            (
                "dpkg",
                "--root=ROOT --force-not-root --force-script-chrootless --log=/dev/null",
            ),
            ("dpkg-query", "--admindir=ROOT/var/lib/dpkg"),
            ("apt-get", APT),
            ("apt-cache", APT),
        ],
        folders: &[
            "etc/apt/apt.conf.d",
            "etc/apt/preferences.d",
            "var/cache/apt/archives/partial",
            "var/lib/apt/lists/partial",
            "var/lib/dpkg/info",
            "var/lib/dpkg/updates",
            "var/log/apt",
        ],
        files: &[
            (
                "etc/apt/sources.list",
                "deb [trusted=yes] file:ROOT/source ./\n",
            ),
            ("var/lib/dpkg/available", ""),
            ("var/lib/dpkg/status", ""),
        ],
        ending: ".deb",
        arch: "amd64",
        revision: "",
        install: "dpkg --install",
        list: "dpkg --listfiles ccm",
        remove: "dpkg --purge ccm",
        index: None,
        update: "apt-get update",
        chooses: true,
    },
    Manager {
        name: "dnf",
        programs: &[
            (
                "dnf",
                // Plugins would come from this machine.
                "--installroot=ROOT --releasever=1 --setopt=reposdir=ROOT/etc/yum.repos.d \
                 --setopt=module_platform_id=platform:none --noplugins",
            ),
            ("rpm", "--root=ROOT"),
            ("createrepo_c", "--quiet"),
            ("rpmbuild", ""),
        ],
        folders: &["etc/yum.repos.d"],
        files: &[(
            "etc/yum.repos.d/ours.repo",
            "[ours]\nname=ours\nbaseurl=file://ROOT/source\ngpgcheck=0\nmetadata_expire=0\n",
        )],
        ending: ".rpm",
        arch: "x86_64",
        revision: "-1",
        install: "dnf install -y",
        list: "rpm -ql ccm",
        remove: "dnf remove -y ccm",
        index: Some("createrepo_c ROOT/source"),
        update: "dnf makecache",
        chooses: true,
    },
    Manager {
        name: "opkg",
        programs: &[("opkg", "-f ROOT/etc/opkg.conf -o ROOT")],
        folders: &["etc", "tmp", "var/lock", "usr/lib/opkg"],
        files: &[(
            "etc/opkg.conf",
            "dest root /\narch all 1\narch x86_64 10\nlists_dir ext /tmp/lists\nsrc ours file://ROOT/source\n",
        )],
        ending: ".ipk",
        arch: "x86_64",
        revision: "",
        install: "opkg install",
        list: "opkg files ccm",
        remove: "opkg remove ccm",
        index: None,
        update: "opkg update",
        chooses: false,
    },
    Manager {
        name: "apk",
        programs: &[(
            "apk",
            // The directory has no shell for scripts, and only some commands know `--no-scripts`.
            "--arch x86_64 --no-network --allow-untrusted --root ROOT \
             $(for word; do case $word in add | del | upgrade | fix) echo --no-scripts; esac; done)",
        )],
        folders: &["etc/apk"],
        files: &[("etc/apk/repositories", "ROOT/source\n")],
        ending: ".apk",
        arch: "x86_64",
        revision: "-r0",
        install: "apk add --initdb --force-non-repository",
        list: "apk info -L ccm",
        remove: "apk del ccm",
        index: Some("apk index --output ROOT/source/x86_64/APKINDEX.tar.gz FILES"),
        update: "apk update",
        chooses: true,
    },
];
