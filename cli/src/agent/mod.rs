//! `ccm agent`: keeps a machine in its desired state.
//!
//! `ccm_core::agent` decides what happens when; [`service`] carries that out. The work itself is
//! done by workers, which are other processes of this program:
//!
//! ```text
//! service ── order ──▶ work ── observer ──▶ the log
//!    ▲                  │
//!    └───── report ─────┘  counts, samples for metrics, facts
//! ```

mod control;
mod fetch;
mod metrics;
mod news;
mod observer;
mod order;
mod reboot;
mod report;
mod service;
mod trial;
mod view;
mod work;

use std::time::{Duration, Instant};

use ccm_core::agent::Config;
use ccm_core::error::Kind;
use ccm_core::render::{Env, World};
use ccm_core::text::address::{has_scheme, is_remote};
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::cache::Cache;
use ccm_platform::lock::{self, RunLock};
use ccm_platform::supervisor::Supervisor;
use ccm_platform::{Linux, cache, source, state, trusted};

pub(crate) use control::{pause, resume, run_now};
pub(crate) use order::Settings;
pub(crate) use view::status;
pub(crate) use work::work;

use crate::console::logger::{Console, Level};
use crate::exit;
use crate::run::environment::absolute;
use crate::run::fleet::Recipient;
use crate::run::guard::Guard;
use crate::run::{inputs, register, remount, undo};
use service::{End, Service};

/// Whether this edition can fetch from servers. If not, the code for fetches and new trials is
/// compiled out, and the agent applies the manifests that the full `ccm` cached earlier.
const CAN_FETCH: bool = cfg!(any(feature = "http", feature = "nats"));

/// How long a new agent waits for an old one to end.
const HANDOVER: Duration = Duration::from_secs(10);
/// How long the exiting agent waits for its remaining log output to be read.
const LAST_LINES: Duration = Duration::from_millis(300);

/// Runs until the process is asked to end.
pub(crate) fn run(mut settings: Settings, console: &Console) -> Result<u8> {
    let (_, sources) = prepare(&settings, console)?;
    let _lock = only_one(&settings, console)?;
    if let Err(error) = state::leave_ram() {
        console.diagnose(Level::Warn, &problem_line(&error), &[]);
    }
    choose_state(&mut settings, console)?;
    let (config, _) = settings.config()?;
    let mut supervisor = Supervisor::new()?;
    let mut next = (settings, config, sources);
    loop {
        let (settings, config, sources) = next;
        let console = work::log(console, &config, settings.level);
        settings.allow_remount();
        let service = Service::new(settings, config, sources, &console, &mut supervisor);
        remount::end(&console);
        match service.run()? {
            End::Stopped => {
                console.out.finish_by(Instant::now() + LAST_LINES);
                return Ok(exit::SUCCESS);
            }
            End::Reload(changed) => next = *changed,
        }
    }
}

/// Checks a configuration and lists its manifests.
pub(crate) fn check(settings: &Settings, console: &Console) -> Result<u8> {
    let (config, sources) = prepare(settings, console)?;
    config
        .external_data_url
        .as_deref()
        .map_or(Ok(()), source::check_address)?;
    let url = config.external_data_url.as_deref();
    let (guard, host) = (Guard::new(None, false)?, Linux::new());
    guard.check_data(url.unwrap_or_default())?;
    // The agent may run as another user, who can read and trust other files than this one.
    let judge = |error: Error, is_needed: bool| {
        if is_needed && !matches!(error.kind(), Kind::System(_)) {
            return Err(error);
        }
        console.diagnose(Level::Warn, &problem_line(&error), &[]);
        Ok(())
    };
    if let Err(error) = undo::max_size(console) {
        judge(error, true)?;
    }
    let trust = guard.trust(false);
    let has_bundle = sources.iter().any(|source| is_bundle(source));
    match trust.keys(&host) {
        Ok(_) => guard.warn_of_keys(&host, console),
        Err(error) => judge(error, trust.required || has_bundle)?,
    }
    sources
        .iter()
        .try_for_each(|it| source::check_address(it))?;
    remount::check(&ccm_platform::writable::remount::allowed(), "remount")?;
    if CAN_FETCH {
        trial::require_accepted(&config, &sources, console)?;
    }
    let text = format!("{} is valid. Its manifests:\n", settings.name);
    console.out.text(&text);
    for source in &sources {
        console
            .out
            .text(&format!("  {}\n", hide_credentials(source)));
    }
    Ok(exit::SUCCESS)
}

