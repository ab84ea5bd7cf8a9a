//! A BusyBox firmware for qemu's `versatilepb`, the ARM board that runs old kernels.
//!
//! The kernel is supplied, and the programs come from Debian. `tests/system/boards/versatile` puts
//! them together, and has the functions with which a case of `cargo xtask boards` boots the result.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use super::vm;
use crate::Outcome;
use crate::support::{debian, shell};

pub const NEEDS: &[&str] = &[vm::ARM.qemu];
pub const TRIPLE: &str = "armv5te-unknown-linux-musleabi";

/// Writes `disk.img`, `flash.img`, `kernel`, `board-ccm` and root's `key` into a directory.
pub fn prepare(folder: &Path, kernel: &Path, board_ccm: &Path) -> Outcome {
    for (from, name) in [(kernel, "kernel"), (board_ccm, "board-ccm")] {
        fs::copy(from, folder.join(name)).with_context(|| from.display().to_string())?;
    }
    let mut bash = Command::new("bash");
    bash.arg(shell::root().join("tests/system/boards/versatile/prepare.sh"));
    shell::output(bash.arg(programs()?).current_dir(folder)).map(drop)
}

/// A tarball of BusyBox and Dropbear. The packages are only unpacked, so no emulator is needed.
fn programs() -> Result<PathBuf> {
    let tarball = shell::target().join("boards/versatile.tar");
    let mut make = Command::new("mmdebstrap");
    make.args(["--skip=check/qemu", "--arch", "armel"]);
    let packages = "busybox-static,dropbear-bin";
    debian::bootstrap_with(make, vm::SUITE, "extract", packages, &tarball)?;
    Ok(tarball)
}
