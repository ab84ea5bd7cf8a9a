//! Finds out whether the agent could start again, and could fetch, verify and decrypt its next
//! revision.
//!
//! A running agent hides most faults in its own files: it has read its configuration, and its
//! program is in memory. So a trial goes through the steps of a fresh start twice, with the files
//! on the disk. Each step that has worked before the run must work after it.
//!
//! The names of the steps are stored with the trial, and the next agent may be a later release. So
//! a name must keep its meaning.

use std::path::Path;
use std::time::Duration;

use ccm_core::agent::Config;
use ccm_core::host::{Command, Files, Processes};
use ccm_core::resource::hostname;
use ccm_core::text::address::is_remote;
use ccm_core::text::secret::hide_credentials;
use ccm_core::value::Map;
use ccm_core::{Error, Result};
use ccm_platform::cache::{Cache, Kept, short_name};
use ccm_platform::facts::{Lazy, files};
use ccm_platform::journal::Run;
use ccm_platform::source::encrypted::{load_overlay, own_identity};
use ccm_platform::{Linux, source, supervisor, trusted};

use super::decide::patience;
use super::notes::{OPEN, Open, Undone};
use crate::agent::control::PAUSED;
use crate::agent::work::{NO_NAME, Worker, context};
use crate::agent::{CAN_FETCH, Settings, evaluate, fetch, is_bundle};
use crate::console::logger::{Console, Level};
use crate::run::environment::absolute;
use crate::run::guard::{Guard, check_kept};
use crate::run::load::Loader;
use crate::run::undo::record::{HOST_NAME, Record};
use crate::run::{inputs, secrets, undo};

/// Returns the names of the steps that work now, before the run of the revision `tried`.
pub(super) fn working_steps(open: &Open, tried: Option<Kept>, worker: &Worker<'_>) -> Vec<String> {
    let mut start = FreshStart::new(open, tried, worker, None);
    // An agent without a configuration was retired earlier, and is not meant to start again.
    if CAN_FETCH && has_config(worker) {
        // No step fails before the run.
        let _ = start.all_steps();
    }
    start.working
}

/// Repeats the steps that have worked before run `number`.
///
/// # Errors
/// The error of the first step that does not work any more.
pub(super) fn check(
    open: &Open,
    tried: Option<Kept>,
    number: u64,
    worker: &Worker<'_>,
) -> Result<()> {
    if !CAN_FETCH || open.steps.is_empty() || (worker.has_retired && !has_config(worker)) {
        return Ok(());
    }
    let mut start = FreshStart::new(open, tried, worker, Some(&open.steps));
    let checked = start.check_state(number).and_then(|()| start.all_steps());
    checked.map_err(|error| error.doing("the agent would not get its next revision"))
}

/// Whether run `number` has replaced the host name that the agent's addresses were made from, and
/// [`check`] has tested the new name. After a change by somebody else, it may have tested nothing.
pub(super) fn has_renamed(open: &Open, number: u64, worker: &Worker<'_>) -> bool {
    let old = &worker.order.settings.host_name;
    let record = Run::find(number).and_then(|run| Record::read(run).ok());
    *old != supervisor::host_name()
        && record.is_some_and(|record| record.header(HOST_NAME) == *old)
        && !open.steps.is_empty()
        && has_config(worker)
}

/// Whether the machine has a new host name, which leads to other manifests that all exist.
pub(crate) fn has_new_addresses(worker: &Worker<'_>) -> bool {
    let (settings, name) = (&worker.order.settings, supervisor::host_name());
    // An agent with trials takes only a name that one has tested. An undo may take a name back.
    let has_trials = worker.config.confirm_within.is_some() || undo::open_trial().is_some();
    if settings.host_name == name || NO_NAME.contains(&&*name) || has_trials {
        return false;
    }
    let Some(config) = stored_config(settings) else {
        return false;
    };
    let sources = |name: &str| evaluate(&config, &|| facts(name));
    let (Ok(old), Ok(new)) = (sources(&settings.host_name), sources(&name)) else {
        return false;
    };
    let host = worker.setup.host().companion();
    let host = host.with_nats_context(context(&config));
    let is_offered = |address: &String| {
        source::answers(&host, address, ANSWER_TIMEOUT)
            && source::is_offered(&host, address, None).is_ok_and(|is_offered| is_offered)
    };
    let exists = |source: &String| {
        if is_remote(source) {
            CAN_FETCH && fetch::addresses(source, &name).iter().any(is_offered)
        } else {
            Path::new(source).exists()
        }
    };
    old != new && (new.iter()).all(|source| old.contains(source) || exists(source))
}

