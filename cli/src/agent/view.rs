//! What `ccm agent status` shows. The agent describes itself as JSON on a socket file; this makes
//! text of it.

use ccm_core::text::time::Timestamp;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::supervisor;

use super::order::Settings;
use super::socket;
use crate::console::logger::Console;
use crate::exit;

/// The path of the answer on the socket.
pub(super) const PATH: &str = "/status";

/// Prints the state of the agent with this configuration.
pub(super) fn status(settings: &Settings, as_json: bool, console: &Console) -> Result<u8> {
    settings.config()?;
    let socket = socket(settings).ok_or_else(|| Error::invalid("no run directory is known"))?;
    let Some(text) = supervisor::ask(&socket, PATH)? else {
        return Err(Error::invalid(format!(
            "no agent runs with the configuration {}",
            settings.name
        )));
    };
    let state = json::parse(&text)?;
    let text = if as_json {
        json::to_string(&state, JsonStyle::PRETTY)? + "\n"
    } else {
        describe(&state)
    };
    console.out.text(&text);
    Ok(exit::SUCCESS)
}

/// The state of a manifest, as far as the agent knows it.
#[derive(Debug, Default)]
pub(super) struct View {
    /// What is done with it now.
    pub(super) running: Option<&'static str>,
    /// The counts of the last run, its time, its reason and its duration.
    pub(super) last: Option<Map>,
    /// Why the last run or check could not start.
    pub(super) error: Option<String>,
    /// Why the last attempt to fetch it failed.
    pub(super) fetch_error: Option<String>,
    /// Whether a health check was critical when they ran last, and when that was.
    pub(super) critical: Option<(bool, Timestamp)>,
    /// Why a newer version is not used.
    pub(super) refused: Option<String>,
    /// What failed in the last run.
    pub(super) failures: Vec<Value>,
    /// What failed in the last round of health checks, if that came after the last run.
    pub(super) failed_checks: Vec<Value>,
    /// The resources that health checks must not register, because their last run has failed.
    pub(super) unready: Vec<Value>,
    /// The version of its server.
    pub(super) revision: Option<String>,
}

impl View {
    pub(super) fn to_value(&self, source: &str, next: Option<Timestamp>) -> Value {
        let mut map = Map::new();
        map.insert("source", source);
        map.insert("state", self.state());
        let texts = [
            ("running", self.running.map(str::to_owned)),
            ("error", self.error.clone()),
            ("fetch_error", self.fetch_error.clone()),
            ("refused", self.refused.clone()),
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

    /// One word for how it is.
    fn state(&self) -> &'static str {
        if self.error.is_some() || self.refused.is_some() || !self.failures.is_empty() {
            "failed"
        } else if self.critical.is_some_and(|(critical, _)| critical) {
            "critical"
        } else if !self.failed_checks.is_empty() {
            "unhealthy"
        } else if self.last.is_some() {
            "good"
        } else {
            "waiting"
        }
    }
}

/// A time in whole seconds.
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
    if let Some(error) = map.get("data_error") {
        text += &format!("External data not fetched: {error}\n");
    }
    let manifests = map.get("manifests").and_then(Value::as_list);
    for manifest in manifests.unwrap_or_default() {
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
        line("Refused", shown(map, "refused"));
        line("Not fetched", shown(map, "fetch_error"));
    }
    text
}

/// A member as text; empty if it is missing.
fn shown(map: &Map, name: &str) -> String {
    match map.get(name) {
        None => String::new(),
        Some(Value::Text(text)) => text.to_string(),
        Some(value) => json::to_string(value, JsonStyle::COMPACT).unwrap_or_default(),
    }
}
