//! Decides when the agent applies which manifest: (state, event, time) → actions.
//!
//! This module has no clock, thread or socket. The caller reports what happened with
//! [`Agent::handle`], carries out the returned [`Action`]s, and calls again at the time given by
//! [`Agent::wake`]. All times come from a monotonic clock.
//!
//! - One run or health check at a time, the one that has waited longest first.
//! - Remote manifests and data are fetched in parallel with runs, a few at a time. The last good
//!   versions stay in use until the new ones are complete.
//! - Everything that can fail again and again has a [`Backoff`].
//!
//! [`config`] reads the configuration file. [`fleet`] defines the status that a machine reports.
//! [`trial`] decides whether to keep a new revision, and [`restart`] whether a command stops or
//! restarts the agent.

pub mod backoff;
pub mod config;
pub mod fleet;
mod requests;
pub mod restart;
mod source;
pub mod standing;
#[cfg(test)]
mod tests;
pub mod trial;

use alloc::vec::Vec;
use core::iter::from_fn;
use core::time::Duration;

pub use backoff::Backoff;
pub use config::Config;
use source::Source;

/// The agent's scheduling settings.
#[derive(Debug, Clone, Copy)]
pub struct Timing {
    /// The time between two scheduled runs.
    pub interval: Duration,
    /// Scheduled runs are shifted by a random time up to this limit, so that the machines of a
    /// fleet do not run together.
    pub splay: Duration,
    /// The time between two health checks of a manifest.
    pub checks: Option<Duration>,
    /// The seed of the random numbers.
    pub seed: u64,
}

/// Where a manifest comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// A local file, which is read in place rather than cached.
    Local,
    /// A server that must be asked for changes.
    Polled,
    /// A server that announces changes.
    Announced,
}

/// The target of a fetch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Target {
    /// The manifest with this number.
    Manifest(usize),
    /// The external data.
    Data,
}

/// Why a manifest is applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    /// The agent has started.
    Start,
    /// The interval has passed.
    Schedule,
    /// The manifest has changed.
    Change,
    /// A health check was critical.
    Repair,
}

impl Reason {
    /// The name in logs.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::Schedule => "schedule",
            Self::Change => "change",
            Self::Repair => "repair",
        }
    }
}

/// What the caller has to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// Check for a new version and fetch it. The caller reports the result with [`Event::Fetched`].
    Fetch(Target),
    /// Apply a manifest. Answered by [`Event::Applied`].
    Apply {
        /// The number of the manifest.
        manifest: usize,
        /// Why the manifest is applied.
        reason: Reason,
        /// The known facts are too old: gather them again.
        gather: bool,
    },
    /// Run the health checks of a manifest. Answered by [`Event::Checked`].
    Check(usize),
}

/// An event that the caller reports to the agent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Event {
    /// Only time has passed.
    Time,
    /// A manifest may have changed: its file was written, or its server says so.
    Announced(usize),
    /// An attempt to fetch something has ended.
    Fetched(Target, Fetched),
    /// A run has ended. `checks` is whether the manifest has health checks; `None` if the run did
    /// not get far enough to know.
    Applied {
        /// The number of the manifest.
        manifest: usize,
        /// Whether the manifest has health checks.
        checks: Option<bool>,
    },
    /// Health checks have ended.
    Checked {
        /// The number of the manifest.
        manifest: usize,
        /// Whether any health check was critical.
        critical: bool,
    },
    /// The agent is stopping, so no new work is started.
    Stop,
}

/// The result of a fetch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fetched {
    /// There is a new version, complete and ready to be used.
    New,
    /// The version in use is the latest.
    Unchanged,
    /// The manifest or data was not found on the server.
    Gone,
    /// The download failed, or its content was damaged.
    Failed,
}

/// The state of the agent.
#[derive(Debug)]
pub struct Agent {
    timing: Timing,
    poll_interval: Duration,
    manifests: Vec<Manifest>,
    data: Option<Source>,
    /// The index of the manifest that is currently being applied or checked.
    busy: Option<usize>,
    /// What is being fetched.
    fetching: Vec<Target>,
    /// When the next scheduled run is due.
    round: Duration,
    /// When the facts were gathered.
    facts: Option<Duration>,
    /// The latest time that was reported.
    now: Duration,
    random: u64,
    stopped: bool,
    /// Whether the agent is paused, and so starts no runs.
    paused: bool,
}

