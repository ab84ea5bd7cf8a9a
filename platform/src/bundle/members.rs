//! Lists the files of a site's folder that are to be packed.

use std::collections::BTreeSet;
use std::fs::{self, Metadata};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use ccm_core::host::{Command, Files, Processes};
use ccm_core::text::path;
use ccm_core::value::NameSet;
use ccm_core::{Error, Result};

use super::ignore::{self, Ignored};
use super::patterns::Patterns;
use crate::Linux;
use crate::environment::{HOME, XDG_CONFIG_HOME};
use crate::os::errno::{io_fault, is_missing};

/// A callback for each file, folder or symlink. It gets the path on disk, the path in the site, and the
/// metadata.
type Take<'a> = dyn FnMut(&str, String, &Metadata) -> Result<()> + 'a;

/// Maximum size of a `.ccmignore` in bytes.
const PATTERNS: u64 = 64 << 10;

/// The files that never belong to a site, under whatever name.
#[derive(Default)]
pub struct LeftOut(NameSet);

impl LeftOut {
    /// Leaves out those of `paths` that exist.
    #[must_use]
    pub fn of(paths: &[&str]) -> Self {
        let mut left_out = Self::default();
        paths.iter().for_each(|path| left_out.add(path));
        left_out
    }

    /// Leaves out a file, or a link and its target.
    pub fn add(&mut self, path: &str) {
        for meta in [fs::metadata(path), fs::symlink_metadata(path)]
            .iter()
            .flatten()
        {
            self.0.add(&Self::key(meta));
        }
    }

    fn key(meta: &Metadata) -> String {
        format!("{} {}", meta.dev(), meta.ino())
    }
}

/// Whether git ignores `file`, or fewer users may read it than the file `usual`. The comparison
/// keeps a checkout under the umask 077 from being private as a whole.
#[must_use]
pub fn looks_private(machine: &Linux, file: &str, usual: &str) -> bool {
    let (Ok(meta), Ok(usual_meta)) = (fs::metadata(file), fs::metadata(usual)) else {
        return false;
    };
    // Without git or a repository, and for a site that is ignored as a whole, the patterns decide.
    let is_listed = || {
        let none = LeftOut::default();
        let mut filter = Filter::new(machine, &none);
        filter.file = ".gitignore";
        filter.start_in(&path::parent(file)).is_ok() && filter.leaves_out(path::name(file), &meta)
    };
    usual_meta.mode() & !meta.mode() & 0o044 != 0
        || match git_ignores(machine, file) {
            Some(false) => false,
            Some(true) if git_ignores(machine, usual) != Some(true) => true,
            Some(true) | None => is_listed(),
        }
}

/// Asks git, which also knows the user's own patterns and the files that are tracked.
fn git_ignores(machine: &Linux, file: &str) -> Option<bool> {
    // A repository can name a program as its `fsmonitor`.
    let words = ["-c", "core.fsmonitor=", "check-ignore", "-q", "--"];
    let words = words.into_iter().chain([path::name(file)]);
    let variables = [HOME, XDG_CONFIG_HOME].into_iter();
    let output = machine.ask(&Command {
        program: "git".into(),
        arguments: words.map(String::from).collect(),
        environment: variables
            .filter_map(|variable| Some(format!("{}={}", variable.name, variable.value()?)))
            .collect(),
        directory: Some(path::parent(file)),
        ..Command::default()
    });
    let code = output.ok()?.code;
    (code < 2).then_some(code == 0)
}

/// Calls `take` for each file, folder and symlink that is in neither `.ccmignore` nor `left_out`. A folder
/// comes before the files in it.
pub(crate) fn members(
    machine: &Linux,
    folder: &str,
    left_out: &LeftOut,
    take: &mut Take<'_>,
) -> Result<()> {
    let mut filter = Filter::new(machine, left_out);
    filter.start_in(folder)?;
    filter.walk(folder, "", take)
}

