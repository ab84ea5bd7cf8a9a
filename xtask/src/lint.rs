//! `cargo xtask lint`: formatting, structure, clippy, documentation, and `core` without std.

use anyhow::ensure;

use crate::support::shell;
use crate::{Outcome, tidy};

/// A target without std. `ccm-core` must compile for it.
const BARE: &str = "x86_64-unknown-none";

pub fn run() -> Outcome {
    shell::run(shell::cargo().args(["fmt", "--all", "--check"]))?;
    tidy::run()?;
    shell::run(shell::cargo().args([
        "clippy",
        "--quiet",
        "--workspace",
        "--all-targets",
        "--",
        "-D",
        "warnings",
    ]))?;
    shell::run(shell::cargo().env("RUSTDOCFLAGS", "-D warnings").args([
        "doc",
        "--quiet",
        "--workspace",
        "--exclude",
        "xtask",
        "--no-deps",
        "--document-private-items",
    ]))?;
    bare()
}

/// Checks `ccm-core` for a machine without an operating system. If rustup's target is not
/// installed, `core` and `alloc` are compiled from source.
fn bare() -> Outcome {
    let sysroot = shell::output(std::process::Command::new("rustc").args(["--print", "sysroot"]))?;
    let lib = std::path::Path::new(sysroot.trim()).join("lib/rustlib");
    let mut command = shell::cargo();
    command.args([
        "check",
        "--quiet",
        "--package",
        "ccm-core",
        "--lib",
        "--target",
        BARE,
    ]);
    if !lib.join(BARE).exists() {
        ensure!(
            lib.join("src/rust/library").exists(),
            "core on a bare target: neither the target nor rust-src is installed; `rustup target add {BARE}` or \
                 `cargo xtask rust-src` gets it"
        );
        command
            .env("RUSTC_BOOTSTRAP", "1")
            .args(["-Z", "build-std=core,alloc"]);
    }
    shell::run(&mut command)
}
