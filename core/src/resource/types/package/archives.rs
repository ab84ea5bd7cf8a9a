//! Makes apt install a package file even if it knows another build of the same version.
//!
//! apt treats a file and an entry of its lists as one package if they have the same version, sizes
//! and dependencies, and then downloads it. It also prefers an earlier download that has the same
//! name and size. Neither involves a checksum. So such an installation gets its own cache, in which
//! a symbolic link to the file takes the place of that download. A copy could fill a small disk.
//!
//! The link must never be in the machine's cache. A killed run would leave it there, and whoever
//! creates its target in /tmp would choose what apt installs next.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::cache::Scope;
use super::change::Change;
use super::source::Method;
use super::{call, database, guard, source};
use crate::error::{Error, Result};
use crate::host::{FileKind, Host};
use crate::resource::system::command::judge;
use crate::resource::system::optional::{
    exists, filter, leads_somewhere, link_optional, list_optional,
};
use crate::text::path;

/// The cache of one installation. It is inside the machine's cache, which has room for downloads.
pub(super) struct PrivateCache {
    /// The folder of the machine's cache.
    shared: String,
    folder: String,
}

/// A package file, and the name of its download.
struct Link {
    name: String,
    file: String,
}

impl PrivateCache {
    /// Makes a cache if apt may know another build of a file. A failure is only a warning, since
    /// the other build is often the same file.
    pub(super) fn make(changes: &[Change], scope: Scope<'_>, host: &mut dyn Host) -> Option<Self> {
        if !is_used(scope, host) {
            return None;
        }
        Self::try_make(changes, scope, host).unwrap_or_else(|error| {
            scope.cache.warn(format!(
                "apt may take another build of the same version instead of the file: {error}"
            ));
            None
        })
    }

    fn try_make(changes: &[Change], scope: Scope<'_>, host: &mut dyn Host) -> Result<Option<Self>> {
        let shared = shared_folder(host)?;
        let links = needed_links(changes, &shared, scope, host)?;
        if links.is_empty() {
            return Ok(None);
        }
        let folder = path::join(&[&shared, PRIVATE]);
        let cache = Self { shared, folder };
        let filled = cache.fill(&links, host);
        filled.inspect_err(|_| cache.remove(host))?;
        Ok(Some(cache))
    }

    fn fill(&self, links: &[Link], host: &mut dyn Host) -> Result<()> {
        run("mkdir -p <name>", &[&self.shared], host)?;
        // This fails if the folder exists, so the links of a killed run are never used.
        run("mkdir -m 755 <name>", &[&self.folder], host)?;
        let cached = packages_in(&self.shared, host)?;
        run_into("ln -s <name>", &cached, &self.folder, host)?;
        for Link { name, file } in links {
            let link = path::join(&[&self.folder, name]);
            run("ln -sfr <name>", &[file, &link], host)?;
        }
        Ok(())
    }

    /// The argument that makes apt use this cache.
    pub(super) fn option(&self) -> String {
        format!("-oDir::Cache::archives={}", self.folder)
    }

    /// Moves new downloads to the machine's cache, and removes this one.
    pub(super) fn finish(self, host: &mut dyn Host) {
        // Ignore errors: apt downloads a missing package again.
        let _ = self.keep_downloads(host);
        self.remove(host);
    }

    fn keep_downloads(&self, host: &mut dyn Host) -> Result<()> {
        let downloads = filter(packages_in(&self.folder, host)?, |path| {
            Ok(host.stat(path)?.map(|found| found.kind) == Some(FileKind::Regular))
        })?;
        // Container images have a hook that empties the cache after each installation.
        let pattern = path::join(&[&self.shared, "*"]);
        if downloads.is_empty()
            || answer("apt-config dump DPkg::Post-Invoke", &[], host)?.contains(&pattern)
        {
            return Ok(());
        }
        run_into("mv -f <name>", &downloads, &self.shared, host)
    }

    fn remove(&self, host: &mut dyn Host) {
        // No command starts in an interrupted run. The next run removes what is still left.
        let _ = run("rm -rf <name>", &[&self.folder], host)
            .or_else(|_| host.remove_directory(&self.folder, true));
    }
}

/// Whether the manager is the machine's own apt.
pub(super) fn is_used(scope: Scope<'_>, host: &dyn Host) -> bool {
    scope.manager.files.method == Method::Archives && scope.database(host).is_usual
}

/// The folder of the machine's cache.
fn shared_folder(host: &dyn Host) -> Result<String> {
    let setting = answer("apt-config shell folder Dir::Cache::archives/d", &[], host)?;
    let folder = setting.split('\'').nth(1).map(path::clean);
    folder
        .filter(|folder| path::is_absolute(folder))
        .ok_or_else(|| Error::invalid("Dir::Cache::archives is not an absolute path"))
}

