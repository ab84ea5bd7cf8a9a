//! The package managers: their commands, how to read their answers, and the order of their
//! versions.
//!
//! A package manager is a row of [`MANAGERS`]. In its command lines `<name>` and `<version>`
//! stand for those of the package.

use alloc::vec::Vec;
use core::cmp::Ordering;

use super::answers::{self, Found, apk_list, apk_policy, dpkg_query, fields, repoquery, rpm_query};
use super::call::Patience;
use super::database::{self, Database};
use super::dependants::Queries;
use super::hold::{Holds, Record};
use super::lists::Lists;
use super::marks::Marks;
use super::replacement::Cache;
use super::source::{Files, Method};
use super::unreached;
use super::upgrade::Upgrades;
use super::{steps, version};
use crate::resource::provider::ProviderInfo;

/// A package manager.
#[derive(Debug)]
pub(crate) struct Manager {
    /// The manager's name and required programs. The first program is the one that makes changes.
    pub info: ProviderInfo,
    /// Lists the installed versions of a package.
    pub(super) installed: Query,
    /// Where all packages can be read at once.
    pub(super) database: Database,
    /// The manager's package lists. `None` if it refreshes them by itself.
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
    /// Removes a package with its configuration files. `None` if the manager cannot do that.
    pub(super) purge: Option<Purge>,
    /// Completes a package whose installation has failed, if `install` does not.
    pub(super) repair: Option<&'static str>,
    /// Fetches the package lists. Here `<version>` is their maximum age in seconds.
    pub(super) update: &'static str,
    /// Lists the versions of a package that is not installed, if `available` does not.
    pub(super) search: Option<&'static str>,
    /// The option for recommended packages, without its value.
    pub(super) recommends: Option<&'static str>,
    /// Simulates a removal. `None` if the manager never removes dependants.
    pub(super) simulate: Option<&'static str>,
    /// Queries about dependent packages. `None` if the manager never removes any.
    pub(super) dependants: Option<Queries>,
    /// The option that stops an installation before it removes anything.
    pub(super) no_remove: Option<&'static str>,
    /// The argument that keeps another package at its version during an installation.
    pub(super) keep: Option<&'static str>,
    /// Reads the names of removed packages from the output of a transaction.
    pub(super) removed: fn(&str) -> Vec<&str>,
    /// How the manager records manually installed packages. `None` if it has no command to change
    /// that record.
    pub(super) marks: Option<Marks>,
    pub(super) holds: Holds,
    pub(super) files: Files,
    /// How the manager downloads packages for a later installation, if ccm needs that.
    pub(super) cache: Option<Cache>,
    /// How the manager upgrades all packages and removes unneeded ones, or why ccm refuses that.
    pub(super) upgrades: Result<Upgrades, &'static str>,
    /// Whether this manager's packages ask their questions through debconf.
    pub(super) has_debconf: bool,
    /// The timeout and retry options for an unresponsive mirror, if the manager has any.
    pub(super) patience: Option<Patience>,
    /// Compares two versions, both when choosing an action and when verifying its result.
    pub(super) compare: fn(&str, &str) -> Ordering,
    /// Whether events report the epoch and release as separate fields.
    pub(super) splits_version: bool,
}

impl Manager {
    /// The program that makes the changes.
    pub(super) fn program(&self) -> &'static str {
        self.info.needs.first().copied().unwrap_or_default()
    }
}

