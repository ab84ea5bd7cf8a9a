//! Parses flow lists and mappings, which are written in `[…]` and `{…}`.

use super::properties::Properties;
use super::{Events, Expect, Fault, Frame, FrameKind, Kind, Reason, Style, space};

/// How many bytes are searched for the end of a key in brackets. A key has at most 1024 characters.
const LOOKAHEAD: usize = 4096;

impl Events<'_> {
    /// Parses the next part of a list or mapping in brackets.
    pub(super) fn flow(&mut self, frame: Frame) -> Result<(), Fault> {
        if !self.skip_space() {
            return Ok(());
        }
        if self.is_end() {
            return Err(Fault {
                at: frame.start,
                reason: Reason::Unclosed,
            });
        }
        let is_shallow = self.at_line_start && self.indent as isize <= frame.indent;
        if is_shallow && self.after_tab {
            return self.fault(Reason::Tab);
        }
        match self.peek(0) {
            b',' => self.comma(frame),
            bracket @ (b']' | b'}') => self.close_bracket(frame, bracket),
            b':' if self
                .is_value_indicator(frame.expects == Expect::Colon && self.after_json_key) =>
            {
                self.flow_colon(frame)
            }
            _ if is_shallow => self.fault(Reason::Shallow),
            b'?' if self.is_blank_next() => self.question(frame),
            _ => self.flow_node(frame),
        }
    }

    /// Consumes an opening bracket.
    pub(super) fn open_bracket(
        &mut self,
        indent: isize,
        properties: Properties,
    ) -> Result<(), Fault> {
        let start = self.at;
        let (kind, open, expects) = match self.peek(0) {
            b'[' => (Kind::ListStart, FrameKind::FlowList, Expect::Node),
            _ => (Kind::MapStart, FrameKind::FlowMap, Expect::Key),
        };
        self.emit(kind, properties, start, start + 1);
        self.open(open, expects, indent, start)?;
        self.consume(1);
        Ok(())
    }

    /// Whether the current `:` separates a key from its value. `is_adjacent` is set after a quoted
    /// or bracketed key, where no white space needs to follow the `:`.
    fn is_value_indicator(&self, is_adjacent: bool) -> bool {
        is_adjacent || self.is_indicator_in(true)
    }

    /// Emits empty nodes for the current entry's omitted key or value. Returns whether there was an
    /// entry.
    fn end_entry(&mut self, frame: Frame) -> bool {
        let missing = match frame.expects {
            Expect::ExplicitKey => 2,
            Expect::Key if self.properties.any() => 2,
            Expect::Key => return false,
            Expect::Node if frame.kind == FrameKind::FlowList && !self.properties.any() => {
                return false;
            }
            Expect::Node | Expect::Colon => 1,
            Expect::ExplicitColon | Expect::More => 0,
        };
        for _ in 0..missing {
            self.emit_empty(self.at);
        }
        true
    }

    fn end_pair(&mut self) {
        self.frames.pop();
        self.emit(Kind::MapEnd, Properties::default(), self.at, self.at);
    }

    fn comma(&mut self, frame: Frame) -> Result<(), Fault> {
        if !self.end_entry(frame) {
            return self.fault(Reason::Indicator);
        }
        if frame.kind == FrameKind::FlowPair {
            self.end_pair();
            return Ok(());
        }
        self.consume(1);
        self.expect_next(if frame.kind == FrameKind::FlowList {
            Expect::Node
        } else {
            Expect::Key
        });
        Ok(())
    }

    fn close_bracket(&mut self, frame: Frame, bracket: u8) -> Result<(), Fault> {
        if (bracket == b'}') != (frame.kind == FrameKind::FlowMap) {
            return self.fault(Reason::Mismatch);
        }
        self.end_entry(frame);
        if frame.kind == FrameKind::FlowPair {
            self.end_pair();
            return Ok(());
        }
        self.frames.pop();
        let kind = if frame.kind == FrameKind::FlowList {
            Kind::ListEnd
        } else {
            Kind::MapEnd
        };
        self.emit(kind, Properties::default(), self.at, self.at + 1);
        self.consume(1);
        self.after_json_key = true;
        Ok(())
    }

    fn flow_colon(&mut self, frame: Frame) -> Result<(), Fault> {
        match (frame.kind, frame.expects) {
            (FrameKind::FlowList, Expect::Node) => {
                self.open_pair(self.at, Expect::Node)?;
                self.emit_empty(self.at);
            }
            (FrameKind::FlowMap | FrameKind::FlowPair, Expect::Key | Expect::ExplicitKey) => {
                self.emit_empty(self.at);
                self.expect_next(Expect::Node);
            }
            (FrameKind::FlowMap | FrameKind::FlowPair, Expect::Colon) => {
                self.expect_next(Expect::Node)
            }
            _ => return self.fault(Reason::MapHere),
        }
        self.consume(1);
        Ok(())
    }

    fn question(&mut self, frame: Frame) -> Result<(), Fault> {
        match (frame.kind, frame.expects) {
            _ if self.properties.any() => return self.fault(Reason::Indicator),
            (FrameKind::FlowList, Expect::Node) => self.open_pair(self.at, Expect::ExplicitKey)?,
            (FrameKind::FlowMap, Expect::Key) => self.expect_next(Expect::ExplicitKey),
            _ => return self.fault(Reason::NoComma),
        }
        self.consume(1);
        Ok(())
    }

    /// Begins a mapping of one pair without braces.
    fn open_pair(&mut self, start: usize, expects: Expect) -> Result<(), Fault> {
        let indent = self.frames.last().map_or(-1, |frame| frame.indent);
        self.begin_node();
        self.emit(Kind::MapStart, Properties::default(), start, start);
        self.open(FrameKind::FlowPair, expects, indent, start)
    }

    fn flow_node(&mut self, frame: Frame) -> Result<(), Fault> {
        if matches!(frame.expects, Expect::More | Expect::Colon) {
            return self.fault(Reason::NoComma);
        }
        let (start, line) = (self.at, self.line);
        let outer = core::mem::take(&mut self.properties);
        let inner = self.properties()?;
        let next = self.peek(0);
        let is_past = space::is_break(next)
            || matches!(next, b',' | b']' | b'}')
            || (next == b'#' && self.is_after_blank())
            || (next == b':' && self.is_value_indicator(false));
        if inner.any() && is_past {
            self.properties = outer.and(inner)?;
            return Ok(());
        }
        let may_pair = frame.kind == FrameKind::FlowList && !outer.any();
        if matches!(next, b'[' | b'{') {
            if may_pair && self.is_key_ahead(start) {
                self.open_pair(start, Expect::Colon)?;
                return self.open_bracket(frame.indent, inner);
            }
            self.begin_node();
            return self.open_bracket(frame.indent, outer.and(inner)?);
        }
        let leaf = self.leaf(frame.indent, true)?;
        let leaf = self.continue_plain(leaf, frame.indent, true);
        self.after_json_key = matches!(
            leaf.kind,
            Kind::Scalar(Style::SingleQuoted | Style::DoubleQuoted)
        );
        if may_pair && self.line == line {
            self.skip_blanks();
            if self.peek(0) == b':'
                && self.is_value_indicator(self.after_json_key)
                && self.is_short(start)
            {
                self.open_pair(start, Expect::Node)?;
                self.emit_node(leaf, inner)?;
                self.consume(1);
                return Ok(());
            }
        }
        let properties = outer.and(inner)?;
        self.begin_node();
        self.emit_node(leaf, properties)
    }

    /// Whether the bracket here begins a key, which starts at `start`: the bracket must be closed
    /// on the same line and followed by a `:`.
    pub(super) fn is_key_ahead(&self, start: usize) -> bool {
        let rest = self.bytes.get(self.at..).unwrap_or(&[]);
        let mut rest = rest.get(..LOOKAHEAD).unwrap_or(rest);
        let in_flow = self.frames.last().is_some_and(|frame| frame.kind.is_flow());
        let mut depth = 0_usize;
        // A quote begins a quoted scalar only where a node may begin. Elsewhere it is a part of a
        // plain scalar.
        let mut may_begin = true;
        while let Some((&byte, after)) = rest.split_first() {
            rest = after;
            let is_blank_next = after.first().is_none_or(|&byte| space::is_blank(byte));
            match byte {
                b'\n' | b'\r' => return false,
                b'[' | b'{' => {
                    depth += 1;
                    may_begin = true;
                }
                b']' | b'}' => {
                    depth -= 1;
                    if depth == 0 {
                        break;
                    }
                    may_begin = false;
                }
                b',' => may_begin = true,
                b'\'' | b'"' if may_begin => {
                    let Some(end) = end_of_quoted(after, byte) else {
                        return false;
                    };
                    rest = after.get(end..).unwrap_or(&[]);
                    may_begin = false;
                    if rest.first() == Some(&b':') {
                        rest = rest.get(1..).unwrap_or(&[]);
                        may_begin = true;
                    }
                }
                b' ' | b'\t' => {}
                b':' | b'?' if is_blank_next => may_begin = true,
                b'&' | b'!' if may_begin => {
                    let end = after
                        .iter()
                        .position(|&byte| space::is_blank(byte) || space::is_flow_indicator(byte));
                    rest = after.get(end.unwrap_or(after.len())..).unwrap_or(&[]);
                }
                _ => may_begin = false,
            }
        }
        let blanks = rest
            .iter()
            .take_while(|&&byte| matches!(byte, b' ' | b'\t'))
            .count();
        let end = self.bytes.len().min(self.at + LOOKAHEAD) - rest.len();
        let is_colon = rest.get(blanks) == Some(&b':');
        let is_apart = in_flow
            || rest
                .get(blanks + 1)
                .is_none_or(|&byte| space::is_blank(byte));
        depth == 0
            && is_colon
            && is_apart
            && self
                .text
                .get(start..end)
                .is_some_and(|key| key.chars().nth(super::block::LONGEST_KEY).is_none())
    }
}

/// Returns the length of a single-line quoted scalar, including its closing quote. `text` starts
/// after the opening quote.
fn end_of_quoted(text: &[u8], quote: u8) -> Option<usize> {
    let mut at = 0;
    loop {
        match *text.get(at)? {
            b'\n' | b'\r' => return None,
            b'\\' if quote == b'"' => at += 2,
            byte if byte == quote && quote == b'\'' && text.get(at + 1) == Some(&quote) => at += 2,
            byte if byte == quote => return Some(at + 1),
            _ => at += 1,
        }
    }
}
