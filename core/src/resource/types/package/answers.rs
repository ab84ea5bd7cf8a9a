//! Reads what the package managers print: versions, and the packages that a transaction removes.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

/// A version of a package.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Found {
    /// The name as the manager prints it. For apt it includes a foreign architecture.
    pub(super) name: String,
    /// The version, with epoch and release.
    pub(super) version: String,
    pub(super) arch: String,
    pub(super) status: Status,
    /// Whether the database has a hold on the package.
    pub(super) is_held: bool,
}

/// The installation status of a package version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Status {
    /// The version can be installed.
    Available,
    Installed,
    /// The package is removed, though configuration files may remain. Holds the package manager's
    /// status string.
    Removed(String),
    /// Some files of the package exist, and its programs may run. Holds the manager's own word for
    /// the status.
    Partial(String),
}

impl Status {
    /// Parses a manager's status word. Lists of available versions have no status.
    pub(super) fn read(word: &str) -> Self {
        match word {
            "" => Self::Available,
            // Pending triggers count as installed: the next run of dpkg processes them.
            "installed" | "triggers-pending" | "triggers-awaited" => Self::Installed,
            "config-files" | "not-installed" => Self::Removed(word.to_string()),
            _ => Self::Partial(word.to_string()),
        }
    }

    /// The status string reported in events.
    pub(super) fn word(&self) -> &str {
        match self {
            Self::Available => "",
            Self::Installed => "installed",
            Self::Removed(word) | Self::Partial(word) => word,
        }
    }
}

impl Found {
    /// Sets the status and hold from a status field, such as dpkg's `hold ok installed` or opkg's
    /// `install hold,user installed`.
    pub(super) fn set_status(&mut self, words: &str) {
        self.status = Status::read(words.rsplit(' ').next().unwrap_or_default());
        self.is_held = words.contains("hold");
    }

    pub(super) fn is_partial(&self) -> bool {
        matches!(self.status, Status::Partial(_))
    }

    pub(super) fn is_installed(&self) -> bool {
        self.status == Status::Installed
    }

    /// Whether the package is removed, though configuration files may remain.
    pub(super) fn is_removed(&self) -> bool {
        matches!(self.status, Status::Removed(_))
    }
}

pub(super) fn found(version: &str, arch: &str, status: &str) -> Found {
    Found {
        version: version.to_string(),
        arch: arch.to_string(),
        status: Status::read(status),
        name: String::new(),
        is_held: false,
    }
}

/// Splits each line into words and parses them with `read`, skipping lines that it rejects.
fn each_line(text: &str, read: &dyn Fn(&[&str]) -> Option<Found>) -> Vec<Found> {
    text.lines()
        .filter_map(|line| read(&line.split_whitespace().collect::<Vec<_>>()))
        .collect()
}

/// Parses `zsh 5.9-4 amd64 installed hold`.
pub(super) fn dpkg_query(_: &str, text: &str) -> Vec<Found> {
    each_line(text, &|words| match words {
        [_, version, arch, status, want @ ..] => Some(Found {
            is_held: want == ["hold"],
            ..found(version, arch, status)
        }),
        // A purged package has neither a version nor an architecture.
        [_, status, ..] => Some(found("", "", status)),
        _ => None,
    })
}

/// Parses `zsh 0 5.8 9.el9 x86_64`.
pub(super) fn rpm_query(_: &str, text: &str) -> Vec<Found> {
    each_line(text, &|words| match words {
        [name, epoch, version, release, arch] => Some(Found {
            name: name.to_string(),
            ..found(&format!("{epoch}:{version}-{release}"), arch, "installed")
        }),
        _ => None,
    })
}

