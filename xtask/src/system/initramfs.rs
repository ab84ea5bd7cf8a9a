//! `cargo xtask initramfs`: tests the examples for initramfs-tools and dracut with the real tools.
//!
//! Each tool builds an initramfs from a copy of this system with its example installed. A virtual
//! machine boots it with a disk whose init prints what it finds. That shows that `ccm` was in the
//! initramfs and ran before the disk was used.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};

use super::packages;
use super::vm::{Guest, PC, folder, init, kernel};
use crate::Outcome;
use crate::support::flags::choose;
use crate::support::{left_out, shell};

/// A tool that builds an initramfs.
struct Tool {
    name: &'static str,
    program: &'static str,
}

const TOOLS: &[Tool] = &[
    Tool {
        name: "initramfs-tools",
        program: "mkinitramfs",
    },
    Tool {
        name: "dracut",
        program: "dracut",
    },
];

/// Other programs that are needed, and their Debian packages.
const PROGRAMS: &[(&str, &str)] = &[
    (PC.qemu, "qemu-system-x86"),
    ("unshare", "util-linux"),
    ("depmod", "kmod"),
    ("udevadm", "udev"),
    ("cpio", "cpio"),
    ("mke2fs", "e2fsprogs"),
];

/// What the console must show: the file is that of the example, and the disk is still mounted
/// read-only.
const SHOWS: &[&str] = &[
    "== /etc/motd mode 0644: Prepared by ccm before the system started.",
    "== /: Read-only file system",
    "== done",
];

/// The exit code of `tests/system/vm/initramfs.sh` if it is not allowed to mount.
const NOT_ALLOWED: i32 = 77;

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    ccm: Option<PathBuf>,
}

pub fn run(flags: Flags) -> Outcome {
    let tools = choose(TOOLS, |tool| tool.name, &flags.only)?;
    if let Some((program, package)) = PROGRAMS.iter().find(|(program, _)| !shell::have(program)) {
        bail!("needs {program}: apt-get install {package}");
    }
    let folder = folder(PC)?;
    let kernel = kernel(&folder, PC)?;
    let ccm = shell::ccm(Some(flags.ccm.map_or_else(packages::build, Ok)?))?;
    let disk = disk(&folder)?;
    let (mut passed, mut failed, mut skipped) = (0, 0, 0);
    for tool in tools {
        if !left_out::can_run(tool.name, &[tool.program, "busybox"]) {
            skipped += 1;
            continue;
        }
        let started = Instant::now();
        let image = folder.join(format!("{}.img", tool.name));
        if !made(tool, &ccm, &folder.join("out"), &image)? {
            left_out::note(tool.name, "overlay");
            skipped += 1;
            continue;
        }
        // With `snapshot=on`, changes of the disk are discarded.
        let drive = format!("file={},format=raw,if=virtio,snapshot=on", disk.display());
        let guest = Guest {
            machine: PC,
            memory: "256",
            kernel: &kernel,
            initramfs: &image,
        };
        let console = guest.boot("root=/dev/vda ro", &["-drive", &drive])?;
        fs::write(folder.join(format!("{}.log", tool.name)), &console)?;
        let lacking: Vec<&&str> = SHOWS
            .iter()
            .filter(|text| !console.contains(**text))
            .collect();
        if lacking.is_empty() {
            passed += 1;
            let size = fs::metadata(&image).map_or(0, |meta| meta.len());
            println!(
                "{}: passed, {} s, {size} bytes",
                tool.name,
                started.elapsed().as_secs()
            );
        } else {
            failed += 1;
            println!("{}: the console lacks {lacking:?}\n{console}", tool.name);
        }
    }
    println!("{passed} passed, {failed} failed, {skipped} skipped");
    ensure!(failed == 0, "some systems did not boot correctly");
    Ok(())
}

/// Makes a tool build its image. False if it was not allowed to mount.
fn made(tool: &Tool, ccm: &Path, kernel: &Path, image: &Path) -> Result<bool> {
    let root = shell::root();
    let mut command = Command::new("unshare");
    command
        .args(["-m", "sh"])
        .arg(root.join("tests/system/vm/initramfs.sh"))
        .arg(tool.name)
        .arg(ccm);
    let output = command
        .arg(root.join("examples"))
        .arg(kernel)
        .arg(image)
        .output();
    let output = output.context("unshare")?;
    match output.status.code() {
        Some(0) => Ok(true),
        Some(NOT_ALLOWED) => Ok(false),
        // unshare was not allowed.
        Some(1) if output.stderr.starts_with(b"unshare:") => Ok(false),
        _ => bail!("{}: {}", tool.name, String::from_utf8_lossy(&output.stderr)),
    }
}

/// Creates a disk with an init, and a file for `ccm` to replace.
fn disk(folder: &Path) -> Result<PathBuf> {
    let (root, disk) = (folder.join("disk"), folder.join("disk.img"));
    for name in ["dev", "proc", "sys", "run", "tmp", "etc", "sbin"] {
        fs::create_dir_all(root.join(name))?;
    }
    fs::copy(init(folder, PC)?, root.join("sbin/init"))?;
    fs::write(root.join("etc/motd"), "Not prepared.\n")?;
    // The file may not exist.
    let _ = fs::remove_file(&disk);
    shell::output(
        Command::new("mke2fs")
            .args(["-q", "-t", "ext4", "-d"])
            .arg(&root)
            .arg(&disk)
            .arg("16M"),
    )?;
    Ok(disk)
}
