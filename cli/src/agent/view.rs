//! The output of `ccm agent status`. The agent sends its status as JSON over a Unix socket, and
//! this module formats it as text.

use ccm_core::agent::fleet::State;
use ccm_core::text::time::Timestamp;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::supervisor;

use super::fetch::Seen;
use super::order::Settings;
use super::report::Counts;
use super::socket;
use crate::console::logger::Console;
use crate::exit;

/// The request path that asks the agent for its status.
pub(super) const PATH: &str = "/status";

/// The exit code for an unhealthy status. A run with a failed resource uses the same code.
const NOT_GOOD: u8 = 4;

/// All states of a manifest.
pub(super) const STATES: [&str; 7] = [
    "waiting",
    "good",
    "failed",
    "critical",
    "unhealthy",
    "undone",
    "paused",
];

/// Prints the status of the agent that uses this configuration. If `judge` is set, the exit code
/// shows whether the status is healthy.
pub(crate) fn status(
    settings: &Settings,
    as_json: bool,
    judge: bool,
    console: &Console,
) -> Result<u8> {
    let state = ask(settings)?.ok_or_else(|| no_agent(settings))?;
    print(&state, as_json, console)?;
    Ok(if judge {
        exit_code(&state)
    } else {
        exit::SUCCESS
    })
}

/// The status of the agent with this configuration; `None` if none runs.
pub(super) fn ask(settings: &Settings) -> Result<Option<Value>> {
    settings.config()?;
    let socket = socket(settings).ok_or_else(|| {
        Error::invalid("cannot find the agent's socket: no run directory is known")
    })?;
    let text = supervisor::ask(&socket, PATH)?;
    text.as_deref().map(json::parse).transpose()
}

pub(super) fn no_agent(settings: &Settings) -> Error {
    let name = &settings.name;
    Error::invalid(format!("no agent is running with the configuration {name}"))
}

pub(super) fn print(state: &Value, as_json: bool, console: &Console) -> Result<()> {
    let text = if as_json {
        json::to_string(state, JsonStyle::PRETTY)? + "\n"
    } else {
        describe(state)
    };
    console.out.text(&text);
    Ok(())
}

/// Returns the manifests listed in the agent's status.
pub(super) fn manifests(state: &Value) -> &[Value] {
    let list = state.as_map().and_then(|map| map.get("manifests"));
    list.and_then(Value::as_list).unwrap_or_default()
}

/// Returns the exit code for the agent's status: success only if all manifests are good and no
/// fetch failed.
pub(super) fn exit_code(state: &Value) -> u8 {
    let is_good = |manifest: &Map| {
        shown(manifest, "state") == "good" && manifest.get("fetch_error").is_none()
    };
    let mut manifests = manifests(state).iter().filter_map(Value::as_map);
    let has_data = state
        .as_map()
        .is_some_and(|it| it.get("data_error").is_none());
    if has_data && manifests.all(is_good) {
        exit::SUCCESS
    } else {
        NOT_GOOD
    }
}

