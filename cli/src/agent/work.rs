//! The worker: carries out one task of the agent, then ends.

use std::cell::Cell;
use std::path::Path;
use std::time::{Duration, Instant};

use ccm_core::agent::Config;
use ccm_core::agent::config::{LogLevel, Registration};
use ccm_core::host::{Command, Processes};
use ccm_core::value::{Map, Value};
use ccm_core::{Error, Result};
use ccm_platform::cache::{Cache, Kept};
use ccm_platform::facts::transfer;
use ccm_platform::supervisor::restart;
use ccm_platform::{Linux, environment, source, supervisor};

use super::metrics::Metrics;
use super::news::{HUNG_AFTER, News};
use super::observer::Recorder;
use super::order::{Job, Order};
use super::report::{Counts, Report};
use super::trial::{self, Revisions};
use super::{CAN_FETCH, fetch, is_remote, private_line, run_file};
use crate::console::logger::{Console, Level};
use crate::exit;
use crate::run::fleet::{self, Recipient};
use crate::run::guard::{Guard, check_kept};
use crate::run::inputs;
use crate::run::load::Loader;
use crate::run::options::{Data, Options};
use crate::run::register::Destination;
use crate::run::report::Reporter;
use crate::run::undo::{self, RollbackOptions};
use crate::run::{Checks, Setup};

/// The default time limit of guards and health checks, so that one that hangs does not stop all
/// later runs.
const QUESTION_LIMIT: Duration = Duration::from_secs(120);
/// How long a command may keep running when the agent stops. It is then sent SIGTERM, and SIGKILL
/// two seconds later, which fits within the agent's five-second shutdown.
const LAST_STEP: Duration = Duration::from_secs(2);
/// How long a worker waits for the run that has restarted the agent.
const HANDOVER: Duration = Duration::from_secs(600);
/// The host names of a machine that has not got its own yet.
pub(super) const NO_NAME: [&str; 3] = ["localhost", "localhost.localdomain", "(none)"];
/// The default host names of images. They count as no name only for the cached bundle: a trial
/// that stores one of them does rename the machine.
const FACTORY_NAMES: [&str; 2] = ["buildroot", "OpenWrt"];

/// Reads a task from standard input and writes the result to standard output.
pub(crate) fn work(console: &Console) -> Result<u8> {
    let order = source::load_data(&Linux::new(), "-")?;
    let order = Order::decode(&order.text)?;
    let (config, _) = order.settings.config()?;
    order.settings.allow_remount();
    let mut console = log(console, &config, order.settings.level);
    // Hide the info messages about the inputs that every run reads, unless the level is debug.
    if console.verbosity.diagnostic == Level::Info {
        console.verbosity.diagnostic = Level::Warn;
    }
    let report = match order.job {
        Job::Watch => {
            fetch::watch(&order, &config, &console)?;
            Ok(Report::default())
        }
        Job::Fetch | Job::FetchData if !CAN_FETCH => {
            source::check_address(&order.source).map(|()| Report::default())
        }
        Job::Fetch => fetch::manifest(&order, &config),
        Job::FetchData => fetch::data(&order, &config, &console),
        Job::Apply | Job::Check => apply(&order, &config, &console),
        Job::Report => report(&order, &config),
    };
    let report = report.unwrap_or_else(|error| failed(&error, &console));
    console.out.text(&report.encode()?);
    Ok(exit::SUCCESS)
}

/// Creates the console that the agent and its workers log to.
pub(super) fn log(console: &Console, config: &Config, level: Option<Level>) -> Console {
    let configured = match config.log_level {
        LogLevel::Debug => Level::Debug,
        LogLevel::Info => Level::Info,
        LogLevel::Warn => Level::Warn,
        LogLevel::Error => Level::Error,
    };
    console.only_log(level.unwrap_or(configured), config.log_format)
}

/// Sends this machine's status to the NATS bucket for reports.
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

