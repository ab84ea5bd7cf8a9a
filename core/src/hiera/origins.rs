//! Where each value comes from, for `ccm hiera parse --explain`.
//!
//! Each layer of data is copied with a description in place of each scalar. The copies are merged
//! by the same functions as the data, so the descriptions that remain are those of the result.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::{DATA, Document, Draft, Options};
use crate::error::{Error, Result};
use crate::render::Env;
use crate::span::{Source, Span};
use crate::text::secret::{REDACTED, Secrets, hide_credentials};
use crate::value::json::{self, JsonStyle};
use crate::value::{Map, NameMap, NameSet, Value, merge};
use crate::yaml::{self, Limits, Node};

/// A copy of the data in which each scalar is replaced by a description such as
/// `80  site.yaml:3  data`. An empty list or map holds one placeholder description that starts with
/// `[]` or `{}`.
#[derive(Debug, Default)]
pub struct Origins(Map);

impl Origins {
    /// The origins of the resolved data of a document.
    ///
    /// # Errors
    /// As [`Document::resolve`].
    pub fn of_document(source: &Source, env: &Env<'_>, secrets: &Secrets) -> Result<Self> {
        let draft = Document::read(source)?.draft(env, &Options::default(), None, None)?;
        Ok(Self::of_draft(&draft, secrets))
    }

    pub(crate) fn of_draft(draft: &Draft, secrets: &Secrets) -> Self {
        let positions = positions(&draft.source);
        let top = |key| positions.as_ref()?.root().get(key);
        let mut all = Map::new();
        for section in &draft.sections {
            let layer = Layer {
                source: &draft.source,
                level: &section.name,
                secrets,
                private_templates: &draft.private_templates,
                is_private: draft.source.is_private(),
            };
            let defaults = top(DATA).filter(|_| section.name == DATA);
            let node = defaults.or_else(|| top("overrides")?.get(&section.name));
            all = draft.merge.apply(all, layer.map(&section.data, node, None));
        }
        Self(all)
    }

    /// Adds the origins of data that has no hierarchy, replacing existing top-level keys.
    pub fn set(&mut self, data: &Map, source: &Source, level: &str, secrets: &Secrets) {
        let layer = Layer {
            source,
            level,
            secrets,
            private_templates: &NameSet::default(),
            is_private: source.is_private(),
        };
        let over = layer.map(
            data,
            positions(source).as_ref().map(yaml::Document::root),
            None,
        );
        self.0 = merge::shallow(core::mem::take(&mut self.0), over);
    }

    /// Merges the origins `over` into these, in the same way as [`super::Resolved::overlay`] merges
    /// data.
    #[must_use]
    pub fn overlay(self, over: Self) -> Self {
        Self(merge::deep_maps(self.0, over.0))
    }

    /// As [`Origins::overlay`], but lists are replaced, as in `shared_data`.
    pub(crate) fn replace(&mut self, over: Self) {
        self.0 = merge::only_maps(core::mem::take(&mut self.0), over.0);
    }

    /// Formats one line for each value and its origin. If `path` is given, only the values at or
    /// below it are included.
    ///
    /// # Errors
    /// If the path has no value.
    pub fn lines(self, path: Option<&str>) -> Result<String> {
        let mut lines = String::new();
        let wanted = path.map_or_else(String::new, |path| format!("{path}."));
        write(&Value::Map(self.0), "", &wanted, &mut lines);
        match path {
            Some(path) if lines.is_empty() => Err(Error::invalid(format!(
                "no value at {path}: write the path as --explain prints it"
            ))),
            _ => Ok(lines),
        }
    }
}

/// Parses a source to find the positions of its values. JSON is parsed as YAML too, since only the
/// YAML parser records positions.
fn positions(source: &Source) -> Option<yaml::Document> {
    yaml::read(source, &Limits::default()).ok()
}

/// One hierarchy level of one data source.
struct Layer<'a> {
    source: &'a Source,
    level: &'a str,
    secrets: &'a Secrets,
    private_templates: &'a NameSet,
    is_private: bool,
}

impl Layer<'_> {
    /// Describes the origin of each value in a map. Values produced by an expression have no YAML
    /// node, so they use `at`, the expression's position.
    fn map(&self, map: &Map, node: Option<&Node>, at: Option<Span>) -> Map {
        let written = node.and_then(Node::entries).unwrap_or_default();
        let mut index = NameMap::default();
        for (number, entry) in written.iter().enumerate() {
            index.insert(entry.key.clone(), number);
        }
        let mut entries = Vec::new();
        for (key, value) in map.entries() {
            let entry = index.get(key).map(|number| &written[*number]);
            let at = entry.map(|it| it.span).or(at);
            // The key of a built map may come from a secret.
            let is_built = self.is_private && !self.source.is_private();
            let hidden = is_built.then(|| self.secrets.hidden_key(key, entries.len()));
            entries.push((
                hidden.flatten().unwrap_or_else(|| key.clone()),
                self.value(value, entry.map(|it| &it.value), at),
            ));
        }
        Map::from_entries(entries)
    }

    fn value(&self, value: &Value, node: Option<&Node>, at: Option<Span>) -> Value {
        let template = node.and_then(Node::text);
        if template.is_some_and(|text| self.private_templates.contains(text)) {
            let private = Self {
                is_private: true,
                ..*self
            };
            return private.value(value, None, at);
        }
        match value {
            Value::Map(map) => {
                let mut map = self.map(map, node, at);
                if map.is_empty() {
                    map.insert("\0", self.describe("{}", at));
                }
                map.into()
            }
            Value::List(items) => {
                let mut list = Vec::new();
                for item in items.iter() {
                    let node = node.and_then(|it| it.items()?.get(list.len()));
                    list.push(self.value(item, node, node.map(|it| it.span).or(at)));
                }
                if list.is_empty() {
                    list.push(self.describe("[]", at));
                }
                Value::list(list)
            }
            _ if self.is_private => self.describe(REDACTED, at),
            scalar => {
                let scalar = self.secrets.hide_member(scalar, &[]);
                let shown = json::to_string(&scalar, JsonStyle::COMPACT);
                self.describe(&shown.unwrap_or_else(|_| scalar.to_string()), at)
            }
        }
    }

    fn describe(&self, shown: &str, at: Option<Span>) -> Value {
        let line = at.map(|at| format!(":{}", self.source.position(at.start).line));
        let (file, level) = (hide_credentials(self.source.name()), self.level);
        format!("{shown}  {file}{}  {level}", line.unwrap_or_default()).into()
    }
}

/// Appends a line for each description in `value` whose path starts with `wanted`. `path` is the
/// path of `value` itself. In both paths, a dot follows each key.
fn write(value: &Value, path: &str, wanted: &str, lines: &mut String) {
    let (mut count, mut own) = (0_usize, value);
    let mut visit = |key: Option<&str>, inner| {
        if Value::as_text(inner).is_some_and(|it| it.starts_with(['[', '{'])) {
            own = inner;
            return;
        }
        let path = format!("{path}{}.", key.unwrap_or(&count.to_string()));
        write(inner, &path, wanted, lines);
        count += 1;
    };
    for (key, inner) in value.as_map().map(Map::entries).unwrap_or_default() {
        visit(Some(key), inner);
    }
    for inner in value.as_list().unwrap_or_default() {
        visit(None, inner);
    }
    if let (0, Some(text), Some(name)) = (count, own.as_text(), path.strip_suffix('.'))
        && path.starts_with(wanted)
    {
        lines.extend([name, " = ", text, "\n"]);
    }
}
