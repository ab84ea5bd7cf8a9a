//! The answer of a worker to its [`super::order`].

use ccm_core::agent::Fetched;
use ccm_core::engine::Summary;
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::supervisor::restart::Restart;

use super::fetch::Seen;
use super::order::{decode, encode};
use super::problem_line;

/// The output of a worker.
#[derive(Debug, Default, Clone, PartialEq)]
pub(super) struct Report {
    /// Why the task could not be carried out.
    pub(super) error: Option<String>,
    /// The result of a successful fetch.
    pub(super) fetched: Option<Fetched>,
    /// The revision that the manifest's server offered.
    pub(super) seen: Option<Seen>,
    /// The digest of the manifest that was applied.
    pub(super) applied: Option<String>,
    /// Why a newer version of the manifest is not used.
    pub(super) refused: Option<String>,
    /// Why the newest revision was undone, in this run or an earlier one.
    pub(super) undone: Option<String>,
    /// Whether a run was rolled back during this worker's task.
    pub(super) has_undone: bool,
    /// Whether the agent is to make its addresses from a new host name.
    pub(super) has_renamed: bool,
    /// Whether the newest revision is waiting for its server to respond before it is applied on
    /// trial.
    pub(super) awaits_server: bool,
    /// The reason for the status, if the run has stopped for a reboot.
    pub(super) awaits_reboot: Option<String>,
    /// Whether the run has asked for a restart of the agent.
    pub(super) restart: Restart,
    pub(super) counts: Counts,
    /// The resources that failed, each with its reason.
    pub(super) failures: Vec<Value>,
    /// How many of the first `failures` are changes that were applied, but have no effect.
    pub(super) ineffective: usize,
    /// The resources that health checks must not register until the next run.
    pub(super) unready: Vec<Value>,
    /// Whether the manifest has health checks; `None` if it was not read.
    pub(super) has_checks: Option<bool>,
    /// Whether a health check was critical.
    pub(super) critical: bool,
    /// Samples for the metrics.
    pub(super) samples: Option<Map>,
    /// The facts as JSON, if the worker gathered them.
    pub(super) facts: Option<String>,
}

/// The number of resources of a run, by outcome.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(super) struct Counts {
    pub(super) resources: u64,
    pub(super) changed: u64,
    pub(super) failed: u64,
    pub(super) skipped: u64,
    stable: u64,
    refreshed: u64,
}

impl Report {
    /// The report of a task that could not be carried out.
    pub(super) fn failed(error: Error) -> Self {
        Self {
            error: Some(problem_line(&error)),
            ..Self::default()
        }
    }

    /// The first failure for which a run is undone or repeated, or its reboot is held back.
    pub(super) fn grave_failure(&self) -> Option<&Value> {
        self.failures.get(self.ineffective)
    }

    pub(super) fn encode(self) -> Result<String> {
        let fetched = FETCHED.iter().find(|(it, _)| Some(*it) == self.fetched);
        let restart = RESTARTS.iter().find(|(it, _)| *it == self.restart);
        let mut map = self.counts.to_map();
        for (key, value) in [
            ("error", self.error.map(Value::from)),
            ("fetched", fetched.map(|(_, word)| Value::from(*word))),
            ("restart", restart.map(|(_, word)| Value::from(*word))),
            ("seen", self.seen.map(|seen| Value::Map(seen.to_map()))),
            ("applied", self.applied.map(Value::from)),
            ("refused", self.refused.map(Value::from)),
            ("undone", self.undone.map(Value::from)),
            ("awaits_reboot", self.awaits_reboot.map(Value::from)),
            ("checks", self.has_checks.map(Value::from)),
            ("samples", self.samples.map(Value::Map)),
        ] {
            if let Some(value) = value {
                map.insert(key, value);
            }
        }
        map.insert("failures", Value::list(self.failures));
        map.insert("ineffective", self.ineffective as u64);
        map.insert("unready", Value::list(self.unready));
        map.insert("has_undone", self.has_undone);
        map.insert("has_renamed", self.has_renamed);
        map.insert("awaits_server", self.awaits_server);
        map.insert("critical", self.critical);
        encode(map, self.facts.as_deref())
    }

