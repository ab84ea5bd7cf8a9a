//! `cargo xtask reboot`: what ccm reports as done must be true after a boot.
//!
//! qemu boots each system three times from a disk, with Debian's kernel and the system's own init.
//! The first boot applies a manifest with every type. In the second, the system's own tools confirm
//! each setting. The third has a read-only root. The manifests and the checks are in
//! `tests/system/reboot`.

mod disks;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use anyhow::{Context, Result, ensure};

use self::disks::Disks;
use super::disk::{self, Disk};
use super::inits::copy;
use super::packages;
use super::vm::{self, Guest, PC};
use crate::support::flags::choose;
use crate::support::{machine, shell};
use crate::{Outcome, dist};

/// The file whose words the kernel gets, as from the firmware of a Raspberry Pi.
const COMMAND_LINE: &str = "boot/cmdline.txt";

/// A system under test. Its commands are in `tests/system/reboot/systems/NAME.sh`.
struct System {
    name: &'static str,
    root: Root,
    /// The service `beacon`: its files in `tests/system/inits`, and the directory that gets them.
    service: (&'static str, &'static str),
}

/// Where the root file system comes from.
enum Root {
    /// mmdebstrap makes it with these options.
    Made(&'static [&'static str]),
    /// A flag names a tarball for x86_64.
    Given(fn(&Flags) -> Option<PathBuf>),
}

const SYSTEMS: &[System] = &[
    System {
        name: "debian",
        root: Root::Made(&[
            "--variant=apt",
            "--include=systemd-sysv,udev,kmod,procps,cron,openssh-server,e2fsprogs",
        ]),
        service: ("systemd/etc/systemd", "etc"),
    },
    System {
        name: "busybox",
        root: Root::Made(&[
            "--variant=extract",
            "--include=busybox-static,dropbear-bin,e2fsprogs",
        ]),
        service: ("busybox/etc/init.d", "etc"),
    },
    System {
        name: "openwrt",
        root: Root::Given(|flags| flags.openwrt.clone()),
        service: ("procd/etc/init.d/beacon", "etc/init.d"),
    },
    System {
        name: "alpine",
        root: Root::Given(|flags| flags.alpine.clone()),
        service: ("openrc/etc/init.d/beacon", "etc/init.d"),
    },
];

#[derive(argh::FromArgs)]
pub struct Flags {
    #[argh(option)]
    only: Vec<String>,
    #[argh(option)]
    ccm: Option<PathBuf>,
    #[argh(option)]
    openwrt: Option<PathBuf>,
    #[argh(option)]
    alpine: Option<PathBuf>,
}

pub fn run(flags: Flags) -> Outcome {
    let systems = choose(SYSTEMS, |system| system.name, &flags.only)?;
    for (program, package) in [(PC.qemu, "qemu-system-x86"), ("mke2fs", "e2fsprogs")] {
        ensure!(
            shell::have(program),
            "needs {program}: apt-get install {package}"
        );
    }
    let rig = Rig::new(&flags.ccm.clone().map_or_else(packages::build, Ok)?)?;
    let mut failed = 0;
    for system in systems {
        let name = system.name;
        let Some(tarball) = rig.tarball(system, &flags)? else {
            ensure!(flags.only.is_empty(), "{name} needs --{name} TAR");
            println!("{name}: left out, needs --{name} TAR");
            continue;
        };
        let began = Instant::now();
        match rig.test(system, &tarball) {
            Ok(summary) => println!("{name}, {} s: {summary}", began.elapsed().as_secs()),
            Err(reason) => {
                failed += 1;
                println!("{name}: {reason:#}");
            }
        }
    }
    ensure!(failed == 0, "{failed} systems failed");
    Ok(())
}

/// What all systems share.
struct Rig {
    folder: PathBuf,
    kernel: PathBuf,
    initramfs: PathBuf,
    /// The directory that becomes `/reboot`.
    files: PathBuf,
}

