//! The agent's trial records, stored as JSON in its cache.

use std::time::Duration;

use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::cache::Cache;

/// A trial that is not decided. It is stored before anything changes, so that a later worker can
/// finish it after a restart or a reboot. An agent has at most one.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Open {
    pub(super) source: String,
    /// The digests of the manifest and the data.
    pub(super) revision: String,
    /// The digest of the manifest, or `None` if only the data is new.
    pub(super) manifest: Option<String>,
    /// The bundle's version, or 0 if the manifest is not a bundle.
    pub(super) bundle_version: u64,
    /// The addresses whose servers have answered before the run, and must answer after it.
    pub(super) servers: Vec<String>,
    /// The steps of a fresh start that have worked before the run, and must work after it.
    pub(super) steps: Vec<String>,
    /// The time limit of the trial; zero if only a failure undoes it.
    pub(super) time: Duration,
    /// The number of the latest journal before the run.
    pub(super) after: u64,
    /// Whether the run has stopped for a reboot, so that the revision stays new.
    pub(super) is_partial: bool,
}

/// A manifest's most recently undone revision. The record is kept until another revision is
/// confirmed.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Undone {
    /// As [`Open::revision`].
    pub(super) revision: String,
    /// Why the revision was undone; empty if its run has not started.
    pub(super) reason: String,
    /// The number of times that this revision was tried and undone.
    pub(super) trials: u64,
    /// Whether the revision gets another trial.
    pub(super) may_repeat: bool,
    /// Whether the part of the revision before a reboot was kept.
    pub(super) is_partial: bool,
    /// The highest bundle version that was tried after the one now in use.
    pub(super) bundle_version: u64,
}

/// The name of the cache file that records the open trial.
pub(super) const OPEN: &str = "trial";

impl Open {
    pub(super) fn read(cache: &Cache) -> Result<Option<Self>> {
        Ok(read(cache, OPEN)?.map(|map| Self {
            source: text(&map, "source"),
            revision: text(&map, "revision"),
            manifest: Some(text(&map, "manifest")).filter(|digest| !digest.is_empty()),
            bundle_version: number(&map, "bundle_version"),
            servers: lines(&map, "servers"),
            steps: lines(&map, "steps"),
            time: Duration::from_millis(number(&map, "milliseconds")),
            after: number(&map, "after"),
            is_partial: flag(&map, "partial"),
        }))
    }

    pub(super) fn store(&self, cache: &Cache) -> Result<()> {
        let mut map = Map::new();
        map.insert("source", &*self.source);
        map.insert("revision", &*self.revision);
        map.insert("manifest", self.manifest.as_deref().unwrap_or_default());
        map.insert("bundle_version", self.bundle_version);
        map.insert("servers", self.servers.join("\n"));
        map.insert("steps", self.steps.join("\n"));
        let time = u64::try_from(self.time.as_millis()).unwrap_or(u64::MAX);
        map.insert("milliseconds", time);
        map.insert("after", self.after);
        map.insert("partial", self.is_partial);
        store(cache, OPEN, map)
    }
}

impl Undone {
    pub(super) fn name(cache: &Cache, source: &str) -> String {
        cache.note_name(source, "undone")
    }

    pub(super) fn read(cache: &Cache, source: &str) -> Result<Option<Self>> {
        Ok(read(cache, &Self::name(cache, source))?.map(|map| Self {
            revision: text(&map, "revision"),
            reason: text(&map, "reason"),
            trials: number(&map, "trials"),
            may_repeat: flag(&map, "may_repeat"),
            is_partial: flag(&map, "partial"),
            bundle_version: number(&map, "bundle_version"),
        }))
    }

    pub(super) fn store(&self, cache: &Cache, source: &str) -> Result<()> {
        let mut map = Map::new();
        map.insert("revision", &*self.revision);
        map.insert("reason", &*self.reason);
        map.insert("trials", self.trials);
        map.insert("may_repeat", self.may_repeat);
        map.insert("bundle_version", self.bundle_version);
        map.insert("partial", self.is_partial);
        store(cache, &Self::name(cache, source), map)
    }
}

fn read(cache: &Cache, name: &str) -> Result<Option<Map>> {
    match cache.note(name)?.as_deref().map(json::parse) {
        None => Ok(None),
        Some(Ok(Value::Map(map))) => Ok(Some(map)),
        Some(_) => Err(Error::invalid(format!(
            "{} is damaged: remove it",
            cache.note_path(name)
        ))),
    }
}

fn store(cache: &Cache, name: &str, map: Map) -> Result<()> {
    let text = json::to_string(&Value::Map(map), JsonStyle::PRETTY)?;
    cache.set_note(name, Some(&text))
}

fn text(map: &Map, key: &str) -> String {
    let text = map.get(key).and_then(Value::as_text);
    text.unwrap_or_default().to_owned()
}

fn flag(map: &Map, key: &str) -> bool {
    matches!(map.get(key), Some(Value::Bool(true)))
}

fn lines(map: &Map, key: &str) -> Vec<String> {
    text(map, key).lines().map(str::to_owned).collect()
}

fn number(map: &Map, key: &str) -> u64 {
    match map.get(key) {
        Some(Value::Int(number)) => number.as_u64().unwrap_or(0),
        _ => 0,
    }
}
