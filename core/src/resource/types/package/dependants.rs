//! Prevents a transaction from removing packages that somebody has installed manually.
//!
//! Such a package may go if a manifest declares it absent, if it conflicts with a wanted package,
//! or if it is a metapackage. apk and opkg need no check, since they refuse to remove a package
//! that another one needs.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::cache::Scope;
use super::change::Change;
use super::{Manager, call, guard, names, source, steps};
use crate::error::{Error, Result};
use crate::host::Host;

/// The queries about packages that a transaction would remove. All but the first print the fields
/// of Debian's control files.
#[derive(Debug)]
pub(super) struct Queries {
    /// Prints those of the names that were installed manually.
    pub(super) manual: &'static str,
    /// Describes installed packages.
    pub(super) installed: &'static str,
    /// Describes the packages of a repository.
    pub(super) offered: &'static str,
    /// Describes one package file.
    pub(super) file: &'static str,
}

/// The fields of a package that say whether it may be removed.
#[derive(Default)]
struct Control {
    name: String,
    version: String,
    /// The relations of `Provides`, separated by commas.
    provides: String,
    /// The relations of `Conflicts` and `Breaks`, separated by commas.
    conflicts: String,
    is_metapackage: bool,
}

/// Fails if `removed` has a manually installed package that must stay. `changes` are the requested
/// changes that remove it. `new` are all packages that these would install.
pub(super) fn allow(
    removed: &[String],
    changes: &[Change],
    new: &[&str],
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<()> {
    let (manager, database) = (scope.manager, scope.database(host));
    let queries = manager.dependants.as_ref().filter(|_| database.is_usual);
    let Some(queries) = queries.filter(|_| !removed.is_empty()) else {
        return Ok(());
    };
    let absent = absent_packages(changes, scope, host)?;
    let mut lost: Vec<&str> = removed.iter().map(String::as_str).collect();
    lost.retain(|name| !absent.iter().any(|other| other == name));
    if lost.is_empty() {
        return Ok(());
    }
    let output = database.ask_once(queries.manual, &lost, host)?;
    if output.code != 0 {
        let names = steps::some_of(&lost);
        return Err(call::failed("ask for", &names, queries.manual, &output));
    }
    let manual = guard::set_of(&mut String::from_utf8_lossy(&output.stdout).split_whitespace());
    lost.retain(|name| manual.contains(name));
    if lost.is_empty() {
        return Ok(());
    }
    let wanted = wanted_packages(changes, new, queries, scope, host)?;
    for old in describe(queries.installed, &lost, scope, host)? {
        let conflicts = |new: &Control| new.excludes(&old, manager) || old.excludes(new, manager);
        if old.is_metapackage || wanted.iter().any(conflicts) {
            lost.retain(|name| name.split(':').next() != Some(&old.name));
        }
    }
    if lost.is_empty() {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{} would also remove the manually installed {}: to allow that, declare each with \
         `ensure: absent`",
        manager.program(),
        steps::some_of(&lost)
    )))
}

/// The installed packages that the run is asked to remove, as the manager prints their names.
fn absent_packages(changes: &[Change], scope: Scope<'_>, host: &dyn Host) -> Result<Vec<String>> {
    let declared = scope.declared_anywhere();
    let declared = declared
        .iter()
        .map(|other| (&other.common.name, &other.wanted));
    let own = changes.iter().map(|change| (&change.name, &change.wanted));
    let mut absent = Vec::new();
    for (name, _) in own
        .chain(declared)
        .filter(|(_, wanted)| wanted.ensure.removes())
    {
        let versions = names::resolve(name, true, scope, host)?.versions;
        absent.extend(versions.into_iter().map(|found| found.name));
    }
    Ok(absent)
}

