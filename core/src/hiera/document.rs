//! Reads a hiera document from YAML or JSON.

use super::Part;
use crate::error::{Error, HieraFault, Kind, Result};
use crate::span::{Source, Span};
use crate::value::{Value, json};
use crate::yaml::{self, Limits};

/// A hiera document that was read but not resolved.
#[derive(Debug, Clone)]
pub enum Document {
    /// YAML, with source positions and comments.
    Yaml(yaml::Document),
    /// JSON. It has no comments, and therefore no rules. The position is that of an object with a
    /// repeated key.
    Json(Source, Value, Option<Span>),
}

impl Document {
    /// Reads a document. It is JSON if the first character that is not blank is `{` or `[`, and
    /// YAML otherwise.
    ///
    /// # Errors
    /// If the text is not valid.
    pub fn read(source: &Source) -> Result<Self> {
        if is_json(source) {
            Self::json(source)
        } else {
            Self::yaml(source)
        }
    }

    /// As [`Document::read`], for a text that has been read as YAML.
    pub(crate) fn of_parsed(document: &yaml::Document) -> Result<Self> {
        if is_json(document.source()) {
            Self::json(document.source())
        } else {
            Ok(Self::Yaml(document.clone()))
        }
    }

    /// Whether the document has the section `ccm`.
    pub(crate) fn is_manifest(&self) -> bool {
        self.root().is_ok_and(|root| root.get("ccm").is_some())
    }

    /// Reads YAML.
    ///
    /// # Errors
    /// As [`yaml::read`], and if the document is not a mapping.
    pub fn yaml(source: &Source) -> Result<Self> {
        let document = Self::Yaml(yaml::read(source, &Limits::default())?);
        document.root().map(|_| document.clone())
    }

    /// Reads JSON.
    ///
    /// # Errors
    /// As [`json::read`], and if the document is not an object.
    pub fn json(source: &Source) -> Result<Self> {
        let bare = source
            .text()
            .strip_prefix('\u{feff}')
            .map(|text| source.with_text(text));
        let source = bare.as_ref().unwrap_or(source);
        let (value, repeats) = json::read_data(source)?;
        let document = Self::Json(source.clone(), value, repeats);
        document.root().map(|_| document.clone())
    }

    /// The source of the document.
    #[must_use]
    pub fn source(&self) -> &Source {
        match self {
            Self::Yaml(document) => document.source(),
            Self::Json(source, ..) => source,
        }
    }

    pub(crate) fn root(&self) -> Result<Part<'_>> {
        let (root, source) = match self {
            Self::Yaml(document) => (Part::Yaml(document, document.root()), document.source()),
            Self::Json(source, value, _) => (Part::Json(source, value), source),
        };
        let fault = match root {
            root if root.is_map() => return Ok(root),
            root if root.is_null() => HieraFault::Empty,
            _ => HieraFault::DocumentNotMap,
        };
        let site = root.site().unwrap_or_else(|| source.at(Span::point(0)));
        Err(Error::new(Kind::Hiera(fault)).at(site))
    }
}

fn is_json(source: &Source) -> bool {
    let text = source.text().trim_start_matches('\u{feff}');
    text.trim_start().starts_with(['{', '['])
}
