//! Programs that the tests need and few machines have, built into `target/tools`.

use std::path::PathBuf;
use std::process::Command;
use std::sync::Mutex;

use anyhow::{Result, anyhow};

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
        // Scenarios ask from several threads.
        static BUILDING: Mutex<()> = Mutex::new(());
        let _alone = BUILDING.lock();
        let folder = shell::target().join("tools");
        let path = folder.join(self.name);
        let found = shell::output(Command::new(&path).arg("--version"));
        if found.is_ok_and(|text| text.contains(self.version)) {
            return Ok(path);
        }
        let module = format!("{}@v{}", self.module, self.version);
        shell::run(
            Command::new("go")
                .args(["install", &module])
                .env("GOBIN", folder),
        )
        .map_err(|reason| {
            let (name, variable) = (self.name, self.variable);
            anyhow!(
                "{reason:#}; install Go, or name {name} {} in {variable}",
                self.version
            )
        })?;
        Ok(path)
    }
}
