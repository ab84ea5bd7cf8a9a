//! Brings a service back to the state before a run.
//!
//! The first pass stops the services that the run has started, while their new files still exist.
//! It also stops refreshed services that only apply settings. After the old files are restored, the
//! second pass starts or restarts the services that ran before.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::action::{Action, Boot, Verb};
use super::init::{Answer, Init, SCRIPTS};
use super::inits::{INITS, runit, systemd};
use super::unit::{Unit, status_property};
use super::{OnChange, Service, State, all, boot, later, links, state};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::system::optional::leads_somewhere;
use crate::resource::undo::{Stored, ensure_resource, texts};
use crate::resource::{Ready, Resource, RunCache, access, provider};
use crate::value::{Map, NameMap};

/// The state of a service before a change. A field that the change does not affect is `None`.
#[derive(Clone, Debug)]
pub(crate) struct Before {
    pub(crate) name: String,
    init: &'static Init,
    ran: Option<bool>,
    /// Whether the service was running, if the change only enables or disables it. This is saved
    /// because a reboot after the change may start or stop the service.
    pub(crate) ran_untouched: Option<bool>,
    was_enabled: Option<bool>,
    was_masked: Option<bool>,
    pub(crate) reloads: bool,
    has_status: Option<bool>,
    /// Whether the change creates the symlink that makes runit supervise the service.
    is_new_link: bool,
    /// The socket, timer and path units that can start the service and were also inactive before
    /// the change.
    triggers: Vec<String>,
}

impl Before {
    pub(super) fn of(wanted: &Service, name: &str, seen: &State, action: Action) -> Self {
        let is_start = |verb| matches!(verb, Verb::Start | Verb::StartCrashed);
        let is_turned_off = action.enable == Some(Boot::Disable) || action.mask == Some(true);
        let is_turned_on = action.enable == Some(Boot::Enable) || action.mask == Some(false);
        // Treat a service that the boot was about to start as having been running.
        let is_due = seen.runs == boot::LINKED;
        Self {
            name: name.into(),
            init: seen.init,
            ran: action.run.map(|verb| is_due || !is_start(verb)),
            ran_untouched: match seen.runs.answer {
                Answer::Yes if is_turned_off => Some(true),
                Answer::Partly if is_turned_off && is_due => Some(true),
                Answer::No | Answer::Unwatched if is_turned_on => Some(false),
                _ => None,
            },
            was_enabled: action.enable.map(|boot| boot != Boot::Enable),
            was_masked: action.mask.map(|_| seen.is_masked()),
            reloads: wanted.on_change == OnChange::Reload && !seen.needs_restart,
            has_status: wanted.has_status,
            is_new_link: seen.runs.answer == Answer::Unwatched && is_turned_on,
            triggers: Vec::new(),
        }
    }

    /// Records the inactive trigger units that starting the service may activate. An undo must stop
    /// them too, or they would start the service again.
    pub(super) fn with_triggers(mut self, host: &dyn Host) -> Self {
        if self.ran == Some(false)
            && let Ok(unit) = Unit::find(&self.name, self.init, host)
        {
            self.triggers = self.init.rules.idle_triggers(&unit, host);
        }
        self
    }

    /// The state of a service that is running before its resource is applied. `None` for other
    /// resources.
    pub(crate) fn of_running(resource: &Ready, cache: &RunCache, host: &dyn Host) -> Option<Self> {
        let (wanted, common) = (resource.own::<Service>()?, &resource.common);
        let init = provider::choose(INITS, common.provider.as_deref(), host).ok()?;
        let reported = all::reported(&common.name, init, cache, host);
        let seen = state::observe(wanted, &common.name, init, reported, host).ok()?;
        let restart = Action {
            run: Some(Verb::Restart),
            enable: None,
            mask: None,
            may_be_job: false,
        };
        (seen.runs.answer == Answer::Yes).then(|| Self::of(wanted, &common.name, &seen, restart))
    }

    /// Whether the change starts, stops or refreshes the service.
    pub(crate) fn acts(&self) -> bool {
        self.ran.is_some()
    }

    /// Whether the service was running before a change that acts.
    pub(crate) fn has_run(&self) -> bool {
        self.ran == Some(true)
    }

