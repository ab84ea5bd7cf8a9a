//! Reads and writes YAML documents.
//!
//! [`read()`] returns the first document of a [`Source`] as a tree of [`Node`]s with their
//! positions, and its comments. An error anywhere in the stream is an error. Aliases and merge keys
//! (`<<`) are resolved while reading. An aliased node is shared and not copied, and the number of
//! nodes that aliases stand for is limited, so it is safe to walk the tree. The entries of a
//! mapping are in the order of the source, followed by those merged with `<<`. Each key occurs
//! once.
//!
//! A scalar keeps its text and style. Its value is determined on demand ([`Node::to_value`]), since
//! few scalars in a manifest need type resolution. For example, `mode: 0644` is read as text.
//!
//! ```
//! use ccm_core::span::Source;
//! use ccm_core::yaml::{self, Limits};
//!
//! let source = Source::new("site.yaml", "file:\n  mode: 0644 # rw-r--r--\n");
//! let document = yaml::read(&source, &Limits::default())?;
//! let mode = document.root().get("file").and_then(|file| file.get("mode")).expect("mode");
//! assert_eq!(mode.text(), Some("0644"));
//! assert!(matches!(mode.to_value(), ccm_core::Value::Int(int) if int.as_i64() == Some(0o644)));
//! assert_eq!(mode.site(&document).to_string(), "site.yaml:2:9");
//! # Ok::<(), ccm_core::Error>(())
//! ```

mod build;
mod comments;
mod diagnosis;
pub(crate) mod pitfalls;
mod read;
mod scalar;
mod slips;
mod write;

use alloc::sync::Arc;

use crate::error::Error;
use crate::span::{Location, Source, Span};
use crate::text::bytes::is_same_key;
use crate::value::{Map, Text, Value, show};

pub use ccm_parser::Style;
pub(crate) use comments::{Annotation, Comment, Placement};
pub use read::read;
pub(crate) use write::inline;
pub use write::write;

/// Limits for a document.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// The maximum size of the text in bytes.
    pub bytes: usize,
    /// The maximum nesting depth of lists and mappings, with aliases expanded.
    pub depth: u16,
    /// The maximum number of scalars, lists, mappings and aliases. The same limit applies
    /// separately to comments.
    pub nodes: u32,
    /// Total number of nodes that aliases may expand to. Five more are allowed for each node in the
    /// text, so that ten thousand resources can merge the same defaults.
    pub expanded: u32,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            bytes: 32 << 20,
            depth: 128,
            nodes: 200_000,
            expanded: 100_000,
        }
    }
}

/// The first document of a source.
#[derive(Debug, Clone)]
pub struct Document {
    source: Source,
    root: Node,
    comments: Arc<[Comment]>,
    /// The positions of all `<<`, in source order.
    merges: Arc<[u32]>,
    /// The position of the first scalar in the ignored documents after the first.
    ignored: Option<Span>,
    /// The positions of the nodes with anchors, in source order.
    anchors: Arc<[u32]>,
    slips: slips::Slips,
}

impl Document {
    /// The content of the document; null if it is empty.
    #[must_use]
    pub fn root(&self) -> &Node {
        &self.root
    }

    /// The source of the document.
    #[must_use]
    pub(crate) fn source(&self) -> &Source {
        &self.source
    }

    /// A warning if the source contains further documents that are not empty.
    #[must_use]
    pub fn ignored(&self) -> Option<Error> {
        let site = self.source.at(self.ignored?);
        Some(Error::invalid("only the first YAML document is read: remove the line ---").at(site))
    }

    /// As [`Document::ignored`], for a file of resources or data, which would be applied in part.
    pub(crate) fn second_document(&self) -> Option<Error> {
        Some(self.ignored()?.named(crate::error::Lint::SecondDocument))
    }

    /// All comments, in source order.
    #[must_use]
    pub fn comments(&self) -> &[Comment] {
        &self.comments
    }

    /// The source text of a span, with quotes and escapes.
    #[must_use]
    pub(crate) fn raw(&self, span: Span) -> &str {
        span.of(self.source.text())
    }
}

