//! Runs a manifest, from the flags to the exit code. `ccm apply`, `ccm ensure` and `ccm mesh apply`
//! use it.

pub(crate) mod applied;
pub(crate) mod boot;
pub(crate) mod environment;
pub(crate) mod fleet;
pub(crate) mod guard;
pub(crate) mod inputs;
pub(crate) mod load;
pub(crate) mod lock;
pub(crate) mod misleading;
pub(crate) mod options;
pub(crate) mod parts;
pub(crate) mod reboot;
pub(crate) mod register;
pub(crate) mod remount;
pub(crate) mod report;
pub(crate) mod root;
pub(crate) mod sample;
pub(crate) mod secrets;
pub(crate) mod site;
mod table;
mod tense;
pub(crate) mod trace;
pub(crate) mod undo;

use std::cell::Cell;
use std::sync::Arc;
use std::time::Duration;

use ccm_core::engine::check::Check;
use ccm_core::engine::reboot::Reboot;
use ccm_core::engine::{self, Loaded, Mode, Observer, Plan, Run, Session, Stage, Summary, retire};
use ccm_core::error::Kind;
use ccm_core::host::{Host, Processes, Stop};
use ccm_core::manifest::Unknown;
use ccm_core::remote::MAY_CHANGE;
use ccm_core::span::Source;
use ccm_core::value::NameSet;
use ccm_core::{Error, Result};
use ccm_platform::lock::{RunLock, run_directory};
use ccm_platform::order::Deferral;
use ccm_platform::remote::received;
use ccm_platform::root::outside;
use ccm_platform::{Linux, state, trusted};

use self::applied::Outcome;
use self::load::Loader;
use self::options::Options;
use self::register::Registrar;
use self::report::{Reporter, describe_levels, describe_plan};
use self::trace::Traced;
use crate::console::logger::{Console, Level};
use crate::console::problem;

/// The bit of the exit code for a run that has failed.
const FAILED: u8 = 4;

/// What to do about the unknown keys of a manifest.
pub(crate) fn unknown_keys() -> Unknown {
    match ccm_platform::environment::NO_SCHEMA_VALIDATION
        .value()
        .as_deref()
    {
        Some("1") => Unknown::Warn,
        _ => Unknown::Refuse,
    }
}

/// Which checks can stop a run before its first change. Without them, an error fails only its
/// resource.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Checks {
    All,
    /// Only that of `strict`: an agent has no older version of a local manifest to go on with.
    Strict,
    /// The agent has checked this version when it accepted it.
    None,
}

/// Everything that is needed to run manifests.
pub(crate) struct Setup<'a> {
    options: Options,
    console: &'a Console,
    host: Linux,
    /// How [`Setup::apply`] has ended.
    pub(crate) outcome: fleet::Outcome,
    /// Set while the run keeps a journal.
    open_journal: Option<undo::OpenJournal>,
    /// The number of the run, if it has ended as a trial that waits for its confirmation.
    pub(crate) trial: Option<u64>,
    /// The number of the run, if it was undone at its end.
    pub(crate) undone: Option<u64>,
    /// Why the changes of the run may not be on the disk, without private values.
    pub(crate) flush_failure: Option<String>,
    /// Set if the run has stopped for a reboot.
    reboot: Option<reboot::Due>,
}

impl<'a> Setup<'a> {
    /// Checks the flags and watches signals. Nothing is read or changed yet.
    pub(crate) fn new(options: Options, console: &'a Console) -> Result<Self> {
        if options.noop && options.monitor_only {
            return Err(Error::invalid(
                "--noop and --monitor-only cannot be used together",
            ));
        }
        remount::allow(&options.remount)?;
        console.choose(options.format);
        let lines = console.clone();
        let machine = Linux::new()
            .with_private(console.private.shared())
            .with_nats_context(options.context.clone())
            .with_registry(options.registration.clone());
        let mut host = machine.streaming_to(move |text, deadline| {
            let write = || text.split('\n').for_each(|line| lines.output(line));
            lines.out.until(deadline, write);
        });
        if !options.sync {
            host = host.without_sync();
        }
        host.watch_signals()?;
        console.follow(&host);
        let setup = Self {
            options,
            console,
            host,
            outcome: fleet::Outcome::default(),
            open_journal: None,
            trial: None,
            undone: None,
            flush_failure: None,
            reboot: None,
        };
        setup.check_undo().map(|()| setup)
    }

    /// Finalizes a command's result. If it failed after a signal, prints the error and returns the
    /// signal's exit code.
    pub(crate) fn end(&self, result: Result<u8>) -> Result<u8> {
        match (result, self.host.stop_requested()) {
            (Err(error), stop @ Some(_)) => {
                problem::show(self.console, &error);
                Ok(Summary::default().exit_code(false, stop))
            }
            (result, _) => result,
        }
    }

