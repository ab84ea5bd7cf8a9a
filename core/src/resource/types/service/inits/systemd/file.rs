//! The names of units, and the settings in their files. See systemd.unit(5).

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::Result;
use crate::host::Host;
use crate::resource::Writes;
use crate::resource::system::optional::{self, exists, link_optional, unless_refused};
use crate::resource::types::service::unit::text_of;
use crate::text::path;

/// The directory for the administrator's units and links.
pub(super) const LOCAL: &str = "/etc/systemd/system";
/// The directory for units and links that last only until the next boot.
pub(super) const RUNTIME: &str = "/run/systemd/system";
/// The directories with unit files. The first file found is used.
pub(super) const UNITS: [&str; 5] = [
    LOCAL,
    RUNTIME,
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
];
/// The unit type suffixes.
const KINDS: &str = "service socket target timer path mount automount swap slice scope device";
/// The longest chain of aliases that is followed.
const MAX_ALIASES: usize = 8;

/// A unit's settings, including its drop-in files. Empty if the unit has no file.
pub(super) struct UnitFile {
    /// The unit name, including its type suffix.
    pub(super) name: String,
    /// Keys such as `[Service]Type`, and their values, in the order of the files.
    settings: Vec<(String, String)>,
}

impl UnitFile {
    pub(super) fn read(name: &str, host: &dyn Host) -> Result<Self> {
        let mut file = Self::parse(name, "");
        for path in find(&file.name, host)?
            .into_iter()
            .chain(drop_ins(&file.name, host)?)
        {
            file.add(&text_of(&path, host)?);
        }
        Ok(file)
    }

    /// The settings of a single file, which belongs to the unit `name`.
    pub(super) fn parse(name: &str, text: &str) -> Self {
        let mut file = Self {
            name: full_name(name),
            settings: Vec::new(),
        };
        file.add(text);
        file
    }

    fn add(&mut self, text: &str) {
        let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
        let lines: Vec<&str> = lines.filter(|line| !line.starts_with(['#', ';'])).collect();
        let text = lines.join("\n").replace("\\\n", " ");
        let mut section = "";
        for line in text.lines() {
            if line.starts_with('[') {
                section = line;
            } else if let Some((key, value)) = line.split_once('=') {
                self.settings
                    .push(([section, key.trim()].concat(), value.trim().to_string()));
            }
        }
    }

    /// The words of the setting `key`, starting with its last line. An empty value clears the
    /// earlier lines.
    pub(super) fn words(&self, key: &str) -> Vec<&str> {
        let lines = self.settings.iter().rev().filter(|(name, _)| name == key);
        let lines = lines.take_while(|(_, value)| !value.is_empty());
        lines
            .flat_map(|(_, value)| value.split_whitespace())
            .collect()
    }

    /// The name under which the unit is enabled: a template gets its `DefaultInstance`.
    pub(super) fn default_name(&self) -> String {
        let instance = self.words("[Install]DefaultInstance");
        let instance = format!("@{}.", instance.first().unwrap_or(&""));
        self.name.replace("@.", &instance)
    }

    /// The unit names in the setting `key`. Specifiers for parts of the unit's own name are
    /// expanded; others, such as `%H`, stay.
    pub(super) fn names(&self, key: &str) -> Vec<String> {
        let name = self.default_name();
        let stem = name.rsplit_once('.').map_or("", |(stem, _)| stem);
        let (prefix, instance) = stem.split_once('@').unwrap_or((stem, ""));
        let last = prefix.rsplit('-').next().unwrap_or_default();
        let values = [
            ("%n", &*name),
            ("%N", stem),
            ("%p", prefix),
            ("%i", instance),
            ("%j", last),
        ];
        let expand = |word: &str| {
            let word = word.trim_matches(['"', '\'']).to_string();
            values
                .iter()
                .fold(word, |word, (sign, value)| word.replace(sign, value))
        };
        self.words(key).into_iter().map(expand).collect()
    }

    /// Whether the unit is inactive again after a successful start.
    pub(super) fn is_job(&self) -> bool {
        self.last("[Service]Type") == "oneshot" && !self.remains()
    }

    /// Whether the unit may hold daemons that are not its own, as cron and `rc.local` do.
    pub(super) fn hosts_others(&self) -> bool {
        self.remains()
            || matches!(&*self.last("[Service]KillMode"), "process" | "none")
            || self.name.starts_with("user@")
    }

    fn remains(&self) -> bool {
        let remains = self.last("[Service]RemainAfterExit");
        matches!(&*remains, "1" | "yes" | "y" | "true" | "t" | "on")
    }

    fn last(&self, key: &str) -> String {
        self.words(key).first().unwrap_or(&"").to_ascii_lowercase()
    }