/// Like [`members`], but for one path below `top`. No symlink is followed.
///
/// # Errors
/// If the file cannot be read, is missing, or is excluded.
pub(crate) fn named_members(
    machine: &Linux,
    (top, names): (&str, &[&str]),
    left_out: &LeftOut,
    take: &mut Take<'_>,
) -> Result<()> {
    let mut filter = Filter::new(machine, left_out);
    let (mut from, mut path) = (top.to_owned(), String::new());
    filter.start_in(top)?;
    for (count, name) in (1..).zip(names) {
        from.extend(["/", name]);
        path += name;
        let meta = fs::symlink_metadata(&from).map_err(|it| io_fault("open", &*from, &it))?;
        if filter.leaves_out(&path, &meta) {
            let text = format!("{from} is listed in .ccmignore, or is private data of this run");
            return Err(Error::invalid(text));
        }
        if is_special(&meta) || (meta.is_symlink() && count < names.len()) {
            let text = format!("{from} is not a regular file or a folder");
            return Err(Error::invalid(text));
        }
        if count == names.len() {
            take(&from, path.clone(), &meta)?;
            if !meta.is_dir() {
                return Ok(());
            }
        }
        path.push('/');
        filter.read_patterns(&from, &path)?;
    }
    filter.walk(&from, &path, take)
}

/// Whether a file is a FIFO, a socket or a device.
fn is_special(meta: &Metadata) -> bool {
    !meta.is_dir() && !meta.is_file() && !meta.is_symlink()
}

/// See [`Files::list_ignored`].
pub(crate) fn list_ignored(machine: &Linux, site: &str, directory: &str) -> Result<Vec<String>> {
    let (none, mut found) = (LeftOut::default(), Vec::new());
    let mut filter = Filter::new(machine, &none);
    filter.start_in(site)?;
    let (mut from, below) = (site.to_owned(), directory.strip_prefix(site));
    for name in below
        .unwrap_or_default()
        .split('/')
        .filter(|name| !name.is_empty())
    {
        from.extend(["/", name]);
        filter.top.extend([name, "/"]);
        filter.read_patterns(&from, "")?;
    }
    filter.find_listed(directory, "", &mut found)?;
    Ok(found)
}

/// The patterns that count for the site in `top`: those of that folder and above it, and those of
/// its subfolders `below`, each of which ends with a slash. Outer folders come first.
pub(crate) fn patterns(machine: &Linux, top: &str, below: &BTreeSet<String>) -> Result<Patterns> {
    let (none, mut patterns) = (LeftOut::default(), Patterns::default());
    let mut filter = Filter::new(machine, &none);
    filter.start_in(top)?;
    for (start, ignored) in filter.ignored.drain(..) {
        patterns.add("", &filter.top[start..], ignored);
    }
    for folder in below {
        filter.read_patterns(&path::join(&[top, folder]), folder)?;
        let read = filter.ignored.drain(..);
        read.for_each(|(_, ignored)| patterns.add(folder, "", ignored));
    }
    Ok(patterns)
}

struct Filter<'a> {
    machine: &'a Linux,
    /// The ignore patterns of the current file's ancestor folders, each with the length of the
    /// folder's path.
    ignored: Vec<(usize, Ignored)>,
    /// The real path of the site's folder, with a final slash.
    top: String,
    left_out: &'a LeftOut,
    /// The name of the files with the patterns.
    file: &'static str,
}

impl<'a> Filter<'a> {
    fn new(machine: &'a Linux, left_out: &'a LeftOut) -> Self {
        Self {
            machine,
            ignored: Vec::new(),
            top: String::new(),
            left_out,
            file: ignore::FILE,
        }
    }

