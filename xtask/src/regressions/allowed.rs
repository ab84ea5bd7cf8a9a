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

pub const ALLOWED: &[Rule] = &[];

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
