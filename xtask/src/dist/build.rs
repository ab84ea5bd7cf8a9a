//! One static binary.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, ensure};

use super::{Edition, Target, commit_time};
use crate::support::{rust_src, shell};

/// Builds an edition of `ccm` as it is released. The next build of this target replaces the file.
pub fn build(target: &Target, edition: &Edition) -> Result<PathBuf> {
    let folder = shell::target().join("dist");
    let mut cargo = cargo("build", target)?;
    cargo
        .args(["--release", "--package", "ccm"])
        .args(edition.features);
    // The earliest time that a machine without a clock can assume.
    cargo.env("SOURCE_DATE_EPOCH", commit_time().to_string());
    shell::run(cargo.arg("--target-dir").arg(&folder))?;
    Ok(folder.join(target.triple).join("release/ccm"))
}

/// A task of cargo for a target. zig compiles and links C, so packages with C code can be built for
/// every target.
pub fn cargo(task: &str, target: &Target) -> Result<Command> {
    rust_src::run()?;
    ensure!(
        shell::have("cargo-zigbuild"),
        "needs zig: pip install ziglang cargo-zigbuild"
    );
    let mut command = Command::new("cargo-zigbuild");
    command
        .current_dir(shell::root())
        .env("RUSTC_BOOTSTRAP", "1");
    command.args([task, "--quiet", "--locked", "--target", target.triple]);
    command.args(["--config", "cross/config.toml"]);
    Ok(command)
}
