//! Virtual environments of Python, for the tools that pip installs.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use super::shell::{self, works};

/// Installs packages, each with its version, into the environment at `folder`. Returns the path of
/// its Python. A second call needs no network.
pub fn install(folder: &Path, packages: &[(&str, &str)]) -> Result<PathBuf> {
    let (python, name) = (folder.join("bin/python3"), folder.to_string_lossy());
    let has_pip = || works(&python, &["-m", "pip", "--version"]);
    let create = |flags: &[&str]| works("python3", &[&["-m", "venv", &name], flags].concat());
    // Without python3-venv, Debian cannot put pip into an environment, but may have its own pip.
    let with_system_pip = ["--without-pip", "--system-site-packages"];
    ensure!(
        has_pip() || create(&[]) || (create(&with_system_pip) && has_pip()),
        "needs Python 3 with venv or pip, to create {name}; on Debian: apt install python3-venv"
    );
    let mut pip = Command::new(&python);
    pip.args(["-m", "pip", "install", "-q", "--disable-pip-version-check"]);
    for (package, version) in packages {
        pip.arg(format!("{package}=={version}"));
    }
    shell::run(&mut pip)?;
    Ok(python)
}
