//! Reports the status of this machine to its fleet. `ccm_core::agent::fleet` has the format.

use ccm_core::agent::config::report_bucket;
use ccm_core::agent::fleet::{self, State, Status};
use ccm_core::engine::{Event, Health, Loaded, Summary};
use ccm_core::host::Stop;
use ccm_core::text::secret::hide_credentials;
use ccm_core::{Error, Result};
use ccm_platform::{Linux, supervisor};

use crate::console::logger::Console;

/// The NATS bucket and key under which this machine's status is stored.
#[cfg_attr(not(feature = "nats"), allow(dead_code))]
pub(crate) struct Recipient {
    bucket: String,
    key: String,
}

impl Recipient {
    /// Parses an address such as `kv://FLEET_STATUS`. The key is derived from `node`, or else from
    /// the host name.
    pub(crate) fn new(address: &str, node: Option<&str>) -> Result<Self> {
        Self::in_bucket(report_bucket(address).map_err(Error::invalid)?, node)
    }

    /// Creates a recipient in `bucket`. The key is derived from `node`, or else from the host name.
    pub(crate) fn in_bucket(bucket: &str, node: Option<&str>) -> Result<Self> {
        if !cfg!(feature = "nats") {
            return Err(Error::invalid("this ccm was built without NATS"));
        }
        Ok(Self {
            bucket: bucket.to_owned(),
            key: fleet::key(&node.map_or_else(supervisor::host_name, str::to_owned)),
        })
    }

    /// Stores an encoded status.
    #[cfg(feature = "nats")]
    pub(crate) fn send(&self, host: &Linux, status: &str) -> Result<()> {
        host.store_key(&self.bucket, &self.key, status.as_bytes())
    }

    /// Does nothing, since an edition without NATS cannot create a recipient.
    #[cfg(not(feature = "nats"))]
    pub(crate) fn send(&self, _: &Linux, _: &str) -> Result<()> {
        Ok(())
    }
}

/// The status after a run, without its revisions.
#[derive(Default)]
pub(crate) struct Outcome(Status);

impl Outcome {
    pub(crate) fn new(summary: &Summary, stop: Option<Stop>, failures: Vec<String>) -> Self {
        let mut status = Status::default();
        status.count(summary);
        status.state = match summary.exit_code(false, stop) {
            0 => State::Good,
            _ => State::Failed,
        };
        status.reason = match stop {
            Some(_) => "the run was interrupted".to_owned(),
            None => failures.first().cloned().unwrap_or_default(),
        };
        status.errors = failures;
        Self(status)
    }
}

/// The revision of a manifest that was loaded.
pub(crate) fn revision(loaded: &Loaded) -> String {
    let of_text = || fleet::revision(loaded.source.text().as_bytes());
    loaded.digest.clone().unwrap_or_else(of_text)
}

/// The status after a single run, or after the error that kept it from starting.
pub(crate) fn status(
    revision: Option<String>,
    outcome: core::result::Result<&Outcome, &Error>,
    noop: bool,
    console: &Console,
) -> Status {
    let mut status = outcome.map(|it| it.0.clone()).unwrap_or_default();
    match outcome {
        Ok(_) if noop && status.state == State::Good => status.state = State::Waiting,
        Ok(_) if noop => {}
        Ok(_) => status.applied.clone_from(&revision),
        Err(error) => {
            status.state = State::Failed;
            status.reason = console.private.message(error);
        }
    }
    status.seen = revision;
    status.version = Some(env!("CARGO_PKG_VERSION").to_owned());
    status
}

/// If the resource failed, appends one line to `failures` with its errors and health check output.
pub(crate) fn note_failure(failures: &mut Vec<String>, event: &Event) {
    if !event.outcome.failed || failures.len() >= MAX_FAILURES {
        return;
    }
    let mut text = format!("{}: {}", event.title(), event.errors.join(", "));
    for checked in event.health.iter().filter(|it| it.status != Health::Ok) {
        if !text.contains(&checked.output) {
            text += &format!("; {}", checked.output);
        }
    }
    let line = hide_credentials(&fleet::without_colours(&text)).replace(char::is_control, " ");
    failures.push(line.chars().take(MAX_REASON).collect());
}

/// Maximum number of failures in a status, and of characters in each. The log has the rest.
const MAX_FAILURES: usize = 10;
const MAX_REASON: usize = 500;