    /// Sets the time limits for commands in an unattended run. See [`Linux::unattended`].
    pub(crate) fn unattended(mut self, question_limit: Duration, last_step: Duration) -> Self {
        self.host = self.host.unattended(question_limit, last_step);
        self
    }

    /// See [`Linux::make_way_after`].
    pub(crate) fn make_way_after(&mut self, time: Duration, revision_waits: Box<dyn Fn() -> bool>) {
        self.host.make_way_after(time, revision_waits);
    }

    /// Sets the data source and the rollback options. The agent calls this after it has chosen a
    /// revision.
    pub(crate) fn choose(&mut self, data: options::Data, rollback: undo::RollbackOptions) {
        self.options.hiera = vec![data];
        self.options.undo = rollback;
    }

    /// Takes the run lock, and finishes any trial whose watcher process has died.
    pub(crate) fn recover(&self) -> Result<()> {
        let _lock = lock::take(&self.options, &self.host, self.console)?;
        undo::recover(self.console)
    }

    pub(crate) fn host(&self) -> &Linux {
        &self.host
    }

    /// Collects the settings, facts and external data for a run of `loaded` and its child
    /// manifests.
    fn run(&self, loaded: &Loaded) -> Result<Run> {
        parts::require_for_manifest(loaded, &self.host)?;
        let options = &self.options;
        let (facts, supplied) = inputs::facts_and_supplied(options, &self.host, self.console)?;
        let may_retire = retire::may_retire(&loaded.source);
        let vanished = if may_retire {
            misleading::vanished_facts(&facts, &self.host)
        } else {
            Vec::new()
        };
        let node = options.node.as_deref();
        let facts = misleading::track_facts(facts, &supplied, &vanished, node, &self.host);
        let environ = outside(|| inputs::environ(options.read_env, self.console))?;
        let environ = if may_retire {
            misleading::track_variables(environ, &self.host)
        } else {
            environ
        };
        let (host, console) = (&self.host, self.console);
        let mut data = secrets::load_all(loaded, host, console)?;
        let secrets = data.len();
        let overlay = outside(|| {
            data.extend(inputs::overlay_sources(&options.hiera, host, console)?);
            inputs::resolve_overlay(&data, secrets, &facts, &environ, host, console)
        })?;
        let overlay = inputs::with_misspelt_keys(overlay, &data, loaded, host);
        if let Some(overlay) = &overlay {
            describe_levels(self.console, &overlay.levels);
        }
        Ok(Run {
            mode: Mode {
                noop: options.noop,
                noop_guards: options.noop_guards,
                health_only: options.monitor_only,
                diff: options.diff,
            },
            environ,
            overlay: overlay.map(Arc::new),
            unknown: unknown_keys(),
            ..Run::new(&loaded.identity, facts)
        })
    }

    /// Reads a manifest and all its resources. With a `loader`, a strict manifest is checked first.
    fn plan(
        &self,
        loaded: &Loaded,
        run: &Run,
        session: &Session,
        loader: Option<&Loader>,
    ) -> Result<Plan> {
        let plan = Plan::read(loaded, run, &self.host, session);
        if let (Some(loader), Ok(plan)) = (loader, &plan)
            && plan.is_strict()
        {
            let load = |directory: &str, name: &str| self.load_child(loader, directory, name);
            let errors = Check::before_run(loaded, Some(plan), run, &self.host, &load).into_iter();
            self.refuse(errors.map(|error| error.doing("strict")).collect())?;
        }
        if let Some(overlay) = &run.overlay {
            let warnings = overlay.warnings.iter().filter(|slip| !slip.is_fatal());
            problem::warn_unless_allowed(self.console, warnings, &loaded.source);
        }
        let plan = plan.map_err(|error| match loader {
            Some(loader) => self.suggest_check(error, loaded, run, loader),
            None => error,
        })?;
        let mut shown = NameSet::default();
        for warning in &plan.warnings {
            if loader.is_some() {
                warning.tolerate(plan.is_strict())?;
            }
            if shown.insert(warning.to_string().into()) {
                problem::warn(self.console, warning);
            }
        }
        describe_plan(self.console, loaded.source.name(), &plan);
        Ok(plan)
    }

