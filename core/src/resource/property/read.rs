//! Reads the properties of a resource from the manifest.
//!
//! Unknown keys and values of the wrong type are errors. The properties in `defaults` are used
//! where the resource itself has none.
//!
//! Most text is evaluated when it is read. Text that is evaluated when the resource runs becomes a
//! [`Field::Deferred`]. Nothing is evaluated twice.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;
use core::time::Duration;

use super::foreign::{state, suggestion, typographic_quotes};
use super::tables::HEALTH_CHECK;
use crate::error::{Error, Result};
use crate::render::{Env, Field, Template, has_expression, probable_mistake};
use crate::resource::{Property, Reference, Type};
use crate::span::{Site, Source, Span};
use crate::text::time::duration;
use crate::value::{Int, Map, Text, Value};
use crate::yaml::{Entry, Node, Style};

/// What is needed to read properties, besides the nodes.
pub struct Reading<'a> {
    /// The source of the nodes.
    pub source: &'a Source,
    /// Evaluates templates.
    pub env: Env<'a>,
    /// Whether a broken rule of the schema is an error. With `NO_SCHEMA_VALIDATION=1` it is only a
    /// warning.
    pub strict: bool,
    warnings: RefCell<Vec<Error>>,
}

impl<'a> Reading<'a> {
    /// Prepares to read the nodes of a source.
    #[must_use]
    pub fn new(source: &'a Source, env: Env<'a>, strict: bool) -> Self {
        Self {
            source,
            env,
            strict,
            warnings: RefCell::default(),
        }
    }

    /// Returns the warnings so far, and forgets them.
    pub fn take_warnings(&self) -> Vec<Error> {
        self.warnings.take()
    }

    /// Adds a warning.
    pub fn warn(&self, warning: Error) {
        self.warnings.borrow_mut().push(warning);
    }

    /// Reports a broken rule of the schema.
    ///
    /// # Errors
    /// The fault itself, unless the schema is switched off.
    pub fn break_rule(&self, fault: Error) -> Result<()> {
        if self.strict {
            return Err(fault);
        }
        self.warn(fault);
        Ok(())
    }

    fn site(&self, span: Span) -> Site {
        self.source.at(span)
    }
}

/// The keys that a map can have.
pub trait Known {
    /// Whether a key is known.
    fn has(&self, key: &str) -> bool;
    /// All known keys.
    fn names(&self) -> Vec<&'static str>;
}

impl Known for &'static [Property] {
    fn has(&self, key: &str) -> bool {
        self.iter().any(|property| property.name == key)
    }
    fn names(&self) -> Vec<&'static str> {
        self.iter().map(|property| property.name).collect()
    }
}

/// A map of properties, with their defaults.
pub struct Block<'a> {
    reading: &'a Reading<'a>,
    own: &'a [Entry],
    beneath: &'a [Entry],
    span: Span,
}

impl<'a> Block<'a> {
    /// Opens the map at a node. Null counts as an empty map.
    ///
    /// # Errors
    /// When the node is not a map, or a key is unknown.
    pub fn open(
        node: &'a Node,
        defaults: Option<&'a Node>,
        known: &dyn Known,
        reading: &'a Reading<'a>,
    ) -> Result<Self> {
        let block = Self {
            reading,
            own: entries(node, reading)?,
            beneath: defaults.map_or(Ok(&[][..]), |node| entries(node, reading))?,
            span: node.span,
        };
        for entry in block.own.iter().chain(block.beneath) {
            if !known.has(&entry.key) {
                let text = format!(
                    "unknown property {}{}",
                    entry.key,
                    block.remedy(entry, known)
                );
                reading.break_rule(Error::invalid(text).at(reading.site(entry.span)))?;
            }
        }
        Ok(block)
    }

