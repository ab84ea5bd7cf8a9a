//! The intended differences from the last release. Empty [`ALLOWED`] after each release.
//!
//! A rule demands the direction of a difference and evidence of its cause, so that the opposite
//! change, or the same change elsewhere, still fails.

use super::machine::Run;

pub struct Rule {
    pub name: &'static str,
    pub reason: &'static str,
    pub covers: fn(&Difference<'_>) -> bool,
    /// Whether later runs start from different machines, and cannot be compared.
    pub diverges: bool,
}

pub const ALLOWED: &[Rule] = &[
    Rule {
        name: "late change",
        reason: "the warning about a late change says that the next run does the refresh",
        covers: rewords_late_change,
        diverges: false,
    },
    Rule {
        name: "pending refresh",
        reason: "the run after that warning does the refresh",
        covers: refreshes_late,
        diverges: false,
    },
    Rule {
        name: "literal tag",
        reason: "`!unsafe` makes a value literal, and needs no warning",
        covers: |found| found.key.contains("!unsafe does not keep") && found.values().1.is_empty(),
        diverges: false,
    },
    Rule {
        name: "postponed refresh",
        reason: "a subscriber waits for a file that could not be written",
        covers: postpones_refresh,
        diverges: true,
    },
    Rule {
        name: "private path",
        reason: "a new file with a secret is closed, and a copy opens no private path",
        covers: keeps_closed,
        diverges: true,
    },
    Rule {
        name: "opened path",
        reason: "so no copy warns that it opens a path",
        covers: |found| found.key.contains("the copy opens") && found.values().1.is_empty(),
        diverges: false,
    },
    Rule {
        name: "ignored file",
        reason: "a copy of a path that .ccmignore lists fails, and no longer warns",
        covers: refuses_ignored_file,
        diverges: true,
    },
];

/// A key of [`Run::results`] that differs in the last of these runs.
pub struct Difference<'a> {
    pub key: &'a str,
    pub old: &'a [Run],
    pub new: &'a [Run],
}

impl Difference<'_> {
    /// The old and the new value.
    pub fn values(&self) -> (&[String], &[String]) {
        (last(self.old).get(self.key), last(self.new).get(self.key))
    }
}

/// The new run warns of a late change too, or has caught up with it.
fn rewords_late_change(found: &Difference<'_>) -> bool {
    found
        .key
        .contains("since a wildcard follows only earlier resources")
        && found.new.iter().any(leaves_refresh)
}

/// A command runs more often, after an earlier run has left a refresh.
fn refreshes_late(found: &Difference<'_>) -> bool {
    let ((was, is), earlier) = (found.values(), &found.new[..found.new.len() - 1]);
    found.key.starts_with("mark refresh-")
        && is.len() > was.len()
        && earlier.iter().any(leaves_refresh)
}

/// A command runs or warns less often, in a run that postpones a refresh.
fn postpones_refresh(found: &Difference<'_>) -> bool {
    let (was, is) = found.values();
    (found.key.starts_with("mark refresh-") || found.key.contains("would be rerun"))
        && is.len() < was.len()
        && last(found.new).messages.contains("is postponed until")
}

/// A path has the same content, but only its owner has any rights.
fn keeps_closed(found: &Difference<'_>) -> bool {
    let ([old, old_content @ ..], [new, content @ ..]) = found.values() else {
        return false;
    };
    found.key.starts_with('/')
        && old_content == content
        && old.get(10..) == new.get(10..)
        && new.get(4..10) == Some("------")
}

/// The run fails where the old one has warned of an ignored path.
fn refuses_ignored_file(found: &Difference<'_>) -> bool {
    last(found.new).get("exit") == ["4"]
        && last(found.old).messages.contains("which .ccmignore lists")
}

fn leaves_refresh(run: &Run) -> bool {
    run.messages.contains("the next run does the refresh")
}

fn last(runs: &[Run]) -> &Run {
    &runs[runs.len() - 1]
}