/// Chooses the directory of the default cache. If the disk is read-only, the cache is copied to the
/// run directory and used from there.
fn choose_state(settings: &mut Settings, console: &Console) -> Result<()> {
    settings.state = trusted::state();
    let (usual, _) = settings.config()?;
    let cache = Cache::at(&usual.cache_dir);
    let in_ram = Settings {
        state: run_file(settings, "state"),
        ..settings.clone()
    };
    let (config, _) = in_ram.config()?;
    if config.cache_dir != usual.cache_dir && cache.is_read_only() {
        let text = format!(
            "{} is read-only: the cache is {} until the next boot",
            usual.cache_dir, config.cache_dir
        );
        match cache.copy_to(&config.cache_dir) {
            Ok(()) => {
                console.diagnose(Level::Warn, &text, &[]);
                *settings = in_ram;
            }
            Err(error) => console.diagnose(Level::Warn, &problem_line(&error), &[]),
        }
    }
    Ok(())
}

/// Reads and validates the configuration, and logs its warnings. Returns it with the manifest
/// sources, whose expressions are evaluated.
fn prepare(settings: &Settings, console: &Console) -> Result<(Config, Vec<String>)> {
    let (config, warnings) = settings.config()?;
    for warning in &warnings {
        console.diagnose(Level::Warn, &problem_line(warning), &[]);
    }
    if config.registration.is_some() {
        register::check(&Linux::new().with_nats_context(work::context(&config)))
            .map_err(|error| error.doing("registration"))?;
    }
    if let Some(bucket) = &config.report {
        Recipient::in_bucket(bucket, None).map_err(|error| error.doing("report"))?;
    }
    // If the policy is invalid, each fetch and run fails with that error, so that the status shows
    // it.
    if let Ok(guard) = Guard::new(None, false) {
        guard.warn_of_policy(console);
    }
    let mut sources: Vec<String> = Vec::new();
    for source in evaluate(&config, &|| inputs::gathered(console))? {
        if !sources.contains(&source) {
            sources.push(source);
        }
    }
    Ok((config, sources))
}

/// Returns the source for each entry of `manifests`.
fn evaluate(config: &Config, facts: &dyn Fn() -> Map) -> Result<Vec<String>> {
    let is_template = |text: &str| text.contains("{{") || text.contains("${");
    let facts = if config.manifests.iter().any(|text| is_template(text)) {
        Value::Map(facts())
    } else {
        Value::Null
    };
    let world = World::sandbox(facts);
    let host = Linux::new();
    let env = Env::timed(&world, &host);
    let mut sources = Vec::new();
    for text in &config.manifests {
        let source = if is_template(text) {
            env.strict_text(text)?
        } else {
            text.to_string()
        };
        sources.push(if has_scheme(&source) {
            source
        } else {
            absolute(&source)?
        });
    }
    Ok(sources)
}

/// Whether the name of a source demands a signed bundle.
fn is_bundle(source: &str) -> bool {
    source.rsplit('.').next() == Some("ccm")
}

/// Makes sure that no second agent uses the same cache.
fn only_one(settings: &Settings, console: &Console) -> Result<Option<RunLock>> {
    let Some(path) = run_file(settings, "lock") else {
        return Ok(None);
    };
    let lock = lock::acquire_file(&Linux::new(), path, HANDOVER)
        .map_err(|error| error.doing("another agent is already running"))?;
    if let RunLock::Unavailable(reason) = &lock {
        let text = format!("running without a lock, so a second agent could start: {reason}");
        console.diagnose(Level::Warn, &text, &[]);
    }
    Ok(Some(lock))
}

/// The socket file of the agent with this configuration.
fn socket(settings: &Settings) -> Option<String> {
    run_file(settings, "sock")
}

/// Returns the path of one of the agent's runtime files, which do not survive a reboot. The name
/// depends on the cache directory.
///
/// `lock` keeps two agents apart. `sock` answers `ccm agent status`, and `run` answers
/// `ccm agent run`. `work` lets a new agent wait for the run that has restarted it. `restart` has
/// the digest of the last command that a restart has ended.
fn run_file(settings: &Settings, extension: &str) -> Option<String> {
    let directory = lock::run_directory()?;
    // Derive the name from the cache's usual path, even if the state was moved, so that all
    // versions of ccm use the same runtime files.
    let usual = Settings {
        state: None,
        ..settings.clone()
    };
    let (config, _) = usual.config().ok()?;
    let name = cache::short_name(&config.cache_dir);
    Some(format!("{directory}/ccm-agent-{name}.{extension}"))
}

/// Formats `error` as one line with its position, hiding any credentials in URLs.
fn problem_line(error: &Error) -> String {
    hide_credentials(&error.to_string()).into_owned()
}

/// As [`problem_line`], without the values of private data.
fn private_line(error: &Error, console: &Console) -> String {
    hide_credentials(&console.private.message(error)).into_owned()
}
