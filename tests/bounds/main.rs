//! Attacks on every language: texts that could take much time or memory. The files in `attacks`
//! contain them.
//!
//! Usage: `bounds [--all] [--known] [--count] [PART OF A NAME…]`. Each attack runs alone,
//! on a thread with a stack of 256 KiB. A limit must refuse it within [`MOST_WORK`] and 16 MiB
//! above its own text. If it is evaluated, it may take [`LARGER`] times as much. `--count` counts
//! the instructions of every attack, and not only of the slow ones.
//!
//! Attacks that still exceed their limits are listed in `tests/known/bounds.txt` (`name  reason`).
//! They only run with `--known`, and fail if they are within the limits. `--all` prints every
//! attack; otherwise failures and the slowest are printed.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::print_stdout,
    missing_docs,
    unreachable_pub
)]

mod attack;
mod built;
mod expressions;
mod gotmpl;
mod hiera;
mod jet;
mod json;
mod paths;
mod patterns;
#[path = "../conformance/repeated.rs"]
mod repeated;
mod rules;
#[path = "../support/waiting.rs"]
#[allow(dead_code)]
mod waiting;
mod work;
mod yaml;

use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::Duration;

use ccm_core::error::{Kind, expr::ExprFault};
use ccm_core::span::Source;
use ccm_core::{Error, Result};
use peak_alloc::PeakAlloc;

use attack::{Expected, Language};
use work::spent;

#[global_allocator]
static BYTES: PeakAlloc = PeakAlloc;

const LANGUAGES: &[&[Language]] = &[
    expressions::LANGUAGES,
    paths::LANGUAGES,
    yaml::LANGUAGES,
    json::LANGUAGES,
    jet::LANGUAGES,
    gotmpl::LANGUAGES,
    hiera::LANGUAGES,
    built::LANGUAGES,
    rules::LANGUAGES,
    patterns::LANGUAGES,
];

/// The limits for a refusal. [`work`] defines the unit of work.
const MOST_BYTES: usize = 16 << 20;
const MOST_WORK: f64 = 8.0;

/// How many times as much an evaluation may take, because the vectors require large results.
const LARGER: u32 = 4;

const STACK: usize = 256 << 10;

struct Outcome {
    result: Result<()>,
    bytes: usize,
    time: Duration,
    /// The units of work, if they were counted.
    work: Option<f64>,
}

impl Outcome {
    /// The factor for the limits.
    fn allowance(&self) -> u32 {
        if self.result.is_ok() { LARGER } else { 1 }
    }

    /// Whether the time suggests that the work may exceed its limit.
    fn is_slow(&self) -> bool {
        self.time > work::UNIT_TIME.mul_f64(MOST_WORK) * self.allowance()
    }
}

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let flag = |name: &str| words.iter().any(|word| word == name);
    let wanted: Vec<&String> = words.iter().filter(|word| !word.starts_with('-')).collect();
    if flag(work::COUNTED) {
        let mut languages = LANGUAGES.iter().copied().flatten();
        work::serve(languages.find(|language| flag(language.name)).unwrap());
        return ExitCode::SUCCESS;
    }
    let (known, mut slowest) = (known(), Vec::new());
    let (mut passed, mut failed, mut gaps) = (0, 0, 0);
    attack::data();
    for language in LANGUAGES.iter().copied().flatten() {
        for attack in language.attacks() {
            let name = format!("{}: {}", language.name, attack.name);
            if !wanted.is_empty() && !wanted.iter().any(|part| name.contains(part.as_str())) {
                continue;
            }
            let is_known = known.contains(&name);
            if is_known && !flag("--known") {
                gaps += 1;
                continue;
            }
            let source = Source::new("attack", attack.text);
            let mut outcome = measure(language, &source, &name);
            if flag("--count") || outcome.is_slow() {
                outcome.work = work::units(language, source.text());
                if outcome.work.is_none() {
                    println!("{name}: its work is not counted, because valgrind cannot run");
                }
            }
            let verdict = judge(attack.expected, &outcome);
            let line = described(&name, &outcome);
            match &verdict {
                Ok(()) if is_known => {
                    println!(
                        "{line}\n    FAILED: within the limits, but listed in tests/known/bounds.txt"
                    )
                }
                Err(reason) => println!(
                    "{line}\n    {}: {reason}",
                    if is_known { "KNOWN" } else { "FAILED" }
                ),
                Ok(()) if flag("--all") => println!("{line}"),
                Ok(()) => {}
            }
            match (verdict, is_known) {
                (Ok(()), false) => passed += 1,
                (Err(_), true) => gaps += 1,
                _ => failed += 1,
            }
            slowest.push((outcome.time, line));
        }
    }
    slowest.sort_by_key(|(time, _)| core::cmp::Reverse(*time));
    println!("the slowest:");
    slowest
        .iter()
        .take(3)
        .for_each(|(_, line)| println!("{line}"));
    println!("bounds: {passed} passed, {failed} failed, {gaps} known gaps");
    if failed == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

