//! `cargo xtask rust-src`: installs the source of the standard library for this compiler. `dist`
//! compiles it.
//!
//! It comes from rustup, or where that cannot download, from Debian's package `rust-src` of the
//! same version.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};

use super::debian::Suite;
use super::shell;
use crate::Outcome;

/// Debian suites that may have this version, the likeliest first.
const SUITES: &[&str] = &[
    "trixie-backports",
    "sid",
    "forky",
    "trixie",
    "bookworm-backports",
];

pub fn run() -> Outcome {
    let place = place()?;
    if place.join("core/src/lib.rs").exists() {
        return Ok(());
    }
    if shell::have("rustup")
        && shell::run(Command::new("rustup").args(["component", "add", "rust-src"])).is_ok()
    {
        return Ok(());
    }
    let version = shell::output(Command::new("rustc").arg("--version"))?;
    let version = version
        .split_whitespace()
        .nth(1)
        .context("rustc does not print its version")?
        .to_owned();
    let scratch = shell::root().join("target/rust-src");
    for suite in SUITES {
        match debian(suite, &version, &scratch) {
            Ok(library) => {
                let parent = place.parent().context("no parent")?;
                fs::create_dir_all(parent)?;
                shell::run(Command::new("cp").arg("-a").arg(&library).arg(&place))?;
                println!(
                    "rust-src {version} from Debian {suite}: {}",
                    place.display()
                );
                return Ok(());
            }
            Err(reason) => eprintln!("{suite}: {reason:#}"),
        }
    }
    bail!(
        "no source of rust-src {version}: `rustup component add rust-src` on a machine with a network gets it"
    )
}

/// Where the compiler looks for the source.
fn place() -> Result<PathBuf> {
    let sysroot = shell::output(Command::new("rustc").args(["--print", "sysroot"]))?;
    Ok(Path::new(sysroot.trim()).join("lib/rustlib/src/rust/library"))
}

/// Unpacks Debian's package and returns its directory `library`.
fn debian(suite: &str, version: &str, scratch: &Path) -> Result<PathBuf> {
    let suite = Suite::open(&scratch.join(suite), suite, None)?;
    let offered = suite.apt("apt-cache", &["madison", "rust-src"])?;
    let found = offered
        .lines()
        .filter_map(|line| line.split('|').nth(1))
        .map(str::trim)
        .find(|found| {
            found
                .strip_prefix(version)
                .is_some_and(|rest| rest.starts_with('+') || rest.starts_with('-'))
        })
        .with_context(|| format!("it has no rust-src {version}"))?;
    let library = suite
        .unpack(&format!("rust-src={found}"))?
        .join(format!("usr/src/rustc-{version}/library"));
    ensure!(
        library.exists(),
        "{} is not in the package",
        library.display()
    );
    Ok(library)
}
