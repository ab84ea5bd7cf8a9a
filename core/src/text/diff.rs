//! Unified diffs of two texts.
//!
//! `similar` finds the common lines with Myers' algorithm. It bounds its search, so the diff of very
//! different texts may not be the shortest.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::convert::Infallible;
use core::ops::Range;

use similar::algorithms::{DiffHook, myers};

use super::bytes;

/// The number of unchanged lines shown before and after a change.
const CONTEXT: usize = 3;
/// Maximum number of lines that are returned.
const LINES: usize = 400;
/// Maximum number of lines that are compared at once, which bounds the recursion of `similar`.
const WINDOW: usize = 10_000;

/// The number of lines around a change that make a good [`Excerpt`].
pub(crate) const MARGIN: usize = 7;

/// Whole lines of a file before and after a change, with at least [`CONTEXT`] equal lines above it
/// unless the file starts there.
pub(crate) struct Excerpt {
    pub(crate) old: Vec<u8>,
    pub(crate) new: Vec<u8>,
    pub(crate) lines_above: usize,
    /// Whether the file ends here.
    pub(crate) is_last: bool,
}

/// The numbers of removed lines, and of the lines that are added in their place.
type Change = [Range<usize>; 2];

/// Compares two texts line by line. Empty if they are equal.
#[must_use]
pub fn unified(old: &str, new: &str) -> String {
    unified_part(old, new, 0, true).unwrap_or_default()
}

/// As [`unified`], for the texts of an [`Excerpt`]. `None` if the lines below it could change the
/// result.
pub(crate) fn unified_part(
    old: &str,
    new: &str,
    lines_above: usize,
    is_last: bool,
) -> Option<String> {
    let [old, new] = [old, new].map(|text| {
        let mut lines = Vec::with_capacity(bytes::count(text.as_bytes(), b'\n') + 1);
        lines.extend(text.split_inclusive('\n'));
        lines
    });
    let changes = changes(&old, &new);
    if !is_last
        && changes
            .last()
            .is_some_and(|[it, _]| it.end + CONTEXT > old.len())
    {
        return None;
    }
    let (mut text, mut written) = (String::new(), 0);
    for hunk in changes.chunk_by(|[one, _], [next, _]| next.start - one.end <= 2 * CONTEXT) {
        let (first, last) = (hunk.first()?, hunk.last()?);
        let (above, below) = (
            first[0].start.min(CONTEXT),
            (old.len() - last[0].end).min(CONTEXT),
        );
        let range = |side: usize| {
            let (start, end) = (first[side].start - above, last[side].end + below);
            // An empty range has the number of the line before it.
            format!(
                "{},{}",
                lines_above + start + usize::from(end > start),
                end - start
            )
        };
        text += &format!("@@ -{} +{} @@\n", range(0), range(1));
        let (mut runs, mut at) = (Vec::new(), first[0].start - above);
        for [removed, added] in hunk {
            runs.extend([
                (' ', &old[at..removed.start]),
                ('-', &old[removed.clone()]),
                ('+', &new[added.clone()]),
            ]);
            at = removed.end;
        }
        runs.push((' ', &old[at..at + below]));
        for (mark, lines) in runs {
            for line in lines {
                if written == LINES {
                    let changed: usize = changes.iter().flatten().map(Range::len).sum();
                    return Some(text + &format!("... {changed} changed lines in all\n"));
                }
                written += 1;
                text.push(mark);
                text.push_str(line);
                if !line.ends_with('\n') {
                    text.push_str("\n\\ No newline at end of file\n");
                }
            }
        }
    }
    Some(text)
}

/// The lines between the common ones.
fn changes(old: &[&str], new: &[&str]) -> Vec<Change> {
    let (mut changes, mut old_end, mut new_end) = (Vec::new(), 0, 0);
    for (old_start, new_start, length) in common_runs(old, new) {
        if (old_start, new_start) != (old_end, new_end) {
            changes.push([old_end..old_start, new_end..new_start]);
        }
        (old_end, new_end) = (old_start + length, new_start + length);
    }
    changes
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
    fn a_part_gives_the_diff_of_the_whole_or_none() {
        let (old, new) = (
            "1\n2\n3\n4\nx\nx\nx\n8\n9\n10\n",
            "1\n2\n3\n4\nx\nx\nx\nx\n8\n9\n10\n",
        );
        let rest = "11\n12\n";
        let whole = unified(&format!("0\n{old}{rest}"), &format!("0\n{new}{rest}"));
        assert_eq!(unified_part(old, new, 1, false), Some(whole));
        assert_eq!(unified_part(&old[..16], &new[..18], 1, false), None);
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
