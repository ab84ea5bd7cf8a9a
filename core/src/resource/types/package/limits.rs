//! The restrictions that the manifests of a run put on a system upgrade and on `autoremove`.

use alloc::collections::BTreeSet;
use alloc::string::String;

use super::action::Verb;
use super::cache::Scope;
use super::steps::Step;
use super::upgrade::Upgrades;
use super::{Ensure, call, marks, names, source};
use crate::error::Result;
use crate::host::Host;
use crate::render::running_kernel;
use crate::value::{NameMap, Text};

/// The restrictions on each package, keyed by the name that the package manager prints.
pub(super) struct Limits {
    packages: NameMap<Limit>,
    /// The running kernel's release. With apt, it is part of the kernel's package names.
    kernel: Option<String>,
}

/// A restriction on one package. If several resources name the package, the highest variant
/// applies.
#[derive(Clone, PartialEq, PartialOrd)]
enum Limit {
    /// The package must not be installed.
    Absent,
    /// The package must not be removed.
    Wanted,
    /// The package is given as a file, so only a newer version may replace it.
    Given,
    /// The package must stay at this version. Only its own resource changes that.
    Kept(String),
}

/// A transaction step that violates a restriction.
pub(super) struct Breach<'a> {
    pub(super) step: &'a Step,
    /// The arguments that prevent the step; empty if the package manager has none.
    pub(super) remedy: String,
}

impl Limits {
    pub(super) fn read(scope: Scope<'_>, host: &dyn Host) -> Result<Self> {
        let mut packages = NameMap::default();
        let mut add = |name: &str, limit| {
            if packages.get(name).is_none_or(|other| *other < limit) {
                packages.insert(name.into(), limit);
            }
        };
        for declared in scope.declared_anywhere() {
            let (name, wanted) = (names::without_tag(&declared.common.name), &declared.wanted);
            if wanted.ensure.removes() {
                // Read the old state now, so that the package's resource can report a removal by
                // the upgrade.
                scope.database(host).versions(name, scope.cache, host)?;
                add(name, Limit::Absent);
                continue;
            }
            add(name, Limit::Wanted);
            let is_kept = wanted.hold == Some(true)
                || wanted.ensure.version().is_some()
                || (wanted.file().is_some() && wanted.ensure != Ensure::Latest);
            for found in names::resolve(name, false, scope, host)?.versions {
                let limit = match (is_kept, wanted.file()) {
                    _ if found.is_removed() => Limit::Wanted,
                    (true, Some(_)) => Limit::Kept(source::INSTALLED_BUILD.into()),
                    (true, None) => Limit::Kept(found.version),
                    (false, Some(_)) => Limit::Given,
                    (false, None) => Limit::Wanted,
                };
                add(&found.name, limit);
            }
        }
        let kernel = running_kernel(host)?;
        Ok(Self { packages, kernel })
    }

    /// Whether the package `name` must not be removed, because it is wanted or belongs to the
    /// running kernel.
    pub(super) fn spares(&self, name: &str) -> bool {
        let is_kernel = self.kernel.as_ref().is_some_and(|it| name.contains(it));
        is_kernel
            || self
                .packages
                .get(name)
                .is_some_and(|it| *it != Limit::Absent)
    }

    /// Whether the package `name` was installed manually and no manifest declares it absent.
    pub(super) fn is_chosen(&self, name: &str, scope: Scope<'_>, host: &dyn Host) -> Result<bool> {
        let is_absent = self.packages.get(name) == Some(&Limit::Absent);
        Ok(!is_absent && marks::entry(name, scope, host)?.is_none())
    }

    pub(super) fn breaches<'a>(
        &self,
        steps: &'a [Step],
        upgrades: &Upgrades,
    ) -> impl Iterator<Item = Breach<'a>> {
        // Allow a removal if a package of the same name is being installed: dnf removes the oldest
        // kernel when it adds a new one.
        let arriving = steps.iter().filter(|it| it.verb.installs());
        let arriving: BTreeSet<Text> = arriving.map(|step| Text::from(&*step.name)).collect();
        steps.iter().filter_map(move |step| {
            let name = &*step.name;
            let (line, name, version) = match (step.verb, self.packages.get(name)) {
                (Verb::Remove, _) if self.spares(name) && !arriving.contains(name) => {
                    (upgrades.spare, name.split(':').next()?, "")
                }
                (Verb::Install, Some(Limit::Absent)) => (upgrades.reject, name, ""),
                (verb, Some(Limit::Kept(version))) if verb.installs() => {
                    (upgrades.keep, name, &**version)
                }
                (Verb::Upgrade, Some(Limit::Given)) if step.from == step.to => {
                    (upgrades.keep, name, source::INSTALLED_BUILD)
                }
                _ => return None,
            };
            let pattern = name.replace('+', "[+]").replace('.', "[.]");
            let remedy = call::words(&line.replace("<pattern>", &pattern), &[name], version);
            let remedy = remedy.join(" ");
            Some(Breach { step, remedy })
        })
    }
}
