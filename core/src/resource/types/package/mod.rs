//! `package`: manages a package through the distribution's package manager.
//!
//! The desired and installed versions are compared before and after a change, using the package
//! manager's version ordering.
//!
//! - `manager` has a row for each package manager; `call` runs its commands, `answers` reads them.
//! - `state` observes a package with `database`, `names` and `source`; `action` decides.
//! - `transaction` makes a `change`, `together` joins those of several resources.
//! - `archives` (apt), `feeds` (opkg) and `world` (apk) make a manager install the given files.
//!   `recommended` tells whether dnf needs a mirror for them.
//! - `guard` protects the other packages of the manifest, which are listed in `cache`.
//!   `dependants` protects those that were installed manually.
//! - `replacement` downloads a package before the one that it replaces is removed.
//! - `lists` fetches the lists of available packages, and `daily` limits the fetches for `latest`.
//!   `marks` and `hold` tell the manager what to keep.
//! - `upgrade` implements `*` and `autoremove`, within the `limits` of the manifests; `steps` reads
//!   and shows what they do.
//! - `preseed` reads the property `answers`, `questions` the files of debconf; `debconf` compares
//!   and sets them.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Result};
use crate::host::{Files, Host};
use crate::resource::interaction::{Interaction, Resolve};
use crate::resource::property::read::Block;
use crate::resource::property::{LocalPath, PropertyType, Time, check_default_ensure, properties};
use crate::resource::system::relay;
use crate::resource::system::sweep::Sweep;
use crate::resource::things::{Detail, Noun, Things, key};
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, Doubt, Planned, Provider,
    ProviderInfo, Ready, Resource, RunCache, Undo,
};
use crate::value::Text;

mod action;
mod answers;
mod archives;
mod cache;
mod call;
mod change;
mod daily;
mod database;
mod debconf;
mod dependants;
mod ensure;
mod feeds;
mod guard;
mod hold;
mod limits;
mod lists;
mod manager;
mod marks;
mod metadata;
mod names;
mod preseed;
mod questions;
mod recommended;
mod record;
mod replacement;
mod source;
mod state;
mod steps;
mod together;
mod transaction;
mod unreached;
mod upgrade;
pub mod version;
mod world;

pub(crate) use action::Action;
pub(crate) use cache::PackageCache;
pub(crate) use ensure::Ensure;
pub(crate) use manager::Manager;
pub(crate) use preseed::Answers;
pub(crate) use state::State;
pub(crate) use upgrade::ALL;

use action::Verb;
use cache::Scope;
use change::Change;
use debconf::Debconf;
use lists::MaxAge;
use upgrade::Upgrade;

