//! Keeps entries of apk's `world` file from blocking installations and upgrades.
//!
//! apk installs nothing while it cannot satisfy every entry. A diskless system keeps the entries
//! over a boot, but not the packages that came from files.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::cache::Scope;
use super::change::Change;
use super::{call, database, guard, marks};
use crate::error::Result;
use crate::host::{Attributes, Content, Host, Output};
use crate::resource::system::{command, text_file};

/// If the `reason` for a failure blames entries of other packages that are not installed, removes
/// all such entries. Returns them for [`put_back`], or `None` if nothing changed.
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
        kept.push(entry.into());
        if blamed.contains(name) && !own.contains(name) {
            blocking.push(name);
        }
    }
    let words = call::words("apk del --no-network <name>", &missing, "");
    if blocking.is_empty() || call::run(&words, host)?.code != 0 {
        return Ok(None);
    }
    scope.cache.warn(format!(
        "went on without {}, which {} lists but apk cannot install",
        blocking.join(", "),
        marks::WORLD
    ));
    Ok(Some(kept))
}

/// Adds the entries again, unless their packages have new ones. apk itself refuses to do that.
pub(super) fn put_back(entries: &[String], scope: Scope<'_>, host: &mut dyn Host) -> Result<()> {
    let mut lines = String::new();
    for entry in entries {
        if marks::entry(marks::name_in(entry), scope, host)?.is_none() {
            lines.extend([entry, "\n"]);
        }
    }
    if !lines.is_empty() {
        // An undo must not bring back the file that lacks the entries.
        if let Some(journal) = host.journal() {
            journal.pass_over(marks::WORLD);
        }
        // A command could not do this, since none starts in an interrupted run.
        let world = database::text(marks::WORLD, host)?.unwrap_or_default() + &lines;
        let content = Content::Bytes(world.as_bytes());
        host.write(marks::WORLD, content, &Attributes::default())?;
    }
    Ok(())
}

/// Removes the checksums with which apk has pinned files that must stay open to upgrades.
pub(super) fn release(changes: &[Change], host: &mut dyn Host) -> Result<()> {
    let open = changes.iter().filter(|it| it.releases_pin);
    let names: Vec<&str> = open.map(|it| &*it.name).collect();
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

/// Runs `update`, which in apk 2.14 empties the cache's list of the packages that came from files.
/// The next boot of a diskless system would lack them.
pub(super) fn keeping_files(
    scope: Scope<'_>,
    host: &mut dyn Host,
    update: &dyn Fn(&mut dyn Host) -> Result<Output>,
) -> Result<Output> {
    const LIST: &str = "/etc/apk/cache/installed";
    let read = |host: &dyn Host| text_file::read(LIST, host).unwrap_or_default();
    let old = (scope.manager.marks == Some(marks::Marks::World)).then(|| read(host));
    let output = update(host);
    if let Some(old) = old.filter(|old| !old.is_empty() && *old != read(host))
        && host
            .write(LIST, Content::Bytes(&old), &Attributes::default())
            .is_err()
    {
        // The card is read-only, except while apk runs. Each transaction writes the list anew.
        command::run(&["apk", "add", "--no-network"], host)?;
    }
    output
}