    /// Adds to the first mistake of a manifest that a check finds more.
    #[cold]
    fn suggest_check(&self, error: Error, loaded: &Loaded, run: &Run, loader: &Loader) -> Error {
        let load = |directory: &str, name: &str| self.load_child(loader, directory, name);
        let count = || Check::before_run(loaded, None, run, &self.host, &load).len();
        match error.kind() {
            Kind::Invalid(_) | Kind::Expr(_) | Kind::Render(_) if count() > 1 => {
                error.with_hint("`ccm check` lists more mistakes")
            }
            _ => error,
        }
    }

    /// Loads the manifest of an `apply`.
    fn load_child(&self, loader: &Loader, directory: &str, name: &str) -> Result<Loaded> {
        loader.load_child(&self.host, self.console, directory, name)
    }

    /// Fails with the last of some errors, after showing the others.
    fn refuse(&self, mut errors: Vec<Error>) -> Result<()> {
        let last = errors.pop();
        for error in errors {
            problem::report(self.console, Level::Error, &error);
        }
        last.map_or(Ok(()), Err)
    }

    /// Fails if the site's own files have an error that would change what a resource does.
    fn check(
        &mut self,
        plan: &Plan,
        run: &Run,
        loader: &Loader,
        session: &mut Session,
    ) -> Result<()> {
        let (host, mut events) = (self.host.companion(), Vec::new());
        let load =
            |directory: &str, name: &str| loader.load_child(&host, self.console, directory, name);
        let stage = Stage {
            load: &load,
            ..Stage::new(&mut self.host, session, &mut events)
        };
        let errors = stage.check(plan, run);
        self.refuse(errors)
    }

    /// Checks a manifest as before a run, for an agent that has yet to accept it.
    pub(crate) fn accept(&mut self, loaded: &Loaded, loader: &Loader) -> Result<()> {
        let (run, mut session) = (self.run(loaded)?, Session::memory(&self.host));
        let plan = self.plan(loaded, &run, &session, Some(loader))?;
        self.check(&plan, &run, loader, &mut session)
    }

    /// Reads a manifest without running it, for `--render`.
    pub(crate) fn render(&self, loaded: &Loaded) -> Result<Plan> {
        let run = self.run(loaded)?;
        let plan = self.plan(loaded, &run, &Session::memory(&self.host), None)?;
        let mut shown = NameSet::default();
        for slip in plan.slips(&self.host) {
            if shown.insert(slip.to_string().into()) {
                problem::warn(self.console, &slip);
            }
        }
        Ok(plan.with_registrations(&self.host))
    }

    /// Runs a manifest that was loaded.
    pub(crate) fn apply(
        &mut self,
        loaded: &Loaded,
        loader: &Loader,
        has_summary: bool,
    ) -> Result<u8> {
        self.leave_ram();
        let mut session = self.session();
        session.allow_reboots(reboot::options(None));
        let (run, plan, lock) = self.prepare(loaded, loader, Checks::All, &mut session)?;
        let mut reporter = Reporter::new(self.console);
        reporter.open(loaded.source.name(), &plan, run.mode);
        let (summary, reboot) = self.perform_in_order(&plan, &run, loader, session, &mut reporter);
        reporter.add_failure(self.flush_failure.take());
        let is_finished = summary.errors == 0 && reboot.is_none();
        if let Some(message) = plan.post_message.as_ref().filter(|_| is_finished) {
            self.console.remark(&format!("{message}\n"));
        }
        let stop = self.host.stop_requested();
        if has_summary {
            reporter.summarise(&summary, stop.is_some(), reboot.is_some());
        }
        problem::suggest_sudo(self.console, &reporter.failures);
        let is_uncertain = reporter.is_uncertain();
        self.outcome = fleet::Outcome::new(&summary, stop, reporter.failures);
        // Skip dropping each resource: the process exits soon, which frees the memory faster.
        std::mem::forget(plan);
        let has_remote_terminal =
            received::request().is_some_and(|request| request.terminal.columns.is_some());
        let code = self.end_run(&summary, stop, reboot.is_some(), loader);
        self.keep_reboot(reboot.filter(|_| stop.is_none()), &summary, lock);
        Ok(match code {
            2 if is_uncertain && has_remote_terminal => MAY_CHANGE,
            code => code,
        })
    }

    /// Finishes a run after its last resource, and returns the exit code. The caller must hold the
    /// run lock.
    fn end_run(
        &mut self,
        summary: &Summary,
        stop: Option<Stop>,
        has_reboot: bool,
        loader: &Loader,
    ) -> u8 {
        self.end_undo(summary);
        if loader.guard.has_begun() {
            self.record_bundles(summary, has_reboot, loader);
        }
        let mut code = summary.exit_code(self.options.detailed, stop);
        if self.undone.is_some() && summary.exit_code(false, stop) == 0 {
            code |= FAILED;
        }
        if self.options.changes() {
            boot::hand_over(self.console);
            if !remount::end_run(self.console) && stop.is_none() {
                code |= FAILED;
            }
        }
        code
    }

