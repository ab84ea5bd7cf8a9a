//! A YAML 1.2 parser that turns a text into a sequence of events, each with its position.
//!
//! Parsing YAML is most of the work in a run that changes nothing, so ccm has its own parser:
//! `docs/project/dependencies.md` compares its speed and size with those of `granit-parser`. That
//! parser passes the official test suite. The tests compare its events, positions and errors with
//! ours on all our test vectors, and on random mutations of them.
//!
//! The parser reads the bytes once. It keeps open lists and mappings in a list of frames with a
//! maximum depth, and does not use recursion. An event has no text of its own. It refers to a range
//! of the source, or of a buffer if quotes, line breaks or escapes had to be processed. So plain
//! words are read without an allocation. Only one thing needs lookahead: a `[…]` or `{…}` can be a
//! key, and then it has at most 1024 characters on one line.
//!
//! This is a separate package so that `[profile.release.package.ccm-parser]` can optimise it for
//! speed.
//!
//! | file | contents |
//! |---|---|
//! | `lib` | events and the main loop |
//! | `document` | document markers and directives |
//! | `block` | lists and mappings by indentation |
//! | `flow` | lists and mappings in brackets |
//! | `scalar`, `quoted`, `literal` | plain, quoted and block scalars |
//! | `properties` | anchors, aliases and tags |
//! | `space` | white space, line breaks and comments |
#![no_std]

extern crate alloc;

mod block;
mod document;
mod fault;
mod flow;
mod literal;
mod properties;
mod quoted;
mod scalar;
mod space;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

pub use fault::{Fault, Reason};
use properties::Properties;
pub use properties::Tag;

/// A parser event, such as a scalar or the start of a list. Offsets are in bytes.
#[derive(Clone, Copy, Debug)]
pub struct Event {
    /// The kind of event.
    pub kind: Kind,
    /// The tag of the node.
    pub tag: Tag,
    /// The number of the anchor, from 1. An alias has the number of the anchor that it refers to. 0
    /// means no anchor.
    pub anchor: u32,
    /// The first byte. A block list or mapping starts at its first item.
    pub start: u32,
    /// The byte after the last one. It equals `start` for events without text, such as the end of a
    /// block.
    pub end: u32,
    from: u32,
    to: u32,
    in_buffer: bool,
}

/// The kinds of events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The start of a document.
    DocumentStart,
    /// The end of a document.
    DocumentEnd,
    /// A scalar. A node that is left out is a plain scalar without text.
    Scalar(Style),
    /// `*name`
    Alias,
    /// The start of a list.
    ListStart,
    /// The end of a list.
    ListEnd,
    /// The start of a mapping. Its keys and values follow in turn.
    MapStart,
    /// The end of a mapping.
    MapEnd,
    /// A comment, from `#` to the end of the line. True if something else comes before it on its
    /// line.
    Comment(bool),
}

/// How a scalar is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// Without quotes. Only these scalars can be numbers, bools or null.
    Plain,
    /// `'…'`
    SingleQuoted,
    /// `"…"`
    DoubleQuoted,
    /// `|`
    Literal,
    /// `>`
    Folded,
}

/// Parses a text into events.
///
/// `at` is the current position. The rules of YAML depend on what comes before that position on its
/// line, so the fields from `line` to `after_json_key` describe this. They are updated whenever a
/// line break, white space or an indicator is consumed.
pub struct Events<'t> {
    text: &'t str,
    bytes: &'t [u8],
    /// The current position.
    at: usize,
    /// The start of the current line.
    line: usize,
    /// The end of the last indicator before the current position.
    last_end: usize,
    /// Whether there is only white space before the current position on its line.
    at_line_start: bool,
    /// The number of spaces at the start of the line.
    indent: usize,
    /// Whether there is a tab in the white space before the current position.
    after_tab: bool,
    /// Whether only spaces separate the current position from a `-`, a `?` or the `:` of an
    /// explicit key. A block may begin here then.
    may_open_inline: bool,
    /// Whether the last key was quoted or in brackets. Then its `:` needs no space after it.
    after_json_key: bool,
    /// The open lists and mappings, innermost last.
    frames: Vec<Frame>,
    /// The properties of the next node, if they are on lines before it.
    properties: Properties,
    /// The number of the last anchor with each name.
    anchors: BTreeMap<&'t str, u32>,
    anchor_count: u32,
    /// The start and end of each tag so far.
    tags: Vec<(usize, usize)>,
    /// Maps each tag handle to the index of its prefix in `prefixes`.
    handles: BTreeMap<&'t str, u32>,
    prefixes: Vec<&'t str>,
    has_version: bool,
    has_directives: bool,
    /// Maximum depth of lists and mappings.
    depth: usize,
    /// Events that were parsed together. The first `emitted` of them have been returned.
    queue: Vec<Event>,
    emitted: usize,
    /// The text of queued scalars that had to be unescaped or folded, and so cannot be borrowed
    /// from the source.
    buffer: String,
    ended: bool,
}

