//! Chooses the revision that a worker applies, and makes the first run of a new one a trial.
//!
//! A revision is a manifest together with the external data. The cache keeps the last confirmed
//! revision until a new one is confirmed, and falls back to it if the new one is undone. `decide`
//! finishes a trial, `fresh_start` finds out whether the agent would survive it, and `notes` stores
//! its state.

mod decide;
mod fresh_start;
mod notes;
mod program;

use ccm_core::agent::Config;
use ccm_core::agent::fleet::revision;
use ccm_core::text::address::is_remote;
use ccm_core::{Error, Result};
use ccm_platform::cache::{Cache, Kept};
use ccm_platform::journal::Run;

use self::decide::Trial;
pub(super) use self::decide::{resume, wait_for_others};
pub(super) use self::fresh_start::has_new_addresses;
use self::notes::{Open, Undone};
pub(super) use self::program::require_accepted;
use super::report::Report;
use super::work::{Version, Worker, failed};
use crate::run::options::Data;
use crate::run::undo::RollbackOptions;

/// The cache file that holds a copy of the external data for the open trial. The copy is needed
/// because a fetch may replace the newest data.
const TRIED_DATA: &str = "trial.data";

/// The revisions of a manifest in the cache.
pub(super) struct Revisions<'a> {
    cache: Cache,
    source: &'a str,
    config: &'a Config,
    /// The address of the external data, if it comes from a server.
    url: Option<&'a str>,
    undone: Option<Undone>,
}

impl<'a> Revisions<'a> {
    /// Opens the cached revisions of a manifest. Returns `None` if its new revisions are applied
    /// without a trial.
    pub(super) fn of(source: &'a str, config: &'a Config) -> Result<Option<Self>> {
        let cache = Cache::at(&config.cache_dir);
        let url = config.external_data_url.as_deref();
        let url = url.filter(|url| is_remote(url));
        if url.is_none() && !is_remote(source) {
            return Ok(None);
        }
        // An undone revision stays refused even if trials are now switched off: that revision may
        // have changed the configuration itself.
        let undone = Undone::read(&cache, source)?;
        if !has_trials(config) && undone.is_none() {
            cache.set_note(&confirmed_data(&cache, source), None)?;
            return Ok(None);
        }
        Ok(Some(Self {
            cache,
            source,
            config,
            url,
            undone,
        }))
    }

    /// Runs the revision in use, and tries no new one.
    pub(super) fn run_confirmed(&self, worker: &mut Worker<'_>) -> Result<Report> {
        worker.run(self.confirmed()?)
    }

    /// Applies the newest revision, or the confirmed one if the newest must not be applied.
    pub(super) fn apply(&self, worker: &mut Worker<'_>) -> Result<Report> {
        let (cache, source) = (&self.cache, self.source);
        let newest = cache.newest(source);
        if self.config.noop {
            let version = Version::new(newest, self.config);
            return worker.run(self.after_undo(version));
        }
        let digest = newest.as_ref().map(|kept| kept.digest.clone());
        let is_new = digest != cache.current(source).map(|kept| kept.digest);
        if !is_new && newest.is_some() {
            cache.take(source, |next| Some(&next.digest) == digest.as_ref())?;
        }
        let data = self.url.map(|url| cache.data(url)).transpose()?.flatten();
        if !is_new && (data.is_none() || data == cache.note(&confirmed_data(cache, source))?) {
            return worker.run(self.confirmed()?);
        }
        let data_digest = data.as_ref().map(|data| revision(data.as_bytes()));
        let revision = [digest.clone(), data_digest].map(Option::unwrap_or_default);
        let seal = newest.as_ref().and_then(|kept| kept.seal.as_ref());
        let mut open = Open {
            source: source.to_owned(),
            revision: revision.join(" "),
            manifest: digest.filter(|_| is_new),
            bundle_version: seal.map_or(0, |seal| seal.version),
            servers: Vec::new(),
            steps: Vec::new(),
            time: self.config.confirm_within.unwrap_or_default(),
            after: Run::all()?.last().map_or(0, |run| run.number),
            is_partial: false,
        };
        match self.obstacle(&mut open, newest.filter(|_| is_new), worker) {
            // The confirmed revision would revert the part before the reboot, and reboot again.
            Some(obstacle) if obstacle.awaits_server && self.is_half_applied() => Ok(obstacle),
            Some(obstacle) => Ok(self.go_on(obstacle, worker)),
            None => self.try_new(&mut open, data.as_deref(), worker),
        }
    }