properties! {
    /// Installs, upgrades or removes a package, with apt, dnf, apk or opkg.
    ///
    /// ```yaml
    ///     - package:
    ///         - chrony
    ///         - telnetd: {ensure: absent}
    ///         - "*": {ensure: latest, autoremove: true}
    /// ```
    ///
    /// ## Uninstall or install a package
    ///
    /// `ensure: absent` uninstalls a package. With apt and apk, `purged` also removes its
    /// configuration files.
    ///
    /// ccm waits up to 60 seconds for the package manager's locks.
    ///
    /// Consecutive packages share one transaction. So if one fails, later packages may change
    /// even with `fail_on_error`.
    ///
    /// ccm refuses a change that would also remove one of these packages:
    ///
    /// - A package that the manifest wants. The packages of later roles are not protected.
    /// - A manually installed package, such as a program whose library you remove. To allow that,
    ///   declare it `absent` too. A metapackage, or one that conflicts with a wanted package, is
    ///   removed with a warning.
    ///
    /// On OpenWrt, to replace `dnsmasq` by `dnsmasq-full`, list the removal first. If both
    /// names start with the same word, ccm downloads the replacement before the removal. If
    /// that fails, the old package stays if the uplink or login may need it.
    ///
    /// ## Update the package lists
    ///
    /// Before an installation, ccm runs `apt update` or the like if the lists are missing, are
    /// older than the sources, or lack the package.
    ///
    /// Without `refresh`, `latest` also fetches lists that are older than 24 hours, or dated
    /// over an hour in the future. dnf follows its own settings instead.
    ///
    /// ccm tries that fetch once in 24 hours and after each boot, and only warns if it fails.
    /// It is skipped with `source`, in a trial run, and on a read-only root without
    /// `--remount`.
    ///
    /// ## Warnings of packages
    ///
    /// A package may warn that the machine will not boot, and still succeed. So ccm shows up to
    /// 20 output lines per resource that contain `warning:` or `error:`, in any letter case. It
    /// hides known secrets, such as `answers` of type `password`. Packages in one transaction
    /// report their warnings at the first one.
    ///
    /// ## Upgrade everything
    ///
    /// `"*"` with `ensure: latest` upgrades all packages. Configuration files that you have
    /// changed stay. ccm refuses this with opkg, and on OpenWrt also with apk: use sysupgrade
    /// there.
    ///
    /// The upgrade fails if no repository can be reached and nothing is upgraded.
    ///
    /// If you ship a package repository with your manifests, write `refresh: 0s`, so each run
    /// rereads its lists.
    ///
    /// ccm skips an upgrade that would change a held or pinned package, or contradict another
    /// `package` resource. With apk, the resource fails instead.
    ///
    /// `autoremove` keeps the running kernel and the manifest's packages. To run it alone, use
    /// `"*"` with `ensure: present`.
    ///
    /// ## Pin a version
    ///
    /// To pin a package, give its version as `ensure`. `hold: true` blocks system upgrades of
    /// it, but `ensure` can still change the version. Without `hold`, ccm respects an existing
    /// hold, except with apk. dnf 4 needs its versionlock plugin for holds.
    ///
    /// ## Tagged repositories
    ///
    /// With apk, a name such as `tool@testing` takes a package from the repository with that
    /// tag. If you omit the tag, the package keeps its tag from /etc/apk/world.
    ///
    /// ## Install a file
    ///
    /// `source` installs a package file, which needs no signature. `present` then means the
    /// file's version, and `latest` also accepts a newer one. If a mirror has the same version,
    /// ccm takes the file, unless that version was installed before the run.
    ///
    /// Dependencies come from the mirror, and so do recommended packages if there is a network.
    /// List files that need each other consecutively. For apk, list the dependencies of an
    /// unsigned file before it.
    ///
    /// An upgrade may replace a package from `source` with the mirror's build. With apt,
    /// `hold: true` prevents that. With apk, it happens only with `latest` or `hold: false`.
    ///
    /// ## Answer questions
    ///
    /// `debconf-show NAME` lists the questions for `answers`, which only apt uses. An answer is
    /// text, a number, a boolean or a list. If an installed package has other answers, ccm
    /// reconfigures it, which may reset its data. ccm refuses to reconfigure slapd.
    ///
    /// A package deletes a password from debconf after use, so ccm cannot compare it. If ccm has
    /// not configured the package before, it assumes that the password is right, and warns once.
    ///
    /// ## Limits
    ///
    /// - A dry run does not foresee conflicts, unknown names, or removals that apk and opkg
    ///   refuse.
    /// - dnf and opkg may replace a wanted package by its successor; the resource then fails.
    /// - A virtual package stands for the package that provides it. ccm looks that up in each
    ///   run.
    pub(crate) struct Package {
        /// the wanted version
        ensure: Ensure = Ensure::Present,
        /// before a change, fetch package lists that are older than this; 24h for latest
        refresh: Option<Time>,
        /// a .deb, .rpm, .apk or .ipk file to install, relative to the manifest
        source: Option<LocalPath<Text>>,
        /// whether apt and dnf also install recommended packages; by default as they are configured
        recommends: Option<bool>,
        /// whether upgrades of the system leave the package alone; by default this is not changed
        hold: Option<bool>,
        /// also remove the dependencies that no package needs any more
        autoremove: bool = false,
        /// the answers to questions of debconf, such as {postfix/mailname: example.org}
        #[secret]
        answers: Answers,
    }
}

