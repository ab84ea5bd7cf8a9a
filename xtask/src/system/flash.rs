//! `cargo xtask flash`: undoes runs on a full JFFS2 or UBIFS, and cuts the power after runs on FAT.
//!
//! qemu boots a BusyBox firmware below an overlay, whose flash is the kernel's `mtdram`. The jobs
//! are in `tests/system/flash`. To add one, also name it in [`FULL`] or [`FAT`].

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use super::packages;
use super::vm::{self, Guest, PC, PC_WITH_DRIVERS};
use crate::Outcome;
use crate::support::debian::Suite;
use crate::support::flags::choose;
use crate::support::{left_out, passed, shell};

pub const NEEDS: &[&str] = &[
    PC.qemu,
    "cpio",
    "depmod",
    "fsck.vfat",
    "mcopy",
    "ubinize",
    "xz",
];

/// The name of each machine, and its flash for `init.sh`.
const MACHINES: &[(&str, &str)] = &[
    ("jffs2", SMALL_JFFS2),
    ("jffs2-large", "FS=jffs2 SIZE=9216 BLOCK=64"),
    ("ubifs", "FS=ubifs SIZE=2048 BLOCK=64"),
    ("ubifs-large", "FS=ubifs SIZE=4096 BLOCK=128"),
    ("fat", SMALL_JFFS2),
];
pub const SMALL_JFFS2: &str = "FS=jffs2 SIZE=1408 BLOCK=64";

/// The jobs of `full.sh`.
const FULL: &str =
    "large-file,large-files,small-files,command,on-failure,undoable,timer,undo,before-boot,boot";

/// The jobs of `fat.sh`.
const FAT: &str = "words,lines,validated,new-file,directory,parents,purge,scaffold,archive,\
                   removal,open-trial,undone-trial,undone-removal";

/// What fsck says of any FAT that was not unmounted.
const HARMLESS: &[&str] = &[
    "fsck.fat ",
    "Dirty bit is set",
    "Automatically removing dirty bit",
    "*** Filesystem was changed",
    "Writing changes",
    "fat.img: ",
];

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    ccm: Option<PathBuf>,
}

pub fn run(flags: Flags) -> Outcome {
    let machines = choose(MACHINES, |(name, _)| name, &flags.only)?;
    if !left_out::can_run("flash", NEEDS) {
        return Ok(());
    }
    let ccm = shell::ccm(Some(flags.ccm.map_or_else(packages::build, Ok)?))?;
    let folder = shell::root().join("target/vm/flash");
    prepare(&folder, &ccm)?;
    let (mut good, mut failed) = (0, 0);
    for &(name, flash) in machines {
        let mut report = |job: &str, outcome: Outcome| match outcome {
            Ok(()) => {
                good += 1;
                println!("ok    {name} {job}");
            }
            Err(reason) => {
                failed += 1;
                println!("FAIL  {name} {job}: {reason:#}");
            }
        };
        if name == "fat" {
            for job in FAT.split(',') {
                report(job, cut_power(&folder, flash, job));
            }
            continue;
        }
        let console = boot(
            &folder,
            name,
            &format!("{flash} SCRIPT=full JOBS={FULL}"),
            &[],
        )?;
        for job in FULL.split(',') {
            report(job, check_job(&console, job));
        }
    }
    passed::add(good);
    println!("{good} passed, {failed} failed");
    ensure!(
        failed == 0,
        "see the consoles in {}/*.log",
        folder.display()
    );
    Ok(())
}

/// Makes the kernel and the firmware in `folder`.
pub fn prepare(folder: &Path, ccm: &Path) -> Outcome {
    let kernel = vm::kernel(folder, PC_WITH_DRIVERS)?;
    let busybox = folder.join("busybox");
    if !busybox.join("out/bin/busybox").exists() {
        Suite::open(&busybox, vm::SUITE, Some("amd64"))?.unpack("busybox-static")?;
    }
    let script = shell::root().join("tests/system/flash/prepare.sh");
    shell::run(bash(folder)?.arg(script).arg(kernel).arg(ccm))
}

/// A shell in `folder` that also finds the programs of `sbin`.
pub fn bash(folder: &Path) -> Result<Command> {
    let mut bash = Command::new("bash");
    bash.env("PATH", std::env::join_paths(shell::search_path())?);
    bash.current_dir(folder);
    Ok(bash)
}

/// Boots the firmware, and returns its console. `words` are for `init.sh`, and `options` for qemu.
pub fn boot(folder: &Path, name: &str, words: &str, options: &[&str]) -> Result<String> {
    let guest = Guest {
        machine: PC_WITH_DRIVERS,
        memory: "256",
        kernel: &folder.join("vmlinux"),
        initramfs: &folder.join("initramfs"),
    };
    let console = guest.boot(
        &format!("mitigations=off cryptomgr.notests {words}"),
        options,
    )?;
    fs::write(folder.join(format!("{name}.log")), &console)?;
    Ok(console)
}

fn check_job(console: &str, job: &str) -> Outcome {
    let start = format!("{job}: ");
    let reason = console.lines().find_map(|line| line.strip_prefix(&start));
    ensure!(
        console.contains(&format!("== {job}: ok")),
        "{}",
        reason.unwrap_or("no result")
    );
    Ok(())
}

/// Runs a job on a new FAT disk. fsck must find no damage, and the disk must have what the machine
/// saw before its power was cut.
fn cut_power(folder: &Path, flash: &str, job: &str) -> Outcome {
    let script = |text| shell::output(bash(folder)?.args(["-ec", text]));
    script("rm -rf fat.img fat; mkfs.vfat -C fat.img 16384")?;
    let drive = format!(
        "file={}/fat.img,format=raw,if=virtio,cache=unsafe",
        folder.display()
    );
    let words = format!("{flash} SCRIPT=fat JOBS={job}");
    let console = boot(folder, &format!("fat-{job}"), &words, &["-drive", &drive])?;
    let seen: BTreeSet<_> = console
        .lines()
        .filter_map(|line| line.strip_prefix("== has "))
        .collect();
    ensure!(!seen.is_empty(), "the job has failed");

    let repairs = script("fsck.vfat -a fat.img || [ $? = 1 ]")?;
    let is_damage =
        |line: &&str| !line.is_empty() && !HARMLESS.iter().any(|text| line.starts_with(text));
    let damage: Vec<_> = repairs.lines().map(str::trim).filter(is_damage).collect();
    ensure!(damage.is_empty(), "fsck says: {}", damage.join(" "));

    let stored = script(
        "mkdir fat; cd fat; mcopy -s -i ../fat.img '::*' .
        find . -type f -exec md5sum {} + -o -print",
    )?;
    let stored: BTreeSet<_> = stored.lines().collect();
    ensure!(stored == seen, "the disk has {stored:?}, not {seen:?}");
    Ok(())
}
