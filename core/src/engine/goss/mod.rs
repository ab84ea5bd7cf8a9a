//! Health checks in the format of goss: rules about files, ports, processes and more.
//!
//! [`check`] reads the rules, [`system`] inspects the machine, and [`matcher`] compares the
//! observed values with the expected ones. A rule that does not hold makes the check critical. If a
//! rule cannot be read, or cannot be checked here, the result is an error, which the caller reports
//! as unknown.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Health;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::render::Env;
use crate::span::Source;
use crate::text::folder::Folder;
use crate::text::nearest::hint;
use crate::text::{glob, path};
use crate::value::{Map, Text, Value};
use crate::yaml::{self, Limits};

mod matcher;
mod network;
mod semver;
mod system;

use system::{KINDS, Kind, LARGEST, Seen, subject};

/// The rules with their templates evaluated. Names can be templates too.
///
/// # Errors
/// If an expression fails.
pub(super) fn resolve(rules: &Value, env: &Env<'_>) -> Result<Value> {
    Ok(match rules {
        Value::Text(text) => env.strict_typed(text)?,
        Value::List(items) => {
            let items = items.iter().map(|item| resolve(item, env));
            Value::list(items.collect::<Result<_>>()?)
        }
        Value::Map(map) => {
            let entry = |(key, value): (&Text, &Value)| {
                Ok((env.strict_text(key)?.into(), resolve(value, env)?))
            };
            Value::Map(map.iter().map(entry).collect::<Result<Map>>()?)
        }
        plain => plain.clone(),
    })
}

/// Checks the rules against the machine. Included rule files are resolved relative to `folder`.
/// Returns the status, and a summary that lists the failed rules.
///
/// # Errors
/// If a rule is not valid or cannot be checked on this machine.
pub(super) fn check(rules: &Value, folder: &Folder, host: &dyn Host) -> Result<(Health, String)> {
    crate::need!("goss");
    let mut report = Report {
        folder: folder.clone(),
        ..Report::default()
    };
    report.add(rules, folder.path(), host)?;
    Ok(report.finish())
}

/// Finds unknown kinds and properties, without looking at the machine.
pub(super) fn read(rules: &Value) -> Result<()> {
    crate::need!("goss");
    for (kind, resources) in sections(rules)? {
        let Some(kind) = kind else { continue };
        for (name, wanted) in resources.iter() {
            rules_of(kind, &wanted.as_map().cloned().unwrap_or_default())
                .map_err(|error| error.doing(format!("{} {name}", kind.name)))?;
        }
    }
    Ok(())
}

/// The properties of one resource that are compared, with their expected values.
fn rules_of<'a>(kind: &Kind, wanted: &'a Map) -> Result<Vec<(&'static str, &'a Value)>> {
    let known = || kind.rules.iter().chain(kind.settings).chain(&REMARKS);
    if let Some((unknown, _)) = wanted
        .iter()
        .find(|(key, _)| !known().any(|name| *name == &***key))
    {
        let near = hint(unknown, known().copied());
        return Err(Error::invalid(format!("unknown property {unknown}{near}")));
    }
    let rules = kind
        .rules
        .iter()
        .filter_map(|rule| Some((*rule, wanted.get(rule)?)));
    let rules: Vec<_> = rules
        .filter(|(_, value)| !matches!(value, Value::Null))
        .collect();
    if rules.is_empty() {
        let text = format!("has no rule: add one of {}", kind.rules.join(", "));
        return Err(Error::invalid(text));
    }
    Ok(rules)
}

/// Splits a goss document into sections, each with its kind and its resources. The kind is `None`
/// for the `gossfile` section.
///
/// # Errors
/// If a kind is unknown, or a section is not a map.
fn sections(rules: &Value) -> Result<Vec<(Option<&'static Kind>, &Map)>> {
    let mut sections = Vec::new();
    let rules = rules
        .as_map()
        .filter(|rules| !rules.is_empty())
        .ok_or_else(|| {
            Error::invalid("goss_rules must be a map of rules, with keys such as `file`")
        })?;
    for (name, resources) in rules.iter() {
        let kind = KINDS.iter().find(|kind| *kind.name == **name);
        if kind.is_none() && &**name != "gossfile" {
            let near = hint(name, KINDS.iter().map(|kind| kind.name));
            let text = format!("goss_rules: unknown kind {name}{near}");
            return Err(Error::invalid(text));
        }
        let resources = resources.as_map().ok_or_else(|| {
            Error::invalid(format!(
                "goss_rules: {name} must be a map of names with their properties"
            ))
        })?;
        sections.push((kind, resources));
    }
    Ok(sections)
}

/// The properties that every kind accepts, and that are not rules.
const REMARKS: [&str; 3] = ["title", "meta", "skip"];

/// The rules that test whether the subject exists. If it does not, the other rules are skipped.
const GATES: [&str; 6] = [
    "exists",
    "installed",
    "listening",
    "resolvable",
    "resolveable",
    "status",
];

