//! The instructions of whole runs. They do not depend on the load of the machine.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::Outcome;
use crate::support::shell;

/// A program and its flags that count the instructions of the command after them.
pub const COUNTER: [&str; 4] = [
    "valgrind",
    "--tool=cachegrind",
    "--cache-sim=no",
    "--cachegrind-out-file=/dev/null",
];

/// Counts a run of the 1,000 files, which have converged before.
pub fn run(ccm: &Path, folder: &Path) -> Outcome {
    if !shell::have("valgrind") {
        println!("instructions: left out, needs valgrind");
        return Ok(());
    }
    let millions = converged(ccm, &folder.join("1000.yaml"))?;
    println!("  1,000 converged: {millions:.1} M instructions (promised: 64)");
    let (plain, strict) = (folder.join("1000.yaml"), folder.join("strict.yaml"));
    let text = std::fs::read_to_string(plain)?;
    ensure!(text.contains("ccm:\n"), "the manifest has no line `ccm:`");
    std::fs::write(
        &strict,
        text.replacen("ccm:\n", "ccm:\n  strict: true\n", 1),
    )?;
    let millions = converged(ccm, &strict)?;
    println!("  with strict: {millions:.1} M instructions (promised: 128)");
    Ok(())
}

/// The millions of instructions of a run, which must change nothing.
pub fn converged(ccm: &Path, manifest: &Path) -> Result<f64> {
    let [counter, flags @ ..] = COUNTER;
    let mut command = Command::new(counter);
    command.args(flags).arg(ccm);
    millions(
        command
            .args(["apply", "--detailed-exitcodes"])
            .arg(manifest),
    )
}

/// Runs a command that has the [`COUNTER`] in it and must succeed. Returns millions of instructions.
pub fn millions(command: &mut Command) -> Result<f64> {
    let output = command.output().context("valgrind")?;
    let log = String::from_utf8_lossy(&output.stderr);
    // valgrind warns at each system call that it does not know.
    let last = log.lines().last().unwrap_or_default();
    ensure!(output.status.success(), "ccm: {}: {last}", output.status);
    let count = in_log(&log).context("no count from valgrind")?;
    Ok(count as f64 / 1e6)
}

/// The count in the standard error of valgrind.
pub fn in_log(log: &str) -> Option<u64> {
    let (_, number) = log.lines().find_map(|line| line.split_once("refs:"))?;
    number.trim().replace(',', "").parse().ok()
}
