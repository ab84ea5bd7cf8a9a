//! Finds keys in the `data` of an `apply` that its child manifest neither declares nor can read.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Document;
use super::reads::Reads;
use crate::error::{Error, Lint, Severity};
use crate::host::Files;
use crate::span::Location;
use crate::text::folder::Folder;
use crate::text::nearest::{is_misspelt_key, is_typo, nearest};
use crate::value::{Map, Text};
use crate::yaml::Node;

/// The `data` of an `apply`.
pub(crate) struct Given<'a> {
    /// The name of the child manifest.
    pub(crate) child: &'a str,
    pub(crate) data: &'a Map,
    /// The YAML node of the `data` property, if the resource sets it directly rather than through
    /// `defaults`.
    pub(crate) written: Option<&'a Node>,
    pub(crate) site: Location,
}

impl Given<'_> {
    /// A slip for each unknown key. It fails the `apply` if the child reads a similar key.
    ///
    /// A map from an expression or from `defaults` is often meant for several manifests. A key of
    /// such a map is reported only if it looks like a misspelling of a key that is not given.
    pub(crate) fn unknown_keys(
        &self,
        child: &Document,
        folder: &Folder,
        files: &dyn Files,
    ) -> Vec<Error> {
        let root = child.yaml.root();
        let levels = root
            .get("overrides")
            .and_then(Node::entries)
            .unwrap_or_default();
        let declared = levels
            .iter()
            .map(|level| &level.value)
            .chain(root.get("data"));
        let mut comparison = Comparison {
            given: self,
            reads: Reads::of(child, folder, files),
            path: Vec::new(),
            warnings: Vec::new(),
        };
        comparison.reads.add_values(&child.yaml);
        comparison.map(self.data, self.written, &declared.collect::<Vec<_>>());
        comparison.warnings
    }
}

struct Comparison<'a> {
    given: &'a Given<'a>,
    reads: Reads,
    /// The key path of the current map.
    path: Vec<String>,
    warnings: Vec<Error>,
}

impl Comparison<'_> {
    /// Compares a given map with the maps that the child declares at the same path. The nesting
    /// limit of documents bounds the recursion.
    fn map(&mut self, given: &Map, written: Option<&Node>, declared: &[&Node]) {
        if self.reads.has(&self.path) {
            return;
        }
        let read = self.reads.keys_in(&self.path).into_iter();
        let read: BTreeSet<Text> = read.map(Text::from).collect();
        let entries = declared.iter().filter_map(|map| map.entries()).flatten();
        let known: BTreeSet<Text> = entries
            .map(|entry| entry.key.clone())
            .chain(read.iter().cloned())
            .collect();
        let written = written.filter(|it| !it.is_result());
        for (key, value) in given.iter().take(MOST_KEYS) {
            let entry = written.and_then(|map| map.entry(key));
            self.path.push(String::from(&**key));
            if !known.contains(&**key) {
                let missing = known.iter().filter(|it| given.get(it).is_none());
                let near = nearest(key, missing.take(MOST_KEYS).map(|name| &**name));
                if entry.is_some() || near.is_some() {
                    let site = &self.given.site;
                    let is_similar = |near| match entry {
                        Some(_) => is_typo(key, near),
                        None => is_misspelt_key(key, near),
                    };
                    let severity = match near {
                        Some(near) if is_similar(near) && read.contains(near) => Severity::FailsRun,
                        Some(near) if is_similar(near) || entry.is_some() => Severity::FailsCheck,
                        _ => Severity::Warning,
                    };
                    self.warn(
                        near,
                        severity,
                        entry.map_or_else(|| site.clone(), |it| site.source.at(it.span)),
                    );
                }
            } else if let Some(inner) = value.as_map().filter(|_| read.contains(&**key)) {
                let declared: Vec<_> = declared.iter().filter_map(|map| map.get(key)).collect();
                self.map(inner, entry.map(|it| &it.value), &declared);
            }
            self.path.pop();
        }
    }

    fn warn(&mut self, near: Option<&str>, severity: Severity, site: Location) {
        let (child, key) = (self.given.child, self.path.join("."));
        let hint = near.map_or_else(String::new, |it| format!(", did you mean {it}?"));
        let text = format!("{child} neither declares nor reads the key {key} of data{hint}");
        let slip = Error::invalid(text).at(site).named(Lint::UnknownKey);
        self.warnings.push(slip.with_severity(severity));
    }
}

/// The maximum number of keys compared in one map, since the comparison takes quadratic time.
const MOST_KEYS: usize = 200;
