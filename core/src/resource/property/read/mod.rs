//! Reads the properties of a resource from the manifest.
//!
//! Unknown keys and values of the wrong type are errors. The properties in `defaults` are used
//! where the resource itself has none.
//!
//! Most text is evaluated when it is read. Text that is evaluated when the resource runs becomes a
//! [`Field::Deferred`]. A value that is one whole expression keeps its type (`typed`). Nothing is
//! evaluated twice.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::RefCell;
use core::time::Duration;

use self::hints::{kind, meant_reference};
use crate::error::{Allowed, Error, Lint, Result};
use crate::manifest::allowed;
use crate::manifest::passed_marks;
use crate::render::{
    self, Env, Field, Flaws, Template, TextKind, has_expression, is_plain, value_mistake,
};
use crate::resource::property::Schema;
use crate::resource::{Property, Reference, Type};
use crate::span::{Location, Source, Span};
use crate::text::bytes::is_same_key;
use crate::text::time::duration;
use crate::value::{Int, Map, Text};
use crate::yaml::{Entry, Node};

pub(crate) mod each;
mod hints;
mod input;
mod slips;
mod typed;

pub(crate) use input::Input;

/// The context for reading properties: the source, the template environment and the collected
/// warnings.
pub struct Reading<'a> {
    /// The source of the nodes.
    pub source: &'a Source,
    /// Evaluates templates.
    pub env: Env<'a>,
    /// Whether a broken rule of the schema is an error. With `NO_SCHEMA_VALIDATION=1` it is only a
    /// warning.
    pub strict: bool,
    warnings: RefCell<Vec<Error>>,
    /// The entry of `each` for which a resource is read.
    pub(super) entry: Option<&'a Arc<render::Entry>>,
    /// Whether these nodes were already read for an earlier `each` entry, so that their warnings
    /// need not be repeated.
    pub(crate) is_repeated: bool,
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
            entry: None,
            is_repeated: false,
        }
    }

    /// Prepares to read the same source for an entry of `each`.
    pub(crate) fn of_entry<'e>(&'e self, entry: &'e Arc<render::Entry>) -> Reading<'e> {
        Reading {
            entry: Some(entry),
            ..Reading::new(self.source, self.env.with_entry(Some(entry)), self.strict)
        }
    }

    /// The plain warnings that the manifest allows, or the map of a resource, or its defaults.
    pub(crate) fn allowed(&self, written: [Option<&Node>; 2]) -> Allowed {
        (self.env.world().slips.allowed).join(allowed::of_maps(written))
    }

    /// Returns the warnings so far, and forgets them.
    pub(crate) fn take_warnings(&self) -> Vec<Error> {
        self.warnings.take()
    }

    /// Adds a warning.
    pub(crate) fn warn(&self, warning: Error) {
        self.warnings.borrow_mut().push(warning);
    }

    /// Calls `read` to read one resource, and adds a hint to any error or warning about a value
    /// inherited from `defaults`. `written` holds the resource's own map and its defaults.
    pub(crate) fn with_origins<T>(
        &self,
        written: [Option<&Node>; 2],
        read: impl FnOnce() -> Result<T>,
    ) -> Result<T> {
        let explain = |error| super::defaults::with_origin(error, written, self.source);
        let earlier = self.warnings.borrow().len();
        let result = read().map_err(explain);
        let mut warnings = self.warnings.borrow_mut();
        if warnings.len() > earlier {
            let own = warnings.split_off(earlier);
            warnings.extend(own.into_iter().map(explain));
        }
        result
    }

    /// Reports a broken rule of the schema.
    ///
    /// # Errors
    /// Returns `fault`, unless schema validation is turned off.
    pub(crate) fn break_rule(&self, fault: Error) -> Result<()> {
        if self.strict {
            return Err(fault);
        }
        self.warn(fault);
        Ok(())
    }

    fn site(&self, span: Span) -> Location {
        self.source.at(span)
    }
}

/// The keys that a map can have.
pub(crate) trait Keys {
    /// Whether a key is known.
    fn has(&self, key: &str) -> bool;
    /// All known keys.
    fn names(&self) -> Vec<&'static str>;
    /// The type of a key's value, if it is known.
    fn schema(&self, _key: &str) -> Option<Schema> {
        None
    }
    /// The resource type, if these are its properties.
    fn type_name(&self) -> Option<&'static str> {
        None
    }
}

