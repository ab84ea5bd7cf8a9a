//! Reading all installed packages at once: from the database of the manager, or with one query.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::manager::{Found, Manager, Status, found, rpm_query};
use super::{Machine, call};
use crate::host::Host;
use crate::resource::known;

/// The versions of each package that is installed, at least in part.
pub(super) type Packages = BTreeMap<String, Vec<Found>>;

/// How to read all packages at once.
#[derive(Debug)]
pub(super) enum Database {
    /// Files with a paragraph for each package. The first that exists is read.
    File {
        paths: &'static [&'static str],
        /// What the lines with the name, the version, the architecture and the status start with.
        keys: [&'static str; 4],
        /// A directory with changes that are not in the file yet.
        journal: Option<&'static str>,
    },
    /// `rpm`, given all names of the manifest.
    Rpm,
}

/// The largest database that is read.
const LARGEST: u64 = 64 << 20;
/// Where distributions install their managers. A program elsewhere may have a database elsewhere.
const FOLDERS: [&str; 4] = ["/usr/bin/", "/bin/", "/sbin/", "/usr/sbin/"];

/// The versions of a package. `None` if only the manager itself can say.
pub(super) fn versions(
    name: &str,
    manager: &'static Manager,
    known: &known::Known,
    host: &dyn Host,
) -> Option<Vec<Found>> {
    let read = || manager.database.read(manager, known, host);
    let packages = known.packages.installed.get(manager.offer.name, host, read);
    let packages = (*packages).as_ref()?;
    match (packages.get(name), &manager.database) {
        (Some(versions), _) => Some(versions.clone()),
        // A name with an architecture, as `zsh:amd64`.
        (None, Database::File { .. }) if !name.contains(':') => Some(Vec::new()),
        _ => None,
    }
}

impl Database {
    fn read(&self, manager: &Manager, known: &known::Known, host: &dyn Host) -> Option<Packages> {
        match self {
            Self::File {
                paths,
                keys,
                journal,
            } => {
                let is_usual = |program: &String| {
                    let folder = FOLDERS
                        .iter()
                        .find_map(|folder| program.strip_prefix(folder));
                    folder.is_some_and(|name| !name.contains('/'))
                };
                let program = manager.installed.line.split(' ').next()?;
                host.find(program).filter(is_usual)?;
                let is_behind = |folder| host.list(folder).is_ok_and(|names| !names.is_empty());
                if journal.is_some_and(is_behind) {
                    return None;
                }
                let bytes = paths
                    .iter()
                    .find_map(|path| host.read_unfollowed(path, LARGEST).ok())?;
                Some(paragraphs(&String::from_utf8_lossy(&bytes), keys))
            }
            Self::Rpm => ask_rpm(manager, known, host),
        }
    }
}

/// Reads `Package: zsh` or `P:zsh` and what follows, up to an empty line.
fn paragraphs(text: &str, [name, version, arch, status]: &[&str; 4]) -> Packages {
    let mut packages = Packages::new();
    let mut current = ("", found("", "", "installed"));
    for line in text.lines().chain([""]) {
        if line.is_empty() {
            let (name, found) = core::mem::replace(&mut current, ("", found("", "", "installed")));
            if !name.is_empty() {
                packages.entry(name.into()).or_default().push(found);
            }
        } else if let Some(value) = line.strip_prefix(name) {
            current.0 = value.trim();
        } else if let Some(value) = line.strip_prefix(version) {
            current.1.version = value.trim().into();
        } else if let Some(value) = line.strip_prefix(arch) {
            current.1.arch = value.trim().into();
        } else if let Some(value) = line.strip_prefix(status).filter(|_| !status.is_empty()) {
            current.1.status = Status::read(value.rsplit(' ').next().unwrap_or_default());
        }
    }
    packages
}

/// Asks for all packages of the manifest. `None` for a single one, and if an answer is missing.
fn ask_rpm(manager: &Manager, known: &known::Known, host: &dyn Host) -> Option<Packages> {
    let names = known.names("package");
    if names.len() < 2 {
        return None;
    }
    let line = manager.installed.line.replace("<name>", &names.join(" "));
    let output = call(&line, "", "", Machine::Look(host)).ok()?;
    let text = String::from_utf8_lossy(&output.stdout);
    let mut packages = Packages::new();
    for line in text.lines() {
        if let Some((name, _)) = line.split_once('\t') {
            let versions = packages.entry(name.to_string()).or_default();
            versions.extend(rpm_query(name, line));
        }
    }
    for name in &names {
        if text.contains(&format!("package {name} is not installed")) {
            packages.entry(name.to_string()).or_default();
        }
    }
    Some(packages)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_paragraph_is_a_package_and_an_empty_line_ends_it() {
        let keys = ["Package: ", "Version: ", "Architecture: ", "Status: "];
        let text = "Package: zsh\nStatus: deinstall ok config-files\nArchitecture: amd64\nVersion: 5.9-4\nDescription: a\n .\n\nPackage: a";
        let packages = paragraphs(text, &keys);
        assert_eq!(packages["zsh"], [found("5.9-4", "amd64", "config-files")]);
        assert!(packages.contains_key("a"));
        let text = "C:Q1\nP:zsh\nV:5.9-r4\nA:x86_64\nF:bin\n\n";
        let packages = paragraphs(text, &["P:", "V:", "A:", ""]);
        assert_eq!(packages["zsh"], [found("5.9-r4", "x86_64", "installed")]);
    }
}
