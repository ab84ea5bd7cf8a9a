//! Observes a package: the installed version and, if the decision needs it, the available one.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::answers::Found;
use super::cache::Scope;
use super::debconf::{Debconf, Mismatch};
use super::lists::MaxAge;
use super::steps::Step;
use super::{Ensure, Manager, Package, action, hold, lists, marks, names, source, version};
use crate::error::{Error, Result};
use crate::host::Host;
use crate::resource::system::optional::any;

/// The state of a package.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    pub(super) manager: &'static Manager,
    /// The version in the package database, whether fully installed or not.
    pub(super) found: Option<Found>,
    /// The names to give to the manager: that of the resource, or those of its providers.
    pub(super) targets: Vec<String>,
    /// The tag of apk's repository, such as `@edge`, from the name or else from `world`.
    pub(super) tag: String,
    /// Whether the name is only provided by other packages.
    pub(super) is_provided: bool,
    /// The newest available version, or that of `source`. It is only read if the decision needs it.
    pub(super) available: Option<String>,
    /// Whether the package is wanted but marked as a dependency, and so could be removed
    /// automatically.
    pub(super) is_dependency: bool,
    /// Whether this run has installed the version of `source` from a repository, as a dependency
    /// of an earlier resource.
    pub(super) is_other_build: bool,
    pub(super) is_held: bool,
    /// The decision needs the lists of available packages, and they are outdated.
    pub(super) is_outdated: bool,
    /// In a dry run: the other packages that a removal would remove.
    pub(super) dependants: Vec<String>,
    /// The desired debconf answers that differ from the installed package's configuration.
    pub(super) mismatches: Vec<Mismatch>,
    /// Whether a cleared debconf password is assumed correct and still has to be recorded.
    pub(super) lacks_record: bool,
    /// Some answers are in a file that this user cannot read.
    pub(super) has_closed_answers: bool,
    /// Whether this is the state of the `*` resource, which covers all packages.
    pub(super) is_all: bool,
    /// What an upgrade of all packages or `autoremove` has to do.
    pub(super) steps: Vec<Step>,
    /// Why some upgrades are not among the steps.
    pub(super) left_out: Option<String>,
}

impl State {
    /// A state in which nothing is installed.
    pub(super) fn empty(manager: &'static Manager) -> Self {
        Self {
            manager,
            found: None,
            targets: Vec::new(),
            tag: String::new(),
            is_provided: false,
            available: None,
            is_dependency: false,
            is_other_build: false,
            is_held: false,
            is_outdated: false,
            dependants: Vec::new(),
            mismatches: Vec::new(),
            lacks_record: false,
            has_closed_answers: false,
            is_all: false,
            steps: Vec::new(),
            left_out: None,
        }
    }

    pub(super) fn installed(&self) -> Option<&Found> {
        self.found.as_ref().filter(|found| found.is_installed())
    }

    /// The value of `ensure` in events: the version, or `absent`. For all packages it is `latest` or
    /// `outdated`.
    #[must_use]
    pub(crate) fn ensure(&self) -> &str {
        match self.installed() {
            Some(found) if self.manager.splits_version => version::parts(&found.version).1,
            Some(found) => &found.version,
            None if self.is_all && self.steps.is_empty() => "latest",
            None if self.is_all => "outdated",
            None => "absent",
        }
    }

    /// Whether the manager has work to do that does not count as a change of the package.
    pub(super) fn needs_upkeep(&self) -> bool {
        self.is_outdated || self.is_dependency || self.lacks_record
    }