impl Keys for &'static [Property] {
    fn has(&self, key: &str) -> bool {
        self.iter().any(|property| is_same_key(property.name, key))
    }
    fn names(&self) -> Vec<&'static str> {
        self.iter().map(|property| property.name).collect()
    }
    fn schema(&self, key: &str) -> Option<Schema> {
        Some(self.iter().find(|property| property.name == key)?.schema)
    }
}

/// A map of properties, with their defaults.
pub(crate) struct Block<'a> {
    reading: &'a Reading<'a>,
    /// See [`Keys::type_name`].
    type_name: Option<&'static str>,
    own: &'a [Entry],
    beneath: &'a [Entry],
    /// A bit for each present key: see [`bit_of`]. Most properties are omitted, and the mask shows
    /// that without a search.
    mask: u64,
    span: Span,
}

impl<'a> Block<'a> {
    /// Opens the map at a node. Null counts as an empty map.
    ///
    /// # Errors
    /// When the node is not a map, or a key is unknown.
    pub(crate) fn open(
        node: &'a Node,
        defaults: Option<&'a Node>,
        known: &dyn Keys,
        reading: &'a Reading<'a>,
    ) -> Result<Self> {
        let mut block = Self {
            reading,
            type_name: known.type_name(),
            own: entries(node, known, reading)?,
            beneath: defaults.map_or(Ok(&[][..]), |node| entries(node, known, reading))?,
            mask: 0,
            span: node.span,
        };
        let all = block.own.iter().chain(block.beneath);
        block.mask = all.clone().fold(0, |mask, entry| mask | bit_of(&entry.key));
        for entry in all {
            if !known.has(&entry.key) {
                let text = format!(
                    "unknown property {}{}",
                    entry.key,
                    block.remedy(entry, known)
                );
                reading.break_rule(Error::invalid(text).at(reading.site(entry.span)))?;
            } else if entry.value.is_blank() {
                block.warn_of_omitted(entry, known.schema(&entry.key));
            }
        }
        Ok(block)
    }

    /// The context in which these properties are read.
    #[must_use]
    pub(crate) fn reading(&self) -> &'a Reading<'a> {
        self.reading
    }

