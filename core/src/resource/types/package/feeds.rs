//! Makes OpenWrt's opkg install a package file even if a feed has the same version.
//!
//! opkg replaces a file by the feed's build as soon as another package of the command depends on
//! it. It has no option against that, so such files are installed with a copy of the configuration
//! that has no feeds. What they need from the feeds is downloaded and verified beforehand.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::answers::{names_after, words_after};
use super::cache::Scope;
use super::change::Change;
use super::{call, database, guard, source};
use crate::error::Result;
use crate::host::{Host, Output};
use crate::resource::system::optional::{any, exists, list_optional};
use crate::text::path;

/// An installation with its own configuration.
struct Installation<'a> {
    /// The command, with absolute paths.
    words: Vec<String>,
    changes: &'a [Change],
    scope: Scope<'a>,
    /// The configuration of the machine.
    settings: String,
    /// A temporary folder for the configuration and the downloads.
    folder: String,
}

/// Runs the command in `words`, or returns `None` if it is safe to run with the machine's own
/// configuration. With `is_offline`, nothing is downloaded.
pub(super) fn install(
    words: &[String],
    changes: &[Change],
    is_offline: bool,
    scope: Scope<'_>,
    host: &mut dyn Host,
) -> Result<Option<Output>> {
    // The opkg of Yocto, which does not have this file, prefers package files by itself.
    let (Some(mut settings), Some(state)) = (
        database::text("/etc/opkg.conf", host)?,
        host.volatile_directory(),
    ) else {
        return Ok(None);
    };
    let mut names = list_optional("/etc/opkg", host)?.unwrap_or_default();
    names.retain(|name| name.ends_with(".conf") && !name.starts_with('.'));
    names.sort_unstable();
    for name in names {
        let text = database::text(&format!("/etc/opkg/{name}"), host)?;
        settings.extend(["\n", &text.unwrap_or_default()]);
    }
    let mut words = words.to_vec();
    for word in words.iter_mut().filter(|word| word.starts_with("./")) {
        *word = format!("{}/{word}", host.working_directory()?);
    }
    let installation = Installation {
        words,
        changes,
        scope,
        settings,
        folder: state + "/package-files",
    };
    installation.clear(host)?;
    let output = installation.run(is_offline, host);
    // Ignore errors: the folder is cleared again before its next use.
    let _ = installation.clear(host);
    output
}

/// Removes the builds that files replace. Returns the output of a removal that has failed.
pub(super) fn remove_other_builds(
    changes: &[Change],
    host: &mut dyn Host,
) -> Result<Option<Output>> {
    for change in changes.iter().filter(|it| it.is_reinstall) {
        let line = "opkg remove --force-depends <name>";
        let output = call::run(&call::words(line, &[&change.name], ""), host)?;
        if output.code != 0 {
            return Ok(Some(output));
        }
    }
    Ok(None)
}

