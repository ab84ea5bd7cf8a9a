//! The agent's long-running process, which starts workers as `ccm_core::agent` directs. [`reports`]
//! handles their results, [`requests`] answers clients, and [`fleet`] reports the status.
//! [`restart`] waits for a restart that a run has requested, and [`overdue`] notices work that
//! does not end.

use std::time::{Duration, Instant};

use ccm_core::Result;
use ccm_core::agent::{Action, Agent, Backoff, Config, Event, Origin, Reason, Target, Timing};
use ccm_core::text::Timestamp;
use ccm_core::text::address;
use ccm_core::text::secret::hide_credentials;
use ccm_core::text::time::duration;
use ccm_platform::cache::Cache;
use ccm_platform::supervisor::restart::Notice;
use ccm_platform::supervisor::{
    Listener, Occurrence, Supervisor, TRANSFER, Task, WorkerId, notify,
};
use ccm_platform::{now, random_number};

use super::fetch::Seen;
use super::metrics::Metrics;
use super::order::{Job, Order, Settings};
use super::view::{self, View};
use super::{control, is_remote, prepare, problem_line, run_file, socket};
use crate::console::logger::{Console, Level, Pairs};

mod fleet;
mod overdue;
mod reports;
mod requests;
mod restart;

/// A running agent. It is recreated when the configuration is reloaded.
pub(super) struct Service<'a> {
    settings: Settings,
    config: Config,
    console: &'a Console,
    supervisor: &'a mut Supervisor,
    agent: Agent,
    /// The start of the agent's clock.
    began: Instant,
    started: Timestamp,
    manifests: Vec<Manifest>,
    workers: Vec<Worker>,
    /// The restart schedule of the worker that watches NATS objects for new revisions.
    watcher: Watcher,
    /// The facts of the machine as JSON.
    facts: Option<String>,
    /// Whether the next worker must gather the facts again.
    has_old_facts: bool,
    /// Why the last attempt to fetch the external data failed.
    data_error: Option<String>,
    /// Why the agent is paused.
    paused: Option<String>,
    /// The deadline for an expected restart of the agent.
    restart_by: Option<Instant>,
    reporting: fleet::Reporting,
    metrics: Metrics,
    ending: Option<Ending>,
    /// A reload that waits for the end of a run. Fetches go on meanwhile, since only a newer
    /// revision ends a command that hangs.
    postponed: Option<End>,
}

struct Manifest {
    source: String,
    /// The source without a password, for logs and metrics.
    name: String,
    view: View,
    /// The digest of the newest version in the cache when the present run was started.
    trying: Option<String>,
    /// Whether `ccm agent run` is waiting for the current run.
    is_awaited: bool,
    /// Whether the manifest has changed since its last run began.
    has_changed: bool,
    /// Until this time, a version that was refused is not downloaded again.
    retry_at: Option<Instant>,
    refusals: Backoff,
}

/// A worker and what it does.
struct Worker {
    id: WorkerId,
    work: Work,
    began: Instant,
    /// The reason to show, once the worker has run for too long.
    overdue: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Work {
    Fetch(Target),
    Apply(usize, Reason),
    Check(usize),
    Watch,
    Report,
}

impl Work {
    fn is_run(self) -> bool {
        matches!(self, Self::Apply(..) | Self::Check(_))
    }
}

/// The restart schedule of the worker that watches NATS objects.
struct Watcher {
    /// The indices of the manifests that are NATS objects.
    objects: Vec<usize>,
    due: Option<Instant>,
    failures: Backoff,
}

/// The reason why [`Service::run`] returned.
pub(super) enum End {
    /// The process was asked to end.
    Stopped,
    /// There is a new configuration, with its manifests.
    Reload(Box<(Settings, Config, Vec<String>)>),
}

/// A stop or reload that waits for the workers to end.
struct Ending {
    end: End,
    /// When the workers are killed. Those that survive are later abandoned.
    deadline: Option<Instant>,
    /// Whether the workers are abandoned at the deadline, and not killed.
    gives_up: bool,
}

/// How long workers get to exit when the agent stops. It is short because a service manager kills
/// the agent a few seconds later.
const LAST_STEP: Duration = Duration::from_millis(4300);
/// How long to wait for workers after SIGKILL. A worker that is blocked on an unresponsive file
/// system never exits.
const KILLED: Duration = Duration::from_millis(300);
/// The shortest and longest back-off before objects are watched again.
const WATCH: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(300));
/// The minimum and maximum back-off before a refused version is downloaded again. A retry can
/// succeed if a key, the disk or a proxy has been fixed in the meantime.
const REFUSALS: (Duration, Duration) = (Duration::from_secs(20), Duration::from_secs(6 * 3600));

