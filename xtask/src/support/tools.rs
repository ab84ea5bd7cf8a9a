//! Programs that the tests need and few machines have, built into `target/tools`.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result};

use super::shell;

/// A program written in Go, which comes as source through the proxy of Go modules.
pub struct Tool {
    name: &'static str,
    module: &'static str,
    version: &'static str,
    /// Names a program to use instead.
    variable: &'static str,
}

/// The command of the authors of NATS. Scenarios fill buckets and streams with it.
pub const NATS: Tool = Tool {
    name: "nats",
    module: "github.com/nats-io/natscli/nats",
    version: "0.5.0",
    variable: "NATS",
};

/// The server of the tests of `platform/nats`.
pub const NATS_SERVER: Tool = Tool {
    name: "nats-server",
    module: "github.com/nats-io/nats-server/v2",
    version: "2.12.1",
    variable: "NATS_SERVER",
};

impl Tool {
    /// The path of the program, which is built first if this version is missing.
    ///
    /// # Errors
    /// When it cannot be built.
    pub fn get(&self) -> Result<PathBuf> {
        if let Some(path) = std::env::var_os(self.variable) {
            return Ok(path.into());
        }
        let is_right = |path: &PathBuf| {
            let printed = shell::output(Command::new(path).arg("--version"));
            printed.is_ok_and(|text| text.contains(self.version))
        };
        if let Some(path) = shell::find(self.name).filter(is_right) {
            return Ok(path);
        }
        let mut go = Command::new("go");
        go.args(["install", &format!("{}@v{}", self.module, self.version)]);
        shell::run(go.env("GOBIN", shell::tools())).with_context(|| self.advice())?;
        Ok(shell::tools().join(self.name))
    }

    /// How to get the program.
    pub fn advice(&self) -> String {
        format!(
            "install Go, or name {} {} in {}",
            self.name, self.version, self.variable
        )
    }
}

/// The commit of the last release.
pub const RELEASED: &str = "cadb7479d4ddcd96fd7f52f6792db603e2637d50";

/// Unpacks the source of the last release from the git history, and returns its directory.
pub fn released_source() -> Result<PathBuf> {
    let source = shell::target().join("released").join(RELEASED);
    let tarball = source.with_extension("tar");
    fs::create_dir_all(&source)?;
    let mut git = Command::new("git");
    git.current_dir(shell::root());
    shell::output(git.args(["archive", RELEASED, "--output"]).arg(&tarball))?;
    tar::Archive::new(fs::File::open(tarball)?).unpack(&source)?;
    Ok(source)
}

/// Builds the last release as `ccm-released`.
pub fn build_released() -> Result<()> {
    let source = released_source()?;
    let mut cargo = shell::cargo();
    cargo.args(["build", "--quiet", "--locked", "--package", "ccm"]);
    shell::run(cargo.args(["--target-dir", "target"]).current_dir(&source))?;
    fs::create_dir_all(shell::tools())?;
    fs::copy(
        source.join("target/debug/ccm"),
        shell::tools().join("ccm-released"),
    )?;
    Ok(())
}
