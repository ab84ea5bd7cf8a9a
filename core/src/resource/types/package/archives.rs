//! Makes apt install a package file even if it knows another build of the same version.
//!
//! apt treats a file and an entry of its lists as one package if they have the same version, sizes
//! and dependencies, and then downloads it. It also prefers an earlier download that has the same
//! name and size. Neither involves a checksum. So for the time of the installation, a symbolic
//! link to the file takes the place of that download. A copy could fill a small disk.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::change::Change;
use super::known::Scope;
use super::{call, database, guard, source};
use crate::collect::CollectSmall;
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::command::judge;
use crate::resource::system::optional::leads_somewhere;

/// The links in apt's cache.
#[derive(Default)]
pub(super) struct Links {
    /// The path of each link, and whether an earlier download was renamed to make room for it.
    paths: Vec<(String, bool)>,
}

impl Links {
    /// Links the files for which apt may know another build. A failure is only a warning, since
    /// the other build is often the same file.
    pub(super) fn make(changes: &[Change], scope: Scope<'_>, host: &mut dyn Host) -> Self {
        let mut links = Self::default();
        if scope.database(host).is_usual
            && let Err(error) = links.add(changes, scope, host)
        {
            scope.known.warn(format!(
                "apt may take another build of the same version instead of the file: {error}"
            ));
        }
        links
    }

    fn add(&mut self, changes: &[Change], scope: Scope<'_>, host: &mut dyn Host) -> Result<()> {
        let setting = answer("apt-config shell folder Dir::Cache::archives/d", &[], host)?;
        let folder = setting.split('\'').nth(1).unwrap_or_default();
        let names: Vec<&str> = changes.iter().map(|it| &*it.name).collect_small();
        let policy = answer(scope.manager.available.line, &names, host)?;
        let offered = guard::set_of(&mut policy.split_whitespace());
        for file in changes.iter().filter_map(|it| it.wanted.file()) {
            let file = source::argument(file);
            let control = answer("dpkg-deb -I <name> control", &[&file], host)?;
            let (mut path, mut is_offered) = (String::new(), false);
            database::paragraphs(&control, &database::WORDS, &mut |[
                name,
                version,
                arch,
                ..,
            ]| {
                path = format!("{folder}{name}_{}_{arch}.deb", version.replace(':', "%3a"));
                is_offered = offered.contains(version);
            });
            let is_cached = leads_somewhere(&path, host)?;
            if is_cached {
                // The download may be the file itself.
                if host.is_same_inode(&path, &file) {
                    continue;
                }
                run("mv -f <name>", &[&path, &backup(&path)], host)?;
            } else if is_offered {
                run("mkdir -p <name>", &[folder], host)?;
            } else {
                continue;
            }
            self.paths.push((path.clone(), is_cached));
            run("ln -sfr <name>", &[&file, &path], host)?;
        }
        Ok(())
    }

    /// Leaves the cache as it was.
    pub(super) fn remove(self, host: &mut dyn Host) {
        for (path, was_cached) in self.paths {
            let result = if was_cached {
                run("mv -f <name>", &[&backup(&path), &path], host)
            } else {
                run("rm -f <name>", &[&path], host)
            };
            // No command starts in an interrupted run. `apt-get clean` removes what is still left.
            let _ = result.or_else(|_| host.remove(&path));
        }
    }
}

/// Where an earlier download waits. The name lets a hook that deletes `*.deb` delete it too.
fn backup(path: &str) -> String {
    format!("{path}~.deb")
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