impl<'a> Service<'a> {
    pub(super) fn new(
        settings: Settings,
        config: Config,
        sources: Vec<String>,
        console: &'a Console,
        supervisor: &'a mut Supervisor,
    ) -> Self {
        if let Err(error) = Cache::open(&config.cache_dir) {
            console.diagnose(Level::Error, &problem_line(&error), &[]);
        }
        let cache = Cache::at(&config.cache_dir);
        let origins = sources.iter().map(|source| match address::scheme(source) {
            _ if !is_remote(source) => (Origin::Local, true),
            Some("obj") => (Origin::Announced, cache.newest(source).is_some()),
            _ => (Origin::Polled, cache.newest(source).is_some()),
        });
        let origins: Vec<(Origin, bool)> = origins.collect();
        let is_object = |(_, (origin, _)): &(usize, &(Origin, bool))| *origin == Origin::Announced;
        let objects = origins.iter().enumerate().filter(is_object);
        let url = config.external_data_url.as_deref();
        let data = url.filter(|url| is_remote(url));
        let timing = Timing {
            interval: config.interval,
            splay: config.splay,
            checks: config.health_check_interval,
            seed: random_number(),
        };
        let manifest = |source| Manifest::new(source, &cache);
        let began = Instant::now();
        let (started, mut metrics) = (now(), Metrics::with_zeros());
        let seconds = u64::try_from(started.seconds).unwrap_or(0);
        metrics.gauge("agent_start_timestamp_seconds", &[], seconds);
        Self {
            agent: Agent::new(
                timing,
                &origins,
                data.map(|url| cache.data(url).is_ok_and(|data| data.is_some())),
                Duration::ZERO,
            )
            .with_poll_interval(config.poll_interval),
            watcher: Watcher {
                objects: objects.map(|(number, _)| number).collect(),
                due: Some(began),
                failures: Backoff::new(WATCH),
            },
            manifests: sources.into_iter().map(manifest).collect(),
            settings,
            config,
            console,
            supervisor,
            began,
            started,
            workers: Vec::new(),
            facts: None,
            has_old_facts: false,
            data_error: None,
            paused: None,
            restart_by: None,
            reporting: fleet::Reporting::new(),
            metrics,
            ending: None,
            postponed: None,
        }
    }

    /// Runs until there is a new configuration or the process was asked to end.
    pub(super) fn run(mut self) -> Result<End> {
        self.announce();
        self.listen();
        self.watch_files();
        self.read_pause();
        notify::send("READY=1");
        let watchdog = notify::watchdog().map(|time| time / 2);
        let mut alive = watchdog.map(|_| Instant::now());
        self.handle(Event::Time);
        loop {
            if let Some(ending) = self.ending.take_if(|_| self.workers.is_empty()) {
                return Ok(ending.end);
            }
            if alive.is_some_and(|alive| alive <= Instant::now()) {
                notify::send(notify::ALIVE);
                alive = watchdog.map(|time| Instant::now() + time);
            }
            self.watch_objects();
            self.find_overdue();
            self.report();
            let occurrence = self.supervisor.next(self.next_time(alive))?;
            self.occurred(occurrence);
        }
    }

    fn log(&self, level: Level, text: &str, pairs: Pairs<'_>) {
        self.console.diagnose(level, text, pairs);
    }

