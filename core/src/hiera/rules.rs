//! Rules in comments: `# @require` and `# @validate EXPRESSION` apply to the key after the comment.
//!
//! [`Document::annotations`] finds the comments and their keys. This module parses the rules and
//! checks data against them.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::LazyCell;

use super::{DATA, Resolved, checks};
use crate::error::{Error, Lint, Result, Severity};
use crate::expr::is_compared_with_scalar;
use crate::names::Fuel;
use crate::render::{Mark, Slip};
use crate::span::Location;
use crate::text::nearest::nearest;
use crate::value::{Map, Text, Value, refused_lookup};
use crate::yaml::{Annotation, Document, Node};

/// The rules of one key.
#[derive(Debug, Clone)]
pub struct Rule {
    /// The key as shown: `web.port`, with quotes around a part that holds `.`, `*` or `$`.
    pub key: String,
    /// The key's path components.
    pub path: Vec<Text>,
    /// Whether the key must have a value other than null or an empty string (`@require`).
    pub required: bool,
    /// The `@validate` expression, which must be true if the key's value is a scalar. Empty if the
    /// key has no such rule.
    pub validation: String,
    /// The source position of the comment, or of the last one if there are several.
    pub site: Location,
    /// The `@validate` expressions before the last one, with their positions.
    pub earlier: Vec<(String, Location)>,
    /// The value that is written below the comment.
    pub default: Value,
}

/// A key whose data breaks its rules.
#[derive(Debug, Clone)]
pub struct Failure {
    /// The key as messages show it, in the same form as [`Rule::key`].
    pub key: String,
    /// The broken rules, with their source positions.
    pub reasons: Vec<(Reason, Location)>,
}

/// Why data breaks a rule.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reason {
    /// `@require`: the key has no value.
    Required,
    /// `@validate`: this expression is false.
    False(String),
    /// `@validate`: the expression could not be evaluated. Holds the expression and the error
    /// message, which includes the rule's position.
    Undecided(String, String),
}

impl Failure {
    /// One sentence for each broken rule.
    pub(crate) fn sentences(&self) -> impl Iterator<Item = String> + '_ {
        let key = &self.key;
        self.reasons.iter().map(move |(reason, site)| match reason {
            Reason::Required => format!("key {key:?} is required but has no value ({site})"),
            Reason::False(rule) => format!("key {key:?} failed validation {rule:?} ({site})"),
            Reason::Undecided(rule, why) => {
                format!("key {key:?} validation {rule:?} failed: {why}")
            }
        })
    }
}

/// The fuel charged, in steps, for building a rule's error, including its "did you mean"
/// suggestions.
const FAULT: u64 = 2_500;

/// Checks data against rules, which must be sorted by key.
pub(super) fn failures(rules: &[Rule], data: &Map) -> Vec<Failure> {
    let mut failures: Vec<Failure> = Vec::new();
    // All rules share one fuel budget.
    let fuel = Fuel::new();
    for rule in rules {
        let broken = rule.broken(data, &fuel);
        match failures.last_mut().filter(|last| last.key == rule.key) {
            Some(last) => {
                let known = |reason: &Reason| last.reasons.iter().any(|(known, _)| known == reason);
                let new: Vec<_> = broken.into_iter().filter(|reason| !known(reason)).collect();
                last.reasons
                    .extend(new.into_iter().map(|reason| (reason, rule.site.clone())));
            }
            None if broken.is_empty() => {}
            None => {
                let reasons = broken
                    .into_iter()
                    .map(|reason| (reason, rule.site.clone()))
                    .collect();
                failures.push(Failure {
                    key: rule.key.clone(),
                    reasons,
                });
            }
        }
    }
    failures
}

impl Resolved {
    /// Checks the rules that the specification skips: those of a list or a map, and all but the last
    /// `@validate` of a key. The resources that read a value which breaks one fail. Returns the slips of
    /// the broken rules.
    pub fn check_skipped_rules(&mut self) -> Vec<Error> {
        let (fuel, data, mut broken) = (Fuel::new(), self.data.clone(), Vec::new());
        for rule in self.rules.clone() {
            let Some(value) = rule.find(&data).filter(|value| is_checked(value)) else {
                continue;
            };
            let last = (rule.validation.clone(), rule.site.clone());
            let last = (is_collection(value) && !last.0.is_empty()).then_some(last);
            for (validation, site) in rule.earlier.iter().cloned().chain(last) {
                let (key, slip) = (&rule.key, |text| {
                    (Error::invalid(text).at(site.clone())).named(Lint::SkippedRule)
                });
                let text = match holds_for_all(&validation, value, &fuel) {
                    Ok(true) => continue,
                    Ok(false) => format!("key {key:?} failed validation {validation:?}"),
                    Err(_) if is_collection(value) => {
                        self.warnings.push(slip(format!(
                            "the @validate of {key} is skipped, since it cannot test this {}: put \
                             rules on its single values",
                            value.kind()
                        )));
                        continue;
                    }
                    Err(why) => format!("key {key:?} validation {validation:?} failed: {why}"),
                };
                broken.push(self.refuse_key(&rule.path, Mark::Value(value.clone()), slip(text)));
            }
        }
        broken
    }

