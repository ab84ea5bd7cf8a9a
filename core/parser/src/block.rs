//! Parses block lists and mappings, whose structure is given by indentation.

use super::properties::Properties;
use super::{Events, Expect, Fault, Frame, FrameKind, Kind, Leaf, Reason, Style, space};

/// Maximum number of characters of a key without `?`, as YAML defines it.
pub(super) const LONGEST_KEY: usize = 1024;

/// The position where a node starts, and which kinds of node are allowed there.
#[derive(Clone, Copy)]
struct NodeStart {
    start: usize,
    column: isize,
    /// Whether a block list or mapping may begin here.
    may_open: bool,
    /// Whether a tab precedes the node. If so, the tab is reported as the reason why a block cannot
    /// begin here.
    after_tab: bool,
    /// Whether the node is a key of an open mapping.
    is_key: bool,
}

impl Events<'_> {
    /// Parses the next part of a document or block.
    pub(super) fn block(&mut self, frame: Frame) -> Result<(), Fault> {
        if !self.skip_space() {
            return Ok(());
        }
        let is_end = self.is_end();
        let column = if is_end { -1 } else { self.column() };
        let is_left = is_end || (self.at_line_start && column <= frame.indent);
        match frame.expects {
            Expect::Node | Expect::ExplicitKey => {
                // The items of a list may have the same indentation as the key that the list
                // belongs to.
                let is_list = frame.kind == FrameKind::BlockMap
                    && column == frame.indent
                    && self.is_indicator(b'-');
                if !is_left || (is_list && !is_end) {
                    return self.node(frame);
                }
                // The node is omitted. Emit an empty one right after its `:` or `-`, before any
                // comments.
                self.emit_empty(self.last_end);
                self.begin_node();
                Ok(())
            }
            _ if frame.kind == FrameKind::Document => {
                if !is_end {
                    return self.fault(Reason::Trailing);
                }
                self.end_document();
                Ok(())
            }
            Expect::Colon => self.colon(),
            _ if is_left && column < frame.indent => {
                self.end_block(frame);
                Ok(())
            }
            _ if !self.at_line_start => self.fault(Reason::Trailing),
            _ if column > frame.indent => self.fault(Reason::Indentation),
            _ => self.next_entry(frame),
        }
    }

    /// Whether the current byte is `indicator` and is followed by white space.
    pub(super) fn is_indicator(&self, indicator: u8) -> bool {
        self.peek(0) == indicator && self.is_blank_next()
    }

    /// Parses the `:` after a key in brackets.
    fn colon(&mut self) -> Result<(), Fault> {
        if self.at_line_start || !self.is_indicator(b':') {
            return self.fault(Reason::NoColon);
        }
        self.consume(1);
        self.expect_next(Expect::Node);
        Ok(())
    }

    fn end_block(&mut self, frame: Frame) {
        if frame.expects == Expect::ExplicitColon {
            self.emit_empty(self.at);
        }
        self.frames.pop();
        let kind = if frame.kind == FrameKind::BlockList {
            Kind::ListEnd
        } else {
            Kind::MapEnd
        };
        self.emit(kind, Properties::default(), self.at, self.at);
    }

    /// Parses the next entry of a block, which begins at the column of the block.
    fn next_entry(&mut self, frame: Frame) -> Result<(), Fault> {
        if self.after_tab {
            return self.fault(Reason::Tab);
        }
        if frame.kind == FrameKind::BlockList {
            if self.is_indicator(b'-') {
                self.consume_opening(Expect::Node);
                return Ok(());
            }
            let around = self.frames.iter().rev().nth(1);
            if around.is_some_and(|around| {
                around.kind == FrameKind::BlockMap && around.indent == frame.indent
            }) {
                self.end_block(frame);
                return Ok(());
            }
            return self.fault(Reason::Indentation);
        }
        if frame.expects == Expect::ExplicitColon {
            if self.is_indicator(b':') {
                self.consume_opening(Expect::Node);
            } else {
                self.emit_empty(self.at);
                self.expect_next(Expect::Key);
            }
            return Ok(());
        }
        if self.is_indicator(b'?') {
            self.consume_opening(Expect::ExplicitKey);
            return Ok(());
        }
        let node = NodeStart {
            start: self.at,
            column: frame.indent,
            may_open: false,
            after_tab: false,
            is_key: true,
        };
        let properties = self.properties()?;
        self.content(frame, node, Properties::default(), properties)
    }

    /// Consumes a `-`, a `?` or the `:` of an explicit key. A block may begin on the same line
    /// after it.
    fn consume_opening(&mut self, expects: Expect) {
        self.consume(1);
        self.may_open_inline = true;
        self.expect_next(expects);
    }

    fn node(&mut self, frame: Frame) -> Result<(), Fault> {
        let may_open = !self.after_tab && (self.at_line_start || self.may_open_inline);
        let after_tab = self.after_tab;
        let node = NodeStart {
            start: self.at,
            column: self.column(),
            may_open,
            after_tab,
            is_key: false,
        };
        let opens = match self.peek(0) {
            b'-' => Some((
                FrameKind::BlockList,
                Kind::ListStart,
                Expect::Node,
                Reason::ListHere,
            )),
            b'?' => Some((
                FrameKind::BlockMap,
                Kind::MapStart,
                Expect::ExplicitKey,
                Reason::MapHere,
            )),
            _ => None,
        };
        if let Some((open, kind, expects, reason)) = opens.filter(|_| self.is_blank_next()) {
            if !may_open {
                return self.fault(if after_tab { Reason::Tab } else { reason });
            }
            let properties = core::mem::take(&mut self.properties);
            self.open_block(node, open, kind, expects, properties)?;
            self.consume_opening(expects);
            return Ok(());
        }
        let outer = core::mem::take(&mut self.properties);
        let inner = self.properties()?;
        if inner.any()
            && (space::is_break(self.peek(0)) || (self.peek(0) == b'#' && self.is_after_blank()))
        {
            self.properties = outer.and(inner)?;
            return Ok(());
        }
        self.content(frame, node, outer, inner)
    }

    fn open_block(
        &mut self,
        node: NodeStart,
        open: FrameKind,
        kind: Kind,
        expects: Expect,
        properties: Properties,
    ) -> Result<(), Fault> {
        self.begin_node();
        self.emit(kind, properties, node.start, node.start);
        self.open(open, expects, node.column, node.start)
    }

    /// Parses a mapping key, or any node except a block list. `outer` holds the anchor and tag from
    /// preceding lines, and `inner` those on the node's own line. If a mapping begins here, `outer`
    /// applies to the mapping and `inner` to its first key.
    fn content(
        &mut self,
        frame: Frame,
        node: NodeStart,
        outer: Properties,
        inner: Properties,
    ) -> Result<(), Fault> {
        let line = self.line;
        let leaf = match self.peek(0) {
            b'[' | b'{' => return self.bracket(frame, node, outer, inner),
            b'|' | b'>' if !node.is_key => {
                let properties = outer.and(inner)?;
                self.begin_node();
                let leaf = self.literal(frame.indent)?;
                self.emit_leaf(leaf, properties);
                return Ok(());
            }
            b':' if self.is_blank_next() => Leaf::nothing(self.at),
            _ => self.leaf(frame.indent, false)?,
        };
        self.skip_blanks();
        if self.line == line && self.is_indicator(b':') && self.is_short(node.start) {
            if node.is_key {
                self.expect_next(Expect::Node);
            } else if node.may_open {
                self.open_block(
                    node,
                    FrameKind::BlockMap,
                    Kind::MapStart,
                    Expect::Node,
                    outer,
                )?;
            } else {
                return self.fault(if node.after_tab {
                    Reason::Tab
                } else {
                    Reason::MapHere
                });
            }
            self.emit_node(leaf, inner)?;
            self.consume(1);
            return Ok(());
        }
        if node.is_key {
            return Err(Fault {
                at: node.start,
                reason: Reason::NoColon,
            });
        }
        let leaf = self.continue_plain(leaf, frame.indent, false);
        let properties = outer.and(inner)?;
        self.begin_node();
        self.emit_node(leaf, properties)
    }

    /// Emits a scalar or an alias. Fails if an alias has an anchor or a tag.
    pub(super) fn emit_node(&mut self, leaf: Leaf, properties: Properties) -> Result<(), Fault> {
        if leaf.kind == Kind::Alias && properties.any() {
            return Err(Fault {
                at: properties.start,
                reason: Reason::TwoProperties,
            });
        }
        self.emit_leaf(leaf, properties);
        Ok(())
    }

    /// Parses an opening bracket: it begins a value, a key of this mapping, or the first key of a
    /// new mapping.
    fn bracket(
        &mut self,
        frame: Frame,
        node: NodeStart,
        outer: Properties,
        inner: Properties,
    ) -> Result<(), Fault> {
        let is_key = (node.is_key || node.may_open) && self.is_key_ahead(node.start);
        let properties = if node.is_key {
            if !is_key {
                return Err(Fault {
                    at: node.start,
                    reason: Reason::NoColon,
                });
            }
            self.expect_next(Expect::Colon);
            inner
        } else if is_key {
            self.open_block(
                node,
                FrameKind::BlockMap,
                Kind::MapStart,
                Expect::Colon,
                outer,
            )?;
            inner
        } else {
            self.begin_node();
            outer.and(inner)?
        };
        self.open_bracket(frame.indent, properties)
    }

    /// Whether the text from `start` to the current position is short enough for an implicit key.
    pub(super) fn is_short(&self, start: usize) -> bool {
        self.at - start <= LONGEST_KEY
            || self
                .text
                .get(start..self.at)
                .is_some_and(|key| key.chars().nth(LONGEST_KEY).is_none())
    }
}

impl Leaf {
    /// Creates the empty scalar that represents an omitted node.
    pub(super) fn nothing(at: usize) -> Self {
        Self {
            kind: Kind::Scalar(Style::Plain),
            anchor: 0,
            start: at,
            end: at,
            text: (0, 0),
            in_buffer: false,
        }
    }
}
