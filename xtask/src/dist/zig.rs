//! zig and `cargo-zigbuild`: those of this machine, or else the pinned versions in `target/zig`.

use std::path::Path;
use std::process::Command;

use anyhow::{Result, ensure};

use crate::Outcome;
use crate::support::{compilers, shell};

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
fn command(program: &str) -> Result<Command> {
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

fn works(program: impl AsRef<Path>, arguments: &[&str]) -> bool {
    shell::output(Command::new(program.as_ref()).args(arguments)).is_ok()
}

/// Installs both into a virtual environment of Python. A second call needs no network.
fn install(folder: &Path) -> Outcome {
    let (python, name) = (folder.join("bin/python3"), folder.to_string_lossy());
    let has_pip = || works(&python, &["-m", "pip", "--version"]);
    let create = |flags: &[&str]| works("python3", &[&["-m", "venv", &name], flags].concat());
    // Without python3-venv, Debian cannot put pip into an environment, but may have its own pip.
    let with_system_pip = ["--without-pip", "--system-site-packages"];
    ensure!(
        has_pip() || create(&[]) || (create(&with_system_pip) && has_pip()),
        "needs Python 3 with venv or pip, to get zig; on Debian: apt install python3-venv"
    );
    let mut pip = Command::new(&python);
    pip.args(["-m", "pip", "install", "-q", "--disable-pip-version-check"]);
    for (package, key) in [("ziglang", "zig"), ("cargo-zigbuild", "zigbuild")] {
        let version = compilers::version(key, compilers::PINNED)?;
        pip.arg(format!("{package}=={version}"));
    }
    shell::run(&mut pip)
}
