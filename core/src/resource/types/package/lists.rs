//! Refreshes the repository package lists when needed. OpenWrt loses them at every boot, and a
//! fresh Debian image has none.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use super::known::Scope;
use super::{Manager, call};
use crate::error::{Error, Result};
use crate::host::{Host, Output, Timestamp};
use crate::resource::system::command;
use crate::resource::system::optional::{
    any, find, is_visible, leads_somewhere, list_optional, target_optional, unless_refused,
};
use crate::text::path;
use crate::text::secret::hide_user_info;

/// Where a manager keeps its lists.
#[derive(Debug)]
pub(super) struct Lists {
    /// The folders that may have the lists, the usual one first.
    pub(super) folders: &'static [&'static str],
    /// A substring that identifies the list files by name.
    pub(super) name: &'static str,
    /// The files and directories that say which lists to fetch.
    pub(super) sources: &'static [&'static str],
    /// Paths whose modification time shows the last refresh, for managers whose lists keep the
    /// server's timestamp.
    pub(super) stamps: &'static [&'static str],
}

/// An attempt to fetch the lists.
#[derive(Clone, Debug)]
pub(super) struct Fetch {
    manager: &'static Manager,
    /// The modification times of the sources.
    sources: Vec<Timestamp>,
    /// The maximum age of the lists that this attempt did not fetch again.
    age: Duration,
    failure: Option<String>,
    /// What the manager printed, if it could be run.
    output: Option<Rc<Output>>,
    /// Whether a package was installed after the fetch failed. It may have added a missing key or
    /// certificate.
    may_succeed_now: bool,
}

/// Whether the package lists must be fetched: they are missing, older than their sources or than
/// `limit`, or an earlier run failed to fetch them.
pub(super) fn are_due(limit: Option<Duration>, scope: Scope<'_>, host: &dyn Host) -> Result<bool> {
    let sources = source_times(scope.manager, host)?;
    if let Some(fetch) = latest(scope) {
        return Ok(fetch.sources != sources || limit.is_some_and(|limit| limit < fetch.age));
    }
    let Some(lists) = &scope.manager.lists else {
        // The manager checks the age of its lists itself.
        return Ok(limit.is_some());
    };
    if !leads_somewhere(&path::parent(lists.folders[0]), host)? {
        return Ok(false);
    }
    let Some(fetched) = lists.fetched(host)? else {
        return Ok(true);
    };
    let age = u64::try_from(host.now().seconds.saturating_sub(fetched.seconds)).unwrap_or_default();
    Ok(limit.is_some_and(|limit| age >= limit.as_secs())
        || sources.iter().any(|changed| *changed > fetched)
        || any(failure_mark(host), |mark| is_visible(mark, host))?)
}

/// A warning, once in a run, if the lists are dated after the clock and so never seem old. They are
/// not fetched for that, since a device may be far from its mirror.
pub(super) fn clock_warning(scope: Scope<'_>, host: &dyn Host) -> Option<String> {
    let lists = scope.manager.lists.as_ref()?;
    if latest(scope).is_some() || scope.known.has_checked_clock.replace(true) {
        return None;
    }
    // Ignore errors: `are_due` has read the same files.
    let fetched = lists.fetched(host).ok()??;
    (fetched.seconds.saturating_sub(host.now().seconds) > 3600).then(|| {
        "the package lists are dated after the clock, so they count as new, and upgrades may be \
         missing: set the clock, or write `refresh: 0s`"
            .into()
    })
}

/// Whether the lists are up to date, so that a name missing from them is in no repository.
pub(super) fn are_complete(scope: Scope<'_>, host: &dyn Host) -> Result<bool> {
    Ok(!are_due(None, scope, host)? && latest(scope).is_none_or(|fetch| fetch.failure.is_none()))
}

/// Fetches the lists if they are due. Returns whether they were due.
pub(super) fn refresh(
    limit: Option<Duration>,
    scope: Scope<'_>,
    host: &mut dyn Host,
) -> Result<bool> {
    let is_due = are_due(limit, scope, host)?;
    if is_due {
        let age = limit.filter(|_| scope.manager.lists.is_none());
        fetch(age.unwrap_or_default(), scope, host)?;
    }
    Ok(is_due)
}

/// Whether `output` shows a failure to find or download a package.
pub(super) fn lacks_package(output: &Output) -> bool {
    output.code != 0 && call::says(output, &LACKING)
}

/// Fetches the lists unless that cannot bring anything new. Returns whether it did.
pub(super) fn renew(scope: Scope<'_>, host: &mut dyn Host) -> Result<bool> {
    let may_help = latest(scope).is_none_or(|it| it.may_succeed_now)
        || are_due(Some(Duration::ZERO), scope, host)?;
    if may_help {
        fetch(Duration::ZERO, scope, host)?;
    }
    Ok(may_help)
}

/// Records that a package was installed, which allows a failed fetch to be retried.
pub(super) fn note_installation(scope: Scope<'_>) {
    if let Some(fetch) = &mut *scope.known.fetch.borrow_mut() {
        fetch.may_succeed_now = fetch.failure.is_some();
    }
}

/// If the latest fetch of the package lists failed, adds that failure to `error` as a possible
/// cause.
pub(super) fn blame(error: Error, scope: Scope<'_>) -> Error {
    match latest(scope).and_then(|fetch| fetch.failure) {
        Some(reason) => error.with_hint(&reason),
        None => error,
    }
}