    fn record_bundles(&mut self, summary: &Summary, has_reboot: bool, loader: &Loader) {
        let outcome = if self.undone.is_some() {
            Outcome::Undone
        } else if summary.exit_code(false, None) != 0 {
            Outcome::Failed
        } else if has_reboot || self.host.stop_requested().is_some() {
            Outcome::Unfinished
        } else if self.options.select.is_empty() {
            Outcome::Applied
        } else {
            Outcome::Partial
        };
        // Commands do not flush their files, and the record must not reach the disk before them.
        if summary.changed > 0 && self.options.sync {
            state::sync_disks();
        }
        (loader.guard).end(outcome, summary.changed > 0, &mut self.host, self.console);
    }

    /// Migrates any state that an earlier version of ccm stored in RAM.
    fn leave_ram(&self) {
        if self.options.changes()
            && let Err(error) = state::leave_ram()
        {
            problem::warn(self.console, &error);
        }
    }

    /// Creates a session in memory, with the refreshes that earlier runs have left pending.
    fn session(&self) -> Session {
        let session = Session::memory(&self.host);
        let Some(state) = trusted::state() else {
            return session;
        };
        let session = session.with_pending_refreshes(&format!("{state}/pending"));
        // Use no fallback directory with `--root`, where the run directory does not outlive this
        // run.
        match run_directory().filter(|_| !self.host.is_offline()) {
            Some(run) => session.with_spare_directory(&format!("{run}/ccm-pending")),
            None => session,
        }
    }

    /// Runs the manifest that `ccm ensure` generated. If `store` is given, the events are saved in
    /// that session directory. Its earlier events are read only if the manifest `names_others`.
    pub(crate) fn ensure(
        &mut self,
        manifest: String,
        store: Option<&str>,
        names_others: bool,
        observer: &mut dyn Observer,
    ) -> Result<u8> {
        self.leave_ram();
        let mut session = match store {
            None => Session::memory(&self.host),
            Some(path) => {
                let path = ccm_platform::root::share_session(path)?;
                let (session, warnings) = Session::open(&path, names_others, &self.host)?;
                session.check_writable(&mut self.host)?;
                for warning in &warnings {
                    problem::warn(self.console, warning);
                }
                session
            }
        };
        let loaded = Loaded {
            source: Source::internal(manifest),
            directory: ccm_platform::root::share_directory("")?,
            unpacked: false,
            identity: String::new(),
            digest: None,
        };
        let loader = Loader::default();
        let (run, plan, _lock) = self.prepare(&loaded, &loader, Checks::All, &mut session)?;
        let (summary, _) = self.perform(&plan, &run, &loader, session, observer);
        Ok(self.end_run(&summary, self.host.stop_requested(), false, &loader))
    }

    /// Runs a manifest for the agent, reporting events to `observer`. Returns the summary, and
    /// whether the manifest has health checks or applies a child manifest that might have them.
    pub(crate) fn observe(
        &mut self,
        loaded: &Loaded,
        loader: &Loader,
        checks: Checks,
        observer: &mut dyn Observer,
    ) -> Result<(Summary, bool)> {
        let mut session = self.session();
        session.allow_reboots(reboot::options(Some(fleet::revision(loaded))));
        let (run, plan, lock) = self.prepare(loaded, loader, checks, &mut session)?;
        let has_checks = plan.resources.iter().any(|resource| {
            !resource.common.health_checks.is_empty() || resource.kind.name == "apply"
        });
        let (summary, reboot) = self.perform_in_order(&plan, &run, loader, session, observer);
        self.end_run(&summary, None, reboot.is_some(), loader);
        self.keep_reboot(reboot, &summary, lock);
        Ok((summary, has_checks))
    }

