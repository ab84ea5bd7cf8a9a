//! An index of installed packages, built from the package manager's database or from query output.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{OnceCell, RefCell};

use super::PackageCache;
use super::answers::{Found, Status, found, rpm_query, words_after};
use super::call::{ask, failed};
use super::manager::{Manager, Query};
use super::questions::Questions;
use crate::error::Result;
use crate::host::{Host, Output};
use crate::resource::system::optional::{list_optional, read_optional};
use crate::value::NameMap;

/// How to read all packages at once.
#[derive(Debug)]
pub(super) enum Database {
    /// Files with a paragraph for each package. The first that exists is read.
    File {
        paths: &'static [&'static str],
        keys: &'static Keys,
        /// A directory with changes that are not in the file yet. Only dpkg has one.
        journal: Option<&'static str>,
    },
    /// A single `rpm` query for all package names in the manifest.
    Rpm,
}

/// The keys of name, version, architecture, status, provided names and replaced names.
pub(super) type Keys = [&'static str; 6];

/// The state of a manager's packages, valid until the next command that makes changes.
#[derive(Debug)]
pub(super) struct Snapshot {
    pub(super) manager: &'static Manager,
    /// The value of [`crate::host::Processes::runs`] when the snapshot was taken.
    pub(super) runs: u64,
    /// Whether this is the distribution's own package manager, with its database in the standard
    /// location.
    pub(super) is_usual: bool,
    /// Whether all packages were read. Otherwise they are added when they are asked for.
    pub(super) is_complete: bool,
    /// The native architecture, if dpkg has foreign ones.
    native: Option<String>,
    index: RefCell<Index>,
    /// Cached query output, keyed by command line.
    answers: RefCell<NameMap<Output>>,
    /// Cached records of which packages were installed manually or automatically; see `marks`.
    pub(super) marks: OnceCell<Option<NameMap<String>>>,
    /// The version locks that `hold` has read.
    pub(super) locks: OnceCell<NameMap<String>>,
    /// The questions that `debconf` has read.
    pub(super) questions: OnceCell<Questions>,
}

/// Packages by name.
#[derive(Debug, Default)]
struct Index {
    own: NameMap<Vec<Found>>,
    /// The packages that provide a name, and whether they also replace it.
    provided: NameMap<Vec<(Found, bool)>>,
}

impl Snapshot {
    pub(super) fn read(manager: &'static Manager, host: &dyn Host) -> Self {
        let mut snapshot = Self {
            manager,
            runs: host.runs(),
            is_usual: is_usual(manager, host),
            is_complete: false,
            native: None,
            index: RefCell::default(),
            answers: RefCell::default(),
            marks: OnceCell::new(),
            locks: OnceCell::new(),
            questions: OnceCell::new(),
        };
        // If the database cannot be read, fall back to querying the package manager, which reports
        // any real error.
        snapshot.is_complete = snapshot.is_usual && snapshot.add_file(host).unwrap_or(false);
        snapshot
    }

    /// Loads the installed-package database. Returns `false` if it is missing or has pending
    /// updates.
    fn add_file(&mut self, host: &dyn Host) -> Result<bool> {
        let Database::File {
            paths,
            keys,
            journal,
        } = self.manager.database
        else {
            return Ok(false);
        };
        if let Some(journal) = journal {
            let architectures = text(ARCHITECTURES, host)?;
            self.native = architectures.and_then(|all| Some(all.lines().next()?.into()));
            if list_optional(journal, host)?.is_some_and(|names| !names.is_empty()) {
                return Ok(false);
            }
        }
        for path in paths {
            if let Some(text) = text(path, host)? {
                self.add_paragraphs(&text, keys);
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether many packages can be looked at without a command for each.
    pub(super) fn is_cheap(&self) -> bool {
        self.is_complete || matches!(self.manager.database, Database::Rpm)
    }

    /// The name of a package as the manager prints it.
    pub(super) fn spelled(&self, name: &str, arch: &str) -> String {
        match &self.native {
            Some(native) if ![&**native, "all", ""].contains(&arch) => format!("{name}:{arch}"),
            _ => name.into(),
        }
    }

    /// The cached versions of the package `name`; `None` if it has not been queried yet.
    pub(super) fn get(&self, name: &str) -> Option<Vec<Found>> {
        let own = &self.index.borrow().own;
        if !self.is_complete {
            return own.get(name).cloned();
        }
        let (name, arch) = name.split_once(':').unwrap_or((name, ""));
        let mut versions = own.get(name).cloned().unwrap_or_default();
        versions.retain(|found| arch.is_empty() || [arch, "all"].contains(&&*found.arch));
        Some(versions)
    }

    /// The versions of `name` in the package database, whatever their status. Queries the package
    /// manager unless they are cached.
    pub(super) fn versions(
        &self,
        name: &str,
        cache: &PackageCache,
        host: &dyn Host,
    ) -> Result<Vec<Found>> {
        if matches!(self.manager.database, Database::Rpm) && self.get(name).is_none() {
            self.ask_rpm(name, cache, host)?;
        }
        if let Some(versions) = self.get(name) {
            return Ok(versions);
        }
        let mut versions = self.query(&self.manager.installed, name, host)?;
        for found in versions.iter_mut().filter(|found| found.name.is_empty()) {
            found.name = self.spelled(name.split(':').next().unwrap_or(name), &found.arch);
        }
        self.index
            .borrow_mut()
            .own
            .insert(name.into(), versions.clone());
        Ok(versions)
    }

    /// The packages that provide `name`. `skip_renamed` excludes those that also replace it, as a
    /// renamed package does.
    pub(super) fn providers(&self, name: &str, skip_renamed: bool) -> Vec<Found> {
        let index = self.index.borrow();
        let all = index.provided.get(name).into_iter().flatten();
        let chosen = all.filter(|(_, replaces)| !(skip_renamed && *replaces));
        chosen.map(|(found, _)| found.clone()).collect()
    }

    /// Whether a repository has a package with exactly this name.
    pub(super) fn is_offered(&self, name: &str, host: &dyn Host) -> Result<bool> {
        let available = &self.manager.available;
        let line = self.manager.search.unwrap_or(available.line);
        Ok(!self
            .query(&Query { line, ..*available }, name, host)?
            .is_empty())
    }

    pub(super) fn query(&self, query: &Query, name: &str, host: &dyn Host) -> Result<Vec<Found>> {
        let output = self.ask_once(query.line, &[super::names::without_tag(name)], host)?;
        match output.code {
            0 => Ok((query.read)(name, &String::from_utf8_lossy(&output.stdout))),
            code if code == query.none => Ok(Vec::new()),
            _ => Err(failed("ask for", name, query.line, &output)),
        }
    }

    /// Runs a command that changes nothing, or returns its cached output.
    pub(super) fn ask_once(&self, line: &str, names: &[&str], host: &dyn Host) -> Result<Output> {
        let key = line.replace("<name>", &names.join(" "));
        if let Some(output) = self.answers.borrow().get(&key) {
            return Ok(output.clone());
        }
        let output = ask(line, names, host)?;
        self.answers.borrow_mut().insert(key.into(), output.clone());
        Ok(output)
    }

    /// Queries rpm for this package and all others in the manifest at once, then for providers of
    /// the missing ones.
    fn ask_rpm(&self, name: &str, cache: &PackageCache, host: &dyn Host) -> Result<()> {
        let mut others = cache.names();
        others.retain(|other| &**other != name && self.get(other).is_none());
        let mut names = Vec::from([name]);
        names.extend(others.iter().map(|other| &**other));
        let output = self.ask_once(self.manager.installed.line, &names, host)?;
        let text = String::from_utf8_lossy(&output.stdout);
        for found in rpm_query(name, &text) {
            push(&mut self.index.borrow_mut().own, &found.name.clone(), found);
        }
        let messages = text
            .lines()
            .filter(|line| line.ends_with(" is not installed"));
        let missing: Vec<&str> = messages
            .flat_map(|line| words_after(line, "package "))
            .collect();
        for name in &missing {
            self.index
                .borrow_mut()
                .own
                .insert((*name).into(), Vec::new());
        }
        if !missing.is_empty()
            && let Ok(output) = ask(RPM_PROVIDERS, &missing, host)
        {
            self.add_paragraphs(&String::from_utf8_lossy(&output.stdout), &LETTERS);
        }
        Ok(())
    }

    fn add_paragraphs(&self, text: &str, keys: &Keys) {
        let mut index = self.index.borrow_mut();
        paragraphs(text, keys, &mut |[
            name,
            version,
            arch,
            status,
            provides,
            replaces,
        ]| {
            let mut found = found(version, arch, "installed");
            found.name = self.spelled(name, arch);
            if status.contains(' ') {
                found.set_status(status);
            } else if status.contains(['s', 'f']) {
                // apk flags a failed script with `s` and missing files with `f`.
                found.status = Status::Partial("broken".into());
            }
            if !provides.is_empty() && !found.is_removed() {
                for other in relations(provides) {
                    let is_renamed = relations(replaces).any(|old| old == other);
                    push(
                        &mut index.provided,
                        &self.spelled(other, arch),
                        (found.clone(), is_renamed),
                    );
                }
            }
            push(&mut index.own, name, found);
        });
    }
}

fn push<T>(map: &mut NameMap<Vec<T>>, name: &str, item: T) {
    match map.get_mut(name) {
        Some(items) => items.push(item),
        None => drop(map.insert(name.into(), Vec::from([item]))),
    }
}

/// Extracts the package names from a relation field such as `a (= 1), b` or `a=1 b`.
fn relations(text: &str) -> impl Iterator<Item = &str> {
    let words = text
        .split([',', ' '])
        .filter(|word| !word.is_empty() && !word.contains(['(', ')']));
    words.filter_map(|word| word.split('=').next())
}

/// Parses paragraphs of fields such as `Package: zsh` or `P:zsh`, and calls `each` with the values
/// of `keys` in each paragraph.
pub(super) fn paragraphs(text: &str, keys: &Keys, each: &mut dyn FnMut([&str; 6])) {
    paragraphs_of(text, keys, &mut |values| {
        each(values.map(|value| value.unwrap_or_default().trim_ascii()));
    });
}

/// As [`paragraphs`], with the values exactly as they are written.
pub(super) fn paragraphs_of<'a>(
    text: &'a str,
    keys: &[&str],
    each: &mut dyn FnMut([Option<&'a str>; 6]),
) {
    let mut values = [None; 6];
    for line in text.split('\n').chain([""]) {
        let Some(first) = line.as_bytes().first() else {
            if values[0].is_some() {
                each(values);
            }
            values = [None; 6];
            continue;
        };
        for (key, value) in keys.iter().zip(&mut values) {
            // Most lines differ in their first byte, which is much cheaper to compare.
            if key.as_bytes().first() == Some(first)
                && let Some(rest) = line.strip_prefix(key)
            {
                *value = Some(rest);
            }
        }
    }
}

/// Reads a package manager's file as text; `None` if it does not exist.
pub(super) fn text(path: &str, host: &dyn Host) -> Result<Option<String>> {
    let text = read_optional(path, LARGEST, host)?.map(String::from_utf8);
    Ok(text
        .map(|text| text.unwrap_or_else(|other| String::from_utf8_lossy(other.as_bytes()).into())))
}

fn is_usual(manager: &Manager, host: &dyn Host) -> bool {
    let program = manager.installed.line.split(' ').next().unwrap_or_default();
    let path = host.find(program).unwrap_or_default();
    path.strip_suffix(program)
        .is_some_and(|folder| FOLDERS.contains(&folder))
}

/// The field names in the dpkg and opkg databases.
pub(super) const WORDS: Keys = [
    "Package:",
    "Version:",
    "Architecture:",
    "Status:",
    "Provides:",
    "Replaces:",
];
/// The field names in the apk database.
pub(super) const LETTERS: Keys = ["P:", "V:", "A:", "f:", "p:", "r:"];
/// The file that lists dpkg's architectures, native first. It exists only after a foreign
/// architecture has been added.
pub(super) const ARCHITECTURES: &str = "/var/lib/dpkg/arch";
/// The rpm query for the providers of names. It prints apk's database format, so that the same
/// parser can be used.
const RPM_PROVIDERS: &str = r"rpm -q --whatprovides <name> --queryformat P:%{NAME}\nV:%{EPOCHNUM}:%{VERSION}-%{RELEASE}\nA:%{ARCH}\np:[%{PROVIDENAME},]\nr:[%{OBSOLETENAME},]\n\n";
/// The largest database that is read.
pub(super) const LARGEST: u64 = 64 << 20;
/// Where distributions install their managers. A program elsewhere may have a database elsewhere.
const FOLDERS: [&str; 4] = ["/usr/bin/", "/bin/", "/sbin/", "/usr/sbin/"];
