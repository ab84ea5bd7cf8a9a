//! `cargo xtask fuzz`: a million damaged inputs for each parser and language, on a stack of 256
//! KiB, and more seeds for the test of combinations and for archives with hostile links.

use crate::Outcome;
use crate::support::shell;
use crate::test::crates;

/// The targets that are not parsers, each with the arguments of cargo that select its tests.
const SEEDED: [(&str, &[&str]); 2] = [
    ("combinations", &["--test", "combinations", "--"]),
    ("archives", &["--lib", "--", "bundle::hostile"]),
];

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option, default = "1_000_000")]
    inputs: u64,
    #[argh(option, default = "256 << 10")]
    stack: u64,
    /// the number of seeds for each law of `combinations`, and for `archives`
    #[argh(option, default = "2_000")]
    seeds: u64,
    #[argh(option)]
    seed: Option<String>,
    #[argh(option)]
    from: Option<String>,
    #[argh(positional)]
    targets: Vec<String>,
}

pub fn run(mut flags: Flags) -> Outcome {
    let is_all = flags.targets.is_empty();
    for (name, tests) in SEEDED {
        if is_all || flags.targets.iter().any(|target| target == name) {
            seeded(tests, &flags)?;
        }
        flags.targets.retain(|target| target != name);
    }
    if is_all || !flags.targets.is_empty() {
        parsers(flags)?;
    }
    Ok(())
}

fn seeded(tests: &[&str], flags: &Flags) -> Outcome {
    let from: u64 = flags.from.as_deref().map_or(Ok(0), str::parse)?;
    let mut command = shell::cargo_for_tests("test");
    command.args(tests);
    command.args(crates::selection(false)?);
    command.env("PATH", std::env::join_paths(shell::search_path())?);
    let seeds = format!("{from}..{}", from.saturating_add(flags.seeds));
    shell::run(command.env("CCM_SEEDS", seeds))
}

fn parsers(flags: Flags) -> Outcome {
    let mut command = shell::cargo_for_tests("test");
    command.args(["--test", "fuzz", "--", "--time"]);
    command.args(["--inputs", &flags.inputs.to_string()]);
    command.args(["--stack", &flags.stack.to_string()]);
    command.args(flags.seed.iter().flat_map(|seed| ["--seed", seed]));
    command.args(flags.from.iter().flat_map(|from| ["--from", from]));
    command.args(flags.targets);
    shell::run(&mut command)
}
