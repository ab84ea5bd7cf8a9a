//! A field of a resource: a value, or a template that is evaluated after `if` and `unless`.

use alloc::string::String;
use alloc::vec::Vec;

use super::Env;
use super::whole::as_text;
use crate::collect::CollectSmall;
use crate::error::{Error, RenderFault, Result};
use crate::span::Site;
use crate::value::{Map, Text, Value};

/// A value, or the template for it.
#[derive(Debug, Clone)]
pub enum Field<T> {
    /// The value.
    Ready(T),
    /// A template that is evaluated immediately before its resource is applied.
    Deferred(Template),
}

/// A text with expressions.
#[derive(Debug, Clone, PartialEq)]
pub struct Template {
    /// The text as written.
    pub text: Text,
    /// The position of the text in the manifest.
    pub site: Option<Site>,
}

impl Field<Text> {
    /// The value. A template is evaluated now.
    ///
    /// # Errors
    /// As [`Env::strict_text`].
    pub fn resolve(&self, env: &Env<'_>) -> Result<Text> {
        match self {
            Self::Ready(text) => Ok(text.clone()),
            Self::Deferred(template) => env
                .strict_text(&template.text)
                .map(Text::from)
                .map_err(|fault| template.blame(fault)),
        }
    }

    /// Like [`Field::resolve`], but fails if the text is a single expression that evaluates to a
    /// list or a map.
    pub(crate) fn scalar(&self, env: &Env<'_>) -> Result<Text> {
        match self {
            Self::Ready(text) => Ok(text.clone()),
            Self::Deferred(template) => env
                .scalar_text(&template.text)
                .map_err(|fault| template.blame(fault)),
        }
    }

    /// Evaluates a list item. An expression that evaluates to a list expands to several strings.
    pub(crate) fn items(&self, env: &Env<'_>) -> Result<Vec<Text>> {
        match self {
            Self::Ready(text) => Ok(alloc::vec![text.clone()]),
            Self::Deferred(template) => env
                .spliced(&template.text)
                .and_then(|items| items.iter().map(as_text).collect_small())
                .map_err(|fault| template.blame(fault)),
        }
    }
}

impl Template {
    fn blame(&self, fault: Error) -> Error {
        match &self.site {
            Some(site) => fault.at(site.clone()),
            None => fault,
        }
    }
}

/// The value, or the template as it is written.
impl AsRef<str> for Field<Text> {
    fn as_ref(&self) -> &str {
        match self {
            Self::Ready(text) => text,
            Self::Deferred(template) => &template.text,
        }
    }
}

impl<T> Field<T> {
    /// The value, if it is known.
    pub(crate) fn ready(&self) -> Option<&T> {
        match self {
            Self::Ready(value) => Some(value),
            Self::Deferred(_) => None,
        }
    }
}

/// Methods that evaluate the properties of a resource. If a property must be text, null is an
/// error.
impl Env<'_> {
    /// Evaluates a property without a type. Text stays text. In maps and lists, expressions keep
    /// the type of their results.
    ///
    /// # Errors
    /// As [`Env::strict_text`] and [`Env::expand_members`].
    pub fn property(&self, value: &Value) -> Result<Value> {
        match value {
            Value::Text(text) => self.strict_text(text).map(Value::from),
            Value::Map(map) => self.expand_members(map).map(Value::Map),
            Value::List(items) => self.expand_items(items).map(Value::list),
            plain => Ok(plain.clone()),
        }
    }

    /// Evaluates each item of a list as [`Env::property`] does.
    ///
    /// # Errors
    /// As [`Env::property`].
    pub fn items(&self, items: &[Value]) -> Result<Vec<Value>> {
        items.iter().map(|item| self.property(item)).collect_small()
    }

    /// Evaluates a list of texts.
    ///
    /// # Errors
    /// As [`Env::strict_text`].
    pub fn texts<'t>(&self, texts: impl IntoIterator<Item = &'t str>) -> Result<Vec<String>> {
        texts
            .into_iter()
            .map(|text| self.strict_text(text))
            .collect_small()
    }

    /// Evaluates `text`, and requires the result to be a string. As in the reference, a number is
    /// an error and is not converted.
    ///
    /// # Errors
    /// As [`Env::typed`], and if the result is not text.
    pub fn only_text(&self, text: &str) -> Result<Text> {
        match self.typed(text)? {
            Value::Text(text) => Ok(text),
            other => Err(self.not_text(text, &other)),
        }
    }

    /// Evaluates a key of a map.
    ///
    /// # Errors
    /// As [`Env::strict_text`].
    pub(crate) fn key(&self, key: &str) -> Result<Text> {
        self.strict_text(key).map(Text::from)
    }

    /// Evaluates the keys and values of a map.
    ///
    /// # Errors
    /// As [`Env::key`] and [`Env::expand_members`].
    pub fn keyed_members(&self, map: &Map) -> Result<Map> {
        let members = self.expand_members(map)?;
        let mut keyed = Vec::with_capacity(members.len());
        for (key, value) in members.into_entries() {
            keyed.push((self.key(&key)?, value));
        }
        Ok(Map::from_entries(keyed))
    }

    /// Evaluates the keys and values of a map of texts. A value that results in null is removed
    /// with its key.
    ///
    /// # Errors
    /// As [`Env::key`] and [`Env::only_text`].
    pub fn keyed_texts<'t>(
        &self,
        texts: impl IntoIterator<Item = (&'t str, &'t str)>,
    ) -> Result<Vec<(Text, Text)>> {
        let mut resolved = Vec::new();
        for (key, text) in texts {
            match self.strict_typed(text)? {
                Value::Null => {}
                Value::Text(text) => resolved.push((self.key(key)?, text)),
                other => return Err(self.not_text(text, &other)),
            }
        }
        Ok(resolved)
    }

    fn not_text(&self, text: &str, value: &Value) -> Error {
        RenderFault::NotText {
            expression: text.trim().into(),
            given: value.kind(),
        }
        .into()
    }
}
