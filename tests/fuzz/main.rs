//! Gives damaged input to every reader and language. None may panic or hang.
//!
//! Usage: `fuzz [--inputs N] [--seed S] [--from N] [--stack BYTES] [--time] [TARGET…]`. With
//! `--time`, an input also fails if it takes five seconds, which suits only an idle machine.
//!
//! The inputs are those of the golden vectors, changed by a random number generator with a fixed
//! seed, so a run can be repeated. After a stack overflow, `--from` with the last printed number
//! continues there. `found.jsonl` has the inputs that once failed. They run first.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::print_stdout,
    missing_docs,
    unreachable_pub
)]

#[path = "../support/dice.rs"]
mod dice;
#[path = "../engine/machine.rs"]
#[allow(dead_code)]
mod machine;
mod mutate;
mod remote;
mod settings;
mod targets;
#[path = "../support/waiting.rs"]
#[allow(dead_code)]
mod waiting;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

use mutate::Mutator;
use targets::{TARGETS, Target};

/// The default number of inputs for each target, which takes a few seconds in all.
const INPUTS: u64 = 1_000;
/// The time limit of `--time` for one input.
const SLOW: Duration = Duration::from_secs(5);

#[derive(Clone)]
struct Choices {
    inputs: u64,
    seed: u64,
    from: u64,
    stack: usize,
    is_timed: bool,
    only: Vec<String>,
}

fn main() -> ExitCode {
    let choices = choices();
    let mut found = 0;
    for target in TARGETS {
        if !choices.only.is_empty() && !choices.only.iter().any(|name| name == target.name) {
            continue;
        }
        let (own, (announce, announced)) = (choices.clone(), channel());
        let run = move || hammer(target, &own, &announce);
        let thread = std::thread::Builder::new()
            .stack_size(choices.stack)
            .spawn(run)
            .expect("a thread");
        if let Some((number, input)) = hanging(&announced) {
            println!("{} {number}: HANGS: {input:?}", target.name);
            return ExitCode::FAILURE;
        }
        found += thread.join().expect("the harness itself does not panic");
    }
    println!("{} passed, {found} failed", TARGETS.len());
    if found == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

/// Follows the inputs of a target to their end, or returns the input that hangs.
fn hanging(announced: &Receiver<(u64, String)>) -> Option<(u64, String)> {
    let mut running = announced.recv().ok()?;
    loop {
        match announced.recv_timeout(waiting::PATIENCE) {
            Ok(next) => running = next,
            Err(RecvTimeoutError::Timeout) => return Some(running),
            Err(RecvTimeoutError::Disconnected) => return None,
        }
    }
}

fn choices() -> Choices {
    let mut choices = Choices {
        inputs: INPUTS,
        seed: 1,
        from: 0,
        stack: 1 << 20,
        is_timed: false,
        only: Vec::new(),
    };
    let mut words = std::env::args().skip(1);
    while let Some(word) = words.next() {
        let mut number = || {
            words
                .next()
                .and_then(|word| word.parse::<u64>().ok())
                .expect("a number")
        };
        match word.as_str() {
            "--inputs" => choices.inputs = number(),
            "--seed" => choices.seed = number(),
            "--from" => choices.from = number(),
            "--stack" => choices.stack = usize::try_from(number()).expect("a size"),
            "--time" => choices.is_timed = true,
            name if !name.starts_with('-') => choices.only.push(name.to_owned()),
            _ => {}
        }
    }
    choices
}

pub fn folder(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../tests")
        .join(name)
}

/// Runs one target, and announces each input before it runs. Returns the number that failed.
fn hammer(target: &'static Target, choices: &Choices, announce: &Sender<(u64, String)>) -> u32 {
    let (inputs, seed, from) = (choices.inputs, choices.seed, choices.from);
    std::panic::set_hook(Box::new(|_| {}));
    let corpus = (target.corpus)();
    assert!(!corpus.is_empty(), "{}: no inputs", target.name);
    let started = Instant::now();
    let (mut failed, mut slowest) = (0, Duration::ZERO);
    let known = targets::found(target.name);
    let pinned = known.iter().map(|input| (u64::MAX, input.clone()));
    let mutated = (from..inputs).map(|number| {
        let mut mutator = Mutator::new(
            seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ number,
            target.words,
        );
        (number, mutator.mutate(&corpus))
    });
    for (number, input) in pinned.chain(mutated) {
        if number % 100_000 == 0 && number > 0 {
            println!("{}: {number}", target.name);
        }
        announce.send((number, input.clone())).expect("a receiver");
        let began = Instant::now();
        let outcome = catch_unwind(AssertUnwindSafe(|| (target.run)(&input)));
        let took = began.elapsed();
        slowest = slowest.max(took);
        if let Err(cause) = outcome {
            let text = cause.downcast_ref::<String>().cloned();
            let text = text.or_else(|| cause.downcast_ref::<&str>().map(|text| (*text).to_owned()));
            println!(
                "{} {number}: PANIC {}: {input:?}",
                target.name,
                text.unwrap_or_default()
            );
            failed += 1;
        } else if choices.is_timed && took > SLOW {
            println!(
                "{} {number}: took {} ms: {input:?}",
                target.name,
                took.as_millis()
            );
            failed += 1;
        }
        if failed > 10 {
            println!("{}: and so on", target.name);
            break;
        }
    }
    let total = inputs.saturating_sub(from);
    println!(
        "{}: {total} inputs in {} ms, slowest {} ms, {failed} findings",
        target.name,
        started.elapsed().as_millis(),
        slowest.as_millis()
    );
    failed
}
