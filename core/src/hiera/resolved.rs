//! The result of resolving a document: data, which other sources can be merged over, and its rules.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Failure, Rule, rules};
use crate::error::{Error, HieraFault, Kind, Result};
use crate::render::Flaws;
use crate::span::Location;
use crate::value::{Map, Text, Value, merge};

/// Resolved data with its rules.
#[derive(Debug, Default)]
pub struct Resolved {
    /// The data. All expressions were replaced by their results.
    pub data: Map,
    /// The rules in the order of their keys. For the same key, rules of the earlier source come
    /// first.
    pub rules: Vec<Rule>,
    /// The levels of the hierarchy that the data came from, besides the defaults.
    pub levels: Vec<UsedLevel>,
    /// Warnings about parts of the document that probably do not do what their author intended.
    pub warnings: Vec<Error>,
    /// The slips that count only where a resource reads their values.
    pub flaws: Flaws,
}

/// A level of a hierarchy that has data for this machine.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UsedLevel {
    /// The name, with all expressions evaluated.
    pub name: String,
    /// The top-level keys that this level sets.
    pub keys: Vec<Text>,
}

impl Resolved {
    /// Merges another source over this one. Maps are merged and lists are joined, whatever the
    /// merge modes of the two sources are. The rules of both apply. The warnings of `over` are not
    /// copied.
    pub fn merge(&mut self, over: &Self) {
        self.flaws.merge(&self.data, &over.data, &over.flaws);
        self.overlay(over.data.clone());
        self.add_rules(over);
    }

    /// Adds the rules of another source.
    pub(crate) fn add_rules(&mut self, over: &Self) {
        self.rules.extend(over.rules.iter().cloned());
        self.rules.sort_by(|a, b| a.key.cmp(&b.key));
    }

    /// As [`Resolved::merge`], for data without rules.
    pub fn overlay(&mut self, over: Map) {
        self.data = merge::deep_maps(core::mem::take(&mut self.data), over);
    }

    /// The rules that the data breaks: one failure for each key, in the order of the keys.
    #[must_use]
    pub fn failures(&self) -> Vec<Failure> {
        rules::failures(&self.rules, &self.data)
    }

    /// Removes the keys that are unset: null, or required and empty.
    pub(crate) fn remove_unset(&mut self) {
        let required = self.rules.iter().filter(|rule| rule.required);
        let mut required: Vec<&[Text]> = required.map(|rule| &*rule.path).collect();
        required.sort_unstable();
        self.data = rules::without_unset(&self.data, &[], &required);
    }

    /// The path components of the key that failed validation.
    pub(crate) fn path_of(&self, failure: &Failure) -> &[Text] {
        let first = self.rules.partition_point(|rule| rule.key < failure.key);
        self.rules.get(first).map_or(&[], |rule| &rule.path)
    }

    /// Names the overrides that have the top-level key of a failure, as the end of a sentence.
    pub(crate) fn levels_of(&self, failure: &Failure) -> String {
        let key = self.path_of(failure).first();
        let has_key = |level: &&UsedLevel| key.is_some_and(|key| level.keys.contains(key));
        let levels = self.levels.iter().filter(has_key).take(3);
        levels
            .map(|level| format!("; the override {} has that key", level.name))
            .collect()
    }

    /// Checks that the data satisfies all rules.
    ///
    /// # Errors
    /// [`HieraFault::Broken`] with the failures.
    pub fn enforce(&self) -> Result<()> {
        let failures = self.failures();
        if failures.is_empty() {
            return Ok(());
        }
        let mut sentences: Vec<String> = failures
            .iter()
            .take(SHOWN)
            .flat_map(|failure| {
                let levels = self.levels_of(failure);
                failure.sentences().map(move |sentence| sentence + &levels)
            })
            .collect();
        if failures.len() > SHOWN {
            sentences.push(format!("and {} more keys", failures.len() - SHOWN));
        }
        Err(Kind::Hiera(HieraFault::Broken(sentences)).into())
    }

    pub(super) fn check_extent(&self) -> Result<()> {
        Value::Map(self.data.clone()).check_extent()
    }

    pub(super) fn warn(&mut self, text: String, site: Option<Location>) {
        let warning = Error::invalid(text);
        self.warnings.push(match site {
            Some(site) => warning.at(site),
            None => warning,
        });
    }
}

/// Maximum number of keys in the error about broken rules.
const SHOWN: usize = 100;