    /// Makes a slip about a rule fail the resources that read its key. Returns the slip as one that
    /// fails `ccm check`.
    fn refuse_key(&mut self, path: &[Text], mark: Mark, slip: Error) -> Error {
        let path = path.iter().map(|key| String::from(&**key)).collect();
        let fatal = slip.copy().with_severity(Severity::FailsRun);
        self.flaws.add(path, mark, Slip::new(fatal));
        slip.with_severity(Severity::FailsCheck)
    }
}

/// Whether a value satisfies a rule. A rule that cannot take a list tests each of its items.
fn holds_for_all(rule: &str, value: &Value, fuel: &Fuel) -> Result<bool> {
    if !is_collection(value) {
        return checks::holds(rule, value, fuel);
    }
    // `value in ["a", "b"]` works for a list too, but never gives the answer that was meant.
    let whole = if ["value", "Value"]
        .iter()
        .any(|name| is_compared_with_scalar(rule, name))
    {
        Err(Error::invalid("the rule is for single values"))
    } else {
        checks::holds(rule, value, fuel)
    };
    let (Err(_), Value::List(items)) = (&whole, value) else {
        return whole;
    };
    // The nesting limit of data bounds the recursion.
    for item in items.iter().filter(|item| is_checked(item)) {
        if !holds_for_all(rule, item, fuel)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Whether `@validate` applies to a value. A refused lookup fails where it is read.
fn is_checked(value: &Value) -> bool {
    *value != Value::Null && refused_lookup::check(value).is_ok()
}

fn is_collection(value: &Value) -> bool {
    matches!(value, Value::List(_) | Value::Map(_))
}

/// Copies `map` without null values, and without empty strings at the sorted `required` paths.
/// `above` is the path of `map` itself.
pub(super) fn without_unset(map: &Map, above: &[Text], required: &[&[Text]]) -> Map {
    let kept = |(key, value): (&Text, &Value)| {
        let path = [above, core::slice::from_ref(key)].concat();
        let value = match value {
            Value::Null => return None,
            Value::Text(text) if text.is_empty() && required.binary_search(&&*path).is_ok() => {
                return None;
            }
            Value::Map(inner) => Value::Map(without_unset(inner, &path, required)),
            other => other.clone(),
        };
        Some((key.clone(), value))
    };
    map.iter().filter_map(kept).collect()
}

impl Rule {
    fn broken(&self, data: &Map, fuel: &Fuel) -> Vec<Reason> {
        let mut reasons = Vec::new();
        let value = self.find(data);
        let empty = match value {
            None | Some(Value::Null) => true,
            Some(Value::Text(text)) => text.is_empty(),
            Some(_) => false,
        };
        if self.required && empty {
            reasons.push(Reason::Required);
        }
        let is_tested = |value: &&Value| {
            !self.validation.is_empty() && !is_collection(value) && is_checked(value)
        };
        if let Some(scalar) = value.filter(is_tested) {
            match checks::holds(&self.validation, scalar, fuel) {
                Ok(true) => {}
                Ok(false) => reasons.push(Reason::False(self.validation.clone())),
                Err(fault) => {
                    // Ignore running out of fuel here, since the next rule reports it.
                    let _ = fuel.step(FAULT);
                    reasons.push(Reason::Undecided(
                        self.validation.clone(),
                        format!("{}", fault.moved_to(self.site.clone())),
                    ));
                }
            }
        }
        reasons
    }

    /// Adds the rules of a later comment for the same key.
    fn merge(&mut self, later: Self) {
        self.required |= later.required;
        if !later.validation.is_empty() {
            let earlier = core::mem::replace(&mut self.validation, later.validation);
            if !earlier.is_empty() && earlier != self.validation {
                self.earlier.push((earlier, self.site.clone()));
            }
        }
        self.site = later.site;
    }

    pub(super) fn find<'a>(&self, data: &'a Map) -> Option<&'a Value> {
        let (first, rest) = self.path.split_first()?;
        rest.iter()
            .try_fold(data.get(first)?, |value, key| value.as_map()?.get(key))
    }
}