    /// Returns a partial report with the reason if a new revision cannot be tried now. Also stores
    /// in `open` the servers that must respond after the trial, and the steps that must work.
    fn obstacle(
        &self,
        open: &mut Open,
        new: Option<Kept>,
        worker: &mut Worker<'_>,
    ) -> Option<Report> {
        let mut report = Report::default();
        if let Some(undone) = self
            .undone
            .as_ref()
            .filter(|it| it.revision == open.revision)
        {
            report.undone = Some(undone.reason.clone()).filter(|reason| !reason.is_empty());
            if !undone.may_repeat {
                return Some(report);
            }
        }
        if let Some(mistake) = new.and_then(|new| worker.mistake_in(&new)) {
            report.refused = Some(mistake);
            return Some(report);
        }
        if open.time.is_zero() {
            return None;
        }
        // Only servers that answer before the run can show whether the revision breaks the
        // connection.
        let servers = [Some(self.source).filter(|it| is_remote(it)), self.url];
        let answers = |server: &&str| decide::answers(server, open.time, worker);
        let servers = servers.into_iter().flatten().filter(answers);
        open.servers = servers.map(str::to_owned).collect();
        report.awaits_server = open.servers.is_empty();
        if report.awaits_server {
            return Some(report);
        }
        open.steps = fresh_start::working_steps(open, self.cache.newest(self.source), worker);
        None
    }

    /// Applies the confirmed revision instead of the new one, and copies the reason from `obstacle`
    /// into the report.
    fn go_on(&self, obstacle: Report, worker: &mut Worker<'_>) -> Report {
        let has_data = self.url.is_none() || self.has_confirmed_data();
        let report = match self.confirmed() {
            // There is no confirmed data to fall back to, only the data that was undone.
            Ok(_) if !has_data && obstacle.undone.is_some() => Err(no_earlier()),
            version => version.and_then(|version| worker.run(version)),
        };
        Report {
            refused: obstacle.refused,
            undone: obstacle.undone,
            awaits_server: obstacle.awaits_server,
            ..report.unwrap_or_else(|error| failed(&error, worker.console))
        }
    }

    /// Applies a new revision on trial, and waits for the decision.
    fn try_new(
        &self,
        open: &mut Open,
        data: Option<&str>,
        worker: &mut Worker<'_>,
    ) -> Result<Report> {
        let (cache, source) = (&self.cache, self.source);
        cache.set_note(TRIED_DATA, data)?;
        open.store(cache)?;
        let mut run = || {
            if let Some(digest) = &open.manifest
                && !cache.try_next(source, digest)?
            {
                return Ok(None);
            }
            let mut version = self.after_undo(Version::new(cache.current(source), self.config));
            if data.is_some() {
                version.data = Data::Required(cache.note_path(TRIED_DATA));
            }
            version.rollback = RollbackOptions {
                confirm_within: self.config.confirm_within,
                allow_irreversible: self.config.confirm_within.is_some(),
                reboot_if_needed: self.config.reboot_if_needed
                    && self.config.confirm_within.is_some(),
                ..version.rollback
            };
            worker.run(version).map(Some)
        };
        let ran: Result<Option<Report>> = run();
        if worker.setup.awaited_reboot().is_some() {
            open.is_partial = true;
            open.store(cache)?;
        }
        let trial = Trial {
            cache,
            open,
            worker,
        };
        match ran {
            Ok(Some(report)) => trial.decide(report, has_trials(self.config)),
            // A fetch has just replaced the revision.
            Ok(None) => trial.abandon().and_then(|()| self.apply(worker)),
            Err(error) => trial.abandon().and(Err(error)),
        }
    }

    /// The revision that was confirmed last. Before the first trial, the newest data counts as
    /// confirmed.
    fn confirmed(&self) -> Result<Version> {
        let kept = self.cache.current(self.source);
        if kept.is_none() && is_remote(self.source) {
            return Err(no_earlier());
        }
        let mut version = self.after_undo(Version::new(kept, self.config));
        if self.url.is_some() && self.has_confirmed_data() {
            let name = confirmed_data(&self.cache, self.source);
            version.data = Data::Required(self.cache.note_path(&name));
        }
        Ok(version)
    }

    fn is_half_applied(&self) -> bool {
        let undone = self.undone.as_ref();
        undone.is_some_and(|undone| undone.is_partial && undone.may_repeat)
    }

    fn has_confirmed_data(&self) -> bool {
        let name = confirmed_data(&self.cache, self.source);
        !matches!(self.cache.note(&name), Ok(None))
    }

    /// Allows a stored bundle to be older than a bundle that was undone.
    fn after_undo(&self, version: Version) -> Version {
        Version {
            undone_bundle: self.undone.as_ref().map(|undone| undone.bundle_version),
            ..version
        }
    }
}

/// Allows a manifest's undone revision to be tried again.
pub(super) fn allow_again(cache: &Cache, source: &str) -> Result<()> {
    let Some(undone) = Undone::read(cache, source)? else {
        return Ok(());
    };
    let allowed = Undone {
        trials: 0,
        may_repeat: true,
        ..undone
    };
    allowed.store(cache, source)
}

fn has_trials(config: &Config) -> bool {
    config.confirm_within.is_some() || config.undo_on_failure
}

/// Returns the name of the cache file that holds the external data for a manifest's confirmed
/// revision.
fn confirmed_data(cache: &Cache, source: &str) -> String {
    cache.note_name(source, "data")
}

fn no_earlier() -> Error {
    Error::invalid("there is no earlier revision to fall back to")
}