    /// What to do about an unknown property.
    #[cold]
    fn remedy(&self, entry: &Entry, known: &dyn Known) -> String {
        let quotes = typographic_quotes(&entry.key);
        if !quotes.is_empty() {
            return quotes.into();
        }
        if let Some((name, _)) = entry.key.split_once(':')
            && known.has(name)
        {
            return format!("; a space is missing after {name}:");
        }
        let is_resource = entry.value.entries().is_some() || entry.value.is_null();
        if is_resource && known.has("name") && self.node("name").is_none() {
            return format!(
                "; if it is a name, start it with \"- \": \"- {}:\"",
                entry.key
            );
        }
        let hint = suggestion(&entry.key, known.names());
        let is_of_check = HEALTH_CHECK.iter().any(|check| check.name == &*entry.key);
        if hint.is_empty() && is_of_check && known.has("health_checks") {
            return "; it belongs to a health check: indent it like command".into();
        }
        let has_name = !known.has("name") || self.node("name").is_some();
        match entry.value.text() {
            Some(_) if hint.is_empty() && !has_name => {
                format!(
                    "; if it is a name, write \"- {}: {{ensure: …}}\"",
                    entry.key
                )
            }
            Some(text) if hint.ends_with(" ensure") => match state(text) {
                Some(state) => format!("{hint}: {state}"),
                None => hint,
            },
            _ => hint,
        }
    }

    /// The source and the environment.
    #[must_use]
    pub fn reading(&self) -> &'a Reading<'a> {
        self.reading
    }

