//! Builds a tree of nodes from the events of the parser, within [`Limits`].
//!
//! This also resolves aliases and merge keys, and refuses some things that YAML allows: duplicate
//! keys, keys that are not scalars, and aliases that expand to too many nodes. There is no
//! recursion. Each open list or mapping has a frame, and its items are kept in two vectors that all
//! frames share.

use alloc::boxed::Box;
use alloc::vec::Vec;

use ccm_parser as parser;
use parser::Event;

use super::read::too_many;
use super::slips::Slips;
use super::{Comment, Content, Document, Entry, Limits, Node, Placement, Style, Tag, scalar};
use crate::error::{Error, Kind, Result, YamlFault};
use crate::span::{Source, Span};
use crate::value::{NameSet, Text};

/// An open list or mapping.
struct Frame {
    start: Span,
    anchor: u32,
    /// The index of the collection's first item in `Builder::nodes` or `Builder::entries`.
    base: usize,
    /// The number of nodes in the collection, with aliases expanded.
    weight: u64,
    /// The maximum nesting depth of the lists and mappings inside this collection.
    height: u16,
    kind: FrameKind,
}

enum FrameKind {
    List,
    Map {
        key: Expected,
        /// The value of `<<`. It is rare, and the box keeps a frame small.
        merged: Option<Box<Node>>,
    },
}

/// What a mapping expects next.
enum Expected {
    Key,
    Value(Text, Span),
    MergeValue,
}

/// A node with an anchor.
struct Anchored {
    node: Node,
    weight: u64,
    height: u16,
}

/// Makes the tree of a document from the events of the parser.
pub(super) struct Builder<'a> {
    source: &'a Source,
    limits: &'a Limits,
    frames: Vec<Frame>,
    nodes: Vec<Node>,
    entries: Vec<Entry>,
    /// The nodes with anchors, by the number of the anchor; `None` while the node is incomplete.
    anchors: Vec<Option<Anchored>>,
    comments: Vec<Comment>,
    merges: Vec<u32>,
    slips: Slips,
    keys: Recent,
    values: Recent,
    root: Option<Node>,
    written: u64,
    expanded: u64,
}

/// A small interning cache, so that repeated short strings share one allocation.
struct Recent([Option<Text>; RECENT]);

impl Recent {
    const EMPTY: Self = Self([const { None }; RECENT]);

    fn share(&mut self, text: &str) -> Text {
        let bytes = text.as_bytes();
        let ([first, ..], [.., last], ..=LONG) = (bytes, bytes, bytes.len()) else {
            return Text::from(text);
        };
        let [first, middle, last] = [*first, bytes[bytes.len() / 2], *last];
        let hash =
            bytes.len() + 5 * usize::from(first) + 11 * usize::from(middle) + 3 * usize::from(last);
        match &mut self.0[hash % RECENT] {
            Some(known) if **known == *text => known.clone(),
            slot => slot.insert(Text::from(text)).clone(),
        }
    }
}

/// The number of slots in each of the key and value caches.
const RECENT: usize = 128;

/// The maximum length of an interned string. Longer ones are usually names or file contents, which
/// do not repeat.
const LONG: usize = 32;

/// Up to this many entries are compared in pairs to find duplicate keys. More are sorted.
const PAIRWISE: usize = 12;

impl<'a> Builder<'a> {
    pub(super) fn new(source: &'a Source, limits: &'a Limits) -> Self {
        Self {
            source,
            limits,
            frames: Vec::new(),
            nodes: Vec::new(),
            entries: Vec::new(),
            anchors: Vec::new(),
            comments: Vec::new(),
            merges: Vec::new(),
            slips: Slips::default(),
            keys: Recent::EMPTY,
            values: Recent::EMPTY,
            root: None,
            written: 0,
            expanded: 0,
        }
    }

    /// Returns the document once all events have been added. `ignored` is the span of the first
    /// scalar in a later document, if any.
    pub(super) fn finish(self, ignored: Option<Span>) -> Document {
        let empty = || Node {
            span: Span::point(self.source.text().len()),
            content: Content::Scalar {
                text: "".into(),
                style: Style::Plain,
                tag: Tag::None,
            },
        };
        let anchors = self.anchors.iter().flatten();
        let anchors: Vec<u32> = anchors.map(|anchored| anchored.node.span.start).collect();
        Document {
            source: self.source.clone(),
            root: self.root.unwrap_or_else(empty),
            comments: self.comments.into(),
            merges: self.merges.into(),
            ignored,
            anchors: anchors.into(),
            slips: self.slips,
        }
    }