impl Provider for Manager {
    fn info(&self) -> ProviderInfo {
        self.info
    }
}

impl Resource for Package {
    const NAME: &'static str = "package";
    type Provider = Manager;
    const PROVIDERS: &'static [Manager] = manager::MANAGERS;
    const ENSURE_OF_ALL: Option<&'static str> = Some("latest");
    type State = State;
    type Action = Action;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        check_default_ensure(block, Ensure::SCHEMA, true)?;
        if &*common.name == ALL {
            return upgrade::check(read, common, block);
        }
        names::check(&common.name).map_err(|fault| common.name_fault(fault))?;
        if read.hold == Some(true) && read.ensure.removes() {
            return Err(block.fault(
                "hold",
                "`hold` cannot be true for a package that is removed",
            ));
        }
        if read.file().is_some_and(|path| path.contains("://")) {
            let text = "`source` must be a path: download the package with a file resource first";
            return Err(block.fault("source", text));
        }
        Ok(())
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let mut seen = match &*cx.common.name {
            ALL => State {
                is_all: true,
                ..State::empty(cx.provider)
            },
            _ => self.observe_one(cx, host)?,
        };
        if !cx.options.noop && archives::is_used(cx.into(), host) {
            cx.cache.packages.uses_apt.set(true);
        }
        let Some(upgrade) = self.upgrade(cx, host)? else {
            return Ok(seen);
        };
        cx.cache
            .packages
            .survey(&cx.cache.run.manifests.borrow(), host);
        seen.is_outdated |= upgrade.is_outdated(host)?;
        let plans = match upgrade.plans(host) {
            // Ignore the error if the package lists are outdated: new lists may fix it.
            Err(_) if seen.is_outdated => Vec::new(),
            plans => plans?,
        };
        for plan in plans {
            seen.steps.extend(plan.steps);
            seen.left_out = seen.left_out.or(plan.warning);
        }
        Ok(seen)
    }

    fn decide(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Action> {
        // A failure to fetch the lists must be reported even if no package changes.
        let is_due = seen.needs_upkeep()
            || (!cx.cache.packages.warnings.borrow().is_empty() && self.ensure == Ensure::Latest);
        let needed = action::needed(self, seen);
        // Report a change that an earlier shared transaction has made for this package, even if
        // only a hold or a reconfiguration is left to do.
        let verb = needed
            .filter(|verb| verb.installs() || matches!(verb, Verb::Remove | Verb::Purge))
            .or_else(|| action::done_earlier(self, &cx.common.name, seen, cx.into()))
            .or(needed)
            .or_else(|| (is_due && !cx.options.noop).then_some(Verb::Upkeep))?;
        let ensure = cx.common.ensure.clone();
        let from = action::version_before(&cx.common.name, seen, cx.into());
        let hold = self.hold.filter(|hold| *hold != seen.is_held);
        Some(Action {
            verb,
            ensure,
            from,
            hold,
            mismatches: seen.mismatches.clone(),
            steps: seen.steps.clone(),
        })
    }

    fn carry_out(&self, cx: &Context<'_, Self>, _: &Action, host: &mut dyn Host) -> Result<Done> {
        let mut done = match &*cx.common.name {
            ALL => Done {
                had_no_effect: true,
                ..Done::default()
            },
            _ => self.change(&cx.common.name, cx.into(), host)?,
        };
        let mut made = Vec::new();
        if let Some(upgrade) = self.upgrade(cx, host)? {
            let said;
            (made, said) = upgrade.run(host)?;
            done.said += &said;
            done.had_no_effect &= made.is_empty();
        }
        cx.cache.packages.made.replace(made);
        done.warnings = cx.cache.packages.warnings.take();
        let (speaker, printed) = (cx.provider.info.name, cx.cache.packages.printed.take());
        done.warnings.extend(relay::redacted(
            speaker, &printed, cx.common, cx.cache, host,
        ));
        Ok(done)
    }

    fn check_preconditions(
        &self,
        cx: &Context<'_, Self>,
        _: &Action,
        host: &dyn Host,
    ) -> Result<()> {
        let seen = self.observe(cx, host)?;
        let change = Change::of(self, &cx.common.name, &seen)?;
        // Only check the answers if the version stays: another version may have other choices.
        if change.is_none()
            && let Some(debconf) = self.debconf(&cx.common.name, cx.into())
        {
            debconf.check(host)?;
        }
        guard::check_preconditions(&seen.dependants, change.as_slice(), cx.into(), host)
    }

    fn undo(
        &self,
        _: &Context<'_, Self>,
        seen: &State,
        action: &Action,
        _: &dyn Host,
    ) -> Result<Undo> {
        // Recording the answers for the first time does not count as a change.
        if action.verb == Verb::Upkeep
            && seen.lacks_record
            && !seen.is_outdated
            && !seen.is_dependency
        {
            return Ok(Undo::default());
        }
        Ok(irreversible())
    }

    /// Checks that the desired state was reached. The error includes the package manager's output,
    /// because apk exits successfully even when it keeps a package that others need.
    fn verify(
        &self,
        cx: &Context<'_, Self>,
        _: &Self::Action,
        done: &Done,
        host: &dyn Host,
    ) -> Result<State> {
        let seen = self.observe(cx, host)?;
        let more = match (action::needed(self, &seen), &seen.available) {
            (None, _) => return Ok(seen),
            (Some(Verb::Hold), _) => " and not held".into(),
            (Some(Verb::Release), _) => " and held".into(),
            (Some(Verb::Reconfigure), _) => {
                let questions: Vec<&str> = seen.mismatches.iter().map(|it| &*it.question).collect();
                let text = format!(
                    "the package has not kept the answer to {}: check the answer, or manage the \
                     file that the package reads it from",
                    questions.join(", ")
                );
                return Err(Error::invalid(text).about("answers"));
            }
            (Some(Verb::Steps), _) => {
                let left = steps::summary(&seen.steps);
                let text =
                    format!("failed to reach desired state: the package manager has not {left}");
                return Err(Error::invalid(text).with_output(&*done.said));
            }
            (_, Some(version)) => format!(", {version} is available"),
            (_, None) => String::new(),
        };
        let (ensure, found) = (&cx.common.ensure, seen.ensure());
        let text = format!("failed to reach desired state: {ensure}: it is {found}{more}");
        Err(Error::invalid(text).with_output(&*done.said))
    }

    fn state_warning(seen: &State) -> Option<String> {
        let names = &seen.dependants;
        let removal =
            (!names.is_empty()).then(|| format!("would also remove {}", names.join(", ")));
        removal.or_else(|| seen.left_out.clone())
    }

    fn warnings(&self, cx: &Context<'_, Self>, _: &State, _: &dyn Host) -> Vec<String> {
        let is_ignored = !self.answers.is_empty() && !cx.provider.has_debconf;
        let warning = || {
            format!(
                "`answers` is ignored: {} has no debconf",
                cx.provider.info.name
            )
        };
        Vec::from_iter(is_ignored.then(warning))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        action: &Action,
        _: &dyn Host,
        deltas: &mut Deltas,
    ) {
        let version = if cx.options.noop {
            self.ensure.version().or(seen.available.as_deref())
        } else {
            seen.installed().map(|found| &*found.version)
        };
        action.deltas(version, deltas);
        steps::add_deltas(&steps_of(cx, action), deltas);
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        action: &Action,
        _: &dyn Host,
    ) -> Option<Difference> {
        Some(steps::difference(&steps_of(cx, action)))
    }

    fn doubt(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Doubt> {
        if self.decide(cx, seen).is_some() {
            None
        } else if seen.is_outdated {
            let reason = "the package lists are missing or old, and only a real run refreshes them";
            Some(Doubt::Because(reason))
        } else if seen.has_closed_answers {
            Some(Doubt::Because(
                "only root can read some of its debconf answers",
            ))
        } else {
            self.ensure.removes().then_some(Doubt::Missing)
        }
    }

    fn dry_run_message(&self, action: &Action) -> Cow<'static, str> {
        action.would()
    }

    fn state_name(seen: &State) -> Text {
        seen.ensure().into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        metadata::of(&cx.common.name, seen)
    }
}