    pub(super) fn decode(text: &str) -> Result<Self> {
        let (map, facts) = decode(text)?;
        let text = |key| map.get(key).and_then(Value::as_text);
        let list = |key| map.get(key).and_then(Value::as_list).unwrap_or_default();
        let flag = |key| map.get(key).map(|it| matches!(it, Value::Bool(true)));
        let fetched = FETCHED
            .iter()
            .find(|(_, word)| Some(*word) == text("fetched"));
        let restart = RESTARTS
            .iter()
            .find(|(_, word)| Some(*word) == text("restart"));
        Ok(Self {
            error: text("error").map(str::to_owned),
            fetched: fetched.map(|(outcome, _)| *outcome),
            seen: Seen::read(&map),
            applied: text("applied").map(str::to_owned),
            refused: text("refused").map(str::to_owned),
            undone: text("undone").map(str::to_owned),
            has_undone: flag("has_undone").unwrap_or(false),
            has_renamed: flag("has_renamed").unwrap_or(false),
            awaits_server: flag("awaits_server").unwrap_or(false),
            awaits_reboot: text("awaits_reboot").map(str::to_owned),
            restart: restart.map(|(restart, _)| *restart).unwrap_or_default(),
            counts: Counts::read(&map),
            failures: list("failures").to_vec(),
            ineffective: match map.get("ineffective") {
                Some(Value::Int(count)) => count
                    .as_u64()
                    .and_then(|count| count.try_into().ok())
                    .unwrap_or(0),
                _ => 0,
            },
            unready: list("unready").to_vec(),
            has_checks: flag("checks"),
            critical: flag("critical").unwrap_or(false),
            samples: map.get("samples").and_then(Value::as_map).cloned(),
            facts,
        })
    }
}

impl Counts {
    pub(super) fn of(summary: &Summary) -> Self {
        Self {
            resources: summary.total,
            changed: summary.changed,
            failed: summary.failed,
            skipped: summary.skipped,
            stable: summary.stable,
            refreshed: summary.refreshed,
        }
    }

    /// The counts with their names, in the order of the log.
    pub(super) fn named(self) -> [(&'static str, u64); 6] {
        [
            ("resources", self.resources),
            ("changed", self.changed),
            ("failed", self.failed),
            ("skipped", self.skipped),
            ("stable", self.stable),
            ("refreshed", self.refreshed),
        ]
    }

    pub(super) fn to_map(self) -> Map {
        let mut map = Map::new();
        for (name, count) in self.named() {
            map.insert(name, count);
        }
        map
    }

    fn read(map: &Map) -> Self {
        let count = |name| match map.get(name) {
            Some(Value::Int(count)) => count.as_u64().unwrap_or(0),
            _ => 0,
        };
        Self {
            resources: count("resources"),
            changed: count("changed"),
            failed: count("failed"),
            skipped: count("skipped"),
            stable: count("stable"),
            refreshed: count("refreshed"),
        }
    }
}

const FETCHED: [(Fetched, &str); 3] = [
    (Fetched::New, "new"),
    (Fetched::Unchanged, "unchanged"),
    (Fetched::Gone, "gone"),
];

const RESTARTS: [(Restart, &str); 3] = [
    (Restart::Possible, "possible"),
    (Restart::Ordered, "ordered"),
    (Restart::Begun, "begun"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_field_reaches_the_agent() {
        let counts = Counts {
            resources: 15,
            changed: 1,
            failed: 2,
            skipped: 3,
            stable: 4,
            refreshed: 5,
        };
        let mut seen = Seen {
            refusal: Some("e".into()),
            is_final: true,
            ..Seen::default()
        };
        seen.revision.version = Some("f".into());
        seen.revision.digest = Some("g".into());
        seen.revision.is_renamed = true;
        let full = Report {
            seen: Some(seen),
            applied: Some("h".into()),
            undone: Some("i".into()),
            has_undone: true,
            has_renamed: true,
            awaits_server: true,
            awaits_reboot: Some("j".into()),
            restart: Restart::Ordered,
            error: Some("a".into()),
            fetched: Some(Fetched::Gone),
            refused: Some("b".into()),
            counts,
            failures: vec!["c".into()],
            ineffective: 1,
            unready: vec!["d".into()],
            has_checks: Some(false),
            critical: true,
            samples: Some(counts.to_map()),
            facts: Some("{}".into()),
        };
        for report in [full, Report::default()] {
            let text = report.clone().encode().unwrap();
            assert_eq!(Report::decode(&text).unwrap(), report);
        }
    }
}
