//! One static binary.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use super::sizes::ARMV7;
use super::{Edition, MINI, Target, WHOLE, commit_time};
use crate::Outcome;
use crate::support::{rust_src, shell};

/// The variable with the parts that a build leaves out.
pub const WITHOUT: &str = "CCM_WITHOUT";

/// The flags of cargo for `ccm` on MIPS, which leaves out what only a workstation uses.
const FOR_DEVICES: [&str; 3] = [
    "--no-default-features",
    "--features=http,nats,zstd,bzip2",
    "--config=cross/mips.toml",
];

/// Builds an edition of `ccm` as it is released. The next build of this target replaces the file.
pub fn build(target: &Target, edition: &Edition) -> Result<PathBuf> {
    build_with(target, edition, &|_| {})
}

/// As [`build`], with changes to the call of cargo.
pub fn build_with(
    target: &Target,
    edition: &Edition,
    adjust: &dyn Fn(&mut Command),
) -> Result<PathBuf> {
    let folder = shell::target().join("dist");
    let mut cargo = cargo("build", target)?;
    cargo
        .args(["--release", "--package", "ccm"])
        .args(edition.flags);
    if (edition.name, target.triple) == (MINI.name, ARMV7) {
        cargo.args(["--config", "cross/mini-armv7.toml"]);
    }
    let is_mips = target.triple.starts_with("mips");
    if edition.name == WHOLE.name && is_mips {
        cargo.args(FOR_DEVICES);
    }
    // The earliest time that a machine without a clock can assume.
    cargo.env("SOURCE_DATE_EPOCH", commit_time().to_string());
    adjust(&mut cargo);
    shell::run(cargo.arg("--target-dir").arg(&folder))?;
    let binary = folder.join(target.triple).join("release/ccm");
    if !is_mips {
        return Ok(binary);
    }
    ensure!(
        !has_dlsym(&std::fs::read(&binary)?),
        "{} calls dlsym, which crashes in a static MIPS program: see platform/src/os/newer.rs",
        binary.display()
    );
    remove_pdr(&binary).map(|()| binary)
}

/// Removes the section `.pdr` of a MIPS binary. It has 32 bytes for each function, which only
/// debuggers read, and `strip = true` keeps it.
fn remove_pdr(binary: &Path) -> Outcome {
    let folder = |name| {
        let mut rustc = Command::new("rustc");
        rustc.args(["--print", name]).current_dir(shell::root());
        shell::output(&mut rustc).map(|path| PathBuf::from(path.trim_end()))
    };
    let mut objcopy = Command::new(folder("target-libdir")?.with_file_name("bin/rust-objcopy"));
    objcopy.env("LD_LIBRARY_PATH", folder("sysroot")?.join("lib"));
    shell::output(objcopy.args(["-R", ".pdr"]).arg(binary)).map(drop)
}

/// Whether a binary without symbols contains the `dlsym` of musl, which has this message.
fn has_dlsym(binary: &[u8]) -> bool {
    const MESSAGE: &[u8] = b"Symbol not found: %s";
    binary.windows(MESSAGE.len()).any(|text| text == MESSAGE)
}

/// A task of cargo for a target. zig compiles and links C, so packages with C code can be built for
/// every target.
pub fn cargo(task: &str, target: &Target) -> Result<Command> {
    rust_src::run()?;
    let mut command = super::zig::zigbuild()?;
    command
        .current_dir(shell::root())
        .env("RUSTC_BOOTSTRAP", "1")
        .env_remove(WITHOUT);
    command.args([task, "--quiet", "--locked", "--target", target.triple]);
    command.args(["--config", "cross/config.toml"]);
    Ok(command)
}