/// A worker that applies a manifest, or runs its health checks.
pub(super) struct Worker<'a> {
    pub(super) order: &'a Order,
    pub(super) config: &'a Config,
    pub(super) console: &'a Console,
    pub(super) setup: Setup<'a>,
    metrics: Metrics,
    /// Keeps the unpacked files of a run for the command of its reboot.
    loader: Option<Loader>,
    /// Whether the run has removed the agent's configuration on purpose.
    pub(super) has_retired: bool,
    /// Whether this worker has confirmed a trial that changed the host name.
    pub(super) has_renamed: Cell<bool>,
}

/// The manifest version, data and rollback options for a worker's run.
pub(super) struct Version {
    /// The cached manifest, or `None` if the manifest is a local file.
    pub(super) kept: Option<Kept>,
    pub(super) data: Data,
    pub(super) rollback: RollbackOptions,
    /// The version of a later bundle that was undone.
    pub(super) undone_bundle: Option<u64>,
}

impl Version {
    /// Pairs a manifest with the newest external data, for a run that is not a trial.
    pub(super) fn new(kept: Option<Kept>, config: &Config) -> Self {
        Self {
            kept,
            data: data(config),
            rollback: RollbackOptions {
                on_failure: config.undo_on_failure,
                ..RollbackOptions::default()
            },
            undone_bundle: None,
        }
    }
}

/// Applies a manifest, or runs its health checks.
fn apply(order: &Order, config: &Config, console: &Console) -> Result<Report> {
    let health_only = order.job == Job::Check;
    let mut metrics = Metrics::default();
    let (gathered, facts) = facts(order, &mut metrics, console)?;
    let options = Options {
        noop: config.noop && !health_only,
        monitor_only: health_only,
        gathered: Some(gathered),
        lock_timeout: Some("10m".to_owned()),
        sync: true,
        context: context(config),
        registration: Some(config.registration_stream.to_string()),
        // Register no services in noop mode: health checks must not announce a service that was
        // never set up.
        destination: config
            .registration
            .filter(|_| !config.noop)
            .map(|how| match how {
                Registration::Nats => Destination::Nats,
                Registration::Jetstream => Destination::JetStream,
            }),
        ..Options::default()
    };
    let changes = options.changes();
    let mut worker = Worker {
        order,
        config,
        console,
        setup: Setup::new(options, console)?.unattended(QUESTION_LIMIT, LAST_STEP),
        metrics,
        loader: None,
        has_retired: false,
        has_renamed: Cell::new(false),
    };
    let mut report = if changes {
        let news = News::since_now(order, config);
        worker.setup.make_way_after(
            console
                .time_in(environment::CCM_HUNG_AFTER)
                .unwrap_or(HUNG_AFTER),
            Box::new(move || news.revision_waits()),
        );
        worker.run_across_restart()?
    } else {
        worker.run_newest()?
    };
    report.facts = facts;
    report.has_renamed = worker.has_renamed.get() || (changes && trial::has_new_addresses(&worker));
    Ok(report)
}

