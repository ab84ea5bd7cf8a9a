//! Metrics in the text format of Prometheus. Workers measure, the agent adds their samples up.
//!
//! A series is a name with labels, as in `healthcheck_status_total{check="http",…}`. Counters and
//! summaries are both a count and a sum, so that they are added alike.

use std::time::Duration;

use ccm_core::text::secret::hide_credentials;
use ccm_core::value::{Map, NameMap, Text, Value};

/// The Prometheus type of a metric.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Counter,
    /// A current value, as an integer.
    Gauge,
    /// A duration in seconds, exported as two series: `_sum` and `_count`.
    Summary,
}

/// The prefix of every metric name.
const PREFIX: &str = "choria_ccm_";

/// All metrics. Those without labels exist from the start.
const METRICS: &[(&str, Kind, &str)] = {
    use Kind::{Counter, Gauge, Summary};
    &[
        (
            "agent_apply_duration_seconds",
            Summary,
            "Time of runs by manifest, as the agent sees it",
        ),
        (
            "agent_data_resolve_duration_seconds",
            Summary,
            "Time to fetch the external data",
        ),
        (
            "agent_data_resolve_error_total",
            Counter,
            "Failed attempts to fetch the external data",
        ),
        (
            "agent_facts_resolve_duration_seconds",
            Summary,
            "Time to gather facts for the agent",
        ),
        (
            "agent_facts_resolve_error_total",
            Counter,
            "Failed attempts to gather facts",
        ),
        (
            "agent_healthcheck_duration_seconds",
            Summary,
            "Time of all health checks of a manifest",
        ),
        (
            "agent_healthcheck_remediations_total",
            Counter,
            "Runs because a health check was critical",
        ),
        (
            "agent_manifest_fetch_error_total",
            Counter,
            "Failed attempts to fetch a manifest",
        ),
        (
            "agent_manifest_fetch_failing",
            Gauge,
            "1 if the last fetch of a manifest or of the external data has failed",
        ),
        (
            "agent_manifest_fetch_total",
            Counter,
            "Attempts to fetch a manifest",
        ),
        (
            "agent_manifest_interval_seconds",
            Gauge,
            "The time between two scheduled runs",
        ),
        (
            "agent_manifest_last_success_timestamp_seconds",
            Gauge,
            "When the newest revision was last applied without a failure",
        ),
        (
            "agent_manifest_noop",
            Gauge,
            "1 if the agent makes only dry runs",
        ),
        (
            "agent_manifest_revision_info",
            Gauge,
            "The SHA-256 of the revision in use",
        ),
        (
            "agent_manifest_state",
            Gauge,
            "1 for the state of a manifest, 0 for the other states",
        ),
        (
            "agent_manifest_undone_total",
            Counter,
            "Runs that were undone",
        ),
        (
            "agent_report_error_total",
            Counter,
            "Failed attempts to report the status",
        ),
        (
            "agent_start_timestamp_seconds",
            Gauge,
            "When the agent has started",
        ),
        (
            "facts_gather_duration_seconds",
            Summary,
            "Time to gather facts",
        ),
        (
            "healthcheck_duration_seconds",
            Summary,
            "Time of health checks",
        ),
        (
            "healthcheck_status_total",
            Counter,
            "Health checks by status",
        ),
        (
            "manifest_apply_duration_seconds",
            Summary,
            "Time of runs by source of the manifest",
        ),
        (
            "resource_apply_duration_seconds",
            Summary,
            "Time of resources",
        ),
        (
            "resource_state_changed_total",
            Counter,
            "Resources that were changed",
        ),
        (
            "resource_state_error_total",
            Counter,
            "Resources that could not run because of another one",
        ),
        (
            "resource_state_failed_total",
            Counter,
            "Resources that failed",
        ),
        (
            "resource_state_noop_total",
            Counter,
            "Resources in dry runs",
        ),
        (
            "resource_state_refreshed_total",
            Counter,
            "Resources that were refreshed",
        ),
        (
            "resource_state_skipped_total",
            Counter,
            "Resources that were skipped",
        ),
        (
            "resource_state_stable_total",
            Counter,
            "Resources that were in their state",
        ),
        ("resource_state_total", Counter, "All resources"),
        (
            "series_dropped_total",
            Counter,
            "Samples that were dropped because there are too many series",
        ),
    ]
};

/// The maximum number of series. Resource names are used as labels, and a manifest can generate new
/// names without limit.
const MOST: usize = 5_000;

/// Counts and sums by series.
#[derive(Debug, Default)]
pub(super) struct Metrics(NameMap<(u64, f64)>);

impl Metrics {
    /// Creates a set in which every unlabelled metric starts at zero.
    pub(super) fn with_zeros() -> Self {
        let labelled = ["_apply_", "healthcheck", "manifest", "resource_state"];
        let plain = METRICS
            .iter()
            .filter(|(name, ..)| !labelled.iter().any(|part| name.contains(part)));
        Self(plain.map(|(name, ..)| ((*name).into(), (0, 0.0))).collect())
    }

    /// Counts an event.
    pub(super) fn count(&mut self, name: &str, labels: &[(&str, &str)]) {
        self.add(series(name, labels), 1, 0.0);
    }

