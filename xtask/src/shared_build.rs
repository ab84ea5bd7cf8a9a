//! `cargo xtask rust` and `cargo xtask run`: Rust tests and the program, from the build that the other
//! tasks use.
//!
//! Plain `cargo test -p …` and `cargo run` choose other features of the dependencies, so each of them
//! compiles `core` again after every edit.

use std::os::unix::process::CommandExt;
use std::process::Command;

use crate::Outcome;
use crate::support::shell;

/// Calls `cargo test` with these arguments.
pub fn test(arguments: &[&str]) -> Outcome {
    let mut cargo = shell::cargo_for_tests("test");
    cargo.env("PATH", std::env::join_paths(shell::search_path())?);
    shell::run(cargo.args(arguments))
}

/// Replaces this process by ccm, which so has the caller's directory and gives the exit code.
pub fn run(arguments: &[&str]) -> Outcome {
    let error = Command::new(shell::build_ccm()?).args(arguments).exec();
    Err(error.into())
}