impl Worker<'_> {
    /// Applies the manifest after the previous agent's last run has ended. This run may restart the
    /// agent.
    fn run_across_restart(&mut self) -> Result<Report> {
        let path = run_file(&self.order.settings, "work");
        let lock = path.map(|path| restart::take_over(self.setup.host(), &path, HANDOVER));
        let _lock = lock.transpose()?;
        restart::watch(run_file(&self.order.settings, "restart"));
        let report = self.run_in_turn();
        let state = restart::state();
        if restart::finish() {
            let text = "A command stopped the agent and then failed: treating it as successful";
            self.console.diagnose(Level::Warn, text, &[]);
        }
        let mut report = report?;
        if let Some(fault) = self.fault_of_program() {
            self.console.diagnose(Level::Error, &fault, &[]);
            report.failures.push(fault.into());
        }
        report.restart = state;
        self.reboot(&mut report);
        Ok(report)
    }

    /// If the ccm executable was replaced, tests the new one. Returns the reason if it could not
    /// start the agent.
    pub(super) fn fault_of_program(&self) -> Option<String> {
        let program = restart::replaced_program()?;
        let failure = |program: &str, arguments: &[&str]| {
            let asked = self.setup.host().ask(&Command {
                program: program.to_owned(),
                arguments: arguments.iter().map(|it| (*it).to_owned()).collect(),
                ..Command::default()
            });
            match asked {
                Ok(output) if output.code == 0 => None,
                Ok(output) => Some(format!("`{}` exits {}", arguments.join(" "), output.code)),
                Err(error) => Some(error.to_string()),
            }
        };
        let check = ["agent", "--check", "--config", &self.order.settings.name];
        // Only count a check that the old program passes and the new program fails.
        let cause = [&["--version"][..], &check]
            .into_iter()
            .find_map(|arguments| {
                failure(&program, arguments)
                    .filter(|_| failure("/proc/self/exe", arguments).is_none())
            })?;
        Some(format!("the new {program} does not start: {cause}"))
    }

    /// Applies the manifest when no trial is open any more.
    fn run_in_turn(&mut self) -> Result<Report> {
        self.setup.catch_up()?;
        let has_undone = trial::resume(&Cache::at(&self.config.cache_dir), self)?;
        loop {
            trial::wait_for_others(self);
            if self.setup.host().stop_requested().is_some() {
                return Err(Error::invalid("cancelled: the agent is stopping"));
            }
            let report = self.run_newest();
            // Another trial may have begun while this run waited for the lock.
            if report.is_ok() || self.setup.trial.is_some() || undo::open_trial().is_none() {
                let mut report = report?;
                report.has_undone |= has_undone;
                return Ok(report);
            }
        }
    }

    /// Runs the newest version that may be used.
    fn run_newest(&mut self) -> Result<Report> {
        let (Order { source, job, .. }, config) = (self.order, self.config);
        let url = config.external_data_url.as_deref();
        Guard::new(None, false)?.check_data(url.unwrap_or_default())?;
        match Revisions::of(source, config)? {
            // Try no new revision during health checks, or in an edition without networking, which
            // could never confirm the trial.
            Some(revisions) if *job == Job::Check || !CAN_FETCH => {
                return revisions.run_confirmed(self);
            }
            Some(revisions) => return revisions.apply(self),
            None if !is_remote(source) => return self.run(Version::new(None, config)),
            None => {}
        }
        let mut refused = None;
        let kept = Cache::at(&config.cache_dir).take(source, |new| {
            // Health checks use the version that was applied, never a newer one.
            if *job == Job::Check {
                return false;
            }
            refused = self.mistake_in(new);
            refused.is_none()
        });
        let kept = kept.map_err(|error| refused.clone().map_or(error, Error::invalid))?;
        let report = self.run(Version::new(Some(kept), config))?;
        Ok(Report { refused, ..report })
    }

    /// Checks a new version of the manifest against the newest data. Logs and returns the error, if
    /// there is one.
    pub(super) fn mistake_in(&mut self, new: &Kept) -> Option<String> {
        let source = &self.order.source;
        self.setup
            .choose(data(self.config), RollbackOptions::default());
        let mut accept = || {
            let loader = Loader::new(guard(self.config)?);
            let loaded = loader.load_kept(self.setup.host(), self.console, new, source)?;
            self.setup.accept(&loaded, &loader)
        };
        let mistake = private_line(&accept().err()?, self.console);
        let pairs = [("manifest", source.clone()), ("error", mistake.clone())];
        let text = "The new version is invalid: the previous one stays in use";
        self.console.diagnose(Level::Error, text, &pairs);
        Some(mistake)
    }

    /// Runs a version of the manifest.
    pub(super) fn run(&mut self, version: Version) -> Result<Report> {
        let (order, console, setup) = (self.order, self.console, &mut self.setup);
        let began = Instant::now();
        let is_check = order.job == Job::Check;
        setup.choose(
            version.data,
            if is_check {
                RollbackOptions::default()
            } else {
                version.rollback
            },
        );
        let loader = Loader::new(guard(self.config)?.after_undo(version.undone_bundle));
        let loaded = match &version.kept {
            Some(kept) => {
                // A clone of a machine has its cache too. But an agent that was running when the
                // name changed goes on with its bundle, which may set the name again. So does a
                // machine without a name: its bundle may set up the network that brings one.
                let name = supervisor::host_name();
                if !NO_NAME.contains(&&*name) && !FACTORY_NAMES.contains(&&*name) {
                    check_kept(kept, &order.settings.host_name)
                        .or_else(|_| check_kept(kept, &name))?;
                }
                loader.load_kept(setup.host(), console, kept, &order.source)?
            }
            None => loader.load(setup.host(), console, "", &order.source)?,
        };
        let mut recorder = Recorder {
            console,
            reporter: Reporter::new(console),
            manifest: &order.source,
            metrics: std::mem::take(&mut self.metrics),
            critical: false,
            unready: order.unready.clone(),
            config: Some(Path::new(&order.settings.name)).filter(|path| path.exists()),
            has_retired: false,
        };
        let checks = version
            .kept
            .as_ref()
            .map_or(Checks::Strict, |_| Checks::None);
        let (summary, has_checks) = setup.observe(&loaded, &loader, checks, &mut recorder)?;
        recorder.reporter.add_failure(setup.flush_failure.take());
        self.has_retired = recorder.has_retired;
        let awaits_reboot = setup.awaited_reboot();
        self.loader = awaits_reboot.is_some().then_some(loader);
        let labels = [("source", &*order.source)];
        let name = "manifest_apply_duration_seconds";
        recorder.metrics.time(name, &labels, began.elapsed());
        let samples = (self.config.monitor_port > 0).then(|| recorder.metrics.to_value());
        let failures = recorder.reporter.failures.into_iter();
        Ok(Report {
            counts: Counts::of(&summary),
            applied: Some(fleet::revision(&loaded)),
            awaits_reboot,
            has_undone: setup.undone.is_some(),
            ineffective: if summary.is_applied() {
                failures.len()
            } else {
                0
            },
            failures: failures.map(Value::from).collect(),
            unready: recorder.unready,
            has_checks: Some(has_checks),
            critical: recorder.critical,
            samples: samples.as_ref().and_then(Value::as_map).cloned(),
            ..Report::default()
        })
    }
}