/// An open document, list or mapping.
#[derive(Clone, Copy)]
struct Frame {
    kind: FrameKind,
    expects: Expect,
    /// The block's indentation. A flow collection uses that of the enclosing block, and a document
    /// uses -1.
    indent: isize,
    /// The position of the opening bracket or of the first item.
    start: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum FrameKind {
    Document,
    BlockList,
    BlockMap,
    FlowList,
    FlowMap,
    /// `a: b` in a `[…]`: a mapping of one pair without braces.
    FlowPair,
}

impl FrameKind {
    fn is_flow(self) -> bool {
        matches!(self, Self::FlowList | Self::FlowMap | Self::FlowPair)
    }
}

/// A scalar or an alias that was read but not emitted, since it may turn out to be the first key of
/// a mapping.
#[derive(Clone, Copy)]
struct Leaf {
    kind: Kind,
    anchor: u32,
    start: usize,
    end: usize,
    /// The byte range of the scalar's text: in the buffer if `in_buffer` is set, and otherwise in
    /// the source.
    text: (usize, usize),
    in_buffer: bool,
}

/// What has to come next in a frame.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Expect {
    /// An item, a value, or the content of a document.
    Node,
    /// A key or the end.
    Key,
    /// The node after a `?`.
    ExplicitKey,
    /// The `:` of an explicit key, or the next key.
    ExplicitColon,
    /// The `:` after a key. In a block it must be on the same line.
    Colon,
    /// The next `-` or comma, or the end.
    More,
}

/// Whether `text` may contain more than `most` values or comments. This is an upper bound computed
/// without parsing: a value or comment can begin only at a new line, an indicator or the end of the
/// text, and at most three begin at each (a `:` can produce a mapping, a key and a value).
#[must_use]
pub fn may_exceed(text: &str, most: usize) -> bool {
    // Use a lookup table instead of nine comparisons, since this runs for every byte of a large
    // text.
    let mut begins = [0_u8; 256];
    for byte in *b"\n\r:,-[{?#" {
        begins[usize::from(byte)] = 1;
    }
    let mut count = 1;
    text.as_bytes().chunks(4096).any(|chunk| {
        let of = |byte: u8| usize::from(begins[usize::from(byte)]);
        let (groups, rest) = chunk.as_chunks();
        for &[a, b, c, d] in groups {
            count += of(a) + of(b) + of(c) + of(d);
        }
        count += rest.iter().copied().map(of).sum::<usize>();
        count > most / 3
    })
}

impl<'t> Events<'t> {
    /// Creates a parser for `text` that allows lists and mappings to nest up to `depth` levels.
    #[must_use]
    pub fn of(text: &'t str, depth: usize) -> Self {
        Self {
            text,
            bytes: text.as_bytes(),
            at: 0,
            line: 0,
            last_end: 0,
            at_line_start: true,
            indent: 0,
            after_tab: false,
            may_open_inline: false,
            after_json_key: false,
            frames: Vec::new(),
            properties: Properties::default(),
            anchors: BTreeMap::new(),
            anchor_count: 0,
            tags: Vec::new(),
            handles: BTreeMap::new(),
            prefixes: Vec::new(),
            has_version: false,
            has_directives: false,
            depth,
            queue: Vec::new(),
            emitted: 0,
            buffer: String::new(),
            ended: false,
        }
    }

    /// The next event, or `None` at the end.
    ///
    /// # Errors
    /// The first error in the text. No events follow it.
    pub fn advance(&mut self) -> Result<Option<Event>, Fault> {
        loop {
            if let Some(&event) = self.queue.get(self.emitted) {
                self.emitted += 1;
                return Ok(Some(event));
            }
            if self.ended {
                return Ok(None);
            }
            self.queue.clear();
            self.buffer.clear();
            self.emitted = 0;
            if let Err(fault) = self.step() {
                self.ended = true;
                self.queue.clear();
                return Err(fault);
            }
        }
    }

