//! The output of a program, as it is quoted in an error.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

/// Makes output readable. Keeps only the last version of a line that was overwritten with carriage
/// returns, as by a progress bar, and collapses repeated lines into one with a count.
#[must_use]
pub fn condensed(output: &str) -> String {
    let mut lines: Vec<(&str, usize)> = Vec::new();
    for line in output.trim().lines() {
        let line = line.trim_end();
        let line = line.rsplit('\r').next().unwrap_or(line);
        match lines.last_mut() {
            Some((last, count)) if *last == line => *count += 1,
            _ => lines.push((line, 1)),
        }
    }
    let lines = lines.into_iter().map(|(line, count)| match count {
        1 => line.into(),
        _ if line.is_empty() => String::new(),
        _ => format!("{line} ({count} times)"),
    });
    lines.collect::<Vec<String>>().join("\n")
}

/// Cuts the middle out of each long line. Redact the text first, since a cut secret is not found.
pub(crate) fn shortened(text: &str) -> String {
    let mut shown = String::new();
    for line in text.split_inclusive('\n') {
        let mut letters = line.char_indices();
        match (letters.nth(HALF_LINE), letters.nth_back(HALF_LINE)) {
            (Some((from, _)), Some((to, _))) => shown.extend([&line[..from], "…", &line[to..]]),
            _ => shown.push_str(line),
        }
    }
    shown
}

/// How many characters stay at each end of a long line.
const HALF_LINE: usize = 300;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_line_is_shown_once() {
        let output =
            "Reading…\nWaiting for a lock\nWaiting for a lock\nWaiting for a lock\nE: given up\n";
        assert_eq!(
            condensed(output),
            "Reading…\nWaiting for a lock (3 times)\nE: given up"
        );
        assert_eq!(condensed("a\n\n\n\nb"), "a\n\nb");
    }

    #[test]
    fn of_a_progress_bar_the_last_state_stays() {
        assert_eq!(condensed("10 %\r50 %\r100 %\r\ndone\r\n"), "100 %\ndone");
    }
}