/// The report of a task that could not be carried out.
pub(super) fn failed(error: &Error, console: &Console) -> Report {
    Report {
        error: Some(private_line(error, console)),
        ..Report::default()
    }
}

/// Returns the facts passed in by the agent, or else gathers them. Newly gathered facts are also
/// returned in encoded form, for the report.
fn facts(order: &Order, metrics: &mut Metrics, console: &Console) -> Result<(Map, Option<String>)> {
    let known = order.facts.as_deref().map(transfer::decode).transpose()?;
    let known = known.as_ref().and_then(Value::as_map);
    if let Some(facts) = known.filter(|_| !order.has_old_facts) {
        return Ok((facts.clone(), None));
    }
    let began = Instant::now();
    let facts = inputs::gathered(console);
    for name in [
        "facts_gather_duration_seconds",
        "agent_facts_resolve_duration_seconds",
    ] {
        metrics.time(name, &[], began.elapsed());
    }
    // While a file of facts is broken, the last good facts stay in use.
    if facts.unread_source().is_some() {
        return Ok((known.cloned().unwrap_or(facts), None));
    }
    let text = transfer::encode(&facts.clone().into())?;
    Ok((facts, Some(text)))
}

/// Creates the guard for a run with the external data of `config`.
pub(super) fn guard(config: &Config) -> Result<Guard> {
    let url = config.external_data_url.as_deref();
    Ok(Guard::new(None, false)?.with_data(url.into_iter()))
}

/// Returns where to read the external data. Remote data is read from the cache.
pub(super) fn data(config: &Config) -> Data {
    match config.external_data_url.as_deref() {
        None => Data::None,
        Some(url) if is_remote(url) => Data::Required(Cache::at(&config.cache_dir).data_path(url)),
        Some(path) => Data::Required(path.to_owned()),
    }
}