    fn announce(&self) {
        let shown =
            |time: Duration| duration::format(i64::try_from(time.as_nanos()).unwrap_or(i64::MAX));
        let checks = self.config.health_check_interval;
        let pairs = [
            ("interval", shown(self.config.interval)),
            (
                "health_interval",
                checks.map_or_else(|| "off".to_owned(), shown),
            ),
            ("manifests", self.manifests.len().to_string()),
            ("version", env!("CARGO_PKG_VERSION").to_owned()),
        ];
        self.log(Level::Info, "Starting agent", &pairs);
    }

    /// Opens the listeners for metrics and for `ccm agent status`. The agent also works without
    /// them.
    fn listen(&mut self) {
        // Close the old listeners first: they may have the same port.
        self.supervisor.listen(Vec::new());
        let port = self.config.monitor_port;
        let status = socket(&self.settings).map(|file| Listener::file(&file, view::PATH));
        let run = run_file(&self.settings, "run").map(|file| Listener::file(&file, control::RUN));
        let address = self.config.monitor_listen;
        let metrics = (port > 0).then(|| Listener::tcp(address, port, "/metrics"));
        let mut listeners = Vec::new();
        for listener in [run, status, metrics].into_iter().flatten() {
            match listener {
                Ok(listener) => listeners.push(listener),
                Err(error) => self.log(Level::Error, &problem_line(&error), &[]),
            }
        }
        self.supervisor.listen(listeners);
    }

    fn watch_files(&mut self) {
        // A remote source becomes an empty path, for which nothing is watched.
        let local = |source: &str| {
            address::local_path(source)
                .ok()
                .flatten()
                .unwrap_or_default()
        };
        let files = self
            .manifests
            .iter()
            .map(|manifest| local(&manifest.source));
        let files: Vec<String> = files.collect();
        if let Err(error) = self.supervisor.watch(files) {
            let error = error.doing("changed manifests are only noticed at the next scheduled run");
            self.log(Level::Warn, &problem_line(&error), &[]);
        }
    }

    /// Starts the worker that watches objects, if it is due.
    fn watch_objects(&mut self) {
        let is_due = self.watcher.due.is_some_and(|due| due <= Instant::now());
        if !is_due || self.watcher.objects.is_empty() || self.ending.is_some() {
            return;
        }
        self.watcher.due = None;
        let sources = self
            .watcher
            .objects
            .iter()
            .map(|number| &*self.manifests[*number].source);
        let sources = sources.collect::<Vec<_>>().join("\n");
        self.start(Work::Watch, Job::Watch, sources);
    }

    /// The time of the next scheduled action.
    fn next_time(&self, alive: Option<Instant>) -> Option<Instant> {
        let agent = self
            .agent
            .wake()
            .and_then(|wake| self.began.checked_add(wake));
        let watcher = self
            .watcher
            .due
            .filter(|_| !self.watcher.objects.is_empty());
        let ending = self.ending.as_ref();
        let deadline = ending.and_then(|ending| ending.deadline);
        let times = match ending {
            Some(_) => [deadline, alive, None, None, None],
            None => [
                agent,
                watcher,
                alive,
                self.reporting.next(),
                self.restart_by,
            ],
        };
        times.into_iter().flatten().chain(self.next_overdue()).min()
    }

    fn occurred(&mut self, occurrence: Occurrence) {
        match occurrence {
            Occurrence::Time => match &self.ending {
                Some(_) => self.kill_late_workers(),
                None => {
                    self.give_up_restart();
                    self.handle(Event::Time);
                }
            },
            Occurrence::Stop => self.stop(),
            Occurrence::Reload => self.reload(),
            Occurrence::Changed(number) => {
                self.manifests[number].has_changed = true;
                self.handle(Event::Announced(number));
            }
            Occurrence::Line(id, line) => match Notice::parse(&line) {
                Some(notice) => self.follow_notice(notice),
                None => self.object_changed(id, &line),
            },
            Occurrence::Ended(id, ended) => self.ended(id, &ended),
            Occurrence::Asked(asked) => self.answer(asked),
        }
    }

