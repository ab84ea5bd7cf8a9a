//! Runs the package manager to install or remove packages.
//!
//! A transaction is usually one command. It is retried only if the failure has a known fix:
//! refreshing the package lists, repairing dpkg, including the changes of later resources, or
//! leaving out packages that cannot be fetched and were not asked for.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::action::Verb;
use super::archives::{self, PrivateCache};
use super::cache::{Declared, Scope};
use super::change::Change;
use super::recommended::is_any_missing;
use super::source::Method;
use super::{
    Package, State, answers, call, debconf, dependants, feeds, guard, hold, lists, marks,
    replacement, world,
};
use crate::error::{Error, Result};
use crate::host::{Host, Output};
use crate::resource::Resource;
use crate::resource::system::command;
use crate::resource::system::optional::any;

struct Transaction<'a> {
    scope: Scope<'a>,
    /// The first change. All others are of the same kind: installations or removals.
    first: &'a Change,
    changes: Vec<Change>,
    /// The packages of the manifests that are not part of the transaction.
    others: Vec<Declared>,
    /// Whether recommended packages are left out, because a download has failed.
    skips_recommended: bool,
    /// The entries that were taken out of apk's `world` file for the time of the transaction.
    set_aside: Option<Vec<String>>,
    /// The cache of the current attempt, if apt must not use that of the machine.
    cache: Option<PrivateCache>,
    answers: debconf::Given,
}

/// Makes changes that [`Change::fits`] has accepted. Returns the end of the manager's output.
///
/// # Errors
/// When the manager fails, or the changes contradict another package of a manifest.
pub(super) fn run(changes: &[Change], scope: Scope<'_>, host: &mut dyn Host) -> Result<String> {
    let Some(first) = changes.first() else {
        return Ok(String::new());
    };
    scope.keep_original(host);
    let mut transaction = Transaction {
        scope,
        first,
        changes: Vec::new(),
        others: scope.declared(),
        skips_recommended: false,
        set_aside: None,
        cache: None,
        answers: debconf::Given::default(),
    };
    transaction.add(changes);
    if !first.verb.installs() {
        replacement::download(changes, &transaction.others, scope, host)?;
    }
    archives::prepare(scope, host);
    transaction.answers = debconf::prepare(changes, &transaction.others, scope, host)?;
    let mut reached = transaction.others.clone();
    let is_cheap = scope.database(host).is_cheap();
    reached.retain(|it| is_cheap && !it.is_ahead() && guard::is_reached(it, scope, host));
    let output = transaction.persist(host);
    let released = match &output {
        Ok(output) if output.code == 0 => world::release(&transaction.changes, host),
        _ => Ok(()),
    };
    let put_back = transaction.set_aside.as_ref();
    let put_back = put_back.map_or(Ok(()), |entries| world::put_back(entries, scope, host));
    replacement::finish(&transaction.changes, scope, host);
    let held = transaction.hold_again(host);
    let mut output = output?;
    transaction.answers.hide(&mut output, scope, host);
    if output.code != 0 {
        let names: Vec<&str> = changes.iter().map(|it| &*it.name).collect();
        let error = call::failed(
            first.verb.name(),
            &names.join(", "),
            scope.manager.program(),
            &output,
        );
        return Err(if lists::lacks_package(&output) {
            lists::blame(error, scope)
        } else {
            error
        });
    }
    scope.cache.relay(&output);
    lists::note_installation(scope);
    if transaction.skips_recommended {
        scope.cache.warn(NO_RECOMMENDED.into());
    }
    held.and(released).and(put_back)?;
    transaction.restore(&reached, host)?;
    Ok(command::said(&output))
}