    /// Whether the change enables, disables, masks or unmasks the service.
    pub(crate) fn changes_links(&self) -> bool {
        self.was_enabled.is_some() || self.was_masked.is_some()
    }

    /// Fills in the missing fields from a later change of the same service.
    fn complete(&mut self, later: &Self) {
        self.ran = self.ran.or(later.ran);
        self.ran_untouched = self.ran_untouched.or(later.ran_untouched);
        self.was_enabled = self.was_enabled.or(later.was_enabled);
        self.was_masked = self.was_masked.or(later.was_masked);
        self.reloads &= later.reloads;
    }

    pub(crate) fn to_map(&self) -> Map {
        let mut map = Map::new();
        map.insert("name", &*self.name);
        map.insert("provider", self.init.info.name);
        if !self.triggers.is_empty() {
            map.insert("triggers", texts(&self.triggers));
        }
        for (key, flag) in [
            ("running", self.ran),
            ("untouched", self.ran_untouched),
            ("enabled", self.was_enabled),
            ("masked", self.was_masked),
            ("reload", Some(self.reloads)),
            ("has_status", self.has_status),
            ("new_link", self.is_new_link.then_some(true)),
        ] {
            if let Some(flag) = flag {
                map.insert(key, flag);
            }
        }
        map
    }

    pub(crate) fn read(step: Stored<'_>) -> Option<Self> {
        let provider = step.text("provider")?;
        Some(Self {
            name: step.text("name")?.into(),
            init: INITS.iter().find(|init| init.info.name == provider)?,
            ran: step.flag("running"),
            ran_untouched: step.flag("untouched"),
            was_enabled: step.flag("enabled"),
            was_masked: step.flag("masked"),
            reloads: step.flag("reload")?,
            has_status: step.flag("has_status"),
            is_new_link: step.flag("new_link") == Some(true),
            triggers: step.texts("triggers"),
        })
    }

    /// Stops, disables or masks the service if the change started, enabled or unmasked it.
    fn stop(&self, cache: &RunCache, host: &mut dyn Host) -> Result<()> {
        let mut stopped = Ok(());
        for name in &self.triggers {
            let properties = format!("{{provider: {}, ensure: stopped}}", self.init.info.name);
            let trigger = (Service::NAME, &**name);
            stopped = stopped.and(ensure_resource(trigger, properties, false, cache, host));
        }
        let stopped = self.ensure(false, false, cache, host).and(stopped);
        self.remove_new_link(host).and(stopped)
    }

    /// Stops a refreshed service that only applies settings. This happens before the files are
    /// restored, because `ifdown` and `ufw` need the new files to tear down what they set up.
    fn take_down(&self, cache: &RunCache, host: &mut dyn Host) -> Result<()> {
        let unit = Unit::find(&self.name, self.init, host)?.with_status(self.has_status);
        let rules = self.init.rules;
        if unit.runs(host)?.answer != Answer::Yes
            || !rules.only_sets_up(&unit, host)?
            || rules.is_own(&unit, host)?
            || rules.waits_for_run(&unit, host)?
        {
            return Ok(());
        }
        let mut stopped = self.clone();
        (stopped.ran, stopped.was_enabled, stopped.was_masked) = (Some(false), None, None);
        stopped.ensure(false, false, cache, host)
    }

    /// Removes the runit link that the change has made. Disabling is not enough: it only adds a
    /// file `down`, which the undo removes when it restores the files.
    fn remove_new_link(&self, host: &mut dyn Host) -> Result<()> {
        if !self.is_new_link {
            return Ok(());
        }
        let link = runit::link(&Unit::find(&self.name, self.init, host)?, host)?;
        host.remove(&link)
    }

    /// Unmasks and enables the service if that was its old state, and starts or restarts it if it
    /// was running.
    fn start(&self, cache: &RunCache, host: &mut dyn Host) -> Result<()> {
        let started = self.ensure(true, self.reloads, cache, host);
        if started.is_err() && self.reloads && !access::restart_locks_out(&self.name, host) {
            // Fall back to a restart: a daemon that refuses the reload must not keep the new
            // configuration.
            return self.ensure(true, false, cache, host);
        }
        started
    }

