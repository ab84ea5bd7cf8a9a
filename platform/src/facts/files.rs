//! The administrator's facts: `facts.json`, `facts.yaml` and `facts.d/` in the configuration
//! directories.
//!
//! Later files are merged deeply over earlier ones. Files that another user may have put there are
//! refused: symlinks, special files, and files that others own or can write. A file that is refused
//! or not valid gives a warning, and the others are still used. The facts then name that file, so
//! that no default takes the place of a fact that the file may hold. The same goes for the files
//! in a directory that is refused.

use std::os::fd::OwnedFd;

use ccm_core::span::Source;
use ccm_core::value::{ChangedNumber, Map, json};
use ccm_core::{Error, Result, Value, yaml};
use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::sys::stat::Mode;
use rustix::fs::FileType;

use super::Lazy;
use crate::open::open_directory;
use crate::os::errno::{fault, is_missing};
use crate::os::wide::{Listing, openat};
use crate::{environment, root, trusted};

/// Maximum size of a file of facts in bytes.
const LARGEST: u64 = 16 << 20;

/// The files of facts beside `facts.d`.
const NAMES: [&str; 2] = ["facts.json", "facts.yaml"];

/// The configuration directories: that of the system, then that of the user, if there is one.
#[must_use]
pub fn directories() -> Vec<String> {
    let user = environment::base(environment::XDG_CONFIG_HOME, ".config");
    std::iter::once("/etc".to_owned())
        .chain(user.filter(|_| !root::is_entered()))
        .map(|base| format!("{base}/choria/ccm"))
        .collect()
}

/// What [`read`] has found.
#[derive(Default)]
pub struct Merged {
    /// The files that were merged.
    pub files: Vec<String>,
    /// Why other files, or parts of these, were skipped.
    pub warnings: Vec<Error>,
    /// Messages about the files that were ignored because of their names.
    pub ignored: Vec<String>,
}

/// Reads the facts files in `directories` and merges them over `facts`.
pub fn read(facts: &mut Lazy, directories: &[String]) -> Merged {
    let mut merged = Merged::default();
    for path in directories {
        if !path.starts_with('/') {
            merged.warn(format!(
                "facts directory {path} is skipped: it is a relative path"
            ));
            continue;
        }
        match open_directory(path) {
            Ok(directory) => merged.add_directory(facts, &directory, path),
            Err(error) if is_missing(&error) => {}
            Err(error) => {
                facts.unread = facts.unread.take().or_else(|| first_file(path));
                let error = error.doing(format!("reading facts in {path}"));
                merged.warnings.push(error);
            }
        }
    }
    merged
}

impl Merged {
    fn warn(&mut self, text: String) {
        self.warnings.push(Error::invalid(text));
    }

    fn add_directory(&mut self, facts: &mut Lazy, directory: &OwnedFd, path: &str) {
        for name in NAMES {
            self.add(facts, directory, name, format!("{path}/{name}"));
        }
        self.ignored
            .extend(trusted::misnamed(&format!("{path}/facts.yaml")));
        let listed = entries(directory);
        if listed.as_ref().is_err_and(|errno| *errno != Errno::ENOENT) {
            facts.unread.get_or_insert(format!("{path}/facts.d"));
        }
        match listed {
            Ok((inner, names)) => {
                let (names, others): (Vec<_>, Vec<_>) =
                    names.into_iter().partition(|name| has_facts(name));
                for name in &names {
                    self.add(facts, &inner, name, format!("{path}/facts.d/{name}"));
                }
                if !others.is_empty() {
                    self.ignored.push(format!(
                        "{path}/facts.d: {} is ignored: facts are read from *.yaml, with lines such as `site: berlin`, \
                         and from *.json",
                        others.join(", ")
                    ));
                }
            }
            Err(Errno::ENOENT) => {}
            Err(Errno::ELOOP | Errno::ENOTDIR) => self.warn(format!(
                "{path}/facts.d is skipped: it is a symlink or not a directory"
            )),
            Err(errno) => {
                let error = fault("list", format!("{path}/facts.d"), errno);
                self.warnings.push(error);
            }
        }
    }

