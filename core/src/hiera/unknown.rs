//! Finds the placeholders for secrets, when the file of secrets cannot be decrypted.

use super::{Failure, Resolved, Rule};
use crate::value::{Map, NameSet, Value, merge};

/// The text in place of a value that cannot be known.
const UNKNOWN: &str = "[UNKNOWN]";

impl Resolved {
    /// Whether a key that breaks its rule may be a placeholder. That is a null or empty value, or
    /// the default that is written below the rule.
    pub(crate) fn is_placeholder(&self, failure: &Failure) -> bool {
        self.rules_of(failure).any(|rule| self.has_default(rule))
    }

    /// The keys that have a rule, and whose values may be placeholders.
    pub(crate) fn keys_with_defaults(&self) -> NameSet {
        let rules = self.rules.iter().filter(|rule| self.has_default(rule));
        rules.map(|rule| rule.key.as_str().into()).collect()
    }

    fn has_default(&self, rule: &Rule) -> bool {
        let written = rule.default.as_text().unwrap_or_default();
        // A default with an expression gives a text that starts as it does.
        let start = written.split_once("{{").or(written.split_once("${"));
        let is_built = |text: &str| start.is_some_and(|(start, _)| text.starts_with(start));
        rule.find(&self.data).is_none_or(|value| {
            is_blank(value) || *value == rule.default || value.as_text().is_some_and(is_built)
        })
    }

    /// Returns the placeholders, each as `[UNKNOWN]`.
    #[must_use]
    pub fn unknown_values(&self) -> Map {
        let mut unknown = blanks(&self.data);
        for failure in self.failures() {
            let rule = self.rules_of(&failure).next();
            let Some(rule) = rule.filter(|_| self.is_placeholder(&failure)) else {
                continue;
            };
            let nested = rule.path.iter().rfold(UNKNOWN.into(), |inner, key| {
                Value::Map(Map::from_entries([(key.clone(), inner)].into()))
            });
            unknown = merge::deep_maps(unknown, nested.as_map().cloned().unwrap_or_default());
        }
        unknown
    }

    /// Removes the rules that would test an unknown value.
    pub fn skip_rules_of_unknown(&mut self) {
        let is_unknown = |value: &Value| value.as_text().is_some_and(|it| it.contains(UNKNOWN));
        self.rules
            .retain(|rule| !rule.find(&self.data).is_some_and(is_unknown));
    }

    fn rules_of(&self, failure: &Failure) -> impl Iterator<Item = &Rule> {
        let first = self.rules.partition_point(|rule| rule.key < failure.key);
        let rest = self.rules[first..].iter();
        rest.take_while(|rule| rule.key == failure.key)
    }
}

fn is_blank(value: &Value) -> bool {
    *value == Value::Null || value.as_text() == Some("")
}

/// The null and empty values of a map and of the maps in it, each as [`UNKNOWN`].
fn blanks(map: &Map) -> Map {
    let mut found = Map::new();
    for (key, value) in map.entries() {
        if is_blank(value) {
            found.insert(key.clone(), UNKNOWN);
        } else if let Some(inner) = value.as_map().map(blanks).filter(|it| !it.is_empty()) {
            found.insert(key.clone(), inner);
        }
    }
    found
}