    /// The node of a property or of its default. Null counts as omitted.
    #[must_use]
    pub(crate) fn node(&self, key: &str) -> Option<&'a Node> {
        if self.mask & bit_of(key) == 0 {
            return None;
        }
        find(self.own, key).or_else(|| find(self.beneath, key))
    }

    /// Whether the resource or its defaults have `key`, even without a value.
    pub(super) fn has_key(&self, key: &str) -> bool {
        let mut all = self.own.iter().chain(self.beneath);
        all.any(|entry| is_same_key(&entry.key, key))
    }

    /// The position of a property, or of the whole map if the property is omitted.
    #[must_use]
    pub(crate) fn site(&self, key: &str) -> Location {
        self.reading
            .site(self.node(key).map_or(self.span, |node| node.span))
    }

    /// An error about a property, with its position.
    #[cold]
    #[must_use]
    pub(crate) fn fault(&self, key: &str, text: impl Into<String>) -> Error {
        Error::invalid(text).at(self.site(key))
    }

    /// Reads the property `key` as literal text, without evaluating templates.
    ///
    /// # Errors
    /// When the value is not text.
    pub(crate) fn literal(&self, key: &str) -> Result<Option<Text>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        node.shared_text()
            .cloned()
            .map(Some)
            .ok_or_else(|| self.wrong(key, node, "text"))
    }

    /// A property as text, with templates evaluated. A number is kept exactly as written.
    ///
    /// # Errors
    /// When the value is not text, or an expression fails.
    pub(crate) fn text(&self, key: &str) -> Result<Option<Text>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        self.resolve(key, node).map(Some)
    }

    /// Evaluates a resource name that is written as the key of this map.
    ///
    /// # Errors
    /// When an expression fails.
    pub(crate) fn key_text(&self, text: &Text, site: &Location) -> Result<Text> {
        if !slips::may_have_code(text) {
            return Ok(text.clone());
        }
        if !self.reading.is_repeated
            && let Some(mistake) = value_mistake(text, site.source.is_private())
        {
            let slip = Error::invalid(mistake).named(Lint::UnevaluatedText);
            self.reading.warn(slip.at(site.clone()));
        }
        self.evaluated("name", text, &|error| {
            error.at(site.clone()).doing(resolving("name"))
        })
    }

    /// A property as text, with templates evaluated. Empty text is treated as omitted.
    ///
    /// # Errors
    /// As [`Block::text`].
    pub(crate) fn filled(&self, key: &str) -> Result<Option<Text>> {
        match self.text(key)? {
            Some(text) if text.is_empty() => {
                self.warn_of_empty(key);
                Ok(None)
            }
            text => Ok(text),
        }
    }

    /// Reads the property `key` as a boolean.
    ///
    /// # Errors
    /// When the value is not `true` or `false`.
    pub(crate) fn flag(&self, key: &str) -> Result<Option<bool>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        self.boolean(key, node).map(Some)
    }

    /// Reads the property `key` as an integer.
    ///
    /// # Errors
    /// When the value is not a whole number.
    pub(crate) fn integer(&self, key: &str) -> Result<Option<Int>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        self.int(key, node).map(Some)
    }

    /// Reads the property `key` as a duration, and also returns its text. A negative duration
    /// counts as zero.
    ///
    /// # Errors
    /// When the text is not a duration.
    pub(crate) fn duration(&self, key: &str) -> Result<Option<(Text, Duration)>> {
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

    /// Reads the property `key` as a list of references. Unless `templated` is true, a template
    /// that fails to evaluate is kept as written.
    ///
    /// # Errors
    /// When one of them does not have the form `type#name`.
    pub(crate) fn references(&self, key: &str, templated: bool) -> Result<Vec<Reference>> {
        self.list(key)?
            .iter()
            .map(|node| self.reference(key, node, templated))
            .collect()
    }

    fn reference(&self, key: &str, node: &Node, templated: bool) -> Result<Reference> {
        let text = if templated {
            self.resolve(key, node)?
        } else {
            let written = node
                .shared_text()
                .ok_or_else(|| self.wrong(key, node, "text"))?;
            // Braces that are not a valid expression belong to the name, as in `--format {{.ID}}`.
            let evaluated = (!node.is_result() && !is_plain(written))
                .then(|| self.evaluated(key, written, &|error| error));
            self.reading.env.forget_error();
            evaluated
                .and_then(Result::ok)
                .unwrap_or_else(|| written.clone())
        };
        let at = |fault: String| Error::invalid(fault).at(self.reading.site(node.span));
        let reference = Reference::parse(text.clone()).ok_or_else(|| {
            at(format!(
                "{key}: {text} does not have the form type#name, write {}",
                meant_reference(&text)
            ))
        })?;
        if !reference
            .kind()
            .bytes()
            .all(|letter| letter.is_ascii_lowercase())
        {
            self.reading.break_rule(at(format!(
                "{key}: {} is not a resource type: name one type, in lower-case letters",
                reference.kind()
            )))?;
        }
        let kind = Type::from_name(reference.kind());
        let at_home = kind.and_then(|kind| kind.at_home(reference.name(), &self.reading.env));
        Ok(at_home.map_or_else(|| reference.clone(), |name| reference.with_name(&name)))
    }

    /// Reads a free-form map, merges it over the same property in `defaults`, and evaluates its
    /// templates.
    ///
    /// # Errors
    /// When the value is not a map, or an expression fails.
    pub(crate) fn data(&self, key: &str) -> Result<Option<Map>> {
        let Some(node) = self.node(key) else {
            return Ok(None);
        };
        let mut merged = Map::new();
        for node in [find(self.beneath, key), find(self.own, key)]
            .into_iter()
            .flatten()
        {
            self.warn_of_data(key, node);
            for (key, value) in self.templates(key, node)?.into_entries() {
                merged.insert(key, value);
            }
        }
        let resolved = self.reading.env.passing_on(true).expand_members(&merged);
        let mut resolved = resolved.map_err(|error| error.at(self.reading.site(node.span)))?;
        let written = [find(self.beneath, key), find(self.own, key)]
            .into_iter()
            .flatten();
        for entry in written.flat_map(|node| node.entries().unwrap_or_default()) {
            // Skip a value of `defaults` that the resource has replaced.
            if typed::has_block(&entry.value)
                && merged.get(&entry.key) == Some(&entry.value.to_value())
            {
                resolved.update(&entry.key, |value| {
                    typed::keep_line_breaks(&entry.value, value, &self.reading.env)
                });
            }
        }
        // The templates of a scaffold read this map. A role gets its marks with its own data.
        if key == "data" && self.type_name != Some("apply") {
            let (env, mut marks) = (&self.reading.env, Flaws::default());
            for node in [self.beneath, self.own]
                .iter()
                .filter_map(|map| find(map, key))
            {
                let own = passed_marks(node, self.reading.source, env);
                marks.extend(&own.list);
                marks.of_machine.merge(&own.of_machine);
            }
            resolved = env.world().slips.reads.watch_map(resolved, marks, None);
        }
        Ok(Some(resolved))
    }

    fn resolve(&self, key: &str, node: &Node) -> Result<Text> {
        let text = node
            .shared_text()
            .ok_or_else(|| self.wrong(key, node, "text"))?;
        if node.is_result() || !slips::may_have_code(text) {
            return Ok(text.clone());
        }
        self.warn_of_mistake(key, node);
        self.evaluated(key, text, &|error| self.failed(key, node, error))
    }

    /// Evaluates `text`, the value of the property `key`. `placed` adds the property's position to
    /// an error.
    fn evaluated(&self, key: &str, text: &Text, placed: &dyn Fn(Error) -> Error) -> Result<Text> {
        let env = &self.reading.env;
        if !has_expression(text).map_err(placed)? {
            return Ok(text.clone());
        }
        if !matches!(key, "name" | "alias") {
            return env.scalar_text(text).map_err(placed);
        }
        match env.name_text(text).map_err(placed) {
            // Without `each`, only warn about a list or a map in a name, and print it as the
            // reference does.
            Err(warning)
                if self.reading.entry.is_none() && render::whole_expression(text).is_none() =>
            {
                let name = env.allowing_lists().scalar_text(text).map_err(placed)?;
                self.reading.warn(warning);
                Ok(name)
            }
            result => result,
        }
    }

    fn defer(&self, key: &str, node: &Node) -> Result<Field<Text>> {
        let text = node
            .shared_text()
            .ok_or_else(|| self.wrong(key, node, "text"))?
            .clone();
        if node.is_binary() && key == "content" {
            return Err(self.fault(key, "content is text, so !!binary would write base64: put the bytes into a file, and name it in `source`"));
        }
        let has_marker = || key == "content" && render::conflict_marker(&text).is_some();
        if node.is_result() || !(slips::may_have_code(&text) || has_marker()) {
            return Ok(Field::Ready(text));
        }
        self.warn_of_mistake(key, node);
        match has_expression(&text) {
            Ok(false) => Ok(Field::Ready(text)),
            Ok(true) | Err(_) => {
                if !self.reading.is_repeated {
                    if key == "content" && !matches!(self.flag("template"), Ok(Some(false))) {
                        self.warn_of_argument(Some(&text), TextKind::Property, node.span);
                    }
                    self.warn_of_templates(key, node);
                }
                Ok(Field::Deferred(Template {
                    text,
                    site: Some(self.reading.site(node.span)),
                }))
            }
        }
    }
}