    /// Reads the state.
    ///
    /// # Errors
    /// When the package manager fails, or cannot install the wanted version.
    pub(super) fn read(
        wanted: &Package,
        name: &str,
        scope: Scope<'_>,
        host: &dyn Host,
    ) -> Result<Self> {
        let (manager, removes) = (scope.manager, wanted.ensure.removes());
        let (name, tag) = names::split_tag(name);
        let listed_tag = marks::tag(name, scope, host)?;
        if !tag.is_empty() && manager.marks != Some(marks::Marks::World) {
            let text = format!(
                "only apk has tags such as {tag}, and not {}",
                manager.info.name
            );
            return Err(Error::invalid(text));
        }
        let lacks_tag = !tag.is_empty() && tag != listed_tag && wanted.file().is_none();
        let meaning = names::resolve(name, removes, scope, host)?;
        let mut versions = meaning.versions;
        if wanted.file().is_some() && meaning.needs_lists {
            // The file must be installed under exactly this name, so packages that provide the name
            // do not count.
            versions.clear();
        }
        let is_provided = meaning.needs_lists && !versions.iter().all(Found::is_removed);
        let mut targets = Vec::from([name.into()]);
        if is_provided {
            targets = versions.iter().map(|found| found.name.clone()).collect();
        }
        let available = source::version(wanted, name, manager, host)?;
        let found = best(
            versions,
            wanted.ensure.version().or(available.as_deref()),
            manager,
        );
        let installed = found.as_ref().filter(|found| found.is_installed());
        // The mark cannot be undone, so a trial that would refuse it leaves it to a later run.
        let may_mark = !scope.cache.is_reversible_only.get();
        let mut seen = Self {
            is_dependency: !removes
                && may_mark
                && any(installed, |it| {
                    Ok(lacks_tag || marks::is_dependency(name, it, scope, host)?)
                })?,
            is_held: any(installed, |it| hold::is_held(it, scope, host))?,
            found,
            targets,
            tag: if tag.is_empty() {
                listed_tag
            } else {
                tag.into()
            },
            is_provided,
            available,
            ..Self::empty(manager)
        };
        seen.is_other_build =
            scope.cache.is_fetched(name) && seen.available.as_ref().is_some_and(|it| seen.has(it));
        if !removes && !wanted.answers.is_empty() && seen.installed().is_some() {
            let name = name.into();
            let debconf = Debconf::of(&name, &wanted.answers, scope);
            seen.lacks_record = any(debconf, |it| it.lacks_record(host))?;
        }
        if wanted.file().is_none() {
            let needs_available = seen.needs_available(&wanted.ensure);
            if needs_available {
                let query = hold::available(manager, seen.is_held);
                let offered = scope.database(host).query(
                    &query,
                    &[seen.real_name(name), &seen.tag].concat(),
                    host,
                )?;
                seen.available = newest(offered, manager).map(|found| found.version);
            }
            seen.is_outdated = (needs_available || meaning.needs_lists)
                && lists::are_due(seen.max_age(wanted), scope, host)?;
            if needs_available && !seen.is_outdated {
                seen.check_available(&wanted.ensure, name)
                    .map_err(|error| lists::blame(error, scope))?;
            }
        }
        Ok(seen)
    }

    /// Reads the state, after fetching the lists if they are needed and due.
    pub(super) fn read_afresh(
        wanted: &Package,
        name: &str,
        scope: Scope<'_>,
        host: &mut dyn Host,
    ) -> Result<Self> {
        let seen = Self::read(wanted, name, scope, host)?;
        let downloads = wanted.file().is_none()
            && action::needed(wanted, &seen).is_some_and(action::Verb::installs);
        if (seen.is_outdated || downloads) && lists::refresh(seen.max_age(wanted), scope, host)? {
            return Self::read(wanted, name, scope, host);
        }
        Ok(seen)
    }

    /// The name of the providing package if `name` is virtual, otherwise `name` itself.
    pub(super) fn real_name<'a>(&'a self, name: &'a str) -> &'a str {
        let provider = self.found.as_ref().filter(|_| self.is_provided);
        provider.map_or(names::without_tag(name), |found| &found.name)
    }

    /// Whether `version` is installed, fully or in part.
    pub(super) fn has(&self, version: &str) -> bool {
        let fits = |found: &Found| (self.manager.compare)(&found.version, version).is_eq();
        self.found
            .as_ref()
            .is_some_and(|found| !found.is_removed() && fits(found))
    }

    fn needs_available(&self, ensure: &Ensure) -> bool {
        match ensure.version() {
            Some(version) => self.manager.install_version.is_none() && !self.has(version),
            None => *ensure == Ensure::Latest,
        }
    }

    /// The maximum age of the package lists. It is zero if they do not offer the wanted version
    /// yet.
    fn max_age(&self, wanted: &Package) -> MaxAge {
        let version = wanted
            .ensure
            .version()
            .filter(|_| self.needs_available(&wanted.ensure));
        let is_unknown = |version| {
            self.available
                .as_ref()
                .is_none_or(|it| (self.manager.compare)(it, version).is_lt())
        };
        if version.is_some_and(is_unknown) {
            MaxAge::of(Duration::ZERO)
        } else {
            wanted.max_age()
        }
    }

    /// Fails if the manager would install a different version than the requested one.
    fn check_available(&self, ensure: &Ensure, name: &str) -> Result<()> {
        let Some(version) = ensure.version() else {
            return Ok(());
        };
        let manager = self.manager;
        let program = manager.info.name;
        let text = match &self.available {
            Some(only) if (manager.compare)(only, version).is_eq() => return Ok(()),
            Some(only) => format!(
                "{program} can only install version {only} of package {name}, not {version}"
            ),
            None => format!("{program} finds no package {name} to install"),
        };
        Err(Error::invalid(text).about("ensure"))
    }
}

/// Picks one version of a package that may have several, as kernels do. Prefers fully installed
/// versions, then the wanted one, then the newest.
pub(super) fn best(
    mut versions: Vec<Found>,
    wanted: Option<&str>,
    manager: &Manager,
) -> Option<Found> {
    let fits =
        |found: &Found| wanted.is_some_and(|it| (manager.compare)(&found.version, it).is_eq());
    for is_better in [&Found::is_installed as &dyn Fn(&Found) -> bool, &fits] {
        if versions.iter().any(is_better) {
            versions.retain(is_better);
        }
    }
    newest(versions, manager)
}

fn newest(versions: Vec<Found>, manager: &Manager) -> Option<Found> {
    versions
        .into_iter()
        .max_by(|a, b| (manager.compare)(&a.version, &b.version))
}
