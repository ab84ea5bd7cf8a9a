//! Schedules the fetches of a remote source, and decides whether runs can use its cached version.

use core::time::Duration;

use super::backoff::Backoff;
use super::{FRESH, Fetched, PATIENCE, POLL};

/// The fetch state of a remote manifest, or of the external data.
#[derive(Debug)]
pub(super) struct Source {
    /// When the source is to be fetched next.
    pub(super) due: Option<Duration>,
    /// Whether a complete version is cached on this machine.
    is_there: bool,
    /// Until this time, runs wait for the fetch of a newer version.
    pub(super) awaited: Option<Duration>,
    /// When the version in use was last known to be the latest.
    confirmed: Option<Duration>,
    /// A fetch that started before this time does not prove that the cached version is the latest.
    outdated: Duration,
    /// When the last attempt was started.
    began: Option<Duration>,
    is_fetching: bool,
    /// A change was announced during a fetch, which may have missed it.
    again: bool,
    failures: Backoff,
    /// The longest pause after a failed fetch, once a version is cached.
    longest_pause: Duration,
}

/// The minimum and maximum back-off after a failed fetch. The minimum is short, since the network
/// often comes up soon after boot. The maximum is not much longer than [`POLL`].
pub(super) const FAILURES: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(60));
/// The minimum time between two fetches, however often the server announces changes.
pub(super) const GAP: Duration = Duration::from_millis(500);

impl Source {
    pub(super) fn new(is_there: bool, now: Duration) -> Self {
        Self {
            due: Some(now),
            is_there,
            awaited: Some(now + PATIENCE),
            confirmed: None,
            outdated: Duration::ZERO,
            began: None,
            is_fetching: false,
            again: false,
            failures: Backoff::new(FAILURES),
            longest_pause: FAILURES.1,
        }
    }

    /// Lets the pause after failed fetches grow to `longest` while a version is cached.
    pub(super) fn allow_pause(&mut self, longest: Duration) {
        self.longest_pause = longest.max(FAILURES.1);
        self.forget_failures();
    }

    fn forget_failures(&mut self) {
        let longest = if self.is_there {
            self.longest_pause
        } else {
            FAILURES.1
        };
        self.failures = Backoff::new((FAILURES.0, longest));
    }

    /// Schedules a fetch as soon as possible, and makes runs wait for it. Does nothing during a
    /// fetch or a back-off.
    pub(super) fn want(&mut self, now: Duration) {
        if self.is_fetching {
            return;
        }
        if self.failures.wait().is_zero() {
            self.due = Some(self.soon(now));
            self.awaited = Some(now + PATIENCE);
        }
    }

    /// Schedules a fetch because the server announced a new version or is reachable again. This
    /// bypasses any back-off.
    pub(super) fn announced(&mut self, now: Duration) {
        if self.is_fetching {
            self.again = true;
        } else {
            self.due = Some(self.soon(now));
        }
    }

    /// Marks the cached version as possibly outdated, so that the next run asks the server first.
    pub(super) fn outdate(&mut self, now: Duration) {
        self.outdated = now;
    }

    /// Schedules a fetch at the user's request, even during a back-off, and makes runs wait for it.
    pub(super) fn demand(&mut self, now: Duration) {
        self.announced(now);
        self.awaited = Some(now + PATIENCE);
    }

    /// Returns the earliest time for the next fetch: `now`, but at least `GAP` after the previous
    /// one started.
    fn soon(&self, now: Duration) -> Duration {
        self.began.map_or(now, |began| now.max(began + GAP))
    }

    pub(super) fn started(&mut self, now: Duration) {
        self.due = None;
        self.began = Some(now);
        self.is_fetching = true;
        self.again = false;
    }

    /// Records the result of a fetch. `poll` is the delay before the next fetch if this one did not
    /// fail.
    pub(super) fn ended(
        &mut self,
        fetched: Fetched,
        poll: Option<Duration>,
        now: Duration,
        random: u64,
    ) {
        self.is_fetching = false;
        self.awaited = None;
        match fetched {
            Fetched::New | Fetched::Unchanged => {
                self.is_there = true;
                self.confirmed = Some(now);
                self.forget_failures();
                self.due = poll.map(|poll| now + poll);
            }
            Fetched::Gone => {
                self.forget_failures();
                let missing = (!self.is_there).then_some(POLL);
                self.due = poll.or(missing).map(|poll| now + poll);
            }
            Fetched::Failed => {
                self.failures.failed(random);
                self.due = Some(now + self.failures.wait());
            }
        }
        if self.again && fetched != Fetched::Failed {
            self.announced(now);
        }
    }

    /// The time from which runs can use the cached version: zero, or the end of the wait for a
    /// newer version. `None` if nothing is cached.
    pub(super) fn usable(&self) -> Option<Duration> {
        self.is_there.then(|| self.awaited.unwrap_or_default())
    }

    /// Whether to ask the server for a newer version before a run. After a failed fetch, the cached
    /// version is used without asking.
    pub(super) fn is_old(&self, now: Duration) -> bool {
        let is_old = self
            .confirmed
            .is_none_or(|confirmed| now >= confirmed + FRESH)
            || self.began.is_some_and(|began| began < self.outdated);
        is_old && self.awaited.is_none() && !self.is_fetching && self.failures.wait().is_zero()
    }
}