/// The context for an error in a template.
pub(crate) fn resolving(key: &str) -> Cow<'static, str> {
    format!("resolving property {key}").into()
}

fn entries<'a>(node: &'a Node, known: &dyn Keys, reading: &Reading<'_>) -> Result<&'a [Entry]> {
    match node.entries() {
        Some(entries) => Ok(entries),
        None if node.is_null() => Ok(&[]),
        None => {
            let (found, first) = (kind(node), known.names().first().copied().unwrap_or("KEY"));
            let text = format!("properties must be a map, found {found}; write {{{first}: …}}");
            Err(Error::invalid(text).at(reading.site(node.span)))
        }
    }
}

/// Hashes a key to one bit of a 64-bit mask, as in a Bloom filter. Its length and first letter would
/// not tell `content` from `comment` and `control`.
fn bit_of(key: &str) -> u64 {
    let bytes @ [.., last] = key.as_bytes() else {
        return 1;
    };
    let letters = 2 * usize::from(bytes[bytes.len() / 2]) + usize::from(*last);
    1 << (key.len().wrapping_mul(35).wrapping_add(letters) % 64)
}

fn find<'a>(entries: &'a [Entry], key: &str) -> Option<&'a Node> {
    entries
        .iter()
        .find(|entry| is_same_key(&entry.key, key))
        .map(|entry| &entry.value)
        .filter(|node| !node.is_null())
}
