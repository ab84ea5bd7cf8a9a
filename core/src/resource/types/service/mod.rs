//! `service`: whether a service runs, and whether it starts at boot.
//!
//! The two are independent: enabling a service does not start it, and disabling does not stop it.
//! If no init system runs, as in a chroot, services are only enabled and disabled.
//!
//! `state` observes, `action` decides and acts, and `later` has the steps at the end of the run.
//! `init` defines how an init system is described, and `inits` has the descriptions. `unit` queries
//! and changes one service, and `all` queries all services at once. `script`, `process`, `mark` and
//! `own` read state from files where a command is missing or slow. `links` enables services of a
//! system that is not running. `undo` reverts a change, and `hook` and `fstab` run the undo at the
//! next boot. `boot` handles a boot in progress. `log` finds why a daemon has failed.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Files, Host, Timestamp};
use crate::resource::effects::{Effects, Foreseen};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{keywords, properties};
use crate::resource::system::next_boot;
use crate::resource::things::{Detail, Noun, Things, key};
use crate::resource::undo::{Step, Undo};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Done, Doubt, Provider, ProviderInfo, Ready,
    Resource, RunCache, Writes,
};
use crate::value::Text;

mod action;
mod all;
pub mod boot;
mod capture;
mod check;
mod delta;
mod effects;
mod fstab;
mod hook;
mod init;
mod inits;
mod instances;
pub(crate) mod later;
mod links;
mod log;
mod mark;
mod own;
mod process;
mod retire;
mod script;
mod secrets;
mod state;
mod undo;
mod unit;

pub(crate) use action::Action;
pub(crate) use all::ServiceCache;
pub(crate) use capture::capture;
pub use hook::Hook;
pub(crate) use init::Init;
pub(crate) use inits::systemd::ssh::running_dependents;
pub(crate) use inits::systemd::{WrittenUnits, has_units};
pub(crate) use state::State;
pub(crate) use undo::{Before, Services, load_units};

use action::{Boot, Verb};
use init::Answer;
use inits::systemd::{self, preset, ssh};

