//! The package managers: their commands, how to read their answers, and the order of their
//! versions.
//!
//! A package manager is a row of [`MANAGERS`]. In its command lines `<name>` and `<version>` stand
//! for those of the package.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cmp::Ordering;

use super::database::Database;
use super::lists::Lists;
use super::version;
use crate::resource::offer::Offer;

/// A package manager.
#[derive(Debug)]
pub struct Manager {
    /// Its name and the programs that it needs. The first of them makes the changes.
    pub offer: Offer,
    /// Lists the installed versions of a package.
    pub(super) installed: Query,
    /// Where all packages can be read at once.
    pub(super) database: Database,
    /// The lists of what its sources offer. `None` if it refreshes them by itself.
    pub(super) lists: Option<Lists>,
    /// Lists the versions that can be installed.
    pub(super) available: Query,
    /// Options of all commands that make changes. They follow the command word.
    pub(super) options: &'static str,
    /// Installs a package, or marks an installed dependency as wanted.
    pub(super) install: &'static str,
    /// Installs a given version. `None` if the manager can only install the newest one.
    pub(super) install_version: Option<&'static str>,
    /// Replaces a newer version by a given one.
    pub(super) downgrade: &'static str,
    /// Replaces an older version by the newest one, which is `<version>`.
    pub(super) upgrade: &'static str,
    /// Removes a package.
    pub(super) remove: &'static str,
    /// The file with the packages that were installed by name. The manager removes all others when
    /// no package needs them.
    pub(super) wanted: Option<&'static str>,
    /// Compares two versions. It is used to decide and to verify.
    pub(super) compare: fn(&str, &str) -> Ordering,
    /// Whether events have epoch and release beside the version, and not in it.
    pub(super) splits_version: bool,
}

impl PartialEq for Manager {
    fn eq(&self, other: &Self) -> bool {
        self.offer.name == other.offer.name
    }
}

/// A command that lists versions of a package.
#[derive(Debug)]
pub(super) struct Query {
    pub(super) line: &'static str,
    /// The exit code if there are none. All others except 0 are errors.
    pub(super) none: i32,
    /// Reads the versions of a package from the output.
    pub(super) read: fn(&str, &str) -> Vec<Found>,
}

/// A version of a package.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Found {
    /// The version, with epoch and release.
    pub(super) version: String,
    pub(super) arch: String,
    pub(super) status: Status,
}

/// How far a version is installed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Status {
    /// The version can be installed.
    Available,
    Installed,
    /// At most the configuration files of the package exist. Has the word of the manager.
    Removed(String),
    /// Some files of the package exist, and its programs may run. Has the word of the manager.
    Partial(String),
}

impl Status {
    /// Reads the word of a manager. Lists of available versions have none.
    pub(super) fn read(word: &str) -> Self {
        match word {
            "" => Self::Available,
            "installed" => Self::Installed,
            "config-files" | "not-installed" => Self::Removed(word.to_string()),
            _ => Self::Partial(word.to_string()),
        }
    }

    /// The word in events.
    pub(super) fn word(&self) -> &str {
        match self {
            Self::Available => "",
            Self::Installed => "installed",
            Self::Removed(word) | Self::Partial(word) => word,
        }
    }
}