impl Transaction<'_> {
    fn add(&mut self, changes: &[Change]) {
        let names = guard::set_of(&mut changes.iter().map(|it| &*it.name));
        self.others.retain(|it| !names.contains(&it.common.name));
        self.changes.extend_from_slice(changes);
    }

    fn arguments(&self) -> Vec<String> {
        self.changes
            .iter()
            .flat_map(|it| it.arguments.clone())
            .collect()
    }

    /// Tries until the manager succeeds or no remedy is left.
    fn persist(&mut self, host: &mut dyn Host) -> Result<Output> {
        let (mut is_renewed, mut download_failure) = (false, None);
        loop {
            for name in self.changes.iter().filter_map(|it| it.held.as_ref()) {
                hold::set(name, false, self.scope, host)?;
            }
            let installs = self.first.verb.installs();
            let result = if installs {
                self.install(host)
            } else {
                self.remove(host)
            };
            let reason = match &result {
                // Check the output too: apk exits with 0 even when it refuses to remove a package.
                Ok(output) if output.code == 0 && !call::says(output, &["not removed due to"]) => {
                    return result;
                }
                Ok(output) => command::said(output),
                Err(error) => error.to_string(),
            };
            if self.add_named_in(&reason, host) {
                continue;
            }
            let is_lacking = installs && result.as_ref().is_ok_and(lists::lacks_package);
            if !is_lacking {
                return result;
            }
            if !is_renewed && lists::renew(self.scope, host)? {
                is_renewed = true;
                self.choose_versions_again(host)?;
            } else if self.skips_recommended {
                return download_failure.unwrap_or(result);
            } else if self.may_skip_recommended(&reason) {
                self.skips_recommended = true;
                download_failure = Some(result);
            } else if !self.set_aside(&reason, host)? {
                return result;
            }
        }
    }

    /// Whether an installation of files may have failed only for a recommended package.
    fn may_skip_recommended(&self, reason: &str) -> bool {
        let method = self.scope.manager.files.method;
        matches!(method, Method::Archives | Method::Feeds)
            && is_about_download(reason)
            && self.has_only_files()
            && self.first.wanted.recommends != Some(false)
    }

    /// Takes blocking entries out of apk's `world` file, once. Returns whether there were any.
    fn set_aside(&mut self, reason: &str, host: &mut dyn Host) -> Result<bool> {
        if self.set_aside.is_some() {
            return Ok(false);
        }
        self.set_aside = world::set_aside(reason, &self.changes, self.scope, host)?;
        Ok(self.set_aside.is_some())
    }

    fn has_only_files(&self) -> bool {
        self.changes.iter().all(|it| it.wanted.file().is_some())
    }

    /// Selects the versions again, since refreshed lists may offer a different latest version.
    fn choose_versions_again(&mut self, host: &dyn Host) -> Result<()> {
        for change in &mut self.changes {
            let seen = State::read(&change.wanted, &change.name, self.scope, host)?;
            if let Some(new) = Change::of(&change.wanted, &change.name, &seen)? {
                change.arguments = new.arguments;
            }
        }
        Ok(())
    }

    /// Adds the changes of later resources whose packages are named in the reason for a failure.
    /// Returns whether there are any.
    fn add_named_in(&mut self, reason: &str, host: &dyn Host) -> bool {
        let words = reason.split(|it: char| !it.is_alphanumeric() && !"._+-".contains(it));
        // Also match without the version and release that apk and dnf append, as in `zsh-5.9-r4`.
        let bare = words.clone().filter_map(|word| word.rsplitn(3, '-').nth(2));
        let words = guard::set_of(&mut words.chain(bare));
        // A further download would only keep files from being installed without a network.
        let needs_file = self.has_only_files() && is_about_download(reason);
        let others = self.others.iter();
        let others = others.filter(|it| !needs_file || it.wanted.file().is_some());
        let named = others.filter(|it| {
            let name = it.common.name.split([':', '@']).next().unwrap_or_default();
            words.contains(name)
        });
        let changes: Vec<Change> = named.filter_map(|it| self.early_change(it, host)).collect();
        for change in &changes {
            self.scope.cache.set_early(&change.name, change.verb);
        }
        self.add(&changes);
        !changes.is_empty()
    }

    /// The change that `other` needs, if that resource has not run yet and may join this
    /// transaction.
    fn early_change(&self, other: &Declared, host: &dyn Host) -> Option<Change> {
        let Declared { common, wanted, .. } = other;
        if !other.is_ahead() || common.require.iter().any(|it| it.kind() != Package::NAME) {
            return None;
        }
        let seen = State::read(wanted, &common.name, self.scope, host).ok()?;
        let change = Change::of(wanted, &common.name, &seen).ok()??;
        // Skip an unversioned installation: the manager installs the newest version of a missing
        // dependency by itself.
        let is_implied =
            change.verb == Verb::Install && wanted.ensure.version().or(wanted.file()).is_none();
        let word = |it: &Change| it.command.split(' ').next();
        (!is_implied && word(&change) == word(self.first)).then_some(change)
    }

    fn install(&mut self, host: &mut dyn Host) -> Result<Output> {
        if self.changes.iter().all(|it| it.wanted.file().is_none()) {
            return self.install_guarded(host);
        }
        match self.scope.manager.files.method {
            Method::Archives => {
                self.cache = PrivateCache::make(&self.changes, self.scope, host);
                let output = self.install_guarded(host);
                if let Some(cache) = self.cache.take() {
                    cache.finish(host);
                }
                output
            }
            Method::Feeds => self.install_beside_feeds(host),
            Method::Offline {
                options,
                recommended,
            } if self.has_only_files() => self.install_offline(options, recommended, host),
            Method::Offline { .. } => self.install_guarded(host),
        }
    }

    fn install_beside_feeds(&self, host: &mut dyn Host) -> Result<Output> {
        let (words, is_offline) = (self.words("", host), self.skips_recommended);
        match feeds::install(&words, &self.changes, is_offline, self.scope, host)? {
            Some(output) => Ok(self.record(output)),
            None => feeds::remove_other_builds(&self.changes, host)?
                .map_or_else(|| self.execute("", host), Ok),
        }
    }

    /// Installs files with the `options` that need no network, unless they lack a dependency, or
    /// the query `recommended` lists a missing package.
    fn install_offline(
        &self,
        options: &str,
        recommended: Option<&str>,
        host: &mut dyn Host,
    ) -> Result<Output> {
        let recommended = recommended.filter(|_| self.first.wanted.recommends != Some(false));
        let mut online = None;
        if any(recommended, |query| {
            is_any_missing(query, &self.changes, host)
        })? {
            let output = self.install_guarded(host)?;
            // A second attempt would hide the failure of a script.
            if output.code == 0 || call::says(&output, &["Running transaction\n"]) {
                return Ok(output);
            }
            online = Some(output);
        }
        let mut offline = self.execute(options, host)?;
        if !lists::lacks_package(&offline) {
            if online.is_some() && offline.code == 0 {
                self.scope.cache.warn(NO_RECOMMENDED.into());
            }
            return Ok(offline);
        }
        let mut online = online.map_or_else(|| self.install_guarded(host), Ok)?;
        // apk refuses an unsigned file when it may download, but the cause is the dependency.
        if call::says(&online, &["UNTRUSTED signature"]) {
            core::mem::swap(&mut online.stderr, &mut offline.stderr);
        }
        online.stderr.extend(offline.stderr);
        Ok(online)
    }

    /// Installs without removing a package that must stay. The first attempt forbids removals; if it
    /// aborts, its output lists them, so no separate simulation is needed.
    fn install_guarded(&self, host: &mut dyn Host) -> Result<Output> {
        let no_remove = self.scope.manager.no_remove;
        if let Some(option) = no_remove.filter(|_| self.is_guarded(host)) {
            let output = self.execute(option, host)?;
            if output.code == 0 || !call::says(&output, &["remove is disabled"]) {
                return Ok(output);
            }
            let listing = String::from_utf8_lossy(&output.stdout);
            let removed = guard::removed(&output, &[], self.scope);
            self.allow(&removed, &answers::apt_new(&listing), host)?;
        }
        self.execute("", host)
    }

    fn remove(&self, host: &mut dyn Host) -> Result<Output> {
        if self.has_wanted_others() {
            marks::mark_wanted(self.scope, host)?;
        }
        if self.is_guarded(host) {
            let removed = guard::simulate(&self.arguments(), self.scope, host)?;
            self.allow(&removed, &[], host)?;
        }
        let mut output = self.execute("", host)?;
        // Retry while there is progress: opkg removes packages in the given order, and skips any
        // that a later one depends on.
        for _ in 1..self.changes.len() {
            if !call::says(&output, &["is depended upon"])
                || guard::removed(&output, &[], self.scope).is_empty()
            {
                break;
            }
            output = self.execute("", host)?;
        }
        Ok(output)
    }

    /// Whether there can be a package that the transaction must not remove. Only of the
    /// distribution's own manager does ccm know which packages were installed manually.
    fn is_guarded(&self, host: &dyn Host) -> bool {
        self.has_wanted_others() || self.scope.database(host).is_usual
    }

    /// Fails if one of the packages in `removed` must stay. See [`dependants::allow`].
    fn allow(&self, removed: &[String], new: &[&str], host: &dyn Host) -> Result<()> {
        guard::allow(removed, &self.others, self.scope, host)?;
        dependants::allow(removed, &self.changes, new, self.scope, host)
    }

    fn has_wanted_others(&self) -> bool {
        self.others.iter().any(|it| !it.wanted.ensure.removes())
    }

    /// Runs the package manager with the extra `options`.
    fn execute(&self, options: &str, host: &mut dyn Host) -> Result<Output> {
        let words = self.words(options, host);
        Ok(self.record(call::run_after_repair(
            &words,
            &self.answers,
            self.scope,
            host,
        )?))
    }

    /// Records which packages came from a repository, and warns of any other packages that were
    /// removed.
    fn record(&self, output: Output) -> Output {
        let Scope { manager, cache } = self.scope;
        for name in (manager.files.installed)(&String::from_utf8_lossy(&output.stdout)) {
            cache.set_fetched(&name, true);
        }
        for change in self.changes.iter().filter(|it| it.wanted.file().is_some()) {
            cache.set_fetched(&change.name, change.is_reinstall && output.code != 0);
        }
        let removed = guard::removed(&output, &self.arguments(), self.scope);
        if output.code == 0 && !removed.is_empty() {
            cache.warn(format!("also removed {}", removed.join(", ")));
        }
        output
    }

    fn words(&self, options: &str, host: &dyn Host) -> Vec<String> {
        let manager = self.scope.manager;
        let commands = self.changes.iter().map(|it| it.command);
        let command = commands.max_by_key(|it| it.len()).unwrap_or_default();
        let (verb, own) = command.split_once(' ').unwrap_or((command, ""));
        let line = [manager.program(), verb, options, manager.options, own].join(" ");
        let mut words = call::words(&line, &[], "");
        if self.first.verb.installs() {
            let skipped = self.skips_recommended.then_some(false);
            let recommends = manager
                .recommends
                .zip(skipped.or(self.first.wanted.recommends));
            words.extend(recommends.map(|(option, value)| format!("{option}{value}")));
            words.extend(self.cache.as_ref().map(PrivateCache::option));
            words.extend(guard::pins(&self.others, self.scope, host));
            words.extend(replacement::options(&self.changes, self.scope, host));
        }
        words.extend(self.arguments());
        words
    }

    /// Restores the holds that were released for the transaction, even if it failed.
    fn hold_again(&self, host: &mut dyn Host) -> Result<()> {
        let mut result = Ok(());
        for change in &self.changes {
            if let (Some(name), Some(true)) = (&change.held, change.wanted.hold) {
                result = result.and(hold::set(name, true, self.scope, host));
            }
        }
        result
    }

    /// Checks earlier resources again, and removes packages that must be absent but were installed
    /// as dependencies.
    fn restore(&self, reached: &[Declared], host: &mut dyn Host) -> Result<()> {
        for earlier in reached {
            let (name, ensure) = (&earlier.common.name, &earlier.common.ensure);
            let undone = || format!("package {name} is no longer {ensure}");
            if self.first.verb.installs()
                && earlier.wanted.ensure.removes()
                && !guard::is_reached(earlier, self.scope, host)
            {
                let removed = earlier.wanted.change(name, self.scope, host);
                removed.map_err(|error| error.doing(undone()))?;
            }
            if !guard::is_reached(earlier, self.scope, host) {
                return Err(Error::invalid(undone()));
            }
        }
        Ok(())
    }
}

/// Whether the reason for a failure is a download of apt or opkg.
fn is_about_download(reason: &str) -> bool {
    reason.contains("Failed to fetch") || reason.contains("Failed to download")
}

const NO_RECOMMENDED: &str = "recommended packages could not be fetched, and were left out";
