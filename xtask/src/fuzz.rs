//! `cargo xtask fuzz`: a million damaged inputs for each parser and language, on a stack of 256
//! KiB.

use crate::Outcome;
use crate::support::shell;

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option, default = "1_000_000")]
    inputs: u64,
    #[argh(option, default = "256 << 10")]
    stack: u64,
    #[argh(option)]
    seed: Option<String>,
    #[argh(option)]
    from: Option<String>,
    #[argh(positional)]
    targets: Vec<String>,
}

pub fn run(flags: Flags) -> Outcome {
    let mut command = shell::cargo_for_tests("test");
    command.args(["--test", "fuzz", "--"]);
    command.args(["--inputs", &flags.inputs.to_string()]);
    command.args(["--stack", &flags.stack.to_string()]);
    command.args(flags.seed.iter().flat_map(|seed| ["--seed", seed]));
    command.args(flags.from.iter().flat_map(|from| ["--from", from]));
    command.args(flags.targets);
    shell::run(&mut command)
}
