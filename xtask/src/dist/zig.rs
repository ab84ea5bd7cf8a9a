//! zig and `cargo-zigbuild`: those of this machine, or else the pinned versions in `target/zig`.

use std::path::Path;
use std::process::Command;

use anyhow::Result;

use crate::Outcome;
use crate::support::shell::{self, works};
use crate::support::{compilers, venv};

/// The command `cargo-zigbuild`. It is installed first if it or zig is missing.
pub fn zigbuild() -> Result<Command> {
    command("cargo-zigbuild")
}

/// Runs the zig that `cargo-zigbuild` uses, and returns its output.
pub fn output(arguments: &[&str]) -> Result<String> {
    let run = |zig: &mut Command| shell::output(zig.args(arguments).current_dir(shell::root()));
    run(command("python3")?.args(["-m", "ziglang"])).or_else(|_| run(&mut command("zig")?))
}

/// A command whose search path has zig and `cargo-zigbuild`.
pub(super) fn command(program: &str) -> Result<Command> {
    let mut command = Command::new(program);
    let has_zig = works("python3", &["-m", "ziglang", "version"]) || works("zig", &["version"]);
    if !has_zig || !works("cargo-zigbuild", &["--version"]) {
        let folder = shell::target().join("zig");
        install(&folder)?;
        let path = std::iter::once(folder.join("bin")).chain(shell::search_path());
        command.env("PATH", std::env::join_paths(path)?);
    }
    Ok(command)
}

fn install(folder: &Path) -> Outcome {
    let pinned = |key| compilers::version(key, compilers::PINNED);
    let packages = [
        ("ziglang", pinned("zig")?),
        ("cargo-zigbuild", pinned("zigbuild")?),
    ];
    venv::install(folder, &packages).map(drop)
}
