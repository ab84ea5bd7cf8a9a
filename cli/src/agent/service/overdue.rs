//! Notices a run, a round of health checks or a fetch that has lasted three intervals.
//!
//! Nothing is ended here, since a large upgrade looks the same as a hang: a worker ends a command
//! itself, for a newer revision. But the last result no longer describes the machine, so the
//! manifests that the work holds up are `waiting` until it ends.

use std::time::Instant;

use ccm_core::agent::Target;
use ccm_platform::now;

use super::{Service, Work, Worker};
use crate::agent::view;
use crate::console::logger::Level;

/// Work is overdue after this many intervals, after which a machine without reports is silent too.
const INTERVALS: u32 = 3;

impl Service<'_> {
    /// When the next worker becomes overdue.
    pub(super) fn next_overdue(&self) -> Option<Instant> {
        let limit = self.config.interval.saturating_mul(INTERVALS);
        let counts = |worker: &&Worker| !matches!(worker.work, Work::Watch | Work::Report);
        let workers = self.workers.iter().filter(counts);
        let in_time = workers.filter(|worker| worker.overdue.is_none());
        in_time.map(|worker| worker.began).min()?.checked_add(limit)
    }

    /// Marks the workers that have become overdue.
    pub(super) fn find_overdue(&mut self) {
        let limit = self.config.interval.saturating_mul(INTERVALS);
        let mut has_found = false;
        for worker in &mut self.workers {
            let elapsed = worker.began.elapsed();
            if worker.overdue.is_some() || elapsed < limit {
                continue;
            }
            let name = |number: usize| &*self.manifests[number].name;
            let (task, subject) = match worker.work {
                Work::Apply(number, _) => ("the run", name(number)),
                Work::Check(number) => ("a health check", name(number)),
                Work::Fetch(Target::Manifest(number)) => ("the fetch", name(number)),
                Work::Fetch(Target::Data) => ("the fetch", "the external data"),
                Work::Watch | Work::Report => continue,
            };
            // Count back from now, since the clock may have been set in the meantime.
            let mut since = now();
            since.seconds = since.seconds.saturating_sub_unsigned(elapsed.as_secs());
            let reason = format!(
                "running since {}, for more than three intervals: {task} of {subject}",
                view::time(since)
            );
            let pairs = [("reason", reason.clone())];
            self.console.diagnose(Level::Warn, "Still waiting", &pairs);
            worker.overdue = Some(reason);
            has_found = true;
        }
        if has_found {
            self.show_overdue();
        }
    }

    /// Updates the state of the manifests after a worker has become overdue, or has ended after that.
    pub(super) fn show_overdue(&mut self) {
        for (number, manifest) in self.manifests.iter_mut().enumerate() {
            // Only one manifest runs at a time, and all use the external data.
            let holds_up = |worker: &&Worker| match worker.work {
                Work::Fetch(Target::Manifest(fetched)) => fetched == number,
                _ => true,
            };
            let mut workers = self.workers.iter().filter(holds_up);
            manifest.view.overdue = workers.find_map(|worker| worker.overdue.clone());
        }
        self.report_soon();
    }
}
