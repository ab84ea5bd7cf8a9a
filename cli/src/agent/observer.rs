//! Logs and measures what a run does.

use std::path::Path;

use ccm_core::engine::event::Properties;
use ccm_core::engine::{Event, Health, Note, Observer, Outcome};
use ccm_core::resource::{Planned, Ready};
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::Value;

use super::metrics::Metrics;
use crate::console::logger::{Console, Level, shown};
use crate::run::report::{Reporter, describe_plan, word};

/// Logs events with the name of their manifest, and collects samples.
pub(super) struct Recorder<'a> {
    pub(super) console: &'a Console,
    pub(super) reporter: Reporter<'a>,
    /// The manifest as it is configured.
    pub(super) manifest: &'a str,
    pub(super) metrics: Metrics,
    /// Whether a health check was critical.
    pub(super) critical: bool,
    /// The resources that have registrations but did not reach their desired state in the last run.
    pub(super) unready: Vec<Value>,
    /// The agent's configuration file, as long as it exists.
    pub(super) config: Option<&'a Path>,
    /// Whether a resource with `ensure: absent` has removed that file.
    pub(super) has_retired: bool,
}

impl Observer for Recorder<'_> {
    fn begin(&mut self, resource: &Planned) {
        self.reporter.begin(resource);
    }

    fn at_work(&mut self, resource: &Planned) {
        self.reporter.at_work(resource);
    }

    fn provider(&mut self, resource: &Ready, provider: &'static str) {
        self.reporter.provider(resource, provider);
    }

    fn event(&mut self, event: &Event, within: Option<&str>) {
        self.reporter.end(event);
        if !event.health_only || !event.health.is_empty() || event.outcome.failed {
            self.log(event, within);
            self.measure(event);
        }
        if is_unready(event) {
            self.unready.push(key(event));
        }
        if event.outcome.changed && self.config.take_if(|path| !path.exists()).is_some() {
            self.has_retired = &*event.requested == "absent";
        }
        let is_critical = |status| status == Health::Critical;
        self.critical |= event
            .health
            .iter()
            .any(|checked| is_critical(checked.status));
    }

    fn may_register(&self, event: &Event) -> bool {
        !event.health_only || !self.unready.contains(&key(event))
    }

    fn note(&mut self, note: &Note<'_>) {
        match note {
            // Do not log the start of a child manifest, since it runs every time its parent does.
            Note::Planned { name, plan, .. } => describe_plan(self.console, name, plan),
            note => self.reporter.note(note),
        }
    }
}

impl Recorder<'_> {
    /// Logs one line for an event. Unchanged resources are logged only at debug level.
    fn log(&self, event: &Event, within: Option<&str>) {
        let (level, word) = match word(event) {
            (Level::Info, word) => (Level::Debug, word),
            other => other,
        };
        let manifest = within.unwrap_or(self.manifest);
        let mut pairs = vec![
            ("manifest", hide_credentials(manifest).into_owned()),
            ("ensure", event.requested.to_string()),
            ("provider", event.provider.to_owned()),
            ("runtime", shown(event.duration)),
        ];
        if event.is_retirement() {
            pairs.push(("retired", "true".to_owned()));
        }
        if event.noop {
            let would = event.would.clone().unwrap_or_else(|| "true".to_owned());
            pairs.push(("noop", would));
        }
        if event.health_only {
            pairs.push(("healthcheck", "true".to_owned()));
        }
        if !event.errors.is_empty() {
            pairs.push(("errors", event.errors.join(", ")));
        }
        pairs.extend(
            event
                .unmet
                .iter()
                .map(|unmet| ("unmet", unmet.as_str().to_owned())),
        );
        let text = format!("{} {word}", event.title());
        self.console.diagnose(level, &text, &pairs);
    }

    fn measure(&mut self, event: &Event) {
        let name = event.alias.as_deref().unwrap_or(&event.name);
        let kind = event.kind.name;
        for checked in &event.health {
            let labels = [
                ("type", kind),
                ("name", name),
                ("status", checked.status.name()),
                ("check", &checked.name),
            ];
            self.metrics.count("healthcheck_status_total", &labels);
            let labels = [("type", kind), ("name", name), ("check", &checked.name)];
            self.metrics
                .time("healthcheck_duration_seconds", &labels, checked.duration);
        }
        if event.health_only {
            return;
        }
        let labels = [("type", kind), ("provider", event.provider), ("name", name)];
        self.metrics
            .time("resource_apply_duration_seconds", &labels, event.duration);
        let labels = [("type", kind), ("name", name)];
        self.metrics.count("resource_state_total", &labels);
        self.metrics.count(state(event), &labels);
    }
}

/// Whether a resource that has registrations failed to reach its desired state. A failed health
/// check alone does not count, since the resource may recover without another run.
fn is_unready(event: &Event) -> bool {
    let common = match &event.properties {
        Some(Properties::Written(resource)) => &resource.common,
        Some(Properties::Resolved(resource)) => &resource.common,
        None => return false,
    };
    let has_failed = event.outcome.failed && event.reached.is_empty();
    !event.health_only
        && !common.register_when_stable.is_empty()
        && (has_failed || !event.unmet.is_empty())
}

/// The name by which a later worker recognises a resource.
fn key(event: &Event) -> Value {
    format!("{}#{}", event.kind.name, event.name).into()
}

/// The counter for the outcome of a resource.
fn state(event: &Event) -> &'static str {
    let Outcome {
        changed,
        refreshed,
        failed,
        skipped,
    } = event.outcome;
    if failed {
        "resource_state_failed_total"
    } else if !event.unmet.is_empty() {
        "resource_state_error_total"
    } else if skipped {
        "resource_state_skipped_total"
    } else if event.noop {
        "resource_state_noop_total"
    } else if refreshed {
        "resource_state_refreshed_total"
    } else if changed {
        "resource_state_changed_total"
    } else {
        "resource_state_stable_total"
    }
}
