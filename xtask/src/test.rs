//! `cargo xtask test`: all tests, after getting what they need.

use anyhow::bail;

use crate::bench::{fleet, linear};
use crate::support::{flags, shell, tools};
use crate::system::{initramfs, inits, packages, vm};
use crate::{Outcome, powercut, scenarios};

/// Compares our NATS client with another one.
const COMPARISON: &str = "platform/nats/tests/comparison/Cargo.toml";

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(switch)]
    system: bool,
}

pub fn run(flags: Flags) -> Outcome {
    let server = tools::NATS_SERVER.get()?;
    let mut tests = shell::cargo();
    tests.args(["test", "--quiet", "--profile", "fast", "--workspace"]);
    shell::run(tests.env("NATS_SERVER", &server))?;
    // The limits of time are those of the released program on an idle machine.
    scenarios::run(flags::read(&["--slow", "3"])?)?;
    powercut::quick()?;
    if shell::have("valgrind") {
        linear::run()?;
    } else {
        eprintln!("valgrind is missing: quadratic code is not searched for");
    }
    if flags.system {
        // Not a member of the workspace: it says why.
        let mut comparison = shell::cargo();
        comparison.args([
            "test",
            "--quiet",
            "--manifest-path",
            COMPARISON,
            "--target-dir",
        ]);
        comparison.arg(shell::target().join("comparison"));
        shell::run(comparison.env("NATS_SERVER", &server))?;
        system()?;
    }
    Ok(())
}

/// The name of a part of the tests, and its task.
type Part = (&'static str, fn() -> Outcome);

/// The parts that need real systems.
const SYSTEM: &[Part] = &[
    ("powercut", || powercut::run(flags::read(&[])?)),
    ("fleet --faults", || fleet::run(flags::read(&["--faults"])?)),
    ("packages", packages::run),
    ("inits", || inits::run(flags::read(&[])?)),
    ("vm", || vm::run(flags::read(&[])?)),
    ("initramfs", || initramfs::run(flags::read(&[])?)),
];

/// Runs all parts, also after one has failed. The last lines say how they ended.
fn system() -> Outcome {
    let outcomes: Vec<_> = SYSTEM.iter().map(|(name, run)| (name, run())).collect();
    let mut failed = 0;
    for (name, outcome) in outcomes {
        match outcome {
            Ok(()) => println!("{name}: passed"),
            Err(reason) => {
                failed += 1;
                println!("{name}: {reason:#}");
            }
        }
    }
    match failed {
        0 => Ok(()),
        _ => bail!("{failed} parts failed"),
    }
}
