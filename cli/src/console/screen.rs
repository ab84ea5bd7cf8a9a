//! Fits text to a terminal: its width, and the characters that it can show.

use ccm_platform::environment::{COLUMNS, LANG, LC_ALL, LC_CTYPE, TERM};
use ccm_platform::stream::Stream;
use unicode_width::UnicodeWidthChar;

use super::logger::escape;

/// The width and character set of an output stream.
#[derive(Clone, Copy)]
pub(crate) struct Screen {
    /// How many columns a line may have. A file or pipe has no limit.
    pub(crate) columns: usize,
    pub(crate) is_unicode: bool,
}

impl Screen {
    /// Detects a stream's width and character set. The width is read only once, so resizing the
    /// terminal later has no effect.
    pub(crate) fn of(stream: &Stream, is_terminal: bool) -> Self {
        let given = || COLUMNS.value()?.parse().ok().filter(|given| *given > 0);
        let columns = if is_terminal {
            // Leave the last column free: some terminals start a new line as soon as the last
            // column is filled.
            stream.columns().or_else(given).unwrap_or(80).max(NARROWEST) - 1
        } else {
            usize::MAX
        };
        let locale = [LC_ALL, LC_CTYPE, LANG].iter().find_map(|it| it.value());
        let locale = locale.unwrap_or_default().to_ascii_lowercase();
        Self {
            columns,
            is_unicode: (locale.contains("utf-8") || locale.contains("utf8")) && !is_serial(),
        }
    }

    /// Replaces the characters that the screen cannot display. Newlines are preserved.
    pub(crate) fn plain(self, text: &str) -> String {
        let mut escaped = String::new();
        escape(&mut escaped, text, "\n");
        let mut plain = String::new();
        for letter in escaped.chars() {
            match letter {
                '\t' => plain.push(' '),
                // Replace bidirectional control characters, which would reorder the text that
                // follows.
                '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => plain.push('?'),
                _ if letter.is_ascii() || self.is_unicode => plain.push(letter),
                '…' => plain.push_str("..."),
                '→' => plain.push_str("->"),
                _ => plain.push('?'),
            }
        }
        plain
    }

    /// Replaces undisplayable characters and word-wraps the text, indenting continuation lines by
    /// `indent`. A word is split only if it does not fit on a continuation line, preferably after a
    /// slash or dot.
    pub(crate) fn wrap(self, text: &str, indent: usize) -> String {
        let indent = indent.min(self.columns / 2);
        let mut wrapped = String::new();
        for line in self.plain(text).lines() {
            let (mut rest, mut start) = (line, 0);
            while let Some(end) = self.end_of_line(rest, start, indent) {
                let done = rest[..end].trim_end();
                wrapped.push_str(done);
                rest = rest[end..].trim_start();
                if rest.is_empty() {
                    break;
                }
                start = indent;
                wrapped.push_str(if done.is_empty() { "" } else { "\n" });
                wrapped.push_str(&" ".repeat(start));
            }
            wrapped.push_str(rest);
            wrapped.push('\n');
        }
        wrapped
    }

    /// Returns the byte offset at which to wrap `text` when it begins at column `start`, or `None`
    /// if it fits.
    fn end_of_line(self, text: &str, start: usize, indent: usize) -> Option<usize> {
        let end = fitting(text, self.columns - start);
        if text[end..].starts_with(' ') {
            return Some(end);
        }
        if end == text.len() {
            return None;
        }
        let word = text[..end].rfind(' ').map_or(0, |at| at + 1);
        let room = &text[word..word + fitting(&text[word..], self.columns - indent)];
        let after = &text[word + room.len()..];
        if word > 0 && (room.contains(' ') || after.is_empty() || after.starts_with(' ')) {
            return Some(word);
        }
        let part = |mark| text[word..end].rfind(mark).filter(|at| *at > 0);
        Some(match part('/').or_else(|| part('.')) {
            Some(at) => word + at + 1,
            None if start + width(&text[..word]) > indent => word,
            None => end,
        })
    }
}

/// Whether the terminal is one that has neither colours nor UTF-8, as on a serial console.
pub(crate) fn is_serial() -> bool {
    // Match old terminals such as `vt100`, but not the modern `vte`.
    let is_old = |name: &str| name.starts_with("vt") && !name.starts_with("vte");
    TERM.value()
        .is_some_and(|name| name == "dumb" || is_old(&name))
}

/// The number of columns that a text fills.
pub(crate) fn width(text: &str) -> usize {
    text.chars().map(|letter| letter.width().unwrap_or(1)).sum()
}

/// Returns the length in bytes of the longest prefix of `text` that fits into `columns`.
pub(crate) fn fitting(text: &str, columns: usize) -> usize {
    let mut used = 0;
    let is_beyond = |letter: char| {
        used += letter.width().unwrap_or(1);
        used > columns
    };
    text.find(is_beyond).unwrap_or(text.len())
}

/// The minimum line width, used even if the terminal reports fewer columns.
const NARROWEST: usize = 20;

#[cfg(test)]
mod tests {
    use super::*;

    const NARROW: Screen = Screen {
        columns: 12,
        is_unicode: true,
    };

    #[test]
    fn a_line_is_broken_between_words() {
        assert_eq!(
            NARROW.wrap("one two three four", 2),
            "one two\n  three four\n"
        );
        assert_eq!(NARROW.wrap("one two five six", 2), "one two five\n  six\n");
        assert_eq!(NARROW.wrap("日本語 日本語", 2), "日本語\n  日本語\n");
    }

    #[test]
    fn a_long_word_is_broken_after_a_slash_and_keeps_the_indentation() {
        assert_eq!(NARROW.wrap("a /etc/passwd", 4), "a /etc/\n    passwd\n");
        assert_eq!(NARROW.wrap("    /etc/passwd", 4), "    /etc/\n    passwd\n");
        assert_eq!(NARROW.wrap("ok abcdefghijk", 4), "ok abcdefghi\n    jk\n");
        assert_eq!(
            NARROW.wrap("one two /etc/ssh", 4),
            "one two\n    /etc/ssh\n"
        );
        assert_eq!(NARROW.wrap("/etc/ssh/config", 2), "/etc/ssh/\n  config\n");
        assert_eq!(NARROW.wrap("abcdefghijklmn", 2), "abcdefghijkl\n  mn\n");
    }

    #[test]
    fn a_screen_without_utf8_gets_ascii() {
        let screen = Screen {
            is_unicode: false,
            ..NARROW
        };
        assert_eq!(screen.plain("ä → b…\t\x1b"), "? -> b... \\u{1b}");
    }
}
