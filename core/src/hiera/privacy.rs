//! Makes a value secret if it is built from a secret.
//!
//! Redaction finds a secret within other text, but not what a function such as `upper` makes of it.
//! So the host learns the new texts of each such result.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Kind, Result};
use crate::expr;
use crate::host::Host;
use crate::render::{World, expressions};
use crate::text::scan::is_word;
use crate::text::secret::{SHORTEST, Secrets};
use crate::value::{Map, NameSet, Text, Value, json, show};

/// The secrets among the values of one manifest or file.
#[derive(Default)]
pub(crate) struct Privacy {
    private: Rc<Private>,
    /// The lines that a result may merely copy, from its template or from the data that it reads.
    copied: NameSet,
    /// The keys of the inputs, including those of a secret in JSON. They are not redacted.
    copied_keys: NameSet,
    /// The paths whose lines are in `copied`, for each document.
    paths: NameSet,
}

/// The values that must not be shown.
#[derive(Clone, Default)]
struct Private {
    known: Secrets,
    /// The lines of private files that are too short for redaction, and the data that has them.
    short: NameSet,
    data: Map,
    /// The lines of the results that are secret.
    built: NameSet,
}

impl Private {
    /// Other data has short lines too, so those count only `with_short`.
    fn has_line(&self, line: &str, with_short: bool) -> bool {
        (with_short && self.short.contains(line))
            || self.built.contains(line)
            || self.known.found_in(line).next().is_some()
    }

    fn is_in(&self, value: &Value, with_short: bool) -> bool {
        let mut is_found = false;
        visit_lines(value, &mut |line| {
            is_found = is_found || self.has_line(line, with_short)
        });
        visit_keys(value, &mut |key| is_found |= self.built.contains(key));
        is_found
    }

    /// Whether a template may read a short line of the private data.
    fn may_give_short(&self, template: &str) -> bool {
        let is_private = |found: &expr::Read| read(&self.data, &found.path).is_some();
        !self.short.is_empty() && reads_in(template, DATA).iter().any(is_private)
    }
}

impl Privacy {
    /// `external` is the data of `secrets` and `--hiera`.
    pub(crate) fn new(host: &dyn Host, external: Option<&Map>) -> Self {
        let data = external.and_then(Map::private).cloned().unwrap_or_default();
        let mut private = Private {
            known: host.private_values(),
            data: data.clone(),
            ..Private::default()
        };
        visit_lines(&data.into(), &mut |line| {
            if line.trim().len() < SHORTEST {
                private.short.add(line);
            }
        });
        Self {
            private: private.into(),
            ..Self::default()
        }
    }

    /// Evaluates a template of the document `reader` in `world`. Also returns whether it has read a
    /// secret or passes one on. [`Privacy::guard`] must then get the result.
    pub(crate) fn observe(
        &mut self,
        reader: &str,
        template: &str,
        world: &World,
        evaluate: impl FnOnce() -> Result<Value>,
    ) -> (Result<Value>, bool) {
        let private = self.private.clone();
        if (private.known.is_empty() && private.short.is_empty()) || is_plain(template) {
            return (evaluate(), false);
        }
        let with_short = private.may_give_short(template);
        let is_private =
            move |value: &Value| !is_collection(value) && private.is_in(value, with_short);
        let (result, has_read) = (world.slips.secret_reads).search(Rc::new(is_private), evaluate);
        let is_passed_on =
            |value: &Value| is_collection(value) && self.private.is_in(value, with_short);
        let is_secret = has_read || result.as_ref().is_ok_and(is_passed_on);
        if is_secret {
            self.add_inputs(reader, template, world);
        }
        (result, is_secret)
    }

    /// Notes the result of a template that reads a secret. An error is replaced, since it may quote
    /// what the template has made of the secret.
    pub(crate) fn guard(&mut self, template: &str, result: Result<Value>) -> Result<Value> {
        match &result {
            Ok(value) => self.add(template, value),
            Err(error) if error.is_in_code() || matches!(error.kind(), Kind::Limit(_)) => {}
            Err(_) => {
                let text = "an expression failed (not shown because it reads a secret)";
                return Err(Error::invalid(text));
            }
        }
        result
    }

