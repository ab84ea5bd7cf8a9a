//! A field of a resource: a value, or a template that is evaluated after `if` and `unless`.

use alloc::vec::Vec;

use super::Env;
use super::whole::as_text;
use crate::error::{Error, Result};
use crate::span::Location;
use crate::value::Text;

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
    pub site: Option<Location>,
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
                .and_then(|items| items.iter().map(as_text).collect())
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
    /// Evaluates a key of a map.
    ///
    /// # Errors
    /// As [`Env::strict_text`].
    pub(crate) fn key(&self, key: &str) -> Result<Text> {
        self.strict_text(key).map(Text::from)
    }
}