/// Adds the rules in the comments of a section to `resolved`, and warnings about comments that only
/// look like rules.
pub(super) fn collect(document: &Document, data_key: &str, resolved: &mut Resolved) {
    let mut rules: Vec<Rule> = Vec::new();
    let annotations = document.annotations(data_key, |text| text.trim_start().starts_with('@'));
    if data_key == DATA {
        warn_of_unbound(document, &annotations, resolved);
    }
    let section = document.root().get(data_key);
    let defaults = LazyCell::new(|| section.map(Node::to_value).unwrap_or_default());
    for Annotation { path, comment } in annotations {
        let site = document.source().at(comment.span);
        let text = comment.text(document.source().text()).trim();
        let key = shown(&path);
        let Some(annotation) = Parsed::read(text) else {
            let shown = if document.source().is_private() {
                "@…"
            } else {
                text
            };
            let slip = Error::invalid(format!(
                "unknown annotation {shown} on key {key}, expected @require or @validate; start \
                 any other comment with ##"
            ));
            let slip = slip.at(site).named(Lint::UnknownKey);
            if is_near_rule(text) {
                let slip = resolved.refuse_key(&path, Mark::Rule, slip);
                resolved.warnings.push(slip);
            } else {
                resolved.warnings.push(slip);
            }
            continue;
        };
        // Skip keys containing `[`, which a rule's path cannot express (test vector
        // hiera/annotations-193).
        if path.iter().any(|part| part.contains('[')) {
            continue;
        }
        let (required, validation) = match annotation {
            Parsed::Require => (true, ""),
            Parsed::Validate(expression) => (false, expression),
        };
        let written = path
            .iter()
            .try_fold(&*defaults, |value, key| value.as_map()?.get(key));
        rules.push(Rule {
            default: written.cloned().unwrap_or_default(),
            key,
            path,
            required,
            validation: validation.to_owned(),
            site,
            earlier: Vec::new(),
        });
    }
    rules.sort_by(|a, b| a.key.cmp(&b.key).then_with(|| a.path.cmp(&b.path)));
    for rule in rules {
        match resolved.rules.last_mut() {
            Some(last) if last.path == rule.path => last.merge(rule),
            _ => resolved.rules.push(rule),
        }
    }
}

/// Whether an unknown annotation starts with `@require` or `@validate`, or a word close to them.
fn is_near_rule(annotation: &str) -> bool {
    let mut words = annotation.split(|letter: char| !letter.is_alphabetic());
    let word = words.find(|word| !word.is_empty()).unwrap_or("");
    let known = ["require", "required", "validate"];
    known.contains(&word) || nearest(word, known).is_some()
}

/// Warns of the first rule that belongs to no key of `data`. `bound` is in source order.
fn warn_of_unbound(document: &Document, bound: &[Annotation], resolved: &mut Resolved) {
    let (source, mut bound) = (document.source(), bound.iter().peekable());
    for comment in document.comments() {
        if bound
            .next_if(|annotation| annotation.comment == *comment)
            .is_none()
            && Parsed::read(comment.text(source.text()).trim()).is_some()
        {
            let text = "@require and @validate work only on keys of data, outside of lists: move \
                        this rule there, or start the comment with ##";
            return resolved.warn(text.into(), Some(source.at(comment.span)));
        }
    }
}

/// A parsed annotation.
enum Parsed<'a> {
    Require,
    Validate(&'a str),
}

impl<'a> Parsed<'a> {
    /// Parses an annotation. `@require` must be alone, and `@validate` needs a blank after it
    /// (vectors hiera/annotations-132 and -139).
    fn read(text: &'a str) -> Option<Self> {
        match text {
            "@require" | "@required" => Some(Self::Require),
            _ => Some(text.strip_prefix("@validate ")?.trim())
                .filter(|rule| !rule.is_empty())
                .map(Self::Validate),
        }
    }
}

fn shown(path: &[Text]) -> String {
    let mut key = String::new();
    for part in path {
        if !key.is_empty() {
            key.push('.');
        }
        if part.contains(['.', '*', '$']) {
            key.push('\'');
            key.push_str(part);
            key.push('\'');
        } else {
            key.push_str(part);
        }
    }
    key
}
