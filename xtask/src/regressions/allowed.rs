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
        name: "second turn",
        reason: "a subscriber is refreshed for a late change in the same run",
        covers: |found| warns_of_late_change(last(found.old)) && is_refreshed_again(found),
        diverges: true,
    },
    Rule {
        name: "late change",
        reason: "so no warning says that its refresh waits",
        covers: |found| {
            let is_refreshed = |key: &String| is_refreshed_again(&Difference { key, ..*found });
            is_late_warning(found.key)
                && found.values().1.is_empty()
                && last(found.new).results.keys().any(is_refreshed)
        },
        diverges: false,
    },
];

fn is_refreshed_again(found: &Difference<'_>) -> bool {
    let (was, is) = found.values();
    found.key.starts_with("mark refresh-") && is.len() > was.len()
}

fn warns_of_late_change(run: &Run) -> bool {
    run.results.keys().any(|key| is_late_warning(key))
}

fn is_late_warning(key: &str) -> bool {
    key.contains("the next run does the refresh") || key.contains("waits for the next run")
}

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

fn last(runs: &[Run]) -> &Run {
    &runs[runs.len() - 1]
}