/// The package managers. If several are installed, that of the distribution is used, or else the
/// first.
pub static MANAGERS: [Manager; 4] = [
    Manager {
        offer: Offer {
            name: "apt",
            needs: &["apt-get", "apt-cache", "dpkg-query"],
            home: &["debian", "ubuntu"],
        },
        installed: Query {
            line: r"dpkg-query -W -f=${Package}\t${Version}\t${Architecture}\t${db:Status-Status}\n <name>",
            none: 1,
            read: dpkg_query,
        },
        database: Database::File {
            paths: &["/var/lib/dpkg/status"],
            keys: ["Package: ", "Version: ", "Architecture: ", "Status: "],
            journal: Some("/var/lib/dpkg/updates"),
        },
        lists: Some(Lists {
            folder: "/var/lib/apt/lists",
            name: "_Packages",
            stamps: &[
                "/var/lib/apt/lists/partial",
                "/var/lib/apt/periodic/update-success-stamp",
            ],
        }),
        available: Query {
            line: "apt-cache policy <name>",
            none: 0,
            read: fields,
        },
        // Without the last option, apt reads an unknown name as a pattern and installs all matches.
        options: "-y -q -o DPkg::Options::=--force-confold -o DPkg::Lock::Timeout=60 -o APT::Cmd::Pattern-Only=true",
        install: "install <name>",
        install_version: Some("install --allow-downgrades <name>=<version>"),
        downgrade: "install --allow-downgrades <name>=<version>",
        upgrade: "install <name>=<version>",
        remove: "remove <name>",
        wanted: None,
        compare: version::dpkg,
        splits_version: false,
    },
    Manager {
        offer: Offer {
            name: "dnf",
            needs: &["dnf", "rpm"],
            home: &["fedora", "rhel", "centos"],
        },
        installed: Query {
            line: r"rpm -q <name> --queryformat %{NAME}\t%|EPOCH?{%{EPOCH}}:{0}|\t%{VERSION}\t%{RELEASE}\t%{ARCH}\n",
            none: 1,
            read: rpm_query,
        },
        database: Database::Rpm,
        lists: None,
        available: Query {
            line: r"dnf -q repoquery --upgrades --queryformat %{name}.%{arch}\n%{evr}\n <name>",
            none: 0,
            read: repoquery,
        },
        options: "-y",
        install: "install <name>",
        install_version: Some("install <name>-<version>"),
        downgrade: "downgrade <name>-<version>",
        upgrade: "upgrade <name>",
        remove: "remove <name>",
        wanted: None,
        compare: version::rpm,
        splits_version: true,
    },
    Manager {
        offer: Offer {
            name: "apk",
            needs: &["apk"],
            home: &["alpine"],
        },
        installed: Query {
            line: "apk list -I <name>",
            none: 0,
            read: apk_list,
        },
        database: Database::File {
            paths: &["/lib/apk/db/installed", "/usr/lib/apk/db/installed"],
            keys: ["P:", "V:", "A:", ""],
            journal: None,
        },
        lists: Some(Lists {
            folder: "/var/cache/apk",
            name: "APKINDEX",
            stamps: &[],
        }),
        available: Query {
            line: "apk policy <name>",
            none: 0,
            read: apk_policy,
        },
        options: "",
        install: "add <name>",
        install_version: Some("add <name>=<version>"),
        downgrade: "add <name>=<version>",
        upgrade: "add -u <name>",
        remove: "del <name>",
        wanted: Some("/etc/apk/world"),
        compare: version::apk,
        splits_version: false,
    },
    Manager {
        offer: Offer {
            name: "opkg",
            needs: &["opkg"],
            home: &["openwrt"],
        },
        installed: Query {
            line: "opkg status <name>",
            none: 0,
            read: fields,
        },
        database: Database::File {
            paths: &["/usr/lib/opkg/status", "/var/lib/opkg/status"],
            keys: ["Package: ", "Version: ", "Architecture: ", "Status: "],
            journal: None,
        },
        lists: Some(Lists {
            folder: "/var/opkg-lists",
            name: "",
            stamps: &[],
        }),
        available: Query {
            line: "opkg info <name>",
            none: 0,
            read: fields,
        },
        options: "",
        install: "install <name>",
        install_version: None,
        downgrade: "install <name>",
        upgrade: "install <name>",
        remove: "remove <name>",
        wanted: None,
        compare: version::dpkg,
        splits_version: false,
    },
];

impl Found {
    pub(super) fn is_installed(&self) -> bool {
        self.status == Status::Installed
    }

