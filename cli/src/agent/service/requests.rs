//! Answers `ccm agent status`, `ccm agent run` and Prometheus.

use ccm_core::agent::Event;
use ccm_core::text::Timestamp;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_platform::cache::Cache;
use ccm_platform::supervisor::Asked;
use ccm_platform::{now, process_id};

use super::{Manifest, Service};
use crate::agent::metrics::Metrics;
use crate::agent::{control, problem_line, view};
use crate::console::logger::Level;

impl Service<'_> {
    pub(super) fn answer(&mut self, asked: Asked) {
        let text = match asked.path {
            view::PATH => {
                self.read_pause();
                self.handle(Event::Time);
                self.state()
            }
            control::RUN => {
                self.run_all();
                String::new()
            }
            _ => self.metrics.text() + &self.gauges().text(),
        };
        asked.answer(text);
    }

    /// Reads the file that `ccm agent pause` writes. An unreadable file also counts as a pause.
    pub(super) fn read_pause(&mut self) {
        let paused = control::reason_of_pause(&Cache::at(&self.config.cache_dir));
        let paused = paused.unwrap_or_else(|error| Some(problem_line(&error)));
        if paused == self.paused {
            return;
        }
        match &paused {
            Some(reason) => self.log(Level::Warn, "Paused", &[("reason", reason.clone())]),
            None => {
                self.log(Level::Info, "Resumed", &[]);
                // Apply all manifests again, since the machine may have been changed by hand during
                // the pause.
                self.agent.run_all(self.began.elapsed());
            }
        }
        self.paused = paused;
        self.hold_runs();
        self.report_soon();
    }

    fn run_all(&mut self) {
        for manifest in &mut self.manifests {
            manifest.view.is_requested = true;
            // Retry refused versions now: the user may have fixed the cause, such as a missing key.
            manifest.retry_at = None;
        }
        self.agent.run_all(self.began.elapsed());
        self.handle(Event::Time);
    }

    /// Builds the gauges from the current state of each manifest.
    fn gauges(&self) -> Metrics {
        let mut gauges = Metrics::default();
        for Manifest { name, view, .. } in &self.manifests {
            let manifest = ("manifest", &**name);
            let present = view.state(self.paused.is_some());
            for state in view::STATES {
                let labels = [manifest, ("state", state)];
                gauges.gauge("agent_manifest_state", &labels, u64::from(state == present));
            }
            if let Some(digest) = &view.applied {
                let labels = [manifest, ("revision", digest)];
                gauges.gauge("agent_manifest_revision_info", &labels, 1);
            }
            let is_failing = view.fetch_error.is_some() || self.data_error.is_some();
            gauges.gauge(
                "agent_manifest_fetch_failing",
                &[manifest],
                u64::from(is_failing),
            );
            let interval = self.config.interval.as_secs();
            gauges.gauge("agent_manifest_interval_seconds", &[manifest], interval);
            gauges.gauge("agent_manifest_noop", &[manifest], self.config.noop.into());
            let seconds = view.succeeded.map_or(0, |time| time.seconds);
            let name = "agent_manifest_last_success_timestamp_seconds";
            gauges.gauge(name, &[manifest], u64::try_from(seconds).unwrap_or(0));
        }
        gauges
    }

    /// Returns the agent's status as JSON, for `ccm agent status`.
    fn state(&self) -> String {
        let mut map = Map::new();
        map.insert("process", u64::from(process_id()));
        map.insert("started", view::time(self.started));
        map.insert("version", env!("CARGO_PKG_VERSION"));
        map.insert("config", &*self.settings.name);
        map.insert("noop", self.config.noop);
        map.insert("cache_dir", &*self.config.cache_dir);
        for (key, text) in [
            ("paused", &self.paused),
            ("data_error", &self.data_error),
            ("report_error", &self.reporting.error),
        ] {
            if let Some(text) = text {
                map.insert(key, &**text);
            }
        }
        let elapsed = self.began.elapsed();
        let now = now();
        let manifests = self.manifests.iter().enumerate().map(|(number, manifest)| {
            let next = self.agent.next_run_of(number).map(|next| {
                let left = next.saturating_sub(elapsed).as_secs();
                let seconds = now
                    .seconds
                    .saturating_add(i64::try_from(left).unwrap_or(i64::MAX));
                Timestamp { seconds, nanos: 0 }
            });
            let is_paused = self.paused.is_some();
            let next = next.filter(|_| !is_paused);
            let view = &manifest.view;
            view.to_value(&manifest.name, next, is_paused, manifest.is_awaited)
        });
        map.insert("manifests", Value::list(manifests.collect()));
        json::to_string(&map, JsonStyle::COMPACT).unwrap_or_default()
    }
}