    /// Notes the public lines that a template may copy. A path that is missed here only leads to
    /// more redaction.
    fn add_inputs(&mut self, reader: &str, template: &str, world: &World) {
        for (variable, value) in world.variables() {
            let Value::Map(map) = value else { continue };
            for expr::Read { path, .. } in reads_in(template, variable) {
                let name = [reader, variable, &path.join("\0")].join("\0");
                // An outline gathers no facts, and does not count as a read.
                let map = if *variable == DATA {
                    map
                } else {
                    map.outline()
                };
                if let Some(value) = read(map, &path)
                    && self.paths.insert(name.into())
                {
                    self.add_input(&value);
                }
            }
        }
    }

    fn add_input(&mut self, value: &Value) {
        let built = &self.private.built;
        let is_given = |text: &&str| !text.lines().any(|line| built.contains(line));
        let json = value.as_text().filter(is_given);
        let json = json.and_then(|text| json::parse(text).ok());
        for value in [value, &json.unwrap_or_default()] {
            visit_keys(value, &mut |key| self.copied_keys.add(key));
        }
        visit_lines(value, &mut |line| {
            if !self.private.has_line(line, true) {
                self.copied.add(line);
            }
        });
    }

    fn add(&mut self, template: &str, result: &Value) {
        for literal in template
            .lines()
            .chain(template.split(['\'', '"']))
            .chain(template.split(' '))
        {
            self.copied.add(literal);
        }
        template
            .split(|letter| !is_word(letter))
            .for_each(|word| self.copied_keys.add(word));
        let built = &mut Rc::make_mut(&mut self.private).built;
        visit_keys(result, &mut |key| {
            if !self.copied.contains(key) && !self.copied_keys.contains(key) {
                built.add(key);
            }
        });
        visit_lines(result, &mut |line| {
            if !self.copied.contains(line) {
                built.add(line);
            }
        });
    }

    /// Gives the new secrets to the host. One call for all of them sorts its list only once.
    pub(crate) fn publish(&self, host: &dyn Host) {
        let lines: Vec<Value> = self
            .private
            .built
            .iter()
            .cloned()
            .map(Value::Text)
            .collect();
        host.add_private(&Value::list(lines));
    }
}

fn is_collection(value: &Value) -> bool {
    matches!(value, Value::List(_) | Value::Map(_))
}

/// Whether a text has no expression.
fn is_plain(template: &str) -> bool {
    expressions(template).is_ok_and(|found| found.is_empty())
}

/// The reads of a `variable` in the expressions of a template.
pub(crate) fn reads_in(template: &str, variable: &str) -> Vec<expr::Read> {
    let mut reads = Vec::new();
    for found in expressions(template).unwrap_or_default() {
        reads.append(&mut expr::reads(
            template.get(found.inner).unwrap_or(""),
            variable,
        ));
    }
    reads
}

/// The value at `path`, or the list that the path leads into.
pub(crate) fn read(data: &Map, path: &[String]) -> Option<Value> {
    let mut value = &Value::Map(data.clone());
    for key in path {
        let Value::Map(map) = value else { break };
        value = map.field(key)?;
    }
    Some(value.clone())
}

/// Visits the numbers and the lines of text in a value. Its nesting limit bounds the recursion.
fn visit_lines(value: &Value, visit: &mut dyn FnMut(&str)) {
    match value {
        Value::Map(map) => map.iter().for_each(|(_, inner)| visit_lines(inner, visit)),
        Value::List(items) => items.iter().for_each(|item| visit_lines(item, visit)),
        Value::Text(_) | Value::Int(_) | Value::Float(_) => {
            let text: Text = show::text(value);
            text.lines().filter(|line| !line.is_empty()).for_each(visit);
        }
        Value::Null | Value::Bool(_) => {}
    }
}

/// Visits the keys of all maps in a value.
fn visit_keys(value: &Value, visit: &mut dyn FnMut(&str)) {
    for (key, inner) in value.as_map().into_iter().flat_map(Map::iter) {
        visit(key);
        visit_keys(inner, visit);
    }
    for item in value.as_list().unwrap_or_default() {
        visit_keys(item, visit);
    }
}

const DATA: &str = "Data";