/// One pass through the steps.
struct FreshStart<'a> {
    open: &'a Open,
    /// The manifest on trial, unless it is a local file.
    tried: Option<Kept>,
    worker: &'a Worker<'a>,
    /// A console without warnings, which would be repeated by each pass.
    quiet: Console,
    /// The steps that must work; `None` before the run.
    required: Option<&'a [String]>,
    working: Vec<String>,
}

impl<'a> FreshStart<'a> {
    fn new(
        open: &'a Open,
        tried: Option<Kept>,
        worker: &'a Worker<'a>,
        required: Option<&'a [String]>,
    ) -> Self {
        let mut quiet = worker.console.clone();
        quiet.verbosity.diagnostic = Level::Error;
        Self {
            open,
            tried,
            worker,
            quiet,
            required,
            working: Vec::new(),
        }
    }

    /// Before the run, notes whether a step works. After the run, fails if it has stopped working.
    fn step(&mut self, name: &str, test: &dyn Fn(&Self) -> Result<()>) -> Result<()> {
        if self.has_worked(name) {
            return test(self);
        }
        if self.required.is_none() && test(self).is_ok() {
            self.working.push(name.to_owned());
        }
        Ok(())
    }

    /// Whether the run is over, and the step has worked before it.
    fn has_worked(&self, name: &str) -> bool {
        let required = self.required.unwrap_or_default();
        required.iter().any(|step| step == name)
    }

    fn all_steps(&mut self) -> Result<()> {
        let settings = &self.worker.order.settings;
        let mut check = vec!["agent", "--check", "--config", &settings.name];
        if let Some(context) = &settings.context {
            check.extend(["--context", context]);
        }
        self.step("program", &|start| start.run_program(&["--version"]))?;
        self.step("start", &|start| start.run_program(&check))?;
        // The remaining steps also count if the file was broken before, or is for a later release.
        let stored = stored_config(settings);
        let config = stored.as_ref().unwrap_or(self.worker.config);
        let host = self.worker.setup.host().companion();
        let host = host.with_nats_context(context(config));
        self.step("policy", &|_| Guard::new(None, false).map(drop))?;
        self.step("undo", &Self::check_journal)?;
        self.step("cache", &|start| start.check_cache(config))?;
        self.step("facts", &|_| check_facts())?;
        self.step("data", &|start| start.check_data(config, &host))?;
        self.step("identity", &|_| check_identity(&host))?;
        let name = supervisor::host_name();
        let sources = evaluate(config, &|| facts(&name));
        let sources = sources.unwrap_or_else(|_| vec![self.open.source.clone()]);
        self.key_steps(&sources, &host)?;
        if self.tried.is_some() || sources.contains(&self.open.source) {
            self.step("secrets", &|start| start.check_secrets(&host))?;
        }
        // A restart finds the kernel's name, and a reboot the stored one.
        self.fetch_steps("restart", &name, config, &host)?;
        let stored = hostname::at_boot(&host).filter(|name| !NO_NAME.contains(&&**name));
        if stored.is_some() {
            self.step("stored name", &|_| Ok(()))?;
        }
        // A machine that had no stored name gets its name from elsewhere, such as DHCP.
        let unstored = if self.has_worked("stored name") {
            "localhost"
        } else {
            &name
        };
        self.fetch_steps(
            "reboot",
            stored.as_deref().unwrap_or(unstored),
            config,
            &host,
        )
    }

    /// Runs the program as the init system has named it, which may be a symlink.
    fn run_program(&self, arguments: &[&str]) -> Result<()> {
        let word = std::env::args_os().next().unwrap_or_default();
        let word = word.to_string_lossy();
        let variable = |(name, value): (std::ffi::OsString, std::ffi::OsString)| {
            Some(format!("{}={}", name.to_str()?, value.to_str()?))
        };
        let output = self.worker.setup.host().ask(&Command {
            program: if word.contains('/') {
                absolute(&word)?
            } else {
                word.to_string()
            },
            arguments: arguments.iter().map(ToString::to_string).collect(),
            environment: std::env::vars_os().filter_map(variable).collect(),
            directory: ccm_platform::environment::working_directory().ok(),
            ..Command::default()
        })?;
        if output.code == 0 && !output.stdout.is_empty() {
            return Ok(());
        }
        let said = String::from_utf8_lossy(&output.stderr);
        let reason = said
            .lines()
            .find_map(|line| line.strip_prefix("ccm: error: "));
        Err(Error::invalid(match reason {
            Some(reason) => reason.to_owned(),
            None => format!("{word} does not start: it exits {}", output.code),
        }))
    }