    /// With `is_on`, restores the parts of the old state that let the service run. Otherwise
    /// restores the parts that keep it from running.
    fn ensure(
        &self,
        is_on: bool,
        reloads: bool,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Result<()> {
        let ensure = match self.ran.or(self.ran_untouched) {
            Some(true) if is_on => "running",
            Some(false) if !is_on => "stopped",
            _ => "unmanaged",
        };
        let mut more = String::new();
        if self.was_enabled == Some(is_on) {
            more += &format!(", enable: {is_on}");
        }
        if self.was_masked == Some(!is_on) {
            more += &format!(", mask: {}", !is_on);
        }
        let is_managed = ensure != "unmanaged";
        if !is_managed && more.is_empty() {
            return Ok(());
        }
        more += &status_property(self.has_status);
        let on_change = if reloads { "reload" } else { "restart" };
        let provider = self.init.info.name;
        let properties =
            format!("{{provider: {provider}, ensure: {ensure}, on_change: {on_change}{more}}}");
        let resource = (Service::NAME, &*self.name);
        let refresh = is_managed && self.ran.is_some();
        ensure_resource(resource, properties, refresh, cache, host)?;
        // If the unit also has a SysV script, run systemctl to restore the script's links. The boot
        // hook restores only the links of the unit.
        let script = format!("{SCRIPTS}/{}", self.name.trim_end_matches(".service"));
        if self.was_enabled == Some(is_on)
            && provider == "systemd"
            && !host.is_offline()
            && leads_somewhere(&script, host)?
        {
            Unit::find(&self.name, self.init, host)?.enable(is_on, host)?;
        }
        Ok(())
    }

    /// Like [`Before::stop`] or [`Before::start`], but changes only the symlinks that are read at
    /// boot.
    pub(crate) fn set_links(&self, is_on: bool, host: &mut dyn Host) -> Result<()> {
        if self.is_new_link && !is_on {
            return self.remove_new_link(host);
        }
        if self.was_masked == Some(!is_on) {
            systemd::mask(&self.name, !is_on, host)?;
        }
        if self.was_enabled == Some(is_on) {
            links::enable(&Unit::find(&self.name, self.init, host)?, is_on, host)?;
        }
        Ok(())
    }
}

/// The services that an undo restores, and the steps deferred to the end of the undo.
#[derive(Default)]
pub(crate) struct Services {
    /// The state of each service before the run, and the number of its last change (`None` for a
    /// subscriber that the run has not changed).
    old: NameMap<(Before, Option<usize>)>,
    /// The services that subscribe to something that is restored, in the order of the manifest.
    subscribers: Vec<String>,
    follow_ups: Vec<(String, later::FollowUp)>,
    /// Whether each service was restored successfully. A repeated second pass skips those that
    /// were.
    started: NameMap<bool>,
}

impl Services {
    /// Records the state of a service before change number `at`. `at` is `None` for a service that
    /// only subscribes to something that is restored; add those services first.
    pub(crate) fn add(&mut self, before: &Before, at: Option<usize>) {
        if let Some((first, last)) = self.old.get_mut(&before.name) {
            first.complete(before);
            *last = at;
        } else {
            if at.is_none() {
                self.subscribers.push(before.name.clone());
            }
            let name = before.name.as_str().into();
            self.old.insert(name, (before.clone(), at));
        }
    }

