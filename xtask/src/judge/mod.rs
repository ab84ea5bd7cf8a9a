//! `cargo xtask judge`: gives generated inputs to the parsers and languages of the last release
//! and of this tree, and compares the answers.
//!
//! To add a subject, write its grammar in `tests/judge/grammars`, its operations in
//! `tests/judge/probe.rs`, and a row in [`inputs::SUBJECTS`].

mod allowed;
mod grammar;
mod inputs;
mod probe;

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use anyhow::{Context, Result, ensure};

use self::allowed::{Case, Verdict};
use self::inputs::{Input, Piece, SUBJECTS, Subject};
use self::probe::Probe;
use crate::Outcome;
use crate::support::{flags, passed};

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    #[argh(option, default = "100_000")]
    inputs: usize,
    #[argh(option, default = "0")]
    seed: u64,
    /// print the answers of the last release to the lines of the standard input
    #[argh(switch)]
    ask: bool,
}

pub fn run(flags: Flags) -> Outcome {
    let subjects = flags::choose(SUBJECTS, |subject| subject.name, &flags.only)?;
    ensure!(flags.inputs > 0, "--inputs must be at least 1");
    let old = Probe::old()?;
    if flags.ask {
        return ask(&old);
    }
    let judge = Judge {
        old,
        new: Probe::current()?,
    };
    let mut failed = Vec::new();
    for subject in subjects {
        if let Err(reason) = judge.compare(subject, &flags) {
            println!("{} FAILED: {reason:#}", subject.name);
            failed.push(subject.name);
        }
    }
    ensure!(failed.is_empty(), "failed: {}", failed.join(", "));
    Ok(())
}

fn ask(probe: &Probe) -> Outcome {
    let inputs = serde_json::Deserializer::from_reader(io::stdin()).into_iter();
    let inputs: Result<Vec<Input>, _> = inputs.collect();
    let inputs = inputs.context(r#"an input is a list of strings, such as ["expr", "1 + 2"]"#)?;
    for (input, answer) in inputs.iter().zip(probe.answers(&inputs)?) {
        println!("{}\n    {answer}", serde_json::to_string(input)?);
    }
    Ok(())
}

struct Judge {
    old: Probe,
    new: Probe,
}

impl Judge {
    fn compare(&self, subject: &Subject, flags: &Flags) -> Outcome {
        let inputs = subject.inputs(flags.inputs, flags.seed)?;
        let old = self.old.cached_answers(subject.name, &inputs)?;
        let new = self.new.answers(&inputs)?;
        let (mut valid, mut allowed, mut wrong) = (0, BTreeMap::new(), Vec::new());
        for case in cases(&inputs, &old, &new) {
            valid += usize::from(case.is_valid());
            match case.verdict() {
                Verdict::Same => {}
                Verdict::Allowed(rule) => *allowed.entry(rule).or_insert(0) += 1,
                Verdict::Wrong => wrong.push(case.input),
            }
        }
        let (name, total, differences) = (subject.name, inputs.len(), wrong.len());
        let share = 100 * valid / total;
        println!("{name}: {total} inputs, {share} % valid, {differences} differences");
        for (rule, count) in allowed {
            println!("  allowed as {rule}: {count}");
        }
        self.print_shortest(wrong)?;
        ensure!(differences == 0, "{differences} answers differ or panic");
        ensure!(share >= 50, "fewer than half of the inputs are valid");
        passed::add(1);
        Ok(())
    }

    fn print_shortest(&self, mut wrong: Vec<&Input>) -> Outcome {
        wrong.sort_by_cached_key(|input| input.concat().len());
        let shrunk = wrong
            .into_iter()
            .take(SHOWN)
            .map(|input| self.shrink(input));
        let inputs = Vec::from_iter(shrunk.collect::<Result<BTreeSet<_>>>()?);
        let (old, new) = (self.old.answers(&inputs)?, self.new.answers(&inputs)?);
        for Case { input, old, new } in cases(&inputs, &old, &new) {
            let input = serde_json::to_string(input)?;
            println!("  {input}\n    released: {old:.2000}\n    today:    {new:.2000}");
        }
        Ok(())
    }

    /// Removes ever smaller pieces from an input, as long as its answers still differ.
    fn shrink(&self, input: &Input) -> Result<Input> {
        let mut input = input.clone();
        for length in [64, 16, 8, 4, 2, 1] {
            let pieces = Piece::all(&input, length);
            let copies = Vec::from_iter(pieces.iter().map(|piece| piece.remove_from(&input)));
            // From the end, so that the offsets of the other pieces stay valid.
            for (piece, is_wrong) in pieces.iter().zip(self.are_wrong(&copies)?).rev() {
                let shorter = [piece.remove_from(&input)];
                if is_wrong && self.are_wrong(&shorter)? == [true] {
                    [input] = shorter;
                }
            }
        }
        Ok(input)
    }

    fn are_wrong(&self, inputs: &[Input]) -> Result<Vec<bool>> {
        let (old, new) = (self.old.answers(inputs)?, self.new.answers(inputs)?);
        let verdicts = cases(inputs, &old, &new).map(|case| case.verdict());
        Ok(verdicts.map(|verdict| verdict == Verdict::Wrong).collect())
    }
}

fn cases<'a>(
    inputs: &'a [Input],
    old: &'a [String],
    new: &'a [String],
) -> impl Iterator<Item = Case<'a>> {
    let rows = inputs.iter().zip(old).zip(new);
    rows.map(|((input, old), new)| Case { input, old, new })
}

/// The maximum number of differences that are printed for a subject.
const SHOWN: usize = 5;
