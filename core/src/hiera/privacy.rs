//! Makes a value secret if it is built from a secret.
//!
//! Redaction finds a secret within other text, but not what a function such as `upper` makes of it.
//! So the host learns the new texts of each such result.

use alloc::string::String;
use alloc::vec::Vec;

use crate::error::{Error, Kind, Result};
use crate::expr;
use crate::host::Host;
use crate::render::{World, expressions};
use crate::text::scan::is_word;
use crate::text::secret::Secrets;
use crate::value::{Map, NameMap, NameSet, Text, Value, json, show};

/// The secrets among the values of one manifest or file.
#[derive(Default)]
pub(crate) struct Privacy {
    known: Secrets,
    /// The data of private files. It also has the values that are too short for redaction.
    private_data: Map,
    /// The lines of the results that are secret.
    built: NameSet,
    /// The lines that a result may merely copy, from its template or from the data that it reads.
    copied: NameSet,
    /// The keys of the inputs, including those of a secret in JSON. They are not redacted.
    copied_keys: NameSet,
    /// For each path that a document has read, whether the value has a secret.
    cache: NameMap<bool>,
}

impl Privacy {
    /// `external` is the data of `secrets` and `--hiera`.
    pub(crate) fn new(host: &dyn Host, external: Option<&Map>) -> Self {
        Self {
            known: host.private_values(),
            private_data: external.and_then(Map::private).cloned().unwrap_or_default(),
            ..Self::default()
        }
    }

    /// Whether a template of the document `reader` reads a secret of any variable in `world`.
    pub(crate) fn reads_secret(&mut self, reader: &str, template: &str, world: &World) -> bool {
        if self.known.is_empty() && self.private_data.is_empty() {
            return false;
        }
        let mut is_secret = false;
        for (variable, value) in world.variables() {
            let Value::Map(map) = value else { continue };
            // An outline gathers no facts, and does not count as a read.
            let map = if *variable == DATA {
                map
            } else {
                map.outline()
            };
            for read in reads_in(template, variable) {
                is_secret |= self.is_secret(reader, variable, &read.path, map);
            }
        }
        is_secret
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

    /// Whether `reader` gets a secret if it reads `path` in `data`, the value of `variable`.
    fn is_secret(&mut self, reader: &str, variable: &str, path: &[String], data: &Map) -> bool {
        let Some(value) = read(data, path) else {
            return false;
        };
        let name = [reader, variable, &path.join("\0")].join("\0");
        if let Some(is_secret) = self.cache.get(&name) {
            return *is_secret;
        }
        let mut private = NameSet::default();
        let own = read(&self.private_data, path).filter(|_| variable == DATA && !path.is_empty());
        visit_lines(&own.clone().unwrap_or_default(), &mut |line| {
            private.add(line)
        });
        let mut is_secret = own.as_ref() == Some(&value);
        visit_keys(&value, &mut |key| {
            is_secret |= self.built.contains(key);
            self.copied_keys.add(key);
        });
        let is_given = |text: &&str| !text.lines().any(|line| self.built.contains(line));
        let json = value
            .as_text()
            .filter(is_given)
            .and_then(|text| json::parse(text).ok());
        visit_keys(&json.unwrap_or_default(), &mut |key| {
            self.copied_keys.add(key)
        });
        visit_lines(&value, &mut |line| {
            if private.contains(line)
                || self.built.contains(line)
                || self.known.found_in(line).next().is_some()
            {
                is_secret = true;
            } else {
                self.copied.add(line);
            }
        });
        self.cache.insert(name.into(), is_secret);
        is_secret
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
        visit_keys(result, &mut |key| {
            if !self.copied.contains(key) && !self.copied_keys.contains(key) {
                self.built.add(key);
            }
        });
        visit_lines(result, &mut |line| {
            if !self.copied.contains(line) {
                self.built.add(line);
            }
        });
    }

    /// Gives the new secrets to the host. One call for all of them sorts its list only once.
    pub(crate) fn publish(&self, host: &dyn Host) {
        let lines: Vec<Value> = self.built.iter().cloned().map(Value::Text).collect();
        host.add_private(&Value::list(lines));
    }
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
