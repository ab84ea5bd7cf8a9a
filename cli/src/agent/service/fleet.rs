//! Reports the status of this machine to its fleet: after each run and each failed fetch, and at
//! least once in each interval. A worker sends it, so a slow server delays nothing else.

use std::time::{Duration, Instant};

use ccm_core::agent::Backoff;
use ccm_core::agent::fleet::{self, State, Status};
use ccm_core::value::Value;
use ccm_platform::random_number;

use super::{Manifest, Service, Work};
use crate::agent::order::Job;
use crate::console::logger::Level;

/// The schedule for sending status reports.
pub(super) struct Reporting {
    /// When the next report is due, or `None` if none is scheduled.
    due: Option<Instant>,
    is_sending: bool,
    failures: Backoff,
    /// Why the last report has failed.
    pub(super) error: Option<String>,
}

const RESTART: &str = "waiting for the restart of the agent";

/// The minimum and maximum back-off before a failed report is retried.
const FAILURES: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(60));

impl Reporting {
    pub(super) fn new() -> Self {
        Self {
            due: None,
            is_sending: false,
            failures: Backoff::new(FAILURES),
            error: None,
        }
    }

    /// When the next report can be started. Reports are sent one at a time, so that they arrive in
    /// order.
    pub(super) fn next(&self) -> Option<Instant> {
        self.due.filter(|_| !self.is_sending)
    }
}

impl Service<'_> {
    /// Schedules a report as soon as possible.
    pub(super) fn report_soon(&mut self) {
        self.reporting.due = self.config.report.is_some().then(Instant::now);
    }

    /// Starts a worker to send the status report, if one is due.
    pub(super) fn report(&mut self) {
        let now = Instant::now();
        let is_due = self.reporting.next().is_some_and(|due| due <= now);
        if cfg!(feature = "nats") && is_due && self.ending.is_none() {
            self.reporting.is_sending = true;
            self.reporting.due = None;
            self.start(Work::Report, Job::Report, self.status().encode());
        }
    }

    /// Records the result of sending a status report, and schedules the next one.
    pub(super) fn reported(&mut self, error: Option<String>) {
        self.reporting.is_sending = false;
        if !cfg!(feature = "nats") || self.ending.is_some() {
            return;
        }
        let reporting = &mut self.reporting;
        let wait = if error.is_some() {
            self.metrics.count("agent_report_error_total", &[]);
            reporting.failures.failed(random_number());
            reporting.failures.wait()
        } else {
            reporting.failures.succeeded();
            // Wait a little longer than the interval, so that the next scheduled run usually
            // triggers a report first.
            self.config.interval + self.config.interval / 4
        };
        reporting.due = reporting.due.or(Instant::now().checked_add(wait));
        if let Some(error) = error.as_ref().filter(|_| reporting.error.is_none()) {
            let pairs = [("error", error.clone())];
            self.log(Level::Warn, "Could not report the status", &pairs);
        }
        self.reporting.error = error;
    }

    fn status(&self) -> Status {
        let mut status = Status {
            version: Some(env!("CARGO_PKG_VERSION").to_owned()),
            interval: self.config.interval.as_secs(),
            ..Status::default()
        };
        let is_of_fleet = |manifest: &&Manifest| {
            let object = manifest.source.strip_prefix("obj://");
            let bucket = object.and_then(|object| object.split('/').next());
            bucket.map(fleet::bucket).as_deref() == self.config.report.as_deref()
        };
        let main = self.manifests.iter().find(is_of_fleet);
        if let Some(Manifest { view, .. }) = main.or(self.manifests.first()) {
            status.seen = view.newest();
            let has_applied = !self.config.noop && self.restart_by.is_none();
            status.applied = view.applied.clone().filter(|_| has_applied);
        }
        let mut worst = match &self.data_error {
            Some(error) => (State::Failed, Some(&**error)),
            None if self.config.noop => (State::Waiting, Some("the agent makes dry runs only")),
            None if self.restart_by.is_some() => (State::Waiting, Some(RESTART)),
            None => (State::Good, None),
        };
        for Manifest { view, .. } in &self.manifests {
            let verdict = view.verdict();
            if rank(verdict.0) > rank(worst.0) {
                worst = verdict;
            }
            status.resources += view.counts.resources;
            status.changed += view.counts.changed;
            status.failed += view.counts.failed;
            status.skipped += view.counts.skipped;
            let failures = view.failures.iter().filter_map(Value::as_text);
            status.errors.extend(failures.map(str::to_owned));
        }
        if let Some(reason) = &self.paused {
            worst = (State::Paused, Some(reason));
        }
        status.state = worst.0;
        status.reason = worst.1.unwrap_or_default().to_owned();
        status
    }
}

/// Orders states from the best to the worst.
fn rank(state: State) -> Option<usize> {
    use State::{Failed, Good, Refused, Undone, Waiting};
    let states = [Good, Waiting, Failed, Refused, Undone];
    states.iter().position(|other| *other == state)
}