/// A command that removes configuration files.
#[derive(Debug)]
pub(super) enum Purge {
    InsteadOfRemove(&'static str),
    AfterRemove(&'static str),
}

impl PartialEq for Manager {
    fn eq(&self, other: &Self) -> bool {
        self.info.name == other.info.name
    }
}

/// A command that lists versions of a package.
#[derive(Debug)]
pub(super) struct Query {
    pub(super) line: &'static str,
    /// The exit code if there are no versions. All other codes except 0 are errors.
    pub(super) none: i32,
    /// Reads the versions of a package from the output.
    pub(super) read: fn(&str, &str) -> Vec<Found>,
}

/// The supported package managers. If several are installed, the distribution's own is used, or
/// else the first in this list.
pub(super) static MANAGERS: &[Manager] = &[APT, DNF, APK, OPKG];

const APT: Manager = Manager {
    info: ProviderInfo {
        name: "apt",
        needs: &["apt-get", "apt-cache", "dpkg-query"],
        home: &["debian", "ubuntu"],
    },
    installed: Query {
        line: r"dpkg-query -W -f=${Package}\t${Version}\t${Architecture}\t${db:Status-Status}\t${db:Status-Want}\n <name>",
        none: 1,
        read: dpkg_query,
    },
    database: Database::File {
        paths: &["/var/lib/dpkg/status"],
        keys: &database::WORDS,
        journal: Some("/var/lib/dpkg/updates"),
    },
    lists: Some(Lists {
        folders: &["/var/lib/apt/lists"],
        name: "_Packages",
        sources: &[
            "/etc/apt/sources.list",
            "/etc/apt/sources.list.d",
            "/etc/apt/keyrings",
            "/etc/apt/trusted.gpg.d",
            database::ARCHITECTURES,
        ],
        stamps: &["/var/lib/apt/periodic/update-success-stamp"],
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
    purge: Some(Purge::AfterRemove("purge <name>")),
    repair: None,
    update: "apt-get update",
    search: None,
    recommends: Some("-oAPT::Install-Recommends="),
    simulate: Some("apt-get -s remove -q=1 -o APT::Cmd::Pattern-Only=true <name>"),
    dependants: Some(Queries {
        manual: "apt-mark showmanual <name>",
        installed: "dpkg-query -s <name>",
        offered: "apt-cache show --no-all-versions -o APT::Cmd::Pattern-Only=true <name>",
        file: "dpkg-deb -f <name>",
    }),
    no_remove: Some("--no-remove"),
    keep: Some("<name>=<version>"),
    removed: answers::apt_removed,
    marks: Some(Marks::Apt),
    holds: Holds {
        record: Record::Database,
        hold: "apt-mark hold <name>",
        release: "apt-mark unhold <name>",
    },
    files: Files {
        ending: ".deb",
        describe: &["dpkg-deb -f <name> Package Version"],
        install: "install --allow-downgrades <name>",
        reinstall: "install --allow-downgrades --reinstall <name>",
        installed: |text| answers::names_after(text, "Unpacking "),
        method: Method::Archives,
    },
    cache: None,
    // Allow downgrades, since an apt preference (pin) may require one. The default solver
    // of apt 3.3 silently keeps back an upgrade that conflicts with a manually installed package.
    upgrades: Ok(Upgrades {
        all: "dist-upgrade --allow-downgrades -o APT::Solver=internal",
        careful: Some("upgrade --with-new-pkgs --allow-downgrades -o APT::Solver=internal"),
        autoremove: Some("autoremove"),
        with_autoremove: Some("--autoremove"),
        simulate: "-s -q=1 -o APT::Cmd::Pattern-Only=true",
        read: steps::of_apt,
        is_unreached: unreached::by_apt,
        keep: "<name>=<version>",
        reject: "<name>-",
        spare: "-oAPT::NeverAutoRemove::=^<pattern>$",
    }),
    has_debconf: true,
    patience: Some(Patience {
        options: "-o Acquire::http::Timeout=<seconds> -o Acquire::Retries=<attempts>",
        usual_attempts: 4,
        uncounted: 1,
    }),
    compare: version::dpkg,
    splits_version: false,
};

/// The format that makes rpm print the fields of a control file.
macro_rules! rpm_control {
    () => {
        r"Package:%{NAME}\nVersion:%{EVR}\nDescription:%{SUMMARY}\nProvides:[%{PROVIDENEVRS},]\nConflicts:[%{CONFLICTNEVRS},][%{OBSOLETENEVRS},]\n"
    };
}

const DNF: Manager = Manager {
    info: ProviderInfo {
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
    purge: None,
    repair: None,
    update: "dnf makecache -y --setopt=*.metadata_expire=<version>",
    search: Some(
        r"dnf -q repoquery --setopt=*.skip_if_unavailable=0 --queryformat %{name}.%{arch}\n%{evr}\n <name>",
    ),
    recommends: Some("--setopt=install_weak_deps="),
    simulate: Some("dnf --assumeno remove --setopt=clean_requirements_on_remove=0 <name>"),
    dependants: Some(Queries {
        manual: r"dnf -q repoquery --disablerepo=* --userinstalled --queryformat %{name}\n <name>",
        installed: concat!("rpm -q <name> --queryformat ", rpm_control!()),
        offered: r"dnf -q repoquery --latest-limit=1 --queryformat Package:%{name}\nVersion:%{evr}\nProvides:%{provides}\nConflicts:%{conflicts}\n%{obsoletes}\n <name>",
        file: concat!(
            "rpm -qp <name> --nosignature --queryformat ",
            rpm_control!()
        ),
    }),
    no_remove: None,
    keep: Some("--exclude=<name>"),
    removed: answers::dnf_removed,
    marks: Some(Marks::Dnf),
    holds: Holds {
        record: Record::VersionLock,
        hold: "dnf --disablerepo=* versionlock add <name>",
        release: "dnf --disablerepo=* versionlock delete <name>",
    },
    files: Files {
        ending: ".rpm",
        describe: &[
            r"rpm -qp <name> --nosignature --queryformat Package:%{NAME}\nVersion:%{EPOCHNUM}:%{VERSION}-%{RELEASE}\n",
        ],
        install: "install <name>",
        reinstall: "reinstall <name>",
        installed: |text| steps::arriving(&steps::of_dnf(text)),
        method: Method::Offline {
            options: "--disablerepo=*",
            recommended: Some("rpm -qp <name> --nosignature --recommends"),
        },
    },
    cache: None,
    // Disable `best`, which would let one package that cannot be upgraded block all others.
    upgrades: Ok(Upgrades {
        all: "upgrade --setopt=best=0",
        careful: None,
        autoremove: Some("autoremove"),
        with_autoremove: None,
        simulate: "--assumeno",
        read: steps::of_dnf,
        is_unreached: unreached::by_dnf,
        keep: "--exclude=<name>",
        reject: "--exclude=<name>",
        spare: "--exclude=<name>",
    }),
    has_debconf: false,
    patience: Some(Patience {
        options: "--setopt=timeout=<seconds> --setopt=retries=<attempts>",
        usual_attempts: 10,
        uncounted: 0,
    }),
    compare: version::rpm,
    splits_version: true,
};

const APK: Manager = Manager {
    info: ProviderInfo {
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
        keys: &database::LETTERS,
        journal: None,
    },
    lists: Some(Lists {
        folders: &["/etc/apk/cache", "/var/cache/apk"],
        name: "APKINDEX",
        sources: &["/etc/apk/repositories", "/etc/apk/repositories.d"],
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
    purge: Some(Purge::InsteadOfRemove("del --purge <name>")),
    repair: Some("fix <name>"),
    update: "apk update",
    search: None,
    recommends: None,
    simulate: None,
    dependants: None,
    no_remove: None,
    keep: None,
    removed: |text| answers::words_after(text, ") Purging "),
    marks: Some(Marks::World),
    holds: Holds {
        record: Record::World,
        hold: "apk add <name>=<version>",
        release: "apk add <name>",
    },
    files: Files {
        ending: ".apk",
        describe: &["tar -xzOf <name> .PKGINFO", "apk adbdump <name>"],
        install: "add --force-non-repository <name>",
        reinstall: "add --force-non-repository <name>",
        installed: |text| steps::arriving(&steps::of_apk(text)),
        method: Method::Offline {
            // Stay offline, or `--allow-untrusted` would also apply to downloaded packages.
            options: "--allow-untrusted --no-network",
            recommended: None,
        },
    },
    // The cache directory has its own package lists, so they are updated first.
    cache: Some(Cache {
        option: "--cache-dir",
        download: &["apk update", "apk cache download <name>"],
        without: "!<name>",
    }),
    upgrades: Ok(Upgrades {
        all: "upgrade",
        careful: None,
        autoremove: None,
        with_autoremove: None,
        simulate: "--simulate",
        read: steps::of_apk,
        is_unreached: unreached::by_apk,
        keep: "--ignore <name>",
        reject: "",
        spare: "",
    }),
    has_debconf: false,
    patience: None,
    compare: version::apk,
    splits_version: false,
};

const OPKG: Manager = Manager {
    info: ProviderInfo {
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
        keys: &database::WORDS,
        journal: None,
    },
    lists: Some(Lists {
        folders: &["/var/opkg-lists", "/var/lib/opkg/lists"],
        name: "",
        sources: &["/etc/opkg.conf", "/etc/opkg"],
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
    purge: None,
    repair: None,
    update: "opkg update",
    search: None,
    recommends: None,
    simulate: None,
    dependants: None,
    no_remove: None,
    keep: None,
    removed: |text| answers::words_after(text, "Removing package "),
    marks: None,
    holds: Holds {
        record: Record::Database,
        hold: "opkg flag hold <name>",
        release: "opkg flag user <name>",
    },
    files: Files {
        ending: ".ipk",
        describe: &[
            "tar -xzOf <name> ./control.tar.gz | tar -xzOf - ./control",
            "tar -xzOf <name> control.tar.gz | tar -xzOf - ./control",
            "tar -xzOf <name> control.tar.gz | tar -xzOf - control",
            "ar p <name> control.tar.gz | tar -xzOf - ./control",
        ],
        install: "install --force-downgrade <name>",
        // The other build is removed first, since `--force-reinstall` keeps its dependencies.
        reinstall: "install --force-downgrade <name>",
        installed: |text| answers::names_after(text, "Configuring "),
        method: Method::Feeds,
    },
    cache: Some(Cache {
        option: "--cache",
        download: &["opkg install --download-only <name>"],
        without: "--force-depends",
    }),
    upgrades: Err(
        "opkg supports neither \"*\" nor autoremove: OpenWrt advises against upgrading all \
         packages, which can fill the flash or break the boot. Name the packages, or use sysupgrade",
    ),
    has_debconf: false,
    patience: None,
    compare: version::dpkg,
    splits_version: false,
};
