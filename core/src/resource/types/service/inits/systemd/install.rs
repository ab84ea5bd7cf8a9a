//! Compares the links of a unit with its `[Install]` section, where the answer of `systemctl
//! is-enabled` is not enough.
//!
//! Links that the section does not name are left alone: `systemctl add-wants` may have made them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::file::{self, LOCAL, RUNTIME, UNITS, UnitFile};
use super::{LOAD, show, value};
use crate::error::{Error, Lint, Result};
use crate::host::Host;
use crate::resource::system::optional::{any, exists, filter, link_optional, list_optional};
use crate::resource::types::service::init::Answer;
use crate::resource::types::service::unit::Unit;

/// The `[Install]` keys, each with the suffix of the directory in which it creates links.
pub(super) const KEYS: [(&str, &str); 3] = [
    ("[Install]WantedBy", "wants"),
    ("[Install]RequiredBy", "requires"),
    ("[Install]UpheldBy", "upholds"),
];

/// The properties that list the units which start a unit.
const STARTERS: &str = "WantedBy,RequiredBy,UpheldBy,BoundBy,TriggeredBy";

/// Refines the output of `is-enabled` by checking the unit's links. `None` keeps its usual meaning.
pub(super) fn answer(name: &str, word: &str, host: &dyn Host) -> Result<Option<Answer>> {
    let file = || UnitFile::read(name, host);
    Ok(match word {
        // systemctl says `enabled` if any link exists, even if `[Install]` now asks for other
        // links.
        "enabled" => {
            let is_missing = |link: &Link| Ok(!any(UNITS, |units| is_linked(units, link, host))?);
            any(links(&file()?), is_missing)?.then_some(Answer::Outdated)
        }
        "enabled-runtime" => {
            let file = file()?;
            (has_runtime_link(&file, host)? || hides_generated(&file.name, host)?)
                .then_some(Answer::Partly)
        }
        "indirect" => {
            let links = links_with_others(&file()?, host)?;
            match filter(&links, |link| is_linked(LOCAL, link, host))?.len() {
                _ if links.is_empty() => None,
                0 => Some(Answer::No),
                count if count == links.len() => Some(Answer::Yes),
                _ => Some(Answer::Outdated),
            }
        }
        _ => None,
    })
}

/// Whether a unit file has taken the place of a unit that was generated for an init script. The
/// links of the generated unit last only until systemd is reloaded.
fn hides_generated(name: &str, host: &dyn Host) -> Result<bool> {
    let generated = format!("/run/systemd/generator.late/{name}");
    Ok(exists(&generated, host)? && file::find(name, host)?.is_some())
}

/// Whether only /etc has the unit, and it has no `[Install]` section. A static unit of a package
/// may be started by udev or D-Bus, which systemd does not show.
pub(super) fn is_local_and_static(name: &str, host: &dyn Host) -> Result<bool> {
    let files = filter(file::candidates(&file::full_name(name)), |path| {
        exists(path, host)
    })?;
    Ok(!files.is_empty()
        && files.iter().all(|path| path.starts_with(LOCAL))
        && super::links::word(name, host)? == "static")
}

/// Whether the output of `systemctl show` names a unit that starts this one.
pub(super) fn is_pulled_in(shown: &str) -> bool {
    STARTERS.split(',').any(|key| !value(shown, key).is_empty())
}

/// The finding that no boot starts a static unit. `None` also if systemd does not answer.
pub(super) fn finding(unit: &Unit, host: &dyn Host) -> Option<Error> {
    let shown = show(unit, STARTERS, host);
    let text = "no boot starts this unit, because it has no [Install] section: add one with \
                `WantedBy=multi-user.target`";
    (shown.contains("WantedBy=") && !is_pulled_in(&shown))
        .then(|| Error::invalid(text).named(Lint::StaticUnit).about("enable"))
}

/// Disables a unit, and also removes the links of `enable --runtime`.
pub(super) fn disable(unit: &Unit, host: &mut dyn Host) -> Result<()> {
    let file = UnitFile::read(&unit.name, host)?;
    let path = file::find(&file.name, host)?.unwrap_or_default();
    let target = link_optional(&path, host)?;
    if has_runtime_link(&file, host)? {
        unit.run("systemctl disable --system --runtime <name>", host)?;
    }
    let disabled = unit.enable(false, host);
    // If the unit file was itself a symlink, systemctl removed it too, so restore it.
    if let Some(target) = target
        && !exists(&path, host)?
    {
        host.make_link(&path, &target)?;
        // Ignore errors: the reload fails if systemd is not running.
        let _ = unit.run(LOAD, host);
    }
    disabled
}

/// A link that enables a unit.
struct Link {
    /// The link's directory, such as `multi-user.target.wants`.
    folder: String,
    unit: String,
}

/// The links required by the `[Install]` section of `file`, except for targets that contain `@` or
/// a specifier such as `%i`.
fn links(file: &UnitFile) -> Vec<Link> {
    let mut links = Vec::new();
    for (key, kind) in KEYS {
        for target in file
            .words(key)
            .iter()
            .filter(|target| !target.contains(['%', '@']))
        {
            let folder = format!("{}.{kind}", target.trim_matches(['"', '\'']));
            links.push(Link {
                folder,
                unit: file.name.clone(),
            });
        }
    }
    links
}

/// The links of a unit and of the units listed in its `Also=`.
fn links_with_others(file: &UnitFile, host: &dyn Host) -> Result<Vec<Link>> {
    let mut all = links(file);
    for other in file.names("[Install]Also") {
        all.extend(links(&UnitFile::read(&other, host)?));
    }
    Ok(all)
}

fn has_runtime_link(file: &UnitFile, host: &dyn Host) -> Result<bool> {
    any(links(file), |link| is_linked(RUNTIME, link, host))
}

/// Whether `link` exists under the unit directory `units`. For a template, the link of any instance
/// counts.
fn is_linked(units: &str, link: &Link, host: &dyn Host) -> Result<bool> {
    let folder = format!("{units}/{}", link.folder);
    if !file::is_template(&link.unit) {
        return exists(&format!("{folder}/{}", link.unit), host);
    }
    let entries = list_optional(&folder, host)?.unwrap_or_default();
    Ok(entries
        .iter()
        .any(|entry| file::template(entry).as_ref() == Some(&link.unit)))
}