#[derive(Debug)]
struct Manifest {
    /// The fetch state, or `None` if the manifest is a local file.
    source: Option<Source>,
    origin: Origin,
    /// The run that is due, and since when.
    due: Option<(Reason, Duration)>,
    /// When the last run started, or `None` before the first run.
    began: Option<Duration>,
    ended: Duration,
    is_running: bool,
    has_checks: bool,
    /// When the next health check is due.
    check: Option<Duration>,
    changes: Backoff,
    repairs: Backoff,
    /// The back-off for retrying a failed startup run. `None` once a run has started for any other
    /// reason.
    restarts: Option<Backoff>,
}

/// Maximum number of fetches at a time: more than one, so that a silent server does not delay
/// others.
const FETCHES: usize = 3;
/// How long a run waits for a pending fetch before it uses the last good version.
pub(crate) const PATIENCE: Duration = Duration::from_secs(20);
/// Facts and external data older than this are refreshed before a run.
pub(crate) const FRESH: Duration = Duration::from_secs(120);
/// The default time between two polls of a server that does not announce changes.
pub(crate) const POLL: Duration = Duration::from_secs(30);
/// A scheduled run is left out if the last run was started less than this time ago.
pub(crate) const RECENT: Duration = Duration::from_secs(15);
/// Changes within this time are applied together.
pub(crate) const SETTLE: Duration = Duration::from_millis(300);

impl Agent {
    /// Creates an agent that has just started. `manifests` gives each manifest's origin and whether
    /// a version is already available locally. `data` says whether the external data is cached, or
    /// is `None` if there is none to fetch.
    #[must_use]
    pub fn new(
        timing: Timing,
        manifests: &[(Origin, bool)],
        data: Option<bool>,
        now: Duration,
    ) -> Self {
        let manifest = |(origin, is_there): &(Origin, bool)| Manifest {
            source: (*origin != Origin::Local).then(|| Source::new(*is_there, now)),
            origin: *origin,
            due: Some((Reason::Start, now)),
            began: None,
            ended: now,
            is_running: false,
            has_checks: false,
            check: None,
            changes: Backoff::new(CHANGES),
            repairs: Backoff::new(REPAIRS),
            restarts: Some(Backoff::new(REPAIRS)),
        };
        let mut agent = Self {
            manifests: manifests.iter().map(manifest).collect(),
            data: data.map(|is_there| Source::new(is_there, now)),
            busy: None,
            fetching: Vec::new(),
            round: now,
            facts: None,
            now,
            random: timing.seed,
            stopped: false,
            paused: false,
            timing,
            poll_interval: POLL,
        };
        agent.round = now + timing.interval + agent.splay();
        agent
    }

    /// Sets the time between two polls. For a source that is cached, the pause after failed fetches
    /// then grows to this time or to the interval of the runs, whichever is shorter.
    #[must_use]
    pub fn with_poll_interval(mut self, poll_interval: Duration) -> Self {
        let sources = self
            .manifests
            .iter_mut()
            .flat_map(|manifest| &mut manifest.source);
        for source in sources.chain(&mut self.data) {
            source.allow_pause(poll_interval.min(self.timing.interval));
        }
        Self {
            poll_interval,
            ..self
        }
    }

    /// Takes note of an event, and returns what is to be done now.
    pub fn handle(&mut self, event: Event, now: Duration) -> Vec<Action> {
        self.now = self.now.max(now);
        self.note(event);
        let mut actions = Vec::new();
        if self.stopped {
            return actions;
        }
        self.schedule();
        actions.extend(from_fn(|| self.next_fetch()));
        actions.extend(self.next_run());
        // Check for fetches again: a run that needs newer data may have scheduled one.
        actions.extend(from_fn(|| self.next_fetch()));
        actions
    }

    /// Returns when [`Agent::handle`] must next be called, even if no event occurs.
    #[must_use]
    pub fn wake(&self) -> Option<Duration> {
        if self.stopped {
            return None;
        }
        let sources = self.manifests.iter().filter_map(|it| it.source.as_ref());
        let fetches = sources.chain(&self.data).filter_map(|it| it.due);
        let runs = self.runs().map(|(start, _)| start);
        let checks = self.manifests.iter().filter_map(|it| it.check);
        let fetches = fetches.filter(|_| self.fetching.len() < FETCHES);
        let runs = runs.chain(checks).filter(|_| self.busy.is_none());
        let mut first = self.round;
        for time in fetches.chain(runs) {
            first = first.min(time);
        }
        Some(first)
    }

    /// When the manifest runs next, if nothing happens until then.
    #[must_use]
    pub fn next_run_of(&self, manifest: usize) -> Option<Duration> {
        let manifest = self.manifests.get(manifest)?;
        Some(
            manifest
                .due
                .map_or(self.round, |(_, due)| due.min(self.round)),
        )
    }