fn known() -> BTreeSet<String> {
    let lines = include_str!("../known/bounds.txt")
        .lines()
        .filter(|line| !line.starts_with('#'));
    lines
        .filter_map(|line| Some(line.split_once("  ")?.0.to_owned()))
        .collect()
}

fn described(name: &str, outcome: &Outcome) -> String {
    let answer = match &outcome.result {
        Ok(()) => "an answer".to_owned(),
        Err(error) => error.to_string().chars().take(160).collect(),
    };
    let work = outcome.work.map(|work| format!("{work:.1} units"));
    format!(
        "{:7.1} ms {:7} KiB {:>11}  {name}: {answer}",
        outcome.time.as_secs_f64() * 1e3,
        outcome.bytes >> 10,
        work.unwrap_or_default()
    )
}

/// Runs an attack.
fn measure(language: &Language, source: &Source, name: &str) -> Outcome {
    let (run, source) = (language.run, source.clone());
    let attack = move || {
        BYTES.reset_peak_usage();
        let (before, began) = (BYTES.current_usage(), spent());
        let result = run(&source);
        Outcome {
            result,
            time: spent() - began,
            bytes: BYTES.peak_usage().saturating_sub(before),
            work: None,
        }
    };
    let (sender, outcome) = std::sync::mpsc::channel();
    let thread = std::thread::Builder::new().stack_size(STACK);
    let thread = thread.spawn(move || sender.send(attack()).unwrap());
    let outcome = outcome.recv_timeout(waiting::PATIENCE);
    let outcome = outcome.unwrap_or_else(|error| panic!("{name} hangs or has panicked: {error}"));
    // The next attack must not count what this thread still has to free.
    thread.expect("a thread").join().unwrap();
    outcome
}

fn judge(expected: Expected, outcome: &Outcome) -> Result<(), String> {
    match (expected, &outcome.result) {
        (Expected::Limit, Err(error)) if !is_limit(error) => {
            return Err("refused, but not by a limit".to_owned());
        }
        (Expected::Limit, Ok(())) => return Err("not refused".to_owned()),
        (Expected::Answer, Err(_)) => return Err("refused".to_owned()),
        _ => {}
    }
    let larger = outcome.allowance();
    if outcome.bytes > MOST_BYTES * larger as usize {
        return Err(format!(
            "takes more than {} MiB",
            (MOST_BYTES >> 20) * larger as usize
        ));
    }
    let most = MOST_WORK * f64::from(larger);
    if outcome.work.is_some_and(|work| work > most) {
        return Err(format!("takes more than {most} units of work"));
    }
    Ok(())
}

/// Whether an error names a limit.
fn is_limit(error: &Error) -> bool {
    match error.kind() {
        Kind::Limit(_) => true,
        Kind::Expr(ExprFault::Nodes(_) | ExprFault::Depth(_) | ExprFault::Memory(_)) => true,
        kind => {
            let text = kind.to_string();
            [
                "deeper than",
                "larger than",
                "longer than",
                "at most",
                "too many",
                "too deep",
                "more than",
            ]
            .iter()
            .any(|words| text.contains(words))
        }
    }
}
