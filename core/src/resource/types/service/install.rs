//! Whether the links of an enabled systemd unit match its `[Install]` section.
//!
//! `systemctl is-enabled` answers `enabled` if there is any link, even if the section has changed
//! since.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::host::Host;

/// The directories with unit files. The first file found is used.
const UNITS: [&str; 5] = [
    "/etc/systemd/system",
    "/run/systemd/system",
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
];
/// The keys of the section, each with the ending of the folder in which it creates links.
const KEYS: [(&str, &str); 3] = [
    ("WantedBy", "wants"),
    ("RequiredBy", "requires"),
    ("UpheldBy", "upholds"),
];
/// The maximum size of a unit file in bytes.
const MAX_UNIT: u64 = 1 << 20;

/// Whether the links of a unit differ from its `[Install]` section. Units from templates and units
/// with drop-in files are never reported, because more than one file determines their links.
pub(super) fn has_changed(name: &str, host: &dyn Host) -> bool {
    let unit = if name.contains('.') {
        name.to_string()
    } else {
        format!("{name}.service")
    };
    let exists = |path: &str| host.stat(path).is_ok_and(|found| found.is_some());
    let has_drop_ins = UNITS
        .iter()
        .any(|folder| exists(&format!("{folder}/{unit}.d")));
    let files = UNITS.map(|folder| format!("{folder}/{unit}"));
    let Some(file) = files.iter().find(|file| exists(file)) else {
        return false;
    };
    let text = host.read(file, MAX_UNIT).unwrap_or_default();
    let Some(wanted) = links(&String::from_utf8_lossy(&text)) else {
        return false;
    };
    if unit.contains('@') || has_drop_ins || wanted.is_empty() {
        return false;
    }
    let is_linked = |folder: &String| {
        UNITS
            .iter()
            .any(|units| exists(&format!("{units}/{folder}/{unit}")))
    };
    let linked = host.list(UNITS[0]).unwrap_or_default();
    let mut others = linked
        .iter()
        .filter(|folder| {
            KEYS.iter()
                .any(|(_, kind)| folder.ends_with(&format!(".{kind}")))
        })
        .filter(|folder| !wanted.contains(folder));
    !wanted.iter().all(is_linked)
        || others.any(|folder| exists(&format!("{}/{folder}/{unit}", UNITS[0])))
}

/// The folders that must have a link to a unit. `None` if their names have placeholders (`%i`).
fn links(text: &str) -> Option<Vec<String>> {
    let mut is_install = false;
    let mut folders = Vec::new();
    for line in text.lines().map(str::trim) {
        if line.starts_with('[') {
            is_install = line == "[Install]";
        }
        let Some((key, value)) = line.split_once('=').filter(|_| is_install) else {
            continue;
        };
        if let Some((_, kind)) = KEYS.iter().find(|(known, _)| *known == key.trim_end()) {
            let targets = value.split_whitespace();
            folders.extend(targets.map(|target| format!("{target}.{kind}")));
        }
    }
    folders
        .iter()
        .all(|folder| !folder.contains('%'))
        .then_some(folders)
}