    /// Adds the next event.
    ///
    /// # Errors
    /// When the document is not valid, or exceeds the limits.
    pub(super) fn take(&mut self, event: &Event, events: &parser::Events<'_>) -> Result<()> {
        let span = Span {
            start: event.start,
            end: event.end,
        };
        match event.kind {
            parser::Kind::Scalar(style) => {
                let text = events.text_of(event);
                if matches!(event.tag, parser::Tag::Other) {
                    let (start, end) = events.tag_of(event);
                    let tag = Span::new(start, end);
                    if self.slips.tag(self.source, tag, span, text, style) && !self.expects_key() {
                        self.count(span)?;
                        return self.add(Node::result(&text.into(), span), event.anchor, 1, 0);
                    }
                } else if Slips::is_suspect(text, style, span) {
                    let is_item = self
                        .frames
                        .last()
                        .is_some_and(|frame| matches!(frame.kind, FrameKind::List));
                    self.slips.scalar(self.source, span, style, is_item);
                }
                self.scalar(text, style, event, span)
            }
            parser::Kind::ListStart => self.open(span, event, FrameKind::List),
            parser::Kind::MapStart => self.open(
                span,
                event,
                FrameKind::Map {
                    key: Expected::Key,
                    merged: None,
                },
            ),
            parser::Kind::ListEnd | parser::Kind::MapEnd => self.close(span),
            parser::Kind::Alias => self.alias(event.anchor, span),
            parser::Kind::Comment(is_trailing) => {
                if self.comments.len() >= self.limits.nodes as usize {
                    return Err(too_many(self.source, self.limits, "comments", span));
                }
                let placement = if is_trailing {
                    Placement::Trailing
                } else {
                    Placement::Alone
                };
                self.comments.push(Comment { span, placement });
                Ok(())
            }
            parser::Kind::DocumentStart | parser::Kind::DocumentEnd => Ok(()),
        }
    }

    fn count(&mut self, span: Span) -> Result<()> {
        self.written += 1;
        if self.written > u64::from(self.limits.nodes) {
            return Err(too_many(self.source, self.limits, "values", span));
        }
        Ok(())
    }

    fn scalar(&mut self, text: &str, style: Style, event: &Event, span: Span) -> Result<()> {
        self.count(span)?;
        let is_key = self.expects_key();
        let merge = is_key && style == Style::Plain && text == "<<";
        let tag = match event.tag {
            parser::Tag::None => Tag::None,
            tag => tag_of(tag, text, merge).map_err(|error| error.at(self.source.at(span)))?,
        };
        if merge && tag == Tag::None {
            return self.merge_key(span);
        }
        let text = if is_key {
            self.key(text, style, tag)
        } else {
            self.values.share(text)
        };
        self.add(
            Node {
                span,
                content: Content::Scalar { text, style, tag },
            },
            event.anchor,
            1,
            0,
        )
    }

    fn expects_key(&self) -> bool {
        matches!(
            self.frames.last(),
            Some(Frame {
                kind: FrameKind::Map {
                    key: Expected::Key,
                    ..
                },
                ..
            })
        )
    }

    fn key(&mut self, text: &str, style: Style, tag: Tag) -> Text {
        let respelled = scalar::key(text, style, tag);
        self.keys.share(respelled.as_deref().unwrap_or(text))
    }

    fn merge_key(&mut self, span: Span) -> Result<()> {
        if let Some(Frame {
            kind: FrameKind::Map { key, merged },
            ..
        }) = self.frames.last_mut()
        {
            if merged.is_some() {
                let fault = YamlFault::Syntax(
                    "<< may only occur once in a mapping; give it a list of mappings".into(),
                );
                return Err(Error::new(Kind::Yaml(fault)).at(self.source.at(span)));
            }
            *key = Expected::MergeValue;
        }
        self.merges.push(span.start);
        Ok(())
    }

    fn open(&mut self, span: Span, event: &Event, kind: FrameKind) -> Result<()> {
        self.count(span)?;
        let is_list = matches!(kind, FrameKind::List);
        let misfit = match event.tag {
            parser::Tag::Map | parser::Tag::Set if is_list => Some("map"),
            parser::Tag::Seq | parser::Tag::Omap | parser::Tag::Pairs if !is_list => Some("seq"),
            parser::Tag::Str => Some("str"),
            parser::Tag::Int => Some("int"),
            parser::Tag::Float => Some("float"),
            parser::Tag::Bool => Some("bool"),
            _ => None,
        };
        if let Some(tag) = misfit {
            let fault = Error::new(Kind::Yaml(YamlFault::BadTag { tag }));
            return Err(fault.at(self.source.at(span)));
        }
        if self.expects_key() {
            return Err(self.complex_key(span));
        }
        if self.frames.len() >= usize::from(self.limits.depth) {
            return Err(self.too_deep(span));
        }
        let base = if is_list {
            self.nodes.len()
        } else {
            self.entries.len()
        };
        self.frames.push(Frame {
            start: span,
            anchor: event.anchor,
            base,
            weight: 1,
            height: 0,
            kind,
        });
        Ok(())
    }

