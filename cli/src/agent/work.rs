//! The worker: carries out one task of the agent, then ends.

use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::agent::Config;
use ccm_core::agent::config::{LogLevel, Registration};
use ccm_core::value::{Map, Value};
use ccm_platform::cache::{Cache, Kept};
use ccm_platform::facts::transfer;
use ccm_platform::{Linux, source, supervisor};

use super::metrics::Metrics;
use super::observer::Recorder;
use super::order::{Job, Order};
use super::report::{Counts, Report};
use super::{fetch, is_remote, private_line};
use crate::console::logger::{Console, Level};
use crate::exit;
use crate::run::Setup;
use crate::run::fleet::{self, Recipient};
use crate::run::guard::Guard;
use crate::run::inputs;
use crate::run::load::Loader;
use crate::run::options::{Data, Options};
use crate::run::register::Destination;
use crate::run::report::Reporter;

/// A guard or health check that hangs must not stop all later runs.
const QUESTION_LIMIT: Duration = Duration::from_secs(120);
/// How long a command may continue when the agent ends. It gets TERM then, and KILL two seconds
/// later, which is still within the five seconds of the agent.
const LAST_STEP: Duration = Duration::from_secs(2);

/// Reads a task from standard input and writes the result to standard output.
pub(crate) fn work(console: &Console) -> Result<u8> {
    let order = source::load_data(&Linux::new(), "-")?;
    let order = Order::decode(&order.text)?;
    let (config, _) = order.settings.config()?;
    let mut console = log(console, &config, order.settings.level);
    // What each run reads is only logged at the level debug.
    if console.verbosity.diagnostic == Level::Info {
        console.verbosity.diagnostic = Level::Warn;
    }
    let report = match order.job {
        Job::Watch => {
            fetch::watch(&order, &config, &console)?;
            Ok(Report::default())
        }
        Job::Fetch => fetch::manifest(&order, &config),
        Job::FetchData => fetch::data(&order, &config, &console),
        Job::Apply | Job::Check => apply(&order, &config, &console),
        Job::Report => report(&order, &config),
    };
    let report = report.unwrap_or_else(|error| Report {
        error: Some(private_line(&error, &console)),
        ..Report::default()
    });
    console.out.text(&report.encode()?);
    Ok(exit::SUCCESS)
}

/// The log of the agent and its workers.
pub(super) fn log(console: &Console, config: &Config, level: Option<Level>) -> Console {
    let configured = match config.log_level {
        LogLevel::Debug => Level::Debug,
        LogLevel::Info => Level::Info,
        LogLevel::Warn => Level::Warn,
        LogLevel::Error => Level::Error,
    };
    console.only_log(level.unwrap_or(configured), config.log_format)
}

/// Puts the status of this machine on the server.
fn report(order: &Order, config: &Config) -> Result<Report> {
    supervisor::end_with_parent();
    let recipient = Recipient::in_bucket(config.report.as_deref().unwrap_or_default(), None)?;
    recipient.send(
        &Linux::new().with_nats_context(context(config)),
        &order.source,
    )?;
    Ok(Report::default())
}

/// The NATS context that the user named.
pub(super) fn context(config: &Config) -> Option<String> {
    config.nats_context.as_deref().map(str::to_owned)
}

/// Applies a manifest, or runs its health checks.
fn apply(order: &Order, config: &Config, console: &Console) -> Result<Report> {
    let health_only = order.job == Job::Check;
    let mut metrics = Metrics::default();
    let (gathered, facts) = facts(order.facts.as_deref(), &mut metrics, console)?;
    let options = Options {
        noop: config.noop && !health_only,
        monitor_only: health_only,
        gathered: Some(gathered),
        hiera: data(config),
        lock_timeout: Some("10m".to_owned()),
        sync: true,
        context: context(config),
        registration: Some(config.registration_stream.to_string()),
        // A service that was never set up must not be announced by its health checks.
        destination: config
            .registration
            .filter(|_| !config.noop)
            .map(|how| match how {
                Registration::Nats => Destination::Nats,
                Registration::Jetstream => Destination::JetStream,
            }),
        ..Options::default()
    };
    let mut setup = Setup::new(options, console)?.unattended(QUESTION_LIMIT, LAST_STEP);
    let loader = Loader::new(Guard::new(None, false)?);
    let url = config.external_data_url.as_deref();
    loader.guard.check_data(url.unwrap_or_default())?;
    let began = Instant::now();
    let (loaded, refused) = if is_remote(&order.source) {
        let (kept, refused) = last_good(order, config, &setup, console)?;
        (
            loader.load_kept(setup.host(), console, &kept, &order.source)?,
            refused,
        )
    } else {
        (loader.load(setup.host(), console, "", &order.source)?, None)
    };
    let mut recorder = Recorder {
        console,
        reporter: Reporter::new(console),
        manifest: &order.source,
        metrics,
        critical: false,
        unready: order.unready.clone(),
    };
    let (summary, has_checks) = setup.observe(&loaded, &loader, &mut recorder)?;
    let labels = [("source", &*order.source)];
    let name = "manifest_apply_duration_seconds";
    recorder.metrics.time(name, &labels, began.elapsed());
    let samples = (config.monitor_port > 0).then(|| recorder.metrics.to_value());
    Ok(Report {
        refused,
        counts: Counts::of(&summary),
        applied: Some(fleet::revision(&loaded)),
        failures: recorder
            .reporter
            .failures
            .into_iter()
            .map(Value::from)
            .collect(),
        unready: recorder.unready,
        has_checks: Some(has_checks),
        critical: recorder.critical,
        samples: samples.as_ref().and_then(Value::as_map).cloned(),
        facts,
        ..Report::default()
    })
}

/// The known facts; or new ones, which are reported too.
fn facts(
    known: Option<&str>,
    metrics: &mut Metrics,
    console: &Console,
) -> Result<(Map, Option<String>)> {
    if let Some(Value::Map(facts)) = known.map(transfer::decode).transpose()? {
        return Ok((facts, None));
    }
    let began = Instant::now();
    let facts = inputs::gathered(console);
    for name in [
        "facts_gather_duration_seconds",
        "agent_facts_resolve_duration_seconds",
    ] {
        metrics.time(name, &[], began.elapsed());
    }
    let text = transfer::encode(&facts.clone().into())?;
    Ok((facts, Some(text)))
}

/// The external data: from the cache if it comes from a server.
fn data(config: &Config) -> Data {
    match config.external_data_url.as_deref() {
        None => Data::None,
        Some(url) if is_remote(url) => Data::Required(Cache::at(&config.cache_dir).data_path(url)),
        Some(path) => Data::Required(path.to_owned()),
    }
}

/// The version of a manifest to use, and the error of a newer one that was refused.
fn last_good(
    order: &Order,
    config: &Config,
    setup: &Setup<'_>,
    console: &Console,
) -> Result<(Kept, Option<String>)> {
    let plan = |new: &Kept| {
        let loader = Loader::new(Guard::new(None, false)?);
        setup.render(&loader.load_kept(setup.host(), console, new, &order.source)?)
    };
    let mut refused = None;
    let kept = Cache::at(&config.cache_dir).take(&order.source, |new| {
        // Health checks belong to the version that was applied.
        if order.job == Job::Check {
            return false;
        }
        refused = plan(new).err().map(|error| private_line(&error, console));
        refused.is_none()
    })?;
    if let Some(error) = &refused {
        let pairs = [("manifest", order.source.clone()), ("error", error.clone())];
        console.diagnose(
            Level::Error,
            "The new version has a mistake: the last one stays in use",
            &pairs,
        );
    }
    Ok((kept, refused))
}