/// Parses `zsh.x86_64` and `5.8-9.el9` on separate lines, because `\n` is the only escape that dnf5
/// knows.
pub(super) fn repoquery(name: &str, text: &str) -> Vec<Found> {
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

/// Parses `zsh-5.9-r4 x86_64 {zsh} (MIT) [installed]`; `zsh-doc-5.9-r4` is another package.
pub(super) fn apk_list(name: &str, text: &str) -> Vec<Found> {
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

/// Parses `apk policy`, which lists each version followed by its repositories. A tagged repository
/// (`@edge`) is used only for `name@edge`, and then wins over the others.
pub(super) fn apk_policy(name: &str, text: &str) -> Vec<Found> {
    let (_, tag) = super::names::split_tag(name);
    let (mut offers, mut tagged) = (Vec::new(), Vec::new());
    let mut version = "";
    for line in text.lines() {
        match line
            .strip_prefix("    ")
            .and_then(|source| source.split(' ').next())
        {
            Some(word) if !word.starts_with('@') => offers.push(found(version, "", "")),
            Some(word) if word == tag => tagged.push(found(version, "", "")),
            Some(_) => {}
            None => version = line.trim().trim_end_matches(':'),
        }
    }
    if tagged.is_empty() { offers } else { tagged }
}

/// Parses `Version: 5.9-4`, followed by lines such as `Architecture: amd64`. apt-cache prints
/// `Candidate` instead.
pub(super) fn fields(_: &str, text: &str) -> Vec<Found> {
    let mut all: Vec<Found> = Vec::new();
    for (key, value) in text.lines().filter_map(|line| line.split_once(": ")) {
        match (key, all.last_mut()) {
            ("Version", _) => all.push(found(value, "", "")),
            ("  Candidate", _) if value != "(none)" => all.push(found(value, "", "")),
            ("Architecture", Some(last)) => last.arch = value.into(),
            ("Status", Some(last)) => last.set_status(value),
            _ => {}
        }
    }
    all
}

/// Returns the indented lines under every heading that starts with `heading`.
fn sections<'a>(text: &'a str, heading: &str) -> Vec<&'a str> {
    let mut lines = Vec::new();
    let mut is_inside = false;
    for line in text.lines() {
        match line.strip_prefix(' ') {
            Some(entry) if is_inside => lines.push(entry),
            Some(_) => {}
            None => is_inside = line.starts_with(heading),
        }
    }
    lines
}

/// Returns the word that follows `before` in each line that contains it.
pub(super) fn words_after<'a>(text: &'a str, before: &str) -> Vec<&'a str> {
    let word = |line: &'a str| line.split_once(before)?.1.split_whitespace().next();
    text.lines().filter_map(word).collect()
}

/// As [`words_after`], for names of packages, which may end a sentence.
pub(super) fn names_after(text: &str, before: &str) -> Vec<String> {
    let words = words_after(text, before).into_iter();
    let names = words.map(|word| word.trim_end_matches('.').into());
    names.collect()
}

pub(super) fn apt_removed(text: &str) -> Vec<&str> {
    apt_names(text, "The following packages will be REMOVED")
}

pub(super) fn apt_new(text: &str) -> Vec<&str> {
    apt_names(text, "The following NEW packages")
}

/// Parses `zsh* zsh-common (5.9-4)`; stars and versions depend on the configuration of apt.
fn apt_names<'a>(text: &'a str, heading: &str) -> Vec<&'a str> {
    let lines = sections(text, heading);
    let words = lines.into_iter().flat_map(str::split_whitespace);
    let names = words.filter(|word| !word.starts_with('('));
    names.map(|name| name.trim_end_matches('*')).collect()
}

/// Parses the packages that dnf removes: the first column of its "Removing" table, whose rows wrap
/// after a long name, and obsoleted packages.
pub(super) fn dnf_removed(text: &str) -> Vec<&str> {
    let rows = sections(text, "Removing").into_iter();
    let names = rows.filter_map(|row| row.split(' ').next().filter(|name| !name.is_empty()));
    let (mut names, mut new): (Vec<&str>, _) = (names.collect(), "");
    for line in text.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        match words[..] {
            [name, ..] if !line.starts_with("  ") => new = name,
            // dnf 4: `replacing  zsh.x86_64 5.8-9`
            ["replacing", id, _] => names.extend(id.rsplit_once('.').map(|(name, _)| name)),
            // dnf 5 has more columns, and also lists the old version of an upgrade.
            ["replacing", name, ..] if name != new => names.push(name),
            _ => {}
        }
    }
    names
}