    /// The unit's conditions, as lines such as `ConditionPathExists=/etc/web.conf`.
    pub(super) fn conditions(&self) -> Vec<String> {
        let line = |(key, value): &(String, String)| {
            let kind = key.strip_prefix("[Unit]Condition")?;
            Some(format!("Condition{kind}={value}"))
        };
        self.settings.iter().filter_map(line).collect()
    }
}

/// Appends `.service` to a name without a unit type suffix, as in `php8.2-fpm.service`.
pub(super) fn full_name(name: &str) -> String {
    match name.rsplit_once('.') {
        Some((_, ending)) if KINDS.split(' ').any(|kind| kind == ending) => name.to_string(),
        _ => format!("{name}.service"),
    }
}

/// Whether a name is that of a template, such as `getty@`.
pub(in crate::resource::types::service) fn is_template(name: &str) -> bool {
    instance(&full_name(name)) == Some("")
}

/// Whether a path is in a directory of unit files.
pub(in crate::resource::types::service) fn is_unit_path(path: &str) -> bool {
    UNITS.iter().any(|folder| path.starts_with(folder))
}

/// Whether `writes` may include a unit file. An archive may unpack one anywhere in its directory.
pub(crate) fn has_units(writes: &Writes, host: &dyn Host) -> bool {
    let is_used = |folder: &str| {
        writes.iter().any(|(path, _)| path.starts_with(folder))
            || host.list(folder).is_ok_and(|names| !names.is_empty())
    };
    UNITS
        .iter()
        .any(|folder| writes.covers(folder) && is_used(folder))
}

/// The instance name: `tty1` for `getty@tty1.service`.
pub(super) fn instance(name: &str) -> Option<&str> {
    Some(name.split_once('@')?.1.rsplit_once('.')?.0)
}

/// The template name of an instance: `getty@.service` for `getty@tty1.service`.
pub(super) fn template(name: &str) -> Option<String> {
    Some(format!(
        "{}@.{}",
        name.split_once('@')?.0,
        name.rsplit_once('.')?.1
    ))
}

/// The unit that the alias `name` stands for; `None` if `name` is not an alias.
pub(super) fn aliased(name: &str, host: &dyn Host) -> Result<Option<String>> {
    let mut last = None;
    for _ in 0..MAX_ALIASES {
        let name = last.clone().unwrap_or_else(|| full_name(name));
        let Some(link) = find(&name, host)? else {
            break;
        };
        let Some(target) = link_optional(&link, host)? else {
            break;
        };
        let target = path::clean(&path::resolve(&path::parent(&link), &target));
        let instance = format!("@{}.", instance(&name).unwrap_or_default());
        let other = path::name(&target).replace("@.", &instance);
        if !is_unit_path(&target) || other == name {
            break;
        }
        last = Some(other);
    }
    Ok(last)
}

/// The possible paths of a unit file, in order of precedence.
pub(super) fn candidates(name: &str) -> Vec<String> {
    let names = [name.to_string()].into_iter().chain(template(name));
    names
        .flat_map(|name| UNITS.map(|folder| format!("{folder}/{name}")))
        .collect()
}

/// The directories whose drop-ins a unit shares with others: `service.d` and `web-.service.d` for
/// `web-api.service`.
pub(super) fn shared_directories(name: &str) -> Vec<String> {
    let (stem, kind) = name.rsplit_once('.').unwrap_or_default();
    let stem = stem.split('@').next().unwrap_or_default();
    let prefixes = stem
        .match_indices('-')
        .map(|(at, _)| format!("{}-.{kind}", &stem[..at]));
    let names = prefixes.chain([kind.to_string()]);
    names
        .flat_map(|name| UNITS.map(|folder| format!("{folder}/{name}.d")))
        .collect()
}

pub(super) fn find(name: &str, host: &dyn Host) -> Result<Option<String>> {
    optional::find(candidates(name), |path| exists(path, host))
}

/// A unit's drop-in files, sorted by name. If several share a name, the one with the highest
/// precedence is used.
fn drop_ins(name: &str, host: &dyn Host) -> Result<Vec<String>> {
    let mut files: Vec<String> = Vec::new();
    for unit in candidates(name) {
        // Skip a directory that this user cannot read, as `text_of` skips such a file.
        for entry in unless_refused(host.list(&format!("{unit}.d")))?.unwrap_or_default() {
            let place = files.binary_search_by(|file| path::name(file).cmp(&entry));
            if let (Err(at), true) = (place, entry.ends_with(".conf")) {
                files.insert(at, format!("{unit}.d/{entry}"));
            }
        }
    }
    Ok(files)
}
