//! Does what `systemctl is-enabled`, `enable`, `disable`, `mask` and `unmask` do, with files only.
//! See "\[Install\] Section Options" in systemd.unit(5).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::file::{self, LOCAL, UNITS, UnitFile};
use super::install::{self, KEYS};
use crate::error::{Error, LackKind, Result};
use crate::host::{FileKind, Host};
use crate::resource::system::optional::{
    any, exists, find, leads_somewhere, link_optional, list_optional,
};
use crate::resource::system::real_path;
use crate::resource::types::service::Service;
use crate::resource::types::service::init::SCRIPTS;
use crate::resource::types::service::inits::sysv;
use crate::resource::types::service::links::make;
use crate::resource::types::service::unit::Unit;
use crate::text::path;

/// The target of a mask.
const NULL: &str = "/dev/null";
const ALIAS: &str = "[Install]Alias";
const ALSO: &str = "[Install]Also";

/// The word that `systemctl is-enabled` would print for the unit `name`, which must not be an
/// alias.
pub(super) fn word(name: &str, host: &dyn Host) -> Result<&'static str> {
    let file = UnitFile::read(name, host)?;
    let Some(path) = file_path(&file.name, host)? else {
        return Ok(match script(&file.name, host)? {
            Some(script) if sysv::is_linked(script, host)? => "enabled",
            Some(_) => "disabled",
            None => "not-found",
        });
    };
    if is_mask(&path, host)? {
        return Ok("masked");
    }
    let (links, aliases) = (links_to(&file, LOCAL, host)?, aliases(&file));
    let default = file.default_name();
    let has_known_name = |link: &String| {
        let name = path::name(link);
        name == file.name || name == default || aliases.iter().any(|alias| alias == name)
    };
    let is_instance = file::instance(&file.name).is_some_and(|it| !it.is_empty());
    // Links in vendor directories are considered only for template instances.
    let has_link_in = |units: &&str| Ok(!links_to(&file, units, host)?.is_empty());
    let has = |key| !file.words(key).is_empty();
    Ok(if links.iter().any(has_known_name) {
        "enabled"
    } else if is_instance && any(UNITS, has_link_in)? {
        "static"
    } else if !file::is_unit_path(&path) {
        "linked"
    } else if !links.is_empty() {
        "indirect"
    } else if has(ALIAS) || KEYS.iter().any(|(key, _)| has(key)) {
        "disabled"
    } else if has(ALSO) {
        "indirect"
    } else {
        "static"
    })
}

/// Fails if the unit `name` is masked. The error names what would remove the mask, so that a dry
/// run can expect that of an earlier resource.
pub(in crate::resource::types::service) fn require_unmasked(
    name: &str,
    host: &dyn Host,
) -> Result<()> {
    if word(name, host)? != "masked" {
        return Ok(());
    }
    let mask = file::find(&file::full_name(name), host)?.unwrap_or_default();
    Err(Error::invalid(format!("service {name} is masked"))
        .with_hint("to unmask it, write `mask: false`")
        .lacking(LackKind::Path, &mask)
        .or_missing(LackKind::Removal, &format!("file#{mask}"))
        .or_missing(LackKind::Removal, &format!("link#{mask}"))
        .or_missing(LackKind::Removal, &format!("service#{name}")))
}

/// Creates the `[Install]` links for a unit and the units listed in its `Also=`.
///
/// # Errors
/// When the unit is masked, or another unit has one of its aliases. Nothing is written then.
pub(super) fn enable(unit: &Unit, host: &mut dyn Host) -> Result<()> {
    let name = file::full_name(&unit.name);
    let files = match file_path(&name, host)? {
        Some(path) if is_mask(&path, host)? => {
            let text = format!("{name} is masked and cannot be enabled: add `mask: false`");
            return Err(Error::invalid(text).about("enable"));
        }
        Some(_) => with_others(&name, host)?,
        None => None,
    };
    let Some(files) = files else {
        return unit.enable(true, host);
    };
    let mut links = Vec::new();
    for (file, target) in &files {
        for link in wanted(file)? {
            let real = real_path::of(&link, host)?;
            if !exists(&real, host)? {
                links.push((link, target));
            } else if path::name(&real) != path::name(target) && path::parent(&link) == LOCAL {
                let text = format!("{} cannot be enabled: {link} exists already", file.name);
                return Err(Error::invalid(text).about("enable"));
            }
        }
    }
    links
        .iter()
        .try_for_each(|(link, target)| make(link, target, host))
}

/// Removes all links to a unit and to the units listed in its `Also=`. A symlinked unit file is
/// kept.
pub(super) fn disable(unit: &Unit, host: &mut dyn Host) -> Result<()> {
    let Some(files) = with_others(&file::full_name(&unit.name), host)?.filter(|it| !it.is_empty())
    else {
        return install::disable(unit, host);
    };
    for (file, _) in &files {
        for link in links_to(file, LOCAL, host)? {
            host.remove(&link)?;
            let folder = path::parent(&link);
            if folder != LOCAL && host.list(&folder)?.is_empty() {
                host.remove_directory(&folder, false)?;
            }
        }
    }
    Ok(())
}

/// The paths of the links that [`enable`], [`disable`] and [`mask`] make or remove.
pub(super) fn paths(service: &Service, name: &str, host: &dyn Host) -> Result<Vec<String>> {
    let name = file::full_name(name);
    let mut paths = Vec::from_iter(service.mask.map(|_| format!("{LOCAL}/{name}")));
    let Some(enable) = service.enable else {
        return Ok(paths);
    };
    let files = match with_others(&name, host)? {
        Some(files) => files.into_iter().map(|(file, _)| file).collect(),
        None => Vec::from([UnitFile::read(&name, host)?]),
    };
    for file in &files {
        if enable {
            paths.extend(wanted(file)?);
        }
        paths.extend(links_to(file, LOCAL, host)?);
    }
    Ok(paths)
}

