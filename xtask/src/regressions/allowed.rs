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
        name: "own role",
        reason: "the warning about a missing fact `role` no longer suggests `virtualizationRole`",
        covers: drops_suggestion,
        diverges: false,
    },
    Rule {
        name: "advice",
        reason: "three warnings no longer give advice that breaks a right manifest",
        covers: corrects_advice,
        diverges: false,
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

/// The new run gives the same warning just as often, without the suggestion.
fn drops_suggestion(found: &Difference<'_>) -> bool {
    let suggestion = "did you mean Facts.host.info.virtualizationRole? ";
    let shorter = found.key.replace(suggestion, "");
    shorter != found.key && last(found.new).get(&shorter) == found.values().0
}

/// The new run gives the same warning just as often, with the corrected advice.
fn corrects_advice(found: &Difference<'_>) -> bool {
    ADVICE.iter().any(|(old, new)| {
        let corrected = found.key.replace(old, new);
        corrected != found.key && last(found.new).get(&corrected) == found.values().0
    })
}

/// The old and the new words.
const ADVICE: [(&str, &str); 3] = [
    (
        "give it a default in a file of `shared_data`",
        "list a machine's manifest last in its own `shared_data`",
    ),
    (
        "before the comparison",
        "before the comparison if it counts as empty, or else give it another default",
    ),
    (
        "write that, or find another fact with `ccm facts host.info`",
        "compare kernelArch, which has your word",
    ),
];

fn last(runs: &[Run]) -> &Run {
    &runs[runs.len() - 1]
}