properties! {
    /// Starts or stops a service, now and at boot.
    ///
    /// ```yaml
    ///     - service:
    ///         - chrony:
    ///             ensure: running
    ///             enable: true
    ///             subscribe: ["file#/etc/chrony/chrony.conf"]
    /// ```
    ///
    /// ## Start, stop, enable or disable a service
    ///
    /// Without `ensure`, the service is `running`, unless it has `enable: false` or
    /// `mask: true`. To enable it without starting it, add `ensure: unmanaged`. `subscribe`
    /// then restarts it only if it runs.
    ///
    /// With systemd, `enable: true` needs an `[Install]` section in your own unit, unless another
    /// unit wants or triggers it.
    ///
    /// ## Init systems
    ///
    /// ccm detects the init system. To choose one, set `provider` to `systemd`, `openrc`,
    /// `procd`, `runit`, or `sysv` for SysV and BusyBox. OpenRC enables a service in its former
    /// runlevels, or else usually in `default`.
    ///
    /// With `sysv`, ccm [reads the script](../project/targets.md#init-scripts) to learn whether
    /// it has the action `status`. If that guess is wrong, set `has_status`.
    ///
    /// BusyBox disables `S50name` by renaming it to `K50name`. While a `service` sets `enable`, a
    /// `file` or a copy writes the script under whichever name it has.
    ///
    /// ## Restart and reload
    ///
    /// A change to a resource in `subscribe` restarts the service. `on_change: reload` needs a
    /// unit or script that can reload; runit sends HUP. If a failed run misses a restart, the
    /// next run does it.
    ///
    /// With systemd, also subscribe to the unit file and drop-ins, or ccm warns that the
    /// process keeps their old settings. ccm runs `systemctl daemon-reload` by itself. A
    /// changed unit or `EnvironmentFile` restarts the service even with `on_change: reload`,
    /// unless it has no main process, like a firewall. None of this applies to init scripts.
    ///
    /// On OpenWrt, some reloads would keep old settings, so ccm restarts these services instead:
    ///
    /// - `dnsmasq`, after any change outside /etc/config;
    /// - `firewall`, if an nftables set has lost an entry, or an included nftables file has
    ///   changed.
    ///
    /// While `ssh.socket` is active, `subscribe` on `ssh` restarts both socket and service.
    /// That stops dependent units, such as a tunnel, so ccm starts those again.
    ///
    /// If ccm itself runs in the service, its restart or stop waits until the run ends.
    ///
    /// ## Failures
    ///
    /// If a service or its health check fails, ccm shows up to 20 lines of the daemon's log, from
    /// systemd's journal or OpenWrt's `logread`. With other init systems, it shows the script's
    /// output. It hides secrets, and the content of private files that the service subscribes to
    /// or requires.
    ///
    /// ccm checks a started daemon again at the end of the run, and fails if it has died. To
    /// make later resources depend on it, add a health check and `require` the service.
    ///
    /// An init script may start the new daemon while the old one still runs. ccm then waits for
    /// the old one to end, and starts the daemon again.
    ///
    /// On OpenWrt, even a valid reload can end a daemon. So ccm waits for procd to start it
    /// again, and fails only if it dies a second time.
    ///
    /// OpenWrt's `firewall` fails if `fw4 check` refuses its rules, since the next boot would
    /// load none.
    ///
    /// ## Jobs that end
    ///
    /// A *job* is a service that ends by itself, such as a unit with `Type=oneshot` or a script
    /// that leaves no process. It runs once after each boot, and whenever `subscribe` triggers
    /// it.
    ///
    /// These jobs look like dead daemons, so give them `ensure: unmanaged`:
    ///
    /// - units that end without `Type=oneshot`, or that `ExecCondition` skips;
    /// - SysV jobs named like an installed program, other than tools such as iptables and sysctl.
    ///   `subscribe` still restarts them if they are enabled.
    ///
    /// ## During the boot
    ///
    /// While OpenWrt or BusyBox boots, ccm leaves a service alone until the boot has reached it.
    /// The process `ccm-after-boot` starts, stops or checks it later, and reports failures to the
    /// system log. With systemd, a unit ordered after ccm's unit starts when the run ends.
    ///
    /// ## Limits
    ///
    /// - A failure does not show a daemon's own log file.
    /// - `enable: false` fails for a static unit: disable its timer, or mask it.
    /// - A unit that wraps others, such as Debian's `postfix`, stays active when they die: add
    ///   a health check.
    /// - If an init script names neither a pid file nor a process, ccm needs its `status`
    ///   action to notice a manual start or stop.
    pub(crate) struct Service {
        /// whether it runs now; left alone with `unmanaged`, or with only `enable: false`
        ensure: Option<Ensure>,
        /// whether it starts at boot; left alone by default
        enable: Option<bool>,
        /// whether nothing can start it, not even another service; only for systemd
        mask: Option<bool>,
        /// whether its init script answers `status`; only for sysv, and guessed by default
        has_status: Option<bool>,
        /// what a change in `subscribe` does to the running service
        on_change: OnChange = OnChange::Restart,
    }
    /// Whether a refresh must not restart the service, since the site has dropped it.
    derived only_reloads: bool = false;
}

keywords! {
    /// The wanted state of a service.
    pub(crate) enum Ensure {
        /// The service runs.
        Running = "running",
        /// The service does not run.
        Stopped = "stopped",
    }
    None = "unmanaged"
}

keywords! {
    /// How a running service learns of a change.
    pub(crate) enum OnChange {
        /// The service is stopped and started.
        Restart = "restart",
        /// The service reads its configuration again, and keeps running.
        Reload = "reload",
    }
}

impl Provider for Init {
    fn info(&self) -> ProviderInfo {
        self.info
    }