    fn note(&mut self, event: Event) {
        match event {
            Event::Time => {}
            Event::Announced(number) => self.announced(number),
            Event::Fetched(target, fetched) => self.fetched(target, fetched),
            Event::Applied { manifest, checks } => self.applied(manifest, checks),
            Event::Checked { manifest, critical } => self.checked(manifest, critical),
            Event::Stop => self.stopped = true,
        }
    }

    fn announced(&mut self, number: usize) {
        let now = self.now;
        let Some(manifest) = self.manifests.get_mut(number) else {
            return;
        };
        match &mut manifest.source {
            Some(source) => source.announced(now),
            None => self.changed(number),
        }
    }

    /// Schedules a run for a changed manifest. Also marks the external data as stale, since the
    /// manifest may need data that was published just before it.
    fn changed(&mut self, number: usize) {
        if let Some(manifest) = self.manifests.get_mut(number) {
            manifest.want(Reason::Change, self.now);
        }
        if let Some(data) = &mut self.data {
            data.outdate(self.now);
        }
    }

    fn fetched(&mut self, target: Target, fetched: Fetched) {
        let now = self.now;
        self.fetching.retain(|other| *other != target);
        let draw = self.draw();
        match target {
            Target::Data => {
                if let Some(data) = &mut self.data {
                    data.ended(fetched, None, now, draw);
                }
                if fetched == Fetched::New {
                    for manifest in &mut self.manifests {
                        manifest.want(Reason::Change, now);
                    }
                }
            }
            Target::Manifest(number) => {
                let Some(manifest) = self.manifests.get_mut(number) else {
                    return;
                };
                let poll = (manifest.origin == Origin::Polled).then_some(self.poll_interval);
                if let Some(source) = &mut manifest.source {
                    source.ended(fetched, poll, now, draw);
                }
                if fetched == Fetched::New {
                    self.changed(number);
                }
            }
        }
    }

    fn applied(&mut self, number: usize, checks: Option<bool>) {
        let now = self.now;
        if self.busy == Some(number) {
            self.busy = None;
        }
        if let Some(manifest) = self.manifests.get_mut(number) {
            manifest.end(now);
            manifest.has_checks = checks.unwrap_or(manifest.has_checks);
            // Restart the health check interval, since the run included the health checks.
            let interval = self.timing.checks.filter(|_| manifest.has_checks);
            manifest.check = interval.map(|interval| now + interval);
        }
    }

    fn checked(&mut self, number: usize, critical: bool) {
        let now = self.now;
        if self.busy == Some(number) {
            self.busy = None;
        }
        if let Some(manifest) = self.manifests.get_mut(number) {
            manifest.check = self.timing.checks.map(|interval| now + interval);
            if critical {
                manifest.want(Reason::Repair, now);
            } else {
                manifest.repairs.succeeded();
            }
        }
    }

    /// Queues the scheduled runs once the interval has elapsed. Missed intervals are skipped.
    fn schedule(&mut self) {
        let now = self.now;
        if now < self.round {
            return;
        }
        self.round += self.timing.interval;
        if self.round <= now {
            self.round = now + self.timing.interval;
        }
        for manifest in &mut self.manifests {
            let is_recent = manifest.began.is_some_and(|began| now < began + RECENT);
            if !is_recent {
                manifest.want(Reason::Schedule, now);
            }
            // Fetch the latest version before the run, in case a change notification was lost.
            if let Some(source) = &mut manifest.source {
                source.want(now);
            }
        }
        if let Some(data) = &mut self.data {
            data.want(now);
        }
    }

    /// Starts the fetch that has been due the longest, unless too many fetches are in progress.
    fn next_fetch(&mut self) -> Option<Action> {
        if self.fetching.len() == FETCHES {
            return None;
        }
        let manifests = self.manifests.iter().enumerate();
        let manifests = manifests.filter_map(|(number, manifest)| {
            Some((manifest.source.as_ref()?.due?, Target::Manifest(number)))
        });
        let data = self.data.as_ref().and_then(|data| data.due);
        let data = data.map(|due| (due, Target::Data));
        let first = data
            .into_iter()
            .chain(manifests)
            .min_by_key(|(due, _)| *due);
        let (_, target) = first.filter(|(due, _)| *due <= self.now)?;
        let now = self.now;
        if let Some(source) = self.source_mut(target) {
            source.started(now);
        }
        self.fetching.push(target);
        Some(Action::Fetch(target))
    }

    fn source_mut(&mut self, target: Target) -> Option<&mut Source> {
        match target {
            Target::Data => self.data.as_mut(),
            Target::Manifest(number) => self.manifests.get_mut(number)?.source.as_mut(),
        }
    }

