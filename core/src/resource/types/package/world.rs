//! Keeps entries of apk's `world` file from blocking installations and upgrades.
//!
//! apk installs nothing while it cannot satisfy every entry. A diskless system keeps the entries
//! over a boot, but not the packages that came from files.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::change::Change;
use super::known::Scope;
use super::{call, database, guard, marks};
use crate::collect::CollectSmall;
use crate::error::Result;
use crate::host::Host;
use crate::resource::system::command::judge;

/// If the `reason` for a failure blames entries of other packages that are not installed, removes
/// all such entries. Returns those that [`put_back`] must add again, or `None` if nothing changed.
pub(super) fn set_aside(
    reason: &str,
    changes: &[Change],
    scope: Scope<'_>,
    host: &mut dyn Host,
) -> Result<Option<Vec<String>>> {
    let installed = scope.database(host);
    let blamed = guard::set_of(&mut reason.split("world[").skip(1).map(marks::name_in));
    if blamed.is_empty() || !installed.is_complete {
        return Ok(None);
    }
    let own = guard::set_of(&mut changes.iter().map(|it| &*it.name));
    let world = database::text(marks::WORLD, host)?.unwrap_or_default();
    let (mut missing, mut blocking, mut kept) = (Vec::new(), Vec::new(), Vec::new());
    for entry in world.split_whitespace().filter(|it| !it.starts_with('!')) {
        let name = marks::name_in(entry);
        if installed.get(name).is_some_and(|it| !it.is_empty())
            || !installed.providers(name, false).is_empty()
        {
            continue;
        }
        missing.push(name);
        let is_blamed = blamed.get(name).is_some();
        if is_blamed && own.get(name).is_none() {
            blocking.push(name);
        }
        // A checksum stands for a lost file, and the file's resource adds it again.
        if !(is_blamed && entry.contains("><")) {
            kept.push(entry.into());
        }
    }
    let words = call::words("apk del --no-network <name>", &missing, "");
    if blocking.is_empty() || call::run(&words, host)?.code != 0 {
        return Ok(None);
    }
    scope.known.warn(format!(
        "went on without {}, which {} lists but apk cannot install",
        blocking.join(", "),
        marks::WORLD
    ));
    Ok(Some(kept))
}

/// Adds the entries again, unless their packages have new ones. apk itself refuses to do that.
pub(super) fn put_back(entries: &[String], scope: Scope<'_>, host: &mut dyn Host) -> Result<()> {
    let mut command = call::command(&["tee".into(), "-a".into(), marks::WORLD.into()], host);
    for entry in entries {
        if marks::entry(marks::name_in(entry), scope, host)?.is_none() {
            command.input.extend(entry.bytes().chain([b'\n']));
        }
    }
    if !command.input.is_empty() {
        judge(&command, call::run_command(command.clone(), host))?;
    }
    Ok(())
}

/// Removes the checksums with which apk has pinned files that must stay open to upgrades.
pub(super) fn release(changes: &[Change], host: &mut dyn Host) -> Result<()> {
    let open = changes.iter().filter(|it| it.releases_pin);
    let names: Vec<&str> = open.map(|it| &*it.name).collect_small();
    if names.is_empty() {
        return Ok(());
    }
    let line = "apk add --no-network <name>";
    let output = call::run(&call::words(line, &names, ""), host)?;
    if output.code != 0 {
        return Err(call::failed("release", &names.join(", "), line, &output));
    }
    Ok(())
}
