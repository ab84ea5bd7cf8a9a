//! The protocol between the agent and its workers. Each side sends one line of JSON, followed by
//! the machine's facts if the agent knows them or the worker has just gathered them. The worker's
//! reply is defined in [`super::report`].
//!
//! If ccm is upgraded on a machine without /proc, the old agent starts the new executable as its
//! worker. Keys must therefore never be renamed, and new keys must be optional.

use std::collections::BTreeSet;

use ccm_core::agent::Config;
use ccm_core::manifest::Unknown;
use ccm_core::span::Source;
use ccm_core::value::json::{self, JsonStyle};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::writable::remount;
use ccm_platform::{Linux, environment, source, state, supervisor};

use super::fetch::Seen;
use crate::console::logger::Level;

/// The text of the configuration file, and the flags that override it. Both are passed to workers,
/// so that they use the same settings as the agent.
#[derive(Debug, Clone, Default)]
pub(crate) struct Settings {
    pub(crate) name: String,
    pub(crate) text: String,
    pub(crate) context: Option<String>,
    pub(crate) level: Option<Level>,
    /// The directory with the default cache; `None` for the usual state directory. An agent keeps
    /// this directory until it restarts.
    pub(crate) state: Option<String>,
    /// The host name at the time when the file was read.
    pub(crate) host_name: String,
    /// The host names that the agent has left after a rename. Workers do not get them.
    pub(crate) former_names: BTreeSet<String>,
}

impl Settings {
    /// Reads the configuration file.
    pub(crate) fn load(file: &str, context: Option<String>, level: Option<Level>) -> Result<Self> {
        let loaded = source::load_data_if_exists(&Linux::new(), file)?;
        let text = loaded.map(|loaded| loaded.text).ok_or_else(|| {
            Error::invalid(format!(
                "the configuration {file} does not exist: create it, or name another one with --config"
            ))
        })?;
        Ok(Self {
            name: file.to_owned(),
            text,
            context,
            level,
            state: None,
            host_name: supervisor::host_name(),
            former_names: BTreeSet::new(),
        })
    }

    /// Allows this process to remount the file systems in the `remount` setting.
    pub(crate) fn allow_remount(&self) {
        if let Ok((config, _)) = self.config() {
            remount::allow(config.remount.iter().map(ToString::to_string).collect());
        }
    }

    /// The configuration, and warnings about it.
    pub(crate) fn config(&self) -> Result<(Config, Vec<Error>)> {
        let unknown = match environment::NO_SCHEMA_VALIDATION.value().as_deref() {
            Some("1") => Unknown::Warn,
            _ => Unknown::Refuse,
        };
        let state = self.state.clone().or_else(state::usual_directory);
        let state = state.unwrap_or_else(|| "/var/lib/ccm".to_owned());
        let source = Source::new(&*self.name, &*self.text);
        let (mut config, warnings) = Config::read(&source, &format!("{state}/source"), unknown)?;
        let context = self.context.as_deref().map(Into::into);
        config.nats_context = context.or(config.nats_context);
        Ok((config, warnings))
    }
}

/// The tasks of workers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Job {
    /// Apply a manifest.
    Apply,
    /// Run the health checks of a manifest.
    Check,
    /// Fetch a manifest.
    Fetch,
    /// Fetch the external data.
    FetchData,
    /// Watch NATS objects for new revisions. The source lists their addresses, one per line.
    Watch,
    /// Report the status of this machine. The source is the encoded status.
    Report,
}

const JOBS: [(Job, &str); 6] = [
    (Job::Apply, "apply"),
    (Job::Check, "check"),
    (Job::Fetch, "fetch"),
    (Job::FetchData, "fetch data"),
    (Job::Watch, "watch"),
    (Job::Report, "report"),
];

/// The input of a worker.
pub(super) struct Order {
    pub(super) job: Job,
    /// The manifest's source, the address of the external data, or object addresses (one per line),
    /// depending on the job.
    pub(super) source: String,
    pub(super) settings: Settings,
    /// The resources that a health check job must not register.
    pub(super) unready: Vec<Value>,
    /// The revision that the server offered at the previous fetch. Used only by fetch jobs.
    pub(super) seen: Option<Seen>,
    /// The facts as JSON. If `None`, a worker that needs facts gathers them and includes them in
    /// its report.
    pub(super) facts: Option<String>,
    /// Whether `facts` serve only while a file of facts is broken.
    pub(super) has_old_facts: bool,
    /// The sources of all manifests of the agent.
    pub(super) manifests: Vec<String>,
    /// Whether a new revision of another manifest waits for this job to end.
    pub(super) revision_waits: bool,
}