    /// Passes `event` to the state machine and carries out the resulting actions.
    fn handle(&mut self, event: Event) {
        for action in self.agent.handle(event, self.began.elapsed()) {
            self.carry_out(action);
        }
    }

    fn carry_out(&mut self, action: Action) {
        match action {
            Action::Fetch(target @ Target::Data) => {
                let url = self.config.external_data_url.as_deref();
                let url = url.unwrap_or_default().to_owned();
                self.start(Work::Fetch(target), Job::FetchData, url);
            }
            Action::Fetch(target @ Target::Manifest(number)) => {
                let Manifest { source, name, .. } = &self.manifests[number];
                self.metrics
                    .count("agent_manifest_fetch_total", &[("manifest", name)]);
                let source = source.clone();
                self.start(Work::Fetch(target), Job::Fetch, source);
            }
            Action::Apply {
                manifest,
                reason,
                gather,
            } => {
                self.has_old_facts |= gather;
                let applied = &mut self.manifests[manifest];
                applied.has_changed = false;
                applied.trying.clone_from(&applied.view.stored);
                applied.is_awaited = std::mem::take(&mut applied.view.is_requested);
                applied.view.running = Some("apply");
                let Manifest { source, name, .. } = applied;
                if reason == Reason::Repair {
                    let labels = [("manifest", &**name)];
                    self.metrics
                        .count("agent_healthcheck_remediations_total", &labels);
                }
                let source = source.clone();
                self.start(Work::Apply(manifest, reason), Job::Apply, source);
            }
            Action::Check(manifest) => {
                let Manifest { source, view, .. } = &mut self.manifests[manifest];
                view.running = Some("health checks");
                let source = source.clone();
                self.start(Work::Check(manifest), Job::Check, source);
            }
        }
    }

    fn start(&mut self, work: Work, job: Job, source: String) {
        let is_fetch = matches!(work, Work::Fetch(_));
        let order = Order {
            job,
            source,
            settings: self.settings.clone(),
            unready: match work {
                Work::Check(manifest) => self.manifests[manifest].view.unready.clone(),
                Work::Fetch(_) | Work::Apply(..) | Work::Watch | Work::Report => Vec::new(),
            },
            seen: match work {
                Work::Fetch(Target::Manifest(manifest)) => self.manifests[manifest].known(),
                Work::Fetch(Target::Data)
                | Work::Apply(..)
                | Work::Check(_)
                | Work::Watch
                | Work::Report => None,
            },
            facts: self.facts.clone().filter(|_| work.is_run()),
            has_old_facts: self.has_old_facts,
            manifests: (self.manifests.iter())
                .map(|manifest| manifest.source.clone())
                .collect(),
            revision_waits: self.manifests.iter().any(|manifest| manifest.has_changed),
        };
        let started = order.encode().and_then(|input| {
            self.supervisor.start(&Task {
                arguments: &["agent", "work"],
                input: &input,
                temporary: is_fetch.then_some(&*self.config.cache_dir),
                limit: (work == Work::Report).then_some(TRANSFER),
                by_line: work == Work::Watch,
            })
        });
        let began = Instant::now();
        match started {
            Ok(id) => self.workers.push(Worker {
                id,
                work,
                began,
                overdue: None,
            }),
            Err(error) => self.finished(work, began, Err(error)),
        }
    }

    fn is_stopping(&self) -> bool {
        matches!(
            self.ending,
            Some(Ending {
                end: End::Stopped,
                ..
            })
        )
    }

    /// Stops the agent once all workers have finished their current step.
    fn stop(&mut self) {
        let again = self.is_stopping();
        self.postponed = None;
        self.end(
            End::Stopped,
            Some(if again { Duration::ZERO } else { LAST_STEP }),
        );
        notify::send("STOPPING=1");
        self.log(Level::Info, "Stopping agent", &[]);
    }