    /// The next revision is a trial too, so its journal must have room for a repair of `undo.yaml`.
    fn check_journal(&self) -> Result<()> {
        if undo::max_size(&self.quiet)? < SMALLEST_JOURNAL {
            return Err(Error::invalid("`max_size` in undo.yaml is less than 4K"));
        }
        Ok(())
    }

    /// Refuses a run that has written a record of the cache, or the version of a bundle. Other
    /// files may share the cache's directory.
    fn check_state(&self, number: u64) -> Result<()> {
        let Some(Ok(record)) = Run::find(number).map(Record::read) else {
            return Ok(());
        };
        let versions = trusted::state().unwrap_or_default() + "/bundles/";
        let directory = &self.worker.config.cache_dir;
        let cache = Cache::at(directory);
        let notes = [OPEN, PAUSED, &Undone::name(&cache, &self.open.source)];
        let is_record = |path: &&str| {
            let is_own = path.starts_with(&versions)
                || (path.ends_with("/.ccm-source") && Path::new(path).starts_with(&**directory))
                || notes
                    .iter()
                    .any(|name| Path::new(path) == Path::new(&cache.note_path(name)))
                || self
                    .tried
                    .as_ref()
                    .is_some_and(|kept| kept.manifest == **path);
            is_own && Path::new(path).is_file()
        };
        let paths = record.changes.all.iter().flat_map(|change| &change.paths);
        match paths.map(|(path, _)| &**path).find(is_record) {
            Some(path) => Err(Error::invalid(format!("only ccm itself may write {path}"))),
            None => Ok(()),
        }
    }

    fn check_cache(&self, config: &Config) -> Result<()> {
        let directory = &config.cache_dir;
        if *directory != self.worker.config.cache_dir && Cache::open(directory)?.is_read_only() {
            return Err(Error::invalid(format!("{directory} is read-only")));
        }
        Ok(())
    }

    /// No manifest is applied without its external data.
    fn check_data(&self, config: &Config, host: &Linux) -> Result<()> {
        match config.external_data_url.as_deref() {
            None => Ok(()),
            Some(url) if is_remote(url) => self.is_offered(url, None, host).map(drop),
            Some(path) => unless_new_key(load_overlay(host, path).and_then(|data| {
                let facts = facts(&supervisor::host_name()).into();
                let environ = inputs::environ(false, &self.quiet)?;
                inputs::resolve(&data, &facts, &environ, host).map(drop)
            })),
        }
    }

    /// A key may be removed or replaced, but not damaged. One must remain if bundles need it.
    fn key_steps(&mut self, sources: &[String], host: &Linux) -> Result<()> {
        let Ok(guard) = Guard::new(None, false) else {
            return Ok(());
        };
        let (trust, mut has_new_key) = (guard.trust(false), false);
        for (path, key) in trust.key_files(host).unwrap_or_default() {
            has_new_key |= key.is_ok() && self.required.is_some() && !self.has_worked(&path);
            self.step(&path, &|_| key.as_ref().map(drop).map_err(Error::copy))?;
        }
        let is_in_use = sources.contains(&self.open.source);
        let has_bundle = sources.iter().any(|source| is_bundle(source));
        self.step("keys", &|start| {
            let source = &start.open.source;
            let is_signed = start.tried.as_ref().map(|kept| kept.seal.is_some());
            if is_signed == Some(false) && is_in_use && !has_new_key {
                guard.unsigned(&hide_credentials(source))?;
            }
            let stays_signed = has_bundle || (is_in_use && !guard.allows_unsigned());
            let needs_key = trust.required || (is_signed == Some(true) && stays_signed);
            if needs_key && trust.keys(host)?.is_empty() {
                return Err(Error::invalid("no key is trusted"));
            }
            Ok(())
        })
    }

    /// Decrypts the secrets of the revision. Its signature is not checked again, since the next
    /// revision may have a new key.
    fn check_secrets(&self, host: &Linux) -> Result<()> {
        let (source, console) = (&self.open.source, &self.quiet);
        let (loader, loaded);
        if let Some(kept) = self.tried.clone() {
            loader = Loader::new(Guard::for_check(None));
            loaded = loader.load_kept(host, console, &Kept { seal: None, ..kept }, source)?;
        } else {
            loader = Loader::new(Guard::new(None, true)?);
            loaded = loader.load(host, console, "", source)?;
        }
        unless_new_key(secrets::load_all(&loaded, host, console).map(drop))
    }