    fn complex_key(&self, span: Span) -> Error {
        let before = self.source.text().get(..span.start as usize).unwrap_or("");
        let here = self.source.text().get(span.start as usize..).unwrap_or("");
        let fault = if before.ends_with('{') && here.starts_with('{') {
            YamlFault::UnquotedExpression
        } else {
            YamlFault::ComplexKey
        };
        Error::new(Kind::Yaml(fault)).at(self.source.at(span))
    }

    fn too_deep(&self, span: Span) -> Error {
        let text = alloc::format!(
            "lists and mappings are nested more than {} deep",
            self.limits.depth
        );
        Error::limit(text).at(self.source.at(span))
    }

    fn close(&mut self, span: Span) -> Result<()> {
        let Some(frame) = self.frames.pop() else {
            return Ok(());
        };
        let (content, last) = match frame.kind {
            FrameKind::List => {
                let last = self
                    .nodes
                    .get(frame.base..)
                    .and_then(<[Node]>::last)
                    .map(|node| node.span);
                (
                    Content::List(self.nodes.drain(frame.base..).collect()),
                    last,
                )
            }
            FrameKind::Map { merged, .. } => {
                let last = self.entries.get(frame.base..).and_then(<[Entry]>::last);
                let last = last.map(|entry| entry.span.to(entry.value.span));
                // Include a trailing `<<` in the span, since it is not among the entries.
                let merge = self
                    .merges
                    .last()
                    .filter(|&&merge| merge >= frame.start.start);
                let last = last
                    .into_iter()
                    .chain(merge.map(|&merge| Span {
                        start: merge,
                        end: merge.saturating_add(2),
                    }))
                    .reduce(Span::to);
                self.refuse_duplicates(frame.base)?;
                if let Some(source) = merged {
                    self.merge(&source, frame.base);
                }
                (
                    Content::Map(self.entries.drain(frame.base..).collect()),
                    last,
                )
            }
        };
        // End a block's span at its last item. The parser reports the end only at the next token.
        let end = if span.start == span.end {
            last.unwrap_or(frame.start)
        } else {
            span
        };
        let node = Node {
            span: frame.start.to(end),
            content,
        };
        self.add(
            node,
            frame.anchor,
            frame.weight,
            frame.height.saturating_add(1),
        )
    }

    fn refuse_duplicates(&self, base: usize) -> Result<()> {
        let own = self.entries.get(base..).unwrap_or(&[]);
        let twice = if own.len() <= PAIRWISE {
            own.iter().enumerate().find_map(|(at, later)| {
                own.iter()
                    .take(at)
                    .find(|earlier| earlier.key == later.key)
                    .map(|earlier| (earlier, later))
            })
        } else {
            let mut sorted: Vec<&Entry> = own.iter().collect();
            sorted.sort_by(|a, b| a.key.cmp(&b.key));
            sorted.windows(2).find_map(|pair| match pair {
                [earlier, later] if earlier.key == later.key => Some((*earlier, *later)),
                _ => None,
            })
        };
        let Some((earlier, later)) = twice else {
            return Ok(());
        };
        let first = self.source.position(earlier.span.start).line;
        let fault = YamlFault::DuplicateKey {
            key: (&*later.key).into(),
            first,
        };
        Err(Error::new(Kind::Yaml(fault)).at(self.source.at(later.span)))
    }

    /// Adds the entries of a `<<` whose keys the mapping does not have. In a list of mappings the
    /// first one wins.
    fn merge(&mut self, source: &Node, base: usize) {
        if let (Some(entries), true) = (source.entries(), self.entries.len() == base) {
            self.entries.extend(entries.iter().cloned());
            return;
        }
        let mut seen = NameSet::default();
        for entry in self.entries.get(base..).unwrap_or(&[]) {
            seen.insert(entry.key.clone());
        }
        let one = core::slice::from_ref(source);
        for map in source.items().unwrap_or(one) {
            for entry in map.entries().unwrap_or(&[]) {
                if seen.insert(entry.key.clone()) {
                    self.entries.push(entry.clone());
                }
            }
        }
    }

