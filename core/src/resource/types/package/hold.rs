//! `hold`: prevents system upgrades of a package.

use alloc::string::String;

use super::action::Verb;
use super::answers::Found;
use super::cache::Scope;
use super::manager::{Manager, Query};
use super::{call, database, marks, names};
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::optional::{cached, find};
use crate::value::NameMap;

/// A package manager's commands for holding and releasing packages.
#[derive(Debug)]
pub(super) struct Holds {
    pub(super) record: Record,
    pub(super) hold: &'static str,
    pub(super) release: &'static str,
}

/// Where a hold is stored.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Record {
    /// In the status of the package.
    Database,
    /// In the files of `dnf versionlock`.
    VersionLock,
    /// As a version or checksum constraint in apk's `world` file. Each `apk add` replaces it.
    World,
}

pub(super) fn is_held(found: &Found, scope: Scope<'_>, host: &dyn Host) -> Result<bool> {
    Ok(match scope.manager.holds.record {
        Record::Database => found.is_held,
        Record::VersionLock => {
            let database = scope.database(host);
            cached(&database.locks, || locks(host))?
                .get(&found.name)
                .is_some()
        }
        Record::World => {
            let entry = marks::entry(&found.name, scope, host)?.unwrap_or_default();
            let (_, condition) = split_condition(&entry);
            condition.starts_with('=') || condition.starts_with("><")
        }
    })
}

/// The query for the versions that a package can get once it is not held.
pub(super) fn available(manager: &Manager, is_held: bool) -> Query {
    let line = match manager.holds.record {
        // With `--upgrades`, dnf 5 hides the versions that a lock excludes.
        Record::VersionLock if is_held => {
            r"dnf -q repoquery --queryformat %{name}.%{arch}\n%{evr}\n <name>"
        }
        _ => manager.available.line,
    };
    Query {
        line,
        ..manager.available
    }
}

/// Holds or releases the package `name`. Does nothing if it is not installed, or is already in that
/// state.
pub(super) fn set(name: &str, hold: bool, scope: Scope<'_>, host: &mut dyn Host) -> Result<()> {
    let installed = names::installed(name, scope, host).pop();
    let Some(found) = find(installed, |it| Ok(is_held(it, scope, host)? != hold))? else {
        return Ok(());
    };
    let holds = &scope.manager.holds;
    let (verb, line) = if hold {
        (Verb::Hold, holds.hold)
    } else {
        (Verb::Release, holds.release)
    };
    // Keep a repository tag, as in `zsh@edge`.
    let entry = marks::entry(name, scope, host)?.filter(|_| holds.record == Record::World);
    let (tagged, _) = split_condition(entry.as_deref().unwrap_or(name));
    let output = call::run(&call::words(line, &[tagged], &found.version), host)?;
    if output.code != 0 {
        return Err(call::failed(verb.name(), name, line, &output));
    }
    Ok(())
}

/// Splits an entry such as `zsh@edge>=5` into `zsh@edge` and `>=5`.
fn split_condition(entry: &str) -> (&str, &str) {
    entry.split_at(entry.find(['=', '<', '>', '~']).unwrap_or(entry.len()))
}

/// The lines that lock a version, by the name of their package.
fn locks(host: &dyn Host) -> Result<NameMap<String>> {
    let mut locks = NameMap::default();
    // dnf 4: `zsh-0:5.8-9.el9.*`
    let list = database::text("/etc/dnf/plugins/versionlock.list", host)?;
    for line in list.unwrap_or_default().lines() {
        if let Some(name) = line.trim().rsplitn(3, '-').nth(2) {
            locks.insert(name.into(), line.into());
        }
    }
    // dnf 5: a table with `name = "zsh"`, followed by its conditions.
    let mut name = "";
    let tables = database::text("/etc/dnf/versionlock.toml", host)?.unwrap_or_default();
    for line in tables.lines() {
        if let Some(quoted) = line.strip_prefix("name = ") {
            name = quoted.trim_matches('"');
        } else if line.contains("comparator = \"=\"") {
            locks.insert(name.into(), line.into());
        }
    }
    Ok(locks)
}