/// A scalar, list or mapping. A node used through an alias has the position of its anchor.
#[derive(Debug, Clone)]
pub struct Node {
    /// The node's span, excluding its anchor and tag. A list or mapping spans from its first to its
    /// last item.
    pub span: Span,
    content: Content,
}

#[derive(Debug, Clone)]
enum Content {
    Scalar {
        text: Text,
        style: Style,
        tag: Tag,
    },
    List(Arc<[Node]>),
    Map(Arc<[Entry]>),
    /// The result of an expression.
    Result(Arc<Evaluated>),
}

/// An expression's result, both as a value and as a node.
#[derive(Debug)]
struct Evaluated {
    value: Value,
    node: Node,
}

/// The tags that determine the type of a scalar.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Tag {
    /// No tag that sets a type. The type is inferred from the scalar's text and style.
    None,
    Str,
    Int,
    Float,
    Bool,
    Null,
    Binary,
    Timestamp,
}

/// An entry of a mapping.
#[derive(Debug, Clone)]
pub struct Entry {
    /// The key as text. The keys `1`, `~` and `010` are `1`, `null` and `8`.
    pub key: Text,
    /// The position of the key.
    pub span: Span,
    /// The value; null if it is left out.
    pub value: Node,
}

impl Node {
    /// A value that is left out at `span`.
    pub(crate) fn null(span: Span) -> Self {
        let content = Content::Scalar {
            text: "".into(),
            style: Style::Plain,
            tag: Tag::None,
        };
        Self { span, content }
    }

    /// Wraps an expression's result in a node. The node and all its children use `span`.
    pub(crate) fn result(value: &Value, span: Span) -> Self {
        let part = |value| Self::result(value, span);
        let content = match value {
            Value::List(items) => Content::List(items.iter().map(part).collect()),
            Value::Map(map) => {
                let entries = map.iter().map(|(key, value)| Entry {
                    key: key.clone(),
                    span,
                    value: part(value),
                });
                Content::Map(entries.collect())
            }
            scalar => Content::Scalar {
                text: show::text(scalar),
                style: Style::Plain,
                tag: Tag::Str,
            },
        };
        let (value, node) = (value.clone(), Self { span, content });
        let content = Content::Result(Arc::new(Evaluated { value, node }));
        Self { span, content }
    }

    /// A copy in which each entry has the value that `replace` gives for it, if any. The nesting
    /// limit of documents bounds the recursion.
    pub(crate) fn with_values(&self, replace: &dyn Fn(&Entry) -> Option<Self>) -> Self {
        let content = match &self.content {
            Content::List(items) => {
                let mut items = items.to_vec();
                for item in &mut items {
                    *item = item.with_values(replace);
                }
                Content::List(items.into())
            }
            Content::Map(entries) => {
                let mut entries = entries.to_vec();
                for entry in &mut entries {
                    entry.value =
                        replace(entry).unwrap_or_else(|| entry.value.with_values(replace));
                }
                Content::Map(entries.into())
            }
            Content::Scalar { .. } | Content::Result(_) => return self.clone(),
        };
        Self {
            span: self.span,
            content,
        }
    }

    /// A copy of a map in which each entry has the value that `value_of` gives for it.
    pub(crate) fn with_entries(&self, value_of: &dyn Fn(&Entry) -> Self) -> Self {
        let Content::Map(entries) = &self.content else {
            return self.clone();
        };
        let mut entries = entries.to_vec();
        for entry in &mut entries {
            entry.value = value_of(entry);
        }
        Self {
            span: self.span,
            content: Content::Map(entries.into()),
        }
    }

    /// Whether the node came out of an expression, so that its texts are not templates.
    pub(crate) fn is_result(&self) -> bool {
        matches!(self.content, Content::Result(_))
    }

    /// The text of a scalar, without quotes and with escapes decoded.
    #[must_use]
    pub fn text(&self) -> Option<&str> {
        self.shared_text().map(|text| &**text)
    }

    /// As [`Node::text`], but shared.
    #[must_use]
    pub(crate) fn shared_text(&self) -> Option<&Text> {
        match &self.content {
            Content::Scalar { text, .. } => Some(text),
            Content::Result(result) => result.node.shared_text(),
            Content::List(_) | Content::Map(_) => None,
        }
    }

