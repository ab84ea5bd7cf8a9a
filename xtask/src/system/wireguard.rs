//! `cargo xtask wireguard`: a mesh must work after a boot, with the kernel's own WireGuard.
//!
//! qemu boots one Debian three times: to set it up, as the hub, and as a machine behind NAT. The
//! other machines are network namespaces inside it. `tests/system/wireguard` has the scripts.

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
const PACKAGES: &str = "systemd-sysv,kmod,procps,iproute2,iputils-ping,wireguard-tools";

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    ccm: Option<PathBuf>,
}

pub fn run(flags: Flags) -> Outcome {
    if !left_out::can_run("WireGuard", NEEDS) {
        return Ok(());
    }
    let folder = shell::target().join("wireguard");
    let (tarball, root) = (folder.join("bookworm.tar"), folder.join("root"));
    let kernel = vm::kernel(&vm::folder(PC)?, PC)?;
    debian::bootstrap(vm::SUITE, "essential", PACKAGES, &tarball)?;
    machine::unpack(&tarball, &root)?;
    copy(
        &shell::root().join("tests/system/wireguard"),
        &root.join("opt/test"),
    )?;
    let paths = [root.join("usr/bin/ccm"), shell::ccm(flags.ccm)?];
    shell::run(Command::new("strip").arg("-o").args(paths))?;
    let mut prepare = Command::new("sh");
    prepare.args(["-eu", "opt/test/prepare.sh"]).arg(&kernel);
    shell::output(prepare.current_dir(&root))?;
    let disk = Disk::make(&root)?;
    let guest = Guest {
        machine: PC,
        memory: "256",
        kernel: &kernel,
        initramfs: &disk::empty_initramfs(&folder)?,
    };
    for step in ["set_up", "as_hub", "behind_nat"] {
        let words = format!(
            "{} cryptomgr.notests systemd.unit=test.service systemd.setenv=STEP={step}",
            Disk::WORDS
        );
        let console = guest.boot(&words, &disk.options().each_ref().map(String::as_str))?;
        fs::write(folder.join(format!("{step}.log")), &console)?;
        ensure!(console.contains("== passed"), "{step} failed:\n{console}");
    }
    println!("after a boot, the hub relays, and the machine behind NAT is reached");
    Ok(())
}
