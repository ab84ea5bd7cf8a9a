//! Prevents a transaction from removing or changing other packages that the manifests declare.
//!
//! apt and dnf also remove a package's dependants, and apt removes conflicting packages. ccm
//! refuses the transaction if that affects a wanted package. Removals that the package manager does
//! not announce are detected afterwards.
//!
//! If dnf or opkg replace a wanted package by its successor, the resource fails afterwards. A dry
//! run foresees what `absent` and `purged` remove with apt and dnf.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::answers::Found;
use super::cache::{Declared, Scope};
use super::change::Change;
use super::{call, dependants, names, source};
use crate::error::{Error, Result};
use crate::host::{Host, Output};
use crate::value::NameSet;

/// The packages that a transaction removes besides its targets.
pub(super) fn removed(output: &Output, targets: &[String], scope: Scope<'_>) -> Vec<String> {
    let text = String::from_utf8_lossy(&output.stdout);
    let targets = set_of(&mut targets.iter().map(String::as_str));
    let names = (scope.manager.removed)(&text).into_iter();
    names
        .filter(|name| !targets.contains(name))
        .map(Into::into)
        .collect()
}

pub(super) fn set_of(names: &mut dyn Iterator<Item = &str>) -> NameSet {
    let mut set = NameSet::default();
    for name in names {
        set.insert(name.into());
    }
    set
}

/// Simulates removing `targets`, and returns the other packages that would be removed too.
pub(super) fn simulate(
    targets: &[String],
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<Vec<String>> {
    let Some(line) = scope.manager.simulate else {
        return Ok(Vec::new());
    };
    let names: Vec<&str> = targets.iter().map(String::as_str).collect();
    let output = scope.database(host).ask_once(line, &names, host)?;
    Ok(removed(&output, targets, scope))
}

/// Like [`simulate`], for a dry run. Only the distribution's own package manager is run, since no
/// other is trusted to be free of side effects.
pub(super) fn dependants(targets: &[String], scope: Scope<'_>, host: &dyn Host) -> Vec<String> {
    if !scope.database(host).is_usual {
        return Vec::new();
    }
    simulate(targets, scope, host).unwrap_or_default()
}

/// Fails if `removed` includes a package that a resource in `others` wants installed.
pub(super) fn allow(
    removed: &[String],
    others: &[Declared],
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<()> {
    let removed = set_of(&mut removed.iter().map(String::as_str));
    let mut lost = Vec::new();
    for other in others.iter().filter(|it| !it.wanted.ensure.removes()) {
        let versions = names::resolve(&other.common.name, false, scope, host)?.versions;
        if !versions.is_empty() && versions.iter().all(|it| removed.contains(&it.name)) {
            lost.push(&*other.common.name);
        }
    }
    if lost.is_empty() {
        return Ok(());
    }
    let (program, lost) = (scope.manager.program(), lost.join(", "));
    Err(Error::invalid(format!(
        "{program} would remove {lost}, which the manifest requires"
    )))
}

/// The checks of a removal, for a dry run. A package that is yet to be installed may take the place
/// of the removed one, so nothing is certain until all wanted packages are installed.
pub(super) fn check_preconditions(
    removed: &[String],
    changes: &[Change],
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<()> {
    if removed.is_empty() {
        return Ok(());
    }
    let all = scope.declared();
    if all
        .iter()
        .any(|it| !it.wanted.ensure.removes() && !is_reached(it, scope, host))
    {
        return Ok(());
    }
    allow(removed, &all, scope, host)?;
    dependants::allow(removed, changes, &[], scope, host)
}

/// Whether the package of `declared` is in its declared state: absent, present or at the given
/// version.
pub(super) fn is_reached(declared: &Declared, scope: Scope<'_>, host: &dyn Host) -> bool {
    if declared.wanted.ensure.removes() {
        let meaning = names::resolve(&declared.common.name, true, scope, host);
        return !meaning.is_ok_and(|it| it.versions.iter().any(Found::is_installed));
    }
    fitting(declared, scope, host).is_some()
}

fn fitting(declared: &Declared, scope: Scope<'_>, host: &dyn Host) -> Option<Found> {
    let version = declared.wanted.ensure.version();
    let fits = |found: &Found| {
        version.is_none_or(|it| (scope.manager.compare)(&found.version, it).is_eq())
    };
    names::installed(&declared.common.name, scope, host)
        .into_iter()
        .find(fits)
}

/// The arguments that keep packages at the versions that their resources name.
pub(super) fn pins(others: &[Declared], scope: Scope<'_>, host: &dyn Host) -> Vec<String> {
    let mut words = Vec::new();
    for other in others
        .iter()
        .filter(|it| it.wanted.ensure.version().is_some())
    {
        if let Some((keep, found)) = scope.manager.keep.zip(fitting(other, scope, host)) {
            let build = other.wanted.file().map(|_| source::INSTALLED_BUILD);
            let version = build.unwrap_or(&found.version);
            words.extend(call::words(keep, &[&found.name], version));
        }
    }
    words
}
