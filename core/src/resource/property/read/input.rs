//! Typed access to a single property value, used by the property types to parse it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::{Block, resolving};
use crate::error::{Error, Result};
use crate::render::{Env, Field};
use crate::resource::Reference;
use crate::resource::property::foreign::typographic_quotes;
use crate::span::Location;
use crate::text::time::duration;
use crate::value::{Int, Map, Text, Value};
use crate::yaml::Node;

/// The value of a property, or an item of a list.
pub(crate) struct Input<'a> {
    block: &'a Block<'a>,
    node: Node,
    /// The key of the property.
    pub key: &'static str,
}

impl<'a> Block<'a> {
    /// The value of a property; `None` if it is omitted.
    #[must_use]
    pub(crate) fn at(&'a self, key: &'static str) -> Option<Input<'a>> {
        Some(Input {
            block: self,
            node: self.node(key)?.clone(),
            key,
        })
    }
}

#[allow(
    clippy::missing_errors_doc,
    reason = "each method fails when the value has another type"
)]
impl Input<'_> {
    /// An error about the value, with its position.
    #[cold]
    #[must_use]
    pub(crate) fn fault(&self, text: impl Into<String>) -> Error {
        let quotes = self.node.text().map_or("", typographic_quotes);
        Error::invalid(text.into() + quotes).at(self.block.reading.site(self.node.span))
    }

    /// The value as written.
    pub(crate) fn node(&self) -> &Node {
        &self.node
    }

    /// The block of properties that contains this value.
    pub(crate) fn block(&self) -> &Block<'_> {
        self.block
    }

    /// The environment that texts are evaluated in.
    #[must_use]
    pub(crate) fn env(&self) -> &Env<'_> {
        &self.block.reading.env
    }

    /// The value as text, with templates evaluated. A number is kept exactly as written.
    pub(crate) fn text(&self) -> Result<Text> {
        self.block.resolve(self.key, &self.node)
    }

    /// Reports a broken rule of the schema.
    pub(crate) fn break_rule(&self, fault: Error) -> Result<()> {
        self.block.reading.break_rule(fault)
    }

    /// The position of the value in the manifest.
    #[must_use]
    pub(crate) fn site(&self) -> Location {
        self.block.reading.site(self.node.span)
    }

    /// Reads the value as literal text, without evaluating templates.
    pub(crate) fn literal(&self) -> Result<Text> {
        self.node
            .shared_text()
            .cloned()
            .ok_or_else(|| self.block.wrong(self.key, &self.node, "text"))
    }

    /// Evaluates a text, which can result in any type.
    pub(crate) fn typed(&self, text: &str) -> Result<Value> {
        self.block
            .reading
            .env
            .typed(text)
            .map_err(|error| error.at(self.site()).doing(resolving(self.key)))
    }

    /// Reads the value as text whose templates are evaluated when the resource runs.
    pub(crate) fn field(&self) -> Result<Field<Text>> {
        self.block.defer(self.key, &self.node)
    }

    /// Reads the value as a boolean.
    pub(crate) fn flag(&self) -> Result<bool> {
        self.block.boolean(self.key, &self.node)
    }

    /// Reads the value as an integer.
    pub(crate) fn integer(&self) -> Result<Int> {
        self.block.int(self.key, &self.node)
    }

    /// Reads the value as a duration, and also returns its text. An empty or negative duration
    /// counts as zero.
    pub(crate) fn duration(&self) -> Result<(Text, Duration)> {
        let text = self.text()?;
        if text.is_empty() {
            return Ok((text, Duration::ZERO));
        }
        let nanos = duration::parse_extended(&text)
            .map_err(|fault| self.fault(format!("{}: {fault}", self.key)))?;
        Ok((
            text,
            Duration::from_nanos(u64::try_from(nanos).unwrap_or(0)),
        ))
    }

    /// Reads the value as a `type#name` reference. A template that fails to evaluate is an error if
    /// `templated` is true, and is otherwise kept as written.
    pub(crate) fn reference(&self, templated: bool) -> Result<Reference> {
        self.block.reference(self.key, &self.node, templated)
    }

    /// Reads the property as a map with arbitrary keys.
    pub(crate) fn data(&self) -> Result<Map> {
        self.block.data(self.key).map(Option::unwrap_or_default)
    }

    /// The entries of a map, in the order written.
    pub(crate) fn entries(&self) -> Result<impl Iterator<Item = (&str, Input<'_>)>> {
        let entries = self
            .node
            .entries()
            .ok_or_else(|| self.block.wrong(self.key, &self.node, "a map"))?;
        Ok(entries
            .iter()
            .map(|entry| (&*entry.key, self.part(entry.value.clone()))))
    }

    /// Rejects a map key with nothing after it. In a flow map, an unquoted comma or a missing space
    /// creates such a key by accident, and its null value would remove a setting. The error omits
    /// the key, which may be part of a secret.
    pub(crate) fn require_written_nulls(&self) -> Result<()> {
        let mut entries = self.node.entries().into_iter().flatten();
        let Some(entry) = entries.find(|it| it.value.is_null() && it.value.text() == Some(""))
        else {
            return Ok(());
        };
        let text = format!(
            "a key in {} has no value: quote text that contains a comma, put a space after a \
             colon, or write null to remove the key",
            self.key
        );
        Err(Error::invalid(text)
            .at(self.block.reading.site(entry.span))
            .about(self.key))
    }

    /// The items of a list. An item that evaluates to a list is spliced in.
    pub(crate) fn items(&self) -> Result<impl Iterator<Item = Input<'_>>> {
        Ok(self.list(false)?.into_iter())
    }

    /// Like [`Input::items`], but leaves the items unevaluated if `is_deferred` is true.
    pub(crate) fn list(&self, is_deferred: bool) -> Result<Vec<Input<'_>>> {
        let items = if is_deferred {
            self.block.deferred_items(self.key, &self.node)?.to_vec()
        } else {
            self.block.spliced(self.key, &self.node)?
        };
        Ok(items.into_iter().map(|node| self.part(node)).collect())
    }

    /// The value as YAML reads it, without evaluating it.
    pub(crate) fn value(&self) -> Value {
        self.node.to_value()
    }

    /// Evaluates the value if it is a single expression, and otherwise returns it unchanged.
    pub(crate) fn evaluated(&self) -> Result<Input<'_>> {
        Ok(self.part(self.block.typed(self.key, &self.node)?))
    }

    /// The property's own value followed by its value in `defaults`. Each is evaluated if it is a
    /// single expression.
    pub(crate) fn layers(&self) -> Result<Vec<Input<'_>>> {
        let layers = self.block.layers(self.key)?;
        Ok(layers.into_iter().map(|node| self.part(node)).collect())
    }

    fn part(&self, node: Node) -> Input<'_> {
        Input { node, ..*self }
    }
}