    fn alias(&mut self, id: u32, span: Span) -> Result<()> {
        self.count(span)?;
        let Some(Anchored {
            node,
            weight,
            height,
        }) = self.anchors.get(id as usize).and_then(Option::as_ref)
        else {
            return Err(
                Error::new(Kind::Yaml(YamlFault::AliasInsideItself)).at(self.source.at(span))
            );
        };
        let (node, weight, height) = (node.clone(), *weight, *height);
        self.expanded = self.expanded.saturating_add(weight);
        let limit = u64::from(self.limits.expanded).saturating_add(self.written.saturating_mul(5));
        if self.expanded > limit {
            let text =
                alloc::format!("aliases expand to more than {limit} values; use fewer aliases");
            return Err(Error::limit(text).at(self.source.at(span)));
        }
        if self.frames.len() + usize::from(height) > usize::from(self.limits.depth) {
            return Err(self.too_deep(span));
        }
        if self.expects_key() {
            let Content::Scalar { text, style, tag } = &node.content else {
                return Err(self.complex_key(span));
            };
            let text = self.key(text, *style, *tag);
            return self.add(
                Node {
                    span,
                    content: Content::Scalar {
                        text,
                        style: Style::Plain,
                        tag: Tag::Str,
                    },
                },
                0,
                1,
                0,
            );
        }
        self.add(node, 0, weight, height)
    }

    /// Adds a complete node to its parent: as a key, a value or an item. Without a parent it is the
    /// root.
    fn add(&mut self, node: Node, anchor: u32, weight: u64, height: u16) -> Result<()> {
        if anchor != 0 {
            let at = anchor as usize;
            // Grow the table, but never shrink it: anchors are numbered by where they begin, so an
            // inner node with a higher number is completed first.
            self.anchors
                .resize_with(self.anchors.len().max(at + 1), || None);
            if let Some(slot) = self.anchors.get_mut(at) {
                *slot = Some(Anchored {
                    node: node.clone(),
                    weight,
                    height,
                });
            }
        }
        let Some(frame) = self.frames.last_mut() else {
            self.root = Some(node);
            return Ok(());
        };
        frame.weight = frame.weight.saturating_add(weight);
        frame.height = frame.height.max(height);
        match &mut frame.kind {
            FrameKind::List => self.nodes.push(node),
            FrameKind::Map { key, merged } => match core::mem::replace(key, Expected::Key) {
                Expected::Key => {
                    if let Content::Scalar { text, .. } = node.content {
                        *key = Expected::Value(text, node.span);
                    }
                }
                Expected::Value(key, span) => {
                    if node.span.start != span.end.wrapping_add(2) {
                        self.slips.entry(self.source, span, &node);
                    }
                    self.entries.push(Entry {
                        key,
                        span,
                        value: node,
                    });
                }
                Expected::MergeValue => {
                    let one = core::slice::from_ref(&node);
                    if node
                        .items()
                        .unwrap_or(one)
                        .iter()
                        .any(|map| map.entries().is_none())
                    {
                        return Err(Error::new(Kind::Yaml(YamlFault::MergeOfNonMap))
                            .at(self.source.at(node.span)));
                    }
                    *merged = Some(Box::new(node));
                }
            },
        }
        Ok(())
    }
}

/// Converts a scalar's tag, and checks that the text is valid for it.
fn tag_of(tag: parser::Tag, text: &str, merge: bool) -> Result<Tag> {
    let bad = |tag| Err(Kind::Yaml(YamlFault::BadTag { tag }).into());
    let tag = match tag {
        parser::Tag::Str => Tag::Str,
        parser::Tag::Int => Tag::Int,
        parser::Tag::Float => Tag::Float,
        parser::Tag::Bool => Tag::Bool,
        parser::Tag::Null => Tag::Null,
        parser::Tag::Binary => Tag::Binary,
        parser::Tag::Timestamp => Tag::Timestamp,
        parser::Tag::Merge if !merge => return bad("merge"),
        // A node that is left out is null, whatever its tag is.
        _ if text.is_empty() => Tag::None,
        parser::Tag::Map => return bad("map"),
        parser::Tag::Seq => return bad("seq"),
        parser::Tag::Merge => Tag::None,
        // Any other tag makes the scalar text.
        _ => Tag::Str,
    };
    scalar::check(text, tag)?;
    Ok(tag)
}
