//! The image of `examples/sd-card` for an ARM board, made on this machine through qemu-user.
//!
//! This module gets the parts from Debian, once. The scripts of `tests/system/boards/arm` put them
//! together, and a case of `cargo xtask boards` boots the result.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use super::vm::{self, ARM};
use crate::Outcome;
use crate::support::debian::{self, Suite};
use crate::support::shell;

pub const NEEDS: &[&str] = &[ARM.qemu, "own-binfmt", "cpio", "depmod"];

/// Writes `card.img`, `kernel`, `initramfs` and root's `key` into a directory.
pub fn prepare(folder: &Path, ccm: &Path, board_ccm: &Path) -> Outcome {
    let mut bash = emulated("bash")?;
    bash.arg(script("prepare.sh")).current_dir(folder);
    bash.arg(plain_debian()?);
    bash.arg(vm::kernel(&vm::folder(ARM)?, ARM)?);
    bash.arg(unpacked("busybox-static", Some(ARM.architecture))?);
    bash.env("CHECKOUT", shell::root()).env("BINARY", ccm);
    bash.env("BOARD_CCM", board_ccm);
    let log = File::create(folder.join("prepare.log"))?;
    let status = bash.stdout(log.try_clone()?).stderr(log).status()?;
    ensure!(status.success(), "no image: read prepare.log");
    Ok(())
}

fn plain_debian() -> Result<PathBuf> {
    let tarball = shell::target().join("boards/arm.tar");
    let mut make = emulated("mmdebstrap")?;
    make.args(["--skip=check/qemu", "--arch", ARM.architecture]);
    debian::bootstrap_with(make, vm::SUITE, "apt", "systemd-sysv,udev", &tarball)?;
    Ok(tarball)
}

/// A call of a program that can start ARM programs.
fn emulated(program: &str) -> Result<Command> {
    // Installing the package would register its emulators for the whole machine.
    let qemu = unpacked("qemu-user-static", None)?;
    let mut bash = Command::new("bash");
    bash.arg(script("emulated.sh")).arg(qemu).arg(program);
    Ok(bash)
}

/// The directory with the files of a package.
fn unpacked(package: &str, architecture: Option<&str>) -> Result<PathBuf> {
    let folder = shell::target().join("boards").join(package);
    if folder.join("out").exists() {
        return Ok(folder.join("out"));
    }
    Suite::open(&folder, vm::SUITE, architecture)?.unpack(package)
}

fn script(name: &str) -> PathBuf {
    shell::root().join("tests/system/boards/arm").join(name)
}