impl Order {
    pub(super) fn encode(&self) -> Result<String> {
        let mut map = Map::new();
        let name = JOBS.iter().find(|(job, _)| *job == self.job);
        map.insert("job", name.map_or("", |(_, name)| name));
        map.insert("source", &*self.source);
        map.insert("config", &*self.settings.text);
        map.insert("config_name", &*self.settings.name);
        map.insert("host_name", &*self.settings.host_name);
        map.insert("has_old_facts", self.has_old_facts);
        map.insert("revision_waits", self.revision_waits);
        let manifests = self.manifests.iter().map(|source| Value::from(&**source));
        map.insert("manifests", Value::list(manifests.collect()));
        map.insert("unready", Value::list(self.unready.clone()));
        if let Some(context) = &self.settings.context {
            map.insert("context", &**context);
        }
        if let Some(state) = &self.settings.state {
            map.insert("state", &**state);
        }
        if let Some(seen) = &self.seen {
            map.insert("seen", seen.to_map());
        }
        if let Some(level) = self.settings.level {
            map.insert("level", level.name());
        }
        encode(map, self.facts.as_deref())
    }

    pub(super) fn decode(text: &str) -> Result<Self> {
        let (map, facts) = decode(text)?;
        let member = |key| map.get(key).and_then(Value::as_text).map(str::to_owned);
        let name = member("job").unwrap_or_default();
        let job = JOBS.iter().find(|(_, known)| *known == name);
        let (job, _) = job
            .ok_or_else(|| Error::invalid("this command is only for internal use by the agent"))?;
        let unready = map.get("unready").and_then(Value::as_list);
        let manifests = map.get("manifests").and_then(Value::as_list);
        let manifests = manifests.into_iter().flatten().filter_map(Value::as_text);
        Ok(Self {
            job: *job,
            source: member("source").unwrap_or_default(),
            settings: Settings {
                name: member("config_name").unwrap_or_default(),
                text: member("config").unwrap_or_default(),
                context: member("context"),
                level: member("level").and_then(|name| Level::named(&name)),
                state: member("state"),
                host_name: member("host_name").unwrap_or_default(),
                former_names: BTreeSet::new(),
            },
            unready: unready.unwrap_or_default().to_vec(),
            seen: Seen::read(&map),
            has_old_facts: map.get("has_old_facts") == Some(&Value::Bool(true)),
            manifests: manifests.map(str::to_owned).collect(),
            revision_waits: map.get("revision_waits") == Some(&Value::Bool(true)),
            facts,
        })
    }
}

pub(super) fn encode(map: Map, facts: Option<&str>) -> Result<String> {
    let head = json::to_string(&Value::Map(map), JsonStyle::COMPACT)?;
    Ok(format!("{head}\n{}", facts.unwrap_or_default()))
}

pub(super) fn decode(text: &str) -> Result<(Map, Option<String>)> {
    let (head, facts) = text.split_once('\n').unwrap_or((text, ""));
    match json::parse(head)? {
        Value::Map(map) => Ok((
            map,
            Some(facts.to_owned()).filter(|facts| !facts.is_empty()),
        )),
        other => Err(Error::invalid(format!(
            "expected a map, found {}",
            other.kind()
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_order_reaches_the_worker_as_it_was_given() {
        let order = Order {
            job: Job::FetchData,
            source: "kv://CFG/data".into(),
            settings: Settings {
                name: "/etc/agent.yaml".into(),
                text: "manifests:\n  - \"a\"\n".into(),
                context: Some("SITE".into()),
                level: Some(Level::Debug),
                state: Some("/etc/ccm-state".into()),
                host_name: "gw".into(),
                former_names: BTreeSet::new(),
            },
            unready: vec!["service#web".into()],
            seen: Some(Seen::default()),
            has_old_facts: true,
            manifests: vec!["/etc/site.yaml".into()],
            revision_waits: true,
            facts: Some("{\"a\":1}".into()),
        };
        let read = Order::decode(&order.encode().unwrap()).unwrap();
        assert_eq!((read.job, &read.source), (order.job, &order.source));
        assert_eq!(
            (read.settings.text, read.settings.name),
            (order.settings.text, order.settings.name)
        );
        assert_eq!(
            (read.settings.context, read.settings.level),
            (order.settings.context, order.settings.level)
        );
        assert_eq!(read.seen, order.seen);
        assert_eq!(
            (read.manifests, read.revision_waits),
            (order.manifests, true)
        );
        assert_eq!(read.settings.host_name, order.settings.host_name);
        assert_eq!(read.settings.state, order.settings.state);
        assert_eq!((read.unready, read.facts), (order.unready, order.facts));
        assert!(Order::decode("{}").is_err() && Order::decode("").is_err());
    }
}
