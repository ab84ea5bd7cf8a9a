//! Parses plain scalars, and dispatches to the parsers for quoted scalars and aliases.

use super::{Events, Fault, Kind, Leaf, Reason, Style, space};

/// Bytes that may end a plain scalar. Brackets and commas only do so inside of brackets.
const STOPS: [bool; 256] = {
    let mut stops = [false; 256];
    let signs = b":#\n\r,[]{}";
    let mut at = 0;
    while at < signs.len() {
        stops[signs[at] as usize] = true;
        at += 1;
    }
    stops
};

impl Events<'_> {
    /// Parses an alias or a scalar. Only the first line of a plain scalar is parsed; see
    /// [`Events::continue_plain`].
    pub(super) fn leaf(&mut self, indent: isize, in_flow: bool) -> Result<Leaf, Fault> {
        match self.peek(0) {
            b'*' => self.alias(),
            b'\'' | b'"' => self.quoted(indent),
            _ if self.begins_plain(in_flow) => {
                let start = self.at;
                self.at_line_start = false;
                self.may_open_inline = false;
                let end = self.plain_line(in_flow);
                Ok(Leaf {
                    kind: Kind::Scalar(Style::Plain),
                    anchor: 0,
                    start,
                    end,
                    text: (start, end),
                    in_buffer: false,
                })
            }
            _ => self.fault(Reason::Indicator),
        }
    }

    fn begins_plain(&self, in_flow: bool) -> bool {
        match self.peek(0) {
            b'-' | b'?' | b':' => !self.is_indicator_in(in_flow),
            b'#' | b'&' | b'*' | b'!' | b'|' | b'>' | b'\'' | b'"' | b'%' | b'@' | b'`' => false,
            byte => !space::is_flow_indicator(byte),
        }
    }

    /// Whether the `:`, `-` or `?` here is an indicator and not the start of a plain scalar.
    #[inline]
    pub(super) fn is_indicator_in(&self, in_flow: bool) -> bool {
        self.is_blank_next() || (in_flow && space::is_flow_indicator(self.peek(1)))
    }

    /// Consumes the rest of a plain scalar on this line and the white space after it. Returns the
    /// end of the scalar.
    fn plain_line(&mut self, in_flow: bool) -> usize {
        let from = self.at;
        loop {
            let rest = self.bytes.get(self.at..).unwrap_or(&[]);
            self.at += rest
                .iter()
                .position(|&byte| STOPS[usize::from(byte)])
                .unwrap_or(rest.len());
            let is_end = match self.peek(0) {
                b'\n' | b'\r' => true,
                b':' => self.is_indicator_in(in_flow),
                b'#' => self.at > from && self.is_after_blank(),
                _ => in_flow,
            };
            if is_end {
                break;
            }
            self.at += 1;
        }
        let taken = self.bytes.get(from..self.at).unwrap_or(&[]);
        from + taken
            .iter()
            .rposition(|&byte| !matches!(byte, b' ' | b'\t'))
            .map_or(0, |last| last + 1)
    }

    /// Parses the lines of a plain scalar after its first one. Other leaves are already complete.
    pub(super) fn continue_plain(&mut self, mut leaf: Leaf, indent: isize, in_flow: bool) -> Leaf {
        if leaf.kind != Kind::Scalar(Style::Plain) || leaf.start == leaf.end {
            return leaf;
        }
        while self.at < self.bytes.len() && space::is_break(self.peek(0)) {
            let (at, line, spaces, after_tab) = (self.at, self.line, self.indent, self.after_tab);
            let breaks = self.skip_breaks();
            let goes_on = (self.indent as isize) > indent
                && !self.is_end()
                && match self.peek(0) {
                    b'#' => false,
                    b':' => !self.is_indicator_in(in_flow),
                    byte => !(in_flow && space::is_flow_indicator(byte)),
                };
            if !goes_on {
                (
                    self.at,
                    self.line,
                    self.indent,
                    self.after_tab,
                    self.at_line_start,
                ) = (at, line, spaces, after_tab, false);
                break;
            }
            self.at_line_start = false;
            self.after_tab = false;
            if !leaf.in_buffer {
                let from = self.buffer.len();
                self.buffer
                    .push_str(self.text.get(leaf.start..leaf.end).unwrap_or(""));
                leaf.text.0 = from;
                leaf.in_buffer = true;
            }
            self.fold(breaks);
            let from = self.at;
            leaf.end = self.plain_line(in_flow);
            self.buffer
                .push_str(self.text.get(from..leaf.end).unwrap_or(""));
            leaf.text.1 = self.buffer.len();
        }
        leaf
    }

    /// Skips line breaks, and the white space at the start of the lines after them. Returns the
    /// number of line breaks.
    pub(super) fn skip_breaks(&mut self) -> usize {
        let mut breaks = 0;
        while self.at < self.bytes.len() && space::is_break(self.peek(0)) {
            self.skip_break();
            breaks += 1;
            if self.is_marker() {
                break;
            }
            self.skip_blanks();
        }
        breaks
    }

    /// Folds line breaks: a single break becomes a space, and `n` consecutive breaks become `n - 1`
    /// newlines.
    pub(super) fn fold(&mut self, breaks: usize) {
        if breaks == 1 {
            self.buffer.push(' ');
        }
        self.push_newlines(breaks.saturating_sub(1));
    }

    pub(super) fn push_newlines(&mut self, lines: usize) {
        self.buffer.extend(core::iter::repeat_n('\n', lines));
    }
}
