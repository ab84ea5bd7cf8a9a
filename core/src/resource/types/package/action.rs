//! Decides what to do with a package.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;

use super::answers::Found;
use super::cache::Scope;
use super::debconf::Mismatch;
use super::marks::Marks;
use super::steps::{self, Step};
use super::{Ensure, Manager, Package, State, state};
use crate::resource::Deltas;
use crate::value::Text;

/// The change that a package resource needs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Action {
    pub(super) verb: Verb,
    /// The wanted state.
    pub(super) ensure: Text,
    /// The version that was installed before.
    pub(super) from: Option<String>,
    /// Whether to set or release the hold; `None` if the hold needs no change.
    pub(super) hold: Option<bool>,
    /// The debconf answers that differed from the desired ones.
    pub(super) mismatches: Vec<Mismatch>,
    /// Changes to packages selected by the package manager, for a full upgrade or `autoremove`.
    pub(super) steps: Vec<Step>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verb {
    Install,
    Upgrade,
    Downgrade,
    Remove,
    Purge,
    Hold,
    Release,
    Reconfigure,
    /// Only a full upgrade or `autoremove`, with no change to the named package.
    Steps,
    /// Refresh the package lists, mark the package as manually installed or store its debconf
    /// answers, then check its state again.
    Upkeep,
}

impl Verb {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Install => "install",
            Self::Upgrade | Self::Steps => "upgrade",
            Self::Downgrade => "downgrade",
            Self::Remove => "remove",
            Self::Purge => "purge",
            Self::Hold => "hold",
            Self::Release => "release",
            Self::Reconfigure => "reconfigure",
            Self::Upkeep => "refresh",
        }
    }

    pub(super) fn installs(self) -> bool {
        matches!(self, Self::Install | Self::Upgrade | Self::Downgrade)
    }
}

impl Action {
    /// Adds this action to `deltas`. `version` is the resulting version, if known.
    pub(super) fn deltas(&self, version: Option<&str>, deltas: &mut Deltas) {
        let action = self.verb.name();
        // Hide the epoch `0:`, which rpm reports for versions without an epoch.
        let [from, version] = [self.from.as_deref(), version]
            .map(|version| version.map(|it| it.strip_prefix("0:").unwrap_or(it)));
        match self.verb {
            Verb::Install => deltas.add(action, "", None, version),
            // The action was not known before the lists were refreshed, so infer it from the
            // versions.
            Verb::Upkeep => match (from, version) {
                (Some(from), Some(to)) => deltas.value("", from, to),
                (None, None) => {}
                (None, _) => deltas.add("install", "", None, version),
                (_, None) => deltas.add("remove", "", from, None),
            },
            Verb::Upgrade | Verb::Downgrade => deltas.add(action, "", from, version),
            Verb::Remove | Verb::Purge => deltas.add(action, "", from, None),
            Verb::Hold | Verb::Release | Verb::Reconfigure | Verb::Steps => {}
        }
        if !self.mismatches.is_empty() {
            deltas.act(Verb::Reconfigure.name(), "");
        }
        for Mismatch { question, values } in &self.mismatches {
            match values {
                Some([from, to]) => deltas.value(question, from, to),
                None => deltas.name(question),
            }
        }
        if let Some(hold) = self.hold {
            deltas.act(if hold { "hold" } else { "release" }, "");
        }
    }

