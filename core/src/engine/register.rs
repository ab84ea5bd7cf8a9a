//! `register_when_stable`: announces the service of a resource that is in the wanted state.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Event, Plan, Run, Stage};
use crate::error::Result;
use crate::host::Host;
use crate::registration::Entry;
use crate::render::{Env, literal};
use crate::resource::property::common::Common;
use crate::value::Value;

const PROPERTY: &str = "register_when_stable";

/// Evaluates and parses the `register_when_stable` entries of a resource. This is done before the
/// resource is changed, so that an invalid entry fails early.
///
/// # Errors
/// If a template fails, or an entry is not valid.
pub(super) fn entries(common: &Common, env: &Env<'_>) -> Result<Vec<Entry>> {
    let env = common.env(env);
    let read = |written: &Value| {
        let members = written.as_map().map(|map| env.expand_members(map));
        Entry::read(&members.transpose()?.map_or(Value::Null, Value::Map))
    };
    let entries = common.register_when_stable.iter().map(read);
    let entries: Result<_> = entries.collect();
    entries.map_err(|error| error.doing(PROPERTY).about(PROPERTY))
}

impl Plan {
    /// Evaluates the templates of all registrations, as `--render` shows them. Those that fail stay
    /// as they are written: a file that they read may only appear during the run.
    #[must_use]
    pub fn with_registrations(mut self, host: &dyn Host) -> Self {
        let env = Env::new(&self.world, host);
        for resource in &mut self.resources {
            let common = &mut resource.common;
            if !common.register_when_stable.is_empty()
                && let Ok(entries) = entries(common, &env)
            {
                let entries = entries.into_iter().map(as_written).collect();
                Arc::make_mut(common).register_when_stable = entries;
            }
        }
        self
    }
}

/// Converts an entry back to manifest form. Annotations are escaped so that they are not evaluated
/// again; no other field can contain an expression.
fn as_written(mut entry: Entry) -> Value {
    for (_, text) in &mut entry.annotations {
        *text = literal(text).into();
    }
    entry.to_value()
}

/// Publishes the entries if the resource is as wanted and all of its health checks are OK. A
/// health-check-only run skips resources without checks, since their state is unknown.
pub(super) fn publish(
    entries: &[Entry],
    common: &Common,
    run: &Run,
    stage: &mut Stage<'_>,
    event: &mut Event,
) {
    let checks = common.health_checks.len();
    let is_checked = event.health.len() == checks && (checks > 0 || !run.mode.health_only);
    if event.noop || event.outcome.failed || !is_checked || !stage.observer.may_register(event) {
        return;
    }
    for entry in entries {
        if let Err(error) = (stage.register)(entry) {
            let error = error.doing("publishing the registration");
            event.fail(error.about(PROPERTY), common);
            return;
        }
    }
}