    /// Asks for each manifest as an agent would that starts at this `occasion`, with the host name
    /// `name`. The step of a manifest has two names, from its entry in `manifests` and from the
    /// address that results. An entry is new if both are.
    fn fetch_steps(
        &mut self,
        occasion: &str,
        name: &str,
        config: &Config,
        host: &Linux,
    ) -> Result<()> {
        let sources = evaluate(config, &|| facts(name));
        self.step(occasion, &|_| {
            sources.as_ref().map(drop).map_err(Error::copy)
        })?;
        let sources = sources.unwrap_or_default();
        let cache = Cache::at(&self.worker.config.cache_dir);
        for (entry, source) in config.manifests.iter().zip(&sources) {
            let [by_entry, by_address] =
                [&**entry, source].map(|text| format!("{occasion} {}", short_name(text)));
            let has_address = self.has_worked(&by_address);
            // The outage of another manifest's server says nothing about this revision.
            let is_other = *source != self.open.source && sources.contains(&self.open.source);
            if !is_remote(source) || (has_address && is_other) {
                continue;
            }
            let step = if has_address { &by_address } else { &by_entry };
            self.step(step, &|start| {
                let kept = cache.newest(source);
                kept.iter().try_for_each(|kept| check_kept(kept, name))?;
                let known = kept.and_then(|kept| kept.version);
                for address in fetch::addresses(source, name) {
                    // An address that has worked may be empty for now, as on a new server.
                    if start.is_offered(&address, known.clone(), host)? || has_address {
                        return Ok(());
                    }
                }
                let source = hide_credentials(source);
                Err(Error::invalid(format!("nothing is published at {source}")))
            })?;
            if self.working.last() == Some(&by_entry) {
                self.working.push(by_address);
            }
        }
        Ok(())
    }

    fn is_offered(&self, address: &str, known: Option<String>, host: &Linux) -> Result<bool> {
        // A download would wait for a silent server longer than the trial may last.
        if !source::answers(host, address, patience(self.open.time)) {
            let address = hide_credentials(address);
            let text = format!("the server hosting {address} does not answer");
            return Err(Error::invalid(text));
        }
        source::is_offered(host, address, known)
    }
}

fn has_config(worker: &Worker<'_>) -> bool {
    let name = &worker.order.settings.name;
    is_remote(name) || Path::new(name).exists()
}

/// The configuration that is on the disk now, if it is valid.
fn stored_config(running: &Settings) -> Option<Config> {
    let mut stored = Settings::load(&running.name, running.context.clone(), None).ok()?;
    stored.state.clone_from(&running.state);
    Some(stored.config().ok()?.0)
}

/// The facts that this machine would have with the host name `name`.
fn facts(name: &str) -> Map {
    let (mut facts, mut named) = (Lazy::of_system(), Map::new());
    inputs::nest(&mut named, "host.info.hostname", name);
    facts.merge(named);
    // `check_facts` reports a file that cannot be used.
    let _ = files::read(&mut facts, &files::directories());
    facts.into_map()
}

fn check_facts() -> Result<()> {
    match facts("").unread_source() {
        Some(file) => Err(Error::invalid(format!(
            "the facts of {file} cannot be used"
        ))),
        None => Ok(()),
    }
}

/// A private key cannot be published again, so it must stay even if this revision has no secrets.
fn check_identity(host: &Linux) -> Result<()> {
    let path = own_identity().ok_or_else(|| Error::invalid("the identity is gone"))?;
    let text = host.read(&path, LARGEST_IDENTITY).unwrap_or_default();
    let is_key = |line: &str| IDENTITIES.iter().any(|start| line.starts_with(start));
    if String::from_utf8_lossy(&text).lines().any(is_key) {
        return Ok(());
    }
    Err(Error::invalid(format!("{path} holds no private key")))
}

/// Accepts a decryption that has failed only because the identity is another valid key.
fn unless_new_key(decrypted: Result<()>) -> Result<()> {
    decrypted.or_else(|error| {
        let said = error.to_string();
        let is_new = error.is_locked() && OTHER_KEY.iter().any(|sign| said.contains(sign));
        if is_new { Ok(()) } else { Err(error) }
    })
}

/// How long the server of a new address may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// The size in bytes of a journal that can hold a small file.
const SMALLEST_JOURNAL: u64 = 4096;
const LARGEST_IDENTITY: u64 = 1 << 20;
/// How a line of a private key begins: of age, of its plugins, of ssh, and with a passphrase.
const IDENTITIES: [&str; 4] = [
    "AGE-SECRET-KEY-",
    "AGE-PLUGIN-",
    "-----BEGIN ",
    "age-encryption.org/",
];
/// What age, also as a part of sops, says of a valid identity for which a file was not encrypted.
const OTHER_KEY: [&str; 2] = ["no identity matched", "did not match any of the recipients"];