    /// The style of a scalar.
    #[must_use]
    pub(crate) fn style(&self) -> Option<Style> {
        match self.content {
            Content::Scalar { style, .. } => Some(style),
            Content::Result(_) | Content::List(_) | Content::Map(_) => None,
        }
    }

    /// The items of a list.
    #[must_use]
    pub fn items(&self) -> Option<&[Self]> {
        match &self.content {
            Content::List(items) => Some(items),
            Content::Result(result) => result.node.items(),
            Content::Scalar { .. } | Content::Map(_) => None,
        }
    }

    /// The entries of a mapping: its own in source order, then the merged ones.
    #[must_use]
    pub fn entries(&self) -> Option<&[Entry]> {
        match &self.content {
            Content::Map(entries) => Some(entries),
            Content::Result(result) => result.node.entries(),
            Content::Scalar { .. } | Content::List(_) => None,
        }
    }

    /// The value of a key in a mapping. This is a linear search. Use [`Node::entries`] to visit
    /// many keys.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<&Self> {
        self.entry(key).map(|entry| &entry.value)
    }

    /// The entry of a key in a mapping, as [`Node::get`].
    #[must_use]
    pub(crate) fn entry(&self, key: &str) -> Option<&Entry> {
        let is_key = |entry: &&Entry| is_same_key(&entry.key, key);
        self.entries()?.iter().find(is_key)
    }

    /// Whether the node is null: left out, `~`, `null` or `!!null`.
    #[must_use]
    pub fn is_null(&self) -> bool {
        match &self.content {
            Content::Scalar { text, style, tag } => match tag {
                Tag::Null => true,
                Tag::None => *style == Style::Plain && scalar::is_null(text),
                _ => false,
            },
            Content::List(_) | Content::Map(_) => false,
            Content::Result(result) => matches!(result.value, Value::Null),
        }
    }

    /// The name of the type in messages, as [`Value::kind`].
    #[must_use]
    pub(crate) fn kind(&self) -> &'static str {
        match &self.content {
            Content::Scalar { text, style, tag } => scalar::value(text, *style, *tag).kind(),
            Content::List(_) => "list",
            Content::Map(_) => "map",
            Content::Result(result) => result.value.kind(),
        }
    }

    /// Converts the node to a value, sharing its strings. The limits enforced while parsing bound
    /// the work.
    #[must_use]
    pub fn to_value(&self) -> Value {
        match &self.content {
            Content::Scalar { text, style, tag } => scalar::value(text, *style, *tag),
            Content::Result(result) => result.value.clone(),
            Content::List(items) => Value::list(items.iter().map(Self::to_value).collect()),
            Content::Map(entries) => Value::Map(
                entries
                    .iter()
                    .map(|entry| (entry.key.clone(), entry.value.to_value()))
                    .collect::<Map>(),
            ),
        }
    }

    /// Visits all scalars in the node, without keys.
    pub(crate) fn each_scalar(&self, visit: &mut dyn FnMut(&Self)) {
        match (self.items(), self.entries()) {
            (Some(items), _) => items.iter().for_each(|item| item.each_scalar(visit)),
            (_, Some(entries)) => entries
                .iter()
                .for_each(|entry| entry.value.each_scalar(visit)),
            (None, None) => visit(self),
        }
    }

    /// The position of the node, for an error.
    #[must_use]
    pub fn site(&self, document: &Document) -> Location {
        document.source.at(self.span)
    }
}

impl Entry {
    /// The position of the key, for an error.
    #[must_use]
    pub fn site(&self, document: &Document) -> Location {
        document.source.at(self.span)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_small() {
        // A position has 32 bits on all machines, so a node is not exactly half as large with
        // 32-bit pointers.
        assert_eq!(
            size_of::<Node>(),
            if cfg!(target_pointer_width = "64") {
                32
            } else {
                20
            }
        );
    }

    #[test]
    fn ten_thousand_files_are_within_the_limits() {
        let file = "- file:\n  - /etc/f:\n      ensure: present\n      owner: root\n      group: root\n      mode: '0644'\n      content: x\n";
        read(
            &Source::new("m.yaml", file.repeat(10_000)),
            &Limits::default(),
        )
        .unwrap();
    }
}