impl Installation<'_> {
    fn run(&self, is_offline: bool, host: &mut dyn Host) -> Result<Option<Output>> {
        let mut probe = self.simulate(FEED, &[], host)?;
        let mut lacking = named_in(&probe, LACKS);
        lacking.extend(named_in(&probe, "unsatisfied recommendation for "));
        let mut downloads = Vec::new();
        if !is_offline && (probe.code != 0 || !lacking.is_empty()) {
            if !any(self.changes, |change| self.is_in_feed(change, host))? {
                return Ok(None);
            }
            // Name what the files lack, since opkg only sees the dependencies of the feed's builds.
            let mut names = Vec::new();
            for name in lacking {
                if self.scope.database(host).is_offered(&name, host)? {
                    names.push(name);
                }
            }
            // The second round is for names that packages only provide.
            for _ in 0..2 {
                // Without a cache, opkg downloads to its working directory. A package that fails
                // the verification stays there, so every failure must end the installation.
                let download = self.simulate(CACHE, &names, host)?;
                if download.code != 0 {
                    return Ok(Some(download));
                }
                downloads = self.downloads(host)?;
                probe = self.simulate(FEED, &downloads, host)?;
                names = named_in(&probe, LACKS);
                if probe.code == 0 || names.is_empty() {
                    break;
                }
            }
        }
        // opkg would install a file without its dependency if another file needs that file.
        if probe.code != 0 && call::says(&probe, &[LACKS]) {
            return Ok(Some(probe));
        }
        remove_other_builds(self.changes, host)?
            .map_or_else(|| self.opkg(&self.settings, FEED, &downloads, host), Ok)
            .map(Some)
    }

    /// Runs the command without installing anything, as if the other builds were already removed.
    fn simulate(&self, hidden: &str, extra: &[String], host: &mut dyn Host) -> Result<Output> {
        let extra = [extra, &["--noaction".into(), "--download-only".into()]].concat();
        let replaced = self.changes.iter().filter(|it| it.is_reinstall);
        let replaced = guard::set_of(&mut replaced.map(|it| &*it.name));
        if replaced.is_empty() {
            return self.opkg(&self.settings, hidden, &extra, host);
        }
        let status = database::text(STATUS, host)?.unwrap_or_default();
        let stays = |paragraph: &&str| {
            let names = words_after(paragraph, "Package: ");
            names.first().is_none_or(|name| !replaced.contains(name))
        };
        let rest: Vec<&str> = status.split("\n\n").filter(stays).collect();
        let root = path::join(&[&self.folder, ROOT]);
        host.write_state(&format!("{root}{STATUS}"), rest.join("\n\n").as_bytes())?;
        let settings = format!("dest root {root}\n{}", without(&self.settings, "destroot/"));
        self.opkg(&settings, hidden, &extra, host)
    }

    /// Whether a feed has the version of this change's file.
    fn is_in_feed(&self, change: &Change, host: &dyn Host) -> Result<bool> {
        let (manager, database) = (self.scope.manager, self.scope.database(host));
        any(&change.file_version, |version| {
            let offered = database.query(&manager.available, &change.name, host)?;
            let mut versions = offered.iter().map(|found| &found.version);
            Ok(versions.any(|other| (manager.compare)(other, version).is_eq()))
        })
    }

    /// The paths of the downloaded packages, except for other builds of the files.
    fn downloads(&self, host: &dyn Host) -> Result<Vec<String>> {
        let files = self.changes.iter().filter(|it| it.wanted.file().is_some());
        let given = guard::set_of(&mut files.map(|it| &*it.name));
        let mut paths = Vec::new();
        let files = host.list(&self.folder)?;
        for file in files.iter().filter(|it| *it != SETTINGS && *it != ROOT) {
            let path = path::join(&[&self.folder, file]);
            let (name, _) = source::describe(&path, self.scope.manager, host)?;
            if !given.contains(&name) {
                paths.push(path);
            }
        }
        Ok(paths)
    }

    /// Runs the command with `extra` arguments, without the `settings` that start with `hidden`.
    fn opkg(
        &self,
        settings: &str,
        hidden: &str,
        extra: &[String],
        host: &mut dyn Host,
    ) -> Result<Output> {
        let path = path::join(&[&self.folder, SETTINGS]);
        host.write_state(&path, without(settings, hidden).as_bytes())?;
        let words = [&self.words, extra, &["--conf".into(), path]].concat();
        let mut command = call::command(&words, host);
        // This hides /etc/opkg. opkg does not read the file of `--conf` a second time.
        let directory = format!("OPKG_CONF_DIR={}", self.folder);
        command.environment.push(directory);
        command.directory = (hidden == CACHE).then(|| self.folder.clone());
        call::run_command(command, host)
    }

    fn clear(&self, host: &mut dyn Host) -> Result<()> {
        if exists(&self.folder, host)? {
            host.remove_directory(&self.folder, true)?;
        }
        Ok(())
    }
}

/// The lines of `settings` that do not start with `hidden`, apart from blanks and quotes.
fn without(settings: &str, hidden: &str) -> String {
    let is_shown = |line: &&str| {
        let letters = line.chars().filter(|it| !" \t\"".contains(*it));
        !letters.take(hidden.len()).eq(hidden.chars())
    };
    let lines: Vec<&str> = settings.lines().filter(is_shown).collect();
    lines.join("\n") + "\n"
}

/// The names that follow `before` in the output.
fn named_in(output: &Output, before: &str) -> Vec<String> {
    let bytes = [&*output.stdout, &output.stderr].concat();
    names_after(&String::from_utf8_lossy(&bytes), before)
}

const LACKS: &str = "cannot find dependency ";
const STATUS: &str = "/usr/lib/opkg/status";
/// The name of the folder with the copy of [`STATUS`].
const ROOT: &str = "root";
/// The name of the copy of the configuration.
const SETTINGS: &str = "opkg.conf";
/// How the settings for a feed and for the cache start, without blanks and quotes.
const FEED: &str = "src";
const CACHE: &str = "optioncache";