    /// Reads the plan, takes the run lock and prepares the undo. The caller must hold the returned
    /// lock until the run ends.
    fn prepare(
        &mut self,
        loaded: &Loaded,
        loader: &Loader,
        checks: Checks,
        session: &mut Session,
    ) -> Result<(Run, Plan, Option<RunLock>)> {
        let run = self.run(loaded)?;
        if let Some(facts) = run.facts.as_map() {
            session.set_own_facts(misleading::own_facts(facts));
            if let Some(origin) = loader.mesh_origin.borrow().clone() {
                session.set_mesh_origin(origin);
            }
        }
        let checks = if run.mode.health_only {
            Checks::None
        } else {
            checks
        };
        let checking = (checks != Checks::None).then_some(loader);
        let plan = self.plan(loaded, &run, session, checking)?;
        let lock = lock::take(&self.options, &self.host, self.console)?;
        if self.options.changes()
            && let Err(error) = self.host.recover()
        {
            problem::warn(self.console, &error);
        }
        // The run keeps the results of the check, so no other run may come between the two.
        if checks == Checks::All {
            self.check(&plan, &run, loader, session)?;
        }
        if self.options.show_private {
            session.show_private();
        }
        self.select(&plan, &run, loader, session)?;
        self.begin_undo((&plan, &run), loader, session, lock.as_ref())?;
        if self.options.changes() {
            loader.guard.record(
                &loaded.identity,
                plan.allowed(),
                &mut self.host,
                self.console,
            )?;
        }
        Ok((run, plan, lock))
    }

    /// Limits the run to what `--select` names.
    fn select(
        &mut self,
        plan: &Plan,
        run: &Run,
        loader: &Loader,
        session: &mut Session,
    ) -> Result<()> {
        if self.options.select.is_empty() {
            return Ok(());
        }
        let (host, mut events) = (self.host.companion(), Vec::new());
        let load = |directory: &str, name: &str| loader.load(&host, self.console, directory, name);
        let mut stage = Stage {
            load: &load,
            ..Stage::new(&mut self.host, session, &mut events)
        };
        stage.select(&self.options.select, plan, run)
    }

    /// As [`Setup::perform`], but an event may be reported before its change is on the disk. That
    /// does not suit `ccm ensure`, whose event is its result.
    fn perform_in_order(
        &mut self,
        plan: &Plan,
        run: &Run,
        loader: &Loader,
        session: Session,
        observer: &mut dyn Observer,
    ) -> (Summary, Option<Reboot>) {
        let deferral = (self.options.sync && run.mode.changes()).then(Deferral::for_run);
        let (mut summary, reboot) = self.perform(plan, run, loader, session, observer);
        let failure = deferral.and_then(|deferral| deferral.end().err());
        self.flush_failure = failure.as_ref().map(|it| self.console.private.message(it));
        if let Some(error) = failure {
            problem::report(self.console, Level::Error, &error);
            summary.failed += 1;
            summary.errors += 1;
        }
        (summary, reboot)
    }

    /// Runs all resources of a plan, or those up to a reboot.
    fn perform(
        &mut self,
        plan: &Plan,
        run: &Run,
        loader: &Loader,
        mut session: Session,
        observer: &mut dyn Observer,
    ) -> (Summary, Option<Reboot>) {
        self.run_steps(plan, run, loader, &mut session, observer);
        let warn = &|lint, text: &str| {
            if let Some(text) = plan.allowed().warning(lint, text) {
                self.console.diagnose(Level::Warn, &text, &[]);
            }
        };
        misleading::warn_of_old_name(&run.facts, &session, warn);
        self.find_unread(&session);
        let reboot = session.take_reboot();
        let summary = session.finish(&self.host);
        if run.mode.changes() {
            if self.host.is_offline() && summary.changed + summary.failed > 0 {
                root::request_labels(&mut self.host, self.console);
            }
            if let Some(warning) = self.host.take_label_warning() {
                problem::warn(self.console, &warning);
            }
            // Ignore an error: without this record, the next run only downloads more.
            let _ = self.host.remember_servers();
            if let Err(error) = state::keep_over_upgrades(&mut self.host) {
                problem::warn(self.console, &error);
            }
        }
        (summary, reboot)
    }

    /// Sets up the engine's callbacks, and applies the resources in order.
    fn run_steps(
        &mut self,
        plan: &Plan,
        run: &Run,
        loader: &Loader,
        session: &mut Session,
        observer: &mut dyn Observer,
    ) {
        let host = self.host.companion();
        let console = self.console;
        let load = |directory: &str, name: &str| loader.load_child(&host, console, directory, name);
        let begin = |identity: &str| {
            let guard = &loader.guard;
            guard.record(
                identity,
                plan.allowed(),
                &mut host.companion(),
                self.console,
            )
        };
        let registrar = Registrar {
            destination: self.options.destination,
            host: &host,
            console: self.console,
            has_warned: Cell::default(),
        };
        let mut traced;
        let machine: &mut dyn Host = if self.console.shows(Level::Info) {
            traced = Traced::new(&mut self.host, self.console);
            &mut traced
        } else {
            &mut self.host
        };
        let mut stage = Stage {
            load: &load,
            begin: &begin,
            register: &|entry| registrar.publish(entry),
            ..Stage::new(machine, session, observer)
        };
        engine::apply(plan, run, &mut stage);
    }
}