/// The links for the files of which apt may know another build.
fn needed_links(
    changes: &[Change],
    shared: &str,
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<Vec<Link>> {
    let names: Vec<&str> = changes.iter().map(|change| &*change.name).collect();
    let policy = answer(scope.manager.available.line, &names, host)?;
    let offered = guard::set_of(&mut policy.split_whitespace());
    let mut links = Vec::new();
    for file in changes.iter().filter_map(|change| change.wanted.file()) {
        let file = source::argument(file);
        let control = answer("dpkg-deb -I <name> control", &[&file], host)?;
        let (mut name, mut is_offered) = (String::new(), false);
        database::paragraphs(&control, &database::WORDS, &mut |fields| {
            let [package, version, arch, ..] = fields;
            name = format!("{package}_{}_{arch}.deb", version.replace(':', "%3a"));
            is_offered = offered.contains(version);
        });
        let download = path::join(&[shared, &name]);
        // The download may be the file itself.
        if (is_offered || leads_somewhere(&download, host)?)
            && !host.is_same_inode(&download, &file)
        {
            links.push(Link { name, file });
        }
    }
    Ok(links)
}

/// Removes what killed runs have left in the cache, before apt reads it.
pub(super) fn prepare(scope: Scope<'_>, host: &mut dyn Host) {
    if !is_used(scope, host) || host.find("apt-config").is_none() {
        return;
    }
    // apt itself reports a broken configuration.
    if let Ok(shared) = shared_folder(host)
        && let Err(error) = remove_leftovers(&shared, host)
    {
        let text = format!("cannot remove what a killed run has left in {shared}: {error}");
        scope.cache.warn(text);
    }
}

/// Removes an abandoned private cache, and the links that ccm 0.6.0 made in the machine's cache.
/// These are relative, and lead into a run's temporary folder or have displaced a download.
pub(super) fn remove_leftovers(shared: &str, host: &mut dyn Host) -> Result<()> {
    let is_temporary = |name: &str| name.strip_prefix("ccm-unpacked-").map(str::len) == Some(16);
    let mut paths = packages_in(shared, host)?;
    paths.sort_unstable();
    // Begin with the displaced files, since they can be such links too.
    for path in paths.iter().rev() {
        let Some(target) = link_optional(path, host)? else {
            continue;
        };
        let displaced = format!("{path}~.deb");
        if !path::is_absolute(&target) && exists(&displaced, host)? {
            // Without -T, mv would follow a link to a directory.
            run("mv -fT <name>", &[&displaced, path], host)?;
        } else if target.split('/').any(is_temporary) {
            run("rm -f <name>", &[path], host)?;
        }
    }
    let private = path::join(&[shared, PRIVATE]);
    if exists(&private, host)? {
        run("rm -rf <name>", &[&private], host)?;
    }
    Ok(())
}

/// The paths of the packages in a cache. Their endings are `.deb`, `.ddeb` and `.udeb`.
fn packages_in(folder: &str, host: &dyn Host) -> Result<Vec<String>> {
    let names = list_optional(folder, host)?.unwrap_or_default();
    let packages = names.iter().filter(|name| name.ends_with("deb"));
    Ok(packages.map(|name| path::join(&[folder, name])).collect())
}

fn answer(line: &str, names: &[&str], host: &dyn Host) -> Result<String> {
    let command = call::command(&call::words(line, names, ""), host);
    let output = judge(&command, host.ask(&command))?;
    Ok(String::from_utf8_lossy(&output.stdout).into())
}

/// Changes the cache with a command, so that no journal saves the files.
fn run(line: &str, paths: &[&str], host: &mut dyn Host) -> Result<()> {
    let command = call::command(&call::words(line, paths, ""), host);
    judge(&command, call::run_command(command.clone(), host)).map(drop)
}

/// As [`run`], for any number of paths and their destination.
fn run_into(line: &str, paths: &[String], folder: &str, host: &mut dyn Host) -> Result<()> {
    paths.chunks(PATHS_PER_COMMAND).try_for_each(|chunk| {
        let paths = chunk.iter().map(String::as_str).chain([folder]);
        run(line, &paths.collect::<Vec<_>>(), host)
    })
}

/// The default folder of the machine's cache.
pub(super) const USUAL_FOLDER: &str = "/var/cache/apt/archives";
/// The name of the private cache.
const PRIVATE: &str = "ccm-private";
const PATHS_PER_COMMAND: usize = 400;