    /// Adds a gauge. Gauges that change are collected anew for each request.
    pub(super) fn gauge(&mut self, name: &str, labels: &[(&str, &str)], value: u64) {
        self.add(series(name, labels), value, 0.0);
    }

    /// Records a duration.
    pub(super) fn time(&mut self, name: &str, labels: &[(&str, &str)], time: Duration) {
        self.add(series(name, labels), 1, time.as_secs_f64());
    }

    fn add(&mut self, series: String, count: u64, sum: f64) {
        let series = if self.0.len() < MOST || self.0.get(&series).is_some() {
            series
        } else {
            "series_dropped_total".to_owned()
        };
        let entry = self.0.or_default(&series);
        entry.0 = entry.0.saturating_add(count);
        entry.1 += sum;
    }

    /// Encodes the samples for a worker's report, as a map from series to `[count, sum]`.
    pub(super) fn to_value(&self) -> Value {
        let entries = self.0.iter().map(|(series, (count, sum))| {
            let pair = vec![Value::from(*count), Value::from(*sum)];
            (series.clone(), Value::list(pair))
        });
        Value::Map(entries.collect::<Map>())
    }

    /// Adds the samples of a report.
    pub(super) fn merge(&mut self, samples: &Map) {
        for (series, sample) in samples.iter() {
            let number = |index: usize| match sample.as_list()?.get(index)? {
                Value::Int(int) => Some(int.as_f64()),
                Value::Float(float) => Some(*float),
                _ => None,
            };
            if let (Some(count), Some(sum)) = (number(0), number(1)) {
                self.add(series.to_string(), count as u64, sum);
            }
        }
    }

    /// Renders the metrics in the Prometheus text format.
    pub(super) fn text(&self) -> String {
        let mut text = String::new();
        for (name, kind, help) in METRICS {
            let of_metric = |(series, _): &(&Text, _)| series.split('{').next() == Some(name);
            let mut series = self.0.iter().filter(of_metric).peekable();
            if series.peek().is_none() {
                continue;
            }
            let word = match kind {
                Kind::Counter => "counter",
                Kind::Gauge => "gauge",
                Kind::Summary => "summary",
            };
            text += &format!("# HELP {PREFIX}{name} {help}\n# TYPE {PREFIX}{name} {word}\n");
            for (series, (count, sum)) in series {
                let labels = &series[name.len()..];
                text += &match kind {
                    Kind::Counter | Kind::Gauge => format!("{PREFIX}{name}{labels} {count}\n"),
                    Kind::Summary => format!(
                        "{PREFIX}{name}_sum{labels} {sum}\n{PREFIX}{name}_count{labels} {count}\n"
                    ),
                };
            }
        }
        text
    }
}

/// Formats a series as `name{label="value"}`, hiding any passwords in URLs.
fn series(name: &str, labels: &[(&str, &str)]) -> String {
    let mut series = name.to_owned();
    for (index, (label, value)) in labels.iter().enumerate() {
        series += if index == 0 { "{" } else { "," };
        series += &format!("{label}=\"");
        for letter in hide_credentials(value).chars() {
            match letter {
                '\\' => series += "\\\\",
                '"' => series += "\\\"",
                '\n' => series += "\\n",
                letter => series.push(letter),
            }
        }
        series.push('"');
    }
    if !labels.is_empty() {
        series.push('}');
    }
    series
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn samples_of_workers_are_added_up() {
        let mut worker = Metrics::default();
        worker.time(
            "resource_apply_duration_seconds",
            &[("name", "a\"b")],
            Duration::from_millis(1500),
        );
        worker.count("resource_state_total", &[("name", "http://u:p@h/")]);
        let Value::Map(samples) = worker.to_value() else {
            unreachable!();
        };
        let mut metrics = Metrics::with_zeros();
        metrics.merge(&samples);
        metrics.merge(&samples);
        let text = metrics.text();
        for line in [
            "# TYPE choria_ccm_resource_apply_duration_seconds summary\n",
            "choria_ccm_resource_apply_duration_seconds_sum{name=\"a\\\"b\"} 3\n",
            "choria_ccm_resource_apply_duration_seconds_count{name=\"a\\\"b\"} 2\n",
            "choria_ccm_resource_state_total{name=\"http://REDACTED@h/\"} 2\n",
            "choria_ccm_facts_gather_duration_seconds_count 0\n",
        ] {
            assert!(text.contains(line), "{line}{text}");
        }
    }

    #[test]
    fn the_number_of_series_is_bounded() {
        let mut metrics = Metrics::default();
        for number in 0..MOST + 10 {
            metrics.count("resource_state_total", &[("name", &number.to_string())]);
        }
        assert_eq!(metrics.0.len(), MOST + 1);
        assert!(
            metrics
                .text()
                .contains("choria_ccm_series_dropped_total 10\n")
        );
    }

    #[test]
    fn metrics_are_listed_in_order() {
        let names: Vec<&str> = METRICS.iter().map(|(name, ..)| *name).collect();
        assert!(names.is_sorted());
    }
}
