//! Unified diffs of two texts.
//!
//! `similar` finds the common lines with Myers' algorithm. It bounds its search, so the diff of very
//! different texts may not be the shortest.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::convert::Infallible;

use similar::algorithms::{DiffHook, myers};

use crate::collect::{CollectSmall, ExtendSmall};

/// The number of unchanged lines shown before and after a change.
const CONTEXT: usize = 3;
/// Maximum number of lines that are returned.
const LINES: usize = 400;
/// Maximum number of lines that are compared at once, which bounds the recursion of `similar`.
const WINDOW: usize = 10_000;

/// A line of the diff, with its prefix: `+`, `-` or a space.
type Marked<'a> = (char, &'a str);

/// Compares two texts line by line. Empty if they are equal.
#[must_use]
pub fn unified(old: &str, new: &str) -> String {
    let (old, new): (Vec<&str>, Vec<&str>) = (
        old.split_inclusive('\n').collect_small(),
        new.split_inclusive('\n').collect_small(),
    );
    let lines = compare(&old, &new);
    let mut text = String::new();
    let mut written = 0;
    for (start, end) in hunks(&lines) {
        text.push_str(&header(&lines, start, end));
        for (mark, line) in lines.get(start..end).unwrap_or_default() {
            if written == LINES {
                let changed = lines.iter().filter(|(mark, _)| *mark != ' ');
                text.push_str(&format!("... {} changed lines in all\n", changed.count()));
                return text;
            }
            written += 1;
            text.push(*mark);
            text.push_str(line);
            if !line.ends_with('\n') {
                text.push_str("\n\\ No newline at end of file\n");
            }
        }
    }
    text
}

/// Formats a hunk header such as `@@ -1,3 +1,4 @@`.
fn header(lines: &[Marked<'_>], start: usize, end: usize) -> String {
    let count = |from: usize, to: usize, mark: char| {
        let lines = lines.get(from..to).unwrap_or_default();
        lines.iter().filter(|(other, _)| *other != mark).count()
    };
    let range = |mark| {
        let (before, length) = (count(0, start, mark), count(start, end, mark));
        // An empty range has the number of the line before it.
        format!("{},{length}", before + usize::from(length > 0))
    };
    format!("@@ -{} +{} @@\n", range('+'), range('-'))
}

/// The index ranges of the hunks in `lines`: each change with its context, merged where they touch.
fn hunks(lines: &[Marked<'_>]) -> Vec<(usize, usize)> {
    let mut hunks: Vec<(usize, usize)> = Vec::new();
    for (at, (mark, _)) in lines.iter().enumerate() {
        if *mark == ' ' {
            continue;
        }
        let end = (at + 1 + CONTEXT).min(lines.len());
        match hunks.last_mut() {
            Some(last) if at.saturating_sub(CONTEXT) <= last.1 => last.1 = end,
            _ => hunks.push((at.saturating_sub(CONTEXT), end)),
        }
    }
    hunks
}

/// Marks all lines. Between common lines, the removed lines come before the added lines.
fn compare<'a>(old: &[&'a str], new: &[&'a str]) -> Vec<Marked<'a>> {
    let mut lines = Vec::new();
    let mut mark = |mark, run: &[&'a str]| lines.extend_small(run.iter().map(|line| (mark, *line)));
    let (mut old_end, mut new_end) = (0, 0);
    for (old_start, new_start, length) in common_runs(old, new) {
        mark('-', &old[old_end..old_start]);
        mark('+', &new[new_end..new_start]);
        (old_end, new_end) = (old_start + length, new_start + length);
        mark(' ', &old[old_start..old_end]);
    }
    lines
}

/// Finds the common lines. The last run ends both texts, and may be empty.
fn common_runs(old: &[&str], new: &[&str]) -> Vec<(usize, usize, usize)> {
    let is_same = |(old, new): &(&&str, &&str)| old == new;
    let prefix = old.iter().zip(new).take_while(is_same).count();
    let backwards = old[prefix..].iter().rev().zip(new[prefix..].iter().rev());
    let suffix = backwards.take_while(is_same).count();
    let (old_end, new_end) = (old.len() - suffix, new.len() - suffix);
    let mut runs = CommonRuns([(0, 0, prefix)].into());
    let (mut old_at, mut new_at) = (prefix, prefix);
    while old_at < old_end && new_at < new_end {
        let ends = (old_end.min(old_at + WINDOW), new_end.min(new_at + WINDOW));
        let Ok(()) = myers::diff(&mut runs, old, old_at..ends.0, new, new_at..ends.1);
        // The lines after the last run may have their partners in the next window.
        let after_run = runs
            .0
            .last()
            .map(|(old, new, length)| (old + length, new + length));
        let is_progress = |(old, new): &(usize, usize)| old + new > old_at + new_at + WINDOW / 2;
        (old_at, new_at) = after_run.filter(is_progress).unwrap_or(ends);
    }
    runs.0.push((old_end, new_end, suffix));
    runs.0
}

/// The runs of common lines: their starts in the old and the new text, and their lengths.
struct CommonRuns(Vec<(usize, usize, usize)>);

impl DiffHook for CommonRuns {
    type Error = Infallible;

    fn equal(&mut self, old: usize, new: usize, length: usize) -> Result<(), Infallible> {
        self.0.push((old, new, length));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_changed_line_has_three_lines_around_it() {
        let old = "1\n2\n3\n4\n5\n6\n7\n8\n9\n";
        let new = old.replace('5', "x");
        assert_eq!(
            unified(old, &new),
            "@@ -2,7 +2,7 @@\n 2\n 3\n 4\n-5\n+x\n 6\n 7\n 8\n"
        );
        assert_eq!(unified(old, old), "");
    }

    #[test]
    fn distant_changes_have_parts_of_their_own() {
        let old: String = (1..40).map(|line| format!("{line}\n")).collect();
        let new = old.replace("\n5\n", "\n").replace("\n30\n", "\n30\n30a\n");
        let diff = unified(&old, &new);
        assert_eq!(diff.matches("@@ -").count(), 2);
        assert!(
            diff.contains("@@ -2,7 +2,6 @@\n") && diff.contains("+30a\n"),
            "{diff}"
        );
    }

    #[test]
    fn a_missing_newline_and_an_empty_side_are_marked() {
        assert_eq!(
            unified("", "a"),
            "@@ -0,0 +1,1 @@\n+a\n\\ No newline at end of file\n"
        );
        assert_eq!(unified("a\n", ""), "@@ -1,1 +0,0 @@\n-a\n");
    }

    #[test]
    fn changes_in_several_windows_mark_no_other_line() {
        let old: String = (0..3 * WINDOW).map(|line| format!("{line}\n")).collect();
        let new = old.replace("\n5\n", "\n").replace("\n29000\n", "\nx\n");
        let diff = unified(&old, &new);
        let marked: Vec<&str> = diff
            .lines()
            .filter(|line| line.starts_with(['-', '+']))
            .collect();
        assert_eq!(marked, ["-5", "-29000", "+x"]);
    }

    #[test]
    fn a_long_diff_is_cut() {
        let old: String = (0..5_000).map(|line| format!("{line}\n")).collect();
        let diff = unified(&old, "");
        assert!(diff.lines().count() < 410 && diff.ends_with("changed lines in all\n"));
    }

    #[test]
    fn a_cut_diff_counts_the_changes_of_all_hunks() {
        let old: String = (0..480).map(|line| format!("{line}\n")).collect();
        let diff = unified(&old, &old.replace("5\n", "5 \nnew\n"));
        assert!(diff.ends_with("... 144 changed lines in all\n"), "{diff}");
    }
}
