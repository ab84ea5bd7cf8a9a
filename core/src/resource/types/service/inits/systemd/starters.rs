//! Searches the unit files for anything that may start a static unit.
//!
//! systemd shows only the dependencies of loaded units, and a question to it costs a process in each
//! run. A doubt means yes, since the unit is otherwise refused.

use alloc::format;

use super::file::{self, UNITS, UnitFile};
use crate::error::Result;
use crate::host::{FileKind, Host};
use crate::resource::RunCache;
use crate::resource::system::optional::{any, link_optional, list_optional};
use crate::resource::types::service::unit::text_of;
use crate::text::path;

/// The directories with the units that systemd makes itself.
const GENERATED: [&str; 4] = [
    "/run/systemd/generator",
    "/run/systemd/generator.early",
    "/run/systemd/generator.late",
    "/run/systemd/transient",
];
/// The settings by which a unit starts another.
const KEYS: [&str; 9] = [
    "[Unit]Wants",
    "[Unit]Requires",
    "[Unit]BindsTo",
    "[Unit]Upholds",
    "[Unit]OnSuccess",
    "[Timer]Unit",
    "[Path]Unit",
    "[Socket]Service",
    "[Service]Sockets",
];
/// The types of units that start the service or mount of their own name.
const TRIGGERS: [&str; 4] = ["timer", "socket", "path", "automount"];

/// Whether a unit wants, requires or triggers the unit `name`, even if it is not enabled yet.
pub(super) fn may_exist(name: &str, cache: &RunCache, host: &dyn Host) -> Result<bool> {
    let name = file::full_name(name);
    let (stem, _) = name.rsplit_once('.').unwrap_or_default();
    let is_trigger = |kind: &&str| {
        let trigger = format!("{stem}.{kind}");
        Ok(trigger != name && file::find(&trigger, host)?.is_some())
    };
    Ok(any(TRIGGERS, is_trigger)?
        || any(UNITS.iter().chain(&GENERATED), |folder| {
            is_started_in(folder, &name, host)
        })?
        || may_be_written(&name, cache, host))
}

fn is_started_in(folder: &str, name: &str, host: &dyn Host) -> Result<bool> {
    // A template may name an instance by a specifier.
    let is_meant = |other: &str| {
        other == name
            || file::template(other).is_some_and(|template| {
                other.contains('%') && file::template(name) == Some(template)
            })
    };
    let starts = |owner: &str, path: &str| {
        let text = text_of(path, host).unwrap_or_default();
        let file = UnitFile::parse(&owner.replace("@.", "@%I."), &text);
        KEYS.iter()
            .flat_map(|key| file.names(key))
            .any(|other| is_meant(&other))
    };
    any(list_optional(folder, host)?.unwrap_or_default(), |entry| {
        let path = path::join(&[folder, entry]);
        if host
            .stat(&path)?
            .is_none_or(|found| found.kind != FileKind::Directory)
        {
            // Other units may know the unit by an alias.
            let is_alias =
                link_optional(&path, host)?.is_some_and(|target| path::name(&target) == name);
            return Ok(entry != name && (is_alias || starts(entry, &path)));
        }
        let names = host.list(&path)?;
        Ok(names.iter().any(|inner| match entry.strip_suffix(".d") {
            Some(owner) => starts(owner, &path::join(&[&path, inner])),
            None => is_meant(inner),
        }))
    })
}

/// Whether this is a dry run of a manifest with other unit files, which may not be written yet.
fn may_be_written(name: &str, cache: &RunCache, host: &dyn Host) -> bool {
    let is_other = |path: &str| file::is_unit_path(path) && path::name(path) != name;
    let manifests = cache.run.manifests.borrow();
    manifests.all().any(|manifest| {
        let mut resources = manifest.resources.iter();
        !manifest.changes
            && resources.any(|resource| {
                resource.kind.name != "service"
                    && resource
                        .writes(&manifest.world, cache, host)
                        .files()
                        .any(is_other)
            })
    })
}
