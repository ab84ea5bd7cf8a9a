//! Turns the reports of workers into log lines, metrics, the status, and events for the state
//! machine.

use std::time::Instant;

use ccm_core::agent::{Event, Fetched, Reason, Target};
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::Value;
use ccm_core::{Error, Result};
use ccm_platform::cache::Cache;
use ccm_platform::supervisor::{self, Ended, WorkerId};
use ccm_platform::{now, random_number};

use super::{Manifest, Service, Work, Worker};
use crate::agent::report::Report;
use crate::agent::{is_remote, view};
use crate::console::logger::{Level, shown};
use crate::run::guard::is_too_old;

impl Service<'_> {
    pub(super) fn ended(&mut self, id: WorkerId, ended: &Ended) {
        let Some(index) = self.workers.iter().position(|worker| worker.id == id) else {
            return;
        };
        let worker = self.workers.swap_remove(index);
        if worker.overdue.is_some() {
            self.show_overdue();
        }
        let report = if ended.success {
            Report::decode(&ended.output)
        } else {
            Err(Error::invalid(format!(
                "the worker exited unexpectedly: {}",
                ended.status
            )))
        };
        self.finished(worker.work, worker.began, report);
    }

    /// Handles the report of a finished worker.
    pub(super) fn finished(&mut self, work: Work, began: Instant, report: Result<Report>) {
        let mut report = report.unwrap_or_else(Report::failed);
        self.has_old_facts &= report.facts.is_none();
        self.facts = report.facts.take().or(self.facts.take());
        if let Some(samples) = &report.samples {
            self.metrics.merge(samples);
        }
        self.reload_when_idle();
        match work {
            Work::Watch => self.watcher_ended(&report),
            Work::Report => self.reported(report.error),
            Work::Fetch(target) => self.fetched(target, began, &report),
            Work::Apply(manifest, reason) => self.applied(manifest, reason, began, report),
            Work::Check(manifest) => self.checked(manifest, began, &report),
        }
    }

    fn watcher_ended(&mut self, report: &Report) {
        self.watcher.failures.failed(random_number());
        self.watcher.due = Instant::now().checked_add(self.watcher.failures.wait());
        if self.ending.is_none() {
            let error = report
                .error
                .as_deref()
                .unwrap_or("the server has ended the subscription");
            let pairs = [("error", error.to_owned())];
            self.log(
                Level::Error,
                "Cannot watch NATS objects: checking for changes at each run instead",
                &pairs,
            );
        }
    }

    /// Handles a line of output from the worker that watches NATS objects.
    pub(super) fn object_changed(&mut self, id: WorkerId, line: &str) {
        let is_watcher = |worker: &Worker| worker.id == id && worker.work == Work::Watch;
        if !self.workers.iter().any(is_watcher) {
            return;
        }
        self.watcher.failures.succeeded();
        // An empty line reports a new connection.
        let changed = line.parse().ok();
        if let Some(number) = changed.and_then(|at: usize| self.watcher.objects.get(at)) {
            self.handle(Event::Announced(*number));
        }
    }

    fn fetched(&mut self, target: Target, began: Instant, report: &Report) {
        let outcome = report.fetched.unwrap_or(Fetched::Failed);
        let name = match target {
            Target::Data => {
                hide_credentials(self.config.external_data_url.as_deref().unwrap_or_default())
            }
            Target::Manifest(number) => self.manifests[number].name.as_str().into(),
        };
        let name = name.into_owned();
        let is_object = name.starts_with("obj://");
        if target == Target::Data {
            let metric = "agent_data_resolve_duration_seconds";
            self.metrics.time(metric, &[], began.elapsed());
        }
        if matches!(outcome, Fetched::Gone | Fetched::Failed) {
            let (metric, label) = match target {
                Target::Data => ("agent_data_resolve_error_total", "url"),
                Target::Manifest(_) => ("agent_manifest_fetch_error_total", "manifest"),
            };
            self.metrics.count(metric, &[(label, &name)]);
        }
        let error = match outcome {
            Fetched::New => {
                self.log(Level::Info, "Fetched a new version", &[("source", name)]);
                None
            }
            Fetched::Unchanged => None,
            Fetched::Gone => {
                let text = "Not found on the server: any cached version stays in use";
                self.log(Level::Warn, text, &[("source", name)]);
                Some("the server does not have it".to_owned())
            }
            Fetched::Failed => {
                let error = report.error.as_deref().unwrap_or("no result").to_owned();
                let pairs = [("source", name), ("error", error.clone())];
                self.log(Level::Error, "Could not fetch", &pairs);
                Some(error)
            }
        };
        let is_refused = report.seen.as_ref().is_some_and(|it| it.refusal.is_some());
        // A server that has just lost its cluster offers older bundles, and nothing announces the
        // end of that. So the fetch is retried like any that has failed.
        let is_behind = is_object && error.as_deref().is_some_and(is_too_old);
        let is_refused = is_refused && !is_behind;
        let has_failed = error.is_some();
        let had_failed = match target {
            Target::Manifest(number) => {
                let manifest = &mut self.manifests[number];
                let had_failed = manifest.view.fetch_error.is_some();
                if let Some(seen) = &report.seen {
                    manifest.saw(seen, began);
                } else if outcome == Fetched::Gone {
                    manifest.view.seen = None;
                }
                // If no version is stored, a requested run cannot happen.
                manifest.view.is_requested &= manifest.view.stored.is_some();
                manifest.view.fetch_error = error;
                manifest.has_changed |= outcome == Fetched::New;
                had_failed
            }
            Target::Data => self.data_fetched(error),
        };
        // Report a failure or a recovery now. A new version is reported only after it has been
        // applied.
        if has_failed || (had_failed && outcome != Fetched::New) {
            self.report_soon();
        }
        // Treat a refused revision like a missing manifest: the server works, so no early retry is
        // needed. Treat an unchanged revision as new if its trial was waiting for the server.
        let outcome = match (target, outcome) {
            _ if is_refused => Fetched::Gone,
            (Target::Manifest(number), Fetched::Unchanged)
                if self.manifests[number].view.awaits_server =>
            {
                Fetched::New
            }
            _ => outcome,
        };
        self.handle(Event::Fetched(target, outcome));
    }

    /// Records the result of fetching the external data. Returns whether the previous fetch failed.
    fn data_fetched(&mut self, error: Option<String>) -> bool {
        let url = self.config.external_data_url.as_deref().unwrap_or_default();
        if error.is_some() && !matches!(Cache::at(&self.config.cache_dir).data(url), Ok(Some(_))) {
            // If no data is stored, a requested run cannot happen.
            for manifest in &mut self.manifests {
                manifest.view.is_requested = false;
            }
        }
        std::mem::replace(&mut self.data_error, error).is_some()
    }

    fn applied(&mut self, manifest: usize, reason: Reason, began: Instant, report: Report) {
        let has_grave_failure = report.grave_failure().is_some();
        let applied = &mut self.manifests[manifest];
        let is_first = applied.view.last.is_none();
        applied.view.tried = applied.trying.take();
        let is_requested = std::mem::take(&mut applied.is_awaited);
        let reason = if is_requested {
            "request"
        } else {
            reason.name()
        };
        let Manifest {
            source, name, view, ..
        } = applied;
        let time = began.elapsed();
        let labels = [("manifest", &**name)];
        self.metrics
            .time("agent_apply_duration_seconds", &labels, time);
        view.running = None;
        view.error = report.error;
        view.refused = report.refused;
        view.undone = report.undone;
        view.awaits_server = report.awaits_server;
        view.awaits_reboot = report.awaits_reboot;
        if report.has_undone {
            self.metrics.count("agent_manifest_undone_total", &labels);
        }
        view.failures = report.failures;
        view.failed_checks.clear();
        let kept = is_remote(source).then(|| Cache::at(&self.config.cache_dir).current(source));
        view.revision = kept
            .flatten()
            .map(|kept| kept.version.unwrap_or(kept.digest));
        let mut pairs = vec![("manifest", name.clone()), ("reason", reason.to_owned())];
        let (level, text) = match &view.error {
            Some(error) => {
                pairs.push(("error", error.clone()));
                (Level::Error, "Could not apply the manifest")
            }
            None => {
                let counts = report.counts;
                pairs.extend(counts.named().map(|(key, count)| (key, count.to_string())));
                let mut last = counts.to_map();
                last.insert("time", view::time(now()));
                last.insert("reason", reason);
                last.insert("duration", shown(time));
                let level = match (counts.failed, counts.changed) {
                    (0, 0) => Level::Info,
                    (0, _) => Level::Warn,
                    _ => Level::Error,
                };
                view.last = Some(last);
                view.counts = counts;
                view.applied = report.applied;
                view.unready = report.unready;
                if report.has_undone {
                    (Level::Error, "Applied the manifest, and undid it")
                } else {
                    (level, "Applied the manifest")
                }
            }
        };
        pairs.extend(self.config.noop.then(|| ("noop", "true".to_owned())));
        pairs.push(("duration", shown(time)));
        self.console.diagnose(level, text, &pairs);
        if view.error.is_some() || has_grave_failure {
            self.agent.run_failed(manifest, self.began.elapsed());
        } else if view.failures.is_empty()
            && view.undone.is_none()
            && view.refusal().is_none()
            && !view.awaits_server
            && view.awaits_reboot.is_none()
            && !self.config.noop
        {
            view.succeeded = Some(now());
        }
        let is_fetched = is_remote(source);
        self.expect_restart(report.restart);
        self.report_soon();
        if report.has_renamed {
            self.follow_rename(is_first);
        }
        let checks = report.has_checks;
        self.handle(Event::Applied { manifest, checks });
        // Trigger a fetch, which is retried until the server responds.
        if report.awaits_server && is_fetched {
            self.handle(Event::Announced(manifest));
        }
    }

    /// Makes the addresses of the manifests from the new host name. `is_first` says that the run was
    /// the first since the last reload.
    fn follow_rename(&mut self, is_first: bool) {
        // Two manifests that set each other's name must not keep the agent busy. A trial is safe,
        // since each revision has only one.
        let settings = &mut self.settings;
        let is_back = settings.former_names.contains(&supervisor::host_name());
        if self.config.confirm_within.is_some() || !(is_first && is_back) {
            settings.former_names.insert(settings.host_name.clone());
            self.reload();
        }
    }

    fn checked(&mut self, manifest: usize, began: Instant, report: &Report) {
        let Manifest { name, view, .. } = &mut self.manifests[manifest];
        let labels = [("manifests", &**name)];
        self.metrics.time(
            "agent_healthcheck_duration_seconds",
            &labels,
            began.elapsed(),
        );
        view.running = None;
        let critical = report.critical;
        view.critical = Some((critical, now()));
        view.failed_checks.clone_from(&report.failures);
        view.failed_checks
            .extend(report.error.as_deref().map(Value::from));
        let pairs = [("manifest", name.clone())];
        if let Some(error) = report.error.as_deref() {
            let [name] = pairs;
            let pairs = [name, ("error", error.to_owned())];
            self.log(Level::Error, "Could not run the health checks", &pairs);
        } else if critical {
            self.log(
                Level::Error,
                "A health check is critical: applying the manifest again",
                &pairs,
            );
        }
        self.handle(Event::Checked { manifest, critical });
    }
}