/// The output of this run's latest fetch.
pub(super) fn output(scope: Scope<'_>) -> Option<Rc<Output>> {
    latest(scope)?.output
}

fn latest(scope: Scope<'_>) -> Option<Fetch> {
    scope
        .known
        .fetch
        .borrow()
        .clone()
        .filter(|it| it.manager == scope.manager)
}

/// Fetches the package lists. A failure is only a warning, since the package may be in a cache or
/// on local media.
fn fetch(age: Duration, scope: Scope<'_>, host: &mut dyn Host) -> Result<()> {
    let Scope { manager, known } = scope;
    let words = call::words(manager.update, &[], &age.as_secs().to_string());
    let output = call::run(&words, host);
    let failure = match &output {
        Ok(output) => failure_in(output, &words),
        Err(error) => Some(error.to_string()),
    };
    let failure =
        failure.map(|why| format!("the package lists may be old: {}", hide_user_info(&why)));
    let seem_new = any(&manager.lists, |it| Ok(it.fetched(host)?.is_some()))?;
    // Ignore errors: without the failure marker, the next attempt is merely delayed.
    let _ = match failure_mark(host) {
        Some(mark) if failure.is_none() => host.remove(&mark),
        Some(mark) if seem_new && !is_visible(&mark, host)? => host.write_state(&mark, b""),
        _ => Ok(()),
    };
    known.warnings.borrow_mut().extend(failure.clone());
    known.fetch.replace(Some(Fetch {
        manager,
        sources: source_times(manager, host)?,
        age,
        failure,
        output: output.ok().map(Rc::new),
        may_succeed_now: false,
    }));
    Ok(())
}

fn failure_in(output: &Output, words: &[String]) -> Option<String> {
    // apt exits with 0 if a server cannot be reached.
    let has_failed =
        output.code != 0 || call::says(output, &["Failed to fetch"]) || apk_lacks_index(output);
    has_failed.then(|| format!("{} failed{}", words.join(" "), reasons(output)))
}

/// Whether apk has missed an index. If that is a local one, apk exits with 0.
pub(super) fn apk_lacks_index(output: &Output) -> bool {
    // The second text is that of apk 2.12.
    call::says(output, &["WARNING: opening", "WARNING: Ignoring"])
}

/// The error of an upgrade that has reached no source.
pub(super) fn unreached(output: &Output) -> Error {
    Error::invalid("no source of packages could be reached, so upgrades may be missing")
        .with_output(hide_user_info(&reasons(output)))
}

fn reasons(output: &Output) -> String {
    let mut output = output.clone();
    // Show only standard error, which has the reasons; apt's standard output just lists each
    // attempt.
    let is_reason = |line: &str| line.starts_with("E: ") || line.contains("Failed to fetch");
    if String::from_utf8_lossy(&output.stderr)
        .lines()
        .any(is_reason)
    {
        output.stdout.clear();
    }
    command::said(&output)
}

impl Lists {
    /// When the lists were fetched; `None` if there are none.
    fn fetched(&self, host: &dyn Host) -> Result<Option<Timestamp>> {
        let has_lists = |folder: &&&str| {
            let names = list_optional(folder, host)?.unwrap_or_default();
            Ok(names.iter().any(|name| name.contains(self.name)))
        };
        let Some(folder) = find(self.folders, has_lists)? else {
            return Ok(None);
        };
        if self.stamps.is_empty() {
            return Ok(times(&[folder], host)?.into_iter().max());
        }
        let mut latest = None;
        for path in self.stamps.iter().chain([folder]) {
            latest = latest.max(modified(path, host)?);
        }
        Ok(latest)
    }
}

fn source_times(manager: &Manager, host: &dyn Host) -> Result<Vec<Timestamp>> {
    times(manager.lists.as_ref().map_or(&[], |it| it.sources), host)
}

/// The modification times of paths, and of the entries of those that are directories.
fn times(paths: &[&str], host: &dyn Host) -> Result<Vec<Timestamp>> {
    let mut times = Vec::new();
    for path in paths {
        times.extend(modified(path, host)?);
        // Only users other than root can be denied access here, and they cannot fetch the lists
        // either.
        for name in unless_refused(host.list(path))?.unwrap_or_default() {
            times.extend(modified(&path::join(&[path, &name]), host)?);
        }
    }
    Ok(times)
}

fn modified(path: &str, host: &dyn Host) -> Result<Option<Timestamp>> {
    let found = unless_refused(target_optional(path, host))?.flatten();
    Ok(found.map(|it| it.modified))
}

/// The path of the marker file for a failed refresh. Timestamps are not enough, since a failed
/// refresh updates them too.
fn failure_mark(host: &dyn Host) -> Option<String> {
    Some(host.volatile_directory()? + "/stale-package-lists")
}

/// What the managers print when they cannot find or download a package or a dependency.
const LACKING: [&str; 17] = [
    // apt
    "Unable to locate package",
    "has no installation candidate",
    "' was not found",
    "Failed to fetch",
    "unmet dependencies",
    // dnf
    "No match for argument",
    "No package ",
    "nothing provides",
    "Error downloading packages",
    "Error opening",
    // apk
    "unable to select packages",
    "package mentioned in index not found",
    // opkg
    "Unknown package",
    "Failed to download",
    "cannot find dependency",
    "Cannot satisfy",
    "mismatch",
];
