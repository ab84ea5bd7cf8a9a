//! Finds separators outside of brackets and strings, in paths and in JSON text.

use super::text::string_end;

/// The brackets that hide a separator. They are only counted: any closing one matches any opening
/// one. Strings also hide a separator, and so does `\` in a path.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Nesting {
    /// All brackets, in JSON text.
    Json,
    /// All brackets, in a path.
    Multipath,
    /// Round and square brackets.
    Query,
}

impl Nesting {
    /// Splits a text before the first separator that is not hidden, or else at its end.
    pub(super) fn split(self, text: &str, separator: impl Fn(u8) -> bool) -> (&str, &str) {
        cut(text, self.find(text.as_bytes(), 0, separator))
    }

    /// Splits a text that starts with a bracket into the content of the brackets and the text after
    /// them. Returns `None` if the bracket is not closed.
    pub(super) fn enclosed(self, text: &str) -> Option<(&str, &str)> {
        let end = self.end(text.as_bytes(), 0)?;
        text.get(1..end - 1).zip(text.get(end..))
    }

    /// The offset after the bracket that closes the one at `start`.
    pub(super) fn end(self, bytes: &[u8], start: usize) -> Option<usize> {
        let closes = |byte| matches!(byte, b')' | b']' | b'}') && self.counts(byte);
        Some(self.find(bytes, start + 1, closes)? + 1)
    }

    fn find(self, bytes: &[u8], mut at: usize, wanted: impl Fn(u8) -> bool) -> Option<usize> {
        let mut depth = 0_usize;
        loop {
            let byte = *bytes.get(at)?;
            match byte {
                _ if depth == 0 && wanted(byte) => return Some(at),
                b'"' => at = string_end(bytes, at)? - 1,
                b'\\' if self != Self::Json => at += 1,
                b'(' | b'[' | b'{' if self.counts(byte) => depth += 1,
                b')' | b']' | b'}' if self.counts(byte) => depth = depth.saturating_sub(1),
                _ => {}
            }
            at += 1;
        }
    }

    fn counts(self, bracket: u8) -> bool {
        match self {
            Self::Json | Self::Multipath => true,
            Self::Query => !matches!(bracket, b'{' | b'}'),
        }
    }
}

/// Splits a text at an offset, or at its end if there is no offset.
pub(super) fn cut(text: &str, offset: Option<usize>) -> (&str, &str) {
    let parts = offset.and_then(|offset| text.split_at_checked(offset));
    parts.unwrap_or((text, ""))
}