    /// Stops a service in the first pass of an undo. A stop has more effects than a reload, such as
    /// `nft flush ruleset`, so a reloaded service is stopped only if the state of the network was
    /// saved (`is_saved`).
    pub(crate) fn stop(
        &mut self,
        (before, is_saved): (&Before, bool),
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Result<()> {
        if before.ran == Some(true) && (is_saved || !before.reloads) && !host.is_offline() {
            // Ignore a failure, which broken new files can cause. Only the later start must
            // succeed.
            let _ = before.take_down(cache, host);
        }
        let stopped = before.stop(cache, host);
        self.keep_follow_up(&before.name, stopped, cache)
    }

    /// Enables and starts the service `name` as it was before the run. Does nothing unless `change`
    /// is the number of the service's last change.
    pub(crate) fn start(
        &mut self,
        name: &str,
        change: Option<usize>,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Result<()> {
        let Some((before, _)) = self.old.get(name).filter(|(_, last)| *last == change) else {
            return Ok(());
        };
        if self.started.get(name) == Some(&true) {
            return Ok(());
        }
        let started = before.start(cache, host);
        self.started.insert(name.into(), started.is_ok());
        self.keep_follow_up(name, started, cache)
    }

    /// Whether the service `name` is running; `None` if that is not known.
    pub(crate) fn runs(name: &str, host: &dyn Host) -> Option<bool> {
        let init = provider::choose(INITS, None, host).ok()?;
        match Unit::find(name, init, host)
            .ok()?
            .settled(None, host)
            .ok()?
            .answer
        {
            Answer::Yes => Some(true),
            Answer::No | Answer::Crashed | Answer::Unwatched | Answer::Ended => Some(false),
            _ => None,
        }
    }

    /// Starts a service that has no step in the journal. A running service is restarted or reloaded
    /// if `on_change` says so.
    pub(crate) fn bring_up(
        &mut self,
        name: &str,
        on_change: Option<&str>,
        cache: &RunCache,
        host: &mut dyn Host,
    ) -> Result<()> {
        let verb = on_change.unwrap_or("restart");
        let properties = format!("{{ensure: running, on_change: {verb}}}");
        let resource = (Service::NAME, name);
        let started = ensure_resource(resource, properties, on_change.is_some(), cache, host);
        // An init script may have no `reload`.
        if started.is_err() && verb == "reload" && !access::restart_locks_out(name, host) {
            return self.bring_up(name, Some("restart"), cache, host);
        }
        self.keep_follow_up(name, started, cache)
            .map_err(|error| blame(name, error))
    }

    fn keep_follow_up(&mut self, name: &str, changed: Result<()>, cache: &RunCache) -> Result<()> {
        let follow_up = later::of(cache).take();
        let follow_up = follow_up.filter(|it| changed.is_ok() || it.ends_run());
        self.follow_ups
            .extend(follow_up.map(|it| (name.into(), it)));
        changed
    }

    /// Restarts the subscribers that the run has not changed, and checks that the daemons still run.
    pub(crate) fn check(&mut self, cache: &RunCache, host: &mut dyn Host) -> Vec<Error> {
        let mut errors = Vec::new();
        for name in self.subscribers.clone() {
            let started = self.start(&name, None, cache, host);
            errors.extend(started.err().map(|error| blame(&name, error)));
        }
        for (name, follow_up) in self.follow_ups.extract_if(.., |(_, it)| !it.ends_run()) {
            if let Err(error) = follow_up.carry_out(cache, host) {
                errors.push(blame(&name, error));
                self.started.insert(name.into(), false);
            }
        }
        errors
    }

    /// Whether ifupdown has failed to start.
    pub(crate) fn has_ifupdown_failed(&self) -> bool {
        let names = ["networking", "networking.service"];
        names.iter().any(|it| self.started.get(it) == Some(&false))
    }

    /// Restarts or stops the service that runs ccm. Call this last, since it may end the process.
    pub(crate) fn finish(self, cache: &RunCache, host: &mut dyn Host) -> Vec<Error> {
        let mut errors = Vec::new();
        for (name, follow_up) in &self.follow_ups {
            let ended = follow_up.carry_out(cache, host);
            errors.extend(ended.err().map(|error| blame(name, error)));
        }
        errors
    }

    /// Re-enables and unmasks the services that the run has disabled or masked, by changing only
    /// their boot symlinks.
    pub(crate) fn set_links(&self, host: &mut dyn Host) {
        for (_, (before, _)) in self.old.iter() {
            // Ignore errors: the full undo repeats this step and reports them.
            let _ = before.set_links(true, host);
        }
    }
}

fn blame(name: &str, error: Error) -> Error {
    error.doing(format!("undoing service#{name}"))
}

/// Makes a running systemd read its unit files again, if one of these paths is such a file.
pub(crate) fn load_units<'a>(
    mut paths: impl Iterator<Item = &'a str>,
    cache: &RunCache,
    host: &mut dyn Host,
) -> Result<()> {
    let mut later = later::of(cache);
    later.note_files(paths.any(systemd::is_unit_path));
    later.load_new_units(host)
}
