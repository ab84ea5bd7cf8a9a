//! The subjects and their inputs: sentences of a grammar, and mutations of those and of vectors.

use std::fs;
use std::ops::Range;

use anyhow::{Context, Result};
use indexmap::IndexSet;
use serde_json::Value as Json;

use super::grammar::Grammar;
use crate::dice::Dice;
use crate::support::shell;

/// An operation of the probe, followed by its arguments.
pub type Input = Vec<String>;

pub struct Subject {
    /// Also the name of its grammar.
    pub name: &'static str,
    vectors: Option<Vectors>,
}

/// The vectors that a subject mutates.
struct Vectors {
    file: &'static str,
    /// Only lines with one of these texts are used.
    markers: &'static [&'static str],
    operation: &'static str,
    /// The members that become the arguments.
    members: &'static [&'static str],
}

#[rustfmt::skip]
pub const SUBJECTS: &[Subject] = &[
    Subject { name: "expr", vectors: Some(Vectors {
        file: "expr", markers: &[r#""env":"std""#], operation: "expr", members: &["expr"] }) },
    Subject { name: "jet", vectors: Some(Vectors {
        file: "jet", markers: &[""], operation: "jet", members: &["template"] }) },
    Subject { name: "gotmpl", vectors: Some(Vectors {
        file: "text_template", markers: &[""], operation: "gotmpl", members: &["template"] }) },
    Subject { name: "printf", vectors: Some(Vectors {
        file: "text_template", markers: &["printf"], operation: "gotmpl", members: &["template"] }) },
    Subject { name: "times", vectors: Some(Vectors {
        file: "expr", markers: &["date(", "duration("], operation: "expr", members: &["expr"] }) },
    Subject { name: "lookups", vectors: Some(Vectors {
        file: "gjson", markers: &[""], operation: "gjson", members: &["path", "json"] }) },
    Subject { name: "scalars", vectors: Some(Vectors {
        file: "yaml", markers: &[" |", " >"], operation: "yaml", members: &["yaml"] }) },
    Subject { name: "versions", vectors: None },
];

impl Subject {
    /// Generates `count` different inputs.
    pub fn inputs(&self, count: usize, seed: u64) -> Result<Vec<Input>> {
        let grammar = self.grammar()?;
        let vectors = self
            .vectors
            .as_ref()
            .map_or(Ok(Vec::new()), Vectors::read)?;
        let (dice, mut inputs) = (&mut Dice(seed), IndexSet::new());
        while inputs.len() < count {
            inputs.insert(match dice.roll(16) {
                0 | 1 if !vectors.is_empty() => {
                    let vector = vectors[dice.roll(vectors.len())].clone();
                    mutated(vector, &grammar, dice)
                }
                2 => mutated(grammar.generate(dice), &grammar, dice),
                _ => grammar.generate(dice),
            });
        }
        Ok(Vec::from_iter(inputs))
    }

    fn grammar(&self) -> Result<Grammar> {
        let folder = shell::root().join("tests/judge/grammars");
        let read = |name| fs::read_to_string(folder.join(name).with_extension("txt"));
        Grammar::parse(&(read("common")? + &read(self.name)?)).context("in the grammar")
    }
}

impl Vectors {
    fn read(&self) -> Result<Vec<Input>> {
        let path = shell::root().join(format!("tests/vectors/{}.jsonl", self.file));
        let mut inputs = Vec::new();
        for line in fs::read_to_string(path)?.lines() {
            if self.markers.iter().any(|marker| line.contains(marker)) {
                inputs.extend(self.input(&serde_json::from_str(line)?));
            }
        }
        Ok(inputs)
    }

    fn input(&self, vector: &Json) -> Option<Input> {
        let mut input = vec![self.operation.to_owned()];
        for member in self.members {
            let text = vector[member]
                .as_str()
                .filter(|text| text.len() <= LONGEST_VECTOR)?;
            input.push(text.to_owned());
        }
        Some(input)
    }
}

/// Makes one or two small edits in the first two arguments.
fn mutated(mut input: Input, grammar: &Grammar, dice: &mut Dice) -> Input {
    for _ in 0..dice.pick(&[1, 1, 1, 2]) {
        let argument = dice.pick(&[1, 1, 2]).min(input.len() - 1);
        let text = &mut input[argument];
        let start = boundary(text, dice.roll(text.len() + 1));
        let end = boundary(text, start + dice.pick(&[0, 0, 1, 1, 1, 2, 4]));
        let replacement = match dice.roll(6) {
            0 => String::new(),
            1 => text[start..end].repeat(2),
            2 => char::from(b' ' + dice.roll(95) as u8).to_string(),
            3 => dice
                .pick(&[" ", " ", "\n", "\t", "\r", "0", "9", "é", "\u{a0}", "\0"])
                .to_owned(),
            _ => grammar.any_terminal(dice).to_owned(),
        };
        text.replace_range(start..end, &replacement);
    }
    input
}

/// A part of one argument of an input.
pub struct Piece {
    argument: usize,
    bytes: Range<usize>,
}

impl Piece {
    /// Divides all arguments into pieces of about `length` bytes.
    pub fn all(input: &Input, length: usize) -> Vec<Self> {
        let mut pieces = Vec::new();
        for (argument, text) in input.iter().enumerate().skip(1) {
            for start in (0..text.len()).step_by(length) {
                let bytes = boundary(text, start)..boundary(text, start + length);
                pieces.push(Self { argument, bytes });
            }
        }
        pieces
    }

    pub fn remove_from(&self, input: &Input) -> Input {
        let mut copy = input.clone();
        copy[self.argument].replace_range(self.bytes.clone(), "");
        copy
    }
}

/// The first boundary of a character from `offset` on, or the end of the text.
fn boundary(text: &str, offset: usize) -> usize {
    let found = (offset..text.len()).find(|&offset| text.is_char_boundary(offset));
    found.unwrap_or(text.len())
}

/// Longer vectors test limits, and would take most of the time.
const LONGEST_VECTOR: usize = 1000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_inputs_of_each_subject_depend_on_the_seed_alone() {
        for subject in SUBJECTS {
            let grammar = subject.grammar().unwrap();
            let input = |seed| grammar.generate(&mut Dice(seed));
            assert_eq!(input(1), input(1));
            assert_ne!(input(1), input(2));
        }
    }
}
