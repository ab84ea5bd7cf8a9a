//! Finishes an agent's trial: confirms it if the manifest and data servers still respond and the
//! agent could start again, and updates the cache to match the outcome.
//!
//! The rollback is done by the watcher process rather than the worker, because it may restart the
//! agent.

use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::agent::trial::{FirstRun, Retry, Verdict};
use ccm_core::engine::undo::Reason;
use ccm_core::host::{Clock, Processes};
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::Value;
use ccm_platform::cache::Cache;
use ccm_platform::journal::Run;
use ccm_platform::source;
use ccm_platform::supervisor::restart::{self, Restart};
use ccm_platform::watcher::Watcher;

use super::notes::{OPEN, Open, Undone};
use super::{TRIED_DATA, confirmed_data, fresh_start};
use crate::agent::private_line;
use crate::agent::report::Report;
use crate::agent::work::Worker;
use crate::console::logger::{Level, shown};
use crate::run::undo::record::Record;
use crate::run::undo::{self, Outcome};

/// The longest wait for a change to take effect.
const LONGEST_DELAY: Duration = Duration::from_secs(10);
/// The shortest and longest wait for the answer of a server. It covers a login at a distant server
/// after a silent one.
const ANSWER: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(20));
/// The time between two probes of a server.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// The interval at which the state of a journal is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// A trial whose run has ended.
pub(super) struct Trial<'a> {
    pub(super) cache: &'a Cache,
    pub(super) open: &'a Open,
    pub(super) worker: &'a Worker<'a>,
}

/// Finishes the trial that an earlier worker has left open. Returns whether it was undone.
pub(in crate::agent) fn resume(cache: &Cache, worker: &Worker<'_>) -> Result<bool> {
    let Some(open) = &Open::read(cache)? else {
        return Ok(false);
    };
    let trial = Trial {
        cache,
        open,
        worker,
    };
    let name = hide_credentials(&open.source);
    let is_own = |run: &Run| {
        run.number > open.after && Record::read(*run).is_ok_and(|it| it.header("manifest") == name)
    };
    let Some(run) = Run::all()?.into_iter().find(is_own) else {
        // There is no journal, so the run changed nothing.
        return trial.abandon().map(|()| false);
    };
    let outcome = trial.follow(run.number)?;
    Ok(trial.end(outcome, Report::default())?.has_undone)
}

/// Waits while the trial of another run is open or being undone.
pub(in crate::agent) fn wait_for_others(worker: &Worker<'_>) {
    let last = Run::all().ok().and_then(|mut runs| runs.pop());
    // Wait only for trials. Other runs may have a watcher too, but they hold the run lock.
    let is_trial = |run: &Run| Record::read(*run).is_ok_and(|it| it.trial().is_some());
    let trial = last.filter(|run| run.state.is_open() && is_trial(run));
    let is_open = || {
        let now = trial.and_then(|run| Run::find(run.number));
        now.is_some_and(|run| run.state.is_open()) && Watcher::runs()
    };
    if is_open() {
        let text = "Waiting until the open trial is confirmed or undone";
        worker.console.diagnose(Level::Warn, text, &[]);
    }
    while is_open() && !is_stopped(worker) {
        worker.setup.host().sleep(5 * POLL_INTERVAL);
    }
}

/// Whether `server` answers on a new connection. The timeout is derived from `time`, the trial's
/// time limit.
pub(super) fn answers(server: &str, time: Duration, worker: &Worker<'_>) -> bool {
    source::answers(worker.setup.host(), server, patience(time))
}

/// Returns how long to wait for a server in a trial with the time limit `time`.
pub(super) fn patience(time: Duration) -> Duration {
    (time / 3).max(ANSWER.0).min(ANSWER.1)
}

/// Returns how long to wait for a change to take effect in a trial with the time limit `time`. A
/// service often finishes reloading only after the reload command has exited.
fn delay(time: Duration) -> Duration {
    (time / 3).min(LONGEST_DELAY)
}

/// Whether the agent is stopping, for whatever reason.
fn is_stopped(worker: &Worker<'_>) -> bool {
    worker.setup.host().stop_requested().is_some() || restart::state() == Restart::Begun
}