    /// The text of a scalar. It is only available until the next call of [`Self::advance`].
    #[must_use]
    pub fn text_of(&self, event: &Event) -> &str {
        let range = event.from as usize..event.to as usize;
        let all = if event.in_buffer {
            &*self.buffer
        } else {
            self.text
        };
        all.get(range).unwrap_or("")
    }

    /// The start and end of the tag of a scalar that has one.
    #[doc(hidden)]
    #[must_use]
    pub fn tag_of(&self, event: &Event) -> (usize, usize) {
        let mut tags = self.tags.iter().copied();
        tags.rfind(|(start, _)| *start <= event.start as usize)
            .unwrap_or_default()
    }

    /// Parses the next part of the text, which adds any number of events to the queue.
    fn step(&mut self) -> Result<(), Fault> {
        match self.frames.last().copied() {
            None => self.document(),
            Some(frame) if frame.kind.is_flow() => self.flow(frame),
            Some(frame) => self.block(frame),
        }
    }

    /// Returns the byte `ahead` bytes after the current position, or a line feed past the end of
    /// the text.
    #[inline]
    fn peek(&self, ahead: usize) -> u8 {
        self.bytes.get(self.at + ahead).copied().unwrap_or(b'\n')
    }

    /// Whether white space or the end follows the next byte. This makes a `-`, `?` or `:` an
    /// indicator.
    #[inline]
    fn is_blank_next(&self) -> bool {
        space::is_blank(self.peek(1))
    }

    #[inline]
    fn column(&self) -> isize {
        (if self.at_line_start {
            self.indent
        } else {
            self.at - self.line
        }) as isize
    }

    /// Consumes an indicator.
    fn consume(&mut self, width: usize) {
        self.at += width;
        self.last_end = self.at;
        self.at_line_start = false;
        self.may_open_inline = false;
        self.after_tab = false;
    }

    fn emit(&mut self, kind: Kind, properties: Properties, start: usize, end: usize) {
        self.emit_leaf(
            Leaf {
                kind,
                anchor: 0,
                start,
                end,
                text: (0, 0),
                in_buffer: false,
            },
            properties,
        );
    }

    fn emit_leaf(&mut self, leaf: Leaf, properties: Properties) {
        let narrow = |at: usize| u32::try_from(at).unwrap_or(u32::MAX);
        self.queue.push(Event {
            kind: leaf.kind,
            tag: properties.tag,
            anchor: leaf.anchor.max(properties.anchor),
            start: narrow(leaf.start),
            end: narrow(leaf.end),
            from: narrow(leaf.text.0),
            to: narrow(leaf.text.1),
            in_buffer: leaf.in_buffer,
        });
    }

    /// Emits an empty scalar for an omitted node.
    fn emit_empty(&mut self, at: usize) {
        let properties = core::mem::take(&mut self.properties);
        self.emit(Kind::Scalar(Style::Plain), properties, at, at);
    }

    /// Sets what comes next in the innermost frame.
    fn expect_next(&mut self, expects: Expect) {
        if let Some(frame) = self.frames.last_mut() {
            frame.expects = expects;
        }
    }

    /// Advances the innermost frame's state, because the node that it expected has begun.
    fn begin_node(&mut self) {
        let Some(frame) = self.frames.last_mut() else {
            return;
        };
        frame.expects = match (frame.kind, frame.expects) {
            (FrameKind::BlockMap, Expect::ExplicitKey) => Expect::ExplicitColon,
            (FrameKind::BlockMap, Expect::Node) => Expect::Key,
            (_, Expect::Key | Expect::ExplicitKey) => Expect::Colon,
            _ => Expect::More,
        };
    }

    fn open(
        &mut self,
        kind: FrameKind,
        expects: Expect,
        indent: isize,
        start: usize,
    ) -> Result<(), Fault> {
        if self.frames.len() > self.depth {
            return Err(Fault {
                at: start,
                reason: Reason::TooDeep,
            });
        }
        self.frames.push(Frame {
            kind,
            expects,
            indent,
            start,
        });
        Ok(())
    }

    #[cold]
    fn fault<T>(&self, reason: Reason) -> Result<T, Fault> {
        Err(Fault {
            at: self.at,
            reason,
        })
    }
}