    /// What a dry run reports.
    pub(super) fn would(&self) -> Cow<'static, str> {
        let mut text = self.would_first();
        if self.verb != Verb::Reconfigure && !self.mismatches.is_empty() {
            text += " and reconfigured it";
        }
        if self.verb != Verb::Steps && !self.steps.is_empty() {
            text += Cow::from(format!(" and {}", steps::summary(&self.steps)));
        }
        match self.hold {
            _ if matches!(self.verb, Verb::Hold | Verb::Release) => text,
            Some(true) => text + " and held it",
            Some(false) => text + " and released the hold",
            None => text,
        }
    }

    fn would_first(&self) -> Cow<'static, str> {
        let (verb, ensure) = (self.verb.name(), &*self.ensure);
        match self.verb {
            Verb::Install if ensure == "latest" => "Would have installed latest".into(),
            Verb::Install => format!("Would have installed version {ensure}").into(),
            Verb::Upgrade | Verb::Downgrade if ensure == "present" => {
                format!("Would have {verb}d to the version of the file").into()
            }
            Verb::Upgrade | Verb::Downgrade => format!("Would have {verb}d to {ensure}").into(),
            Verb::Remove => "Would have uninstalled".into(),
            Verb::Purge => "Would have purged".into(),
            Verb::Hold => "Would have held".into(),
            Verb::Release => "Would have released the hold".into(),
            Verb::Reconfigure => "Would have reconfigured".into(),
            Verb::Steps => format!("Would have {}", steps::summary(&self.steps)).into(),
            Verb::Upkeep => "Would have refreshed the package lists".into(),
        }
    }
}

/// The next change that leads to the wanted state.
pub(super) fn needed(wanted: &Package, seen: &State) -> Option<Verb> {
    let steps = (!seen.steps.is_empty()).then_some(Verb::Steps);
    if seen.is_all {
        return steps;
    }
    let version = wanted.ensure.version().or(seen.available.as_deref());
    // For apk, a package only counts as installed if it is listed in the `world` file.
    let is_unlisted = seen.is_dependency && seen.manager.marks == Some(Marks::World);
    let hold = wanted.hold.filter(|hold| *hold != seen.is_held);
    compare(&wanted.ensure, version, seen.found.as_ref(), seen.manager)
        .or((is_unlisted || seen.is_other_build).then_some(Verb::Install))
        .or(hold.map(|hold| if hold { Verb::Hold } else { Verb::Release }))
        .or((!seen.mismatches.is_empty()).then_some(Verb::Reconfigure))
        .or(steps)
}

/// The change that an earlier resource's transaction already made to this package, if any.
pub(super) fn done_earlier(
    wanted: &Package,
    name: &str,
    seen: &State,
    scope: Scope<'_>,
) -> Option<Verb> {
    scope.cache.early(name).or_else(|| {
        let mut before = scope.original(name).filter(|_| !seen.is_provided)?;
        // Ignore the same package for other architectures.
        let own = seen.found.as_ref().map_or(name, |found| &found.name);
        before.retain(|found| found.name == own);
        let is_any = wanted.ensure == Ensure::Present && wanted.source.is_none();
        let version = seen.installed().filter(|_| !is_any).map(|it| &*it.version);
        let before = state::best(before, version, scope.manager);
        compare(&wanted.ensure, version, before.as_ref(), scope.manager)
    })
}

/// The version that was installed before the transactions of this run.
pub(super) fn version_before(name: &str, seen: &State, scope: Scope<'_>) -> Option<String> {
    let found = match scope.original(name).filter(|_| !seen.is_provided) {
        Some(mut before) => {
            let own = seen.found.as_ref().map_or(name, |found| &found.name);
            before.retain(|found| found.name == own);
            state::best(before, None, scope.manager)
        }
        None => seen.found.clone(),
    };
    found.filter(Found::is_installed).map(|found| found.version)
}

fn compare(
    ensure: &Ensure,
    version: Option<&str>,
    found: Option<&Found>,
    manager: &Manager,
) -> Option<Verb> {
    if ensure.is_purged() && manager.purge.is_some() {
        return (found?.status.word() != "not-installed").then_some(Verb::Purge);
    }
    if ensure.removes() {
        return (!found?.is_removed()).then_some(Verb::Remove);
    }
    let Some(found) = found.filter(|it| it.is_installed()) else {
        return Some(Verb::Install);
    };
    match (manager.compare)(&found.version, version?) {
        Ordering::Less => Some(Verb::Upgrade),
        // An installed version that is newer than all available ones counts as the latest.
        Ordering::Greater if *ensure != Ensure::Latest => Some(Verb::Downgrade),
        _ => None,
    }
}
