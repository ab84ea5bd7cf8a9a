//! Keeps the first boot of an image from changing which units are enabled.
//!
//! If `/etc/machine-id` is missing or says `uninitialized`, systemd applies its presets: it enables
//! each unit that none of them disables, and some distributions also disable the others. See
//! machine-id(5) and systemd.preset(5).

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::file::{self, UnitFile};
use super::{INIT, links};
use crate::error::Result;
use crate::host::Host;
use crate::resource::Context;
use crate::resource::Resource;
use crate::resource::system::entries::{self, Entries};
use crate::resource::system::layout::BootFiles;
use crate::resource::system::optional::{any, read_optional};
use crate::resource::system::text_file::{Edits, TextFile};
use crate::resource::types::service::Service;
use crate::resource::types::service::unit::Unit;

/// The preset file of ccm. Its name sorts first, since systemd uses the first line that matches.
const OWN: &str = "/etc/systemd/system-preset/00-ccm.preset";
const ALL: BootFiles = BootFiles::Folders(
    &[
        "/etc/systemd/system-preset",
        "/usr/lib/systemd/system-preset",
        "/lib/systemd/system-preset",
    ],
    ".preset",
);

/// The path of the file that [`edits`] may write.
pub(in crate::resource::types::service) fn path(
    cx: &Context<'_, Service>,
    host: &dyn Host,
) -> Result<Option<&'static str>> {
    // Leave the presets alone in an undo, which has no resources: its journal restores the file.
    if *cx.provider != INIT || !cx.cache.has_resources(Service::NAME) || !host.is_in_chroot() {
        return Ok(None);
    }
    let id = read_optional("/etc/machine-id", 256, host)?;
    let is_new = id.is_none_or(|id| id.trim_ascii() == b"uninitialized");
    Ok(is_new.then_some(OWN))
}

/// Plans the preset lines that preserve `enable` at first boot, for a unit and the units in its
/// `Also=`.
pub(in crate::resource::types::service) fn edits(
    wanted: &Service,
    cx: &Context<'_, Service>,
    host: &dyn Host,
) -> Result<Edits<'static>> {
    let mut edits = Edits::default();
    let Some(enable) = wanted.enable else {
        return Ok(edits);
    };
    let Some(own) = path(cx, host)? else {
        return Ok(edits);
    };
    let file = TextFile::at(own, host)?;
    let listed = file.parsed(cx.cache, host, &parse)?;
    let verb = if enable {
        disables_all(cx, host)?.then_some("enable")
    } else {
        Some("disable")
    };
    let mut lines: Vec<(String, Option<String>)> = Vec::new();
    let unit = Unit::find(&cx.common.name, cx.provider, host)?;
    for name in names(&unit.name, enable, host)? {
        let line = verb.map(|verb| format!("{verb} {name}"));
        if listed.get(&name) != line.as_slice() {
            lines.push((name, line));
        }
    }
    if !lines.is_empty() {
        let set = |text: Vec<u8>, (name, line): &(String, Option<String>)| {
            entries::set(&text, key_of, name, line.as_deref())
        };
        edits.add(
            file,
            Box::new(move |old| Ok(lines.iter().fold(old.into(), set))),
        );
    }
    Ok(edits)
}

/// The names for the preset lines: the unit, and each unit in its `Also` whose state matches
/// `enable`.
fn names(name: &str, enable: bool, host: &dyn Host) -> Result<Vec<String>> {
    let mut names = Vec::new();
    // A preset does nothing to a unit that is masked, missing or cannot be enabled.
    if !matches!(
        links::word(name, host)?,
        "enabled" | "disabled" | "indirect"
    ) {
        return Ok(names);
    }
    let units = match links::with_others(&file::full_name(name), host)? {
        Some(files) => files.into_iter().map(|(file, _)| file.name).collect(),
        None => Vec::from([file::full_name(name)]),
    };
    for (at, unit) in units.into_iter().enumerate() {
        // Skip an `Also=` unit in the opposite state: another resource may manage it, such as the
        // socket of a disabled service.
        if at > 0 && (links::word(&unit, host)? == "enabled") != enable {
            continue;
        }
        // A preset refers to a default instance by its template's name.
        match file::template(&unit) {
            Some(template) if UnitFile::read(&template, host)?.default_name() == unit => {
                names.push(template);
            }
            Some(_) if !file::is_template(&unit) => {}
            _ => names.push(unit),
        }
    }
    Ok(names)
}

/// Whether any preset file has the line `disable *`.
fn disables_all(cx: &Context<'_, Service>, host: &dyn Host) -> Result<bool> {
    any(ALL.paths(None, host)?, |path| {
        let presets = cx.cache.parsed(path, host, &parse)?;
        Ok(presets.get("*").iter().any(|it| it.starts_with("disable")))
    })
}

fn parse(text: &[u8]) -> Result<Entries> {
    Ok(Entries::parse(text, key_of))
}

/// The unit in a line such as `disable avahi-daemon.service`.
fn key_of(line: &str) -> Option<String> {
    let unit = line.split_whitespace().nth(1);
    unit.filter(|_| !line.starts_with(['#', ';']))
        .map(Into::into)
}