    /// Starts the run that has been due the longest, or else the most overdue health check. Returns
    /// `None` if nothing is due or the agent is busy.
    fn next_run(&mut self) -> Option<Action> {
        if self.busy.is_some() {
            return None;
        }
        let now = self.now;
        let run = self.runs().filter(|(due, _)| *due <= now).min();
        if let Some((_, number)) = run.filter(|_| !self.refresh_data()) {
            let gather = self.facts.is_none_or(|facts| now >= facts + FRESH);
            if gather {
                self.facts = Some(now);
            }
            self.busy = Some(number);
            let reason = self.manifests.get_mut(number)?.start(now);
            return Some(Action::Apply {
                manifest: number,
                reason,
                gather,
            });
        }
        let checks = self.manifests.iter().enumerate();
        let checks = checks.filter_map(|(number, manifest)| Some((manifest.check?, number)));
        let (_, number) = checks.filter(|(due, _)| *due <= now).min()?;
        self.busy = Some(number);
        self.manifests.get_mut(number)?.check = None;
        Some(Action::Check(number))
    }

    /// Returns the earliest start time and the manifest index of each pending run.
    fn runs(&self) -> impl Iterator<Item = (Duration, usize)> {
        // Startup and scheduled runs keep the configured order, so later manifests wait while an
        // earlier one is being fetched.
        let mut turn = Duration::ZERO;
        let manifests = self.manifests.iter().enumerate();
        manifests.filter_map(move |(number, manifest)| match manifest.due? {
            (Reason::Start | Reason::Schedule, _) => {
                let awaited = manifest.source.as_ref().and_then(|source| source.awaited);
                turn = turn.max(awaited.unwrap_or_default());
                Some((self.may_run(manifest)?.max(turn), number))
            }
            (Reason::Change | Reason::Repair, _) => Some((self.may_run(manifest)?, number)),
        })
    }

    /// Returns when a pending run can start. Its manifest and the external data must be available,
    /// and any wait for newer versions must be over.
    fn may_run(&self, manifest: &Manifest) -> Option<Duration> {
        let (_, due) = manifest.due.filter(|_| !self.paused)?;
        [manifest.source.as_ref(), self.data.as_ref()]
            .into_iter()
            .flatten()
            .try_fold(due, |due, source| Some(due.max(source.usable()?)))
    }

    /// Whether a run has to wait because the external data is old. If so, schedules a fetch of the
    /// data.
    fn refresh_data(&mut self) -> bool {
        let now = self.now;
        match &mut self.data {
            Some(data) if data.is_old(now) => {
                data.want(now);
                true
            }
            _ => false,
        }
    }

    fn splay(&mut self) -> Duration {
        let nanos = u64::try_from(self.timing.splay.as_nanos()).unwrap_or(u64::MAX);
        Duration::from_nanos(self.draw() % nanos.max(1))
    }

    /// A random number (SplitMix64).
    fn draw(&mut self) -> u64 {
        self.random = self.random.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.random;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }
}

/// The back-off for runs after changes in quick succession, as when a manifest rewrites itself.
const CHANGES: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(300));
/// The back-off for repair runs that do not help.
const REPAIRS: (Duration, Duration) = (Duration::from_secs(10), Duration::from_secs(300));
/// A change at least this long after a run is assumed not to be caused by that run, and is applied
/// without back-off.
const QUIET: Duration = Duration::from_secs(10);

impl Manifest {
    /// Schedules a run. If a run is already scheduled, the two are merged.
    fn want(&mut self, reason: Reason, now: Duration) {
        let earliest = match reason {
            Reason::Start | Reason::Schedule => now,
            Reason::Change => {
                if !self.is_running && now >= self.ended + QUIET {
                    self.changes.succeeded();
                }
                (now + SETTLE).max(self.ended + self.changes.wait())
            }
            Reason::Repair => now.max(self.ended + self.repairs.wait()),
        };
        match self.due {
            Some((_, due)) if due <= earliest => {}
            _ => self.due = Some((reason, earliest)),
        }
    }

    /// Notes that the run that was due starts now.
    fn start(&mut self, now: Duration) -> Reason {
        let (reason, _) = self.due.take().unwrap_or((Reason::Schedule, now));
        self.began = Some(now);
        self.is_running = true;
        self.check = None;
        self.restarts = self.restarts.filter(|_| reason == Reason::Start);
        match reason {
            Reason::Start | Reason::Schedule => {}
            Reason::Change => self.changes.failed(0),
            Reason::Repair => self.repairs.failed(0),
        }
        reason
    }

    /// Records the end of a run. If the manifest changed during the run, the back-off before the
    /// next run starts now.
    fn end(&mut self, now: Duration) {
        self.ended = now;
        self.is_running = false;
        if let Some((Reason::Change, due)) = &mut self.due {
            *due = (*due).max(now + self.changes.wait());
        }
    }
}