impl Interaction for Package {
    const DONE: &'static str = "is installed";
    const OF_THE_SYSTEM: bool = true;
    const INSTALLS: bool = true;
    const HAS_TRANSACTION: bool = true;

    fn is_destructive(&self) -> bool {
        self.ensure.removes() || self.autoremove
    }

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let name = names::without_tag(&common.name);
        if name != ALL {
            let own = key(&["package", name]);
            to.entry(Noun::The("package"), &own, "", !self.ensure.removes());
        }
    }

    fn sweep(&self, name: &str) -> Option<Sweep> {
        (name == ALL || self.autoremove).then_some(Sweep::Packages)
    }

    /// A later role may declare the dependants absent.
    fn needs_later(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        let provider = common.provider.as_deref();
        let choose = || cache.choice.of(Self::PROVIDERS, provider, Self::NAME, host);
        self.ensure.removes()
            && choose().is_ok_and(|manager| {
                let scope = Scope {
                    manager,
                    cache: &cache.packages,
                };
                State::read(self, &common.name, scope, host)
                    .is_ok_and(|seen| !self.dependants(&seen, scope, host).is_empty())
            })
    }

    fn on_begin(resource: &Planned, resolve: &Resolve<'_>, cache: &RunCache) {
        if &*resource.common.name != ALL
            && let Some(package) = resolve(resource)
        {
            let manifests = cache.run.manifests.borrow();
            let mut running = manifests.running.last().into_iter();
            let will_run = running.all(|manifest| manifest.will_run(resource));
            cache.packages.declare(&package, will_run);
        }
    }

    fn on_end(resource: &Planned, is_skipped: bool, cache: &RunCache) {
        if &*resource.common.name != ALL {
            cache.packages.finish(&resource.common, is_skipped);
        }
    }

    fn has_changed_early(resource: &Planned, cache: &RunCache, host: &dyn Host) -> bool {
        crate::need!("select", false);
        let name = &resource.common.name;
        cache
            .packages
            .after_transaction(name)
            .is_some_and(|(wanted, scope)| {
                let seen = State {
                    found: names::installed(name, scope, host).into_iter().next(),
                    ..State::empty(scope.manager)
                };
                let version = seen.installed().map(|found| found.version.clone());
                action::version_before(name, &seen, scope) != version
                    && action::done_earlier(&wanted, name, &seen, scope).is_some()
            })
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let name = names::without_tag(&common.name);
        if name == ALL {
            return;
        }
        to.flag(
            format!("`ensure` of package {name}"),
            !self.ensure.removes(),
        );
        let latest = (self.ensure == Ensure::Latest).then_some("latest");
        if let Some(version) = self.ensure.version().or(latest) {
            to.value(format!("the version of package {name}"), version);
        }
        if let Some(hold) = self.hold {
            to.flag(format!("`hold` of package {name}"), hold);
        }
        for (question, answer) in self.answers.iter().filter(|_| !self.ensure.removes()) {
            to.value(format!("the answer to {question}"), &**answer);
        }
    }

    /// An upgrade of all packages creates nothing that a later resource needs.
    fn may_create(name: &str, _: &str) -> bool {
        name != ALL
    }

    fn run_transaction(
        all: &[Ready],
        cache: &RunCache,
        before: &mut dyn FnMut(&Common, &mut dyn Host),
        host: &mut dyn Host,
    ) {
        together::change(all, cache, before, host);
    }
}