    fn add(&mut self, facts: &mut Lazy, directory: &OwnedFd, name: &str, path: String) {
        match load(directory, name, &path) {
            Ok(Some(file)) => {
                self.warnings.extend(file.warning);
                facts.merge_file(&path, file.facts, file.numbers);
                self.files.push(path);
            }
            Ok(None) => {}
            Err(error) => {
                facts.unread.get_or_insert(path);
                self.warnings.push(error.doing("facts file is skipped"));
            }
        }
    }
}

/// The first file of facts in a directory that was refused. No such file is opened.
fn first_file(directory: &str) -> Option<String> {
    let mut paths = Vec::new();
    for name in NAMES {
        paths.push(format!("{directory}/{name}"));
    }
    if let Ok(listed) = std::fs::read_dir(format!("{directory}/facts.d")) {
        for entry in listed.flatten() {
            let name = entry.file_name();
            paths.push(format!("{directory}/facts.d/{}", name.to_string_lossy()));
        }
    }
    paths.sort_unstable();
    let is_file = |path: &str| std::fs::symlink_metadata(path).is_ok_and(|file| !file.is_dir());
    paths
        .into_iter()
        .find(|path| has_facts(path) && is_file(path))
}

/// Whether a file in `facts.d` is read.
fn has_facts(name: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, end)| {
        end.eq_ignore_ascii_case("json") || end.eq_ignore_ascii_case("yaml")
    })
}

/// Opens `facts.d` and lists its files in byte order. Omits entries that are clearly not facts
/// files, such as backups and READMEs.
fn entries(directory: &OwnedFd) -> nix::Result<(OwnedFd, Vec<String>)> {
    let flags = OFlag::O_RDONLY | OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
    let inner = openat(directory, "facts.d", flags, Mode::empty())?;
    let mut names = Vec::new();
    for entry in Listing::from_fd(inner.try_clone().map_err(|_| Errno::EMFILE)?)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let is_other = entry.file_type() == FileType::Directory
            || name.starts_with('.')
            || name.ends_with('~')
            || name.starts_with("README");
        if has_facts(&name) || !is_other {
            names.push(name);
        }
    }
    names.sort_unstable();
    Ok((inner, names))
}

/// The content of a file of facts.
struct File {
    facts: Map,
    /// The first slip, such as a second YAML document.
    warning: Option<Error>,
    numbers: Vec<ChangedNumber>,
}

/// Reads a facts file. Returns `None` if the file is missing or is a directory.
fn load(directory: &OwnedFd, name: &str, path: &str) -> Result<Option<File>> {
    let Some(text) = trusted::text_in(directory, name, path, LARGEST)? else {
        return Ok(None);
    };
    let is_json = name
        .rsplit_once('.')
        .is_some_and(|(_, end)| end.eq_ignore_ascii_case("json"));
    parse(&crate::source::owned_source(path.to_owned(), text), is_json).map(Some)
}

fn parse(source: &Source, is_json: bool) -> Result<File> {
    let mut numbers = Vec::new();
    let read = if is_json {
        json::read(source).map(|value| (value, None))
    } else {
        let document = yaml::read(source, &yaml::Limits::default());
        document.and_then(|document| {
            numbers = document.changed_facts();
            let slip = document.slips_in_facts()?.into_iter().next();
            Ok((document.root().to_value(), document.ignored().or(slip)))
        })
    };
    let (value, warning) =
        read.map_err(|error| error.doing(format!("reading {}", source.name())))?;
    match value {
        Value::Map(map) => Ok(File {
            facts: map,
            warning,
            numbers,
        }),
        Value::Null => Ok(File {
            facts: Map::new(),
            warning,
            numbers,
        }),
        other => Err(Error::invalid(format!(
            "{} holds a {}, but facts must be a map",
            source.name(),
            other.kind()
        ))),
    }
}
