//! `cargo xtask selinux`: applies a manifest on Debian 13 under qemu, while SELinux enforces its
//! policy. `tests/system/selinux` has the scripts.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use anyhow::ensure;

use super::disk::{self, Disk};
use super::inits::copy;
use super::vm::{self, Guest, PC};
use crate::Outcome;
use crate::support::{debian, left_out, machine, shell};

pub const NEEDS: &[&str] = &["root", "mounts", "mmdebstrap", "mke2fs", "strip", PC.qemu];
const PACKAGES: &str = "systemd-sysv,openssh-server,selinux-policy-default,policycoreutils";

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
}

pub fn run(flags: Flags) -> Outcome {
    if !left_out::can_run("SELinux", NEEDS) {
        return Ok(());
    }
    let folder = shell::target().join("selinux");
    let (tarball, root) = (folder.join("trixie.tar"), folder.join("root"));
    debian::bootstrap("trixie", "essential", PACKAGES, &tarball)?;
    machine::unpack(&tarball, &root)?;
    copy(
        &shell::root().join("tests/system/selinux"),
        &root.join("opt/test"),
    )?;
    let paths = [root.join("usr/bin/ccm"), shell::ccm(flags.ccm)?];
    shell::run(Command::new("strip").arg("-o").args(paths))?;
    let prepare = ["/bin/sh", "-eu", "/opt/test/prepare.sh"];
    shell::run(Command::new("chroot").arg(&root).args(prepare))?;
    let disk = Disk::make(&root)?;
    let guest = Guest {
        machine: PC,
        memory: "512",
        kernel: &vm::kernel(&vm::folder(PC)?, PC)?,
        initramfs: &disk::empty_initramfs(&folder)?,
    };
    let words = format!(
        "{} security=selinux enforcing=1 systemd.unit=test.service",
        Disk::WORDS
    );
    let console = guest.boot(&words, &disk.options().each_ref().map(String::as_str))?;
    fs::write(folder.join("console.log"), &console)?;
    ensure!(console.contains("== passed"), "the test failed:\n{console}");
    println!("a new user logs in, and new files have their labels");
    Ok(())
}