    fn is_for_next_boot(&self, host: &dyn Host) -> bool {
        // Ignore an error here: `observe` repeats the call and reports it.
        let first = next_boot::first_program(host).unwrap_or_default();
        first.is_some_and(|name| self.first_programs.contains(&&*name))
    }
}

impl Resource for Service {
    const NAME: &'static str = "service";
    type Provider = Init;
    const PROVIDERS: &'static [Init] = inits::INITS;
    const TRIGGERED: bool = true;
    type State = State;
    type Action = Action;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        // Accept an empty `ensure` with `enable: false`, because `--render` writes that
        // combination.
        let is_written = block.at("ensure").is_some();
        if is_written && read.enable != Some(false) && block.filled("ensure")?.is_none() {
            return Err(block.fault("ensure", "ensure must be running, stopped or unmanaged"));
        }
        if !is_written {
            read.ensure = match (read.mask, read.enable) {
                (Some(true), _) => Some(Ensure::Stopped),
                // `enable: false` alone must not start a service.
                (_, Some(false)) => None,
                _ => Some(Ensure::Running),
            };
        }
        let must_start = read.ensure == Some(Ensure::Running) || read.enable == Some(true);
        if read.mask == Some(true) && must_start {
            let text = "a masked service can neither run nor start at boot";
            return Err(block.fault("mask", text));
        }
        let name = &*common.name;
        // Restrict the name, because it is used in command arguments and paths.
        let plain = |letter: u8| letter.is_ascii_alphanumeric() || br"._+:~-@\".contains(&letter);
        if !name.bytes().all(plain) || name.starts_with(['-', '.']) {
            let fault = format!(
                r"service name {name:?} may only have letters, digits and ._+:~-@\, and cannot start with - or ."
            );
            return Err(common.name_fault(fault));
        }
        Ok(())
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let name = &cx.common.name;
        // Report the error that `is_for_next_boot` has ignored, since the provider may be wrong.
        next_boot::first_program(host)?;
        let reported = all::reported(name, cx.provider, cx.cache, host);
        cx.cache.services.is_ahead.set(false);
        cx.cache.services.is_watched.set(false);
        let seen = state::observe(self, name, cx.provider, reported, host)?;
        let mut seen = boot::check_preconditions(self, cx, seen, host)?;
        // Before the first login only the socket of sshd runs, and it needs the refresh too.
        if cx.options.refresh
            && seen.runs.answer == Answer::No
            && self.ensure != Some(Ensure::Stopped)
            && unit::Unit::find(name, cx.provider, host)
                .is_ok_and(|unit| ssh::has_socket(&unit, host))
        {
            seen.runs.answer = Answer::Yes;
        }
        seen.needs_restart = cx.options.refresh
            && self.on_change == OnChange::Reload
            && cx.provider.rules.needs_restart(cx, host);
        seen.lacks_preset = !preset::edits(self, cx, host)?.is_empty();
        if seen.runs.answer != Answer::Unknown {
            self.prepare_end(cx, &seen, host)?;
        }
        let seems_stopped = self.ensure == Some(Ensure::Stopped) && seen.runs.answer == Answer::No;
        if seems_stopped && *cx.provider == systemd::INIT {
            systemd::refuse_script(name, host)?;
        }
        let warnings = check::run(self, cx, &seen, host);
        let warnings = secrets::hide(
            warnings.map_err(|it| secrets::hide_in(it, cx, host))?,
            cx,
            host,
        );
        cx.cache.services.checked.replace(warnings);
        Ok(seen)
    }

    fn decide(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Action> {
        action::decide(self, seen, cx.options)
    }

    fn carry_out(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &mut dyn Host,
    ) -> Result<Done> {
        let done = action::carry_out(self, cx, *action, host);
        let done = done.map_err(|error| action::suggest_unmasking(error, &cx.common.name));
        let mut done = done.map_err(|it| secrets::hide_in(it, cx, host))?;
        done.warnings = secrets::hide(done.warnings, cx, host);
        let is_ssh = ssh::is_service(&cx.common.name) && cx.provider.info.name == "systemd";
        if is_ssh && cx.options.refresh {
            cx.cache.run.has_refreshed_ssh.set(true);
        }
        let written = preset::edits(self, cx, host)?.write(cx.cache, host)?;
        done.warnings.extend(written.warnings);
        Ok(done)
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        host: &dyn Host,
    ) -> Result<()> {
        let unit = || unit::Unit::find(&cx.common.name, cx.provider, host);
        let turns_on = action.run.is_some_and(|verb| verb != Verb::Stop)
            || action.enable == Some(Boot::Enable);
        if turns_on && self.mask != Some(false) && *cx.provider == systemd::INIT {
            systemd::require_unmasked(&unit()?.name, host)?;
        }
        if action.run.is_none() || !cx.provider.has_scripts {
            return Ok(());
        }
        unit()?.require_executable(host)
    }

    fn undo(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        action: &Action,
        host: &dyn Host,
    ) -> Result<Undo> {
        // A preset needs no undo step: the journal restores its file.
        let enable = action.enable.filter(|boot| *boot != Boot::Preset);
        let before = Before::of(self, &cx.common.name, seen, Action { enable, ..*action });
        Ok(Undo::by(Step::Service(before.with_triggers(host))))
    }

    fn verify(
        &self,
        cx: &Context<'_, Self>,
        _: &Self::Action,
        _: &Done,
        host: &dyn Host,
    ) -> Result<State> {
        let mut wanted = self.clone();
        if later::of(cx.cache).is_postponed() {
            wanted.ensure = None;
        }
        let reached =
            state::verify(&wanted, cx, host).map_err(|it| secrets::hide_in(it, cx, host))?;
        if reached.runs.answer == Answer::Skipped {
            // The service was skipped, so it needs no follow-up check.
            let _ = later::of(cx.cache).take();
        }
        Ok(reached)
    }

    fn deltas(
        &self,
        _: &Context<'_, Self>,
        _: &State,
        action: &Action,
        _: &dyn Host,
        deltas: &mut Deltas,
    ) {
        action.deltas(deltas);
    }

    fn doubt(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Doubt> {
        let is_moot = seen.is_missing() && self.decide(cx, seen).is_none();
        is_moot.then_some(Doubt::Missing)
    }

    fn dry_run_message(&self, action: &Action) -> Cow<'static, str> {
        action.would().into()
    }

    fn unseen(&self) -> Cow<'static, str> {
        let run = self.ensure.map(|ensure| match ensure {
            Ensure::Running => Verb::Start,
            Ensure::Stopped => Verb::Stop,
        });
        let enable = self.enable.map(Boot::from_enable);
        let mask = self.mask;
        if run.is_none() && enable.is_none() && mask.is_none() {
            return "Would have changed".into();
        }
        Action {
            run,
            enable,
            mask,
            may_be_job: false,
        }
        .would()
        .into()
    }

    fn refreshes(action: &Action) -> bool {
        matches!(action.run, Some(Verb::Restart | Verb::Reload))
    }

    fn state_warning(seen: &State) -> Option<String> {
        seen.state_warning()
    }

    fn warnings(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Vec<String> {
        let is_first = host.is_offline()
            && self.ensure.is_some()
            && !cx.cache.services.was_remarked.replace(true);
        let text = "this system is not running: services are only enabled and disabled";
        let mut warnings = cx.cache.services.checked.borrow().clone();
        warnings.extend(is_first.then(|| text.into()));
        // ccm may misjudge a plain script, unlike a service that its init system tracks.
        let is_skipped = cx.options.refresh
            && cx.provider.info.name == "sysv"
            && seen.runs.answer == Answer::No
            && self.ensure.is_none()
            && self.enable != Some(false)
            && self
                .decide(cx, seen)
                .is_none_or(|action| action.run.is_none());
        warnings
            .extend(is_skipped.then(|| "the service does not run, so it is not refreshed".into()));
        warnings
    }

    fn state_name(seen: &State) -> Text {
        seen.ensure().into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let mut members = alloc::vec![
            ("name", (&*cx.common.name).into()),
            ("provider", seen.init.info.name.into()),
            ("enabled", seen.is_enabled().into()),
            ("running", (seen.runs.answer == Answer::Yes).into()),
        ];
        if seen.is_missing() {
            members.push(("missing", true.into()));
        }
        Details::Metadata(members)
    }
}