impl Trial<'_> {
    /// Keeps or refuses the revision that this worker has just applied. With `undoes_failures`, a
    /// failure refuses the revision even if nothing was changed.
    pub(super) fn decide(&self, report: Report, undoes_failures: bool) -> Result<Report> {
        let setup = &self.worker.setup;
        let failure = report.grave_failure().and_then(Value::as_text);
        let mut run = FirstRun::default();
        (run.waiting, run.undone) = (setup.trial, setup.undone);
        run.failure = failure.filter(|_| undoes_failures);
        run.is_stopped = setup.host().stop_requested().is_some();
        let outcome = match run.verdict() {
            Verdict::Follow(number) => self.follow(number)?,
            Verdict::Refuse(reason) => Outcome::Undone(reason),
            _ => Outcome::Kept,
        };
        if outcome == Outcome::Kept && self.open.is_partial {
            // Leave the cache to the next worker, since the reboot may run a script from it.
            return Ok(report);
        }
        self.end(outcome, report)
    }

    /// Probes the servers until the run is kept or undone. If the agent stops, the trial stays
    /// open.
    fn follow(&self, number: u64) -> Result<Outcome> {
        let (worker, time) = (self.worker, self.open.time);
        let mut probe = Instant::now()
            + match restart::state() {
                Restart::Possible => (2 * delay(time)).min(restart::DELAY),
                _ => delay(time),
            };
        // The reason to record if the trial times out now.
        let mut silence = None;
        loop {
            match undo::outcome(number).unwrap_or(Outcome::Kept) {
                Outcome::Open if is_stopped(worker) => return Ok(Outcome::Open),
                Outcome::Open => {}
                Outcome::Undone(reason) => return Ok(Outcome::Undone(silence.unwrap_or(reason))),
                Outcome::Kept => return Ok(Outcome::Kept),
            }
            if !Watcher::runs() {
                worker.setup.recover()?;
            } else if undo::open_trial().is_some() && Instant::now() >= probe {
                // An answer does not clear `silence`: the server may only be reachable again
                // because the undo has begun.
                if let Some(objection) = self.objection(number) {
                    let reason = Some(Reason::Other(objection.clone()));
                    if silence != reason && restart::state() != Restart::Ordered {
                        let text = "The new revision cannot be confirmed yet";
                        let pairs = [("reason", objection)];
                        worker.console.diagnose(Level::Warn, text, &pairs);
                    }
                    silence = reason;
                } else if !is_stopped(worker) {
                    let has_renamed = fresh_start::has_renamed(self.open, number, worker);
                    undo::confirm(number, worker.console)?;
                    worker.has_renamed.set(has_renamed);
                }
                probe = Instant::now() + PROBE_INTERVAL.min(delay(time) / 2);
            }
            worker.setup.host().sleep(POLL_INTERVAL);
        }
    }

    /// Why run `number` cannot be confirmed now. After a restart, only the next agent may do so.
    fn objection(&self, number: u64) -> Option<String> {
        let time = shown(self.open.time);
        if restart::state() == Restart::Ordered {
            return Some(format!("the agent was not restarted within {time}"));
        }
        if let Some(fault) = self.worker.fault_of_program() {
            return Some(fault);
        }
        if let Some(server) = self.silent_server() {
            let server = hide_credentials(server);
            return Some(format!(
                "the server hosting {server} did not answer within {time} after the run"
            ));
        }
        let tried = self.cache.current(&self.open.source);
        let error = fresh_start::check(self.open, tried, number, self.worker).err()?;
        Some(private_line(&error, self.worker.console))
    }

    fn silent_server(&self) -> Option<&String> {
        let mut servers = self.open.servers.iter();
        servers.find(|server| !answers(server, self.open.time, self.worker))
    }

    /// Updates the cache and the report to match the trial's outcome.
    fn end(&self, outcome: Outcome, mut report: Report) -> Result<Report> {
        match outcome {
            Outcome::Open => report.awaits_server = true,
            Outcome::Kept if self.open.is_partial => self.abandon()?,
            Outcome::Kept => self.keep()?,
            Outcome::Undone(reason) => {
                report.awaits_server = self.refuse(&reason)?;
                report.applied = self.cache.current(&self.open.source).map(|it| it.digest);
                report.has_checks = None;
                report.awaits_reboot = None;
                report.has_undone = true;
                report.undone = Some(reason.to_string());
            }
        }
        Ok(report)
    }

    /// Records the tried revision as confirmed.
    fn keep(&self) -> Result<()> {
        let (cache, source) = (self.cache, &*self.open.source);
        let data = cache.note(TRIED_DATA)?;
        cache.set_note(&confirmed_data(cache, source), data.as_deref())?;
        cache.forget_previous(source)?;
        // Remember the version of an undone bundle that is newer than the bundle in use. This
        // happens if only the data was new.
        match Undone::read(cache, source)? {
            Some(undone) if undone.bundle_version > self.open.bundle_version => {
                let versions_only = Undone {
                    bundle_version: undone.bundle_version,
                    ..Undone::default()
                };
                versions_only.store(cache, source)?;
            }
            _ => cache.set_note(&Undone::name(cache, source), None)?,
        }
        self.close()
    }

    /// Goes back to the confirmed revision. Returns whether the undone revision gets another trial.
    fn refuse(&self, reason: &Reason) -> Result<bool> {
        let mut undone = self.undone()?;
        undone.trials += 1;
        undone.may_repeat = false;
        undone.reason = reason.to_string();
        self.go_back(&undone)?;
        let retry = Retry::after(undone.trials, reason);
        if retry == Retry::Always || (retry == Retry::IfServerIsSilent && self.stays_silent()) {
            undone.may_repeat = true;
            undone.store(self.cache, &self.open.source)?;
        }
        let text = if undone.may_repeat {
            "The new revision was undone: it will be tried again when its server answers"
        } else {
            "The new revision was undone, and is not applied again"
        };
        let pairs = [
            ("manifest", hide_credentials(&self.open.source).into_owned()),
            ("reason", undone.reason),
        ];
        self.worker.console.diagnose(Level::Error, text, &pairs);
        Ok(undone.may_repeat)
    }

    /// Whether any of the trial's servers is still silent or failing after the undo.
    fn stays_silent(&self) -> bool {
        let end = Instant::now() + delay(self.open.time);
        let host = self.worker.setup.host();
        let fails = |server: &String| source::is_offered(host, server, None).is_err();
        let is_down = || self.silent_server().is_some() || self.open.servers.iter().any(fails);
        while is_down() && !is_stopped(self.worker) {
            if Instant::now() >= end {
                return true;
            }
            self.worker.setup.host().sleep(5 * POLL_INTERVAL);
        }
        false
    }

    /// Closes a trial whose run changed nothing and was inconclusive, or has stopped for a reboot.
    /// The revision may be tried again.
    pub(super) fn abandon(&self) -> Result<()> {
        let mut undone = self.undone()?;
        undone.may_repeat = true;
        undone.is_partial |= self.open.is_partial;
        self.go_back(&undone)
    }

    /// The record to store for this revision if it is not kept.
    fn undone(&self) -> Result<Undone> {
        let last = Undone::read(self.cache, &self.open.source)?.unwrap_or_default();
        let bundle_version = last.bundle_version.max(self.open.bundle_version);
        let same = Some(last).filter(|last| last.revision == self.open.revision);
        Ok(Undone {
            revision: self.open.revision.clone(),
            bundle_version,
            ..same.unwrap_or_default()
        })
    }

    fn go_back(&self, undone: &Undone) -> Result<()> {
        let Open { source, .. } = self.open;
        if let Some(digest) = &self.open.manifest {
            self.cache.go_back(source, digest)?;
        }
        undone.store(self.cache, source)?;
        self.close()
    }

    /// Removes the record of the open trial. This comes last, so that the next worker repeats all
    /// steps if this worker is killed.
    fn close(&self) -> Result<()> {
        self.cache.set_note(OPEN, None)?;
        self.cache.set_note(TRIED_DATA, None)
    }
}