/// The state of a manifest, as far as the agent knows it.
#[derive(Debug, Default)]
pub(super) struct View {
    /// The task that is running for this manifest.
    pub(super) running: Option<&'static str>,
    /// The counts of the last run, its time, its reason and its duration.
    pub(super) last: Option<Map>,
    /// Why the last run could not be carried out.
    pub(super) error: Option<String>,
    /// Why the last attempt to fetch the manifest failed.
    pub(super) fetch_error: Option<String>,
    /// Whether the last round of health checks had a critical result, and when it ran.
    pub(super) critical: Option<(bool, Timestamp)>,
    /// Why a newer version is not used.
    pub(super) refused: Option<String>,
    /// Why the newest version was undone.
    pub(super) undone: Option<String>,
    /// Whether the newest version is waiting for its server to respond before it is applied on
    /// trial.
    pub(super) awaits_server: bool,
    /// Names the resource at which the last run has stopped for a reboot.
    pub(super) awaits_reboot: Option<String>,
    /// The work that has held this manifest up for three intervals, and since when.
    pub(super) overdue: Option<String>,
    /// The resources that failed in the last run.
    pub(super) failures: Vec<Value>,
    /// The failures in the latest round of health checks. Each run clears this list.
    pub(super) failed_checks: Vec<Value>,
    /// The resources that health checks must not register, because their last run has failed.
    pub(super) unready: Vec<Value>,
    /// The server's version identifier for the cached manifest in use, or else that manifest's
    /// digest.
    pub(super) revision: Option<String>,
    /// The revision that the manifest's server offered at the last fetch.
    pub(super) seen: Option<Seen>,
    /// The digest of the newest version in the cache.
    pub(super) stored: Option<String>,
    /// The value of `stored` at the start of the last finished run.
    pub(super) tried: Option<String>,
    /// The digest of the version that the last run applied.
    pub(super) applied: Option<String>,
    /// The last run's resource counts, by outcome.
    pub(super) counts: Counts,
    /// When a run of the newest version last ended without a failure.
    pub(super) succeeded: Option<Timestamp>,
    /// Whether `ccm agent run` has requested a run that has not started yet.
    pub(super) is_requested: bool,
}

impl View {
    /// Builds this manifest's entry in the status. `is_awaited` says whether `ccm agent run` is
    /// waiting for the current run.
    pub(super) fn to_value(
        &self,
        source: &str,
        next: Option<Timestamp>,
        is_paused: bool,
        is_awaited: bool,
    ) -> Value {
        let mut map = Map::new();
        map.insert("source", source);
        map.insert("state", self.state(is_paused));
        if self.is_requested || is_awaited {
            map.insert("requested", true);
        }
        let texts = [
            ("running", self.running.map(str::to_owned)),
            ("error", self.error.clone()),
            ("fetch_error", self.fetch_error.clone()),
            ("refused", self.refusal().map(str::to_owned)),
            ("undone", self.undone.clone()),
            ("waiting", self.waiting().map(str::to_owned)),
            ("digest", self.applied.clone()),
            ("last_success", self.succeeded.map(time)),
            ("revision", self.revision.clone()),
            ("next_run", next.map(time)),
            ("checked", self.critical.map(|(_, at)| time(at))),
        ];
        for (name, text) in texts {
            if let Some(text) = text {
                map.insert(name, text);
            }
        }
        if let Some((critical, _)) = self.critical {
            map.insert("critical", critical);
        }
        if let Some(last) = &self.last {
            map.insert("last_run", last.clone());
        }
        map.insert("failures", Value::list(self.failures.clone()));
        map.insert("failed_checks", Value::list(self.failed_checks.clone()));
        map.into()
    }

    /// The state of the manifest in one word.
    pub(super) fn state(&self, is_paused: bool) -> &'static str {
        if is_paused {
            "paused"
        } else if self.undone.is_some() {
            "undone"
        } else if self.error.is_some() || self.refusal().is_some() || !self.failures.is_empty() {
            "failed"
        } else if self.critical.is_some_and(|(critical, _)| critical) {
            "critical"
        } else if !self.failed_checks.is_empty() {
            "unhealthy"
        } else if self.last.is_some() && self.waiting().is_none() {
            "good"
        } else {
            "waiting"
        }
    }

    /// Why the version on the server is not in the cache.
    fn not_stored(&self) -> Option<&str> {
        self.seen.as_ref()?.refusal.as_deref()
    }

    /// Why the version on the server is not used.
    pub(super) fn refusal(&self) -> Option<&str> {
        self.not_stored().or(self.refused.as_deref())
    }

    /// Why the manifest does not run to its end, or its newest version has not had its trial.
    fn waiting(&self) -> Option<&str> {
        let reason = "the new revision will be tried when its server answers";
        let overdue = self.overdue.as_deref();
        overdue
            .or(self.awaits_server.then_some(reason))
            .or(self.awaits_reboot.as_deref())
    }

    /// The digest of the newest version that this machine has seen.
    pub(super) fn newest(&self) -> Option<String> {
        match &self.seen {
            Some(seen) => seen.revision.digest.clone(),
            None => self.stored.clone().or_else(|| self.applied.clone()),
        }
    }

    /// Returns the state to report to the fleet for the newest version, and the reason. Results
    /// from older versions are ignored, because a roll-out would attribute them to the new version.
    pub(super) fn verdict(&self) -> (State, Option<&str>) {
        let has_run = self.tried == self.stored;
        let failure = self.failures.first().and_then(Value::as_text);
        let failure = self.error.as_deref().or(failure).filter(|_| has_run);
        let problems = [
            (State::Refused, self.not_stored()),
            (State::Refused, self.refused.as_deref().filter(|_| has_run)),
            (State::Undone, self.undone.as_deref().filter(|_| has_run)),
            (State::Failed, failure),
            (State::Failed, self.fetch_error.as_deref()),
            (State::Waiting, self.waiting()),
        ];
        match problems.into_iter().find(|(_, reason)| reason.is_some()) {
            Some(problem) => problem,
            None if has_run && self.last.is_some() => (State::Good, None),
            None => (State::Waiting, None),
        }
    }
}