    /// The node of a property or of its default. Null counts as omitted.
    #[must_use]
    pub fn node(&self, key: &str) -> Option<&'a Node> {
        find(self.own, key).or_else(|| find(self.beneath, key))
    }

    /// The position of a property, or of the whole map if the property is omitted.
    #[must_use]
    pub fn site(&self, key: &str) -> Site {
        self.reading
            .site(self.node(key).map_or(self.span, |node| node.span))
    }

    /// An error about a property, with its position.
    #[cold]
    #[must_use]
    pub fn fault(&self, key: &str, text: impl Into<String>) -> Error {
        Error::invalid(text).at(self.site(key))
    }

    #[cold]
    fn wrong(&self, key: &str, node: &Node, wanted: &str) -> Error {
        let hint = match node.text() {
            Some(text) if wanted == "a list" && !text.is_empty() => format!("; write [{text}]"),
            Some("yes" | "on" | "1") if wanted == "true or false" => "; write true".into(),
            Some("no" | "off" | "0") if wanted == "true or false" => "; write false".into(),
            Some(text) => typographic_quotes(text).into(),
            None if wanted == "a list" => "; start each item with \"- \"".into(),
            None => String::new(),
        };
        let text = format!("{key} must be {wanted}, found {}{hint}", kind(node));
        Error::invalid(text).at(self.reading.site(node.span))
    }

    /// Text as written, which is not a template.
    ///
    /// # Errors
    /// When the value is not text.
    pub fn literal(&self, key: &str) -> Result<Option<Text>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        node.shared_text()
            .cloned()
            .map(Some)
            .ok_or_else(|| self.wrong(key, node, "text"))
    }

    /// Text, evaluated. A number counts as the text that was written.
    ///
    /// # Errors
    /// When the value is not text, or an expression fails.
    pub fn text(&self, key: &str) -> Result<Option<Text>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        self.resolve(key, node).map(Some)
    }

    /// The key of this map, which is the name of the resource, evaluated.
    ///
    /// # Errors
    /// When an expression fails.
    pub fn key_text(&self, text: &Text, site: &Site) -> Result<Text> {
        self.strict_text(text)
            .map_err(|error| error.at(site.clone()).doing(resolving("name")))
    }

    /// Text, evaluated. Empty text counts as omitted.
    ///
    /// # Errors
    /// As [`Block::text`].
    pub fn filled(&self, key: &str) -> Result<Option<Text>> {
        Ok(self.text(key)?.filter(|text| !text.is_empty()))
    }

    /// Text that is evaluated when the resource runs.
    ///
    /// # Errors
    /// When the value is not text.
    pub fn field(&self, key: &str) -> Result<Option<Field<Text>>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        self.defer(key, node).map(Some)
    }

    /// A list of texts, evaluated.
    ///
    /// # Errors
    /// When the value is not a list of texts, or an expression fails.
    pub fn texts(&self, key: &str) -> Result<Vec<Text>> {
        self.items(key)?
            .iter()
            .map(|node| self.resolve(key, node))
            .collect()
    }

    /// A list of texts that are evaluated when the resource runs.
    ///
    /// # Errors
    /// As [`Block::texts`].
    pub fn fields(&self, key: &str) -> Result<Vec<Field<Text>>> {
        self.items(key)?
            .iter()
            .map(|node| self.defer(key, node))
            .collect()
    }

    /// The items of a list. An omitted list is empty.
    ///
    /// # Errors
    /// When the value is not a list.
    pub fn items(&self, key: &str) -> Result<&'a [Node]> {
        let Some(node) = self.node(key) else {
            return Ok(&[]);
        };
        node.items().ok_or_else(|| self.wrong(key, node, "a list"))
    }

    /// A boolean.
    ///
    /// # Errors
    /// When the value is not `true` or `false`.
    pub fn flag(&self, key: &str) -> Result<Option<bool>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        match node.to_value() {
            Value::Bool(flag) => Ok(Some(flag)),
            _ => Err(self.wrong(key, node, "true or false")),
        }
    }

    /// A whole number.
    ///
    /// # Errors
    /// When the value is not a whole number.
    pub fn integer(&self, key: &str) -> Result<Option<Int>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        self.int(key, node).map(Some)
    }

    /// A list of whole numbers.
    ///
    /// # Errors
    /// When the value is not a list of whole numbers.
    pub fn integers(&self, key: &str) -> Result<Vec<Int>> {
        self.items(key)?
            .iter()
            .map(|node| self.int(key, node))
            .collect()
    }

    /// A duration, with the text as written. A negative duration counts as zero.
    ///
    /// # Errors
    /// When the text is not a duration.
    pub fn duration(&self, key: &str) -> Result<Option<(Text, Duration)>> {
        let Some(text) = self.filled(key)? else {
            return Ok(None);
        };
        let nanos = duration::parse_extended(&text)
            .map_err(|fault| self.fault(key, format!("{key}: {fault}")))?;
        Ok(Some((
            text,
            Duration::from_nanos(u64::try_from(nanos).unwrap_or(0)),
        )))
    }

    /// References to resources. If they can be templates, they are evaluated.
    ///
    /// # Errors
    /// When one of them does not have the form `type#name`.
    pub fn references(&self, key: &str, templated: bool) -> Result<Vec<Reference>> {
        self.items(key)?
            .iter()
            .map(|node| self.reference(key, node, templated))
            .collect()
    }

    fn reference(&self, key: &str, node: &Node, templated: bool) -> Result<Reference> {
        let text = if templated {
            self.resolve(key, node)?
        } else {
            node.shared_text()
                .cloned()
                .ok_or_else(|| self.wrong(key, node, "text"))?
        };
        let at = |fault: String| Error::invalid(fault).at(self.reading.site(node.span));
        let reference = Reference::parse(text.clone()).ok_or_else(|| {
            at(format!(
                "{key}: {text} does not have the form type#name{}",
                meant_reference(&text)
            ))
        })?;
        if !reference
            .kind()
            .bytes()
            .all(|letter| letter.is_ascii_lowercase())
        {
            self.reading.break_rule(at(format!(
                "{key}: {} is not a resource type: use lower-case letters",
                reference.kind()
            )))?;
        }
        let kind = Type::from_name(reference.kind());
        let at_home = kind.and_then(|kind| kind.at_home(reference.name(), &self.reading.env));
        Ok(at_home.map_or_else(|| reference.clone(), |name| reference.with_name(&name)))
    }

    /// A map of properties inside this one, with its defaults.
    ///
    /// # Errors
    /// As [`Block::open`].
    pub fn block(&self, key: &str, known: &dyn Known) -> Result<Option<Block<'a>>> {
        match (find(self.own, key), find(self.beneath, key)) {
            (Some(own), beneath) => Self::open(own, beneath, known, self.reading).map(Some),
            (None, Some(beneath)) => Self::open(beneath, None, known, self.reading).map(Some),
            (None, None) => Ok(None),
        }
    }

    /// A map with any keys, merged with that of the defaults, evaluated.
    ///
    /// # Errors
    /// When the value is not a map, or an expression fails.
    pub fn data(&self, key: &str) -> Result<Option<Map>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        let mut merged = Map::new();
        for node in [find(self.beneath, key), find(self.own, key)]
            .into_iter()
            .flatten()
        {
            let Value::Map(map) = node.to_value() else {
                return Err(self.wrong(key, node, "a map"));
            };
            for (key, value) in map.into_entries() {
                merged.insert(key, value);
            }
        }
        let resolved = self.reading.env.expand_members(&merged);
        resolved
            .map(Some)
            .map_err(|error| error.at(self.reading.site(node.span)))
    }

    /// A whole number, also as text that is exactly a number, or a template that gives one.
    fn int(&self, key: &str, node: &Node) -> Result<Int> {
        if let Value::Int(int) = node.to_value() {
            return Ok(int);
        }
        let text = match node.to_value() {
            Value::Text(_) => self.resolve(key, node)?,
            _ => "".into(),
        };
        Int::exactly(&text).ok_or_else(|| self.wrong(key, node, "a whole number"))
    }

    fn resolve(&self, key: &str, node: &Node) -> Result<Text> {
        let text = node
            .shared_text()
            .ok_or_else(|| self.wrong(key, node, "text"))?;
        self.warn_of_mistake(node);
        self.strict_text(text)
            .map_err(|error| error.at(self.reading.site(node.span)).doing(resolving(key)))
    }

    fn warn_of_mistake(&self, node: &Node) {
        if let Some(mistake) = probable_mistake(node) {
            let site = self.reading.site(node.span);
            self.reading.warn(Error::invalid(mistake).at(site));
        }
    }

    fn strict_text(&self, text: &Text) -> Result<Text> {
        if has_expression(text)? {
            self.reading.env.strict_text(text).map(Text::from)
        } else {
            Ok(text.clone())
        }
    }

    fn defer(&self, key: &str, node: &Node) -> Result<Field<Text>> {
        let text = node
            .shared_text()
            .ok_or_else(|| self.wrong(key, node, "text"))?
            .clone();
        self.warn_of_mistake(node);
        match has_expression(&text) {
            Ok(false) => Ok(Field::Ready(text)),
            // A mistake in the template is reported when the resource runs.
            Ok(true) | Err(_) => Ok(Field::Deferred(Template {
                text,
                site: Some(self.reading.site(node.span)),
            })),
        }
    }
}