impl Service {
    /// Notes what the end of the run must do for a service of a running init system.
    fn prepare_end(&self, cx: &Context<'_, Self>, seen: &State, host: &dyn Host) -> Result<()> {
        let mut later = later::of(cx.cache);
        if *cx.provider == systemd::INIT {
            later.note_online(&cx.common.name);
            // A dry run would find the old unit in a process that the real run replaces.
            let run = self.decide(cx, seen).and_then(|action| action.run);
            let is_replaced = cx.options.noop && matches!(run, Some(Verb::Restart | Verb::Stop));
            cx.cache.services.is_watched.set(!is_replaced);
        } else if cx.provider.has_scripts && !cx.options.noop && !seen.is_missing() {
            let unit = unit::Unit::find(&cx.common.name, cx.provider, host)?;
            later.note_script(unit.with_status(self.has_status));
        }
        Ok(())
    }
}

impl Interaction for Service {
    const LISTS_VOLATILE_PATHS: bool = true;
    const RESTARTS: bool = true;
    const OF_THE_SYSTEM: bool = true;

    fn should_run(&self) -> Option<bool> {
        self.ensure.map(|ensure| ensure == Ensure::Running)
    }

    fn is_running(resource: &Ready, cache: &RunCache, host: &dyn Host) -> bool {
        undo::Before::of_running(resource, cache, host).is_some()
    }

