//! The properties `each` and `each_from`.

use alloc::format;
use alloc::vec::Vec;

use super::Block;
use crate::error::Result;
use crate::value::Value;
use crate::yaml::Node;

impl Block<'_> {
    /// The keys and items of `each`; `None` if it is omitted. A map is ordered by key.
    pub(crate) fn entries_of_each(&self) -> Result<Option<Vec<(Value, Value)>>> {
        let from = self.integer("each_from")?;
        let each = self.node("each").map(|node| self.value_of_each(node));
        Ok(match (each.transpose()?, from) {
            (Some(Value::List(items)), _) => {
                let from = from.map_or(0, |from| from.wrapping_i64());
                let keys = (0..).map(|index| Value::from(from.saturating_add(index)));
                Some(keys.zip(items.iter().cloned()).collect())
            }
            (Some(Value::Map(map)), None) => {
                let entries = map.iter();
                let entries = entries.map(|(key, item)| (Value::Text(key.clone()), item.clone()));
                Some(entries.collect())
            }
            (None, None) => None,
            (Some(Value::Map(_)) | None, Some(_)) => {
                return Err(self.fault("each_from", "each_from needs a list in each"));
            }
            (Some(other), _) => {
                let text = format!(
                    "each must be a list or a map, such as \"{{{{ Data.sites }}}}\", found {}",
                    other.kind()
                );
                return Err(self.fault("each", text));
            }
        })
    }

    /// A list that an expression gives in the place of an item is spliced in.
    fn value_of_each(&self, node: &Node) -> Result<Value> {
        self.warn_of_numbers(node);
        let Some(items) = node.items() else {
            return self.expanded(node);
        };
        let mut values = Vec::new();
        for item in items {
            match self.expanded(item)? {
                Value::List(spliced) if item.text().is_some() => values.extend_from_slice(&spliced),
                value => values.push(value),
            }
        }
        Ok(Value::list(values))
    }

    /// The value of a node, with its templates evaluated.
    fn expanded(&self, node: &Node) -> Result<Value> {
        if let Some(value) = self.evaluate("each", node)? {
            return Ok(value);
        }
        let values = self.reading.env.expand_items(&[node.to_value()]);
        let values = values.map_err(|error| self.failed("each", node, error))?;
        Ok(values.into_iter().next().unwrap_or_default())
    }
}