    /// Reads the configuration again. A wrong configuration is reported, and the old one stays in
    /// use.
    fn reload(&mut self) {
        if self.is_stopping() {
            return;
        }
        let Settings {
            name,
            context,
            level,
            state,
            former_names,
            ..
        } = self.settings.clone();
        let settings = Settings::load(&name, context, level);
        let prepared = settings.and_then(|settings| {
            let settings = Settings {
                state,
                former_names,
                ..settings
            };
            let (config, sources) = prepare(&settings, self.console)?;
            Ok(Box::new((settings, config, sources)))
        });
        match prepared {
            Ok(next) if next.1.cache_dir != self.config.cache_dir => {
                self.log(
                    Level::Error,
                    "Restart the agent to use the new `cache_dir`",
                    &[],
                );
            }
            Ok(next) => {
                self.log(
                    Level::Info,
                    "Using the new configuration",
                    &[("config", name)],
                );
                self.postponed = Some(End::Reload(next));
                self.reload_when_idle();
            }
            Err(error) => {
                let pairs = [("error", problem_line(&error))];
                self.log(Level::Error, "The old configuration stays in use", &pairs);
            }
        }
    }

    /// Begins the postponed reload, unless a run or a round of health checks is in progress.
    fn reload_when_idle(&mut self) {
        let is_busy = self.workers.iter().any(|worker| worker.work.is_run());
        if let Some(reload) = self.postponed.take_if(|_| !is_busy) {
            self.end(reload, None);
        }
    }

    /// Begins a stop or reload. No new workers are started, and those that change this machine may
    /// finish, within `patience` if it is set.
    fn end(&mut self, end: End, patience: Option<Duration>) {
        self.handle(Event::Stop);
        for worker in &self.workers {
            match worker.work {
                Work::Fetch(_) | Work::Watch | Work::Report => self.supervisor.kill(worker.id),
                Work::Apply(..) | Work::Check(_) => self.supervisor.end(worker.id),
            }
        }
        self.ending = Some(Ending {
            end,
            deadline: patience.map(|patience| Instant::now() + patience),
            gives_up: false,
        });
    }

    fn kill_late_workers(&mut self) {
        let now = Instant::now();
        let Some(ending) = &mut self.ending else {
            return;
        };
        if ending.deadline.is_none_or(|deadline| deadline > now) {
            return;
        }
        if ending.gives_up {
            self.workers.clear();
        }
        for worker in &self.workers {
            self.supervisor.kill(worker.id);
        }
        ending.gives_up = true;
        ending.deadline = Some(now + KILLED);
    }
}

impl Manifest {
    fn new(source: String, cache: &Cache) -> Self {
        let mut view = View::default();
        if is_remote(&source) {
            view.stored = cache.newest(&source).map(|kept| kept.digest);
            view.applied = cache.current(&source).map(|kept| kept.digest);
        }
        Self {
            name: hide_credentials(&source).into_owned(),
            has_changed: view.stored != view.applied,
            view,
            source,
            trying: None,
            is_awaited: false,
            retry_at: None,
            refusals: Backoff::new(REFUSALS),
        }
    }

    /// The revision that the next fetch need not download again.
    fn known(&self) -> Option<Seen> {
        let is_waiting = self.retry_at.is_some_and(|time| Instant::now() < time);
        let is_known = |seen: &Seen| seen.refusal.is_none() || seen.is_final || is_waiting;
        self.view.seen.clone().filter(is_known)
    }

    /// Notes what a fetch has found on the server. `began` is the start of that fetch.
    fn saw(&mut self, seen: &Seen, began: Instant) {
        if self.view.seen.as_ref() != Some(seen) {
            self.refusals.succeeded();
            self.retry_at = None;
        }
        if seen.refusal.is_none() {
            self.view.stored.clone_from(&seen.revision.digest);
        } else if self.retry_at.is_none_or(|time| time <= began) {
            self.refusals.failed(random_number());
            self.retry_at = Instant::now().checked_add(self.refusals.wait());
        }
        self.view.seen = Some(seen.clone());
    }
}
