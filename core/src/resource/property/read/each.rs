//! The properties `each` and `each_from`.

use alloc::format;
use alloc::vec::Vec;

use super::{Block, Reading};
use crate::error::Result;
use crate::render::has_expression;
use crate::render::templates_in;
use crate::resource::property::{Schema, no_word};
use crate::resource::{Control, Property, Type};
use crate::text::address::has_scheme;
use crate::value::Value;
use crate::yaml::Node;

/// The result of evaluating `each`.
pub(crate) enum Each {
    Omitted,
    /// The keys and items. A map is ordered by key.
    Entries(Vec<(Value, Value)>),
    /// More entries than the caller accepts.
    TooMany,
}

impl Block<'_> {
    /// Returns the same properties with a different reading context.
    pub(crate) fn with<'r>(&'r self, reading: &'r Reading<'r>) -> Block<'r> {
        Block { reading, ..*self }
    }

    /// Checks a resource whose `each` is empty, and which is therefore never read. Warns about
    /// expressions that do not compile, unknown keywords, and a missing source.
    pub(crate) fn warn_without_entry(&self, kind: &Type) {
        let has_templates = !matches!(self.flag("template"), Ok(Some(false)));
        for Property { name, schema, .. } in kind.properties() {
            let Some(at) = self.at(name) else {
                continue;
            };
            let text = at.node().text();
            let plain = text.filter(|text| matches!(has_expression(text), Ok(false)));
            let result = match (*name, schema, plain) {
                ("control", ..) if text.is_none() => Control::read(self).map(drop),
                ("values", ..) if !has_templates => Ok(()),
                (_, Schema::Words(words, None), Some(word)) if !words.contains(&word) => {
                    Err(no_word(&at, word, *schema))
                }
                (_, Schema::Flag, Some(_)) => at.flag().map(drop),
                ("source", _, Some(source)) => self.require_source(source),
                _ => {
                    self.warn_of_templates(name, at.node());
                    Ok(())
                }
            };
            if let Err(error) = result {
                self.reading.warn(error);
            }
        }
    }

    /// Fails if `source` is a relative path that does not exist in the manifest's directory.
    /// Skipped with `ensure: absent`.
    fn require_source(&self, source: &str) -> Result<()> {
        let env = &self.reading.env;
        let is_beside = !has_scheme(source) && !source.starts_with(['/', '~']);
        let is_removed = self.node("ensure").and_then(Node::text) == Some("absent");
        let Some(files) = env.files().filter(|_| is_beside && !is_removed) else {
            return Ok(());
        };
        let fault = match env.find(source) {
            Ok(path) if files.stat_target(&path)?.is_some() => return Ok(()),
            Ok(_) => format!("source {source} does not exist"),
            Err(error) => format!("source {error}"),
        };
        Err(self.fault("source", fault))
    }

    /// Evaluates `each`. The number of entries is checked against `most` before they are copied.
    pub(crate) fn each(&self, most: usize) -> Result<Each> {
        let from = self.integer("each_from")?;
        let each = self.node("each").map(|node| self.value_of_each(node, most));
        let each = match each.transpose()? {
            Some(None) => return Ok(Each::TooMany),
            each => each.flatten(),
        };
        Ok(match (each, from) {
            (Some(Value::List(items)), _) if items.len() > most => Each::TooMany,
            (Some(Value::List(items)), _) => {
                let from = from.map_or(0, |from| from.wrapping_i64());
                let key = |index| Value::from(from.saturating_add(index as i64));
                let entries = items.iter().enumerate();
                Each::Entries(entries.map(|(at, item)| (key(at), item.clone())).collect())
            }
            (Some(Value::Map(map)), None) if map.len() > most => Each::TooMany,
            (Some(Value::Map(map)), None) => {
                let entries = map.iter();
                let entries = entries.map(|(key, item)| (Value::Text(key.clone()), item.clone()));
                Each::Entries(entries.collect())
            }
            (None, None) => Each::Omitted,
            (Some(Value::Map(_)) | None, Some(_)) => {
                let text = "`each_from` needs a list in `each`";
                return Err(self.fault("each_from", text).needing(&["each"]));
            }
            (Some(other), _) => {
                let text = format!(
                    "`each` must be a list or a map, such as \"{{{{ Data.sites }}}}\", found {}",
                    other.kind()
                );
                return Err(self.fault("each", text));
            }
        })
    }

    /// Evaluates the value of `each`. An item that evaluates to a list is spliced in. `None` if a
    /// range or the spliced list would be longer than `most`.
    fn value_of_each(&self, node: &Node, most: usize) -> Result<Option<Value>> {
        self.warn_of_data("each", node);
        let is_long_range = |node: &Node, most| {
            let length = node.text().and_then(|it| self.reading.env.range_length(it));
            length.is_some_and(|length| length > most)
        };
        let Some(items) = node.items() else {
            return (!is_long_range(node, most))
                .then(|| self.expanded(node))
                .transpose();
        };
        let mut values = Vec::new();
        for item in items {
            let room = most.saturating_sub(values.len());
            if is_long_range(item, room) {
                return Ok(None);
            }
            match self.expanded(item)? {
                Value::List(spliced) if item.text().is_some() => {
                    if spliced.len() > room {
                        return Ok(None);
                    }
                    values.extend_from_slice(&spliced);
                }
                value => values.push(value),
            }
        }
        Ok(Some(Value::list(values)))
    }

    /// The value of a node, with its templates evaluated.
    fn expanded(&self, node: &Node) -> Result<Value> {
        if let Some(value) = self.evaluate("each", node)? {
            return Ok(value);
        }
        let values = self
            .reading
            .env
            .passing_on(true)
            .expand_items(&[templates_in(node)]);
        let values = values.map_err(|error| self.failed("each", node, error))?;
        Ok(values.into_iter().next().unwrap_or_default())
    }
}