    /// Reads the patterns of the site's folder and of those above it, up to the top of the
    /// repository. A folder of another user ends the search too. So does one that all can write to,
    /// unless it is in a checkout of the site's owner: build servers often clone with umask 0.
    fn start_in(&mut self, folder: &str) -> Result<()> {
        let fail = |error| io_fault("open", folder, &error);
        let real = fs::canonicalize(format!("{folder}/")).map_err(fail)?;
        let owner = fs::metadata(&real).map_err(fail)?.uid();
        let is_foreign =
            |path: &Path| fs::symlink_metadata(path).is_ok_and(|meta| meta.uid() != owner);
        let repository = real.ancestors().find_map(|above| {
            let mut markers = ignore::VERSION_CONTROL.iter().map(|name| above.join(name));
            markers.find(|marker| marker.exists())
        });
        let is_own_checkout = repository
            .as_deref()
            .is_some_and(|marker| !is_foreign(marker));
        let with_slash = |path: &Path| path.join("").to_string_lossy().into_owned();
        for above in real.ancestors() {
            let may_be_open = is_own_checkout && !is_foreign(&above.join(self.file));
            let is_own =
                |meta: Metadata| meta.uid() == owner && (may_be_open || meta.mode() & 0o002 == 0);
            if above != real && !fs::metadata(above).is_ok_and(is_own) {
                break;
            }
            self.read_patterns(&above.to_string_lossy(), &with_slash(above))?;
            if repository.as_deref().and_then(Path::parent) == Some(above) {
                break;
            }
        }
        self.ignored.reverse();
        self.top = with_slash(&real);
        Ok(())
    }

    fn read_patterns(&mut self, folder: &str, path: &str) -> Result<()> {
        let file = format!("{folder}/{}", self.file);
        let ignored = match self.machine.read(&file, PATTERNS) {
            Ok(text) => {
                Ignored::parse(String::from_utf8_lossy(&text).trim_start_matches('\u{feff}'))
                    .map_err(|error| error.doing(format!("in {folder}")))?
            }
            Err(error) if is_missing(&error) => Ignored::default(),
            Err(error) => return Err(error),
        };
        self.ignored.push((self.top.len() + path.len(), ignored));
        Ok(())
    }

    fn leaves_out(&self, path: &str, meta: &Metadata) -> bool {
        ignore::leaves_out(&self.ignored, &[&self.top, path].concat(), meta.is_dir())
            || self.left_out.0.contains(&LeftOut::key(meta))
    }

    /// Adds the paths below a folder that a pattern leaves out to `found`.
    fn find_listed(&mut self, folder: &str, path: &str, found: &mut Vec<String>) -> Result<()> {
        self.machine.reach(folder)?;
        let fail = |error: std::io::Error| io_fault("list", folder, &error);
        for entry in fs::read_dir(folder).map_err(fail)? {
            let entry = entry.map_err(fail)?;
            let name = entry.file_name().to_string_lossy().into_owned();
            let (from, path) = (format!("{folder}/{name}"), format!("{path}{name}"));
            let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
            let whole = [&*self.top, &path].concat();
            if ignore::is_listed(&self.ignored, &whole, is_folder) == Some(true) {
                found.push(path);
            } else if is_folder {
                let (path, around) = (path + "/", self.ignored.len());
                self.read_patterns(&from, &path)?;
                self.find_listed(&from, &path, found)?;
                self.ignored.truncate(around);
            }
        }
        Ok(())
    }

    /// Calls `take` for the contents of a folder, recursively. `path` is the folder's path in the
    /// site.
    fn walk(&mut self, folder: &str, path: &str, take: &mut Take<'_>) -> Result<()> {
        let fail = |error: std::io::Error| io_fault("read", folder, &error);
        for entry in fs::read_dir(folder).map_err(fail)? {
            let entry = entry.map_err(fail)?;
            let name = entry.file_name();
            let name = name
                .to_str()
                .ok_or_else(|| Error::invalid(format!("{name:?} in {folder} is not UTF-8")))?;
            let (from, path) = (format!("{folder}/{name}"), format!("{path}{name}"));
            let meta = entry
                .metadata()
                .map_err(|error| io_fault("stat", &*from, &error))?;
            if self.leaves_out(&path, &meta) {
                continue;
            }
            if is_special(&meta) {
                return Err(Error::invalid(format!(
                    "{from} is not a regular file and cannot be in a bundle: list it in {} to leave it out",
                    ignore::FILE
                )));
            }
            take(&from, path.clone(), &meta)?;
            if meta.is_dir() {
                let (path, around) = (path + "/", self.ignored.len());
                self.read_patterns(&from, &path)?;
                self.walk(&from, &path, take)?;
                self.ignored.truncate(around);
            }
        }
        Ok(())
    }
}
