//! Refreshes the repository package lists when needed. OpenWrt loses them at every boot, and a
//! fresh Debian image has none.
//!
//! A fetch is *required* if the lists are missing, older than their sources, or older than the
//! manifest allows. `daily` decides on the other fetches, which `latest` can do without.

use alloc::format;
use alloc::rc::Rc;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use super::cache::Scope;
use super::daily::{self, Attempt};
use super::{Manager, call, database, world};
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

/// How new a resource needs the lists.
#[derive(Clone, Copy, Default)]
pub(super) struct MaxAge {
    /// The age at which a fetch is required.
    pub(super) limit: Option<Duration>,
    /// Whether the resource wants the latest version.
    pub(super) is_latest: bool,
}

impl MaxAge {
    pub(super) fn of(limit: Duration) -> Self {
        Self {
            limit: Some(limit),
            is_latest: false,
        }
    }
}

/// Why the lists are fetched.
#[derive(Clone, Copy, PartialEq)]
enum Need {
    Required,
    /// The daily fetch, with the time of the present lists.
    Daily(Timestamp),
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

/// Whether the package lists are to be fetched.
pub(super) fn are_due(age: MaxAge, scope: Scope<'_>, host: &dyn Host) -> Result<bool> {
    Ok(need(age, scope, host)?.is_some())
}

fn need(max: MaxAge, scope: Scope<'_>, host: &dyn Host) -> Result<Option<Need>> {
    let (limit, required) = (max.limit, Need::Required);
    let sources = source_times(scope.manager, host)?;
    if let Some(fetch) = latest(scope) {
        let is_due = fetch.sources != sources || limit.is_some_and(|limit| limit < fetch.age);
        return Ok(is_due.then_some(required));
    }
    let Some(lists) = &scope.manager.lists else {
        // The manager checks the age of its lists itself.
        return Ok(limit.map(|_| required));
    };
    if !leads_somewhere(&path::parent(lists.folders[0]), host)? {
        return Ok(None);
    }
    let Some(stamp) = lists.fetched(host)? else {
        return Ok(Some(required));
    };
    let attempt = Attempt::read(host)?;
    let fetched = attempt.as_ref().map_or(stamp, |last| last.fetched(stamp));
    let age = u64::try_from(host.now().seconds.saturating_sub(fetched.seconds)).unwrap_or_default();
    // A daily fetch dates the lists by a late clock, so the sources would seem newer in each run.
    let is_newer =
        |time: &Timestamp| *time > fetched && !(attempt.is_some() && daily::is_ahead(*time, host));
    if limit.is_some_and(|limit| age >= limit.as_secs())
        || sources.iter().any(is_newer)
        || any(failure_mark(host), |mark| is_visible(mark, host))?
    {
        return Ok(Some(required));
    }
    let is_ahead = daily::is_ahead(fetched, host);
    let is_old = match limit {
        Some(_) => is_ahead,
        None => max.is_latest && (is_ahead || age >= DAY.as_secs()),
    };
    let is_due = is_old && daily::is_allowed(attempt.as_ref(), lists, scope, host);
    Ok(is_due.then_some(Need::Daily(fetched)))
}

/// Whether the lists are up to date, so that a name missing from them is in no repository.
pub(super) fn are_complete(scope: Scope<'_>, host: &dyn Host) -> Result<bool> {
    Ok(!are_due(MaxAge::default(), scope, host)?
        && latest(scope).is_none_or(|fetch| fetch.failure.is_none()))
}

/// Fetches the lists if they are due. Returns whether they were due.
pub(super) fn refresh(max: MaxAge, scope: Scope<'_>, host: &mut dyn Host) -> Result<bool> {
    let Some(need) = need(max, scope, host)? else {
        return Ok(false);
    };
    let age = max.limit.filter(|_| scope.manager.lists.is_none());
    fetch(need, age.unwrap_or_default(), scope, host)?;
    Ok(true)
}

/// Whether `output` shows a failure to find or download a package.
pub(super) fn lacks_package(output: &Output) -> bool {
    output.code != 0 && call::says(output, &LACKING)
}

/// Fetches the lists unless that cannot bring anything new. Returns whether it did.
pub(super) fn renew(scope: Scope<'_>, host: &mut dyn Host) -> Result<bool> {
    let may_help = latest(scope).is_none_or(|it| it.may_succeed_now)
        || are_due(MaxAge::of(Duration::ZERO), scope, host)?;
    if may_help {
        fetch(Need::Required, Duration::ZERO, scope, host)?;
    }
    Ok(may_help)
}

/// Records that a package was installed, which allows a failed fetch to be retried.
pub(super) fn note_installation(scope: Scope<'_>) {
    if let Some(fetch) = &mut *scope.cache.fetch.borrow_mut() {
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
        .cache
        .fetch
        .borrow()
        .clone()
        .filter(|it| it.manager == scope.manager)
}

/// Fetches the package lists. A failure is only a warning, since the package may be in a cache or
/// on local media.
fn fetch(need: Need, age: Duration, scope: Scope<'_>, host: &mut dyn Host) -> Result<()> {
    let Scope { manager, cache } = scope;
    let words = call::words(manager.update, &[], &age.as_secs().to_string());
    let fetched = |host: &dyn Host| {
        manager
            .lists
            .as_ref()
            .map_or(Ok(None), |lists| lists.fetched(host))
    };
    let before = fetched(host)?;
    let output = world::keeping_files(scope, host, &|host| call::run(&words, host));
    let failure = match &output {
        Ok(output) => failure_in(output, &words),
        Err(error) => Some(error.to_string()),
    };
    let failure =
        failure.map(|why| format!("the package lists may be old: {}", hide_user_info(&why)));
    cache.warnings.borrow_mut().extend(failure.clone());
    let sources = source_times(manager, host)?;
    if let Some(lists) = &manager.lists
        && failure.is_none()
        && fetched(host)? == before
    {
        lists.note_fetch(host)?;
    }
    let stamp = fetched(host)?;
    let unchanged = match need {
        Need::Daily(before) => failure.as_ref().map(|_| before),
        Need::Required => None,
    };
    if need != Need::Required || Attempt::read(host)?.is_some() {
        cache.has_tried_daily.set(true);
        Attempt::record(stamp, unchanged, &sources, host);
    }
    // A failed daily fetch does not take the place of a required one.
    if unchanged.is_some() {
        return Ok(());
    }
    // Ignore errors: without the failure marker, the next attempt is merely delayed.
    let _ = match failure_mark(host) {
        Some(mark) if failure.is_none() => host.remove(&mark),
        Some(mark) if stamp.is_some() && !is_visible(&mark, host)? => host.write_state(&mark, b""),
        _ => Ok(()),
    };
    cache.fetch.replace(Some(Fetch {
        manager,
        sources,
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
        let Some(folder) = self.folder(host)? else {
            return Ok(None);
        };
        let mut latest = None;
        if self.name.is_empty() {
            return Ok(times(&[folder], host)?.into_iter().max());
        } else if self.stamps.is_empty() {
            // Packages are stored there too.
            for name in host
                .list(folder)?
                .iter()
                .filter(|name| name.contains(self.name))
            {
                latest = latest.max(modified(&path::join(&[folder, name]), host)?);
            }
            return Ok(latest);
        }
        for path in self.stamps.iter().chain([folder]) {
            latest = latest.max(modified(path, host)?);
        }
        if let Some((mark, text)) = fetch_mark(folder, host)?
            && database::text(&mark, host)? == Some(text)
        {
            latest = latest.max(modified(&mark, host)?);
        }
        Ok(latest)
    }

    /// Records a successful fetch that has brought nothing new, and so has left no date.
    fn note_fetch(&self, host: &mut dyn Host) -> Result<()> {
        // A time would make two builds of an image differ.
        if !self.stamps.is_empty()
            && host.build_time().is_none()
            && let Some(folder) = self.folder(host)?
            && let Some((mark, text)) = fetch_mark(folder, host)?
        {
            // Ignore errors: without the mark, the next fetch merely comes sooner.
            let _ = host.write_state(&mark, text.as_bytes());
        }
        Ok(())
    }

    /// The folder that has the lists.
    fn folder(&self, host: &dyn Host) -> Result<Option<&&'static str>> {
        let has_lists = |folder: &&&str| {
            let names = list_optional(folder, host)?.unwrap_or_default();
            Ok(names.iter().any(|name| name.contains(self.name)))
        };
        find(self.folders, has_lists)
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

/// The path and the text of the file whose date is that of ccm's last successful fetch. The text is
/// the date of the lists' `folder`, so the mark does not count for other lists, as from a backup.
fn fetch_mark(folder: &str, host: &dyn Host) -> Result<Option<(String, String)>> {
    let mark = (host.volatile_directory()).map(|state| state + "/package-lists-fetched");
    Ok(mark.zip(modified(folder, host)?.map(daily::exact)))
}

/// The usual maximum age of the lists, and the time between two daily fetches.
pub(super) const DAY: Duration = Duration::from_secs(24 * 3600);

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