/// The wanted packages that are yet to be installed. No other can conflict with an installed one.
fn wanted_packages(
    changes: &[Change],
    new: &[&str],
    queries: &Queries,
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<Vec<Control>> {
    let mut declared = scope.declared_anywhere();
    declared
        .retain(|other| !other.wanted.ensure.removes() && !guard::is_reached(other, scope, host));
    let declared = declared
        .iter()
        .map(|other| (&other.common.name, &other.wanted, None));
    let installations = changes.iter().filter(|change| change.verb.installs());
    let own = installations.map(|change| (&change.name, &change.wanted, change.arguments.first()));
    let (mut controls, mut offered) = (Vec::new(), Vec::new());
    for (name, wanted, argument) in own.chain(declared) {
        if let Some(path) = wanted.file() {
            let file = source::argument(path);
            controls.extend(describe(queries.file, &[&file], scope, host)?);
        } else {
            offered.push(argument.map_or(&**name, String::as_str));
            // No repository describes a virtual name.
            controls.push(Control {
                name: String::from(&**name),
                ..Control::default()
            });
        }
    }
    if !offered.is_empty() {
        controls.extend(describe(queries.offered, &offered, scope, host)?);
    }
    if !new.is_empty() {
        // What a metapackage brings is wanted too, and so is the provider of a virtual name.
        let has_metapackage = controls.iter().any(|control| control.is_metapackage);
        let provides =
            |new: &Control| relations(&new.provides).any(|[it, ..]| offered.contains(&it));
        let mut providers = describe(queries.offered, new, scope, host)?;
        providers.retain(|new| has_metapackage || provides(new));
        controls.append(&mut providers);
    }
    Ok(controls)
}

/// Runs a query. A package that the manager cannot describe is left out, and so excuses no removal.
fn describe(
    query: &str,
    names: &[&str],
    scope: Scope<'_>,
    host: &dyn Host,
) -> Result<Vec<Control>> {
    let output = scope.database(host).ask_once(query, names, host)?;
    Ok(parse(&String::from_utf8_lossy(&output.stdout)))
}

/// Parses control files. dnf prints each further relation of a field on a line without a key.
fn parse(text: &str) -> Vec<Control> {
    let (mut all, mut key) = (Vec::<Control>::new(), "");
    for line in text.lines() {
        let field = line.split_once(':');
        let field = field.filter(|(start, _)| !start.contains([' ', '(']));
        let value;
        (key, value) = field.unwrap_or((key, line));
        if field.is_some() && key == "Package" {
            all.push(Control::default());
        }
        let (Some(control), value) = (all.last_mut(), value.trim()) else {
            continue;
        };
        match key {
            "Provides" => control.provides.extend([value, ","]),
            "Conflicts" | "Breaks" => control.conflicts.extend([value, ","]),
            _ if field.is_none() => {}
            "Package" => control.name = value.into(),
            "Version" => control.version = value.into(),
            "Section" => {
                let section = value.rsplit('/').next();
                control.is_metapackage |= matches!(section, Some("metapackages" | "tasks"));
            }
            "Description" => control.is_metapackage |= says_metapackage(value),
            _ => {}
        }
    }
    all
}

/// Whether a package's summary says that it only brings others. rpm has no other sign of that.
fn says_metapackage(summary: &str) -> bool {
    let summary = summary.to_ascii_lowercase().replace('-', " ");
    let summary = summary.replace("meta package", "metapackage");
    let mut words = summary.split(|letter: char| !letter.is_ascii_alphabetic());
    words.any(|word| matches!(word, "metapackage" | "transitional"))
}

impl Control {
    /// Whether this package declares a conflict with `other`, or with a name that `other` provides.
    fn excludes(&self, other: &Self, manager: &Manager) -> bool {
        relations(&self.conflicts).any(|[name, operator, limit]| {
            let fits = |version: &str| {
                let order = (manager.compare)(version, limit);
                let signs = [
                    ('<', order.is_lt()),
                    ('=', order.is_eq()),
                    ('>', order.is_gt()),
                ];
                let holds = |(sign, is_true): &(char, bool)| *is_true && operator.contains(*sign);
                operator.is_empty() || (!version.is_empty() && signs.iter().any(holds))
            };
            relations(&other.provides)
                .chain([[&*other.name, "=", &*other.version]])
                .any(|[provided, _, version]| provided == name && fits(version))
        })
    }
}

/// The name, operator and version of each relation in a list such as `a (<< 2), b` or `a < 2,b`.
fn relations(list: &str) -> impl Iterator<Item = [&str; 3]> {
    list.split(',').filter_map(|relation| {
        let mut words = relation.split_whitespace();
        let name = words.next()?.trim_end_matches(":any");
        let mut next = || words.next().unwrap_or_default().trim_matches(['(', ')']);
        Some([name, next(), next()])
    })
}
