//! Changing one line of a text.

use alloc::vec::Vec;

use crate::text::pattern::Pattern;

/// A change of one line.
pub(super) struct Edit<'a> {
    /// The text of the line. Only a removal by pattern has none.
    pub(super) line: Option<&'a str>,
    /// Finds the lines to replace or remove.
    pub(super) pattern: Option<&'a Pattern>,
    /// Whether the line is set, not removed.
    pub(super) is_present: bool,
    /// Whether all matching lines are replaced, not only the first.
    pub(super) all: bool,
    /// Where a new line goes.
    pub(super) place: Insertion<'a>,
}

/// Where a new line goes.
pub(super) enum Insertion<'a> {
    Start,
    End,
    /// After the last line that matches, else at the end.
    After(&'a Pattern),
    /// Before the first line that matches, else at the end.
    Before(&'a Pattern),
}

impl Edit<'_> {
    /// The changed text; `None` if it is right.
    pub(super) fn apply(&self, text: &[u8]) -> Option<Vec<u8>> {
        let lines: Vec<&[u8]> = text.split_inclusive(|byte| *byte == b'\n').collect();
        let changed = if self.is_present {
            self.set(&lines)
        } else {
            let kept = lines.iter().filter(|line| !self.is_unwanted(line));
            kept.copied().collect::<Vec<_>>().concat()
        };
        (changed != text).then_some(changed)
    }

    fn is_unwanted(&self, line: &[u8]) -> bool {
        let text = content(line);
        let is_it = self.line.is_some_and(|line| text == line.as_bytes());
        is_it || self.pattern.is_some_and(|pattern| matches(pattern, line))
    }

    fn set(&self, lines: &[&[u8]]) -> Vec<u8> {
        let wanted = self.line.unwrap_or_default().as_bytes();
        let is_there = lines.iter().any(|line| content(line) == wanted);
        let is_match = |line: &&[u8]| self.pattern.is_some_and(|pattern| matches(pattern, line));
        // If the new line does not match itself, the next run could replace one more line.
        let mut before_match = lines.iter().take_while(|line| !is_match(line));
        let is_first = before_match.any(|line| content(line) == wanted);
        let is_done = is_first && !self.all && !is_match(&wanted);
        let found = lines.iter().filter(|line| is_match(line)).count();
        if is_done || found == 0 && is_there {
            return lines.concat();
        }
        if found == 0 {
            return self.insert(lines, wanted);
        }
        let mut left = if self.all { found } else { 1 };
        let mut text = Vec::new();
        for line in lines {
            if left > 0 && is_match(line) {
                left -= 1;
                text.extend_from_slice(wanted);
                text.extend_from_slice(&line[content(line).len()..]);
            } else {
                text.extend_from_slice(line);
            }
        }
        text
    }

    fn insert(&self, lines: &[&[u8]], wanted: &[u8]) -> Vec<u8> {
        let at = match self.place {
            Insertion::Start => Some(0),
            Insertion::End => None,
            Insertion::After(pattern) => lines
                .iter()
                .rposition(|line| matches(pattern, line))
                .map(|last| last + 1),
            Insertion::Before(pattern) => lines.iter().position(|line| matches(pattern, line)),
        };
        // A new line ends like the others.
        let end: &[u8] = match lines.first() {
            Some(first) if first.ends_with(b"\r\n") => b"\r\n",
            _ => b"\n",
        };
        let (before, after) = lines.split_at(at.unwrap_or(lines.len()));
        let mut text = before.concat();
        if text.last().is_some_and(|last| *last != b'\n') {
            text.extend_from_slice(end);
        }
        text.extend_from_slice(wanted);
        text.extend_from_slice(end);
        text.extend_from_slice(&after.concat());
        text
    }
}

/// A line without its end.
fn content(line: &[u8]) -> &[u8] {
    let line = line.strip_suffix(b"\n").unwrap_or(line);
    line.strip_suffix(b"\r").unwrap_or(line)
}

fn matches(pattern: &Pattern, line: &[u8]) -> bool {
    pattern.is_match(&alloc::string::String::from_utf8_lossy(content(line)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PORTS: &str = "#Port 22\nHost a\nPort 2222\n";

    fn edit(line: &'static str) -> Edit<'static> {
        Edit {
            line: Some(line),
            pattern: None,
            is_present: true,
            all: false,
            place: Insertion::End,
        }
    }

    /// Applies a change twice; the second time there must be nothing to do.
    fn changed(edit: &Edit<'_>, text: &str) -> String {
        let after = edit.apply(text.as_bytes());
        let after = after.unwrap_or_else(|| text.into());
        assert_eq!(
            edit.apply(&after),
            None,
            "{:?}",
            String::from_utf8_lossy(&after)
        );
        String::from_utf8(after).unwrap()
    }

    use alloc::string::String;

    #[test]
    fn the_first_match_is_replaced_or_all_are() {
        let pattern = Pattern::new("^#?Port ").unwrap();
        let mut port = Edit {
            pattern: Some(&pattern),
            ..edit("Port 7")
        };
        assert_eq!(changed(&port, PORTS), "Port 7\nHost a\nPort 2222\n");
        port.all = true;
        assert_eq!(changed(&port, PORTS), "Port 7\nHost a\nPort 7\n");
        assert_eq!(changed(&port, "Host a"), "Host a\nPort 7\n");
    }

    #[test]
    fn a_replacement_that_does_not_match_replaces_one_line_only() {
        let pattern = Pattern::new("^#").unwrap();
        let on = Edit {
            pattern: Some(&pattern),
            ..edit("on")
        };
        assert_eq!(changed(&on, "#a\n#b\n"), "on\n#b\n");
        assert_eq!(changed(&on, "#a\non\n"), "on\non\n");
    }

    #[test]
    fn a_new_line_goes_where_it_is_wanted_and_ends_like_the_others() {
        let host = Pattern::new("^Host").unwrap();
        let put = |place| changed(&Edit { place, ..edit("x") }, PORTS);
        assert_eq!(put(Insertion::Start), "x\n#Port 22\nHost a\nPort 2222\n");
        assert_eq!(
            put(Insertion::After(&host)),
            "#Port 22\nHost a\nx\nPort 2222\n"
        );
        assert_eq!(
            put(Insertion::Before(&host)),
            "#Port 22\nx\nHost a\nPort 2222\n"
        );
        assert_eq!(changed(&edit("x"), "a\r\nb"), "a\r\nb\r\nx\r\n");
        assert_eq!(changed(&edit("b"), "a\r\nb"), "a\r\nb");
    }

    #[test]
    fn all_lines_that_are_unwanted_go() {
        let gone = Edit {
            is_present: false,
            ..edit("a")
        };
        assert_eq!(changed(&gone, "a\nb\na\n"), "b\n");
    }
}