impl Package {
    /// The transaction for `*` or `autoremove`. `None` if neither is requested, or if some
    /// manifests of the run are still unknown.
    fn upgrade<'a>(
        &'a self,
        cx: &Context<'a, Self>,
        host: &dyn Host,
    ) -> Result<Option<Upgrade<'a>>> {
        let upgrade = Upgrade::of(&cx.common.name, self, cx.into())?;
        if upgrade.is_some_and(Upgrade::moves_all)
            && let Some(reason) = cx.cache.layout(host)?.upgrade_refusal
        {
            return Err(Error::invalid(reason));
        }
        Ok(upgrade.filter(|_| !cx.cache.run.managed.is_held.get()))
    }

    /// How old the lists of available packages may be.
    fn max_age(&self) -> MaxAge {
        MaxAge {
            limit: self.refresh.as_ref().map(|refresh| refresh.time),
            is_latest: self.ensure == Ensure::Latest,
        }
    }

    /// The other packages that would go with this one, if it is to be removed.
    fn dependants(&self, seen: &State, scope: Scope<'_>, host: &dyn Host) -> Vec<String> {
        if self.ensure.removes() && seen.installed().is_some() {
            return guard::dependants(&seen.targets, scope, host);
        }
        Vec::new()
    }

    /// The path of the file to install.
    fn file(&self) -> Option<&str> {
        let source = self.source.as_ref().filter(|_| !self.ensure.removes())?;
        Some(&source.0)
    }

    /// The state of a single package, as opposed to `*`.
    fn observe_one(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let mut seen = State::read(self, &cx.common.name, cx.into(), host)?;
        let dependants = self.dependants(&seen, cx.into(), host);
        if !dependants.is_empty() {
            let manifests = cx.cache.run.manifests.borrow();
            cx.cache.packages.survey(&manifests, host);
        }
        if cx.options.noop {
            seen.dependants = dependants;
        }
        let debconf = self.debconf(&cx.common.name, cx.into());
        if let Some(debconf) = debconf.filter(|_| seen.installed().is_some()) {
            seen.mismatches = debconf.mismatches(host)?;
            seen.has_closed_answers = !debconf.is_readable(host)?;
        }
        Ok(seen)
    }

    /// The debconf answers of the package, unless it is to be removed.
    fn debconf<'a>(&'a self, name: &'a Text, scope: Scope<'a>) -> Option<Debconf<'a>> {
        Debconf::of(name, &self.answers, scope).filter(|_| !self.ensure.removes())
    }

    /// Makes the changes that earlier transactions have not made. The state is read again after
    /// each step, which may have installed another version or a provider of the name.
    fn change(&self, name: &Text, scope: Scope<'_>, host: &mut dyn Host) -> Result<Done> {
        scope.cache.failure(name).map_or(Ok(()), Err)?;
        let mut seen = State::read_afresh(self, name, scope, host)?;
        let verb = action::needed(self, &seen);
        let mut done = Done {
            had_no_effect: verb
                .or(action::done_earlier(self, name, &seen, scope))
                .is_none(),
            ..Done::default()
        };
        // Purge in two steps, remove and then purge, so that removed dependants keep their
        // configuration.
        for _ in 0..if verb == Some(Verb::Purge) { 2 } else { 1 } {
            if let Some(change) = Change::of(self, name, &seen)? {
                done.said = transaction::run(&[change], scope, host)?;
                seen = State::read(self, name, scope, host)?;
            }
        }
        if let (Some(hold), Some(found)) = (self.hold, seen.installed()) {
            hold::set(&found.name, hold, scope, host)?;
        }
        if let Some((debconf, found)) = self.debconf(name, scope).zip(seen.installed()) {
            done.had_no_effect &= !debconf.converge(&found.name, host)?;
        }
        if seen.is_dependency
            && let Err(error) = marks::mark_wanted(scope, host)
        {
            scope.cache.warn(format!("{error}"));
        }
        Ok(done)
    }
}

/// The planned steps in a dry run, or the steps actually performed in a real run.
fn steps_of(cx: &Context<'_, Package>, action: &Action) -> Vec<steps::Step> {
    if cx.options.noop {
        action.steps.clone()
    } else {
        cx.cache.packages.made.borrow().clone()
    }
}

/// Marks a package change as irreversible: the old version may be unavailable, and a removal can
/// remove other packages too.
pub(crate) fn irreversible() -> Undo {
    Undo::impossible("package changes cannot be undone")
}