impl Rig {
    fn new(ccm: &Path) -> Result<Self> {
        let folder = shell::target().join("reboot");
        let files = folder.join("files");
        // The directory may not exist.
        let _ = fs::remove_dir_all(&files);
        packages::write(&dist::release(ccm)?, ccm, &files.join("packages"))?;
        copy(&shell::root().join("tests/system/reboot/."), &files)?;
        fs::copy(ccm, files.join("ccm"))?;
        copy(
            &shell::root().join("tests/system/trees/alpine-services.sh"),
            &files,
        )?;
        let initramfs = disk::empty_initramfs(&folder)?;
        let kernel = vm::kernel(&vm::folder(PC)?, PC)?;
        Ok(Self {
            folder,
            kernel,
            initramfs,
            files,
        })
    }

    fn tarball(&self, system: &System, flags: &Flags) -> Result<Option<PathBuf>> {
        match system.root {
            Root::Given(given) => Ok(given(flags)),
            Root::Made(options) => {
                let tarball = self.folder.join(format!("{}.tar", system.name));
                machine::system(&tarball, options).map(|()| Some(tarball))
            }
        }
    }

    fn test(&self, system: &System, tarball: &Path) -> Result<String> {
        let originals = Disks::originals(&self.folder, &self.guest())?;
        let disks = originals.copy_to(self.folder.join(format!("{}-disks", system.name)))?;
        let root = self.make_disk(system, tarball)?;
        self.boot(system, "apply", &root, &disks)?;
        let console = self.boot(system, "confirm", &root, &disks)?;
        self.boot(system, "read_only", &root, &disks)?;
        disks.check_used(&originals)?;
        summary(&console)
    }

    fn guest(&self) -> Guest<'_> {
        Guest {
            machine: PC,
            memory: "512",
            kernel: &self.kernel,
            initramfs: &self.initramfs,
        }
    }

    fn make_disk(&self, system: &System, tarball: &Path) -> Result<Disk> {
        let root = self.folder.join(system.name);
        machine::unpack(tarball, &root)?;
        copy(&self.files, &root.join("reboot"))?;
        let inits = shell::root().join("tests/system/inits");
        copy(&inits.join("beacon"), &root.join("usr/sbin"))?;
        copy(&inits.join(system.service.0), &root.join(system.service.1))?;
        let mut prepare = Command::new("sh");
        prepare.args(["-eu", "reboot/prepare.sh", system.name]);
        shell::output(prepare.arg(&self.kernel).current_dir(&root))?;
        fs::write(root.join(COMMAND_LINE), format!("{}\n", Disk::WORDS))?;
        disk::add_libraries(&self.files.join("ccm"), &root)?;
        Disk::make(&root)
    }

    /// Boots for one step of `tests/system/reboot/test.sh`, and returns the console output.
    fn boot(&self, system: &System, step: &str, root: &Disk, disks: &Disks) -> Result<String> {
        let (name, line) = (system.name, root.read(COMMAND_LINE)?);
        let words = format!(
            "{} init=/reboot/init SYSTEM={name} STEP={step}",
            line.trim()
        );
        let console = disks.boot(&self.guest(), root, &words)?;
        fs::write(self.folder.join(format!("{name}-{step}.log")), &console)?;
        let has_passed = console.contains("== done") && !console.contains("== FAILED");
        ensure!(has_passed, "the step {step} failed:\n{console}");
        Ok(console)
    }
}

/// Which types were confirmed, and which the system does not have. Each type must be one or the other.
fn summary(console: &str) -> Result<String> {
    let after = |label| -> Vec<&str> {
        console
            .lines()
            .filter_map(|line| Some(line.split_once(label)?.1))
            .collect()
    };
    let (confirmed, lacking) = (after("== confirmed "), after("== lacks "));
    for entry in fs::read_dir(shell::root().join("core/src/resource/types"))? {
        let path = entry?.path();
        let name = path
            .file_stem()
            .and_then(|name| name.to_str())
            .context("not the name of a type")?;
        let is_covered = name == "mod" || confirmed.contains(&name) || lacking.contains(&name);
        ensure!(
            is_covered,
            "tests/system/reboot has no check for the type {name}"
        );
    }
    let mut text = format!("confirmed {}", confirmed.join(", "));
    if !lacking.is_empty() {
        text += &format!("; not on this system: {}", lacking.join(", "));
    }
    Ok(text)
}