/// Formats a timestamp as RFC 3339, truncated to whole seconds.
pub(super) fn time(time: Timestamp) -> String {
    Timestamp { nanos: 0, ..time }.rfc3339()
}

fn describe(state: &Value) -> String {
    let empty = Map::new();
    let map = state.as_map().unwrap_or(&empty);
    let mut text = format!(
        "Agent: process {}, since {}, version {}\n",
        shown(map, "process"),
        shown(map, "started"),
        shown(map, "version")
    );
    if map.get("noop") == Some(&Value::Bool(true)) {
        text += "Dry runs only: nothing is changed\n";
    }
    for (label, key) in [
        ("Paused", "paused"),
        ("External data not fetched", "data_error"),
        ("Status not reported", "report_error"),
    ] {
        if let Some(reason) = map.get(key) {
            text += &format!("{label}: {reason}\n");
        }
    }
    for manifest in manifests(state) {
        let map = manifest.as_map().unwrap_or(&empty);
        text += &format!("\n{}\n", shown(map, "source"));
        let mut line = |label: &str, value: String| {
            if !value.is_empty() {
                text += &format!("{label:>12}: {value}\n");
            }
        };
        line("State", shown(map, "state"));
        line("Running", shown(map, "running"));
        if let Some(last) = map.get("last_run").and_then(Value::as_map) {
            line(
                "Last run",
                format!(
                    "{}, because of {}",
                    shown(last, "time"),
                    shown(last, "reason")
                ),
            );
            let count = |name| shown(last, name);
            line(
                "Resources",
                format!(
                    "{} ({} stable, {} changed, {} failed, {} skipped)",
                    count("resources"),
                    count("stable"),
                    count("changed"),
                    count("failed"),
                    count("skipped")
                ),
            );
        }
        line("Revision", shown(map, "revision"));
        line("Checked", shown(map, "checked"));
        line("Next run", shown(map, "next_run"));
        line("Error", shown(map, "error"));
        for (label, key) in [("Failed", "failures"), ("Unhealthy", "failed_checks")] {
            for failure in map.get(key).and_then(Value::as_list).unwrap_or_default() {
                line(label, failure.to_string());
            }
        }
        line("Undone", shown(map, "undone"));
        line("Waiting", shown(map, "waiting"));
        line("Refused", shown(map, "refused"));
        line("Not fetched", shown(map, "fetch_error"));
    }
    text
}

/// Formats the field `name` of `map` as text. Returns an empty string if the field is missing.
fn shown(map: &Map, name: &str) -> String {
    match map.get(name) {
        None => String::new(),
        Some(Value::Text(text)) => text.to_string(),
        Some(value) => json::to_string(value, JsonStyle::COMPACT).unwrap_or_default(),
    }
}