/// Makes or removes the mask of a unit.
///
/// # Errors
/// The unit's own file is at the path where the mask link would go.
pub(in crate::resource::types::service) fn mask(
    name: &str,
    mask: bool,
    host: &mut dyn Host,
) -> Result<()> {
    let link = format!("{LOCAL}/{}", file::full_name(name));
    match (mask, is_mask(&real_path::of(&link, host)?, host)?) {
        (true, false) if leads_somewhere(&link, host)? => {
            let text = format!("{name} cannot be masked: {link} exists already");
            Err(Error::invalid(text).about("mask"))
        }
        (true, false) => make(&link, NULL, host),
        (false, true) => host.remove(&link),
        (true, true) | (false, false) => Ok(()),
    }
}

/// The path of the file of the unit `name`, with symlinks resolved.
fn file_path(name: &str, host: &dyn Host) -> Result<Option<String>> {
    let Some(mut found) = file::find(name, host)? else {
        return Ok(None);
    };
    if link_optional(&found, host)?.is_some() {
        found = real_path::of(&found, host)?;
    }
    Ok((found == NULL || exists(&found, host)?).then_some(found))
}

/// Whether a resolved path masks its unit: it is `/dev/null` or an empty file.
fn is_mask(real: &str, host: &dyn Host) -> Result<bool> {
    Ok(real == NULL
        || host
            .stat(real)?
            .is_some_and(|it| it.kind == FileKind::Regular && it.size == 0))
}

/// The name of the SysV script from which systemd generates the unit `name` at boot, if there is
/// one.
fn script<'a>(name: &'a str, host: &dyn Host) -> Result<Option<&'a str>> {
    find(name.strip_suffix(".service"), |script| {
        leads_somewhere(&format!("{SCRIPTS}/{script}"), host)
    })
}

/// Returns the unit `name` and all units reachable through `Also=`, with their file paths. Missing
/// and masked units are skipped. Returns `None` if an `[Install]` section has a name that only
/// systemctl can resolve, or if there are too many units.
pub(super) fn with_others(name: &str, host: &dyn Host) -> Result<Option<Vec<(UnitFile, String)>>> {
    let mut files: Vec<(UnitFile, String)> = Vec::new();
    let mut left = Vec::from([String::from(name)]);
    while let Some(name) = left.pop() {
        let name = file::aliased(&name, host)?.unwrap_or(name);
        let is_new = files.iter().all(|(file, _)| file.name != name);
        let Some(path) = find(file_path(&name, host)?, |it| {
            Ok(is_new && !is_mask(it, host)?)
        })?
        else {
            continue;
        };
        let file = UnitFile::read(&name, host)?;
        let keys = KEYS.iter().map(|(key, _)| *key).chain([ALIAS, ALSO]);
        let mut names = keys
            .flat_map(|key| file.names(key))
            .chain([file.default_name()]);
        if names.any(|name| name.contains(['%', '/']) || name != file::full_name(&name)) {
            return Ok(None);
        }
        // Limit the expansion, since `Also=a-%N.service` in a template could recurse forever.
        if files.len() == MAX_UNITS {
            return Ok(None);
        }
        left.extend(file.names(ALSO));
        files.push((file, path));
    }
    Ok(Some(files))
}

/// The paths of the links required by a unit's `[Install]` section.
fn wanted(file: &UnitFile) -> Result<Vec<String>> {
    let mut links = aliases(file);
    let name = file.default_name();
    for (key, kind) in KEYS {
        for target in file.names(key) {
            if file::is_template(&name) && !target.contains('@') {
                let text = format!("{name} is a template: enable an instance of it");
                return Err(Error::invalid(text).about("enable"));
            }
            links.push(format!("{target}.{kind}/{name}"));
        }
    }
    Ok(links.iter().map(|link| format!("{LOCAL}/{link}")).collect())
}

/// The names in a unit's `Alias`. For an instance, the instance name is inserted into each alias.
fn aliases(file: &UnitFile) -> Vec<String> {
    let instance = format!("@{}.", file::instance(&file.name).unwrap_or_default());
    let mut names = file.names(ALIAS);
    for name in &mut names {
        *name = name.replace("@.", &instance);
    }
    names.retain(|name| *name != file.name);
    names
}

/// The dependency and alias links in the directory `units` that lead to the unit `file`. For a
/// template, includes the links of all instances.
fn links_to(file: &UnitFile, units: &str, host: &dyn Host) -> Result<Vec<String>> {
    let (template, aliases) = (file::template(&file.name), aliases(file));
    let leads_there = |link: &str, target: &str| {
        let target = path::name(target);
        target == file.name
            || (template.as_deref() == Some(target)
                && aliases.iter().any(|it| it == path::name(link)))
    };
    let mut links = Vec::new();
    for entry in list_optional(units, host)?.unwrap_or_default() {
        let path = format!("{units}/{entry}");
        if !KEYS.iter().any(|(_, kind)| entry.ends_with(kind)) {
            let is_alias = link_optional(&path, host)?.is_some_and(|it| leads_there(&path, &it));
            links.extend((entry != file.name && is_alias).then_some(path));
            continue;
        }
        for name in list_optional(&path, host)?.unwrap_or_default() {
            let link = format!("{path}/{name}");
            let is_named = name == file.name || file::template(&name).as_ref() == Some(&file.name);
            if link_optional(&link, host)?.is_some_and(|it| is_named || leads_there(&link, &it)) {
                links.push(link);
            }
        }
    }
    Ok(links)
}

/// The maximum number of units enabled together through `Also=`.
const MAX_UNITS: usize = 256;
