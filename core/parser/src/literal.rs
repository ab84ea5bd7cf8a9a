//! Block scalars, which are written below `|` and `>` (YAML 1.2, section 8.1).
//!
//! Each line goes into the buffer with its line break. Folding and chomping then remove breaks
//! from the end of the buffer.

use alloc::string::String;

use super::{Events, Fault, Kind, Leaf, Reason, Style, space};

/// What happens to the line breaks at the end of a block scalar.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Chomp {
    Strip,
    Clip,
    Keep,
}

impl<'t> Events<'t> {
    /// Parses a block scalar from its indicator on. `around` is the column of the block that
    /// contains it.
    pub(super) fn literal(&mut self, around: isize) -> Result<Leaf, Fault> {
        let (start, from) = (self.at, self.buffer.len());
        let style = match self.peek(0) {
            b'>' => Style::Folded,
            _ => Style::Literal,
        };
        let (chomp, wanted) = self.header(start)?;
        self.skip_break();
        let refuse = |at, reason| Err(Fault { at, reason });
        if self.bytes.get(self.line) == Some(&b'\t') {
            return refuse(self.line, Reason::Tab);
        }
        let least = usize::try_from(around + 1).unwrap_or(0);
        let margin = match wanted {
            0 => self.detected_margin().max(least),
            _ => least.saturating_sub(1) + wanted,
        };
        let start = match self.copy_lines(margin, style) {
            Some(first_text) => first_text,
            None if self.at == self.bytes.len() => start,
            // The scalar is empty, so the next line must belong to something else.
            None if self.indent < least || self.is_marker() => self.at,
            None if self.bytes.get(self.line) == Some(&b'#') => self.at,
            None => return refuse(self.at, Reason::Depth),
        };
        let length = chomp.length(self.buffer.get(from..).unwrap_or_default());
        self.buffer.truncate(from + length);
        Ok(self.leaf_of(style, start, from))
    }

    /// Copies the lines to the buffer. Returns where the first line with text begins.
    fn copy_lines(&mut self, margin: usize, style: Style) -> Option<usize> {
        let (from, mut first_text, mut after_prose) = (self.buffer.len(), None, false);
        while let Some(line) = self.block_line(margin) {
            if !line.is_empty() {
                let is_prose = style == Style::Folded && !line.starts_with([' ', '\t']);
                if is_prose && after_prose {
                    fold(&mut self.buffer);
                }
                after_prose = is_prose;
                first_text.get_or_insert(self.line + margin);
                self.buffer.push_str(line);
            }
            // The YAML test suite gives a last line of white space the break that it lacks.
            let is_white = || !line.is_empty() && line.bytes().all(space::is_blank);
            if self.at < self.bytes.len() || self.buffer.len() == from || is_white() {
                self.buffer.push('\n');
            }
            self.skip_break();
        }
        first_text
    }

    fn leaf_of(&self, style: Style, start: usize, from: usize) -> Leaf {
        let text = (from, self.buffer.len());
        Leaf {
            kind: Kind::Scalar(style),
            anchor: 0,
            start,
            end: self.at,
            text,
            in_buffer: true,
        }
    }

    /// Parses a header such as `|2-`. Returns the chomping mode and the indentation relative to the
    /// enclosing block. The indentation is 0 if the header does not specify it.
    fn header(&mut self, start: usize) -> Result<(Chomp, usize), Fault> {
        let (mut chomp, mut wanted) = (None, None);
        self.consume(1);
        loop {
            match self.peek(0) {
                b'+' if chomp.is_none() => chomp = Some(Chomp::Keep),
                b'-' if chomp.is_none() => chomp = Some(Chomp::Strip),
                digit @ b'1'..=b'9' if wanted.is_none() => wanted = Some(usize::from(digit - b'0')),
                _ => break,
            }
            self.at += 1;
        }
        if !self.skip_line() {
            return Err(Fault {
                at: start,
                reason: Reason::Header,
            });
        }
        Ok((chomp.unwrap_or(Chomp::Clip), wanted.unwrap_or(0)))
    }

    /// The widest indentation of the lines up to the first line with text.
    fn detected_margin(&self) -> usize {
        let rest = self.bytes.get(self.line..).unwrap_or_default();
        let (mut spaces, mut widest) = (0, 0);
        for &byte in rest {
            spaces = match byte {
                b' ' => spaces + 1,
                b'\n' | b'\r' => 0,
                _ => break,
            };
            widest = widest.max(spaces);
        }
        widest
    }

    /// Takes the current line without its margin and its break, if it belongs to the scalar.
    fn block_line(&mut self, margin: usize) -> Option<&'t str> {
        let is_outside = self.indent < margin && !space::is_break(self.peek(0));
        if is_outside || self.line == self.bytes.len() || self.is_marker() {
            return None;
        }
        self.skip_to_break();
        self.text.get(self.line + self.indent.min(margin)..self.at)
    }
}

/// Joins two lines of prose: a single line break becomes a space, and of several, one is dropped.
fn fold(text: &mut String) {
    text.pop();
    if !text.ends_with('\n') {
        text.push(' ');
    }
}

impl Chomp {
    /// How many bytes of a scalar stay.
    fn length(self, text: &str) -> usize {
        match (self, text.trim_end_matches('\n').len()) {
            (Self::Keep, _) => text.len(),
            (Self::Clip, length @ 1..) => length + 1,
            (Self::Clip | Self::Strip, length) => length,
        }
    }
}
