//! The peak memory of large runs.
//!
//! The kernel counts the memory of the parent for a new process until it runs its own program. So a
//! small program, `time`, starts ccm and reports its peak.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};

use super::measure;
use crate::Outcome;
use crate::support::shell;

const RUNS: usize = 5;
/// This many lines make a block list of 3.7 MB.
const BLOCKED: usize = 100_000;

/// Measures the files, which have converged before, and one line of a large file.
pub fn run(ccm: &Path, folder: &Path) -> Outcome {
    if !shell::have("time") {
        println!("peak memory: left out, needs GNU time");
        return Ok(());
    }
    for (name, manifest, goal) in [("1,000", "1000.yaml", 10), ("10,000", "10000.yaml", 32)] {
        let peak = peak(ccm, &folder.join(manifest), &|| Ok(()))?;
        println!("  {name} converged: {peak:.1} MiB peak (promised: {goal})");
    }
    let (file, manifest) = (folder.join("blocked.hosts"), folder.join("blocked.yaml"));
    let resource = format!("name: {}, line: 0.0.0.0 new.example.com", file.display());
    fs::write(
        &manifest,
        format!("ccm:\n  resources:\n  - line: {{{resource}}}\n"),
    )?;
    let line = |at| format!("0.0.0.0 ad{at:06}.blocked.example.com\n");
    let list: String = (0..BLOCKED).map(line).collect();
    let added = peak(ccm, &manifest, &|| Ok(fs::write(&file, &list)?))?;
    let converged = peak(ccm, &manifest, &|| Ok(()))?;
    println!(
        "line in a block list of {:.1} MB: {added:.1} MiB peak to add it, {converged:.1} converged \
         (promised: 16)",
        list.len() as f64 / 1e6
    );
    Ok(())
}

/// The median peak in MiB. `prepare` is called before each run.
fn peak(ccm: &Path, manifest: &Path, prepare: &dyn Fn() -> Outcome) -> Result<f64> {
    let report = manifest.with_extension("peak");
    let mut peaks = Vec::new();
    for _ in 0..RUNS {
        prepare()?;
        let mut command = Command::new("time");
        command.args(["--format=%M", "--output"]).arg(&report);
        measure(command.arg(ccm).arg("apply").arg(manifest))?;
        let kib = fs::read_to_string(&report)?.trim().parse::<u32>();
        peaks.push(kib.context("no peak from time")?);
    }
    peaks.sort_unstable();
    Ok(f64::from(peaks[RUNS / 2]) / 1024.0)
}