    /// Whether at most its configuration files exist.
    pub(super) fn is_removed(&self) -> bool {
        matches!(self.status, Status::Removed(_))
    }
}

pub(super) fn found(version: &str, arch: &str, status: &str) -> Found {
    Found {
        version: version.to_string(),
        arch: arch.to_string(),
        status: Status::read(status),
    }
}

/// Reads the words of each line as one version. Skips lines without one.
fn each_line(text: &str, read: &dyn Fn(&[&str]) -> Option<Found>) -> Vec<Found> {
    text.lines()
        .filter_map(|line| read(&line.split_whitespace().collect::<Vec<_>>()))
        .collect()
}

/// `zsh 5.9-4 amd64 installed`
fn dpkg_query(_: &str, text: &str) -> Vec<Found> {
    each_line(text, &|words| match words {
        [_, version, arch, status] => Some(found(version, arch, status)),
        // A purged package has neither a version nor an architecture.
        [_, status] => Some(found("", "", status)),
        _ => None,
    })
}

/// `zsh 0 5.8 9.el9 x86_64`
pub(super) fn rpm_query(_: &str, text: &str) -> Vec<Found> {
    each_line(text, &|words| match words {
        [_, epoch, version, release, arch] => Some(found(
            &format!("{epoch}:{version}-{release}"),
            arch,
            "installed",
        )),
        _ => None,
    })
}

/// `zsh.x86_64` and `5.8-9.el9` on separate lines, because `\n` is the only escape that dnf5 knows.
fn repoquery(name: &str, text: &str) -> Vec<Found> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let read = |pair: &[&str]| match pair {
        [id, version] => {
            // The name in the manifest can include the architecture.
            let rest = id.strip_prefix(name)?;
            let arch =
                Some(rest.strip_prefix('.').unwrap_or(rest)).filter(|arch| !arch.contains('.'))?;
            // A missing epoch counts as 0.
            let version = if version.contains(':') {
                version.to_string()
            } else {
                format!("0:{version}")
            };
            Some(found(&version, arch, ""))
        }
        _ => None,
    };
    words.windows(2).filter_map(read).collect()
}

/// `zsh-5.9-r4 x86_64 {zsh} (MIT) [installed]`; `zsh-doc-5.9-r4` is another package.
fn apk_list(name: &str, text: &str) -> Vec<Found> {
    each_line(text, &|words| match words {
        [id, arch, ..] => {
            let version = id.strip_prefix(name)?.strip_prefix('-')?;
            version
                .starts_with(|first: char| first.is_ascii_digit())
                .then(|| found(version, arch, "installed"))
        }
        _ => None,
    })
}

/// Each version has a line, with its sources below it. A source with a tag (`@edge`) does not
/// count, since its packages are only installed by `name@edge`.
fn apk_policy(_: &str, text: &str) -> Vec<Found> {
    let mut offers = Vec::new();
    let mut version = "";
    for line in text.lines() {
        match line.strip_prefix("    ") {
            Some(source) if !source.starts_with('@') => offers.push(found(version, "", "")),
            Some(_) => {}
            None => version = line.trim().trim_end_matches(':'),
        }
    }
    offers
}

/// `Version: 5.9-4`, followed by lines such as `Architecture: amd64`. apt-cache prints `Candidate`
/// instead.
fn fields(_: &str, text: &str) -> Vec<Found> {
    let mut all: Vec<Found> = Vec::new();
    for (key, value) in text.lines().filter_map(|line| line.split_once(": ")) {
        match (key, all.last_mut()) {
            ("Version", _) => all.push(found(value, "", "")),
            ("  Candidate", _) if value != "(none)" => all.push(found(value, "", "")),
            ("Architecture", Some(last)) => last.arch = value.into(),
            ("Status", Some(last)) => {
                last.status = Status::read(value.rsplit(' ').next().unwrap_or(""));
            }
            _ => {}
        }
    }
    all
}
