//! `cargo xtask bench --transfers`: uploads and objects, beside the last release and `nats`.
//! `tests/bench/transfers.sh` measures, in a throw-away copy of this machine.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::support::{shell, tools};
use crate::{Outcome, cases};

pub fn run(ccm: &Path, old: Option<PathBuf>) -> Outcome {
    let files = shell::target().join("bench/transfers");
    fs::create_dir_all(&files)?;
    fs::copy(old.map_or_else(build_released, Ok)?, files.join("old"))?;
    cases::show(&shell::root().join("tests/bench/transfers.sh"), ccm, &files)
}

/// Builds the last release with the profile of the benchmarks. The cases have only a debug build.
fn build_released() -> Result<PathBuf> {
    let source = tools::RELEASED.source()?;
    let mut cargo = shell::cargo();
    cargo.args(["build", "--profile=bench", "--quiet", "--locked"]);
    cargo.args(["--package", "ccm", "--target-dir", "target"]);
    shell::run(cargo.current_dir(&source))?;
    Ok(source.join("target/release/ccm"))
}
