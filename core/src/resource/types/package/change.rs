//! One resource's part of a package transaction.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::action::{self, Verb};
use super::answers::Found;
use super::hold::Record;
use super::manager::Purge;
use super::marks::Marks;
use super::{Ensure, Package, State, call, source};
use crate::error::{Error, Result};
use crate::value::Text;

/// The installation or removal of a package.
#[derive(Clone)]
pub(super) struct Change {
    /// The name of the resource.
    pub(super) name: Text,
    pub(super) wanted: Package,
    pub(super) verb: Verb,
    /// The package manager's subcommand and its options, such as `add -u`.
    pub(super) command: &'static str,
    /// The package or file arguments, such as `zsh=5.9-4`.
    pub(super) arguments: Vec<String>,
    /// The package whose hold is released for the time of the transaction.
    pub(super) held: Option<String>,
    /// The version of the package file, if there is one.
    pub(super) file_version: Option<String>,
    /// Whether the file replaces another build of its version.
    pub(super) is_reinstall: bool,
    /// Whether the pin that apk sets for a file must be released afterwards.
    pub(super) releases_pin: bool,
}

impl Change {
    /// The change that the package `name` needs; `None` if it needs no transaction.
    ///
    /// # Errors
    /// The package is on hold and the resource does not set `hold`.
    pub(super) fn of(wanted: &Package, name: &Text, seen: &State) -> Result<Option<Self>> {
        let verb = action::needed(wanted, seen);
        let Some((verb, line)) = verb.and_then(|verb| Some((verb, line(verb, wanted, seen)?)))
        else {
            return Ok(None);
        };
        let record = &seen.manager.holds.record;
        if seen.is_held && wanted.hold.is_none() && *record == Record::Database && verb.installs() {
            let text = format!(
                "package {name} is held: set `hold` to true or false to {} it",
                verb.name()
            );
            return Err(Error::invalid(text).about("ensure"));
        }
        let is_released = seen.is_held && wanted.hold.is_some() && *record != Record::World;
        let (command, argument) = line.rsplit_once(' ').unwrap_or_default();
        let version = wanted.ensure.version().or(seen.available.as_deref());
        let arguments = match wanted.file() {
            Some(path) => Vec::from([source::argument(path)]),
            // Without its tag, `apk add` would move a package to the main repositories.
            None if verb.installs() && Some(line) != seen.manager.repair => {
                let tagged = [seen.real_name(name), &seen.tag].concat();
                call::words(argument, &[&tagged], version.unwrap_or_default())
            }
            None => call::words(
                argument,
                &targets(wanted, name, seen),
                version.unwrap_or_default(),
            ),
        };
        let is_open = wanted.ensure == Ensure::Latest && !seen.is_held;
        let is_pinned = wanted.file().is_some() && *record == Record::World;
        Ok(Some(Self {
            name: name.clone(),
            wanted: wanted.clone(),
            verb,
            command,
            arguments,
            held: is_released.then(|| seen.real_name(name).into()),
            file_version: wanted.file().and(seen.available.clone()),
            is_reinstall: seen.is_other_build,
            releases_pin: is_pinned && wanted.hold.map_or(is_open, |hold| !hold),
        }))
    }

    /// Whether one command can make both changes.
    pub(super) fn fits(&self, other: &Self) -> bool {
        // Ignore `--allow-downgrades`, which has no effect on packages without a version.
        let kind = |it: &Self| {
            (
                it.command.trim_end_matches(" --allow-downgrades"),
                it.wanted.recommends,
            )
        };
        kind(self) == kind(other)
    }
}

fn line(verb: Verb, wanted: &Package, seen: &State) -> Option<&'static str> {
    let (manager, found) = (seen.manager, seen.found.as_ref());
    let version = wanted.ensure.version();
    let is_broken = found.is_some_and(Found::is_partial)
        && version
            .or(seen.available.as_deref())
            .is_none_or(|it| seen.has(it));
    Some(match verb {
        Verb::Hold | Verb::Release | Verb::Reconfigure | Verb::Steps | Verb::Upkeep => return None,
        Verb::Remove => manager.remove,
        Verb::Purge => match manager.purge.as_ref()? {
            Purge::AfterRemove(_) if !found?.is_removed() => manager.remove,
            Purge::AfterRemove(line) | Purge::InsteadOfRemove(line) => line,
        },
        _ if seen.is_other_build => manager.files.reinstall,
        _ if wanted.file().is_some() => manager.files.install,
        Verb::Install if is_broken && manager.repair.is_some() => manager.repair?,
        Verb::Downgrade => manager.downgrade,
        _ if version.is_some() => manager.install_version.unwrap_or(manager.install),
        Verb::Upgrade => manager.upgrade,
        Verb::Install if found.is_some_and(Found::is_partial) && seen.available.is_some() => {
            manager.upgrade
        }
        Verb::Install => manager.install,
    })
}

fn targets<'a>(wanted: &'a Package, name: &'a str, seen: &'a State) -> Vec<&'a str> {
    if !wanted.ensure.removes() {
        return Vec::from([seen.real_name(name)]);
    }
    let mut targets: Vec<&str> = seen.targets.iter().map(String::as_str).collect();
    // Also remove the virtual name, since apk's `world` file lists the name that was used to
    // install the package.
    if seen.is_provided && seen.manager.marks == Some(Marks::World) {
        targets.push(super::names::without_tag(name));
    }
    targets
}