/// The maximum nesting depth of `gossfile`.
const MOST_LEVELS: usize = 10;

#[derive(Default)]
struct Report {
    count: usize,
    skipped: usize,
    failures: Vec<String>,
    /// The current nesting depth of `gossfile` includes.
    levels: usize,
    /// The folder of the manifest.
    folder: Folder,
}

impl Report {
    /// Checks a document of rules.
    fn add(&mut self, rules: &Value, directory: &str, host: &dyn Host) -> Result<()> {
        for (kind, resources) in sections(rules)? {
            let Some(kind) = kind else {
                self.files(resources, directory, host)?;
                continue;
            };
            for (name, properties) in resources.iter() {
                let id = format!("{} {name}", kind.name);
                let empty = Map::new();
                let properties = properties.as_map().unwrap_or(&empty);
                self.resource(kind, &id, name, properties, host)
                    .map_err(|error| error.doing(id.clone()))?;
            }
        }
        Ok(())
    }

    /// Checks the rules in the files that a `gossfile` section includes. The last component of a
    /// path can be a glob pattern.
    fn files(&mut self, files: &Map, directory: &str, host: &dyn Host) -> Result<()> {
        if self.levels == MOST_LEVELS {
            let text = format!("gossfile: includes are nested more than {MOST_LEVELS} levels deep");
            return Err(Error::limit(text));
        }
        self.levels += 1;
        for (name, properties) in files.iter() {
            let empty = Map::new();
            let properties = properties.as_map().unwrap_or(&empty);
            if matches!(properties.get("skip"), Some(Value::Bool(true))) {
                continue;
            }
            let written = subject(name, "file", properties);
            let pattern = self.folder.find_from(directory, written)?;
            let inner = path::parent(&pattern);
            for file in matching(&pattern, host)? {
                let text = String::from_utf8_lossy(&host.read(&file, LARGEST)?).into_owned();
                let document = yaml::read(&Source::new(file.as_str(), text), &Limits::default())?;
                self.add(&document.root().to_value(), &inner, host)
                    .map_err(|error| error.doing(file.clone()))?;
            }
        }
        self.levels -= 1;
        Ok(())
    }

    /// Checks all rules of one resource. If the resource is missing or its existence rule fails,
    /// the remaining rules are skipped.
    fn resource(
        &mut self,
        kind: &Kind,
        id: &str,
        name: &str,
        wanted: &Map,
        host: &dyn Host,
    ) -> Result<()> {
        let rules = rules_of(kind, wanted)?;
        self.count += rules.len();
        if matches!(wanted.get("skip"), Some(Value::Bool(true))) {
            self.skipped += rules.len();
            return Ok(());
        }
        let seen = (kind.look)(name, wanted, host)?;
        for (rule, expected) in &rules {
            let found = seen.get(rule);
            let holds = matcher::holds(expected, found)?;
            if !holds {
                let shown = match found {
                    // Do not show the content, since the file may be private.
                    Seen::Text(_) if kind.name == "file" => "different".into(),
                    other => other.shown(),
                };
                self.failures
                    .push(format!("{id}: {rule} is {shown}, expected {expected}"));
            }
            let is_missing = matches!(found, Seen::Value(Value::Bool(false)));
            if GATES.contains(rule) && (!holds || is_missing) {
                self.skipped += rules.len() - 1;
                break;
            }
        }
        Ok(())
    }

    fn finish(self) -> (Health, String) {
        let failed = self.failures.len();
        let mut text = format!(
            "Count: {}, Failed: {failed}, Skipped: {}",
            self.count, self.skipped
        );
        for failure in &self.failures {
            text.push_str(&format!("; {failure}"));
        }
        let status = if failed == 0 {
            Health::Ok
        } else {
            Health::Critical
        };
        (status, text)
    }
}

/// Expands a path whose last component may be a glob pattern.
///
/// # Errors
/// If no file matches.
fn matching(pattern: &str, host: &dyn Host) -> Result<Vec<String>> {
    let name = path::name(pattern);
    if !name.contains(['*', '?', '[']) {
        return Ok(Vec::from([pattern.into()]));
    }
    let directory = path::parent(pattern);
    let mut names = host.list(&directory)?;
    names.retain(|found| glob::matches(name, found));
    if names.is_empty() {
        return Err(Error::invalid(format!("no file matches {pattern}")));
    }
    let files = names.iter().map(|name| path::join(&[&directory, name]));
    Ok(files.collect())
}

impl Seen {
    /// Formats the value for a message, truncating it if it is long.
    fn shown(&self) -> String {
        let text = match self {
            Self::Value(value) => value.to_string(),
            Self::Text(text) => format!("{text:?}"),
            Self::Failure(reason) => reason.clone(),
        };
        crate::text::brief(&text).to_string()
    }
}

#[cfg(test)]
mod tests;