/// The value of a property, or an item of a list.
pub struct Input<'a> {
    block: &'a Block<'a>,
    node: &'a Node,
    /// The key of the property.
    pub key: &'static str,
}

impl<'a> Block<'a> {
    /// The value of a property; `None` if it is omitted.
    #[must_use]
    pub fn at(&'a self, key: &'static str) -> Option<Input<'a>> {
        self.node(key).map(|node| Input {
            block: self,
            node,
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
    pub fn fault(&self, text: impl Into<String>) -> Error {
        let quotes = self.node.text().map_or("", typographic_quotes);
        Error::invalid(text.into() + quotes).at(self.block.reading.site(self.node.span))
    }

    /// The environment that texts are evaluated in.
    #[must_use]
    pub fn env(&self) -> &Env<'_> {
        &self.block.reading.env
    }

    /// Text, evaluated. A number counts as the text that was written.
    pub fn text(&self) -> Result<Text> {
        self.block.resolve(self.key, self.node)
    }

    /// Reports a broken rule of the schema.
    pub fn break_rule(&self, fault: Error) -> Result<()> {
        self.block.reading.break_rule(fault)
    }

    /// The position.
    #[must_use]
    pub fn site(&self) -> Site {
        self.block.reading.site(self.node.span)
    }

    /// Text as written, which is not a template.
    pub fn literal(&self) -> Result<Text> {
        self.node
            .shared_text()
            .cloned()
            .ok_or_else(|| self.block.wrong(self.key, self.node, "text"))
    }

    /// Evaluates a text, which can result in any type.
    pub fn typed(&self, text: &str) -> Result<Value> {
        self.block
            .reading
            .env
            .typed(text)
            .map_err(|error| error.at(self.site()).doing(resolving(self.key)))
    }

    /// Text that is evaluated when the resource runs.
    pub fn field(&self) -> Result<Field<Text>> {
        self.block.defer(self.key, self.node)
    }

    /// A boolean.
    pub fn flag(&self) -> Result<bool> {
        match self.node.to_value() {
            Value::Bool(flag) => Ok(flag),
            _ => Err(self.block.wrong(self.key, self.node, "true or false")),
        }
    }

    /// A whole number.
    pub fn integer(&self) -> Result<Int> {
        self.block.int(self.key, self.node)
    }

    /// A duration, with the text as written. A negative duration counts as zero.
    pub fn duration(&self) -> Result<(Text, Duration)> {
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

    /// A reference to a resource.
    pub fn reference(&self, templated: bool) -> Result<Reference> {
        self.block.reference(self.key, self.node, templated)
    }

    /// A map with any keys.
    pub fn data(&self) -> Result<Map> {
        self.block.data(self.key).map(Option::unwrap_or_default)
    }

    /// The entries of a map, in the order written.
    pub fn entries(&self) -> Result<impl Iterator<Item = (&str, Input<'_>)>> {
        let entries = self
            .node
            .entries()
            .ok_or_else(|| self.block.wrong(self.key, self.node, "a map"))?;
        Ok(entries.iter().map(|entry| {
            let value = Input {
                block: self.block,
                node: &entry.value,
                key: self.key,
            };
            (&*entry.key, value)
        }))
    }

    /// The items of a list.
    pub fn items(&self) -> Result<impl Iterator<Item = Input<'_>>> {
        let items = self
            .node
            .items()
            .ok_or_else(|| self.block.wrong(self.key, self.node, "a list"))?;
        Ok(items.iter().map(|node| Input {
            block: self.block,
            node,
            key: self.key,
        }))
    }
}

/// The hint for a reference in another form: `File[/etc/motd]`, `file:/etc/motd`, `file /etc/motd`.
fn meant_reference(text: &str) -> String {
    let is_separator = |letter: char| matches!(letter, '[' | ':' | '=' | ' ');
    let Some((kind, name)) = text.split_once(is_separator) else {
        return String::new();
    };
    match Type::from_name(&kind.to_ascii_lowercase()) {
        Some(kind) => format!(", write {kind}#{}", name.trim().trim_end_matches(']')),
        None => String::new(),
    }
}

/// The context for an error in a template.
pub fn resolving(key: &str) -> Cow<'static, str> {
    format!("resolving property {key}").into()
}

/// Describes a value of the wrong type. Short text is included, so that the user finds it.
fn kind(node: &Node) -> Cow<'static, str> {
    match (node.text(), node.style()) {
        (Some(text), Some(Style::Plain)) if text.len() <= 40 => {
            format!("{} {text}", node.kind()).into()
        }
        _ => node.kind().into(),
    }
}

fn entries<'a>(node: &'a Node, reading: &Reading<'_>) -> Result<&'a [Entry]> {
    match node.entries() {
        Some(entries) => Ok(entries),
        None if node.is_null() => Ok(&[]),
        None => {
            let text = format!("properties must be a map, found {}", kind(node));
            Err(Error::invalid(text).at(reading.site(node.span)))
        }
    }
}

fn find<'a>(entries: &'a [Entry], key: &str) -> Option<&'a Node> {
    entries
        .iter()
        .find(|entry| &*entry.key == key)
        .map(|entry| &entry.value)
        .filter(|node| !node.is_null())
}