    fn is_watched(&self, _: &Common, cache: &RunCache, _: &dyn Host) -> bool {
        cache.services.is_watched.take()
    }

    fn findings(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> Vec<Error> {
        systemd::findings(self, common, cache, host)
    }

    fn explain_check(
        error: Error,
        since: Timestamp,
        common: &Common,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Error {
        log::add_to(error, since, common, cache, host)
    }

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let own = key(&["service", common.name.trim_end_matches(".service")]);
        let runs = self.ensure == Some(Ensure::Running);
        // A service that is only stopped or disabled is like one that is absent.
        if runs || self.enable == Some(true) || self.mask == Some(true) {
            to.has(Noun::The("service"), &own);
        } else {
            to.names(&own);
        }
    }

    fn on_name(name: &Text, cache: &RunCache) {
        cache.add_name(Self::NAME, name);
    }

    fn effects(&self, change: &Foreseen<'_>, to: &mut Effects) {
        if change.may(&["start", "restart", "reload"]) {
            effects::add(change.may(&["start"]), to);
        }
    }

    fn writes(&self, cx: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        if self.enable.is_some() || self.mask.is_some() {
            let unit = unit::Unit::find(&cx.common.name, cx.provider, host)?;
            for link in cx.provider.rules.link_paths(self, &unit, host)? {
                to.file(link);
            }
            preset::path(cx, host)?
                .into_iter()
                .for_each(|it| to.file(it));
        }
        Ok(())
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let name = common.name.trim_end_matches(".service");
        let runs = self.should_run();
        // A masked service does not start at boot.
        let enable = self
            .enable
            .or(self.mask.filter(|mask| *mask).map(|_| false));
        for (key, value) in [("ensure", runs), ("enable", enable), ("mask", self.mask)] {
            if let Some(value) = value {
                to.flag(format!("`{key}` of service {name}"), value);
            }
        }
    }

    fn may_create(_: &str, _: &str) -> bool {
        false
    }
}
