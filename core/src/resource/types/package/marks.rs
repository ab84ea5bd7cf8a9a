//! Marks wanted packages as manually installed, so that they are not removed as unused
//! dependencies.
//!
//! opkg has no such command, so a wanted package that it installed as a dependency stays unmarked.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::answers::Found;
use super::cache::Scope;
use super::database::{self, Snapshot};
use super::{call, names};
use crate::error::Result;
use crate::host::{Host, Output};
use crate::resource::system::optional::{any, cached, leads_somewhere};
use crate::value::NameMap;

/// The file in which apk lists the wanted packages.
pub(super) const WORLD: &str = "/etc/apk/world";

/// Where a package manager records whether a package was installed manually.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Marks {
    /// apt's `extended_states` file lists the automatically installed packages.
    Apt,
    /// Querying dnf's marks is slow, so ccm keeps its own list of the versions that it has marked.
    Dnf,
    /// apk's `world` file lists the wanted packages, some with a version or a tag: `zsh>5`,
    /// `zsh@edge`.
    World,
}

/// Whether `found` may have been installed only as a dependency. `name` is the package's own name,
/// or one that it provides.
pub(super) fn is_dependency(
    name: &str,
    found: &Found,
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<bool> {
    let database = scope.database(host);
    let Some((marks, entries)) = scope.manager.marks.zip(entries(&database, host)?) else {
        return Ok(false);
    };
    let entry = entries.get(&found.name);
    Ok(match marks {
        Marks::Apt => entry.is_some(),
        Marks::Dnf => entry.is_none_or(|all| !all.split(' ').any(|it| it == found.version)),
        Marks::World => entry.or(entries.get(name)).is_none(),
    })
}

/// The entry for `name` in the record of manually or automatically installed packages, if any.
pub(super) fn entry(name: &str, scope: Scope<'_>, host: &dyn Host) -> Result<Option<String>> {
    Ok(entries(&scope.database(host), host)?
        .and_then(|all| all.get(names::without_tag(name)).cloned()))
}

/// The tag that apk's `world` file gives a package, such as `@edge`; empty if there is none.
pub(super) fn tag(name: &str, scope: Scope<'_>, host: &dyn Host) -> Result<String> {
    if scope.manager.marks != Some(Marks::World) {
        return Ok(String::new());
    }
    let entry = entry(name, scope, host)?.unwrap_or_default();
    let (_, tag) = names::split_tag(&entry);
    Ok(tag.split(['=', '<', '>', '~']).next().unwrap_or(tag).into())
}

/// The name at the start of an entry of `world`. In apk's messages, `]` ends the entry.
pub(super) fn name_in(entry: &str) -> &str {
    let mut parts = entry.split(['=', '<', '>', '~', '@', ']']);
    parts.next().unwrap_or(entry)
}

/// Marks all declared packages that were installed as dependencies as manually installed, in one
/// command.
pub(super) fn mark_wanted(scope: Scope<'_>, host: &mut dyn Host) -> Result<()> {
    let database = scope.database(host);
    let Some((marks, entries)) = scope.manager.marks.zip(entries(&database, host)?) else {
        return Ok(());
    };
    let mut unmarked = Vec::new();
    for declared in scope
        .declared_anywhere()
        .iter()
        .filter(|it| !it.wanted.ensure.removes())
    {
        let name = &declared.common.name;
        let versions = names::installed(name, scope, host);
        if any(&versions, |it| is_dependency(name, it, scope, host))? {
            unmarked.extend(versions);
        }
    }
    if unmarked.is_empty() {
        return Ok(());
    }
    let names: Vec<&str> = unmarked.iter().map(|found| &*found.name).collect();
    marks.mark(&names, host)?;
    if let (Marks::Dnf, Some(path)) = (marks, record_path(host)) {
        // Ignore errors: without the record, the next run just marks the packages again.
        let _ = host.write_state(&path, record(entries, &unmarked).as_bytes());
    }
    Ok(())
}

fn entries<'a>(database: &'a Snapshot, host: &dyn Host) -> Result<Option<&'a NameMap<String>>> {
    let read = || {
        database
            .manager
            .marks
            .map_or(Ok(None), |marks| marks.read(database, host))
    };
    cached(&database.marks, read).map(Option::as_ref)
}

impl Marks {
    /// The entries by name; `None` if there are no marks that this process could change.
    fn read(self, database: &Snapshot, host: &dyn Host) -> Result<Option<NameMap<String>>> {
        let mut entries = NameMap::default();
        match self {
            Self::World => {
                let Some(world) = database::text(WORLD, host)? else {
                    return Ok(None);
                };
                for entry in world.split_whitespace() {
                    entries.insert(name_in(entry).into(), entry.into());
                }
            }
            Self::Apt | Self::Dnf if !database.is_usual || host.current().0 != 0 => {
                return Ok(None);
            }
            Self::Apt => {
                let Some(text) = database::text("/var/lib/apt/extended_states", host)? else {
                    return Ok(None);
                };
                let keys = ["Package:", "Architecture:", "Auto-Installed:", "", "", ""];
                database::paragraphs(&text, &keys, &mut |[name, arch, automatic, ..]| {
                    if automatic == "1" {
                        entries.insert(database.spelled(name, arch).into(), String::new());
                    }
                });
            }
            Self::Dnf => {
                let histories = ["/var/lib/dnf", "/usr/lib/sysimage/libdnf5"];
                if !any(histories, |path| leads_somewhere(path, host))? {
                    return Ok(None);
                }
                let text =
                    record_path(host).map_or(Ok(None), |path| database::text(&path, host))?;
                for (name, versions) in text
                    .unwrap_or_default()
                    .lines()
                    .filter_map(|it| it.split_once(' '))
                {
                    entries.insert(name.into(), versions.into());
                }
            }
        }
        Ok(Some(entries))
    }

    fn mark(self, names: &[&str], host: &mut dyn Host) -> Result<()> {
        let lines: &[&str] = match self {
            Self::Apt => &["apt-mark manual <name>"],
            // The commands of dnf 4 and of dnf 5.
            Self::Dnf => &["dnf -y mark install <name>", "dnf -y mark user <name>"],
            Self::World => &["apk add <name>"],
        };
        let mut failure = Output::default();
        for line in lines {
            let output = call::run(&call::words(line, names, ""), host)?;
            if output.code == 0 {
                return Ok(());
            }
            failure.code = output.code;
            failure.stderr.extend(output.stderr);
        }
        Err(call::failed(
            "mark",
            &names.join(", "),
            &lines.concat(),
            &failure,
        ))
    }
}

fn record_path(host: &dyn Host) -> Option<String> {
    Some(host.state_directory()? + "/marked-packages")
}

/// Merges `marked` into the `old` record and formats it: one line per package, with its name and
/// versions.
fn record(old: &NameMap<String>, marked: &[Found]) -> String {
    let mut all = old.clone();
    for same in marked.chunk_by(|a, b| a.name == b.name) {
        let versions: Vec<&str> = same.iter().map(|found| &*found.version).collect();
        all.insert((*same[0].name).into(), versions.join(" "));
    }
    all.iter()
        .map(|(name, versions)| format!("{name} {versions}\n"))
        .collect()
}
